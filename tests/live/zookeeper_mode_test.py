#!/usr/bin/env python3
"""Live brokers in ZooKeeper mode: the classic quick start with our tools, kills, directories,
refusals, metrics, recordings and the lab."""

import json
import os
import re
import subprocess
import sys
import tempfile
import urllib.request

import labs
from all_configs_test import BROKER, told
from classic_quick_start import SESSION, ZOOKEEPER, Brokers, quick_start
from labs import Lab, program, same, says, with_each
from serving import (PATIENCE_S, PROGRAM, Server, check, consume_all, eventually, have_kcat, kcat,
                     logarium, metadata, run)

try:
    from zookeeper_steps import ZooKeeper, session, write_file
    if not have_kcat():
        raise ModuleNotFoundError
except ModuleNotFoundError:
    print('skipped: kazoo and kcat are needed')
    sys.exit(labs.SKIPPED)

OWN = ('--metadata', 'zookeeper', '--port', '0')
PATIENT = ('zookeeper.session.timeout.ms=60000',)


class OurTools:
    def __init__(self, bootstrap):
        self.bootstrap = bootstrap

    def create(self, topic, replicas, partitions=1):
        logarium(self.bootstrap, 'topics', 'create', topic, '--partitions', str(partitions),
                 '--replication-factor', str(replicas))
        eventually(lambda: topic in self.list().split(), f'{topic} is listed')

    def list(self):
        return logarium(self.bootstrap, 'topics', 'list')

    def describe(self, topic):
        return logarium(self.bootstrap, 'topics', 'describe', topic)

    def produce(self, topic, messages):
        logarium(self.bootstrap, 'produce', topic, text='\n'.join(messages))

    def consume(self, topic, count, *options):
        return logarium(self.bootstrap, 'consume', topic, '--from-beginning', '--max-messages',
                        str(count), *options).splitlines()


def start_zookeeper(brokers, name='zookeeper'):
    path = write_file(brokers.folder / name, *ZOOKEEPER, port=brokers.zookeeper_port)
    return brokers.enter_context(ZooKeeper(path)).await_ready()


def files_in(folder):
    return {path: path.read_bytes() for path in folder.rglob('*') if path.is_file()}


def metric(server, name):
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(server.ready['metrics'], timeout=PATIENCE_S) as page:
        return [int(n) for n in re.findall(rf'^\w*_{name}\b\S* (\d+)$', page.read().decode(), re.M)]


def test_the_classic_quick_start():
    with Brokers() as brokers:
        start_zookeeper(brokers)
        killed = quick_start(brokers, OurTools(brokers.address(0)))
        log = brokers.running[0].log_text()
        says(log, 'connected to ZooKeeper', 'the controller is broker 0 in epoch 1',
             f'session of broker {killed} has ended', 'is led by broker')
        check('unknown configs' not in log, log)


def test_own_ensemble_keeps_all_through_kill_9_and_a_graceful_stop():
    with tempfile.TemporaryDirectory() as data:
        options = (*OWN, '--data', data, '--set', SESSION)
        with Server(*options) as server:
            first = server.await_ready().ready
            tools = OurTools(first['bootstrap'])
            tools.create('orders', 3, partitions=2)
            logarium(first['bootstrap'], 'produce', 'orders', '--partition', '1', text='a\nb')
            line = told(server.ports()[0], BROKER, '1')
            same(line['zookeeper.connect']['Value'], first['zookeeper'])
            check(not line['process.roles']['Value'], line['process.roles'])
            with session(first['zookeeper']) as client:
                same(json.loads(client.get('/cluster/id')[0])['id'], first['cluster'])
        for expected in (['a', 'b'], ['a', 'b', 'c']):
            with Server(*options) as server:
                same(server.await_ready().ready['cluster'], first['cluster'])
                tools = OurTools(server.ready['bootstrap'])
                same(tools.consume('orders', len(expected), '--partition', '1'), expected)
                logarium(tools.bootstrap, 'produce', 'orders', '--partition', '1', text='c')
                same(server.stop(), 0)
                check('controlled shutdown failed' not in server.log_text(), server.log_text())
        code, text = run('--port', '0', '--data', data)
        check(code == 4 and 'broker in ZooKeeper mode, and this node is in KRaft' in text, text)


