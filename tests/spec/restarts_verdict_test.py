#!/usr/bin/env python3
"""Waits that outlast a process: crash loops, members that stop for good, and servers that restart
into a TLS fault. Finds the program in $LOGARIUM."""

import json
import subprocess
import unittest

from verdict_test import PROGRAM, SCENARIOS, Case, member, producer, run

SECURED = {'security': {'protocol': 'sasl-ssl'}}


def chaos(clients, *faults, **more):
    return run(phases=[{'chaos': '60s'}], clients=clients, faults=list(faults), **more)


def crashes(first, every, down, times):
    return [{'at': f'{first + every * i}s', 'crash': 'client(p-1)', 'for': down}
            for i in range(times)]


def causes(result, kind):
    return [cause for wait in result['availability'][kind] for cause in wait['causes']]


class ProducerInCrashLoop(Case):
    def without_isr(self, *faults):
        """Nothing can be written from 10 s to 50 s."""
        outage = {'at': '10s', 'stop': ['broker(2)', 'broker(3)'], 'for': '40s'}
        return chaos([producer(name='p')], outage, *faults,
                     topics=[{'name': 't', 'config': {'min.insync.replicas': 2}}],
                     expect={'at most': {'seconds without writes': 15}})

    def test_processes_that_live_less_than_a_second_do_not_hide_an_outage(self):
        result = self.without_isr(*crashes(2, 2, '1.1s', 26))
        self.wait(result, 'without_writes', 37, 42, 'under min ISR', 'min.insync.replicas')
        self.assertFalse(result['as_expected'])

    def test_slow_restarts_count(self):
        result = self.without_isr(*crashes(12, 8, '6s', 5))
        self.wait(result, 'without_writes', 33, 36, 'under min ISR', 'min.insync.replicas')

    def test_one_restart_and_long_downtimes_do_not_count(self):
        for faults, seconds in (crashes(20, 0, '8s', 1), 32), (crashes(12, 14, '12s', 2), 16):
            self.assertAlmostEqual(self.without_isr(*faults)['counts']['seconds without writes'],
                                   seconds, delta=2)

    def test_a_healthy_cluster_has_no_outage(self):
        result = chaos([producer(name='p')], *crashes(2, 2, '1.1s', 26))
        self.assertEqual(result['counts']['seconds without acks'], 0)

    def test_a_wait_for_metadata_at_each_start_is_no_outage(self):
        distant = {'at': '1s', 'for': '58s',
                   'latency': {'from': 'client(p-1)', 'to': 'brokers', 'by': '60ms'}}
        result = chaos([producer(name='p', keys={'uniform': [0, 0]})], distant,
                       *crashes(10, 8, '200ms', 5), topics=[{'name': 't', 'partitions': 2}])
        self.assertEqual(result['counts']['seconds without acks'], 0)

    def test_records_that_linger_at_each_crash_are_no_outage(self):
        sparse = producer(name='p', rate='20/s', keys={'uniform': [0, 999]},
                          config={'linger.ms': 900})
        result = chaos([sparse], *crashes(5, 4, '1.5s', 12),
                       topics=[{'name': 't', 'partitions': 50}])
        self.assertEqual(result['counts']['seconds without acks'], 0)

    def test_a_success_separates_two_outages(self):
        error = {'api': 'Produce', 'error': 'NOT_ENOUGH_REPLICAS'}
        refusals = ({'at': f'{at}s', 'for': '2.5s', 'error code': error} for at in (10, 18))
        result = chaos([producer(name='p')], *refusals, *crashes(12, 8, '3s', 2))
        self.assertAlmostEqual(result['availability']['without_writes'][0]['total_s'], 4, delta=0.5)

    def test_a_denied_producer_waits(self):
        for operation in 'write', 'all':
            denial = {'at': '10s', 'for': '30s',
                      'add acl': {'user': 'p', 'deny': operation, 'topic': 't'}}
            for down, times in ('1.5s', 14), ('200ms', 1):
                with self.subTest(operation=operation, down=down):
                    result = chaos([producer(name='p')], denial, *crashes(11, 2, down, times),
                                   cluster=SECURED)
                    self.wait(result, 'without_writes', 27, 31, 'not authorized')


