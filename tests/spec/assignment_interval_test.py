#!/usr/bin/env python3
"""Waits that the assignment interval of KIP-848 groups causes. Finds the program in $LOGARIUM."""

import unittest

from long_faults_verdict_test import fault, lasted
from verdict_test import Case, member, producer, run

INTERVAL = 'group.consumer.assignment.interval.ms'


def restarts(*faults, config=None, **more):
    """The only member is away from 10 s to 11 s, and from 13 s to 15 s."""
    leaves = [fault(10, 'leave', 'members(g)', 1), fault(13, 'leave', 'members(g)', 2)]
    config = {'group.consumer.heartbeat.interval.ms': 1000, **(config or {})}
    return run('--explain', clients=[producer(), member(config={'group.protocol': 'consumer'})],
               cluster={'config': config}, faults=[*leaves, *faults], duration='90s', **more)


class AssignmentInterval(Case):
    def test_a_member_waits_for_the_rest_of_the_interval(self):
        result = restarts(config={INTERVAL: 9500})
        self.wait(result, 'without_reads', 5.5, 9.5, 'group rebalancing', INTERVAL)
        self.assertAlmostEqual(lasted(result, 'reads', 'delays the next'), 5.5, delta=0.6)
        tried = next(one for one in result['experiments'] if one['setting'] == INTERVAL)
        self.assertTrue(tried['effect'], tried)

    def test_an_interval_that_has_passed_is_no_cause(self):
        self.assertNotIn(INTERVAL, str(restarts()['availability']))

    def test_a_clock_that_goes_back_extends_the_interval(self):
        step = fault(12, 'clock step', {'target': 'coordinator(g)', 'by': '-30s'})
        result = restarts(step)
        self.assertEqual(result['verdict'], 'pass')
        self.assertAlmostEqual(lasted(result, 'reads', 'clock of broker'), 26, delta=1)
        self.assertNotIn('clock', str(restarts(step, config={INTERVAL: 0})['availability']))

    def test_a_delay_beyond_the_run_is_named_and_violates_nothing(self):
        result = restarts(fault(12, 'clock step', {'target': 'coordinator(g)', 'by': '-1h'}))
        self.assertEqual(result['verdict'], 'inconclusive')
        self.assertIn("the coordinator's clock is behind", str(result))


if __name__ == '__main__':
    unittest.main()
