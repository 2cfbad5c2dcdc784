#!/usr/bin/env python3
"""Outages and backlogs that outlast timeouts, retention or compaction. The figures follow from each
scenario's numbers. Finds the program in $LOGARIUM."""

import unittest

from verdict_test import COMMITTED, Case, copier, member, producer, run

INTERNAL = [{'name': name, 'assignment': [[1, 2, 3]]}
            for name in ('__consumer_offsets', '__transaction_state')]
CLEANING = {'config': {'log.retention.check.interval.ms': 2000, 'log.initial.task.delay.ms': 1000,
                       'log.cleaner.backoff.ms': 1000}}
COMPACT = {'cleanup.policy': 'compact', 'segment.ms': 2000, 'min.cleanable.dirty.ratio': 0.01}
IMPATIENT = {'request.timeout.ms': 2000, 'delivery.timeout.ms': 4000,
             'transaction.timeout.ms': 5000, 'max.block.ms': 5000}
AUDITOR = {'consumer': {'assign': 'out', 'config': COMMITTED}}
DISTINCT = {'uniform': [0, 1_000_000]}


def transfers(config, rate='5/s'):
    return {'transfers': {'topic': 't', 'rate': rate, 'producer config': config}}


class BlockedTransactions(Case):
    def outage(self, client, *faults, at=10, lasts=40):
        """Partition 0 has too few replicas; partition 1 and the coordinators are healthy."""
        topic = {'name': 't', 'partitions': 2, 'assignment': [[4, 5], [1, 2]],
                 'config': {'min.insync.replicas': 2}}
        return run(cluster={'brokers': 5}, topics=[topic, *INTERNAL], clients=[client],
                   duration='200s', phases=[{'chaos': '130s'}],
                   faults=[{'at': f'{at}s', 'stop': 'broker(5)', 'for': f'{lasts}s'}, *faults])

    def test_the_wait_goes_on_after_the_records_have_failed(self):
        for config in IMPATIENT, {'transaction.timeout.ms': 3000}, {'retries': 1}:
            with self.subTest(config):
                result = self.outage(transfers(config))
                for kind in 'without_writes', 'without_commits':
                    cause = self.wait(result, kind, 38, 44, 'ISR', 'min.insync.replicas')
                    self.assertGreater(cause['lasted_s'], 36)

    def test_a_healthy_partition_does_not_wait_for_the_abort(self):
        counts = self.outage(transfers(IMPATIENT))['counts']
        self.assertAlmostEqual(counts['partition-seconds without writes'], 43, delta=5)

    def test_a_restart_does_not_end_it(self):
        crash = {'at': '20s', 'crash': 'client(transfers-1)', 'for': '500ms'}
        counts = self.outage(transfers({}), crash)['counts']
        self.assertAlmostEqual(counts['seconds without writes'], 41, delta=2)

    def test_a_producer_that_is_down_does_not_wait(self):
        crash = {'at': '20s', 'crash': 'client(transfers-1)', 'for': '60s'}
        counts = self.outage(transfers({}), crash)['counts']
        self.assertAlmostEqual(counts['seconds without writes'], 10, delta=1)

    def test_idle_time_after_an_abort_is_no_commit_stall(self):
        # The transfer at 60 s fails, and the next is due at 120 s.
        client = transfers({**IMPATIENT, 'transaction.timeout.ms': 60_000}, '1/m')
        client['transfers']['accounts'] = 2
        counts = self.outage(client, at=58, lasts=8)['counts']
        self.assertEqual(counts['aborted transactions'], 1)
        self.assertAlmostEqual(counts['seconds without commits'], 6, delta=3)


