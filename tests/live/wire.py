"""Requests of any version by hand, encoded as tests/spec/kafka_fields.txt says that Kafka defines
them. Messages are dicts with Kafka's field names; fields that a version lacks are passed over.
Tagged fields are neither written nor read."""

import dataclasses
import functools
import pathlib
import struct
import time

from serving import Connection, Fields, check

NUMBERS = {'bool': '?', 'int8': 'b', 'int16': 'h', 'int32': 'i', 'int64': 'q', 'uuid': '16s',
           'float64': 'd'}
TRANSACTIONAL = 0x10


@dataclasses.dataclass
class Field:
    name: str
    kind: str
    versions: range
    default: str = ''
    fields: list = dataclasses.field(default_factory=list)


def _versions(text):
    first, last = text.split('-')
    return range(int(first), int(last) + 1)


@functools.cache
def _definitions():
    """{(name, version): (key, flexible, fields)}"""
    known, parents = {}, []
    facts = pathlib.Path(__file__).parent.parent / 'spec' / 'kafka_fields.txt'
    for words in map(str.split, facts.read_text().splitlines()):
        if words[0] == 'message':
            parents = [[]]
            for version in _versions(words[3]):
                flexible = words[4] != 'none' and version >= int(words[4])
                known[words[1], version] = int(words[2]), flexible, parents[0]
            continue
        versions = range(0) if 'tag' in words else _versions(words[2])
        field = Field(words[0].lstrip('.'), words[1], versions,
                      words[-1] if words[-2] == 'default' else '')
        depth = words[0].count('.')
        parents[depth - 1].append(field)
        parents[depth:] = [field.fields]
    return known


def _varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + _varint(number >> 7)


class _Writer:
    def __init__(self, version, flexible):
        self.version, self.flexible = version, flexible

    def fields(self, fields, values):
        return b''.join(self.value(f, f.kind, values.get(f.name, self.default(f)))
                        for f in fields if self.version in f.versions) + b'\0' * self.flexible

    @staticmethod
    def default(field):
        if field.kind == 'bool':
            return field.default.lower() == 'true'
        if field.kind.startswith('int'):
            return int(field.default or '0', 0)
        if field.kind == 'float64':
            return 0.0
        return None if field.default == 'null' else b''

    def value(self, field, kind, value):
        if kind in NUMBERS:
            return struct.pack('>' + NUMBERS[kind], value)
        if kind == 'struct':
            return self.fields(field.fields, value)
        value = value.encode() if isinstance(value, str) else value
        length = -1 if value is None else len(value)
        form = '>h' if kind == 'string' else '>i'
        head = _varint(length + 1) if self.flexible else struct.pack(form, length)
        if kind.startswith('[]'):
            return head + b''.join(self.value(field, kind[2:], item) for item in value or ())
        return head + (value or b'')


class _Reader(Fields):
    def __init__(self, data, version, flexible):
        super().__init__(data)
        self.version, self.flexible = version, flexible

    def varint(self):
        byte = self.number('B')
        return byte if byte < 128 else byte & 127 | self.varint() << 7

    def skip_tags(self):
        for _ in range(self.varint() if self.flexible else 0):
            self.varint()
            self.number(f'{self.varint()}s')

    def fields(self, fields):
        values = {f.name: self.value(f, f.kind) for f in fields if self.version in f.versions}
        self.skip_tags()
        return values

    def value(self, field, kind):
        if kind in NUMBERS:
            return self.number(NUMBERS[kind])
        if kind == 'struct':
            return self.fields(field.fields)
        form = 'h' if kind == 'string' else 'i'
        length = self.varint() - 1 if self.flexible else self.number(form)
        if length < 0:
            return None
        if kind.startswith('[]'):
            return [self.value(field, kind[2:]) for _ in range(length)]
        data = self.number(f'{length}s')
        return data.decode() if kind == 'string' else data


def ask(port, api, version, **values):
    """The response. ApiVersions has another header from version 3 on, and is not known then."""
    key, flexible, fields = _definitions()[api + 'Request', version]
    body = b'\0' * flexible + _Writer(version, flexible).fields(fields, values)
    with Connection(port) as connection:
        reader = _Reader(connection.ask(key, version, body), version, flexible)
    reader.skip_tags()
    response = reader.fields(_definitions()[api + 'Response', version][2])
    check(reader.at == len(reader.data), f'{api} {version}: bytes after the response')
    return response


def errors_in(value):
    """The error codes anywhere in a response."""
    if isinstance(value, list):
        return set().union(*map(errors_in, value))
    if not isinstance(value, dict):
        return set()
    own = {code for name, code in value.items() if name.endswith('ErrorCode') and code}
    return own | errors_in(list(value.values()))


def _crc32c(data):
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82F63B78 * (crc & 1)
    return crc ^ 0xFFFFFFFF


def transactional_batch(producer, epoch, sequence, key, value):
    """A batch of one record."""
    def sized(data):
        return _varint(2 * len(data)) + data

    now = int(time.time() * 1000)
    checked = struct.pack('>hiqqqhii', TRANSACTIONAL, 0, now, now, producer, epoch, sequence, 1)
    checked += sized(b'\0\0\0' + sized(key.encode()) + sized(value.encode()) + b'\0')
    rest = struct.pack('>ibI', -1, 2, _crc32c(checked)) + checked
    return struct.pack('>qi', 0, len(rest)) + rest
