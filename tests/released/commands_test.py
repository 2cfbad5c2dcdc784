#!/usr/bin/env python3
"""What scripts of released versions depend on: every command and flag, the names of the JSON, the
exit codes, and every scenario file."""

import json
import os
import sys
import tempfile
import unittest

import contents
import help_text
import outputs
from samples import PROGRAM, VIEWER, missing_names, run, unpack, versions


def stored(folder):
    return {file.stem: json.loads(file.read_text()) for file in sorted(folder.glob('*.json'))}


class Released(unittest.TestCase):
    def each(self):
        self.assertTrue(versions())
        for version in versions():
            with self.subTest(version=version.name):
                yield version

    def test_every_command_takes_what_it_took(self):
        for version in self.each():
            texts = {file.stem: file.read_text() for file in (version / 'help').glob('*.txt')}
            self.assertGreater(len(texts), 20)
            for command, name, text in help_text.commands(lambda _, name: texts.pop(name, None)):
                if command == ('view',) and not os.path.exists(VIEWER):
                    continue  # run_files_test says that it is missing
                old, new = help_text.read(text), help_text.read(run(*command, '--help'))
                self.assertTrue(old.options, name)
                self.assertEqual(help_text.differences(old, new), [], name)
            self.assertEqual(list(texts), [], 'samples that belong to no command')

    def test_json_has_the_names_that_it_had(self):
        for version in self.each():
            with tempfile.TemporaryDirectory() as folder:
                commands = contents.json_commands(version, folder)
                for name, old in stored(version / 'json').items():
                    self.assertTrue(old, name)
                    if name == 'shrink':  # The smallest scenario may have other keys now.
                        old['scenario'] = {}
                    codes = contents.EXIT_CODES.get(name, (0, 2))
                    new = json.loads(run(*commands[name], code=codes))
                    self.assertEqual(missing_names(old, new), [], name)

    def test_clusters_and_reports_have_the_names_that_they_had(self):
        new = outputs.names()
        for version in self.each():
            for name, old in stored(version / 'outputs').items():
                self.assertTrue(old, name)
                self.assertEqual(missing_names(old, new[name]), [], name)

    def test_exit_codes_mean_what_they_meant(self):
        for version in self.each():
            scenario = json.loads((version / 'small.json').read_text())
            with tempfile.TemporaryDirectory() as folder:

                def changed(name, folder=folder, scenario=scenario, **more):
                    path = os.path.join(folder, name)
                    with open(path, 'w', encoding='utf-8') as out:
                        json.dump(scenario | more, out)
                    return path

                run('run', version / 'small.json', code=0)
                run('run', changed('much.json', expect={'at most': {'acked': 1}}), code=1)
                run('run', changed('little.json', expect={'at least': {'acked': 10**6}}), code=2)
                run('run', changed('wrong.json', brokers=3), code=3)
                run(
                    'run',
                    version / 'small.json',
                    '--record',
                    os.path.join(folder, 'no', 'such.run'),
                    code=4,
                )

    def test_every_scenario_file_is_valid(self):
        for version in self.each():
            with tempfile.TemporaryDirectory() as folder:
                files = sorted(unpack(version / 'scenarios.tar.gz', folder).rglob('*.json'))
                self.assertGreater(len(files), 50)
                run('scenario', 'validate', *files)


class TheComparison(unittest.TestCase):
    """It finds what is gone, and lets pass what is new."""

    OLD = """Do it
Usage: logarium it [OPTIONS] NAME

Positionals:
  NAME TEXT REQUIRED          Who

Options:
  -h,--help                   Print this help message and exit
  --port UINT:INT in [0 - 65535]=9092 Excludes: --config
                              Of the first broker
  --config TEXT Excludes: --port
                              A file
  --acks TEXT:{all,1}=all     Which
  --set TEXT ...              NAME=VALUE
[Option Group: Where to]
  exactly one
  Options:
    --shift-by INT              So many records

Subcommands:
  live                        Measure
"""

    def found(self, old, new):
        self.assertIn(old, self.OLD)
        return help_text.differences(
            help_text.read(self.OLD), help_text.read(self.OLD.replace(old, new))
        )

    def test_help(self):
        for old, new, told in (
            ('  --set TEXT ...              NAME=VALUE\n', '', '--set: is gone'),
            ('--set TEXT ...', '--set TEXT    ', '--set: it may not be repeated any more'),
            (
                '--set TEXT ...              ',
                '--set                       ',
                '--set: it took TEXT, now no value',
            ),
            ('-h,--help', '   --help', '--help: its name -h is gone'),
            (
                '[0 - 65535]',
                '[1024 - 65535]',
                '--port: its limits (0.0, 65535.0) are (1024.0, 65535.0) now',
            ),
            ('=9092', '=9192', '--port: it was "9092" by itself, now "9192"'),
            (
                '=9092 Excludes: --config',
                '=9092 Excludes: --config --set',
                '--port: it excludes --set now',
            ),
            ('{all,1}', '{all,0}', "--acks: it takes only ['0', 'all'] now"),
            (
                '  --set TEXT ...   ',
                '  --of TEXT REQUIRED          Whose\n  --set TEXT ...   ',
                '--of is new and required',
            ),
            (
                '  NAME TEXT REQUIRED          Who\n',
                '  NAME TEXT REQUIRED          Who\n  MORE TEXT REQUIRED          Whom\n',
                'MORE is new and required',
            ),
            ('--shift-by INT', '--move-by INT ', '--shift-by: is gone'),
            ('  live  ', '  dead  ', 'the command live is gone'),
        ):
            self.assertIn(told, self.found(old, new))
        for old, new in (
            ('  --set TEXT ...   ', '  --of TEXT                   Whose\n  --set TEXT ...   '),
            ('{all,1}', '{all,0,1}'),
            ('[0 - 65535]', '[0 - 99999]'),
            ('NAME TEXT', 'TOPIC TEXT'),
            ('--port UINT:INT', '--port INT:INT'),
            ('Measure\n', 'Measure\n  dead      Rest\n'),
        ):
            self.assertEqual(self.found(old, new), [])

    def test_json(self):
        old = {'a': 1, 'b': [{'name': 'x', 'c': 'text'}], 'd': None}
        self.assertEqual(missing_names(old, old | {'a': 1.5, 'e': 2}), [])
        self.assertEqual(missing_names(old, {'b': old['b'], 'd': None}), ['it has no "a"'])
        self.assertEqual(missing_names(old, old | {'a': '1'}), ['it.a was number, now text'])
        self.assertEqual(missing_names(old, old | {'b': [{'name': 'x'}]}), ['it.b[0] has no "c"'])
        self.assertEqual(
            missing_names(old, old | {'b': [{'name': 'y', 'c': ''}]}), ['it.b has no "x"']
        )


if __name__ == '__main__':
    if not os.access(PROGRAM, os.X_OK):
        sys.exit(f'there is no program {PROGRAM}')
    unittest.main()
