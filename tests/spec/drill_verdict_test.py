#!/usr/bin/env python3
"""Clusters whose weakness a drill must show. Runs $LOGARIUM."""

import json
import re
import unittest

from late_verdict_test import QUICK, SHORT, WRITER
from verdict_test import Case, call, copier, member, producer

KEYED = producer(rate='10/s', keys={'uniform': [0, 999]})
TWO = {'name': 't', 'partitions': 2, 'config': {'min.insync.replicas': 2}}
KIP_848 = {'group.protocol': 'consumer'}
LATEST = {'from': 'latest'}


def report(only, *options, **scenario):
    scenario = {'topics': [TWO], 'clients': [KEYED], **scenario}
    return call(['drill'], scenario, '--only', only, *options).stdout


class Drill(Case):
    def worst(self, scenario, *options):
        done = call(['drill'], scenario, '--json', '--no-advice', *options)
        return json.loads(done.stdout)['failures'][0]

    def test_the_offsets_topic_has_the_least_replication_factor_of_any_broker(self):
        cluster = {'per broker': [{'broker': 2, 'config': {'offsets.topic.replication.factor': 1}}]}
        text = report('broker', '--no-advice', cluster=cluster, clients=[KEYED, member()])
        self.assertIn('__consumer_offsets: replication factor 1', text)

    def test_a_stalled_transaction_holds_all_partitions_of_its_producer(self):
        scenario = {'cluster': {'config': {'transaction.state.log.min.isr': 3}},
                    'topics': [{'name': 't', 'partitions': 4}],
                    'clients': [producer(rate='8/s', keys={'uniform': [0, 999]},
                                         config={'transactional.id': 'x'})]}
        worst = self.worst(scenario, '--only', 'broker')
        self.assertEqual((worst['partitions'], worst['unended']), (4, []))
        self.assertIn('"produce p99" lacks that wait', report('broker', '--no-advice', **scenario))

    def test_a_copier_with_acks_1_gets_the_note(self):
        for acks in 1, 'all':
            stage = copier(guarantee='at least once', **{
                'from': 't', 'producer config': {'acks': acks}})
            text = report('consumer', '--no-advice', topics=[TWO, {'name': 'out'}],
                          clients=[KEYED, stage])
            self.assertEqual('with acks=1' in text, acks == 1)

    def test_a_wait_without_an_end_is_marked(self):
        """The only replica of the transaction log forgets a transaction."""
        config = {'transaction.state.log.replication.factor': 1, 'transaction.state.log.min.isr': 1}
        scenario = {'topics': [{'name': name, 'partitions': 2} for name in ('in', 'out')],
                    'clients': [producer('in', rate='4/s', keys={'uniform': [0, 999]}),
                                {'copier': {'group': 'app', 'from': 'in', 'to': 'out'}}]}
        text = report('broker', '--no-advice', cluster={'config': config}, **scenario)
        self.assertRegex(text, r'> [\d.]+ s +> [\d.]+ s')
        self.assertIn('no end   commits, reads', text)
        self.assertNotIn('__transaction_state no wait', text)
        self.assertNotIn('>', report('broker', '--no-advice', **scenario))

    def test_two_racks_get_the_min_isr_that_one_of_them_can_meet(self):
        wide = {'name': 't', 'assignment': [[1, 2, 3, 4]], 'config': {'min.insync.replicas': 3}}
        cluster = {'brokers': 4, 'racks': ['a', 'b'], 'controller racks': ['a', 'b', 'c']}
        text = report('rack', topics=[wide], cluster=cluster)
        self.assertRegex(text, r'advice   min.insync.replicas=2\n +tested')

    def test_a_fix_for_transactions_is_tested_in_a_failure_that_outlasts_two_timeouts(self):
        log = {**TWO, 'name': '__transaction_state', 'partitions': 3,
               'assignment': [[1, 2], [2, 3], [3, 1]]}
        bank = {'topic': 't', 'rate': '4/s',
                'producer config': {'transactional.id': 'pay-1', 'transaction.timeout.ms': 10000}}
        layout = {'cluster': {'racks': ['a', 'b', 'c']}, 'topics': [{**TWO, 'partitions': 3}, log]}
        for seed in '1', '2', '3':
            text = report('rack', '--seed', seed, clients=[{'transfers': bank}], **layout)
            self.assertRegex(text, r'tested \(.*\): __transaction_state waits')
            self.assertNotIn('no client has transactions', text)
        self.assertIn('no client has transactions', report('disk', '--no-advice', **layout))

    def test_a_stalled_transaction_counts_for_its_topic_and_not_for_a_healthy_log(self):
        def failures(log, pay):
            done = call(['drill'], {
                'cluster': {'brokers': 4, 'racks': ['a', 'a', 'b', 'c']},
                'topics': [{**TWO, 'name': '__transaction_state', 'partitions': 1,
                            'assignment': [log]},
                           {**TWO, 'partitions': 6, 'assignment': [pay] * 6}],
                'clients': [producer(rate='12/s', keys={'uniform': [0, 999]},
                                     **{'transaction duration': '100ms'})],
            }, '--json', '--no-advice', '--only', 'rack')
            return json.loads(done.stdout)['failures']
        worst = failures([1, 2, 3], [3, 4, 1])[0]
        self.assertEqual(worst['name'], 'rack-a')
        self.assertAlmostEqual(worst['outage_s'], 6 * 60, delta=20)
        for topic in 't', '__transaction_state':
            self.assertAlmostEqual(worst['topics'][topic]['commits_s'], 60, delta=3)
        worst = next(one for one in failures([1, 2, 3], [3, 4]) if one['name'] == 'rack-c')
        self.assertEqual(list(worst['topics']), ['t'])

    def test_an_unused_transaction_log_has_its_own_min_isr(self):
        log = {'name': '__transaction_state', 'assignment': [[1, 2, 3]]}
        for min_isr in 1, 2:
            cluster = {'racks': ['a', 'a', 'b'],
                       'config': {'transaction.state.log.min.isr': min_isr}}
            text = report('disk', '--no-advice', '--for', '5s', cluster=cluster,
                          topics=[{'name': 't'}, log])
            self.assertEqual('__transaction_state: too few' in text, min_isr == 2, text)

    def test_a_brokers_min_isr_puts_only_its_own_partitions_at_risk(self):
        cluster = {'elr': False,
                   'per broker': [{'broker': 2, 'config': {'min.insync.replicas': 2}}]}
        text = report('disk', '--no-advice', '--for', '5s', cluster=cluster,
                      topics=[{'name': 't', 'assignment': [[1, 2], [2, 3], [3, 1]]}])
        self.assertIn('in       t-0, t-1\n', text)

    def test_a_fix_that_makes_more_partitions_wait_says_so(self):
        def advice(min_isr):
            return report('broker', topics=[{'name': 't', 'assignment': [[1], [2]]}],
                          cluster={'brokers': 2, 'config': {'min.insync.replicas': min_isr}})
        self.assertIn('but 2 partitions wait instead of 1', advice(2))
        self.assertNotIn('partitions wait instead of', advice(1))

    def test_new_records_with_acks_one_wait_for_a_leader_and_then_for_replicas(self):
        scenario = {'cluster': {'racks': ['a', 'a', 'b']},
                    'topics': [{**TWO, 'partitions': 1, 'assignment': [[1, 2, 3]]}],
                    'clients': [producer(rate='10/s', config={'acks': '1'}), member()]}
        worst = self.worst(scenario, '--only', 'rack')
        self.assertLess(max(worst['writes_s'], worst['reads_s']), 50)
        self.assertAlmostEqual(worst['new_records_s'], 60, delta=2)
        self.assertRegex(report('rack', '--no-advice', **scenario),
                         r'topics .*\bt (59|6[01])\.\d s')

    def test_a_note_names_topics_whose_unreplicated_records_nobody_reads(self):
        weak = producer(rate='10/s', config={'acks': '1'})
        for clients, noted in (([weak], True), ([KEYED], False), ([weak, member()], False),
                               ([weak, {'consumer': {'assign': 't-0'}}], False)):
            text = report('disk', '--no-advice', '--for', '5s', clients=clients)
            self.assertEqual('acks=0 or 1 and no consumer: t' in text, noted, text)

    def test_more_failed_sends_rank_above_a_longer_wait(self):
        def writer(topic, rate, timeout):
            config = {'request.timeout.ms': 2000, 'delivery.timeout.ms': timeout}
            return producer(topic, rate=rate, keys={'uniform': [0, 999]}, config=config)
        worst = self.worst({
            'cluster': {'brokers': 4, 'racks': ['a', 'a', 'b', 'b']},
            'topics': [{**TWO, 'name': 'pay', 'partitions': 1, 'assignment': [[3, 4, 1]]},
                       {**TWO, 'assignment': [[1, 2, 3], [2, 1, 3]]}],
            'clients': [writer('pay', '50/s', 5000), writer('t', '2/s', 58000)]}, '--only', 'rack')
        self.assertEqual(worst['name'], 'rack-b')

    def test_a_quota_from_the_start_applies_in_each_failure(self):
        # Each of three brokers gets a third of 100 KB/s, and each of two too much.
        def wait(at):
            quota = {'client.id': '<default>', 'producer_byte_rate': '40KiB/s'}
            writer = producer(rate='100/s', keys={'uniform': [0, 9999]}, **{'value size': '1000B'})
            return self.worst({'topics': [{**TWO, 'partitions': 3}], 'clients': [writer],
                               'faults': [{'at': at, 'set quota': quota}]}, '--only', 'broker')
        self.assertGreater(wait('0s')['partition_s'], 1.5 * wait('1s')['partition_s'])

    def test_keys_that_others_override_get_a_note(self):
        racks = [{'broker': 2, 'rack': 'a'}, {'broker': 2, 'config': {'broker.rack': 'c'}}]
        for factor, noted in (3, True), (1, False):
            text = report('disk', '--no-advice', cluster={'per broker': racks[:1 + noted]},
                          topics=[{'name': 't', 'replication.factor': factor, 'assignment': [[1]]}])
            self.assertEqual('"replication.factor" has no effect on t,' in text, noted, text)
            self.assertEqual('broker 2 the racks a and c; it is in c' in text, noted, text)

    def test_consecutive_waits_for_writes_and_reads_add_up(self):
        topic = {'name': 't', 'assignment': [[1, 2]], 'config': {'min.insync.replicas': 2}}
        worst = self.worst({'cluster': {'racks': ['a', 'b', 'c']}, 'topics': [topic],
                            'clients': [producer(rate='5/s', config={'acks': 1}), member()]},
                           '--only', 'rack')
        self.assertEqual(worst['name'], 'rack-a')
        self.assertAlmostEqual(worst['partition_s'], 60, delta=2)

    def test_transactions_that_wait_for_the_offsets_topic_test_its_fix(self):
        config = {'log.flush.interval.messages': 1, 'min.insync.replicas': 2,
                  'offsets.topic.num.partitions': 3, 'offsets.topic.replication.factor': 1,
                  'transaction.state.log.num.partitions': 3}
        text = report('broker', cluster={'config': config},
                      topics=[{'name': name, 'assignment': [[1, 2, 3]]} for name in ('in', 'out')],
                      clients=[producer('in', rate='5/s'), copier(group='g')])
        # The copier still waits for the failover, and for a request to time out.
        self.assertRegex(text, r'tested .*: __consumer_offsets waits 41\.\d s instead of 5\d')

    def test_a_fix_is_tested_in_a_failure_that_leaves_the_quorum(self):
        topic = {'name': 't', 'assignment': [[1, 2, 3]], 'config': {'min.insync.replicas': 3}}
        text = call(['drill'], {'cluster': {'controllers': 1, 'roles': 'combined'},
                                'topics': [topic], 'clients': [KEYED, member()]},
                    '--only', 'broker', '--only', 'coordinator').stdout
        self.assertRegex(text, r'tested \(broker 2 lost\): t waits \d\d?\.\d s instead of 6\d')

    def test_a_note_names_the_topics_with_unclean_elections(self):
        name = 'unclean.leader.election.enable'
        text = report('broker', '--no-advice', cluster={'config': {name: True}},
                      topics=[TWO, {'name': 'safe', 'config': {name: False}}])
        self.assertIn('lose acknowledged records in: t\n', text)
        for roles, broker in ('combined', 2), ('combined', 4), ('separate', 2):
            cluster = {'roles': roles, 'brokers': 4,
                       'per broker': [{'broker': broker, 'config': {name: True}}]}
            text = report('broker', '--no-advice', cluster=cluster, topics=[TWO])
            self.assertEqual('lose acknowledged records in: t\n' in text,
                             (roles, broker) == ('combined', 2))

    def test_the_lost_broker_has_the_partition_that_the_keys_use(self):
        one_key = producer('u', rate='10/s', keys={'uniform': [0, 0]})
        for assignment, broker in ([[4], [5]], 5), ([[5], [4]], 4):
            topics = [{'name': 't', 'assignment': [[1, 2, 3]]},
                      {'name': 'u', 'partitions': 2, 'assignment': assignment}]
            text = report('broker', '--no-advice', cluster={'brokers': 5}, topics=topics,
                          clients=[producer(rate='50/s'), one_key])
            self.assertRegex(text, rf'broker {broker} lost +1\d\d .* fail')

    def test_copiers_and_transfers_use_only_some_partitions(self):
        keys = producer(rate='10/s', keys={'uniform': [0, 0]})
        transfers = {'transfers': {'topic': 'u', 'accounts': 2, 'rate': '2/s'}}
        for writer, assignment in ((copier(**{'from': 't', 'to': 'u'}), [[4], [5]]),
                                   (transfers, [[5], [5], [1], [4]])):
            topics = [{'name': 't', 'assignment': [[1, 2, 3]]},
                      {'name': 'u', 'partitions': len(assignment), 'assignment': assignment}]
            text = report('broker', '--no-advice', cluster={'brokers': 5}, topics=topics,
                          clients=[keys, writer])
            self.assertRegex(text, r'broker 5 lost +\d+ .* fail')

    def test_advice_names_the_right_one_of_two_groups_without_client_names(self):
        short = {'request.timeout.ms': 5000}
        for timeout in 5000, 2000:
            tuned = member(group='tuned', config={'request.timeout.ms': timeout})
            text = report('coordinator', topics=[{'name': 't'}],
                          cluster={'config': {'offsets.topic.num.partitions': 1}},
                          clients=[producer(rate='10/s', config=short), member(), tuned])
            self.assertRegex(text, r'request.timeout.ms=5000 .*\n +set on group g\n +tested')

    def test_a_fourth_replica_gains_although_clients_try_both_lost_brokers(self):
        cluster = {'brokers': 4, 'racks': ['a', 'b'],
                   'config': {'transaction.state.log.replication.factor': 3}}
        topic = TWO | {'assignment': [[1, 2, 3], [2, 3, 4]]}
        for seed in '1', '2', '3':
            text = report('rack', '--seed', seed, cluster=cluster, topics=[topic])
            self.assertRegex(text, r'advice   replication factor 4\n +tested')
        self.assertIn('the loss of one rack can stop transactions', text)

    def test_a_restart_without_controlled_shutdown_names_that_setting(self):
        text = report('restart', cluster={'config': {'controlled.shutdown.enable': False}})
        self.assertRegex(text, r'controlled.shutdown.enable=true .*\n.*\n +tested .* at most 1 s')

    def test_skipped_records_are_shown_and_ranked(self):
        scenario = {'cluster': QUICK, 'topics': [SHORT], 'clients': [WRITER, member()]}
        worst = self.worst(scenario, '--only', 'consumer,restart')
        # Away for 60 s and a rebalance of 3 s, less the retention.
        self.assertAlmostEqual(worst['records']['skipped'], 58 * 20, delta=30)
        text = call(['drill'], scenario, '--no-advice', '--only', 'consumer').stdout
        self.assertIn(f'pass, {worst["records"]["skipped"]} skipped', text)

    def test_records_with_acks_0_that_are_not_stored_are_shown(self):
        scenario = {'clients': [producer(rate='20/s', config={'acks': 0})]}
        worst = self.worst(scenario, '--only', 'broker')
        # At least until the leader is fenced.
        self.assertGreater(worst['records']['not stored'], 7 * 20)

    def test_a_fix_for_a_topic_with_acks_0_is_tested_on_the_records_that_are_not_stored(self):
        text = report('broker', topics=[{'name': 't', 'replication.factor': 1}],
                      clients=[producer(rate='5/s', config={'acks': 0})])
        self.assertRegex(text, r'topics   t no wait.* \(\d+ not stored\)')
        after, before = re.search(r'(\d+) records are not stored instead of (\d+)', text).groups()
        # Those of the 15 s before the power loss were not synced.
        self.assertGreaterEqual(int(before), (15 + 60) * 5)
        self.assertLess(int(after), int(before))

    def test_waits_for_commits_count_in_the_order(self):
        cluster = {'brokers': 4, 'per broker': [{'broker': i, 'rack': r}
                                                for i, r in enumerate('abcd', 1)]}
        offsets = {'name': '__consumer_offsets', 'assignment': [[3, 4]],
                   'config': {'min.insync.replicas': 2}}
        topics = [{'name': 't', 'assignment': [[1, 2]]}, offsets]
        worst = self.worst({'cluster': cluster, 'topics': topics, 'clients': [KEYED, member()]},
                           '--only', 'rack')
        self.assertIn(worst['name'], ('rack-c', 'rack-d'))

    def test_the_least_replicated_partition_decides_the_risk(self):
        topics = [{'name': 't', 'partitions': 2, 'assignment': [[2, 1, 3], [2]]}]
        text = report('broker', topics=topics)
        self.assertRegex(text,
                         r't: replication factor 1\n +in +t-1\n +advice +replication factor 3')
        self.assertIn('tested (broker 2 lost)', text)

    def test_each_partition_adds_its_own_risk(self):
        cluster = {'brokers': 6, 'racks': ['a', 'b', 'c']}
        topics = [{'name': 't', 'partitions': 2, 'assignment': [[1, 4], [2]]}]
        self.assertRegex(report('rack', cluster=cluster, topics=topics),
                         r't: replication factor 1; all replicas in one rack\n +advice +'
                         r'replication factor 3 and replicas spread')

    def test_a_weak_internal_topic_that_no_client_uses_is_named(self):
        for factor, named in (1, True), (3, False):
            config = {'transaction.state.log.replication.factor': factor}
            text = report('disk', '--no-advice', cluster={'config': config})
            self.assertEqual('the loss of one broker can stop transactions' in text, named)

    def test_the_advice_for_an_internal_topic_says_how_to_change_it(self):
        config = {'offsets.topic.replication.factor': 1, 'transaction.state.log.min.isr': 3}
        text = report('broker', '--no-advice', cluster={'config': config},
                      clients=[{'transfers': {'topic': 't', 'rate': '5/s'}}, member()])
        self.assertIn('reassign the partitions of __consumer_offsets; '
                      "the brokers' own configs for it apply only when", text)
        self.assertIn('set min.insync.replicas on __transaction_state; '
                      "the brokers' own configs for it apply only when", text)

    def test_a_rolling_restart_waits_for_slow_starts(self):
        topic = {'name': 't', 'config': {'min.insync.replicas': 2}}
        scenario = {'cluster': {'start time': '40s'}, 'topics': [topic], 'clients': [WRITER]}
        worst = self.worst(scenario, '--only', 'restart')
        self.assertEqual((worst['name'], worst['writes_s']), ('restart', 0))

    def test_the_only_controller_is_lost_with_its_broker(self):
        scenario = {'cluster': {'roles': 'combined', 'controller ids': [3]}, 'clients': [WRITER],
                    'topics': [{'name': 't', 'assignment': [[1, 2, 3]]}]}
        worst = self.worst(scenario, '--only', 'broker')
        self.assertEqual(worst['name'], 'broker-3')
        self.assertGreater(worst['writes_s'], 59)

    def test_a_quorum_in_one_rack_puts_the_topics_at_risk(self):
        for racks, at_risk in (['a', 'a', 'b'], True), (['a', 'b', 'c'], False):
            cluster = {'racks': ['a', 'b', 'c'], 'controller racks': racks}
            text = report('disk', '--no-advice', cluster=cluster)
            self.assertEqual('all with a replica that goes down with rack a' in text, at_risk)
            self.assertEqual('none: each partition' in text, not at_risk)

    def test_brokers_without_a_rack_are_named(self):
        cluster = {'per broker': [{'broker': 1, 'rack': 'a'}]}
        text = report('rack', '--no-advice', cluster=cluster)
        self.assertIn('brokers without a rack: 2, 3', text)
        self.assertIn('without any one broker\n', text)

    def test_a_fix_is_tested_only_in_a_failure_that_its_risk_is_about(self):
        cluster = {'brokers': 4, 'racks': ['a', 'b', 'c', 'a']}
        # The group's offsets are in the second partition.
        for assignment, result in (([[1, 4, 2], [2, 3, 1]], 'not tested: no client waited'),
                                   ([[2, 3, 1], [2, 4, 1]], 'tested (rack a lost)')):
            offsets = {**TWO, 'name': '__consumer_offsets', 'assignment': assignment}
            text = report('rack', cluster=cluster, clients=[KEYED, member()],
                          topics=[{**TWO, 'assignment': [[1, 2, 3], [2, 3, 4]]}, offsets])
            self.assertIn(result, text.partition('Topics at risk')[2].partition('Settings')[0])

    def test_a_consumer_that_batches_does_not_rank_above_an_outage(self):
        reader = member(config={'fetch.min.bytes': 65536, 'fetch.max.wait.ms': 5000})
        scenario = {'topics': [TWO], 'clients': [KEYED, reader]}
        self.assertEqual(self.worst(scenario, '--only', 'broker,restart')['name'], 'broker')

    def test_failed_sends_rank_above_longer_waits(self):
        config = {'request.timeout.ms': 2000, 'delivery.timeout.ms': 3000}
        clients = [producer(rate='10/s', keys={'uniform': [0, 999]}, config=config), member()]
        worst = self.worst({'topics': [TWO], 'clients': clients}, '--only', 'broker,consumer')
        self.assertEqual(worst['name'], 'broker')
        self.assertGreater(worst['failed'], 0)

    def test_the_only_replica_of_a_groups_offsets_is_lost(self):
        offsets = {'name': '__consumer_offsets', 'partitions': 1, 'assignment': [[3]]}
        scenario = {'topics': [{'name': 't', 'assignment': [[1, 2]]}, offsets],
                    'clients': [WRITER, member()]}
        done = call(['drill'], scenario, '--json', '--no-advice', '--only', 'broker')
        failures = {one['name']: one for one in json.loads(done.stdout)['failures']}
        self.assertGreater(failures['broker-3']['commits_s'], 50)

    def test_the_min_isr_of_the_offsets_topic_is_set_on_the_topic(self):
        cluster = {'config': {'min.insync.replicas': 3}}
        text = report('broker', cluster=cluster, clients=[KEYED, member()])
        self.assertRegex(text, r'min.insync.replicas=2 .*\n +set on topic __consumer_offsets')

    def test_two_racks_need_four_replicas(self):
        result = json.loads(report('rack', '--json', cluster={'brokers': 4, 'racks': ['a', 'b']}))
        (risk,) = result['topics_at_risk']
        self.assertEqual((risk['advice'], risk['test']['helps']), ('replication factor 4', True))

    def test_the_time_in_which_a_copier_has_no_input_extends_a_test(self):
        config = {'offsets.topic.num.partitions': 2, 'min.insync.replicas': 2,
                  'transaction.state.log.num.partitions': 2}
        text = report('rack', '--for', '120s', clients=[
            producer('in', rate='10/s', keys={'uniform': [0, 999]}), copier(group='c')], cluster={
                'brokers': 4, 'racks': ['a', 'b'], 'controller racks': ['a', 'b', 'c'],
                'config': config}, topics=[
                    {'name': 'in', 'assignment': [[1, 2, 3, 4]]},
                    {'name': 'out', 'assignment': [[2, 1, 3, 4]]},
                    {'name': 'idle', 'assignment': [[1]]}])
        self.assertRegex(text, r'tested \(rack a lost, extended to 2\d\d.0 s\): __transaction_st')

    def test_a_failure_that_is_too_short_to_show_a_gain_is_extended(self):
        """With the fix a client still waits for request.timeout.ms if the lost broker led."""
        cluster = {'racks': ['a', 'b', 'c'],
                   'config': {'offsets.topic.num.partitions': 3, 'min.insync.replicas': 3}}
        scenario = {'cluster': cluster, 'topics': [{'name': 't', 'partitions': 3}],
                    'clients': [producer(rate='20/s', keys={'uniform': [0, 999]}),
                                member(count=2)]}
        for lasts in '20s', '30s':
            text = report('rack', '--for', lasts, **scenario)
            self.assertRegex(text, r'tested \(rack . lost, extended to 60.0 s\)')
            self.assertNotIn('NO GAIN', text)
        text = report('coordinator', '--for', '5s', **scenario)
        self.assertRegex(text, r'too short to tell .*\n +test it with --for 60s')
        self.assertNotIn('NO GAIN', text)
        patient = producer(rate='10/s', keys={'uniform': [0, 999]},
                           config={'request.timeout.ms': 70000, 'delivery.timeout.ms': 300000})
        for client, length in (KEYED, None), (patient, 140):
            result = json.loads(report('rack', '--json', **{**scenario, 'clients': [client]}))
            test = result['topics_at_risk'][0]['test']
            self.assertEqual((test['helps'], test.get('extended_to_s')), (True, length))

    def test_a_fix_that_helps_only_readers_helps(self):
        topic = {'name': 't', 'config': {'min.insync.replicas': 3}}
        clients = [producer(rate='10/s', config={'acks': 1}), member()]
        self.assertRegex(report('broker', topics=[topic], clients=clients),
                         r'tested .* t waits 30\.\d s instead of 60\.\d s')

    def test_idle_partitions_and_slow_consumers_are_noted(self):
        slow = [producer(rate='10/s'), member(processing={'per record': '200ms'})]
        for clients, noted in (slow, True), ([KEYED, member()], False):
            text = report('consumer', '--no-advice', clients=clients)
            self.assertEqual(['idle partitions' in text, 'consumers lag' in text], [noted] * 2)

    def test_a_poll_at_the_end_does_not_hide_the_session_timeout(self):
        clients = [KEYED, member(count=2, processing={'per poll': '2s'})]
        self.assertIn('  session.timeout.ms=', report('consumer', clients=clients))

    def test_a_failure_hits_a_group_that_has_assembled_and_committed(self):
        for config, own in (({}, {'auto.commit.interval.ms': 10000}),
                            ({'group.initial.rebalance.delay.ms': 10000}, {}),
                            ({'group.consumer.heartbeat.interval.ms': 15000}, KIP_848)):
            clients = [KEYED, member(count=2, config=own, **LATEST)]
            worst = self.worst({'cluster': {'config': config}, 'topics': [TWO], 'clients': clients},
                               '--only', 'consumer')
            self.assertNotIn('skipped', worst['records'])
            # With KIP-848 the member that returns waits for a heartbeat to get the other partition.
            self.assertEqual(worst['partitions'], 2 if own is KIP_848 else 1)

    def test_the_only_replica_of_a_groups_offsets_has_an_older_commit_on_disk(self):
        topics = [{'name': 't', 'assignment': [[1, 2, 3]]},
                  {'name': '__consumer_offsets', 'assignment': [[1]]}]
        for seed in '123':
            text = report('broker', '--no-advice', '--seed', seed, topics=topics,
                          clients=[KEYED, member(count=2, **LATEST)])
            self.assertIn('broker 1 lost', text)
            self.assertNotIn('skipped', text)

    def test_the_start_of_a_group_is_no_impact_of_a_failure(self):
        clients = [KEYED, member(count=5, config=KIP_848, **LATEST)]
        result = json.loads(report('disk', '--json', clients=clients))
        self.assertEqual([one['reads_s'] for one in result['failures']], [0, 0])
        self.assertEqual(result['settings'], [])

    def test_the_offsets_topics_own_min_isr_is_tested(self):
        topics = [{'name': 't', 'assignment': [[1, 2, 3]]},
                  {**TWO, 'name': '__consumer_offsets', 'assignment': [[2, 1], [2, 1]]}]
        self.assertRegex(report('broker', topics=topics, clients=[KEYED, member()]),
                         r'set on topic __consumer_offsets\n +tested')

    def test_the_min_isr_of_one_broker_is_tested_while_it_leads(self):
        cluster = {'per broker': [{'broker': 1, 'config': {'min.insync.replicas': 3}}]}
        topics = [{'name': 't', 'assignment': [[1, 2, 3]]}]
        text = report('broker', cluster={**cluster, 'elr': False}, topics=topics)
        self.assertRegex(text, r'advice +min.insync.replicas=2\n +tested \(broker 2 lost')
        self.assertNotIn('min.insync.replicas=3', report('broker', cluster=cluster, topics=topics))

    def test_a_fix_that_keeps_committed_records_with_acks_0_helps(self):
        text = report('broker', topics=[{'name': 't', 'replication.factor': 1}],
                      clients=[producer(rate='5/s', config={'acks': 0})])
        self.assertRegex(text, r' tested .*; 0 committed records are lost instead of [1-9]')

    def test_a_min_isr_above_the_replication_factor_is_not_called_equal(self):
        topic = {'name': 't', 'replication.factor': 2, 'config': {'min.insync.replicas': 3}}
        self.assertIn('t: min.insync.replicas exceeds the replication factor\n',
                      report('disk', '--no-advice', topics=[topic]))


