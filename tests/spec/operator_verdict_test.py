#!/usr/bin/env python3
"""Tuned clients and routine operations: the figures and causes follow from each scenario's numbers.
Finds the program in $LOGARIUM."""

import unittest

from verdict_test import COMMITTED, Case, call, copier, member, producer, run

PLACED = [{'name': 't', 'assignment': [[1, 2, 3]], 'config': {'min.insync.replicas': 2}}]
PIPELINE = [{'name': 'in'}, {'name': 'out'}]


def text(*options, **scenario):
    return call(['run'], scenario, *options).stdout


class MinBytes(Case):
    def median(self, *options, **config):
        reader = {'consumer': {'assign': 't', 'config': {'fetch.max.wait.ms': 3000, **config}}}
        result = run(*options, clients=[producer(rate='100/s', **{'value size': '10KB'}), reader],
                     phases=[{'chaos': '30s'}], duration='60s')
        return result['availability']['end_to_end_latency']['median_s']

    def test_a_fetch_waits_for_more_than_the_log_keeps_in_memory(self):
        # At 1 MB/s, 800 KB take 0.8 s, and a record waits for half of that.
        for tail in 0, 200_000, 10_000_000:
            median = self.median('--set', f'logarium.log.tail.bytes={tail}',
                              **{'fetch.min.bytes': 800_000})
            self.assertAlmostEqual(median, 0.4, delta=0.05, msg=tail)

    def test_a_partition_counts_only_what_it_may_return(self):
        median = self.median(**{'fetch.min.bytes': 5_000_000, 'fetch.max.wait.ms': 3500,
                                'max.partition.fetch.bytes': 4_000_000})
        self.assertAlmostEqual(median, 1.75, delta=0.15)
        # Each fetch takes its whole wait, and returns less than is written in that time.
        median = self.median(**{'fetch.min.bytes': 600_000, 'max.partition.fetch.bytes': 500_000,
                                'fetch.max.wait.ms': 1000})
        self.assertGreater(median, 10)


    def test_a_batch_above_that_limit_ends_the_wait_of_a_new_fetch(self):
        config = {'fetch.min.bytes': 100_000, 'max.partition.fetch.bytes': 65536}
        for tail in 0, 10_000_000:
            result = run(cluster={'config': {'logarium.log.tail.bytes': tail}},
                         clients=[producer(rate='10/s', **{'value size': '200KB'}),
                                  {'consumer': {'assign': 't', 'config': config}}])
            self.assertLess(result['availability']['end_to_end_latency']['longest_s'], 0.6)

    def test_partitions_take_turns_in_a_full_response(self):
        topic = {'name': 't', 'partitions': 3, 'assignment': [[1, 2, 3]] * 3}
        reader = {'consumer': {'assign': 't', 'start': '15s', 'config': {'fetch.max.bytes': 20000}}}
        link = {'from': 'brokers', 'to': 'client(consumer-1)', 'latency': '100ms'}
        result = run(topics=[topic], network={'links': [link]}, duration='60s',
                     clients=[producer(keys={'uniform': [0, 999]}, **{'value size': 1000}), reader])
        self.assertEqual(result['verdict'], 'pass')
        self.assertEqual(result['availability']['without_reads'], [])


