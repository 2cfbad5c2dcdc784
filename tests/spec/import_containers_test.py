#!/usr/bin/env python3
"""`scenario import` reads the KAFKA_* variables of containers, and lists of addresses that go on in
the next line. Finds the program in $LOGARIUM."""

import unittest

import import_test
from import_test import CLEAN

VOTERS = '0@a.hush.org:9093,7@b.hush.org:9093,101@c.hush.org:9093'
ROLES = 'node.id=7\nprocess.roles=broker,controller\n'
FILE = f'{ROLES}broker.rack=a\nmin.insync.replicas=3\ncontroller.quorum.voters={VOTERS}\n'
COMPOSE = """x-zone: &zone a
x-common: &common
  KAFKA_MIN_INSYNC_REPLICAS: 3
  KAFKA_SSL_KEY_PASSWORD: "hush's"
services:
  zoo:
    extra_hosts:
      - db.hush.org:10.1.2.3
  kafka:
    environment:
      <<: *common
      KAFKA_NODE_ID: 7
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_BROKER_RACK: {rack}
      KAFKA_CONTROLLER_QUORUM_VOTERS: {voters}
"""
MANIFEST = f"""kind: ConfigMap
data:
  KAFKA_NODE_ID: "7"
  server.properties: |
    broker.rack=a
---
kind: StatefulSet
spec:
  containers:
    - name: kafka
      env:
        - name: KAFKA_MIN_INSYNC_REPLICAS
          value: "3"
        - name: KAFKA_PROCESS_ROLES
          value: broker,controller
        - name: KAFKA_CONTROLLER_QUORUM_VOTERS
          value: {VOTERS}
        - name: KAFKA_LOG_RETENTION_MS
          valueFrom:
            secretKeyRef: {{name: hush, key: hush}}
"""
ENV = """ZONE=a
export ISR=3
KAFKA_NODE_ID=7
KAFKA_PROCESS_ROLES=broker,controller
KAFKA_BROKER_RACK=$ZONE
KAFKA_MIN_INSYNC_REPLICAS=${ISR:-1}
KAFKA_CONTROLLER_QUORUM_VOTERS=""" + VOTERS


