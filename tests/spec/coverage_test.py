"""`sweep --coverage`, `marks`, and faults that wait for a mark. Finds the program in $LOGARIUM."""

import contextlib
import json
import os
import re
import sqlite3
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PROGRAM = Path(os.environ.get("LOGARIUM") or ROOT / "build/release/bin/logarium").resolve()
EXPANSION = "replica: an ISR expansion is proposed"

OUTAGE = {
    "name": "outage",
    "duration": "30s",
    "cluster": {"config": {"broker.session.timeout.ms": 1000, "broker.heartbeat.interval.ms": 200}},
    "topics": [{"name": "orders", "assignment": [[1, 2, 3]]}],
    "clients": [{"producer": {"topic": "orders", "rate": "10/s"}}],
    "faults": [
        {"at": "100ms", "for": "2s", "crash": "broker(3)"},
        {"label": "rejoins", "when": {"mark": EXPANSION}, "for": "10ms", "pause": "broker(1)"},
        {"label": "waits", "when": {"mark": "txn"}, "crash": "broker(2)"},
        {"at": "1s", "for": "1s", "filter": {"api": "EndTxn"}},
        {"at": "1s", "chance": "0%", "wipe": "broker(2)"},
        {"label": "twice", "at": "1s", "crash": "broker(3)"},
    ],
    "phases": [{"chaos": "4s"}, {"heal": "all"}, {"quiesce": "25s"}],
}


