#!/usr/bin/env python3
"""`logarium serve` on a data directory that does not fit its options loses nothing."""

import pathlib
import shutil
import subprocess
import sys
import tempfile

from serving import PATIENCE_S, PROGRAM, Server, check, main, run


def options(data, brokers):
    return '--port', '0', '--brokers', str(brokers), '--data', data


def client(server, *words, text=''):
    return subprocess.run([PROGRAM, *words, '--bootstrap-server', server.ready['bootstrap']],
                          input=text, text=True, capture_output=True, timeout=PATIENCE_S,
                          check=True).stdout


def fill(data, brokers):
    with Server(*options(data, brokers)).await_ready() as server:
        client(server, 'topics', 'create', 't', '--replication-factor', str(brokers))
        client(server, 'produce', 't', text='kept\n')
        check(server.stop() == 0, 'exit code')


def check_kept(data, brokers):
    with Server(*options(data, brokers)).await_ready() as server:
        read = client(server, 'consume', 't', '--from-beginning', '--exit-at-end')
        check(read == 'kept\n' and 'does not start' not in server.log_text(), read)
        check(server.stop() == 0, 'exit code')


def check_refused(data, brokers, cause):
    code, said = run(*options(data, brokers))
    check(code == 4 and cause in said, f'{code}: {said}')


def more_brokers_than_before_are_refused():
    with tempfile.TemporaryDirectory() as data:
        fill(data, 1)
        check_refused(data, 3, 'missing on 2 of 3 controllers')
        check_kept(data, 1)


def a_minority_of_controllers_may_be_empty():
    with tempfile.TemporaryDirectory() as data:
        fill(data, 3)
        shutil.rmtree(f'{data}/node-3')
        with Server(*options(data, 3)).await_ready() as server:
            check('t' in client(server, 'topics', 'list').split(), 'the topic is there')


def fewer_brokers_than_before_get_a_warning():
    with tempfile.TemporaryDirectory() as data:
        fill(data, 3)
        with Server(*options(data, 1)).await_ready() as server:
            check('node-2 does not start' in server.log_text(), server.log_text())


def foreign_folders_are_not_deleted():
    with tempfile.TemporaryDirectory() as data:
        fill(data, 1)
        for name in 'photos-2024', 'to-delete':
            file = pathlib.Path(data, 'node-1', name, 'a.jpg')
            file.parent.mkdir()
            file.touch()
            check_refused(data, 1, name)
            file.rename(file.with_name(f'{0:020}.log'))
        pathlib.Path(data, 'node-1/t-0/.DS_Store').touch()
        check_kept(data, 1)


def a_partition_may_be_a_symbolic_link():
    with tempfile.TemporaryDirectory() as data:
        fill(data, 1)
        partition = pathlib.Path(data, 'node-1/t-0')
        partition.symlink_to(partition.rename(f'{data}/elsewhere'))
        check_kept(data, 1)


if __name__ == '__main__':
    sys.exit(main([more_brokers_than_before_are_refused, a_minority_of_controllers_may_be_empty,
                   fewer_brokers_than_before_get_a_warning, foreign_folders_are_not_deleted,
                   a_partition_may_be_a_symbolic_link]))
