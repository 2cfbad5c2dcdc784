#!/usr/bin/env bash
# The Debian package on a machine that has nothing else: makes it, installs it in a minimal Debian, and
# uses it there without the checkout: a scenario must have the digest that it has here, a live cluster
# takes records, the viewer draws a picture without a display, and docs/examples/cmake-project builds
# and passes its tests. Needs root, debootstrap, micromamba and about 2 GB below $TMPDIR.
#
# usage: tests/package_root.sh [--keep] [--fetch] [bookworm|trixie]
#   --keep   leave the root for a look; its path is printed
#   --fetch  besides, build the project here with Logarium fetched from a git repository, with nothing
#            installed
# For another release than this machine's the package is made in a minimal Debian of that release.
# shellcheck disable=SC2317  # `timed` calls the functions
set -u
script=package_root
keep=no
fetch=no
suite=bookworm
for argument in "$@"; do
  case $argument in
    --keep) keep=yes ;;
    --fetch) fetch=yes ;;
    bookworm | trixie) suite=$argument ;;
    *) echo "package_root: what is $argument?" >&2 && exit 125 ;;
  esac
done
source=$(cd "$(dirname "$(readlink -f "$0")")/.." && pwd)
passed=(STORY DIGEST)
# shellcheck source=tests/support/debian_root.sh
. "$source/tests/support/debian_root.sh"
export STORY=failover/leader-crash.json DIGEST

new_root() { bootstrap && connect; }

make_package() {
  local here=
  if [[ $(. /etc/os-release && echo "$VERSION_CODENAME") == "$suite" ]]; then
    here=$("$source/logarium" package) || return
  else
    new_root && add_toolchain && git clone -q "$source" "$root/logarium" || return
    here=$root$(within root /logarium/logarium package) || return
  fi
  cp "$here" "$top/" && here=${here##*/}
  if [[ -d $root ]]; then
    umount -l "$root/proc" "$root/dev" && mv "$root" "$top/builder"
  fi
  package=$here
  dpkg-deb --info "$top/$package"
}

install_package() {
  cp "$top/$package" "$root/" && within root apt-get -q update &&
    within root DEBIAN_FRONTEND=noninteractive apt-get -q install -y --no-install-recommends "/$package"
}

run_scenario() {
  # shellcheck disable=SC2016  # for the shell inside
  within nobody sh -ec 'cd /
    logarium run "$STORY"
    logarium run "$STORY" --json | grep -F "\"digest\": \"$DIGEST\""'
}

serve() {
  # shellcheck disable=SC2016
  within nobody sh -ec 'cd "$(mktemp -d)" && mkfifo ready
    logarium serve --port 0 --json >ready 2>log & cluster=$!
    read -r line <ready
    at=$(echo "$line" | sed "s/.*\"bootstrap\":\"\([^\"]*\)\".*/\1/")
    logarium topics create orders --bootstrap-server "$at"
    seq 1000 | logarium produce orders --bootstrap-server "$at"
    logarium consume orders --from-beginning --exit-at-end --bootstrap-server "$at" | sort -n >read
    seq 1000 | cmp - read && echo "all 1000 records were read"
    kill "$cluster" && wait "$cluster"'
}

draw() {
  # shellcheck disable=SC2016
  within nobody sh -ec 'cd / && logarium view "$STORY" --at 12.5s --shot /tmp/cluster.png' &&
    [[ $(head -c 4 "$root/tmp/cluster.png" | tail -c 3) == PNG ]] && ls -l "$root/tmp/cluster.png"
}

build_project() {
  cp -r "$source/docs/examples/cmake-project" "$root/tmp/project" &&
    within root DEBIAN_FRONTEND=noninteractive apt-get -q install -y --no-install-recommends \
      make libc6-dev man-db >"$top/tools.log" && add_toolchain &&
    within root sh -ec 'cd /tmp/project && cmake -B build -DFETCHCONTENT_FULLY_DISCONNECTED=ON
      cmake --build build && ctest --test-dir build --output-on-failure'
}

remove_package() {
  within root apt-get -q purge -y logarium >"$top/purge.log" &&
    ! find "$root/usr" "$root/etc" "$root/var/lib/logarium" -name '*logarium*' 2>/dev/null | grep .
}

# The sources from a git repository, into a project that has its own tests, build type and folders.
fetch_project() {
  git clone -q "$source" "$top/repository" && git -C "$top/repository" checkout -q -B main &&
    cp -r "$source/docs/examples/cmake-project" "$top/project" &&
    cmake -S "$top/project" -B "$top/project/build" -DCMAKE_BUILD_TYPE=Release \
      -DLOGARIUM_REPOSITORY="$top/repository" -DFETCHCONTENT_TRY_FIND_PACKAGE_MODE=NEVER &&
    cmake --build "$top/project/build" -j "$(nproc)" &&
    ctest --test-dir "$top/project/build" --output-on-failure
}

failed=0
DIGEST=$("$source/logarium" run "scenarios/$STORY" --json | sed -n 's/.*"digest": "\(.*\)",/\1/p')
timed "the package for $suite" make_package || exit 125
timed "debootstrap $suite" new_root || exit 125
timed "install $package" install_package || exit 1
timed "a scenario of the library" run_scenario || failed=1
timed "a live cluster" serve || failed=1
timed "a picture" draw || failed=1
timed "a project that uses the library" build_project || failed=1
timed "removal" remove_package || failed=1
if [[ $fetch == yes ]]; then timed "a project that fetches the sources" fetch_project || failed=1; fi
if ((failed)); then
  echo "package_root: $package: FAILED"
else
  echo "package_root: $package: all of it works"
fi
exit $failed
