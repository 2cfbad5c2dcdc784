#!/usr/bin/env python3
"""A controller that is slow, silent or asked by a stopping broker has the effects that it has in
Kafka. Finds the program in $LOGARIUM."""

import unittest

from verdict_test import Case, producer, run

TOPIC = {'name': 't', 'partitions': 3, 'config': {'min.insync.replicas': 2}}


class SlowDisk(Case):
    def slowed(self, by, *more):
        slow = {'at': '5s', 'for': '50s', 'disk slow': {'target': 'controller', 'by': by}}
        return run(topics=[TOPIC], clients=[producer(rate='20/s')], phases=[{'chaos': '60s'}],
                   faults=[slow, *more])

    def test_the_followers_replace_a_leader_that_syncs_for_longer_than_their_fetch_timeout(self):
        result = self.slowed('30s', {'at': '20s', 'for': '20s', 'crash': 'broker(1)'})
        self.assertEqual(result['counts']['controller changes'], 1)
        self.wait(result, 'without_writes', 7, 10.5, '', 'broker.session.timeout.ms')

    def test_a_deposed_leader_resigns_only_after_its_sync(self):
        for by in '5s', '8s':
            result = self.slowed(by)
            self.assertEqual((result['verdict'], result['counts']['controller changes']),
                             ('pass', 1))

    def test_so_does_one_whose_process_is_slow(self):
        slow = {'at': '8s', 'for': '50s', 'slow node': {'target': 'controller', 'factor': 50_000}}
        result = run(clients=[producer(rate='10/s')], phases=[{'chaos': '60s'}], faults=[slow])
        self.assertEqual((result['verdict'], result['counts']['controller changes']), ('pass', 1))

    def test_the_timeline_has_a_resignation_unless_a_successor_follows_at_once(self):
        def resigns(**fault):
            result = run(clients=[producer()], faults=[{'at': '5s', 'for': '15s', **fault}],
                         phases=[{'chaos': '30s'}])
            self.assertIn('becomes the active controller', str(result['timeline']))
            return 'is no longer the active controller' in str(result['timeline'])
        self.assertTrue(resigns(cut={'from': 'controllers', 'to': 'controllers'}))
        self.assertFalse(resigns(stop='controller'))

    def test_it_is_named_behind_a_producer_id(self):
        slow = {'at': '5s', 'for': '30s', 'disk slow': {'target': 'controllers', 'by': '400ms'}}
        result = run(clients=[producer(start='15s')], faults=[slow])
        self.wait(result, 'without_writes', 1, 5, 'slow disk')

    def test_a_short_fetch_timeout_has_a_note(self):
        for timeout_ms, noted in (500, True), (600, False):
            result = run(cluster={'config': {'controller.quorum.fetch.timeout.ms': timeout_ms}},
                         clients=[producer()])
            self.assertEqual('holds a fetch' in str(result['remarks']), noted)

    def test_a_shorter_sync_keeps_it(self):
        self.assertEqual(self.slowed('100ms')['counts']['controller changes'], 0)


class FormerController(Case):
    def first_write(self, fault, start='15s', **more):
        return run(topics=[TOPIC], clients=[producer(rate='20/s', start=start, **more)],
                   phases=[{'chaos': '60s'}],
                   faults=[{'at': '5s', 'for': '50s', fault: 'controller'}])

    def test_a_broker_without_producer_ids_asks_it_first(self):
        """On Apache Kafka 4.4.0 the producer waited for the remaining 25 s of such a pause."""
        cause = self.wait(self.first_write('pause'), 'without_writes', 29, 32, 'no producer id')
        self.assertIn('the former controller', cause['text'])

    def test_a_transaction_coordinator_does_too(self):
        result = self.first_write('pause', **{'transaction duration': '1s'})
        cause = self.wait(result, 'without_commits', 29, 32, 'no producer id')
        self.assertIn('the former controller', cause['text'])

    def test_the_refusal_of_a_repeated_request_is_qualified(self):
        def remarks(*faults, partitions):
            grow = {'at': '15s', 'add partitions': {'topic': 't', 'partitions': partitions}}
            return str(run(topics=[TOPIC], clients=[producer()], phases=[{'chaos': '80s'}],
                           faults=[*faults, grow])['remarks'])
        lost = {'api': 'CreatePartitions', 'messages': 'response', 'silent': True, 'count': 1}
        self.assertIn('may have succeeded', remarks({'at': '5s', 'filter': lost}, partitions=9))
        self.assertNotIn('may have succeeded', remarks(partitions=3))

    def test_a_refused_connection_or_an_earlier_block_of_ids_costs_nothing(self):
        for case in ('crash',), ('pause', '0s'):
            self.assertEqual(self.first_write(*case)['availability']['without_writes'], [])


