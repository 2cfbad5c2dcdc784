"""Plays steps on one cluster and keeps what it answered."""

import re
import time

from admin.clusters import NODES
from admin.messages import NO_ID
from serving import check, eventually

OTHER_ID = 'bm9ib2R5LWhhcy10aGlzIQ'
TOPIC, BROKER, BROKER_LOGGER, CLIENT_METRICS, GROUP = 2, 4, 8, 16, 32
# How long a step asks again for the answer that it waits for. After that the last answer counts.
UNTIL_S = 20
# A request with one of these names may write to the metadata log.
CHANGES = re.compile('Create|Delete(Topics|Acls)|(Incremental)?Alter|Elect|Update|Unregister')
MARKER = 'marker'


def values_of(name, tree):
    """The values of all fields with this name, at any depth."""
    if isinstance(tree, list):
        return [value for item in tree for value in values_of(name, item)]
    if isinstance(tree, dict):
        return ([tree[name]] if name in tree else []) + values_of(name, list(tree.values()))
    return []


def succeeded(answer):
    return 'failure' not in answer and not any(values_of('errorCode', answer))


class Player:
    """What the chapters of the session work with. `versions`: {api: the version to send}."""

    def __init__(self, client, cluster, versions):
        self.client, self.cluster, self.versions = client, cluster, versions
        self.steps = {}  # name: request, version and answer
        self.topic_ids = {}
        self.producer_ids = []
        self.marks = 0
        self.placeholders = {}  # text: what stands for it in a comparison
        for node in NODES:
            self.call(cluster.ports[node], f'port {node}')
            self.call(cluster.controller_ports[node], f'controller port {node}')
        self.call(cluster.folder, 'folder')
        self.cluster_id = self.ask('Metadata')['clusterId']
        self.call(self.cluster_id, 'cluster id')
        self.ask('CreateTopics', topics=[{
            'name': MARKER, 'numPartitions': -1, 'replicationFactor': -1,
            'assignments': [{'partitionIndex': 0, 'brokerIds': [1]}]}])
        self.learn_topic_ids()

    def call(self, value, name):
        """Names a value that the cluster chose."""
        self.placeholders[str(value)] = f'<{name}>'

    def ask(self, api, at=1, version=None, **body):
        """A request that is no step. `at`: a broker's id, or a controller's id below zero."""
        port = self.cluster.ports[at] if at > 0 else self.cluster.controller_ports[-at]
        return self.client.ask(port, api, self.versions[api] if version is None else version, body)

    def wait(self, api, until=succeeded, **request):
        """Asks until the answer is as wanted; the last answer."""
        end = time.monotonic() + UNTIL_S
        while not until(answer := self.ask(api, **request)) and time.monotonic() < end:
            self.cluster.check_alive()
            time.sleep(0.05)
        return answer

    def step(self, api, name, until=lambda _: True, **request):
        """A request whose answer is compared. All brokers know what it changed when it returns."""
        name = f'{api}: {name}'
        check(name not in self.steps, f'two steps are named {name}')
        answer = self.wait(api, until, **request)
        self.cluster.check_alive()
        self.steps[name] = {'request': {'version': self.versions[api], **request}, 'answer': answer}
        if api == 'CreateTopics':
            for topic in answer.get('topics', ()):
                self._learn_topic_id(topic)
        if CHANGES.match(api) and not request.get('validateOnly'):
            self.settle()
        return answer

    def _learn_topic_id(self, topic):
        if topic.get('topicId', NO_ID) != NO_ID:
            self.topic_ids[topic['name']] = topic['topicId']
            self.call(topic['topicId'], f'id of {topic["name"]}')

    def learn_topic_ids(self):
        self.settle()
        for topic in self.ask('Metadata', topics=None)['topics']:
            self._learn_topic_id(topic)

    def settle(self):
        """Writes a mark into the metadata log, and waits until every broker shows it. A broker may
        show a mark while it still acts on the records before it, so a second one follows."""
        marker = {'resourceType': TOPIC, 'resourceName': MARKER}
        for _ in range(2):
            self.marks += 1
            value = str(10**9 + self.marks)
            self.wait('IncrementalAlterConfigs', resources=[
                {**marker, 'configs': [{'name': 'retention.ms', 'value': value}]}])
            for node in self.cluster.processes:
                eventually(lambda: value in values_of('value', self.ask(
                    'DescribeConfigs', at=node,
                    resources=[{**marker, 'configurationKeys': ['retention.ms']}])),
                    f'broker {node} shows the mark')
