"""Real clients' waits for commits. The application measures each wait itself."""

import math
import sys
import time

import labs
from lab_history_test import config, confluent_kafka, member, place, read
from labs import Lab, has, says, with_each
from serving import PATIENCE_S, check

OFFSETS, TRANSACTIONS = 'seconds without offset commits', 'seconds without commits'


def limited(lab, count, most):
    return lab.judge(heal='none', expect={'at most': {count: most}})


def check_wait(lab, count, took):
    """The wire shows no more than the application has waited, and the fault lasted 3 s."""
    seen = lab.judge()['counts'][count]
    check(2 <= seen <= math.ceil(took), f'{seen} {count}, and the call took {took} s')
    has(limited(lab, count, 1), as_expected=False)
    has(limited(lab, count, 600), as_expected=True)


def teller(lab, name='teller'):
    """Without the topic's metadata librdkafka holds its first record for a second: a true wait."""
    bank = confluent_kafka.Producer(config(lab, name, transactional_id='bank'))
    bank.init_transactions(PATIENCE_S)
    bank.list_topics('orders', PATIENCE_S)
    return bank


def test_prompt_commits_are_no_wait():
    with Lab() as lab:
        place(lab, range(3))
        billing = member(lab, auto_offset_reset='earliest', enable_auto_commit=False)
        read(billing, 3)
        billing.commit(asynchronous=False)
        has(limited(lab, OFFSETS, 0), as_expected=True)
        billing.close()


def test_late_response_to_an_offset_commit_is_a_wait():
    with Lab() as lab:
        place(lab, range(3))
        billing = member(lab, auto_offset_reset='earliest', enable_auto_commit=False)
        read(billing, 3)
        lab.fault({'latency': {'api': 'OffsetCommit', 'messages': 'response', 'by': '3s'}})
        began = time.monotonic()
        billing.commit(asynchronous=False)
        check_wait(lab, OFFSETS, time.monotonic() - began)
        says(lab.judge()['report'], 'offsets of billing stalled', 'is slow')
        has(limited(lab, f'{OFFSETS} of group billing', 1), as_expected=False)
        billing.close()


@with_each('COORDINATOR_LOAD_IN_PROGRESS', 'CONCURRENT_TRANSACTIONS')
def test_transaction_that_cannot_end_waits(error):
    with Lab() as lab:
        bank = teller(lab)
        bank.begin_transaction()
        bank.produce('orders', 'goods', '0')
        bank.flush(PATIENCE_S)
        lab.fault({'error code': {'api': 'EndTxn', 'error': error}, 'for': '3s'})
        began = time.monotonic()
        bank.commit_transaction(PATIENCE_S)
        check_wait(lab, TRANSACTIONS, time.monotonic() - began)
        says(lab.judge()['report'], 'transactions of bank stalled', error)


def test_waits_of_clients_that_take_turns_with_a_transactional_id_add_up():
    with Lab() as lab:
        error = {'api': 'EndTxn', 'error': 'COORDINATOR_LOAD_IN_PROGRESS'}
        for name in 'pod-a', 'pod-b':
            bank = teller(lab, name)
            bank.begin_transaction()
            bank.produce('orders', 'goods', '0')
            bank.flush(PATIENCE_S)
            lab.fault({'error code': error, 'for': '4s'})
            bank.commit_transaction(PATIENCE_S)
        check(lab.judge()['counts'][TRANSACTIONS] >= 6, 'the two waits are not added')


def begin(lab):
    bank = teller(lab)
    bank.begin_transaction()
    bank.produce('orders', 'goods', '0')
    bank.commit_transaction(PATIENCE_S)
    return bank


def test_transaction_waits_with_its_records():
    with Lab() as lab:
        bank = begin(lab)
        lab.fault({'error code': {'api': 'Produce', 'error': 'NOT_ENOUGH_REPLICAS'}, 'for': '3s'})
        began = time.monotonic()
        bank.begin_transaction()
        bank.produce('orders', 'goods', '1')
        bank.commit_transaction(PATIENCE_S)
        check_wait(lab, TRANSACTIONS, time.monotonic() - began)


def test_timestamps_that_a_transaction_passes_on_are_no_wait():
    with Lab() as lab:
        bank = begin(lab)
        stamp = int(time.time() * 1000)
        before = lab.judge()['counts'][TRANSACTIONS]
        for pause in 0.3, 0, 2.5:
            time.sleep(pause)
            bank.begin_transaction()
            bank.produce('orders', 'goods', '1', timestamp=stamp)
            bank.commit_transaction(PATIENCE_S)
        has(limited(lab, TRANSACTIONS, before + 2), as_expected=True)


