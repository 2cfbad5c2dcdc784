#!/usr/bin/env python3
"""Faults that overlap, come late or change nothing, and the settings behind a failover. The figures
follow from each scenario's numbers. Finds the program in $LOGARIUM."""

import json
import re
import unittest

from verdict_test import Case, call, member, producer, run

SECURED = {'security': {'protocol': 'sasl', 'reauthenticate': '2s'}}
DENY = {'user': 'p', 'deny': 'write', 'topic': 't'}
NO_DENIAL = 'no request was denied because of it'


def during(start, end, **fault):
    return {'at': f'{start}s', 'for': f'{end - start}s', **fault}


def secured(*faults):
    return run(cluster=SECURED, strict=True, clients=[producer(name='p', rate='10/s')],
               phases=[{'chaos': '40s'}], faults=list(faults))


def idle(result):
    return [one['why'] for one in result['faults_without_effect']]


class Overlaps(Case):
    def test_a_permission_returns_when_the_last_fault_ends(self):
        removed = {'remove acl': {'user': 'p', 'allow': 'all', 'topic': '*'}}
        for fault in ({'add acl': DENY}, removed):
            result = secured(during(10, 20, **fault), during(15, 30, **fault))
            self.assertAlmostEqual(result['counts']['failed'], 200, delta=2)
            self.assertEqual(idle(result), [])

    def test_a_short_fault_leaves_the_shared_acl_of_a_long_one(self):
        result = secured(during(10, 30, **{'add acl': {**DENY, 'deny': ['write', 'alter']}}),
                         during(15, 20, **{'add acl': DENY}))
        self.assertAlmostEqual(result['counts']['failed'], 200, delta=2)

    def test_it_still_removes_its_other_acls(self):
        result = secured(during(10, 30, **{'add acl': {**DENY, 'deny': 'alter'}}),
                         during(15, 20, **{'add acl': {**DENY, 'deny': ['write', 'alter']}}))
        self.assertAlmostEqual(result['counts']['failed'], 50, delta=2)

    def test_opposite_changes_leave_the_acls_of_the_start(self):
        result = secured(during(10, 20, **{'add acl': DENY}),
                         during(15, 25, **{'remove acl': DENY}))
        self.assertAlmostEqual(result['counts']['failed'], 50, delta=2)

    def test_overlapping_removals_have_an_effect_only_if_the_acl_exists(self):
        removals = [during(at, at + 5, label=f'at{at}', **{'remove acl': DENY}) for at in (5, 7)]
        for added_at, without_effect in (2, 0), (20, 2):
            result = secured(*removals, during(added_at, 25, **{'add acl': DENY}))
            self.assertEqual(len(idle(result)), without_effect)

    def test_credentials_return_when_the_last_fault_ends(self):
        revoke = {'revoke credentials': 'p'}
        result = secured(during(10, 20, **revoke), during(15, 30, **revoke))
        self.wait(result, 'without_writes', 18, 22, 'authentication failed')
        self.assertEqual(idle(result), [])

    def test_a_retried_undo_does_not_cancel_the_next_fault(self):
        revoke = {'revoke credentials': 'p'}
        result = secured(during(2, 6, **revoke), {'at': '5.999s', 'for': '1s', 'crash': 'brokers'},
                         during(7, 39, **revoke))
        self.assertGreater(result['counts']['seconds without writes'], 33)

    def test_a_retried_creation_of_an_acl_does_not_outlast_its_fault(self):
        for down in 'brokers', 'controllers':
            result = secured({'at': '4.999s', 'for': '1s', 'crash': down},
                             {'at': '5s', 'for': '0.1s', 'add acl': DENY})
            self.assertLess(result['counts']['failed'], 20)

    def test_the_leader_of_the_last_move_stays(self):
        def move(at, to):
            return {'at': at, 'move leader': {'partition': 't-0', 'to': f'broker({to})'}}
        for last in 1, 3:
            result = run(topics=[{'name': 't', 'assignment': [[1, 2, 3]]}], clients=[producer()],
                         faults=[move('1s', 2), move('1.001s', last)])
            leaders = re.findall(r'broker-(\d) leads t-0', json.dumps(result['timeline']))
            self.assertEqual(leaders, ['2', str(last)])
            self.assertEqual(idle(result), [])

    def test_a_move_that_waits_does_not_undo_a_later_reassignment(self):
        result = run(cluster={'brokers': 5}, topics=[{'name': 't', 'assignment': [[1, 2, 3]]}],
                     clients=[producer()], faults=[
                         during(1, 9, crash='controllers'),
                         *({'at': f'{to}s',
                            'move leader': {'partition': 't-0', 'to': f'broker({to})'}}
                           for to in (2, 3)),
                         {'at': '6s', 'reassign': {'partition': 't-0', 'replicas': [3, 4, 5]}}])
        self.assertIn('the reassignment of t-0 is complete', json.dumps(result['timeline']))

    def test_a_move_does_not_undo_an_earlier_reassignment(self):
        def leaves(at, replicas, *more):
            result = run(cluster={'brokers': 4}, topics=[{'name': 't', 'assignment': [[1, 2, 3]]}],
                         clients=[producer()], faults=[
                             {'at': '5s', 'reassign': {'partition': 't-0', 'replicas': replicas}},
                             {'at': at, 'move leader': {'partition': 't-0', 'to': 'broker(3)'}},
                             *more])
            timeline = json.dumps(result['timeline'])
            self.assertIn('broker-3 leads t-0', timeline)
            return re.findall(r'broker-2 (leaves|joins) the ISR', timeline)
        self.assertNotIn('joins', leaves('5.001s', [1, 3]))
        slow = {'cut': {'from': 'broker(4)', 'to': 'brokers'}}
        self.assertEqual(leaves('7s', [1, 3, 4], during(4, 10, **slow)), leaves('15s', [1, 3, 4]))

    def test_join_brings_back_a_member_that_is_still_leaving(self):
        result = run(clients=[producer(), member(name='m', count=2)], faults=[
            during(8, 18, leave='client(m-1)'), {'at': '8s', 'join': 'g'}])
        self.assertEqual(result['groups'][0]['rebalances'][-1]['members'], 2)
        self.assertEqual(idle(result), [])

    def test_join_brings_back_a_member_that_has_left_for_a_while(self):
        def adds_one(fault):
            result = run(clients=[producer(), member(name='m', count=2)], faults=[
                during(8, 25, **{fault: 'client(m-1)'}), {'at': '15s', 'join': 'g'}])
            return 'm-3' in json.dumps(result['groups'])
        self.assertEqual((adds_one('leave'), adds_one('crash')), (False, True))

    def test_the_timeline_says_when_a_process_outlasts_its_fault(self):
        result = run(clients=[producer()], faults=[
            during(1, 5, crash='broker(1)'), during(2, 8, wipe='broker(1)')])
        ends = re.findall(r'"(end of [^"]*)"', json.dumps(result['timeline']))
        self.assertEqual(['keeps broker-1 down' in one for one in ends], [True, False])

    def outage(self, *faults):
        result = run(topics=[{'name': 't', 'assignment': [[1]]}], clients=[producer()],
                     phases=[{'chaos': '50s'}], duration='120s', faults=list(faults))
        return result['availability']['without_writes'][0]['stretches'][-1]['to_s'] - \
            result['ready_s']

    def test_a_process_stays_down_until_the_later_fault_ends(self):
        crash = during(10, 20, crash='broker(1)')
        self.assertAlmostEqual(self.outage(crash, during(15, 40, **{'power loss': 'broker(1)'})),
                               41, delta=1.5)
        restart = {'at': '11s', 'restart': 'broker(1)'}
        self.assertAlmostEqual(self.outage(crash, restart, during(15, 40, crash='broker(1)')),
                               41, delta=1.5)

    def test_a_later_fault_without_an_end_does_not_keep_it_down(self):
        off = {'at': '15s', 'power loss': 'broker(1)'}
        # The client's attempt to connect to the machine without power takes up to 10 s more.
        self.assertAlmostEqual(self.outage(during(10, 25, crash='broker(1)'), off), 30, delta=5)

    def test_it_does_if_the_process_has_run_in_between(self):
        self.assertAlmostEqual(
            self.outage(during(10, 30, crash='broker(1)'), {'at': '12s', 'restart': 'broker(1)'},
                        {'at': '25s', 'crash': 'broker(1)'}), 51, delta=1.5)

    def test_a_crash_that_is_over_does_not_restart_a_broker_that_has_exited_since(self):
        # It starts at the heal, after 50 s, long after its session has ended.
        self.assertAlmostEqual(
            self.outage(during(1, 30, crash='broker(1)'), {'at': '2s', 'restart': 'broker(1)'},
                        during(20, 21, **{'disk full': 'broker(1)'})), 51, delta=1.5)

    def test_a_fault_begins_as_the_last_one_ends(self):
        for first, second in ('crash', 'crash'), ('pause', 'pause'), ('stop', 'crash'):
            faults = during(5, 15, **{first: 'broker(1)'}), during(15, 25, **{second: 'broker(1)'})
            self.assertAlmostEqual(self.outage(*faults), 26, delta=1.5)

    def test_a_very_slow_node_recovers_when_its_fault_ends(self):
        slow = {'slow node': {'target': 'broker(1)', 'factor': 1_000_000}}
        self.assertAlmostEqual(self.outage(during(5, 7, **slow)), 7, delta=0.3)

    def test_a_slow_node_still_needs_its_start_time(self):
        slow = during(1, 7, **{'slow node': {'target': 'broker(1)', 'factor': 2}})
        result = run(cluster={'start time': '20s'}, topics=[{'name': 't', 'assignment': [[1]]}],
                     clients=[producer()], faults=[slow, during(5, 6, crash='broker(1)')])
        self.assertGreater(result['counts']['seconds without writes'], 20)

    def test_the_restart_ends_a_wipe_without_an_end(self):
        result = run(faults=[during(1, 4, crash='broker(1)'), {'at': '2s', 'wipe': 'broker(1)'}])
        ends = [one['time_s'] for one in result['timeline'] if one['what'].startswith('end of')]
        self.assertEqual([round(at - result['ready_s']) for at in ends], [4, 4])

    def test_the_end_of_a_stop_says_if_the_shutdown_goes_on(self):
        def ends(*more):
            result = run(faults=[during(5, 8, stop='broker(1)'), *more])
            return [one['what'] for one in result['timeline'] if 'end of stop' in one['what']]
        slow = during(4, 12, pause='controllers')
        self.assertIn('starts when its shutdown is over', ends(slow)[0])
        self.assertNotIn('shutdown', ends()[0])

    def test_sessions_that_end_together_are_fenced_in_any_order(self):
        """As on Apache Kafka 4.4.0, the ELR may be left with the broker that returns last."""
        topics = [{'name': 't', 'assignment': [[1, 2, 3]], 'config': {'min.insync.replicas': 2}}]
        faults = [during(1, 3, crash='controllers'), during(1, 30, crash='broker(1)'),
                  during(1, 16, crash=['broker(2)', 'broker(3)'])]
        waits = [run(topics=topics, clients=[producer()], faults=faults, seed=seed)['counts']
                 ['seconds without writes'] for seed in range(1, 13)]
        self.assertEqual({wait > 25 for wait in waits}, {False, True}, waits)

    def test_a_heal_ends_only_the_faults_of_its_nodes(self):
        def healed(node, fault):
            return self.outage(during(5, 35, **fault), {'at': '20s', 'heal': node})
        both = {'crash': ['broker(1)', 'broker(2)']}
        self.assertAlmostEqual(healed('broker(2)', both), 36, delta=1.5)
        self.assertAlmostEqual(healed('broker(1)', both), 21, delta=1.5)
        error = {'error code': {'api': 'Produce', 'error': 'NOT_ENOUGH_REPLICAS'}}
        self.assertAlmostEqual(healed('controller(1001)', error), 35.5, delta=1)
        self.assertAlmostEqual(healed('brokers', error), 20.5, delta=1)
        cut = {'cut': {'from': 'client(producer-1)'}}
        self.assertGreaterEqual(healed('broker(3)', cut), 35)
        self.assertLess(healed('client(producer-1)', cut), 35)

    def test_a_second_pause_outlasts_the_first(self):
        self.assertAlmostEqual(
            self.outage(during(10, 14, pause='broker(1)'), {'at': '11s', 'resume': 'broker(1)'},
                        during(13, 18, pause='broker(1)')), 18, delta=0.5)

    def test_a_node_stays_slow_after_a_shorter_fault(self):
        def slow(start, end, factor):
            return during(start, end, **{'slow node': {'target': 'broker(1)', 'factor': factor}})

        def slowed(*faults):
            return run(clients=[producer()], phases=[{'chaos': '25s'}],
                       faults=list(faults))['counts']['slow node']
        whole = slowed(slow(1, 21, 2))
        self.assertAlmostEqual(slowed(slow(1, 21, 2), slow(3, 5, 3)) / whole, 1, delta=0.1)
        self.assertAlmostEqual(slowed(slow(1, 9, 2), slow(3, 21, 2)) / whole, 1, delta=0.1)


