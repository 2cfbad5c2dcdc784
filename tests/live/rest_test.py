#!/usr/bin/env python3
"""The REST proxy: its flows on `serve`, its refusals, guards and limits, and faults in a lab."""

import concurrent.futures
import contextlib
import http.client
import itertools
import json
import os
import pathlib
import re
import socket
import ssl
import subprocess
import sys
import tempfile
import time

import rest_flows
from labs import ROOT, SKIPPED, Lab, has, main, program, same, says
from rest_flows import assigned, at, b64, committed, values
from rest_http import BINARY, JSON, V2, Api, Proxy, stored
from serving import PATIENCE_S, Server, check, eventually, have_kcat, neighbouring_ports
from tls_test import certify

QUICK_GROUPS = ('--set', 'group.initial.rebalance.delay.ms=0', '--set',
                'offsets.topic.num.partitions=3')
ONE = {'records': [{'value': 1}]}


@contextlib.contextmanager
def served(*options, brokers=1):
    """An `Api` of `serve --rest-port`, and the bootstrap servers."""
    with Server('--brokers', str(brokers), '--port', '0', '--rest-port', '0', *QUICK_GROUPS,
                *options) as server:
        ready = server.await_ready().ready
        yield Api(ready['rest']), ready['bootstrap']
        same(server.stop(), 0)


def test_the_flows_use_every_operation_of_the_description():
    with served(brokers=3) as (api, bootstrap), concurrent.futures.ThreadPoolExecutor(4) as pool:
        list(pool.map(lambda flow: flow(api, bootstrap), rest_flows.CONFLUENT))
        same(api.unused(), set())


def test_strimzis_dialect():
    with served('--rest-dialect', 'strimzi') as (api, bootstrap):
        rest_flows.strimzi(api, bootstrap)
        same(api.unused(), set())
        api.refuses(404, 'GET', '/v3/clusters')


def test_groups_of_the_kip_848_protocol():
    with served() as (_, bootstrap), \
            Proxy(bootstrap, '--consumer-property', 'group.protocol=consumer') as proxy:
        api = Api(proxy.url)
        api.produce('t', [1])
        api.read(api.consumer('g', 't'), 1)
        has(api.get(f'{api.cluster()}/consumer-groups/g'), type='CONSUMER')


def test_the_commands_of_the_guide():
    guide = (ROOT / 'docs/how-to/use-kafka-over-http.md').read_text()
    script = '\n'.join(re.findall(r'<!-- tested -->\n```sh\n(.*?)```', guide, re.S))
    with served() as (api, _):
        done = subprocess.run(['sh', '-ec', script.replace('http://127.0.0.1:8082', api.url)],
                              env={**os.environ, 'no_proxy': '*'}, text=True, capture_output=True,
                              timeout=PATIENCE_S, check=True)
    says(done.stdout, *re.findall(r'^# (.*)', script, re.M))


