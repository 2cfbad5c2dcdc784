# shellcheck shell=bash
# For the parts that need Java, Go, Node.js or Apache Kafka. It sources lib.sh, provides the program
# and the distribution's clients, and names the folder for downloads.
# shellcheck source=.ci/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
need_packages clients
tests/make_venv.sh || exit 1
need_program
foreign=$root/build/foreign
mkdir -p "$foreign" || exit 1
export PYTHONDONTWRITEBYTECODE=1

# need_tool LEAST COMMAND...: the first number that the command prints must be that version or later.
need_tool() {
  local version
  version=$("${@:2}" 2>/dev/null | grep -oE '[0-9]+([.][0-9]+)*' | head -n 1)
  printf '%s\n' "$1" "${version:-0}" | sort -CV ||
    { echo "this part needs $2 $1 or newer on the PATH; found ${version:-none}" && exit 1; }
}

need_java() {
  need_tool 25 javac --version
  need_tool 3.10 mvn --batch-mode --version
  # Maven runs for seconds, which is too short for the second compiler to pay off.
  export MAVEN_OPTS="${MAVEN_OPTS:-} -XX:TieredStopAtLevel=1"
}

need_node() { need_tool 26 node --version; }

need_go() { need_tool 1.27 go version; }

# need_clients NAME...: installs those clients of tests/live/clients/install.sh, or ends the part.
need_clients() {
  check "install" tests/live/clients/install.sh "$foreign" "$@"
  passed || exit 1
}
