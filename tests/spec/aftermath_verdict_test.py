#!/usr/bin/env python3
"""Verdicts and causes of incidents whose effects outlast their fault. Finds the program in
$LOGARIUM."""

import unittest

from generated_scenarios import Generator
from generated_test import waits_in
from verdict_test import COMMITTED, Case, call, copier, member, producer, reader_in, run

WRITER = producer(rate='20/s', keys={'uniform': [0, 99]})
KIP_848 = {'group.protocol': 'consumer'}


def group_of(count, faults, config=KIP_848, **more):
    return run(duration='90s', topics=[{'name': 't', 'partitions': 6}], faults=faults,
               clients=[WRITER, member(name='w', count=count, config=config, **more)])


def experiment(setting, **scenario):
    return next(one for one in run('--explain', **scenario)['experiments']
                if one['setting'] == setting)


class Kip848(Case):
    def test_the_group_waits_for_the_dead_member_and_not_for_the_next_heartbeat(self):
        for dead in 'w-1', 'w-2':
            result = group_of(2, [{'at': '12s', 'crash': f'client({dead})'},
                                  {'at': '20s', 'join': 'g'}])
            longest = max(result['groups'][0]['rebalances'], key=lambda one: one['took_s'])
            self.assertEqual(longest['waited_for'], dead)
            # Its last heartbeat came at 10 s, and its session lasts 45 s.
            self.assertAlmostEqual(longest['waited_s'], 10 + 45 - 20, delta=1)

    def test_later_joins_do_not_shorten_the_wait_for_a_paused_member(self):
        result = group_of(2, [{'at': '12s', 'for': '30s', 'pause': 'client(w-2)'},
                              {'at': '14s', 'join': 'g'}, {'at': '36s', 'join': 'g'}])
        longest = max(result['groups'][0]['rebalances'], key=lambda one: one['took_s'])
        self.assertEqual(longest['waited_for'], 'w-2')
        self.assertAlmostEqual(longest['waited_s'], 42 - 14, delta=1)

    def test_a_dead_member_outlasts_a_rebalance(self):
        """It has revoked its partitions, and dies before the other member takes them."""
        result = group_of(2, [{'at': '22s', 'join': 'g'},
                              {'at': '26s', 'crash': 'client(w-1)'}])
        self.wait(result, 'without_reads', 43, 55, 'member died',
                  'group.consumer.session.timeout.ms')

    def test_a_handover_waits_for_the_next_heartbeat(self):
        result = group_of(2, [{'at': '21s', 'leave': 'client(w-1)'}])
        self.wait(result, 'without_reads', 3, 10, 'rebalancing',
                  'group.consumer.heartbeat.interval.ms')

    def test_a_member_that_polls_often_is_not_slow(self):
        faults = [{'at': '21s', 'leave': 'client(w-1)'}]
        for work, slow in ('400ms', False), ('9s', True):
            waits = group_of(2, faults, processing={'per poll': work})['availability']
            self.assertEqual('polls again' in str(waits), slow)

    def test_the_group_waits_for_a_member_to_take_its_partitions(self):
        result = group_of(2, [{'at': '2s', 'for': '20s', 'pause': 'client(w-2)'}])
        longest = max(result['groups'][0]['rebalances'], key=lambda one: one['took_s'])
        self.assertEqual(longest['waited_for'], 'w-2')
        self.assertAlmostEqual(longest['waited_s'], 22, delta=1)

    def test_a_member_delays_only_the_partitions_that_it_gives_up_or_gets(self):
        """The new member gets t-2 from w-1 and t-5 from other-1."""
        slow = {'processing': {'per poll': '20s'}}, []
        paused = {}, [{'at': '31s', 'for': '20s', 'pause': 'client(other-1)'}]
        dead = {}, [{'at': '31s', 'crash': 'client(other-1)'}]
        for more, faults in slow, paused, dead:
            result = run(duration='100s', topics=[{'name': 't', 'partitions': 6}], faults=faults,
                         clients=[WRITER, member(name='w', config=KIP_848),
                                  member(name='other', config=KIP_848, start='1s', **more),
                                  member(name='new', config=KIP_848, start='33s')])
            nodes = {wait['partition']: {cause.get('node') for cause in wait['causes']}
                     for wait in result['availability']['without_reads']}
            self.assertEqual(nodes[2], {None})
            self.assertIn('other-1', nodes[5])


