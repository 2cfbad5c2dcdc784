"""Waits that the wire does not show whole are in doubt: a limit below them must not pass. Each
application goes on until its own clock has measured the wait."""

import contextlib
import sys
import threading
import time

import labs
from lab_commits_test import OFFSETS, TRANSACTIONS, begin, limited
from lab_history_test import config, confluent_kafka, member, place, read
from labs import Lab, has, says, with_each
from serving import PATIENCE_S, check, eventually

WAIT_S = 5


def in_doubt(lab, count, *notes):
    verdict = limited(lab, count, 2)
    has(verdict, as_expected=False)
    says(verdict['report'], *notes)
    verdict = limited(lab, count, 600)
    check(verdict['as_expected'], verdict['report'])


def refuse(lab, api, error, **selection):
    lab.fault({'error code': {'api': api, 'error': error, **selection}})


def reader(lab, records, **more):
    consumer = member(lab, auto_offset_reset='earliest', enable_auto_commit=False,
                      heartbeat_interval_ms=200, **more)
    read(consumer, records)
    consumer.commit(asynchronous=False)
    return consumer


def commits(consumer, partition):
    with contextlib.suppress(confluent_kafka.KafkaException):
        offset = confluent_kafka.TopicPartition('orders', partition, 1)
        return not consumer.commit(offsets=[offset], asynchronous=False)[0].error
    return False


def repeat(step, seconds=WAIT_S):
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        step()
        time.sleep(0.1)


def test_member_that_cannot_find_its_coordinator():
    with Lab() as lab:
        place(lab, range(3))
        billing = reader(lab, 3)
        refuse(lab, 'FindCoordinator', 'COORDINATOR_NOT_AVAILABLE')
        refuse(lab, 'Heartbeat', 'NOT_COORDINATOR', count=1)
        eventually(lambda: billing.poll(0.5) or 'in doubt' in limited(lab, OFFSETS, 2)['report'],
                   'a doubt')
        in_doubt(lab, OFFSETS)
        lab.judge(heal='all')


@with_each(True, False)
def test_lookup_without_a_response(has_committed):
    with Lab() as lab:
        app = lab.client('app')
        app.ask(1, 'OffsetFetch', 1, GroupId='billing', Topics=[])
        if has_committed:
            consumer = confluent_kafka.Consumer(config(lab, 'app', group_id='billing'))
            eventually(lambda: commits(consumer, 0), 'a commit')
            consumer.close()
        lab.fault({'latency': {'api': 'FindCoordinator', 'messages': 'response', 'by': '50s'}})
        app.send(1, 'FindCoordinator', 0, Key='billing')
        time.sleep(WAIT_S)
        check(('in doubt' in limited(lab, OFFSETS, 2)['report']) == has_committed, 'the doubt')


def test_the_time_between_two_brief_searches_is_not_in_doubt():
    with Lab() as lab:
        app = lab.client('app')
        app.ask(1, 'Heartbeat', 0, GroupId='billing', GenerationId=1, MemberId='m')
        for pause in WAIT_S, 0:
            refuse(lab, 'FindCoordinator', 'COORDINATOR_NOT_AVAILABLE', count=1)
            eventually(lambda: not app.ask(1, 'FindCoordinator', 0, Key='billing')['ErrorCode'],
                       'the coordinator')
            time.sleep(pause)
        has(limited(lab, OFFSETS, WAIT_S - 1), as_expected=True)


def test_a_rejected_record_and_an_abort_leave_no_doubt():
    with Lab() as lab:
        shop, bank = confluent_kafka.Producer(config(lab, 'shop')), begin(lab)
        stream(shop, 1)
        shop.flush(PATIENCE_S)
        refuse(lab, 'Produce', 'MESSAGE_TOO_LARGE')
        bank.begin_transaction()
        for one in shop, bank:
            one.produce('orders', 'goods')
            with contextlib.suppress(confluent_kafka.KafkaException):
                one.flush(PATIENCE_S)
        bank.abort_transaction(PATIENCE_S)
        time.sleep(WAIT_S + 2)
        for count in TRANSACTIONS, 'seconds without acks':
            has(limited(lab, count, WAIT_S), as_expected=True)


