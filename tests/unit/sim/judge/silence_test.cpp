#include "sim/judge/silence.hpp"

#include <catch2/catch_test_macros.hpp>

#include "sim/judge/judge.hpp"
#include "sim/scenario/scenario_file.hpp"

using namespace logarium;
using namespace logarium::run;

namespace {

struct Story {
  std::string topics = R"json([ { "name": "orders" } ])json";
  std::string clients;
  std::string faults = "";
  std::string expect = "{}";
  std::string heal = "all";
};

// Ten seconds of chaos in a cluster that notices a dead broker after 2 s.
Outcome run_quiet(const Story& story) {
  const std::string text =
      R"json({ "name": "quiet", "duration": "40s",
        "cluster": { "config": { "broker.session.timeout.ms": 2000,
                                 "broker.heartbeat.interval.ms": 500 } },
        "topics": )json" +
      story.topics + ", \"clients\": [" + story.clients + "], \"faults\": [" + story.faults +
      R"json(],
        "phases": [ { "chaos": "10s" }, { "heal": ")json" +
      story.heal + R"json(" }, { "quiesce": "30s" } ],
        "expect": )json" +
      story.expect + " }";
  const scenario::ReadResult read = scenario::read(text, "quiet.json");
  for (const scenario::Problem& problem : read.problems) FAIL(to_string(problem));
  run::Run run(std::make_shared<const scenario::Plan>(scenario::resolve(read.model, 1)));
  run.to_end();
  return judge(run);
}

// A producer that begins when a fault at the start has been noticed, and has given up before chaos
// ends.
const std::string kImpatient =
    R"json({ "producer": { "topic": "orders", "records": 50, "start": "5s",
    "config": { "delivery.timeout.ms": 2000, "request.timeout.ms": 1000,
                "max.block.ms": 1000 } } })json";

void silent_for(const Outcome& outcome, const std::string& reason) {
  CHECK(outcome.verdict == Verdict::kInconclusive);
  CHECK_FALSE(outcome.as_expected);
  REQUIRE(outcome.reasons.size() == 1);
  CHECK(outcome.reasons.front().text() == reason);
}

}  // namespace

TEST_CASE("a run in which nothing was acknowledged is inconclusive and says why") {
  const std::string nothing = "nothing that producer-1 sent to orders was acknowledged: ";
  SECTION("too few replicas in sync") {
    silent_for(
        run_quiet(
            {.topics =
                 R"json([ { "name": "orders", "config": { "min.insync.replicas": 3 } } ])json",
             .clients = kImpatient,
             .faults = R"json({ "at": "100ms", "crash": "broker(3)" })json"}),
        nothing + "fewer replicas were in sync than min.insync.replicas=3 (NOT_ENOUGH_REPLICAS)");
  }
  SECTION("no leader") {
    const Outcome outcome =
        run_quiet({.topics = R"json([ { "name": "orders", "assignment": [[1]] } ])json",
                   .clients = kImpatient,
                   .faults = R"json({ "at": "100ms", "crash": "broker(1)" })json"});
    CHECK(outcome.verdict == Verdict::kInconclusive);
    REQUIRE(outcome.reasons.size() == 1);
    CHECK(outcome.reasons.front().text() ==
          nothing + "no replica may become leader: the replication factor is 1");
  }
  SECTION("a topic that nobody created") {
    silent_for(run_quiet({.clients = R"json({ "producer": { "topic": "late", "start": "5s",
                        "config": { "max.block.ms": 1000 } } })json",
                          .faults = R"json({ "when": { "topic deleted": "any" },
                                          "create topic": { "name": "late" } })json"}),
               "nothing that producer-1 sent to late was acknowledged: there was no topic late");
  }
  SECTION("records that are too large") {
    silent_for(
        run_quiet(
            {.topics =
                 R"json([ { "name": "orders", "config": { "max.message.bytes": 500 } } ])json",
             .clients = R"json({ "producer": { "topic": "orders", "value size": "1KiB" } })json"}),
        nothing +
            "the records or their batches are larger than max.message.bytes (MESSAGE_TOO_LARGE)");
  }
  SECTION("a fault that answers in place of the brokers") {
    const std::string fault = R"json({ "at": "0s", "for": "10s", "error code": {
        "api": "Produce", "error": "NOT_LEADER_OR_FOLLOWER", "target": "brokers" } })json";
    silent_for(run_quiet({.clients = kImpatient, .faults = fault}),
               nothing + "a fault made requests fail with NOT_LEADER_OR_FOLLOWER");
  }
  SECTION("no broker within reach") {
    const std::string cut = R"json({ "at": "100ms", "for": "9900ms",
                                     "cut": { "from": "clients", "to": "brokers" } })json";
    const Outcome outcome = run_quiet({.clients = kImpatient, .faults = cut});
    CHECK(outcome.verdict == Verdict::kInconclusive);
    REQUIRE(outcome.reasons.size() == 1);
    CHECK(outcome.reasons.front().text().starts_with(nothing + "a network partition separates"));
  }
}

