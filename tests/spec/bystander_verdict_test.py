#!/usr/bin/env python3
"""Causes must not name a healthy node, nor counts take in what is not theirs. The figures follow
from each scenario's numbers. Finds the program in $LOGARIUM."""

import json
import unittest

from verdict_test import COMMITTED, Case, call, copier, member, producer, run

LED_BY_1 = [{'name': 't', 'assignment': [[1, 2, 3]], 'config': {'min.insync.replicas': 2}}]


def experiment(result, setting):
    return next(one for one in result['experiments'] if one['setting'] == setting)


class Followers(Case):
    def test_the_leader_waits_for_a_stopped_broker_that_is_still_registered(self):
        result = run('--explain', cluster={'metadata': 'zookeeper'}, topics=LED_BY_1,
                     clients=[producer(rate='10/s')], duration='140s', phases=[{'chaos': '50s'}],
                     faults=[{'at': '5s', 'for': '10s', 'crash': 'zookeepers'},
                             {'at': '10s', 'stop': 'broker(1)'}])
        cause = self.wait(result, 'without_writes', 18, 21, 'followers do not answer',
                          'zookeeper.session.timeout.ms')
        self.assertIn('broker-1', str(cause))
        self.assertLess(experiment(result, 'zookeeper.session.timeout.ms')['after_s'], 10)

    def test_only_the_follower_behind_the_slow_link_is_named(self):
        for slow, healthy in (2, 3), (3, 2):
            delay = {'from': 'broker(1)', 'to': f'broker({slow})', 'by': '100ms'}
            result = run(topics=LED_BY_1, clients=[producer(rate='10/s')],
                         faults=[{'at': '1s', 'latency': delay}])
            causes = json.dumps(result['availability']['longest_write'])
            self.assertIn(f'broker-{slow}', causes)
            self.assertNotIn(f'broker-{healthy}', causes)
            self.assertNotIn('unknown', causes)

    def test_a_leader_that_fails_the_fetches_of_its_followers_is_named(self):
        fetches = {'target': 'broker(1)', 'api': 'Fetch'}
        error = 'KAFKA_STORAGE_ERROR'
        for fault, words in (
                ({'error code': {**fetches, 'error': error}}, error),
                ({'filter': {**fetches, 'messages': 'response'}}, 'dropped')):
            done = call(['run'], {'topics': LED_BY_1, 'clients': [producer(rate='10/s')],
                                  'faults': [{'at': '2s', 'for': '12s', **fault}]})
            self.assertRegex(done.stdout, f'leader broker-1.*{words}')


class Settings(Case):
    def test_advice_that_exceeds_a_limit_is_harmful(self):
        def harmful(most):
            result = run('--explain', topics=[{'name': 't', 'partitions': 4}], duration='130s',
                         phases=[{'chaos': '40s'}], expect={'at most': {'rebalances': most}},
                         clients=[producer(), member(name='w', count=2, static=True)],
                         faults=[{'at': '10s', 'for': '20s', 'stop': 'client(w-1)'}])
            return experiment(result, 'session.timeout.ms')['harmful']
        self.assertEqual((harmful(1), harmful(3)), (True, False))

    def test_the_timeout_ends_the_transaction_of_a_producer_that_is_cut_off(self):
        lost = {'from': 'client(cp-1)', 'api': 'EndTxn', 'messages': 'request', 'silent': True}
        result = run('--explain', topics=[{'name': 'in'}, {'name': 'out'}], duration='150s',
                     phases=[{'chaos': '60s'}], faults=[{'at': '5s', 'for': '50s', 'filter': lost}],
                     clients=[producer('in', rate='10/s'), producer('out', name='other'),
                              copier(name='cp', **{'producer config':
                                                   {'transaction.timeout.ms': 30000}}),
                              {'consumer': {'assign': 'out', 'config': COMMITTED}}])
        tried = experiment(result, 'transaction.timeout.ms')
        self.assertGreater(tried['before_s'] - tried['after_s'], 15)

    def test_a_long_fetch_wait_is_tried_with_the_default(self):
        config = {'fetch.min.bytes': 1_000_000, 'fetch.max.wait.ms': 10_000}
        result = run('--explain', clients=[producer(rate='10/s'), member(config=config)])
        self.assertEqual(experiment(result, 'fetch.max.wait.ms')['after_s'], 0)

    def test_no_producer_id_without_a_controller(self):
        for metadata, servers in ('kraft', 'controllers'), ('zookeeper', 'zookeepers'):
            done = call(['run'], {'cluster': {'metadata': metadata},
                                  'clients': [producer(start='2s')],
                                  'faults': [{'at': '0s', 'for': '12s', 'crash': servers}]})
            self.assertIn('no new ids without an active controller', done.stdout)

    def test_a_refusal_of_the_id_is_not_blamed_on_the_controllers(self):
        error = {'api': 'InitProducerId', 'error': 'COORDINATOR_LOAD_IN_PROGRESS'}
        done = call(['run'], {'clients': [producer(start='2s')], 'faults': [
            {'at': '0s', 'for': '12s', 'crash': 'controllers'},
            {'at': '0s', 'for': '14s', 'error code': error}]})
        self.assertIn('waits for its producer id\n', done.stdout)
        self.assertNotIn('no new ids', done.stdout)


