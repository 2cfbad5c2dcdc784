"""What a lab's report must not pass over in silence, and clients that are unlike the usual ones."""

import sys
import tempfile
import time

import labs
import wire
from labs import (CLOSED, HIDE_ONE_REPLY, TIMED_OUT, Lab, has, program, records, refusing, same,
                  says, with_each)
from serving import Connection, check, eventually, frame
from wire_transactions import WireProducer

UNKNOWN_LEADER_EPOCH, UNSUPPORTED_VERSION, INVALID_CONFIG = 75, 35, 40


def gone(lab):
    eventually(lambda: not any(one['connections'] for one in lab.state()['clients']), 'no client')


# ---- what is left undone ------------------------------------------------------------------------

def test_report_tells_that_nothing_was_written():
    with Lab('--topic', 'orders') as lab:
        says(lab.judge()['report'], 'no client has connected')
        shop = lab.client()
        lab.fault(refusing('REQUEST_TIMED_OUT'))
        shop.produce(records(3), gets=TIMED_OUT)
        has(lab.judge(), verdict='inconclusive', reasons=[
            'no record was acknowledged',
            'the last write of shop to orders failed with REQUEST_TIMED_OUT'])
        lab.fault(refusing('REQUEST_TIMED_OUT'))
        same(shop.outcome(shop.write(records(2, 3), acks=0)), CLOSED)
        says(lab.judge()['report'], '2 records sent with acks=0 are not stored')


def test_inconclusive_verdict_names_a_producer_that_is_still_refused():
    list_too_large, wanted = 18, {'at least': {'acked': 9}}
    with Lab('--topic', 'orders', '--set', 'log.segment.bytes=1048576',
             '--set', 'message.max.bytes=5000000') as lab:
        shop = lab.client()
        shop.produce(records(1))
        shop.produce([('large', 'x' * 1_100_000)], gets=list_too_large)
        says(lab.judge(expect=wanted)['reasons'], 'to orders failed with RECORD_LIST_TOO_LARGE')
        has(lab.judge(), verdict='pass', reasons=[])
        shop.produce(records(1, 1))
        has(lab.judge(expect=wanted), reasons=['expected at least 9 acked, saw 2'])


def test_lag_is_told_expected_and_waited_for():
    with Lab('--topic', 'orders') as lab:
        lab.client().produce(records(10))
        billing = lab.client('billing-1')
        member = billing.join()
        billing.fetch(0)
        billing.commit(member, 4)
        says(lab.passes(acked=10, lag=6)['report'], 'group billing has a lag of 6')
        has(lab.judge(expect={'at most': {'lag': 0}}), as_expected=False)
        lab.refuses(409, 'POST', '/wait', {'until': {'group': 'billing', 'lag': 5}, 'within': '0s'},
                    saying='its lag is 6')
        lab.wait({'group': 'billing', 'lag': 6})
        billing.commit(member, 10)
        lab.wait({'group': 'billing', 'lag': 0})
        check('has a lag' not in lab.passes(acked=10, lag=0)['report'], 'a lag is told')


def test_open_transaction_is_told():
    with Lab('--brokers', 1, '--topic', 'orders') as lab:
        bank = WireProducer(lab.ports[1], 'bank', 'orders')
        bank.write('a')
        lab.client().produce(records(2))
        says(lab.judge()['report'], 'a transaction is open in orders-0', 'are blocked at offset 0')
        has(lab.partition(), last_stable=0, high_watermark=3)
        has(lab.records()[-1], value='a', offset=None, transaction='open')
        bank.end(commit=False)
        eventually(lambda: lab.records()[-1]['transaction'] == 'aborted', 'the marker')
        check('is open' not in lab.judge()['report'], 'an aborted transaction is told as open')


def test_cluster_that_is_not_healed_is_told():
    with Lab('--topic', 'orders') as lab:
        lab.fault({'crash': 'brokers'})
        says(lab.judge(heal='none')['report'], 'degraded: broker-1 is not running')


def test_command_that_fails_is_told():
    says(program('lab', '--', 'sh', '-c', 'exit 7', code=7).stderr, 'FAILED with exit code 7')


@with_each(({'topics': ['ordrs']}, 'did you mean "orders"?'), ({'labels': ['t7-*']}, 'no fault'),
           ({'expect': {'at most': {'lost in ordrs': 0}}}, 'no topic "ordrs"'),
           ({'expect': {'at most': {'skipped in orders': 0}}}, 'no consumer that'),
           ({'expect': {'at most': {'lag': 0}}}, 'no consumer group that'),
           ({'expect': {'at most': {'aborted transactions of client shop': 0}}},
            'no transactional client that'),
           ({'unique': 'header:id'}, 'lack the field that "unique" names'))
