"""Cases that librdkafka tries with its mock cluster, tried with a lab. lab_mock_cases.md says which
of theirs each one stands for; those for a later librdkafka are in lab_mock_later_cases.py."""

import contextlib
import re
import sys

import lab_mock_later_cases
import labs
from lab_mock_clients import (FIRST, MOVE_LEADER, SHORT_SESSIONS, Billing, KafkaError,
                              KafkaException, Shop, TopicPartition, committed, error, error_of,
                              fill, is_at_least, late, watching)
from labs import ROOT, Lab, has, same, with_each
from serving import PATIENCE_S, check, eventually

LAST_TWO = -2002  # librdkafka's offset for the last two records


# ---- producing ----------------------------------------------------------------------------------

@with_each(('KAFKA_STORAGE_ERROR', 3), ('NOT_ENOUGH_REPLICAS', 7))
def test_produce_is_retried(case):
    name, count = case
    with Lab() as lab:
        lab.fault(error('Produce', name, count, of='shop'))
        Shop(lab).place(1)
        lab.passes(acked=1, error_code=count)


def test_produce_fails_when_its_retries_are_spent():
    with Lab() as lab:
        lab.fault(error('Produce', 'KAFKA_STORAGE_ERROR', 3, of='shop'))
        shop = Shop(lab, retries=1)
        shop.send(1)
        shop.client.flush(PATIENCE_S)
        same(shop.told, [KafkaError.KAFKA_STORAGE_ERROR])
        has(lab.verdict({'at least': {'failed': 1}})['counts'], acked=0, failed=1, error_code=2)


def test_produce_times_out_while_its_reply_is_late():
    with Lab() as lab:
        shop = Shop(lab, message_timeout_ms=5000)
        shop.place(1)
        lab.fault(late('Produce', of='shop'))
        shop.send(1)
        shop.client.flush(PATIENCE_S)
        same(shop.told, [None, KafkaError._MSG_TIMED_OUT])
        has(lab.judge()['counts'], acked=1, unknown=1)


def test_producer_asks_for_metadata_after_not_leader():
    with Lab() as lab:
        shop = Shop(lab)
        shop.place(1)
        refusal = lab.fault(error('Produce', 'NOT_LEADER_OR_FOLLOWER', of='shop'))
        shop.place(1)
        lab.wait({'request': 'Metadata', 'from': 'client(shop)'}, after=refusal)
        lab.passes(acked=2)


@with_each(1, 3)
def test_idempotent_producer_survives_a_disconnect_with_requests_in_flight(count):
    with Lab() as lab:
        shop = Shop(lab, enable_idempotence=True, batch_num_messages=1, linger_ms=0)
        shop.place(1)
        held = lab.fault(late('Produce', of='shop'))
        shop.send(count)
        lab.wait({'fault': held, 'fired': 1})
        lab.fault({'reset': {'from': 'client(shop)', 'to': 'brokers'}})
        lab.heal()
        shop.client.flush(PATIENCE_S)
        same(shop.told, [None] * (1 + count))
        shop.place(2)
        lab.passes('key', acked=3 + count)


def test_idempotent_producer_survives_an_error_after_the_append():
    with Lab() as lab:
        lab.fault(error('Produce', 'NOT_ENOUGH_REPLICAS_AFTER_APPEND', of='shop', handled=True))
        Shop(lab, enable_idempotence=True, batch_num_messages=1).place(5)
        counts = lab.verdict(unique='key')['counts']
        has(counts, duplicates=0, failed=0)
        # Later replies may tell the client that the first batch is stored, which no wire shows.
        same((counts['acked'] + counts['unknown'], lab.partition()['high_watermark']), (5, 5))


def test_idempotent_producer_takes_a_duplicate_sequence_number_for_success():
    with Lab() as lab:
        shop = Shop(lab, enable_idempotence=True)
        lab.fault([{'filter': {'from': 'client(shop)', 'api': 'Produce', 'messages': 'response',
                               'count': 1}},
                   error('Produce', 'DUPLICATE_SEQUENCE_NUMBER', of='shop')])
        shop.place(1)
        shop.place(1)
        lab.passes('key', acked=1, unknown=1)
        has(lab.partition(), high_watermark=2)


def test_producer_and_consumer_follow_the_leader():
    with Lab() as lab:
        shop, billing = Shop(lab, enable_idempotence=True), Billing(lab)
        for offset in range(3):
            shop.place(1)
            billing.reads(offset)
            lab.fault(MOVE_LEADER)
        lab.passes(acked=3, leader_changes=3)


