#!/usr/bin/env python3
"""An event explains only what it can have caused. Each case runs with and without that event.
Finds the program in $LOGARIUM."""

import json
import unittest

from verdict_test import SCENARIOS, call, copier, member, producer, run

THREE = [[1, 2, 3]]


def shipped(name):
    return json.loads((SCENARIOS / name).read_text(encoding='utf-8'))


def violated(result):
    return {one['id'] for one in result['violations']}


def explanations(result):
    return {one['explanation'] for one in result['explained_losses']}


class Compaction(unittest.TestCase):
    @staticmethod
    def case(reader, keys, policy='compact', others=(), **more):
        config = {'cleanup.policy': policy, 'segment.ms': 1000, 'min.cleanable.dirty.ratio': '0.01'}
        keys = {'uniform': [0, keys]}
        return run(duration='60s', cluster={'config': {'log.cleaner.backoff.ms': 1000}},
                   topics=[{'name': 't', 'assignment': THREE, 'config': config},
                           {'name': 'out'}],
                   clients=[producer(rate='200/s', records=600, keys=keys,
                                     config={'linger.ms': 100}),
                            producer(name='tick', rate='1/s', keys=keys), reader, *others], **more)

    def test_a_consumer_that_passes_over_last_values_fails(self):
        reader = {'consumer': {'assign': 't', 'start': '12s', 'config': {'max.poll.records': 5}}}
        broken = {'rules': {'off': ['position-follows-delivery']}}
        result = self.case(reader, 10**6, **broken)
        self.assertIn('K1', violated(result))
        # Two of the 600 keys are equal.
        self.assertEqual(result['records']['consumers'][0]['compacted'], 1)
        self.assertEqual(result['counts']['skipped'] + 1,
                         self.case(reader, 10**6, 'delete', **broken)['counts']['skipped'])
        sound = self.case(reader, 50)
        self.assertEqual((sound['verdict'], sound['counts']['skipped']), ('pass', 0))
        self.assertGreater(sound['records']['consumers'][0]['compacted'], 500)

    FEW = {'max.poll.records': 5}
    READERS = {'K7': {'consumer': {'assign': 't', 'start': '12s', 'config': FEW}},
               'G6': member(start='12s', config=FEW),
               'T5': copier(start='12s', **{'from': 't', 'consumer config': FEW})}
    BROKEN = {'off': ['position-follows-delivery']}

    def test_what_later_happens_to_a_replica_excuses_nothing(self):
        for fault in ({'wipe': 'broker(3)', 'for': '1s'}, {'crash': 'broker(3)', 'for': '1s'}):
            faults = [{'at': '25s', **fault}]
            for name, reader in self.READERS.items():
                with self.subTest(name=name, fault=fault):
                    result = self.case(reader, 10**6, faults=faults, rules=self.BROKEN)
                    self.assertLessEqual({name, 'K1'}, violated(result))
                    self.assertEqual(result['records']['consumers'][0]['compacted'], 1)
                    self.assertEqual(self.case(reader, 300, faults=faults)['verdict'], 'pass')

    def test_a_consumers_slow_clock_does_not_make_a_compaction_late(self):
        drift = {'target': 'client(consumer-1)', 'drift': '-400000ppm'}
        result = self.case({'consumer': {'assign': 't'}}, 3, faults=[
            {'at': '1s', 'clock drift': drift},
            {'at': '20s', 'for': '10s', 'pause': 'client(consumer-1)'}])
        self.assertEqual(result['verdict'], 'pass')
        self.assertGreater(result['properties']['K7']['excused'], 0)

    def test_a_later_compaction_does_not_excuse_a_skip(self):
        overwriter = producer(name='late', start='25s', rate='1000/s', records=5000,
                              keys={'uniform': [0, 300]})
        # The reader sees none of the new values, so all that it skips is compacted later.
        away = [{'at': '24s', 'for': '15s', 'pause': 'client(reader-1)'}]
        for name, reader in self.READERS.items():
            with self.subTest(name=name):
                reader = {kind: {**one, 'name': 'reader'} for kind, one in reader.items()}
                more = {'others': [overwriter], 'faults': away}
                result = self.case(reader, 300, rules=self.BROKEN, **more)
                self.assertIn(name, violated(result))
                self.assertEqual(self.case(reader, 300, **more)['verdict'], 'pass')


