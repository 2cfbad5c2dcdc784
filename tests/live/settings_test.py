#!/usr/bin/env python3
"""`serve` from the variables of Kafka's container image, and from several files at once."""

import contextlib
import os
import pathlib
import sys
import tempfile
from collections.abc import Iterator
from unittest import mock

from serving import Server, check, free_ports, logarium, main, run

CLUSTER = '4L6g3nShT-eMCtK--X86sw'


@contextlib.contextmanager
def container(**more: str) -> Iterator[int]:
    """The environment of one node, as compose files have it; gives the port for clients."""
    clients, quorum = free_ports(2)
    variables = {
        'KAFKA_CFG_NODE_ID': '7', 'KAFKA_PROCESS_ROLES': 'broker,controller', 'CLUSTER_ID': CLUSTER,
        'KAFKA_LISTENERS': f'PLAINTEXT://127.0.0.1:{clients},CONTROLLER://127.0.0.1:{quorum}',
        'KAFKA_CONTROLLER_LISTENER_NAMES': 'CONTROLLER', 'KAFKA_NUM_PARTITIONS': '3',
        'KAFKA_CONTROLLER_QUORUM_VOTERS': f'7@127.0.0.1:{quorum}', 'KAFKA_HEAP_OPTS': '-Xmx1G',
        'KAFKA_HOME': '/opt/kafka', **more}
    with mock.patch.dict(os.environ, variables):
        yield clients


def partitions_of_new_topic(server: Server) -> int:
    logarium(server.ready['bootstrap'], 'topics', 'create', 'new')
    return logarium(server.ready['bootstrap'], 'topics', 'describe', 'new').count('Partition: ')


def variables_count_only_when_asked_for() -> None:
    with container() as port:
        with Server('--env').await_ready() as server:
            check(server.ready['brokers'] == [{'id': 7, 'host': '127.0.0.1', 'port': port}],
                  f'{server.ready}')
            check(server.ready['cluster'] == CLUSTER, f'{server.ready}')
            check(partitions_of_new_topic(server) == 3, 'with --env')
            log = server.log_text()
            check('plugin configs: home' in log and 'heap' not in log, log)
            check(os.path.isdir(server.ready['data']), 'its data')
            check(server.stop() == 0 and not os.path.exists(server.ready['data']), 'data stays')
        with Server('--brokers', '1', '--port', '0').await_ready() as server:
            check(partitions_of_new_topic(server) == 1, 'without --env')


def variables_go_over_the_file_and_under_the_command_line() -> None:
    for arguments, expected in (((), 3), (('--set', 'num.partitions=4'), 4)):
        with tempfile.TemporaryDirectory() as folder, container(KAFKA_LOG_DIRS=f'{folder}/data'):
            path = pathlib.Path(folder, 'server.properties')
            path.write_text('num.partitions=2\n')
            with Server('--env', '--config', str(path), *arguments).await_ready() as server:
                check(partitions_of_new_topic(server) == expected, f'{arguments}')
                check(server.stop() == 0, 'exit code')
            check(os.path.isdir(f'{folder}/data/new-0'), 'KAFKA_LOG_DIRS')


def bitnamis_variables_give_the_cluster_id() -> None:
    for variable in ('KAFKA_KRAFT_CLUSTER_ID', 'KAFKA_CLUSTER_ID'):
        with container(CLUSTER_ID='', **{variable: CLUSTER}):
            with Server('--env').await_ready() as server:
                check(server.ready['cluster'] == CLUSTER, f'{server.ready}')


def mistakes_name_their_variables() -> None:
    with container(KAFKA_NUM_PARTITIONS='many', KAFKA_BROKER_RAK='a', CLUSTER_ID='mine'):
        code, text = run('--env')
    check(code == 3 and len(text.splitlines()) == 3, f'{code}: {text}')
    for part in ('KAFKA_NUM_PARTITIONS=many: ', 'CLUSTER_ID=mine: ',
                 'KAFKA_BROKER_RAK=a: unknown config; did you mean broker.rack?'):
        check(part in text, text)
    with mock.patch.dict(os.environ, clear=True):
        code, text = run('--env')
    check(code == 3 and 'no KAFKA_' in text, f'{code}: {text}')
    with container():
        code, text = run('--env', '--port', '0')
    check(code == 3 and '--env excludes --port' in text, f'{code}: {text}')


