#!/usr/bin/env python3
"""Records that producers or leaders compress: their bytes, and their fate. Runs $LOGARIUM."""

import json
import pathlib
import subprocess
import tempfile
import unittest

from long_faults_verdict_test import fault
from verdict_test import PROGRAM, SCENARIOS, Case, call, copier, producer, run

CODECS = 'uncompressed', 'gzip', 'snappy', 'lz4', 'zstd'
NOTE = 'compression shrinks the values that are written to t to almost nothing'


def chaos(seconds):
    return [{'chaos': f'{seconds}s'}, {'heal': 'all'}]


def library_run(name, codec):
    done = subprocess.run([PROGRAM, 'run', SCENARIOS / name, '--json', '--set',
                           f'topic:compression.type={codec}'], capture_output=True, check=False)
    return json.loads(done.stdout)


class Leaders(Case):
    def test_a_retry_is_known_in_any_codec(self):
        for codec in CODECS:
            for idempotent, twice in (True, 0), (False, 1):
                config = {'compression.type': 'lz4', 'enable.idempotence': idempotent}
                result = run(topics=[{'name': 't', 'config': {'compression.type': codec}}],
                             clients=[producer(rate='2/s', config=config),
                                      {'consumer': {'assign': 't'}}], phases=chaos(5),
                             faults=[fault(2, 'filter', {'api': 'Produce', 'count': 1,
                                                         'messages': 'response'})])
                self.assertEqual((result['verdict'], result['counts']['stored twice'],
                                  result['counts']['lost']), ('pass', twice, 0), codec)

    def test_violations_and_losses_still_show(self):
        for name in ('properties/k4-read-twice.json', 'properties/k3-offset-given-twice.json',
                     'properties/t2-aborted-and-read.json', 'loss/unclean-election.json'):
            plain, packed = library_run(name, 'producer'), library_run(name, 'zstd')
            self.assertEqual(packed['verdict'], 'fail', name)
            self.assertEqual({one['id'] for one in packed['violations']},
                             {one['id'] for one in plain['violations']}, name)
            self.assertEqual(packed['counts']['lost'] > 0, plain['counts']['lost'] > 0, name)


