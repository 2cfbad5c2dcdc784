#!/usr/bin/env python3
"""Consumer groups with the distribution's clients: each that is installed goes through the steps of
group_steps.py. With arguments: only the clients of these names. group_clients.py has the others."""

import sys
import tempfile

import group_steps
from foreign_clients_test import chosen, exit_code, of_the_distribution
from processes import Cluster


def main():
    clients = chosen([client for client in of_the_distribution() if client.joins], sys.argv[1:])
    failed = 0
    with tempfile.TemporaryDirectory() as folder, Cluster(folder) as cluster:
        for client in clients:
            if client.missing:
                print(f'skipped {client.name}: {client.missing} is not installed', flush=True)
                continue
            outcome = group_steps.tried(cluster, client)
            if outcome.failure:
                failed += 1
                print(f'FAILED  {client.name}: {outcome.failure}\n{cluster.logs()}', flush=True)
            else:
                print(f'ok      {client.name}: {outcome.told}', flush=True)
    return exit_code(failed, clients)


if __name__ == '__main__':
    sys.exit(main())
