"""Stands in for sbatch, squeue and scancel in schedulers_test.py; its first argument says which.

Its state is the JSON file $STAND_IN. No process outlives a call: squeue runs the queued tasks, and
each meets the next entry of `fates[shard]`: run (the default), lose (before it starts), kill
(before its last seed), keep N (the same after N seeds), damage,
refuse (exit code 3) or hang (it stays queued)."""

import json
import os
import sqlite3
import subprocess
import sys
from pathlib import Path

STATE = Path(os.environ["STAND_IN"])
state = json.loads(STATE.read_text(encoding="utf-8"))
name, *arguments = sys.argv[1:]


def sbatch():
    count = next(i for i, word in enumerate(arguments) if not word.startswith("-"))
    options = dict(word.partition("=")[::2] for word in arguments[:count])
    state["jobs"] += 1
    for span in options["--array"].split(","):
        first, _, last = span.partition("-")
        for shard in range(int(first), int(last or first) + 1):
            state["queue"].append([state["jobs"], shard, options, arguments[count:]])
    print(f"a site's greeting\n{state['jobs']};west")


def run(shard, options, command, fate):
    if fate == "lose":
        return
    folder = Path(options["--chdir"])
    with (folder / f"shard-{shard}.log").open("a") as log:
        subprocess.run(["sh", *command, *(["--no-such-option"] if fate == "refuse" else [])],
                       cwd=folder, env=os.environ | {"SLURM_ARRAY_TASK_ID": str(shard)},
                       stdout=log, stderr=log, check=False)
    (path,) = folder.glob(f"*-shard-{shard}-of-*.results")
    results = sqlite3.connect(path, isolation_level=None)
    if fate == "kill":
        results.execute("delete from seed where seed = (select max(seed) from seed)")
        results.execute("update part set ended = ''")
    if fate.startswith("keep"):
        results.execute("delete from seed where seed > ?", [int(fate.split()[1])])
        results.execute("update part set ended = ''")
    if fate == "damage":
        results.execute("update seed set result = replace(result, 'false', 'true')")


def squeue():
    print("CLUSTER: west\n77 N/A RUNNING")
    for task in list(state["queue"]):
        job, shard, options, command = task
        fates = state["fates"].get(str(shard)) or ["run"]
        if fates[0] == "hang":
            if "SQUEUE_STATES" not in os.environ:
                print(job, shard, "PENDING")
            continue
        run(shard, options, command, fates.pop(0))
        state["queue"].remove(task)


state["calls"].append([name, *arguments])
fails = state["failures"].get(name, 0) > 0
if fails:
    state["failures"][name] -= 1
elif name != "scancel":
    {"sbatch": sbatch, "squeue": squeue}[name]()
STATE.with_suffix(".new").write_text(json.dumps(state), encoding="utf-8")
STATE.with_suffix(".new").replace(STATE)
sys.exit(f"{name}: error: not today" if fails else 0)
