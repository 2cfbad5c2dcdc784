#!/usr/bin/env python3
"""Limits and expectations that must not pass for want of a measurement. Each expected figure
follows from the scenario's own numbers. Finds the program in $LOGARIUM."""

import unittest

from group_verdict_test import COMMITS, PROMPT, STEADY, Counts
from verdict_test import COMMITTED, Case, call, copier, member, producer, run
from wait_verdict_test import phases

OFFSETS = 'seconds without offset commits'
PIPELINE = [{'name': 'in'}, {'name': 'out'}]
KEYED = producer('in', rate='20/s', keys={'uniform': [0, 9]})


def recreated(topic, at, again):
    return [{'at': at, 'delete topic': topic}, {'at': again, 'create topic': {'name': topic}}]


class Limits(Counts):
    def undecided(self, why, *options, **scenario):
        done = call(['run'], {**phases(30, 60), **scenario}, *options)
        self.assertIn('case: inconclusive', done.stdout, done.stderr)
        self.assertIn(why, done.stdout)


class RefusedCommits(Limits):
    def test_a_member_that_is_expelled_before_each_commit_waits(self):
        """Its first commit comes after one poll, at 3 s."""
        late = member(processing={'per poll': '3s'},
                      config={'max.poll.interval.ms': 2000}, **COMMITS)
        result = run(cluster=PROMPT, clients=[STEADY, late], **phases(30, 60),
                     faults=[{'at': '25s', 'leave': 'members(g)'}])
        self.between(result, OFFSETS, 18, 25)

    def test_so_does_one_whose_commits_are_all_refused(self):
        for error in 'REBALANCE_IN_PROGRESS', 'ILLEGAL_GENERATION':
            refusal = {'api': 'OffsetCommit', 'error': error}
            result = run(cluster=PROMPT, clients=[STEADY, member(**COMMITS)], **phases(30, 60),
                         faults=[{'at': '10s', 'error code': refusal}])
            self.between(result, OFFSETS, 19, 21)

    def test_restarts_between_automatic_commits_do_not_end_the_wait(self):
        refusal = {'api': 'OffsetCommit', 'error': 'COORDINATOR_LOAD_IN_PROGRESS'}
        restarts = [{'at': f'{i}s', 'for': '200ms', 'crash': 'members(g)'} for i in range(3, 39, 3)]
        worker = member(static=True, config={'auto.commit.interval.ms': 2000})
        outage = {'at': '10s', 'for': '20s', 'error code': refusal}
        for faults, least, most in (restarts, 0, 0), ([*restarts, outage], 17, 22):
            result = run(cluster=PROMPT, clients=[STEADY, worker], faults=faults, **phases(40, 60))
            self.between(result, OFFSETS, least, most)

    def test_single_refusals_with_successes_between_them_are_no_wait(self):
        refusal = {'api': 'OffsetCommit', 'error': 'REBALANCE_IN_PROGRESS', 'count': 1}
        result = run(cluster=PROMPT, clients=[STEADY, member(**COMMITS)], **phases(30, 60),
                     faults=[{'at': at, 'error code': refusal} for at in ('5s', '20s')])
        self.assertEqual(result['counts'][OFFSETS], 0)


class OffsetsInTransactions(Limits):
    """The member of g commits, so that a limit has something to apply to."""

    def verdict(self, limit, *faults, version=2):
        return run(topics=PIPELINE, clients=[KEYED, copier(), member(topics='in')], faults=faults,
                   cluster={'config': {'logarium.transaction.version': version}},
                   expect={'at most': limit}, **phases(30, 60))['verdict']

    def refusal(self, api='TxnOffsetCommit', error='COORDINATOR_LOAD_IN_PROGRESS'):
        return {'at': '10s', 'for': '15s', 'error code': {'api': api, 'error': error}}

    def test_their_wait_does_not_pass_a_limit(self):
        for fault, version in ((self.refusal(), 2), (self.refusal('AddOffsetsToTxn'), 1),
                               (self.refusal('EndTxn'), 2),
                               (self.refusal(error='ILLEGAL_GENERATION'), 2),
                               (self.refusal(error='GROUP_AUTHORIZATION_FAILED'), 2)):
            for part in '', ' of group app', ' of client copier-1':
                self.assertEqual(self.verdict({OFFSETS + part: 13}, fault, version=version),
                                 'inconclusive', (fault, part))

    def test_it_passes_a_higher_limit_and_that_of_another_group(self):
        limits = {OFFSETS: 17, f'{OFFSETS} of group g': 0}
        self.assertEqual(self.verdict(limits, self.refusal()), 'pass')

    def test_a_healthy_copier_passes(self):
        self.assertEqual(self.verdict({f'{OFFSETS} of group app': 2}), 'pass')


