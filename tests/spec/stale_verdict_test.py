#!/usr/bin/env python3
"""Clients that do not notice a change: a re-created topic, a dead leader with acks=0, retention and
expiry. The figures follow from each scenario's numbers. Finds the program in $LOGARIUM."""

import unittest

from generated_scenarios import Generator
from verdict_test import COMMITTED, Case, call, copier, member, producer, reader_in, run

PLACED = [{'name': 't', 'assignment': [[1, 2, 3]]}]
EARLIEST = {'auto.offset.reset': 'earliest'}
KEPT = 'position kept from a deleted topic'


def text(*options, **scenario):
    return call(['run'], scenario, *options).stdout


class RecreatedTopic(Case):
    def scenario(self, reader, paused_for):
        """The reader is at offset 160 when it is paused. The new topic has the same leader."""
        return {'topics': PLACED, 'duration': '200s', 'phases': [{'chaos': '40s'}],
                'clients': [producer(rate='20/s'), reader],
                'faults': [{'at': '8s', 'for': paused_for, 'pause': 'client(consumer-1)'},
                           {'at': '8500ms', 'delete topic': 't'},
                           {'at': '9s', 'create topic': PLACED[0]}]}

    def test_a_consumer_keeps_its_position(self):
        for reader, name in (({'consumer': {'assign': 't', 'config': EARLIEST}}, 'consumer-1'),
                             (member(config=EARLIEST), 'g'),
                             (member(config={**EARLIEST, 'group.protocol': 'consumer'}), 'g')):
            result = run(**self.scenario(reader, '20s'))
            self.assertAlmostEqual(result['counts']['skipped'], 160, delta=2, msg=name)
            self.assertEqual(list(reader_in(result, name)['skip_reasons']), [KEPT])
            self.assertEqual(result['violations'], [])

    def test_a_position_beyond_the_new_log_is_reset(self):
        result = run(**self.scenario({'consumer': {'assign': 't', 'config': EARLIEST}}, '3s'))
        self.assertEqual((result['counts']['skipped'], result['counts']['undelivered']), (0, 0))

    def test_another_leader_moves_it_to_the_end_of_a_shorter_log(self):
        scenario = self.scenario({'consumer': {'assign': 't', 'config': EARLIEST}}, '7s')
        scenario['faults'][2]['create topic'] = {'name': 't', 'assignment': [[2, 3, 1]]}
        reasons = reader_in(run(**scenario), 'consumer-1')['skip_reasons']
        self.assertEqual(list(reasons), [KEPT])
        self.assertAlmostEqual(reasons[KEPT], 135, delta=15)

    def test_the_commit_of_a_kept_position_is_no_violation(self):
        for seed in 2984, 6832, 18939, 44062, 96402:
            self.assertEqual(run(**Generator(seed).scenario())['violations'], [], seed)

    def test_partitions_that_are_gone_do_not_hold_up_a_kip_848_member(self):
        result = run(topics=[{'name': 't', 'partitions': 4}], duration='50s',
                     clients=[producer(keys={'uniform': [0, 99]}),
                              member(count=2, config={**EARLIEST, 'group.protocol': 'consumer'})],
                     faults=[{'at': '8s', 'delete topic': 't'},
                             {'at': '8500ms', 'create topic': {'name': 't', 'partitions': 2}}])
        self.assertEqual((result['verdict'], result['counts']['undelivered']), ('pass', 0))
        # Two heartbeat intervals: one to revoke, one to assign.
        self.assertLess(result['counts']['longest unread'], 11_000)

    def test_records_that_a_member_comes_back_for_have_waited(self):
        reader = member(commit='after processing',
                        config={**EARLIEST, 'group.protocol': 'consumer'})
        result = run(topics=PLACED, duration='100s', phases=[{'chaos': '30s'}],
                     clients=[producer(rate='50/s', config={'metadata.max.age.ms': 200}), reader],
                     faults=[{'at': '6s', 'for': '10s', 'pause': 'client(consumer-1)'},
                             {'at': '7s', 'delete topic': 't'},
                             {'at': '7100ms', 'create topic': PLACED[0]}])
        self.assertEqual(result['counts']['skipped'], 0)
        # From the new topic's first record to the end of the pause.
        self.assertAlmostEqual(result['counts']['longest unread'], 8500, delta=700)

    def test_a_member_without_a_position_asks_for_the_committed_offset_again(self):
        result = run(**Generator(26124).scenario())
        self.assertEqual((result['violations'], result['counts']['inputs doubled']), ([], 0))

    def test_a_consumer_without_a_reset_policy_stops_and_skips_nothing(self):
        reader = {'consumer': {'assign': 't', 'config': {'auto.offset.reset': 'none'}}}
        counts = run(**self.scenario(reader, '3s'))['counts']
        self.assertEqual(counts['skipped'], 0)
        self.assertGreater(counts['undelivered'], 600)


