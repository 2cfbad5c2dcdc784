#!/usr/bin/env python3
"""`scenario import` from pasted text and properties files. Finds the program in $LOGARIUM."""

import json
import os
import pathlib
import re
import subprocess
import tempfile
import textwrap
import unittest

PROGRAM = os.path.abspath(os.environ.get('LOGARIUM', 'build/release/bin/logarium'))
CLIENTS = pathlib.Path(__file__).resolve().parent / 'import_clients'

HEAD = (
    'Topic: pay_in\tTopicId: 3kQ-x_9TRw2\tPartitionCount: 2\tReplicationFactor: 2\t'
    'Configs: cleanup.policy=compact,delete,min.insync.replicas=2\n'
)
FIRST = '\tTopic: pay_in\tPartition: 0\tLeader: 40\tReplicas: 40,0\tIsr: 40,0\n'
SECOND = '\tTopic: pay_in\tPartition: 1\tLeader: 7\tReplicas: 7,40\tIsr: 7,40\n'
CLEAN = HEAD + FIRST + SECOND
TOPIC = {
    'name': 'pay_in',
    'partitions': 2,
    'replication.factor': 2,
    'assignment': [[40, 0], [7, 40]],
    'config': {'cleanup.policy': 'compact,delete', 'min.insync.replicas': 2},
}


def each_line(text, before='', after=''):
    return ''.join(f'{before}{line}{after}\n' for line in text.splitlines())


def each_partition(after):
    return HEAD + each_line(FIRST + SECOND, after=after)


# The forms in which public posts have the output.
FORMS = {
    'Kafka 2.4': CLEAN.replace('TopicId: 3kQ-x_9TRw2\t', ''),
    'no blanks after the colons of the head': HEAD.replace(': ', ':') + FIRST + SECOND,
    'Kafka 3.9 with older brokers': each_partition('\tElr: N/A\tLastKnownElr: N/A'),
    'Kafka 4': each_partition('\tElr: \tLastKnownElr: '),
    'Confluent': each_partition('\tOffline: ').replace(
        'Configs: ',
        'Configs: confluent.placement.constraints={"version":2,"replicas":[{"count":2}]},',
    ),
    'observers': each_partition('\tOffline: \tObservers: 7')
    .replace('Replicas: 40,0', 'Replicas: 40,0,7')
    .replace('Isr: 7,40\tOffline: \tObservers: 7', 'Isr: 7,40'),
    'a reassignment in progress': HEAD
    + SECOND
    + FIRST.replace('Replicas: 40,0', 'Replicas: 40,0,7').replace(
        '\n', '\tAdding Replicas: \tRemoving Replicas: 7\n'
    ),
    'no leader': HEAD
    + FIRST.replace('Leader: 40', 'Leader: none').replace('Isr: 40,0', 'Isr: ')
    + SECOND.replace('Leader: 7', 'Leader: -1'),
    'empty lists of a reassignment': each_partition(
        '\tAdding Replicas: \tRemoving Replicas: \tElr: N/A\tLastKnownElr: N/A'
    ),
    'Confluent 8 without blanks at the ends': each_partition('  Offline:   Elr:   LastKnownElr:'),
    'marked for deletion': each_line(CLEAN, after='\tMarkedForDeletion: true'),
    'the head glued to its command': f'kafka-topics --topic pay_in --describe{CLEAN}',
    'a command on two lines': f'$ kafka-topics.sh \\\n> --describe --topic pay_in\n{CLEAN}',
    'a line of a wrapper script': f'09:15:02 \u2139\ufe0f Describing topic pay_in\n{CLEAN}',
    'the fallback warning of Kafka 3.8': (
        '[2024-09-01 08:00:00,000] WARN [AdminClient clientId=adminclient-1] The '
        f'DescribeTopicPartitions API is not supported (org.apache.kafka.X)\n{CLEAN}'
    ),
    'comments without a blank': each_line(CLEAN, '#') + '# Leader : 40 is the first broker\n',
    'notes in Chinese': each_partition(' \u526f\u672c\u3010Replicas: 40,0\u3011'),
    'a legend below': CLEAN + 'leader: the broker that writes\nisr: a subset of the replicas\n',
    'tabs as columns of blanks': CLEAN.expandtabs(),
    'tabs as one blank': CLEAN.replace('\t', ' '),
    'tabs dropped': CLEAN.replace('\t', ''),
    'no-break spaces': CLEAN.replace('\t', '\u00a0 \u00a0').replace(': ', ':\u00a0'),
    'one line': CLEAN.replace('\n', ' '),
    'one label per line': CLEAN.replace('\t', '\n'),
    'wrapped': CLEAN.replace('Replicas: ', 'Replicas:\n').replace('delete,', 'delete,\n'),
    'blanks after commas': CLEAN.replace(',', ', '),
    'partitions without their topic': HEAD + (FIRST + SECOND).replace('Topic: pay_in\t', ''),
    'a shell comment': each_line(CLEAN, '# '),
    'a quotation in Markdown': each_line(
        CLEAN.replace('_', '\\_').replace('Leader:', '**Leader:**'), '> '
    ),
    'a fence': f'```text\n{CLEAN}```\n',
    'a container log': each_line(CLEAN, '\x1b[36mkafka_1  |\x1b[0m '),
    'remarks behind the lines': each_partition('   <- as expected'),
    'prompts and log lines': (
        '[root@n1 ~]# kafka-topics.sh --describe --bootstrap-server n1:9092\n'
        '[2024-01-01 10:00:00,000] WARN no leader for topic: other\n'
        f'{CLEAN}[root@n1 ~]# \n'
    ),
    'lower case': CLEAN.lower(),
    'twice': CLEAN + CLEAN,
    'CRLF': CLEAN.replace('\n', '\r\n'),
    'CR': CLEAN.replace('\n', '\r'),
    'a byte order mark': '\ufeff' + CLEAN,
    'UTF-16': CLEAN.replace('\n', '\r\n').encode('utf-16'),
}

