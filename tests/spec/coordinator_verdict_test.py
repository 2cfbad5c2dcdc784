#!/usr/bin/env python3
"""Unusual but correct behaviour of coordinators violates no property."""

import unittest

from verdict_test import Case, producer, run


class Coordinators(Case):
    def test_a_refused_removal_keeps_the_rebalance_timeout(self):
        result = run(
            duration='140s',
            cluster={'config': {'group.consumer.heartbeat.interval.ms': 500}},
            topics=[{'name': 'a', 'partitions': 4},
                    {'name': '__consumer_offsets', 'partitions': 1, 'assignment': [[1, 2]],
                     'config': {'min.insync.replicas': 2}}],
            clients=[producer(topic='a', rate='2/s'),
                     {'consumer': {'name': 'w', 'group': 'g', 'topics': 'a', 'config': {
                         'group.protocol': 'consumer', 'max.poll.interval.ms': 5000}}}],
            faults=[{'at': '4s', 'for': '20s', 'filter': {
                        'api': 'OffsetCommit', 'messages': 'request', 'silent': True,
                        'from': 'client(w*)'}},
                    {'at': '3s', 'join': 'g'},
                    {'at': '2900ms', 'for': '20s', 'latency': {'api': 'OffsetCommit', 'by': '20s'}},
                    {'at': '5s', 'for': '15s', 'stop': 'broker(2)'}],
            phases=[{'chaos': '40s'}, {'heal': 'all'}, {'quiesce': '100s'}])
        self.assertEqual(result['verdict'], 'pass')

    def test_init_producer_id_may_be_repeated_for_an_expired_id(self):
        def refuse(api, error, length):
            return {'at': '3s', 'for': length, 'error code': {'api': api, 'error': error}}

        result = run(
            duration='120s',
            cluster={'config': {
                'logarium.transaction.version': 1, 'transactional.id.expiration.ms': 2000,
                'transaction.remove.expired.transaction.cleanup.interval.ms': 200}},
            topics=[{'name': 'a'}],
            clients=[{'transfers': {
                'name': 'bank', 'topic': 'a', 'rate': '2/s',
                'producer config': {'request.timeout.ms': 1000, 'delivery.timeout.ms': 2000}}}],
            faults=[refuse('Produce', 'NOT_ENOUGH_REPLICAS', '3s'),
                    refuse('InitProducerId', 'COORDINATOR_LOAD_IN_PROGRESS', '7s'),
                    {'at': '10s',
                     'filter': {'api': 'InitProducerId', 'messages': 'response', 'count': 1}}],
            phases=[{'chaos': '20s'}, {'heal': 'all'}, {'quiesce': '100s'}])
        self.assertEqual(result['verdict'], 'pass')


if __name__ == '__main__':
    unittest.main()