class WithoutEffect(Case):
    def test_an_acl_that_denies_no_request(self):
        result = secured(during(10, 20, **{'add acl': {**DENY, 'topic': 'tt'}}))
        self.assertEqual(idle(result), [NO_DENIAL])
        self.assertEqual(result['verdict'], 'inconclusive')

    def test_the_denials_of_another_time_do_not_count(self):
        result = secured(during(5, 10, **{'add acl': DENY}),
                         during(20, 30, **{'add acl': {**DENY, 'topic': 'tt'}}))
        self.assertEqual(idle(result), [NO_DENIAL])

    def test_an_acl_lasts_until_it_is_deleted(self):
        result = run(cluster=SECURED, clients=[producer(name='p', rate='1/s')], faults=[
            {'at': '5.2s', 'for': '0.5s', 'add acl': DENY},
            {'at': '5.4s', 'for': '20s', 'crash': 'controllers'}])
        self.assertGreater(result['counts']['denied requests'], 15)
        self.assertEqual(idle(result), [])

    def test_a_second_revocation_that_ends_with_the_first(self):
        result = secured(*({'at': at, 'label': f'at-{at}', 'revoke credentials': 'p'}
                           for at in ('5s', '9s')))
        self.assertEqual(idle(result), ['the cluster was in that state already'])

    def test_a_triggered_fault_that_chaos_cuts_short(self):
        for length, cut in ('30s', True), ('3s', False):
            result = run(clients=[producer()], phases=[{'chaos': '10s'}], faults=[
                during(4, 5, label='first', pause='broker(1)'),
                {'after': 'first', 'for': length, 'crash': 'broker(2)'}])
            self.assertEqual('had 6.0 s before chaos ended' in str(result['remarks']), cut)

    def test_an_operation_that_waits_for_the_quorum(self):
        result = secured(during(5, 35, crash='majority'), during(10, 20, **{'add acl': DENY}))
        self.assertEqual(idle(result), [NO_DENIAL])
        self.assertRegex(json.dumps(result['timeline']),
                         r'the request of add acl p is answered after 2[5-8]\.\d s')

    def test_a_quota_on_what_the_client_does_not_send(self):
        def with_quota(name):
            quota = {'client.id': 'producer-1', name: '1KB/s'}
            return idle(run(clients=[producer()], faults=[{'at': '1s', 'set quota': quota}]))
        self.assertEqual(with_quota('consumer_byte_rate'), ['it found no target'])
        self.assertEqual(with_quota('producer_byte_rate'), [])

    def test_a_crash_of_a_process_that_is_down(self):
        result = run(clients=[producer()], faults=[
            during(1, 5, crash='broker(1)'), during(2, 3, label='again', crash='broker(1)')])
        self.assertEqual(idle(result), ['its target was down, or already in that state'])

    def test_a_slow_node_that_never_runs(self):
        for end, expected in (4, ['its target was down, or already in that state']), (9, []):
            result = run(clients=[producer()], faults=[
                during(1, 5, crash='broker(1)'), during(2, end, **{'slow node': 'broker(1)'})])
            self.assertEqual(idle(result), expected)

    def test_a_slow_node_that_has_run_until_its_own_heal(self):
        result = run(clients=[producer()], faults=[
            during(1, 3, crash='broker(1)'), during(1, 15, crash='broker(2)'),
            during(2, 10, **{'slow node': ['broker(1)', 'broker(2)']}),
            {'at': '8s', 'heal': 'broker(1)'}])
        self.assertEqual(idle(result), [])

    def test_a_move_to_the_leader_behind_an_election_that_is_not_needed(self):
        result = run(topics=[{'name': 't', 'assignment': [[1, 2, 3]]}], faults=[
            {'at': '1s', 'move leader': 't-0'},
            {'at': '1s', 'move leader': {'partition': 't-0', 'to': 'broker(1)'}}])
        self.assertEqual(idle(result), ['the cluster was in that state already'] * 2)

    def test_a_move_to_a_broker_that_a_reassignment_removes(self):
        result = run(topics=[{'name': 't', 'assignment': [[1, 2, 3]]}], faults=[
            {'at': '1s', 'reassign': {'partition': 't-0', 'replicas': [1, 3]}},
            {'at': '1s', 'move leader': {'partition': 't-0', 'to': 'broker(2)'}}])
        self.assertEqual(idle(result), ['a reassignment was removing the broker that it names'])

    def test_the_second_of_two_equal_moves(self):
        move = {'at': '1s', 'move leader': {'partition': 't-0', 'to': 'broker(2)'}}
        result = run(topics=[{'name': 't', 'assignment': [[1, 2, 3]]}],
                     faults=[{'label': label, **move} for label in ('first', 'second')])
        self.assertEqual(idle(result), ['the cluster was in that state already'])

    def test_a_certificate_that_nobody_checks(self):
        def expired(*more):
            return idle(run(cluster={'security': {'protocol': 'ssl'}}, clients=[producer()],
                            faults=[during(5, 8, **{'expire certificate': 'brokers'}), *more]))
        self.assertEqual(expired(), ['no TLS handshake took place while it lasted'])
        self.assertEqual(expired({'at': '6s', 'reset': {'from': 'clients'}}), [])


