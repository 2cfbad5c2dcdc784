"""Records with equal content, such as heartbeats, and the clients that a duplicate counts for."""

import sys

import labs
from labs import Lab, has, records, refusing, same, says
from serving import eventually

TICK = [('k', 'tick')]
LEADER = 'leader(orders-0)'
NOT_AUTHORIZED, NOT_ENOUGH_REPLICAS = 29, 19


def lose_a_tick(lab, shop):
    leader = lab.leader()
    lab.fault({'filter': {'from': 'brokers', 'to': LEADER, 'api': 'Fetch',
                          'messages': 'response', 'silent': True}})
    shop.produce(TICK, acks=1)
    lab.fault({'crash': f'broker({leader})'})
    lab.fault({'expire': f'broker({leader})'})
    eventually(lambda: lab.partition()['leader'] not in (leader, None), 'another leader')


def test_the_second_copy_of_an_earlier_equal_record_hides_no_loss():
    with Lab() as lab:
        shop = lab.client()
        lab.fault(labs.HIDE_ONE_REPLY)
        shop.produce(TICK, gets=labs.CLOSED)
        shop.produce(TICK)
        lose_a_tick(lab, shop)
        has(lab.judge()['counts'], acked=2, lost=1)


@labs.with_each(0, 2)
def test_a_later_equal_record_hides_no_loss(between):
    with Lab() as lab:
        shop = lab.client()
        shop.produce(records(1))
        lose_a_tick(lab, shop)
        if between:
            shop.produce(records(between, 1), acks=1)
        shop.produce(TICK, acks=1)
        verdict = lab.judge()
        has(verdict, as_expected=False, violations=[])
        has(verdict['counts'], acked=3 + between, lost=1, reordered=0, duplicates=0)
        loss, = verdict['explained_losses']
        has(loss, first=1, records=1)
        says(loss['explanation'], 'acks=1')
        same([(one['value'], one['outcome']) for one in lab.records() if one['offset'] is None],
             [('tick', 'acked')])


@labs.with_each(False, True)
def test_a_lost_reply_makes_no_retry_of_other_equal_records(idempotent):
    with Lab() as lab:
        shop = lab.client()

        def producer_id():
            told = shop.ask(1, 'InitProducerId', 0, TransactionalId=None)
            return not told['ErrorCode'] and told
        own = eventually(producer_id, 'a producer id')['ProducerId']
        batches = [shop.batch(TICK, producer=(own, 0, n) if idempotent else (-1, -1, -1))
                   for n in range(4)]
        shop.produce(batches[0])
        lab.fault(labs.HIDE_ONE_REPLY)
        shop.produce(batches[1], gets=labs.CLOSED)
        for batch in batches[1:]:
            shop.produce(batch)
        counts = lab.judge()['counts']
        has(counts, acked=4, unknown=0, stored_twice=0 if idempotent else 1, reordered=0,
            possibly_stored_twice=0)


def test_a_retry_after_several_unread_answers_is_a_duplicate():
    with Lab() as lab:
        shop = lab.client()
        batches = [shop.batch(records(1, n)) for n in range(3)]
        for batch in batches:
            broker = shop.write(batch)
        lab.wait({'high watermark': 'orders-0', 'at least': 3})
        eventually(lambda: all(one['outcome'] == 'acked' for one in lab.records()), 'the answers')
        shop.close()
        again = lab.client()
        for batch in batches:
            again.produce(batch, broker=broker)
        has(lab.judge()['counts'], acked=3, duplicates=3)


def test_only_a_retriable_error_makes_an_equal_record_a_retry():
    for error, code, counts in (
            ('TOPIC_AUTHORIZATION_FAILED', NOT_AUTHORIZED, {'failed': 1, 'reordered': 0}),
            ('NOT_ENOUGH_REPLICAS', NOT_ENOUGH_REPLICAS, {'failed': 0, 'reordered': 1})):
        with Lab() as lab:
            shop = lab.client()
            lab.fault(refusing(error, count=1))
            shop.produce(TICK, gets=code)
            shop.produce(records(1))
            shop.produce(TICK)
            lab.passes(acked=2, **counts)


def test_a_duplicate_counts_for_its_writer_and_for_readers_that_get_it():
    with Lab() as lab:
        bad = lab.client('bad')
        bad.produce(TICK)
        bad.produce(TICK)
        lab.client('clean').produce(records(1))
        lab.client('early').fetch(0)
        lab.client('late').fetch(2)
        limits = {f'duplicates of client {name}': 9 for name in ('bad', 'clean', 'early', 'late')}
        counts = lab.judge(unique='key', expect={'at most': limits})['counts']
        same([counts[name] for name in limits], [1, 0, 1, 0])
        lab.client('other').produce(TICK)
        counts = lab.judge(unique='key', expect={'at most': limits})['counts']
        same(counts['duplicates of client bad'], 2)


def test_a_topic_without_keys_passes_no_limit_on_duplicate_keys():
    with Lab('--topic', 'orders', '--topic', 'invoices') as lab:
        shop = lab.client()
        shop.produce(records(2))
        shop.produce([(None, 'a'), (None, 'a')], topic='invoices')
        for topic, wanted in ('orders', 'pass'), ('invoices', 'inconclusive'):
            verdict = lab.judge(unique='key', expect={'at most': {f'duplicates in {topic}': 0}})
            same(verdict['verdict'], wanted)


@labs.with_each(2, 3)
def test_a_commit_beyond_the_end_leaves_skipped_in_doubt(offset):
    with Lab() as lab:
        shop, worker = lab.client(), lab.client('worker')
        shop.produce(records(2))
        member = worker.join()
        worker.fetch(0)
        worker.commit(member, offset)
        shop.produce(records(1, 2))
        verdict = lab.judge(expect={'at most': {'skipped': 0}})
        same(verdict['verdict'], 'pass' if offset == 2 else 'inconclusive')
        same('whose end was 2' in verdict['report'], offset == 3)


@labs.with_each(0, 2)
def test_a_retry_after_an_answer_and_a_reset_is_a_copy_however_often_it_failed(refusals):
    with Lab() as lab:
        shop = lab.client()
        batch = shop.batch(records(1))
        for _ in range(refusals):
            lab.fault(refusing('NOT_ENOUGH_REPLICAS', count=1))
            shop.produce(batch, gets=NOT_ENOUGH_REPLICAS)
        lab.fault({'when': {'high watermark': 'orders-0', 'at least': 1}, 'delay': '100ms',
                   'reset': {'from': 'client(shop)', 'to': 'brokers'}})
        shop.produce(batch)
        same(shop.outcome(lab.leader()), labs.CLOSED)
        shop.produce(batch)
        has(lab.judge()['counts'], acked=1, duplicates=1)


@labs.with_each(True, False)
def test_equal_records_that_are_retried_with_their_timestamps_are_told_apart(stored):
    """The log is 1 2 3 3 2 1, or 3 2 1."""
    with Lab() as lab:
        shop = lab.client()
        ticks = [shop.batch(TICK) for _ in range(3)]
        lab.fault(refusing('REQUEST_TIMED_OUT', count=3, handled=stored))
        brokers = [shop.write(tick) for tick in ticks]
        same([shop.outcome(broker) for broker in brokers], [labs.TIMED_OUT] * 3)
        for tick in reversed(ticks):
            shop.produce(tick)
        has(lab.judge()['counts'], acked=3, unknown=0, failed=0, possibly_stored_twice=0,
            duplicates=3 if stored else 0, reordered=0 if stored else 2)


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
