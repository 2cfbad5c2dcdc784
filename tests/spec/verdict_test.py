#!/usr/bin/env python3
"""Incidents whose right answer is known: the figures, the cause and the setting that a run reports.
Each expected figure follows from the scenario's own numbers. Finds the program in $LOGARIUM."""

import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

PROGRAM = os.environ.get('LOGARIUM', 'build/release/bin/logarium')
SCENARIOS = pathlib.Path(__file__).resolve().parents[2] / 'scenarios'
COMMITTED = {'isolation.level': 'read_committed'}


def call(verb, scenario, *options):
    with tempfile.TemporaryDirectory() as folder:
        path = pathlib.Path(folder, 'case.json')
        path.write_text(json.dumps({'name': 'case', 'topics': [{'name': 't'}], **scenario}))
        return subprocess.run([PROGRAM, *verb, path, *options], capture_output=True, text=True,
                              timeout=300, check=False)


def run(*options, **scenario):
    done = call(['run'], scenario, '--json', *options)
    assert done.stdout, done.stderr
    result = json.loads(done.stdout)
    for one in result['records']['producers']:
        assert one['sent'] == sum(one[k] for k in ('acknowledged', 'failed', 'unknown', 'pending'))
    return result


def producer(topic='t', **more):
    return {'producer': {'topic': topic, **more}}


def member(**more):
    return {'consumer': {'group': 'g', 'topics': 't', **more}}


def copier(**more):
    return {'copier': {'group': 'app', 'from': 'in', 'to': 'out', **more}}


def reader_in(result, name='g'):
    return next(one for one in result['records']['consumers'] if one['reader'] == name)


class Case(unittest.TestCase):
    def wait(self, result, kind, least, most, why, setting=''):
        """The longest wait of that kind."""
        wait = result['availability'][kind][0]
        self.assertTrue(least <= wait['total_s'] <= most, wait)
        self.assertIn(why, wait['causes'][0]['why'], wait)
        self.assertEqual(wait['causes'][0].get('setting', ''), setting, wait)
        return wait['causes'][0]


class Coordinators(Case):
    def test_too_few_brokers_for_the_offsets_topic_leave_the_group_without_a_coordinator(self):
        result = run(cluster={'brokers': 1, 'config': {'offsets.topic.replication.factor': 3}},
                     topics=[{'name': 't', 'replication.factor': 1}], duration='30s',
                     clients=[producer(), member()])
        self.assertFalse(result['as_expected'])
        self.assertEqual(result['counts']['lag'], result['counts']['acked'])
        self.wait(result, 'without_reads', 10, 1000, 'no coordinator',
                  'offsets.topic.replication.factor')

    def test_a_refused_search_for_the_coordinator_is_named_by_its_error(self):
        error = {'api': 'FindCoordinator', 'error': 'COORDINATOR_NOT_AVAILABLE'}
        result = run(clients=[producer(), member(start='1s')],
                     faults=[{'at': '0s', 'for': '20s', 'error code': error}])
        cause = result['availability']['without_reads'][0]['causes'][0]
        self.assertEqual(cause.get('error'), 'COORDINATOR_NOT_AVAILABLE', cause)
        self.assertAlmostEqual(cause['lasted_s'], 19, delta=1.5)