def test_wrong_requests_are_refused_and_write_nothing():
    with served() as (api, bootstrap):
        api.create_topic('t')
        deep = b'{"records": [{"value": %s}]}'
        for code, body, saying in [
                (400, b'{"records": [', 'ends too early'), (400, b'{"records": []} x', 'byte 16'),
                (400, deep % b'01', 'expected ,'), (400, deep % b'"\xff"', 'UTF-8'),
                (400, deep % b'"\\x"', 'escape'), (400, deep % b'"\n"', 'control'),
                (400, deep % b'NaN', 'expected a value'), (400, deep % b'[1,]', 'expected a value'),
                (400, deep % (b'[' * 998 + b']' * 998), '1000 levels'),
                (400, b'[' * 999_999, 'levels'),
                (422, [], 'object'), (422, {}, 'empty'), (422, {'records': 1}, 'array'),
                (422, {'records': [{'value': 1}, {'valeu': 1}]}, '"valeu"'),
                (422, b'{"records": [{"key": 1, "key": 2}]}', 'twice'),
                (422, {'records': [{'partition': 2**31}]}, 'whole number'),
                (422, {**ONE, 'value_schema_id': 1}, 'schema registry'),
                (413, {'records': [{}] * 10_001}, '10000 items')]:
            api.refuses(code, 'POST', '/topics/t', body, saying, media=JSON)
        for value in 1, 'a', 'a=b=', 'ab-_':
            api.refuses(400, 'POST', '/topics/t', {'records': [{'value': value}]}, 'base64',
                        media=BINARY)
        for name in 'avro', 'protobuf', 'jsonschema':
            saying = f'"{name}" needs a schema registry'
            api.refuses(415, 'POST', '/topics/t', ONE, saying,
                        media=f'application/vnd.kafka.{name}.v2+json')
            api.refuses(422, 'POST', '/consumers/g', {'format': name}, saying)
        for media in 'text/plain', 'application/x-www-form-urlencoded', 'application/json', V2:
            api.refuses(415, 'POST', '/topics/t', ONE, JSON, media=media)
        api.refuses(400, 'POST', '/topics/t?asnyc=true', ONE, '"asnyc"', media=JSON)
        api.refuses(413, 'POST', f'{api.cluster()}/topics/t/records', b'{}' * 10_001)
        api.refuses(405, 'DELETE', '/topics/t', saying='POST, GET')
        api.refuses(42204, 'POST', '/consumers/g', {'auto.offset.reset': 'soon'}, 'soon')
        for name in '', '..', 'a\r\nSet-Cookie: b', 'n' * 256:
            api.refuses(422, 'POST', '/consumers/g', {'name': name})
        api.refuses(422, 'POST', '/consumers/%FF')
        one = api.consumer('g')
        api.refuses(422, 'POST', f'{one}/subscription', {'topic_pattern': '('})
        api.refuses(422, 'POST', f'{one}/subscription', {'topics': ['a b']}, 'topic name')
        api.refuses(422, 'POST', f'{one}/offsets', {'offsets': [at('t', offset=0, metadata='m')]},
                    'metadata')
        same(stored(bootstrap, 't'), [])
        for encoding in 'utf-8-sig', 'utf-16':
            api.call('POST', '/topics/t', '{"records":\r\n[{"value": "é"}]}'.encode(encoding),
                     media=JSON.upper() + '; charset=x')
        api.call('POST', '/topics/t', deep % (b'[' * 997 + b']' * 997), media=JSON)
        same(stored(bootstrap, 't')[:2], [(None, '"é"'.encode())] * 2)


def test_a_missing_topic_holds_up_no_other():
    with served('--set', 'auto.create.topics.enable=false') as (api, _):
        api.create_topic('t')
        api.refuses(40401, 'POST', '/topics/missing', ONE, media=JSON)
        has(api.produce('t', [1])[0], offset=0)


def test_web_pages_are_kept_out():
    page = 'http://localhost:3000'
    with served() as (_, bootstrap), Proxy(bootstrap, '--allow-origin', page, '--allow-host',
                                           'Proxy') as proxy:
        api = Api(proxy.url)
        for status, headers in [
                (403, {'Origin': page + '0'}), (403, {'Origin': 'null'}), (200, {'Origin': page}),
                (403, {'Sec-Fetch-Site': 'cross-site'}), (403, {'Sec-Fetch-Site': 'same-site'}),
                (200, {'Sec-Fetch-Site': 'none'}), (403, {'Host': 'rebound.example:80'}),
                (403, {'Host': '127.0.0.1.example'}), (400, {'Host': 'proxy/"x'}),
                (200, {'Host': 'proxy:8082'}), (200, {'Host': '[::1]:1'}),
                (200, {'Host': 'LOCALHOST'})]:
            found, answer, _ = api.raw('GET', '/topics', headers=headers)
            same((headers, found, answer['Access-Control-Allow-Origin']),
                 (headers, status, page if headers == {'Origin': page} else None))
        status, answer, _ = api.raw('OPTIONS', '/topics/t', headers={'Origin': page})
        says((status, answer['Access-Control-Allow-Headers']), '204', 'Content-Type')
        same(api.raw('OPTIONS', '/topics/t', headers={'Origin': page + '0'})[0], 403)


def test_basic_authentication():
    with served() as (_, bootstrap), tempfile.TemporaryDirectory() as folder:
        users = pathlib.Path(folder, 'users')
        users.write_text('# who\r\nann: sécret:1 \r\n\r\nbob:other\r\n', encoding='utf-16')
        with Proxy(bootstrap, '--users', users) as proxy:
            api = Api(proxy.url, {'Authorization': 'basic ' + b64('ann:sécret:1'.encode())})
            api.get('/topics')
            for wrong in b'ann:other', b'ann:', b'', b'bob:othe', b'bob:other ':
                status, headers, _ = api.raw('GET', '/topics',
                                             headers={'Authorization': 'Basic ' + b64(wrong)})
                says((status, headers['WWW-Authenticate']), '401', 'Basic')
            api.headers = {}
            api.refuses(401, 'GET', '/topics')
            check('other' not in proxy.log_text(), 'a password is in the log')
        users.write_text('ann:a\nhunter2\n')
        message = program('rest', '--bootstrap-server', bootstrap, '--users', users, code=3).stderr
        check('line 2' in message and 'hunter2' not in message, message)