def test_failed_transactions_are_one_wait_and_an_abort_by_choice_is_none():
    with Lab() as lab:
        bank = begin(lab)
        bank.begin_transaction()
        bank.produce('orders', 'goods', '1')
        bank.flush(PATIENCE_S)
        bank.abort_transaction(PATIENCE_S)
        time.sleep(2.5)
        bank.begin_transaction()
        bank.produce('orders', 'goods', '2')
        bank.commit_transaction(PATIENCE_S)
        check(lab.judge()['counts'][TRANSACTIONS] <= 2, 'the abort is a wait')
        before = lab.judge()['counts'][TRANSACTIONS]
        lab.fault({'error code': {'api': 'Produce', 'error': 'INVALID_RECORD'}, 'for': '3s'})
        began = time.monotonic()
        while True:
            bank.begin_transaction()
            bank.produce('orders', 'goods', '3')
            try:
                bank.commit_transaction(PATIENCE_S)
                break
            except confluent_kafka.KafkaException:
                bank.abort_transaction(PATIENCE_S)
        took = time.monotonic() - began
        seen = lab.judge()['counts'][TRANSACTIONS] - before
        check(2 <= seen <= math.ceil(took), f'{seen} s, and none committed for {took} s')


@with_each(1, 2)
def test_a_pause_after_a_failed_transaction_is_in_doubt_unless_the_next_one_fails(failures):
    with Lab() as lab:
        bank = begin(lab)
        before = lab.judge()['counts'][TRANSACTIONS]
        error = {'api': 'Produce', 'error': 'UNKNOWN_PRODUCER_ID', 'count': failures}
        lab.fault({'error code': error})
        while True:
            bank.begin_transaction()
            bank.produce('orders', 'goods', '1')
            try:
                bank.commit_transaction(PATIENCE_S)
                break
            except confluent_kafka.KafkaException:
                bank.abort_transaction(PATIENCE_S)
            time.sleep(5)
        limit = limited(lab, TRANSACTIONS, before + 4)
        has(limit, as_expected=False)
        seen = limit['counts'][TRANSACTIONS] - before
        if failures == 1:
            has(limit, verdict='inconclusive')
        check((seen >= 5) == (failures == 2), f'{seen} s after {failures} failures')


def test_offset_commits_that_are_all_denied_are_a_wait():
    with Lab() as lab:
        billing = lab.client('billing-1')
        joined = billing.join()
        lab.fault({'error code': {'api': 'OffsetCommit', 'error': 'GROUP_AUTHORIZATION_FAILED'}})
        offsets = [{'Name': 'orders', 'Partitions': [{'CommittedOffset': 0}]}]

        def exceeded():
            billing.ask_coordinator('billing', 'OffsetCommit', 5, Topics=offsets, **joined)
            return lab.judge(heal='none')['counts'][OFFSETS] > 1
        labs.eventually(exceeded, 'a wait')


def take_one(billing):
    """A late poll returns an error first."""
    labs.eventually(lambda: (one := billing.poll(0.1)) and not one.error(), 'a record')


def commit_too_late(lab, billing):
    """librdkafka refuses this commit without a request."""
    take_one(billing)
    labs.eventually(lambda: not lab.group()['members'], 'the end of the membership')
    try:
        billing.commit(asynchronous=False)
    except confluent_kafka.KafkaException:
        return
    check(False, 'the commit succeeded')


def impatient(lab, **more):
    return member(lab, auto_offset_reset='earliest', enable_auto_commit=False,
                  session_timeout_ms=6000, max_poll_interval_ms=6000, **more)


@with_each({}, {'group_instance_id': 'one'})
def test_commits_that_an_expelled_member_refuses_itself_are_in_doubt(more):
    with Lab() as lab:
        place(lab, range(3))
        billing = impatient(lab, **more)
        commit_too_late(lab, billing)
        commit_too_late(lab, billing)
        verdict = limited(lab, OFFSETS, 5)
        has(verdict, verdict='inconclusive')
        says(verdict['report'], 'billing joined group billing again', 'are in doubt')
        take_one(billing)
        billing.commit(asynchronous=False)
        billing.close()
        for part in '', ' of group billing', ' of client billing':
            has(limited(lab, OFFSETS + part, 5), as_expected=False)
        has(limited(lab, OFFSETS, 600), as_expected=True)


