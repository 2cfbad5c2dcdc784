#!/usr/bin/env python3
"""A fault that affects nothing says so, also beside one that does. Finds the program in
$LOGARIUM."""

import unittest

from verdict_test import call, member, producer, run

LED_BY_1 = [{'name': 't', 'assignment': [[1, 2, 3]]}, {'name': 'u'}]
CLIENTS = [producer(name='p'), {'consumer': {'name': 'c', 'assign': 't'}}]
RESET = {'at': '3s', 'reset': {'from': 'client(p-1)'}}


def idle(*faults, protocol='plaintext', **more):
    """The reasons, by the labels that the faults have. Each makes a strict run inconclusive."""
    scenario = {'topics': LED_BY_1, 'clients': CLIENTS, 'phases': [{'chaos': '8s'}],
                'cluster': {'security': {'protocol': protocol}}, **more}
    result = run(strict=True, faults=list(faults), **scenario)
    found = {one['fault']: one['why'] for one in result['faults_without_effect']}
    assert (result['verdict'] == 'inconclusive') == bool(found), result['reasons']
    return found


def lasting(label, kind, keys):
    return {'label': label, 'at': '2s', 'for': '3s', kind: keys}


class Idle(unittest.TestCase):
    def test_no_delay(self):
        for value, why in (1, {'a': 'it adds no delay'}), (2, {}):
            by = {'by': f'{value - 1}ms'}
            for fault in (('disk slow', {'target': 'brokers', 'factor': value}), ('latency', by),
                          ('reorder', by)):
                self.assertEqual(idle(lasting('a', *fault)), why)

    def test_a_limit_that_nothing_reaches_is_listed_and_keeps_the_verdict(self):
        def quota(rate):
            return [{'label': 'a', 'at': '1s',
                     'set quota': {'client.id': 'p-1', 'producer_byte_rate': rate}}]

        def throttle(limit, *more):
            return [{'label': 'a', 'at': '1s',
                     'throttle replication': {'topic': 't', 'limit': limit}}, *more]
        away = {'at': '2s', 'for': '8s', 'stop': 'broker(2)'}
        for faults, listed in ((quota('1GiB/s'), True), (quota('2KiB/s'), False),
                               (throttle('20KiB/s'), True), (throttle('1GiB/s', away), True),
                               (throttle('5KiB/s', away), False)):
            result = run(strict=True, topics=LED_BY_1, clients=CLIENTS, faults=faults,
                         phases=[{'chaos': '15s'}])
            self.assertEqual({one['fault']: one['why'] for one in result['faults_without_effect']},
                             {'a': 'nothing was throttled'} if listed else {}, faults)
            self.assertTrue(result['verdict'] == 'pass' or not listed, result['reasons'])

    def test_the_same_subscription(self):
        for topics, why in ('t', {'a': 'the cluster was in that state already'}), (['t', 'u'], {}):
            fault = {'label': 'a', 'at': '5s',
                     'subscribe': {'target': 'client(w-1)', 'topics': topics}}
            self.assertEqual(idle(fault, clients=[producer(), member(name='w')]), why)

    def test_an_acl_of_a_user_that_does_not_write(self):
        faults = [lasting(user, 'add acl', {'user': user, 'deny': 'write', 'topic': 't'})
                  for user in 'pc']
        self.assertEqual(idle(*faults, protocol='sasl'),
                         {'c': 'no request was denied because of it'})

    def test_an_acl_beside_one_that_denies_the_same_user(self):
        write = {'user': 'p', 'deny': 'write', 'topic': 't'}
        read = {'user': 'c', 'deny': 'read', 'topic': 't'}
        for acl, other, useless in ((write, {'topic': 'u'}, ['b']), (read, {'topic': 'u'}, ['b']),
                                    (write, {'deny': 'read'}, ['b']), (read, {'topic': '*'}, []),
                                    (write, {'prefixed': True}, []), (write, {'deny': 'all'}, [])):
            with self.subTest(acl=acl | other):
                faults = lasting('a', 'add acl', acl), lasting('b', 'add acl', acl | other)
                self.assertEqual(list(idle(*faults, protocol='sasl')), useless)

    def test_an_acl_for_another_group(self):
        faults = [lasting(group, 'add acl', {'user': 'w', 'deny': 'read', 'group': group})
                  for group in ('g', 'typo')]
        result = run(cluster={'security': {'protocol': 'sasl'}}, faults=faults,
                     clients=[producer(), member(name='w', start='3s')])
        self.assertEqual([one['fault'] for one in result['faults_without_effect']], ['typo'])

    def test_two_acls_that_deny_parts_of_one_request(self):
        faults = [lasting(name, 'add acl', {'user': 'c', 'deny': 'read', 'topic': name})
                  for name in 'tu']
        topics = [{'name': name, 'assignment': [[1, 2, 3]]} for name in 'tu']
        clients = [producer(), {'consumer': {'name': 'c', 'assign': ['t', 'u']}}]
        self.assertEqual(idle(*faults, protocol='sasl', topics=topics, clients=clients), {})

    def test_an_acl_that_has_ended_denies_nothing_later(self):
        useless = {'user': 'c', 'deny': 'write', 'topic': 't'}
        faults = [{**lasting('a', 'add acl', useless), 'at': '1s', 'for': '1s'},
                  {**lasting('a2', 'add acl', useless), 'at': '1500ms', 'for': '1s'},
                  {**lasting('b', 'add acl', {**useless, 'deny': 'read'}), 'at': '4s'}]
        self.assertEqual(list(idle(*faults, protocol='sasl')), ['a', 'a2'])

    def test_credentials_of_a_user_that_does_not_log_in(self):
        faults = [lasting(user, 'revoke credentials', user) for user in 'pc']
        self.assertEqual(idle(*faults, RESET, protocol='sasl'),
                         {'c': 'no login was refused while it lasted'})

    def test_a_node_without_a_handshake(self):
        for kind, more in ('expire certificate', {}), ('slow handshake', {'by': '1s'}):
            faults = [lasting(label, kind, {'target': target, **more})
                      for label, target in (('met', 'broker(1)'), ('not', 'controller(1002)'))]
            self.assertEqual(list(idle(*faults, RESET, protocol='ssl')), ['not'])

    def test_the_disk_of_a_broker_that_is_down(self):
        faults = [lasting(f'b{broker}', 'disk slow', {'target': f'broker({broker})'})
                  for broker in (1, 3)]
        self.assertEqual(list(idle({'at': '1s', 'crash': 'broker(3)'}, *faults)), ['b3'])

    def test_an_interval_that_is_longer_than_chaos(self):
        for every, why in ('8s', {'a': 'its trigger never came'}), ('7s', {}):
            faults = [{'label': 'a', 'every': every, 'reset': {'from': 'clients'}}]
            self.assertEqual(idle(*faults), why)
            done = call(['scenario', 'validate'], {'phases': [{'chaos': '8s'}], 'faults': faults})
            self.assertEqual('never fires' in done.stdout + done.stderr, bool(why))

    def test_a_fault_that_the_budget_skips(self):
        self.assertEqual(idle({'label': 'a', 'at': '2s', 'wipe': 'brokers'}, budget='keep',
                              topics=[{'name': 't', 'replication.factor': 1}],
                              cluster={'brokers': 1}),
                         {'a': 'it would have exceeded the fault budget'})

    def test_a_bandwidth_above_another_one(self):
        def limit(label, rate):
            return lasting(label, 'bandwidth', {'from': 'broker(1)', 'limit': rate})
        self.assertEqual(list(idle(limit('low', '100KiB/s'), limit('high', '10MiB/s'))), ['high'])
        self.assertEqual(idle(limit('a', '100KiB/s'), limit('b', '100KiB/s')), {})

    def test_admin_requests_at_the_same_instant(self):
        def at_once(**actions):
            return sorted(idle(*({'label': name, 'at': '1s', **one}
                                 for name, one in actions.items())))

        def retention(ms):
            return {'change config': {'topic': 't', 'config': {'retention.ms': ms}}}

        def replicas(*ids):
            return {'reassign': {'partition': 't-0', 'replicas': ids}}
        usual = retention(604800000)
        self.assertEqual(at_once(a={'add partitions': {'topic': 't', 'partitions': 2}}, b=usual),
                         ['b'])
        self.assertEqual(at_once(a=usual, b=usual, c=replicas(1, 2, 3)), ['a', 'b', 'c'])
        self.assertEqual(at_once(a=retention(9_000_000), b=usual), [])
        self.assertEqual(at_once(a=replicas(3, 2, 1), b=replicas(1, 2, 3)), [])

    def test_delete_records_counts_by_what_it_has_deleted(self):
        def deletes(at):
            return {'label': 'a', 'at': at, 'delete records': 't-0'}
        late = [producer(start='1500ms')]
        # The admin client waits for broker 3 until records have come.
        self.assertEqual(idle({'at': '0s', 'for': '5s', 'pause': 'broker(3)'}, deletes('1s'),
                              topics=[{'name': 't', 'assignment': [[1, 2]]}], clients=late), {})
        # The high watermark stays at 0.
        cut = {'at': '0s', 'for': '6s', 'cut': {'from': 'broker(3)', 'to': 'broker(1)'}}
        self.assertEqual(list(idle(cut, deletes('3s'), clients=late)), ['a'])
        self.assertEqual(idle(deletes('3s'), clients=late), {})
        self.assertEqual(list(idle({**deletes('3s'), 'label': 'first'}, deletes('4s'),
                                   clients=[producer(records=10)])), ['a'])

    def test_delete_records_at_an_unclean_leader_with_a_lower_log_start(self):
        topic = {'name': 't', 'assignment': [[1, 2]],
                 'config': {'unclean.leader.election.enable': True}}
        result = run(topics=[topic], clients=[producer(rate='20/s')], faults=[
            {'at': '3s', 'stop': 'broker(2)', 'for': '15s'}, {'at': '14s', 'delete records': 't-0'},
            {'at': '15s', 'crash': 'broker(1)'},
            {'at': '32s', 'delete records': {'partition': 't-0', 'before': 50}}])
        self.assertEqual(result['faults_without_effect'], [])

    def test_a_rack_may_hold_a_controller(self):
        error = {'target': ['rack(a)', 'rack(b)', 'rack(c)'], 'api': 'BrokerHeartbeat',
                 'error': 'NOT_CONTROLLER'}
        for more, warns in ({'controller racks': ['a', 'b', 'c']}, False), ({}, True):
            done = call(['scenario', 'validate'], {'cluster': {'racks': ['a', 'b', 'c'], **more},
                                                   'faults': [lasting('a', 'error code', error)]})
            self.assertEqual('can never match' in done.stdout + done.stderr, warns)


class Expire(unittest.TestCase):
    def expired(self, *clients):
        result = run(strict=True, topics=[{'name': 't', 'partitions': 2}], clients=list(clients),
                     faults=[{'at': '15s', 'expire': 'client(a-1)'}])
        self.assertEqual(result['verdict'], 'pass', result['reasons'])
        return [reason['member'] for group in result['groups'] for one in group['rebalances']
                for reason in one['reasons'] if 'expired' in reason['reason']]

    def test_it_finds_its_member_whatever_the_client_id(self):
        for protocol in 'classic', 'consumer':
            config = {'client.id': 'app', 'group.protocol': protocol}
            for count in 1, 2:
                self.assertEqual(self.expired(member(name='a', count=count, config=config)),
                                 ['a-1'])

    def test_it_spares_another_client_with_its_name_as_id(self):
        self.assertEqual(self.expired(member(name='a'),
                                      member(name='b', group='h', config={'client.id': 'a-1'})),
                         ['a-1'])


if __name__ == '__main__':
    unittest.main()
