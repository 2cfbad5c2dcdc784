"""The lab's control port, options and process are as docs/reference/lab-api.md says."""

import codecs
import contextlib
import errno
import json
import os
import pathlib
import re
import resource
import shutil
import signal
import socket
import subprocess
import sys
import tempfile

import labs
from labs import (NOT_LEADER, POLICY_VIOLATION, ROOT, Lab, ask_http, has, http_to, program, records,
                  refusing, same, says, with_each)
from serving import PATIENCE_S, PROGRAM, check, eventually, metadata, neighbouring_ports

NEVER = {'high watermark': 'orders-0', 'at least': 1000}
LATER = {'at': '1h', 'crash': 'broker(1)'}


def is_gone(pid):
    try:
        return pathlib.Path(f'/proc/{pid}/stat').read_text().rpartition(')')[2].split()[0] == 'Z'
    except (FileNotFoundError, ProcessLookupError):
        return True


def states_of_brokers(lab):
    return [broker['state'] for broker in lab.state()['brokers']]


def held(lab, body):
    """Sends a wait, and returns the connection on which its answer comes."""
    connection = lab.at_end.enter_context(contextlib.closing(http_to(lab.control)))
    connection.request('POST', '/wait', json.dumps(body).encode())
    return connection


# ---- the manual's first test --------------------------------------------------------------------

def test_first_test_of_the_manual_needs_sh_and_curl_alone():
    page = (ROOT / 'docs' / 'lab.md').read_text().partition('<!-- first test -->')[2]
    script, command = re.findall(r'```sh\n(.*?)```', page, re.S)[:2]
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        (folder / 'logarium').symlink_to(pathlib.Path(PROGRAM).resolve())
        for tool in ('sh', 'curl'):
            (folder / tool).symlink_to(shutil.which(tool))
        for text, code in ((script, 0), ('true\n', 2)):
            (folder / 'first.sh').write_text(text)
            done = subprocess.run(['sh', '-c', command], cwd=folder, env={'PATH': name}, text=True,
                                  capture_output=True, timeout=PATIENCE_S)
            check(done.returncode == code, f'{done.returncode}: {done.stdout}{done.stderr}')
            says(done.stderr, 'inconclusive' if code else 'pass')


# ---- routes -------------------------------------------------------------------------------------

def test_fault_strikes_before_the_answer_and_ends_with_delete():
    with Lab() as lab:
        leader = lab.leader()
        code, told = lab.ask('POST', '/faults', {'label': 'kill', 'crash': 'leader(orders-0)'})
        same(code, 201)
        has(told, id='kill', state='on', targets=[f'broker({leader})'], seen=1, fired=1, missed=0,
            nearest=None, remarks=[])
        same(states_of_brokers(lab), ['down' if n == leader else 'up' for n in (1, 2, 3)])
        same(lab.call('GET', '/faults'), [told])
        same(lab.status('kill'), told)
        has(lab.call('DELETE', '/faults/kill'), state='ended', fired=1)
        eventually(lambda: states_of_brokers(lab) == ['up'] * 3, 'all brokers are up')
        has(lab.call('DELETE', '/faults/kill'), state='ended', fired=1)


def test_list_is_answered_as_its_first_fault_and_is_taken_whole_or_not_at_all():
    with Lab() as lab:
        lab.refuses(400, 'POST', '/faults', [{'crash': 'broker(1)'}, {'crash': 'broker(9)'}])
        same((lab.call('GET', '/faults'), states_of_brokers(lab)), ([], ['up'] * 3))
        told = lab.call('POST', '/faults', [{'pause': 'broker(2)'}, LATER])
        has(told, id='f1', state='on')
        same([(one['id'], one['state']) for one in told['faults']],
             [('f1', 'on'), ('f2', 'waiting')])
        same(states_of_brokers(lab), ['up', 'paused', 'up'])


