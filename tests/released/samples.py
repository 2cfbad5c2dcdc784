"""What the tests of this folder share: the samples of released versions, how JSON is compared."""

import gzip
import importlib
import os
import pathlib
import subprocess
import sys
import tarfile

HERE = pathlib.Path(__file__).resolve().parent
PROGRAM = os.environ.get('LOGARIUM', 'build/dev/bin/logarium')
VIEWER = os.path.join(os.path.dirname(PROGRAM), 'logarium-viewer')
SKIPPED = 4
PATIENCE_S = 300

sys.path.append(str(HERE.parent / 'live'))
live = importlib.import_module  # a module of tests/live, by its name
serving = live('serving')  # starts clusters


def versions():
    """The folders of samples, one for each released version."""
    return sorted(folder for folder in HERE.iterdir() if (folder / 'help').is_dir())


def run(*arguments, program=PROGRAM, code=0, text=''):
    """Stdout of a command that has to end with this exit code, or one of these."""
    done = subprocess.run(
        [program, *map(str, arguments)],
        capture_output=True,
        text=True,
        timeout=PATIENCE_S,
        input=text,
        check=False,
    )
    if done.returncode not in (code if isinstance(code, tuple) else (code,)):
        raise AssertionError(
            f'{" ".join(map(str, arguments))} ends with {done.returncode}, not {code}: '
            f'{done.stdout[-2000:]}{done.stderr[-2000:]}'
        )
    return done.stdout


def unpack(archive, into):
    """Everything in a .tar.gz, or the one file of a .gz; returns where it stands."""
    into = pathlib.Path(into)
    if archive.name.endswith('.tar.gz'):
        with tarfile.open(archive) as members:
            members.extractall(into)
        return into
    path = into / archive.name.removesuffix('.gz')
    path.write_bytes(gzip.decompress(archive.read_bytes()))
    return path


def kind_of(value):
    if isinstance(value, bool):
        return 'true or false'
    return {dict: 'object', list: 'list', str: 'text', int: 'number', float: 'number'}.get(
        type(value), 'null'
    )


def names_in(items):
    """What a list is about: rules, properties, messages, nodes."""
    return [
        item.get('id', item.get('name'))
        for item in items
        if isinstance(item, dict) and ('id' in item or 'name' in item)
    ]


def missing_names(old, new, at='it'):
    """Names of the old JSON that the new one has not, or with another kind of value."""
    if old is None or new is None:  # may be either: nothing to compare
        return []
    if kind_of(old) != kind_of(new):
        return [f'{at} was {kind_of(old)}, now {kind_of(new)}']
    if isinstance(old, list):
        gone = [name for name in names_in(old) if name not in names_in(new)]
        if gone:
            return [f'{at} has no "{name}"' for name in gone]
        return missing_names(old[0], new[0], f'{at}[0]') if old and new else []
    if not isinstance(old, dict):
        return []
    found = [f'{at} has no "{name}"' for name in old if name not in new]
    for name in old:
        if name in new:
            found += missing_names(old[name], new[name], f'{at}.{name}')
    return found


def missing_values(old, new, at='it'):
    """The same, and what stands there has to be equal; lists may have grown at their end."""
    if isinstance(old, dict) and isinstance(new, dict):
        found = [f'{at} has no "{name}"' for name in old if name not in new]
        for name in old:
            if name in new:
                found += missing_values(old[name], new[name], f'{at}.{name}')
        return found
    if isinstance(old, list) and isinstance(new, list) and len(old) <= len(new):
        return [
            text
            for place, value in enumerate(old)
            for text in missing_values(value, new[place], f'{at}[{place}]')
        ]
    return [] if old == new else [f'{at} was {old}, now {new}']
