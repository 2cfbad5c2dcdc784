#!/usr/bin/env python3
"""A compacted topic on real disks: of each key the last value stays, whoever reads, and also after
the process was killed in the middle of its work.

RECORDS (30,000) are written over KEYS (300); every tenth key is deleted in the end. FIGURES=1
prints how long it took and what the process held in memory."""

import importlib.util
import os
import re
import sys
import tempfile
import time

from serving import Server, check, eventually, have_kcat, kcat, main

RECORDS = int(os.environ.get('RECORDS', '30000'))
KEYS = int(os.environ.get('KEYS', '300'))
KILLS = 3
TOPIC = 'prices'
CONFIGS = {'cleanup.policy': 'compact', 'internal.segment.bytes': str(max(20000, RECORDS * 2)),
           'min.cleanable.dirty.ratio': '0.01'}


def serve(directory):
    return Server('--brokers', '1', '--port', '0', '--data', directory,
                  '--set', 'log.cleaner.backoff.ms=50').await_ready()


def write(port):
    """Every key gets its values in turn; what each should hold in the end."""
    from confluent_kafka import Producer
    producer = Producer({'bootstrap.servers': f'127.0.0.1:{port}', 'linger.ms': 5,
                         'batch.num.messages': 500, 'queue.buffering.max.messages': 1_000_000})
    last, errors = {}, set()

    def delivered(error, _):
        if error:
            errors.add(str(error))

    for number in range(RECORDS):
        key = f'key-{number % KEYS}'
        last[key] = f'value-{number}'
        producer.produce(TOPIC, last[key], key, partition=0, on_delivery=delivered)
        if number % 1000 == 0:
            producer.poll(0)
    for number in range(0, KEYS, 10):
        producer.produce(TOPIC, None, f'key-{number}', partition=0, on_delivery=delivered)
        del last[f'key-{number}']
    check(producer.flush(120) == 0 and not errors, f'not everything was delivered: {errors}')
    return last


def read(port):
    """The last value of each key, and how many records were read; their offsets rise."""
    from confluent_kafka import Consumer, KafkaError, TopicPartition
    consumer = Consumer({'bootstrap.servers': f'127.0.0.1:{port}', 'group.id': 'reader',
                         'enable.auto.commit': False, 'enable.partition.eof': True})
    partition = TopicPartition(TOPIC, 0)
    _, end = consumer.get_watermark_offsets(partition, timeout=30)
    partition.offset = 0
    consumer.assign([partition])
    values, count, before = {}, 0, -1
    while consumer.position([partition])[0].offset < end:
        message = consumer.poll(30)
        check(message is not None, f'nothing after offset {before} of {end}')
        if message.error():
            check(message.error().code() == KafkaError._PARTITION_EOF and message.offset() >= end,
                  f'{message.error()} after offset {before} of {end}')
            break
        check(message.offset() > before, f'{message.offset()} after {before}')
        before = message.offset()
        count += 1
        key = message.key().decode()
        if message.value() is None:
            values.pop(key, None)
        else:
            values[key] = message.value().decode()
    consumer.close()
    return values, count


def same(port, expected):
    values, count = read(port)
    wrong = {key for key in expected.keys() | values.keys()
             if expected.get(key) != values.get(key)}
    check(not wrong, f'{len(wrong)} of {len(expected)} keys differ, such as {sorted(wrong)[:3]}')
    return count


def memory_kib(server):
    with open(f'/proc/{server.process.pid}/status', encoding='ascii') as file:
        return int(re.search(r'VmHWM:\s+(\d+)', file.read())[1])


def the_last_value_of_each_key_stays():
    from confluent_kafka.admin import AdminClient, NewTopic
    with tempfile.TemporaryDirectory() as directory:
        with serve(directory) as server:
            port = server.ports()[0]
            admin = AdminClient({'bootstrap.servers': f'127.0.0.1:{port}'})
            admin.create_topics([NewTopic(TOPIC, 1, 1, config=CONFIGS)])[TOPIC].result(60)
            begun = time.monotonic()
            expected = write(port)
            written = time.monotonic()
            eventually(lambda: same(port, expected) < RECORDS, 'a compaction')
            if os.environ.get('FIGURES'):
                eventually(lambda: same(port, expected) < RECORDS // 4, 'less to read')
                print(f'written in {written - begun:.1f} s, compacted and read'
                      f' {time.monotonic() - written:.1f} s later,'
                      f' {memory_kib(server) // 1024} MiB')
        # Killed by now, and then again in the middle of what it finds to do.
        for turn in range(KILLS):
            with serve(directory) as server:
                same(server.ports()[0], expected)
                time.sleep(0.05 * turn)
        with serve(directory) as server:
            port = server.ports()[0]
            eventually(lambda: same(port, expected) < RECORDS // 4, 'less to read')
            lines = kcat(f'127.0.0.1:{port}', '-C', '-t', TOPIC, '-o', 'beginning', '-e', '-q',
                         '-f', '%k %S\n').split('\n')
            live = {}
            for line in filter(None, lines):
                key, size = line.split()
                live[key] = size != '-1'
            living = {key for key, lives in live.items() if lives}
            check(living == expected.keys(), 'kcat reads other keys')
            check(server.stop() == 0, server.log_text())


if __name__ == '__main__':
    if not have_kcat() or not importlib.util.find_spec('confluent_kafka'):
        print('skipped: kcat or confluent-kafka is not installed')
        sys.exit(4)
    sys.exit(main([the_last_value_of_each_key_stays]))
