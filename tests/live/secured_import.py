#!/usr/bin/env python3
"""A secured Apache Kafka is imported and drilled, and one failure is confirmed on Kafka. Finds the
program in $LOGARIUM, and keeps the jars below $KAFKA_JARS."""

import contextlib
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import threading
import time

import labs
from kafka_tool_steps import JAVA
from kafka_tools import install
from labs import has, same
from on_kafka import on_kafka, output
from secured_cluster import ADMIN, CERTIFICATES_AND_PLAIN, Login, SecuredCluster
from serving import PROGRAM, check, eventually

# Assignment, min.insync.replicas and records per second. Broker 1 leads the most bytes.
TOPICS = {
    'audit': ([[1]], 1, 10),
    'orders': ([[1, 2, 3], [2, 3, 1], [1, 3, 2]], 2, 90),
    'payments': ([[2, 1], [3, 2]], 2, 30),
}
IMPORTER = Login('plain', 'BOTH', 'PLAIN')  # it may only describe
OUTAGE_S = 40


def start(stack, *command, **more):
    process = stack.enter_context(subprocess.Popen(command, stdout=subprocess.DEVNULL, **more))
    stack.callback(process.kill)
    return process


def feed(producer, rate):
    """Writes by the clock, so that a slow moment is made up for, until the producer is killed."""
    due = time.monotonic()
    with contextlib.suppress(BrokenPipeError, ValueError):
        while True:
            producer.stdin.write(b'x' * 200 + b'\n')
            due += 1 / rate
            time.sleep(max(0, due - time.monotonic()))


@contextlib.contextmanager
def busy_kafka(folder):
    jars = install(pathlib.Path(os.environ['KAFKA_JARS']).absolute() / 'kafka')
    kafka = SecuredCluster(folder, jars, CERTIFICATES_AND_PLAIN)
    # A file of their own: each tool writes that with Java's names anew.
    login = ADMIN.file(folder, 'librdkafka')
    client = '--bootstrap-server', kafka.address(ADMIN), '--command-config', login
    with contextlib.ExitStack() as stack:
        for node in kafka.nodes:
            start(stack, *JAVA, '-Xmx512m', '-cp', f'{jars}/*', 'kafka.Kafka', kafka.file(node))
        eventually(
            lambda: kafka.tool('log-dirs', '--describe').count('"broker"') == 3, 'all brokers', 180
        )
        kafka.tool(
            'acls',
            f'--add --allow-principal User:{IMPORTER.user} --operation Describe --cluster '
            '--operation DescribeConfigs --topic * --group *',
        )
        for name, (assignment, min_isr, rate) in TOPICS.items():
            replicas = ','.join(':'.join(map(str, brokers)) for brokers in assignment)
            kafka.tool(
                'topics',
                f'--create --topic {name} --replica-assignment {replicas} '
                f'--config min.insync.replicas={min_isr}',
            )
            writer = start(
                stack, PROGRAM, 'produce', name, *client, stdin=subprocess.PIPE, bufsize=0
            )
            threading.Thread(target=feed, args=(writer, rate), daemon=True).start()
        for _ in range(2):
            start(stack, PROGRAM, 'consume', 'orders', '--group', 'billing', *client)
        for name in TOPICS:
            kafka.command(f'consume {name} --from-beginning --max-messages 50')
        eventually(
            lambda: re.search(r'Stable +2', kafka.command('groups describe --state')), 'two members'
        )
        yield kafka


def check_import(text):
    check('secret' not in text and '127.0.0.1' not in text, f'a password or an address: {text}')
    scenario = json.loads(re.sub(r'(?m)^//.*', '', text))
    has(scenario['cluster'], roles='combined')
    configs = scenario['cluster']['config']
    same(configs['broker.session.timeout.ms'], 3000)
    topics = {topic['name']: topic for topic in scenario['topics']}
    *producers, group = scenario['clients']
    has(group['consumer'], group='billing', topics='orders', count=2)
    rates = {each['producer']['topic']: each['producer'].get('rate', '100/s') for each in producers}
    for name, (assignment, min_isr, rate) in TOPICS.items():
        has(topics[name], assignment=assignment)
        same((configs | topics[name].get('config', {}))['min.insync.replicas'], min_isr)
        records, unit = rates[name].split('/')
        check(rate / 2 < float(records) / {'s': 1, 'm': 60, 'h': 3600}[unit] < rate * 2, rates)


def check_waits(servers, waits):
    """Only orders fails over. The others wait for the broker, whose JVM may be slow to start."""
    print(f'{servers}: seconds without writes: {waits}')
    check(1 < waits['orders'] < OUTAGE_S - 5 < min(waits['audit'], waits['payments']), waits)


def test_a_secured_kafka_is_imported_drilled_and_confirmed():
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        shop, producer = folder / 'shop.json', folder / 'producer.properties'
        producer.write_text(
            'acks=all\nrequest.timeout.ms=5000\ndelivery.timeout.ms=600000\n'
            'socket.connection.setup.timeout.ms=2000\n'
        )
        with busy_kafka(folder) as kafka:
            kafka.command(f'scenario import --client-properties {producer} --out {shop}', IMPORTER)
        check_import(shop.read_text())

        options = '--only', 'broker', '--for', f'{OUTAGE_S}s', '--no-advice', '--save', folder
        drill = json.loads(output('drill', shop, '--json', *options, code=1))
        same({risk['topic'] for risk in drill['topics_at_risk']}, {'audit', 'payments'})
        has(drill['failures'][0], title='broker 1 lost', failed=0)
        topics = drill['failures'][0]['topics']
        same([topic for topic in topics if topics[topic]['lost']], ['audit'])
        check_waits('simulator', {topic: topics[topic]['writes_s'] for topic in TOPICS})

        saved = folder / 'broker.json'
        # A later deadline for the recovery, which includes the start of a JVM.
        scenario = json.loads(saved.read_text()) | {'duration': '400s'}
        scenario['phases'] += [{'heal': 'all'}, {'quiesce': '180s'}]
        saved.write_text(json.dumps(scenario))
        real = json.loads(output('run', saved, '--json', *on_kafka()))
        has(real['counts'], lost=0, failed=0)  # on Kafka the page cache survives a power loss
        waits = dict.fromkeys(TOPICS, 0)
        for partition in real['availability']['without_writes']:
            for wait in partition['stretches']:
                topic = partition['topic']
                waits[topic] = max(waits[topic], round(wait['to_s'] - wait['from_s'], 3))
        check_waits(real['servers'], waits)


if __name__ == '__main__':
    sys.exit(labs.main(globals(), side_by_side=1))
