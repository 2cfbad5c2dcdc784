#!/usr/bin/env python3
"""What a log must still know after a sequence of restarts, truncations and deletions."""

import contextlib
import pathlib
import sqlite3
import subprocess
import tempfile
import unittest

from verdict_test import COMMITTED, PROGRAM, producer, run

QUICK = {'broker.session.timeout.ms': 2000, 'broker.heartbeat.interval.ms': 500,
         'log.initial.task.delay.ms': 200, 'log.retention.check.interval.ms': 500,
         'log.cleaner.backoff.ms': 500}
CHECKPOINTS = {'log.flush.offset.checkpoint.interval.ms': 500}
SLOW_CLEANER = {'log.cleaner.backoff.ms': 5000}
COMPACTED = {'cleanup.policy': 'compact', 'segment.bytes': 4000,
             'min.cleanable.dirty.ratio': '0.01'}
ACKS_1 = {'acks': 1, 'enable.idempotence': False}


def topic(replicas, config=None, name='t'):
    return {'name': name, 'assignment': [replicas], 'config': config or {}}


def keyed(keys=2, **more):
    return producer(keys={'uniform': [0, keys - 1]}, **more)


def down(at, how, broker, lasts=1):
    return {'at': f'{at}s', 'for': f'{lasts}s', how: f'broker({broker})'}


class Case(unittest.TestCase):
    def notes(self, chaos, config=None, *options, **case):
        """The names of the notes about topic t, in a run without violations."""
        with tempfile.TemporaryDirectory() as folder:
            recorded, rows = pathlib.Path(folder, 'a.run'), pathlib.Path(folder, 'a.db')
            result = run('--record', recorded, *options, duration=f'{chaos + 40}s',
                         phases=[{'chaos': f'{chaos}s'}], **case,
                         cluster={'brokers': 2, 'controllers': 1, 'config': QUICK | (config or {})})
            self.assertEqual([one['property'] for one in result['violations']], [])
            subprocess.run([PROGRAM, 'trace', 'export', recorded, '--out', rows], check=True)
            with contextlib.closing(sqlite3.connect(rows)) as database:
                return {name for name, in database.execute(
                    "select note.name from note join topic on topic = id where topic.name = 't'")}


class OpenTransaction(Case):
    def outlives_its_segment(self, config, *faults):
        """R13 fails if the consumer reads past it."""
        others = [topic([2], name=name) | {'replication.factor': 1}
                  for name in ('in', '__transaction_state', '__consumer_offsets')]
        notes = self.notes(
            20, config | {'group.initial.rebalance.delay.ms': 0},
            topics=[topic([1], {'segment.bytes': 500}), *others],
            clients=[producer('in', records=1), {'copier': {'group': 'g', 'from': 'in', 'to': 't'}},
                     producer(rate='2/s', start='2s', records=8), producer(start='16s', records=1),
                     {'consumer': {'assign': 't', 'start': '17s', 'config': COMMITTED}}],
            faults=[{'at': '0s', 'latency': {'api': 'EndTxn', 'messages': 'request', 'by': '25s'}},
                    *faults, down(7, 'crash', 1), {'at': '11s', 'delete records': 't-0'},
                    down(13, 'crash', 1)])
        self.assertLessEqual({'transaction began', 'segment deleted', 'delivered'}, notes)

    def test_between_two_crashes(self):
        self.outlives_its_segment({})

    def test_after_a_damaged_snapshot(self):
        rot = {'target': 'broker(1)', 'path': f'logs/t-0/{8:020}.snapshot'}
        self.outlives_its_segment(CHECKPOINTS, {'at': '6900ms', 'bit rot': rot})


class Retention(Case):
    def test_a_restarted_broker_waits_for_the_configs_of_the_topic(self):
        late = {'api': 'LeaderAndIsr', 'messages': 'request', 'by': '3s'}
        notes = self.notes(20, {'log.retention.ms': 3000}, '--metadata', 'zookeeper',
                           topics=[topic([2], {'retention.ms': -1})],
                           clients=[producer(records=10)],
                           faults=[down(5, 'stop', 2, 2),
                                   {'at': '6s', 'for': '8s', 'latency': late}])
        self.assertNotIn('segment deleted', notes)

    def test_restarts_do_not_renew_an_emptied_segment(self):
        config = COMPACTED | {'cleanup.policy': 'compact,delete', 'retention.ms': 20000}
        notes = self.notes(70, SLOW_CLEANER, topics=[topic([1], config)],
                           clients=[keyed(rate='20/s', records=60)],
                           faults=[down(at, 'stop', 1) for at in (15, 30, 45, 60)])
        self.assertIn('segment deleted', notes)


