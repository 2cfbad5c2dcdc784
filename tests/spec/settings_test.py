#!/usr/bin/env python3
"""--set and --vary on the command line: what they change, and what is refused."""

import csv
import json
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import unittest

PROGRAM = os.environ.get('LOGARIUM', 'build/dev/bin/logarium')
INCONCLUSIVE = 2
BAD_INPUT = 3
PATIENCE_S = 300

SMALL = {
    'name': 'small',
    'duration': '20s',
    'topics': [{'name': 'a', 'config': {'min.insync.replicas': 2}}],
    'clients': [{'producer': {'topic': 'a', 'rate': '40/s'}}, {'consumer': {'assign': ['a']}}],
}


def run(*arguments, code=0):
    done = subprocess.run(
        [PROGRAM, *map(str, arguments)],
        capture_output=True,
        text=True,
        timeout=PATIENCE_S,
        check=False,
    )
    if done.returncode != code:
        raise AssertionError(f'{arguments} ends with {done.returncode}: {done.stderr}')
    return done


class Settings(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.scenario = pathlib.Path(folder.name) / 'small.json'
        self.scenario.write_text(json.dumps(SMALL))

    def test_a_value_that_the_scenario_overrides_somewhere_gets_a_note(self):
        size = 'max.message.bytes'
        member = {'consumer': {'group': 'g', 'topics': 'a',
                               'config': {'group.protocol': 'consumer'}}}
        of_group = {'group': 'g', 'config': {'consumer.session.timeout.ms': 50000}}
        for setting, fault, note in (
            ('broker:min.insync.replicas=3', None, 'topics with their own value: a'),
            ('broker:min.insync.replicas=2', None, None),
            ('group.consumer.session.timeout.ms=60s', {'change group config': of_group},
             'does not replace the value'),
            (f'topic:{size}=9000', {'change config': {'topic': 'a', 'delete': size}},
             'holds only until'),
            (f'topic:{size}=9000',
             {'change broker config': {'config': {'message.max.bytes': 8000}}}, None),
        ):
            self.scenario.write_text(json.dumps({
                **SMALL, 'topics': [*SMALL['topics'], {'name': 'b'}],
                'clients': [SMALL['clients'][0], member],
                'faults': [{'at': '1s', **fault}] if fault else []}))
            notes = [line for line in run('run', self.scenario, '--set', setting).stdout.split('\n')
                     if f'note: {setting} ' in line]
            self.assertEqual([note in line for line in notes] if note else notes,
                             [True] if note else [], setting)

    def test_a_default_that_every_topic_overrides_may_reach_others(self):
        member = {'consumer': {'group': 'g', 'topics': 'a'}}
        own = {'max.message.bytes': 100000, 'retention.ms': 100000}
        deletes = {'at': '1s', 'change config': {'topic': 'a', 'delete': 'retention.ms'}}
        for setting, clients, faults, code in (
            ('broker:message.max.bytes=50', [member], [], 1),  # __consumer_offsets refuses commits
            ('broker:message.max.bytes=50', [], [], BAD_INPUT),
            ('broker:log.retention.ms=5000', [member], [], BAD_INPUT),
            ('broker:log.retention.ms=5000', [], [deletes], 0),
        ):
            self.scenario.write_text(json.dumps({
                **SMALL, 'topics': [{'name': 'a', 'config': own}], 'faults': faults,
                'clients': [SMALL['clients'][0], *clients]}))
            run('run', self.scenario, '--set', setting, code=code)

    def test_a_varied_setting_that_a_later_one_overrides_is_refused(self):
        wide, narrow = 'client:linger.ms=1,200', 'linger.ms=5,50'
        done = run('compare', self.scenario, '--vary', wide, '--vary', narrow, code=BAD_INPUT)
        self.assertIn('client:linger.ms: a later --vary overrides it', done.stderr)
        done = run('compare', self.scenario, '--vary', 'linger.ms=5,5ms', '--vary', narrow,
                   code=BAD_INPUT)
        self.assertIn('linger.ms: a later --vary overrides it', done.stderr)

    def test_an_entry_without_a_name_is_selected_by_its_first_client(self):
        clients = [{'producer': {'topic': SMALL['topics'][0]['name'], 'count': 2}}] * 2
        self.scenario.write_text(json.dumps(SMALL | {'clients': clients}))
        run('run', self.scenario, '--set', 'client:producer-3:linger.ms=50')
        done = run('run', self.scenario, '--set', 'client:producer-4:linger.ms=50', code=BAD_INPUT)
        self.assertIn('write client:producer-3:linger.ms', done.stderr)

    def test_a_spreadsheet_is_accompanied_by_the_reasons(self):
        self.scenario.write_text(json.dumps(SMALL | {'expect': {'at most': {'acked': 1}}}))
        done = run('compare', self.scenario, '--vary', 'linger.ms=1,2', '--csv', code=1)
        self.assertEqual(done.stderr.count('is not as expected with seed 1: expected at most'), 2)

    def test_a_run_with_a_setting_is_another_run_and_can_be_recorded(self):
        plain = json.loads(run('run', self.scenario, '--json').stdout)
        recorded = self.scenario.with_suffix('.run')
        arguments = ('run', self.scenario, '--set', 'linger.ms=200ms', '--json')
        changed = json.loads(run(*arguments, '--record', recorded).stdout)
        self.assertNotEqual(changed['digest'], plain['digest'])
        self.assertGreater(changed['counts']['median write latency'], 100)
        self.assertIn('linger.ms=200ms', ' '.join(changed['remarks']))
        # What is recorded is the scenario with its setting.
        shown = run('trace', 'show', recorded, '--at', 1000, '--exact').stdout
        self.assertIn('event 1000', shown)

    def test_the_largest_value_of_a_time_means_forever(self):
        library = pathlib.Path(__file__).resolve().parents[2] / 'scenarios'
        # Its group is empty twice, and must not read a record again.
        scenario = library / 'groups/who-moved-my-offsets.json'
        for setting in (f'offsets.retention.minutes={2**31 - 1}', f'max.block.ms={2**63 - 1}'):
            with self.subTest(setting):
                done = run('run', scenario, '--set', setting, '--json')
                counts = json.loads(done.stdout)['counts']
                self.assertGreaterEqual(counts['consumed'], counts['acked'])

    def test_what_cannot_be_set_is_refused_with_the_reason(self):
        for setting, reason in {
            'broker:min.insync.replicas=1': 'use topic:min.insync.replicas=1',
            'min.insync.replicas=2': 'already',
            'min.insync.replica=1': 'did you mean min.insync.replicas',
            'acks': 'expected NAME=VALUE',
            'default.replication.factor=2': 'use topic:replication.factor=2',
            'client:consumer:session.timeout.ms=7s': 'consumer is in none',
            'client:min.insync.replicas=1': 'use topic:min.insync.replicas=1',
        }.items():
            with self.subTest(setting=setting):
                refused = run('run', self.scenario, '--set', setting, code=BAD_INPUT)
                self.assertIn(reason, refused.stderr)
        for varied, reason in {
            'acks=1,1': 'is listed twice',
            'acks=["1"': 'not a JSON list',
            'acks': 'expected NAME=VALUE',
            'linger.ms=' + ','.join(map(str, range(70))): 'at most 64',
            'default.replication.factor=1,2': 'use topic:replication.factor=1',
        }.items():
            with self.subTest(varied=varied):
                refused = run('compare', self.scenario, '--vary', varied, code=BAD_INPUT)
                self.assertIn(reason, refused.stderr)

    def test_every_combination_is_a_column(self):
        arguments = ('compare', self.scenario, '--vary', 'acks=all,1', '--vary')
        told = json.loads(run(*arguments, 'linger.ms=["0","50ms"]', '--json').stdout)
        self.assertEqual(
            [one['settings'] for one in told['scenarios']],
            [{'acks': a, 'linger.ms': b} for a in ('all', '1') for b in ('0', '50ms')],
        )
        table = run(*arguments, 'linger.ms=0,50ms', '--csv').stdout
        rows = list(csv.DictReader(table.splitlines()))
        waits = {
            (row['acks'], row['linger.ms']): int(row['median'])
            for row in rows
            if row['count'] == 'median write latency'
        }
        self.assertLess(waits['all', '0'], waits['all', '50ms'])

    def test_one_change_at_a_time(self):
        arguments = ('compare', self.scenario, '--each-alone', '--vary', 'linger.ms=0,50ms')
        told = json.loads(run(*arguments, '--vary', 'topic:partitions=1,2', '--json').stdout)
        self.assertEqual(
            [tuple(one['settings'].values()) for one in told['scenarios']],
            [('0', '1'), ('50ms', '1'), ('0', '2')],
        )
        run('compare', self.scenario, '--each-alone', code=BAD_INPUT)

    def test_a_setting_that_gives_the_same_runs_makes_no_difference(self):
        arguments = ('compare', self.scenario, '--vary')
        same = run(*arguments, 'offsets.retention.check.interval.ms=1h,2h', code=BAD_INPUT)
        self.assertIn('no consumer group', same.stderr)
        same = run(*arguments, 'log.retention.ms=1h,2h').stdout
        self.assertIn('log.retention.ms makes no difference here', same)
        other = run(*arguments, 'topic:replication.factor=2,3').stdout
        self.assertNotIn('no difference', other)

    def test_ctrl_c_leaves_a_page_of_what_is_done(self):
        process = subprocess.Popen(
            [PROGRAM, 'compare', self.scenario, '--vary', 'linger.ms=0,50ms', '--html']
            + ['--seeds', '1..400000', '--jobs', '2'],
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
            start_new_session=True,
        )
        self.assertIn('runs', process.stderr.readline())
        # As a terminal does it: to the workers, too.
        os.killpg(process.pid, signal.SIGINT)
        page, _ = process.communicate(timeout=PATIENCE_S)
        self.assertEqual(process.returncode, INCONCLUSIVE)
        self.assertIn('of 400000 seeds are done', page)
        self.assertIn('</html>', page)


if __name__ == '__main__':
    sys.exit(unittest.main())
