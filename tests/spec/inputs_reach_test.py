#!/usr/bin/env python3
"""A key or `--set` takes effect wherever it applies, or the report says where it does not. Finds
the program in $LOGARIUM."""

import unittest

from verdict_test import call, copier, member, producer, reader_in, run

WRITER = producer(rate='20/s')
PIPELINE = [{'name': 'in'}, {'name': 'out'}]


def notes(*options, **scenario):
    return '\n'.join(run(*options, **{'duration': '9s', 'clients': [WRITER]} | scenario)['remarks'])


class Settings(unittest.TestCase):
    def test_a_listed_offsets_topic(self):
        factor = 'offsets.topic.replication.factor'
        case = {'duration': '30s', 'topics': [{'name': 't'}, {'name': '__consumer_offsets'}],
                'clients': [WRITER, member(commit='after processing')],
                'faults': [{'at': '5s', 'stop': 'coordinator(g)'}]}
        self.assertIn(factor + ' has no effect', notes(cluster={'config': {factor: 1}}, **case))
        self.assertNotIn(factor, notes(cluster={'config': {factor: 3}}, **case))
        counts = run('--set', factor + '=1', **case)['counts']
        self.assertGreater(counts['seconds without offset commits'], 13)

    def test_topics_with_an_assignment(self):
        topics = [{'name': 't', 'assignment': [[1, 2]]}, {'name': 'u'}]
        self.assertIn('"assignment": t', notes('--set', 'replication.factor=1', topics=topics))
        self.assertNotIn('assignment', notes('--set', 'replication.factor=2', topics=topics))

    def test_hours_override_milliseconds(self):
        case = {'topics': [{'name': 't', 'config': {'retention.ms': 2000, 'segment.ms': 1000}}],
                'clients': [WRITER]}
        digests = {run('--set', setting, **case)['digest'] for setting in (
            'log.retention.hours=10', 'log.retention.minutes=600', 'retention.ms=10h')}
        self.assertEqual(len(digests), 1)

    def test_the_offsets_topic_of_a_kept_budget_has_another_default(self):
        self.assertIn('overriding', notes('--set', 'min.insync.replicas=1', budget='keep',
                                          clients=[WRITER, member()]))

    def test_a_created_topic_does_not_take_the_defaults_of_the_brokers(self):
        def said(**topic):
            return notes(cluster={'config': {'num.partitions': 6}},
                         faults=[{'at': '1s', 'create topic': {'name': 'new', **topic}}])
        self.assertIn('no effect on "create topic"', said())
        self.assertNotIn('no effect on "create topic"', said(partitions=6))

    def test_a_slow_client_processes_as_fast_as_before(self):
        def said(target):
            return notes(clients=[WRITER, member(processing={'per poll': '1s'})],
                         faults=[{'at': '1s', 'for': '2s', 'slow node': target}])
        self.assertIn('no effect on its "processing"', said('members(g)'))
        self.assertNotIn('"processing"', said('broker(1)'))

    def test_keys_that_nothing_uses(self):
        config = {'num.partitions': 6, 'auto.create.topics.enable': False}
        self.assertIn('num.partitions has no effect', notes(cluster={'config': config}))
        self.assertIn('"zookeepers"', notes(cluster={'zookeepers': 5}))
        own = [{'broker': 1, 'config': {'zookeeper.session.timeout.ms': 9000}}]
        self.assertIn('zookeeper.session.timeout.ms', notes(cluster={'per broker': own}))


class Workloads(unittest.TestCase):
    def test_a_member_without_auto_commit_commits_nothing_when_it_stops(self):
        for automatic in True, False:
            slow = member(config={'enable.auto.commit': automatic}, processing={'per poll': '1s'})
            result = run(duration='18s', clients=[WRITER, slow],
                         faults=[{'at': '8s', 'for': '1s', 'stop': 'client(consumer-1)'}])
            self.assertEqual(result['counts']['delivered twice'] > 100, not automatic)

    def test_a_copier_copies_tombstones(self):
        compacted = {'cleanup.policy': 'compact', 'segment.ms': 500, 'delete.retention.ms': 100,
                     'min.cleanable.dirty.ratio': 0.01}
        for guarantee in 'at least once', 'exactly once':
            result = run(
                duration='30s', topics=[{'name': 'in'}, {'name': 'out', 'config': compacted}],
                cluster={'config': {'log.cleaner.backoff.ms': 200}},
                clients=[producer('in', rate='20/s', keys={'uniform': [0, 99]}, tombstones='50%'),
                         copier(guarantee=guarantee), {'consumer': {'assign': 'out'}}],
                faults=[{'at': '7s', 'pause': 'client(consumer-1)'}])
            self.assertGreater(result['counts']['missed deletions'], 0)
            self.assertEqual((result['violations'], result['counts']['inputs lost']), ([], 0))

    def test_a_quota_of_a_copier_has_an_effect(self):
        quota = {'client.id': 'copier-1', 'producer_byte_rate': '1000B/s'}
        result = run(duration='18s', topics=PIPELINE, faults=[{'at': '0s', 'set quota': quota}],
                     clients=[producer('in', rate='20/s'), copier()])
        self.assertGreater(result['counts']['throttled responses'], 0)
        self.assertEqual(result['faults_without_effect'], [])


class Expectations(unittest.TestCase):
    def test_a_note_of_the_start(self):
        expect = {'happened': ['became leader']}
        self.assertIn('only while the cluster started', notes(expect=expect))
        self.assertNotIn('only while', notes(expect=expect,
                                             faults=[{'at': '1s', 'stop': 'leader(t-0)'}]))

    def test_a_label_comes_before_a_note_of_its_name(self):
        for label, trigger, verdict in (('truncated', {'at': '1s'}, 'pass'), (
                'appended', {'when': {'disk wiped': 'any'}}, 'inconclusive')):
            result = run(clients=[WRITER], expect={'happened': [label]},
                         faults=[{'label': label, 'for': '1s', 'pause': 'broker(1)'} | trigger])
            self.assertEqual(result['verdict'], verdict)

    def test_generated_names_of_clients(self):
        case = {'clients': [producer(records=5), producer(records=7), member()],
                'faults': [{'at': '2s', 'join': 'g'}]}
        limits = {'acked of client producer-2': 6, 'consumed of client consumer-2': 12}
        result = run(expect={'at most': limits}, **case)
        self.assertIn('7', result['reasons'][0])
        self.assertEqual(reader_in(result)['delivered'], 12)
        absent = {'expect': {'at most': {'acked of client producer-3': 6}}}
        self.assertEqual(call(['run'], case | absent).returncode, 3)


if __name__ == '__main__':
    unittest.main()
