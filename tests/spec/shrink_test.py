"""`logarium shrink` from outside: what it writes is a scenario that fails in the same way, also
with other seeds, and what it cannot shrink it says. Finds the program in $LOGARIUM."""

import json
import os
import subprocess
import sys
import tempfile

PROGRAM = os.environ.get("LOGARIUM", "build/dev/bin/logarium")

# With the rule off a follower that was away may lead before it has all records. Nothing else here
# has to do with it.
OUTAGE = {
    "name": "outage",
    "duration": "60s",
    "rules": {"off": "expand-needs-high-watermark"},
    "cluster": {"brokers": 4, "config": {"replica.lag.time.max.ms": 2000}},
    "topics": [
        {"name": "orders", "assignment": [[1, 2, 3]], "config": {"min.insync.replicas": 2}},
        {"name": "events"},
    ],
    "clients": [
        {"producer": {"topic": "orders", "rate": "200/s"}},
        {"producer": {"topic": "events", "count": 2}},
        {"consumer": {"assign": ["orders", "events"]}},
    ],
    "faults": [
        {"every": {"exponential": "5s"}, "reset": {"from": "random(server)"}},
        {
            "every": {"exponential": "9s"},
            "for": {"uniform": ["3s", "8s"]},
            "cut": {"from": "broker(3)", "to": "brokers"},
        },
        {
            "every": {"exponential": "4s"},
            "for": "2s",
            "bandwidth": {"from": "broker(1)", "to": "broker(3)", "limit": "10KiB/s"},
        },
    ],
    "phases": [{"chaos": "40s"}, {"heal": "all"}, {"quiesce": "20s"}],
}


def run(*arguments):
    """Exit code, stdout, stderr."""
    done = subprocess.run(
        [PROGRAM, *arguments], capture_output=True, text=True, timeout=300, check=False
    )
    return done.returncode, done.stdout, done.stderr


def must(condition, what):
    if not condition:
        print("shrink_test:", what)
        sys.exit(1)


def write(folder, name, scenario):
    path = os.path.join(folder, name)
    with open(path, "w", encoding="utf-8") as out:
        json.dump(scenario, out)
    return path


def failing_seed(outage):
    code, out, _ = run("sweep", outage, "--seeds", "1..10", "--json")
    failures = json.loads(out)["failures"]
    must(code == 1 and failures, "no seed of the outage fails")
    return str(failures[0]["seed"]), failures[0]["property"]


def shrinks(folder, outage, seed, violated):
    small = os.path.join(folder, "small.json")
    code, out, err = run("shrink", outage, "--seed", seed, "--out", small)
    must(code == 0, f"shrink ends with {code}: {err}")
    must(
        out.startswith(f"seed {seed}: {violated}: ") and f"./logarium run {small}" in out,
        f"shrink prints {out}",
    )
    must(" faults, " in err, f"shrink shows no progress: {err}")
    code, _, err = run("scenario", "validate", small)
    must(code == 0, f"the result is no scenario: {err}")
    with open(small, encoding="utf-8") as file:
        result = json.load(file)
    must(result["name"] == "small", f"the result is called {result['name']}")
    must(
        len(result["clients"]) <= 2 and len(result.get("faults", [])) <= 3,
        f"the result is large: {result}",
    )
    must(
        result["expect"]["verdict"] == f"fail: {violated}", f"the result expects {result['expect']}"
    )
    code, out, _ = run("run", small, "--json")
    must(
        code == 0 and json.loads(out)["violations"][0]["id"] == violated,
        f"the result ends with {code}: {out}",
    )
    code, out, _ = run("sweep", small, "--seeds", "101..110", "--json")
    must(json.loads(out)["as_expected"] >= 5, f"the result fails with few other seeds: {out}")


