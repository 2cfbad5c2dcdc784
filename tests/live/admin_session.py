#!/usr/bin/env python3
"""Plays one admin session on Apache Kafka and on Logarium, and compares every field of every
answer. It ends with 1 when a difference has no reason in docs/reference/conformance.md, or a reason
there is not needed. Without DIR it takes Kafka's answers from the recording and needs no JVM.
$LOGARIUM names the program."""

import argparse
import collections
import hashlib
import json
import lzma
import pathlib
import re
import signal
import sys
import tempfile

from admin import cluster_steps, config_steps, group_steps, topic_steps
from admin.clients import JavaClient, PythonClient
from admin.clusters import SETTINGS, kafka_cluster, logarium_cluster
from admin.comparison import comparable, compare, reasons_in
from admin.player import Player
from kafka_tools import install
from serving import Failure, check

KAFKA = '4.4.0'
HERE = pathlib.Path(__file__).resolve().parent
MANUAL = HERE.parents[1] / 'docs' / 'reference' / 'conformance.md'
RECORDING = HERE / 'admin' / 'kafka-answers.json.xz'
RECORD_ANEW = 'record Kafka anew with `tests/live/admin_session.py DIR --record`'
# Each chapter goes on with what the earlier ones have left.
CHAPTERS = (
    topic_steps.cluster, topic_steps.create_topics, topic_steps.metadata,
    topic_steps.create_partitions, topic_steps.offsets, topic_steps.log_dirs,
    topic_steps.delete_topics, topic_steps.leaders_and_replicas,
    config_steps.config_values, config_steps.topic_configs, config_steps.broker_configs,
    config_steps.other_configs, config_steps.log_levels, config_steps.quotas,
    cluster_steps.acls, cluster_steps.delegation_tokens, cluster_steps.scram,
    cluster_steps.features, cluster_steps.quorum,
    group_steps.groups, group_steps.idempotent_producers, group_steps.transactions,
    topic_steps.a_broker_is_down)
EXAMPLES_MAX = 3


def common(kafkas, ours):
    """The newest version that both speak; Kafka's where Logarium speaks none."""
    return {api: min(version, ours.get(api, version)) for api, version in kafkas.items()}


def play(who, client, cluster, versions):
    player = Player(client, cluster, versions)
    for chapter in CHAPTERS:
        print(f'{who}: {chapter.__name__}', file=sys.stderr)
        chapter(player)
    return {'steps': player.steps, 'placeholders': player.placeholders,
            'producer_ids': player.producer_ids}


def digest_of_session():
    """Changes with the steps, the clusters' settings and the version of Kafka."""
    files = sorted((HERE / 'admin').glob('*_steps.py'))
    texts = [KAFKA, SETTINGS, *(chapter.__name__ for chapter in CHAPTERS),
             *(file.read_text(encoding='utf-8') for file in files)]
    return hashlib.sha256('\n'.join(texts).encode()).hexdigest()


def play_on_both(jars, work):
    """The session on Kafka, what a recording keeps of it, and the session on Logarium."""
    with JavaClient(jars) as client:
        with logarium_cluster(work / 'versions') as cluster:
            ours = client.newest_versions(cluster)
        with kafka_cluster(work / 'kafka', jars) as cluster:
            newest = client.newest_versions(cluster)
            versions = common(newest, ours)
            kafka = play('Kafka', client, cluster, versions)
        sent = sorted(client.sent)
        recording = {'kafka': KAFKA, 'session': digest_of_session(),
                     'newest': {api: newest[api] for api in sent},
                     'versions': {api: versions[api] for api in sent},
                     'definitions': {api: client.definitions[api] for api in sent},
                     'answers': comparable(kafka)}
        with logarium_cluster(work / 'logarium') as cluster:
            client.newest_versions(cluster)
            return kafka, recording, play('Logarium', client, cluster, versions)


def read_recording():
    return json.loads(lzma.decompress(RECORDING.read_bytes()))


