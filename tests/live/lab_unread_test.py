"""A limit on read stalls does not pass when the consumer is gone, hangs or never came."""

import math
import re
import sys
import time

import labs
from lab_doubts_test import READS, assigned, at, in_doubt, judged, leave_records_waiting
from lab_history_test import config, confluent_kafka, greet, member, place, read
from labs import Lab, has, records, same, says, with_each
from serving import PATIENCE_S, check, eventually

UNREAD = 'longest unread'
PREFETCHED = 'fetched records of orders and did not commit them'
COMMIT_DUE_S = 7
NO_MEMBER = {'GenerationIdOrMemberEpoch': -1}
DENIED = {'error code': {'api': 'OffsetCommit', 'error': 'GROUP_AUTHORIZATION_FAILED'}}
TO_ORDERS = b'\0\0' b'\0\0\0\1' b'\0\6orders' b'\0\0\0\0'  # a subscription in version 0


def by_hand(lab, **more):
    """A member that commits only when it is told to."""
    return member(lab, auto_offset_reset='earliest', enable_auto_commit=False, **more)


def await_note(lab, note):
    eventually(lambda: note in lab.judge()['report'], note)


def test_records_wait_for_a_group_that_has_left_as_in_a_simulation():
    with Lab() as lab:
        place(lab, range(3))
        billing = member(lab, auto_offset_reset='earliest')
        read(billing, 3)
        billing.close()
        place(lab, range(3))
        limit = {'at most': {UNREAD: '3s'}}
        eventually(lambda: 'expected at most' in lab.judge(expect=limit)['report'], 'a failure')
        has(judged(lab, 0), verdict='pass')


def test_stall_may_go_on_after_the_session_of_the_last_member():
    with Lab() as lab:
        place(lab, range(3))
        billing = member(lab, auto_offset_reset='earliest', group_instance_id='one',
                         session_timeout_ms=6000)
        read(billing, 3)
        billing.close()
        eventually(lambda: not lab.group()['members'], 'an empty group')
        leave_records_waiting(lab)
        in_doubt(lab, 1, 'the last member of group billing did not ask to leave')


def test_consumer_without_a_group_that_is_gone_may_have_crashed():
    with Lab() as lab:
        place(lab, range(3))
        reader = assigned(lab)
        read(reader, 3)
        reader.close()
        place(lab, range(3))
        await_note(lab, 'reader is gone')
        in_doubt(lab, 1)
        billing = by_hand(lab)
        read(billing, 6)
        billing.close()
        lab.verdict({'at most': {f'{READS} of group billing': lab.judge()['counts'][READS]}})


@with_each('hangs', 'recovers', 'closes', 'never commits', 'no member')
def test_prefetching_does_not_hide_an_application_that_stops_polling(how):
    with Lab() as lab:
        place(lab, range(6))
        billing = assigned(lab) if how == 'no member' else by_hand(lab)
        read(billing, 3)
        if how != 'never commits':
            billing.commit(asynchronous=False)
        if how == 'closes':
            billing.close()
        await_note(lab, PREFETCHED)
        if how == 'recovers':
            read(billing, 3)
            billing.commit(asynchronous=False)
        in_doubt(lab, 1, PREFETCHED)
        if how != 'closes':
            billing.close()


def test_automatic_commits_of_the_same_offset_are_no_progress():
    with Lab() as lab:
        lab.client().produce(records(6))
        billing = lab.client('billing')
        joined = billing.join(subscription=TO_ORDERS)
        billing.fetch(0)
        eventually(lambda: billing.commit(joined, 3) or PREFETCHED in lab.judge()['report'],
                   'a doubt')


def ask_to_commit(hand, joined, offset):
    """Whatever the response is."""
    offsets = [{'Name': 'orders', 'Partitions': [{'CommittedOffset': offset}]}]
    hand.ask_coordinator('billing', 'OffsetCommit', 5, Topics=offsets, **joined)


@with_each('member', 'no member')
def test_refused_commits_show_how_far_the_application_is(how):
    """Those of a tool do not."""
    with Lab() as lab:
        lab.client().produce(records(6))
        billing, tool = lab.client('billing'), lab.client('tool')
        joined = billing.join(subscription=TO_ORDERS) if how == 'member' else NO_MEMBER
        lab.fault(DENIED)
        billing.fetch(0)

        def doubted():
            ask_to_commit(billing, joined, 3)
            ask_to_commit(tool, NO_MEMBER, 6)
            return PREFETCHED in lab.judge(heal='none')['report']
        eventually(doubted, 'a doubt')


def test_refused_commit_of_all_records_leaves_no_doubt():
    with Lab() as lab:
        lab.client().produce(records(6))
        billing = lab.client('billing')
        joined = billing.join(subscription=TO_ORDERS)
        billing.fetch(0)
        await_note(lab, PREFETCHED)
        lab.fault(DENIED)
        ask_to_commit(billing, joined, 6)
        check(PREFETCHED not in lab.judge()['report'], 'a doubt')


