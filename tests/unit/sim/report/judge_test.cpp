#include "sim/judge/judge.hpp"

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>
#include <memory>
#include <set>
#include <string>

#include "sim/report/report.hpp"
#include "sim/scenario/counts.hpp"
#include "sim/scenario/scenario_file.hpp"

using namespace logarium;
using namespace logarium::run;

namespace {

Outcome run_file(const std::string& text) {
  const scenario::ReadResult read = scenario::read(text, "short.json");
  for (const scenario::Problem& problem : read.problems) FAIL(to_string(problem));
  run::Run run(std::make_shared<const scenario::Plan>(scenario::resolve(read.model, 1)));
  run.to_end();
  return judge(run);
}

// A calm second, or one in which the only replica's disk is emptied after it acknowledged records.
Outcome outcome_of(const std::string& faults, const std::string& expect) {
  return run_file(
      R"json({ "name": "short", "story": "Short.", "duration": "22s",
        "topics": [ { "name": "orders", "partitions": 1, "replication.factor": 3 } ],
        "clients": [ { "producer": { "topic": "orders", "rate": "50/s" } },
                     { "consumer": { "assign": "orders" } } ],
        "phases": [ { "chaos": "2s" }, { "heal": "all" }, { "quiesce": { "within": "20s" } } ],
        "faults": [)json" +
      faults + "], \"expect\": " + expect + " }");
}

}  // namespace

TEST_CASE("a calm run passes, comes to rest and counts by all names") {
  const Outcome outcome = outcome_of("", R"({ "at least": { "acked": 90, "consumed": 90 } })");
  CHECK(outcome.verdict == Verdict::kPass);
  CHECK(outcome.as_expected);
  CHECK(outcome.simulated < seconds(10));
  CHECK(outcome.counts.at("acked") == outcome.counts.at("consumed"));
  for (const scenario::Count& count : scenario::all_counts()) {
    const std::string name(count.name);
    INFO(name);
    CHECK(outcome.counts.contains(name));
  }
}

TEST_CASE("a run in which too little happened is inconclusive and says what") {
  const Outcome outcome = outcome_of("", R"({ "at least": { "leader changes": 1 } })");
  CHECK(outcome.verdict == Verdict::kInconclusive);
  CHECK_FALSE(outcome.as_expected);
  REQUIRE(outcome.reasons.size() == 1);
  CHECK(outcome.reasons.front().text() ==
        "expected at least 1 change of a partition leader, saw 0");
}

TEST_CASE("more than the scenario allows is not as expected") {
  const Outcome outcome = outcome_of("", R"({ "at most": { "acked": 10 } })");
  CHECK(outcome.verdict == Verdict::kPass);
  CHECK_FALSE(outcome.as_expected);
}

TEST_CASE("a run that passes is content with pass or explained loss") {
  const Outcome outcome = outcome_of("", R"({ "verdict": "pass or explained loss" })");
  CHECK(outcome.verdict == Verdict::kPass);
  CHECK(outcome.as_expected);
}

TEST_CASE("what was acknowledged must be read back when the scenario says so") {
  const auto text = [](const std::string& from) {
    return R"json({ "name": "short", "duration": "22s",
        "topics": [ { "name": "orders", "partitions": 1, "replication.factor": 3 } ],
        "clients": [ { "producer": { "topic": "orders", "rate": "50/s" } },
                     { "consumer": { "assign": "orders", "start": "2s", "from": ")json" +
           from + R"json(" } } ],
        "phases": [ { "chaos": "2s" }, { "heal": "all" }, { "quiesce": { "within": "20s" } } ],
        "expect": { "read back": "all acked" } })json";
  };
  const Outcome all = run_file(text("earliest"));
  CHECK(all.verdict == Verdict::kPass);
  CHECK(all.counts.at("acked") > 80);
  CHECK(all.counts.at("acked read back") == all.counts.at("acked"));
  const Outcome none = run_file(text("latest"));
  CHECK(none.verdict == Verdict::kFail);
  CHECK_FALSE(none.as_expected);
  CHECK(none.counts.at("acked read back") < none.counts.at("acked"));
}

