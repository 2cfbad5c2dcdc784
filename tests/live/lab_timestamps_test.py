"""A record's timestamp shows a wait, unless its application took it from an input."""

import math
import sys
import time

import labs
import wire
from lab_history_test import config, confluent_kafka, greet
from labs import Lab, same, says, with_each
from serving import PATIENCE_S, check, eventually

WRITES = 'seconds without writes in invoices'
PASSES_ON = 'worker passes on the timestamps of its input'
AGE_S = 4
WORKER_LINKS = {'from': 'client(worker)', 'to': 'brokers'}


def producer(lab, name, topic, **more):
    """Without the topic's metadata librdkafka holds its first record for a second: a true wait."""
    made = confluent_kafka.Producer(config(lab, name, **more))
    made.list_topics(topic, PATIENCE_S)
    return made


def write(client, topic, **more):
    client.produce(topic, 'goods', partition=0, **more)
    same(client.flush(PATIENCE_S), 0)


def two_topics():
    return Lab('--topic', 'orders', '--topic', 'invoices')


def new_order(lab):
    stamp = int(time.time() * 1000)
    write(producer(lab, 'shop', 'orders'), 'orders', timestamp=stamp)
    return stamp


def read_orders(lab):
    """Returns the consumer: closing it takes time, which must not pass before the output."""
    reader = confluent_kafka.Consumer(config(lab, 'reader', group_id='billing'))
    reader.assign([confluent_kafka.TopicPartition('orders', 0, 0)])
    eventually(lambda: reader.consume(1, 0.1), 'an order')
    return reader


def copy_an_old_order(lab, worker):
    stamp = new_order(lab)
    time.sleep(AGE_S)
    reader = read_orders(lab)
    write(worker, 'invoices', timestamp=stamp)
    reader.close()


def wait_and_report(lab):
    verdict = lab.judge(heal='none', expect={'at most': {WRITES: 0}})
    return verdict['counts'][WRITES], verdict['report']


@with_each(False, True)
def test_age_of_an_input_is_no_wait(has_written_before):
    with two_topics() as lab:
        worker = producer(lab, 'worker', 'invoices')
        if has_written_before:
            write(worker, 'invoices')
        copy_an_old_order(lab, worker)
        wait, report = wait_and_report(lab)
        check(wait < AGE_S - 1, f'a wait of {wait} s')
        says(report, PASSES_ON)


@with_each(False, True)
def test_linger_is_in_doubt(order_has_its_timestamp):
    with two_topics() as lab:
        worker = producer(lab, 'worker', 'invoices', linger_ms=AGE_S * 1000)
        stamp = new_order(lab) if order_has_its_timestamp else int(time.time() * 1000)
        worker.produce('invoices', 'goods', partition=0, timestamp=stamp)
        if order_has_its_timestamp:
            time.sleep(1)
            read_orders(lab).close()
        eventually(lambda: worker.poll(0.05) >= 0 and lab.records('invoices'), 'the invoice')
        same(worker.flush(PATIENCE_S), 0)
        wait, report = wait_and_report(lab)
        check(wait < AGE_S and PASSES_ON not in report, report)
        says(report, 'as with linger.ms')
        same(lab.judge(expect={'at most': {WRITES: AGE_S - 1}})['verdict'], 'inconclusive')


@with_each(0, 3600)
def test_backoff_of_a_retry_that_was_overtaken_is_a_wait(age_s):
    with Lab() as lab:
        hand = lab.client()
        stamp = int((time.time() - age_s) * 1000)
        first, second = (labs.wire.batch(labs.records(1, n), time_ms=stamp) for n in (0, 1))
        lab.fault(labs.refusing('NOT_ENOUGH_REPLICAS', count=1))
        hand.produce(first, gets=labs.NOT_ENOUGH_REPLICAS)
        hand.produce(second)
        time.sleep(2.2)
        hand.produce(first)
        verdict = lab.judge()
        report = verdict['report']
        check(verdict['counts']['seconds without acks'] >= 2, report)
        check('as with linger' not in report, report)
        says(report, 'backs off after NOT_ENOUGH_REPLICAS')


@with_each(False, True)
def test_outage_counts_although_an_input_arrives_late(passes_on):
    """One order has the invoice's timestamp, and is read a second after both were produced."""
    with two_topics() as lab:
        worker = producer(lab, 'worker', 'invoices', reconnect_backoff_max_ms=100)
        if passes_on:
            copy_an_old_order(lab, worker)
        else:
            write(worker, 'invoices')
        time.sleep(6)  # so that only the timestamp shows that the worker has work
        before, _ = wait_and_report(lab)
        lab.fault({'cut': WORKER_LINKS})
        lab.fault({'reset': WORKER_LINKS})
        began = time.monotonic()
        worker.produce('invoices', 'goods', partition=0, timestamp=new_order(lab))
        time.sleep(1)
        read_orders(lab).close()
        time.sleep(AGE_S)
        lab.heal()
        same(worker.flush(PATIENCE_S), 0)
        took = time.monotonic() - began
        wait, report = wait_and_report(lab)
        check(AGE_S <= wait - before <= math.ceil(took), f'{wait - before} s of {took} s')
        same(PASSES_ON in report, passes_on)


