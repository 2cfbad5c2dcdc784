#!/usr/bin/env python3
"""`serve --metrics-port`: the page is well formed, has what docs/reference/metrics.md lists, and
its numbers are what clients and a kill made them."""

import http.client
import pathlib
import re
import socket
import subprocess
import sys
import tempfile
import urllib.parse

from processes import NODES, Cluster
from serving import PATIENCE_S, PROGRAM, Server, check, eventually, logarium, main, metadata, run
from wire import ask, batch, errors_in

MANUAL = pathlib.Path(__file__).parents[2] / 'docs' / 'reference' / 'metrics.md'
LABEL = r'(\w+)="((?:[^"\\\n]|\\[\\"n])*)"'
SAMPLE = re.compile(rf'(?P<name>\w+)\{{(?P<labels>{LABEL}(,{LABEL})*)\}} (?P<value>-?\d+(\.\d+)?)')
TOPICS = 'kafka_server_brokertopicmetrics_'
REPLICAS = 'kafka_server_replicamanager_'
CONTROLLER = 'kafka_controller_kafkacontroller_'
REQUESTS = 'kafka_network_requestmetrics_'
LAG = 'kafka_consumergroup_lag'
UNCLEAN = 'kafka_controller_controllerstats_uncleanleaderelections_total'
NOT_LEADER = 6


def serve(*arguments):
    return Server('--port', '0', '--metrics-port', '0', '--set', 'offsets.topic.num.partitions=2',
                  *arguments)


def fetch(server, path='/metrics', method='GET'):
    """Status, content type and body."""
    connection = http.client.HTTPConnection(urllib.parse.urlsplit(server.ready['metrics']).netloc,
                                            timeout=PATIENCE_S)
    try:
        connection.request(method, path)
        response = connection.getresponse()
        return response.status, response.getheader('Content-Type'), response.read().decode()
    finally:
        connection.close()


def unescaped(text):
    return re.sub(r'\\(.)', lambda found: '\n' if found[1] == 'n' else found[1], text)


class Page:
    """The samples of some processes, read as strictly as Prometheus does."""

    def __init__(self, *servers, path='/metrics'):
        self.samples = []
        for server in servers:
            status, kind, text = fetch(server, path)
            check(status == 200, f'status {status}')
            check(kind.startswith('text/plain; version=0.0.4'), kind)
            self._read(text)

    def _read(self, text):
        typed, series = [], set()
        check(text.endswith('\n'), 'the last line ends')
        for line in text.split('\n')[:-1]:
            if line.startswith('# TYPE '):
                check(line.split()[2] not in typed, f'a second time: {line}')
                typed.append(line.split()[2])
            elif not line.startswith('# HELP '):
                found = SAMPLE.fullmatch(line)
                check(found and found['name'] == typed[-1], f'no sample of {typed[-1:]}: {line!r}')
                check(found.group('name', 'labels') not in series, f'a second time: {line}')
                series.add(found.group('name', 'labels'))
                labels = {k: unescaped(v) for k, v in re.findall(LABEL, found['labels'])}
                self.samples.append((found['name'], labels, float(found['value'])))

    def values(self, name, **wanted):
        """Of the samples with these labels; None: without that label."""
        return [value for sample, labels, value in self.samples
                if sample == name and all(labels.get(k) == v for k, v in wanted.items())]

    def sum(self, name, **wanted):
        return sum(self.values(name, **wanted))

    def labels(self, label):
        return {labels[label] for _, labels, _ in self.samples if label in labels}


def fill(server, records):
    at = server.ready['bootstrap']
    logarium(at, 'topics', 'create', 'orders', '--partitions', '2', '--replication-factor',
             str(len(server.ports())))
    logarium(at, 'produce', 'orders', '--partition', '0', text='an order\n' * records)
    return at


