#!/usr/bin/env python3
"""RTO, RPO and mirror counts when a recovery is incomplete. The producer sends 50 records/s."""

import json
import pathlib
import tempfile
import unittest

from sites_test import BILLING, LIBRARY, OUTAGE, SHOP, Case, logarium, start, two_sites

MOVE = {"at": "20s", "fail over": {"from": "east", "to": "west"}}
ONLY_SHOP = {"clients": [SHOP]}
DENIED = {"faults": [{"at": "1s", "error code": {"api": "Produce", "topic": "orders",
                                                 "error": "TOPIC_AUTHORIZATION_FAILED"}}]}
MAY_LOSE = {"verdict": "pass or explained loss"}
MIRROR_DOWN = {"at": "10s", "for": "15s", "crash": "mirror(east-to-west)"}


def compared(**scenarios):
    with tempfile.TemporaryDirectory() as folder:
        paths = [pathlib.Path(folder, name + ".json") for name in scenarios]
        for path in paths:
            path.write_text(json.dumps({**scenarios[path.stem], "name": path.stem}))
        return logarium("compare", *paths, "--html").stdout


class SiteReports(Case):
    def test_a_mirror_waits_while_its_task_keeps_failing(self):
        """The task fails at 5, 15 and 25 s, and works again at 35 s."""
        error = {"api": "Produce", "topic": "east.orders", "error": "INVALID_RECORD"}
        west = {"faults": [{"at": "5s", "for": "25s", "error code": error}]}
        out = self.result(two_sites([], ONLY_SHOP, west))["sites"]["west"]
        wait = out["availability"]["without_writes"][0]
        self.assertAlmostEqual(wait["total_s"], 30, delta=2)
        self.assertEqual(wait["causes"][0].get("error"), "INVALID_RECORD", wait)

    def test_a_failed_task_restarts_every_ten_seconds_after_the_heal_too(self):
        small = {"config": {"max.message.bytes": 20000}}
        large = {"topic": "orders", "rate": "1/s", "records": 1, "value size": "50KiB",
                 "random bytes": "10%", "config": {"compression.type": "zstd"}}
        east = {"topics": [{"name": "orders", **small}], "clients": [{"producer": large}]}
        phases = [{"chaos": "15s"}, {"heal": "all"}, {"quiesce": "58s"}]
        # At 1 s and 11 s, and from the heal on at 15, 25, ... 65 s.
        self.assertIn("failed 8 times", start(two_sites([], east, phases=phases)).stdout)

    def test_a_mirror_that_is_down_does_not_wait(self):
        out = self.result(two_sites([MIRROR_DOWN], ONLY_SHOP))["sites"]["west"]
        self.assertEqual(out["counts"]["seconds without writes"], 0)
        error = {"api": "Produce", "topic": "east.orders", "error": "INVALID_RECORD", "count": 1}
        west = {"faults": [{"at": "5s", "error code": error}]}
        out = self.result(two_sites([MIRROR_DOWN], ONLY_SHOP, west))["sites"]["west"]
        self.assertAlmostEqual(out["counts"]["seconds without writes"], 10, delta=1)

    def test_a_checkpoint_is_no_early_commit(self):
        report = logarium("run", LIBRARY / "sites/there-and-back.json").stdout
        self.assertIn("skipped (offsets reset", report)
        self.assertNotIn("committed before processing", report)

    def test_added_partitions_wait_for_the_refresh(self):
        faults = [{"at": "5s", "add partitions": {"topic": "orders", "partitions": 2}}]
        report = start(two_sites([], {**ONLY_SHOP, "faults": faults})).stdout
        self.assertIn("refresh.topics.interval.seconds", report)
        self.assertNotIn("does not read", report)


