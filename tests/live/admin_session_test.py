#!/usr/bin/env python3
"""Plays the admin session on Logarium and compares it with Apache Kafka's recorded answers. Each
difference needs its reason in docs/reference/conformance.md. It needs no JVM."""

import contextlib
import copy
import functools
import io
import json
import pathlib
import re
import sys
import tempfile

import admin_session
from admin.comparison import Placeholders, comparable
from serving import Failure, check, main

RECORDING = admin_session.read_recording()


@functools.cache
def our_answers():
    with tempfile.TemporaryDirectory(prefix='admin-session-') as work:
        return comparable(admin_session.play_as_recorded(RECORDING, pathlib.Path(work)))


def report_of(answers):
    """Whether the answers agree with the recording and the manual, and the report's text."""
    with contextlib.redirect_stdout(io.StringIO()) as text:
        agrees = admin_session.report(RECORDING['answers'], answers, admin_session.EXAMPLES_MAX)
    return agrees, text.getvalue()


def every_difference_from_kafka_has_its_reason():
    agrees, text = report_of(our_answers())
    print(text.splitlines()[-1] if agrees else text)
    check(agrees, 'see WITHOUT A REASON and NOT NEEDED above')


def a_difference_without_a_reason_fails():
    answers = copy.deepcopy(our_answers())
    answers['CreateTopics: it exists']['topics'][0]['errorCode'] = 42
    agrees, text = report_of(answers)
    row = '| `CreateTopics: it exists` | `topics[orders].errorCode` | `36` | `42` |'
    check(not agrees and row in text.partition('WITHOUT A REASON')[2], text)


def a_reason_without_a_difference_fails():
    step = 'DescribeAcls: an unknown operation'
    agrees, text = report_of(our_answers() | {step: RECORDING['answers'][step]})
    check(not agrees and f'NOT NEEDED  `{step}`' in text, text)


def a_recording_of_other_requests_is_refused():
    for change in ({'session': 'another'}, {'versions': RECORDING['versions'] | {'Metadata': 1}}):
        with tempfile.TemporaryDirectory(prefix='admin-session-') as work:
            try:
                admin_session.play_as_recorded(RECORDING | change, pathlib.Path(work))
            except Failure as failure:
                check(admin_session.RECORD_ANEW in str(failure), str(failure))
            else:
                raise Failure(f'accepted with another {", ".join(change)}')


def a_config_value_that_equals_a_port_is_compared():
    names = Placeholders({'placeholders': {'30000': '<port 1>'}, 'producer_ids': []})
    found = names.put_into(['30000', 'PLAINTEXT://127.0.0.1:30000'], 'DescribeConfigs')
    check(found == ['30000', 'PLAINTEXT://127.0.0.1:<port 1>'], f'{found}')


def the_recording_has_no_directory_or_port_of_the_machine():
    found = re.findall(r'admin-session-|127\.0\.0\.1:\d', json.dumps(RECORDING))
    check(not found, f'{found}')


if __name__ == '__main__':
    sys.exit(main([
        every_difference_from_kafka_has_its_reason, a_difference_without_a_reason_fails,
        a_reason_without_a_difference_fails, a_recording_of_other_requests_is_refused,
        a_config_value_that_equals_a_port_is_compared,
        the_recording_has_no_directory_or_port_of_the_machine]))