def commit(server, group, offset):
    """For orders-0, as somebody who is no member; only the coordinator takes it."""
    def taken():
        ask(server.ports()[0], 'FindCoordinator', 1, Key=group)
        return any(not errors_in(ask(port, 'OffsetCommit', 2, GroupId=group, Topics=[
            {'Name': 'orders', 'Partitions': [{'PartitionIndex': 0, 'CommittedOffset': offset}]}]))
            for port in server.ports())
    eventually(taken, f'{group!r} commits')


def counters_tell_what_clients_did():
    with serve() as server:
        at = fill(server.await_ready(), 100)
        page = Page(server)
        size = max(page.values('kafka_log_log_size', topic='orders', partition='0'))
        check(page.sum(TOPICS + 'messagesin_total', topic='orders') == 100, 'records in')
        check(page.sum(TOPICS + 'messagesin_total', topic=None) == 100, 'those of all topics')
        check(page.sum(TOPICS + 'bytesin_total', topic='orders') == size > 800, 'bytes in')
        check(page.sum(TOPICS + 'bytesout_total') == 0, 'followers are no consumers')
        eventually(lambda: Page(server).sum(TOPICS + 'replicationbytesin_total') == 2 * size ==
                   Page(server).sum(TOPICS + 'replicationbytesout_total'), 'two fetch it all')
        logarium(at, 'consume', 'orders', '--from-beginning', '--exit-at-end')
        page = Page(server)
        check(page.sum(TOPICS + 'bytesout_total', topic='orders') == size, 'bytes out')
        check(page.values('kafka_log_log_logendoffset', partition='0') == [100] * 3, 'log ends')
        check(page.sum(REPLICAS + 'leadercount') == 2, 'leaders')
        check(page.sum(REPLICAS + 'partitioncount') == 6, 'replicas')
        check(page.sum(CONTROLLER + 'activecontrollercount') == 1, 'one active controller')
        check(page.values(CONTROLLER + 'globalpartitioncount') == [2] * 3, 'partitions')
        check(page.sum(REQUESTS + 'requests_total', request='FetchConsumer') > 0, 'its fetches')
        logarium(at, 'topics', 'delete', 'orders')
        eventually(lambda: not Page(server).labels('topic'), 'a deleted topic leaves nothing')
        check(Page(server).sum(TOPICS + 'messagesin_total') == 100, 'but the sum stays')


def requests_count_with_their_versions_and_errors():
    with serve() as server:
        at = fill(server.await_ready(), 1)
        logarium(at, 'produce', 'orders', '--acks', '0', '--no-idempotence', text='unanswered\n')
        eventually(lambda: Page(server).sum(TOPICS + 'messagesin_total', topic=None) == 2, 'acks=0')
        follower = metadata(server.ports()[0], ['orders'])[1]['orders', 0][0] % 3 + 1
        port, node = server.ports()[follower - 1], str(follower)
        failed = TOPICS + 'failedproducerequests_total'
        before = Page(server).sum(failed, node_id=node, topic='orders')
        for _ in range(3):
            refused = ask(port, 'DeleteRecords', 1, Topics=[
                {'Name': 'orders', 'Partitions': [{'PartitionIndex': 0}]}])
            check(errors_in(refused) == {NOT_LEADER}, f'{refused}')
        ask(port, 'Produce', 7, Acks=2, TopicData=[
            {'Name': 'orders', 'PartitionData': [{'Index': 0, 'Records': batch([('k', 'v')])}]}])
        ask(port, 'Produce', 7, Acks=1, TopicData=[
            {'Name': name, 'PartitionData': [{'Index': 0, 'Records': batch([('k', 'v')])}]}
            for name in ('orders', 'no-topic')])
        page, kind = Page(server), {'request': 'DeleteRecords', 'node_id': node}
        check(page.values(REQUESTS + 'requests_total', version='1', **kind) == [3], 'requests')
        check(page.values(REQUESTS + 'totaltimems_count', **kind) == [3], 'answers')
        check(page.values(REQUESTS + 'errors_total', error='NOT_LEADER_OR_FOLLOWER', **kind) == [3],
              'errors')
        times = page.values(REQUESTS + 'totaltimems', **kind)
        check(len(times) == 6 and times == sorted(times), f'quantiles: {times}')
        check(page.sum(REQUESTS + 'requests_total', request='Produce') ==
              page.sum(REQUESTS + 'totaltimems_count', request='Produce') + 1, 'one is unanswered')
        check(page.sum(failed, node_id=node, topic='orders') == before, 'an expected error')
        logarium(at, 'topics', 'create', 'keyed', '--config', 'cleanup.policy=compact')
        subprocess.run([PROGRAM, 'produce', 'keyed', '--bootstrap-server', at], input=b'no key\n',
                       capture_output=True, timeout=PATIENCE_S, check=False)
        check(Page(server).sum(failed, topic='keyed') == 1, 'an invalid record')
        check(page.labels('topic') == {'orders'}, 'clients cannot add labels by asking')


