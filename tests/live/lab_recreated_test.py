"""Fetches, records and notes across the deletion of a topic and its re-creation."""

import sys
import time

import labs
from lab_outputs_test import fill, recreate
from lab_unread_test import TO_ORDERS, await_note
from labs import NOT_ENOUGH_REPLICAS, TIMED_OUT, Lab, has, records, refusing, same, says, with_each
from serving import check, eventually

ONE_BROKER = ('--brokers', 1, '--topic', 'orders', '--topic', 'other',
              '--set', 'auto.create.topics.enable=false')
KEPT = 'skipped (position kept from a deleted topic'
ALL_OF_ORDERS = TO_ORDERS[:-4] + b'\0\0\0\1\0\0\0\0' + b'\xff' * 4  # an assignment


def fetch_in_session(reader, session, epoch, *offsets, **more):
    asked = [{'FetchOffset': one, 'PartitionMaxBytes': 1 << 20} for one in offsets]
    return reader.ask(1, 'Fetch', 7, SessionId=session, SessionEpoch=epoch, **more,
                      Topics=[{'Topic': 'orders', 'Partitions': asked}] if asked else [])


def session_at_the_end_of_a_recreated_topic(lab):
    """kafka-python 2.1 and later fetch like this."""
    shop, reader = lab.client(), lab.client('reader')
    reader.join(subscription=TO_ORDERS, assignment=ALL_OF_ORDERS)
    fill(shop, 4)
    session = fetch_in_session(reader, 0, 0, 0)['SessionId']
    fetch_in_session(reader, session, 1, 4)
    recreate(lab, assignment=[[1]])
    shop.produce(records(4))
    return reader, session


def test_a_session_at_the_end_of_the_new_topic_has_skipped_it_and_does_not_wait():
    with Lab(*ONE_BROKER) as lab:
        reader, session = session_at_the_end_of_a_recreated_topic(lab)
        same(fetch_in_session(reader, session, 2)['Responses'], [])
        time.sleep(1.2)
        verdict = lab.judge()
        has(verdict['counts'], skipped=4, undelivered=0)
        says(verdict['report'], KEPT)
        check('to the end of the run' not in verdict['report'], verdict['report'])


def test_a_session_that_drops_the_partition_stalls_in_the_new_topic():
    with Lab(*ONE_BROKER) as lab:
        reader, session = session_at_the_end_of_a_recreated_topic(lab)
        fetch_in_session(reader, session, 2,
                         ForgottenTopicsData=[{'Topic': 'orders', 'Partitions': [0]}])
        fetch_in_session(reader, session, 3)
        await_note(lab, 'the client sends no fetch')
        has(lab.judge()['counts'], skipped=0, undelivered=4)


def send_delayed_fetch(lab, reader, offset, link):
    """It is held up on this one-way link until the lab heals."""
    def requests():
        return next(one['requests'] for one in lab.state()['clients'] if one['id'] == 'reader')
    before = requests()
    lab.fault({'cut': {**link, 'ways': 'one way'}})
    asked = [{'FetchOffset': offset, 'PartitionMaxBytes': 1 << 20}]
    reader.send(1, 'Fetch', 4, Topics=[{'Topic': 'orders', 'Partitions': asked}])
    eventually(lambda: requests() > before, 'the request')


def receive_records(lab, reader):
    lab.heal()
    check(reader.receive(1, 'Fetch', 4)['Responses'][0]['Partitions'][0]['Records'], 'records')


def test_a_delayed_request_skips_the_start_of_a_new_log_that_has_grown_up_to_it():
    with Lab(*ONE_BROKER) as lab:
        shop, reader = lab.client(), lab.client('reader')
        fill(shop, 4)
        reader.fetch(0, bytes_max=1 << 20)
        recreate(lab, assignment=[[1]])
        send_delayed_fetch(lab, reader, 4, {'from': 'client(reader)', 'to': 'broker(1)'})
        fill(shop, 6)
        receive_records(lab, reader)
        verdict = lab.judge()
        has(verdict['counts'], skipped=4, consumed=6)
        says(verdict['report'], KEPT)


@with_each((4, 4), (0, 0))
def test_a_delayed_response_delivers_records_of_the_deleted_topic(case):
    goes_on_at, skipped = case
    with Lab(*ONE_BROKER) as lab:
        shop, reader = lab.client(), lab.client('reader')
        fill(shop, 4)
        reader.fetch(0)
        send_delayed_fetch(lab, reader, 1, {'from': 'broker(1)', 'to': 'client(reader)'})
        shop.produce(records(1), topic='other')  # the broker has answered the earlier request
        recreate(lab, assignment=[[1]])
        fill(shop, 6)
        time.sleep(1.5)
        receive_records(lab, reader)
        reader.fetch(goes_on_at, bytes_max=1 << 20)
        verdict = lab.judge()
        has(verdict['counts'], skipped=skipped, consumed=10 - skipped, delivered_twice=0)
        says(verdict['report'], KEPT if skipped else '')
        says(verdict['report'], 'reader stalled')
        check('sends no fetch' not in verdict['report'], verdict['report'])


@with_each(('REQUEST_TIMED_OUT', TIMED_OUT, 'unknown'),
           ('NOT_ENOUGH_REPLICAS', NOT_ENOUGH_REPLICAS, 'failed'))
def test_a_record_keeps_the_outcome_of_the_verdict_when_its_topic_is_recreated(case):
    error, code, outcome = case
    with Lab(*ONE_BROKER) as lab:
        lab.fault(refusing(error, count=1, handled=outcome == 'unknown'))
        lab.client().produce(records(1), gets=code)
        recreate(lab, assignment=[[1]])
        (record,) = lab.records()
        has(record, outcome=outcome, offset=None, appended=0)
        has(lab.judge()['counts'], **{'failed': 0, 'unknown': 0, outcome: 1})


@with_each('deleted', 'committed', 'left')
def test_a_member_that_may_hang_has_a_note_only_for_topics_with_records_that_waited(other):
    with Lab(*ONE_BROKER) as lab:
        shop, billing = lab.client(), lab.client('billing')
        both = b'\0\0' b'\0\0\0\2' b'\0\6orders' b'\0\5other' b'\0\0\0\0'
        member = billing.join(subscription=both, poll_interval_ms=1500)
        for topic in 'orders', 'other':
            shop.produce(records(3), topic=topic)
            billing.fetch(0, topic)
            done = (topic, other) == ('other', 'committed')
            billing.commit(member, 3 if done else 1, topic=topic)
        if other == 'deleted':
            lab.fault({'delete topic': 'other'})
            eventually(lambda: not lab.partition('other'), 'the deletion')
        time.sleep(1.5)
        billing.ask_coordinator('billing', 'LeaveGroup', 1, MemberId=member['MemberId'])
        report = lab.judge()['report']
        says(report, 'stayed connected, and records of orders waited')
        same('records of other waited' in report, other == 'left')


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
