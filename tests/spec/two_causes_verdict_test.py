#!/usr/bin/env python3
"""Two things go wrong together, and the report names the one that decides. Finds the program in
$LOGARIUM."""

import unittest

from long_faults_verdict_test import fault, lasted
from verdict_test import COMMITTED, Case, member, producer, run

ON_ONE = {'name': 't', 'assignment': [[1]]}
SOURCE = producer(rate='20/s')


def settings(result):
    causes = result['availability']['without_reads'][0]['causes']
    return {one['setting'] for one in causes if one.get('setting')}


def course(seconds):
    return [{'chaos': f'{seconds}s'}, {'heal': 'all'}, {'quiesce': '200s'}]


class DeadMembers(Case):
    def test_a_session_starts_anew_at_the_next_coordinator(self):
        offsets = {'name': '__consumer_offsets', 'assignment': [[3, 2]]}
        result = run(cluster={'config': {'broker.session.timeout.ms': 40_000}},
                     topics=[ON_ONE, offsets], phases=course(80),
                     clients=[SOURCE, member(count=2, config={'session.timeout.ms': 10_000})],
                     faults=[fault(10, 'crash', 'client(consumer-1)'),
                             fault(12, 'crash', 'broker(3)')])
        self.assertAlmostEqual(lasted(result, 'reads', 'leader broker-3 is down'), 41, delta=2.5)
        self.assertAlmostEqual(lasted(result, 'reads', 'consumer-1 is gone'), 2 + 10, delta=1)
        self.assertEqual(settings(result), {'broker.session.timeout.ms', 'session.timeout.ms'})

    def test_a_paused_coordinator_keeps_its_sessions(self):
        offsets = {'name': '__consumer_offsets', 'assignment': [[3, 2]]}
        result = run(cluster={'config': {'broker.session.timeout.ms': 40_000}},
                     topics=[ON_ONE, offsets], phases=course(80), clients=[SOURCE, member(count=2)],
                     faults=[fault(10, 'crash', 'client(consumer-1)'),
                             fault(11, 'pause', 'broker(3)', 30)])
        self.wait(result, 'without_reads', 42, 48, 'member died', 'session.timeout.ms')

    def test_a_rebalance_ends_with_the_sooner_of_two_timeouts(self):
        for poll, session, setting in ((10, 45, 'max.poll.interval.ms'),
                                       (45, 10, 'session.timeout.ms')):
            config = {'max.poll.interval.ms': poll * 1000, 'session.timeout.ms': session * 1000}
            result = run(clients=[SOURCE, member(config=config)], phases=course(60),
                         faults=[fault(10, 'crash', 'client(consumer-1)', 1)])
            self.wait(result, 'without_reads', 7, 11.5, 'member died', setting)

    def test_a_static_member_that_runs_again_is_not_gone(self):
        offsets = {'name': '__consumer_offsets', 'assignment': [[3, 2]]}
        result = run(cluster={'config': {'broker.session.timeout.ms': 40_000}},
                     topics=[ON_ONE, offsets], phases=course(80),
                     clients=[SOURCE, member(static=True)],
                     faults=[fault(10, 'crash', 'client(consumer-1)', 2),
                             fault(10, 'pause', 'broker(3)', 20)])
        self.assertAlmostEqual(lasted(result, 'reads', 'is gone'), 2, delta=0.5)

    def test_a_static_kip_848_member_waits_for_its_own_old_session(self):
        result = run(clients=[SOURCE, member(static=True, config={'group.protocol': 'consumer'})],
                     faults=[fault(10, 'crash', 'client(consumer-1)', 3)], phases=course(70))
        self.wait(result, 'without_reads', 40, 46, 'member died',
                  'group.consumer.session.timeout.ms')

    def test_a_rebalance_assigns_no_partition_that_its_leader_does_not_know(self):
        keyed = producer(rate='20/s', keys={'uniform': [0, 99]},
                         config={'metadata.max.age.ms': 1000})
        late = member(name='b', start='5s', config={'session.timeout.ms': 200_000})
        result = run(clients=[keyed, member(name='a'), late], duration='90s',
                     faults=[fault(15, 'crash', 'client(b-1)'),
                             fault(16, 'add partitions', {'topic': 't', 'partitions': 2})])
        self.wait(result, 'without_reads', 280, 290, 'not assigned', 'metadata.max.age.ms')
        self.assertEqual(lasted(result, 'reads', 'is gone'), 0)

    def test_a_session_that_ends_after_the_next_metadata_refresh_decides(self):
        keyed = producer(rate='20/s', keys={'uniform': [0, 99]},
                         config={'metadata.max.age.ms': 1000})
        result = run(clients=[keyed, member(name='a', config={'metadata.max.age.ms': 60_000}),
                              member(name='b', start='5s', config={'session.timeout.ms': 50_000}),
                              member(name='c', start='22s')], duration='120s',
                     faults=[fault(20, 'crash', 'client(b-1)'),
                             fault(21, 'add partitions', {'topic': 't', 'partitions': 4})])
        self.assertGreater(lasted(result, 'reads', 'b-1 is gone'), 40)


