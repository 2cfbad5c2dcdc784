#!/usr/bin/env bash
# Both README commands on a machine that has only the toolchain: makes a minimal Debian with debootstrap, copies
# a clean clone of HEAD into it and runs `./logarium run SCENARIO` and `./logarium test` there through
# chroot. Prints the time of each. Needs root, debootstrap and micromamba; about 4 GB below $TMPDIR.
#
# usage: tests/clean_root.sh [--keep] [--user] [--ci] [--broken] [bookworm|trixie] [SCENARIO]
#   --keep   leave the root for a look; its path is printed
#   --user   run as a user with sudo instead of as root
#   --ci     run .ci/run there instead; its settings (docs/reference/ci.md) are passed on
#   --broken with broken third-party repositories: one that does not answer, one without a release
#            file, and a source list that apt cannot read
# shellcheck disable=SC2317  # `timed` calls the functions
set -u
script=clean_root
keep=no
ci=no
broken=no
user=root
suite=bookworm
scenario=scenarios/failover/leader-crash.json
for argument in "$@"; do
  case $argument in
    --keep) keep=yes ;;
    --user) user=visitor ;;
    --ci) ci=yes ;;
    --broken) broken=yes ;;
    bookworm | trixie) suite=$argument ;;
    *) scenario=$argument ;;
  esac
done
source=$(cd "$(dirname "$(readlink -f "$0")")/.." && pwd)
passed=(CI_FULL CI_BASE CI_TIDY_SECONDS FUZZ_SECONDS MATRIX_PRESETS MATRIX_SEEDS MATRIX_JOBS
  MATRIX_SCENARIO_S)
# shellcheck source=tests/support/debian_root.sh
. "$source/tests/support/debian_root.sh"

break_sources() {
  echo 'deb http://repository.invalid/debian stable main' >"$1/silent.list"
  echo "deb $mirror no-such-suite main" >"$1/absent.list"
  echo 'this is no source line' >"$1/unreadable.list"
}

furnish() {
  connect
  [[ $broken == no ]] || break_sources "$root/etc/apt/sources.list.d"
  chroot "$root" useradd -m visitor
  echo 'visitor ALL=(ALL) NOPASSWD: ALL' >"$root/etc/sudoers.d/visitor"
  # A clone when there is history, so that nothing of this work tree slips in; otherwise a copy.
  if git -C "$source" rev-parse -q --verify HEAD >/dev/null 2>&1; then
    git clone -q "$source" "$root/home/visitor/logarium" 2>"$top/clone.log" ||
      { cat "$top/clone.log"; return 1; }
  else
    mkdir "$root/home/visitor/logarium"
    tar -C "$source" --exclude=./build -cf - . | tar -C "$root/home/visitor/logarium" -xf -
  fi
  chown -R "$(stat -c '%u:%g' "$root/home/visitor")" "$root/home/visitor/logarium"
  [[ $user == visitor ]] || chown -R 0:0 "$root/home/visitor/logarium"
}

# inside COMMAND...: in the checkout within the root.
inside() {
  within "$user" HOME=/home/visitor sh -c 'cd /home/visitor/logarium && exec "$@"' sh "$@"
}

timed "debootstrap $suite" bootstrap || exit 125
timed "furnish" furnish || exit 125
timed "toolchain" add_toolchain || exit 125
failed=0
if [[ $ci == yes ]]; then
  timed ".ci/run" inside .ci/run
  exit
fi
timed "first start: ./logarium run $scenario" inside ./logarium run "$scenario" || failed=1
timed "later start: ./logarium run $scenario" inside ./logarium run "$scenario" || failed=1
timed "./logarium test" inside ./logarium test || failed=1
if ((failed)); then
  echo "clean_root: $suite as $user: FAILED"
else
  echo "clean_root: $suite as $user: both commands work"
fi
exit $failed
