#!/usr/bin/env python3
"""rest_clients.py DIR [PART OF A NAME...]

The REST proxy with other people's programs: kafka-bridge-client, Schemathesis and Apache Kafka, and
its memory under load. What they need is put into DIR first if it is not there."""

import asyncio
import base64
import contextlib
import json
import os
import pathlib
import subprocess
import sys
import tempfile

import rest_flows
from kafka_directories import CLUSTER_ID, JAVA, PATIENCE_S
from kafka_directory_test import write_config
from kafka_tools import install
from labs import main, same
from rest_http import JSON, Api, Proxy, stored
from rest_test import served
from serving import check, eventually, free_ports

PACKAGES = ('kafka-bridge-client==0.7.1', 'schemathesis==4.32.5')
FOLDER = pathlib.Path(sys.argv.pop(1)).absolute()
VENV = FOLDER / 'rest-venv'


@contextlib.contextmanager
def apache_kafka():
    """The bootstrap server of one node."""
    jars = install(FOLDER / 'kafka-4.4.0', 'server-pom.xml', '-Dkafka.version=4.4.0')
    java = [*JAVA, '-cp', f'{jars}/*']
    ports = free_ports(2)
    with tempfile.TemporaryDirectory() as work:
        file = write_config(pathlib.Path(work, 'node'), 1, {1: ports},
                            {'group.initial.rebalance.delay.ms': 0})
        subprocess.run([*java, 'kafka.tools.StorageTool', 'format', '-t', CLUSTER_ID, '-c', file],
                       check=True, capture_output=True)
        with subprocess.Popen([*java, 'kafka.Kafka', file], stdout=subprocess.DEVNULL,
                              stderr=subprocess.DEVNULL) as process:
            try:
                bootstrap = f'127.0.0.1:{ports[0]}'
                eventually(lambda: subprocess.run(['kcat', '-L', '-b', bootstrap],
                                                  capture_output=True).returncode == 0,
                           'Kafka starts', PATIENCE_S)
                yield bootstrap
            finally:
                process.kill()


async def use_bridge_client(url, dialect, bootstrap):
    from kafka_bridge_client import KafkaBridgeConsumer, KafkaBridgeProducer

    async def read(count):
        consumer = KafkaBridgeConsumer(dialect, bootstrap_server=url, group_id=dialect,
                                       proxy=dialect,
                                       auto_offset_reset='earliest', enable_auto_commit=False,
                                       consumer_name='one', sleep_interval_seconds=0)
        records = []
        async with consumer:
            while len(records) < count:
                records += await consumer.poll_records(max_bytes=100_000, timeout=500)
            await consumer.commit()
        return [base64.b64decode(record['value']) for record in records]

    producer = KafkaBridgeProducer(url, timeout=PATIENCE_S)
    producer.send(dialect, {'key': 'é', 'value': {'n': 10**30}})
    producer.send(dialect, {'key': None, 'value': rest_flows.ALL_BYTES}, binary=True)
    wanted = [b'{"n":%d}' % 10**30, rest_flows.ALL_BYTES]
    same(stored(bootstrap, dialect), [('"é"'.encode(), wanted[0]), (None, wanted[1])])
    same(await read(2), wanted)
    producer.send(dialect, {'key': None, 'value': 3})
    # The client commits the offset of its last record, which Strimzi takes for the next one.
    again = [rest_flows.ALL_BYTES] if dialect == 'strimzi' else []
    same(await read(len(again) + 1), [*again, b'3'])


def flows_and_bridge_client(bootstrap):
    for dialect, flows in ('confluent', rest_flows.CONFLUENT), ('strimzi', [rest_flows.strimzi]):
        with Proxy(bootstrap, '--dialect', dialect) as proxy:
            api = Api(proxy.url)
            for flow in flows:
                flow(api, bootstrap)
            api.create_topic(dialect)
            # The client handles signals, so it needs a main thread.
            subprocess.run([VENV / 'bin/python', __file__, FOLDER, '--client', proxy.url, dialect,
                            bootstrap], check=True, timeout=PATIENCE_S)


def test_serve():
    with served() as (_, bootstrap):
        flows_and_bridge_client(bootstrap)


