#!/usr/bin/env python3
"""`scenario import` reads Strimzi's resources, Bitnami's Helm values and other YAML with configs.
Finds the program in $LOGARIUM."""

import json
import textwrap
import unittest

import import_test

ORDERS = """Topic: orders\tPartitionCount: 1\tReplicationFactor: 3\tConfigs:
\tTopic: orders\tPartition: 0\tLeader: {0}\tReplicas: {0},{1},{2}\tIsr: {0},{1},{2}
"""
KAFKA = """kind: Kafka
metadata: {name: prod}
spec:
  kafka:
    replicas: 5
    config:
      min.insync.replicas: "2"
      "offsets.topic.replication.factor": 1  # for now
      ssl.keystore.password: hush
  cruiseControl:
    config: {replica.lag.time.max.ms: 1}
"""
TOPIC = """kind: KafkaTopic
metadata: {name: pay-in, labels: {strimzi.io/cluster: prod}}
spec:
  topicName: pay_in
  partitions: 4
  replicas: 2
  config: {min.insync.replicas: 1, unclean.leader.election.enable: true}
"""
SHARED = {'min.insync.replicas': 2, 'offsets.topic.replication.factor': 1}


def pool(name, roles, replicas=3, more=''):
    return (f'kind: KafkaNodePool\nmetadata: {{name: {name}}}\n'
            f'spec: {{replicas: {replicas}, roles: [{roles}]}}\n{more}')


def documents(*texts):
    return '---\n'.join(texts)


class Case(unittest.TestCase):
    setUp, logarium = import_test.Import.setUp, import_test.Import.logarium
    arguments, imported = import_test.Import.arguments, import_test.Import.imported
    refused, runs = import_test.Import.refused, import_test.Import.runs

    def cluster(self, *texts, ids=(0, 1, 2)):
        cluster = self.imported(ORDERS.format(*ids), servers=texts)['cluster']
        self.assertNotIn('hush', self.printed)
        return cluster

    def nodes(self, *texts, **more):
        cluster = self.cluster(*texts, **more)
        return cluster['broker ids'], cluster.get('controller ids'), cluster.get('roles')


