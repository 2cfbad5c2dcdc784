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

    def test_an_export_that_gives_another_run_says_so(self):
        def noted(times):
            return 'may differ' in call(['scenario', 'export'], {'faults': [
                {'label': 'tick', 'every': '5s', 'times': times, 'reset': {'from': 'clients'}},
                {'after': 'tick', 'for': '1s', 'crash': 'random(broker)'}]}).stderr
        self.assertEqual((noted(1), noted(2)), (False, True))


if __name__ == '__main__':
    unittest.main()
