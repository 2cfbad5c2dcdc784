#!/usr/bin/env python3
"""What a run says of the time without writes agrees with a count from its exported events."""

import json
import os
import pathlib
import sqlite3
import subprocess
import sys
import tempfile
import unittest

PROGRAM = os.environ.get('LOGARIUM', 'build/dev/bin/logarium')
PATIENCE_S = 300
STALL_S = 1.0
# A wait begins with the first record after an acknowledgement, which the events do not tell.
WAITS_S = 0.15
# Every partition gets a record each 40 ms.
PRODUCER = {'acks': 'all', 'logarium.partitioner': 'round-robin'}

OUTAGE = {
    'name': 'outage',
    'duration': '70s',
    'cluster': {'brokers': 3},
    'topics': [
        {'name': 'payments', 'partitions': 4, 'config': {'min.insync.replicas': 2}},
        {'name': 'mails', 'partitions': 2, 'config': {'min.insync.replicas': 1}},
    ],
    'clients': [
        {'producer': {'topic': 'payments', 'rate': '100/s', 'config': PRODUCER}},
        {'producer': {'topic': 'mails', 'rate': '50/s', 'config': PRODUCER}},
        {'consumer': {'assign': ['payments', 'mails']}},
    ],
    'faults': [
        {'at': '10s', 'crash': 'broker(1)', 'for': '25s'},
        {'at': '12s', 'crash': 'broker(2)', 'for': '20s'},
    ],
}


def run(*arguments):
    done = subprocess.run(
        [PROGRAM, *map(str, arguments)],
        capture_output=True,
        text=True,
        timeout=PATIENCE_S,
        check=False,
    )
    if done.returncode not in (0, 2):
        raise AssertionError(f'{arguments} ends with {done.returncode}: {done.stderr}')
    return done.stdout


def counted(database):
    """Seconds between two acknowledgements of a partition, where they are far apart."""
    with sqlite3.connect(database) as db:
        rows = db.execute(
            'SELECT topic.name, partition, time_ns / 1e9 FROM note '
            'JOIN event ON event.number = note.event JOIN topic ON topic.id = note.topic '
            "WHERE note.name = 'batch acked' ORDER BY event.number, position"
        ).fetchall()
    acked, total = {}, {}
    for topic, partition, time in rows:
        key = (topic, partition)
        gap = time - acked.get(key, time)
        if gap > STALL_S:
            total[key] = total.get(key, 0) + gap
        acked[key] = time
    return total


class Availability(unittest.TestCase):
    def test_the_sums_are_those_of_the_events(self):
        with tempfile.TemporaryDirectory() as folder:
            scenario = pathlib.Path(folder) / 'outage.json'
            scenario.write_text(json.dumps(OUTAGE))
            recorded, database = scenario.with_suffix('.run'), scenario.with_suffix('.db')
            told = json.loads(run('run', scenario, '--json', '--record', recorded))
            run('trace', 'export', recorded, '--out', database)
            wanted = counted(database)
        found = {
            (one['topic'], one['partition']): one
            for one in told['availability']['without_writes']
        }
        self.assertEqual(sorted(found), sorted(wanted))
        self.assertGreater(len(wanted), 3)
        for key, total in wanted.items():
            with self.subTest(partition=key):
                self.assertAlmostEqual(found[key]['total_s'], total, delta=WAITS_S)
        # Two of three replicas are gone: payments wait for one to come back, mails for a leader.
        worst = max(wanted.values())
        self.assertEqual(found[max(wanted, key=wanted.get)]['why'], 'under min ISR')
        self.assertLessEqual(abs(told['counts']['seconds without writes'] - worst), 1)

    def test_records_that_still_wait_at_the_end_are_told(self):
        held = {
            'name': 'held',
            'phases': [{'chaos': '20s'}, {'heal': 'all'}, {'quiesce': '10s'}],
            'topics': [{'name': 'orders'}],
            'clients': [{'producer': {'topic': 'orders', 'rate': '50/s', 'value size': '10KiB'}}],
            'faults': [
                {
                    'at': '3s',
                    'set quota': {'client.id': 'producer-1', 'producer_byte_rate': '100B/s'},
                }
            ],
        }
        with tempfile.TemporaryDirectory() as folder:
            scenario = pathlib.Path(folder) / 'held.json'
            scenario.write_text(json.dumps(held))
            self.assertRegex(
                run('run', scenario),
                r'orders-0: unavailable for 2[67]\.\d s from 3\.[01] s to the end.*\n'
                r'.*throttled by a quota',
            )


if __name__ == '__main__':
    sys.exit(unittest.main())
