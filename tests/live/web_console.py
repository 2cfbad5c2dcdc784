#!/usr/bin/env python3
"""web_console.py DIR

Opens Quarkus' web console for Kafka on a cluster of `logarium serve` with known data, and makes
with franz-go's kadm the admin calls that this console lacks. It prints page, step and result, and
ends with 1 when a result is wrong. Both are put into DIR first if they are not there. DIR also gets
the logs, and a screenshot after each step in a page. It needs Java 25, Maven, Go, chromium and
chromedriver. $LOGARIUM names the program."""

import contextlib
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

import web_console_calls
import web_console_pages
from browser import Browser, listening, process_group
from processes import CLIENTS, Cluster
from serving import Failure, check, eventually, free_ports, metadata
from web_console_data import Session, known_data

SOURCES = CLIENTS / 'console'
PROGRAMS = ('java', 'mvn', 'go', 'chromium', 'chromedriver')
FIRST_START_S = 600  # It downloads the console's jars.
SETTINGS = ('group.initial.rebalance.delay.ms=0', 'offsets.topic.num.partitions=3',
            'broker.session.timeout.ms=4000')
# The console reads the topic that it is just making or deleting.
HARMLESS = re.compile(r'drafts=UNKNOWN_TOPIC_OR_PARTITION|position for partition drafts-'
                      r'|UnknownTopicOrPartitionException')


def install(folder):
    """Makes the Maven, the application and the admin program in `folder`."""
    def run(*command, cwd):
        subprocess.run(command, cwd=cwd, stdout=sys.stderr, check=True)

    (folder / 'src/main/resources').mkdir(parents=True, exist_ok=True)
    shutil.copy(SOURCES / 'pom.xml', folder)
    shutil.copy(SOURCES / 'application.properties', folder / 'src/main/resources')
    shutil.copytree(SOURCES / 'admin', folder / 'admin', dirs_exist_ok=True)
    run('go', 'build', '-mod=mod', '-buildvcs=false', '-o', 'admin', '.', cwd=folder / 'admin')


@contextlib.contextmanager
def quarkus(folder, bootstrap):
    """The console's server; its port."""
    port, = free_ports(1)
    command = ['mvn', '-B', '-ntp', 'quarkus:dev',
               '-Ddebug=false', '-Dquarkus.analytics.disabled=true',
               '-DquarkusRegistryClient=false',
               f'-Dquarkus.http.port={port}', f'-Dkafka.bootstrap.servers={bootstrap}']
    log = folder / 'console.log'
    with (log.open('w') as output,
          process_group(command, cwd=folder, stdout=output, stderr=output) as process):
        eventually(lambda: 'Installed features' in log.read_text() or process.poll() is not None,
                   f'the console starts; see {log}', FIRST_START_S)
        check(listening(port), f'the console did not start; see {log}')
        yield port


class Table:
    """Runs steps and prints a row for each."""

    def __init__(self, session, console, folder):
        self.session = session
        self.console = console
        self.screenshots = folder / 'screenshots'
        self.screenshots.mkdir(exist_ok=True)
        self.wrong = []
        print('| page | step | result |\n|---|---|---|')

    def run(self, steps):
        for (page, name), step in steps.items():
            try:
                step(self.session, self.console)
                result = 'works'
            except (Failure, LookupError, ValueError, subprocess.SubprocessError) as error:
                result = 'wrong'
                self.wrong.append(f'{page}, {name}: {type(error).__name__}: {error}')
            print(f'| {page} | {name} | {result} |', flush=True)

    def run_in_pages(self, steps):
        for key, step in steps.items():
            self.run({key: step})
            name = re.sub(r'\W+', '-', ' '.join(key).lower())
            self.console.browser.screenshot(self.screenshots / f'{name}.png')


def no_complaints(log):
    lines = [line for line in re.findall(r'^\S+ \S+ (?:WARN|ERROR) .*', log, re.M)
             if not HARMLESS.search(line)]
    check(not lines, '\n'.join(lines[:10]))


def broker_logs(cluster):
    return ''.join(server.log_text() for server in cluster.servers.values())


def visit(session, console, folder):
    """All steps; what was wrong."""
    cluster, table = session.cluster, Table(session, console, folder)
    # Nodes that start one after the other warn of those that are not there yet.
    earlier = {node: len(server.log_text()) for node, server in cluster.servers.items()}
    table.run_in_pages(web_console_pages.STEPS)
    table.run(web_console_calls.STEPS)
    console_log = (folder / 'console.log').read_text()
    broker_log = ''.join(cluster.servers[node].log_text()[at:] for node, at in earlier.items())
    table.run({('logs', 'the console warns of nothing'): lambda *_: no_complaints(console_log),
               ('logs', 'the brokers warn of nothing'): lambda *_: no_complaints(broker_log)})
    cluster.kill(3)
    eventually(lambda: all(3 not in metadata(cluster.ports[node])[0] for node in (1, 2)),
               'broker 3 is fenced')
    table.run_in_pages(web_console_pages.STEPS_AFTER_KILL)
    table.run(web_console_calls.STEPS_AFTER_KILL)
    return table.wrong


def main():
    if len(sys.argv) != 2 or sys.argv[1].startswith('-'):
        print(__doc__, file=sys.stderr)
        return 3
    if missing := [program for program in PROGRAMS if not shutil.which(program)]:
        print(f'not found: {", ".join(missing)}', file=sys.stderr)
        return 3
    folder = pathlib.Path(sys.argv[1]).absolute() / 'console'
    install(folder)
    with contextlib.ExitStack() as stack:
        work = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        cluster = stack.enter_context(Cluster(work, settings=SETTINGS))
        stack.callback(lambda: (folder / 'brokers.log').write_text(broker_logs(cluster)))
        session = Session(cluster, folder / 'admin' / 'admin')
        stack.enter_context(known_data(session))
        port = stack.enter_context(quarkus(folder, cluster.bootstrap))
        browser = stack.enter_context(Browser(work / 'browser'))
        wrong = visit(session, web_console_pages.Console(browser, port), folder)
    for text in wrong:
        print(f'WRONG  {text}', file=sys.stderr)
    return 1 if wrong else 0


if __name__ == '__main__':
    sys.exit(main())
