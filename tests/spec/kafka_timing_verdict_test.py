#!/usr/bin/env python3
"""Retention, throttles and producer ids take effect when they do in Kafka. Finds the program in
$LOGARIUM."""

import json
import unittest

from verdict_test import SCENARIOS, Case, member, producer, run


class Retention(Case):
    def skipped(self, policy, **config):
        """The reader is away from 40 s to 140 s, and the topic keeps 30 to 40 s."""
        topic = {'name': 't', 'config': {'cleanup.policy': policy, 'retention.ms': 30_000,
                                         'segment.ms': 10_000}}
        return run(cluster={'config': config}, topics=[topic], phases=[{'chaos': '180s'}],
                   clients=[producer(rate='20/s', keys={'uniform': [0, 10**6]}), member()],
                   faults=[{'at': '40s', 'for': '100s', 'crash': 'members(g)'}])['counts']['skipped']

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


class ProducerIds(Case):
    def stored_twice(self, expiration_ms):
        lost = {'api': 'Produce', 'messages': 'response', 'silent': True, 'count': 1}
        return run(cluster={'config': {'producer.id.expiration.ms': expiration_ms}},
                   topics=[{'name': 't', 'assignment': [[1]]}], phases=[{'chaos': '70s'}],
                   clients=[producer(rate='20/s',
                                     config={'max.in.flight.requests.per.connection': 1})],
                   faults=[{'at': '5s', 'filter': lost},
                           {'at': '6s', 'for': '45s', 'stop': 'broker(1)'}])['counts']['stored twice']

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
