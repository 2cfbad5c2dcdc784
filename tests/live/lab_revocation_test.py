"""What a group has got and still lags, when its members give up partitions and topics."""

import sys
import time

import labs
import wire
from lab_history_test import config, confluent_kafka, member
from lab_subscriptions_test import Member
from labs import Lab, has, records, same, with_each
from serving import eventually

NOTHING_MISSED = {'at most': {'skipped': 0, 'undelivered': 0}}


@with_each('stays', 'leaves', 'leaves and fetches on', 'leaves and is followed',
           'is joined', 'is joined, reconnects and fetches on')
def test_a_response_after_a_leave_or_in_a_rebalance_is_in_doubt(how):
    with Lab('--topic', 'a') as lab:
        one = Member(lab, 'x', 'a')
        for _ in range(3):
            one.heartbeat()
        one.hand.fetch(0, topic='a')
        if how.startswith('is joined'):
            Member(lab, 'y', 'a')
        if how.startswith('leaves'):
            one.epoch = -1
            one.heartbeat()
        lab.client().produce(records(3), topic='a')
        one.hand.fetch(0, topic='a')
        if 'reconnects' in how:
            one.hand.connections.pop(lab.leader('a')).socket.close()
        if how.endswith('fetches on'):
            one.hand.fetch(3, topic='a')
        if how.endswith('followed'):
            other = Member(lab, 'y', 'a')
            for _ in range(3):
                other.heartbeat()
            other.hand.fetch(0, topic='a')
        verdict = lab.judge(expect=NOTHING_MISSED)
        in_doubt = how in ('leaves', 'is joined')
        has(verdict, verdict='inconclusive' if in_doubt else 'pass')
        same('may have missed 3 records of a-0' in verdict['report'], in_doubt)


@with_each('classic', 'consumer')
def test_records_that_a_rebalance_loses_with_latest_are_no_pass(protocol):
    """Nothing is committed yet, so the next owners start behind what is written meanwhile."""
    with Lab('--topic', 'orders:2') as lab:
        options = {'auto_offset_reset': 'latest', 'group_protocol': protocol}
        written = []

        def revoked(_, partitions):
            if not written:
                time.sleep(0.02)
                for one in partitions:
                    lab.client().produce(records(10), index=one.partition)
                    written.append(one.partition)

        def poll_until(consumers, condition, what):
            eventually(lambda: [same(one.poll(0.05), None) for one in consumers] and condition(),
                       what)

        first = confluent_kafka.Consumer(config(lab, 'first', group_id='billing', **options))
        first.subscribe(['orders'], on_revoke=revoked)
        poll_until([first], lambda: len(first.assignment()) == 2, 'an assignment')
        same(first.poll(1), None)
        both = [first, member(lab, 'second', **options)]
        poll_until(both, lambda: all(len(one.assignment()) == 1 for one in both), 'a rebalance')
        for one in both:
            same(one.poll(1), None)
        has(lab.judge(expect=NOTHING_MISSED), as_expected=False)
        for one in both:
            one.close()


def lag_after(lab, api, version, **values):
    same(wire.errors_in(lab.client().ask(lab.group()['coordinator'], api, version, **values)),
         set())
    lab.wait({'group': 'billing', 'lag': 0}, within='10s')
    return lab.judge()['counts']['lag']


@with_each('the group', 'its offsets', 'the offsets of a former topic')
def test_a_cleanup_creates_no_lag(deleted):
    with Lab('--topic', 'a', '--topic', 'b') as lab:
        lab.client().produce(records(3), topic='b')
        one = Member(lab, 'x', 'ab')
        one.heartbeat()
        one.hand.fetch(0, topic='b')
        offsets = [{'Name': 'b', 'Partitions': [{'CommittedOffset': 3}]}]
        told = one.hand.ask_coordinator('billing', 'OffsetCommit', 9, Topics=offsets,
                                        MemberId=one.id, GenerationIdOrMemberEpoch=one.epoch)
        same(wire.errors_in(told), set())
        if deleted.endswith('topic'):
            one.heartbeat(['a'])
        else:
            one.leave()
        if deleted == 'the group':
            same(lag_after(lab, 'DeleteGroups', 1, GroupsNames=['billing']), 0)
        else:
            same(lag_after(lab, 'OffsetDelete', 0, GroupId='billing',
                           Topics=[{'Name': 'b', 'Partitions': [{'PartitionIndex': 0}]}]), 0)


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