class Counts(Case):
    def compacted(self, config, **more):
        topic = {'name': 't', 'config': {'cleanup.policy': 'compact', 'segment.ms': 1000,
                                         'min.cleanable.dirty.ratio': 0.01, **config}}
        cleaning = {'log.cleaner.backoff.ms': 1000, 'log.retention.check.interval.ms': 1000,
                    'log.initial.task.delay.ms': 1000}
        clients = [producer(records=1000, keys={'uniform': [0, 99]}, config={'linger.ms': 500}),
                   {'consumer': {'assign': 't', 'start': '30s'}}]
        return run(cluster={'config': cleaning}, topics=[topic], phases=[{'chaos': '30s'}],
                   clients=clients, **more)

    def test_compacted_records_are_not_consumed(self):
        result = self.compacted({})
        self.assertLess(result['counts']['consumed'], 300)
        self.assertEqual(result['counts']['consumed'],
                         result['records']['consumers'][0]['delivered'])

    def test_nothing_is_read_back_after_retention(self):
        result = self.compacted({'cleanup.policy': 'delete', 'retention.ms': 5000},
                                expect={'read back': 'all acked'})
        self.assertIn('1000 had been removed by retention', str(result['reasons']))

    def test_a_name_that_means_two_clients_is_refused(self):
        def validated(name):
            return call(['scenario', 'validate'], {
                'clients': [producer(name='shop', count=2), producer(name=name)],
                'expect': {'at least': {f'acked of client {name}': 1}}})
        self.assertEqual((validated('shop-2').returncode, validated('shop-3').returncode), (3, 0))


class Links(Case):
    def test_both_ends_of_a_slow_replication_link_are_named(self):
        delay = {'from': 'broker(1)', 'to': 'brokers', 'by': '2s'}
        result = run(topics=LED_BY_1, clients=[producer(rate='20/s')],
                     faults=[{'at': '5s', 'for': '12s', 'latency': delay}])
        cause = self.wait(result, 'without_writes', 11, 14, 'slow network')
        self.assertEqual(cause['peer'], 'broker-1')
        self.assertIn('the leader is broker-1', cause['text'])

    def test_a_follower_whose_fetches_fail_leaves_the_isr_unless_all_fail(self):
        def failing(followers):
            fetches = {'api': 'Fetch', 'from': followers, 'to': 'broker(1)'}
            return run('--explain', cluster={'config': {'replica.lag.time.max.ms': 12000}},
                       topics=LED_BY_1, clients=[producer(rate='20/s')],
                       faults=[{'at': '5s', 'for': '25s', 'filter': fetches}])
        one = failing('broker(3)')
        cause = self.wait(one, 'without_writes', 12, 19, 'followers', 'replica.lag.time.max.ms')
        self.assertEqual(cause['peer'], 'broker-3')
        self.assertLess(experiment(one, 'replica.lag.time.max.ms')['after_s'], 4)
        self.assertNotIn('replica.lag.time.max.ms',
                         str(failing(['broker(2)', 'broker(3)'])['experiments']))

    def test_a_member_that_reaches_no_broker_is_replaced_after_its_session(self):
        selector = 'org.apache.kafka.common.replica.RackAwareReplicaSelector'
        cluster = {'racks': ['a', 'b', 'c'], 'config': {'replica.selector.class': selector}}
        config = {'session.timeout.ms': 20000, 'client.rack': 'b'}
        topic = {'name': 't', 'partitions': 2, 'assignment': [[1, 2, 3]] * 2}
        result = run(cluster=cluster, topics=[topic],
                     clients=[producer(keys={'uniform': [0, 99]}),
                              member(name='w', count=2, config=config)],
                     duration='120s', phases=[{'chaos': '55s'}],
                     faults=[{'at': '10s', 'cut': {'from': 'client(w-2)', 'to': 'brokers'}}])
        self.wait(result, 'without_reads', 17, 24, 'not reached', 'session.timeout.ms')

    def test_an_idle_connection_that_is_dead_is_no_cause(self):
        config = {'transaction.state.log.replication.factor': 1, 'transaction.state.log.min.isr': 1,
                  'transaction.state.log.num.partitions': 2, 'min.insync.replicas': 2}
        config['offsets.topic.num.partitions'] = 2
        result = run(cluster={'racks': ['a', 'b', 'c'], 'config': config},
                     topics=[{'name': 't', 'partitions': 2}],
                     clients=[{'transfers': {'topic': 't', 'rate': '10/s'}},
                              {'consumer': {'assign': 't', 'config': COMMITTED}}],
                     duration='110s', phases=[{'chaos': '90s'}],
                     faults=[{'at': '15s', 'for': '1m', 'power loss': 'broker(1)'}])
        causes = {one['why']: one['lasted_s']
                  for one in result['availability']['without_commits'][0]['causes']}
        self.assertGreater(causes['CONCURRENT_TRANSACTIONS'], 30, causes)
        self.assertLess(causes.get('dead connection', 0), 2)

    def test_partitions_with_other_causes_do_not_share_a_line(self):
        topic = {**LED_BY_1[0], 'partitions': 2, 'assignment': [[1, 2, 3], [2, 3, 1]]}
        report = call(['run'], {
            'topics': [topic], 'clients': [producer(keys={'uniform': [0, 99]})],
            'phases': [{'chaos': '45s'}], 'duration': '120s',
            'faults': [{'at': '12s', 'crash': 'broker(2)'},
                       {'at': '15s', 'for': '25s', 'pause': 'broker(1)'}]}).stdout
        lines = dict(part.split(':', 1) for part in report.split('  writes   ')[1:])
        self.assertIn('leader broker-1 is paused', lines['t-0'])
        self.assertNotIn('leader broker-2', lines['t-0'])
        self.assertIn('leader broker-2 is down', lines['t-1'])


if __name__ == '__main__':
    unittest.main()
