"""Tests that share a lab: a verdict with `topics` and `labels` is about one of them."""

import sys
import time

import labs
from labs import Lab, has, records, refusing, same, says, with_each
from wire_transactions import WireProducer

TOPICS = ('--topic', 't1-a', '--topic', 't2-a')
FIRST, SECOND = ({'topics': [f'{test}-*'], 'labels': [f'{test}-*']} for test in ('t1', 't2'))


@with_each('power loss', 'wipe')
def test_the_verdict_waits_for_the_servers_that_its_faults_have_hit(fault):
    with Lab(*TOPICS) as lab:
        lab.fault({'label': 't2-left', **refusing('REQUEST_TIMED_OUT', topic='t2-a')})
        lab.client().produce(records(10), topic='t1-a')
        lab.fault({'label': 't1-all', fault: 'brokers'})
        verdict = lab.judge(**FIRST)
        has(verdict, verdict='fail')
        has(verdict['counts'], lost=10)
        has(lab.status('t2-left'), state='on')


def test_a_server_that_another_test_keeps_down_stays_down():
    with Lab('--brokers', 5, '--topic', 't1-a') as lab:
        lab.client().produce(records(1), topic='t1-a')
        lab.fault({'label': 't2-down', 'crash': 'follower(t1-a-0)[0]'})
        lab.fault({'label': 't1-down', 'crash': 'follower(t1-a-0)[1]'})
        verdict = lab.judge(**FIRST)
        has(verdict, verdict='pass')
        says(verdict['report'], 'is not running')
        has(lab.status('t2-down'), state='on')


def test_a_loss_through_the_fault_of_another_test_is_no_pass():
    with Lab(*TOPICS) as lab:
        lab.client().produce(records(10), topic='t1-a')
        lab.fault({'label': 't1-none', 'optional': True, **refusing('REQUEST_TIMED_OUT')})
        lab.fault({'label': 't2-wipe', 'wipe': 'brokers'})
        verdict = lab.judge(**FIRST, quiesce={'within': '1s'})
        has(verdict, verdict='inconclusive')
        says(verdict['reasons'], 't1-a-0 has no leader, so a loss')


@with_each(('power loss', 'brokers', 'inconclusive'), ('crash', 'brokers', 'pass'),
           ('power loss', 'leader(orders-0)', 'pass'))
def test_a_verdict_without_healing_does_not_pass_while_a_loss_cannot_show(case):
    fault, target, verdict = case
    with Lab() as lab:
        lab.client().produce(records(10))
        lab.fault({fault: target})
        has(lab.judge(heal='none'), verdict=verdict)


def test_a_test_needs_no_fault_unless_one_has_had_no_verdict():
    with Lab(*TOPICS) as lab:
        lab.client().produce(records(1), topic='t2-a')
        lab.fault({'label': 't1-never', 'for': '1ms',
                   **refusing('REQUEST_TIMED_OUT', topic='t1-a')})
        time.sleep(0.05)
        says(lab.judge(**SECOND)['reasons'], 'there has been no fault "t2-*"')
        says(lab.judge(**FIRST)['reasons'], 'never fired')
        has(lab.judge(**SECOND), verdict='pass')
        says(lab.judge(**SECOND | {'labels': ['t3-*']})['reasons'], 'there has been no fault')


def test_a_partition_without_a_leader_fails_only_its_own_test():
    with Lab('--topic', 't2-a') as lab:
        lab.fault({'create topic': {'name': 't1-a', 'assignment': [[1]]}})
        lab.client().produce(records(1), topic='t1-a')
        lab.fault({'label': 't1-wipe', 'wipe': 'broker(1)'})
        has(lab.judge(**FIRST), verdict='fail')
        lab.client('other').produce(records(1), topic='t2-a')
        has(lab.judge(topics=['t2-*']), verdict='pass')


def test_a_client_that_got_no_further_than_its_handshake_belongs_to_its_own_test():
    with Lab('--topic', 't1-a') as lab:
        lab.client().produce(records(1), topic='t1-a')
        for test, verdict in ('t2', 'inconclusive'), ('t3', 'pass'):
            time.sleep(0.05)
            lab.fault({'create topic': {'name': f'{test}-a'}})
            if test == 't2':
                time.sleep(0.05)
                lab.client('t2-stuck').ask(1, 'ApiVersions', 0)
            has(lab.judge(topics=[f'{test}-*']), verdict=verdict)


def test_transactions_and_their_waits_count_for_the_topics_of_their_id():
    with Lab('--brokers', 1, *TOPICS) as lab:
        slow, quick = (WireProducer(lab.ports[1], name, name) for name in ('t1-a', 't2-a'))
        slow.write('a')
        lab.fault({'latency': {'api': 'EndTxn', 'by': '2500ms', 'count': 1}})
        slow.end(commit=False)
        for value in 'bc':
            quick.write(value)
            quick.end(commit=True)
        for topics, committed, aborted in (['t1-*'], 0, 1), (['t2-*'], 2, 0), (['t*'], 2, 1):
            counts = lab.judge(topics=topics)['counts']
            has(counts, **{'committed transactions': committed, 'aborted transactions': aborted})
            same(counts['seconds without commits'] >= 3, aborted == 1)


def test_a_limit_on_a_count_of_the_whole_lab_has_a_note():
    with Lab(*TOPICS) as lab:
        expect = {'at most': {'denied requests': 0, 'lost': 0}}
        says(lab.judge(topics=['t1-*'], expect=expect)['report'], 'their topics: denied requests\n')
        same('all tests in this lab' in lab.judge(expect=expect)['report'], False)


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
