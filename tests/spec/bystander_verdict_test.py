#!/usr/bin/env python3
"""A cause names the node and the setting that decide the wait, and no other that is merely there.
Finds the program in $LOGARIUM."""

import unittest

from verdict_test import COMMITTED, Case, call, member, producer, run

TOPIC = {'name': 't', 'assignment': [[2, 1, 3]], 'config': {'min.insync.replicas': 2}}
THREE = {'name': 't', 'partitions': 3}
OFFSETS = {'name': '__consumer_offsets', 'assignment': [[3, 1, 2]]}
WRITER = producer(rate='10/s', keys={'uniform': [0, 99]})
NEWER = {'group.protocol': 'consumer'}
RACKS = {'racks': ['a', 'b', 'c'], 'config': {
    'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector'}}


def scenario(*faults, **more):
    return {'duration': '100s', 'topics': [TOPIC], 'clients': [WRITER], 'faults': faults} | more


def cause(kind, *faults, **more):
    """The main one of the longest wait."""
    return run(**scenario(*faults, **more))['availability']['without_' + kind][0]['causes'][0]


def refusal(api, error, **more):
    return {'at': '15s', 'for': '25s', 'error code': {'api': api, 'error': error} | more}


def slow(target, factor):
    return {'at': '0s', 'slow node': {'target': target, 'factor': factor}}


def reader(topics='t', **config):
    return {'consumer': {'assign': topics,
                         'config': {key.replace('_', '.'): one for key, one in config.items()}}}


class Nodes(Case):
    def test_a_dead_broker_that_nobody_asks(self):
        for kind, fault, clients in (
                ('offset_commits', refusal('OffsetCommit', 'NOT_COORDINATOR'), [WRITER, member()]),
                ('reads', refusal('FindCoordinator', 'COORDINATOR_NOT_AVAILABLE'),
                 [WRITER, member(start='20s')]),
                ('writes', refusal('InitProducerId', 'COORDINATOR_LOAD_IN_PROGRESS'),
                 [producer(rate='10/s', start='20s')])):
            rest = {'cluster': {'brokers': 4}, 'topics': [TOPIC, OFFSETS], 'clients': clients}
            dead = {'at': '1s', 'power loss': 'broker(4)'}
            self.assertEqual(cause(kind, fault, dead, **rest)['text'],
                             cause(kind, fault, **rest)['text'])

    def test_a_slowed_process_that_keeps_up(self):
        crash = {'at': '10s', 'for': '30s', 'crash': 'broker(1)'}
        for fault, target in ((crash, 'broker(2)'),
                              (refusal('Produce', 'NOT_ENOUGH_REPLICAS'), 'clients')):
            for factor in 2, 500:
                self.assertEqual(cause('writes', fault, slow(target, factor))['text'],
                                 cause('writes', fault)['text'])
        result = run(**scenario(slow('brokers', 2), clients=[WRITER, member(count=3)]))
        self.assertEqual(result['counts']['seconds without reads'], 0)
        self.assertEqual(cause('writes', slow('broker(2)', 10_000))['text'], 'broker-2 is slow')

    def test_no_controller_could_replace_the_only_replica(self):
        found = cause('writes', {'at': '8s', 'for': '21s', 'crash': 'controllers'},
                      {'at': '10s', 'for': '19s', 'pause': 'broker(1)'},
                      topics=[{'name': 't', 'assignment': [[1]]}])
        self.assertIn('broker-1 is paused', found['text'])

    def test_a_quota_at_another_broker(self):
        quota = {'client.id': '<default>', 'consumer_byte_rate': '5KB/s'}
        result = run(**scenario(
            {'at': '1s', 'set quota': quota},
            {'at': '15s', 'for': '25s', 'latency': {'api': 'Fetch', 'topic': 'u', 'by': '9s'}},
            topics=[TOPIC, {'name': 'u', 'assignment': [[1]]}],
            clients=[producer(rate='10/s', **{'value size': '1KB'}), producer('u', rate='2/s'),
                     reader(['t', 'u'])]))
        causes = {one['topic']: one['causes'][0]['why']
                  for one in result['availability']['without_reads']}
        self.assertEqual(causes, {'t': 'throttled by a quota', 'u': 'slow network'})

    def test_slow_metadata_is_no_backoff(self):
        found = cause('writes', {'at': '11s', 'for': '50s', 'crash': 'broker(2)'},
                      {'at': '10s', 'for': '30s', 'latency': {'api': 'Metadata', 'by': '20s'}})
        self.assertEqual(found['why'], 'slow network')

    def test_a_refused_end_of_a_transaction(self):
        found = cause('commits', refusal('EndTxn', 'NOT_COORDINATOR'),
                      clients=[{'transfers': {'topic': 't', 'rate': '2/s'}}])
        self.assertEqual(found.get('error'), 'NOT_COORDINATOR')

    def test_follower_fetching_names_the_follower(self):
        waiting = reader(client_rack='c', fetch_min_bytes=100_000, fetch_max_wait_ms=5000)
        self.assertEqual(cause('reads', cluster=RACKS, clients=[WRITER, waiting])['node'],
                         'broker-3')
        found = cause('reads', {'at': '12s', 'for': '30s', 'crash': 'broker(2)'},
                      {'at': '10s', 'for': '12s',
                       'cut': {'from': 'broker(3)', 'to': 'client(consumer-1)'}},
                      cluster=RACKS, clients=[WRITER, reader(client_rack='c')])
        self.assertEqual(found['node'], 'broker-3')


