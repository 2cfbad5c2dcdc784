"""The viewer and `trace show` after failovers and config changes."""

import json
import os
import pathlib
import re
import subprocess
import tempfile
import unittest

PRODUCER = {'producer': {'topic': 't', 'rate': '20/s', 'config': {'request.timeout.ms': 2000}}}
MEMBER = {'consumer': {'group': 'g', 'topics': ['t'],
                       'config': {'session.timeout.ms': 25000, 'request.timeout.ms': 3000}}}
MIN_ISR = 'min.insync.replicas'


def logarium(*arguments):
    return subprocess.check_output([os.environ['LOGARIUM'], *arguments], text=True)


class FailoverTest(unittest.TestCase):
    def record(self, faults, config=None, clients=(PRODUCER, MEMBER), **more):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        scenario, self.file = folder / 'failover.json', folder / 'failover.run'
        scenario.write_text(json.dumps({
            'name': 'failover', 'seed': 1, 'duration': '110s', 'clients': clients, 'faults': faults,
            'topics': [{'name': 't', 'assignment': [[1, 2, 3]], 'config': config or {}}],
            'phases': [{'chaos': '50s'}, {'heal': 'all'}, {'quiesce': '60s'}], **more}))
        # The verdict does not matter: an unclean election loses records.
        subprocess.run([os.environ['LOGARIUM'], 'run', scenario, '--record', self.file],
                       stdout=subprocess.DEVNULL, check=False)

    def panel(self, name, at, partition='t-0'):
        return logarium('view', self.file, '--dump', name, '--at', at, '--partition', partition)

    def show(self, at):
        return logarium('trace', 'show', self.file, '--at', at)

    def test_a_paused_leader_is_not_the_reference_for_its_successor(self):
        self.record([{'at': '5s', 'pause': 'broker(1)', 'for': '44s'},
                     {'at': '4s', 'pause': 'client(consumer-1)', 'for': '44s'},
                     {'at': '31s', 'crash': 'leader(t-0)', 'for': '10s'}],
                    clients=[PRODUCER, {'consumer': {'assign': 't'}}])
        for at in '+30s', '+32s':
            self.assertNotIn('to be truncated', self.panel('replicas', at))
        self.assertRegex(self.panel('metrics', '+30s'), r'MaxLag +0 +[1-9]\d\d')

    def test_a_deposed_coordinator_does_not_change_the_group(self):
        self.record([{'at': '10s', 'pause': 'coordinator(g)', 'for': '30s'}])
        self.assertIn('g: stable', self.show('+49s'))

    def test_lost_records_are_not_lag(self):
        cut = {'from': 'broker(1)', 'to': 'follower(t-0)'}
        self.record([{'at': '2s', 'cut': cut, 'for': '24s'},
                     {'at': '25s', 'crash': 'broker(1)', 'for': '24s'}],
                    {MIN_ISR: 1, 'unclean.leader.election.enable': True},
                    cluster={'elr': False, 'config': {'replica.lag.time.max.ms': 3000}})
        end = re.search(r'leader +start 0 +HW (\d+)', self.panel('replicas', '+44s'))[1]
        self.assertIn(f'end {end}, lag', self.show('+44s'))
        self.assertRegex(self.panel('groups', '+44s'), rf't-0 +c1 +\d+ +\d+ +{end} ')

    def test_min_isr_follows_a_config_change(self):
        for before, after, elr in (3, 1, False), (3, 1, True), (1, 3, True):
            change = {'topic': 't', 'config': {MIN_ISR: after}}
            self.record([{'at': '20s' if before == 3 else '2s', 'change config': change},
                         {'at': '5s', 'crash': 'broker(3)', 'for': '40s'}],
                        {MIN_ISR: before}, [PRODUCER], cluster={'elr': elr})
            with self.subTest(after=after, elr=elr):
                self.assertIn(f'under {MIN_ISR}', self.panel('topics', '+19s'))
                self.assertEqual(f'under {MIN_ISR}' in self.panel('topics', '+30s'), after == 3)

    def test_the_metadata_log_has_the_roles_of_the_quorum(self):
        self.record([{'at': '10s', 'pause': 'controller', 'for': '30s'}])
        for at, third in ('+5s', 'follower'), ('+30s', 'deposed'):
            text = self.panel('replicas', at, 'metadata')
            self.assertRegex(text, r'^metadata  leader c\d+, quorum epoch')
            self.assertCountEqual(re.findall(r'^[bc]\d+ +(\w+)', text, re.M),
                                  ['leader', 'follower', third] + 3 * ['observer'])


if __name__ == '__main__':
    unittest.main()
