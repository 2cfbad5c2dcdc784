#!/usr/bin/env python3
"""Transactions of the brokers: with the distribution's librdkafka, through restarts and compaction,
in every version of their requests, and on the data directories of released versions."""

import importlib.util
import pathlib
import sys
import tarfile
import tempfile

import transaction_steps
from foreign_clients_test import Client
from processes import CLIENTS, Cluster
from serving import check, eventually, have_kcat, kcat, logarium, main
from transaction_steps import QUICK, expect_committed, rows_of, serve, values_in
from wire_transactions import WireProducer, answered

TOPIC = 'orders'
INVALID_PRODUCER_EPOCH, INVALID_TXN_STATE, PRODUCER_FENCED, TRANSACTION_ABORTABLE = 47, 48, 90, 120
UNSTABLE_OFFSET_COMMIT = 88


def prepared(server, *configs):
    """Bootstrap and port of a server that has the topic."""
    at = server.await_ready().ready['bootstrap']
    logarium(at, 'topics', 'create', TOPIC, '--partitions', '1', '--if-not-exists',
             *(word for config in configs for word in ('--config', config)))
    return at, server.ports()[0]


def commit_offset(producer, offset, version=3):
    answered(producer.port, 'FindCoordinator', 3, Key='readers')
    if version < 5:  # from then on the broker does it
        producer.ask('AddOffsetsToTxn', version, GroupId='readers')
    topics = [{'Name': TOPIC, 'Partitions': [{'CommittedOffset': offset}]}]
    producer.ask('TxnOffsetCommit', version, GroupId='readers', Topics=topics)


def stable_offset(port, errors=()):
    told = answered(port, 'OffsetFetch', 7, errors, GroupId='readers', RequireStable=True,
                    Topics=[{'Name': TOPIC, 'PartitionIndexes': [0]}])
    return told['Topics'][0]['Partitions'][0]['CommittedOffset']


def librdkafka_takes_all_steps():
    client = Client('librdkafka', [sys.executable, str(CLIENTS / 'confluent_transactions.py')])
    with tempfile.TemporaryDirectory() as folder, Cluster(folder, settings=QUICK) as cluster:
        outcome = transaction_steps.tried(cluster, client)
        check(not outcome.failure, f'after {outcome.passed}: {outcome.failure}\n{cluster.logs()}')


def restart_with_transactions(end):
    with tempfile.TemporaryDirectory() as data:
        with serve(data=data) as server:
            at, port = prepared(server, 'internal.segment.bytes=200')
            done, unfinished = WireProducer(port, 'done', TOPIC), WireProducer(port, 'open', TOPIC)
            done.write('aborted')
            done.end(commit=False)
            done.write('committed')
            start = unfinished.write('open')
            commit_offset(unfinished, 1)
            done.end(commit=True)
            done.write('aborted-later')
            commit_offset(done, 2)
            done.end(commit=False)
            before = rows_of(at, 'list'), rows_of(at, 'describe-producers')
            check(start in [row['start_offset'] for row in before[1]], f'{before}')
            end(server)
        with serve(data=data) as server:
            at, unfinished.port = prepared(server)
            after = rows_of(at, 'list'), rows_of(at, 'describe-producers')
            check(after == before, f'{before} became {after}')
            expect_committed(at, TOPIC, ['committed'])
            stable_offset(unfinished.port, [UNSTABLE_OFFSET_COMMIT])
            unfinished.produce('open-still')
            unfinished.end(commit=True)
            expect_committed(at, TOPIC, ['committed', 'open', 'open-still'])
            check(stable_offset(unfinished.port) == 1, 'the offset of the open transaction counts')


def open_and_aborted_transactions_outlive_a_stop():
    restart_with_transactions(lambda server: check(server.stop() == 0, server.log_text()))


def open_and_aborted_transactions_outlive_a_kill():
    restart_with_transactions(lambda server: server.kill())


def compaction_keeps_the_last_committed_value():
    with serve('log.cleaner.backoff.ms=50') as server:
        at, port = prepared(server, 'cleanup.policy=compact', 'internal.segment.bytes=200',
                            'min.cleanable.dirty.ratio=0.01')
        producer = WireProducer(port, 'prices', TOPIC)
        for value, commit in (('old', True), ('last', True), ('aborted', False)):
            producer.write(value)
            producer.end(commit)

        def fill(prefix):
            """Whole segments of other keys."""
            values = [f'{prefix}-{number}' for number in range(4)]
            for value in values:
                logarium(at, 'produce', TOPIC, '--key-separator', ':', text=f'{value}:{value}\n')
            return values

        def await_stored(values):
            eventually(lambda: values_in(at, TOPIC, isolation='read_uncommitted') == values,
                       f'compaction leaves {values}')

        before = fill('before')
        producer.write('undecided')
        behind = fill('behind')
        await_stored(['last', *before, 'undecided', *behind])
        expect_committed(at, TOPIC, ['last', *before])
        producer.end(commit=False)
        left = ['last', *before, *behind, *fill('after')]
        await_stored(left)
        expect_committed(at, TOPIC, left)


