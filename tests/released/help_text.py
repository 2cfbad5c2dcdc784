"""Reads the `--help` of the program: what a command takes, as far as a script can depend on it."""

import re
from dataclasses import dataclass, field, replace

COLUMN = 30  # where descriptions begin, as CLI11 lays them out
_NUMBER = r'-?[0-9.]+'


@dataclass
class Option:
    """A flag, an option with a value, or a positional argument."""

    names: frozenset
    kind: str = ''  # TEXT, INT, UINT, FLOAT, PATH; empty: takes no value
    limits: tuple = ()  # least and greatest number
    words: frozenset = frozenset()  # the only values
    default: str = ''
    required: bool = False
    repeated: bool = False
    excludes: frozenset = frozenset()
    needs: frozenset = frozenset()


@dataclass
class Help:
    options: list = field(default_factory=list)
    positionals: list = field(default_factory=list)
    subcommands: list = field(default_factory=list)


def option_of(text):
    """From `--port UINT:INT in [0 - 65535]=9092 Excludes: --config`."""
    text, *relations = re.split(r' (?=(?:Excludes|Needs): )', text)
    related = {'Excludes': frozenset(), 'Needs': frozenset()}
    for relation in relations:
        name, others = relation.split(': ', 1)
        related[name] = frozenset(others.split())
    names, _, value = text.partition(' ')
    names = frozenset(name.split('{')[0] for name in names.split(','))
    option = Option(names, excludes=related['Excludes'], needs=related['Needs'])
    option.required = bool(re.search(r'\bREQUIRED\b', value))
    option.repeated = ' ...' in value
    value = re.sub(r' (REQUIRED|\.\.\.)(?= |$)', '', value)
    if kind := re.match(r'[A-Z]+', value):
        option.kind = kind.group()
    if limits := re.search(rf'\[({_NUMBER}) - ({_NUMBER})\]', value):
        option.limits = tuple(float(number) for number in limits.groups())
    if words := re.search(r':\{([^}]*)\}', value):
        option.words = frozenset(words.group(1).split(','))
    if default := re.search(r'=([^=]*)$', value):
        option.default = default.group(1)
    return option


def entries_of(lines):
    """The part of each entry that stands before its description."""
    indented = ' ' * COLUMN
    for number, line in enumerate(lines):
        if not line.startswith('  ') or line.startswith(indented):
            continue
        below = number + 1 < len(lines) and lines[number + 1].startswith(indented)
        # A long one has its description below, a short one beside it.
        yield re.sub(r',\s+', ',', (line if below else line[:COLUMN]).strip())


def without_groups(text):
    """The options of a group are indented one step more; this lists them as the others."""
    group = r'(?m)^\[Option Group: .*\n(?:  .*\n)*?  Options:\n((?:    .*\n)*)'
    return re.sub(group, lambda found: re.sub(r'(?m)^  ', '', found[1]), text)


def read(text):
    text = without_groups(text)
    parts = Help()
    sections = re.split(
        r'^(Positionals|Options|Subcommands):\n', text, flags=re.MULTILINE | re.IGNORECASE
    )
    for name, body in zip(sections[1::2], sections[2::2]):
        entries = list(entries_of(re.split(r'\n(?=\S)', body)[0].split('\n')))
        if name.lower() == 'subcommands':
            parts.subcommands = entries
        else:
            getattr(parts, name.lower()).extend(option_of(entry) for entry in entries)
    return parts


def commands(help_of, command=()):
    """(command, name of its sample, help) of a command and of all below it. `help_of` takes the
    first two."""
    name = '-'.join(command) or 'logarium'
    text = help_of(command, name)
    if text is not None:
        yield command, name, text
        for below in read(text).subcommands:
            yield from commands(help_of, (*command, below))


def takes_less(old, new):
    """Whether some value of the old kind is none of the new one."""
    wider = ('UINT', 'INT', 'FLOAT', 'TEXT')
    if old.kind == new.kind or {old.kind, new.kind} == {'UINT', 'INT'} and new.limits:
        return False
    return (
        old.kind not in wider
        or new.kind not in wider
        or wider.index(new.kind) < wider.index(old.kind)
    )


def lost(old, new):
    """What the old option took and the new one does not, in words."""
    found = []
    if not old.names <= new.names:
        found.append(f'its name {", ".join(sorted(old.names - new.names))} is gone')
    if takes_less(old, new):
        found.append(f'it took {old.kind or "no value"}, now {new.kind or "no value"}')
    if new.limits and not (
        old.limits and new.limits[0] <= old.limits[0] and old.limits[1] <= new.limits[1]
    ):
        found.append(f'its limits {old.limits} are {new.limits} now')
    if new.words and not (old.words and old.words <= new.words):
        found.append(f'it takes only {sorted(new.words)} now')
    if old.default != new.default:
        found.append(f'it was "{old.default}" by itself, now "{new.default}"')
    if new.required and not old.required:
        found.append('it is required now')
    if old.repeated and not new.repeated:
        found.append('it may not be repeated any more')
    for what in ('excludes', 'needs'):
        if more := getattr(new, what) - getattr(old, what):
            found.append(f'it {what} {", ".join(sorted(more))} now')
    return found


def differences(old, new):
    """What worked by the old help and does not by the new one."""
    found = [
        f'the command {name} is gone' for name in old.subcommands if name not in new.subcommands
    ]
    known = {name for option in old.options for name in option.names}
    for option in old.options:
        # No earlier command line has a new option, so excluding one breaks nothing.
        same = [
            replace(other, excludes=other.excludes & known)
            for other in new.options
            if option.names & other.names
        ]
        name = max(option.names, key=len)
        found += [f'{name}: {text}' for text in (lost(option, same[0]) if same else ['is gone'])]
    for place, option in enumerate(old.positionals):
        name = max(option.names)
        # The name of an argument is for people.
        there = new.positionals[place] if place < len(new.positionals) else None
        found += [
            f'{name}: {text}'
            for text in (lost(option, there) if there else ['is gone'])
            if not text.startswith('its name')
        ]
    added = [option for option in new.options if not option.names & known]
    added += new.positionals[len(old.positionals) :]
    found += [
        f'{max(option.names, key=len)} is new and required' for option in added if option.required
    ]
    return found
