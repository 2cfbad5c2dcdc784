"""A consumer that works through a backlog does not stall, but its records wait."""

import sys
import time

import labs
from lab_doubts_test import READS
from lab_producers_test import long_waits
from labs import Lab, has, records, same, says, with_each

UNREAD = 'longest unread'
TO_ORDERS = b'\0\0\0\0\0\1\0\6orders'
MAYBE_BUSY = 'may have been processing earlier ones'


def owner(lab):
    """A member that owns orders-0, and what names it in a commit."""
    worker = lab.client('worker')
    return worker, worker.join(subscription=TO_ORDERS + b'\xff' * 4,
                               assignment=TO_ORDERS + b'\0\0\0\1\0\0\0\0' + b'\xff' * 4)


def work(worker, member, offsets):
    for offset in offsets:
        time.sleep(0.1)
        worker.commit(member, offset)


def verdict_on(lab, limits):
    return lab.judge(expect={'at most': limits})


@with_each('commits', 'silent', 'one record', 'never resumes')
def test_pause_after_a_fetch(how):
    with Lab() as lab:
        worker, member = owner(lab)
        fetched = 1 if how == 'one record' else 60
        for batch in records(fetched), records(1, fetched):
            lab.client().produce(batch)
        worker.fetch(0)
        if how == 'commits':
            work(worker, member, range(1, 41))
        else:
            time.sleep(4)
        if how != 'never resumes':
            worker.fetch(fetched)
        verdict = verdict_on(lab, {READS: 2})
        has(verdict, as_expected=how == 'commits')
        same(verdict['verdict'] == 'inconclusive', how == 'silent')
        same(MAYBE_BUSY in verdict['report'], how == 'silent')
        same('the client sends no fetch' in verdict['report'],
             how in ('one record', 'never resumes'))
        says(verdict_on(lab, {UNREAD: '3s'})['report'], 'expected at most')


def test_commits_show_that_prefetched_records_wait():
    with Lab() as lab:
        worker, member = owner(lab)
        lab.client().produce(records(90))
        worker.fetch(0)
        work(worker, member, range(1, 41))
        says(verdict_on(lab, {UNREAD: '3s'})['report'], 'are in doubt', 'after it had fetched them')
        work(worker, member, range(41, 91))
        has(verdict_on(lab, {READS: 0, UNREAD: '300s'}), as_expected=True)


def test_one_late_commit_leaves_no_doubt():
    with Lab() as lab:
        worker, member = owner(lab)
        lab.client().produce(records(60))
        worker.fetch(0)
        time.sleep(3)
        work(worker, member, (10, 60))
        same('after it had fetched them' in lab.judge()['report'], False)


@with_each('ApiVersions', 'Metadata')
def test_reader_waits_for_its_former_leader_until_it_gets_metadata(api):
    with Lab('--topic', 'orders', '--set', 'broker.session.timeout.ms=3000') as lab:
        reader, former = lab.client('reader'), lab.leader()
        lab.client().produce(records(1))
        reader.fetch(0)
        other = next(broker for broker in lab.ports if broker != former)
        reader.ask(other, 'ApiVersions', 0)
        lab.fault({'pause': 'leader(orders-0)'})
        asked = [{'Topic': 'orders', 'Partitions': [{'FetchOffset': 1, 'PartitionMaxBytes': 1}]}]
        reader.send(former, 'Fetch', 4, Topics=asked)
        labs.eventually(lambda: lab.partition()['leader'] != former, 'a new leader')
        reader.connections.pop(former).socket.close()
        time.sleep(0.3)
        reader.ask(other, api, 0)
        lab.client().produce(records(1, 1))
        time.sleep(3)
        reader.fetch(1)
        same([cause['node'] for wait in long_waits(lab.judge(), 'without_reads')
              for cause in wait['causes'] if cause['why'] == 'no response'],
             [f'broker-{former}'] if api == 'ApiVersions' else [])


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
