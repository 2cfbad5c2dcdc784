#!/usr/bin/env python3
"""Liveness properties fail for a cluster that is stuck, and not for one that its configs make
slow. Finds the program in $LOGARIUM."""

import unittest

from narrow_excuses_test import shipped, violated
from verdict_test import member, producer, run


def phases(chaos, quiesce):
    return [{'chaos': chaos}, {'heal': 'all'}, {'quiesce': quiesce}]


class Stuck(unittest.TestCase):
    def test_a_bit_that_a_follower_never_reads_does_not_keep_it_out(self):
        for at, file in ('7s', 'leader-epoch*'), ('1s', '*.log'):
            case = shipped('rules/match-fetch-epoch.json')
            case['faults'].append(
                {'at': at, 'bit rot': {'target': 'broker(1)', 'path': f'logs/orders-0/{file}'}})
            result = run(**case)
            self.assertEqual(result['counts']['bit rot'], 1)
            self.assertIn('L3', violated(result), file)

    def test_a_bit_ahead_of_a_follower_does(self):
        rot = {'target': 'broker(1)', 'path': 'logs/t-0/*.log'}
        result = run(topics=[{'name': 't', 'assignment': [[1, 2, 3]]}], phases=phases('8s', '120s'),
                     clients=[producer(rate='200/s', records=600, **{'value size': '10KiB'})],
                     faults=[{'at': '4s', 'bit rot': rot},
                             {'at': '5s', 'for': '1s', 'wipe': 'broker(3)'}])
        self.assertEqual(violated(result), set())
        self.assertEqual(result['properties']['L3']['excuses'], {'bit-rot': 1})

    def test_a_shutdown_must_end_also_without_replicas(self):
        case = {'cluster': {'config': {'logarium.quick.restart.enable': True}},
                'topics': [{'name': 't', 'assignment': [[1, 2]]}], 'phases': phases('12s', '150s'),
                'clients': [producer(rate='20/s')],
                'faults': [{'at': '500ms', 'for': '4200ms', 'pause': 'broker(2)'},
                           {'at': '6s', 'stop': 'broker(3)'}]}
        self.assertEqual(violated(run(**case, rules={'off': ['fix-shutdown-offset']})), {'L10'})
        self.assertEqual(run(**case)['verdict'], 'pass')


class Slow(unittest.TestCase):
    def needs_time(self, too_short, enough, reader=None, **case):
        case = {'topics': [{'name': 't', 'partitions': 3}],
                'clients': [producer(rate='10/s'), reader or member()], **case}
        early = run(phases=phases('15s', too_short), **case)
        self.assertEqual((early['verdict'], violated(early)), ('inconclusive', set()))
        self.assertEqual(run(phases=phases('15s', enough), **case)['verdict'], 'pass')
        return early

    def test_a_server_in_its_start_time(self):
        case = {'faults': [{'at': '14s', 'crash': 'broker(1)'}]}
        early = self.needs_time('30s', '80s', cluster={'start time': '45s'}, **case)
        self.assertIn('broker-1 is still starting', str(early['reasons']))
        unhurried = run(cluster={'start time': '20m'}, clients=[producer(rate='10/s')], **case)
        self.assertEqual(unhurried['verdict'], 'pass')

    def test_the_config_of_one_broker(self):
        error = {'api': 'Fetch', 'from': 'broker(3)', 'error': 'UNKNOWN_SERVER_ERROR'}
        slow = {'broker': 3, 'config': {'replica.fetch.backoff.ms': '3m'}}
        self.needs_time('130s', '300s', cluster={'per broker': [slow]},
                        faults=[{'at': '2s', 'for': '5s', 'error code': error}])

    def test_a_long_fetch(self):
        self.needs_time('90s', '300s', member(config={
            'fetch.min.bytes': 10**6, 'fetch.max.wait.ms': 120000, 'request.timeout.ms': 250000,
            'max.poll.interval.ms': 10000, 'session.timeout.ms': 10000}))

    def test_many_idle_fetchers_are_no_storm(self):
        result = run(topics=[{'name': 't', 'partitions': 200}], phases=phases('5s', '130s'),
                     cluster={'config': {'num.replica.fetchers': 24}},
                     clients=[producer(rate='10/s')])
        self.assertEqual(result['verdict'], 'pass')


