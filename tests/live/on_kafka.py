#!/usr/bin/env python3
"""Scenarios and a lab on Apache Kafka itself, and its Java client. Finds the program in $LOGARIUM,
and keeps the jars below $KAFKA_JARS. Arguments select tests by name."""

import functools
import json
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import time

import labs
from labs import ROOT, has, same, says, with_each
from serving import PROGRAM, check, eventually

PATIENCE_S = 900
# Short sessions keep the runs short.
CLUSTER = {'controllers': 1, 'config': {
    'broker.session.timeout.ms': 6000, 'broker.heartbeat.interval.ms': 1000,
    'offsets.topic.num.partitions': 1, 'transaction.state.log.num.partitions': 1}}
TOPIC = {'name': 'orders', 'assignment': [[1, 2, 3]], 'config': {'min.insync.replicas': 2}}
PRODUCER = {'producer': {'topic': 'orders', 'rate': '20/s'}}
GROUP = {'consumer': {'group': 'billing', 'topics': 'orders', 'commit': 'after processing'}}
ISOLATED_AND_KILLED = [
    {'at': '4s', 'for': '4s', 'cut': {'from': 'leader(orders-0)', 'to': 'follower(orders-0)'}},
    {'at': '7s', 'for': '10s', 'crash': 'leader(orders-0)'}]


@functools.cache
def home(version='4.4.0'):
    """The manual's command."""
    folder = pathlib.Path(os.environ['KAFKA_JARS']).absolute() / f'kafka-{version}-with-logging'
    if not folder.exists():
        subprocess.run(['mvn', '-q', '-f', ROOT / 'docs/examples/kafka/pom.xml',
                        'dependency:copy-dependencies', f'-Dkafka.version={version}',
                        f'-DoutputDirectory={folder}.part'], stdout=sys.stderr, check=True)
        os.rename(f'{folder}.part', folder)
    return folder


def on_kafka(version='4.4.0'):
    return '--on', 'kafka', '--kafka-home', home(version)


def scenario(folder, **changes):
    path = pathlib.Path(folder) / 'real.json'
    path.write_text(json.dumps({
        'name': 'real', 'duration': '200s', 'strict': True, 'cluster': CLUSTER, 'topics': [TOPIC],
        'clients': [PRODUCER, GROUP], 'faults': ISOLATED_AND_KILLED,
        'phases': [{'chaos': '20s'}, {'heal': 'all'}, {'quiesce': '180s'}], **changes}))
    return path


def output(*arguments, code=0):
    done = subprocess.run([PROGRAM, *map(str, arguments)], stdin=subprocess.DEVNULL, text=True,
                          capture_output=True, timeout=PATIENCE_S, check=False)
    check(done.returncode == code, f'{arguments}: {done.returncode}: {done.stdout}{done.stderr}')
    return done.stdout


def run(*options, verb='run', code=0, **changes):
    with tempfile.TemporaryDirectory() as folder:
        return json.loads(output(verb, scenario(folder, **changes), '--json', *options, code=code))


@with_each('4.4.0', '3.9.2')
def test_safe_settings_lose_nothing(version):
    with tempfile.TemporaryDirectory() as folder:
        outcome = run(*on_kafka(version), '--record', f'{folder}/real.run')
        says(output('trace', 'info', f'{folder}/real.run'), version)
    has(outcome, verdict='pass', servers=f'Apache Kafka {version}')
    has(outcome['counts'], lost=0, failed=0, acked=399)
    check(outcome['counts']['leader changes'] > 0, 'the leader has not changed')
    check('rebalances' not in outcome['counts'], 'a count that nobody observed')


@with_each('simulated', 'java')
def test_acks_one_loses_records(clients):
    careless = {**PRODUCER['producer'], 'config': {'acks': '1', 'enable.idempotence': False}}
    outcome = run(*on_kafka(), '--clients', clients, clients=[{'producer': careless}, GROUP],
                  expect={'verdict': 'explained loss'})
    check(outcome['counts']['lost'] > 0, outcome['counts'])


