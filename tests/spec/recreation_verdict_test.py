#!/usr/bin/env python3
"""A topic comes back in another form, or while a member is away. Finds the program in $LOGARIUM."""

import json
import unittest

from long_faults_verdict_test import fault
from verdict_test import COMMITTED, SCENARIOS, Case, copier, member, producer, run

UNKNOWN = 'UNKNOWN_TOPIC_OR_PARTITION'


def keyed(topic='t', rate='20/s', keys=100):
    return producer(topic, rate=rate, keys={'uniform': [0, keys - 1]})


def recreated(topic, partitions):
    return [fault(10, 'delete topic', topic),
            fault(10.1, 'create topic', {'name': topic, 'partitions': partitions})]


class StaleCommits(Case):
    def test_one_with_a_higher_leader_epoch_is_the_cause_of_the_stall(self):
        slow = member(commit='after processing', processing={'per poll': '4s'})
        faults = [fault(2, 'stop', 'leader(t-0)', 2), *recreated('t', 1),
                  fault(13, 'crash', 'members(g)', 1)]
        result = run(clients=[keyed(), slow], faults=faults, duration='300s',
                     phases=[{'chaos': '30s'}])
        self.assertIn('a leader epoch of the deleted topic', str(result['availability']))
        self.assertFalse(result['as_expected'])

    def test_a_member_that_keeps_a_partition_by_name_may_commit_beside_its_owner(self):
        path = SCENARIOS / 'chaos/groups.json'
        result = run('--seed', '1192', **{**json.loads(path.read_text()), '$schema': ''})
        self.assertEqual(result['violations'], [])


class FewerPartitions(Case):
    def test_a_record_for_a_partition_that_is_gone_waits_for_its_delivery_timeout(self):
        ends_early = {'phases': [{'chaos': '20s'}, {'heal': 'all'}, {'quiesce': '20s'}]}
        for course, seconds in ({'duration': '60s'}, 120), (ends_early, 30):
            result = run(topics=[{'name': 't', 'partitions': 3}], clients=[keyed()],
                         faults=recreated('t', 1), **course)
            self.assertAlmostEqual(result['counts']['seconds without acks'], seconds, delta=1)
            cause = result['availability']['without_writes'][0]['causes'][0]
            self.assertEqual(cause['error'], UNKNOWN)

    def test_that_record_waits_once(self):
        result = run(topics=[{'name': 't', 'partitions': 2}], clients=[keyed(keys=1000)],
                     faults=[fault(10, 'delete topic', 't'),
                             fault(12, 'create topic', {'name': 't'})], duration='45s')
        self.assertAlmostEqual(result['counts']['partition-seconds without writes'], 123, delta=2)

    def test_a_member_that_keeps_vanished_partitions_by_name_changes_no_figure(self):
        newer = member(config={'group.protocol': 'consumer'})
        for before, after in (4, 2), (3, 1):
            result = run(topics=[{'name': 't', 'partitions': before}], clients=[keyed(), newer],
                         faults=[fault(21, 'delete topic', 't'),
                                 fault(22, 'create topic', {'name': 't', 'partitions': after})],
                         duration='100s')
            self.assertLess(result['counts']['partition-seconds without owner'], 5 * after + 1)
            waits = str(result['availability']['without_writes'])
            self.assertNotIn('unknown', waits)
            for gone in range(after, before):
                self.assertNotIn(f"'t-{gone}'", waits)

    def test_the_same_number_of_partitions_leaves_no_such_wait(self):
        result = run(topics=[{'name': 't', 'partitions': 3}], clients=[keyed()],
                     faults=recreated('t', 3), duration='60s')
        self.assertLess(result['counts']['seconds without acks'], 6)

    def test_a_transaction_waits_for_that_partition(self):
        for readers in [], [{'consumer': {'assign': 'out', 'config': COMMITTED}}]:
            result = run(topics=[{'name': 'in'}, {'name': 'out', 'partitions': 3}], duration='60s',
                         clients=[keyed('in'), copier(), *readers], faults=recreated('out', 1))
            wait = result['availability']['without_commits'][0]
            self.assertAlmostEqual(wait['total_s'], 120, delta=1)
            self.assertEqual(wait['causes'][0].get('error'), UNKNOWN, wait)

    def test_a_send_to_a_partition_that_the_metadata_lacks_says_so(self):
        result = run(topics=[{'name': 't', 'partitions': 4}], duration='100s',
                     clients=[{'transfers': {'topic': 't', 'rate': '10/s'}}],
                     faults=recreated('t', 2))
        cause = result['availability']['without_commits'][0]['causes'][0]
        self.assertEqual(cause.get('error'), UNKNOWN, cause)


