#!/usr/bin/env python3
"""A producer's `partition weights`. Finds the program in $LOGARIUM."""

import json
import unittest

from verdict_test import call, producer, run

TOPIC = {'name': 't', 'assignment': [[1], [2], [3]]}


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

    def test_weights_that_cannot_apply_are_refused(self):
        for client, message in ((weighted([1, 2]), 'must list t with "partitions": 2'),
                                (weighted([0, 0, 0]), 'above 0'),
                                (weighted([1, -1, 1]), 'partition weights'),
                                (weighted([1, 1, 1], keys={'zipf': 9}), 'remove them or "keys"')):
            done = call(['run'], {'topics': [TOPIC], 'clients': [client]})
            self.assertEqual(done.returncode, 3, json.dumps(client))
            self.assertIn(message, done.stderr)


if __name__ == '__main__':
    unittest.main()
