#!/usr/bin/env python3
"""The resident memory of `serve` levels off under mixed large and small batches, while topics are
created and deleted.

usage: memory_soak_test.py [SECONDS]    9 by default; 600 is the full soak

Every Produce request has a large batch, a tiny one and some for a short-lived topic. All partitions
have the same leader, so the followers' Fetch responses mix them too. SECONDS sets the amount of
work: a slow machine takes longer and is judged the same."""

import os
import statistics
import sys
import time

from serving import Connection, Server, check, eventually, main, metadata, sanitised
from wire import ask, batch, errors_in, request, response

SECONDS = int(sys.argv[1]) if len(sys.argv) > 1 else 9
REQUESTS_PER_SECOND = 20
# Allowed growth from the middle third of the run to the last one. If a tiny batch kept its frames
# alive, memory would grow by more than that every second.
GROWTH_MAX_MIB = 12
REPLICAS = [1, 2, 3]
SHORT_LIVED_SIZES = (10, 1_000, 20_000, 100_000)
# Retention keeps the data directory small.
SETTINGS = ('log.segment.bytes=16000000', 'log.retention.bytes=32000000',
            'log.retention.check.interval.ms=1000', 'log.initial.task.delay.ms=0',
            'log.segment.delete.delay.ms=1000', 'broker.session.timeout.ms=60000')


def create(port, topic, partitions):
    placed = [{'PartitionIndex': n, 'BrokerIds': REPLICAS} for n in range(partitions)]
    wanted = {'Name': topic, 'NumPartitions': -1, 'ReplicationFactor': -1, 'Assignments': placed}
    answer = ask(port, 'CreateTopics', 4, Topics=[wanted], timeoutMs=30000)
    check(not errors_in(answer), f'{answer}')
    eventually(lambda: len(metadata(port, [topic])[1]) == partitions, f'the leader knows {topic}')


def call(connection, api, version, **values):
    key, body = request(api, version, values)
    answer = response(api, version, connection.ask(key, version, body))
    check(not errors_in(answer), f'{api}: errors {errors_in(answer)}')
    return answer


def produce(connection, batches_by_topic):
    topics = [{'Name': topic,
               'PartitionData': [{'Index': n, 'Records': one} for n, one in enumerate(batches)]}
              for topic, batches in batches_by_topic.items()]
    call(connection, 'Produce', 8, TransactionalId=None, Acks=-1, TimeoutMs=30000, TopicData=topics)


def read_from_start(connection, topic):
    """The start of the last partition has left memory, so this reads its file."""
    partitions = [{'Partition': n, 'FetchOffset': 0, 'PartitionMaxBytes': 1 << 20}
                  for n in range(len(SHORT_LIVED_SIZES))]
    answer = call(connection, 'Fetch', 4, ReplicaId=-1, MaxBytes=1 << 24,
                  Topics=[{'Topic': topic, 'Partitions': partitions}])
    check(all(part['Records'] for part in answer['Responses'][0]['Partitions']), 'no records')


def resident_mib(pid):
    with open(f'/proc/{pid}/statm', encoding='ascii') as statm:
        return int(statm.read().split()[1]) * os.sysconf('SC_PAGE_SIZE') / 2**20


def processor_seconds(pid):
    with open(f'/proc/{pid}/stat', encoding='ascii') as stat:
        fields = stat.read().rpartition(')')[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf('SC_CLK_TCK')


def load(server):
    """The resident memory after each second's work."""
    port, samples = server.ports()[0], []
    large, tiny, *mixed = (batch([(None, bytes(size))])
                           for size in (500_000, 10, *SHORT_LIVED_SIZES))
    create(port, 'busy', 1)
    create(port, 'quiet', 1)
    with Connection(port) as connection:
        due = time.monotonic()
        for second in range(SECONDS):
            topic = f'short-lived-{second}'
            create(port, topic, len(mixed))
            for _ in range(REQUESTS_PER_SECOND):
                produce(connection, {'busy': [large], 'quiet': [tiny], topic: mixed})
                due = max(due + 1 / REQUESTS_PER_SECOND, time.monotonic())
                time.sleep(max(0, due - time.monotonic()))
            read_from_start(connection, topic)
            call(connection, 'DeleteTopics', 3, TopicNames=[topic], TimeoutMs=30000)
            samples.append(resident_mib(server.process.pid))
    return samples


def resident_memory_levels_off():
    check(SECONDS >= 3, 'SECONDS must be 3 or more')
    settings = [word for setting in SETTINGS for word in ('--set', setting)]
    with Server('--port', '0', *settings).await_ready() as server:
        begun = time.monotonic()
        samples = load(server)
        share = processor_seconds(server.process.pid) / (time.monotonic() - begun)
        check(server.stop() == 0, 'exit code')
    step, third = max(1, SECONDS // 10), SECONDS // 3
    medians = [statistics.median(samples[at:at + step]) for at in range(0, SECONDS, step)]
    print(f'resident MiB, median of each {step} s:', *(f'{mib:.1f}' for mib in medians))
    print(f'max {max(samples):.1f} MiB; the server used {share:.0%} of one core')
    growth = statistics.median(samples[-third:]) - statistics.median(samples[third:2 * third])
    check(sanitised() or growth <= GROWTH_MAX_MIB, f'it grew by {growth:.1f} MiB')


if __name__ == '__main__':
    sys.exit(main([resident_memory_levels_off]))
