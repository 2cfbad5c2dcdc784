#!/usr/bin/env bash
# The launcher, tried on a make-believe machine: its tools (apt-get, dpkg-query, cmake, sudo, ...) are
# small fakes that note their calls, so no package is touched and nothing is compiled. What a real
# machine adds is tried by tests/clean_root.sh.
set -u
root=$(cd "$(dirname "$(readlink -f "$0")")/../.." && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
checks=0
failed=0

# check TEXT COMMAND...: the command must succeed.
check() {
  checks=$((checks + 1))
  if ! "${@:2}"; then
    failed=$((failed + 1))
    echo "FAILED: $machine: $1"
    sed 's/^/    stderr: /' "$at/stderr"
    sed 's/^/    call: /' "$at/calls"
  fi
}
equal() { [[ $1 == "$2" ]] || { echo "    have: $1" && echo "    want: $2" && false; }; }
said() { grep -qF -- "$1" "$at/stderr"; }
called() { grep -qF -- "$1" "$at/calls"; }
ran() { equal "$(<"$at/calls.ran")" "$1"; }
not() { ! "$@"; }

fake() { cat >"$at/bin/$1" && chmod +x "$at/bin/$1"; }

# new_machine NAME: a checkout in a path with spaces, and a PATH that holds fakes before the rest.
new_machine() {
  machine=$1
  at=$work/$1
  home="$at/check out"
  mkdir -p "$at/bin" "$at/elsewhere" "$home/sim/cli" "$home/engine" "$home/.ci"
  : >"$at/calls"
  : >"$at/stderr"
  cp "$root/logarium" "$home/" && cp "$root/.ci/packages" "$home/.ci/"
  touch "$home/sim/cli/main.cpp" "$home/CMakeLists.txt" "$home/CMakePresets.json"
  export CALLS=$at/calls CHECKOUT=$home MISSING="" CATCH2=3.4.0 BOOST=1.83.0 REMOVED="" UPDATE=ok SOURCES=ok
  fake id <<<'#!/bin/bash
echo "${FAKE_UID:-0}"'
  fake dpkg-query <<<'#!/bin/bash
shift 3
for name in "$@"; do
  [[ " $MISSING " == *" $name "* ]] || printf "installed=%s " "$name"
done'
  fake apt-cache <<<'#!/bin/bash
case "$*" in
  *madison*libcatch2*) [[ -z $CATCH2 ]] || echo "libcatch2-dev | $CATCH2 | http://deb main" ;;
  *madison*libboost*) [[ -z $BOOST ]] || echo "libboost | $BOOST | http://deb main" ;;
esac'
  fake apt-get <<<'#!/bin/bash
echo "apt-get $*" >>"$CALLS"
echo "noise of apt-get"
case "$*" in
  *indextargets*) [[ $SOURCES == ok ]] ;;
  *" -s install"*) [[ -z $REMOVED ]] || echo "Remv $REMOVED [1.0]" ;;
  *update*) [[ $UPDATE == ok ]] || { echo "E: The repository is broken"; exit 100; } ;;
  *install*) [[ ${INSTALL:-ok} == ok ]] || exit 100 ;;
esac'
  fake sudo <<<'#!/bin/bash
echo "sudo $*" >>"$CALLS"
[[ $1 == -n ]] && exit "${SUDO_ASKS:-0}"
exec "$@"'
  fake g++ <<<'#!/bin/bash
echo "g++ (Debian 1.0.0-1) ${GCC:-16.2.0}"'
  fake make_venv.sh <<<'#!/bin/bash
echo "make_venv.sh" | tee -a "$CALLS"
exit "${VENV:-0}"'
  mkdir "$home/tests" && mv "$at/bin/make_venv.sh" "$home/tests/"
  fake cmake <<<'#!/bin/bash
