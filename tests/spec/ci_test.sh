#!/usr/bin/env bash
# The two tiers of CI report failures and skips. They run in a small repository of their own, with
# stubs in place of the tools, so nothing is installed or compiled.
set -u
root=$(cd "$(dirname "$(readlink -f "$0")")/../.." && pwd)
command -v git >/dev/null || { echo "git is missing" && exit 4; }
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$work"/{bin,"check out"/{.ci/parts,engine,sim,viz,tests/determinism}}
cd "$work/check out" || exit 1
cp "$root"/.ci/{run,full,lib.sh,clang_tidy.py,packages} .ci/
unset CI_FULL CI_BASE CI_TIDY_SECONDS "${!GIT_@}"
export PATH=$work/bin:$PATH XDG_CACHE_HOME=$work/cache CALLS=$work/calls
export GIT_CONFIG_GLOBAL=/dev/null
failed=0

# stub FILE LINE...
stub() { printf '%s\n' '#!/usr/bin/env bash' "${@:2}" >"$1" && chmod +x "$1"; }
# shellcheck disable=SC2016  # the part expands this
part() { stub ".ci/parts/$1" "# About $1." 'source "$(dirname "$0")/../lib.sh"' "${@:2}"; }
commit() { git add -A && git -c user.name=test -c user.email=test@example.org commit -qm "$1"; }