def test_transaction_that_ends_with_a_fatal_error():
    with Lab() as lab:
        bank = begin(lab)
        bank.begin_transaction()
        bank.produce('orders', 'goods', '1')
        refuse(lab, 'EndTxn', 'INVALID_TXN_STATE', count=1)
        with contextlib.suppress(confluent_kafka.KafkaException):
            bank.commit_transaction(PATIENCE_S)
        time.sleep(WAIT_S)
        in_doubt(lab, TRANSACTIONS, 'for bank failed with INVALID_TXN_STATE')


def test_commits_of_one_partition_do_not_hide_those_of_another():
    with Lab('--topic', 'orders:2') as lab:
        place(lab, range(2), partitions=2)
        billing = reader(lab, 2)
        refuse(lab, 'OffsetCommit', 'OFFSET_METADATA_TOO_LARGE', partition='orders-0')
        repeat(lambda: check(commits(billing, 1) and not commits(billing, 0), 'the outcomes'))
        check(commits(billing, 1), 'the last commit')
        in_doubt(lab, OFFSETS, 'were refused or unanswered')
        billing.close()


def test_errors_of_a_rebalance_without_one():
    with Lab() as lab:
        place(lab, range(3))
        billing = reader(lab, 3)
        refuse(lab, 'OffsetCommit', 'REBALANCE_IN_PROGRESS')
        repeat(lambda: check(not commits(billing, 0), 'a commit has succeeded'))
        in_doubt(lab, OFFSETS, 'did not rejoin')
        billing.close()


def test_commits_of_one_consumer_do_not_hide_those_of_its_namesake():
    with Lab('--topic', 'orders:2') as lab:
        slow, prompt = both = [confluent_kafka.Consumer(config(lab, 'app', group_id='billing'))
                               for _ in range(2)]
        eventually(lambda: commits(slow, 0) and commits(prompt, 1), 'the first commits')
        lab.fault({'latency': {'api': 'OffsetCommit', 'messages': 'response', 'count': 1,
                               'partition': 'orders-0', 'by': f'{WAIT_S}s'}})
        call = threading.Thread(target=commits, args=(slow, 0))
        call.start()
        while call.is_alive():
            repeat(lambda: commits(prompt, 1), 0.1)
        in_doubt(lab, OFFSETS)
        for one in both:
            one.close()


def stream(shop, seconds):
    def send():
        with contextlib.suppress(confluent_kafka.KafkaException, SystemError):
            shop.produce('orders', 'goods')
            shop.poll(0)
    repeat(send, seconds)


def test_producer_that_is_dead_after_a_fatal_error():
    with Lab() as lab:
        shop = confluent_kafka.Producer(config(lab, 'shop', enable_idempotence=True))
        shop.produce('orders', 'goods')
        shop.flush(PATIENCE_S)
        stream(shop, 1)
        refuse(lab, 'Produce', 'OUT_OF_ORDER_SEQUENCE_NUMBER', count=1)
        stream(shop, WAIT_S)
        in_doubt(lab, 'seconds without acks', 'the last write of shop to orders failed')


def test_one_old_timestamp_does_not_hide_the_time_in_a_queue():
    with Lab() as lab:
        old = int(time.time() * 1000) + 100
        time.sleep(1.5)
        shop = confluent_kafka.Producer(config(lab, 'shop', max_in_flight=1, linger_ms=0,
                                               batch_num_messages=1))
        shop.produce('orders', 'goods', timestamp=old)
        shop.flush(PATIENCE_S)
        lab.fault({'latency': {'api': 'Produce', 'messages': 'response', 'by': '700ms'}})
        for _ in range(8):
            shop.produce('orders', 'goods')
        shop.flush(PATIENCE_S)
        has(limited(lab, 'longest write latency', '3s'), as_expected=False)
        has(limited(lab, 'longest write latency', '600s'), as_expected=True)


def test_refused_metadata_is_the_cause_of_a_wait():
    with Lab() as lab:
        shop = confluent_kafka.Producer(config(lab, 'shop', topic_metadata_refresh_interval_ms=300,
                                               topic_metadata_propagation_max_ms=100))
        shop.produce('orders', 'goods')
        shop.flush(PATIENCE_S)
        lab.fault({'error code': {'api': 'Metadata', 'error': 'UNKNOWN_TOPIC_OR_PARTITION'},
                   'for': f'{WAIT_S}s'})
        stream(shop, WAIT_S)
        shop.flush(PATIENCE_S)
        says(lab.judge()['report'], 'has not learned which broker to ask')


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
