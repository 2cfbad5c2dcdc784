"""A secured lab: real clients connect with the ready line's properties, security faults reach them,
and the verdict names the cause."""

import contextlib
import io
import json
import logging
import pathlib
import re
import socket
import ssl
import sys
import tempfile
import time

import labs
from labs import Lab, has, program, same, says, with_each
from serving import PATIENCE_S, check, eventually, kcat

try:
    import confluent_kafka
except ImportError:
    print('skipped: confluent-kafka is needed')
    sys.exit(labs.SKIPPED)

Error = confluent_kafka.KafkaError
QUICK = {'log_level': 0, 'reconnect.backoff.ms': 20, 'reconnect.backoff.max.ms': 100}


def secured(mode, *more):
    return Lab('--topic', 'orders', '--security', mode, *more)


def settings(lab, user=None, **more):
    security = lab.ready['users'][user] if user else lab.ready['security']
    return {**security['librdkafka'], **QUICK, **{k.replace('_', '.'): v for k, v in more.items()}}


class Shop:
    """A producer that keeps the errors of its records and of its connections. No callback refers
    to it, so it ends with its test, and does not reconnect to the next user of the lab's port."""

    def __init__(self, lab, user=None, **more):
        self.results, self.errors = [], []
        self.producer = confluent_kafka.Producer(
            settings(lab, user, client_id='shop', **more),
            error_cb=self.errors.append)

    def send(self):
        results = self.results
        self.producer.produce('orders', b'v', on_delivery=lambda e, _: results.append(e))

    def place(self):
        """The error code of one record, or None."""
        try:
            self.send()
        except confluent_kafka.KafkaException as refusal:
            return refusal.args[0].code()
        same(self.producer.flush(PATIENCE_S), 0)
        return self.results[-1] and self.results[-1].code()

    def meets(self, code, saying=''):
        def seen():
            self.producer.poll(0.05)
            return any(one.code() == code and saying in one.str() for one in self.errors)
        eventually(seen, f'the error {code} {saying}')


def certificate_of(lab, broker=1):
    context = ssl.create_default_context(cafile=settings(lab)['ssl.ca.location'])
    with (socket.create_connection(('127.0.0.1', lab.ports[broker]), PATIENCE_S) as plain,
          context.wrap_socket(plain, server_hostname='127.0.0.1') as tls):
        return tls.getpeercert(binary_form=True)


def reconnect(lab):
    """A record may be in flight, so only an idempotent producer is sure to store it once."""
    lab.fault({'reset': {'from': 'client(shop)', 'to': 'brokers'}, 'optional': True})


@with_each(['ssl'], ['mtls'], ['sasl'], ['sasl-ssl'], ['sasl', '--sasl-mechanism', 'plain'],
           ['sasl', '--sasl-mechanism', 'SCRAM-SHA-256'],
           ['sasl', '--sasl-mechanism', 'OAUTHBEARER'])
def test_the_verdict_counts_records_through_a_leader_crash(options):
    with secured(*options) as lab:
        shop = Shop(lab, enable_idempotence=True)
        same(shop.place(), None)
        lab.fault([{'label': 'kill', 'crash': 'leader(orders-0)'}, {'expire': 'kill.target'}])
        same(shop.place(), None)
        has(lab.passes(acked=2)['counts'], failed_authentications=0, denied_requests=0)
        files = pathlib.Path(lab.ready['security']['java_file']).parent
    check(not files.exists(), f'{files} is left behind')


@with_each('kcat', 'confluent-kafka')
def test_a_scram_login_that_kafka_4_refuses_has_a_note(client):
    """librdkafka stopped repeating its nonce with version 2.6.1."""
    with secured('sasl') as lab:
        version = confluent_kafka.libversion()[0]
        if client == 'kcat':
            version = re.search(r'librdkafka ([\d.]+)', kcat('unused', '-V'))[1]
            options = [f'-X{name}={value}' for name, value in settings(lab).items()]
            kcat(f'127.0.0.1:{lab.ports[1]}', *options, '-P', '-t', 'orders', text='a\n')
        else:
            same(Shop(lab).place(), None)
        repeats = tuple(map(int, re.findall(r'\d+', version)[:3])) < (2, 6, 1)
        same('repeats its SCRAM nonce' in lab.passes(acked=1)['report'], repeats)


