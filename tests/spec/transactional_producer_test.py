#!/usr/bin/env python3
"""A `producer` that uses transactions. Each expected figure follows from the scenario's own
numbers. Finds the program in $LOGARIUM."""

import json
import re
import unittest

from verdict_test import COMMITTED, SCENARIOS, Case, call, producer, reader_in, run

CHECK = {'transaction.abort.timed.out.transaction.cleanup.interval.ms': '1s'}
READER = {'consumer': {'name': 'r', 'assign': 't', 'config': COMMITTED}}


def sink(duration='100ms', **more):
    return producer(**{'name': 'p', 'rate': '50/s', 'transaction duration': duration, **more})


def ran(clients, chaos='30s', **more):
    more.setdefault('cluster', {'config': CHECK})
    return run(clients=clients, phases=[{'chaos': chaos}, {'heal': 'all'}], **more)


class Load(Case):
    def test_it_keeps_its_rate_and_commits_after_the_duration(self):
        for duration, least, most in ('1s', 28, 30), ('5s', 6, 6), ('0s', 700, 1500):
            result = ran([sink(duration), READER])
            counts = result['counts']
            self.assertTrue(result['as_expected'], result['reasons'])
            self.assertAlmostEqual(counts['acked'], 1499, delta=3)
            self.assertEqual(reader_in(result, 'r-1')['delivered'], counts['acked'])
            self.assertTrue(least <= counts['committed transactions'] <= most, counts)
            self.assertEqual((counts['aborted records'], counts['seconds without commits']), (0, 0))

    def test_a_transactional_id_in_pasted_properties_is_enough(self):
        result = ran([producer(config={'transactional.id': 'pay'}), READER], '10s')
        self.assertTrue(70 <= result['counts']['committed transactions'] <= 100, result['counts'])

    def test_a_reader_of_committed_records_waits_for_the_commit(self):
        late = ran([sink('5s'), READER])['counts']['longest end-to-end latency']
        early = ran([sink('5s'), {'consumer': {'assign': 't'}}])['counts']
        self.assertAlmostEqual(late, 5000, delta=600)
        self.assertLess(early['longest end-to-end latency'], 1000)

    def test_aborted_records_are_those_that_such_a_reader_does_not_get(self):
        limit = {'at most': {'aborted records': 0}}
        result = ran([sink(aborts='30%'), READER], expect=limit)
        counts, reader = result['counts'], reader_in(result, 'r-1')
        self.assertAlmostEqual(counts['aborted records'], 450, delta=120)
        self.assertEqual(counts['aborted records'], counts['acked'] - reader['delivered'])
        self.assertEqual(counts['seconds without commits'], 0)
        self.assertTrue(result['expectation_failed'])

    def test_a_limit_on_aborted_records_needs_a_transactional_client(self):
        done = call(['run'], {'clients': [producer()], 'duration': '3s',
                              'expect': {'at most': {'aborted records': 0}}})
        self.assertNotEqual(done.returncode, 0, done.stdout)
        self.assertIn('transactional', done.stdout + done.stderr)


