#!/usr/bin/env python3
"""Waits that the assignment interval of KIP-848 groups causes. Finds the program in $LOGARIUM."""

import unittest

from long_faults_verdict_test import fault, lasted
from verdict_test import Case, member, producer, run

INTERVAL = 'group.consumer.assignment.interval.ms'


def handover(*faults, config=None):
    """The second member's join gets an assignment at 11 s, and the first member leaves at 15 s."""
    members = [member(name=name, start=start, config={'group.protocol': 'consumer'})
               for name, start in (('first', '0s'), ('second', '11s'))]
    config = {'group.consumer.heartbeat.interval.ms': 1000, **(config or {})}
    return run('--explain', clients=[producer(), *members], cluster={'config': config},
               faults=[fault(15, 'leave', 'client(first-1)'), *faults], duration='90s')


class AssignmentInterval(Case):
    def test_a_member_waits_for_the_rest_of_the_interval(self):
        result = handover(config={INTERVAL: 9500})
        self.wait(result, 'without_reads', 5.5, 9.5, 'group rebalancing', INTERVAL)
        self.assertAlmostEqual(lasted(result, 'reads', 'delays the next'), 5.5, delta=0.6)
        tried = next(one for one in result['experiments'] if one['setting'] == INTERVAL)
        self.assertTrue(tried['effect'], tried)

    def test_an_interval_that_has_passed_is_no_cause(self):
        self.assertNotIn(INTERVAL, str(handover()['availability']))

    def test_a_clock_that_goes_back_extends_the_interval(self):
        step = fault(12, 'clock step', {'target': 'coordinator(g)', 'by': '-30s'})
        result = handover(step)
        self.assertEqual(result['verdict'], 'pass')
        self.assertAlmostEqual(lasted(result, 'reads', 'clock of broker'), 26, delta=1)
        self.assertNotIn('clock', str(handover(step, config={INTERVAL: 0})['availability']))

    def test_the_clock_of_a_client_plays_no_part(self):
        step = fault(12, 'clock step', {'target': 'client(second-1)', 'by': '-30s'})
        self.assertEqual(handover(step)['availability']['without_reads'], [])
        result = handover(step, config={INTERVAL: 9500})
        self.assertAlmostEqual(lasted(result, 'reads', 'delays the next'), 5.5, delta=0.6)
        self.assertNotIn('clock', str(result['availability']))

    def test_a_clock_that_goes_forward_ends_the_interval(self):
        step = fault(12, 'clock step', {'target': 'coordinator(g)', 'by': '30s'})
        result = handover(step, config={INTERVAL: 9500})
        self.assertEqual((result['availability']['without_reads'], result['experiments']), ([], []))

    def test_it_is_no_cause_while_the_successor_cannot_take_over(self):
        beats = {'from': 'client(second-1)', 'api': 'ConsumerGroupHeartbeat'}
        for kind, what, why in (('pause', 'client(second-1)', 'member hangs'),
                                ('filter', beats, 'messages dropped')):
            result = handover(fault(14, kind, what, 20), config={INTERVAL: 9500})
            self.wait(result, 'without_reads', 18.5, 20.5, why)
            self.assertNotIn('assignment', str((result['availability'], result['experiments'])))

    def test_a_delay_beyond_the_run_is_named_and_violates_nothing(self):
        result = handover(config={INTERVAL: 3_600_000})
        self.assertEqual(result['verdict'], 'inconclusive')
        self.assertIn('its assignment interval ends in', str(result))

    def test_rebalances_that_a_healed_clock_has_delayed_do_not_count_as_new(self):
        config = {'group.protocol': 'consumer', 'max.poll.interval.ms': 10000,
                  'metadata.max.age.ms': 5000}
        members = [member(group=name, name=name, count=2, config=config) for name in 'gh']
        faults = [fault(15, 'clock step', {'target': 'brokers', 'by': '200s'}),
                  fault(20, 'crash', ['client(g-1)', 'client(h-1)'], 2)]
        result = run(topics=[{'name': 't', 'partitions': 2}], duration='400s', faults=faults,
                     clients=[producer(rate='5/s', keys={'uniform': [0, 99]}), *members],
                     phases=[{'chaos': '30s'}, {'heal': 'all'}, {'quiesce': '370s'}])
        self.assertEqual(result['verdict'], 'pass', result['violations'])
        self.assertGreater(lasted(result, 'reads', 'clock of broker'), 100)


if __name__ == '__main__':
    unittest.main()