class Classic(Case):
    def test_a_partition_whose_first_owner_died_before_it_learned_so_has_no_owner(self):
        for dead in 'w-1', 'w-2':
            result = group_of(2, [{'at': '1s', 'for': '50s', 'crash': f'client({dead})'}],
                              {'session.timeout.ms': 20000})
            # The first rebalance takes 6 s, then the session runs out, and a heartbeat follows.
            self.assertAlmostEqual(result['counts']['time without owner'], 27000, delta=1500)

    def test_a_group_that_never_forms_has_no_owners(self):
        result = run(topics=[{'name': 't', 'partitions': 2}], clients=[WRITER, member(name='w')],
                     faults=[{'at': '1s', 'crash': 'client(w-1)'}],
                     phases=[{'chaos': '3s'}, {'heal': 'all'}, {'quiesce': {'within': '20s'}}])
        self.assertAlmostEqual(result['counts']['partition-seconds without owner'], 2 * 23, delta=1)

    def test_the_only_survivor_is_waited_for(self):
        clients = [WRITER, member(name='w'), member(name='slow', processing={'per poll': '30s'})]
        result = run(duration='90s', topics=[{'name': 't', 'partitions': 2}], clients=clients,
                     faults=[{'at': '45s', 'leave': 'client(w-1)'}])
        self.assertEqual(result['groups'][0]['rebalances'][-1]['waited_for'], 'slow-1')

    def test_a_crash_loop_waits_for_two_sessions(self):
        faults = [{'at': f'{at}s', 'for': '3s', 'crash': 'client(w-1)'} for at in (20, 30, 40, 50)]
        self.wait(group_of(3, faults, {}), 'without_reads', 80, 92, 'member died',
                  'session.timeout.ms')

    def test_a_rebalance_waits_for_the_next_heartbeat(self):
        members = member(name='w', count=2, config={'heartbeat.interval.ms': 12000})
        trial = experiment('heartbeat.interval.ms', duration='60s', clients=[WRITER, members],
                           topics=[{'name': 't', 'partitions': 2}],
                           faults=[{'at': '20s', 'leave': 'client(w-1)'}])
        self.assertGreater(trial['before_s'], 5)
        self.assertLess(trial['after_s'], 2.1)

    def test_a_member_that_dies_before_its_first_assignment_is_named(self):
        for dead in 'w-1', 'w-2', 'w-3':
            for static in False, True:
                faults = [{'at': '4s', 'crash': f'client({dead})'}, {'at': '10s', 'join': 'g'}]
                result = group_of(3, faults, {}, static=static)
                cause = self.wait(result, 'without_reads', 43, 50, 'member died',
                                  'session.timeout.ms')
                longest = max(result['groups'][0]['rebalances'], key=lambda one: one['took_s'])
                self.assertEqual((cause['node'], longest['waited_for']), (dead, dead))


