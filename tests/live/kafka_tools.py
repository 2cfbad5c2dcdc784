#!/usr/bin/env python3
"""kafka_tools.py DIR [TOOL...]

Runs Apache Kafka's command line tools against `logarium serve` and prints tool, step and result.
It ends with 1 when a result is not the one in docs/reference/kafka-tools.md. The tools' jars are
put into DIR first if they are not there. $LOGARIUM names the program."""

import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

from kafka_tool_steps import SETTINGS, STEPS, Refused, Session
from processes import CLIENTS
from serving import Failure, Server

MANUAL = pathlib.Path(__file__).parents[2] / 'docs' / 'reference' / 'kafka-tools.md'


def install(folder, pom='pom.xml', *options):
    """Gets the jars that a file of clients/kafka names, unless they are there; their folder."""
    if not (folder / 'lib').exists():
        folder.mkdir(parents=True, exist_ok=True)
        shutil.copy(CLIENTS / 'kafka' / pom, folder / 'pom.xml')
        subprocess.run(['mvn', '-q', 'dependency:copy-dependencies', '-DoutputDirectory=lib',
                        *options], cwd=folder, stdout=sys.stderr, check=True)
    return folder / 'lib'


def documented():
    """{(tool, step): result}"""
    rows = re.findall(r'^\| `kafka-([\w-]+)` \| (.+?) \| (.+?) \|', MANUAL.read_text(), re.M)
    return {(tool, step): result for tool, step, result in rows}


def result_of(step, session):
    """The result as the manual has it, and what lies behind it."""
    try:
        return step(session) or 'works', ''
    except Refused as refusal:
        return f'fails: {refusal.reason}', str(refusal)
    except (Failure, subprocess.SubprocessError) as error:
        return 'wrong', str(error)


def main():
    tools = {tool for tool, _ in STEPS}
    if len(sys.argv) < 2 or sys.argv[1].startswith('-') or not tools >= set(sys.argv[2:]):
        print(f'{__doc__}\nTools: {", ".join(sorted(tools))}', file=sys.stderr)
        return 3
    jars, chosen = install(pathlib.Path(sys.argv[1]).absolute() / 'kafka'), sys.argv[2:] or tools
    expected = documented()
    differences = [f'{key}: in the manual, but not tried' for key in expected if key not in STEPS]
    with (tempfile.TemporaryDirectory() as work,
          Server('--port', '0', '--data', f'{work}/data', *SETTINGS) as server):
        session = Session(server.await_ready(), jars, pathlib.Path(work))
        print('| tool | step | result |\n|---|---|---|')
        for (tool, name), step in STEPS.items():
            if tool not in chosen:
                continue
            session.tool = tool
            result, detail = result_of(step, session)
            print(f'| `kafka-{tool}` | {name} | {result} |', flush=True)
            if result != expected.get((tool, name)):
                differences.append(f'kafka-{tool}, {name}: {result}; the manual says: '
                                   f'{expected.get((tool, name))}\n{detail}')
    for difference in differences:
        print(f'DIFFERS  {difference}', file=sys.stderr)
    return 1 if differences else 0


if __name__ == '__main__':
    sys.exit(main())
