"""Every kind of fault, posted to a lab with traffic, and what faults of the protocol do to a
client that sends its requests by hand."""

import re
import socket
import sys
import threading

import labs
import wire
from labs import (CLOSED, HIDE_ONE_REPLY, NOT_LEADER, ROOT, TIMED_OUT, Lab, has, records, refusing,
                  same, with_each)
from serving import PATIENCE_S, check, eventually

try:
    import confluent_kafka
except ImportError:
    print('skipped: confluent-kafka is needed')
    sys.exit(labs.SKIPPED)

LEADER, FOLLOWER = 'leader(orders-0)', 'follower(orders-0)[0]'
SHOP = {'from': 'client(shop)', 'to': 'brokers'}
# The last fault of each list is the one that it tries; the others give it something to do.
KINDS = [
    [{'crash': LEADER}], [{'power loss': LEADER}], [{'restart': LEADER}], [{'stop': LEADER}],
    [{'new address': LEADER}],
    [{'wipe': FOLLOWER}], [{'pause': LEADER}], [{'pause': LEADER}, {'resume': 'brokers'}],
    [{'slow node': {'target': LEADER, 'factor': 50}}],
    [{'cut': SHOP}], [{'loss': {**SHOP, 'share': '50%'}}], [{'latency': {**SHOP, 'by': '50ms'}}],
    [{'reorder': {**SHOP, 'by': '20ms'}}], [{'bandwidth': {**SHOP, 'limit': '10KiB/s'}}],
    [HIDE_ONE_REPLY], [{'reset': SHOP}], [refusing('NOT_ENOUGH_REPLICAS', count=2)],
    [{'disk slow': {'target': LEADER, 'by': '30ms'}}], [{'disk full': FOLLOWER}],
    [{'disk error': {'target': FOLLOWER, 'operations': ['write'], 'path': 'logs/orders-0'}}],
    [{'bit rot': {'target': FOLLOWER, 'path': 'logs/orders-0'}}],
    [{'clock offset': {'target': LEADER, 'by': '-30s'}}],
    [{'clock drift': {'target': LEADER, 'drift': '20000ppm'}}],
    [{'clock step': {'target': LEADER, 'by': '1h'}}],
    [{'label': 'gone', 'crash': FOLLOWER}, {'end': 'gone'}],
    [{'crash': FOLLOWER}, {'heal': 'brokers'}], [{'expire': LEADER}],
    [{'move leader': {'partition': 'orders-0', 'to': FOLLOWER}}], [{'move coordinator': 'billing'}],
    [{'reassign': {'partition': 'orders-0', 'replicas': [3, 1]}}],
    [{'reassign': {'partition': 'refunds-0', 'replicas': [1, 2]}}, {'stop': 'broker(3)'},
     {'reassign': {'partition': 'refunds-0', 'replicas': [1, 3]}},
     {'cancel reassignment': 'refunds-0'}],
    [{'reassign': {'partition': 'refunds-0', 'replicas': [1, 2, 3]}, 'optional': True},
     {'elect leaders': 'preferred', 'optional': True},
     {'reassign': {'partition': 'refunds-0', 'replicas': [2, 1, 3]}},
     {'elect leaders': 'preferred'}],
    [{'change config': {'topic': 'orders', 'config': {'segment.ms': 1}}}],
    [{'change broker config': {'target': LEADER, 'config': {'log.roll.ms': 1}}}],
    [{'change group config': {'group': 'billing',
                              'config': {'consumer.session.timeout.ms': 50000}}}],
    [{'reset offsets': {'group': 'audit', 'topic': 'orders'}}],
    [{'create topic': {'name': 'new', 'partitions': 2}}], [{'delete topic': 'refunds'}],
    [{'add partitions': {'topic': 'orders', 'partitions': 2}}], [{'delete records': 'orders-0'}],
    [{'crash': 'broker(3)'}, {'remove broker': 'broker(3)'}],
    [{'set quota': {'client.id': 'shop', 'producer_byte_rate': '100KiB/s'}}],
    [{'throttle replication': {'topic': 'orders', 'limit': '100KiB/s'}}],
]
NOT_IN_A_LAB = [{'duplicate': {}}, {'join': 'billing'}, {'leave': 'members(billing)'},
                {'subscribe': {'target': 'members(billing)', 'topics': 'orders'}}]


def kind_of(fault):
    return next(key for key in fault if key != 'label')


