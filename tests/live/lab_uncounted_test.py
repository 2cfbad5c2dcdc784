"""Records that a count leaves out: a limit that may mean them must not just pass."""

import sys
import time

import labs
from lab_history_test import config, confluent_kafka, fetches_from, member, place, read
from labs import (CLOSED, HIDE_ONE_REPLY, NOT_ENOUGH_REPLICAS, Lab, has, records, refusing, same,
                  says, with_each)
from serving import eventually

Partition = confluent_kafka.TopicPartition
TICK = [('k', 'tick')]


def limit(lab, name, doubts=0, most=0):
    """The limit holds, or cannot be decided because of so many records."""
    verdict = lab.judge(expect={'at most': {name: most}})
    has(verdict, verdict='inconclusive' if doubts else 'pass', as_expected=not doubts)
    says(verdict['reasons'], f'saw 0, and {doubts} more are in doubt' if doubts else '')
    return verdict


def assignee(lab, *partitions, name='worker', group='billing'):
    consumer = confluent_kafka.Consumer(config(
        lab, name, group_id=group, enable_auto_commit=False, auto_offset_reset='earliest'))
    consumer.assign([Partition(*one) for one in partitions])
    return consumer


def work(consumer, count):
    read(consumer, count)
    consumer.commit(asynchronous=False)
    consumer.close()


@with_each('given up', 'retried', 'stored')
def test_send_without_a_response_may_have_failed_unless_it_is_stored(end):
    with Lab() as lab:
        shop = lab.client()
        shop.produce(records(1))
        lab.fault({'filter': HIDE_ONE_REPLY['filter'] | {
            'messages': 'response' if end == 'stored' else 'request'}})
        batch = shop.batch(records(2, 1))
        shop.produce(batch, gets=CLOSED)
        if end == 'retried':
            shop.produce(batch)
        doubts = 2 if end == 'given up' else 0
        verdict = limit(lab, 'failed', doubts)
        has(verdict['counts'], failed=0, possibly_failed=0, unknown=0 if end == 'retried' else 2)
        same('shop got no response for 2 records' in verdict['report'], doubts > 0)
        limit(lab, 'failed in orders of client shop', doubts)
        limit(lab, 'failed', most=2)


@with_each('nobody', 'its group', 'another group')
def test_partition_that_no_consumer_of_a_group_has_assigned(other):
    with Lab('--topic', 'orders:3') as lab:
        place(lab, range(20), partitions=2)
        work(assignee(lab, ('orders', 0)), 10)
        if other != 'nobody':
            group = 'billing' if other == 'its group' else 'audit'
            work(assignee(lab, ('orders', 1), name='second', group=group), 10)
        doubts = 0 if other == 'its group' else 10
        for count in 'lag', 'undelivered':
            report = limit(lab, count)['report']
            limit(lab, f'{count} in orders of group billing', doubts)
        same('no consumer of group billing has fetched orders-1 (10 records)' in report, doubts > 0)


def test_observer_of_one_partition_leaves_no_doubt_about_the_others():
    with Lab('--topic', 'orders:2') as lab:
        place(lab, range(20), partitions=2)
        observer = assignee(lab, ('orders', 0, 0), name='observer', group='none')
        read(observer, 10)
        observer.close()
        limit(lab, 'undelivered in orders', 10)
        work(member(lab, auto_offset_reset='earliest'), 20)
        same('assign()' in limit(lab, 'undelivered in orders')['report'], False)
        limit(lab, 'lag in orders')


@with_each(['orders'], ['orders', 'refunds'])
def test_topic_that_is_read_and_never_committed(committed):
    with Lab('--topic', 'orders', '--topic', 'refunds') as lab:
        for topic in 'orders', 'refunds':
            place(lab, range(5), topic)
        worker = assignee(lab, ('orders', 0), ('refunds', 0))
        read(worker, 10)
        worker.commit(offsets=[Partition(topic, 0, 5) for topic in committed], asynchronous=False)
        worker.close()
        doubts = 0 if 'refunds' in committed else 5
        same('has read refunds-0 (5 records) without a commit for group billing'
             in limit(lab, 'lag of group billing')['report'], doubts > 0)
        limit(lab, 'lag in refunds of group billing', doubts)
        limit(lab, 'lag in orders')
        limit(lab, 'undelivered in refunds')