class RecoveryTime(Case):
    def test_a_client_that_never_recovers_does_not_pass(self):
        out = self.result(two_sites([MOVE], ONLY_SHOP, DENIED, expect={"at most": {"rto": "90s"}}),
                          code=2)
        self.assertRegex(out["reasons"][0], "cannot decide.*shop at west")

    def test_a_client_that_never_recovers_is_not_ranked(self):
        late = {**MOVE, "at": "35s"}
        page = compared(never=two_sites([late], ONLY_SHOP, DENIED),
                        slow=two_sites([OUTAGE, late], ONLY_SHOP))
        self.assertIn("15 s with slow. Not measured with never.", page)
        self.assertIn("With never, a client did not work again", page)

    def test_a_group_with_nothing_left_to_read_passes(self):
        shop = {"producer": {**SHOP["producer"], "records": 1}}
        move = {**MOVE, "fail over": {**MOVE["fail over"], "clients": ["billing"]}}
        out = self.result(two_sites([move], {"clients": [shop, BILLING]},
                                    expect={"at most": {"rto": "100s"}}))
        self.assertFalse(out["recovery_times"][0]["recovered"])

    def test_an_idle_member_does_not_count(self):
        members = [{"consumer": {**BILLING["consumer"], "name": name}} for name in "ab"]
        # The first rebalance of two members takes 6 s.
        out = self.result(two_sites([MOVE], {"clients": [SHOP, *members]},
                                    expect={"at most": {"rto": "7s"}}))
        self.assertEqual([one["client"] for one in out["recovery_times"]], ["shop", "billing"])

    def test_a_second_failover_does_not_split_an_outage(self):
        back = {"at": "30s", "fail over": {"from": "west", "to": "east"}}
        east = {**ONLY_SHOP, "faults": [{**DENIED["faults"][0], "at": "10s", "for": "25s"}]}
        counts = self.counts([MOVE, back], east, DENIED, expect={"at most": {"rto": "26s"}})
        self.assertAlmostEqual(counts["rto"], 25000, delta=300)


class MissingRecords(Case):
    def test_records_without_a_copy_leave_the_delay_undecided(self):
        east = {**ONLY_SHOP, "faults": [{"at": "24s", "delete records": "orders-0"}]}
        limit = {"at most": {"longest mirror delay": "10s"}}
        out = self.result(two_sites([MIRROR_DOWN], east, expect=limit), code=2)
        self.assertRegex(out["reasons"][0], "cannot decide.*no copy")

    def test_records_that_the_source_loses_are_never_mirrored(self):
        east = {"clients": [{"producer": {**SHOP["producer"], "records": 750}}]}
        loss = {"at": "16s", "for": "1s", "power loss": "site(east)"}
        counts = self.counts([MIRROR_DOWN, loss], east, expect=MAY_LOSE)
        self.assertGreater(counts["never mirrored"], 0)
        self.assertEqual(counts["mirrored"] + counts["never mirrored"], 750)

    def test_a_loss_at_the_target_counts_only_for_a_later_rpo(self):
        def rpo(at):
            loss = {"at": at, "for": "5s", "power loss": "site(west)"}
            return self.counts([MOVE, loss], ONLY_SHOP, expect=MAY_LOSE)["rpo records"]
        self.assertLess(rpo("21s"), 15)
        self.assertGreater(rpo("19s"), 50 + 15)  # more than the second of the outage

    def test_a_topic_that_is_created_again_keeps_its_earlier_rpo(self):
        east = {"topics": [{"name": "orders"}, {"name": "pay"}],
                "clients": [SHOP, {"producer": {"topic": "pay", "rate": "20/s"}}],
                "faults": [{"at": "30s", "delete topic": "pay"},
                           {"at": "35s", "create topic": {"name": "pay"}}]}
        counts = self.counts([MOVE], east, mirror={"topics": "orders"})
        self.assertAlmostEqual(counts["rpo records"], 400, delta=5)

    def test_a_latest_group_wants_the_records_after_its_first_position(self):
        group = {"consumer": {**BILLING["consumer"], "name": "w", "from": "latest"}}
        east = {"clients": [{"producer": {**SHOP["producer"], "start": "10s"}}, group],
                "faults": [{"at": "9s", "crash": "client(w-1)"}]}
        east["clients"].append({"consumer": {"assign": "orders"}})
        # It reads again at 23 s, after its first rebalance at west.
        self.assertAlmostEqual(self.counts([MOVE], east)["never read"], 13 * 50, delta=10)


class Headlines(Case):
    def head(self, scenario):
        return start(scenario).stdout.split("\n  seed")[0].splitlines()[1:]

    def test_missing_records_come_first(self):
        delete = {"at": "24s", "delete records": "orders-0"}
        leave = {"at": "20s", "for": "6s", "leave": "members(billing)"}
        latest = {"consumer": {**BILLING["consumer"], "from": "latest"}}
        brief = {"producer": {**SHOP["producer"], "records": 1150}}  # all are mirrored by 24 s
        for scenario, line in (
                (two_sites([MIRROR_DOWN], {**ONLY_SHOP, "faults": [delete]}),
                 r"east-to-west NEVER MIRRORED (69|70)\d records"),
                (two_sites([], {"clients": [brief, BILLING], "faults": [leave, delete]}),
                 r"at east SKIPPED 1[45]\d records"),
                (two_sites([MOVE], {"clients": [SHOP, latest]}), r"billing NEVER READ 1[45]\d ")):
            (only,) = self.head(scenario)
            self.assertRegex(only, line)

    def test_a_group_that_returns_has_not_skipped_what_it_read_elsewhere(self):
        scenario = json.loads((LIBRARY / "sites/there-and-back.json").read_text())
        self.assertEqual(self.head(scenario), [])


