#!/usr/bin/env python3
"""The reasons that sweeps and comparisons give agree with single runs. Runs $LOGARIUM."""

import json
import unittest

from long_faults_verdict_test import fault
from verdict_test import Case, call, producer, run

SHORT = {'phases': [{'chaos': '8s'}, {'heal': 'all'}], 'clients': [producer(rate='10/s')]}


def sweep(seeds, *options, **scenario):
    done = call(['sweep'], {**SHORT, **scenario}, '--seeds', seeds, '--json', *options)
    return json.loads(done.stdout)


class Limits(Case):
    def test_shrink_is_offered_only_for_a_seed_that_it_takes(self):
        for seed, offered in (2**62 - 1, True), (2**62, False):
            done = call(['sweep'], {**SHORT, 'expect': {'at most': {'acked': 1}}}, '--seeds',
                        f'{seed}..{seed}')
            self.assertIn('reproduce it:', done.stdout)
            self.assertEqual('minimise it:' in done.stdout, offered)

    def test_seeds_are_grouped_by_the_limits_that_they_exceed(self):
        names = 't1', 't2'
        error = {'api': 'Produce', 'error': 'NOT_ENOUGH_REPLICAS'}
        scenario = {
            **SHORT, 'topics': [{'name': name} for name in names],
            'clients': [producer(name, rate='10/s') for name in names],
            'faults': [{**fault(1, 'error code', {**error, 'topic': name}, 3), 'chance': '50%'}
                       for name in names],
            'expect': {'at most': {f'seconds without writes in {name}': 1 for name in names}}}
        hit = {}
        for seed in range(1, 13):
            waits = run('--seed', str(seed), **scenario)['availability']['without_writes']
            hit.setdefault(frozenset(one['topic'] for one in waits), []).append(seed)
        self.assertEqual(len(hit), 4)
        del hit[frozenset()]
        groups = sweep('1..12', **scenario)['groups']
        self.assertEqual({frozenset(name for name in names if name in one['reason']): one['seeds']
                          for one in groups}, hit)

    def test_the_unit_of_a_time_makes_no_other_group(self):
        count = 'longest write latency'
        pause = {'at': '1s', 'for': {'pick': ['600ms', '2s']}, 'pause': 'leader(t-0)'}
        scenario = {'faults': [pause], 'expect': {'at most': {count: '50ms'}}}
        latencies = [run('--seed', str(seed), **SHORT, **scenario)['counts'][count]
                     for seed in range(1, 7)]
        self.assertTrue(min(latencies) < 1000 < max(latencies), latencies)
        self.assertEqual(len(sweep('1..6', **scenario)['groups']), 1)

    def test_a_comparison_says_when_it_draws_a_config_again(self):
        scenario = SHORT | {'cluster': {'config': {
            'broker.heartbeat.interval.ms': {'pick': [400, 2500]}}}}
        for values, noted in ('2s,3s', True), ('3s,4s', False):
            done = call(['compare'], scenario, '--seeds', '1..6', '--vary',
                        f'broker.session.timeout.ms={values}')
            self.assertEqual(done.stderr.count('configs were drawn again'), int(noted), done.stderr)

    def test_a_comparison_marks_a_pass_that_exceeds_a_limit(self):
        scenario = {**SHORT, 'expect': {'at most': {'longest write latency': '100ms'}}}
        text = call(['compare'], scenario, '--seeds', '1..2', '--vary', 'linger.ms=1,500').stdout
        self.assertRegex(text, r'\* verdict +2 pass +2 pass; 2 not as expected\n')

    def test_an_unexpected_pass_has_a_reason(self):
        self.assertEqual(run(**SHORT, expect={'verdict': 'fail: R3'})['reasons'],
                         ['expected fail: R3, saw pass'])

    def test_an_empty_option_gets_a_warning(self):
        for option in '--shard', '--time', '--results', '--junit':
            self.assertIn(f'the value of {option} is empty',
                          call(['sweep'], SHORT, '--seeds', '1', option, '').stderr)


class Coverage(Case):
    def test_why_a_fault_had_no_effect(self):
        late = {'when': {'appended': 't-0', 'nth': 5}, 'delay': '20s', 'crash': 'broker(2)'}
        faults = [late, fault(1, 'crash', 'broker(3)', 5), fault(2, 'pause', 'broker(3)', 1)]
        idle = sweep('1', '--coverage', faults=faults)['coverage']['faults_without_effect']
        self.assertEqual([(one['index'], one['reason']) for one in idle],
                         [(0, 'chaos ended before its `delay` was over'),
                          (2, 'its target was down, or already in that state')])

    def test_a_fault_whose_interval_is_too_long_was_drawn(self):
        coverage = sweep('1', '--coverage', faults=[{'every': '1h', 'pause': 'broker(1)'}])
        (idle,) = coverage['coverage']['faults_without_effect']
        self.assertEqual(idle['reason'], 'its trigger never came')

    def test_paused_leaders_are_not_steady(self):
        for target, state in ('brokers', 'partition without leader'), (
                'controllers', 'quorum election'):
            faults = [fault(1, 'pause', target, 6), fault(4, 'reset', {'from': 'brokers'})]
            states = sweep('1', '--coverage', faults=faults)['coverage']['faults_by_state']
            self.assertEqual((states['pause']['steady'], states['reset'][state]), (1, 1))

    def test_zookeeper_mode_without_a_control_plane_is_not_steady(self):
        for target in 'controller', 'zookeepers':
            faults = [fault(1, 'crash', target, 6), fault(4, 'reset', {'from': 'brokers'})]
            coverage = sweep('1', '--coverage', cluster={'metadata': 'zookeeper'},
                             faults=faults)['coverage']
            states = coverage['faults_by_state']
            self.assertEqual(states['crash']['steady'], 1)
            self.assertEqual(states['reset']['quorum election'], 1)


class Files(Case):
    def test_bit_rot_takes_a_pattern(self):
        for path, idle in (('logs/t-0/*.log', False), ('*/t-*/*.log', False),
                           ('logs/t-0/*.lo', True), ('logs/u*/*.log', True)):
            result = run(**SHORT, faults=[fault(4, 'bit rot', {'target': 'brokers', 'path': path})])
            self.assertEqual(bool(result['faults_without_effect']), idle)

    def test_racks_override_broker_rack_for_controllers_too(self):
        scenario = {**SHORT, 'cluster': {'racks': ['a', 'b', 'c']},
                    'faults': [fault(1, 'power loss', 'rack(a)', 2)]}
        done = call(['run'], scenario, '--set', 'broker.rack=a')
        self.assertIn('power loss rack(a): broker-1\n', done.stdout)

    def test_an_assignment_gives_the_number_of_partitions(self):
        topic = {'name': 't', 'assignment': [[1, 2], [2, 3]]}
        self.assertEqual(run(**SHORT, topics=[topic])['digest'],
                         run(**SHORT, topics=[{**topic, 'partitions': 2}])['digest'])
        self.assertEqual(call(['run'], {'topics': [{**topic, 'partitions': 1}]}).returncode, 3)


if __name__ == '__main__':
    unittest.main()
