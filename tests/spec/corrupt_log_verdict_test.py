#!/usr/bin/env python3
"""Replicas that differ or stop copying: the report names the cause and the place. Finds the program
in $LOGARIUM."""

import json
import unittest

from client_verdict_test import text_of
from verdict_test import SCENARIOS, Case, producer, run

WIPE = {'at': '4s', 'for': '1s', 'wipe': 'broker(3)'}


def rotten(broker, *faults, value_size='5KB', rate='5/s', min_isr=2, rot_at='3100ms', **more):
    rot = {'target': f'broker({broker})', 'path': 'logs/t-0/00000000000000000000.log'}
    return {'duration': '70s', 'cluster': {'config': {'logarium.log.tail.bytes': 1}},
            'topics': [{'name': 't', 'assignment': [[1, 2, 3]],
                        'config': {'min.insync.replicas': min_isr}}],
            'clients': [producer(rate=rate, **{'value size': value_size})],
            'faults': [{'at': rot_at, 'bit rot': rot}, *faults], **more}


class CorruptBatches(Case):
    def test_a_wiped_follower_stops_at_the_corrupt_batch_of_its_leader(self):
        cause = self.wait(run(**rotten(1, WIPE)), 'without_writes', 28, 41, 'corrupt batch')
        self.assertEqual((cause['node'], cause['peer']), ('broker-1', 'broker-3'))
        self.assertRegex(text_of(**rotten(1, WIPE)), r'broker-3 stays at offset (\d|1[0-5]) of t-0')

    def test_it_keeps_the_isr_too_small(self):
        self.wait(run(**rotten(1, WIPE, min_isr=3)), 'without_writes', 46, 600, 'corrupt batch')

    def test_rot_that_the_follower_does_not_read_is_no_cause(self):
        drop = {'at': '9s', 'for': '20s', 'filter': {'from': 'broker(3)', 'api': 'Fetch'}}
        cut = {'at': '3100ms', 'for': '20s', 'cut': {'from': 'broker(3)', 'to': 'broker(1)'}}
        for case in rotten(2, WIPE), rotten(1, drop), rotten(1, cut):
            text = text_of(**case)
            self.assertIn('unavailable', text)
            self.assertNotRegex(text, 'corrupt batch|stays at')

    def test_a_fetch_that_the_leader_holds_is_no_stop(self):
        config = {'replica.fetch.min.bytes': 1000000, 'replica.fetch.wait.max.ms': 2500}
        result = json.dumps(run(**rotten(1, value_size='200B', cluster={'config': config})))
        self.assertIn('replica fetch wait', result)
        self.assertNotRegex(result, 'corrupt batch|stays at')

    def test_a_copy_at_the_wrong_offset_names_the_flipped_header(self):
        words = r'the batch \[(\d+), .* broker-1 stored it at offset 0 in leader epoch 0, and a bit'
        first = {'at': '0s', 'for': '2s', 'pause': 'broker(3)'}
        phases = [{'chaos': '4s'}, {'heal': 'all'}, {'quiesce': '1s'}]
        clients = [producer(name='one', records=1, start='100ms', **{'value size': '8B'}),
                   producer(rate='300/s', start='1s', config={'acks': 1}, **{'value size': '8B'})]
        for seed in range(1, 1000):
            text = text_of(**rotten(1, first, rot_at='900ms', seed=seed, phases=phases,
                                    clients=clients, duration='5s'))
            if 'does not fit' in text:
                break
        self.assertRegex(text, words)


class UncheckedBits(Case):
    """Bits that no checksum covers. The seeds decide which bit flips."""

    def results(self, suffix, at, clients, *faults, config=None, **more):
        rot = {'target': 'broker(3)', 'path': f'logs/t-0/00000000000000000000.{suffix}'}
        results = [run(topics=[{'name': 't', 'assignment': [[1, 2, 3]], 'config': config or {}}],
                       clients=clients, faults=[{'at': at, 'bit rot': rot}, *faults], seed=seed,
                       duration='50s', **more) for seed in range(1, 41)]
        for result in results:
            self.assertEqual(result['verdict'], 'pass', (result['seed'], result['violations']))
        return {(one['id'], one['excuse']) for result in results for one in result['excuses']}

    def test_a_time_index_makes_retention_delete_a_segment_early(self):
        often = {'log.flush.offset.checkpoint.interval.ms': 1000, 'log.initial.task.delay.ms': 1000,
                 'log.retention.check.interval.ms': 1000}
        self.assertIn(('R17', 'bit-rot'), self.results(
            'timeindex', '9s', [producer(rate='5/s')],
            {'at': '10s', 'for': '1s', 'crash': 'broker(3)'},
            config={'retention.ms': 60000, 'segment.ms': 3000}, cluster={'config': often}))

    def test_a_corrupt_header_below_the_log_start_returns_with_a_restart(self):
        clients = [producer(name='first', records=1, **{'value size': '8B'}),
                   producer(rate='5/s', start='2s')]
        self.assertIn(('R7', 'corrupt-header'), self.results(
            'log', '1s', clients, {'at': '3s', 'delete records': 't-0'},
            {'at': '4s', 'for': '1s', 'crash': 'broker(3)'}, {**WIPE, 'at': '20s'}))


class Repair(Case):
    def test_the_wipe_after_bit_rot_waits_until_the_budget_allows_it(self):
        case = rotten(3, {'at': '4s', 'for': '3s', 'crash': 'broker(4)'},
                      {'at': '5s', 'reassign': {'partition': 'u-0', 'replicas': [1, 3, 4]}},
                      {'after': 'rot', 'delay': '3s', 'for': '1s', 'wipe': 'rot.target'},
                      budget='keep', strict=True, cluster={'brokers': 4})
        case['faults'][0]['label'] = 'rot'
        case['topics'].append({**case['topics'][0], 'name': 'u', 'assignment': [[1, 2, 4]]})
        result = run(**case)
        self.assertEqual(result['verdict'], 'pass', result['reasons'])
        wipe = next(one for one in result['timeline'] if one['what'].startswith('wipe'))
        self.assertGreater(wipe['time_s'] - result['ready_s'], 7)


class InnerDifferences(Case):
    def test_a_leader_that_differs_in_old_records_does_not_lack_all_later_ones(self):
        case = json.loads((SCENARIOS / 'loss/epoch-lost-to-compaction.json').read_text())
        case['faults'].append({'at': '27s',
                               'move leader': {'partition': 'prices-0', 'to': 'broker(1)'}})
        text = json.dumps(run(**case)['violations'])
        self.assertIn('with a log that differs from the committed one at offset', text)
        self.assertNotRegex(text, r'without \w+ committed records')


if __name__ == '__main__':
    unittest.main()
