# shellcheck shell=bash
# Shared by .ci/run, .ci/full and the parts in .ci/parts. Sourcing it changes to the root of the
# repository and sets an EXIT trap, which prints the table of checks and decides the exit code: 1 if
# a check or a command outside the checks failed, or if it recorded no check. A script that sources
# it sets no EXIT or ERR trap of its own; a check runs in a subshell and may set one.
set -u
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.." && pwd)
cd "$root" && mkdir -p build || exit 1
exec </dev/null
export CI=true LOGARIUM_PRESET=ci-release CCACHE_BASEDIR=$root CCACHE_NOHASHDIR=1
# Git otherwise refuses a checkout of another owner, which is common in containers.
export GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0=safe.directory GIT_CONFIG_VALUE_0=$root

# tests/make_venv.sh makes this environment, which may be only later.
PATH=$root/build/venv/bin:$PATH
# shellcheck disable=SC2034  # for the scripts that source this file
python=python3

# ---- results ------------------------------------------------------------------------------------

# The ledger is a folder. Its file `rows` has a line per check or part, with tabs between kind,
# result, seconds, name and reason. Its file `failures` has the last output of each failed check.
# run_part passes a part its folder in CI_LEDGER.
ledger=${CI_LEDGER:-$(mktemp -d)} || exit 1
ledger_is_lent=${CI_LEDGER:+yes}
unset CI_LEDGER
touch "$ledger/rows" "$ledger/failures"

# record KIND RESULT SECONDS NAME [REASON]
record() { printf '%s\t%s\t%s\t%s\t%s\n' "$1" "$2" "$3" "$4" "${5:-}" >>"$ledger/rows"; }

# count RESULT: the number of checks with that result.
count() { grep -c "^check"$'\t'"$1" "$ledger/rows"; }

# check NAME COMMAND...: runs the command and records its result and time; returns 0. Exit code 77
# means that it could not run: the check is skipped, and its last line of output is the reason.
check() {
  local name=$1 started=$SECONDS status reason=
  shift
  (($#)) || set -- sh -c "echo 'the check has no command' && exit 2"
  echo "==> $name"
  : >"$ledger/note"
  "$@" 2>&1 | tee "$ledger/output"
  status=${PIPESTATUS[0]}
  case $status in
    0) last_result=passed reason=$(<"$ledger/note") ;;
    77)
      last_result=skipped
      reason=$(grep -av '^[[:space:]]*$' "$ledger/output" | tail -n 1 | tr '\t' ' ')
      reason=${reason:-no reason given}
      ;;
    *)
      last_result=failed reason="exit code $status"
      { echo "==> FAILED: $name" && tail -n 40 "$ledger/output"; } >>"$ledger/failures"
      ;;
  esac
  echo "==> $name: $last_result after $((SECONDS - started)) s"
  record check "$last_result" $((SECONDS - started)) "$name" "$reason"
}

# Succeeds if the latest check passed.
passed() { [[ $last_result == passed ]]; }

# note TEXT: prints the text, and shows it in the table if the check that calls it passes.
note() { echo "$*" | tee "$ledger/note"; }

# skip REASON: ends the check that calls it as skipped.
skip() {
  echo "$*"
  exit 77
}

# test_script COMMAND...: for the scripts in tests/, which exit with 4 when they cannot run. The
# same code of the program itself is an internal error.
test_script() {
  local status=0
  "$@" || status=$?
  return $((status == 4 ? 77 : status))
}

# explain_exit STATUS NAME: records a failure that no check has recorded.
explain_exit() {
  if (($1 != 0 && $(count failed) == 0)); then
    record check failed 0 "$2" "stopped with exit code $1"
  elif [[ ! -s $ledger/rows ]]; then
    record check failed 0 "$2" "recorded no check"
  fi
}

