#!/usr/bin/env python3
"""usage: classic_tools.py DIR

The classic quick start with the tools of Apache Kafka 2.4.0, and those of them that talk to
ZooKeeper, on our ZooKeeper and on Apache's. The jars are put into DIR if they are missing."""

import contextlib
import json
import pathlib
import subprocess
import sys

from classic_quick_start import ZOOKEEPER, Brokers, partitions_in, quick_start
from kafka_tools import install
from serving import PATIENCE_S, check, eventually, main
from wire import ask
from zookeeper_steps import ZooKeeper, serves, write_file

JVM_PATIENCE_S = 5 * PATIENCE_S
TOPIC = 2  # the type of a config resource


def java(*arguments):
    jars = install(pathlib.Path(sys.argv[1]).absolute() / 'kafka-2.4.0', 'classic-pom.xml')
    return ['java', '-Xmx512m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-cp', f'{jars}/*',
            *map(str, arguments)]


def tool(*arguments, text=''):
    done = subprocess.run(java(*arguments), input=text, text=True, capture_output=True,
                          timeout=JVM_PATIENCE_S)
    check(done.returncode == 0, f'{arguments}: {done.stdout}{done.stderr}')
    return done.stdout


@contextlib.contextmanager
def running(*arguments):
    with subprocess.Popen(java(*arguments), stdin=subprocess.DEVNULL) as process:
        try:
            yield
        finally:
            process.kill()


class KafkaTools:
    """`way`: how kafka-topics reaches the cluster."""

    def __init__(self, bootstrap, *way):
        self.bootstrap, self.way = bootstrap, way

    def topics(self, *arguments):
        return tool('kafka.admin.TopicCommand', *self.way, *arguments)

    def create(self, topic, replicas):
        self.topics('--create', '--topic', topic, '--partitions', 1, '--replication-factor',
                    replicas)

    def list(self):
        return self.topics('--list')

    def describe(self, topic):
        return self.topics('--describe', '--topic', topic)

    def produce(self, topic, messages):
        tool('kafka.tools.ConsoleProducer', '--broker-list', self.bootstrap, '--topic', topic,
             '--request-required-acks', -1, text='\n'.join(messages))

    def consume(self, topic, count):
        return tool('kafka.tools.ConsoleConsumer', '--bootstrap-server', self.bootstrap, '--topic',
                    topic, '--from-beginning', '--max-messages', count).splitlines()


def copy_a_file_with_connect(brokers, tools):
    source, sink = brokers.folder / 'test.txt', brokers.folder / 'test.sink.txt'
    converter = 'org.apache.kafka.connect.json.JsonConverter'
    files = {
        'worker': [f'bootstrap.servers={tools.bootstrap}', f'key.converter={converter}',
                   f'value.converter={converter}', 'listeners=http://127.0.0.1:0',
                   f'offset.storage.file.filename={brokers.folder}/connect.offsets'],
        'source': ['name=source', 'connector.class=FileStreamSource', f'file={source}',
                   'topic=connect-test'],
        'sink': ['name=sink', 'connector.class=FileStreamSink', f'file={sink}',
                 'topics=connect-test']}
    for name, lines in files.items():
        (brokers.folder / name).write_text('\n'.join([*lines, 'offset.flush.interval.ms=500']))
    source.write_text('foo\nbar\n')
    with running('org.apache.kafka.connect.cli.ConnectStandalone',
                 *(brokers.folder / name for name in files)):
        eventually(lambda: sink.exists() and sink.read_text() == 'foo\nbar\n', 'the sink',
                   JVM_PATIENCE_S)
        with source.open('a') as file:
            file.write('Another line\n')
        eventually(lambda: sink.read_text() == source.read_text(), 'a later line')
    payloads = [json.loads(line)['payload'] for line in tools.consume('connect-test', 3)]
    check(payloads == ['foo', 'bar', 'Another line'], payloads)


def administer_through_zookeeper(brokers):
    way = ('--zookeeper', brokers.connect)
    tools = KafkaTools(brokers.address(0), *way)

    def leaders():
        return [leader for _, (leader, _) in sorted(brokers.seen_by(0, 'old')[1].items())]

    def retention(number):
        resources = [{'ResourceType': TOPIC, 'ResourceName': 'old',
                      'ConfigurationKeys': ['retention.ms']}]
        response = ask(brokers.first_port + number, 'DescribeConfigs', 4, Resources=resources)
        return response['Results'][0]['Configs'][0]['Value']

    tools.topics('--create', '--topic', 'old', '--replica-assignment', '0:1', '--config',
                 'retention.ms=7000000')
    eventually(lambda: leaders() == [0], 'a topic that was created as a znode')
    check(retention(0) == '7000000', 'its config')
    tools.produce('old', ['kept'])
    tools.topics('--alter', '--topic', 'old', '--partitions', 2, '--replica-assignment', '0:1,1:2')
    eventually(lambda: leaders() == [0, 1], 'another partition')

    configs = ('kafka.admin.ConfigCommand', *way, '--entity-type', 'topics', '--entity-name', 'old')
    tool(*configs, '--alter', '--add-config', 'retention.ms=8000000')
    eventually(lambda: all(retention(n) == '8000000' for n in brokers.running), 'the new config')
    check('retention.ms=8000000' in tool(*configs, '--describe'), 'the tool reads it')

    plan = brokers.folder / 'plan.json'
    plan.write_text('{"version":1,"partitions":[{"topic":"old","partition":0,"replicas":[2]}]}')
    reassign = ('kafka.admin.ReassignPartitionsCommand', *way, '--reassignment-json-file', plan)
    tool(*reassign, '--execute', '--throttle', 1000000)
    eventually(lambda: leaders() == [2, 1], 'the reassignment')
    eventually(lambda: 'completed successfully' in tool(*reassign, '--verify'), 'it is verified')
    described = partitions_in(tools.describe('old'))
    check(described == [(2, [2], [2]), (1, [1, 2], [1, 2])], described)
    check(tools.consume('old', 1) == ['kept'], 'the record has moved')

    tools.topics('--delete', '--topic', 'old')
    eventually(lambda: not list(brokers.folder.glob('kafka-logs-*/old-*')), 'the logs are deleted')
    eventually(lambda: 'old' not in tools.list().split(), 'the znodes are deleted')


def play(brokers, *way):
    tools = KafkaTools(brokers.address(0), *way)
    try:
        killed = quick_start(brokers, tools)
        copy_a_file_with_connect(brokers, tools)
        brokers.start(killed)
        brokers.await_all()
        administer_through_zookeeper(brokers)
    except Exception:
        for broker in brokers.running.values():
            print(broker.log_text())
        raise


def on_our_zookeeper():
    with Brokers() as brokers:
        path = write_file(brokers.folder / 'zookeeper', *ZOOKEEPER, port=brokers.zookeeper_port)
        brokers.enter_context(ZooKeeper(path)).await_ready()
        play(brokers, '--bootstrap-server', brokers.address(0))


def on_apache_zookeeper_with_a_chroot():
    with Brokers() as brokers:
        path = write_file(brokers.folder / 'zookeeper', *ZOOKEEPER, port=brokers.zookeeper_port)
        brokers.enter_context(running('org.apache.zookeeper.server.ZooKeeperServerMain', path))
        eventually(lambda: serves(brokers.connect), 'it serves', JVM_PATIENCE_S)
        brokers.connect += '/kafka'
        play(brokers, '--zookeeper', brokers.connect)


if __name__ == '__main__':
    sys.exit(main([on_our_zookeeper, on_apache_zookeeper_with_a_chroot]))
