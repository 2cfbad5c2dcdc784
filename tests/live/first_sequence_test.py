#!/usr/bin/env python3
"""An idempotent producer of librdkafka that lives on while its topic is deleted and made again."""

import importlib.util
import sys

from serving import Server, check, logarium, main


def errors_of_two_records(*arguments: str) -> list[str | None]:
    """One record goes to the old topic, and one to the new."""
    from confluent_kafka import KafkaException, Producer
    errors = []
    with Server('--brokers', '1', '--port', '0', *arguments).await_ready() as server:
        at = server.ready['bootstrap']
        producer = Producer({'bootstrap.servers': at, 'enable.idempotence': True, 'log_level': 0})

        def note(error, _) -> None:
            errors.append(error)

        def send() -> None:
            logarium(at, 'topics', 'create', 'orders')
            logarium(at, 'consume', 'orders', '--exit-at-end')  # until the partition is served
            producer.produce('orders', b'x', on_delivery=note)
            producer.flush(60)

        send()
        logarium(at, 'topics', 'delete', 'orders')
        try:
            send()
        except KafkaException as fatal:
            errors[1:] = [fatal.args[0]]
    return [error and error.name() for error in errors]


def any_first_sequence_is_taken() -> None:
    errors = errors_of_two_records()
    check(errors == [None, None], f'{errors}')


def only_zero_is_taken_when_asked_for() -> None:
    errors = errors_of_two_records('--first-sequence', 'zero')
    check(errors == [None, 'OUT_OF_ORDER_SEQUENCE_NUMBER'], f'{errors}')


if __name__ == '__main__':
    if not importlib.util.find_spec('confluent_kafka'):
        print('skipped: confluent-kafka is not installed')
        sys.exit(4)
    sys.exit(main([any_first_sequence_is_taken, only_zero_is_taken_when_asked_for]))
