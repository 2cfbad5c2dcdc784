#!/usr/bin/env python3
"""Quotas on real sockets: set and described in every version, kept through kill -9 and snapshots,
and felt by librdkafka."""

import importlib.util
import math
import pathlib
import sys
import tempfile

from metrics_test import Page
from serving import (
    PATIENCE_S,
    Connection,
    Server,
    check,
    create_topic,
    eventually,
    frame,
    logarium,
    main,
)
from wire import ask, batch, errors_in, request

UNSUPPORTED_VERSION, INVALID_REQUEST, THROTTLING_QUOTA_EXCEEDED = 35, 42, 89
RESOURCE_NOT_FOUND, DUPLICATE_RESOURCE = 91, 92
API_VERSIONS = 18
NAMED, DEFAULT, ANY = 0, 1, 2
Entity = tuple[tuple[str, str | None], ...]
BILLING: Entity = (('client-id', 'billing'),)
ALL_CLIENTS: Entity = (('client-id', None),)
ALICE: Entity = (('user', 'alice'),)
ALICE_BILLING: Entity = (('user', 'alice'), ('client-id', 'billing'))
ADDRESS: Entity = (('ip', '192.0.2.1'),)


def entry(entity: Entity, **quotas: float | None) -> dict:
    """None removes a quota."""
    return {'Entity': [{'EntityType': kind, 'EntityName': name} for kind, name in entity],
            'Ops': [{'Key': key, 'Value': value or 0.0, 'Remove': value is None}
                    for key, value in quotas.items()]}


def alter(port: int, *entries: dict, version: int = 1, validate_only: bool = False) -> list[int]:
    response = ask(port, 'AlterClientQuotas', version, Entries=entries, ValidateOnly=validate_only)
    return [one['ErrorCode'] for one in response['Entries']]


def describe(port: int, *components: tuple, strict: bool = False, version: int = 1) -> dict | int:
    """The quotas by entity, or the error code."""
    listed = [{'EntityType': kind, 'MatchType': how, 'Match': name}
              for kind, how, name in components]
    response = ask(port, 'DescribeClientQuotas', version, Components=listed, Strict=strict)
    return response['ErrorCode'] or {
        tuple((part['EntityType'], part['EntityName']) for part in one['Entity']):
        {value['Key']: value['Value'] for value in one['Values']} for one in response['Entries']}


SOME = {BILLING: {'producer_byte_rate': 1e6, 'request_percentage': 12.5},
        ALL_CLIENTS: {'consumer_byte_rate': 2e6}, ALICE: {'controller_mutation_rate': 0.1},
        ALICE_BILLING: {'producer_byte_rate': 3e6}, ADDRESS: {'connection_creation_rate': 10}}


def set_some(port: int, version: int = 1) -> None:
    errors = alter(port, *(entry(entity, **quotas) for entity, quotas in SOME.items()),
                   version=version)
    check(errors == [0] * len(SOME), f'{errors}')


def every_broker_sets_quotas_and_tells_those_that_a_filter_matches() -> None:
    with Server('--brokers', '3', '--port', '0').await_ready() as server:
        for version, port in zip((0, 1, 1), server.ports()):
            set_some(port, version)
            for other in server.ports():
                eventually(lambda o=other, v=version: describe(o, version=v) == SOME, 'told')
            for wanted, components, strict in [
                    ({BILLING, ALICE_BILLING}, [('client-id', NAMED, 'billing')], False),
                    ({BILLING}, [('client-id', NAMED, 'billing')], True),
                    ({ALL_CLIENTS}, [('client-id', DEFAULT, None)], False),
                    ({BILLING, ALL_CLIENTS}, [('client-id', ANY, None)], True),
                    ({ALICE_BILLING}, [('client-id', ANY, None), ('user', ANY, None)], False),
                    (set(), [], True)]:
                told = describe(port, *components, strict=strict)
                check(set(told) == wanted, f'{components}, {strict}: {told}')
            alter(port, *(entry(entity, **dict.fromkeys(SOME[entity])) for entity in SOME))
            for other in server.ports():
                eventually(lambda o=other: describe(o) == {}, 'all are removed')


