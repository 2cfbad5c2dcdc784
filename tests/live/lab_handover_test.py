"""Skips, repeats and lag of a group where its consumers start or take turns, also with assign()."""

import collections
import json
import sys
import tempfile
import time

import labs
from lab_history_test import config, confluent_kafka, fetches_from, member, place, read
from labs import Lab, has, program, same, with_each
from serving import PATIENCE_S, eventually

STORED = confluent_kafka.OFFSET_STORED
JOINS = None
NO_MEMBER = {'GenerationIdOrMemberEpoch': -1}


def turn(lab, name, start, count, commits=True, group='billing', stays_s=0):
    """Reads to the end of the log, and closes."""
    consumer = confluent_kafka.Consumer(config(
        lab, name, group_id=group, enable_auto_commit=False, auto_offset_reset='earliest'))
    if start is JOINS:
        consumer.subscribe(['orders'])
    else:
        consumer.assign([confluent_kafka.TopicPartition('orders', 0, start)])
    read(consumer, count)
    if stays_s:
        consumer.poll(stays_s)
    if commits == 'in a transaction':
        writer = confluent_kafka.Producer(config(lab, 'writer', transactional_id='writer'))
        writer.init_transactions(PATIENCE_S)
        writer.begin_transaction()
        writer.send_offsets_to_transaction(consumer.position(consumer.assignment()),
                                           consumer.consumer_group_metadata())
        writer.commit_transaction(PATIENCE_S)
    elif commits:
        consumer.commit(asynchronous=False)
    consumer.close()


def half_read(lab, start=STORED):
    place(lab, range(10))
    turn(lab, 'first', start, 10)
    place(lab, range(10))


def tool(lab, command):
    program(*command.split(), '--bootstrap-server', lab.bootstrap)


def expect(lab, skipped=None, twice=0, possibly=0):
    limits = {'skipped of group billing': 0, 'delivered twice of group billing': 0}
    result = lab.judge(expect={'at most': limits})
    reasons = sum((collections.Counter(row['skip_reasons'])
                   for row in result['records']['consumers']), collections.Counter())
    counts = result['counts']
    same((dict(reasons), counts['delivered twice'], counts['possibly delivered twice']),
         (skipped or {}, twice, possibly))
    has(result, as_expected=not (skipped or twice or possibly))


@with_each((STORED, 'first'), (STORED, 'second'), (JOINS, 'first'), (JOINS, 'second'))
def test_successor_that_starts_past_the_commit_skips_records(case):
    with Lab() as lab:
        half_read(lab, case[0])
        turn(lab, case[1], 14, 6)
        expect(lab, {'seek': 4})
    with Lab() as lab:
        half_read(lab, case[0])
        turn(lab, case[1], 14, 6, group='other')
        has(lab.judge()['counts'], skipped=0)


@with_each(STORED, JOINS)
def test_successor_that_starts_before_the_commit_repeats_records(first):
    for commits in True, 'in a transaction':
        with Lab() as lab:
            half_read(lab, first)
            turn(lab, 'second', 3, 17, commits)
            expect(lab, twice=7)


@with_each((STORED, STORED), (STORED, JOINS), (JOINS, STORED))
def test_consumers_that_take_turns_skip_nothing(starts):
    with Lab() as lab:
        for i in range(4):
            place(lab, range(5))
            turn(lab, 'ab'[i % 2], starts[i % 2], 5)
        expect(lab)


def test_gap_counts_once_when_the_predecessor_returns():
    with Lab() as lab:
        half_read(lab)
        turn(lab, 'second', 14, 6)
        place(lab, range(5))
        turn(lab, 'first', STORED, 5)
        expect(lab, {'seek': 4})


def test_gap_that_is_read_later_is_no_skip():
    with Lab() as lab:
        half_read(lab)
        turn(lab, 'second', 14, 6)
        tool(lab, 'groups reset-offsets billing --to-offset 10 --execute')
        turn(lab, 'third', STORED, 10)
        expect(lab, twice=6)


def test_consumer_that_ends_before_its_first_commit_leaves_a_doubt():
    with Lab() as lab:
        half_read(lab)
        turn(lab, 'second', STORED, 10, commits=False)
        turn(lab, 'third', STORED, 10)
        expect(lab, possibly=10)


@with_each(STORED, JOINS)
def test_observer_does_not_hide_what_a_reset_skips(first):
    with Lab() as lab:
        half_read(lab, first)
        turn(lab, 'observer', 0, 20, commits=False, group='other')
        tool(lab, 'groups reset-offsets billing --to-latest --execute')
        expect(lab, {'offsets reset': 10})