def test_delete_by_label_ends_the_faults_of_one_test():
    with Lab() as lab:
        lab.fault([{'label': 't7-a', 'crash': 'broker(1)'}, {'label': 't7-b', **LATER},
                   {'label': 't8-a', 'crash': 'broker(2)'}])
        lab.call('DELETE', '/faults?label=t7-*')
        same([one['state'] for one in lab.call('GET', '/faults')], ['ended', 'ended', 'on'])
        eventually(lambda: states_of_brokers(lab) == ['up', 'down', 'up'], 'only broker 2 is down')
        same([one['id'] for one in lab.call('GET', '/faults?label=t8%2D%2A')], ['t8-a'])
        lab.heal()
        eventually(lambda: states_of_brokers(lab) == ['up'] * 3, 'all brokers are up')


def test_fault_tells_what_it_saw_hit_and_missed():
    with Lab() as lab:
        shop = lab.client()
        fault = lab.fault(refusing('NOT_LEADER_OR_FOLLOWER', nth=2, count=2))
        for number, error in enumerate((0, NOT_LEADER, NOT_LEADER)):
            shop.produce(records(1, number), gets=error)
        has(lab.status(fault), state='ended', seen=3, fired=2, fired_at=[2, 3], nearest=None)
        says(lab.status(fault)['remarks'], 'follow the order of arrival')
        shop.produce(records(1, 3))
        has(lab.status(lab.fault({'crash': 'leader(refunds-0)'})), fired=0, missed=1)
        has(lab.status(lab.fault({'delete topic': 'refunds'})), fired=0, missed=1)


def test_fired_at_keeps_the_first_hundred():
    with Lab() as lab:
        shop, leader = lab.client(), lab.leader()
        fault = lab.fault(refusing('NOT_LEADER_OR_FOLLOWER', **{'from': 'client(shop)'}))
        for _ in range(105):
            shop.produce(records(1), gets=NOT_LEADER, broker=leader)
        has(lab.status(fault), state='on', fired=105, fired_at=list(range(1, 101)), remarks=[])


def test_state_tells_of_servers_partitions_groups_and_clients():
    with Lab('--topic', 'orders:2', '--topic', 'refunds') as lab:
        shop, billing = lab.client(), lab.client('billing-1')
        shop.produce(records(5))
        billing.commit(billing.join(), 2)
        state = lab.state()
        same({one['id']: (one['host'], one['port']) for one in state['brokers']},
             metadata(lab.ports[1])[0])
        same([one['id'] for one in state['controllers']], [1001, 1002, 1003])
        check(state['controller'] in (1001, 1002, 1003), state)
        same([(one['topic'], one['partition']) for one in state['partitions']],
             [('orders', 0), ('orders', 1), ('refunds', 0)])
        has(lab.partition(), leader=lab.leader(), log_start=0, high_watermark=5, log_end=5)
        same(sorted(lab.partition()['isr']), [1, 2, 3])
        has(lab.group(), state='stable', members=1,
            offsets=[{'topic': 'orders', 'partition': 0, 'committed': 2, 'lag': 3}])
        clients = {one['id']: one for one in state['clients']}
        has(clients['shop'], connections=1, requests=1, groups=[])
        has(clients['billing-1'], groups=['billing'])


