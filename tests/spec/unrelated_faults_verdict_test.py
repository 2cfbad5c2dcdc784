#!/usr/bin/env python3
"""A harmless fault hides no violation, and a legal setting causes none.
Finds the program in $LOGARIUM."""

import unittest

from narrow_excuses_test import explanations, violated
from verdict_test import call, member, producer, run

SAFE = [{'name': 't', 'assignment': [[1, 2, 3]], 'config': {'min.insync.replicas': 2}}]
QUICK = {'config': {'broker.session.timeout.ms': 3000, 'broker.heartbeat.interval.ms': 500,
                    'replica.lag.time.max.ms': 2000}}


def phases(chaos, heal='all', quiesce='60s'):
    return [{'chaos': chaos}, {'heal': heal}, {'quiesce': quiesce}]


class Replication(unittest.TestCase):
    def test_a_leader_knows_a_batch_that_it_wrote_and_removed(self):
        drop = {'from': 'brokers', 'to': 'clients', 'ways': 'one way', 'api': 'Produce',
                'messages': 'response', 'silent': True, 'count': 1}
        config = {'max.in.flight.requests.per.connection': 1, 'request.timeout.ms': 2000}
        case = {'topics': SAFE, 'phases': phases('12s'), 'rules': {'off': ['idempotent-sequences']},
                'clients': [producer(config=config), {'consumer': {'assign': 't'}}],
                'faults': [{'at': '3s', 'filter': drop}, {'at': '4s', 'delete records': 't-0'}]}
        self.assertEqual(violated(run(**case)), {'R15', 'K4'})
        self.assertEqual(run('--rules-on', **case)['verdict'], 'pass')

    def test_a_bit_that_the_broker_never_reads_excuses_no_producer_state(self):
        topic = {**SAFE[0], 'config': {'min.insync.replicas': 2, 'file.delete.delay.ms': 0}}
        removal = [{'at': '2s', 'expire': {'retention': 't', 'by': '500h'}}]
        for file, more in ('partition.metadata', []), ('leader-epoch-checkpoint', []), (
                '*.log', removal):
            rot = {'at': '1s', 'bit rot': {'target': 'broker(1)', 'path': f'logs/t-0/{file}'}}
            cut = {'at': '10s', 'for': '12s', 'cut': {'from': 'broker(1)', 'to': 'servers'}}
            result = run(topics=[topic], clients=[producer(rate='20/s')], faults=[cut, rot, *more],
                         cluster={'config': {'log.retention.check.interval.ms': 500}},
                         rules={'off': ['truncate-producer-state']}, phases=phases('30s'))
            self.assertIn('R24', violated(result), file)

    def test_a_later_leader_may_not_know_a_removed_batch(self):
        late = {'from': 'clients', 'api': 'Produce', 'messages': 'response', 'by': '30s',
                'count': 1}
        result = run(topics=[{'name': 't', 'assignment': [[1]]}],
                     clients=[producer(rate='1/s', config={'request.timeout.ms': 10000})],
                     faults=[{'at': '1500ms', 'for': '20s', 'latency': late},
                             {'at': '2500ms', 'delete records': 't-0'},
                             {'at': '3s', 'reassign': {'partition': 't-0', 'replicas': [1, 2]}},
                             {'at': '8s', 'delete records': 't-0'},
                             {'at': '9s', 'move leader': {'partition': 't-0', 'to': 'broker(2)'}}])
        self.assertEqual(violated(result), set())
        self.assertGreater(result['counts']['stored twice'], 0)

    def test_a_leader_forgets_a_removed_batch_with_its_producer_id(self):
        drop = {'from': 'brokers', 'to': 'clients', 'ways': 'one way', 'api': 'Produce',
                'messages': 'response', 'silent': True, 'count': 1}
        config = {'producer.id.expiration.ms': 2000,
                  'producer.id.expiration.check.interval.ms': 250}
        result = run(cluster={'config': config}, phases=phases('12s'),
                     clients=[producer(config={'max.in.flight.requests.per.connection': 1,
                                               'request.timeout.ms': 5000})],
                     faults=[{'at': '3s', 'filter': drop}, {'at': '4s', 'delete records': 't-0'}])
        self.assertEqual(violated(result), set())
        self.assertEqual(list(result['properties']['R15']['excuses']), ['expired-producer-id'])

    def test_a_follower_may_have_diverged_below_the_log_start(self):
        config = {'broker.session.timeout.ms': 3000, 'log.initial.task.delay.ms': 0,
                  'log.retention.check.interval.ms': 1000}
        result = run(
            cluster={'controllers': 1, 'config': config}, clients=[producer(rate='10/s')],
            topics=[{'name': 't', 'assignment': [[1, 2, 3]], 'config': {'retention.ms': 100}}],
            faults=[{'at': '1s', 'cut': {'from': 'broker(1)', 'to': 'servers'}},
                    {'at': '1s', 'filter': {'api': 'Produce', 'messages': 'response'}},
                    {'at': '2s', 'crash': 'broker(1)'},
                    {'when': {'became leader': 't-0'},
                     'reassign': {'partition': 't-0', 'replicas': [1]}},
                    {'when': {'log start moved': 't-0', 'nth': 2}, 'power loss': 'broker(2)'}],
            phases=phases('5s'), seed=71)
        self.assertEqual(violated(result), set())
        self.assertIn('removed-records', result['properties']['R1']['excuses'])

    def test_a_file_with_a_flipped_bit_is_not_the_brokers_fault(self):
        client = producer(rate='10/s', aborts='50%', **{'transaction duration': '200ms'})
        for file in 'leader-epoch-checkpoint', '*.txnindex':
            rot = {'target': 'broker(1)', 'path': f'logs/t-0/{file}'}
            results = [run(topics=[{'name': 't', 'config': {'segment.ms': 2000}}], seed=seed,
                           clients=[client], faults=[{'at': '5s', 'bit rot': rot}],
                           phases=phases('10s')) for seed in range(1, 7)]
            self.assertEqual([violated(one) for one in results], [set()] * 6)
            self.assertTrue(any(one['properties']['R26']['excused'] for one in results), file)

    def test_a_stray_replica_takes_space(self):
        for down, named in ('15s', True), ('5s', False):
            text = call(['run'], {
                'topics': [{'name': 't', 'partitions': 2}], 'disk': {'capacity': '5MiB'},
                'cluster': {'config': {'log.segment.delete.delay.ms': 100}},
                'clients': [producer(**{'value size': '2KiB'})],
                'faults': [{'at': '10s', 'crash': 'broker(3)', 'for': down},
                           {'at': '20s', 'delete topic': 't'},
                           {'at': '21s', 'create topic': {'name': 't'}}]}).stdout
            self.assertEqual('% were stray replicas' in text, named, text)

    def test_an_election_before_the_first_record_excuses_no_loss(self):
        cut = {'from': 'leader(t-0)', 'to': 'follower(t-0)'}
        result = run(
            topics=SAFE, cluster=QUICK, phases=phases('40s'),
            rules={'off': ['answer-after-high-watermark']},
            clients=[producer(rate='50/s', start='15s', records=700,
                              config={'enable.idempotence': False})],
            faults=[{'at': '1s', 'for': '5s', 'crash': 'brokers'},
                    {'at': '18s', 'for': '3s', 'cut': cut},
                    {'at': '19s', 'for': '5s', 'crash': 'leader(t-0)'},
                    {'at': '35s', 'delete records': 't-0'}])
        self.assertIn('R3', violated(result))

    def test_a_loss_without_a_next_leader_is_explained(self):
        for targets, lost in ('brokers', 100), (['broker(1)', 'broker(2)'], 0):
            result = run(topics=SAFE, cluster=QUICK, clients=[producer(records=100)],
                         faults=[{'at': '10s', 'wipe': targets}], phases=phases('20s', 'quorum'))
            self.assertEqual((result['counts']['lost'], violated(result)), (lost, set()))
            self.assertEqual(len(explanations(result)), min(lost, 1))
            self.assertEqual(result['verdict'] == 'fail', lost > 0)

    def test_a_voter_had_synced_what_a_wipe_took_later(self):
        result = run(clients=[producer(rate='20/s')], phases=phases('20s', 'quorum'), faults=[
            {'at': '1s', 'crash': 'controller(1002)'}, {'at': '8s', 'create topic': {'name': 'x'}},
            {'at': '12s', 'wipe': 'controller(1001)'}])
        self.assertEqual(violated(result), set())

    def test_with_the_elr_the_clusters_min_isr_holds_for_every_broker(self):
        def case(elr):
            own = [{'broker': 1, 'config': {'min.insync.replicas': 1}}]
            return {'cluster': {'elr': elr, 'config': {'min.insync.replicas': 2},
                                'per broker': own},
                    'topics': [{'name': 't', 'assignment': [[1, 2, 3]]}], 'phases': phases('20s'),
                    'clients': [producer(rate='20/s')],
                    'faults': [{'at': '1s', 'stop': ['broker(2)', 'broker(3)']}]}
        for elr in True, False:
            result = run(**case(elr))
            self.assertEqual(violated(result), set())
            self.assertEqual(result['counts']['seconds without writes'] > 15, elr)
            self.assertEqual('has no effect' in call(['run'], case(elr)).stdout, elr)