def test_new_worker_on_a_backlog_has_not_waited():
    with two_topics() as lab:
        stamp = new_order(lab)
        time.sleep(AGE_S)
        write(producer(lab, 'worker', 'invoices'), 'invoices', timestamp=stamp)
        wait, report = wait_and_report(lab)
        check(wait < AGE_S - 1, f'a wait of {wait} s')
        says(report, PASSES_ON)


def test_record_from_before_the_first_connection_has_waited_for_dead_servers():
    with two_topics() as lab:
        lab.fault({'crash': 'servers', 'for': f'{AGE_S}s'})
        worker = confluent_kafka.Producer(config(lab, 'worker', reconnect_backoff_max_ms=100))
        write(worker, 'invoices')
        wait, report = wait_and_report(lab)
        check(wait >= AGE_S - 1 and PASSES_ON not in report, report)


@with_each('nothing', 'cut', 'crash', 'cut after a write')
def test_outage_of_records_from_before_the_lab_is_in_doubt(fault):
    an_hour_ago = int(time.time() * 1000) - 3_600_000
    with two_topics() as lab:
        if fault == 'crash':
            lab.fault({'crash': 'leader(invoices-0)', 'for': f'{AGE_S}s'})
        elif fault == 'cut':
            lab.fault({'cut': WORKER_LINKS, 'for': f'{AGE_S}s'})
        worker = confluent_kafka.Producer(config(lab, 'worker', reconnect_backoff_max_ms=100))
        if fault == 'cut after a write':
            write(worker, 'invoices', timestamp=an_hour_ago)
            time.sleep(6)  # so that nothing shows that the worker has work
            lab.fault([{'cut': WORKER_LINKS, 'for': f'{AGE_S}s'}, {'reset': WORKER_LINKS}])
        write(worker, 'invoices', timestamp=an_hour_ago)
        for name, low, high in ((WRITES, 2, 60), ('longest write latency', '2s', '60s')):
            found = [lab.judge(expect={'at most': {name: most}})['verdict'] for most in (low, high)]
            same(found, ['pass' if fault == 'nothing' else 'inconclusive', 'pass'])


@with_each(5, 1)
def test_a_steady_producer_that_reconnects_late_after_a_quick_failover_has_waited(records):
    with Lab() as lab:
        hand = lab.client()
        for number in range(records):
            time.sleep(0.1)
            hand.produce([(b'k', b'%d' % number)])
        lab.fault([{'label': 'kill', 'crash': 'leader(orders-0)'}, {'expire': 'kill.target'}])
        batch = hand.batch([(b'k', b'last')])
        time.sleep(2.5)
        hand.produce(batch)
        verdict = lab.judge()
        same(verdict['counts']['seconds without writes'] >= 2, records == 5)
        says(verdict['report'], 'has lost its connection' if records == 5 else 'as with linger.ms')


@with_each(('librdkafka', 0, True, 'pass'), ('librdkafka', -20, True, 'pass'),
           ('sarama', 0, True, 'inconclusive'), ('sarama', 20, True, 'inconclusive'),
           ('sarama', 0, False, 'pass'))
def test_a_fresh_timestamp_after_an_outage_counts_by_its_client_not_by_its_age(case):
    software, age_ms, asks, expected = case
    with Lab('--topic', 'orders', '--set', 'broker.session.timeout.ms=3000') as lab:
        hand, former = lab.client(), lab.leader('orders', 0)
        greet(hand, software)
        hand.produce([(b'k', b'first')])
        time.sleep(6)  # so that nothing else shows that it has work
        lab.fault({'crash': 'leader(orders-0)'})
        time.sleep(0.5)
        if asks:
            hand.ask(former % 3 + 1, 'Metadata', 4, Topics=[{'Name': 'orders'}],
                     AllowAutoTopicCreation=True)
        eventually(lambda: lab.leader('orders', 0) != former, 'a new leader')
        leader = lab.leader('orders', 0)
        time.sleep(0.5)
        hand.produce(wire.batch([(b'k', b'v')], time_ms=int(time.time() * 1000) - age_ms),
                     broker=leader)
        same(lab.judge(expect={'at most': {'seconds without writes': 2}})['verdict'], expected)


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
