#!/usr/bin/env python3
"""`scenario import` reads the output of kafka-configs --describe with Kafka's precedence. Finds the
program in $LOGARIUM."""

import itertools
import json
import textwrap
import unittest

import import_test
from import_test import CLEAN, TOPIC, each_line

MIN_ISR = 'min.insync.replicas'


def entry(name, value, *sources):
    synonyms = ', '.join(f'{source}_CONFIG:{name}={value}' for source in sources)
    return f'  {name}={value} sensitive=false synonyms={{{synonyms}}}\n'


FILE = f'node.id=7\n{MIN_ISR}=1\n'
DEFAULT = ('Default configs for brokers in the cluster are:\n'
           + entry(MIN_ISR, 2, 'DYNAMIC_DEFAULT_BROKER'))
ALL = ('All configs for broker 7 are:\n' + entry('node.id', 7, 'STATIC_BROKER')
       + entry(MIN_ISR, 2, 'DYNAMIC_DEFAULT_BROKER', 'STATIC_BROKER'))
OWN = 'Dynamic configs for broker 7 are:\n' + entry(MIN_ISR, 3, 'DYNAMIC_BROKER')
RETENTION = entry('retention.ms', 60000, 'DYNAMIC_TOPIC', 'STATIC_BROKER', 'DEFAULT')
OF_TOPIC = 'Dynamic configs for topic pay_in are:\n' + RETENTION


def wrapped(text, width):
    return ''.join(line[at:at + width] + '\n' for line in text.splitlines()
                   for at in range(0, len(line), width))


