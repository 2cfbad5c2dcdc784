#!/usr/bin/env python3
"""Many seeds with the program: groups, limits, results that a killed sweep goes on with, and parts
that are put together."""

import json
import os
import shlex
import signal
import sqlite3
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PROGRAM = Path(os.environ.get("LOGARIUM") or ROOT / "build/release/bin/logarium").resolve()
SECONDS_MAX = 300
# What a command begins with outside the checkout's own folder.
LAUNCHER = shlex.quote(str(ROOT / "logarium"))

CALM = {
    "name": "calm",
    "story": "Nothing happens.",
    "duration": "11s",
    "topics": [{"name": "orders"}],
    "clients": [{"producer": {"topic": "orders", "rate": "50/s"}}],
    "phases": [{"chaos": "1s"}, {"heal": "all"}, {"quiesce": {"within": "10s"}}],
}
# Some seeds acknowledge more than that.
MIXED = CALM | {
    "name": "mixed",
    "clients": [{"producer": {"topic": "orders", "rate": "50/s", "spacing": "poisson"}}],
    "expect": {"at most": {"acked": 50}},
}


class Sweeps(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.mixed = self.write("mixed.json", MIXED)
        self.kept = self.folder / "kept.results"

    def write(self, name, scenario):
        path = self.folder / name
        path.write_text(json.dumps(scenario), encoding="utf-8")
        return path

    def run_program(self, *arguments, code=None):
        done = subprocess.run(
            [PROGRAM, *map(str, arguments)],
            cwd=self.folder,
            capture_output=True,
            text=True,
            timeout=SECONDS_MAX,
        )
        if code is not None:
            self.assertEqual(done.returncode, code, (arguments, done.stdout, done.stderr))
        return done

    def sweep(self, *arguments, code=1):
        """The text and the JSON of a sweep, without the time that it took."""
        text = self.run_program("sweep", *arguments, code=code).stdout
        result = json.loads(self.run_program("sweep", *arguments, "--json", code=code).stdout)
        result.pop("wall_s")
        return text, result

    def test_a_sweep_that_the_memory_limit_ends_is_not_green_in_junit(self):
        drawn = CALM | {"topics": [{"name": "orders", "partitions": {"pick": [9000, 1, 1, 1]}}]}
        options = ("--seeds", "1..40", "--jobs", 1, "--memory", "64MiB", "--junit", "out.xml")
        _, result = self.sweep(self.write("drawn.json", drawn), *options, code=3)
        self.assertEqual(result["ended"], "parts missing")
        self.assertIn('errors="1"', (self.folder / "out.xml").read_text())

    def test_merge_keeps_the_failures_of_other_sweeps_after_a_first_failure(self):
        path = self.write("failing.json", CALM | {"expect": {"at most": {"acked": 1}}})
        first = ("--seeds", "1..9", "--until-failure", "--jobs", 1)
        self.run_program("sweep", path, *first, "--results", "a")
        self.run_program("sweep", path, "--seeds", "20..21", "--results", "b")
        _, result = self.sweep("merge", "a", "b")
        self.assertEqual([one["seed"] for one in result["failures"]], [1, 20, 21])
        self.assertEqual(result["ended"], "first failure")

    def test_merge_says_what_saved_results_do_not_show(self):
        path = self.write("calm.json", CALM)
        self.run_program("sweep", path, "--seeds", "1..2", "--results", self.kept)
        # As if --until-failure had stopped at a crash of seed 2, which passed later.
        file = sqlite3.connect(self.kept)
        file.executescript(
            "INSERT INTO part VALUES (1, 9, 1, 1, 'first failure');"
            "UPDATE meta SET value = 'other' WHERE key = 'fingerprint'"
        )
        file.close()
        done = self.run_program("sweep", "merge", self.kept, code=2)
        self.assertIn("some seeds are missing", done.stdout)
        self.assertIn("another version", done.stderr)

    def test_one_seed_may_be_named_as_run_names_it(self):
        _, one = self.sweep(self.mixed, "--seed", "3", code=None)
        _, range_of_one = self.sweep(self.mixed, "--seeds", "3..3", code=None)
        self.assertEqual(one, range_of_one)

    def test_a_leading_zero_does_not_make_a_number_octal(self):
        done = self.run_program("run", self.mixed, "--seed", "010", "--json")
        self.assertEqual(json.loads(done.stdout)["seed"], 10)

    def test_an_unexpected_loss_is_the_failure_whatever_else_is_missed(self):
        alone = {"from": "leader(orders-0)", "to": "follower(orders-0)"}
        acks_one = {"acks": 1, "enable.idempotence": False}
        lossy = CALM | {
            "duration": "60s",
            "phases": [{"chaos": "15s"}],
            "clients": [{"producer": {"topic": "orders", "rate": "20/s", "config": acks_one}}],
            "faults": [
                {"at": "1s", "for": "2s", "cut": alone},
                {"at": "2s", "for": "12s", "crash": "leader(orders-0)"},
            ],
        }
        for expect in {"at most": {"leader changes": 0}}, {"at least": {"acked": 9999}}:
            path = self.write("lossy.json", lossy | {"expect": expect})
            _, result = self.sweep(path, "--seeds", "1")
            self.assertIn("explained loss", result["groups"][0]["reason"])

    def test_no_output_overwrites_an_input(self):
        self.run_program("sweep", self.mixed, "--seeds", "1", "--results", self.kept)
        before = self.mixed.read_bytes(), self.kept.read_bytes()
        for command in (
            ("sweep", self.mixed, "--seeds", "1", "--junit", self.mixed),
            ("sweep", "merge", "--junit", self.kept, "other.results"),
            ("run", "--junit", self.mixed, self.mixed),
        ):
            self.assertIn("would overwrite", self.run_program(*command, code=3).stderr)
        self.assertEqual((self.mixed.read_bytes(), self.kept.read_bytes()), before)

    def test_results_are_a_file_whatever_their_name(self):
        self.run_program("sweep", self.mixed, "--seeds", "1", "--results", ":memory:")
        self.assertTrue((self.folder / ":memory:").is_file())

    def test_junit_shows_a_sweep_that_ran_no_seed(self):
        self.run_program(
            "sweep", self.mixed, "--seeds", "1..9", "--time", "1ns", "--junit", "out.xml", code=2
        )
        self.assertIn('errors="1"', (self.folder / "out.xml").read_text())

    def test_a_seed_that_passes_instead_of_failing_is_not_minimised(self):
        path = self.write("passes.json", CALM | {"expect": {"verdict": "fail: R3"}})
        self.assertIn("nothing to shrink", self.run_program("shrink", path, code=3).stderr)

    def test_an_export_is_valid_without_a_fault_that_was_expected(self):
        rare = {"label": "k", "at": "0s", "chance": "0.01%", "crash": "broker(1)"}
        path = self.write("rare.json", CALM | {"faults": [rare], "expect": {"happened": ["k"]}})
        done = self.run_program("scenario", "export", path, code=0)
        self.assertIn('no fault "k"', done.stderr)
        path.write_text(done.stdout)
        self.run_program("scenario", "validate", path, code=0)

    def test_a_misspelt_option_is_answered_with_the_nearest_one(self):
        for wrong, right in [
            (["sweep", self.mixed, "--sheeds", "1..3"], "--seeds"),
            (["sweep", self.mixed, "-seeds", "1..3"], "--seeds"),
            (["run", self.mixed, "--sed=3"], "--seed"),
            (["trace", "export", "a.run", "--ot", "a.db"], "--out"),
            (["topics", "create", "orders", "--partition", "3"], "--partitions"),
        ]:
            with self.subTest(wrong=wrong):
                told = self.run_program(*wrong, code=3).stderr
                self.assertRegex(told, rf"there is no option \S+; did you mean {right}\?\n$")

    def test_rules_that_the_scenario_switches_off_can_be_put_in_force(self):
        loose = self.write("loose.json", CALM | {"rules": {"off": "leaving-replicas-count"}})
        result = self.sweep(loose, "--seeds", "1..2", "--rules-on", code=0)[1]
        self.assertEqual(result["pass"], 2)
        told = self.run_program("sweep", self.mixed, "--seeds", "1", "--rules-on", code=3).stderr
        self.assertIn("mixed.json switches no rule off", told)
        fails = self.write("fails.json", MIXED | {"rules": {"off": "leaving-replicas-count"}})
        text, _ = self.sweep(fails, "--seeds", "1..12", "--rules-on")
        self.assertRegex(text, rf"run {fails} --rules-on --seed \d+\n")

    def test_printed_commands_name_the_link_by_which_the_program_was_called(self):
        link = self.folder / "bin" / "logarium"
        link.parent.mkdir()
        link.symlink_to(PROGRAM)
        done = subprocess.run(
            ["bin/logarium", "sweep", str(self.mixed), "--seeds", "1..12"],
            cwd=self.folder,
            capture_output=True,
            text=True,
            timeout=SECONDS_MAX,
        )
        self.assertRegex(done.stdout, r"reproduce it:  bin/logarium run ")

    def test_failures_are_grouped_and_each_group_has_its_commands(self):
        text, result = self.sweep(self.mixed, "--seeds", "1..12")
        self.assertEqual(len(result["groups"]), 1)
        group = result["groups"][0]
        self.assertEqual(group["signature"], "expected at most # acked, saw #")
        self.assertEqual(group["seeds"], [one["seed"] for one in result["failures"]])
        self.assertEqual(group["count"], result["fail"] or len(result["failures"]))
        self.assertIn(f"{group['count']} seeds failed: {group['reason']}", text)
        for verb in ("run", "shrink"):
            command = f"{LAUNCHER} {verb} {self.mixed} --seed {group['cheapest_seed']}"
            self.assertIn(f" {command}\n", text)

    def test_a_seed_of_each_group_is_made_small(self):
        shrink = ("sweep", self.mixed, "--seeds", "1..12", "--shrink")
        group = json.loads(self.run_program(*shrink, "--json", code=1).stdout)["groups"][0]
        seed = group["cheapest_seed"]
        name = f"mixed-seed-{seed}-small"
        self.assertEqual(group["small_scenario"], f"{name}.json")
        small = self.folder / group["small_scenario"]
        scenario = json.loads(small.read_text(encoding="utf-8"))
        self.assertEqual(scenario["name"], name)
        self.assertEqual(scenario["expect"], {"at most": {"acked": 50}})
        self.run_program("run", small, code=1)

        small.write_text("mine", encoding="utf-8")
        text = self.run_program(*shrink, code=1).stdout
        self.assertIn(f"  not minimised: {name}.json already exists\n", text)
        self.assertIn(f"  minimise it:   {LAUNCHER} shrink {self.mixed} --seed {seed}\n", text)
        self.assertEqual(small.read_text(encoding="utf-8"), "mine")
        small.unlink()
        text = self.run_program(*shrink, code=1).stdout
        self.assertIn(f"  minimised:     {name}.json (0 faults -> 0, 1 client -> 1)\n", text)
        self.assertNotIn("minimise it", text)

    def test_it_ends_at_the_first_failure_with_any_number_of_workers(self):
        everything = self.sweep(self.mixed, "--seeds", "1..12")[1]
        first = everything["failures"][0]["seed"]
        reports = [
            self.sweep(self.mixed, "--seeds", "1..12", "--until-failure", "--jobs", jobs)
            for jobs in (1, 5)
        ]
        self.assertEqual(reports[0], reports[1])
        text, result = reports[0]
        self.assertEqual([one["seed"] for one in result["failures"]], [first])
        self.assertEqual(result["seeds"], first)
        self.assertEqual(result["ended"], "first failure")
        self.assertTrue(text.startswith(f"{first} of 12 seeds: "), text)

    def test_it_begins_no_seed_when_its_time_is_over(self):
        done = self.run_program(
            "sweep", self.mixed, "--seeds", "1..100000", "--time", "1ms", "--json"
        )
        result = json.loads(done.stdout)
        self.assertLess(result["seeds"], 1000)
        self.assertEqual(result["seeds_asked"], 100000)
        self.assertEqual(result["ended"], "time over")
        self.assertIn(f"{result['seeds']} of 100000 seeds", done.stderr)

    def test_a_sweep_that_stops_early_reports_the_saved_seeds_of_its_range(self):
        saved = ("--results", self.kept)
        _, before = self.sweep(self.mixed, "--seeds", "11..30", *saved)
        failed = [one["seed"] for one in before["failures"]]
        for more, wanted in (((), failed), (("--coverage",), failed),
                             (("--until-failure",), failed[:1]),
                             (("--shard", "1/2"), [seed for seed in failed if seed % 2])):
            _, result = self.sweep(self.mixed, "--seeds", "1..30", "--time", "1ns", *saved, *more)
            self.assertEqual([one["seed"] for one in result["failures"]], wanted)
        _, result = self.sweep(self.mixed, "--seeds", "1..10", "--time", "1ns", *saved, code=2)
        self.assertEqual(result["seeds"], 0)
        calm = (self.write("calm.json", CALM), "--seeds", "1..2", "--results", "calm.results")
        self.sweep(*calm, code=0)
        self.sweep(*calm, "--coverage", "--time", "1ns", code=2)

    def test_merge_notes_a_scenario_that_has_changed(self):
        self.run_program("sweep", self.mixed, "--seeds", "1..10", "--results", self.kept, code=1)
        self.assertEqual(self.run_program("sweep", "merge", self.kept, code=1).stderr, "")
        self.write("mixed.json", CALM)
        self.assertIn("is not the scenario that was swept",
                      self.run_program("sweep", "merge", self.kept, code=1).stderr)

    def test_a_part_that_ran_no_seed_is_missing(self):
        calm, other = self.write("calm.json", CALM), self.folder / "other.results"
        sweep = ("sweep", calm, "--seeds", "1..4", "--shard")
        self.run_program(*sweep, "1/2", "--results", self.kept, code=0)
        self.run_program(*sweep, "2/2", "--results", other, "--time", "1ns", code=2)
        done = self.run_program("sweep", "merge", self.kept, other, code=2)
        self.assertIn("part 2/2 of seeds 1..4 ran no seed", done.stderr)

    def test_an_interrupted_sweep_reports_what_it_has(self):
        with subprocess.Popen(
            [PROGRAM, "sweep", self.mixed, "--seeds", "1..100000", "--results", self.kept],
            stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL,
            text=True,
        ) as sweep:
            while sweep.poll() is None and self.results() < 5:
                pass
            sweep.send_signal(signal.SIGINT)
            text = sweep.stdout.read()
        self.assertIn(f"{self.results()} of 100000 seeds: ", text)
        self.assertIn("  interrupted\n", text)
        self.assertNotIn("CRASH", text)

    def test_a_killed_sweep_goes_on_where_it_was(self):
        seeds = ("--seeds", "1..400")
        command = [PROGRAM, "sweep", self.mixed, *seeds, "--results", self.kept, "--jobs", "2"]
        with subprocess.Popen(
            command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL
        ) as killed:
            while killed.poll() is None and self.results() < 5:
                pass
            killed.send_signal(signal.SIGKILL)
        before = self.results()
        self.assertGreaterEqual(before, 5)
        done = self.run_program(*command[1:], code=1)
        self.assertIn(f"{before} from earlier results", done.stderr)
        self.assertEqual(self.results(), 400)
        whole = self.run_program("sweep", self.mixed, *seeds, code=1)
        self.assertEqual(done.stdout, whole.stdout)

    def results(self):
        """How many seeds the file holds; it may be about to be made."""
        if not self.kept.exists():
            return 0
        try:
            with sqlite3.connect(self.kept, timeout=60) as database:
                return database.execute("SELECT count(*) FROM seed").fetchone()[0]
        except sqlite3.OperationalError:
            return 0

    def test_parts_together_report_what_one_sweep_reports(self):
        whole = self.sweep(self.mixed, "--seeds", "1..20")
        files = [self.folder / f"part{number}.results" for number in (1, 2, 3)]
        for number, file in enumerate(files, 1):
            part = ("--shard", f"{number}/3", "--results", file)
            self.run_program("sweep", self.mixed, "--seeds", "1..20", *part)
        self.assertEqual(self.sweep("merge", *files), whole)
        some = self.run_program("sweep", "merge", files[0], files[2])
        self.assertIn("no file has part 2/3 of seeds 1..20", some.stderr)
        self.assertTrue(some.stdout.startswith("13 of 20 seeds: "), some.stdout)

        first = self.sweep(self.mixed, "--seeds", "1..20", "--until-failure")
        files = [self.folder / f"until{number}.results" for number in (1, 2, 3)]
        for number, file in enumerate(files, 1):
            part = ("--shard", f"{number}/3", "--results", file, "--until-failure")
            self.run_program("sweep", self.mixed, "--seeds", "1..20", *part)
        self.assertEqual(self.sweep("merge", *files), first)

    def test_missing_parts_are_no_pass(self):
        calm = self.write("calm.json", CALM)
        arguments = ("--seeds", "1..4", "--shard", "1/2", "--results", self.kept)
        self.run_program("sweep", calm, *arguments, code=0)
        self.run_program("sweep", "merge", self.kept, code=2)

    def test_junit_has_the_seeds_that_were_done(self):
        calm = self.write("calm.json", CALM)
        report = self.folder / "seeds.xml"
        self.run_program(
            "sweep", calm, "--seeds", "1..5", "--shard", "2/2", "--junit", report, code=0
        )
        text = report.read_text(encoding="utf-8")
        self.assertIn('tests="2"', text)
        self.assertIn('name="seed 4"', text)

    def test_wrong_input_is_refused_with_its_cause(self):
        calm = self.write("calm.json", CALM)
        seeds = ("--seeds", "1..2")
        self.run_program("sweep", calm, *seeds, "--results", self.kept, code=0)
        recorded = self.folder / "recorded.run"
        self.run_program("run", calm, "--record", recorded, code=0)
        broken = self.folder / "broken.results"
        broken.write_bytes(self.kept.read_bytes()[:5000])
        mixed = self.folder / "mixed.results"
        self.run_program("sweep", self.mixed, *seeds, "--results", mixed)
        none = self.folder / "none.results"
        for cause, arguments in (
            ("expected I/N", (calm, *seeds, "--shard", "3/2")),
            ("expected I/N", (calm, *seeds, "--shard", "0/2")),
            ("expected a time above 0", (calm, *seeds, "--time", "10")),
            ("expected a time above 0", (calm, *seeds, "--time", "0s")),
            ("--shrink cannot be used with --shard", (calm, *seeds, "--shard", "1/2", "--shrink")),
            ("--seeds is required", (calm,)),
            ("would overwrite", (calm, *seeds, "--results", none, "--junit", none)),
            ("would overwrite", ("merge", self.kept, "--junit", self.kept)),
            ("SCENARIO is required", seeds),
            ("holds results of the scenario calm", (self.mixed, *seeds, "--results", self.kept)),
            (
                "different contents or settings",
                (calm, *seeds, "--results", self.kept, "--set", "acks=1"),
            ),
            ("is a run file", (calm, *seeds, "--results", recorded)),
            ("is a folder", (calm, *seeds, "--results", self.folder)),
            ("or not a results file", (calm, *seeds, "--results", calm)),
            ("is a run file", ("merge", recorded)),
            ("there is no such file", ("merge", none)),
            ("must have the same scenario", ("merge", self.kept, mixed)),
            ("FILE is required", ("merge",)),
            (str(broken), ("merge", broken)),
        ):
            done = self.run_program("sweep", *arguments, code=3)
            self.assertIn(cause, done.stderr, arguments)
            self.assertEqual(done.stdout, "")
        self.assertFalse(none.exists())
        unwritable = self.folder / "no" / "such.results"
        self.run_program("sweep", calm, *seeds, "--results", unwritable, code=4)

    def test_a_scenario_called_merge_is_reached_by_its_path(self):
        self.write("merge", CALM)
        done = self.run_program("sweep", "./merge", "--seeds", "1..2", code=0)
        self.assertTrue(done.stdout.startswith("2 seeds: 2 pass"), done.stdout)

    def test_a_crash_of_the_simulator_is_the_result_of_its_seed(self):
        seeds = ("sweep", self.mixed, "--seeds", "1..300", "--results", self.kept, "--json")
        with subprocess.Popen(
            [PROGRAM, *seeds, "--jobs", "1"],
            stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL,
            text=True,
        ) as sweep:
            children = Path(f"/proc/{sweep.pid}/task/{sweep.pid}/children")
            while sweep.poll() is None and not (workers := children.read_text().split()):
                pass
            os.kill(int(workers[0]), signal.SIGKILL)
            result = json.loads(sweep.stdout.read())
        self.assertEqual(result["seeds"], 300)
        crashed = [one for one in result["groups"] if one["property"] == "CRASH"]
        self.assertEqual([one["count"] for one in crashed], [1])
        self.assertIn("signal 9", crashed[0]["reason"])
        again = self.run_program(*seeds)
        self.assertIn("299 from earlier results", again.stderr)
        self.assertNotIn("CRASH", again.stdout)


if __name__ == "__main__":
    if not os.access(PROGRAM, os.X_OK):
        sys.exit(f"there is no program {PROGRAM}")
    unittest.main()