class Settings(Case):
    def names(self, setting, value, *faults, **more):
        """The report names it, and a second run confirms it."""
        text = call(['run'], scenario(*faults, **more), '--explain').stdout
        self.assertIn(f'({setting}={value})', text)
        self.assertRegex(text, f'with {setting}=.* instead of')
        self.assertNotIn('NO EFFECT', text)

    def test_the_config_of_the_broker_that_decides(self):
        def own(broker, config, **more):
            return {'per broker': [{'broker': broker, 'config': config}]} | more
        crash = {'at': '10s', 'for': '50s', 'crash': 'broker(2)'}
        cut = {'at': '10s', 'for': '50s', 'cut': {'from': 'broker(2)', 'to': 'broker(3)'}}
        lag, session = 'replica.lag.time.max.ms', 'zookeeper.session.timeout.ms'
        self.names(lag, 10_000, cut, cluster=own(2, {lag: 10_000}))
        self.names(session, 8000, crash, cluster=own(2, {session: 8000}, metadata='zookeeper'))
        self.names('broker.session.timeout.ms', 9000, crash,
                   cluster=own(1, {'broker.session.timeout.ms': 12_000}))
        self.names('replica.fetch.min.bytes', 100_000, duration='30s', cluster=own(
            3, {'replica.fetch.min.bytes': 100_000, 'replica.fetch.wait.max.ms': 3000}))

    def test_a_restarted_broker_waits_for_its_old_session(self):
        self.names('broker.session.timeout.ms', 9000, {'at': '10s', 'restart': 'broker(1)'},
                   topics=[{'name': 't', 'assignment': [[1]]}])

    def test_the_session_of_the_member_that_died(self):
        clients = [WRITER, member(name='new', config=NEWER),
                   member(name='old', config={'session.timeout.ms': 20_000})]
        for dead, setting, value in (('old', 'session.timeout.ms', 20_000),
                                     ('new', 'group.consumer.session.timeout.ms', 45_000)):
            self.names(setting, value, {'at': '20s', 'crash': f'client({dead}-1)'},
                       topics=[THREE], clients=clients)

    def test_the_heartbeat_of_the_member_that_is_awaited(self):
        members = [member(name=name, config={'heartbeat.interval.ms': interval})
                   for name, interval in (('a', 10_000), ('b', 1000), ('c', 3000))]
        self.names('heartbeat.interval.ms', 10_000, {'at': '17s', 'leave': 'client(c-1)'},
                   topics=[THREE], clients=[WRITER, *members])

    def test_kip_848_notices_partitions_at_a_heartbeat(self):
        quick = producer(rate='10/s', keys={'uniform': [0, 99]},
                         config={'metadata.max.age.ms': 500})
        self.names('group.consumer.heartbeat.interval.ms', 5000,
                   {'at': '11s', 'add partitions': {'topic': 't', 'partitions': 3}},
                   clients=[quick, member(count=2, config=NEWER)])

    def test_a_fix_that_leaves_a_strict_fault_idle_is_not_harmful(self):
        raised = {'topic': 't', 'config': {'min.insync.replicas': 3}}
        case = scenario({'at': '1s', 'change config': raised},
                        {'at': '5s', 'for': '20s', 'stop': 'broker(3)'}, strict=True)
        self.assertIn('with min.insync.replicas=2: writes', call(['run'], case, '--explain').stdout)

    def test_settings_that_are_only_present(self):
        bank = {'transfers': {'name': 'bank', 'topic': 't', 'rate': '2/s', 'pause': '2s',
                              'producer config': {'transaction.timeout.ms': 30_000}}}
        found = cause('reads', {'at': '11s', 'crash': 'client(bank-1)'},
                      cluster={'config': {'transaction.partition.verification.enable': False}},
                      clients=[bank, WRITER, {'consumer': {'assign': 't', 'config': COMMITTED}}])
        self.assertEqual(found['setting'], 'transaction.timeout.ms')
        found = cause('offset_commits', {'at': '10s', 'for': '40s', 'crash': 'broker(3)'},
                      cluster={'config': {'offsets.topic.replication.factor': 1}},
                      topics=[{'name': 't', 'assignment': [[1]]}, OFFSETS],
                      clients=[WRITER, member()])
        self.assertEqual(found['setting'], 'broker.session.timeout.ms')