def test_member_that_is_expelled_once_and_then_commits_has_no_doubt():
    with Lab() as lab:
        place(lab, range(3))
        billing = impatient(lab)
        commit_too_late(lab, billing)
        take_one(billing)
        time.sleep(2)
        billing.commit(asynchronous=False)
        has(limited(lab, OFFSETS, lab.judge()['counts'][OFFSETS]), as_expected=True)
        billing.close()


def test_wait_between_two_attempts_is_counted_and_not_in_doubt_as_well():
    with Lab() as lab:
        billing = lab.client('billing-1')
        joined = billing.join()
        home = billing.ask(1, 'FindCoordinator', 1, Key='billing')['NodeId']
        lab.fault({'error code': {'api': 'OffsetCommit', 'error': 'NOT_COORDINATOR', 'count': 1}})
        offsets = [{'Name': 'orders', 'Partitions': [{'CommittedOffset': 0}]}]
        billing.ask(home, 'OffsetCommit', 5, GroupId='billing', Topics=offsets, **joined)
        time.sleep(3)
        billing.commit(joined, 0)
        has(limited(lab, OFFSETS, 1), as_expected=False)
        has(limited(lab, OFFSETS, lab.judge()['counts'][OFFSETS]), as_expected=True)


@with_each('AddOffsetsToTxn', 'TxnOffsetCommit', 'EndTxn')
def test_offsets_that_wait_in_a_transaction_do_not_pass_a_limit(api):
    with Lab() as lab:
        place(lab, range(3))
        billing = member(lab, auto_offset_reset='earliest', enable_auto_commit=False)
        read(billing, 3)
        bank = teller(lab)
        bank.begin_transaction()
        lab.fault({'latency': {'api': api, 'messages': 'response', 'by': '3s', 'count': 1}})
        bank.send_offsets_to_transaction(billing.position(billing.assignment()),
                                         billing.consumer_group_metadata(), PATIENCE_S)
        bank.commit_transaction(PATIENCE_S)
        for part in '', ' of group billing', ' of client billing':
            verdict = limited(lab, OFFSETS + part, 1)
            has(verdict, verdict='inconclusive')
            says(verdict['report'], 'saw 0', 'are in doubt', TRANSACTIONS)
        has(limited(lab, OFFSETS, 600), as_expected=True)
        billing.close()


@with_each({'pause': 'leader(orders-0)'}, {'crash': 'leader(orders-0)'},
           {'filter': {'api': 'Produce', 'messages': 'request', 'silent': True}})
def test_outage_without_acks_does_not_pass_a_limit(fault):
    with Lab() as lab:
        shop = confluent_kafka.Producer(config(lab, 'shop', acks=0))

        def write():
            shop.produce('orders', 'goods', partition=0)
            shop.poll(0.05)
            return limited(lab, 'seconds without writes', 2)
        labs.eventually(lambda: write() and len(lab.records()) > 20, 'a stream of records')
        has(write(), as_expected=True)
        lab.fault(fault)
        # Until a filter has met a request, the verdict is inconclusive for that reason.
        labs.eventually(lambda: 'never fired' not in str(write()['reasons']), 'the fault')
        labs.eventually(lambda: not write()['as_expected'], 'an outage')
        says(write()['reasons'], 'without writes')


def test_time_without_a_coordinator_is_in_doubt():
    with Lab() as lab:
        place(lab, range(3))
        billing = member(lab, auto_offset_reset='earliest', enable_auto_commit=False)
        read(billing, 3)
        lab.fault({'crash': 'coordinator(billing)'})
        labs.eventually(lambda: 'in doubt' in limited(lab, OFFSETS, 1)['report'], 'a doubt')
        has(limited(lab, OFFSETS, 600), as_expected=True)


@with_each(True, False)
def test_offsets_that_are_announced_and_never_sent_are_in_doubt(announces):
    with Lab() as lab:
        hand = lab.client('teller')

        def ask(api, **values):
            def answer():
                found = hand.ask(1, 'FindCoordinator', 1, Key='bank', KeyType=1)
                told = not found['ErrorCode'] and hand.ask(found['NodeId'], api, 0,
                                                           TransactionalId='bank', **values)
                return told and not told['ErrorCode'] and told
            return labs.eventually(answer, api)
        producer = ask('InitProducerId', TransactionTimeoutMs=60_000)
        if announces:
            ask('AddOffsetsToTxn', GroupId='billing', ProducerId=producer['ProducerId'],
                ProducerEpoch=producer['ProducerEpoch'])
        time.sleep(3.5)
        verdict = limited(lab, TRANSACTIONS, 2)
        check(('sent no TxnOffsetCommit' in verdict['report']) == announces, verdict['report'])
        check(('are in doubt' in verdict['report']) == announces, verdict['report'])