class Consumers(unittest.TestCase):
    def test_a_reset_names_the_error_that_was_injected(self):
        error = {'api': 'Fetch', 'error': 'OFFSET_OUT_OF_RANGE', 'from': 'clients', 'count': 1}
        text = call(['run'], {'clients': [producer(), {'consumer': {'assign': 't'}}],
                              'faults': [{'at': '2s', 'error code': error}]}).stdout
        self.assertRegex(text, r'(?s)R16 .*causes:\n +2.0\d\d s .* a fault injected OFFSET_OUT')


class Producers(unittest.TestCase):
    def test_a_slow_producer_is_excused_only_for_its_own_delay(self):
        config = {'delivery.timeout.ms': 3000, 'request.timeout.ms': 1000, 'max.block.ms': 1000}
        def case(factor):
            slow = {'target': 'client(p-1)', 'factor': factor}
            return {'clients': [producer(name='p', rate='5/s', config=config)],
                    'phases': phases('40s'),
                    'faults': [{'at': '1s', 'slow node': slow},
                               {'at': '5s', 'for': '20s', 'crash': 'brokers'}]}
        self.assertIn('L4', violated(run(rules={'off': ['delivery-timeout']}, **case(2))))
        for factor in 2, 10_000, 1_000_000:
            self.assertEqual(violated(run(**case(factor))), set())


