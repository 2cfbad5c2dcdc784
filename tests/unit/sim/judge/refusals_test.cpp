#include <algorithm>
#include <catch2/catch_test_macros.hpp>
#include <memory>
#include <string>

#include "sim/judge/judge.hpp"
#include "sim/scenario/scenario_file.hpp"

using namespace logarium;
using namespace logarium::run;

namespace {

// Four seconds in which broker 2 is away for the first half of them.
Outcome outcome_without_broker(const std::string& faults, const std::string& expect = "{}") {
  const scenario::ReadResult read = scenario::read(
      R"json({ "name": "short", "duration": "24s",
        "topics": [ { "name": "orders", "partitions": 1, "replication.factor": 3 } ],
        "clients": [ { "producer": { "topic": "orders", "rate": "50/s" } },
                     { "consumer": { "assign": "orders" } } ],
        "phases": [ { "chaos": "4s" }, { "heal": "all" }, { "quiesce": { "within": "20s" } } ],
        "faults": [ { "at": "100ms", "for": "2s", "stop": "broker(2)" }, )json" +
          faults + "], \"expect\": " + expect + " }",
      "short.json");
  for (const scenario::Problem& problem : read.problems) FAIL(to_string(problem));
  run::Run run(std::make_shared<const scenario::Plan>(scenario::resolve(read.model, 1)));
  run.to_end();
  return judge(run);
}

constexpr std::string_view kRefused = "create topic late was refused: INVALID_REPLICATION_FACTOR (";

}  // namespace

TEST_CASE("a run is inconclusive when its clients' topic was to be made and the cluster refused") {
  const Outcome outcome = outcome_without_broker(
      R"json({ "at": "900ms", "delete topic": "orders" },
         { "at": "1s", "create topic": { "name": "orders", "replication.factor": 3 } })json");
  CHECK(outcome.verdict == Verdict::kInconclusive);
  CHECK_FALSE(outcome.as_expected);
  CHECK(std::any_of(outcome.reasons.begin(), outcome.reasons.end(), [](const run::Reason& reason) {
    return reason.text().starts_with(
        "create topic orders was refused: INVALID_REPLICATION_FACTOR (");
  }));
}

TEST_CASE("a scenario can allow that topics are refused") {
  const Outcome outcome = outcome_without_broker(
      R"json({ "at": "900ms", "delete topic": "orders" },
         { "at": "1s", "create topic": { "name": "orders", "replication.factor": 3 } })json",
      R"({ "topics may be refused": true })");
  REQUIRE(outcome.refused.size() == 1);
  for (const run::Reason& reason : outcome.reasons) {
    CHECK(reason.text().find("was refused") == std::string::npos);
  }
}

TEST_CASE("that a topic which no client uses was refused is only told") {
  const Outcome outcome = outcome_without_broker(
      R"json({ "at": "1s", "create topic": { "name": "late", "replication.factor": 3 } })json");
  CHECK(outcome.verdict == Verdict::kPass);
  REQUIRE(outcome.remarks.size() == 1);
  CHECK(outcome.remarks.front().starts_with(kRefused));
  REQUIRE(outcome.refused.size() == 1);
  CHECK(outcome.refused.front().error == "INVALID_REPLICATION_FACTOR");
  CHECK_FALSE(outcome.refused.front().message.empty());
}

TEST_CASE("a refusal is only told when a later attempt makes the topic") {
  const Outcome outcome = outcome_without_broker(
      R"json({ "at": "1s", "create topic": { "name": "late", "replication.factor": 3 } },
         { "at": "3900ms", "create topic": { "name": "late", "replication.factor": 3 } })json");
  CHECK(outcome.verdict == Verdict::kPass);
  REQUIRE(outcome.remarks.size() == 1);
  CHECK(outcome.remarks.front().starts_with(kRefused));
}

TEST_CASE("a topic that is there or gone already is as the scenario wants it") {
  const Outcome outcome = outcome_without_broker(
      R"json({ "at": "1s", "create topic": { "name": "late", "replication.factor": 1 } },
         { "at": "2s", "create topic": { "name": "late", "replication.factor": 1 } },
         { "at": "3s", "delete topic": "late" }, { "at": "3500ms", "delete topic": "late" })json");
  CHECK(outcome.verdict == Verdict::kPass);
  CHECK(outcome.refused.empty());
}

TEST_CASE("what else an administrator is refused is told and leaves the verdict alone") {
  const Outcome outcome = outcome_without_broker(
      R"json({ "at": "1s", "delete records": { "partition": "orders-0", "before": 1000000 } },
         { "at": "2s", "add partitions": { "topic": "orders", "partitions": 1 } },
         { "at": "3s", "add partitions": { "topic": "orders", "partitions": 1 } })json");
  CHECK(outcome.verdict == Verdict::kPass);
  REQUIRE(outcome.remarks.size() == 2);
  CHECK(outcome.remarks[0] == "delete records orders-0 was refused: OFFSET_OUT_OF_RANGE");
  CHECK(outcome.remarks[1].starts_with(
      "add partitions orders was refused 2 times: INVALID_PARTITIONS ("));
}

TEST_CASE("a run that fails anyway tells of the refusal too") {
  const Outcome outcome = outcome_without_broker(
      R"json({ "at": "1s", "create topic": { "name": "late", "replication.factor": 3 } },
         { "at": "2500ms", "wipe": ["broker(1)", "broker(2)", "broker(3)"], "for": "100ms" })json");
  CHECK(outcome.verdict == Verdict::kFail);
  REQUIRE_FALSE(outcome.remarks.empty());
  CHECK(outcome.remarks.back().starts_with(kRefused));
}