def test_name_that_fits_nothing_is_no_pass(case):
    how, reason = case
    with Lab('--topic', 'orders') as lab:
        lab.client().produce(records(1))
        verdict = lab.judge(**how)
        has(verdict, verdict='inconclusive')
        says(verdict['reasons'], reason)


# ---- counts -------------------------------------------------------------------------------------

def test_verdict_waits_for_what_acks_one_has_written():
    with Lab('--topic', 'orders') as lab:
        shop, leader = lab.client(), lab.leader()
        lab.fault({'pause': 'follower(orders-0)'})
        for _ in range(2):
            shop.produce(records(1), acks=1, broker=leader)
        lab.passes(unique='key', acked=2, duplicates=1)


@with_each(0.1, 0.2, 0.3, 0.4)
def test_verdict_waits_for_a_leader_with_a_new_disk(pause_s):
    with Lab('--topic', 'orders') as lab:
        lab.client().produce(records(4))
        time.sleep(pause_s)  # another moment between two heartbeats
        lab.fault({'wipe': 'brokers'})
        has(lab.judge()['counts'], lost=4)


def test_records_of_the_metadata_are_not_lost_records():
    with Lab('--topic', 'orders') as lab:
        lab.fault({'wipe': 'controllers'})
        verdict = lab.judge(quiesce='5s')
        has(verdict, as_expected=False)
        has(verdict['counts'], lost=0)


def test_batch_with_the_same_sequence_is_one_batch():
    with Lab('--topic', 'orders') as lab:
        shop = lab.client()
        batch = shop.batch(records(2), producer=(7, 0, 0))
        shop.produce(batch)
        shop.produce(batch)
        lab.passes(acked=2)


def test_equal_records_of_two_processes_are_no_duplicates():
    with Lab('--topic', 'orders') as lab:
        for _ in range(2):
            shop = lab.client()
            shop.produce(wire.batch([('k', 'v')], time_ms=1000))
            shop.close()
            gone(lab)
        lab.passes(acked=2)


def test_client_that_stamps_each_attempt_anew_is_seen_to_repeat():
    with Lab('--topic', 'orders') as lab:
        shop = lab.client()
        shop.ask(1, 'ApiVersions', 2)
        lab.fault(HIDE_ONE_REPLY)
        shop.produce(records(1), gets=CLOSED)
        shop.produce(records(1))
        lab.passes(acked=1, duplicates=1)


def test_reader_for_which_another_client_commits_skips_nothing():
    with Lab('--topic', 'orders') as lab:
        lab.client().produce(records(3))
        lab.client('reader').fetch(0)
        for offset in (0, 3):
            lab.client('keeper').commit({'GenerationIdOrMemberEpoch': -1}, offset)
        lab.passes(acked=3)


# ---- odd requests -------------------------------------------------------------------------------

def test_fetch_in_the_name_of_the_leader_is_refused():
    with Lab('--topic', 'orders') as lab:
        leader = lab.leader()
        asked = [{'Topic': 'orders', 'Partitions': [{'PartitionMaxBytes': 1000}]}]
        told = lab.client().ask(leader, 'Fetch', 4, ReplicaId=leader, Topics=asked)
        same(wire.errors_in(told), {UNKNOWN_LEADER_EPOCH})
        lab.passes()


def test_refusal_that_quotes_the_longest_text_is_sent():
    with Lab('--topic', 'orders') as lab:
        configs = [{'Name': 'retention.ms', 'Value': 'x' * 32767}]
        told = lab.client().ask(1, 'IncrementalAlterConfigs', 0, Resources=[
            {'ResourceType': 2, 'ResourceName': 'orders', 'Configs': configs}])
        same(wire.errors_in(told), {INVALID_CONFIG})
        lab.passes()


def test_recording_of_a_newer_client_and_of_bit_rot_replays():
    with tempfile.TemporaryDirectory() as folder:
        with Lab('--topic', 'orders', '--record', folder) as lab:
            newer = Connection(lab.ports[1])
            newer.socket.sendall(frame(18, 99, 1, b'\0\0\0\0'))
            same(int.from_bytes(newer.response()[4:6], 'big'), UNSUPPORTED_VERSION)
            newer.socket.close()
            lab.client().produce(records(5))
            lab.fault({'bit rot': {'target': 'broker(2)', 'path': 'logs/orders-0'}})
            lab.fault({'crash': 'broker(2)'})
            lab.judge(quiesce='3s')
        says(program('replay', folder).stdout, 'broker-2 incarnation 2', 'inputs: equal')


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
