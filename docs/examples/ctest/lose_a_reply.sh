#!/bin/sh
# lose_a_reply.sh COMMAND...: the command's first order is stored, but the connection closes before
# the reply. It runs under `logarium lab --`, which sets the variable and gives the verdict.
set -e
curl -sS --noproxy '*' --fail-with-body "$LOGARIUM_CONTROL/faults" \
  -d '{"filter": {"from": "client(shop)", "api": "Produce", "messages": "response", "count": 1}}'
exec "$@"