class Coverage(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.write(OUTAGE)

    def write(self, scenario):
        (self.folder / "outage.json").write_text(json.dumps(scenario), encoding="utf-8")

    def test_a_run_that_is_prolonged_has_its_coverage(self):
        self.write({"name": "outage", "topics": [{"name": "t"}],
                    "clients": [{"consumer": {"group": "g", "topics": "t"}}],
                    "faults": [{"at": "2s", "power loss": "coordinator(g)"}]})
        self.run_program("sweep", "outage.json", "--seeds", "1..10", "--jobs", "1", "--coverage")

    def run_program(self, *arguments, code=0):
        done = subprocess.run([PROGRAM, *arguments], cwd=self.folder, capture_output=True,
                              text=True, timeout=300, check=False)
        self.assertEqual(done.returncode, code, (arguments, done.stdout, done.stderr))
        return done.stdout if code < 3 else done.stderr

    def sweep(self, *arguments):
        return self.run_program("sweep", "outage.json", "--seeds", "1..2", *arguments)

    def test_the_program_lists_the_marks_in_the_sources_by_their_folders(self):
        found = set()
        for path in (ROOT / "engine").rglob("*.cpp"):
            text = path.read_text(encoding="utf-8")
            for name in re.findall(r'\bMARK(?:_IF)?\([^";]*"([^"]+)"\);', text):
                self.assertEqual(name.split(": ")[0], path.relative_to(ROOT).parts[1], path)
                found.add(name)
        self.assertEqual(json.loads(self.run_program("marks", "--json")), sorted(found))
        self.assertEqual(self.run_program("marks").splitlines(), sorted(found))

    def test_the_four_lists(self):
        coverage = json.loads(self.sweep("--coverage", "--json"))["coverage"]
        self.assertEqual((coverage["runs"], coverage["marks_reached"][EXPANSION]), (2, 2))
        self.assertIn("controller: an election is unclean", coverage["marks_never_reached"])
        self.assertEqual(sorted([*coverage["marks_reached"], *coverage["marks_never_reached"]]),
                         self.run_program("marks").splitlines())
        self.assertEqual({one["index"]: one["reason"] for one in coverage["faults_without_effect"]},
                         {2: "its trigger never came", 3: "it hit nothing", 4: "no seed drew it",
                          5: "its target was down, or already in that state"})
        self.assertIn("T1", coverage["properties_never_checked"])
        self.assertNotIn("R3", coverage["properties_never_checked"])
        fired = {fault: {state: count for state, count in row.items() if count}
                 for fault, row in coverage["faults_by_state"].items()}
        self.assertEqual(fired["crash"], {"all": 2, "steady": 2})
        # The pause comes before the controller can answer the change that the mark stands for.
        self.assertEqual(fired["pause"],
                         {"all": 2, "under-replicated": 2, "ISR change in flight": 2})
        self.assertEqual(fired["wipe"], {})

    def test_an_action_that_is_refused_or_needless_has_no_effect(self):
        faults = [{"at": "1s", "move leader": "orders-0"},
                  {"at": "1s", "delete records": {"partition": "orders-0", "before": 99999}},
                  {"at": "2s", "add partitions": {"topic": "orders", "partitions": 2}}]
        for at, rate in (2400, "100B/s"), (2900, "100B/s"), (3400, "200B/s"):
            faults += [{"at": f"{at}ms", "set quota": {"client.id": "<default>",
                                                      "producer_byte_rate": rate}},
                       {"at": f"{at + 200}ms", "throttle replication": {"topic": "orders",
                                                                          "limit": rate}}]
        # Its catch-up reaches the throttle.
        faults.append({"at": "1s", "for": "2s", "crash": "broker(3)"})
        self.write(OUTAGE | {"faults": faults})
        done = subprocess.run([PROGRAM, "sweep", "outage.json", "--seeds", "1..1", "--coverage",
                               "--json"], cwd=self.folder, capture_output=True, check=False)
        idle = json.loads(done.stdout)["coverage"]["faults_without_effect"]
        self.assertEqual([one["index"] for one in idle], [0, 1, 5, 6])

    def test_a_move_to_the_present_leader_hits_nothing(self):
        move = {"partition": "orders-0", "to": "broker(1)"}
        self.write(OUTAGE | {"faults": [{"at": "1s", "move leader": move}]})
        done = subprocess.run([PROGRAM, "sweep", "outage.json", "--seeds", "1..1", "--coverage"],
                              cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertIn("to broker(1): it hit nothing", done.stdout)

    def test_jobs_shards_and_a_resumed_sweep_give_one_report(self):
        whole = self.sweep("--coverage", "--jobs", "2")
        self.assertIn("\n  faults[2], waits: its trigger never came\n", whole)
        self.assertRegex(whole, r"\n  txn: all \d+\n")
        self.sweep("--shard", "1/2", "--results", "1.results", "--coverage")
        self.assertNotIn("coverage", self.sweep("--shard", "2/2", "--results", "2.results"))
        merge = ("sweep", "merge", "1.results", "2.results", "--coverage")
        self.assertIn("1 of 2 seeds were swept without", self.run_program(*merge, code=3))
        before = self.digest("2.results")
        self.sweep("--shard", "2/2", "--results", "2.results", "--coverage")
        self.assertEqual(self.digest("2.results"), before)
        self.assertEqual(self.run_program(*merge), whole)
        for name in ("1.results", "2.results"):
            self.query(name, "update meta set value = 'other' where key = 'fingerprint'")
        self.assertIn("another version", self.run_program(*merge, code=3))

    def query(self, name, statement):
        with contextlib.closing(sqlite3.connect(self.folder / name)) as results, results:
            return results.execute(statement).fetchone()

    def digest(self, name):
        return json.loads(self.query(name, "select result from seed")[0])["digest"]

    def test_a_mark_counts_only_on_the_named_nodes_and_as_often_as_it_came(self):
        whens = [{"mark": "replica", "on": "broker(1)"}, {"mark": "any", "nth": 2},
                 {"mark": EXPANSION, "on": "broker(2)"}, {"mark": EXPANSION, "nth": 50}]
        self.write(OUTAGE | {"faults": [
            OUTAGE["faults"][0],
            *({"when": when, "clock step": {"target": "broker(2)", "by": "1ms"}}
              for when in whens)]})
        coverage = json.loads(self.sweep("--coverage", "--json"))["coverage"]
        self.assertEqual([one["index"] for one in coverage["faults_without_effect"]], [3, 4])

    def test_a_quota_that_nothing_reaches_has_no_effect(self):
        for rate, idle in ("1GB/s", [0]), ("100B/s", []):
            quota = {"client.id": "<default>", "producer_byte_rate": rate}
            self.write(OUTAGE | {"faults": [{"at": "100ms", "set quota": quota}],
                                 "phases": [{"chaos": "4s"}], "duration": "300s"})
            coverage = json.loads(self.sweep("--coverage", "--json"))["coverage"]
            self.assertEqual([one["index"] for one in coverage["faults_without_effect"]], idle)

    def test_an_unknown_mark_is_refused(self):
        for name, advice in ((EXPANSION[:-1], f'did you mean "{EXPANSION}"?'),
                             ("Replica", 'did you mean "replica"?'), ("", "marks` lists them")):
            self.write(OUTAGE | {"faults": [{"when": {"mark": name}, "crash": "broker(1)"}]})
            self.assertIn(advice, self.run_program("run", "outage.json", code=3))


if __name__ == "__main__":
    unittest.main()