[[ $1 != --version ]] || { echo "cmake version ${CMAKE:-4.10.0}" && exit; }
echo "cmake $* in $PWD" >>"$CALLS"
echo "noise of cmake"
build=$CHECKOUT/build/release
case "$*" in
  *--preset*) [[ ${CONFIGURE:-ok} == ok ]] || exit 1
    printf "build bin/%s: \n" logarium-run ${PROGRAMS-logarium} >"$build/build.ninja"
    echo "CMAKE_HOME_DIRECTORY:INTERNAL=$CHECKOUT" >"$build/CMakeCache.txt"
    echo "LOGARIUM_TESTS:BOOL=OFF" >>"$build/CMakeCache.txt" ;;
  *--build*) [[ ${BUILD:-ok} == ok ]] || exit 1
    sleep "${BUILD_S:-0}"
    mkdir -p "$build/bin"
    all="$*"
    [[ $all == *--target* ]] || all="--target logarium"
    for name in ${all#*--target}; do
      printf "%s\n" "#!/bin/bash" "printf \"%s|\" \"\$PWD\" \"\$@\"" "cat" \
        "echo $name >\"$CALLS.ran\"" "exit 7" >"$build/bin/new"
      chmod +x "$build/bin/new" && mv "$build/bin/new" "$build/bin/$name"
    done ;;
esac'
  fake ctest <<<'#!/bin/bash
echo "ctest $*" >>"$CALLS"
echo "100% tests passed"
exit "${CTEST:-0}"'
}

# start ARGUMENTS...: runs the launcher in another folder; sets out and status.
start() {
  out=$(cd "$at/elsewhere" && PATH="$at/bin:$PATH" "${launcher:-$home/logarium}" "$@" \
    2>"$at/stderr" <<<"${input:-}")
  status=$?
}
unset CI LOGARIUM_INSTALL LOGARIUM_PRESET LOGARIUM_BUILD_ONLY

new_machine "first start"
input="typed" start run "a b.json" --json
check "stdout, stdin, folder and arguments are the program's" \
  equal "$out" "$at/elsewhere|run|a b.json|--json|typed"
check "the exit code is the program's" equal "$status" 7
check "nothing is installed when nothing is missing" not called "apt-get"
check "only the command run is built" called "--target logarium-run in"
: >"$at/calls"
start run x
check "a later start calls neither cmake nor dpkg" equal "$(<"$at/calls")" ""
sleep 0.01 && touch "$home/engine/new.cpp"
start run x
check "a new source file is built" called "cmake --build"
begin=$(date +%s%N)
for _ in 1 2 3 4 5; do start run x; done
took=$((($(date +%s%N) - begin) / 5000000))
check "a later start costs under 200 ms (it took $took)" test "$took" -lt 200
mv "$home" "$home 2" && home="$home 2" && export CHECKOUT=$home && : >"$at/calls"
start run x
check "a moved checkout is configured afresh" called "--fresh"

new_machine "tools that are too old"
export MISSING=libfmt-dev
GCC=12.2.0 start run x
check "the compiler: 125" equal "$status" 125
check "both versions are said" said "needs g++ 16 or newer on the PATH; found 12.2"
CMAKE=4.3.9 start run x
check "so are those of CMake" said "needs cmake 4.4 or newer on the PATH; found 4.3"
check "nothing is installed or built" equal "$(<"$at/calls")" ""

new_machine "symbolic link"
ln -s "$home/logarium" "$at/bin/lg" && ln -s lg "$at/bin/logarium-link"
launcher=$at/bin/logarium-link start run x
check "links are resolved" equal "$out" "$at/elsewhere|run|x|"

new_machine "three starts at once"
export BUILD_S=0.4
for i in 1 2 3; do (cd / && PATH="$at/bin:$PATH" "$home/logarium" run "$i" >"$at/out$i" \
  2>>"$at/stderr" </dev/null) & done
wait
unset BUILD_S
check "one builds" equal "$(grep -c 'cmake --build' "$at/calls")" 1
check "all run" equal "$(cat "$at"/out?)" "/|run|1|/|run|2|/|run|3|"
check "the waiting ones say so" said "another launcher is building"