class Followers(Case):
    def test_a_follower_that_has_everything_is_not_blamed(self):
        clients = [producer(rate='30/s', config={'acks': 1}), member(count=2)]
        topic = {'name': 't', 'partitions': 3, 'config': {'min.insync.replicas': 3}}
        for slow in 1, 2, 3:
            result = run(duration='110s', clients=clients, topics=[topic], faults=[{
                             'at': '15s', 'for': '1m',
                             'disk slow': {'target': f'broker({slow})', 'by': '800ms'}}])
            nodes = {cause.get('node') for _, wait in waits_in(result) for cause in wait['causes']
                     if cause['lasted_s'] > 2 and 'node' in cause}
            self.assertEqual(nodes, {f'broker-{slow}'})

    def test_a_restarted_follower_holds_the_high_watermark_from_outside_the_isr(self):
        throttle = {'at': '1s', 'throttle replication': {'topic': 't', 'limit': '100KB/s'}}
        for replicas in [1, 2, 3], [1, 3]:
            topic = {'name': 't', 'assignment': [replicas], 'config': {'min.insync.replicas': 1}}
            result = run('--explain', duration='60s', topics=[topic],
                         clients=[producer(**{'value size': 10000})],
                         faults=[throttle, {'at': '5s', 'for': '20s', 'stop': 'broker(3)'}])
            cause = self.wait(result, 'without_writes', 9, 22, 'replication throttle',
                              'replica.lag.time.max.ms')
            self.assertEqual((cause['node'], result['experiments'][0]['after_s']), ('broker-3', 0))

    def test_a_throttle_that_is_not_exceeded_is_no_cause(self):
        link = {'from': 'broker(1)', 'to': 'broker(3)', 'by': '400ms'}
        faults = [{'at': '1s', 'throttle replication': {'topic': 't', 'limit': '1GB/s'}},
                  {'at': '5s', 'for': '20s', 'stop': 'broker(3)'},
                  {'at': '6s', 'for': '50s', 'latency': link}]
        result = run(duration='70s', topics=[{'name': 't', 'assignment': [[1, 2, 3]]}],
                     clients=[producer(**{'value size': 10000})], faults=faults,
                     network={'tcp': {'windows': False}})
        self.wait(result, 'without_writes', 8, 11, 'follower catching up',
                  'replica.lag.time.max.ms')

    def test_a_throttle_keeps_a_partition_under_min_isr(self):
        """The wiped broker has to copy 10 MB, which takes 20 s at 500 KB/s."""
        topic = {'name': 't', 'assignment': [[1, 2]], 'config': {'min.insync.replicas': 2}}

        def outage(limit, fault):
            return run(duration='90s', topics=[topic], clients=[producer(**{'value size': 10000})],
                       faults=[{'at': '1s', 'throttle replication': {'topic': 't', 'limit': limit}},
                               {'at': '10s', 'stop': 'broker(2)'}, *fault])
        wipe = [{'at': '12s', 'for': '1s', 'wipe': 'broker(2)'}]
        cause = self.wait(outage('500KB/s', wipe), 'without_writes', 15, 35,
                          'replication throttle', 'min.insync.replicas')
        self.assertEqual(cause['node'], 'broker-2')
        for result in outage('1GB/s', wipe), outage('500KB/s', []):
            self.assertIn('under min ISR', str(result['availability']))
            self.assertNotIn('throttle', str(result['availability']))

    def test_a_throttle_is_the_cause_also_between_two_fetches(self):
        """10 MB take 50 s at 200 KB/s, and a fetch of 1 MB is due every 5 s."""
        def moved(min_isr, replicas, seed):
            return run('--seed', seed, phases=[{'chaos': '80s'}],
                       topics=[{'name': 't', 'assignment': [[1]],
                                'config': {'min.insync.replicas': min_isr}}],
                       clients=[producer(rate='1000/s', records=1000, **{'value size': '10KiB'}),
                                producer(rate='1/s')],
                       faults=[{'at': '3s',
                                'throttle replication': {'topic': 't', 'limit': '200KiB/s'}},
                               {'at': '5s',
                                'reassign': {'partition': 't-0', 'replicas': replicas}}])
        for seed in '1', '3':
            cause = self.wait(moved(2, [1, 2], seed), 'without_writes', 48, 56,
                              'replication throttle', 'min.insync.replicas')
            self.assertGreater(cause['lasted_s'], 47)
        # Two followers stay below their own limits, so only the leader throttles.
        self.assertEqual(moved(1, [1, 2, 3], '1')['faults_without_effect'], [])

    def test_a_reassignment_that_still_copies_violates_nothing(self):
        throttle = {'at': '11s', 'throttle replication': {'topic': 't', 'limit': '100KB/s'}}

        def result(quiesce):
            return run(topics=[{'name': 't', 'assignment': [[1, 2]]}],
                       clients=[producer(rate='100/s', records=1000, **{'value size': 10000})],
                       faults=[throttle,
                               {'at': '12s', 'reassign': {'partition': 't-0', 'replicas': [1, 3]}}],
                       phases=[{'chaos': '15s'}, {'heal': 'all'}, {'quiesce': quiesce}])
        # 10 MB take 100 s.
        for quiesce, verdict in ('75s', 'inconclusive'), ('150s', 'pass'):
            self.assertEqual(result(quiesce)['verdict'], verdict)

    def test_partitions_wait_for_their_turn_under_a_throttle(self):
        moves = [{'at': '12s', 'reassign': {'partition': f't-{index}', 'replicas': [1, 3]}}
                 for index in range(24)]
        throttle = {'at': '11s', 'throttle replication': {'topic': 't', 'limit': '100KB/s'}}
        for quiesce, verdict in ('75s', 'inconclusive'), ('400s', 'pass'):
            result = run(topics=[{'name': 't', 'partitions': 24, 'assignment': [[1, 2]] * 24}],
                         clients=[producer(rate='500/s', records=5000, **{'value size': 20000})],
                         faults=[throttle, *moves],
                         phases=[{'chaos': '15s'}, {'heal': 'all'}, {'quiesce': quiesce}])
            self.assertEqual((result['verdict'], result['violations']), (verdict, []))

    def test_a_follower_with_a_slow_disk_leaves_the_isr_sooner(self):
        slow = {'at': '10s', 'for': '100s', 'disk slow': {'target': 'broker(3)', 'by': '40s'}}
        trial = experiment('replica.lag.time.max.ms', duration='160s', clients=[producer()],
                           topics=[{'name': 't', 'assignment': [[1, 2, 3]]}], faults=[slow])
        self.assertLess(trial['after_s'], trial['before_s'] / 2)