class Failovers(Case):
    def gain(self, setting, **scenario):
        result = run('--explain', clients=[producer(), member()], **scenario)
        tried = next(one for one in result['experiments'] if one['setting'] == setting)
        self.assertIn(setting, json.dumps(result['availability']['without_writes']))
        return tried['before_s'] - tried['after_s']

    def behind(self, unclean, *faults):
        topic = {'name': 't', 'assignment': [[1, 2]],
                 'config': {'unclean.leader.election.enable': unclean}}
        return {'topics': [topic], 'phases': [{'chaos': '70s'}], 'duration': '200s', 'faults': [
            during(5, 21, stop='broker(2)'), {'at': '20s', 'crash': 'broker(1)'}, *faults]}

    def test_an_unclean_election_waits_for_the_session(self):
        self.assertGreater(self.gain('broker.session.timeout.ms', **self.behind(True)), 4)

    def test_enabling_it_waits_for_the_next_check(self):
        change = {'topic': 't', 'config': {'unclean.leader.election.enable': True}}
        scenario = self.behind(False, {'at': '35s', 'change config': change})
        self.assertGreater(self.gain('unclean.leader.election.interval.ms', **scenario), 30)
        # The causes that the text leaves out are a sixth of the wait.
        self.assertRegex(call(['run'], {'clients': [producer()], **scenario}).stdout,
                         r'\d\.\d s: other causes')

    def test_no_check_elects_a_replica_that_is_not_registered(self):
        topic = {'name': 't', 'assignment': [[1]],
                 'config': {'unclean.leader.election.enable': True}}
        result = run(topics=[topic], clients=[producer()], faults=[during(5, 7, stop='broker(1)')])
        self.wait(result, 'without_writes', 9, 15, 'no leader', 'broker.session.timeout.ms')

    def test_restarted_brokers_wait_for_their_old_sessions(self):
        self.assertGreater(self.gain(
            'broker.session.timeout.ms', cluster={'roles': 'combined'},
            topics=[{'name': 't', 'assignment': [[1, 2, 3]], 'config': {'min.insync.replicas': 2}}],
            faults=[during(10, 30, crash=['broker(1)', 'broker(2)'])],
            phases=[{'chaos': '50s'}], duration='120s'), 4)


