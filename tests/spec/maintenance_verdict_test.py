#!/usr/bin/env python3
"""Figures and causes of everyday operations: rolling restarts, slow members and handovers. Finds
the program in $LOGARIUM."""

import unittest

from restarts_verdict_test import causes
from verdict_test import Case, copier, member, producer, run

KEYS = {'uniform': [0, 9999]}
MIN_ISR = {'min.insync.replicas': 2}
SESSION = 'broker.session.timeout.ms'


def restarts(*times):
    return [{'at': f'{at}s', 'restart': f'broker({i + 1})'} for i, at in enumerate(times)]


def rolled(faults, *options):
    return run(*options, topics=[{'name': 't', 'assignment': [[3, 1, 2]], 'config': MIN_ISR}],
               clients=[producer(rate='10/s')], faults=faults)


class RollingRestart(Case):
    def test_the_old_session_decides_how_long_too_few_replicas_are_in_sync(self):
        result = rolled(restarts(10, 16))
        cause = self.wait(result, 'without_writes', 5, 8, 'under min ISR', SESSION)
        self.assertIn('broker-1 has restarted and waits for its old session', cause['text'])
        self.assertNotIn('broker-2', str(causes(result, 'without_writes')))
        control = rolled(restarts(10, 16), '--set', f'{SESSION}=3000')
        self.assertEqual(control['counts']['seconds without writes'], 0)

    def test_brokers_that_stay_down_for_longer_wait_for_no_session(self):
        result = rolled([{'at': '10s', 'for': '20s', 'stop': ['broker(1)', 'broker(2)']}])
        self.wait(result, 'without_writes', 19, 23, 'under min ISR', 'min.insync.replicas')
        self.assertNotIn('session', str(causes(result, 'without_writes')))

    def test_min_isr_is_still_named_for_the_time_before_the_restart(self):
        result = rolled([{'at': '10s', 'for': '6s', 'stop': ['broker(1)', 'broker(2)']}])
        self.assertEqual([cause['setting'] for cause in causes(result, 'without_writes')[:2]],
                         ['min.insync.replicas', SESSION])

    def test_a_partition_without_a_leader_waits_for_the_broker_that_returns_first(self):
        (leaderless,) = (cause for cause in causes(rolled(restarts(10, 15, 20)), 'without_writes')
                         if cause['why'] == 'no leader')
        self.assertIn('broker-2 has restarted', leaderless['text'])

    def test_a_coordinator_that_waits_for_a_restarted_replica_names_its_topic(self):
        offsets = {'name': '__consumer_offsets', 'assignment': [[3, 1, 2]], 'config': MIN_ISR}
        result = run(cluster={'brokers': 4}, faults=restarts(10, 12),
                     topics=[{'name': 't', 'assignment': [[3, 4]]}, offsets],
                     clients=[producer(rate='10/s'), member(commit='after processing')])
        self.wait(result, 'without_offset_commits', 5, 12, '__consumer_offsets: under min ISR',
                  SESSION)

    def test_a_wait_that_moves_to_another_partition_is_no_gain(self):
        topic = {'name': 't', 'assignment': [[1, 2], [2, 3], [3, 1]], 'config': MIN_ISR}
        case = {'topics': [topic], 'clients': [producer(rate='100/s')], 'duration': '100s',
                'faults': restarts(10, 30, 50), 'seed': 2}
        (tried,) = (one for one in run('--explain', **case)['experiments']
                    if one['setting'] == SESSION)
        options = [word for one in tried['set'] for word in ('--set', one)]
        control = run(*options, **case)['availability']['without_writes']
        self.assertEqual(tried['wait'], 'writes to t')
        self.assertAlmostEqual(tried['after_s'], control[0]['total_s'], delta=1.5)

    def test_a_single_replica_is_named(self):
        for replicas in [1], [1, 2]:
            result = run(topics=[{'name': 't', 'assignment': [replicas]}], clients=[producer()],
                         faults=[{'at': '10s', 'for': '20s', 'stop': ['broker(1)', 'broker(2)']}])
            self.assertEqual('the replication factor is 1' in str(causes(result, 'without_writes')),
                             len(replicas) == 1)

    def test_a_limit_on_reads_points_to_the_one_on_replication(self):
        def notes(*counts):
            return str(run(
                topics=[{'name': 't', 'config': {'min.insync.replicas': 3}}],
                clients=[producer(rate='10/s', config={'acks': '1'}), member()],
                faults=[{'at': '10s', 'for': '15s', 'stop': 'follower(t-0)'}],
                expect={'at most': dict.fromkeys(counts, 5)})['remarks'])
        self.assertIn('above the high watermark', notes('seconds without reads'))
        self.assertNotIn('above the high watermark',
                         notes('seconds without reads', 'seconds without replication'))


