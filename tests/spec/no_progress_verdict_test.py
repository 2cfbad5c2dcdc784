#!/usr/bin/env python3
"""Groups that read the same records again and again. Finds the program in $LOGARIUM."""

import unittest

from long_faults_verdict_test import fault
from verdict_test import COMMITTED, Case, copier, member, producer, run

PHASES = [{'chaos': '60s'}, {'heal': 'all'}, {'quiesce': '60s'}]
BURST = producer(rate='1000/s', records=100)


def crashes(*times):
    return [{'at': f'{at}s', 'crash': 'members(g)', 'for': '200ms'} for at in times]


class LatePolls(Case):
    def static_member(self, per_poll):
        config = {'max.poll.interval.ms': 5000, 'fetch.min.bytes': 1000000,
                  'fetch.max.wait.ms': 3000}
        return run(clients=[BURST, member(static=True, start='5s', config=config,
                                          processing={'per poll': per_poll})])

    def test_a_static_member_that_never_commits_has_not_converged(self):
        for per_poll in '5300ms', '9100ms', '13300ms':
            result = self.static_member(per_poll)
            self.assertEqual((result['verdict'], result['counts']['lag']), ('inconclusive', 100))
        self.assertEqual(self.static_member('4s')['verdict'], 'pass')

    def test_they_are_the_cause_of_a_copiers_failed_transactions(self):
        for protocol in 'classic', 'consumer':
            config = {'consumer config': {'max.poll.interval.ms': 5000, 'group.protocol': protocol}}
            slow = copier(**{'from': 't'}, start='2s', processing={'per record': '100ms'}, **config)
            result = run(topics=[{'name': 't'}, {'name': 'out'}], phases=PHASES,
                         clients=[BURST, slow])
            cause = result['availability']['without_commits'][0]['causes'][0]
            self.assertEqual(cause.get('setting'), 'max.poll.interval.ms', cause)

    def test_a_poll_that_outlasts_the_bound_of_l7_is_no_violation(self):
        late = member(config={'max.poll.interval.ms': 5000}, processing={'per poll': '40s'})
        for quiesce in '200s', '215s', '230s':
            result = run(topics=[{'name': 't', 'partitions': 4}],
                         clients=[producer(keys={'uniform': [0, 99]}), late],
                         phases=[*PHASES[:2], {'quiesce': quiesce}])
            self.assertEqual((result['verdict'], result['violations']), ('inconclusive', []))

    def test_a_static_member_may_find_its_own_place_taken(self):
        late = member(static=True, config={'max.poll.interval.ms': 5000},
                      processing={'per poll': '7s'})
        result = run(cluster={'config': {'group.max.size': 1}}, clients=[BURST, late],
                     phases=[*PHASES[:2], {'quiesce': '400s'}])
        self.assertIn('GROUP_MAX_SIZE_REACHED', str(result['reasons']))
        self.assertEqual(result['violations'], [])

    def test_a_member_that_is_leaving_does_not_lack_an_offset(self):
        late = member(config={'max.poll.interval.ms': 2000}, processing={'per poll': '3s'})
        lost = fault(0, 'filter', {'api': 'LeaveGroup', 'silent': True}, 40)
        result = run(clients=[producer(rate='10/s'), late], faults=[lost], phases=PHASES)
        self.assertGreater(result['counts']['seconds without reads'], 20)
        self.assertNotIn('auto.offset.reset', str(result))


