#!/usr/bin/env bash
# install.sh DIR: gets the clients that the distribution does not have from PyPI, Maven Central, the Go
# proxy and npm, as far as their tools are here. Nothing but the test of the clients uses them:
#   LOGARIUM_TEST_CLIENTS=DIR python3 tests/live/foreign_clients_test.py
# shellcheck disable=SC2317  # the functions are called by name
set -u
target=$(mkdir -p "${1:?install.sh DIR}" && cd "$1" && pwd)
here=$(cd "$(dirname "$0")" && pwd)

python() {
  python3 -m venv "$target/venv" &&
    "$target/venv/bin/pip" install -q confluent-kafka kafka-python aiokafka \
      python-snappy lz4 zstandard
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

go_client() {
  mkdir -p "$target/go/$1.d" && cp "$here/go/$1"/*.go "$target/go/$1.d/" &&
    (cd "$target/go/$1.d" && { [[ -f go.mod ]] || go mod init client; } && go mod tidy &&
      go build -o "../$1" .)
}

node_clients() {
  mkdir -p "$target/node" && cp "$here"/node/*.mjs "$target/node/" &&
    (cd "$target/node" && npm install --no-save kafkajs @platformatic/kafka)
}

failed=0
for client in python "java java 4.1.1" "java java-3 3.9.2" kafka "go_client franz" "go_client sarama" node_clients; do
  # Without quotes: a function and its arguments.
  if $client >"$target/install.log" 2>&1; then
    echo "installed: $client"
  else
    echo "failed: $client: $(tail -1 "$target/install.log")"
    failed=1
  fi
done
exit $failed
