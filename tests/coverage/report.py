#!/usr/bin/env python3
"""report.py PROGRAM FOLDER: the coverage of engine/ in the profiles and reports of sweep.sh."""

import json
import subprocess
import sys
from collections import Counter, defaultdict
from pathlib import Path

CORE = ("replica", "log", "group", "txn", "controller")
AIM_PERCENT = 90
FILES_SHOWN = 15


def exported_files(program, folder):
    merged = folder / "merged.profdata"
    subprocess.run(["llvm-profdata-22", "merge", "-o", merged, *folder.glob("*.profraw")],
                   check=True)
    exported = subprocess.run(["llvm-cov-22", "export", program, f"-instr-profile={merged}",
                               "-skip-functions", "-skip-expansions"],
                              check=True, stdout=subprocess.PIPE)
    return json.loads(exported.stdout)["data"][0]["files"]


def counts_of(file):
    """A template's branch is taken if any instance takes it. Branches in macros are expansions,
    and so are not listed here."""
    taken = defaultdict(bool)
    for branch in file["branches"]:
        place, (true, false) = tuple(branch[:4]), branch[4:6]
        taken[place, True] |= true > 0
        taken[place, False] |= false > 0
    lines = file["summary"]["lines"]
    return Counter(lines=lines["count"], lines_run=lines["covered"], branches=len(taken),
                   branches_run=sum(taken.values()))


def share(counts, what):
    run, total = counts[f"{what}_run"], counts[what]
    return f"{1000 * run // total / 10:.1f} % ({run} of {total})" if total else "none"


def main(program, folder):
    files = {}
    for file in exported_files(program, folder):
        parts = Path(file["filename"]).parts
        if "engine" in parts[:-2]:
            start = max(i for i, part in enumerate(parts[:-2]) if part == "engine")
            files[parts[start + 1:]] = counts_of(file)
    folders = defaultdict(Counter)
    for name, counts in files.items():
        folders[name[0]] += counts
    core = sum((folders[name] for name in CORE if name in folders), Counter())
    if core["branches_run"] == 0:
        sys.exit("the profiles hold no branch of the engine that ran")
    print(f"{'folder':<12} {'lines':<26} branches")
    for name, counts in sorted(folders.items()):
        print(f"{name:<12} {share(counts, 'lines'):<26} {share(counts, 'branches')}")
    left = Counter({"/".join(name): counts["branches"] - counts["branches_run"]
                    for name, counts in files.items() if name[0] in CORE})
    print("\nbranches never taken:")
    for name, count in (+left).most_common(FILES_SHOWN):
        print(f"{count:5} {name}")
    never = [set(json.loads(path.read_text(encoding="utf-8"))["coverage"]["marks_never_reached"])
             for path in folder.glob("*.json")]
    print("\nmarks that no sweep reached:")
    for mark in sorted(set.intersection(*never)):
        print(f"  {mark}")
    print(f"\nbranches in {', '.join(CORE)}: {share(core, 'branches')}; "
          f"the aim is {AIM_PERCENT} %")


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(sys.argv[1], Path(sys.argv[2]))