TEST_CASE("a run tells of records that failed, and by which error") {
  const Outcome outcome = run_file(R"json({ "name": "short", "duration": "22s",
        "topics": [ { "name": "orders", "config": { "max.message.bytes": 500 } } ],
        "clients": [ { "producer": { "topic": "orders", "rate": "50/s", "value size": "1KiB" } } ],
        "phases": [ { "chaos": "2s" }, { "heal": "all" }, { "quiesce": { "within": "20s" } } ],
        "expect": { "at most": { "failed": 0 } } })json");
  CHECK(outcome.verdict == Verdict::kInconclusive);
  CHECK_FALSE(outcome.as_expected);
  CHECK(outcome.counts.at("acked") == 0);
  CHECK(outcome.counts.at("failed") > 80);
  REQUIRE(outcome.remarks.size() == 1);
  CHECK(outcome.remarks.front().find("MESSAGE_TOO_LARGE") != std::string::npos);
}

TEST_CASE("what is sent with acks=0 is counted as that and not as acknowledged") {
  const Outcome outcome = run_file(R"json({ "name": "short", "duration": "22s",
        "topics": [ { "name": "orders", "partitions": 1 } ],
        "clients": [ { "producer": { "topic": "orders", "rate": "50/s",
                         "config": { "acks": "0", "enable.idempotence": false } } },
                     { "consumer": { "assign": "orders", "start": "2s" } } ],
        "phases": [ { "chaos": "2s" }, { "heal": "all" }, { "quiesce": { "within": "20s" } } ],
        "expect": { "at least": { "sent with acks=0": 90 }, "read back": "all acked" } })json");
  CHECK(outcome.verdict == Verdict::kPass);
  CHECK(outcome.as_expected);
  CHECK(outcome.counts.at("acked") == 0);
  CHECK(outcome.counts.at("acked read back") == 0);
  CHECK(outcome.counts.at("consumed") == outcome.counts.at("sent with acks=0"));
}

TEST_CASE("a run tells why acknowledged records were not read back") {
  const Outcome outcome = run_file(R"json({ "name": "short", "duration": "22s",
        "topics": [ { "name": "orders", "partitions": 1 } ],
        "clients": [ { "producer": { "topic": "orders", "rate": "50/s" } },
                     { "consumer": { "assign": "orders", "start": "2s" } } ],
        "faults": [ { "at": "1s", "delete records": { "partition": "orders-0", "before": 10 } } ],
        "phases": [ { "chaos": "2s" }, { "heal": "all" }, { "quiesce": { "within": "20s" } } ],
        "expect": { "read back": "all acked" } })json");
  CHECK(outcome.verdict == Verdict::kFail);
  REQUIRE(outcome.reasons.size() == 1);
  CHECK(outcome.reasons.front().text().find("; 10 had been removed") != std::string::npos);
}

TEST_CASE("records of a deleted topic are neither lost nor to be read back") {
  const Outcome outcome = run_file(R"json({ "name": "short", "duration": "24s",
        "topics": [ { "name": "orders", "partitions": 1 } ],
        "clients": [ { "producer": { "topic": "orders", "rate": "50/s" } },
                     { "consumer": { "assign": "orders", "start": "4s" } } ],
        "faults": [ { "at": "1s", "delete topic": "orders" },
                    { "at": "2s", "create topic": { "name": "orders" } } ],
        "phases": [ { "chaos": "4s" }, { "heal": "all" }, { "quiesce": { "within": "20s" } } ],
        "expect": { "read back": "all acked" } })json");
  CHECK(outcome.verdict == Verdict::kPass);
  CHECK(outcome.counts.at("acked in deleted topics") > 40);
  CHECK(outcome.counts.at("acked read back") > 80);
  CHECK(outcome.counts.at("acked read back") + outcome.counts.at("acked in deleted topics") ==
        outcome.counts.at("acked"));
}

TEST_CASE("the order in a topic that was made again is kept by the rule for sequences alone") {
  const scenario::ReadResult read =
      scenario::read_file("scenarios/regression/topic-recreated-overtaking.json");
  REQUIRE(read.ok());
  const auto violated = [](const scenario::Model& model) {
    run::Run run(std::make_shared<const scenario::Plan>(scenario::resolve(model, 1)));
    run.to_end();
    std::set<std::string> ids;
    for (const auto& violation : judge(run).violations) ids.emplace(violation.property.id);
    return ids;
  };
  CHECK(violated(read.model).contains("R14"));
  CHECK(violated(scenario::with_rules_on(read.model)).empty());
}

