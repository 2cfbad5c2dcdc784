"""The applications under test, on librdkafka. As a program: BOOTSTRAP NAME, a member of billing
that bills until it is killed or its stdin closes."""

import contextlib
import logging
import select
import sys
import time

import confluent_kafka

PATIENCE_S = 60
# Lost connections are what the tests are about; the client's words on them would drown a failure.
SILENT = logging.Logger('librdkafka', logging.CRITICAL + 1)


class OrderRefused(Exception):
    pass


def config(bootstrap, name):
    return {'bootstrap.servers': bootstrap, 'client.id': name, 'logger': SILENT,
            'reconnect.backoff.ms': 10, 'reconnect.backoff.max.ms': 100, 'retry.backoff.ms': 10,
            'topic.metadata.refresh.fast.interval.ms': 10,
            'topic.metadata.refresh.interval.ms': 100, 'metadata.max.age.ms': 900000}


class Shop:
    """Writes orders, each with a key of its own. It knows the leader before a test goes on."""

    def __init__(self, bootstrap, name, retries=True):
        self.name, self.sent, self.answers = name, 0, []
        self.producer = confluent_kafka.Producer({
            **config(bootstrap, name), 'linger.ms': 1, 'message.timeout.ms': PATIENCE_S * 1000,
            **({'enable.idempotence': True} if retries else {'retries': 0})})
        self.producer.list_topics('orders', PATIENCE_S)

    def send(self, count):
        for _ in range(count):
            self.sent += 1
            self.producer.produce('orders', 'an order', f'{self.name}/{self.sent}',
                                  on_delivery=lambda error, _: self.answers.append(error))

    def unanswered(self):
        self.producer.poll(0)
        return self.sent - len(self.answers)

    def finish(self):
        self.producer.flush(PATIENCE_S)
        assert self.unanswered() == 0, f'{self.name} gets no answer'
        for error in self.answers:
            if error is not None:
                raise OrderRefused(error.name())

    def place(self, count):
        self.send(count)
        self.finish()

    def place_singly(self, count):
        for _ in range(count):
            self.place(1)

    def close(self):
        self.producer = None


class Billing:
    """A member of the group billing. Its session outlasts the test, unless the lab ends it."""

    def __init__(self, bootstrap, name):
        self.billed, self.uncommitted = set(), False
        self.consumer = confluent_kafka.Consumer({
            **config(bootstrap, name), 'group.id': 'billing', 'auto.offset.reset': 'earliest',
            'enable.auto.commit': False, 'session.timeout.ms': 300000, 'fetch.wait.max.ms': 100,
            'heartbeat.interval.ms': 100})
        self.consumer.list_topics('orders', PATIENCE_S)
        self.consumer.subscribe(['orders'])

    def bill(self, total):
        """Reads until it has billed and committed so many orders in all, ten at most a commit."""
        end = time.monotonic() + PATIENCE_S
        while len(self.billed) < total or self.uncommitted:
            assert time.monotonic() < end, f'{len(self.billed)} of {total} orders are billed'
            self.poll()

    def poll(self):
        for order in self.consumer.consume(10, 0.05):
            if not order.error():
                self.billed.add(order.key())
                self.uncommitted = True
        # A commit that has failed is tried again after the next poll.
        with contextlib.suppress(confluent_kafka.KafkaException):
            if self.uncommitted:
                self.consumer.commit(asynchronous=False)
                self.uncommitted = False

    def close(self):
        self.consumer.close()


if __name__ == '__main__':
    member = Billing(*sys.argv[1:])
    while not select.select([sys.stdin], [], [], 0)[0]:
        member.poll()
