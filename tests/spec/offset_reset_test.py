#!/usr/bin/env python3
"""The fault `reset offsets`. Finds the program in $LOGARIUM."""

import unittest

from long_faults_verdict_test import fault
from verdict_test import COMMITTED, Case, call, copier, member, producer, reader_in, run


def reset(where, *faults, how='leave', partitions=1, load=None, **reader):
    """Ten records a second. The group is away from 15 s to 35 s, and is reset at 20 s."""
    where = {'group': 'g'} | ({} if 'partition' in where else {'topic': 't'}) | where
    return run(topics=[{'name': 't', 'partitions': partitions}],
               clients=[producer(rate='10/s', keys={'uniform': [0, 999]}, **(load or {})),
                        member(**reader)],
               faults=[fault(15, how, 'members(g)', 20), fault(20, 'reset offsets', where),
                       *faults])


class OffsetReset(Case):
    def counts(self, result, twice, skipped, delta=2):
        self.assertEqual(result['verdict'], 'pass', result['violations'])
        self.assertAlmostEqual(result['counts']['delivered twice'], twice, delta=delta)
        self.assertAlmostEqual(result['counts']['skipped'], skipped, delta=delta)
        self.assertEqual('offsets reset' in str(reader_in(result)), skipped > 0)

    def test_records_between_the_two_offsets_are_repeated_or_skipped(self):
        for protocol in ('classic', 'consumer'):
            for where, twice, skipped in (({}, 150, 0), ({'to': 'latest'}, 0, 50),
                                          ({'by': '8s'}, 30, 0), ({'by': '1s'}, 0, 40),
                                          ({'by': '0s'}, 0, 50), ({'by': '365d'}, 150, 0)):
                with self.subTest(protocol=protocol, **where):
                    self.counts(reset(where, config={'group.protocol': protocol}), twice, skipped)

    def test_one_partition_or_all(self):
        self.counts(reset({}, partitions=2), 150, 0)
        self.counts(reset({'partition': 't-1'}, partitions=2), 75, 0, delta=20)

    def test_commits_below_the_former_offset_violate_nothing(self):
        self.counts(reset({}, commit='after processing', config={'max.poll.records': 10}), 150, 0)

    def test_it_waits_for_the_next_coordinator(self):
        self.counts(reset({}, fault(19, 'crash', 'coordinator(g)')), 150, 0)

    def test_it_is_refused_while_a_session_lasts(self):
        for result in (reset({'to': 'latest'}, how='crash'), reset({'to': 'latest'}, static=True)):
            self.assertEqual(result['counts']['skipped'], 0)
            self.assertIn('the group has members', str(result))
            self.assertEqual(len(result['faults_without_effect']), 1)

    def test_a_second_reset_undoes_the_first_or_has_no_effect(self):
        back = fault(22, 'reset offsets', {'group': 'g', 'topic': 't'})
        undone = reset({'to': 'latest'}, back)
        self.counts(undone, 150, 0)
        self.assertEqual(undone['faults_without_effect'], [])
        self.assertEqual(len(reset({}, back)['faults_without_effect']), 1)

    def test_records_that_were_deleted_before_are_out_of_range(self):
        reasons = reader_in(reset({}, fault(18, 'delete records', 't-0')))['skip_reasons']
        self.assertEqual(list(reasons), ['offset out of range'])

    def test_it_is_blamed_only_for_records_that_were_still_there(self):
        for at, where, deleted, skipped in ((18, {'to': 'latest'}, 30, 20),
                                            (18, {'by': '1s'}, 30, 10),
                                            (22, {'to': 'latest'}, 20, 50)):
            reasons = reader_in(reset(where, fault(at, 'delete records', 't-0')))['skip_reasons']
            self.assertAlmostEqual(reasons.get('offset out of range', 0), deleted, delta=2)
            self.assertAlmostEqual(reasons['offsets reset'], skipped, delta=2)

    def test_it_has_no_effect_unless_it_moves_an_offset(self):
        for where, records, idle in (({'to': 'latest'}, 100, 1), ({'by': '5s'}, 100, 1),
                                     ({'to': 'latest'}, 153, 0), ({'by': '11s'}, 100, 0)):
            result = reset(where, partitions=8, load={'records': records})
            self.assertEqual(len(result['faults_without_effect']), idle, (where, records))

    def test_a_retry_does_not_hide_its_effect(self):
        error = {'api': 'OffsetCommit', 'error': 'REQUEST_TIMED_OUT', 'handled': True, 'count': 1}
        result = reset({'to': 'latest'}, fault(19, 'error code', error))
        self.assertEqual(result['faults_without_effect'], [])

    def test_members_miss_a_truncation_below_the_new_offset(self):
        topic = {'name': 't', 'assignment': [[1, 2]],
                 'config': {'unclean.leader.election.enable': True}}
        for at, where, skipped in ((29, {'to': 'latest'}, 280), (14, {'to': 'latest'}, 240),
                                   (14, {'by': '8s'}, 80)):
            faults = [fault(2, 'stop', 'broker(2)', 15), fault(10, 'leave', 'members(g)', 22),
                      fault(15, 'crash', 'broker(1)'),
                      fault(at, 'reset offsets', {'group': 'g', 'topic': 't'} | where)]
            result = run(topics=[topic], clients=[producer(rate='20/s'), member()], faults=faults)
            self.assertEqual(result['violations'], [])
            self.assertAlmostEqual(result['counts']['skipped'], skipped, delta=3)

    def test_mistakes_are_named(self):
        for where, words in (({'group': 'g'}, 'either "topic" or "partition"'),
                             ({'group': 'g', 'topic': 't', 'to': 'latest', 'by': '1s'}, 'together'),
                             ({'group': 'app', 'topic': 'in'}, 'it has a copier')):
            done = call(['scenario', 'validate'], {
                'topics': [{'name': name} for name in ('t', 'in', 'out')],
                'clients': [member(topics=['t', 'out'], config=COMMITTED), copier()],
                'faults': [fault(1, 'reset offsets', where)]})
            self.assertIn(words, done.stdout + done.stderr)


if __name__ == '__main__':
    unittest.main()
