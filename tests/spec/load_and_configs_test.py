#!/usr/bin/env python3
"""The load lasts as long as chaos, and configs that conflict or do nothing are handled."""

import unittest

from verdict_test import call, member, producer, run

BAD_INPUT = 3


class Load(unittest.TestCase):
    def acked(self, fault, **more):
        """20 records a second, until 40 s."""
        return run(clients=[producer(rate='20/s', **more)], faults=[fault])['counts']['acked']

    def test_a_client_that_a_fault_starts_early_sends_to_the_end(self):
        restart = {'at': '2s', 'restart': 'client(producer-1)'}
        self.assertAlmostEqual(self.acked(restart, start='20s'), 38 * 20, delta=1)

    def test_a_fast_clock_sends_more_and_as_long(self):
        drift = {'at': '0s', 'clock drift': {'target': 'clients', 'drift': '500000ppm'}}
        self.assertAlmostEqual(self.acked(drift), 40 * 30, delta=1)

    def test_a_client_waits_for_its_machine_to_have_power(self):
        off = {'at': '2s', 'for': '15s', 'power loss': 'clients'}
        self.assertAlmostEqual(self.acked(off, start='5s'), 23 * 20, delta=1)
        self.assertAlmostEqual(self.acked(off, start='20s'), 20 * 20, delta=1)

    def test_records_of_a_member_that_left_are_pending_unless_it_committed_them(self):
        for commit, lost in ('after processing', False), ('before processing', True):
            result = run(duration='90s', faults=[{'at': '6s', 'leave': 'members(g)'}],
                         clients=[producer(),
                                  member(commit=commit, processing={'per poll': '40s'})])
            self.assertEqual(result['counts']['never processed'] > 0, lost)

    def test_a_delay_beyond_the_end_of_chaos_is_named(self):
        faults = [{'label': 'a', 'at': '1s', 'stop': 'broker(1)'},
                  {'after': 'a', 'delay': '50s', 'crash': 'broker(2)'}]
        self.assertIn('chaos ended before its `delay`', call(['run'], {'faults': faults}).stdout)


class Configs(unittest.TestCase):
    def test_drawn_values_that_conflict_are_drawn_again(self):
        config = {'broker.heartbeat.interval.ms': {'pick': [500, 3000]},
                  'broker.session.timeout.ms': {'pick': [2000, 9000]}}
        timeouts = {'request.timeout.ms': {'pick': [1000, 9000]},
                    'delivery.timeout.ms': {'pick': [5000, 20000]}}
        for seed in range(1, 21):
            result = run(seed=seed, duration='3s', cluster={'config': config},
                         clients=[producer(config=timeouts)])
            self.assertEqual(result['verdict'], 'pass')

    def test_a_conflict_at_one_broker_is_an_input_error(self):
        own = [{'broker': 1, 'config': {'broker.heartbeat.interval.ms': 10000}}]
        done = call(['run'], {'cluster': {'per broker': own}})
        self.assertEqual(done.returncode, BAD_INPUT)
        self.assertIn('per broker[0]', done.stderr)

    def test_a_config_of_the_other_group_protocol_is_noted(self):
        config = {'group.max.size': 5, 'group.consumer.max.size': 5}
        for protocol, unused in zip(('consumer', 'classic'), config):
            case = {'duration': '9s', 'cluster': {'config': config},
                    'clients': [member(config={'group.protocol': protocol})]}
            self.assertIn(f'group.protocol={protocol}: {unused}\n', call(['run'], case).stdout)

    def test_a_default_may_be_set_beside_a_change(self):
        case = {'duration': '3s', 'clients': [producer()]}
        self.assertEqual(call(['run'], case, '--set', 'acks=all').returncode, BAD_INPUT)
        both = call(['run'], case, '--set', 'acks=all', '--set', 'linger.ms=20')
        self.assertIn('already in force before --set: acks=all', both.stdout)

    def test_kafkas_default_may_be_set_where_another_value_holds(self):
        case = {'duration': '6s', 'clients': [producer(), member()],
                'topics': [{'name': 't', 'replication.factor': 2}],
                'cluster': {'brokers': 2, 'config': {'log.retention.minutes': 1}}}
        for setting in ('offsets.topic.replication.factor=3', 'retention.ms=7d',
                        'auto.create.topics.enable=true'):
            self.assertNotEqual(call(['run'], case, '--set', setting).returncode, BAD_INPUT)

    def test_an_assigned_offsets_topic_needs_no_third_broker(self):
        topics = [{'name': name, 'assignment': [[1]]} for name in ('t', '__consumer_offsets')]
        result = run(duration='9s', cluster={'brokers': 2}, topics=topics,
                     clients=[producer(), member()])
        self.assertEqual(result['counts']['consumed'], result['counts']['acked'])

    def test_a_name_that_an_unnamed_client_has_too_is_refused_in_limits(self):
        case = {'clients': [producer(), producer(), producer(name='producer-2')],
                'expect': {'at least': {'acked of client producer-2': 1}}}
        self.assertIn('rename one', call(['run'], case).stderr)


if __name__ == '__main__':
    unittest.main()
