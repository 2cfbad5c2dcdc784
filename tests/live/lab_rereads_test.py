"""Consumers that read again, change their way of reading, or meet a tool's commit."""

import sys
import time

import labs
from lab_handover_test import JOINS, NO_MEMBER, expect, turn
from lab_history_test import config, confluent_kafka, member, place, read
from lab_namesakes_test import observer
from labs import Lab, check, has
from serving import eventually

REFUSED = {'error code': {'api': 'Fetch', 'error': 'NOT_LEADER_OR_FOLLOWER', 'from': 'clients'},
           'for': '4s'}


def stall(lab):
    return lab.judge()['counts']['seconds without reads']


def test_stall_after_a_tool_has_reset_the_group():
    with Lab() as lab:
        place(lab, range(10))
        turn(lab, 'worker', JOINS, 10)
        lab.client('tool').commit(NO_MEMBER, 0)
        has(lab.judge()['counts'], skipped=0)
        lab.fault(REFUSED)
        turn(lab, 'worker', JOINS, 10)
        check(stall(lab) >= 3, stall(lab))


def test_stall_of_a_cache_that_restarts_from_the_beginning():
    with Lab() as lab:
        place(lab, range(10))
        for _ in range(2):
            turn(lab, 'cache', 0, 10, commits=False)
        has(lab.judge()['counts'], seconds_without_reads=0)
        lab.fault(REFUSED)
        turn(lab, 'cache', 0, 10, commits=False)
        check(stall(lab) >= 3, stall(lab))


def test_a_tool_does_not_make_an_observer_part_of_the_group():
    with Lab() as lab:
        place(lab, range(10))
        read(observer(lab, 'observer', 0), 10)
        lab.client('tool').commit(NO_MEMBER, 0)
        limits = {'at most': {'undelivered of group billing': 0}}
        has(lab.judge(expect=limits), as_expected=False)
        place(lab, range(5))
        turn(lab, 'worker', JOINS, 15)
        result = lab.judge(expect={**limits, 'at least': {'consumed of group billing': 1}})
        has(result['counts'], consumed_of_group_billing=15, undelivered_of_group_billing=0)


def test_an_application_may_commit_through_an_admin_client():
    with Lab() as lab:
        reader, admin = observer(lab, 'job', 0), lab.client('listener')
        for offset in 5, 10, 15:
            place(lab, range(5))
            read(reader, 5)
            admin.commit(NO_MEMBER, offset)
            result = lab.judge(expect={'at least': {'consumed of group billing': offset}})
            has(result, as_expected=True)
            has(result['counts'], undelivered=0)
        expect(lab)


def test_member_that_dies_behind_a_network_partition_gets_no_later_commit():
    with Lab() as lab:
        place(lab, range(10))
        first = member(lab, 'first', auto_offset_reset='earliest', enable_auto_commit=False,
                       session_timeout_ms=6000, heartbeat_interval_ms=500, socket_timeout_ms=1500)
        read(first, 10)
        first.commit(asynchronous=False)
        lab.fault({'cut': {'from': 'client(first)', 'to': 'brokers'}})
        eventually(lambda: not lab.group()['members'], 'an empty group')
        first.close()
        place(lab, range(10))
        turn(lab, 'second', 10, 10)
        has(lab.judge()['counts'], skipped=0)


def test_subscribe_after_assign_leaves_no_stall():
    with Lab() as lab:
        place(lab, range(10))
        worker = observer(lab, 'worker', 0, group='billing')
        read(worker, 10)
        worker.commit(asynchronous=False)
        worker.unassign()
        worker.subscribe(['orders'])
        eventually(lambda: worker.poll(0.1) or worker.assignment(), 'an assignment')
        worker.poll(1)
        place(lab, range(10))
        read(worker, 10)
        time.sleep(3)
        has(lab.judge()['counts'], seconds_without_reads=0)


def test_a_look_at_a_missing_offset_does_not_explain_a_later_seek():
    with Lab() as lab:
        place(lab, range(10))
        worker = confluent_kafka.Consumer(config(
            lab, 'worker', group_id='billing', enable_auto_commit=False,
            auto_offset_reset='earliest'))
        worker.subscribe(['orders'])
        read(worker, 10)
        worker.committed(worker.assignment())
        worker.pause(worker.assignment())
        time.sleep(1.5)  # its last fetch returns
        place(lab, range(15))
        worker.seek(confluent_kafka.TopicPartition('orders', 0, 20))
        worker.resume(worker.assignment())
        read(worker, 5)
        worker.close()
        expect(lab, {'seek': 10})


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
