#!/usr/bin/env python3
"""The count `keys reordered`. Finds the program in $LOGARIUM."""

import json
import subprocess
import tempfile
import unittest

from verdict_test import PROGRAM, Case, copier, member, producer, run

COUNT = 'keys reordered'
FRESH = {'metadata.max.age.ms': 100}
GROW = {'at': '10s', 'add partitions': {'topic': 't', 'partitions': 2}}


def held_back(faults, partitions=1, keys=None, config=None, more=(), **scenario):
    """The member of g cannot read t-0 from 5 s to 25 s. With two partitions key-0 belongs to t-1,
    and with seven to t-0."""
    refusal = {'api': 'Fetch', 'from': 'client(w-1)', 'partition': 't-0',
               'error': 'NOT_LEADER_OR_FOLLOWER'}
    load = {'keys': {'uniform': keys}} if keys else {}
    return run(topics=[{'name': 't', 'partitions': partitions}], phases=[{'chaos': '30s'}],
               clients=[producer(rate='20/s', config={**FRESH, **(config or {})}, **load),
                        member(name='w', config=FRESH), *more],
               faults=[{'at': '5s', 'for': '20s', 'error code': refusal}, *faults], **scenario)


def run_sites(scenario):
    with tempfile.NamedTemporaryFile('w', suffix='.json') as file:
        json.dump(scenario, file)
        file.flush()
        done = subprocess.run([PROGRAM, 'run', file.name, '--json'], capture_output=True,
                              timeout=300, check=False)
    return json.loads(done.stdout)


class KeyOrder(Case):
    def test_a_key_that_moves_overtakes_its_backlog(self):
        result = held_back([GROW], keys=[0, 0], expect={'at most': {COUNT: 0, 'reordered': 0}})
        self.assertAlmostEqual(result['counts'][COUNT], 5 * 20, delta=12)
        self.assertEqual(result['counts']['reordered'], 0)
        self.assertFalse(result['as_expected'])
        self.assertIn(f'group g got {result["counts"][COUNT]} of the records of t after a later',
                      '\n'.join(result['remarks']))

    def test_order_holds(self):
        seven = {**GROW, 'add partitions': {'topic': 't', 'partitions': 7}}
        for name, result in {'the key stays': held_back([seven], keys=[0, 0]),
                             'no keys': held_back([GROW]),
                             'no growth': held_back([], partitions=2, keys=[0, 9])}.items():
            self.assertEqual(result['counts'][COUNT], 0, name)
            self.assertGreater(result['counts']['seconds without reads'], 15, name)

    def test_each_reader_has_its_own_count(self):
        other = {'consumer': {'group': 'h', 'topics': 't', 'config': FRESH}}
        limits = {f'{COUNT} of group h': 0, f'{COUNT} in t of group g': 120}
        result = held_back([GROW], keys=[0, 0], more=[other], expect={'at most': limits})
        self.assertTrue(result['as_expected'], result['reasons'])
        self.assertGreater(result['counts'][f'{COUNT} in t of group g'], 80)

    def test_a_partitioner_that_ignores_keys(self):
        spread = {'partitioner.ignore.keys': True, 'logarium.partitioner': 'round-robin'}
        result = held_back([], partitions=2, keys=[0, 0], config=spread)
        # The records of the 3 s before the group's first assignment come in one poll, too.
        self.assertAlmostEqual(result['counts'][COUNT], (20 + 3) * 20 / 2, delta=15)

    def test_a_record_that_is_delivered_again_does_not_count(self):
        rarely = {**FRESH, 'auto.commit.interval.ms': 60_000}
        result = run(clients=[producer(rate='20/s', keys={'uniform': [0, 0]}, config=FRESH),
                              member(name='w', config=rarely)],
                     phases=[{'chaos': '80s'}],
                     faults=[GROW, {'at': '20s', 'for': '1s', 'crash': 'client(w-1)'}])
        self.assertGreater(result['counts']['delivered twice'], 100)
        self.assertEqual(result['counts'][COUNT], 0)

    def test_the_copiers_of_a_group_are_one_source(self):
        refusal = {'api': 'Fetch', 'from': 'client(w-1)', 'partition': 'out-0',
                   'error': 'NOT_LEADER_OR_FOLLOWER'}
        result = run(topics=[{'name': 'in'}, {'name': 'out'}], phases=[{'chaos': '40s'}],
                     clients=[producer('in', rate='20/s', keys={'uniform': [0, 0]}),
                              copier(name='old'), copier(name='new', start='16s'),
                              member(name='w', topics='out', config=FRESH)],
                     faults=[{'at': '5s', 'for': '30s', 'error code': refusal},
                             {'at': '10s', 'add partitions': {'topic': 'out', 'partitions': 2}},
                             {'at': '15s', 'stop': 'client(old-1)'}])
        self.assertAlmostEqual(result['counts'][COUNT], 10 * 20, delta=15)

    def test_a_mirror_keeps_the_partitions_of_a_key(self):
        spread = {'partitioner.ignore.keys': True, 'logarium.partitioner': 'round-robin'}
        east = {'name': 'east', 'topics': [{'name': 't', 'partitions': 2}],
                'clients': [producer(rate='20/s', keys={'uniform': [0, 0]}, config=spread)]}
        west = {'name': 'west', 'topics': [{'name': 'east.t', 'partitions': 2}],
                'clients': [member(topics='east.t', start='20s')],
                'expect': {'at most': {COUNT: 100}}}
        result = run_sites({'name': 'two', 'sites': [east, west], 'phases': [{'chaos': '30s'}],
                            'mirrors': [{'from': 'east', 'to': 'west'}]})
        counts = [site['counts'][COUNT] for site in result['sites'].values()]
        self.assertEqual((result['as_expected'], counts[0]), (False, 0))
        self.assertAlmostEqual(counts[1], (20 + 3) * 20 / 2, delta=15)

    def test_transfers_write_a_key_to_all_partitions_on_purpose(self):
        result = run(topics=[{'name': 't', 'partitions': 3}], phases=[{'chaos': '30s'}],
                     clients=[{'transfers': {'topic': 't', 'rate': '20/s'}}, member(start='20s')],
                     faults=[{'at': '5s', 'for': '1s', 'crash': 'client(transfers-1)'},
                             {'at': '10s', 'add partitions': {'topic': 't', 'partitions': 4}}])
        self.assertEqual(result['counts'][COUNT], 0)

    def test_a_limit_needs_keys(self):
        for keys, verdict in (None, 'inconclusive'), ([0, 9], 'pass'):
            result = held_back([], keys=keys, expect={'at most': {COUNT: 0}})
            self.assertEqual(result['verdict'], verdict)

    def test_a_sample_cannot_show_that_a_limit_holds(self):
        result = held_back([GROW], keys=[0, 999], sample=2, expect={'at most': {COUNT: 1000}})
        self.assertEqual(result['verdict'], 'inconclusive')


if __name__ == '__main__':
    unittest.main()