def groups_have_their_lag_under_any_name():
    odd = 'a "b" \\ c\n} 1\nd{é'
    with serve() as server:
        fill(server.await_ready(), 100)
        commit(server, 'readers', 30)
        commit(server, odd, 99)
        page = Page(server)
        place = {'topic': 'orders', 'partition': '0'}
        check(page.values(LAG, consumergroup='readers', **place) == [70], 'lag')
        check(page.values(LAG, consumergroup=odd) == [1], 'of an odd name')
        check(page.values('kafka_topic_partition_current_offset', **place) == [100], 'the end')
        check(page.values(LAG + '_sum', consumergroup='readers') == [70], 'of the topic')
        check(page.values('kafka_brokers') == [3], 'brokers')
        check(page.values('kafka_topic_partitions', topic='orders') == [2], 'partitions')
        commit(server, 'readers', 100)
        check(Page(server).values(LAG, consumergroup='readers') == [0], 'none')
        # Latin-1 twice, a surrogate, two forms that are too long, and one beyond the last letter.
        wrong = (b'\xe4', b'\xf6', b'\xed\xa0\x80', b'\xe0\x9f\xbf', b'\xf0\x8f\xbf\xbf',
                 b'\xf4\x90\x80\x80')
        edges = '\u0800\ud7ff\U00010000\U0010ffff'
        for name in (*wrong, edges):
            commit(server, name, 5)
        names = Page(server).labels('consumergroup')
        check(names == {'readers', odd, edges, *('\ufffd' * len(name) for name in wrong)},
              f'what is no UTF-8 is replaced: {names}')


def the_manual_lists_every_metric():
    listed = set()
    for start, ends in re.findall(r'^\| `(kafka_\w*)` \| ([^|]*)\|', MANUAL.read_text(), re.M):
        listed |= {start + end for end in re.findall(r'`(\w+)`', ends)}
    with serve('--brokers', '1') as server:
        fill(server.await_ready(), 1)
        commit(server, 'readers', 1)
        served = {name for name, _, _ in Page(server).samples}
    check(served == listed, f'only served: {served - listed}; only listed: {listed - served}')


def a_killed_node_is_missed_until_it_is_back():
    with (tempfile.TemporaryDirectory() as folder,
          Cluster(folder, options=('--metrics-port', '0')) as cluster):
        def page(nodes):
            return Page(*(cluster.servers[node] for node in nodes))

        cluster.create_topic('orders', 3)
        cluster.kill(3)
        eventually(lambda: page((1, 2)).sum(REPLICAS + 'underreplicatedpartitions') == 3 and
                   page((1, 2)).values(CONTROLLER + 'fencedbrokercount') == [1, 1], 'it is missed')
        missed = page((1, 2))
        check(missed.sum(REPLICAS + 'atminisrpartitioncount') == 3, 'two are just enough')
        check(missed.sum(REPLICAS + 'underminisrpartitioncount') == 0, 'and not too few')
        check(missed.sum(REPLICAS + 'isrshrinks_total') > 0, 'ISRs shrank')
        check(min(missed.values(CONTROLLER + 'preferredreplicaimbalancecount')) >= 1, 'imbalance')
        cluster.restart(3)
        eventually(lambda: page(NODES).sum(REPLICAS + 'underreplicatedpartitions') == 0, 'back')
        check(page(NODES).sum(REPLICAS + 'isrexpands_total') >= 3, 'ISRs grew')


