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


def flip(path, position):
    content = bytearray(path.read_bytes())
    content[position] ^= 1
    path.write_bytes(content)


def a_damaged_metadata_log_is_refused():
    with tempfile.TemporaryDirectory() as data:
        fill(data, 1)
        log = pathlib.Path(data, f'node-1/__cluster_metadata-0/{0:020}.log')
        sound = log.read_bytes()
        flip(log, 200)
        check_refused(data, 1, f'{log} is damaged at byte')
        log.write_bytes(b'')
        check_refused(data, 1, 'missing on 1 of 1 controllers')
        log.write_bytes(sound + sound[:70])  # as after a crash during a write
        check_kept(data, 1)


def a_crash_may_leave_a_bad_last_batch_of_metadata():
    with tempfile.TemporaryDirectory() as data:
        fill(data, 1)
        log = pathlib.Path(data, f'node-1/__cluster_metadata-0/{0:020}.log')
        flip(log, log.stat().st_size - 2)
        check_refused(data, 1, 'is damaged at byte')
        pathlib.Path(data, 'node-1/.kafka_cleanshutdown').unlink()
        check_kept(data, 1)


def a_minority_of_metadata_logs_may_be_damaged():
    with tempfile.TemporaryDirectory() as data:
        fill(data, 3)
        flip(pathlib.Path(data, f'node-2/__cluster_metadata-0/{0:020}.log'), 200)
        check_kept(data, 3)


def a_replica_without_its_topic_id_is_not_deleted():
    with tempfile.TemporaryDirectory() as data:
        fill(data, 1)
        file = pathlib.Path(data, 'node-1/t-0/partition.metadata')
        sound = file.read_bytes()
        file.write_bytes(b'')
        check_refused(data, 1, 't-0 has records, but no readable partition.metadata')
        file.unlink()
        check_refused(data, 1, 't-0 has records, but no readable partition.metadata')
        file.write_bytes(sound)
        check_kept(data, 1)


def recovery_says_what_it_removes():
    with tempfile.TemporaryDirectory() as data:
        fill(data, 1)
        log = pathlib.Path(data, f'node-1/t-0/{0:020}.log')
        size = log.stat().st_size
        flip(log, size - 2)
        pathlib.Path(data, 'node-1/.kafka_cleanshutdown').unlink()
        with Server(*options(data, 1)).await_ready() as server:
            check(server.stop() == 0, 'exit code')
            check(f't-0/{log.name} has an incomplete or damaged batch at byte 0; truncating the '
                  f'log at offset 0, which removes {size} bytes' in server.log_text(),
                  server.log_text())


def meta_properties_may_be_saved_by_an_editor():
    with tempfile.TemporaryDirectory() as data:
        fill(data, 1)
        file = pathlib.Path(data, 'node-1/meta.properties')
        file.write_bytes(b'\xef\xbb\xbf' +
                         file.read_bytes().replace(b'=', b' = ').replace(b'\n', b' \r\n'))
        check_kept(data, 1)


def options_without_effect_get_a_warning():
    def user(name):
        return '--add-scram', f'SCRAM-SHA-256=[name={name},password=secret]'
    with tempfile.TemporaryDirectory() as data:
        for users, ignored in (user('ann'), False), (user('ann') + user('bob'), True):
            with Server(*options(data, 1), *users).await_ready() as server:
                check(server.stop() == 0 and 'user ann' not in server.log_text(), 'ann')
                check(('SCRAM user bob is not created' in server.log_text()) == ignored, 'bob')
    with Server(*options('', 1), '--record', '').await_ready() as server:
        check(all(f'{one} is empty' in server.log_text() for one in ('--data', '--record')),
              server.log_text())


def a_recording_must_not_land_in_a_nodes_directory():
    with tempfile.TemporaryDirectory() as data:
        code, said = run(*options(data, 1), '--record', data)
        check(code == 4 and 'is inside the data directory' in said, f'{code}: {said}')


def a_replica_that_the_metadata_lacks_is_kept_as_a_stray():
    with tempfile.TemporaryDirectory() as data:
        fill(data, 1)
        node = pathlib.Path(data, 'node-1')
        named = (node / 't-0/partition.metadata').read_text()
        (node / 't-0/partition.metadata').write_text(f'version: 0\ntopic_id: {"B" * 21}A')
        for warned in True, False:
            with Server(*options(data, 1), '--set', 'log.segment.delete.delay.ms=0') as server:
                client(server.await_ready(), 'consume', 't', '--from-beginning', '--exit-at-end')
                check(server.stop() == 0, 'exit code')
                check(('it is kept as t-0.' in server.log_text()) == warned, server.log_text())
        (stray,) = node.glob('t-0.*-stray')
        shutil.rmtree(node / 't-0')
        (stray.rename(node / 't-0') / 'partition.metadata').write_text(named)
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
                   a_partition_may_be_a_symbolic_link, a_damaged_metadata_log_is_refused,
                   a_crash_may_leave_a_bad_last_batch_of_metadata,
                   a_minority_of_metadata_logs_may_be_damaged,
                   a_replica_without_its_topic_id_is_not_deleted, recovery_says_what_it_removes,
                   meta_properties_may_be_saved_by_an_editor, options_without_effect_get_a_warning,
                   a_recording_must_not_land_in_a_nodes_directory,
                   a_replica_that_the_metadata_lacks_is_kept_as_a_stray]))
