"""The chapters about the cluster, topics and their records."""

import base64

from admin.messages import NO_ID
from admin.player import OTHER_ID, succeeded, values_of
from wire import batch

TIMEOUT_MS = 15000
EARLIEST, LATEST, MAX_TIMESTAMP, EARLIEST_LOCAL, LATEST_TIERED = -2, -1, -3, -4, -5


def pairs(configs):
    return [{'name': name, 'value': value} for name, value in configs.items()]


def counted(name, partitions=1, factor=1, configs=None):
    return {'name': name, 'numPartitions': partitions, 'replicationFactor': factor,
            'configs': pairs(configs or {})}


def placed(name, *replicas, configs=None):
    """A topic with the replicas of each partition."""
    return {**counted(name, -1, -1, configs), 'assignments': [
        {'partitionIndex': index, 'brokerIds': ids} for index, ids in enumerate(replicas)]}


def named(*names):
    return [{'name': name} for name in names]


def describe_topics(s, step, *names, **more):
    return s.step('DescribeTopicPartitions', step, topics=named(*names), **more)


def produce(s, topic, partition, records, **more):
    """The fields of a Produce request."""
    return {'acks': -1, 'timeoutMs': TIMEOUT_MS, **more, 'topicData': [{
        'name': topic, 'topicId': s.topic_ids[topic],
        'partitionData': [{'index': partition, 'records': base64.b64encode(records).decode()}]}]}


def cluster(s):
    software = {'clientSoftwareName': 'session', 'clientSoftwareVersion': '1'}
    s.step('ApiVersions', 'of a broker', **software)
    s.step('ApiVersions', 'of a controller', at=-1, **software)
    s.step('ApiVersions', 'a bad name of the software', **{**software, 'clientSoftwareName': 'a b'})
    s.step('Metadata', 'no topics')
    s.step('Metadata', 'operations on the cluster', version=10,
           includeClusterAuthorizedOperations=True)
    s.step('DescribeCluster', 'brokers')
    s.step('DescribeCluster', 'operations', includeClusterAuthorizedOperations=True)
    s.step('DescribeCluster', 'controllers, from a broker', endpointType=2)
    s.step('DescribeCluster', 'controllers', at=-1, endpointType=2,
           until=lambda answer: len(answer.get('brokers', ())) == 3)
    s.step('DescribeCluster', 'brokers, from a controller', at=-1)
    s.step('DescribeCluster', 'an unknown type of endpoint', endpointType=9)


def create_topics(s):
    def create(step, *topics, **more):
        s.step('CreateTopics', step, topics=list(topics), **more)

    create('with assignments', placed('orders', [1, 2, 3], [2, 3, 1], [3, 1, 2],
                                      configs={'retention.ms': '-1', 'min.insync.replicas': '2'}),
           placed('a.b', [1]), placed('grows', [1, 2]), placed('tuned', [1]))
    create('validate only', counted('checked', 4, 3), counted('defaults', -1, -1),
           validateOnly=True)
    create('no topics')
    create('it exists', counted('orders'))
    create('it exists, validate only', counted('orders'), validateOnly=True)
    create('bad names', *map(counted, ('', '.', '..', 'a b', 'a/b', 'é', 'x' * 250)))
    create('the longest name', counted('x' * 249), validateOnly=True)
    create('a name collides with a topic', counted('a_b'))
    create('two names collide', counted('c.d'), counted('c_d'), validateOnly=True)
    create('a name twice', counted('twice'), counted('twice'), counted('once'), validateOnly=True)
    create('the metadata topic', counted('__cluster_metadata'))
    create('internal topics', counted('__consumer_offsets'), counted('__transaction_state'),
           counted('__other'), validateOnly=True)
    create('bad counts', counted('no-partitions', 0), counted('minus-partitions', -2),
           counted('no-replicas', 1, 0), counted('minus-replicas', 1, -2), counted('wide', 1, 4))
    create('too many partitions', counted('huge', 2_000_000), counted('small'), validateOnly=True)
    create('10,001 partitions', counted('large', 10_001), validateOnly=True)
    second = [{'partitionIndex': 1, 'brokerIds': [1]}]
    create('bad assignments', placed('unknown-broker', [9]), placed('minus-broker', [-1]),
           placed('broker-twice', [1, 1]), placed('empty', []), placed('uneven', [1], [1, 2]),
           {**placed('gap'), 'assignments': second},
           {**placed('index-twice'), 'assignments': second * 2},
           {**placed('with-count', [1]), 'numPartitions': 1},
           {**placed('with-factor', [1]), 'replicationFactor': 1})
    create('several mistakes at once', counted('orders', 0, 9, {'nothing': '1'}),
           counted('a b', 0, 9), counted('config-and-count', 0, 1, {'nothing': '1'}),
           counted('both-counts', 0, 0))
    create('a config twice', {**counted('config-twice'), 'configs': pairs(
        {'retention.ms': '1'}) + pairs({'retention.ms': '2'})}, validateOnly=True)
    create('an old version', counted('old'), counted('orders'), version=2, validateOnly=True)