class Strimzi(Case):
    def test_only_the_kafka_section_configures_the_brokers(self):
        connect = 'kind: KafkaConnect\nspec: {config: {request.timeout.ms: 5}}\n'
        self.assertEqual(self.cluster(documents(TOPIC, KAFKA, connect))['config'], SHARED)
        self.assertIn('other kinds: KafkaConnect', self.notes)

    def test_a_list_of_kubectl_and_several_files_are_the_same(self):
        parts = [KAFKA, pool('both', 'controller, broker'), TOPIC]
        items = ''.join('-' + textwrap.indent(one, '  ')[1:] for one in parts)
        wanted = self.imported(ORDERS.format(0, 1, 2), servers=[documents(*parts)])
        blocks = ''.join(f'Then:\n```yaml\n{one}```\n' for one in parts)
        for files in (parts, parts[::-1], [f'kind: List\nitems:\n{items}'], [''.join(parts)],
                      [blocks], ['$ cat *.yaml\n' + documents(*parts)],
                      [pool('both', 'broker', 9), *parts]):
            self.assertEqual(self.imported(ORDERS.format(0, 1, 2), servers=files), wanted)

    def test_pools_give_the_nodes(self):
        separate = KAFKA, pool('data', 'broker'), pool('meta', 'controller')
        self.assertEqual(self.nodes(KAFKA), ([0, 1, 2, 3, 4], None, None))
        self.assertEqual(self.nodes(*separate), ([0, 1, 2], [3, 4, 5], None))
        self.assertIn('node ids: 0 1 2 in data, 3 4 5 in meta', self.notes)
        self.assertEqual(self.nodes(*separate, ids=(3, 4, 5)), ([3, 4, 5], [0, 1, 2], None))
        self.assertEqual(self.cluster(KAFKA, pool('a', 'controller, broker'))['roles'], 'combined')

    def test_a_status_has_the_ids(self):
        meta = pool('meta', 'controller', more='status: {nodeIds: [7, 8, 9]}\n')
        self.assertEqual(self.nodes(meta, pool('data', 'broker', 2)), ([0, 1, 2], [7, 8, 9], None))
        self.assertIn('no pool has them: 2', self.notes)

    def test_zookeeper_counts_until_the_migration_is_over(self):
        old = KAFKA + '  zookeeper: {replicas: 5}\n'
        cluster = self.cluster(old)
        self.assertEqual((cluster['metadata'], cluster['zookeepers']), ('zookeeper', 5))
        migrated = old.replace('prod}', 'prod, annotations: {strimzi.io/kraft: enabled}}')
        self.assertNotIn('metadata', self.cluster(migrated))

    def test_declared_topics_need_no_description(self):
        bare = 'kind: KafkaTopic\nmetadata: {name: bare}\n'
        other = TOPIC.replace('prod', 'test').replace('pay_in', 'elsewhere')
        (self.folder / 'all.yaml').write_text(documents(KAFKA, TOPIC, bare, other))
        self.logarium('scenario', 'import', '--server-properties', 'all.yaml',
                      '--out', 'imported.json')
        text = (self.folder / 'imported.json').read_text()
        topics = json.loads(text[text.index('\n{'):])['topics']
        self.assertEqual(
            [(one['name'], one.get('partitions', 1), one['replication.factor']) for one in topics],
            [('bare', 1, 1), ('pay_in', 4, 2)])
        self.assertEqual(topics[1]['config']['min.insync.replicas'], 1)
        self.runs()

    def test_a_description_has_the_replicas(self):
        topic, = self.imported(ORDERS.format(0, 1, 2),
                               servers=[TOPIC.replace('pay_in', 'orders')])['topics']
        self.assertEqual(topic['assignment'], [[0, 1, 2]])
        self.assertIn('not as declared, in: orders', self.notes)

    def test_placement_over_racks_is_named_as_an_assumption(self):
        def story(topic):
            return self.imported(ORDERS.format(0, 1, 2), '--rack', 'a=0,1', '--rack', 'b=2',
                                 servers=[topic])['story']
        self.assertIn('spread over the racks', story(TOPIC))
        self.assertNotIn('racks', story(TOPIC.replace('pay_in', 'orders')))

    def test_a_snippet_and_confluents_resource_are_read_alike(self):
        confluent = ('kind: Kafka\nspec:\n  replicas: 5\n  configOverrides:\n    server: '
                     '[min.insync.replicas=2, offsets.topic.replication.factor=1, node.id=7]\n')
        for text in KAFKA[KAFKA.index('spec:'):], confluent:
            self.assertEqual(self.cluster(text), self.cluster(KAFKA))

    def test_what_is_ambiguous_is_refused(self):
        for message, text in (('several resources', documents(KAFKA, KAFKA)),
                              ('for the topic pay_in', documents(TOPIC, TOPIC)),
                              ('replicas is not a number', pool('a', 'broker', 'three')),
                              ('neither the role', pool('a', 'brokers')),
                              ('at most', pool('a', 'broker', 2000000000)),
                              ('invalid YAML', KAFKA + ' x: [')):
            self.refused(message, ORDERS.format(0, 1, 2), servers=[text])