class Losses(Case):
    def test_records_whose_only_copy_is_wiped_are_lost_before_any_election(self):
        faults = [{'at': '5s', 'crash': ['broker(2)', 'broker(3)'], 'for': '25s'},
                  {'at': '25s', 'wipe': 'broker(1)', 'for': '12s'}]
        topic = {'name': 't', 'assignment': [[1, 2, 3]], 'config': {'min.insync.replicas': 1}}
        result = run(duration='70s', topics=[topic], clients=[producer()], faults=faults)
        # 100 records a second, of which the followers have those of the first 5 s.
        self.assertAlmostEqual(result['counts']['lost'], 2000, delta=5)
        self.assertEqual(result['violations'], [])

    def test_a_loss_names_the_setting_that_would_have_helped(self):
        faults = [{'at': '5s', 'power loss': 'brokers', 'for': '5s'}]
        for factor, tolerated in (1, 'no such loss'), (3, 'the loss of 2 at best'):
            done = call(['run'], {'topics': [{'name': 't', 'replication.factor': factor}],
                                  'clients': [producer()], 'faults': faults})
            self.assertIn(f'replication factor {factor} tolerates {tolerated}', done.stdout)

    def test_a_loss_is_still_explained_when_its_offsets_are_deleted_later(self):
        alone = {'from': 'leader(t-0)', 'to': 'follower(t-0)'}
        result = run(topics=[{'name': 't'}], phases=[{'chaos': '30s'}], duration='90s',
                     clients=[producer(config={'acks': '1', 'enable.idempotence': False})],
                     faults=[{'at': '2s', 'for': '2s', 'cut': alone},
                             {'at': '3s', 'for': '12s', 'crash': 'leader(t-0)'},
                             {'at': '28s', 'delete records': 't-0'}])
        self.assertGreater(result['counts']['lost'], 0)
        self.assertEqual(result['violations'], [])
        self.assertIn('acks=1', str(result['explained_losses']))

    def test_an_outage_lists_its_causes_in_order(self):
        faults = [{'at': '5s', 'crash': ['broker(1)', 'broker(2)'], 'for': '25s'}]
        topic = {'name': 't', 'assignment': [[1, 2, 3]], 'config': {'min.insync.replicas': 2}}
        result = run(topics=[topic], clients=[producer()], faults=faults)
        phases = result['availability']['without_writes'][0]['stretches'][0]['phases']
        names = [phase['why'] for phase in phases]
        self.assertLess(names.index('leader down'), names.index('under min ISR'), phases)


class Skips(Case):
    def grown(self, start='latest', partitions=2, **expect):
        return run(
            clients=[producer(start='5s', keys={'uniform': [0, 999]},
                              config={'metadata.max.age.ms': '2s'}),
                     member(**{'from': start}, config={'metadata.max.age.ms': '30s'})],
            faults=[{'at': '10s', 'add partitions': {'topic': 't', 'partitions': partitions}}],
            expect={'at most': expect})

    def test_a_group_begins_at_the_end_of_a_new_partition(self):
        # From 11 s to 30 s at 100 records a second, of which the new partitions get their share.
        for partitions in (2, 4):
            result = self.grown(partitions=partitions, **{'skipped of group g': 0})
            counts = result['counts']
            self.assertFalse(result['as_expected'])
            self.assertAlmostEqual(counts['skipped'], 1900 * (1 - 1 / partitions), delta=120)
            self.assertEqual(counts['skipped'], counts['acked'] - counts['consumed'])
            self.assertIn('auto.offset.reset=latest', str(reader_in(result)))

    def test_from_the_earliest_it_skips_nothing(self):
        self.assertTrue(self.grown('earliest', skipped=0)['as_expected'])

    def test_records_before_a_group_came_are_not_skipped(self):
        result = run(clients=[producer(), member(start='10s', **{'from': 'latest'})])
        self.assertEqual(result['counts']['skipped'], 0)
        self.assertAlmostEqual(reader_in(result)['before_start'], 1300, delta=50)

    def test_offsets_expire_while_a_group_is_down(self):
        result = run(
            duration='130s', cluster={'config': {'offsets.retention.minutes': 1,
                                                 'offsets.retention.check.interval.ms': 1000}},
            clients=[producer(rate='20/s', start='8s'), member(**{'from': 'latest'})],
            faults=[{'at': '20s', 'leave': 'members(g)', 'for': '80s'}])
        self.assertAlmostEqual(reader_in(result)['skip_reasons']['offsets expired'], 1660, delta=20)
        self.assertAlmostEqual(result['counts']['greatest lag'], 1660, delta=20)

    def test_a_group_reads_again_after_its_offsets_have_expired(self):
        for away, expired in ('80s', True), ('30s', False):
            result = run(
                duration='130s', cluster={'config': {'offsets.retention.minutes': 1,
                                                     'offsets.retention.check.interval.ms': 1000}},
                clients=[producer(rate='20/s'), member(**{'from': 'earliest'})],
                faults=[{'at': '20s', 'leave': 'members(g)', 'for': away}],
                topics=[{'name': 't', 'partitions': 2}])
            self.assertEqual(result['counts']['delivered twice'] > 300, expired)
            self.assertEqual(str(result['remarks']).count(
                'delivered twice to group g: its committed offsets had expired'), int(expired))

    def test_deleted_records_overtake_a_group(self):
        result = run(clients=[producer(), member()],
                     faults=[{'at': '10s', 'crash': 'members(g)', 'for': '15s'},
                             {'at': '22s', 'delete records': {'partition': 't-0', 'before': 2000}}])
        counts = result['counts']
        self.assertAlmostEqual(counts['skipped'], 1000, delta=20)
        self.assertEqual(counts['skipped'],
                         counts['acked'] - counts['consumed'] + counts['delivered twice'])
        self.assertIn('offset out of range', str(reader_in(result)))