def test_offsets_of_a_deleted_group_are_not_reported_as_expired():
    with Lab() as lab:
        half_read(lab, JOINS)
        tool(lab, 'groups delete billing')
        consumer = member(lab, 'second')
        fetches_from(consumer, 1)
        place(lab, range(3))
        read(consumer, 3)
        consumer.close()
        expect(lab, {'offsets deleted': 10})


@with_each(JOINS, STORED)
def test_fault_that_resets_offsets_skips_or_repeats_records(start):
    for end, count, skipped, twice in ('latest', 3, 10, 0), ('earliest', 23, 0, 10):
        with Lab() as lab:
            half_read(lab, start)
            lab.fault({'reset offsets': {'group': 'billing', 'topic': 'orders', 'to': end}})
            place(lab, range(3))
            turn(lab, 'second', start, count)
            expect(lab, {'offsets reset': skipped} if skipped else None, twice)


def exported_run(lab):
    with tempfile.NamedTemporaryFile('w', suffix='.json') as file:
        json.dump(lab.call('GET', '/scenario'), file)
        file.flush()
        return json.loads(program('run', file.name, '--json').stdout)


@with_each('first', 'second')
def test_exported_scenario_repeats_a_reset(successor):
    with Lab() as lab:
        place(lab, range(10))
        turn(lab, 'first', JOINS, 10, stays_s=1.5)  # a simulated member may take longer to join
        for _ in range(2):
            lab.fault({'reset offsets': {'group': 'billing', 'topic': 'orders'}})
            turn(lab, successor, JOINS, 10, stays_s=1.5)
        expect(lab, twice=20)
        result = exported_run(lab)
        same((result['faults_without_effect'], result['counts']['delivered twice']), ([], 20))


def test_exported_scenario_repeats_the_refusal_of_a_reset():
    with Lab() as lab:
        place(lab, range(10))
        consumer = confluent_kafka.Consumer(config(
            lab, 'first', group_id='billing', auto_offset_reset='earliest'))
        consumer.subscribe(['orders'])
        read(consumer, 10)
        lab.fault({'at': '1s', 'reset offsets': {'group': 'billing', 'topic': 'orders'}})
        eventually(lambda: 'has members' in str(lab.call('GET', '/faults')), 'a refusal')
        labs.says(str(exported_run(lab)), 'the group has members')
        consumer.close()


def test_tool_is_not_blamed_for_deleted_records_and_is_not_exported():
    with Lab() as lab:
        half_read(lab, JOINS)
        lab.fault({'delete records': {'partition': 'orders-0', 'before': 14}})
        tool(lab, 'groups reset-offsets billing --to-latest --execute')
        expect(lab, {'offset out of range': 4, 'offsets reset': 6})
        labs.says(lab.call('GET', '/scenario')['story'], 'committed for group billing')


def test_first_offsets_from_a_tool_do_not_make_an_observer_part_of_the_group():
    for start, count, skipped in (JOINS, 8, None), (5, 5, {'seek': 3}):
        with Lab() as lab:
            place(lab, range(10))
            turn(lab, 'observer', 0, 10, commits=False, group='other')
            lab.client('tool').commit(NO_MEMBER, 2)
            turn(lab, 'first', start, count)
            expect(lab, skipped)


def test_offset_of_a_deleted_topic_skips_records_of_the_new_one():
    with Lab() as lab:
        half_read(lab)
        tool(lab, 'topics delete orders')
        tool(lab, 'topics create orders')
        eventually(lab.leader, 'a leader')
        place(lab, range(15))
        turn(lab, 'second', 10, 5)
        expect(lab, {'seek': 10})


@with_each('first', 'second')
def test_restart_at_latest_before_the_first_commit_skips_records(successor):
    with Lab() as lab:
        place(lab, range(10))
        turn(lab, 'first', STORED, 10, commits=False)
        place(lab, range(4))
        hand = lab.client(successor)
        hand.ask_coordinator('billing', 'OffsetFetch', 3,
                             Topics=[{'Name': 'orders', 'PartitionIndexes': [0]}])
        place(lab, range(1))
        hand.fetch(14)
        hand.commit(NO_MEMBER, 15)
        expect(lab, {'no committed offset and auto.offset.reset=latest': 4})


