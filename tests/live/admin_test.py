#!/usr/bin/env python3
"""What admin tools ask of a cluster: sizes of replicas, lists of resources, and configs that are
replaced or changed while brokers run. Each request in every version that is served."""

import importlib.util
import pathlib
import shutil
import sys
import tempfile

from config_files_test import admin_of, described
from serving import Server, check, create_topic, eventually, logarium, main
from wire import ask, errors_in

TOPIC, BROKER, GROUP = 2, 4, 32
SECRET = 'listener.name.plaintext.ssl.key.password'
INVALID_REQUEST, UNSUPPORTED_VERSION, INVALID_CONFIG = 42, 35, 40
UNKNOWN_PARTITION, SECURITY_DISABLED, LOG_DIR_NOT_FOUND, INVALID_UPDATE_VERSION = 3, 54, 57, 95


def set_config(port: int, kind: int, resource: str, name: str, value: str | None) -> set[int]:
    """Sets one config, or deletes it; the error codes."""
    config = {'Name': name, 'ConfigOperation': int(value is None), 'Value': value}
    resources = [{'ResourceType': kind, 'ResourceName': resource, 'Configs': [config]}]
    return errors_in(ask(port, 'IncrementalAlterConfigs', 1, Resources=resources))


def sizes(port: int, version: int = 4, topics: list | None = None) -> dict[str, int]:
    """By the path of the replica's directory."""
    response = ask(port, 'DescribeLogDirs', version, Topics=topics)
    check(not errors_in(response), f'{response}')
    return {f'{folder["LogDir"]}/{topic["Name"]}-{part["PartitionIndex"]}': part['PartitionSize']
            for folder in response['Results'] for topic in folder['Topics']
            for part in topic['Partitions']}


def log_dirs_tell_what_lies_on_the_disk() -> None:
    with Server('--brokers', '2', '--port', '0').await_ready() as server:
        check(create_topic(server.ports()[0], 'orders', 2, 2) == 0, 'created')
        logarium(server.ready['bootstrap'], 'produce', 'orders', '--partition', '1', text='a\nb\n')
        for node, port in enumerate(server.ports(), 1):
            folder = f'{server.ready["data"]}/node-{node}'
            written = sum(f.stat().st_size for f in pathlib.Path(folder).glob('orders-1/*.log'))
            check(written > 0, 'nothing is written')
            for version in range(1, 6):
                told = sizes(port, version)
                check(told == {f'{folder}/orders-0': 0, f'{folder}/orders-1': written}, f'{told}')
            some = [{'Topic': 'orders', 'Partitions': [1, 1, 7]}, {'Topic': 'b', 'Partitions': [0]}]
            check(sizes(port, topics=some) == {f'{folder}/orders-1': written}, 'chosen ones')
            check(sizes(port, topics=[]) == {}, 'none')
            check(described(port, 'broker', str(node))['log.dirs'] == folder, 'log.dirs')
            [volume] = ask(port, 'DescribeLogDirs', 4)['Results']
            total = shutil.disk_usage(folder).total
            check(0 < volume['UsableBytes'] <= volume['TotalBytes'] == total, f'{volume}')


def a_replica_is_in_the_one_log_directory_or_cannot_move() -> None:
    with Server('--brokers', '1', '--port', '0').await_ready() as server:
        port, folder = server.ports()[0], f'{server.ready["data"]}/node-1'
        logarium(server.ready['bootstrap'], 'produce', 'orders', text='a\n')
        for version in (1, 2):
            for path, partition, errors in ((folder, 0, set()), (folder, 1, {UNKNOWN_PARTITION}),
                                            (folder, -1, {UNKNOWN_PARTITION}),
                                            ('/elsewhere', 0, {LOG_DIR_NOT_FOUND})):
                dirs = [{'Path': path, 'Topics': [{'Name': 'orders', 'Partitions': [partition]}]}]
                response = ask(port, 'AlterReplicaLogDirs', version, Dirs=dirs)
                check(response['Results'] and errors_in(response) == errors, f'{response}')


