#!/usr/bin/env python3
"""`scenario import` from a running cluster: ours, or Apache Kafka if the argument
names a folder for its jars."""

import contextlib
import json
import pathlib
import re
import socket
import subprocess
import sys
import tempfile
import threading

from admin.clusters import kafka_cluster, logarium_cluster
from admin_session import KAFKA
from kafka_tools import install
from labs import Lab
from serving import (
    PATIENCE_S,
    PROGRAM,
    Server,
    check,
    eventually,
    free_ports,
    logarium,
    main,
    metadata,
)


def run(*arguments):
    done = subprocess.run(
        [PROGRAM, *map(str, arguments)], text=True, capture_output=True, timeout=5 * PATIENCE_S
    )
    check(
        done.returncode in (0, 1) and done.stdout, f'{arguments}: {done.returncode}: {done.stderr}'
    )
    return done


def imported(*arguments):
    """The scenario, its notes and its text."""
    done = run('scenario', 'import', *arguments)
    return (
        json.loads(re.sub(r'^//.*\n', '', done.stdout, flags=re.M)),
        ' '.join(done.stderr.split()),
        done.stdout,
    )


def clients(scenario, kind):
    return [one[kind] for one in scenario['clients'] if kind in one]


@contextlib.contextmanager
def client(bootstrap, *arguments):
    with subprocess.Popen(
        [PROGRAM, *arguments, '--bootstrap-server', bootstrap],
        stdin=subprocess.PIPE,
        stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL,
        bufsize=0,
    ) as process:
        try:
            yield process
        finally:
            process.kill()


@contextlib.contextmanager
def repeating(step):
    stop = threading.Event()

    def repeat():
        while not stop.wait(0.02):
            step()

    thread = threading.Thread(target=repeat)
    thread.start()
    try:
        yield
    finally:
        stop.set()
        thread.join()


@contextlib.contextmanager
def traffic(bootstrap):
    """Records of 1000 bytes in orders, and two members of billing that read them."""
    member = ('consume', 'orders', '--group', 'billing')
    with (
        client(bootstrap, 'produce', 'orders') as producer,
        client(bootstrap, *member),
        client(bootstrap, *member),
        repeating(lambda: producer.stdin.write(b'x' * 1000 + b'\n')),
    ):
        yield


def check_layout(bootstrap, folder):
    before = logarium(bootstrap, 'topics', 'list')
    scenario, notes, _ = imported('--bootstrap-server', bootstrap, '--observe', '0s')
    check(logarium(bootstrap, 'topics', 'list') == before, 'the import has created a topic')
    cluster = scenario['cluster']
    check(cluster['roles'] == 'combined' and 'elr' not in cluster, f'{cluster}')
    check(
        cluster['per broker'] == [{'broker': n, 'rack': f'rack-{n}'} for n in (1, 2, 3)],
        f'{cluster}',
    )
    check(cluster['config']['log.retention.hours'] == 100, f'{cluster}')
    check(
        [topic.get('config') for topic in scenario['topics']] == [None, {'min.insync.replicas': 3}],
        f'{scenario}',
    )
    check(not clients(scenario, 'consumer') and 'could not be read' not in notes, notes)
    (folder / 'topics.txt').write_text(logarium(bootstrap, 'topics', 'describe'))
    pasted, _, _ = imported('--describe', folder / 'topics.txt')
    placed = [[topic['assignment'] for topic in one['topics']] for one in (scenario, pasted)]
    check(placed[0] == placed[1], f'the assignments differ: {placed}')


