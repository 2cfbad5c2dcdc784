#!/usr/bin/env python3
"""Requests that keep failing or are held back: the report names that, and not what the client does
between two attempts. Finds the program in $LOGARIUM."""

import unittest

from verdict_test import Case, member, producer, run

READER = {'consumer': {'name': 'c', 'assign': 't'}}


def during(kind, selection, at='10s'):
    return [{'at': at, 'for': '15s', kind: {'from': 'clients', **selection}}]


class Errors(Case):
    def test_an_error_of_a_whole_fetch_is_named(self):
        for error in 'KAFKA_STORAGE_ERROR', 'NOT_LEADER_OR_FOLLOWER', 'UNKNOWN_SERVER_ERROR':
            result = run(clients=[producer(rate='20/s'), READER],
                         faults=during('error code', {'api': 'Fetch', 'error': error}))
            self.wait(result, 'without_reads', 14.5, 16.5, error)

    def test_an_error_that_keeps_a_member_from_joining_is_named(self):
        for api in 'JoinGroup', 'SyncGroup':
            error = {'api': api, 'error': 'COORDINATOR_NOT_AVAILABLE'}
            result = run(clients=[producer(rate='20/s'), member()],
                         cluster={'config': {'group.initial.rebalance.delay.ms': 0}},
                         faults=during('error code', error, at='0s'))
            cause = self.wait(result, 'without_reads', 14, 17, 'COORDINATOR_NOT_AVAILABLE')
            self.assertGreater(cause['lasted_s'], 13)

    def test_a_healthy_start_of_a_group_is_no_error(self):
        result = run(clients=[producer(rate='20/s'), member(count=3)])
        self.assertEqual(result['availability']['without_reads'], [])


class PastErrors(Case):
    MOVE = {'at': '4s', 'move leader': {'partition': 't-1', 'to': 'follower(t-1)[0]'}}

    def reads(self, reader, *faults):
        return run(cluster={'controllers': 1}, topics=[{'name': 't', 'partitions': 4}],
                   clients=[producer(rate='10/s', keys={'uniform': [0, 999]}), reader],
                   faults=list(faults), duration='90s', phases=[{'chaos': '30s'}])

    def slow(self):
        return member(config={'max.poll.records': 10}, processing={'per record': '150ms'})

    def test_after_a_leader_move_a_slow_consumer_waits_only_for_its_own_polls(self):
        self.assertEqual(self.reads(self.slow(), self.MOVE)['availability']['without_reads'], [])

    def test_after_a_leader_move_a_held_fetch_is_the_cause(self):
        reader = member(config={'fetch.min.bytes': 1_000_000, 'fetch.max.wait.ms': 4000})
        move = {'at': '13s', 'move leader': {'partition': 't-0', 'to': 'follower(t-0)[0]'}}
        result = run(clients=[producer(rate='10/s'), reader], faults=[move])
        causes = result['availability']['without_reads'][0]['causes']
        self.assertEqual({one['why'] for one in causes if one['lasted_s'] > 0.3}, {'fetch wait'})

    def test_an_error_that_lasts_is_named_for_a_slow_consumer_too(self):
        error = {'api': 'Fetch', 'partition': 't-1', 'error': 'FENCED_LEADER_EPOCH'}
        result = self.reads(self.slow(), *during('error code', error))
        self.wait(result, 'without_reads', 10, 30, error['error'])


class Disks(Case):
    def test_a_followers_slow_disk_holds_the_high_watermark_back(self):
        slow = {'at': '4s', 'for': '14s', 'disk slow': {'target': 'broker(2)', 'by': '2s'}}
        result = run(topics=[{'name': 't', 'assignment': [[1, 2, 3]]}], faults=[slow],
                     clients=[producer(rate='1000/s', config={'acks': 1}), READER])
        self.wait(result, 'without_replication', 12, 14.5, 'slow disk', 'replica.lag.time.max.ms')

    def test_the_delay_of_a_first_rebalance_is_not_blamed_on_a_busy_disk(self):
        result = run(topics=[{'name': 't', 'config': {'flush.messages': 1}}],
                     disk={'sync latency': '30ms'}, clients=[producer(rate='1000/s'), member()],
                     cluster={'config': {'offsets.topic.num.partitions': 1}})
        self.assertEqual(result['availability']['without_reads'], [])


