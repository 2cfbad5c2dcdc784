"""What the tests of the lab share: the `Lab` that users copy with some more questions, a client
that sends just the requests that it is told to, and a `main` that runs tests side by side."""

import concurrent.futures
import contextlib
import http.client
import json
import os
import pathlib
import select
import subprocess
import sys
import time
import traceback

import wire
from serving import PATIENCE_S, PROGRAM, Connection, check, eventually, frame

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
sys.path.append(str(ROOT / 'docs' / 'examples' / 'pytest'))
os.environ.setdefault('LOGARIUM', PROGRAM)
import lab as copied  # noqa: E402

SKIPPED = 4
# Kafka's error codes, and what stands in their place when the connection is closed.
NONE, OUT_OF_RANGE, NOT_LEADER, TIMED_OUT, NOT_ENOUGH_REPLICAS = 0, 1, 6, 7, 19
UNKNOWN_MEMBER, POLICY_VIOLATION, CLOSED = 25, 44, 'closed'
RETRIABLE = {3, 5, 6, 14, 15, 16, 19, 51}
HIDE_ONE_REPLY = {'filter': {'from': 'client(shop)', 'api': 'Produce', 'messages': 'response',
                             'count': 1}}


def same(found, wanted):
    check(found == wanted, f'{found!r} instead of {wanted!r}')


def has(found, **wanted):
    """`found` has these keys with these values; `_` in a key may stand for a blank."""
    same({key: found.get(key, found.get(key.replace('_', ' '))) for key in wanted}, wanted)


def says(text, *parts):
    check(all(part in str(text) for part in parts), f'{parts} not in {text!r}')


def refusing(error, **selection):
    return {'error code': {'api': 'Produce', 'error': error, **selection}}


def records(count, first=0):
    return [(f'k{n}', f'v{n}') for n in range(first, first + count)]


def program(*arguments, code=0, **more):
    """Runs the program to its end, which must come with this exit code."""
    done = subprocess.run([PROGRAM, *map(str, arguments)], stdin=subprocess.DEVNULL, text=True,
                          capture_output=True, timeout=5 * PATIENCE_S, **more)
    check(done.returncode == code, f'{arguments}: {done.returncode}: {done.stdout}{done.stderr}')
    return done


def http_to(control):
    return http.client.HTTPConnection(control.removeprefix('http://'), timeout=2 * PATIENCE_S)


def ask_http(control, method, path, body=None, headers=None):
    """The status and the JSON. A body that is no bytes is sent as JSON."""
    data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
    with contextlib.closing(http_to(control)) as connection:
        connection.request(method, path, data, headers or {})
        answer = connection.getresponse()
        return answer.status, json.load(answer)


class Lab(copied.Lab):
    """Without options it has the topic `orders`. Its end must come with exit code 0."""

    def __init__(self, *options):
        super().__init__(*map(str, options or ('--topic', 'orders')))
        self.ports = {broker['id']: broker['port'] for broker in self.ready['brokers']}
        self.at_end = contextlib.ExitStack()

    def __exit__(self, failure, *_):
        self.at_end.close()
        code = self.close()
        check(failure or code == 0, f'the lab ended with {code}')

    def ask(self, method, path, body=None, headers=None):
        return ask_http(self.control, method, path, body, headers)

    def refuses(self, status, method, path, body=None, saying=''):
        found, answer = self.ask(method, path, body)
        check(found == status and saying in answer['error'], f'{path} {body}: {found} {answer}')

    def status(self, fault):
        return self.call('GET', f'/faults/{fault}')

    def state(self):
        return self.call('GET', '/state')

    def partition(self, topic='orders', index=0):
        return next((one for one in self.state()['partitions']
                     if (one['topic'], one['partition']) == (topic, index)), {})

    def group(self, name='billing'):
        return next((one for one in self.state()['groups'] if one['group'] == name), {})

    def records(self, topic='orders'):
        return self.call('GET', f'/records/{topic}')

    def judge(self, **how):
        """The verdict, whatever it is."""
        return self.call('POST', '/verdict', how)

    def passes(self, unique=None, **counts):
        """The verdict is `pass` with just these counts; the others of records are 0."""
        verdict = self.verdict(**{'unique': unique} if unique else {})
        zeros = dict.fromkeys(('acked', 'failed', 'unknown', 'lost', 'duplicates', 'skipped'), 0)
        has(verdict['counts'], **zeros | counts)
        return verdict

    def leader(self, topic='orders', index=0):
        """The partition's leader, once that broker knows that it leads."""
        def answering():
            leader = self.partition(topic, index).get('leader')
            asked = [{'Name': topic, 'Partitions': [{'PartitionIndex': index, 'Timestamp': -1}]}]
            with contextlib.suppress(ConnectionError, EOFError):
                return leader and not wire.errors_in(wire.ask(
                    self.ports[leader], 'ListOffsets', 1, ReplicaId=-1, Topics=asked)) and leader
        return eventually(answering, f'a leader of {topic}-{index}')

    def client(self, name='shop'):
        return self.at_end.enter_context(contextlib.closing(Hand(self, name)))


