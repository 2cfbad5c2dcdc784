"""A client as two members of a consumer group, step by step: a join, a leave, the kill -9 of the
coordinator's node, and a resume from committed offsets, without loss."""

import dataclasses
import os
import subprocess
import threading

import wire
from serving import PATIENCE_S, Failure, check, eventually, kcat

PARTITIONS = 4
PER_ROUND = 200
OFFSETS_TOPIC = '__consumer_offsets'


@dataclasses.dataclass
class Outcome:
    """What came of a story: what it came to, or how it failed."""

    told: str = ''
    notes: str = ''
    failure: str = ''
    passed: list = dataclasses.field(default_factory=list)  # names of steps


class Member:
    """A process that reads as a member of the group until it is stopped."""

    def __init__(self, command, cluster, topic, group, name, environment=None):
        self.read = []
        self.errors = cluster.folder / f'{group}-{name}.log'
        with open(self.errors, 'wb') as errors:
            self.process = subprocess.Popen(
                [*command, 'join', cluster.bootstrap, topic, group], text=True,
                stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=errors,
                env={**os.environ, **(environment or {})})
        self.reader = threading.Thread(target=self._collect, daemon=True)
        self.reader.start()

    def _collect(self):
        for line in self.process.stdout:
            self.read.append(line.split())

    def values(self):
        """What it read so far."""
        return {value for value, _, _ in list(self.read)}

    def partitions_since(self, count):
        return {partition for _, partition, _ in self.read[count:]}

    def leave(self):
        self.process.stdin.close()
        code = self.process.wait(PATIENCE_S)
        self.reader.join(PATIENCE_S)
        check(code == 0, f'a member ends with {code}: {self.errors.read_text()[-1500:]}')

    def kill(self):
        self.process.kill()
        self.process.wait()


class Records:
    """Writes rounds of values to every partition and remembers them."""

    def __init__(self, cluster, topic):
        self.cluster, self.topic, self.rounds = cluster, topic, 0
        self.written = set()

    def write(self):
        self.rounds += 1
        for partition in range(PARTITIONS):
            values = [f'{self.rounds}-{partition}-{i}' for i in range(PER_ROUND // PARTITIONS)]
            kcat(self.cluster.bootstrap, '-P', '-t', self.topic, '-p', str(partition),
                 '-X', 'acks=all', text='\n'.join(values))
            self.written |= set(values)


def all_read(records, *members):
    return records.written <= set().union(*(member.values() for member in members))


def shared(records, first, second):
    """Both read, and together all partitions."""
    counts = len(first.read), len(second.read)
    records.write()
    eventually(lambda: all_read(records, first, second), 'what was written is read by the two')
    mine, others = first.partitions_since(counts[0]), second.partitions_since(counts[1])
    return bool(mine) and bool(others) and not mine & others


def coordinator_of(cluster, group):
    """The node that leads the group's partition: Java's hash of its id, of 50."""
    value = 0
    for character in group:
        value = (31 * value + ord(character)) & 0xffffffff
    value = abs(value - (1 << 32) if value >= 1 << 31 else value)
    return cluster.leaders(OFFSETS_TOPIC)[value % 50]


def committed(cluster, group, topic):
    """The sum of the group's committed offsets; negative or 0 while it has no coordinator."""
    port = cluster.ports.get(coordinator_of(cluster, group))
    try:
        answer = port and wire.ask(
            port, 'OffsetFetch', 5, GroupId=group,
            Topics=[{'Name': topic, 'PartitionIndexes': list(range(PARTITIONS))}])
    except ConnectionRefusedError:  # The metadata still names the killed node.
        return 0
    topics = answer['Topics'] if answer else []
    return sum(one['CommittedOffset'] for entry in topics for one in entry['Partitions'])


class Story:
    """A group of two, later one, later a third member, that reads all that is written meanwhile."""

    def __init__(self, cluster, client, protocol='classic'):
        self.cluster, self.client, self.protocol = cluster, client, protocol
        self.topic = f'read-by-{client.name}-{protocol}'
        self.group = f'group-of-{client.name}-{protocol}'
        cluster.create_topic(self.topic, PARTITIONS)
        self.records = Records(cluster, self.topic)
        self.members = []
        self.victim = None

    def _member(self, name):
        environment = {} if self.protocol == 'classic' else {'GROUP_PROTOCOL': self.protocol}
        self.members.append(Member(self.client.command, self.cluster, self.topic, self.group, name,
                                   environment))
        return self.members[-1]

    def join(self):
        self.records.write()
        first = self._member('first')
        eventually(lambda: all_read(self.records, first), 'one member reads everything')
        second = self._member('second')
        eventually(lambda: shared(self.records, first, second), 'two members share the partitions')

    def leave(self):
        first, second = self.members
        first.leave()
        self.records.write()
        eventually(lambda: all_read(self.records, first, second), 'the other one takes over')

    def coordinator_killed(self):
        self.victim = coordinator_of(self.cluster, self.group)
        self.cluster.kill(self.victim)
        try:
            self.records.write()
            eventually(lambda: all_read(self.records, *self.members),
                       'it reads on under another coordinator')
            # Reading needs no coordinator. A member that is closed before it has found the new one,
            # or after its session has expired meanwhile, cannot commit.
            eventually(lambda: committed(self.cluster, self.group, self.topic) >=
                       len(self.records.written), 'it commits to another coordinator')
        finally:
            self.cluster.restart(self.victim)
            self.cluster.await_in_sync(self.topic, PARTITIONS)

    def resumed(self):
        self.records.write()
        eventually(lambda: all_read(self.records, *self.members), 'it reads before it leaves')
        self.members[1].leave()
        before = set(self.records.written)
        self.records.write()
        third = self._member('third')
        eventually(lambda: self.records.written - before <= third.values(),
                   'a new member reads what is new')
        again = len(third.values() & before)
        check(again == 0, f'{again} records are read again after an orderly end')
        third.leave()

    def outcome(self):
        """Of a story that went well."""
        twice = sum(len(member.read) for member in self.members) - len(self.records.written)
        return Outcome(told=f'{len(self.records.written)} records read, {twice} of them twice; '
                            f'coordinator {self.victim} killed',
                       notes='some records are read twice' if twice else '')

    def end(self):
        for member in self.members:
            member.kill()


STEPS = {'join': Story.join, 'leave': Story.leave, 'coordinator killed': Story.coordinator_killed,
         'resumed': Story.resumed}


def through(steps, begin):
    """Takes a new story through the steps, up to the first that fails."""
    passed, story = [], None
    try:
        story = begin()
        for name, step in steps.items():
            step(story)
            passed.append(name)
        outcome = story.outcome()
    except (Failure, OSError, subprocess.SubprocessError) as failure:
        outcome = Outcome(failure=str(failure))
    finally:
        if story:
            story.end()
    outcome.passed = passed
    return outcome


def tried(cluster, client):
    return through(STEPS, lambda: Story(cluster, client))


def tried_newer_protocol(cluster, client):
    """The same as a member of the protocol of KIP-848."""
    return through(STEPS, lambda: Story(cluster, client, 'consumer'))
