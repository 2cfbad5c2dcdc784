#!/usr/bin/env python3
"""transaction_clients.py DIR [CLIENT...]

Takes the clients that have transactions through transaction_steps.py, Kafka Streams and Connect
through kafka_applications.py and Kafka's tools through kafka_transaction_tools.py; prints the
results for docs/reference/clients.md. What the registries have is installed into DIR first if it is
not there. $LOGARIUM names the program. The exit code is 1 when a step fails, else 4 when a client
is missing."""

import pathlib
import subprocess
import sys
import tempfile

import kafka_applications as applications
import kafka_transaction_tools as tools
import transaction_steps
from foreign_clients_test import Client, chosen, exit_code, has_module, without
from group_clients import table
from processes import CLIENTS, Cluster

# These JVMs live for seconds.
JAVA = ['java', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-Xmx512m']


def clients_in(folder):
    def librdkafka(name, python):
        return Client(name, [python, str(CLIENTS / 'confluent_transactions.py')],
                      without(has_module(python, 'confluent_kafka'), 'confluent-kafka'))

    def java(name):
        home = folder / name
        return Client(name, [*JAVA, '-cp', f'{home}/lib/*:{home}/classes', 'JavaTransactions'],
                      without((home / 'classes/JavaTransactions.class').exists(), 'kafka-tools'))

    franz = folder / 'go/franz'
    return [java('java'), java('java-3'), librdkafka('librdkafka-new', f'{folder}/venv/bin/python'),
            librdkafka('librdkafka', '/usr/bin/python3'),
            Client('franz-go', [str(franz)], without(franz.exists(), 'franz-go'))]


def tables_of(folder):
    jar = next(folder.glob('kafka/lib/kafka-clients-*.jar'), None)
    classes = f'{folder}/kafka/lib/*:{folder}/kafka/classes'

    def of_kafka(name):
        return [Client(name, [*JAVA, '-cp', classes], without(jar, "Kafka's jars"),
                       version=jar.stem.removeprefix('kafka-clients-') if jar else '')]

    return ((clients_in(folder), transaction_steps.STEPS, transaction_steps.tried),
            (of_kafka('kafka-streams'), applications.STREAMS_STEPS, applications.tried_streams),
            (of_kafka('kafka-connect'), applications.CONNECT_STEPS, applications.tried_connect),
            (of_kafka('kafka-transactions'), tools.TRANSACTIONS_STEPS, tools.tried_transactions),
            (of_kafka('kafka-dump-log'), tools.DUMP_STEPS, tools.tried_dump))


def main():
    if len(sys.argv) < 2 or sys.argv[1].startswith('-'):
        print(__doc__, file=sys.stderr)
        return 3
    folder, names = pathlib.Path(sys.argv[1]).absolute(), sys.argv[2:]
    if not (folder / 'kafka').exists():
        subprocess.run([CLIENTS / 'install.sh', folder], stdout=sys.stderr)
    tables = tables_of(folder)
    wanted = chosen([client for clients, _, _ in tables for client in clients], names)
    failed = 0
    with (tempfile.TemporaryDirectory() as work,
          Cluster(work, settings=transaction_steps.QUICK) as cluster):
        for clients, steps, tried in tables:
            clients = [client for client in clients if client in wanted]
            failed += table(cluster, clients, steps, tried) if clients else 0
    return exit_code(failed, wanted)


if __name__ == '__main__':
    sys.exit(main())