class SlowMembers(Case):
    def test_late_polls_are_the_cause_although_another_member_polls_in_time(self):
        def with_limit(limit):
            slow = member(name='slow', processing={'per poll': '15s'},
                          config={'max.poll.interval.ms': limit})
            return run(duration='100s', topics=[{'name': 't', 'partitions': 4}],
                       clients=[producer(rate='20/s', keys=KEYS), member(name='ok'), slow])
        self.wait(with_limit(10000), 'without_reads', 8, 12, 'late polls', 'max.poll.interval.ms')
        self.assertEqual(with_limit(30000)['counts']['seconds without reads'], 0)

    def test_a_later_rebalance_does_not_follow_from_them(self):
        slow = member(name='slow', processing={'per poll': '15s'},
                      config={'max.poll.interval.ms': 10000})
        result = run(duration='120s', topics=[{'name': 't', 'partitions': 6}],
                     clients=[producer(rate='20/s', keys=KEYS), member(count=2), slow],
                     faults=[{'at': '22s', 'crash': 'client(slow-1)', 'for': '200s'},
                             {'at': '85200ms', 'leave': 'client(consumer-2)'}])
        later = {one['why'] for wait in result['availability']['without_reads']
                 for one in wait['stretches'] if one['from_s'] > 85}
        self.assertEqual(later, {'group rebalancing'})

    def test_a_cooperative_member_hands_a_partition_over_only_when_it_polls(self):
        sticky = {'assignor': 'cooperative-sticky'}
        result = run(duration='90s', topics=[{'name': 't', 'partitions': 6}], clients=[
            producer(rate='60/s', keys={'uniform': [0, 999]}),
            member(name='fast', count=2, **sticky),
            member(name='slow', processing={'per poll': '20s'}, **sticky),
            member(name='new', start='30s', **sticky)])
        self.assertEqual([cause['text'] for cause in causes(result, 'without_reads')],
                         ['the rebalance waits until slow-1 polls again'])


class Offsets(Case):
    def test_one_pending_offset_holds_up_all_partitions_of_the_member(self):
        for config in {'session.timeout.ms': 10000}, {'group.protocol': 'consumer'}:
            crash = {'when': {'request': 'TxnOffsetCommit', 'from': 'client(copier-1)', 'nth': 50},
                     'crash': 'client(copier-1)'}
            result = run(duration='120s', topics=[{'name': 'in', 'partitions': 6}, {'name': 'out'}],
                         clients=[producer('in', rate='12/s', keys=KEYS),
                                  copier(count=2, **{'consumer config': config})], faults=[crash])
            pending = [wait for wait in result['availability']['without_reads']
                       if any(cause['why'] == 'pending offsets' for cause in wait['causes'])]
            # With KIP-848 the survivor keeps its own three partitions.
            self.assertGreaterEqual(len(pending), 3 if 'group.protocol' in config else 6, config)

    def stalled_commits(self, *faults, phases=({'chaos': '220s'},)):
        """The group has no coordinator from 20 s to 100 s."""
        reader = member(count=2, commit='after processing', config={'max.poll.interval.ms': 20000})
        outage = {'at': '20s', 'for': '80s', 'power loss': ['broker(1)', 'broker(2)']}
        result = run(phases=list(phases), cluster={'brokers': 4},
                     topics=[{'name': 't', 'assignment': [[1, 3, 4], [3, 4, 1], [4, 1, 3]]},
                             {'name': '__consumer_offsets', 'assignment': [[1, 2]]}],
                     clients=[producer(rate='10/s', keys=KEYS), reader], faults=[outage, *faults])
        return result['counts']['seconds without offset commits']

    def test_offsets_wait_on_after_the_members_have_lost_their_place(self):
        self.assertGreaterEqual(self.stalled_commits(), 70)

    def test_they_wait_to_the_end_of_a_run_in_which_nobody_commits_again(self):
        phases = {'chaos': '70s'}, {'heal': 'quorum'}, {'quiesce': '20s'}
        self.assertGreaterEqual(self.stalled_commits(phases=phases), 40)

    def test_they_wait_no_longer_than_the_outage_if_nothing_is_left_to_commit(self):
        self.assertIn(self.stalled_commits({'at': '95s', 'delete topic': 't'}), range(65, 100))

    def test_they_have_waited_until_the_members_crashed(self):
        self.assertGreaterEqual(self.stalled_commits({'at': '90s', 'crash': 'members(g)'}), 55)

    def test_they_wait_only_until_another_member_commits(self):
        cut = {'at': '90s', 'for': '120s', 'cut': {'from': 'client(consumer-1)', 'to': 'brokers'}}
        self.assertIn(self.stalled_commits(cut), range(70, 120))


class ManyWaits(Case):
    def test_the_causes_of_many_producers_are_those_of_a_few(self):
        def lasted(count):
            result = run(duration='70s', topics=[{'name': 't', 'assignment': [[1, 2, 3]] * 30}],
                         clients=[producer(count=count, rate=f'{30 * count}/s', keys=KEYS)],
                         faults=[{'at': '10s', 'for': '40s', 'power loss': 'broker(1)'}])
            wait = result['availability']['without_writes'][0]
            return {cause['why']: cause['lasted_s'] for cause in wait['causes'][:2]}
        few, many = lasted(2), lasted(20)
        self.assertEqual(set(few), {'no response', 'leader down'})
        for why, seconds in few.items():
            self.assertAlmostEqual(many[why], seconds, delta=1.5)


if __name__ == '__main__':
    unittest.main()
