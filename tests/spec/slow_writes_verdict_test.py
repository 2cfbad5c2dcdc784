#!/usr/bin/env python3
"""Writes that are slow, or stuck on one broker: periods, causes and advice. Runs $LOGARIUM."""

import unittest

from long_faults_verdict_test import fault
from verdict_test import Case, producer, run

PAIR = {'name': 't', 'assignment': [[1, 2]]}


def chaos(seconds):
    return [{'chaos': f'{seconds}s'}, {'heal': 'all'}, {'quiesce': '60s'}]


class SlowWrites(Case):
    def test_each_acknowledgement_ends_a_period(self):
        slow = fault(10, 'latency', {'from': 'broker(1)', 'to': 'broker(2)', 'by': '2s'}, 30)
        result = run(topics=[PAIR], clients=[producer(rate='20/s')], faults=[slow],
                     phases=chaos(50))
        for kind in 'without_writes', 'without_acks':
            wait = result['availability'][kind][0]
            self.assertAlmostEqual(wait['total_s'], 30, delta=0.2)
            self.assertEqual(wait['times'], 8)
            self.assertLess(max(one['to_s'] - one['from_s'] for one in wait['stretches']), 4.2)

    def test_a_reassignment_fills_the_link(self):
        narrow = fault(0, 'bandwidth', {'from': 'brokers', 'to': 'brokers', 'limit': '500KiB/s'})
        bulk = producer('big', rate='500/s', records=1000, config={'acks': 1},
                        **{'value size': '10KiB'})
        for replicas, moved in ([1], True), ([1, 2], False):
            move = [fault(10, 'reassign', {'partition': 'big-0', 'replicas': [1, 2]})] * moved
            result = run(topics=[PAIR, {'name': 'big', 'assignment': [replicas]}],
                         clients=[producer(rate='20/s', start='2s'), bulk], faults=[narrow, *move],
                         phases=chaos(40))
            wait = next(one for one in result['availability']['without_writes']
                        if one['topic'] == 't')
            self.assertIn('at its bandwidth limit', wait['causes'][0]['text'])
            self.assertEqual('a reassignment copies' in wait['causes'][0]['text'], moved)

    def test_a_throttle_in_an_idle_cluster_has_an_effect(self):
        bulk = producer(rate='500/s', records=1000, **{'value size': '10KiB'})
        for limit, idle in ('200KiB/s', False), ('500KiB/s', False), ('1GiB/s', True):
            faults = [fault(4, 'throttle replication', {'topic': 't', 'limit': limit}),
                      fault(5, 'reassign', {'partition': 't-0', 'replicas': [1, 2]})]
            result = run(topics=[{'name': 't', 'assignment': [[1]]}], clients=[bulk],
                         faults=faults, phases=chaos(70))
            self.assertEqual(bool(result['faults_without_effect']), idle, limit)

    def test_a_wait_that_moves_to_another_partition_is_no_gain(self):
        cluster = {'config': {'offsets.topic.num.partitions': 1,
                              'leader.imbalance.check.interval.seconds': 30}}
        result = run('--explain', cluster=cluster, phases=chaos(80),
                     topics=[{'name': 't', 'partitions': 6, 'config': {'min.insync.replicas': 2}}],
                     clients=[producer(rate='20/s'), {'consumer': {'assign': 't'}}],
                     faults=[fault(5, 'stop', 'broker(1)', 10),
                             fault(25, 'cut', {'from': 'clients', 'to': 'broker(1)'}, 40)])
        tried = next(one for one in result['experiments']
                     if one['setting'] == 'socket.connection.setup.timeout.max.ms')
        self.assertEqual(tried['wait'], 'writes to t')
        self.assertGreater(tried['after_s'], 30)

    def test_a_producer_keeps_connecting_to_one_dead_leader(self):
        topic = {'name': 't', 'assignment': [[1, 3, 5], [1, 4, 6]]}
        writer = producer(name='t-producer', rate='4/s', keys={'uniform': [0, 999999]},
                          config={'acks': 1})
        lost = ['broker(1)', 'broker(2)']
        # Few seeds leave the producer without a connection to another broker.
        waits = (run('--seed', str(seed), cluster={'brokers': 6}, topics=[topic], clients=[writer],
                     phases=chaos(200), faults=[fault(15, 'power loss', lost, 180)])
                 ['availability']['without_writes'][0] for seed in range(1, 41))
        wait = next(one for one in waits if one['total_s'] > 100)
        self.assertEqual(wait['setting'], 'socket.connection.setup.timeout.max.ms', wait)

    def test_a_fetch_that_is_held_beyond_its_timeout(self):
        for held_ms, late in (40000, True), (20000, False):
            config = {'fetch.min.bytes': 1000000, 'fetch.max.wait.ms': held_ms}
            result = run(clients=[producer(rate='2/s'),
                                  {'consumer': {'assign': 't', 'config': config}}], phases=chaos(5))
            cause = result['availability']['without_reads'][0]['causes'][0]
            self.assertEqual('request.timeout.ms' in cause['text'], late, cause)


if __name__ == '__main__':
    unittest.main()
