#!/usr/bin/env bash
# sweep.sh PROGRAM FOLDER: sweeps each chaos scenario with a program of the preset `coverage`.
set -euo pipefail
program=${1:?sweep.sh PROGRAM FOLDER} folder=${2:?sweep.sh PROGRAM FOLDER}
root=$(cd "$(dirname "$0")/../.." && pwd)
mkdir -p "$folder"
rm -f "$folder"/*.profraw "$folder"/*.json

# A worker is a fork that ends without writing a profile. With %c its counters are in the mapped file
# of its parent. They are not atomic, so each sweep has one worker, and the sweeps run side by side.
sweep() {
  local name status=0
  name=$(basename "$1" .json)
  LLVM_PROFILE_FILE="$folder/$name%c.profraw" "$program" sweep "$1" --seeds 1..1000000 --jobs 1 \
    --time "${COVERAGE_SECONDS:-30}s" --coverage --json >"$folder/$name.json" || status=$?
  # Verdicts are for the other parts of CI.
  ((status <= 2))
}
export -f sweep
export program folder
# shellcheck disable=SC2016  # $1 is for the inner shell
printf '%s\0' "$root"/scenarios/chaos/*.json | xargs -0 -n 1 -P "$(nproc)" bash -c 'sweep "$1"' -
