#!/usr/bin/env bash
# The determinism matrix fails when it must, and its shards leave out no run. It runs in a small
# repository of its own, with stubs in place of cmake and the programs.
set -u
root=$(cd "$(dirname "$(readlink -f "$0")")/../.." && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 1
mkdir -p bin scenarios/some tests/determinism/scenarios
cp "$root/tests/determinism/matrix.sh" tests/determinism/
touch scenarios/some/{a,b,c}.json tests/determinism/scenarios/storm.json
printf '#!/bin/sh\n' >bin/cmake
# A run whose command line matches ODD gives ODD_DIGEST, ODD_VERDICT and ODD_EXIT.
cat >bin/program <<'END'
#!/usr/bin/env bash
echo "$0 $*" >>calls
digest=1 verdict=pass status=0
if [[ -n ${ODD:-} && "$0 $*" =~ $ODD ]]; then
  digest=${ODD_DIGEST-1} verdict=${ODD_VERDICT:-pass} status=${ODD_EXIT:-0}
fi
echo "{\"verdict\": \"$verdict\", \"digest\": \"$digest\", \"events\": 7}"
exit "$status"
END
chmod +x bin/*
for build in release clang-debug clang-release; do
  mkdir -p "build/$build/bin" && cp bin/program "build/$build/bin/logarium-run"
done
unset "${!MATRIX_@}"
export PATH=$work/bin:$PATH CI_FULL=1 MATRIX_SEEDS=4 MATRIX_PRESETS="ci-release clang-debug"
failed=0

# expect TEXT STATUS PATTERN [VARIABLE=VALUE...]
expect() {
  local output status
  output=$(env "${@:4}" tests/determinism/matrix.sh 2>&1)
  status=$?
  ((status == $2)) && grep -qE -- "$3" <<<"$output" && return
  printf 'FAILED: %s: exit code %s\n%s\n' "$1" "$status" "$output"
  failed=1
}

for shard in 1 2; do expect "equal runs" 0 'all digests equal' MATRIX_SHARD=$shard/2; done
runs=$(grep clang-debug calls | sed 's/ --wire.*//; s/.*\///' | sort | paste -sd ,)
all="a.json,b.json,c.json$(printf ',storm.json --seed %s' 1 2 3 4)"
[[ $runs == "$all" ]] || { echo "FAILED: two shards ran $runs" && failed=1; }

expect "another digest in one build" 1 '^> scenarios/some/b.json seed=own exit=0 digest=2' \
  ODD='clang-debug.*b\.json' ODD_DIGEST=2
expect "another digest when serialised" 1 '^> .*storm.json seed=4 exit=0 digest=2' \
  ODD='seed 4 --wire' ODD_DIGEST=2
expect "another verdict" 1 '^> .*verdict=inconclusive' \
  ODD='clang-debug.*c\.json' ODD_VERDICT=inconclusive
expect "a storm that fails in all builds" 1 'storm.json --seed 3: exit 1' ODD='seed 3' ODD_EXIT=1
expect "a crash in all builds" 1 'a.json : exit 139' ODD='a\.json' ODD_EXIT=139
expect "no digest in any build" 1 'a.json : exit 0' ODD='a\.json' ODD_DIGEST=
expect "the second seed, which only optimised builds run" 1 '^> scenarios/some/a.json seed=1 ' \
  MATRIX_PRESETS="ci-release clang-debug clang-release" ODD_DIGEST=2 \
  ODD='clang-release.*a\.json --seed 1 --json'
expect "no storm seeds" 1 'MATRIX_SEEDS must be' MATRIX_SEEDS=0
expect "an empty shard" 1 'shard 9 has no scenario' MATRIX_SHARD=9/9
exit $failed