def test_a_wrong_password_is_no_pass():
    with secured('sasl') as lab:
        Shop(lab, sasl_password='guess').meets(Error._AUTHENTICATION)
        verdict = lab.judge()
        same(verdict['verdict'], 'inconclusive')
        says(verdict['report'], 'client shop never authenticated')


@with_each('add', 'remove')
def test_a_denied_write_fails_until_the_fault_ends(change):
    with secured('mtls') as lab:
        shop = Shop(lab)
        same(shop.place(), None)
        if change == 'add':
            lab.fault({'add acl': {'user': 'admin', 'deny': 'write', 'topic': 'orders'}})
        else:
            lab.fault({'remove acl': {'user': 'admin', 'allow': 'all', 'topic': '*'}})
        eventually(lambda: shop.place() == Error.TOPIC_AUTHORIZATION_FAILED, 'a denial')
        acked, failed = sum(error is None for error in shop.results), 1
        lab.heal()
        # librdkafka remembers a denial, so each attempt takes a new producer.
        while Shop(lab).place() is not None:
            failed += 1
        counts = lab.verdict()['counts']
        has(counts, acked=acked + 1, lost=0)
        # A producer that is denied the topic's metadata sends no record.
        check(counts['failed'] <= failed <= counts['denied requests'], (counts, failed))


def test_the_end_of_a_removal_that_removed_nothing_creates_no_acl():
    deny = {'user': 'admin', 'deny': 'write', 'topic': 'orders'}
    with secured('sasl') as lab:
        for change in ('add acl', 'remove acl'):
            lab.fault({change: deny})
            lab.heal()
        same(Shop(lab).place(), None)


def test_revoked_credentials_refuse_new_connections():
    with secured('sasl-ssl') as lab:
        shop = Shop(lab, enable_idempotence=True)

        def write_for(seconds):
            for _ in range(int(seconds * 20)):
                shop.send()
                time.sleep(0.05)
                shop.producer.poll(0)

        def is_locked_out():
            reconnect(lab)
            write_for(0.5)
            return any(one.code() == Error._AUTHENTICATION for one in shop.errors)

        same(shop.place(), None)
        write_for(0.5)
        lab.fault({'revoke credentials': 'admin'})
        eventually(is_locked_out, 'a failed login')
        write_for(2)
        lab.heal()
        same(shop.producer.flush(PATIENCE_S), 0)
        verdict = lab.passes(acked=len(shop.results))
        check(verdict['counts']['seconds without writes'] >= 2, verdict['report'])
        says(verdict['report'], "rejects the client's credentials", 'failed authentications')


def test_an_expired_certificate_is_refused_until_it_is_rotated():
    with secured('ssl') as lab:
        shop = Shop(lab, enable_idempotence=True)
        same(shop.place(), None)
        first = certificate_of(lab)
        same(certificate_of(lab), first)
        lab.fault({'expire certificate': 'brokers'})
        same(shop.place(), None)  # on its open connection
        reconnect(lab)
        shop.send()
        shop.meets(Error._SSL, 'certificate verify failed')
        lab.fault({'rotate certificate': 'brokers'})
        same(shop.producer.flush(PATIENCE_S), 0)
        check(certificate_of(lab) != first, 'the certificate is the old one')
        check(lab.passes(acked=3)['counts']['expired certificate'] > 0, 'no failed handshake')


