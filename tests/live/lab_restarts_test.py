"""Applications that end at their first error and are started again: no limit on waits may pass
because each process saw only a part of the outage."""

import sys
import time

import labs
from lab_history_test import config, confluent_kafka, member, place, read
from labs import Lab, check, same, says, with_each
from serving import PATIENCE_S, eventually

WRITES, COMMITS = 'seconds without writes', 'seconds without commits'
OFFSETS = 'seconds without offset commits'
LIVES, DOWN_S = 3, 2
LOOP = 'again and again'


def restarts(life):
    """A client's connections end with its last reference."""
    for number in range(LIVES):
        life(number)
        time.sleep(DOWN_S)


def not_within_downtime(lab, count):
    """The downtimes before the last process alone exceed the limit."""
    verdict = lab.judge(expect={'at most': {count: (LIVES - 1) * DOWN_S - 1}})
    check(not verdict['as_expected'], verdict['report'])
    says(verdict['report'], LOOP)
    same(lab.judge(expect={'at most': {count: 300}})['verdict'], 'pass')


def send(lab, name='shop', timeout_ms=60_000, partition=0):
    results = []
    shop = confluent_kafka.Producer(config(lab, name, message_timeout_ms=timeout_ms))
    shop.produce('orders', str(time.time_ns()), partition=partition,
                 on_delivery=lambda error, _: results.append(error))
    same(shop.flush(PATIENCE_S), 0)
    return results[0]


def refuse(api, error):
    return {'error code': {'api': api, 'error': error}}


REFUSED = refuse('Produce', 'TOPIC_AUTHORIZATION_FAILED')


@with_each('refused', 'new ids', 'other partitions', 'cut off')
def test_a_producer_in_a_crash_loop(how):
    with Lab('--topic', 'orders:3') as lab:
        place(lab, range(3))
        cut = {'cut': {'from': 'client(shop)', 'to': 'leader(orders-0)'}}
        lab.fault(cut if how == 'cut off' else REFUSED)
        restarts(lambda number: check(
            send(lab, f'shop-{number}' if how == 'new ids' else 'shop',
                 800 if how == 'cut off' else 60_000,
                 number if how == 'other partitions' else 0), 'an error'))
        not_within_downtime(lab, WRITES)


@with_each(True, False)
def test_a_producer_for_each_request_with_its_own_id(wrote_before):
    with Lab() as lab:
        if wrote_before:
            same(send(lab), None)
        follower = next(port for broker, port in lab.ports.items() if broker != lab.leader())
        lab.fault({'cut': {'from': 'clients', 'to': 'leader(orders-0)'}})

        def life(number):
            shop = confluent_kafka.Producer(config(
                lab, f'shop-{number}', bootstrap_servers=f'127.0.0.1:{follower}',
                message_timeout_ms=800))
            shop.list_topics('orders')
            shop.produce('orders', 'goods')
            same(shop.flush(PATIENCE_S), 0)

        restarts(life)
        verdict = lab.judge(expect={'at most': {WRITES: (LIVES - 1) * DOWN_S - 1}})
        check(not verdict['as_expected'], verdict['report'])
        says(verdict['report'], LOOP)
        # Each process may have had any number of records.
        limits = {'at most': {'failed': 1000, 'acked': int(wrote_before)}}
        says(lab.judge(expect=limits)['reasons'], 'any number more are in doubt')


def job(lab, name='job', patience_s=0.2, **settings):
    """Returns whether it has given its record up. It connects to all brokers: otherwise it may
    try only a dead one after its bootstrap, and look like a tool that has ended at once."""
    shop = confluent_kafka.Producer(config(lab, name, enable_sparse_connections=False, **settings))
    shop.produce('orders', str(time.time_ns()), partition=0)
    return shop.flush(patience_s) > 0


def on_failed(lab, **more):
    return lab.judge(expect={'at most': {'failed': 0}, **more})


OUTAGES = {'crash': {'crash': 'leader(orders-0)'},
           'cut': {'cut': {'from': 'clients', 'to': 'brokers'}},
           'all down': {'crash': 'brokers'}}


@with_each(('crash', 'before'), ('crash', 'after'), ('cut', 'before'), ('cut', 'after'),
           ('all down', 'both'))
def test_a_short_job_gives_its_record_up(case):
    outage, others = case
    with Lab() as lab:
        for _ in range(0 if others == 'after' else 2):
            same(job(lab, patience_s=PATIENCE_S), False)
        lab.fault(OUTAGES[outage])
        same(job(lab), True)
        time.sleep(0.1)
        lab.heal()
        lab.leader()
        if others != 'before':
            same(job(lab, patience_s=PATIENCE_S), False)
        verdict = on_failed(lab)
        same(verdict['verdict'], 'inconclusive')
        says(verdict['report'], 'it may have given up records')
        # This limit would find the missing record.
        same(on_failed(lab, **{'at least': {'acked': 1}})['verdict'], 'pass')


