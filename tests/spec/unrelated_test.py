"""Unrelated changes never hide a failure. Each scenario in scenarios/properties and scenarios/rules
that violates a property gets further topics, with clients and faults that touch those only, drawn
from a seed. The same property must still be violated.

The additions may shift a race, so a scenario gets several seeds of its own. They keep the same
additions: an excuse that reaches too far hides the failure in every one of them.

Usage: unrelated_test.py [--seed N] [NAME...]. Finds the program in $LOGARIUM."""

import argparse
import copy
import json
import os
import random
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PROGRAM = os.environ.get("LOGARIUM", str(ROOT / "build/release/bin/logarium"))
SEEDS = 12  # at most, of one scenario


def at(draw):
    """Early, so that it lies within the chaos phase of every scenario."""
    return f"{draw.randrange(1000, 2000)}ms"


def deleted_topic(draw, name):
    return [{"at": at(draw), "delete topic": name}]


def deleted_records(draw, name):
    return [{"at": at(draw), "delete records": f"{name}-0"}]


def retention(draw, name):
    return [{"at": at(draw), "expire": {"retention": name, "by": "200h"}}]


def flipped_bit(draw, name):
    rot = {"target": f"replicas({name}-0)", "path": f"logs/{name}-0/00000000000000000000.log"}
    return [{"at": at(draw), "bit rot": rot}]


def stalled_client(draw, name):
    kind = draw.choice(["pause", "crash"])
    return [{"at": at(draw), "for": "300ms", kind: f"client({name}-writer-1)"}]


FAULTS = [deleted_topic, deleted_records, retention, flipped_bit, stalled_client]


def has(scenario, *kinds):
    return any(kind in client for client in scenario.get("clients", []) for kind in kinds)


def with_additions(original, draw):
    """One topic for each kind of fault. It has transactions where the scenario has some."""
    scenario = copy.deepcopy(original)
    clients = scenario.setdefault("clients", [])
    for number, fault in enumerate(draw.sample(FAULTS, len(FAULTS))):
        name = f"bystander{number}"
        faults = fault(draw, name)
        scenario.setdefault("topics", []).append(
            {"name": name, "replication.factor": min(3, brokers_of(original))})
        writer = {"name": f"{name}-writer", "topic": name, "rate": "10/s"}
        if fault in (deleted_topic, stalled_client) and has(original, "transfers", "copier"):
            clients.append({"transfers": writer | {"transactions": 3}})
        else:
            clients.append({"producer": writer | {"records": draw.randrange(2, 6)}})
        if fault is deleted_records:
            clients.append({"consumer": {"name": f"{name}-reader", "assign": name}})
        scenario.setdefault("faults", []).extend(faults)
    return scenario


def brokers_of(scenario):
    return scenario.get("cluster", {}).get("brokers", 3)


def violations(path, seed):
    done = subprocess.run([PROGRAM, "run", str(path), "--json", "--seed", str(seed)],
                          capture_output=True, text=True, timeout=300, check=False, cwd=ROOT)
    assert done.stdout, done.stderr
    return {one["id"] for one in json.loads(done.stdout)["violations"]}


def tries_to_fail(scenario, wanted, folder):
    """With how many seeds the property was violated; 0 when it was with none."""
    path = Path(folder, scenario["name"] + ".json")
    path.write_text(json.dumps(scenario), encoding="utf-8")
    first = scenario.get("seed", 1)
    return next((i + 1 for i in range(SEEDS) if wanted in violations(path, first + i)), 0)


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--seed", type=int, default=1, help="of the additions")
    parser.add_argument("names", nargs="*", help="of scenarios; default: all")
    arguments = parser.parse_args()
    paths = [*ROOT.glob("scenarios/properties/*.json"), *ROOT.glob("scenarios/rules/*.json")]
    hidden, tried = [], 0
    for path in sorted(paths):
        original = json.loads(path.read_text(encoding="utf-8"))
        verdict = original.get("expect", {}).get("verdict", "pass")
        if not verdict.startswith("fail: ") or path.stem not in (arguments.names or [path.stem]):
            continue
        wanted = verdict.removeprefix("fail: ")
        scenario = with_additions(original, random.Random(f"{arguments.seed} {path.stem}"))
        with tempfile.TemporaryDirectory() as folder:
            tries = tries_to_fail(scenario, wanted, folder)
        tried += 1
        if tries != 1:
            print(f"{path.stem}: {wanted} " + (f"took {tries} seeds" if tries else "is hidden"),
                  flush=True)
        if tries == 0:
            hidden.append(path.stem)
            print(json.dumps(scenario))
    print(f"{tried} scenarios, {len(hidden)} failures hidden")
    sys.exit(1 if hidden or not tried else 0)


main()
