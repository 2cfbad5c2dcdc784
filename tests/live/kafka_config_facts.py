#!/usr/bin/env python3
"""kafka_config_facts.py DIR

Compares `logarium configs` with what Apache Kafka's own jars define: names, types, defaults, ranges
and update modes. It prints each difference, and ends with 1 when one has no reason here. The jars
are put into DIR first if they are not there. $LOGARIUM names the program."""

import json
import pathlib
import re
import subprocess
import sys

from kafka_tools import install
from processes import CLIENTS
from serving import PROGRAM

NEWEST, LAST_OF_3 = '4.4.0', '3.9.2'
OF_PLUGINS = "Kafka's authorizer reads it, without a definition"
ONLY_DYNAMIC = 'Kafka defines it apart from those of files'
FIXED_LISTENERS = 'listeners do not change while a broker runs'
REASONS = {
    ('allow.everyone.if.no.acl.found', 'name'): OF_PLUGINS,
    ('super.users', 'name'): OF_PLUGINS,
    ('follower.replication.throttled.rate', 'name'): ONLY_DYNAMIC,
    ('leader.replication.throttled.rate', 'name'): ONLY_DYNAMIC,
    ('replica.alter.log.dirs.io.max.bytes.per.second', 'name'): ONLY_DYNAMIC,
    ('internal.metadata.max.fetch.size.in.bytes', 'name'): 'Kafka 4.1 has it',
    ('listeners', 'update'): FIXED_LISTENERS,
    ('listener.security.protocol.map', 'update'): FIXED_LISTENERS,
    ('log.dir', 'default'): 'a file must name its directory',
}


def allowed_by(validator):
    """In the notation of `logarium configs`; empty for what that cannot say."""
    found = re.fullmatch(r'\[(-?[\d.]+),\.\.\.(?:,(-?[\d.]+))?\](?: or (-?\d+))?', validator)
    if found:
        return f'{found[1]}..{found[2] or ""}' + (f'|{found[3]}' if found[3] else '')
    found = re.fullmatch(r'(?:\(case insensitive\) )?\[(\w+(?:, \w+)*)\]', validator)
    return '|'.join(sorted(found[1].split(', '))) if found else ''


def defined_by(jars):
    """{(resource, name): facts}"""
    lines = subprocess.run(['java', '-cp', f'{jars}/*', CLIENTS / 'kafka' / 'ConfigFacts.java'],
                           text=True, capture_output=True, check=True).stdout.splitlines()
    facts = {}
    for resource, name, kind, mode, status, validator, *default in (x.split('\t') for x in lines):
        facts[resource, name] = {
            'type': kind, 'default': default[0] if default else None, 'status': status,
            'allowed': allowed_by(validator),
            'update': (mode or 'read-only') if resource == 'server' else f'per-{resource}'}
    return facts


def kafkas(newest, last_of_3):
    """Of the jars of both versions; the newer one counts."""
    removed = {key: {**facts, 'status': 'removed'} for key, facts in defined_by(last_of_3).items()}
    return removed | defined_by(newest)


def differences(ours, theirs):
    """(name, field, text)"""
    for key in sorted(ours.keys() | theirs.keys()):
        if key not in ours or key not in theirs:
            yield key[1], 'name', f'only {"here" if key in ours else "in Kafka"}'
            continue
        for field, value in theirs[key].items():
            if ours[key][field] != value:
                yield key[1], field, f'{ours[key][field]!r} here, {value!r} in Kafka'


def main():
    if len(sys.argv) != 2 or sys.argv[1].startswith('-'):
        print(__doc__, file=sys.stderr)
        return 3
    folder = pathlib.Path(sys.argv[1]).absolute()
    theirs = kafkas(*(install(folder / f'kafka-{v}', 'server-pom.xml', f'-Dkafka.version={v}')
                      for v in (NEWEST, LAST_OF_3)))
    rows = json.loads(subprocess.check_output([PROGRAM, 'configs', '--json']))
    ours = {(row['resource'], row['name']): row for row in rows}
    unexplained = 0
    for name, field, text in differences(ours, theirs):
        reason = REASONS.get((name, field))
        unexplained += reason is None
        print(f'{name}, {field}: {text}: {reason or "DIFFERS"}')
    print(f'{len(theirs)} configs of Kafka {NEWEST} and {LAST_OF_3}, {unexplained} unexplained')
    return 1 if unexplained else 0


if __name__ == '__main__':
    sys.exit(main())