class WithoutAcks(Case):
    def test_a_dead_leader_takes_one_send_buffer_until_the_request_times_out(self):
        for buffer in 131072, 524288:
            config = {'acks': 0, 'send.buffer.bytes': buffer, 'request.timeout.ms': 20000}
            result = run(topics=PLACED, duration='200s', phases=[{'chaos': '50s'}],
                         clients=[producer(rate='200/s', config=config, **{'value size': 1000})],
                         faults=[{'at': '5s', 'power loss': 'leader(t-0)', 'for': '44s'}])
            self.assertTrue(buffer / 1600 < result['counts']['not stored'] < buffer / 1000, result)
            self.wait(result, 'without_writes', 19.5, 21, 'no response', 'request.timeout.ms')

    def test_a_full_link_fails_sends(self):
        config = {'acks': 0, 'buffer.memory': 200_000, 'max.block.ms': 1}
        scenario = {'clients': [producer(rate='100/s', config=config, **{'value size': 1000})],
                    'duration': '200s', 'phases': [{'chaos': '40s'}]}
        self.assertLessEqual(run(**scenario)['counts']['failed'], 1)  # waits for metadata
        # The link takes 2,000 of 4,000 records, and the two buffers some 300.
        counts = run(network={'bandwidth': '50KB/s'}, **scenario)['counts']
        self.assertAlmostEqual(counts['failed'], 1750, delta=150)


class SlowWithoutAcks(Case):
    def scenario(self, size, **more):
        return {'topics': PLACED, 'duration': '300s', 'phases': [{'chaos': '10s'}], **more,
                'clients': [producer(rate='10/s', config={'acks': 0}, **{'value size': size}),
                            {'consumer': {'assign': 't'}}]}

    def quota(self, rate):
        return [{'at': '0s', 'set quota': {'client.id': 'producer-1', 'producer_byte_rate': rate}}]

    def test_the_run_waits_for_records_on_their_way(self):
        link = {'from': 'client(producer-1)', 'to': 'brokers'}
        for more in ({'faults': self.quota('2KB/s')},
                     {'network': {'links': [{**link, 'latency': '2s'}]}},
                     {'network': {'links': [{**link, 'bandwidth': '2KB/s'}]}}):
            counts = run(**self.scenario(1000, **more))['counts']
            self.assertEqual((counts['not stored'], counts['consumed']),
                             (0, counts['sent with acks=0']), more)

    def test_a_buffer_that_drains_slowly_does_not_time_out(self):
        link = {'from': 'client(producer-1)', 'to': 'brokers', 'bandwidth': '20KB/s'}
        scenario = self.scenario('10KB', network={'links': [link]})
        scenario['clients'][0]['producer']['config']['request.timeout.ms'] = 4000
        counts = run(**scenario)['counts']
        self.assertEqual((counts['not stored'], counts['consumed']), (0, 99))
        self.assertLess(counts['longest end-to-end latency'], 42_000)

    def test_a_quota_is_named(self):
        report = text(**self.scenario('10KB', faults=self.quota('20KB/s')))
        self.assertIn('throttled by a quota', report)
        self.assertNotIn('send.buffer.bytes', report)


class Quotas(Case):
    FAULTS = [{'at': '0s', 'set quota': {'client.id': 'k', 'producer_byte_rate': '1MB/s'}}]

    def test_the_client_id_of_a_copiers_producer_is_known(self):
        for name, unknown in ('k', False), ('other', True):
            report = text(topics=[{'name': 'in'}, {'name': 'out'}], faults=self.FAULTS,
                          clients=[producer('in'),
                                   copier(**{'producer config': {'client.id': name}})])
            self.assertEqual("no client has the quota's client.id" in report, unknown)


class SlowReads(Case):
    def scenario(self, size, **link):
        ends = {'from': 'brokers', 'to': 'client(consumer-1)'}
        return {'topics': PLACED, 'duration': '200s', 'phases': [{'chaos': '20s'}],
                'network': {'links': [{**ends, **link}]},
                'clients': [producer(rate='100/s', config={'linger.ms': 0}, **{'value size': 1000}),
                            {'consumer': {'assign': 't',
                                          'config': {'max.partition.fetch.bytes': size}}}]}

    def test_fetch_sizes_keep_a_consumer_behind(self):
        # One record in 20 ms is half of what is written.
        result = run('--explain', **self.scenario(1000, latency='20ms'))
        self.wait(result, 'longest_read', 19, 24, 'round trips', 'max.partition.fetch.bytes')
        report = text('--explain', **self.scenario(1000, latency='20ms'))
        self.assertRegex(report, 'the oldest unread records wait [0-9]+ ms')
        self.assertIn('no client waited', text(**self.scenario(10000, latency='20ms')))

    def test_a_full_link_does(self):
        self.wait(run(**self.scenario(1000, bandwidth='60KB/s')), 'longest_read', 15, 25,
                  'slow network')

    def test_a_sample_does_not_decide_what_fetch_sizes_do(self):
        for size, decided in (5000, False), (1_000_000, True):
            result = run('--sample', '4', **self.scenario(size, latency='20ms'),
                         expect={'at most': {'longest unread': '60s'}})
            self.assertEqual(result['as_expected'], decided, result['reasons'])


