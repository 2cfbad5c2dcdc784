#!/usr/bin/env python3
"""What a slow or full disk does, and what survives on it. The figures follow from the faults."""

import unittest

from client_sequences_test import longest
from client_verdict_test import text_of
from verdict_test import producer, run

BROKER = 'broker(1)'


def topic(name='t', config=None):
    return {'name': name, 'assignment': [[1]], 'config': config or {}}


def slow(at, lasts, **how):
    return {'at': f'{at}s', 'for': f'{lasts}s', 'disk slow': {'target': BROKER, **how}}


def outage(*faults, **more):
    return longest(run(topics=[topic()], clients=[producer(rate='20/s')], faults=faults, **more),
                   'writes')


def lost(power_loss_at, faults, config=None, seed=1):
    power_loss = {'at': f'{power_loss_at}s', 'for': '2s', 'power loss': BROKER}
    result = run(seed=seed, topics=[topic('t', config)], duration='90s', disk={'torn': False},
                 clients=[producer(rate='20/s', records=150)], faults=[*faults, power_loss])
    return result['records']['producers'][0]['lost']


class Disks(unittest.TestCase):
    def test_a_delay_ends_with_its_fault_beside_a_factor(self):
        faults = [slow(5, 2, by='600s'), slow(5, 10, factor=2)]
        for order in (faults, faults[::-1]):
            self.assertAlmostEqual(outage(*order), 2, delta=0.2)

    def test_the_end_of_a_factor_does_not_shorten_a_delay(self):
        self.assertAlmostEqual(outage(slow(5, 1, factor=1000), slow(5, 10, by='60s')), 10, delta=.2)

    def test_a_follower_writes_what_it_has_fetched_at_once(self):
        # Apache Kafka 4.4 with 200 ms for each write to a follower's segment: a median of 0.26 s.
        counts = run(topics=[{'name': 't', 'assignment': [[2, 3, 1]]}], duration='60s',
                     faults=[slow(0, 30, by='200ms')],
                     clients=[producer(rate='200/s', records=5000, config={'acks': 1}),
                              {'consumer': {'assign': 't'}}])['counts']
        self.assertTrue(200 < counts['median end-to-end latency'] < 1000, counts)
        self.assertLess(counts['disk slow'], 2 * 30 / 0.2)  # one sync and one other at a time

    def test_a_stalled_disk_writes_nothing_back(self):
        self.assertEqual(lost(50, [slow(10, 41, by='600s')]), 150)
        self.assertEqual(lost(50, [slow(10, 30, by='600s')]), 0)
        self.assertEqual(lost(50, [slow(45, 6, by='600s')]), 0)

    def test_a_power_loss_does_not_complete_a_stalled_sync(self):
        for seed in range(1, 5):
            self.assertEqual(lost(15, [slow(9, 7, by='600s')], {'flush.ms': 10000}, seed), 150)
        self.assertEqual(lost(15, [], {'flush.ms': 10000}), 0)

    def test_flush_messages_syncs_before_the_acknowledgement(self):
        def result(replicas, every):
            one = {**topic(config={'flush.messages': every}), 'assignment': [replicas]}
            return run(topics=[one], clients=[producer(rate='1/s', records=11)], duration='60s',
                       disk={'sync latency': '200ms', 'torn': False},
                       faults=[{'at': '10.1s', 'for': '2s', 'power loss': 'brokers'}])['counts']
        for replicas, syncs in ([1], 1), ([1, 2, 3], 2):
            counts = result(replicas, 1)
            self.assertEqual((counts['acked'], counts['lost']), (11, 0))
            self.assertAlmostEqual(counts['median write latency'], 200 * syncs, delta=30)
            # Ten are sent before the power loss, and the 8th is the last that is synced.
            self.assertEqual(result(replicas, 4)['lost'], 2)

    def test_waits_for_syncs_name_flush_messages(self):
        text = text_of(topics=[{'name': 't', 'config': {'flush.messages': 1}}],
                       disk={'sync latency': '150ms'}, clients=[producer(rate='20/s')])
        self.assertIn('the syncs that flush.messages asks for', text)
        self.assertNotIn('cause unknown', text)

    def test_a_disk_that_syncs_without_a_rest_is_not_called_slow(self):
        def text(assignment, config, disk):
            load = {'value size': '10KB', 'keys': {'uniform': [0, 999]}, 'start': '5s'}
            return text_of(topics=[{'name': 't', 'partitions': len(assignment), 'config': config,
                                    'assignment': assignment}], disk=disk,
                           clients=[producer(**load)], duration='30s')
        for assignment in [[1]], [[1, 2, 3]], [[1, 2, 3]] * 30:
            syncs = text(assignment, {'flush.messages': 1}, {'sync latency': '20ms'})
            self.assertIn('the syncs that flush.messages asks for', syncs)
            self.assertNotRegex(syncs, 'is slow|waits for follower')
        writes = text([[1]], {}, {'write latency': '20ms'})
        self.assertIn('is slow', writes)
        self.assertNotIn('flush.messages', writes)

    def test_appends_do_not_wait_for_syncs_in_the_background(self):
        for config in {}, {'flush.ms': 1}, {'segment.bytes': 1 << 20}:
            counts = run(topics=[topic(config=config), topic('u', {'flush.ms': 1})],
                         disk={'sync latency': '100ms'}, duration='60s',
                         clients=[producer(name, start='5s', config={'enable.idempotence': False},
                                           **{'value size': '1KB'})
                                  for name in 'tu'])['counts']
            self.assertLess(counts['longest write latency'], 50, config)

    def test_a_power_loss_takes_what_was_acknowledged_during_the_last_two_syncs(self):
        result = run(topics=[topic(config={'flush.ms': 1})], duration='60s',
                     cluster={'config': {'replica.high.watermark.checkpoint.interval.ms': 99000}},
                     disk={'sync latency': '100ms', 'torn': False}, clients=[producer()],
                     faults=[{'at': '12s', 'for': '2s', 'power loss': BROKER}])
        self.assertTrue(10 <= result['counts']['lost'] <= 21, result['counts'])

    def test_syncs_in_the_background_do_not_widen_flush_messages(self):
        for at in range(12000, 12400, 50):
            result = run(topics=[topic(config={'flush.ms': 1, 'flush.messages': 15})],
                         disk={'sync latency': '100ms', 'torn': False}, clients=[producer()],
                         faults=[{'at': f'{at}ms', 'for': '2s', 'power loss': BROKER}])
            self.assertLess(result['counts']['lost'], 15)

    def test_flush_ms_on_many_partitions_starves_neither_new_epochs_nor_the_quorum(self):
        counts = run(topics=[{'name': 't', 'partitions': 30, 'config': {'flush.ms': 500}}],
                     cluster={'roles': 'combined'}, disk={'sync latency': '100ms'},
                     clients=[producer(rate='600/s', keys={'uniform': [0, 999]})])['counts']
        # A follower syncs twice for each of 20 epochs, behind at most 60 syncs of flush.ms.
        self.assertLess(counts['longest write latency'], 12000)
        self.assertEqual(counts['controller changes'], 0)

    def test_a_note_says_what_flush_ms_needs_in_kafka(self):
        for interval, noted in (1000, True), (2 ** 63 - 1, False):
            text = text_of(topics=[topic(config={'flush.ms': interval})], clients=[producer()])
            self.assertEqual('log.flush.scheduler.interval.ms' in text, noted)

    def test_syncs_hold_up_a_producer_with_acks_0(self):
        careless = producer(rate='500/s', config={'acks': 0, 'enable.idempotence': False})
        counts = run(topics=[{'name': 't', 'config': {'flush.messages': 1}}], duration='400s',
                     disk={'sync latency': '10ms'}, phases=[{'chaos': '90s'}],
                     clients=[careless, {'consumer': {'assign': 't'}}])['counts']
        self.assertLess(counts['longest end-to-end latency'], 10000)

    def test_crashes_count_for_a_topic_that_is_placed_before_the_brokers_are_fenced(self):
        def report(created_at):
            faults = [*({'at': '2s', 'for': '16s', 'crash': f'broker({n})'} for n in (2, 3)),
                      {'at': f'{created_at}s', 'create topic': {'name': 'late', 'partitions': 1}},
                      {'at': f'{created_at + 11}s', 'for': '11s', 'wipe': BROKER}]
            return text_of(cluster={'config': {'min.insync.replicas': 2}}, topics=[{'name': 't'}],
                           clients=[producer(rate='5/s')], faults=faults, duration='120s')
        self.assertRegex(report(3), r'no replica may lead late-0 .*\n  3 replicas stopped')
        self.assertNotIn('no replica may lead', report(25))

    def test_a_lower_flush_interval_applies_to_what_is_written(self):
        lowered = {'at': '10s', 'change config': {'topic': 't', 'config': {'flush.ms': 100}}}
        for config in ({}, {'flush.ms': 3600000}):
            self.assertEqual((lost(15, [], config), lost(15, [lowered], config)), (150, 0))

    def test_deleted_segments_make_room(self):
        load = {'rate': '50/s', 'value size': '10KiB', 'records': 700}
        config = {'segment.bytes': 1 << 20, 'file.delete.delay.ms': 1000}
        case = {'topics': [topic('t', config), topic('u')], 'duration': '100s',
                'clients': [producer(**load), producer('u', start='50s', **load)],
                'disk': {'capacity': '10MiB'}, 'cluster': {'config': {
                    'log.retention.check.interval.ms': 1000, 'log.initial.task.delay.ms': 0}}}
        self.assertGreater(longest(run(**case), 'writes'), 1)
        deletion = {'at': '40s', 'delete records': {'partition': 't-0'}}
        self.assertEqual(longest(run(**case, faults=[deletion]), 'writes'), 0)

    def test_a_throttle_of_a_closed_connection_does_not_hide_the_disk(self):
        quotas = [{'at': at, 'set quota': {'client.id': 'p-1', 'producer_byte_rate': rate}}
                  for at, rate in (('0s', '1KB/s'), ('3s', '0B/s'))]
        crash = {'at': '4s', 'for': '1s', 'crash': 'client(p-1)'}
        result = run(topics=[topic()], faults=[*quotas, crash, slow(20, 8, by='8s')],
                     clients=[producer(name='p', rate='1/s', **{'value size': '100KB'})])
        self.assertIn('disk', result['availability']['without_writes'][0]['causes'][0]['why'])

    def test_a_pause_holds_up_a_start(self):
        down = outage({'at': '5s', 'for': '1s', 'crash': BROKER},
                      {'at': '7s', 'for': '10s', 'pause': BROKER}, cluster={'start time': '15s'})
        self.assertTrue(26 <= down <= 28, down)


class StartUp(unittest.TestCase):
    def test_elections_that_time_out_are_named(self):
        case = {'disk': {'sync latency': '500ms'}, 'clients': [producer(rate='1/s')]}
        self.assertIn('elections, so controller.quorum.election.timeout.ms', text_of(**case))
        longer = {f'controller.quorum.{one}.timeout.ms': 6000 for one in ('election', 'fetch')}
        self.assertEqual(run(**case, cluster={'config': longer})['verdict'], 'pass')

    def test_truncations_during_the_first_elections_are_no_incident(self):
        cases = ({'disk': {'sync latency': '200ms'}, 'clients': [producer(rate='1/s')],
                  'seed': seed} for seed in range(1, 20))
        case = next(one for one in cases if run(**one)['counts']['truncations'] > 0)
        self.assertNotIn('truncat', text_of(**case))


if __name__ == '__main__':
    unittest.main()
