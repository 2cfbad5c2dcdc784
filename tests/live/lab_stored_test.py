"""Where a real producer's records are stored, and which of them are new."""

import contextlib
import sys
import time

import labs
from lab_history_test import config, confluent_kafka
from lab_kafka_python_test import kafka
from lab_retries_test import judged
from labs import Lab, check, has, records, same, says, with_each
from serving import PATIENCE_S, eventually


def python_producer(lab, **more):
    return kafka.KafkaProducer(bootstrap_servers=lab.bootstrap.split(','), client_id='shop', **more)


def test_a_duplicate_above_the_high_watermark_counts():
    with Lab() as lab:
        lab.leader()
        lab.fault({'pause': 'follower(orders-0)'})
        shop = lab.client()  # a real client might ask a paused broker for metadata
        for number, key in enumerate('aab'):
            shop.produce([(key, str(number))], acks=1)
        result = lab.judge(expect={'at most': {'duplicates': 0}}, unique='key', heal='none',
                           quiesce='1s')
        has(result['counts'], duplicates=1)


def test_another_clients_acks_do_not_show_what_a_producer_gave_up():
    with Lab('--topic', 'orders', '--set', 'broker.session.timeout.ms=3000') as lab:
        lab.client('probe').produce(records(1))
        shop = confluent_kafka.Producer(config(lab, 'shop', message_timeout_ms=1500,
                                               reconnect_backoff_max_ms=200))
        stream_until_a_crash(lab, shop)
        errors = []

        def recovered(count=5):
            stream(shop, count, on_delivery=lambda error, _: errors.append(error))
            shop.poll(0)
            return not all(errors)

        check(not recovered(120), 'a send has succeeded in the outage')
        lab.heal()
        eventually(recovered, 'an acknowledgement')
        same(shop.flush(PATIENCE_S), 0)
        check(any(errors), 'no send has failed')
        for client, verdict in ('probe', 'inconclusive'), ('shop', 'pass'):
            has(lab.judge(expect={'at most': {'failed of client shop': 0},
                                  'at least': {f'acked of client {client}': 1}}), verdict=verdict)


def stream(shop, count, **more):
    for number in range(count):
        shop.produce('orders', 'goods', str(number), **more)
        time.sleep(0.05)


def stream_until_a_crash(lab, shop, **more):
    """The lab times the crash: after a second without records, the stream would be over."""
    crash = lab.fault({'when': {'high watermark': 'orders-0', 'at least': 20}, 'delay': '300ms',
                       'crash': 'brokers'})
    shop.list_topics('orders', PATIENCE_S)
    stream(shop, 20, **more)
    same(shop.flush(PATIENCE_S), 0)
    eventually(lambda: lab.status(crash)['state'] == 'on', 'the crash')


@with_each('open', 'closed')
def test_a_stream_that_ends_in_an_outage_leaves_failed_in_doubt(producer):
    with Lab('--topic', 'orders', '--set', 'broker.session.timeout.ms=3000') as lab:
        shop = confluent_kafka.Producer(config(lab, 'shop', message_timeout_ms=2000))
        stream_until_a_crash(lab, shop)
        errors = []
        stream(shop, 10, on_delivery=lambda error, _: errors.append(error))
        same(shop.flush(PATIENCE_S), 0)
        same(sum(map(bool, errors)), 10)
        lab.heal()
        lab.leader()
        if producer == 'closed':
            del shop
        verdict = lab.judge(expect={'at most': {'failed': 0}})
        has(verdict, verdict='inconclusive')
        says(verdict['report'], 'it may have given up records')
        has(lab.judge(expect={'at most': {'failed': 0}, 'at least': {'acked': 20}}), verdict='pass')


