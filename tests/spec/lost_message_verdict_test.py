#!/usr/bin/env python3
"""Waits after one lost or refused request of a group or a transaction. Their lengths are those of
Apache Kafka's timeouts. Finds the program in $LOGARIUM."""

import unittest

from long_faults_verdict_test import fault
from verdict_test import Case, call, copier, member, producer, run

TOPICS = [{'name': 't', 'assignment': [[1, 2, 3]]},
          {'name': '__transaction_state', 'assignment': [[2, 3, 1]]}]
TRANSACTIONAL = producer(rate='20/s', **{'transaction duration': '500ms'})


def lost(at, api, messages='response'):
    return {'at': at, 'filter': {'api': api, 'messages': messages, 'silent': True, 'count': 1}}


def longest(kind, *faults, topics=TOPICS, **scenario):
    return run(topics=topics, faults=faults, duration='110s', **scenario)['availability'][kind][0]


class Transactions(Case):
    def test_a_leader_waits_30_s_for_a_verification(self):
        wait = longest('without_commits', lost('10s', 'AddPartitionsToTxn'),
                       clients=[TRANSACTIONAL])
        self.assertAlmostEqual(wait['total_s'], 30, delta=1)
        self.assertIn('to verify the partition', wait['causes'][0]['text'])

    def test_a_lost_marker_is_no_verification(self):
        wait = longest('without_commits', lost('10s', 'WriteTxnMarkers', 'request'),
                       clients=[TRANSACTIONAL])
        self.assertAlmostEqual(wait['total_s'], 30, delta=1)
        self.assertEqual(wait['causes'][0]['why'], 'markers not written')

    def test_nor_is_a_delayed_one(self):
        late = {'api': 'WriteTxnMarkers', 'messages': 'request', 'by': '20s'}
        wait = longest('without_commits', fault(10, 'latency', late, 25), clients=[TRANSACTIONAL])
        self.assertAlmostEqual(wait['total_s'], 24.5, delta=1)
        self.assertEqual(wait['causes'][0]['why'], 'markers not written')
        self.assertIn('delayed', wait['causes'][0]['text'])

    def test_a_network_partition_behind_a_verification_is_named(self):
        topics = [{'name': 't', 'assignment': [[1, 3]]}, TOPICS[1] | {'assignment': [[2, 3]]}]
        wait = longest('without_commits',
                       fault(10, 'cut', {'from': 'broker(1)', 'to': 'broker(2)'}, 20),
                       topics=topics, clients=[TRANSACTIONAL])
        self.assertIn('network partition separates them', wait['causes'][0]['text'])

    def test_a_producer_does_not_connect_again_to_a_coordinator_that_has_timed_out(self):
        """EndTxn falls into the reconnect backoff, so a lookup comes first."""
        topics = [{'name': 't', 'assignment': [[2, 3, 1], [3, 1, 2], [1, 2, 3]]}, TOPICS[1]]
        writer = producer(rate='100/s', keys={'uniform': [0, 100]},
                          **{'transaction duration': '2s'})
        wait = longest('without_commits', fault(5, 'power loss', 'broker(2)', 60), topics=topics,
                       clients=[writer])
        self.assertAlmostEqual(wait['total_s'], 30.5, delta=1.5)

    def test_a_former_coordinator_is_named_and_not_the_error_before(self):
        topics = [{'name': name, 'assignment': [replicas]} for name, replicas in (
            ('in', [1, 2, 3]), ('out', [2, 1]), ('__consumer_offsets', [2, 1]),
            ('__transaction_state', [3, 1, 2]))]
        wait = longest('without_commits',
                       fault(12, 'cut', {'from': 'controllers', 'to': 'broker(3)'}, 55),
                       topics=topics, seed=3,
                       clients=[producer('in', rate='20/s'),
                                copier(processing={'per poll': '200ms'})])
        self.assertGreater(wait['total_s'], 45)
        self.assertIn('still asks broker-3', wait['causes'][0]['text'])