class DeletedTopics(Limits):
    def test_a_producer_waits_while_its_topic_does_not_exist(self):
        result = run(clients=[producer(rate='5/s')], faults=recreated('t', '10s', '200s'),
                     **phases(210, 60))
        for name in 'seconds without writes', 'seconds without writes in t':
            self.between(result, name, 188, 192)
        self.wait(result, 'without_writes', 188, 192, 'UNKNOWN_TOPIC_OR_PARTITION')

    def test_a_wait_counts_for_the_name_after_the_topic_was_created_anew(self):
        faults = [{'at': '5s', 'for': '4s', 'pause': 'brokers'}, *recreated('t', '20s', '21s')]
        result = run(clients=[producer(rate='10/s', records=150)], faults=faults, **phases(30, 60))
        self.between(result, 'seconds without writes in t', 4, 5)

    def test_records_that_were_lost_before_the_deletion_stay_lost(self):
        """The leader is alone from 5 s on, and the producer ends 2 s later."""
        hasty = producer(rate='100/s', records=700, config={'acks': 1, 'enable.idempotence': False})
        alone = {'at': '5s', 'for': '15s', 'cut': {'from': 'broker(1)', 'to': 'servers'}}
        case = {'topics': [{'name': 't', 'assignment': [[1, 2, 3]]}], 'clients': [hasty]}
        for more in [], [{'at': '25s', 'delete topic': 't'}], recreated('t', '18s', '25s'):
            result = run(**case, faults=[alone, *more], **phases(30, 60))
            self.assertEqual(result['verdict'], 'fail')
            self.between(result, 'lost', 198, 203)

    def test_records_that_the_leader_had_at_the_deletion_are_not_lost(self):
        hasty = producer(rate='100/s', records=700, config={'acks': 1, 'enable.idempotence': False})
        faults = [{'at': '5s', 'for': '5s', 'pause': 'broker(2)'},
                  {'at': '8s', 'delete topic': 't'}]
        wiped = [{'at': '7500ms', 'crash': 'broker(1)'}, {'at': '25s', 'wipe': 'broker(1)'}]
        for more in [], wiped:
            result = run(topics=[{'name': 't', 'assignment': [[1, 2, 3]]}], clients=[hasty],
                         faults=faults + more, **phases(30, 60))
            self.assertEqual(result['verdict'], 'pass')
            self.between(result, 'acked in deleted topics', 700, 700)

    def test_outputs_are_undecided_when_records_went_with_their_topic(self):
        for topic in 'in', 'out':
            self.undecided(f'{topic} was deleted with its records', topics=PIPELINE,
                           clients=[KEYED, copier()], faults=recreated(topic, '10s', '11s'),
                           expect={'outputs': [{'from': 'in', 'to': 'out'}]})


