#!/usr/bin/env python3
"""A fault does all that it says, or the report names what it left undone. Finds the program in
$LOGARIUM."""

import unittest

from verdict_test import member, producer, run

TOPIC = {'name': 't', 'assignment': [[1, 2, 3]], 'config': {'min.insync.replicas': 2}}
WRITER = producer(rate='10/s')


def case(*faults, **scenario):
    """Strict, with 40 s of chaos."""
    return run(**{'strict': True, 'duration': '60s', 'topics': [TOPIC], 'clients': [WRITER],
                  'faults': faults} | scenario)


def outage(result):
    return sum(one['total_s'] for one in result['availability']['without_writes'])


def times_of(result, text):
    return [one['time_s'] for one in result['timeline'] if text in one['what']]


class Targets(unittest.TestCase):
    def test_minority_and_majority_are_all_voters(self):
        for seed in range(1, 7):
            result = case({'at': '1s', 'for': '1s', 'crash': ['minority', 'majority']}, seed=seed)
            self.assertEqual(result['fault_effects']['crash'], 3, seed)

    def test_the_target_of_a_link_fault_is_the_side_that_it_names(self):
        for side in 'from', 'to', 'target':
            result = case({'label': 'c', 'at': '1s', 'latency': {side: 'broker(1)', 'by': '1ms'}},
                          {'after': 'c', 'for': '1s', 'crash': 'c.target'})
            self.assertEqual(result['fault_effects']['crash'], 1, side)

    def test_a_member_that_joins_during_a_fault_of_all_clients_meets_it(self):
        for sides in {}, {'from': 'clients'}:
            result = case({'at': '8s', 'leave': 'members(g)'}, {'at': '11s', 'join': 'g'},
                          {'at': '10s', 'for': '25s', 'filter': {'api': 'JoinGroup'} | sides},
                          clients=[WRITER, member()])
            self.assertGreaterEqual(result['counts']['seconds without reads'], 24)

    def test_a_member_that_has_left_is_no_target_of_a_label(self):
        result = case({'at': '8s', 'leave': 'members(g)[1]'},
                      {'label': 'c', 'at': '10s', 'for': '1s', 'cut': {'from': 'clients'}},
                      {'after': 'c', 'delay': '2s', 'restart': 'c.target'},
                      {'at': '30s', 'for': '1s', 'crash': 'members(g)'},
                      clients=[WRITER, member(count=2)])
        self.assertEqual(result['fault_effects']['crash'], 1)

    def test_only_its_own_name_starts_a_client_early(self):
        for early, acked in (({'heal': 'all'}, 0), ({'restart': 'clients'}, 0),
                             ({'restart': 'client(producer-1)'}, 260)):
            result = case({'at': '3s'} | early, {'at': '29s', 'delete topic': 't'}, strict=False,
                          clients=[producer(rate='10/s', start='30s')],
                          cluster={'config': {'auto.create.topics.enable': False}})
            self.assertEqual(result['counts']['acked'], acked, early)

    def test_each_firing_of_a_join_finds_a_new_member(self):
        result = case({'label': 'a', 'every': '10s', 'for': '10ms', 'pause': 'broker(1)'},
                      {'after': 'a', 'join': 'g'}, clients=[WRITER, member()])
        self.assertEqual(len(times_of(result, 'join g')), 3, result['timeline'])


class Ends(unittest.TestCase):
    def test_a_new_controller_does_not_repeat_old_events_for_triggers(self):
        for until in 'broker unfenced', 'broker registered', 'topic created':
            result = case({'at': '2s', 'cut': {'from': 'clients'}, 'until': {until: 'any'}},
                          {'at': '5s', 'stop': 'controller'}, cluster={'metadata': 'zookeeper'})
            self.assertGreater(outage(result), 37, until)

    def test_a_fault_during_a_restart_keeps_the_process_down(self):
        for kind in 'crash', 'power loss', 'stop':
            result = case({'at': '5s', 'restart': 'broker(1)'},
                          {'when': {'broker in controlled shutdown': 'any'}, 'for': '30s',
                           kind: 'broker(1)'})
            self.assertGreater(min(times_of(result, 'broker-1 joins the ISR')), 35, kind)

    def test_an_until_that_cannot_come_leaves_the_fault_in_place(self):
        result = case({'label': 'a', 'at': '9s', 'chance': '0%', 'pause': 'broker(2)'},
                      {'at': '5s', 'for': '10s', 'crash': 'broker(1)', 'until': {'fault': 'a'}})
        self.assertEqual(result['fault_effects'].get('crash'), 1)

    def test_each_latency_ends_with_its_own_fault(self):
        def latency(by, lasts):
            return {'at': '5s', 'for': lasts, 'latency': {
                'api': 'Produce', 'messages': 'request', 'by': by}}
        for other, until in ('1ms', 7), ('6s', 11):
            result = case(latency('20s', '2s'), latency(other, '9s'))
            first = result['availability']['without_writes'][0]['stretches'][0]
            self.assertAlmostEqual(first['to_s'] - result['ready_s'], until, delta=0.2)

    def test_a_follower_learns_the_high_watermark_that_an_injected_error_replaced(self):
        selector = 'org.apache.kafka.common.replica.RackAwareReplicaSelector'
        error = {'api': 'Fetch', 'error': 'KAFKA_STORAGE_ERROR', 'from': 'broker(3)',
                 'partition': 't-0', 'handled': True, 'count': 1}
        result = case({'when': {'appended': 't-0', 'on': 'broker(3)', 'nth': 20},
                       'error code': error},
                      cluster={'racks': ['a', 'b', 'c'],
                               'config': {'replica.selector.class': selector}},
                      clients=[producer(rate='10/s', records=20),
                               {'consumer': {'assign': 't', 'config': {'client.rack': 'c'}}}])
        self.assertEqual(result['verdict'], 'pass')
        self.assertLess(result['counts']['seconds without reads'], 4)

    def test_configs_change_together(self):
        lags = {'min.compaction.lag.ms': 100, 'max.compaction.lag.ms': 200}
        result = case({'at': '5s', 'change config': {'topic': 't', 'config': lags}},
                      topics=[{'name': 't', 'config': {'min.compaction.lag.ms': 5000}}])
        self.assertEqual((result['verdict'], result['refused']), ('pass', []))


