"""Real clients must see one record at each offset (K3)."""

import json
import pathlib
import sys
import tempfile

import labs
from labs import Lab, same, says, with_each
from serving import eventually

APART = {'label': 'apart', 'cut': {'from': 'broker(1)', 'to': ['broker(2)', 'broker(3)']}}


def hasty_lab(folder):
    path = pathlib.Path(folder, 'case.json')
    topic = {'name': 'orders', 'assignment': [[1, 2, 3]]}
    path.write_text(json.dumps({'name': 'case', 'duration': '600s', 'topics': [topic],
                                'rules': {'off': ['answer-after-high-watermark']}}))
    return Lab(path)


def replace_leader(lab):
    lab.fault([{'label': 'kill', 'crash': 'broker(1)'}, {'expire': 'kill.target'}])
    eventually(lambda: lab.leader() != 1, 'another leader')


@with_each(-1, 1)
def test_an_offset_that_was_acknowledged_too_soon_is_read_as_another_record(acks):
    with tempfile.TemporaryDirectory() as folder, hasty_lab(folder) as lab:
        shop, reader = lab.client('shop'), lab.client('reader')
        shop.produce(labs.records(1))
        lab.wait({'high watermark': 'orders-0', 'at least': 1})
        lab.fault(APART)
        shop.produce(labs.records(1, 1), acks=acks)
        replace_leader(lab)
        shop.produce(labs.records(1, 2))
        reader.fetch(1)
        found = [one for one in lab.judge()['violations'] if one['id'] == 'K3']
        same(len(found), 1 if acks == -1 else 0)
        for one in found:
            says(one['explanation'], 'two different records at offset 1 of orders-0')


def test_a_delayed_request_reaches_a_topic_that_was_created_again():
    with Lab() as lab:
        shop, reader = lab.client('shop'), lab.client('reader')
        shop.produce(labs.records(1))
        reader.fetch(0)
        lab.fault({'latency': {'from': 'client(shop)', 'api': 'Produce', 'messages': 'request',
                               'count': 1, 'by': '3s'}})
        broker = shop.write(labs.records(1, 1))
        replicas = lab.partition()['replicas']
        lab.fault({'delete topic': 'orders'})
        eventually(lambda: not lab.partition(), 'the deletion')
        lab.fault({'create topic': {'name': 'orders', 'assignment': [replicas]}})
        same(shop.outcome(broker), labs.NONE)
        verdict = lab.judge()
        same(verdict['violations'], [])
        same(verdict['properties']['K3']['excuses'], {})
        same(verdict['counts']['lost'], 0)


def test_batches_that_the_broker_compresses_and_stamps_hold_the_same_records():
    with Lab('--brokers', 3) as lab:
        labs.program('topics', 'create', 'orders', '--bootstrap-server', lab.bootstrap, '--config',
                     'compression.type=gzip', '--config', 'message.timestamp.type=LogAppendTime')
        hand = lab.client('shop')
        hand.produce(labs.records(3))
        hand.fetch(0)
        same(lab.passes(acked=3)['properties']['K3']['checked'], 6)


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
