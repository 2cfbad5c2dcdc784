"""A lab with two sites. The tests mirror by hand, correctly and in each wrong way."""

import contextlib
import json
import pathlib
import struct
import sys
import tempfile

import labs
import wire
from labs import Lab, has, program, records, same, says
from serving import check


def scenario(config=None, **more):
    remote = [{'name': name} for name in ('east.orders', 'east.checkpoints.internal', 'orders')]
    quick = {'config': {'broker.session.timeout.ms': 2000, 'broker.heartbeat.interval.ms': 200}}
    return {'name': 'two', 'duration': '10m',
            'sites': [{'name': 'east', 'cluster': quick, 'topics': [{'name': 'orders'}]},
                      {'name': 'us-west', 'topics': remote}],
            'links': [{'between': ['east', 'us-west'], 'latency': '100ms'}],
            'mirrors': [{'from': 'east', 'to': 'us-west', 'config': config or {}}], **more}


@contextlib.contextmanager
def saved(content):
    with tempfile.TemporaryDirectory() as folder:
        path = pathlib.Path(folder, 'sites.json')
        path.write_text(json.dumps(content))
        yield path


class Sites(Lab):
    def __init__(self, path):
        labs.copied.Lab.__init__(self, str(path))
        self.at_end = contextlib.ExitStack()
        self.east, self.west = self.site('east'), self.site('us-west')
        for site in self.east, self.west:
            site.ports = {broker['id']: broker['port'] for broker in site.ready['brokers']}
        self.shop, self.mirror = self.east.client(), self.west.client('connector-mirror')

    def copy(self, content, topic='east.orders'):
        self.mirror.produce(content, topic=topic)

    def checkpoint(self, source, target):
        key = b''.join(struct.pack('>h', len(text)) + text for text in (b'billing', b'east.orders'))
        value = struct.pack('>hqqh', 0, source, target, 0)
        self.copy([(key + struct.pack('>i', 0), value)], 'east.checkpoints.internal')


@contextlib.contextmanager
def sites(config=None, **more):
    with saved(scenario(config, **more)) as path, Sites(path) as lab:
        yield lab


def violated(verdict):
    return verdict['verdict'], [one['id'] for one in verdict['violations']]


def test_a_correct_mirror_passes_and_its_repetitions_are_counted():
    with sites() as lab:
        lab.shop.produce(records(5))
        lab.copy(records(3))
        lab.copy(records(4, first=1))
        verdict = lab.verdict()
        has(verdict['counts'], mirrored=5, mirrored_twice=2, never_mirrored=0,
            greatest_mirror_lag=5)
        same([site['counts']['acked'] for site in verdict['sites'].values()], [5, 7])
        says(lab.judge(expect={'at most': {'mirrored twice': 1}})['report'], 'saw 2')


@labs.with_each([('k0', 'v0'), ('k2', 'v2')], [('k1', 'v1'), ('k0', 'v0'), ('k2', 'v2')],
                [('k0', 'v0'), ('k1', 'other'), ('k2', 'v2')],
                [('k0', 'v0'), ('k1', 'v1', ('a', 'header')), ('k2', 'v2')])
def test_a_gap_another_order_and_other_content_violate_m1(copies):
    with sites() as lab:
        lab.shop.produce(records(3))
        lab.copy(copies)
        same(violated(lab.judge(within='0s')), ('fail', ['M1']))


def test_timestamps_tell_equal_records_apart():
    with sites() as lab:
        batches = [wire.batch([('k', 'v')], time_ms=1_000_000_000_000 + n) for n in range(3)]
        for batch in batches:
            lab.shop.produce(batch)
        for number in 0, 0, 2:
            lab.copy(batches[number])
        verdict = lab.judge(within='0s')
        same(violated(verdict), ('fail', ['M1']))
        has(verdict['counts'], mirrored=2, mirrored_twice=1, never_mirrored=1)


@labs.with_each((2, 'pass', []), (3, 'fail', ['M2']))
def test_a_checkpoint_beyond_an_unread_record_violates_m2(case):
    with sites() as lab:
        lab.shop.produce(records(4))
        lab.copy(records(4))
        lab.checkpoint(2, case[0])
        verdict = lab.judge()
        same(violated(verdict), case[1:])
        same(verdict['mirrors'][0]['checkpoints'], 1)


def test_a_second_copy_violates_m3_of_an_exactly_once_mirror():
    with sites({'exactly.once.source.support': 'enabled'}) as lab:
        lab.shop.produce(records(2))
        lab.copy(records(2))
        lab.verdict()
        lab.copy(records(1, first=1))
        same(violated(lab.judge()), ('fail', ['M3']))


def test_with_the_identity_policy_the_target_may_have_records_of_its_own():
    with sites({'replication.policy.class': 'IdentityReplicationPolicy'}) as lab:
        lab.shop.produce(records(2))
        lab.copy([('k0', 'v0'), ('own', 'order'), ('k1', 'v1')], 'orders')
        has(lab.verdict()['counts'], mirrored=2, never_mirrored=0)


