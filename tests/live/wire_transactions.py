"""A transactional producer made of requests by hand. It sends what it is told to, also what no
client would, to a cluster of one broker."""

import collections

import wire
from serving import check, eventually

# Unknown topic, not leader, coordinator loading, not available or elsewhere, not enough replicas,
# concurrent transactions, unstable offsets.
RETRIABLE = {3, 6, 14, 15, 16, 19, 51, 88}
TIMEOUT_MS = 600_000


def answered(port, api, version, errors=(), **fields):
    """The first response that is no reason to ask again; it has just these errors."""
    def final():
        response = wire.ask(port, api, version, **fields)
        return None if wire.errors_in(response) & RETRIABLE - set(errors) else response

    response = eventually(final, f'an answer to {api} {version}')
    check(wire.errors_in(response) == set(errors), f'{api} {version}: {response}')
    return response


class WireProducer:
    """It writes to partition 0. By default its versions are those of transaction.version 1."""

    def __init__(self, port, name, topic, version=4):
        self.port, self.name, self.topic = port, name, topic
        answered(port, 'FindCoordinator', 3, Key=name, KeyType=1)
        told = answered(port, 'InitProducerId', version, TransactionalId=name,
                        TransactionTimeoutMs=TIMEOUT_MS)
        self.id, self.epoch = told['ProducerId'], told['ProducerEpoch']
        self.sequences = collections.Counter()  # by epoch

    def identity(self):
        return {'TransactionalId': self.name, 'ProducerId': self.id, 'ProducerEpoch': self.epoch}

    def ask(self, api, version, errors=(), **fields):
        return answered(self.port, api, version, errors, **self.identity(), **fields)

    def add_partition(self, version=3, errors=()):
        fields = {**self.identity(), 'Topics': [{'Name': self.topic, 'Partitions': [0]}]}
        self.ask('AddPartitionsToTxn', version, errors, Transactions=[fields],
                 **{f'V3AndBelow{name}': value for name, value in fields.items()})

    def produce(self, value, key='key', version=9, errors=()):
        """The record's offset."""
        batch = wire.transactional_batch(self.id, self.epoch, self.sequences[self.epoch], key,
                                         value)
        data = [{'Name': self.topic, 'PartitionData': [{'Index': 0, 'Records': batch}]}]
        told = self.ask('Produce', version, errors, Acks=-1, TimeoutMs=TIMEOUT_MS, TopicData=data)
        self.sequences[self.epoch] += not errors
        return told['Responses'][0]['PartitionResponses'][0]['BaseOffset']

    def write(self, value, key='key'):
        self.add_partition()
        return self.produce(value, key)

    def described(self):
        told = self.ask('DescribeTransactions', 0, TransactionalIds=[self.name])
        return told['TransactionStates'][0]

    def end(self, commit, version=3):
        """Returns when all markers are written."""
        told = self.ask('EndTxn', version, Committed=commit)
        self.epoch = told.get('ProducerEpoch', self.epoch)
        state = 'CompleteCommit' if commit else 'CompleteAbort'
        eventually(lambda: self.described()['TransactionState'] == state, f'{self.name}: {state}')

    def hang(self, value):
        """A batch that comes after the marker of its transaction; its offset. The broker takes it
        only without transaction.partition.verification.enable."""
        self.add_partition()
        self.end(commit=False)
        return self.produce(value)
