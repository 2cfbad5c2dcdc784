#!/usr/bin/env python3
"""Verdicts and causes where a fault meets another event. Finds the program in $LOGARIUM."""

import unittest

from verdict_test import Case, call, copier, member, producer, reader_in, run

WRITER = producer(rate='10/s')
KEYED = producer(rate='10/s', keys={'uniform': [0, 99]})
APART = [{'name': 't', 'assignment': [[1]]}, {'name': '__consumer_offsets', 'assignment': [[2, 3]]}]


def chaos(seconds, **scenario):
    return {'duration': f'{seconds + 20}s', **scenario}


def causes(result, kind):
    return ' '.join(one['text'] for wait in result['availability'][kind] for one in wait['causes']
                    if one['lasted_s'] > 1)


class Stalls(Case):
    def test_a_first_rebalance_that_starts_again_is_a_stall(self):
        case = chaos(20, topics=APART, clients=[WRITER, member()])
        self.assertEqual(run(**case)['counts']['seconds without reads'], 0)
        moves = [{'at': f'{at}s', 'move coordinator': 'g'} for at in (2, 4, 6, 8)]
        self.wait(run(**case, faults=moves), 'without_reads', 8.5, 10, 'rebalancing',
                  'group.initial.rebalance.delay.ms')

    def test_a_commit_that_is_stalled_at_the_heal_is_awaited(self):
        drop = {'at': '10s', 'filter': {'api': 'OffsetCommit', 'messages': 'request',
                                        'silent': True, 'count': 1}}
        for limit, met in (20, False), (40, True):  # request.timeout.ms is 30 s
            result = run(**chaos(40, phases=[{'chaos': '15s'}], clients=[WRITER, member()]),
                         faults=[drop],
                         expect={'at most': {'seconds without offset commits': limit}})
            self.assertEqual(result['as_expected'], met, result['counts'])

    def test_a_copier_whose_offsets_wait_for_verification_is_not_busy(self):
        homes = {'in': 1, 'out': 1, '__transaction_state': 1, '__consumer_offsets': 2}
        topics = [{'name': name, 'assignment': [[broker]], 'config': {'min.insync.replicas': 1}}
                  for name, broker in homes.items()]
        cut = {'at': '10050ms', 'for': '6s', 'cut': {'from': 'broker(2)', 'to': 'broker(1)'}}
        result = run(**chaos(40, topics=topics, clients=[producer('in', rate='10/s'), copier()]),
                     faults=[cut])
        self.wait(result, 'without_commits', 5, 14, 'not verified')
        self.assertGreaterEqual(result['counts']['seconds without reads'], 5)

    def test_a_crashed_member_waits_for_the_partition_of_one_that_left(self):
        result = run(**chaos(30, topics=[{'name': 't', 'partitions': 2}]),
                     clients=[KEYED, member(name='w', count=2)],
                     faults=[{'at': '12s', 'crash': 'client(w-1)'},
                             {'at': '13s', 'leave': 'client(w-2)'}])
        self.assertAlmostEqual(result['counts']['partition-seconds without reads'], 2 * 44, delta=5)

    def test_a_transaction_waits_until_the_deadline(self):
        drop = {'api': 'EndTxn', 'messages': 'request', 'silent': True}
        result = run(**chaos(30, clients=[{'transfers': {'topic': 't', 'rate': '10/s'}}]),
                     phases=[{'quiesce': '20s'}], faults=[{'at': '29s', 'filter': drop}])
        self.assertEqual(result['counts']['seconds without commits'], 50 - 29)


