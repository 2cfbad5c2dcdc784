"""Clients that start during an outage, and those that start after it."""

import sys
import threading
import time

import labs
from lab_history_test import config, confluent_kafka, member, place, read
from lab_restarts_test import COMMITS, LOOP, WRITES, refuse, send
from labs import Lab, check, same, says, with_each
from serving import PATIENCE_S, eventually

READS = 'seconds without reads'
HINDRANCES = {
    'crash': {'crash': 'transaction coordinator(worker)'},
    'pause': {'pause': 'transaction coordinator(worker)'},
    'lookup': refuse('FindCoordinator', 'COORDINATOR_NOT_AVAILABLE'),
    'cut': {'cut': {'from': 'clients', 'to': 'brokers'}},
    'handshake': {'filter': {'api': 'ApiVersions', 'messages': 'request'}},
    'metadata': refuse('Metadata', 'LEADER_NOT_AVAILABLE'),
}
QUICK = ('--topic', 'orders', '--set', 'broker.session.timeout.ms=6000')


def within(lab, count, seconds):
    return lab.judge(expect={'at most': {count: seconds}})


def transaction(lab):
    worker = confluent_kafka.Producer(config(lab, 'worker', transactional_id='worker'))
    worker.init_transactions(PATIENCE_S)
    worker.begin_transaction()
    worker.produce('orders', 'goods')
    worker.commit_transaction(PATIENCE_S)


@with_each('crash', 'pause', 'lookup', 'cut', 'handshake')
def test_a_transactional_producer_starts_without_its_coordinator(how):
    with Lab(*QUICK) as lab:
        transaction(lab)
        same(within(lab, COMMITS, 2)['verdict'], 'pass')
        lab.fault(HINDRANCES[how] | {'for': '5s'})
        transaction(lab)
        verdict = within(lab, COMMITS, 2)
        check(not verdict['as_expected'], verdict['report'])
        same(within(lab, COMMITS, 300)['verdict'], 'pass')


@with_each('cut', 'metadata', 'handshake')
def test_a_consumer_starts_without_metadata(how):
    with Lab() as lab:
        place(lab, range(3))
        lab.fault(HINDRANCES[how] | {'for': '5s'})
        billing = member(lab, auto_offset_reset='earliest', topic_metadata_refresh_interval_ms=500)
        eventually(lambda: (one := billing.poll(0.1)) is not None and not one.error(), 'a record')
        billing.close()
        verdict = within(lab, READS, 2)
        check(not verdict['as_expected'], verdict['report'])
        says(verdict['report'], 'could not begin to read')


def hinder_start(lab, how):
    """For 5 s no consumer of the group billing learns where to begin."""
    if how == 'refused':
        lab.fault(refuse('OffsetFetch', 'COORDINATOR_LOAD_IN_PROGRESS') | {'for': '5s'})
    elif how == 'pending':
        worker = confluent_kafka.Producer(config(lab, 'worker', transactional_id='worker'))
        worker.init_transactions(PATIENCE_S)
        worker.begin_transaction()
        of_group = confluent_kafka.Consumer(config(lab, 'worker', group_id='billing'))
        worker.send_offsets_to_transaction([confluent_kafka.TopicPartition('orders', 0, 1)],
                                           of_group.consumer_group_metadata())
        of_group.close()
        threading.Timer(5, worker.abort_transaction).start()
    elif how is not None:
        lab.fault({'latency': {'api': how, 'by': '5s', 'count': 1}})


def assigned(lab):
    billing = confluent_kafka.Consumer(
        config(lab, 'billing', group_id='billing', auto_offset_reset='earliest'))
    billing.assign([confluent_kafka.TopicPartition('orders', 0)])
    return billing


@with_each('refused', 'pending', 'OffsetFetch', 'ListOffsets', None)
def test_a_consumer_without_a_membership_waits_for_its_first_offset(how):
    with Lab() as lab:
        place(lab, range(3))
        hinder_start(lab, how)
        billing = assigned(lab)
        read(billing, 3)
        billing.close()
        same(within(lab, READS, 3)['verdict'], 'inconclusive' if how else 'pass')
        same(within(lab, READS, 300)['verdict'], 'pass')