class Timeouts(Case):
    def advice(self, trouble, *clients):
        topic = TOPICS[0] | {'config': {'min.insync.replicas': 2}}
        result = run('--explain', topics=[topic], faults=[trouble], duration='80s', clients=clients)
        (one,) = result['experiments']
        self.assertGreater(one['before_s'], 29)
        self.assertLess(one['after_s'], 10)
        return one['setting']

    def test_a_clients_first_requests_wait_for_its_request_timeout(self):
        for api, client in (('Metadata', producer(rate='20/s', start='2s')),
                            ('InitProducerId', producer(rate='20/s', start='2s'))):
            self.assertEqual(self.advice(lost('0s', api), client), 'request.timeout.ms', api)
        self.assertEqual(self.advice(lost('0s', 'FindCoordinator'), producer(rate='20/s'),
                                     member(start='2s')), 'request.timeout.ms')

    def test_a_follower_without_a_response_would_leave_the_isr_sooner(self):
        trouble = lost('10s', 'Fetch')
        trouble['filter'] |= {'from': 'broker(3)', 'to': 'broker(1)'}
        self.assertEqual(self.advice(trouble, producer(rate='20/s')), 'replica.lag.time.max.ms')


class Brokers(Case):
    TWO = [{'name': 't', 'assignment': [[1, 2]], 'config': {'min.insync.replicas': 2}}]

    def last_outage(self, *faults):
        result = run(topics=self.TWO, faults=faults, duration='200s',
                     clients=[producer(rate='20/s')])
        (wait,) = result['availability']['without_writes']
        return wait['stretches'][-1]['to_s'] - result['ready_s'], str(wait['causes'])

    def test_an_isr_change_waits_for_a_silent_former_controller(self):
        """Apache Kafka 4.4.0 needs 30.5 s for it, too."""
        stops = [fault(at, 'stop', 'broker(2)', 10) for at in (2, 30)]
        end, causes = self.last_outage(*stops, {'at': '20s', 'power loss': 'controller'})
        self.assertAlmostEqual(end, 71, delta=1.5)
        self.assertIn('waits for a former controller', causes)
        end, causes = self.last_outage(*stops, {'at': '20s', 'crash': 'controller'})
        self.assertAlmostEqual(end, 41, delta=1.5)
        self.assertNotIn('former controller', causes)

    def test_a_round_trip_above_the_heartbeat_interval_fences_a_broker(self):
        """Apache Kafka 4.4.0 fences it at 16.0 s."""
        for by, fenced in ('1500ms', True), ('900ms', False):
            slow = fault(4, 'latency', {'from': 'broker(2)', 'to': 'controllers', 'by': by}, 30)
            text = call(['run'], {'clients': [producer(rate='20/s')], 'faults': [slow]}).stdout
            self.assertEqual('broker-2 is fenced' in text, fenced, text)

    def test_such_a_round_trip_is_named(self):
        slow = {'from': 'broker(2)', 'to': 'controllers', 'by': '1500ms'}
        self.assertIn('longer than broker.heartbeat.interval.ms',
                      self.last_outage(fault(4, 'latency', slow, 50))[1])

    def test_a_followers_attempts_to_connect_do_not_get_longer(self):
        for length in 77, 81, 86, 111:
            cut = fault(5, 'cut', {'from': 'broker(1)', 'to': 'broker(2)'}, length)
            self.assertLess(self.last_outage(cut)[0] - 5 - length, 8, length)


class Producers(Case):
    def test_a_first_one_gets_no_id_without_a_controller(self):
        wait = longest('without_acks', fault(1, 'crash', 'controllers', 20), topics=TOPICS[:1],
                       clients=[producer(rate='20/s', start='2s')])
        self.assertIn('no new ids without an active controller', wait['causes'][0]['text'])

    def test_a_busy_one_still_learns_of_a_new_leader(self):
        links = [{'from': a, 'to': b, 'latency': '50ms'}
                 for a, b in (('clients', 'brokers'), ('brokers', 'clients'))]
        topic = {'name': 't', 'assignment': [[1, 2, 3], [2, 3, 4], [3, 4, 2], [4, 2, 3]]}
        for seed in 1, 2, 3:
            result = run(cluster={'brokers': 4}, network={'links': links}, topics=[topic],
                         seed=seed, faults=[{'at': '2s', 'crash': 'broker(1)'}],
                         clients=[producer(rate='2000/s', keys={'uniform': [0, 999]})],
                         phases=[{'chaos': '25s'}, {'heal': 'all'}, {'quiesce': '20s'}])
            self.assertLess(result['availability']['without_writes'][0]['total_s'], 13, seed)


