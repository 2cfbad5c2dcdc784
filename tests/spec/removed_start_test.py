#!/usr/bin/env python3
"""A transaction stays open while DeleteRecords removes its records. Finds the program in
$LOGARIUM."""

import unittest

from verdict_test import COMMITTED, producer, run


def case(*faults):
    """The transaction is open from before 2 s until its producer returns at 40 s. At 12 s the
    batches in memory cover the remaining segments, but not the transaction."""
    return run(
        cluster={'config': {'log.retention.check.interval.ms': 500,
                            'log.initial.task.delay.ms': 0, 'logarium.log.tail.bytes': 13_000}},
        topics=[{'name': 't', 'assignment': [[1, 2]], 'config': {'segment.bytes': 2000}}],
        clients=[{'transfers': {'name': 'bank', 'topic': 't', 'rate': '2/s', 'pause': '5s'}},
                 producer(rate='10/s', config={'batch.size': 500}),
                 {'consumer': {'assign': 't', 'config': COMMITTED, 'start': '25s'}}],
        faults=[{'at': '2s', 'crash': 'client(bank-1)'}, {'at': '5s', 'delete records': 't-0'},
                *faults])


def move(at, to):
    return {'at': at, 'move leader': {'partition': 't-0', 'to': f'broker({to})'}}


class OpenTransaction(unittest.TestCase):
    def test_a_truncation_keeps_it(self):
        refused = {'api': 'Fetch', 'error': 'KAFKA_STORAGE_ERROR', 'partition': 't-0'}
        result = case({'at': '10s', 'for': '2s', 'error code': refused}, move('11s', 2),
                      move('20s', 1))
        self.assertGreater(result['counts']['truncations'], 0)
        self.assertEqual(result['violations'], [])
        self.assertGreater(result['counts']['seconds without reads'], 13)

    def test_a_replica_that_starts_behind_it_cannot_know_it(self):
        result = case({'at': '8s', 'for': '1s', 'wipe': 'broker(2)'}, move('23s', 2))
        self.assertEqual(result['violations'], [])
        self.assertIn('removed-records', result['properties']['R13']['excuses'])


if __name__ == '__main__':
    unittest.main()
