#!/usr/bin/env python3
"""`scenario import` keeps each node's roles, and names what it cannot keep. Finds the program in
$LOGARIUM."""

import itertools
import re
import unittest

import import_test
from import_test import CLEAN, reassignment

VOTERS = 'controller.quorum.voters=0@a:1,7@b:1,100@c:1\n'
OFFSETS = CLEAN.replace('pay_in', '__consumer_offsets')


class Nodes(unittest.TestCase):
    setUp, logarium = import_test.Import.setUp, import_test.Import.logarium
    arguments, imported = import_test.Import.arguments, import_test.Import.imported

    def test_offsets_of_a_topic_that_no_member_reads_are_named(self):
        group = ('GROUP TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG CONSUMER-ID HOST '
                 'CLIENT-ID\nmix pay_in 0 9 9 0 c-1 /10.0.0.1 c\nmix old 0 5 900 895 - - -\n')
        self.imported(CLEAN + group)
        self.assertIn('offsets of topics that no member of the group reads: old of mix', self.notes)

    def test_a_voter_with_only_the_controller_role_is_no_broker(self):
        files = [f'{VOTERS}node.id={node}\nprocess.roles={roles}\nbroker.rack={rack}\n'
                 for node, roles, rack in ((0, 'broker,controller', 'a'),
                                           (7, 'broker,controller', 'b'), (100, 'controller', 'c'))]
        for servers in itertools.permutations(files):
            cluster = self.imported(CLEAN, servers=servers)['cluster']
            self.assertEqual(cluster['broker ids'], [0, 7, 40])
            self.assertEqual(cluster['controller racks'], ['a', 'b', 'c'])

    def test_the_configs_that_a_server_logs_are_read_like_its_file(self):
        given = {'node.id': '7', 'process.roles': 'broker,controller', 'min.insync.replicas': '2',
                 'controller.quorum.voters': '0@a:1,7@b:1,40@c:1', 'log.cleanup.policy': 'compact'}
        lists = ('process.roles', 'controller.quorum.voters', 'log.cleanup.policy')
        log = '[2026-01-01] INFO KafkaConfig values: \n\tbroker.rack = null\n'
        log += '\tssl.principal.mapping.rules = RULE:a,\nDEFAULT\n' + ''.join(
            f'\t{name} = ' + (f'[{value.replace(",", ", ")}]' if name in lists else value) + '\n'
            for name, value in given.items()
        ) + '\tzookeeper.connect = null\n (kafka.server.KafkaConfig)\n'
        log += 'INFO ProducerConfig values: \n\tconnections.max.idle.ms = 5400\n'
        file = ''.join(f'{name}={value}\n' for name, value in given.items())
        self.assertEqual(self.imported(CLEAN, servers=[log]), self.imported(CLEAN, servers=[file]))

    def test_several_servers_in_one_text(self):
        configs = [{'broker.id': node, 'broker.rack': rack, 'min.insync.replicas': 3}
                   for node, rack in ((0, 'a'), (7, 'b'), (40, 'c'))]
        files = [''.join(f'{k}={v}\n' for k, v in one.items()) for one in configs]
        logs = [['INFO KafkaConfig values: ', *(f'\t{k} = {v}' for k, v in one.items()),
                 '\tnode.id = -1', ' (kafka.server.KafkaConfig)'] for one in configs]
        forms = (
            ''.join(f'==> {i}/server.properties <==\n{file}\n' for i, file in enumerate(files)),
            ''.join(f'Dec 01 10:00:00 k1 kafka[812]: {line}\n' for log in logs for line in log),
            ''.join(f'kafka-{i}  | {line}\n' for row in zip(*logs) for i, line in enumerate(row)),
            ''.join(f'All configs for broker {one["broker.id"]} are:\n'
                    '  log.retention.ms=null sensitive=false synonyms={}\n'
                    + ''.join(f'  {k}={one[k]} sensitive=false synonyms={{DEFAULT_CONFIG:{k}=1}}\n'
                              for k in ('broker.rack', 'min.insync.replicas')) for one in configs))
        expected = self.imported(CLEAN, servers=files)
        self.assertEqual([one['rack'] for one in expected['cluster']['per broker']],
                         ['a', 'b', 'c'])
        for text in forms:
            self.assertEqual(self.imported(CLEAN, servers=[text]), expected, text)

    def test_what_chats_and_wikis_add_to_properties(self):
        expected = self.imported(CLEAN, clients=['acks=0\nlinger.ms=9\n'])
        for text in ('```acks=0\nlinger.ms=9```',
                     'See:\n```properties\nacks=0\nlinger.ms=9```\nThanks',
                     '{code:java}acks=0\nlinger.ms=9{code}',
                     '{noformat}\nacks=0\nlinger.ms=9\n{noformat}',
                     '\u00a0 acks=0\n\u200blinger.ms\u00a0=\u00a09', '`acks=0`\n`linger.ms=9`',
                     'INFO ProducerConfig values: \n\n\tacks = 0\n\n\tlinger.ms = 9\n',
                     'acks=0\nINFO ProducerConfig values: \n\tlinger.ms = 9\n',
                     'acks=0\n# ```\n```linger.ms=9```\n# ```\n',
                     'sasl.jaas.config=a \\\n b;\nacks=0\n'
                     'x|ProducerConfig values:\n\tlinger.ms = 9',
                     '\tgroup.id = null\n10:00:00,1 | INFO | ProducerConfig values: \n\tacks = 0\n'
                     '\tlinger.ms = 9\n10:00:00,2 | INFO | AdminClientConfig values: \n'
                     '\tretries = 1'):
            self.assertEqual(self.imported(CLEAN, clients=[text]), expected, text)
            self.assertNotIn('not named like a config', self.notes)

    def test_a_config_behind_other_text_is_named(self):
        self.imported(CLEAN, clients=['linger.ms=9\n1) hush acks=0\n'])
        self.assertIn('configs with other text before them on their line: acks', self.notes)
        self.assertNotIn('hush', self.printed)
        log = 'acks = 0\nssl.key.password hush = 3\nINFO ProducerConfig values:\n\tlinger.ms = 9\n'
        self.imported(CLEAN, clients=[log])
        self.assertIn('"Config values:": acks', self.notes)
        self.assertNotIn('hush', self.printed)

    def test_a_consumer_keeps_the_rack_of_a_broker_and_no_other(self):
        def config(rack):
            clients = self.imported(CLEAN, '--rack', 'a=0', '--rack', 'b=7,40',
                                    clients=[f'group.id=g\nclient.rack={rack}\n'])['clients']
            return clients[-1]['consumer'].get('config', {})
        self.assertEqual(config('b'), {'client.rack': 'b'})
        self.assertEqual(config('hush'), {})
        self.assertIn('left out: client.rack', self.notes)
        self.assertNotIn('hush', self.printed)

    def test_a_rack_aware_producer_keeps_its_rack(self):
        def config(rack):
            given = f'partitioner.rack.aware=true\nclient.rack={rack}\n'
            clients = self.imported(CLEAN, '--rack', 'a=0', '--rack', 'b=7,40',
                                    clients=[given])['clients']
            return clients[0]['producer'].get('config', {})
        self.assertEqual(config('b'), {'client.rack': 'b', 'partitioner.rack.aware': True})
        self.assertEqual(config('hush'), {})
        self.assertIn('conflict with other configs: partitioner.rack.aware', self.notes)

    def test_what_is_lost_or_added_has_a_note(self):
        self.imported(CLEAN, clients=['[producer]\nacks=1\nrequest.timeout.ms=5000\n'
                                      '[consumer]\nrequest.timeout.ms=9000\n'])
        self.assertIn('the last one holds: request.timeout.ms', self.notes)
        self.imported(CLEAN, clients=['spring.kafka.consumer.group-id=${GROUP}\n'])
        self.assertIn('has no value in the file: group.id', self.notes)
        for index, noted in (1, False), (2, True):
            self.imported(reassignment(('pay_in', index, [0, 7])) + '\n' + CLEAN)
            self.assertEqual('only a reassignment names' in self.notes, noted)

    def test_an_assumed_group_does_not_subscribe_to_internal_topics(self):
        self.imported(CLEAN + OFFSETS)
        self.assertNotIn('subscriptions', self.notes)

    def test_a_coordinator_that_is_not_kept_is_named(self):
        group = ('\nGROUP TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG CONSUMER-ID HOST '
                 'CLIENT-ID\ng pay_in 0 5 6 1 m /h m\n\n'
                 'GROUP  COORDINATOR (ID)  ASSIGNMENT-STRATEGY  STATE   #MEMBERS\n'
                 'g      k:9092 ({})        range                Stable  1\n')
        for offsets, broker, noted in ('', 7, True), (OFFSETS, 7, False), (OFFSETS, 0, True):
            self.imported(CLEAN + offsets + group.format(broker))
            self.assertEqual(f'broker {broker} of g' in self.notes, noted)

    def test_config_files_may_be_quoted_or_fenced(self):
        server = 'broker.id=7\nmin.insync.replicas=2\n'
        client = 'spring.kafka:\n  producer:\n    acks: 1\n'
        clean = self.imported(CLEAN, servers=[server], clients=[client]), self.notes
        self.assertNotEqual(clean[0], self.imported(CLEAN))
        for paste in (lambda text: f'```yaml\n{text}```', lambda text: re.sub('(?m)^', '> ', text),
                      lambda text: re.sub('(?m)^', '>> ', f'```\n{text}```').replace('\n', '\r\n')):
            found = self.imported(CLEAN, servers=[paste(server)], clients=[paste(client)])
            self.assertEqual((found, self.notes), clean)

    def test_prose_around_a_code_block_sets_nothing(self):
        clean = self.imported(CLEAN, clients=['acks=1\n'])
        for text in ('```\nacks=1\n```\n\nacks is my question.\n',
                     '1. Config:\n   ~~~properties\n   acks=1\n   ~~~\n'):
            self.assertEqual(self.imported(CLEAN, clients=[text]), clean)
            self.assertIn('the text outside the code blocks', self.notes)

    def test_an_assignor_that_is_not_simulated_conflicts_with_nothing(self):
        self.imported(CLEAN, clients=['group.id=g\npartition.assignment.strategy=com.acme.Own\n'])
        self.assertIn('does not accept: partition.assignment.strategy', self.notes)

    def test_an_input_is_not_overwritten(self):
        (self.folder / 'in.txt').write_text(CLEAN)
        self.logarium('scenario', 'import', '--describe', 'in.txt', '--out', './in.txt', code=3)
        self.assertEqual((self.folder / 'in.txt').read_text(), CLEAN)


