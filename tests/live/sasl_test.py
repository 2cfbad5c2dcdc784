#!/usr/bin/env python3
"""A controller and a broker with SASL on every listener, and kcat and kafka-python as clients."""

import base64
import contextlib
import hashlib
import json
import pathlib
import struct
import subprocess
import sys
import tempfile

import wire
from serving import (PATIENCE_S, PROGRAM, Connection, Server, check, eventually, frame, free_ports,
                     have_kcat, kcat, main)

PACKAGE = 'org.apache.kafka.common.security'
VECTORS = json.loads(pathlib.Path('tests/spec/vectors/tokens.json').read_text())
# Every password begins like this, so that one search finds any of them.
SECRET = 's3cret'
PASSWORDS = {'PLAIN': SECRET + '-plain', 'SCRAM-SHA-256': SECRET + '-256',
             'SCRAM-SHA-512': SECRET + '-512'}
JAAS = f"""// The servers use SCRAM between themselves.
KafkaServer {{
  {PACKAGE}.scram.ScramLoginModule required username="server" password="{SECRET}-server";
  {PACKAGE}.plain.PlainLoginModule required user_alice="{PASSWORDS['PLAIN']}";
  {PACKAGE}.oauthbearer.OAuthBearerLoginModule required;
}};
"""


class Cluster:
    """The listener CLIENTS has all mechanisms, and SIGNED takes only signed tokens."""

    def __init__(self, folder):
        self.folder = folder
        self.port, self.signed, controller = free_ports(3)
        (folder / 'jaas').write_text(JAAS)
        (folder / 'jwks').write_text(json.dumps(VECTORS['jwks']))
        common = {
            'controller.listener.names': 'CONTROLLER',
            'controller.quorum.voters': f'1@127.0.0.1:{controller}',
            'listener.security.protocol.map':
                'CLIENTS:SASL_PLAINTEXT,SIGNED:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
            'java.security.auth.login.config': folder / 'jaas',
            'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER',
            'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-512',
            'sasl.mechanism.controller.protocol': 'SCRAM-SHA-512',
            'connection.failed.authentication.delay.ms': 10,
            'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
            'super.users': 'User:server;User:alice'}
        nodes = [{'node.id': 1, 'process.roles': 'controller',
                  'listeners': f'CONTROLLER://127.0.0.1:{controller}'},
                 {'node.id': 2, 'process.roles': 'broker', 'inter.broker.listener.name': 'CLIENTS',
                  'listeners': f'CLIENTS://127.0.0.1:{self.port},SIGNED://127.0.0.1:{self.signed}',
                  'listener.name.signed.sasl.enabled.mechanisms': 'OAUTHBEARER',
                  'listener.name.signed.sasl.oauthbearer.jwks.endpoint.url': f'file:{folder}/jwks',
                  'listener.name.signed.sasl.oauthbearer.expected.issuer': 'issuer',
                  'listener.name.signed.sasl.oauthbearer.expected.audience': 'kafka'}]
        self.arguments = ['--record', folder / 'recording']
        for node in nodes:
            file = folder / f'{node["node.id"]}.properties'
            configs = {**common, **node, 'log.dirs': folder / file.stem}
            file.write_text(''.join(f'{name}={value}\n' for name, value in configs.items()))
            self.arguments += ['--config', file]
        for credential in (f'SCRAM-SHA-512=[name=server,password={SECRET}-server]',
                           *(f'{name}=[name=alice,password={password}]'
                             for name, password in PASSWORDS.items() if name != 'PLAIN')):
            self.arguments += ['--add-scram', credential]
        self.bootstrap = f'127.0.0.1:{self.port}'
        self.secrets = [SECRET.encode(), b'auth=Bearer', b'c=biws', encoded({'alg': 'none'})]
        self.server = None

    def logs(self, words, attempt, *arguments):
        """The log takes few lines per second, so the attempt may have to be repeated."""
        def logged():
            attempt(*arguments)
            return words in self.server.log_text()
        eventually(logged, f'"{words}" in the log')


@contextlib.contextmanager
def running():
    """Afterwards the log and the recording have no secret, and the recording replays."""
    with tempfile.TemporaryDirectory() as folder:
        cluster = Cluster(pathlib.Path(folder))
        with Server(*cluster.arguments).await_ready() as cluster.server:
            yield cluster
            check(cluster.server.stop() == 0, cluster.server.log_text())
            texts = {'the log': cluster.server.log_text().encode()}
        for path in cluster.folder.rglob('*.inputs'):
            check(path.stat().st_mode & 0o77 == 0, f'others may read {path}')
            texts[path] = path.read_bytes()
        check(len(texts) == 3, f'{list(texts)}')
        for name, text in texts.items():
            for secret in cluster.secrets:
                check(secret not in text, f'{name} holds {secret}')
        (cluster.folder / 'jaas').unlink()
        done = subprocess.run([PROGRAM, 'replay', cluster.folder / 'recording'], text=True,
                              capture_output=True, timeout=PATIENCE_S)
        check(done.returncode == 0, done.stdout + done.stderr)


def encoded(value):
    return base64.urlsafe_b64encode(json.dumps(value, separators=',:').encode()).rstrip(b'=')


def unsecured(user):
    claims = {'sub': user, 'iss': 'issuer', 'aud': 'kafka', 'iat': 1, 'exp': 4_000_000_000}
    return (encoded({'alg': 'none'}) + b'.' + encoded(claims) + b'.').decode()


