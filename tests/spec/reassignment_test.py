#!/usr/bin/env python3
"""Reassignments that keep a replica which is out of sync. Finds the program in $LOGARIUM."""

import unittest

from long_faults_verdict_test import fault
from verdict_test import producer, run


def move(at, *replicas):
    return fault(at, 'reassign', {'partition': 't-0', 'replicas': replicas})


def moving(*faults, replicas=(1, 2, 3), min_isr=1, metadata='kraft', **more):
    topic = {'name': 't', 'assignment': [replicas], 'config': {'min.insync.replicas': min_isr}}
    return run(cluster={'brokers': 5, 'metadata': metadata}, topics=[topic],
               clients=[producer(rate='5/s')], faults=faults, duration='140s', **more)


class Reassignments(unittest.TestCase):
    SMALL_ISR = fault(1, 'crash', 'broker(5)', 35), move(3, 4, 5, 3)

    def test_only_zookeeper_mode_waits_for_a_replica_that_stays(self):
        for metadata, waits in ('kraft', False), ('zookeeper', True):
            result = moving(fault(5, 'stop', 'broker(3)', 50), move(10, 4, 2, 3), metadata=metadata)
            self.assertEqual(result['verdict'], 'pass', result['violations'])
            moved = next(one for one in result['timeline'] if 'broker-4 leads' in one['what'])
            self.assertEqual(moved['time_s'] > 55, waits)

    def test_a_replaced_move_leaves_no_stale_replication_factor(self):
        result = moving(fault(1, 'crash', 'broker(4)', 20), move(3, 1, 2, 4), move(6, 1, 2),
                        fault(25, 'crash', 'broker(2)', 30), move(40, 3, 2))
        self.assertEqual(result['verdict'], 'pass', result['violations'])

    def test_a_replica_that_a_replaced_move_added_must_be_in_sync(self):
        faults = fault(1, 'crash', 'broker(4)', 40), move(15, 4), move(20, 4, 5)
        self.assertEqual(moving(*faults, replicas=[1])['verdict'], 'pass')
        result = moving(*faults, replicas=[1], rules={'off': ['reassignment-needs-target-in-isr']})
        self.assertIn('every added replica', str(result['violations']))

    def test_a_loss_after_a_move_to_a_small_isr_names_the_move(self):
        faults = (*self.SMALL_ISR, fault(8, 'pause', 'broker(3)', 70),
                  fault(42, 'power loss', ['broker(4)', 'broker(5)'], 12))
        result = moving(*faults, min_isr=3)
        self.assertEqual(result['violations'], [])
        self.assertGreater(result['counts']['lost'], 0)
        self.assertIn('a reassignment removed replicas', str(result))
        self.assertEqual(moving(*faults, min_isr=3, budget='keep')['counts']['lost'], 0)


if __name__ == '__main__':
    unittest.main()
