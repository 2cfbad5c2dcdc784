"""A lab does not take a fault for effective, a wait for met or a cluster for healed too early."""

import sys

import labs
from labs import Lab, has, records, same, says, with_each
from serving import check, eventually

LEADER = 'leader(orders-0)'
FULL_ISR = {'isr': 'orders-0', 'size': 3}


def is_not_met(lab, until, saying='', **more):
    lab.refuses(409, 'POST', '/wait', {'until': until, 'within': '50ms', **more}, saying)


@with_each(({'set quota': {'client.id': 'shpo', 'producer_byte_rate': '1KiB/s'}}, 'no target'),
           ({'latency': {'from': 'client(shop)', 'by': '0ms'}}, 'adds no delay'),
           ({'slow node': ['broker(1)', 'leader(ordres-0)']}, 'missed leader(ordres-0)'),
           ({'pause': LEADER, 'until': FULL_ISR}, 'ended at once'),
           ({'slow node': 'coordinator(biling)'}, 'no group "biling"'))
def test_fault_without_its_effect_is_inconclusive(case):
    fault, why = case
    for optional in True, False:
        with Lab() as lab:
            lab.fault({**fault, 'optional': optional})
            lab.client().produce(records(1))
            verdict = lab.judge()
            has(verdict, verdict='pass' if optional else 'inconclusive')
    says(verdict['report'], why)


def test_acl_that_denies_nothing_is_inconclusive():
    with Lab('--security', 'sasl') as lab:
        lab.fault({'add acl': {'user': 'nobody', 'deny': 'write', 'topic': 'ordres'}})
        says(lab.judge()['report'], 'inconclusive', 'no request was denied')


def test_client_that_connects_later_is_no_missed_target():
    with Lab() as lab:
        lab.fault({'latency': {'from': 'client(sh*)', 'by': '1ms'}})
        lab.client().produce(records(1))
        lab.passes(acked=1)


def test_states_of_a_wait_hold_together():
    with Lab() as lab:
        lab.fault([{'label': 'kill', 'at': '300ms', 'crash': LEADER},
                   {'after': 'kill', 'delay': '50ms', 'expire': 'kill.target'}])
        both = [{'broker fenced': 'any'}, FULL_ISR]
        is_not_met(lab, both, after='kill', within='1s')
        lab.wait({'isr': 'orders-0', 'size': 2})
        lab.heal()
        lab.wait(both, after='kill')


def test_states_of_one_partition_may_follow_each_other():
    with Lab() as lab:
        lab.fault({'label': 'away', 'at': '300ms', 'for': '2s', 'stop': LEADER})
        lab.wait([{'isr': 'orders-0', 'size': 2}, FULL_ISR])


def test_lag_includes_records_above_the_high_watermark():
    with Lab() as lab:
        shop, billing = lab.client(), lab.client('billing-1')
        shop.produce(records(1))
        billing.commit(billing.join(), 1)
        lab.wait({'group': 'billing', 'lag': 0})
        lab.fault({'pause': 'follower(orders-0)[0]'})
        shop.produce(records(2), acks=1)
        is_not_met(lab, {'group': 'billing', 'lag': 0})
        lab.wait({'group': 'billing', 'lag': 2})


def test_group_without_a_coordinator_is_not_stable():
    with Lab() as lab:
        stable = {'group': 'billing', 'state': 'stable'}
        lab.client().join()
        lab.fault({'crash': 'brokers'})
        is_not_met(lab, stable, 'no coordinator')
        lab.heal()
        lab.wait(stable)


def test_waits_ignore_what_a_new_controller_repeats():
    with Lab() as lab:
        kill = lab.fault({'crash': 'controllers', 'for': '100ms'})
        lab.wait({'controller active': 'any'}, after=kill)
        for note in 'broker unfenced', 'topic created', 'replica placed', 'partition committed':
            is_not_met(lab, {note: 'any'}, after=kill)


def test_heal_readmits_a_removed_broker_each_time():
    with Lab() as lab:
        for _ in range(2):
            removal = lab.fault({'remove broker': 'broker(2)'})
            is_not_met(lab, {'broker registered': 'any'}, after=removal, within='1500ms')
            lab.passes()


def test_deleting_a_disk_fault_restarts_its_broker():
    with Lab() as lab:
        fault = lab.fault({'disk full': 'broker(1)'})
        lab.client().write(records(1))
        eventually(lambda: lab.state()['brokers'][0]['state'] == 'down', 'the broker exits')
        lab.call('DELETE', f'/faults/{fault}')
        eventually(lambda: lab.state()['brokers'][0]['state'] == 'up', 'the broker runs')


def test_member_that_left_is_no_target_until_it_joins_again():
    with Lab() as lab:
        for name in 'first', 'second', 'first':
            client = lab.client(name)
            member = client.join()
            fault = lab.fault({'latency': {'from': 'members(billing)[0]', 'by': '1ms'}})
            has(lab.status(fault), targets=[f'client({name})'])
            same(client.ask_coordinator('billing', 'LeaveGroup', 1, **member)['ErrorCode'], 0)
            lab.wait({'request': 'LeaveGroup', 'from': 'members(billing)'}, after=fault)


def test_fencing_by_the_heal_is_not_blamed_on_the_session_timeout():
    with Lab('--topic', 'orders', '--set', 'broker.session.timeout.ms=600000') as lab:
        lab.fault({'crash': LEADER})
        report = lab.judge()['report']
        check('is fenced\n' in report, report)


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
