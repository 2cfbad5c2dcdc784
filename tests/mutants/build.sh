#!/usr/bin/env bash
# Copies the checkout, plants all bugs in the copy and builds FOLDER/build/release/bin/logarium-run.
#   tests/mutants/build.sh FOLDER
set -euo pipefail

here=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")" && pwd)
if (($# != 1)) || [[ -n $(ls -A -- "$1" 2>/dev/null) ]]; then
  echo "usage: tests/mutants/build.sh FOLDER, which is new or empty" >&2
  exit 2
fi
mkdir -p -- "$1"
(cd -- "$here/../.." && git ls-files -z | tar --null -T - -cf -) | tar -C "$1" -xf -
cd -- "$1"
# Without a repository above it `git apply` takes paths from the current folder.
export GIT_CEILING_DIRECTORIES=${PWD%/*} CCACHE_BASEDIR=$PWD CCACHE_NOHASHDIR=1
find "$here/patches" -name '*.patch' -exec git apply {} +
grep -rlZ 'BUG(' engine | xargs -0 sed -i '1i #include "tests/mutants/bug.hpp"'
cmake --preset "${LOGARIUM_PRESET:-release}"
cmake --build build/release -j "$(nproc)" --target logarium-run