class NothingMeasured(Limits):
    def test_latency_needs_an_acknowledgement(self):
        blind = producer(config={'acks': 0, 'enable.idempotence': False})
        self.undecided('no acknowledged record', clients=[blind],
                       expect={'at most': {'longest write latency': '1s'}})

    def test_the_wait_for_commits_needs_a_commit(self):
        self.undecided('no offset commit', expect={'at most': {OFFSETS: 5}},
                       clients=[STEADY, member(config={'enable.auto.commit': False})])

    def test_the_counts_of_inputs_need_an_auditor_that_reads_to_the_end(self):
        auditor = {'consumer': {'group': 'a', 'topics': 'out', 'config': COMMITTED}}
        for name in 'inputs lost', 'inputs doubled':
            self.undecided('in doubt', topics=PIPELINE, clients=[KEYED, copier(), auditor],
                           faults=[{'at': '6s', 'leave': 'members(a)'}],
                           expect={'at most': {name: 0}})

    def test_a_sample_may_miss_many_short_outages(self):
        faults = [{'at': f'{2550 + 2500 * i}ms', 'pause': 'brokers', 'for': '1400ms'}
                  for i in range(10)]
        scenario = {'clients': [producer(rate='200/s')], 'faults': faults,
                    'expect': {'at most': {'seconds without writes': 12}}}
        self.between(run(**scenario, **phases(30, 60)), 'seconds without writes', 14, 15)
        self.undecided('not judged', '--sample', '100', **scenario)

    def test_an_election_that_does_not_happen_says_why(self):
        topics = [{'name': 't', 'assignment': [[1, 2]]}]
        for to, why in (('broker(1)', 'the broker that it names was the leader already'),
                        ('broker(3)', 'the ISR had no matching broker other than the leader')):
            self.undecided(why, topics=topics, clients=[STEADY], strict=True,
                           faults=[{'at': '5s', 'move leader': {'partition': 't-0', 'to': to}}])

    def test_a_deleted_topic_has_a_number_once_it_is_re_created(self):
        move = {'at': '3s', 'move leader': {'partition': 't-0', 'to': 'follower(t-0)[0]'}}
        done = call(['run'], {'clients': [STEADY], 'faults': [move, *recreated('t', '8s', '9s')]})
        self.assertIn('leads t#1-0', done.stdout)

    def test_a_strict_scenario_needs_its_operations_to_be_done(self):
        topics = [{'name': 't', 'assignment': [[1, 2, 3]], 'config': {'min.insync.replicas': 2}}]
        for fault in ({'move leader': 't-0'}, {'create topic': {'name': 't'}},
                      {'reassign': {'partition': 't-0', 'replicas': [1, 2, 3]}},
                      {'change config': {'topic': 't', 'config': {'min.insync.replicas': 2}}},
                      {'change config': {'topic': 't', 'config': {'cleanup.policy': 'delete'}}},
                      {'change config': {'topic': 't', 'config': {'retention.ms': 3_600_000}}},
                      {'delete records': {'partition': 't-0', 'before': 0}},
                      {'set quota': {'client.id': 'producer-2', 'producer_byte_rate': '100B/s'}},
                      {'delete records': {'partition': 't-0', 'before': 100_000}}):
            self.undecided('fault without effect', topics=topics, clients=[STEADY], strict=True,
                           cluster={'config': {'log.retention.hours': 1}},
                           faults=[{'at': '5s', **fault}])
        again = [{'at': at, 'delete records': {'partition': 't-0', 'before': before}}
                 for at, before in (('5s', 9), ('6s', 8))]
        self.undecided('fault without effect', clients=[STEADY], strict=True, faults=again)
        for fault in ({'move leader': {'partition': 't-0', 'to': 'broker(2)'}},
                      {'reassign': {'partition': 't-0', 'replicas': [2, 1, 3]}},
                      {'change config': {'topic': 't', 'config': {'min.insync.replicas': 1}}},
                      {'change config': {'topic': 't', 'config': {'retention.ms': 3_600_000}}},
                      {'delete records': {'partition': 't-0', 'before': 1}},
                      {'delete records': 't-0'},
                      {'set quota': {'client.id': 'producer-1', 'producer_byte_rate': '1MB/s'}}):
            result = run(topics=topics, clients=[STEADY], strict=True,
                         faults=[{'at': '5s', **fault}])
            self.assertEqual(result['verdict'], 'pass', fault)

    def test_the_budget_takes_a_stop_during_log_loading_for_unclean(self):
        topics = [{'name': 't', 'assignment': [[1, 2, 3]], 'config': {'min.insync.replicas': 2}}]
        for stop, loss, skips in ('6001ms', '7s', 1), ('6001ms', '5s', 1), ('12s', '15s', 0):
            result = run(topics=topics, clients=[STEADY], budget='keep', **phases(30, 60),
                         faults=[{'at': '1s', 'for': '5s', 'stop': 'broker(2)'},
                                 {'at': stop, 'stop': 'broker(2)'},
                                 {'at': loss, 'power loss': 'broker(3)'}])
            self.assertEqual(str(result['remarks']).count('fault budget'), skips, (stop, loss))


