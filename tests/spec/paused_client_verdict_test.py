#!/usr/bin/env python3
"""Waits of clients that are paused with work in hand. Finds the program in $LOGARIUM."""

import unittest

from long_faults_verdict_test import fault
from verdict_test import Case, member, producer, run


class LastRecord(Case):
    """The only record is polled at 10 s, and takes until 15 s."""

    def paused(self, seconds, *others, commit='after processing', more=()):
        worker = member(name='w', commit=commit, processing={'per poll': '5s'})
        return run(clients=[producer(rate='1000/s', start='10s', records=1), worker, *others],
                   faults=[fault(11, 'pause', 'client(w-1)', seconds), *more],
                   phases=[{'chaos': '90s'}, {'heal': 'all'}, {'quiesce': '100s'}])

    def test_it_waits_until_the_member_goes_on(self):
        for commit in 'after processing', 'before processing':
            result = self.paused(20, commit=commit)
            self.wait(result, 'without_reads', 15, 16.5, 'member hangs')
            self.assertEqual((result['counts']['lag'], result['counts']['skipped']), (0, 0))

    def test_it_waits_until_another_member_takes_over(self):
        result = self.paused(70, member(name='v', commit='after processing', start='12s'))
        self.wait(result, 'without_reads', 37, 44, 'member hangs', 'session.timeout.ms')

    def test_after_a_crash_it_waits_unless_the_group_has_committed_past_it(self):
        for commit, least, most in ('before processing', 4, 5), ('after processing', 40, 70):
            result = self.paused(20, commit=commit, more=[fault(20, 'crash', 'client(w-1)', 40)])
            wait = result['availability']['without_reads'][0]
            self.assertTrue(least <= wait['total_s'] <= most, wait)

    def test_a_pause_that_delays_nothing_is_no_wait(self):
        self.assertEqual(self.paused(3)['availability']['without_reads'], [])


class Producers(Case):
    def test_one_that_is_paused_between_two_records_waits(self):
        result = run(clients=[producer(name='x', rate='10/s')], duration='80s',
                     faults=[fault(10.05, 'pause', 'client(x-1)', 40)],
                     expect={'at most': {'seconds without acks': 5}})
        self.wait(result, 'without_acks', 39.8, 40.1, 'client paused')
        self.assertFalse(result['as_expected'])
        self.assertEqual(result['counts']['seconds without writes'], 0)

    def test_short_pauses_count_from_the_record_that_was_due(self):
        result = run(clients=[producer(name='x', rate='20/s')],
                     faults=[fault(at + 0.03, 'pause', 'client(x-1)', 1.4) for at in (5, 10, 15)])
        self.wait(result, 'without_acks', 3.9, 4.3, 'client paused')

    def test_transfers_wait_between_two_transactions(self):
        result = run(clients=[{'transfers': {'name': 'x', 'topic': 't', 'rate': '1/s'}}],
                     faults=[fault(10.6, 'pause', 'client(x-1)', 20)])
        self.wait(result, 'without_acks', 19, 20.1, 'client paused')

    def test_one_that_has_sent_everything_does_not(self):
        result = run(clients=[producer(name='x', rate='10/s', records=50)],
                     faults=[fault(10, 'pause', 'client(x-1)', 20)])
        self.assertEqual(result['availability']['without_acks'], [])


class Transactions(Case):
    def waits(self, length, at):
        writer = producer(name='x', rate='0.1/s', **{'transaction duration': length})
        return run(clients=[writer], faults=[fault(at, 'pause', 'client(x-1)', 30)],
                   duration='80s')

    def test_an_open_one_waits_from_when_its_commit_is_due(self):
        self.wait(self.waits('5s', 12), 'without_commits', 26.5, 27.5, 'client paused')

    def test_a_pause_between_two_is_no_wait_for_a_commit(self):
        self.assertEqual(self.waits('1s', 12)['availability']['without_commits'], [])


if __name__ == '__main__':
    unittest.main()