class Followers(Case):
    def crashed(self, lag, session):
        config = {'replica.lag.time.max.ms': lag, 'broker.session.timeout.ms': session}
        return run('--explain', cluster={'config': config}, topics=PLACED, duration='90s',
                   clients=[producer(rate='20/s')],
                   faults=[{'at': '5s', 'for': '40s', 'crash': 'broker(2)'}])

    def test_the_shorter_of_lag_time_and_session_is_named(self):
        for lag, session, least, most, setting in (
            (10_000, 30_000, 10, 15.5, 'replica.lag.time.max.ms'),
            (30_000, 10_000, 8, 10.5, 'broker.session.timeout.ms'),
        ):
            result = self.crashed(lag, session)
            self.wait(result, 'without_writes', least, most, 'followers do not answer', setting)
            self.assertEqual([one['effect'] for one in result['experiments']], [True])

    def test_packet_loss_is_named_but_not_for_a_partition(self):
        link = {'from': 'broker(1)', 'to': 'broker(2)'}
        for fault, lossy in ({'loss': {**link, 'share': '30%'}}, True), ({'cut': link}, False):
            result = run(topics=PLACED, clients=[producer(rate='50/s')], duration='80s',
                         network={'loss': '0.1%'},
                         faults=[{'at': '5s', 'for': '30s', **fault}])
            causes = result['availability']['without_writes'][0]['causes']
            self.assertEqual('loses packets' in str(causes), lossy, causes)

    def test_slow_writes_without_an_outage_have_a_cause(self):
        limit = {'from': 'broker(1)', 'to': 'broker(2)', 'limit': '50KB/s'}
        scenario = {'topics': PLACED, 'clients': [producer(rate='50/s', **{'value size': '2KB'})],
                    'faults': [{'at': '5s', 'for': '10s', 'bandwidth': limit}]}
        result = run(**scenario)
        self.assertEqual(result['availability']['without_writes'], [])
        longest = result['availability']['write_latency']['longest_s']
        cause = self.wait(result, 'longest_write', longest - 0.01, longest + 0.01, 'slow network')
        self.assertEqual(cause['node'], 'broker-2')
        self.assertIn('the link to broker-2 is at its bandwidth limit', text(**scenario))
        self.assertEqual(run(clients=[producer()])['availability']['longest_write'], [])

    def test_a_throttled_reassignment_is_named_when_it_does_not_end(self):
        throttle = {'topic': 't', 'limit': '9KB/s'}
        report = text(cluster={'brokers': 4}, topics=PLACED, duration='30s',
                      clients=[producer(rate='50/s', **{'value size': '2KB'})],
                      phases=[{'chaos': '25s'}, {'heal': 'all'}, {'quiesce': '5s'}],
                      faults=[{'at': '9s', 'throttle replication': throttle},
                              {'at': '10s', 'reassign': {'partition': 't-0', 'replicas': [2, 4]}}])
        self.assertIn("not in the ISR, and the topic's replication is throttled", report)


class Losses(Case):
    def test_an_unclean_election_explains_what_the_deposed_leader_commits_after_it(self):
        topic = {'name': 't', 'assignment': [[1, 2]],
                 'config': {'unclean.leader.election.enable': True}}
        slow = {'from': 'controllers', 'to': 'broker(2)', 'api': 'Fetch', 'by': '1500ms'}
        writer = producer(start='15500ms', config={'enable.idempotence': False})
        result = run(cluster={'brokers': 2}, topics=[topic], clients=[writer],
                     duration='90s', phases=[{'chaos': '25s'}],
                     faults=[{'at': '1s', 'cut': {'from': 'broker(1)', 'to': 'broker(2)'}},
                             {'at': '1s', 'restart': 'broker(2)'},
                             {'at': '6s', 'cut': {'from': 'broker(1)', 'to': 'controllers'}},
                             {'at': '13s', 'latency': {**slow, 'messages': 'response'}}])
        self.assertGreater(result['counts']['lost'], 0)
        self.assertEqual(result['violations'], [])


