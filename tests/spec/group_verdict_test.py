#!/usr/bin/env python3
"""Counts of consumer groups when something has not ended, or has ended without being resolved. Each
expected figure follows from the scenario's own numbers. Finds the program in $LOGARIUM."""

import json
import unittest
from pathlib import Path

from verdict_test import Case, call, member, producer, run
from wait_verdict_test import phases

PROMPT = {'config': {'group.initial.rebalance.delay.ms': 0}}
STEADY = producer(rate='10/s')
COMMITS = {'commit': 'after processing'}


class Counts(Case):
    def between(self, result, name, least, most):
        self.assertTrue(least <= result['counts'][name] <= most, (name, result['counts'][name]))


class NoOwner(Case):
    def test_a_stable_group_is_not_said_to_rebalance(self):
        path = Path(__file__).resolve().parents[2] / 'scenarios/groups/downgrade-and-failover.json'
        scenario = json.loads(path.read_text(encoding='utf-8'))
        waits = run(**scenario)['availability']['without_reads']
        self.assertEqual([wait['why'] for wait in waits if wait['total_s'] > 100],
                         ['partition not assigned'] * 3)


class LongestRebalance(Counts):
    """One member processes until 40 s, and another one joins at 5 s."""

    def blocked(self, faults, times, protocol='classic'):
        config = {'group.protocol': protocol}
        clients = [producer(records=1),
                   member(name='w', processing={'per poll': '40s'}, config=config),
                   member(name='v', start='5s', config=config)]
        return run(cluster=PROMPT, topics=[{'name': 't', 'partitions': 2}], clients=clients,
                   expect={'at most': {'longest rebalance of group g': '1h'}},
                   faults=faults, **times)

    def test_it_goes_on_with_a_new_coordinator(self):
        for protocol in 'classic', 'consumer':
            move = {'at': '22s', 'move coordinator': 'g'}
            result = self.blocked([move], phases(50, 60), protocol)
            for name in 'longest rebalance', 'longest rebalance of group g':
                self.between(result, name, 35_000, 41_000)
            for one in result['groups'][0]['rebalances']:
                self.assertLessEqual(one['waited_s'], one['took_s'])

    def test_it_counts_when_it_has_not_ended(self):
        self.between(self.blocked([], phases(20, 10)), 'longest rebalance', 24_900, 25_100)

    def test_it_ends_when_a_new_coordinator_never_hears_of_it(self):
        """The members are told of a rebalance with their next heartbeat, at 12 s."""
        clients = [STEADY, member(name='w'), member(name='v', start='9.5s')]
        faults = [{'at': '9.7s', 'leave': 'client(v-1)'}, {'at': '10s', 'move coordinator': 'g'}]
        result = run(cluster=PROMPT, clients=clients, faults=faults, **phases(200, 20))
        self.assertEqual(result['groups'][0]['rebalances'][-1]['end'], 'dropped')
        self.between(result, 'longest rebalance', 0, 2000)


class Lag(Counts):
    def test_a_group_without_members_does_not_drain_it(self):
        for at, drained in ('10s', False), ('29s', True):
            result = run(cluster=PROMPT, clients=[producer(rate='10/s', records=200), member()],
                         faults=[{'at': at, 'leave': 'members(g)'}], **phases(30, 60),
                         expect={'at most': {'lag drain time': '5s'}})
            self.assertEqual(result['as_expected'], drained)

    def test_it_counts_where_the_group_has_not_begun_to_read(self):
        result = run(clients=[STEADY, member()], faults=[{'at': '1s', 'leave': 'members(g)'}],
                     **phases(30, 60))
        self.assertEqual(result['counts']['greatest lag'], result['counts']['acked'])

    def test_deleting_the_topic_does_not_erase_a_stall(self):
        faults = [{'at': '5s', 'crash': 'members(g)'}, {'at': '20s', 'delete topic': 't'}]
        result = run(cluster=PROMPT, faults=faults, **phases(30, 60),
                     clients=[producer(rate='10/s', records=190), member(**COMMITS)])
        self.between(result, 'seconds without reads', 15, 16)
        self.between(result, 'longest unread', 14_800, 15_100)
        self.between(result, 'greatest lag', 139, 142)

    def test_nor_does_giving_it_up(self):
        faults = [{'at': '5s', 'error code': {'from': 'clients', 'api': 'Fetch',
                                              'error': 'KAFKA_STORAGE_ERROR'}},
                  {'at': '20s', 'subscribe': {'target': 'members(g)', 'topics': 'u'}}]
        result = run(cluster=PROMPT, topics=[{'name': 't'}, {'name': 'u'}], faults=faults,
                     clients=[STEADY, member(topics=['t', 'u'])], **phases(30, 60))
        self.between(result, 'seconds without reads', 15, 16)