class Bytes(Case):
    def fills_at(self, writer=None, topic=None, **more):
        """When 100 records of 10 KiB per second have filled a disk of 4 MiB."""
        text = call(['run'], {
            'disk': {'capacity': '4MiB'}, 'phases': [*chaos(20), {'quiesce': '1s'}],
            'topics': [{'name': 't', 'assignment': [[1]], 'config': topic or {}}],
            'clients': [producer(rate='100/s', config=writer or {}, **{'value size': '10KiB'},
                                 **more)]}).stdout
        full = [float(line.split()[0]) for line in text.splitlines() if 'broker-1 exits' in line]
        return (full[0] if full else None), NOTE in text

    def test_the_random_share_stays(self):
        zstd = {'compression.type': 'zstd'}
        for place in 'writer', 'topic':
            for share, seconds in ('100%', 4.1), ('50%', 8):
                at, noted = self.fills_at(**{place: zstd, 'random bytes': share})
                self.assertAlmostEqual(at, seconds, delta=seconds / 15)
                self.assertFalse(noted)
            self.assertEqual(self.fills_at(**{place: zstd}), (None, True))
        self.assertEqual(self.fills_at(), (4.1, False))

    def test_a_codec_that_is_set_later_or_elsewhere_has_the_note(self):
        zstd = {'compression.type': 'zstd'}
        for more, noted in (
                ({'faults': [fault(1, 'change config', {'topic': 't', 'config': zstd})]}, True),
                ({'faults': [fault(1, 'change broker config', {'config': zstd})]}, True),
                ({'cluster': {'per broker': [{'broker': 2, 'config': zstd}]}}, True),
                ({'cluster': {'config': zstd},
                  'topics': [{'name': 't', 'config': {'compression.type': 'producer'}}]}, False)):
            scenario = {'clients': [producer(rate='2/s')], 'phases': chaos(2), **more}
            self.assertEqual(NOTE in call(['run'], scenario).stdout, noted, more)
            self.assertEqual(NOTE in call(['sweep'], scenario, '--seeds', '1').stderr, noted, more)

    def test_a_copy_keeps_the_random_share(self):
        for share, full in ('100%', True), ('0%', False):
            text = call(['run'], {
                'disk': {'capacity': '3MiB'}, 'phases': [*chaos(10), {'quiesce': '1s'}],
                'topics': [{'name': 'in', 'assignment': [[1]]},
                           {'name': 'out', 'assignment': [[1]],
                            'config': {'compression.type': 'gzip'}}],
                'clients': [producer('in', rate='20/s',
                                     **{'value size': '10KiB', 'random bytes': share}),
                            copier()]}).stdout
            self.assertEqual('the disk is full' in text, full, text)

    def test_a_batch_grows_at_the_leader(self):
        for codec, refused in ('uncompressed', True), ('zstd', False):
            config = {'max.message.bytes': 5000, 'compression.type': codec}
            writer = producer(rate='2/s', config={'acks': 0, 'compression.type': 'gzip'},
                              **{'value size': '10KiB', 'random bytes': '10%'})
            text = call(['run'], {'topics': [{'name': 't', 'config': config}], 'clients': [writer],
                                  'phases': chaos(3)}).stdout
            self.assertEqual('t refused batches above max.message.bytes=5000' in text, refused)

    def test_a_record_that_fits_only_when_compressed_has_advice(self):
        for share, tried in ('10%', ['max.request.size']), ('90%', []):
            writer = producer(rate='1/s', config={'compression.type': 'zstd'},
                              **{'value size': '2MiB', 'random bytes': share})
            result = run('--explain', clients=[writer], phases=chaos(5))
            self.assertEqual([one['setting'] for one in result['experiments'] if one['effect']],
                             tried)

    def test_an_import_keeps_the_codec_and_the_size(self):
        with tempfile.TemporaryDirectory() as folder:
            path = pathlib.Path(folder, 'topics.txt')
            path.write_text(''.join(
                f'Topic: {name}\tPartitionCount: 1\tReplicationFactor: 1\tConfigs: {config}\n'
                f'\tTopic: {name}\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\n'
                for name, config in (('a', 'compression.type=lz4'), ('b', ''))))
            text = subprocess.check_output([PROGRAM, 'scenario', 'import', '--describe', path],
                                           text=True, stderr=subprocess.DEVNULL)
        model = json.loads(text[text.index('\n{'):])
        self.assertEqual(model['topics'][0]['config'], {'compression.type': 'lz4'})
        self.assertEqual([one['producer'].get('random bytes') for one in model['clients'][:2]],
                         ['100%', None])


class Buffers(Case):
    def test_the_buffer_holds_more_records_the_better_they_compress(self):
        """A pause of 20 s at 200 records a second; the figures are those of the Java producer."""
        for codec, share, held in ('none', 25, 348), ('lz4', 50, 548), ('lz4', 25, 1007):
            config = {'compression.type': codec, 'buffer.memory': 512 << 10, 'max.block.ms': 1}
            load = {'rate': '200/s', 'value size': 1000, 'random bytes': f'{share}%'}
            result = run(topics=[{'name': 't', 'assignment': [[1]]}], phases=chaos(35),
                         clients=[producer(config=config, start='1s', **load)],
                         faults=[fault(10, 'pause', 'broker(1)', 20)])
            self.assertAlmostEqual(4000 - result['counts']['failed'], held, delta=100)

    def test_a_sample_does_not_decide_whether_compressed_batches_fit(self):
        for buffer, verdict in (2 << 20, 'inconclusive'), (64 << 20, 'pass'):
            config = {'compression.type': 'lz4', 'buffer.memory': buffer, 'max.block.ms': 1}
            load = {'rate': '2000/s', 'value size': 1000, 'random bytes': '5%'}
            result = run('--sample', '10', topics=[{'name': 't', 'assignment': [[1]]}],
                         phases=chaos(20), clients=[producer(config=config, start='1s', **load)],
                         faults=[fault(10, 'pause', 'broker(1)', 5)],
                         expect={'at most': {'failed': 1000}})
            self.assertEqual(result['verdict'], verdict)


if __name__ == '__main__':
    unittest.main()
