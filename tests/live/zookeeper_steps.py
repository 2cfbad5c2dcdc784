"""What the tests of `logarium zookeeper` share: servers, kazoo, and a session of operations."""

import contextlib
import logging
import socket

from kazoo.client import KazooClient
from kazoo.exceptions import KazooException
from kazoo.protocol.states import ZnodeStat
from kazoo.retry import KazooRetry
from kazoo.security import make_acl
from serving import PATIENCE_S, Server, free_ports

logging.getLogger('kazoo').setLevel(logging.CRITICAL)


class ZooKeeper(Server):
    verb = 'zookeeper'


def write_file(folder, *lines, port=0):
    """A server's file and its data directory in `folder`; it listens on loopback."""
    folder.mkdir(parents=True, exist_ok=True)
    path = folder / 'zookeeper.properties'
    own = [f'dataDir={folder}', f'clientPort={port}', 'clientPortAddress=127.0.0.1']
    path.write_text('\n'.join([*own, *lines, '']), encoding='utf-8')
    return str(path)


def ensemble_files(folder, *lines):
    """{client address: file} of three servers."""
    ports = free_ports(6)
    members = [f'server.{n}=127.0.0.1:{ports[2 + n]}:1' for n in (1, 2, 3)]
    files = {}
    for n, port in enumerate(ports[:3], 1):
        files[f'127.0.0.1:{port}'] = write_file(folder / str(n), *members, *lines, port=port)
        (folder / str(n) / 'myid').write_text(f'{n}\n', encoding='ascii')
    return files


def connect(address):
    host, port = address.rsplit(':', 1)
    return socket.create_connection((host, int(port)), timeout=PATIENCE_S)


def exchange(address, data):
    """Sends bytes; all that comes until the server closes the connection."""
    received = b''
    with contextlib.suppress(ConnectionError), connect(address) as connection:
        connection.sendall(data)
        while part := connection.recv(4096):
            received += part
    return received


def word(address, command):
    return exchange(address, command.encode() + b'\n').decode()


def serves(address):
    """A server that is starting may accept a connection and never answer it."""
    with contextlib.suppress(ConnectionError, TimeoutError), connect(address) as connection:
        connection.settimeout(5)
        connection.sendall(b'srvr\n')
        return b'Mode' in connection.makefile('rb').read()
    return False


@contextlib.contextmanager
def session(hosts, timeout_s=PATIENCE_S):
    retry = KazooRetry(max_tries=-1, delay=0.05, backoff=1)
    client = KazooClient(hosts, timeout=timeout_s, connection_retry=retry)
    client.start(PATIENCE_S)
    try:
        yield client
    finally:
        client.stop()
        client.close()


def retried(operation, *arguments):
    """Repeats it while the connection is lost."""
    retry = KazooRetry(max_tries=-1, delay=0.05, backoff=1, deadline=PATIENCE_S)
    return retry(operation, *arguments)


def multi(client, *operations):
    transaction = client.transaction()
    for name, *arguments in operations:
        getattr(transaction, name)(*arguments)
    return transaction.commit()


def anyone(**permissions):
    return [make_acl('world', 'anyone', **permissions)]


def plain(value):
    """Without zxids, times and session ids. A stat is its versions, its sizes, and whether it is
    ephemeral, was modified, and had children."""
    if isinstance(value, ZnodeStat):
        return (f'v{value.version} c{value.cversion} a{value.aversion} {value.dataLength}B '
                f'{value.numChildren}n' + ' ephemeral' * (value.ephemeralOwner != 0)
                + ' modified' * (value.mzxid > value.czxid)
                + ' parent' * (value.pzxid > value.czxid))
    if isinstance(value, Exception):
        return type(value).__name__
    if isinstance(value, (list, tuple)):
        return [plain(one) for one in value]
    return value


