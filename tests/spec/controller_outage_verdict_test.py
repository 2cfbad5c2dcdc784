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

    def test_those_that_a_controller_might_not_have_ended_sooner(self):
        for short in fault(5, 'pause', 'broker(1)', 8), fault(5, 'pause', 'broker(2)', 8):
            wait = write_wait(fault(2, 'crash', 'majority', 70), short)
            self.assertNotIn('quorum', str(wait))

    def test_a_cut_waits_for_the_controller_once_the_leader_asks_for_a_smaller_isr(self):
        healthy = write_wait(fault(5, 'cut', LINK, 60))['total_s']
        wait = write_wait(fault(2, 'crash', 'majority', 70), fault(5, 'cut', LINK, 26))
        self.assertLess(wait['total_s'], healthy)
        self.assertNotIn('quorum', str(wait))

    def test_longer_ones_wait_for_the_controller(self):
        for long in (fault(5, 'cut', LINK, 50), fault(5, 'pause', 'broker(2)', 15),
                     fault(5, 'pause', 'broker(1)', 15)):
            wait = write_wait(fault(2, 'crash', 'majority', 70), long)
            self.assertEqual(wait['why'], 'quorum without majority')


class Overlaps(Case):
    def test_a_follower_that_has_restarted_cannot_register(self):
        for cluster, quorum in MODES:
            wait = write_wait(fault(10, 'crash', 'broker(2)', 5), fault(13, 'crash', quorum, 45),
                              cluster=cluster)
            self.assertRegex(wait['why'], 'quorum without majority|ZooKeeper without leader')
            self.assertGreater(wait['causes'][0]['lasted_s'], 40)

    def test_no_controller_could_do_without_both_followers(self):
        wait = write_wait(fault(10, 'crash', 'controllers', 40),
                          fault(13, 'crash', ['broker(2)', 'broker(3)'], 45))
        self.assertIn('too few replicas are left', wait['causes'][0]['text'])

    def test_an_isolated_leader_is_not_replaced(self):
        for seconds, why in (60, 'quorum without majority'), (15, 'leader not reached'):
            wait = write_wait(fault(10, 'crash', 'controllers', 55),
                              fault(13, 'cut', {'from': 'broker(1)'}, seconds))
            self.assertEqual(wait['why'], why)

    def test_an_isolated_leader_without_a_successor_needs_no_controller(self):
        for replicas, min_isr in ((1,), 1), ((1, 2), 2):
            wait = write_wait(fault(10, 'crash', 'controllers', 55),
                              fault(13, 'cut', {'from': 'broker(1)'}, 60),
                              replicas=replicas, min_isr=min_isr)
            self.assertEqual(wait['why'], 'leader not reached')

    def test_a_replica_that_is_cut_from_the_controllers_does_not_wait_for_their_majority(self):
        wait = write_wait(fault(5, 'cut', {'from': 'broker(2)', 'to': 'controllers'}, 80),
                          fault(30, 'crash', 'majority', 40), replicas=(1, 2))
        self.assertEqual(wait['why'], 'under min ISR')

    def test_slow_controllers_do_not_become_followers(self):
        wait = write_wait(fault(10, 'disk slow', {'target': 'controllers', 'by': '3s'}, 20),
                          fault(13, 'cut', LINK, 20))
        self.assertEqual([one['node'] for one in wait['causes']], ['broker-2'])

    def test_a_leader_that_is_cut_from_zookeeper(self):
        cut = fault(10, 'cut', {'from': 'broker(1)', 'to': 'zookeepers'}, 45)
        for seconds, text in (4, 'separates it from'), (55, 'heartbeats to ZooKeeper fail'):
            wait = write_wait(cut, fault(12, 'stop', 'broker(2)', seconds), cluster=MODES[1][0])
            self.assertIn(text, wait['causes'][0]['text'])
            self.assertNotEqual(wait['setting'], 'min.insync.replicas')

    def test_a_deposed_leader_that_refuses_writes(self):
        wait = write_wait(fault(10, 'stop', ['broker(2)', 'broker(3)'], 5),
                          fault(13, 'cut', {'from': 'broker(1)', 'to': 'controllers'}, 45))
        self.assertIn('broker-1 has stale metadata', wait['causes'][0]['text'])

    def test_a_leader_that_has_restarted(self):
        for seconds, said in (2, True), (20, False):
            wait = write_wait(fault(10, 'crash', 'broker(1)', seconds))
            self.assertEqual('after its restart' in wait['causes'][0]['text'], said)


class RenewedSession(Case):
    def test_a_failover_while_a_broker_is_silent(self):
        for cluster, target, by in (({}, 'controller', 'a new controller'),
                                    (MODES[1][0], 'zookeeper leader', "ZooKeeper's new leader")):
            for silent in fault(10, 'crash', 'broker(2)', 60), fault(10, 'pause', 'broker(2)', 60):
                alone = write_wait(silent, cluster=cluster)
                wait = write_wait(silent, fault(16, 'crash', target, 60), cluster=cluster)
                self.assertGreater(wait['total_s'], alone['total_s'] + 3)
                self.assertIn(f'{by} has started its session anew', wait['causes'][0]['text'])
                self.assertRegex(wait['setting'], 'session.timeout.ms$')

    def test_a_failover_before_that(self):
        wait = write_wait(fault(5, 'crash', 'controller', 5), fault(20, 'crash', 'broker(1)', 30))
        self.assertNotIn('anew', str(wait))

    def test_a_renewed_session_that_the_leader_does_not_wait_for(self):
        wait = write_wait(fault(10, 'crash', 'broker(2)', 80), fault(20, 'crash', 'majority', 30),
                          cluster=MODES[1][0])
        self.assertAlmostEqual(wait['total_s'], 40, delta=2)
        self.assertNotIn('anew', str(wait))

    def test_the_lag_time_that_ends_the_wait_after_a_failover(self):
        wait = write_wait(fault(10, 'crash', 'broker(3)', 60), fault(18, 'crash', 'controller', 60),
                          cluster={'config': {'replica.lag.time.max.ms': '10s'}})
        self.assertTrue(10 <= wait['total_s'] <= 15.5, wait)
        self.assertEqual(wait['setting'], 'replica.lag.time.max.ms')


class LagTimeOrRenewedSession(Case):
    def test_the_timer_that_ends_first_is_named(self):
        """The follower has lagged for 35 s when the new controller starts its session."""
        for session, setting in (3000, 'broker.session.timeout.ms'), (30_000, 'replica.lag.time'):
            wait = write_wait(fault(5, 'crash', 'majority', 45), fault(15, 'crash', 'broker(3)'),
                              cluster={'config': {'broker.session.timeout.ms': session}})
            self.assertIn('followers', wait['causes'][1]['why'])
            self.assertEqual(wait['causes'][1]['lasted_s'] < 4, session == 3000, wait)
            self.assertIn(setting, wait['causes'][1]['setting'])


class IsolatedLeader(Case):
    def test_its_session_decides_how_long_records_with_acks_1_stay_unreplicated(self):
        clients = [producer(config={'acks': 1}), {'consumer': {'assign': 't'}}]
        result = run('--explain', topics=[{'name': 't', 'assignment': [[1, 2, 3]]}],
                     clients=clients,
                     faults=[fault(10, 'cut', {'from': 'broker(1)', 'to': 'servers'}, 20)],
                     duration='60s')
        self.assertIn(('broker.session.timeout.ms', True),
                      [(one['setting'], one['effect']) for one in result['experiments']])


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