def prints_json(outage, seed, violated):
    code, out, _ = run("shrink", outage, "--seed", seed, "--seconds", "2", "--jobs", "1", "--json")
    result = json.loads(out)
    must(
        code == 0 and result["result"] == "shrunk" and result["property"] == violated,
        f"shrink --json prints {out}",
    )
    for size in (result["before"], result["after"]):
        must(
            set(size) == {"faults", "clients", "brokers", "records", "simulated_s"},
            f"a size is {size}",
        )
    must(result["after"]["faults"] <= result["before"]["faults"], "it has got larger")
    must(
        result["scenario"]["expect"]["verdict"] == f"fail: {violated}",
        "shrink --json has no scenario",
    )


def refuses(folder, outage):
    unbroken = {key: value for key, value in OUTAGE.items() if key not in ("rules", "faults")}
    calm = write(folder, "calm.json", unbroken)
    little = write(
        folder, "little.json", unbroken | {"expect": {"at least": {"acked": 10_000_000}}}
    )
    wrong = write(folder, "wrong.json", OUTAGE | {"brokers": 3})
    for expected, words, arguments in (
        (3, "nothing to shrink", [calm]),
        (2, "only inconclusive", [little]),
        (3, 'unknown key "brokers"', [wrong]),
        (3, "there is no such file", [os.path.join(folder, "none.json")]),
        (3, "there is no folder", [outage, "--out", os.path.join(folder, "no", "small.json")]),
        (3, "this is a folder", [outage, "--out", folder]),
        (3, "the file already exists", [outage, "--out", outage]),
        (3, "--seconds", [outage, "--seconds", "0"]),
        (3, "--seed", [outage, "--seed", "-1"]),
        (3, "no.such.config", [outage, "--set", "no.such.config=1"]),
    ):
        code, out, err = run("shrink", *arguments)
        must(
            code == expected and words in err and not out,
            f"shrink {arguments} ends with {code}: {out}{err}",
        )


def keeps_the_cause_of_an_exceeded_limit(folder):
    """With the default delay the first rebalance would exceed the limit, too."""
    late = {
        "name": "late",
        "cluster": {"config": {"group.initial.rebalance.delay.ms": 0}},
        "topics": [{"name": "t"}],
        "clients": [{"producer": {"topic": "t"}}, {"consumer": {"group": "g", "topics": "t"}}],
        "faults": [{"at": "10s", "crash": "leader(t-0)", "for": "15s"}],
        "expect": {"at most": {"longest end-to-end latency": "2s"}},
    }
    code, out, err = run("shrink", write(folder, "late.json", late))
    must(code == 0 and "crash" in str(json.loads(out).get("faults")), out + err)


def keeps_the_cause_of_a_wait(folder):
    """With the default session timeout one crash would exceed the limit, too."""
    quick = {"broker.session.timeout.ms": 2000, "broker.heartbeat.interval.ms": 500}
    scenario = {
        "name": "wait",
        "duration": "45s",
        "cluster": {"controllers": 1, "config": quick},
        "topics": [{"name": "t", "config": {"min.insync.replicas": 2}}],
        "clients": [{"producer": {"topic": "t", "rate": "10/s"}}],
        "faults": [
            {"at": "2s", "for": "12s", "crash": "broker(1)"},
            {"at": "3s", "for": "12s", "crash": "broker(2)"},
        ],
        "expect": {"at most": {"seconds without writes": 6, "explained losses": 0}},
    }
    code, out, err = run("shrink", write(folder, "wait.json", scenario))
    must(code == 0, out + err)
    small = json.loads(out)
    must(list(small["expect"]["at most"]) == ["seconds without writes"], out)
    code, out, _ = run("run", write(folder, "small-wait.json", small), "--json")
    cause = json.loads(out)["availability"]["without_writes"][0]["causes"][0]
    must(code == 1 and cause["why"] == "under min ISR", str(cause))


