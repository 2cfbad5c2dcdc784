#!/usr/bin/env python3
"""Notes on full disks and on records that expire early. Finds the program in $LOGARIUM."""

import re
import unittest

from verdict_test import Case, call, member, producer, run


def report(faults, config=None, capacity='1GB', *options, **load):
    """200 KB a second, so 10 MB are full after 50 s."""
    checks = {'log.retention.check.interval.ms': 1000, 'log.initial.task.delay.ms': 1000}
    topic = {'name': 't', 'assignment': [[1, 2, 3]],
             'config': {'segment.bytes': 200_000, **(config or {})}}
    done = call(['run'], {'duration': '100s', 'cluster': {'config': checks}, 'topics': [topic],
                          'disk': {'capacity': capacity}, 'faults': faults,
                          'clients': [producer(rate='20/s', **{'value size': '10KB'}, **load)]},
                *options)
    assert done.stdout, done.stderr
    return done.stdout


def clock(target, by, at='5s'):
    return [{'at': at, 'for': '4s', 'clock offset': {'target': target, 'by': by}}]


class FullDisks(Case):
    def test_deleted_segments_hold_the_disk_for_the_delay(self):
        text = report([], {'retention.ms': 15_000}, '10MB')
        shares = re.search(r'(\d+) % were deleted .* (\d+) % belonged to topic t\n', text)
        deleted, kept = shares.groups()
        self.assertAlmostEqual(int(deleted), 70, delta=5)
        self.assertAlmostEqual(int(kept), 30, delta=5)

    def test_the_delay_is_tried_only_if_deleted_segments_fill_the_disk(self):
        self.assertIn('with file.delete.delay.ms=0: 0 seconds without acks',
                      report([], {'retention.ms': 15_000}, '10MB', '--explain'))
        self.assertNotIn('file.delete.delay.ms', report([], {}, '10MB', '--explain'))

    def test_disks_that_fill_in_turn_are_one_cause(self):
        text = call(['run'], {
            'duration': '90s', 'disk': {'capacity': '20MB'},
            'cluster': {'config': {'log.retention.check.interval.ms': 1000,
                                   'log.initial.task.delay.ms': 0}},
            'topics': [{'name': 't',
                        'config': {'retention.bytes': 5_000_000, 'segment.bytes': 1 << 20}}],
            'clients': [producer(name='p', **{'value size': '5KB'})]}).stdout
        lasted = re.search(r'([\d.]+) s: leader .* its disk is full; likewise broker-\d', text)
        self.assertGreater(float(lasted[1]), 13, text)  # more than one session

    def test_a_future_timestamp_is_named_only_if_it_blocks_retention(self):
        ahead = clock('client(producer-1)', '50m')
        short = {'retention.ms': 5000, 'file.delete.delay.ms': 0}
        self.assertIn('whose oldest segment cannot expire', report(ahead, short, '10MB'))
        self.assertNotIn('filled', report([], short, '10MB'))
        self.assertRegex(report(clock('client(producer-1)', '50m', '0s'), {}, '10MB'),
                         r'filled, 9\d % belonged to topic t\n')

    def test_an_active_segment_is_named_if_retention_would_have_applied(self):
        large = {'segment.bytes': 1 << 30}
        for limit in {'retention.bytes': 1_000_000}, {'retention.ms': 5000}:
            self.assertIn('mostly in active segments', report([], large | limit, '10MB'))
        text = report([], large, '10MB')
        self.assertNotIn('active segments', text)
        self.assertIn('no replica may become leader: a full disk has stopped an eligible one', text)

    def test_a_wait_names_the_full_disk_of_its_own_broker_only(self):
        def full(broker):
            return {'at': '5s', 'for': '20s', 'disk full': f'broker({broker})'}
        self.assertIn('not replaced yet: its disk is full', report([full(1)]))
        strict = {'min.insync.replicas': 3}
        self.assertIn('in sync: a full disk has stopped a replica', report([full(2)], strict))
        crash = {'at': '30s', 'for': '20s', 'crash': 'broker(1)'}
        restart = {'at': '26s', 'restart': 'broker(3)'}
        self.assertNotIn('its disk is full', report([full(3), restart, crash]))

    def test_brokers_that_restart_onto_full_disks(self):
        result = run(disk={'capacity': '1MiB'}, phases=[{'chaos': '70s'}, {'heal': 'all'},
                                                        {'quiesce': {'within': '90s'}}],
                     topics=[{'name': 't', 'config': {'min.insync.replicas': 2}}],
                     clients=[producer(rate='20/s', **{'value size': '1000B'})])
        cause = result['availability']['without_writes'][0]['causes'][0]
        self.assertGreater(cause['lasted_s'], 80)
        self.assertIn('a full disk', cause['text'])

    def test_a_fault_that_fills_the_disk_blames_no_topic(self):
        text = report([{'at': '5s', 'for': '5s', 'disk full': 'broker(1)'}])
        self.assertIn('the disk is full', text)
        self.assertNotIn('filled', text)


