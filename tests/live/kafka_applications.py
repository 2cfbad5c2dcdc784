"""Kafka Streams counts words with exactly_once_v2, and a standalone worker of Kafka Connect copies
a file with its file source and sink."""

import collections
import contextlib
import random
import subprocess

from group_steps import Outcome, through
from serving import PATIENCE_S, check, eventually, free_ports, kcat, logarium
from transaction_steps import rows_of

WORDS = [f'word{number}' for number in range(50)]
LINES = 200


class Application:
    """A JVM that is started again and again; `client.command` lacks its main class."""

    def __init__(self, cluster, client):
        self.cluster, self.client, self.at = cluster, client, cluster.bootstrap
        self.folder = cluster.folder / client.name
        self.folder.mkdir()
        self.process = None

    def _properties(self, name, configs):
        path = self.folder / f'{name}.properties'
        path.write_text(''.join(f'{key}={value}\n' for key, value in configs.items()))
        return path

    def _start(self, *arguments):
        java, *options = self.client.command
        with open(self.folder / 'log', 'ab') as log:
            self.process = subprocess.Popen(
                [java, f'-Djava.io.tmpdir={self.folder}', *options, *arguments],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def _await(self, condition, text):
        def holds():
            with contextlib.suppress(subprocess.TimeoutExpired):
                self.process.wait(0.3)
            check(self.process.poll() is None,
                  f'it ended before {text}:\n{(self.folder / "log").read_text()[-3000:]}')
            return condition()

        eventually(holds, text, 3 * PATIENCE_S)

    def end(self):
        if self.process:
            self.process.kill()
            self.process.wait()


class WordCount(Application):
    """Without a cache each word that is read gives one result: 1, 2, 3 and so on."""

    INPUT, OUTPUT = 'sentences', 'word-counts'

    def __init__(self, cluster, client):
        super().__init__(cluster, client)
        cluster.create_topic(self.INPUT, 2)
        cluster.create_topic(self.OUTPUT, 2)
        self.random, self.written = random.Random(1), collections.Counter()

    def _run(self):
        configs = {'application.id': 'word-count', 'bootstrap.servers': self.at,
                   'processing.guarantee': 'exactly_once_v2', 'state.dir': self.folder / 'state',
                   'statestore.cache.max.bytes': 0, 'commit.interval.ms': 3000,
                   'repartition.purge.interval.ms': 1000, 'session.timeout.ms': 6000,
                   'heartbeat.interval.ms': 1000}
        self._start('WordCount', self._properties('streams', configs), self.INPUT, self.OUTPUT)

    def _write(self):
        lines = [self.random.choices(WORDS, k=5) for _ in range(LINES)]
        self.written.update(word for line in lines for word in line)
        logarium(self.at, 'produce', self.INPUT, '--key-separator', ':',
                 text=''.join(f'{key}:{" ".join(line)}\n' for key, line in enumerate(lines)))

    def _results(self, isolation):
        return kcat(self.at, '-C', '-t', self.OUTPUT, '-o', 'beginning', '-e', '-q', '-s',
                    'value=>q', '-f', '%k %s\n', '-X', f'isolation.level={isolation}').splitlines()

    def _exact(self):
        counts = collections.Counter()
        for word, count in map(str.split, self._results('read_committed')):
            counts[word] += 1
            check(int(count) == counts[word] <= self.written[word],
                  f'result {counts[word]} of {self.written[word]} for {word} is {count}')
        return counts == self.written

    def _results_are_open(self):
        self._write()
        producers = rows_of(self.at, 'describe-producers', '--topic', self.OUTPUT)
        return any(row['start_offset'] is not None for row in producers)

    def counts(self):
        self._write()
        self._run()
        self._await(self._exact, 'all words are counted')

    def killed(self):
        self._await(self._results_are_open, 'a transaction has results')
        self.end()
        self.counts()

    def outcome(self):
        self.process.terminate()
        self.process.wait(PATIENCE_S)
        check(self._exact(), 'the counts stay')
        aborted = len(self._results('read_uncommitted')) - self.written.total()
        check(aborted > 0, 'both kills missed the open transaction')
        return Outcome(told=f'{self.written.total()} words counted, {aborted} results aborted')


class Connect(Application):
    """File to topic to file. The worker creates the topic."""

    def __init__(self, cluster, client):
        super().__init__(cluster, client)
        self.source, self.sink = self.folder / 'source.txt', self.folder / 'sink.txt'
        self.sink.touch()
        self.lines = 0

    def _run(self):
        converter = 'org.apache.kafka.connect.storage.StringConverter'
        worker = {'bootstrap.servers': self.at, 'key.converter': converter,
                  'value.converter': converter, 'plugin.discovery': 'service_load',
                  'offset.storage.file.filename': self.folder / 'offsets',
                  'offset.flush.interval.ms': 500,
                  'listeners': f'http://127.0.0.1:{free_ports(1)[0]}'}
        source = {'name': 'source', 'connector.class': 'FileStreamSource', 'file': self.source,
                  'topic': 'lines', 'topic.creation.default.partitions': 1,
                  'topic.creation.default.replication.factor': 3}
        sink = {'name': 'sink', 'connector.class': 'FileStreamSink', 'file': self.sink,
                'topics': 'lines'}
        self._start('org.apache.kafka.connect.cli.ConnectStandalone',
                    self._properties('worker', worker), self._properties('source', source),
                    self._properties('sink', sink))

    def copies(self):
        with open(self.source, 'a', encoding='ascii') as file:
            file.writelines(f'line {self.lines + number}\n' for number in range(10 * LINES))
        self.lines += 10 * LINES
        self._run()
        self._await(lambda: self.sink.stat().st_size >= self.source.stat().st_size, 'all is copied')
        self.process.terminate()
        self.process.wait(PATIENCE_S)
        check(self.sink.read_bytes() == self.source.read_bytes(), 'the files differ')

    def outcome(self):
        return Outcome(told=f'{self.lines} lines copied')


STREAMS_STEPS = {'counts': WordCount.counts, 'killed': WordCount.killed,
                 'killed again': WordCount.killed}
CONNECT_STEPS = {'copies': Connect.copies, 'stopped and resumed': Connect.copies}


def tried_streams(cluster, client):
    return through(STREAMS_STEPS, lambda: WordCount(cluster, client))


def tried_connect(cluster, client):
    return through(CONNECT_STEPS, lambda: Connect(cluster, client))
