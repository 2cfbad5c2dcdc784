#!/usr/bin/env python3
"""A second event must not hide harm that it neither causes nor undoes. Finds the program in
$LOGARIUM."""

import json
import unittest

from verdict_test import COMMITTED, SCENARIOS, copier, member, producer, run

CONFIG = {'group.initial.rebalance.delay.ms': 500, 'log.cleaner.backoff.ms': 500}
AUDITOR = {'consumer': {'name': 'auditor', 'assign': 'out', 'config': COMMITTED}}
LATEST = {'consumer config': {'auto.offset.reset': 'latest'}}
LOSS = {'verdict': 'pass or explained loss'}
UNCLEAN = {'assignment': [[4, 5]], 'config': {'unclean.leader.election.enable': True}}


def case(topic=None, **scenario):
    """30 s of chaos. Only `in` can have replicas on brokers 4 and 5."""
    safe = [{'name': name, 'assignment': [[1, 2, 3]]}
            for name in ('t', 'out', '__consumer_offsets', '__transaction_state')]
    return run(**{'cluster': {'brokers': 5, 'config': CONFIG}, 'duration': '70s',
                  'topics': [{'name': 'in'} | (topic or {}), *safe],
                  'phases': [{'chaos': '30s'}, {'heal': 'all'}, {'quiesce': '40s'}]} | scenario)


def source(topic='in', **more):
    return producer(topic, **{'rate': '20/s', 'keys': {'uniform': [0, 2]}} | more)


def loss(since, until):
    """`in` loses what was written between these seconds."""
    return [{'at': f'{since}s', 'for': f'{until - since + 1}s', 'stop': 'broker(5)'},
            {'at': f'{until}s', 'for': '5s', 'stop': 'broker(4)'}]


def violated(result):
    return {one['id'] for one in result['violations']}


class FirstPosition(unittest.TestCase):
    def late(self, faults, reset='latest'):
        return run(clients=[producer(rate='20/s'),
                            member(start='1s', config={'auto.offset.reset': reset})],
                   faults=faults, duration='20s', expect={'at most': {'skipped': 0}})

    def test_records_between_the_assignment_and_a_late_position_are_in_doubt(self):
        faults = [{'at': '0s', 'for': '8s',
                   'error code': {'api': 'ListOffsets', 'error': 'LEADER_NOT_AVAILABLE'}}]
        result = self.late(faults)
        self.assertEqual((result['verdict'], result['counts']['skipped']), ('inconclusive', 0))
        self.assertIn('more are in doubt', result['reasons'][0])
        self.assertTrue(self.late(faults, 'earliest')['as_expected'])

    def test_a_position_that_an_operator_has_set_is_not(self):
        error = {'api': 'ListOffsets', 'error': 'LEADER_NOT_AVAILABLE'}
        faults = [{'at': '0s', 'for': '8s', 'error code': error},
                  {'at': '6s', 'leave': 'members(g)'},
                  {'at': '13s', 'reset offsets': {'group': 'g', 'topic': 't', 'to': 'latest'}},
                  {'at': '15s', 'join': {'group': 'g'}}]
        result = run(clients=[producer(), member(start='1s')], faults=faults, duration='200s',
                     phases=[{'chaos': '30s'}], expect={'at most': {'skipped': 0}})
        self.assertTrue(result['as_expected'], result['reasons'])

    def test_records_before_an_assignment_are_in_doubt_only_if_a_fault_delays_it(self):
        error = {'api': 'FindCoordinator', 'error': 'COORDINATOR_NOT_AVAILABLE'}
        for at, verdict in ('0s', 'inconclusive'), ('10s', 'pass'):
            fault = {'at': at, 'for': '5s', 'error code': error, 'optional': True}
            self.assertEqual(self.late([fault, {'at': '12s', 'crash': 'controller'}])['verdict'],
                             verdict)