class Causes(Case):
    def test_a_copier_that_gets_no_producer_id(self):
        refusal = {'api': 'InitProducerId', 'error': 'COORDINATOR_LOAD_IN_PROGRESS',
                   'from': 'client(copier-1)'}
        result = run(**chaos(30, topics=[{'name': 'in'}, {'name': 'out'}]),
                     clients=[producer('in', rate='10/s'), copier()],
                     faults=[{'at': '0s', 'for': '20s', 'error code': refusal}])
        self.assertIn('COORDINATOR_LOAD_IN_PROGRESS', causes(result, 'without_reads'))

    def test_a_member_that_died_in_the_first_rebalance(self):
        result = run(**chaos(40, topics=[{'name': 't', 'partitions': 2}]),
                     clients=[KEYED,
                              member(name='first'), member(name='second', start='1s')],
                     faults=[{'at': '2s', 'crash': 'client(second-1)'}])
        self.wait(result, 'without_reads', 30, 55, 'member died', 'session.timeout.ms')

    def test_a_member_that_recovered_is_not_blamed(self):
        result = run(**chaos(40, topics=[{'name': 't', 'partitions': 3}]),
                     clients=[KEYED, member(name='early'), member(name='dead', start='1s')],
                     faults=[{'at': '1ms', 'for': '100ms', 'crash': 'client(early-1)'},
                             {'at': '2s', 'crash': 'client(dead-1)'}])
        self.assertIn('dead-1 is gone', causes(result, 'without_reads'))

    def test_replication_that_stalled_before_the_consumer_started(self):
        plain = {'acks': '1', 'enable.idempotence': False}
        result = run(**chaos(40, topics=[{'name': 't', 'assignment': [[1, 2]]}]),
                     clients=[producer(config=plain), member(start='20s')],
                     faults=[{'at': '2s', 'for': '5s', 'pause': 'broker(2)'}])
        self.assertIn('follower broker-2', causes(result, 'without_replication'))

    def test_a_short_deletion_is_not_the_cause_of_the_wait_before_it(self):
        result = run(**chaos(40, topics=APART, clients=[WRITER]), faults=[
            {'at': '2s', 'for': '23s', 'filter': {'api': 'Produce', 'messages': 'request'}},
            {'at': '22s', 'delete topic': 't'}, {'at': '25s', 'create topic': {'name': 't'}}])
        self.wait(result, 'without_writes', 22, 28, 'dropped')

    def test_a_producer_without_a_rival_is_not_fenced_by_one(self):
        topics = [{'name': name, 'assignment': [[broker]], 'config': {'min.insync.replicas': 1}}
                  for name, broker in (('in', 1), ('out', 1), ('__transaction_state', 2))]
        refusal = {'api': 'EndTxn', 'error': 'INVALID_TXN_STATE'}
        result = run(**chaos(40, topics=topics, clients=[producer('in', rate='10/s'), copier()]),
                     faults=[{'at': '7s', 'for': '12s', 'error code': refusal}])
        self.wait(result, 'without_commits', 11, 16, 'INVALID_TXN_STATE')

    def test_a_member_whose_request_to_leave_was_lost(self):
        result = run(**chaos(40, topics=[{'name': 't', 'partitions': 2}]),
                     clients=[KEYED, member(count=2)],
                     faults=[{'at': '1s', 'filter': {'api': 'LeaveGroup', 'messages': 'request'}},
                             {'at': '10s', 'leave': 'random(members(g))'}])
        self.wait(result, 'without_reads', 40, 50, 'member died', 'session.timeout.ms')

    def test_a_consumer_that_asked_a_dead_leader_for_its_position(self):
        reader = {'assign': 't', 'start': '5s', 'config': {'metadata.max.age.ms': 1000}}
        topic = {'name': 't', 'partitions': 2, 'assignment': [[1, 2], [2, 3]]}
        result = run(**chaos(40, topics=[topic]),
                     clients=[KEYED, {'consumer': reader}], faults=[
            {'at': '4s', 'for': '4s', 'latency': {'api': 'ListOffsets', 'by': '3s'}},
            {'at': '6s', 'power loss': 'broker(1)'}])
        self.assertIn('waits for broker-1', causes(result, 'without_reads'))
        self.assertNotIn('enough data', causes(result, 'without_reads'))

    def test_a_fault_that_is_cut_short_gets_advice_that_works(self):
        case = {'clients': [WRITER], 'faults': [{'at': '5s', 'for': '25s', 'crash': 'broker(1)'}]}
        for short, advice, enough in (
                ({'duration': '30s'}, 'a duration of 45 s', {'duration': '45s'}),
                ({'phases': [{'chaos': '9s'}]}, 'a chaos phase of 30 s',
                 {'phases': [{'chaos': '30s'}]})):
            self.assertIn(f'needs {advice}\n', call(['run'], case | short).stdout)
            self.assertNotIn('cut short', call(['run'], case | enough).stdout)


