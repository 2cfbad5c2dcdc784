#!/usr/bin/env python3
"""A group member with a `client.rack`, whose group rebalances when the racks of the replicas
change. Finds the program in $LOGARIUM."""

import unittest

from verdict_test import Case, member, producer, run

SELECTOR = {'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector'}


def with_fault(fault, offsets, servers=None, **member_config):
    return run(cluster={'racks': ['a', 'b', 'c'], 'config': servers or {}}, duration='80s',
               topics=[{'name': 't', 'assignment': [[1, 2, 3]]},
                       {'name': '__consumer_offsets', 'assignment': [offsets]}],
               clients=[producer(rate='50/s'),
                        member(config={'client.rack': 'b', **member_config})],
               faults=[{'at': '10s', **fault}])


class Racks(Case):
    def test_a_new_leader_epoch_delivers_nothing_twice(self):
        """Nor does it with the Java client on Apache Kafka 4.4."""
        move = {'reassign': {'partition': 't-0', 'replicas': [1, 3]}}
        for fault, age in (move, 300000), (move, 5000), ({'crash': 'broker(1)'}, 5000):
            config = {'auto.commit.interval.ms': 60000, 'metadata.max.age.ms': age}
            counts = with_fault(fault, [3, 2, 1], **config)['counts']
            self.assertEqual(counts['delivered twice'], 0, fault)
            self.assertEqual(counts['rebalances'] > 1, (fault, age) == (move, 5000))

    def test_the_request_timeout_is_named_if_the_lost_follower_was_the_coordinator_too(self):
        result = with_fault({'for': '60s', 'power loss': 'rack(b)'}, [2, 1, 3], SELECTOR)
        self.wait(result, 'without_reads', 29, 31, 'no response', 'request.timeout.ms')


if __name__ == '__main__':
    unittest.main()
