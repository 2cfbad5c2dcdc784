#!/usr/bin/env python3
"""Pipelines of copiers, distant clients and compacted topics. Finds the program in $LOGARIUM."""

import unittest

from long_faults_verdict_test import fault
from verdict_test import COMMITTED, Case, call, copier, member, producer, run

PHASES = [{'chaos': '20s'}, {'heal': 'all'}, {'quiesce': '150s'}]
FAR = {'links': [{'from': 'client(c-1)', 'to': 'brokers', 'latency': '100ms'},
                 {'to': 'client(c-1)', 'from': 'brokers', 'latency': '100ms'}]}


def text(**scenario):
    return call(['run'], scenario).stdout


class Pipelines(Case):
    def stages(self, first, second):
        auditor = {'consumer': {'assign': ['u', 'v'], 'config': COMMITTED}}
        return {'topics': [{'name': name} for name in 'tuv'], 'phases': PHASES,
                'clients': [producer(rate='20/s', records=200), auditor,
                            copier(name='a', group='a', **{'from': 't', 'to': 'u'}, **first),
                            copier(name='b', group='b', **second)]}

    def test_two_groups_that_copy_to_one_topic_get_a_note(self):
        for to, noted in ('u', True), ('v', False):
            report = text(**self.stages({}, {'from': 't', 'to': to}))
            self.assertEqual('groups a and b copy the same inputs' in report, noted)

    def test_copies_of_aborted_records_are_reported(self):
        second = {'from': 'u', 'to': 'v'}
        self.assertNotIn('from aborted', text(**self.stages({'aborts': '30%'}, second)))
        second['consumer config'] = {'isolation.level': 'read_uncommitted'}
        scenario = self.stages({'aborts': '30%'}, second)
        outputs = next(one for one in run(**scenario)['records']['producers']
                       if one['topic'] == 'v')['acknowledged']
        self.assertIn(f' {outputs - 200} from aborted transactions', text(**scenario))


class DistantClients(Case):
    def test_the_link_is_blamed_only_if_the_application_waits_for_it(self):
        for work, size, share in ('400ms', 600, 1), ('1ms', 300, 0), ('160ms', 300, 0):
            reader = member(name='c', processing={'per poll': work},
                            config={'max.partition.fetch.bytes': size})
            result = run(network=FAR, clients=[producer(rate='20/s'), reader], phases=PHASES)
            wait = result['availability']['longest_read'][0]
            busy = sum(one['lasted_s'] for one in wait['causes'] if one['why'] == 'busy')
            self.assertAlmostEqual(busy / wait['total_s'], share, delta=0.1, msg=wait)

    def test_larger_batches_are_advised_only_if_the_buffer_holds_them(self):
        links = [{'from': 'brokers', 'to': 'brokers', 'latency': '50ms'}]
        for memory, advised in (200_000, False), (32 << 20, True):
            writer = producer(rate='80/s', keys={'zipf': 4}, **{'value size': '5KB'},
                              config={'buffer.memory': memory, 'batch.size': 16384})
            result = run(network={'links': links}, topics=[{'name': 't', 'partitions': 3}],
                         clients=[writer], phases=PHASES)
            self.assertEqual('batch.size' in str(result['availability']), advised)


class CompactedTopics(Case):
    CONFIG = {'cleanup.policy': 'compact', 'segment.ms': 1000, 'min.cleanable.dirty.ratio': '0.01'}

    def test_missed_tombstones_get_a_note(self):
        for kept, noted in ('2s', True), ('1h', False):
            report = text(
                cluster={'config': {'log.cleaner.backoff.ms': 1000}},
                topics=[{'name': 't', 'config': self.CONFIG | {'delete.retention.ms': kept}}],
                clients=[producer(rate='20/s', keys={'uniform': [0, 300]}, tombstones='40%'),
                         member()], faults=[fault(15, 'leave', 'members(g)', 24)])
            self.assertEqual('missed deletions' in report, noted)

    def test_a_deposed_leader_may_compact_aborted_records_that_its_successor_lacks(self):
        config = self.CONFIG | {'unclean.leader.election.enable': True,
                                'min.compaction.lag.ms': '20s'}
        result = run(
            cluster={'brokers': 5, 'config': {'log.cleaner.backoff.ms': 1000}}, duration='70s',
            topics=[{'name': 'in'}, {'name': 'out', 'assignment': [[1, 2]], 'config': config}],
            clients=[producer('in', rate='10/s', keys={'uniform': [0, 999]}),
                     copier(aborts='50%', rewind=False)],
            faults=[fault(5, 'stop', 'broker(2)', 11), fault(15, 'cut', {'from': 'broker(1)'})])
        self.assertGreater(result['counts']['lost'], 0)
        self.assertNotIn('R18', [one['id'] for one in result['violations']])


if __name__ == '__main__':
    unittest.main()
