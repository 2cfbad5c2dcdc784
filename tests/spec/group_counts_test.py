#!/usr/bin/env python3
"""The counts of consumer groups, in runs whose right answer is known. Runs $LOGARIUM."""

import json
import unittest

from verdict_test import Case, call, member, producer, run

KIP_848 = {'group.protocol': 'consumer'}
KEYS = {'uniform': [0, 999]}
TOPICS = [{'name': 't'}, {'name': 'u', 'partitions': 10}]
WRITERS = [producer(name, rate='20/s', keys=KEYS) for name in 'tu']


def phases(chaos):
    return [{'chaos': chaos}, {'heal': 'all'}, {'quiesce': '60s'}]


def counts(*members, faults=(), topics=TOPICS):
    return run(
        duration='100s',
        phases=phases('30s'),
        topics=topics,
        faults=list(faults),
        clients=[*WRITERS, *members],
    )['counts']


class GroupCounts(Case):
    def test_a_run_does_not_end_during_a_rebalance(self):
        def ending(chaos):
            result = run(
                duration='100s',
                phases=phases(chaos),
                topics=[TOPICS[1]],
                clients=[WRITERS[1], member(topics='u', config=KIP_848)],
                faults=[{'at': '20.5s', 'join': 'g'}],
            )['counts']
            return [
                result[name] for name in ('rebalances', 'partitions moved', 'longest rebalance')
            ]

        early, late = ending('21s'), ending('40s')
        self.assertEqual((early[:2], late[:2]), ([2, 5], [2, 5]))
        self.assertAlmostEqual(early[2], late[2], delta=100)

    def test_a_new_topic_has_no_owner_until_the_next_heartbeat(self):
        result = counts(
            member(topics=['t', 'u'], config=KIP_848),
            topics=TOPICS[:1],
            faults=[{'at': '1s', 'create topic': {'name': 'u', 'partitions': 2}}],
        )
        self.assertAlmostEqual(result['time without owner'], 4000, delta=200)

    def test_the_topic_of_a_later_member_waits_for_the_first_rebalance(self):
        result = counts(member(name='w'), member(name='x', topics='u', start='1s'))
        # The delay of 3 s begins again once.
        self.assertAlmostEqual(result['partition-seconds without owner'], 6 + 10 * 5, delta=1)

    def test_a_subscription_counts_although_the_coordinator_does_not_know_it(self):
        cut = {'from': 'client(w-1)', 'to': 'coordinator(g)'}
        result = counts(
            member(name='w'),
            faults=[
                {'at': '10s', 'for': '15s', 'cut': cut},
                {'at': '11s', 'subscribe': {'target': 'client(w-1)', 'topics': ['t', 'u']}},
            ],
        )
        self.assertGreater(result['time without owner'], 3000 + 14000)

    def test_the_lag_of_a_topic_whose_subscriber_left_does_not_drain(self):
        members = member(name='w'), member(name='x', topics='u')
        self.assertLess(counts(*members)['lag drain time'], 1000)
        result = counts(*members, faults=[{'at': '10s', 'leave': 'client(x-1)'}])
        self.assertEqual(result['lag drain time'], 60000)

    def test_members_of_both_protocols_may_start_together(self):
        for seed in '1234':
            result = run(
                '--seed',
                seed,
                topics=TOPICS,
                clients=[*WRITERS, member(name='w'), member(name='x', topics='u', config=KIP_848)],
            )
            self.assertEqual((result['verdict'], result['counts']['undelivered']), ('pass', 0))

    def test_a_topic_whose_only_subscriber_stopped_is_no_pass(self):
        refused = member(name='x', topics='u', start='5s', config={'session.timeout.ms': 4000})
        result = run(topics=TOPICS, clients=[*WRITERS, member(name='w'), refused])
        self.assertEqual(result['verdict'], 'inconclusive')
        self.assertIn('x-1 has stopped reading', str(result['reasons']))

    def test_a_stopped_member_is_no_cause_for_a_topic_of_others(self):
        refused = member(name='x', topics='u', config={'session.timeout.ms': 4000})
        result = run(
            topics=TOPICS,
            clients=[WRITERS[0], member(name='w'), refused],
            faults=[{'at': '10s', 'for': '15s', 'leave': 'client(w-1)'}],
        )
        self.assertNotIn('x-1', str(result['availability']['without_reads']))

    def test_shrink_removes_a_fault_that_the_failure_does_not_need(self):
        slow = member(processing={'per record': '80ms'}, config={'max.poll.records': 10})
        done = call(
            ['shrink'],
            {
                'duration': '100s',
                'phases': phases('30s'),
                'clients': [WRITERS[0], slow],
                'faults': [
                    {'at': '1s', 'move leader': {'partition': 't-0', 'to': 'follower(t-0)[0]'}}
                ],
                'expect': {'at most': {'lag drain time': '10s'}},
            },
        )
        self.assertEqual(json.loads(done.stdout).get('faults', []), [], done.stderr)


if __name__ == '__main__':
    unittest.main()
