#!/usr/bin/env python3
"""Faults fire when and where the manual says, or the report tells why they did not.
Finds the program in $LOGARIUM."""

import json
import re
import unittest

from verdict_test import call, member, producer, run

SLOW = producer(name='p', rate='20/s')


def notes(result):
    return {one['fault']: one['why'] for one in result['faults_without_effect']}


def timeline(**scenario):
    return call(['run'], scenario).stdout


class Repetitions(unittest.TestCase):
    RARE = {'strict': True, 'clients': [SLOW], 'phases': [{'chaos': '20s'}],
            'faults': [{'label': 'k', 'every': {'uniform': ['10s', '30s']}, 'for': '1s',
                        'crash': 'broker(1)'}]}

    def test_a_seed_without_any_repetition_is_inconclusive(self):
        verdicts = set()
        for seed in map(str, range(1, 9)):
            result = run('--seed', seed, **self.RARE)
            verdicts.add(result['verdict'])
            self.assertEqual(result['verdict'] == 'pass', result['counts']['crash'] > 0)
            exported = json.loads(call(['scenario', 'export'], self.RARE, '--seed', seed).stdout)
            again = run(**exported)
            self.assertEqual((again['digest'], again['verdict']),
                             (result['digest'], result['verdict']))
        self.assertEqual(verdicts, {'pass', 'inconclusive'})

    def test_the_limit_of_repetitions_is_reported(self):
        for times, cut_short in (20_000, False), (20_001, True):
            fault = {'label': 'k', 'every': '1ms', 'times': times,
                     'clock step': {'target': 'client(p-1)', 'by': '1ms'}}
            scenario = {'strict': True, 'clients': [SLOW], 'phases': [{'chaos': '25s'}],
                        'faults': [fault]}
            done = call(['run'], scenario)
            self.assertEqual(done.returncode != 0, cut_short, done.stdout)
            self.assertEqual('limit of repetitions' in done.stdout, cut_short)
            checked = call(['scenario', 'validate'], scenario)
            self.assertEqual('at most 20000 times' in checked.stdout + checked.stderr, cut_short)

    def test_an_idle_repetition_does_not_hide_the_fault_after_it(self):
        result = run(strict=True, clients=[SLOW], phases=[{'chaos': '40s'}], faults=[
            {'label': 'k', 'every': '10s', 'for': '15s', 'crash': 'broker(3)'},
            {'label': 'then', 'after': 'k', 'for': '2s', 'pause': 'follower(t-0)[2]'}])
        self.assertEqual(result['verdict'], 'inconclusive')
        self.assertEqual(list(notes(result)), ['k in some repetitions', 'then'])


class Members(unittest.TestCase):
    def test_a_member_is_back_when_its_leave_ends(self):
        leave = {'label': 'l', 'at': '10s', 'leave': 'client(w-1)'}
        until = {'until': {'group': 'g', 'state': 'empty'}}
        for faults in [leave, {'at': '15s', 'end': 'l'}], [leave | until]:
            result = run(strict=True, clients=[SLOW, member(name='w')],
                         faults=[*faults, {'at': '25s', 'crash': 'members(g)'}])
            self.assertEqual((result['verdict'], result['counts']['undelivered']), ('pass', 0))

    def test_a_member_that_left_for_a_while_is_no_member_meanwhile(self):
        text = timeline(clients=[SLOW, member(name='w', count=3)], faults=[
            {'at': '10s', 'for': '15s', 'leave': 'members(g)[0]'},
            {'at': '15s', 'for': '15s', 'leave': 'members(g)[0]'},
            {'at': '32s', 'for': '1s', 'pause': 'members(g)[0]'}])
        self.assertIn('15.0 s  leave members(g)[0]: w-2', text)
        self.assertIn('32.0 s  pause members(g)[0]: w-1', text)

    def test_a_heal_of_the_members_ends_their_leave(self):
        result = run(strict=True, clients=[SLOW, member(count=2)], faults=[
            {'at': '5s', 'for': '20s', 'leave': 'members(g)'}, {'at': '7s', 'heal': 'members(g)'}])
        self.assertEqual(result['verdict'], 'pass')
        self.assertLess(result['counts']['seconds without reads'], 10)