def steps(c, watch):
    """(operation, its result on Apache ZooKeeper)"""
    return [
        (lambda: c.get('/zookeeper'), [b'', 'v0 c-2 a0 0B 2n']),
        (lambda: c.get('/zookeeper/config'), [b'', 'v0 c0 a-1 0B 0n']),
        (lambda: c.create('/a/b'), 'NoNodeError'),
        (lambda: c.exists('/a', watch), None),
        (lambda: c.create('/a', b'one', include_data=True), ['/a', 'v0 c0 a0 3B 0n']),
        (lambda: c.create('/a'), 'NodeExistsError'),
        (lambda: c.create('/'), 'NodeExistsError'),
        (lambda: c.get('/a', watch), [b'one', 'v0 c0 a0 3B 0n']),
        (lambda: c.set('/a', b'', 3), 'BadVersionError'),
        (lambda: c.set('/a', None, 0), 'v1 c0 a0 0B 0n modified'),
        (lambda: c.get('/a'), [None, 'v1 c0 a0 0B 0n modified']),
        (lambda: c.get_children('/a', watch), []),
        (lambda: c.create('/a/n', sequence=True), '/a/n0000000000'),
        (lambda: c.get_children('/a/n0000000000', watch), []),
        (lambda: c.delete('/a'), 'NotEmptyError'),
        (lambda: c.delete('/a/n0000000000', 1), 'BadVersionError'),
        (lambda: c.delete('/a/n0000000000', 0), True),
        (lambda: c.create('/a/', ephemeral=True, sequence=True), '/a/0000000001'),
        (lambda: c.create('/a/0000000001/x'), 'NoChildrenForEphemeralsError'),
        (lambda: c.exists('/a/0000000001'), 'v0 c0 a0 0B 0n ephemeral'),
        (lambda: c.get_children('/a', include_data=True),
         [['0000000001'], 'v1 c3 a0 0B 1n modified parent']),
        (lambda: c.create('/\u00e4\u20ac', bytes(range(256))), '/\u00e4\u20ac'),
        (lambda: c.get('/\u00e4\u20ac')[0], bytes(range(256))),
        (lambda: c.delete('/zookeeper/quota'), 'BadArgumentsError'),
        (lambda: c.set('/zookeeper/config', b''), 'NoAuthError'),
        (lambda: multi(c), []),
        (lambda: multi(c, ('create', '/m'), ('check', '/a', 0), ('delete', '/m')),
         ['RolledBackError', 'BadVersionError', 'RuntimeInconsistency']),
        (lambda: multi(c, ('create', '/m'), ('check', '/a', 1), ('set_data', '/m', b'x'),
                       ('delete', '/m', 1)), ['/m', True, 'v1 c0 a0 1B 0n', True]),
        (lambda: c.sync('/a'), '/a'),
        (lambda: c.get_acls('/a')[0], [[31, ['world', 'anyone']]]),
        (lambda: c.set_acls('/a', anyone(admin=True), 5), 'BadVersionError'),
        (lambda: c.set_acls('/a', [make_acl('world', 'me', all=True)]), 'InvalidACLError'),
        (lambda: c.set_acls('/a', anyone(admin=True), 0), 'v1 c3 a1 0B 1n modified parent'),
        (lambda: c.get('/a'), 'NoAuthError'),
        (lambda: c.exists('/a'), 'NoAuthError'),
        (lambda: c.get_children('/a'), 'NoAuthError'),
        (lambda: c.create('/a/x'), 'NoAuthError'),
        (lambda: c.delete('/a/missing'), 'NoAuthError'),
        (lambda: c.get_acls('/a')[0], [[16, ['world', 'anyone']]]),
        (lambda: c.set_acls('/a', anyone(read=True)), 'v1 c3 a2 0B 1n modified parent'),
        (lambda: c.set_acls('/a', anyone(all=True)), 'NoAuthError'),
    ]


EVENTS = ['CREATED /a', 'CHANGED /a', 'CHILD /a', 'DELETED /a/n0000000000']


def play(hosts):
    """Runs the steps on an empty server; a line for each result that differs."""
    differences, events = [], []
    with session(hosts) as client:
        for number, (operation, expected) in enumerate(
                steps(client, lambda event: events.append(f'{event.type} {event.path}'))):
            try:
                result = plain(operation())
            except KazooException as error:
                result = plain(error)
            if result != expected:
                differences.append(f'step {number}: {result!r}, expected {expected!r}')
    if events != EVENTS:
        differences.append(f'watch events: {events}')
    with session(hosts) as client:
        client.sync('/a')
        if client.get_children('/a'):
            differences.append('an ephemeral znode outlived its session')
    return differences
