#!/usr/bin/env python3
"""An absent member or an open transaction does not hide the outage that prolongs a read stall.
Finds the program in $LOGARIUM."""

import unittest

from long_faults_verdict_test import fault
from verdict_test import COMMITTED, Case, member, producer, run

SESSION = {'session.timeout.ms': 15000, 'max.poll.interval.ms': 40000}
GROUP = [producer(rate='2/s'), member(name='c', config=SESSION),
         member(name='d', start='6s', config=SESSION)]
BANK = [{'transfers': {'name': 'c', 'topic': 't', 'rate': '2/s', 'pause': '450ms',
                       'producer config': {'transaction.timeout.ms': 30000}}},
        {'consumer': {'assign': 't', 'config': COMMITTED}}]


def incident(clients, *faults, options=()):
    """Brokers 1 to 3 have the records, and 4 to 6 the coordinator."""
    internal = '__consumer_offsets' if clients is GROUP else '__transaction_state'
    topics = [{'name': name, 'assignment': [replicas], 'config': {'min.insync.replicas': 2}}
              for name, replicas in (('t', [1, 2, 3]), (internal, [4, 5, 6]))]
    return run(*options, cluster={'brokers': 6}, topics=topics, clients=clients, faults=faults,
               duration='170s', phases=[{'chaos': '110s'}, {'heal': 'all'}, {'quiesce': '60s'}])


def main_cause(clients, *faults, kind='without_reads'):
    return incident(clients, *faults)['availability'][kind][0]['causes'][0]['text']


class AbsentMember(Case):
    PAUSE = fault(20, 'pause', 'client(c-1)', 85)
    OUTAGE = fault(22, 'crash', ['broker(4)', 'controllers'], 55)

    def test_a_group_without_a_coordinator(self):
        self.assertIn('no majority to replace broker-4', main_cause(GROUP, self.PAUSE, self.OUTAGE))

    def test_a_pause_within_the_session_needs_no_coordinator(self):
        self.assertEqual(main_cause(GROUP, fault(20, 'pause', 'client(c-1)', 10), self.OUTAGE),
                         'c-1 is paused, and no member has taken over')

    def test_a_coordinator_that_cannot_store_the_next_assignment(self):
        followers = fault(10, 'crash', ['broker(5)', 'broker(6)'], 70)
        self.assertIn('__consumer_offsets-0: too few', main_cause(GROUP, self.PAUSE, followers))

    def test_a_brief_trouble_at_the_end_of_the_session_does_not_hide_its_timeout(self):
        result = incident(GROUP, self.PAUSE, fault(32, 'pause', 'broker(5)', 30))
        member, follower = result['availability']['without_reads'][0]['causes'][:2]
        self.assertEqual((member.get('setting'), follower['node']),
                         ('session.timeout.ms', 'broker-5'))

    def test_a_new_coordinator_starts_the_session_anew(self):
        for absent in self.PAUSE, fault(20, 'crash', 'client(c-1)', 85):
            for at, said in (10, False), (28, True):
                cause = main_cause(GROUP, absent, fault(at, 'stop', 'broker(4)', 80))
                self.assertEqual('a new coordinator has started its session' in cause, said, cause)

    def test_that_is_no_cause_if_the_member_returns_within_its_first_session(self):
        cause = main_cause(GROUP, fault(20, 'pause', 'client(c-1)', 12),
                           fault(23, 'stop', 'broker(4)', 80))
        self.assertEqual(cause, 'c-1 is paused, and no member has taken over')

    def test_a_successor_that_does_not_reach_the_coordinator(self):
        cause = main_cause(GROUP, fault(20, 'cut', {'from': 'client(c-1)'}, 85),
                           fault(23, 'cut', {'from': 'client(d-1)', 'to': 'broker(4)'}, 60))
        self.assertRegex(cause, '^group coordinator: .* from broker-4')


class OpenTransaction(Case):
    def test_its_producer_waits_for_a_paused_coordinator(self):
        self.assertIn('waits for broker-4', main_cause(BANK, fault(20.2, 'pause', 'broker(4)', 60)))

    def test_its_coordinator_waits_for_a_controller(self):
        cause = main_cause(BANK, fault(20, 'crash', 'controllers', 60),
                           fault(23.2, 'crash', 'broker(5)', 80))
        self.assertIn('no majority to replace broker-5', cause)

    def test_an_isolated_coordinator_is_not_replaced(self):
        for at in 32.2, 32.5:
            cause = main_cause(BANK, fault(20, 'crash', 'controllers', 60),
                               fault(at, 'cut', {'from': 'broker(4)'}, 70), kind='without_commits')
            self.assertIn('no majority to replace broker-4', cause)

    def test_the_min_isr_that_the_topic_sets_itself_is_named(self):
        result = incident(BANK, fault(20, 'crash', ['broker(5)', 'broker(6)'], 60),
                          options=['--explain'])
        self.assertEqual([(one['setting'], one['effect']) for one in result['experiments']],
                         [('min.insync.replicas', True)])


if __name__ == '__main__':
    unittest.main()