class Waits(Case):
    def test_a_group_without_a_coordinator_waits_from_its_start(self):
        for duration, start in ((150, 10), (80, 10), (80, 30)):
            result = run(
                duration=f'{duration}s',
                cluster={'config': {'offsets.topic.replication.factor': 1}},
                topics=[{'name': 't', 'assignment': [[1, 3]]}],
                clients=[producer(), member(group='ops', start=f'{start}s')],
                faults=[{'at': '5s', 'crash': 'coordinator(ops)'}],
                expect={'at most': {'seconds without reads': 5}})
            self.assertFalse(result['as_expected'])
            down = duration - 20 - start
            self.wait(result, 'without_reads', down, down + 4, 'no coordinator',
                      'offsets.topic.replication.factor')

    def test_records_that_fail_do_not_end_an_outage(self):
        impatient = {'delivery.timeout.ms': 1000, 'request.timeout.ms': 500}
        for target, seconds in (('servers', 8), ('brokers', 12), ('leader(t-0)', 20)):
            result = run(clients=[producer(config=impatient)],
                         faults=[{'at': '5s', 'crash': target, 'for': f'{seconds}s'}])
            self.assertGreater(result['counts']['failed'], 500)
            outage = result['availability']['without_writes'][0]
            self.assertEqual(outage['times'], 1)
            self.assertGreater(outage['total_s'], min(seconds, 7))

    def test_pending_offsets_hold_a_group_until_the_transaction_times_out(self):
        for timeout in (120, 60, 40):
            result = run(
                duration=f'{timeout + 50}s', topics=[{'name': 'in'}, {'name': 'out'}],
                clients=[producer('in', rate='20/s'),
                         copier(name='first', **{
                             'consumer config': {'session.timeout.ms': '10s'},
                             'producer config': {'transaction.timeout.ms': f'{timeout}s'}}),
                         copier(name='second', start='25s')],
                faults=[{'at': '10s', 'label': 'drop',
                         'filter': {'from': 'client(first-1)', 'api': 'EndTxn',
                                    'messages': 'request', 'silent': True, 'count': 1}},
                        {'when': {'fault': 'drop', 'fired': 1}, 'crash': 'client(first-1)'}])
            self.wait(result, 'without_reads', timeout - 1, timeout + 11, 'pending offsets',
                      'transaction.timeout.ms')

    def test_a_transaction_that_always_times_out_loses_nothing(self):
        for records, timeout in ((2000, 10), (600, 5), (500, 12)):
            result = run(
                duration='120s', topics=[{'name': 'in'}, {'name': 'out'}],
                clients=[producer('in', rate='1000/s', records=records),
                         copier(start='5s', processing={'per record': '50ms'}, **{
                             'producer config': {'transaction.timeout.ms': f'{timeout}s'}}),
                         {'consumer': {'assign': 'out', 'config': COMMITTED}}])
            self.assertEqual(result['verdict'], 'inconclusive')
            self.assertEqual(result['counts']['inputs lost'], 0)
            self.assertEqual(result['counts']['inputs pending'], records)
            self.wait(result, 'without_commits', 80, 900, 'timed out', 'transaction.timeout.ms')

    def test_a_slow_disk_is_named(self):
        for target, by in (('leader(t-0)', '1200ms'), ('leader(t-0)', '3s'),
                           ('follower(t-0)[0]', '2s'), ('follower(t-0)[0]', '10s')):
            result = run(clients=[producer()], faults=[
                {'at': '5s', 'disk slow': {'target': target, 'by': by}, 'for': '30s'}])
            setting = 'replica.lag.time.max.ms' if by == '10s' else ''
            cause = self.wait(result, 'without_writes', 8, 34, 'slow disk', setting)
            self.assertIn(cause['node'], result['timeline'][0]['what'])
            self.assertFalse(result['availability']['without_acks'][0]['stuck'])

    def test_requests_queue_behind_another_partitions(self):
        # Broker 3 is no replica of the second partition, whose leader is healthy.
        for fault in ('pause', 'crash', 'power loss'):
            result = run(
                topics=[{'name': 't', 'partitions': 2, 'assignment': [[1, 3], [1, 2]]}],
                clients=[producer(keys={'uniform': [0, 99]})],
                faults=[{'at': '5s', fault: 'broker(3)', 'for': '20s'}])
            causes = {one['partition']: one['causes'][0]
                      for one in result['availability']['without_writes']}
            self.assertEqual(causes[1]['partition'], 't-0')
            for cause in causes.values():
                self.assertEqual((cause['node'], cause['setting']),
                                 ('broker-3', 'broker.session.timeout.ms'))

    def test_one_stuck_producer_is_no_outage(self):
        for fault, why in (({'cut': {'from': 'client(odd-1)', 'to': 'servers'}}, 'not reached'),
                           ({'error code': {'from': 'client(odd-1)', 'api': 'Produce',
                                            'error': 'NOT_ENOUGH_REPLICAS'}}, 'NOT_ENOUGH')):
            result = run(clients=[producer(), producer(name='odd')],
                         faults=[{'at': '5s', 'for': '10s', **fault}])
            self.assertEqual(result['counts']['seconds without writes'], 0)
            self.wait(result, 'without_acks', 9, 20, why)
            self.assertTrue(result['availability']['without_acks'][0]['stuck'])

    def test_members_that_poll_too_late_make_no_progress(self):
        # A poll of 500 records takes 15 s.
        def slow(members, limit):
            return run(duration='90s', clients=[
                producer(rate='300/s', records=600),
                member(start='5s', count=members, commit='after processing',
                       processing={'per record': '30ms'}, config={'max.poll.interval.ms': limit})])
        for members in (1, 2):
            result = slow(members, 10_000)
            self.assertEqual(result['verdict'], 'inconclusive')
            self.wait(result, 'without_reads', 60, 900, 'late polls', 'max.poll.interval.ms')
        patient = slow(1, 20_000)
        self.assertEqual(patient['verdict'], 'pass')
        self.assertNotIn('max.poll', str(patient['remarks']))

    def test_a_timeout_that_did_not_decide_is_not_named(self):
        def crash(seconds):
            return run(clients=[producer(keys={'uniform': [0, 99]}),
                                member(count=2, static=True, config={'session.timeout.ms': '20s'})],
                       duration='70s', topics=[{'name': 't', 'partitions': 2}],
                       faults=[{'at': '10s', 'crash': 'members(g)[0]', 'for': f'{seconds}s'}])
        self.wait(crash(3), 'without_reads', 2, 5, 'member died')
        self.wait(crash(35), 'without_reads', 16, 24, 'member died', 'session.timeout.ms')