def keeps_the_fault_behind_a_percentile(folder):
    """In a run of a few records any pause would exceed the limit."""
    scenario = {
        "name": "p99",
        "duration": "60s",
        "topics": [{"name": "t", "assignment": [[1, 2, 3]]}],
        "clients": [{"producer": {"topic": "t"}}],
        "faults": [
            {"at": "1s", "for": "100ms", "pause": "broker(2)"},
            {"at": "30s", "for": "10s", "latency": {"from": "clients", "to": "brokers",
                                                    "by": "100ms"}},
        ],
        "expect": {"at most": {"p99 write latency": "80ms"}},
    }
    code, out, err = run("shrink", write(folder, "p99.json", scenario))
    must(code == 0 and ["latency" in one for one in json.loads(out)["faults"]] == [True], out + err)


def keeps_a_rate_below_the_default(folder):
    scenario = {
        "name": "slow",
        "duration": "30s",
        "topics": [{"name": "t"}],
        "clients": [{"producer": {"topic": "t", "rate": "10/s"}}],
        "faults": [{"at": "1s", "for": "3s", "crash": "leader(t-0)"}],
        "expect": {"at most": {"seconds without writes": 1}},
    }
    code, out, err = run("shrink", write(folder, "slow.json", scenario))
    must(code == 0 and json.loads(out)["clients"][0]["producer"].get("rate") == "10/s", out + err)


def keeps_the_role_that_decides_a_missed_deadline(folder):
    scenario = {
        "name": "role",
        "topics": [{"name": "t", "config": {"min.insync.replicas": 2}}],
        "clients": [{"producer": {"topic": "t", "rate": "10/s"}}],
        "faults": [{"at": "5s", "for": "12s", "crash": "leader(t-0)"}],
        "phases": [{"chaos": "6s"}, {"heal": "all"}, {"quiesce": "2s"}],
    }
    code, out, err = run("shrink", write(folder, "role.json", scenario))
    must(code == 0 and json.loads(out)["faults"][0]["crash"] == "leader(t-0)", out + err)


def makes_no_fault_more_severe_for_a_limit(folder):
    scenario = {
        "name": "mild",
        "topics": [{"name": "t"}],
        "clients": [{"producer": {"topic": "t", "rate": "10/s"}}],
        "faults": [{"at": "5s", "for": "10s", "latency": {"from": "clients", "by": "30ms"}}],
        "expect": {"at most": {"p99 write latency": "25ms"}},
    }
    code, out, err = run("shrink", write(folder, "mild.json", scenario))
    must(code == 0 and json.loads(out)["faults"][0]["latency"].get("by") == "30ms", out + err)
    scenario["faults"] = [{"at": "5s", "for": "5s", "pause": ["broker(1)", "broker(2)"]}]
    code, out, err = run("shrink", write(folder, "two.json", scenario))
    must(code == 0 and json.loads(out)["faults"][0]["pause"] != "brokers", out + err)


def keeps_a_cause_that_shares_its_name(folder):
    """Without the crash the new partition would be unassigned too, until metadata.max.age.ms."""
    fresh = {"metadata.max.age.ms": 1000}
    scenario = {
        "name": "static",
        "topics": [{"name": "t", "partitions": 2}],
        "clients": [
            {"producer": {"topic": "t", "keys": {"uniform": [0, 999]}, "config": fresh}},
            {"consumer": {"group": "g", "topics": "t", "static": True, "config": fresh}},
        ],
        "faults": [
            {"at": "8s", "for": "5s", "crash": "members(g)"},
            {"at": "9s", "add partitions": {"topic": "t", "partitions": 3}},
        ],
        "phases": [{"chaos": "20s"}, {"heal": "all"}, {"quiesce": "15s"}],
    }
    waits = shrunk_report(folder, scenario)["availability"]["without_reads"]
    must("KIP-814" in str(waits), str(waits))


def shrunk_report(folder, scenario):
    code, out, err = run("shrink", write(folder, "large.json", scenario))
    must(code == 0, out + err)
    return json.loads(run("run", write(folder, "less.json", json.loads(out)), "--json")[1])


