#!/usr/bin/env python3
"""`compare` ranks only what it has measured, and no option is dropped silently. Finds the program
in $LOGARIUM."""

import html
import json
import pathlib
import re
import shlex
import signal
import subprocess
import tempfile
import unittest

from verdict_test import PROGRAM, SCENARIOS, call, member, producer, run

SHORT = {'topics': [{'name': 't'}], 'phases': [{'chaos': '3s'}], 'clients': [producer(rate='20/s')]}
READ = {**SHORT, 'clients': [*SHORT['clients'], {'consumer': {'assign': 't'}}]}
SITES = {
    'phases': [{'chaos': '25s'}], 'duration': '100s', 'mirrors': [{'from': 'east', 'to': 'west'}],
    'sites': [{'name': 'east', 'topics': [{'name': 't'}], 'clients': [producer(rate='20/s')],
               'cluster': {'config': {'broker.heartbeat.interval.ms': 500}},
               'faults': [{'at': '3s', 'crash': 'leader(t-0)'}]}, {'name': 'west'}]}


def compare(*options, **scenarios):
    with tempfile.TemporaryDirectory() as folder:
        paths = [pathlib.Path(folder, f'{name}.json') for name in scenarios]
        for path in paths:
            path.write_text(json.dumps({'name': path.stem, **scenarios[path.stem]}))
        return subprocess.run([PROGRAM, 'compare', *paths, *options], capture_output=True,
                              text=True, timeout=300, check=False)


def page(*options, **scenarios):
    return html.unescape(re.sub('<[^>]*>', '', compare('--html', *options, **scenarios).stdout))


class Unmeasured(unittest.TestCase):
    def test_a_scenario_without_a_consumer_has_no_end_to_end_latency(self):
        both = {'unread': SHORT, 'read': READ}
        self.assertNotIn('Best is unread', page(**both))
        self.assertRegex(compare(**both).stdout, r'p99 end-to-end latency +not measured +\d+ ms')
        unread, read = json.loads(compare('--json', **both).stdout)['scenarios']
        self.assertIn('p99 end-to-end latency', unread['not_measured'])
        self.assertNotIn('not_measured', read)

    def test_a_producer_whose_records_all_fail_is_not_the_fastest(self):
        text = page('--vary', 'max.request.size=1048576,50', one=READ)
        self.assertRegex(text, r'Produce latency \(p99\)\. .*Not measured with max.request.size 50')

    def test_skipped_records_are_ranked(self):
        reader = member(config={'auto.commit.interval.ms': 60000})
        crash = {**SHORT, 'phases': [{'chaos': '15s'}], 'clients': [*SHORT['clients'], reader],
                 'faults': [{'at': '8s', 'for': '2s', 'crash': 'members(g)[0]'}]}
        self.assertIn('Skipped records. Best is auto.offset.reset earliest, with 0 records',
                      page('--vary', 'auto.offset.reset=latest,earliest', one=crash))

    def test_the_page_of_a_coarse_sample_says_what_it_may_miss(self):
        for factor, says in ('100', True), ('10', False):
            text = page('--sample', factor, '--vary', 'linger.ms=0,5', one=SHORT)
            self.assertEqual('a simulated record only every 5' in text, says, text)

    def test_the_latency_of_a_consumer_that_reads_less_has_a_caveat(self):
        late = {**SHORT, 'phases': [{'chaos': '12s'}], 'clients': [
            *SHORT['clients'], {'consumer': {'group': 'g', 'topics': 't', 'start': '4s'}}]}
        self.assertIn('Fewer records were read with auto.offset.reset latest',
                      page('--vary', 'auto.offset.reset=latest,earliest', one=late))

    def test_a_sample_may_hide_the_loss_of_acks_1(self):
        crash = {**READ, 'faults': [{'at': '1s', 'stop': 'leader(t-0)'}]}
        for sample, caveats in (1, 0), (2, 1):
            done = compare('--json', '--vary', 'acks=1,all', one={**crash, 'sample': sample})
            self.assertEqual(len(json.loads(done.stdout)['caveats']), caveats)

    def test_acks_0_at_a_site_has_its_caveat(self):
        done = compare('--json', '--set', 'enable.idempotence=false', '--vary', 'acks=0,all',
                       one=SITES)
        self.assertIn('sent with acks=0', str(json.loads(done.stdout)['caveats']))

    def test_the_outage_in_one_site_is_compared(self):
        vary = ('--vary', 'broker.session.timeout.ms=3s,12s')
        waits = [one['counts']['seconds without writes']['median']
                 for one in json.loads(compare('--json', *vary, one=SITES).stdout)['scenarios']]
        for seen, timeout in zip(waits, (3, 12)):
            self.assertAlmostEqual(seen, timeout, delta=2)
        self.assertIn('Writes unavailable. Best is broker.session.timeout 3s',
                      page(*vary, one=SITES))


