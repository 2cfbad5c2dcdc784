#!/usr/bin/env python3
"""`logarium view --attach` shows a running cluster: what its panels say is what `topics describe`
and `groups describe` print, also when a broker has died, and when the cluster goes away and comes
back."""

import contextlib
import os
import pathlib
import re
import subprocess
import sys
import tempfile

from processes import Cluster
from serving import (
    PATIENCE_S,
    PROGRAM,
    Server,
    check,
    eventually,
    free_ports,
    have_kcat,
    kcat,
    logarium,
    main,
)

VIEWER = os.path.join(os.path.dirname(PROGRAM), 'logarium-viewer')
SKIPPED = 4
PARTITIONS = 3


def view(bootstrap, *arguments, code=0):
    done = subprocess.run([PROGRAM, 'view', '--attach', bootstrap, *arguments], text=True,
                          capture_output=True, timeout=PATIENCE_S)
    check(done.returncode == code, f'view {arguments}: {done.returncode}: {done.stderr}')
    return done.stderr if code else done.stdout


def shown_topics(text):
    """{partition: (leader, in sync, assigned, high watermark, end)} of the panel."""
    row = re.compile(
        r'(\S+) +leader b?(\S+) +epoch \S+ +in sync (\d+) of (\d+) +HW (\S+) +LEO (\S+)')
    return {m[1]: m.groups()[1:] for m in row.finditer(text)}


def described_topics(bootstrap, topic):
    """{partition: (leader, in sync, assigned)} as `topics describe` prints it."""
    rows = {}
    for line in logarium(bootstrap, 'topics', 'describe', topic).splitlines()[1:]:
        fields = dict(re.findall(r'(\w+): (\S*)', line))
        rows[f'{topic}-{fields["Partition"]}'] = (
            fields['Leader'], str(len(fields['Isr'].split(','))),
            str(len(fields['Replicas'].split(','))))
    return rows


def described_groups(bootstrap, group):
    """{partition: (offset, end)} as `groups describe` prints it."""
    lines = [line.split() for line in logarium(bootstrap, 'groups', 'describe', group).splitlines()]
    return {f'{row[1]}-{row[2]}': (row[3], row[4]) for row in lines[1:]}


class Attached:
    """A viewer that stays, and carries out the lines of a script as they come."""

    def __init__(self, bootstrap, folder):
        self.folder = pathlib.Path(folder)
        self.dumps = 0
        self.log = open(self.folder / 'viewer.log', 'w+', encoding='utf-8')
        self.process = subprocess.Popen([PROGRAM, 'view', '--attach', bootstrap, '--script', '-'],
                                        text=True, stdin=subprocess.PIPE, stderr=self.log)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()
        self.process.stdin.close()
        self.log.close()

    def tell(self, line):
        self.process.stdin.write(line + '\n')
        self.process.stdin.flush()

    def dump(self, panel):
        self.dumps += 1
        path = self.folder / f'{self.dumps}.txt'
        self.tell(f'dump {panel} {path}')
        # The next line is carried out when this one is done.
        self.tell(f'dump {panel} {path}.done')
        eventually((self.folder / f'{self.dumps}.txt.done').exists, f'{panel}; {self.said()}')
        return path.read_text(encoding='utf-8')

    def said(self):
        return (self.folder / 'viewer.log').read_text(encoding='utf-8')

    def end(self):
        self.process.stdin.close()
        return self.process.wait(PATIENCE_S)


def agree(bootstrap, shown):
    """The panel has what the verbs print."""
    told = described_topics(bootstrap, 'orders')
    ends = described_groups(bootstrap, 'readers')
    return len(told) == PARTITIONS and all(
        shown.get(partition) == (*facts, ends[partition][1], ends[partition][1])
        for partition, facts in told.items())


def the_panels_say_what_the_verbs_print():
    with tempfile.TemporaryDirectory() as folder, Cluster(folder) as cluster:
        cluster.create_topic('orders', PARTITIONS)
        for partition in range(PARTITIONS):
            logarium(cluster.bootstrap, 'produce', 'orders', '--partition', str(partition),
                     text='x\n' * (10 + partition))
        kcat(cluster.bootstrap, '-G', 'readers', '-e', '-X', 'auto.offset.reset=earliest', 'orders')
        logarium(cluster.bootstrap, 'produce', 'orders', '--partition', '1', text='x\n' * 5)
        topics = view(cluster.bootstrap, '--dump', 'topics')
        check(agree(cluster.bootstrap, shown_topics(topics)), topics)
        check('3 of 3 brokers serve' in view(cluster.bootstrap, '--dump', 'cluster'), 'brokers')
        with Attached(cluster.bootstrap, folder) as viewer:
            events = viewer.dump('events')
            check('for group readers' in events, events)
            leader = next(iter(shown_topics(topics).values()))[0]
            cluster.servers[int(leader)].kill()
            eventually(lambda: '2 of 3 brokers serve' in viewer.dump('cluster'), 'one is missed')
            rest = ','.join(f'127.0.0.1:{port}' for node, port in cluster.ports.items()
                            if node != int(leader))
            eventually(lambda: agree(rest, shown_topics(viewer.dump('topics'))), 'others lead')
            logarium(rest, 'produce', 'orders', text='x\n' * 5)
            eventually(lambda: agree(rest, shown_topics(viewer.dump('topics'))), 'records come in')
            # What was before can still be seen.
            viewer.tell('seek 0.000001s')
            viewer.tell('do end')
            check(viewer.end() == 0, viewer.said())


