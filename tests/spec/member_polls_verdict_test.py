#!/usr/bin/env python3
"""A member does its work for the group inside poll(), as the Java client does. The figures
in the docstrings are from its version 4.4.0, with `--clients java`. Finds the program in
$LOGARIUM."""

import unittest

from verdict_test import Case, call, member, producer, run

COOPERATIVE = {'assignor': 'cooperative-sticky'}
MANUAL = {'commit': 'after processing'}


def with_long_rebalance(*options, t, members, faults=()):
    """Member x polls at 15 s and at 55 s, so a rebalance that begins at 20 s takes 35 s."""
    late = member(name='x', topics='u', processing={'per poll': '40s'}, **COOPERATIVE)
    return run(*options, phases=[{'chaos': '70s'}], faults=list(faults),
               topics=[{'name': 't', **t}, {'name': 'u'},
                       {'name': '__consumer_offsets', 'assignment': [[1, 2, 3]]}],
               clients=[producer(rate='200/s', start='10s'), producer('u', start='15s', records=1),
                        late, *members])


class Positions(Case):
    def moved_at(self, time):
        return with_long_rebalance(
            t={'assignment': [[2, 3]]},
            members=[member(name='w', **COOPERATIVE),
                     member(name='y', topics='u', start='20s', **COOPERATIVE)],
            faults=[{'at': time, 'move leader': {'partition': 't-0', 'to': 'broker(3)'}}])

    def test_a_new_leader_is_read_only_after_the_rebalance(self):
        """Java stalls for 25.0 s."""
        cause = self.wait(self.moved_at('30s'), 'without_reads', 24.5, 25.5, 'group rebalancing')
        self.assertIn('until x-1 polls again', cause['text'])
        self.assertIn('does not check its position', cause['text'])

    def test_a_new_leader_before_the_rebalance_costs_nothing(self):
        self.assertEqual(self.moved_at('18s')['availability']['without_reads'], [])

    def test_a_member_without_a_coordinator_waits_for_one(self):
        def longest_ms(protocol):
            return run(topics=[{'name': 't', 'assignment': [[2, 3]]},
                               {'name': '__consumer_offsets', 'assignment': [[1]]}],
                       clients=[producer(), member(config={'group.protocol': protocol})],
                       phases=[{'chaos': '50s'}],
                       faults=[{'at': '10s', 'for': '30s', 'crash': 'broker(1)'},
                               {'at': '25s',
                                'move leader': {'partition': 't-0', 'to': 'broker(3)'}}],
                       )['counts']['longest end-to-end latency']
        self.assertAlmostEqual(longest_ms('classic'), 16_000, delta=1500)
        self.assertLess(longest_ms('consumer'), 1000)


class Polls(Case):
    def without_coordinator(self, **reader):
        return run(topics=[{'name': 't', 'assignment': [[2, 3]]},
                           {'name': '__consumer_offsets', 'assignment': [[1]]}],
                   clients=[producer(rate='1000/s', start='5s'), member(**reader)],
                   phases=[{'chaos': '45s'}],
                   faults=[{'at': '15s', 'for': '25s', 'crash': 'broker(1)'}])

    def test_each_one_blocks_while_there_is_no_coordinator(self):
        """It gets at most 500 of 1,000 records a second, for 25 s."""
        result = self.without_coordinator(**{'poll timeout': '1s'})
        self.assertAlmostEqual(result['counts']['longest end-to-end latency'], 12_500, delta=1500)
        result = self.without_coordinator(**{'poll timeout': '5s'})
        cause = self.wait(result, 'without_reads', 23, 26, 'no leader')
        self.assertRegex(cause['text'], '^group coordinator: .*each poll blocks')

    def test_a_short_timeout_or_the_newer_protocol_keeps_up(self):
        for reader in {}, {'poll timeout': '1s', 'config': {'group.protocol': 'consumer'}}:
            counts = self.without_coordinator(**reader)['counts']
            self.assertLess(counts['longest end-to-end latency'], 300)

    def test_a_range_is_drawn_once(self):
        result = self.without_coordinator(**{'poll timeout': {'uniform': ['4s', '5s']}})
        self.wait(result, 'without_reads', 22, 28, 'no leader')

    def test_the_keys_need_a_group(self):
        for key, value in ('poll timeout', '1s'), ('commit on revoke', False):
            done = call(['run'], {'clients': [{'consumer': {'assign': 't', key: value}}]})
            self.assertIn(f'"{key}" requires "group"', done.stderr)