def what_is_wrong_is_refused_and_changes_nothing() -> None:
    with Server('--brokers', '1', '--port', '0').await_ready() as server:
        port = server.ports()[0]
        fine = {'request_percentage': 50}
        wrong = [entry(BILLING, **fine, producer_byte_rate=value)
                 for value in (0, -1, 1.5, math.inf, math.nan)]
        wrong += [entry(entity, **fine) for entity in (
            (), (('group', 'a'),), (('user', ''),), ALICE + ALICE, ALICE + ADDRESS, ADDRESS)]
        wrong += [entry(BILLING, **fine, bytes=1), entry(BILLING, connection_creation_rate=1),
                  entry(ADDRESS, connection_creation_rate=2.0**31),
                  {**entry(BILLING), 'Ops': entry(BILLING, **fine)['Ops'] * 2}]
        for one in wrong:
            check(alter(port, one) == [INVALID_REQUEST], f'taken: {one}')
        check(alter(port, entry(BILLING, **fine), validate_only=True) == [0], 'only validated')
        twice = alter(port, entry(ALICE, **fine), entry(ALICE, request_percentage=1))
        check(twice == [0, INVALID_REQUEST], f'{twice}')
        eventually(lambda: describe(port) == {ALICE: fine}, 'only the last one is there')
        for components in ([('user', NAMED, None)], [('user', ANY, 'a')], [('user', 3, None)],
                           [('', ANY, None)], [('user', ANY, None)] * 2,
                           [('user', ANY, None), ('ip', ANY, None)]):
            check(describe(port, *components) == INVALID_REQUEST, f'taken: {components}')
        check(describe(port, ('group', ANY, None)) == UNSUPPORTED_VERSION, 'an unknown type')


def nobody_has_a_credential() -> None:
    with Server('--brokers', '1', '--port', '0').await_ready() as server:
        def told(users: list | None) -> dict[str, int]:
            response = ask(server.ports()[0], 'DescribeUserScramCredentials', 0, Users=users)
            return {result['User']: result['ErrorCode'] for result in response['Results']}

        check(told(None) == told([]) == {}, 'all users')
        named = told([{'Name': name} for name in 'abb'])
        check(named == {'a': RESOURCE_NOT_FOUND, 'b': DUPLICATE_RESOURCE}, f'{named}')


def quotas_outlive_a_kill_in_the_log_and_in_a_snapshot() -> None:
    for snapshots in (False, True):
        with tempfile.TemporaryDirectory() as data:
            arguments = ['--brokers', '1', '--port', '0', '--data', data]
            if snapshots:
                arguments += ['--set', 'metadata.log.max.record.bytes.between.snapshots=1']

            def in_a_snapshot() -> bool:
                try:
                    return any(b'connection_creation_rate' in file.read_bytes()
                               for file in pathlib.Path(data).glob('**/*.checkpoint'))
                except FileNotFoundError:
                    return False

            with Server(*arguments).await_ready() as server:
                set_some(server.ports()[0])
                eventually(lambda s=snapshots: in_a_snapshot() == s, 'in a snapshot, or in none')
            with Server(*arguments).await_ready() as server:
                told = describe(server.ports()[0])
                check(told == SOME, f'{told}')


def set_and_await(port: int, entity: Entity, **quotas: float) -> None:
    check(alter(port, entry(entity, **quotas)) == [0], 'set')
    eventually(lambda: describe(port).get(entity) == quotas, 'the broker knows the quota')


def librdkafka_is_told_to_wait_and_loses_nothing() -> None:
    from confluent_kafka import Consumer, Producer, TopicPartition
    records = [f'{number:01000}'.encode() for number in range(1200)]
    with Server('--brokers', '1', '--port', '0').await_ready() as server:
        port, told = server.ports()[0], set()
        create_topic(port, 'orders', 1, 1)

        def config(name: str) -> dict:
            return {'bootstrap.servers': server.ready['bootstrap'], 'client.id': name,
                    'throttle_cb': lambda event: event.throttle_time > 0 and told.add(name)}

        def write(name: str) -> None:
            producer = Producer({**config(name), 'batch.size': 50_000, 'enable.idempotence': True})
            for record in records:
                producer.produce('orders', record)
            check(producer.flush(PATIENCE_S) == 0, f'{name} has sent all')

        set_and_await(port, (('client-id', 'writer'),), producer_byte_rate=100_000)
        set_and_await(port, (('client-id', 'reader'),), consumer_byte_rate=200_000)
        write('free')
        write('writer')
        reader, read = Consumer({**config('reader'), 'group.id': 'readers'}), []
        reader.assign([TopicPartition('orders', 0, 0)])

        def has_all() -> bool:
            read.extend(message.value() for message in reader.consume(1000, 0.1))
            return len(read) >= 2 * len(records)

        eventually(has_all, 'all is read')
        reader.close()
        check(read == records * 2, 'each record once, in order')
        check(told == {'writer', 'reader'}, f'throttled: {told}')


