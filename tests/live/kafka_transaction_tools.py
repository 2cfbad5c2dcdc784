"""Apache Kafka's tools beside `logarium`: kafka-transactions asks a broker that has a committed, an
aborted, a hanging and an open transaction, and kafka-dump-log reads that broker's files."""

import contextlib
import re
import subprocess

from group_steps import Outcome, through
from serving import PATIENCE_S, check
from transaction_steps import UNVERIFIED, rows_of, serve, values_in
from transactions_test import TOPIC, prepared
from wire_transactions import WireProducer

PLACE = ('--topic', TOPIC, '--partition', '0')


def same(theirs, ours):
    check(ours and sorted(theirs) == sorted(ours), f"Kafka's tool: {theirs}, expected: {ours}")


def columns(rows, names):
    """Rows of `logarium transactions` in the words of Kafka's tools."""
    def text(name, value):
        if value is None:
            return 'None' if name.startswith('start') else '-1'
        return ','.join(value) if isinstance(value, list) else str(value)

    return [tuple(text(name, row[name]) for name in names.split()) for row in rows]


class Story:
    def __init__(self, cluster, client):
        self.client, self.data = client, cluster.folder / client.name
        with contextlib.ExitStack() as stack:
            self.server = stack.enter_context(serve(UNVERIFIED, data=self.data))
            self.at, port = prepared(self.server)
            self.done = WireProducer(port, 'done', TOPIC)
            for value, commit in (('committed', True), ('aborted', False)):  # offsets 0 to 3
                self.done.produce(value, version=12)
                self.done.end(commit, version=5)
            self.late = WireProducer(port, 'late', TOPIC)
            self.hangs_at = self.late.hang('hanging')  # 4 and 5
            WireProducer(port, 'busy', TOPIC).write('open')
            self.stack = stack.pop_all()

    def _tool(self, *arguments):
        done = subprocess.run([*self.client.command, *arguments], text=True, capture_output=True,
                              stdin=subprocess.DEVNULL, timeout=2 * PATIENCE_S)
        check(done.returncode == 0, f'{arguments}: {done.stderr[-1500:]}')
        return done.stdout

    def _table(self, *arguments):
        text = self._tool('org.apache.kafka.tools.TransactionsCommand', '--bootstrap-server',
                          self.at, *arguments)
        return [tuple(line.split()) for line in text.splitlines()[1:]]

    def _dump(self, pattern, *arguments):
        files = ','.join(map(str, sorted(self.data.rglob(pattern))))
        check(files, f'there is no {pattern}')
        return self._tool('kafka.tools.DumpLogSegments', '--files', files, *arguments)

    def list(self):
        same(self._table('list'),
             columns(rows_of(self.at, 'list'), 'transactional_id coordinator producer_id state'))

    def describe(self):
        arguments = ('describe', '--transactional-id', 'busy')
        without_duration = [row[:7] + row[8:] for row in self._table(*arguments)]
        same(without_duration, columns(rows_of(self.at, *arguments), (
            'coordinator transactional_id producer_id producer_epoch state timeout_ms '
            'start_time_ms partitions')))

    def describe_producers(self):
        arguments = ('describe-producers', *PLACE)
        same(self._table(*arguments), columns(rows_of(self.at, *arguments), (
            'producer_id producer_epoch coordinator_epoch last_sequence last_timestamp '
            'start_offset')))

    def find_hanging(self):
        arguments = ('find-hanging', '--broker-id', '1', '--max-transaction-timeout', '0')
        same([row[:7] for row in self._table(*arguments)], columns(rows_of(self.at, *arguments), (
            'topic partition producer_id producer_epoch coordinator_epoch start_offset '
            'last_timestamp')))

    def abort(self):
        self._table('abort', *PLACE, '--start-offset', str(self.hangs_at))
        check(not rows_of(self.at, 'find-hanging'), 'it still hangs')

    def log(self):
        text = self._dump(f'{TOPIC}-0/*.log', '--print-data-log')
        check('isvalid: false' not in text, text)
        same(re.findall(r'\| offset: (\d+) .*endTxnMarker: (\w+)', text),
             [('1', 'COMMIT'), ('3', 'ABORT'), ('4', 'ABORT')])
        same([f'Offset:{offset}\t{value}'
              for offset, value in re.findall(r'\| offset: (\d+) .*payload: (\w+)', text)],
             values_in(self.at, TOPIC, '--print-offset', isolation='read_uncommitted'))

    def transaction_log(self):
        text = self._dump('__transaction_state-*/*.log', '--transaction-log-decoder')
        states = ('Empty Ongoing PrepareCommit PrepareAbort CompleteCommit CompleteAbort').split()
        last = {name: (name, *numbers, states[int(state)]) for name, *numbers, state in re.findall(
            r'"transactionalId":"(\w+)".*"producerId":(\d+).*"producerEpoch":(\d+).*'
            r'"transactionTimeoutMs":(\d+).*"transactionStatus":(\d+)', text)}
        same(last.values(), columns(rows_of(self.at, 'describe'),
                                    'transactional_id producer_id producer_epoch timeout_ms state'))

    def snapshot(self):
        """The stop writes it, and the index."""
        rows_of(self.at, 'abort', *PLACE, '--start-offset', str(self.hangs_at))
        ours = columns(rows_of(self.at, 'describe-producers', *PLACE),
                       'producer_id producer_epoch coordinator_epoch start_offset last_timestamp')
        check(self.server.stop() == 0, self.server.log_text())
        text = self._dump(f'{TOPIC}-0/*8.snapshot').replace('OptionalLong.empty', 'None')
        same(re.findall(r'producerId: (\d+) producerEpoch: (\d+) coordinatorEpoch: (\S+) '
                        r'currentTxnFirstOffset: (?:OptionalLong\[)?(\w+)\]? lastTimestamp: (\d+)',
                        text), ours)

    def transaction_index(self):
        same(re.findall(r'producerId: (\d+) firstOffset: (\d+) lastOffset: (\d+) '
                        r'lastStableOffset: (\d+)', self._dump(f'{TOPIC}-0/*.txnindex')),
             [(str(self.done.id), '2', '3', '4'), (str(self.late.id), '5', '7', '6')])

    def outcome(self):
        return Outcome(told='agrees with logarium')

    def end(self):
        self.stack.close()


TRANSACTIONS_STEPS = {'list': Story.list, 'describe': Story.describe,
                      'describe-producers': Story.describe_producers,
                      'find-hanging': Story.find_hanging, 'abort': Story.abort}
DUMP_STEPS = {'.log': Story.log, '--transaction-log-decoder': Story.transaction_log,
              '.snapshot': Story.snapshot, '.txnindex': Story.transaction_index}


def tried_transactions(cluster, client):
    return through(TRANSACTIONS_STEPS, lambda: Story(cluster, client))


def tried_dump(cluster, client):
    return through(DUMP_STEPS, lambda: Story(cluster, client))
