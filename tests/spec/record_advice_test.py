#!/usr/bin/env python3
"""`run --explain` on skipped, repeated and failed records, on quotas and on throttles. Finds the
program in $LOGARIUM."""

import unittest

from verdict_test import COMMITTED, Case, call, member, producer, reader_in, run

EXPIRY = {'config': {'offsets.retention.minutes': 1, 'offsets.retention.check.interval.ms': '5s'}}
AWAY = [{'at': '20s', 'for': '100s', 'leave': 'members(g)'}]
QUICK_RETENTION = {'log.retention.check.interval.ms': '1s', 'log.initial.task.delay.ms': '1s'}
SLOW = producer(rate='10/s')


class Records(Case):
    def cured(self, result, count, setting, least):
        (one,) = result['record_experiments']
        self.assertEqual((one['count'], one['after'], one['problem']), (count, 0, ''), one)
        self.assertEqual(one['before'], result['counts'][count])
        self.assertGreaterEqual(one['before'], least)
        self.assertIn(setting, one['set'][0])

    def test_expired_offsets(self):
        for start, count, least in (('latest', 'skipped', 1000),
                                    ('earliest', 'delivered twice', 190)):
            result = run('--explain', cluster=EXPIRY, duration='170s', faults=AWAY,
                         clients=[SLOW, member(**{'from': start})])
            self.cured(result, count, 'offsets.retention.minutes=10', least)
            self.assertIn('(offsets.retention.minutes)', str(result['remarks']))

    def test_retention_that_overtakes_a_group(self):
        cluster = {'config': {'log.retention.check.interval.ms': '1s',
                              'log.initial.task.delay.ms': '1s'}}
        for name, value in ('retention.ms', '10s'), ('retention.bytes', 30_000):
            topic = {'name': 't', 'config': {name: value, 'segment.ms': '2s'}}
            result = run('--explain', cluster=cluster, topics=[topic], duration='170s',
                         faults=AWAY, clients=[SLOW, member()])
            self.cured(result, 'skipped', f'topic:t:{name}=', 700)

    def test_a_setting_that_only_shortens_the_wait_is_no_cure_for_skips(self):
        writer = producer(rate='200/s', keys={'uniform': [0, 99]},
                          config={'metadata.max.age.ms': '1s'})
        reader = member(config={'metadata.max.age.ms': '60s'}, **{'from': 'latest'})
        result = run('--explain', duration='100s', clients=[writer, reader],
                     faults=[{'at': '22s', 'add partitions': {'topic': 't', 'partitions': 2}}],
                     expect={'at most': {'skipped': 0}})
        self.cured(result, 'skipped', 'auto.offset.reset=earliest', 3000)
        (other,) = result['experiments']
        self.assertIn('still not as expected: expected at most 0 skipped', other['side_effects'][0])

    def test_a_loss_in_a_topic_that_is_re_created_later(self):
        topic = {'name': 't', 'assignment': [[1, 2]],
                 'config': {'unclean.leader.election.enable': True}}
        text = call(['run'], {
            'topics': [topic], 'clients': [producer(rate='10/s', records=100)],
            'faults': [{'at': '5s', 'for': '15s', 'stop': 'broker(2)'},
                       {'at': '15s', 'for': '20s', 'crash': 'broker(1)'},
                       {'at': '37s', 'delete topic': 't'},
                       {'at': '38s', 'create topic': {'name': 't'}}]}, '--explain').stdout
        self.assertIn('enable=false: 0 acknowledged records lost instead of 50', text)

    def test_a_setting_that_shortens_only_a_lesser_wait(self):
        reader = member(name='w', count=2, config={'group.protocol': 'consumer'})
        result = run('--explain', topics=[{'name': 't', 'partitions': 3}], duration='120s',
                     clients=[producer(rate='20/s', keys={'uniform': [0, 50]}), reader],
                     faults=[{'at': '10s', 'crash': 'client(w-1)'}])
        one = next(one for one in result['experiments'] if 'heartbeat' in one['setting'])
        gain = one if one['effect'] else one['other_wait']
        self.assertLess(gain['after_s'], gain['before_s'] - 2)

    def test_sends_that_expire_in_an_outage(self):
        config = {'delivery.timeout.ms': '3s', 'request.timeout.ms': '2s'}
        result = run('--explain', clients=[producer(rate='10/s', config=config)], duration='60s',
                     faults=[{'at': '5s', 'for': '20s', 'crash': 'brokers'}])
        self.cured(result, 'failed', 'delivery.timeout.ms=', 160)
        self.assertNotIn('gave_up', result['availability']['without_writes'][0])

    def test_a_timeout_that_cuts_the_wait_short_is_raised_beyond_the_outage(self):
        config = {'delivery.timeout.ms': '3s', 'request.timeout.ms': '2s'}
        result = run('--explain', clients=[producer(rate='10/s', records=70, config=config)],
                     duration='60s', faults=[{'at': '5s', 'for': '25s', 'crash': 'brokers'}])
        self.cured(result, 'failed', 'delivery.timeout.ms=', 20)
        self.assertTrue(result['availability']['without_writes'][0]['gave_up'])

    def test_a_healthy_run_has_nothing_to_try(self):
        result = run('--explain', clients=[SLOW, member()], duration='30s')
        self.assertEqual(result['record_experiments'], [])


