"""Real clients are accounted for like simulated ones: skips, repeats, order, waits and outputs.
Where the application can count for itself, the lab's figure must be the same."""

import json
import socket
import sys
import tempfile
import time

import labs
from labs import (CLOSED, HIDE_ONE_REPLY, NOT_ENOUGH_REPLICAS, Lab, has, records, refusing, same,
                  says, with_each)
from serving import PATIENCE_S, Connection, check, eventually, frame

try:
    import confluent_kafka
except ImportError:
    print('skipped: confluent-kafka is needed')
    sys.exit(labs.SKIPPED)


def config(lab, name, **more):
    return {'bootstrap.servers': lab.bootstrap, 'client.id': name, 'log_level': 0,
            **{key.replace('_', '.'): value for key, value in more.items()}}


def place(lab, keys, topic='orders', partitions=1):
    shop = confluent_kafka.Producer(config(lab, 'shop'))
    for key in keys:
        shop.produce(topic, 'goods', str(key), partition=key % partitions)
    same(shop.flush(PATIENCE_S), 0)


def member(lab, name='billing', group='billing', **more):
    consumer = confluent_kafka.Consumer(config(lab, name, group_id=group, **more))
    consumer.subscribe(['orders'])
    return consumer


def read(consumer, count):
    keys = []

    def enough():
        keys.extend(int(one.key()) for one in consumer.consume(count - len(keys), 0.1))
        return len(keys) == count
    eventually(enough, f'{count} records')
    return keys


def fetches_from(consumer, partitions):
    """Returns when the consumer has a position in so many partitions."""
    def at_end():
        consumer.poll(0.05)
        own = consumer.assignment()
        return len(own) == partitions and all(
            consumer.get_watermark_offsets(one, cached=True)[1] >= 0 for one in own)
    eventually(at_end, 'a position')


def greet(hand, software):
    """ApiVersions 3, whose header and strings are compact."""
    body = bytes([0, len(software) + 1]) + software.encode() + b'\x021\x00'
    hand.connections[1] = Connection(hand.lab.ports[1])
    hand.connections[1].socket.sendall(frame(18, 3, 1, body, hand.name.encode()))
    hand.connections[1].response()


# ---- skips and repeats --------------------------------------------------------------------------