def test_with_the_identity_policy_a_resent_record_is_no_copy():
    with sites({'replication.policy.class': 'IdentityReplicationPolicy'}) as lab:
        lab.shop.produce(records(5))
        resender = lab.west.client()
        resender.time_ms = lab.shop.time_ms + 1
        resender.produce(records(5))
        has(lab.judge()['counts'], mirrored=0, never_mirrored=5)


def test_a_mirror_that_does_not_run_is_no_pass():
    with sites() as lab:
        has(lab.judge(), verdict='inconclusive', as_expected=False)
        lab.shop.produce(records(3))
        verdict = lab.call('GET', '/verdict')
        has(verdict, verdict='inconclusive', as_expected=False)
        says(verdict['report'], '3 records of east have no copy at us-west')
        lab.verdict({'at most': {'never mirrored': 3}}, within='1s')


def test_the_rpo_is_what_the_target_lacked_when_the_source_came_back():
    with sites() as lab:
        lab.shop.produce(records(7))
        lab.copy(records(3))
        lab.east.fault({'crash': 'servers'})
        lab.copy(records(1, first=3))
        lab.east.heal()
        lab.copy(records(3, first=4))
        verdict = lab.verdict({'at most': {'rpo records': 3}})
        has(verdict['counts'], rpo_records=3, never_mirrored=0)
        has(lab.judge(expect={'at most': {'rpo records': 2}}), as_expected=False)
        says(lab.judge(expect={'at most': {'read twice': 0}})['report'], 'cannot decide')


def test_records_that_the_source_lost_are_missing_unless_they_were_copied():
    with sites() as lab:
        lab.shop.produce(records(5))
        lab.copy(records(3))
        lab.east.fault({'power loss': 'brokers'})
        lab.east.heal()
        has(lab.judge(within='5s')['counts'], mirrored=3, never_mirrored=2, rpo_records=2)


def test_only_the_mirrors_clients_cross_the_link():
    faults = [{'label': 'link', 'at': '0s', 'cut': {'from': 'east'}}]
    with sites(faults=faults) as lab:
        far = lab.east.client('east->us-west|reader')
        far.send(1, 'Metadata', 4, Topics=[])
        lab.shop.produce(records(1))
        lab.east.wait({'fault': 'link', 'fired': 1})
        check(far.hears_nothing(1), 'the cut let the mirror through')
    with sites() as lab:
        lab.shop.produce(records(1))
        near = lab.east.judge()['availability']['write_latency']
        lab.east.client('east->us-west|writer').produce(records(1))
        far = lab.east.judge()['availability']['write_latency']
        check(near['longest_s'] + 0.1 < far['longest_s'], f'{near} {far}')


def test_the_old_timestamps_of_copies_are_no_outage_of_the_target():
    with sites() as lab:
        batch = lab.shop.batch(records(1))
        lab.shop.produce(batch)
        lab.east.wait({'fault': lab.east.fault({'at': '2s', 'reset': {'from': 'clients'}}),
                       'fired': 1})
        lab.copy(batch)
        west = lab.verdict()['sites']['us-west']
        same(west['unavailable'], [])


def test_a_site_goes_down_at_its_time():
    faults = [{'label': 'first', 'at': '100ms', 'cut': {'from': 'east'}},
              {'label': 'outage', 'after': 'first', 'delay': '2s', 'crash': 'site(us-west)'}]
    with sites(faults=faults) as lab:
        lab.west.wait({'fault': 'outage', 'fired': 1})
        same(len(lab.west.status('outage')['targets']), 6)
        lab.shop.produce(records(1))
        says(lab.call('GET', '/verdict')['report'], '2.1 s  no broker of us-west runs')


def test_a_command_gets_the_addresses_of_each_site():
    names = 'KAFKA_BOOTSTRAP_SERVERS_EAST KAFKA_BOOTSTRAP_SERVERS_US_WEST LOGARIUM_CONTROL_EAST'
    with saved(scenario()) as path:
        done = program('lab', path, '--', 'printenv', *names.split(), 'LOGARIUM_CONTROL', code=2)
    same(len(set(done.stdout.split())), 4)
    says(done.stderr, 'no mirror had a record to copy')


def test_what_a_lab_cannot_do_is_refused():
    with saved(scenario()) as path:
        says(program('lab', path, '--clients', code=3).stderr, '--clients does not support')
        says(program('lab', path, '--expect', '{"at most": {"acked": 1}}', code=3).stderr,
             'a count of one cluster')
    with saved(scenario(faults=[{'at': '1s', 'crash': 'mirror(east-to-us-west)'}])) as path:
        says(program('lab', path, code=3).stderr, 'let the test kill it')
    with sites() as lab:
        lab.refuses(404, 'POST', '/faults', {'crash': 'servers'}, 'under "sites"')
        lab.refuses(400, 'POST', '/verdict', {'heal': 'none'}, 'heal')


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
