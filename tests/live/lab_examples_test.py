#!/usr/bin/env python3
"""The lab's examples for pytest and ctest (docs/examples) pass, run as their READMEs say, and the
lab's report has the lines that those show. The environment names a proxy, which none may use."""

import importlib.util
import os
import pathlib
import shutil
import socket
import subprocess
import sys
import tempfile

from serving import PATIENCE_S, PROGRAM, check, main

EXAMPLES = pathlib.Path(__file__).resolve().parents[2] / 'docs/examples'


def run(folder, *command, seconds=3 * PATIENCE_S):
    # A port that is bound and does not listen refuses whoever takes it for a proxy.
    with socket.socket() as proxy:
        proxy.bind(('127.0.0.1', 0))
        environment = {**os.environ, 'LOGARIUM': os.path.abspath(PROGRAM), 'no_proxy': '',
                       'NO_PROXY': '', 'http_proxy': f'http://127.0.0.1:{proxy.getsockname()[1]}'}
        done = subprocess.run(command, cwd=folder, env=environment, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              timeout=seconds)
    check(done.returncode == 0, f'{command}: {done.returncode}: {done.stdout}')
    return done.stdout


def check_report(example, output):
    readme = (EXAMPLES / example / 'README.md').read_text(encoding='utf-8')
    report = readme.split('```text\n')[1].split('```')[0]
    for line in report.splitlines():
        for part in line.split('...'):
            check(part.strip() in output, f'{example}/README.md shows "{part}", unlike {output}')


def pytest_finds_the_duplicate():
    with tempfile.TemporaryDirectory() as folder:
        shutil.copytree(EXAMPLES / 'pytest', folder, dirs_exist_ok=True)
        output = run(folder, sys.executable, '-m', 'pytest', '-s')
    check('2 passed' in output, output)
    check_report('pytest', output)


def ctest_finds_the_duplicate():
    with tempfile.TemporaryDirectory() as folder:
        run(folder, 'cmake', '-G', 'Ninja', '-S', EXAMPLES / 'ctest', '-B', '.')
        run(folder, 'cmake', '--build', '.')
        output = run(folder, 'ctest', '--verbose')
    check('100% tests passed out of 2' in output, output)
    check_report('ctest', output)


if __name__ == '__main__':
    modules = all(map(importlib.util.find_spec, ('pytest', 'confluent_kafka')))
    tools = all(map(shutil.which, ('curl', 'pkg-config')))
    library = tools and subprocess.run(['pkg-config', '--exists', 'rdkafka++']).returncode == 0
    there = {pytest_finds_the_duplicate: modules, ctest_finds_the_duplicate: library}
    if main([test for test, found in there.items() if found]):
        sys.exit(1)
    if not all(there.values()):
        print('skipped, in part or whole: it needs pytest, confluent-kafka, '
              'librdkafka-dev and curl')
        sys.exit(4)