# expect TEXT STATUS COMMAND... <PATTERNS: each pattern must match one of the last 40 lines of
# output, and the last pattern the last line.
expect() {
  local patterns pattern output status problem=
  mapfile -t patterns
  output=$("${@:3}" 2>&1)
  status=$?
  ((status == $2)) || problem="exit code $status"
  for pattern in "${patterns[@]}"; do
    tail -n 40 <<<"$output" | grep -qE -- "$pattern" || problem="no line matches $pattern"
  done
  [[ ${output##*$'\n'} =~ ${patterns[-1]} ]] || problem="another last line"
  [[ -z $problem ]] || { printf 'FAILED: %s: %s\n%s\n' "$1" "$problem" "$output" && failed=1; }
}

# shellcheck disable=SC2016  # the stubs expand these
{
  stub "$work/bin/apt-get" 'exit 100'
  stub "$work/bin/dpkg-query" 'echo installed'
  stub "$work/bin/actionlint"
  stub "$work/bin/shellcheck" 'exit "${SHELLCHECK_EXIT:-0}"'
  stub "$work/bin/cmake" 'mkdir -p build/tidy && echo [] >build/tidy/compile_commands.json'
  stub "$work/bin/clang-format-14" 'echo "clang-format version ${FORMAT_VERSION:-14}.0.6"'
  stub "$work/bin/clang-tidy-22" '[[ $1 != --version ]] || exit 0' 'echo "$4" >>"$CALLS"' \
    '[[ -z ${TIDY_HANGS:-} ]] || exec sleep 60' '! grep finding "$4"'
  stub logarium '[[ ${LOGARIUM_INSTALL:-} != only ]] || exit 0' \
    '[[ -z ${LOGARIUM_BUILD_ONLY:-} ]] || exit "${BUILD_EXIT:-0}"' \
    'echo "output of the tests" && exit "${TESTS_EXIT:-0}"'
  stub tests/determinism/matrix.sh '[[ -z ${CI_FULL:-} ]]'
}
echo /build/ >.gitignore
touch .clang-tidy engine/shared.hpp
echo '#include "engine/shared.hpp"' | tee engine/first.cpp >engine/second.cpp
part good-1 'check one true'
part good-2 'check two true' 'check client skip "no client here"'
git init -q -b main && commit base

# ---- first tier ---------------------------------------------------------------------------------

expect "checks without a base commit are skipped" 0 .ci/run <<'END'
^ruff +skipped .* lacks the base commit
^clang-tidy +skipped .* no base commit
^checks: 6 passed, 0 failed, 4 skipped$
END

sed -i -E "s/^(linted|typed)_after=.*/\1_after=$(git rev-parse HEAD)/" .ci/run
echo '// changed' >engine/shared.hpp
stub new.sh
commit change

expect "clang-tidy stops at its time limit" 0 env TIDY_HANGS=1 CI_TIDY_SECONDS=1 .ci/run <<'END'
^clang-tidy +skipped .* 1 of 1 files left
^checks: 9 passed, 0 failed, 1 skipped$
END
: >"$CALLS"
expect "a good change passes" 0 .ci/run <<'END'
^build +passed .* processor time [0-9]+ s, wall time [0-9]+ s; ccache served
^checks: 10 passed, 0 failed, 0 skipped$
END
mkdir -p build/release/Testing/Temporary
printf '%s\n' '1/2 Test: live: red_test' 'ok      one' 'FAILED  two' 'serving.Failure: 3 instead of 2' \
  'Test Failed.' '2/2 Test: live: green_test' 'Test Passed.' >build/release/Testing/Temporary/LastTest.log
expect "failed tests fail the tier, and later checks run" 1 env TESTS_EXIT=1 .ci/run <<'END'
^==> FAILED: tests
^1/2 Test: live: red_test$
^  FAILED  two$
^  serving.Failure: 3 instead of 2$
^tests +failed
^checks: 9 passed, 1 failed, 0 skipped$
END
expect "one includer of a header is checked, once" 0 paste -s "$CALLS" <<<'^engine/first.cpp$'
expect "a failed build skips what needs it" 1 env BUILD_EXIT=125 .ci/run <<'END'
^tests +skipped .* the build failed
^checks: 7 passed, 1 failed, 2 skipped$
END
expect "a linter's exit code is never a skip" 1 env SHELLCHECK_EXIT=77 .ci/run <<'END'
^checks: 9 passed, 1 failed, 0 skipped$
END
expect "another clang-format is skipped" 0 env FORMAT_VERSION=19 .ci/run <<'END'
^clang-format +skipped .* version 19
^checks: 9 passed, 0 failed, 1 skipped$
END
expect "CI_FULL=1 adds the second tier" 0 env CI_FULL=1 .ci/run <<'END'
^checks: 12 passed, 0 failed, 1 skipped$
END
echo '// finding' >>engine/first.cpp
expect "a finding of clang-tidy fails the tier" 1 .ci/run <<'END'
^clang-tidy +failed
^checks: 9 passed, 1 failed, 0 skipped$
END

# ---- second tier --------------------------------------------------------------------------------

part bad 'check broken false' 'check later true'
part empty
part stopped 'check early true' 'need_packages no-such-group' 'check late true'
stub .ci/parts/without-lib '# It does not source the library.'

expect "a prefix selects parts, and skips are listed" 0 .ci/full good <<'END'
^good-1 +passed
^good-2 +partial
^  client +skipped .* no client here
^checks: 2 passed, 0 failed, 1 skipped$
END
expect "a failed check fails its part and the tier" 1 .ci/full bad good-1 <<'END'
^bad +failed
^checks: 2 passed, 1 failed, 0 skipped$
END
expect "a part without checks fails" 1 .ci/full empty without-lib <<'END'
^  empty +failed .* recorded no check
^  without-lib +failed .* recorded no check
^checks: 0 passed, 2 failed, 0 skipped$
END
expect "a part that stops early fails" 1 .ci/full stopped <<<'^checks: 1 passed, 1 failed'
expect "a part runs alone" 1 .ci/parts/bad <<<'^checks: 1 passed, 1 failed, 0 skipped$'
expect "no argument means all parts" 1 .ci/full <<<'^checks: 4 passed, 4 failed, 1 skipped$'
expect "an unknown part is refused" 2 .ci/full good-1 goo <<<"no part 'goo'.* bad empty good-1"
expect "the help describes the parts" 0 .ci/full --help <<<'without-lib +It does not source'

part codes 'check program sh -c "exit 4"' 'check script test_script sh -c "echo no kcat; exit 4"'
expect "exit code 4 is a skip for a test script only" 1 .ci/full codes <<'END'
^  program +failed
^  script +skipped .* no kcat
^checks: 0 passed, 1 failed, 1 skipped$
END
part typos 'chekc one true' 'check two' 'check three true'
expect "a mistyped line and a check without a command fail" 1 .ci/full typos <<'END'
^  line 4 +failed .* exit code 127
^  two +failed
^checks: 1 passed, 2 failed, 0 skipped$
END
part hidden 'steps() { tru; true; }' 'check one steps' '(chekc two false; true)' 'cdd / && true'
expect "a mistyped command fails wherever it stands" 1 .ci/full hidden <<'END'
^  line 4 +failed .* no command tru
^  line 6 +failed .* no command chekc
^  line 7 +failed .* no command cdd
^checks: 1 passed, 3 failed, 0 skipped$
END

for file in "$root"/.ci/parts/*; do
  [[ -x $file && $(sed -n 2p "$file") == "# "[A-Za-z]* ]] ||
    { echo "FAILED: $file must be executable, with a description in line 2" && failed=1; }
done
exit $failed