new_machine "packages missing, as root"
export MISSING="libfmt-dev ccache libcatch2-dev" REMOVED=libold-dev
start run x
check "what is missing is said" said "missing packages: libfmt-dev"
check "and how" said "running: apt-get install -y --no-install-recommends libfmt-dev ccache"
check "removals are announced" said "REMOVES these packages: libold-dev"
check "apt-get installs it" called "install -y --no-install-recommends libfmt-dev ccache"
check "run needs no Catch2" not called "libcatch2"
check "and no Python" not called make_venv.sh
check "stdout stays the program's" equal "$out" "$at/elsewhere|run|x|"

boost=libboost-dev
if [[ $(. /etc/os-release && echo "$VERSION_CODENAME") == bookworm ]]; then boost=libboost1.83-dev; fi
new_machine "Boost is missing"
export MISSING=$boost REMOVED=libboost1.74-dev
PROGRAMS="" start run x
check "run needs no Boost" not called apt-get
check "and works without it" equal "$status" 7
PROGRAMS="" LOGARIUM_INSTALL=no start serve
check "another command without Boost: 125" equal "$status" 125
check "and it names the package" said "package $boost"
start serve
check "the build is configured with it then" ran logarium
check "a Boost that is new enough is installed" \
  called "install -y --no-install-recommends $boost"
check "the older one's removal is announced" said "REMOVES these packages: libboost1.74-dev"

new_machine "each command builds what it needs"
export PROGRAMS="logarium logarium-viewer"
start run x
start topics list
check "the reason for another build is said" said "this command needs logarium: the first"
check "a later command gets the whole program" ran logarium
start run x --verify
check "so does run --verify" ran logarium
start view "a b.json" --at 3s
check "view builds the viewer alone" called "--target logarium-viewer in"
check "and starts it without the verb" equal "$out" "$at/elsewhere|a b.json|--at|3s|"
start view --attach localhost:1
check "view --attach builds both" called "--target logarium logarium-viewer in"
check "and starts the program" equal "$out" "$at/elsewhere|view|--attach|localhost:1|"
sleep 0.01 && touch "$home/engine/new.cpp"
start run x
: >"$at/calls"
start topics list
check "a build for run leaves no stale program in use" called "--target logarium in"
unset PROGRAMS

new_machine "installing only"
export MISSING=libcatch2-dev
LOGARIUM_INSTALL=only start test
check "packages are installed" called "install -y --no-install-recommends libcatch2-dev"
check "nothing is built" not called cmake
check "0" equal "$status" 0

new_machine "sudo"
export MISSING=libfmt-dev
FAKE_UID=1000 start run x
check "sudo installs" called "sudo env DEBIAN_FRONTEND=noninteractive"
: >"$at/calls" && rm -r "$home/build"
FAKE_UID=1000 SUDO_ASKS=1 start run x
check "a password without a terminal: 125" equal "$status" 125
check "and the command to run by hand" said "as root, run:  apt-get update && apt-get install"

new_machine "neither root nor sudo"
export MISSING=libfmt-dev
rm "$at/bin/sudo"
mkdir "$at/tools"
for tool in bash env cat sed awk find readlink mkdir flock touch cp tr grep nproc rm chmod sleep mv sort; do
  ln -s "$(command -v $tool)" "$at/tools/"
done
out=$(PATH="$at/bin:$at/tools" FAKE_UID=1000 "$home/logarium" run x 2>"$at/stderr")
status=$?
check "125" equal "$status" 125
check "the reason is said" said "this user is not root, and there is no sudo"
check "and what to do" said "as root, run:"

new_machine "installing switched off"
export MISSING=libfmt-dev
LOGARIUM_INSTALL=no start run x
check "nothing is installed" not called "apt-get"
check "it says what is missing" said "missing packages: libfmt-dev"
check "it goes on" equal "$status" 7

