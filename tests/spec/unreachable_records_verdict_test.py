#!/usr/bin/env python3
"""Records that a reader can never get are not pending. Finds the program in $LOGARIUM."""

import unittest

from long_faults_verdict_test import fault
from verdict_test import COMMITTED, Case, call, copier, member, producer, reader_in, run

AUDITOR = {'consumer': {'assign': 'out', 'config': COMMITTED}}
UNCLEAN = {'unclean.leader.election.enable': True}
PAIR = {'replica.lag.time.max.ms': 2000, 'log.retention.check.interval.ms': 1000,
        'log.initial.task.delay.ms': 1000}
# Broker 1 takes records alone from 5 s on, and broker 2 is elected without them.
ELECTION = [fault(5, 'cut', {'from': 'broker(1)', 'to': 'broker(2)'}, 12),
            fault(17, 'crash', 'broker(1)', 15)]


class RemovedBeforeAnUncleanElection(Case):
    def reader(self, *clients, faults=()):
        config = {**UNCLEAN, 'retention.ms': 3000, 'segment.ms': 1000}
        return reader_in(run(cluster={'config': PAIR}, duration='80s', faults=[*faults, *ELECTION],
                             topics=[{'name': 't', 'assignment': [[1, 2]], 'config': config}],
                             clients=[producer(rate='20/s', records=200), *clients]))

    def test_a_group_that_was_away_has_skipped_them(self):
        away = [fault(5, 'leave', 'members(g)', 30)]
        for later in [], [producer(rate='20/s', start='38s', records=30)]:
            reader = self.reader(member(commit='after processing'), *later, faults=away)
            self.assertEqual(reader['pending'], 0)
            self.assertAlmostEqual(reader['skipped'], 100, delta=2)

    def test_a_group_that_starts_afterwards_has_not(self):
        for later in [], [producer(rate='20/s', start='38s', records=30)]:
            reader = self.reader(member(start='35s'), *later)
            self.assertEqual((reader['pending'], reader['skipped']), (0, 0))

    def test_a_group_that_waited_for_its_first_position_has(self):
        error = {'api': 'ListOffsets', 'error': 'NOT_LEADER_OR_FOLLOWER'}
        reader = self.reader(member(), faults=[fault(0, 'error code', error, 35)])
        self.assertEqual(reader['before_start'], 0)
        self.assertEqual(reader['skipped'] + reader['delivered'], 200)
        self.assertGreaterEqual(reader['skipped'], 100)

    def test_nor_has_one_that_read_them(self):
        reader = self.reader(member())
        self.assertEqual((reader['pending'], reader['skipped']), (0, 0))


class HeldByADeadMember(Case):
    def case(self, *faults, commit='after processing'):
        return {'clients': [producer(rate='20/s', records=40),
                            member(commit=commit, processing={'per poll': '5s'})],
                'faults': [fault(6, 'crash', 'members(g)', 20), *faults], 'duration': '120s'}

    def test_removed_records_are_never_processed_even_if_the_group_does_not_return(self):
        for end in [], [fault(27, 'leave', 'members(g)')]:
            case = self.case(fault(10, 'delete records', 't-0'), *end)
            self.assertIn('40 never processed (their consumer died', call(['run'], case).stdout)

    def test_an_early_commit_is_named(self):
        said = call(['run'], self.case(commit='before processing')).stdout
        self.assertIn('40 never processed (committed before processing)', said)

    def test_records_of_a_deleted_topic(self):
        reader = reader_in(run(**self.case(fault(10, 'delete topic', 't'))))
        self.assertEqual((reader['pending'], reader['deleted']), (0, 40))


class Copiers(Case):
    def test_inputs_that_the_cluster_lost_after_their_poll(self):
        internal = [{'name': name, 'assignment': [[3]], 'config': {'min.insync.replicas': 1}}
                    for name in ('out', '__consumer_offsets', '__transaction_state')]
        counts = run(cluster={'config': PAIR}, duration='90s',
                     topics=[{'name': 'in', 'assignment': [[1, 2]], 'config': UNCLEAN}, *internal],
                     clients=[producer('in', rate='20/s', records=200),
                              copier(processing={'per poll': '1s'}), AUDITOR],
                     faults=[*ELECTION, fault(8.5, 'crash', 'members(app)', 20)])['counts']
        self.assertEqual(counts['inputs pending'], 0)
        self.assertGreater(counts['inputs lost'], 0)

    def test_t5_names_a_reset_to_the_end(self):
        latest = copier(**{'consumer config': {'auto.offset.reset': 'latest'}})
        result = run(topics=[{'name': 'in'}, {'name': 'out'}],
                     clients=[producer('in', rate='20/s', start='5s'), latest, AUDITOR],
                     faults=[fault(10, 'pause', 'members(app)', 5),
                             fault(12, 'delete records', 'in-0')])
        self.assertIn('no valid offset, and was reset to', str(result['violations']))

    def test_t5_names_a_reset_below_the_first_input_that_it_repeats(self):
        topic = {'name': 'in', 'assignment': [[1, 2]], 'config': {**UNCLEAN, 'segment.ms': 700}}
        compact = {'topic': 'in', 'config': {'cleanup.policy': 'compact,delete'}}
        config = {'broker.heartbeat.interval.ms': 500, 'broker.session.timeout.ms': 2000,
                  'log.cleaner.backoff.ms': 500}
        result = run('--seed', '1', cluster={'controllers': 1, 'config': config},
                     topics=[topic, {'name': 'out'}],
                     clients=[producer('in', rate='10/s', keys={'uniform': [0, 20]}),
                              copier(aborts='20%')],
                     faults=[fault(14, 'crash', 'broker(1)'), fault(17, 'change config', compact),
                             fault(18, 'crash', 'broker(2)')],
                     phases=[{'chaos': '19s'}, {'heal': 'all'}, {'quiesce': '80s'}])
        self.assertIn('no valid offset, and was reset to 0', str(result['violations']))


if __name__ == '__main__':
    unittest.main()