def test_https_and_client_certificates():
    with served() as (_, bootstrap), tempfile.TemporaryDirectory() as work:
        own, friend, stranger = (certify(pathlib.Path(work), name) for name in 'abc')

        def context(certificate=None):
            made = ssl.create_default_context(cafile=own)
            if certificate:
                made.load_cert_chain(certificate)
            return made
        with Proxy(bootstrap, '--tls-cert', own, '--tls-key', own) as proxy:
            api = Api(proxy.url, context=context())
            large = ['x' * 900_000] * 6  # more than a socket takes at once, in both directions
            api.produce('t', large)
            one = assigned(api, 'g', 't')
            check(one.startswith('https://') and values(api.read(one, 6)) == large, 'over HTTPS')
            same(api.raw('GET', '/', headers={'Connection': 'close'})[2], b'{}')
        with Proxy(bootstrap, '--tls-cert', own, '--client-ca', friend) as proxy:
            for wrong in context(), context(stranger), None:
                with contextlib.suppress(OSError, http.client.HTTPException):
                    Api(proxy.url, context=wrong)
                    check(False, 'served without the right certificate')
            eventually(lambda: 'no certificate' in proxy.log_text(), 'the refusal is logged')
            Api(proxy.url, context=context(friend)).get('/topics')
        pathlib.Path(work, 'empty').touch()
        says(program('rest', '--bootstrap-server', bootstrap, '--port', 0, '--tls-cert', own,
                     '--client-ca', f'{work}/empty', code=3).stderr, '--client-ca', 'PEM')


def test_the_proxy_of_a_secured_cluster():
    for mode in 'sasl-ssl', 'mtls':
        with served('--security', mode) as (api, _):
            api.produce('t', [1])
            same(values(api.read(api.consumer('g', 't'), 1)), [1])


def test_credentials_that_stop_working():
    secured = ('--brokers', '1', '--port', str(neighbouring_ports(2)), '--security', 'sasl')
    with Server(*secured) as first:
        ready = first.await_ready().ready
        says(program('rest', '--bootstrap-server', ready['bootstrap'], '--port', 0, code=1).stderr,
             '--command-config')
        with Proxy(ready['bootstrap'], '--command-config', ready['security']['java_file']) as proxy:
            api = Api(proxy.url)
            api.produce('t', [1])
            one = assigned(api, 'g', 't')
            first.kill()
            with Server(*secured) as second:  # with another password
                second.await_ready()
                api.refuses(40101, 'GET', '/topics', saying='authentication failed')
                says(api.read_error(one), '401', 'authentication failed')
                status, answer = api.ask('POST', '/topics/t', ONE, media=JSON)
                check(status == 401, answer)
            same(api.get('/'), {})


def test_wrong_options():
    with socket.socket() as closed, socket.create_server(('127.0.0.1', 0)) as taken:
        closed.bind(('127.0.0.1', 0))
        rest = ['rest', '--bootstrap-server', f'127.0.0.1:{closed.getsockname()[1]}',
                '--timeout-ms', '100']
        no_acks = ['--producer-property', 'acks=0']
        for options, code, saying in [
                (['--host', '0.0.0.0', *no_acks], 3, '--allow-unauthenticated'),
                (['--host', '0.0.0.0', '--allow-unauthenticated', *no_acks], 3, 'acks=0'),
                (['--allow-origin', '*'], 3, 'one origin'),
                (['--consumer-property', 'max.pol.records=1'], 3, 'max.poll.records'),
                (['--producer-property', 'transactional.id=a'], 3, 'transactional.id'),
                (['--port', taken.getsockname()[1]], 4, 'in use'),
                (['--port', 0], 1, 'cannot reach')]:
            says(program(*rest, *options, code=code).stderr, saying)