class Traffic:
    """An idempotent producer that sends until its block ends, and must then have delivered all."""

    def __init__(self, lab):
        self.producer = confluent_kafka.Producer({
            'bootstrap.servers': lab.bootstrap, 'client.id': 'shop', 'enable.idempotence': True,
            'reconnect.backoff.max.ms': 200, 'log_level': 0})
        self.sent, self.errors, self.ended = 0, [], threading.Event()
        self.thread = threading.Thread(target=self.send)

    def send(self):
        while not self.ended.wait(0.02):
            self.producer.produce('orders', 'order', f'k{self.sent}', partition=0,
                                  on_delivery=lambda error, _: self.errors.append(error))
            self.sent += 1

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, failure, *_):
        self.ended.set()
        self.thread.join()
        if not failure:
            self.producer.flush(PATIENCE_S)
            same(self.errors, [None] * self.sent)


def test_no_kind_of_the_manual_is_left_out():
    table = (ROOT / 'docs/reference/faults.md').read_text().partition('<!-- table: faults -->')[2]
    named = set(re.findall(r'^\| `(.*?)`', table.partition('<!-- end -->')[0], re.M)) - {'optional'}
    tried = {kind_of(faults[-1]) for faults in KINDS} | set(map(kind_of, NOT_IN_A_LAB))
    secured = (ROOT / 'tests/live/lab_security_test.py').read_text()
    tried |= {kind for kind in named if f"lab.fault({{'{kind}'" in secured}
    check('crash' in named, named)
    same(named - tried, set())
    with Lab() as lab:
        for fault in NOT_IN_A_LAB:
            lab.refuses(422, 'POST', '/faults', fault, 'simulator')


@with_each(*KINDS)
def test_fault_fires_and_costs_no_record(faults):
    with Lab('--topic', 'orders', '--topic', 'refunds') as lab:
        lab.client('billing-1').join()
        with Traffic(lab) as traffic:
            lab.wait({'high watermark': 'orders-0', 'at least': 3})
            last = [lab.fault(fault) for fault in faults][-1]
            lab.wait({'fault': last, 'fired': 1})
            sent = traffic.sent
            eventually(lambda: traffic.sent > sent + 5, 'records under the fault')
            if 'bit rot' in faults[-1]:
                lab.fault({'wipe': f'{last}.target'})
            lab.heal()
            lab.wait({'high watermark': 'orders-0', 'at least': traffic.sent + 3}, within='60s')
        lab.passes(unique='key', acked=traffic.sent)


def test_faults_of_an_administrator_are_done_when_the_answer_comes():
    with Lab('--topic', 'orders', '--topic', 'refunds') as lab:
        lab.client().produce(records(5))
        for _ in range(3):
            before = lab.partition()['leader']
            lab.fault({'move leader': {'partition': 'orders-0', 'to': f'random({FOLLOWER[:-3]})'}})
            check(lab.partition()['leader'] not in (before, None), 'the leader has not moved')
        lab.client('billing-1').join()
        before = lab.group()['coordinator']
        lab.fault({'move coordinator': 'billing'})
        check(lab.group()['coordinator'] not in (before, None), 'the coordinator has not moved')
        lab.fault({'delete records': {'partition': 'orders-0', 'before': 2}})
        has(lab.partition(), log_start=2)
        lab.fault([{'create topic': {'name': 'new'}}, {'delete topic': 'refunds'},
                   {'add partitions': {'topic': 'orders', 'partitions': 2}}])
        same([(one['topic'], one['partition']) for one in lab.state()['partitions']],
             [('new', 0), ('orders', 0), ('orders', 1)])


@with_each((refusing('REQUEST_TIMED_OUT', count=1), TIMED_OUT, 0),
           (refusing('REQUEST_TIMED_OUT', count=1, handled=True), TIMED_OUT, 1),
           ({'filter': {'api': 'Produce', 'messages': 'request', 'count': 1}}, CLOSED, 0),
           (HIDE_ONE_REPLY, CLOSED, 1))
def test_what_the_client_sees_and_what_is_carried_out(case):
    fault, seen, stored = case
    with Lab() as lab:
        shop = lab.client()
        lab.fault(fault)
        shop.produce(records(1), gets=seen)
        shop.produce(records(1, 1))
        has(lab.partition(), high_watermark=stored + 1)


