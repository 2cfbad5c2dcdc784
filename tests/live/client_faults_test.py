"""`produce`, `consume` and `groups` with injected errors, a full stdout and empty arguments."""

import contextlib
import select
import shlex
import signal
import subprocess
import sys
import tempfile
import time

import labs
from labs import Lab, has, same, says, with_each
from serving import PATIENCE_S, PROGRAM, await_topic, check, eventually

READ = 'consume orders --group billing --from-beginning --exit-at-end'
LINES = 'a\nb\nc\n'
LOADING = 'COORDINATOR_LOAD_IN_PROGRESS'


def tool(lab, line, code=0, stdout=subprocess.PIPE):
    done = subprocess.run([PROGRAM, *shlex.split(line), '--bootstrap-server', lab.bootstrap],
                          input=LINES, text=True, stdout=stdout, stderr=subprocess.PIPE,
                          timeout=2 * PATIENCE_S)
    check(done.returncode == code, f'{line}: {done.returncode}: {done.stderr}')
    return done


@contextlib.contextmanager
def filled_lab(join_ms=0):
    with Lab('--topic', 'orders', '--set', f'group.initial.rebalance.delay.ms={join_ms}') as lab:
        tool(lab, 'produce orders --partition 0')
        yield lab


def refuse(lab, api, error, **selection):
    lab.fault({'error code': {'api': api, 'error': error, **selection}})


@with_each('classic', 'consumer')
def test_records_that_were_not_printed_are_not_committed(protocol):
    read = f'{READ} --set group.protocol={protocol}'
    with filled_lab() as lab, open('/dev/full', 'wb') as full:
        same(tool(lab, f'{read} --max-messages 1').stdout, 'a\n')
        tool(lab, read, code=4, stdout=full)
        same(tool(lab, read).stdout, 'b\nc\n')


def test_a_refused_final_commit_fails():
    with filled_lab() as lab:
        refuse(lab, 'OffsetCommit', 'GROUP_AUTHORIZATION_FAILED')
        says(tool(lab, READ, code=1).stderr, 'cannot commit', 'GROUP_AUTHORIZATION_FAILED')


def test_a_final_commit_without_a_response_fails():
    with filled_lab() as lab:
        refuse(lab, 'OffsetCommit', 'COORDINATOR_NOT_AVAILABLE')
        says(tool(lab, READ, code=1).stderr, 'does not respond')


def started(lab, line, **streams):
    return subprocess.Popen([PROGRAM, *shlex.split(line), '--bootstrap-server', lab.bootstrap],
                            text=True, stdout=subprocess.PIPE, stderr=subprocess.PIPE, **streams)


def test_a_member_stays_in_its_group_while_stdout_is_blocked():
    with Lab('--topic', 'orders', '--set', 'group.initial.rebalance.delay.ms=0') as lab:
        lab.client().produce([(str(number), 500 * 'v') for number in range(400)])
        with started(lab, f'{READ} --set session.timeout.ms=6000') as member:
            member.stderr.readline()
            time.sleep(9)
            printed, errors = member.communicate(timeout=PATIENCE_S)
        same((member.returncode, len(printed.splitlines())), (0, 400))
        check('reads orders-0' not in errors, errors)
        same(tool(lab, READ).stdout, '')


def test_a_second_signal_ends_the_wait_for_stdout():
    with Lab('--topic', 'orders', '--set', 'group.initial.rebalance.delay.ms=0') as lab:
        lab.client().produce([(str(number), 500 * 'v') for number in range(400)])
        with started(lab, READ) as member:
            eventually(lambda: select.select([member.stdout], [], [], 0)[0], 'the first records')
            member.send_signal(signal.SIGINT)
            member.terminate()
            same(member.wait(PATIENCE_S), 4)
        same(len(tool(lab, READ).stdout.splitlines()), 400)


def test_a_member_that_cannot_join_has_not_reached_the_end():
    with filled_lab() as lab:
        tool(lab, f'{READ} --max-messages 1')
        refuse(lab, 'JoinGroup', LOADING)
        limits = '--timeout-ms 5000 --set max.poll.interval.ms=1000'
        says(tool(lab, f'{READ} {limits}', code=1).stderr, 'cannot join group billing')


