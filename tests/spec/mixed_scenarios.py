"""Chaos scenarios with faults and configs mixed in that they do not have themselves: transactions
under clock steps, groups under unclean elections, compaction under disk errors."""

import json
import random
from pathlib import Path

CHAOS = Path(__file__).resolve().parents[2] / 'scenarios' / 'chaos'
# The long scenarios have most kinds of fault already.
LONG = ('beyond-budget', 'chaos', 'combined', 'groups', 'secured', 'transactions', 'zookeeper')
# Another base would give each number another scenario, also those that tests and the manual name.
UNMIXED = (*LONG, 'late-syncs')
BASES = [one for one in sorted(CHAOS.glob('*.json')) if one.stem not in UNMIXED]
BROKER, CLIENT = 'random(broker)', 'random(clients)'
ADDITIONS = {}


def addition(function):
    ADDITIONS[function.__name__] = function


class Mix:
    """A scenario, and the parts of it that additions change."""

    def __init__(self, number):
        draw = random.Random(number)
        base = BASES[number % len(BASES)]
        self.names = draw.sample(sorted(ADDITIONS), 4)
        self.scenario = json.loads(base.read_text()) | {'seed': number}
        self.scenario['expect'] = {'verdict': 'pass', 'topics may be refused': True}
        if self.scenario.get('budget') != 'keep':
            self.beyond_budget()
        self.cluster = self.scenario['cluster']
        self.config = self.cluster.setdefault('config', {})
        self.topics = self.scenario['topics']
        self.clients = [next(iter(one.items())) for one in self.scenario['clients']]
        self.internal = [one for one in self.topics if one['name'].startswith('__')]
        # `transfers` needs its balances.
        banks = [one['topic'] for kind, one in self.clients if kind == 'transfers']
        self.plain = [one for one in self.topics
                      if one not in self.internal and one['name'] not in banks]
        self.groups = sorted({one['group'] for _, one in self.clients if 'group' in one})
        for name in self.names:
            self.draw = random.Random(f'{number} {name}')
            ADDITIONS[name](self)
        # With a new copy of its compacted log, this would be loss/epoch-lost-to-compaction.json.
        if base.stem == 'repeated-recovery' and {'reassignments', 'wiped_disks'} & set(self.names):
            self.remove_faults('"alone"')
        # A partition that has forgotten a producer id accepts a deposed coordinator's marker.
        if base.stem == 'zombies' and 'short_expiry' in self.names:
            self.remove_faults('WriteTxnMarkers')

    def fault(self, kind, value, every='5s', up_to=None):
        self.scenario['faults'].append(
            {'every': {'exponential': every}, kind: value}
            | ({'for': {'uniform': ['50ms', up_to]}} if up_to else {}))

    def set(self, topics, config):
        self.config |= {'log.retention.check.interval.ms': 1000, 'log.cleaner.backoff.ms': 500,
                        'log.initial.task.delay.ms': 100}
        for one in topics:
            one.setdefault('config', {}).update(config)

    def remove_faults(self, *words):
        """Those that contain one of the words, and those that refer to them."""
        kept = []
        for one in self.scenario['faults']:
            if not any(word in json.dumps(one) for word in words):
                kept.append(one)
            elif 'label' in one:
                words += (f'"{one["label"]}"', f'{one["label"]}.target')
        self.scenario['faults'] = kept

    def add_keys(self):
        for kind, one in self.clients:
            if kind == 'producer':
                one.setdefault('keys', {'uniform': [0, 20]})

    def has_zookeeper(self):
        return 'zookeeper' in self.names or self.cluster.get('metadata') == 'zookeeper'

    def beyond_budget(self):
        self.scenario.pop('budget', None)
        self.scenario['expect']['verdict'] = 'pass or explained loss'


@addition
def broker_clocks(mix):
    mix.fault('clock step', {'target': 'random(server)', 'by': {'uniform': ['-30s', '30s']}})
    mix.fault('clock drift', {'target': 'random(server)', 'drift': '50000ppm'}, up_to='5s')


