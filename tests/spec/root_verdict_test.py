#!/usr/bin/env python3
"""The report names the fault behind a cause, and no fault that plays no part. Finds the program in
$LOGARIUM."""

import unittest

from long_faults_verdict_test import COPIER, fault, incident, lasted
from verdict_test import COMMITTED, Case, member, producer, run

MOVE = fault(11, 'move leader', {'partition': 't-0', 'to': 'follower(t-0)[0]'})


def cut(at, node, seconds=None):
    return fault(at, 'cut', {'from': node, 'to': 'controllers'}, seconds)


def latency(at, node, by='2s', **more):
    return fault(at, 'latency', {'from': node, 'by': by, **more})


class FormerLeader(Case):
    def test_it_does_not_lag_because_it_refuses_fetches(self):
        error = {'target': 'leader(t-0)', 'api': 'Fetch', 'error': 'REQUEST_TIMED_OUT'}
        result = incident(fault(10, 'error code', error, 25), MOVE)
        self.assertGreater(lasted(result, 'reads', 'fail with REQUEST_TIMED_OUT'), 22)
        self.assertEqual(lasted(result, 'reads', 'which lags'), 0)

    def test_it_refuses_the_next_transaction_because_its_metadata_is_stale(self):
        copier = {'name': 'w', 'group': 'g', 'from': 't', 'to': 'o', 'count': 2, 'static': False}
        result = run(cluster={'brokers': 4, 'racks': list('abcd'),
                              'config': {'min.insync.replicas': 2}},
                     topics=[{'name': 't', 'assignment': [[1, 2, 3], [2, 3, 4]]}, {'name': 'o'}],
                     clients=[producer(name='p', rate='20/s', keys={'uniform': [0, 99]}),
                              {'copier': copier}],
                     faults=[cut(18, 'broker(4)', 35)], duration='85s')
        self.assertGreater(lasted(result, 'commits', 'CONCURRENT_TRANSACTIONS; broker-4 has stale'),
                           10)

    def test_a_follower_that_lacks_the_records_lags(self):
        selector = 'org.apache.kafka.common.replica.RackAwareReplicaSelector'
        result = run(cluster={'racks': ['a', 'b', 'c'],
                              'config': {'replica.selector.class': selector}},
                     topics=[{'name': 't', 'assignment': [[1, 2, 3]]}], duration='120s',
                     clients=[{'producer': {'topic': 't', 'rate': '3/s'}},
                              {'consumer': {'assign': 't', 'config': {'client.rack': 'b'}}}],
                     faults=[fault(10, 'cut', {'from': 'broker(1)', 'to': 'broker(2)'})])
        self.assertGreater(lasted(result, 'reads', 'which lags'), 20)


class PacketLoss(Case):
    def test_the_session_timeout_is_not_named_for_stalls_that_recur(self):
        result = incident(fault(10, 'loss', {'from': 'follower(t-0)[0]', 'share': '30%'}),
                          fault(15, 'slow node', {'target': 'leader(t-0)', 'factor': 1000}, 25),
                          min_isr=2, duration='180s', cluster={'roles': 'combined'}, seed=2372)
        self.wait(result, 'without_writes', 30, 150, 'followers do not answer')