class Owners(Counts):
    def test_an_added_partition_has_none_until_the_group_notices_it(self):
        result = run(cluster=PROMPT, **phases(30, 60),
                     clients=[STEADY, member(config={'metadata.max.age.ms': 25_000})],
                     topics=[{'name': 't', 'partitions': 1}],
                     faults=[{'at': '10s', 'add partitions': {'topic': 't', 'partitions': 3}}])
        self.between(result, 'time without owner', 14_900, 15_500)
        self.between(result, 'partition-seconds without owner', 30, 32)


class Ends(Counts):
    def test_a_consumer_may_start_after_the_heal(self):
        result = run(cluster=PROMPT, clients=[STEADY, member(start='80s')], **phases(30, 60))
        self.assertEqual(result['verdict'], 'pass')
        self.between(result, 'longest end-to-end latency', 79_800, 80_500)

    def test_a_slow_member_is_why_the_cluster_has_not_converged(self):
        slow = member(processing={'per record': '200ms'}, config={'max.poll.records': 5}, **COMMITS)
        for seed in range(1, 6):
            report = call(['run'], {'cluster': PROMPT, 'clients': [STEADY, slow], 'seed': seed,
                                    **phases(30, 10)}).stdout
            self.assertIn('has not read t-0 to its end', report)


class FullGroup(Case):
    def test_it_may_wait_for_a_member_that_it_has_rejected(self):
        config = {'session.timeout.ms': 6000, 'max.poll.interval.ms': 20000}
        faults = [{'every': '3s', 'for': '200ms', 'pause': 'client(w-1)'},
                  {'every': '5s', 'for': '2s', 'crash': 'random(members(g))'},
                  {'at': '10s', 'delete topic': 't'}]
        result = run(cluster={'config': {'group.max.size': 2, 'offsets.topic.num.partitions': 1}},
                     topics=[{'name': 't', 'partitions': 4}], faults=faults,
                     clients=[member(name='w', count=3, config=config)],
                     phases=[{'chaos': '40s'}, {'heal': 'all'}, {'quiesce': '400s'}])
        self.assertEqual(result['violations'], [])
        self.assertIn('GROUP_MAX_SIZE_REACHED', str(result))


class Text(Case):
    def report(self, *faults, **config):
        return call(['run'], {'topics': [{'name': 't', 'partitions': 4}], 'faults': faults,
                              'clients': [STEADY, member(name='w', count=2, config=config)]}).stdout

    def test_the_start_of_a_kip_848_group_is_no_incident(self):
        newer = {'group.protocol': 'consumer'}
        self.assertNotIn('Rebalances of', self.report(**newer))
        self.assertIn('Rebalances of',
                      self.report({'at': '1s', 'for': '10s', 'pause': 'client(w-1)'}, **newer))

    def test_a_join_names_its_members(self):
        self.assertIn('members 2: w-3, w-4',
                      self.report({'at': '10s', 'join': {'group': 'g', 'members': 2}}))


class DeadStaticMember(Case):
    def test_a_rebalance_drops_it_after_two_rebalance_timeouts_unless_its_session_is_shorter(self):
        """It dies at 10 s, and another member joins at 12 s."""
        for session, seconds, setting in (('300s', 62, 'max.poll.interval.ms'),
                                          ('50s', 62, 'max.poll.interval.ms'),
                                          ('20s', 19, 'session.timeout.ms')):
            config = {'session.timeout.ms': session, 'max.poll.interval.ms': '30s'}
            result = run('--explain', topics=[{'name': 't', 'partitions': 2}],
                         clients=[producer(rate='20/s', keys={'uniform': [0, 50]}),
                                  member(name='w', count=2, static=True, config=config)],
                         faults=[{'at': '10s', 'crash': 'client(w-1)'}, {'at': '12s', 'join': 'g'}],
                         phases=[{'chaos': '110s'}])
            self.wait(result, 'without_reads', seconds - 2, seconds + 2, 'member died', setting)
            self.assertTrue(all(one['effect'] for one in result['experiments']), session)


if __name__ == '__main__':
    unittest.main()