class Bitnami(Case):
    VALUES = """extraConfigYaml: {min.insync.replicas: 2}
controller:
  controllerOnly: true
  extraConfig: |
    broker.session.timeout.ms=18000
broker:
  replicaCount: 3
  extraConfig: |
    broker.session.timeout.ms=6000
  extraEnvVars:
    - {name: KAFKA_CFG_OFFSETS_TOPIC_REPLICATION_FACTOR, value: "1"}
provisioning:
  enabled: true
  topics:
    - {name: metrics, config: {min.insync.replicas: 1}}
"""

    def test_each_section_has_its_servers(self):
        flux = 'kind: HelmRelease\nspec:\n  values:\n' + textwrap.indent(self.VALUES, '    ')
        for text in self.VALUES, 'kafka:\n' + textwrap.indent(self.VALUES, '  '), flux:
            scenario = self.imported(ORDERS.format(100, 101, 102), servers=[text])
            cluster = scenario['cluster']
            self.assertEqual(cluster['config'], {**SHARED, 'broker.session.timeout.ms': 18000})
            self.assertEqual(cluster['controller ids'], [0, 1, 2])
            self.assertEqual(scenario['topics'][0]['replication.factor'], 1)

    def test_later_values_override_earlier_ones(self):
        files = self.VALUES, 'broker: {replicaCount: 4}\n', 'controller: {resources: {cpu: 1}}\n'
        for texts in files, [documents(*files)]:
            cluster = self.cluster(*texts, ids=(100, 101, 102))
            self.assertEqual((cluster['brokers'], cluster['controller ids']), (4, [0, 1, 2]))
            self.assertEqual(cluster['config'], {**SHARED, 'broker.session.timeout.ms': 18000})

    def test_later_values_apply_to_earlier_topics_and_replace_texts_and_lists(self):
        later = ('provisioning: {replicationFactor: 2}\nbroker:\n  extraEnvVars:\n'
                 '    - {name: OTHER, value: "1"}\ncontroller: {extraConfig: "num.partitions=2"}\n')
        scenario = self.imported(ORDERS.format(100, 101, 102), servers=[self.VALUES, later])
        self.assertEqual(scenario['topics'][0]['replication.factor'], 2)
        self.assertEqual(scenario['cluster']['config'], {'min.insync.replicas': 2})

    def config(self, *texts):
        return self.cluster(*texts, ids=(100, 101, 102))['config']

    def test_an_overlay_may_clear_a_list_or_set_nothing_of_kafka(self):
        config = self.config(self.VALUES, 'broker: {extraEnvVars: []}', 'resources: {cpu: 1}',
                             'extraConfigYaml: {min.insync.replicas: null}')
        self.assertEqual(config, {'broker.session.timeout.ms': 18000})
        self.assertIn('values without a config of Kafka', self.notes)
        self.assertNotIn('placeholder', self.notes)

    def test_other_files_between_values_keep_their_turn(self):
        for last, expected in (('broker: {replicaCount: 4}', 3),
                               ('extraConfigYaml: {min.insync.replicas: 1}', 1)):
            config = self.config(self.VALUES, 'min.insync.replicas=3\n', last)
            self.assertEqual(config['min.insync.replicas'], expected)

    def test_the_values_of_other_charts_stay_out(self):
        def release(name, values):
            return f'kind: HelmRelease\nmetadata: {{name: {name}}}\nspec: {{values: {values}}}\n'
        kafka = '{replicaCount: 5, zookeeper: {enabled: true}}'
        for texts, brokers in (
                ([documents(release('kafka', kafka), release('app', '{replicaCount: 4}'))], 5),
                ([release('kafka', kafka), release('kafka', '{replicaCount: 4}')], 4),
                ([f'kafka: {kafka}', 'replicaCount: 4\nkafka: {replicaCount: 6}'], 6)):
            self.assertEqual(self.cluster(*texts)['brokers'], brokers)

    def test_an_older_chart_has_one_section(self):
        old = 'replicaCount: 5\noffsetsTopicReplicationFactor: 1\n'
        cluster = self.cluster(old + 'zookeeper: {enabled: true}\n')
        self.assertEqual((cluster['brokers'], cluster['zookeepers'], cluster['config']),
                         (5, 1, {'offsets.topic.replication.factor': 1}))
        self.assertEqual(self.cluster(old + 'kraft: {enabled: true}\n')['roles'], 'combined')

    def test_the_configs_of_no_node_get_a_note(self):
        self.assertNotIn('config', self.cluster('broker: {extraConfig: "min.insync.replicas=2"}'))
        self.assertIn('a pool without nodes: broker', self.notes)

    def test_controllers_are_brokers_by_default(self):
        self.assertEqual(self.cluster('controller: {replicaCount: 3}')['roles'], 'combined')


