"""Excuses are scoped and counted: each row of the table is used by its scenario, an excuse hides
nothing outside its scope, and a property that is switched off makes the run inconclusive. Finds
the program in $LOGARIUM."""

import copy
import json
import os
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PROGRAM = os.environ.get("LOGARIUM", str(ROOT / "build/release/bin/logarium"))
SEEDS = 30  # at most, for an excuse that takes a race


def ask(*arguments):
    done = subprocess.run([PROGRAM, *arguments], capture_output=True, text=True, timeout=300,
                          check=False, cwd=ROOT)
    assert done.stdout, done.stderr
    return done


ROWS = {row["name"]: row for row in json.loads(ask("properties", "--excuses", "--json").stdout)}


def load(path):
    return json.loads((ROOT / path).read_text(encoding="utf-8"))


def call(verb, scenario, *arguments):
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder, "scenario.json")
        path.write_text(json.dumps(scenario), encoding="utf-8")
        return ask(verb, str(path), *arguments)


def run(scenario, *arguments):
    result = json.loads(call("run", scenario, "--json", *arguments).stdout)
    for use in result["excuses"]:
        listed = ROWS[use["excuse"]]["properties"]
        assert listed == "all" or use["id"] in listed.split(), f"the table lacks {use}"
    return result


def violated(result):
    return {one["id"] for one in result["violations"]}


def used(result):
    return {use["excuse"] for use in result["excuses"]}


class Table(unittest.TestCase):
    def test_each_row_is_used_by_its_scenario(self):
        for name, row in ROWS.items():
            with self.subTest(name):
                scenario = load(row["scenario"])
                first = scenario.get("seed", 1)
                runs = (run(scenario, "--seed", str(first + i)) for i in range(SEEDS))
                result = next((one for one in runs if name in used(one)), None)
                self.assertIsNotNone(result, "no run uses it")
                self.assertTrue(result["as_expected"], result["reasons"])
                self.assertEqual(violated(result), set())

    def test_a_use_has_its_scope_and_is_counted(self):
        result = run(load(ROWS["removed-records"]["scenario"]))
        self.assertEqual(result["verdict"], "pass")
        (use,) = [one for one in result["excuses"] if one["id"] == "R3"]
        self.assertEqual((use["partition"], use["offsets"][0]), ("orders-0", 0))
        self.assertLess(use["offsets"][1], result["counts"]["acked"] - 100)
        tally = result["properties"]["R3"]
        self.assertEqual(tally["excuses"], {"removed-records": use["count"]})
        self.assertEqual((tally["status"], tally["excused"]), ("held", use["count"]))
        self.assertGreater(tally["checked"], tally["excused"])
        self.assertEqual(result["properties"]["T1"]["status"], "did not apply")

    def test_sweep_adds_up_what_runs_count(self):
        scenario = load(ROWS["removed-records"]["scenario"])
        runs = [run(scenario, "--seed", seed)["properties"] for seed in "12"]
        swept = call("sweep", scenario, "--seeds", "1..2", "--jobs", "1", "--json")
        totals = json.loads(swept.stdout)["properties"]
        self.assertEqual(set(totals), set(runs[0]))
        for name, total in totals.items():
            for key in ("checked", "excused"):
                self.assertEqual(total[key], sum(one[name][key] for one in runs))
        self.assertEqual(totals["R3"]["excuses"], {"removed-records": totals["R3"]["excused"]})

    def test_an_excuse_that_never_ends_makes_the_run_inconclusive(self):
        scenario = load(ROWS["corrupt-header"]["scenario"])
        self.assertEqual(run(scenario)["verdict"], "pass")
        scenario["faults"] = [one for one in scenario["faults"] if "wipe" not in one]
        result = run(scenario)
        self.assertEqual(result["verdict"], "inconclusive")
        self.assertIn("not judged", {one["status"] for one in result["properties"].values()})
        done = call("run", scenario)
        self.assertEqual(done.returncode, 2)
        self.assertRegex(done.stdout, r"not judged: R.*orders-0 \(corrupt-header\)")