class ExistingTopic(Case):
    def test_a_topic_that_exists_in_another_form_is_refused(self):
        for asked, verdict in (({}, 'pass'), ({'assignment': [[1, 2, 3]]}, 'pass'),
                               ({'partitions': 6}, 'inconclusive'),
                               ({'replication.factor': 2}, 'inconclusive')):
            result = run(clients=[keyed()],
                         faults=[fault(2, 'create topic', {'name': 't', **asked})])
            self.assertEqual(result['verdict'], verdict, asked)
            self.assertEqual('TOPIC_ALREADY_EXISTS' in str(result['reasons']), verdict != 'pass')

    def test_other_operations_do_not_change_that(self):
        move = fault(2, 'reassign', {'partition': 't-0', 'replicas': [1, 2, 4]})
        change = fault(3, 'change config', {'topic': 't', 'config': {'retention.ms': 600000}})
        for partitions, verdict in (1, 'pass'), (6, 'inconclusive'):
            result = run(cluster={'brokers': 4}, topics=[{'name': 't', 'assignment': [[1, 2, 3]]}],
                         clients=[keyed()],
                         faults=[fault(1, 'pause', 'broker(4)', 4), move, change,
                                 fault(3, 'create topic', {'name': 't', 'partitions': partitions})])
            self.assertEqual(result['verdict'], verdict, result['reasons'])

    def test_a_consumer_can_name_the_partitions_of_a_larger_topic(self):
        for assign, complete in ('t', False), (['t-0', 't-1', 't-2'], True):
            result = run(clients=[keyed(), {'consumer': {'assign': assign, 'start': '30s'}}],
                         faults=recreated('t', 3), expect={'read back': 'all acked'},
                         duration='45s')
            self.assertEqual(result['as_expected'], complete, result['reasons'])
            self.assertEqual('does not read the partitions added' in str(result), not complete)


class AbsentMember(Case):
    def test_a_new_partition_waits_for_the_leader_of_a_classic_group(self):
        for who in 'm-1', 'm-2':
            result = run('--explain', topics=[{'name': 't', 'partitions': 2}], duration='90s',
                         clients=[keyed(), member(name='m', count=2)],
                         faults=[fault(8, 'crash', f'client({who})'), *recreated('t', 2)])
            self.wait(result, 'without_reads', 40, 45, 'member died', 'session.timeout.ms')
            self.assertTrue(all(one['effect'] for one in result['experiments']))


class Outputs(Case):
    def test_the_output_of_a_lost_input_repeats_no_other(self):
        unclean = {'unclean.leader.election.enable': True}
        topics = [{'name': 'in', 'assignment': [[1, 2]], 'config': unclean},
                  {'name': 'out', 'assignment': [[3]]}]
        for keys in 10, 1_000_000:
            result = run(topics=topics, duration='70s',
                         clients=[keyed('in', '10/s', keys), copier()],
                         faults=[fault(5, 'stop', 'broker(2)', 15),
                                 fault(15, 'crash', 'broker(1)', 25)],
                         expect={'verdict': 'explained loss',
                                 'outputs': [{'from': 'in', 'to': 'out', 'times': 'at most once'}]})
            self.assertGreater(result['counts']['lost'], 90)
            self.assertTrue(result['as_expected'], result['reasons'])

    def test_records_of_a_producer_are_no_outputs_of_a_copier(self):
        lossy = copier(guarantee='at most once', processing={'per record': '30ms'})
        result = run(topics=[{'name': 'in'}, {'name': 'out'}],
                     clients=[keyed('in', keys=3), keyed('out', keys=3), lossy,
                              {'consumer': {'assign': 'out', 'config': COMMITTED}}],
                     faults=[fault(5, 'crash', 'client(copier-1)', 2)],
                     expect={'outputs': [{'from': 'in', 'to': 'out', 'times': 'at least once'}]})
        self.assertIn(f"{result['counts']['inputs lost']} of 799 inputs have no output",
                      str(result['reasons']))