class Verdict(Case):
    def test_an_expected_violation_does_not_excuse_the_limits_of_a_site(self):
        scenario = json.loads((LIBRARY / "sites/m2-offsets-not-translated.json").read_text())
        for bound, limit, code in ("at most", 1, 1), ("at least", 9999, 1), ("at least", 1, 0):
            scenario["sites"][0]["expect"] = {bound: {"acked": limit}}
            self.assertEqual(self.result(scenario, code=code)["as_expected"], code == 0)

    def test_a_mirror_that_copies_a_compacted_log_again_skips_no_value(self):
        compact = {"cleanup.policy": "compact", "segment.ms": 500,
                   "min.cleanable.dirty.ratio": 0.01}
        keyed = {"topic": "orders", "rate": "20/s", "records": 200, "keys": {"uniform": [0, 99]}}
        east = {"cluster": {"controllers": 1, "config": {"log.cleaner.backoff.ms": 300}},
                "topics": [{"name": "orders", "config": compact}],
                "clients": [{"producer": keyed}, {"consumer": {"group": "g", "topics": "orders"}}],
                "faults": [{"at": "9s", "leave": "members(g)"}]}
        scenario = two_sites([{"at": "12s", "for": "1s", "crash": "mirror(east-to-west)"}], east,
                             config={"offset.lag.max": 0})
        self.assertGreater(self.result(scenario)["counts"]["mirrored twice"], 0)

    def test_compare_shows_a_loss_that_nothing_explains(self):
        broken = json.loads((LIBRARY / "rules/truncate-to-high-watermark.json").read_text())
        page = compared(broken=broken, correct={**broken, "rules": {}})
        self.assertRegex(page, r"(?s)Lost records.{0,300}Best is correct, with 0 records")


class Lookalikes(Case):
    def test_aborted_records_at_the_offsets_of_lost_ones_do_not_change_the_rpo(self):
        """East loses what it wrote in the 10 s before its outage."""
        faults = [{"at": "10s", "for": "10s", "cut": {"from": "east", "to": "west"}},
                  {"at": "20s", "for": "3s", "power loss": "site(east)"}]
        shop = {"producer": {"topic": "orders", "rate": "20/s", "records": 380}}
        for timeout_ms in 2000, 60_000:
            batch = {"producer": {"name": "batch", "topic": "orders", "start": "40s",
                                  "transaction duration": "10s",
                                  "config": {"transaction.timeout.ms": timeout_ms}}}
            counts = self.counts(faults, {"clients": [shop, batch]}, phases=[{"chaos": "55s"}],
                                 mirror={"consumer config": {"isolation.level": "read_committed"}},
                                 expect=MAY_LOSE)
            for name in "rpo records", "never mirrored":
                self.assertAlmostEqual(counts[name], 180, delta=3)

    def test_a_group_does_not_recover_for_a_producer_of_its_name(self):
        namesake = {"producer": {"name": "billing", "topic": "invoices", "rate": "20/s"}}
        east = {"topics": [{"name": "orders"}, {"name": "invoices"}],
                "clients": [SHOP, BILLING, namesake]}
        west = {"topics": [{"name": "invoices", "config": {"max.message.bytes": 70}}]}
        out = self.result(two_sites([MOVE], east, west, expect={"at most": {"rto": "60s"}}), code=2)
        self.assertIn("billing at west", str(out["reasons"]))

    def test_a_group_that_moves_before_its_start_misses_the_topics_that_no_mirror_copies(self):
        desk = {"producer": {"name": "desk", "topic": "refunds", "records": 300}}
        for begins in "15s", "22s":
            group = {"consumer": {"group": "billing", "topics": ["orders", "refunds"],
                                  "start": begins,
                                  "config": {"auto.offset.reset": "earliest"}}}
            east = {"topics": [{"name": "orders"}, {"name": "refunds"}],
                    "clients": [SHOP, desk, group]}
            move = {"at": "20s", "fail over": {"from": "east", "to": "west",
                                               "clients": ["billing"]}}
            counts = self.counts([move], east, mirror={"topics": "orders"})
            self.assertEqual(counts["never read"], 300 if begins == "22s" else 0)


if __name__ == "__main__":
    unittest.main()