def test_groups_transactions_metrics_the_viewer_and_a_replay():
    with tempfile.TemporaryDirectory() as record, Server(
            *OWN, '--record', record, '--metrics-port', '0', '--set', *PATIENT,
            '--set', 'offsets.topic.num.partitions=1',
            '--set', 'group.initial.rebalance.delay.ms=0',
            '--set', 'transaction.state.log.num.partitions=1') as server:
        bootstrap = server.await_ready().ready['bootstrap']
        tools = OurTools(bootstrap)
        tools.create('orders', 3)
        same(sorted(metric(server, 'activecontrollercount')), [0, 0, 1])
        same(sorted(metric(server, 'globaltopiccount')), [0, 0, 1])
        same(metric(server, 'brokerstate'), [3, 3, 3])
        logarium(bootstrap, 'produce', 'orders', '--transactional-id', 'shop', text='a\nb')
        same(tools.consume('orders', 2, '--group', 'billing', '--isolation-level',
                           'read_committed'), ['a', 'b'])
        says(logarium(bootstrap, 'groups', 'describe', 'billing'), 'orders')
        says(logarium(bootstrap, 'transactions', 'list'), 'shop')
        if os.path.exists(os.path.join(os.path.dirname(PROGRAM), 'logarium-viewer')):
            says(program('view', '--attach', bootstrap, '--dump', 'cluster').stdout,
                 '3 of 3 brokers serve')
        logarium(bootstrap, 'topics', 'delete', 'orders')
        eventually(lambda: 'orders' not in tools.list(), 'the topic is deleted')
        same(server.stop(), 0)
        program('replay', record)


def test_a_stopping_controller_hands_over_and_a_chroot_holds_all_znodes():
    with Brokers() as brokers:
        start_zookeeper(brokers)
        root, brokers.connect = brokers.connect, brokers.connect + '/a/kafka'
        first = brokers.start(0, lines=PATIENT).await_ready()
        others = brokers.enter_context(Server(
            '--config', brokers.file(1, *PATIENT), '--config', brokers.file(2, *PATIENT)))
        same(others.await_ready().ready['cluster'], first.ready['cluster'])
        eventually(lambda: len(brokers.seen_by(1)[0]) == 3, 'three brokers')
        tools = OurTools(brokers.address(1))
        tools.create('orders', 3, partitions=3)
        tools.produce('orders', ['a'])
        same(first.stop(), 0)
        check('no controlled shutdown' not in first.log_text(), first.log_text())
        with session(root) as client:
            same(sorted(client.get_children('/')), ['a', 'zookeeper'])
            eventually(lambda: client.get('/a/kafka/controller_epoch')[0] == b'2', 'an election')
        eventually(lambda: all(leader in (1, 2) and isr == [1, 2] for leader, isr
                               in brokers.seen_by(1, 'orders')[1].values()), 'other leaders')
        same(tools.consume('orders', 1), ['a'])
        same(others.stop(), 0)


def test_records_outlive_a_lost_topic_id_and_a_lost_zookeeper():
    with Brokers() as brokers:
        broker = brokers.start(0, lines=PATIENT)
        eventually(lambda: f'cannot reach ZooKeeper at {brokers.connect}' in broker.log_text(),
                   'the log names the cause')
        zookeeper = start_zookeeper(brokers)
        tools = OurTools(broker.await_ready().ready['bootstrap'])
        tools.create('orders', 1)
        tools.produce('orders', ['a'])
        same(broker.stop(), 0)
        with session(brokers.connect) as client:  # as `kafka-topics --alter` of Kafka 2.4 does
            client.set('/brokers/topics/orders', b'{"version":2,"partitions":{"0":[0],"1":[0]}}')
        broker = brokers.start(0, lines=PATIENT).await_ready()
        eventually(lambda: [leader for leader, _ in brokers.seen_by(0, 'orders')[1].values()]
                   == [0, 0], 'two partitions')
        same(consume_all(tools.bootstrap, 'orders'), ['a'])
        same(broker.stop(), 0)

        zookeeper.kill()
        start_zookeeper(brokers, 'empty')
        before = files_in(brokers.directory(0))
        same_id = f'logarium.cluster.id={broker.ready["cluster"]}'
        code, text = run('--config', brokers.file(0, same_id))
        check(code == 4 and 'has lost its data' in text, text)
        says(text, 'without effect in ZooKeeper mode: logarium.cluster.id')
        check(files_in(brokers.directory(0)) == before, 'the directory is unchanged')


@with_each(('#\n#Mon Jan 06 10:00:00 UTC 2020\nbroker.id=0\nversion=0\ncluster.id={0}\n', 'Apache'),
           ('broker.id=0\ndirectory.id={0}\nversion=0\ncluster.id={0}\n', 'Apache Kafka wrote'),
           ('version=1\ncluster.id={0}\nnode.id=0\ndirectory.id={0}\n', 'in KRaft mode'),
           (None, 'no meta.properties'))
