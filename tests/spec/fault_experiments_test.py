#!/usr/bin/env python3
"""`run --explain-faults` shows which fault causes what. Finds the program in $LOGARIUM."""

import json
import subprocess
import unittest

from long_faults_verdict_test import fault
from verdict_test import PROGRAM, SCENARIOS, Case, call, producer, run

CLUSTER = {'cluster': {'brokers': 4}, 'duration': '110s', 'phases': [{'chaos': '80s'}],
           'topics': [{'name': 't', 'assignment': [[1, 2, 3]]}], 'clients': [producer(rate='20/s')]}
QUORUM = fault(2, 'crash', 'majority', 60)


def experiments(*faults, **more):
    result = run('--explain-faults', **{**CLUSTER, **more}, faults=faults)
    return {one['index']: one for one in result['fault_experiments']}


def write_wait(*faults):
    return run(**CLUSTER, faults=faults)['availability']['without_writes'][0]['total_s']


class Counts(Case):
    def test_a_missed_deletion_is_traced_to_its_fault(self):
        scenario = json.loads((SCENARIOS / 'loss/missed-deletion.json').read_text())
        del scenario['$schema']
        text = call(['run'], scenario, '--explain-faults').stdout
        self.assertRegex(text, r' 0 deletions missed by a consumer instead of [1-9]')


class Waits(Case):
    def test_a_wait_stays_the_same_when_its_topic_is_not_re_created(self):
        faults = [fault(5, 'pause', 'broker(1)', 4), {'at': '30s', 'delete topic': 't'},
                  {'at': '31s', 'create topic': {'name': 't'}}]
        writer = producer(rate='20/s', records=400)
        found = experiments(*faults, clients=[writer])
        self.assertEqual([len(found[index]['waits']) for index in range(3)], [1, 0, 0])

    def test_each_figure_is_that_of_the_scenario_without_the_fault(self):
        leader, bystander = fault(10, 'crash', 'broker(1)', 65), fault(30, 'crash', 'broker(4)', 5)
        found = experiments(QUORUM, leader, bystander)
        self.assertEqual(list(found), [0, 1, 2, None])
        both = write_wait(QUORUM, leader, bystander)
        self.assertEqual(found[0]['waits'], [{'wait': 'writes to t-0', 'before_s': both,
                                              'after_s': write_wait(leader, bystander)}])
        for index in 1, None:
            self.assertEqual(found[index]['waits'],
                             [{'wait': 'writes to t-0', 'before_s': both, 'after_s': 0}])
        self.assertEqual(found[2]['waits'], [])

    def test_a_paused_producer_waits_only_with_its_pause(self):
        writer = producer(name='a', config={'linger.ms': 500})
        found = experiments(fault(10, 'pause', 'client(a-1)', 15), clients=[writer])
        (wait,) = [one for one in found[0]['waits'] if one['wait'] == 'writes of a-1 to t-0']
        self.assertAlmostEqual(wait['before_s'] - wait['after_s'], 15, delta=1)

    def test_a_wait_that_only_one_report_shows_is_not_taken_as_zero(self):
        writer = producer(config={'linger.ms': 2000})
        found = experiments(fault(5, 'crash', 'brokers', 25), clients=[writer],
                            phases=[{'chaos': '40s'}])
        self.assertEqual([one['wait'] for one in found[0]['waits']], ['writes to t-0'])

    def test_a_short_pause_needs_no_controller(self):
        found = experiments(QUORUM, fault(10, 'pause', 'broker(1)', 5))
        self.assertEqual([len(found[index]['waits']) for index in (0, 1)], [0, 1])

    def test_two_faults_of_which_either_is_enough(self):
        found = experiments(fault(10, 'pause', 'broker(2)', 5), fault(10, 'pause', 'broker(3)', 5))
        self.assertEqual([len(one['waits']) for one in found.values()], [0, 0, 1])

    def test_a_fault_that_is_applied_only_without_the_other(self):
        found = experiments(fault(10, 'crash', 'broker(1)', 20),
                            fault(10.5, 'crash', 'broker(1)', 20))
        self.assertEqual(found[0]['faults_new'], ['crash broker(1) at 10.5 s'])
        self.assertEqual([len(one['waits']) for one in found.values()], [0, 1])

    def test_a_fault_that_ends_another_one(self):
        found = experiments({'label': 'hang', **fault(10, 'pause', 'broker(1)', 30)},
                            fault(13, 'end', 'hang'))
        wait = found[1]['waits'][0]
        self.assertAlmostEqual(wait['before_s'], 3, delta=0.2)
        self.assertGreater(wait['after_s'], 20)


