"""The cases of lab_mock_cases.md that Debian 12's librdkafka fails or has no means for.
lab_mock_cases_test.py runs them when its Python has a later one."""

import contextlib
import json
import tempfile

from lab_mock_clients import (FIRST, MOVE_LEADER, Billing, KafkaError, Shop, committed, error,
                              error_of, fill, late)
from labs import Lab, same, with_each
from serving import PATIENCE_S

HEARTBEAT = 'ConsumerGroupHeartbeat'


def test_produce_is_retried_after_corrupt_message():
    with Lab() as lab:
        lab.fault(error('Produce', 'CORRUPT_MESSAGE', of='shop'))
        Shop(lab).place(1)
        lab.passes(acked=1, error_code=1)


def test_produce_succeeds_after_passing_errors_of_metadata():
    with Lab() as lab:
        shop = Shop(lab)
        shop.place(1)
        lab.fault([error('Produce', 'KAFKA_STORAGE_ERROR', of='shop'),
                   {'label': 'metadata',
                    **error('Metadata', 'KAFKA_STORAGE_ERROR', 2, of='shop', topic='orders')}])
        shop.place(1)
        lab.wait({'fault': 'metadata', 'fired': 2})
        shop.place(1)
        lab.passes(acked=3)


def test_query_of_watermarks_times_out():
    with Lab() as lab:
        billing, held = Billing(lab), lab.fault(late('ListOffsets'))
        billing.meets(held)
        same(error_of(billing.client.get_watermark_offsets, FIRST, 1).code(), KafkaError._TIMED_OUT)
        lab.heal()
        same(billing.client.get_watermark_offsets(FIRST, PATIENCE_S), (0, 0))


@contextlib.contextmanager
def reading_from_a_follower():
    """Broker 1 leads, and the consumer has read offset 0 from broker 2."""
    scenario = {'name': 'racks', 'duration': '10m',
                'topics': [{'name': 'orders', 'assignment': [[1, 2, 3]]}],
                'cluster': {'racks': ['a', 'b', 'c'], 'config': {
                    'replica.selector.class':
                        'org.apache.kafka.common.replica.RackAwareReplicaSelector'}}}
    with tempfile.NamedTemporaryFile('w', suffix='.json') as file:
        json.dump(scenario, file)
        file.flush()
        with Lab(file.name) as lab:
            fill(lab, 1)
            there = lab.fault({'latency': {'from': 'client(billing-1)', 'to': 'broker(2)',
                                           'api': 'Fetch', 'by': '1us'}})
            billing = Billing(lab, client_rack='b')
            billing.reads(0)
            billing.meets(there)
            lab.heal()
            yield lab, billing


def test_out_of_range_of_a_follower_that_is_behind_resets_nothing():
    with reading_from_a_follower() as (lab, billing):
        billing.meets(lab.fault(error('Fetch', 'OFFSET_OUT_OF_RANGE', target='broker(2)')))
        fill(lab, 2)
        billing.reads(1, 2)


@with_each({'crash': 'broker(2)'}, {'reassign': {'partition': 'orders-0', 'replicas': [1, 3]}})
def test_consumer_goes_back_to_the_leader_when_its_follower_is_gone(fault):
    with reading_from_a_follower() as (lab, billing):
        lab.fault([fault, {'expire': 'broker(2)'}] if 'crash' in fault else fault)
        lab.wait({'isr': 'orders-0', 'size': 2})
        fill(lab, 2)
        billing.reads(1, 2)


def test_consumer_reads_nothing_twice_while_its_offset_is_validated():
    with Lab() as lab:
        fill(lab, 2)
        billing = Billing(lab, topic_metadata_refresh_interval_ms=100)
        billing.reads(0, 1)
        held = lab.fault(late('OffsetForLeaderEpoch'))
        validated(lab, billing, held)
        fill(lab, 1)
        lab.heal()
        billing.reads(2)
        fill(lab, 1)
        billing.reads(3)


def validated(lab, billing, fault):
    """Moves the leader, and polls until the consumer asks where its epoch ends. Its fetches are
    refused meanwhile, so that it learns of the move from Metadata."""
    refusal = lab.fault(error('Fetch', 'KAFKA_STORAGE_ERROR', 10_000))
    billing.meets(refusal)
    lab.fault(MOVE_LEADER)
    billing.meets(fault)
    lab.call('DELETE', f'/faults/{refusal}')


@with_each(False, True)
def test_error_of_a_validation_is_retried_and_resets_nothing(moves_again):
    with Lab() as lab:
        fill(lab, 2)
        billing = Billing(lab, topic_metadata_refresh_interval_ms=100)
        billing.reads(0, 1)
        validated(lab, billing, lab.fault(error('OffsetForLeaderEpoch', 'KAFKA_STORAGE_ERROR', 2)))
        if moves_again:
            lab.fault(MOVE_LEADER)
        fill(lab, 1)
        billing.reads(2)


def test_consumer_reads_on_after_its_topic_was_unknown_for_a_while():
    with Lab() as lab:
        fill(lab, 2)
        billing = Billing(lab, topic_metadata_refresh_interval_ms=100)
        billing.reads(0, 1)
        for api in ('Fetch', 'Metadata'):
            billing.meets(lab.fault(error(api, 'UNKNOWN_TOPIC_OR_PARTITION', 10_000,
                                          topic='orders')))
        lab.fault(MOVE_LEADER)
        lab.heal()
        fill(lab, 1)
        billing.until(lambda: billing.offsets, 'a record')
        same(billing.offsets, [2])


def member(lab):
    """Of the newer protocol; it has read offset 0."""
    fill(lab, 1)
    billing = Billing(lab, 'orders', group_protocol='consumer')
    billing.reads(0)
    return billing


@with_each('INVALID_REQUEST', 'GROUP_MAX_SIZE_REACHED', 'UNSUPPORTED_ASSIGNOR')
def test_error_of_a_heartbeat_is_fatal(name):
    with Lab() as lab:
        billing = member(lab)
        lab.fault(error(HEARTBEAT, name))
        billing.until(lambda: billing.errors, 'an error')
        same(billing.errors, [KafkaError._FATAL])


@with_each('COORDINATOR_LOAD_IN_PROGRESS', 'COORDINATOR_NOT_AVAILABLE', 'NOT_COORDINATOR')
def test_error_of_a_heartbeat_is_retried(name):
    with Lab() as lab:
        billing = member(lab)
        billing.meets(lab.fault(error(HEARTBEAT, name, 2)), 2)
        fill(lab, 1)
        billing.reads(1)
        same(billing.calls, {'assigned': 1})


@with_each('UNKNOWN_MEMBER_ID', 'FENCED_MEMBER_EPOCH')
def test_fenced_member_loses_its_partitions_and_joins_again(name):
    with Lab() as lab:
        billing = member(lab)
        lab.fault(error(HEARTBEAT, name))
        billing.reads(0)
        same(billing.calls, {'assigned': 2, 'lost': 1})


def test_member_reads_when_the_id_of_its_topic_is_known_again():
    with Lab() as lab:
        lab.fault(error('Metadata', 'UNKNOWN_TOPIC_ID', 3, topic='orders'))
        member(lab)
        lab.passes(acked=1, error_code=3)


@with_each('STALE_MEMBER_EPOCH', 'FENCED_MEMBER_EPOCH', 'UNKNOWN_MEMBER_ID')
def test_error_of_a_commit_reaches_the_caller(name):
    with Lab() as lab:
        billing = member(lab)
        lab.fault(error('OffsetCommit', name))
        same(error_of(billing.commit, 1).name(), name)
        same(committed(lab), [])
