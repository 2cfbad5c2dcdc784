"""Records that a reader passes before its first fetch of a partition."""

import sys

import labs
from lab_handover_test import expect
from lab_history_test import config, confluent_kafka, fetches_from, member, place, read
from labs import Lab, has, says, with_each
from serving import eventually

Partition = confluent_kafka.TopicPartition


@with_each(0, 3)
def test_member_commits_past_records_of_a_partition_without_a_position(older):
    with Lab('--topic', 'orders:2') as lab:
        place(lab, [1] * older, partitions=2)
        lab.fault({'error code': {'api': 'ListOffsets', 'partition': 'orders-1',
                                  'error': 'NOT_LEADER_OR_FOLLOWER'}})
        consumer = member(lab, enable_auto_commit=False, auto_offset_reset='earliest')
        eventually(lambda: consumer.poll(0.05) or consumer.assignment(), 'an assignment')
        place(lab, range(10), partitions=2)
        read(consumer, 5)
        consumer.commit(offsets=[Partition('orders', 1, older + 5)], asynchronous=False)
        consumer.close()
        expect(lab, {'committed before processing': 5})


@with_each(True, False)
def test_member_that_commits_an_offset_that_it_listed_skips_nothing(lists):
    def pause(consumer, partitions):
        consumer.assign(partitions)
        consumer.pause(partitions)

    with Lab() as lab:
        consumer = confluent_kafka.Consumer(config(
            lab, 'worker', group_id='billing', enable_auto_commit=False,
            auto_offset_reset='earliest'))
        consumer.subscribe(['orders'], on_assign=pause)
        eventually(lambda: consumer.poll(0.05) or consumer.assignment(), 'an assignment')
        place(lab, range(5))
        if lists:
            consumer.get_watermark_offsets(Partition('orders', 0))
        consumer.commit(offsets=[Partition('orders', 0, 5)], asynchronous=False)
        consumer.close()
        expect(lab, None if lists else {'committed before processing': 5})


@with_each(True, False)
def test_member_that_commits_the_listed_end_of_a_new_topic_has_started_there(lists):
    def pause(consumer, partitions):
        consumer.assign(partitions)
        consumer.pause(partitions)

    with Lab('--topic', 'old') as lab:
        consumer = confluent_kafka.Consumer(config(
            lab, 'worker', group_id='billing', enable_auto_commit=False,
            topic_metadata_refresh_interval_ms=200))
        consumer.subscribe(['^o.*'], on_assign=pause)
        eventually(lambda: consumer.poll(0.05) or consumer.assignment(), 'an assignment')
        lab.fault({'create topic': {'name': 'orders'}})
        lab.leader()
        place(lab, range(5))
        eventually(lambda: consumer.poll(0.05) or len(consumer.assignment()) == 2, 'both topics')
        if lists:
            consumer.get_watermark_offsets(Partition('orders', 0))
        consumer.commit(offsets=[Partition('orders', 0, 5)], asynchronous=False)
        consumer.close()
        expect(lab, {'no committed offset and auto.offset.reset=latest' if lists
                     else 'committed before processing': 5})


@with_each(True, False)
def test_reader_with_its_own_assignment_owes_all_of_an_added_partition(added):
    def turn(partitions, reset):
        consumer = confluent_kafka.Consumer(config(
            lab, 'worker', group_id='billing', enable_auto_commit=False, auto_offset_reset=reset))
        consumer.assign([Partition('orders', index) for index in range(partitions)])
        return consumer

    with Lab('--topic', 'orders:1' if added else 'orders:2') as lab:
        place(lab, range(3))
        first = turn(1, 'earliest')
        read(first, 3)
        first.commit(asynchronous=False)
        first.close()
        if added:
            lab.fault({'add partitions': {'topic': 'orders', 'partitions': 2}})
            lab.leader('orders', 1)
        place(lab, [1] * 5, partitions=2)
        second = turn(2, 'latest')
        fetches_from(second, 2)
        place(lab, [1], partitions=2)
        read(second, 1)
        second.commit(asynchronous=False)
        second.close()
        expect(lab, {'no committed offset and auto.offset.reset=latest': 5} if added else None)


@with_each(True, False)
def test_records_of_a_topic_that_a_consumer_may_have_waited_for_are_in_doubt(waits):
    with Lab('--topic', 'other') as lab:
        def start():
            return confluent_kafka.Consumer(config(lab, 'worker', group_id='billing'))
        # The wire does not show since when a consumer that has found its coordinator subscribes.
        if waits:
            consumer = start()
            consumer.committed([Partition('other', 0)])
        lab.fault({'create topic': {'name': 'orders'}})
        lab.leader('orders')
        place(lab, range(5))
        consumer = consumer if waits else start()
        consumer.subscribe(['orders'])
        fetches_from(consumer, 1)
        consumer.close()
        verdict = lab.judge(expect={'at most': {'skipped': 0}})
        has(verdict, verdict='inconclusive' if waits else 'pass')
        says(verdict['reasons'], '5 more are in doubt' if waits else '')


def test_earlier_process_with_the_same_client_id_leaves_no_trace():
    with Lab('--topic', 'other') as lab:
        first = confluent_kafka.Consumer(config(lab, 'billing', group_id='billing'))
        first.subscribe(['other'])
        fetches_from(first, 1)
        first.close()
        del first
        eventually(lambda: not lab.state()['clients'][0]['connections'], 'no connection')
        lab.fault({'create topic': {'name': 'orders'}})
        lab.leader('orders')
        place(lab, range(5))
        second = member(lab)
        fetches_from(second, 1)
        second.close()
        has(lab.judge(expect={'at most': {'skipped': 0}}), verdict='pass')


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
