#!/usr/bin/env python3
"""Which failures explain a data loss, and which do not. Finds the program in $LOGARIUM."""

import json
import unittest

from verdict_test import SCENARIOS, Case, call, member, producer, reader_in, run

MIN_ISR, UNCLEAN = 'min.insync.replicas', 'unclean.leader.election.enable'
TOPIC = {'name': 't', 'assignment': [[1, 2, 3]], 'config': {MIN_ISR: 2}}
UNREPLICATED = [{'at': '2s', 'for': '3s', 'cut': {'from': 'broker(1)', 'to': 'brokers'}},
                {'at': '4s', 'for': '15s', 'crash': 'broker(1)'}]
# It is back in the ISR long before the other faults.
EARLIER = {'at': '1s', 'for': '1s', 'power loss': 'broker(3)'}
# Broker 1 is left in the ISR and broker 2 in the ELR; broker 1 returns without its records.
LAST_IN_SYNC = [{'at': '20s', 'stop': 'broker(3)'},
                {'at': '23s', 'for': '17s', 'stop': 'broker(2)'},
                {'at': '26s', 'for': '1s', 'power loss': 'broker(1)'}]
# Broker 1 is the only replica in sync when it loses power.
ALONE = [{'at': '3s', 'for': '40s', 'stop': 'broker(2)'},
         {'at': '20s', 'for': '5s', 'power loss': 'broker(1)'}]


def outcome(faults, topic=None, sends=None, options=(), **more):
    return run(*options, topics=[{**TOPIC, **(topic or {})}], faults=faults, disk={'torn': False},
               clients=[producer(rate='10/s', config=sends or {})], duration='100s', **more)


def change(at, name, value):
    return {'at': at, 'change config': {'topic': 't', 'config': {name: value}}}


class Bugs(Case):
    """Only the rule that is off loses records, whatever else has happened."""

    def violates(self, rule, faults, **more):
        self.assertEqual(outcome(faults, **more)['counts']['lost'], 0)
        result = outcome(faults, rules={'off': rule}, **more)
        self.assertGreater(result['counts']['lost'], 0)
        self.assertEqual(result['explained_losses'], [])
        self.assertIn('no fault explains it', str(result['violations']))

    def test_a_replica_that_has_recovered(self):
        self.violates('eligible-leader-replicas', [EARLIER, *LAST_IN_SYNC])

    def test_an_earlier_min_isr(self):
        self.violates('eligible-leader-replicas', [change('5s', MIN_ISR, 2), *LAST_IN_SYNC],
                      topic={'config': {MIN_ISR: 1}})

    def test_the_wipe_of_a_replica_that_has_left_the_isr(self):
        self.violates('elect-from-isr-only', [{'at': '1s', 'for': '24s', 'wipe': 'broker(2)'},
                                              {'at': '20s', 'for': '25s', 'crash': 'broker(1)'}],
                      topic={'assignment': [[1, 2]], 'config': {MIN_ISR: 1}})

    def test_the_power_loss_of_the_leader_while_another_replica_is_in_sync(self):
        behind = {'at': '1s', 'for': '40s', 'cut': {'from': 'broker(2)', 'to': 'broker(1)'}}
        self.violates('elect-from-isr-only',
                      [behind, {'at': '15s', 'for': '25s', 'power loss': 'broker(1)'}],
                      topic={'config': {MIN_ISR: 1}},
                      cluster={'config': {'replica.lag.time.max.ms': 2000}})

    def test_a_later_election_of_the_last_known_leader(self):
        self.violates('answer-after-high-watermark',
                      [*UNREPLICATED, {'at': '40s', 'for': '3s', 'crash': 'brokers'}],
                      sends={'enable.idempotence': False})

    def test_a_later_loss_of_everything(self):
        result = outcome([*UNREPLICATED, {'at': '25s', 'for': '3s', 'power loss': 'brokers'}],
                         sends={'enable.idempotence': False},
                         rules={'off': 'answer-after-high-watermark'})
        self.assertEqual(result['explained_losses'][0]['first'], 0)
        self.assertIn('no fault explains it', str(result['violations']))


