#!/usr/bin/env python3
"""KIP-848 groups, with requests that are encoded from Kafka's own message definitions."""

import sys
import tempfile

from serving import Server, check, logarium, main
from wire_transactions import answered

STALE_MEMBER_EPOCH = 113
INTERVAL = 'group.consumer.assignment.interval.ms'


def start(*arguments: str) -> Server:
    return Server('--brokers', '1', '--port', '0', '--set', 'offsets.topic.num.partitions=1',
                  '--set', f'{INTERVAL}=0', *arguments).await_ready()


def coordinator_port(server: Server) -> int:
    port = int(server.ready['bootstrap'].rsplit(':', 1)[1])
    answered(port, 'FindCoordinator', 3, Key='billing')
    return port


def join(port: int, member: str, topics: list[str], instance: str | None = None) -> int:
    """The member's epoch."""
    return answered(port, 'ConsumerGroupHeartbeat', 1, GroupId='billing', MemberId=member,
                    InstanceId=instance, RebalanceTimeoutMs=60_000, SubscribedTopicNames=topics,
                    TopicPartitions=[])['MemberEpoch']


def commit(port: int, topic: str, epoch: int, errors: tuple[int, ...] = ()) -> None:
    partitions = [{'PartitionIndex': 0, 'CommittedOffset': 0}]
    answered(port, 'OffsetCommit', 9, errors, GroupId='billing', MemberId='a',
             GenerationIdOrMemberEpoch=epoch, Topics=[{'Name': topic, 'Partitions': partitions}])


def a_member_without_topics_joins_and_is_removed_by_instance_id() -> None:
    with start() as server:
        port = coordinator_port(server)
        join(port, 'a', [], instance='static')
        answered(port, 'LeaveGroup', 5, GroupId='billing', Members=[{'GroupInstanceId': 'static'}])
        listed = answered(port, 'ListGroups', 5)['Groups']
        check([group['GroupState'] for group in listed] == ['Empty'], f'{listed}')


def assignment_epochs_survive_a_restart() -> None:
    with tempfile.TemporaryDirectory() as directory:
        with start('--data', directory) as server:
            port = coordinator_port(server)
            for topic in ('orders', 'bills'):
                logarium(server.ready['bootstrap'], 'topics', 'create', topic)
                answered(port, 'Metadata', 1, Topics=[{'Name': topic}])  # until the broker has it
            first = join(port, 'a', ['orders'])
            check(join(port, 'a', ['orders', 'bills']) > first, 'a new epoch')
        with start('--data', directory) as server:
            port = coordinator_port(server)
            commit(port, 'orders', first)
            commit(port, 'bills', first, (STALE_MEMBER_EPOCH,))


def the_assignment_interval_changes_while_the_broker_runs() -> None:
    with start() as server:
        port = coordinator_port(server)
        first = join(port, 'a', [])
        answered(port, 'IncrementalAlterConfigs', 1, Resources=[
            {'ResourceType': 4, 'ResourceName': '',
             'Configs': [{'Name': INTERVAL, 'Value': '3600000'}]}])
        logarium(server.ready['bootstrap'], 'topics', 'create', 'later')
        answered(port, 'Metadata', 1, Topics=[{'Name': 'later'}])  # until the broker has both
        check(join(port, 'b', ['later']) == first, 'the old assignment')


if __name__ == '__main__':
    sys.exit(main([a_member_without_topics_joins_and_is_removed_by_instance_id,
                   assignment_epochs_survive_a_restart,
                   the_assignment_interval_changes_while_the_broker_runs]))
