#!/usr/bin/env python3
"""A mirror starts, retries and stores its offsets as MirrorMaker 2 does. The producer sends 50
records/s."""

import unittest

from sites_test import OUTAGE, SHOP, SMALL, Case, two_sites

DEFAULT_INTERVAL = {"emit.checkpoints.interval.seconds": 60}
EXACTLY_ONCE = {"exactly.once.source.support": "enabled"}


def move_at(time, **more):
    return {"at": time, "fail over": {"from": "east", "to": "west", **more}}


class Start(Case):
    def restarted(self, cut_for):
        faults = [{"at": "20s", "for": cut_for, "cut": {"from": "east", "to": "west"}},
                  {"at": "30s", "for": "5s", "crash": "mirror(east-to-west)"}, move_at("260s")]
        out = self.result(two_sites(faults, {"clients": [SHOP]}, duration="400s",
                                    phases=[{"chaos": "270s"}]))
        return out["counts"]["rpo records"], "gave up its start" in str(out["remarks"])

    def test_without_its_source_it_waits_for_the_next_refresh(self):
        records, noted = self.restarted("180s")
        self.assertAlmostEqual(records, 240 * 50, delta=100)
        self.assertTrue(noted)

    def test_it_goes_on_if_its_source_returns_in_time(self):
        records, noted = self.restarted("100s")
        self.assertLess(records, 50)
        self.assertFalse(noted)


class Topics(Case):
    def beside_orders(self, name, **mirror):
        east = {"topics": [{"name": "orders"}, {"name": name}],
                "clients": [{"producer": {"topic": one, "records": 10}}
                            for one in ("orders", name)]}
        out = self.result(two_sites([], east, mirror=mirror))
        return out["counts"]["mirrored"], "since Kafka 4.4" in str(out)

    def test_the_default_exclusion(self):
        self.assertEqual(self.beside_orders("a.replica"), (10, False))
        self.assertEqual(self.beside_orders("a.replica", **{"topics.exclude": "b"}), (20, False))

    def test_a_name_that_starts_with_the_source_has_a_note(self):
        self.assertEqual(self.beside_orders("east.a"), (20, True))
        self.assertEqual(self.beside_orders("eastern.a"), (20, False))


class ExactlyOnce(Case):
    def test_a_restart_does_not_repair_a_loss_at_the_target(self):
        """The stale follower takes over at 30 s, without the copies from 5 s to 10 s."""
        east = {"clients": [{"producer": {"topic": "orders", "rate": "50/s", "records": 500}}]}
        west = {"cluster": {**SMALL, "brokers": 5,
                            "config": {"unclean.leader.election.enable": True,
                                       "broker.session.timeout.ms": 3000}},
                "faults": [{"at": "5s", "for": "20s", "crash": "follower(east.orders-0)"},
                           {"at": "20s", "crash": "leader(east.orders-0)"}]}
        restart = {"at": "35s", "for": "1s", "crash": "mirror(east-to-west)"}
        counts = self.counts([restart], east, west, config=EXACTLY_ONCE,
                             phases=[{"chaos": "50s"}],
                             expect={"verdict": "pass or explained loss"})
        self.assertAlmostEqual(counts["never mirrored"], 250, delta=10)

    def test_each_transaction_is_followed_by_an_offset_sync(self):
        """Without that, only the first record and every 100th have one."""
        def read_twice(config):
            east = {"faults": [{"at": "1800ms", "pause": "client(shop-1)"}]}
            return self.counts([OUTAGE, move_at("25s", clients=["billing"])], east,
                               config=config)["read twice"]
        self.assertEqual(read_twice(EXACTLY_ONCE), 0)
        self.assertAlmostEqual(read_twice({}), 89, delta=2)


class Checkpoints(Case):
    def read_twice(self, east=None, offsets="checkpoints", **config):
        """East is lost at 100 s, so about 2,000 records follow the checkpoint of 60 s."""
        faults = [{**OUTAGE, "at": "100s"}, move_at("105s", offsets=offsets)]
        return self.counts(faults, east, config={**DEFAULT_INTERVAL, **config}, duration="200s",
                           phases=[{"chaos": "115s"}])["read twice"]

    def test_a_sync_of_group_offsets_has_the_checkpoint_of_the_same_minute(self):
        twice = self.read_twice(offsets="committed", **{"sync.group.offsets.enabled": True})
        self.assertAlmostEqual(twice, 2050, delta=150)

    def test_a_group_without_synced_offsets_has_a_note(self):
        for synced in True, False:
            config = {"sync.group.offsets.enabled": synced,
                      "sync.group.offsets.interval.seconds": 3}
            faults = [OUTAGE, move_at("25s", offsets="committed")]
            out = self.result(two_sites(faults, config=config))
            self.assertEqual("has no committed offsets" in str(out["remarks"]), not synced)

    def test_a_failover_of_the_coordinator_only_delays_one(self):
        crash = {"at": "58s", "for": "20s", "crash": "coordinator(billing)"}
        self.assertLess(self.read_twice({"faults": [crash]}), 2300)


if __name__ == "__main__":
    unittest.main()