class TornTransaction(unittest.TestCase):
    """A torn transaction fails T1 and T2 whatever happens to other transactions."""

    def setUp(self):
        self.scenario = load("scenarios/regression/torn-and-deleted.json")

    def must_fail(self):
        result = run(self.scenario)
        self.assertLessEqual({"T1", "T2"}, violated(result))
        return result

    def test_another_topic_is_deleted(self):
        self.must_fail()

    def test_another_topic_loses_committed_records(self):
        self.scenario["cluster"]["brokers"] = 4
        self.scenario["topics"][0]["assignment"] = [[1, 2, 3], [2, 3, 1]]
        self.scenario["topics"][1]["assignment"] = [[4]]
        self.scenario["topics"].append(
            {"name": "__transaction_state", "partitions": 1, "assignment": [[1, 2, 3]]})
        self.scenario["faults"][-1] = {"at": "3s", "for": "1s", "power loss": "broker(4)"}
        self.assertGreater(self.must_fail()["counts"]["explained losses"], 0)

    def test_its_only_replica_has_restarted_without_a_loss(self):
        self.scenario = load("scenarios/properties/t1-late-commit.json")
        self.scenario["cluster"]["brokers"] = 4
        self.scenario["cluster"]["config"].update(
            {"broker.session.timeout.ms": 1000, "broker.heartbeat.interval.ms": 200})
        self.scenario["topics"][0]["assignment"] = [[4], [4]]
        self.scenario["topics"].append({"name": "__transaction_state", "assignment": [[1, 2, 3]]})
        self.scenario["clients"][0]["transfers"]["start"] = "4s"
        self.scenario["phases"][0]["chaos"], self.scenario["duration"] = "14s", "34s"
        self.scenario["faults"].append({"at": "100ms", "for": "2s", "crash": "broker(4)"})
        self.assertEqual(used(self.must_fail()), set())

    def test_its_own_topic_is_deleted_later(self):
        self.scenario["faults"][-1]["delete topic"] = "accounts"
        self.must_fail()


class FencedMember(unittest.TestCase):
    """A member that is fenced for good owns nothing."""

    def setUp(self):
        self.scenario = load("scenarios/regression/same-instance-id.json")

    def must_pass(self):
        result = run(self.scenario)
        self.assertEqual(result["verdict"], "pass", result["violations"] or result["reasons"])
        self.assertTrue(any("FENCED_INSTANCE_ID" in remark for remark in result["remarks"]))

    def add_member(self, **keys):
        member = copy.deepcopy(self.scenario["clients"][-1])
        member["consumer"].update(keys)
        self.scenario["clients"].append(member)

    def test_a_second_process_has_its_instance_id(self):
        self.must_pass()

    def test_and_then_a_third(self):
        self.add_member(name="newest", start="25s")
        self.must_pass()

    def test_and_the_group_rebalances_later(self):
        self.scenario["topics"][0]["partitions"] = 4
        self.add_member(name="other", start="25s", config={})
        self.must_pass()


class Scopes(unittest.TestCase):
    def test_a_short_pause_does_not_excuse_a_send_that_never_ends(self):
        for fault in ({"pause": "client(producer-1)"},
                      {"clock offset": {"target": "client(producer-1)", "by": "5s"}}):
            with self.subTest(fault):
                scenario = load("scenarios/properties/l4-never-given-up.json")
                scenario["faults"].append({"at": "1s", "for": "4s", **fault})
                self.assertIn("L4", violated(run(scenario)))

    def test_a_transaction_that_its_coordinator_does_not_know_keeps_the_run_going(self):
        scenario = load("scenarios/transactions/never-ends.json")
        scenario["clients"] = [one for one in scenario["clients"] if "consumer" not in one]
        self.assertIn("L8", violated(run(scenario)))


if __name__ == "__main__":
    unittest.main()