def test_apache_kafka():
    with apache_kafka() as bootstrap:
        flows_and_bridge_client(bootstrap)


def schemathesis(api, known):
    """With `known`, those parameters name things that exist, and nothing is deleted."""
    checks = ('not_a_server_error,status_code_conformance,content_type_conformance,'
              'response_schema_conformance')
    # Strimzi answers 500 to a read without a subscription, so the known instance keeps its own.
    spared = ['--exclude-method', 'DELETE', '--exclude-path-regex', '/(subscription|assignments)$']
    with tempfile.TemporaryDirectory() as work:
        settings = ''.join(f'"path.{name}" = {json.dumps(value)}\n' for name,
                           value in known.items())
        # Thousands of partitions would use up the server's file descriptors.
        pathlib.Path(work, 'schemathesis.toml').write_text(
            f'[parameters]\n{settings}"query.timeout" = 1\n"body.partitions_count" = 2\n')
        done = subprocess.run(
            [VENV / 'bin/schemathesis', 'run', f'{api.url}/openapi', '--checks', checks, '--seed',
             '1',
             '--phases', 'coverage,fuzzing', '--max-examples', os.environ.get('EXAMPLES', '50'),
             '--suppress-health-check', 'all', *(spared if known else [])],
            cwd=work, text=True, capture_output=True, env={**os.environ, 'no_proxy': '*'})
    check(done.returncode == 0, done.stdout + done.stderr)
    print(*(line for line in done.stdout.splitlines() if ' generated, ' in line))


def test_schemathesis():
    for dialect in 'confluent', 'strimzi':
        with served('--rest-dialect', dialect) as (api, _):
            api.create_topic('t')
            api.produce('t', [1])
            api.read(api.consumer('g', 't', name='i'), 1)
            known = {'topic_name': 't', 'partition_id': 0, 'group': 'g', 'instance': 'i'}
            if dialect == 'confluent':
                known |= {'cluster_id': api.cluster().split('/')[-1], 'consumer_group_id': 'g',
                          'broker_id': 1, 'name': 'retention.ms'}
            schemathesis(api, known)
            schemathesis(api, {})


def footprint(proxy):
    """Resident KiB, and open descriptors."""
    process = pathlib.Path(f'/proc/{proxy.process.pid}')
    resident = int((process / 'status').read_text().split('VmRSS:')[1].split()[0])
    return resident, len(os.listdir(process / 'fd'))


def test_memory_is_flat():
    """After a first round, 100,000 more requests and 1,000 more abandoned consumers."""
    requests = [('POST', '/topics/t', json.dumps({'records': [{'value': 'x' * 100}]})),
                ('GET', '/topics/t/partitions/0', None), ('POST', '/topics/t', '{'),
                ('GET', '/consumers/g/instances/none/records', None)]
    with served() as (_, bootstrap), Proxy(bootstrap, '--consumer-timeout-ms', 2000) as proxy:
        api, sizes = Api(proxy.url), []
        api.produce('small', range(100))
        for round_ in range(11):
            with contextlib.closing(api.connect()) as connection:
                for method, path, body in requests * 2500:
                    connection.request(method, path, body, {'Content-Type': JSON})
                    connection.getresponse().read()
            for number in range(100):
                api.read(api.consumer(f'g-{round_}-{number}', 'small'), 1)
            eventually(lambda: footprint(proxy)[1] < 20, 'the consumers expire')
            sizes.append(footprint(proxy)[0])
        print('resident KiB after each round:', *sizes)
        check(sizes[-1] - sizes[0] < 4096, f'memory grows: {sizes}')


def test_a_silent_connection_is_closed():
    with served() as (api, _), contextlib.closing(api.connect()) as connection:
        connection.send(b'GET / HT')
        connection.sock.settimeout(PATIENCE_S)
        same(connection.sock.recv(1), b'')


if __name__ == '__main__':
    if sys.argv[1:2] == ['--client']:
        sys.exit(asyncio.run(use_bridge_client(*sys.argv[2:])))
    if not (VENV / 'bin/schemathesis').exists():
        subprocess.run([sys.executable, '-m', 'venv', VENV], check=True)
        subprocess.run([VENV / 'bin/pip', 'install', '-q', *PACKAGES], check=True)
    sys.exit(main(globals(), 1))
