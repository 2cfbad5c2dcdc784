#!/usr/bin/env python3
"""Incidents of clients whose right answer follows from the scenario's numbers.
Finds the program in $LOGARIUM."""

import json
import unittest

from verdict_test import COMMITTED, Case, call, copier, member, producer, reader_in, run

NONE = {'auto.offset.reset': 'none'}


def text_of(*options, **scenario):
    return call(['run'], scenario, *options).stdout


class NoResetPolicy(Case):
    def test_a_new_group_reads_nothing(self):
        scenario = {'clients': [producer(), member(config=NONE)], 'duration': '20s'}
        result = run(**scenario)
        self.assertEqual((result['verdict'], result['counts']['consumed']), ('inconclusive', 0))
        self.wait(result, 'without_reads', 10, 1000, 'no position')
        for reason in result['reasons']:
            self.assertIn('no valid offset, and auto.offset.reset=none', json.dumps(reason))

    def test_one_partition_without_an_offset_stops_the_others(self):
        clients = [producer(rate='10/s'), member(name='first'),
                   member(name='second', topics=['t', 'u'], start='10s', config=NONE)]
        result = run(topics=[{'name': 't'}, {'name': 'u'}], clients=clients, duration='60s',
                     faults=[{'at': '8s', 'leave': 'client(first-1)'}])
        self.assertEqual(result['verdict'], 'inconclusive')
        self.assertTrue(0 < result['counts']['consumed'] < 90, result['counts'])
        self.wait(result, 'without_reads', 10, 1000, 'no position')

    def test_a_consumer_that_retention_overtakes_stops(self):
        reader = {'consumer': {'name': 'c', 'assign': 't', 'config': NONE}}
        config = {'retention.ms': 2000, 'segment.ms': 1000}
        result = run(cluster={'config': {'log.retention.check.interval.ms': 1000,
                                         'log.initial.task.delay.ms': 0}},
                     topics=[{'name': 't', 'partitions': 1, 'config': config}], duration='60s',
                     clients=[producer(rate='10/s'), reader],
                     faults=[{'at': '5s', 'for': '20s', 'pause': 'client(c-1)'}])
        self.assertEqual(result['verdict'], 'inconclusive')
        self.assertLess(result['counts']['consumed'], 60)
        self.wait(result, 'without_reads', 10, 1000, 'no position')

    def test_a_consumer_that_has_read_truncated_records_stops(self):
        topic = {'name': 't', 'assignment': [[1, 2]],
                 'config': {'unclean.leader.election.enable': True}}
        faults = [{'at': '2s', 'for': '24s', 'crash': 'broker(2)'},
                  {'at': '25s', 'crash': 'broker(1)'}]
        for reader in {'consumer': {'assign': 't', 'config': NONE}}, {'consumer': {'assign': 't'}}:
            result = run(topics=[topic], clients=[producer(rate='10/s'), reader], faults=faults,
                         duration='80s')
            self.assertGreater(result['counts']['lost'], 0)
            stops = 'config' in reader['consumer']
            self.assertEqual(result['counts']['consumed'] <= 250, stops, result['counts'])
            self.assertEqual(result['counts']['skipped'], 0)


class UnreadRecords(Case):
    def test_records_wait_also_when_the_last_member_has_left(self):
        result = run(clients=[producer(), member()], duration='80s',
                     faults=[{'at': '10s', 'leave': 'members(g)'}],
                     expect={'at most': {'longest unread': '5s', 'longest unread in t': '5s'}})
        self.assertFalse(result['as_expected'])
        for name in 'longest unread', 'longest unread in t':
            self.assertGreater(result['counts'][name], 49_000)

    def test_a_group_need_not_read_a_topic_that_it_has_given_up(self):
        result = run(topics=[{'name': 't'}, {'name': 'u'}], duration='40s',
                     clients=[producer(), producer('u'), member(topics=['t', 'u'])],
                     faults=[{'at': '10s', 'subscribe': {'target': 'members(g)', 'topics': 't'}}])
        self.assertEqual(result['verdict'], 'pass')
        self.assertLess(result['counts']['longest unread'], 4000)

    def test_nor_need_it_while_the_run_goes_on_for_another_client(self):
        late = {'consumer': {'assign': 't', 'start': '280s'}}
        group = member(topics=['t', 'u'], config={
            'max.poll.interval.ms': 8000, 'session.timeout.ms': 6000, 'request.timeout.ms': 5000,
            'heartbeat.interval.ms': 1000, 'metadata.max.age.ms': 5000})
        result = run(topics=[{'name': 't'}, {'name': 'u'}], duration='300s',
                     clients=[producer(), producer('u'), group, late],
                     faults=[{'at': '10s', 'subscribe': {'target': 'members(g)', 'topics': 't'}}],
                     phases=[{'chaos': '20s'}, {'heal': 'all'}, {'quiesce': '280s'}])
        self.assertEqual(result['verdict'], 'pass')

    def test_outputs_in_partitions_that_no_auditor_has_are_not_lost(self):
        result = run(topics=[{'name': 'in'}, {'name': 'out', 'partitions': 2}], duration='60s',
                     clients=[producer('in', keys={'uniform': [0, 999]}), copier(),
                              {'consumer': {'assign': 'out', 'config': COMMITTED}}],
                     faults=[{'at': '2s', 'add partitions': {'topic': 'out', 'partitions': 4}}])
        self.assertEqual(result['counts'].get('inputs lost', 0), 0)
        self.assertIn('does not read the partitions added to out', json.dumps(result))