def test_unclean_elections_explain_their_losses():
    unclean = {'unclean.leader.election.enable': True}
    config = {'replica.lag.time.max.ms': 2000, 'unclean.leader.election.interval.ms': 100}
    outcome = run(
        *on_kafka(), cluster={**CLUSTER, 'brokers': 2, 'config': CLUSTER['config'] | config},
        topics=[{'name': 'always', 'assignment': [[1, 2]], 'config': unclean},
                {'name': 'later', 'assignment': [[1, 2]]}],
        clients=[{'producer': {'topic': name, 'rate': '10/s'}} for name in ('always', 'later')],
        faults=[{'at': '2s', 'for': '8s', 'cut': {'from': 'broker(1)', 'to': 'broker(2)'}},
                {'at': '9s', 'crash': 'broker(1)'},
                {'at': '18s', 'change config': {'topic': 'later', 'config': unclean}}],
        expect={'verdict': 'explained loss'})
    same(outcome['counts']['unclean elections'], 2)
    # The 7 s from the cut to the crash, on both topics.
    check(100 < outcome['counts']['lost'] < 180, outcome['counts'])


def test_a_run_waits_for_a_java_consumer_that_is_processing():
    slow = {**GROUP['consumer'], 'processing': {'per record': '2s'}}
    for records, code in (100, 2), (4, 0):
        outcome = run('--clients', 'java', '--kafka-home', home(), code=code, faults=[],
                      clients=[{'producer': {**PRODUCER['producer'], 'records': records}},
                               {'consumer': {**slow, 'start': '6s'}}],
                      phases=[{'chaos': '8s'}, {'heal': 'all'}, {'quiesce': '40s'}])
        same('is still processing' in json.dumps(outcome), code == 2)


def test_transactions_survive_other_faults():
    bank = {'topic': 'orders', 'rate': '5/s', 'aborts': '30%'}
    auditor = {'assign': 'orders', 'config': {'isolation.level': 'read_committed'}}
    outcome = run(*on_kafka(), clients=[{'transfers': bank}, {'consumer': auditor}], faults=[
        {'at': '4s', 'for': '2s', 'pause': 'leader(orders-0)'},
        {'at': '7s', 'error code': {'api': 'Produce', 'error': 'NOT_ENOUGH_REPLICAS', 'count': 2}},
        {'at': '9s', 'move leader': {'partition': 'orders-0', 'to': 'broker(2)'}},
        {'at': '13s', 'restart': 'broker(3)'},
        {'at': '18s', 'for': '1s', 'wipe': 'broker(1)'}],
        expect={'verdict': 'pass', 'at least': {'committed transfers': 5, 'aborted transfers': 1}})
    has(outcome['counts'], lost=0)


def test_a_transactional_producer_fares_as_the_java_one():
    """Transactions of 12 s outlast a timeout of 5 s; those of 1 s do not."""
    check_often = {'transaction.abort.timed.out.transaction.cleanup.interval.ms': 1000}
    cluster = {**CLUSTER, 'config': CLUSTER['config'] | check_often}
    for duration in '1s', '12s':
        sink = {**PRODUCER['producer'], 'transaction duration': duration,
                'config': {'transaction.timeout.ms': 5000}}
        changes = {'cluster': cluster, 'clients': [{'producer': sink}], 'faults': [],
                   'phases': [{'chaos': '22s'}, {'heal': 'all'}, {'quiesce': '60s'}]}
        predicted = run(**changes)['counts']
        measured = run(*on_kafka(), '--clients', 'java', **changes)['counts']
        same(measured['aborted records'] > 0, duration == '12s')
        check('committed transactions' not in measured, 'a count that nobody observed')
        for name, tolerance in ('aborted records', 90), ('acked', 20):
            check(abs(predicted[name] - measured[name]) <= tolerance,
                  f'{name}: {predicted[name]}, {measured[name]}')


def test_internal_topics_have_the_scenarios_partitions():
    internal = [{'name': name, 'partitions': 2, 'replication.factor': 1}
                for name in ('orders', '__consumer_offsets', '__transaction_state')]
    outcome = run(*on_kafka(), cluster={'brokers': 1, 'controllers': 1}, topics=internal, faults=[],
                  clients=[{'transfers': {'topic': 'orders', 'rate': '5/s'}}, GROUP],
                  expect={'at least': {'committed transfers': 5, 'consumed': 10}})
    has(outcome, verdict='pass')


