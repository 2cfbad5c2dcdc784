"""Real clients and topics that are deleted, re-created or compacted; aborted records; refusals."""

import sys
import time

import labs
import wire
from labs import OUT_OF_RANGE, Lab, has, records, same, says, with_each
from serving import check, eventually
from wire_transactions import WireProducer

TOPICS = ('--topic', 'orders', '--topic', 'invoices')
COPIED = {'outputs': [{'from': 'orders', 'to': 'invoices'}]}
BEYOND_END, TOO_EARLY = 'committed beyond the end of the log', 'committed before processing'


def recreate(lab, topic='orders', **settings):
    lab.fault({'delete topic': topic})
    eventually(lambda: not lab.partition(topic), 'the topic is gone')
    lab.fault({'create topic': {'name': topic, **settings}})
    lab.leader(topic)


def fill(client, count, topic='orders'):
    for n in range(count):
        client.produce(records(1, n), topic=topic)


@with_each((['orders'], False), (['invoices'], False), (['orders', 'invoices'], True))
def test_outputs_are_decided_only_if_both_sides_start_anew(case):
    topics, decided = case
    with Lab(*TOPICS) as lab:
        shop = lab.client()
        for topic in 'orders', 'invoices':
            shop.produce(records(5), topic=topic)
        for topic in topics:
            recreate(lab, topic)
            shop.produce(records(5), topic=topic)
        verdict = lab.judge(expect=COPIED)
        has(verdict, as_expected=decided)
        says(verdict['reasons'], '' if decided else 'was deleted with its records')


@with_each(('aa', 1, 'exactly', 'inconclusive'), ('AAA', 1, 'at least', 'inconclusive'),
           ('AA', 1, 'at most', 'inconclusive'), ('AB', 2, 'exactly', 'inconclusive'),
           ('AB', 1, 'exactly', 'pass'), ('ba', 2, 'exactly', 'pass'),
           ('aab', 2, 'at least', 'pass'), ('A', 2, 'at most', 'pass'))
def test_repeated_output_does_not_hide_a_missing_one_with_its_key(case):
    outputs, deliveries, times, verdict = case
    with Lab(*TOPICS) as lab:
        worker = lab.client('worker')
        lab.client().produce([('k', 'a'), ('k', 'b')])
        for _ in range(deliveries):
            worker.fetch(0)
        worker.produce([('k', value) for value in outputs], topic='invoices')
        result = lab.judge(expect={'outputs': [COPIED['outputs'][0] | {'times': f'{times} once'}]})
        has(result, verdict=verdict, as_expected=verdict == 'pass')


@with_each(('invoice', False), ('dead-letters', True))
def test_output_topic_that_never_existed_is_named(case):
    topic, passes = case
    with Lab(*TOPICS) as lab:
        lab.client().produce(records(5))
        verdict = lab.judge(
            expect={'outputs': [{'from': 'orders', 'to': topic, 'times': 'at most once'}]})
        has(verdict, as_expected=passes)
        says(verdict['report'], f'there has been no topic "{topic}"')


@with_each((['a', 'z'], 'inconclusive', 'compaction of orders'), (['z'], 'pass', 'no output'))
def test_compacted_inputs_need_no_output_but_their_key_does(case):
    copied, verdict, reason = case
    with Lab(*TOPICS, '--set', 'log.cleaner.backoff.ms=100') as lab:
        lab.fault({'change config': {'topic': 'orders', 'config': {
            'cleanup.policy': 'compact', 'segment.ms': 100, 'min.cleanable.dirty.ratio': 0.01}}})
        shop, written = lab.client(), []

        def compacted():
            written.append(shop.produce([('a', 'v')]))
            time.sleep(0.15)
            return shop.fetch(0)['Records'][:8] != bytes(8)
        eventually(compacted, 'offset 0 is removed')
        shop.produce([('z', 'v')])
        shop.produce([(key, 'v') for key in copied], topic='invoices')
        result = lab.judge(expect=COPIED)
        has(result, verdict=verdict, as_expected=False)
        says(result['reasons'], reason)


@with_each((None, False, True, 'inconclusive', 'compaction of orders'),
           (None, False, False, 'pass', 'no output'), ('v', False, False, 'pass', 'no output'),
           (None, True, False, 'pass', 'no output'))