class Markers(Case):
    REFUSED = fault(10, 'error code', {'to': 'broker(1)', 'api': 'WriteTxnMarkers',
                                       'error': 'NOT_ENOUGH_REPLICAS'}, 20)

    def causes(self, *faults):
        """Two producers share a coordinator. Broker 1 leads topic a, and broker 2 topic b."""
        result = run(cluster={'config': {'transaction.state.log.num.partitions': 1}},
                     topics=[{'name': 'a', 'assignment': [[1, 2, 3]]},
                             {'name': 'b', 'assignment': [[2, 3, 1]]}],
                     clients=[{'transfers': {'name': one, 'topic': one, 'rate': '5/s'}}
                              for one in 'ab'] +
                     [{'consumer': {'assign': one, 'config': COMMITTED}} for one in 'ab'],
                     faults=faults, duration='60s')
        return {(kind, wait['topic']): [one['why'] for one in wait['causes']]
                for kind in ('writes', 'reads')
                for wait in result['availability'][f'without_{kind}']}

    def test_they_stall_a_reader(self):
        dropped = fault(10, 'filter', {'api': 'WriteTxnMarkers', 'messages': 'request'}, 20)
        for one in self.REFUSED, dropped:
            self.assertEqual(self.causes(one)['reads', 'a'][0], 'markers not written')

    def test_those_of_another_producer_are_not_named(self):
        error = {'api': 'Produce', 'error': 'CONCURRENT_TRANSACTIONS'}
        causes = self.causes(self.REFUSED, fault(12, 'error code', error, 5))
        self.assertEqual(causes['writes', 'a'][0], 'markers not written')
        self.assertNotIn('markers not written', causes['writes', 'b'])

    def test_an_undecided_transaction_has_none(self):
        error = {'api': 'EndTxn', 'error': 'CONCURRENT_TRANSACTIONS'}
        causes = self.causes(self.REFUSED, fault(12, 'error code', error, 15))
        self.assertEqual(causes['reads', 'b'], ['behind an open transaction'])


class SmallIsr(Case):
    def beats(self, of):
        return fault(10, 'error code', {'from': of, 'to': 'controllers', 'api': 'BrokerHeartbeat',
                                        'error': 'UNKNOWN_SERVER_ERROR'}, 30)

    def test_the_heartbeats_of_a_follower_fail(self):
        for one in self.beats('follower(t-0)[0]'), cut(10, 'follower(t-0)[0]', 30):
            cause = self.wait(incident(one, min_isr=3), 'without_writes', 20, 40, 'under min ISR',
                              'min.insync.replicas')
            self.assertIn(f'{cause.get("peer")} runs, but its heartbeats', cause['text'])

    def test_they_time_out_on_a_slow_link(self):
        for by in '3s', '10s':
            result = incident(latency(10, 'follower(t-0)[0]', by, to='controllers'), min_isr=3)
            self.assertGreater(lasted(result, 'writes', 'its heartbeats'), 60, by)

    def test_a_slow_link_does_not_explain_a_follower_that_was_away(self):
        for kind in 'pause', 'crash':
            result = incident(latency(5, 'brokers', '300ms', to='controllers'),
                              fault(10, kind, 'follower(t-0)[0]', 12), min_isr=3)
            self.assertGreater(lasted(result, 'writes', 'too few'), 1)
            self.assertEqual(lasted(result, 'writes', 'heartbeats'), 0, kind)

    def test_they_are_not_named_if_the_isr_would_still_be_too_small(self):
        result = incident(self.beats('follower(t-0)[0]'),
                          fault(10, 'crash', 'follower(t-0)[1]', 30), min_isr=3)
        self.assertGreater(lasted(result, 'writes', 'too few'), 20)
        self.assertEqual(lasted(result, 'writes', 'heartbeats'), 0)


class StaleMetadata(Case):
    WORDS = 'separates it from the controller'

    def test_the_former_leader_is_cut_off(self):
        result = incident(cut(10, 'leader(t-0)'), MOVE)
        cause = self.wait(result, 'without_writes', 29, 62, 'former leader', 'request.timeout.ms')
        self.assertIn(self.WORDS, cause['text'])

    def test_a_bystander_is_cut_off(self):
        slow = latency(10, 'leader(t-0)', '20s', to='controllers')
        result = incident(slow, cut(10, 'follower(t-0)[1]'), MOVE, reader=member(count=3))
        self.assertGreater(lasted(result, 'writes', 'no longer leads'), 10)
        self.assertNotIn('no longer leads; ', str(result['availability']['without_writes']))

    def test_a_broker_names_the_former_coordinator(self):
        result = incident(fault(10, 'cut', {'from': 'coordinator(g)', 'ways': 'one way'}, 25),
                          cut(11, 'leader(t-0)'),
                          reader=member(count=2, config={'group.protocol': 'consumer'}))
        self.assertGreater(lasted(result, 'offset_commits', 'NOT_COORDINATOR; broker-'), 50)

    def test_a_copier_is_a_member_at_the_former_coordinator(self):
        result = incident(fault(10, 'restart', 'coordinator(g)'), cut(25, 'coordinator(g)'),
                          reader=COPIER)
        self.assertGreater(lasted(result, 'commits', 'UNKNOWN_MEMBER_ID; broker-'), 25)

    def test_the_right_coordinator_refuses(self):
        error = {'api': 'OffsetCommit', 'error': 'NOT_COORDINATOR'}
        result = incident(fault(10, 'error code', error, 40), cut(10, 'leader(t-0)'),
                          reader=member(count=2))
        self.assertGreater(lasted(result, 'offset_commits', 'NOT_COORDINATOR'), 25)
        self.assertEqual(lasted(result, 'offset_commits', self.WORDS), 0)