class ProducerLimits(Case):
    def test_without_blocking_only_the_sends_before_the_metadata_fail(self):
        counts = run(clients=[producer(rate='10/s', config={'max.block.ms': 0})])['counts']
        self.assertEqual(counts['failed'], 1)
        self.assertGreater(counts['acked'], 100)

    def test_the_parts_of_a_split_batch_are_stored_and_read_in_order(self):
        topic = {'name': 't', 'partitions': 2, 'config': {'max.message.bytes': 1000}}
        for config in {}, {'enable.idempotence': False, 'max.in.flight.requests.per.connection': 1}:
            writer = producer(rate='200/s', count=2, config={'linger.ms': 200, **config})
            result = run(topics=[topic], clients=[writer, member()], duration='30s')
            counts = result['counts']
            self.assertEqual((result['verdict'], counts['lost'], counts['failed']), ('pass', 0, 0))
            self.assertEqual(reader_in(result)['delivered'], counts['acked'])

    def test_split_batches_give_no_false_violation_while_leaders_crash(self):
        scenario = {
            'topics': [{'name': 't', 'partitions': 3, 'config': {'max.message.bytes': 900}}],
            'clients': [producer(rate='200/s', count=2, config={'linger.ms': 100}), member()],
            'duration': '200s', 'phases': [{'chaos': '60s'}, {'heal': 'all'}, {'quiesce': '140s'}],
            'faults': [{'every': '15s', 'times': 3, 'for': '5s', 'crash': 'leader(t-0)'},
                       {'at': '2s', 'for': '50s',
                        'loss': {'from': 'clients', 'to': 'brokers', 'share': '3%'}}]}
        swept = call(['sweep'], scenario, '--seeds', '1..40')
        self.assertEqual(swept.returncode, 0, swept.stdout)

    def test_parts_keep_their_order_when_others_expire(self):
        config = {'linger.ms': 400, 'request.timeout.ms': 1500, 'delivery.timeout.ms': 3000}
        late = {'api': 'Produce', 'messages': 'response', 'by': '900ms'}
        scenario = {
            'topics': [{'name': 't', 'assignment': [[3, 1, 2]],
                        'config': {'max.message.bytes': 900}}],
            'clients': [producer(name='p', rate='40/s', config=config)],
            'duration': '200s', 'phases': [{'chaos': '25s'}],
            'faults': [{'at': '11870ms', 'for': '3900ms', 'pause': 'broker(3)'},
                       {'at': '17360ms', 'for': '3240ms', 'pause': 'broker(3)'},
                       *({'at': f'{at}s', 'for': '1s', 'latency': late} for at in (4, 6)),
                       *({'at': f'{at}s', 'for': '100ms', 'crash': 'client(p-1)'}
                         for at in (5, 7, 13))]}
        swept = call(['sweep'], scenario, '--seeds', '1..20')
        self.assertEqual(swept.returncode, 0, swept.stdout)

    def test_records_that_acks_0_drops_are_named(self):
        refusal = {'api': 'Produce', 'error': 'NOT_LEADER_OR_FOLLOWER', 'count': 3}
        clients = [producer(rate='2/s', config={'acks': 0, 'enable.idempotence': False})]
        text = text_of(clients=clients, faults=[{'at': '5s', 'error code': refusal}])
        self.assertIn('3 of the records sent with acks=0 are not in the log', text)
        self.assertNotIn('not in the log', text_of(clients=clients))

    def test_a_producer_that_is_paused_within_a_send_is_no_outage(self):
        result = run(clients=[producer(name='p', rate='20/s')], duration='60s',
                     faults=[{'at': '10s', 'for': '15s', 'pause': 'client(p-1)'}])
        self.assertEqual(result['availability']['without_writes'], [])

    def test_a_buffer_smaller_than_a_batch_fails_each_send_at_once(self):
        text = text_of(clients=[producer(config={'buffer.memory': 8192})])
        self.assertIn('batch.size=16384 exceeds buffer.memory=8192', text)
        self.assertIn('MESSAGE_TOO_LARGE', text)


