#!/usr/bin/env python3
"""Retention, throttles, fetches and deletions take effect when they do in Kafka. Finds the program
in $LOGARIUM."""

import json
import unittest

from verdict_test import SCENARIOS, Case, call, member, producer, run

SELECTOR = 'org.apache.kafka.common.replica.RackAwareReplicaSelector'


class Retention(Case):
    def skipped(self, policy, **config):
        """The reader is away from 40 s to 140 s, and the topic keeps 30 to 40 s."""
        topic = {'name': 't', 'config': {'cleanup.policy': policy, 'retention.ms': 30_000,
                                         'segment.ms': 10_000}}
        return run(cluster={'config': config}, topics=[topic], phases=[{'chaos': '180s'}],
                   clients=[producer(rate='20/s', keys={'uniform': [0, 10**6]}), member()],
                   faults=[{'at': '40s', 'for': '100s', 'crash': 'members(g)'}],
                   )['counts']['skipped']

    def test_the_cleaner_applies_that_of_a_compacted_topic(self):
        self.assertAlmostEqual(self.skipped('compact,delete'), 1200, delta=300)
        self.assertEqual(self.skipped('delete'), 0)
        self.assertEqual(self.skipped('compact,delete', **{
            'log.cleaner.backoff.ms': 600_000, 'log.retention.check.interval.ms': 1000}), 0)


class Throttle(Case):
    def moved(self, limit):
        """Broker 2 fetches 500 KiB a second for t-0 when it starts to follow t-1."""
        return run('--explain', cluster={'brokers': 4}, phases=[{'chaos': '70s'}],
                   topics=[{'name': 't', 'assignment': [[1, 2, 3], [2, 3, 4]],
                            'config': {'min.insync.replicas': 2}}],
                   clients=[producer(rate='100/s', **{'value size': '10KiB'})],
                   faults=[{'at': '5s', 'throttle replication': {'topic': 't', 'limit': limit}},
                           {'at': '20s', 'move leader': {'partition': 't-1', 'to': 'broker(3)'}},
                           {'at': '69s', 'throttle replication': {'topic': 't', 'limit': '0B/s'}}])

    def test_one_below_the_write_rate_stalls_writes_after_a_leader_change(self):
        result = self.moved('200KiB/s')
        # A leader looks for lagging followers every 15 s.
        self.wait(result, 'without_writes', 30, 46, 'replication throttle')
        tried, = [one for one in result['experiments'] if 'throttled.rate' in one['setting']]
        self.assertEqual(tried['after_s'], 0)

    def test_one_above_it_does_not(self):
        self.assertEqual(self.moved('2MiB/s')['availability']['without_writes'], [])

    def test_many_partitions_do_not_exceed_it(self):
        """A new disk gets 150 MB at 2 MB a second, after a first fetch of at most 10 MiB."""
        result = run(topics=[{'name': 't', 'partitions': 300}], phases=[{'chaos': '150s'}],
                     clients=[producer(rate='300/s', records=1500, keys={'uniform': [0, 99_999]},
                                       **{'value size': '100KB'})],
                     faults=[{'at': '8s', 'throttle replication': {'topic': 't', 'limit': '2MB/s'}},
                             {'at': '10s', 'wipe': 'broker(3)', 'for': '15s'}])
        joins = [one['time_s'] for one in result['timeline'] if 'joins the ISR' in one['what']]
        self.assertGreater(max(joins) - result['ready_s'] - 25, 60)


class Followers(Case):
    def test_they_learn_the_high_watermark_with_their_next_response(self):
        """On Apache Kafka 4.4.0 the median is 540 ms."""
        for rack, wait_ms, expected_ms in ('b', 500, 500), ('b', 200, 200), ('a', 500, 0):
            config = {'replica.selector.class': SELECTOR, 'replica.fetch.wait.max.ms': wait_ms}
            result = run(cluster={'racks': list('abc'), 'config': config},
                         topics=[{'name': 't', 'assignment': [[1, 2, 3]]}],
                         clients=[producer(rate='1/s'),
                                  {'consumer': {'assign': 't', 'config': {'client.rack': rack}}}])
            self.assertAlmostEqual(result['counts']['median end-to-end latency'], expected_ms,
                                   delta=50)

    def test_a_long_wait_of_their_fetch_is_named(self):
        config = {'replica.selector.class': SELECTOR, 'replica.fetch.wait.max.ms': 10_000}
        result = run('--explain', cluster={'racks': list('abc'), 'config': config},
                     topics=[{'name': 't', 'assignment': [[1, 2, 3]]}], phases=[{'chaos': '50s'}],
                     clients=[producer(rate='2/m', records=2),
                              {'consumer': {'assign': 't', 'config': {'client.rack': 'c'}}}])
        self.wait(result, 'without_reads', 9, 21, 'replica fetch wait', 'replica.fetch.wait.max.ms')
        tried, = result['experiments']
        self.assertLess(tried['after_s'], tried['before_s'] / 4)

    def test_partitions_of_one_leader_may_share_a_fetcher(self):
        def p99_ms(fetchers):
            return run(
                cluster={'config': {'num.replica.fetchers': fetchers}}, phases=[{'chaos': '20s'}],
                network={'links': [{'from': 'brokers', 'to': 'brokers', 'latency': '20ms'}]},
                topics=[{'name': 't', 'assignment': [[1, 2, 3], [2, 3, 1], [3, 1, 2]] * 6}],
                clients=[producer(count=12, rate='600/s', keys={'uniform': [0, 9999]},
                                  config={'batch.size': 200_000}, **{'value size': '10KB'})],
            )['counts']['p99 write latency']
        self.assertAlmostEqual(p99_ms(3) / p99_ms(1), 1, delta=0.2)
        self.assertLess(p99_ms(2), p99_ms(1) / 2)


