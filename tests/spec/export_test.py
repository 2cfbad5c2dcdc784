#!/usr/bin/env python3
"""`scenario export` gives the run of its seed. Finds the program in $LOGARIUM."""

import json
import unittest

from verdict_test import SCENARIOS, call, producer, run

TICK = {'label': 'a', 'every': {'uniform': ['2s', '3s']}, 'times': 3, 'for': '100ms',
        'pause': 'random(broker)'}
CRASH = {'for': '1s', 'crash': 'random(broker)'}
FAULTS = {
    'after': [TICK, {'after': 'a', **CRASH}],
    'fired': [TICK, {'when': {'fault': 'a', 'fired': 2}, **CRASH}],
    'until': [TICK, {'at': '1s', 'until': {'fault': 'a', 'fired': 2}, 'crash': 'broker(1)'}],
    'the latest target': [TICK, {'at': '9500ms', 'for': '1s', 'crash': 'a.target'}],
    'end': [{**TICK, 'for': '5s'}, {'at': '7s', 'end': 'a'}],
    'the target of a fault that is left out': [{**TICK, 'chance': '50%'},
                                               {'at': '4s', 'for': '1s', 'crash': 'a.target'}],
    'a late fault that is left out': [{'label': 'a', 'at': {'uniform': ['5s', '50s']},
                                       'chance': '10%', **CRASH}],
    'an interval beyond chaos': [{**TICK, 'every': '10s'}, {'at': '3s', **CRASH}],
    'a time beyond chaos': [{'at': {'uniform': ['5s', '15s']}, **CRASH}, {'at': '3s', **CRASH}],
}


def essence(result):
    return [result[key] for key in ('digest', 'verdict', 'faults_without_effect')]


class Export(unittest.TestCase):
    def check(self, scenario, seed):
        done = call(['scenario', 'export'], scenario, '--seed', str(seed))
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(essence(run(**json.loads(done.stdout))),
                         essence(run('--seed', str(seed), **scenario)))

    def test_faults_that_depend_on_repeated_or_drawn_ones(self):
        for name, faults in FAULTS.items():
            for seed in range(1, 7):
                with self.subTest(name, seed=seed):
                    self.check({'clients': [producer(rate='10/s')], 'phases': [{'chaos': '10s'}],
                                'faults': faults}, seed)

    def test_a_drawn_length_of_chaos(self):
        drawn = {'uniform': ['15s', '25s']}
        for length in {'phases': [{'chaos': {'for': drawn}}]}, {'duration': drawn}:
            with self.subTest(length):
                self.check({'clients': [producer(rate='10/s')], **length,
                            'faults': [{'every': '2s', **CRASH}]}, 1)

    def test_a_fault_that_the_drawn_network_does_not_allow(self):
        for seed in range(1, 5):
            self.check({'network': {'mode': {'pick': ['tcp', 'datagram']}},
                        'phases': [{'chaos': '3s'}], 'clients': [producer(rate='10/s')],
                        'faults': [{'label': 'a', 'at': '1s', 'duplicate': {}}]}, seed)

    def test_a_required_fault_that_becomes_optional_has_a_note(self):
        late = {'phases': [{'chaos': '10s'}],
                'faults': [{'at': {'uniform': ['9s', '1000s']}, **CRASH}]}
        for strict in False, True:
            done = call(['scenario', 'export'], {**late, 'strict': strict})
            self.assertEqual('written as optional' in done.stderr, strict)

    def test_chaos_scenarios(self):
        for name in 'late-requests', 'eligibility', 'damaged-logs':
            with self.subTest(name):
                self.check(json.loads((SCENARIOS / 'chaos' / f'{name}.json').read_text()), 3)

    def test_other_faults_cannot_share_a_label(self):
        once = {'label': 'a', 'at': '1s', **CRASH}
        for faults in [once, once], [{**once, 'optional': True}, once], [TICK, TICK]:
            done = call(['scenario', 'validate'], {'faults': faults})
            self.assertIn('the label "a" is already in use', done.stderr)


if __name__ == '__main__':
    unittest.main()