def test_limits():
    with served() as (direct, bootstrap), \
            Proxy(bootstrap, '--max-consumers', 2, '--max-waiting', 1, '--max-body-bytes',
                  200) as proxy:
        api = Api(proxy.url)
        direct.create_topic('t')
        api.refuses(413, 'POST', '/topics/t', b' ' * 201, '200 bytes', media=JSON)
        same(api.raw('GET', '/', headers={'X-Long': 'x' * 20_000})[0], 431)
        one = assigned(api, 'g', 't', **{'consumer.request.timeout.ms': 60_000})
        two = api.consumer('g')
        api.refuses(429, 'POST', '/consumers/g', saying='--max-consumers')
        api.call('DELETE', two, status=204)
        api.consumer('g')
        with contextlib.closing(api.connect()) as reader:
            reader.request('GET', one.removeprefix(api.url) + '/records', headers={'Accept': JSON})
            eventually(lambda: api.ask('GET', '/')[0] == 429, 'a second request is refused')
        # Its client has gone, so that read ends and takes no record.
        eventually(lambda: api.ask('GET', '/')[0] == 200, 'the abandoned read ends')
        direct.produce('t', [7])
        same(values(api.read(one, 1)), [7])


def test_an_idle_instance_commits_and_leaves():
    with served() as (direct, bootstrap), Proxy(bootstrap, '--consumer-timeout-ms', 5000) as proxy:
        api = Api(proxy.url)
        api.produce('t', [1, 2])
        one = api.consumer('g', 't', **{'consumer.request.timeout.ms': 60_000})
        api.read(one, 2)
        group = f'{direct.cluster()}/consumer-groups/g'
        eventually(lambda: direct.get(group)['state'] == 'EMPTY', 'the member leaves')
        api.refuses(40403, 'GET', f'{one}/subscription')
        same(committed(direct, direct.consumer('g'), 't'), [2])


def test_a_stopping_proxy_commits():
    with served() as (direct, bootstrap), Proxy(bootstrap) as proxy:
        api = Api(proxy.url)
        api.produce('t', [1, 2])
        api.read(api.consumer('g', 't'), 2)
        same(proxy.stop(), 0)
        same(committed(direct, direct.consumer('g'), 't'), [2])


def test_a_leader_crash_loses_no_acknowledged_record():
    with Lab('--topic', 'orders', '--rest-port', 0) as lab:
        api = Api(lab.ready['rest'])
        lab.fault({'filter': {'from': 'client(rest)', 'api': 'Produce', 'messages': 'response',
                              'count': 1}})
        acknowledged, crashed = {}, []

        def load(writer):
            after = 0
            for request in itertools.takewhile(lambda _: after < 10, itertools.count()):
                after += bool(crashed)
                batch = [f'{writer}-{request}-{n}' for n in range(10)]
                for value, result in zip(batch, api.produce('orders', batch), strict=True):
                    acknowledged[value] = result['offset']
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            writers = [pool.submit(load, n) for n in range(4)]
            try:
                eventually(lambda: len(acknowledged) >= 200, 'load')
                lab.fault([{'label': 'kill', 'crash': 'leader(orders-0)'},
                           {'expire': 'kill.target'}])
            finally:
                crashed.append(True)
            [writer.result() for writer in writers]
        records = api.read(api.consumer('g', 'orders'), len(acknowledged))
        same({one['value']: one['offset'] for one in records}, acknowledged)
        verdict = lab.verdict({'at least': {'leader changes': 1}, 'at most': {'duplicates': 0}},
                              unique='value')
        same(verdict['counts']['acked'], len(acknowledged))
        says(verdict['report'].replace(',', ''), f'g: {len(acknowledged)} delivered 0 skipped')


def test_a_record_that_the_cluster_refuses_has_no_offset():
    with Lab('--topic', 'orders', '--rest-port', 0) as lab:
        api = Api(lab.ready['rest'])
        for error, status, code in ('INVALID_RECORD', 200, 50002), ('TOPIC_AUTHORIZATION_FAILED',
                                                                    403, 40301):
            lab.fault({'error code': {'from': 'client(rest)', 'api': 'Produce', 'error': error,
                                      'count': 1}})
            result, = api.call('POST', '/topics/orders', ONE, status, media=JSON)['offsets']
            has(result, offset=None, error_code=code)
        has(api.produce('orders', [1])[0], offset=0)


def test_groups_without_a_coordinator_are_not_left_out():
    with Lab('--topic', 'orders', '--set', 'offsets.topic.replication.factor=1') as lab, \
            Proxy(lab.bootstrap, '--timeout-ms', 8000) as proxy:
        api = Api(proxy.url)
        groups = f'{api.cluster()}/consumer-groups'
        hand = lab.client()
        hand.commit({'GenerationIdOrMemberEpoch': -1}, 0)
        same(len(api.get(groups)['data']), 1)
        lab.fault({'stop': 'coordinator(billing)'})
        eventually(lambda: lab.group()['coordinator_available'] is False, 'no coordinator')
        same(api.ask('GET', groups)[0], 500)


