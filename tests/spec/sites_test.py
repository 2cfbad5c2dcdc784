#!/usr/bin/env python3
"""Scenarios with several sites. Expected figures follow from the rates and times of each case."""

import copy
import json
import os
import pathlib
import subprocess
import tempfile
import unittest

PROGRAM = os.environ.get("LOGARIUM", "build/release/bin/logarium")
LIBRARY = pathlib.Path(__file__).resolve().parents[2] / "scenarios"
SMALL = {"controllers": 1, "config": {"offsets.topic.num.partitions": 1}}
SHOP = {"producer": {"name": "shop", "topic": "orders", "rate": "50/s"}}
BILLING = {"consumer": {"group": "billing", "topics": "orders", "commit": "after processing"}}
OUTAGE = {"label": "outage", "at": "20s", "crash": "site(east)"}
FAILOVER = {"after": "outage", "delay": "5s", "fail over": {"from": "east", "to": "west"}}


def logarium(*arguments):
    return subprocess.run([PROGRAM, *map(str, arguments)], capture_output=True, text=True,
                          timeout=300, check=False)


def two_sites(faults=(), east=None, west=None, mirror=None, config=None, **more):
    return copy.deepcopy({
        "name": "x", "duration": "100s", "phases": [{"chaos": "40s"}],
        "sites": [{"name": "east", "cluster": SMALL, "topics": [{"name": "orders"}],
                   "clients": [SHOP, BILLING], **(east or {})},
                  {"name": "west", "cluster": SMALL, **(west or {})}],
        "mirrors": [{"from": "east", "to": "west", **(mirror or {}),
                     "config": {"emit.checkpoints.interval.seconds": 3, **(config or {})}}],
        "faults": list(faults), **more})


def start(scenario, *options, verb="run"):
    with tempfile.TemporaryDirectory() as folder:
        path = pathlib.Path(folder, "x.json")
        path.write_text(json.dumps(scenario))
        return logarium(verb, path, *options)


class Case(unittest.TestCase):
    def result(self, scenario, *options, code=0):
        done = start(scenario, "--json", *options)
        self.assertEqual(done.returncode, code, done.stdout[:2000] + done.stderr)
        return json.loads(done.stdout)

    def counts(self, *arguments, **changes):
        return self.result(two_sites(*arguments, **changes))["counts"]