class Producers(Case):
    def test_a_full_buffer_is_the_cause_also_when_sends_time_out(self):
        config = {'buffer.memory': 500_000, 'max.block.ms': 5000}
        writer = producer(rate='50/s', keys={'uniform': [0, 99]}, config=config,
                          **{'value size': '10KB'})
        result = run(topics=[{'name': 't', 'partitions': 2, 'assignment': [[1], [2]]}],
                     clients=[writer],
                     duration='90s', faults=[{'at': '5s', 'for': '40s', 'crash': 'broker(2)'}])
        waits = {one['partition']: one for one in result['availability']['without_writes']}
        self.assertEqual((waits[0]['why'], waits[0]['setting']), ('buffer full', 'buffer.memory'))
        self.assertEqual(waits[1]['why'], 'no leader')


    def test_a_producer_that_round_trips_limit_is_told_its_batch_size(self):
        def longest(**config):
            writer = producer(rate='500/s', config=config, **{'value size': 1000})
            return run(network={'latency': '25ms'}, clients=[writer], duration='60s',
                       phases=[{'chaos': '10s'}])

        self.wait(longest(), 'longest_write', 2, 20, 'round trips', 'batch.size')
        self.assertEqual(longest(**{'batch.size': 8 * 16384})['availability']['longest_write'], [])

    def test_a_short_wait_does_not_hide_the_cause_of_a_long_latency(self):
        report = text(network={'latency': '25ms'}, duration='90s', phases=[{'chaos': '20s'}],
                      clients=[producer(rate='500/s', **{'value size': 1000})],
                      faults=[{'at': '2s', 'for': '2s', 'pause': 'leader(t-0)'}])
        self.assertIn('t-0: unavailable for', report)
        self.assertIn('one batch of the partition per request', report)


class OldVersions(Case):
    def test_a_produce_request_by_name_ignores_the_id_of_a_deleted_topic(self):
        scenario = {'cluster': {'config': {'logarium.transaction.version': 1}},
                    'clients': [{'transfers': {'topic': 't', 'rate': '50/s'}}],
                    'faults': [{'at': '3s', 'delete topic': 't'},
                               {'at': '3010ms', 'create topic': {'name': 't'}}]}
        for seed in '1', '2', '3', '4':
            self.assertEqual(run('--seed', seed, **scenario)['digest'],
                             run('--seed', seed, '--wire', **scenario)['digest'])


class Notices(Case):
    def test_a_link_that_drops_a_setting_of_the_network_is_named(self):
        link = {'from': 'clients', 'to': 'brokers', 'bandwidth': '10MB/s'}
        for more, named in ({}, True), ({'latency': '50ms'}, False):
            report = text(network={'latency': '50ms', 'links': [{**link, **more}]},
                          clients=[producer()])
            self.assertEqual('network.links[0] has the default latency' in report, named)

    def test_a_config_without_effect_is_named(self):
        report = text(cluster={'config': {'queued.max.requests': 1}}, clients=[producer()])
        self.assertIn('queued.max.requests has no effect', report)


class Copiers(Case):
    def test_a_copier_that_is_locked_out_does_not_read(self):
        denial = {'user': 'cp', 'deny': 'write', 'transactional id': '*'}
        result = run(cluster={'security': {'protocol': 'sasl-ssl'}}, topics=PIPELINE,
                     clients=[producer('in', rate='20/s'), copier(name='cp')], duration='60s',
                     faults=[{'at': '10s', 'for': '15s', 'add acl': denial}])
        self.wait(result, 'without_reads', 14, 16, 'not authorized')

    def test_a_slow_copier_whose_transactions_commit_is_only_busy(self):
        slow = copier(start='5s', processing={'per record': '50ms'})
        result = run(topics=PIPELINE, clients=[producer('in', rate='15/s'), slow])
        self.assertEqual(result['availability']['without_reads'], [])

    def test_transactions_that_always_time_out_are_the_cause_of_everything(self):
        slow = copier(start='15s', processing={'per record': '50ms'},
                      **{'producer config': {'transaction.timeout.ms': 10_000}})
        reader = {'consumer': {'assign': 'out', 'config': COMMITTED}}
        result = run(topics=PIPELINE, clients=[producer('in', rate='50/s'), slow, reader],
                     duration='120s',
                     phases=[{'chaos': '60s'}, {'heal': 'all'}, {'quiesce': '60s'}])
        self.wait(result, 'without_reads', 30, 105, 'transaction timed out',
                  'transaction.timeout.ms')
        reasons = ' '.join(result['reasons'])
        self.assertIn('they are aborted, or behind an open transaction', reasons)
        self.assertNotIn('replica', reasons)


