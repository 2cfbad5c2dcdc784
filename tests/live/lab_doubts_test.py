"""Waits that the wire shows only in part: a limit on them must not pass."""

import itertools
import sys
import time

import labs
from lab_history_test import config, confluent_kafka, member, place, read
from lab_timestamps_test import producer
from labs import Lab, same, says, with_each
from serving import PATIENCE_S, check, eventually

READS = 'seconds without reads'
WAIT_S = 4


def judged(lab, more):
    """With a limit of so many seconds more than the lab has counted."""
    counted = lab.judge()['counts'][READS]
    return lab.judge(expect={'at most': {READS: counted + more}})


def in_doubt(lab, seconds, *notes):
    verdict = judged(lab, seconds)
    says(verdict['report'], 'are in doubt', *notes)
    same(verdict['verdict'], 'inconclusive')
    same(judged(lab, 300)['verdict'], 'pass')


def at(offset):
    return [confluent_kafka.TopicPartition('orders', 0, offset)]


def assigned(lab, name='reader'):
    reader = confluent_kafka.Consumer(config(
        lab, name, group_id='none', enable_auto_commit=False, reconnect_backoff_max_ms=200))
    reader.assign(at(confluent_kafka.OFFSET_BEGINNING))
    return reader


def leave_records_waiting(lab):
    """A fetch that is still under way may take the first three."""
    for pause in 1, WAIT_S:
        place(lab, range(3))
        time.sleep(pause)


@with_each('hangs', 'static', 'replaced', 'unsubscribes')
def test_member_that_leaves_may_hang(how):
    hangs = how != 'unsubscribes'
    static = {'group_instance_id': 'one'} if how == 'static' else {}
    with Lab('--topic', 'orders') as lab:
        place(lab, range(3))
        billing = member(lab, auto_offset_reset='earliest', session_timeout_ms=6000,
                         max_poll_interval_ms=6000 if hangs else 300_000, **static)
        read(billing, 3)
        if not hangs:
            billing.unsubscribe()
        eventually(lambda: (hangs or not billing.poll(0.05)) and not lab.group()['members'],
                   'an empty group')
        time.sleep(1.5)  # for its last fetch
        place(lab, range(3))
        time.sleep(4)
        if how == 'replaced':
            successor = member(lab, 'successor', auto_offset_reset='earliest')
            read(successor, 3)
            successor.close()
        verdict = judged(lab, 2)
        same(verdict['verdict'], 'inconclusive' if hangs else 'pass')
        same('it may have exceeded max.poll.interval.ms' in verdict['report'], hangs)
        same(judged(lab, 300)['verdict'], 'pass')
        billing.close()


def test_member_may_have_hung_while_its_client_prefetched():
    with Lab('--topic', 'orders') as lab:
        place(lab, range(3))
        billing = member(lab, auto_offset_reset='earliest', session_timeout_ms=6000,
                         max_poll_interval_ms=6000)
        read(billing, 3)
        place(lab, range(3))
        eventually(lambda: not lab.group()['members'], 'an empty group')
        eventually(lambda: (one := billing.poll(0.05)) is not None and not one.error(), 'a record')
        in_doubt(lab, 5, 'it may have exceeded max.poll.interval.ms')
        billing.close()


def test_two_doubts_about_one_hang_do_not_add_up():
    with Lab('--topic', 'orders') as lab:
        place(lab, range(3))
        billing = member(lab, auto_offset_reset='earliest', session_timeout_ms=6000,
                         max_poll_interval_ms=6000, enable_auto_commit=False)
        read(billing, 3)
        billing.commit(asynchronous=False)
        began = time.monotonic()
        place(lab, range(3))
        time.sleep(9)
        eventually(lambda: (one := billing.poll(0.05)) is not None and not one.error(), 'a record')
        billing.commit(offsets=at(6), asynchronous=False)
        for limit, verdict in (8, 'inconclusive'), (int(time.monotonic() - began) + 3, 'pass'):
            same(lab.judge(expect={'at most': {'longest unread': f'{limit}s'}})['verdict'], verdict)
        billing.close()


@with_each({'crash': 'leader(orders-0)'}, {'crash': 'brokers', 'for': '4s'},
           {'error code': {'api': 'ListOffsets', 'error': 'NOT_LEADER_OR_FOLLOWER'}, 'for': '6s'})