@with_each({'latency': {'api': 'OffsetFetch', 'by': '50s'}},
           refuse('OffsetFetch', 'UNKNOWN_SERVER_ERROR'))
def test_it_still_waits_at_the_verdict(fault):
    with Lab() as lab:
        place(lab, range(3))
        lab.fault(fault)
        billing = assigned(lab)
        billing.consume(10, 5)
        says(lab.judge()['report'], 'billing could not begin to read orders')
        billing.close()


def test_a_monitor_that_gets_its_offset_late_is_no_consumer():
    with Lab() as lab:
        place(lab, range(3))
        hinder_start(lab, 'OffsetFetch')
        monitor = confluent_kafka.Consumer(config(lab, 'monitor', group_id='billing'))
        monitor.committed([confluent_kafka.TopicPartition('orders', 0)], PATIENCE_S)
        time.sleep(1)
        billing = member(lab, auto_offset_reset='earliest')
        read(billing, 3)
        same(within(lab, READS, 3)['verdict'], 'pass')
        monitor.close()
        billing.close()


@with_each(('pending', 'pending offsets'), ('OffsetFetch', 'slow network'),
           ('ListOffsets', 'slow network'))
def test_the_cause_of_a_members_wait_for_its_first_offset(case):
    with Lab() as lab:
        place(lab, range(3))
        hinder_start(lab, case[0])
        billing = member(lab, auto_offset_reset='earliest')
        read(billing, 3)
        billing.close()
        same(lab.judge()['availability']['without_reads'][0]['why'], case[1])


def test_a_reader_waits_for_the_markers_of_a_real_producer():
    with Lab('--topic', 'orders') as lab:
        billing = member(lab, auto_offset_reset='earliest')
        eventually(lambda: not billing.poll(0.1) and billing.assignment(), 'an assignment')
        transaction(lab)
        eventually(lambda: billing.poll(0.1), 'a record')
        worker = confluent_kafka.Producer(config(lab, 'worker', transactional_id='worker'))
        worker.init_transactions(PATIENCE_S)
        worker.begin_transaction()
        worker.produce('orders', 'goods')
        worker.flush(PATIENCE_S)
        lab.fault({'filter': {'api': 'WriteTxnMarkers', 'messages': 'request'}, 'for': '5s'})
        worker.commit_transaction(PATIENCE_S)
        eventually(lambda: billing.poll(0.1), 'a record')
        billing.close()
        same(lab.judge()['availability']['without_reads'][0]['why'], 'markers not written')


def test_a_real_producer_waits_for_the_markers_of_its_last_transaction():
    with Lab('--topic', 'orders') as lab:
        worker = confluent_kafka.Producer(config(lab, 'worker', transactional_id='worker'))
        worker.init_transactions(PATIENCE_S)
        lab.fault(refuse('WriteTxnMarkers', 'NOT_ENOUGH_REPLICAS') | {'for': '5s'})
        for _ in range(2):
            worker.begin_transaction()
            worker.produce('orders', 'goods')
            worker.commit_transaction(PATIENCE_S)
        says(lab.judge()['availability']['without_commits'][0]['causes'][0]['text'], 'markers')


def test_a_new_producer_lingers_after_an_outage():
    with Lab() as lab:
        same(send(lab), None)
        lab.fault({'crash': 'leader(orders-0)'})
        time.sleep(1)
        lab.heal()
        lab.wait({'isr': 'orders-0', 'size': 3})
        time.sleep(2)
        shop = confluent_kafka.Producer(config(lab, 'shop', linger_ms=4000))
        shop.produce('orders', 'goods')
        while len(shop):
            shop.poll(0.1)
        same(lab.judge()['counts'][WRITES], 0)


def test_producers_that_succeed_before_and_after_an_outage_are_no_crash_loop():
    with Lab() as lab:
        same([send(lab), send(lab)], [None, None])
        lab.fault({'crash': 'leader(orders-0)'})
        time.sleep(3)
        lab.heal()
        lab.wait({'isr': 'orders-0', 'size': 3})
        same(send(lab), None)
        check(LOOP not in lab.judge()['report'], 'no loop')


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