class Compaction(Case):
    def test_recovery_keeps_an_epoch_whose_records_are_all_gone(self):
        cut = {'at': '2s', 'for': '3s', 'cut': {'from': 'broker(1)', 'to': 'broker(2)'}}
        notes = self.notes(
            30, topics=[topic([1, 2], COMPACTED)],
            clients=[keyed(10000, records=3), keyed(30000, records=2, start='3s', config=ACKS_1),
                     keyed(rate='10/s', records=5, start='8s', config=ACKS_1),
                     keyed(rate='20/s', records=60, start='15s')],
            faults=[cut, down(4, 'crash', 1, 22), down(10, 'stop', 2), down(20, 'crash', 2)])
        self.assertIn('truncated', notes)

    def test_a_truncation_to_0_resets_the_checkpoint_of_the_cleaner(self):
        """R18 fails if the deleted key keeps its value."""
        config = COMPACTED | {'delete.retention.ms': 1000, 'unclean.leader.election.enable': True}
        notes = self.notes(
            36, topics=[topic([1, 2], config)],
            clients=[keyed(rate='20/s', records=60, start='2s'), keyed(1, records=1, start='18s'),
                     keyed(1, records=1, start='19s', tombstones='100%'),
                     keyed(10**6, rate='20/s', start='26s')],
            faults=[down(0.1, 'stop', 2, 10), down(8, 'stop', 1, 6), down(22, 'stop', 1)])
        self.assertLessEqual({'truncated', 'segment compacted'}, notes)

    def test_the_cleaner_goes_on_when_the_topic_that_it_compacts_is_deleted(self):
        config = COMPACTED | {'segment.bytes': 1000}
        slow = {'at': '4s', 'for': '4s', 'disk slow': {'target': 'broker(2)', 'by': '200ms'}}
        for names in 'ut', 'tu':
            notes = self.notes(40, SLOW_CLEANER, '--metadata', 'zookeeper',
                               topics=[topic([2], config, name) for name in names],
                               clients=[keyed(topic=one, rate='50/s', records=60) for one in names],
                               faults=[slow, {'at': '6s', 'delete topic': 'u'}])
            self.assertIn('segment compacted', notes)

    def test_a_torn_tail_does_not_come_back_with_the_next_power_loss(self):
        for seed in range(1, 9):
            notes = self.notes(
                25, CHECKPOINTS | SLOW_CLEANER, seed=seed,
                topics=[topic([1], COMPACTED | {'segment.bytes': 1000})],
                clients=[keyed(records=3), keyed(records=1, start='5s'),
                         keyed(records=3, start='11s', rate='5/s', **{'value size': '800B'})],
                faults=[down(1, 'stop', 1), down(6, 'power loss', 1), down(13, 'power loss', 1)])
            self.assertNotIn('compaction refused', notes)


class Elections(unittest.TestCase):
    def test_an_election_completes_a_reassignment_in_zookeeper_mode(self):
        move = {'at': '25s', 'reassign': {'partition': 't-0', 'replicas': [3]}}
        done = {'when': {'reassignment completed': 't-0'}, 'for': '1ms', 'pause': 'broker(1)'}
        result = run('--metadata', 'zookeeper', strict=True, clients=[producer(records=3)],
                     topics=[topic([2, 3], {'unclean.leader.election.enable': True})],
                     faults=[down(1, 'stop', 3, 27), {'at': '3s', 'crash': 'broker(2)'}, move,
                             done])
        self.assertEqual(result['verdict'], 'pass', result['reasons'])

    def test_a_slow_disk_is_named_while_the_only_replica_recovers(self):
        slow = {'at': '5s', 'for': '30s', 'disk slow': {'target': 'broker(1)', 'by': '100ms'}}
        result = run(topics=[topic([1], {'segment.bytes': 2000})], cluster={'config': QUICK},
                     clients=[producer(config={'batch.size': 1000})],
                     faults=[down(4, 'crash', 1, 3), slow])
        wait = result['availability']['without_writes'][0]
        self.assertEqual(wait['causes'][0]['why'], 'slow disk', wait)

    def test_repeating_the_brokers_min_isr_for_a_topic_empties_the_elr(self):
        again = {'at': '6s', 'change config': {'topic': 't', 'config': {'min.insync.replicas': 2}}}
        for change, lost in ([], 0), ([again], 10):
            result = run(cluster={'config': QUICK | {'min.insync.replicas': 2}},
                         topics=[topic([1, 2])], clients=[producer(records=10)],
                         faults=[down(2, 'stop', 2, 15), *change, down(8, 'wipe', 1)])
            self.assertEqual((result['counts']['lost'], result['violations']), (lost, []))
        self.assertIn('emptied the ELR', str(result['explained_losses']))


if __name__ == '__main__':
    unittest.main()
