"""`sweep --scheduler` with a stand-in for Slurm, and what `merge` says of incomplete shards. Finds
the program in $LOGARIUM. tests/live/schedulers.py uses the real schedulers."""

import contextlib
import json
import os
import shlex
import signal
import sqlite3
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
PROGRAM = Path(os.environ.get("LOGARIUM") or ROOT / "build/release/bin/logarium").resolve()
SECONDS_MAX = 300
ODD_NAME = "it's 100%j \"$(touch x)\" `touch x`\n#SBATCH é"

CALM = {
    "name": "Calm_Sea",
    "duration": "11s",
    "topics": [{"name": "orders"}],
    "clients": [{"producer": {"topic": "orders", "rate": "50/s", "spacing": "poisson"}}],
    "phases": [{"chaos": "1s"}, {"heal": "all"}, {"quiesce": {"within": "10s"}}],
}
MIXED = CALM | {"expect": {"at most": {"acked": 50}}}  # some seeds acknowledge more
SLURM = ("--scheduler", "slurm", "--shards", "3", "--results", "out")
KUBERNETES = ("--scheduler", "kubernetes", "--image", "logarium:1", "--volume", "sweeps")


class InFolder(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.environment = {"PATH": f"{self.folder}/bin:/usr/bin:/bin",
                            "STAND_IN": str(self.folder / "state.json")}
        (self.folder / "bin").mkdir()
        for name in ("sbatch", "squeue", "scancel"):
            command = shlex.join([sys.executable, str(HERE / "slurm_stand_in.py"), name])
            (self.folder / "bin" / name).write_text(f'#!/bin/sh\nexec {command} "$@"\n')
            (self.folder / "bin" / name).chmod(0o755)
        self.write("calm.json", CALM)
        self.plan()

    def write(self, name, value):
        (self.folder / name).write_text(json.dumps(value), encoding="utf-8")

    def plan(self, fates=None, **failures):
        self.write("state.json", {"jobs": 0, "queue": [], "calls": [], "fates": fates or {},
                                  "failures": failures})

    def calls(self, name):
        state = json.loads((self.folder / "state.json").read_text(encoding="utf-8"))
        return [call[1:] for call in state["calls"] if call[0] == name]

    def arrays(self):
        return [word for call in self.calls("sbatch") for word in call if "--array" in word]

    def run_program(self, *arguments, code):
        done = subprocess.run([PROGRAM, *arguments], cwd=self.folder, env=self.environment,
                              capture_output=True, text=True, timeout=SECONDS_MAX, check=False)
        self.assertEqual(done.returncode, code, (arguments, done.stdout, done.stderr))
        return done

    def sweep(self, *arguments, code, scenario="calm.json"):
        return self.run_program("sweep", scenario, "--seeds", "1..6", *arguments, code=code)

    def refused(self, words, *arguments):
        self.assertIn(words, self.sweep(*arguments, code=3).stderr)


class Slurm(InFolder):
    def test_lost_killed_and_damaged_shards_give_the_report_of_a_local_sweep(self):
        self.write(ODD_NAME, MIXED)
        self.plan({1: ["lose", "lose"], 2: ["damage"], 3: ["kill"]}, squeue=2)
        same = ("--set", "client:linger.ms=7", "--coverage")
        local = self.sweep(*same, code=1, scenario=ODD_NAME).stdout
        done = self.sweep(*same, *SLURM[:-1], f"{ODD_NAME}.d", "--jobs", "2",
                          "--sbatch=--partition=short", code=1, scenario=ODD_NAME)
        self.assertEqual(done.stdout, local)
        self.assertIn("damaged: the result of seed 2 is invalid", done.stderr)
        self.assertIn("6 of 6 seeds", done.stderr)
        self.assertEqual(self.arrays(), ["--array=1-3", "--array=1-3", "--array=1"])
        self.assertLessEqual({"--partition=short", "--cpus-per-task=2", "--clusters=west"},
                             set(self.calls("sbatch")[-1]))
        files = list((self.folder / f"{ODD_NAME}.d").glob("*.results"))
        merged = self.run_program("sweep", "merge", "--coverage", *files, code=1)
        self.assertEqual(merged.stdout, local)
        self.assertEqual((list(self.folder.rglob("x")), self.calls("scancel")), ([], []))

    def test_a_shard_that_never_runs_is_missing_and_the_same_command_runs_only_that(self):
        self.plan({1: ["lose"] * 3, 3: ["refuse"] * 3})
        done = self.sweep(*SLURM, "--junit", "seeds.xml", code=2)
        self.assertRegex(done.stdout, r"^2 of 6 seeds.*\n  some seeds are missing: part 1/3")
        self.assertIn("shard 1 finished no seed in 3 attempts; it has no log", done.stderr)
        self.assertIn("shard-3.log ends with: Run with --help", done.stderr)
        self.assertIn("<error", (self.folder / "seeds.xml").read_text(encoding="utf-8"))
        self.plan()
        self.assertIn("6 seeds: 6 pass", self.sweep(*SLURM, code=0).stdout)
        self.assertEqual(self.arrays(), ["--array=1,3"])
        self.refused("different contents or settings", *SLURM, "--set", "client:linger.ms=7")

    def test_the_time_limit_of_an_earlier_sweep_does_not_end_a_lost_shard(self):
        self.sweep(*SLURM, "--time", "1ns", code=2)
        self.plan({1: ["lose"] * 3})
        self.assertIn("some seeds are missing", self.sweep(*SLURM, code=2).stdout)

    def test_ctrl_c_cancels_the_jobs(self):
        self.plan({2: ["hang"]})
        self.environment["SQUEUE_STATES"] = "RUNNING"
        sweep = subprocess.Popen([PROGRAM, "sweep", "calm.json", "--seeds", "1..6", *SLURM],
                                 cwd=self.folder, env=self.environment, text=True,
                                 stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        self.addCleanup(sweep.kill)
        while len(self.calls("squeue")) < 2:
            self.assertIsNone(sweep.poll())
            time.sleep(0.02)
        self.refused("another sweep is using it", *SLURM)
        sweep.send_signal(signal.SIGINT)
        self.assertRegex(sweep.communicate(timeout=SECONDS_MAX)[0], r"^4 of 6 .*\n  interrupted")
        self.assertEqual((sweep.returncode, self.arrays()), (2, ["--array=1-3"]))
        self.assertEqual(self.calls("scancel"), [["--quiet", "--clusters=west", "1"]])

    def test_ctrl_c_does_not_wait_for_a_hung_squeue(self):
        # It signals its parent once that waits for it.
        (self.folder / "bin/squeue").write_text(
            "#!/bin/sh\nuntil grep -q '^State:.S' /proc/$PPID/status; do :; done\n"
            f"kill -INT $PPID\nsleep {2 * SECONDS_MAX}\n")
        self.assertIn("interrupted", self.sweep(*SLURM, code=2).stdout)
        self.assertEqual(len(self.calls("scancel")), 1)

    def test_earlier_results_do_not_stand_in_for_lost_coverage(self):
        self.sweep(*SLURM, code=0)
        self.plan({1: ["lose"] * 3})
        self.assertIn("2 seeds have not run with --coverage",
                      self.sweep(*SLURM, "--coverage", code=2).stdout)

    def test_a_shard_that_starts_over_may_need_many_attempts(self):
        self.plan({1: ["kill", "damage", *(f"keep {seeds}" for seeds in (1, 2, 3))]})
        self.sweep(*SLURM[:3], "1", *SLURM[4:], code=0)
        self.plan({1: ["damage"] * 9})
        self.sweep(*SLURM[:3], "1", "--results", "other", code=2)

    def test_the_memory_limit_ends_a_shard_as_it_ends_a_local_sweep(self):
        self.write("calm.json", CALM | {"clients": [
            {"producer": {"topic": "orders", "rate": "2000000/s"}}]})
        done = self.sweep(*SLURM, "--memory", "64MiB", code=3)
        self.assertIn("reached the memory limit", done.stderr)
        self.assertEqual(self.arrays(), ["--array=1-3"])
        merged = self.run_program("sweep", "merge", *self.folder.glob("out/*.results"), code=3)
        self.assertIn("reached the memory limit", merged.stderr)

    def test_options_that_the_sweep_overrides_are_named(self):
        done = self.sweep(*SLURM, "--sbatch=--array=1-3%1", "--sbatch=--account=a", code=0)
        self.assertEqual(done.stderr.count("has no effect"), 1)

    def test_it_gives_up_when_squeue_keeps_failing(self):
        self.plan(squeue=100, scancel=1)
        self.assertIn("run `scancel 1` yourself", self.sweep(*SLURM, code=4).stderr)
        self.assertEqual(len(self.calls("squeue")), 12)

    def test_what_cannot_be_submitted_is_refused(self):
        self.plan(sbatch=1)
        self.refused("sbatch: error: not today", *SLURM)
        self.refused("cannot be used as a folder", *SLURM[:-1], "calm.json")
        self.refused("backslash", *SLURM[:-1], "a\\b")
        self.refused("requires --results", *SLURM[:-2])
        self.refused("expected one option of sbatch", *SLURM, "--sbatch", "short")
        self.refused("--shard cannot be used", *SLURM, "--shard", "1/2")
        self.refused("--shards", "--scheduler", "slurm", "--shards", "1001")
        self.refused("--shards requires --scheduler", "--shards", "2")
        self.refused("--sbatch requires", "--sbatch=--hold")
        self.refused("--scheduler", "--scheduler", "pbs")
        self.environment["PATH"] = str(self.folder)
        self.refused("cannot start sbatch", *SLURM)


class Kubernetes(InFolder):
    def run_pods(self, manifest, check=True):
        # Its strings are in double quotes, whose escapes YAML and Python share.
        texts = [line[line.index('"') + 1:-1].encode("ascii").decode("unicode_escape")
                 for line in manifest.splitlines()
                 if line.lstrip().startswith(('- "', "scenario.json:"))]
        (self.folder / "mounted.json").write_text(texts.pop(0), encoding="utf-8")
        self.assertFalse(any("$" in word.replace("$$", "") for word in texts))
        mounted = {"logarium": PROGRAM, "/scenario/scenario.json": "mounted.json"}
        for index in "01":
            subprocess.run([mounted.get(word, word.replace("$$", "$")) for word in texts],
                           cwd=self.folder, env=self.environment | {"JOB_COMPLETION_INDEX": index},
                           capture_output=True, check=check, timeout=SECONDS_MAX)

    def test_the_pods_give_the_report_of_a_local_sweep(self):
        self.write(ODD_NAME, MIXED)
        manifest = self.sweep(*KUBERNETES, "--shards", "2", code=0, scenario=ODD_NAME).stdout
        self.assertRegex(manifest, r"\n  name: logarium-calm-sea-[0-9a-f]{10}\n")
        self.assertIn("\n  completions: 2\n", manifest)
        self.run_pods(manifest)
        merged = self.run_program("sweep", "merge", *self.folder.glob("*.results"), code=1)
        self.assertEqual(merged.stdout, self.sweep(code=1, scenario=ODD_NAME).stdout)

    def job(self, seeds="1..6", *options):
        return self.run_program("sweep", "calm.json", "--seeds", seeds, *KUBERNETES, *options,
                                "--shards", "2", "--results", "out", code=0)

    def merge(self, *options, code):
        files = self.folder.glob("*.results")
        return self.run_program("sweep", "merge", *options, *files, code=code)

    def test_the_files_that_pods_have_refused_are_no_pass(self):
        self.run_pods(self.job().stdout)
        self.write("calm.json", MIXED)
        self.run_pods(self.job().stdout, check=False)
        self.assertIn("different contents or settings", self.merge(code=3).stderr)
        for stale in list(self.folder.glob("seeds-*.results")):
            stale.unlink()
        self.run_pods(self.job().stdout)
        self.merge(code=1)

    def test_the_printed_merge_refuses_earlier_files_if_no_pod_has_started(self):
        self.run_pods(self.job().stdout)
        for scenario, seeds, code in (CALM, "1..6", 0), (CALM, "1..8", 3), (MIXED, "1..6", 3):
            self.write("calm.json", scenario)
            self.printed_merge(self.job(seeds), code)

    def printed_merge(self, job, code):
        return self.merge(*job.stderr.split("sweep merge")[1].split()[:-1], code=code)

    def test_the_printed_merge_refuses_a_shard_of_an_earlier_sweep_with_a_time_limit(self):
        timed = self.job("1..6", "--time", "1h")
        self.run_pods(timed.stdout)
        path = self.folder / "seeds-1..6-shard-2-of-2.results"
        with contextlib.closing(sqlite3.connect(path)) as results, results:
            results.execute("delete from seed where seed = 6")
            results.execute("update part set ended = 'time over'")
        self.assertIn("time limit", self.merge(code=0).stdout)
        self.printed_merge(timed, code=0)
        self.assertIn(path.name, self.printed_merge(self.job(), code=3).stderr)

    def test_the_printed_merge_refuses_other_seeds_beside_its_own(self):
        self.run_pods(self.job().stdout)
        job = self.job("7..8")
        self.run_pods(job.stdout)
        self.assertIn("seeds-1..6", self.printed_merge(job, code=3).stderr)

    def test_settings_without_effect_are_named(self):
        self.write("calm.json", CALM | {"topics": [
            {"name": "orders", "config": {"min.insync.replicas": 1}}, {"name": "other"}]})
        job = self.job("1..6", "--set", "broker:min.insync.replicas=2")
        self.assertIn("does not apply", job.stderr)

    def test_what_kubernetes_would_refuse_is_refused(self):
        self.refused("requires --image and --volume", *KUBERNETES[:-2])
        self.refused("require --scheduler kubernetes", "--image", "logarium:1")
        self.refused("only prints a Job", *KUBERNETES, "--json")
        self.refused("container image", *KUBERNETES[:2], "--image", "a\nb", "--volume", "sweeps")
        for volume in ("Sweeps", "a..b", "a-", "a" * 254):
            self.refused("PersistentVolumeClaim", *KUBERNETES[:-1], volume)
        for folder in ("/results", "a/../b"):
            self.refused("relative path", *KUBERNETES, "--results", folder)
        self.write("calm.json", CALM | {"topics": [
            {"name": "orders"},
            *({"name": f"t{i}", "partitions": 100, "assignment": [[1, 2, 3]] * 100}
              for i in range(900))]})
        self.refused("a ConfigMap holds at most", *KUBERNETES)


class Merge(InFolder):
    def merged_after(self, *statements):
        self.sweep("--results", "all.results", code=0)
        with contextlib.closing(sqlite3.connect(self.folder / "all.results")) as results, results:
            for statement in statements:
                results.execute(statement)
        return self.run_program("sweep", "merge", "all.results", code=2).stdout

    def test_a_finished_shard_without_all_its_seeds_is_no_pass(self):
        self.assertIn("has lost the result of seed 4",
                      self.merged_after("delete from seed where seed = 4"))

    def test_a_shard_that_was_killed_before_its_first_seed_is_no_pass(self):
        self.assertIn("killed before its first seed",
                      self.merged_after("delete from seed", "delete from part"))


if __name__ == "__main__":
    unittest.main()
