#!/usr/bin/env python3
"""Wrong clocks that move a timeout or retention are named. Finds the program in $LOGARIUM."""

import unittest

from long_faults_verdict_test import fault
from retention_clues_verdict_test import clock, report
from verdict_test import COMMITTED, Case, producer, run


def transfers(pause, timeout_ms):
    return {'transfers': {'name': 'b', 'topic': 't', 'start': '5s', 'pause': pause, 'rate': '1/s',
                          'producer config': {'transaction.timeout.ms': timeout_ms}}}


def causes(result, kind):
    return [cause for wait in result['availability'][kind] for cause in wait['causes']]


class Transactions(Case):
    def abandoned(self, *faults):
        reader = {'consumer': {'assign': 't', 'config': COMMITTED}}
        return causes(run(duration='140s', clients=[producer(), transfers('8s', 10_000), reader],
                          faults=[fault(10, 'crash', 'client(b-1)'), *faults]), 'without_reads')

    def test_a_clock_that_goes_back_delays_the_abort_by_as_much(self):
        for seconds in 25, 60:
            back = fault(11, 'clock offset', {'target': 'brokers', 'by': f'-{seconds}s'})
            first = self.abandoned(back)[0]
            self.assertIn("the coordinator's clock has gone back", first['text'])
            self.assertAlmostEqual(first['lasted_s'], seconds, delta=0.5)
            self.assertFalse(first.get('setting'))

    def test_a_clock_that_was_behind_all_along_is_not_named(self):
        for faults in [], [fault(0, 'clock offset', {'target': 'brokers', 'by': '-60s'})]:
            found = self.abandoned(*faults)
            self.assertTrue(found)
            self.assertNotIn('clock', str(found))

    def test_a_clock_that_jumps_ahead_is_named_only_if_the_timeout_was_not_over(self):
        step = fault(8, 'clock step', {'target': 'brokers', 'by': '2m'})
        for timeout_ms, faults in (60_000, [step]), (3000, []), (9000, [step]):
            result = run(duration='70s', clients=[transfers('15s', timeout_ms)], faults=faults)
            found = str(causes(result, 'without_commits'))
            self.assertIn('transaction timed out', found)
            self.assertEqual('its clock has gained' in found, timeout_ms > 15_000)


class Timeouts(Case):
    def test_a_long_jump_has_a_note_on_the_timeouts_that_it_moves_in_kafka(self):
        for by, noted in ('-1h', True), ('10s', True), ('2s', False):
            step = fault(5, 'clock step', {'target': 'broker(1)', 'by': by})
            result = run(duration='20s', clients=[producer()], faults=[step])
            self.assertEqual('replica.lag.time.max.ms' in str(result['remarks']), noted)


class Retention(Case):
    def test_a_followers_clock_is_named_only_if_it_then_leads(self):
        for ahead, named in ('broker(2)', True), ('broker(3)', False):
            text = report([*clock(ahead, '8d'), fault(30, 'stop', 'broker(1)')])
            self.assertEqual('broker-2 deleted records of t before retention.ms' in text, named)
            self.assertNotIn('broker-3 deleted', text)


class FutureTimestamps(Case):
    def test_only_kafka_4_refuses_them_by_default(self):
        """20 records a second for 20 s."""
        ahead = {'at': '5s', 'for': '20s', 'clock offset': {'target': 'clients', 'by': '2h'}}
        limit = '--set', 'message.timestamp.after.max.ms=3600000'
        for mode, options, failed in (('kraft', (), 400), ('zookeeper', (), 0),
                                      ('zookeeper', limit, 400)):
            result = run(*options, cluster={'metadata': mode}, clients=[producer(rate='20/s')],
                         faults=[ahead], phases=[{'chaos': '30s'}])
            self.assertAlmostEqual(result['counts']['failed'], failed, delta=2)


if __name__ == '__main__':
    unittest.main()