def check_traffic(bootstrap, folder):
    def with_traffic():
        scenario, notes, text = imported(
            '--bootstrap-server', bootstrap, '--observe', '2s', '--max-rate', '1/h'
        )
        members = [
            (one['group'], one['topics'], one.get('count')) for one in clients(scenario, 'consumer')
        ]
        settled = members == [('billing', 'orders', 2)] and re.search(
            r'were idle: audit (?!orders)', notes
        )
        # A record may arrive between the requests for the size and the end of a log.
        size = clients(scenario, 'producer')[1].get('value size', '')
        return settled and re.fullmatch(r'10\d\dB|1KiB', size) and (notes, text)

    with traffic(bootstrap):
        notes, text = eventually(with_traffic, 'an import with the group, a rate and a size')
    check(re.search(r'"sample": \d', text) or 'are scaled to' in notes, text)
    (folder / 'live.json').write_text(text)
    result = json.loads(
        run('drill', folder / 'live.json', '--json', '--no-advice', '--for', '15s').stdout
    )
    check([one['topic'] for one in result['topics_at_risk']] == ['audit', 'orders'], f'{result}')
    check(len(result['failures']) == 9, f'{result}')


def cluster_in(folder):
    if not sys.argv[1:]:
        return logarium_cluster(folder)
    jars = pathlib.Path(sys.argv[1]).absolute() / f'kafka-{KAFKA}'
    return kafka_cluster(folder, install(jars, 'server-pom.xml', f'-Dkafka.version={KAFKA}'))


def a_cluster_is_imported_and_drilled():
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        with cluster_in(folder / 'nodes') as cluster:

            def all_brokers():
                cluster.check_alive()
                with contextlib.suppress(OSError, EOFError):
                    return all(len(metadata(port)[0]) == 3 for port in cluster.ports.values())

            eventually(all_brokers, 'all brokers', within_s=5 * PATIENCE_S)
            bootstrap = f'127.0.0.1:{cluster.ports[1]}'
            logarium(
                bootstrap,
                'topics',
                'create',
                'audit',
                '--partitions',
                '2',
                '--replication-factor',
                '1',
            )
            logarium(
                bootstrap,
                'topics',
                'create',
                'orders',
                '--partitions',
                '3',
                '--replication-factor',
                '3',
                '--config',
                'min.insync.replicas=3',
            )
            for port in cluster.ports.values():
                eventually(
                    lambda port=port: 'orders' in logarium(f'127.0.0.1:{port}', 'topics', 'list'),
                    'the topics',
                )
            check_layout(bootstrap, folder)
            check_traffic(bootstrap, folder)


def a_secured_cluster_is_imported_without_its_secrets():
    port, controller = free_ports(2)
    login = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="alice"'
    with tempfile.TemporaryDirectory() as name:
        server, file = pathlib.Path(name) / 'server', pathlib.Path(name) / 'client'
        server.write_text(f"""node.id=1001
process.roles=broker,controller
controller.quorum.voters=1001@127.0.0.1:{controller}
controller.listener.names=CONTROLLER
listeners=IN://127.0.0.1:{port},CONTROLLER://127.0.0.1:{controller}
listener.security.protocol.map=IN:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT
inter.broker.listener.name=IN
sasl.enabled.mechanisms=PLAIN
sasl.mechanism.inter.broker.protocol=PLAIN
listener.name.in.plain.sasl.jaas.config={login} password="hush" user_alice="hush";
log.dirs={name}/data
""")
        file.write_text(f"""bootstrap.servers=127.0.0.1:{port}
security.protocol=SASL_PLAINTEXT
sasl.mechanism=PLAIN
sasl.jaas.config={login} password="hush";
""")
        options = ('--command-config', file)
        with Server('--config', server).await_ready():
            run('topics', 'create', 'orders', *options)
            eventually(lambda: logarium(f'127.0.0.1:{port}', 'topics', 'list', *options), 'orders')
            files = ('--client-properties', file, '--server-properties', server)
            scenario, notes, text = imported(*options, '--observe', '0s', *files)
    check(scenario['topics'][0]['assignment'] == [[1001]], text)
    check('all security configs' in notes and 'could not be read' not in notes, notes)
    check(not re.search('hush|alice|127.0.0.1', text + notes), text)


