#!/usr/bin/env python3
"""`consume --group`: members share a topic, take over from each other, and leave nothing out."""

import json
import signal
import subprocess
import sys
import tempfile

from serving import PATIENCE_S, PROGRAM, Server, check, eventually, logarium, main


class Reader:
    """A `consume --group` that runs until it is stopped; its output goes to files."""

    def __init__(self, bootstrap, group, *options):
        self.out = tempfile.NamedTemporaryFile(mode='w+')
        self.errors = tempfile.NamedTemporaryFile(mode='w+')
        self.process = subprocess.Popen(
            [PROGRAM, 'consume', 'orders', '--group', group, '--from-beginning', *options,
             '--bootstrap-server', bootstrap],
            stdin=subprocess.DEVNULL, stdout=self.out, stderr=self.errors)

    def lines(self):
        with open(self.out.name) as out:
            return out.read().splitlines()

    def said(self, text):
        with open(self.errors.name) as errors:
            return text in errors.read()

    def stop(self):
        self.process.send_signal(signal.SIGINT)
        check(self.process.wait(PATIENCE_S) == 0, 'a stopped member ends with an error')


def records(first, last):
    return ''.join(f'{i}\n' for i in range(first, last))


def write(bootstrap, first, last):
    """Half of the records to each partition."""
    middle = (first + last) // 2
    logarium(bootstrap, 'produce', 'orders', '--partition', '0', text=records(first, middle))
    logarium(bootstrap, 'produce', 'orders', '--partition', '1', text=records(middle, last))


def serve(*more):
    return Server('--port', '0', *more, '--set', 'group.initial.rebalance.delay.ms=0',
                  '--set', 'group.consumer.heartbeat.interval.ms=200')


def take_over_from_another(*options, serving=()):
    with serve(*serving) as server:
        server.await_ready()
        bootstrap = server.ready['bootstrap']
        logarium(bootstrap, 'topics', 'create', 'orders', '--partitions', '2')
        write(bootstrap, 0, 100)
        first = Reader(bootstrap, 'readers', *options)
        eventually(lambda: len(first.lines()) == 100, 'the first member reads all')
        second = Reader(bootstrap, 'readers', *options)
        eventually(lambda: second.said('reads orders-'), 'the second member gets a partition')
        write(bootstrap, 100, 200)
        eventually(lambda: len(first.lines()) + len(second.lines()) == 200, 'both read on')
        check(len(second.lines()) == 50, 'the two do not share the partitions')
        first.stop()
        eventually(lambda: second.said('reads orders-0, orders-1'), 'the second one takes over')
        write(bootstrap, 200, 300)
        eventually(lambda: len(second.lines()) == 150, 'the second member reads all')
        second.stop()
        read = sorted(int(line) for line in first.lines() + second.lines())
        check(read == list(range(300)), 'something was lost or read twice')


def one_member_takes_over_from_another():
    take_over_from_another()


def one_member_takes_over_from_another_by_the_newer_protocol():
    take_over_from_another('--set', 'group.protocol=consumer')


def recorded_rebalances_replay_as_equal():
    for protocol in 'classic', 'consumer':
        with tempfile.TemporaryDirectory() as folder:
            take_over_from_another('--set', f'group.protocol={protocol}',
                                   serving=('--record', f'{folder}/recording'))
            done = subprocess.run([PROGRAM, 'replay', f'{folder}/recording', '--json'],
                                  capture_output=True, text=True, timeout=300)
            check(done.returncode == 0 and json.loads(done.stdout)['equal'],
                  f'{done.returncode}: {done.stdout[-2000:]}{done.stderr}')


def what_a_limit_leaves_is_for_the_next_reader():
    with serve() as server:
        server.await_ready()
        bootstrap = server.ready['bootstrap']
        logarium(bootstrap, 'topics', 'create', 'orders', '--partitions', '1')
        logarium(bootstrap, 'produce', 'orders', text=records(0, 20))
        as_member = ('consume', 'orders', '--group', 'g', '--from-beginning')
        read = logarium(bootstrap, *as_member, '--max-messages', '7')
        check(read == records(0, 7), f'{read!r}')
        read = logarium(bootstrap, *as_member, '--exit-at-end')
        check(read == records(7, 20), f'{read!r}')
        by_config = ('consume', 'orders', '--set', 'group.id=g', '--exit-at-end')
        check(logarium(bootstrap, *by_config) == '', '--set group.id is not --group')
        said = logarium(bootstrap, *as_member, '--idle-timeout-ms', '500', code=1)
        check('no record arrived for 500 ms' in said, said)


def a_static_member_that_owes_its_group_nothing_ends():
    with serve() as server:
        server.await_ready()
        bootstrap = server.ready['bootstrap']
        logarium(bootstrap, 'topics', 'create', 'orders', '--partitions', '1')
        logarium(bootstrap, 'produce', 'orders', text=records(0, 1))
        read = logarium(bootstrap, 'consume', 'orders', '--group', 'g', '--from-beginning',
                        '--max-messages', '1', '--set', 'group.instance.id=i',
                        '--set', 'enable.auto.commit=false')
        check(read == records(0, 1), f'{read!r}')


def a_pattern_reads_all_topics_that_match():
    with serve() as server:
        server.await_ready()
        bootstrap = server.ready['bootstrap']
        for topic in ('orders-eu', 'orders-us', 'payments'):
            logarium(bootstrap, 'topics', 'create', topic, '--partitions', '1')
            logarium(bootstrap, 'produce', topic, text=f'{topic}\n')
        read = logarium(bootstrap, 'consume', '--include', 'orders-.*', '--group', 'g',
                        '--from-beginning', '--max-messages', '2')
        check(sorted(read.split()) == ['orders-eu', 'orders-us'], read)


def options_that_a_group_decides_are_refused():
    for options, named in ((('--partition', '1'), '--partition'), (('--offset', '5'), '--offset')):
        said = logarium('127.0.0.1:1', 'consume', 'orders', '--group', 'g', *options, code=3)
        check(named in said, said)
    said = logarium('127.0.0.1:1', 'consume', '--group', 'g', '--include', 'orders(', code=3)
    check('orders(' in said and 'missing )' in said, said)


if __name__ == '__main__':
    sys.exit(main([one_member_takes_over_from_another,
                   one_member_takes_over_from_another_by_the_newer_protocol,
                   recorded_rebalances_replay_as_equal, what_a_limit_leaves_is_for_the_next_reader,
                   a_static_member_that_owes_its_group_nothing_ends,
                   a_pattern_reads_all_topics_that_match,
                   options_that_a_group_decides_are_refused]))
