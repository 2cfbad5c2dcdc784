#!/usr/bin/env python3
"""Expectations on which a sample would disagree with the exact run are not judged."""

import itertools
import unittest

from verdict_test import member, producer, run

KEYS = {'uniform': [0, 999]}
FAST = {'at most': {'longest write latency': '1s'}}


def load(rate, size='100B', **more):
    return producer(rate=f'{rate}/s', **{'value size': size}, **more)


class Doubts(unittest.TestCase):
    def doubted(self, factor, met, **case):
        case = {'duration': '30s', **case}
        self.assertEqual(run(**case)['as_expected'], met)
        sampled = run('--sample', str(factor), **case)
        self.assertEqual(sampled['verdict'], 'inconclusive')
        self.assertIn('not judged', str(sampled['reasons']))

    def test_a_loss_that_the_sample_has_no_record_of(self):
        def verdicts(replicas, time, **cluster):
            case = {'cluster': cluster, 'topics': [{'name': 't', 'assignment': [replicas]}],
                    'clients': [load(1)], 'duration': '60s',
                    'faults': [{'at': '10s', 'for': time, 'power loss': 'brokers'}]}
            return run(**case)['verdict'], run('--sample', '100', **case)['verdict']
        for cluster in {}, {'elr': False}, {'metadata': 'zookeeper'}:
            for replicas, time in itertools.product(([1], [1, 2], [1, 2, 3]), ('2s', '25s')):
                self.assertEqual(verdicts(replicas, time, **cluster), ('fail', 'inconclusive'),
                                 (cluster, replicas, time))

    def test_an_expected_loss_that_the_sample_has_no_record_of(self):
        case = {'topics': [{'name': 't', 'assignment': [[1]]}], 'clients': [load(1)],
                'duration': '60s', 'expect': {'verdict': 'explained loss'}}
        faults = [{'at': '10s', 'for': '2s', 'power loss': 'brokers'}]
        self.assertTrue(run(**case, faults=faults)['as_expected'])
        self.assertEqual(run('--sample', '100', **case, faults=faults)['verdict'], 'inconclusive')
        self.assertEqual(run('--sample', '10', **case)['verdict'], 'pass')

    def test_a_damaged_replica_that_takes_over_from_another_leader(self):
        case = {'cluster': {'elr': False}, 'duration': '70s', 'clients': [load(10)],
                'topics': [{'name': 't', 'assignment': [[1, 2, 3]],
                            'config': {'min.insync.replicas': 2}}],
                'faults': [{'at': '13s', 'for': '10s', 'power loss': 'broker(1)'},
                           {'at': '8s', 'for': '3s', 'wipe': 'broker(2)'},
                           {'at': '12s', 'for': '3s', 'power loss': 'broker(3)'}]}
        self.assertEqual(run(**case)['verdict'], 'fail')
        self.assertEqual(run('--sample', '100', **case)['verdict'], 'inconclusive')

    def test_a_retransmission_that_just_makes_it(self):
        """TCP retransmits after 12.6 and 25.4 s."""
        def case(length):
            return {'topics': [{'name': 't', 'assignment': [[1, 2, 3]]}], 'clients': [load(50)],
                    'duration': '70s', 'expect': {'at most': {'seconds without writes': 20}},
                    'faults': [{'at': '10.1s', 'for': length,
                                'cut': {'from': 'clients', 'to': 'broker(1)'}}]}
        self.doubted(10, False, **case('12.7s'))
        self.assertTrue(run('--sample', '10', **case('10s'))['as_expected'])

    def test_a_follower_that_falls_behind_between_two_records(self):
        case = {'duration': '130s', 'clients': [load(2)],
                'topics': [{'name': 't', 'assignment': [[1, 2]],
                            'config': {'unclean.leader.election.enable': True}}],
                'faults': [{'at': '1s', 'cut': {'from': 'broker(1)', 'to': 'broker(2)'}},
                           {'at': '48s', 'crash': 'broker(1)'}]}
        self.assertGreater(run(**case)['counts']['lost'], 80)
        self.assertEqual(run('--sample', '100', **case)['verdict'], 'inconclusive')
        refused = {'api': 'Fetch', 'error': 'UNKNOWN_SERVER_ERROR', 'target': 'broker(1)'}
        other = {**case, 'faults': [{'at': '1s', 'error code': refused}, case['faults'][1]]}
        self.assertEqual(run('--sample', '100', **other)['verdict'], 'inconclusive')
        del case['topics'][0]['config']
        self.assertEqual(run('--sample', '100', **case)['verdict'], 'pass')
        case['faults'] = [{**case['faults'][0], 'for': '47s'}]
        limit = {'at most': {'isr changes': 1}}
        self.doubted(100, False, expect=limit, **case)
        case['faults'] = [{'at': '45s', 'for': '9s', 'cut': {'from': 'clients', 'to': 'brokers'}}]
        self.assertEqual(run('--sample', '100', expect=limit, **case)['verdict'], 'pass')

    def test_polls_that_stand_for_more_than_max_poll_records(self):
        case = {'cluster': {'config': {'offsets.topic.num.partitions': 1}}, 'duration': '60s',
                'topics': [{'name': '__consumer_offsets', 'assignment': [[3, 1, 2]]},
                           {'name': 't', 'assignment': [[1, 2]]}],
                'clients': [load(9000, start='6s'), member()],
                'faults': [{'at': '10s', 'crash': 'broker(3)', 'for': '20s'}],
                'expect': {'at most': {'longest unread': '2s'}}}
        self.doubted(1000, False, **case)
        self.assertNotIn('does not divide', str(run('--sample', '100', **case)))

    def test_isr_and_leader_changes_under_a_bottleneck(self):
        narrow = {'from': 'broker(1)', 'to': 'broker(3)', 'limit': '80KB/s'}
        self.doubted(100, False, cluster={'config': {'replica.lag.time.max.ms': 10_000}},
                     topics=[{'name': 't', 'assignment': [[1, 2, 3]]}], duration='60s',
                     clients=[load(1000, '50B', config={'acks': 1, 'linger.ms': 0})],
                     faults=[{'at': '2s', 'bandwidth': narrow}],
                     expect={'at most': {'isr changes': 0}})
        self.doubted(100, True, disk={'capacity': '27MB'}, clients=[load(5000)], duration='60s',
                     expect={'at most': {'leader changes': 0}})

    def test_heavy_records_that_queue_at_a_busy_member(self):
        self.doubted(500, True, topics=[{'name': 't', 'partitions': 6}], duration='60s',
                     clients=[load(4000, keys=KEYS, start='8s'),
                              member(count=6, processing={'per record': '1ms'})],
                     expect={'at most': {'longest unread': '300ms'}})

    def test_producers_that_connect_after_their_credentials_are_revoked(self):
        self.doubted(100, True, cluster={'security': {'protocol': 'sasl-ssl'}}, duration='60s',
                     topics=[{'name': 't', 'partitions': 3}],
                     clients=[load(200, name='shop', count=20, keys=KEYS)],
                     faults=[{'at': '5s', 'for': '20s', 'revoke credentials': 'shop'}],
                     expect={'at most': {'failed authentications': 0}})

    def test_a_power_loss_after_a_crash(self):
        case = {'topics': [{'name': 't', 'assignment': [[1]]}], 'clients': [load(1)],
                'faults': [{'at': '10s', 'for': '20s', 'crash': 'broker(1)'},
                           {'at': '12s', 'for': '1s', 'power loss': 'broker(1)'}]}
        self.assertEqual(run(**case)['verdict'], 'fail')
        self.assertEqual(run('--sample', '100', **case)['verdict'], 'inconclusive')

    def test_a_replica_that_has_caught_up_may_lead(self):
        faults = [{'at': f'{10 + 45 * i}s', 'for': '12s', 'power loss': f'broker({i + 1})'}
                  for i in range(3)]
        result = run('--sample', '10', topics=[{'name': 't', 'assignment': [[1, 2, 3]]}],
                     clients=[load(100)], duration='170s', faults=faults)
        self.assertEqual((result['verdict'], result['counts']['leader changes']), ('pass', 2))

    def test_a_failure_that_loses_nothing_leaves_no_doubt(self):
        for replicas, fault in ([1, 2, 3], 'power loss'), ([1, 2], 'crash'), ([1], 'stop'):
            result = run('--sample', '10', topics=[{'name': 't', 'assignment': [replicas]}],
                         clients=[load(100)], duration='90s',
                         faults=[{'at': '10s', 'for': '20s', fault: ['broker(1)', 'broker(2)']}])
            self.assertEqual(result['verdict'], 'pass', fault)

    def test_a_backlog_that_takes_many_round_trips(self):
        topic = {'name': 't', 'partitions': 6, 'config': {'min.insync.replicas': 3}}
        case = {'topics': [topic], 'network': {'latency': '10ms'}, 'duration': '105s',
                'clients': [load(700, '1000B', keys={'zipf': 10}), member(count=2)],
                'phases': [{'chaos': '45s'}, {'heal': 'all'}, {'quiesce': '60s'}],
                'faults': [{'at': '14200ms', 'for': '28s',
                            'cut': {'from': 'brokers', 'to': 'broker(2)'}}]}
        self.doubted(50, False, expect={'at most': {'lag drain time': '10s'}}, **case)
        generous = run('--sample', '50', expect={'at most': {'lag drain time': '90s'}}, **case)
        self.assertTrue(generous['as_expected'])

    def test_round_trips_limit_the_producer_of_a_hot_partition(self):
        self.doubted(50, False, expect={'at most': {'longest write latency': '3s'}},
                     topics=[{'name': 't', 'partitions': 24}], network={'latency': '10ms'},
                     clients=[load(2000, keys={'zipf': 10}, config={'batch.size': 1000})])

    def test_duplicates_that_depend_on_how_much_of_a_backlog_was_read(self):
        case = {'seed': 2, 'duration': '70s', 'topics': [{'name': 't', 'partitions': 6}],
                'clients': [load(300, keys=KEYS),
                            member(count=3, config={'session.timeout.ms': 10000})],
                'faults': [{'at': '15s', 'for': '40s', 'power loss': 'coordinator(g)'}]}
        doubled = run('--sample', '20', **case)['counts']['duplicates']
        case['expect'] = {'at most': {'duplicates': 2 * doubled + 200}}
        self.assertIn('not judged', str(run('--sample', '20', **case)['reasons']))
        case['faults'] = [{'at': '10s', 'for': '15s', 'crash': 'leader(t-0)'},
                          {'at': '45s', 'restart': 'client(consumer-1)'}]
        self.assertTrue(run('--sample', '20', **case)['as_expected'])

    def test_read_back(self):
        cut = {'from': 'leader(t-0)', 'to': 'brokers'}
        self.doubted(100, False, expect={'read back': 'all acked'},
                     clients=[load(1000, config={'acks': 1}),
                              {'consumer': {'assign': 't', 'start': '20s'}}],
                     faults=[{'at': '5030ms', 'for': '1s', 'cut': cut},
                             {'at': '5090ms', 'crash': 'leader(t-0)'}])

    def test_an_outage_that_a_producer_without_a_request_in_flight_ends(self):
        self.doubted(50, False, expect={'at most': {'seconds without writes': 20}}, duration='50s',
                     topics=[{'name': 't', 'partitions': 3}],
                     clients=[load(600, count=30, keys=KEYS)],
                     faults=[{'at': '8s', 'for': '15s', 'power loss': 'leader(t-0)'}])

    def test_a_read_stall_that_begins_with_the_last_record_before_a_crash(self):
        case = {'topics': [{'name': 't', 'partitions': 3}], 'duration': '100s',
                'clients': [load(3000, keys=KEYS), member(count=3)],
                'faults': [{'at': '10s', 'crash': ['broker(2)', 'client(consumer-1)']}],
                'expect': {'at most': {'seconds without reads': 43}}}
        for seed in range(1, 6):
            sampled = run('--sample', '20', '--seed', str(seed), **case)
            self.assertFalse(sampled['as_expected'], seed)

    def test_a_commit_in_flight_when_its_coordinator_loses_power(self):
        self.doubted(10, False, expect={'at most': {'seconds without offset commits': 41}},
                     duration='90s', topics=[{'name': 't', 'partitions': 3}],
                     clients=[load(300, keys=KEYS), member(count=3, commit='after processing')],
                     faults=[{'at': '10s', 'for': '40s', 'power loss': 'coordinator(g)'}])

    def test_a_read_stall_that_outlasts_the_election(self):
        topic = {'name': 't', 'assignment': [[1, 2]], 'config': {'min.insync.replicas': 2}}
        self.doubted(10, False, expect={'at most': {'seconds without reads': 15}}, duration='50s',
                     topics=[topic], clients=[load(1000), {'consumer': {'assign': 't'}}], seed=4,
                     faults=[{'at': '5s', 'for': '25s', 'cut': {'from': 'broker(1)'}}])

    def test_the_latency_of_a_record_that_its_consumer_cannot_fetch(self):
        brief = {'request.timeout.ms': 3000, 'delivery.timeout.ms': 6000}
        case = {'topics': [{'name': 't', 'assignment': [[1, 2, 3]]}], 'duration': '50s', 'seed': 4,
                'clients': [load(1000, config=brief), {'consumer': {'assign': 't'}}],
                'faults': [{'at': '5s', 'for': '20s',
                            'cut': {'from': 'clients', 'to': 'broker(1)'}}]}
        self.doubted(10, False, expect={'at most': {'longest end-to-end latency': '12s'}}, **case)
        generous = {'at most': {'longest end-to-end latency': '40s'}}
        self.assertTrue(run('--sample', '10', expect=generous, **case)['as_expected'])

    def test_the_lag_after_an_outage(self):
        case = {'clients': [load(1000), member(commit='after processing')], 'duration': '30s',
                'faults': [{'at': '5s', 'for': '10s', 'crash': 'leader(t-0)'}]}
        seen = run('--sample', '20', **case)['counts']['greatest lag']
        for limit, verdict in (seen + 3000, 'inconclusive'), (seen + 15000, 'pass'):
            expect = {'at most': {'greatest lag': limit}}
            self.assertEqual(run('--sample', '20', expect=expect, **case)['verdict'], verdict)

    def test_a_paused_producer(self):
        case = {'duration': '45s', 'clients': [load(1000, name='p')],
                'faults': [{'at': '5025ms', 'for': '20s', 'pause': 'client(p-1)'}]}
        self.doubted(50, False, expect={'at most': {'longest write latency': '5s'}}, **case)
        self.assertEqual(run('--sample', '50', **case)['counts']['seconds without acks'], 20)

    def test_the_only_request_of_a_producer_is_lost_with_the_power(self):
        single = load(1000, config={'max.in.flight.requests.per.connection': 1})
        sampled = run('--sample', '50', expect={'at most': {'seconds without acks': 25}},
                      clients=[single], duration='50s', network={'latency': '2ms'},
                      faults=[{'at': '5025ms', 'for': '12s', 'power loss': 'leader(t-0)'}])
        self.assertIn('a wait of 30.0 s', str(sampled['reasons']))

    def test_records_before_a_groups_start_are_not_unread(self):
        for factor in '1', '20':
            result = run('--sample', factor, clients=[load(20), member(**{'from': 'latest'})])
            self.assertLess(result['counts']['longest unread'], 100)

    def test_a_quota_that_only_headers_exceed(self):
        quota = {'client.id': '<default>', 'producer_byte_rate': '12KB/s'}
        self.doubted(20, False, expect=FAST, clients=[load(200, '30B', config={'linger.ms': 0})],
                     faults=[{'at': '0s', 'set quota': quota}])

    def test_a_sync_for_each_batch(self):
        self.doubted(100, False, expect=FAST, clients=[load(2000, '1000B')],
                     topics=[{'name': 't', 'config': {'flush.messages': 1}}],
                     disk={'sync latency': '10ms'})

    def test_a_partition_that_few_keys_reach(self):
        assignment = [[3, 2] if index == 6 else [1, 2] for index in range(12)]
        case = {'topics': [{'name': 't', 'partitions': 12, 'assignment': assignment}],
                'faults': [{'at': '10s', 'for': '15s', 'crash': 'broker(3)'}],
                'expect': {'at most': {'seconds without writes': 5}}}
        for keys in {'zipf': 30}, {'uniform': [0, 29]}:
            case['clients'] = [load(1000, keys=keys)]
            self.assertGreater(run(**case)['counts']['seconds without writes'], 8)
            for seed in range(1, 21):
                self.assertFalse(run('--sample', '100', seed=seed, **case)['as_expected'], seed)

    def test_added_partitions(self):
        self.doubted(100, False, expect={'at most': {'partition-seconds without writes': 200}},
                     clients=[load(500, keys=KEYS, config={'metadata.max.age.ms': 1000})],
                     faults=[{'at': '1s', 'add partitions': {'topic': 't', 'partitions': 48}},
                             {'at': '8s', 'for': '11s', 'crash': 'broker(1)'}])

    def test_the_rounding_of_many_producers(self):
        self.doubted(100, False, expect={'at most': {'acked': 15000}}, clients=[load(10)] * 100)

    def test_small_requests(self):
        self.doubted(50, False, expect={'at most': {'longest write latency': '6s'}},
                     topics=[{'name': 't', 'partitions': 48}], network={'latency': '30ms'},
                     clients=[load(1000, '1000B', keys=KEYS, config={'max.request.size': 4096})])

    def test_a_simulated_record_that_outlasts_the_poll_interval(self):
        self.doubted(100, True, expect={'at most': {'rebalances': 3}},
                     topics=[{'name': 't', 'partitions': 4}],
                     clients=[load(20, keys=KEYS),
                              member(count=2, processing={'per record': '30ms'},
                                     config={'max.poll.interval.ms': 2500})])


