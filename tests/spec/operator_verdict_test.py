#!/usr/bin/env python3
"""Errors of operators: the report counts what they destroy, and names the cause. Finds the program
in $LOGARIUM."""

import unittest

from long_faults_verdict_test import COPIER, READER, fault
from verdict_test import Case, call, member, producer, reader_in, run

COMPACT = fault(20, 'change config', {'topic': 't', 'config': {'cleanup.policy': 'compact'}})


class KeylessRecords(Case):
    def switched(self, reader, *faults, **load):
        result = run(topics=[{'name': 't', 'config': {'segment.ms': '2s'}}, {'name': 'o'}],
                     clients=[producer(rate='20/s', records=380, **load), reader],
                     faults=[*faults, COMPACT], duration='70s')
        self.assertEqual(result['violations'], [])
        return result

    def test_unread_records_are_skipped_unless_they_have_keys(self):
        stop = fault(5, 'stop', 'members(g)', 35)
        for reader, count in (member(), 'skipped'), (COPIER, 'inputs lost'):
            keyed = self.switched(reader, stop, keys={'uniform': [0, 3]})
            self.assertEqual(keyed['counts'][count], 0)
            self.assertGreater(reader_in(keyed)['compacted'], 200)
            result = self.switched(reader, stop)
            self.assertGreater(result['counts'][count], 200)
            self.assertEqual(result['counts'][count], 380 - reader_in(result)['delivered'])
            self.assertIn('no key in a compacted topic', str(reader_in(result)))

    def test_a_reader_that_keeps_up_or_starts_afterwards_skips_nothing(self):
        for reader in member(), member(start='45s'):
            self.assertEqual(self.switched(reader)['counts']['skipped'], 0)


if __name__ == '__main__':
    unittest.main()
