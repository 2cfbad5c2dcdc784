#!/usr/bin/env python3
"""`--explain` when a fault sets the blamed value for a while. Finds the program in $LOGARIUM."""

import unittest

from verdict_test import member, producer, run


def for_a_while(name, value, start, end, topic='t'):
    fault, of = ('change config', {'topic': topic}) if topic else ('change broker config', {})
    return [{'at': start, fault: {**of, 'config': {name: value}}},
            {'at': end, fault: {**of, 'delete': name}}]


class Experiments(unittest.TestCase):
    def test_a_lower_min_isr_stays_before_and_after_the_fault(self):
        stops = [{'at': '10s', 'for': '10s', 'stop': 'broker(2)'},
                 {'at': '30s', 'for': '20s', 'stop': ['broker(2)', 'broker(3)']}]
        for topic in 't', None:
            mistake = for_a_while('min.insync.replicas', 3, '5s', '25s', topic)
            result = run('--explain', cluster={'elr': False}, duration='60s',
                         clients=[producer(rate='50/s')], faults=mistake + stops)
            (tried,) = (one for one in result['experiments']
                        if one['setting'] == 'min.insync.replicas')
            self.assertGreater(tried['before_s'], 9)
            self.assertEqual(tried['after_s'], 0, tried)

    def test_a_lower_min_isr_stays_if_a_fault_deletes_it_for_a_while(self):
        low = {'min.insync.replicas': 1}
        stops = [{'at': '8s', 'for': '12s', 'stop': ['broker(2)', 'broker(3)']},
                 {'at': '24s', 'for': '30s', 'stop': 'broker(2)'}]
        for fault, of in ('change config', {'topic': 't'}), ('change broker config', {}):
            changes = [{'at': '25s', fault: {**of, 'delete': 'min.insync.replicas'}},
                       {'at': '35s', fault: {**of, 'config': low}}]
            first = [] if of else [{'at': '0s', fault: {'config': low}}]
            result = run('--explain', cluster={'elr': False, 'config': {'min.insync.replicas': 3}},
                         topics=[{'name': 't', 'assignment': [[1, 2, 3]],
                                  'config': low if of else {}}],
                         duration='70s', clients=[producer(rate='50/s')],
                         faults=first + changes + stops)
            (tried,) = (one for one in result['experiments']
                        if one['setting'] == 'min.insync.replicas')
            self.assertGreater(tried['before_s'], 9)
            self.assertEqual(tried['after_s'], 0, tried)

    def test_unlimited_retention_stays_before_and_after_the_fault(self):
        for name, topic in ('retention.bytes', 't'), ('log.retention.bytes', None):
            result = run('--explain', duration='90s', clients=[producer(rate='50/s'), member()],
                         cluster={'config': {'log.retention.check.interval.ms': 1000}},
                         topics=[{'name': 't', 'config': {'segment.bytes': 5000}}],
                         faults=[{'at': '25s', 'for': '55s', 'leave': 'members(g)'},
                                 *for_a_while(name, 20000, '31s', '34s', topic)])
            (tried,) = result['record_experiments']
            self.assertGreater(tried['before'], 100)
            self.assertEqual(tried['after'], 0, tried)


if __name__ == '__main__':
    unittest.main()