class Resets(unittest.TestCase):
    def test_a_reset_after_expired_offsets_hides_no_earlier_commit(self):
        timeouts = {'session.timeout.ms': 6000, 'heartbeat.interval.ms': 1000,
                    'max.poll.interval.ms': 10000, 'auto.commit.interval.ms': 1000}
        case = {'duration': '170s', 'topics': [{'name': 't', 'partitions': 4}],
                'cluster': {'config': {'offsets.retention.minutes': 1,
                                       'offsets.retention.check.interval.ms': 5000,
                                       'group.initial.rebalance.delay.ms': 500}},
                'clients': [producer(rate='20/s', keys={'uniform': [0, 100]}),
                            member(name='w', count=2, processing={'per poll': '3s'},
                                   config=timeouts, **{'from': 'latest'})],
                'faults': [{'at': '8300ms', 'for': '10s', 'crash': 'client(w-1)'},
                           {'at': '25700ms', 'for': '3s', 'crash': 'client(w-2)'},
                           {'at': '45s', 'for': '80s', 'leave': 'members(g)'}],
                'phases': [{'chaos': '140s'}, {'heal': 'all'}, {'quiesce': '28s'}]}
        self.assertIn('G6', violated(run(**case, rules={'off': ['auto-commit-in-polls']})))
        sound = run(**case)
        self.assertEqual(violated(sound), set())
        self.assertGreater(sound['counts']['skipped'], 1000)


class FlippedBits(unittest.TestCase):
    @staticmethod
    def case(flipped, unclean, **more):
        rot = {'target': 'broker(3)', 'path': 'logs/t-0/00000000000000000000.log'}
        faults = [{'at': '3s', 'bit rot': rot}] * flipped + [
            {'at': '4s', 'for': '1s', 'crash': 'broker(3)'},
            {'at': '20s', 'for': '12s',
             'cut': {'from': 'broker(1)', 'to': ['broker(2)', 'broker(3)']}},
            {'at': '30s', 'for': '20s', 'crash': 'broker(1)'},
            {'at': '55s', 'for': '1s', 'wipe': 'broker(3)'}]
        config = {'min.insync.replicas': 1, 'unclean.leader.election.enable': unclean}
        case = {'duration': '90s', 'faults': faults,
                'topics': [{'name': 't', 'assignment': THREE, 'config': config}],
                'clients': [producer(name='first', records=1, **{'value size': '20B'}),
                            producer(rate='5/s', start='5s')],
                'cluster': {'elr': False, 'config': {'replica.lag.time.max.ms': 3000}}, **more}
        runs = (run('--seed', str(seed), **case) for seed in range(1, 40))
        return next(one for one in runs if not flipped or 'corrupt-header' in str(one['excuses']))

    def test_a_corrupt_header_in_a_follower_is_not_the_cause_of_an_unclean_election(self):
        (cause,) = explanations(self.case(flipped=False, unclean=True))
        self.assertIn('unclean.leader.election.enable=true', cause)
        self.assertEqual(explanations(self.case(flipped=True, unclean=True)), {cause})

    def test_it_explains_no_election_from_outside_the_isr(self):
        for flipped in False, True:
            result = self.case(flipped, unclean=False, rules={'off': ['elect-from-isr-only']})
            self.assertIn('R4', violated(result), flipped)

    def test_a_checkpoint_that_nobody_reads_excuses_nothing(self):
        case = shipped('properties/r24-truncated-and-remembered.json')
        rot = {'target': 'brokers', 'path': 'logs/replication-offset-checkpoint'}
        case['faults'].append({'at': '6s', 'bit rot': rot})
        result = run(**case)
        self.assertEqual(result['counts']['bit rot'], 3)
        self.assertIn('R24', violated(result))

    def test_a_checkpoint_that_a_starting_broker_has_yet_to_read_is_an_excuse(self):
        case = {'duration': '60s', 'clients': [producer(rate='20/s')],
                'topics': [{'name': 't', 'partitions': 2, 'replication.factor': 3}],
                'cluster': {'config': {'log.initial.task.delay.ms': 500,
                                       'log.flush.offset.checkpoint.interval.ms': 1000}}}
        deletion = {'at': '3s', 'delete records': 't-0'}
        for file, excused, first in ('replication', 'R9', []), ('log-start', 'R22', [deletion]):
            faults = [*first, {'at': '10s', 'for': '1s', 'crash': 'broker(1)'},
                      {'at': '10500ms', 'for': '4s',
                       'disk slow': {'target': 'broker(1)', 'by': '100ms'}},
                      {'at': '11050ms',
                       'bit rot': {'target': 'broker(1)', 'path': f'logs/{file}-offset'}}]
            runs = [run('--seed', str(seed), faults=faults, **case) for seed in range(1, 61)]
            self.assertEqual(set().union(*map(violated, runs)), set())
            self.assertTrue(any('bit-rot' in one['properties'][excused]['excuses'] for one in runs))