def acls_are_refused_as_without_an_authorizer() -> None:
    with Server('--brokers', '1', '--port', '0').await_ready() as server:
        for version in (1, 2, 3):
            for api in ('DescribeAcls', 'CreateAcls', 'DeleteAcls'):
                response = ask(server.ports()[0], api, version, Creations=[{}], Filters=[{}])
                check(errors_in(response) == {SECURITY_DISABLED}, f'{api}: {response}')


def features_keep_their_levels() -> None:
    with Server('--brokers', '1', '--port', '0').await_ready() as server:
        same = {'group.version': 1, 'metadata.version': 25, 'share.version': 0}
        for version in (0, 1, 2):
            for levels in (same, {**same, 'metadata.version': 26}, {'transaction.version': 1}):
                updates = [{'Feature': name, 'MaxVersionLevel': n} for name, n in levels.items()]
                response = ask(server.ports()[0], 'UpdateFeatures', version, FeatureUpdates=updates)
                refused = set() if levels is same else {INVALID_UPDATE_VERSION}
                check(errors_in(response) == refused, f'{levels}: {response}')


def values_outside_kafkas_ranges_are_refused_unless_switched_off() -> None:
    """Small segments are refused only where the check is switched on explicitly."""
    for enable in ('true', None, 'false'):
        switch = ('--set', f'logarium.kafka.ranges.enable={enable}') if enable else ()
        strict = enable == 'true'
        with Server('--brokers', '1', '--port', '0', *switch).await_ready() as server:
            port, at = server.ports()[0], server.ready['bootstrap']
            said = logarium(at, 'topics', 'create', 'small', '--config', 'segment.bytes=100',
                            code=int(strict))
            check(('internal.segment.bytes may be smaller' in said) == strict, said)
            logarium(at, 'topics', 'create', 'orders', '--config', 'internal.segment.bytes=100')
            for kind, resource, name, value, error, refused in (
                    (TOPIC, 'orders', 'segment.bytes', '1048575', INVALID_CONFIG, strict),
                    (TOPIC, 'orders', 'segment.bytes', '13', INVALID_CONFIG, True),
                    (TOPIC, 'orders', 'max.message.bytes', '2147483648', INVALID_CONFIG,
                     enable != 'false'),
                    (BROKER, '', 'log.segment.bytes', '1000', INVALID_REQUEST, strict)):
                errors = set_config(port, kind, resource, name, value)
                check(errors == ({error} if refused else set()), f'{enable}, {name}: {errors}')
            check(not set_config(port, TOPIC, 'orders', 'segment.bytes', '1048576'), 'the least')
            for _ in range(3):
                logarium(at, 'produce', 'orders', text='a\n')
            segments = list(pathlib.Path(server.ready['data']).glob('node-1/orders-0/*.log'))
            check(len(segments) == 3, f'{segments}')


def small_segments_get_one_line_in_the_log() -> None:
    def check_line(server: Server, words: str) -> None:
        check(server.stop() == 0, 'exit code')
        lines = [line for line in server.log_text().splitlines() if 'Kafka 4 refuses' in line]
        check(len(lines) == 1 and words in lines[0], f'{words}: {lines}')

    with Server('--port', '0', '--set', 'log.segment.bytes=1000').await_ready() as server:
        check_line(server, 'log.segment.bytes is 1000')
    with tempfile.TemporaryDirectory() as data:
        for new_topics in (('a', 'b'), ()):
            with Server('--port', '0', '--data', data).await_ready() as server:
                for topic in new_topics:
                    logarium(server.ready['bootstrap'], 'topics', 'create', topic,
                             '--config', 'segment.bytes=100')
                check_line(server, 'segment.bytes of topic a is 100')


