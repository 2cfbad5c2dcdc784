#!/usr/bin/env python3
"""group_clients.py DIR [CLIENT...]

Takes every client that can be in a group through the steps of group_steps.py, and Apache Kafka's
tool for groups through those of kafka_groups_tool.py; prints a table of the results for
docs/reference/clients.md. What the registries have is installed into DIR first if it is not there.
$LOGARIUM names the program. The exit code is 1 when a step fails, else 4 when a client is
missing."""

import os
import pathlib
import subprocess
import sys
import tempfile

import group_steps
import kafka_groups_tool
from processes import CLIENTS, Cluster
from serving import PATIENCE_S

def version(client):
    done = subprocess.run([*client.command, 'version'], text=True, capture_output=True,
                          timeout=PATIENCE_S)
    return done.stdout.strip() or 'unknown'

def row(cluster, client, steps, tried):
    """A line of a table, and whether all went well."""
    # The same client of another version has a suffix.
    name = client.name.removesuffix('-new').removesuffix('-3')
    if client.missing:
        return [name, '', *('' for _ in steps), f'not installed: {client.missing}'], True
    outcome = tried(cluster, client)
    known = bool(outcome.failure and client.groups_fault and outcome.passed == ['join', 'leave'])
    passed = ['yes' if step in outcome.passed else 'no' for step in steps]
    result = 'known ' if known else 'FAILED' if outcome.failure else 'ok    '
    print(f'{result}  {client.name}: {outcome.failure or outcome.told}', file=sys.stderr)
    if outcome.failure and not known:
        print(cluster.logs(), file=sys.stderr)
    notes = (known and client.groups_fault) or outcome.failure.split('\n')[0] or outcome.notes
    return [name, client.version or version(client), *passed, notes], known or not outcome.failure

def table(cluster, clients, steps, tried):
    """Prints it; the number of clients that failed."""
    rows = [row(cluster, client, steps, tried) for client in clients]
    print(f"\n| client | version | {' | '.join(steps)} | notes |\n{'|---' * (len(steps) + 3)}|")
    for cells, _ in rows:
        print(f"| {' | '.join(cells)} |", flush=True)
    return sum(not well for _, well in rows)

def main():
    if len(sys.argv) < 2 or sys.argv[1].startswith('-'):
        print(__doc__, file=sys.stderr)
        return 3
    folder, names = pathlib.Path(sys.argv[1]).absolute(), sys.argv[2:]
    if not folder.exists():
        subprocess.run([CLIENTS / 'install.sh', folder], stdout=sys.stderr)
    os.environ['LOGARIUM_TEST_CLIENTS'] = str(folder)
    import foreign_clients_test as known  # it looks at the variable
    clients = known.of_the_registries() + known.of_the_distribution()
    tables = (([c for c in clients if c.joins], group_steps.STEPS, group_steps.tried),
              ([c for c in clients if c.newer_groups], group_steps.STEPS,
               group_steps.tried_newer_protocol),
              (known.groups_tools(), kafka_groups_tool.STEPS, kafka_groups_tool.tried))
    wanted = known.chosen([client for clients, _, _ in tables for client in clients], names)
    failed = 0
    with tempfile.TemporaryDirectory() as work, Cluster(work) as cluster:
        for all_clients, steps, tried in tables:
            failed += table(cluster, [c for c in all_clients if c in wanted], steps, tried)
    return known.exit_code(failed, wanted)

if __name__ == '__main__':
    sys.exit(main())