class Text(Case):
    def test_waits_with_different_errors_or_values_have_their_own_lines(self):
        errors = 'NOT_ENOUGH_REPLICAS', 'KAFKA_STORAGE_ERROR'
        faults = [refusal('Produce', error, partition=f't-{i}') | {'at': f'{5 + 35 * i}s'}
                  for i, error in enumerate(errors)]
        topic = {'name': 't', 'partitions': 2, 'assignment': [[1], [1]]}
        text = call(['run'], scenario(*faults, topics=[topic])).stdout
        for error in errors:
            self.assertIn('requests fail with ' + error, text)
        readers = [reader(fetch_min_bytes=100_000, fetch_max_wait_ms=ms) for ms in (2000, 9000)]
        text = call(['run'], scenario(clients=[WRITER, *readers])).stdout
        for ms in 2000, 9000:
            self.assertIn(f'(fetch.max.wait.ms={ms})', text)

    def test_the_timeline_keeps_the_order_of_quick_elections(self):
        moves = [{'at': at, 'move leader': {'partition': 't-0', 'to': f'broker({to})'}}
                 for at, to in (('10s', 1), ('10.3s', 3), ('10.6s', 1))]
        lines = [one['what'] for one in run(**scenario(*moves))['timeline']]
        self.assertEqual([one for one in lines if ' leads ' in one],
                         [f'broker-{to} leads t-0' for to in (1, 3, 1)])


class FormerMembers(Case):
    def test_a_rebalance_waits_for_the_pending_id_of_a_refused_member(self):
        for session in 30, 45:
            members = member(name='w', count=3, config={'session.timeout.ms': session * 1000})
            result = run(cluster={'config': {'group.max.size': 2}}, duration='90s',
                         topics=[{'name': 't', 'partitions': 3}],
                         clients=[producer(rate='20/s', keys={'uniform': [0, 99]}), members],
                         faults=[{'at': '20s', 'leave': 'client(w-1)'}])
            self.wait(result, 'without_reads', session - 22, session - 19, 'group rebalancing',
                      'session.timeout.ms')

    def test_a_poll_that_never_ends_is_late_from_its_limit_on(self):
        slow = member(name='w', processing={'per poll': '60s'},
                      config={'max.poll.interval.ms': 10_000})
        for crash, late in ('30s', True), ('9s', False):
            result = run(duration='60s', clients=[producer(), slow, member(name='v', start='20s')],
                         faults=[{'at': crash, 'crash': 'client(w-1)'}])
            self.assertEqual('max.poll.interval.ms=10000 in 1 poll' in str(result['remarks']), late)

    def test_late_polls_keep_auto_commits_from_succeeding(self):
        for per_poll, stalls in ('20s', True), ('6s', False):
            slow = member(name='slow', start='10s', static=True, processing={'per poll': per_poll},
                          config={'max.poll.interval.ms': 8000})
            writer = producer(rate='20/s', config={'logarium.partitioner': 'round-robin'})
            result = run(topics=[{'name': 't', 'partitions': 2}], duration='60s',
                         clients=[writer, member(), slow])
            self.assertEqual(result['counts']['seconds without offset commits'] > 100, stalls)

    def test_a_member_without_partitions_does_not_wait_to_commit(self):
        config = {'group.protocol': 'consumer', 'max.poll.interval.ms': 8000}
        work = {'processing': {'per poll': '1s'}, 'config': config}
        pauses = [{'at': at, 'for': '12s', 'pause': 'client(w-1)'} for at in ('20.5s', '103.5s')]
        result = run(duration='170s', faults=[*pauses, {'at': '100s', 'leave': 'client(x-1)'}],
                     clients=[producer(), member(name='w', **work),
                              member(name='x', start='10s', config=config)])
        self.assertIn('in 2 polls', str(result['remarks']))
        self.assertLess(result['counts']['seconds without offset commits'], 30)


if __name__ == '__main__':
    unittest.main()
