#!/usr/bin/env bash
# docs/package/build.sh with a fake compiler and fake programs: each wrong result must stop it.
set -u
root=$(cd "$(dirname "$(readlink -f "$0")")/../.." && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 1
mkdir -p bin docs/package scenarios/{bench,chaos} build/package/bin
cp "$root/docs/package/build.sh" docs/package/
touch scenarios/bench/s0.json scenarios/chaos/{first,second}.json

cat >bin/cmake <<'END'
#!/bin/bash
[[ $* != "${BROKEN:-}" ]]
END
# WRONG is what goes wrong, in scenarios/chaos/first.json.
cat >build/package/bin/logarium <<'END'
#!/bin/bash
[[ $0 != *-run || $WRONG == "no profile" ]] || touch build/package/unit.gcda
case "$2 ${0##*/} $WRONG" in
  *first.json*" logarium digest") echo '{"digest": "ff"}' ;;
  *first.json*" no digest") echo '{}' ;;
  *first.json*" verdict") echo '{"digest": "00"}' && exit 1 ;;
  *) echo '{"digest": "00"}' ;;
esac
END
chmod +x bin/cmake build/package/bin/logarium
cp build/package/bin/logarium{,-run}

failed=0
# expect STATUS TEXT WRONG
expect() {
  local out status
  out=$(WRONG=$3 PATH=$work/bin:$PATH docs/package/build.sh 1 2>&1)
  status=$?
  if [[ $status != "$1" || $out != *"$2"* ]]; then
    printf 'FAILED: %s: exit %s\n%s\n' "$3" "$status" "$out"
    failed=1
  fi
}
expect 0 "building by the profile" nothing
expect 1 "the runs left no profile" "no profile"
expect 1 "has other digests" digest
expect 1 "first.json did not end as expected" "no digest"
expect 1 "first.json did not end as expected" verdict
BROKEN="--preset package" expect 1 "building by the profile" configure
BROKEN="--build build/package -j 1 --target logarium logarium-viewer logarium_library" \
  expect 1 "building by the profile" "optimised build"
BROKEN="--build build/package -j 1 --target logarium-run" expect 1 "instrumented" build
exit $failed
