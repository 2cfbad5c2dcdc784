#!/usr/bin/env python3
"""A client's own timers are named when they decide a wait, and limits say what they leave out.
Finds the program in $LOGARIUM."""

import unittest

from long_faults_verdict_test import fault
from verdict_test import COMMITTED, Case, copier, member, producer, run

SETUP = {'socket.connection.setup.timeout.ms': 50, 'socket.connection.setup.timeout.max.ms': 50}
FAR = {'from': 'client(p-1)', 'by': '100ms'}


def trials(*faults, **config):
    result = run('--explain', clients=[producer(name='p', rate='20/s', config=config)],
                 faults=faults, duration='60s')
    return {one['setting']: one for one in reversed(result['experiments'])}


class Timers(Case):
    def test_a_setup_timeout_below_the_round_trip(self):
        for faults in ([fault(0, 'latency', FAR, 20)],
                       [fault(5, 'latency', FAR, 20), fault(6, 'reset', {'from': 'clients'})]):
            trial = trials(*faults, **SETUP)['socket.connection.setup.timeout.max.ms']
            self.assertGreater(trial['before_s'], 18)
            self.assertLess(trial['after_s'], 4)

    def test_a_request_timeout_below_the_time_of_replication(self):
        slow = fault(5, 'latency', {'from': 'follower(t-0)[0]', 'by': '300ms'}, 10)
        trial = trials(slow, **{'request.timeout.ms': 200})['request.timeout.ms']
        self.assertEqual(trial['to'], '30000')
        self.assertLess(trial['after_s'], trial['before_s'] / 2)

    def test_short_timeouts_are_no_cause_while_the_broker_is_silent(self):
        for silent in (fault(5, 'power loss', 'leader(t-0)', 20),
                       fault(5, 'pause', 'leader(t-0)', 20),
                       fault(5, 'cut', {'from': 'clients'}, 20)):
            result = run(clients=[producer(config={**SETUP, 'request.timeout.ms': 200})],
                         faults=[silent], duration='60s')
            self.assertNotIn('timeout too short', str(result['availability']))
            self.assertRegex(result['availability']['without_writes'][0]['why'], '^leader')

    def test_nor_while_the_leader_waits_for_a_silent_follower(self):
        link = {'from': 'leader(t-0)', 'to': 'follower(t-0)[0]'}
        for silent in fault(5, 'cut', link, 20), fault(5, 'pause', 'follower(t-0)[0]', 6):
            result = run(clients=[producer(config={'request.timeout.ms': 200})], faults=[silent],
                         duration='60s')
            wait = result['availability']['without_writes'][0]
            self.assertEqual(wait['why'], 'followers do not answer')
            self.assertNotIn('request.timeout.ms', str(wait))

    def test_attempts_to_connect_that_succeed_name_no_timeout(self):
        config = {'fetch.min.bytes': 10**6, 'fetch.max.wait.ms': 10000, 'request.timeout.ms': 5000}
        result = run(clients=[producer(), member(config=config)], duration='60s')
        self.assertNotIn('socket.connection', str(result['availability']))

    def test_attempts_to_reach_a_broker_without_power_name_their_timeout(self):
        found = trials(fault(10, 'power loss', 'leader(t-0)', 45),
                       fault(10, 'reset', {'from': 'clients'}))
        self.assertTrue(found['socket.connection.setup.timeout.max.ms']['effect'])

    def test_a_request_timeout_below_the_fetch_wait_is_behind_a_long_backoff(self):
        config = {'request.timeout.ms': 400, 'reconnect.backoff.ms': 5000}
        result = run(clients=[producer(rate='20/m'),
                              {'consumer': {'assign': 't', 'config': config}}],
                     duration='80s')
        self.wait(result, 'without_reads', 20, 60, 'timeout too short', 'request.timeout.ms')

    def test_a_backoff_without_its_maximum_is_lowered(self):
        trial = trials(fault(10, 'reset', {'from': 'clients'}),
                       **{'reconnect.backoff.ms': 20000})['reconnect.backoff.max.ms']
        self.assertAlmostEqual(trial['after_s'], int(trial['to']) / 1000, delta=0.8)
        self.assertLess(trial['after_s'], 5)


class MetadataAge(Case):
    def test_it_is_tried_on_the_readers_of_a_new_partition_alone(self):
        fresh = {'metadata.max.age.ms': 2400}
        grow = {'at': '20s', 'add partitions': {'topic': 't', 'partitions': 4}}
        result = run('--explain', phases=[{'chaos': '30s'}], faults=[grow],
                     clients=[producer(rate='100/s', keys={'uniform': [0, 99]},
                                       config={'metadata.max.age.ms': 500}),
                              member(name='w', config=fresh)])
        trial, = (one for one in result['experiments'] if one['setting'] == 'metadata.max.age.ms')
        self.assertEqual(trial['set'], ['client:w:metadata.max.age.ms=400'])
        self.assertLess(trial['after_s'], trial['before_s'] - 1)


class Limits(Case):
    def test_records_of_a_killed_producer_have_not_failed(self):
        for limits, noted in ({'failed': 0}, True), ({'failed': 0, 'unknown': 99}, False):
            result = run(clients=[producer(name='p', config={'linger.ms': 1000})],
                         faults=[fault(5.5, 'crash', 'client(p-1)', 1)], expect={'at most': limits})
            self.assertEqual('still had when it ended' in str(result['remarks']), noted)

    def test_doubled_inputs_are_no_duplicates(self):
        clients = [producer('in'), copier(name='c', guarantee='at least once'),
                   member(topics='out', config=COMMITTED)]
        faults = [fault(0, 'filter', {'api': 'OffsetCommit', 'group': 'app'}, 10),
                  fault(10, 'crash', 'client(c-1)', 1)]
        faults[0]['filter']['messages'] = 'request'
        result = run(topics=[{'name': 'in'}, {'name': 'out'}], clients=clients, faults=faults,
                     duration='60s', expect={'at most': {'duplicates in out': 0}})
        self.assertIn('only a limit on "inputs doubled"', ' '.join(result['remarks']))

    def test_records_that_a_late_first_rebalance_passes_are_in_doubt(self):
        for at, verdict in (1, 'inconclusive'), (10, 'pass'):
            result = run(clients=[producer(),
                                  member(name='c', config={'auto.offset.reset': 'latest'})],
                         faults=[fault(at, 'cut', {'from': 'client(c-1)'}, 25)], duration='60s',
                         expect={'at most': {'skipped': 0}})
            self.assertEqual(result['verdict'], verdict, result['reasons'])

    def test_members_that_extend_the_initial_delay_leave_no_doubt(self):
        members = [member(start=f'{at}s', config={'auto.offset.reset': 'latest'})
                   for at in (5, 7, 9)]
        result = run(clients=[producer(), *members], faults=[fault(35, 'crash', 'leader(t-0)', 5)],
                     duration='60s', expect={'at most': {'skipped': 0}})
        self.assertEqual(result['verdict'], 'pass', result['reasons'])


if __name__ == '__main__':
    unittest.main()