class RollingRestart(Case):
    def test_a_broker_in_zookeeper_mode_is_down_for_a_while(self):
        single = [{'name': 't', 'assignment': [[1]]}]
        for start, seconds in ({}, 10), ({'start time': '4s'}, 4):
            text = report('restart', topics=single, cluster={'metadata': 'zookeeper', **start})
            wait = float(re.search(r'topics   t ([\d.]+) s', text)[1])
            self.assertAlmostEqual(wait, seconds, delta=1.5)

    def test_a_controlled_shutdown_is_tested_where_it_can_help(self):
        topics = [{'name': name, 'assignment': [[1, 2, 3], [2, 3, 1], [3, 1, 2]][:partitions],
                   'config': {'min.insync.replicas': least}}
                  for name, partitions, least in (('t', 1, 2), ('u', 3, 3))]
        clients = [producer(name, rate='10/s', keys={'uniform': [0, 999]}) for name in 'tu']
        text = report('restart', topics=topics, clients=clients,
                      cluster={'config': {'controlled.shutdown.enable': False}})
        self.assertRegex(text, r'shutdown.enable=true .*\n.*\n +tested .*: writes to t-')


class LostQuorum(Case):
    def test_no_fix_of_a_topic_is_judged_by_a_wait_for_the_quorum(self):
        cluster = {'brokers': 4, 'racks': ['a', 'a', 'b', 'c'], 'controller racks': ['a', 'a', 'b']}
        text = report('rack', cluster=cluster,
                      topics=[{**TWO, 'partitions': 1, 'assignment': [[1, 2, 3]]}])
        self.assertRegex(text, r'not tested \(rack a lost\): .* without the quorum')


