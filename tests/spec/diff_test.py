#!/usr/bin/env python3
"""`logarium diff`: where two runs part. Finds the program in $LOGARIUM."""

import contextlib
import copy
import gzip
import json
import os
import pathlib
import sqlite3
import subprocess
import sys
import tempfile
import unittest

PROGRAM = os.environ.get("LOGARIUM", "build/release/bin/logarium")
ROOT = pathlib.Path(__file__).resolve().parents[2]
EQUAL, DIFFERENT, BAD_INPUT = 0, 1, 3
PATIENCE_S = 300

SMALL = {
    "name": "small",
    "seed": 3,
    "duration": "20s",
    "topics": [{"name": "orders", "config": {"min.insync.replicas": 2}}],
    "clients": [
        {"producer": {"topic": "orders", "rate": "40/s"}},
        {"consumer": {"assign": ["orders"]}},
    ],
    "phases": [{"chaos": "6s"}, {"heal": "all"}, {"quiesce": {"within": "14s"}}],
}
ONE_MESSAGE = {
    "at": "3s",
    "for": "1s",
    "filter": {
        "from": "leader(orders-0)",
        "api": "Fetch",
        "messages": "response",
        "share": "100%",
        "count": 1,
    },
}


def run(*arguments, code=EQUAL):
    """`code` None: equal or different."""
    done = subprocess.run(
        [PROGRAM, *map(str, arguments)],
        capture_output=True,
        text=True,
        timeout=PATIENCE_S,
        check=False,
    )
    if done.returncode != code and (code is not None or done.returncode > DIFFERENT):
        raise AssertionError(f"{arguments} ends with {done.returncode}: {done.stderr}")
    return done


