#!/usr/bin/env python3
"""Positions, commits, topics and configs that come late in a run. Runs $LOGARIUM."""

import unittest

from verdict_test import Case, call, copier, member, producer, reader_in, run

QUICK = {'config': {'log.retention.check.interval.ms': 500, 'log.initial.task.delay.ms': 0}}
SHORT = {'name': 't', 'config': {'retention.ms': 5000, 'segment.ms': 500}}
WRITER = producer(rate='20/s')


class Retention(Case):
    def test_it_overtakes_a_reader_without_a_position(self):
        alone = {'consumer': {'name': 'w', 'assign': 't', 'start': '10s'}}
        cut = {'at': '0s', 'for': '30s', 'cut': {'from': 'client(w-1)', 'to': 'brokers'}}
        for reader, name in (member(name='w', start='10s'), 'g'), (alone, 'w-1'):
            result = run(cluster=QUICK, topics=[SHORT], clients=[WRITER, reader], faults=[cut])
            # It gets neither the 200 records before its start, nor those until 5 s before the heal.
            skipped = result['counts']['skipped']
            self.assertGreater(skipped, 270)
            rest = result['counts']['acked'] - skipped - reader_in(result, name)['delivered']
            self.assertAlmostEqual(rest, 200, delta=2)
            self.assertGreater(result['counts']['longest unread'], 19_900)

    def test_a_reader_that_starts_late_skips_nothing(self):
        result = run(cluster=QUICK, topics=[SHORT], clients=[WRITER, member(start='20s')])
        self.assertEqual(result['counts']['skipped'], 0)


class Groups(Case):
    def test_offsets_wait_from_a_failed_commit_until_the_next(self):
        error = {'api': 'OffsetCommit', 'error': 'OFFSET_METADATA_TOO_LARGE'}
        result = run(clients=[WRITER, member(config={'auto.commit.interval.ms': 10000})],
                     faults=[{'at': '15s', 'for': '10s', 'error code': error}])
        cause = self.wait(result, 'without_offset_commits', 9.9, 10.2, 'next commit',
                          'auto.commit.interval.ms')
        self.assertEqual(cause['error'], error['error'])

    def test_a_shorter_interval_shortens_the_wait_after_one_failed_commit(self):
        error = {'api': 'OffsetCommit', 'error': 'OFFSET_METADATA_TOO_LARGE', 'count': 1}
        result = run('--explain', duration='80s', faults=[{'at': '8s', 'error code': error}],
                     clients=[WRITER, member(config={'auto.commit.interval.ms': 15000})])
        self.wait(result, 'without_offset_commits', 14.9, 15.2, 'next commit',
                  'auto.commit.interval.ms')
        self.assertTrue(result['experiments'][0]['effect'])

    def test_commits_that_keep_failing_wait_for_the_error_until_its_last_time(self):
        """Those at 13, 18, 23 and 28 s fail."""
        error = {'api': 'OffsetCommit', 'error': 'OFFSET_METADATA_TOO_LARGE'}
        result = run(clients=[WRITER, member()],
                     faults=[{'at': '10s', 'for': '20s', 'error code': error}])
        causes = result['availability']['without_offset_commits'][0]['causes']
        self.assertEqual([(one['why'], round(one['lasted_s']), one.get('setting', ''))
                          for one in causes], [(error['error'], 15, ''), ('next commit', 5, '')])

    def test_the_only_member_waits_for_its_old_session(self):
        result = run('--explain', clients=[WRITER, member(name='w')],
                     faults=[{'at': '5s', 'for': '30s', 'crash': 'client(w-1)'}])
        self.wait(result, 'without_reads', 42, 45.5, 'member died', 'session.timeout.ms')
        self.assertTrue(result['experiments'][0]['effect'])

    def test_a_paused_member_cannot_notice_a_new_topic(self):
        result = run(clients=[WRITER, member(name='w')],
                     faults=[{'at': '5s', 'for': '25s', 'pause': 'client(w-1)'},
                             {'at': '7s', 'delete topic': 't'},
                             {'at': '8s', 'create topic': {'name': 't'}}])
        self.wait(result, 'without_reads', 19, 23, 'member hangs')

    def test_a_limit_on_one_member_says_that_it_is_on_the_group(self):
        for client, said in ('w-1', True), ('w', False):
            result = run(clients=[WRITER, member(name='w', count=2)],
                         expect={'at most': {f'skipped of client {client}': 0}})
            self.assertEqual('all members of group g' in str(result['remarks']), said)


class Advice(Case):
    def test_it_reaches_a_config_that_a_fault_sets(self):
        config = {'config': {'min.insync.replicas': 3}}
        for topic, fault in (('t', {'change config': {'topic': 't', **config}}),
                             ('u', {'create topic': {'name': 'u', **config}})):
            result = run('--explain', clients=[producer(topic, rate='20/s', start='5s')],
                         faults=[{'at': '1s', **fault},
                                 {'at': '10s', 'for': '20s', 'stop': 'broker(3)'}])
            self.wait(result, 'without_writes', 19, 23, 'under min ISR', 'min.insync.replicas')
            self.assertEqual(result['experiments'][0]['after_s'], 0)


class Shrink(Case):
    def test_a_pipeline_keeps_its_copier_and_the_crash(self):
        clients = [producer('in', rate='5/s', keys={'uniform': [0, 999]}),
                   copier(guarantee='at most once', processing={'per poll': '900ms'})]
        scenario = {'topics': [{'name': 'in'}, {'name': 'out'}], 'clients': clients,
                    'faults': [{'at': '10s', 'for': '2s', 'crash': 'client(copier-1)'}],
                    'expect': {'outputs': [{'from': 'in', 'to': 'out'}]}}
        small = call(['shrink'], scenario).stdout
        self.assertIn('"at most once"', small)
        self.assertIn('"crash"', small)


if __name__ == '__main__':
    unittest.main()