class Readers(Case):
    def test_work_on_other_partitions_does_not_split_a_stall(self):
        story = json.loads((SCENARIOS / 'use-cases/fraud-detection.json').read_text())
        # The survivor keeps its own partition, and works on it.
        story['topics'][0]['partitions'] = 2
        next(one for one in story['clients'] if 'copier' in one)['copier'].update(
            assignor='cooperative-sticky')
        result = run('--set', 'transaction.timeout.ms=60s', **story)
        self.wait(result, 'without_reads', 60, 71, 'pending offsets', 'transaction.timeout.ms')
        stall = result['availability']['without_reads'][0]
        self.assertEqual(stall['times'], 1)
        # The latency is measured from the records themselves.
        self.assertAlmostEqual(stall['total_s'],
                               result['counts']['longest end-to-end latency'] / 1000, delta=0.1)

    def test_a_busy_member_still_waits_for_a_partition_that_it_cannot_fetch(self):
        error = {'api': 'Fetch', 'from': 'members(g)', 'partition': 'u-0',
                 'error': 'KAFKA_STORAGE_ERROR'}
        for fault, why in (({'error code': error}, 'KAFKA_STORAGE_ERROR'),
                           ({'cut': {'from': 'members(g)', 'to': 'broker(2)'}}, 'not reached')):
            result = run(
                cluster={'config': {'offsets.topic.num.partitions': 1}},
                topics=[{'name': 't', 'assignment': [[1]]}, {'name': 'u', 'assignment': [[2]]}],
                clients=[producer(rate='5/s'), producer('u', rate='10/s'),
                         member(topics=['t', 'u'], processing={'per record': '50ms'})],
                faults=[{'at': '16s', 'for': '10s', **fault}])
            self.wait(result, 'without_reads', 9.8, 14, why)
            self.assertEqual([(one['topic'], one['times'])
                              for one in result['availability']['without_reads']], [('u', 1)])

    def test_a_member_with_fetched_records_does_not_wait_for_their_dead_leader(self):
        # One fetch brings all 100 records, which take 20 s.
        result = run(clients=[producer(rate='1000/s', records=100),
                              member(start='1s', processing={'per record': '200ms'},
                                     config={'max.poll.records': 10})],
                     faults=[{'at': '6s', 'for': '12s', 'crash': 'leader(t-0)'}])
        self.assertEqual(result['availability']['without_reads'], [])

    def test_members_that_are_back_wait_for_their_rebalance(self):
        # All are down for 15 s. A second member extends the delay of 3 s once.
        for members, delay in ((1, 3), (2, 6), (3, 6)):
            story = {'topics': [{'name': 't', 'partitions': 3}], 'duration': '50s',
                     'clients': [producer(keys={'uniform': [0, 99]}),
                                 member(count=members, config={'session.timeout.ms': '10s'})],
                     'faults': [{'at': '10s', 'for': '15s', 'crash': 'members(g)'}]}
            for wait in run(**story)['availability']['without_reads']:
                gone, rebalance = wait['causes'][:2]
                self.assertEqual((gone['why'], rebalance['why'], rebalance.get('setting')),
                                 ('member died', 'group rebalancing',
                                  'group.initial.rebalance.delay.ms'))
                self.assertAlmostEqual(gone['lasted_s'], 15, delta=0.4)
                self.assertAlmostEqual(rebalance['lasted_s'], delay, delta=0.4)

    def test_a_member_whose_session_has_expired_does_not_hold_up_a_rebalance(self):
        # Both sessions have expired at 20 s. The third member processes one poll until after 30 s.
        session = {'session.timeout.ms': '10s'}
        result = run(topics=[{'name': 't', 'partitions': 2}, {'name': 'u'}], duration='60s',
                     clients=[producer(keys={'uniform': [0, 99]}),
                              producer('u', start='9s', records=1),
                              member(name='dies', count=2, config=session),
                              member(name='heir', topics=['t', 'u'], start='12s', config=session),
                              member(name='slow', topics='u', processing={'per record': '25s'})],
                     faults=[{'at': '10s', 'crash': 'client(dies*)'}])
        self.assertEqual(len(result['availability']['without_reads']), 2)
        for wait in result['availability']['without_reads']:
            died = sum(one['lasted_s'] for one in wait['causes'] if one['why'] == 'member died')
            self.assertTrue(7 <= died <= 10.5, wait)
            self.assertEqual(wait['causes'][0].get('node'), 'slow-1', wait)

    def test_a_consumer_without_a_group_is_no_member(self):
        for fault, why in (('pause', 'client paused'), ('crash', 'client down')):
            result = run(clients=[producer(), {'consumer': {'name': 'own', 'assign': 't'}}],
                         faults=[{'at': '5s', 'for': '10s', fault: 'client(own-1)'}])
            self.assertNotIn('member', self.wait(result, 'without_reads', 9.9, 11, why)['text'])


