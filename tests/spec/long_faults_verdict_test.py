#!/usr/bin/env python3
"""Long faults with default configs: the report names what keeps a wait from ending. Finds the
program in $LOGARIUM."""

import unittest

from verdict_test import Case, copier, member, producer, run

READER = {'consumer': {'assign': 't'}}
COPIER = copier(**{'group': 'g', 'from': 't', 'to': 'o', 'guarantee': 'exactly once'})


def fault(at, kind, what, seconds=None):
    return {'at': f'{at}s', kind: what, **({'for': f'{seconds}s'} if seconds else {})}


def incident(*faults, reader=READER, min_isr=1, duration='120s', **more):
    config = {'config': {'min.insync.replicas': min_isr}} if min_isr > 1 else {}
    topics = [{'name': 't', **config}] + [{'name': 'o'}] * (reader is COPIER)
    return run(topics=topics, clients=[producer(rate='3/s'), reader], faults=faults,
               duration=duration, **more)


def lasted(result, kind, words):
    """The seconds for which causes with these words held, in the longest wait."""
    causes = result['availability'][f'without_{kind}'][0]['causes']
    return sum(one['lasted_s'] for one in causes if words in one['text'])


class TimeoutErrors(Case):
    def test_a_timeout_that_a_broker_returns_is_named(self):
        for api, kind, reader in (('Produce', 'writes', READER), ('Fetch', 'reads', READER),
                                  ('EndTxn', 'commits', COPIER)):
            error = {'from': 'clients', 'api': api, 'error': 'REQUEST_TIMED_OUT'}
            result = incident(fault(10, 'error code', error, 25), reader=reader)
            self.assertGreater(lasted(result, kind, 'fail with REQUEST_TIMED_OUT'), 22, api)

    def test_a_timeout_of_the_client_is_no_error_response(self):
        result = incident(fault(10, 'pause', 'leader(t-0)', 60))
        self.assertEqual(lasted(result, 'writes', 'fail with REQUEST_TIMED_OUT'), 0)


class Markers(Case):
    def test_markers_that_are_refused_or_dropped_are_named(self):
        markers = {'to': 'coordinator(g)', 'api': 'WriteTxnMarkers'}
        for kind, more in ('filter', {}), ('error code', {'error': 'REQUEST_TIMED_OUT'}):
            result = incident(fault(10, kind, {**markers, **more}, 25), reader=COPIER)
            self.wait(result, 'without_commits', 23, 28, 'markers not written')


class FencedReplicas(Case):
    def test_replicas_that_run_are_fenced_because_their_heartbeats_fail(self):
        beats = {'to': 'controllers', 'api': 'BrokerHeartbeat'}
        for kind, what in (('cut', {'from': 'controllers', 'to': 'brokers'}), ('filter', beats),
                           ('error code', {**beats, 'error': 'UNKNOWN_SERVER_ERROR'})):
            result = incident(fault(10, kind, what), fault(11, 'crash', 'leader(t-0)'), min_isr=2)
            self.assertGreater(lasted(result, 'writes', 'no replica may'), 70, kind)
            self.assertGreater(lasted(result, 'writes', 'its heartbeats'), 70, kind)

    def test_replicas_that_are_down_send_no_heartbeats(self):
        result = incident(fault(10, 'cut', {'from': 'controllers', 'to': 'brokers'}),
                          fault(11, 'crash', 'brokers'))
        self.assertEqual(lasted(result, 'writes', 'its heartbeats'), 0)


class StaleIsr(Case):
    CRASH = fault(10, 'crash', 'follower(t-0)[0]')

    def test_a_leader_does_not_learn_that_its_follower_is_fenced(self):
        slow = {'from': 'leader(t-0)', 'to': 'controllers', 'by': '2s'}
        result = incident(self.CRASH, fault(11, 'latency', slow, 60),
                          cluster={'config': {'broker.heartbeat.interval.ms': 4400}})
        self.assertGreater(lasted(result, 'writes', 'waits for follower'), 55)
        self.assertGreater(lasted(result, 'writes', 'has left the ISR'), 45)

    def test_a_healthy_leader_learns_it_at_once(self):
        self.assertEqual(lasted(incident(self.CRASH), 'writes', 'has left the ISR'), 0)