class Ranking(unittest.TestCase):
    @staticmethod
    def lossy(chance='100%', others=()):
        """With acks=1 the leader takes 3 s of records that no follower gets."""
        cut = {'from': 'broker(1)', 'to': 'brokers'}
        return {'topics': [{'name': 't', 'assignment': [[1, 2, 3]]},
                           {'name': 'u', 'assignment': [[3, 2, 1]]}],
                'clients': [producer(name='shop', rate='40/s'), *others],
                'faults': [{'at': '5s', 'for': '5s', 'chance': chance, 'cut': cut},
                           {'at': '8s', 'for': '15s', 'crash': 'broker(1)'}],
                'phases': [{'chaos': '25s'}], 'expect': {'verdict': 'pass or explained loss'}}

    def test_a_variant_that_rarely_loses_records_is_not_best(self):
        text = page('--vary', 'acks=1,all', '--seeds', '1..7', rare=self.lossy('30%'),
                    always=self.lossy())
        self.assertIn('Lost records. Best is acks all, with 0 records;', text)
        text = page('--set', 'acks=1', '--seeds', '1..7', rare=self.lossy('30%'),
                    always=self.lossy())
        self.assertRegex(text, r'Best is rare, with 0 records in the median and 1\d\d records in')

    def test_a_producer_without_acks_hides_no_loss_of_another(self):
        text = page('--vary', 'client:metrics:acks=0,1', '--vary', 'client:shop:acks=1,all',
                    a=self.lossy(others=[producer('u', name='metrics', rate='40/s')]))
        self.assertRegex(text, r'Lost records. .*worst is client:shop:acks 1, with 1\d\d records')

    def test_harm_beside_lost_records_is_ranked(self):
        for name, setting, title in (
                ('loss/missed-deletion', 'delete.retention.ms=1s,1h', 'Missed deletions'),
                ('transactions/slow-checkpoint', 'transaction.timeout.ms=10s,60s',
                 'Aborted records')):
            scenario = json.loads((SCENARIOS / f'{name}.json').read_text(encoding='utf-8'))
            self.assertRegex(page('--vary', setting, a=scenario),
                             rf'{title}. Best is \S+ (1h|60s), with 0 records')

    def test_reads_do_not_stall_best_without_a_consumer(self):
        fault = {'faults': [{'at': '1s', 'pause': 'brokers', 'for': '4s'}],
                 'phases': [{'chaos': '8s'}]}
        read = {**READ, **fault, 'faults': [{'at': '1s', 'pause': 'client(consumer-1)',
                                             'for': '4s'}]}
        self.assertRegex(page(unread=SHORT | fault, read=read),
                         r'Reads stalled. \d s with read. Not measured with unread')

    def test_common_settings_are_shown(self):
        options = '--set', 'acks=1'
        has_it = {**SHORT, 'clients': [producer(config={'acks': 1})]}
        for text in page(*options, a=SHORT, b=has_it), compare(*options, a=SHORT, b=has_it).stdout:
            self.assertIn('All runs have acks=1, overriding the scenarios.', text)
        self.assertIn('has no effect', compare(*options, a=has_it, b=has_it).stderr)