class StuckApplications(Case):
    def stuck(self, static, per_poll, *faults):
        own = {'static': static, 'config': {'max.poll.interval.ms': 10_000}}
        spread = producer(rate='20/s', config={'logarium.partitioner': 'round-robin'})
        return run(topics=[{'name': 't', 'partitions': 2}], phases=course(80), faults=faults,
                   clients=[spread, member(name='w', **own),
                            member(name='h', processing={'per poll': per_poll}, **own)],
                   expect={'at most': {'seconds without reads': 5}})

    def test_a_static_member_that_stops_polling_keeps_its_partitions_for_a_session(self):
        result = self.stuck(True, '90s')
        self.wait(result, 'without_reads', 42, 48, 'member hangs', 'session.timeout.ms')
        self.assertFalse(result['as_expected'])

    def test_a_dynamic_one_is_replaced_at_the_next_heartbeat(self):
        self.assertTrue(self.stuck(False, '90s')['as_expected'])

    def test_one_whose_leave_group_is_lost_keeps_them_too(self):
        lost = fault(8, 'filter', {'api': 'LeaveGroup', 'messages': 'request', 'count': 1})
        self.wait(self.stuck(False, '90s', lost), 'without_reads', 42, 48, 'member hangs',
                  'session.timeout.ms')

    def test_a_member_that_cannot_take_over_changes_no_figure(self):
        stuck = member(name='h', processing={'per poll': '90s'},
                       config={'max.poll.interval.ms': 10_000,
                               'partition.assignment.strategy': 'range'})
        refused = member(start='5s', config={'partition.assignment.strategy': 'roundrobin'})
        slow = fault(8, 'latency', {'from': 'clients', 'to': 'brokers', 'by': '300ms'}, 20)
        stalls = [run(topics=[{'name': 't'}, {'name': 'u'}], clients=[SOURCE, stuck, *others],
                      faults=[slow], phases=course(60))['counts']['seconds without reads']
                  for others in ([], [refused], [member(topics='u')])]
        self.assertLess(max(stalls) - min(stalls), 15, stalls)

    def test_a_partition_waits_for_a_stuck_member_until_its_poll_interval_ends(self):
        """The member's first poll returns at about 12 s."""
        for protocol, event in (('classic', fault(30, 'join', 'g')),
                                ('consumer', fault(30, 'crash', 'client(w-1)'))):
            config = {'group.protocol': protocol}
            result = run(topics=[{'name': 't', 'partitions': 3}], phases=course(380),
                         faults=[event],
                         clients=[producer(rate='10/s', keys={'uniform': [0, 999]}),
                                  member(name='w', count=2, config=config),
                                  member(name='h', start='10s', config=config,
                                         processing={'per poll': '400s'})])
            cause = self.wait(result, 'without_reads', 275, 290, 'rebalancing',
                              'max.poll.interval.ms')
            self.assertIn('h-1 polls', cause['text'])

    def test_work_within_the_interval_is_no_stall(self):
        self.assertEqual(self.stuck(True, '8s')['counts']['seconds without reads'], 0)


