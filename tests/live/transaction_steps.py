"""What each client with transactions is taken through. The client writes, by the commands
`transact` and `copy` of clients/README.md; kcat and `logarium consume` tell what was committed."""

import json
import select
import subprocess

from group_steps import Outcome, through
from serving import PATIENCE_S, Server, check, eventually, kcat, logarium

PARTITIONS = 3
LONG_TIMEOUT_MS = 300_000
SHORT_TIMEOUT_MS = 2000
# Server configs that keep the tests short.
QUICK = ('transaction.abort.timed.out.transaction.cleanup.interval.ms=200',
         'transaction.state.log.num.partitions=3', 'offsets.topic.num.partitions=3',
         'group.initial.rebalance.delay.ms=0')
UNVERIFIED = 'transaction.partition.verification.enable=false'


def serve(*settings, data=None, brokers=1):
    """A cluster in one process."""
    arguments = [word for setting in (*QUICK, *settings) for word in ('--set', setting)]
    arguments += ['--data', str(data)] if data else []
    return Server('--brokers', str(brokers), '--port', '0', *arguments)


def rows_of(bootstrap, *arguments):
    """What `logarium transactions` finds."""
    rows, = json.loads(logarium(bootstrap, 'transactions', *arguments, '--json')).values()
    return rows


def values_in(bootstrap, topic, *arguments, isolation='read_committed'):
    return logarium(bootstrap, 'consume', topic, '--from-beginning', '--exit-at-end',
                    '--isolation-level', isolation, *arguments).splitlines()


def expect_committed(bootstrap, topic, expected):
    """Markers follow the answer to a commit, so values may be late. None may be one too many."""
    def all_there():
        values = sorted(values_in(bootstrap, topic))
        check(set(values) <= set(expected) and len(values) <= len(expected),
              f'{topic} has {values}, not {expected}')
        return values == sorted(expected)

    eventually(all_there, f'{topic} has {expected}')
    values = kcat(bootstrap, '-C', '-t', topic, '-o', 'beginning', '-e', '-q', '-X',
                  'isolation.level=read_committed', '-X', 'fetch.wait.max.ms=10').splitlines()
    check(sorted(values) == sorted(expected), f'kcat reads {values} of {topic}, not {expected}')


class Writer:
    """A client that runs `transact`."""

    def __init__(self, command, errors):
        self.errors = errors
        with open(errors, 'wb') as file:
            self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                            stderr=file, text=True)

    def answer_to(self, line):
        print(line, file=self.process.stdin, flush=True)
        readable, _, _ = select.select([self.process.stdout], [], [], 2 * PATIENCE_S)
        answer = self.process.stdout.readline().strip() if readable else ''
        check(answer, f'no answer to {line}: {self.errors.read_text()[-1500:]}')
        return answer

    def do(self, line):
        answer = self.answer_to(line)
        check(answer == 'ok', f'{line}: {answer}\n{self.errors.read_text()[-1500:]}')

    def write(self, prefix):
        """One value to each partition."""
        values = [f'{prefix}-{partition}' for partition in range(PARTITIONS)]
        for partition, value in enumerate(values):
            self.do(f'send {partition} {value}')
        return values

    def kill(self):
        self.process.kill()
        self.process.wait()


class Story:
    def __init__(self, cluster, client):
        self.cluster, self.client, self.at = cluster, client, cluster.bootstrap
        self.topic, self.id = f'written-by-{client.name}', f'id-of-{client.name}'
        cluster.create_topic(self.topic, PARTITIONS)
        self.committed, self.writers, self.errors = [], [], []
        self.writer = self._start(self.id)

    def _start(self, name, timeout_ms=LONG_TIMEOUT_MS):
        command = [*self.client.command, 'transact', self.at, self.topic, name, str(timeout_ms)]
        self.writers.append(Writer(command, self.cluster.folder / f'{name}-{len(self.writers)}'))
        return self.writers[-1]

    def _commit(self, values):
        self.writer.do('commit')
        self.committed += values
        expect_committed(self.at, self.topic, self.committed)

    def _cannot_commit(self, writer):
        self.errors.append(writer.answer_to('commit'))
        check(self.errors[-1].startswith('error'), f'its commit is answered: {self.errors[-1]}')
        writer.kill()

    def _await_log(self, text):
        servers = self.cluster.servers.values()
        eventually(lambda: any(text in server.log_text() for server in servers), f'log: {text}')

    def commit(self):
        values = self.writer.write('first')
        written = values_in(self.at, self.topic, isolation='read_uncommitted')
        check(sorted(written) == values, f'read_uncommitted: {written}')
        expect_committed(self.at, self.topic, [])
        self._commit(values)

    def abort(self):
        self.writer.write('aborted')
        self.writer.do('abort')
        self._commit(self.writer.write('after-abort'))

    def fenced(self):
        zombie = self.writer
        zombie.write('zombie')
        self.writer = self._start(self.id)
        values = self.writer.write('successor')
        self._cannot_commit(zombie)
        self._commit(values)
        self._await_log(f'transaction {self.id}: aborted because a producer was')

    def timed_out(self):
        name = f'slow-{self.id}'
        # On a busy machine the time may be over before the first record is written.
        eventually(lambda: self._start(name, SHORT_TIMEOUT_MS).answer_to('send 0 slow') == 'ok',
                   'a record of a short transaction')
        self._commit(self.writer.write('behind-slow'))
        self._cannot_commit(self.writers[-1])
        self._await_log(f'transaction {name}: aborted because it took longer')

    def offsets(self):
        copy = f'copied-by-{self.client.name}'
        self.cluster.create_topic(copy, 1)

        def run(count, end):
            done = subprocess.run(
                [*self.client.command, 'copy', self.at, self.topic, copy, str(count), end],
                text=True, stdin=subprocess.DEVNULL, capture_output=True, timeout=2 * PATIENCE_S)
            check(done.returncode == 0, f'copy and {end}: {done.stderr[-1500:]}')

        # Each run reads on from the offsets of the last one that committed.
        run(PARTITIONS, 'commit')
        run(PARTITIONS, 'abort')
        run(len(self.committed) - PARTITIONS, 'commit')
        expect_committed(self.at, copy, self.committed)

    def coordinator_killed(self):
        values = self.writer.write('before-kill')
        victim = rows_of(self.at, 'describe', self.id)[0]['coordinator']
        self.cluster.kill(victim)
        try:
            told, = rows_of(self.at, 'list', '--transactional-id-pattern', self.id)
            check(told['state'] == 'Ongoing' and told['coordinator'] != victim, f'{told}')
            self._commit(values + self.writer.write('after-kill'))
        finally:
            self.cluster.restart(victim)
        self.cluster.await_in_sync(self.topic, PARTITIONS)
        check(not rows_of(self.at, 'find-hanging'), 'a transaction hangs')

    def outcome(self):
        return Outcome(told=f'fenced: {self.errors[0]}; timed out: {self.errors[1]}')

    def end(self):
        for writer in self.writers:
            writer.kill()


STEPS = {'commit': Story.commit, 'abort': Story.abort, 'fenced': Story.fenced,
         'timed out': Story.timed_out, 'offsets': Story.offsets,
         'coordinator killed': Story.coordinator_killed}


def tried(cluster, client):
    return through(STEPS, lambda: Story(cluster, client))
