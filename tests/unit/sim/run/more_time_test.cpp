#include "sim/judge/more_time.hpp"

#include <catch2/catch_test_macros.hpp>
#include <optional>

#include "sim/judge/judge.hpp"
#include "sim/scenario/scenario_file.hpp"

using namespace logarium;
using namespace logarium::run;

namespace {

Outcome run_hasty(const std::string& story, const std::string& time) {
  const scenario::ReadResult read = scenario::read(
      R"json({ "name": "hasty", "topics": [ { "name": "orders" } ],)json" + story + time + " }",
      "hasty.json");
  for (const scenario::Problem& problem : read.problems) FAIL(to_string(problem));
  run::Run run(std::make_shared<const scenario::Plan>(scenario::resolve(read.model, 1)));
  run.to_end();
  return judge(run);
}

// What the only reason of a run that was not at rest says to give; it is part of a scenario.
std::string advice_of(const Outcome& outcome) {
  constexpr std::string_view kGive = " later: give ";
  REQUIRE(outcome.verdict == Verdict::kInconclusive);
  REQUIRE(outcome.reasons.size() == 1);
  const std::string& reason = outcome.reasons.front();
  INFO(reason);
  REQUIRE(reason.find(kGive) != std::string::npos);
  return reason.substr(reason.find(kGive) + kGive.size());
}

bool says(const Outcome& outcome, std::string_view text) {
  INFO(outcome.reasons.front());
  CHECK(outcome.reasons.front().find(text) != std::string::npos);
  return outcome.reasons.front().find(text) != std::string::npos;
}

const std::string kCrash =
    R"json("clients": [ { "producer": { "topic": "orders", "rate": "50/s" } } ],
    "faults": [ { "at": "5s", "for": "30s", "crash": "leader(orders-0)" } ],)json";

}  // namespace

TEST_CASE("who follows the advice of a run that had too little time gets one that is at rest") {
  SECTION("a short duration") {
    const Outcome hasty = run_hasty(kCrash, R"json("duration": "10s")json");
    CHECK(says(hasty, "a dead broker is noticed after 9 s (broker.session.timeout.ms)"));
    CHECK(says(hasty, "was to last until 35 s, and chaos ended after 6.7 s"));
    CHECK(run_hasty(kCrash, advice_of(hasty)).as_expected);
  }
  SECTION("a deadline of its own") {
    const std::string before = R"json("phases": [ { "chaos": "8s" }, { "heal": "all" }, )json";
    const Outcome hasty = run_hasty(kCrash, before + R"json({ "quiesce": "2s" } ])json");
    const std::string advice = advice_of(hasty);
    CHECK(advice.starts_with("\"quiesce\": "));
    CHECK(run_hasty(kCrash, before + "{ " + advice + " } ]").as_expected);
  }
  SECTION("more than a duration can give") {
    const std::string patient = R"json("cluster": { "config": {
        "broker.session.timeout.ms": 30000 } },
        "clients": [ { "producer": { "topic": "orders" } } ],
        "faults": [ { "at": "39s", "crash": "leader(orders-0)" } ],)json";
    const Outcome hasty = run_hasty(patient, R"json("duration": "60s")json");
    CHECK(says(hasty, "a dead broker is noticed after 30 s (broker.session.timeout.ms)"));
    const std::string advice = advice_of(hasty);
    CHECK(advice.starts_with("\"phases\": "));
    CHECK(run_hasty(patient, advice).as_expected);
  }
}

TEST_CASE("a producer that waits for a topic in vain is told of with its timeout") {
  const Outcome waiting = run_hasty(R"json("clients": [ { "producer": { "topic": "orders" } } ],
      "faults": [ { "at": "1s", "delete topic": "orders" } ],)json",
                                    R"json("duration": "30s")json");
  CHECK(says(waiting, "a producer waits for a topic for up to 60 s (max.block.ms)"));
}

TEST_CASE("a cluster that more time would not help is told of as such") {
  const Outcome stuck = run_hasty(
      R"json("rules": { "off": ["expand-when-unfenced"] },
        "cluster": { "config": { "broker.session.timeout.ms": 3000,
                                 "broker.heartbeat.interval.ms": 500 } },
        "clients": [ { "producer": { "topic": "orders", "rate": "50/s" } } ],
        "faults": [ { "at": "1s", "for": "8s", "stop": "broker(3)" } ],)json",
      R"json("duration": "45s")json");
  CHECK(stuck.verdict == Verdict::kInconclusive);
  CHECK(says(stuck, "later it would not have been at rest either: orders-0: a replica is not in "));
}