def login(mechanism, user='alice', password=None):
    """Options of kcat."""
    configs = {'security.protocol': 'sasl_plaintext', 'sasl.mechanism': mechanism}
    if mechanism == 'OAUTHBEARER':
        configs.update({'enable.sasl.oauthbearer.unsecure.jwt': 'true',
                        'sasl.oauthbearer.config': f'principal={user}'})
    else:
        configs.update({'sasl.username': user, 'sasl.password': password or PASSWORDS[mechanism]})
    return [part for name, value in configs.items() for part in ('-X', f'{name}={value}')]


def refused(bootstrap, options, words):
    """kcat prints the words. It would go on trying."""
    command = ['kcat', '-b', bootstrap, '-L', '-m', str(PATIENCE_S), *options]
    with subprocess.Popen(command, text=True, stdout=subprocess.DEVNULL,
                          stderr=subprocess.PIPE) as client:
        found = any(words in line for line in client.stderr)
        client.kill()
    check(found, f'kcat {options} did not print "{words}"')


def ask(connection, api, version, **values):
    key, body = wire.request(api, version, values)
    return wire.response(api, version, connection.ask(key, version, body))


def bearer_answer(port, token):
    with Connection(port) as connection:
        ask(connection, 'SaslHandshake', 1, Mechanism='OAUTHBEARER')
        return ask(connection, 'SaslAuthenticate', 1,
                   AuthBytes=f'n,,\1auth=Bearer {token}\1\1'.encode())['AuthBytes']


def token_is_refused(port, token):
    check(b'invalid_token' in bearer_answer(port, token), 'the token was accepted')


def is_closed_after(port, data, mechanism=None):
    with Connection(port) as connection:
        if mechanism:
            ask(connection, 'SaslHandshake', 0, Mechanism=mechanism)
        connection.socket.sendall(data)
        check(connection.closed_by_peer(), f'{data} got a response')


def kafka_python_reads(cluster, mechanism):
    """The current version, and Debian's 2.0 with its SaslHandshake version 0 and raw tokens."""
    secret = PASSWORDS.get(mechanism) or unsecured('alice')
    for python in sys.executable, '/usr/bin/python3':
        done = subprocess.run(
            [python, 'tests/live/clients/kafka_python_sasl.py', cluster.bootstrap, mechanism,
             secret], capture_output=True, text=True, timeout=PATIENCE_S)
        check(done.stdout == 'a\n', f'{python} with {mechanism}: {done.stdout} {done.stderr}')


def each_mechanism_serves_kcat_and_kafka_python():
    with running() as cluster:
        for mechanism in (*PASSWORDS, 'OAUTHBEARER'):
            kcat(cluster.bootstrap, *login(mechanism), '-P', '-t', 't', '-p', '0', text='a\n')
            kafka_python_reads(cluster, mechanism)
        check(bearer_answer(cluster.signed, VECTORS['tokens']['lasting']) == b'', 'a signed token')
        cluster.secrets.append(VECTORS['tokens']['lasting'][-40:].encode())
        check('failed authentication' not in cluster.server.log_text(), cluster.server.log_text())


def each_refusal_is_logged_and_the_cluster_serves_on():
    with running() as cluster:
        at, signed = cluster.bootstrap, f'127.0.0.1:{cluster.signed}'
        for where, options, told, logged in (
                (at, login('PLAIN', password=SECRET), 'Invalid username or password',
                 'PLAIN: wrong password for user "alice"'),
                (at, login('SCRAM-SHA-256', password=SECRET), 'due to invalid credentials',
                 'SCRAM-SHA-256: wrong password for user "alice"'),
                (at, login('SCRAM-SHA-512', 'nobody'), 'due to invalid credentials',
                 'no credential for user "nobody"'),
                (signed, login('PLAIN'), 'Unsupported SASL mechanism', '"PLAIN" is not enabled')):
            cluster.logs(logged, refused, where, options, told)
        cluster.logs('the token is unsigned', token_is_refused, cluster.signed, unsecured('alice'))
        password = b'\0alice\0' + SECRET.encode()
        raw = struct.pack('>i', len(password)) + password
        for data, logged in ((frame(3, 1, 1, bytes(4)), 'Metadata without a SASL handshake'),
                             (struct.pack('>i', 524_289), 'before authentication'),
                             (raw, 'API key')):
            cluster.logs(logged, is_closed_after, cluster.port, data)
        is_closed_after(cluster.port, raw, mechanism='PLAIN')
        kcat(at, *login('PLAIN'), '-P', '-t', 't', text='a\n')


def a_new_scram_credential_works_and_is_not_recorded():
    salted = hashlib.pbkdf2_hmac('sha256', SECRET.encode(), b'salt', 4096)
    with running() as cluster, Connection(cluster.port) as admin:
        cluster.secrets.append(salted)
        ask(admin, 'SaslHandshake', 1, Mechanism='PLAIN')
        ask(admin, 'SaslAuthenticate', 1, AuthBytes=f'\0alice\0{PASSWORDS["PLAIN"]}'.encode())
        ask(admin, 'AlterUserScramCredentials', 0, Deletions=[], Upsertions=[
            {'Name': 'bob', 'Mechanism': 1, 'Iterations': 4096, 'Salt': b'salt',
             'SaltedPassword': salted}])
        # Bob is no super user, so his principal shows in the denial.
        listing = kcat(cluster.bootstrap, *login('SCRAM-SHA-256', 'bob', SECRET), '-L', '-t', 't',
                       '-m', str(PATIENCE_S))
        check('Topic authorization failed' in listing, listing)


if __name__ == '__main__':
    sys.exit(main([each_mechanism_serves_kcat_and_kafka_python,
                   each_refusal_is_logged_and_the_cluster_serves_on,
                   a_new_scram_credential_works_and_is_not_recorded]) if have_kcat() else 4)