class Hand:
    """A client with one connection to each broker. It sends no record again by itself."""

    def __init__(self, lab, name):
        self.lab, self.name, self.connections, self.time_ms = lab, name, {}, 0

    def close(self):
        while self.connections:
            self.connections.popitem()[1].socket.close()

    def send(self, broker, api, version, **values):
        if broker not in self.connections:
            self.connections[broker] = Connection(self.lab.ports[broker])
        key, body = wire.request(api, version, values)
        self.connections[broker].socket.sendall(frame(key, version, 1, body, self.name.encode()))

    def receive(self, broker, api, version):
        """None when the connection is closed instead."""
        try:
            return wire.response(api, version, self.connections[broker].response()[4:])
        except (ConnectionError, EOFError):
            self.connections.pop(broker).socket.close()
            return None

    def ask(self, broker, api, version, **values):
        self.send(broker, api, version, **values)
        return self.receive(broker, api, version)

    def hears_nothing(self, broker):
        return not select.select([self.connections[broker].socket], [], [], 0.2)[0]

    def batch(self, content, **how):
        """Each has a timestamp of its own, as records have that an application makes anew."""
        self.time_ms = max(self.time_ms + 1, int(time.time() * 1000))
        return wire.batch(content, time_ms=self.time_ms, **how)

    def write(self, content, topic='orders', index=0, acks=-1, broker=None):
        """Sends records or a batch, and returns the broker that is to answer."""
        batch = content if isinstance(content, bytes) else self.batch(content)
        broker = broker or self.lab.leader(topic, index)
        data = [{'Name': topic, 'PartitionData': [{'Index': index, 'Records': batch}]}]
        self.send(broker, 'Produce', 7, Acks=acks, TimeoutMs=PATIENCE_S * 1000, TopicData=data)
        return broker

    def outcome(self, broker):
        """The error code of the next Produce that the broker answers, or CLOSED."""
        told = self.receive(broker, 'Produce', 7)
        return told['Responses'][0]['PartitionResponses'][0]['ErrorCode'] if told else CLOSED

    def produce(self, content, gets=NONE, **where):
        same(self.outcome(self.write(content, **where)), gets)

    def fetch(self, offset, topic='orders', index=0, bytes_max=1):
        """By itself one batch."""
        asked = {'Partition': index, 'FetchOffset': offset, 'PartitionMaxBytes': bytes_max}
        told = self.ask(self.lab.leader(topic, index), 'Fetch', 4,
                        Topics=[{'Topic': topic, 'Partitions': [asked]}])
        return told['Responses'][0]['Partitions'][0]

    def ask_coordinator(self, group, api, version, **values):
        """The first answer of the group's coordinator that is no reason to ask again."""
        def final():
            found = self.ask(1, 'FindCoordinator', 1, Key=group)
            told = not found['ErrorCode'] and self.ask(found['NodeId'], api, version,
                                                       GroupId=group, **values)
            return not wire.errors_in(told) & RETRIABLE and told
        return eventually(final, f'an answer to {api}')

    def join(self, group='billing', subscription=b'', assignment=b'', poll_interval_ms=600_000):
        """As the group's only member; returns what names it in requests."""
        told = self.ask_coordinator(
            group, 'JoinGroup', 3, SessionTimeoutMs=600_000, RebalanceTimeoutMs=poll_interval_ms,
            ProtocolType='consumer' if subscription else 'by hand',
            Protocols=[{'Name': 'alone', 'Metadata': subscription}])
        member = {'MemberId': told['MemberId'], 'GenerationId': told['GenerationId'],
                  'GenerationIdOrMemberEpoch': told['GenerationId']}
        synced = self.ask_coordinator(group, 'SyncGroup', 2, **member,
                                      Assignments=[{**member, 'Assignment': assignment}])
        same(synced['ErrorCode'], NONE)
        return member

    def commit(self, member, offset, group='billing', topic='orders'):
        """For partition 0."""
        offsets = [{'Name': topic, 'Partitions': [{'CommittedOffset': offset}]}]
        told = self.ask_coordinator(group, 'OffsetCommit', 5, Topics=offsets, **member)
        same(wire.errors_in(told), set())


def with_each(*values):
    """Makes one test of each value for a test that takes one."""
    def mark(test):
        test.values = values
        return test
    return mark


def _run(name, test, arguments):
    begun = time.monotonic()
    try:
        test(*arguments)
    except Exception:  # whatever it is, the other tests go on
        print(f'FAILED  {name}\n{traceback.format_exc()}', flush=True)
        return 1
    print(f'ok      {name} ({time.monotonic() - begun:.1f} s)\n', end='', flush=True)
    return 0


def main(names, side_by_side=6):
    """Runs the functions `test_*` of `names` in their order, or those whose names contain one of
    the command's arguments; 1 when one failed, else 0."""
    cases = []
    for name, test in names.items():
        if name.startswith('test_') and hasattr(test, 'values'):
            cases += [(f'{name}[{str(value)[:70]}]', test, [value]) for value in test.values]
        elif name.startswith('test_'):
            cases.append((name, test, []))
    cases = [case for case in cases if any(part in case[0] for part in sys.argv[1:] or [''])]
    with concurrent.futures.ThreadPoolExecutor(side_by_side) as pool:
        failed = sum(pool.map(lambda case: _run(*case), cases))
    print(f'{len(cases) - failed} of {len(cases)} passed')
    return 1 if failed or not cases else 0