class Deletion(Case):
    def test_a_deleted_topic_frees_its_space_after_the_brokers_delay(self):
        def outage_s(brokers, topic):
            large = {'value size': '10KB'}
            return run(cluster={'config': brokers}, disk={'capacity': '100MB'}, duration='90s',
                       topics=[{'name': 'old', 'config': topic}, {'name': 't'}],
                       clients=[producer('old', rate='500/s', records=7000, **large),
                                producer(start='20s', **large)],
                       faults=[{'at': '30s', 'delete topic': 'old'}],
                       )['counts']['seconds without writes in t']
        self.assertGreater(outage_s({}, {'file.delete.delay.ms': 0}), 10)
        self.assertEqual(outage_s({'log.segment.delete.delay.ms': 0}, {}), 0)


class Polls(Case):
    def test_a_compacted_batch_is_split_by_max_poll_records(self):
        """Ten records take 2 s, and a batch has up to 100."""
        result = run(
            cluster={'config': {'log.cleaner.backoff.ms': 1000}}, duration='400s',
            topics=[{'name': 't', 'config': {'cleanup.policy': 'compact', 'segment.ms': 5000,
                                             'min.cleanable.dirty.ratio': '0.01'}}],
            clients=[producer(rate='50/s', records=1000, keys={'uniform': [0, 999]},
                              config={'linger.ms': 2000}),
                     member(start='60s', processing={'per record': '200ms'},
                            config={'max.poll.records': 10, 'max.poll.interval.ms': 5000})])
        self.assertEqual(result['verdict'], 'pass')
        self.assertEqual([result['counts'][one] for one in ('rebalances', 'delivered twice')],
                         [1, 0])
        self.assertLess(result['counts']['consumed'], 800)

    def test_slow_commits_show_beside_the_first_rebalance(self):
        """Ten polls wait 400 ms each for their commit, after a delay of 3 s."""
        late = {'from': 'clients', 'api': 'OffsetCommit', 'messages': 'request', 'by': '400ms'}
        reader = member(start='10s', commit='after processing', config={'max.poll.records': 10})
        done = call(['run'], {'clients': [producer(records=100), reader],
                              'faults': [{'at': '5s', 'latency': late}]})
        self.assertRegex(done.stdout, r'one record was unread by g for [67]\.\d s')


class ProducerIds(Case):
    def stored_twice(self, expiration_ms):
        lost = {'api': 'Produce', 'messages': 'response', 'silent': True, 'count': 1}
        return run(cluster={'config': {'producer.id.expiration.ms': expiration_ms}},
                   topics=[{'name': 't', 'assignment': [[1]]}], phases=[{'chaos': '70s'}],
                   clients=[producer(rate='20/s',
                                     config={'max.in.flight.requests.per.connection': 1})],
                   faults=[{'at': '5s', 'filter': lost},
                           {'at': '6s', 'for': '45s', 'stop': 'broker(1)'}],
                   )['counts']['stored twice']

    def test_a_restart_drops_those_that_have_expired(self):
        self.assertEqual(self.stored_twice(30_000), 1)
        self.assertEqual(self.stored_twice(60_000), 0)


class MarkerWithoutLeader(Case):
    def test_a_pass_names_the_versions_of_kafka_that_drop_it(self):
        case = json.loads((SCENARIOS / 'rules/markers-wait-for-leader.json').read_text())
        del case['rules'], case['expect']
        result = run(**case)
        self.assertEqual(result['verdict'], 'pass')
        self.assertIn('KAFKA-20734', str(result['remarks']))
        case['faults'][0]['at'] = '12s'
        self.assertNotIn('KAFKA-20734', str(run(**case)['remarks']))


if __name__ == '__main__':
    unittest.main()
