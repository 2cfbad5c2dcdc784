#!/usr/bin/env python3
"""Waits that are no outage of a broker, and a start that is no wait. Each expected figure follows
from the scenario's own numbers. Finds the program in $LOGARIUM."""

import unittest

from verdict_test import Case, call, copier, member, producer, run

READER = {'consumer': {'name': 'c', 'assign': 't'}}


def phases(chaos, quiesce):
    return {'duration': f'{chaos + quiesce}s',
            'phases': [{'chaos': f'{chaos}s'}, {'heal': 'all'}, {'quiesce': f'{quiesce}s'}]}


def tried(result, setting):
    return next(one for one in result['experiments'] if one['setting'] == setting)


class Backlogs(Case):
    def test_records_wait_for_a_slow_consumer_longer_than_one_poll_takes(self):
        """3,000 records in 60 s take 120 s. The last poll begins 2 s before that."""
        slow = member(processing={'per record': '40ms'}, config={'max.poll.records': 50})
        result = run(clients=[producer(rate='50/s'), slow], **phases(60, 100),
                     cluster={'config': {'group.initial.rebalance.delay.ms': 0}},
                     expect={'at most': {'longest unread': '25s'}})
        self.assertFalse(result['as_expected'])
        counts = result['counts']
        self.assertTrue(57_000 <= counts['longest unread'] <= 61_000, counts['longest unread'])
        self.assertAlmostEqual(counts['longest unread'], counts['longest end-to-end latency'],
                               delta=100)

    def test_records_do_not_wait_for_a_consumer_that_has_not_started(self):
        late = {'consumer': {'assign': 't', 'start': '30s'}}
        result = run(clients=[producer(rate='50/s'), late], **phases(40, 20))
        self.assertLess(result['counts']['longest unread'], 500)


class Unreplicated(Case):
    def frozen(self, acks, *options, clients=(READER,)):
        config = {'acks': acks, 'enable.idempotence': False}
        topic = {'name': 't', 'assignment': [[1, 2]], 'config': {'min.insync.replicas': 2}}
        return run(*options, topics=[topic], clients=[producer(config=config), *clients],
                   faults=[{'at': '5s', 'for': '40s', 'crash': 'broker(2)'}], **phases(60, 60))

    def test_consumers_get_nothing_while_too_few_replicas_are_in_sync(self):
        for acks in '0', '1':
            result = self.frozen(acks, '--explain')
            self.wait(result, 'without_replication', 39.5, 42, 'under min ISR',
                      'min.insync.replicas')
            self.assertEqual(result['availability']['without_writes'], [])
            self.assertIn(result['counts']['seconds without replication'], (40, 41, 42))
            self.assertLess(tried(result, 'min.insync.replicas')['after_s'], 11)

    def test_with_acks_all_the_producer_waits_instead(self):
        availability = self.frozen('all')['availability']
        self.assertEqual(availability['without_replication'], [])
        self.assertGreater(availability['without_writes'][0]['total_s'], 39)

    def test_records_that_a_former_leader_took_are_lost_and_not_waited_for(self):
        config = {'acks': '1', 'enable.idempotence': False}
        cut = {'at': '5s', 'for': '25s', 'cut': {'from': 'broker(1)', 'to': 'servers'}}
        result = run(topics=[{'name': 't', 'assignment': [[1, 2, 3]]}], faults=[cut],
                     clients=[producer(config=config), READER], **phases(35, 60))
        self.assertGreater(result['counts']['lost'], 0)
        wait, = result['availability']['without_replication']
        self.assertTrue(7 <= wait['total_s'] <= 11, wait)

    def test_slow_replication_is_measured_although_the_high_watermark_moves(self):
        """The follower gets 50 of 100 KB a second, so the last record of 20 s takes 20 s more."""
        config = {'acks': '1', 'enable.idempotence': False}
        slow = {'from': 'broker(1)', 'to': 'broker(2)', 'limit': '50KB/s'}
        result = run(cluster={'config': {'replica.fetch.max.bytes': 10_000,
                                         'replica.lag.time.max.ms': 100_000}},
                     topics=[{'name': 't', 'assignment': [[1, 2]]}], **phases(60, 60),
                     clients=[producer(rate='100/s', records=2000, config=config,
                                       **{'value size': '930B'}), READER],
                     faults=[{'at': '0s', 'bandwidth': slow}],
                     expect={'at most': {'longest unreplicated in t': '5s'}})
        self.assertFalse(result['as_expected'])
        counts = result['counts']
        self.assertEqual(counts['seconds without replication'], 0)
        self.assertAlmostEqual(counts['longest unreplicated'], 20_000, delta=2000)
        self.assertAlmostEqual(counts['longest unreplicated'], counts['longest end-to-end latency'],
                               delta=100)

    def test_without_a_reader_nobody_waits(self):
        self.assertEqual(self.frozen('1', clients=())['availability']['without_replication'], [])

    def test_a_pause_between_records_is_no_wait(self):
        for acks in '0', '1':
            config = {'acks': acks, 'enable.idempotence': False}
            result = run(clients=[producer(rate='6/min', config=config), READER])
            self.assertEqual(result['availability']['without_replication'], [])


