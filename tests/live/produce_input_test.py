#!/usr/bin/env python3
"""The input of `produce`, as editors, Windows and spreadsheets save it."""

import itertools
import json
import subprocess
import sys

from serving import PATIENCE_S, PROGRAM, Server, check, logarium, main

RECORDS = [('k1', 'M\u00fcller, Zo\u00eb'), ('\u9375', '\U0001f4e6 2'), ('k3', 'last')]
TEXT = ''.join(f'{key};{value}\n' for key, value in RECORDS)
NUMBERS = itertools.count()


def produced(server: Server, data: bytes, *options: str) -> tuple[list[tuple], str]:
    """The records that come of the input, and what `produce` says."""
    at, topic = server.ready['bootstrap'], f'topic{next(NUMBERS)}'
    done = subprocess.run([PROGRAM, 'produce', topic, '--key-separator', ';', '--bootstrap-server',
                           at, *options], input=data, capture_output=True, timeout=PATIENCE_S)
    check(done.returncode == 0, f'{data[:60]}: {done.stderr}')
    lines = logarium(at, 'consume', topic, '--from-beginning', '--exit-at-end', '--json')
    rows = [json.loads(line) for line in lines.split('\n') if line]
    return [(row['key'], row['value']) for row in rows], done.stderr.decode()


def marks_encodings_line_ends_and_blank_lines_change_nothing() -> None:
    with Server('--brokers', '1', '--port', '0').await_ready() as server:
        for end, (mark, encoding) in itertools.product(
                ('\n', '\r\n', '\r', '\n \t\n\n'),
                (('', 'utf-8'), ('\ufeff', 'utf-8'), ('\ufeff', 'utf-16-le'),
                 ('\ufeff', 'utf-16-be'))):
            records, said = produced(server, (mark + TEXT.replace('\n', end)).encode(encoding))
            check(records == RECORDS, f'{end!r} in {encoding}: {records}')
            check(('is UTF-16' in said) == (encoding != 'utf-8'), f'{encoding}: {said}')
            check(('carriage return' in said) == (end == '\r'), f'{end!r}: {said}')
        joined = produced(server, 2 * TEXT.encode('utf-8-sig'))
        check(joined == (2 * RECORDS, ''), f'two files: {joined}')
        joined = produced(server, TEXT.encode() + TEXT.encode('utf-8-sig'))
        check(joined == (2 * RECORDS, ''), f'only the second file has a mark: {joined}')


def characters_of_utf16_may_lie_across_the_pieces_that_are_read() -> None:
    with Server('--brokers', '1', '--port', '0').await_ready() as server:
        records = [(str(number), '\U0001f4e6' * 100) for number in range(3000)]
        text = ''.join(f'{key};{value}\n' for key, value in records)
        check(produced(server, text.encode('utf-16'))[0] == records, 'not the same records')
        cut = produced(server, 'k;v\U0001f4e6'.encode('utf-16')[:-1])
        check(cut[0] == [('k', 'v\ufffd\ufffd')], f'{cut}')


def other_bytes_are_sent_as_they_are_and_named_once() -> None:
    with Server('--brokers', '1', '--port', '0').await_ready() as server:
        records, said = produced(server, b'a;b\r\nd;\xfc\ne;\xfc\n')
        check(records == [('a', 'b'), ('d', {'base64': '/A=='}), ('e', {'base64': '/A=='})],
              f'{records}')
        check(said.count('not valid UTF-8') == 1 and 'line 2 is not valid UTF-8' in said, said)
        _, said = produced(server, 'a;b'.encode('utf-16-le'))
        check('line 1 is not valid UTF-8' in said, f'UTF-16 without a mark: {said}')
        records, said = produced(server, b'a;\x08\r\x12')
        check(records == [('a', '\x08\r\x12')] and 'line 1 contains a carriage return' in said,
              said)
        raw = produced(server, b'\xff\xfe;b\r\nc;d\re', '--raw')
        check(raw == ([({'base64': '//4='}, 'b\r'), ('c', 'd\re')], ''), f'--raw: {raw}')


if __name__ == '__main__':
    sys.exit(main([marks_encodings_line_ends_and_blank_lines_change_nothing,
                   characters_of_utf16_may_lie_across_the_pieces_that_are_read,
                   other_bytes_are_sent_as_they_are_and_named_once]))
