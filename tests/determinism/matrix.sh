#!/usr/bin/env bash
# The determinism matrix: every build of the program must give the same run.
# Each build runs scenarios of the library and the storms in tests/determinism/scenarios (five
# seconds of chaos, with separate and with combined roles), with serialised messages and a run file.
# Digest, events, verdict and exit code must equal those of the first build's plain run.
# A storm must also end as its file expects, because no other test runs its seeds.
#
#              by default, a sample          CI_FULL=1, the whole matrix
#   builds     ci-release, clang-debug       also clang-sanitizers, gcc-debug, clang-release
#   library    every 12th of each folder     every scenario
#   storms     3 seeds each                  50 seeds each
#
# Optimised builds are up to 17 times faster. Where the whole matrix has two of them, these run both
# plain and serialised, the library also with seed 1, and 500 seeds of each storm.
#
# MATRIX_PRESETS and MATRIX_SEEDS replace the builds and the number of storm seeds. MATRIX_SHARD=I/N
# selects share I of N of the runs, MATRIX_JOBS is the number of parallel runs, and
# MATRIX_SCENARIO_S limits one run (default 300 seconds).
set -u
export LC_ALL=C
root=$(cd "$(dirname "$(readlink -f "$0")")/../.." && pwd)
cd "$root" || exit 1
read -ra presets <<<"${MATRIX_PRESETS:-ci-release clang-debug}"
stride=12
storm_seeds=${MATRIX_SEEDS:-3}
wide=()
if [[ ${CI_FULL:-} == 1 ]]; then
  [[ -n ${MATRIX_PRESETS:-} ]] || presets+=(clang-sanitizers gcc-debug clang-release)
  stride=1
  storm_seeds=${MATRIX_SEEDS:-50}
  for preset in "${presets[@]:1}"; do [[ $preset != *-release ]] || wide+=("$preset"); done
  ((${#wide[@]} == 0)) || wide+=("${presets[0]}")
fi
is_wide() { [[ " ${wide[*]} " == *" $1 "* ]]; }
export CCACHE_BASEDIR=$root CCACHE_NOHASHDIR=1
export ASAN_OPTIONS=detect_stack_use_after_return=1 UBSAN_OPTIONS=print_stacktrace=1

fail() {
  echo "matrix: $*"
  echo "matrix: FAILED"
  exit 1
}

IFS=/ read -r shard shards <<<"${MATRIX_SHARD:-1/1}"
if ! [[ $shard/$shards =~ ^[1-9][0-9]*/[1-9][0-9]*$ ]] || ((shard > shards)); then
  fail "MATRIX_SHARD must be I/N with I from 1 to N"
fi
mapfile -t library < <(find scenarios -mindepth 2 -name '*.json' | sort |
  awk -F / -v stride=$stride 'seen[$2]++ % stride == 0')
mapfile -t storms < <(find tests/determinism/scenarios -name '*.json' | sort)
((${#library[@]})) || fail "there are no scenarios in scenarios/"
((${#storms[@]})) || fail "there are no scenarios in tests/determinism/scenarios/"
[[ $storm_seeds =~ ^[1-9][0-9]*$ ]] || fail "MATRIX_SEEDS must be a number above 0"
((shard <= ${#library[@]})) || fail "shard $shard has no scenario"
((${#presets[@]} > 1)) || fail "one build has nothing to be compared with"

results=$(mktemp -d)
trap 'rm -rf "$results"' EXIT

# program PRESET: where the program of a preset stands.
program() {
  case $1 in
    ci-release) echo build/release/bin/logarium-run ;;
    *) echo "build/$1/bin/logarium-run" ;;
  esac
}

build() {
  cmake --preset "$1" >"$results/configure.log" 2>&1 || { cat "$results/configure.log"; return 1; }
  cmake --build --preset "$1" -j "$(nproc)" --target logarium-run >"$results/build.log" 2>&1 ||
    { tail -n 60 "$results/build.log"; return 1; }
}

# field NAME < JSON: the first scalar of that name, without a JSON tool.
field() { grep -oE "\"$1\": *(\"[^\"]*\"|[^,} ]+)" | head -n 1 | sed 's/^[^:]*: *//; s/"//g'; }

# one PROGRAM FOLDER NUMBER SCENARIO SEED MODE: FOLDER/NUMBER gets one line of what must be equal.
one() {
  local out status args=() allowed=2
  [[ $4 == scenarios/* ]] || allowed=0
  [[ -z $5 ]] || args+=(--seed "$5")
  [[ $6 == plain ]] || args+=(--wire)
  # A scenario with several sites has no run file.
  [[ $6 == plain ]] || grep -q '"sites":' "$4" || args+=(--record "$2/$3.run")
  out=$(timeout "${MATRIX_SCENARIO_S:-300}" "$1" run "$4" "${args[@]}" --json 2>"$2/$3.stderr")
  status=$?
  rm -f "$2/$3.run"
  out=${out//$'\n'/ }
  printf '%s seed=%s exit=%s digest=%s events=%s verdict=%s\n' "$4" "${5:-own}" "$status" \
    "$(field digest <<<"$out")" "$(field events <<<"$out")" "$(field verdict <<<"$out")" >"$2/$3"
  if ((status > allowed)) || [[ -z $(field digest <<<"$out") ]]; then
    echo "matrix: $1 run $4 ${args[*]}: exit $status, verdict $(field verdict <<<"$out")" >&2
    tail -n 20 "$2/$3.stderr" >&2
    return 1
  fi
  rm -f "$2/$3.stderr"
}
export -f one field

# runs PRESET: scenario and seed of each run, NUL-terminated.
runs() {
  local index scenario seed seeds=$storm_seeds own_seeds=("")
  if is_wide "$1"; then seeds=${MATRIX_SEEDS:-500} own_seeds+=(1); fi
  for ((index = shard - 1; index < ${#library[@]}; index += shards)); do
    for seed in "${own_seeds[@]}"; do printf '%s\0%s\0' "${library[index]}" "$seed"; done
  done
  for scenario in "${storms[@]}"; do
    for ((seed = shard; seed <= seeds; seed += shards)); do
      printf '%s\0%s\0' "$scenario" "$seed"
    done
  done
}

# column PRESET MODE: runs all and leaves their lines, in order, in $results/PRESET.MODE.
column() {
  local folder=$results/$1.$2.runs number=100000 scenario seed status
  rm -rf "$folder" && mkdir "$folder"
  runs "$1" | while IFS= read -r -d '' scenario && IFS= read -r -d '' seed; do
    printf '%s\0' "$(program "$1")" "$folder" "$((++number))" "$scenario" "$seed" "$2"
  done | xargs -0 -n 6 -P "${MATRIX_JOBS:-$(nproc)}" bash -c 'one "$@"' one
  status=$?
  find "$folder" -name '1?????' | sort | xargs cat | sort >"$results/$1.$2"
  return $status
}

failed=0
for preset in "${presets[@]}"; do
  started=$SECONDS
  build "$preset" || fail "$preset: does not build"
  built=$SECONDS
  modes=(wire+recorded)
  [[ $preset != "${presets[0]}" ]] || modes=(plain)
  if is_wide "$preset"; then modes=(plain wire+recorded); fi
  for mode in "${modes[@]}"; do
    column "$preset" "$mode" || failed=1
    # A build that runs fewer seeds is compared over those.
    cut -d ' ' -f 1,2 "$results/$preset.$mode" >"$results/keys"
    join -j 1 <(sed 's/ seed=/|seed=/' "$results/${presets[0]}.plain" | sort -k 1,1) \
      <(sed 's/ /|/' "$results/keys" | sort -k 1,1) | sed 's/|/ /' | sort >"$results/expected"
    if ! diff "$results/expected" "$results/$preset.$mode" >"$results/diff"; then
      echo "matrix: $preset $mode differs from ${presets[0]} plain (< ${presets[0]}, > $preset):"
      cat "$results/diff"
      failed=1
    fi
  done
  echo "matrix: $preset: built in $((built - started)) s," \
    "$(wc -l <"$results/$preset.${modes[0]}") runs (${modes[*]}) in $((SECONDS - built)) s"
done
grep -c 'verdict=pass' "$results/${presets[0]}.plain" |
  xargs printf 'matrix: %s of the runs of one build pass\n'
((failed == 0)) || { echo "matrix: FAILED"; exit 1; }
echo "matrix: ${#library[@]} scenarios, ${#storms[@]} storms," \
  "${#presets[@]} builds, shard $shard of $shards: all digests equal"
