"""Compares the answers of two clusters, and finds the reason for each difference in the manual."""

import collections
import dataclasses
import json
import re

ABSENT, ENTRY = 'absent', 'an entry'
# The entries of a list are paired by the first of these fields that they have.
KEYS = ('name', 'topicName', 'topic', 'resourceName', 'groupId', 'transactionalId', 'memberId',
        'key', 'user', 'feature', 'entity', 'entityType', 'mechanism', 'apiKey', 'partitionIndex',
        'partition', 'partitionId', 'index', 'producerId', 'nodeId', 'brokerId',
        'replicaId', 'logDir', 'topicId')
# The order of these lists has a meaning, and is compared as a field of its own.
ORDERED = re.compile(r'.*\.synonyms|DescribeTopicPartitions:.* topics(\[.*\]\.partitions)?')
WORDS = ('errorMessage', 'documentation')
# (api, field): what stands for a value that a cluster chooses by chance. One below 0 stays.
BY_CHANCE = {
    ('Metadata', 'controllerId'): '<node>', ('DescribeCluster', 'controllerId'): '<node>',
    ('FindCoordinator', 'nodeId'): '<node>', ('FindCoordinator', 'port'): '<port>',
    ('DescribeQuorum', 'leaderId'): '<node>', ('DescribeQuorum', 'leaderEpoch'): '<epoch>',
    ('DescribeQuorum', 'highWatermark'): '<offset>', ('DescribeQuorum', 'logEndOffset'): '<offset>',
    ('ApiVersions', 'finalizedFeaturesEpoch'): '<offset>',
    ('DescribeLogDirs', 'totalBytes'): '<bytes>', ('DescribeLogDirs', 'usableBytes'): '<bytes>',
}
YEAR_2020_MS = 1_577_836_800_000


class Placeholders:
    """Takes out of the answers of one cluster what no two runs have in common."""

    def __init__(self, played):
        self.names, self.producer_ids = played['placeholders'], played['producer_ids']
        texts = sorted(self.names, key=len, reverse=True)
        # A port counts only behind a colon: a config may have the same number as its value.
        patterns = [f'(?<=:){text}' if text.isdigit() else re.escape(text) for text in texts]
        self.pattern = re.compile(rf'(?<!\d)(?:{"|".join(patterns)})(?!\d)')

    def put_into(self, value, api, field=''):
        if isinstance(value, dict):
            return {name: self.put_into(inner, api, name) for name, inner in value.items()}
        if isinstance(value, list):
            return [self.put_into(item, api, field) for item in value]
        if field in WORDS:
            return '<text>' if value else None
        if isinstance(value, str):
            return self.pattern.sub(lambda found: self.names[found[0]], value)
        if not isinstance(value, int) or value < 0:
            return value
        if (api, field) in BY_CHANCE:
            return BY_CHANCE[api, field]
        if field == 'port':
            return self.names.get(str(value), value)
        if field == 'producerId' and value in self.producer_ids:
            return f'<producer {self.producer_ids.index(value) + 1}>'
        return '<time>' if 'time' in field.lower() and value > YEAR_2020_MS else value


def comparable(played):
    """{step: its answer with placeholders}"""
    names = Placeholders(played)
    return {name: names.put_into(step['answer'], name.partition(':')[0])
            for name, step in played['steps'].items()}


@dataclasses.dataclass(frozen=True)
class Difference:
    step: str
    field: str
    kafka: str
    here: str


def shown(value):
    if isinstance(value, dict):
        return ENTRY
    return value if value and isinstance(value, str) else json.dumps(value)


def key_of(entry):
    key = next((entry[name] for name in KEYS if entry.get(name) is not None), '')
    if isinstance(key, list):
        return ' '.join(sorted(f'{part["entityType"]}={part["entityName"]}' for part in key))
    return f'{entry["resourceType"]}:{key}' if 'resourceType' in entry else str(key)


def by_key(entries):
    seen, result = collections.Counter(), {}
    for entry in entries:
        key = key_of(entry)
        seen[key] += 1
        result[key if seen[key] == 1 else f'{key} #{seen[key]}'] = entry
    return result


def fields(step, path, kafka, here):
    """(path, Kafka's value, ours) of every field. What only one side has counts as one field."""
    if isinstance(kafka, dict) and isinstance(here, dict):
        if 'failure' in kafka or 'failure' in here:
            yield 'response', *(side.get('failure', 'answered') for side in (kafka, here))
            return
        # The other fields of a refusal differ from those of a success as a matter of course.
        refused_once = bool(kafka.get('errorCode')) != bool(here.get('errorCode'))
        for name in ['errorCode'] if refused_once else kafka | here:
            yield from fields(step, f'{path}.{name}' if path else name, kafka.get(name, ABSENT),
                              here.get(name, ABSENT))
    elif (isinstance(kafka, list) and isinstance(here, list)
          and any(isinstance(entry, dict) for entry in kafka + here)):
        kafka, here = by_key(kafka), by_key(here)
        for key in kafka | here:
            yield from fields(step, f'{path}[{key}]', kafka.get(key, ABSENT), here.get(key, ABSENT))
        if ORDERED.fullmatch(f'{step} {path}'):
            yield (f'{path}.order', ' '.join(key for key in kafka if key in here),
                   ' '.join(key for key in here if key in kafka))
    else:
        yield path, shown(kafka), shown(here)


def compare(kafka, here):
    """The number of fields and the differences between two results of comparable()."""
    count, differences = 0, []
    for step in kafka:
        for path, theirs, ours in fields(step, '', kafka[step], here[step]):
            count += 1
            if theirs != ours:
                differences.append(Difference(step, path, theirs, ours))
    return count, differences


class Reason:
    """A row of the manual's table: step, field, Kafka, here, why. Each of the first four cells has
    patterns in backquotes, of which one must match; `*` stands for any text."""

    def __init__(self, cells):
        self.why = cells[4]
        self.columns = [re.findall('`(.+?)`', cell) for cell in cells[:4]]
        self.unused = {(at, text) for at, column in enumerate(self.columns) for text in column}

    def explains(self, difference):
        matches = [[(at, text) for text in self.columns[at]
                    if re.fullmatch('.*'.join(map(re.escape, text.split('*'))), value, re.S)]
                   for at, value in enumerate(dataclasses.astuple(difference))]
        if all(matches):
            self.unused.difference_update(*matches)
        return all(matches)


def reasons_in(manual):
    table = manual.partition('| step | field | Kafka | here | why |\n')[2].partition('\n\n')[0]
    return [Reason(row.strip('| ').split(' | ')) for row in table.splitlines()[1:]]