def test_java_clients_beside_simulated_ones():
    table = run('--clients', 'simulated,java', '--kafka-home', home(), verb='compare')
    same([column['clients'] for column in table['columns']], ['simulated', 'java'])
    for column in table['columns']:
        has(column['runs'][0], verdict='pass', lost=0, failed=0)
        check(column['runs'][0]['without_writes_s'] > 0, column)


@with_each('simulated', 'java')
def test_leaders_compress_random_values_again(clients):
    topic = {**TOPIC, 'config': {**TOPIC['config'], 'compression.type': 'gzip'}}
    writer = {'producer': {**PRODUCER['producer'], 'random bytes': '50%',
                           'config': {'compression.type': 'lz4', 'linger.ms': 200}}}
    result = run(*on_kafka(), '--clients', clients, topics=[topic], clients=[writer, GROUP])
    has(result['counts'], lost=0, skipped=0)
    check(result['counts']['consumed'] >= result['counts']['acked'] > 300, result['counts'])


def test_buffer_holds_as_many_compressed_records_as_in_the_java_producer():
    config = {'compression.type': 'lz4', 'buffer.memory': 512 << 10, 'max.block.ms': 1}
    writer = {'producer': {'topic': 'orders', 'rate': '200/s', 'value size': 1000,
                           'random bytes': '25%', 'config': config}}
    changes = {'topics': [{'name': 'orders', 'assignment': [[1]]}], 'clients': [writer],
               'cluster': {'brokers': 3, 'controllers': 1},
               'faults': [{'at': '4s', 'for': '15s', 'pause': 'broker(1)'}]}
    predicted = run(**changes)['counts']['failed']
    measured = run(*on_kafka(), '--clients', 'java', **changes)['counts']['failed']
    check(abs(predicted - measured) < 250, f'failed records: {predicted}, {measured}')


@with_each(True, False)
def test_a_long_cooperative_rebalance_costs_what_it_does_with_java_consumers(commit_on_revoke):
    """It lasts from 12 s to 30 s, and the leader of a partition that stays moves at 20 s."""
    def member(topic, **more):
        return {'consumer': {'name': f'of-{topic}-{len(more)}', 'group': 'billing', 'topics': topic,
                             'assignor': 'cooperative-sticky', **more}}
    manual = {'commit': 'after processing', 'commit on revoke': commit_on_revoke}
    changes = {'topics': [TOPIC, {'name': 'slow'}, {'name': 'shared', 'partitions': 2}],
               'clients': [PRODUCER, {'producer': {'topic': 'slow', 'start': '10s', 'records': 1}},
                           {'producer': {'topic': 'shared', 'keys': {'uniform': [0, 99]}}},
                           member('orders'), member('slow', processing={'per poll': '20s'}),
                           member('shared', **manual), member('shared', start='12s', **manual)],
               'faults': [{'at': '20s',
                           'move leader': {'partition': 'orders-0', 'to': 'broker(2)'}}],
               'phases': [{'chaos': '40s'}, {'heal': 'all'}, {'quiesce': '60s'}]}
    for options in (), ('--clients', 'java', '--kafka-home', home()):
        outcome = run(*options, **changes)
        wait = outcome['availability']['without_reads'][0]
        check(wait['topic'] == 'orders' and 8 < wait['total_s'] < 12, wait)
        says(wait['causes'][0]['text'], 'does not check its position')
        same(outcome['counts']['delivered twice'] > 300, not commit_on_revoke)


