#!/usr/bin/env python3
"""Secured scenarios: causes, counts, property A1 and validation. Finds the program in $LOGARIUM."""

import json
import os
import pathlib
import subprocess
import tempfile
import unittest

PROGRAM = os.environ.get("LOGARIUM", "build/release/bin/logarium")
LIBRARY = pathlib.Path(__file__).resolve().parents[2] / "scenarios" / "security"
SHOP = {"producer": {"name": "shop", "topic": "orders", "rate": "20/s"}}
READER = {"consumer": {"name": "reader", "assign": "orders"}}
MEMBER = {"consumer": {"name": "member", "group": "billing", "topics": "orders"}}
BANK = {"transfers": {"name": "bank", "topic": "orders"}}


def logarium(*arguments):
    return subprocess.run([PROGRAM, *map(str, arguments)], capture_output=True, text=True,
                          timeout=300, check=False)


def run(security, clients, faults=(), *options, **more):
    scenario = {"name": "x", "duration": "45s", "cluster": {"security": security},
                "topics": [{"name": "orders", "assignment": [[1, 2, 3]]}], "clients": clients,
                "faults": list(faults), **more}
    with tempfile.TemporaryDirectory() as folder:
        path = pathlib.Path(folder, "x.json")
        path.write_text(json.dumps(scenario))
        return logarium("run", path, *options)


def denying(user, operation, **resource):
    return {"at": "10s", "for": "5s", "add acl": {"user": user, "deny": operation, **resource}}


