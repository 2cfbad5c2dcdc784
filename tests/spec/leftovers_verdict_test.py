#!/usr/bin/env python3
"""Records that stay unread count, whatever else the run excuses. Finds the program in $LOGARIUM."""

import unittest

from verdict_test import COMMITTED, copier, member, producer, run


def phases(chaos, heal='all'):
    return [{'chaos': chaos}, {'heal': heal}, {'quiesce': '60s'}]


class ReadBack(unittest.TestCase):
    def test_lost_records_of_an_aborted_transaction_excuse_no_others(self):
        loss = {'at': '5s', 'for': '1s', 'power loss': 'broker(1)'}
        deletion = {'at': '3s', 'delete records': {'partition': 't-0', 'before': 20}}
        auditor = {'consumer': {'assign': ['t', 'tx'], 'start': '40s', 'config': COMMITTED}}
        for faults, as_expected in ([loss], True), ([deletion, loss], False):
            result = run(topics=[{'name': 't'}, {'name': 'tx', 'assignment': [[1]]}],
                         clients=[producer(rate='10/s'), auditor,
                                  producer('tx', rate='50/s', **{'transaction duration': '20s'})],
                         faults=faults, phases=phases('40s'),
                         expect={'verdict': 'explained loss', 'read back': 'all acked'})
            self.assertEqual(result['as_expected'], as_expected)


class DrainTime(unittest.TestCase):
    def test_it_does_not_depend_on_the_kind_of_heal(self):
        """1,000 records take 50 s, from the first assignment at 3 s."""
        slow = member(processing={'per record': '50ms'}, config={'max.poll.records': 10})
        for heal in 'all', 'quorum':
            result = run(clients=[producer(rate='50/s'), slow], phases=phases('20s', heal))
            self.assertAlmostEqual(result['counts']['lag drain time'], 33_000, delta=1000)

    def test_records_that_wait_for_the_application_are_not_drained(self):
        """The member has polled all 200 records at the heal, and needs 40 s for them."""
        def drained_ms(**more):
            return run(clients=[producer(records=200),
                                member(start='5s', processing={'per record': '200ms'})],
                       phases=phases('20s', 'quorum'), **more)['counts']['lag drain time']
        self.assertAlmostEqual(drained_ms(expect={'at most': {'lag drain time': '10s'}}), 28_000,
                               delta=1000)
        self.assertEqual(drained_ms(), 60_000)

    def test_a_partition_that_stays_without_a_leader_is_never_drained(self):
        cut = {'from': 'client(w-1)', 'to': 'broker(1)'}
        result = run(topics=[{'name': 't', 'assignment': [[1, 2]],
                              'config': {'min.insync.replicas': 2}}],
                     clients=[producer(rate='50/s'), member(name='w', start='15s')],
                     faults=[{'at': '5s', 'crash': 'broker(2)'}, {'at': '14s', 'cut': cut},
                             {'at': '18s', 'wipe': 'broker(1)'}], phases=phases('25s'))
        self.assertEqual((result['counts']['consumed'], result['counts']['lag drain time']),
                         (0, 60_000))


class KeyOrder(unittest.TestCase):
    def test_the_outputs_of_one_poll_have_an_order(self):
        for ignores in True, False:
            config = {'partitioner.ignore.keys': ignores, 'batch.size': 1000}
            result = run(topics=[{'name': 'in'}, {'name': 'out', 'partitions': 4}],
                         clients=[producer('in', rate='40/s', keys={'uniform': [0, 1]}),
                                  copier(start='10s', **{'producer config': config}),
                                  {'consumer': {'assign': 'out', 'config': COMMITTED}}],
                         phases=phases('10s'))
            self.assertEqual(result['counts']['keys reordered'] > 100, ignores)


if __name__ == '__main__':
    unittest.main()
