#!/usr/bin/env python3
"""A site outage takes all servers down for its whole time, and mirrors recover from it."""

import json
import unittest

from sites_test import OUTAGE, SHOP, Case, start, two_sites

EXACTLY_ONCE = {"exactly.once.source.support": "enabled"}
MAY_LOSE = {"verdict": "pass or explained loss"}
EARLY = {**OUTAGE, "at": "5s"}


class Outage(Case):
    def assert_down_until_the_heal(self, outages, **east):
        out = self.result(two_sites(outages, {"clients": [SHOP], **east}))
        self.assertGreaterEqual(out["sites"]["east"]["counts"]["seconds without writes"], 34)

    def test_the_budget_spares_no_server(self):
        loss = {"at": "20s", "power loss": "site(east)"}
        report = start(two_sites([loss], {"budget": "keep"}, expect=MAY_LOSE)).stdout
        self.assertIn("4 power losses", report)

    def test_faults_of_the_site_start_no_server(self):
        for fault in ({"at": "6s", "restart": "servers"}, {"at": "6s", "heal": "servers"},
                      {"at": "4s", "for": "2s", "crash": "servers"}):
            with self.subTest(fault):
                self.assert_down_until_the_heal([EARLY], faults=[fault])

    def test_the_end_of_another_outage_starts_no_server(self):
        self.assert_down_until_the_heal([{"at": "4s", "for": "2s", "crash": "site(east)"}, EARLY])

    def test_servers_start_when_the_last_outage_ends(self):
        faults = [{"at": "4s", "for": "2s", "crash": "site(east)"}, {**EARLY, "for": "10s"}]
        out = self.result(two_sites(faults, {"clients": [SHOP]}))
        counts = out["sites"]["east"]["counts"]
        self.assertAlmostEqual(counts["seconds without writes"], 22, delta=4)


class RestartingMirror(Case):
    def test_a_wait_for_the_target_is_not_blamed_on_the_source(self):
        outage = {"at": "10s", "for": "5s", "crash": "site(west)"}
        report = start(two_sites([outage], config=EXACTLY_ONCE)).stdout
        self.assertIn("the mirror is starting", report)

    def test_it_restarts_for_as_long_as_any_site_waits(self):
        west = {"topics": [{"name": "east.orders", "config": {"max.message.bytes": 70}}]}
        out = json.loads(start(two_sites(west=west), "--json").stdout)
        east, west = out["sites"]["east"], out["sites"]["west"]
        self.assertAlmostEqual(east["simulated_s"], west["simulated_s"], delta=5)

    def test_its_seeks_do_not_violate_l11(self):
        west = {"topics": [{"name": "east.orders", "config": {"max.message.bytes": 70}}]}
        phases = [{"chaos": "10s"}, {"quiesce": {"within": "300s"}}]
        self.result(two_sites(west=west, phases=phases, duration="400s"), code=2)


if __name__ == "__main__":
    unittest.main()