class SecondSignal(Case):
    def test_it_does_not_end_a_controlled_shutdown(self):
        for first, second in ('stop', 'restart'), ('restart', 'restart'), ('restart', 'stop'):
            result = run(topics=[TOPIC], clients=[producer(rate='20/s')], phases=[{'chaos': '60s'}],
                         faults=[{'at': '5s', 'for': '30s', 'crash': 'majority'},
                                 {'at': '6s', first: 'broker(1)'},
                                 {'at': '10s', second: 'broker(1)',
                                  **({'for': '5s'} if second == 'stop' else {})}])
            self.assertEqual(result['verdict'], 'pass')
            self.assertEqual(result['availability']['without_writes'], [], (first, second))


class ZooKeeperMode(Case):
    CLUSTER = {'metadata': 'zookeeper'}

    def stopped_at(self, time):
        return run(cluster=self.CLUSTER, topics=[{'name': 't', 'assignment': [[1, 2]]}],
                   clients=[producer(rate='20/s')], phases=[{'chaos': '90s'}],
                   faults=[{'at': '5s', 'for': '8s', 'stop': 'broker(2)'},
                           {'at': time, 'for': '60s', 'stop': 'broker(1)'}])

    def test_a_stopping_leader_cannot_add_a_follower_to_its_isr(self):
        """Its three attempts take 10 s, and it is back 60 s after the signal."""
        self.wait(self.stopped_at('10s'), 'without_writes', 48, 53, 'no leader')
        self.assertEqual(self.stopped_at('16s')['availability']['without_writes'], [])

    def test_a_stopping_broker_does_not_follow_the_partitions_that_it_has_handed_over(self):
        """It cannot hand b over, so its shutdown takes 10 s."""
        def fetches(**handover):
            probe = {'from': 'broker(1)', 'to': 'broker(2)', 'api': 'Fetch', 'messages': 'request',
                     'by': '1ms'}
            result = run(cluster=self.CLUSTER, clients=[producer()], phases=[{'chaos': '30s'}],
                         topics=[{'name': 't', 'assignment': [[1, 2]]},
                                 {'name': 'b', 'assignment': [[1, 3]]}],
                         faults=[{'at': '2s', 'stop': 'broker(3)'}, {'at': '10s', **handover},
                                 {'at': '12s', 'for': '5s', 'latency': probe}])
            return 'nothing matched it' not in str(result['remarks'])
        self.assertFalse(fetches(stop='broker(1)'))
        self.assertTrue(fetches(**{'move leader': {'partition': 't-0', 'to': 'broker(2)'}}))

    def test_the_controller_reaches_a_broker_soon_after_a_long_network_partition(self):
        """Each attempt to connect lasts about 10 s, with SYNs at 0, 1, 3 and 7 s."""
        for lasts in 70, 77, 84, 91:
            cut = {'at': '5s', 'for': f'{lasts}s',
                   'cut': {'from': 'broker(2)', 'to': ['broker(1)', 'broker(3)']}}
            result = run(cluster=self.CLUSTER, phases=[{'chaos': '130s'}],
                         topics=[{'name': 't', 'assignment': [[1]]}],
                         clients=[producer('late', rate='5/s', start='8s',
                                           config={'max.block.ms': 200_000})],
                         faults=[cut, {'at': '6s', 'create topic': {'name': 'late',
                                                                   'assignment': [[2]]}}])
            after_heal_s = result['counts']['longest write latency'] / 1000 - (lasts - 3)
            self.assertTrue(0 < after_heal_s < 6, after_heal_s)

    def test_one_check_moves_all_leaders_back(self):
        config = {'leader.imbalance.check.interval.seconds': 30}
        result = run(cluster={**self.CLUSTER, 'config': config}, phases=[{'chaos': '45s'}],
                     topics=[{'name': 't', 'partitions': 3600}], clients=[producer(records=1)],
                     faults=[{'at': '2s', 'restart': 'broker(2)'}])
        self.assertEqual(result['counts']['leader changes'], 2400)


if __name__ == '__main__':
    unittest.main()