def test_a_signal_before_the_end_fails():
    with filled_lab() as lab:
        refuse(lab, 'Fetch', 'NOT_LEADER_OR_FOLLOWER', **{'from': 'client(logarium-consume)'})
        with started(lab, READ) as member:
            member.stderr.readline()
            member.terminate()
            says(member.communicate(timeout=PATIENCE_S)[1], 'interrupted before the end')
        same(member.returncode, 1)


def test_an_empty_assignment_is_the_end_only_in_a_stable_group():
    read = 'consume pair --group billing --from-beginning --set group.protocol=consumer'
    with Lab('--set', 'group.consumer.heartbeat.interval.ms=5000') as lab:
        tool(lab, 'topics create pair --partitions 2')
        await_topic(lab.ports.values(), 'pair')
        for partition in 0, 1:
            tool(lab, f'produce pair --partition {partition}')
        with started(lab, f'{read} --set enable.auto.commit=false') as first:
            try:
                first.stdout.readline()
                same(tool(lab, f'{read} --exit-at-end').stdout, LINES)
            finally:
                first.kill()


def test_a_member_without_partitions_exits_at_the_end():
    read = 'consume orders --group billing --from-beginning --set group.protocol=consumer'
    with filled_lab() as lab, started(lab, read) as first:
        try:
            first.stdout.readline()
            says(tool(lab, f'{read} --exit-at-end').stderr, 'has no partition for this member')
        finally:
            first.kill()


def test_an_offset_beyond_the_end_is_not_the_end():
    with filled_lab() as lab:
        lab.fault({'latency': {'from': 'clients', 'api': 'Fetch', 'by': '2s'}})
        read = 'consume orders --partition 0 --exit-at-end --offset'
        says(tool(lab, f'{read} 4', code=1).stderr, 'out of range')
        same(tool(lab, f'{read} 3').stdout, '')


def test_auto_offset_reset_applies_unless_an_option_says_where_to_start():
    with filled_lab() as lab, tempfile.NamedTemporaryFile('w') as file:
        print('auto.offset.reset=earliest', file=file, flush=True)
        read = f'consume orders --exit-at-end --command-config {file.name}'
        same(tool(lab, read).stdout, LINES)
        same(tool(lab, f'{read} --group billing --offset latest').stdout, '')
        same(tool(lab, 'consume orders --exit-at-end').stdout, '')


def test_a_shift_needs_a_committed_offset():
    reset = 'groups reset-offsets billing --topic orders'
    with filled_lab() as lab:
        says(tool(lab, f'{reset} --shift-by 1', code=1).stderr, 'no committed offset in orders-0')
        lab.client().produce(labs.records(17))
        tool(lab, f'{reset} --to-latest --execute')
        same(tool(lab, f'{reset} --shift-by -010').stdout.split()[-1], '10')


def test_a_signal_that_leaves_input_unsent_fails():
    with Lab() as lab, started(lab, 'produce orders', stdin=subprocess.PIPE) as producer:
        print('a\nno end of line', end='', file=producer.stdin, flush=True)
        eventually(lab.records, 'the first line')
        producer.terminate()
        same(producer.wait(PATIENCE_S), 1)
        says(producer.stderr.read(), 'from line 2 on is not sent')


def test_produce_outlasts_a_leader_that_lost_power():
    with filled_lab() as lab, started(lab, 'produce orders', stdin=subprocess.PIPE) as producer:
        lab.fault({'latency': {'from': 'clients', 'by': '10ms'}})
        print('d', file=producer.stdin, flush=True)
        eventually(lambda: tool(lab, 'consume orders --offset earliest --exit-at-end').stdout
                   .endswith('d\n'), 'the first line')
        lab.fault({'power loss': 'leader(orders-0)'})
        _, errors = producer.communicate('e\n', timeout=PATIENCE_S)
        check(producer.returncode == 0, errors)


def test_groups_without_a_coordinator_are_not_left_out():
    with Lab('--topic', 'orders', '--set', 'offsets.topic.replication.factor=1') as lab:
        tool(lab, 'groups reset-offsets billing --topic orders --to-latest --execute')
        lab.fault({'stop': 'coordinator(billing)'})
        eventually(lambda: lab.group()['coordinator_available'] is False, 'no coordinator')
        says(tool(lab, 'groups list --timeout-ms 12000', code=1).stderr, 'has no leader')


