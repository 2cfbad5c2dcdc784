"""Waits that the wire shows only in part: a limit on them must not pass."""

import sys
import time

import labs
from lab_history_test import config, confluent_kafka, member, place, read
from lab_timestamps_test import producer
from labs import Lab, same, says, with_each
from serving import PATIENCE_S, check, eventually

READS = 'seconds without reads'


def judged(lab, more):
    """With a limit of so many seconds more than the lab has counted."""
    counted = lab.judge()['counts'][READS]
    return lab.judge(expect={'at most': {READS: counted + more}})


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


@with_each({'crash': 'leader(orders-0)'},
           {'error code': {'api': 'ListOffsets', 'error': 'NOT_LEADER_OR_FOLLOWER'}, 'for': '6s'})
def test_consumer_that_starts_during_an_outage_may_wait(fault):
    with Lab('--topic', 'orders') as lab:
        place(lab, range(3))
        lab.fault(fault)
        reader = confluent_kafka.Consumer(config(lab, 'reader', group_id='billing'))
        reader.assign([confluent_kafka.TopicPartition('orders', 0, -2)])
        read(reader, 3)
        verdict = judged(lab, 1)
        same(verdict['verdict'], 'inconclusive')
        says(verdict['report'], 'reader could not begin to read orders')
        same(judged(lab, 300)['verdict'], 'pass')
        reader.close()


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
        says(verdict['report'], 'they include linger.ms')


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