TEST_CASE("producers that had no time to send are told of") {
  SECTION("they start when producers send no more") {
    silent_for(
        run_quiet({.clients = R"json({ "producer": { "topic": "orders", "start": "12s" } })json"}),
        "producer-1 sent nothing to orders: \"start\" is 12 s, and producers send until "
        "chaos ends, after 10 s");
  }
  SECTION("their first record is due too late") {
    silent_for(run_quiet({.clients = R"json({ "producer": { "topic": "orders", "rate": "2/m",
                                                         "count": 3 } })json"}),
               "producer-1 to producer-3 sent nothing to orders: at 2/m the first record comes "
               "after 30 s, and chaos ends after 10 s");
  }
}

TEST_CASE("who expects that nothing is written gets it") {
  const std::string topics =
      R"json([ { "name": "orders", "config": { "max.message.bytes": 500 } } ])json";
  const std::string large =
      R"json({ "producer": { "topic": "orders", "value size": "1KiB" } })json";
  for (const char* expect : {R"json({ "at most": { "acked": 0 } })json",
                             R"json({ "at least": { "failed": 100 } })json"}) {
    const Outcome outcome = run_quiet({.topics = topics, .clients = large, .expect = expect});
    INFO(expect);
    CHECK(outcome.verdict == Verdict::kPass);
    CHECK(outcome.as_expected);
    CHECK(outcome.reasons.empty());
  }
}

TEST_CASE("a scenario without producers is not silent, nor is one with acks=0") {
  CHECK(run_quiet({.clients = R"json({ "consumer": { "assign": "orders" } })json"}).as_expected);
  const Outcome outcome = run_quiet({.clients = R"json({ "producer": { "topic": "orders",
                       "config": { "acks": "0", "enable.idempotence": false } } })json"});
  CHECK(outcome.as_expected);
  CHECK(outcome.remarks.empty());
}

TEST_CASE("one silent producer among others is a remark") {
  const Outcome outcome = run_quiet({.clients = R"json({ "producer": { "topic": "orders" } },
                                { "producer": { "topic": "orders", "start": "11s" } })json"});
  CHECK(outcome.verdict == Verdict::kPass);
  REQUIRE(outcome.remarks.size() == 1);
  CHECK(outcome.remarks.front().starts_with("producer-2 sent nothing to orders: "));
}

TEST_CASE("a run in which nothing was read is inconclusive when there was something to read") {
  const std::string producer = R"json({ "producer": { "topic": "orders", "rate": "50/s" } },)json";
  // Cut off at first, it waits before it tries again; nobody waits for it after `heal: quorum`.
  const std::string cut = R"json({ "at": "0s", "for": "9900ms",
                               "cut": { "from": "client(consumer-1)", "to": "brokers" } })json";
  const std::string late = R"json({ "consumer": { "assign": "orders", "start": "1s",
      "config": { "reconnect.backoff.ms": 60000, "reconnect.backoff.max.ms": 60000 } } })json";
  SECTION("cut off") {
    silent_for(run_quiet({.clients = producer + late, .faults = cut, .heal = "quorum"}),
               "consumer-1 read nothing, although orders-0 has records: no broker returned their "
               "start offset");
  }
  SECTION("as the scenario expects") {
    const Outcome outcome = run_quiet({.clients = producer + late,
                                       .faults = cut,
                                       .expect = R"json({ "at most": { "consumed": 0 } })json",
                                       .heal = "quorum"});
    CHECK(outcome.as_expected);
  }
  SECTION("it begins at the end, where nothing comes any more") {
    const Outcome outcome = run_quiet(
        {.clients = producer + R"json({ "consumer": { "assign": "orders", "from": "latest",
                                                  "start": "10s" } })json"});
    CHECK(outcome.counts.at("consumed") == 0);
    CHECK(outcome.as_expected);
  }
}
