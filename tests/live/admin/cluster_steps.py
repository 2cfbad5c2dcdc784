"""The chapters about security, features and the quorum."""

import base64

from admin.player import OTHER_ID, values_of

SHA_256, SHA_512 = 1, 2
UPGRADE, SAFE_DOWNGRADE, UNSAFE_DOWNGRADE = 1, 2, 3
SOME_BYTES = base64.b64encode(bytes(range(32))).decode()


def acls(s):
    rule = {'resourceType': 2, 'resourceName': 'orders', 'principal': 'User:ann', 'host': '*',
            'operation': 3, 'permissionType': 3}
    anything = {'resourceTypeFilter': 1, 'resourceNameFilter': None, 'patternTypeFilter': 1,
                'principalFilter': None, 'hostFilter': None, 'operation': 1, 'permissionType': 1}
    s.step('DescribeAcls', 'all', **anything)
    s.step('DescribeAcls', 'an unknown operation', **{**anything, 'operation': 0})
    s.step('CreateAcls', 'two', creations=[rule, {**rule, 'principal': 'User:bob'}])
    s.step('CreateAcls', 'no name', creations=[{**rule, 'resourceName': ''}])
    s.step('CreateAcls', 'none')
    s.step('DeleteAcls', 'two filters', filters=[anything, anything])
    s.step('DeleteAcls', 'none')


def delegation_tokens(s):
    ann = {'principalType': 'User', 'principalName': 'ann'}
    s.step('CreateDelegationToken', 'for oneself', ownerPrincipalType=None, ownerPrincipalName=None,
           maxLifetimeMs=-1)
    s.step('CreateDelegationToken', 'for another', ownerPrincipalType='User',
           ownerPrincipalName='bob', renewers=[ann], maxLifetimeMs=-1)
    s.step('RenewDelegationToken', 'unknown', hmac=SOME_BYTES, renewPeriodMs=1000)
    s.step('ExpireDelegationToken', 'unknown', hmac=SOME_BYTES, expiryTimePeriodMs=-1)
    s.step('DescribeDelegationToken', 'all', owners=None)
    s.step('DescribeDelegationToken', 'of an owner', owners=[ann])


def scram(s):
    def password(name, mechanism=SHA_256, iterations=4096):
        return {'name': name, 'mechanism': mechanism, 'iterations': iterations, 'salt': SOME_BYTES,
                'saltedPassword': SOME_BYTES}

    def alter(step, *upsertions, deletions=()):
        s.step('AlterUserScramCredentials', step, upsertions=list(upsertions),
               deletions=[{'name': name, 'mechanism': kind} for name, kind in deletions])

    def describe(step, *names):
        s.step('DescribeUserScramCredentials', step,
               users=[{'name': name} for name in names] or None)

    describe('at first')
    describe('an unknown user', 'nobody')
    describe('a user twice', 'nobody', 'nobody')
    alter('bad ones', password(''), password('few', iterations=4095),
          password('many', iterations=16385), password('mechanism', 0), password('mechanism-9', 9))
    alter('delete bad ones', deletions=[('nobody', SHA_256), ('', SHA_256), ('mechanism', 0)])
    alter('nothing')
    alter('set', password('ann'), password('bob', SHA_512, 8192))
    alter('a user twice', password('cy'), password('cy', SHA_512))
    alter('set and delete', password('ann', SHA_512), deletions=[('ann', SHA_256)])
    describe('all')
    alter('delete', deletions=[('bob', SHA_512)])
    describe('after a deletion', 'ann', 'bob')


def features(s):
    def update(step, *updates, **more):
        s.step('UpdateFeatures', step, **{'validateOnly': True, **more}, featureUpdates=[
            {'feature': name, 'maxVersionLevel': level, 'upgradeType': how}
            for name, level, how in updates])

    told = s.ask('ApiVersions', clientSoftwareName='session', clientSoftwareVersion='1')
    levels = {each['name']: each['maxVersionLevel'] for each in told.get('finalizedFeatures', ())}
    same, unknown = ('group.version', 1, UPGRADE), ('nothing', 1, UPGRADE)
    update('nothing')
    update('the level that it has', same, validateOnly=False)
    update('the metadata version that it has',
           ('metadata.version', levels.get('metadata.version', 0), UPGRADE))
    update('a level too high', ('metadata.version', 999, UPGRADE))
    update('a level below zero', ('group.version', -1, SAFE_DOWNGRADE))
    update('an unknown feature', unknown)
    update('an unknown feature at level 0', ('nothing', 0, SAFE_DOWNGRADE))
    update('no name', ('', 1, UPGRADE))
    update('a feature twice', same, same)
    update('a good and a bad one', same, unknown)
    update('an unknown type', ('group.version', 1, 9))
    update('down as an upgrade', ('transaction.version', 1, UPGRADE))
    update('down', ('transaction.version', 1, SAFE_DOWNGRADE))
    update('the metadata version down', ('metadata.version', 7, SAFE_DOWNGRADE))
    update('the metadata version down, unsafely', ('metadata.version', 7, UNSAFE_DOWNGRADE))
    # Kafka's voters report the versions that they support only some time after an election.
    update('voters that can change', ('kraft.version', 1, UPGRADE),
           until=lambda answer: 'not all of the voters' not in str(answer))
    update('version 1, good', same, version=1)
    update('version 1, a good and a bad one', same, unknown, version=1)


def quorum(s):
    def describe(step, topic='__cluster_metadata', index=0, **more):
        return s.step('DescribeQuorum', step, **more, topics=[
            {'topicName': topic, 'partitions': [{'partitionIndex': index}]}])

    describe('the metadata log',
             until=lambda answer: -1 not in values_of('lastCaughtUpTimestamp', answer))
    describe('another topic', 'orders')
    describe('another partition', index=1)
    s.step('DescribeQuorum', 'nothing')
    # The listener is one of this cluster's own, in case a leader tries to reach the new voter.
    listener = {'name': 'CONTROLLER', 'host': '127.0.0.1', 'port': s.cluster.controller_ports[1]}
    for api, more in (('AddRaftVoter', {'timeoutMs': 5000, 'listeners': [listener]}),
                      ('RemoveRaftVoter', {})):
        voter = {'clusterId': s.cluster_id, 'voterId': 9, 'voterDirectoryId': OTHER_ID, **more}
        s.step(api, 'an unknown node', **voter)
        s.step(api, 'a voter', **{**voter, 'voterId': 2})
        s.step(api, 'another cluster', **{**voter, 'clusterId': OTHER_ID})
        s.step(api, 'no cluster id', **{**voter, 'clusterId': None})
        s.step(api, 'an id below zero', **{**voter, 'voterId': -1})
        s.step(api, 'no directory id', clusterId=s.cluster_id, voterId=9, **more)
    s.step('AddRaftVoter', 'no listeners', clusterId=s.cluster_id, voterId=9, timeoutMs=5000,
           voterDirectoryId=OTHER_ID)
