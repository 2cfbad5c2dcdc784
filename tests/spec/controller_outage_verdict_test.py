#!/usr/bin/env python3
"""A missing controller is a cause only if the wait needs one. Finds the program in $LOGARIUM."""

import unittest

from long_faults_verdict_test import fault
from verdict_test import Case, producer, run

LINK = {'from': 'broker(1)', 'to': 'broker(2)'}
MODES = ({}, 'majority'), ({'metadata': 'zookeeper'}, 'zookeepers')


def write_wait(*faults, cluster=None, replicas=(1, 2, 3), min_isr=2):
    topic = {'name': 't', 'assignment': [replicas], 'config': {'min.insync.replicas': min_isr}}
    result = run(cluster=cluster or {}, topics=[topic], clients=[producer(rate='20/s')],
                 faults=faults, phases=[{'chaos': '90s'}], duration='150s')
    return result['availability']['without_writes'][0]


class ShortFaults(Case):
    def test_they_have_the_same_length_and_cause_with_and_without_a_controller(self):
        for cluster, quorum in MODES:
            for short in (fault(5, 'cut', LINK, 20), fault(5, 'pause', 'broker(2)', 4),
                          fault(5, 'pause', 'broker(1)', 4)):
                healthy = write_wait(short, cluster=cluster)
                wait = write_wait(fault(2, 'crash', quorum, 70), short, cluster=cluster)
                self.assertAlmostEqual(wait['total_s'], healthy['total_s'], delta=0.5)
                self.assertEqual(wait['causes'][0]['text'], healthy['causes'][0]['text'])
                self.assertNotIn('setting', wait['causes'][0])

    def test_longer_ones_wait_for_the_controller(self):
        for long in (fault(5, 'cut', LINK, 50), fault(5, 'pause', 'broker(2)', 15),
                     fault(5, 'pause', 'broker(1)', 15)):
            wait = write_wait(fault(2, 'crash', 'majority', 70), long)
            self.assertEqual(wait['why'], 'quorum without majority')


class SmallIsr(Case):
    def test_a_replica_that_is_back_waits_for_the_controller(self):
        for cluster, quorum in MODES:
            wait = write_wait(fault(5, 'stop', 'broker(2)', 10), fault(10, 'crash', quorum, 60),
                              cluster=cluster, replicas=(1, 2))
            rejoin, down = wait['causes'][:2]
            self.assertIn('broker-2 cannot rejoin the ISR', rejoin['text'])
            self.assertAlmostEqual(rejoin['lasted_s'], 55, delta=1.5)
            self.assertEqual(down['why'], 'under min ISR')

    def test_one_that_stays_away_does_not(self):
        wait = write_wait(fault(5, 'stop', 'broker(2)', 70), fault(10, 'crash', 'majority', 30),
                          replicas=(1, 2))
        self.assertEqual(wait['why'], 'under min ISR')
        self.assertNotIn('cannot rejoin', str(wait))

    def test_the_advice_is_the_size_that_the_isr_had_longest(self):
        topic = {'name': 't', 'assignment': [[1, 2, 3]], 'config': {'min.insync.replicas': 3}}
        result = run('--explain', topics=[topic], clients=[producer(rate='20/s')], duration='110s',
                     faults=[fault(5, 'stop', 'broker(2)', 40), fault(5, 'stop', 'broker(3)', 30)])
        trial = next(one for one in result['experiments'] if one['setting'].startswith('min.'))
        self.assertEqual(str(trial['to']), '1')


if __name__ == '__main__':
    unittest.main()