class Losses(Case):
    """Apache Kafka would lose these records, too."""

    def explains(self, result, words, seconds):
        self.assertEqual(result['violations'], [])
        loss, = result['explained_losses']
        self.assertIn(words, loss['explanation'])
        self.assertAlmostEqual(result['counts']['lost'], 10 * seconds, delta=3)

    def test_without_an_elr(self):
        self.explains(outcome(LAST_IN_SYNC, cluster={'elr': False}), 'the cluster has no ELR', 23)

    def test_a_change_of_min_isr_empties_the_elr(self):
        self.explains(outcome([*LAST_IN_SYNC, change('25s', MIN_ISR, 3)]),
                      'only 1 replica when min.insync.replicas changed', 23)

    def test_an_unregistered_broker_leaves_the_elr(self):
        result = outcome([*LAST_IN_SYNC, {'at': '28s', 'remove broker': 'broker(2)'}])
        self.explains(result, '2 replicas stopped uncleanly', 23)

    def test_new_replicas_have_not_caught_up(self):
        faults = [{'at': '3s', 'for': '30s', 'stop': ['broker(2)', 'broker(3)']},
                  {'at': '10s', 'reassign': {'partition': 't-0', 'replicas': [1, 2, 3]}},
                  {'at': '15s', 'for': '3s', 'power loss': 'broker(1)'}]
        self.explains(outcome(faults, {'assignment': [[1]]}), 'replication factor was raised', 10)
        self.explains(outcome(faults[2:], {'assignment': [[1]]}), 'replication factor 1', 15)

    def test_no_election_could_have_kept_the_records(self):
        result = outcome([{'at': '20s', 'for': '3s', 'power loss': 'brokers'}],
                         {'config': {MIN_ISR: 2, UNCLEAN: True}})
        self.explains(result, '3 replicas lost data', 20)

    def test_an_unclean_election_that_was_allowed_at_its_time(self):
        """The follower stops fetching when its controlled shutdown takes it out of the ISR."""
        faults = [{'at': '5s', 'for': '15s', 'stop': 'broker(2)'},
                  {'at': '15s', 'for': '20s', 'crash': 'broker(1)'}, change('50s', UNCLEAN, False)]
        self.explains(outcome(faults, {'assignment': [[1, 2]], 'config': {UNCLEAN: True}}),
                      UNCLEAN, 10)

    def test_the_last_known_leader_is_elected_uncleanly_while_another_is_eligible(self):
        result = outcome(LAST_IN_SYNC, {'config': {MIN_ISR: 2, UNCLEAN: True}})
        self.explains(result, UNCLEAN, 23)
        self.assertEqual(result['counts']['unclean elections'], 1)

    def test_lost_offsets_have_not_expired(self):
        result = run(cluster={'brokers': 4}, disk={'torn': False}, duration='80s',
                     topics=[TOPIC, {'name': '__consumer_offsets', 'assignment': [[4]]}],
                     clients=[producer(rate='10/s', start='5s'),
                              member(name='w', config={'auto.offset.reset': 'latest'})],
                     faults=[{'at': '20s', 'for': '3s', 'power loss': 'broker(4)'},
                             {'at': '20s', 'for': '20s', 'crash': 'client(w-1)'}])
        self.assertIn('offsets lost', str(reader_in(result)))

    def test_a_graceful_stop_before_the_registration_is_answered_is_unclean(self):
        unanswered = {'api': 'BrokerRegistration', 'messages': 'response', 'target': 'broker(2)'}
        result = outcome([EARLIER, *LAST_IN_SYNC, {'at': '39s', 'for': '5s', 'filter': unanswered},
                          {'at': '43s', 'for': '2s', 'stop': 'broker(2)'}])
        self.assertEqual(result['violations'], [])
        loss, = result['explained_losses']
        self.assertIn('2 replicas stopped uncleanly', loss['explanation'])
        self.assertIn('broker-2 had stopped while it registered', str(loss))
        self.assertNotIn('broker-3 lost power', str(loss))

    def test_a_committed_record_with_acks_1_is_in_one_explained_loss(self):
        result = run('--seed', '2', topics=[{'name': 't', 'config': {MIN_ISR: 2}}], duration='40s',
                     clients=[producer(rate='10/s', records=100, config={'acks': 1})],
                     faults=[{'at': '5s', 'for': '2s', 'power loss': 'follower(t-0)'},
                             {'at': '6s', 'for': '2s', 'power loss': 'leader(t-0)'}])
        committed, written = result['explained_losses']
        self.assertIn('3 replicas lost data', committed['explanation'])
        self.assertIn('acks=1', written['explanation'])
        self.assertEqual(committed['records'] + written['records'], result['counts']['lost'])
        self.assertEqual(result['counts']['explained losses'], result['counts']['lost'])

    def test_a_sweep_names_the_cause_of_most_lost_records(self):
        few = {'name': 'few', 'assignment': [[4]]}
        scenario = {'cluster': {'brokers': 4}, 'topics': [few, TOPIC], 'disk': {'torn': False},
                    'clients': [producer('few', rate='5/s'),
                                producer(rate='100/s', start='2s', config={'acks': 1})],
                    'faults': [{'at': '1s', 'for': '1s', 'power loss': 'broker(4)'}, *UNREPLICATED]}
        first, *others = run(**scenario)['explained_losses']
        self.assertNotIn('acks=1', first['explanation'])
        self.assertLess(first['records'], sum(one['records'] for one in others))
        self.assertIn('explained loss: acknowledged with acks=1',
                      call(['sweep'], scenario, '--seeds', '1', '--jobs', '1').stdout)

    def test_offsets_that_are_lost_twice_count_twice(self):
        result = run(cluster={'elr': False}, phases=[{'chaos': '40s'}], duration='70s',
                     clients=[producer(rate='10/s')],
                     faults=[{'at': at, 'for': '1s', 'wipe': 'brokers'} for at in ('10s', '25s')])
        self.assertEqual([one['first'] for one in result['explained_losses']], [0, 0])
        self.assertEqual(result['counts']['explained losses'], result['counts']['lost'])

    def test_a_reset_is_no_violation_when_another_reader_has_left(self):
        result = run(duration='70s', phases=[{'chaos': '40s'}],
                     clients=[producer(rate='20/s'), {'consumer': {'name': 'c', 'assign': 't'}},
                              member(name='other')],
                     faults=[{'at': '4s', 'leave': 'members(g)'},
                             {'at': '5s', 'for': '10s', 'pause': 'client(c-1)'},
                             {'at': '10s', 'delete records': 't-0'}])
        self.assertEqual(result['violations'], [])
        self.assertIn(('K2', 'position-reset'),
                      [(one['id'], one['excuse']) for one in result['excuses']])

    def test_records_that_replace_lost_ones_may_be_deleted_unread(self):
        result = run(topics=[{'name': 't', 'assignment': [[1, 2]]}], duration='125s',
                     phases=[{'chaos': '65s'}],
                     clients=[producer(rate='10/s'), {'consumer': {'assign': 't'}},
                              {'transfers': {'topic': 't', 'rate': '2/s'}}],
                     faults=[{'at': '28s', 'for': '2s', 'power loss': 'replicas(t-0)'},
                             {'at': '45s', 'delete records': 't-0'}])
        self.assertEqual(result['violations'], [])
        self.assertGreater(result['counts']['skipped'], 100)

    def test_bit_rot_excuses_only_a_truncation_that_met_it(self):
        proof = json.loads((SCENARIOS / 'properties/r20-truncation.json').read_text())
        config = proof.setdefault('cluster', {}).setdefault('config', {})
        config['replica.high.watermark.checkpoint.interval.ms'] = 200
        rot = {'target': 'brokers', 'path': 'logs/replication-offset-checkpoint'}
        proof['faults'].append({'at': '600ms', 'bit rot': rot})
        self.assertIn('R20', [one['id'] for one in run(**{**proof, 'name': 'case'})['violations']])


