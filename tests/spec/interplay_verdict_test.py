#!/usr/bin/env python3
"""Features that work alone must work together. Finds the program in $LOGARIUM."""

import json
import unittest

from verdict_test import COMMITTED, SCENARIOS, copier, member, producer, reader_in, run

ONE_PARTITION = {'offsets.topic.num.partitions': 1, 'transaction.state.log.num.partitions': 1}
PIPELINE = [{'name': 'in'}, {'name': 'out'}]
AUDITOR = {'consumer': {'assign': 'out', 'config': COMMITTED}}


class Case(unittest.TestCase):
    def passes(self, *options, **scenario):
        result = run(*options, **scenario)
        self.assertEqual(result['verdict'], 'pass', result['violations'][:1] or result['reasons'])
        return result


class Servers(Case):
    def test_servers_with_both_roles_start_with_sasl(self):
        for mechanism in 'PLAIN', 'SCRAM-SHA-512', 'OAUTHBEARER':
            security = {'protocol': 'sasl', 'mechanism': mechanism}
            result = self.passes(cluster={'roles': 'combined', 'security': security},
                                 clients=[producer(rate='10/s', records=200)],
                                 faults=[{'at': '5s', 'for': '2s', 'crash': 'brokers'}])
            self.assertEqual(result['counts']['acked'], 200)

    def test_a_static_member_that_dies_while_its_return_is_stored_is_expelled(self):
        config = {'session.timeout.ms': 6000}
        result = self.passes(
            cluster={'config': ONE_PARTITION | {'offsets.commit.timeout.ms': 20000}},
            topics=[{'name': 't'}, {'name': '__consumer_offsets'}],
            clients=[producer(rate='5/s'), member(static=True, config=config)],
            faults=[{'at': '10s', 'for': '8s', 'pause': 'follower(__consumer_offsets-0)[0]'},
                    {'at': '10s', 'for': '100ms', 'crash': 'client(consumer-1)'},
                    {'at': '12s', 'crash': 'client(consumer-1)'}])
        self.assertEqual(result['counts']['rebalances'], 2)

    def test_a_cancelled_reassignment_keeps_the_only_eligible_replica(self):
        result = self.passes(
            duration='100s', topics=[{'name': 't', 'assignment': [[1]]}],
            clients=[producer(rate='5/s')],
            faults=[{'at': '1s', 'stop': 'broker(3)'},
                    {'at': '3s', 'reassign': {'partition': 't-0', 'replicas': [2, 3]}},
                    {'at': '8s', 'stop': 'broker(1)', 'for': '22s'},
                    {'at': '16s', 'stop': 'broker(2)'},
                    {'at': '40s', 'cancel reassignment': 't-0'}])
        self.assertIn('unclean leader election', json.dumps(result))

    def test_a_cancellation_without_an_isr_makes_no_stale_replica_eligible(self):
        topic = {'name': 't', 'assignment': [[1, 2]],
                 'config': {'unclean.leader.election.enable': True}}
        result = run(
            duration='100s', topics=[topic], clients=[producer(rate='5/s')],
            cluster={'brokers': 4},
            faults=[{'at': '1s', 'stop': 'broker(3)'},
                    {'at': '3s', 'reassign': {'partition': 't-0', 'replicas': [1, 2, 3]}},
                    {'at': '8s', 'stop': 'broker(1)', 'for': '42s'},
                    {'at': '16s', 'stop': 'broker(2)'},
                    {'at': '40s', 'cancel reassignment': 't-0'}])
        self.assertEqual((result['violations'], result['counts']['unclean elections']), ([], 1))

    def test_a_reassignment_waits_behind_a_corrupt_batch(self):
        result = run(
            duration='310s', cluster={'config': {'logarium.log.tail.bytes': 0}},
            topics=[{'name': 't', 'assignment': [[1]]}],
            clients=[producer(rate='20/s'), {'consumer': {'assign': 't', 'start': '5s'}}],
            faults=[{'at': '3s', 'bit rot': {'target': 'broker(1)',
                                             'path': 'logs/t-0/00000000000000000000.log'}},
                    {'at': '4s', 'reassign': {'partition': 't-0', 'replicas': [2]}}],
            phases=[{'chaos': '10s'}, {'heal': 'all'}, {'quiesce': '300s'}])
        self.assertEqual((result['verdict'], result['violations']), ('inconclusive', []))


class Consumers(Case):
    def test_a_seek_holds_while_a_fetch_from_a_follower_is_under_way(self):
        selector = 'org.apache.kafka.common.replica.RackAwareReplicaSelector'
        result = self.passes(
            cluster={'racks': ['a', 'b', 'c'],
                     'config': ONE_PARTITION | {'replica.selector.class': selector}},
            topics=[{'name': 'in', 'assignment': [[1, 2, 3]]}, {'name': 'out'}],
            clients=[producer('in', rate='3/s'), AUDITOR,
                     copier(aborts='40%', **{'consumer config': {'client.rack': 'b'}})])
        self.assertEqual(result['counts']['inputs lost'], 0)
        self.assertGreater(result['counts']['aborted transactions'], 10)

    def test_a_member_that_reads_nothing_may_reset_its_group(self):
        result = self.passes(
            clients=[producer(rate='10/s', records=100), producer(name='late', start='30s'),
                     member(name='first'), member(name='second', start='15s')],
            faults=[{'at': '6s', 'for': '22s', 'leave': 'client(first-1)'},
                    {'at': '12s', 'delete records': 't-0'},
                    {'at': '26s', 'leave': 'client(second-1)'}])
        self.assertAlmostEqual(reader_in(result)['skipped'], 40, delta=2)

    def test_a_partition_that_a_static_leader_overlooks_is_reported_with_its_cause(self):
        config = {'metadata.max.age.ms': 2000, 'session.timeout.ms': 10000,
                  'max.poll.interval.ms': 10000}
        result = run(duration='320s', clients=[producer(), member(static=True, config=config)],
                     faults=[{'at': '8s', 'for': '6s', 'stop': 'client(consumer-1)'},
                             {'at': '10s', 'add partitions': {'topic': 't', 'partitions': 2}}],
                     phases=[{'chaos': '20s'}, {'heal': 'all'}, {'quiesce': '300s'}])
        self.assertIn('KIP-814', result['violations'][0]['seen'])