TEST_CASE("a run tells of a fault whose moment never came, and not of those that wait for it") {
  const Outcome outcome = outcome_of(
      R"json({ "label": "never", "when": { "high watermark": "orders-0", "at least": 1000000 },
               "crash": "broker(1)" },
             { "after": "never", "delay": "1s", "restart": "broker(1)" })json",
      R"({ "at least": { "acked": 90 } })");
  REQUIRE(outcome.remarks.size() == 1);
  CHECK(outcome.remarks.front() == "fault without effect: never (its trigger never came)");
}

TEST_CASE("a run is not over before those who read at the end have begun") {
  const auto read_by = [](const std::string& consumer) {
    return run_file(
        R"json({ "name": "short", "duration": "42s",
        "topics": [ { "name": "orders", "partitions": 1, "replication.factor": 3 } ],
        "clients": [ { "producer": { "topic": "orders", "rate": "50/s" } },
                     { "consumer": { "assign": "orders", )json" +
        consumer + R"json( } } ],
        "faults": [ { "at": "1s", "for": "900ms",
                      "cut": { "from": "client(consumer-1)", "to": "brokers" } } ],
        "phases": [ { "chaos": "2s" }, { "heal": "all" }, { "quiesce": { "within": "40s" } } ],
        "expect": { "at least": { "acked": 90 } } })json");
  };
  SECTION("one that starts late") {
    const Outcome outcome = read_by(R"("start": "20s")");
    CHECK(outcome.verdict == Verdict::kPass);
    CHECK(outcome.simulated > seconds(20));
    CHECK(outcome.counts.at("consumed") == outcome.counts.at("acked"));
  }
  SECTION("one that found nobody at first and waits before it tries again") {
    const Outcome outcome = read_by(
        R"("start": "1500ms",
           "config": { "reconnect.backoff.ms": 15000, "reconnect.backoff.max.ms": 15000 })");
    CHECK(outcome.verdict == Verdict::kPass);
    CHECK(outcome.counts.at("consumed") == outcome.counts.at("acked"));
  }
}

namespace {

// Two of three replicas stop uncleanly; then the one that leads does, or its disk is emptied. The
// consumer is cut off before it has read all.
Outcome after_all_failed(const std::string& last, const std::string& expect) {
  return run_file(R"json({ "name": "short", "duration": "84s",
        "cluster": { "config": { "broker.session.timeout.ms": 3000,
                                 "broker.heartbeat.interval.ms": 500 } },
        "topics": [ { "name": "orders", "partitions": 1, "assignment": [[1, 2, 3]],
                      "config": { "min.insync.replicas": 2 } } ],
        "clients": [ { "producer": { "topic": "orders", "rate": "50/s", "config": {
                         "request.timeout.ms": 1000, "delivery.timeout.ms": 5000 } } },
                     { "consumer": { "assign": "orders" } } ],
        "faults": [ { "at": "1s", "for": "12s", "crash": ["broker(2)", "broker(3)"] },
                    { "at": "500ms", "for": "20s",
                      "cut": { "from": "client(consumer-1)", "to": "brokers" } },
                    { "at": "7s", "for": "12s", ")json" +
                  last + R"json(": "broker(1)" } ],
        "phases": [ { "chaos": "24s" }, { "heal": "all" }, { "quiesce": "60s" } ],
        "expect": )json" +
                  expect + " }");
}

}  // namespace