class Remedies(Case):
    """A setting is blamed only if a run with another value keeps records."""

    def blames(self, result, words):
        self.assertEqual(result['violations'], [])
        self.assertIn(words, ' '.join(one['explanation'] for one in result['explained_losses']))

    def test_min_isr_without_an_elr(self):
        """The leader loses the records of about 30 s; the followers have those before they stop."""
        for dark, helps in (20, False), (60, True):
            faults = [{'at': '8s', 'for': f'{dark - 6}s', 'stop': ['broker(2)', 'broker(3)']},
                      {'at': f'{dark}s', 'for': '5s', 'power loss': 'broker(1)'}]
            one, two = (outcome(faults, {'config': {MIN_ISR: count}},
                                cluster={'metadata': 'zookeeper'}) for count in (1, 2))
            self.assertEqual(two['counts']['lost'] == 0, helps)
            self.blames(one, f'{MIN_ISR}=1 tolerates' if helps else f'a higher {MIN_ISR} and ELR')

    def test_an_elr_helps_only_with_a_higher_min_isr(self):
        def lost(count, elr):
            return outcome(LAST_IN_SYNC, {'config': {MIN_ISR: count}}, cluster={'elr': elr})
        self.blames(lost(1, False), f'a higher {MIN_ISR} and ELR')
        self.assertEqual([lost(*one)['counts']['lost'] > 0
                          for one in ((1, True), (2, False), (2, True))], [True, True, False])

    def test_no_min_isr_helps_if_all_replicas_lose_their_data(self):
        for starts in (10, 10, 10), (10, 11, 12):
            faults = [{'at': f'{at}s', 'for': '20s', 'wipe': f'broker({broker})'}
                      for broker, at in enumerate(starts, 1)]
            for count in 1, 2, 3:
                self.blames(outcome(faults, {'config': {MIN_ISR: count}}, cluster={'elr': False}),
                            'replication factor 3 tolerates the loss of 2 at best')

    def test_an_unclean_election_while_crashed_replicas_have_the_records(self):
        faults = [{'at': '20s', 'for': '20s', 'crash': ['broker(2)', 'broker(3)']},
                  {'at': '20s', 'for': '5s', 'power loss': 'broker(1)'}]
        on, off = (outcome(faults, {'config': {UNCLEAN: value}}) for value in (True, False))
        self.assertEqual(off['counts']['lost'], 0)
        self.blames(on, UNCLEAN)

    def test_an_unclean_election_that_costs_no_records(self):
        """Only the last leader had the records, and has lost them."""
        faults = [{'at': '1s', 'for': '60s', 'stop': 'broker(2)'},
                  {'at': '20s', 'for': '5s', 'wipe': 'broker(1)'}]
        on, off = (outcome(faults, {'assignment': [[1, 2]], 'config': {UNCLEAN: value}})
                   for value in (True, False))
        self.assertGreaterEqual(off['counts']['lost'], on['counts']['lost'])
        self.blames(on, 'lost data')
        self.assertNotIn(UNCLEAN, str(on['explained_losses']))

    def needs(self, faults, topic, *remedy, **more):
        """These settings keep all records, and none of them can be left out."""
        result = outcome(faults, topic, options=['--explain'], **more)
        loss, = result['explained_losses']
        self.assertEqual(loss['remedy'], list(remedy))
        tried = result['loss_experiment']
        self.assertEqual((tried['set'], tried['lost_before'], tried['lost_after']),
                         (list(remedy), result['counts']['lost'], 0))
        for left_out in remedy:
            options = [word for one in remedy if one != left_out for word in ('--set', one)]
            self.assertGreater(outcome(faults, topic, options=options, **more)['counts']['lost'], 0)
        return loss

    def has_no_remedy(self, faults, topic, advice, *useless):
        result = outcome(faults, topic, options=['--explain'])
        loss, = result['explained_losses']
        self.assertEqual((loss['remedy'], loss['advice']), ([], advice))
        self.assertNotIn('loss_experiment', result)
        self.do_not_help(useless, faults, topic, loss)

    def needs_syncs(self, faults, topic, advice, *useless):
        loss = self.needs(faults, topic, 'topic:t:flush.messages=1')
        self.assertEqual(loss['advice'],
                         f'{advice}; to prevent it: flush.messages=1, which syncs every append')
        self.do_not_help(useless, faults, topic, loss)

    def do_not_help(self, settings, faults, topic, loss):
        for setting in settings:
            self.assertNotIn(setting.split('=')[0], loss['explanation'])
            self.assertGreaterEqual(outcome(faults, topic, options=['--set', setting])
                                    ['counts']['lost'], outcome(faults, topic)['counts']['lost'])

    def test_an_unclean_election_is_blamed_only_if_the_last_copy_survives(self):
        topic = {'assignment': [[1, 2]], 'config': {MIN_ISR: 2, UNCLEAN: True}}
        faults = [{'at': '10s', 'for': '20s', 'wipe': 'broker(2)'},
                  {'at': '21s', 'for': '40s', 'crash': 'broker(1)'}]
        self.needs(faults, topic, f'topic:t:{UNCLEAN}=false')
        self.has_no_remedy([*faults, {'at': '45s', 'for': '1s', 'wipe': 'broker(1)'}], topic,
                           'broker-1 still had some of the records, but was not elected',
                           f'{UNCLEAN}=false')

    def test_a_clean_election_would_have_chosen_the_same_replica(self):
        """Broker 1 is not eligible after its crash, and broker 2 is the last known leader."""
        self.needs_syncs([{'at': '10s', 'for': '25s', 'crash': 'broker(1)'},
                          {'at': '14s', 'for': '8s', 'power loss': 'broker(2)'}],
                         {'assignment': [[1, 2]], 'config': {MIN_ISR: 2, UNCLEAN: True}},
                         'broker-1 still had some of the records, but was not elected',
                         f'{UNCLEAN}=false')

    def test_only_syncs_survive_the_power_loss_of_all_brokers(self):
        for cluster in ({}, {'metadata': 'zookeeper'}):
            self.needs([{'at': '5s', 'for': '2s', 'power loss': 'brokers'}], {},
                       'topic:t:flush.messages=1', cluster=cluster)
        wiped = outcome([{'at': '5s', 'for': '2s', 'power loss': 'broker(3)'},
                         {'at': '8s', 'for': '2s', 'wipe': 'brokers'}],
                        {'assignment': [[3]], 'config': {MIN_ISR: 1}})
        self.assertEqual([one['remedy'] for one in wiped['explained_losses']], [[]])

    def test_internal_topics_take_their_syncs_from_the_brokers(self):
        result = run('--explain', topics=[{**TOPIC, 'config': {'flush.messages': 1}}],
                     clients=[producer(rate='10/s'), member()], disk={'torn': False},
                     faults=[{'at': '12s', 'for': '2s', 'power loss': 'brokers'}], duration='100s')
        tried = result['loss_experiment']
        self.assertEqual(tried['set'], ['broker:log.flush.interval.messages=1'])
        self.assertEqual((tried['lost_before'] > 0, tried['lost_after']), (True, 0))

    def test_settings_that_help_only_together(self):
        topic = {'config': {MIN_ISR: 1, UNCLEAN: True}}
        both = f'topic:t:{UNCLEAN}=false', f'topic:t:{MIN_ISR}=2'
        loss = self.needs(LAST_IN_SYNC, topic, *both)
        self.assertEqual(loss['advice'],
                         f'to prevent it: {UNCLEAN}=false together with {MIN_ISR}=2')
        self.needs(LAST_IN_SYNC, topic, *both, 'elr=true', cluster={'elr': False})
        self.needs(LAST_IN_SYNC, {}, 'metadata=kraft', cluster={'metadata': 'zookeeper'})

    def test_min_isr_must_exceed_the_replicas_that_fail(self):
        faults = [{'at': '5s', 'for': '40s', 'stop': 'broker(3)'},
                  {'at': '20s', 'for': '5s', 'power loss': ['broker(1)', 'broker(2)']}]
        topic = {'config': {MIN_ISR: 1}}
        loss = self.needs(faults, topic, f'topic:t:{MIN_ISR}=3')
        self.assertIn('; or to prevent it: flush.messages=1', loss['advice'])
        synced = outcome(faults, topic, options=['--set', 'flush.messages=1'])
        self.assertEqual(synced['counts']['lost'], 0)

    def test_min_isr_does_not_hold_back_acks_1(self):
        faults = [{'at': '1s', 'for': '40s', 'stop': 'broker(2)'},
                  {'at': '20s', 'for': '5s', 'power loss': 'broker(1)'}]
        result = outcome(faults, {'assignment': [[1, 2]], 'config': {MIN_ISR: 1}}, {'acks': 1},
                         options=['--explain'])
        self.assertEqual(result['explained_losses'][0]['remedy'],
                         [f'topic:t:{MIN_ISR}=2', 'client:acks=all'])
        self.assertEqual(result['loss_experiment']['lost_after'], 0)

    def test_the_fault_that_destroyed_the_last_copy(self):
        faults = [{'at': '10s', 'for': '20s', 'power loss': ['broker(1)', 'broker(3)']},
                  {'at': '11s', 'for': '20s', 'wipe': 'broker(2)'}]
        self.needs_syncs(faults, {'config': {MIN_ISR: 1, UNCLEAN: True}},
                         'the last copy was destroyed when the disk of broker-2 was wiped',
                         f'{UNCLEAN}=false', f'{MIN_ISR}=3')

    def test_a_change_that_has_emptied_the_elr_is_the_cause(self):
        result = outcome([*LAST_IN_SYNC, change('25s', MIN_ISR, 2)], {'config': {MIN_ISR: 3}})
        self.blames(result, 'only 1 replica when min.insync.replicas changed')
        self.assertEqual(result['explained_losses'][0]['remedy'], [])

    def test_a_remedy_fits_the_replicas_at_the_time_of_the_loss(self):
        def remedy(min_isr, replicas, *faults):
            moved = {'at': '70s', 'reassign': {'partition': 't-0', 'replicas': replicas}}
            topic = {'assignment': [[1, 2]], 'config': {MIN_ISR: min_isr}}
            result = outcome([*faults, moved], topic)
            return result['explained_losses'][0]['remedy']
        both = {'at': '20s', 'for': '5s', 'power loss': ['broker(1)', 'broker(2)']}
        self.assertEqual(remedy(2, [1, 2, 3], both), ['topic:t:flush.messages=1'])
        self.assertEqual(remedy(1, [1], *ALONE), [f'topic:t:{MIN_ISR}=2'])

    def test_a_remedy_reaches_a_topic_that_a_fault_creates(self):
        created = {'name': 't', 'assignment': [[1, 2]], 'config': {MIN_ISR: 1}}
        result = outcome([{'at': '0s', 'create topic': created}, *ALONE], {'name': 'other'},
                         options=['--explain'])
        self.assertGreater(result['loss_experiment']['lost_before'], 0)
        self.assertEqual(result['loss_experiment']['lost_after'], 0)

    def test_with_acks_0_the_experiment_counts_committed_records(self):
        faults = [{'at': '3s', 'for': '30s', 'stop': 'broker(2)'},
                  {'at': '20s', 'for': '30s', 'stop': 'broker(1)'}]
        tried = outcome(faults, {'assignment': [[1, 2]], 'config': {MIN_ISR: 1, UNCLEAN: True}},
                        {'acks': 0}, ['--explain'])['loss_experiment']
        self.assertGreater(tried['lost_before'], 0)
        self.assertEqual(tried['lost_after'], 0)

    def test_a_min_isr_of_all_replicas_is_the_last_resort(self):
        faults = [{'at': '3s', 'for': '27s', 'stop': 'broker(2)'},
                  {'at': '5s', 'for': '25s', 'stop': 'broker(3)'},
                  {'at': '20s', 'for': '25s', 'power loss': 'broker(1)'}]
        tried = outcome(faults, {'config': {MIN_ISR: 1, UNCLEAN: True}},
                        options=['--explain'])['loss_experiment']
        self.assertIn(f'topic:t:{MIN_ISR}=2', tried['set'])
        self.assertEqual(tried['lost_after'], 0)

    def test_the_transaction_log_has_its_own_min_isr(self):
        result = run('--explain', disk={'torn': False}, duration='120s',
                     topics=[{**TOPIC, 'config': {MIN_ISR: 2}}],
                     clients=[{'transfers': {'topic': 't', 'rate': '2/s'}}],
                     faults=[{'at': '10s', 'for': '30s', 'stop': 'broker(3)'},
                             {'at': '20s', 'for': '5s', 'power loss': ['broker(1)', 'broker(2)']}])
        self.assertIn('broker:transaction.state.log.min.isr=3', result['loss_experiment']['set'])
        self.assertEqual(result['loss_experiment']['lost_after'], 0)

    def test_the_report_shows_the_remedy_and_its_test(self):
        text = call(['run'], {'topics': [{**TOPIC, 'config': {UNCLEAN: True}}], 'duration': '100s',
                              'clients': [producer(rate='10/s')], 'faults': LAST_IN_SYNC},
                    '--explain').stdout
        both = f'{UNCLEAN}=false together with {MIN_ISR}=2'
        self.assertIn(f'\n  to prevent it: {both}\n', text)
        self.assertIn(f'\n  with {both}: 0 acknowledged records lost instead of ', text)

    def test_zookeeper_mode_refuses_an_elr(self):
        done = call(['run'], {'cluster': {'metadata': 'zookeeper'}}, '--set', 'elr=true')
        self.assertIn('ZooKeeper mode has no ELR', done.stderr)


if __name__ == '__main__':
    unittest.main()