def keeps_the_cause_of_failed_sends(folder):
    """Records would time out without any leader, too."""
    config = {"delivery.timeout.ms": 15000, "request.timeout.ms": 5000}
    scenario = {
        "name": "failed",
        "duration": "70s",
        "topics": [{"name": "t", "partitions": 3, "config": {"min.insync.replicas": 2}}],
        "clients": [{"producer": {"topic": "t", "rate": "20/s", "config": config}}],
        "faults": [{"at": "5s", "for": "25s", "stop": ["broker(2)", "broker(3)"]}],
        "expect": {"at most": {"failed": 0}},
    }
    wait = shrunk_report(folder, scenario)["availability"]["without_writes"][0]
    must(wait["why"] == "under min ISR", str(wait))


def keeps_a_run_that_converges(folder):
    """With the default session timeout the group would miss the deadline."""
    group = {"name": "w", "group": "g", "topics": "t", "count": 2}
    scenario = {
        "name": "late",
        "duration": "70s",
        "topics": [{"name": "t", "partitions": 3}],
        "clients": [
            {"producer": {"topic": "t", "rate": "20/s", "keys": {"uniform": [0, 99]}}},
            {"consumer": group | {"config": {"session.timeout.ms": 25000}}},
        ],
        "faults": [{"at": "10s", "for": "35s", "crash": "client(w-1)"}],
        "expect": {"at most": {"seconds without reads": 20}},
    }
    report = shrunk_report(folder, scenario)
    must(report["verdict"] == "pass" and not report["as_expected"], str(report["reasons"]))


def keeps_the_reason_of_skips(folder):
    """Either group alone would exceed the limit. The one with the faster producer skips more."""
    quick = {"log.retention.check.interval.ms": 500, "log.initial.task.delay.ms": 0}
    latest = {"auto.offset.reset": "latest", "auto.commit.interval.ms": 60000}
    reasons = set()
    for short, kept in ("20/s", "2/s"), ("2/s", "20/s"):
        scenario = {
            "name": "skips",
            "duration": "90s",
            "cluster": {"config": quick | {"offsets.topic.num.partitions": 1}},
            "topics": [
                {"name": "short", "config": {"retention.ms": 5000, "segment.ms": 500}},
                {"name": "kept"},
            ],
            "clients": [
                {"producer": {"topic": "short", "rate": short}},
                {"producer": {"topic": "kept", "rate": kept}},
                {"consumer": {"name": "a", "assign": "short"}},
                {"consumer": {"name": "b", "group": "g", "topics": "kept", "static": True,
                              "config": latest}},
            ],
            "faults": [
                {"at": "8s", "for": "20s", "pause": "client(a-1)"},
                {"at": "8s", "for": "15s", "crash": "client(b-1)"},
            ],
            "expect": {"at most": {"skipped": 0}},
        }
        large = json.loads(run("run", write(folder, "skips.json", scenario), "--json")[1])
        reason, after = main_skip(large), main_skip(shrunk_report(folder, scenario))
        must(after == reason, f"records are skipped for {after}, not for {reason}")
        reasons.add(reason)
    must(len(reasons) == 2, f"both scenarios skip for {reasons}")


def main_skip(report):
    return max(
        (records, why)
        for one in report["records"]["consumers"]
        for why, records in one["skip_reasons"].items()
    )[1]


def keeps_the_cause_of_a_missed_deadline(folder):
    """Either fault alone would miss the deadline. The earlier one begins the longest wait."""
    backoff = {"reconnect.backoff.ms": 60000, "reconnect.backoff.max.ms": 60000}
    for crash, reset, why in ("6s", "12s", "member died"), ("12s", "6s", "reconnect backoff"):
        scenario = {
            "name": "deadline",
            "duration": "40s",
            "cluster": {"config": {"offsets.topic.num.partitions": 1}},
            "topics": [{"name": "t"}],
            "clients": [
                {"producer": {"name": "p", "topic": "t", "rate": "5/s"}},
                {"consumer": {"name": "w", "group": "g", "topics": "t"}},
                {"consumer": {"name": "c", "assign": "t", "config": backoff}},
            ],
            "faults": [
                {"at": crash, "for": "2s", "crash": "client(w-1)"},
                {"at": reset, "reset": {"from": "client(c-1)", "to": "brokers"}},
            ],
            "phases": [{"chaos": "15s"}, {"heal": "all"}, {"quiesce": {"within": "10s"}}],
        }
        report = shrunk_report(folder, scenario)
        wait = report["availability"]["without_reads"][0]
        must(report["verdict"] == "inconclusive" and wait["why"] == why, str(wait))


