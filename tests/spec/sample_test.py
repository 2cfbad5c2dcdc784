#!/usr/bin/env python3
"""--sample N: a sampled run gives the figures of the exact one, or says that it cannot."""

import json
import os
import pathlib
import subprocess
import tempfile
import unittest

PROGRAM = os.environ.get('LOGARIUM', 'build/dev/bin/logarium')
FAILED, INCONCLUSIVE, BAD_INPUT = 1, 2, 3
CRASH = [{'at': '3s', 'crash': 'leader(t-0)'}]


def scenario(producer=None, consumer=None, topic=None, **more):
    """400 records of 1000 bytes per second, for 20 s."""
    return {
        'name': 'sampled',
        'phases': [{'chaos': '20s'}],
        'topics': [{'name': 't', 'partitions': 1, 'config': topic or {}}],
        'clients': [
            {'producer': {'topic': 't', 'rate': '400/s', 'value size': '1000B',
                          **(producer or {})}},
            {'consumer': {'group': 'g', 'topics': 't', **(consumer or {})}},
        ],
        **more,
    }


class Sampling(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.path = pathlib.Path(folder.name) / 'sampled.json'

    def program(self, model, *arguments, command='run', code=None):
        self.path.write_text(json.dumps(model))
        done = subprocess.run([PROGRAM, command, self.path, *map(str, arguments)],
                              capture_output=True, text=True, timeout=300, check=False)
        self.assertIn(done.returncode, (0, FAILED, INCONCLUSIVE) if code is None else (code,),
                      done.stdout + done.stderr)
        return done

    def outcome(self, model, factor, code=None):
        return json.loads(self.program(model, '--json', '--sample', factor, code=code).stdout)

    def assert_alike(self, model, least, factor=10):
        """Each count is at least so high in the exact run, and within 15 % in the sampled one."""
        exact, sampled = self.outcome(model, 1), self.outcome(model, factor)
        self.assertEqual(sampled['violations'], [])
        for name, bound in least.items():
            wanted = exact['counts'][name]
            self.assertGreaterEqual(wanted, bound, name)
            self.assertAlmostEqual(sampled['counts'][name], wanted, delta=0.15 * wanted, msg=name)
        return exact, sampled

    def test_a_limit_of_the_sample_is_named_without_an_expectation(self):
        far = scenario({'value size': '3000B', 'rate': '1000/s'}, network={'latency': '20ms'})
        for command, options in ('run', ()), ('drill', ('--only', 'broker', '--no-advice')):
            text = self.program(far, '--sample', 20, *options, command=command).stdout
            self.assertIn('may differ widely', text)
        self.assertNotIn('may differ widely', self.program(scenario(), '--sample', 20).stdout)

    def test_a_loss_with_acks_1_that_the_sample_may_miss_is_named(self):
        for acks, named in (1, True), ('all', False):
            model = scenario({'config': {'acks': acks}}, faults=CRASH)
            text = self.program(model, '--sample', 100, code=INCONCLUSIVE if named else 0).stdout
            self.assertEqual('acks=1, and the sample may miss a loss' in text, named, text)

    def test_a_stall_just_above_a_second_decides_no_limit(self):
        def code(pause):
            faults = [{'at': '8s', 'for': pause, 'pause': 'members(g)'}]
            model = scenario(faults=faults, expect={'at most': {'seconds without reads': 0}})
            return self.program(model, '--sample', 10).returncode
        self.assertEqual((code('1200ms'), code('4s')), (INCONCLUSIVE, FAILED))

    def test_records_and_outages_are_those_of_the_exact_run(self):
        exact, sampled = self.assert_alike(
            scenario(faults=CRASH), {'acked': 7900, 'consumed': 7900, 'seconds without writes': 8})
        self.assertLess(sampled['events'], exact['events'] / 2)
        self.assertEqual(sampled['sample'], 10)
        self.assertNotIn('sample', exact)
        records, acked = sampled['records'], sampled['counts']['acked']
        self.assertEqual(records['producers'][0]['acknowledged'], acked)
        self.assertEqual(records['consumers'][0]['delivered'], acked)

    def test_a_link_carries_the_same_bytes(self):
        self.assert_alike(scenario(network={'bandwidth': '250KB/s'}),
                          {'longest write latency': 10_000})

    def test_a_quota_counts_the_same_bytes(self):
        for key, count in (('producer_byte_rate', 'longest write latency'),
                           ('consumer_byte_rate', 'longest end-to-end latency')):
            with self.subTest(key):
                quota = {'at': '0s', 'set quota': {'client.id': '<default>', key: '150KB/s'}}
                self.assert_alike(scenario(faults=[quota]), {count: 10_000})

    def test_a_disk_holds_and_loses_the_same_bytes(self):
        self.assert_alike(scenario(disk={'capacity': '2MB'}), {'acked': 1500})
        self.assert_alike(
            scenario(disk={'torn': False}, faults=[{'at': '15s', 'power loss': 'broker(1)'}]),
            {'bytes lost': 5_000_000})

    def test_a_slow_disk_is_as_overloaded(self):
        slow = {'at': '1s', 'disk slow': {'target': 'brokers', 'factor': 1000}}
        model = scenario({'config': {'batch.size': 0}}, faults=[slow])
        self.assert_alike(model, {'longest write latency': 10_000})

    def test_a_slow_disk_gets_fuller_batches(self):
        slow = {'at': '1s', 'disk slow': {'target': 'leader(t-0)', 'by': '30ms'}}
        model = scenario({'value size': '100B'}, faults=[slow],
                         expect={'at most': {'longest write latency': '4s'}})
        self.outcome(model, 1, code=0)
        sampled = self.outcome(model, 100, code=INCONCLUSIVE)
        self.assertLess(sampled['counts']['longest write latency'], 4000)
        self.assertIn('a disk was slow', str(sampled['reasons']))

    def test_a_slow_follower_keeps_up(self):
        slow = {'at': '1s', 'disk slow': {'target': 'follower(t-0)', 'by': '30ms'}}
        model = scenario({'value size': '100B', 'config': {'acks': 1}}, faults=[slow])
        for factor in 1, 10:
            self.assertLess(self.outcome(model, factor)['counts']['longest unreplicated'], 500)

    def test_a_producer_has_the_connections_of_the_exact_run(self):
        # Without one it would notice the dead broker sooner than its reader, who then stalls.
        model = scenario({'count': 8, 'keys': {'uniform': [0, 9999]}, 'value size': '100B'},
                         {'count': 6}, cluster={'brokers': 6}, duration='90s',
                         faults=[{'at': '8s', 'for': '40s', 'power loss': 'broker(1)'}])
        model['topics'][0]['partitions'] = 12
        model['phases'] = [{'chaos': '50s'}]
        for factor in 1, 100:
            self.assertLess(self.outcome(model, factor)['counts']['seconds without reads'], 3)

    def test_a_producer_times_out_at_all_dead_brokers_at_once(self):
        model = scenario({'count': 8, 'rate': '800/s', 'keys': {'uniform': [0, 9999]},
                          'value size': '100B'}, duration='120s', phases=[{'chaos': '80s'}],
                         cluster={'brokers': 12, 'racks': ['a', 'b', 'c']},
                         faults=[{'at': '30s', 'for': '40s', 'power loss': 'rack(a)'}])
        model['topics'][0]['partitions'] = 24
        waits = self.outcome(model, 100)['availability']['without_acks']
        # The first record after the fault, the one that finds it late, and request.timeout.ms.
        ends = [one['to_s'] for wait in waits for one in wait['stretches']]
        self.assertLess(max(ends), 2 + 30 + 5 + 30)

    def test_no_limit_passes_behind_a_bottleneck(self):
        for fault in ({'disk slow': {'target': 'brokers', 'by': '20ms'}},
                      {'disk full': 'leader(t-0)', 'for': '2s'},
                      {'latency': {'from': 'clients', 'by': '50ms'}},
                      {'loss': {'from': 'clients', 'share': '20%'}},
                      {'reset': {'from': 'clients'}},
                      {'set quota': {'client.id': '<default>', 'producer_byte_rate': '200KB/s'}}):
            for limit in {'lost': 5000}, {'longest unread': '10m'}:
                model = scenario(faults=[{'at': '1s', **fault}], expect={'at most': limit})
                self.assertIn('other batches', str(self.outcome(model, 50, INCONCLUSIVE)))

    def test_no_limit_is_judged_under_a_tight_setting(self):
        quota = [{'at': '1s',
                  'set quota': {'client.id': '<default>', 'producer_byte_rate': '9MB/s'}}]

        def error(count):
            return [{'at': '1s', 'error code': {'api': 'Produce', 'error': 'NOT_ENOUGH_REPLICAS',
                                                'count': count}}]

        def disk_error(share):
            error = {'target': 'broker(1)', 'share': share}
            return [{'at': '1s', 'for': '1s', 'disk error': error}]

        def filling(wait):
            return {'consumer': {'config': {'fetch.min.bytes': 20000, 'fetch.max.wait.ms': wait}}}

        def committing(most):
            return {'consumer': {'commit': 'after processing',
                                 'config': {'max.poll.records': most}}}

        def compacted(roll):
            return {'topic': {'cleanup.policy': 'compact', 'segment.ms': roll},
                    'cluster': {'config': {'log.cleaner.backoff.ms': 1000}},
                    'producer': {'keys': {'uniform': [0, 99]}}}
        for why, tight, loose in (
                ('acks=0', {'producer': {'config': {'acks': 0}}, 'faults': quota},
                 {'faults': quota}),
                ('counts messages', {'faults': error(20)}, {'faults': error(1)}),
                ('filled', {'disk': {'capacity': '8900KB'}}, {'disk': {'capacity': '1GB'}}),
                ('retention.bytes', {'topic': {'retention.bytes': 10**6}},
                 {'topic': {'retention.bytes': 10**9}}),
                ('saturated', {'network': {'bandwidth': '450KB/s'}},
                 {'network': {'bandwidth': '9MB/s'}}),
                ('max.message.bytes', {'topic': {'max.message.bytes': 3000}},
                 {'topic': {'max.message.bytes': 20000}}),
                ('commits may', committing(1), committing(100)),
                ('compacted', compacted('2s'), compacted('1h')),
                ('a share', {'faults': disk_error('0.01%')}, {'faults': []}),
                ('full batch', {'producer': {'config': {'linger.ms': 2000}}},
                 {'producer': {'config': {'linger.ms': 20}}}),
                ('or fetch', filling(5000), filling(500)),
                ('disk may have been', {'disk': {'write latency': '4ms'}},
                 {'disk': {'write latency': '100us'}}),
                ('round trips', {'network': {'latency': '30ms'}}, {'network': {'latency': '2ms'}})):
            with self.subTest(why):
                expect = {'at most': {'longest unread': '10m'}}
                outcome = self.outcome(scenario(expect=expect, **tight), 50, INCONCLUSIVE)
                self.assertIn(why, str(outcome['reasons']))
                self.outcome(scenario(expect=expect, **loose), 50, 0)

    def test_the_buffer_holds_as_many_records(self):
        config = {'buffer.memory': '1MB', 'max.block.ms': 100}
        self.assert_alike(scenario({'config': config}, faults=CRASH), {'failed': 2000})

    def test_a_consumer_works_as_long(self):
        self.assert_alike(scenario(consumer={'processing': {'per record': '5ms'}}),
                          {'longest end-to-end latency': 15_000, 'greatest lag': 4000})

    def test_a_poll_gives_as_many_records(self):
        consumer = {'processing': {'per poll': '500ms'}, 'config': {'max.poll.records': 100}}
        self.assert_alike(scenario(consumer=consumer), {'longest end-to-end latency': 15_000})

    def test_retention_keeps_as_many_records(self):
        model = scenario(consumer={'start': '20s'},
                         topic={'segment.bytes': '1MiB', 'retention.bytes': 4_700_000},
                         cluster={'config': {'log.retention.check.interval.ms': 500,
                                             'log.initial.task.delay.ms': 0}})
        exact, _ = self.assert_alike(model, {'consumed': 4000})
        self.assertLess(exact['counts']['consumed'], 6000)

    def test_a_high_rate_does_not_overflow_the_times_of_its_records(self):
        model = scenario({'rate': '1000000/s', 'value size': '8B'})
        self.assertAlmostEqual(self.outcome(model, 5000, 0)['counts']['acked'], 20e6, delta=1e4)

    def test_more_partitions_are_created_than_one_request_may_have(self):
        topics = [{'name': name, 'partitions': count, 'replication.factor': 1}
                  for name, count in (('t', 1), ('u', 10_000))]
        self.outcome(scenario(topics=topics, phases=[{'chaos': '1s'}]), 100, 0)

    def test_the_key_and_the_option_are_the_same_and_the_report_says_so(self):
        by_key = self.program(scenario(sample=20), code=0).stdout
        self.assertIn('sampled 1 in 20', by_key)
        self.assertIn('A partition of t gets a simulated record every', by_key)
        self.assertIn(self.outcome(scenario(sample=2), 20)['digest'], by_key)

    def test_a_limit_is_judged_only_where_the_sample_decides_it(self):
        for expect, code in (
            ({'at least': {'acked': 5000}, 'at most': {'seconds without writes': 20}}, 0),
            ({'at most': {'leader changes': 2}}, 0),
            ({'at most': {'acked': 5000}}, FAILED),
            ({'at most': {'seconds without writes': 2}}, FAILED),
            ({'at most': {'lost': 0}}, INCONCLUSIVE),
            ({'at most': {'acked': 7900}}, INCONCLUSIVE),
            ({'at most': {'seconds without writes': 9}}, INCONCLUSIVE),
            ({'at most': {'median write latency': '1m'}}, INCONCLUSIVE),
            ({'at most': {'messages': 10**9}}, INCONCLUSIVE),
        ):
            with self.subTest(expect):
                reasons = self.outcome(scenario(faults=CRASH, expect=expect), 100, code)['reasons']
                self.assertEqual('not judged' in str(reasons), code == INCONCLUSIVE)

    def test_a_read_stall_that_one_record_causes_passes_no_limit(self):
        def silent(fault, limit):
            keyed = {'count': 2, 'rate': '1000/s', 'value size': '100B',
                     'keys': {'uniform': [0, 1000]}}
            return scenario(keyed, {'count': 3}, cluster={'brokers': 4}, phases=[{'chaos': '40s'}],
                            topics=[{'name': 't', 'partitions': 12}],
                            faults=[{'at': '10s', **fault}],
                            expect={'at most': {'seconds without reads': limit}})

        cut = {'cut': {'from': 'broker(1)', 'to': 'clients'}, 'for': '8s'}
        for fault in ({'power loss': 'broker(1)'}, {'pause': 'broker(1)', 'for': '14s'}, cut):
            exact = (self.program(silent(fault, 4), '--seed', n).returncode for n in range(20))
            self.assertIn(FAILED, exact, fault)
            done = self.program(silent(fault, 4), '--sample', 50, code=INCONCLUSIVE)
            self.assertIn('the exact run may have read stalls of up to', done.stdout)
            self.program(silent(fault, 40), '--sample', 50, code=0)
        done = self.program(silent({'restart': 'broker(1)'}, 4), '--sample', 50, code=0)
        self.assertNotIn('read stalls', done.stdout)

    def test_no_limit_passes_that_one_record_or_other_batches_could_exceed(self):
        hasty = {'config': {'acks': 1, 'enable.idempotence': False}}
        slow = {'processing': {'per poll': '300ms'}, 'config': {'max.poll.records': 200}}
        busy = {'processing': {'per poll': '450ms'}, 'config': {'max.poll.records': 200}}
        small = {'config': {'buffer.memory': 120000, 'max.block.ms': 1000}, 'value size': '100B'}
        later = [{**CRASH[0], 'at': '7s'}]
        pause = [{'at': '5s', 'for': '8s', 'pause': 'leader(t-0)'}]
        for limit, model in (
                ({'seconds without replication': 5}, scenario(hasty, faults=CRASH)),
                ({'seconds without reads': 5}, scenario(consumer=slow, faults=later)),
                ({'seconds without offset commits': 5},
                 scenario(consumer={'commit': 'before processing'}, faults=pause)),
                ({'lag drain time': '60s'}, scenario(consumer=busy)),
                ({'failed': 9000}, scenario(small, faults=CRASH))):
            with self.subTest(limit):
                found = self.outcome({**model, 'expect': {'at most': limit}}, 50)
                self.assertFalse(found['as_expected'])
        long = {'at most': {'seconds without reads': 20}}
        self.outcome(scenario(consumer=slow, faults=CRASH, expect=long), 50, code=0)

    def test_a_quiet_producer_and_a_short_fault_pass_no_limit(self):
        quiet = scenario(faults=[{'at': '3s', 'for': '8s', 'cut': {'from': 'client(q-1)'}}],
                         expect={'at most': {'seconds without acks': 5}})
        quiet['clients'].append({'producer': {'name': 'q', 'topic': 't', 'rate': '2/s'}})
        short = scenario(faults=[{'at': '5050ms', 'for': '100ms', 'disk full': {
            'target': 'leader(t-0)'}}], expect={'at most': {'leader changes': 0}})
        paused = scenario(faults=[{'at': '5050ms', 'for': '8s', 'pause': 'client(producer-1)'}],
                          expect={'at most': {'longest write latency': '5s'}})
        for model in quiet, short, paused:
            self.outcome(model, 1, code=FAILED)
            self.outcome(model, 100, code=INCONCLUSIVE)

    def test_random_processing_times_even_out(self):
        work = {'processing': {'per record': {'exponential': {'mean': '1ms', 'max': '1s'}}},
                'config': {'max.poll.interval.ms': 300, 'max.poll.records': 100}}
        for factor in 1, 100:
            counts = self.outcome(scenario(consumer=work), factor)['counts']
            self.assertEqual(counts['rebalances'], 1)

    def test_losses_of_internal_topics_are_not_multiplied(self):
        model = scenario(consumer={'config': {'auto.commit.interval.ms': 1000}},
                         faults=[{'at': '12s', 'for': '2s', 'power loss': 'brokers'}])
        exact, sampled = (self.outcome(model, n)['counts'] for n in (1, 50))
        name = 'lost in __consumer_offsets'
        self.assertGreater(exact[name], 0)
        self.assertLess(sampled[name], 3 * exact[name])
        self.assertEqual(sampled['lost'], sampled[name] + sampled['lost in t'])

    def test_failures_that_sampling_causes_exceed_no_limit(self):
        model = {
            'name': 'overtaken',
            'duration': '300s',
            'phases': [{'chaos': '50s'}],
            'cluster': {'brokers': 4},
            'topics': [{'name': 't', 'partitions': 48}],
            'clients': [{'producer': {'topic': 't', 'count': 12, 'rate': '800/s',
                                      'value size': '300B', 'keys': {'uniform': [0, 1000]},
                                      'config': {'metadata.max.age.ms': 5000}}}],
            'faults': [{'at': '10s', 'power loss': 'broker(1)'}],
            'expect': {'at most': {'failed': 5}},
        }
        self.outcome(model, 1, code=0)
        sampled = self.outcome(model, 20, code=INCONCLUSIVE)
        self.assertGreater(sampled['counts']['failed'], 100)
        self.assertIn('stayed out of sequence', json.dumps(sampled['reasons']))

    def test_what_cannot_be_sampled_is_refused(self):
        copier = scenario()
        copier['topics'].append({'name': 'u'})
        copier['clients'].append({'copier': {'group': 'c', 'from': 't', 'to': 'u'}})
        quota = {'client.id': '<default>', 'request_percentage': 5}
        offset = {'high watermark': 't-0', 'at least': 500}
        for model, factor, words in (
            (scenario(), 0, 'from 1 to 10000'),
            (scenario(), 'many', 'from 1 to 10000'),
            (scenario(), 1000, 'so the factor can be 929 at most'),
            (copier, 10, 'neither a producer nor a consumer'),
            (scenario({'records': 15}), 10, 'sends only 15 records'),
            (scenario(consumer={'processing': {'per poll': '1ms'}}), 200, 'max.poll.records=500'),
            (scenario(faults=[{'at': '1s', 'slow node': 'broker(1)'}]), 10, 'slow node'),
            (scenario(faults=[{'at': '1s', 'set quota': quota}]), 10, 'request_percentage'),
            (scenario(faults=[{'when': offset, 'crash': 'broker(1)'}]), 10, 'names an offset'),
        ):
            with self.subTest(words):
                self.assertIn(words, self.program(model, '--sample', factor, code=BAD_INPUT).stderr)

    def test_other_commands_say_that_they_sampled(self):
        for command, *more in (['sweep', '--seeds', '1..1'], ['compare', '--vary', 'acks=1,all'],
                               ['drill', '--no-advice', '--for', '1s']):
            with self.subTest(command):
                done = self.program(scenario(), '--sample', 100, '--json', *more, command=command)
                self.assertIn('"sample": 100', done.stdout)
        done = self.program(scenario(sample=10), '--', 'true', command='lab', code=BAD_INPUT)
        self.assertIn('--sample 1', done.stderr)


if __name__ == '__main__':
    unittest.main()
