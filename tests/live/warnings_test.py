#!/usr/bin/env python3
"""A healthy cluster logs no warning when it starts, deletes a topic, stops or recovers from
kill -9. Real trouble is still logged as a warning."""

import os
import sys
import tempfile

from processes import NODES, Cluster
from serving import Server, check, create_topic, eventually, logarium, main, metadata

PARTITIONS = 30


def check_no_warning(server):
    lines = [line for line in server.log_text().splitlines() if line.split()[2] != 'INFO']
    check(not lines, f'{len(lines)} warnings: {lines[:5]}')


def starts_are_quiet():
    """On a new data directory a node syncs its identity file before it has a quorum."""
    for _ in range(10):
        with tempfile.TemporaryDirectory() as data, \
                Server('--port', '0', '--brokers', '5', '--data', data).await_ready() as server:
            check_no_warning(server)


def deleting_many_replicas_is_quiet():
    with Server('--port', '0').await_ready() as server:
        check(create_topic(server.ports()[0], 'many', PARTITIONS, 3) == 0, 'CreateTopics')
        logarium(server.ready['bootstrap'], 'topics', 'delete', 'many')
        eventually(lambda: 'more lines were suppressed' in server.log_text(), 'the summary')
        check_no_warning(server)


def stops_and_restarts_are_quiet():
    with tempfile.TemporaryDirectory() as data:
        for number, how in enumerate(('stop', 'kill', 'kill', 'stop')):
            with Server('--port', '0', '--data', data).await_ready() as server:
                for replicas in (1, 3) if number == 0 else ():
                    code = create_topic(server.ports()[0], f'rf-{replicas}', PARTITIONS, replicas)
                    check(code == 0, 'CreateTopics')
                logarium(server.ready['bootstrap'], 'produce', 'rf-3', text='a\n')
                if how == 'stop':
                    check(server.stop() == 0, 'exit code')
                    for node in NODES:
                        marker = f'{data}/node-{node}/.kafka_cleanshutdown'
                        check(os.path.exists(marker), f'node {node} did not close its logs')
                check_no_warning(server)


def a_lost_broker_is_a_warning():
    with tempfile.TemporaryDirectory() as folder, Cluster(folder) as cluster:
        port = cluster.ports[NODES[0]]
        check(create_topic(port, 'single', len(NODES), 1) == 0, 'CreateTopics')
        eventually(lambda: len(metadata(port, ['single'])[1]) == len(NODES), 'the topic')
        cluster.kill(3)

        def warned(words):
            return any(' WARN ' in line and words in line for server in cluster.servers.values()
                       for line in server.log_text().splitlines())

        eventually(lambda: warned('fenced broker 3') and warned('has no leader'), 'warnings')


def a_partition_that_stays_without_a_leader_after_a_start_is_a_warning():
    """Its only replica is on a broker that is not started again."""
    with tempfile.TemporaryDirectory() as folder, Cluster(folder) as cluster:
        port = cluster.ports[NODES[0]]
        check(create_topic(port, 'single', len(NODES), 1) == 0, 'CreateTopics')
        eventually(lambda: len(metadata(port, ['single'])[1]) == len(NODES), 'the topic')
        lost, = (n for n, leader in cluster.leaders('single').items() if leader == 3)
        for node in NODES:
            cluster.kill(node)
        files = [word for node in (1, 2) for word in ('--config', f'{folder}/{node}.properties')]
        with Server(*files).await_ready() as server:
            eventually(lambda: f'single-{lost} has no leader' in server.log_text(), 'the warning')
            check(server.log_text().count('has no leader') == 1, server.log_text())


if __name__ == '__main__':
    sys.exit(main([starts_are_quiet, deleting_many_replicas_is_quiet, stops_and_restarts_are_quiet,
                   a_lost_broker_is_a_warning,
                   a_partition_that_stays_without_a_leader_after_a_start_is_a_warning]))