class KafkaConfigs(unittest.TestCase):
    setUp, logarium = import_test.Import.setUp, import_test.Import.logarium
    arguments, imported = import_test.Import.arguments, import_test.Import.imported

    def test_a_transactional_id_makes_producers_transactional(self):
        for line, wanted in (('transactional.id=pay-1', '100ms'), ('transactional.id=', None),
                             ('spring.kafka.producer.transaction-id-prefix=pay-', '100ms')):
            scenario = self.imported(CLEAN, clients=[f'{line}\n'])
            self.assertEqual(scenario['clients'][0]['producer'].get('transaction duration'), wanted)
            self.assertNotIn('pay-', str(scenario))

    def test_the_variables_of_a_container_give_the_same_as_its_file(self):
        wanted = self.imported(CLEAN, servers=[f'node.id=7\nbroker.rack=a\n{MIN_ISR}=3\n'])
        variables = ('NODE_ID', '7'), ('BROKER_RACK', 'a'), ('MIN_INSYNC_REPLICAS', '3')
        for head, form in (('', 'KAFKA_{}={}'), ('', 'export KAFKA_CFG_{}="{}"'),
                           ('environment:\n', "  KAFKA_{}: '{}'  # why"),
                           ('environment:\r\n', '  - "KAFKA_{}={}"\r'),
                           ('docker run \\\n', '  -e KAFKA_{}={} \\')):
            text = head + ''.join(form.format(*one) + '\n' for one in (
                *variables, ('SSL_KEY_PASSWORD', 'hush'), ('OPTS', '-Dpassword=hush')))
            self.assertEqual(self.imported(CLEAN, servers=[text])['cluster'], wanted['cluster'])
            self.assertNotIn('hush', self.printed)
        one_line = ('docker run -e KAFKA_BROKER_ID=-1 --env=KAFKA_NODE_ID=7 -e KAFKA_BROKER_RACK=a '
                    '-e KAFKA_SSL_KEY_PASSWORD=hush -e KAFKA_MIN_INSYNC_REPLICAS=3 apache/kafka')
        self.assertEqual(self.imported(CLEAN, servers=[one_line])['cluster'], wanted['cluster'])
        self.assertNotIn('hush', self.printed)

    def test_variables_of_several_containers_are_refused_unless_they_stand_apart(self):
        for text in ('KAFKA_NODE_ID=0\nKAFKA_NODE_ID=7\n',
                     '==> a <==\nKAFKA_NODE_ID=0\nKAFKA_NODE_ID=7\n',
                     'kafka:\n environment:\n  KAFKA_NODE_ID: 7\n'
                     'app:\n environment:\n  KAFKA_COMPRESSION_TYPE: gzip\n'):
            import_test.Import.refused(self, 'several containers', CLEAN, servers=[text])
        for form in ('==> {0} <==\nKAFKA_NODE_ID={0}\nKAFKA_BROKER_RACK=r{0}\n',
                     'KAFKA_NODE_ID={0}\nINFO KafkaConfig values:\n\tbroker.rack = r{0}\n'
                     '\tnode.id = {0}\n (kafka.server.KafkaConfig)\n'):
            cluster = self.imported(CLEAN, servers=[form.format(0) + form.format(7)])['cluster']
            self.assertEqual([one['rack'] for one in cluster['per broker']], ['r0', 'r7'])

    def test_a_single_line_without_its_isr_gets_a_note(self):
        line = 'Topic: t Partition: 0 Leader: 101 Replicas: 101,102,10'
        for text, noted in (line, True), (line + ' Isr: 101,102,10', False):
            self.imported(text)
            self.assertEqual('have whole ids: t-0' in self.notes, noted)

    def test_transactions_that_are_left_out_get_a_note(self):
        for line, noted in (('transactional.id=pay-1', False),
                            ('processing.guarantee=exactly_once_v2', True),
                            ('processing.guarantee=at_least_once', False)):
            self.imported(CLEAN, clients=[f'acks=all\n{line}\n'])
            self.assertEqual('left out: transactions' in self.notes, noted, self.notes)
            self.assertNotIn('misspelling', self.notes)

    def test_the_quick_restarts_of_serve_get_a_note(self):
        for value in 'true', 'false':
            self.imported(CLEAN, servers=[f'{FILE}logarium.quick.restart.enable={value}\n'])
            self.assertEqual("quicker than Kafka's" in self.notes, value == 'true', self.notes)

    def test_a_dynamic_default_overrides_a_file_in_any_order(self):
        for listing in DEFAULT, ALL, f'Configs for default brokers are {MIN_ISR}=2\n':
            for servers in ([FILE, listing], [listing, FILE], [FILE + listing],
                            [listing + '\n' + FILE]):
                cluster = self.imported(CLEAN, servers=servers)['cluster']
                self.assertEqual((cluster['config'], cluster.get('per broker')),
                                 ({MIN_ISR: 2}, None), servers)

    def test_a_config_of_all_topics_may_be_inherited(self):
        other = CLEAN.replace('pay_in', 'other').replace('cleanup.policy=compact,delete,', '')
        self.imported(CLEAN + other)
        self.assertIn(f'--server-properties adds them: {MIN_ISR} assumed', self.notes)
        own = 'Dynamic configs for topic other are:\n' + entry(MIN_ISR, 2, 'DYNAMIC_TOPIC')
        for more, servers in ('', [FILE]), (own, []):
            self.imported(CLEAN + other + more, servers=servers)
            self.assertNotIn('would inherit', self.notes)

    def test_the_json_log_of_a_container(self):
        def logged(*parts):
            more = {'stream': 'stdout', 'time': '2024-05-01T10:00Z'}
            return ''.join(json.dumps({'log': part, **more}) + '\n' for part in parts)
        lines = (CLEAN + OF_TOPIC).splitlines(keepends=True)
        long = ' ' * 16380 + lines[0]
        expected = self.imported(CLEAN + OF_TOPIC, servers=[ALL])
        split = [long[:16384], long[16384:], *lines[1:]]
        for parts in lines, [one.rstrip() for one in lines], split:
            servers = [logged(*ALL.splitlines(keepends=True))]
            self.assertEqual(self.imported(logged(*parts), servers=servers), expected)

    def test_a_dynamic_config_of_one_broker_overrides_all_and_stays_its_own(self):
        for servers in itertools.permutations((FILE, DEFAULT, OWN)):
            cluster = self.imported(CLEAN, servers=servers)['cluster']
            self.assertEqual(cluster['config'], {MIN_ISR: 2})
            self.assertEqual(cluster['per broker'], [{'broker': 7, 'config': {MIN_ISR: 3}}])
        self.assertNotIn('config', self.imported(CLEAN + OWN)['cluster'])

    def test_every_form_gives_the_same_topic(self):
        expected = TOPIC | {'config': TOPIC['config'] | {'retention.ms': 60000}}
        forms = [OF_TOPIC, OF_TOPIC.replace('\n', '\r\n'), each_line(OF_TOPIC, before='> '),
                 f'```\n{OF_TOPIC}```\n', f'```{OF_TOPIC.strip()}```\n',
                 OF_TOPIC.replace('\n  ', '\n\n'), OF_TOPIC.replace('\n', '<br>\n'),
                 each_line(OF_TOPIC, before='kafka-1  | '),
                 each_line(OF_TOPIC, before='2024-05-01T10:00:00.1Z '), 'bash-5.1$ ' + OF_TOPIC,
                 each_line(OF_TOPIC, before='- '), '### ' + OF_TOPIC, OF_TOPIC.replace('\n ', ''),
                 '*' + OF_TOPIC.replace(':\n', ':*\n'),
                 ''.join(f'#8 {at}.5 {line}\n' for at, line in enumerate(OF_TOPIC.splitlines(), 9)),
                 OF_TOPIC.replace('pay_in', '**pay\\_in**').replace(' retention.ms=60000',
                                                                    ' **retention.ms=60000**'),
                 'All configs for topic pay_in are:\n' + entry('segment.ms', 5, 'DEFAULT')
                 + RETENTION + entry('leader.replication.throttled.replicas', ''),
                 "Configs for topic 'pay_in' are cleanup.policy=compact,delete,"
                 'retention.ms=60000\n',
                 f"Configs for topic 'pay_in' are {MIN_ISR}=2,\n    retention.ms=60000\n",
                 "Configs for topic 'pay_in' are:\n  retention.ms=60000\n",
                 *(wrapped(f"Configs for topic 'pay_in' are {MIN_ISR}=2,retention.ms=60000", width)
                   for width in (40, 60, 68)),
                 *(wrapped(OF_TOPIC, width) for width in (40, 47, 80))]
        for text in forms:
            for files in ({'described': CLEAN + text}, {'described': text + CLEAN},
                          {'described': CLEAN, 'servers': [text]}):
                scenario = self.imported(files.pop('described'), **files)
                self.assertEqual(scenario['topics'], [expected], text)
                self.assertNotIn('config', scenario['cluster'], text)
                self.assertNotIn('left out', self.notes, text)

    def test_wrapped_lines_give_the_same_cluster(self):
        text = OWN + DEFAULT
        text += entry('unclean.leader.election.enable', 'true', 'DYNAMIC_DEFAULT_BROKER')
        text += ALL.replace(' 7 ', ' 40 ').replace('=7', '=40') + entry('a.b', 1, 'STATIC_BROKER')
        expected = self.imported(CLEAN, servers=[text])
        for width in *range(40, 50), 72, 80:
            words = ''.join(textwrap.fill(line, width, break_long_words=False) + '\n'
                            for line in text.splitlines())
            for form in wrapped(text, width), words:
                self.assertEqual(self.imported(CLEAN, servers=[form]), expected, form)

    def test_a_line_that_grep_has_left_belongs_to_no_earlier_title(self):
        prompt, stray = '$ kafka-configs | grep min\n', entry(MIN_ISR, 1, 'DYNAMIC_TOPIC')
        for text in (OF_TOPIC + prompt + stray, (OF_TOPIC + prompt + stray).replace('\n', ' '),
                     OF_TOPIC + 'ops [20:15:01] $ ./describe\n' + stray,
                     OF_TOPIC + 'other.txt:' + stray, OF_TOPIC + '##' + stray):
            self.assertEqual(self.imported(CLEAN + text)['topics'][0]['config'][MIN_ISR], 2, text)
            self.assertIn('describe nothing', self.notes)
            self.assertRegex(self.notes, f'(?s)not right below.*{MIN_ISR}')
        of_broker = self.imported(CLEAN, servers=[entry(MIN_ISR, 2, 'STATIC_BROKER')])
        self.assertEqual(of_broker['cluster']['config'], {MIN_ISR: 2})

    def test_the_lines_of_two_containers_are_mixed(self):
        expected = self.imported(CLEAN + OF_TOPIC + OWN)
        for prefixes in ('init  | ', 'kafka-7  | '), ('#8 1.1 ', '#9 1.1 '):
            one, other = (each_line(text, before=prefix).splitlines(keepends=True)
                          for prefix, text in zip(prefixes, (OF_TOPIC, OWN), strict=True))
            for lines in one + other, itertools.chain(*zip(one, other, strict=True)):
                self.assertEqual(self.imported(CLEAN + ''.join(lines)), expected)

    def test_a_remark_or_the_next_title_on_the_same_line(self):
        text = OF_TOPIC + entry('segment.ms', 5, 'DYNAMIC_TOPIC')
        self.assertEqual(self.imported(CLEAN + text.replace('}\n', '}  <-- this one\n', 1)),
                         self.imported(CLEAN + text))
        old = ("Configs for topic 'pay_in' are retention.ms=60000 "
               "Configs for topic 'other' are retention.ms=1\n")
        self.assertEqual(self.imported(CLEAN + old), self.imported(CLEAN + OF_TOPIC))

    def test_a_listing_in_comments_is_not_read(self):
        for mark in '# ', '# old: ', '// ':
            self.assertEqual(self.imported(CLEAN + each_line(OF_TOPIC, before=mark))['topics'],
                             [TOPIC])

    def test_prose_and_a_properties_file_are_no_listing(self):
        self.imported(CLEAN + 'Configs for broker east are the same as before.\n')
        self.assertIn('describe nothing', self.notes)
        empty = 'Dynamic configs for broker 0 are:\n'
        self.assertEqual(self.imported(CLEAN, servers=[empty + FILE]),
                         self.imported(CLEAN, servers=[FILE]))

    def test_a_log_line_ends_no_listing(self):
        text = OF_TOPIC.replace(':\n', ':\n[2024-05-01 10:00:00,123] WARN node -1 is gone\n')
        for form in text, each_line(text, before='init  | '):
            self.assertEqual(self.imported(CLEAN + form), self.imported(CLEAN + OF_TOPIC))

    def test_a_later_listing_shows_that_a_config_was_deleted(self):
        scenario = self.imported(CLEAN + OF_TOPIC + 'Dynamic configs for topic pay_in are:\n')
        self.assertEqual(scenario['topics'], [TOPIC])
        self.assertIn('the last holds', self.notes)

    def test_a_default_that_only_synonyms_show(self):
        own = OWN.replace('}', f', DYNAMIC_DEFAULT_BROKER_CONFIG:{MIN_ISR}=2, '
                               f'DEFAULT_CONFIG:{MIN_ISR}=1}}')
        cluster = self.imported(CLEAN + own)['cluster']
        self.assertEqual((cluster['config'], cluster['per broker'][0]['config']),
                         ({MIN_ISR: 2}, {MIN_ISR: 3}))

    def test_the_brokers_get_what_a_topic_inherits_from_them(self):
        hours = ('  retention.ms=7200000 sensitive=false synonyms={STATIC_BROKER_CONFIG:'
                 'log.retention.hours=2, DEFAULT_CONFIG:log.retention.hours=168}\n')
        other = 'node.id=7\nlog.retention.ms=1000\n'
        for source, servers, wanted in (('STATIC_BROKER', [], (2, 2)),
                                        ('STATIC_BROKER', [other], (None, None)),
                                        ('DYNAMIC_DEFAULT_BROKER', [FILE], (2, None)),
                                        ('DYNAMIC_TOPIC', [], (None, 2))):
            listed = 'All configs for topic pay_in are:\n' + entry(MIN_ISR, 2, source) + hours
            config = self.imported(CLEAN + listed, servers=servers)['cluster']['config']
            self.assertEqual((config.get(MIN_ISR), config.get('log.retention.hours')), wanted)

    def test_what_is_left_out_is_named_and_no_secret(self):
        self.imported(CLEAN + OF_TOPIC.replace('pay_in', 'gone')
                      + "Quota configs for client-id 'app' are producer_byte_rate=1024.0\n"
                      + "Configs for user-principal 'a' are SCRAM-SHA-512=salt=SECRET,SECRET=1\n"
                      + "Configs for brokers '0' are ssl.key.password=a,SECRET.b=c,salt:SECRET=\n"
                      + 'Dynamic configs for group g are:\n'
                      + entry('consumer.session.timeout.ms', 50000, 'DYNAMIC_GROUP')
                      + 'Dynamic configs for broker 7 are:\n'
                      + entry('ssl.keystore.password', 'SECRET', 'DYNAMIC_BROKER'))
        for words in ('no source describes: gone', '"set quota"', 'producer_byte_rate',
                      'not about brokers, topics or quotas'):
            self.assertIn(words, self.notes)
        self.assertNotIn('SECRET', self.printed)


if __name__ == '__main__':
    unittest.main()
