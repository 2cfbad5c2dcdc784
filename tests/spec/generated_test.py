#!/usr/bin/env python3
"""Reports of generated scenarios must be plausible: no violation, no harm or cause without a fault
or config that can bring it about, and figures that agree with each other. At most 1 % of the
waiting time may lack a cause.

Usage: generated_test.py [--show] [FIRST..LAST | NUMBER]... Finds the program in $LOGARIUM."""

import argparse
import json
import sys

from generated_scenarios import Generator
from verdict_test import run

DOWN = ('crash', 'power loss', 'pause', 'stop', 'wipe', 'disk full', 'disk error', 'restart',
        'new address')
# A part of a cause's text, and the faults of which it needs one.
CAUSES = {
    'the disk of': ('disk slow',),
    'is down and not replaced': DOWN,
    'has no majority': DOWN,
    'paused or has no power': ('pause', 'power loss'),
    'is paused, and': ('pause',),
    'is gone, and': ('crash', 'power loss', 'leave', 'stop'),
    'network partition': ('cut',),
    'dropped again and again': ('filter',),
    'TCP waits': ('cut', 'loss', 'power loss', 'new address'),
    'response was lost': ('cut', 'loss', 'power loss', 'filter', 'new address'),
    'no longer have': ('new address',),
    'another producer has taken': (),
    'quota': (),
    'certificate': (),
    'credentials': (),
    'not noticed the partition': ('add partitions', 'create topic'),
    'no member owns': (),
    'until it has enough data': (),
}
# A count, and the words of which the scenario needs one for it to be above 0.
LOSS = ('"wipe"', '"power loss"', 'unclean', '"acks": "')
REMOVAL = ('"retention.ms"', '"delete ')
COUNTS = {
    'lost': LOSS,
    'stored twice': (*LOSS, *REMOVAL, 'idempotence'),
    'reordered': (*LOSS, *REMOVAL, 'idempotence'),
    'skipped': (*LOSS, *REMOVAL, 'latest', 'before processing'),
    'never processed': (*LOSS, *REMOVAL, 'latest', 'compact', 'before processing'),
    'inputs lost': (*LOSS, *REMOVAL, 'latest', 'compact'),
    'inputs doubled': (*LOSS, *REMOVAL, 'idempotence', 'at least once'),
}


def waits_in(result):
    for kind, waits in result['availability'].items():
        if isinstance(waits, list):
            yield from ((kind, wait) for wait in waits)


def problems_of_waits(kinds, result):
    for kind, wait in waits_in(result):
        if result['verdict'] == 'pass' and any(one['goes_on'] for one in wait['stretches']):
            yield f'a pass, although a wait {kind} goes on'
        for cause in (one for one in wait['causes'] if one['lasted_s'] > 3):
            for words, needed in CAUSES.items():
                if words in cause['text'] and kinds.isdisjoint(needed):
                    yield f'{kind}: no fault fits "{words}"'


def problems(scenario, result):
    text, counts = json.dumps(scenario), result['counts']
    kinds = {key for fault in scenario['faults'] for key in fault}
    for violation in result['violations'][:1]:
        yield f'{violation["id"]}: {violation["explanation"]}'
    if result['verdict'] == 'inconclusive':
        yield from (one for one in result['reasons'] if one.startswith(('not ', 'the cluster')))
    for name, needed in COUNTS.items():
        if counts[name] > 0 and not any(word in text for word in needed):
            yield f'nothing explains "{name}"'
    if any('unknown' in one['skip_reasons'] for one in result['records']['consumers']):
        yield 'a skip has no reason'
    # With these, records can queue up although some always get through, or nobody is there to wait.
    if kinds.isdisjoint(('latency', 'loss', 'disk slow', 'leave', 'stop')):
        if counts['longest write latency'] / 1000 > counts['seconds without acks'] + 2:
            yield 'a write took longer than all waits for acknowledgements'
        # Each round of new members extends the first rebalance by 3 s.
        delay = 7 if kinds.isdisjoint(('join', 'expire')) else 13
        unread = counts['longest unread'] / 1000
        if unread > counts['seconds without reads'] + delay and 'per poll' not in text:
            yield 'a record was unread for longer than all read stalls'
    yield from problems_of_waits(kinds, result)


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument('--show', action='store_true', help='print the scenarios instead')
    parser.add_argument('numbers', nargs='*', default=['1..200'])
    arguments = parser.parse_args()
    ranges = [[int(end) for end in one.split('..')] for one in arguments.numbers]
    wrong = waited = unknown = 0
    for number in (number for ends in ranges for number in range(ends[0], ends[-1] + 1)):
        scenario = Generator(number).scenario()
        if arguments.show:
            print(json.dumps(scenario, indent=2))
            continue
        result = run(**scenario)
        for _, wait in waits_in(result):
            waited += wait['total_s']
            unknown += sum(one['lasted_s'] for one in wait['causes'] if 'unknown' in one['text'])
        if found := sorted(set(problems(scenario, result))):
            wrong += 1
            print(f'{number}: {"; ".join(found)}', flush=True)
    print(f'{wrong} implausible reports; no cause for {unknown:.0f} s of {waited:.0f} s of waits',
          file=sys.stderr)
    sys.exit(1 if wrong or unknown > waited / 100 else 0)


if __name__ == '__main__':
    main()