class Advice(Case):
    def test_a_quiet_topic_loses_a_replica_that_it_needs(self):
        topics = [{'name': 't', 'assignment': [[1, 2, 3]]},
                  {'name': 'u', 'assignment': [[4, 3]], 'config': {'min.insync.replicas': 2}}]
        text = report('broker', cluster={'brokers': 4}, topics=topics,
                      clients=[KEYED, producer('u', rate='2/s')])
        self.assertRegex(text, r'tested \(broker 3 lost\): u waits .* instead of 6\d')

    def test_a_sparse_sample_shows_no_gain_of_a_setting(self):
        cold = TWO | {'partitions': 1, 'replication.factor': 2}
        text = report('broker', '--sample', '100', topics=[cold], clients=[producer(rate='2/s')])
        self.assertRegex(text, r'min.insync.replicas=1 .*\n.*\n +not tested: .* only every 50 s')

    def test_topics_with_different_values_and_a_failure_that_the_fix_withstands(self):
        text = report('rack', cluster={'racks': ['a', 'a', 'b']},
                      topics=[{'name': name, 'config': {'min.insync.replicas': least}}
                              for name, least in (('x', 3), ('y', 2))],
                      clients=[producer(name, rate='5/s') for name in 'xy'])
        self.assertRegex(text, r'set on topic x( \(now 3\))?, topic y')
        self.assertIn('tested (rack b lost): x waits', text)

    def test_a_fix_is_tested_in_a_failure_that_it_withstands_although_another_loses_more(self):
        topic = {'name': 't', 'assignment': [[1, 2]], 'config': {'min.insync.replicas': 2}}
        text = report('rack,broker', cluster={'racks': ['a']}, topics=[topic])
        self.assertRegex(text, r'rack a lost +\d+ ')
        self.assertIn('tested (broker 1 lost): t waits', text)

    def test_no_fix_saves_records_when_all_brokers_lose_power(self):
        for seed in '135':
            text = report('rack', '--seed', seed, cluster={'racks': ['a']},
                          topics=[{'name': 't', 'assignment': [[1]]}],
                          clients=[producer(rate='10/s')])
            self.assertIn('NO GAIN (rack a lost, extended to 120.0 s)', text)

    def test_each_setting_is_tested_once(self):
        members = member(count=2, config=KIP_848)
        text = call(['drill'], {'topics': [TWO], 'clients': [KEYED, members]}, '--json').stdout
        names = [one['setting'] for one in json.loads(text)['settings']]
        self.assertTrue(names)
        self.assertEqual(len(names), len(set(names)))

    def test_batching_hides_neither_a_dead_member_nor_the_gain_of_its_timeout(self):
        members = member(count=2, config={'fetch.max.wait.ms': 5000, 'fetch.min.bytes': 100000})
        for seed in '123':
            text = report('consumer', '--seed', seed, clients=[KEYED, members])
            self.assertRegex(text, r'cause +4\d\.\d s: \S+ is gone')
            self.assertRegex(text, r'tested .* apart from batching, wait \d\.\d s instead of 4\d')

    def test_an_advised_session_lasts_for_two_heartbeats(self):
        text = report('broker')
        self.assertIn('broker.session.timeout.ms=3000 instead of 9000', text)
        self.assertIn('needs broker.heartbeat.interval.ms=1500', text)


if __name__ == '__main__':
    unittest.main()
