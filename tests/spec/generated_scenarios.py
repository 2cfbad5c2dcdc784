"""Small random scenarios, as users write them: any cluster, a few clients and up to five faults.
They have so few faults that a test can tell which causes and which harm are possible."""

import random

CHAOS_S = 40
COMMITTED = {'isolation.level': 'read_committed'}


class Generator:
    def __init__(self, number):
        self.draw = random.Random(number)
        self.number = number
        self.brokers = self.pick(1, 2, 3, 3, 3, 4, 5)
        self.zookeeper = self.chance(15)
        self.groups, self.transactional = [], []

    def pick(self, *choices):
        return choices[int(self.draw.random() * len(choices))]

    def chance(self, percent):
        return self.draw.random() * 100 < percent

    def some(self, *parts):
        return {key: value for part in parts if self.chance(22) for key, value in part.items()}

    def cluster(self):
        config = {'offsets.topic.num.partitions': self.pick(1, 2),
                  'transaction.state.log.num.partitions': 1,
                  'log.retention.check.interval.ms': 2000, 'log.cleaner.backoff.ms': 2000}
        config |= self.some({'replica.lag.time.max.ms': 3000}, {'min.insync.replicas': 2},
                            {'unclean.leader.election.enable': True})
        out = {'brokers': self.brokers, 'controllers': self.pick(1, 3), 'config': config}
        out |= self.some({'racks': ['x', 'y']}, {'start time': '3s'})
        if 'racks' in out:
            config['replica.selector.class'] = \
                'org.apache.kafka.common.replica.RackAwareReplicaSelector'
        config |= self.some({'leader.imbalance.check.interval.seconds': 5})
        if self.zookeeper:
            return out | {'metadata': 'zookeeper'}
        config |= self.some({'logarium.transaction.version': 1},
                            {'broker.session.timeout.ms': 3000,
                             'broker.heartbeat.interval.ms': 500})
        combined = {'roles': 'combined'} if out['controllers'] <= self.brokers else {}
        return out | self.some(combined, {'elr': False},
                               {'security': {'protocol': self.pick('mtls', 'sasl-ssl')}})

    def topic(self, name):
        factor = min(self.brokers, self.pick(1, 2, 3, 3))
        removal = self.pick({}, {}, {}, {'retention.ms': 6000, 'segment.ms': 2000}, {
            'cleanup.policy': 'compact', 'segment.ms': 2000, 'min.cleanable.dirty.ratio': '0.01'})
        return {'name': name, 'partitions': self.pick(1, 2, 3), 'replication.factor': factor,
                'config': {'min.insync.replicas': min(factor, self.pick(1, 2))}
                | (removal if name != 'bank' else {})}

    def producer(self):
        plain = {'enable.idempotence': False}
        config = self.pick({}, {}, {}, plain, plain | {'acks': '1'}, plain | {'acks': '0'})
        config = config | self.some({'request.timeout.ms': 2000, 'delivery.timeout.ms': 5000},
                                    {'linger.ms': 300}, {'retries': self.pick(1, 5)},
                                    {'max.in.flight.requests.per.connection': 1},
                                    {'buffer.memory': 40000, 'max.block.ms': 3000})
        return {'producer': {'topic': 't', 'rate': self.pick('2/s', '10/s', '25/s'),
                             'keys': {'uniform': [0, 50]}, 'config': config}
                | self.some({'count': 2}, {'spacing': 'poisson'}, {'start': '8s'})}

    def reader(self, name):
        kind = self.pick('assign', 'group', 'group', 'copier', 'transfers')
        out = {'name': name} | self.some({'start': '12s'}, {'count': 2})
        config = self.some({'auto.offset.reset': 'latest'}, {'max.poll.records': 20},
                           {'client.rack': 'x'}, {'request.timeout.ms': 5000},
                           {'metadata.max.age.ms': 4000})
        if kind == 'assign':
            return [{'consumer': out | {'assign': 't', 'config': config}}]
        if kind == 'transfers':
            self.transactional.append(name + '-1')
            out |= {'topic': 'bank', 'rate': '2/s', 'aborts': '10%'}
            return [{'transfers': out | self.some(
                {'pause': '300ms'}, {'producer config': {'transaction.timeout.ms': 5000}})}]
        self.groups.append(name)
        out |= {'group': name} | self.some({'static': True}, {'processing': {'per poll': '300ms'}})
        if not self.zookeeper and self.chance(30):
            config['group.protocol'] = 'consumer'
        else:
            config |= self.some({'session.timeout.ms': 6000}, {'max.poll.interval.ms': 20000})
            out |= self.some({'assignor': 'cooperative-sticky'})
        if kind == 'group':
            commit = self.pick('automatic', 'automatic', 'after processing', 'before processing')
            return [{'consumer': out | {'topics': 't', 'commit': commit, 'config': config}}]
        guarantee = self.pick('exactly once', 'exactly once', 'at least once')
        if guarantee == 'exactly once':
            config.pop('auto.offset.reset', None)  # skipping inputs would violate T5
        return [{'copier': out | {'from': 't', 'to': 'out', 'guarantee': guarantee,
                                  'consumer config': config}},
                {'consumer': {'name': name + 'audit', 'assign': 'out', 'config': COMMITTED}}]

    def lasting_fault(self):
        broker = self.pick('leader(t-0)', 'leader(t-0)', 'random(broker)', 'brokers',
                           *[f'coordinator({group})' for group in self.groups])
        node = self.pick(broker, broker, 'controller', 'random(clients)')
        api = self.pick('Produce', 'Fetch', 'Metadata', 'OffsetCommit', 'EndTxn', 'Heartbeat',
                        'JoinGroup', 'SyncGroup', 'FindCoordinator', 'OffsetFetch', 'ListOffsets',
                        'InitProducerId', 'TxnOffsetCommit', 'WriteTxnMarkers', 'AlterPartition')
        error = self.pick(('Produce', 'NOT_ENOUGH_REPLICAS'), ('Fetch', 'NOT_LEADER_OR_FOLLOWER'),
                          ('OffsetCommit', 'COORDINATOR_NOT_AVAILABLE'),
                          ('Heartbeat', 'REBALANCE_IN_PROGRESS'), ('EndTxn', 'NOT_COORDINATOR'))
        return self.pick(
            {'crash': node}, {'crash': node}, {'power loss': node}, {'power loss': broker},
            {'pause': node}, {'stop': broker}, {'wipe': broker}, {'disk full': broker},
            {'cut': {'from': node}}, {'cut': {'from': node, 'to': 'brokers', 'ways': 'one way'}},
            {'latency': {'from': node, 'by': self.pick('100ms', '2s')}},
            {'loss': {'from': node, 'share': '30%'}},
            {'disk slow': {'target': broker, 'by': '50ms'}},
            {'clock offset': {'target': node, 'by': self.pick('-1h', '1h')}},
            {'error code': {'api': error[0], 'error': error[1]}},
            {'disk error': {'target': broker, 'share': '20%'}}, {'stop': node},
            {'filter': {'api': api, 'messages': self.pick('request', 'response'),
                        'silent': self.chance(50)}})

    def operation(self):
        ids = sorted(range(1, self.brokers + 1), key=lambda _: self.draw.random())
        choices = [{'delete records': 't-0'}, {'restart': 'random(broker)'},
                   {'reassign': {'partition': 't-0', 'replicas': ids[:self.pick(2, 3)]}},
                   {'move leader': {'partition': 't-0', 'election': 'unclean'}},
                   {'add partitions': {'topic': 't', 'partitions': 4}}, {'delete topic': 't'},
                   {'new address': 'random(broker)'}, {'reset': {'from': 'brokers'}},
                   {'move leader': {'partition': 't-0', 'to': 'random(follower(t-0))'}},
                   {'change config': {'topic': 't', 'config': {'retention.ms': 1000}}}]
        for group in self.groups:
            member = f'random(members({group}))'
            choices += [{'join': group}, {'leave': member}, {'expire': member},
                        {'move coordinator': group}]
        return self.pick(*choices, *[{'expire': {'transaction': t}} for t in self.transactional])

    def faults(self):
        at = self.pick(*range(1000, (CHAOS_S - 4) * 1000, 70))
        if self.chance(70):
            lasts = self.pick('200ms', '1s', '4s', '12s', '25s')
            return [{'at': f'{at}ms', 'for': lasts} | self.lasting_fault()]
        out = [{'at': f'{at}ms'} | self.operation()]
        if 'delete topic' in out[0]:
            out.append({'at': f'{at + 3000}ms', 'create topic': self.topic('t')})
        return out

    def scenario(self):
        clients = [self.producer()]
        for name in 'ab'[:self.pick(1, 2)]:
            clients += self.reader(name)
        names = ['t'] + [name for name in ('out', 'bank') if repr(name) in repr(clients)]
        return {'name': f'generated-{self.number}', 'seed': self.number, 'duration': '100s',
                'cluster': self.cluster(), 'topics': [self.topic(name) for name in names],
                'clients': clients, 'phases': [{'chaos': f'{CHAOS_S}s'}],
                'faults': [one for _ in range(self.pick(1, 2, 3, 4, 5)) for one in self.faults()],
                'expect': {'verdict': 'pass or explained loss', 'topics may be refused': True,
                           'at most': {'seconds without offset commits': 1000}}}
