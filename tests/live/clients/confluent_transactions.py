"""The transactions of confluent-kafka-python, which are librdkafka's."""

import sys

from confluent_kafka import Consumer, KafkaException, Producer, libversion

from pacing import PATIENCE_S


def producer_of(bootstrap, name, timeout_ms):
    producer = Producer({'bootstrap.servers': bootstrap, 'transactional.id': name,
                         'transaction.timeout.ms': timeout_ms})
    producer.init_transactions(PATIENCE_S)
    return producer


def send(producer, topic, partition, value):
    errors = []
    producer.produce(topic, value, partition=partition,
                     on_delivery=lambda error, _: errors.append(error))
    producer.flush(PATIENCE_S)
    if errors != [None]:
        raise KafkaException(errors)


def finish(producer, end):
    (producer.commit_transaction if end == 'commit' else producer.abort_transaction)(PATIENCE_S)


def transact(bootstrap, topic, name, timeout_ms):
    producer = producer_of(bootstrap, name, timeout_ms)
    producer.begin_transaction()
    for words in map(str.split, sys.stdin):
        try:
            if words[0] == 'send':
                send(producer, topic, int(words[1]), words[2])
            else:
                finish(producer, words[0])
                producer.begin_transaction()
            print('ok', flush=True)
        # Version 1.7 raises SystemError when a fatal error comes during another call.
        except (KafkaException, SystemError) as error:
            print('error', error, flush=True)


def copy(bootstrap, source, target, count, end):
    consumer = Consumer({'bootstrap.servers': bootstrap, 'group.id': target,
                         'enable.auto.commit': False, 'auto.offset.reset': 'earliest',
                         'isolation.level': 'read_committed'})
    consumer.subscribe([source])
    producer = producer_of(bootstrap, target, 2000 * PATIENCE_S)
    producer.begin_transaction()
    for _ in range(int(count)):
        send(producer, target, 0, consumer.poll(PATIENCE_S).value())
    producer.send_offsets_to_transaction(consumer.position(consumer.assignment()),
                                         consumer.consumer_group_metadata(), PATIENCE_S)
    finish(producer, end)
    consumer.close()


COMMANDS = {'transact': transact, 'copy': copy, 'version': lambda: print(libversion()[0])}
COMMANDS[sys.argv[1]](*sys.argv[2:])
