#!/usr/bin/env python3
"""`logarium zookeeper` with kazoo: operations, files, limits, kills and an ensemble."""

import contextlib
import pathlib
import signal
import socket
import struct
import subprocess
import sys
import tempfile

from serving import PATIENCE_S, PROGRAM, check, eventually, free_ports, main

try:
    from kazoo.exceptions import ConnectionLoss
    from zookeeper_steps import (ZooKeeper, connect, ensemble_files, exchange, play, retried,
                                 session, word, write_file)
except ModuleNotFoundError:
    print('skipped: kazoo is missing')
    sys.exit(4)

# Elections take as long as ever, and no limit is near on a slow machine.
PATIENT = ('tickTime=200', 'initLimit=300', 'syncLimit=300', 'maxSessionTimeout=120000')


@contextlib.contextmanager
def scratch():
    with tempfile.TemporaryDirectory() as name:
        yield pathlib.Path(name)


def refusal(path, code):
    done = subprocess.run([PROGRAM, 'zookeeper', str(path)], text=True, capture_output=True,
                          timeout=PATIENCE_S)
    check(done.returncode == code, f'{done.returncode}: {done.stderr}')
    return done.stderr


def hello(timeout_ms=30000, session_id=0, password=bytes(16)):
    body = struct.pack('>iqiqi', 0, 0, timeout_ms, session_id, len(password)) + password
    return struct.pack('>i', len(body)) + body


def greet(connection, *arguments):
    """(timeout, session id, password)"""
    connection.sendall(hello(*arguments))
    with connection.makefile('rb') as stream:
        return struct.unpack('>8xiq4x16s', stream.read(40))


def kafkas_stock_file_serves_kazoo_in_any_encoding():
    for encoding in ('utf-8-sig', 'utf-16'):
        with scratch() as folder:
            (folder / 'file').write_text(
                f'# the directory\r\ndataDir={folder}/data \r\nclientPort=0\t\r\n'
                'clientPortAddress=127.0.0.1\r\nmaxClientCnxns=0\r\nadmin.enableServer=false\r\n'
                '# admin.serverPort=8080\r\n', encoding=encoding, newline='')
            with ZooKeeper(str(folder / 'file')) as server:
                address = server.await_ready().ready['zookeeper']
                differences = play(address)
                check(not differences, differences)
                check('Mode: standalone' in word(address, 'srvr'), 'srvr')
                check('not in the whitelist' in word(address, 'ruok'), 'ruok')
                check('not supported' in word(address, 'dump'), 'dump')
                check(server.stop() == 0, 'exit code')
                log = server.log_text()
                check(log.count('no effect: admin.enableServer\n') == 1 and 'WARN' not in log, log)


def all_errors_of_a_file_are_named():
    wrong = {'tickTime=2s': 'tickTime: "2s" is not a number', 'ticktime=1': 'mean tickTime?',
             'snapCuont=5': 'mean snapCount?', 'secureClientPort=2281': 'TLS is not supported',
             'authProvider.1=x': 'authentication is not', 'forceSync=maybe': 'neither yes nor no',
             'server.4=h:1:2:observer': 'observers are not', 'server.5=h:1': 'not HOST:PORT:PORT',
             'server.x=h:1:2': 'a number', 'server.6=h:7:8\nserver.7=h:7:9': 'same id or address',
             'server.8=[::1]:7:8;9': 'myid must hold', 'minSessionTimeout=99': 'is greater than'}
    with scratch() as folder:
        text = refusal(write_file(folder, *wrong), 3)
        check(all(part in text for part in wrong.values()), text)
        check(len(text.splitlines()) == len(wrong), text)
        (folder / 'myid').write_text('3', encoding='ascii')
        check('myid is 3' in refusal(write_file(folder, 'server.1=h:1:2', 'server.2=h:3:4'), 3), '')
        check('client port 9' in refusal(write_file(folder, 'server.1=h:1:2;9'), 3), 'two ports')
        (folder / 'empty').touch()
        text = refusal(folder / 'empty', 3)
        check('dataDir is not set' in text and 'clientPort is not set' in text, text)
        (folder / 'version-2').mkdir()
        (folder / 'version-2/log.1').touch()
        check('Apache ZooKeeper' in refusal(write_file(folder), 4), 'its data')


def data_and_sessions_survive_kill_9_and_damage_is_named():
    with scratch() as folder, contextlib.ExitStack() as stack:
        path = write_file(folder, *PATIENT, 'snapCount=40', port=free_ports(1)[0])
        server = stack.enter_context(ZooKeeper(path)).await_ready()
        check('in use' in refusal(path, 4), 'a second process')
        with session(server.ready['zookeeper']) as client:
            client.create('/mine', ephemeral=True)
            for n in range(150):
                client.create(f'/n{n}', b'x' * n)
            server.kill()
            newest = max((folder / 'logarium').glob('log.*'), key=lambda log: int(log.suffix[1:]))
            with newest.open('ab') as log:
                log.write(b'LZK1 torn')
            server = stack.enter_context(ZooKeeper(path)).await_ready()
            check(retried(client.exists, '/mine').ephemeralOwner == client.client_id[0], 'own')
            check(all(client.get(f'/n{n}')[0] == b'x' * n for n in range(150)), 'all data')
        check('truncating an incomplete write' in server.log_text(), server.log_text())
        check(server.stop() == 0, 'exit code')
        for snapshot in (folder / 'logarium').glob('snapshot.*'):
            snapshot.write_bytes(snapshot.read_bytes()[:-1])
        check('is damaged or missing' in refusal(path, 4), 'damage')