def metadata(s):
    def ask(step, topics, **more):
        s.step('Metadata', step, **{'topics': topics, 'allowAutoTopicCreation': False, **more})

    ask('all topics', None)
    ask('operations on a topic', named('orders'), at=2, includeTopicAuthorizedOperations=True)
    ask('unknown and bad names', named('nothing', 'a b', '', '__cluster_metadata'))
    ask('operations on an unknown topic', named('nothing'), includeTopicAuthorizedOperations=True)
    ask('a name twice', named('a.b', 'a.b'))
    ask('by id', [{'name': None, 'topicId': s.topic_ids['a.b']}])
    ask('an unknown id', [{'name': None, 'topicId': OTHER_ID}])
    ask('an id and a name', [{'name': None, 'topicId': s.topic_ids['a.b']}, {'name': 'grows'}])
    ask('version 0', [], version=0, allowAutoTopicCreation=True)
    ask('a bad name is not created', named('a b'), allowAutoTopicCreation=True)
    describe_topics(s, 'all topics')
    describe_topics(s, 'known, unknown and bad names', 'orders', 'nothing', 'a b', 'a.b')
    describe_topics(s, 'a name twice', 'a.b', 'a.b')
    describe_topics(s, 'a page ends in a topic', 'orders', 'tuned', responsePartitionLimit=2)
    describe_topics(s, 'a page ends with a topic', 'orders', 'tuned', responsePartitionLimit=3)
    describe_topics(s, 'a limit of 0', 'orders', responsePartitionLimit=0)
    for step, topic, index in (('the next page', 'orders', 2), ('behind the end', 'orders', 7),
                               ('below zero', 'orders', -1), ('another topic', 'grows', 0)):
        describe_topics(s, f'cursor, {step}', 'a.b', 'orders', 'tuned',
                        cursor={'topicName': topic, 'partitionIndex': index})
    describe_topics(s, 'cursor, all topics', cursor={'topicName': 'p', 'partitionIndex': 0})


def create_partitions(s):
    def to(count, *replicas, name='grows'):
        return {'name': name, 'count': count,
                'assignments': [{'brokerIds': ids} for ids in replicas] or None}

    def grow(step, *topics, **more):
        s.step('CreatePartitions', step, topics=list(topics), timeoutMs=TIMEOUT_MS, **more)

    grow('validate only', to(5), validateOnly=True)
    grow('with assignments', to(3, [2, 3], [3, 1]))
    grow('as many, fewer, below zero', to(3), to(2, name='orders'), to(-1, name='a.b'))
    grow('unknown and bad names', to(2, name='nothing'), to(2, name='a b'))
    grow('a name twice', to(4), to(5))
    grow('too few assignments', to(5, [1, 2]))
    grow('an empty list of assignments', {**to(4), 'assignments': []}, validateOnly=True)
    grow('another replication factor', to(4, [1]))
    grow('an unknown broker', to(4, [1, 9]))
    grow('a broker twice', to(4, [1, 1]))
    grow('too many', to(2_000_000), validateOnly=True)
    describe_topics(s, 'after it has grown', 'grows')