def play_as_recorded(recording, work):
    """The session on Logarium. Fails if Kafka's recorded answers are to other requests."""
    check(recording['session'] == digest_of_session(), f'the session has changed: {RECORD_ANEW}')
    client = PythonClient(recording['definitions'])
    with logarium_cluster(work / 'logarium') as cluster:
        versions = common(recording['newest'], client.newest_versions(cluster))
        changed = [api for api in versions if versions[api] != recording['versions'][api]]
        check(not changed, f'the version of {", ".join(changed)} has changed: {RECORD_ANEW}')
        return play('Logarium', client, cluster, versions)


def print_differences(differences, most):
    """As the first four cells of rows for the manual."""
    for each in differences[:most]:
        print(f'  | `{each.step}` | `{each.field}` | `{each.kafka}` | `{each.here}` |')
    if len(differences) > most:
        print(f'  and {len(differences) - most} more')


def report(kafka, here, most):
    """Prints the comparison; whether all is as the manual says."""
    count, differences = compare(kafka, here)
    reasons = reasons_in(MANUAL.read_text())
    found = collections.defaultdict(list)
    for difference in differences:
        found[next((r for r in reasons if r.explains(difference)), None)].append(difference)
    for reason in reasons:
        if found[reason]:
            print(reason.why)
            print_differences(found[reason], most)
    alike = collections.defaultdict(list)
    for each in found[None]:
        field = re.sub(r'\[.*?\]', '[*]', each.field, count=1)
        alike[each.step.partition(':')[0], field, each.kafka, each.here].append(each)
    print('WITHOUT A REASON\n' if alike else '', end='')
    for group in alike.values():
        print_differences(group, most)
    needless = [reason for reason in reasons if reason.unused]
    for reason in needless:
        patterns = ', '.join(f'`{text}`' for _, text in sorted(reason.unused))
        print(f'NOT NEEDED  {patterns}: {reason.why}')
    print(f'{len(kafka)} steps, {count} fields, {len(differences)} differ, '
          f'{len(found[None])} without a reason; {len(needless)} reasons are not needed')
    return not found[None] and not needless


def print_steps(text, kafkas_answers, here):
    for name, step in here['steps'].items():
        if text in name:
            print(f'{name}\n  request {json.dumps(step["request"])}\n'
                  f'  Kafka   {json.dumps(kafkas_answers[name])}\n'
                  f'  here    {json.dumps(step["answer"])}')


def run(options, work):
    """Whether all is as the manual says."""
    if options.dir:
        jars = install(options.dir.absolute() / f'kafka-{KAFKA}', 'server-pom.xml',
                       f'-Dkafka.version={KAFKA}')
        kafka, recording, here = play_on_both(jars, work)
        kafkas_answers = {name: step['answer'] for name, step in kafka['steps'].items()}
    else:
        recording = read_recording()
        kafkas_answers, here = recording['answers'], play_as_recorded(recording, work)
    if options.record:
        RECORDING.write_bytes(lzma.compress(json.dumps(recording, indent=0).encode()))
    if options.show is not None:
        print_steps(options.show, kafkas_answers, here)
    most = sys.maxsize if options.all else EXAMPLES_MAX
    return report(recording['answers'], comparable(here), most)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('dir', type=pathlib.Path, nargs='?', metavar='DIR',
                        help="runs Kafka itself; its jars are put there if they are missing")
    parser.add_argument('--record', action='store_true',
                        help=f"writes Kafka's answers to admin/{RECORDING.name}; needs DIR")
    parser.add_argument('--all', action='store_true',
                        help=f'prints all differences, not {EXAMPLES_MAX} of a kind')
    parser.add_argument('--show', metavar='TEXT',
                        help='also prints request and answers of steps with TEXT in their name')
    options = parser.parse_args()
    if options.record and not options.dir:
        parser.error('--record needs DIR')
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # The clusters end with their blocks.
    try:
        with tempfile.TemporaryDirectory(prefix='admin-session-') as work:
            return 0 if run(options, pathlib.Path(work)) else 1
    except Failure as failure:
        print(f'FAILED  {failure}', file=sys.stderr)
        return 1


if __name__ == '__main__':
    sys.exit(main())