def test_what_is_wrong_has_its_status_and_words():
    with Lab() as lab:
        lab.fault({'label': 'kill', **LATER})
        for case in (
                (400, 'POST', '/faults', {'crsh': 'broker(1)'},
                 '1:2: unknown key "crsh"; did you mean "crash"?'),
                (400, 'POST', '/faults', refusing('REQUEST_TIMEDOUT'), 'REQUEST_TIMED_OUT'),
                (400, 'POST', '/faults', {'crash': 'broker(1)', 'for': '2'}, ''),
                (400, 'POST', '/faults', {'expire': 'nobody.target'}, 'nobody'),
                (400, 'POST', '/faults', [], 'empty'),
                (400, 'GET', '/faults?lable=x', None, 'lable'),
                (400, 'POST', '/wait', {}, 'until'),
                (400, 'POST', '/wait', {'until': NEVER, 'within': '601s'}, ''),
                (400, 'POST', '/wait', {'until': NEVER, 'after': 'kil'}, 'kill'),
                (400, 'POST', '/wait', {'until': {'fault': 'kil', 'fired': 1}}, 'kill'),
                (400, 'POST', '/verdict', {'unique': 'keys'}, 'header:NAME'),
                (400, 'POST', '/verdict', {'heal': 'some'}, 'none'),
                (400, 'POST', '/verdict', {'expect': {'at least': {'ackd': 1}}}, 'acked'),
                (404, 'GET', '/faults/kil', None, 'did you mean "kill"?'),
                (404, 'DELETE', '/faults/other', None, 'other'),
                (404, 'GET', '/records/order', None, 'did you mean "orders"?'),
                (404, 'GET', '/', None, '/faults'),
                (405, 'GET', '/wait', None, 'POST'),
                (405, 'PUT', '/faults', {}, 'GET, POST, DELETE'),
                (405, 'DELETE', '/state', None, 'GET'),
                (409, 'POST', '/faults', {'label': 'kill', **LATER}, 'already in use'),
                (422, 'POST', '/faults', {'duplicate': {'share': '5%'}}, 'simulator'),
                (422, 'POST', '/faults', {'crash': 'client(shop)'}, 'simulator'),
                (422, 'POST', '/faults', {'join': 'billing'}, 'simulator'),
                (422, 'POST', '/verdict', {'expect': {'read back': 'all acked'}}, 'simulated'),
                (422, 'POST', '/verdict', {'expect': {'at most': {'inputs lost': 0}}},
                 'simulated')):
            lab.refuses(*case)
        same([one['id'] for one in lab.call('GET', '/faults')], ['kill'])


# ---- waiting ------------------------------------------------------------------------------------

def test_state_that_is_true_needs_no_time_and_one_that_is_not_is_told():
    with Lab() as lab:
        lab.client().produce(records(3))
        lab.wait([{'isr': 'orders-0', 'size': 3}, {'high watermark': 'orders-0', 'at least': 3}],
                 within='0s')
        fault = lab.fault(LATER)
        for until, instead in (
                ([{'isr': 'orders-0', 'size': 3}, NEVER], 'its high watermark 3'),
                ({'isr': 'order-0', 'size': 3}, 'did you mean "orders"?'),
                ({'group': 'billing', 'state': 'stable'}, 'there is no group "billing"'),
                ({'fault': fault, 'fired': 1}, 'fired 0 times'),
                ({'broker fenced': 'any'}, 'seen 0 times')):
            lab.refuses(409, 'POST', '/wait', {'until': until, 'within': '20ms'}, instead)
        lab.refuses(409, 'POST', '/wait', {'until': NEVER, 'after': fault, 'within': '20ms'},
                    'has not fired')


def test_held_waits_are_answered_by_their_events():
    with Lab() as lab:
        fault = lab.fault(refusing('NOT_LEADER_OR_FOLLOWER', count=1))
        waits = [held(lab, {'until': until, 'after': fault, 'within': '60s'}) for until in (
            {'fault': fault, 'fired': 1}, {'high watermark': 'orders-0', 'at least': 2},
            {'request': 'Produce', 'from': 'client(shop)', 'nth': 2}, {'appended': 'orders-0'},
            {'group': 'billing', 'state': 'stable', 'members': 1})]
        shop = lab.client()
        shop.produce(records(2), gets=NOT_LEADER)
        shop.produce(records(2))
        lab.client('billing-1').join()
        same([wait.getresponse().status for wait in waits], [200] * len(waits))


def test_events_count_from_the_call_or_from_a_fault():
    with Lab() as lab:
        lab.fault([{'label': 'kill', 'crash': 'broker(1)'}, {'expire': 'kill.target'}])
        lab.wait({'isr': 'orders-0', 'size': 2})
        fenced = {'until': {'broker fenced': 'any'}, 'within': '20ms'}
        lab.wait(**fenced, after='kill')
        lab.refuses(409, 'POST', '/wait', fenced)
        lab.refuses(409, 'POST', '/wait', {**fenced, 'after': lab.fault({'pause': 'broker(2)'})})


