#!/usr/bin/env python3
"""Unclean elections with compaction, slow disks and servers whose files differ. Runs $LOGARIUM."""

import json
import pathlib
import subprocess
import unittest

from long_faults_verdict_test import fault
from verdict_test import PROGRAM, SCENARIOS, Case, call, member, producer, run

UNCLEAN = {'unclean.leader.election.enable': True}


class OwnFiles(Case):
    def test_the_active_controller_decides(self):
        losses = set()
        for nodes in [1], [2], [3], [1, 2], [1, 3], [2, 3]:
            cluster = {'roles': 'combined', 'brokers': 5, 'controllers': 3,
                       'per broker': [{'broker': one, 'config': UNCLEAN} for one in nodes]}
            for failover in [], [fault(2, 'restart', 'controller')]:
                text = call(['run'], {
                    'duration': '120s', 'cluster': cluster, 'clients': [producer()],
                    'topics': [{'name': 't', 'assignment': [[4, 5]]}],
                    'faults': [*failover, fault(10, 'crash', 'broker(5)', 20),
                               fault(29, 'crash', 'broker(4)', 50)]}).stdout
                self.assertNotRegex(text, r'\n[RL]\d+  ')
                self.assertEqual('Explained loss' in text, 'LOST' in text)
                losses.add('LOST' in text)
        self.assertEqual(losses, {True, False})


class LostCommits(Case):
    def test_the_lag_begins_at_the_offset_that_the_new_coordinator_has(self):
        """The only member stops for good at 30 s, and broker 2 lacks its commits after 12 s."""
        topics = [{'name': 't', 'assignment': [[3]]},
                  {'name': '__consumer_offsets', 'assignment': [[1, 2]],
                   'config': {**UNCLEAN, 'min.insync.replicas': 1}}]
        clients = [producer(rate='10/s', records=250),
                   member(name='w', commit='after processing')]
        faults = [fault(12, 'crash', 'broker(2)', 24), fault(30, 'leave', 'client(w-1)')]
        for more, lag in ([], 0), ([fault(35, 'crash', 'broker(1)', 20)], 130):
            result = run(topics=topics, clients=clients, faults=faults + more,
                         phases=[{'chaos': '60s'}])
            self.assertAlmostEqual(result['counts']['lag'], lag, delta=lag / 10)
            self.assertGreaterEqual(result['counts']['greatest lag'], result['counts']['lag'])


class LostPositions(Case):
    """The member reads 4 s of records that only broker 1 has, and leaves. Then those are lost."""

    def counts(self, offsets_on):
        unsafe = {'min.insync.replicas': 1, **UNCLEAN}
        topics = [{'name': 't', 'assignment': [[1, 2]], 'config': unsafe},
                  {'name': '__consumer_offsets', 'assignment': [offsets_on], 'config': unsafe}]
        faults = [{'at': at, kind: target} for at, kind, target in (
            ('2s', 'crash', 'broker(2)'), ('2100ms', 'expire', 'broker(2)'),
            ('6s', 'leave', 'members(g)'), ('8s', 'crash', 'broker(1)'),
            ('8100ms', 'expire', 'broker(1)'), ('9s', 'restart', 'broker(2)'))]
        return run(cluster={'config': {'group.initial.rebalance.delay.ms': 0}}, topics=topics,
                   clients=[producer(rate='10/s'), member(commit='after processing')],
                   faults=faults, duration='30s')['counts']

    def test_their_replacements_are_skipped_only_if_the_commit_survives(self):
        self.assertEqual(self.counts([1, 2])['skipped'], 0)
        self.assertAlmostEqual(self.counts([3])['skipped'], 40, delta=1)


def output(*arguments):
    return subprocess.run([PROGRAM, *arguments], capture_output=True, text=True, check=False).stdout


class Compaction(Case):
    def test_a_member_may_keep_only_some_of_its_records(self):
        path = SCENARIOS / 'regression/assignment-without-subscription.json'
        case = json.loads(path.read_text())
        case['expect'] = {'verdict': 'pass or explained loss'}
        done = call(['sweep'], case, '--seeds', '1..200', '--json')
        self.assertEqual(done.returncode, 0, done.stdout)
        g12 = json.loads(done.stdout)['properties']['G12']
        self.assertGreater(g12['excuses']['lost-group-state'], 0)

    def test_diverged_logs_name_the_replica_that_copied_a_compacted_log(self):
        self.assertIn('broker-4 copied a compacted log',
                      output('run', SCENARIOS / 'loss/epoch-lost-to-compaction.json'))

    def test_no_property_is_violated_unless_an_epoch_is_lost_to_compaction(self):
        path = pathlib.Path(__file__).with_name('unclean_compaction.json')
        swept = json.loads(output('sweep', path, '--seeds', '1..120', '--jobs', '1', '--json'))
        self.assertGreater(len(swept['failures']), 100)
        for failure in swept['failures']:
            if failure['property']:
                self.assertEqual(failure['property'], 'R7', failure)
                self.assertIn('copied a compacted log',
                              output('run', path, '--seed', str(failure['seed'])))


class DeposedLeader(Case):
    def test_retention_does_not_hide_what_it_acknowledged_alone(self):
        """Broker 1 is replaced while it is cut off, and the producer still writes to it."""
        cluster = {'controllers': 1, 'config': {
            'broker.session.timeout.ms': 3000, 'broker.heartbeat.interval.ms': 500,
            'log.retention.check.interval.ms': 200, 'log.initial.task.delay.ms': 0}}
        lost = []
        for retention in {}, {'retention.ms': 1000}:
            config = {'min.insync.replicas': 1, **UNCLEAN, **retention}
            result = run(cluster=cluster, clients=[producer(rate='5/s')],
                         topics=[{'name': 't', 'assignment': [[1, 2]], 'config': config}],
                         faults=[fault(0.9, 'pause', 'client(producer-1)', 9),
                                 fault(1, 'crash', 'broker(2)', 6),
                                 fault(5, 'cut', {'from': 'broker(1)', 'to': 'servers'}, 8)],
                         phases=[{'chaos': '20s'}])
            self.assertEqual(result['violations'], [])
            lost.append(result['counts']['lost'])
        self.assertGreater(min(lost), 0, lost)


if __name__ == '__main__':
    unittest.main()
