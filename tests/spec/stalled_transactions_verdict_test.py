#!/usr/bin/env python3
"""Applications that commit nothing although no call of theirs waits, TLS faults between the brokers
of a transaction, and transactions that end late. Finds the program in $LOGARIUM."""

import unittest

from verdict_test import COMMITTED, Case, copier, producer, run


def chaos(clients, *faults, **more):
    return run(phases=[{'chaos': '40s'}], clients=clients, faults=list(faults), **more)


def bank(**more):
    return {'transfers': {'name': 'x', 'topic': 't', 'rate': '5/s', **more}}


def stalled(result):
    return result['counts']['seconds without commits']


class Fenced(Case):
    def test_it_waits_until_its_restart_or_the_end_of_its_work(self):
        error = {'api': 'EndTxn', 'error': 'PRODUCER_FENCED', 'count': 1}
        for restart, seconds in ('20s', 20), ('1h', 30):
            result = chaos([bank(**{'restart after': restart})], {'at': '10s', 'error code': error})
            self.assertAlmostEqual(stalled(result), seconds, delta=1)

    def test_it_does_not_wait_while_a_twin_works(self):
        shared = {'restart after': '1h', 'producer config': {'transactional.id': 'one'}}
        for count, seconds in (1000, 0), (50, 20):
            twin = bank(name='y', start='10s', transactions=count, **shared)
            self.assertAlmostEqual(stalled(chaos([bank(**shared), twin])), seconds, delta=1)


class Restores(Case):
    def test_an_open_transaction_of_another_instance_blocks_it(self):
        crash = {'at': '10s', 'crash': 'client(x-2)', 'for': '25s'}
        self.assertEqual(stalled(chaos([bank(count=2, pause='1s')], crash)), 0)
        result = chaos([bank(count=2, pause='1s')], crash, {'at': '12s', 'restart': 'client(x-1)'})
        self.wait(result, 'without_commits', 22, 24, 'open transaction', 'transaction.timeout.ms')


class CrashLoops(Case):
    def crashing(self, every, down, times):
        worker = copier(name='c', static=True, processing={'per poll': '3s'})
        return chaos([producer('in', rate='10/s'), worker],
                     *({'at': f'{10 + every * i}s', 'crash': 'client(c-1)', 'for': down}
                       for i in range(times)), topics=[{'name': 'in'}, {'name': 'out'}])

    def test_transactions_that_keep_dying_are_one_wait(self):
        """From 10 s until 3 s after the last crash at 28 s."""
        cause = self.wait(self.crashing(2, '200ms', 10), 'without_commits', 21, 22, 'client down')
        self.assertIn('keeps crashing', cause['text'])

    def test_single_crashes_and_long_downtimes_are_none(self):
        self.assertEqual(stalled(self.crashing(5, '200ms', 4)), 0)
        self.assertEqual(stalled(self.crashing(14, '12s', 2)), 0)

    def test_slow_restarts_count(self):
        self.assertAlmostEqual(stalled(self.crashing(7, '5s', 3)), 14 + 5 + 3, delta=1)

    def test_the_restore_of_transfers_does_not_end_the_wait(self):
        crashes = ({'at': f'{at}s', 'crash': 'client(x-1)', 'for': '200ms'}
                   for at in range(10, 30, 2))
        self.wait(chaos([bank(pause='3s')], *crashes), 'without_commits', 21, 22, 'client down')


class BetweenBrokers(Case):
    def secured(self, fault, other):
        return chaos([bank()], {'at': '5s', 'for': '21s', **fault},
                     {'at': '6s', 'reset': {'from': 'broker(1)', 'to': other}},
                     cluster={'brokers': 6, 'security': {'protocol': 'ssl'},
                              'config': {'transaction.state.log.num.partitions': 1}},
                     topics=[{'name': 't', 'assignment': [[1, 2, 3]]},
                             {'name': '__transaction_state', 'assignment': [[4, 5, 6]]}])

    def test_a_certificate_stops_markers_or_the_verification(self):
        for broker in 1, 4:
            result = self.secured({'expire certificate': f'broker({broker})'}, 'broker(4)')
            cause = self.wait(result, 'without_commits', 19, 23, 'expired certificate')
            self.assertEqual(cause['node'], f'broker-{broker}')

    def test_the_end_with_the_slow_handshake_is_named(self):
        result = self.secured({'slow handshake': {'target': 'broker(2)', 'by': '6s'}}, 'broker(2)')
        cause = self.wait(result, 'without_commits', 5, 8, 'slow handshake')
        self.assertEqual(cause['node'], 'broker-2')