class Groups(unittest.TestCase):
    ONE = {'offsets.topic.num.partitions': 1, 'group.initial.rebalance.delay.ms': 500}

    def test_the_brokers_default_assignor_may_be_range(self):
        newer = {'group.protocol': 'consumer'}
        result = run(cluster={'config': {'group.consumer.assignors': 'range,uniform'}},
                     topics=[{'name': 't', 'partitions': 4}, {'name': 'u', 'partitions': 2}],
                     clients=[producer(rate='5/s'),
                              member(topics=['t', 'u'], count=5, config=newer)])
        self.assertEqual(result['verdict'], 'pass')

    def test_a_partition_between_two_owners_is_read_up_to_its_commit(self):
        config = {'auto.commit.interval.ms': 700, 'session.timeout.ms': 10000,
                  'heartbeat.interval.ms': 2500, 'max.poll.interval.ms': 2000}
        case = {'cluster': {'config': self.ONE}, 'topics': [{'name': 'orders', 'partitions': 4}],
                'clients': [producer('orders', rate='40/s', keys={'uniform': [0, 99]}),
                            member(name='w', topics='orders', static=True, config=config,
                                   assignor='cooperative-sticky', processing={'per poll': '50ms'})],
                'faults': [{'at': '5s', 'leave': 'members(g)', 'for': '15s'},
                           {'at': '30400ms', 'join': 'g'}],
                'phases': phases('60s', quiesce='140s')}
        result = run(**case)
        self.assertEqual(result['counts']['lag'], 0)
        self.assertNotIn('L7', violated(result))
        self.assertIn('w may hear of a rebalance too late', call(['run'], case).stdout)

    def test_a_new_coordinator_does_not_know_who_held_up_the_rebalance(self):
        faults = [{'at': '19s', 'pause': 'client(w-1)', 'for': '30s'},
                  {'at': '20s', 'join': {'group': 'g', 'members': 2}}]
        for more, named in ([], True), ([{'at': '48500ms', 'move coordinator': 'g'}], False):
            text = call(['run'], {
                'cluster': {'config': self.ONE}, 'topics': [{'name': 't', 'partitions': 4}],
                'clients': [producer(rate='5/s'),
                            member(name='w', count=2, config={'group.protocol': 'consumer'})],
                'faults': faults + more, 'phases': phases('70s')}).stdout
            row = next(line for line in text.splitlines() if 'joined: w-3' in line)
            self.assertRegex(row, r'\b(29|30|3\d)\.\d{3} s')
            self.assertEqual(row.count('w-1, 2'), named, row)
            self.assertNotRegex(row, r'w-[234], \d')

    def test_an_offset_reset_hides_no_later_commit_that_goes_back(self):
        """As in Kafka, a static member of a cooperative group may commit an old position."""
        def members(name, **more):
            return member(name=name, topics='orders', assignor='cooperative-sticky',
                          commit='after processing', **more,
                          processing={'per poll': {'uniform': ['0ms', '1s']}},
                          config={'session.timeout.ms': 12000, 'heartbeat.interval.ms': 1000,
                                  'max.poll.interval.ms': 3000})
        def late(at, lasts, api, by):
            return {'at': at, 'for': lasts,
                    'latency': {'from': 'client(w-1)', 'api': api, 'count': 1, 'by': by}}
        result = run(
            seed=390, cluster={'config': self.ONE}, topics=[{'name': 'orders', 'partitions': 3}],
            clients=[producer('orders', rate='15/s', keys={'uniform': [0, 99]}),
                     members('w', count=2, static=True), members('h')],
            faults=[{'at': '5s', 'leave': 'members(g)', 'for': '17s'},
                    {'at': '20s', 'reset offsets': {'group': 'g', 'topic': 'orders',
                                                    'to': 'earliest'}},
                    {'at': '30s', 'leave': 'client(h-1)', 'for': '6s'},
                    late('29863ms', '6s', 'JoinGroup', '4s'), {'at': '36s', 'join': 'g'},
                    late('36571ms', '2s', 'Heartbeat', '5s'),
                    {'at': '42s', 'crash': 'random(members(g))', 'for': '2s'},
                    {'at': '41792ms', 'for': '2s', 'pause': 'client(w-1)'}],
            phases=phases('70s', quiesce='130s'))
        self.assertEqual(violated(result), {'G5'})


if __name__ == '__main__':
    unittest.main()
