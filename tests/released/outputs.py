"""What running clusters answer and what reports hold, each as JSON whose names are kept."""

import csv
import json
import pathlib
import re
import tempfile
import urllib.request
from xml.etree import ElementTree

from samples import HERE, live, run, serving

TOPIC = 'orders'
SCENARIO = HERE / 'f308cfd' / 'small.json'


def of_serve(folder):
    """The ready line, the JSON of the client commands, and the names of the metrics."""
    options = ['--port', '0', '--brokers', '1', '--metrics-port', '0', '--data', f'{folder}/data']
    for setting in (live('transaction_steps').UNVERIFIED, 'transaction.state.log.num.partitions=1'):
        options += ['--set', setting]
    with serving.Server(*options) as server:
        ready = server.await_ready().ready
        at = ('--bootstrap-server', ready['bootstrap'])

        def ask(*arguments, text=''):
            return json.loads(run(*arguments, '--json', *at, text=text))

        run('topics', 'create', TOPIC, *at)
        found = {
            'serve': ready | {'data': 'data'},
            'produce': ask('produce', TOPIC, '--key-separator', ':', text='k:v\n'),
            'consume': ask('consume', TOPIC, '--from-beginning', '--exit-at-end'),
        }
        producer = live('wire_transactions').WireProducer
        start = producer(server.ports()[0], 'late', TOPIC).hang('hangs')
        producer(server.ports()[0], 'busy', TOPIC).write('open')
        for command in ('list', 'describe', 'describe-producers', 'find-hanging'):
            found[f'transactions-{command}'] = ask('transactions', command)
        place = ('--topic', TOPIC, '--partition', '0', '--start-offset', start)
        found['transactions-abort'] = ask('transactions', 'abort', *place)
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with direct.open(ready['metrics'], timeout=serving.PATIENCE_S) as page:
            found['metrics'] = dict(re.findall(r'(?m)^# TYPE (\S+) (\S+)', page.read().decode()))
    return found


def of_lab():
    """The ready line and an answer of each route of the control port."""
    labs = live('labs')
    with labs.Lab('--topic', TOPIC, '--set', 'offsets.topic.num.partitions=1') as lab:
        at = ('--bootstrap-server', lab.bootstrap)
        fault = {'label': 'refuse', **labs.refusing('NOT_ENOUGH_REPLICAS', count=1)}
        found = {'ready': lab.ready, 'post-faults': lab.call('POST', '/faults', fault)}
        run('produce', TOPIC, '--key-separator', ':', *at, text='k:v\n')
        member = ('--group', 'billing', '--from-beginning', '--max-messages', '1')
        run('consume', TOPIC, *member, '--set', 'group.protocol=consumer', *at)
        found |= {
            'wait': lab.wait({'group': 'billing', 'lag': 0}),
            'get-faults': lab.call('GET', '/faults'),
            'get-fault': lab.status('refuse'),
            'state': lab.state(),
            'records': lab.records(TOPIC),
            'delete-fault': lab.call('DELETE', '/faults/refuse'),
            'delete-faults': lab.heal(),
            'verdict': lab.verdict(),
            'scenario': dict.fromkeys(lab.call('GET', '/scenario')),  # The rest depends on timing.
            'error': lab.ask('GET', '/faults/unknown')[1],
        }
    return {f'lab-{name}': value for name, value in found.items()}


def of_reports(folder):
    """The elements and attributes of JUnit XML, and the columns of CSV."""
    junit = pathlib.Path(folder) / 'junit.xml'
    run('sweep', SCENARIO, '--seeds', '1', '--junit', junit)
    elements = ElementTree.parse(junit).iter()
    table = run('compare', SCENARIO, '--vary', 'acks=all,1', '--csv')
    return {
        'junit': {each.tag: dict.fromkeys(each.attrib, '') for each in elements},
        'compare-csv': dict.fromkeys(next(csv.reader(table.splitlines())), ''),
    }


def names():
    """All of them, by the name of their sample."""
    with tempfile.TemporaryDirectory() as folder:
        return of_serve(folder) | of_lab() | of_reports(folder)