class Overrides(Case):
    def test_a_later_file_without_an_id_overrides_every_broker(self):
        own, shared = 'node.id=1\nmin.insync.replicas=2\n', 'KAFKA_MIN_INSYNC_REPLICAS=3\n'
        self.assertEqual(self.cluster(own, shared)['config'], {'min.insync.replicas': 3})
        self.assertIn('the last one holds: min.insync.replicas', self.notes)

    def test_a_dockerfile_may_leave_out_the_equals_sign(self):
        text = 'FROM kafka\nENV KAFKA_NUM_IO_THREADS=8\nENV KAFKA_MIN_INSYNC_REPLICAS 2\n'
        self.assertEqual(self.cluster(text)['config']['min.insync.replicas'], 2)

    def test_a_dockerfile_counts_as_its_last_stage(self):
        stages = ('FROM kafka AS base\nENV KAFKA_MIN_INSYNC_REPLICAS=2\nFROM base AS test\n'
                  'ENV KAFKA_UNCLEAN_LEADER_ELECTION_ENABLE=true\n')
        self.assertEqual(len(self.cluster(stages)['config']), 2)
        self.assertEqual(self.cluster(stages + 'FROM base\n')['config'], {'min.insync.replicas': 2})

    def test_a_spring_profile_is_left_out_wherever_it_stands(self):
        dev = 'spring:\n  config.activate.on-profile: dev\n  kafka.producer.acks: 0\n'
        base = 'spring:\n  kafka.producer.retries: 5\n'
        for texts, acks in (((dev, base), None), ((base, dev), None), ((dev,), 0),
                            ((dev.replace('dev', '"!test"'), base), 0),
                            ((dev.replace('dev', 'default'), dev.replace('0', '1')), 0)):
            scenario = self.imported(ORDERS.format(0, 1, 2), clients=[documents(*texts)])
            self.assertEqual(scenario['clients'][0]['producer']['config'].get('acks'), acks)


class OtherYaml(Case):
    def test_quotes_and_comments_are_no_part_of_a_config(self):
        configs = KAFKA[KAFKA.index('      min.'):KAFKA.index('  cruise')]
        for text in configs, f'configurationOverrides:\n{configs}':
            self.assertEqual(self.cluster(text + '      min.insync.replica: 3\n')['config'], SHARED)
            self.assertIn('min.insync.replica', self.notes.replace('replicas', ''))

    def test_the_configs_of_a_list_of_topics_are_not_the_brokers(self):
        text = 'config: {min.insync.replicas: 2}\ntopics: [{config: {min.insync.replicas: 1}}]\n'
        self.assertEqual(self.cluster(text)['config'], {'min.insync.replicas': 2})
        self.assertIn('a list of topics', self.notes)

    def test_each_node_may_have_its_config_map(self):
        files = [f'node.id={node}\nbroker.rack=z{node}\n' for node in range(3)]
        maps = ['kind: ConfigMap\ndata:\n  server.config: |\n' + textwrap.indent(one, '    ')
                for one in files]
        self.assertEqual(self.cluster(documents(*maps)), self.cluster(*files))

    def test_a_config_map_may_have_the_files_of_both_roles(self):
        files = {'broker': 'process.roles=broker\noffsets.topic.replication.factor=1\n',
                 'controller': 'process.roles=controller\nbroker.session.timeout.ms=18000\n'}
        text = 'kind: ConfigMap\ndata:\n' + ''.join(
            f'  {name}.properties: |\n{textwrap.indent(one, "    ")}'
            for name, one in files.items())
        self.assertEqual(self.cluster(text), self.cluster(*files.values()))


if __name__ == '__main__':
    unittest.main()
