#!/usr/bin/env python3
"""Each shipped scenario, except the benchmarks, meets its own expectation with its own seed. Finds
the program in $LOGARIUM."""

import subprocess
import unittest

from verdict_test import PROGRAM, SCENARIOS


class Library(unittest.TestCase):
    def test_each_scenario_is_as_expected(self):
        paths = [path for path in sorted(SCENARIOS.glob('*/*.json')) if path.parent.name != 'bench']
        self.assertGreater(len(paths), 300)
        for path in paths:
            with self.subTest(str(path.relative_to(SCENARIOS))):
                done = subprocess.run([PROGRAM, 'run', path], capture_output=True, text=True,
                                      timeout=300, check=False)
                self.assertEqual(done.returncode, 0, done.stdout[:1000] + done.stderr)


if __name__ == '__main__':
    unittest.main()
