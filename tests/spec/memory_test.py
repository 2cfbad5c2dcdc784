#!/usr/bin/env python3
"""The memory limit: what is refused, what is stopped, and that a run that fits is the same."""

import json
import os
import pathlib
import subprocess
import tempfile
import unittest

PROGRAM = os.environ.get('LOGARIUM', 'build/dev/bin/logarium')
INCONCLUSIVE = 2
BAD_INPUT = 3


def writing(duration, rate, size, **topic):
    return {'duration': duration, 'topics': [{'name': 't', 'partitions': 12, **topic}],
            'clients': [{'producer': {'topic': 't', 'rate': rate, 'value size': size}}]}


TOO_MUCH = writing('24h', '90000000/s', '100B')
# The records pile up in the producer, which the estimate does not foresee.
GROWING = {**writing('10m', '100/s', '500KB'), 'network': {'bandwidth': '100KB/s'}}
# 600 MB of values, which fit only because they are packed.
LONG = writing('80s', '1000/s', '10KB')
SMALL = writing('10s', '20/s', '100B')


class MemoryLimit(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)

    def file(self, scenario, name='big'):
        path = self.folder / f'{name}.json'
        path.write_text(json.dumps({'name': name, **scenario}))
        return path

    def program(self, *arguments, code=BAD_INPUT):
        done = subprocess.run([PROGRAM, *map(str, arguments)], capture_output=True, text=True,
                              timeout=300, check=False)
        self.assertEqual(done.returncode, code, done.stderr)
        return done

    def test_each_command_refuses_what_clearly_exceeds_the_default(self):
        path = self.file(TOO_MUCH)
        for command in (['run'], ['sweep', '--seeds', '1..4'], ['shrink'],
                        ['compare', '--vary', 'linger.ms=1,2'], ['diff', '--seeds', '1,2']):
            with self.subTest(command[0]):
                done = self.program(command[0], path, *command[1:])
                self.assertRegex(done.stderr, r'needs at least [\d.]+ [GT]iB of memory')
                self.assertIn('"rate" of the client "producer"', done.stderr)
                self.assertEqual(done.stdout, '')

    def test_the_advice_names_the_largest_part(self):
        path = self.file(writing('10s', '1/s', '100B', partitions=9000))
        self.assertIn('Reduce "partitions"', self.program('run', path, '--memory', '64 MB').stderr)

    def test_what_the_cluster_would_not_hold_is_not_counted(self):
        for scenario in (writing('10s', '1/s', '100B', partitions=100_000),
                         writing('10s', '20/s', '2MiB')):
            self.program('run', self.file(scenario), '--memory', '200MiB', code=INCONCLUSIVE)

    def test_a_run_that_reaches_the_limit_is_stopped(self):
        path = self.file(GROWING)
        for command in (['run'], ['sweep', '--seeds', '1..2', '--jobs', 1]):
            done = self.program(command[0], path, *command[1:], '--memory', '100MiB')
            self.assertIn('big with seed 1 reached the memory limit of 100 MiB', done.stderr)
            self.assertIn('"value size"', done.stderr)

    def test_the_limit_is_for_all_workers_together(self):
        done = self.program('sweep', self.file(GROWING), '--seeds', '1..4', '--jobs', 4,
                            '--memory', '800MiB')
        self.assertIn('4 runs at once reached the memory limit', done.stderr)

    def test_a_folder_goes_on_after_a_refusal(self):
        self.file(TOO_MUCH)
        self.file(SMALL, 'small')
        self.assertIn('small', self.program('run', self.folder).stdout)

    def test_a_run_that_fits_is_the_same(self):
        path = self.file(SMALL)
        digests = {json.loads(self.program('run', path, '--json', *more, code=0).stdout)['digest']
                   for more in ([], ['--memory', '1GiB'])}
        self.assertEqual(len(digests), 1)

    def test_a_run_may_store_more_than_its_memory(self):
        done = self.program('run', self.file(LONG), '--json', '--memory', '200MiB', code=0)
        self.assertGreater(json.loads(done.stdout)['counts']['acked'], 59_000)

    def test_so_may_its_transactions(self):
        # 3,000 transfers of two records each make 300 MB.
        transfers = {'topic': 't', 'rate': '50/s', 'value size': '50KB'}
        scenario = {'duration': '80s', 'topics': [{'name': 't'}],
                    'clients': [{'transfers': transfers}]}
        done = self.program('run', self.file(scenario), '--json', '--memory', '200MiB', code=0)
        self.assertGreater(json.loads(done.stdout)['counts']['committed transfers'], 2_500)

    def test_an_ambiguous_limit_is_refused(self):
        self.assertIn('GiB', self.program('run', self.file(SMALL), '--memory', '4G').stderr)


if __name__ == '__main__':
    unittest.main()