# run_part NAME: runs .ci/parts/NAME and records it, with its checks indented below it.
run_part() {
  local outer=$ledger started=$SECONDS result=passed
  local ledger=$outer/part
  rm -rf "$ledger" && mkdir "$ledger" && touch "$ledger/rows" "$ledger/failures"
  echo "==> part $1"
  CI_LEDGER=$ledger ".ci/parts/$1"
  explain_exit $? "$1"
  if (($(count failed))); then
    result=failed
  elif (($(count skipped))); then
    result=skipped
    (($(count passed) == 0)) || result=partial
  fi
  ledger=$outer
  record part $result $((SECONDS - started)) "$1"
  sed 's/\t/\t  /3' "$ledger/part/rows" >>"$ledger/rows"
  cat "$ledger/part/failures" >>"$ledger/failures"
}

# Often only the end of a log is kept, so the failures are repeated above the table.
summarise() {
  cat "$ledger/failures"
  echo "==> summary after $SECONDS s"
  awk -F '\t' '{ printf "%-30s %-8s %5d s%s\n", $4, $2, $3, ($5 == "" ? "" : "  " $5) }' \
    "$ledger/rows"
  echo "checks: $(count passed) passed, $(count failed) failed, $(count skipped) skipped"
}

finish() {
  local status=$? failed
  set +e
  explain_exit "$status" "${0##*/}"
  failed=$(count failed)
  if [[ -z $ledger_is_lent ]]; then
    summarise
    rm -rf "$ledger"
  fi
  exit $((failed > 0))
}

# Bash calls this wherever a command does not exist, also where the ERR trap does not reach: in
# functions, subshells, pipelines and conditions.
command_not_found_handle() {
  echo "$1: command not found" >&2
  record check failed 0 "line ${BASH_LINENO[0]}" "there is no command $1: exit code 127"
  return 127
}

# stray_failure STATUS LINE
stray_failure() {
  (($1 == 127 && $(count failed))) ||
    record check failed 0 "line $2" "a command outside a check ended with exit code $1"
}
trap finish EXIT
trap 'stray_failure $? $LINENO' ERR
trap 'exit 130' INT
trap 'exit 143' TERM

# ---- prerequisites: each ends the script, or the check that calls it, when it fails -------------

# quietly COMMAND...: prints the end of the command's output only if it fails.
quietly() {
  local output
  output=$("$@" 2>&1) || { tail -n 60 <<<"$output" && return 1; }
}

# need_packages GROUP: installs the missing packages of that group of .ci/packages.
need_packages() {
  local names name missing=() apt=(env DEBIAN_FRONTEND=noninteractive apt-get -q)
  # These groups need backports on Debian 12, which the launcher sets up.
  if [[ $1 == run || $1 == program || $1 == test ]]; then
    LOGARIUM_INSTALL=only ./logarium test || exit 1
    return
  fi
  mapfile -t names < <(awk -v group="$1" '$1 == group { print $2 }' .ci/packages)
  ((${#names[@]})) || { echo "packages: .ci/packages has no group $1" && exit 1; }
  if ! command -v apt-get >/dev/null; then
    echo "packages: there is no apt-get; install the equivalents of: ${names[*]}"
    return
  fi
  for name in "${names[@]}"; do
    [[ $(dpkg-query -W -f '${db:Status-Status}' "$name" 2>/dev/null) == installed ]] ||
      missing+=("$name")
  done
  ((${#missing[@]})) || return 0
  [[ $(id -u) == 0 ]] || apt=(sudo -n "${apt[@]}")
  echo "packages: installing with apt-get: ${missing[*]}"
  quietly "${apt[@]}" update || echo "packages: apt-get update reported errors; going on"
  quietly "${apt[@]}" -o DPkg::Lock::Timeout=600 install -y --no-install-recommends \
    "${missing[@]}" || exit 1
}

# need_program: exports LOGARIUM, the absolute path of the complete release program.
need_program() {
  if [[ -z ${LOGARIUM:-} ]]; then
    ./logarium serve --help >/dev/null || exit 1
    LOGARIUM=build/release/bin/logarium
  fi
  LOGARIUM=$(realpath -es -- "$LOGARIUM") || exit 1
  export LOGARIUM
}
