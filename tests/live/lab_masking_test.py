"""Another client, a leader change or a topic's deletion must not change what the verdict finds."""

import struct
import sys
import time

import labs
from lab_handover_test import expect, turn
from lab_history_test import config, confluent_kafka, place, read
from lab_namesakes_test import observer
from lab_outputs_test import recreate
from labs import CLOSED, HIDE_ONE_REPLY, NOT_LEADER, Lab, has, records, says, with_each
from serving import eventually

TOPICS = ('--topic', 'orders', '--topic', 'payments', '--topic', 'refunds')


def listener(lab, name, *topics):
    consumer = confluent_kafka.Consumer(config(
        lab, name, group_id='billing', auto_offset_reset='earliest', enable_auto_commit=False,
        heartbeat_interval_ms=200))
    lab.at_end.callback(consumer.close)
    consumer.subscribe(list(topics))
    return consumer


def settle(lab, *consumers):
    def stable():
        for one in consumers:
            one.poll(0.05)
        group = lab.group()
        return (group.get('members') == len(consumers) and group['state'].lower() == 'stable'
                and all(one.assignment() for one in consumers))
    eventually(stable, 'a stable group')


def work(lab, consumer, topic):
    place(lab, range(5), topic)
    read(consumer, 5)
    consumer.commit(asynchronous=False)


def two_listeners(lab, names):
    orders, payments = listener(lab, names[0], 'orders'), listener(lab, names[1], 'payments')
    settle(lab, orders, payments)
    for _ in range(2):
        work(lab, orders, 'orders')
        work(lab, payments, 'payments')
    return orders, payments


def move_leader(lab, broker):
    lab.fault({'move leader': {'partition': 'orders-0', 'to': f'broker({broker})'}})
    eventually(lambda: lab.leader() == broker, 'another leader')


def limited(lab, name, limit=0):
    return lab.judge(expect={'at most': {name: limit}})


def test_members_with_one_client_id_keep_their_own_topics():
    with Lab(*TOPICS) as lab:
        two_listeners(lab, 'aa')
        lab.passes(acked=20, undelivered=0, lag=0)


def test_member_reads_for_its_group_after_another_with_its_client_id_has_left():
    with Lab(*TOPICS) as lab:
        worker, other = lab.client('app'), lab.client('app')
        worker.produce(records(5))
        member = worker.join(subscription=struct.pack('>hih6si', 0, 1, 6, b'orders', -1))
        other.ask_coordinator('billing', 'LeaveGroup', 1, MemberId='expelled')
        worker.fetch(0)
        worker.commit(member, 5)
        readers = [one['reader'] for one in lab.judge()['records']['consumers']]
        labs.same(readers, ['billing'])


@with_each('ab', 'aa')
def test_member_on_another_topic_does_not_hide_a_stopped_one(names):
    with Lab(*TOPICS) as lab:
        orders, payments = two_listeners(lab, names)
        orders.close()
        settle(lab, payments)
        place(lab, range(5))
        time.sleep(4)
        result = limited(lab, 'longest unread in orders', '3s')
        has(result, as_expected=False)
        says(result['report'], 'a member of group billing is gone')
        lab.fault({'delete records': {'partition': 'orders-0', 'before': 15}})
        eventually(lambda: lab.partition()['log_start'] == 15, 'the deletion')
        has(limited(lab, 'skipped'), as_expected=False)
        settle(lab, listener(lab, names[0], 'orders'), payments)
        has(limited(lab, 'longest unread in orders', '3s'), as_expected=False)


@with_each('ab', 'aa')
def test_redeployment_with_a_new_subscription_passes(names):
    with Lab(*TOPICS) as lab:
        orders, payments = two_listeners(lab, names)
        orders.close()
        settle(lab, payments)
        place(lab, range(5))
        time.sleep(4)
        settle(lab, listener(lab, names[0], 'refunds'), payments)
        has(limited(lab, 'longest unread in orders', '3s'), as_expected=True)