class Security(unittest.TestCase):
    def test_a1_covers_the_search_for_a_coordinator(self):
        late = {"consumer": {**MEMBER["consumer"], "start": "11s"}}
        deny = denying("member", "describe", group="billing")
        case = {"protocol": "sasl-ssl"}, [SHOP, late], [deny]
        done = run(*case, rules={"off": ["authorize-requests"]})
        self.assertIn("served the FindCoordinator request", done.stdout)
        self.assertIn("served the OffsetFetch request", run(*case, "--json", rules={
            "off": ["authorize-requests"]}).stdout)
        self.assertNotIn("A1", run(*case).stdout)

    def test_a1_allows_offset_fetches_that_serve_no_group(self):
        deny = {"at": "1s", "add acl": {"user": "*", "deny": "describe", "group": "*"}}
        for seed in range(1, 4):
            done = run({"protocol": "sasl-ssl"}, [SHOP], [deny], fuzzers=1, seed=seed)
            self.assertNotIn("A1", done.stdout)

    def test_a_quota_needs_a_client_with_its_user_and_client_id(self):
        for names, reaches in (({"user": "shop"}, True), ({"user": "reader"}, False),
                               ({"user": "reader", "client.id": "shop-1"}, False),
                               ({"user": "<default>", "client.id": "shop-1"}, True)):
            quota = {"at": "5s", "set quota": {**names, "producer_byte_rate": "1KiB/s"}}
            done = run({"protocol": "sasl-ssl"}, [SHOP, READER], [quota], strict=True)
            self.assertEqual("it found no target" not in done.stdout, reaches, names)

    def test_a_missing_topic_acl_is_not_blamed_on_the_coordinator(self):
        acls = [{"user": "shop", "allow": "write", "topic": "orders"},
                {"user": "member", "allow": "read", "group": "billing"}]
        text = run({"protocol": "sasl-ssl", "acls": acls}, [SHOP, MEMBER]).stdout
        self.assertIn("TOPIC_AUTHORIZATION_FAILED", text)
        self.assertNotIn("group coordinator:", text)

    def test_each_fault_is_named_as_the_cause(self):
        for name, cause in {"revoked-credentials": "rejects the client's credentials",
                            "acl-removed": "the ACLs deny the client's requests",
                            "expired-certificate": "the certificate of broker-1 has expired",
                            "slow-handshake": "the TLS handshake with broker-1 is slow"}.items():
            done = logarium("run", LIBRARY / f"{name}.json")
            self.assertEqual(done.returncode, 0, done.stdout)
            self.assertIn(cause, done.stdout)
            self.assertNotIn("cause unknown", done.stdout)

    def test_a_leader_with_an_expired_certificate_is_fenced_only_if_it_must_show_it(self):
        """Its session ends after 9 s; the certificate is valid again 23 s after the reset."""
        reset, crash = {"reset": {"from": "broker(1)"}}, {"crash": "broker(1)", "for": "1s"}
        for protocol, fault, outage in ("ssl", reset, 23), ("mtls", reset, 9), ("ssl", crash, 9):
            faults = [{"at": "2s", "for": "25s", "expire certificate": "broker(1)"},
                      {"at": "4s", **fault}]
            result = json.loads(run({"protocol": protocol}, [SHOP], faults, "--json").stdout)
            self.assertAlmostEqual(result["counts"]["seconds without writes"], outage, delta=2)
            self.assertEqual([one for one in result["timeline"]
                              if "unfenced" in one["what"] and one["time_s"] < 27], [])

    def test_a_partition_is_the_cause_once_it_keeps_a_client_from_its_login(self):
        faults = [{"at": "5s", "for": "8s", "revoke credentials": "shop"},
                  {"at": "12s", "for": "15s", "cut": {"from": "client(shop-1)", "to": "brokers"}}]
        report = run({"protocol": "sasl", "reauthenticate": "5s"}, [SHOP], faults).stdout
        self.assertRegex(report, r" 1[45]\.\d s: a network partition")

    def test_a_slow_handshake_is_the_cause_after_its_fault_has_ended(self):
        faults = [{"at": "5s", "for": "2s", "slow handshake": {"target": "brokers", "by": "6s"}},
                  {"at": "6s", "reset": {"from": "clients", "to": "brokers"}}]
        report = run({"protocol": "ssl"}, [SHOP], faults).stdout
        self.assertIn("the TLS handshake with broker-1 is slow", report)
        self.assertNotIn("the link to", report)

    def test_every_mechanism_re_authenticates_and_survives_serialisation(self):
        for mechanism in ("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"):
            security = {"protocol": "sasl", "mechanism": mechanism, "reauthenticate": "4s"}
            typed, wire = (json.loads(run(security, [SHOP, MEMBER], (), "--json", wire=w).stdout)
                           for w in (False, True))
            self.assertEqual((typed["verdict"], typed["digest"]), ("pass", wire["digest"]))
            self.assertEqual(typed["counts"]["failed authentications"], 0)
            self.assertEqual(typed["counts"]["seconds without writes"], 0)

    def test_revoked_credentials_leave_open_connections_alone(self):
        fault = {"at": "10s", "revoke credentials": "shop"}
        counts = json.loads(run({"protocol": "sasl"}, [SHOP], [fault], "--json").stdout)["counts"]
        self.assertEqual(counts["failed authentications"], 0)
        self.assertEqual(counts["seconds without writes"], 0)

    def test_a_denial_of_five_seconds_fails_the_records_of_five_seconds(self):
        fault = denying("shop", "write", topic="orders")
        done = run({"protocol": "mtls"}, [SHOP], [fault], "--json")
        self.assertAlmostEqual(json.loads(done.stdout)["counts"]["failed"], 5 * 20, delta=2)

    def test_a_denial_for_a_topic_is_no_effect_of_an_acl_for_a_group(self):
        faults = [denying("shop", "write", topic="orders"), denying("shop", "read", group="typo")]
        report = run({"protocol": "sasl"}, [SHOP], faults).stdout
        self.assertIn("without effect: add acl user shop, deny read, group typo", report)
        self.assertNotIn("without effect: add acl user shop, deny write", report)

    def test_a_tls_handshake_takes_one_round_trip(self):
        def first_latency(protocol):
            one = {"producer": {"topic": "orders", "records": 1, "start": "5s",
                                "config": {"acks": 1, "enable.idempotence": False}}}
            done = run({"protocol": protocol}, [one], (), "--json", network={"latency": "50ms"})
            return json.loads(done.stdout)["counts"]["longest write latency"]
        # It connects to a bootstrap server, then to the leader.
        self.assertAlmostEqual(first_latency("ssl") - first_latency("plaintext"), 200, delta=10)

    def test_a1_fires_for_each_kind_of_resource_and_only_with_the_rule_off(self):
        unanswered = {"producer": {**SHOP["producer"], "config": {"acks": 0}}}
        for clients, fault, words in (
                ([SHOP, READER], denying("reader", "read", topic="orders"), "the Fetch request"),
                ([unanswered], denying("shop", "all", topic="ord", prefixed=True), "the Produce"),
                ([SHOP, MEMBER], denying("member", "read", group="*"), "for group billing"),
                ([BANK], denying("bank", "write", **{"transactional id": "bank-1"}),
                 "for transactional id bank-1")):
            off = run({"protocol": "sasl"}, clients, [fault], rules={"off": ["authorize-requests"]})
            self.assertEqual(off.returncode, 1, off.stdout)
            self.assertIn(words, off.stdout)
            on = run({"protocol": "sasl"}, clients, [fault])
            self.assertIn("denied by ACLs", on.stdout)
            self.assertNotIn("which its ACLs deny", on.stdout)

    def test_what_could_have_no_effect_is_refused(self):
        sasl, allow = {"protocol": "sasl"}, {"user": "shop", "allow": "write", "topic": "orders"}
        for security, fault, words in (
                ({}, {"revoke credentials": "shop"}, "only SCRAM credentials"),
                ({**sasl, "mechanism": "PLAIN"}, {"revoke credentials": "shop"}, "only SCRAM"),
                (sasl, {"revoke credentials": "shoe"}, 'there is no user "shoe"'),
                (sasl, {"expire certificate": "brokers"}, "needs TLS"),
                (sasl, {"remove acl": allow}, "has no such ACL"),
                ({**sasl, "acls": [allow]}, {"add acl": allow}, "has this ACL from the start"),
                (sasl, {"add acl": {**allow, "allow": "wirte"}}, 'no operation "wirte"'),
                (sasl, {"add acl": {**allow, "topic": "ord*"}}, "is no pattern"),
                ({"protocol": "ssl", "acls": [allow]}, {"crash": "broker(1)"}, "have no user"),
                ({"mechanism": "PLAIN"}, {"crash": "broker(1)"}, '"mechanism" requires')):
            done = run(security, [SHOP], [{"at": "1s", **fault}])
            self.assertEqual(done.returncode, 3, done.stdout)
            self.assertIn(words, done.stderr)


if __name__ == "__main__":
    unittest.main()