def test_partition_without_a_commit_lags_unless_its_topic_is_only_observed():
    with Lab('--topic', 'wide:2') as lab:
        place(lab, range(10), 'wide', 2)
        place(lab, range(3))
        consumer = confluent_kafka.Consumer(
            config(lab, 'first', group_id='billing', enable_auto_commit=False))
        at = confluent_kafka.TopicPartition
        consumer.assign([at('wide', 0, 0), at('wide', 1, 0), at('orders', 0, 0)])
        read(consumer, 13)
        for partition, lag in (0, 5), (1, 0):
            consumer.commit(offsets=[at('wide', partition, 5)], asynchronous=False)
            has(lab.judge()['counts'], lag=lag)
            lab.wait({'group': 'billing', 'lag': lag})
            if lag:
                until = {'until': {'group': 'billing', 'lag': 4}, 'within': '100ms'}
                lab.refuses(409, 'POST', '/wait', until, saying='its lag is 5')
        consumer.close()


@with_each(STORED, JOINS)
def test_greatest_lag_includes_the_backlog_before_the_first_commit(start):
    with Lab() as lab:
        place(lab, range(30))
        turn(lab, 'first', start, 30)
        has(lab.judge()['counts'], greatest_lag=30, lag=0)


def test_greatest_lag_leaves_out_records_before_the_start_of_the_group():
    with Lab() as lab:
        place(lab, range(30))
        turn(lab, 'first', 26, 4)
        turn(lab, 'second', 0, 30)
        has(lab.judge()['counts'], greatest_lag=4)


def test_pattern_skips_the_first_records_of_a_new_topic():
    with Lab() as lab:
        place(lab, range(3))
        consumer = confluent_kafka.Consumer(config(
            lab, 'first', group_id='billing', topic_metadata_refresh_interval_ms=200))
        consumer.subscribe(['^orders.*'])
        fetches_from(consumer, 1)
        lab.fault({'error code': {'api': 'ListOffsets', 'error': 'OFFSET_NOT_AVAILABLE'}})
        tool(lab, 'topics create orders-eu')
        place(lab, range(7), 'orders-eu')
        lab.heal()
        eventually(lambda: consumer.poll(0.1) or lab.judge()['counts']['skipped'], 'a skip')
        expect(lab, {'no committed offset and auto.offset.reset=latest': 7})
        consumer.close()


def log_start(lab, partition):
    monitor = confluent_kafka.Consumer(config(lab, 'monitor', group_id='monitor'))
    offsets = monitor.get_watermark_offsets(confluent_kafka.TopicPartition('orders', partition))
    monitor.close()
    return offsets[0]


@with_each(('first', False), ('second', False), ('first', True))
def test_restart_at_latest_skips_records_of_a_partition_that_is_never_committed(case):
    successor, deleted = case
    with Lab('--topic', 'orders:2') as lab:
        for name, reset in ('first', 'earliest'), (successor, 'latest'):
            consumer = confluent_kafka.Consumer(config(
                lab, name, group_id='billing', enable_auto_commit=False, auto_offset_reset=reset))
            consumer.assign([confluent_kafka.TopicPartition('orders', one) for one in (0, 1)])
            fetches_from(consumer, 2)
            place(lab, [0], partitions=2)
            read(consumer, 1)
            consumer.commit(asynchronous=False)
            consumer.close()
            if reset == 'earliest':
                place(lab, [1, 3, 5], partitions=2)
            if reset == 'earliest' and deleted:
                lab.fault({'delete records': 'orders-1'})
                eventually(lambda: log_start(lab, 1) == 3, 'the deletion')
        same(lab.judge()['counts']['skipped'], 3)


@with_each(False, True)
def test_records_wait_for_former_members_only_until_a_successor_assigns_them(deleted):
    with Lab() as lab:
        place(lab, range(3))
        turn(lab, 'first', JOINS, 3)
        if deleted:
            tool(lab, 'groups delete billing')
        successor = confluent_kafka.Consumer(config(
            lab, 'second', group_id='billing', enable_auto_commit=False))
        successor.assign([confluent_kafka.TopicPartition('orders', 0, 3)])
        fetches_from(successor, 1)
        began = time.monotonic()
        while time.monotonic() - began < 6:
            place(lab, [0])
            read(successor, 1)
            successor.commit(asynchronous=False)
        limits = {'longest unread': '4s', 'seconds without reads': 4}
        has(lab.judge(expect={'at most': limits}), as_expected=True)
        successor.close()
        # A new member is waited for again.
        idle = member(lab, 'third')
        fetches_from(idle, 1)
        idle.close()
        place(lab, [0])
        time.sleep(4.5)
        has(lab.judge(expect={'at most': limits}), verdict='pass', as_expected=False)


