#!/usr/bin/env python3
"""Two ways to write the same scenario get the same answer. Finds the program in $LOGARIUM."""

import unittest

from long_faults_verdict_test import fault
from verdict_test import COMMITTED, call, copier, member, producer, run


def text(*verb, **scenario):
    done = call(verb or ['run'], scenario)
    return done.stdout + done.stderr


class LateStart(unittest.TestCase):
    def late(self, start, *phases):
        return {'duration': '60s', 'phases': [{'chaos': '20s'}, *phases],
                'clients': [producer(), {'consumer': {'assign': 't', 'start': f'{start}s'}}]}

    def test_the_run_waits_for_the_client(self):
        for start in 39, 40, 59:
            counts = run(**self.late(start))['counts']
            self.assertAlmostEqual(counts['longest end-to-end latency'], 1000 * start, delta=100)

    def test_a_note_says_so_if_a_deadline_forbids_that(self):
        for start, noted in (39, False), (40, True):
            report = text(**self.late(start, {'heal': 'all'}, {'quiesce': '20s'}))
            self.assertEqual('consumer starts at the heal' in report, noted)


class CopierWithoutAcks(unittest.TestCase):
    def copied(self, config, **more):
        topics = [{'name': 'in', 'assignment': [[1, 3]]}, {'name': 'out', 'assignment': [[2, 3]]},
                  {'name': '__consumer_offsets', 'assignment': [[1, 3]]}]
        result = run(duration='30s', topics=topics, **more, clients=[
            producer('in'),
            copier(guarantee='at least once', **{'producer config': {'acks': 0, **config}}),
            {'consumer': {'assign': 'out', 'config': COMMITTED}}])
        self.assertEqual((result['counts']['not stored'], result['counts']['inputs lost']), (0, 0))
        return result

    def test_its_producer_has_the_client_id_of_its_consumer(self):
        quota = fault(0, 'set quota', {'client.id': 'copier-1', 'producer_byte_rate': '5KB/s'})
        implied, written = (self.copied(config, faults=[quota])
                            for config in ({}, {'client.id': 'copier-1'}))
        self.assertEqual(implied['availability'], written['availability'])
        self.assertIn('throttled', implied['availability']['without_writes'][0]['why'])

    def test_outputs_on_a_slow_link_are_not_lost(self):
        link = {'from': 'client(copier-1)', 'to': 'broker(2)', 'bandwidth': '8KB/s'}
        self.copied({}, network={'links': [link]})


class OwnNames(unittest.TestCase):
    def test_an_experiment_finds_the_client_of_a_transactional_id(self):
        topics = [{'name': '__transaction_state', 'assignment': [[4, 2, 3]]},
                  *({'name': name, 'assignment': [[1, 2, 3]]}
                    for name in ('__consumer_offsets', 'in', 'out'))]
        for config in {}, {'transactional.id': 'billing-tx'}:
            app = copier(**{'consumer config': {'request.timeout.ms': 3000},
                            'producer config': config})
            report = text('run', '--explain', duration='90s', cluster={'brokers': 4}, topics=topics,
                          clients=[producer('in', rate='20/s'), app],
                          faults=[fault(15, 'power loss', 'broker(4)', 40)])
            self.assertIn('cannot be tried', report)
            self.assertNotIn('NO EFFECT', report)

    def test_a_drill_does_not_take_a_transactional_id_for_a_client(self):
        shop = producer(name='shop', rate='10/s', config={'transactional.id': 'shop-tx'},
                        **{'transaction duration': '100ms'})
        report = text('drill', '--only', 'rack', cluster={'racks': ['a', 'b', 'c']}, clients=[shop],
                      topics=[{'name': 't', 'config': {'min.insync.replicas': 2}}])
        self.assertIn('set on producer shop\n', report)
        self.assertNotIn('shop, shop-tx', report)

    def test_the_group_protocol_in_upper_case(self):
        for protocol in 'consumer', 'CONSUMER':
            self.assertIn('can never match', text(
                'scenario', 'validate', clients=[member(config={'group.protocol': protocol})],
                faults=[fault(5, 'filter', {'api': 'Heartbeat'}, 5)]))

    def test_advice_starts_from_the_value_that_each_broker_has(self):
        own = {'offsets.retention.minutes': 1}
        check = {'offsets.retention.check.interval.ms': 2000}
        each = [{'broker': broker, 'config': own} for broker in (1, 2, 3)]
        for cluster in {'config': own | check}, {'config': check, 'per broker': each}:
            report = text('run', '--explain', duration='200s', cluster=cluster,
                          clients=[producer(rate='10/s'), member(**{'from': 'latest'})],
                          faults=[fault(15, 'stop', 'client(consumer-1)', 120)])
            self.assertIn('offsets.retention.minutes=10:', report)


if __name__ == '__main__':
    unittest.main()