class Reports(unittest.TestCase):
    def names(self, result, key, *parts):
        self.assertEqual(result['verdict'], 'inconclusive')
        self.assertEqual(len(result[key]), 1, result[key])
        for part in parts:
            self.assertIn(part, result['reasons'][0])

    def test_one_repetition_of_a_strict_fault_must_have_an_effect(self):
        idle = {'every': '10s', 'for': '1s', 'filter': {'api': 'JoinGroup'}}
        self.names(case(idle), 'faults_without_effect', 'nothing matched it')
        self.assertEqual(case(idle | {'optional': True})['verdict'], 'pass')
        self.assertEqual(case(idle, clients=[WRITER, member(start='20s')])['verdict'], 'pass')

    def test_a_repeated_fault_that_never_runs_in_full(self):
        result = case({'every': '39s', 'for': '30s', 'crash': 'broker(1)'})
        self.assertIn('cut short', str(result['remarks']))

    def test_a_fault_gets_no_credit_for_another(self):
        drop = {'for': '1s', 'filter': {'api': 'Produce'}}
        result = case(drop | {'at': '2s'}, drop | {'at': '20s'},
                      clients=[producer(rate='10/s', records=50)])
        self.names(result, 'faults_without_effect', 'at 20 s')
        errors = [{'at': '5s', 'for': '5s', 'disk error': {'target': 'broker(1)', 'path': path}}
                  for path in ('logs/t-0', 'logs/none')]
        self.names(case(*errors), 'faults_without_effect', 'logs/none')

    def test_duplicates_need_messages(self):
        def duplicating(to):
            return case({'at': '2s', 'for': '2s', 'duplicate': {'from': 'clients', 'to': to}},
                        network={'mode': 'datagram'})
        self.names(duplicating('controllers'), 'faults_without_effect', 'nothing matched it')
        self.assertEqual(duplicating('brokers')['verdict'], 'pass')

    def test_targets_that_a_fault_missed(self):
        self.names(case({'at': '5s', 'for': '5s', 'power loss': 'brokers'}, budget='keep'),
                   'incomplete_faults', 'missed broker-2, broker-3', 'budget')
        self.names(case({'at': '1s', 'stop': 'broker(3)'},
                        {'at': '9s', 'for': '1s', 'pause': ['broker(1)', 'isr(t-0)[2]']}),
                   'incomplete_faults', 'missed isr(t-0)[2]')
        self.names(case({'at': '9s', 'for': '2s', 'pause': 'client(consumer-2)'},
                        {'at': '10s', 'subscribe': {'target': 'members(g)', 'topics': ['t', 'u']}},
                        topics=[TOPIC, {'name': 'u'}], clients=[WRITER, member(count=2)]),
                   'incomplete_faults', 'missed consumer-2')

    def test_firings_that_found_their_target_down(self):
        result = case({'label': 'a', 'every': '10s', 'for': '10ms', 'pause': 'broker(1)'},
                      {'after': 'a', 'crash': 'broker(3)'})
        self.assertIn('1 of 3 times', result['incomplete_faults'][0]['fault'])
        self.assertEqual(result['verdict'], 'pass')

    def test_a_fault_that_ends_at_once(self):
        fault = {'at': '5s', 'pause': 'broker(1)', 'until': {'isr': 't-0', 'size': 3}}
        self.names(case(fault), 'incomplete_faults', 'ended at once')
        self.assertEqual(case(fault, strict=False)['verdict'], 'pass')
        self.assertEqual(case(fault | {'until': {'isr': 't-0', 'size': 2}})['verdict'], 'pass')

    def test_a_request_that_timed_out(self):
        result = case({'at': '1s', 'for': '150s', 'crash': 'controllers'},
                      {'at': '5s', 'add partitions': {'topic': 't', 'partitions': 6}},
                      duration='200s')
        self.names(result, 'incomplete_faults', 'may not have been carried out')


if __name__ == '__main__':
    unittest.main()
