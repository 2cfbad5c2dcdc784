# shellcheck shell=bash
# Shared by the parts that run tests under a sanitizer. They do not use the objects of the fuzz
# preset, whose coverage counters slow down every test.
# shellcheck source=.ci/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
need_packages ci
need_packages test

# build_programs PRESET GREP_ARGUMENT...: builds the programs in bin/ whose names grep selects.
build_programs() {
  local targets
  quietly cmake --preset "$1" -DLOGARIUM_UNITY=ON -DLOGARIUM_SKIP_FAILS=ON || return 1
  mapfile -t targets < <(ninja -C "build/$1" -t targets all |
    sed -nE 's|^bin/([^:]+): .*EXECUTABLE_LINKER.*|\1|p' | grep -E "${@:2}")
  ((${#targets[@]})) || { echo "no program matches ${*:2}" && return 1; }
  # The test of the installation needs the library beside the program.
  [[ " ${targets[*]} " != *" logarium "* ]] || targets+=(logarium_library)
  quietly cmake --build --preset "$1" -j "$(nproc)" --target "${targets[@]}"
}

# asan_tests CTEST_ARGUMENT...: runs these tests if the check before, their build, passed.
asan_tests() {
  passed || skip "the build failed"
  ctest --preset asan-ubsan -j "$(nproc)" "$@" || return 1
}

# other_tests SHARD SHARDS: a share of the tests that the parts for engine, sim and viz leave.
other_tests() {
  check build build_programs asan-ubsan -v '^(unit_|bench_|viz$)'
  # The whole scenario library is too slow for the time limit of one test.
  check tests asan_tests -E '^(unit_|viz[:_]|spec: library_test)' -I "$1,,$2"
}
