"""Lag and skips follow the offsets that a group has stored."""

import contextlib
import sys
import time

import labs
from lab_doubts_test import assigned, at
from lab_history_test import config, confluent_kafka, place, read
from lab_unread_test import by_hand
from labs import Lab, has, with_each
from serving import PATIENCE_S, eventually


def transactional(lab):
    producer = confluent_kafka.Producer(config(lab, 'worker', transactional_id='worker'))
    producer.list_topics('orders', PATIENCE_S)
    producer.init_transactions(PATIENCE_S)
    return producer


def read_and_close(lab, billing):
    """The group commits two records."""
    place(lab, range(2))
    read(billing, 2)
    billing.commit(asynchronous=False)
    billing.close()


def test_markers_and_aborted_records_are_lag_only_after_an_unread_record():
    with Lab() as lab:
        read_and_close(lab, by_hand(lab))
        worker = transactional(lab)
        for end, commits, lag in (4, False, 0), (6, True, 2), (8, False, 4):
            worker.begin_transaction()
            worker.produce('orders', 'goods')
            worker.flush(PATIENCE_S)
            (worker.commit_transaction if commits else worker.abort_transaction)()
            lab.wait({'high watermark': 'orders-0', 'at least': end})
            has(lab.judge()['counts'], lag=lag, undelivered=min(lag, 1))


def test_a_group_that_uses_assign_lags_in_its_re_created_partition():
    with Lab() as lab:
        read_and_close(lab, assigned(lab))
        lab.fault({'delete topic': 'orders'})
        eventually(lambda: not lab.partition(), 'the deletion')
        lab.fault({'create topic': {'name': 'orders', 'partitions': 2}})
        lab.leader('orders', 1)
        place(lab, range(6), partitions=2)
        has(lab.judge()['counts'], lag=3)
        reader = assigned(lab)
        read(reader, 3)
        reader.commit(asynchronous=False)
        reader.close()
        has(lab.judge()['counts'], lag=0)


def paused_before_three_records(lab):
    billing = by_hand(lab, fetch_wait_max_ms=10)
    lab.at_end.callback(billing.close)
    place(lab, range(2))
    read(billing, 2)
    billing.commit(asynchronous=False)
    billing.pause(billing.assignment())
    time.sleep(1)  # its last fetch ends
    place(lab, range(3))
    return billing


@with_each('commits', 'aborts', 'is fenced')
def test_offsets_of_a_transaction_skip_records_only_if_it_commits(how):
    with Lab() as lab:
        billing, worker = paused_before_three_records(lab), transactional(lab)
        worker.begin_transaction()
        worker.send_offsets_to_transaction(at(5), billing.consumer_group_metadata())
        has(lab.judge()['counts'], skipped=0, lag=3)
        if how == 'is fenced':
            worker = transactional(lab)
        else:
            (worker.commit_transaction if how == 'commits' else worker.abort_transaction)()
        worker.begin_transaction()
        worker.produce('orders', 'goods')
        worker.commit_transaction()
        has(lab.judge()['counts'], skipped=3 if how == 'commits' else 0)


@with_each(True, False)
def test_a_commit_that_ends_with_an_error_skips_records_if_it_is_stored(stored):
    with Lab() as lab:
        billing = paused_before_three_records(lab)
        lab.fault({'error code': {'api': 'OffsetCommit', 'error': 'REQUEST_TIMED_OUT',
                                  'handled': stored}})
        with contextlib.suppress(confluent_kafka.KafkaException):
            billing.commit(offsets=at(5), asynchronous=False)
        has(lab.judge()['counts'], skipped=3 if stored else 0, lag=0 if stored else 3)


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