def test_triggers_of_posted_faults():
    with Lab() as lab:
        step = {'clock step': {'target': 'broker(1)', 'by': '1ms'}}
        lab.fault([{'label': 'at', 'at': '50ms', **step},
                   {'label': 'every', 'every': '20ms', 'times': 3, **step},
                   {'label': 'when', 'when': {'request': 'Produce', 'nth': 2}, **step},
                   {'label': 'after', 'after': 'when', 'delay': '10ms', **step},
                   {'label': 'for', 'for': '30ms', 'disk slow': 'brokers'},
                   {'label': 'until', 'until': {'high watermark': 'orders-0', 'at least': 2},
                    'slow node': 'brokers'}])
        lab.wait([{'fault': 'at', 'fired': 1}, {'fault': 'every', 'fired': 3}])
        eventually(lambda: lab.status('for')['state'] == 'ended', '`for` ends its fault')
        shop = lab.client()
        shop.produce(records(1))
        same([lab.status(one)['state'] for one in ('every', 'when', 'after', 'until')],
             ['ended', 'waiting', 'waiting', 'on'])
        shop.produce(records(1, 1))
        lab.wait({'fault': 'after', 'fired': 1})
        has(lab.status('until'), state='ended')
        has(lab.status('every'), fired=3)


# ---- limits and spellings -----------------------------------------------------------------------

def test_request_has_one_mebibyte_at_most():
    with Lab() as lab:
        body = json.dumps(LATER).encode()
        same(lab.ask('POST', '/faults', body.ljust(2**20))[0], 201)
        for size in (2**20 + 1, 2**23):
            lab.refuses(413, 'POST', '/faults', body.ljust(size))


def test_lab_takes_a_thousand_faults():
    with Lab() as lab:
        lab.fault([LATER] * 999)
        lab.refuses(429, 'POST', '/faults', [LATER] * 2, '1000')
        same(lab.fault(LATER), 'f1000')
        lab.refuses(429, 'POST', '/faults', LATER, '1000')


def test_thousand_requests_wait_and_one_that_leaves_makes_room():
    with Lab() as lab:
        at_once = {'until': {'isr': 'orders-0', 'size': 3}}
        waits = [held(lab, {'until': NEVER, 'within': '10m'}) for _ in range(1000)]
        eventually(lambda: lab.ask('POST', '/wait', at_once)[0] == 429, 'a refusal')
        waits.pop().close()
        eventually(lambda: lab.ask('POST', '/wait', at_once)[0] == 200, 'room for one more')
        lab.client().produce(records(1000))
        same({wait.getresponse().status for wait in waits}, {200})


def test_bodies_as_editors_and_shells_write_them():
    text = '{\r\n\t"label": "LABEL",\r\n\t"at": "1h", "cr\\u0061sh": "broker(1)"\r\n}\r\n'
    marks = {'utf-8': b'', 'utf-8-sig': b'', 'utf-16-le': codecs.BOM_UTF16_LE,
             'utf-16-be': codecs.BOM_UTF16_BE}
    with Lab() as lab:
        for encoding, mark in marks.items():
            body = mark + text.replace('LABEL', encoding).encode(encoding)
            has(lab.ask('POST', '/faults', body)[1], id=encoding, fault='crash broker(1)')
        for kind in ('application/json; charset=utf-8', 'application/x-www-form-urlencoded'):
            same(lab.ask('POST', '/faults', LATER, {'content-TYPE': kind})[0], 201)
        with contextlib.closing(http_to(lab.control)) as connection:
            for _ in range(2):  # in chunks, and on one connection
                chunks = iter([b'{"at": "1h", "cra', b'sh": "brokers"}'])
                connection.request('POST', '/faults', chunks)
                has(json.load(connection.getresponse()), fault='crash brokers')
        has(lab.ask('POST', '/verdict', b'')[1], verdict='inconclusive')


def test_bodies_that_are_no_json_are_refused():
    with Lab() as lab:
        for body in (b'', b'{', b"{'crash': 'broker(1)}", b'{crash: broker(1)}', b'crash=brokers',
                     b'{"crash": "brokers",,}', b'{"crash": "brokers"} {}', b'{"Crash": "brokers"}',
                     b'{"crash": "broker(1)", "crash": "broker(2)"}', b'null', b'7', b'[[]]',
                     b'{"label": "\xe4", "crash": "brokers"}', b'{"crash": "brokers\0"}',
                     '{“crash”: “brokers}'.encode(), b'[' * 200_000):
            lab.refuses(400, 'POST', '/faults', body)
        same(lab.call('GET', '/faults'), [])