class LateCommits(Case):
    def test_a_commit_by_name_reaches_the_new_topic(self):
        late = fault(8, 'latency', {'api': 'OffsetCommit', 'by': '5s'}, 6)
        result = run(clients=[producer(rate='10/s'),
                              member(count=3, commit='after processing',
                                     processing={'per record': '50ms'})],
                     faults=[{'every': '14s', 'expire': 'members(g)'}, late,
                             fault(10, 'delete topic', 't'),
                             {'at': '12500ms', 'create topic': {'name': 't', 'partitions': 2}}],
                     phases=[{'chaos': '40s'}, {'heal': 'all'}, {'quiesce': '400s'}])
        self.assertEqual(result['violations'], [])
        reasons = result['records']['consumers'][0]['skip_reasons']
        self.assertIn('offset committed for a deleted topic', reasons)
        self.assertNotIn('committed before processing', reasons)

    def test_a_member_that_asks_by_name_gets_no_offset_of_the_deleted_topic(self):
        topic = {'name': 't', 'partitions': 3}
        result = run(topics=[topic, {'name': 'o'}],
                     clients=[producer(rate='5/s', keys={'uniform': [0, 99]}),
                              member(name='w', commit='after processing',
                                     processing={'per poll': '2s'})],
                     faults=[{'at': '24649ms', 'delete topic': 't'},
                             {'at': '26649ms', 'create topic': topic},
                             {'at': '18934ms', 'crash': 'broker(2)', 'for': '5s'},
                             {'at': '24651ms', 'expire': 'members(g)'}],
                     phases=[{'chaos': '45s'}, {'heal': 'all'}, {'quiesce': '700s'}])
        self.assertEqual(result['violations'], [])

    def test_the_new_owner_may_commit_less_than_a_kept_position(self):
        for seed in '123':
            result = run('--seed', seed,
                         cluster={'config': {'group.consumer.heartbeat.interval.ms': 1000}},
                         clients=[producer(rate='10/s', records=5),
                                  member(name='w', count=3, config={'group.protocol': 'consumer'})],
                         faults=[fault(4, 'pause', 'client(w-1)', 3), fault(5, 'delete topic', 't'),
                                 {'at': '5050ms', 'create topic': {'name': 't'}}])
            self.assertEqual(result['violations'], [])

    def test_a_classic_member_of_an_upgraded_group_hands_the_new_partition_on(self):
        result = run(clients=[member(name='w', assignor='cooperative-sticky'),
                              member(config={'group.protocol': 'consumer'})],
                     faults=[fault(5, 'delete topic', 't'),
                             {'at': '7500ms', 'create topic': {'name': 't'}}])
        self.assertEqual(result['violations'], [])


class CoordinatorMissesTheDeletion(Case):
    TOPIC = {'name': 't', 'assignment': [[1]]}
    OFFSETS = {'name': '__consumer_offsets', 'assignment': [[3]],
               'config': {'min.insync.replicas': 1}}

    def passed(self, clients, faults, deletions):
        for at in deletions:
            faults += [fault(at, 'delete topic', 't'), fault(at + 0.5, 'create topic', self.TOPIC)]
        result = run(topics=[self.TOPIC, self.OFFSETS], clients=clients, faults=faults,
                     duration='90s')
        self.assertEqual(result['verdict'], 'pass', result['violations'])
        return result

    def test_an_offset_that_it_loads_later_applies_to_the_new_topic(self):
        result = self.passed([producer(rate='20/s'), member(config={'session.timeout.ms': 6000})],
                             [fault(9, 'crash', 'broker(3)', 15),
                              fault(14, 'crash', 'members(g)', 25)], [10, 11.5])
        self.assertIn('offset committed for a deleted topic',
                      result['records']['consumers'][0]['skip_reasons'])

    def test_with_late_metadata_it_stores_a_commit_for_the_deleted_topic(self):
        late = {'from': 'controllers', 'to': 'broker(3)', 'api': 'Fetch', 'by': '1800ms'}
        result = self.passed([producer(rate='20/s', records=100),
                              member(config={'auto.commit.interval.ms': 500})],
                             [fault(9.9, 'latency', late, 6), fault(14, 'crash', 'members(g)', 1)],
                             [10])
        self.assertLessEqual({'G4', 'G5'}, {one['id'] for one in result['excuses']})