class EndsLate(Case):
    """A producer dies at 5.5 s. Its timeout of 10 s runs out before the coordinator's check at 20 s
    of the cluster's clock."""

    def abandoned(self, fault, min_isr=2, min_isr_of_log=2, options=()):
        config = {'transactional.id': 'p', 'transaction.timeout.ms': '10s'}
        return run(
            *options, phases=[{'chaos': '60s'}],
            cluster={'config': {'transaction.state.log.num.partitions': 1,
                                'transaction.state.log.min.isr': min_isr_of_log}},
            topics=[{'name': 't', 'assignment': [[1, 2, 3]],
                     'config': {'min.insync.replicas': min_isr}}],
            clients=[producer(name='p', rate='20/s', config=config,
                              **{'transaction duration': '1s'}),
                     producer(name='q', rate='20/s', records=115),
                     {'consumer': {'assign': 't', 'config': COMMITTED}}],
            faults=[{'at': '5.5s', 'crash': 'client(p-1)'}, fault])

    AWAY = {'at': '6s', 'for': '44s', 'stop': 'broker(3)'}

    def assert_setting_decides(self, result, most_s):
        self.assertLess(min(one['after_s'] for one in result['experiments']), most_s)
        self.assertTrue(all(one['effect'] for one in result['experiments']), result['experiments'])

    def test_a_partition_under_min_isr_refuses_the_marker(self):
        result = self.abandoned(self.AWAY, min_isr=3, options=['--explain'])
        cause = self.wait(result, 'without_reads', 44, 47, 'under min ISR', 'min.insync.replicas')
        self.assertAlmostEqual(cause['lasted_s'], 30, delta=2)
        self.assertIn('marker', cause['text'])
        self.assert_setting_decides(result, 16)

    def test_the_coordinator_cannot_write_the_abort(self):
        result = self.abandoned(self.AWAY, min_isr_of_log=3, options=['--explain'])
        cause = self.wait(result, 'without_reads', 44, 56, '__transaction_state: under min ISR',
                          'transaction.state.log.min.isr')
        self.assertAlmostEqual(cause['lasted_s'], 30, delta=2)
        self.assert_setting_decides(result, 16)

    def test_a_stopped_follower_that_nothing_needs_is_no_cause(self):
        self.wait(self.abandoned(self.AWAY), 'without_reads', 13, 16, 'open transaction',
                  'transaction.timeout.ms')

    def test_transactions_for_a_deleted_topic_do_not_blame_their_timeout(self):
        config = {'transactional.id': 'p', 'transaction.timeout.ms': '10s'}
        result = chaos([producer(rate='20/s', config=config, **{'transaction duration': '5s'})],
                       {'at': '7s', 'delete topic': 't'},
                       {'at': '37s', 'create topic': {'name': 't'}})
        self.wait(result, 'without_commits', 30, 33, 'UNKNOWN_TOPIC')
        self.assertNotIn('transaction.timeout.ms', str(result['availability']))

    def test_set_reaches_a_transaction_log_that_the_scenario_lists(self):
        log = {'name': '__transaction_state', 'assignment': [[1, 2, 3]],
               'config': {'min.insync.replicas': 2}}
        case = {'topics': [{'name': 't'}, log], 'clients': [bank()], 'phases': [{'chaos': '40s'}],
                'faults': [{'at': '5s', 'for': '30s', 'stop': 'broker(3)'}]}
        self.assertEqual(stalled(run(**case)), 0)
        result = run('--set', 'transaction.state.log.min.isr=3', **case)
        self.assertAlmostEqual(stalled(result), 30, delta=2)
        result = run(cluster={'config': {'transaction.state.log.min.isr': 3}}, **case)
        self.assertEqual(stalled(result), 0)
        self.assertIn('transaction.state.log.min.isr has no effect', str(result))


if __name__ == '__main__':
    unittest.main()
