#!/usr/bin/env python3
"""`logarium transactions`, `produce --transactional-id` and `consume` with read_committed."""

import contextlib
import json
import shlex
import signal
import subprocess
import sys

from serving import PATIENCE_S, PROGRAM, check, eventually, have_kcat, logarium, main
from transaction_steps import UNVERIFIED, expect_committed, rows_of, serve, values_in
from transactions_test import TOPIC, prepared
from wire_transactions import TIMEOUT_MS, WireProducer

PLACE = ('--topic', TOPIC, '--partition', '0')


def it_lists_and_describes():
    with serve() as server:
        at, port = prepared(server)
        check(rows_of(at, 'list') == rows_of(at, 'describe') == [], 'nothing at first')
        done, busy = WireProducer(port, 'done', TOPIC), WireProducer(port, 'busy', TOPIC)
        done.write('a')
        done.end(commit=True)
        start = busy.write('b')
        table = [line.split() for line in logarium(at, 'transactions', 'list').splitlines()]
        check(table == [['TRANSACTIONAL-ID', 'COORDINATOR', 'PRODUCER-ID', 'STATE'],
                        ['busy', '1', str(busy.id), 'Ongoing'],
                        ['done', '1', str(done.id), 'CompleteCommit']], f'{table}')
        for line, expected in (('list --state ongoing', ['busy']),
                               ('list --duration-filter 0', ['busy']),
                               ('list --duration-filter 3600000', []),
                               ('list --transactional-id-pattern d.*', ['done']),
                               ('describe', ['busy', 'done']),
                               ('describe --transactional-id done', ['done'])):
            ids = [row['transactional_id'] for row in rows_of(at, *line.split())]
            check(ids == expected, f'{line}: {ids}')
        told, = rows_of(at, 'describe', 'busy')
        check((told['partitions'], told['timeout_ms']) == ([f'{TOPIC}-0'], TIMEOUT_MS), f'{told}')
        for scope in ((), PLACE, ('--broker-id', '1')):
            starts = {row['producer_id']: row['start_offset']
                      for row in rows_of(at, 'describe-producers', *scope)}
            check(starts == {done.id: None, busy.id: start}, f'{scope}: {starts}')


def a_hanging_transaction_is_found_and_aborted():
    with serve(UNVERIFIED) as server:
        at, port = prepared(server)
        start = WireProducer(port, 'late', TOPIC).hang('hangs')
        logarium(at, 'produce', TOPIC, text='behind\n')
        sound = str(WireProducer(port, 'sound', TOPIC).write('open'))
        expect_committed(at, TOPIC, [])
        check([row['start_offset'] for row in rows_of(at, 'find-hanging')] == [start], 'one hangs')
        check(not rows_of(at, 'find-hanging', '--max-transaction-timeout', '60'), 'it is young')
        advice = subprocess.run([PROGRAM, 'transactions', 'find-hanging', '--bootstrap-server', at],
                                text=True, capture_output=True, timeout=PATIENCE_S).stderr
        subprocess.run([PROGRAM, *shlex.split(advice.partition('logarium')[2])], check=True,
                       capture_output=True, timeout=PATIENCE_S)
        expect_committed(at, TOPIC, ['behind'])
        check(not rows_of(at, 'find-hanging'), 'none hangs now')
        told = logarium(at, 'transactions', 'abort', *PLACE, '--start-offset', sound, code=1)
        check('is not hanging' in told and '--transactional-id sound' in told, told)
        rows_of(at, 'abort', *PLACE, '--start-offset', sound, '--force')
        logarium(at, 'produce', TOPIC, text='last\n')
        expect_committed(at, TOPIC, ['behind', 'last'])


def mistakes_are_named():
    with serve() as server:
        at, port = prepared(server)
        WireProducer(port, 'idle', TOPIC)
        for line, code, words in (
                ('transactions describe nobody', 1, "'nobody' does not exist"),
                ("transactions describe ''", 3, '1 to 32767 bytes'),
                ('transactions list --state Open', 3, 'Ongoing'),
                ('transactions list --transactional-id-pattern (', 3, '-pattern'),
                ('transactions find-hanging --partition 0', 3, 'requires --topic'),
                ('transactions find-hanging --topic orders --partition 1', 1, 'partitions 0 to 0'),
                ('transactions describe-producers --broker-id 7', 1, 'broker 7 has no'),
                ('transactions abort --topic orders', 3, 'needs --topic, --partition and'),
                ('transactions abort --topic orders --partition 0 --start-offset 5', 1,
                 'no open transaction begins at offset 5'),
                ('transactions abort --transactional-id idle', 1, 'its state is Empty'),
                ("produce orders --transactional-id ''", 3, '1 to 32767 bytes'),
                ('produce orders --transactional-id a --acks 1', 3, 'acks'),
                ('produce orders --transactional-id a --set transaction.timeout.ms=99999999', 1,
                 'transaction.max.timeout.ms')):
            told = logarium(at, *shlex.split(line), code=code)
            check(words in told, f'{line}: {told}')


