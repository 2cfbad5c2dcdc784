#!/usr/bin/env python3
"""`logarium groups` tells and changes what kcat committed as a member of a group, and the log of
`serve` tells why groups rebalance."""

import contextlib
import pathlib
import re
import subprocess
import sys
import tempfile

from group_steps import coordinator_of
from processes import Cluster
from serving import (
    PATIENCE_S,
    Server,
    check,
    eventually,
    free_ports,
    have_kcat,
    kcat,
    logarium,
    main,
)


def positions(bootstrap, group):
    """{(topic, partition): (offset, end, lag)} as `groups describe` prints it."""
    lines = logarium(bootstrap, 'groups', 'describe', group).splitlines()[1:]
    check(all(len(line.split()) == 9 for line in lines), f'not 9 columns: {lines}')
    rows = [line.split() for line in lines]
    return {(row[1], int(row[2])): tuple(row[3:6]) for row in rows}


def expect(bootstrap, *wanted):
    found = positions(bootstrap, 'readers')
    check(found == {('orders', i): one for i, one in enumerate(wanted)}, f'{found}, not {wanted}')


def offsets_are_told_and_moved():
    with Server('--port', '0', '--set', 'group.initial.rebalance.delay.ms=0') as server:
        server.await_ready()
        bootstrap = server.ready['bootstrap']
        logarium(bootstrap, 'topics', 'create', 'orders', '--partitions', '2')
        for partition, count in (('0', 10), ('1', 5)):
            logarium(bootstrap, 'produce', 'orders', '--partition', partition, text='x\n' * count)
        read = kcat(bootstrap, '-G', 'readers', '-e', '-X', 'auto.offset.reset=earliest', 'orders')
        check(len(read.split()) == 15, f'{len(read.split())} records read')
        expect(bootstrap, ('10', '10', '0'), ('5', '5', '0'))
        logarium(bootstrap, 'produce', 'orders', '--partition', '1', text='x\n' * 3)
        expect(bootstrap, ('10', '10', '0'), ('5', '8', '3'))
        reset = ('groups', 'reset-offsets', 'readers')
        logarium(bootstrap, *reset, '--shift-by', '-4', '--topic', 'orders:1', '--execute')
        expect(bootstrap, ('10', '10', '0'), ('1', '8', '7'))
        logarium(bootstrap, *reset, '--to-earliest')  # without --execute a plan only
        expect(bootstrap, ('10', '10', '0'), ('1', '8', '7'))
        logarium(bootstrap, *reset, '--to-earliest', '--execute')
        expect(bootstrap, ('0', '10', '10'), ('0', '8', '8'))
        logarium(bootstrap, 'groups', 'delete', 'readers')
        check(logarium(bootstrap, 'groups', 'list') == '', 'a deleted group is listed')


@contextlib.contextmanager
def member(bootstrap, group, topic):
    """kcat as a member of the group until the end of the block."""
    with subprocess.Popen(['kcat', '-b', bootstrap, '-q', '-G', group, topic],
                          stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        try:
            yield process
        finally:
            process.terminate()
            process.wait(PATIENCE_S)


def the_log_tells_why_a_group_rebalances():
    group, logged = 'day\nnight', r'group day\\x0anight: '
    who = r'rdkafka-[\w-]{36}'
    with Server('--port', '0', '--set', 'group.initial.rebalance.delay.ms=0') as server:
        server.await_ready()
        bootstrap = server.ready['bootstrap']
        logarium(bootstrap, 'topics', 'create', 'orders', '--partitions', '2')

        def says(pattern):
            eventually(lambda: re.search(logged + pattern + '$', server.log_text(), re.M),
                       f'the log says: {pattern}')

        with member(bootstrap, group, 'orders'):
            says(rf'rebalancing because member {who} joined \(generation 0, 1 member\)')
            says(r'generation 1 is stable after [\d.]+ \w+, 1 member')
            hosts = {(line.split()[2], line.split()[-1]) for line in
                     logarium(bootstrap, 'groups', 'describe', group, '--members').splitlines()[1:]
                     if 'rdkafka' in line}
            check(hosts == {('/127.0.0.1', 'classic')}, f'members are at {hosts}')
            with member(bootstrap, group, 'orders'):
                says(rf'rebalancing because member {who} joined \(generation 1, 2 members\)')
                says(r'generation 2 is stable after [\d.]+ \w+, 2 members; '
                     rf'the group waited [\d.]+ \w+ for {who}')
            says(rf'rebalancing because member {who} left \(generation 2, 1 member\)')
        says(r'no members are left \(generation \d+\)')


def a_cluster_that_cannot_have_groups_says_why():
    clients, quorum = free_ports(2)
    with tempfile.TemporaryDirectory() as folder:
        config = pathlib.Path(folder) / 'server.properties'
        config.write_text(f"""node.id=1
process.roles=broker,controller
controller.quorum.voters=1@127.0.0.1:{quorum}
controller.listener.names=CONTROLLER
listeners=PLAINTEXT://127.0.0.1:{clients},CONTROLLER://127.0.0.1:{quorum}
log.dirs={folder}/data
""", encoding='utf-8')
        with Server('--config', str(config)) as server:
            server.await_ready()
            told = logarium(f'127.0.0.1:{clients}', 'groups', 'describe', 'readers',
                            '--timeout-ms', '2000', code=1)
            check('__consumer_offsets' in told, told)
            eventually(lambda: 'offsets.topic.replication.factor' in server.log_text(),
                       'the log names the config')
            count = server.log_text().count('consumer groups do not work')
            check(count == 1, f'it is said {count} times')


def a_group_is_told_when_its_coordinator_has_died():
    # The first describe must time out before the dead broker is fenced.
    settings = ('broker.session.timeout.ms=6000',)
    with tempfile.TemporaryDirectory() as folder, Cluster(folder, settings=settings) as cluster:
        cluster.create_topic('orders', 2)
        logarium(cluster.bootstrap, 'produce', 'orders', text='x\n' * 10)
        logarium(cluster.bootstrap, 'consume', 'orders', '--group', 'readers', '--from-beginning',
                 '--max-messages', '10')
        cluster.kill(coordinator_of(cluster, 'readers'))
        told = logarium(cluster.bootstrap, 'groups', 'describe', 'readers', '--timeout-ms', '1000',
                        code=1)
        check('the coordinator of group readers' in told or 'no coordinator' in told, told)
        offsets = positions(cluster.bootstrap, 'readers')
        check(sum(int(row[0]) for row in offsets.values() if row[0] != '-') == 10, f'{offsets}')


if __name__ == '__main__':
    if not have_kcat():
        print('skipped: kcat is not installed')
        sys.exit(4)
    sys.exit(main([offsets_are_told_and_moved, the_log_tells_why_a_group_rebalances,
                   a_cluster_that_cannot_have_groups_says_why,
                   a_group_is_told_when_its_coordinator_has_died]))
