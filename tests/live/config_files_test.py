#!/usr/bin/env python3
"""Files written for Kafka start `logarium serve --config`, and Kafka's clients see what they say.
The files are in server-properties/; each runs on ports and directories of its own."""

import importlib.util
import os
import pathlib
import re
import sys
import tempfile

from serving import (
    Server,
    check,
    free_ports,
    have_kcat,
    kcat,
    main,
    metadata,
    run,
)

SAMPLES = pathlib.Path(__file__).parent / 'server-properties'
CLUSTER = 'MkU3OEVBNTcwNTJENDM2Qk'


def own_copy(folder, sample, more='', encoding='utf-8'):
    """The sample with free ports and a directory below `folder`; its path and the client's port."""
    text = (SAMPLES / f'{sample}.properties').read_bytes().decode('utf-8').rstrip('\n') + more
    clients, quorum = free_ports(2)
    for old, new in (('21092', clients), ('21093', quorum), ('9092', clients), ('9093', quorum)):
        text = re.sub(rf':{old}\b', f':{new}', text)
    text = text.replace('://:', '://127.0.0.1:')
    text = re.sub(r'(?m)^log\.dirs=.*', lambda _: f'log.dirs={folder}/data', text)
    path = os.path.join(folder, f'{sample}.properties')
    with open(path, 'w', encoding=encoding, newline='') as file:
        file.write(text)
    return path, clients


def admin_of(port):
    """confluent-kafka's admin client, without its log. Who drops it loses the answers."""
    from confluent_kafka.admin import AdminClient
    return AdminClient({'bootstrap.servers': f'127.0.0.1:{port}', 'log_level': 0})


def described(port, kind, name):
    """The configs of a resource as that client tells them."""
    from confluent_kafka.admin import ConfigResource
    admin, resource = admin_of(port), ConfigResource(kind, name)
    return {key: entry.value for key, entry in
            admin.describe_configs([resource])[resource].result(60).items()}


def partitions_of_new_topic(port):
    """How many an automatically created topic has."""
    kcat(f'127.0.0.1:{port}', '-P', '-t', 'new', text='x')
    return len([key for key in metadata(port, ['new'])[1] if key[0] == 'new'])


def every_sample_starts():
    values = {'backslash-and-blank': {'num.partitions': '7', 'broker.rack': 'a'},
              'unicode-escape': {'broker.rack': 'rAck'},
              'blank-in-list': {'log.cleanup.policy': 'compact,delete'},
              'as-operators-write-it': {'inter.broker.listener.name': 'CLIENTS-9092'}}
    samples = sorted(path.stem for path in SAMPLES.glob('*.properties'))
    check(set(values) < set(samples), f'{samples}')
    for sample in samples:
        with tempfile.TemporaryDirectory() as folder:
            path, port = own_copy(folder, sample)
            with Server('--config', path).await_ready() as server:
                check(server.ready['bootstrap'].endswith(f':{port}'), f'{sample}: {server.ready}')
                check(os.path.exists(f'{folder}/data/meta.properties'), f'{sample}: log.dirs')
                if sample == 'cluster-id':
                    check(server.ready['cluster'] == CLUSTER, f'{server.ready}')
                if sample == 'backslash-and-blank':
                    check(partitions_of_new_topic(port) == 7, 'num.partitions')
                node = str(server.ready['brokers'][0]['id'])
                seen = described(port, 'broker', node) if sample in values else {}
                for name, value in values.get(sample, {}).items():
                    check(seen[name] == value, f'{sample}: {name} is {seen[name]}')
                check(server.stop() == 0, f'{sample}: exit code')


def a_file_may_have_any_usual_encoding():
    for encoding in ('utf-16', 'utf-16-le', 'utf-16-be', 'utf-8-sig', 'latin-1'):
        with tempfile.TemporaryDirectory() as folder:
            more = '\r\nbroker.rack=k\u00f6ln\r\n'
            path, port = own_copy(folder, 'valid-key-refused', more, encoding)
            with Server('--config', path).await_ready():
                rack = described(port, 'broker', '1')['broker.rack']
                check(rack == 'k\u00f6ln', f'{encoding}: {rack}')


def a_formatted_directory_keeps_its_cluster():
    """The id is in meta.properties already, as Kafka writes that file."""
    with tempfile.TemporaryDirectory() as folder:
        path, _ = own_copy(folder, 'valid-key-refused')
        os.mkdir(f'{folder}/data')
        with open(f'{folder}/data/meta.properties', 'w', encoding='utf-8') as file:
            file.write(f'#\n#Mon Dec 21 05:00:00 UTC 2026\nnode.id=1\nversion=1\n'
                       f'directory.id=6LVNt0B0QkeCOwcBhHoSGw\ncluster.id={CLUSTER}\n')
        for _ in range(2):
            with Server('--config', path).await_ready() as server:
                check(server.ready['cluster'] == CLUSTER, f'{server.ready}')
                check(server.stop() == 0, 'exit code')


def what_has_no_effect_is_said_once():
    with tempfile.TemporaryDirectory() as folder:
        path, _ = own_copy(folder, 'as-operators-write-it')
        with Server('--config', path).await_ready() as server:
            lines = server.log_text().splitlines()
            for name, words in (('request.timeout.ms', 'INFO '),
                                ('ssl.keystore.location', 'no listener uses TLS'),
                                ('example.reporter.bootstrap.servers', 'plugin configs')):
                found = [line for line in lines if name in line]
                check(len(found) == 1 and words in found[0], f'{name}: {found}')
            check('changeit' not in server.log_text(), 'a password in the log')


def all_mistakes_are_said_together():
    with tempfile.TemporaryDirectory() as folder:
        path, _ = own_copy(folder, 'valid-key-refused',
                           '\nnum.partition=3\nlisteners=127.0.0.1:1\nnum.partitions=x\n')
        code, text = run('--config', path)
        check(code == 3, f'{code}: {text}')
        for words in (':8: num.partition=3', ':9: listeners=', ':10: num.partitions=x'):
            check(f'serve: {path}{words}' in text, f'{words}: {text}')
        check('expected NAME://HOST:PORT' in text, text)


def topics_have_the_configs_that_applications_set():
    from confluent_kafka.admin import NewTopic
    configs = {'cleanup.policy': 'compact, delete', 'min.cleanable.dirty.ratio': '0.01',
               'preallocate': 'true', 'compression.gzip.level': '6', 'compression.lz4.level': '3',
               'compression.zstd.level': '7', 'leader.replication.throttled.replicas': '0:1',
               'follower.replication.throttled.replicas': '*', 'remote.storage.enable': 'false',
               'local.retention.ms': '1000', 'local.retention.bytes': '-2',
               'remote.log.copy.disable': 'false', 'remote.log.delete.on.disable': 'false'}
    with Server('--brokers', '1', '--port', '0').await_ready() as server:
        port = server.ports()[0]
        admin = admin_of(port)
        admin.create_topics([NewTopic('offsets', 1, 1, config=configs)])['offsets'].result(60)
        seen = described(port, 'topic', 'offsets')
        for name, value in configs.items():
            check(seen[name] == value.replace(' ', ''), f'{name}: {seen.get(name)}')


if __name__ == '__main__':
    if not have_kcat() or not importlib.util.find_spec('confluent_kafka'):
        print('skipped: kcat or confluent-kafka is not installed')
        sys.exit(4)
    sys.exit(main([every_sample_starts, a_file_may_have_any_usual_encoding,
                   a_formatted_directory_keeps_its_cluster, what_has_no_effect_is_said_once,
                   all_mistakes_are_said_together, topics_have_the_configs_that_applications_set]))
