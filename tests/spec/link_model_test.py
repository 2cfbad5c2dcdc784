#!/usr/bin/env python3
"""A link's bandwidth, latency and faults in combination. Each expected time follows from the sizes
and rates of the case."""

import unittest

from verdict_test import call, member, producer, run

TOPICS = [{'name': 't', 'assignment': [[1, 2, 3]]}]
UPLINK = {'from': 'clients', 'to': 'brokers'}
NARROW = {'links': [{**UPLINK, 'bandwidth': '100KB/s'}]}


def large_record(**more):
    """900 KB, sent at 5 s."""
    return producer(rate='12/m', records=1, **{'value size': '900KB'}, **more)


def latency(*faults, clients=None, **more):
    result = run(topics=TOPICS, clients=clients or [large_record()], faults=faults, **more)
    assert result['verdict'] == 'pass', result['reasons']
    return result['counts']['longest write latency'] / 1000


def limit(at, lasts, rate):
    return {'at': at, 'for': lasts, 'bandwidth': {**UPLINK, 'limit': rate}}


class Bandwidth(unittest.TestCase):
    def test_a_limit_slows_a_message_that_is_half_sent(self):
        self.assertAlmostEqual(latency(network=NARROW), 9, delta=0.1)
        self.assertAlmostEqual(latency(limit('6s', '20s', '1KB/s'), network=NARROW), 28.8,
                               delta=0.1)

    def test_the_wider_limit_remains_when_the_narrower_ends(self):
        faults = limit('1s', '30s', '1MB/s'), limit('4s', '2s', '20KB/s')
        self.assertAlmostEqual(latency(*faults), 1 + 0.88, delta=0.1)

    def test_nothing_is_sent_during_a_network_partition(self):
        # TCP retransmits after 0.2, 0.6, 1.4 and 3 s.
        back = {'from': 'brokers', 'to': 'clients', 'ways': 'one way'}
        for at, way in ('6s', UPLINK), ('4900ms', UPLINK), ('6s', back):
            cut = {'at': at, 'for': '2s', 'cut': way}
            self.assertAlmostEqual(latency(cut, network=NARROW), 9 + 3, delta=0.1)

    def test_a_partition_that_stops_only_retransmissions_has_an_effect(self):
        cuts = [{'at': at, 'for': '2s', 'cut': UPLINK} for at in ('6s', '7500ms')]
        self.assertAlmostEqual(latency(*cuts, network=NARROW, strict=True), 9 + 6.2, delta=0.1)

    def test_a_connection_that_was_reset_leaves_the_link_free(self):
        reset = {'at': '5500ms', 'reset': UPLINK}
        self.assertAlmostEqual(latency(reset, network=NARROW), 0.5 + 9, delta=0.3)

    def test_a_dead_broker_stops_sending(self):
        network = {'links': [{'from': 'brokers', 'to': 'brokers', 'bandwidth': '200KB/s'}]}
        # The transfer ends at 9.5 s, and a socket buffer lasts for 0.65 s.
        for how, at, lost in (('power loss', '9200ms', 1), ('power loss', '10s', 0),
                              ('crash', '8s', 1), ('crash', '9200ms', 0)):
            result = run(topics=TOPICS, network=network, clients=[large_record(config={'acks': 1})],
                         faults=[{'at': at, 'for': '20s', how: 'broker(1)'}])
            self.assertEqual(result['counts']['lost'], lost)

    def test_heartbeats_do_not_wait_for_a_fetch_on_another_connection(self):
        result = run(duration='120s', cluster={'brokers': 1},
                     topics=[{'name': 't', 'partitions': 24, 'replication.factor': 1}],
                     network={'links': [{'from': 'brokers', 'to': 'clients',
                                         'bandwidth': '1MB/s'}]},
                     clients=[producer(records=400, **{'value size': '100KB'}),
                              member(start='5s', config={'session.timeout.ms': 10000})])
        self.assertEqual((result['verdict'], result['counts']['rebalances']), ('pass', 1))
        self.assertGreater(result['counts']['longest end-to-end latency'], 40000)


class Latency(unittest.TestCase):
    def test_a_retransmission_meets_the_latency(self):
        slow = {'at': '8s', 'latency': {**UPLINK, 'by': '3s', 'ways': 'one way'}}
        cut = {'at': '9950ms', 'for': '100ms', 'cut': UPLINK}
        seen = latency(slow, cut, clients=[producer(rate='12/m', records=2)])
        self.assertAlmostEqual(seen, 0.2 + 3, delta=0.05)

    def test_handshakes_take_as_long_under_a_fault_as_on_a_long_link(self):
        case = {'cluster': {'security': {'protocol': 'ssl'}},
                'clients': [producer(start='1s', records=1)]}
        links = [{**way, 'latency': '300ms'}
                 for way in (UPLINK, {'from': 'brokers', 'to': 'clients'})]
        self.assertAlmostEqual(latency({'at': '0s', 'latency': {**UPLINK, 'by': '300ms'}}, **case),
                               latency(network={'links': links}, **case), delta=0.05)

    def test_a_fault_that_selects_by_version_delays_no_handshake(self):
        slow = {'at': '0s', 'latency': {**UPLINK, 'by': '3s', 'versions': '90..99'}}
        self.assertLess(latency(slow, clients=[producer(start='1s', records=1)]), 0.5)

    def test_an_entry_that_replaces_a_latency_under_other_names_is_noted(self):
        for second, noted in ('servers', True), ('controllers', False):
            links = [{'from': 'brokers', 'to': 'brokers', 'latency': '40ms'},
                     {'from': second, 'to': second, 'bandwidth': '100MB/s'}]
            report = call(['run'], {'duration': '6s', 'network': {'links': links}}).stdout
            self.assertEqual('has the default latency' in report, noted)


class Causes(unittest.TestCase):
    def report(self, lasts):
        cut = {'at': '2s', 'for': lasts, 'cut': {'from': 'broker(1)', 'to': 'broker(2)'}}
        case = {'duration': '80s', 'topics': TOPICS, 'clients': [producer()], 'faults': [cut]}
        return ' '.join(call(['run'], case).stdout.split())

    def test_a_partition_between_leader_and_follower_is_named(self):
        self.assertIn('follower broker-2, and a network partition separates them '
                      '(replica.lag.time.max.ms=30000)', self.report('55s'))
        self.assertIn('network partition between them, and then until TCP retransmits',
                      self.report('7s'))

    def test_batch_size_is_not_named_while_batches_are_almost_empty(self):
        report = call(['run'], {'duration': '30s', 'clients': [producer(rate='20/s')],
                                'disk': {'write latency': '100ms'}}).stdout
        self.assertIn('one request of a connection at a time', report)
        self.assertNotIn('batch.size', report)


if __name__ == '__main__':
    unittest.main()
