#!/usr/bin/env python3
"""What `--on kafka`, `--clients java` and the calibration do without a JVM. Finds the program in
$LOGARIUM."""

import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROGRAM = os.path.abspath(os.environ.get('LOGARIUM', 'build/release/bin/logarium'))
sys.dont_write_bytecode = True
sys.path.append(str(ROOT / 'tests/calibration'))
import calibrate  # noqa: E402

NO_JAVA = 'JAVA_HOME is set, but'  # comes after all refusals
SMALL = {
    'name': 'small', 'duration': '30s', 'cluster': {'controllers': 1},
    'topics': [{'name': 't', 'config': {'min.insync.replicas': 2}}],
    'clients': [{'producer': {'topic': 't', 'rate': '5/s'}}],
    'faults': [{'at': '1s', 'for': '12s', 'crash': 'leader(t-0)'}],
}
# In the place of Logarium: it supports no Java clients, and fails at the seed $FAILS_AT.
MOCK = '''#!/bin/sh
case "$*" in *java*) exit 3 ;; *"--seed $FAILS_AT") exit 4 ;; esac
for seed; do :; done
echo '{"columns": [{"servers": "mock", "clients": "simulated",'
echo '"runs": [{"seed": '"$seed"', "verdict": "pass", "as_expected": true}]}]}'
'''


def fault(**action):
    return {'faults': [{'at': '1s', **{key.replace('_', ' '): v for key, v in action.items()}}]}