class Controllers(Case):
    def outage(self, *faults, **more):
        return run(duration='90s', topics=[{'name': 't', 'assignment': [[1, 2, 3]]}],
                   clients=[WRITER], faults=faults, **more)

    def test_a_new_leader_has_a_slow_link_to_the_controller(self):
        slow = {'from': 'broker(2)', 'to': 'controllers', 'by': '2s'}
        result = self.outage({'at': '9s', 'for': '40s', 'latency': slow},
                             {'at': '10s', 'stop': 'broker(1)'},
                             cluster={'config': {'broker.heartbeat.interval.ms': 4400}})
        cause = self.wait(result, 'without_writes', 39, 43, 'leader not ready')
        self.assertIn('link to the controller', cause['text'])

    def test_slow_disks_prevent_an_election(self):
        slow = {'target': 'controllers', 'by': '1500ms'}
        result = self.outage({'at': '9s', 'for': '50s', 'disk slow': slow},
                             {'at': '10s', 'crash': 'broker(1)'})
        cause = self.wait(result, 'without_writes', 49, 62, 'slow disk')
        self.assertIn('controller', cause['node'])


class Advice(Case):
    def test_a_connection_that_the_outage_broke_does_not_hide_the_request_timeout(self):
        trial = experiment(
            'request.timeout.ms', cluster={'brokers': 5}, duration='80s',
            topics=[{'name': 'orders', 'partitions': 3,
                     'assignment': [[1, 2, 3], [3, 1, 2], [4, 5, 1]]}],
            clients=[producer('orders', name='porders', rate='20/s')],
            faults=[{'at': '5s', 'for': '50s', 'power loss': ['broker(1)', 'broker(2)']}])
        self.assertTrue(trial['effect'], trial)

    def test_the_lower_bound_of_the_brokers_is_never_raised(self):
        clients = [WRITER, member(name='a', config={'session.timeout.ms': 6000}),
                   member(name='b', config={'session.timeout.ms': 42000})]
        trial = experiment('session.timeout.ms', duration='90s', clients=clients,
                           topics=[{'name': 't', 'partitions': 2}],
                           faults=[{'at': '20s', 'crash': 'client(b-1)'}])
        self.assertEqual(trial['set'], ['client:b:session.timeout.ms=7000'])
        self.assertLess(trial['after_s'], 7 + 3)

    def test_a_client_with_a_shorter_value_keeps_it(self):
        age = 'metadata.max.age.ms'
        clients = [producer(keys={'uniform': [0, 99]}, config={age: 1000}),
                   member(name='c', config={age: 60000})]
        trial = experiment(age, duration='100s', clients=clients, faults=[
            {'at': '11s', 'add partitions': {'topic': 't', 'partitions': 2}}])
        self.assertEqual(trial['set'], [f'client:c:{age}=10000'])
        self.assertAlmostEqual(trial['after_s'], 20 - 12, delta=1.5)

    def test_a_limit_that_was_exceeded_before_makes_no_improvement_harmful(self):
        links = [{'from': f'rack({a})', 'to': f'rack({b})', 'latency': '40ms'}
                 for a, b in ('ac', 'ca')]
        result = run('--explain', cluster={'racks': ['a', 'b', 'c']}, network={'links': links},
                     topics=[{'name': 't', 'assignment': [[1, 2, 3]]}], duration='100s',
                     clients=[producer(rate='120/s', **{'value size': '10KB'})],
                     phases=[{'chaos': '40s'}, {'heal': 'all'}, {'quiesce': '60s'}],
                     expect={'at most': {'p99 write latency': '1s'}})
        trial = next(one for one in result['experiments'] if one['setting'] == 'batch.size')
        self.assertLess(trial['after_s'] * 2, trial['before_s'])
        self.assertFalse(trial['harmful'])

    def test_a_timeout_that_aborts_every_transaction_is_harmful(self):
        """The backlog after a crash takes more than 10 s to process."""
        for work, harmful in ('100ms', True), ('10ms', False):
            scenario = {'topics': [{'name': 'in'}, {'name': 'out'}], 'duration': '150s',
                        'clients': [producer('in', rate='8/s'),
                                    copier(name='w', count=2, processing={'per record': work}),
                                    {'consumer': {'assign': 'out', 'config': COMMITTED}}],
                        'faults': [{'when': {'transaction joined': 'w-1', 'nth': 20},
                                    'crash': 'client(w-1)'}]}
            trial = experiment('transaction.timeout.ms', **scenario)
            self.assertEqual(trial['harmful'], harmful)
            self.assertEqual('failed' in str(trial['side_effects']), harmful)

    def test_a_full_buffer_stops_the_partitions_of_healthy_brokers(self):
        writer = producer(rate='2/s', keys={'uniform': [0, 99]}, config={'buffer.memory': 20000})
        trial = experiment('buffer.memory', duration='60s', clients=[writer],
                           topics=[{'name': 't', 'partitions': 2, 'assignment': [[1], [2]]}],
                           faults=[{'at': '5s', 'for': '20s', 'stop': 'broker(1)'}])
        self.assertEqual((trial['wait'], trial['after_s']), ('writes to t-1', 0))

    def test_a_shorter_replica_lag_is_advised_only_if_enough_replicas_remain(self):
        for least, setting in (1, 'replica.lag.time.max.ms'), (2, ''):
            topic = {'name': 't', 'assignment': [[1, 2]], 'config': {'min.insync.replicas': least}}
            cut = {'at': '5s', 'for': '20s', 'cut': {'from': 'broker(1)', 'to': 'broker(2)'}}
            result = run(duration='60s', topics=[topic], clients=[WRITER], faults=[cut])
            self.wait(result, 'without_writes', 19, 27, 'followers', setting)

    def test_the_offsets_topic_has_the_min_isr_of_the_brokers(self):
        trial = experiment('min.insync.replicas', duration='60s', clients=[WRITER, member()],
                           cluster={'config': {'min.insync.replicas': 3}},
                           topics=[{'name': 't', 'config': {'min.insync.replicas': 1}}],
                           faults=[{'at': '10s', 'for': '20s', 'stop': 'broker(1)'}])
        self.assertEqual((trial['problem'], trial['effect']), ('', True))

    def test_a_topic_with_a_lower_min_isr_keeps_it(self):
        topics = [{'name': 't', 'config': {'min.insync.replicas': 3}},
                  {'name': 'u', 'assignment': [[2, 1]]}]
        trial = experiment('min.insync.replicas', duration='60s', topics=topics,
                           clients=[WRITER, producer(name='other', topic='u')],
                           faults=[{'at': '10s', 'for': '20s', 'stop': 'broker(1)'}])
        self.assertEqual((trial['effect'], trial['side_effects']), (True, []), trial)
        self.assertIn('topic:t:min.insync.replicas=2', str(trial))

    def test_the_min_isr_of_the_leader_applies(self):
        cluster = {'per broker': [{'broker': 3, 'config': {'min.insync.replicas': 2}}],
                   'elr': False}
        result = run(duration='70s', cluster=cluster, clients=[WRITER],
                     topics=[{'name': 't', 'assignment': [[3, 1]]}],
                     faults=[{'at': '10s', 'for': '20s', 'stop': 'broker(1)'}])
        self.wait(result, 'without_writes', 19, 31, 'under min ISR', 'min.insync.replicas')

    def test_a_metadata_request_to_a_dead_broker_waits_for_its_timeout(self):
        """The producer asks the other broker that lost power for the new leader."""
        topic = {'name': 't', 'partitions': 2, 'replication.factor': 4,
                 'assignment': [[1, 2, 3, 4], [3, 4, 1, 2]]}
        seen = 0
        for seed in range(1, 7):
            result = run('--explain', seed=seed, duration='120s', cluster={'brokers': 4},
                         topics=[topic], clients=[producer(rate='4/s', keys={'uniform': [0, 99]})],
                         phases=[{'chaos': '100s'}],
                         faults=[{'at': '15s', 'for': '80s',
                                  'power loss': ['broker(3)', 'broker(4)']}])
            if result['availability']['without_writes'][0]['total_s'] > 55:
                seen += 1
                self.wait(result, 'without_writes', 55, 62, 'no response', 'request.timeout.ms')
                trial = next(one for one in result['experiments']
                             if one['setting'] == 'request.timeout.ms')
                self.assertTrue(trial['effect'], trial)
        self.assertGreater(seen, 0)

    def test_a_consumers_timeout_is_tried_although_a_producer_forbids_it(self):
        config = {'request.timeout.ms': 2000, 'delivery.timeout.ms': 5000}
        trial = experiment('request.timeout.ms', duration='70s',
                           clients=[producer(rate='10/s', config=config),
                                    {'consumer': {'name': 'c', 'assign': 't'}}],
                           faults=[{'at': '5s', 'power loss': 'leader(t-0)'}])
        self.assertEqual((trial['set'], trial['effect']),
                         (['client:c:request.timeout.ms=5000'], True))

    def test_the_min_isr_of_the_transaction_log_is_named_only_if_nothing_else_blocks(self):
        name = 'transaction.state.log.min.isr'
        trial = experiment(name, duration='60s', cluster={'brokers': 2},
                           topics=[{'name': 'bank', 'assignment': [[1]]}],
                           clients=[{'transfers': {'topic': 'bank'}}],
                           faults=[{'at': '10s', 'for': '15s', 'stop': 'broker(2)'}])
        self.assertLess(trial['after_s'], trial['before_s'] / 2)
        # Another partition blocks the transaction, too.
        for number in 714, 2119:
            waits = str(run(**Generator(number).scenario())['availability'])
            self.assertIn('__transaction_state: under min ISR', waits)
            self.assertNotIn(name, waits)

    def test_both_min_isr_settings_are_named_if_neither_helps_alone(self):
        both = 'topic:min.insync.replicas=1', 'broker:transaction.state.log.min.isr=1'
        # In 2355 the second setting alone adds a retry backoff of 0.4 s.
        for number, extra in (1402, 0), (2355, 1):
            scenario = Generator(number).scenario()
            self.assertIn('(min.insync.replicas=2, transaction.state.log.min.isr=2)',
                          call(['run'], scenario).stdout)
            before, first, second, after = (
                run(*(f'--set={one}' for one in settings), **scenario)['counts']
                ['seconds without commits'] for settings in ((), both[:1], both[1:], both))
            self.assertEqual((first, second), (before, before + extra))
            self.assertLess(after, before / 2)

    def test_an_experiment_raises_no_default(self):
        """120 s become 20 s, and the other producer's default of 10 s must stay."""
        name = 'socket.connection.setup.timeout.ms'
        slow = producer(name='slow', start='6s', config={
            name: 120000, 'socket.connection.setup.timeout.max.ms': 120000,
            'delivery.timeout.ms': 300000, 'max.block.ms': 300000})
        for config, changed in ({}, 'client:slow'), ({name: 25000}, 'client'):
            trial = experiment(name, duration='200s', clients=[slow, producer(config=config)],
                               topics=[{'name': 't', 'assignment': [[1, 2, 3]]}],
                               faults=[{'at': '5s', 'power loss': 'broker(1)'}])
            self.assertEqual(trial['set'], [f'{changed}:{name}=20000'])

    def test_an_experiment_raises_no_value_of_a_namesake(self):
        def trial(timeout, **name):
            other = {'assign': 't', 'config': {'request.timeout.ms': timeout}, **name}
            clients = [producer(config={'request.timeout.ms': 2000}),
                       {'consumer': {'assign': 't'}}, {'consumer': other}]
            return experiment('request.timeout.ms', duration='70s', clients=clients,
                              faults=[{'at': '5s', 'power loss': 'leader(t-0)'}])
        for fine, changed in ((trial(2000), ['consumer-1']),
                              (trial(2000, name='other'), ['consumer']),
                              (trial(8000), ['consumer-1', 'consumer-2'])):
            self.assertEqual((fine['set'], fine['effect']),
                             ([f'client:{one}:request.timeout.ms=5000' for one in changed], True))