def sessions_expire_and_need_their_password():
    with scratch() as folder, ZooKeeper(write_file(folder, *PATIENT)) as server:
        address = server.await_ready().ready['zookeeper']
        with connect(address) as first, connect(address) as second, connect(address) as third:
            _, lasting, password = greet(first, 100000)
            check(greet(second, 100000, lasting, bytes(16))[0] == 0, 'a wrong password')
            check(greet(third, 100000, lasting, password)[:2] == (100000, lasting), 'the right one')
            check(first.recv(1) == b'', 'the old connection is closed')
        with connect(address) as first, connect(address) as second:
            timeout, brief, password = greet(first, 1)
            check(timeout == 400 and first.recv(1) == b'', 'a silent session is closed')
            check(greet(second, 1, brief, password)[0] == 0, 'and has expired')


def limits_close_only_the_offending_connection():
    with scratch() as folder, ZooKeeper(write_file(folder, *PATIENT, 'maxClientCnxns=3')) as server:
        address = server.await_ready().ready['zookeeper']
        with session(address) as client:
            client.create('/large', bytes(1_000_000))
            for data in (b'\x7f\xff\xff\xff', b'\0\0\0\3abc', hello() + b'\0\0\0\1x',
                         b'\0\0\0\x0a\0\x12\0\0\0\0\0\1\xff\xff'):
                exchange(address, data)
            with connect(address) as second, connect(address) as third:
                greet(second), greet(third)
                check(exchange(address, hello()) == b'', 'a fourth connection')
            with contextlib.suppress(ConnectionLoss):
                client.create('/too-large', bytes(1 << 20))
            check(retried(client.exists, '/too-large') is None, 'jute.maxbuffer')
        check(all(text in server.log_text() for text in
                  ('maxClientCnxns', 'jute.maxbuffer', 'not a ZooKeeper request')),
              server.log_text())


def an_ensemble_survives_the_kill_of_its_leader_and_of_all():
    with scratch() as folder, contextlib.ExitStack() as stack:
        files = ensemble_files(folder, *PATIENT, 'commitLogCount=20', '4lw.commands.whitelist=*')
        servers = {address: stack.enter_context(ZooKeeper(path)) for address, path in files.items()}

        def leader():
            return next((a for a in files if 'zk_synced_followers\t2' in word(a, 'mntr')), None)

        first = eventually(leader, 'a leader with two followers')
        differences = play(next(address for address in files if address != first))
        check(not differences and word(first, 'ruok') == 'imok', differences)
        with session(','.join(files)) as client:
            client.create('/mine', ephemeral=True)
            servers[first].kill()
            for n in range(50):
                retried(client.ensure_path, f'/n/{n}')
            servers[first] = stack.enter_context(ZooKeeper(files[first])).await_ready()
            check('by SNAP' in servers[first].log_text(), servers[first].log_text())
            with session(first) as reader:
                check(len(reader.get_children('/n')) == 50, 'the old leader has caught up')
            for server in servers.values():
                server.kill()
            alone = stack.enter_context(ZooKeeper(files[first]))
            eventually(lambda: 'not currently serving' in word(first, 'srvr'), 'no majority')
            check(exchange(first, hello()) == b'', 'no session without a majority')
            alone.kill()
            stack.enter_context(ZooKeeper(*files.values())).await_ready()
            check(len(retried(client.get_children, '/n')) == 50, 'all data')
            check(retried(client.exists, '/mine'), 'the session')


def a_read_waits_for_the_write_of_its_sessions_last_connection():
    def sized(data):
        return struct.pack('>i', len(data)) + data

    with scratch() as folder, contextlib.ExitStack() as stack:
        files = ensemble_files(folder, *PATIENT, '4lw.commands.whitelist=*')
        servers = {address: stack.enter_context(ZooKeeper(path)) for address, path in files.items()}
        leader = eventually(lambda: next(
            (a for a in files if 'zk_synced_followers\t2' in word(a, 'mntr')), None), 'a leader')
        with connect(leader) as first, connect(leader) as second:
            granted = greet(first)
            with contextlib.ExitStack() as paused:
                for address in files.keys() - {leader}:
                    servers[address].process.send_signal(signal.SIGSTOP)
                    paused.callback(servers[address].process.send_signal, signal.SIGCONT)
                acl = struct.pack('>ii', 1, 31) + sized(b'world') + sized(b'anyone')
                create = struct.pack('>ii', 1, 1) + sized(b'/lock') + sized(b'') + acl + bytes(4)
                first.sendall(sized(create))
                first.shutdown(socket.SHUT_WR)
                while first.recv(100):
                    pass
                greet(second, *granted)
                second.sendall(sized(struct.pack('>ii', 2, 3) + sized(b'/lock') + b'\0'))
                word(leader, 'srvr')
            with second.makefile('rb') as stream:
                error, = struct.unpack('>16xi', stream.read(20))
            check(error == 0, f'exists: {error}')


if __name__ == '__main__':
    sys.exit(main([kafkas_stock_file_serves_kazoo_in_any_encoding, all_errors_of_a_file_are_named,
                   data_and_sessions_survive_kill_9_and_damage_is_named,
                   sessions_expire_and_need_their_password,
                   limits_close_only_the_offending_connection,
                   a_read_waits_for_the_write_of_its_sessions_last_connection,
                   an_ensemble_survives_the_kill_of_its_leader_and_of_all]))
