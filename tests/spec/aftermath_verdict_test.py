#!/usr/bin/env python3
"""Verdicts and causes of incidents whose effects outlast their fault. Finds the program in
$LOGARIUM."""

import unittest

from generated_scenarios import Generator
from verdict_test import Case, member, producer, reader_in, run

WRITER = producer(rate='20/s', keys={'uniform': [0, 99]})
KIP_848 = {'group.protocol': 'consumer'}


def group_of(count, faults, *options):
    return run(*options, duration='90s', topics=[{'name': 't', 'partitions': 6}], faults=faults,
               clients=[WRITER, member(name='w', count=count, config=KIP_848)])


class Kip848(Case):
    def test_the_group_waits_for_the_dead_member_and_not_for_the_next_heartbeat(self):
        for dead in 'w-1', 'w-2':
            result = group_of(2, [{'at': '12s', 'crash': f'client({dead})'},
                                  {'at': '20s', 'join': 'g'}])
            longest = max(result['groups'][0]['rebalances'], key=lambda one: one['took_s'])
            self.assertEqual(longest['waited_for'], dead)
            # Its last heartbeat came at 10 s, and its session lasts 45 s.
            self.assertAlmostEqual(longest['waited_s'], 10 + 45 - 20, delta=1)

    def test_later_joins_do_not_shorten_the_wait_for_a_paused_member(self):
        result = group_of(2, [{'at': '12s', 'for': '30s', 'pause': 'client(w-2)'},
                              {'at': '14s', 'join': 'g'}, {'at': '36s', 'join': 'g'}])
        longest = max(result['groups'][0]['rebalances'], key=lambda one: one['took_s'])
        self.assertEqual(longest['waited_for'], 'w-2')
        self.assertAlmostEqual(longest['waited_s'], 42 - 14, delta=1)

    def test_a_dead_member_outlasts_a_rebalance(self):
        """It has revoked its partitions, and dies before the other member takes them."""
        result = group_of(2, [{'at': '22s', 'join': 'g'},
                              {'at': '26s', 'crash': 'client(w-1)'}])
        self.wait(result, 'without_reads', 43, 55, 'member died',
                  'group.consumer.session.timeout.ms')

    def test_a_handover_waits_for_the_next_heartbeat(self):
        result = group_of(2, [{'at': '21s', 'leave': 'client(w-1)'}])
        self.wait(result, 'without_reads', 3, 10, 'rebalancing',
                  'group.consumer.heartbeat.interval.ms')


class Losses(Case):
    def test_a_run_goes_on_until_a_consumer_learns_of_a_truncation(self):
        """The producer writes as many records again as were lost, so the offsets agree."""
        for reader in {'consumer': {'assign': 't'}}, member():
            reader['consumer']['name'] = 'c'
            result = run(
                duration='100s', phases=[{'chaos': '25s'}], disk={'torn': False},
                topics=[{'name': 't', 'assignment': [[1]]},
                        {'name': '__consumer_offsets', 'assignment': [[2]]}],
                clients=[producer(name='early', records=8, start='5s'),
                         producer(name='late', records=8, start='22s'), reader],
                faults=[{'at': '8s', 'for': '2s', 'power loss': 'broker(1)'}])
            self.assertEqual(result['violations'], [])
            counts = [result['counts'][name] for name in ('lost', 'consumed', 'skipped')]
            self.assertEqual(counts, [8, 16, 0])

    def test_a_topic_is_lost_with_the_metadata(self):
        result = run(duration='60s', cluster={'roles': 'combined'}, clients=[
            WRITER, member(start='12s')], faults=[{'at': '8s', 'for': '2s', 'wipe': 'brokers'}])
        self.wait(result, 'without_reads', 40, 1000, 'metadata lost')

    def test_a_late_commit_applies_to_the_topic_that_has_the_name_now(self):
        result = run(**Generator(3916).scenario())
        self.assertEqual(reader_in(result, 'a')['skip_reasons'],
                         {'offset committed for a deleted topic': result['counts']['inputs lost']})


if __name__ == '__main__':
    unittest.main()