def test_a_deleted_key_may_be_gone_before_the_worker_starts(case):
    last, read, gone, verdict, reason = case
    with Lab(*TOPICS, '--set', 'log.cleaner.backoff.ms=100') as lab:
        lab.fault({'change config': {'topic': 'orders', 'config': {
            'cleanup.policy': 'compact', 'segment.ms': 100, 'min.cleanable.dirty.ratio': 0.01,
            'delete.retention.ms': 0 if gone else 86_400_000}}})
        shop = lab.client()
        for value in 'v', last:
            shop.produce([('a', value)])

        def compacted():
            for topic in 'orders', 'invoices':
                shop.produce([('z', 'v')], topic=topic)
            time.sleep(0.15)
            return int.from_bytes(shop.fetch(0)['Records'][:8]) > gone
        eventually(compacted, 'the value is removed, and the tombstone if it is to be gone')
        shop.fetch(1)
        if not read:
            lab.client('late').fetch(2)
        result = lab.judge(expect=COPIED)
        has(result, verdict=verdict, as_expected=False)
        says(result['reasons'], reason)


@with_each((4, 4, 0), (3, 3, 0), (None, 0, 6))
def test_consumer_that_stays_has_to_read_the_recreated_topic(case):
    position, skipped, undelivered = case
    with Lab() as lab:
        shop, reader = lab.client(), lab.client('reader')
        fill(shop, 4)
        reader.fetch(0, bytes_max=1 << 20)
        recreate(lab)
        fill(shop, 6)
        if position:
            reader.fetch(position, bytes_max=1 << 20)
        has(lab.judge()['counts'], skipped=skipped, undelivered=undelivered)


