#!/usr/bin/env python3
"""The ten tests of the lab (lab/README.md), once in Python and once in the shell."""

import importlib.util
import shutil
import sys

from lab_rounds import Plan, table

if __name__ == '__main__':
    there = {'python': importlib.util.find_spec('confluent_kafka'),
             'shell': shutil.which('kcat') and shutil.which('curl')}
    languages = [language for language, found in there.items() if found]
    if languages and not table(languages, Plan()):
        sys.exit(1)
    if len(languages) < len(there):
        print('skipped, in part or whole: it needs confluent-kafka, kcat and curl')
        sys.exit(4)