def test_consumer_that_starts_during_an_outage_may_wait(fault):
    """One has the client.id of the producer."""
    with Lab('--topic', 'orders') as lab:
        place(lab, range(3))
        lab.fault(fault)
        readers = {name: assigned(lab, name) for name in ('reader', 'shop')}
        if fault.get('crash') == 'brokers':
            readers['billing'] = member(lab, auto_offset_reset='earliest',
                                        reconnect_backoff_max_ms=200)
        for reader in readers.values():
            read(reader, 3)
            reader.close()
        in_doubt(lab, 1, *(f'{name} could not begin to read orders' for name in readers))


def test_consumer_that_never_reaches_the_leader_may_wait():
    with Lab('--topic', 'orders', '--set', 'broker.session.timeout.ms=60000') as lab:
        place(lab, range(3))
        lab.fault({'crash': 'leader(orders-0)'})
        reader = assigned(lab)
        eventually(lambda: 'reader could not begin' in lab.judge(heal='none')['report'], 'a doubt')
        reader.close()


@with_each(*itertools.product(('pause', 'unassign'), ('returns', 'stays away')))
def test_consumer_that_stops_fetching_may_have_finished(case):
    how, then = case
    with Lab('--topic', 'orders') as lab:
        place(lab, range(3))
        reader = assigned(lab)
        read(reader, 3)
        if how == 'pause':
            reader.pause(at(3))
        else:
            reader.unassign()
        leave_records_waiting(lab)
        if then == 'returns':
            (reader.resume if how == 'pause' else reader.assign)(at(3))
            read(reader, 6)
        check(lab.judge()['counts'][READS] < WAIT_S, 'a stall is counted')
        in_doubt(lab, 2, 'reader stopped fetching orders')
        reader.close()


def test_consumer_that_has_closed_does_not_wait_although_its_client_id_stays():
    with Lab('--topic', 'orders') as lab:
        lab.client('app').produce([('0', 'goods')])
        first = assigned(lab, 'app')
        read(first, 1)
        first.close()
        leave_records_waiting(lab)
        second = assigned(lab, 'app')
        read(second, 7)
        second.close()
        lab.verdict({'at most': {READS: WAIT_S - 1}})


@with_each('no group', 'one group', 'two groups')
def test_consumer_with_the_same_client_id_does_not_hide_a_wait(groups):
    with Lab('--topic', 'orders') as lab:
        place(lab, range(3))
        pair = []
        for group, joins in ('a', groups != 'no group'), ('b', groups == 'two groups'):
            pair.append(member(lab, 'app', group, auto_offset_reset='earliest') if joins
                        else assigned(lab, 'app'))
            read(pair[-1], 3)
        pair[0].pause(at(3))
        leave_records_waiting(lab)
        in_doubt(lab, 2, 'several consumers have the client.id "app"')
        for one in pair:
            one.close()


@with_each('InitProducerId', 'Metadata')
def test_producer_that_is_refused_before_its_first_record_waits(api):
    error = 'LEADER_NOT_AVAILABLE' if api == 'Metadata' else 'COORDINATOR_LOAD_IN_PROGRESS'
    with Lab('--topic', 'orders') as lab:
        lab.fault({'error code': {'api': api, 'error': error}})
        shop = confluent_kafka.Producer(config(lab, 'shop', enable_idempotence=True))
        shop.produce('orders', 'goods', partition=0)
        time.sleep(WAIT_S + 2)
        lab.heal()
        same(shop.flush(PATIENCE_S), 0)
        wait = lab.judge()['availability']['without_writes'][0]
        check(wait['total_s'] > 2, wait)
        if api == 'InitProducerId':
            says([one['why'] for one in wait['causes'] if one['lasted_s'] > 2], error)


def test_each_record_of_a_batch_has_its_own_latency():
    with Lab('--topic', 'orders') as lab:
        shop = producer(lab, 'shop', 'orders', linger_ms=60_000)
        shop.produce('orders', 'early', partition=0)
        time.sleep(3)
        for _ in range(9):
            shop.produce('orders', 'late', partition=0)
        same(shop.flush(PATIENCE_S), 0)
        verdict = lab.judge()
        counts = verdict['counts']
        check(counts['longest write latency'] - counts['median write latency'] > 2500, counts)
        says(verdict['report'], 'linger.ms')


def test_a_pause_after_a_record_that_is_too_large_is_no_wait():
    with Lab('--topic', 'orders') as lab:
        shop = producer(lab, 'shop', 'orders', message_max_bytes=5_000_000)
        for value, pause in (b'x' * 2_000_000, 3), (b'x', 0):
            shop.produce('orders', value, partition=0, timestamp=1)
            same(shop.flush(PATIENCE_S), 0)
            time.sleep(pause)
        verdict = lab.judge()
        same((verdict['counts']['failed'], verdict['counts']['acked']), (1, 1))
        check('could not write' not in verdict['report'], verdict['report'])


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