def test_producer_keeps_its_sequence_while_its_topic_is_not_in_the_metadata():
    with Lab() as lab:
        shop = Shop(lab, enable_idempotence=True, topic_metadata_refresh_interval_ms=100)
        shop.place(2)
        gone = lab.fault(error('Metadata', 'UNKNOWN_TOPIC_OR_PARTITION', 2, 'shop', topic='orders'))
        lab.wait({'fault': gone, 'fired': 2})
        # A refusal on another connection may reach the client after a good response.
        for _ in range(50):
            eventually(
                lambda: not shop.client.list_topics('orders', PATIENCE_S).topics['orders'].error,
                'the topic is back')
        shop.place(2)
        lab.passes('key', acked=4)


# ---- consuming ----------------------------------------------------------------------------------

def test_consumer_gets_nothing_of_a_deleted_topic():
    with Lab() as lab:
        fill(lab, 2)
        lab.fault({'delete topic': 'orders'})
        billing = Billing(lab, 'orders')
        billing.until(lambda: billing.errors, 'an error')
        same((billing.errors[0], billing.offsets), (KafkaError.UNKNOWN_TOPIC_OR_PART, []))


def test_consumer_begins_after_deleted_records():
    with Lab() as lab:
        fill(lab, 5)
        lab.fault({'delete records': {'partition': 'orders-0', 'before': 3}})
        Billing(lab).reads(3, 4)


def test_query_of_watermarks_finds_the_new_leader():
    with Lab() as lab:
        fill(lab, 3)
        billing = Billing(lab)
        billing.reads(0, 1, 2)
        lab.fault(MOVE_LEADER)

        def watermarks():
            with contextlib.suppress(KafkaException):
                return billing.client.get_watermark_offsets(FIRST, PATIENCE_S)
        same(eventually(watermarks, 'an answer'), (0, 3))
        lab.passes(acked=3, leader_changes=1)


@with_each(({'filter': {'from': 'client(billing-1)', 'api': 'ListOffsets', 'count': 2}}, False),
           (error('ListOffsets', 'TOPIC_AUTHORIZATION_FAILED', 5), True))
def test_only_a_lasting_error_of_list_offsets_resets_the_position(case):
    fault, lasts = case
    with Lab() as lab:
        fill(lab, 2)
        lab.fault(fault)
        billing = Billing(lab, auto_offset_reset='error')
        billing.client.assign([TopicPartition('orders', 0, LAST_TWO)])
        if lasts:
            billing.until(lambda: KafkaError._AUTO_OFFSET_RESET in billing.errors, 'the error')
        else:
            billing.reads(0, 1)
        lab.passes(acked=2)


@with_each('REPLICA_NOT_AVAILABLE', 'NOT_LEADER_OR_FOLLOWER', 'OFFSET_NOT_AVAILABLE')
def test_consumer_finds_the_new_leader_after_errors_of_fetch(name):
    with Lab() as lab:
        fill(lab, 3)
        refusal = lab.fault(error('Fetch', name, 10, target='leader(orders-0)'))
        billing = Billing(lab)
        billing.meets(refusal)
        lab.fault(MOVE_LEADER)
        billing.reads(0, 1, 2)


def test_consumer_reads_nothing_twice_after_a_pause_and_a_needless_resume():
    with Lab() as lab:
        fill(lab, 3)
        billing = Billing(lab, 'orders')
        billing.reads(0, 1, 2)
        for call in (billing.client.resume, billing.client.pause, billing.client.resume):
            call([FIRST])
        fill(lab, 2)
        billing.reads(3, 4)


# ---- groups -------------------------------------------------------------------------------------

@with_each(error('FindCoordinator', 'COORDINATOR_LOAD_IN_PROGRESS'),
           error('FindCoordinator', 'COORDINATOR_NOT_AVAILABLE', 4),
           error('JoinGroup', 'COORDINATOR_LOAD_IN_PROGRESS'))
def test_member_joins_and_reads_in_spite_of_passing_errors(fault):
    with Lab() as lab:
        fill(lab, 2)
        lab.fault(fault)
        Billing(lab, 'orders').reads(0, 1)
        lab.passes(acked=2, error_code=fault['error code']['count'])