def test_an_event_time_from_before_the_outage_is_not_the_record_of_a_short_job():
    with Lab() as lab:
        same(job(lab, patience_s=PATIENCE_S), False)
        event_ms = time.time_ns() // 1_000_000
        time.sleep(2)
        lab.fault(OUTAGES['crash'])
        same(job(lab), True)
        time.sleep(0.1)
        lab.heal()
        lab.leader()
        shop = confluent_kafka.Producer(config(lab, 'job'))
        shop.produce('orders', 'other goods', partition=0, timestamp=event_ms)
        same(shop.flush(PATIENCE_S), 0)
        same(on_failed(lab)['verdict'], 'inconclusive')


@with_each((5, 'inconclusive'), (1, 'pass'))
def test_a_steady_producer_closes_during_an_outage(case):
    with Lab() as lab:
        shop = lab.client()
        shop.ask(next(broker for broker in lab.ports if broker != lab.leader()), 'ApiVersions', 0)
        for number in range(case[0]):
            time.sleep(0.1)
            shop.produce(labs.records(1, number))
        lab.fault(OUTAGES['crash'])
        time.sleep(1.5)
        shop.close()
        time.sleep(0.1)
        same(on_failed(lab)['verdict'], case[1])


def test_a_tool_and_a_patient_job_leave_no_doubt_about_failed_records():
    with Lab() as lab:
        same(job(lab, patience_s=PATIENCE_S), False)
        follower = next(broker for broker in lab.ports if broker != lab.leader())
        lab.fault(OUTAGES['crash'] | {'for': '2s'})
        tool = lab.client('tool')
        tool.ask(follower, 'Metadata', 4, Topics=[{'Name': 'orders'}], AllowAutoTopicCreation=True)
        tool.close()
        same(job(lab, patience_s=PATIENCE_S), False)
        same(on_failed(lab)['verdict'], 'pass')


def test_a_producer_that_connects_anew_still_has_its_record():
    with Lab() as lab:
        shop = lab.client()
        shop.produce(labs.records(1))
        shop.close()
        follower = next(broker for broker in lab.ports if broker != lab.leader())
        lab.fault(OUTAGES['crash'])
        batch = shop.batch(labs.records(1, 1))
        shop.ask(follower, 'Metadata', 4, Topics=[{'Name': 'orders'}])
        time.sleep(0.7)
        shop.close()
        time.sleep(0.1)
        lab.heal()
        shop.produce(batch)
        same(on_failed(lab)['verdict'], 'pass')


def test_a_consumer_that_a_watchdog_restarts():
    with Lab() as lab:
        place(lab, range(3))
        lab.fault({'error code': {'api': 'Fetch', 'from': 'client(billing)',
                                  'error': 'NOT_LEADER_OR_FOLLOWER'}})
        for _ in range(10):
            billing = member(lab, auto_offset_reset='earliest', enable_auto_commit=False)
            eventually(lambda own=billing: own.poll(0.05) or own.assignment(), 'an assignment')
            same(billing.poll(0.5), None)
            billing.close()
            time.sleep(0.25)
        verdict = lab.judge(expect={'at most': {'seconds without reads': 3}})
        check(verdict['counts']['seconds without reads'] > 3, verdict['report'])


@with_each('refused', 'cut off', 'stored offset', 'served')
def test_a_consumer_with_its_own_assignment_in_a_crash_loop(how):
    def life(number):
        reader = confluent_kafka.Consumer(config(
            lab, f'reader-{number}' if how == 'cut off' else 'reader', group_id='billing',
            bootstrap_servers=f'127.0.0.1:{follower}', enable_auto_commit=False))
        offset = confluent_kafka.OFFSET_STORED if how == 'stored offset' else 0
        reader.assign([confluent_kafka.TopicPartition('orders', 0, offset)])
        if how == 'served':
            read(reader, 3)
        else:
            if how != 'stored offset':
                reader.list_topics('orders')
            reader.poll(0.8)
        reader.close()

    with Lab() as lab:
        place(lab, range(3))
        follower = next(port for broker, port in lab.ports.items() if broker != lab.leader())
        if how != 'served':
            lab.fault(refuse('Fetch', 'NOT_LEADER_OR_FOLLOWER') if how == 'refused'
                      else {'cut': {'from': 'clients', 'to': 'leader(orders-0)'}})
        restarts(life)
        verdict = lab.judge(expect={'at most': {'seconds without reads': 3}})
        same(('a consumer of orders ended again' in verdict['report'], verdict['as_expected']),
             (how != 'served', how == 'served'))