class ConsumerInRestartLoop(Case):
    def stall(self, every, down, refused=True):
        """From 10 s to 40 s its fetches are refused, and it restarts gracefully."""
        refusal = {'api': 'Fetch', 'from': 'client(w-1)', 'error': 'NOT_LEADER_OR_FOLLOWER'}
        stops = [{'at': f'{at}ms', 'stop': 'client(w-1)', 'for': f'{down}ms'}
                 for at in range(10_500, 40_000, every)]
        result = chaos([producer(rate='20/s'), member(name='w')], *stops,
                       *[{'at': '10s', 'for': '30s', 'error code': refusal}] * refused,
                       cluster={'config': {'group.initial.rebalance.delay.ms': 0}})
        return result['counts']['seconds without reads']

    def test_a_quick_restart_does_not_end_the_wait(self):
        self.assertAlmostEqual(self.stall(every=1000, down=300), 30, delta=2)

    def test_short_lives_count_together_without_the_time_between_them(self):
        self.assertAlmostEqual(self.stall(every=3000, down=2200), 10 * 0.8, delta=2)

    def test_one_restart_between_two_long_polls_is_no_loop(self):
        polls = {'fetch.min.bytes': 1_000_000, 'fetch.max.wait.ms': 400}
        result = chaos([producer(rate='500/s'), member(name='w', static=True, config=polls)],
                       {'at': '10s', 'for': '900ms', 'stop': 'client(w-1)'},
                       cluster={'config': {'group.initial.rebalance.delay.ms': 0}})
        self.assertEqual(result['counts']['seconds without reads'], 0)

    def test_lives_that_get_their_records_are_no_stall(self):
        self.assertEqual(self.stall(every=3000, down=2200, refused=False), 0)


class FailedRecords(Case):
    def test_two_denials_are_two_waits_in_partitions_without_records_in_between(self):
        sticky = producer(name='p', rate='10/s', config={'metadata.max.age.ms': 500})
        acl = {'user': 'p', 'deny': 'all', 'topic': 't'}
        twice = ({'at': f'{at}s', 'for': '2s', 'add acl': acl} for at in (10, 50))
        result = chaos([sticky], *twice, cluster=SECURED, topics=[{'name': 't', 'partitions': 12}])
        self.assertAlmostEqual(result['counts']['seconds without writes'], 4, delta=1)

    def test_a_success_in_another_partition_does_not_hide_the_error(self):
        slow = {'topic': 't', 'pause': '15s', 'producer config': {'transaction.timeout.ms': 3000}}
        result = run(phases=[{'chaos': '130s'}], topics=[{'name': 't', 'partitions': 2}],
                     clients=[{'transfers': slow}])
        self.assertEqual({cause['why'] for cause in causes(result, 'without_writes')},
                         {'transaction timed out'})


class StoppedMember(Case):
    def denied(self, *faults, others=(), **denial):
        acl = {'user': 'w', 'deny': 'read', 'group': 'g'}
        eager = member(name='w', config={'auto.commit.interval.ms': 200})
        return chaos([producer(), eager, *others], {'at': '15s', 'add acl': acl, **denial},
                     *faults, cluster=SECURED, topics=[{'name': 't', 'partitions': 2}],
                     expect={'at most': {'seconds without offset commits': 10}})

    def test_its_offsets_wait_to_the_end_of_the_run(self):
        result = self.denied()
        cause = self.wait(result, 'without_offset_commits', 44, 1000, 'member stopped')
        self.assertIn('GROUP_AUTHORIZATION_FAILED', cause['text'])
        self.assertFalse(result['as_expected'])

    def test_they_wait_for_its_restart_and_not_for_its_next_commit(self):
        result = self.denied({'at': '45s', 'restart': 'client(w-1)'}, **{'for': '10s'})
        self.wait(result, 'without_offset_commits', 28, 42, 'member stopped')

    def test_they_do_not_wait_to_the_end_if_another_member_takes_over(self):
        result = self.denied(others=[member(name='other')])
        self.assertLess(result['counts']['seconds without offset commits'], 10)