class Diff(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.small = self.write("small.json", SMALL)

    def write(self, name, scenario):
        path = self.folder / name
        path.write_text(json.dumps(scenario))
        return path

    def record(self, name, *arguments):
        path = self.folder / name
        run("run", *arguments, "--record", path)
        return path

    def diff(self, *arguments, code=DIFFERENT):
        return json.loads(run("diff", *arguments, "--json", code=code).stdout)

    def test_faults_that_differ_in_their_second_node(self):
        for fault in (lambda nodes: {"pause": nodes},
                      lambda nodes: {"cut": {"from": "clients", "to": nodes}}):
            files = [self.write(f"{other}.json", SMALL | {"faults": [
                {"at": "3s", "for": "100ms", **fault(["broker(1)", f"broker({other})"])}]})
                for other in (2, 3)]
            changes = str(self.diff(*files)["changes"])
            self.assertTrue("broker-2" in changes and "broker-3" in changes, changes)

    def test_one_dropped_message_is_named(self):
        scenario = copy.deepcopy(SMALL)
        scenario["faults"] = [ONE_MESSAGE]
        dropping = self.write("dropping.json", scenario)
        found = self.diff(self.small, dropping)
        (lost,) = found["parting"]["lost"]
        self.assertEqual(lost["run"], "b")
        self.assertEqual(lost["message"], "Fetch response")
        self.assertTrue(lost["from"].startswith("broker-"))
        self.assertEqual(lost["in_the_other_run"]["fate"], "arrives")
        self.assertIn("filter", found["parting"]["faults_only_in_b"][0]["what"])
        self.assertEqual(found["b"]["counts"]["filter"], 1)
        text = run("diff", self.small, dropping, code=DIFFERENT).stdout
        message = f"Fetch response, correlation {lost['correlation']}, from {lost['from']} to"
        self.assertRegex(text, rf"B loses a message at [\d.]+ s: {message}")
        # Their run files say the same.
        files = [self.record("a.run", self.small), self.record("b.run", dropping)]
        self.assertEqual(self.diff(*files)["parting"]["lost"], found["parting"]["lost"])

    def test_a_fault_without_effect_is_named_as_the_only_difference(self):
        fault = {"at": "1s", "for": "1s", "filter": {"api": "DeleteTopics"}}
        idle = self.write("idle.json", SMALL | {"faults": [fault]})
        for first in (self.small, self.record("a.run", self.small)):
            text = run("diff", first, idle, code=DIFFERENT).stdout
            self.assertIn("All nodes do the same in both runs.\n  Only in B: filter", text)
            self.assertNotIn("note:", text)

    def test_a_lab_is_no_proof_of_nondeterminism(self):
        run("lab", self.small, "--port", 0, "--record", self.folder / "lab", "--", "true")
        (remark,) = self.diff(self.folder / "lab/lab.run")["remarks"]
        self.assertIn("normal for a lab", remark)

    def test_with_one_seed_leaders_are_compared_by_their_ids(self):
        files = [
            self.write(name, SMALL | {"topics": [{"name": "orders", "assignment": [replicas]}]})
            for name, replicas in (("a.json", [1, 2, 3]), ("b.json", [3, 2, 1]))
        ]
        self.assertEqual([one["subject"] for one in self.diff(*files)["changes"]], ["orders-0"])

    def test_a_re_created_topic_has_the_high_watermark_of_the_new_one(self):
        faults = [
            {"at": "5s", "delete topic": "orders"},
            {"at": "5200ms", "create topic": {"name": "orders"}},
        ]
        path = self.write("anew.json", SMALL | {"faults": faults})
        for seeds in ("1,2", "3,4", "5,6"):
            found = self.diff(path, "--seeds", seeds)
            for side in "ab":
                self.assertLessEqual(found[side]["high_watermarks"]["orders-0"], 41)

    def test_an_exceeded_limit_is_no_plain_pass(self):
        limited = self.write("limited.json", SMALL | {"expect": {"at most": {"acked": 1}}})
        self.assertIn("seed 3: pass, not as expected", run("diff", self.small, limited).stdout)

    def test_two_seeds_part_at_once_and_yet_do_the_same(self):
        found = self.diff(self.small, "--seeds", "1,2")
        self.assertLess(found["parting"]["same_events"], 100)
        self.assertGreater(found["same_changes"], 1)
        self.assertEqual(found["changes"], [])

    def test_a_setting_parts_two_runs_where_it_has_its_first_effect(self):
        found = self.diff(self.small, "--set-b", "linger.ms=200ms")
        self.assertGreater(found["parting"]["same_events"], 100)
        latency = [found[run]["counts"]["median write latency"] for run in "ab"]
        self.assertLess(latency[0], latency[1])
        (producer,) = found["parting"]["states"]
        self.assertEqual((producer["node"], producer["when"]), ("producer-1", "before"))
        fetch = self.diff(self.small, "--set-b", "replica.fetch.wait.max.ms=400")
        fields = [one["field"] for one in fetch["parting"]["differ"]]
        self.assertEqual(fields, ["sent Fetch request: MaxWaitMs"])
        run("diff", self.small, "--set-a", "linger.ms=0", "--set-b", "linger.ms=0")

    def test_a_rule_that_is_off_in_one_run_parts_them_and_sets_are_told_by_members(self):
        scenario = copy.deepcopy(SMALL) | {
            "duration": "50s",
            "rules": {"off": "leaving-replicas-count"},
            "cluster": {"config": {"replica.lag.time.max.ms": "2s"}},
            "topics": [{"name": "orders"}],
            "clients": [
                {"producer": {"topic": "orders"}},
                {"producer": {"topic": "orders", "start": "6s"}},
            ],
            "faults": [
                {"at": "2s", "cut": {"from": "leader(orders-0)", "to": "servers"}, "for": "10s"}
            ],
            "phases": [{"chaos": "14s"}, {"heal": "all"}, {"quiesce": {"within": "36s"}}],
        }
        path = self.write("cut.json", scenario)
        text = run("diff", path, "--rules-on-b", code=DIFFERENT).stdout
        self.assertIn("cut.json --rules-on, seed 3: ", text)
        self.assertRegex(text, r"isr state .* committed=\{\d\} maximal=\{\d\}")
        self.assertRegex(text, r"isr state .* committed=\{\d,\d,\d\} maximal=\{\d,\d,\d\}")
        self.assertRegex(text, r"isr\.committed: A \{\d\}, B \{\d,\d,\d\}")
        self.assertRegex(text, r"The same \d+ events, not counting \d+ that report faults\.")
        # One run cuts off what the other one keeps.
        self.assertRegex(text, r"truncations of orders-0\n    A .* from \d+ to \d+ ")
        run("diff", self.small, "--rules-on-b", code=BAD_INPUT)

    def test_a_run_file_equals_the_same_scenario_run_now(self):
        recorded = self.record("a.run", self.small, "--seed", 9)
        self.assertIn("equal", run("diff", recorded).stdout)
        self.assertTrue(self.diff(recorded, self.small, code=EQUAL)["equal"])
        self.assertTrue(self.diff(self.small, recorded, code=EQUAL)["equal"])
        other = self.record("b.run", self.small, "--seed", 9, "--set", "linger.ms=200ms")
        live = self.diff(recorded, "--set-b", "linger.ms=200ms")
        self.assertEqual(self.diff(recorded, other)["parting"], live["parting"])

    def test_run_files_of_older_versions_are_compared(self):
        format_2 = ROOT / "tests/golden/run-file/format-2.run"
        text = run("diff", format_2, code=DIFFERENT).stdout
        self.assertIn("does not record senders", text)
        self.assertIn("recorded by a different build", text)
        self.assertTrue(self.diff(format_2, format_2, code=EQUAL)["equal"])
        for version in ("ee2e459", "c08e69f"):
            with self.subTest(version=version):
                path = self.folder / f"{version}.run"
                packed = ROOT / "tests/released" / version / "run-file.run.gz"
                path.write_bytes(gzip.decompress(packed.read_bytes()))
                self.assertTrue(self.diff(path, path, code=EQUAL)["equal"])
                now = self.diff(path, code=None)
                self.assertEqual(now["a"]["verdict"], now["b"]["verdict"])

    def test_bad_input_is_refused_with_the_reason(self):
        recorded = self.record("a.run", self.small)
        cut = self.folder / "cut.run"
        cut.write_bytes(recorded.read_bytes()[:20_000])
        damaged = self.folder / "damaged.run"
        damaged.write_bytes(recorded.read_bytes())
        with contextlib.closing(sqlite3.connect(damaged)) as database, database:
            database.execute("update chunk set bytes = zeroblob(length(bytes)) where first > 1")
        none = self.folder / "none.run"
        none.write_bytes(bytes(range(256)))
        for arguments, reason in {
            (self.small,): "is only one run",
            (self.small, cut): "damaged",
            (recorded, damaged): "damaged",
            (recorded, none): "neither a scenario nor a run file",
            (recorded, self.folder / "missing"): "no such file",
            (recorded, "--set-a", "acks=1"): "cannot be changed",
            (recorded, recorded, "--seed", 4): "whose seeds are fixed",
            (recorded, "--seeds", "4,5"): "the seed of a run file is fixed",
            (self.small, "--seeds", "4"): "expected two seeds",
            (self.small, "--seeds", "4,5,6"): "expected two seeds",
            (self.small, "--set-b", "min.insync.replicas=2"): "already",
            (self.small, "--set-b", "akcs=1"): "did you mean",
        }.items():
            with self.subTest(arguments=arguments):
                self.assertIn(reason, run("diff", *arguments, code=BAD_INPUT).stderr)


if __name__ == "__main__":
    sys.exit(unittest.main())
