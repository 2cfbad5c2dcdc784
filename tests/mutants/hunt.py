#!/usr/bin/env python3
"""Switches on one planted bug at a time, and prints whether a chaos seed fails with it."""

import argparse
import json
import os
import re
import resource
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
SCENARIOS = sorted((HERE.parents[1] / "scenarios" / "chaos").glob("*.json"))
RUN_LIMIT_S = 120  # a hundred times the usual


@dataclass
class Run:
    scenario: Path
    seed: int
    as_expected: bool
    failure: str  # empty unless the run failed unexpectedly
    events: int
    reached: set[int]


def run(program: str, scenario: Path, seed: int, bug: int) -> Run:
    done = subprocess.run(
        [program, "run", str(scenario), "--seed", str(seed), "--json"],
        env={"BUG": str(bug)}, capture_output=True, text=True, check=False,
        timeout=RUN_LIMIT_S if bug else None,
    )
    report = json.loads(done.stdout or "{}")
    failure = ""
    if done.returncode != 0 and report.get("verdict") != "inconclusive":
        violated = sorted({one["id"] for one in report.get("violations", [])})
        failure = ", ".join(violated) or f"exit code {done.returncode}"
    reached = {int(number) for number in re.findall(r"^HIT (\d+)$", done.stderr, re.MULTILINE)}
    return Run(scenario, seed, done.returncode == 0, failure, report.get("events", 0), reached)


def hunt(program: str, healthy: list[Run], bug: int, seed_cost: float) -> tuple[bool, str]:
    # Any other seed runs as it does without the bug.
    reaching = sorted((one for one in healthy if bug in one.reached),
                      key=lambda one: (one.seed, one.events))
    for one in reaching:
        where = f"{one.scenario.stem}, seed {one.seed}"
        try:
            failure = run(program, one.scenario, one.seed, bug).failure
        except subprocess.TimeoutExpired:
            return False, f"missed; {where} takes over {RUN_LIMIT_S} s"
        if failure:
            return True, f"{failure} in {where}, within {one.seed * seed_cost:.0f} s"
    return False, f"missed; {len(reaching)} seeds reach it"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", help="the program that build.sh has made")
    parser.add_argument("bugs", nargs="*", type=int, help="by default all in bugs.tsv")
    parser.add_argument("--seeds", type=int, default=8, help="of each chaos scenario")
    parser.add_argument("--at-least", type=int, default=0, help="fail if fewer bugs are caught")
    parser.add_argument("--jobs", type=int, default=os.cpu_count(), help="runs at a time")
    options = parser.parse_args()
    rows = [line.split("\t") for line in (HERE / "bugs.tsv").read_text("utf-8").splitlines()[1:]]
    changes = {int(row[0]): row[2] for row in rows}
    bugs = options.bugs or list(changes)
    if unknown := set(bugs) - set(changes):
        parser.error(f"bugs.tsv has no bug {min(unknown)}")
    jobs = [(scenario, seed) for seed in range(1, options.seeds + 1) for scenario in SCENARIOS]
    caught = 0
    with ThreadPoolExecutor(options.jobs) as pool:
        healthy = list(pool.map(lambda job: run(options.program, *job, 0), jobs))
        for one in healthy:
            if not one.as_expected:
                sys.exit(f"seed {one.seed} of {one.scenario.stem} is not as expected without a bug")
        # The processor time of one seed of all scenarios.
        usage = resource.getrusage(resource.RUSAGE_CHILDREN)
        seed_cost = (usage.ru_utime + usage.ru_stime) / options.seeds
        results = pool.map(lambda bug: hunt(options.program, healthy, bug, seed_cost), bugs)
        for bug, (found, text) in zip(bugs, results, strict=True):
            caught += found
            print(f"{bug}  {changes[bug]}: {text}", flush=True)
    print(f"{caught} of {len(bugs)} bugs caught")
    return 0 if caught >= options.at_least else 1


if __name__ == "__main__":
    sys.exit(main())