def what_a_throttled_producer_sent_without_acks_outlives_its_connection() -> None:
    with Server('--brokers', '1', '--port', '0').await_ready() as server:
        port, at = server.ports()[0], server.ready['bootstrap']
        logarium(at, 'produce', 'orders', text='first\n')
        set_and_await(port, ALL_CLIENTS, producer_byte_rate=10_000)
        # The third one is over the quota, and the others wait behind it.
        values = ['x' * 35_000] * 3 + ['fourth', 'fifth']
        with Connection(port) as connection:
            for value in values:
                data = [{'Name': 'orders', 'PartitionData': [{'Records': batch([(None, value)])}]}]
                key, body = request('Produce', 7, {'TransactionalId': None, 'TopicData': data})
                connection.socket.sendall(frame(key, 7, 1, body))
            connection.socket.sendall(frame(API_VERSIONS, 0, 2, b''))
        eventually(lambda: logarium(at, 'consume', 'orders', '--from-beginning',
                                    '--exit-at-end').split() == ['first', *values], 'all are there')


def the_log_the_metrics_and_our_clients_tell_of_quotas() -> None:
    with Server('--brokers', '1', '--port', '0', '--metrics-port', '0').await_ready() as server:
        port, at = server.ports()[0], server.ready['bootstrap']
        set_and_await(port, ALICE, producer_byte_rate=5)
        set_and_await(port, ALL_CLIENTS, producer_byte_rate=100)
        said = logarium(at, 'produce', 'orders', '--timeout-ms', '2000', code=1,
                        text=('x' * 20_000 + '\n') * 20)
        check('a quota throttled this client' in said, said)
        waits = Page(server).values('kafka_network_requestmetrics_throttletimems',
                                    request='Produce')
        check(min(waits) > 100_000, f'{waits}')
        alter(port, entry(ALL_CLIENTS, producer_byte_rate=None))
        eventually(lambda: 'of the default client id is removed' in server.log_text(), 'removed')
        for line in ('producer_byte_rate of user alice is 5.0\n',
                     'producer_byte_rate of the default client id is 100.0\n',
                     'client logarium-produce at 127.0.0.1:'):
            check(server.log_text().count(line) == 1, f'{line}: {server.log_text()}')


def a_client_that_made_too_many_partitions_is_refused_by_every_broker() -> None:
    with Server('--brokers', '3', '--port', '0').await_ready() as server:
        check(alter(server.ports()[0], entry(ALL_CLIENTS, controller_mutation_rate=0.01)) == [0],
              'set')
        for port in server.ports():
            eventually(lambda p=port: describe(p), 'the broker knows the quota')

        def create(port: int, name: str) -> dict:
            topics = [{'Name': name, 'NumPartitions': 20, 'ReplicationFactor': 1}]
            return ask(port, 'CreateTopics', 7, Topics=topics, timeoutMs=20000)

        check(not errors_in(create(server.ports()[0], 'first')), 'the first is made')
        for port in server.ports():
            refused = create(port, 'second')
            check(errors_in(refused) == {THROTTLING_QUOTA_EXCEEDED}, f'{refused}')
            check(refused['ThrottleTimeMs'] > 0, f'{refused}')
        # Another client has its own bucket, and the brokers need none for the topic of groups.
        at = server.ready['bootstrap']
        logarium(at, 'topics', 'create', 'second')
        logarium(at, 'produce', 'second', text='a\n')
        read = logarium(at, 'consume', 'second', '--group', 'g', '--from-beginning',
                        '--exit-at-end')
        check(read == 'a\n', read)


if __name__ == '__main__':
    if not importlib.util.find_spec('confluent_kafka'):
        print('skipped: confluent-kafka is not installed')
        sys.exit(4)
    sys.exit(main([every_broker_sets_quotas_and_tells_those_that_a_filter_matches,
                   what_is_wrong_is_refused_and_changes_nothing, nobody_has_a_credential,
                   quotas_outlive_a_kill_in_the_log_and_in_a_snapshot,
                   librdkafka_is_told_to_wait_and_loses_nothing,
                   what_a_throttled_producer_sent_without_acks_outlives_its_connection,
                   the_log_the_metrics_and_our_clients_tell_of_quotas,
                   a_client_that_made_too_many_partitions_is_refused_by_every_broker]))
