#!/bin/sh
# Writes 100 records, kills the leader of orders-0, and writes 100 more.
set -e
post() { curl -sS --fail-with-body --noproxy '*' "$LOGARIUM_CONTROL/$1" -d "$2" > /dev/null; }
application() {
  seq "$1" "$2" | ./logarium produce orders --bootstrap-server "$KAFKA_BOOTSTRAP_SERVERS"
}

application 1 100
post faults '{"label": "kill", "crash": "leader(orders-0)"}'
post faults '{"expire": "kill.target"}'    # end the dead broker's session now, not after 9 s
application 101 200
