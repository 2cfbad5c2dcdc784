# shellcheck shell=bash
# For the parts that need Java, Go, Node.js or Apache Kafka. It sources lib.sh, provides the program
# and the distribution's clients, and names the folder for downloads.
# shellcheck source=.ci/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
need_packages clients
need_program
foreign=$root/build/foreign
mkdir -p "$foreign" || exit 1
export PYTHONDONTWRITEBYTECODE=1

# A toolchain on the PATH is kept: its packages may conflict with the distribution's.
have() { hash "$@" 2>/dev/null; }

need_java() {
  have javac mvn || need_packages java
  # Maven runs for seconds, which is too short for the second compiler to pay off.
  export MAVEN_OPTS="${MAVEN_OPTS:-} -XX:TieredStopAtLevel=1"
}

need_node() { have node npm || need_packages node; }

# The Go clients need Go 1.26. Go 1.21 and later can download it as a module. Debian 12 has such a
# Go in bookworm-backports, which the launcher sets up for the program.
need_go() {
  local minor=0
  if have go; then minor=$(go env GOVERSION | sed -E 's/^go1[.]([0-9]+).*/\1/'); fi
  if ((minor < 21)) && grep -qs '^VERSION_CODENAME=bookworm' /etc/os-release; then
    need_packages program
    need_packages go-bookworm
    PATH=/usr/lib/go-1.22/bin:$PATH
  elif ((minor < 21)); then
    need_packages go
  fi
  if ((minor < 26)); then export GOTOOLCHAIN=go1.26.8; fi
  go version || exit 1
}

# need_clients NAME...: installs those clients of tests/live/clients/install.sh, or ends the part.
need_clients() {
  check "install" tests/live/clients/install.sh "$foreign" "$@"
  passed || exit 1
}