class StaticMemberWithLatePolls(Case):
    def test_its_session_decides_each_stall(self):
        timers = {'max.poll.interval.ms': 10_000, 'session.timeout.ms': 20_000}
        slow = member(name='slow', static=True, processing={'per poll': '60s'}, config=timers)
        result = run(topics=[{'name': 't', 'partitions': 2}], duration='150s',
                     clients=[producer(rate='10/s', keys={'uniform': [0, 99]}),
                              member(name='w', static=True), slow])
        cause = self.wait(result, 'without_reads', 36, 44, 'member hangs', 'session.timeout.ms')
        self.assertGreater(cause['lasted_s'], 35)


class ServerWithoutHandshake(Case):
    def restarted(self, fault, topic, *more, target='broker(1)'):
        """The target stays out from 15 s to 50 s."""
        return chaos([producer()], {'at': '10s', 'for': '40s', **fault},
                     {'at': '15s', 'restart': target}, *more, cluster=SECURED,
                     topics=[{'name': 't', **topic}])

    def test_the_fault_behind_a_missing_replica_is_named(self):
        alone, all_three = {'assignment': [[1]]}, {'config': {'min.insync.replicas': 3}}
        for fault, text in (
                ({'expire certificate': 'controllers'}, "the controller's certificate has expired"),
                ({'expire certificate': 'broker(1)'}, 'its own certificate has expired'),
                ({'slow handshake': {'target': 'controllers', 'by': '1m'}}, 'handshake is slow')):
            for topic, why, setting in ((alone, 'no leader', ''),
                                        (all_three, 'under min ISR', 'min.insync.replicas')):
                with self.subTest(fault=fault, why=why):
                    cause = self.wait(self.restarted(fault, topic), 'without_writes', 34, 65, why,
                                      setting)
                    self.assertIn('broker-1 runs, but its heartbeats', cause['text'])
                    self.assertIn(text, cause['text'])

    def test_controllers_that_cannot_connect_elect_nobody(self):
        result = self.restarted({'expire certificate': 'controllers'}, {},
                                {'at': '20s', 'crash': 'leader(t-0)'}, target='controllers')
        cause = self.wait(result, 'without_writes', 29, 45, 'no active controller')
        self.assertIn('expired certificates', cause['text'])

    def test_a_network_partition_is_not_blamed_on_tls(self):
        cut = {'at': '15s', 'for': '35s', 'cut': {'from': 'broker(1)', 'to': 'controllers'}}
        for fault in ({'expire certificate': 'controllers'},
                      {'slow handshake': {'target': 'controllers', 'by': '1100ms'}}):
            result = chaos([producer()], {'at': '10s', 'for': '40s', **fault}, cut,
                           {'at': '16s', 'crash': 'broker(1)', 'for': '200ms'}, cluster=SECURED,
                           topics=[{'name': 't', 'assignment': [[1]]}])
            text = causes(result, 'without_writes')[0]['text']
            self.assertRegex(text, r'heartbeats to \S+ fail$')

    def test_a_certificate_is_not_blamed_for_a_broker_that_is_down(self):
        result = chaos([producer()], {'at': '10s', 'expire certificate': 'controllers'},
                       {'at': '15s', 'crash': 'broker(1)', 'for': '44s'}, cluster=SECURED,
                       topics=[{'name': 't', 'assignment': [[1]]}])
        self.assertNotIn('certificate', causes(result, 'without_writes')[0]['text'])


class DistantLinks(Case):
    def test_messages_under_way_are_no_unknown_cause(self):
        found = []
        for seed in range(1, 17):
            done = subprocess.run([PROGRAM, 'run', SCENARIOS / 'chaos/steady.json', '--json',
                                   '--seed', str(seed)], capture_output=True, check=True)
            result = json.loads(done.stdout)
            found += [cause for kind, waits in result['availability'].items()
                      if isinstance(waits, list) for cause in causes(result, kind)]
        unknown = sum(cause['lasted_s'] for cause in found if cause['why'] == 'unknown')
        self.assertLess(unknown, 0.01 * sum(cause['lasted_s'] for cause in found))


if __name__ == '__main__':
    unittest.main()