class Groups(Case):
    def test_a_rebalance_after_a_static_member_stopped_waits_for_nobody_for_long(self):
        members = member(count=2, static=True, name='w', config={'group.protocol': 'consumer'})
        report = text(topics=[{'name': 't', 'partitions': 2}], duration='150s',
                      clients=[producer(rate='5/s'), members], phases=[{'chaos': '100s'}],
                      faults=[{'at': '30s', 'for': '60s', 'stop': 'client(w-1)'}],
                      cluster={'config': {'group.consumer.assignment.interval.ms': 0}})
        row = next(line for line in report.splitlines() if 'session expired' in line)
        self.assertRegex(row, r'w-2, 0\.0\d\d s|nobody')

    def test_no_timeout_is_named_for_a_coordinator_without_a_controller(self):
        cut = {'from': 'broker(1)', 'to': 'controllers'}
        reader = member(group='billing', name='worker')
        stalls = [run('--seed', str(seed), topics=PLACED, clients=[producer(rate='20/s'), reader],
                      duration='140s', faults=[{'at': '10s', 'for': '60s', 'cut': cut}])
                  ['availability']['without_offset_commits'] for seed in range(1, 9)]
        long = [one[0] for one in stalls if one and one[0]['total_s'] > 20]
        self.assertEqual({(one['why'], one['setting']) for one in long}, {('former leader', '')})


