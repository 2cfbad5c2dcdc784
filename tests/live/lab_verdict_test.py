"""Each count of a lab's verdict is right in a case that is made for it; a lab's run is a scenario,
and its recording replays."""

import json
import os
import pathlib
import sys
import tempfile
import time

import labs
import wire
from labs import (CLOSED, HIDE_ONE_REPLY, NOT_ENOUGH_REPLICAS, NOT_LEADER, OUT_OF_RANGE, ROOT,
                  TIMED_OUT, UNKNOWN_MEMBER, Lab, has, program, records, refusing, same, says,
                  with_each)
from serving import PATIENCE_S, check, eventually
from wire_transactions import WireProducer

try:
    import confluent_kafka
except ImportError:
    print('skipped: confluent-kafka is needed')
    sys.exit(labs.SKIPPED)

LEADER = 'leader(orders-0)'
NOTHING_ACKED = {'at most': {'acked': 0}}
NO_DUPLICATES = {'at most': {'duplicates': 0}}


def producer(lab, **config):
    return confluent_kafka.Producer({
        'bootstrap.servers': lab.bootstrap, 'client.id': 'shop', 'log_level': 0,
        **{name.replace('_', '.'): value for name, value in config.items()}})


def place(shop, content):
    """Returns when all are acknowledged."""
    errors = []
    for key, value in content:
        shop.produce('orders', value, key, on_delivery=lambda error, _: errors.append(error))
    shop.flush(PATIENCE_S)
    same(errors, [None] * len(content))


def kill(lab, target, **more):
    lab.fault([{'label': 'kill', 'crash': target, **more}, {'expire': 'kill.target'}])


def all_have_left(lab):
    eventually(lambda: not any(one['connections'] for one in lab.state()['clients']), 'no client')


def lines(lab, *keys):
    return [tuple(line.get(key) for key in keys) for line in lab.records()]


# It takes the 40 s of its chaos, so it stands first.
def test_scenario_passes_in_the_simulator_and_in_a_lab():
    for verb in (['run'], ['lab', '--clients']):
        out = program(*verb, ROOT / 'scenarios/failover/leader-crash.json', '--json').stdout
        verdict = json.loads(out if verb == ['run'] else out.partition('\n')[2])
        has(verdict, verdict='pass', as_expected=True)
        has(verdict['counts'], crash=1, lost=0, duplicates=0)


# ---- acked, failed, unknown ---------------------------------------------------------------------

def test_each_record_counts_once_by_its_last_attempt():
    with Lab() as lab:
        shop = lab.client()
        shop.produce(records(1))
        shop.produce(records(2, 1), acks=1)
        lab.fault(refusing('NOT_LEADER_OR_FOLLOWER', count=3))
        again = shop.batch(records(4, 10))
        for batch in (shop.batch(records(8, 20)), again, again):
            shop.produce(batch, gets=NOT_LEADER)
        shop.produce(again)
        lab.fault(HIDE_ONE_REPLY)
        shop.produce(records(16, 30), gets=CLOSED)
        shop.write(records(32, 50), acks=0)
        lab.wait({'high watermark': 'orders-0', 'at least': 55})
        verdict = lab.passes(acked=7, failed=8, unknown=16, filter=1, error_code=3)
        same(verdict['counts']['sent with acks=0'], 32)
        says(verdict['report'], '8 records failed: NOT_LEADER_OR_FOLLOWER')


def test_error_after_the_append_is_unknown_and_a_real_refusal_is_failed():
    with Lab() as lab:
        shop = lab.client()
        lab.fault(refusing('REQUEST_TIMED_OUT', handled=True, count=1))
        shop.produce(records(2), gets=TIMED_OUT)
        kill(lab, 'follower(orders-0)')
        lab.wait({'isr': 'orders-0', 'size': 1})
        eventually(lambda: wire.ask(lab.ports[lab.leader()], 'Metadata', 1, Topics=None)['Topics']
                   [0]['Partitions'][0]['IsrNodes'] == [lab.leader()], 'the leader knows its ISR')
        shop.produce(records(3, 2), gets=NOT_ENOUGH_REPLICAS)
        has(lab.verdict(NOTHING_ACKED)['counts'], acked=0, unknown=2, failed=3, lost=0)