class Removals(Case):
    """The group is away from 20 s to 120 s, while 10 records a second are written."""

    def away(self, retention, start, *options, config=None, faults=()):
        config = QUICK_RETENTION | (config or {})
        topic = {'name': 't', 'config': {'retention.ms': retention, 'segment.ms': '1s'}}
        return run('--explain', *options, cluster={'config': config}, topics=[topic],
                   duration='170s', faults=[*AWAY, *faults],
                   clients=[SLOW, member(**{'from': start})])

    def tried(self, result):
        return {tuple(text.split(':')[-1].split('=')[0] for text in one['set']): one['after']
                for one in result['record_experiments']}

    def test_latest_passes_records_that_are_still_in_the_log(self):
        for retention, removed in ('90s', 130), ('40s', 630):
            earliest, latest = (self.away(retention, start) for start in ('earliest', 'latest'))
            gone = earliest['counts']['skipped']
            self.assertAlmostEqual(gone, removed, delta=25)
            self.assertNotIn('still in the log', str(earliest['remarks']))
            self.assertEqual(self.tried(earliest), {('retention.ms',): 0})
            kept = latest['counts']['skipped'] - gone
            self.assertIn(f'{kept} of the records of t that g skipped were still in the log',
                          '\n'.join(latest['remarks']))
            self.assertEqual(self.tried(latest),
                             {('retention.ms',): 0, ('auto.offset.reset',): gone})

    def test_a_sample_weighs_the_records_that_are_still_in_the_log(self):
        result = self.away('90s', 'latest', '--sample', '2')
        note = next(one for one in result['remarks'] if 'still in the log' in one)
        self.assertAlmostEqual(int(note.split()[0]), 900, delta=25)

    def test_expired_offsets_do_not_hide_retention(self):
        result = self.away('30s', 'latest', config=EXPIRY['config'])
        reasons = reader_in(result)['skip_reasons']
        self.assertAlmostEqual(reasons['offset out of range'], 730, delta=25)
        self.assertAlmostEqual(reasons['offsets expired'], 300, delta=25)
        self.assertIn('(retention.ms=30000)', str(result['remarks']))
        self.assertEqual(self.tried(result), {('retention.ms', 'offsets.retention.minutes'): 0})

    def test_expired_offsets_and_delete_records_leave_only_the_reset_policy(self):
        result = self.away('1h', 'latest', config=EXPIRY['config'],
                           faults=[{'at': '60s', 'delete records': 't-0'}])
        removed = reader_in(result)['skip_reasons']['offset out of range']
        self.assertAlmostEqual(removed, 400, delta=5)
        self.assertEqual(self.tried(result), {('auto.offset.reset',): removed})

    def test_retention_is_tried_with_the_reset_policy_if_the_group_has_never_committed(self):
        reader = member(config={'auto.commit.interval.ms': 60000}, **{'from': 'latest'})
        result = run('--explain', cluster={'config': QUICK_RETENTION}, duration='170s',
                     topics=[{'name': 't', 'config': {'retention.ms': '30s', 'segment.ms': '1s'}}],
                     clients=[SLOW, reader],
                     faults=[{'at': '20s', 'for': '100s', 'crash': 'members(g)'}])
        self.assertEqual(self.tried(result), {('retention.ms', 'auto.offset.reset'): 0})

    def test_an_earlier_unclean_election_changes_no_cause(self):
        sessions = {'broker.session.timeout.ms': 2000, 'broker.heartbeat.interval.ms': 500}
        result = self.away('30s', 'latest', '--set', 'topic:unclean.leader.election.enable=true',
                           config=EXPIRY['config'] | sessions,
                           faults=[{'at': '4s', 'for': '5s', 'crash': 'follower(t-0)[0]'},
                                   {'at': '4s', 'for': '5s', 'crash': 'follower(t-0)[1]'},
                                   {'at': '8s', 'for': '6s', 'crash': 'leader(t-0)'}])
        self.assertGreater(result['counts']['lost'], 0)
        self.assertGreater(reader_in(result)['skip_reasons']['offset out of range'], 600)
        self.assertIn('(retention.ms=30000)', str(result['remarks']))

    def test_compacted_records_do_not_count_as_still_in_the_log(self):
        config = {'segment.ms': '1s', 'cleanup.policy': 'compact,delete',
                  'min.cleanable.dirty.ratio': 0.01}
        earliest, latest = (
            run(cluster={'config': QUICK_RETENTION | {'log.cleaner.backoff.ms': '1s'}},
                topics=[{'name': 't', 'config': config}], duration='170s',
                clients=[producer(rate='10/s', keys={'uniform': [0, 9]}, start='4s'),
                         member(**{'from': start})],
                faults=[*AWAY, {'at': '25s', 'delete records': 't-0'}])
            for start in ('earliest', 'latest'))
        saved = (latest['counts']['skipped'] - earliest['counts']['skipped']
                 - reader_in(earliest)['compacted'])
        note = next(one for one in latest['remarks'] if 'still in the log' in one)
        self.assertTrue(0 < int(note.split()[0]) <= saved, (note, saved))

    def test_both_retention_limits_are_raised_together(self):
        for retention, size, named in ('10s', 30_000, 'ms'), ('60s', 30_000, 'bytes'):
            result = self.away(retention, 'earliest', '--set', f'topic:retention.bytes={size}')
            self.assertRegex(str(result['remarks']), rf'read them \(retention.{named}=\d+\)')
            ((names, after),) = self.tried(result).items()
            self.assertEqual((sorted(names), after), (['retention.bytes', 'retention.ms'], 0))

    def test_an_expire_fault_is_named_in_place_of_the_limits(self):
        result = self.away('150s', 'earliest',
                           faults=[{'at': '60s', 'expire': {'retention': 't', 'by': '150s'}}])
        self.assertAlmostEqual(result['counts']['skipped'], 400, delta=25)
        self.assertIn('the fault `expire` removed records of t', str(result['remarks']))
        self.assertEqual(self.tried(result), {})

    def test_removed_records_that_the_group_had_read_are_not_called_unread(self):
        reader = member(config={'auto.commit.interval.ms': 10000}, **{'from': 'latest'})
        for before, words in (170, 'that a consumer was to read again'), (240, 'before a consumer'):
            result = run(duration='60s', topics=[{'name': 't'}], clients=[SLOW, reader], faults=[
                {'at': '19s', 'for': '20s', 'crash': 'members(g)'},
                {'at': '30s', 'delete records': {'partition': 't-0', 'before': before}}])
            self.assertIn('DeleteRecords removed records of t ' + words, str(result['remarks']))

    def test_retention_is_tried_with_the_reset_policy_behind_delete_records(self):
        result = self.away('30s', 'latest', faults=[{'at': '25s', 'delete records': 't-0'}])
        ((names, after),) = self.tried(result).items()
        self.assertEqual(names, ('retention.ms', 'auto.offset.reset'))
        self.assertAlmostEqual(after, 50, delta=5)

    def test_retention_is_not_named_for_records_that_delete_records_takes_anyway(self):
        for at, decides in ('119s', False), ('25s', True):
            result = self.away('80s', 'earliest', faults=[{'at': at, 'delete records': 't-0'}])
            self.assertIn('DeleteRecords removed records of t', str(result['remarks']))
            self.assertEqual('retention deleted' in str(result['remarks']), decides)
            self.assertEqual(list(self.tried(result)), [('retention.ms',)] if decides else [])
        self.assertNotIn('DeleteRecords', str(self.away('80s', 'earliest')['remarks']))


