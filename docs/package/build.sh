#!/usr/bin/env bash
# Builds the programs and the library of the Debian package in build/package, with profile-guided
# optimisation: an instrumented simulator runs some scenarios, and g++ optimises by that profile.
# Fails unless the optimised program gives each of these runs the same digest.
#
# usage: docs/package/build.sh JOBS
set -euo pipefail
jobs=${1:?usage: build.sh JOBS}
cd "$(dirname "$(readlink -f "$0")")/../.."
build=build/package

say() { echo "logarium: $*"; }

compile() {
  local log
  log=$(cmake --preset "$1" 2>&1) || { echo "$log" && return 1; }
  cmake --build "$build" -j "$jobs" --target "${@:2}"
}

# digest PROGRAM ARGUMENTS...: one line for a run, which must end as its file expects.
digest() {
  local result
  if result=$("$build/bin/$1" run "${@:2}" --json) && [[ $result =~ \"digest\":\ *\"([0-9a-f]+)\" ]]; then
    echo "${*:2}: ${BASH_REMATCH[1]}"
  else
    say "$1 run ${*:2} did not end as expected" >&2
    return 1
  fi
}

digests() {
  local scenario
  for scenario in scenarios/bench/*.json scenarios/chaos/*.json; do digest "$1" "$scenario"; done
  digest "$1" scenarios/bench/s0-with-group.json --wire
  digest "$1" tests/bench/s1.json --sample 100
}

say "building an instrumented simulator"
compile package-training logarium-run
say "recording a profile"
find "$build" -name '*.gcda' -delete
digests logarium-run >"$build/digests"
[[ -n $(find "$build" -name '*.gcda') ]] || { say "the runs left no profile" && exit 1; }

say "building by the profile"
compile package logarium logarium-viewer logarium_library
digests logarium >"$build/digests-optimised"
diff "$build/digests" "$build/digests-optimised" || { say "the optimised program has other digests" && exit 1; }