def test_client_that_leaves_before_its_reply_has_an_unknown_outcome():
    with Lab() as lab:
        shop = lab.client()
        late = lab.fault({'latency': {'api': 'Produce', 'messages': 'response', 'by': '10m'}})
        shop.write(records(3))
        lab.wait({'fault': late, 'fired': 1})
        has(lab.call('GET', '/verdict')['counts'], acked=0, unknown=3)
        shop.close()
        all_have_left(lab)
        has(lab.verdict(NOTHING_ACKED)['counts'], acked=0, unknown=3, failed=0, lost=0)


def test_reply_that_was_unread_when_the_connection_ended_is_unknown():
    with Lab() as lab:
        shop = lab.client()
        leader = shop.write(records(3))
        eventually(lambda: not shop.hears_nothing(leader), 'the reply')
        shop.close()
        all_have_left(lab)
        has(lab.verdict(NOTHING_ACKED)['counts'], acked=0, unknown=3, failed=0, lost=0)


# ---- lost ---------------------------------------------------------------------------------------

def test_acks_1_loses_what_the_leader_alone_had():
    with Lab() as lab:
        shop, leader = lab.client(), lab.leader()
        shop.produce(records(2))
        lab.fault({'label': 'cut', 'filter': {'from': 'brokers', 'to': LEADER, 'api': 'Fetch',
                                              'messages': 'response', 'silent': True}})
        shop.produce(records(3, 2), acks=1)
        kill(lab, LEADER)
        eventually(lambda: lab.partition()['leader'] not in (leader, None), 'another leader')
        shop.produce(records(1, 5))
        verdict = lab.judge()
        has(verdict, as_expected=False, violations=[])
        has(verdict['counts'], acked=6, lost=3, lost_in_orders=3, duplicates=0)
        loss, = verdict['explained_losses']
        has(loss, partition='orders-0', first=2, records=3)
        says(loss['explanation'], 'acks=1')
        says(loss['causes'], f'broker-{leader}')
        same(sorted(lines(lab, 'key', 'offset', 'outcome')),
             [(f'k{n}', offset, 'acked') for n, offset in enumerate((0, 1, None, None, None, 2))])
        lab.verdict({'verdict': 'explained loss'})


def test_wipe_of_all_copies_loses_what_was_acked_and_not_what_was_unknown():
    with Lab() as lab:
        shop = lab.client()
        shop.produce(records(4))
        lab.fault(HIDE_ONE_REPLY)
        shop.produce(records(2, 4), gets=CLOSED)
        lab.fault({'wipe': 'brokers'})
        verdict = lab.judge()
        has(verdict, as_expected=False, violations=[])
        has(verdict['counts'], acked=4, unknown=2, lost=4)
        same([one['offset'] for one in lab.records()], [None] * 6)
        says(verdict['explained_losses'], 'was wiped',
             'replication factor 3 tolerates the loss of 2 at best')


def test_unclean_election_loses_what_the_new_leader_lacks():
    with Lab() as lab:
        shop = lab.client()
        shop.produce(records(2))
        kill(lab, 'follower(orders-0)[0]')
        lab.wait({'isr': 'orders-0', 'size': 2})
        shop.produce(records(3, 2))
        lab.fault([{'label': 'others', 'crash': 'isr(orders-0)'}, {'expire': 'others.target'}])
        eventually(lambda: lab.partition()['leader'] is None, 'no leader')
        lab.call('DELETE', '/faults/kill')
        lab.wait({'broker unfenced': 'any'}, after='others')
        lab.fault({'move leader': {'partition': 'orders-0', 'election': 'unclean'}})
        verdict = lab.verdict({'verdict': 'explained loss'})
        has(verdict['counts'], acked=5, lost=3, unclean_elections=1)
        says(verdict['explained_losses'], 'unclean')


@with_each({'crash': 'servers'}, {'power loss': LEADER}, {'wipe': LEADER}, {'stop': 'brokers'},
           {'crash': 'controllers'})
def test_fault_that_the_copies_bear_is_no_alarm(fault):
    with Lab() as lab:
        shop = lab.client()
        shop.produce(records(3))
        lab.fault(fault)
        lab.passes(acked=3)
        shop.close()
        shop.produce(records(3, 3))
        lab.passes(acked=6)
        same(lines(lab, 'offset', 'key'), [(n, f'k{n}') for n in range(6)])


