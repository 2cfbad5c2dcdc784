#!/usr/bin/env python3
"""Sequences after which a client must not stall, go back or misreport a record."""

import unittest

from verdict_test import member, producer, reader_in, run

FRESH = {'metadata.max.age.ms': 2000}
IMPATIENT = FRESH | {'request.timeout.ms': 2000}
OFFSETS = {'name': '__consumer_offsets', 'assignment': [[3, 2, 1]]}
T, U = ({'name': name, 'assignment': [[1, 2, 3]]} for name in 'tu')
TWO = {'name': 't', 'partitions': 2}


def writer(topic='t', rate='10/s', **more):
    return producer(topic, rate=rate, keys={'uniform': [0, 999]}, **more)


def late(at, client, api, by):
    return {'at': at, 'latency': {'from': f'client({client})', 'api': api, 'messages': 'response',
                                  'count': 1, 'by': by}}


def refused(client, api, error, **more):
    return {'error code': {'from': f'client({client})', 'api': api, 'error': error, **more}}


def grown(at, topic, partitions):
    return {'at': at, 'add partitions': {'topic': topic, 'partitions': partitions}}


def play(topics, clients, faults, chaos=60, **cluster):
    return run(seed=1, cluster={'controllers': 1, **cluster}, topics=[*topics, OFFSETS],
               clients=clients, faults=faults, duration=f'{chaos + 300}s',
               phases=[{'chaos': f'{chaos}s'}])


def longest(result, kind):
    return max((one['to_s'] - one['from_s'] for wait in result['availability']['without_' + kind]
                for one in wait['stretches']), default=0)


class Consumers(unittest.TestCase):
    def stalls(self, least, most, *case, **more):
        result = play(*case, **more)
        self.assertEqual(result['verdict'], 'pass', result['violations'])
        self.assertTrue(least <= longest(result, 'reads') <= most, result['availability'])
        return result

    def test_a_committed_epoch_tells_that_the_known_leader_is_deposed(self):
        others = ['broker(2)', 'broker(3)', 'controllers', 'client(a-1)']
        result = self.stalls(0, 15, [T], [
            writer(config=IMPATIENT), member(name='a', commit='after processing', config=IMPATIENT),
            member(name='b', commit='after processing')],
            [{'at': '10s', 'cut': {'from': 'broker(1)', 'to': others}},
             {'at': '40s', 'leave': 'client(a-1)'}])
        self.assertEqual(reader_in(result)['delivered_twice'], 0)

    def test_a_member_inherits_a_partition_that_it_has_not_heard_of(self):
        members = member(name='w', count=2, config={'group.protocol': 'consumer'})
        self.stalls(0, 6, [TWO], [writer(config=FRESH), members],
                    [grown('15s', 't', 3), {'at': '40s', 'leave': 'client(w-1)'}])

    def test_a_late_commit_error_does_not_cancel_the_join(self):
        self.stalls(0, 6, [TWO], [writer(), member(name='w', count=2)], [
            {'at': '12.5s', 'expire': 'client(w-1)'}, late('12.5s', 'w-1', 'Heartbeat', '2s'),
            late('12.5s', 'w-1', 'OffsetCommit', '1.5s')])

    def test_a_leader_loses_its_coordinator_while_it_waits_for_metadata(self):
        members = [member(name='a'), member(name='b', topics='u', start='10s')]
        self.stalls(5, 10, [T, U], [writer(), *members], [
            late('9s', 'a-1', 'Metadata', '4s'),
            {'at': '13s', **refused('a-1', 'Heartbeat', 'NOT_COORDINATOR', count=1)},
            {'at': '13s', 'for': '5s',
             **refused('a-1', 'FindCoordinator', 'COORDINATOR_NOT_AVAILABLE')}])

    def test_a_static_leader_watches_the_topics_of_others_after_its_restart(self):
        members = [member(name='a', static=True, config=FRESH),
                   member(name='b', topics='u', start='5s', static=True, config=FRESH)]
        self.stalls(0, 7, [T, U], [writer('u', config=FRESH), *members],
                    [{'at': '15s', 'crash': 'client(a-1)', 'for': '1s'}, grown('30s', 'u', 2)])

    def test_a_leader_learns_of_a_partition_during_its_sync(self):
        members = [member(name='a', config={'metadata.max.age.ms': 60000}),
                   member(name='b', start='55s')]
        self.stalls(10, 17, [T], [writer(config=FRESH), *members],
                    [grown('50s', 't', 2), late('54s', 'a-1', 'SyncGroup', '5s')], 150)

    def test_an_idle_preferred_replica_expires(self):
        selector = 'org.apache.kafka.common.replica.RackAwareReplicaSelector'
        near = member(name='a', config={'client.rack': 'b', 'metadata.max.age.ms': 60000})
        # The follower never learns that the last record before the cut is committed.
        self.stalls(55, 60, [T], [writer(), near],
                    [{'at': '5s', 'cut': {'from': 'broker(2)', 'to': 'broker(1)'}}], 150,
                    racks=['a', 'b', 'c'], config={'replica.selector.class': selector})

    def test_a_former_subscription_does_not_create_its_topic_again(self):
        result = play([T, U], [writer('u'), member(topics=['t', 'u'], config=FRESH)], [
            {'at': '10s', 'subscribe': {'target': 'members(g)', 'topics': ['u']}},
            {'at': '20s', 'delete topic': 't'}, {'at': '40s', 'create topic': {'name': 't'}}],
            config={'auto.create.topics.enable': True})
        self.assertNotIn('in that state already', str(result))

    def test_a_partition_that_came_and_went_between_two_polls_is_acknowledged(self):
        newer = {'group.protocol': 'consumer'}
        members = [member(name='a', config=newer, processing={'per poll': '20s'}),
                   member(name='b', config=newer)]
        self.stalls(15, 45, [TWO], [writer(), *members],
                    [{'at': '43s', 'for': '7s', 'leave': 'client(b-1)'}], 100)

    def test_a_handshake_does_not_wait_as_long_as_a_join(self):
        self.stalls(30, 35, [T], [writer(), member(name='a', start='10s')],
                    [{'at': '9s', 'pause': 'broker(3)'}], 100)

    def test_a_trigger_does_not_believe_a_deposed_coordinator(self):
        patient = member(config={'session.timeout.ms': 25000, 'request.timeout.ms': 3000})
        pause = {'at': '10s', 'for': '30s', 'pause': 'coordinator(g)'}
        empty = {'when': {'group': 'g', 'state': 'empty'}, 'crash': 'broker(1)'}
        for more, fired in (([], False), ([{'at': '50s', 'leave': 'members(g)'}], True)):
            result = play([T], [writer(), patient], [pause, empty, *more])
            self.assertEqual('crash broker' in str(result['timeline']), fired)