class Pipelines(unittest.TestCase):
    def test_a_repeated_output_does_not_replace_a_missing_one_of_its_key(self):
        slow = copier(guarantee='at least once', static=True, processing={'per poll': '3s'},
                      **LATEST)
        result = case(
            clients=[source(), slow, AUDITOR],
            faults=[{'at': '7s', 'for': '7s',
                     'filter': {'api': 'OffsetCommit', 'messages': 'request'}},
                    {'at': '11s', 'for': '2s', 'crash': 'client(copier-1)'}],
            expect={'outputs': [{'from': 'in', 'to': 'out', 'times': 'at least once'}]})
        counts = result['counts']
        self.assertGreater(counts['inputs doubled'], counts['inputs lost'])
        self.assertIn(f'{counts["inputs lost"]} of 599 inputs have no output', result['reasons'][0])

    def test_outputs_are_traced_through_two_copiers(self):
        for read, compared in ('t', 'in'), ('in', 't'):
            second = copier(name='second', group='second', **{'from': read})
            result = case(clients=[source(), copier(to='t'), second, AUDITOR],
                          expect={'outputs': [{'from': compared, 'to': 'out'}]})
            self.assertTrue(result['as_expected'], result['reasons'])

    def test_skipped_inputs_count_whatever_their_acks_or_a_later_compaction(self):
        compacted = {'cleanup.policy': 'compact', 'segment.ms': 2000,
                     'min.cleanable.dirty.ratio': 0.01, 'min.compaction.lag.ms': 15000}
        for topic, acks in ({}, 'all'), ({}, '0'), (compacted, 'all'):
            result = case({'config': topic}, clients=[
                source(config={'acks': acks}), copier(start='5s', **LATEST), AUDITOR])
            self.assertAlmostEqual(result['counts']['inputs lost'], 5.5 * 20, delta=4)

    def test_a_copier_reads_failed_records(self):
        impatient = {'request.timeout.ms': 1000, 'delivery.timeout.ms': 2000}
        result = case(clients=[source(config=impatient), copier(), AUDITOR], faults=[
            {'at': '3s', 'for': '4s',
             'filter': {'from': 'client(producer-1)', 'api': 'Produce', 'messages': 'response'}}])
        sent = result['records']['producers'][0]
        read = next(one for one in result['records']['consumers'] if one['reader'] == 'app')
        self.assertGreater(result['counts']['failed and read'], 0)
        self.assertEqual(result['counts']['failed and read'],
                         read['delivered'] - sent['acknowledged'])

    def test_a_copier_that_commits_first_never_processes_its_last_poll(self):
        for guarantee, lost in ('at most once', 20), ('at least once', 0):
            slow = copier(guarantee=guarantee, static=True, processing={'per poll': '1s'})
            counts = case(clients=[source(), slow, AUDITOR],
                          faults=[{'at': '7s', 'for': '2s', 'crash': 'client(copier-1)'}])['counts']
            self.assertAlmostEqual(counts['never processed'], lost, delta=lost // 20)
            self.assertEqual(counts['never processed'], counts['inputs lost'])


class AfterALoss(unittest.TestCase):
    def after(self, *clients, faults=(), off=()):
        """Offsets 0 to 999 of `in` are lost at 6 s, and used again."""
        old = producer('in', name='old', rate='500/s', records=1000, start='2s')
        return case(UNCLEAN, clients=[old, *clients], faults=[*loss(1, 5), *faults], expect=LOSS,
                    **{'rules': {'off': off}} if off else {})

    def test_only_a_consumer_of_the_damaged_topic_may_be_stuck(self):
        for topic, expected in ('in', True), ('t', False):
            result = self.after(source(topic),
                                member(topics=topic, config={'auto.offset.reset': 'none'}))
            self.assertEqual(result['as_expected'], expected, result['reasons'])

    def test_a_copier_is_judged_on_the_new_records(self):
        for rewind in True, False:
            result = self.after(source(start='16s'), AUDITOR, copier(
                start='15s', aborts='20%', rewind=rewind, processing={'per poll': '200ms'}))
            self.assertEqual(violated(result), set() if rewind else {'T5'})
            self.assertEqual(result['counts']['inputs lost'] == 0, rewind)

    def test_aborted_records_are_no_inputs_when_their_place_is_lost(self):
        result = case(UNCLEAN, faults=[*loss(1, 20), {'at': '18s', 'delete records': 'in-0'}],
                      clients=[{'transfers': {'topic': 'in', 'rate': '5/s', 'aborts': '100%'}},
                               copier(), AUDITOR])
        self.assertEqual(result['counts']['inputs lost'], 0)

    def test_later_transactions_of_an_old_producer_are_judged(self):
        for off in [], ['tell-aborted-transactions']:
            result = self.after({'transfers': {'topic': 'in', 'rate': '5/s', 'aborts': '30%'}},
                                {'consumer': {'assign': 'in', 'config': COMMITTED, 'start': '15s'}},
                                off=off)
            offsets = [int(one['explanation'].split()[5]) for one in result['violations']
                       if one['id'] == 'T2']
            self.assertEqual(any(offset > 50 for offset in offsets), bool(off), offsets)

    def test_a_new_group_must_process_the_new_records(self):
        for off in [], ['auto-commit-in-polls']:
            slow = member(topics='in', start='15s', static=True, processing={'per poll': '3s'},
                          config={'auto.commit.interval.ms': 1000})
            result = self.after(source(start='15s'), slow, off=off,
                                faults=[{'at': '24s', 'for': '1s', 'crash': 'client(consumer-1)'}])
            self.assertEqual(violated(result), {'G6'} if off else set())


class Counts(unittest.TestCase):
    def test_a_loss_keeps_the_read_stall_before_it(self):
        cut = {'at': '5s', 'for': '25s', 'cut': {'from': 'client(consumer-1)', 'to': 'broker(4)'}}
        counts = case(UNCLEAN, clients=[source(), {'consumer': {'assign': 'in'}}],
                      faults=[*loss(3, 22), cut])['counts']
        self.assertGreaterEqual(counts['seconds without reads'], 17)
        self.assertGreaterEqual(counts['longest unread'], 17000)

    def test_a_loss_keeps_the_lag_before_it(self):
        counts = case(
            UNCLEAN, clients=[source(), member(topics='in', commit='after processing')],
            faults=[*loss(3, 22), {'at': '5s', 'crash': 'client(consumer-1)'}])['counts']
        self.assertAlmostEqual(counts['greatest lag'], 17 * 20, delta=25)

    def test_a_deletion_keeps_the_lag_of_a_group_that_could_not_join(self):
        refused = {'at': '0s', 'for': '20s',
                   'error code': {'api': 'JoinGroup', 'error': 'COORDINATOR_LOAD_IN_PROGRESS'}}
        for deletion in {'delete records': 't-0'}, {'delete topic': 't'}:
            result = case(clients=[source('t'), member()],
                          faults=[refused, {'at': '19s'} | deletion])
            self.assertGreater(result['counts']['greatest lag'], 18 * 20)

    def test_deleting_a_topic_keeps_earlier_skips(self):
        result = case(clients=[source('t', records=300), member(commit='after processing')],
                      faults=[{'at': '5s', 'crash': 'client(consumer-1)'},
                              {'at': '12s', 'delete records': 't-0'},
                              {'at': '20s', 'delete topic': 't'}])
        self.assertAlmostEqual(result['counts']['skipped'], 7 * 20, delta=2)

    def test_a_retry_is_reordered_even_if_its_producer_dies_before_the_response(self):
        for crash in '3.8s', '5s':
            result = run(
                duration='30s', clients=[source('t', config={'enable.idempotence': False,
                                                             'retry.backoff.ms': 500})],
                faults=[{'at': '3s', 'for': '1s', 'error code': {
                            'api': 'Produce', 'error': 'NOT_ENOUGH_REPLICAS', 'count': 1}},
                        {'at': '2s', 'for': '5s',
                         'latency': {'from': 'clients', 'to': 'brokers', 'by': '100ms'}},
                        {'at': crash, 'for': '1s', 'crash': 'client(producer-1)'}])
            self.assertEqual(result['counts']['reordered'], 1)


class Waits(unittest.TestCase):
    def test_a_producer_waits_for_its_partitions_in_turn_or_at_once(self):
        for starts, total in ((2, 12, 22), 18), ((2, 2, 2), 6):
            faults = [{'at': f'{at}s', 'for': '5.5s', 'error code': {
                'api': 'Produce', 'partition': f'in-{index}', 'error': 'NOT_ENOUGH_REPLICAS'}}
                for index, at in enumerate(starts)]
            result = case({'partitions': 3}, faults=faults,
                          clients=[source(rate='60/s', keys={'uniform': [0, 99]})])
            self.assertAlmostEqual(result['counts']['seconds without acks'], total, delta=2)

    def test_a_partition_counts_once_however_many_groups_wait(self):
        result = case(clients=[source('t')] + [member(name=f'w{one}', group=one) for one in 'abc'],
                      faults=[{'at': '10s', 'for': '10s', 'pause': 'client(w*)'}])
        self.assertIn(result['counts']['partition-seconds without reads'], (10, 11))

    def test_skipped_records_leave_their_latency_in_doubt(self):
        for limit, verdict in ('10s', 'inconclusive'), ('25s', 'pass'):
            result = case(clients=[source('t'), member()],
                          faults=[{'at': '5s', 'for': '20s', 'stop': 'client(consumer-1)'},
                                  {'at': '24s', 'delete records': 't-0'}],
                          expect={'at most': {'longest end-to-end latency': limit}})
            self.assertEqual(result['verdict'], verdict)

    def test_records_wait_for_a_group_that_has_left(self):
        leaves = {'at': '10s', 'leave': 'client(consumer-1)'}
        result = case(clients=[source('t'), member()], faults=[leaves],
                      expect={'at most': {'longest end-to-end latency': '5s'}})
        self.assertEqual(result['verdict'], 'inconclusive')
        result = case(clients=[source('t', records=300), member()],
                      faults=[leaves, {'at': '20s', 'delete topic': 't'}])
        self.assertAlmostEqual(result['counts']['longest unread'], 10000, delta=200)

    def test_records_wait_for_a_group_that_has_unsubscribed(self):
        drops = {'at': '10s', 'subscribe': {'target': 'members(g)', 'topics': ['out']}}
        for records, verdict in (1000, 'inconclusive'), (100, 'pass'):
            result = case(clients=[source('t', records=records), member()], faults=[drops],
                          expect={'at most': {'longest end-to-end latency': '5s'}})
            self.assertEqual(result['verdict'], verdict)

    def test_records_that_are_deleted_unread_with_their_topic_have_waited(self):
        deletion = {'at': '25s', 'delete topic': 't'}
        for pauses, verdict in ('10s', 'inconclusive'), ('24.9s', 'pass'):
            result = case(clients=[source('t', start='2s', records=460), member()],
                          faults=[{'at': pauses, 'pause': 'members(g)'}, deletion],
                          expect={'at most': {'p99 end-to-end latency': '5s'}})
            self.assertGreater(result['records']['consumers'][0]['deleted'], 0)
            self.assertEqual(result['verdict'], verdict)
            self.assertEqual('cannot decide' in str(result['reasons']), verdict != 'pass')

    def test_auditors_do_not_dilute_the_records_that_a_group_has_missed(self):
        """It misses 60 records, or 2, of the 1,200 that it and the other consumer should get."""
        auditors = {'consumer': {'name': 'auditor', 'assign': 't', 'start': '30s', 'count': 12}}
        for leaves, verdict in ('27s', 'inconclusive'), ('29.9s', 'pass'):
            result = case(clients=[source('t', start='2s'), member(), auditors,
                                   {'consumer': {'name': 'other', 'assign': 't'}}],
                          faults=[{'at': leaves, 'leave': 'members(g)'}],
                          expect={'at most': {'p99 end-to-end latency': '500ms'}})
            self.assertGreater(result['counts']['undelivered'], 0)
            self.assertEqual(result['verdict'], verdict)

    def test_another_topic_gives_no_latency_to_one_that_was_never_read(self):
        result = case(clients=[source('t', start='10s'), member(), source(),
                               {'consumer': {'name': 'other', 'assign': 'in'}}],
                      faults=[{'at': '5s', 'leave': 'members(g)'}],
                      expect={'at most': {'p99 end-to-end latency in t': '60s'}})
        self.assertEqual(result['verdict'], 'inconclusive')
        self.assertIn('no delivered record', str(result['reasons']))

    def test_a_deletion_does_not_make_lost_decidable_with_acks_0(self):
        result = case(clients=[source('t', config={'acks': 0})],
                      faults=[{'at': '5s', 'for': '15s', 'power loss': 'leader(t-0)'},
                              {'at': '29s', 'delete records': {'partition': 't-0', 'before': 5}}],
                      expect={'at most': {'lost': 0}})
        self.assertEqual(result['verdict'], 'inconclusive')
        self.assertIn('no acknowledged record', str(result['reasons']))

    def test_a_healthy_producer_hides_no_stuck_one_with_acks_0(self):
        stuck = 'client(stuck-1)'
        result = case(clients=[source(), source(name='stuck', rate='5/s', config={'acks': 0})],
                      faults=[{'at': '5s', 'for': '20s', 'cut': {'from': stuck, 'to': 'brokers'}},
                              {'at': '23s', 'for': '3s', 'power loss': stuck}],
                      expect={'at most': {'seconds without acks': 5}})
        self.assertEqual(result['verdict'], 'inconclusive')

    def test_clients_that_share_a_transactional_id_keep_their_own_waits(self):
        bank = {'topic': 't', 'rate': '5/s', 'producer config': {'transactional.id': 'bank'}}
        refusal = {'error code': {'api': 'EndTxn', 'error': 'COORDINATOR_NOT_AVAILABLE'}}
        waits = {'seconds without commits of client a': 10,
                 'seconds without commits of client b': 3}
        result = case(clients=[{'transfers': bank | {'name': 'a'}},
                               {'transfers': bank | {'name': 'b', 'start': '20s'}}],
                      faults=[{'at': '5s', 'for': '10s'} | refusal,
                              {'at': '18s', 'crash': 'client(a-1)'},
                              {'at': '24s', 'for': '3s'} | refusal], expect={'at most': waits})
        for name, seconds in waits.items():
            self.assertAlmostEqual(result['counts'][name], seconds, delta=1)

    def test_a_sample_is_as_coarse_as_the_producers_that_run(self):
        for fast, limit in (({'start': '25s'}, 'seconds without writes'),
                            ({'records': 5000}, 'seconds without writes'),
                            ({}, 'seconds without writes of client slow')):
            result = case(
                sample=50, clients=[source(rate='1000/s', **fast), source(name='slow', rate='2/s')],
                faults=[{'at': '12s', 'for': '20s', 'crash': 'leader(in-0)'}],
                expect={'at most': {limit: 5}})
            self.assertEqual(result['verdict'], 'inconclusive')


class Properties(unittest.TestCase):
    def test_an_unrelated_clock_error_excuses_no_early_removal_of_a_tombstone(self):
        proof = SCENARIOS / 'properties/r18-tombstone-goes-too-soon.json'
        for fault in ({'clock offset': {'target': 'brokers', 'by': '1ms'}},
                      {'for': '100ms', 'clock offset': {'target': 'clients', 'by': '-6s'}}):
            result = run(**json.loads(proof.read_text()) | {'faults': [{'at': '0.1s'} | fault]})
            self.assertIn('R18', violated(result))

    def test_a_flipped_bit_that_recovery_kept_excuses_no_lost_segment(self):
        proof = json.loads((SCENARIOS / 'properties/r19-synced-and-gone.json').read_text())
        rot = {'target': 'brokers', 'path': 'logs/orders-0/00000000000000000000.log'}
        # Recovery reads only the segments from the checkpoint on.
        proof['cluster'] = {'config': {'log.flush.offset.checkpoint.interval.ms': 500,
                                       'log.initial.task.delay.ms': 0}}
        result = run(**proof | {'faults': [*proof['faults'], {'at': '0.5s', 'bit rot': rot}]})
        self.assertIn('R19', violated(result))

    def test_two_deletions_in_a_row_hide_no_loss(self):
        result = run(
            seed=7, rules={'off': ['answer-after-high-watermark']},
            topics=[{'name': 't', 'assignment': [[1, 2, 3]]}, {'name': 'other'}],
            clients=[producer(rate='200/s', records=750), producer('other', records=3)],
            faults=[{'at': '3s', 'for': '3s',
                     'cut': {'from': 'broker(1)', 'to': ['broker(2)', 'broker(3)']}},
                    {'at': '4s', 'for': '20s', 'crash': 'broker(1)'},
                    {'at': '12.5s', 'delete topic': 'other'}, {'at': '13.3s', 'delete topic': 't'}])
        self.assertIn('R3', violated(result))

    def test_a_deletion_hides_no_loss_in_a_partition_without_a_leader(self):
        for replicas, wiped, lost in ([1], 1, 200), ([1, 2], 2, 200), ([1, 2], 1, 0):
            for deleted_at in '22s', '55s':
                faults = [{'at': '20s', 'for': '30s', 'wipe': f'broker({one})'}
                          for one in replicas[:wiped]]
                result = run(topics=[{'name': 't', 'assignment': [replicas]}], duration='90s',
                             clients=[producer(rate='20/s', records=200)],
                             faults=[*faults, {'at': deleted_at, 'delete topic': 't'}])
                counts = result['counts']
                self.assertEqual((counts['lost'], counts['explained losses']), (lost, lost))
                self.assertEqual((result['verdict'], result['violations']),
                                 ('fail' if lost else 'pass', []))
                if lost:
                    self.assertIn(f'replication factor {wiped} tolerates', str(result))

    def test_a_replica_that_never_opened_hides_no_loss(self):
        faults = [{'at': '15s', 'for': '40s', 'crash': 'broker(2)'},
                  {'at': '16s', 'reassign': {'partition': 't-0', 'replicas': [2]}},
                  {'at': '20s', 'for': '30s', 'wipe': 'broker(1)'},
                  {'at': '22s', 'delete topic': 't'}]
        result = run(topics=[{'name': 't', 'assignment': [[1]]}], duration='90s', faults=faults,
                     clients=[producer(rate='20/s', records=200)])
        self.assertEqual(result['counts']['lost'], 200)

    def test_a_recreation_does_not_halve_the_time_without_writes(self):
        topic = {'name': 't', 'config': {'min.insync.replicas': 3}}
        stops = [{'at': at, 'for': '20s', 'stop': 'broker(3)'} for at in ('5s', '38s')]
        result = run(topics=[topic], clients=[producer(rate='20/s')], duration='90s',
                     faults=[*stops, {'at': '30s', 'delete topic': 't'},
                             {'at': '31s', 'create topic': topic}])
        self.assertTrue(40 <= result['counts']['seconds without writes'] <= 46, result['counts'])


if __name__ == '__main__':
    unittest.main()