def test_a_slow_handshake_outlasts_a_timeout():
    with secured('ssl') as lab:
        fault = lab.fault({'slow handshake': {'target': 'brokers', 'by': '10m'}})
        # librdkafka only logs this timeout.
        log, lines = logging.Logger('shop'), io.StringIO()
        log.addHandler(logging.StreamHandler(lines))
        hasty = settings(lab, socket_connection_setup_timeout_ms=1000, debug='broker')
        shop = confluent_kafka.Producer(hasty | {'log_level': 7}, logger=log)
        eventually(lambda: shop.poll(0.05) >= 0
                   and 'timed out in state SSL_HANDSHAKE' in lines.getvalue(), 'a timeout')
        check(lab.status(fault)['fired'] > 0, lab.status(fault))
        lab.heal()
        same(Shop(lab).place(), None)


def test_each_user_of_a_scenario_has_its_own_permissions():
    scenario = {'name': 'two-users', 'topics': [{'name': 'orders'}],
                'cluster': {'security': {'protocol': 'sasl', 'users': ['shop', 'guest'], 'acls': [
                    {'user': 'shop', 'allow': 'write', 'topic': 'orders'},
                    {'user': 'guest', 'allow': 'read', 'topic': 'orders'}]}}}
    with tempfile.TemporaryDirectory() as folder:
        path = pathlib.Path(folder, 'two-users.json')
        path.write_text(json.dumps(scenario))
        with Lab(path) as lab:
            same(Shop(lab, 'guest').place(), Error.TOPIC_AUTHORIZATION_FAILED)
            same(Shop(lab, 'shop').place(), None)
            path.write_text(json.dumps(lab.call('GET', '/scenario')))
        same(json.loads(program('run', path, '--json').stdout)['counts']['acked'], 1)


def test_a_recording_has_no_password_and_replays():
    with tempfile.TemporaryDirectory() as folder:
        record = pathlib.Path(folder, 'record')
        with secured('sasl', '--sasl-mechanism', 'PLAIN', '--record', record) as lab:
            same(Shop(lab).place(), None)
            password = settings(lab)['sasl.password'].encode()
        files = [path for path in record.rglob('*') if path.is_file()]
        check(len(files) > 6, files)
        same([path for path in files if password in path.read_bytes()], [])
        says(program('replay', record).stdout.splitlines()[-1], 'equal')


def test_the_rest_proxy_of_a_secured_lab_survives_a_leader_crash():
    # The broker's session outlasts the test, so only `expire` replaces the leader.
    with secured('sasl-ssl', '--rest-port', 0, '--set', 'broker.session.timeout.ms=600000') as lab:
        def post(meanwhile=None):
            with contextlib.closing(labs.http_to(lab.ready['rest'])) as proxy:
                proxy.request('POST', '/topics/orders', json.dumps({'records': [{'value': 1}]}),
                              {'Content-Type': 'application/vnd.kafka.json.v2+json'})
                if meanwhile:
                    lab.fault(meanwhile)
                response = proxy.getresponse()
                return response.status, json.load(response)['offsets'][0]['offset']
        same(post(), (200, 0))
        lab.fault({'label': 'kill', 'crash': 'leader(orders-0)'})
        same(post(meanwhile={'at': '3s', 'expire': 'kill.target'}), (200, 1))
        # Equal values are two records, and one record's wait has a cause.
        says(lab.passes(acked=2)['report'], 'is down and not replaced yet')


def test_faults_that_the_lab_cannot_have_are_refused():
    with Lab() as lab:
        lab.refuses(400, 'POST', '/faults', {'expire certificate': 'brokers'}, 'needs TLS')
        lab.refuses(400, 'POST', '/faults', {'revoke credentials': 'admin'}, 'SCRAM')
    with secured('sasl') as lab:
        lab.refuses(400, 'POST', '/faults',
                    {'remove acl': {'user': 'admin', 'allow': 'read', 'topic': 'x'}}, 'no such ACL')
    says(program('lab', '--sasl-mechanism', 'PLAIN', code=3).stderr, 'requires --security')


if __name__ == '__main__':
    sys.exit(labs.main(globals(), side_by_side=3))
