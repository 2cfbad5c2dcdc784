#!/usr/bin/env python3
"""Records that a reader cannot or need not get are not held against it. Finds the program in
$LOGARIUM."""

import unittest

from long_faults_verdict_test import fault
from verdict_test import COMMITTED, Case, copier, member, producer, reader_in, run

COMPACTED = {'cleanup.policy': 'compact', 'segment.ms': 1000, 'min.cleanable.dirty.ratio': '0.01'}
AUDITOR = {'consumer': {'assign': 'out', 'config': COMMITTED}}
SLOW = {'per poll': '3s'}


def crash_of(reader, config):
    return run(cluster={'config': {'log.cleaner.backoff.ms': 500}}, duration='70s',
               topics=[{'name': 't', 'config': config}, {'name': 'out'}],
               clients=[producer(rate='10/s', keys={'uniform': [0, 3]}), reader, AUDITOR],
               faults=[fault(11, 'crash', 'members(g)', 20)])


class CompactedBeforeTheSecondRead(Case):
    def test_what_a_dead_member_held_counts_as_compacted(self):
        reader = reader_in(crash_of(member(processing=SLOW, commit='after processing'), COMPACTED))
        self.assertEqual(reader['never_processed'], 0)
        self.assertEqual(reader['delivered'] + reader['compacted'], reader['acknowledged'])

    def test_it_is_no_lost_input_of_a_copier(self):
        def lost(**how):
            reader = copier(**{'group': 'g', 'from': 't'}, processing=SLOW, **how)
            return crash_of(reader, COMPACTED)['counts']['inputs lost']
        self.assertEqual(lost(rewind=False), 0)
        self.assertGreater(lost(guarantee='at most once'), 0)

    def test_what_it_had_committed_is_never_processed(self):
        for config in COMPACTED, {}:
            result = crash_of(member(processing=SLOW, commit='before processing'), config)
            self.assertGreater(reader_in(result)['never_processed'], 0, config)


class Zombies(Case):
    """A copier wakes up after its group has gone on, and goes back to its last poll."""

    def counts(self, seed, pause, chaos, rate, **more):
        twins = copier(**{'name': 'k', 'group': 'k', 'from': 't', 'to': 'o', 'count': 2}, **more)
        return run('--seed', str(seed), cluster={'config': {'log.cleaner.backoff.ms': 500}},
                   topics=[{'name': 't', 'partitions': 2, 'config': COMPACTED}, {'name': 'o'}],
                   clients=[producer(rate=rate, keys={'uniform': [0, 9]}), twins], faults=[pause],
                   phases=[{'chaos': chaos}, {'heal': 'all'}, {'quiesce': '60s'}])['counts']

    def test_what_the_group_has_passed_is_not_pending_again(self):
        newer = {'consumer config': {'group.protocol': 'consumer'}}
        for seed in range(1, 7):
            pause = fault(12, 'pause', 'client(k-1)', 58)
            counts = self.counts(seed, pause, '70s', '100/s', **newer)
            self.assertEqual((counts['undelivered'], counts['lag']), (0, 0), seed)

    def test_the_new_owner_skips_nothing_when_it_seeks(self):
        quick = {'consumer config': {'session.timeout.ms': 6000, 'heartbeat.interval.ms': 1000}}
        for seed in range(1, 16):
            counts = self.counts(seed, fault(10, 'pause', 'client(k-1)', 15), '40s', '30/s',
                                 aborts='20%', **quick)
            self.assertEqual((counts['skipped'], counts['inputs lost']), (0, 0), seed)


