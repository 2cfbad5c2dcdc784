#!/usr/bin/env python3
"""A healthy cluster in which a size limit, a quota or an expiry stops a client: the report names
it, and no setting without effect. Finds the program in $LOGARIUM."""

import unittest

from long_faults_verdict_test import fault, lasted
from throughput_verdict_test import distant
from verdict_test import Case, copier, member, producer, run

WRITER = producer(rate='20/s')
PIPELINE = [{'name': 'in'}, {'name': 'out'}]


def chaos(seconds, *faults, **scenario):
    phases = [{'chaos': f'{seconds}s'}, {'heal': 'all'}, {'quiesce': {'within': '60s'}}]
    return run(duration='300s', phases=phases, faults=faults, **scenario)


def limited(most, partitions, **reader):
    return {'cluster': {'config': {'message.max.bytes': most}},
            'topics': [{'name': 't', 'partitions': partitions}],
            'clients': [WRITER, member(name='c', **reader)]}


def refusal(api, error, seconds):
    return fault(10, 'error code', {'api': api, 'error': error}, seconds)


class GroupRecords(Case):
    JOIN = fault(10, 'join', {'group': 'g', 'members': 5})

    def test_a_rebalance_waits_for_the_sessions_of_members_that_have_stopped(self):
        result = chaos(110, self.JOIN, **limited(600, 4))
        self.assertGreater(lasted(result, 'reads', 'has stopped after UNKNOWN_SERVER_ERROR'), 80)
        causes = result['availability']['without_reads'][0]['causes']
        self.assertEqual({one.get('setting') for one in causes} - {None}, {'session.timeout.ms'})
        self.assertGreater(lasted(result, 'reads', 'message.max.bytes'), 80)

    def test_a_stopped_member_is_no_cause_once_its_session_is_over(self):
        result = chaos(170, self.JOIN, fault(110, 'crash', 'client(c-6)'),
                       fault(111, 'leave', 'client(c-5)'), **limited(600, 4))
        later = {one['why'] for wait in result['availability']['without_reads']
                 for one in wait['stretches'] if one['from_s'] > 110}
        self.assertEqual(later, {'member died'})

    def test_the_limit_is_named_for_kip_848_and_for_offset_commits(self):
        result = chaos(30, **limited(600, 40, config={'group.protocol': 'consumer'}))
        self.assertGreater(lasted(result, 'reads', 'message.max.bytes'), 80)
        result = chaos(30, **limited(1000, 40))
        self.assertGreater(lasted(result, 'offset_commits', 'message.max.bytes'), 19)

    def test_it_is_not_named_for_the_same_error_from_a_fault(self):
        result = chaos(30, refusal('OffsetCommit', 'UNKNOWN_SERVER_ERROR', 15), **limited(1000, 1))
        self.assertGreater(lasted(result, 'offset_commits', 'UNKNOWN_SERVER_ERROR'), 9)
        self.assertEqual(lasted(result, 'offset_commits', 'message.max.bytes'), 0)


class FailingOutputs(Case):
    def copy(self, *faults, records, **more):
        worker = copier(guarantee='at least once',
                        **{'consumer config': {'max.poll.records': records}})
        return chaos(40, *faults, topics=PIPELINE, clients=[producer('in', rate='20/s'), worker],
                     **more)

    def limit(self, at, most):
        return fault(at, 'change config', {'topic': 'out', 'config': {'max.message.bytes': most}})

    def test_a_copier_that_reads_its_inputs_again_waits_for_its_outputs(self):
        result = self.copy(self.limit(10, 100), self.limit(30, 1000000), records=10)
        self.wait(result, 'longest_read', 18, 21, 'MESSAGE_TOO_LARGE')
        self.assertNotIn('max.poll.records', str(result['availability']))

    def test_outputs_that_failed_earlier_do_not_hide_small_polls(self):
        result = self.copy(self.limit(5, 100), self.limit(6, 1000000), records=1,
                           network=distant('client(copier-1)', '25ms'))
        self.wait(result, 'longest_read', 5, 60, 'round trips', 'max.poll.records')


class FailingCommits(Case):
    def goes_on(self, result):
        return result['availability']['without_offset_commits'][0]['stretches'][-1]['goes_on']

    def test_commits_that_never_succeed_wait_to_the_end_of_the_run(self):
        result = chaos(30, **limited(1000, 40))
        self.wait(result, 'without_offset_commits', 22, 25, 'UNKNOWN_SERVER_ERROR')
        self.assertTrue(self.goes_on(result))

    def test_a_success_or_the_end_of_the_consumer_ends_the_wait(self):
        for partitions, event in ((1, refusal('OffsetCommit', 'UNKNOWN_SERVER_ERROR', 15)),
                                  (40, fault(29, 'leave', 'members(g)'))):
            self.assertFalse(self.goes_on(chaos(30, event, **limited(1000, partitions))), event)