class Mirroring(Case):
    def test_all_records_arrive_after_the_latency_of_the_link(self):
        out = self.result(two_sites(links=[{"between": ["east", "west"], "latency": "200ms"}]))
        self.assertEqual(out["counts"]["mirrored"], out["sites"]["east"]["counts"]["acked"])
        self.assertEqual(out["counts"]["mirrored"], out["sites"]["west"]["counts"]["acked"])
        # A record waits for the next fetch, on average for half a round trip, and then travels.
        self.assertAlmostEqual(out["mirrors"][0]["median_delay_s"], 0.4, delta=0.05)

    def test_records_with_acks_0_count_like_acknowledged_ones(self):
        faults = [{"at": "5s", "cut": {"from": "east"}},
                  {"at": "25s", "for": "1s", "crash": "site(east)"}]
        for acks in 0, 1:
            shop = {"producer": {"topic": "orders", "rate": "20/s", "records": 300,
                                 "config": {"acks": acks}}}
            counts = self.counts(faults, east={"clients": [shop]})
            for name in "rpo records", "greatest mirror lag":
                self.assertAlmostEqual(counts[name], 200, delta=3)

    def test_copies_on_wiped_disks_are_missing(self):
        shop = {"producer": {"topic": "orders", "rate": "20/s", "records": 100}}
        counts = self.counts([{"at": "30s", "for": "5s", "crash": "site(east)"}],
                             east={"clients": [shop]},
                             west={"faults": [{"at": "10s", "for": "1s", "wipe": "brokers"}]},
                             expect={"verdict": "pass or explained loss"})
        self.assertEqual([counts[name] for name in ("mirrored", "never mirrored", "rpo records")],
                         [0, 100, 100])

    def test_copies_count_when_their_originals_are_lost(self):
        shop = {"producer": {"topic": "orders", "rate": "20/s", "records": 100}}
        counts = self.counts(east={"clients": [shop],
                                   "faults": [{"at": "10s", "for": "1s", "wipe": "brokers"}]},
                             expect={"verdict": "pass or explained loss"})
        self.assertEqual((counts["mirrored"], counts["mirrored twice"]), (100, 0))

    def test_lag_grows_during_a_network_partition(self):
        out = self.result(two_sites([{"at": "10s", "for": "10s", "cut": {"from": "east"}}]))
        lag = out["mirrors"][0]["lag_by_second"]
        self.assertLess(lag[8], 10)
        self.assertAlmostEqual(lag[19], 500, delta=5)
        self.assertLess(lag[35], 10)

    def test_a_crash_repeats_records_unless_the_mirror_is_exactly_once(self):
        crash = [{"at": "14s", "for": "3s", "crash": "mirror(east-to-west)"}]
        self.assertAlmostEqual(self.counts(crash)["mirrored twice"], 700, delta=5)
        often = {"offset.flush.interval.ms": 4000}
        self.assertAlmostEqual(self.counts(crash, config=often)["mirrored twice"], 100, delta=5)
        once = self.counts(crash, config={"exactly.once.source.support": "enabled"})
        self.assertEqual((once["mirrored twice"], once["never mirrored"]), (0, 0))

    def test_new_topics_partitions_and_configs_are_followed(self):
        east = {"clients": [{"producer": {**SHOP["producer"], "keys": {"uniform": [0, 99]},
                                          "config": {"metadata.max.age.ms": 1000}}}],
                "faults": [{"at": "5s", "create topic": {"name": "late", "partitions": 2}},
                           {"at": "5s", "add partitions": {"topic": "orders", "partitions": 3}}]}
        out = self.result(two_sites(east=east, config={"refresh.topics.interval.seconds": 12}))
        self.assertEqual(out["counts"]["mirrored"], 1999)
        self.assertIn("lost in east.late", out["sites"]["west"]["counts"])
        self.assertAlmostEqual(out["counts"]["longest mirror delay"], 7000, delta=1000)
        # The remote topic refuses the copies, which are larger, once it has this limit too.
        east = {"clients": [{"producer": {"topic": "orders", "rate": "1/s"}}],
                "faults": [{"at": "5s", "change config": {
                    "topic": "orders", "config": {"max.message.bytes": 180}}}]}
        often = {"sync.topic.configs.interval.seconds": 10}
        stuck = self.result(two_sites(east=east, config=often), code=2)
        self.assertIn("MESSAGE_TOO_LARGE", " ".join(stuck["remarks"]))
        self.result(two_sites(east=east, config=often | {"sync.topic.configs.enabled": False}))

    def test_a_chain_and_a_ring_copy_no_record_back(self):
        scenario = two_sites()
        scenario["sites"].append({"name": "north", "cluster": SMALL})
        scenario["mirrors"] += [{"from": "west", "to": "north"}]
        out = self.result(scenario)
        self.assertEqual([one["topics"] for one in out["mirrors"]],
                         [["east.orders"], ["west.east.orders"]])
        self.assertEqual(out["counts"]["mirrored"], 2 * 1999)
        scenario["mirrors"] += [{"from": "north", "to": "east"}]
        self.assertIn("would copy no topic of north", start(scenario).stderr)

    def test_records_that_are_deleted_before_they_are_read_are_counted(self):
        east = {"clients": [SHOP], "faults": [{"at": "15s", "delete records": "orders-0"}]}
        down = [{"at": "10s", "for": "10s", "crash": "mirror(east-to-west)"}]
        out = self.result(two_sites(down, east=east, expect={"at most": {"never mirrored": 0}}),
                          code=1)
        self.assertAlmostEqual(out["counts"]["never mirrored"], 250, delta=5)

    def test_each_property_is_violated_only_with_its_rule_off(self):
        for path in sorted(LIBRARY.glob("sites/m[0-9]-*.json")):
            broken = json.loads(logarium("run", path, "--json").stdout)
            self.assertEqual({one["id"] for one in broken["violations"]},
                             {path.name[:2].upper()})
            self.assertEqual(logarium("run", path, "--rules-on").returncode, 0, path)