@with_each(None, 'key')
def test_deleted_topic_keeps_its_duplicates_and_its_successor_may_reuse_keys(unique):
    with Lab() as lab:
        shop = lab.client()
        lab.fault(HIDE_ONE_REPLY)
        shop.produce(records(1), gets=CLOSED)
        shop.produce(records(1))
        recreate(lab)
        shop.produce([('k0', 'new')])
        lab.passes(unique, acked=2, duplicates=1)


def test_deleted_topic_has_stored_what_was_sent_without_acks():
    with Lab() as lab:
        lab.client().write(records(1), acks=0)
        eventually(lambda: [one['offset'] for one in lab.records()] == [0], 'the record')
        recreate(lab)
        lab.passes()


@with_each((14, {'seek': 4}), (10, None))
def test_observer_does_not_take_the_commits_of_a_transaction(case):
    with Lab() as lab:
        watcher = observer(lab, 'observer', 0)
        for name, start, end in ('first', 0, 10), ('second', case[0], 20):
            place(lab, range(10))
            read(watcher, 10)
            turn(lab, name, start, end - start, 'in a transaction')
        expect(lab, case[1])


@with_each((10, 'inconclusive'), (5, 'pass'))
def test_seek_at_a_leader_change_is_in_doubt(case):
    with Lab() as lab:
        worker = lab.client('app')
        for first in 0, 5, 10:
            worker.produce(records(5, first))
        worker.fetch(0)
        move_leader(lab, lab.leader() % 3 + 1)
        worker.fetch(case[0])
        has(limited(lab, 'skipped'), verdict=case[1])


def test_return_to_a_former_leader_does_not_hide_reordering():
    with Lab() as lab:
        shop, home = lab.client(), lab.leader()
        lab.fault(labs.refusing('NOT_LEADER_OR_FOLLOWER', count=1))
        shop.produce(records(1), gets=NOT_LEADER)
        move_leader(lab, home % 3 + 1)
        shop.produce(records(1, 1))
        shop.produce(records(1))
        move_leader(lab, home)
        shop.produce(records(1, 2))
        lab.passes(acked=3, reordered=1)


@with_each(0, 1)
def test_producers_with_one_client_id_each_have_their_own_order(reordered):
    with Lab() as lab:
        one, other = lab.client(), lab.client()
        lab.fault({'filter': HIDE_ONE_REPLY['filter'] | {'messages': 'request'}})
        one.produce(records(1), gets=CLOSED)
        other.produce(records(1, 1))
        if reordered:
            one.produce(records(1, 2))
        one.produce(records(1))
        lab.passes(acked=2 + reordered, reordered=reordered)


def test_removed_records_are_skipped_by_a_stopped_group_that_assigns():
    with Lab() as lab:
        place(lab, range(10))
        turn(lab, 'worker', 0, 10)
        place(lab, range(10, 20))
        lab.fault({'delete records': {'partition': 'orders-0', 'before': 20}})
        eventually(lambda: lab.partition()['log_start'] == 20, 'the deletion')
        has(lab.judge()['counts'], skipped=10, lag=0)


def test_fetching_again_does_not_undo_an_early_commit():
    with Lab() as lab:
        worker = lab.client('app')
        for first in 0, 5, 10:
            worker.produce(records(5, first))
        worker.fetch(0)
        worker.commit({'GenerationIdOrMemberEpoch': -1}, 15)
        move_leader(lab, lab.leader() % 3 + 1)
        worker.fetch(5)
        has(lab.judge()['counts'], skipped=5, undelivered=0)


def test_verdict_on_some_topics_leaves_out_the_leaders_and_groups_of_others():
    with Lab(*TOPICS) as lab:
        work(lab, listener(lab, 'worker', 'orders'), 'orders')
        move_leader(lab, lab.leader() % 3 + 1)
        for topic, count in ('orders', 1), ('payments', 0):
            has(lab.judge(topics=[topic])['counts'], leader_changes=count, rebalances=count)


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