class Markers(Case):
    """Two transactions of one coordinator end at 24 s and 26 s, in partitions of one leader."""

    def stalls(self, trouble, replicas_of_b):
        topics = [{'name': name, 'assignment': [replicas]} for name, replicas in (
            ('a', [4, 2, 3]), ('b', replicas_of_b), ('__transaction_state', [1, 2]))]
        config = {'isolation.level': 'read_committed', 'request.timeout.ms': '2s'}
        clients = [one for name, length in (('a', '4s'), ('b', '6s')) for one in (
            producer(name, rate='0.1/s', **{'transaction duration': length}),
            {'consumer': {'assign': name, 'config': config}})]
        result = run(cluster={'brokers': 4}, topics=topics, clients=clients, faults=[trouble],
                     phases=[{'chaos': '70s'}], duration='150s')
        waits = result['availability']['without_reads']
        return {one['topic']: one['stretches'][1]['to_s'] - result['ready_s'] for one in waits}

    def test_queued_ones_wait_for_the_request_to_a_dead_leader(self):
        ends = self.stalls({'at': '22s', 'power loss': 'broker(4)'}, [4, 2, 3])
        self.assertAlmostEqual(ends['a'], 54, delta=1)
        self.assertAlmostEqual(ends['b'], 54, delta=1)

    def test_they_wait_for_a_silent_follower_of_another_partition(self):
        ends = self.stalls(fault(22, 'cut', {'from': 'broker(3)', 'to': 'broker(4)'}, 45), [4, 2])
        self.assertAlmostEqual(ends['b'], 54, delta=2)


class Consumers(Case):
    def test_a_position_is_validated_at_the_newest_leader(self):
        late = {'from': 'clients', 'to': 'broker(2)', 'api': 'OffsetForLeaderEpoch',
                'messages': 'request', 'by': '40s'}
        moves = [{'at': at, 'move leader': {'partition': 't-0', 'to': to}}
                 for at, to in (('5s', 'broker(2)'), ('7s', 'broker(3)'))]
        reader = {'consumer': {'assign': 't', 'config': {'metadata.max.age.ms': '1s'}}}
        waits = run(topics=TOPICS, faults=[fault(4, 'latency', late, 45), *moves], duration='80s',
                    clients=[producer(rate='20/s'), reader])['availability']['without_reads']
        self.assertLess(max((one['total_s'] for one in waits), default=0), 3.5)


class Groups(Case):
    def test_sync_group_ends_with_the_request_timeout(self):
        reader = member(config={'heartbeat.interval.ms': '20s', 'session.timeout.ms': '60s'})
        wait = longest('without_reads', lost('0s', 'SyncGroup'),
                       clients=[producer(rate='20/s'), reader])
        self.assertAlmostEqual(wait['total_s'], 30, delta=1)
        self.assertEqual(wait['setting'], 'request.timeout.ms')

    def test_an_injected_error_is_no_usual_rebalance(self):
        error = {'api': 'SyncGroup', 'error': 'REBALANCE_IN_PROGRESS'}
        wait = longest('without_reads', fault(10, 'error code', error, 40),
                       {'at': '11s', 'join': 'g'}, clients=[producer(rate='20/s'), member(count=2)])
        self.assertIn('requests fail with REBALANCE_IN_PROGRESS', wait['causes'][0]['text'])
        self.assertNotIn('setting', wait['causes'][0])

    def test_a_commit_that_finds_no_coordinator_does_not_wait_for_the_next_one(self):
        error = {'api': 'FindCoordinator', 'error': 'COORDINATOR_NOT_AVAILABLE'}
        wait = longest('without_offset_commits', fault(10, 'error code', error, 30),
                       {'at': '11s', 'move coordinator': 'g'},
                       clients=[producer(rate='20/s'), member(commit='after processing')])
        self.assertEqual(wait['causes'][0]['text'], 'requests fail with COORDINATOR_NOT_AVAILABLE')


class Validation(Case):
    def test_selections_that_no_message_fits(self):
        writer, reader = 'client(producer-1)', 'client(consumer-1)'
        for kind, arguments, noted in (
                ('filter', {'api': 'Produce', 'from': reader}, True),
                ('filter', {'api': 'Produce', 'from': writer}, False),
                ('filter', {'api': 'Fetch', 'from': writer}, True),
                ('filter', {'api': 'Fetch', 'from': [writer, reader]}, False),
                ('cut', {'from': writer, 'to': reader}, True),
                ('cut', {'from': 'clients', 'to': 'controllers'}, True),
                ('cut', {'from': 'clients', 'to': 'servers'}, False),
                ('disk slow', {'target': reader, 'by': '1s'}, True),
                ('disk slow', {'target': 'all', 'by': '1s'}, False)):
            done = call(['scenario', 'validate'], {'clients': [producer(), member()],
                                                   'faults': [fault(5, kind, arguments, 5)]})
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertEqual('can never match' in done.stdout + done.stderr, noted, arguments)


if __name__ == '__main__':
    unittest.main()