class Producers(Case):
    def test_a_producer_that_writes_by_name_loses_nothing_in_a_recreated_topic(self):
        scenario = {
            'cluster': {'brokers': 1, 'config': {'logarium.transaction.version': 1}},
            'topics': [one | {'replication.factor': 1} for one in PIPELINE],
            'clients': [producer('in', rate='30/m'), copier(), {'consumer': {'assign': 'out'}}],
            'faults': [{'at': '8.5s', 'delete topic': 'out'},
                       {'at': '9s', 'create topic': {'name': 'out', 'replication.factor': 1}}]}
        result = self.passes(**scenario)
        self.assertEqual(result['counts']['lost'], 0)
        self.assertEqual(result['counts']['acked in deleted topics'], 4)
        self.assertEqual(self.passes('--wire', **scenario)['digest'], result['digest'])

    def test_a_late_request_of_a_dead_producer_is_not_out_of_order(self):
        self.passes(clients=[producer(rate='10/s')], faults=[
            {'at': '5s', 'latency': {'api': 'Produce', 'messages': 'request', 'count': 1,
                                     'by': '3s'}},
            {'at': '5.5s', 'for': '100ms', 'power loss': 'clients'}])

    def test_a_retry_is_a_duplicate_only_after_its_producer_id_has_expired(self):
        compacted = {'cleanup.policy': 'compact', 'segment.ms': 500,
                     'min.cleanable.dirty.ratio': '0.01'}
        for config in compacted, {'message.timestamp.type': 'LogAppendTime'}:
            for expiry, twice in (3000, True), (600000, False):
                result = self.passes(
                    cluster={'config': {'producer.id.expiration.ms': expiry,
                                        'producer.id.expiration.check.interval.ms': 1000,
                                        'log.cleaner.backoff.ms': 500}},
                    topics=[{'name': 't', 'config': config}],
                    clients=[producer(name=name, rate='10/s', keys={'uniform': [0, 1]})
                             for name in ('deaf', 'other')],
                    faults=[{'at': '3s', 'latency': {'from': 'client(deaf-1)', 'api': 'Produce',
                                                     'messages': 'response', 'count': 1,
                                                     'by': '35s'}}])
                excuses = result['properties']['R15']['excuses']
                self.assertEqual('expired-producer-id' in excuses, twice, config)

    def test_a_transaction_times_out_by_a_clock_that_was_set_back(self):
        config = {'transaction.timeout.ms': 5000}
        result = run(
            duration='210s', cluster={'config': ONE_PARTITION}, topics=PIPELINE,
            clients=[producer('in'), copier(**{'producer config': config})],
            faults=[{'at': '1s', 'clock offset': {'target': 'brokers', 'by': '30m'}},
                    {'at': '7s', 'filter': {'api': 'EndTxn', 'messages': 'request'}},
                    {'at': '8s', 'leave': 'client(copier-1)'},
                    {'at': '8.5s', 'crash': 'client(copier-1)'}],
            phases=[{'chaos': '10s'}, {'heal': 'all'}, {'quiesce': '200s'}])
        self.assertEqual((result['verdict'], result['violations']), ('inconclusive', []))


class Losses(Case):
    def test_groups_of_fuzzers_may_lose_their_generations(self):
        scenario = json.loads((SCENARIOS / 'chaos/fuzzed.json').read_text()) | {
            'budget': 'off', 'expect': {'verdict': 'pass or explained loss'},
            'faults': [{'at': '10s', 'for': '1s', 'power loss': 'brokers'}]}
        results = [run(**scenario | {'seed': seed}) for seed in range(1, 7)]
        self.assertEqual([one for result in results for one in result['violations']], [])
        self.assertIn('lost-group-state', str([one['properties']['G3'] for one in results]))

    def test_a_batch_in_a_reused_producer_epoch_is_an_explained_loss(self):
        state = {'name': '__transaction_state', 'assignment': [[2, 3]], 'config': {
            'min.insync.replicas': 1, 'unclean.leader.election.enable': True}}
        transfers = {'topic': 't', 'rate': '10/m', 'aborts': '0%'}
        result = run(
            duration='90s', cluster={'config': {'logarium.transaction.version': 1}},
            topics=[{'name': 't', 'assignment': [[1]]}, state], clients=[{'transfers': transfers}],
            faults=[{'at': '2s', 'for': '20s', 'stop': 'broker(3)'},
                    {'at': '10s', 'for': '100ms', 'crash': 'clients'},
                    {'at': '17s', 'for': '30s', 'crash': ['clients', 'broker(2)']}])
        self.assertEqual(result['violations'], [])
        self.assertIn('a producer epoch was used twice', json.dumps(result))
        self.assertNotEqual(result['verdict'], 'pass')


if __name__ == '__main__':
    unittest.main()