def test_a_stream_that_goes_on_in_another_partition_leaves_no_doubt():
    with Lab('--topic', 'orders:2', '--set', 'broker.session.timeout.ms=3000') as lab:
        shop = confluent_kafka.Producer(config(lab, 'shop', reconnect_backoff_max_ms=200))
        stream_until_a_crash(lab, shop, partition=0)
        time.sleep(2)
        lab.heal()
        lab.leader()
        time.sleep(1.5)
        same(judged(lab, {'failed': 0}), 'inconclusive')
        stream(shop, 1, partition=1)
        same(shop.flush(PATIENCE_S), 0)
        same(judged(lab, {'failed': 0}), 'pass')


@with_each((50, 'inconclusive'), (0, 'pass'))
def test_the_end_of_a_stream_shows_a_gap_and_a_burst_does_not(case):
    spacing_ms, verdict = case
    with Lab('--topic', 'orders', '--set', 'broker.session.timeout.ms=3000') as lab:
        shop = confluent_kafka.Producer(config(lab, 'shop', reconnect_backoff_max_ms=200))
        stream_until_a_crash(lab, shop)
        time.sleep(12)  # far longer than the records will wait
        first_ms = int(time.time() * 1000) - 1000
        for number in range(10):
            shop.produce('orders', 'late', str(number), timestamp=first_ms + number * spacing_ms)
        time.sleep(1)
        lab.heal()
        same(shop.flush(PATIENCE_S), 0)
        same(judged(lab, {'failed': 0}), verdict)


def test_a_request_that_reaches_the_re_created_topic_is_not_lost():
    with Lab('--topic', 'orders', '--brokers', '1') as lab:
        shop = lab.client()
        shop.produce(records(1))
        lab.fault({'latency': {'from': 'client(shop)', 'api': 'Produce', 'messages': 'request',
                               'by': '3s'}})
        broker = shop.write(records(1, first=1), acks=1)
        time.sleep(0.2)
        lab.fault({'delete topic': 'orders'})
        lab.fault({'create topic': {'name': 'orders', 'replication.factor': 1}})
        same(shop.outcome(broker), labs.NONE)
        result = lab.judge()
        has(result['counts'], acked=2, lost=0)
        has(result, verdict='pass')


def test_a_batch_that_kafka_python_splits_has_not_failed():
    with Lab('--topic', 'orders', '--set', 'message.max.bytes=3000') as lab:
        shop = python_producer(lab, linger_ms=100)
        sent = [shop.send('orders', b'%03d' % i * 70, b'%d' % i) for i in range(40)]
        eventually(lambda: all(one.is_done for one in sent), 'the results')
        check(all(one.succeeded() for one in sent), 'a send has failed')
        shop.close(1)
        has(lab.judge()['counts'], acked=40, failed=0, stored_twice=0)


def test_an_equal_record_after_a_slow_acknowledgement_is_new():
    with Lab() as lab:
        lab.fault({'latency': {'from': 'clients', 'api': 'Produce', 'by': '100ms'}})
        for _ in range(2):
            shop = python_producer(lab, acks=1)
            shop.send('orders', b'hello').get(PATIENCE_S)
            shop.close(1)
        for _ in range(2):
            hand = lab.client('other')
            hand.produce(records(1))
            time.sleep(0.6)
            hand.close()
        has(lab.judge()['counts'], acked=4, stored_twice=0)


def test_a_refused_standby_gets_no_transactions():
    with Lab() as lab:
        active, standby = (confluent_kafka.Producer(config(lab, name, transactional_id='t'))
                           for name in ('active', 'standby'))
        active.init_transactions(PATIENCE_S)
        lab.fault({'error code': {'api': 'InitProducerId', 'from': 'client(standby)',
                                  'error': 'COORDINATOR_LOAD_IN_PROGRESS'}})
        with contextlib.suppress(confluent_kafka.KafkaException):
            standby.init_transactions(2)
        del standby
        active.begin_transaction()
        active.produce('orders', 'goods')
        active.commit_transaction(PATIENCE_S)
        has(lab.judge(expect={'at least': {'committed transactions of client active': 1}}),
            as_expected=True)


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
