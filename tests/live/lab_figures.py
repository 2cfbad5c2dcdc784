"""Prints what a lab costs: time to start, CPU at rest, the delay of a wait, memory, and throughput
beside that of `serve`. It is started by hand on a quiet machine, and judges nothing. Needs kcat.

    LOGARIUM=build/release/bin/logarium python3 tests/live/lab_figures.py [start idle ...]"""

import contextlib
import json
import pathlib
import statistics
import subprocess
import sys
import tempfile
import time

from labs import Lab, has, http_to, records, same
from serving import PATIENCE_S, Server, eventually, kcat, logarium, metadata

IDLE_S = 10
RECORDS, RECORD_BYTES, ROUNDS = 500_000, 100, 3


def spread(values, unit):
    return (f'median {statistics.median(values):.1f} {unit}, from {min(values):.1f} to '
            f'{max(values):.1f}, of {len(values)}')


def cpu_ms(pid):
    tasks = pathlib.Path(f'/proc/{pid}/task').iterdir()
    return sum(int((task / 'schedstat').read_text().split()[0]) for task in tasks) / 1e6


def resident_mib(pid):
    status = pathlib.Path(f'/proc/{pid}/status').read_text()
    return int(status.partition('VmHWM:')[2].split()[0]) / 1024


def held(lab, until):
    connection = lab.at_end.enter_context(contextlib.closing(http_to(lab.control)))
    connection.request('POST', '/wait', json.dumps({'until': until, 'within': '10m'}).encode())
    return connection


def start():
    times = []
    for _ in range(30):
        begun = time.perf_counter()
        with Lab():
            times.append((time.perf_counter() - begun) * 1000)
    print(f'to the ready line, with one topic: {spread(times, "ms")}')


def idle():
    with Lab() as lab:
        for name in ('without', 'with'):
            if name == 'with':
                held(lab, {'high watermark': 'orders-0', 'at least': 1})
            time.sleep(1)
            before = cpu_ms(lab.ready['pid'])
            time.sleep(IDLE_S)
            share = (cpu_ms(lab.ready['pid']) - before) / IDLE_S / 10
            print(f'idle {name} a held wait: {share:.3f} % of a core, over {IDLE_S} s')


def wait():
    """The event is the arrival of a request, so the time from its sending is an upper bound."""
    times = []
    with Lab() as lab:
        shop = lab.client()
        shop.ask(1, 'Metadata', 1)
        for _ in range(100):
            connection = held(lab, {'request': 'Metadata', 'from': 'client(shop)'})
            time.sleep(0.02)
            begun = time.perf_counter()
            shop.send(1, 'Metadata', 1)
            same(connection.getresponse().status, 200)
            times.append((time.perf_counter() - begun) * 1000)
            shop.receive(1, 'Metadata', 1)
    print(f'from sending a request to the answer of its wait: {spread(times, "ms")}')


def memory():
    with contextlib.ExitStack() as stack:
        labs = [stack.enter_context(Lab()) for _ in range(20)]
        for lab in labs:
            lab.client().produce(records(100))
            lab.passes(acked=100)
        sizes = [resident_mib(lab.ready['pid']) for lab in labs]
    print(f'20 labs at once, each after 100 records and a verdict; peak: {spread(sizes, "MiB")}')


def rates(bootstrap, lines):
    """Thousands of records a second that kcat writes with acks=all, and reads; with its start."""
    begun = time.perf_counter()
    kcat(bootstrap, '-P', '-t', 'orders', '-p', '0', '-X', 'acks=all', '-l', lines)
    written = time.perf_counter()
    subprocess.run(['kcat', '-b', bootstrap, '-C', '-t', 'orders', '-o', 'beginning', '-q', '-c',
                    str(RECORDS), '-X', f'queued.min.messages={2 * RECORDS}', '-X',
                    'queued.max.messages.kbytes=1000000'],
                   stdout=subprocess.DEVNULL, check=True, timeout=PATIENCE_S)
    return RECORDS / (written - begun) / 1000, RECORDS / (time.perf_counter() - written) / 1000


def rates_of_a_lab(lines):
    with Lab() as lab:
        found = rates(lab.bootstrap, lines)
        begun = time.perf_counter()
        has(lab.verdict()['counts'], acked=RECORDS)
        return *found, time.perf_counter() - begun, resident_mib(lab.ready['pid'])


def rates_of_serve(lines):
    with Server('--brokers', '3', '--port', '0') as server:
        ports = server.await_ready().ports()
        bootstrap = ','.join(f'127.0.0.1:{port}' for port in ports)
        logarium(bootstrap, 'topics', 'create', 'orders', '--partitions', '1',
                 '--replication-factor', '3', '--config', 'min.insync.replicas=2')
        eventually(lambda: all(metadata(port, ['orders'])[1] for port in ports), 'the topic')
        time.sleep(1)  # until the followers' fetches include it
        return rates(bootstrap, lines)


def throughput():
    with tempfile.NamedTemporaryFile('w') as file:
        file.writelines(f'{number:0{RECORD_BYTES}}\n' for number in range(RECORDS))
        file.flush()
        rounds = [(*rates_of_serve(file.name), *rates_of_a_lab(file.name)) for _ in range(ROUNDS)]
    print(f'kcat, {RECORDS} records of {RECORD_BYTES} bytes, one partition, three copies, acks=all')
    names = (('serve, writing', 'k/s'), ('serve, reading', 'k/s'), ('lab, writing', 'k/s'),
             ('lab, reading', 'k/s'), ('lab, its verdict', 's'), ('lab, peak memory', 'MiB'))
    for (name, unit), values in zip(names, zip(*rounds)):
        print(f'  {name}: {spread(values, unit)}')


if __name__ == '__main__':
    for figure in (start, idle, wait, memory, throughput):
        if figure.__name__ in sys.argv[1:] or not sys.argv[1:]:
            figure()