class Linger(Case):
    def test_a_producer_that_fills_its_batches_is_no_outage(self):
        for linger, others in ((1000, []), (4000, []), (4000, [producer()])):
            config = {'linger.ms': linger, 'batch.size': 1_000_000}
            waits = run(clients=[producer(config=config), *others])['availability']
            self.assertEqual(waits['without_writes'], [])
            self.assertEqual([(one['setting'], one['stuck']) for one in waits['without_acks']],
                             [('linger.ms', False)])

    def test_an_outage_counts_also_for_such_a_producer(self):
        config = {'linger.ms': 2000, 'batch.size': 1_000_000}
        result = run(topics=[{'name': 't', 'assignment': [[1]]}], clients=[producer(config=config)],
                     faults=[{'at': '5s', 'for': '10s', 'pause': 'broker(1)'}])
        outage, = result['availability']['without_writes']
        self.assertAlmostEqual(outage['total_s'], 10, delta=1.5)

    def test_one_more_wait_is_counted_in_the_singular(self):
        done = call(['run'], {'topics': [{'name': name} for name in 'abcde'],
                              'clients': [producer(name, rate='10/s') for name in 'abcde'],
                              'faults': [{'at': '2s', 'for': '3s', 'pause': 'brokers'}]})
        self.assertIn(' 1 shorter wait;', done.stdout)


