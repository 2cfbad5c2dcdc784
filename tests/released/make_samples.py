#!/usr/bin/env python3
"""Makes the samples of a version that is released, with its own program: tests/released/VERSION/.

usage: LOGARIUM=build/release/bin/logarium make_samples.py VERSION

Files that are there are kept, so that a sample once made is never made again by another version.
Texts and JSON are written anew from them. Needs logarium-viewer beside the program.
"""

import gzip
import json
import pathlib
import shutil
import sys
import tarfile
import tempfile

import contents
import help_text
import outputs
from samples import HERE, run, serving, unpack

SMALL = {
    'name': 'small',
    'topics': [{'name': 'a', 'partitions': 2}],
    'duration': '20s',
    'clients': [
        {'producer': {'topic': 'a', 'rate': '40/s'}},
        {'consumer': {'name': 'w', 'group': 'billing', 'topics': ['a'], 'count': 2}},
    ],
    'faults': [{'at': '3s', 'crash': 'leader(a-0)', 'for': '2s'}],
}
WITH_TRANSACTIONS = {
    'name': 'small',
    'duration': '24s',
    'seed': 3,
    'cluster': {
        'config': {
            'offsets.topic.num.partitions': 2,
            'transaction.state.log.num.partitions': 2,
            'group.initial.rebalance.delay.ms': 0,
        }
    },
    'topics': [
        {'name': 'orders', 'partitions': 2, 'config': {'min.insync.replicas': 2}},
        {'name': 'accounts', 'config': {'min.insync.replicas': 2}},
    ],
    'clients': [
        {'producer': {'topic': 'orders', 'rate': '10/s'}},
        {'consumer': {'group': 'billing', 'topics': 'orders', 'count': 2}},
        {'transfers': {'topic': 'accounts', 'rate': '2/s'}},
    ],
    'faults': [{'at': '2s', 'stop': 'leader(orders-0)', 'for': '1s'}],
    'phases': [{'chaos': '6s'}, {'heal': 'all'}, {'quiesce': {'within': '18s'}}],
}
RECORDS = 200
LEDGER_RECORDS = 50


def pack(archive, folder):
    def plain(member):
        member.mtime = member.uid = member.gid = 0
        member.uname = member.gname = ''
        return member

    with tarfile.open(archive, 'w:gz') as members:
        members.add(folder, folder.name, filter=plain)


def add_group_and_transaction(at):
    """The group `billing` reads all of `orders`, and `books` commits 1, 2, 3... to `ledger`."""
    member = ('--group', 'billing', '--from-beginning', '--max-messages', RECORDS)
    run('consume', 'orders', *member, *at)
    run('topics', 'create', 'ledger', *at)
    lines = ''.join(f'{i}\n' for i in range(1, LEDGER_RECORDS + 1))
    run('produce', 'ledger', '--transactional-id', 'books', *at, text=lines)


def make_cluster_samples(version, suffix, add):
    """Three nodes in one process, recorded, with RECORDS acknowledged records in `orders` and
    whatever `add` writes."""
    with tempfile.TemporaryDirectory() as folder:
        data, recording = pathlib.Path(folder) / 'data', pathlib.Path(folder) / 'rec'
        with serving.Server(
            '--port',
            '0',
            '--data',
            str(data),
            '--record',
            str(recording),
            '--set',
            'log.segment.bytes=1048576',
            '--set',
            'offsets.topic.num.partitions=2',
            '--set',
            'transaction.state.log.num.partitions=2',
        ) as server:
            at = ('--bootstrap-server', server.await_ready().ready['bootstrap'])
            run('topics', 'create', 'orders', '--partitions', '2', '--replication-factor', '3', *at)
            lines = ''.join(f'k{i}:v{i}\n' for i in range(1, RECORDS + 1))
            run('produce', 'orders', '--key-separator', ':', *at, text=lines)
            add(at)
            if server.stop() != 0:
                sys.exit('the cluster did not stop in good order')
        pack(version / f'data-directory{suffix}.tar.gz', data)
        pack(version / f'live-recording{suffix}.tar.gz', recording)


def make_run_file(file, scenario):
    with tempfile.TemporaryDirectory() as folder:
        source, made = pathlib.Path(folder) / 'small.json', pathlib.Path(folder) / 'a.run'
        source.write_text(json.dumps(scenario))
        run('run', source, '--record', made)
        file.write_bytes(gzip.compress(made.read_bytes(), mtime=0))


def make_files(version):
    scenario = version / 'small.json'
    if not scenario.exists():
        scenario.write_text(json.dumps(SMALL, indent=2) + '\n')
    for suffix, content in (('', SMALL), ('-with-transactions', WITH_TRANSACTIONS)):
        if not (version / f'run-file{suffix}.run.gz').exists():
            make_run_file(version / f'run-file{suffix}.run.gz', content)
    if not (version / 'scenarios.tar.gz').exists():
        with tempfile.TemporaryDirectory() as folder:
            library = shutil.copytree(
                HERE.parents[1] / 'scenarios',
                pathlib.Path(folder) / 'scenarios',
                ignore=shutil.ignore_patterns('*.md', 'schema.json'),
            )
            pack(version / 'scenarios.tar.gz', library)
    for suffix, add in (('', lambda _: None), ('-with-transactions', add_group_and_transaction)):
        if not (version / f'data-directory{suffix}.tar.gz').exists():
            make_cluster_samples(version, suffix, add)


def main():
    version = HERE / sys.argv[1]
    version.mkdir(exist_ok=True)
    make_files(version)
    (version / 'help').mkdir(exist_ok=True)
    for _, name, text in help_text.commands(lambda command, _: run(*command, '--help')):
        (version / 'help' / f'{name}.txt').write_text(text)
    (version / 'outputs').mkdir(exist_ok=True)
    for name, value in outputs.names().items():
        (version / 'outputs' / f'{name}.json').write_text(json.dumps(value, indent=1) + '\n')
    (version / 'json').mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory() as folder:
        for name, arguments in contents.json_commands(version, folder).items():
            told = run(*arguments, code=contents.EXIT_CODES.get(name, 0))
            told = told.replace(f'{folder}/', '').replace(f'{version}/', '')
            (version / 'json' / f'{name}.json').write_text(told)
    for name, file in contents.run_files(version).items():
        with tempfile.TemporaryDirectory() as folder:
            told = contents.of_run_file(
                unpack(file, folder) if file.suffix == '.gz' else file, folder
            )
        (version / 'contents').mkdir(exist_ok=True)
        (version / 'contents' / f'{name}.json').write_text(json.dumps(told, indent=1) + '\n')


if __name__ == '__main__':
    main()
