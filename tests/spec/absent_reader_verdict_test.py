#!/usr/bin/env python3
"""What becomes of records while their reader is away. Finds the program in $LOGARIUM."""

import unittest

from long_faults_verdict_test import fault
from verdict_test import Case, copier, member, producer, reader_in, run

CLUSTER = {'config': {'log.retention.check.interval.ms': '1s', 'log.initial.task.delay.ms': '1s',
                      'log.cleaner.backoff.ms': '1s'}}
SHORT = {'retention.ms': '5s', 'segment.ms': '1s'}
LEAVE = {'at': '5s', 'leave': 'members(g)'}


def hundred(*faults, config, options=()):
    return run(*options, cluster=CLUSTER, topics=[{'name': 't', 'config': config}, {'name': 'u'}],
               clients=[producer(rate='10/s', records=100), member(topics=['t', 'u'])],
               faults=faults)


class Unsubscribed(Case):
    def test_removal_does_not_lower_the_lag(self):
        drop = {'at': '5s', 'subscribe': {'target': 'members(g)', 'topics': ['u']}}
        kept = hundred(drop, config={})
        self.assertEqual(kept['counts']['lag'], 100 - reader_in(kept)['delivered'])
        self.assertGreater(kept['counts']['lag'], 40)
        for result in (hundred(drop, config=SHORT),
                       hundred(drop, {'at': '20s', 'delete records': 't-0'}, config={})):
            counts = result['counts']
            self.assertEqual((counts['lag'], counts['skipped']), (kept['counts']['lag'], 0))

    def test_a_group_that_has_left_skips_them_instead(self):
        counts = hundred(LEAVE, config=SHORT)['counts']
        self.assertEqual((counts['lag'], counts['skipped']), (0, 100 - counts['consumed']))


class Retention(Case):
    def test_it_is_not_named_for_a_group_that_has_unsubscribed(self):
        drop = {'at': '5s', 'subscribe': {'target': 'members(h)', 'topics': 'u'}}
        result = run(cluster=CLUSTER, duration='80s', topics=[
            {'name': 't', 'config': SHORT | {'retention.ms': '20s'}}, {'name': 'u'}], clients=[
                producer(rate='10/s', records=300), member(), member(name='other', group='h')],
            faults=[drop, fault(5, 'leave', 'members(g)', 8),
                    {'at': '11s', 'delete records': 't-0'}])
        self.assertGreater(result['counts']['skipped'], 50)
        self.assertNotIn('retention.ms', str(result['remarks']))

    def test_it_is_named_and_tried_without_an_offset_reset(self):
        for more in [], [{'at': '30s', 'delete topic': 't'}]:
            result = hundred(LEAVE, *more, config=SHORT, options=['--explain'])
            self.assertIn('(retention.ms=5000)', str(result['remarks']))
            (one,) = result['record_experiments']
            self.assertEqual((one['before'] > 40, one['after']), (True, 0))


class Tombstones(Case):
    def missed(self, leave, retention='2s'):
        config = {'segment.ms': '1s', 'cleanup.policy': 'compact', 'delete.retention.ms': retention,
                  'min.cleanable.dirty.ratio': 0.01}
        writer = producer(rate='10/s', records=300, keys={'uniform': [0, 99]}, tombstones='30%')
        return run(cluster=CLUSTER, topics=[{'name': 't', 'config': config}], faults=[leave],
                   clients=[writer, member()])['counts']['missed deletions']

    def test_a_group_misses_them_whether_or_not_it_returns(self):
        returns = self.missed(fault(15, 'leave', 'members(g)', 24))
        self.assertGreater(returns, 10)
        self.assertEqual(self.missed(LEAVE | {'at': '15s'}), returns)
        self.assertEqual(self.missed(LEAVE | {'at': '15s'}, '1h'), 0)