class Drops(Case):
    def test_dropped_fetches_are_not_blamed_on_the_backoff(self):
        for messages in 'request', 'response':
            result = run(clients=[producer(rate='20/s'), READER],
                         faults=during('filter', {'api': 'Fetch', 'messages': messages}))
            self.wait(result, 'without_reads', 14.5, 16.5, 'messages dropped')

    def test_dropped_writes_are_named(self):
        result = run(clients=[producer(rate='20/s')],
                     faults=during('filter', {'api': 'Produce', 'messages': 'request'}))
        self.wait(result, 'without_writes', 14.5, 16.5, 'messages dropped')

    def test_after_a_single_drop_a_long_backoff_is_the_cause(self):
        backoff = {'reconnect.backoff.ms': 6000, 'reconnect.backoff.max.ms': 6000}
        result = run(clients=[producer(rate='20/s', config=backoff)],
                     faults=during('filter', {'api': 'Produce', 'messages': 'request', 'count': 1}))
        self.wait(result, 'without_writes', 4, 8, 'reconnect backoff', 'reconnect.backoff.max.ms')


class Settings(Case):
    def has_effect(self, result, setting):
        tried = [one for one in result['experiments'] if one['setting'] == setting]
        self.assertTrue(tried and tried[0]['effect'], result['experiments'])

    def test_followers_that_wait_for_more_data_delay_writes(self):
        config = {'replica.fetch.min.bytes': 1_000_000, 'replica.fetch.wait.max.ms': 2000}
        result = run('--explain', cluster={'config': config}, clients=[producer(rate='20/s')])
        self.wait(result, 'without_writes', 10, 100, 'replica fetch wait',
                  'replica.fetch.min.bytes')
        self.has_effect(result, 'replica.fetch.min.bytes')

    def test_the_suggested_transaction_timeout_is_long_enough(self):
        bank = {'transfers': {'topic': 't', 'rate': '5/s', 'pause': '15s',
                              'producer config': {'transaction.timeout.ms': 1000}}}
        self.has_effect(run('--explain', clients=[bank], duration='60s'), 'transaction.timeout.ms')


class WithoutAcks(Case):
    def judge(self, largest, **more):
        return run(topics=[{'name': 't', 'config': {'max.message.bytes': largest}}],
                   clients=[producer(rate='20/s', config={'acks': 0})], duration='60s',
                   expect={'at most': {'seconds without writes': 5}}, **more)

    def test_a_limit_on_outages_is_undecided_while_nothing_is_stored(self):
        result = self.judge(50)
        self.assertEqual(result['verdict'], 'inconclusive')
        self.assertIn('40 more are in doubt', str(result['reasons']))

    def test_the_pause_after_one_dropped_record_is_not_in_doubt(self):
        error = {'api': 'Produce', 'error': 'NOT_LEADER_OR_FOLLOWER', 'count': 1}
        result = run(clients=[producer(rate='6/min', config={'acks': 0})], duration='80s',
                     faults=[{'at': '15s', 'error code': error}],
                     expect={'at most': {'seconds without writes': 5}})
        self.assertIn('1 of the records sent with acks=0', str(result['remarks']))
        self.assertTrue(result['as_expected'], result['reasons'])

    def test_other_producers_do_not_hide_one_whose_records_are_all_dropped(self):
        big = producer(name='big', rate='20/s', config={'acks': 0}, **{'value size': '5KiB'})
        for name, verdict in ('big', 'inconclusive'), ('small', 'pass'):
            result = run(topics=[{'name': 't', 'config': {'max.message.bytes': 2000}}],
                         clients=[big, producer(name='small', rate='20/s')], duration='60s',
                         expect={'at most': {f'seconds without writes of client {name}': 2}})
            self.assertEqual(result['verdict'], verdict, result['reasons'])

    def test_a_short_loss_leaves_it_decided(self):
        for seconds, expected in (2, True), (8, False):
            error = {'api': 'Produce', 'error': 'NOT_LEADER_OR_FOLLOWER'}
            faults = [{'at': '5s', 'for': f'{seconds}s', 'error code': error}]
            self.assertEqual(self.judge(100_000, faults=faults)['as_expected'], expected)


if __name__ == '__main__':
    unittest.main()
