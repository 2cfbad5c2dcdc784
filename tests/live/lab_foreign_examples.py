#!/usr/bin/env python3
"""The lab's examples in Java and Go (docs/examples) pass, run as their READMEs say, and the lab's
report has the lines that those show. It needs Java 25, Maven and Go 1.27. $LOGARIUM names the
program."""

import shutil
import subprocess
import sys
import tempfile

from lab_examples_test import EXAMPLES, check_report, run
from serving import check, main


def output_of(example, download, test):
    """Runs a copy of the example. It downloads first, because run() names a proxy that refuses."""
    with tempfile.TemporaryDirectory() as folder:
        shutil.copytree(EXAMPLES / example, folder, dirs_exist_ok=True,
                        ignore=shutil.ignore_patterns('target'))
        subprocess.run(download.split(), cwd=folder, check=True)
        return run(folder, *test.split(), seconds=600)


def two_tests_pass(example):
    output = output_of(example, 'mvn -B -q test-compile', 'mvn -B test')
    check('Tests run: 2, Failures: 0, Errors: 0, Skipped: 0' in output, output)
    check_report(example, output)


def junit_finds_the_duplicate():
    two_tests_pass('junit')


def spring_loses_a_record_with_its_default_acks():
    two_tests_pass('spring')


def streams_keeps_its_sums_exactly_once():
    two_tests_pass('streams')


def connect_and_mirror_maker_survive_their_faults():
    two_tests_pass('connect')


def go_test_finds_the_duplicate():
    output = output_of('go', 'go mod download', 'go test -v -count=1 ./...')
    check(output.count('--- PASS: ') == 2, output)
    check_report('go', output)


if __name__ == '__main__':
    sys.exit(main([junit_finds_the_duplicate, go_test_finds_the_duplicate,
                   spring_loses_a_record_with_its_default_acks, streams_keeps_its_sums_exactly_once,
                   connect_and_mirror_maker_survive_their_faults]))