# ---- duplicates ---------------------------------------------------------------------------------

LATE_REPLY = {'latency': {'from': 'client(shop)', 'api': 'Produce', 'messages': 'response',
                          'count': 1, 'by': '10m'}}


@with_each(*((idempotent, fault) for fault in (HIDE_ONE_REPLY, LATE_REPLY)
             for idempotent in (False, True)))
def test_retry_doubles_a_record_unless_the_producer_is_idempotent(case):
    idempotent, fault = case
    with Lab() as lab:
        shop = producer(lab, enable_idempotence=idempotent, request_timeout_ms=3000,
                        socket_timeout_ms=3000, retries=100)
        lab.fault(fault)
        for record in records(10):
            place(shop, [record])
        verdict = lab.judge(expect=NO_DUPLICATES, unique='key')
        has(verdict, as_expected=idempotent)
        has(verdict['counts'], acked=10, unknown=0, failed=0, duplicates=int(not idempotent))
        if not idempotent:
            says(verdict['report'], 'key "k0"', 'enable.idempotence')
        lab.passes(acked=10, duplicates=int(not idempotent))


def test_unique_finds_what_an_application_sent_again():
    with Lab('--topic', 'orders:2', '--topic', 'refunds', '--unique', 'header:id') as lab:
        shop = lab.client()
        content = [('a', 'x', ('id', '1')), ('a', 'y', ('id', '1')), ('b', 'y', ('id', '1')),
                   ('c', 'y', ('id', '1')), (None, None, ('other', '1')), (None, None)]
        shop.produce(content[:1], index=1)
        shop.produce(content[1:])
        shop.produce(content[:1], topic='refunds')
        for unique, duplicates in (('key', 1), ('value', 2), ('header:id', 3), (None, 3),
                                   ('header:other', 0)):
            verdict = lab.passes(unique, acked=7, duplicates=duplicates)
        says(verdict['report'], '6 records lack')


def test_equal_records_that_were_each_acknowledged_are_no_duplicates():
    with Lab() as lab:
        shop = lab.client()
        twins = shop.batch([('k', 'v')] * 2)
        for client in (shop, shop, lab.client('other')):
            client.produce(twins)
        lab.passes(acked=6)
        lab.passes('key', acked=6, duplicates=5)


def test_retry_in_another_batch_is_a_duplicate_too():
    with Lab() as lab:
        shop = lab.client()
        lab.fault(HIDE_ONE_REPLY)
        now_ms = int(time.time() * 1000)
        shop.produce(wire.batch(records(2), time_ms=now_ms), gets=CLOSED)
        shop.produce(wire.batch(records(3), time_ms=now_ms))
        lab.passes(acked=3, duplicates=2)
        same(lines(lab, 'key', 'appended'), [('k0', 2), ('k1', 2)] * 2 + [('k2', 1)])


@with_each(*((codec, {}) for codec in ('gzip', 'snappy', 'lz4', 'zstd')),
           ('gzip', {'compression.type': 'zstd'}), ('none', {'compression.type': 'lz4'}),
           ('lz4', {'compression.type': 'uncompressed'}),
           ('gzip', {'message.timestamp.type': 'LogAppendTime'}))
def test_batches_are_read_however_they_are_packed_and_stamped(case):
    codec, config = case
    with Lab('--seed', 1) as lab:
        configs = [{'Name': name, 'Value': value} for name, value in config.items()]
        lab.client('admin').ask(1, 'CreateTopics', 2, TimeoutMs=60_000, Topics=[
            {'Name': 'orders', 'NumPartitions': 1, 'ReplicationFactor': 3, 'Configs': configs}])
        lab.leader()
        shop = producer(lab, compression_type=codec, batch_num_messages=5, linger_ms=10_000,
                        retries=100)
        shop.list_topics('orders', PATIENCE_S)
        content = [(key, value * 200) for key, value in records(5)]
        hide = lab.fault(HIDE_ONE_REPLY)
        place(shop, content)
        has(lab.status(hide), fired=1)
        doubled = lab.partition()['high_watermark'] - 5
        check(doubled > 0, 'nothing was sent again')
        lab.client('reader').fetch(0, bytes_max=2**20)
        lab.passes(acked=5, duplicates=doubled)
        same(set(lines(lab, 'key', 'value', 'outcome')), {(*one, 'acked') for one in content})