def resources_are_listed_by_type() -> None:
    with Server('--brokers', '1', '--port', '0').await_ready() as server:
        port = server.ports()[0]

        def listed(*types: int, version: int = 1) -> list[tuple]:
            response = ask(port, 'ListConfigResources', version, ResourceTypes=list(types))
            return [tuple(resource.values()) for resource in response['ConfigResources']]

        create_topic(port, 'orders', 1, 1)
        check(not set_config(port, GROUP, 'readers', 'consumer.session.timeout.ms', '50000'), 'set')
        everything = [('readers', GROUP), ('1', BROKER), ('orders', TOPIC)]
        eventually(lambda: listed() == everything, 'all resources')
        check(listed(TOPIC, TOPIC) == [('orders', TOPIC)], 'topics')
        check(listed(16) == [] and listed(version=0) == [], 'client metrics')
        unknown = ask(port, 'ListConfigResources', 1, ResourceTypes=[TOPIC, 3])
        check(errors_in(unknown) == {UNSUPPORTED_VERSION}, f'{unknown}')
        set_config(port, GROUP, 'readers', 'consumer.session.timeout.ms', None)
        eventually(lambda: listed(GROUP) == [], 'a group without configs')


def alter_configs_replaces_through_every_broker() -> None:
    from confluent_kafka.admin import ConfigResource
    with Server('--port', '0').await_ready() as server:
        first = server.ports()[0]
        create_topic(first, 'orders', 1, 3)
        names = ('retention.bytes', 'segment.jitter.ms', 'index.interval.bytes')

        def sevens() -> list[str]:
            values = described(first, 'topic', 'orders')
            return [name for name in names if values[name] == '7']

        logarium(server.ready['bootstrap'], 'produce', 'orders', text='all know the topic\n')
        for version, (port, name) in enumerate(zip(server.ports(), names)):
            resource = {'ResourceType': TOPIC, 'ResourceName': 'orders',
                        'Configs': [{'Name': name, 'Value': '7'}]}
            check(not errors_in(ask(port, 'AlterConfigs', version, Resources=[resource])), name)
            eventually(lambda name=name: sevens() == [name], name)
        admin = admin_of(first)
        resource = ConfigResource('topic', 'orders', set_config={names[0]: '7'})
        admin.alter_configs([resource])[resource].result(60)
        eventually(lambda: sevens() == [names[0]], 'what librdkafka has set')


def dynamic_configs_of_one_broker_take_effect_there() -> None:
    """Broker 1 leads the topic `1`, and broker 2 the topic `2`."""
    def takes(server: Server, topic: str) -> bool:
        from confluent_kafka import Producer
        errors = []
        producer = Producer({'bootstrap.servers': server.ready['bootstrap'], 'log_level': 0})
        producer.produce(topic, b'x' * 2000, on_delivery=lambda error, _: errors.append(error))
        producer.flush(60)
        check(errors[0] is None or errors[0].name() == 'MSG_SIZE_TOO_LARGE', f'{errors}')
        return errors[0] is None

    with tempfile.TemporaryDirectory() as data:
        arguments = ('--brokers', '2', '--port', '0', '--data', data)
        with Server(*arguments).await_ready() as server:
            port = server.ports()[0]
            topics = [{'Name': str(node), 'NumPartitions': -1, 'ReplicationFactor': -1,
                       'Assignments': [{'BrokerIds': [node]}]} for node in (1, 2)]
            check(not errors_in(ask(port, 'CreateTopics', 4, Topics=topics, timeoutMs=60000)), '')
            check(set_config(port, BROKER, '', 'num.partitions', '6') == {INVALID_REQUEST}, 'fixed')
            check(not set_config(port, BROKER, '', 'message.max.bytes', '1000'), 'of the cluster')
            eventually(lambda: not takes(server, '1') and not takes(server, '2'), 'both refuse')
            check(not set_config(port, BROKER, '2', 'message.max.bytes', '9000'), 'of broker 2')
            eventually(lambda: takes(server, '2'), 'broker 2 takes it')
            check(not takes(server, '1'), 'broker 1 takes it')
            check(not set_config(port, BROKER, '1', SECRET, 'hunter2'), 'a password')
            eventually(lambda: f'{SECRET} of broker 1 is set' in server.log_text(), 'it is logged')
            check('config message.max.bytes of all brokers is 1000\n' in server.log_text() and
                  'hunter2' not in server.log_text(), server.log_text())
            check(server.stop() == 0, 'exit code')
        with Server(*arguments).await_ready() as server:
            check(takes(server, '2') and not takes(server, '1'), 'after a restart')
            check(not set_config(server.ports()[0], BROKER, '2', 'message.max.bytes', None), 'gone')
            eventually(lambda: not takes(server, '2'), 'broker 2 refuses again')


