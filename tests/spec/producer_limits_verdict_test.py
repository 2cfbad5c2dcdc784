#!/usr/bin/env python3
"""Quotas, partitioners, transactions and logins hold a producer up as they do the Java client.
Finds the program in $LOGARIUM."""

import unittest

from verdict_test import COMMITTED, Case, call, copier, producer, run


class NewQuota(Case):
    def failed(self, *earlier):
        """An import of 2 MB a second is limited to 100 KiB a second."""
        limit = {'client.id': 'import-1', 'producer_byte_rate': '100KiB/s'}
        return run(clients=[producer(name='import', rate='200/s', records=4200,
                                     **{'value size': '10KiB'}), producer(name='shop', rate='2/s')],
                   faults=[*({'at': '1s', 'set quota': one} for one in earlier),
                           {'at': '20s', 'set quota': limit}],
                   phases=[{'chaos': '170s'}, {'heal': 'all'}, {'quiesce': '220s'}],
                   )['counts']['failed']

    def test_past_traffic_counts_if_another_client_had_such_a_quota(self):
        self.assertGreater(self.failed({'client.id': 'shop-1', 'producer_byte_rate': '9MB/s'}), 150)

    def test_it_does_not_without_one(self):
        self.assertEqual(self.failed(), 0)
        self.assertEqual(self.failed({'client.id': 'shop-1', 'consumer_byte_rate': '9MB/s'}), 0)


class Partitioner(Case):
    def test_the_availability_timeout_spares_no_empty_partition(self):
        """Java 4.4.0 wrote to all 20 partitions of that broker, and 8,789 records failed."""
        config = {'partitioner.availability.timeout.ms': 100, 'delivery.timeout.ms': 35_000}
        result = run(topics=[{'name': 't', 'partitions': 60}], phases=[{'chaos': '95s'}],
                     clients=[producer(rate='2000/s', config=config)],
                     faults=[{'at': '30s', 'for': '60s',
                              'cut': {'from': 'clients', 'to': 'broker(1)'}}])
        self.assertTrue(3000 < result['counts']['failed'] < 12_000, result['counts']['failed'])

    def stalled(self, rack, adaptive):
        config = {'partitioner.rack.aware': True, 'client.rack': rack, 'batch.size': 500,
                  'partitioner.adaptive.partitioning.enable': adaptive}
        result = run(cluster={'racks': list('abc')}, clients=[producer(config=config)],
                     topics=[{'name': 't', 'assignment': [[1], [2], [3]]}],
                     faults=[{'at': '5s', 'for': '5s', 'pause': 'brokers'}])
        return sorted(one['partition'] for one in result['availability']['without_writes'])

    def test_a_rack_aware_one_stays_with_the_leaders_of_its_rack(self):
        for adaptive in True, False:
            self.assertEqual(self.stalled('b', adaptive), [1])
            self.assertEqual(self.stalled('elsewhere', adaptive), [0, 1, 2])

    def test_a_rack_aware_one_needs_its_rack(self):
        done = call(['run'], {'clients': [producer(config={'partitioner.rack.aware': True})]})
        self.assertIn('needs client.rack', done.stderr)


class Transactions(Case):
    def test_an_abort_waits_for_offsets_that_have_timed_out(self):
        """So the abort times out too, and only a new producer ends the transaction."""
        refusal = {'api': 'TxnOffsetCommit', 'error': 'COORDINATOR_NOT_AVAILABLE'}

        def ends(outage):
            result = run(topics=[{'name': 'in'}, {'name': 'out'}], phases=[{'chaos': '40s'}],
                         clients=[producer('in', rate='20/s'),
                                  copier(guarantee='exactly once',
                                         **{'producer config': {'max.block.ms': 5000}}),
                                  {'consumer': {'assign': 'out', 'config': COMMITTED}}],
                         faults=[{'at': '10s', 'for': outage, 'error code': refusal}])
            self.assertEqual(result['verdict'], 'pass')
            return [result['counts'][f'{one} transactions'] for one in ('aborted', 'unknown')]
        self.assertEqual(ends('12s'), [0, 1])
        self.assertEqual(ends('7s'), [1, 0])

    def test_the_cause_of_such_a_timeout_is_named(self):
        topics = [{'name': name, 'assignment': [[1, 2]]}
                  for name in ('in', 'out', '__transaction_state')]
        result = run(topics=[*topics, {'name': '__consumer_offsets', 'assignment': [[3]]}],
                     clients=[producer('in', rate='20/s'),
                              copier(**{'producer config': {'max.block.ms': 2000}})],
                     phases=[{'chaos': '70s'}],
                     faults=[{'at': '20s', 'for': '40s',
                              'cut': {'from': 'broker(3)', 'to': 'clients'}}])
        self.wait(result, 'without_commits', 39, 50, 'not reached')

    def test_all_partitions_wait_while_one_is_added(self):
        refusal = {'api': 'AddPartitionsToTxn', 'versions': '0..3',
                   'error': 'COORDINATOR_NOT_AVAILABLE'}
        result = run(cluster={'config': {'logarium.transaction.version': 1}},
                     topics=[{'name': 't', 'partitions': 3}], phases=[{'chaos': '29s'}],
                     clients=[producer(rate='200/s', **{'partition weights': [500, 500, 1],
                                                        'transaction duration': '30s'})],
                     faults=[{'at': '500ms', 'for': '25s', 'error code': refusal}])
        waits = [one['total_s'] for one in result['availability']['without_writes']]
        self.assertEqual(len(waits), 3)
        self.assertTrue(min(waits) > 5 and max(waits) - min(waits) < 0.5, waits)


class Logins(Case):
    def test_the_setup_timeout_frees_a_new_connection_from_a_hung_broker(self):
        for protocol, setting, seconds in (('sasl', 'socket.connection.setup.timeout.ms', 10),
                                           ('ssl', 'socket.connection.setup.timeout.ms', 10),
                                           ('plaintext', 'request.timeout.ms', 30)):
            result = run(cluster={'security': {'protocol': protocol},
                                  'config': {'broker.session.timeout.ms': 4000}},
                         phases=[{'chaos': '70s'}],
                         topics=[{'name': 't', 'assignment': [[1, 2, 3]]}], clients=[producer()],
                         faults=[{'at': '5s', 'for': '60s', 'pause': 'broker(1)'},
                                 {'at': '5100ms', 'reset': {'from': 'clients', 'to': 'broker(1)'}}])
            wait, = result['availability']['without_writes']
            self.assertAlmostEqual(wait['total_s'], seconds, delta=2.5)
            self.assertIn(setting, [one.get('setting') for one in wait['causes']])


if __name__ == '__main__':
    unittest.main()
