#!/usr/bin/env bash
# Plants bugs, one at a time, and prints how soon a sweep finds each and how small `shrink` makes it.
# A bug is a patch in patches/, or a rule of the protocol that is switched off. All happens in a copy of
# the checkout outside it.
#   tests/planted/run.sh [--work FOLDER] [BUG...]   by default all bugs; FOLDER is kept for reuse
# In place of a bug, `patches` and `rules` name all bugs of that kind.
# Exit code: 0 when every bug was found and has at most 10 faults and clients together in the end, 1 when
# one has not, 2 for a usage error, 125 when a build or a sweep could not be done.
#   PLANTED_SWEEP_SECONDS=30    how long the seeds of one scenario are tried
#   PLANTED_SHRINK_SECONDS=60   how long a failure is made smaller
#   LOGARIUM_PRESET=release     configure preset
set -euo pipefail

here=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")" && pwd)
root=$(cd -- "$here/../.." && pwd)
sweep_seconds=${PLANTED_SWEEP_SECONDS:-30}
shrink_seconds=${PLANTED_SHRINK_SECONDS:-60}
size_max=10
rules=(truncate-by-leader-epoch read-below-high-watermark answer-after-high-watermark
  answer-stored-commits commit-in-current-generation)
patches=("$here"/patches/*.patch)
mapfile -t patches < <(basename -s .patch -- "${patches[@]}")
# Short runs first.
scenarios=(quick ends-and-distances steady rare members groups chaos combined beyond-budget)

say() { printf '%s\n' "$*" >&2; }
usage() {
  say "$1"
  say "usage: tests/planted/run.sh [--work FOLDER] [BUG...]"
  exit 2
}

# ---- what to plant ------------------------------------------------------------------------------

work=
bugs=()
while (($# > 0)); do
  case $1 in
    --work)
      [[ -n ${2:-} ]] || usage "--work needs a folder"
      work=$2
      shift
      ;;
    patches) bugs+=("${patches[@]}") ;;
    rules) bugs+=("${rules[@]}") ;;
    -*) usage "unknown option $1" ;;
    *)
      [[ " ${patches[*]} ${rules[*]} " == *" $1 "* ]] ||
        usage "no planted bug is called $1; there are: ${patches[*]} ${rules[*]}"
      bugs+=("$1")
      ;;
  esac
  shift
done
((${#bugs[@]})) || bugs=("${patches[@]}" "${rules[@]}")

# ---- a copy of the checkout ---------------------------------------------------------------------

if [[ -z $work ]]; then
  work=$(mktemp -d)
  trap 'rm -rf -- "$work"' EXIT
fi
work=$(realpath -m -- "$work")
copy=$work/copy
case $copy/ in "$root"/*) usage "the folder must lie outside the checkout" ;; esac
mkdir -p -- "$copy"
# Without a repository above it `git apply` takes paths from the current folder.
export GIT_CEILING_DIRECTORIES=$work CCACHE_BASEDIR=$copy CCACHE_NOHASHDIR=1

# New times, so that whatever an interrupted run left behind is built again.
(cd -- "$root" && git ls-files -z | tar --null -T - -cf -) | tar -C "$copy" -xmf -

build() {
  if ! (cd -- "$copy" && cmake --preset "${LOGARIUM_PRESET:-release}" &&
    cmake --build build/release -j "$(nproc)" --target logarium) >"$work/build.log" 2>&1; then
    tail -n 40 "$work/build.log" >&2
    say "the build failed: $1"
    exit 125
  fi
  cp -- "$copy/build/release/bin/logarium" "$work/$1"
}

# value FILE KEY...: what stands there in a JSON file; nothing when there is no such place.
value() {
  python3 -c 'import json, sys
it = json.load(open(sys.argv[1], encoding="utf-8"))
for key in sys.argv[2:]:
    try:
        it = it[int(key)] if isinstance(it, list) else it[key]
    except LookupError:
        sys.exit()
print(it)' "$@"
}

# ---- one bug ------------------------------------------------------------------------------------

# find_bug PROGRAM RULE: sets scenario, seed, property and found_s; fails when no seed does.
find_bug() {
  local began=$SECONDS name off=
  [[ -z $2 ]] || off="1a \"rules\": { \"off\": [\"$2\"] },"
  for name in "${scenarios[@]}"; do
    scenario=$work/$name.json
    sed "$off" "$copy/scenarios/chaos/$name.json" >"$scenario"
    "$1" sweep "$scenario" --seeds 1..1000000 --until-failure --time "${sweep_seconds}s" --json \
      >"$work/sweep.json" 2>"$work/sweep.log" || true
    # Exit codes tell how the seeds ended; without a report there was another trouble.
    if [[ -z $(value "$work/sweep.json" ended) ]]; then
      tail -n 5 "$work/sweep.log" >&2
      exit 125
    fi
    seed=$(value "$work/sweep.json" failures 0 seed)
    [[ -n $seed ]] || continue
    property=$(value "$work/sweep.json" failures 0 property)
    found_s=$((SECONDS - began))
    # It is the planted bug only if the seed passes without it.
    "$work/healthy" run "$copy/scenarios/chaos/$name.json" --seed "$seed" >/dev/null 2>&1 && return 0
    say "  seed $seed of $name fails without the bug, too"
  done
  return 1
}

# row BUG PROGRAM [RULE]: prints its line of the table; fails when it was not found or stays large.
row() {
  local scenario seed property found_s began sizes=() key
  say "$1 ..."
  if ! find_bug "$2" "${3:-}"; then
    printf '| %s | not found | | | |\n' "$1"
    return 1
  fi
  began=$SECONDS
  rm -f -- "$work/$1.json"  # `shrink` writes over no file
  printf '| %s | %s, seed %s: %s | %s |' "$1" "$(basename "$scenario" .json)" "$seed" \
    "$property" "$found_s"
  if ! "$2" shrink "$scenario" --seed "$seed" --seconds "$shrink_seconds" --out "$work/$1.json" \
    --json >"$work/shrink.json" 2>"$work/shrink.log"; then
    tail -n 5 "$work/shrink.log" >&2
    printf ' not shrunk | %s |\n' $((SECONDS - began))
    return 1
  fi
  for key in before after; do
    sizes+=("$(value "$work/shrink.json" "$key" faults)" "$(value "$work/shrink.json" "$key" clients)")
  done
  printf ' %d + %d -> %d + %d | %s |\n' "${sizes[@]}" $((SECONDS - began))
  ((sizes[2] + sizes[3] <= size_max))
}

# ---- all ----------------------------------------------------------------------------------------

build healthy
code=0
printf '| bug | found by | after s | faults + clients | shrunk in s |\n|---|---|---|---|---|\n'
for bug in "${bugs[@]}"; do
  patch=$here/patches/$bug.patch
  if [[ -f $patch ]]; then
    (cd -- "$copy" && git apply "$patch")
    build planted
    row "$bug" "$work/planted" || code=1
    (cd -- "$copy" && git apply -R "$patch")
  else
    row "$bug" "$work/healthy" "$bug" || code=1
  fi
done
exit "$code"