def test_application_may_be_blocked_in_a_late_commit():
    with Lab() as lab:
        place(lab, range(6))
        billing = by_hand(lab)
        read(billing, 3)
        lab.fault({'latency': {'api': 'OffsetCommit', 'messages': 'response', 'count': 1,
                               'by': f'{COMMIT_DUE_S + 2}s'}})
        billing.commit(asynchronous=False)
        in_doubt(lab, 1, PREFETCHED)
        billing.close()


def test_hang_before_a_counted_stall_stays_in_doubt():
    """Each of the two is shorter than the time in which a commit is due."""
    with Lab() as lab:
        shop, billing = lab.client(), lab.client('billing')
        shop.produce(records(6))
        joined = billing.join(subscription=TO_ORDERS)
        billing.fetch(0)
        billing.commit(joined, 3)
        time.sleep(4)
        shop.produce(records(1))
        time.sleep(5)
        billing.fetch(6)
        billing.commit(joined, 7)
        in_doubt(lab, 1, PREFETCHED)


@with_each('first', 'second')
def test_records_wait_until_the_next_consumer_with_the_group_id(successor):
    with Lab() as lab:
        shop, first, second = lab.client(), lab.client('first'), lab.client(successor)
        shop.produce(records(3))
        first.fetch(0)
        first.commit(NO_MEMBER, 3)
        first.close()
        shop.produce(records(3))
        await_note(lab, 'first is gone')
        time.sleep(1)
        second.fetch(3)
        second.commit(NO_MEMBER, 6)
        second.close()
        in_doubt(lab, 1, 'first was gone')
        check('is gone' not in lab.judge()['report'], 'the wait goes on')
        has(lab.judge()['counts'], lag=0, undelivered=0)


def test_fetch_of_the_java_client_shows_that_its_application_has_polled():
    with Lab() as lab:
        lab.client().produce(records(3))
        for name, software in ('java', 'apache-kafka-java'), ('other', 'librdkafka'):
            hand = lab.client(name)
            greet(hand, software)
            hand.join(name, TO_ORDERS)
            hand.fetch(0)
            hand.fetch(3)
        await_note(lab, f'group other {PREFETCHED}')
        check('group java fetched' not in lab.judge()['report'], 'a doubt about the Java client')


@with_each('commits once', 'never commits', 'no member')
def test_consumer_that_reads_everything_and_closes_passes(how):
    """The log ends with a transaction's marker, which no application reads."""
    with Lab() as lab:
        shop = confluent_kafka.Producer(config(lab, 'shop', transactional_id='shop'))
        shop.init_transactions(PATIENCE_S)
        shop.begin_transaction()
        shop.produce('orders', 'goods', '0', partition=0)
        shop.commit_transaction(PATIENCE_S)
        billing = assigned(lab) if how == 'no member' else by_hand(lab)
        read(billing, 1)
        time.sleep(COMMIT_DUE_S + 2)
        if how == 'commits once':
            billing.commit(offsets=at(1), asynchronous=False)
        billing.close()
        time.sleep(2)
        lab.verdict({'at most': {READS: lab.judge()['counts'][READS]}})


def test_commit_just_before_the_verdict_leaves_no_doubt():
    with Lab() as lab:
        lab.client().produce(records(6))
        billing = lab.client('billing')
        joined = billing.join(subscription=TO_ORDERS)
        billing.fetch(0)
        await_note(lab, PREFETCHED)
        billing.commit(joined, 6)
        check(PREFETCHED not in lab.judge()['report'], 'a doubt')


@with_each(READS, UNREAD, f'partition-{READS}', f'{READS} of group billing')
def test_limit_on_reads_needs_a_consumer(count):
    """A tool that sets a group's offsets is none."""
    with Lab() as lab:
        place(lab, range(3))
        has(lab.judge(expect={'at most': {count: '60s'}}), verdict='inconclusive')
        lab.client('tool').commit(NO_MEMBER, 0)
        says(lab.judge(expect={'at most': {count: '60s'}})['reasons'], 'there is no consumer')
        lab.verdict({'at most': {'skipped': 0}})


def test_failed_limit_has_the_time_that_it_rounds_up():
    with Lab() as lab:
        place(lab, range(3))
        lab.fault({'error code': {'api': 'Fetch', 'from': 'client(billing)',
                                  'error': 'NOT_LEADER_OR_FOLLOWER'}})
        billing = by_hand(lab)
        eventually(lambda: billing.poll(0.05) or lab.judge(heal='none')['counts'][READS], 'a stall')
        verdict = lab.judge(heal='none', expect={'at most': {READS: 0}})
        saw = re.search(r'saw (\d+) \(([\d.]+) s, rounded up\)', verdict['report'])
        check(saw, verdict['report'])
        same([int(saw[1]), math.ceil(float(saw[2]))], [verdict['counts'][READS]] * 2)
        billing.close()


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