class Deletions(Case):
    def missed(self, reader, updated=False, retention='2s'):
        """Ten keys are written and read, and deleted while the readers are paused."""
        def write(start, **more):
            return producer(start=start, rate='100/s', records=80, keys={'uniform': [0, 9]}, **more)
        config = {'cleanup.policy': 'compact', 'segment.bytes': 1000,
                  'min.cleanable.dirty.ratio': 0.01, 'delete.retention.ms': retention}
        return run(
            cluster={'config': {'log.cleaner.backoff.ms': 1000}}, duration='42s',
            topics=[{'name': 't', 'partitions': 2, 'replication.factor': 1, 'config': config}],
            clients=[write('0s'), *([write('10s')] if updated else []),
                     write('12s', tombstones='100%'),
                     producer(start='13s', rate='20/s', keys={'uniform': [0, 999_999]}), reader],
            faults=[{'at': '8s', 'for': '13s', 'pause': 'client(consumer*)'}],
        )['counts']['missed deletions']

    def test_each_kind_of_reader_misses_every_deleted_key_once(self):
        for reader in ({'consumer': {'assign': 't'}}, member(), member(count=2)):
            self.assertEqual(self.missed(reader), 10, reader)

    def test_a_reader_that_holds_an_older_value_misses_the_deletion_too(self):
        self.assertEqual(self.missed({'consumer': {'assign': 't'}}, updated=True), 10)

    def test_tombstones_that_stay_are_not_missed(self):
        self.assertEqual(self.missed(member(count=2), retention='1h'), 0)


