"""Consumers that share a client.id: an observer must not hide what the worker has missed."""

import sys
import time

import labs
from lab_handover_test import JOINS, NO_MEMBER, STORED, half_read, turn
from lab_history_test import config, confluent_kafka, member, place, read
from labs import Lab, check, has, says, with_each
from serving import eventually

NOTE = 'several consumers read orders with the client.id'


def decided(lab, *limits):
    result = lab.judge(expect={'at most': dict.fromkeys(limits or ['skipped'], 0)})
    has(result, verdict='pass', as_expected=True)
    check(NOTE not in result['report'], result['report'])


def undecided(lab, records, *limits):
    for limit in limits or ('skipped', 'skipped of group billing', 'skipped in orders'):
        result = lab.judge(expect={'at most': {limit: 0}})
        has(result, verdict='inconclusive', as_expected=False)
        says(result['report'], f'{records} more are in doubt', NOTE, 'its own client.id')


def observer(lab, name, start, group='other'):
    consumer = confluent_kafka.Consumer(config(
        lab, name, group_id=group, enable_auto_commit=False, auto_offset_reset='earliest'))
    lab.at_end.callback(consumer.close)
    if start is JOINS:
        consumer.subscribe(['orders'])
    else:
        consumer.assign([confluent_kafka.TopicPartition('orders', 0, start)])
    return consumer


@with_each((STORED, 'first'), (STORED, 'second'), (JOINS, 'first'))
def test_observer_hides_the_gap_of_a_handover(case):
    for start in 14, 10:
        with Lab() as lab:
            half_read(lab, case[0])
            turn(lab, case[1], 0, 20, commits=False, group='other')
            turn(lab, case[1], start, 20 - start)
            undecided(lab, 4) if start == 14 else decided(lab)


@with_each(0, STORED, JOINS)
def test_observer_hides_the_seek_of_a_member(start):
    for seeks in True, False:
        with Lab() as lab:
            place(lab, range(10))
            worker = member(lab, 'app', auto_offset_reset='earliest', enable_auto_commit=False)
            read(worker, 10)
            worker.commit(asynchronous=False)
            worker.pause(worker.assignment())
            time.sleep(1.5)  # its last fetch returns
            place(lab, range(10))
            read(observer(lab, 'app', start), 20)
            worker.resume(worker.assignment())
            if seeks:
                worker.seek(confluent_kafka.TopicPartition('orders', 0, 14))
            read(worker, 6 if seeks else 10)
            worker.commit(asynchronous=False)
            undecided(lab, 4) if seeks else decided(lab, 'skipped', 'undelivered of group billing')
            worker.close()


@with_each(0, 15)
def test_observer_hides_the_seek_of_a_consumer_without_a_group(start):
    """From the end of the log it fetches none of the records, and yet moves the position."""
    for second in 10, 5:
        with Lab() as lab:
            worker, watcher = lab.client('app'), lab.client('app')
            for first in 0, 5, 10:
                worker.produce(labs.records(5, first))
            worker.fetch(0)
            watcher.fetch(start, bytes_max=1 << 20 if start == 0 else 1)
            worker.fetch(second, bytes_max=1 << 20)
            undecided(lab, 5, 'skipped', 'skipped of client app') if second == 10 else decided(lab)


def test_observer_hides_a_commit_past_unread_records():
    with Lab() as lab:
        worker, watcher = lab.client('app'), lab.client('app')
        for first in 0, 5:
            worker.produce(labs.records(5, first))
        worker.fetch(0)
        watcher.fetch(0, bytes_max=1 << 20)
        worker.commit(NO_MEMBER, 5)
        decided(lab)
        undecided(lab, 5, 'undelivered')
        worker.commit(NO_MEMBER, 10)
        undecided(lab, 5)


def test_observer_that_commits_for_its_own_group_hides_nothing():
    with Lab() as lab:
        half_read(lab)
        turn(lab, 'first', 0, 20, group='other')
        turn(lab, 'first', 14, 6)
        undecided(lab, 4, 'skipped of group billing')


@with_each(STORED, JOINS)
def test_restarts_and_leader_changes_leave_no_doubt(start):
    with Lab() as lab:
        half_read(lab, start)
        turn(lab, 'first', start, 10, commits=False)
        worker = observer(lab, 'first', start, 'billing')
        read(worker, 10)
        for _ in range(2):
            before = lab.leader()
            lab.fault({'move leader': {'partition': 'orders-0',
                                       'to': 'random(follower(orders-0))'}})
            labs.eventually(lambda old=before: lab.leader() != old, 'another leader')
            place(lab, range(5))
            read(worker, 5)
            worker.commit(asynchronous=False)
        decided(lab, 'skipped', 'undelivered')


def test_consumer_that_returns_to_a_leader_or_rewinds_at_a_new_one_leaves_no_doubt():
    with Lab() as lab:
        worker, home = lab.client('app'), lab.leader()

        def move(broker):
            old = lab.leader()
            lab.fault({'move leader': {'partition': 'orders-0', 'to': f'broker({broker})'}})
            labs.eventually(lambda: lab.leader() == broker, 'another leader')
            asked = [{'Topic': 'orders', 'Partitions': [{'FetchOffset': position}]}]
            labs.eventually(lambda: labs.wire.errors_in(worker.ask(old, 'Fetch', 4, Topics=asked)),
                            'a refusal')

        position = 0
        for rewind in 0, 0, 10:
            if position:
                move(home % 3 + 1)
                if not rewind:
                    worker.fetch(position)
                    move(home)
            worker.produce(labs.records(5, position))
            worker.fetch(position - rewind, bytes_max=1 << 20)
            position += 5
            worker.fetch(position)
            worker.commit(NO_MEMBER, position)
        decided(lab, 'skipped', 'undelivered')


def test_members_with_one_id_that_hand_partitions_over_leave_no_doubt():
    with Lab('--topic', 'orders:2') as lab:
        settings = {'auto_offset_reset': 'earliest', 'heartbeat_interval_ms': 200}
        place(lab, range(10), partitions=2)
        one = member(lab, 'app', **settings)
        read(one, 10)
        two = member(lab, 'app', **settings)
        labs.eventually(lambda: [len(c.poll(0.05) or c.assignment()) for c in (one, two)] == [1, 1],
                        'a partition each')
        place(lab, range(10), partitions=2)
        read(one, 5), read(two, 5)
        two.close()
        place(lab, range(10), partitions=2)
        read(one, 10)
        one.close()
        decided(lab, 'skipped', 'undelivered', 'lag')


def test_the_note_names_the_limit_of_client_ids():
    with Lab() as lab:
        hand = lab.client()
        for number in range(1000):
            hand.name = f'id-{number}'
            hand.ask(1, 'ApiVersions', 0)
            hand.close()
        half_read(lab, STORED)
        turn(lab, 'observer', 0, 20, commits=False, group='other')
        turn(lab, 'second', 14, 6)
        report = lab.judge()['report']
        says(report, NOTE, 'all client ids after the first 1000')
        check('its own client.id' not in report, report)


def test_observer_after_a_leader_change_repeats_nothing_for_certain():
    with Lab() as lab:
        place(lab, range(10))
        worker = member(lab, 'app', auto_offset_reset='earliest', enable_auto_commit=False)
        read(worker, 10)
        worker.commit(asynchronous=False)
        first = lab.leader()
        lab.fault({'stop': f'broker({first})'})
        eventually(lambda: lab.leader() != first, 'another leader')
        read(observer(lab, 'app', 0), 10)
        has(lab.judge()['counts'], delivered_twice=0, possibly_delivered_twice=10)
        worker.close()


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