class NothingHidden(unittest.TestCase):
    FAILING = {**SHORT, 'expect': {'at most': {'acked': 1}}}

    def file(self, name, scenario):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        path = pathlib.Path(folder.name, f'{name}.json')
        path.write_text(json.dumps({'name': name, **scenario}))
        return path

    def test_each_printed_command_gives_the_run_of_its_variant(self):
        path = self.file('one', {**self.FAILING, 'topics': [{'name': 't'}, {'name': 'u'}]})
        for first, second in (('acks=all,1', 'linger.ms=7,9'), (
                'topic:t:min.insync.replicas=1,3', 'broker:min.insync.replicas=1,2')):
            done = compare(path, '--json', '--vary', first, '--vary', second)
            for variant in json.loads(done.stdout)['scenarios']:
                again = subprocess.run([PROGRAM, 'run', *shlex.split(variant['file']), '--json'],
                                       capture_output=True, text=True, timeout=300, check=False)
                self.assertEqual(again.returncode, 1, again.stderr)
                self.assertEqual(json.loads(again.stdout)['digest'],
                                 variant['unexpected'][0]['digest'])

    def test_the_page_ranks_records_that_were_not_stored(self):
        calm = {**SHORT, 'clients': [producer(rate='20/s', config={'acks': 0})]}
        lossy = {**calm, 'faults': [{'at': '1s', 'for': '1s', 'filter': {'api': 'Produce'}}]}
        self.assertIn('Records not stored. Best is calm', page(calm=calm, lossy=lossy))

    def test_the_page_names_other_counts_that_differ(self):
        longer = {**SHORT, 'phases': [{'chaos': '4s'}]}
        self.assertIn('not ranked: acked', page(a=SHORT, b=longer))

    def test_topics_that_the_first_scenario_lacks_have_rows(self):
        two = {**SHORT, 'topics': [{'name': 't'}, {'name': 'u'}],
               'clients': [{'producer': {'topic': 'u', 'rate': '20/s'}}],
               'faults': [{'at': '500ms', 'for': '2s', 'pause': 'leader(u-0)'}]}
        row = 'seconds without writes in u'
        self.assertIn(row, compare(a=SHORT, b=two).stdout)
        self.assertIn(row, json.loads(compare('--json', a=SHORT, b=two).stdout)['differ'])

    def test_an_exceeded_limit_of_an_inconclusive_run_fails_with_any_servers(self):
        both = {**SHORT, 'expect': {'at most': {'acked': 1}, 'at least': {'rebalances': 1}}}
        self.assertEqual(compare('--on', 'simulator', one=both).returncode, 1)

    def test_ctrl_c_keeps_a_failure_of_a_seed_that_others_have_not_run(self):
        slow = self.file('slow', {**SHORT, 'duration': '700s', 'phases': [{'chaos': '600s'}]})
        command = [PROGRAM, 'compare', '--jobs', '1', self.file('one', self.FAILING), *[slow] * 20]
        with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                              text=True) as process:
            process.stderr.readline()
            process.send_signal(signal.SIGINT)
            self.assertIn('one is not as expected', process.communicate(timeout=300)[0])


class Options(unittest.TestCase):
    def test_a_setting_that_another_replaces_is_named(self):
        note = 'note: --set {} has no effect'
        narrow, wide = 'topic:t:min.insync.replicas=3', 'min.insync.replicas=2'
        self.assertIn(note.format(narrow),
                      compare('--set', narrow, '--vary', 'min.insync.replicas=1,2', a=SHORT).stderr)
        done = call(['run'], SHORT, '--set', narrow, '--set', wide)
        self.assertIn(note.format(narrow), done.stderr)
        self.assertNotIn(narrow, done.stdout)
        self.assertIn(f'with {wide}', done.stdout)

    def test_a_narrower_setting_after_a_wider_one_leaves_it_in_effect(self):
        two = {**SHORT, 'topics': [{'name': 't'}, {'name': 'u'}]}
        options = ('--set', 'min.insync.replicas=2', '--set', 'topic:t:min.insync.replicas=3')
        self.assertNotIn('no effect', call(['run'], two, *options).stderr)
        self.assertEqual(str(run(*options, **two)['remarks']).count('overriding'), 2)

    def test_a_value_that_is_given_again_or_to_another_client_stays_in_effect(self):
        two = {**SHORT, 'clients': [producer(name='a'), producer(name='b')]}
        for settings, lost in ((['client:a:linger.ms=1s', 'client:b:linger.ms=1000'], 0),
                               (['linger.ms=50', 'linger.ms=10', 'linger.ms=50'], 1)):
            done = call(['run'], two, *(f'--set={one}' for one in settings))
            self.assertEqual(done.stderr.count('has no effect'), lost)
            self.assertIn(f'with {settings[0]}', done.stdout)

    def test_of_two_formats_the_printed_one_is_named(self):
        done = compare('--json', '--csv', a=SHORT, b=READ)
        self.assertTrue(done.stdout.startswith('count,scenario'))
        self.assertIn('that of --csv', done.stderr)


if __name__ == '__main__':
    unittest.main()