class ZombiesThatRead(Case):
    """m-1 cannot reach its coordinator, and goes on reading beside its successor n-1."""

    def counts(self, policy, faults, first=None, second=None):
        quick = {'session.timeout.ms': 6000, 'heartbeat.interval.ms': 1000}
        topics = [{'name': 't', 'assignment': [[1]],
                   'config': {**COMPACTED, 'cleanup.policy': policy}},
                  {'name': '__consumer_offsets', 'assignment': [[3]]}]
        few = {**quick, 'max.poll.records': 5} if first else quick
        return run(cluster={'config': {'log.cleaner.backoff.ms': 500}}, topics=topics,
                   clients=[producer(rate='10/s', keys={'uniform': [0, 1000000]}),
                            member(name='m', config=few, **first or {}),
                            member(name='n', start='12s', config=quick, **second or {})],
                   phases=[{'chaos': '80s'}, {'heal': 'all'}, {'quiesce': '60s'}],
                   faults=faults)['counts']

    def cut(self, at, client, broker, seconds):
        return fault(at, 'cut', {'from': f'client({client})', 'to': f'broker({broker})'}, seconds)

    def test_what_lies_between_their_positions_is_not_compacted(self):
        faults = [self.cut(10, 'm-1', 3, 69), self.cut(10, 'm-1', 1, 45),
                  fault(30, 'crash', 'client(n-1)', 3), fault(60, 'crash', 'client(m-1)', 5)]
        counts = self.counts('compact', faults, {'processing': {'per poll': '500ms'}},
                             {'processing': SLOW, 'commit': 'before processing'})
        self.assertGreater(counts['never processed'], 10)

    def test_the_reset_of_the_zombie_skips_for_its_group(self):
        faults = [self.cut(10, 'm-1', 3, 60), self.cut(10, 'm-1', 1, 25),
                  self.cut(25, 'n-1', 1, 35), fault(32, 'delete records', 't-0')]
        self.assertAlmostEqual(self.counts('compact,delete', faults)['skipped'], 70, delta=2)


class RefusedOutputs(Case):
    def test_the_error_does_not_hide_a_later_cause(self):
        larger = {'topic': 'out', 'config': {'max.message.bytes': 1000000}}
        slow = {'target': 'members(app)', 'factor': 100000}
        result = run(topics=[{'name': 'in'}, {'name': 'out', 'config': {'max.message.bytes': 70}}],
                     clients=[producer('in', rate='20/s'), copier()], duration='80s',
                     faults=[fault(9, 'change config', larger), fault(9, 'slow node', slow, 30)])
        self.assertIn('is slow', str(result['availability']['without_reads']))

    def test_a_copier_that_reads_the_same_inputs_again_waits_for_that_error(self):
        for guarantee in 'at least once', 'exactly once':
            result = run(topics=[{'name': 't'}, {'name': 'out', 'config': COMPACTED}],
                         phases=[{'chaos': '15s'}, {'heal': 'all'}, {'quiesce': '5s'}],
                         clients=[producer(), copier(**{'from': 't', 'guarantee': guarantee})])
            wait = result['availability']['without_reads'][0]
            self.assertEqual(wait['causes'][0].get('error'), 'INVALID_RECORD', wait)
            self.assertIn('a compacted topic needs keys', str(result))


class LateReaders(Case):
    def test_a_limit_on_lag_waits_for_the_first_automatic_commit(self):
        late = member(start='40s', **{'from': 'latest'})
        result = run(clients=[producer(), {'consumer': {'assign': 't'}}, late],
                     phases=[{'chaos': '40s'}, {'heal': 'all'}, {'quiesce': '60s'}],
                     expect={'at most': {'lag': 0}})
        self.assertTrue(result['as_expected'], result['reasons'])

    def test_nobody_waits_for_records_that_were_deleted_before_its_start(self):
        error = {'api': 'ListOffsets', 'error': 'NOT_LEADER_OR_FOLLOWER'}
        result = run(duration='60s', clients=[producer(rate='10/s', records=50),
                                              {'consumer': {'assign': 't', 'start': '20s'}}],
                     faults=[fault(10, 'delete records', 't-0'),
                             fault(19, 'error code', error, 11)])
        self.assertEqual(result['availability']['without_reads'], [])

    def test_a_reader_from_the_end_does_not_wait_for_older_records(self):
        # It gets its position at 30 s. The first record that is newer than itself is of 27 s.
        error = {'api': 'ListOffsets', 'error': 'NOT_LEADER_OR_FOLLOWER'}
        for start, seconds in ('latest', 3), ('earliest', 10):
            result = run(duration='60s', faults=[fault(19, 'error code', error, 11)],
                         clients=[producer(rate='10/s', records=50),
                                  producer(rate='10/s', start='27s'),
                                  {'consumer': {'assign': 't', 'start': '20s', 'from': start}}])
            wait = result['availability']['without_reads'][0]
            self.assertAlmostEqual(wait['total_s'], seconds, delta=0.3)


if __name__ == '__main__':
    unittest.main()
