#!/usr/bin/env python3
"""Advice that Kafka accepts, and the causes that it rests on. Finds the program in $LOGARIUM."""

import json
import unittest

from verdict_test import call, member, producer, run

TOPIC = {'name': 't', 'assignment': [[1, 2, 3]], 'config': {'min.insync.replicas': 2}}
WRITER = producer(rate='20/s')


def explained(**scenario):
    case = {'topics': [TOPIC], 'clients': [WRITER], 'duration': '130s', **scenario}
    done = call(['run'], case, '--explain')
    assert done.stdout, done.stderr
    return done.stdout


class Settings(unittest.TestCase):
    def test_a_lag_time_comes_with_a_shorter_wait_for_fetches(self):
        cut = [{'at': '5s', 'for': '50s', 'cut': {'from': 'broker(1)', 'to': 'broker(3)'}}]
        slow = {'config': {'replica.fetch.wait.max.ms': 6000}}
        for cluster, needs in ((slow, True), ({'per broker': [{'broker': 2, **slow}]}, True),
                               ({}, False)):
            text = explained(cluster=cluster, faults=cut)
            self.assertIn('with replica.lag.time.max.ms=5000: writes', text)
            self.assertEqual('needs replica.fetch.wait.max.ms=2500' in text, needs)

    def test_a_session_comes_with_a_shorter_heartbeat(self):
        for heartbeat, needs in (2000, 'interval.ms=1500'), (500, None):
            text = explained(cluster={'config': {'broker.heartbeat.interval.ms': heartbeat}},
                             faults=[{'at': '5s', 'crash': 'broker(1)'}])
            self.assertIn('with broker.session.timeout.ms=', text)
            self.assertEqual(f'needs broker.heartbeat.{needs or ""}' in text, bool(needs))

    def test_a_consumer_keeps_a_request_timeout_above_its_fetch_wait(self):
        config = {'fetch.max.wait.ms': 6000, 'fetch.min.bytes': 1000000}
        done = call(['run'], {'topics': [TOPIC], 'duration': '130s',
                              'clients': [WRITER, {'consumer': {'assign': 't', 'config': config}}],
                              'faults': [{'at': '20s', 'power loss': 'broker(1)'}]},
                    '--explain', '--json')
        (tried,) = (one for one in json.loads(done.stdout)['experiments']
                    if one['setting'] == 'request.timeout.ms')
        self.assertTrue(tried['effect'] and not tried['harmful'], tried)

    def test_a_replication_factor_does_not_change_an_existing_topic(self):
        text = explained(cluster={'config': {'offsets.topic.replication.factor': 1}},
                         clients=[WRITER, member()],
                         faults=[{'at': '10s', 'for': '40s', 'crash': 'coordinator(g)'}])
        self.assertRegex(text, r'replication.factor=3: offset commits .*\n.*needs a reassignment')


class Causes(unittest.TestCase):
    EXPIRED = {'at': '5s', 'for': '60s', 'expire certificate': 'broker(1)'}

    def why(self, **scenario):
        result = run(topics=[TOPIC], duration='130s', cluster={'security': {'protocol': 'ssl'}},
                     **scenario)
        return result['availability']['without_writes'][0]['causes'][0]['text']

    def test_followers_that_cannot_connect_to_their_leader(self):
        restarts = [{'at': f'{20 * i - 30}s', 'restart': f'broker({i})'} for i in (2, 3)]
        self.assertIn('a certificate has expired',
                      self.why(clients=[WRITER], faults=[self.EXPIRED, *restarts]))

    def test_a_producer_without_a_connection_does_not_wait_for_replicas(self):
        stop = {'at': '10s', 'for': '40s', 'stop': ['broker(2)', 'broker(3)']}
        late = [producer(rate='20/s', start='15s')]
        self.assertEqual(self.why(clients=late, faults=[self.EXPIRED, stop]),
                         'the certificate of broker-1 has expired')
        self.assertIn('too few replicas', self.why(clients=late, faults=[stop]))

    def test_the_longest_period_need_not_be_the_last(self):
        stop = ['broker(2)', 'broker(3)']
        text = explained(phases=[{'chaos': '60s'}, {'heal': 'quorum'}, {'quiesce': '2s'}],
                         faults=[{'at': '5s', 'for': '30s', 'stop': stop},
                                 {'at': '55s', 'stop': stop}])
        self.assertRegex(text, r'the longest from 5.\d s; the last one lasts to the end of the run')


if __name__ == '__main__':
    unittest.main()