def offsets(s):
    def ask(step, timestamp, topic='orders', index=0, epoch=-1, **more):
        s.step('ListOffsets', step, replicaId=-1, **more, topics=[{'name': topic, 'partitions': [
            {'partitionIndex': index, 'timestamp': timestamp, 'currentLeaderEpoch': epoch}]}])

    def delete(step, offset, topic='orders', index=0, **more):
        s.step('DeleteRecords', step, timeoutMs=TIMEOUT_MS, **more, topics=[
            {'name': topic, 'partitions': [{'partitionIndex': index, 'offset': offset}]}])

    for time in (1000, 3000, 2000):
        s.step('Produce', f'two records of time {time}', until=succeeded,
               **produce(s, 'orders', 0, batch([(b'k', b'v')] * 2, time_ms=time)))
    for step, time in (('earliest', EARLIEST), ('latest', LATEST), ('newest time', MAX_TIMESTAMP),
                       ('earliest local', EARLIEST_LOCAL), ('latest tiered', LATEST_TIERED),
                       ('a time', 1500), ('a time behind all', 9000)):
        ask(step, time)
        ask(f'{step}, without records', time, 'a.b')
    ask('an unknown kind of time', -9)
    ask('newest time in version 6', MAX_TIMESTAMP, version=6)
    ask('at a follower', LATEST, at=2)
    ask('at a broker without a replica', LATEST, 'a.b', at=2)
    ask('an unknown topic', LATEST, 'nothing')
    ask('an unknown partition', LATEST, index=9)
    ask('a future epoch', LATEST, epoch=5)
    s.step('ListOffsets', 'a partition twice', replicaId=-1, topics=[
        {'name': 'orders', 'partitions': [{'timestamp': LATEST}, {'timestamp': EARLIEST}]}])
    delete('inside a batch', 3)
    ask('earliest after a deletion', EARLIEST)
    ask('a time that is deleted', 500)
    delete('before the start', 1)
    delete('behind the end', 99)
    delete('below zero', -2)
    delete('at a follower', 4, at=2)
    delete('at a broker without a replica', 0, 'a.b', at=2)
    delete('an unknown topic', 0, 'nothing')
    delete('an unknown partition', 0, index=9)
    s.step('CreateTopics', 'compacted', topics=[
        placed('compacted', [1], configs={'cleanup.policy': 'compact'})])
    delete('a compacted topic', 0, 'compacted')
    delete('all', -1)
    ask('newest time after all is deleted', MAX_TIMESTAMP)


def log_dirs(s):
    def move(step, path, topic='a.b', index=0, **more):
        s.step('AlterReplicaLogDirs', step, **more, dirs=[
            {'path': path, 'topics': [{'name': topic, 'partitions': [index]}]}])

    s.step('DescribeLogDirs', 'all', topics=None)
    s.step('DescribeLogDirs', 'none', topics=[])
    s.step('DescribeLogDirs', 'known and unknown', at=2, topics=[
        {'topic': name, 'partitions': [1, 9]} for name in ('orders', 'a.b', 'nothing')])
    own = s.cluster.log_dir(1)
    move('to where it is', own)
    move('with a slash at the end', f'{own}/')
    move('an unknown directory', f'{own}-other')
    move('a relative path', 'data-1')
    move('an unknown topic', own, 'nothing')
    move('an unknown partition', own, index=9)
    move('an unknown topic and directory', f'{own}-other', 'nothing')
    move('a broker without a replica', s.cluster.log_dir(2), at=2)
    move('the longest name', own, 'x' * 249)
    s.step('AlterReplicaLogDirs', 'nothing')


def delete_topics(s):
    def delete(step, *topics):
        s.step('DeleteTopics', step, topics=list(topics), timeoutMs=TIMEOUT_MS)

    s.step('CreateTopics', 'to be deleted', topics=[placed(f'd{n}', [1, 2]) for n in range(1, 6)])
    ids = {name: {'topicId': value} for name, value in s.topic_ids.items()}
    delete('by name', *named('d1'))
    delete('by id', ids['d2'])
    delete('unknown and bad names', *named('d1', 'a b', '', '__cluster_metadata'))
    delete('an unknown id', {'topicId': OTHER_ID})
    delete('neither name nor id', {'topicId': NO_ID})
    delete('both name and id', {'name': 'd3', **ids['d3']})
    delete('a name twice', *named('d3', 'd3'))
    delete('an id twice', ids['d3'], ids['d3'])
    delete('by name and by id', *named('d4'), ids['d4'])
    delete('no topics')
    s.step('DeleteTopics', 'an old version', version=5, topicNames=['d5', 'nothing'],
           timeoutMs=TIMEOUT_MS)
    describe_topics(s, 'after deletions', 'd1', 'd2', 'd3', 'd4', 'd5')
    s.step('CreateTopics', 'a deleted name again', topics=[placed('d1', [2])])
    s.step('Metadata', 'a topic is created', topics=named('automatic'))
    s.wait('Metadata', topics=named('automatic'))
    s.learn_topic_ids()
    delete('what Metadata created', *named('automatic'))


