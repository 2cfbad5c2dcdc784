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

bool says(const Outcome& outcome, std::string_view text) {
  INFO(outcome.reasons.front().text());
  CHECK(outcome.reasons.front().text().find(text) != std::string::npos);
  return outcome.reasons.front().text().find(text) != std::string::npos;
}

const std::string kCrash =
    R"json("clients": [ { "producer": { "topic": "orders", "rate": "50/s" } } ],
    "faults": [ { "at": "5s", "for": "30s", "crash": "leader(orders-0)" } ],)json";

}  // namespace

TEST_CASE("a run without a deadline goes on until it has converged") {
  const Outcome outcome = run_hasty(kCrash, R"json("duration": "10s")json");
  CHECK(outcome.as_expected);
  CHECK(outcome.simulated > seconds(10));
}

TEST_CASE("a run that misses its deadline says when it would have converged") {
  const Outcome hasty = run_hasty(
      kCrash, R"json("phases": [ { "chaos": "8s" }, { "heal": "all" }, { "quiesce": "2s" } ])json");
  REQUIRE(hasty.verdict == Verdict::kInconclusive);
  CHECK(hasty.simulated == seconds(10));
  CHECK(says(hasty, "not converged at the deadline"));
  CHECK(says(hasty, "it converges "));
}

TEST_CASE("a cluster that more time does not help does not pass") {
  const Outcome stuck = run_hasty(
      R"json("rules": { "off": ["expand-when-unfenced"] },
        "cluster": { "config": { "broker.session.timeout.ms": 3000,
                                 "broker.heartbeat.interval.ms": 500 } },
        "clients": [ { "producer": { "topic": "orders", "rate": "50/s" } } ],
        "faults": [ { "at": "1s", "for": "8s", "stop": "broker(3)" } ],)json",
      R"json("duration": "45s")json");
  CHECK(stuck.verdict != Verdict::kPass);
  CHECK(stuck.simulated > seconds(45));
}