class Failover(Case):
    def test_rpo_is_what_the_target_lacks(self):
        cut = {"at": "12s", "cut": {"from": "east", "to": "west"}}
        counts = self.counts([cut, OUTAGE, FAILOVER])
        self.assertAlmostEqual(counts["rpo records"], 400, delta=4)
        self.assertAlmostEqual(counts["rpo"], 8000, delta=80)
        self.assertLess(self.counts([OUTAGE, FAILOVER])["rpo records"], 4)

    def test_a_topic_without_a_mirror_is_missing_as_a_whole(self):
        east = {"topics": [{"name": "orders"}, {"name": "other"}],
                "clients": [SHOP, {"producer": {"topic": "other", "rate": "1/s", "records": 3}}]}
        move = {**FAILOVER, "fail over": {**FAILOVER["fail over"], "clients": ["shop"]}}
        out = self.result(two_sites([OUTAGE, move], east=east, mirror={"topics": "other"}))
        self.assertAlmostEqual(out["counts"]["rpo records"], 1000, delta=2)
        self.assertEqual(out["recovery_points"][0]["unmirrored"], ["orders"])

    def test_rto_counts_from_the_last_success(self):
        times = self.result(two_sites([OUTAGE, FAILOVER]))["recovery_times"]
        took = {one["client"]: one["took_s"] for one in times}
        self.assertAlmostEqual(took["shop"], 5, delta=0.1)
        self.assertAlmostEqual(took["billing"], 5 + 3, delta=0.1)  # its first rebalance

    def test_a_client_that_never_works_again_exceeds_its_limit(self):
        dark = {"at": "22s", "crash": "site(west)"}
        out = self.result(two_sites([OUTAGE, dark, FAILOVER], expect={"at most": {"rto": "15s"}}),
                          code=1)
        self.assertGreater(out["counts"]["rto"], 20000)

    def test_a_group_reads_again_from_its_checkpoint(self):
        # The last checkpoint is of 18 s, and with offset.lag.max=0 every record has a sync.
        exact = {"offset.lag.max": 0}
        counts = self.counts([OUTAGE, FAILOVER], config=exact)
        self.assertAlmostEqual(counts["read twice"], 100, delta=8)
        self.assertEqual(counts["never read"], 0)
        without = self.counts([OUTAGE, FAILOVER], config={"emit.checkpoints.enabled": False})
        self.assertAlmostEqual(without["read twice"], 1000, delta=4)

    def test_synced_offsets_serve_a_group_that_reads_no_checkpoints(self):
        plain = {**FAILOVER, "fail over": {**FAILOVER["fail over"], "offsets": "committed"}}
        synced = {"offset.lag.max": 0, "sync.group.offsets.enabled": True,
                  "sync.group.offsets.interval.seconds": 1}
        self.assertAlmostEqual(self.counts([OUTAGE, plain], config=synced)["read twice"], 100,
                               delta=8)
        self.assertAlmostEqual(self.counts([OUTAGE, plain])["read twice"], 1000, delta=4)

    def test_a_group_that_starts_at_the_end_skips_records(self):
        late = {"consumer": {**BILLING["consumer"], "from": "latest"}}
        slow = {"consumer": {**late["consumer"], "processing": {"per record": "40ms"},
                             "config": {"max.poll.records": 10}}}
        scenario = two_sites([OUTAGE, FAILOVER], east={"clients": [SHOP, slow]},
                             config={"emit.checkpoints.enabled": False},
                             expect={"at most": {"never read": 0}})
        self.assertGreater(self.result(scenario, code=1)["counts"]["never read"], 300)

    def test_the_identity_policy_keeps_one_topic(self):
        policy = {"replication.policy.class":
                  "org.apache.kafka.connect.mirror.IdentityReplicationPolicy"}
        out = self.result(two_sites([OUTAGE, FAILOVER], config=policy))
        self.assertEqual(out["mirrors"][0]["topics"], ["orders"])
        self.assertEqual(out["counts"]["never read"], 0)

    def test_a_fault_of_a_site_triggers_it_also_in_zookeeper_mode(self):
        east = {"cluster": {**SMALL, "metadata": "zookeeper"},
                "faults": [{"label": "outage", "at": "20s", "crash": "brokers"}]}
        out = self.result(two_sites([FAILOVER], east=east))
        self.assertEqual([one["time_s"] for one in out["timeline"]], [25])
        self.assertEqual(out["counts"]["never read"], 0)


