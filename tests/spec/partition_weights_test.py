#!/usr/bin/env python3
"""A producer's `partition weights`. Finds the program in $LOGARIUM."""

import json
import unittest

from verdict_test import call, producer, run

TOPIC = {'name': 't', 'assignment': [[1], [2], [3]]}
IGNORES = {'partitioner.ignore.keys': True}


def weighted(weights, **more):
    return producer(**{'rate': '200/s', 'partition weights': weights, **more})


class Weights(unittest.TestCase):
    def test_each_partition_gets_its_share_also_in_a_sample_and_in_transactions(self):
        readers = [{'consumer': {'name': f'r{i}', 'assign': f't-{i}'}} for i in range(3)]
        for options, more in (((), {}), (('--sample', '2'), {}),
                              ((), {'transaction duration': '100ms'})):
            result = run(*options, topics=[TOPIC], duration='30s',
                         clients=[weighted([1, 0, 4], **more), *readers])
            self.assertEqual(result['verdict'], 'pass')
            got = {one['reader']: one['delivered'] for one in result['records']['consumers']}
            self.assertEqual(got.get('r1-1', 0), 0)
            self.assertAlmostEqual(got['r0-1'], result['counts']['acked'] / 5, delta=100)
            self.assertAlmostEqual(got['r2-1'], result['counts']['acked'] * 4 / 5, delta=100)

    def test_the_drill_hits_the_leader_of_the_hot_partition(self):
        for broker in 1, 2, 3:
            weights = [20 if i == broker else 1 for i in (1, 2, 3)]
            done = call(['drill'], {'topics': [TOPIC], 'clients': [weighted(weights)]},
                        '--only', 'disk', '--no-advice', '--for', '5s')
            self.assertIn(f'slow disk on broker {broker}', done.stdout)

    def test_a_sample_names_the_spacing_of_the_coldest_partition(self):
        done = call(['run'], {'topics': [TOPIC], 'duration': '5s',
                              'clients': [weighted([99, 0, 1])]}, '--sample', '10')
        self.assertIn('a simulated record every 5.0 s', ' '.join(done.stdout.split()))

    def test_weights_for_another_number_of_partitions_get_a_note(self):
        case = {'topics': [{'name': 't', 'partitions': 3}], 'clients': [weighted([8, 1, 1])]}
        for options in (), ('--set', 'partitions=6'):
            done = call(['run'], case, *options)
            self.assertEqual(done.returncode, 0)
            self.assertEqual('are for 3 partitions' in done.stdout, bool(options))

    def test_the_drill_knows_that_ignored_keys_reach_every_partition(self):
        """The one key belongs to a partition with three replicas."""
        topic = {'name': 't', 'assignment': [[1, 2, 3], [2, 3, 1], [3]]}
        for config in {}, IGNORES:
            one_key = producer(keys={'uniform': [0, 0]}, config=config)
            done = call(['drill'], {'topics': [topic], 'clients': [one_key]},
                        '--only', 'broker', '--no-advice', '--for', '5s')
            self.assertEqual('broker 3 lost' in done.stdout, bool(config), done.stdout)

    def test_weights_that_cannot_apply_are_refused(self):
        for client, message in ((weighted([1, 2, 3], config=IGNORES), 'partitioner.ignore.keys'),
                                (weighted([0, 0, 0]), 'above 0'),
                                (weighted([1, -1, 1]), 'partition weights'),
                                (weighted([1, 1, 1], keys={'zipf': 9}), 'remove them or "keys"')):
            done = call(['run'], {'topics': [TOPIC], 'clients': [client]})
            self.assertEqual(done.returncode, 3, json.dumps(client))
            self.assertIn(message, done.stderr)


if __name__ == '__main__':
    unittest.main()
