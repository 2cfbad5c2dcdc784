#!/usr/bin/env python3
"""Data directories and live recordings of released versions: a cluster starts on the one with
every record, and the other is read to its end."""

import json
import sys
import tempfile

from contents import recordings
from samples import run, serving, unpack, versions

# What each version stored: v1 to v200, acknowledged by all three nodes.
STORED = [f'v{number}' for number in range(1, 201)]
LEDGER = [str(number) for number in range(1, 51)]
INPUT_LOG_MAGIC_BYTES = 8
# The samples grow older than any expiration that can be set, so the checks for it never run.
NO_EXPIRATION = (
    'log.retention.ms=-1',
    'offsets.retention.check.interval.ms=2147483647',
    'producer.id.expiration.check.interval.ms=2147483647',
    'transaction.remove.expired.transaction.cleanup.interval.ms=2147483647',
)
check = serving.check


class Cluster(serving.Server):
    """Three nodes on a data directory; nothing in it is deleted for its age."""

    def __init__(self, data):
        settings = [word for setting in NO_EXPIRATION for word in ('--set', setting)]
        super().__init__('--port', '0', '--data', str(data), *settings)

    def at(self):
        return '--bootstrap-server', self.ready['bootstrap']

    def records(self, topic='orders', *more):
        return run(
            'consume', topic, '--from-beginning', '--exit-at-end', *more, *self.at()
        ).splitlines()

    def ledger(self):
        return self.records('ledger', '--isolation-level', 'read_committed')

    def offsets(self, group):
        """{partition: (committed offset, lag)}"""
        head, *rows = map(str.split, run('groups', 'describe', group, *self.at()).splitlines())
        rows = [dict(zip(head, row)) for row in rows]
        return {
            f'{row["TOPIC"]}-{row["PARTITION"]}': (int(row['CURRENT-OFFSET']), int(row['LAG']))
            for row in rows
        }

    def transaction(self, name):
        described = json.loads(run('transactions', 'describe', name, '--json', *self.at()))
        return described['transactions'][0]


def a_cluster_starts_on_an_old_data_directory_and_goes_on():
    for version in versions():
        with tempfile.TemporaryDirectory() as folder:
            data = unpack(version / 'data-directory.tar.gz', folder) / 'data'
            more = [f'w{number}' for number in range(1, 51)]
            with Cluster(data) as cluster:
                cluster.await_ready()
                check(
                    sorted(cluster.records()) == sorted(STORED),
                    f'{version.name}: {len(cluster.records())} records',
                )
                run('produce', 'orders', *cluster.at(), text=''.join(f'{line}\n' for line in more))
                check(cluster.stop() == 0, 'it stops in good order')
            for _ in range(2):
                with Cluster(data) as cluster:
                    cluster.await_ready()
                    check(
                        sorted(cluster.records()) == sorted(STORED + more),
                        f'{version.name}, started again',
                    )
                    cluster.kill()


def check_group_and_transaction(cluster, version):
    check(sorted(cluster.records()) == sorted(STORED), f'{version.name}: the records of orders')
    check(cluster.ledger() == LEDGER, f'{version.name}: the committed records of ledger')
    offsets = cluster.offsets('billing')
    check(offsets == {'orders-0': (107, 0), 'orders-1': (93, 0)}, f'{version.name}: {offsets}')
    books = cluster.transaction('books')
    check(books['state'] == 'CompleteCommit', f'{version.name}: {books}')
    return books


def a_group_and_a_transactional_id_go_on_from_an_old_data_directory():
    archives = [version / 'data-directory-with-transactions.tar.gz' for version in versions()]
    archives = [archive for archive in archives if archive.exists()]
    check(archives, 'no version has such a sample')
    for archive in archives:
        with tempfile.TemporaryDirectory() as folder:
            data = unpack(archive, folder) / 'data'
            with Cluster(data) as cluster:
                before = check_group_and_transaction(cluster.await_ready(), archive.parent)
                run('produce', 'ledger', '--transactional-id', 'books', *cluster.at(), text='51\n')
                run('produce', 'orders', *cluster.at(), text='new\n')
                member = ('--group', 'billing', '--from-beginning', '--max-messages', '1')
                read = run('consume', 'orders', *member, *cluster.at())
                check(read == 'new\n', f'the group resumes at {read!r}')
                check(cluster.stop() == 0, 'it shuts down gracefully')
            with Cluster(data) as cluster:
                after = cluster.await_ready().transaction('books')
                check(after['producer_id'] == before['producer_id'], f'{before}, now {after}')
                check(after['producer_epoch'] > before['producer_epoch'], f'{before}, now {after}')
                check(cluster.ledger() == [*LEDGER, '51'], 'the ledger after a restart')
                check(not any(lag for _, lag in cluster.offsets('billing').values()), 'the lag')