@with_each(('request', 0), ('response', 1))
def test_silent_filter_leaves_the_connection_open(case):
    messages, stored = case
    with Lab() as lab:
        shop = lab.client()
        fault = lab.fault({'filter': {**SHOP, 'api': 'Produce', 'messages': messages, 'count': 1,
                                      'silent': True}})
        leader = shop.write(records(1))
        lab.wait({'fault': fault, 'fired': 1})
        lab.client('other').produce(records(1, 1))
        has(lab.partition(), high_watermark=stored + 1)
        check(shop.hears_nothing(leader), 'an answer came, or the connection was closed')


@with_each({'cut': SHOP}, {'latency': {**SHOP, 'api': 'Produce', 'by': '10m', 'count': 1}},
           {'latency': {**SHOP, 'api': 'Produce', 'messages': 'response', 'by': '10m', 'count': 1}})
def test_held_messages_hold_up_those_behind_them_until_the_fault_ends(fault):
    with Lab() as lab:
        shop = lab.client()
        held = lab.fault(fault)
        leader = shop.write(records(1))
        shop.send(leader, 'Metadata', 1)
        lab.wait({'fault': held, 'fired': 1})
        lab.client('other').produce(records(1, 1))
        check(shop.hears_nothing(leader), 'an answer came, or the connection was closed')
        lab.heal()
        same(shop.outcome(leader), 0)
        same(len(shop.receive(leader, 'Metadata', 1)['Brokers']), 3)
        lab.passes(acked=2)


def test_machine_without_power_neither_accepts_nor_refuses_a_connection():
    def connect(address):
        try:
            socket.create_connection(address, timeout=0.5).close()
        except OSError as error:
            return type(error)
        return None

    with Lab('--brokers', 1) as lab:
        host, port = lab.bootstrap.rsplit(':', 1)
        address = (host, int(port))
        lab.fault({'crash': 'broker(1)'})
        eventually(lambda: connect(address) is ConnectionRefusedError, 'a refused connection')
        lab.fault({'power loss': 'broker(1)'})
        eventually(lambda: connect(address) is socket.timeout, 'a connect without a response')
        lab.heal()
        eventually(lambda: connect(address) is None, 'an accepted connection')


def test_error_for_acks_0_closes_the_connection():
    with Lab() as lab:
        lab.fault(refusing('NOT_LEADER_OR_FOLLOWER'))
        lab.client().produce(records(1), acks=0, gets=CLOSED)


def test_error_for_one_partition_leaves_the_others_of_the_request_alone():
    with Lab('--brokers', 1, '--topic', 'orders:3') as lab:
        shop = lab.client()
        lab.leader(index=2)
        lab.fault(refusing('NOT_LEADER_OR_FOLLOWER', partition='orders-1'))
        data = [{'Index': n, 'Records': wire.batch(records(1, n))} for n in range(3)]
        told = shop.ask(1, 'Produce', 7, Acks=-1, TimeoutMs=60_000,
                        TopicData=[{'Name': 'orders', 'PartitionData': data}])
        same({one['Index']: one['ErrorCode'] for one in told['Responses'][0]['PartitionResponses']},
             {0: 0, 1: NOT_LEADER, 2: 0})
        same([lab.partition(index=n)['high_watermark'] for n in range(3)], [1, 0, 1])
        lab.passes(acked=2, failed=1)


def test_oldest_fault_takes_the_request_and_patterns_name_clients_that_come_later():
    with Lab() as lab:
        lab.fault(refusing('REQUEST_TIMED_OUT', count=1, **{'from': 'client(shop*)'}))
        younger = lab.fault(refusing('NOT_LEADER_OR_FOLLOWER', **{'from': 'client(shop*)'}))
        lab.client('workshop').produce(records(1))
        lab.client('shop-1').produce(records(1), gets=TIMED_OUT)
        has(lab.status(younger), seen=0, fired=0)
        lab.client('shop-2').produce(records(1), gets=NOT_LEADER)


@with_each('', 'broker-1', 'a shop (v2.1)', 'läden')
def test_any_client_id_is_a_client_like_others(name):
    with Lab() as lab:
        client = lab.client(name)
        lab.fault(refusing('REQUEST_TIMED_OUT', count=1, **{'from': 'clients'}))
        client.produce(records(1), gets=TIMED_OUT)
        client.produce(records(1, 1))
        lab.passes(acked=1, failed=1)
        same({line['client'] for line in lab.records()}, {name})


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