@addition
def client_clocks(mix):
    mix.fault('clock offset', {'target': CLIENT, 'by': {'uniform': ['-30s', '30s']}}, up_to='5s')


@addition
def client_crashes(mix):
    for kind in ('crash', 'pause', 'stop', 'power loss'):
        mix.fault(kind, CLIENT, '12s', '6s')


@addition
def client_network(mix):
    mix.fault('cut', {'from': CLIENT, 'to': BROKER, 'ways': 'one way'}, up_to='6s')
    mix.fault('latency', {'from': CLIENT, 'share': '20%', 'by': {'uniform': ['0s', '6s']}},
              up_to='8s')
    mix.fault('reset', {'from': CLIENT})


@addition
def slow_replication(mix):
    mix.fault('latency', {'from': 'brokers', 'to': BROKER, 'api': 'Fetch', 'messages': 'request',
                          'by': {'log uniform': ['50ms', '7s']}}, up_to='8s')
    for name in 'socket.send.buffer.bytes', 'socket.receive.buffer.bytes':
        mix.config[name] = {'log uniform': [2000, 20000]}
    mix.fault('latency', {'from': BROKER, 'by': {'log uniform': ['10ms', '500ms']}}, up_to='8s')


@addition
def controller_faults(mix):
    mix.fault('crash', 'controller', '10s', '5s')
    mix.fault('pause', 'controller', '10s', '5s')
    mix.fault('cut', {'from': BROKER, 'to': 'controller'}, up_to='8s')


@addition
def restarts(mix):
    mix.fault('stop', BROKER, '8s', '3s')
    mix.fault('expire', BROKER, '8s')


@addition
def slow_disks(mix):
    mix.fault('disk slow', {'target': BROKER, 'by': {'log uniform': ['2ms', '300ms']}}, '3s', '5s')


@addition
def disk_errors(mix):
    operation = mix.draw.choice(['read', 'write', 'sync'])
    mix.fault('disk error', {'target': BROKER, 'share': '30%', 'operations': [operation]},
              up_to='3s')
    mix.fault('restart', BROKER)


@addition
def bit_rot(mix):
    path = f'logs/{mix.draw.choice(mix.topics)["name"]}-0'
    mix.scenario['faults'].extend([
        {'label': 'mixed-rot', 'every': '8s', 'bit rot': {'target': BROKER, 'path': path}},
        {'after': 'mixed-rot', 'for': '100ms', 'crash': 'mixed-rot.target'}])


@addition
def power_losses(mix):
    mix.beyond_budget()
    mix.fault('power loss', 'brokers', '15s', '3s')


@addition
def unclean_elections(mix):
    mix.beyond_budget()
    mix.set([mix.draw.choice(mix.topics)],
            {'unclean.leader.election.enable': True, 'min.insync.replicas': 1})
    mix.fault('crash', BROKER, '4s', '8s')


@addition
def leader_moves(mix):
    for one in mix.topics:
        partition = one['name'] + '-0'
        mix.fault('move leader', {'partition': partition, 'to': f'random(follower({partition}))'},
                  '2s')


@addition
def reassignments(mix):
    if mix.cluster.get('brokers') in (1, 2):
        return
    for one in mix.topics:
        for _ in range(2):
            replicas = mix.draw.sample([1, 2, 3], mix.draw.choice([2, 3]))
            mix.fault('reassign', {'partition': one['name'] + '-0', 'replicas': replicas})
        mix.fault('cancel reassignment', one['name'] + '-0')


@addition
def deleted_records(mix):
    for one in mix.plain:
        mix.fault('delete records', one['name'] + '-0', '2s')


@addition
def recreated_topic(mix):
    # With KIP-848, this would be transactions/recreated-input.json.
    for kind, one in mix.clients:
        if kind == 'copier':
            for name in ('group.protocol', 'group.remote.assignor'):
                one.get('consumer config', {}).pop(name, None)
    for one in mix.draw.sample(mix.plain, min(1, len(mix.plain))):
        mix.scenario['faults'].extend([
            {'label': 'mixed-deletion', 'at': '4s', 'delete topic': one['name']},
            {'after': 'mixed-deletion', 'delay': '1s', 'create topic': one}])


