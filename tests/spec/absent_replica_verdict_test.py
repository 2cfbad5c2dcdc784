#!/usr/bin/env python3
"""A replica is away for longer than delete.retention.ms, and misses markers or tombstones. Finds
the program in $LOGARIUM."""

import json
import unittest

from verdict_test import SCENARIOS, Case, producer, run

MISSED = 'missed transaction markers: broker-3 in prices-0'
DIFFER = 'the replicas of prices-0 differ'


def scenario(**importer):
    case = json.loads((SCENARIOS / 'transactions/marker-lost-to-compaction.json').read_text())
    case['clients'][0]['producer'] |= importer
    del case['expect']
    return case


def causes_of(result):
    return [cause['what'] for one in result['violations'] for cause in one['causes']]


class Markers(Case):
    def test_an_emptied_marker_stalls_the_reader_and_a_longer_retention_helps(self):
        result = run('--explain', **scenario())
        # From the consumer's start to the end of the run.
        self.wait(result, 'without_reads', 29, 31, 'missed marker', 'delete.retention.ms')
        self.assertRegex(str(causes_of(result)), 'broker-3 missed the abort marker at offset')
        self.assertIn(MISSED, str(result['remarks']))
        tried, = [one for one in result['experiments'] if one['setting'] == 'delete.retention.ms']
        self.assertEqual(tried['after_s'], 0)

    def test_the_next_marker_commits_aborted_records(self):
        case = scenario(records=0, aborts='50%', **{'transaction duration': '1s'})
        results = [run('--seed', str(seed), **case) for seed in range(1, 17)]
        failed = [one for one in results if one['violations']]
        self.assertIn('T2', [one['violations'][0]['id'] for one in failed])
        for one in failed:
            self.assertIn('broker-3 missed the', str(causes_of(one)))

    def test_none_is_missed_if_it_is_still_in_the_log(self):
        for options, importer in ((['--set', 'topic:delete.retention.ms=30000'], {}),
                                  ([], {'aborts': '0%', 'keys': {'uniform': [0, 10**6]}}),
                                  ([], {'start': '5s'})):
            result = run(*options, **scenario(**importer))
            self.assertEqual(result['verdict'], 'pass', importer)
            self.assertNotIn(MISSED, str(result['remarks']), importer)


class Tombstones(Case):
    def remarks(self, *options):
        case = scenario()
        case['topics'].pop()
        case['clients'] = [
            producer('prices', rate='10/s', records=100, keys={'uniform': [0, 9]},
                     tombstones='40%'),
            producer('prices', rate='10/s', keys={'uniform': [0, 100_000]})]
        return str(run(*options, **case)['remarks'])

    def test_replicas_that_differ_are_named_without_a_consumer(self):
        self.assertIn(DIFFER, self.remarks())
        self.assertNotIn(DIFFER, self.remarks('--set', 'topic:delete.retention.ms=30000'))


if __name__ == '__main__':
    unittest.main()
