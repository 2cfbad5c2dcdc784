#!/usr/bin/env python3
"""The viewer's figures and causes, against what follows from the scenario. Finds the program in
$LOGARIUM."""

import os
import re
import sys
import tempfile
import unittest

from verdict_test import member, producer, run
from viewer_test import SKIPPED, VIEWER, view

THREE = {'name': 't', 'assignment': [[1, 2, 3]]}


class Figures(unittest.TestCase):
    def record(self, **scenario):
        self.file = os.path.join(self.enterContext(tempfile.TemporaryDirectory()), 'a.run')
        return run('--record', self.file, **scenario)

    def dump(self, at, panel, *options):
        done = view(self.file, '--at', at, '--dump', panel, *options)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def group(self, at, name):
        script = f'seek {at}\nselect group {name}\ndump groups\n'
        return view(self.file, '--script', '-', script=script).stdout

    def test_rates_of_a_long_run(self):
        self.record(duration='40m', topics=[THREE],
                    clients=[producer(rate='20/s'), {'consumer': {'assign': 't'}}])
        for at in '+300s', '+1900s', '+1901.5s':
            line = re.search(r'records-consumed-rate.*', self.dump(at, 'metrics'))[0]
            self.assertAlmostEqual(float(re.findall(r'([\d.]+)/s', line)[-1]), 20, delta=2)

    def test_a_copy_of_a_compacted_log_has_not_diverged(self):
        config = {'cleanup.policy': 'compact', 'segment.ms': 2000}
        result = self.record(duration='90s', topics=[{**THREE, 'config': config}],
                             clients=[producer(keys={'uniform': [0, 9]})],
                             faults=[{'at': '35s', 'wipe': 'broker(3)', 'for': '12s'}])
        self.assertEqual(result['counts']['truncations'], 0)
        self.assertNotIn('to be truncated', self.dump('+60s', 'replicas', '--partition', 't-0'))

    def test_a_reassignment_takes_nobody_out_of_the_isr_at_its_start(self):
        throttle = {'topic': 't', 'limit': '200KiB/s'}
        self.record(cluster={'brokers': 5}, topics=[THREE], clients=[producer(rate='1000/s')],
                    faults=[{'at': '4s', 'throttle replication': throttle},
                            {'at': '5s', 'reassign': {'partition': 't-0', 'replicas': [1, 4, 5]}}])
        changes = re.findall(r'ISR \{(.*?)\} -> \{(.*?)\}(.*)',
                             self.dump('+6s', 'events', '--filter', 'part=t-0 kind=ISR'))
        sets = [[set(side.split(',')) for side in one[:2]] for one in changes]
        self.assertEqual((sets[0][0], sets[-1][1]), ({'b1', 'b2', 'b3'}, {'b1', 'b4', 'b5'}))
        self.assertEqual([one[1] for one in sets[:-1]], [one[0] for one in sets[1:]])
        self.assertNotIn('did not keep up', str(changes))
        self.assertRegex(self.dump('+6.5s', 'replicas', '--partition', 't-0'),
                         r'behind \d+ records(?!,)')

    def test_a_member_that_resumes_shows_that_a_commit_was_lost(self):
        self.record(
            duration='90s', topics=[{'name': 't', 'assignment': [[1], [2], [3], [4]]}],
            cluster={'brokers': 4, 'config': {'offsets.topic.num.partitions': 1}},
            clients=[producer(keys={'uniform': [0, 99]}), member()],
            faults=[{'at': '11s', 'for': '25s', 'cut': {'from': 'coordinator(g)', 'to': 'brokers'}},
                    {'at': '20s', 'for': '45s', 'crash': 'members(g)'},
                    {'at': '21s', 'for': '20s', 'crash': 'coordinator(g)'}])
        events = self.dump('+65s', 'events', '--filter', 'kind=RESET')
        event, name, offset = re.findall(r'(\d+) +[\d.]+ s .*? in (t-\d) from -1 to (\d+)',
                                         events)[-1]

        def committed(at):
            return re.search(rf'^ *{name} .*', self.dump(at, 'groups'), re.MULTILINE)[0].split()[2]
        self.assertGreater(int(committed('+19s')), int(offset))
        self.assertEqual(committed(event), offset)

    def test_an_added_partition_has_no_owner_until_the_group_notices_it(self):
        self.record(duration='90s',
                    clients=[producer(), member(config={'metadata.max.age.ms': 50000})],
                    faults=[{'at': '10s', 'add partitions': {'topic': 't', 'partitions': 2}}])
        self.assertIn('t-1 has had no owner for 30 s', self.dump('+40s', 'groups'))
        later = self.dump('+60s', 'groups', '--partition', 't-1')
        self.assertRegex(later, r't-1 had no owner for 4\d s')
        self.assertIn('metadata.max.age.ms = 50000', later)

    def test_each_group_has_its_own_cause(self):
        self.record(
            duration='100s', topics=[{'name': 't', 'partitions': 2}],
            clients=[member(name='old', count=2, config={'session.timeout.ms': 10000}),
                     member(name='new', group='h', count=2, config={'group.protocol': 'consumer'}),
                     member(name='fixed', group='s', count=2, static=True,
                            config={'session.timeout.ms': 20000})],
            faults=[{'at': '15s', 'for': '3s', 'crash': 'client(old-1)'},
                    {'at': '15s', 'for': '60s', 'crash': 'client(new-1)'},
                    {'at': '15s', 'for': '40s', 'stop': 'client(fixed-1)'}])
        restarted, static = self.group('+25s', 'g'), self.group('+25s', 's')
        self.assertIn('to expire (session.timeout.ms = 10000)', restarted)
        self.assertNotIn('responds after its next heartbeat', restarted)
        self.assertIn('a static member keeps its place', static)
        self.assertRegex(self.dump('+25s', 'events', '--filter', '"session"'),
                         r'h rebalances: .*\(group.consumer.session.timeout.ms')

    def test_a_power_loss_may_have_taken_unsynced_records(self):
        for fault, words in ('power loss', 'may have lost'), ('crash', 'not on disk yet'):
            self.record(duration='60s', topics=[THREE], clients=[producer(rate='10/s')],
                        faults=[{'at': '20s', 'for': '10s', fault: 'broker(3)'}])
            self.assertRegex(self.dump('+21s', 'replicas', '--partition', 't-0'),
                             rf'b3 +down.*{words}')

    def test_a_paused_broker_does_not_serve(self):
        self.record(duration='60s', topics=[THREE],
                    faults=[{'at': '5s', 'for': '20s', 'pause': 'broker(3)'}])
        for at, serving, state in (('+4s', 3, 'leader of none'), ('+6s', 2, 'paused'),
                                   ('+20s', 2, 'paused, fenced'), ('+29s', 3, 'leader of none')):
            text = self.dump(at, 'cluster')
            self.assertIn(f'{serving} of 3 brokers serve', text)
            self.assertRegex(text, rf'b3 +{state}(  |\n)')

    def test_an_event_line_begins_with_the_partition_of_the_filter(self):
        self.record(topics=[{'name': 't', 'assignment': [[1, 2], [1, 3], [1, 2]]}],
                    faults=[{'at': '2s', 'for': '15s', 'crash': 'broker(1)'}])
        for name in 't-0', 't-1', 't-2':
            self.assertRegex(self.dump('+5s', 'events', '--filter', f'part={name} kind=ELECT'),
                             rf'ELECT +\w+ +{name}: leader b1 -> ')


if __name__ == '__main__':
    if not os.path.exists(VIEWER):
        print('skipped: logarium-viewer was not built')
        sys.exit(SKIPPED)
    unittest.main()
