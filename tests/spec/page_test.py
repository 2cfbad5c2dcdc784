#!/usr/bin/env python3
"""`--html`, its figures, the progress of a long run, and Ctrl-C. Finds the program in $LOGARIUM."""

import contextlib
import html.parser
import json
import os
import pathlib
import pty
import re
import signal
import sqlite3
import subprocess
import tempfile
import unittest

PROGRAM = os.path.abspath(os.environ.get('LOGARIUM', 'build/release/bin/logarium'))
MARKUP = '</pre></title></svg><script>alert(1)</script><img src=x> &amp; "é"'
ELEMENTS = {
    'html',
    'head',
    'meta',
    'style',
    'title',
    'body',
    'h1',
    'h2',
    'p',
    'pre',
    'figure',
    'figcaption',
    'ol',
    'li',
    'svg',
    'g',
    'rect',
    'path',
    'text',
    'tspan',
}
CRASH = {
    'name': 'crash',
    'story': MARKUP,
    'cluster': {'config': {'offsets.topic.num.partitions': 1}},
    'topics': [
        {'name': 'orders', 'assignment': [[1, 2, 3]]},
        {'name': 'alone', 'assignment': [[1]]},
    ],
    'clients': [
        {'producer': {'topic': 'orders', 'rate': '16/s'}},
        {'consumer': {'assign': 'orders'}},
    ],
    'faults': [
        {'at': '5s', 'crash': 'broker(1)'},
        {'at': '17s', 'restart': 'broker(1)'},
        {'at': '20s', 'for': '3s', 'pause': 'client(consumer-1)'},
        {'at': '24s', 'set quota': {'client.id': MARKUP, 'producer_byte_rate': '1MB/s'}},
    ],
    'phases': [{'chaos': '25s'}],
}
ENDLESS = {
    'name': 'endless',
    'duration': '24h',
    'topics': [{'name': 'orders'}],
    'clients': [
        {'producer': {'topic': 'orders', 'rate': '1/s'}},
        {'consumer': {'assign': 'orders', 'config': {'fetch.max.wait.ms': 1}}},  # many events
    ],
    'faults': [{'at': '23h', 'crash': 'broker(1)'}],
    'expect': {'at least': {'acked': 80_000}},
}
ESTIMATE = r'progress of endless: [\d.]+ s of 86380.0 s simulated, about \d+ (s|min) left'


class Page(html.parser.HTMLParser):
    def __init__(self, path):
        super().__init__()
        self.elements, self.texts = [], []
        self.feed(path.read_text(encoding='utf-8'))

    def handle_starttag(self, tag, attrs):
        self.elements.append((tag, dict(attrs)))

    def handle_data(self, data):
        self.texts.append(data)

    def having(self, attribute):
        return [found[attribute] for _, found in self.elements if attribute in found]