def test_curl_that_asks_before_it_sends_is_served():
    with Lab() as lab:
        done = subprocess.run(
            ['curl', '-sS', '--noproxy', '*', '-H', 'Expect: 100-continue', '--expect100-timeout',
             '600', lab.control + '/faults', '-d', json.dumps(LATER)],
            capture_output=True, timeout=PATIENCE_S, check=True)
        has(json.loads(done.stdout), state='waiting')


# ---- who may ask --------------------------------------------------------------------------------

def test_web_pages_are_refused():
    with Lab() as lab:
        for headers in ({'Origin': 'http://x'}, {'origin': 'null'}, {'Origin': lab.control},
                        {'Host': 'lab.invalid'}, {'Host': 'localhost.invalid:80'},
                        {'Host': '127.0.0.1.invalid'}):
            same((headers, lab.ask('POST', '/faults', LATER, headers)[0]), (headers, 403))
        for host in ('localhost', 'LocalHost:80', '127.0.0.1:80', '[::1]:80'):
            same((host, lab.ask('GET', '/faults', None, {'Host': host})), (host, (200, [])))


@with_each('utf-8', 'utf-8-sig', 'utf-16')
def test_token_is_asked_for_by_the_control_port_alone(encoding):
    with tempfile.NamedTemporaryFile() as file:
        pathlib.Path(file.name).write_text('sesame \r\nsecond line\r\n', encoding)
        with Lab('--token-file', file.name) as lab:
            lab.refuses(401, 'GET', '/state', saying='Bearer')
            for wrong in ('sesame', 'Bearer ', 'Bearer sesam', 'Bearer sesamesesame',
                          'Basic sesame'):
                same(lab.ask('POST', '/faults', LATER, {'Authorization': wrong})[0], 401)
            right = {'Authorization': 'Bearer sesame'}
            same(lab.ask('GET', '/faults', None, {**right, 'Host': 'lab.invalid'}), (200, []))
            same(lab.ask('GET', '/faults', None, {**right, 'Origin': 'http://x'})[0], 403)
            same(len(metadata(lab.ports[1])[0]), 3)


def test_other_host_needs_a_token():
    says(program('lab', '--host', '0.0.0.0', '--', 'true', code=3).stderr, '--token-file')


# ---- options ------------------------------------------------------------------------------------

def test_options_that_are_wrong_are_bad_input():
    for options, word in (
            (['--brokers', '0'], '--brokers'), (['--topic', 'orders:0'], '--topic'),
            (['--topic', 'a b'], 'a b'), (['--set', 'min.insync.replica=1'], 'min.insync.replicas'),
            (['--memory', 'much'], '--memory'), (['--unique', 'keys'], 'header:NAME'),
            (['--expect', '{"at last": {}}'], 'at least'), (['--detach'], '--detach'),
            (['--token-file', os.devnull], '--token-file'), (['--clients'], '--clients'),
            (['no-such-file.json'], 'no-such-file.json')):
        says(program('lab', *options, '--', 'true', code=3).stderr, word)
    says(program('lab', '--', './no-such-command', code=3).stderr, 'no-such-command')


@with_each(1, 2, 5)
def test_any_number_of_brokers_takes_records_and_groups(brokers):
    with Lab('--brokers', brokers, '--topic', 'orders') as lab:
        same(list(lab.ports), list(range(1, brokers + 1)))
        same(len(lab.partition()['replicas']), min(brokers, 3))
        lab.client().produce(records(2))
        lab.client('billing-1').join()
        lab.passes(acked=2)


@with_each(((), 1, '2'), (('--set', 'num.partitions=4', '--set', 'min.insync.replicas=3'), 4, '3'))
def test_topic_is_made_when_a_client_asks(case):
    options, partitions, in_sync = case
    with Lab('--seed', 1, *options) as lab:
        same(lab.state()['partitions'], [])
        made = eventually(lambda: metadata(lab.ports[1], ['new'])[1], 'the topic')
        same([isr for _, isr in made.values()], [[1, 2, 3]] * partitions)
        asked = {'ResourceType': 2, 'ResourceName': 'new',
                 'ConfigurationKeys': ['min.insync.replicas']}
        told = lab.client().ask(1, 'DescribeConfigs', 1, Resources=[asked])
        same(told['Results'][0]['Configs'][0]['Value'], in_sync)