def a_cluster_on_zookeeper_keeps_its_mode():
    (port,) = free_ports(1)
    bootstrap = f'127.0.0.1:{port}'
    with Server('--metadata', 'zookeeper', '--brokers', '1', '--port', str(port)).await_ready():
        logarium(bootstrap, 'topics', 'create', 'orders')
        eventually(lambda: logarium(bootstrap, 'topics', 'list'), 'orders')
        scenario, notes, text = imported('--bootstrap-server', bootstrap, '--observe', '0s')
    cluster = scenario['cluster']
    check((cluster.get('metadata'), cluster.get('zookeepers')) == ('zookeeper', 1), text)
    check('could not be read' not in notes, notes)


def a_hot_partition_keeps_its_share():
    with Lab('--topic', 'hot:3', '--topic', 'even:3') as lab:
        def with_weights():
            scenario, notes, _ = imported('--bootstrap-server', lab.bootstrap, '--observe', '1s')
            even, hot = clients(scenario, 'producer')
            return 'partition weights' in hot and (even, hot['partition weights'], notes)

        batches = [('hot', 1), *(('even', partition) for partition in range(3))]
        with feeding(lab, batches, 2000):
            even, weights, notes = eventually(with_weights, 'weights for the hot partition')
    check(weights[0] == weights[2] == 10 and weights[1] >= 30, f'{weights}')
    check('partition weights' not in even and 'average, in: hot ' in notes, notes)


def feeding(lab, partitions, size):
    writer = lab.client()

    def write():
        for topic, index in partitions:
            writer.produce([('key', 'x' * size)] * 20, topic=topic, index=index)

    return repeating(write)


def the_size_is_that_of_new_records():
    with Lab('--topic', 'trimmed') as lab:
        logarium(lab.bootstrap, 'topics', 'create', 'compacted', '--partitions', '1',
                 '--config', 'cleanup.policy=compact')
        for _ in range(5):
            lab.client().produce([('key', 'x' * 5000)] * 100, topic='trimmed')
        lab.fault({'delete records': 'trimmed-0'})

        def sizes_are_right():
            scenario, _, _ = imported('--bootstrap-server', lab.bootstrap, '--observe', '2s')
            sizes = [one.get('value size', '') for one in clients(scenario, 'producer')]
            return len(sizes) == 2 and all(re.fullmatch(r'5[0-4]\dB', size) for size in sizes)

        with feeding(lab, [('trimmed', 0), ('compacted', 0)], 500):
            eventually(sizes_are_right, 'values of about 500 bytes')


def topics_are_deleted_during_the_observation():
    with Lab('--topic', 'again', '--topic', 'gone', '--topic', 'kept') as lab:
        listed = {'request': 'ListOffsets'}
        lab.fault([{'when': listed, 'delete topic': name} for name in ('again', 'gone')]
                  + [{'when': listed, 'delay': '500ms', 'create topic': {'name': 'again'}}])
        scenario, notes, _ = imported('--bootstrap-server', lab.bootstrap, '--observe', '3s')
    check([one['topic'] for one in clients(scenario, 'producer')] == ['again', 'kept'], notes)
    check('deleted meanwhile: gone' in notes and 're-created meanwhile: again' in notes, notes)
    check('were idle: kept' in notes and 'could not be read' not in notes, notes)


def client_quotas_are_listed_as_left_out():
    with Lab('--topic', 'orders') as lab:

        def import_of_lab():
            return imported('--bootstrap-server', lab.bootstrap, '--observe', '0s')

        _, notes, _ = import_of_lab()
        check('quotas' not in notes and 'not named like' not in notes, notes)
        lab.fault({'set quota': {'client.id': 'shop', 'producer_byte_rate': '40KiB/s'}})
        eventually(lambda: 'producer_byte_rate' in import_of_lab()[1], 'a note on the quota')
        check('client quotas' in import_of_lab()[0]['story'], 'a drill does not show the note')