class Revocations(Case):
    def handover(self, **more):
        return with_long_rebalance(t={'partitions': 2},
                                   members=[member(name='w', **COOPERATIVE, **MANUAL, **more),
                                            member(name='y', start='20s', **COOPERATIVE, **MANUAL)])

    def delivered_twice(self, **more):
        return self.handover(**more)['counts']['delivered twice']

    def test_a_member_that_owes_a_commit_while_it_polls_is_not_called_slow(self):
        waits = str(self.handover()['availability']['without_reads'])
        self.assertIn('the group is rebalancing', waits)
        self.assertNotIn('until w-1 polls', waits)

    def test_what_was_read_during_the_rebalance_needs_a_commit_in_the_listener(self):
        """Java delivers 3,587 records twice without one."""
        self.assertAlmostEqual(self.delivered_twice(**{'commit on revoke': False}), 3550, delta=300)
        self.assertEqual(self.delivered_twice(), 0)


class Joins(Case):
    def slow(self, session_ms, assignor, *options):
        config = {'session.timeout.ms': session_ms, 'heartbeat.interval.ms': 1000}
        return run(*options, topics=[{'name': 't', 'partitions': 4}],
                   phases=[{'chaos': '70s'}, {'heal': 'all'}, {'quiesce': '90s'}],
                   clients=[producer(rate='20/s'),
                            member(name='w', processing={'per poll': '10s'}, config=config,
                                   assignor=assignor, **MANUAL),
                            member(name='y', start='20s', assignor=assignor, **MANUAL)])

    def test_a_busy_cooperative_member_loses_its_session(self):
        """Java's is expelled too, and 602 records are delivered twice."""
        result = self.slow(6000, 'cooperative-sticky', '--explain')
        self.assertEqual(result['verdict'], 'pass')
        self.assertGreater(result['counts']['delivered twice'], 100)
        self.assertRegex(str(result['remarks']), 'expelled in a rebalance: w-1;.*ms=6000')
        tried, = [one for one in result['record_experiments'] if 'session.timeout.ms' in str(one)]
        self.assertEqual(tried['after'], 0)

    def test_a_longer_session_or_an_eager_assignor_prevents_that(self):
        for case in (15_000, 'cooperative-sticky'), (6000, 'range'):
            result = self.slow(*case)
            self.assertEqual(result['counts']['delivered twice'], 0)
            self.assertNotIn('expelled', str(result['remarks']))


class NewerProtocol(Case):
    def rebalance_s(self, work, **more):
        config = {'group.protocol': 'consumer'}
        result = run(topics=[{'name': 't', 'partitions': 6}], phases=[{'chaos': '40s'}],
                     clients=[producer(keys={'uniform': [0, 9999]}),
                              member(name='w', processing={'per poll': work}, config=config,
                                     **more),
                              member(name='y', start='16s', config=config, **more)])
        self.assertEqual(result['counts']['delivered twice'], 0)
        return result['counts']['longest rebalance'] / 1000

    def test_a_busy_member_needs_three_polls_to_give_partitions_up(self):
        """Java takes 15.1 s with manual commits, and 15.2 s with automatic ones."""
        for more in MANUAL, {}:
            self.assertAlmostEqual(self.rebalance_s('4s', **more), 15, delta=0.5)
            self.assertAlmostEqual(self.rebalance_s('1ms', **more), 5, delta=0.5)


if __name__ == '__main__':
    unittest.main()