def test_an_outage_between_two_transactions_is_no_certain_wait():
    with Lab() as lab:
        bank = teller(lab)
        for _ in range(5):
            bank.begin_transaction()
            bank.produce('orders', 'goods', '0')
            bank.commit_transaction(PATIENCE_S)
            time.sleep(0.15)
        lab.fault({'crash': 'brokers'})
        time.sleep(3)
        has(lab.judge()['counts'], **{TRANSACTIONS: 0, 'seconds without writes': 0})


def test_a_partition_stays_the_cause_after_the_commit_has_timed_out():
    with Lab() as lab:
        place(lab, range(3))
        # With a short backoff librdkafka 2.0 retries while it reconnects. That marks the
        # coordinator as dead again, and can repeat until the member's session expires.
        billing = member(lab, auto_offset_reset='earliest', enable_auto_commit=False,
                         socket_timeout_ms=1500, reconnect_backoff_max_ms=200,
                         retry_backoff_ms=1000)
        read(billing, 3)
        lab.fault({'cut': {'from': 'client(billing)', 'to': 'coordinator(billing)'}, 'for': '6s'})
        billing.commit(asynchronous=False)
        causes = lab.judge()['availability']['without_offset_commits'][0]['causes']
        cut_off = sum(one['lasted_s'] for one in causes if 'not reached' in one['why'])
        check(cut_off > 4, causes)
        billing.close()


def test_the_note_on_refused_commits_names_a_fault():
    with Lab() as lab:
        hand = lab.client()
        joined = hand.join()
        lab.fault({'error code': {'api': 'OffsetCommit', 'error': 'ILLEGAL_GENERATION'}})
        offsets = [{'Name': 'orders', 'Partitions': [{'CommittedOffset': 0}]}]
        hand.ask_coordinator('billing', 'OffsetCommit', 5, Topics=offsets, **joined)
        says(lab.judge()['report'], 'ILLEGAL_GENERATION: a fault has injected that error')


def test_a_write_waits_beyond_the_timeout_of_its_transaction():
    with Lab() as lab:
        lab.fault({'change config': {'topic': 'orders', 'config': {'min.insync.replicas': 3}}})
        settings = config(lab, 'teller', transactional_id='bank', transaction_timeout_ms=2000)
        bank, took = None, []
        while len(took) < 2:
            if took:
                lab.fault({'stop': 'follower(orders-0)[0]', 'for': '12s'})
                lab.wait({'isr': 'orders-0', 'size': 2})
            began = time.monotonic()
            while time.monotonic() - began < PATIENCE_S:
                try:
                    if bank is None:
                        bank = confluent_kafka.Producer(settings)
                        bank.init_transactions(PATIENCE_S)
                    bank.begin_transaction()
                    bank.produce('orders', 'goods', partition=0)
                    bank.commit_transaction(PATIENCE_S)
                    break
                except confluent_kafka.KafkaException:
                    bank = None
            took.append(time.monotonic() - began)
        verdict = lab.judge()
        seen = verdict['counts']['seconds without writes']
        check(6 <= seen <= math.ceil(sum(took)), f'{seen} s without writes; it took {took} s')
        says(verdict['report'].split('transactions of bank stalled')[1], 'min.insync.replicas=3')


@with_each(10, 7)
def test_a_deleted_group_keeps_its_lag_until_it_starts_again(committed):
    with Lab() as lab:
        hand = lab.client()
        hand.produce(labs.records(10))
        joined = hand.join()
        hand.fetch(0)
        hand.commit(joined, committed)
        hand.ask_coordinator('billing', 'LeaveGroup', 1, **joined)
        hand.ask(lab.group()['coordinator'], 'DeleteGroups', 1, GroupsNames=['billing'])
        has(lab.group(), state='dead')
        has(lab.judge()['counts'], lag=10 - committed)
        hand.join()
        has(lab.judge()['counts'], lag=10)


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
