#!/usr/bin/env python3
"""Committed offsets after deletions and a move of their coordinator."""

import unittest

from verdict_test import copier, member, producer, run


class Offsets(unittest.TestCase):
    def test_nobody_waits_for_pending_offsets_of_a_deleted_topic(self):
        result = run(
            duration='100s', topics=[{'name': 'in'}, {'name': 'out'}],
            clients=[producer('in', records=1), copier(),
                     producer('in', start='12s', records=5), copier(start='12s')],
            faults=[{'when': {'request': 'TxnOffsetCommit'}, 'crash': 'client(copier-1)'},
                    {'at': '7s', 'expire': 'client(copier-1)'}, {'at': '8s', 'delete topic': 'in'},
                    {'at': '10s', 'create topic': {'name': 'in'}}])
        self.assertEqual(result['verdict'], 'pass')
        # The transaction times out after 60 s.
        self.assertLess(result['counts']['seconds without reads'], 10)

    def test_they_expire_after_a_move_during_a_change_of_protocol(self):
        config = {'offsets.retention.minutes': 1, 'offsets.retention.check.interval.ms': 5000}
        result = run(
            duration='180s', cluster={'config': config},
            clients=[producer(records=10), member(config={'group.protocol': 'consumer'}),
                     member(start='10s')],
            faults=[{'at': '8s', 'leave': 'client(consumer-1)'},
                    {'at': '11s', 'crash': 'client(consumer-2)'},
                    {'at': '12s', 'move coordinator': 'g'}])
        self.assertEqual(result['violations'], [])
        self.assertIn('offsets of g for t-0 expire', str(result['timeline']))


if __name__ == '__main__':
    unittest.main()