def files_of_cluster(folder: str) -> list[pathlib.Path]:
    """A controller and two brokers, which all name the same log directory."""
    ports = free_ports(3)
    paths = [pathlib.Path(folder, f'{node}.properties') for node in range(3)]
    for node, path in enumerate(paths):
        role, listener = ('broker', 'PLAINTEXT') if node else ('controller', 'CONTROLLER')
        path.write_text(f'node.id={node}\nprocess.roles={role}\nlog.dirs={folder}/same\n'
                        f'listeners={listener}://127.0.0.1:{ports[node]}\n'
                        'controller.listener.names=CONTROLLER\n'
                        f'controller.quorum.voters=0@127.0.0.1:{ports[0]}\n')
    return paths


def configs(*paths: pathlib.Path) -> list[str]:
    return [word for path in paths for word in ('--config', str(path))]


def several_files_make_one_cluster_that_stops_in_good_order() -> None:
    with tempfile.TemporaryDirectory() as folder:
        arguments = (*configs(*files_of_cluster(folder)), '--data', f'{folder}/data',
                     '--set', 'default.replication.factor=2')
        with Server(*arguments).await_ready() as server:
            check([broker['id'] for broker in server.ready['brokers']] == [1, 2], f'{server.ready}')
            logarium(server.ready['bootstrap'], 'topics', 'create', 'orders')
            logarium(server.ready['bootstrap'], 'produce', 'orders', text='a\nb\n')
            check(server.stop() == 0, server.log_text())
        for node in (1, 2):
            for name in ('orders-0', '.kafka_cleanshutdown'):
                check(os.path.exists(f'{folder}/data/node-{node}/{name}'), f'{name} of {node}')
        with Server(*arguments).await_ready() as server:
            seen = logarium(server.ready['bootstrap'], 'consume', 'orders', '--from-beginning',
                            '--exit-at-end')
            check(seen == 'a\nb\n', seen)


def addresses_that_kafka_refuses_get_a_warning() -> None:
    port, quorum = free_ports(2)
    with tempfile.TemporaryDirectory() as folder:
        file = pathlib.Path(folder, 'server.properties')
        file.write_text(
            f'process.roles=broker,controller\nnode.id=1\nlog.dirs={folder}/data\n'
            f'controller.listener.names=C\nlistener.security.protocol.map=C:PLAINTEXT,B:PLAINTEXT\n'
            f'listeners=B://127.0.0.1:{port},C://127.0.0.1:{quorum}\n'
            f'advertised.listeners=B://0.0.0.0:{port},B://127.0.0.1:{port}\n'
            f'inter.broker.listener.name=B\n'
            f'controller.quorum.voters=1@127.0.0.1:{quorum},1@127.0.0.1:{quorum}\n')
        with Server(*configs(file)).await_ready() as server:
            check(server.stop() == 0, server.log_text())
            for warning in 'address 0.0.0.0 for B', 'has B more than once', 'node 1 more than once':
                check(warning in server.log_text(), server.log_text())


def files_that_make_no_cluster_are_refused() -> None:
    with tempfile.TemporaryDirectory() as folder:
        controller, one, two = files_of_cluster(folder)
        data = ('--data', f'{folder}/data')
        two.write_text(two.read_text() + 'controller.quorum.voters=5@127.0.0.1:1\n')
        outer, inner = (pathlib.Path(folder, name) for name in ('outer', 'inner'))
        outer.write_text(f'{controller.read_text()}log.dirs={folder}/k\n')
        inner.write_text(f'{one.read_text()}log.dirs={folder}/k/broker-1\n')
        for arguments, expected in (
                (configs(outer, inner), f'{folder}/k/broker-1 is inside {folder}/k;'),
                (configs(controller, one), f'{controller} and {one}: both keep their logs in'),
                ((*configs(one, one), *data), 'both have node.id=1'),
                ((*configs(one, two), *data), 'have different controller.quorum.voters'),
                ((*configs(controller, one), '--node', '1'),
                 '--node requires exactly one --config')):
            code, text = run(*arguments)
            check(code == 3 and expected in text, f'{code}: {text}')
        check(not os.path.exists(f'{folder}/data'), 'a refused start has made directories')


if __name__ == '__main__':
    sys.exit(main([variables_count_only_when_asked_for,
                   variables_go_over_the_file_and_under_the_command_line,
                   bitnamis_variables_give_the_cluster_id,
                   mistakes_name_their_variables,
                   several_files_make_one_cluster_that_stops_in_good_order,
                   addresses_that_kafka_refuses_get_a_warning,
                   files_that_make_no_cluster_are_refused]))