class DeletedForGood(Case):
    def deleted(self, protocol, seconds):
        config = {'group.protocol': protocol, 'max.poll.interval.ms': seconds * 1000}
        return run(topics=[{'name': 't', 'partitions': 2}, {'name': 'u', 'partitions': 2}],
                   clients=[keyed(), member(topics=['t', 'u'], count=2, config=config)],
                   faults=[fault(15, 'delete topic', 'u')], duration='100s')

    def test_each_classic_member_retries_its_commit_before_it_joins(self):
        """With 20 s, Java's consumers on Apache Kafka 4.4 stall for 41.6 s."""
        for seconds in 10, 20:
            wait = self.deleted('classic', seconds)['availability']['without_reads'][0]
            self.assertAlmostEqual(wait['total_s'], 2 * seconds, delta=4)
            self.assertEqual(wait['causes'][0]['error'], UNKNOWN)

    def test_a_run_outlasts_that_with_the_default_interval(self):
        result = self.deleted('classic', 300)
        self.assertEqual(result['verdict'], 'pass')
        self.assertAlmostEqual(result['counts']['seconds without reads'], 600, delta=6)

    def test_the_timeouts_of_a_copier_are_not_the_cause(self):
        for version in 1, 2:
            result = run(cluster={'config': {'logarium.transaction.version': version}},
                         topics=[{'name': 'in'}, {'name': 'out'}],
                         clients=[producer('in', rate='5/s'), copier()],
                         faults=[fault(8, 'delete topic', 'out')],
                         phases=[{'chaos': '30s'}, {'heal': 'all'}, {'quiesce': '150s'}])
            causes = result['availability']['without_commits'][0]['causes']
            named = sum(one['lasted_s'] for one in causes if 'UNKNOWN_TOPIC' in one['why'])
            self.assertAlmostEqual(named, 172, delta=2)

    def test_a_member_of_kip_848_does_not(self):
        self.assertLess(self.deleted('consumer', 20)['counts']['seconds without reads'], 7)

    def test_a_member_that_has_left_during_its_commit_gets_no_more_records(self):
        reader = member(topics=['t', 'u'], commit='before processing',
                        processing={'per poll': '900ms'}, config={'max.poll.interval.ms': 65_000})
        load = {'rate': '5/s', 'config': {'logarium.partitioner': 'round-robin'}}
        result = run(topics=[{'name': name, 'partitions': 4} for name in 'tu'],
                     clients=[producer(**load), producer('u', records=65, **load), reader],
                     faults=[fault(13, 'delete topic', 'u')],
                     phases=[{'chaos': '25s'}, {'heal': 'all'}, {'quiesce': '230s'}])
        self.assertEqual(result['counts']['delivered twice'], 0)


class WaitsAcross(Case):
    def test_records_that_wait_for_both_topics_count_once(self):
        """From the crash at 10 s until the new topic takes them after 31 s."""
        topic = {'name': 't', 'replication.factor': 1}
        counts = run(topics=[topic], clients=[producer(name='p', rate='10/s')],
                     phases=[{'chaos': '40s'}],
                     expect={'at most': {'partition-seconds without writes of client p': 30}},
                     faults=[{'at': '10s', 'crash': 'leader(t-0)'},
                             {'at': '30s', 'delete topic': 't'},
                             {'at': '31s', 'create topic': topic}])['counts']
        for narrowed in '', ' of client p':
            self.assertAlmostEqual(counts[f'partition-seconds without writes{narrowed}'], 22,
                                   delta=1)


class GroupCounts(Case):
    def test_the_lag_in_a_deleted_topic_stays_the_greatest(self):
        """The member has committed none of the 100 records per second when the topic goes."""
        result = run(clients=[producer(), member()], duration='30s',
                     faults=[fault(2, 'pause', 'client(consumer-1)', 10),
                             fault(10, 'delete topic', 't'),
                             fault(11, 'create topic', {'name': 't'})])
        self.assertAlmostEqual(result['counts']['greatest lag'], 1000, delta=10)

    def test_a_busy_member_owns_the_new_partition_by_name(self):
        slow = member(processing={'per record': '20ms'}, config={'max.poll.records': 10})
        result = run(clients=[producer(), slow], duration='30s', faults=recreated('t', 1))
        self.assertEqual(result['counts']['rebalances'], 1)
        self.assertAlmostEqual(result['counts']['time without owner'], 3000, delta=200)
        self.assertEqual(result['availability']['without_reads'], [])

    def test_its_further_partitions_have_no_owner_in_either_mode(self):
        """The member is paused for 19 s after the topic has come back, and took 3 s to start."""
        for mode in 'kraft', 'zookeeper':
            result = run(cluster={'metadata': mode}, duration='90s', clients=[member()],
                         faults=[fault(9, 'pause', 'members(g)', 20), fault(9, 'delete topic', 't'),
                                 fault(10, 'create topic', {'name': 't', 'partitions': 3})])
            self.assertGreater(result['counts']['time without owner'], 21_500, mode)

    def test_a_member_that_crashes_meanwhile_does_not(self):
        slow = member(processing={'per record': '20ms'}, config={'max.poll.records': 10})
        result = run(clients=[producer(), slow], phases=[{'chaos': '30s'}],
                     faults=[*recreated('t', 1), fault(12, 'crash', 'client(consumer-1)')])
        self.assertGreater(result['counts']['time without owner'], 3000 + 18000)


if __name__ == '__main__':
    unittest.main()