class SlowControllers(Case):
    def test_a_link_to_zookeeper_is_named_if_it_costs_more_than_the_session(self):
        for by, named in ('2s', True), ('100ms', False):
            result = incident(fault(15, 'pause', 'leader(t-0)'), latency(30, 'controller', by),
                              reader=member(count=2), cluster={'metadata': 'zookeeper'}, seed=2081)
            self.assertEqual(lasted(result, 'writes', 'slow link to ZooKeeper') > 0, named)

    def test_a_link_to_zookeeper_is_named_if_the_session_alone_does_not_explain_the_wait(self):
        result = incident(latency(10, 'controller', '2s', to='zookeepers'),
                          fault(11, 'crash', 'leader(t-0)'), seed=2081,
                          cluster={'metadata': 'zookeeper'})
        self.assertGreater(lasted(result, 'writes', 'slow link to ZooKeeper'), 27)

    def test_fresh_metadata_is_not_advised_against_a_fenced_leader(self):
        result = incident(latency(10, 'leader(t-0)', '10s', to='controllers'), min_isr=2)
        self.assertGreater(lasted(result, 'reads', 'no longer leads'), 5)
        self.assertNotIn('metadata.max.age.ms', str(result['availability']))

    def test_a_majority_needs_a_slow_link(self):
        result = incident(cut(10, 'controller'), latency(25, 'controller'),
                          fault(26, 'crash', 'leader(t-0)'))
        self.assertGreater(lasted(result, 'writes', 'needs a slow one'), 60)

    def test_an_election_that_fails_for_another_reason(self):
        votes = fault(5, 'filter', {'api': 'Vote'}, 60)
        for by in '100ms', '300ms':
            result = incident(votes, latency(5, 'controllers', by, to='controllers'),
                              fault(10, 'crash', 'controller'), fault(10, 'crash', 'leader(t-0)'))
            self.assertGreater(lasted(result, 'writes', 'no active controller'), 40)
            self.assertEqual(lasted(result, 'writes', 'needs a slow one'), 0, by)


class NoAcknowledgement(Case):
    def reason(self, *faults):
        config = {'delivery.timeout.ms': 5000, 'request.timeout.ms': 1000, 'max.block.ms': 5000}
        return run(topics=[{'name': 't', 'assignment': [[1]]}], faults=faults,
                   clients=[producer(start='20s', records=1, config=config)])['reasons'][0]

    def test_the_reason_is_what_the_producer_waited_for(self):
        self.assertIn('no replica may become leader', self.reason(fault(1, 'crash', 'broker(1)')))

    def test_an_outage_at_another_time_is_no_reason(self):
        reason = self.reason(fault(1, 'crash', 'broker(1)', 12),
                             fault(15, 'cut', {'from': 'clients', 'to': 'brokers'}))
        self.assertIn('a network partition', reason)
        self.assertNotIn('leader', reason)


class StaticMembers(Case):
    def test_only_one_that_crashes_has_died(self):
        for kind, why in ('crash', 'member died'), ('stop', 'member stopped'):
            for protocol, prefix in ('classic', ''), ('consumer', 'group.consumer.'):
                members = member(count=2, static=True, config={'group.protocol': protocol})
                result = run(topics=[{'name': 't', 'partitions': 2}], duration='120s',
                             clients=[producer(keys={'uniform': [0, 99]}), members],
                             faults=[fault(20, kind, 'client(consumer-1)')])
                self.wait(result, 'without_reads', 39, 60, why, prefix + 'session.timeout.ms')


if __name__ == '__main__':
    unittest.main()