@addition
def retention(mix):
    mix.set(mix.plain, {'retention.ms': {'log uniform': [500, 8000]}, 'segment.ms': 700})


@addition
def compaction(mix):
    mix.set(mix.topics, {'cleanup.policy': 'compact', 'segment.ms': 700,
                         'delete.retention.ms': {'log uniform': [500, 100000]},
                         'min.cleanable.dirty.ratio': '0.01'})
    mix.add_keys()


@addition
def small_logs(mix):
    mix.set(mix.topics, {'segment.ms': 500, 'index.interval.bytes': 1})
    mix.config['logarium.log.tail.bytes'] = mix.draw.choice([0, 300])


@addition
def record_formats(mix):
    mix.set(mix.plain, mix.draw.choice([{'message.timestamp.type': 'LogAppendTime'},
                                        {'flush.ms': 100}, {'flush.messages': 1}]))


@addition
def short_expiry(mix):
    mix.config |= {'producer.id.expiration.ms': 3000, 'transactional.id.expiration.ms': 2000,
                   'producer.id.expiration.check.interval.ms': 1000,
                   'transaction.remove.expired.transaction.cleanup.interval.ms': 1000}


@addition
def follower_fetching(mix):
    mix.cluster['racks'] = ['a', 'b', 'c']
    mix.config['replica.selector.class'] = \
        'org.apache.kafka.common.replica.RackAwareReplicaSelector'
    for kind, one in mix.clients:
        if kind != 'producer':
            config = one.setdefault('config' if kind == 'consumer' else 'consumer config', {})
            config['client.rack'] = mix.draw.choice('abc')


@addition
def membership(mix):
    for group in mix.groups:
        mix.fault('join', group, '10s')
        mix.fault('leave', f'random(members({group}))', '8s', '4s')
        mix.fault('expire', f'random(members({group}))')


@addition
def static_members(mix):
    # As in Kafka, a static member's restart starts no rebalance for these, which violates G2.
    mix.remove_faults('"add partitions"', '"subscribe"')
    for _, one in mix.clients:
        if 'group' in one and 'group.instance.id' not in json.dumps(one):
            one['static'] = True


@addition
def quotas(mix):
    mix.scenario['faults'].append({'at': '1s', 'set quota': {
        'client.id': '<default>', 'request_percentage': 1}})


@addition
def datagrams(mix):
    mix.scenario.setdefault('network', {})['mode'] = 'datagram'
    # KIP-848 is not safe if a member's first heartbeat is delivered twice.
    mix.fault('duplicate', {'from': 'servers', 'to': 'servers', 'share': '10%'}, up_to='3s')
    mix.fault('reorder', {'share': '10%', 'by': '300ms'}, up_to='3s')


@addition
def fuzzers(mix):
    mix.remove_faults('"count"', '"nth"')  # the fuzzer's requests would count
    mix.config['transaction.partition.verification.enable'] = True  # or its transactions hang
    mix.scenario['fuzzers'] = 1


@addition
def no_elr(mix):
    mix.cluster['elr'] = False


@addition
def zookeeper(mix):
    # Without KIP-890 a late EndTxn tears a transaction, as in Kafka 3.9.
    if 'security' in mix.cluster or any(kind in ('transfers', 'copier') for kind, _ in mix.clients):
        return
    mix.remove_faults('"controllers"', '(controller', 'controller(')
    mix.scenario.get('network', {}).pop('links', None)
    mix.cluster['metadata'] = 'zookeeper'
    mix.config.pop('logarium.transaction.version', None)
    for _, one in mix.clients:
        config = one.get('config', one.get('consumer config', {}))
        for name in ('group.protocol', 'group.remote.assignor'):
            config.pop(name, None)