TEST_CASE("a partition that nobody may lead any more is explained by what its replicas lost") {
  const std::string borne =
      R"({ "verdict": "pass or explained loss", "at least": { "acked": 1000, "faults": 2 } })";
  SECTION("the last known leader's disk was emptied") {
    const Outcome outcome = after_all_failed("wipe", borne);
    CHECK(outcome.verdict == Verdict::kFail);
    CHECK(outcome.as_expected);
    CHECK(outcome.reasons.empty());
    CHECK(outcome.violation_count == 0);
    CHECK(outcome.simulated < seconds(60));
    CHECK(outcome.counts.at("consumed") < outcome.counts.at("acked"));
    REQUIRE(outcome.unavailable.size() == 1);
    const checkers::Unavailability& found = outcome.unavailable.front();
    CHECK(found.explanation.starts_with("3 replicas stopped uncleanly"));
    CHECK(found.explanation.find("broker-1, the last known leader") != std::string::npos);
    REQUIRE(found.causes.size() == 6);  // with two steps of the ISR
    CHECK(found.causes.front().text == "broker-2 stopped uncleanly");
    CHECK(found.causes[4].text == "the disk of broker-1 was wiped");
    CHECK(found.causes.back().text == "the ISR became empty");
    CHECK(to_text(outcome).find("Explained unavailability: no replica may lead orders-0 since") !=
          std::string::npos);
    CHECK(to_json(outcome).find("\"unavailable\": [\n    {\n      \"partition\": \"orders-0\"") !=
          std::string::npos);
  }
  SECTION("who wants a pass does not get one") {
    CHECK_FALSE(after_all_failed("wipe", R"({ "verdict": "pass" })").as_expected);
  }
  SECTION("a last known leader that kept its disk leads again") {
    const Outcome outcome = after_all_failed("crash", borne);
    CHECK(outcome.unavailable.empty());
    CHECK_FALSE(outcome.as_expected);  // fewer acknowledged than wanted, and nothing excuses it
    CHECK(outcome.verdict == Verdict::kInconclusive);
  }
}

TEST_CASE("a partition that was placed on an emptied disk has no leader, and that is explained") {
  const bool keeps = GENERATE(false, true);
  const std::string budget = keeps ? R"("budget": "keep",)" : "";
  const Outcome outcome = run_file(
      R"json({ "name": "short", "duration": "100s", "cluster": { "brokers": 2 },
        "topics": [ { "name": "t", "partitions": 1, "assignment": [[2]] } ],)json" +
      budget + R"json(
        "faults": [ { "at": "1s", "for": "6s", "wipe": "broker(1)" },
                    { "at": "2s", "add partitions": { "topic": "t", "partitions": 5 } } ],
        "phases": [ { "chaos": "9s" }, { "heal": "all" }, { "quiesce": "60s" } ],
        "expect": { "verdict": "pass or explained loss" } })json");
  CHECK(outcome.reasons.empty());
  CHECK(outcome.unavailable.empty() == keeps);
}

TEST_CASE("a limit for the losses of one topic looks at that topic alone") {
  const auto outcome = [](const std::string& topic) {
    return run_file(
        R"json({ "name": "short", "story": "Short.", "duration": "60s",
          "topics": [ { "name": "clicks", "assignment": [[1, 2, 3]] },
                      { "name": "payments", "assignment": [[2, 3, 1]] } ],
          "clients": [ { "producer": { "topic": "clicks",
                           "config": { "acks": 1, "enable.idempotence": false } } },
                       { "producer": { "topic": "payments" } } ],
          "faults": [ { "at": "5s", "cut": { "from": "leader(clicks-0)", "to": "servers" },
                        "for": "20s" } ],
          "expect": { "verdict": "pass or explained loss",
                      "at most": { "failed in payments": 0, "lost in )json" +
        topic + "\": 0 } } }");
  };
  const Outcome spared = outcome("payments"), lost = outcome("clicks");
  CHECK(spared.as_expected);
  CHECK(spared.counts.at("lost in clicks") == spared.counts.at("lost"));
  CHECK(spared.counts.at("lost in clicks") > 0);
  CHECK(spared.counts.at("lost in payments") == 0);
  CHECK_FALSE(lost.as_expected);
  REQUIRE(lost.reasons.size() == 1);
  CHECK(lost.reasons.front().text().starts_with(
      "expected at most 0 acknowledged records lost in clicks, saw "));
}

TEST_CASE("a scenario that expects a failure is not content with a pass") {
  const Outcome outcome = outcome_of("", R"({ "verdict": "fail: R3" })");
  CHECK(outcome.verdict == Verdict::kPass);
  CHECK_FALSE(outcome.as_expected);
}

TEST_CASE("the effects of faults are counted by kind") {
  const Outcome outcome = outcome_of(
      R"json({ "label": "kill", "at": "500ms", "crash": "leader(orders-0)" },
             { "after": "kill", "delay": "1s", "restart": "kill.target" })json",
      R"({ "at least": { "crash": 1, "faults": 2 }, "happened": [ "kill", "process ended" ] })");
  CHECK(outcome.as_expected);
  CHECK(outcome.fault_effects.at("crash") == 1);
}

namespace {

// A follower comes back and is not taken into the ISR again; the leader's disk rots in `path`.
Outcome left_outside(const std::string& path, const std::string& rules) {
  return run_file(R"json({ "name": "short", "duration": "60s", "seed": 1, )json" + rules + R"json(
        "cluster": { "config": { "broker.session.timeout.ms": 3000, "logarium.log.tail.bytes": 0,
                                 "broker.heartbeat.interval.ms": 500 } },
        "topics": [ { "name": "orders", "partitions": 1, "assignment": [[1, 2, 3]] } ],
        "clients": [ { "producer": { "topic": "orders", "rate": "50/s" } } ],
        "faults": [ { "at": "1s", "for": "12s", "stop": "broker(3)" },
                    { "at": "11s", "bit rot": { "target": "broker(1)", "path": ")json" +
                  path + R"json(" } } ],
        "phases": [ { "chaos": "20s" }, { "heal": "all" }, { "quiesce": "30s" } ] })json");
}

}  // namespace