class Limits(Case):
    # The member needs 10 s for each poll, and never commits.
    LIVELOCK = {
        'clients': [producer(rate='1000/s', records=200),
                    member(commit='after processing', processing={'per record': '100ms'},
                           config={'max.poll.interval.ms': '3s', 'max.poll.records': 100})],
        'phases': [{'chaos': '20s'}, {'heal': 'all'}, {'quiesce': '10s'}]}

    def test_an_exceeded_limit_outranks_a_run_that_did_not_converge(self):
        for limits, code in (({'delivered twice': 5}, 1), ({'delivered twice': 10_000}, 2),
                             ({'lag': 0, 'undelivered': 0}, 2)):
            done = call(['run'], {**self.LIVELOCK, 'expect': {'at most': limits}}, '--json')
            result = json.loads(done.stdout)
            self.assertEqual((done.returncode, result['verdict']), (code, 'inconclusive'), limits)
            self.assertEqual(result['expectation_failed'], code == 1)
            self.assertEqual(result['reasons'][0].startswith('expected at most'), code == 1)

    def test_every_command_counts_it_as_a_failure(self):
        story = {**self.LIVELOCK, 'expect': {'at most': {'delivered twice': 5}}}
        self.assertIn('case: not as expected\n  expected at most', call(['run'], story).stdout)
        for verb, *options in (['run'], ['sweep', '--seeds', '1..1']):
            with tempfile.NamedTemporaryFile('r') as junit:
                self.assertEqual(call([verb], story, *options, '--junit', junit.name).returncode, 1)
                self.assertIn('failures="1" errors="0"', pathlib.Path(junit.name).read_text())
        done = call(['compare'], story, '--seeds', '1..1', '--vary', 'linger.ms=1,2')
        self.assertEqual(done.returncode, 1, done.stderr)

    def test_a_missing_output_outranks_too_little_unless_it_may_still_come(self):
        def code(*clients, **story):
            return call(['run'], {
                'topics': [{'name': 'in'}, {'name': 'out'}],
                'clients': [producer('in', records=10, keys={'uniform': [0, 999]}), *clients],
                'expect': {'at least': {'leader changes': 1},
                           'outputs': [{'from': 'in', 'to': 'out'}]}, **story}).returncode
        self.assertEqual(code(), 1)
        self.assertEqual(code(copier()), 2)
        self.assertEqual(code(copier(processing={'per record': '3s'}),
                              phases=[{'chaos': '5s'}, {'heal': 'all'}, {'quiesce': '5s'}]), 2)

    def undecided(self, clients, names):
        result = run(topics=[{'name': name} for name in ('t', 'in', 'out')], clients=clients,
                     phases=[{'chaos': '5s'}, {'heal': 'all'}, {'quiesce': '20s'}],
                     expect={'at most': {name: '1h' if 'time' in name else 9999 for name in names}})
        self.assertEqual(result['verdict'], 'inconclusive' if result['reasons'] else 'pass')
        return [reason for reason in result['reasons'] if 'that it applies to' in reason]

    def test_a_limit_needs_the_client_that_it_is_about(self):
        alone = {'consumer': {'assign': 't'}}
        auditor = {'consumer': {'assign': 'out', 'config': COMMITTED}}
        pipeline = [producer('in'), copier(), auditor]
        for kind, names, without, having in (
            ('consumer', ['skipped', 'undelivered', 'duplicates', 'missed deletions',
                          'failed and read'], [producer()], [producer(), alone]),
            ('consumer', ['skipped in in'], [producer(), alone], pipeline),
            ('consumer group', ['lag', 'greatest lag', 'rebalances', 'lag drain time',
                                'partitions moved', 'seconds without offset commits'],
             [producer(), alone], [producer(), member()]),
            ('producer', ['failed in in', 'lost in in', 'seconds without writes in in'],
             [producer()], pipeline),
            ('transactional client', ['aborted transactions', 'seconds without commits'],
             [producer('in'), copier(guarantee='at least once')], pipeline),
            ('"transfers" client', ['aborted transfers'], pipeline,
             [{'transfers': {'topic': 't'}}]),
            ('copier', ['inputs lost of group g'], [*pipeline, member()],
             [producer('in'), copier(group='g'), auditor]),
        ):
            with self.subTest(names=names):
                reasons = self.undecided(without, names)
                self.assertEqual([f'no {kind} that' in one for one in reasons], [True] * len(names))
                self.assertEqual(self.undecided(having, names), [])


class Convergence(Case):
    def test_a_run_goes_on_until_a_stuck_producer_has_given_up(self):
        # In these seeds other producers happen to write to the partitions of the stuck ones.
        for seed in (2, 3):
            result = run(
                '--seed', str(seed), duration='80s',
                cluster={'brokers': 6, 'racks': ['a', 'b', 'c']},
                topics=[{'name': 't', 'partitions': 60, 'config': {'min.insync.replicas': 2}}],
                clients=[producer(count=4, rate='400/s', **{'value size': '300B'})],
                faults=[{'at': '10s', 'power loss': 'rack(a)', 'for': '40s'}])
            self.assertEqual(result['verdict'], 'pass')
            self.assertLess(result['counts']['seconds without writes'], 45)
            self.assertGreater(result['counts']['seconds without acks'], 119)

    def test_a_deadline_holds(self):
        story = {'clients': [producer()], 'faults': [{'at': '1s', 'delete topic': 't'}]}
        self.assertEqual(run(**story)['verdict'], 'pass')
        hasty = run(**story, phases=[{'chaos': '5s'}, {'heal': 'all'}, {'quiesce': '5s'}])
        self.assertEqual(hasty['verdict'], 'inconclusive')
        self.assertIn('not converged at the deadline', hasty['reasons'][0])