class RefusedRecords(Case):
    def test_an_injected_denial_is_not_blamed_on_acls(self):
        denial = {'api': 'Produce', 'error': 'TOPIC_AUTHORIZATION_FAILED'}
        result = run(clients=[producer()], faults=[{'at': '5s', 'for': '5s', 'error code': denial}])
        self.wait(result, 'without_writes', 4.5, 5.5, 'TOPIC_AUTHORIZATION_FAILED')

    def test_real_and_injected_denials_of_one_client_keep_their_causes(self):
        acl = {'user': 'shop', 'allow': 'write', 'topic': 't'}
        denial = {'api': 'Produce', 'error': 'TOPIC_AUTHORIZATION_FAILED'}
        for removed, injected in ('5s', '20s'), ('20s', '5s'):
            result = run(cluster={'security': {'protocol': 'sasl-ssl', 'acls': [acl]}},
                         clients=[producer(name='shop')], **phases(35, 30),
                         faults=[{'at': removed, 'for': '4s', 'remove acl': acl},
                                 {'at': injected, 'for': '10s', 'error code': denial}])
            causes = result['availability']['without_writes'][0]['causes']
            seen = [('ACLs' in one['text'], round(one['lasted_s'])) for one in causes[:2]]
            self.assertEqual(seen, [(False, 10), (True, 4)], causes)

    def test_an_injected_denial_is_traced_while_the_acls_deny_something_else(self):
        acls = [{'user': 'c', 'allow': 'read', 'group': 'g'},
                {'user': 'c', 'allow': 'read', 'topic': 't'},
                {'user': 'shop', 'allow': 'write', 'topic': 't'}]
        denial = {'api': 'Fetch', 'error': 'TOPIC_AUTHORIZATION_FAILED', 'from': 'clients'}
        clients = [producer(name='shop'), member(name='c', config={'auto.commit.interval.ms': 500})]
        for how in {}, {'handled': True}, {'partition': 't-0'}:
            waits = str(run(cluster={'security': {'protocol': 'sasl-ssl', 'acls': acls}},
                            clients=clients, **phases(30, 30),
                            faults=[{'at': '10s', 'remove acl': acls[0]},
                                    {'at': '10s', 'error code': denial | how}])['availability'])
            self.assertIn('requests fail with TOPIC_AUTHORIZATION_FAILED', waits)
            self.assertIn("deny the client's requests with GROUP", waits)
            self.assertNotIn("deny the client's requests with TOPIC", waits)

    def test_a_producer_that_refuses_all_of_its_records_is_stuck(self):
        large = producer(name='large', config={'max.request.size': 1000}, **{'value size': '2KiB'})
        result = run(clients=[large, producer()], **phases(20, 20),
                     expect={'at most': {'seconds without acks': 2}})
        self.assertFalse(result['as_expected'])
        self.wait(result, 'without_acks', 19, 20.5, 'MESSAGE_TOO_LARGE', 'max.request.size')
        self.assertEqual(result['availability']['without_writes'], [])

    def test_one_that_refuses_some_is_not(self):
        inputs = [producer('in', name='large', rate='20/s', **{'value size': '2KiB'}),
                  producer('in', rate='20/s')]
        small = {'guarantee': 'at most once', 'producer config': {'max.request.size': 1000}}
        result = run(topics=[{'name': 'in'}, {'name': 'out', 'partitions': 30}],
                     clients=[*inputs, copier(**small)], **phases(20, 20))
        self.assertGreater(result['counts']['failed'], 390)
        self.assertEqual(result['counts']['seconds without acks'], 0)