@with_each(('latest', 2, 25), ('latest', 5, 40), ('earliest', 2, 0))
def test_group_notices_a_new_partition_late(case):
    reset, partitions, skipped = case
    with Lab() as lab:
        billing = member(lab, auto_offset_reset=reset)
        fetches_from(billing, 1)
        lab.fault({'add partitions': {'topic': 'orders', 'partitions': partitions}})
        lab.leader('orders', partitions - 1)
        place(lab, range(50), partitions=partitions)
        handled = read(billing, 50 // partitions)
        billing.list_topics('orders', PATIENCE_S)
        billing.unsubscribe()
        billing.subscribe(['orders'])
        if skipped:
            fetches_from(billing, partitions)
        place(lab, range(50, 100), partitions=partitions)
        handled += read(billing, 100 - skipped - len(handled))
        billing.close()
        verdict = lab.judge(expect={'at most': {'skipped of group billing': 0}})
        has(verdict['counts'], skipped=100 - len(set(handled)), acked=100)
        has(verdict, as_expected=not skipped)
        same('auto.offset.reset=latest' in verdict['report'], skipped > 0)


@with_each(0, 4, 9)
def test_seek_back_delivers_records_twice_without_a_rebalance(offset):
    with Lab() as lab:
        place(lab, range(10))
        billing = member(lab, auto_offset_reset='earliest')
        read(billing, 10)
        has(lab.judge()['counts'], delivered_twice=0, consumed=10)
        billing.seek(confluent_kafka.TopicPartition('orders', 0, offset))
        again = len(read(billing, 10 - offset))
        billing.close()
        has(lab.judge()['counts'], delivered_twice=again, delivered_twice_without_a_rebalance=again)


def test_successor_gets_uncommitted_records_again_after_a_rebalance():
    with Lab() as lab:
        place(lab, range(10))
        for name in ('first', 'second'):
            billing = member(lab, name, auto_offset_reset='earliest', enable_auto_commit=False)
            read(billing, 10)
            billing.close()
        has(lab.judge()['counts'], delivered_twice=10, delivered_twice_without_a_rebalance=0)


def test_groups_with_one_client_id_cannot_be_told_apart():
    with Lab() as lab:
        groups = [member(lab, 'app', group, auto_offset_reset='earliest') for group in 'ab']
        for one in groups:
            fetches_from(one, 1)
        place(lab, range(10))
        for one in groups:
            read(one, 10)
        verdict = lab.judge(expect={'at most': {'delivered twice': 0}})
        for one in groups:
            one.close()
        has(verdict, verdict='inconclusive')
        has(verdict['counts'], delivered_twice=0)


# ---- retries ------------------------------------------------------------------------------------

@with_each('sarama', None)
def test_retry_with_a_new_timestamp_is_the_same_record(software):
    with Lab() as lab:
        shop = lab.client()
        if software:
            greet(shop, software)
        lab.fault(HIDE_ONE_REPLY)
        shop.produce(records(2), gets=CLOSED)
        shop.produce(records(2))
        lab.fault(refusing('NOT_ENOUGH_REPLICAS', count=1))
        shop.produce(records(3, 2), gets=NOT_ENOUGH_REPLICAS)
        shop.produce(records(1, 5))
        shop.produce(records(3, 2))
        lab.passes(acked=6, duplicates=2, stored_twice=2, reordered=3)


def test_records_that_look_alike_cannot_be_decided():
    with Lab() as lab:
        shop = lab.client()
        shop.produce([(None, 'tick')])
        lab.fault(HIDE_ONE_REPLY)
        shop.produce([(None, 'tick')], gets=CLOSED)
        shop.produce([(None, 'tick')])
        for name in ('duplicates', 'stored twice'):
            verdict = lab.judge(expect={'at most': {name: 0}})
            has(verdict, verdict='inconclusive')
            has(verdict['counts'], stored_twice=0, possibly_stored_twice=1)


def test_application_that_resends_is_in_doubt():
    with Lab() as lab:
        shop = lab.client()
        greet(shop, 'apache-kafka-java')
        lab.fault(HIDE_ONE_REPLY)
        shop.produce(records(2), gets=CLOSED)
        shop.produce(records(2))
        lab.passes(acked=2, unknown=2, possibly_stored_twice=2)
        has(lab.judge(expect={'at most': {'stored twice': 0}}), verdict='inconclusive')


# ---- waits --------------------------------------------------------------------------------------

@with_each(('servers', 4), ('brokers', 5), ('leader(orders-0)', 6))
def test_writer_that_gives_records_up_still_waits(case):
    target, seconds = case
    with Lab() as lab:
        lab.fault({'when': {'high watermark': 'orders-0', 'at least': 10}, 'crash': target,
                   'for': f'{seconds}s'})
        shop = confluent_kafka.Producer(
            config(lab, 'shop', message_timeout_ms=1000, reconnect_backoff_max_ms=500))
        acked = []

        def recovered():
            shop.produce('orders', str(time.time()), on_delivery=lambda error, _: (
                error or acked.append(time.monotonic())))
            due = time.monotonic() + 0.1
            while time.monotonic() < due:
                shop.poll(0.01)
            return len(acked) > 1 and acked[-1] - acked[0] > seconds
        eventually(recovered, 'an acknowledgement after the outage')
        shop.flush(PATIENCE_S)
        verdict = lab.judge(expect={'at most': {'seconds without writes': 3}})
        has(verdict, as_expected=False)
        felt = max(later - earlier for earlier, later in zip(acked, acked[1:]))
        told = verdict['availability']['without_writes'][0]['total_s']
        check(seconds - 1 < told < felt + 2, f'{told} s, and the application waited for {felt} s')


def test_idle_connection_to_a_leader_without_power_hides_no_wait():
    with Lab() as lab:
        leader = lab.leader()
        idle, shop = lab.client(), lab.client()
        idle.ask(leader, 'ApiVersions', 2)
        shop.produce(records(5))
        lab.fault({'label': 'off', 'power loss': f'broker({leader})', 'for': '5s'})
        shop.write(records(5, 5), broker=leader)
        time.sleep(1.5)
        shop.close()
        lab.wait({'broker unfenced': 'any'}, after='off')
        verdict = lab.judge(expect={'at most': {'seconds without writes': 2}})
        has(verdict, as_expected=False)


def test_links_apply_to_the_real_clients_that_they_name():
    links = [{'from': 'clients', 'to': 'brokers', 'latency': '150ms'},
             {'from': 'brokers', 'to': 'clients', 'latency': '100ms'}]
    with tempfile.NamedTemporaryFile('w', suffix='.json') as file:
        json.dump({'name': 'far', 'topics': [{'name': 'orders'}], 'network': {'links': links}},
                  file)
        file.flush()
        with Lab(file.name) as lab:
            far = lab.client('far')
            far.produce(records(1))
            began = time.monotonic()
            far.produce(records(1, 1))
            check(time.monotonic() - began >= 0.25, 'a round trip over both links')


def test_writer_that_has_finished_is_not_said_to_wait():
    with Lab() as lab:
        shop = lab.client()
        shop.ask(lab.leader() % 3 + 1, 'ApiVersions', 2)
        shop.produce(records(20))
        lab.fault({'label': 'kill', 'crash': 'leader(orders-0)', 'for': '3s'})
        lab.wait({'broker unfenced': 'any'}, after='kill')
        has(lab.judge(expect={'at most': {'seconds without writes': 2}}), verdict='inconclusive')
        has(lab.verdict({'at most': {'seconds without writes': 60}})['counts'],
            seconds_without_writes=0)


def test_commit_of_a_removed_member_is_noted():
    with Lab() as lab:
        billing = lab.client('billing-1')
        lab.client().produce(records(1))
        stranger = billing.join() | {'MemberId': 'gone'}
        offsets = [{'Name': 'orders', 'Partitions': [{'CommittedOffset': 1}]}]
        billing.ask_coordinator('billing', 'OffsetCommit', 5, Topics=offsets, **stranger)
        says(lab.judge()['remarks'], 'rejected 1 offset commit with UNKNOWN_MEMBER_ID')


def test_commit_with_too_much_metadata_is_noted():
    with Lab() as lab:
        billing = lab.client('billing-1')
        lab.client().produce(records(1))
        offsets = [{'Name': 'orders',
                    'Partitions': [{'CommittedOffset': 1, 'CommittedMetadata': 'x' * 5000}]}]
        billing.ask_coordinator('billing', 'OffsetCommit', 5, Topics=offsets, **billing.join())
        says(lab.judge()['remarks'], 'OFFSET_METADATA_TOO_LARGE: the metadata exceeds')


def test_consumer_without_a_coordinator_leaves_limits_on_reads_undecided():
    with Lab() as lab:
        place(lab, range(3))
        lab.fault({'error code': {'api': 'FindCoordinator', 'error': 'COORDINATOR_NOT_AVAILABLE'}})
        billing = member(lab, auto_offset_reset='earliest')

        def with_limit(count, most):
            return lab.judge(heal='none', expect={'at most': {count: most}})

        def undecided():
            billing.poll(0.1)
            return 'in doubt' in with_limit('seconds without reads', 1)['report']
        eventually(undecided, 'a limit that cannot be decided')
        has(with_limit('lag', 0), verdict='inconclusive')
        says(with_limit('seconds without reads', 600)['reasons'], 'there is no consumer')
        says(lab.judge()['remarks'], 'looked for the coordinator of group billing')
        billing.close()


def test_client_that_found_its_coordinator_and_asks_again_later_has_not_searched():
    with Lab() as lab:
        tool = lab.client('tool')
        for label in ('first', 'second'):
            tool.ask(1, 'FindCoordinator', 2, Key='billing')
            lab.fault({'at': '1200ms', 'heal': 'broker(1)', 'label': label, 'optional': True})
            eventually(lambda label=label: lab.status(label)['state'] == 'ended', '1.2 s')
        check('coordinator' not in str(lab.judge()['remarks']), 'a search is reported')


@with_each(('JoinGroup', 'COORDINATOR_LOAD_IN_PROGRESS'), (None, 'INVALID_SESSION_TIMEOUT'),
           ('OffsetFetch', 'COORDINATOR_LOAD_IN_PROGRESS'), ('ListOffsets', 'LEADER_NOT_AVAILABLE'))
def test_consumer_that_is_refused_before_its_first_fetch_waits_and_lags(case):
    api, error = case
    with Lab() as lab:
        place(lab, range(3))
        if api:
            lab.fault({'error code': {'api': api, 'error': error}})
        billing = member(lab, auto_offset_reset='earliest', heartbeat_interval_ms=500,
                         session_timeout_ms=6000 if api else 3000)

        def stalled():
            billing.poll(0.1)
            verdict = lab.judge(heal='none')
            return verdict['counts']['seconds without reads'] > 1 and error in verdict['report']
        eventually(stalled, f'a stall with {error}')
        has(lab.judge()['counts'], lag=3)
        billing.close()


def test_reader_waits_behind_an_open_transaction():
    with Lab() as lab:
        billing = member(lab, auto_offset_reset='earliest')
        fetches_from(billing, 1)
        bank = confluent_kafka.Producer(config(lab, 'bank', transactional_id='bank'))
        bank.init_transactions(PATIENCE_S)
        bank.begin_transaction()
        bank.produce('orders', 'goods', '0')
        bank.flush(PATIENCE_S)
        place(lab, [1])
        eventually(lambda: lab.judge()['counts']['seconds without reads'] > 1, 'a stall')
        says(lab.judge()['report'], 'billing stalled', 'open transaction')
        billing.close()


@with_each('SASL_PLAINTEXT', 'SSL', 'HTTP')
def test_client_that_cannot_talk_to_the_lab_makes_it_inconclusive(protocol):
    with Lab() as lab:
        if protocol == 'HTTP':
            with socket.create_connection(('127.0.0.1', lab.ports[1])) as stranger:
                stranger.sendall(b'GET / HTTP/1.1\r\n\r\n')
                stranger.recv(1)
        else:
            shop = confluent_kafka.Producer(config(
                lab, 'shop', security_protocol=protocol, sasl_mechanism='PLAIN',
                sasl_username='user', sasl_password='made-up', message_timeout_ms=2000))
            shop.produce('orders', 'goods')
            shop.flush(PATIENCE_S)
        verdict = lab.judge()
        has(verdict, verdict='inconclusive')
        says(verdict['reasons'], 'security.protocol')
        has(lab.judge(expect={'at most': {'acked': 0}}), as_expected=True)


# ---- pipelines ----------------------------------------------------------------------------------

@with_each((range(8), range(8, 10), ''), (range(4), range(8, 10), '4 of 10 inputs have no output'),
           (range(10), range(9, 10), '1 output is repeated'))
def test_every_input_key_has_its_output(case):
    done, dead, problem = case
    with Lab('--topic', 'orders', '--topic', 'invoices', '--topic', 'dlq') as lab:
        for topic, keys in (('orders', range(10)), ('invoices', done), ('dlq', dead)):
            place(lab, keys, topic)
        verdict = lab.judge(expect={'outputs': [{'from': 'orders', 'to': ['invoices', 'dlq']}]})
        has(verdict, as_expected=not problem)
        says(verdict['reasons'], problem)


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
