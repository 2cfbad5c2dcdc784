"""Waits of producers that share a client.id, or that have not written yet."""

import sys
import time

import labs
from lab_history_test import config, confluent_kafka
from labs import Lab, check, has, same, with_each


def producer(lab, name='app', **more):
    made = confluent_kafka.Producer(config(lab, name, **more))
    made.list_topics('orders')
    if 'transactional_id' in more:
        made.init_transactions()
    return made


def write(one, size=1):
    one.produce('orders', str(time.time_ns()).ljust(size))
    same(one.flush(labs.PATIENCE_S), 0)


def commit(one):
    one.begin_transaction()
    write(one)
    one.commit_transaction()


def stream(one, seconds):
    for _ in range(10 * seconds):
        one.produce('orders', str(time.time_ns()))
        time.sleep(0.1)
    same(one.flush(labs.PATIENCE_S), 0)


def pause_follower(lab):
    lab.fault({'pause': 'follower(orders-0)[0]', 'for': '6s'})


def long_waits(result, kind):
    return [wait for wait in result['availability'][kind] if wait['total_s'] > 3]


@with_each(True, False)
def test_a_wait_belongs_to_the_transaction_that_wrote(transactional):
    with Lab() as lab:
        earlier, own, later = (producer(lab, transactional_id=name) for name in 'abc')
        plain = producer(lab)
        commit(earlier)
        own.begin_transaction()
        write(own if transactional else plain)
        time.sleep(2)
        pause_follower(lab)
        write(own if transactional else plain)
        own.commit_transaction()
        commit(later)
        result = lab.judge()
        same(len(long_waits(result, 'without_writes')), 1)
        same([(one['transactional_id'], one['why'])
              for one in long_waits(result, 'without_commits')],
             [('b', 'followers do not answer')] if transactional else [])


@with_each('app', 'other')
def test_acks_of_another_producer_do_not_hide_a_wait(name):
    with Lab() as lab:
        careful, quick = producer(lab), producer(lab, name, acks=1)
        write(careful)
        write(quick)
        pause_follower(lab)
        careful.produce('orders', 'waits')
        stream(quick, 7)
        same(careful.flush(labs.PATIENCE_S), 0)
        has(lab.judge(expect={'at most': {'seconds without acks': 3}}), as_expected=False)
        has(lab.judge(expect={'at most': {'seconds without acks': 20}}), as_expected=True)


def test_acks_of_another_producer_do_not_hide_refusals():
    with Lab('--topic', 'orders', '--set', 'min.insync.replicas=3') as lab:
        careful, quick = producer(lab, retry_backoff_ms=100), producer(lab, acks=1)
        write(careful)
        lab.fault({'stop': 'follower(orders-0)[0]', 'for': '7s'})
        stream(quick, 1)
        careful.produce('orders', 'refused')
        stream(quick, 8)
        same(careful.flush(labs.PATIENCE_S), 0)
        has(lab.judge(expect={'at most': {'seconds without acks': 1}}), as_expected=False)


def test_acks_of_another_producer_do_not_hide_a_backoff():
    with Lab() as lab:
        slow, quick = lab.client('app'), producer(lab)
        slow.produce(labs.records(1))
        lab.fault(labs.refusing('NOT_ENOUGH_REPLICAS', count=1))
        batch = slow.batch(labs.records(1, 1))
        slow.produce(batch, gets=19)
        stream(quick, 4)
        slow.produce(batch)
        has(lab.judge(expect={'at most': {'seconds without acks': 2}}), as_expected=False)


def test_a_request_that_hangs_at_a_former_leader_is_no_second_producer():
    with Lab() as lab:
        one, former = lab.client(), lab.leader()
        one.produce(labs.records(1))
        lab.fault({'pause': 'leader(orders-0)'})
        one.write(labs.records(1, 1), broker=former)
        labs.eventually(lambda: lab.partition()['leader'] != former, 'a new leader')
        for number in range(2, 30):
            one.produce(labs.records(1, number))
            time.sleep(0.2)
        most = lab.judge()['counts']['seconds without acks'] + 3
        has(lab.judge(expect={'at most': {'seconds without acks': most}}), as_expected=True)


@with_each(True, False)
def test_a_handshake_with_a_paused_former_leader_is_the_cause(shakes_hands):
    with Lab('--topic', 'orders', '--set', 'broker.session.timeout.ms=3000') as lab:
        one, former = lab.client(), lab.leader()
        one.produce(labs.records(1))
        lab.fault({'pause': 'leader(orders-0)'})
        batch = one.batch(labs.records(1, 1))
        one.close()
        if shakes_hands:
            one.send(former, 'ApiVersions', 0)
        labs.eventually(lambda: lab.partition()['leader'] != former, 'a new leader')
        time.sleep(3)
        one.produce(batch)
        same([cause['node'] for wait in long_waits(lab.judge(), 'without_writes')
              for cause in wait['causes'] if cause['why'] == 'no response'],
             [f'broker-{former}'] if shakes_hands else [])


def test_a_producer_that_has_closed_does_not_wait():
    with Lab() as lab:
        reader = confluent_kafka.Consumer(config(lab, 'app', group_id='g'))
        lab.at_end.callback(reader.close)
        reader.assign([confluent_kafka.TopicPartition('orders', 0, 0)])
        stream(producer(lab), 2)
        time.sleep(0.3)
        lab.fault({'crash': 'leader(orders-0)', 'for': '6s'})
        time.sleep(7)
        same(long_waits(lab.judge(), 'without_writes'), [])


def test_two_refused_records_are_no_outage():
    with Lab() as lab:
        for pause in 5, 0:
            write(producer(lab, message_max_bytes=3000000), 1500000)
            time.sleep(pause)
        write(producer(lab))
        same(long_waits(lab.judge(), 'without_writes'), [])


def test_the_wait_of_a_first_record_has_its_cause():
    with Lab() as lab:
        one = producer(lab)
        lab.fault({'pause': 'leader(orders-0)', 'for': '6s'})
        write(one)
        waits = long_waits(lab.judge(), 'without_writes')
        check([wait['why'] for wait in waits] == ['leader down'], waits)


@with_each(True, False)
def test_a_later_success_acknowledges_a_refused_batch_only_with_idempotence(idempotent):
    with Lab() as lab:
        one = producer(lab, enable_idempotence=idempotent, batch_num_messages=1, linger_ms=0,
                       **({} if idempotent else {'retries': 0}))
        write(one)
        lab.fault({'latency': {'api': 'Produce', 'messages': 'response', 'by': '300ms'}})
        lab.fault(labs.refusing('NOT_ENOUGH_REPLICAS_AFTER_APPEND', count=1, handled=True))
        errors = []
        for number in range(3):
            one.produce('orders', str(number), on_delivery=lambda error, _: errors.append(error))
        same(one.flush(labs.PATIENCE_S), 0)
        unknown = sum(error is not None for error in errors)
        same(unknown, 0 if idempotent else 1)
        has(lab.judge()['counts'], acked=4 - unknown, unknown=unknown, lost=0, duplicates=0)


def test_a_batch_that_may_have_used_up_its_retries_is_in_doubt():
    with Lab() as lab:
        one = producer(lab, enable_idempotence=True, retries=1)
        lab.fault(labs.refusing('REQUEST_TIMED_OUT', count=2, handled=True))
        write(one)
        write(one)
        same(lab.judge(expect={'at most': {'unknown': 0}})['verdict'], 'inconclusive')


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
