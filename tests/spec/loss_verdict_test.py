#!/usr/bin/env python3
"""Which failures explain a data loss, and which do not. Finds the program in $LOGARIUM."""

import unittest

from verdict_test import Case, producer, run

TOPIC = {'name': 't', 'assignment': [[1, 2, 3]], 'config': {'min.insync.replicas': 2}}
# It is back in the ISR long before the other faults.
EARLIER = {'at': '1s', 'for': '1s', 'power loss': 'broker(3)'}
# Broker 1 is left in the ISR and broker 2 in the ELR; broker 1 returns without its records.
LAST_IN_SYNC = [{'at': '20s', 'stop': 'broker(3)'}, {'at': '23s', 'for': '17s', 'stop': 'broker(2)'},
                {'at': '26s', 'for': '1s', 'power loss': 'broker(1)'}]


def outcome(faults, **more):
    return run(topics=[TOPIC], clients=[producer(rate='10/s')], faults=faults,
               disk={'torn': False}, duration='80s', **more)


class Losses(Case):
    def test_the_elr_keeps_the_records(self):
        self.assertEqual(outcome([EARLIER, *LAST_IN_SYNC])['verdict'], 'pass')

    def test_a_replica_that_has_recovered_explains_no_later_loss(self):
        result = outcome([EARLIER, *LAST_IN_SYNC], rules={'off': 'eligible-leader-replicas'})
        self.assertGreater(result['counts']['lost'], 200)
        self.assertEqual(result['explained_losses'], [])
        self.assertIn('only 1 replica lost data', str(result['violations']))

    def test_a_graceful_stop_before_the_registration_is_answered_is_unclean(self):
        unanswered = {'api': 'BrokerRegistration', 'messages': 'response', 'target': 'broker(2)'}
        result = outcome([EARLIER, *LAST_IN_SYNC, {'at': '39s', 'for': '5s', 'filter': unanswered},
                          {'at': '43s', 'for': '2s', 'stop': 'broker(2)'}])
        self.assertEqual(result['violations'], [])
        loss, = result['explained_losses']
        self.assertIn('2 replicas stopped uncleanly', loss['explanation'])
        self.assertIn('broker-2 had stopped while it registered', str(loss))
        self.assertNotIn('broker-3 lost power', str(loss))


if __name__ == '__main__':
    unittest.main()