class Throughput(Case):
    def report(self, acks, **link):
        return text('--explain', topics=PLACED, duration='200s', phases=[{'chaos': '10s'}],
                    network={'links': [{'from': 'clients', 'to': 'brokers', **link}]},
                    clients=[producer(rate='1000/s', config={'acks': acks},
                                      **{'value size': '10KB'})])

    def test_a_link_at_its_limit_is_no_matter_of_round_trips(self):
        for acks in 0, 1:
            report = self.report(acks, bandwidth='7MB/s')
            self.assertIn('the link to broker-1 is at its bandwidth limit', report)
            self.assertNotIn('round trip', report)

    def test_round_trips_name_the_setting_that_helps(self):
        for acks, setting in (0, 'send.buffer.bytes'), (1, 'batch.size'):
            report = self.report(acks, latency='15ms')
            self.assertRegex(report, f'with {setting}=[0-9]+: the longest writes')
            self.assertNotIn('NO EFFECT', report)


class Expiry(Case):
    def hanging(self, timeout, topic_config, **broker):
        """The copier dies in a transaction; `out` gets other records, too."""
        crash = {'request': 'TxnOffsetCommit', 'from': 'client(copier-1)', 'nth': 3}
        return run('--explain', cluster={'config': broker}, duration='250s',
                   topics=[{'name': 'in'}, {'name': 'out', 'config': topic_config}],
                   clients=[producer('in', rate='5/s'), producer('out', rate='20/s'),
                            copier(**{'producer config': {'transaction.timeout.ms': timeout}}),
                            {'consumer': {'assign': 'out', 'config': COMMITTED | EARLIEST}}],
                   faults=[{'crash': 'client(copier-1)', 'when': crash}],
                   phases=[{'chaos': '60s'}])

    def stall(self, result):
        return next(one for one in result['availability']['without_reads']
                    if one['topic'] == 'out')

    def test_retention_does_not_shorten_the_wait_behind_an_open_transaction(self):
        checks = {'log.retention.check.interval.ms': 1000, 'log.initial.task.delay.ms': 0}
        kept = self.hanging(30000, {}, **checks)
        removed = self.hanging(30000, {'retention.ms': 5000, 'segment.ms': 1000}, **checks)
        self.assertGreater(removed['counts']['skipped'], 400)
        self.assertGreater(self.stall(kept)['total_s'], 30)
        self.assertAlmostEqual(self.stall(removed)['total_s'], self.stall(kept)['total_s'], delta=1)

    def test_a_rare_search_for_timed_out_transactions_is_named(self):
        setting = 'transaction.abort.timed.out.transaction.cleanup.interval.ms'
        result = self.hanging(1000, {}, **{setting: 30000})
        self.assertEqual(self.stall(result)['causes'][0].get('setting'), setting)

    def test_the_greatest_lag_grows_on_when_offsets_expire(self):
        config = {'offsets.retention.minutes': 1, 'offsets.retention.check.interval.ms': 1000}
        reader = member(config={'auto.offset.reset': 'latest'})
        for away in {}, {'for': '80s'}:
            result = run(cluster={'config': config}, clients=[producer(rate='5/s'), reader],
                         faults=[{'at': '10s', 'leave': 'members(g)', **away}], duration='200s',
                         phases=[{'chaos': '95s' if away else '90s'}])
            self.assertAlmostEqual(result['counts']['greatest lag'], 408, delta=12, msg=away)


class RefusedCommits(Case):
    def test_the_search_for_the_coordinator_does_not_hide_the_error(self):
        for error in 'NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE':
            fault = {'at': '10s', 'for': '15s',
                     'error code': {'api': 'OffsetCommit', 'error': error}}
            result = run(clients=[producer(), member()], faults=[fault], phases=[{'chaos': '30s'}],
                         duration='90s')
            self.wait(result, 'without_offset_commits', 9, 16, error)


if __name__ == '__main__':
    unittest.main()
