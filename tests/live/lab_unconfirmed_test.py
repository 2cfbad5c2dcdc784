"""Records and offsets that are stored although their client got no acknowledgement."""

import sys
import time

import labs
import wire
from lab_handover_test import NO_MEMBER, expect
from lab_history_test import greet
from labs import CLOSED, HIDE_ONE_REPLY, TIMED_OUT, Lab, has, records, same, with_each
from serving import eventually
from wire_transactions import RETRIABLE, WireProducer

PRODUCER_FENCED = 90


@with_each(*[(software, *case) for software in ('librdkafka', 'sarama') for case in (
    ('response', 'shop', 'orders', 1, 1), ('response', 'successor', 'orders', 0, 1),
    ('request', 'shop', 'orders', 1, 0), ('response', 'shop', 'audit', 0, 0))])
def test_record_that_is_resent_anywhere_in_its_topic_is_possibly_stored_twice(case):
    software, dropped, name, topic, index, twice = case
    with Lab('--topic', 'orders:2', '--topic', 'audit') as lab:
        first, second = lab.client(), lab.client(name)
        greet(first, software)
        greet(second, software)
        lab.fault({'filter': HIDE_ONE_REPLY['filter'] | {'messages': dropped}})
        first.produce(records(1), gets=CLOSED)
        second.produce(records(1), topic=topic, index=index)
        verdict = lab.judge(expect={'at most': {'stored twice': 0}})
        has(verdict, verdict='inconclusive' if twice else 'pass')
        has(verdict['counts'], stored_twice=0, possibly_stored_twice=twice)


def first_batch_of_four_is_read(lab):
    worker = lab.client('worker')
    for first in 0, 5, 10, 15:
        lab.client().produce(records(5, first))
    worker.fetch(0)
    worker.commit(NO_MEMBER, 5)
    return worker


def commit_times_out(lab, client, offset, stored):
    lab.fault({'error code': {'api': 'OffsetCommit', 'error': 'REQUEST_TIMED_OUT', 'count': 1,
                              'handled': stored}})
    offsets = [{'Name': 'orders', 'Partitions': [{'CommittedOffset': offset}]}]
    told = client.ask_coordinator('billing', 'OffsetCommit', 5, Topics=offsets, **NO_MEMBER)
    same(wire.errors_in(told), {TIMED_OUT})


@with_each(True, False)
def test_reset_by_a_tool_skips_records_if_it_is_stored(stored):
    with Lab() as lab:
        worker = first_batch_of_four_is_read(lab)
        commit_times_out(lab, lab.client('tool'), 15, stored)
        skipped = {'offsets reset': 10} if stored else None
        expect(lab, skipped)
        worker.ask_coordinator('billing', 'OffsetFetch', 5,
                               Topics=[{'Name': 'orders', 'PartitionIndexes': [0]}])
        worker.fetch(15 if stored else 5)
        expect(lab, skipped)


@with_each(True, False)
def test_commit_beyond_the_end_leaves_skipped_in_doubt_if_it_is_stored(stored):
    with Lab() as lab:
        worker = first_batch_of_four_is_read(lab)
        worker.fetch(5, bytes_max=1 << 20)
        commit_times_out(lab, worker, 21, stored)
        lab.client().produce(records(1, 20))
        verdict = lab.judge(expect={'at most': {'skipped': 0}})
        has(verdict, verdict='inconclusive' if stored else 'pass')


@with_each(True, False)
def test_fenced_transaction_does_not_undo_a_commit_beyond_the_end(fenced):
    with Lab('--brokers', 1, '--topic', 'orders') as lab:
        worker = first_batch_of_four_is_read(lab)
        worker.fetch(5, bytes_max=1 << 20)
        worker.commit(NO_MEMBER, 21)
        lab.client().produce(records(1, 20))
        bank = WireProducer(lab.ports[1], 'bank', 'orders')
        bank.ask('AddOffsetsToTxn', 2, GroupId='billing')
        bank.ask('TxnOffsetCommit', 2, GroupId='billing',
                 Topics=[{'Name': 'orders', 'Partitions': [{'CommittedOffset': 20}]}])
        if fenced:
            WireProducer(lab.ports[1], 'bank', 'orders')
            bank.ask('EndTxn', 3, [PRODUCER_FENCED], Committed=True)
        else:
            bank.end(commit=True)
        verdict = lab.judge(expect={'at most': {'skipped': 0}})
        has(verdict, verdict='inconclusive' if fenced else 'pass')


@with_each(True, False)
def test_a_pause_before_a_commit_is_in_doubt_if_the_former_coordinator_is_silent(silent):
    with Lab('--brokers', 4, '--topic', 'orders', '--set',
             'transaction.state.log.num.partitions=1') as lab:
        bank = lab.client('bank')

        def ask(broker, api, **values):
            def final():
                told = bank.ask(broker, api, 1, TransactionalId='bank', **values)
                return not wire.errors_in(told) & RETRIABLE and told
            return eventually(final, f'an answer to {api}')

        former = ask(1, 'FindCoordinator', Key='bank', KeyType=1)['NodeId']
        told = ask(former, 'InitProducerId', TransactionTimeoutMs=600_000)
        ids = {name: told[name] for name in ('ProducerId', 'ProducerEpoch')}
        ask(former, 'AddPartitionsToTxn', **{f'V3AndBelow{name}': value for name, value in {
            **ids, 'TransactionalId': 'bank',
            'Topics': [{'Name': 'orders', 'Partitions': [0]}]}.items()})
        lab.fault({'label': 'stop', 'stop': f'broker({former})'})
        lab.wait({'broker fenced': 'any'}, after='stop')
        if silent:
            lab.fault({'power loss': f'broker({former})'})
        bank.close()
        time.sleep(4)
        found = ask(former % 4 + 1, 'FindCoordinator', Key='bank', KeyType=1)
        ask(found['NodeId'], 'EndTxn', Committed=False, **ids)
        verdict = lab.judge(expect={'at most': {'seconds without commits': 3}})
        has(verdict, verdict='inconclusive' if silent else 'pass')


@with_each((10, True), (10, False), (5, True), (5, False))
def test_gap_in_a_handover_is_skipped_once_any_commit_passes_it(case):
    start, stored = case
    with Lab() as lab:
        first_batch_of_four_is_read(lab).close()
        second, third = lab.client('second'), lab.client('third')
        second.fetch(start)
        commit_times_out(lab, second, start + 5, stored)
        gap = {'seek': 5} if start > 5 else None
        expect(lab, gap if stored else None)
        second.close()
        third.fetch(start + 5)
        third.commit(NO_MEMBER, start + 10)
        expect(lab, gap)


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
