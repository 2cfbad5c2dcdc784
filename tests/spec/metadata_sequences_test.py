#!/usr/bin/env python3
"""Crashes, wipes and damage in the stores of metadata: the KRaft quorum and ZooKeeper."""

import unittest

from client_sequences_test import longest
from verdict_test import producer, run

SNAPSHOTS = {'metadata.log.max.record.bytes.between.snapshots': 300,
             'metadata.max.retention.bytes': 0, 'metadata.max.idle.interval.ms': 0}
ZOOKEEPER = {'metadata': 'zookeeper'}


def fault(at, lasts, kind, target):
    return {'at': f'{at}s', 'for': f'{lasts}s', kind: target}


def created(at, name, **more):
    return {'at': f'{at}s', 'create topic': {'name': name, **more}}


def play(chaos, cluster, *faults, **more):
    return run(**{'topics': [{'name': 't', 'partitions': 2}], 'clients': [producer(rate='3/s')],
                  'phases': [{'chaos': f'{chaos}s'}], 'duration': f'{chaos + 90}s', **more},
               cluster=cluster, faults=faults)


class Quorum(unittest.TestCase):
    def test_a_restart_finishes_the_install_of_a_snapshot_of_an_older_epoch(self):
        voter = 'controller(1002)'
        votes = {'from': 'controller(1003)', 'to': 'controllers', 'ways': 'one way', 'api': 'Vote',
                 'messages': 'request'}
        result = play(
            50, {'config': SNAPSHOTS | {'logarium.quorum.first.election.ms': 200}},
            fault(3, 5, 'filter', {'from': 'controllers', 'to': 'controllers', 'api': 'Fetch'}),
            fault(3, 5, 'filter', votes), created(3.1, 'n', partitions=10),
            fault(3.5, 4.5, 'crash', 'controller(1001)'), fault(7.9, 9, 'crash', voter),
            {'when': {'mark': 'raft: a snapshot is installed', 'on': voter}, 'crash': voter,
             'delay': {'uniform': ['5ms', '12ms']}, 'for': '100ms'},
            {'at': '22s', 'crash': 'controller(1003)'}, created(23, 'm'),
            seed=1, disk={'sync latency': '5ms'},
            clients=[producer(rate='3/s'), producer('m', rate='3/s', start='24s')])
        self.assertEqual(result['verdict'], 'pass')
        self.assertLess(longest(result, 'writes'), 5)

    def test_recovery_truncates_at_a_flipped_base_offset(self):
        rot = {'target': 'controller(1001)', 'path': f'__cluster_metadata-0/{0:020}.log'}
        result = play(13, {}, created(4, 'n'), {'at': '6s', 'bit rot': rot}, created(7, 'm'),
                      fault(9, 0.1, 'crash', 'controllers'), seed=120)
        self.assertEqual(result['verdict'], 'pass')

    def test_a_damaged_snapshot_is_not_fetched_in_a_busy_loop(self):
        rot = {'at': '14s', 'bit rot': {'target': 'controller', 'path': '__cluster_metadata-0/'}}
        sound, damaged = (play(30, {'config': SNAPSHOTS}, *more, fault(15, 1, 'wipe', 'broker(1)'),
                               seed=4)['events'] for more in ([], [rot]))
        self.assertLess(damaged, 2 * sound)

    def test_a_snapshot_interval_of_0_means_never(self):
        never, hourly, often = (
            play(10, {'config': {'metadata.log.max.snapshot.interval.ms': ms}})['events']
            for ms in (0, 3600000, 1))
        self.assertTrue(never == hourly < often, (never, hourly, often))

    def test_a_combined_controller_authorizes_before_its_broker_has_registered(self):
        cluster = {'brokers': 4, 'roles': 'combined', 'security': {'protocol': 'sasl-ssl'},
                   'config': {'auto.create.topics.enable': True, 'default.replication.factor': 1}}
        result = play(30, cluster, *(fault(3, 0.1, 'crash', f'broker({n})') for n in (1, 2, 3)),
                      {'at': '7s', 'delete topic': 't'},
                      topics=[{'name': 't', 'assignment': [[4]]}])
        causes = result['availability']['without_writes'][0]['causes']
        self.assertLess(sum(one['lasted_s'] for one in causes if 'UNKNOWN_TOPIC' in one['why']), 1)

    def test_brokers_find_the_successor_of_a_silent_controller_in_time(self):
        silence = fault(5, 19, 'power loss', 'controller')
        runs = [play(25, {}, silence, seed=n) for n in range(1, 21)]
        self.assertLessEqual(sum(' is fenced' in str(one['timeline']) for one in runs), 2)


class ZooKeeper(unittest.TestCase):
    def test_a_wiped_server_helps_elect_one_that_lags(self):
        for kind, losses in (('crash', 0), ('wipe', 1)):
            result = play(40, ZOOKEEPER, fault(1, 10, 'crash', 'zookeeper(1)'),
                          {'at': '3s', 'restart': 'broker(2)'},
                          fault(9, 15, 'crash', 'zookeeper(3)'), fault(9, 2, kind, 'zookeeper(2)'))
            self.assertEqual((len(result['explained_losses']), result['violations']), (losses, []))

    def test_a_wipe_alone_loses_nothing(self):
        faults = [fault(5 * n, 2, 'wipe', f'zookeeper({n})') for n in (1, 2, 3)]
        self.assertEqual(play(30, ZOOKEEPER, *faults)['verdict'], 'pass')

    def test_a_topic_may_be_named_state(self):
        self.assertEqual(play(3, ZOOKEEPER, created(1, 'state'))['verdict'], 'pass')


if __name__ == '__main__':
    unittest.main()