def test_a_member_times_out_only_after_it_has_joined():
    with filled_lab(join_ms=7000) as lab:
        refuse(lab, 'Fetch', 'NOT_LEADER_OR_FOLLOWER', **{'from': 'client(logarium-consume)'})
        says(tool(lab, f'{READ} --timeout-ms 5000', code=1).stderr,
             'reads orders-0', 'no record arrived')


def test_a_rebalance_is_not_the_end_of_the_topic():
    with filled_lab() as lab:
        refuse(lab, 'Fetch', 'NOT_LEADER_OR_FOLLOWER', **{'from': 'client(logarium-consume)'})
        refuse(lab, 'Heartbeat', 'REBALANCE_IN_PROGRESS', count=1)
        done = tool(lab, f'{READ} --timeout-ms 5000 --set heartbeat.interval.ms=100', code=1)
        says(done.stderr, 'no record arrived')


def test_empty_arguments_are_refused():
    reset = 'groups reset-offsets billing --execute'
    with Lab() as lab:
        for line in (f'{reset} --to-latest --topic', f'{reset} --to-offset', f'{reset} --shift-by',
                     f'{reset} --to-datetime', 'produce orders --key-separator'):
            says(tool(lab, f"{line} ''", code=3).stderr, 'must not be empty')


def test_defaults_of_produce_fit_the_settings():
    with Lab() as lab:
        for setting in ('linger.ms=100', 'acks=1', 'retries=0', 'delivery.timeout.ms=20000',
                        'request.timeout.ms=60000'):
            says(tool(lab, f'produce orders --json --set {setting}').stdout, '"delivered":3')
        tool(lab, 'produce orders --idempotence --set acks=1', code=3)


def test_groups_are_listed_when_a_paused_coordinator_is_fenced():
    with Lab() as lab:
        tool(lab, 'topics create single')
        await_topic(lab.ports.values(), 'single')
        tool(lab, 'groups reset-offsets billing --topic single --to-latest --execute')
        lab.fault({'pause': 'coordinator(billing)'})
        says(tool(lab, 'groups list --timeout-ms 50000').stdout, 'billing')


def test_slow_handshakes_get_more_time():
    with Lab() as lab:
        lab.fault({'latency': {'from': 'clients', 'api': 'ApiVersions', 'messages': 'response',
                               'by': '5200ms'}})
        tool(lab, 'topics list --timeout-ms 20000')


def test_a_slow_list_of_groups_gets_more_time():
    with Lab() as lab:
        lab.fault({'latency': {'from': 'clients', 'to': 'broker(1)', 'api': 'ListGroups',
                               'by': '3200ms'}})
        tool(lab, 'groups list')


def test_a_leaderless_partition_hides_only_its_own_lag():
    with Lab() as lab:
        tool(lab, 'topics create single --partitions 3 --replication-factor 1')
        await_topic(lab.ports.values(), 'single')
        tool(lab, 'groups reset-offsets billing --topic single --to-latest --execute')
        index = int(lab.leader('single', 0) == lab.group()['coordinator'])
        lab.fault({'crash': f'leader(single-{index})'})
        done = tool(lab, 'groups describe billing --timeout-ms 5000')
        same([row.split()[5] for row in done.stdout.splitlines()[1:]],
             ['-' if one == index else '0' for one in range(3)])
        says(done.stderr, f'single-{index} are unknown')


def test_a_loading_coordinator_does_not_mean_that_the_group_is_missing():
    with filled_lab() as lab:
        tool(lab, f'{READ} --set group.protocol=consumer')
        refuse(lab, 'ConsumerGroupDescribe', LOADING)
        for line in 'describe billing', 'reset-offsets billing --to-latest':
            errors = tool(lab, f'groups {line} --timeout-ms 2000', code=1).stderr
            check('does not exist' not in errors, errors)


def test_groups_list_waits_for_a_loading_coordinator():
    with filled_lab() as lab:
        tool(lab, READ)
        refuse(lab, 'ListGroups', LOADING, count=1)
        same(tool(lab, 'groups list').stdout, 'billing\n')


def test_the_state_of_the_lab_says_that_a_coordinator_is_down():
    with filled_lab() as lab:
        tool(lab, READ)
        has(lab.group(), coordinator_available=True)
        for broker in lab.ports:
            lab.fault({'crash': f'broker({broker})'})
        eventually(lambda: lab.group()['coordinator_available'] is False, 'no coordinator')


if __name__ == '__main__':
    sys.exit(labs.main(globals(), side_by_side=3))