class Waits(Case):
    def tried(self, result, setting):
        return next(one for one in result['experiments'] if one['setting'] == setting)

    def test_a_setting_without_effect_on_the_longest_wait_shows_the_one_that_it_shortens(self):
        scenario = {
            'duration': '100s', 'cluster': {'config': {'offsets.topic.num.partitions': 3}},
            'topics': [{'name': 't', 'assignment': [[1, 2, 3], [1, 2, 3]]}],
            'clients': [producer(rate='20/s', keys={'uniform': [0, 99]}),
                        member(name='w', count=2, static=True)],
            'faults': [{'at': '10s', 'for': '50s', 'crash': 'client(w-1)'},
                       {'at': '40s', 'for': '15s', 'crash': 'coordinator(g)'}]}
        result = run('--explain', **scenario)
        one = self.tried(result, 'broker.session.timeout.ms')
        self.assertFalse(one['effect'], one)
        self.assertIn('writes to t-', one['other_wait']['wait'])
        again = run(*(word for text in one['set'] for word in ('--set', text)), **scenario)
        self.assertAlmostEqual(one['other_wait']['after_s'],
                               again['availability']['without_writes'][0]['total_s'], delta=0.2)
        self.assertIsNone(self.tried(result, 'session.timeout.ms')['other_wait'])
        self.assertRegex(call(['run'], scenario, '--explain').stdout,
                         r'NO EFFECT: reads .*\n'
                         r'    but writes to t-\d wait [12].\d s instead of (8\.|9\.0)')

    def test_no_timeout_helps_a_client_that_is_cut_off_from_all_brokers(self):
        for how, to, named in (('stop', 'brokers', False), ('crash', 'brokers', False),
                               ('power loss', ['broker(2)', 'broker(3)'], False),
                               ('stop', 'broker(1)', True)):
            cut = {'from': 'client(p-1)', 'to': to}
            result = run('--explain', duration='80s', clients=[producer(name='p', rate='20/s')],
                         topics=[{'name': 't', 'assignment': [[1, 2, 3]]}],
                         faults=[{'at': '10s', 'for': '40s', how: 'broker(1)'},
                                 {'at': '10s', 'for': '32s', 'cut': cut}])
            cause = self.wait(result, 'without_writes', 29, 40, '',
                              'request.timeout.ms' if named else '')
            self.assertEqual([one['effect'] for one in result['experiments']],
                             [True] * named, cause)

    def test_transactions_that_end_in_time_are_not_blamed_on_their_timeout(self):
        writer = producer(name='tx', rate='20/s', config={'transaction.timeout.ms': 10000},
                          **{'transaction duration': '5s'})
        result = run(duration='200s', faults=[{'at': '11s', 'for': '25s', 'crash': 'client(tx-1)'}],
                     clients=[writer, SLOW, {'consumer': {'assign': 't', 'config': COMMITTED}}])
        usual, timed_out = result['availability']['without_reads'][0]['causes']
        self.assertNotIn('setting', usual)
        self.assertEqual(timed_out['setting'], 'transaction.timeout.ms')
        # The coordinator looks for timeouts every 10 s.
        self.assertTrue(10 <= timed_out['lasted_s'] <= 21 < usual['lasted_s'], (usual, timed_out))

    def test_a_quota_is_tried_at_ten_times_its_rate(self):
        quota = {'client.id': 'producer-1', 'producer_byte_rate': '20KB/s'}
        result = run('--explain', duration='50s', faults=[{'at': '1s', 'set quota': quota}],
                     clients=[producer(rate='100/s', **{'value size': '1KB'})])
        one = self.tried(result, 'producer_byte_rate')
        self.assertEqual((one['from'], one['to'], one['after_s']), ('20000', '200000', 0), one)

    def test_of_several_quotas_no_single_value_is_named(self):
        faults = [{'at': '1s', 'set quota': {'client.id': name, 'producer_byte_rate': rate}}
                  for name, rate in (('a-1', '20KB/s'), ('b-1', '1KB/s'))]
        result = run('--explain', duration='50s', faults=faults, clients=[
            producer(name='a', rate='100/s', **{'value size': '1KB'}),
            producer(name='b', rate='1/s')])
        self.assertEqual(self.tried(result, 'producer_byte_rate')['to'], 'ten times each')

    def test_a_throttle_that_holds_nothing_back_is_not_blamed(self):
        error = {'api': 'Fetch', 'error': 'UNKNOWN_SERVER_ERROR', 'from': 'broker(3)',
                 'partition': 't-0'}
        result = run(topics=[{'name': 't', 'assignment': [[1, 2, 3]]}], clients=[SLOW],
                     cluster={'config': {'replica.fetch.backoff.ms': '10m',
                                         'replica.lag.time.max.ms': '2s'}},
                     faults=[{'at': '1s', 'throttle replication': {'topic': 't', 'limit': '1GB/s'}},
                             {'at': '3s', 'for': '2s', 'error code': error}],
                     phases=[{'chaos': '10s'}, {'heal': 'all'}, {'quiesce': '10s'}])
        self.assertTrue(result['reasons'][0].count('not in the ISR'), result['reasons'])
        self.assertNotIn('throttled', result['reasons'][0])

    def test_a_new_coordinator_sees_no_change_of_subscription(self):
        result = run(clients=[SLOW, member(config={'client.rack': 'a'})], duration='70s',
                     cluster={'racks': ['a', 'b', 'c']},
                     faults=[{'at': '10s', 'for': '10s', 'stop': 'coordinator(g)'}])
        self.assertTrue(result['groups'][0]['rebalances'])
        self.assertNotIn('subscription', str(result['groups']))

    def test_a_leftover_throttle_is_tried_and_named_as_the_cause_of_no_convergence(self):
        topic = {'name': 't', 'assignment': [[1, 2, 3]], 'config': {'min.insync.replicas': 2}}

        def throttled(limit, *options):
            faults = [{'at': '1s', 'throttle replication': {'topic': 't', 'limit': limit}},
                      {'at': '5s', 'stop': 'broker(3)', 'for': '30s'},
                      {'at': '60s', 'stop': 'broker(2)', 'for': '20s'}]
            return run(*options, topics=[topic], duration='110s', faults=faults,
                       clients=[producer(rate='40/s', **{'value size': '10KB'})])
        one = self.tried(throttled('250KB/s', '--explain'), '*.replication.throttled.rate')
        self.assertLess(one['after_s'], one['before_s'] / 3)
        self.assertIn('replication is throttled', throttled('100KB/s')['reasons'][0])

    def test_a_commit_for_a_deleted_partition_holds_up_the_rebalance(self):
        result = run('--explain', cluster={'config': {'auto.create.topics.enable': True}},
                     topics=[{'name': 't', 'partitions': 3}], duration='60s',
                     clients=[producer(rate='10/s', keys={'uniform': [0, 99]}), member()],
                     faults=[{'at': '22s', 'delete topic': 't'}])
        self.assertAlmostEqual(self.tried(result, 'max.poll.interval.ms')['after_s'], 50, delta=2)

    def test_a_producer_that_never_recovers_is_marked(self):
        text = call(['run'], {
            'clients': [producer(rate='2/s', config={'metadata.recovery.strategy': 'none'})],
            'duration': '50s', 'faults': [{'at': '20s', 'new address': 'brokers'}]}).stdout
        self.assertIn('; no later write succeeded', text)
        self.assertIn('metadata.recovery.strategy=none', text)

    def test_a_limit_on_read_stalls_says_that_it_leaves_out_a_group_that_left(self):
        for faults, noted in (AWAY, True), ([], False):
            result = run(clients=[SLOW, member()], duration='150s', faults=faults,
                         expect={'at most': {'seconds without reads': 5}})
            self.assertEqual('in which no consumer ran' in str(result['remarks']), noted)


if __name__ == '__main__':
    unittest.main()