def dynamic_configs_override_a_file():
    with Lab('--topic', 'orders') as lab, tempfile.TemporaryDirectory() as name:
        file = pathlib.Path(name) / 'server.properties'
        file.write_text('node.id=2\nmin.insync.replicas=1\nmessage.max.bytes=7000\n')
        changes = ('', 'min.insync.replicas', '3'), ('2', 'message.max.bytes', '9000')
        for broker, config, value in changes:
            resource = {'ResourceType': 4, 'ResourceName': broker,
                        'Configs': [{'Name': config, 'Value': value}]}
            lab.client().ask(2, 'IncrementalAlterConfigs', 0, Resources=[resource])

        def are_dynamic():
            scenario, _, _ = imported('--bootstrap-server', lab.bootstrap, '--observe', '0s',
                                      '--server-properties', file)
            cluster = scenario['cluster']
            own = [one.get('config') for one in cluster.get('per broker', [])]
            return (cluster['config'].get('min.insync.replicas'), own) == (
                3, [{'message.max.bytes': 9000}])

        eventually(are_dynamic, 'the dynamic configs')


def a_groups_configs_hold_in_the_drill():
    with Lab('--topic', 'orders') as lab, tempfile.TemporaryDirectory() as name:
        resource = {'ResourceType': 32, 'ResourceName': 'billing',
                    'Configs': [{'Name': 'consumer.session.timeout.ms', 'Value': '59000'}]}
        lab.client().ask(1, 'IncrementalAlterConfigs', 0, Resources=[resource])
        file = pathlib.Path(name) / 'cluster.json'

        def has_the_group():
            scenario, _, text = imported('--bootstrap-server', lab.bootstrap, '--observe', '0s')
            file.write_text(text)
            members = [one.get('count') for one in clients(scenario, 'consumer')]
            return 'faults' in scenario and members == [2]

        member = 'consume', 'orders', '--group', 'billing', '--set', 'group.protocol=consumer'
        with client(lab.bootstrap, *member), client(lab.bootstrap, *member):
            eventually(has_the_group, 'the configs and both members of the group')
        report = run('drill', file, '--only', 'consumer', '--for', '90s', '--no-advice').stdout
        check(re.search(r' 5[4-9]\.\d s', report), report)


def a_controllers_file_has_all_its_configs():
    session = 'broker.session.timeout.ms'
    options = '--topic', 'orders', '--set', f'{session}=5000'
    with Lab(*options) as lab, tempfile.TemporaryDirectory() as name:
        file = pathlib.Path(name) / 'controller.properties'
        file.write_text('process.roles=controller\nleader.imbalance.check.interval.seconds=100\n')
        for files, timeout in ((), 5000), (('--server-properties', file), None):
            scenario, notes, _ = imported('--bootstrap-server', lab.bootstrap, '--observe', '0s',
                                          *files)
            check(scenario['cluster']['config'].get(session) == timeout, notes)


def a_cluster_that_does_not_respond_gives_no_scenario():
    with socket.socket() as deaf:
        deaf.bind(('127.0.0.1', 0))
        bootstrap = f'127.0.0.1:{deaf.getsockname()[1]}'
        told = logarium(bootstrap, 'scenario', 'import', '--timeout-ms', '200', code=1)
        check('--timeout-ms' in told, told)
        for option, value in (('--observe', '2h'), ('--max-rate', '0/s')):
            check(
                option in logarium(bootstrap, 'scenario', 'import', option, value, code=3), option
            )


if __name__ == '__main__':
    sys.exit(
        main(
            [
                a_cluster_is_imported_and_drilled,
                a_secured_cluster_is_imported_without_its_secrets,
                a_cluster_on_zookeeper_keeps_its_mode,
                a_hot_partition_keeps_its_share,
                a_groups_configs_hold_in_the_drill,
                a_controllers_file_has_all_its_configs,
                the_size_is_that_of_new_records,
                topics_are_deleted_during_the_observation,
                client_quotas_are_listed_as_left_out,
                dynamic_configs_override_a_file,
                a_cluster_that_does_not_respond_gives_no_scenario,
            ]
        )
    )
