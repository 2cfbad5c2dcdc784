#!/usr/bin/env python3
"""Seeds of the chaos scenarios in which a rare race must not get a wrong verdict. Finds the program
in $LOGARIUM."""

import json
import subprocess
import unittest

from verdict_test import PROGRAM, SCENARIOS, run


def result(name, seed):
    done = subprocess.run(
        [PROGRAM, 'run', SCENARIOS / 'chaos' / f'{name}.json', '--seed', str(seed), '--json'],
        capture_output=True, text=True, timeout=300, check=False)
    assert done.stdout, done.stderr
    return json.loads(done.stdout)


class Seeds(unittest.TestCase):
    def test_a_producer_waits_behind_a_partition_of_a_deleted_topic(self):
        for seed in 3095, 3238:
            self.assertEqual(result('outages', seed)['verdict'], 'pass')

    def test_a_late_heartbeat_unfences_a_broker_that_has_restarted(self):
        self.assertEqual(result('ends-and-distances', 3128)['verdict'], 'pass')

    def test_a_leader_that_is_deposed_already_has_removed_more_than_its_predecessor(self):
        self.assertEqual(result('ends-and-distances', 159)['verdict'], 'pass')

    def test_a_coordinator_loads_a_generation_that_was_never_announced(self):
        self.assertEqual(result('expiry', 3145)['verdict'], 'pass')

    def test_a_truncation_keeps_the_greatest_timestamp_that_remains(self):
        for name, seed in ('zookeeper', 215), ('combined', 212):
            self.assertEqual(result(name, seed)['verdict'], 'pass')

    def test_a_paused_member_outlives_its_group(self):
        found = result('group-limits', 3268)
        self.assertEqual(found['verdict'], 'pass')
        self.assertIn('expelled-member', found['properties']['G1']['excuses'])

    def test_a_deposed_leader_refuses_a_retry(self):
        found = result('zookeeper-commands', 6300)
        self.assertEqual(found['verdict'], 'pass')
        self.assertIn('sent-in-new-epoch', found['properties']['R15']['excuses'])

    def test_a_static_member_is_fenced_after_its_coordinator_moved(self):
        self.assertEqual(result('rare', 1176)['verdict'], 'pass')

    def test_r2_names_the_race_of_a_raised_min_isr(self):
        self.assertIn("below min.insync.replicas=3, but the leader's metadata is late",
                      result('eligibility', 1069)['violations'][0]['explanation'])

    def test_a_group_that_is_served_a_corrupt_batch_does_not_converge(self):
        found = run(
            duration='130s', cluster={'config': {'logarium.log.tail.bytes': 0}},
            topics=[{'name': 'prices'}],
            clients=[{'producer': {'topic': 'prices', 'rate': '20/s', 'value size': '1KiB'}},
                     {'consumer': {'group': 'billing', 'topics': 'prices', 'start': '5s'}}],
            faults=[{'at': '3s', 'bit rot': {
                'target': 'leader(prices-0)', 'path': 'logs/prices-0/00000000000000000000.log'}}],
            phases=[{'chaos': '10s'}, {'heal': 'all'}, {'quiesce': '120s'}])
        self.assertEqual(found['verdict'], 'inconclusive')
        self.assertIn('bits flipped', str(found['reasons']))


if __name__ == '__main__':
    unittest.main()