def test_a_topic_that_is_re_created_with_fewer_partitions():
    with served() as (api, bootstrap):
        topic = 'shrinks', '--bootstrap-server', bootstrap
        body = {'records': [{'key': key, 'value': key} for key in range(20)]}
        for partitions in 4, 1:
            program('topics', 'create', *topic, '--partitions', partitions)
            eventually(lambda: api.ask('GET', '/topics/shrinks')[0] == 200, 'the new topic')
            time.sleep(1.1)  # the proxy looks the topic up again
            written = api.call('POST', '/topics/shrinks', body, media=JSON)['offsets']
            same({one['partition'] for one in written}, set(range(partitions)))
            program('topics', 'delete', *topic)
            eventually(lambda: api.ask('GET', '/topics/shrinks')[0] == 404, 'the deletion')


def test_a_cluster_that_does_not_respond():
    with Lab() as lab, Proxy(lab.bootstrap, '--timeout-ms', 2000) as proxy:
        api = Api(proxy.url)
        lab.fault({'cut': {'from': 'client(rest*)', 'to': 'brokers'}})
        api.refuses(50003, 'POST', '/topics/orders', ONE, '--timeout-ms', media=JSON)
        lab.heal()
        eventually(lambda: api.ask('POST', '/topics/orders', ONE, media=JSON)[0] == 200, 'a write')
        same(len(lab.records()), 1)


def test_a_wait_for_the_lookup_of_a_topic_counts():
    with Lab('--topic', 'orders', '--rest-port', 0) as lab:
        api = Api(lab.ready['rest'])
        api.produce('orders', [1])
        time.sleep(1.1)  # the proxy looks the topic up again
        lab.fault({'pause': 'brokers', 'for': '5s'})
        api.produce('orders', [2])
        lab.verdict({'at least': {'seconds without writes': 2}})


def test_a_denied_kip_848_member_joins_again():
    with Lab('--topic', 'orders', '--security', 'sasl') as lab, \
            Proxy(lab.bootstrap, '--command-config', lab.ready['security']['java_file'],
                  '--consumer-property', 'group.protocol=consumer') as proxy:
        api = Api(proxy.url)
        api.produce('orders', [1])
        one = api.consumer('g', 'orders')
        api.read(one, 1)
        api.call('POST', f'{one}/offsets')
        lab.fault({'add acl': {'user': 'admin', 'deny': 'read', 'group': 'g'}})
        for _ in range(2):
            says(api.read_error(one), 'GROUP_AUTHORIZATION_FAILED')
        lab.heal()
        api.produce('orders', [2])
        eventually(lambda: api.read_error(one)[0] == 200, 'a record')


def test_a_commit_after_a_leader_change_has_the_position():
    with Lab('--topic', 'orders', '--rest-port', 0) as lab:
        api = Api(lab.ready['rest'])
        api.produce('orders', [1, 2])
        one = assigned(api, 'g', 'orders', **{'auto.commit.enable': 'false'})
        api.read(one, 2)
        lab.fault({'label': 'unchecked',
                   'filter': {'from': 'client(rest-*)', 'api': 'OffsetForLeaderEpoch'}})
        lab.fault({'restart': 'leader(orders-0)'})
        eventually(lambda: lab.status('unchecked')['fired'], 'the position is being checked')
        api.call('POST', f'{one}/offsets')
        same(committed(api, one, 'orders'), [2])


def test_a_denial_that_is_over_is_not_reported():
    with Lab('--topic', 'orders', '--rest-port', 0, '--security', 'ssl') as lab:
        api = Api(lab.ready['rest'])
        lab.fault({'expire certificate': 'brokers'})
        one = assigned(api, 'g', 'orders')
        says(api.read_error(one), '401', 'expired')
        time.sleep(1.5)  # it is refused again
        lab.heal()
        time.sleep(5)
        same(api.get(f'{one}/records', accept=JSON), [])


def test_the_command_of_a_lab_gets_the_url():
    post = (f'curl -sS --noproxy "*" -H "Content-Type: {JSON}" -d \'{json.dumps(ONE)}\' '
            '"$LOGARIUM_REST/topics/t"')
    says(program('lab', '--rest-port', 0, '--', 'sh', '-c', post).stdout, '"offset":0')


if __name__ == '__main__':
    sys.exit(main(globals(), 4) if have_kcat() else SKIPPED)
