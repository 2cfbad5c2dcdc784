#!/usr/bin/env python3
"""`drill`: its figures are those of `run`, and its advice does what it says. Finds the program in
$LOGARIUM."""

import json
import os
import pathlib
import re
import subprocess
import tempfile
import unittest

PROGRAM = os.path.abspath(os.environ.get('LOGARIUM', 'build/release/bin/logarium'))


def topic(name, replicas, min_isr):
    return {'name': name, 'assignment': [replicas], 'config': {'min.insync.replicas': min_isr}}


def cluster(topics, **more):
    """Racks a (1, 4), b (2) and c (3). The first topic has the most traffic."""
    producers = [
        {
            'producer': {
                'name': f'to-{one["name"]}',
                'topic': one['name'],
                'rate': f'{4 if i == 0 else 2}/s',
                'config': {'request.timeout.ms': 3000},
            }
        }
        for i, one in enumerate(topics)
    ]
    group = {
        'consumer': {
            'group': 'g',
            'topics': topics[0]['name'],
            'count': 2,
            'config': {'session.timeout.ms': 12000},
        }
    }
    return {
        'name': 'small',
        'cluster': {
            'brokers': 4,
            'racks': ['a', 'b', 'c'],
            'config': {'offsets.topic.num.partitions': 1},
        },
        'topics': topics,
        'clients': [*producers, group],
        **more,
    }


SAFE = topic('safe', [2, 3, 1], 2)
RISKY = [
    SAFE,
    topic('single', [1], 1),
    topic('tight', [2, 3, 4], 3),
    topic('huddled', [1, 4], 1),
    topic('lopsided', [2, 1, 4], 2),
]