def a_partition_is_offline_until_an_unclean_election():
    with (tempfile.TemporaryDirectory() as folder,
          Cluster(folder, options=('--metrics-port', '0')) as cluster):
        def page(*nodes):
            return Page(*(cluster.servers[node] for node in nodes))

        topic = {'Name': 'orders', 'NumPartitions': -1, 'ReplicationFactor': -1,
                 'Assignments': [{'BrokerIds': [2, 3]}]}
        ask(cluster.ports[1], 'CreateTopics', 4, Topics=[topic], timeoutMs=1000 * PATIENCE_S)
        cluster.kill(3)
        eventually(lambda: page(2).sum(REPLICAS + 'underminisrpartitioncount') == 1, 'one is left')
        cluster.kill(2)
        cluster.restart(3)
        eventually(lambda: page(1, 3).values(CONTROLLER + 'offlinepartitionscount') == [1, 1],
                   'nobody may lead')
        check(page(1, 3).sum(UNCLEAN) == 0, 'not by itself')
        ask(cluster.ports[1], 'ElectLeaders', 1, ElectionType=1,
            TopicPartitions=[{'Topic': 'orders', 'Partitions': [0]}])
        eventually(lambda: page(1, 3).sum(CONTROLLER + 'offlinepartitionscount') == 0, 'a leader')
        check(page(1, 3).sum(UNCLEAN) == 1, 'one unclean election')
        for node in 1, 3:
            cluster.kill(node)
        cluster.restart(1, 2)
        check(page(1, 2).sum(UNCLEAN) == 0, 'a restarted controller does not count it again')


def the_port_serves_metrics_only_and_only_when_asked_for():
    with serve() as server:
        check(server.await_ready().ready['metrics'].startswith('http://127.0.0.1:'), 'loopback')
        check(Page(server).labels('node_id') == {'1', '2', '3'}, 'all nodes')
        check(Page(server, path='/metrics?node=2').labels('node_id') == {'2'}, 'one node')
        statuses = [fetch(server, '/metrics?node=4')[0], fetch(server, '/')[0],
                    fetch(server, method='POST')[0], fetch(server, method='HEAD')[0]]
        check(statuses == [404, 404, 405, 200], f'{statuses}')
        check(server.stop() == 0, 'it stops in good order')
    with serve('--metrics-host', '127.0.0.2') as server:
        check(server.await_ready().ready['metrics'].startswith('http://127.0.0.2:'), 'another host')
        check(Page(server).samples, 'it answers there')
    with Server('--port', '0') as server:
        check('metrics' not in server.await_ready().ready, 'off by itself')
    with socket.create_server(('127.0.0.1', 0)) as taken:
        code, text = run('--port', '0', '--metrics-port', str(taken.getsockname()[1]))
        check(code == 4 and 'metrics' in text, f'a port in use: {code} {text}')
    for wrong in (('--metrics-host', '127.0.0.1'), ('--metrics-port', '70000')):
        check(run('--port', '0', *wrong)[0] == 3, f'{wrong} is refused')


if __name__ == '__main__':
    sys.exit(main([
        counters_tell_what_clients_did,
        requests_count_with_their_versions_and_errors,
        groups_have_their_lag_under_any_name,
        the_manual_lists_every_metric,
        a_killed_node_is_missed_until_it_is_back,
        a_partition_is_offline_until_an_unclean_election,
        the_port_serves_metrics_only_and_only_when_asked_for,
    ]))
