#!/usr/bin/env python3
"""What happens after a violation does not excuse it. Finds the program in $LOGARIUM."""

import json
import unittest

from verdict_test import SCENARIOS, Case, copier, member, producer, reader_in, run

KEYS = {'uniform': [0, 999_999]}
WRITER = producer('in', rate='10/s', keys=KEYS)
COMPACT = {'change config': {'topic': 'in', 'config': {
    'cleanup.policy': 'compact', 'segment.ms': 2000, 'min.cleanable.dirty.ratio': '0.01'}}}
DELETE = {'delete records': 'in-0'}
OFFSETS_LOST = {'power loss': 'broker(4)', 'for': '1s'}


def outcome(clients, later=None, faults=(), **more):
    topics = [{'name': 'in', 'assignment': [[1]]}, {'name': 'out', 'assignment': [[2]]},
              {'name': '__transaction_state', 'assignment': [[3]],
               'config': {'min.insync.replicas': 1}},
              {'name': '__consumer_offsets', 'assignment': [[4]]}]
    faults = [*faults, {'at': '60s', **later}] if later else list(faults)
    return run(cluster={'brokers': 4}, topics=topics, clients=clients, faults=faults,
               disk={'torn': False}, duration='130s', **more)


def first_event(result, name):
    return min((one['event'] for one in result['violations'] if one['id'] == name), default=None)


class Hindsight(Case):
    def test_inputs_that_a_copier_dropped(self):
        clients = [WRITER, copier(aborts='20%', rewind=False, processing={'per poll': '500ms'})]
        event = first_event(outcome(clients), 'T5')
        self.assertIsNotNone(event)
        for later in DELETE, COMPACT, OFFSETS_LOST:
            with self.subTest(later):
                self.assertAlmostEqual(first_event(outcome(clients, later), 'T5'), event, delta=500)

    def test_records_that_a_group_committed_and_never_processed(self):
        worker = member(name='w', topics='in', commit='automatic', processing={'per poll': '3s'},
                        config={'auto.commit.interval.ms': 200, 'session.timeout.ms': 6000})
        crash = [{'at': '11s', 'for': '3s', 'crash': 'client(w-1)'}]
        for later in DELETE, COMPACT, {'delete topic': 'in'}, {'wipe': 'controllers'}:
            with self.subTest(later):
                self.assertEqual(outcome([WRITER, worker], later, crash)['violations'], [])
                broken = outcome([WRITER, worker], later, crash,
                                 rules={'off': 'auto-commit-in-polls'})
                self.assertIsNotNone(first_event(broken, 'G6'))

    def test_records_that_a_consumer_skipped(self):
        burst = producer('in', name='burst', rate='1000/s', keys=KEYS, start='10s', records=80,
                         config={'linger.ms': 200})
        reader = {'consumer': {'name': 'c', 'assign': 'in', 'config': {'max.poll.records': 40}}}
        result = outcome([WRITER, burst, reader], COMPACT,
                         rules={'off': 'position-follows-delivery'})
        self.assertIsNotNone(first_event(result, 'K7'))
        self.assertEqual(result['counts']['skipped'], 80 - 40)
        result = outcome([WRITER, burst, reader], {'power loss': 'broker(1)', 'for': '1s'},
                         rules={'off': 'position-follows-delivery'})
        self.assertIn("'unknown': 40", str(reader_in(result, 'c-1')))

    def test_proofs_that_are_judged_at_the_end(self):
        for pattern in 't[13-6]-*', 'k[349]-*':
            for path in sorted(SCENARIOS.glob(f'properties/{pattern}.json')):
                case = json.loads(path.read_text())
                end = int(case['phases'][0]['chaos'].removesuffix('s')) + 10
                case['phases'][0]['chaos'] = f'{end + 2}s'
                case['duration'] = f"{int(case['duration'].removesuffix('s')) + 12}s"
                deletion = [{'delete topic': topic['name']} for topic in case['topics']
                            if not topic['name'].startswith('__')]
                for later in [{'power loss': 'brokers'}], [{'wipe': 'controllers'}], deletion:
                    faults = case.get('faults', []) + [{'at': f'{end}s', **one} for one in later]
                    with self.subTest(path.stem, later=later):
                        whole = case | {'faults': faults}
                        self.assertIsNotNone(first_event(run(**whole), case['proves']))
                        self.assertEqual(run('--rules-on', **whole)['violations'], [])


class Resets(Case):
    def test_a_group_that_may_not_reset_violates_nothing(self):
        config = {'auto.offset.reset': 'none', 'session.timeout.ms': 6000,
                  'max.poll.interval.ms': 20000}
        result = outcome([WRITER, member(topics='in', config=config)],
                         phases=[{'chaos': '10s'}, {'heal': 'all'}, {'quiesce': '120s'}])
        self.assertEqual((result['verdict'], result['violations']), ('inconclusive', []))

    def test_the_offsets_of_transactions_can_be_lost(self):
        latest = copier(name='w', **{'consumer config': {'auto.offset.reset': 'latest'}})
        result = outcome([WRITER, latest], faults=[
            {'at': '15s', 'for': '20s', 'leave': 'client(w-1)'}, {'at': '20s', **OFFSETS_LOST}])
        self.assertIn('offsets lost', str(reader_in(result, 'app')))


if __name__ == '__main__':
    unittest.main()