class Verdict(Case):
    def test_a_limit_that_nothing_measures_is_not_a_pass(self):
        for count in ("rpo records", "rto", "never read"):
            limit = "1s" if count == "rto" else 0
            out = self.result(two_sites(expect={"at most": {count: limit}}), code=2)
            self.assertIn("cannot decide", out["reasons"][0])

    def test_a_site_decides_too(self):
        self.result(two_sites(east={"expect": {"at most": {"acked": 5}}}), code=1)
        lost = [{"at": "20s", "for": "5s", "power loss": "site(east)"}]
        self.assertGreater(self.result(two_sites(lost), code=1)["counts"]["lost"], 0)
        self.result(two_sites(lost, expect={"verdict": "explained loss"}))
        self.result(two_sites(expect={"verdict": "explained loss"}), code=1)

    def test_a_run_repeats(self):
        scenario = two_sites([OUTAGE, FAILOVER])
        digest = self.result(scenario, "--verify")["digest"]
        self.assertEqual(self.result(scenario, "--wire")["digest"], digest)
        self.assertNotEqual(self.result(scenario, "--seed", 2)["digest"], digest)

    def test_settings_are_compared_and_seeds_are_swept(self):
        scenario = two_sites([OUTAGE, FAILOVER])
        done = start(scenario, "--vary", "emit.checkpoints.interval.seconds=3,15", verb="compare")
        self.assertRegex(done.stdout, r"\* read twice +\d+ +\d+")
        done = start(scenario, "--seeds", "1..2", "--set", "linger.ms=20", verb="sweep")
        self.assertIn("2 pass", done.stdout)

    def test_errors_name_their_cause(self):
        identity = {"replication.policy.class": "IdentityReplicationPolicy"}
        circle = two_sites(config=identity)
        circle["mirrors"].append({"from": "west", "to": "east", "config": identity})
        for words, scenario, *options in (
                ("in a circle", circle),
                ('there is no site "wets"', two_sites(mirror={"to": "wets"})),
                ("would copy no topic", two_sites(mirror={"topics": "order"})),
                ("not a regular expression", two_sites(mirror={"topics": "*"})),
                ('did you mean "offset.lag.max"', two_sites(config={"offset.lag.maxx": 1})),
                ("exceeds the brokers", two_sites(config={"replication.factor": 4})),
                ("in sites[1].clients[0]", two_sites(west={"clients": [BILLING]})),
                ("belong to the", two_sites([{"at": "1s", "crash": "broker(1)"}])),
                ("would never fire", two_sites([{"at": "50s", "crash": "site(east)"}])),
                ("count of one cluster", two_sites(expect={"at most": {"lost": 0}})),
                ("top-level", two_sites(east={"expect": {"at most": {"rto": "1s"}}})),
                ("has no effect", two_sites(), "--set", "offset.lag.max=100"),
                ("do not support", two_sites(), "--explain")):
            done = start(scenario, *options)
            self.assertEqual(done.returncode, 3, words)
            self.assertIn(words, done.stderr)
        for verb in ("shrink", "drill"):
            self.assertIn("several sites", start(two_sites(), verb=verb).stderr)