class Containers(unittest.TestCase):
    setUp, logarium = import_test.Import.setUp, import_test.Import.logarium
    arguments, imported = import_test.Import.arguments, import_test.Import.imported

    def cluster(self, text):
        cluster = self.imported(CLEAN, servers=[text])['cluster']
        self.assertNotIn('hush', self.printed)
        return cluster

    def test_each_form_gives_the_same_as_the_file(self):
        wanted = self.cluster(FILE)
        self.assertEqual((wanted['roles'], wanted['controller ids']), ('combined', [0, 7, 101]))
        broken = VOTERS.replace(',', ',\n        ')
        forms = [COMPOSE.format(rack=rack, voters=voters) for rack, voters in (
            ('*zone', f'>-\n        {VOTERS}'), ('&own a', f'"{broken}"'),
            ('${ZONE:-a}', f'|\n        {broken}'))]
        cut = FILE.index('hush.org:9093,101')
        for text in *forms, MANIFEST, ENV, FILE.replace(VOTERS, broken), (
                FILE[:cut] + '\n' + FILE[cut:]):
            self.assertEqual(self.cluster(text), wanted, text)

    def test_values_that_the_file_lacks_are_named(self):
        self.cluster(MANIFEST)
        self.assertIn('no value in the file: log.retention.ms', self.notes)
        for rack in '$ZONE', '$(ZONE)', '${ZONE}', '*no_anchor', '"`curl hush`"', '(v1:zone)':
            self.assertNotIn('per broker', self.cluster(
                f'$ cat it\nKAFKA_NODE_ID: 7\nKAFKA_BROKER_RACK: {rack}\n'))
            self.assertIn('left out: broker.rack', self.notes)
        self.cluster(COMPOSE.format(rack='${ZONE:-a}', voters=VOTERS))
        self.assertIn("placeholders' defaults: KAFKA_BROKER_RACK", self.notes)
        self.cluster('docker run --env-file more.env -e KAFKA_NUM_PARTITIONS=6 apache/kafka')
        self.assertIn('left out: variables from an env file', self.notes)
        self.assertIn('each imported topic overrides: num.partitions', self.notes)

    def test_each_way_to_set_a_config(self):
        variable, config = 'KAFKA_MIN_INSYNC_REPLICAS', 'min.insync.replicas'
        pod = f'containers:\n- env:\n  - name: {variable}\n    value: "1"\n  command:\n'
        service = f'services:\n  kafka:\n    environment:\n      {variable}: 3\n'
        for text in (
                f'$ docker run -e{variable}=3 \\\n  apache/kafka', f'ENV {variable}=3',
                f'start.sh --override={config}=3', f'CMD ["start.sh", "--override", "{config}=3"]',
                f'{service}  setup:\n    environment:\n      KAFKA_BROKER_ID: ignored\n',
                f'declare -x {variable}="3"', f'export {variable}=3; run',
                f'$ docker inspect\n["{variable}=3","KAFKA_HEAP_OPTS=-Xmx1g"]',
                f'env:\n- value: "3"\n  name: {variable}\n- value: "1"\n  name: OTHER\n',
                f'extraEnvVars:\n- name: {variable}\n  value: "3"\n',
                f'{pod}  - |\n    export {variable}=3\n    exec run\n',
                f'{pod}  - start.sh --override {config}=3\n',
                f'{pod}  - --override\n  - {config}=3\n',
                pod.replace('"1"', '"3"') + f'---\ndata:\n  {variable}: "1"\n',
                f'data:\n  server.properties: |\n    {config}=3\n'
                '  producer.properties: |\n    compression.type=gzip\n',
                f'{service}  zoo:\n    environment:\n      KAFKA_OPTS: -Dhush\n'
                '  ui:\n    environment:\n      KAFKA_CLUSTERS_0_NAME: hush\n'
                '  app:\n    environment:\n      KAFKA_BOOTSTRAP_SERVERS: hush:9092\n'
                '      KAFKA_COMPRESSION_TYPE: gzip\n'):
            self.assertEqual(self.cluster(text)['config'], {config: 3}, text)

    def test_other_text_changes_no_config_and_is_not_printed(self):
        variable, config = 'KAFKA_MIN_INSYNC_REPLICAS', 'min.insync.replicas'
        service = f'services:\n  kafka:\n    environment:\n      {variable}: 3\n'
        for text in (
                f'{service}  db:\n    environment:\n      PASSWORD: hush.hush=9\n',
                f'{service}  job:\n    command: [kafka-topics.sh, --config, {config}=1]\n',
                f'{service}      KAFKA_NODE_ID: 7\n      KAFKA_SSL_KEY_PASSWORD: hush\n'
                '      KAFKA_BROKER_RACK: ${KAFKA_SSL_KEY_PASSWORD}\n',
                f'x-common: &common\n  {variable}: 3\n',
                f'my file:\n  node.id=7\n  log.dirs=${{KAFKA_HOME}}\n  {config}=3\n',
                f'export {variable}=3\necho Usage: {variable}=1 start\n; {variable}=1\n',
                f'{config}=3\nnode.id=7\nssl.key.password=a --override broker.rack=hush\n'
                'sasl.jaas.config=a \\\n KAFKA_A=b \\\n broker.rack=hush;\n'):
            self.assertEqual(self.cluster(text)['config'], {config: 3}, text)

    def test_two_pods_are_refused(self):
        pod = MANIFEST[MANIFEST.index('---'):]
        import_test.Import.refused(self, 'several containers', CLEAN, servers=[pod + pod])
        services = ''.join(f'  k{number}:\n    command: start --override node.id={number}\n'
                           for number in (0, 7))
        import_test.Import.refused(self, 'several containers', CLEAN,
                                   servers=['services:\n' + services])

    def test_both_roles_without_voters_are_combined(self):
        for more in '', 'controller.quorum.voters=${VOTERS}\n':
            self.assertEqual(self.cluster(ROLES + more)['roles'], 'combined')
            self.assertIn('no file lists the voters', self.notes)
        self.assertNotIn('roles', self.cluster('node.id=7\nprocess.roles=broker\n'))

    def test_a_line_after_a_list_of_addresses(self):
        servers = 'bootstrap.servers=a.hush.org:9092'
        for text in f'{servers},\n  b.hush.org:9092\nacks=1\n', f'{servers},\nacks:1\n':
            config = self.imported(CLEAN, clients=[text])['clients'][0]['producer']['config']
            self.assertEqual(str(config['acks']), '1')
            self.assertNotIn('hush', self.printed)
        text = 'bootstrap.servers=kafka\nmessage.timeout.ms:50000\nqueue.buffering.max.ms=5\n'
        config = self.imported(CLEAN, clients=[text])['clients'][0]['producer']['config']
        self.assertEqual(config['delivery.timeout.ms'], 50000)


if __name__ == '__main__':
    unittest.main()