class Weights(unittest.TestCase):
    def sampled(self, fault):
        return run('--sample', '100', duration='30s', disk={'torn': False}, faults=[fault],
                   clients=[load(1000), member(commit='after processing')])

    def test_lost_offset_commits_count_once(self):
        result = self.sampled({'at': '15s', 'for': '2s', 'power loss': 'brokers'})
        lost = sum(one['records'] for one in result['explained_losses']
                   if one['partition'].startswith('__consumer_offsets'))
        # At most one commit for each of 150 simulated records, and the group's own records.
        self.assertTrue(0 < lost < 160, lost)

    def test_truncated_metadata_counts_once(self):
        result = self.sampled({'at': '8s', 'for': '5s', 'cut': {'from': 'controller'}})
        self.assertTrue(0 < result['counts']['records truncated'] < 20, result['counts'])

    def test_a_replication_throttle_does_not_weigh_headers(self):
        exact, sampled = (
            run(*options, duration='50s', clients=[load(5000, '30B')],
                topics=[{'name': 't', 'replication.factor': 2}],
                faults=[{'at': '1s', 'throttle replication': {'topic': 't', 'limit': '300KB/s'}},
                        {'at': '2s', 'for': '10s', 'stop': 'follower(t-0)'}])
            ['counts']['seconds without writes'] for options in ((), ('--sample', '100')))
        self.assertAlmostEqual(sampled, exact, delta=1)


if __name__ == '__main__':
    unittest.main()