def drops_failed_sends_for_failed_authentications(folder):
    """The producer's errors have nothing to do with the limit."""
    scenario = {
        "name": "login",
        "cluster": {"security": {"protocol": "sasl-ssl"}},
        "topics": [{"name": "t"}],
        "clients": [
            {"producer": {"topic": "t", "rate": "5/s"}},
            {"consumer": {"name": "c", "assign": "t", "start": "3s"}},
        ],
        "faults": [
            {"at": "1s", "for": "5s", "revoke credentials": "c"},
            {"at": "2s", "error code": {"api": "Produce", "error": "INVALID_RECORD", "count": 1}},
        ],
        "expect": {"at most": {"failed authentications": 0}},
    }
    counts = shrunk_report(folder, scenario)["counts"]
    must(counts["failed authentications"] > 0 and counts["failed"] == 0, str(counts))


def names_the_failure_that_it_keeps(folder):
    scenario = {
        "name": "wiped",
        "topics": [{"name": "t", "assignment": [[1]]}],
        "clients": [{"producer": {"topic": "t", "rate": "20/s"}}],
        "faults": [{"at": "2s", "wipe": "broker(1)"}],
        "phases": [{"chaos": "4s"}],
        "expect": {
            "verdict": "pass or explained loss",
            "at least": {"rebalances": 5},
            "at most": {"lost": 1},
        },
    }
    _, out, _ = run("shrink", write(folder, "wiped.json", scenario), "--json", "--seconds", "1")
    must(json.loads(out)["reason"].startswith("expected at most"), out)


def names_a_violation_that_comes_earlier(folder):
    path = os.path.join(os.path.dirname(__file__), "../../scenarios/rules",
                        "truncate-to-high-watermark.json")
    for wanted, named in ("R3", True), ("R20", False):
        small = os.path.join(folder, f"{wanted}.json")
        _, out, _ = run("shrink", path, "--seed", "21", "--property", wanted, "--seconds", "2",
                        "--out", small)
        first = json.loads(run("run", small, "--json")[1])["violations"][0]["id"]
        must((first != wanted) == named, f"the result for {wanted} violates {first} first")
        must((f"another property before {wanted}: {first}" in out) == named, f"it prints {out}")


def main():
    with tempfile.TemporaryDirectory() as folder:
        outage = write(folder, "outage.json", OUTAGE)
        refuses(folder, outage)
        keeps_the_cause_of_an_exceeded_limit(folder)
        keeps_the_cause_of_a_wait(folder)
        keeps_the_fault_behind_a_percentile(folder)
        keeps_a_rate_below_the_default(folder)
        keeps_the_role_that_decides_a_missed_deadline(folder)
        makes_no_fault_more_severe_for_a_limit(folder)
        keeps_a_cause_that_shares_its_name(folder)
        keeps_the_cause_of_failed_sends(folder)
        keeps_a_run_that_converges(folder)
        keeps_the_reason_of_skips(folder)
        drops_failed_sends_for_failed_authentications(folder)
        keeps_the_cause_of_a_missed_deadline(folder)
        names_the_failure_that_it_keeps(folder)
        names_a_violation_that_comes_earlier(folder)
        seed, violated = failing_seed(outage)
        prints_json(outage, seed, violated)
        shrinks(folder, outage, seed, violated)


if __name__ == "__main__":
    main()