class Failures(Case):
    def test_a_dead_coordinator_stalls_commits_and_the_load_is_made_up(self):
        crash = {'at': '5s', 'for': '20s', 'crash': 'transaction coordinator(p-1)'}
        result = ran([sink(), READER], faults=[crash])
        wait = result['availability']['without_commits'][0]
        self.assertTrue(6.5 <= wait['total_s'] <= 12, wait)
        self.assertEqual(wait['setting'], 'broker.session.timeout.ms')
        self.assertAlmostEqual(reader_in(result, 'r-1')['delivered'], 1499, delta=10)

    def test_transactions_beyond_the_timeout_are_all_aborted(self):
        slow = sink('20s', config={'transaction.timeout.ms': '10s'})
        result = ran([slow, READER], '60s')
        self.wait(result, 'without_commits', 30, 51, 'transaction timed out',
                  'transaction.timeout.ms')
        self.assertGreater(result['counts']['aborted records'], 2400)
        self.assertEqual(result['counts']['lost'], 0)

    def test_one_failure_is_not_followed_by_a_wait_as_long_as_the_next_transaction(self):
        error = {'api': 'Produce', 'error': 'INVALID_RECORD', 'count': 1}
        result = ran([sink('10s'), READER], faults=[{'at': '3s', 'error code': error}])
        self.assertEqual(result['counts']['aborted transactions'], 1)
        self.assertAlmostEqual(result['counts']['aborted records'], 150, delta=5)
        self.assertEqual(result['counts']['seconds without commits'], 0)

    def test_a_crash_aborts_the_open_transaction_and_a_stop_commits_it(self):
        for fault, aborted in ('crash', 200), ('stop', 0):
            result = ran([sink('10s'), READER],
                         faults=[{'at': '4s', 'for': '2s', fault: 'client(p-1)'}])
            self.assertTrue(result['as_expected'], result['reasons'])
            self.assertAlmostEqual(result['counts']['aborted records'], aborted, delta=aborted / 40)

    def test_a_fenced_producer_waits_unless_its_twin_works(self):
        config = {'transactional.id': 'x'}
        old = sink(config=config, **{'restart after': '1h'})
        new = sink(name='q', config=config, start='10s')
        first = {'config': {'logarium.transaction.version': 1}}
        counts = ran([old, new, READER], cluster=first)['counts']
        self.assertEqual((counts['fenced transactions'], counts['seconds without commits']), (1, 0))
        new['producer']['records'] = 50
        counts = ran([old, new, READER], cluster=first)['counts']
        self.assertAlmostEqual(counts['seconds without commits'], 19, delta=2)

    def test_the_wait_for_a_restart_outlasts_the_timers_of_an_idle_twin(self):
        config = {'transactional.id': 'x'}
        twin = sink(name='q', config=config, start='5250ms', records=1)
        for after in 3, 12, 30:
            old = sink(rate='2/s', config=config, **{'restart after': f'{after}s'})
            counts = ran([old, twin], '40s')['counts']
            self.assertAlmostEqual(counts['seconds without commits'], after, delta=1)

    def test_with_kip_890_a_busy_producer_can_keep_its_twin_out(self):
        config = {'transactional.id': 'x'}
        result = ran([sink(config=config), sink(name='q', config=config, start='10s'), READER])
        self.assertIn('begins a new transaction after each abort',
                      str(result['availability']['without_commits']))

    def test_a_run_without_a_commit_is_inconclusive(self):
        error = {'api': 'EndTxn', 'error': 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED'}
        result = ran([sink(records=20)], '5s', faults=[{'at': '0s', 'error code': error}])
        self.assertEqual(result['counts']['committed transactions'], 0)
        self.assertEqual(result['verdict'], 'inconclusive')


class Backlog(Case):
    def test_records_that_are_due_when_chaos_ends_are_sent(self):
        result = ran([sink(), READER], faults=[{'at': '10s', 'filter': {'api': 'EndTxn'}}],
                     expect={'at most': {'longest write latency': '1s'}})
        self.assertEqual(reader_in(result, 'r-1')['delivered'], 1499)
        self.assertEqual(result['verdict'], 'inconclusive')
        self.assertIn('after they were due', str(result['remarks']))

    def test_records_that_wait_for_a_commit_leave_limits_on_writes_in_doubt(self):
        error = {'api': 'EndTxn', 'error': 'COORDINATOR_NOT_AVAILABLE'}
        for clients, count, limit, verdict in (
            ([], 'seconds without acks', 5, 'inconclusive'),
            ([], 'seconds without writes', 5, 'inconclusive'),
            ([], 'seconds without acks', 13, 'pass'),
            ([producer(records=1)], 'seconds without writes', 5, 'inconclusive'),
            ([producer(name='q')], 'seconds without writes of client q', 5, 'pass'),
            ([producer()], 'seconds without writes of client p', 5, 'inconclusive'),
        ):
            result = ran([sink(), *clients], expect={'at most': {count: limit}},
                         faults=[{'at': '5s', 'for': '10s', 'error code': error}])
            self.assertEqual(result['verdict'], verdict, (count, limit, clients))

    def test_an_abort_in_a_deleted_topic_leaves_aborted_records_in_doubt(self):
        result = ran([sink('10s', rate='20/s')], expect={'at most': {'aborted records': 0}},
                     faults=[{'at': '14s', 'delete topic': 't'},
                             {'at': '15s', 'create topic': {'name': 't'}}])
        self.assertEqual(result['verdict'], 'inconclusive')
        self.assertRegex(str(result['reasons']), r'saw 0, and (7[5-9]|80) more are in doubt')

    def test_an_overloaded_producer_falls_behind_and_catches_up(self):
        heavy = sink(rate='100/s', config={'buffer.memory': '2MiB'}, **{'value size': '20KB'})
        result = ran([heavy], '10s', network={'bandwidth': '1MB/s'})
        self.assertEqual((result['counts']['acked'], result['counts']['failed']), (999, 0))
        self.assertIn('after they were due', str(result['remarks']))

    def test_a_crash_does_not_hide_a_backlog(self):
        error = {'api': 'InitProducerId', 'error': 'COORDINATOR_NOT_AVAILABLE'}
        for until, verdict in ('15s', 'inconclusive'), ('5s', 'pass'):
            result = ran([sink()], expect={'at most': {'failed': 0}},
                         faults=[{'at': '0s', 'for': until, 'error code': error},
                                 {'at': '14s', 'for': '2s', 'crash': 'client(p-1)'}])
            self.assertEqual(result['verdict'], verdict)
            self.assertEqual(bool(re.search('never sent (699|700) ', str(result['remarks']))),
                             verdict != 'pass')

    def test_a_producer_that_stays_fenced_says_that_it_left_records(self):
        config = {'transactional.id': 'x'}
        result = ran([sink(config=config, **{'restart after': '1h'}),
                      sink(name='q', config=config, start='10s')])
        self.assertIn('p-1 did not send all records', str(result['remarks']))


class Advice(Case):
    def test_occasional_timeouts_name_their_setting(self):
        slow = sink({'uniform': ['5s', '16s']}, config={'transaction.timeout.ms': '10s'})
        result = run('--explain', clients=[slow], cluster={'config': CHECK}, duration='90s')
        (one,) = result['record_experiments']
        self.assertEqual((one['count'], one['after']), ('aborted records', 0))
        self.assertIn('outlasted transaction.timeout.ms=10000', str(result['remarks']))

    def test_the_shipped_scenario_loses_what_its_story_says(self):
        scenario = json.loads((SCENARIOS / 'transactions/slow-checkpoint.json').read_text())
        del scenario['$schema']
        (one,) = run('--explain', **scenario)['record_experiments']
        self.assertTrue(one['before'] > 400 and one['after'] == 0, one)

    def test_records_that_fail_in_step_with_the_observer_have_their_cause(self):
        result = ran([sink('500ms', rate='10/s', **{'value size': '2MB'})], '5s')
        self.wait(result, 'without_writes', 4, 5, 'MESSAGE_TOO_LARGE')

    def test_no_timeout_below_the_duration_is_advised(self):
        result = run('--explain', clients=[sink('30s', count=2), READER], duration='200s',
                     cluster={'config': CHECK}, faults=[{'at': '35s', 'crash': 'client(p-1)'}])
        tried = {one['setting']: one['to'] for one in result['experiments']}
        self.assertEqual(tried['transaction.timeout.ms'], '45000')

    def test_a_drill_shows_aborted_records(self):
        flink = sink('10s', config={'transaction.timeout.ms': '15s'})
        text = call(['drill'], {'clients': [flink], 'cluster': {'config': CHECK}},
                    '--no-advice').stdout
        self.assertRegex(text, r'pass, \d+ aborted records')

    def test_unclean_elections_lose_records_and_violate_nothing(self):
        """Two of them can bring back a log whose other version was removed meanwhile."""
        scenario = json.loads((SCENARIOS / 'chaos/unclean.json').read_text())
        for client in scenario['clients']:
            client.get('producer', {}).update(
                {'transaction duration': {'uniform': ['0s', '2s']}, 'aborts': '20%'})
        del scenario['$schema']
        done = call(['sweep'], scenario, '--seeds', '1..120')
        self.assertEqual(done.returncode, 0, done.stdout)


class Input(unittest.TestCase):
    def test_what_cannot_work_is_refused_with_its_cause(self):
        for client, options, words in (
            (producer(aborts='1%'), [], '"aborts" requires "transaction duration"'),
            (sink(config={'acks': 1}), [], 'idempotence'),
            (producer(config={'transactional.id': ''}), [], 'single name'),
            (sink(), ['--sample', '10'], '"p" uses transactions'),
        ):
            done = call(['run'], {'clients': [client]}, *options)
            self.assertEqual(done.returncode, 3, done.stdout)
            self.assertIn(words, done.stderr)


if __name__ == '__main__':
    unittest.main()