class Records(Case):
    def retried(self, idempotent, fault):
        config = {'enable.idempotence': idempotent, 'request.timeout.ms': 2000, 'linger.ms': 0}
        result = run(clients=[producer(config=config), {'consumer': {'assign': 't'}}], faults=[
            {'at': '1s', 'latency': {'api': 'Produce', 'messages': 'request', 'by': '30ms'}},
            {'at': '5s', **fault}])
        return result['counts']

    def test_a_lost_response_stores_records_twice(self):
        lost = {'filter': {'api': 'Produce', 'messages': 'response', 'count': 1}}
        counts = self.retried(False, lost)
        self.assertGreater(counts['stored twice'], 0)
        self.assertEqual(counts['stored twice'], counts['consumed'] - counts['acked'])
        self.assertEqual(counts['delivered twice'], 0)
        self.assertEqual(self.retried(True, lost)['stored twice'], 0)

    def test_a_refused_batch_is_overtaken(self):
        refusal = {'error code': {'api': 'Produce', 'error': 'NOT_ENOUGH_REPLICAS', 'count': 1}}
        self.assertGreater(self.retried(False, refusal)['reordered'], 0)
        self.assertEqual(self.retried(True, refusal)['reordered'], 0)

    def test_a_member_that_dies_before_its_commit_gets_records_twice(self):
        counts = run(clients=[producer(), member(config={'session.timeout.ms': '6s'})],
                     faults=[{'at': '14s', 'crash': 'members(g)', 'for': '5s'}])['counts']
        self.assertGreater(counts['delivered twice'], 0)
        self.assertEqual(counts['delivered twice'], counts['consumed'] - counts['acked'])
        self.assertEqual(counts['delivered twice without a rebalance'], 0)

    def test_limits_can_be_narrowed(self):
        def fits(name):
            return run(topics=[{'name': 't'}, {'name': 'u'}],
                       clients=[producer(name='a', records=10),
                                producer('u', name='b', records=30)],
                       expect={'at most': {name: 20}})['as_expected']
        names = ('acked in t', 'acked of client a', 'acked in u', 'acked of client b-1', 'acked')
        self.assertEqual([fits(name) for name in names], [True, True, False, False, False])

    def test_a_limit_on_something_that_does_not_exist_is_refused(self):
        for name in ('acked in x', 'skipped of group x', 'acked of client x', 'acked of group g'):
            done = call(['run'], {'clients': [producer(), member()],
                                  'expect': {'at most': {name: 0}}})
            self.assertEqual(done.returncode, 3, name)


class Pipelines(Case):
    def fits(self, guarantee, times):
        result = run(
            topics=[{'name': 'in'}, {'name': 'out'}],
            clients=[producer('in', keys={'uniform': [0, 999_999]}),
                     copier(guarantee=guarantee, processing={'per record': '8ms'},
                            **{'consumer config': {'session.timeout.ms': '6s'}})],
            faults=[{'at': '5s', 'crash': 'members(app)', 'for': '1s'}],
            expect={'outputs': [{'from': 'in', 'to': 'out', 'times': times}]})
        return result['as_expected']

    def test_each_guarantee_keeps_its_own_promise_only(self):
        kinds = ('at most once', 'at least once', 'exactly once')
        for guarantee in kinds:
            for times in kinds:
                with self.subTest(guarantee=guarantee, times=times):
                    self.assertEqual(self.fits(guarantee, times), guarantee in (times, kinds[2]))


class IdleFaults(Case):
    def test_a_fault_that_hits_nothing_is_listed(self):
        story = {'clients': [producer()], 'faults': [
            {'at': '5s', 'for': '5s', 'latency': {'api': 'EndTxn', 'by': '1s'}},
            {'at': '5s', 'for': '5s', 'latency': {'api': 'Produce', 'by': '1ms'}}]}
        idle = run(**story)['faults_without_effect']
        self.assertEqual(len(idle), 1)
        self.assertIn('EndTxn', str(idle))
        self.assertEqual(run(**story, strict=True)['verdict'], 'inconclusive')

    def test_validate_warns_of_a_selection_that_cannot_match(self):
        def said(**more):
            fault = {'from': 'brokers', 'api': 'WriteTxnMarkers', 'by': '1s', **more}
            done = call(['scenario', 'validate'],
                        {'clients': [producer()], 'faults': [{'at': '5s', 'latency': fault}]})
            return done.stdout + done.stderr
        self.assertIn('can never match', said())
        self.assertNotIn('can never match', said(to='brokers'))


if __name__ == '__main__':
    sys.exit(unittest.main())