def replayed(recording, code):
    return json.loads(run('replay', recording, '--json', code=code))


def an_old_recording_is_read_to_its_end():
    samples = [(version, *each) for version in versions() for each in recordings(version).items()]
    for version, name, archive in samples:
        old = json.loads((version / 'json' / f'{name}.json').read_text())
        check(old['equal'], f'{version.name} replayed it as equal')
        with tempfile.TemporaryDirectory() as folder:
            recording = unpack(archive, folder) / 'rec'
            sources = fingerprint_of(recording)
            report = json.loads(run('replay', recording, '--json', code=(0, 2)))
            equal = report['result'] == 'equal'
            check(
                equal or report['result'] == 'other version differs',
                f'{version.name}: {report["result"]}',
            )
            check(report['equal'] == equal, 'both names say the same')
            for then, now in zip(old['incarnations'], report['incarnations'], strict=True):
                check(then.keys() <= now.keys(), f'{then.keys() - now.keys()} are gone')
                check(now['sources'] == sources, f'{now["sources"]}, not {sources}')
                check(
                    now['inputs_read'] == then['inputs'],
                    f'{now["inputs_read"]} of {then["inputs"]} inputs',
                )
                check(now['damage'] is None, f'{now["damage"]}')
                check(
                    (now['difference'] is None) == (now['inputs'] == then['inputs']),
                    f'{now["difference"]}',
                )
            text = run('replay', recording, code=0 if equal else 2)
            check(
                report['sources'] == sources or sources in text,
                f'the text does not name {sources}: {text}',
            )


def another_version_that_differs_is_told_from_a_bug():
    """Without a rule this program behaves as another version might."""
    for version in versions():
        with tempfile.TemporaryDirectory() as folder:
            recording = unpack(version / 'live-recording.tar.gz', folder) / 'rec'
            changed = ('replay', recording, '--rules-off', 'answer-after-high-watermark')
            report = json.loads(run(*changed, '--json', code=(1, 2)))
            own = report['sources'] == fingerprint_of(recording)
            check(report['result'] == ('differs' if own else 'other version differs'), f'{report}')
            run(*changed, code=1 if own else 2)
            if own:
                continue
            logs = report['incarnations']
            check(
                all(log['inputs_read'] > log['inputs'] for log in logs if log['difference']),
                f'{logs}',
            )
            check(any(log['difference'] for log in logs), f'{logs}')


def a_damaged_old_recording_is_not_taken_for_one_that_differs():
    for version in versions():
        with tempfile.TemporaryDirectory() as folder:
            recording = unpack(version / 'live-recording.tar.gz', folder) / 'rec'
            log = min(recording.rglob('*.inputs'))
            whole = log.read_bytes()
            at = len(whole) * 9 // 10
            log.write_bytes(whole[:at] + bytes([whole[at] ^ 1]) + whole[at + 1 :])
            report = replayed(recording, 1)
            damage = report['incarnations'][0]['damage']
            check(
                report['result'] == 'damaged'
                and damage
                and damage['input'] > 1
                and damage['field'],
                f'{report}',
            )
            log.write_bytes(b'LGRMIN99' + whole[INPUT_LOG_MAGIC_BYTES:])
            check(replayed(recording, 3)['result'] == 'unreadable', 'another format')


def fingerprint_of(recording):
    """Behind the magic: length, check, CRC, kind; then the length of the text and the text."""
    log = min(recording.rglob('*.inputs')).read_bytes()
    at = INPUT_LOG_MAGIC_BYTES
    while log[at] & 0x80:
        at += 1
    at += 1 + 1 + 4 + 1
    return log[at + 1 : at + 1 + log[at]].decode()


if __name__ == '__main__':
    sys.exit(
        serving.main(
            [
                a_cluster_starts_on_an_old_data_directory_and_goes_on,
                a_group_and_a_transactional_id_go_on_from_an_old_data_directory,
                an_old_recording_is_read_to_its_end,
                another_version_that_differs_is_told_from_a_bug,
                a_damaged_old_recording_is_not_taken_for_one_that_differs,
            ]
        )
    )
