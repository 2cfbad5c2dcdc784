#!/usr/bin/env python3
"""`run FOLDER` and `--junit` leave no false pass for CI. Finds the program in $LOGARIUM."""

import json
import pathlib
import subprocess
import tempfile
import unittest
from xml.etree import ElementTree

from verdict_test import PROGRAM, producer

PASSES = {'name': 'calm', 'duration': '1s', 'topics': [{'name': 't'}], 'clients': [producer()]}
FAILS = {**PASSES, 'name': 'strict', 'expect': {'at most': {'acked': 0}}}


class InFolder(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.report = self.root / 'report.xml'

    def save(self, name, scenario):
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(json.dumps(scenario))
        return path

    def call(self, *arguments):
        """The exit code, and the tests and the errors of the JUnit report."""
        done = subprocess.run([PROGRAM, *arguments, '--junit', self.report], capture_output=True,
                              check=False, timeout=300)
        report = ElementTree.parse(self.report)
        return (done.returncode, len(report.findall('.//testcase')),
                len(report.findall('.//error')))

    def test_a_failing_scenario_is_found_under_other_suffixes(self):
        for i, name in enumerate(('A.JSON', 'a.jsonc', 'a.json5', 'deep/er/a.json')):
            self.save(f'{i}/{name}', FAILS)
            self.assertEqual(self.call('run', self.save(f'{i}/b.json', PASSES).parent)[:2], (1, 2))

    def test_the_report_has_each_reason_and_any_file_name(self):
        limits = {'at most': {'acked': 0}, 'at least': {'failed': 1}}
        path = self.save('x\udcff.json', {**PASSES, 'expect': limits})
        self.assertEqual(self.call('run', path), (1, 1, 0))
        message = ElementTree.parse(self.report).find('.//failure').get('message')
        self.assertEqual(message.count('expected at '), 2, message)

    def test_a_command_that_fails_itself_leaves_no_green_report(self):
        path = self.save('all/a.json', PASSES)
        for command in ('run', path), ('run', path.parent), ('sweep', path, '--seeds', '1'):
            with open('/dev/full', 'w') as full:
                done = subprocess.run([PROGRAM, *command, '--junit', self.report], stdout=full,
                                      stderr=subprocess.DEVNULL, check=False, timeout=300)
            errors = ElementTree.parse(self.report).findall('.//error')
            self.assertEqual((done.returncode, len(errors)), (4, 1), command)

    def test_links_are_followed_once(self):
        folder = self.save('all/b.json', PASSES).parent
        (folder / 'more').symlink_to(self.save('real/a.json', FAILS).parent)
        (folder / 'more' / 'back').symlink_to(folder)
        self.assertEqual(self.call('run', folder)[:2], (1, 2))

    def test_a_broken_link_is_an_error_and_hides_no_other_file(self):
        folder = self.save('all/b.json', PASSES).parent
        (folder / 'a.json').symlink_to('gone.json')
        (folder / 'mount').symlink_to('gone')
        (folder / 'last.log').symlink_to('gone.log')
        self.assertEqual(self.call('run', folder), (3, 3, 2))

    def test_the_extra_files_of_macos_and_kubernetes_are_no_scenarios(self):
        folder = self.root / 'all'
        self.save('all/..2027_01_01/b.json', PASSES)
        (folder / '..data').symlink_to('..2027_01_01')
        (folder / 'b.json').symlink_to('..data/b.json')
        (folder / '._b.json').write_bytes(b'\0\5\26\7')
        self.assertEqual(self.call('run', folder), (0, 1, 0))

    def test_a_command_that_cannot_start_replaces_an_earlier_report(self):
        good, bad = self.save('good.json', PASSES), self.save('bad.json', {'nmae': 1})
        for command in (('run', bad), ('sweep', bad, '--seeds', '1'),
                        ('sweep', good, '--seeds', '9..1'), ('sweep', 'merge', good)):
            self.assertEqual(self.call('run', good), (0, 1, 0))
            self.assertEqual(self.call(*command), (3, 1, 1), command)

    def test_the_report_replaces_no_other_file_of_the_command(self):
        good = self.save('good.jsonc', PASSES)
        for more in ((self.root, '--junit', good), ('--junit', good, self.report),
                     (good, '--junit', self.report, '--html', self.report)):
            done = subprocess.run([PROGRAM, 'run', *more], capture_output=True, check=False)
            self.assertEqual(done.returncode, 3)
        self.assertEqual(json.loads(good.read_text()), PASSES)
        plain = self.save('plain', PASSES)
        subprocess.run([PROGRAM, 'sweep', '--seeds', '1', '--junit', plain, self.report],
                       capture_output=True, check=False)
        self.assertEqual(json.loads(plain.read_text()), PASSES)

    def test_a_group_of_seeds_says_whose_figure_it_shows(self):
        for rate, named in ({'uniform': ['10/s', '90/s']}, True), ('10/s', False):
            path = self.save('a.json', {**FAILS, 'clients': [producer(rate=rate)]})
            done = subprocess.run([PROGRAM, 'sweep', path, '--seeds', '1..4'], text=True,
                                  capture_output=True, check=False)
            (line,) = (one for one in done.stdout.splitlines() if 'seeds failed' in one)
            self.assertEqual('(seed ' in line, named, line)


if __name__ == '__main__':
    unittest.main()
