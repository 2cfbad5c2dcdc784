"""kafka-python: the lab's counts are those that its application sees."""

import signal
import subprocess
import sys
import time

import labs
from labs import Lab, has, records, refusing, same, with_each
from serving import PATIENCE_S

try:
    import kafka
except ImportError:
    print('skipped: kafka-python is needed')
    sys.exit(labs.SKIPPED)

NONE_FAILED = {'at most': {'failed': 0, 'unknown': 0}}
WORKER = '''import kafka, sys
for _ in kafka.KafkaConsumer('orders', bootstrap_servers=sys.argv[1], group_id='billing',
                             client_id='worker', auto_offset_reset='earliest',
                             auto_commit_interval_ms=100, heartbeat_interval_ms=500): pass'''


def failures(lab, clicks, **config):
    """Sends equal records in turn."""
    shop = kafka.KafkaProducer(bootstrap_servers=lab.bootstrap, client_id='shop', acks=1, **config)
    sends = []
    for _ in range(clicks):
        sends.append(shop.send('orders', b'click'))
        shop.flush(PATIENCE_S)
        time.sleep(0.01)
    shop.close()
    return sum(one.failed() for one in sends)


@with_each((2, 1, 0), (5, 3, 0), (3, 3, 0), (3, 3, 1), (3, 2, 5))
def test_a_new_equal_record_is_no_retry(case):
    clicks, refusals, retries = case
    with Lab() as lab:
        lab.fault(refusing('NOT_ENOUGH_REPLICAS', count=refusals))
        failed = failures(lab, clicks, retries=retries)
        same(failed, refusals // (retries + 1))
        verdict = lab.judge(expect=NONE_FAILED)
        has(verdict['counts'], failed=failed, acked=clicks - failed, possibly_failed=0)
        has(verdict, as_expected=not failed)


def test_a_record_that_the_application_resends_is_a_duplicate():
    with Lab() as lab:
        lab.fault(labs.HIDE_ONE_REPLY)
        same(failures(lab, 2, retries=0), 1)
        lab.passes(acked=1, duplicates=1)


@with_each(('failed', 0), ('failed', 1), ('unknown', 0), ('unknown', 1))
def test_equal_records_of_an_unrecognised_client_are_in_doubt(case):
    count, retries = case
    with Lab() as lab:
        lab.fault(refusing('NOT_ENOUGH_REPLICAS', count=1) if count == 'failed'
                  else labs.HIDE_ONE_REPLY)
        failed = failures(lab, 3, retries=retries, api_version=(2, 1, 0))
        for name in 'failed', 'unknown':
            verdict = lab.judge(expect={'at most': {f'{name} of client shop': 0}})
            has(verdict, verdict='inconclusive' if failed and name == count else 'pass')
        has(verdict['counts'], possibly_failed=failed if count == 'failed' else 0)
        lab.verdict({'at most': {count: 1}})


def test_longest_unread_is_decided_for_a_suspended_member():
    with Lab() as lab:
        shop = lab.client()
        worker = lab.at_end.enter_context(
            subprocess.Popen([sys.executable, '-c', WORKER, lab.bootstrap]))
        lab.at_end.callback(worker.kill)
        shop.produce(records(1))
        lab.wait({'group': 'billing', 'lag': 0})
        worker.send_signal(signal.SIGSTOP)
        lab.fault({'expire': 'client(worker)'})
        time.sleep(1)  # its last fetch ends
        shop.produce(records(1, 1))
        time.sleep(3)
        worker.send_signal(signal.SIGCONT)
        lab.wait({'group': 'billing', 'lag': 0})
        counts = lab.judge()['counts']
        lab.verdict({'at most': {'longest unread': f"{counts['longest unread'] + 500}ms"}})
        has(lab.judge(expect={'at most': {'longest unread': '2s'}}), as_expected=False)
        reads = 'seconds without reads'
        has(lab.judge(expect={'at most': {reads: counts[reads]}}), verdict='inconclusive')


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