class Unprocessed(Case):
    def test_a_tombstone_that_is_removed_before_its_member_returns(self):
        config = {'cleanup.policy': 'compact', 'segment.ms': '1s', 'delete.retention.ms': '2s',
                  'min.cleanable.dirty.ratio': 0.01}
        key = {'records': 1, 'keys': {'uniform': [0, 0]}}
        clients = [producer(start='10s', **key), producer(start='20s', tombstones='100%', **key),
                   producer(start='28s', records=12, rate='30/m', keys={'uniform': [0, 99999]}),
                   member(commit='after processing', processing={'per poll': '5s'})]
        for at, missed in (22, 1), (27, 0):
            result = run(cluster=CLUSTER, topics=[{'name': 't', 'config': config}], clients=clients,
                         faults=[fault(at, 'crash', 'members(g)', 38)], duration='150s')
            self.assertEqual(result['counts']['missed deletions'], missed)

    def test_the_last_poll_of_a_dead_member_waits_unless_it_was_committed(self):
        for commit, least, most in ('after processing', 100, 104), ('before processing', 0, 0):
            reader = member(commit=commit, processing={'per poll': '5s'}, start='1s')
            result = run(clients=[producer(records=10), reader], phases=[{'chaos': '120s'}],
                         faults=[fault(6, 'crash', 'members(g)', 100)])
            self.assertIn(result['counts']['seconds without reads'], range(least, most + 1))

    def test_it_does_not_wait_if_it_was_deleted_before(self):
        reader = member(commit='after processing', processing={'per poll': '5s'}, start='1s')
        result = run(clients=[producer(records=10), reader], phases=[{'chaos': '70s'}],
                     faults=[{'at': '5s', 'delete records': 't-0'},
                             fault(6, 'crash', 'members(g)', 50)])
        self.assertEqual(result['counts']['seconds without reads'], 0)

    def test_the_input_of_a_dead_copier_waits(self):
        for guarantee in 'exactly once', 'at least once':
            worker = copier(guarantee=guarantee, processing={'per poll': '5s'})
            result = run(topics=[{'name': 'in'}, {'name': 'out'}], phases=[{'chaos': '80s'}],
                         clients=[producer('in', records=1, start='10s'), worker],
                         faults=[fault(12, 'crash', 'members(app)', 60)])
            self.assertAlmostEqual(result['counts']['seconds without reads'], 63, delta=2)

    def test_a_replay_after_a_reset_waits(self):
        result = run(clients=[producer(records=3), member()], phases=[{'chaos': '70s'}],
                     faults=[fault(10, 'leave', 'members(g)', 10),
                             {'at': '15s', 'reset offsets': {'group': 'g', 'topic': 't'}},
                             fault(19, 'cut', {'from': 'clients', 'to': 'brokers'}, 36)])
        self.assertIn(result['counts']['seconds without reads'], range(35, 61))

    def test_a_reset_to_latest_ends_the_wait(self):
        reset = {'at': '20s', 'reset offsets': {'group': 'g', 'topic': 't', 'to': 'latest'}}
        counts = run(clients=[producer(records=3, start='12s'), member()], duration='90s',
                     faults=[fault(8, 'leave', 'members(g)', 42), reset])['counts']
        self.assertEqual((counts['skipped'], counts['seconds without reads']), (3, 0))
        self.assertAlmostEqual(counts['longest unread'], 8000, delta=100)


class NeverThere(Case):
    def test_a_member_that_left_at_once_is_not_blamed_on_its_group(self):
        result = run(clients=[producer(records=10), member(), member(name='other', group='h')],
                     faults=[LEAVE | {'at': '0s'}], duration='30s')
        self.assertIn('no member was assigned it before it stopped', str(result['remarks']))

    def test_a_copier_follows_no_subscribe(self):
        result = run(topics=[{'name': name} for name in ('in', 'out', 'u')], duration='30s',
                     clients=[producer('in', records=10), copier()],
                     faults=[{'at': '8s', 'subscribe': {'target': 'members(app)', 'topics': 'u'}}])
        self.assertIn('a copier keeps its input topic', str(result['faults_without_effect']))


class OwnAssignment(Case):
    def test_from_latest_is_named_and_no_reset_policy_is_tried(self):
        reader = {'consumer': {'name': 'c', 'assign': 't', 'from': 'latest'}}
        result = run('--explain', clients=[producer(rate='10/s', start='12s'), reader],
                     faults=[fault(10, 'crash', 'client(c-1)', 10)])
        self.assertAlmostEqual(result['counts']['skipped'], 80, delta=2)
        self.assertIn('"from": "latest" applied again', ' '.join(result['remarks']))
        self.assertEqual(result['record_experiments'], [])


if __name__ == '__main__':
    unittest.main()
