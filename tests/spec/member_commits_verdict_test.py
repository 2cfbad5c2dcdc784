#!/usr/bin/env python3
"""What a group's members read while they wait for a commit or are away. Finds the program in
$LOGARIUM."""

import unittest

from long_faults_verdict_test import fault
from verdict_test import Case, copier, member, producer, run

WRITER = producer(rate='20/s', keys={'uniform': [0, 999]})
PHASES = [{'chaos': '80s'}, {'heal': 'all'}, {'quiesce': '60s'}]


class Shutdown(Case):
    def test_a_member_gets_no_records_during_its_last_commit(self):
        late = {'api': 'OffsetCommit', 'messages': 'response', 'by': '20s'}
        result = run(clients=[WRITER, member(name='w')], phases=PHASES,
                     faults=[fault(10, 'latency', late, 50), {'at': '20s', 'leave': 'client(w-1)'}])
        self.assertAlmostEqual(result['counts']['consumed'], 400, delta=3)

    def test_its_partitions_wait_until_then(self):
        topics = [{'name': 't', 'assignment': [[2, 3], [3, 2]]},
                  {'name': '__consumer_offsets', 'assignment': [[1, 2, 3]]}]
        result = run(topics=topics, clients=[WRITER, member(name='w', count=2)], phases=PHASES,
                     faults=[fault(20, 'power loss', 'broker(1)', 60),
                             {'at': '22s', 'leave': 'client(w-1)'}])
        wait = result['availability']['without_reads'][0]
        self.assertAlmostEqual(wait['total_s'], 32, delta=3)
        self.assertEqual(wait['causes'][0]['why'], 'waits for its commit')
        self.assertEqual(result['counts']['delivered twice'], 0)

    def test_a_new_coordinator_of_an_absent_static_member_starts_no_rebalance(self):
        def rebalances(*more):
            members = member(name='w', count=2, static=True, config={'group.protocol': 'consumer'})
            return run(topics=[{'name': 't', 'partitions': 4}], clients=[WRITER, members],
                       faults=[fault(20, 'stop', 'client(w-1)', 20), *more],
                       phases=PHASES)['counts']['rebalances']
        self.assertEqual(rebalances({'at': '22s', 'restart': 'coordinator(g)'}), rebalances())


class Lookups(Case):
    def test_one_that_has_gone_to_a_silent_broker_is_repeated(self):
        """The member still has an idle connection to its coordinator's broker."""
        topics = [{'name': 't', 'assignment': [[3, 1]]},
                  {'name': '__consumer_offsets', 'assignment': [[3, 1, 2]]}]
        faults = [{'at': '9s', 'move leader': {'partition': 't-0', 'to': 'broker(1)'}},
                  fault(11, 'power loss', 'broker(3)', 65)]
        for seed in range(1, 9):
            result = run(topics=topics, clients=[WRITER, member()], faults=faults, phases=PHASES,
                         seed=seed)
            self.assertLess(result['counts']['seconds without offset commits'], 33, seed)
            self.assertEqual(result['counts']['delivered twice'], 0, seed)


class Heartbeats(Case):
    def test_an_idle_member_leaves_a_coordinator_that_cannot_commit(self):
        """As on Apache Kafka 4.4.0, it is not expelled, and no record is delivered twice."""
        topics = [{'name': name, 'assignment': [replicas]} for name, replicas in (
            ('t', [2, 3]), ('u', [3, 2]), ('__consumer_offsets', [1, 2, 3]))]
        members = [member(name=name, topics=name, commit='after processing') for name in 'tu']
        result = run(cluster={'brokers': 4}, topics=topics, phases=PHASES,
                     clients=[WRITER, producer('u', rate='20/s', start='75s'), *members],
                     faults=[fault(15, 'cut', {'from': 'broker(1)', 'to': 'servers'}, 64)])
        self.assertEqual((result['counts']['rebalances'], result['counts']['delivered twice']),
                         (1, 0))


class UnderMinIsr(Case):
    TOPICS = [{'name': 't', 'assignment': [[3]]},
              {'name': '__consumer_offsets', 'assignment': [[1, 2]],
               'config': {'min.insync.replicas': 2}}]

    def after_a_crash(self, metadata):
        faults = [fault(10, 'stop', 'broker(2)', 30), fault(28, 'crash', 'client(w-1)', 30)]
        return run(cluster={'metadata': metadata}, topics=self.TOPICS, faults=faults,
                   clients=[WRITER, member(name='w')], phases=PHASES)

    def test_a_failed_commit_takes_effect_when_the_isr_has_grown(self):
        self.assertLess(self.after_a_crash('kraft')['counts']['delivered twice'], 200)

    def test_in_zookeeper_mode_it_is_refused(self):
        self.assertGreater(self.after_a_crash('zookeeper')['counts']['delivered twice'], 350)


class SlowCommits(Case):
    def test_a_slow_link_stalls_reads_however_the_member_commits(self):
        slow = fault(10, 'latency', {'from': 'client(w-1)', 'by': '5s'}, 60)
        for commit in {}, {'commit': 'after processing'}, {'commit': 'before processing'}:
            result = run(clients=[WRITER, member(name='w', **commit)], faults=[slow], phases=PHASES)
            waits = result['availability']
            self.assertAlmostEqual(waits['without_reads'][0]['total_s'], 60, delta=6, msg=commit)
            self.assertNotIn('processing other records', str(waits))

    def test_a_copiers_offsets_wait_for_its_outputs(self):
        topics = [{'name': 'in', 'assignment': [[1, 2]]},
                  {'name': 'out', 'assignment': [[1, 3]], 'config': {'min.insync.replicas': 2}}]
        config = {'delivery.timeout.ms': 10000, 'request.timeout.ms': 5000}
        result = run(topics=topics, faults=[fault(10, 'stop', 'broker(3)', 30)], phases=PHASES,
                     clients=[producer('in', rate='20/s'),
                              copier(guarantee='at least once', **{'producer config': config})])
        cause = result['availability']['without_offset_commits'][0]['causes'][0]
        self.assertIn('out-0: too few replicas', cause['text'])


if __name__ == '__main__':
    unittest.main()