class StaticMembers(Case):
    def test_one_that_runs_again_has_not_stopped(self):
        error = {'api': 'JoinGroup', 'error': 'COORDINATOR_LOAD_IN_PROGRESS'}
        result = chaos(45, fault(10, 'stop', 'members(g)', 10), fault(19, 'error code', error, 20),
                       clients=[producer(rate='10/s'), member(static=True)])
        self.assertGreater(lasted(result, 'reads', 'COORDINATOR_LOAD_IN_PROGRESS'), 15)


class LargeBatches(Case):
    def write(self, config):
        writer = producer(rate='200/s', keys={'uniform': [0, 999]},
                          config={'linger.ms': 100, **config})
        return chaos(20, topics=[{'name': 't', 'partitions': 12}], clients=[writer],
                     network={'latency': '10ms'})

    def test_two_mostly_empty_batches_fill_the_buffer(self):
        result = self.write({'batch.size': 16000000})
        self.wait(result, 'longest_write', 45, 60, 'buffer full', 'batch.size')
        self.assertLess(lasted(result, 'writes', 'waits for follower'), 0.5)

    def test_the_default_size_is_not_blamed_for_a_small_buffer(self):
        waits = str(self.write({'buffer.memory': 33000})['availability'])
        self.assertIn('buffer.memory', waits)
        self.assertNotIn('mostly empty', waits)


class Quotas(Case):
    def test_only_the_quota_that_is_exceeded_is_named(self):
        rates = 'producer_byte_rate', 'consumer_byte_rate'
        for client, kind, (low, high) in ('p-1', 'writes', rates), ('c-1', 'reads', rates[::-1]):
            quota = {'client.id': client, low: '2KB/s', high: '1MB/s'}
            writer = producer(name='p', rate='20/s', **{'value size': '1KB'})
            result = chaos(15, fault(5, 'set quota', quota), clients=[writer, member(name='c')])
            self.wait(result, f'without_{kind}', 10, 80, 'throttled by a quota')
            self.assertGreater(lasted(result, kind, low), 10)
            self.assertEqual(lasted(result, kind, high), 0)


class ExpiredTransactionalIds(Case):
    SETTING = 'transactional.id.expiration.ms'

    def copy(self, start, *faults):
        config = {self.SETTING: '10s',
                  'transaction.remove.expired.transaction.cleanup.interval.ms': '2s'}
        return chaos(25, *faults, cluster={'config': config}, topics=PIPELINE,
                     clients=[producer('in', rate='20/s', start=start),
                              copier(**{'restart after': '20s'})])

    def test_an_idle_copier_loses_its_id_and_restarts_after_a_second(self):
        cause = self.wait(self.copy('20s'), 'without_commits', 1, 2, 'INVALID_PRODUCER_ID_MAPPING')
        self.assertIn(self.SETTING, cause['text'])

    def test_the_same_error_from_a_fault_is_no_expiry(self):
        result = self.copy('0s', refusal('EndTxn', 'INVALID_PRODUCER_ID_MAPPING', 3))
        self.assertGreater(lasted(result, 'commits', 'INVALID_PRODUCER_ID_MAPPING'), 1)
        self.assertEqual(lasted(result, 'commits', self.SETTING), 0)


class RequestQuota(Case):
    def test_half_a_percent_allows_50_requests_a_second(self):
        def throttled(share, rate):
            quota = {'at': '0s', 'set quota': {'client.id': 'w-1', 'request_percentage': share}}
            writer = producer(name='w', rate=f'{rate}/s', config={'linger.ms': 0})
            return chaos(30, quota, clients=[writer])['counts']['throttled responses'] > 0
        self.assertEqual([throttled(0.5, 45), throttled(0.5, 60), throttled('0.7', 60)],
                         [False, True, False])

    def test_a_consumer_that_stays_over_it_gets_records_in_bursts(self):
        """On Kafka 4.4.0 the longest end-to-end latency is 11.1 s."""
        quota = {'at': '5s', 'set quota': {'client.id': 'w-1', 'request_percentage': 1}}
        result = chaos(45, quota, clients=[WRITER, member(name='w',
                                                          config={'fetch.max.wait.ms': 0})])
        self.assertAlmostEqual(result['counts']['longest end-to-end latency'], 11_000, delta=1000)
        self.wait(result, 'without_reads', 30, 50, 'throttled by a quota')


if __name__ == '__main__':
    unittest.main()