class Commits(Case):
    def test_the_time_between_two_commits_has_a_cause(self):
        for number, why in (82, 'next commit'), (181, 'group rebalancing'):
            waits = run(**Generator(number).scenario())['availability']['without_offset_commits']
            lasted = {one['why']: one['lasted_s'] for one in waits[0]['causes']}
            self.assertGreater(lasted.get(why, 0), 1.5, waits)
            self.assertLess(lasted.get('unknown', 0), 0.5, waits)

    def test_a_commit_that_is_on_its_way_does_not_wait_for_the_next(self):
        result = run(duration='60s', clients=[WRITER, member()],
                     faults=[{'at': '10s', 'for': '12s', 'pause': 'brokers'}])
        self.assertGreater(result['counts']['seconds without offset commits'], 5)
        self.assertNotIn('next commit', str(result['availability']))


class Outputs(Case):
    def test_an_aborted_input_is_recognised_after_its_removal(self):
        """DeleteRecords removes the records of the first transaction before it times out."""
        source = copier(name='source', group='source', to='mid',
                        **{'from': 'in', 'producer config': {'transaction.timeout.ms': 8000}})
        drop = {'api': 'EndTxn', 'messages': 'request', 'silent': True}
        five = {'records': 5, 'keys': {'uniform': [0, 999999]}}
        for level, clean in ('read_uncommitted', False), ('read_committed', True):
            worker = copier(guarantee='at least once',
                            **{'from': 'mid', 'consumer config': {'isolation.level': level}})
            result = run(duration='90s', topics=[{'name': name} for name in ('in', 'mid', 'out')],
                         clients=[producer('in', **five), source, worker,
                                  producer('in', name='late', start='30s', **five)],
                         faults=[{'at': '0s', 'for': '25s', 'filter': drop},
                                 {'at': '6s', 'delete records': 'in-0'},
                                 {'at': '6s', 'delete records': 'mid-0'}],
                         expect={'outputs': [{'from': 'mid', 'to': 'out'}]})
            found = result['outputs'][0]
            self.assertEqual((found['of_aborted'] == 0, result['as_expected']), (clean, clean))

    def test_a_copy_of_an_aborted_input_is_one_output_too_many(self):
        source = {'transfers': {'topic': 'in', 'accounts': 1000, 'rate': '1/s', 'aborts': '50%'}}
        for level, clean in ('read_uncommitted', False), ('read_committed', True):
            worker = copier(guarantee='at least once',
                            **{'consumer config': {'isolation.level': level}})
            result = run('--seed', '3', duration='30s', topics=[{'name': 'in'}, {'name': 'out'}],
                         clients=[source, worker],
                         expect={'outputs': [{'from': 'in', 'to': 'out'}]})
            found = result['outputs'][0]
            self.assertEqual((found['of_aborted'] == 0, result['as_expected']), (clean, clean))
            self.assertEqual(found['inputs'] + found['repeated'] + found['of_aborted'],
                             reader_in(result, 'app')['delivered'])

    def test_outputs_of_another_producer_are_counted_and_allowed(self):
        clients = [producer('in', records=5, keys={'uniform': [0, 9]}), copier(),
                   producer('out', records=7, keys={'uniform': [0, 999999]})]
        result = run(topics=[{'name': 'in'}, {'name': 'out'}], clients=clients,
                     expect={'outputs': [{'from': 'in', 'to': 'out'}]})
        self.assertEqual((result['outputs'][0]['unmatched'], result['as_expected']), (7, True))