class Case(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.folder = pathlib.Path(folder.name)
        (cls.folder / 'crash.json').write_text(json.dumps(CRASH))

    @classmethod
    def logarium(cls, *arguments):
        return subprocess.run(
            [PROGRAM, *arguments],
            cwd=cls.folder,
            capture_output=True,
            text=True,
            timeout=500,
            check=False,
        )


class Pages(Case):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        done = cls.logarium('run', 'crash.json', '--json', '--html', 'a.html', '--record', 'a.run')
        cls.report, cls.page = json.loads(done.stdout), Page(cls.folder / 'a.html')
        with contextlib.closing(sqlite3.connect(cls.folder / 'a.run')) as file:
            cls.series = json.loads(
                *file.execute("SELECT value FROM meta WHERE key='plots'").fetchone()
            )

    def between(self, figure, begin_s, end_s):
        per_second = 10**9 // self.series['step_ns']
        return self.series[figure][int(begin_s * per_second) : int(end_s * per_second)]

    def test_the_plots_change_nothing_and_add_up_to_the_report(self):
        plain = json.loads(self.logarium('run', 'crash.json', '--json').stdout)
        self.assertEqual(plain | {'wall_s': 0}, self.report | {'wall_s': 0})
        self.assertEqual(sum(self.series['acknowledged']), plain['counts']['acked'])
        self.assertEqual(sum(self.series['delivered']), plain['counts']['consumed'])

    def test_a_fault_that_the_heal_does_not_end_lasts_to_the_end(self):
        scenario = CRASH | {
            'clients': [{'consumer': {'group': 'g', 'topics': 'orders', 'count': 2}}],
            'faults': [
                {'at': '7s', 'leave': 'members(g)[0]'},
                {'at': '7s', 'pause': 'broker(3)'},
            ],
            'phases': [{'chaos': '8s'}],
        }
        (self.folder / 'left.json').write_text(json.dumps(scenario))
        done = self.logarium('run', 'left.json', '--json', '--html', 'left.html')
        left, paused = re.findall(r'<li>7.0 s to (\S+) s', (self.folder / 'left.html').read_text())
        self.assertAlmostEqual(float(left), json.loads(done.stdout)['simulated_s'], delta=0.1)
        self.assertEqual(paused, '8.0')

    def test_a_pause_ends_with_a_resume_or_crash_and_a_filter_with_its_count(self):
        faults = [
            {'at': '2s', 'filter': {'api': 'Produce', 'count': 1}},
            {'at': '5s', 'pause': 'broker(1)'},
            {'at': '7s', 'resume': 'broker(1)'},
            {'at': '9s', 'pause': 'broker(3)'},
            {'at': '10s', 'crash': 'broker(3)'},
        ]
        (self.folder / 'ends.json').write_text(json.dumps(CRASH | {'faults': faults}))
        self.logarium('run', 'ends.json', '--html', 'ends.html')
        ends = dict(re.findall(r'<li>(\S+) s to (\S+) s', (self.folder / 'ends.html').read_text()))
        self.assertEqual((ends['5.0'], ends['9.0']), ('7.0', '10.0'))
        self.assertLess(float(ends['2.0']), 2.5)

    def test_each_plot_shows_its_fault(self):
        self.assertEqual(sum(self.between('acknowledged', 2, 4)), 32)
        self.assertEqual(sum(self.between('acknowledged', 5.25, 12)), 0)
        self.assertLess(max(self.between('p99_ns', 1, 5)), 0.05e9)
        (wait,) = self.report['availability']['without_writes']
        self.assertAlmostEqual(max(self.series['p99_ns']) / 1e9, wait['total_s'], delta=0.4)
        self.assertAlmostEqual(max(self.between('lag', 20, 24)), 3 * 16, delta=3)
        self.assertEqual(self.series['lag'][-1], 0)
        for figure in ('under_replicated', 'offline'):
            self.assertEqual(
                [max(self.between(figure, *span)) for span in ((0, 12), (16, 17), (22, 25))],
                [0, 1, 0],
                figure,
            )
        self.assertEqual(
            [
                sum(self.between('leader_elections', *span))
                for span in ((0, 12), (12, 16), (16, 25))
            ],
            [0, 1, 1],
        )
        self.assertEqual(
            [
                (round(one['from_ns'] / 1e9), round(one['to_ns'] / 1e9))
                for one in self.series['faults']
            ],
            [(5, 17), (17, 17), (20, 23), (24, 24)],
        )

    def test_the_page_has_the_report_the_lines_and_the_marks(self):
        for part in ('crash: pass', 'Client impact', '5.0 s to 17.0 s: crash broker(1): broker-1'):
            self.assertIn(part, ''.join(self.page.texts))
        self.assertEqual(
            self.page.having('data-line'),
            ['acknowledged', 'delivered', 'p50', 'p99', 'records', 'under-replicated', 'offline'],
        )
        classes = self.page.having('class')
        self.assertEqual((classes.count('fault'), classes.count('election')), (4, 2))

    def test_users_text_stays_text_and_nothing_is_loaded(self):
        self.assertLessEqual({tag for tag, _ in self.page.elements}, ELEMENTS)
        self.assertEqual(self.page.having('src') + self.page.having('href'), [])
        self.assertIn(MARKUP, self.page.texts)

    def test_a_drill_has_the_plots_of_each_failure(self):
        self.logarium(
            'drill',
            'crash.json',
            '--only',
            'disk',
            '--for',
            '1s',
            '--no-advice',
            '--html',
            'd.html',
        )
        page = Page(self.folder / 'd.html')
        self.assertLessEqual({tag for tag, _ in page.elements}, ELEMENTS)
        self.assertEqual([page.having('class').count(name) for name in ('chart', 'fault')], [8, 1])
        for part in (MARKUP, 'slow disk on broker 1: pass', 'Topics at risk'):
            self.assertIn(part, ''.join(page.texts))

    def test_a_path_that_cannot_be_used_is_refused_before_the_run(self):
        for command in (['run', 'crash.json'], ['drill', 'crash.json'], ['lab']):
            for path, message in (
                ('crash.json', 'is not a page'),
                ('no/a.html', 'does not exist'),
                ('.', 'is a folder'),
                ('', 'a path is required'),
            ):
                done = self.logarium(*command, '--html', path)
                self.assertEqual((done.returncode, done.stdout), (3, ''))
                self.assertIn(message, done.stderr)
        self.assertEqual(json.loads((self.folder / 'crash.json').read_text()), CRASH)
        self.assertIn('are for one scenario', self.logarium('run', '.', '--html', 'a.html').stderr)


class LongRuns(Case):
    """They would take minutes, so each ends with Ctrl-C once it has shown an estimate."""

    def interrupted(self, *arguments, terminal=False, scenario=None):
        """Exit code, stdout and stderr."""
        (self.folder / 'all').mkdir(exist_ok=True)
        (self.folder / 'all/a.json').write_text(json.dumps(scenario or ENDLESS))
        (self.folder / 'all/b.json').write_text(json.dumps(CRASH))
        reading, writing = pty.openpty() if terminal else os.pipe()
        self.addCleanup(os.close, reading)
        with subprocess.Popen(
            [PROGRAM, 'run', *arguments],
            cwd=self.folder,
            text=True,
            stderr=writing,
            stdout=subprocess.PIPE,
            env=os.environ | {'TERM': 'xterm'},
        ) as run:
            os.close(writing)
            shown = ''
            try:
                while not re.search(ESTIMATE, shown) and (more := os.read(reading, 4096)):
                    shown += more.decode()
            finally:
                run.send_signal(signal.SIGINT)
            with contextlib.suppress(OSError):  # the end of a terminal
                while more := os.read(reading, 4096):
                    shown += more.decode()
            printed = run.stdout.read()
        self.assertRegex(shown, ESTIMATE)
        return run.returncode, printed, shown

    def test_records_with_acks_0_that_are_on_their_way_are_no_loss(self):
        scenario = ENDLESS | {
            'clients': [{'producer': {'topic': 'orders', 'rate': '1000/s', 'config': {'acks': 0}}}],
            'network': {'latency': '20ms'},
            'faults': [],
            'expect': {'at most': {'not stored': 0}},
        }
        self.assertEqual(self.interrupted('all/a.json', scenario=scenario)[0], 2)

    def test_a_log_gets_plain_lines_and_every_output_the_report_so_far(self):
        code, printed, shown = self.interrupted(
            'all/a.json',
            '--json',
            '--html',
            'a.html',
            '--verify',
            '--record',
            'a.run',
            '--junit',
            'a.xml',
        )
        self.assertRegex(shown, r'\A(progress of endless: [ -~]+\n)+\Z')
        report = json.loads(printed)
        self.assertEqual(
            (code, report['verdict'], report['as_expected'], report['interrupted']),
            (2, 'inconclusive', False, True),
        )
        self.assertRegex(
            '\n'.join(report['reasons']), r'\Ainterrupted: [\d.]+ s of 86380.0 s simulated\Z'
        )
        self.assertEqual(report['faults_without_effect'], [])
        self.assertIn('endless: inconclusive', Page(self.folder / 'a.html').texts)
        self.assertIn('interrupted', (self.folder / 'a.xml').read_text())
        self.assertIn('inconclusive', self.logarium('trace', 'info', 'a.run').stdout)

    def test_a_terminal_gets_one_line_and_a_folder_stops(self):
        code, printed, shown = self.interrupted('all', terminal=True)
        self.assertRegex(
            shown, r'\A(\r\x1b\[K[ -~]+)+\r\x1b\[Krun: interrupted; the scenarios after'
        )
        self.assertEqual(code, 2)
        self.assertTrue(printed.startswith('endless: inconclusive\n  interrupted: '), printed)
        self.assertNotIn('pass', printed)


if __name__ == '__main__':
    unittest.main()