class BeyondOneMirror(Case):
    def test_a_group_that_fails_back_reads_what_was_written_at_the_other_site(self):
        away = {"at": "10s", "fail over": {"from": "east", "to": "west"}}
        back = {"at": "25s", "fail over": {"from": "west", "to": "east", "clients": ["billing"]}}
        scenario = two_sites([away, back])
        scenario["mirrors"].append({**scenario["mirrors"][0], "from": "west", "to": "east"})
        self.assertEqual(self.result(scenario)["counts"]["never read"], 0)

    def test_records_reach_a_site_through_another_one(self):
        scenario = two_sites([OUTAGE, {**FAILOVER, "fail over": {"from": "east", "to": "north"}}])
        scenario["sites"].append({"name": "north", "cluster": SMALL})
        scenario["mirrors"].append({"from": "west", "to": "north"})
        point = self.result(scenario)["recovery_points"][0]
        self.assertEqual((point["to"], point["unmirrored"]), ("north", []))
        self.assertLess(point["records"], 5)

    def test_topics_that_the_rpo_leaves_out_are_named(self):
        east = {"topics": [{"name": "orders"}, {"name": "audit"}]}
        scenario = two_sites([OUTAGE], east=east, mirror={"topics": ["audit"]})
        out = self.result(scenario, code=2)
        self.assertEqual(out["recovery_points"][0]["left_out"], ["orders"])
        self.assertIn("no mirror had a record to copy", start(scenario).stdout)

    def test_the_rpo_of_one_record_is_its_age_at_the_outage(self):
        rare = {"producer": {"topic": "orders", "rate": "1/s", "records": 6}}
        scenario = two_sites([{"at": "5500ms", "cut": {"from": "east"}}, OUTAGE],
                             east={"clients": [rare]})
        counts = self.result(scenario)["counts"]
        self.assertEqual(counts["rpo records"], 1)
        self.assertAlmostEqual(counts["rpo"], 14000, delta=100)


class Compaction(Case):
    def east(self, keys, *clients):
        config = {"cleanup.policy": "compact", "segment.ms": 1000,
                  "min.cleanable.dirty.ratio": 0.01}
        cleaning = {**SMALL["config"], "log.cleaner.backoff.ms": 1000}
        shop = {"producer": {**SHOP["producer"], "keys": {"uniform": [0, keys]}}}
        return {"cluster": {**SMALL, "config": cleaning}, "clients": [shop, *clients],
                "topics": [{"name": "orders", "config": config}]}

    def test_a_superseded_record_is_not_missing(self):
        pause = {"at": "2s", "for": "10s", "crash": "mirror(east-to-west)"}
        out = self.result(two_sites([pause, OUTAGE, FAILOVER], east=self.east(9, BILLING)))
        counts = out["counts"]
        self.assertLess(counts["mirrored"], out["sites"]["east"]["counts"]["acked"] - 200)
        self.assertEqual((counts["never mirrored"], counts["never read"]), (0, 0))
        self.assertLess(counts["rpo"], 100)

    def test_compaction_does_not_hide_what_a_mirror_has_passed_over(self):
        late = {"at": "0s", "for": "10s", "crash": "mirror(east-to-west)"}
        counts = self.counts([late, OUTAGE, FAILOVER], east=self.east(9),
                             mirror={"consumer config": {"auto.offset.reset": "latest"}})
        for name in "never mirrored", "rpo records":
            self.assertAlmostEqual(counts[name], 500, delta=40)

    def test_it_is_missing_until_its_successor_arrives(self):
        cut = {"at": "12s", "cut": {"from": "east", "to": "west"}}
        counts = self.counts([cut, OUTAGE, FAILOVER], east=self.east(9))
        self.assertAlmostEqual(counts["rpo records"], 400, delta=4)

    def test_a_group_has_read_what_the_last_record_of_a_key_supersedes(self):
        late = {"consumer": {**BILLING["consumer"], "start": "15s"}}
        out = self.result(two_sites([OUTAGE, FAILOVER], east=self.east(9, late)))
        self.assertLess(out["groups"][0]["read"], 1900)
        self.assertEqual(out["counts"]["never read"], 0)