class Ends(unittest.TestCase):
    def test_an_instant_fault_cannot_be_ended(self):
        step = {'label': 's', 'at': '1s', 'clock step': {'target': 'broker(1)', 'by': '1s'}}
        for first, second in (step, {'end': 's'}), ({'at': '1s', 'restart': 'broker(1)'},
                                                    {'heal': 'broker(1)'}):
            result = run(strict=True, clients=[SLOW],
                         faults=[first, {'label': 'e', 'at': '20s', **second}])
            self.assertEqual(result['verdict'], 'inconclusive')
            self.assertEqual(notes(result), {'e': 'it found no active fault to end'})

    def test_an_until_that_never_comes_is_noted(self):
        for until, noted in ('broker unfenced', True), ('broker fenced', False):
            text = timeline(strict=True, clients=[SLOW],
                            faults=[{'at': '1s', 'crash': 'broker(1)', 'until': {until: 'any'}}])
            self.assertIn('case: pass', text)
            self.assertEqual('its `until` never came' in text, noted, text)

    def test_a_fault_that_has_ended_otherwise_needs_no_until(self):
        never = {'until': {'isr': 't-0', 'size': 1}}
        error = {'api': 'Produce', 'error': 'NOT_LEADER_OR_FOLLOWER', 'count': 2}
        for faults in ([{'at': '5s', 'error code': error, **never}],
                       [{'at': '5s', 'crash': 'broker(1)', **never},
                        {'at': '10s', 'restart': 'broker(1)'}]):
            self.assertNotIn('never came', timeline(clients=[SLOW], faults=faults))

    def test_a_heal_of_the_quorum_keeps_only_a_partition_between_servers(self):
        for fault, isolates in (({'latency': {'from': 'client(p-1)', 'by': '1ms'}}, False),
                                ({'cut': {'from': 'client(p-1)', 'to': 'controllers'}}, False),
                                ({'cut': {'from': 'broker(1)', 'to': 'broker(2)'}}, True)):
            result = run(clients=[SLOW, member(start='9s')], faults=[{'at': '9900ms', **fault}],
                         phases=[{'chaos': '10s'}, {'heal': 'quorum'}, {'quiesce': '40s'}])
            self.assertEqual(result['counts']['isr changes'] > 0, isolates, fault)
            self.assertEqual(json.dumps(result).count('is isolated from now on'), 2 * isolates)

    def test_a_heal_of_the_quorum_names_the_server_that_stays_down(self):
        text = timeline(clients=[SLOW], faults=[{'at': '5s', 'crash': 'brokers'}],
                        phases=[{'chaos': '10s'}, {'heal': 'quorum'}, {'quiesce': '40s'}])
        (down,) = re.findall(r'10.0 s  (broker-\d) is down from now on', text)
        self.assertEqual((text.count('is unfenced'), text.count(f'{down} is unfenced')), (2, 0))


class Values(unittest.TestCase):
    def test_a_disk_that_is_slower_by_nothing_is_as_fast_as_before(self):
        def slowed(**keys):
            return run(clients=[SLOW], disk={'write latency': '5ms'}, phases=[{'chaos': '5s'}],
                       faults=[{'label': 'd', 'at': '0s',
                                'disk slow': {'target': 'brokers', **keys}}])
        self.assertEqual(notes(slowed(by='0s')), {'d': 'it adds no delay'})
        self.assertLess(slowed(by='0s')['counts']['median write latency'], 30)
        self.assertGreater(slowed()['counts']['median write latency'], 100)

    def test_random_targets_of_one_list_are_different_nodes(self):
        for targets in ['random(broker)', 'random(broker)'], ['random(broker)', 'broker(2)']:
            for seed in range(1, 9):
                result = run('--seed', str(seed), clients=[SLOW], phases=[{'chaos': '3s'}],
                             faults=[{'at': '1s', 'crash': targets}])
                self.assertEqual(result['counts']['crash'], 2)

    def test_a_partition_that_swallows_only_a_reset_has_an_effect(self):
        cut = {'label': 'c', 'at': '2s', 'for': '5s',
               'cut': {'from': 'client(consumer-1)', 'to': 'servers'}}
        crash = {'at': '2s', 'for': '1s', 'crash': 'broker(1)'}
        for faults, idle in ([cut, crash], []), ([cut], ['c']):
            result = run(topics=[{'name': 't', 'assignment': [[1, 2]]}], faults=faults,
                         clients=[producer(records=1),
                                  {'consumer': {'assign': 't',
                                                'config': {'fetch.max.wait.ms': 20000}}}])
            self.assertEqual(list(notes(result)), idle)


if __name__ == '__main__':
    unittest.main()
