#!/usr/bin/env python3
"""What a member does while its offsets cannot be fetched or committed. The figures in the
docstrings are from the Java client 4.4.0, with `--clients java`. Finds the program in $LOGARIUM."""

import unittest

from verdict_test import COMMITTED, Case, copier, member, producer, run

COOPERATIVE = {'assignor': 'cooperative-sticky'}
NEWER = {'config': {'group.protocol': 'consumer'}}


def refused(api, at, lasts):
    return {'at': at, 'for': lasts,
            'error code': {'api': api, 'error': 'COORDINATOR_LOAD_IN_PROGRESS'}}


def taking_over(rate, kind, lasts=25, **more):
    """The member reads t and u, and gets a new partition of u at about 20 s."""
    config = {'metadata.max.age.ms': 1000, **kind.get('config', {})}
    return {'topics': [{'name': 't'}, {'name': 'u'}], 'phases': [{'chaos': f'{lasts + 30}s'}],
            'clients': [producer(rate=rate, start='10s'),
                        member(topics=['t', 'u'], **kind | {'config': config}, **more)],
            'faults': [{'at': '19.5s', 'add partitions': {'topic': 'u', 'partitions': 2}},
                       refused('OffsetFetch', '19s', f'{lasts + 1}s')]}


def latency_s(scenario):
    return run(**scenario)['counts']['longest end-to-end latency'] / 1000


class CommittedOffsets(Case):
    def test_a_kip_848_member_stops_fetching_its_other_partitions(self):
        """Java stalls for 23.7 s."""
        result = run(**taking_over('1/s', NEWER))
        wait, = [one for one in result['availability']['without_reads'] if one['topic'] == 't']
        self.assertAlmostEqual(wait['total_s'], 24, delta=1)
        self.assertEqual(result['remarks'], [])
        self.assertRegex(wait['causes'][0]['text'],
                         'COORDINATOR_LOAD_IN_PROGRESS.*asks for no records of its other')

    def test_it_fetches_once_per_default_api_timeout(self):
        """Java's poll() throws after a stall of 59.2 s."""
        result = run(**taking_over('1/s', NEWER, lasts=100))
        self.assertAlmostEqual(result['counts']['longest unread'], 59_000, delta=1000)
        self.assertIn('may throw TimeoutException', str(result['remarks']))

    def test_an_injected_error_is_not_taken_for_a_transaction(self):
        scenario = taking_over('1/s', NEWER, lasts=100)
        scenario['faults'][1]['error code']['error'] = 'UNSTABLE_OFFSET_COMMIT'
        result = run(**scenario)
        self.wait(result, 'without_reads', 95, 100, 'UNSTABLE_OFFSET_COMMIT')
        self.assertEqual(result['remarks'], [])

    def test_polls_that_return_records_keep_it_fetching(self):
        self.assertLess(latency_s(taking_over('100/s', NEWER)), 0.3)

    def test_each_poll_of_a_classic_member_blocks(self):
        """It gets at most 500 of 1,000 records a second. With Java a record waits for 13.0 s."""
        slow = taking_over('1000/s', COOPERATIVE, **{'poll timeout': '1s'})
        self.assertAlmostEqual(latency_s(slow), 13, delta=1)
        self.assertLess(latency_s(taking_over('1000/s', COOPERATIVE)), 0.5)


def handing_over():
    return {'topics': [{'name': 't', 'partitions': 2}], 'phases': [{'chaos': '55s'}],
            'clients': [producer(keys={'uniform': [0, 9999]}), member(name='w', **COOPERATIVE),
                        member(name='y', start='20s', **COOPERATIVE)],
            'faults': [refused('OffsetCommit', '19s', '20s')]}