@addition
def combined_roles(mix):
    if not mix.has_zookeeper():
        mix.remove_faults('controller(')
        mix.cluster |= {'roles': 'combined',
                        'controllers': 1 if mix.cluster.get('brokers') in (1, 2) else 3}


@addition
def exactly_once(mix):
    """A pipeline that reads one of the topics, and the auditor of its output."""
    written = [one['topic'] for kind, one in mix.clients if kind == 'producer']
    if not written or mix.has_zookeeper() or mix.cluster.get('brokers') in (1, 2):
        return
    for name in ('offsets.topic', 'transaction.state.log'):
        mix.config.setdefault(f'{name}.num.partitions', 1)
    mix.topics.append({'name': 'mixed-output',
                       'config': {'min.insync.replicas': 2, 'cleanup.policy': 'delete'}})
    mix.plain.append(mix.topics[-1])
    quick = {'request.timeout.ms': 2000}
    added = [
        ('copier', {'name': 'mixed-copier', 'group': 'mixed', 'from': written[0],
                    'to': 'mixed-output', 'aborts': '20%', 'processing': {'per poll': '300ms'},
                    'producer config': quick | {'transaction.timeout.ms': 5000},
                    'consumer config': quick | {'session.timeout.ms': 6000,
                                                'metadata.max.age.ms': 3000}}),
        ('consumer', {'name': 'mixed-auditor', 'assign': 'mixed-output',
                      'config': quick | {'isolation.level': 'read_committed'}})]
    mix.clients += added
    mix.scenario['clients'] += [{kind: one} for kind, one in added]


@addition
def weak_producers(mix):
    mix.beyond_budget()
    for kind, one in mix.clients:
        if kind == 'producer':
            one.setdefault('config', {}).update(
                {'enable.idempotence': False, 'acks': mix.draw.choice(['0', '1', 'all'])})


@addition
def policy_changes(mix):
    mix.set(mix.plain, {'segment.ms': 700, 'min.cleanable.dirty.ratio': '0.01',
                        'retention.ms': 5000, 'delete.retention.ms': 1000})
    mix.add_keys()
    for one in mix.plain:
        for policy in ('compact', 'delete', 'compact,delete'):
            mix.fault('change config', {'topic': one['name'], 'config': {'cleanup.policy': policy}})


@addition
def min_isr_changes(mix):
    name = mix.draw.choice(mix.topics)['name']
    mix.fault('change config', {'topic': name, 'config': {'min.insync.replicas': 1}})
    mix.fault('change config', {'topic': name, 'config': {'min.insync.replicas': 3}})


@addition
def lost_responses(mix):
    for api in mix.draw.sample(['Produce', 'Fetch', 'Metadata', 'ListOffsets', 'OffsetCommit',
                                'OffsetFetch', 'JoinGroup', 'SyncGroup', 'ConsumerGroupHeartbeat',
                                'OffsetForLeaderEpoch', 'EndTxn', 'InitProducerId'], 6):
        mix.fault('filter', {'api': api, 'messages': 'response', 'share': '50%'}, up_to='4s')


@addition
def crashes_at_marks(mix):
    folder = mix.draw.choice(['log', 'log', 'replica', 'group', 'txn'])
    for broker in range(1, 2 if mix.cluster.get('brokers') in (1, 2) else 4):
        for _ in range(3):
            target = f'broker({broker})'
            mix.scenario['faults'].append({
                'when': {'mark': folder, 'on': target, 'nth': mix.draw.randint(1, 20)},
                'delay': {'log uniform': ['10us', '3ms']}, 'for': '200ms',
                mix.draw.choice(['crash', 'power loss']): target})


@addition
def wiped_disks(mix):
    mix.fault('wipe', BROKER, '6s', '1s')


@addition
def serialised(mix):
    mix.scenario['wire'] = True