class FullBuffer(Case):
    def test_records_that_find_no_room_name_their_settings(self):
        for block_ms, named in (100, True), (60_000, False):
            config = {'buffer.memory': 40_000, 'max.block.ms': block_ms}
            report = call(['run'], {'clients': [producer(rate='200/s', config=config)],
                                    'faults': [{'at': '5s', 'for': '5s', 'pause': 'brokers'}]})
            self.assertEqual('no room in buffer.memory' in report.stdout, named, report.stdout)


class OldAddresses(Case):
    CASE = {'clients': [producer(rate='2/s'), member()],
            'faults': [{'at': '10s', 'new address': f'broker({i})'} for i in (1, 2, 3)]}

    def test_clients_wait_until_they_bootstrap_again(self):
        setting = 'metadata.recovery.rebootstrap.trigger.ms'
        result = run('--explain', **self.CASE)
        self.assertEqual(result['verdict'], 'pass')
        self.wait(result, 'without_offset_commits', 295, 335, 'old addresses', setting)
        self.assertLess(tried(result, setting)['after_s'], 90)

    def test_a_group_that_has_removed_its_running_members_has_not_converged(self):
        report = call(['run'], {**self.CASE, **phases(20, 200)}).stdout
        self.assertIn('has not learned that g removed it', report)


class Start(Case):
    def test_creating_logs_on_slow_disks_is_no_outage(self):
        for sync in '20ms', '100ms':
            result = run(disk={'sync latency': sync}, clients=[producer(), member()],
                         duration='20s', expect={'at most': {'seconds without writes': 0}})
            self.assertTrue(result['as_expected'], result['availability'])

    def test_a_broker_that_gives_up_at_the_start_says_why(self):
        report = call(['run'], {'disk': {'sync latency': '500ms'}, 'clients': [producer()]}).stdout
        self.assertIn('no controller registered this broker in time', report)


class LostJoin(Case):
    CASE = {'clients': [producer(rate='20/s'), member()],
            'faults': [{'at': '1s', 'for': '2s', 'power loss': 'coordinator(g)'}]}

    def test_a_member_waits_for_its_rebalance_timeout(self):
        """A JoinGroup times out 5 s after max.poll.interval.ms. The initial delay starts again."""
        result = run('--explain', **self.CASE)
        self.wait(result, 'without_reads', 303, 309, 'dead connection', 'max.poll.interval.ms')
        shorter = tried(result, 'max.poll.interval.ms')
        self.assertAlmostEqual(shorter['after_s'], int(shorter['to']) / 1000 + 5 + 3, delta=2)

    def test_the_rebalance_of_a_former_coordinator_is_not_the_reason(self):
        report = call(['run'], {**self.CASE, **phases(10, 30)}).stdout
        self.assertIn('no member of g owns t-0', report)
        self.assertNotIn('for members to rejoin', report)


class Settings(Case):
    def test_shorter_waits_are_an_effect_although_their_sum_stays(self):
        config = {'linger.ms': 10_000, 'batch.size': 1_000_000}
        result = run('--explain', **phases(40, 30), clients=[producer(rate='20/s', config=config)])
        shorter = tried(result, 'linger.ms')
        self.assertTrue(shorter['effect'] and shorter['of_longest'], shorter)
        stretches = result['availability']['without_acks'][0]['stretches']
        self.assertAlmostEqual(shorter['before_s'],
                               max(one['to_s'] - one['from_s'] for one in stretches), delta=0.01)
        self.assertAlmostEqual(shorter['after_s'], int(shorter['to']) / 1000, delta=0.2)

    def test_linger_does_not_delay_a_commit(self):
        lingers = {'producer config': {'linger.ms': 5000}}
        result = run(topics=[{'name': name} for name in ('t', 'in', 'out')], **phases(20, 20),
                     clients=[{'transfers': {'topic': 't', 'rate': '5/s', **lingers}},
                              producer('in'), copier(**lingers)])
        self.assertGreater(result['counts']['committed transfers'], 90)
        self.assertEqual(result['counts']['seconds without commits'], 0)

    def test_records_that_linger_while_the_application_works_are_no_stalled_commit(self):
        bank = {'topic': 't', 'pause': '3s', 'producer config': {'linger.ms': 5000}}
        result = run(clients=[{'transfers': bank}], **phases(30, 20))
        self.assertEqual(result['counts']['seconds without commits'], 0)

    def test_a_fetch_wait_that_kafka_refuses_is_noted(self):
        for wait, noted in (2000, False), (2001, True):
            config = {'replica.fetch.wait.max.ms': wait, 'replica.lag.time.max.ms': 2000}
            report = call(['run'], {'cluster': {'config': config}, 'clients': [producer()]}).stdout
            self.assertEqual('Apache Kafka does not start' in report, noted, report)

    def test_a_repeated_fault_has_one_note(self):
        cut = {'every': '5s', 'for': '1s', 'cut': {'from': 'brokers', 'to': 'brokers'}}
        report = call(['run'], {'clients': [producer()], 'faults': [cut]}).stdout
        self.assertEqual(report.count('partitions these nodes from each other'), 1)