class ChangedClients(Case):
    def test_a_topic_that_only_the_old_site_had_subscribed_to_is_never_read(self):
        both = {"target": "members(billing)", "topics": ["orders", "b"]}
        east = {"topics": [{"name": "orders"}, {"name": "b"}],
                "faults": [{"at": "5s", "subscribe": both}],
                "clients": [SHOP, BILLING, {"producer": {"topic": "b", "rate": "10/s"}}]}
        move = {"at": "20s", "fail over": {**FAILOVER["fail over"], "clients": ["billing"]}}
        out = self.result(two_sites([move], east=east))
        self.assertAlmostEqual(out["counts"]["never read"], 200, delta=3)
        self.assertIn("without what join, leave or subscribe had changed", str(out["remarks"]))

    def test_a_client_that_moves_before_its_start_begins_then(self):
        late = [{"producer": {**SHOP["producer"], "name": "late", "start": "30s"}},
                {"consumer": {**BILLING["consumer"], "start": "25s"}}]
        move = {"at": "20s", "fail over": FAILOVER["fail over"]}
        out = self.result(two_sites([move], east={"clients": [SHOP, *late]}))
        self.assertAlmostEqual(out["groups"][0]["read"], 2000 + 500, delta=10)
        self.assertEqual(out["counts"]["never read"], 0)

    def test_the_run_waits_for_a_group_that_starts_after_chaos(self):
        late = {"consumer": {**BILLING["consumer"], "start": "60s"}}
        move = {"at": "20s", "fail over": FAILOVER["fail over"]}
        out = self.result(two_sites([move], east={"clients": [SHOP, late]}))
        self.assertAlmostEqual(out["groups"][0]["read"], 2000, delta=10)


class Transactions(Case):
    def test_an_open_transaction_is_not_part_of_the_rpo(self):
        def missing(pause):
            cut = {"at": "2s", "cut": {"from": "east", "to": "west"}}
            bank = {"topic": "orders", "rate": "1/s", "aborts": "0%", "pause": pause}
            outage = {"at": "10s", "for": "5s", "crash": "site(east)"}
            return self.counts([cut, outage], east={"clients": [{"transfers": bank}]},
                               mirror={"consumer config": {"isolation.level": "read_committed"}})
        self.assertEqual(missing("20s")["rpo records"], 0)
        self.assertAlmostEqual(missing("100ms")["rpo records"], 16, delta=3)

    def test_a_commit_whose_response_is_lost_is_part_of_it(self):
        lost = {"at": "5s", "filter": {"api": "EndTxn", "from": "clients", "messages": "response",
                                       "silent": True}}
        bank = {"transfers": {"topic": "orders", "rate": "1/s", "aborts": "0%"}}
        faults = [{"at": "4.5s", "cut": {"from": "east", "to": "west"}},
                  {"at": "10s", "for": "5s", "crash": "site(east)"}]
        counts = self.counts(faults, east={"clients": [bank], "faults": [lost]})
        self.assertGreaterEqual(counts["rpo records"], 2)

    def test_a_mirror_copies_aborted_records_by_default(self):
        east = {"clients": [{"transfers": {"topic": "orders", "rate": "5/s", "aborts": "100%"}}]}
        limit = {"at most": {"aborted and mirrored": 0}}
        out = self.result(two_sites(east=east, expect=limit), code=1)
        self.assertEqual(out["counts"]["aborted and mirrored"],
                         2 * out["sites"]["east"]["counts"]["aborted transactions"])
        self.assertIn("isolation.level=read_committed", str(out["remarks"]))
        careful = {"consumer config": {"isolation.level": "read_committed"}}
        self.result(two_sites(east=east, mirror=careful, expect=limit))


if __name__ == "__main__":
    unittest.main()