OFFSETS = """\
Consumer group 'idle' has no active members.

GROUP TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG CONSUMER-ID HOST CLIENT-ID
idle pay_in 0 1 2 1 - - -

GROUP   TOPIC   PARTITION  CURRENT-OFFSET  LOG-END-OFFSET  LAG  CONSUMER-ID  HOST       CLIENT-ID
my app  pay_in  0          10              12              2    c-1-aa       /10.0.0.1  c 1
my app  pay_in  1          -               0               -    c-2-bb       /10.0.0.2  c 2
my app  -       -          -               -               -    c-3-cc       /10.0.0.3  c 3
my app  old     0          5               5               0    -            -          -
"""


def reassignment(*rows):
    return json.dumps(
        {
            'version': 1,
            'partitions': [
                {'topic': topic, 'partition': index, 'replicas': ids} for topic, index, ids in rows
            ],
        },
        indent=1,
    )


class Import(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)

    def logarium(self, *arguments, code=0, text=''):
        done = subprocess.run(
            [PROGRAM, *arguments],
            input=text,
            capture_output=True,
            text=True,
            cwd=self.folder,
            timeout=300,
            check=False,
        )
        self.assertEqual(done.returncode, code, done.stderr + done.stdout)
        return done

    def arguments(self, described, *more, servers=(), clients=()):
        out = ['scenario', 'import', *more]
        for option, texts in (
            ('describe', [described]),
            ('server-properties', servers),
            ('client-properties', clients),
        ):
            for i, text in enumerate(texts):
                (self.folder / f'{option}{i}').write_bytes(
                    text if isinstance(text, bytes) else text.encode()
                )
                out += [f'--{option}', f'{option}{i}']
        return out

    def imported(self, *arguments, **files):
        """The scenario; its notes are left in self.notes, and all output in self.printed."""
        done = self.logarium(*self.arguments(*arguments, **files))
        self.printed = done.stdout + done.stderr
        self.notes = ' '.join(done.stderr.split())
        comments = re.findall(r'^//(.*)\n', done.stdout, re.M)
        self.assertEqual(' '.join(' '.join(comments).split()), self.notes)
        (self.folder / 'imported.json').write_text(done.stdout)
        return json.loads(re.sub(r'^//.*\n', '', done.stdout, flags=re.M))

    def refused(self, message, *arguments, **files):
        done = self.logarium(*self.arguments(*arguments, **files), code=3)
        self.assertIn(message, done.stderr)
        self.assertEqual(done.stdout, '')

    def runs(self):
        report = json.loads(self.logarium('run', 'imported.json', '--json').stdout)
        self.assertGreater(report['counts']['acked'], 0)
        return report

    def test_every_form_gives_the_same_topic(self):
        for name, text in FORMS.items():
            with self.subTest(name):
                scenario = self.imported(text)
                self.assertEqual(scenario['topics'], [TOPIC])
                self.assertEqual(scenario['cluster']['broker ids'], [0, 7, 40])

    def test_a_delivery_timeout_of_an_older_client_is_kept(self):
        scenario = self.imported(CLEAN, clients=['delivery.timeout.ms=30000\n'])
        self.assertEqual(scenario['clients'][0]['producer']['config'],
                         {'delivery.timeout.ms': 30000, 'linger.ms': 0})
        self.assertIn('linger.ms=0 as before Kafka 4', self.notes)
        self.imported(CLEAN, clients=['delivery.timeout.ms=30000\nlinger.ms=5\n'])
        self.assertIn('conflict with other configs', self.notes)

    def test_a_misspelt_config_is_named_by_the_right_one(self):
        for wrong, right in ('ack=1', 'acks'), ('REQUEST_TIMEOUT_MS=3000', 'request.timeout.ms'):
            self.imported(CLEAN, clients=[f'{wrong}\nlinger.ms=5\n'])
            self.assertIn(f'misspelling of: {right}', self.notes)
        self.imported(CLEAN, servers=['broker.id=7\nlisteners=PLAINTEXT://secret:9092\n'])
        self.assertNotIn('not named like', self.notes)
        self.assertNotIn('secret', self.printed)

    def test_a_terminal_may_wrap_the_lines_at_any_width(self):
        whole = FORMS['Kafka 3.9 with older brokers'].replace('=2', '=2,retention.ms=86400000')
        expected = self.imported(whole)
        self.assertEqual(expected['topics'][0]['config']['retention.ms'], 86400000)
        for width in range(40, 200):
            with self.subTest(width):
                rows = [
                    line[at : at + width]
                    for line in whole.expandtabs().splitlines()
                    for at in range(0, len(line), width)
                ]
                self.assertEqual(self.imported('\n'.join([*rows, '$ exit'])), expected)

    def test_a_mail_program_may_wrap_the_lines_at_blanks(self):
        whole = FORMS['Kafka 4'].replace('=2', '=2,retention.ms=86400000')
        expected = self.imported(whole)
        for width in range(40, 160):
            with self.subTest(width):
                rows = [
                    textwrap.fill(line, width, break_long_words=False, break_on_hyphens=False)
                    for line in whole.splitlines()
                ]
                self.assertEqual(self.imported('\n'.join(rows)), expected)

    def test_a_remark_below_the_longest_line_is_not_its_rest(self):
        for remark in '...', 'and 2 rows follow':
            self.assertEqual(self.imported(f'{HEAD}{remark}\n{FIRST}{SECOND}')['topics'], [TOPIC])

    def test_an_illegal_topic_name_does_not_shift_the_columns_of_a_group(self):
        scenario = self.imported(CLEAN + OFFSETS + 'my app  a://b/c  0  120499  147712  27213  -\n')
        self.assertEqual(scenario['topics'], [TOPIC])
        self.assertIn('whose names Kafka does not allow: a://b/c', self.notes)

    def test_it_runs_and_names_what_it_assumed(self):
        self.imported(FORMS['no leader'] + 'hello\n')
        for note in (
            'have recovered: pay_in-0, pay_in-1',
            'brokers are in no rack',
            '3 separate KRaft controllers',
            'acks=all',
            'groups of 2 members that read all topics: readers',
            'describe nothing: 4',
        ):
            self.assertIn(note, self.notes)
        self.assertGreater(self.runs()['counts']['consumed'], 0)

    def test_eligible_leader_replicas_follow_the_output(self):
        self.assertNotIn('elr', self.imported(FORMS['Kafka 4']).get('cluster', {}))
        self.assertFalse(self.imported(FORMS['Kafka 3.9 with older brokers'])['cluster']['elr'])

    def test_an_incomplete_paste_is_filled_in(self):
        scenario = self.imported(
            HEAD.replace('Count: 2', 'Count: 5')
            + FIRST
            + SECOND
            + 'Topic: bare PartitionCount: 4 ReplicationFactor: 4 Configs:\n'
        )
        bare, pay_in = scenario['topics']
        self.assertEqual(pay_in['assignment'], [[40, 0], [7, 40], [40, 0], [7, 40], [40, 0]])
        self.assertEqual(bare, {'name': 'bare', 'partitions': 4, 'replication.factor': 4})
        self.assertIn('placed like those that are: 3 of pay_in', self.notes)
        self.assertIn('to hold all replicas: 1', self.notes)

    def test_a_reassignment_overrides_the_description(self):
        scenario = self.imported(
            f'{CLEAN}Proposed partition reassignment configuration\n'
            + reassignment(('pay_in', 0, [0, 7, 40]), ('new', 0, [7]))
        )
        self.assertEqual(
            [topic['assignment'] for topic in scenario['topics']], [[[7]], [[0, 7, 40], [7, 40]]]
        )
        self.assertIn('the last one holds: pay_in-0', self.notes)
        self.assertIn('pay_in has 2 to 3', self.notes)

    def test_a_reassignment_holds_also_before_the_description(self):
        (self.folder / 'plan').write_text(reassignment(('pay_in', 0, [0, 7])))
        scenario = self.imported(CLEAN, '--describe', 'plan')
        self.assertEqual(scenario['topics'][0]['assignment'], [[0, 7], [7, 40]])

    def test_the_assignment_that_the_tool_prints_for_a_rollback_is_no_plan(self):
        plan = reassignment(('pay_in', 0, [0, 7]))
        present = reassignment(('pay_in', 0, [40, 0]))
        label = 'Current partition replica assignment\n\n'
        execute = f'{label}{present}\n\nSave this to use during rollback\n'
        proposed = f'\nProposed partition reassignment configuration\n{plan}'
        for text, first in (
            (f'$ cat plan.json\n{plan}\n{execute}', [0, 7]),
            (execute + plan, [0, 7]),
            (label + present + proposed, [0, 7]),
            (f'{plan}\n{present}', [40, 0]),
            (f'{reassignment(("pay_in", 0, [7, 0]))}\n{label}...{proposed}', [0, 7]),
            (execute, [40, 0]),
        ):
            self.assertEqual(self.imported(CLEAN + text)['topics'][0]['assignment'][0], first, text)
        self.assertIn('is no plan', self.notes)
        self.imported(CLEAN + label + present + proposed)
        self.assertNotIn('is no plan', self.notes)

    def test_partitions_with_more_replicas_keep_them(self):
        scenario = self.imported(CLEAN + reassignment(('pay_in', 0, [40, 0, 7])))
        self.assertEqual(scenario['topics'][0]['assignment'], [[40, 0, 7], [7, 40]])
        self.assertIn('pay_in has 2 to 3', self.notes)

    def test_the_topic_of_transactions_is_drilled_without_a_producer(self):
        state = (
            'Topic: __transaction_state PartitionCount: 1 ReplicationFactor: 1 Configs:\n'
            'Topic: __transaction_state Partition: 0 Leader: 7 Replicas: 7 Isr: 7\n'
        )
        scenario = self.imported(CLEAN + state, '--topic', 'pay_in')
        self.assertNotIn('__transaction_state', json.dumps(scenario['clients']))
        self.assertEqual(self.runs()['verdict'], 'pass')
        drill = self.logarium('drill', 'imported.json', '--only', 'consumer', '--no-advice').stdout
        self.assertIn('__transaction_state: replication factor 1', drill)
        self.refused('no topic to import but the internal __transaction_state', state)

    def test_a_separate_controller_reads_only_its_own_file(self):
        broker = 'node.id=7\nprocess.roles=broker\nbroker.session.timeout.ms=3000\n'
        broker += 'replica.lag.time.max.ms=9000\n'
        controller = 'node.id=1\nprocess.roles=controller\ncontroller.quorum.voters=1@a:1\n'
        for servers, timeout, note in (
            ([broker, controller], None, "only a broker's file has: broker.session.timeout.ms"),
            ([controller, broker], None, "only a broker's file has: broker.session.timeout.ms"),
            ([controller + 'broker.session.timeout.ms=20000', broker], 20000, ''),
            ([broker], 3000, 'controllers have the configs of the brokers'),
        ):
            cluster = self.imported(CLEAN, servers=servers)['cluster']
            self.assertEqual(cluster['config'].get('broker.session.timeout.ms'), timeout)
            self.assertEqual(cluster['config']['replica.lag.time.max.ms'], 9000)
            self.assertNotIn('per broker', cluster)
            self.assertIn(note, self.notes)

    def groups(self, text):
        found = [one['consumer'] for one in self.imported(text)['clients'] if 'consumer' in one]
        return [(one['group'], one.get('count', 1), one['topics']) for one in found]

    def test_ids_of_clients_and_groups_may_have_blanks(self):
        offsets = OFFSETS.splitlines()[2] + '\n'
        members = 'GROUP CONSUMER-ID HOST CLIENT-ID #PARTITIONS ASSIGNMENT\n'
        for group in 'g', 'my g':
            for client in 'c', 'Billing Service', 'pod 7 of 9', f'consumer-{group}-1':
                of_offsets = offsets + ''.join(
                    f'{group} pay_in {i} 1 2 1 {client}-{i}f /10.0.0.1 {client}\n' for i in (0, 1)
                )
                of_members = members + ''.join(
                    f'{group} {client}-{i}f /10.0.0.1 {client} 1 pay_in({i})\n' for i in (0, 1)
                )
                for text in of_offsets, of_members, of_offsets + of_members:
                    expected = [(group.replace(' ', '_'), 2, 'pay_in')]
                    self.assertEqual(self.groups(CLEAN + text), expected, text)

    def test_a_group_in_a_rebalance_has_members(self):
        rows = CLEAN + OFFSETS.splitlines()[2] + '\ng pay_in 0 1 2 1 - - -\n'
        warning = "Warning: Consumer group 'g' is rebalancing.\n"
        state = 'GROUP COORDINATOR (ID) ASSIGNMENT-STRATEGY STATE #MEMBERS\n'
        state += 'g n1:9092 (7) range PreparingRebalance 5\n'
        self.assertEqual(self.groups(rows), [])
        self.assertEqual(self.groups(warning + rows + state), [('g', 5, 'pay_in')])
        self.assertEqual(self.groups(warning + rows), [('g', 2, 'pay_in')])
        self.assertIn('groups that were rebalancing: g', self.notes)
        self.assertNotIn('not imported', self.notes)
        self.groups(warning + rows + 'g refunds 0 1 2 1 - - -\n' + state.replace('(7)', '(8)'))
        self.assertIn('topics that were not imported: refunds of g', self.notes)
        self.assertIn("only named as a group's coordinator: 8", self.notes)

    def test_a_rack_option_that_overrides_a_file_is_noted(self):
        for rack, noted in ('x', False), ('y', True):
            self.imported(CLEAN, '--rack', f'{rack}=7', servers=['node.id=7\nbroker.rack=x\n'])
            self.assertEqual('--rack replaces the broker.rack of brokers: 7' in self.notes, noted)

    def test_a_cluster_on_zookeeper_keeps_its_mode(self):
        server = 'broker.id=7\nzookeeper.connect=z:2181\nzookeeper.session.timeout.ms=6000\n'
        cluster = self.imported(CLEAN, servers=[server])['cluster']
        self.assertEqual(cluster['metadata'], 'zookeeper')
        self.assertEqual(cluster['config']['zookeeper.session.timeout.ms'], 6000)
        self.runs()

    def test_zookeeper_connect_gives_the_size_of_the_ensemble(self):
        for listed, servers in (1, 1), (2, 1), (3, 3), (4, 3), (5, 5), (7, 5):
            hosts = ', '.join(f'hush{i}:2181' for i in range(listed))
            cluster = self.imported(CLEAN, servers=[f'zookeeper.connect={hosts}/kafka'])['cluster']
            self.assertEqual(cluster['zookeepers'], servers)
            self.assertEqual(f'servers become {servers}' in self.notes, listed != servers)
            self.assertNotIn('hush', self.printed)
        self.imported(CLEAN, servers=['zookeeper.connect=${ZK}'])
        self.assertIn('assumed: 3 ZooKeeper servers', self.notes)

    def test_a_dynamic_quorum_has_a_voter_for_each_address(self):
        def cluster(node, roles, addresses, *options):
            server = f'node.id={node}\nprocess.roles={roles}\n'
            server += f'controller.quorum.bootstrap.servers={addresses}'
            found = self.imported(CLEAN, *options, servers=[server])['cluster']
            return [found.get(key) for key in ('roles', 'controllers', 'controller racks')]

        self.assertEqual(cluster(7, 'broker,controller', 'a:1,b:1,c:1'), ['combined', None, None])
        self.assertEqual(cluster(7, 'broker', 'a:1,b:1,c:1,d:1,e:1'), [None, 5, None])
        self.assertEqual(cluster(9, 'controller', 'a:1', '--rack', 'a=9'), [None, 1, 'a'])

    def test_an_assignor_of_a_client_file_that_the_group_does_not_use_is_noted(self):
        state = ('GROUP COORDINATOR (ID) ASSIGNMENT-STRATEGY STATE #MEMBERS\n'
                 'my app n1:9092 (7) cooperative-sticky Stable 3\n')
        for assignor, noted in ('RoundRobin', True), ('CooperativeSticky', False):
            client = ('group.id=my app\npartition.assignment.strategy='
                      f'org.apache.kafka.clients.consumer.{assignor}Assignor\n')
            self.imported(OFFSETS + CLEAN + state, clients=[client])
            self.assertEqual('decides the partition.assignment.strategy of: my' in self.notes,
                             noted, self.notes)

    def test_only_a_group_that_is_imported_gets_its_client_file(self):
        for group, exists in ('my app', True), ('other', False):
            self.imported(OFFSETS + CLEAN, clients=[f'group.id={group}\n'])
            self.assertEqual(f'group {group} gets the configs' in self.notes, exists, self.notes)
            self.assertEqual('groups that do not exist' in self.notes, not exists, self.notes)

    def test_groups_come_from_each_table(self):
        members = (
            'GROUP CONSUMER-ID GROUP-INSTANCE-ID HOST CLIENT-ID #PARTITIONS ASSIGNMENT\n'
            'fixed f-1 pod-0 /10.0.0.1 f 3 pay_in(0,1), extra(2)\n\n'
            'GROUP COORDINATOR (ID) ASSIGNMENT-STRATEGY STATE #MEMBERS\n'
            'fixed n1:9092 (7) cooperative-sticky Stable 4\n\n'
            'GROUP CONSUMER-ID HOST CLIENT-ID #PARTITIONS CURRENT-EPOCH CURRENT-ASSIGNMENT\n'
            'newer n-1 /10.0.0.1 n 2 5 pay_in:0,1\n'
        )
        scenario = self.imported(OFFSETS + CLEAN + members)
        self.assertEqual(
            [one['consumer'] for one in scenario['clients'] if 'consumer' in one],
            [
                {
                    'name': 'fixed-member',
                    'from': 'latest',
                    'group': 'fixed',
                    'topics': ['extra', 'pay_in'],
                    'static': True,
                    'count': 4,
                    'config': {'partition.assignment.strategy': 'cooperative-sticky'},
                },
                {'name': 'my_app-member', 'group': 'my_app', 'topics': 'pay_in', 'count': 3,
                 'from': 'latest'},
                {
                    'name': 'newer-member',
                    'from': 'latest',
                    'group': 'newer',
                    'topics': 'pay_in',
                    'config': {'group.protocol': 'consumer'},
                },
            ],
        )
        self.assertEqual(scenario['topics'][0], {'name': 'extra', 'partitions': 3})
        self.assertIn('groups without members: idle', self.notes)
        self.assertIn('"my app" is my_app', self.notes)
        self.runs()

    def test_joined_server_properties_are_noted(self):
        for mark in '', '\ufeff':
            joined = ''.join(f'{mark}node.id={id}\nbroker.rack=r{id}\n' for id in (40, 7))
            cluster = self.imported(CLEAN, servers=[joined])['cluster']
            self.assertEqual(cluster['per broker'], [{'broker': 7, 'rack': 'r7'}])
            self.assertIn('the last one holds: node.id, broker.rack', self.notes)

    def test_server_properties_give_racks_controllers_and_configs(self):
        shared = (
            'process.roles=broker,controller\ncontroller.quorum.voters=40@n:9093\n'
            'log.retention.hours=24\nnum.io.threads=8\nmin.insync.replica=2\n'
        )
        scenario = self.imported(
            CLEAN,
            '--rack',
            'b=7',
            servers=[
                f'node.id=40\nbroker.rack=/dc/a\n{shared}replica.lag.time.max.ms=9000\n',
                f'node.id=0\nbroker.rack=${{env:RACK}}\n{shared}',
            ],
        )
        self.assertEqual(
            scenario['cluster'],
            {
                'broker ids': [0, 7, 40],
                'controllers': 1,
                'controller ids': [40],
                'roles': 'combined',
                'config': {'log.retention.hours': 24},
                'elr': False,
                'per broker': [
                    {'broker': 7, 'rack': 'b'},
                    {'broker': 40, 'rack': '_dc_a', 'config': {'replica.lag.time.max.ms': 9000}},
                ],
            },
        )
        self.assertIn('not simulated: min.insync.replica, num.io.threads', self.notes)
        self.assertIn('these brokers are in no rack: 0', self.notes)
        self.runs()

    def test_controllers_keep_their_ids_and_racks(self):
        def cluster(voters, *options):
            own = 'process.roles=controller\nnode.id=1\nbroker.rack=/a\n'
            own += f'controller.quorum.voters={voters}'
            found = self.imported(CLEAN, *options, servers=[own])['cluster']
            self.assertEqual(found['broker ids'], [0, 7, 40])
            return found.get('controller ids'), found.get('controller racks')

        self.assertEqual(cluster('1@a:1,2@b:1', '--rack', 'b=7,2'), ([1, 2], ['_a', 'b']))
        self.assertEqual(cluster('1@a:1,2@b:1'), ([1, 2], ['_a', 'of-controller-2']))
        self.assertIn('until --rack names another: 2', self.notes)
        self.assertEqual(cluster('1@a:1,7@b:1', '--rack', 'b=7'), (None, ['_a', 'b']))
        self.assertIn('1 is controller(1001), 7 is controller(1002)', self.notes)

    def test_client_properties_reach_their_kind(self):
        scenario = self.imported(
            CLEAN,
            clients=[
                'acks=1\nrequest.timeout.ms=5000\nlinger.ms=soon\nclient.id=shop\n',
                'group.id=billing\nenable.auto.commit=FALSE\ngroup.protocol=consumer\nsession.timeout.ms=10000\n',
            ],
        )
        producer, consumer = scenario['clients']
        self.assertEqual(producer['producer']['config'], {'acks': 1, 'request.timeout.ms': 5000})
        self.assertEqual(
            consumer['consumer'],
            {
                'name': 'billing-member',
                'from': 'latest',
                'group': 'billing',
                'topics': 'pay_in',
                'commit': 'after processing',
                'count': 2,
                'config': {'group.protocol': 'consumer'},
            },
        )
        self.assertIn('does not accept: linger.ms', self.notes)
        self.assertIn('conflict with other configs: session.timeout.ms', self.notes)
        self.runs()

    def clients_of(self, *files):
        producer, consumer = self.imported(CLEAN, clients=files)['clients']
        self.assertNotIn('hush', self.printed)
        return producer['producer'].get('config'), consumer['consumer']

    def test_the_configs_that_a_client_logs_are_read(self):
        head = '2026-03-01 10:00:00 INFO [main] o.a.k.c.{0}Config : {0}Config values: \n'
        log = (
            head.format('Producer')
            + '\tacks = 1\ndb LOG: checkpoint\n\trequest.timeout.ms = 5000\n'
            + '\ttransactional.id = null\n'
            + '\tsasl.jaas.config = hush\nINFO env: linger.ms = 77\nDEBUG jwt a.hush = ok\n'
            + head.format('AdminClient')
            + '\trequest.timeout.ms = 1\n'
            + head.format('Consumer')
            + '\tgroup.id = billing\n\tgroup.instance.id = null\n\trequest.timeout.ms = 7000\n'
            + '\tpartition.assignment.strategy = '
            + '[class org.apache.kafka.clients.consumer.CooperativeStickyAssignor]\n'
        )
        for text in log, each_line(log, before='shop-1  | '):
            producer, consumer = self.clients_of(text)
            self.assertEqual(producer, {'acks': 1, 'request.timeout.ms': 5000})
            self.assertEqual((consumer['group'], consumer.get('static')), ('billing', None))
            self.assertEqual(consumer['config']['request.timeout.ms'], 7000)
            self.assertIn('CooperativeSticky', consumer['config']['partition.assignment.strategy'])
        commented = '# ProducerConfig values:\nacks=1\nlinger.ms = 9\n'
        self.assertEqual(self.clients_of(commented, 'group.id=g')[0], {'acks': 1, 'linger.ms': 9})
        other = head.format('Consumer') + '\tgroup.id = audit\n'
        self.refused('several consumers that differ', CLEAN, clients=[log + other])

    def test_connect_and_streams_have_prefixes(self):
        own = 'request.timeout.ms=9000\nproducer.acks=1\nconsumer.max.poll.records=7\n'
        producer, consumer = self.clients_of(own + 'application.id=billing\n')
        self.assertEqual(producer, {'acks': 1, 'request.timeout.ms': 9000})
        self.assertEqual(consumer['group'], 'billing')
        self.assertEqual(consumer['config'], {'max.poll.records': 7, 'request.timeout.ms': 9000})
        producer, consumer = self.clients_of(own + 'group.id=workers\noffset.storage.topic=o\n')
        self.assertEqual((producer, consumer['config']), ({'acks': 1}, {'max.poll.records': 7}))
        self.assertNotEqual(consumer['group'], 'workers')
        self.assertIn("a Connect worker's configs without a prefix", self.notes)
        own = 'group.id=billing\napplication.id=app\nproducer.topic=dlq\nrequest.timeout.ms=9000\n'
        producer, consumer = self.clients_of(own)
        self.assertEqual((producer, consumer['group']), (None, 'billing'))
        self.assertEqual(self.clients_of('producer.override.acks=1', 'group.id=g')[0], {'acks': 1})

    def test_each_form_of_spring_boot_gives_the_same_clients(self):
        for name in 'application.properties', 'application.yml', 'application.env':
            with self.subTest(name):
                producer, consumer = self.clients_of((CLIENTS / name).read_text())
                self.assertEqual(
                    producer, {'acks': 1, 'batch.size': 32768, 'request.timeout.ms': 5000}
                )
                self.assertEqual(
                    consumer['config'], {'heartbeat.interval.ms': 2000, 'request.timeout.ms': 9000}
                )
                self.assertEqual((consumer['group'], consumer['from']), ('billing', 'latest'))
                self.assertEqual(consumer['commit'], 'after processing')
                self.assertEqual(self.notes.count('spring.kafka.bootstrap'), 1)
                self.assertIn('spring.kafka.consumer.session', self.notes)
        self.runs()
        self.refused('0:2: YAML is indented', CLEAN, clients=['spring:\n\tkafka:\n'])
        self.refused('0:4: invalid YAML', CLEAN, clients=['---\nspring.kafka:\n producer:\n  a:1'])
        self.refused('0:1: invalid YAML', CLEAN, clients=['{spring: {kafka: {a: 1}}},'])
        self.refused('100 levels', CLEAN, clients=['spring:\n kafka: &a\n  <<: *a\n'])
        doubling = ''.join(f'a{i + 1}: &a{i + 1} {{x: *a{i}, y: *a{i}}}\n' for i in range(60))
        self.refused('16 MiB', CLEAN, clients=['a0: &a0 1\n' + doubling])
        self.refused('no config of a Kafka client', CLEAN, clients=['app:\n  acks: 1\n'])

    def test_a_topic_with_two_lists_of_configs_has_a_note(self):
        def described(least):
            return (f'Topic: t\tPartitionCount: 1\tReplicationFactor: 2\t'
                    f'Configs: min.insync.replicas={least}\n'
                    '\tTopic: t\tPartition: 0\tLeader: 1\tReplicas: 1,2\tIsr: 1,2\n')
        for second in 1, 2:
            self.imported(described(2) + described(second))
            self.assertEqual('lists of configs' in self.notes, second != 2)

    def test_acks_is_read_however_it_is_typed(self):
        group = 'group.id=billing'
        for text in (
            'export SPRING_KAFKA_PRODUCER_ACKS=1\n',
            '- SPRING_KAFKA_PRODUCER_ACKS=1\n',
            'services:\n  app:\n    environment:\n      - SPRING_KAFKA_PRODUCER_ACKS=1\n',
            'app:\n  environment:\n  - "SPRING_KAFKA_PRODUCER_ACKS=1"\n  - SPRING_KAFKA_X=1\n',
            'export SPRING_KAFKA_PRODUCER_ACKS=0\nSPRING_KAFKA_PRODUCER_ACKS=1\n',
            'SPRING_KAFKA_PRODUCER_ACKS=1\nspring.kafka.producer.acks=0\n',
            'myAcks: 1_\nspring.kafka:\n producer.acks: ${my-acks:0}\n',
            'spring: {kafka: {producer: {acks: "1"}}}',
            'version: @project.version@\nspring.kafka:\n producer.acks: 1\n',
            'a: &a {acks: 1}\nb: &b {acks: 0}\nspring.kafka.producer:\n <<: [*a, *b]\n',
            'a: &a {acks: 0}\nspring.kafka.producer:\n acks: 1\n <<: *a\n',
            'sasl.password=hush\\\nrequest.required.acks=1\n',
            'spring.kafka:\n jaas:\n  x\n  password="hush"\n producer:\n  acks:\n   1\n',
        ):
            self.assertEqual(self.clients_of(text, group)[0]['acks'], 1, text)

    def test_a_fractional_linger_and_a_placeholder_without_value(self):
        producer, _ = self.clients_of('queue.buffering.max.ms=0.5\nacks=${ACKS}', 'group.id=g')
        self.assertEqual(producer['linger.ms'], 1)
        self.assertIn('no value in the file: acks', self.notes)

    def test_spring_hands_its_configs_for_streams_to_both_clients(self):
        plain = 'request.timeout.ms=9000\nproducer.acks=1\nmain.consumer.max.poll.records=7\n'
        spring = each_line(plain.replace('7', '${N:7}'), 'spring.kafka.streams.properties.')
        expected = self.clients_of(plain + 'application.id=app')
        self.assertEqual((expected[0]['acks'], expected[1]['group']), (1, 'app'))
        for name in ('spring.kafka.streams.application-id=app', 'spring.application.name=app',
                     'SPRING_APPLICATION_NAME=${NAME:app}',
                     'SPRING_KAFKA_STREAMS_APPLICATIONID=${NAME:app}'):
            self.assertEqual(self.clients_of(spring + name), expected, name)
        self.clients_of(spring + 'spring.kafka.consumer.group-id=other')
        self.assertIn('spring.kafka.streams beside other clients', self.notes)
        shared = each_line('group.id=g\nrequest.timeout.ms=9000', 'spring.kafka.properties.')
        self.assertEqual(self.clients_of(shared + 'spring.kafka.streams.auto-startup=false'),
                         self.clients_of(shared))

    def test_a_group_without_known_topics_is_kept_if_a_client_file_names_it(self):
        state = CLEAN + 'GROUP COORDINATOR (ID) ASSIGNMENT-STRATEGY STATE #MEMBERS\n'
        state += 'g n1:9092 (7) range Stable 5\n'
        self.assertEqual(self.groups(state), [])
        self.assertIn('--describe --offsets shows them: g', self.notes)
        member = self.imported(state, clients=['group.id=g'])['clients'][1]['consumer']
        self.assertEqual((member['count'], member['topics']), (5, 'pay_in'))

    def test_the_messages_of_the_tools_are_no_stray_lines(self):
        self.imported(CLEAN + "Consumer group 'old' has no active members.\n"
                      + 'Proposed partition reassignment configuration\n'
                      + reassignment(('pay_in', 0, [7, 0])),
                      clients=['acks=1\nsasl.username=me\npartitioner=murmur2_random'])
        self.assertNotIn('describe nothing', self.notes)
        self.assertIn('not simulated: partitioner', self.notes)

    def test_spring_takes_yes_for_true(self):
        text = 'spring.kafka.consumer.group-id=g\nspring.kafka.consumer.enable-auto-commit='
        self.assertEqual(self.clients_of(text + 'yes'), self.clients_of(text + 'true'))

    def test_librdkafka_has_its_own_names_and_defaults(self):
        producer, consumer = self.clients_of((CLIENTS / 'librdkafka.properties').read_text())
        shared = {
            'reconnect.backoff.ms': 100,
            'reconnect.backoff.max.ms': 10000,
            'socket.connection.setup.timeout.ms': 30000,
        }
        timeouts = {'linger.ms': 50, 'delivery.timeout.ms': 5000, 'request.timeout.ms': 4950}
        writes = {'acks': 1, 'enable.idempotence': False, 'send.buffer.bytes': -1}
        self.assertEqual(producer, shared | timeouts | writes)
        reads = {'auto.offset.reset': 'earliest', 'isolation.level': 'read_committed'}
        reads['receive.buffer.bytes'] = -1
        self.assertEqual(consumer['config'], shared | reads | {'request.timeout.ms': 60000})
        self.assertIn('something else in librdkafka: request.timeout.ms', self.notes)
        self.assertEqual(self.notes.count('queue.buffering.max.messages'), 1)
        self.runs()
        producer, _ = self.clients_of('message.timeout.ms=0', 'sasl.username=hush\nacks=1')
        self.assertEqual(producer['delivery.timeout.ms'], 2**31 - 1)

    def test_socket_buffers_stay_with_their_kind_of_client(self):
        producer, consumer = self.clients_of(
            'acks=1\nsend.buffer.bytes=500000\nreceive.buffer.bytes=32768',
            'group.id=g\nsend.buffer.bytes=131072\nmax.poll.records=2',
        )
        self.assertEqual(producer['send.buffer.bytes'], 500000)
        self.assertEqual(consumer['config'], {'max.poll.records': 2})
        for given, size in (0, -1), (9000, 9000):
            text = f'request.required.acks=1\nsocket.send.buffer.bytes={given}'
            self.assertEqual(self.clients_of(text)[0]['send.buffer.bytes'], size)

    def test_the_file_of_a_group_overrides_that_of_all_consumers(self):
        _, consumer = self.clients_of('group.id=g\nmax.poll.records=1', 'max.poll.records=2')
        self.assertEqual(consumer['config'], {'max.poll.records': 1})
        self.assertIn('names a group decides its: max.poll.records', self.notes)

    def test_the_java_client_ignores_a_name_of_librdkafka(self):
        producer, _ = self.clients_of('key.serializer=a.B\nrequest.required.acks=1\n')
        self.assertIsNone(producer)
        self.assertIn('not simulated: key.serializer, request.required.acks', self.notes)

    def test_a_reassignment_that_only_adds_replicas_is_named(self):
        self.imported('Topic: t Partition: 0 Leader: 1 Replicas: 1,2,3 Isr: 1 '
                      'Adding Replicas: 2,3 Removing Replicas:\n'
                      'Topic: t Partition: 1 Leader: 2 Replicas: 2 Isr: 2\n')
        self.assertIn('reassignments in progress have completed: t-0', self.notes)
        self.assertNotRegex(self.notes, 'no reassignment|under-replicated')

    def test_no_secret_is_copied_or_printed(self):
        secrets = (
            'sasl.jaas.config=a.PlainLoginModule required\n  username="u"\n  password="hush1";\n'
            'ssl.key.password=77001\nssl.keystore.key=-----BEGIN PRIVATE KEY-----\nMIhush2+a/b==\n'
            'hush3.word\nlistener.name.x.ssl.keystore.password=hush4\nvendor.api.key=hush5\n'
            'basic.auth.user.info=u:hush6\nclient.id=hush7\ncompression.type=hush8\n'
            'listener.name.x.plain.sasl.jaas.config=a.M required password="a\nhush.b=c";\n'
        )
        self.imported(
            '$ KAFKA_OPTS=-Dpassword=hush9 kafka-topics\n'
            + CLEAN.replace('Configs: ', 'Configs: vendor.key=hush10,'),
            servers=['broker.id=7\n' + secrets],
            clients=['acks=all\n' + secrets],
        )
        self.assertNotRegex(self.printed, 'hush|77001')
        self.assertIn('all security configs', self.notes)

    def test_topics_can_be_selected_and_read_from_stdin(self):
        text = (
            CLEAN + CLEAN.replace('pay_in', 'other') + CLEAN.replace('pay_in', '__consumer_offsets')
        )
        done = self.logarium(
            'scenario',
            'import',
            '--describe',
            '-',
            '--topic',
            'pay*',
            '--out',
            'mine.json',
            text=text,
        )
        self.assertEqual(
            done.stdout, 'mine.json: brokers: 3, topics: 2, partitions: 4, groups: 1\n'
        )
        self.assertIn('--topic does not select: other', done.stderr)
        self.assertIn('mine: pass', self.logarium('run', 'mine.json').stdout)

    def test_damaged_input_is_refused_with_its_line(self):
        many = ''.join(f'Topic: t Partition: {i} Replicas: {i}\n' for i in range(101))
        for message, text in (
            ('describe0: there is no output of kafka-topics', 'acks=all\n'),
            ('describe0: there is no output of kafka-topics', ''),
            ('describe0:3: the replicas of pay_in-1 are cut off', CLEAN[: CLEAN.index('7,40') + 1]),
            ('describe0:3: the replicas of pay_in-1 are cut off', CLEAN[: CLEAN.index('7,40') + 3]),
            ('describe0:3: pay_in-1 has no replicas', CLEAN[: CLEAN.index('Replicas: 7')]),
            (
                ':2: pay_in-0 has a replica that is no number',
                CLEAN.replace('40,0\tIsr', '40,x\tIsr'),
            ),
            (':2: pay_in-0 has a replica twice', CLEAN.replace('40,0\tIsr', '40,40\tIsr')),
            (
                ':1: t-0 has more than 32 replicas',
                reassignment(('t', 0, list(range(33)))).replace('\n', ''),
            ),
            (":1: a topic's name", CLEAN.replace('pay_in', '<redacted>')),
            (':1: PartitionCount must be', CLEAN.replace('Count: 2', 'Count: 100001')),
            (':1: ReplicationFactor must be', CLEAN.replace('Factor: 2', 'Factor: 33')),
            (
                ':2: a partition must be a number',
                CLEAN.replace('Partition: 0', 'Partition: 100000'),
            ),
            (
                'more than the limit of 100000',
                CLEAN + HEAD.replace('pay_in', 'b').replace('t: 2', 't: 99999'),
            ),
            (
                'more than 20000 topics',
                ''.join(HEAD.replace('pay_in', f't{i}') for i in range(20001)),
            ),
            ('at most 100 brokers', many),
            (':4: the reassignment is not valid JSON', CLEAN + '{"version":1,"partitions":['),
            (':1: a partition needs', '{"partitions":[{"topic":"t","partition":0}]}'),
            (':1: this table has no column GROUP', 'TOPIC PARTITION CURRENT-OFFSET\n'),
            ('there is no topic to import', CLEAN.replace('pay_in', '__consumer_offsets')),
            ('larger than 32 MiB', b' ' * ((32 << 20) + 1)),
        ):
            with self.subTest(message):
                self.refused(message, text)

    def test_wrong_options_are_refused(self):
        self.refused('--topic nothing: there is no such topic', CLEAN, '--topic', 'nothing')
        self.refused('expected NAME=ID,ID', CLEAN, '--rack', '7=a')
        self.refused('broker 7 is named twice', CLEAN, '--rack', 'a=7', '--rack', 'b=7')
        self.refused('--observe requires --bootstrap-server', CLEAN, '--observe', '1s')
        self.refused('missing: there is no such file', CLEAN, '--describe', 'missing')
        self.refused('no config of a Kafka server', CLEAN, servers=['acks=all\n'])
        self.refused('node.id is not a number', CLEAN, servers=['node.id=one\n'])
        self.refused('no config of a Kafka client', CLEAN, clients=['node.id=1\n'])
        self.assertIn('--bootstrap-server', self.logarium('scenario', 'import', code=3).stderr)
        self.logarium(*self.arguments(CLEAN, '--out', 'missing/x.json'), code=4)


if __name__ == '__main__':
    unittest.main()
