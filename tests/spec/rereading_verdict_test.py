#!/usr/bin/env python3
"""Records that a reader cannot or need not get are not held against it. Finds the program in
$LOGARIUM."""

import unittest

from long_faults_verdict_test import fault
from verdict_test import Case, copier, member, producer, reader_in, run

COMPACTED = {'cleanup.policy': 'compact', 'segment.ms': 1000, 'min.cleanable.dirty.ratio': '0.01'}
SLOW = {'per poll': '3s'}


def crash_of(reader, config):
    return run(cluster={'config': {'log.cleaner.backoff.ms': 500}}, duration='70s',
               topics=[{'name': 't', 'config': config}, {'name': 'out'}],
               clients=[producer(rate='10/s', keys={'uniform': [0, 3]}), reader],
               faults=[fault(11, 'crash', 'members(g)', 20)])


class CompactedBeforeTheSecondRead(Case):
    def test_what_a_dead_member_held_counts_as_compacted(self):
        reader = reader_in(crash_of(member(processing=SLOW, commit='after processing'), COMPACTED))
        self.assertEqual(reader['never_processed'], 0)
        self.assertEqual(reader['delivered'] + reader['compacted'], reader['acknowledged'])

    def test_it_is_no_lost_input_of_a_copier(self):
        case = {'group': 'g', 'from': 't', 'processing': SLOW, 'guarantee': 'at least once'}
        self.assertEqual(crash_of(copier(**case), COMPACTED)['counts']['inputs lost'], 0)

    def test_what_it_had_committed_is_never_processed(self):
        for config in COMPACTED, {}:
            result = crash_of(member(processing=SLOW, commit='before processing'), config)
            self.assertGreater(reader_in(result)['never_processed'], 0, config)


class LateReaders(Case):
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