class Producers(unittest.TestCase):
    def test_lingering_batches_join_a_request_to_their_broker(self):
        """Records wait half of linger.ms. The Java client of Kafka 4.4.0 measures 61 ms."""
        result = play([{'name': 't', 'partitions': 60}],
                      [writer(rate='300/s', config={'linger.ms': 100})], [], 10)
        self.assertAlmostEqual(result['availability']['write_latency']['median_s'], .06, delta=.01)

    def test_the_sticky_partitioner_leaves_only_full_batches_behind(self):
        """19 records fill a batch in 0.2 s. The Java client measures 0.24 s."""
        load = producer(rate='100/s', config={'linger.ms': 1000, 'batch.size': 4096},
                        **{'value size': 200})
        result = play([{'name': 't', 'partitions': 6}], [load], [], 30)
        self.assertAlmostEqual(result['availability']['write_latency']['p99_s'], .2, delta=.05)

    def test_two_records_that_just_fit_share_a_batch(self):
        """One record per round trip would not keep up. The Java client measures 0.17 s."""
        load = producer(rate='20/s', config={'max.in.flight.requests.per.connection': 1},
                        **{'value size': 8150})
        slow = {'at': '4s', 'latency': {'from': 'clients', 'to': 'brokers', 'by': '40ms'}}
        result = play([T], [load], [slow], 11)
        self.assertAlmostEqual(result['availability']['write_latency']['p99_s'], .17, delta=.05)

    def test_sizes_above_the_greatest_int_do_not_wrap(self):
        events = [play([T], [writer()], [], 3, config={'replica.fetch.response.max.bytes': size})
                  ['events'] for size in ('1GiB', '2GiB')]
        self.assertEqual(*events)


class SplitRetry(unittest.TestCase):
    """A batch of 20 records is stored, its response is lost, and its retry is too large."""

    def play(self, limit, in_flight, *readers, idempotent=True):
        config = {'linger.ms': 200, 'request.timeout.ms': 3000, 'enable.idempotence': idempotent,
                  'max.in.flight.requests.per.connection': in_flight}
        lost = {'api': 'Produce', 'messages': 'response', 'silent': True, 'count': 1}
        limits = [{'at': at, 'change config': {'topic': 't', 'config': {'max.message.bytes': size}}}
                  for at, size in (('6s', limit), ('14s', 100000))]
        return play([T], [writer(rate='100/s', config=config), *readers],
                    [{'at': '5s', 'filter': lost}, *limits], 20)

    def test_parts_that_fail_have_an_unknown_outcome(self):
        result = self.play(80, 5, {'consumer': {'assign': 't'}})
        self.assertEqual(result['violations'], [])
        self.assertGreaterEqual(result['records']['producers'][0]['unknown'], 20)

    def test_parts_that_are_stored_are_duplicates(self):
        result = self.play(1500, 1)
        self.assertEqual((result['verdict'], result['counts']['stored twice']), ('fail', 20))
        result = self.play(1500, 1, idempotent=False)
        self.assertEqual((result['verdict'], result['counts']['stored twice']), ('pass', 20))

    def test_a_stored_part_that_is_split_again_is_a_duplicate(self):
        slow = {'api': 'Produce', 'messages': 'response', 'by': '2s', 'nth': 2}
        lower = {'topic': 't', 'config': {'max.message.bytes': 400}}
        config = {'linger.ms': 600, 'request.timeout.ms': 1500}
        result = play([T | {'config': {'max.message.bytes': 900}}],
                      [producer(rate='100/s', records=10, config=config),
                       {'consumer': {'assign': 't'}}],
                      [{'at': '0s', 'for': '2.5s', 'latency': slow},
                       {'at': '1.2s', 'change config': lower}], 15)
        self.assertIn('R15', [one['id'] for one in result['violations']])
        self.assertEqual(result['counts']['stored twice'], result['counts']['consumed'] - 10)


if __name__ == '__main__':
    unittest.main()