class Drill(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.folder = pathlib.Path(folder.name)
        cls.done = cls.drill(
            cluster(RISKY), '--for', '20s', '--json', '--save', 'saved', '--jobs', '2'
        )
        cls.result = json.loads(cls.done.stdout)
        cls.failures = {one['name']: one for one in cls.result['failures']}

    @classmethod
    def logarium(cls, *arguments):
        return subprocess.run(
            [PROGRAM, *arguments],
            capture_output=True,
            text=True,
            cwd=cls.folder,
            timeout=500,
            check=False,
        )

    @classmethod
    def drill(cls, scenario, *arguments):
        (cls.folder / 'small.json').write_text(json.dumps(scenario))
        return cls.logarium('drill', 'small.json', *arguments)

    def report(self, name, *arguments):
        return json.loads(self.logarium('run', f'saved/{name}.json', '--json', *arguments).stdout)

    def test_the_cause_is_that_of_most_long_waits(self):
        # One member's commit waits a little longer than all writes, for a reason of its own.
        racks = [{'broker': number, 'rack': rack} for number, rack in enumerate('aabc', 1)]
        orders = {**topic('orders', [], 2), 'partitions': 4,
                  'assignment': [[1, 3, 4], [2, 4, 3], [3, 4, 1], [4, 3, 2]]}
        scenario = {
            'name': 'small', 'topics': [orders],
            'cluster': {'brokers': 4, 'roles': 'combined', 'per broker': racks},
            'clients': [
                {'producer': {'name': 'orders-producer', 'topic': 'orders', 'rate': '8/s',
                              'keys': {'uniform': [0, 999999]}}},
                {'consumer': {'name': 'readers-member', 'group': 'readers', 'topics': 'orders',
                              'from': 'latest', 'count': 2}}]}
        done = self.drill(scenario, '--only', 'rack', '--no-advice', '--json')
        self.assertIn('quorum has no majority', json.loads(done.stdout)['failures'][0]['causes'][0])

    def test_a_slow_disk_and_a_sparse_sample_test_no_fix(self):
        tight = cluster([topic('tight', [1, 2], 2)])
        tight['clients'][0]['producer']['rate'] = '200/s'
        report = self.drill(tight, '--only', 'disk', '--for', '20s').stdout
        self.assertIn('not tested', report)
        self.assertNotIn('NO GAIN (slow', report)
        report = self.drill(cluster([topic('single', [1], 1)]), '--only', 'broker', '--for', '45s',
                            '--sample', '200').stdout
        self.assertIn('gets a simulated record only every 50 s', report)

    def test_the_scenario_is_not_overwritten(self):
        (self.folder / 'none.json').write_text(text := json.dumps(cluster([SAFE])))
        self.assertEqual(self.logarium('drill', 'none.json', '--save', '.').returncode, 3)
        self.assertEqual((self.folder / 'none.json').read_text(), text)

    def test_all_failures_are_ranked_and_loss_gives_exit_code_1(self):
        names = list(self.failures)
        self.assertEqual(
            sorted(names),
            [
                'broker',
                'consumer',
                'coordinator',
                'disk',
                'none',
                'rack-a',
                'rack-b',
                'rack-c',
                'restart',
            ],
        )
        self.assertEqual((names[0], names[-1]), ('rack-a', 'none'))
        ranks = [(one['lost'], one['outage_s']) for one in self.failures.values()]
        self.assertEqual(ranks, sorted(ranks, reverse=True))
        for one in self.failures.values():
            # There is one group.
            self.assertAlmostEqual(one['outage_s'], one['partition_s'] + one['commits_s'], 3)
        self.assertGreater(self.failures['rack-a']['topics']['single']['lost'], 0)
        self.assertEqual(self.failures['none']['topics'], {})
        self.assertEqual(self.done.returncode, 1)

    def test_each_failure_hits_what_it_should(self):
        self.assertGreater(self.failures['rack-c']['topics']['tight']['writes_s'], 15)
        self.assertNotIn('single', self.failures['rack-c']['topics'])
        self.assertGreater(self.failures['restart']['topics']['single']['writes_s'], 5)
        self.assertNotIn('safe', self.failures['restart']['topics'])
        self.assertGreater(self.failures['disk']['p99_write_latency_s'], 0.05)
        self.assertGreater(self.failures['coordinator']['commits_s'], 5)
        self.assertEqual(list(self.failures['consumer']['topics']), ['safe'])

    def test_servers_have_their_ids_and_controllers_go_with_their_rack(self):
        scenario = cluster([topic('t', [1001, 0, 145], 2)])
        scenario['cluster'] |= {'broker ids': [0, 145, 3, 1001], 'controller racks': ['a', 'd']}
        options = ('--only', 'rack,broker', '--for', '12s', '--no-advice', '--json')
        result = json.loads(self.drill(scenario, *options).stdout)
        failures = {one['name']: one for one in result['failures']}
        self.assertEqual(failures['broker']['title'], 'broker 1001 lost')
        self.assertIn('broker-1001 ', ' '.join(failures['broker']['causes']))
        self.assertIn('brokers 0, 1001 and controllers 1002, 1004 ', failures['rack-a']['detail'])
        self.assertIn('power loss of controller 1003 ', failures['rack-d']['detail'])

    def quick(self, scenario, *options):
        result = json.loads(self.drill(scenario, '--for', '20s', '--json', *options).stdout)
        return result, {one['name']: one for one in result['failures']}

    def test_a_single_replica_is_lost_also_on_a_quiet_broker_and_a_sample_does_not_hide_it(self):
        scenario = cluster([SAFE, topic('single', [4], 1), topic('too', [4], 1)])
        scenario['clients'][0]['producer']['rate'] = '20/s'
        _, failures = self.quick(scenario, '--only', 'broker', '--no-advice')
        self.assertEqual(sorted(failures), ['broker', 'broker-4', 'none'])
        self.assertAlmostEqual(failures['broker-4']['topics']['single']['lost'], 30, delta=2)
        _, failures = self.quick(scenario, '--only', 'broker', '--no-advice', '--sample', '100')
        self.assertEqual(failures['broker']['verdict'], 'pass')
        self.assertEqual(failures['broker-4']['verdict'], 'inconclusive')

    def test_a_rack_with_the_quorum_is_named_and_tests_no_fix_of_a_topic(self):
        for metadata, servers in ('kraft', 'controllers'), ('zookeeper', 'ZooKeeper servers'):
            scenario = cluster([topic('tight', [1, 2, 3], 3)])
            scenario['cluster'] |= {'metadata': metadata, 'controller racks': ['a', 'a', 'b']}
            result, failures = self.quick(scenario, '--only', 'rack')
            self.assertIn(f'rack a has 2 of 3 {servers}', ' '.join(result['notes']))
            self.assertNotIn('rack b has', ' '.join(result['notes']))
            self.assertRegex(' '.join(failures['rack-a']['causes']), 'no majority|no leader')
            self.assertNotEqual(result['topics_at_risk'][0]['test']['failure'], 'rack-a')

    def test_a_rolling_restart_waits_for_slow_heartbeats(self):
        config = {'broker.session.timeout.ms': 18000, 'broker.heartbeat.interval.ms': 8000}
        self.assertEqual(self.restart(config)['writes_s'], 0)

    def test_servers_that_give_up_are_named(self):
        failure = self.restart({'broker.session.timeout.ms': 70000})
        (reason, servers), = failure['exits'].items()
        waits = [float(one.split()[0]) for one in failure['causes'] if 'its old session' in one]
        self.assertAlmostEqual(waits[0], 60, delta=1)
        self.assertIn('initial.broker.registration.timeout.ms', reason)
        self.assertIn('broker-1', servers)

    def restart(self, config):
        scenario = {'name': 'own', 'cluster': {'config': config},
                    'topics': [topic('orders', [1, 2, 3], 2)],
                    'clients': [{'producer': {'topic': 'orders', 'rate': '20/s'}}]}
        report = json.loads(self.drill(scenario, '--only', 'restart', '--no-advice',
                                       '--json').stdout)
        return next(one for one in report['failures'] if one['name'] == 'restart')

    def test_a_saved_failure_is_the_same_run(self):
        for name in ('rack-a', 'consumer'):
            report, failure = self.report(name), self.failures[name]
            self.assertEqual(
                (report['digest'], report['counts']['lost']), (failure['digest'], failure['lost'])
            )
            for figure, waits in (('reads_s', 'without_reads'), ('writes_s', 'without_acks')):
                longest = max(
                    (wait['total_s'] for wait in report['availability'][waits]), default=0
                )
                self.assertAlmostEqual(longest, failure[figure], delta=0.002)

    def test_topics_at_risk_have_tested_advice(self):
        risks = {one['topic']: one for one in self.result['topics_at_risk']}
        self.assertEqual(
            {name: (one['risks'], one['advice']) for name, one in risks.items()},
            {
                'single': (['replication factor 1'], 'replication factor 3'),
                'tight': (
                    ['min.insync.replicas equals the replication factor'],
                    'min.insync.replicas=2',
                ),
                'huddled': (['all replicas in one rack'], 'replicas spread over the racks'),
                'lopsided': (
                    ['too few replicas outside one rack'],
                    'replicas spread over the racks',
                ),
            },
        )
        for name, risk in risks.items():
            self.assertTrue(risk['test']['helps'], risk)
            self.assertEqual(
                risk['test']['before'], self.failures[risk['test']['failure']]['topics'][name]
            )
        again = self.logarium(
            'drill', 'saved/fixed.json', '--for', '20s', '--only', 'rack', '--no-advice', '--json'
        )
        self.assertEqual((again.returncode, json.loads(again.stdout)['topics_at_risk']), (0, []))

    def test_one_misplaced_partition_is_named(self):
        for misplaced, named in ([1], 'safe-1'), ([0, 2], 'safe-0, safe-2'), ([0, 1, 2], None):
            assignment = [[1, 4, 2] if i in misplaced else [2, 3, 1] for i in range(3)]
            scenario = cluster([SAFE | {'assignment': assignment}])
            result, _ = self.quick(scenario, '--only', 'disk', '--no-advice')
            self.assertEqual([one['partitions'] for one in result['topics_at_risk']], [misplaced])
            text = self.drill(scenario, '--for', '20s', '--only', 'disk', '--no-advice').stdout
            self.assertEqual(re.findall(r'\n    in +(.*)', text), [named] if named else [])

    def test_a_stretch_cluster_needs_twice_min_insync_replicas(self):
        for brokers, advice, remaining in (
            (6, 'replication factor 6', []),
            (5, 'min.insync.replicas=2', []),
        ):
            scenario = cluster([topic('wide', [1, 2, 3, 4], 3)])
            scenario['cluster'] |= {'brokers': brokers, 'racks': ['a', 'b']}
            result, _ = self.quick(scenario, '--only', 'disk', '--no-advice')
            risk = next(one for one in result['topics_at_risk'] if one['topic'] == 'wide')
            self.assertEqual((risk['advice'], risk['remaining_risks']), (advice, remaining))

    def test_a_fix_does_not_take_a_broker_without_a_rack_for_another_rack(self):
        racks = [{'broker': id, 'rack': rack} for id, rack in enumerate('aabb', 1)]
        scenario = cluster([topic('x', [1, 2, 3], 2)], cluster={'brokers': 5, 'per broker': racks})
        result, _ = self.quick(scenario, '--only', 'disk', '--no-advice')
        risk = next(one for one in result['topics_at_risk'] if one['topic'] == 'x')
        self.assertEqual(risk['advice'], 'replication factor 4')

    def test_a_setting_does_what_was_measured(self):
        one = next(one for one in self.result['settings'] if one['setting'] == 'session.timeout.ms')
        self.assertEqual((one['failure'], one['helps']), ('consumer', True))
        report = self.report('consumer', '--set', one['set'][0])
        self.assertAlmostEqual(
            report['availability']['without_reads'][0]['total_s'], one['after_s'], delta=0.002
        )

    def test_failed_sends_name_their_error(self):
        scenario = cluster([SAFE])
        scenario['clients'][0]['producer']['config'] = {'delivery.timeout.ms': 4000,
                                                        'request.timeout.ms': 2000}
        _, failures = self.quick(scenario, '--only', 'broker', '--no-advice')
        lost = failures['broker']
        self.assertIn(f'REQUEST_TIMED_OUT {lost["failed"]}', lost['errors'])
        self.assertEqual(failures['none']['errors'], '')

    def test_a_setting_names_whose_it_is(self):
        where = {one['setting']: one['where'] for one in self.result['settings']}
        self.assertEqual(where['session.timeout.ms'], ['group g'])
        self.assertEqual(where['broker.session.timeout.ms'], ['controllers'])
        scenario = cluster([SAFE, topic('slow', [2, 3, 1], 2), topic('tight', [3, 2], 2)])
        del scenario['clients'][3], scenario['clients'][1]['producer']['config']
        text = self.drill(scenario, '--only', 'broker', '--for', '40s').stdout
        self.assertRegex(text, r'request.timeout.ms=5000 .*\n +set on producer to-slow\n')
        self.assertRegex(text, r'min.insync.replicas=1 instead.*\n +set on topic tight\n')

    def test_a_setting_names_the_bound_of_the_brokers_that_it_needs(self):
        scenario = cluster([SAFE])
        for config, needs in ({'group.protocol': 'consumer'}, True), ({}, False):
            scenario['clients'][1]['consumer'] |= {'config': config}
            scenario['topics'] = [SAFE | {'partitions': 2, 'assignment': [[1, 2, 3]] * 2}]
            text = self.drill(scenario, '--only', 'consumer').stdout
            self.assertIn('session.timeout.ms=', text)
            self.assertEqual('min.session.timeout.ms=' in text, needs, text)

    def test_a_sample_does_not_confirm_a_fix_whose_replicas_all_lose_power(self):
        scenario = cluster([topic('single', [1], 1)], cluster={'racks': ['a']})
        del scenario['clients'][1]
        result, _ = self.quick(scenario, '--only', 'rack', '--sample', '100')
        (risk,) = result['topics_at_risk']
        self.assertIn('the sample may miss a loss', risk['test']['problem'])
        self.assertEqual(risk['remaining_risks'], ['all replicas in one rack'])

    def test_an_internal_topic_gets_no_advice_that_contradicts_its_fix(self):
        scenario = cluster([SAFE])
        scenario['cluster']['config']['offsets.topic.replication.factor'] = 1
        text = self.drill(scenario, '--only', 'coordinator').stdout
        self.assertIn('tested (coordinator of g hangs): __consumer_offsets', text)
        self.assertNotIn('offsets.topic.replication.factor', text)

    def test_notes_name_weak_acks_and_properties_without_effect(self):
        scenario = cluster([SAFE])
        scenario['clients'][0]['producer']['config'] = {'acks': 1, 'partitioner.class': 'a.B'}
        scenario['cluster']['metadata'] = 'zookeeper'
        result, failures = self.quick(scenario, '--only', 'restart', '--no-advice')
        self.assertRegex(' '.join(result['notes']), 'partitioner.class.*with acks=1')
        self.assertIn('restart of each broker', failures['restart']['detail'])

    def test_a_fix_that_does_not_help_is_not_recommended(self):
        """With two racks, one of them has two of three replicas."""
        scenario = cluster([topic('single', [1], 2)])
        scenario['topics'][0]['config']['flush.messages'] = 1
        del scenario['clients'][1]
        scenario['cluster'].update(brokers=3, racks=['a', 'b'])
        self.assertIn(
            'NO GAIN (rack a lost, extended to 120.0 s): single waits',
            self.drill(scenario, '--only', 'rack', '--for', '20s').stdout,
        )

    def test_the_text_does_not_depend_on_the_jobs_and_names_what_was_not_run(self):
        scenario = cluster([SAFE], faults=[{'at': '1s', 'wipe': 'brokers'}])
        scenario['story'] = 'As earlier releases imported it: broker(1)=7, broker(2)=145'
        del scenario['cluster']['racks'], scenario['clients'][1]
        one, two = (
            self.drill(scenario, '--only', 'rack,broker,consumer', '--for', '12s', '--jobs', jobs)
            for jobs in '12'
        )
        self.assertEqual((one.returncode, one.stdout), (0, two.stdout))
        for text in (
            'broker 145 lost',
            'none: each partition',
            'own faults are left out',
            'no rack was lost',
            'there is no consumer group',
            '145 is broker-2',
        ):
            self.assertIn(text, one.stdout)

    def test_what_cannot_be_drilled_is_refused(self):
        later = {'topics': [], 'faults': [{'at': '0s', 'create topic': {'name': 'safe'}}]}
        no_racks = cluster([SAFE], cluster={})
        for message, scenario, arguments in (
            ('has no producer', cluster([SAFE], clients=[]), []),
            ('without its own faults', cluster([SAFE]) | later, []),
            ('no rack was lost', no_racks, ['--only', 'rack']),
            ('--only', no_racks, ['--only', 'fire']),
            ('from 1s to 1h', no_racks, ['--for', '61m']),
            ('from 1s to 1h', no_racks, ['--for', '5']),
            ('does not start', cluster([SAFE], network={'loss': '100%'}), []),
        ):
            done = self.drill(scenario, *arguments)
            self.assertEqual((done.returncode, done.stdout), (3, ''), message)
            self.assertIn(message, done.stderr)
        self.assertEqual(self.drill(no_racks, '--save', 'small.json/x').returncode, 4)


if __name__ == '__main__':
    unittest.main()
