#!/usr/bin/env python3
"""Mixed chaos scenarios violate no property, and their clusters start. Few may be inconclusive, and
at most 1 % of the waiting time may lack a cause.

Usage: mixed_test.py [--show] [FIRST..LAST | NUMBER]... Finds the program in $LOGARIUM."""

import argparse
import json
import os
import sys
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

from generated_test import waits_in
from mixed_scenarios import Mix
from verdict_test import call

# These meet races of Kafka's design that docs/reference/properties.md lists. The numbers change
# with the list of chaos scenarios.
KNOWN = {118: 'G5'}  # a static cooperative member misses a rebalance


def judge(number):
    """What to print, and what to count."""
    mix = Mix(number)
    done = call(['run'], mix.scenario, '--json')
    title = f'{number} ({mix.scenario["name"]} with {", ".join(mix.names)})'
    if not done.stdout:
        return f'{title}: exit code {done.returncode}: {done.stderr}', Counter(wrong=1)
    result, counts = json.loads(done.stdout), Counter()
    for _, wait in waits_in(result):
        counts['waited'] += wait['total_s']
        counts['unknown'] += sum(c['lasted_s'] for c in wait['causes'] if 'unknown' in c['text'])
    if number in KNOWN:
        if [one['id'] for one in result['violations'][:1]] == [KNOWN[number]]:
            return '', counts
        return f'{title}: expected a violation of {KNOWN[number]}', counts + Counter(wrong=1)
    if done.returncode == 0:
        return '', counts
    why = [f'{one["id"]}: {one["explanation"]}' for one in result['violations'][:1]]
    text = '; '.join(why or result['reasons'])
    undecided = result['verdict'] == 'inconclusive' and 'was not ready' not in text
    counts['inconclusive' if undecided else 'wrong'] = 1
    return f'{title}: {result["verdict"]}: {text}', counts


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument('--show', action='store_true', help='print the scenarios instead')
    parser.add_argument('numbers', nargs='*', default=['1..150'])
    arguments = parser.parse_args()
    ranges = [[int(end) for end in one.split('..')] for one in arguments.numbers]
    numbers = [number for ends in ranges for number in range(ends[0], ends[-1] + 1)]
    if arguments.show:
        print(*(json.dumps(Mix(number).scenario, indent=2) for number in numbers), sep='\n')
        return
    total = Counter()
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        for text, counts in pool.map(judge, numbers):
            total.update(counts)
            if text:
                print(text, flush=True)
    print(f'{len(numbers)} runs, {total["wrong"]} failed, {total["inconclusive"]} inconclusive; '
          f'no cause for {total["unknown"]:.0f} s of {total["waited"]:.0f} s of waits')
    vague = total['inconclusive'] > len(numbers) * 0.03 or total['unknown'] > total['waited'] / 100
    sys.exit(1 if total['wrong'] or vague else 0)


if __name__ == '__main__':
    main()