class LeaderWithoutMetadata(Case):
    def test_its_dropped_fetches_are_named(self):
        result = incident(fault(10, 'filter', {'to': 'follower(t-0)[0]', 'api': 'Fetch'}, 60),
                          fault(15, 'remove broker', 'leader(t-0)'), min_isr=2)
        self.assertGreater(lasted(result, 'writes', 'does not know yet'), 50)
        self.assertGreater(lasted(result, 'writes', 'fetches from the controller fail'), 40)


class PartitionedQuorum(Case):
    def partitioned(self, cut, **more):
        result = incident(fault(10, 'cut', cut), fault(11, 'crash', 'leader(t-0)'), **more)
        return lasted(result, 'writes', 'a network partition')

    def test_the_controllers_do_not_reach_each_other(self):
        self.assertGreater(self.partitioned({'from': 'majority', 'to': 'controllers'}), 80)

    def test_no_broker_reaches_the_majority_of_zookeeper(self):
        self.assertGreater(self.partitioned({'from': 'majority'},
                                            cluster={'metadata': 'zookeeper'}), 70)

    def test_a_minority_is_not_needed(self):
        for mode in 'kraft', 'zookeeper':
            self.assertEqual(self.partitioned({'from': 'minority'}, cluster={'metadata': mode}), 0)


class UnusedMemberId(Case):
    def test_a_rebalance_waits_for_the_old_id_of_a_member(self):
        result = incident(fault(10, 'pause', 'coordinator(g)', 60),
                          fault(25, 'disk full', 'leader(t-0)'),
                          fault(40, 'stop', 'leader(t-0)', 60), reader=member(count=2))
        self.wait(result, 'without_reads', 43, 47, 'group rebalancing', 'session.timeout.ms')


class OldAddresses(Case):
    def test_a_connection_that_the_client_does_not_use_for_lookups_is_no_help(self):
        result = incident(fault(10, 'stop', 'leader(t-0)', 25),
                          fault(11, 'new address', 'leader(t-0)'),
                          fault(26, 'new address', 'leader(t-0)'), reader=COPIER, min_isr=2,
                          seed=3)
        self.assertGreater(lasted(result, 'commits', ''), 200)
        self.assertGreater(lasted(result, 'commits', 'no longer have'), 80)


class PausedFormerLeader(Case):
    def test_a_client_keeps_connecting_to_it(self):
        result = incident(fault(10, 'pause', 'leader(t-0)'),
                          fault(15, 'cut', {'from': 'follower(t-0)[0]', 'ways': 'one way'}, 60),
                          fault(20, 'latency', {'from': 'leader(t-0)', 'by': '2s'}, 60),
                          duration='180s', seed=2152, cluster={'metadata': 'zookeeper'})
        cause = self.wait(result, 'without_writes', 145, 155, 'no response', 'request.timeout.ms')
        self.assertIn('keeps connecting', cause['text'])


class DeadFormerLeader(Case):
    def test_the_next_broker_that_the_client_asks_is_paused(self):
        result = incident(fault(10, 'pause', 'transaction coordinator(copier-1)', 60),
                          fault(11, 'wipe', 'leader(t-0)', 60), reader=COPIER)
        self.assertLess(lasted(result, 'reads', 'backs off before'), 4)
        self.assertGreater(lasted(result, 'reads', 'which is paused'), 18)

    def test_the_broker_that_it_asks_is_cut_off_from_the_controller(self):
        result = incident(fault(10, 'disk full', 'coordinator(g)'),
                          fault(15, 'cut', {'from': 'follower(t-0)[0]', 'to': 'brokers'}, 60),
                          reader=member(count=2), seed=2049, cluster={'metadata': 'zookeeper'})
        self.assertLess(lasted(result, 'writes', 'backs off before'), 8)
        self.assertGreater(lasted(result, 'writes', 'has not learned of the new leader'), 40)


class PacketLoss(Case):
    def lossy(self, share, **more):
        return incident(fault(10, 'loss', {'from': 'follower(t-0)[0]', 'share': share}, 60), **more)

    def test_the_session_timeout_is_not_named_for_waits_that_end_well_before_it(self):
        result = self.lossy('30%', seed=6)
        stretches = result['availability']['without_writes'][0]['stretches']
        self.assertTrue(4 < max(one['to_s'] - one['from_s'] for one in stretches) < 6.7)
        self.wait(result, 'without_writes', 4, 60, 'followers do not answer')

    def test_it_is_named_if_the_session_expires(self):
        self.wait(self.lossy('100%'), 'without_writes', 7, 11, 'followers do not answer',
                  'broker.session.timeout.ms')


if __name__ == '__main__':
    unittest.main()