def test_ports_are_those_asked_for():
    first = neighbouring_ports(4)
    with Lab('--port', first, '--control-port', first + 3) as lab:
        same(lab.bootstrap, ','.join(f'127.0.0.1:{first + n}' for n in range(3)))
        same(lab.control, f'http://127.0.0.1:{first + 3}')
        for option in ('--port', '--control-port'):
            says(program('lab', option, first, '--', 'true', code=4).stderr, str(first))


def test_dead_broker_keeps_its_port():
    with Lab() as lab:
        address, shop = ('127.0.0.1', lab.ports[2]), lab.client()
        shop.ask(2, 'Metadata', 1)
        lab.fault({'crash': 'broker(2)'})
        check(shop.connections[2].closed_by_peer(), 'its connection is open')
        with socket.socket() as caller:
            same(caller.connect_ex(address), errno.ECONNREFUSED)
        try:
            socket.create_server(address).close()
            check(False, 'another server got the port')
        except OSError as error:
            same(error.errno, errno.EADDRINUSE)
        lab.heal()
        lab.passes()
        same(metadata(lab.ports[2])[0][2], address)


def test_lab_that_is_full_refuses_and_is_inconclusive():
    with Lab('--topic', 'orders', '--memory', '64KiB') as lab:
        shop = lab.client()
        errors = [shop.outcome(shop.write([(None, 'x' * 10_000)])) for _ in range(10)]
        same((errors[0], errors[-1], errors), (0, POLICY_VIOLATION, sorted(errors)))
        verdict = lab.judge()
        has(verdict, verdict='inconclusive')
        has(verdict['counts'], acked=errors.count(0), lost=0)
        says(verdict['report'], '--memory')


def hit_by_a_share(seed, others):
    with Lab('--topic', 'orders', '--seed', seed) as lab:
        shop, other, leader = lab.client(), lab.client('other'), lab.leader()
        lab.fault({'label': 'some', **refusing('NOT_LEADER_OR_FOLLOWER', share='10%')})
        hit = []
        for number in range(200):
            if others and number % 3 == 0:
                other.outcome(other.write(records(1), broker=leader))
                shop.close()
            if shop.outcome(shop.write(records(1), broker=leader)):
                hit.append(number + 1)
        if not others:
            same(lab.status('some')['fired_at'], hit)
        return hit


def test_share_hits_the_same_requests_with_the_same_seed():
    hit = hit_by_a_share(7, others=False)
    check(5 <= len(hit) <= 40, hit)
    same(hit_by_a_share(7, others=False), hit)
    same(hit_by_a_share(7, others=True), hit)
    check(hit_by_a_share(8, others=False) != hit, 'the seed changes nothing')


def test_seed_decides_random_targets():
    def targets(seed):
        with Lab('--seed', seed) as lab:
            step = {'clock step': {'target': 'random(broker)', 'by': '1ms'}}
            return [one['targets'] for one in lab.call('POST', '/faults', [step] * 20)['faults']]
    same(targets(3), targets(3))
    check(targets(3) != targets(4), 'the seed changes nothing')


# ---- the process --------------------------------------------------------------------------------

def posting(fault):
    """The end of a command line whose command posts a fault."""
    return '--', 'sh', '-c', 'curl -fsS --noproxy "*" "$LOGARIUM_CONTROL/faults" -d "$0" >&2', \
        json.dumps(fault)


def test_exit_code_is_the_commands_or_the_verdicts():
    done = program('lab', '--', 'sh', '-c', 'echo "$KAFKA_BOOTSTRAP_SERVERS $LOGARIUM_CONTROL"')
    check(re.fullmatch(r'(127\.0\.0\.1:\d+[, ]){3}http://127\.0\.0\.1:\d+\n', done.stdout), done)
    says(done.stderr, 'pass')
    program('lab', '--expect', '{"at least": {"acked": 1}}', '--', 'sh', '-c', 'exit 7', code=7)
    program('lab', '--', 'sh', '-c', 'kill -9 $$', code=137)
    done = program('lab', '--json', '--verbose', '--expect', '{"at most": {"crash": 0}}',
                   *posting({'crash': 'broker(1)'}), code=1)
    has(json.loads(done.stdout), as_expected=False)
    says(done.stderr, 'broker-1')