TEST_CASE("bit rot excuses a replica outside the ISR only where it keeps it from reading on") {
  SECTION("a rotten batch that the replica has not got past") {
    const Outcome outcome = left_outside("logs/orders-0/00000000000000000000.log", "");
    CHECK(outcome.verdict == Verdict::kPass);
    CHECK(outcome.counts.at("isr changes") == 1);
  }
  SECTION("another file on the leader's disk") {
    const Outcome outcome =
        left_outside("logs/replication-offset", R"("rules": { "off": ["expand-when-unfenced"] },)");
    CHECK(outcome.verdict == Verdict::kInconclusive);
    REQUIRE(outcome.reasons.size() == 1);
    CHECK(outcome.reasons.front().text().find("is not in the ISR") != std::string::npos);
  }
}

namespace {

// 100 KiB a second for a minute, which with acks=1 no follower slows down.
Outcome under_load(const std::string& cluster, const std::string& quiesce = "140s") {
  return run_file(R"json({ "name": "short", "duration": "200s", )json" + cluster + R"json(,
        "topics": [ { "name": "orders", "partitions": 6 } ],
        "clients": [ { "producer": { "topic": "orders", "count": 2, "rate": "1000/s",
                                     "config": { "acks": "1" } } } ],
        "phases": [ { "chaos": "60s" }, { "heal": "all" }, { "quiesce": ")json" +
                  quiesce + R"json(" } ] })json");
}

}  // namespace

TEST_CASE("a cluster that its scenario overloads is slow and not stuck") {
  const auto told = [](const Outcome& outcome, const char* what) {
    CHECK(outcome.violations.empty());
    CHECK(outcome.verdict == Verdict::kInconclusive);
    REQUIRE(outcome.reasons.size() == 1);
    INFO(outcome.reasons.front().text());
    CHECK(outcome.reasons.front().text().find(what) != std::string::npos);
  };
  told(under_load(R"("network": { "bandwidth": "20KiB/s" })"), "; overloaded: messages wait ");
  told(under_load(R"("network": { "bandwidth": "20KiB/s" }, "cluster": { "roles": "combined" })"),
       "; overloaded: messages wait ");
  told(under_load(R"("disk": { "write latency": "450ms" })", "100s"),
       "; overloaded: the disk of broker-");
}

TEST_CASE("a replica that makes no progress is stuck, however slow the links are") {
  const Outcome outcome = run_file(R"json({ "name": "short", "duration": "135s", "seed": 1,
        "network": { "bandwidth": "20KiB/s" }, "rules": { "off": ["expand-when-unfenced"] },
        "topics": [ { "name": "orders", "partitions": 1, "assignment": [[1, 2, 3]] } ],
        "clients": [ { "producer": { "topic": "orders", "rate": "20/s" } } ],
        "faults": [ { "at": "8s", "for": "1s", "crash": "broker(3)" } ],
        "phases": [ { "chaos": "15s" }, { "heal": "all" }, { "quiesce": "120s" } ],
        "expect": { "verdict": "fail: L3" } })json");
  CHECK(outcome.as_expected);
}