class AbandonedTransactions(Case):
    """The transaction begins at 10 s and times out at 15 s. Its coordinator looks every 10 s, so
    it has certainly missed a check at 26 s."""

    def abandoned(self, *faults, min_isr=1, timeout=5000, seconds=70):
        state = {'name': '__transaction_state', 'assignment': [[3, 2]],
                 'config': {'min.insync.replicas': min_isr}}
        bank = {'topic': 't', 'pause': '1s', 'producer config': {'transaction.timeout.ms': timeout}}
        return run(cluster={'config': {'broker.session.timeout.ms': 40_000}},
                   topics=[ON_ONE, state], phases=course(seconds),
                   clients=[SOURCE, {'transfers': bank},
                            {'consumer': {'assign': 't', 'config': COMMITTED}}],
                   faults=[fault(10.5, 'crash', 'client(transfers-1)'), *faults])

    def test_a_coordinator_that_works_leaves_the_timeout_or_its_checks_to_decide(self):
        interval = 'transaction.abort.timed.out.transaction.cleanup.interval.ms'
        own = 'transaction.timeout.ms'
        for timeout, seconds, setting in (5000, 10, interval), (9000, 10, own), (15_000, 20, own):
            self.wait(self.abandoned(timeout=timeout), 'without_reads', seconds - 1, seconds + 1,
                      'open transaction', setting)

    def test_the_timeout_ends_the_transaction_of_a_producer_that_is_cut_off(self):
        bank = {'transfers': {'topic': 't', 'rate': '2/s', 'pause': '400ms'}}
        for seconds, least, most in (100, 60, 71), (50, 50, 60):
            cut = {'when': {'transaction joined': 'transfers-1', 'nth': 5}, 'delay': '100ms',
                   'cut': {'from': 'client(transfers-1)'}, 'for': f'{seconds}s'}
            result = run(topics=[ON_ONE], phases=course(130), faults=[cut],
                         clients=[SOURCE, bank, {'consumer': {'assign': 't', 'config': COMMITTED}}])
            self.wait(result, 'without_reads', least, most, 'open transaction',
                      'transaction.timeout.ms')
            self.assertGreater(lasted(result, 'reads', 'a network partition'), 10)

    def test_a_coordinator_that_cannot_abort_is_the_cause(self):
        for result, words, seconds in (
                (self.abandoned(fault(12, 'crash', 'broker(3)')), 'broker-3 is down', 52 - 26),
                (self.abandoned(fault(12, 'stop', 'broker(2)', 43), min_isr=2), 'too few', 55 - 20),
                (self.abandoned(fault(12, 'cut', {'from': 'broker(3)', 'to': 'broker(1)'}, 35)),
                 'markers do not arrive', 50 - 20)):
            self.assertAlmostEqual(lasted(result, 'reads', words), seconds, delta=3)
            self.assertNotIn('transaction.timeout.ms', settings(result))

    def test_a_shorter_timeout_would_have_come_before_the_coordinator_failed(self):
        result = self.abandoned(fault(45, 'stop', 'broker(2)', 25), min_isr=2, timeout=40_000)
        self.assertIn('transaction.timeout.ms', settings(result))

    def test_a_shorter_timeout_would_have_come_once_the_coordinator_worked_again(self):
        """It can abort from 57 s on, so at its check at 60 s instead of that at 80 s."""
        for timeout, seconds in (60_000, 70), (10_000, 50):
            result = self.abandoned(fault(12, 'stop', 'broker(2)', 45), min_isr=2, timeout=timeout,
                                    seconds=90)
            self.assertAlmostEqual(result['counts']['seconds without reads'], seconds, delta=1)
            self.assertEqual('transaction.timeout.ms' in settings(result), timeout == 60_000)

    def test_a_new_coordinator_does_not_make_its_checks_decide(self):
        result = self.abandoned(fault(29, 'stop', 'broker(3)'), timeout=20_000)
        self.wait(result, 'without_reads', 25, 32, 'open transaction', 'transaction.timeout.ms')

    def test_a_restart_before_the_check_that_a_shorter_timeout_would_meet(self):
        """With 10 s the transaction would time out at 20.2 s, and be aborted at 30 s."""
        for restart, named in (28, False), (35, True):
            result = self.abandoned(fault(restart, 'restart', 'client(transfers-1)'),
                                    timeout=60_000)
            self.assertAlmostEqual(lasted(result, 'reads', 'open transaction'), restart - 10,
                                   delta=1)
            self.assertEqual('transaction.timeout.ms' in settings(result), named)

    def test_a_follower_that_misses_the_marker_lags(self):
        selector = 'org.apache.kafka.common.replica.RackAwareReplicaSelector'
        state = {'name': '__transaction_state', 'assignment': [[2]],
                 'config': {'min.insync.replicas': 1}}
        bank = {'topic': 't', 'pause': '800ms', 'producer config': {'transaction.timeout.ms': 5000}}
        near = {**COMMITTED, 'client.rack': 'c', 'metadata.max.age.ms': 50_000}
        result = run(cluster={'racks': ['a', 'b', 'c'],
                              'config': {'replica.selector.class': selector,
                                         'replica.lag.time.max.ms': 3000}},
                     topics=[{'name': 't', 'assignment': [[1, 2, 3]]}, state], phases=course(60),
                     clients=[SOURCE, {'transfers': bank},
                              {'consumer': {'assign': 't', 'config': near}}],
                     faults=[fault(10.5, 'crash', 'client(transfers-1)'),
                             fault(12, 'cut', {'from': 'broker(3)', 'to': 'broker(1)'})])
        self.wait(result, 'without_reads', 39, 42, 'lagging replica', 'metadata.max.age.ms')


class OneCommit(Case):
    def test_a_replica_that_leaves_the_isr_and_is_elected_at_once_is_elected_uncleanly(self):
        """The session expires while the controller has not yet committed the smaller ISR."""
        config = {'broker.heartbeat.interval.ms': 500, 'broker.session.timeout.ms': 2000,
                  'replica.lag.time.max.ms': 1000}
        unclean = {'unclean.leader.election.enable': True}
        result = run(seed=554, cluster={'controllers': 1, 'config': config}, phases=course(16),
                     topics=[{'name': 'orders', 'assignment': [[2, 3, 1]]},
                             {'name': 'events', 'assignment': [[1, 2]], 'config': unclean}],
                     clients=[producer('orders', rate='10/s'), producer('events', rate='4/s')],
                     faults=[fault(1, 'new address', 'broker(1)'),
                             fault(4, 'cut', {'from': 'broker(1)', 'to': 'broker(2)'}),
                             fault(5.4, 'expire', 'broker(2)')])
        self.assertEqual(result['violations'], [])
        self.assertEqual(result['counts']['unclean elections'], 1)
        self.assertGreater(result['counts']['lost'], 0)


if __name__ == '__main__':
    unittest.main()