class UnevenTopics(Case):
    def test_each_partition_has_its_own_replicas(self):
        topic = {'name': 't', 'partitions': 3, 'assignment': [[1, 2, 3], [1], [1, 3]]}
        for options in ((), ('--metadata', 'zookeeper')):
            result = run(*options, topics=[topic], phases=[{'chaos': '60s'}], duration='150s',
                         clients=[producer(keys={'uniform': [0, 99]})],
                         faults=[during(5, 55, crash='broker(1)')])
            waits = {one['partition']: one['total_s']
                     for one in result['availability']['without_writes']}
            self.assertEqual([name for name in waits if waits[name] > 30], [1], waits)
            self.assertEqual(result['verdict'], 'pass')

    def test_setting_them_up_is_not_part_of_the_run(self):
        result = run(topics=[{'name': 't', 'partitions': 2, 'assignment': [[1, 2, 3], [1]]}],
                     clients=[producer()], expect={'happened': ['reassignment completed']})
        self.assertEqual((result['counts']['isr changes'], result['verdict']), (0, 'inconclusive'))

    def test_a_fault_cannot_create_one(self):
        create = {'name': 'u', 'partitions': 2, 'assignment': [[1, 2], [1]]}
        done = call(['run'], {'faults': [{'at': '1s', 'create topic': create}]})
        self.assertEqual(done.returncode, 3)
        self.assertIn('the same number of replicas', done.stderr)


if __name__ == '__main__':
    unittest.main()