class CrashLoops(Case):
    def commit_wait(self, faults, **more):
        result = run(clients=[producer(rate='20/s'), member(static=True, **more)], faults=faults,
                     phases=PHASES)
        return result, result['counts']['seconds without offset commits']

    def test_offsets_wait_from_the_first_restart_to_the_next_commit(self):
        # The last process starts at 40.2 s, and commits 5 s later.
        result, _ = self.commit_wait(crashes(*range(12, 41, 4)))
        cause = self.wait(result, 'without_offset_commits', 32.5, 33.5, 'client down')
        self.assertIn('keeps crashing', cause['text'])

    def test_crashes_with_commits_between_them_are_no_loop(self):
        self.assertEqual(self.commit_wait(crashes(12))[1], 0)
        self.assertEqual(self.commit_wait(crashes(12, 20, 28, 36))[1], 0)

    def test_a_commit_of_the_same_offset_is_no_progress(self):
        slow = member(config={'group.protocol': 'consumer'}, processing={'per poll': '60s'})
        result = run(clients=[producer(rate='10/s'), slow],
                     faults=[{'every': '10s', 'for': '1s', 'stop': 'members(g)', 'times': 99}],
                     phases=[{'chaos': '200s'}, {'heal': 'all'}, {'quiesce': '400s'}])
        # Each stop has 30 s of grace. The last process starts at 200 s.
        cause = self.wait(result, 'without_offset_commits', 215, 225, 'client down')
        self.assertIn('keeps being stopped', cause['text'])

    def test_each_start_may_be_at_another_offset(self):
        result, _ = self.commit_wait(crashes(*range(7, 41, 3)), **{'from': 'latest'})
        self.wait(result, 'without_offset_commits', 37, 39, 'client down')

    def test_idle_time_and_a_long_downtime_are_no_loop(self):
        for commit in 'automatic', 'after processing':
            idle = member(static=True, commit=commit, processing={'per poll': '5s'},
                          **{'from': 'latest'})
            result = run(clients=[producer(rate='20/s', records=190), idle],
                         faults=crashes(7, 10, 50), phases=PHASES)
            self.assertLess(result['counts']['seconds without offset commits'], 10, commit)
        down = [*crashes(12), fault(14, 'crash', 'members(g)', 30)]
        self.assertEqual(self.commit_wait(down)[1], 0)

    def test_long_downtimes_in_a_row_are_a_loop(self):
        # Each process lives for 4 s, less than auto.commit.interval.ms. The last starts at 76 s.
        faults = [fault(at, 'crash', 'members(g)', 12) for at in (16, 32, 48, 64)]
        result = run(clients=[producer(rate='20/s'), member(static=True)], faults=faults,
                     phases=[{'chaos': '100s'}])
        self.wait(result, 'without_offset_commits', 51, 55, 'client down')

    def test_a_copier_waits_through_its_downtimes_unless_another_member_commits(self):
        faults = [fault(at, 'crash', 'client(c-1)', 12) for at in (16, 33, 50, 67)]
        for members, least, most in (1, 60, 80), (2, 0, 9):
            worker = copier(name='c', count=members, processing={'per poll': '3s'},
                            **{'consumer config': {'session.timeout.ms': 6000}})
            result = run(topics=[{'name': 'in', 'partitions': 2}, {'name': 'out'}], faults=faults,
                         clients=[producer('in', rate='20/s', keys={'uniform': [0, 99]}), worker],
                         phases=[{'chaos': '100s'}])
            waited = result['counts']['seconds without commits']
            self.assertTrue(least <= waited <= most, (members, waited))

    def test_a_member_that_never_commits_does_not_wait_to(self):
        manual = {'enable.auto.commit': False}
        self.assertEqual(self.commit_wait(crashes(12, 16, 20), config=manual)[1], 0)

    def test_a_copier_whose_outputs_fail_commits_nothing(self):
        def limit(at, most):
            config = {'max.message.bytes': most}
            return fault(at, 'change config', {'topic': 'out', 'config': config})
        result = run(topics=[{'name': 'in'}, {'name': 'out'}], phases=PHASES,
                     clients=[producer('in', rate='20/s'), copier(guarantee='at least once')],
                     faults=[limit(10, 50), limit(30, 1000000)])
        wait = result['availability']['without_offset_commits'][0]
        self.assertAlmostEqual(wait['total_s'], 20, delta=1)
        self.assertEqual(wait['causes'][0].get('error'), 'MESSAGE_TOO_LARGE')


class FirstRebalance(Case):
    def stall(self, faults):
        clients = [producer(rate='10/s'), member(name='a', count=2), member(name='b')]
        return run(clients=clients, faults=faults, phases=PHASES)['counts']['seconds without reads']

    def test_only_the_usual_delay_is_left_out(self):
        self.assertEqual(self.stall([]), 0)
        # It is extended by 3 s for as long as members come, and the first 6 s are usual.
        restarts = {'every': '2s', 'for': '500ms', 'stop': 'client(b-1)', 'times': 20}
        self.assertAlmostEqual(self.stall([restarts]), 39, delta=3)


class SlowTransactions(Case):
    def test_a_healthy_follower_is_not_blamed(self):
        auditor = {'consumer': {'assign': 'out', 'config': COMMITTED}}
        for per_record in '200ms', '300ms':
            slow = copier(**{'from': 't'}, start='2s', processing={'per record': per_record})
            result = run(topics=[{'name': 't'}, {'name': 'out'}], phases=PHASES,
                         clients=[BURST, slow, auditor])
            self.assertIn('open transaction', str(result['availability']['without_reads']))
            self.assertNotIn('follower', str(result['availability']['without_reads']))


if __name__ == '__main__':
    unittest.main()