@contextlib.contextmanager
def producing(at, value):
    """A `produce` that has written the value and waits for more."""
    command = [PROGRAM, 'produce', TOPIC, '--transactional-id', 'load', '--key-separator', ':',
               '--set', f'transaction.timeout.ms={TIMEOUT_MS}', '--bootstrap-server', at, '--json']
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                          stderr=subprocess.PIPE, text=True) as process:
        try:
            print(f'key:{value}', file=process.stdin, flush=True)
            eventually(lambda: value in values_in(at, TOPIC, isolation='read_uncommitted'), value)
            yield process
        finally:
            process.kill()


def expect_aborted(process, words, text='', outcome='aborted'):
    out, errors = process.communicate(text, PATIENCE_S)
    check(process.returncode == 1 and words in errors, f'{process.returncode}: {errors}')
    summary = json.loads(out)
    check((summary['transaction'], summary['delivered']) == (outcome, 0), out)


def produce_writes_all_or_nothing():
    with serve() as server:
        at, _ = prepared(server)
        logarium(at, 'produce', TOPIC, '--transactional-id', 'load', text='')
        out = logarium(at, 'produce', TOPIC, '--set', 'transactional.id=set', '--json', text='a\nb')
        check(json.loads(out) == {'topic': TOPIC, 'delivered': 2, 'failed': 0,
                                  'transaction': 'committed'}, out)
        check('Commit' in rows_of(at, 'describe', 'set')[0]['state'], '--set names the id too')
        with producing(at, 'fenced') as process:
            logarium(at, 'produce', TOPIC, '--transactional-id', 'load', text='c\n')
            expect_aborted(process, 'another producer', outcome='fenced')
        with producing(at, 'before-a-bad-line') as process:
            expect_aborted(process, 'line 2 has no key separator', 'no key\nkey:value\n')
        with producing(at, 'before-a-large-line') as process:
            expect_aborted(process, 'TOO_LARGE', f'key:{"x" * 2_000_000}\n')
        with producing(at, 'interrupted') as process:
            # Ctrl-C also ends the program that writes to stdin, so both come at once.
            process.send_signal(signal.SIGINT)
            expect_aborted(process, 'aborted')
        check('Abort' in rows_of(at, 'describe', 'load')[0]['state'], 'it leaves nothing open')
        expect_committed(at, TOPIC, ['a', 'b', 'c'])


def produce_tells_that_its_input_took_too_long():
    with serve() as server:
        at, _ = prepared(server)
        command = [PROGRAM, 'produce', TOPIC, '--transactional-id', 'slow', '--set',
                   'transaction.timeout.ms=1000', '--bootstrap-server', at]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stderr=subprocess.PIPE,
                              text=True) as process:
            print('value', file=process.stdin, flush=True)
            eventually(lambda: 'transaction slow: aborted' in server.log_text(), 'the timeout')
            _, errors = process.communicate('', PATIENCE_S)
        check(process.returncode == 1 and 'transaction.timeout.ms' in errors, errors)
        expect_committed(at, TOPIC, [])


def consume_ends_at_markers_and_at_aborted_and_open_records():
    with serve() as server:
        at, port = prepared(server)
        producer = WireProducer(port, 'writer', TOPIC)
        for value, commit, news in (('a', True, ['a']), ('b', False, []), ('c', None, [])):
            producer.write(value)
            if commit is not None:
                producer.end(commit)
            check(values_in(at, TOPIC) == ['a'], f'after {value}')
            check(values_in(at, TOPIC, '--group', 'readers') == news, f'a member after {value}')
        producer.end(commit=True)
        check(values_in(at, TOPIC, '--group', 'readers') == ['c'], 'a member reads on')
        check(values_in(at, TOPIC, isolation='read_uncommitted') == ['a', 'b', 'c'], 'no markers')


if __name__ == '__main__':
    if not have_kcat():
        print('skipped: kcat is not installed')
        sys.exit(4)
    sys.exit(main([it_lists_and_describes, a_hanging_transaction_is_found_and_aborted,
                   mistakes_are_named, produce_writes_all_or_nothing,
                   produce_tells_that_its_input_took_too_long,
                   consume_ends_at_markers_and_at_aborted_and_open_records]))