def test_group_that_never_commits_gets_a_note():
    with Lab() as lab:
        place(lab, range(5))
        worker = assignee(lab, ('orders', 0))
        read(worker, 5)
        worker.close()
        work(member(lab, 'audit', 'audit', auto_offset_reset='earliest'), 5)
        says(limit(lab, 'lag')['report'], 'without a commit for group billing')
        limit(lab, 'lag in orders')  # it may be an observer


@with_each(('ListOffsets', 'latest'), ('OffsetFetch', 'latest'), ('ListOffsets', 'earliest'))
def test_records_between_an_assignment_and_a_late_first_position(case):
    api, reset = case
    error = 'LEADER_NOT_AVAILABLE' if api == 'ListOffsets' else 'COORDINATOR_LOAD_IN_PROGRESS'
    with Lab() as lab:
        place(lab, range(3))
        lab.fault({'error code': {'from': 'client(billing)', 'api': api, 'error': error}})
        billing = member(lab, auto_offset_reset=reset)
        eventually(lambda: billing.poll(0.05) or billing.assignment(), 'an assignment')
        place(lab, range(5))
        time.sleep(1.2)
        lab.heal()
        if reset == 'latest':
            fetches_from(billing, 1)
        else:
            read(billing, 8)
        billing.close()
        verdict = limit(lab, 'skipped of group billing', 5 if reset == 'latest' else 0)
        same('s late, and passed 5 records' in verdict['report'], reset == 'latest')


@with_each('given up', 'retried after a backoff', 'retried alone')
def test_refused_record_in_a_burst_of_equal_ones(end):
    def burst_without_a_pause():
        with Lab() as lab:
            shop, leader = lab.client(), lab.leader()
            tick = shop.batch(TICK * 3 if end == 'retried alone' else TICK)
            lab.fault(refusing('NOT_ENOUGH_REPLICAS', count=1))
            begun = time.monotonic()
            shop.produce(tick, gets=NOT_ENOUGH_REPLICAS, broker=leader)
            for _ in range(1 if end == 'retried alone' else 2):
                shop.produce(tick, broker=leader)
            slow = time.monotonic() - begun > 0.004
            if end == 'given up' and slow and not lab.judge()['counts']['possibly failed']:
                return False
            if end == 'retried after a backoff':
                time.sleep(0.02)
                shop.produce(tick, broker=leader)
            doubts = int(end == 'given up')
            has(limit(lab, 'failed', doubts)['counts'], possibly_failed=doubts)
            return True
    eventually(burst_without_a_pause, 'a burst without a pause')


@with_each('copies', 'a key', 'a new record')
def test_inputs_without_an_output_may_be_copies_from_a_retry(dropped):
    with Lab('--topic', 'orders', '--topic', 'invoices') as lab:
        shop = lab.client()
        batch = shop.batch(records(3))
        lab.fault(HIDE_ONE_REPLY)
        shop.produce(batch, gets=CLOSED)
        shop.produce(batch)
        if dropped == 'a new record':
            shop.produce([('k0', 'more')])
        shop.produce(records(2 if dropped == 'a key' else 3), topic='invoices')
        verdict = lab.judge(unique='key', expect={
            'outputs': [{'from': 'orders', 'to': 'invoices', 'times': 'at least once'}]})
        has(verdict, as_expected=False, verdict='inconclusive' if dropped == 'copies' else 'pass')
        says(verdict['reasons'], {
            'copies': 'the 3 inputs without their own may be copies',
            'a key': 'for 2 of them another input with the same key has one',
            'a new record': '4 of 7 inputs have no output of their own'}[dropped])


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