def test_new_ids_that_reach_no_broker():
    with Lab() as lab:
        first = confluent_kafka.Producer(config(lab, 'first'))
        first.produce('orders', 'goods')
        first.flush(PATIENCE_S)
        lab.fault({'cut': {'from': 'clients', 'to': 'brokers'}})
        first.produce('orders', 'more goods')
        first.flush(0.2)
        first.purge()
        del first
        restarts(lambda number: check(send(lab, f'shop-{number}', 800), 'an error'))
        verdict = lab.judge(expect={'at most': {WRITES: (LIVES - 1) * DOWN_S - 1}})
        report = verdict['report']
        check(not verdict['as_expected'], report)
        check('never got a response' in report and 'PLAINTEXT' not in report, report)


def test_processes_that_start_while_all_brokers_are_down():
    with Lab() as lab:
        restarts(lambda _: same(send(lab), None))
        lab.fault({'crash': 'brokers'})
        time.sleep(LIVES * DOWN_S)
        lab.heal()
        same(send(lab), None)
        not_within_downtime(lab, WRITES)


def test_successes_between_failures_are_no_crash_loop():
    def life(_):
        lab.fault(REFUSED)
        check(send(lab), 'an error')
        lab.heal()
        same(send(lab), None)

    with Lab() as lab:
        restarts(life)
        check(LOOP not in lab.judge()['report'], 'no loop')


def test_tools_during_an_outage_are_no_crash_loop():
    with Lab() as lab:
        place(lab, range(3))
        follower = next(port for broker, port in lab.ports.items() if broker != lab.leader())
        monitor = config(lab, 'monitor', bootstrap_servers=f'127.0.0.1:{follower}')
        lab.fault({'cut': {'from': 'clients', 'to': 'leader(orders-0)'}})
        check(send(lab, timeout_ms=800), 'an error')
        restarts(lambda _: confluent_kafka.Producer(monitor).list_topics())
        check(LOOP not in lab.judge()['report'], 'no loop')


def test_failures_of_different_clients_long_apart_are_no_crash_loop():
    with Lab() as lab:
        lab.fault(REFUSED)
        check(send(lab, 'one'), 'an error')
        time.sleep(12)
        check(send(lab, 'other'), 'an error')
        check(LOOP not in lab.judge()['report'], 'no loop')


def test_a_producer_that_may_not_describe_its_topic():
    with Lab('--topic', 'orders', '--security', 'sasl') as lab:
        shop = confluent_kafka.Producer(
            config(lab, 'shop') | lab.ready['security']['librdkafka'])
        shop.produce('orders', 'goods')
        same(shop.flush(PATIENCE_S), 0)
        lab.fault({'add acl': {'user': 'admin', 'deny': ['write', 'describe'], 'topic': 'orders'}})
        restarts(lambda _: eventually(
            lambda: shop.list_topics('orders').topics['orders'].error, 'a denial'))
        not_within_downtime(lab, WRITES)


@with_each('all commit', 'the first commits')
def test_a_consumer_in_a_crash_loop(how):
    def life(number):
        billing = member(lab, auto_offset_reset='earliest', enable_auto_commit=False)
        read(billing, 3)
        if number > 0 and how == 'the first commits':
            billing.close()
            return
        try:
            billing.commit(asynchronous=False)
            check(False, 'a refusal')
        except confluent_kafka.KafkaException:
            billing.close()

    with Lab() as lab:
        place(lab, range(3))
        lab.fault(refuse('OffsetCommit', 'UNKNOWN_SERVER_ERROR'))
        restarts(life)
        not_within_downtime(lab, OFFSETS)


@with_each('dies', 'new ids', 'commits')
def test_a_transactional_worker_in_a_crash_loop(how):
    def life(number):
        name = f'worker-{number}' if how == 'new ids' else 'worker'
        worker = confluent_kafka.Producer(config(lab, 'worker', transactional_id=name))
        worker.init_transactions()
        worker.begin_transaction()
        worker.produce('orders', str(number))
        same(worker.flush(PATIENCE_S), 0)
        if how == 'commits':
            worker.commit_transaction()

    with Lab() as lab:
        restarts(life)
        if how == 'commits':
            check(LOOP not in lab.judge()['report'], 'no loop')
        else:
            not_within_downtime(lab, COMMITS)


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