def every_version_commits_aborts_and_fences():
    with serve() as server:
        at, port = prepared(server)
        for version in range(6):
            producer = WireProducer(port, f'version-{version}', TOPIC, version)
            for commit in (True, False):
                producer.add_partition(version)
                producer.produce(f'{commit}-{version}', version=(3, 5, 7, 9, 11, 12)[version])
                commit_offset(producer, version if commit else 99, version)
                epoch = producer.epoch
                producer.end(commit, version)
                check(producer.epoch == epoch + (version == 5), f'epoch {producer.epoch}')
                check(stable_offset(port) == version, f'the offset of version {version}')
            WireProducer(port, producer.name, TOPIC, version).write('successor')
            fenced = [PRODUCER_FENCED if version >= 2 else INVALID_PRODUCER_EPOCH]
            producer.add_partition(version, fenced)
            producer.ask('AddOffsetsToTxn', min(version, 4), fenced, GroupId='readers')
            producer.ask('EndTxn', version, fenced, Committed=True)
            rows_of(at, 'abort', '--transactional-id', producer.name)
        expect_committed(at, TOPIC, [f'True-{version}' for version in range(6)])


def every_version_lists_describes_and_writes_markers():
    with serve() as server:
        at, port = prepared(server)
        idle, busy = WireProducer(port, 'idle', TOPIC), WireProducer(port, 'busy', TOPIC)
        start = busy.write('value')
        for version, filters, expected in (
                (0, {}, ['busy', 'idle']), (0, {'StateFilters': ['Ongoing']}, ['busy']),
                (1, {'ProducerIdFilters': [idle.id]}, ['idle']),
                (1, {'ProducerIdFilters': [busy.id], 'DurationFilter': 3_600_000}, []),
                (2, {'TransactionalIdPattern': 'b.*'}, ['busy'])):
            told = answered(port, 'ListTransactions', version, **filters)['TransactionStates']
            check(sorted(one['TransactionalId'] for one in told) == expected, f'{filters}: {told}')
        check(busy.described()['Topics'] == [{'Topic': TOPIC, 'Partitions': [0]}], 'its partition')
        topics = [{'Name': TOPIC, 'PartitionIndexes': [0]}]
        told = answered(port, 'DescribeProducers', 0, Topics=topics)
        state, = told['Topics'][0]['Partitions'][0]['ActiveProducers']
        check((state['ProducerId'], state['CurrentTxnStartOffset']) == (busy.id, start), f'{state}')
        marker = {**busy.identity(), 'TransactionResult': True, 'Topics': topics}
        answered(port, 'WriteTxnMarkers', 1, Markers=[marker])
        second = WireProducer(port, 'second', TOPIC)
        second.write('second')
        marker.update(ProducerId=second.id, TransactionVersion=2)
        # A marker of transaction.version 2 has a later epoch than its transaction (KIP-1228).
        answered(port, 'WriteTxnMarkers', 2, [INVALID_PRODUCER_EPOCH], Markers=[marker])
        answered(port, 'WriteTxnMarkers', 2, Markers=[marker | {'ProducerEpoch': second.epoch + 1}])
        expect_committed(at, TOPIC, ['value', 'second'])


def a_batch_that_comes_after_its_marker_is_refused():
    with serve() as server:
        at, port = prepared(server)
        old = WireProducer(port, 'old', TOPIC)
        old.write('in-time')
        old.end(commit=True)
        old.produce('late', errors=[INVALID_TXN_STATE])
        old.produce('late', version=11, errors=[TRANSACTION_ABORTABLE])
        new = WireProducer(port, 'new', TOPIC)
        new.produce('adds-its-partition', version=12)
        new.end(commit=True, version=5)
        new.epoch -= 1
        new.produce('late', version=12, errors=[INVALID_PRODUCER_EPOCH])
        stored = values_in(at, TOPIC, isolation='read_uncommitted')
        check(stored == ['in-time', 'adds-its-partition'], f'{stored}')


def released_data_directories_take_transactions():
    archives = sorted(pathlib.Path(__file__).parent.glob('../released/*/data-directory.tar.gz'))
    check(archives, 'there are samples')
    for archive in archives:
        with tempfile.TemporaryDirectory() as folder:
            with tarfile.open(archive) as members:
                members.extractall(folder)
            with serve('log.retention.ms=-1', data=f'{folder}/data', brokers=3) as server:
                at = server.await_ready().ready['bootstrap']
                logarium(at, 'produce', TOPIC, '--transactional-id', 'ours', text='ours\n')
                kcat(at, '-P', '-t', TOPIC, '-X', 'transactional.id=kcat', text='kcat\n')
                expect_committed(at, TOPIC, [*(f'v{n}' for n in range(1, 201)), 'ours', 'kcat'])


if __name__ == '__main__':
    if not have_kcat() or not importlib.util.find_spec('confluent_kafka'):
        print('skipped: kcat or confluent-kafka is not installed')
        sys.exit(4)
    sys.exit(main([every_version_commits_aborts_and_fences,
                   every_version_lists_describes_and_writes_markers,
                   a_batch_that_comes_after_its_marker_is_refused,
                   open_and_aborted_transactions_outlive_a_stop,
                   open_and_aborted_transactions_outlive_a_kill,
                   compaction_keeps_the_last_committed_value,
                   released_data_directories_take_transactions,
                   librdkafka_takes_all_steps]))
