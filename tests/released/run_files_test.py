#!/usr/bin/env python3
"""Run files of released versions open whole, in the program and in the viewer, and tell what they
told."""

import json
import os
import re
import sys
import tempfile
import unittest

import contents
from samples import SKIPPED, VIEWER, missing_values, run, unpack, versions


TIME = re.compile(r'(?<![\w.])(\d+\.\d{3,6}(?![\w.])|\d+(?:\.\d+)?(?= [mu]?s\b))')
# Released versions added the events of one more time bin to a rate.
CORRECTED = {('format-2', '4000', 'metrics'): {'668/s': '667/s', '+668/s': '+667/s'}}


def cut_forms(time):
    """Released versions cut times that are now rounded: "4 s" may have been "3.9 s"."""
    digits = len(time.partition('.')[2])
    return {contents.fact(f'{float(time) - 10 ** -n:.{n}f}') for n in {digits, digits or 1}}


def lost_facts(old, dump):
    """Only a time may differ, and only by rounding up its last digit."""
    new, times = contents.facts_of(dump), TIME.findall(dump)
    missing = dict(old)
    for fact in sorted(old, key=lambda one: float(one) if re.fullmatch(r'\d+(\.\d+)?', one) else 0):
        rounded = [contents.fact(time) for time in times if fact in cut_forms(time)]
        for source, most in [(fact, old[fact]), *((one, 1) for one in rounded)]:
            taken = min(missing[fact], new.get(source, 0), most)
            missing[fact] -= taken
            new[source] = new.get(source, 0) - taken
    return [f'{fact}: {count} of {old[fact]} lost' for fact, count in missing.items() if count]


class RunFiles(unittest.TestCase):
    def test_they_tell_what_they_told(self):
        self.assertTrue(versions())
        for version in versions():
            for name, file in contents.run_files(version).items():
                with (
                    self.subTest(version=version.name, file=name),
                    tempfile.TemporaryDirectory() as folder,
                ):
                    path = unpack(file, folder) if file.suffix == '.gz' else file
                    told = json.loads((version / 'contents' / f'{name}.json').read_text())
                    columns = {table: rows['columns'] for table, rows in told['rows'].items()}
                    self.compare(told, contents.of_run_file(path, folder, columns), path, name)

    def compare(self, old, new, path, name):
        for part in ('info', 'show', 'rows'):
            self.assertEqual(missing_values(old[part], new[part]), [], part)
        for at, panels in old['panels'].items():
            for panel, facts in panels.items():
                dump = run(path, '--at', at, '--dump', panel, program=VIEWER)
                right = CORRECTED.get((name, at, panel), {})
                facts = {right.get(fact, fact): count for fact, count in facts.items()}
                self.assertEqual(lost_facts(facts, dump), [], f'{panel} at event {at}')


if __name__ == '__main__':
    if not os.path.exists(VIEWER):
        print('skipped: logarium-viewer was not built')
        sys.exit(SKIPPED)
    unittest.main()