class Bystanders(Case):
    def test_a_producer_that_waits_only_during_an_outage_is_not_stuck(self):
        slow = producer(name='slow', rate='1/s', spacing='poisson',
                        config={'delivery.timeout.ms': 2100, 'request.timeout.ms': 2000})
        for seed in range(1, 9):
            waits = run('--seed', str(seed), topics=[{'name': 't', 'assignment': [[1, 2, 3]]}],
                        clients=[slow, producer(name='busy', rate='100/s')],
                        faults=[{'at': '10s', 'crash': 'broker(1)', 'for': '12s'}])['availability']
            end = waits['without_writes'][0]['stretches'][-1]['to_s']
            for wait in waits['without_acks']:
                self.assertEqual(wait['stuck'], wait['stretches'][-1]['to_s'] > end + 1, seed)

    def test_a_copier_whose_producer_is_refused_causes_no_rebalance(self):
        refused = copier(**{'producer config': {'transaction.timeout.ms': 3600000}})
        result = run(topics=[{'name': 'in'}, {'name': 'out'}], clients=[producer('in'), refused],
                     phases=[{'chaos': '10s'}, {'heal': 'all'}, {'quiesce': '5s'}])
        cause = self.wait(result, 'without_reads', 14, 15, 'INVALID_TRANSACTION_TIMEOUT',
                          'transaction.max.timeout.ms')
        self.assertIn('INVALID_TRANSACTION_TIMEOUT', cause['text'])

    def test_a_stall_behind_an_aborted_transaction_begins_with_a_record_that_is_read(self):
        dies = {'when': {'transaction joined': 'transfers-1', 'nth': 2}, 'delay': '100ms',
                'crash': 'client(transfers-1)'}
        reader = {'consumer': {'assign': 't', 'config': {'isolation.level': 'read_committed'}}}
        for start in 20, 60:
            result = run(duration='100s', faults=[dies],
                         clients=[{'transfers': {'topic': 't', 'rate': '1/s', 'pause': '400ms'}},
                                  producer(rate='10/s', start=f'{start}s'), reader])
            self.wait(result, 'without_reads', 69 - start, 71 - start, 'open transaction',
                      'transaction.timeout.ms')

    def test_configs_that_kafka_treats_otherwise_are_named(self):
        def remarks(cluster, *topics):
            return str(run(cluster=cluster, clients=[producer(), member()], duration='12s',
                           topics=[{'name': 't', 'replication.factor': 1}, *topics])['remarks'])

        factor = 'offsets.topic.replication.factor'
        self.assertIn(f'{factor} is lowered', remarks({'brokers': 2}))
        self.assertNotIn(factor, remarks({'brokers': 3}))
        self.assertNotIn(factor, remarks({'brokers': 2, 'config': {factor: 2}}))
        self.assertNotIn(factor, remarks({'brokers': 2},
                                         {'name': '__consumer_offsets', 'replication.factor': 2}))
        own = {'per broker': [{'broker': 1, 'config': {'broker.session.timeout.ms': 6000}}]}
        self.assertIn('the controllers decide by broker.session.timeout.ms', remarks(own))
        self.assertNotIn('the controllers decide', remarks({**own, 'roles': 'combined'}))


if __name__ == '__main__':
    unittest.main()