class EarlyExpiry(Case):
    def test_a_coordinators_clock_is_named_only_if_it_made_offsets_expire(self):
        for minutes, by, named in (10080, '8d', True), (1, '5s', False):
            config = {'offsets.retention.minutes': minutes,
                      'offsets.retention.check.interval.ms': '2s'}
            step = {'at': '15s', 'clock step': {'target': 'coordinator(g)', 'by': by}}
            text = call(['run'], {
                'cluster': {'config': config}, 'duration': '130s',
                'clients': [producer(rate='10/s'), member()],
                'faults': [{'at': '10s', 'for': '80s', 'leave': 'members(g)'}, step]}).stdout
            self.assertIn('the committed offsets of g for t-0 expire', text)
            self.assertEqual('offsets of group g before offsets.retention.minutes' in text, named)

    def test_a_leaders_clock_is_named_if_it_passes_the_retention_time(self):
        self.assertIn('broker-1 deleted records of t before retention.ms was over: its clock was '
                      '192 h ahead', report(clock('broker(1)', '8d')))
        self.assertNotIn('before retention.ms', report(clock('broker(1)', '6d')))
        self.assertNotIn('before retention.ms', report([], {'retention.ms': 5000}))

    def test_old_timestamps_are_named(self):
        for by, named in ('-8d', True), ('-3590s', True), ('-50m', False):
            text = report(clock('client(producer-1)', by, '0s'), {'retention.ms': 3_600_000})
            self.assertEqual('with old timestamps' in text, named, text)

    def test_a_fault_that_expires_records_blames_no_timestamp(self):
        text = report([{'at': '20s', 'expire': {'retention': 't', 'by': '169h'}}])
        self.assertIn('expire', text)
        self.assertNotIn('before retention.ms', text)

    def test_one_clock_that_stamps_and_expires_is_on_time(self):
        config = {'retention.ms': 30_000, 'message.timestamp.type': 'LogAppendTime'}
        for by in '20s', '-1h':
            self.assertNotIn('before retention.ms', report(
                [{'at': '0s', 'clock offset': {'target': 'brokers', 'by': by}}], config,
                records=200))


class Limits(Case):
    def notes(self, config, *faults):
        result = run(cluster={'config': {'log.retention.check.interval.ms': 1000}}, duration='70s',
                     topics=[{'name': 't', 'config': {'segment.ms': 2000, **config}}],
                     clients=[producer(rate='20/s'), member()], faults=faults)
        return result['counts']['skipped'], re.findall(r'\(retention\.\w+=\d+\)', str(result))

    def test_the_limit_that_overtook_a_group_is_named(self):
        away = {'at': '10s', 'for': '30s', 'leave': 'members(g)'}
        for name, value in ('retention.ms', 8000), ('retention.bytes', 20000):
            skipped, named = self.notes({name: value}, away)
            self.assertGreater(skipped, 0)
            self.assertEqual(named, [f'({name}={value})'])
            self.assertEqual(self.notes({name: value}), (0, []))
        skipped, named = self.notes({'retention.ms': 20000}, away | {'at': '40s', 'for': '6s'},
                                    {'at': '45s', 'delete records': 't-0'})
        self.assertEqual((skipped > 0, named), (True, []))


if __name__ == '__main__':
    unittest.main()