class Operations(Case):
    THREE = {'name': 't', 'partitions': 3, 'assignment': [[1, 2, 3], [2, 3, 1], [1, 3, 2]]}

    def after_restart(self, *faults, lasts='5s'):
        return run(cluster={'config': {'auto.leader.rebalance.enable': False}}, topics=[self.THREE],
                   clients=[producer()], duration='60s', phases=[{'chaos': '30s'}],
                   faults=[{'at': '1s', 'for': lasts, 'stop': 'broker(1)'}, *faults])

    def test_an_election_in_all_partitions_restores_the_preferred_leaders(self):
        self.assertEqual(self.after_restart()['counts']['leader changes'], 2)
        result = self.after_restart({'at': '25s', 'elect leaders': 'preferred'})
        self.assertEqual(result['counts']['leader changes'], 4)
        self.assertEqual((result['faults_without_effect'], result['refused']), ([], []))

    def test_an_election_that_nothing_needs_has_no_effect(self):
        for election in 'preferred', 'unclean':
            result = run(clients=[producer()], faults=[{'at': '1s', 'elect leaders': election}])
            self.assertEqual((len(result['faults_without_effect']), result['refused']), (1, []))

    def test_an_election_that_some_partitions_refuse_has_an_effect(self):
        result = self.after_restart({'at': '15s', 'for': '14s', 'stop': 'broker(2)'},
                                    {'at': '25s', 'elect leaders': 'preferred'})
        self.assertEqual(result['faults_without_effect'], [])
        self.assertIn('in 1 of 2 partitions that need an election, first in t-1',
                      result['refused'][0]['message'])

    def test_an_unclean_election_in_all_partitions_explains_its_loss(self):
        result = run(topics=[{'name': 't', 'assignment': [[1, 2]]}], clients=[producer()],
                     duration='90s', phases=[{'chaos': '40s'}],
                     faults=[{'at': '1s', 'for': '20s', 'stop': 'broker(2)'},
                             {'at': '11s', 'crash': 'broker(1)'},
                             {'at': '35s', 'elect leaders': 'unclean'}])
        self.assertAlmostEqual(result['counts']['lost'], 1000, delta=30)
        self.assertEqual(result['violations'], [])

    def test_cancelling_is_unclean_when_only_new_replicas_are_in_sync(self):
        def cancelled(unclean):
            topic = {'name': 't', 'assignment': [[1]],
                     'config': {'unclean.leader.election.enable': unclean}}
            return run(topics=[topic], clients=[producer()], duration='60s',
                       phases=[{'chaos': '20s'}],
                       faults=[{'at': '1s', 'stop': 'broker(3)'},
                               {'at': '2s', 'reassign': {'partition': 't-0', 'replicas': [2, 3]}},
                               {'at': '5s', 'stop': 'broker(1)'},
                               {'at': '15s', 'cancel reassignment': 't-0'}])

        result = cancelled(True)
        self.assertAlmostEqual(result['counts']['lost'], 1000, delta=20)
        self.assertEqual((result['violations'], result['counts']['unclean elections']), ([], 1))
        result = cancelled(False)
        self.assertEqual((result['verdict'], result['counts']['lost']), ('pass', 0))
        self.assertIn('unclean leader election', result['refused'][0]['message'])

    def test_without_a_controlled_shutdown_writes_wait_for_the_session(self):
        def stopped(enable):
            return run(cluster={'config': {'controlled.shutdown.enable': enable}}, topics=PLACED,
                       clients=[producer()], faults=[{'at': '5s', 'stop': 'broker(1)'}])

        self.wait(stopped(False), 'without_writes', 7, 10.5, 'leader down',
                  'controlled.shutdown.enable')
        self.assertEqual(stopped(True)['availability']['without_writes'], [])

    def test_a_metadata_request_queues_behind_a_write_to_another_partition(self):
        topic = {'name': 't', 'partitions': 2, 'assignment': [[1, 2, 3], [2, 1]],
                 'config': {'min.insync.replicas': 2}}
        result = run(duration='100s', topics=[topic], faults=[{'at': '10s', 'crash': 'broker(1)'}],
                     clients=[producer(rate='20/s', keys={'uniform': [0, 999]})])
        causes = [one['causes'][0]['why'] for one in result['availability']['without_writes']]
        self.assertEqual(causes, ['under min ISR'] * 2)

    def test_only_new_replicas_must_run_in_zookeeper_mode(self):
        def refused(stopped):
            move = {'partition': 't-0', 'replicas': [1, 2, 3, 4]}
            return run(cluster={'brokers': 4, 'metadata': 'zookeeper'}, topics=PLACED,
                       clients=[producer()], faults=[{'at': '1s', 'stop': f'broker({stopped})'},
                                                     {'at': '9s', 'reassign': move}])['refused']

        self.assertEqual((len(refused(3)), len(refused(4))), (0, 1))

    def test_only_changes_of_its_members_count_for_the_isr(self):
        def changes(*faults):
            move = {'at': '5s', 'reassign': {'partition': 't-0', 'replicas': [4, 2, 3]}}
            result = run(cluster={'brokers': 4}, topics=PLACED, clients=[producer()],
                         faults=[move, *faults])
            return result['counts']['isr changes'], 'reassignment of t-0 is complete' in str(result)

        self.assertEqual(changes(), (1, True))
        self.assertEqual(changes({'at': '1s', 'stop': 'broker(4)'},
                                 {'at': '9s', 'cancel reassignment': 't-0'}), (0, False))

    def test_a_running_broker_that_is_unregistered_returns_with_the_heal(self):
        result = run(topics=PLACED, clients=[producer()],
                     faults=[{'at': '5s', 'remove broker': 'broker(2)'}])
        self.assertEqual((result['verdict'], result['counts']['isr changes']), ('pass', 2))

    def moved(self, cancel_at):
        result = run(cluster={'brokers': 4}, topics=PLACED, clients=[producer()], duration='60s',
                     phases=[{'chaos': '30s'}],
                     faults=[{'at': '1s', 'for': '15s', 'stop': 'broker(4)'},
                             {'at': '5s', 'reassign': {'partition': 't-0', 'replicas': [4, 2, 3]}},
                             {'at': cancel_at, 'cancel reassignment': 't-0'}])
        self.assertEqual((result['verdict'], result['refused']), ('pass', []))
        return result['counts']['leader changes'], len(result['faults_without_effect'])

    def test_a_reassignment_is_cancelled_only_while_it_lasts(self):
        self.assertEqual(self.moved('10s'), (0, 0))
        self.assertEqual(self.moved('28s'), (1, 1))


if __name__ == '__main__':
    unittest.main()