class Losses(Case):
    def test_records_with_acks_0_that_are_not_stored_have_a_count(self):
        def sent(*faults):
            return run(duration='50s', faults=list(faults),
                       clients=[producer(rate='20/s', config={'acks': 0}), member()],
                       expect={'at most': {'not stored': 0}})

        self.assertTrue(sent()['as_expected'])
        cut = {'at': '5s', 'for': '15s', 'power loss': 'leader(t-0)'}
        result = sent(cut)
        counts = result['counts']
        self.assertFalse(result['as_expected'])
        self.assertGreater(counts['not stored'], 7 * 20)
        # The consumer has read all the others.
        self.assertEqual(counts['not stored'], counts['sent with acks=0'] - counts['consumed'])
        later = sent(cut, {'at': '25s', 'delete records': {'partition': 't-0', 'before': 5}})
        self.assertFalse(later['as_expected'])

    def test_a_deletion_of_the_topic_leaves_records_with_acks_0_in_doubt(self):
        faults = [{'at': '5s', 'for': '15s', 'power loss': 'leader(t-0)'},
                  {'at': '30s', 'delete topic': 't'}, {'at': '31s', 'create topic': {'name': 't'}}]
        result = run(duration='60s', clients=[producer(rate='20/s', config={'acks': 0})],
                     faults=faults, expect={'at most': {'not stored': 0}})
        self.assertEqual(result['verdict'], 'inconclusive')
        self.assertIn('cannot decide', str(result['reasons']))
        self.assertGreater(result['counts']['possibly not stored'], 7 * 20)

    def test_compaction_does_not_put_records_with_acks_0_in_doubt(self):
        config = {'cleanup.policy': 'compact', 'segment.ms': 2000,
                  'min.cleanable.dirty.ratio': 0.01}
        result = run(duration='60s', topics=[{'name': 't', 'config': config}],
                     cluster={'config': {'log.cleaner.backoff.ms': 500}},
                     clients=[producer(rate='20/s', keys={'uniform': [0, 3]}, config={'acks': 0}),
                              member(start='30s')],
                     expect={'at most': {'not stored': 0}})
        counts = result['counts']
        self.assertEqual((result['verdict'], result['as_expected']), ('pass', True))
        self.assertEqual(counts['possibly not stored'], 0)
        # The late consumer shows that compaction has removed records.
        self.assertLess(counts['consumed'], counts['sent with acks=0'] / 2)

    def test_a_run_goes_on_until_a_consumer_learns_of_a_truncation(self):
        """The producer writes as many records again as were lost, so the offsets agree."""
        for reader in {'consumer': {'assign': 't'}}, member():
            reader['consumer']['name'] = 'c'
            result = run(
                duration='100s', phases=[{'chaos': '25s'}], disk={'torn': False},
                topics=[{'name': 't', 'assignment': [[1]]},
                        {'name': '__consumer_offsets', 'assignment': [[2]]}],
                clients=[producer(name='early', records=8, start='5s'),
                         producer(name='late', records=8, start='22s'), reader],
                faults=[{'at': '8s', 'for': '2s', 'power loss': 'broker(1)'}])
            self.assertEqual(result['violations'], [])
            counts = [result['counts'][name] for name in ('lost', 'consumed', 'skipped')]
            self.assertEqual(counts, [8, 16, 0])

    def test_a_topic_is_lost_with_the_metadata(self):
        result = run(duration='60s', cluster={'roles': 'combined'}, clients=[
            WRITER, member(start='12s')], faults=[{'at': '8s', 'for': '2s', 'wipe': 'brokers'}])
        self.wait(result, 'without_reads', 40, 1000, 'metadata lost')

    def test_records_wait_for_a_partition_that_the_new_topic_lacks(self):
        self.wait(run(**Generator(1779).scenario()), 'without_writes', 119, 121,
                  'UNKNOWN_TOPIC_OR_PARTITION')

    def test_a_late_commit_applies_to_the_topic_that_has_the_name_now(self):
        result = run(**Generator(3916).scenario())
        self.assertEqual(reader_in(result, 'a')['skip_reasons'],
                         {'offset committed for a deleted topic': result['counts']['inputs lost']})


class ThrottleBesideCrashes(Case):
    def test_the_replicas_that_are_down_are_named_too(self):
        result = run(
            cluster={'brokers': 4}, duration='90s', clients=[producer(**{'value size': '5KB'})],
            topics=[{'name': 't', 'assignment': [[1, 2, 3]], 'config': {'min.insync.replicas': 2}}],
            faults=[{'at': '9s', 'throttle replication': {'topic': 't', 'limit': '200KB/s'}},
                    {'at': '10s', 'reassign': {'partition': 't-0', 'replicas': [4, 2, 3]}},
                    {'at': '15s', 'crash': ['broker(2)', 'broker(3)'], 'for': '20s'}])
        cause = self.wait(result, 'without_writes', 20, 22, 'throttle', 'min.insync.replicas')
        self.assertIn('another replica is away', cause['text'])


if __name__ == '__main__':
    unittest.main()