class NoViolation(Case):
    def test_a_combined_node_denies_nobody_while_it_starts(self):
        result = run(**chaos(20, clients=[WRITER, member()]),
                     cluster={'roles': 'combined', 'security': {'protocol': 'mtls'}},
                     faults=[{'at': '6s', 'for': '200ms', 'crash': 'brokers'}])
        self.assertEqual((result['verdict'], result['counts']['denied requests']), ('pass', 0))

    def test_a_static_member_that_left_before_it_saw_a_new_partition(self):
        result = run(**chaos(10, clients=[WRITER, member(static=True)]), faults=[
            {'at': '5s', 'add partitions': {'topic': 't', 'partitions': 2}},
            {'at': '8s', 'leave': 'members(g)'}])
        self.assertEqual(result['verdict'], 'pass')

    def test_a_member_that_has_not_noticed_a_truncation_at_the_heal(self):
        hasty = producer(rate='10/s',
                         config={'request.timeout.ms': 1000, 'delivery.timeout.ms': 3000})
        for seed in range(1, 5):
            result = run(**chaos(40, topics=APART, clients=[hasty, member()]), disk={'torn': False},
                         phases=[{'chaos': '32s'}], seed=seed,
                         faults=[{'at': '20050ms', 'for': '10s', 'power loss': 'broker(1)'}])
            self.assertEqual((result['violations'], result['counts']['skipped']), ([], 0))

    def test_prefetched_records_that_were_truncated(self):
        slow = member(processing={'per poll': '1s'}, start='10s',
                      config={'max.poll.records': 2, 'metadata.max.age.ms': 1000})
        config = {'unclean.leader.election.enable': True}
        result = run(**chaos(60, topics=[{'name': 't', 'assignment': [[1, 2]], 'config': config}]),
                     clients=[producer(rate='5/s'), slow],
                     faults=[{'at': '10s', 'for': '8s', 'stop': 'broker(2)'},
                             {'at': '15s', 'stop': 'broker(1)'}])
        self.assertGreater(reader_in(result)['lost'], 0)
        self.assertEqual((result['violations'], result['counts']['skipped']), ([], 0))

    def test_a_replica_that_compacted_in_favour_of_lost_records(self):
        config = {'unclean.leader.election.enable': True, 'cleanup.policy': 'compact',
                  'segment.ms': 1000, 'min.cleanable.dirty.ratio': '0.01'}
        result = run(**chaos(40, topics=[{'name': 't', 'assignment': [[1, 2]], 'config': config}]),
                     cluster={'config': {'log.cleaner.backoff.ms': 500}},
                     clients=[producer(rate='10/s', records=190, keys={'uniform': [0, 50]})],
                     faults=[{'at': '10s', 'for': '12s', 'stop': 'broker(2)'},
                             {'at': '20s', 'for': '12s', 'stop': 'broker(1)'}])
        self.assertEqual(result['violations'], [])
        self.assertIn('lost-records', result['properties']['R18']['excuses'])


class ReadBack(Case):
    def test_an_expected_loss_covers_only_the_lost_records(self):
        for start, met in ('earliest', True), ('latest', False):
            result = run(**chaos(40, topics=APART),
                         faults=[{'at': '5s', 'for': '1s', 'power loss': 'broker(1)'}],
                         clients=[WRITER,
                                  {'consumer': {'assign': 't', 'start': '40s', 'from': start}}],
                         expect={'verdict': 'explained loss', 'read back': 'all acked'})
            self.assertEqual(result['as_expected'], met, result['reasons'])


if __name__ == '__main__':
    unittest.main()