# ---- skipped ------------------------------------------------------------------------------------

def test_group_skips_what_it_commits_past_and_no_member_was_sent():
    with Lab() as lab:
        shop, billing, audit = lab.client(), lab.client('billing-1'), lab.client('audit-1')
        for first in range(0, 12, 3):
            shop.produce(records(3, first))
        member = billing.join()
        billing.fetch(0)
        billing.commit(member, 3)
        auditor = audit.join('audit')
        audit.fetch(0, bytes_max=2**20)
        audit.commit(auditor, 12, 'audit')
        lab.passes(acked=12)
        billing.fetch(6)
        billing.commit(member, 10)
        verdict = lab.judge(expect={'at most': {'skipped': 0}})
        has(verdict, as_expected=False)
        has(verdict['counts'], skipped=4)
        says(verdict['report'], 'group billing', 'first in orders-0 at offset 3')
        same([sorted(groups) for groups, in lines(lab, 'groups')],
             ([['audit', 'billing']] * 3 + [['audit']] * 3) * 2)


def test_hidden_fetch_reply_was_sent_to_nobody():
    with Lab() as lab:
        shop, billing = lab.client(), lab.client('billing-1')
        for first in (0, 2):
            shop.produce(records(2, first))
        member = billing.join()
        billing.fetch(0)
        billing.commit(member, 2)
        lab.fault({'filter': {'from': 'client(billing-1)', 'api': 'Fetch', 'messages': 'response'}})
        asked = [{'Topic': 'orders', 'Partitions': [{'FetchOffset': 2, 'PartitionMaxBytes': 1}]}]
        same(billing.ask(lab.leader(), 'Fetch', 4, Topics=asked), None)
        billing.commit(member, 4)
        has(lab.judge()['counts'], skipped=2)


def test_group_that_starts_at_the_end_skips_nothing():
    with Lab() as lab:
        shop, billing = lab.client(), lab.client('billing-1')
        shop.produce(records(3))
        member = billing.join()
        shop.produce(records(2, 3))
        billing.fetch(3)
        billing.commit(member, 5)
        lab.passes(acked=5)


# ---- transactions, compaction, retention, deletion ----------------------------------------------

def test_aborted_records_are_no_duplicates_and_markers_are_not_skipped():
    with Lab() as lab:
        bank = producer(lab, transactional_id='bank')
        bank.init_transactions(PATIENCE_S)
        for first, end in ((0, bank.abort_transaction), (0, bank.commit_transaction),
                           (2, bank.commit_transaction)):
            bank.begin_transaction()
            place(bank, records(2, first))
            end(PATIENCE_S)
        lab.wait({'high watermark': 'orders-0', 'at least': 9})
        billing = lab.client('billing-1')
        member = billing.join()
        for offset in (0, 1, 3, 4, 6, 7):
            billing.fetch(offset)
        billing.commit(member, 9)
        lab.passes('key', acked=6, committed_transactions=2, aborted_transactions=1)
        same([one for one in lines(lab, 'offset', 'key') if one[0] is not None],
             [(3, 'k0'), (4, 'k1'), (6, 'k2'), (7, 'k3')])


def test_commit_that_is_sent_again_is_one_transaction():
    with Lab('--brokers', 1, '--topic', 'orders') as lab:
        bank = WireProducer(lab.ports[1], 'bank', 'orders')
        bank.write('a')
        bank.end(commit=True)
        bank.end(commit=True)
        lab.passes(acked=1, committed_transactions=1, aborted_transactions=0)


def test_expire_aborts_an_open_transaction():
    with Lab('--brokers', 1, '--topic', 'orders') as lab:
        bank = WireProducer(lab.ports[1], 'bank', 'orders')
        bank.write('a')
        has(lab.status(lab.fault({'expire': {'transaction': 'bank'}})), fired=1)
        eventually(lambda: bank.described()['TransactionState'] == 'CompleteAbort', 'the abort')
        verdict = lab.passes(acked=1, committed_transactions=0)
        says(verdict['report'], 'transaction of bank expired', 'early')