@with_each(1, 6)
def test_fetch_session_keeps_its_position_in_the_recreated_topic(batches):
    with Lab('--brokers', 1, '--topic', 'orders') as lab:
        shop, reader = lab.client(), lab.client('reader')

        def fetch(session, epoch, *offsets):
            asked = [{'FetchOffset': one, 'PartitionMaxBytes': 1 << 20} for one in offsets]
            return reader.ask(1, 'Fetch', 7, SessionId=session, SessionEpoch=epoch,
                              Topics=[{'Topic': 'orders', 'Partitions': asked}] if asked else [])

        fill(shop, 4)
        session = fetch(0, 0, 0)['SessionId']
        fetch(session, 1, 4)
        recreate(lab, assignment=[[1]])
        for first in range(batches):
            shop.produce(records(6 // batches, first))
        check(fetch(session, 2)['Responses'][0]['Partitions'][0]['Records'], 'records follow')
        verdict = lab.judge()
        has(verdict['counts'], skipped=4, consumed=6)
        says(verdict['report'], 'position kept from a deleted topic')


def test_member_owns_its_partition_in_the_recreated_topic():
    with Lab() as lab:
        reader = lab.client('reader')
        topics = b'\0\0\0\0\0\1\0\6orders'
        reader.join(subscription=topics + b'\xff' * 4,
                    assignment=topics + b'\0\0\0\1\0\0\0\0' + b'\xff' * 4)
        recreate(lab)
        lab.client().produce(records(1))
        time.sleep(1.5)
        reader.fetch(0)
        says(lab.judge()['report'], 'the client sends no fetch')


def test_note_names_the_part_that_repeats():
    with Lab() as lab:
        lab.client().produce([('a', 'v', ('id', '42')), ('b', 'v', ('id', '42')), ('a', None)])
        for unique, note in (('header:id', 'header id "42" is in'), ('value', 'value "v" is in'),
                             ('key', 'one of them is a tombstone')):
            says(lab.judge(unique=unique)['report'], note)


@with_each((0, ['billing']), (1, []))
def test_aborted_record_lists_the_groups_that_got_it(case):
    isolation, groups = case
    with Lab('--brokers', 1, '--topic', 'orders') as lab:
        bank, reader = WireProducer(lab.ports[1], 'bank', 'orders'), lab.client('reader')
        bank.write('value')
        bank.end(False)
        eventually(lambda: lab.partition()['high_watermark'] == 2, 'the marker')
        member = reader.join()
        topics = [{'Topic': 'orders', 'Partitions': [{'PartitionMaxBytes': 1 << 20}]}]
        reader.ask(1, 'Fetch', 4, IsolationLevel=isolation, Topics=topics)
        reader.commit(member, 2)
        has(lab.records()[0], transaction='aborted', groups=groups)


def test_fenced_producer_has_a_note():
    with Lab('--brokers', 1, '--topic', 'orders') as lab:
        old = WireProducer(lab.ports[1], 'bank', 'orders')
        WireProducer(lab.ports[1], 'bank', 'orders')
        check('has not committed since' not in lab.judge()['report'], 'nothing was refused')
        old.add_partition(errors={90})
        says(lab.judge()['report'], 'got PRODUCER_FENCED for bank and has not committed since')


def test_consumer_that_has_closed_need_not_read_the_recreated_topic():
    with Lab() as lab:
        shop, reader = lab.client(), lab.client('reader')
        fill(shop, 4)
        reader.fetch(0, bytes_max=1 << 20)
        lab.fault({'delete topic': 'orders'})
        eventually(lambda: not lab.partition(), 'the topic is gone')
        reader.close()
        eventually(lambda: not any(one['connections'] for one in lab.state()['clients']
                                   if one['id'] == 'reader'), 'the reader is gone')
        lab.fault({'create topic': {'name': 'orders'}})
        fill(shop, 6)
        has(lab.judge()['counts'], skipped=0, undelivered=0)


@with_each((0, 2, 4), (1, 1, 2))
def test_aborted_records_are_not_delivered_to_a_read_committed_consumer(case):
    isolation, twice, consumed = case
    with Lab('--brokers', 1, '--topic', 'orders') as lab:
        bank = WireProducer(lab.ports[1], 'bank', 'orders')
        for commit in True, False:
            bank.write('value')
            bank.end(commit)
        reader, leader = lab.client('reader'), lab.leader()
        asked = {'Partition': 0, 'PartitionMaxBytes': 1 << 20}
        eventually(lambda: lab.partition()['high_watermark'] == 4, 'both markers')
        for offset in 0, 4, 0:
            topics = [{'Topic': 'orders', 'Partitions': [asked | {'FetchOffset': offset}]}]
            reader.ask(leader, 'Fetch', 4, IsolationLevel=isolation, Topics=topics)
        counts = lab.judge()['counts']
        same((counts['delivered twice'] + counts['possibly delivered twice'], counts['consumed']),
             (twice, consumed))


@with_each((True, 'key'), (False, 'key'), (True, 'k0'), (False, 'k0'))
def test_output_of_an_input_in_an_open_transaction_waits_for_its_outcome(case):
    commit, key = case
    with Lab('--brokers', 1, *TOPICS) as lab:
        worker = lab.client('worker')
        worker.produce(records(1))
        bank = WireProducer(lab.ports[1], 'bank', 'orders')
        bank.write('value', key)
        worker.produce([*records(1), (key, 'value')], topic='invoices')
        early = lab.judge(expect=COPIED)
        has(early, verdict='inconclusive')
        says(early['reasons'], '1 output has only an input whose transaction is open')
        bank.end(commit)
        eventually(lambda: lab.partition()['high_watermark'] == 3, 'the marker')
        has(lab.judge(expect=COPIED), as_expected=commit)


def test_false_out_of_range_is_in_the_entry_of_the_partition():
    with Lab() as lab:
        lab.client().produce(records(1))
        lab.fault({'error code': {'api': 'Fetch', 'from': 'client(reader)', 'count': 1,
                                  'error': 'OFFSET_OUT_OF_RANGE'}})
        asked = {'Partition': 0, 'PartitionMaxBytes': 1, 'CurrentLeaderEpoch': -1}
        told = lab.client('reader').ask(lab.leader(), 'Fetch', 11, SessionEpoch=-1,
                                        Topics=[{'Topic': 'orders', 'Partitions': [asked]}])
        same((told['ErrorCode'], told['Responses'][0]['Partitions'][0]['ErrorCode']),
             (0, OUT_OF_RANGE))
        check('end of error code' not in lab.judge()['report'], 'the fault ended with its match')


def test_refused_commit_that_is_not_repeated_leaves_a_limit_undecided():
    denied = 30
    with Lab() as lab:
        lab.client().produce(records(3))
        billing = lab.client('billing-1')
        member = billing.join()
        billing.fetch(0)
        lab.fault({'error code': {'api': 'OffsetCommit', 'error': 'GROUP_AUTHORIZATION_FAILED',
                                  'count': 1}})
        offsets = [{'Name': 'orders', 'Partitions': [{'CommittedOffset': 3}]}]
        told = billing.ask_coordinator('billing', 'OffsetCommit', 5, Topics=offsets, **member)
        same(wire.errors_in(told), {denied})
        time.sleep(2.2)
        verdict = lab.judge(expect={'at most': {'seconds without offset commits': 1}})
        has(verdict, verdict='inconclusive')
        says(verdict['report'], 'failed with GROUP_AUTHORIZATION_FAILED')


def test_commit_beyond_the_end_is_named_before_it_skips_anything():
    with Lab() as lab:
        lab.client().produce(records(3))
        billing = lab.client('billing-1')
        member = billing.join()
        billing.fetch(0)
        billing.commit(member, 4)
        says(lab.passes(acked=3)['report'], 'committed offset 4 of orders-0, whose end was 3')


def test_commit_beyond_the_end_is_named_after_it_has_skipped_records():
    with Lab() as lab:
        shop, billing = lab.client(), lab.client('billing-1')
        fill(shop, 1)
        member = billing.join()
        billing.fetch(0)
        billing.commit(member, 3)
        fill(shop, 3)
        billing.fetch(3)
        billing.commit(member, 4)
        verdict = lab.judge()
        has(verdict['counts'], skipped=2)
        says(verdict['report'], 'committed offset 3 of orders-0, whose end was 1')


@with_each((1, {BEYOND_END: 2}), (2, {TOO_EARLY: 1, BEYOND_END: 1}), (3, {TOO_EARLY: 2}))
def test_records_that_were_written_after_the_commit_that_skips_them(case):
    at_commit, reasons = case
    with Lab() as lab:
        shop, billing = lab.client(), lab.client('billing-1')
        fill(shop, 1)
        member = billing.join()
        billing.fetch(0)
        for _ in range(at_commit - 1):
            fill(shop, 1)
        billing.commit(member, 3)
        fill(shop, 4 - at_commit)
        billing.ask_coordinator('billing', 'OffsetFetch', 3,
                                Topics=[{'Name': 'orders', 'PartitionIndexes': [0]}])
        billing.fetch(3)
        billing.commit(member, 4)
        (group,) = lab.judge()['records']['consumers']
        same(group['skip_reasons'], reasons)


def test_a_commit_beyond_the_end_that_was_corrected_explains_no_later_skip():
    with Lab() as lab:
        shop, billing = lab.client(), lab.client('billing-1')
        fill(shop, 1)
        member = billing.join()
        billing.fetch(0)
        for offset in 4, 1:
            billing.commit(member, offset)
        fill(shop, 3)
        billing.commit(member, 4)
        (group,) = lab.judge()['records']['consumers']
        same(group['skip_reasons'], {TOO_EARLY: 3})


@with_each(([5], 4, 0), ([5, 1], 0, 4), ([5, 3], 2, 2), ([3, 5, 1], 0, 4), ([5, 0], 0, 4))
def test_records_wait_again_when_the_commit_that_passed_them_is_taken_back(case):
    commits, skipped, undelivered = case
    with Lab() as lab:
        shop, billing = lab.client(), lab.client('billing-1')
        fill(shop, 1)
        member = billing.join()
        billing.fetch(0)
        fill(shop, 4)
        for offset in commits:
            billing.commit(member, offset)
        has(lab.judge()['counts'], skipped=skipped, undelivered=undelivered)


@with_each((1, False), (2, True))
def test_an_output_without_a_key_stands_for_one_input(case):
    keyless, in_doubt = case
    with Lab(*TOPICS) as lab:
        shop = lab.client()
        shop.produce(records(5))
        shop.produce(records(3) + [(None, f'dead-{n}') for n in range(keyless)], topic='invoices')
        verdict = lab.judge(expect=COPIED)
        has(verdict, as_expected=False, expectation_failed=not in_doubt)
        says(verdict['reasons'], 'outputs have no key' if in_doubt else '2 of 5 inputs have no')


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
