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
    nullable: bool = False  # of a struct that is no element of an array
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
                      words[-1] if words[-2] == 'default' else '',
                      words[1] == 'struct' and 'nullable' in words)
        depth = words[0].count('.')
        parents[depth - 1].append(field)
        parents[depth:] = [field.fields]
    return known


def varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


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
        head = varint(length + 1) if self.flexible else struct.pack(form, length)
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
            return None if field.nullable and self.number('b') < 0 else self.fields(field.fields)
        form = 'h' if kind == 'string' else 'i'
        length = self.varint() - 1 if self.flexible else self.number(form)
        if length < 0:
            return None
        if kind.startswith('[]'):
            return [self.value(field, kind[2:]) for _ in range(length)]
        data = self.number(f'{length}s')
        return data.decode() if kind == 'string' else data


def request(api, version, values):
    """The API's key, and what follows the client id."""
    key, flexible, fields = _definitions()[api + 'Request', version]
    return key, b'\0' * flexible + _Writer(version, flexible).fields(fields, values)


def response(api, version, data):
    """Of what follows the correlation id."""
    _, flexible, fields = _definitions()[api + 'Response', version]
    reader = _Reader(data, version, flexible)
    reader.skip_tags()
    values = reader.fields(fields)
    check(reader.at == len(reader.data), f'{api} {version}: bytes after the response')
    return values


def ask(port, api, version, **values):
    """The response. ApiVersions has another header from version 3 on, and is not known then."""
    key, body = request(api, version, values)
    with Connection(port) as connection:
        return response(api, version, connection.ask(key, version, body))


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


def _sized(data):
    data = data.encode() if isinstance(data, str) else data
    return b'\1' if data is None else varint(2 * len(data)) + data


def _record(number, key, value, *headers):
    head = b'\0\0' + varint(2 * number) + _sized(key) + _sized(value) + varint(2 * len(headers))
    return _sized(head + b''.join(_sized(name) + _sized(text) for name, text in headers))


def batch(records, producer=(-1, -1, -1), attributes=0, time_ms=None):
    """A record is (key, value, (name, value) of each header); `producer` is (id, epoch, first
    sequence)."""
    time_ms = time_ms or int(time.time() * 1000)
    checked = struct.pack('>hiqqqhii', attributes, len(records) - 1, time_ms, time_ms, *producer,
                          len(records))
    checked += b''.join(_record(number, *record) for number, record in enumerate(records))
    rest = struct.pack('>ibI', -1, 2, _crc32c(checked)) + checked
    return struct.pack('>qi', 0, len(rest)) + rest


def transactional_batch(producer, epoch, sequence, key, value):
    """A batch of one record."""
    return batch([(key, value)], (producer, epoch, sequence), TRANSACTIONAL)