class InFolder(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        (self.folder / 'scenarios').mkdir()

    def scenario(self, **changes):
        path = self.folder / 'scenarios/small.json'
        path.write_text(json.dumps(SMALL | changes))
        return path

    def call(self, *command, code, **variables):
        done = subprocess.run([str(word) for word in command], capture_output=True, text=True,
                              stdin=subprocess.DEVNULL, timeout=300, check=False,
                              env=os.environ | {'JAVA_HOME': str(self.folder)} | variables)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr


class Refusals(InFolder):
    def home(self, *versions):
        libs = self.folder / '-'.join(('kafka', *versions)) / 'libs'
        libs.mkdir(parents=True, exist_ok=True)
        for version in versions:
            (libs / f'kafka_2.13-{version}.jar').touch()
        return libs.parent

    def refusal(self, *options, verb='run', version='4.4.0', **changes):
        return self.call(PROGRAM, verb, self.scenario(**changes), '--kafka-home',
                         self.home(version), *(options or ('--on', 'kafka')), code=3)

    def test_what_is_possible_needs_only_java(self):
        for verb in ('run', 'compare', 'lab'):
            self.assertIn(NO_JAVA, self.refusal(verb=verb))
        self.assertIn(NO_JAVA, self.refusal('--clients', 'java', **fault(disk_full='broker(1)')))
        skew = fault(clock_step={'target': 'clients', 'by': '1s'})
        self.assertIn(NO_JAVA, self.refusal('--on', 'Kafka', **skew))

    def test_each_calibration_scenario_is_possible(self):
        for path in sorted(ROOT.glob('scenarios/calibration/*.json')):
            said = 'has no ZooKeeper mode' if path.stem.startswith('zookeeper') else NO_JAVA
            self.assertIn(said, self.call(PROGRAM, 'run', path, '--on', 'kafka', '--kafka-home',
                                          self.home('4.4.0'), code=3), path)

    def test_all_that_is_impossible_is_listed(self):
        changes = {
            'disk': {'sync latency': '9ms'},
            'rules': {'off': ['pre-vote']},
            'network': {'mode': 'datagram'},
            'topics': [{'name': 't', 'config': {'cleanup.policy': 'compact'}}],
            'clients': [{'producer': {'topic': 't', 'keys': {'uniform': [0, 9]}}}],
            'faults': [{'at': '1s', 'disk full': 'broker(1)'},
                       {'at': '2s', 'clock step': {'target': 'broker(1)', 'by': '1s'}},
                       {'at': '3s', 'slow node': 'broker(1)'},
                       {'when': {'synced': 't-0'}, 'crash': 'broker(2)'}],
            'expect': {'verdict': 'fail: Q2', 'at most': {'votes refused': 1},
                       'happened': ['snapshot written']},
        }
        for verb in ('run', 'compare'):
            listed = self.refusal(verb=verb, **changes)
            for part in ('small cannot run on Apache Kafka 4.4.0', 'disk:', 'rules:', 'compacted',
                         'network.mode', '"disk full"', '"clock step"', '"slow node"', 'synced',
                         'Q2', 'votes refused', 'snapshot written'):
                self.assertIn(part, listed)
        self.assertIn('cluster.security', self.refusal(
            verb='lab', cluster={'security': {'protocol': 'mtls'}}))

    def test_versions_differ(self):
        member = {'group': 'g', 'topics': 't', 'config': {'group.protocol': 'consumer'}}
        self.assertIn('needs Kafka 4', self.refusal(version='3.9.2',
                                                    clients=[{'consumer': member}]))
        self.assertIn(NO_JAVA,
                      self.refusal(version='3.9.2', cluster={'metadata': 'zookeeper'}))
        self.assertIn('3.9 to 4.x are supported', self.refusal(version='3.8.1'))
        self.assertIn('3.9 to 4.x are supported', self.refusal(version='5.0.0'))

    def test_java_clients_cannot_do_everything(self):
        listed = self.refusal('--clients', 'java', **fault(pause='clients'), clients=[
            {'transfers': {'topic': 't'}}, {'producer': {'topic': 't', 'keys': {'zipf': 9}}}])
        for part in ('only producers and consumers', 'keys must be uniform', '"pause"'):
            self.assertIn(part, listed)

    def test_java_clients_cannot_have_the_client_id_that_a_quota_names(self):
        quota = fault(set_quota={'client.id': 'k', 'producer_byte_rate': '1MB/s'})
        for config, said in ({'client.id': 'k'}, "a Java client's id is its name"), ({}, NO_JAVA):
            clients = [{'producer': {'topic': 't', 'config': config}}]
            self.assertIn(said, self.refusal('--clients', 'java', **quota, clients=clients))

    def test_options(self):
        kafka = ('--on', 'kafka', '--kafka-home')
        for said, *options in (
                ('--kafka-home DIR is required', '--on', 'kafka'),
                ('requires --on kafka', '--kafka-home', self.home('4.4.0')),
                ('there is no such folder', *kafka, self.folder / 'none'),
                ('has no kafka_*.jar', *kafka, self.home()),
                ('several versions', *kafka, self.home('3.9.2', '4.4.0')),
                ('all simulated', *kafka, self.home('4.4.0'), '--explain'),
                ('--on', '--on', 'pulsar')):
            self.assertIn(said, self.call(PROGRAM, 'run', self.scenario(), *options, code=3))


class Calibration(InFolder):
    def calibrate(self, *arguments, code, **variables):
        return self.call(sys.executable, calibrate.__file__, *arguments, '--scenarios',
                         self.folder / 'scenarios', '--figures', self.folder, code=code,
                         **{'LOGARIUM': PROGRAM} | variables)

    def test_the_range_is_widened_by_15_percent_or_one(self):
        for predicted, measured, within in ((23, [10, 20], True), (23.1, [10, 20], False),
                                            (8.5, [10, 20], True), (8.4, [10, 20], False),
                                            (3, [2], True), (3.1, [2], False), (0.9, [2], False)):
            self.assertEqual(calibrate.Row('', 'max_latency_s', predicted, measured).within(),
                             within, predicted)
        self.assertFalse(calibrate.Row('', 'max_latency_s', 1, [0.2, 1]).counts())
        self.assertTrue(calibrate.Row('', 'failed', 0, [1]).overlooked())
        self.assertFalse(calibrate.Row('', 'failed', 0, [0, 1]).overlooked())

    def test_the_comparison_fails_where_the_simulator_differs(self):
        path = self.scenario()
        self.assertIn('fewer than 3 runs: small', self.calibrate('compare', code=1))
        runs = json.loads(self.call(PROGRAM, 'compare', path, '--on', 'simulator', '--seeds',
                                    '1..3', '--json', code=0))['columns'][0]['runs']
        alone = json.loads(self.call(PROGRAM, 'run', path, '--json', code=0))
        self.assertAlmostEqual(runs[0]['without_writes_s'],
                               alone['counts']['seconds without writes'], delta=1)
        self.assertGreater(runs[0]['until_isr_whole_s'], 12)
        for change, code, said in (({}, 0, '| within |'), ({'failed': 9}, 1, '| overlooked |'),
                                   ({'without_writes_s': 99}, 1, '| misses |')):
            calibrate.store({'fingerprint': calibrate.fingerprint(path),
                             'runs': [run | change for run in runs]}, self.folder / path.name)
            self.assertIn(said, self.calibrate('compare', code=code))
        self.scenario(seed=2)
        self.assertIn('Changed since', self.calibrate('compare', code=1))

    def test_measuring_continues_and_stores_no_run_under_load(self):
        path, mock = self.scenario(), self.folder / 'mock'
        mock.write_text(MOCK)
        mock.chmod(0o755)

        def seeds_after(load, fails_at, code):
            self.calibrate('measure', '--kafka-home', 'any', f'--load-max={load}', code=code,
                           LOGARIUM=str(mock), FAILS_AT=fails_at)
            return [run['seed'] for run in calibrate.stored(path, self.folder)['runs']]
        self.assertEqual(seeds_after('inf', '2', 1), [1])
        self.assertEqual(seeds_after('-inf', '1', 1), [1])
        self.assertEqual(seeds_after('inf', '1', 0), [1, 2, 3])

    def test_the_simulator_agrees_with_the_stored_figures(self):
        """Each miss has a known cause, and the manual shows today's table."""
        table = self.call(sys.executable, calibrate.__file__, 'compare', '--explained',
                          code=0, LOGARIUM=PROGRAM)
        self.assertIn(table, (ROOT / 'docs/reference/calibration.md').read_text())


if __name__ == '__main__':
    unittest.main()