def test_deleted_topic_stalls_a_classic_group_as_long_as_with_java_consumers():
    members = {'consumer': {'group': 'billing', 'topics': ['orders', 'old'], 'count': 2,
                            'config': {'max.poll.interval.ms': 10_000}}}
    topics = [{'name': name, 'partitions': 2} for name in ('orders', 'old')]
    writer = {'producer': {'topic': 'orders', 'rate': '20/s', 'keys': {'uniform': [0, 99]}}}
    changes = {'topics': topics, 'clients': [writer, members],
               'faults': [{'at': '12s', 'delete topic': 'old'}],
               'phases': [{'chaos': '45s'}, {'heal': 'all'}, {'quiesce': '150s'}]}
    for options in (), (*on_kafka(), '--clients', 'java'):
        stalled = run(*options, **changes)['counts']['seconds without reads']
        check(15 <= stalled <= 30, f'{options}: {stalled} s')


def test_prediction_beside_measurement():
    table = run('--on', 'simulator,kafka', '--kafka-home', home(), '--seeds', '1..3', '--runs', '1',
                verb='compare', faults=[{'at': '3s', 'for': '9s', 'crash': 'leader(orders-0)'}])
    same([len(column['runs']) for column in table['columns']], [3, 1])
    predicted, measured = (column['runs'][0]['start_time_s'] for column in table['columns'])
    check(0 < measured < 2 * predicted, f'start times: {predicted}, {measured}')


def test_some_figures_are_measured_again():
    """These figures vary little between runs on Kafka, so one run suffices."""
    with tempfile.TemporaryDirectory() as folder:
        for action in 'measure', 'compare':
            subprocess.run([sys.executable, ROOT / 'tests/calibration/calibrate.py', action,
                            '--kafka-home', home(), '--figures', folder, '--runs', '1',
                            '--load-max', '1', 'member-crash-classic', 'under-min-isr'],
                           check=True)


@with_each('simulated', 'java')
def test_ctrl_c_gives_the_report_so_far(clients):
    with tempfile.TemporaryDirectory() as folder:
        path = scenario(folder, duration='900s', faults=[], phases=[{'chaos': '600s'}])
        command = [PROGRAM, 'run', path, '--json', *on_kafka(), '--clients', clients,
                   '--kafka-data', f'{folder}/data']
        with subprocess.Popen(command, stdout=subprocess.PIPE) as process:
            def written():
                logs = pathlib.Path(folder).rglob('orders-0/*.log')
                return process.poll() is not None or any(one.stat().st_size > 5000 for one in logs)

            deadline = time.monotonic() + PATIENCE_S
            while not written() and time.monotonic() < deadline:
                time.sleep(0.5)
            process.send_signal(signal.SIGINT)
            outcome = json.loads(process.communicate(timeout=PATIENCE_S)[0])
    same(process.returncode, 2)
    has(outcome, verdict='inconclusive', interrupted=True)
    check(outcome['counts']['acked'] > 0, outcome['counts'])


def test_lab():
    with labs.Lab(*on_kafka(), '--topic', 'orders') as lab:
        lab.refuses(422, 'POST', '/faults', {'disk full': 'broker(1)'}, 'disks are real')
        client, first = lab.client(), lab.leader()
        client.produce(labs.records(3))
        lab.fault({'stop': 'leader(orders-0)'})
        eventually(lambda: lab.partition().get('leader') not in (first, None), 'another leader')
        client.produce(labs.records(2, first=3))
        has(lab.verdict(quiesce='180s')['counts'], acked=5, lost=0)


def processes_in(folder):
    found = []
    for path in pathlib.Path('/proc').glob('[0-9]*/cmdline'):
        try:
            command = path.read_text(errors='replace')
        except OSError:
            continue
        if f'{folder}/logarium-kafka-' in command:
            found.append(command)
    return found


def test_nothing_outlives_kill_9():
    with tempfile.TemporaryDirectory() as folder:
        with subprocess.Popen([PROGRAM, 'run', scenario(folder), *on_kafka()],
                              env=os.environ | {'TMPDIR': folder}) as process:
            try:
                eventually(lambda: sum('kafka.Kafka' in one for one in processes_in(folder)) == 4,
                           'four servers')
            finally:
                process.kill()
        eventually(lambda: not processes_in(folder), 'the end of all processes')
        same(os.listdir(folder), ['real.json'])


if __name__ == '__main__':
    sys.exit(labs.main(globals(), side_by_side=1))