def test_compaction_loses_nothing():
    with Lab('--set', 'log.cleaner.backoff.ms=50') as lab:
        lab.fault({'create topic': {'name': 'orders', 'config': {
            'cleanup.policy': 'compact', 'segment.ms': 1, 'min.cleanable.dirty.ratio': '0.01'}}})
        shop, billing = lab.client(), lab.client('billing-1')
        lab.fault({'label': 'begin', 'clock step': {'target': 'broker(1)', 'by': '1ms'}})
        now_ms = int(time.time() * 1000)
        for number in range(6):
            shop.produce(wire.batch([('k', f'v{number}')], time_ms=now_ms + 10 * number))
        lab.wait({'segment compacted': 'orders-0', 'on': LEADER}, after='begin')
        member = billing.join()
        for offset in range(6):
            billing.fetch(offset)
        billing.commit(member, 6)
        lab.passes(acked=6)


def test_expire_of_retention_deletes_what_is_old_enough_and_loses_nothing():
    with Lab() as lab:
        shop = lab.client()
        shop.produce(records(3))
        lab.fault({'expire': {'retention': 'orders', 'by': '167h'}, 'optional': True})
        has(lab.passes(acked=3), verdict='pass')
        has(lab.partition(), log_start=0)
        lab.fault({'expire': {'retention': 'orders', 'by': '169h'}})
        eventually(lambda: lab.partition()['log_start'] == 3, 'the records are deleted')
        has(shop.fetch(0), ErrorCode=OUT_OF_RANGE)
        shop.produce(records(1, 3))
        lab.passes(acked=4)


def test_deleted_topic_loses_nothing_and_its_successor_has_no_duplicates():
    with Lab() as lab:
        shop = lab.client()
        shop.produce(records(3))
        lab.fault({'delete topic': 'orders'})
        lab.passes('key', acked=3)
        lab.refuses(404, 'GET', '/records/orders')
        lab.fault({'create topic': {'name': 'orders'}})
        lab.passes('key', acked=3)
        shop.produce(records(2))
        lab.passes('key', acked=5)
        same([one for one in lines(lab, 'offset', 'key') if one[0] is not None],
             [(0, 'k0'), (1, 'k1')])


# ---- sessions -----------------------------------------------------------------------------------

def test_expire_ends_the_session_of_a_dead_broker_and_a_live_one_comes_back():
    with Lab('--topic', 'orders', '--set', 'broker.session.timeout.ms=600000') as lab:
        kill(lab, 'broker(1)')
        lab.wait({'isr': 'orders-0', 'size': 2})
        same([one['fenced'] for one in lab.state()['brokers']], [True, False, False])
        lab.wait({'broker unfenced': 'any'}, after=lab.fault({'expire': 'broker(2)'}))
        says(lab.passes()['report'], 'session of broker(1) expired', 'own timers were not advanced')


def test_expire_ends_the_session_of_one_member():
    with Lab() as lab:
        billing, audit = lab.client('billing-1'), lab.client('audit-1')
        member, auditor = billing.join(), audit.join('audit')
        lab.fault({'expire': 'client(billing-1)'})
        has(billing.ask_coordinator('billing', 'Heartbeat', 2, **member), ErrorCode=UNKNOWN_MEMBER)
        has(audit.ask_coordinator('audit', 'Heartbeat', 2, **auditor), ErrorCode=0)
        lab.wait({'group': 'billing', 'state': 'empty'})
        says(lab.passes()['report'], 'session of client(billing-1) expired')


# ---- what a verdict is asked for ----------------------------------------------------------------

def test_expect_decides_between_pass_fail_and_inconclusive():
    with Lab('--topic', 'orders', '--expect', '{"at least": {"acked": 4}}') as lab:
        lab.client().produce(records(3))
        has(lab.judge(), verdict='inconclusive', as_expected=False)
        has(lab.judge(expect={'at least': {'acked': 3}, 'at most': {'acked': 3}}), as_expected=True)
        has(lab.judge(expect={'at most': {'acked': 2}}), as_expected=False)
        has(lab.judge(expect={'happened': ['broker fenced']}), as_expected=False)
        has(lab.judge(expect={'happened': ['appended']}), as_expected=True)