class Commits(Case):
    def test_a_repeated_commit_before_a_rebalance_has_the_newest_positions(self):
        """Java delivers one record twice."""
        result = run(**handing_over())
        self.assertGreater(result['counts']['longest rebalance'], 15_000)
        self.assertLess(result['counts']['delivered twice'], 20)

    def test_the_error_of_a_refused_heartbeat_is_named(self):
        fault = {'at': '8s', 'for': '30s',
                 'error code': {'api': 'Heartbeat', 'error': 'COORDINATOR_NOT_AVAILABLE'}}
        result = run(clients=[producer(), member(count=2)], faults=[fault],
                     phases=[{'chaos': '40s'}])
        self.wait(result, 'without_offset_commits', 20, 31, 'COORDINATOR_NOT_AVAILABLE')


class Copiers(Case):
    def test_transactions_abort_until_a_cooperative_member_has_its_assignment(self):
        def aborted(delay):
            slow = {'api': 'SyncGroup', 'from': 'client(w-1)', 'by': delay}
            return run(topics=[{'name': 'in', 'partitions': 4}, {'name': 'out'}],
                       phases=[{'chaos': '40s'}],
                       clients=[producer('in'),
                                copier(name='w', **COOPERATIVE),
                                copier(name='y', start='20s',
                                       **COOPERATIVE)],
                       faults=[{'at': '19s', 'for': '10s', 'latency': slow}],
                       )['counts']['aborted transactions']
        self.assertGreater(aborted('5s'), aborted('1ms') + 5)

    def test_the_error_of_a_group_coordinator_that_refuses_offsets_is_named(self):
        for error in 'COORDINATOR_NOT_AVAILABLE', 'NOT_COORDINATOR':
            fault = {'at': '10s', 'for': '20s',
                     'error code': {'api': 'TxnOffsetCommit', 'error': error}}
            result = run(topics=[{'name': 'in'}, {'name': 'out'}], phases=[{'chaos': '40s'}],
                         clients=[producer('in'), copier()], faults=[fault])
            self.wait(result, 'without_commits', 19, 22, error)

    def test_a_slow_verification_of_its_offsets_is_the_cause_from_the_start(self):
        slow = {'at': '8s', 'for': '30s',
                'latency': {'api': 'AddPartitionsToTxn', 'messages': 'request', 'by': '5s'}}
        result = run(topics=[{'name': 'in'}, {'name': 'out', 'assignment': [[1]]},
                             {'name': '__transaction_state', 'assignment': [[1]]},
                             {'name': '__consumer_offsets', 'assignment': [[2]]}],
                     phases=[{'chaos': '40s'}], clients=[producer('in'), copier()], faults=[slow])
        cause = self.wait(result, 'without_commits', 25, 31, 'not verified')
        self.assertGreater(cause['lasted_s'], 25)

    def test_one_without_a_committed_offset_goes_back_to_its_first_input(self):
        latest = {'consumer config': {'auto.offset.reset': 'latest', **COMMITTED}}
        fence = {'api': 'EndTxn', 'error': 'PRODUCER_FENCED', 'count': 1}
        result = run(topics=[{'name': 'in'}, {'name': 'out'}], duration='40s',
                     clients=[producer('in', start='10s'),
                              copier(**latest)],
                     faults=[{'at': '5s', 'error code': fence}])
        self.assertEqual((result['verdict'], result['counts']['inputs lost']), ('pass', 0))


class BothProtocols(Case):
    def test_classic_members_of_a_kip_848_group_get_new_partitions(self):
        """KAFKA-21458."""
        result = run(cluster={'config': {'group.consumer.migration.policy': 'upgrade'}},
                     phases=[{'chaos': '50s'}],
                     clients=[producer(config={'metadata.max.age.ms': 1000},
                                       keys={'uniform': [0, 999]}),
                              member(name='w'), member(name='y', start='8s', **NEWER)],
                     faults=[{'at': '20s', 'leave': 'client(y-1)'},
                             {'at': '30s', 'add partitions': {'topic': 't', 'partitions': 3}}])
        self.assertEqual((result['verdict'], result['counts']['undelivered']), ('pass', 0))
        self.assertLess(result['counts']['longest unread'], 5000)


if __name__ == '__main__':
    unittest.main()
