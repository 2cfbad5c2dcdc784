"""Transactions of real producers: equal records, and attempts that are refused."""

import sys
import time

import labs
import wire
from labs import Lab, has, says, with_each
from wire_transactions import TIMEOUT_MS, WireProducer

ONE_BROKER = ('--brokers', '1', '--topic', 'orders')
PRODUCER_FENCED = 90


def send(hand, producer, sequence, value):
    batch = wire.transactional_batch(producer.id, producer.epoch, sequence, 'key', value)
    hand.send(1, 'Produce', 9, TransactionalId=producer.name, Acks=-1, TimeoutMs=TIMEOUT_MS,
              TopicData=[{'Name': 'orders', 'PartitionData': [{'Index': 0, 'Records': batch}]}])


@with_each(True, False)
def test_equal_content_with_a_new_sequence_is_a_new_record(commits):
    """The connection of the first B is closed while a later response is due."""
    with Lab(*ONE_BROKER) as lab:
        producer, hand = WireProducer(lab.ports[1], 'p', 'orders'), lab.client()
        producer.add_partition()
        lab.fault({'filter': {'api': 'Produce', 'messages': 'response', 'nth': 3, 'count': 1}})
        for number, (sequence, value) in enumerate(zip((0, 1, 2, 2, 3), 'ABAAB', strict=True)):
            send(hand, producer, sequence, value)
            if number == 2:
                time.sleep(0.3)
                hand.close()
            else:
                hand.receive(1, 'Produce', 9)
        producer.end(commit=commits)
        verdict = lab.judge()
        has(verdict, verdict='pass')
        has(verdict['counts'], acked=4, reordered=0,
            **{'stored twice': 0, 'aborted records': 0 if commits else 4})


@with_each(True, False)
def test_a_fenced_producer_that_gets_nothing_written_is_no_pass(other_writes):
    with Lab(*ONE_BROKER) as lab:
        old = WireProducer(lab.ports[1], 'same', 'orders')
        WireProducer(lab.ports[1], 'same', 'orders')
        old.add_partition(errors=[PRODUCER_FENCED])
        if other_writes:
            lab.client().produce(labs.records(1))
        verdict = lab.judge()
        has(verdict, verdict='pass' if other_writes else 'inconclusive')
        says(verdict['reasons'], '' if other_writes else 'same fail with PRODUCER_FENCED')


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