@with_each('Heartbeat', 'JoinGroup')
def test_member_looks_for_its_coordinator_after_not_coordinator(api):
    with Lab('--topic', 'orders', '--topic', 'refunds') as lab:
        billing = Billing(lab, 'orders')
        billing.until(lambda: billing.owned, 'an assignment')
        search = watching(lab, 'FindCoordinator')
        refusal = lab.fault(error(api, 'NOT_COORDINATOR'))
        if api == 'JoinGroup':
            billing.subscribe('orders', 'refunds')
        billing.meets(refusal)
        billing.meets(search)
        fill(lab, 1)
        billing.reads(0)


@with_each('COORDINATOR_LOAD_IN_PROGRESS', 'REQUEST_TIMED_OUT')
def test_commit_is_retried(name):
    with Lab() as lab:
        fill(lab, 2)
        billing = Billing(lab, 'orders')
        billing.reads(0, 1)
        lab.fault(error('OffsetCommit', name, 2))
        billing.commit(2)
        same(committed(lab), [2])
        lab.passes(acked=2, error_code=2)


def test_member_reads_on_after_a_commit_that_a_rebalance_refused():
    with Lab('--topic', 'orders:2') as lab:
        fill(lab, 2)
        one = Billing(lab, 'orders')
        one.reads(0, 1)
        two = Billing(lab, 'orders', name='billing-2')
        lab.fault(error('OffsetCommit', 'REBALANCE_IN_PROGRESS', 6))
        same(error_of(one.commit, 2).code(), KafkaError.REBALANCE_IN_PROGRESS)
        one.until(lambda: len(one.owned) == len(two.owned) == 1 and one.offsets + two.offsets,
                  'both have a partition, and the records come again', two)
        same((one.offsets + two.offsets)[0], 0)


def test_member_ends_its_own_session_when_no_heartbeat_succeeds():
    with Lab(*SHORT_SESSIONS) as lab:
        billing = Billing(lab, 'orders', session_timeout_ms=3000)
        billing.until(lambda: billing.owned, 'an assignment')
        lab.fault(error('Heartbeat', 'NOT_COORDINATOR', 1000))
        billing.until(lambda: billing.calls['lost'], 'the assignment is lost')
        lab.heal()
        fill(lab, 1)
        billing.reads(0)


def test_commit_fails_when_the_assignment_is_lost_with_the_coordinator():
    with Lab(*SHORT_SESSIONS) as lab:
        fill(lab, 1)
        billing = Billing(lab, 'orders', session_timeout_ms=3000)
        billing.reads(0)
        lab.fault({'crash': 'brokers'})
        billing.until(lambda: billing.calls['lost'], 'the assignment is lost')
        error_of(billing.client.commit, asynchronous=False)
        lab.passes(acked=1)
        same(committed(lab), [])


@with_each('Heartbeat', 'JoinGroup', 'SyncGroup', 'OffsetCommit')
def test_illegal_generation_loses_the_partitions_of_a_cooperative_member(api):
    with Lab('--topic', 'orders', '--topic', 'refunds') as lab:
        fill(lab, 1)
        billing = Billing(lab, 'orders', partition_assignment_strategy='cooperative-sticky')
        # librdkafka 2.16 does not rejoin for a new subscription if it is connected only to the
        # coordinator at that moment. After a fetch it has another connection.
        billing.reads(0)
        lab.fault(error(api, 'ILLEGAL_GENERATION'))
        if api == 'OffsetCommit':
            same(error_of(billing.commit, 0).code(), KafkaError.ILLEGAL_GENERATION)
        elif api != 'Heartbeat':
            billing.subscribe('orders', 'refunds')
        billing.until(lambda: billing.calls['lost'], 'the assignment is lost')
        billing.until(lambda: ('orders', 0) in billing.owned, 'a new assignment')


def test_member_closes_before_its_first_assignment():
    with Lab() as lab:
        refusal = lab.fault(error('SyncGroup', 'NOT_COORDINATOR', 1000))
        # Before 2.3 the library aborts here with its sticky assignor.
        assignor = 'cooperative-sticky' if is_at_least(2, 3) else 'range'
        billing = Billing(lab, 'orders', partition_assignment_strategy=assignor)
        billing.meets(refusal)
        billing.close()
        same(billing.calls['assigned'], 0)


