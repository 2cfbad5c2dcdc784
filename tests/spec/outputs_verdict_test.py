#!/usr/bin/env python3
"""A copier's inputs are counted whoever reads its outputs. Finds the program in $LOGARIUM."""

import unittest

from long_faults_verdict_test import fault
from verdict_test import COMMITTED, Case, copier, member, producer, run

TOPICS = [{'name': 'in'}, {'name': 'out', 'partitions': 2}, {'name': 'last'}]
SOURCE = producer('in', rate='50/s', records=500, start='9s')
NONE_LOST = {'at most': {'inputs lost': 0}}


def pipeline(*clients, faults=()):
    return run(topics=TOPICS, clients=[SOURCE, *clients], faults=faults, expect=NONE_LOST,
               phases=[{'chaos': '25s'}])


def reader(**more):
    return member(**{'topics': 'out', 'config': COMMITTED, **more})


def keyed(topic, last, **more):
    return producer(topic, keys={'uniform': [0, last]}, **more)


class Outputs(Case):
    def test_the_next_copier_reads_them(self):
        first = copier(guarantee='at most once', processing={'per poll': '500ms'},
                       **{'consumer config': {'session.timeout.ms': 6000}})
        second = copier(name='second', group='next', **{'from': 'out', 'to': 'last'})
        last = {'consumer': {'name': 'last', 'assign': 'last', 'config': COMMITTED}}
        result = pipeline(first, second, last, faults=[fault(12.2, 'crash', 'client(copier-1)', 1)])
        arrived = next(one for one in result['records']['consumers'] if one['topic'] == 'last')
        self.assertGreater(result['counts']['inputs lost'], 0)
        self.assertEqual(result['counts']['inputs lost'], 500 - arrived['delivered'])
        self.assertFalse(result['as_expected'])

    def test_a_member_that_would_start_at_the_end_reads_some(self):
        result = pipeline(copier(), reader(), reader(name='other', **{'from': 'latest'}))
        self.assertTrue(result['as_expected'])

    def test_an_output_that_is_stored_twice_doubles_its_input_and_a_second_reader_does_not(self):
        careless = copier(guarantee='at least once',
                          **{'producer config': {'enable.idempotence': False}})
        drop = fault(12, 'filter', {'from': 'client(copier-1)', 'api': 'Produce',
                                    'messages': 'response', 'count': 1})
        for faults in [], [drop]:
            counts = pipeline(careless, reader(), reader(group='h'), faults=faults)['counts']
            self.assertEqual(counts['stored twice'] > 0, bool(faults))
            self.assertEqual(counts['inputs doubled'], counts['stored twice'])

    def test_those_that_nobody_reads_committed_leave_the_limit_undecided(self):
        skip = {'group': 'g', 'topic': 'out', 'to': 'latest'}
        elsewhere = {'target': 'members(g)', 'topics': ['last']}
        for readers, faults in (
                ([reader(), reader(name='other', config={})], []),
                ([reader()], [fault(0, 'leave', 'members(g)')]),
                ([reader()], [fault(12, 'subscribe', elsewhere)]),
                ([reader()], [fault(11, 'leave', 'members(g)'), fault(14, 'reset offsets', skip),
                              fault(15, 'join', 'g')])):
            with self.subTest(faults):
                result = pipeline(copier(), *readers, faults=faults)
                self.assertEqual(result['verdict'], 'inconclusive')
                counts = result['counts']
                self.assertEqual((counts['inputs lost'], counts['inputs pending']), (0, 0))


class Keys(Case):
    def judged(self, *clients, times='exactly once', source='in', **more):
        expected = {'from': source, 'to': 'out', 'times': times}
        result = run(topics=[*TOPICS, {'name': 'other'}], clients=clients,
                     expect={'outputs': [expected]}, **{'duration': '30s', **more})
        return result['outputs'][0], result

    def test_a_producer_does_not_stand_in_for_an_idle_copier(self):
        late = copier(guarantee='at least once',
                      **{'consumer config': {'auto.offset.reset': 'latest'}})
        found, result = self.judged(keyed('in', 9, records=200), keyed('out', 9, name='manual'),
                                    late, times='at least once')
        self.assertEqual((found['missing'], result['as_expected']), (200, False))

    def test_a_heal_of_the_quorum_waits_for_the_copier(self):
        found, result = self.judged(
            keyed('in', 99), copier(guarantee='at least once'), times='at least once',
            faults=[fault(10, 'crash', 'client(copier-1)', 5)], duration='140s',
            phases=[{'chaos': '20s'}, {'heal': 'quorum'}, {'quiesce': {'within': '120s'}}])
        self.assertEqual((found['missing'], result['as_expected']), (0, True))

    def test_another_copiers_outputs_are_not_those_of_aborted_inputs(self):
        shop = keyed('in', 999, aborts='10%', **{'transaction duration': '100ms'})
        second = copier(name='b', group='b', **{'from': 'other'})
        for level in 'read_committed', 'read_uncommitted':
            first = copier(**{'consumer config': {'isolation.level': level}})
            found, result = self.judged(shop, keyed('other', 999, name='desk'), first, second)
            aborted = result['counts']['aborted records'] * (level == 'read_uncommitted')
            self.assertEqual((found['of_aborted'], found['repeated']), (aborted, 0))

    def test_the_copy_of_an_aborted_output_is_no_repetition(self):
        second = copier(name='b', group='b', guarantee='at least once', **{
            'from': 'other', 'consumer config': {'isolation.level': 'read_uncommitted'}})
        found, result = self.judged(keyed('in', 99), copier(to='other', aborts='10%'), second,
                                    source='other')
        self.assertGreater(found['of_aborted'], 0)
        self.assertEqual((found['of_aborted'], found['repeated']),
                         (result['counts']['aborted records'], 0))

    def test_one_branch_does_not_answer_for_the_other(self):
        def stage(name, source, to, **more):
            return copier(name=name, group=name, to=to, **{'from': source}, **more)
        branches = stage('a', 'in', 'other'), stage('b', 'in', 'last'), stage('c', 'last', 'out')
        for reset, missing in ('earliest', 0), ('latest', 200):
            late = stage('d', 'other', 'out', start='15s',
                         **{'consumer config': {'auto.offset.reset': reset}})
            found, _ = self.judged(keyed('in', 9, records=200), *branches, late, source='other')
            self.assertEqual((found['missing'], found['repeated'], found['unmatched']),
                             (missing, 0, 200))

    def test_a_producers_records_without_a_key_excuse_no_missing_output(self):
        hasty = copier(guarantee='at most once', processing={'per poll': '300ms'}, **{
            'consumer config': {'session.timeout.ms': 6000, 'heartbeat.interval.ms': 1000}})
        found, result = self.judged(keyed('in', 99), producer('out', name='beat', rate='5/s'),
                                    hasty, faults=[fault(8, 'crash', 'client(copier-1)', 1)])
        self.assertGreater(found['missing'], 0)
        self.assertFalse(found['undecided'] or result['as_expected'])


if __name__ == '__main__':
    unittest.main()