def reassign(s, step, replicas, topic='moves', index=0, **more):
    s.step('AlterPartitionReassignments', step, **more, topics=[
        {'name': topic, 'partitions': [{'partitionIndex': index, 'replicas': replicas}]}])


def elect(s, step, kind, partitions, **more):
    s.step('ElectLeaders', step, electionType=kind, **more, topicPartitions=partitions and [
        {'topic': topic, 'partitions': indexes} for topic, indexes in partitions.items()])


def leaders_and_replicas(s):
    s.step('CreateTopics', 'to be moved', topics=[placed('moves', [1, 2])])
    reassign(s, 'another order', [2, 1])
    describe_topics(s, 'in another order', 'moves')
    elect(s, 'preferred', 0, {'moves': [0]})
    describe_topics(s, 'after an election', 'moves')
    elect(s, 'preferred, not needed', 0, {'moves': [0]})
    elect(s, 'unclean, not needed', 1, {'moves': [0]})
    elect(s, 'unknown partitions', 0, {'moves': [9, -1], 'nothing': [0]})
    elect(s, 'all, not needed', 0, None)
    elect(s, 'none', 0, [])
    elect(s, 'an unknown type', 7, {'moves': [0]})
    reassign(s, 'to where it is', [2, 1])
    for step, replicas in (('no replicas', []), ('a broker twice', [1, 1]),
                           ('an unknown broker', [1, 9]), ('a broker below zero', [-1]),
                           ('nothing to cancel', None)):
        reassign(s, step, replicas)
    reassign(s, 'an unknown topic', [1], 'nothing')
    reassign(s, 'an unknown partition', [1], index=9)
    reassign(s, 'the factor may not change', [1, 2, 3], allowReplicationFactorChange=False)
    reassign(s, 'to another broker', [3, 1])
    s.step('ListPartitionReassignments', 'when it is done',
           until=lambda answer: answer.get('topics') == [])
    s.settle()
    describe_topics(s, 'after a move', 'moves')
    reassign(s, 'fewer replicas', [1])
    describe_topics(s, 'with fewer replicas', 'moves')


def a_broker_is_down(s):
    """The last chapter: node 3 does not come back."""
    s.step('CreateTopics', 'on the broker that stops', topics=[
        placed('alone', [3]), placed('pair', [3, 1], configs={'min.insync.replicas': '2'})])
    s.cluster.stop(3)
    s.step('DescribeCluster', 'a broker is fenced', includeFencedBrokers=True,
           until=lambda answer: any(values_of('isFenced', answer)))
    s.settle()
    s.step('DescribeCluster', 'without fenced brokers')
    s.step('Metadata', 'a broker is down', topics=named('alone', 'pair', 'orders'))
    describe_topics(s, 'a broker is down', 'alone', 'pair', 'orders')
    elect(s, 'preferred, but down', 0, {'pair': [0], 'alone': [0]})
    elect(s, 'unclean, but all are down', 1, {'alone': [0]})
    s.step('CreateTopics', 'a broker is down', topics=[
        placed('all-down', [3]), placed('first-down', [3, 2])])
    s.step('CreateTopics', 'more replicas than living brokers', validateOnly=True,
           topics=[counted('three', 1, 3)])
    s.step('CreatePartitions', 'on a broker that is down', timeoutMs=TIMEOUT_MS, topics=[
        {'name': 'a.b', 'count': 2, 'assignments': [{'brokerIds': [3]}]}])
    reassign(s, 'to a broker that is down', [3])
    s.step('ListPartitionReassignments', 'all')
    s.step('ListPartitionReassignments', 'known and unknown', topics=[
        {'name': name, 'partitionIndexes': [0, 9]} for name in ('moves', 'orders', 'nothing')])
    describe_topics(s, 'during a move', 'moves', 'first-down')
    s.step('CreatePartitions', 'during a move', timeoutMs=TIMEOUT_MS, validateOnly=True,
           topics=[{'name': 'moves', 'count': 2, 'assignments': None}])
    reassign(s, 'cancel', None)
    describe_topics(s, 'after a cancellation', 'moves')
    s.step('UnregisterBroker', 'an unknown broker', brokerId=9)
    s.step('UnregisterBroker', 'a broker that is down', brokerId=3)
    s.step('DescribeCluster', 'a broker is unregistered', includeFencedBrokers=True)
    describe_topics(s, 'a broker is unregistered', 'alone', 'pair')
