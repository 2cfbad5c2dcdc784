#include <catch2/catch_test_macros.hpp>
#include <memory>
#include <string>

#include "sim/judge/judge.hpp"
#include "sim/scenario/scenario_file.hpp"

using namespace logarium;

namespace {

constexpr const char* kScenario = R"json({
  "name": "busy", "cluster": { "config": { "min.insync.replicas": 2,
    "offsets.topic.num.partitions": 1, "transaction.state.log.num.partitions": 1,
    "broker.session.timeout.ms": 2000, "broker.heartbeat.interval.ms": 500,
    "group.initial.rebalance.delay.ms": 0 } },
  "topics": [ { "name": "in", "partitions": 2 }, { "name": "out" }, { "name": "bank" } ],
  "clients": [
    { "producer": { "topic": "in", "rate": "40/s", "keys": { "uniform": [0, 9] } } },
    { "consumer": { "group": "g", "topics": "in", "count": 2 } },
    { "consumer": { "assign": "out", "config": { "isolation.level": "read_committed" } } },
    { "copier": { "group": "app", "from": "in", "to": "out" } },
    { "transfers": { "topic": "bank" } } ],
  "faults": [ { "at": "2s", "for": "3s", "crash": "leader(in-0)" },
              { "at": "3s", "for": "1s", "pause": "client(producer-1)" },
              { "at": "6s", "for": "1s", "crash": "client(copier-1)" } ],
  "phases": [ { "chaos": "9s" } ] })json";

}  // namespace

TEST_CASE("a correct run that is interrupted at any step does not fail") {
  const scenario::ReadResult read = scenario::read(kScenario, "busy.json");
  for (const scenario::Problem& problem : read.problems) FAIL(to_string(problem));
  run::Run whole(std::make_shared<const scenario::Plan>(scenario::resolve(read.model, 1)));
  run::Evidence evidence;
  evidence.interrupted = true;
  int judged = 0;
  for (int step = 0; whole.step(); ++step) {
    if (step % 23 != 0) continue;
    run::Run copy(whole);
    copy.conclude("interrupted");
    const run::Outcome outcome = run::judge(copy, evidence);
    INFO("step " << step << ": " << run::reason_of(outcome).text());
    REQUIRE(outcome.verdict == run::Verdict::kInconclusive);
    ++judged;
  }
  CHECK(judged > 300);
  CHECK(run::judge(whole).verdict == run::Verdict::kPass);
}