def test_deleted_group_is_not_rebalancing():
    with Lab() as lab:
        place(lab, range(3))
        turn(lab, 'first', JOINS, 3)
        tool(lab, 'groups delete billing')
        again = confluent_kafka.Consumer(config(
            lab, 'first', group_id='billing', enable_auto_commit=False))
        again.assign([confluent_kafka.TopicPartition('orders', 0, 3)])
        fetches_from(again, 1)
        place(lab, range(3))
        read(again, 3)
        time.sleep(2.5)
        same('is rebalancing' in lab.judge()['report'], False)
        again.close()


def test_wait_before_a_handover_to_assign_counts():
    with Lab() as lab:
        half_read(lab, JOINS)
        time.sleep(3)
        turn(lab, 'second', STORED, 10)
        has(lab.judge(expect={'at most': {'longest unread': '2s'}}),
            verdict='pass', as_expected=False)


def test_observer_of_another_group_with_the_same_client_id_skips_nothing():
    with Lab() as lab:
        half_read(lab)
        observer = confluent_kafka.Consumer(config(
            lab, 'first', group_id='tail', enable_auto_commit=False, auto_offset_reset='latest'))
        observer.assign([confluent_kafka.TopicPartition('orders', 0)])
        fetches_from(observer, 1)
        observer.close()
        has(lab.judge()['counts'], skipped=0, lag=10)


@with_each(0, 3)
def test_tool_that_sets_the_first_offset_for_assign_is_no_reader(later):
    with Lab() as lab:
        place(lab, range(10))
        lab.client('tool').commit(NO_MEMBER, 0)
        turn(lab, 'first', STORED, 10)
        place(lab, range(later))
        has(lab.judge()['counts'], skipped=0, undelivered=later, lag=later)


@with_each(*((start, later) for start in (STORED, JOINS) for later in (0, 3)))
def test_records_after_a_handover_are_undelivered_once_and_only_if_nobody_got_them(case):
    start, later = case
    with Lab() as lab:
        half_read(lab, start)
        turn(lab, 'second', STORED, 10)
        place(lab, range(later))
        has(lab.judge()['counts'], skipped=0, undelivered=later, lag=later)


def test_observer_without_a_commit_is_no_successor():
    with Lab() as lab:
        half_read(lab)
        turn(lab, 'second', STORED, 10, commits=False)
        has(lab.judge()['counts'], undelivered=10, lag=10)


def test_seek_past_the_first_offset_that_a_tool_has_set():
    with Lab() as lab:
        place(lab, range(10))
        lab.client('tool').commit(NO_MEMBER, 0)
        turn(lab, 'first', 5, 5)
        expect(lab, {'seek': 5})


def test_commit_that_is_taken_back_after_a_successor_has_started_there():
    with Lab() as lab:
        half_read(lab, JOINS)
        lab.client('tool').commit(NO_MEMBER, 20)
        place(lab, range(5))
        turn(lab, 'second', JOINS, 5)
        lab.client('tool').commit(NO_MEMBER, 22)
        has(lab.judge()['counts'], skipped=10)


def test_successor_names_a_commit_beyond_the_end():
    with Lab() as lab:
        place(lab, range(10))
        turn(lab, 'first', STORED, 10)
        lab.client('first').commit(NO_MEMBER, 11)
        place(lab, range(10))
        turn(lab, 'second', STORED, 9)
        expect(lab, {'committed beyond the end of the log': 1})


@with_each((True, 0), (False, 10))
def test_a_consumer_that_still_runs_hands_its_partition_over(case):
    commits, undelivered = case
    with Lab() as lab:
        place(lab, range(10))
        first = lab.client('first')
        first.fetch(0)
        first.commit(NO_MEMBER, 10)
        place(lab, range(10))
        turn(lab, 'second', STORED, 10, commits=commits)
        has(lab.judge()['counts'], undelivered=undelivered, skipped=0)


def test_commit_of_minus_one_is_no_expiry():
    with Lab() as lab:
        half_read(lab)
        hand = lab.client('first')
        hand.commit(NO_MEMBER, -1)
        hand.ask_coordinator('billing', 'OffsetFetch', 3,
                             Topics=[{'Name': 'orders', 'PartitionIndexes': [0]}])
        place(lab, range(1))
        hand.fetch(20)
        hand.commit(NO_MEMBER, 21)
        expect(lab, {'no committed offset and auto.offset.reset=latest': 10})


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