@addition
def security(mix):
    # Handshakes on slow links cost brokers their sessions, and tokens need clocks that agree.
    if 'security' in mix.cluster or mix.has_zookeeper() or 'clocks' in mix.scenario \
            or 'links' in mix.scenario.get('network', {}):
        return
    mix.cluster['security'] = mix.draw.choice([
        {'protocol': 'mtls'}, {'protocol': 'sasl-ssl', 'reauthenticate': '3s'},
        {'protocol': 'sasl-ssl', 'mechanism': 'OAUTHBEARER'}])
    mix.fault('expire certificate', 'random(server)', '10s', '3s')


@addition
def new_addresses(mix):
    mix.fault('new address', 'broker(1)', '8s')


@addition
def more_partitions(mix):
    if 'static_members' in mix.names or 'static' in json.dumps(mix.clients):
        return
    for kind, one in mix.clients:
        key = 'config' if kind in ('producer', 'consumer') else 'consumer config'
        one.setdefault(key, {})['metadata.max.age.ms'] = 2000
    for one in mix.plain:
        mix.fault('add partitions', {'topic': one['name'], 'partitions': 7})


@addition
def impatient_producers(mix):
    for kind, one in mix.clients:
        if kind == 'producer':
            one.setdefault('config', {}).update(
                {'request.timeout.ms': 400, 'delivery.timeout.ms': 1500, 'linger.ms': 5})


@addition
def small_fetches(mix):
    mix.config |= {'replica.fetch.max.bytes': 200, 'max.incremental.fetch.session.cache.slots': 2}
    for kind, one in mix.clients:
        if kind == 'consumer':
            one.setdefault('config', {})['max.partition.fetch.bytes'] = 200


@addition
def broker_configs(mix):
    mix.set([], {})
    mix.config['producer.id.expiration.check.interval.ms'] = 1000
    ranges = {'log.roll.ms': [200, 5000], 'log.index.interval.bytes': [1, 5000],
              'log.flush.interval.messages': [1, 100], 'log.cleaner.backoff.ms': [100, 5000],
              'log.cleaner.min.compaction.lag.ms': [10, 10000], 'num.replica.fetchers': [1, 4],
              'log.segment.delete.delay.ms': [1, 5000], 'producer.id.expiration.ms': [3000, 20000],
              'group.consumer.assignment.interval.ms': [1, 5000]}
    # `transfers` needs its balances. The internal topics of fuzzers are not compacted.
    if all(kind != 'transfers' for kind, _ in mix.clients) and 'fuzzers' not in mix.scenario:
        ranges['log.retention.ms'] = [500, 20000]
    for name in mix.draw.sample(sorted(ranges), 4):
        where = mix.draw.choice([{}, {'target': BROKER}])
        mix.fault('change broker config', where | {'config': {name: {'log uniform': ranges[name]}}})
        mix.fault('change broker config', where | {'delete': name}, '8s')


@addition
def group_configs(mix):
    if mix.has_zookeeper():
        return
    mix.config |= {'group.consumer.min.session.timeout.ms': 1000,
                   'group.consumer.min.heartbeat.interval.ms': 100}
    config = {'consumer.session.timeout.ms': {'log uniform': [3000, 15000]},
              'consumer.heartbeat.interval.ms': {'log uniform': [200, 1500]},
              'consumer.assignment.interval.ms': {'log uniform': [1, 4000]}}
    for group in mix.groups:
        mix.fault('change group config', {'group': group, 'config': config})
        mix.fault('change group config', {'group': group, 'delete': list(config)}, '10s')


@addition
def offset_resets(mix):
    copied = {one['group'] for kind, one in mix.clients if kind == 'copier'}
    topics = {one['group']: one['topics'] for kind, one in mix.clients
              if kind == 'consumer' and 'group' in one and one['group'] not in copied}
    for group, names in topics.items():
        topic = names if isinstance(names, str) else names[0]
        mix.fault('leave', f'members({group})', '8s', '6s')
        for where in mix.draw.sample([{'to': 'earliest'}, {'to': 'latest'}, {'by': '3s'}], 2):
            mix.fault('reset offsets', {'group': group, 'topic': topic} | where, '2s')
