"""librdkafka's producer and consumer, and faults, as the cases of lab_mock_cases.md use them."""

import collections
import contextlib
import sys

from labs import SKIPPED, records, same
from serving import PATIENCE_S, eventually

try:
    from confluent_kafka import KafkaError as KafkaError
    from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition, libversion
except ImportError:
    print('skipped: confluent-kafka is needed')
    sys.exit(SKIPPED)

FIRST = TopicPartition('orders', 0)
MOVE_LEADER = {'move leader': {'partition': 'orders-0', 'to': 'random(follower(orders-0))'}}
SHORT_SESSIONS = ('--topic', 'orders', '--set', 'group.min.session.timeout.ms=1000')


def is_at_least(major, minor):
    return libversion()[1] >= major << 24 | minor << 16


def config_of(lab, name, config):
    return {'bootstrap.servers': lab.bootstrap, 'client.id': name, 'log_level': 0,
            'reconnect.backoff.max.ms': 200,
            **{key.replace('_', '.'): value for key, value in config.items()}}


def error(api, name, count=1, of='billing-1', **more):
    return {'error code': {'api': api, 'error': name, 'count': count, 'from': f'client({of})',
                           **more}}


def late(api, of='billing-1', **more):
    """Its replies come when the fault is ended."""
    return {'latency': {'api': api, 'from': f'client({of})', 'messages': 'response', 'by': '10m',
                        **more}}


def error_of(call, *arguments, **more):
    try:
        call(*arguments, **more)
    except KafkaException as raised:
        return raised.args[0]
    raise AssertionError(f'{call.__name__} raised nothing')


class Shop:
    def __init__(self, lab, **config):
        self.client = Producer(config_of(lab, 'shop', {'retries': 100, **config}))
        self.sent, self.told = 0, []

    def send(self, count):
        for key, value in records(count, self.sent):
            self.client.produce('orders', value, key, partition=0, on_delivery=lambda failure, _:
                                self.told.append(failure and failure.code()))
        self.sent += count

    def place(self, count):
        self.told.clear()
        self.send(count)
        self.client.flush(PATIENCE_S)
        same(self.told, [None] * count)


class Billing:
    """A consumer that keeps what it is told. Without topics it is assigned orders-0."""

    def __init__(self, lab, *topics, name='billing-1', **config):
        self.lab, self.offsets, self.errors, self.owned = lab, [], [], set()
        self.calls = collections.Counter()
        classic = {} if 'group_protocol' in config else {'heartbeat_interval_ms': 100}
        self.client = Consumer(config_of(lab, name, {
            'group_id': 'billing', 'auto_offset_reset': 'earliest', 'enable_auto_commit': False,
            'fetch_wait_max_ms': 50, 'fetch_error_backoff_ms': 50, **classic, **config}))
        lab.at_end.callback(self.close)
        self.subscribe(*topics) if topics else self.client.assign([FIRST])

    def close(self):
        with contextlib.suppress(RuntimeError):  # it is closed already
            self.client.close()

    def subscribe(self, *topics):
        def told(what, change):
            def callback(_, partitions):
                self.calls[what] += 1
                change((one.topic, one.partition) for one in partitions)
            return callback
        self.client.subscribe(list(topics), on_assign=told('assigned', self.owned.update),
                              on_revoke=told('revoked', self.owned.difference_update),
                              on_lost=told('lost', self.owned.difference_update))

    def until(self, condition, text, *others):
        """Polls this consumer and the others until the condition is true."""
        def polled():
            for one in (self, *others):
                for message in one.client.consume(100, 0.01):
                    if message.error():
                        one.errors.append(message.error().code())
                    else:
                        one.offsets.append(message.offset())
            return condition()
        eventually(polled, text)

    def reads(self, *offsets):
        """These come next, and no error."""
        self.until(lambda: len(self.offsets) >= len(offsets) or self.errors, f'offsets {offsets}')
        same((self.offsets, self.errors), (list(offsets), []))
        self.offsets.clear()

    def meets(self, fault, times=1):
        """Polls until the fault has fired so often."""
        self.until(lambda: self.lab.status(fault)['fired'] >= times, f'{fault} fires')

    def commit(self, offset):
        return self.client.commit(offsets=[TopicPartition('orders', 0, offset)], asynchronous=False)


def fill(lab, count):
    lab.client('filler').produce(records(count, lab.partition()['high_watermark']))


def committed(lab):
    return [one['committed'] for one in lab.group()['offsets']]


def watching(lab, api, of='billing-1'):
    """A fault that does no harm, and counts requests."""
    return lab.fault({'latency': {'api': api, 'from': f'client({of})', 'messages': 'request',
                                  'by': '1us'}})