class OtherResults(Case):
    def test_a_loss_that_needs_both_faults(self):
        cut = fault(10, 'cut', {'from': 'broker(1)', 'to': ['broker(2)', 'broker(3)']}, 5)
        clients = [producer(rate='20/s', config={'acks': '1', 'enable.idempotence': False})]
        found = experiments(cut, fault(14, 'crash', 'broker(1)', 30), clients=clients)
        for one in found.values():
            self.assertAlmostEqual(one['counts']['lost']['before'], 80, delta=2)
            self.assertEqual(one['counts']['lost']['after'], 0)

    def test_a_limit_that_holds_without_the_fault(self):
        found = experiments(fault(10, 'crash', 'broker(1)', 30),
                            expect={'at most': {'leader changes': 0}})
        self.assertEqual(list(found), [0])
        self.assertEqual(found[0]['counts'], {'leader changes': {'before': 1, 'after': 0}})

    def test_a_violation(self):
        done = subprocess.run([PROGRAM, 'run', SCENARIOS / 'rules/truncate-to-high-watermark.json',
                               '--explain-faults', '--json'], capture_output=True, check=True)
        self.assertIn('R3', json.loads(done.stdout)['fault_experiments'][-1]['violations_gone'])

    def test_other_faults_that_depend_on_it(self):
        found = experiments({'label': 'first', **fault(10, 'crash', 'broker(1)', 60)},
                            {'label': 'next', 'after': 'first', 'crash': 'broker(4)', 'for': '1s'},
                            {'label': 'last', **fault(40, 'pause', 'leader(t-0)', 3)})
        self.assertEqual((found[0]['faults_gone'], found[0]['faults_changed']),
                         (['next at 10.0 s'], ['last at 40.0 s']))
        self.assertEqual((found[1]['faults_gone'], found[1]['faults_changed']), ([], []))


class Report(Case):
    def test_a_verdict_that_changes_without_any_wait(self):
        faults = [{'at': '20s', 'throttle replication': {'topic': 't', 'limit': '5KB/s'}},
                  {'at': '21s', 'reassign': {'partition': 't-0', 'replicas': [4, 2, 3]}}]
        scenario = {**CLUSTER, 'clients': [producer(rate='20/s', **{'value size': '2000B'})],
                    'phases': [{'chaos': '60s'}, {'heal': 'all'}, {'quiesce': '20s'}],
                    'faults': faults, 'expect': {'happened': ['reassignment completed']}}
        text = call(['run'], scenario, '--explain-faults').stdout
        self.assertIn('at 20.0 s:\n    pass instead of inconclusive\n', text)
        self.assertIn('at 21.0 s:\n    pass instead of inconclusive\n', text)

    def test_an_expected_fault_that_is_left_out_changes_no_verdict(self):
        found = experiments({'label': 'first', **QUORUM}, expect={'happened': ['first']})
        self.assertEqual(found[0]['verdict'], 'pass')

    def test_the_first_run_is_reported_unchanged(self):
        plain, explained = (run(*options, **CLUSTER, faults=[QUORUM])
                            for options in ([], ['--explain-faults']))
        del plain['wall_s'], explained['wall_s'], explained['fault_experiments']
        self.assertEqual(plain, explained)

    def test_text(self):
        repeated = {'every': '20s', 'pause': 'broker(1)', 'for': '3s'}
        text = call(['run'], {**CLUSTER, 'faults': [QUORUM, repeated]}, '--explain-faults').stdout
        self.assertIn('  without crash majority at 2.0 s:\n    about the same', text)
        self.assertRegex(text, r'without pause broker\(1\) \(3 times\):\n'
                               r'    writes to t-0 wait at most 1 s instead of 9\.\d s\n')
        self.assertIn('no fault was applied', call(['run'], CLUSTER, '--explain-faults').stdout)


class ChangedSettings(unittest.TestCase):
    def side_effects(self, target):
        faults = [{'at': '10s', 'crash': 'leader(t-0)', 'for': '25s'},
                  {'at': '15s', 'crash': target, 'for': '20s'}]
        result = run('--explain', topics=[{'name': 't', 'assignment': [[1, 2, 3]]}],
                     clients=[{'producer': {'topic': 't'}}], faults=faults)
        return str([one['side_effects'] for one in result['experiments']])

    def test_a_sooner_failover_gives_a_later_fault_a_target(self):
        self.assertIn('the faults differ: crash leader(t-0) at 15.0 s is applied only then',
                      self.side_effects('leader(t-0)'))
        self.assertNotIn('the faults differ', self.side_effects('broker(3)'))

    def test_a_trigger_that_moves_is_named(self):
        crash = {'when': {'appended': 't-0', 'nth': 18}, 'crash': 'broker(1)', 'for': '40s'}
        result = run('--explain', topics=CLUSTER['topics'], faults=[crash], duration='60s',
                     clients=[producer(rate='20/s', config={'linger.ms': 2000})])
        (tried,) = [one for one in result['experiments'] if one['setting'] == 'linger.ms']
        self.assertIn('fires at another time then', str(tried['side_effects']))

    def test_failed_records_that_become_unknown_are_named(self):
        writer = producer(config={'delivery.timeout.ms': 3000, 'request.timeout.ms': 2000})
        text = call(['run'], {'clients': [writer], 'faults': [
            fault(5, 'crash', 'brokers', 30), fault(28, 'crash', 'client(producer-1)', 1)]},
            '--explain').stdout
        self.assertRegex(text, r'but \d+ unknown instead of \d+')


if __name__ == '__main__':
    unittest.main()