class NamedCauses(unittest.TestCase):
    """What the scenario has made impossible is no violation, and no pass."""

    def test_a_coordinator_that_cannot_load_its_log(self):
        config = {'session.timeout.ms': 6000, 'heartbeat.interval.ms': 1000,
                  'max.poll.interval.ms': 10000, 'auto.commit.interval.ms': 200}
        rot = {'target': 'broker(2)', 'path': 'logs/__consumer_offsets-0/*.log'}
        move = {'partition': '__consumer_offsets-0', 'to': 'broker(2)'}
        results = [run(
            seed=seed, cluster={'controllers': 1, 'config': {
                'group.initial.rebalance.delay.ms': 0, 'logarium.log.tail.bytes': 0}},
            topics=[{'name': 't'}, {'name': '__consumer_offsets', 'assignment': [[1, 2, 3]]}],
            clients=[producer(rate='3/s'), member(config=config)], phases=phases('12s', '100s'),
            faults=[{'at': '6s', 'bit rot': rot}, {'at': '7s', 'move leader': move},
                    {'at': '8s', 'for': '1s', 'leave': 'members(g)'}]) for seed in range(1, 31)]
        self.assertFalse({'L6', 'L7'} & {one for result in results for one in violated(result)})
        self.assertTrue(any('cannot load' in str(one['reasons']) for one in results))

    def test_a_voter_that_refuses_its_quorum_state(self):
        rot = {'target': 'controller(1001)', 'path': '*/quorum-state'}
        results = [run(seed=seed, cluster={'controllers': 1}, phases=phases('5s', '90s'),
                       faults=[{'at': '1s', 'bit rot': rot},
                               {'at': '2s', 'for': '1s', 'crash': 'controller(1001)'}])
                   for seed in range(1, 6)]
        self.assertEqual([one['violations'] for one in results], [[]] * 5)
        self.assertTrue(any('bits have flipped' in str(one['reasons']) for one in results))

    def test_a_majority_of_voters_with_rotten_logs_loses_metadata(self):
        def verdicts(*ids):
            rot = {'target': [f'controller({one})' for one in ids],
                   'path': '__cluster_metadata-0/*.log'}
            results = [run(seed=seed, duration='45s', clients=[producer(rate='3/s')],
                           faults=[{'at': '10s', 'bit rot': rot},
                                   {'at': '12s', 'for': '2s', 'crash': 'controllers'}])
                       for seed in range(1, 6)]
            self.assertEqual([one['violations'] for one in results], [[]] * 5)
            return [(one['verdict'] == 'fail', 'had flipped bits' in str(one['explained_losses']))
                    for one in results]
        self.assertEqual(verdicts(1001, 1002, 1003), [(True, True)] * 5)
        self.assertEqual(verdicts(1001), [(False, False)] * 5)

    def test_a_heartbeat_waits_for_a_slow_quorum(self):
        far = {'from': 'servers', 'to': 'servers', 'latency': {'uniform': ['100ms', '400ms']}}
        result = run(cluster={'brokers': 3, 'controllers': 3, 'roles': 'combined', 'config': {
                         'broker.session.timeout.ms': 3200, 'broker.heartbeat.interval.ms': 1000,
                         'metadata.max.idle.interval.ms': 500}},
                     network={'links': [far]}, clients=[producer(rate='1/s')],
                     phases=phases('60s', '60s'))
        self.assertEqual(result['violations'], [])
        self.assertIn('unreliable-network', str(result['excuses']))

    def test_a_static_leader_that_returns_to_more_partitions(self):
        result = run(cluster={'controllers': 1, 'config': {'offsets.topic.num.partitions': 1}},
                     topics=[{'name': 't', 'partitions': 2}], phases=phases('12s', '200s'),
                     clients=[producer(rate='5/s'), member(static=True)],
                     faults=[{'at': '6s', 'crash': 'members(g)', 'for': '2s'},
                             {'at': '7s', 'add partitions': {'topic': 't', 'partitions': 3}}])
        self.assertRegex(str(result['reasons']), 'no member of g owns t-2.*KIP-814')


if __name__ == '__main__':
    unittest.main()