class EndToEndLatency(Case):
    def longest(self, *others):
        slow = member(name='slow', config=COMMITTED)
        result = run(clients=[producer(), slow, *others], duration='40s',
                     faults=[{'at': '6s', 'for': '8s', 'pause': 'client(slow-1)'}])
        return result['counts']['longest end-to-end latency']

    def test_a_fast_reader_does_not_hide_a_slow_one(self):
        self.assertAlmostEqual(self.longest({'consumer': {'assign': 't'}}), 8000, delta=600)

    def test_a_reader_that_starts_late_adds_no_old_records(self):
        late = {'consumer': {'assign': 't', 'start': '19s'}}
        self.assertAlmostEqual(self.longest(late), 8000, delta=600)


class AutomaticCommits(Case):
    def test_frequent_commits_do_not_keep_a_cluster_from_converging(self):
        for interval in 5, 100, 500, 1000:
            with self.subTest(interval):
                group = member(count=3, config={'auto.commit.interval.ms': interval})
                result = run(clients=[producer(), group], duration='30s')
                self.assertEqual((result['verdict'], result['counts']['lag']), ('pass', 0))

    def test_members_that_commit_in_turn_do_not_keep_a_cluster_from_converging(self):
        for count, interval in (4, 1000), (16, 5000):
            with self.subTest(count):
                config = {'auto.commit.interval.ms': interval, 'group.protocol': 'consumer'}
                members = [member(name=f'm{i}x', start=f'{interval * i // count}ms', config=config)
                           for i in range(count)]
                result = run(topics=[{'name': 't', 'partitions': count}], duration='60s',
                             clients=[producer(), *members],
                             phases=[{'chaos': '20s'}, {'heal': 'all'}, {'quiesce': '40s'}])
                self.assertEqual(result['verdict'], 'pass')

    def test_a_limit_on_lag_waits_for_the_next_commit(self):
        scenario = {'clients': [producer(), member()], 'duration': '60s'}
        self.assertGreater(run(**scenario)['counts']['lag'], 0)
        result = run(**scenario, expect={'at most': {'lag': 0}})
        self.assertEqual((result['as_expected'], result['counts']['lag']), (True, 0))

    def test_a_group_that_does_not_commit_in_time_exceeds_it(self):
        group = member(config={'auto.commit.interval.ms': 3_600_000})
        result = run(clients=[producer(), group], duration='60s', expect={'at most': {'lag': 0}})
        self.assertFalse(result['as_expected'])
        self.assertEqual(result['counts']['lag'], result['counts']['acked'])


class Report(Case):
    def test_a_member_can_be_set_to_latest(self):
        scenario = {'clients': [producer(), member(start='5s')], 'duration': '30s'}
        late = reader_in(run('--set', 'auto.offset.reset=latest', **scenario))
        self.assertLess(late['delivered'], reader_in(run(**scenario))['delivered'])
        same = call(['run'], scenario, '--set', 'auto.offset.reset=earliest')
        self.assertIn('is already earliest', same.stderr)

    def test_the_timeline_has_the_expiry_of_offsets(self):
        config = {'offsets.retention.minutes': 1, 'offsets.retention.check.interval.ms': 1000}
        text = text_of(cluster={'config': config}, topics=[{'name': 't', 'partitions': 1}],
                       clients=[producer(rate='2/s'), member(name='m')], duration='120s',
                       faults=[{'at': '10s', 'for': '80s', 'stop': 'client(m-1)'}])
        self.assertRegex(text, r' 7[01]\.\d s  the committed offsets of g for t-0 expire')

    def test_the_timeline_has_the_exit_of_a_broker_with_a_full_disk(self):
        text = text_of(clients=[producer()], duration='40s',
                       faults=[{'at': '5s', 'for': '1s', 'disk full': 'broker(2)'}])
        self.assertRegex(text, r' 5\.\d s  broker-2 exits: ')

    def test_added_partitions_are_not_called_given_up(self):
        for assignor in 'range', 'cooperative-sticky':
            config = {'metadata.max.age.ms': 1000, 'partition.assignment.strategy': assignor}
            grow = {'at': '10s', 'add partitions': {'topic': 't', 'partitions': 3}}
            text = text_of(clients=[producer(), member(config=config)], faults=[grow])
            self.assertIn('leader rejoined', text)
            self.assertNotIn('given up', text)

    def test_a_group_id_beside_an_own_assignment_is_noted(self):
        reader = {'consumer': {'assign': 't', 'config': {'group.id': 'z'}}}
        self.assertIn('commits none for its group.id', text_of(clients=[producer(), reader]))

    def test_a_backlog_is_not_called_no_wait(self):
        slow = {'from': 'clients', 'to': 'brokers', 'limit': '5KiB/s'}
        text = text_of(clients=[producer(rate='100/s', config={'batch.size': 500})],
                       duration='60s', faults=[{'at': '1s', 'for': '20s', 'bandwidth': slow}])
        self.assertIn('no outage, but some writes took more than a second', text)
        self.assertIn('no client waited', text_of(clients=[producer()]))


if __name__ == '__main__':
    unittest.main()
