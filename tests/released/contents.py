"""What a program says about the samples of a version: asked when they are made, and ever after."""

import hashlib
import json
import pathlib
import sqlite3

from samples import HERE, VIEWER, run, unpack

PANELS = ('cluster', 'replicas', 'topics', 'timeline', 'events', 'violations', 'metrics', 'groups')
INSTANTS = (1000, 4000)  # events; the last one stands in for those that a run file does not have
# The commands of json_commands() that do not end with 0.
EXIT_CODES = {'diff': 1}
ONE_COORDINATOR = 'offsets.topic.num.partitions=1'  # It keeps the sample of `diff` short.
# A scenario for `shrink`: its expectation fails with or without the fault.
FAILING = {
    'name': 'failing',
    'topics': [{'name': 'a'}],
    'duration': '40s',
    'clients': [{'producer': {'topic': 'a', 'rate': '10/s'}}],
    'faults': [{'at': '1s', 'crash': 'leader(a-0)', 'for': '1s'}],
    'expect': {'at most': {'acked': 1}},
}


def json_commands(version, folder):
    """Commands that print one JSON value, by the name of its sample."""
    scenario = version / 'small.json'
    recorded = unpack(version / 'run-file.run.gz', folder)
    library = unpack(version / 'scenarios.tar.gz', folder) / 'scenarios'
    results = pathlib.Path(folder) / 'results'
    run('sweep', scenario, '--seeds', '1', '--results', results)
    failing = pathlib.Path(folder) / 'failing.json'
    failing.write_text(json.dumps(FAILING))
    replays = {
        name: ('replay', unpack(archive, pathlib.Path(folder) / name) / 'rec', '--json')
        for name, archive in recordings(version).items()
    }
    return replays | {
        'run': ('run', scenario, '--json'),
        'sweep': ('sweep', scenario, '--seeds', '1..2', '--json'),
        'scenario-list': ('scenario', 'list', library / 'failover', '--json'),
        'rules': ('rules', '--json'),
        'properties': ('properties', '--json'),
        'protocol': ('protocol', '--json'),
        'protocol-vote': ('protocol', 'Vote', '--json'),
        'sweep-merge': ('sweep', 'merge', results, '--json'),
        'compare': ('compare', scenario, '--vary', 'acks=all,1', '--seeds', '1..2', '--json'),
        'diff': ('diff', scenario, '--seeds', '1,2', '--set', ONE_COORDINATOR, '--json'),
        'shrink': ('shrink', failing, '--jobs', '1', '--json'),
        'configs': ('configs', '--json'),
        'trace-info': ('trace', 'info', recorded, '--json'),
        'trace-show': ('trace', 'show', recorded, '--at', INSTANTS[0], '--json'),
    }


def recordings(version):
    """The version's live recordings, by the name of the sample that `replay --json` printed."""
    return {
        archive.name.removesuffix('.tar.gz').replace('live-recording', 'replay'): archive
        for archive in sorted(version.glob('live-recording*.tar.gz'))
    }


def run_files(version):
    """The version's own run files; for the first version also the older one that it opened."""
    files = {file.name.removesuffix('.run.gz'): file for file in sorted(version.glob('*.run.gz'))}
    if version.name == 'ee2e459':
        files['format-2'] = HERE.parent / 'golden' / 'run-file' / 'format-2.run'
    return files


def rows_of(database, columns):
    """Of each table its columns, the number of its rows and a hash of them. `columns`: which, by
    table; None for all but `text`, whose wording is for people."""
    with sqlite3.connect(database) as db:
        if columns is None:
            tables = [
                name
                for (name,) in db.execute("SELECT name FROM sqlite_master WHERE type = 'table'")
            ]
            columns = {
                table: [
                    name
                    for _, name, *_ in db.execute(f'PRAGMA table_info({table})')
                    if name != 'text'
                ]
                for table in sorted(tables)
            }
        return {table: rows(db, table, names) for table, names in columns.items()}


def rows(db, table, columns):
    found = db.execute(
        f'SELECT {", ".join(columns)} FROM {table} ORDER BY {", ".join(columns)}'
    ).fetchall()
    return {
        'columns': columns,
        'rows': len(found),
        'hash': hashlib.sha256(json.dumps(found).encode()).hexdigest(),
    }


def fact(word):
    """Files by their names alone, and whole numbers without ".0"."""
    word = word.strip('.,;:()[]{}')
    if word.startswith('/'):
        word = word.rpartition('/')[2]
    return word[:-2] if word.endswith('.0') else word


def facts_of(text):
    """The words of a panel that hold a digit: offsets, times, epochs, nodes, partitions."""
    counts = {}
    for word in text.split():
        word = fact(word)
        if any(c.isdigit() for c in word):
            counts[word] = counts.get(word, 0) + 1
    return counts


def of_run_file(path, folder, columns=None):
    """Everything that the program and the viewer tell of a run file; `columns` as in rows_of()."""
    database = pathlib.Path(folder) / 'rows.db'
    run('trace', 'export', path, '--out', database)
    info = json.loads(run('trace', 'info', path, '--json'))
    info.pop('same_sources')  # tells of the program, not of the file
    instants = [min(at, info['events']) for at in INSTANTS]
    return {
        'info': info,
        'show': {
            str(at): json.loads(run('trace', 'show', path, '--at', at, '--json')) for at in instants
        },
        'rows': rows_of(database, columns),
        'panels': {
            str(at): {
                panel: facts_of(run(path, '--at', at, '--dump', panel, program=VIEWER))
                for panel in PANELS
            }
            for at in instants
        },
    }