class Inputs(Case):
    def copied(self, config, source, copy, *faults, limit='inputs lost', most=0, out=None,
               auditor=AUDITOR):
        return run(cluster=CLEANING, duration='150s', faults=list(faults),
                   topics=[{'name': 'in', 'config': config}, {'name': 'out', 'config': out or {}}],
                   clients=[producer('in', **source), copier(**copy), auditor],
                   expect={'at most': {limit: most}})

    def away(self, config):
        """The copier leaves after 20 of 60 inputs."""
        return self.copied(config, {'rate': '2/s', 'records': 60, 'keys': DISTINCT}, {},
                           {'at': '10.25s', 'leave': 'client(copier-1)', 'for': '80s'})

    def test_those_that_retention_took_are_lost_although_none_follows(self):
        counts = self.away({'retention.ms': 20_000})['counts']
        self.assertEqual((counts['inputs lost'], counts['inputs pending']), (40, 0))
        self.assertTrue(self.away({})['as_expected'])

    def test_only_those_that_compaction_removed_first_are_in_doubt(self):
        config = {**COMPACT, 'cleanup.policy': 'compact,delete', 'retention.ms': 20_000,
                  'segment.bytes': 1000}
        leave = {'at': '10s', 'leave': 'client(copier-1)', 'for': '80s'}
        counts = self.copied(config, {'rate': '2/s', 'keys': DISTINCT}, {}, leave)['counts']
        self.assertGreater(counts['skipped'], 100)
        self.assertEqual(counts['inputs lost'], counts['skipped'])
        source = {'rate': '2/s', 'keys': {'uniform': [0, 20]}}
        result = self.copied(config, source, {}, leave, most=60)
        self.assertEqual(result['verdict'], 'inconclusive')
        removed = result['counts']['skipped'] - result['counts']['inputs lost']
        self.assertIn(f'{removed} more are in doubt', result['reasons'][0])
        self.assertTrue(self.copied(config, source, {})['as_expected'])

    def test_one_that_was_read_and_then_passed_by_a_reset_is_lost(self):
        for policy, lost in ('latest', 1), ('earliest', 0):
            copy = {'processing': {'per poll': '8s'},
                    'consumer config': {'auto.offset.reset': policy}}
            result = self.copied({}, {'start': '5s', 'records': 1}, copy,
                                 {'at': '10s', 'crash': 'client(copier-1)', 'for': '30s'})
            self.assertEqual(result['counts']['inputs lost'], lost)

    def test_one_that_compaction_removed_before_the_retry_is_not(self):
        source = {'rate': '2/s', 'keys': {'uniform': [0, 1]}}
        crash = {'at': '10s', 'crash': 'client(copier-1)', 'for': '30s'}
        work = {'processing': {'per poll': '2s'}}
        self.assertEqual(self.copied(COMPACT, source, work, crash)['counts']['inputs lost'], 0)
        result = self.copied(COMPACT, source, {**work, 'guarantee': 'at most once'}, crash)
        self.assertEqual(result['counts']['inputs lost'], 4)

    def test_compaction_hides_no_lost_output(self):
        copy = {'guarantee': 'at least once', 'producer config': {'acks': 0}}
        drop = {'at': '10s', 'filter': {'from': 'client(copier-1)', 'api': 'Produce', 'count': 3}}
        result = self.copied(COMPACT, {'rate': '1/s', 'keys': {'uniform': [0, 1]}}, copy, drop)
        self.assertEqual(result['counts']['inputs lost'], 3)

    def test_outputs_that_nobody_read_may_be_doubled(self):
        crash = {'when': {'appended': 'out-0', 'nth': 30}, 'crash': 'client(copier-1)', 'for': '1s'}
        for faults, verdict in ([crash], 'inconclusive'), ([], 'pass'):
            result = self.copied({}, {'rate': '2/s'},
                                 {'guarantee': 'at least once', 'static': True},
                                 *faults, limit='inputs doubled',
                                 out={'segment.ms': 5000, 'retention.ms': 20_000},
                                 auditor={'consumer': {**AUDITOR['consumer'], 'start': '120s'}})
            self.assertEqual(result['verdict'], verdict)


class Members(Case):
    def test_a_reset_beyond_removed_tombstones_misses_them(self):
        config = {**COMPACT, 'cleanup.policy': 'compact,delete', 'delete.retention.ms': 10_000,
                  'retention.ms': 80_000}
        keys = {'rate': '2/s', 'keys': {'uniform': [0, 4]}, 'records': 40}
        result = run(cluster=CLEANING, duration='260s', topics=[{'name': 't', 'config': config}],
                     clients=[producer(**keys), producer(**keys, start='35s', tombstones='100%'),
                              producer(rate='2/s', keys={'uniform': [0, 0]}, start='60s',
                                       records=80),
                              member()],
                     faults=[{'at': '30s', 'leave': 'members(g)', 'for': '190s'}])
        # Of the five keys, one is written again.
        self.assertEqual(result['counts']['missed deletions'], 4)

    def test_the_repeats_of_an_expelled_member_follow_a_rebalance(self):
        counts = run(duration='200s', topics=[{'name': 't', 'partitions': 2}],
                     clients=[producer(rate='2/s', keys=DISTINCT),
                              member(name='wg', count=2, processing={'per poll': '400ms'})],
                     faults=[{'at': '20s', 'pause': 'client(wg-1)', 'for': '80s'}])['counts']
        self.assertGreater(counts['delivered twice'], 50)
        self.assertEqual(counts['delivered twice without a rebalance'], 0)


class SlowRecovery(Case):
    """The backlog takes longer than the deadline. That is no bug of the cluster."""

    def assert_needs_more_time(self, **scenario):
        result = run(phases=[{'chaos': '20s'}, {'heal': 'all'}, {'quiesce': '500s'}],
                     duration='520s', **scenario)
        self.assertEqual((result['verdict'], result['violations']), ('inconclusive', []))

    def test_a_member_works_through_one_partition_first(self):
        slow = member(start='15s', processing={'per record': '1s'},
                      config={'max.poll.records': 2, 'max.poll.interval.ms': 10_000})
        self.assert_needs_more_time(topics=[{'name': 't', 'partitions': 2}],
                                    clients=[producer(keys=DISTINCT), slow])

    def test_a_follower_copies_a_long_log(self):
        link = {'from': 'broker(1)', 'to': 'broker(3)', 'latency': '400ms'}
        self.assert_needs_more_time(
            cluster={'config': {'replica.fetch.max.bytes': 200}}, network={'links': [link]},
            topics=[{'name': 't', 'assignment': [[1, 2, 3]]}], clients=[producer()],
            faults=[{'at': '0s', 'stop': 'broker(3)', 'for': '19s'}])


if __name__ == '__main__':
    unittest.main()