new_machine "a broken repository"
export MISSING=libfmt-dev UPDATE=broken
start run x
check "it is said" said "E: The repository is broken"
check "it goes on" equal "$status" 7
rm -r "$home/build"
SOURCES=unreadable start run x
check "unreadable sources are set aside" called "Dir::Etc::SourceParts="
check "it goes on without them" equal "$status" 7

new_machine "failures"
export MISSING=libfmt-dev
INSTALL=fails start run x
check "apt-get fails: 125" equal "$status" 125
export MISSING=""
CONFIGURE=fails start run x
check "cmake fails: 125" equal "$status" 125
BUILD=fails start run x
check "the compiler fails: 125" equal "$status" 125
check "nothing on stdout" equal "$out" ""

new_machine "bench live"
export MISSING=librdkafka-dev
start run x
check "run needs no librdkafka" not called "librdkafka"
: >"$at/calls"
PROGRAMS="logarium live_bench" start bench live --rounds 1
check "what it needs is installed" called "install -y --no-install-recommends librdkafka-dev"
check "the build is configured with it" called "--preset"
check "and built besides the program" called "--target logarium live_bench"
check "the program gets the arguments" equal "$out" "$at/elsewhere|bench|live|--rounds|1|"
: >"$at/calls"
start bench live
check "a later start calls neither cmake nor dpkg" equal "$(<"$at/calls")" ""
start bench G1
check "bench alone needs no librdkafka" not called apt-get
check "and is the program's" called "--target logarium in"
rm -r "$home/build"
LOGARIUM_INSTALL=no start bench live
check "without librdkafka: 125" equal "$status" 125
check "and it says what is missing" said "package librdkafka-dev"

new_machine "package"
export MISSING="dpkg-dev libimgui-dev"
fake cpack <<<'#!/bin/bash
echo "cpack $*" >>"$CALLS"
echo "CPack: Create package"
[[ ${CPACK:-ok} == ok ]] || exit 1
echo "CPack: - package: /there/logarium_1_amd64.deb generated."'
mkdir -p "$home/docs/package"
fake build.sh <<<'#!/bin/bash
echo "build.sh $*" >>"$CALLS"
[[ ${BUILD:-ok} == ok ]]'
mv "$at/bin/build.sh" "$home/docs/package/"
BUILD=fails PROGRAMS="logarium logarium-viewer" start package
check "its build fails: 125" equal "$status" 125
check "and no package is made" not called "cpack"
PROGRAMS="logarium logarium-viewer" start package
check "what it needs is installed, for the viewer, too" called "libimgui-dev dpkg-dev"
check "the optimised build is packed" called "--config $home/build/package/CPackConfig.cmake"
check "stdout is the path of the package" equal "$out" "/there/logarium_1_amd64.deb"
check "0" equal "$status" 0
CPACK=fails start package
check "cpack fails: 125" equal "$status" 125
check "and its messages are shown" said "CPack: Create package"
: >"$at/calls"
start package --help
check "arguments are refused" said "package takes no arguments"
check "before anything is built" equal "$(<"$at/calls")" ""

new_machine "test"
export MISSING=libcatch2-dev
start test -R log
check "the first line says how long it takes" \
  grep -qE '^logarium: building takes about [0-9]+ min.*tests take about [0-9]+ min' \
  <(head -n 1 "$at/stderr")
check "Catch2 comes with test" called "install -y --no-install-recommends libcatch2-dev"
check "everything is built" called "build/release -j"
check "no target is named" not called "--target"
check "arguments go to ctest" called "-R log"
check "stdout is ctest's" equal "$out" "100% tests passed"
check "the libraries of Python are installed" called make_venv.sh
VENV=1 start test
check "if that fails: 125" equal "$status" 125
CTEST=8 start test
check "failing tests: 1" equal "$status" 1
CI=true start test
check "in CI a skipped test fails" called "-DLOGARIUM_SKIP_FAILS=ON"

echo "$checks checks, $failed failed"
exit $((failed > 0))