class Producers(Limits):
    def test_one_that_keeps_restarting_does_not_hide_an_outage(self):
        restarts = [{'at': f'{i}s', 'for': '200ms', 'crash': 'clients'} for i in range(2, 25)]
        outage = {'at': '10s', 'for': '8s', 'pause': 'brokers'}
        for faults, least, most in (restarts, 0, 0), ([*restarts, outage], 7, 9):
            result = run(clients=[STEADY], faults=faults, **phases(30, 60))
            self.between(result, 'seconds without writes', least, most)

    def test_one_that_is_down_does_not_wait(self):
        faults = [{'at': '5s', 'for': '20s', 'cut': {'from': 'clients', 'to': 'brokers'}},
                  {'at': '8s', 'for': '14s', 'crash': 'clients'}]
        result = run(clients=[STEADY], faults=faults, **phases(30, 60))
        first, second = result['availability']['without_writes'][0]['stretches']
        self.assertAlmostEqual(second['from_s'] - first['to_s'], 14, delta=0.3)

    def test_one_that_is_stopping_sends_no_more(self):
        faults = [{'at': '10s', 'cut': {'from': 'clients', 'to': 'brokers'}},
                  {'at': '15s', 'stop': 'clients'}]
        result = run(clients=[STEADY], faults=faults, **phases(30, 60))
        self.assertEqual(result['counts']['failed'], 0)

    def test_the_wait_of_a_paused_one_is_shown(self):
        pause = {'at': '10002ms', 'for': '15s', 'pause': 'clients'}
        report = call(['run'], {'clients': [producer(rate='20/s')], 'faults': [pause]}).stdout
        self.assertIn('producer-1 held records for 15.0 s', report)


class HiddenFromTheCount(Case):
    ACKS_0 = producer(rate='20/s', config={'acks': 0}, **{'value size': '2KB'})

    def verdicts(self, limit, fault, **case):
        """With the fault, and without."""
        case = {'topics': [{'name': 't', 'assignment': [[1, 2, 3]]}, {'name': 'u'}],
                'phases': [{'chaos': '40s'}], 'duration': '300s', 'expect': {'at most': limit},
                **case}
        return [run(faults=faults, **case)['verdict'] for faults in ([fault], [])]

    def test_records_with_acks_0_that_are_gone(self):
        fault = {'at': '5s', 'for': '30s', 'power loss': 'broker(1)'}
        self.assertEqual(self.verdicts({'lost': 0}, fault, clients=[self.ACKS_0]),
                         ['inconclusive', 'pass'])

    def test_a_throttle_without_a_response(self):
        quota = {'client.id': 'producer-1', 'producer_byte_rate': '20KB/s'}
        fault = {'at': '1s', 'set quota': quota}
        self.assertEqual(self.verdicts({'throttled responses': 0}, fault, clients=[self.ACKS_0]),
                         ['inconclusive', 'pass'])

    def test_a_partition_without_a_consumer_that_is_not_replicated(self):
        fault = {'at': '5s', 'for': '20s', 'cut': {'from': 'broker(1)', 'to': 'broker(2)'}}
        clients = [producer(config={'acks': 1}), producer('u', name='other'),
                   {'consumer': {'assign': 'u'}}]
        self.assertEqual(self.verdicts({'seconds without replication': 5}, fault, clients=clients),
                         ['inconclusive', 'pass'])


if __name__ == '__main__':
    unittest.main()