def a_running_broker_forgets_producers_as_it_is_told() -> None:
    with Server('--brokers', '1', '--port', '0', '--set',
                'producer.id.expiration.check.interval.ms=50').await_ready() as server:
        port = server.ports()[0]

        def producers() -> list:
            topics = [{'Name': 'orders', 'PartitionIndexes': [0]}]
            response = ask(port, 'DescribeProducers', 0, Topics=topics)
            return response['Topics'][0]['Partitions'][0]['ActiveProducers']

        create_topic(port, 'orders', 1, 1)
        logarium(server.ready['bootstrap'], 'produce', 'orders', text='a\n')
        check(len(producers()) == 1, 'the producer is known')
        check(not set_config(port, BROKER, '', 'producer.id.expiration.ms', '1'), 'set')
        eventually(lambda: not producers(), 'the producer is forgotten')


def followers_go_on_when_the_number_of_fetchers_changes() -> None:
    with Server('--port', '0').await_ready() as server:
        port, at = server.ports()[0], server.ready['bootstrap']
        for topic, fetchers in (('a', '2'), ('b', '4'), ('c', '2')):
            check(not set_config(port, BROKER, '', 'num.replica.fetchers', fetchers), fetchers)
            create_topic(port, topic, 6, 3)
        for topic in 'abc':
            logarium(at, 'produce', topic, '--key-separator', ':',
                     text=''.join(f'{key}:x\n' for key in range(60)))
        copies = [sorted(sizes(other).values()) for other in server.ports()]
        check(copies[0] == copies[1] == copies[2] and min(copies[0]) > 0, f'{copies}')


def too_few_brokers_for_a_topic_or_a_group_are_named() -> None:
    with Server('--brokers', '1', '--port', '0', '--set', 'default.replication.factor=3',
                '--set', 'offsets.topic.replication.factor=3').await_ready() as server:
        at = server.ready['bootstrap']
        said = logarium(at, 'produce', 'orders', text='a\n', code=1)
        check('fewer brokers than default.replication.factor' in said, said)
        logarium(at, 'topics', 'create', 'orders', '--replication-factor', '1')
        said = logarium(at, 'consume', 'orders', '--group', 'g', '--timeout-ms', '3000', code=1)
        check('group g has no coordinator' in said, said)


def an_empty_transactional_id_is_an_invalid_request() -> None:
    with Server('--brokers', '1', '--port', '0').await_ready() as server:
        response = ask(server.ports()[0], 'InitProducerId', 4, TransactionalId='',
                       TransactionTimeoutMs=1000)
        check(errors_in(response) == {INVALID_REQUEST}, f'{response}')


if __name__ == '__main__':
    if not importlib.util.find_spec('confluent_kafka'):
        print('skipped: confluent-kafka is not installed')
        sys.exit(4)
    sys.exit(main([log_dirs_tell_what_lies_on_the_disk, resources_are_listed_by_type,
                   a_replica_is_in_the_one_log_directory_or_cannot_move,
                   acls_are_refused_as_without_an_authorizer, features_keep_their_levels,
                   values_outside_kafkas_ranges_are_refused_unless_switched_off,
                   small_segments_get_one_line_in_the_log,
                   alter_configs_replaces_through_every_broker,
                   dynamic_configs_of_one_broker_take_effect_there,
                   a_running_broker_forgets_producers_as_it_is_told,
                   followers_go_on_when_the_number_of_fetchers_changes,
                   too_few_brokers_for_a_topic_or_a_group_are_named,
                   an_empty_transactional_id_is_an_invalid_request]))