class SeveralDescriptions(unittest.TestCase):
    setUp, logarium = import_test.Import.setUp, import_test.Import.logarium
    arguments, imported = import_test.Import.arguments, import_test.Import.imported

    def test_a_recreated_topic_has_only_its_own_partitions(self):
        old = CLEAN.replace('3kQ-x_9TRw2', 'a' * 22)
        for topic_id, partitions, note in ('b', 1, 'one name'), ('a', 2, 'partition counts'):
            head = import_test.HEAD.replace('3kQ-x_9TRw2', topic_id * 22)
            new = head.replace('Count: 2', 'Count: 1') + import_test.FIRST
            self.assertEqual(len(self.imported(old + new)['topics'][0]['assignment']), partitions)
            self.assertIn(note, self.notes)

    def test_one_line_with_elr_shows_that_the_cluster_has_them(self):
        shown = import_test.FIRST.replace('\n', '\tElr: \tLastKnownElr: \n')
        for lines in shown + import_test.SECOND, import_test.SECOND + shown:
            self.assertNotIn('elr', self.imported(import_test.HEAD + lines)['cluster'])
            self.assertIn('are on, though some lines do not show them', self.notes)
        self.assertIs(self.imported(CLEAN)['cluster']['elr'], False)


if __name__ == '__main__':
    unittest.main()