class Balances(unittest.TestCase):
    def test_a_deletion_before_the_first_transfer_does_not_excuse_the_sum(self):
        bank = {'topic': 't', 'accounts': 2, 'rate': '1/s', 'pause': '600ms',
                'restart after': '1h', 'producer config': {'transactional.id': 'bank'}}
        late_commit = {'from': 'client(bank-1)', 'api': 'EndTxn', 'messages': 'request',
                       'count': 1, 'by': '3s'}
        bank['producer config']['request.timeout.ms'] = '2s'
        topic = {'name': 't', 'partitions': 2}
        result = run(
            cluster={'config': {'logarium.transaction.version': 1}}, topics=[topic],
            clients=[{'transfers': {**bank, 'name': 'bank', 'start': '8s'}},
                     {'transfers': {**bank, 'name': 'standby', 'start': '20s'}}],
            faults=[{'at': '1s', 'delete topic': 't'}, {'at': '2s', 'create topic': topic},
                    {'when': {'transaction answered': 'bank', 'nth': 5}, 'latency': late_commit},
                    {'when': {'transaction answered': 'bank', 'nth': 6}, 'delay': '400ms',
                     'for': '8s', 'pause': 'client(bank-1)'}],
            phases=[{'chaos': '28s'}, {'heal': 'all'}, {'quiesce': '20s'}])
        self.assertEqual(violated(result), {'T1', 'T2'})


class Members(unittest.TestCase):
    def test_a_failed_heartbeat_may_start_a_classic_members_rebalance_timeout(self):
        result = run('--seed', '88', **shipped('chaos/group-limits.json'))
        self.assertEqual(violated(result), set())
        self.assertGreater(result['properties']['G9']['checked'], 0)


class PowerLoss(unittest.TestCase):
    def test_a_replica_that_had_synced_all_has_lost_no_data(self):
        for config, lost_data in ({'flush.messages': 1}, False), ({}, True):
            (cause,) = explanations(run(
                duration='80s', clients=[producer(rate='200/s', records=2000)],
                cluster={'elr': False, 'config': {'replica.lag.time.max.ms': 3000}},
                topics=[{'name': 't', 'assignment': THREE,
                         'config': {'min.insync.replicas': 1, **config}}],
                faults=[{'at': '2s', 'for': '20s',
                         'cut': {'from': 'broker(1)', 'to': ['broker(2)', 'broker(3)']}},
                        {'at': '15s', 'for': '30s', 'power loss': 'broker(1)'},
                        {'at': '30s', 'elect leaders': {'election': 'unclean'}}]))
            self.assertEqual("an operator's unclean election" in cause, not lost_data, cause)
            self.assertEqual('lost data' in cause, lost_data, cause)


class Names(unittest.TestCase):
    def test_a_property_whose_every_check_is_excused_has_not_held(self):
        for name, excused in ('no-leader', 'R3'), ('unreliable-network', 'L11'):
            result = run(**shipped(f'excuses/{name}.json'))
            self.assertTrue(result['as_expected'])
            self.assertEqual(result['properties'][excused]['status'], 'not judged')
            text = call(['run'], shipped(f'excuses/{name}.json')).stdout
            self.assertRegex(text, rf'excused \(all of .*{excused}')
        result = run(**shipped('loss/forgotten-quorum.json'))
        self.assertEqual({one['status'] for one in result['properties'].values()}, {'not judged'})

    def test_one_duplicate_has_one_excuse(self):
        properties = run(**shipped('excuses/expired-producer-id.json'))['properties']
        self.assertEqual(properties['K4']['excuses'], {'expired-producer-id': 1})


if __name__ == '__main__':
    unittest.main()