def test_fault_that_cannot_match_is_exit_code_2():
    done = program('lab', '--topic', 'orders', *posting(refusing('REQUEST_TIMED_OUT')), code=2)
    says(done.stderr, 'inconclusive', 'never fired', 'no client sent a request')
    scenario = {'name': 'idle', 'topics': [{'name': 'orders'}],
                'faults': [{'at': '0s', **refusing('REQUEST_TIMED_OUT', target='brokers')}]}
    with tempfile.NamedTemporaryFile(suffix='.json') as file:
        pathlib.Path(file.name).write_text(json.dumps(scenario))
        says(program('lab', file.name, '--', 'true', code=2).stderr, 'never fired', 'nearest')


def test_faults_of_a_file_end_with_its_chaos_and_its_clients_do_not_run():
    scenario = {'name': 'short', 'cluster': {'brokers': 4}, 'topics': [{'name': 'orders'}],
                'clients': [{'producer': {'topic': 'orders'}}],
                'faults': [{'label': 'kill', 'at': '0s', 'crash': 'broker(4)'}],
                'phases': [{'chaos': '1s'}, {'heal': 'all'}, {'quiesce': {'within': '20s'}}]}
    with tempfile.NamedTemporaryFile(suffix='.json') as file:
        pathlib.Path(file.name).write_text(json.dumps(scenario))
        with Lab(file.name) as lab:
            eventually(lambda: lab.status('kill')['state'] == 'ended', 'the end of chaos')
            eventually(lambda: states_of_brokers(lab) == ['up'] * 4, 'all brokers are up')
            lab.client().produce(records(1))
            lab.passes(acked=1, crash=1)


def test_killed_test_leaves_no_process_and_no_file():
    code = ('import lab, sys; labs = lab.Lab("--topic", "orders"), lab.Lab(); '
            'print(*(one.ready["pid"] for one in labs), flush=True); sys.stdin.read()')
    with tempfile.TemporaryDirectory() as folder:
        environment = {**os.environ, 'TMPDIR': folder, 'HOME': folder,
                       'LOGARIUM': os.path.abspath(PROGRAM),
                       'PYTHONPATH': os.path.dirname(labs.copied.__file__)}
        with subprocess.Popen([sys.executable, '-B', '-c', code], cwd=folder, env=environment,
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE) as test:
            pids = [int(pid) for pid in test.stdout.readline().split()]
            same([is_gone(pid) for pid in pids], [False, False])
            test.kill()
        eventually(lambda: all(map(is_gone, pids)), 'the labs end')
        same(os.listdir(folder), [])


def test_killed_lab_ends_its_command():
    with subprocess.Popen([PROGRAM, 'lab', '--', 'sh', '-c', 'echo $$; exec sleep 100'],
                          stdout=subprocess.PIPE) as lab:
        command = int(lab.stdout.readline())
        lab.kill()
    eventually(lambda: is_gone(command), 'the command ends')


def test_detached_lab_stays_until_it_is_ended():
    ready = json.loads(program('lab', '--detach', '--idle', '2m').stdout)
    try:
        same(ask_http(ready['control'], 'GET', '/faults'), (200, []))
    finally:
        os.kill(ready['pid'], signal.SIGTERM)
    eventually(lambda: is_gone(ready['pid']), 'the lab ends')


def test_detached_lab_ends_when_idle_but_not_while_a_request_waits():
    ready = json.loads(program('lab', '--detach', '--idle', '5s', '--topic', 'orders').stdout)
    same(ask_http(ready['control'], 'POST', '/wait', {'until': NEVER, 'within': '6s'})[0], 409)
    eventually(lambda: is_gone(ready['pid']), 'the lab ends')


if __name__ == '__main__':
    if not shutil.which('curl'):
        print('skipped: curl is needed')
        sys.exit(labs.SKIPPED)
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    sys.exit(labs.main(globals()))