def test_only_a_post_heals_and_it_waits_for_rest():
    with Lab() as lab:
        kill(lab, 'broker(1)')
        lab.wait({'isr': 'orders-0', 'size': 2})
        for verdict in (lab.call('GET', '/verdict'), lab.judge(heal='none')):
            has(verdict, as_expected=True)
            has(verdict['faults'][0], id='kill', state='on')
        verdict = lab.judge(quiesce={'within': '0s'})
        has(verdict, as_expected=False)
        says(verdict['report'], 'not converged within')
        has(lab.passes()['faults'][0], state='ended')
        same(len(lab.partition()['isr']), 3)


def test_tests_that_share_a_lab_have_verdicts_of_their_own():
    with Lab('--topic', 't7-orders', '--topic', 't8-orders') as lab:
        seven, eight = lab.client('t7'), lab.client('t8')
        eight.produce(records(2) * 2, topic='t8-orders')
        lab.fault({'label': 't8-wipe', 'wipe': 'brokers'})
        has(lab.judge()['counts'], lost=4)
        lab.fault([{'label': 't8-never', **refusing('REQUEST_TIMED_OUT', topic='t8-orders')},
                   {'label': 't7-once', **refusing('REQUEST_TIMED_OUT', topic='t7-orders')}])
        seven.produce(records(1), topic='t7-orders', gets=TIMED_OUT)
        own = {'topics': ['t7-*'], 'labels': ['t7-*'], 'unique': 'key'}
        same(lab.judge(**own)['reasons'], [
            'no record was acknowledged',
            'the last write of t7 to t7-orders failed with REQUEST_TIMED_OUT'])
        seven.produce(records(3, 1), topic='t7-orders')
        has(lab.verdict(**own)['counts'], acked=3, failed=1, lost=0, duplicates=0)
        has(lab.status('t8-never'), state='on')
        other = lab.judge(topics=['t8-*'], labels=['t8-*'])
        has(other, as_expected=False)
        has(other['counts'], acked=4, failed=0, lost=4)


def test_records_tell_all_of_each():
    with Lab('--topic', 'orders:2') as lab:
        shop = lab.client()
        shop.produce([('schlüssel', 'a "b"\n'), (b'\xff\0', b'\xc3'), (None, '')], index=1)
        lab.fault(HIDE_ONE_REPLY)
        shop.produce([('hidden', None)], gets=CLOSED)
        lab.fault(refusing('REQUEST_TIMED_OUT'))
        shop.produce([('refused', 'v')], gets=TIMED_OUT)
        lab.passes(acked=3, unknown=1, failed=1)
        usual = {'partition': 1, 'client': 'shop', 'outcome': 'acked', 'appended': 1, 'groups': []}
        same(lab.records(), [
            {**usual, 'partition': 0, 'offset': 0, 'key': 'hidden', 'value': None,
             'outcome': 'unknown'},
            {**usual, 'offset': 0, 'key': 'schlüssel', 'value': 'a "b"\n'},
            {**usual, 'offset': 1, 'key': None, 'key_hex': 'ff00', 'value': None,
             'value_hex': 'c3'},
            {**usual, 'offset': 2, 'key': None, 'value': ''},
            {**usual, 'partition': 0, 'offset': None, 'key': 'refused', 'value': 'v',
             'outcome': 'failed', 'appended': 0}])


@with_each(
    (refusing('REQUEST_TIMED_OUT', partition='orders-1'), '(shop) to orders-0: other partition'),
    (refusing('REQUEST_TIMED_OUT', topic='order'), 'did you mean "orders"?'),
    (refusing('REQUEST_TIMED_OUT', versions='9..12'), 'in version 7: other version'),
    (refusing('REQUEST_TIMED_OUT', target='follower(orders-0)'), 'other broker'),
    (refusing('REQUEST_TIMED_OUT', nth=2), '1 matched, but "nth" is 2'),
    (refusing('REQUEST_TIMED_OUT', api='EndTxn'), 'other API'),
    ({'cut': {'from': 'client(shpo)', 'to': 'brokers'}}, 'no client has used the client.id "shpo"'),
    ({'crash': 'leader(order-0)'}, 'did you mean "orders"?'),
    ({'at': '1h', 'crash': 'brokers'}, 'its time was not reached'),
    ({'when': {'request': 'Produce', 'nth': 2}, 'crash': 'brokers'}, 'Produce'),
    ({'expire': 'client(billing-1)'}, 'billing-1'),
    ({'expire': {'transaction': 'bank'}}, 'bank'), ({'move coordinator': 'billing'}, 'billing'))
