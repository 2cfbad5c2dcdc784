#!/usr/bin/env python3
"""usage: zookeeper_apache.py DIR

Apache ZooKeeper gives the results that zookeeper_steps.py expects, and zkCli and Apache Kafka run
on `logarium zookeeper`. The jars are put into DIR if they are missing."""

import contextlib
import json
import pathlib
import subprocess
import sys
import tempfile

from kafka_tools import install
from serving import PATIENCE_S, check, consume_all, eventually, free_ports, kcat, logarium, main
from zookeeper_steps import (ZooKeeper, ensemble_files, play, retried, serves, session, word,
                             write_file)

KAFKA = '3.9.2'  # with ZooKeeper 3.8.4
JVM_PATIENCE_S = 5 * PATIENCE_S


def java(*arguments):
    jars = install(pathlib.Path(sys.argv[1]).absolute() / f'kafka-{KAFKA}', 'server-pom.xml',
                   f'-Dkafka.version={KAFKA}')
    return ['java', '-Xmx512m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-cp', f'{jars}/*',
            *arguments]


@contextlib.contextmanager
def running(*arguments):
    with subprocess.Popen(java(*arguments), stdin=subprocess.DEVNULL) as process:
        try:
            yield process
        finally:
            process.kill()


def apache_zookeeper_gives_the_expected_results():
    with tempfile.TemporaryDirectory() as name:
        address = f'127.0.0.1:{free_ports(1)[0]}'
        path = write_file(pathlib.Path(name), 'admin.enableServer=false',
                          port=address.split(':')[1])
        with running('org.apache.zookeeper.server.ZooKeeperServerMain', path):
            eventually(lambda: serves(address), 'it serves', JVM_PATIENCE_S)
            differences = play(address)
            check(not differences, differences)


def zkcli_works_on_our_server():
    session_text = [
        ('create /a one', 'Created /a'), ('create -s -e /a/n', 'Created /a/n0000000000'),
        ('create -c /box', 'Created /box'), ('get -s -w /a', 'numChildren = 1'),
        ('set -v 0 /a two', 'type:NodeDataChanged path:/a'), ('ls -R /a', '/a\n/a/n0000000000'),
        ('getAcl /a', ': cdrwa'), ('getEphemerals', '[/a/n0000000000]'),
        ('getAllChildrenNumber /', '\n6\n'), ('sync /', 'Sync is OK'), ('stat -w /box', 'cZxid'),
        ('removewatches /box', 'DataWatchRemoved'), ('deleteall /a', ''),
        ('ls /', '[box, zookeeper]'), ('create /b x digest:u:p:r', 'Acl is not valid'),
        ('create -t 1000 /b', 'Unimplemented'), ('quit', '')]
    with tempfile.TemporaryDirectory() as name, ZooKeeper(write_file(pathlib.Path(name))) as server:
        address = server.await_ready().ready['zookeeper']
        done = subprocess.run(java('org.apache.zookeeper.ZooKeeperMain', '-server', address),
                              input=''.join(f'{line}\n' for line, _ in session_text), text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              timeout=JVM_PATIENCE_S)
        missing = [line for line, expected in session_text if expected not in done.stdout]
        check(not missing, f'{missing}:\n{done.stdout}')


def start_broker(stack, folder, number, port, connect):
    path = folder / f'server-{number}.properties'
    path.write_text(f'broker.id={number}\nlisteners=PLAINTEXT://127.0.0.1:{port}\n'
                    f'log.dirs={folder}/logs-{number}\nzookeeper.connect={connect}/kafka\n'
                    'offsets.topic.num.partitions=2\noffsets.topic.replication.factor=2\n'
                    'group.initial.rebalance.delay.ms=0\nlog.cleaner.enable=false\n',
                    encoding='utf-8')
    return stack.enter_context(running('kafka.Kafka', str(path)))


def apache_kafka_runs_on_our_ensemble():
    with tempfile.TemporaryDirectory() as name, contextlib.ExitStack() as stack:
        folder = pathlib.Path(name)
        files = ensemble_files(folder, 'tickTime=2000')
        servers = {address: stack.enter_context(ZooKeeper(path)) for address, path in files.items()}
        for server in servers.values():
            server.await_ready()
        ports = free_ports(2)
        brokers = [start_broker(stack, folder, n, ports[n], ','.join(files)) for n in (0, 1)]
        client = stack.enter_context(session(','.join(files)))

        def znode(path):
            path = f'/kafka/{path}'
            return retried(client.exists, path) and json.loads(retried(client.get, path)[0])

        def partition():
            return znode('brokers/topics/t/partitions/0/state') or {}

        eventually(lambda: all(znode(f'brokers/ids/{n}') for n in (0, 1)), 'brokers',
                   JVM_PATIENCE_S)
        bootstrap = ','.join(f'127.0.0.1:{port}' for port in ports)
        eventually(lambda: '2 brokers' in kcat(bootstrap, '-L', '-m', '50'), 'metadata')
        logarium(bootstrap, 'topics', 'create', 't', '--partitions', '1',
                 '--replication-factor', '2')
        kcat(bootstrap, '-P', '-t', 't', text='one\n')

        # The brokers keep their sessions and watches when ZooKeeper's leader dies.
        controller = znode('controller')['brokerid']
        epoch = znode('controller_epoch')
        servers[next(address for address in files if 'leader' in word(address, 'srvr'))].kill()
        logarium(bootstrap, 'topics', 'create', 'u', '--replication-factor', '2')
        eventually(lambda: znode('brokers/topics/u/partitions/0/state'), 'a new topic')
        check(znode('controller_epoch') == epoch, 'the controller stays')

        brokers[controller].kill()
        other = 1 - controller
        eventually(lambda: partition().get('isr') == [other] and partition()['leader'] == other,
                   'the failover', JVM_PATIENCE_S)
        check(znode('controller')['brokerid'] == other, 'the new controller')
        bootstrap = f'127.0.0.1:{ports[other]}'
        kcat(bootstrap, '-P', '-t', 't', '-X', 'enable.idempotence=true', text='two\n')
        check(consume_all(bootstrap, 't') == ['one', 'two'], 'all records')
        brokers[other].terminate()
        brokers[other].wait(JVM_PATIENCE_S)
        eventually(lambda: not znode(f'brokers/ids/{other}'), 'its session is closed')


if __name__ == '__main__':
    sys.exit(main([apache_zookeeper_gives_the_expected_results, zkcli_works_on_our_server,
                   apache_kafka_runs_on_our_ensemble]))
