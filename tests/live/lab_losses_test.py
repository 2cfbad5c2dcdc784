"""A consumer has read records that the log loses. New records get their offsets."""

import contextlib
import json
import pathlib
import sys
import tempfile

import labs
from lab_history_test import config, confluent_kafka, fetches_from, member, place, read
from labs import Lab, has, same, says, with_each
from serving import eventually

FRAGILE, SAFE = [[1, 2]], [[3]]


@contextlib.contextmanager
def lab_with_offsets_on(assignment):
    settings = {'min.insync.replicas': 1, 'unclean.leader.election.enable': True}
    topics = [{'name': 'orders', 'assignment': FRAGILE, 'config': settings},
              {'name': '__consumer_offsets', 'assignment': assignment, 'config': settings}]
    cluster = {'config': {'group.initial.rebalance.delay.ms': 0}}
    with tempfile.TemporaryDirectory() as folder:
        path = pathlib.Path(folder, 'case.json')
        path.write_text(json.dumps({'name': 'case', 'duration': '600s', 'cluster': cluster,
                                    'topics': topics}))
        with Lab(path) as lab:
            yield lab


def worker(lab, kind, reset='earliest'):
    settings = {'auto_offset_reset': reset, 'enable_auto_commit': False, 'fetch_wait_max_ms': 50,
                'reconnect_backoff_max_ms': 200}
    if kind == 'member':
        return member(lab, session_timeout_ms=10_000, **settings)
    consumer = confluent_kafka.Consumer(config(lab, 'billing', group_id='billing', **settings))
    consumer.assign([confluent_kafka.TopicPartition('orders', 0)])
    return consumer


def read_and_close(lab, kind, count, commits=True):
    consumer = worker(lab, kind)
    keys = read(consumer, count)
    if commits:
        consumer.commit(asynchronous=False)
    consumer.close()
    return keys


def kill(lab, broker):
    lab.fault([{'label': f'kill{broker}', 'crash': f'broker({broker})'},
               {'expire': f'kill{broker}.target'}])


def replace_the_last_three_of_five(lab, kind, commits):
    """`commits`: whether the consumer does so after the second record, and after the fifth."""
    place(lab, range(2))
    if commits[0]:
        read_and_close(lab, kind, 2)
    kill(lab, 2)
    lab.wait({'isr': 'orders-0', 'size': 1})
    place(lab, range(2, 5))
    read_and_close(lab, kind, 3 if commits[0] else 5, commits[1])
    kill(lab, 1)
    lab.call('DELETE', '/faults/kill2')
    eventually(lambda: lab.partition()['leader'] == 2, 'an unclean election')
    lab.heal()
    place(lab, range(5, 8))


@with_each(('member', (True, True)), ('assign', (True, True)), ('member', (False, True)),
           ('assign', (False, False)))
def test_a_position_that_was_lost_with_its_records_skips_nothing(case):
    kind, commits = case
    with lab_with_offsets_on(FRAGILE) as lab:
        replace_the_last_three_of_five(lab, kind, commits)
        has(lab.judge()['counts'], lost=3, skipped=0, undelivered=3)
        same(read_and_close(lab, kind, 3 if commits[0] else 5)[-3:], [5, 6, 7])
        has(lab.judge()['counts'], skipped=0, undelivered=0)


@with_each('member', 'assign')
def test_a_commit_that_outlasts_its_records_skips_the_new_ones(kind):
    with lab_with_offsets_on(SAFE) as lab:
        replace_the_last_three_of_five(lab, kind, (True, True))
        verdict = lab.judge()
        has(verdict['counts'], lost=3, skipped=3, undelivered=0)
        says(verdict['report'], 'log truncated')


@with_each('member', 'assign')
def test_a_successor_that_starts_at_the_end_skips_the_new_records(kind):
    with lab_with_offsets_on(FRAGILE) as lab:
        replace_the_last_three_of_five(lab, kind, (False, True))
        successor = worker(lab, kind, 'latest')
        fetches_from(successor, 1)
        place(lab, [8])
        same(read(successor, 1), [8])
        successor.commit(asynchronous=False)
        successor.close()
        verdict = lab.judge()
        has(verdict['counts'], skipped=3, undelivered=0)
        says(verdict['report'], 'offsets lost')


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