def test_fault_that_never_fired_names_its_nearest_miss(case):
    fault, nearest = case
    for optional in (False, True):
        with Lab('--topic', 'orders:2') as lab:
            lab.fault({**fault, 'optional': optional})
            lab.client().produce(records(1))
            verdict = lab.judge()
            has(verdict, verdict='pass' if optional else 'inconclusive', as_expected=optional)
            check(verdict['faults'][0]['nearest'], verdict['faults'])
            if not optional:
                how = 'fired without effect' if 'move coordinator' in fault else 'never fired'
                says(verdict['report'], how, nearest)


# ---- to the simulator, and again ----------------------------------------------------------------

def passes_in_the_simulator(path):
    program('scenario', 'validate', path)
    verdict = json.loads(program('run', path, '--json').stdout)
    has(verdict, verdict='pass')
    return verdict['counts']


def test_run_with_a_dead_leader_is_a_scenario_that_passes():
    with Lab() as lab, tempfile.TemporaryDirectory() as folder:
        kill(lab, LEADER, until={'high watermark': 'orders-0', 'at least': 100})
        place(producer(lab, enable_idempotence=True), records(100))
        lab.verdict({'at least': {'acked': 100, 'leader changes': 1}})
        path = pathlib.Path(folder, 'found.json')
        path.write_text(json.dumps(lab.call('GET', '/scenario')))
        counts = passes_in_the_simulator(path)
        has(counts, acked=100, crash=1)
        check(counts['leader changes'] >= 1, counts)
        program('sweep', path, '--seeds', 5)


def test_the_scenario_keeps_the_codec_and_the_size_before_compression():
    with Lab() as lab:
        half_random = [(None, os.urandom(2000) + bytes(2000)) for _ in range(10)]
        place(producer(lab, compression_type='zstd'), half_random)
        writer = lab.call('GET', '/scenario')['clients'][0]['producer']
        has(writer['config'], **{'compression.type': 'zstd'})
        check(4000 <= int(writer['value size'].removesuffix('B')) <= 4020, writer)
        check(writer['random bytes'] in ('50%', '51%'), writer)


@with_each([HIDE_ONE_REPLY], [{'crash': LEADER}], [{'power loss': LEADER}], [{'wipe': LEADER}],
           [refusing('REQUEST_TIMED_OUT', handled=True, count=1)],
           [{'expire': 'client(billing-1)'}, {'expire': {'retention': 'orders', 'by': '200h'}}])
def test_recording_replays_and_opens(faults):
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name, 'recording')
        with Lab('--topic', 'orders', '--record', folder) as lab:
            shop = producer(lab, enable_idempotence=True, reconnect_backoff_max_ms=200)
            lab.client('billing-1').join()
            place(shop, records(5))
            lab.fault(faults)
            if LEADER in faults[0].values():
                lab.heal()
            place(shop, records(5, 5))
            lab.passes(acked=10)
        says(program('replay', folder).stdout.splitlines()[-1], 'equal')
        says(program('trace', 'show', folder / 'lab.run').stdout, 'orders-0')
        program('scenario', 'validate', folder / 'scenario.json')


def test_recording_of_a_share_replays():
    with tempfile.TemporaryDirectory() as name:
        with Lab('--topic', 'orders', '--record', name) as lab:
            shop, leader = lab.client(), lab.leader()
            lab.fault(refusing('NOT_LEADER_OR_FOLLOWER', share='10%'))
            errors = [shop.outcome(shop.write(records(1, n), broker=leader)) for n in range(100)]
            lab.passes(acked=errors.count(0), failed=errors.count(NOT_LEADER))
        says(program('replay', name).stdout.splitlines()[-1], 'equal')


def test_a_limit_without_a_consumer_is_noted_and_one_on_lag_is_undecided():
    with Lab() as lab:
        lab.client().produce(records(3))
        says(lab.verdict({'at most': {'skipped': 0}})['report'], 'there is no consumer')
        same(lab.judge(expect={'at most': {'lag': 0}})['verdict'], 'inconclusive')


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