def shown_group(text):
    """{partition: (offset, end, lag)} of the panel of groups."""
    rows = [line.split() for line in text.splitlines()]
    return {row[0]: (row[2], row[4], row[5])
            for row in rows if len(row) > 5 and row[0][-1].isdigit()}


def groups_are_as_groups_describe_prints_them():
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as stack:
        server = stack.enter_context(
            Server('--port', '0', '--set', 'group.initial.rebalance.delay.ms=0')).await_ready()
        bootstrap = server.ready['bootstrap']
        logarium(bootstrap, 'topics', 'create', 'orders', '--partitions', str(PARTITIONS))
        logarium(bootstrap, 'produce', 'orders', '--partition', '1', text='x\n' * 9)
        viewer = stack.enter_context(Attached(bootstrap, folder))
        for protocol in ('classic', 'consumer'):
            group = f'{protocol}-readers'
            member = subprocess.Popen(
                [PROGRAM, 'consume', 'orders', '--group', group, '--from-beginning', '--set',
                 f'group.protocol={protocol}', '--bootstrap-server', bootstrap],
                stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
            stack.callback(member.wait)
            stack.callback(member.kill)

            def agrees(group=group):
                lines = logarium(bootstrap, 'groups', 'describe', group).splitlines()[1:]
                told = {f'{row[1]}-{row[2]}': tuple(row[3:6]) for row in map(str.split, lines)}
                return len(told) == PARTITIONS and shown_group(viewer.dump('groups')) == told

            eventually(lambda group=group: f'group {group}' in viewer.dump('events'), 'it is seen')
            viewer.tell(f'select group {group}')
            eventually(agrees, f'{group}: offsets, ends and lag; {viewer.dump("groups")}')
            logarium(bootstrap, 'produce', 'orders', '--partition', '2', text='x\n' * 4)
            eventually(agrees, f'{group} reads on')


def a_cluster_that_goes_away_and_comes_back():
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as stack:
        port = str(free_ports(1)[0])
        serve = ('--brokers', '1', '--port', port, '--data', os.path.join(folder, 'data'))
        server = stack.enter_context(Server(*serve)).await_ready()
        bootstrap = server.ready['bootstrap']
        logarium(bootstrap, 'topics', 'create', 'orders')
        viewer = stack.enter_context(Attached(bootstrap, folder))
        check('orders-0' in viewer.dump('topics'), 'the topic is there')
        server.kill()
        eventually(lambda: 'no response from the cluster' in viewer.said(), 'it is told')
        eventually(lambda: '0 of 1 brokers serve' in viewer.dump('cluster'), 'it is shown')
        check('orders-0' in viewer.dump('topics'), 'what was known is still shown')
        stack.enter_context(Server(*serve)).await_ready()
        eventually(lambda: 'responds again' in viewer.said(), 'it is told again')
        eventually(lambda: '1 of 1 brokers serve' in viewer.dump('cluster'), 'it is shown again')


def what_cannot_be_reached_is_said():
    nobody = f'127.0.0.1:{free_ports(1)[0]}'
    said = view(nobody, '--timeout-ms', '300', '--dump', 'topics', code=1)
    check(f'cannot reach {nobody}' in said, said)
    check('HOST:PORT' in view('nonsense', code=3), 'an address is wrong')
    check('retriess' in view(nobody, '--set', 'retriess=1', code=3), 'a config is wrong')


if __name__ == '__main__':
    if not os.path.exists(VIEWER) or not have_kcat():
        print('skipped: logarium-viewer was not built, or kcat is missing')
        sys.exit(SKIPPED)
    sys.exit(main([the_panels_say_what_the_verbs_print, groups_are_as_groups_describe_prints_them,
                   a_cluster_that_goes_away_and_comes_back, what_cannot_be_reached_is_said]))
