#!/usr/bin/env bash
# install.sh DIR [NAME...]: gets the named clients, by default all, from PyPI, Maven Central, the Go
# proxy and npm, in the versions of docs/reference/clients.md. It goes on after a failure and exits
# with 1 then.
# Nothing but the tests of the clients uses them:
#   LOGARIUM_TEST_CLIENTS=DIR python3 tests/live/foreign_clients_test.py
# shellcheck disable=SC2317  # the functions are called by name
set -u
target=$(mkdir -p "${1:?install.sh DIR}" && cd "$1" && pwd)
here=$(cd "$(dirname "$0")" && pwd)

python() {
  python3 -m venv "$target/venv" &&
    "$target/venv/bin/pip" install -q -r "$here/../../requirements.txt" aiokafka==0.15.0
}

# java FOLDER VERSION: Kafka's client and tools.
java() {
  mkdir -p "$target/$1/classes" && cp "$here/java/pom.xml" "$target/$1/" && rm -rf "${target:?}/$1/lib" &&
    (cd "$target/$1" &&
      mvn -q dependency:copy-dependencies -DoutputDirectory=lib -Dkafka.version="$2") &&
    javac -cp "$target/$1/lib/*" -d "$target/$1/classes" "$here"/java/*.java
}

# Kafka Streams, Kafka Connect and the tools that need the broker's classes.
kafka() {
  mkdir -p "$target/kafka" && cp "$here/kafka/pom.xml" "$target/kafka/" && rm -rf "${target:?}/kafka/lib" &&
    (cd "$target/kafka" && mvn -q dependency:copy-dependencies -DoutputDirectory=lib) &&
    javac -proc:none -cp "$target/kafka/lib/*" -d "$target/kafka/classes" "$here/kafka/WordCount.java"
}

# go_client FOLDER MODULE@VERSION
go_client() {
  mkdir -p "$target/go/$1.d" && cp "$here/go/$1"/*.go "$target/go/$1.d/" &&
    (cd "$target/go/$1.d" && { [[ -f go.mod ]] || go mod init client; } && go get "$2" &&
      go mod tidy && go build -o "../$1" .)
}

node_clients() {
  mkdir -p "$target/node" && cp "$here"/node/*.mjs "$target/node/" &&
    (cd "$target/node" && npm install --no-save --no-audit --no-fund --prefix . \
      kafkajs@2.2.4 @platformatic/kafka@2.20.0)
}

# The build makes this client only together with all tests.
librdkafka() {
  local flags
  [[ ! -x $(dirname "${LOGARIUM:-.}")/rdkafka_client ]] || return 0
  read -ra flags <<<"$(pkg-config --cflags --libs rdkafka++)"
  g++ -std=c++23 -O1 "$here/rdkafka_client.cpp" -o "$target/rdkafka_client" "${flags[@]}"
}

install_client() {
  case $1 in
    python | kafka | librdkafka) "$1" ;;
    java) java java 4.1.1 ;;
    java-3) java java-3 3.9.2 ;;
    franz) go_client franz github.com/twmb/franz-go@v1.22.6 ;;
    sarama) go_client sarama github.com/IBM/sarama@v1.63.0 ;;
    node) node_clients ;;
    *) echo "NAME is one of: ${all[*]}" && return 1 ;;
  esac
}

all=(python java java-3 kafka franz sarama node librdkafka)
shift
(($#)) || set -- "${all[@]}"
failed=0
for client in "$@"; do
  if install_client "$client" >"$target/install.log" 2>&1; then
    echo "installed: $client"
  else
    tail -n 20 "$target/install.log"
    echo "failed: $client"
    failed=1
  fi
done
exit $failed