def test_member_closes_without_a_coordinator():
    with Lab(*SHORT_SESSIONS) as lab:
        billing = Billing(lab, 'orders', session_timeout_ms=3000)
        billing.until(lambda: billing.owned, 'an assignment')
        lab.fault({'crash': 'coordinator(billing)'})
        billing.close()
        same(billing.owned, set())
        lab.heal()
        lab.wait({'group': 'billing', 'state': 'empty'})


def test_assignment_that_changes_while_offsets_are_fetched_uses_the_right_ones():
    with Lab('--topic', 'orders', '--topic', 'refunds') as lab:
        fill(lab, 3)
        billing = Billing(lab)
        billing.reads(0, 1, 2)
        billing.commit(2)
        held = lab.fault(late('OffsetFetch'))
        billing.client.assign([TopicPartition('refunds', 0)])
        billing.meets(held)
        billing.client.assign([TopicPartition('refunds', 0), FIRST])
        lab.heal()
        billing.reads(2)


def test_offset_that_is_not_stable_yet_is_asked_for_again():
    with Lab('--topic', 'orders') as lab:
        fill(lab, 3)
        billing = Billing(lab)
        billing.reads(0, 1, 2)
        billing.commit(2)
        unstable = lab.fault(error('OffsetFetch', 'UNSTABLE_OFFSET_COMMIT', count=2))
        asked = [TopicPartition('orders', 0)]
        same([one.offset for one in billing.client.committed(asked, PATIENCE_S)], [2])
        lab.wait({'fault': unstable, 'fired': 2})


def test_subscription_by_pattern_takes_each_new_topic():
    with Lab() as lab:
        billing = Billing(lab, '^news-.*', topic_metadata_refresh_interval_ms=100)
        for number in range(1, 4):
            lab.fault({'create topic': {'name': f'news-{number}', 'partitions': 2}})
            billing.until(lambda: len(billing.owned) == 2 * number, 'the new partitions')


@with_each('range', 'roundrobin', 'cooperative-sticky')
def test_members_with_other_subscriptions_get_their_own_topics(assignor):
    with Lab('--topic', 'orders:2', '--topic', 'refunds:2') as lab:
        one, two = (Billing(lab, topic, name=topic, partition_assignment_strategy=assignor)
                    for topic in ('orders', 'refunds'))
        one.until(lambda: len(one.owned) == len(two.owned) == 2, 'both have partitions', two)
        same((one.owned, two.owned),
             ({('orders', 0), ('orders', 1)}, {('refunds', 0), ('refunds', 1)}))


def test_member_joins_after_a_metadata_call_and_quick_changes_of_its_mind():
    with Lab() as lab:
        fill(lab, 1)
        billing = Billing(lab, 'orders')
        for _ in range(5):
            billing.client.unsubscribe()
            billing.subscribe('orders')
        billing.client.list_topics('orders', PATIENCE_S)
        billing.reads(0)


def test_static_member_comes_back_without_a_rebalance():
    with Lab() as lab:
        generations = []
        for _ in range(2):
            billing = Billing(lab, 'orders', group_instance_id='one', session_timeout_ms=120_000)
            billing.until(lambda: billing.owned, 'an assignment')
            generations.append(lab.group()['generation'])
            billing.close()
        same(generations[1], generations[0])


def test_member_that_does_not_poll_leaves_and_joins_again():
    with Lab(*SHORT_SESSIONS) as lab:
        billing = Billing(lab, 'orders', session_timeout_ms=3000, max_poll_interval_ms=3000)
        billing.until(lambda: billing.owned, 'an assignment')
        lab.wait({'group': 'billing', 'state': 'empty'})
        fill(lab, 2)
        billing.until(lambda: billing.offsets == [0, 1], 'the records')
        check(KafkaError._MAX_POLL_EXCEEDED in billing.errors, billing.errors)


def test_table_names_just_the_tests_that_there_are():
    table = (ROOT / 'tests' / 'live' / 'lab_mock_cases.md').read_text()
    own = {name for name in (*globals(), *vars(lab_mock_later_cases)) if name.startswith('test_')}
    same(set(re.findall(r'\| [^|]*`(test_\w+)`[^|]*\|$', table, re.M)) ^ own,
         {'test_table_names_just_the_tests_that_there_are'})


if __name__ == '__main__':
    later = vars(lab_mock_later_cases) if is_at_least(2, 15) else {}
    if not later:
        print('left out: lab_mock_later_cases.py, which needs librdkafka 2.15')
    sys.exit(labs.main({**globals(), **later}, side_by_side=8))
