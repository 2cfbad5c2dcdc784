#!/usr/bin/env python3
"""What clients see under unusual configs. The expected answers are those of Kafka 4.4."""

import contextlib
import os
import sys
import tempfile
import time

from serving import Server, check, eventually, free_ports, logarium, main, run
from wire import ask, batch, errors_in


@contextlib.contextmanager
def server_file(*lines):
    own, controller = (f'127.0.0.1:{port}' for port in free_ports(2))
    with tempfile.TemporaryDirectory() as directory:
        path = os.path.join(directory, 'server.properties')
        with open(path, 'w', encoding='ascii') as file:
            print(*lines, 'process.roles=broker,controller', 'node.id=1',
                  f'listeners=PLAINTEXT://{own},CONTROLLER://{controller}',
                  'controller.listener.names=CONTROLLER', f'log.dirs={directory}/data',
                  f'controller.quorum.voters=1@{controller}', 'offsets.topic.num.partitions=1',
                  'offsets.topic.replication.factor=1', sep='\n', file=file)
        yield path


@contextlib.contextmanager
def broker(*lines, topic=()):
    """The port of a server that has the topic t."""
    with server_file(*lines) as path, Server('--config', path) as server:
        port = server.await_ready().ports()[0]
        logarium(server.ready['bootstrap'], 'topics', 'create', 't',
                 *(word for config in topic for word in ('--config', config)))
        eventually(lambda: not errors_in(fetch(port)), 'the topic is served')
        yield port


def produce(port, value, time_ms=None):
    return errors_in(ask(port, 'Produce', 7, Acks=-1, TimeoutMs=60000, TopicData=[
        {'Name': 't', 'PartitionData': [{'Records': batch([('k', value)], time_ms=time_ms)}]}]))


def fetch(port):
    topics = [{'Topic': 't', 'Partitions': [{'PartitionMaxBytes': 1000}]}]
    return ask(port, 'Fetch', 11, Topics=topics)['Responses'][0]['Partitions'][0]


def of_group(port, api, version, **values):
    """The errors of a request about the group g."""
    eventually(lambda: not errors_in([ask(port, 'FindCoordinator', 2, Key='g'),
                                      ask(port, 'OffsetFetch', 7, GroupId='g')]), 'a coordinator')
    return errors_in(ask(port, api, version, GroupId='g', **values))


def join(port, member, **more):
    return of_group(port, 'ConsumerGroupHeartbeat', 1, MemberId=member, RebalanceTimeoutMs=60000,
                    SubscribedTopicNames=['t'], TopicPartitions=[], **more)


def records_without_timestamps_age_from_their_append():
    often = ('log.initial.task.delay.ms=0', 'log.retention.check.interval.ms=50',
             'log.cleaner.backoff.ms=50')
    with broker(*often, topic=['retention.ms=2000']) as port:
        time.sleep(1)
        sent = time.monotonic()
        produce(port, b'v', time_ms=-1)
        eventually(lambda: errors_in(fetch(port)), 'the record expires')
        check(time.monotonic() - sent > 1.9, 'deleted too early')
    lagging = ['cleanup.policy=compact', 'segment.ms=1', 'min.compaction.lag.ms=3600000']
    with broker(*often, topic=lagging) as port:
        for value in (b'first', b'second', b'third'):
            produce(port, value, time_ms=-1)
            time.sleep(0.3)
        check(b'first' in fetch(port)['Records'], 'compacted too early')


def a_file_may_have_short_consumer_sessions():
    short = 'group.consumer.session.timeout.ms=4000'
    with broker(short, 'group.consumer.heartbeat.interval.ms=700') as port:
        check(join(port, 'a') == set(), 'a member joins')
    lags = ['log.cleaner.min.compaction.lag.ms=9', 'log.cleaner.max.compaction.lag.ms=5']
    for lines in ([short], lags):
        with server_file(*lines) as path:
            code, text = run('--config', path)
            check(code != 0 and f':1: {lines[0]}: ' in text, text)


def a_static_member_returns_to_a_full_group():
    with broker('group.consumer.max.size=2') as port:
        join(port, 'a', InstanceId='i')
        for _ in range(2):
            errors = of_group(port, 'JoinGroup', 5, GroupInstanceId='classic',
                              SessionTimeoutMs=60000, RebalanceTimeoutMs=60000,
                              ProtocolType='consumer',
                              Protocols=[{'Name': 'range', 'Metadata': bytes(10)}])
            check(not errors, f'a classic member: {errors}')
        check(join(port, 'b', InstanceId='i') == {111}, 'UNRELEASED_INSTANCE_ID')
        of_group(port, 'ConsumerGroupHeartbeat', 1, MemberId='a', MemberEpoch=-2, InstanceId='i')
        check(join(port, 'b', InstanceId='i') == set(), 'it returns')
        check(join(port, 'c', InstanceId='j') == {81}, 'GROUP_MAX_SIZE_REACHED')


def records_can_be_deleted_without_a_cleanup_policy():
    with broker(topic=['cleanup.policy=']) as port:
        produce(port, b'v')
        answer = ask(port, 'DeleteRecords', 1, TimeoutMs=60000,
                     Topics=[{'Name': 't', 'Partitions': [{'Offset': 1}]}])
        check(not errors_in(answer) and errors_in(fetch(port)), f'{answer}')


def only_configured_assignors_can_be_chosen():
    with broker('group.consumer.assignors=range') as port:
        check(join(port, 'a', ServerAssignor='uniform') == {112}, 'UNSUPPORTED_ASSIGNOR')
        check(join(port, 'a', ServerAssignor='range') == set(), 'the configured one')


def offset_metadata_is_measured_in_utf_16_units():
    with broker('offset.metadata.max.bytes=10') as port:
        for letter, most in (('x', 10), ('é', 10), ('\U0001f600', 5)):
            for count, expected in ((most, set()), (most + 1, {12})):
                errors = of_group(port, 'OffsetCommit', 8, Topics=[
                    {'Name': 't', 'Partitions': [{'CommittedMetadata': letter * count}]}])
                check(errors == expected, f'{count} of {letter!a}: {errors}')


def a_batch_must_fit_a_segment_once_it_is_compressed():
    with broker(topic=['compression.type=gzip', 'segment.bytes=1000']) as port:
        check(produce(port, bytes(2000)) == set(), 'it shrinks')
        check(produce(port, os.urandom(2000)) == {18}, 'RECORD_LIST_TOO_LARGE')


if __name__ == '__main__':
    sys.exit(main([
        records_without_timestamps_age_from_their_append,
        a_file_may_have_short_consumer_sessions,
        a_static_member_returns_to_a_full_group,
        records_can_be_deleted_without_a_cleanup_policy,
        only_configured_assignors_can_be_chosen,
        offset_metadata_is_measured_in_utf_16_units,
        a_batch_must_fit_a_segment_once_it_is_compressed,
    ]))