def test_a_foreign_directory_is_refused_untouched(case):
    meta, reason = case
    with Brokers() as brokers:
        directory = brokers.directory(0)
        (directory / 'orders-0').mkdir(parents=True)
        (directory / 'orders-0' / f'{0:020}.log').write_bytes(b'records')
        if meta:
            (directory / 'meta.properties').write_text(meta.format('A' * 22), encoding='ascii')
        before = files_in(directory)
        code, text = run('--config', brokers.file(0))
        check(code == 4 and reason in text, text)
        same(files_in(directory), before)


def test_what_the_mode_lacks_is_refused_by_name():
    wrong = {'authorizer.class.name=kafka.security.authorizer.AclAuthorizer': 'an authorizer is',
             'listener.name.x.sasl.enabled.mechanisms=PLAIN, SCRAM-SHA-512': 'SCRAM is',
             'logarium.transaction.version=2': 'KIP-890', 'broker.id=-1': 'Generated broker ids',
             'zookeeper.ssl.client.enable=TRUE ': 'TLS to ZooKeeper', 'port=x': 'expected a port',
             'zookeeper.set.acl=true': 'SASL to ZooKeeper', 'control.plane.listener.name=C': 'own',
             'zookeeper.metadata.migration.enable=true': 'migration',
             'group.coordinator.rebalance.protocols=classic,consumer': 'KIP-848',
             'eligible.leader.replicas.enable=true': 'ELR', 'zookeeper.connect=/a': 'HOST:PORT'}
    with Brokers() as brokers:
        code, text = run('--config', brokers.file(0, *wrong))
        same((code, len(text.splitlines())), (3, len(wrong)))
        for line, (given, reason) in zip(text.splitlines(), wrong.items()):
            says(line, given.partition('=')[0], reason)
        for connect in ('127.0.0.1:x', '127.0.0.1:1/a/', '127.0.0.1:1/a,127.0.0.1:2/a'):
            code, text = run('--config', brokers.file(0, f'zookeeper.connect={connect}'))
            check(code == 3 and 'zookeeper.connect=' in text, text)
        files = ('--config', brokers.file(0), '--config',
                 brokers.file(1, f'zookeeper.connect={brokers.connect}/b'))
        for options, reason in {
                files: 'different zookeeper.connect', (*files[:2], *OWN[:2]): '--metadata excludes',
                (*OWN, '--security', 'ssl'): 'authorizer', (*OWN, '--add-scram', 'x'): 'SCRAM is',
                (*OWN, '--set', 'zookeeper.set.acl=true'): 'SASL to ZooKeeper',
                ('--port', '0', '--zookeeper-port', '0'): 'requires --metadata'}.items():
            code, text = run(*options)
            check(code == 3 and reason in text, f'{options}: {text}')
        jaas = brokers.folder / 'jaas.conf'
        jaas.write_text('Client { a.DigestLoginModule required username="a"; };', encoding='ascii')
        environment = {**os.environ, 'KAFKA_OPTS': f'-Djava.security.auth.login.config={jaas}'}
        says(program('serve', *files[:2], code=3, env=environment).stderr, 'SASL to ZooKeeper')


def test_the_variables_of_an_image_and_an_advertised_host():
    with Brokers() as brokers:
        start_zookeeper(brokers)
        variables = {'KAFKA_BROKER_ID': '7', 'KAFKA_ZOOKEEPER_CONNECT': brokers.connect,
                     'KAFKA_HOST_NAME': '127.0.0.1', 'KAFKA_PORT': str(brokers.first_port),
                     'KAFKA_ADVERTISED_HOST_NAME': 'localhost', 'KAFKA_ZOOKEEPER_SYNC_TIME_MS': '1',
                     'KAFKA_BROKER_SESSION_TIMEOUT_MS': '9000', 'TMPDIR': str(brokers.folder)}
        with subprocess.Popen([PROGRAM, 'serve', '--env'], env={**os.environ, **variables},
                              text=True, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
            try:
                says(process.stdout.readline(), f'zookeeper {brokers.connect}')
                same(metadata(brokers.first_port)[0], {7: ('localhost', brokers.first_port)})
            finally:
                process.kill()
            says(process.stderr.read(), 'ignored configs: zookeeper.sync.time.ms\n',
                 'without effect in ZooKeeper mode: broker.session.timeout.ms\n')


def test_a_lab_serves_a_real_client_through_a_controller_failover():
    with Lab('--metadata', 'zookeeper', '--topic', 'orders') as lab:
        send = ('-P', '-t', 'orders', '-p', '0', '-X', 'enable.idempotence=true')
        kcat(lab.bootstrap, *send, text='a\n')
        lab.fault({'crash': 'zookeeper leader'})
        lab.fault({'stop': 'controller'})
        kcat(lab.bootstrap, *send, text='b\n')
        lab.heal()
        same(consume_all(lab.bootstrap, 'orders'), ['a', 'b'])
        same('has no effect' in lab.verdict()['report'], False)


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
