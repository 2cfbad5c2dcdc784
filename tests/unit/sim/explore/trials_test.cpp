#include "sim/explore/trials.hpp"

#include <catch2/catch_test_macros.hpp>

#include "sim/scenario/scenario_file.hpp"

using namespace logarium;
using namespace logarium::explore;

namespace {

// A leader dies; with the rule off its followers cut what was committed.
scenario::Model failover(const std::string& off, const std::string& fault = "crash") {
  const scenario::ReadResult read = scenario::read(
      R"json({ "name": "failover", "duration": "20s", "seed": 21,
        "rules": { )json" +
          off + R"json( },
        "topics": [ { "name": "orders", "partitions": 1, "config": { "min.insync.replicas": 2 } } ],
        "clients": [ { "producer": { "topic": "orders", "rate": "500/s" } } ],
        "faults": [ { "when": { "high watermark": "orders-0", "at least": 500 }, "for": "3s",
                      ")json" +
          fault + R"json(": "leader(orders-0)" } ],
        "phases": [ { "chaos": "8s" }, { "heal": "all" }, { "quiesce": "12s" } ] })json",
      "failover.json");
  for (const scenario::Problem& problem : read.problems) FAIL(to_string(problem));
  return read.model;
}
const std::string kCutsOff = R"("off": "truncate-by-leader-epoch")";

TrialOptions wanted(const std::string& failure, std::uint32_t jobs) {
  return {.failure = failure,
          .signature = {},
          .kind = FailureKind::kViolation,
          .jobs = jobs,
          .time_is_up = {}};
}

}  // namespace

TEST_CASE("an attempt ends with the first violation and is named after it") {
  const SeedResult broken = attempt(failover(kCutsOff), 21, {});
  CHECK(broken.failure == "R20");
  CHECK(broken.signature.starts_with(
      "R20: node #, a member of the ISR, truncated committed records"));
  const SeedResult whole = attempt(failover(""), 21, {});
  CHECK(whole.signature.empty());
  CHECK(whole.events > broken.events);
}

TEST_CASE("an attempt that looks for one property goes on beyond the violation of another") {
  AttemptLimits limits;
  limits.wanted = "R20";
  const SeedResult found = attempt(failover(kCutsOff), 21, limits);
  CHECK(found.failure == "R20");
  limits.wanted = "R3";
  const SeedResult other = attempt(failover(kCutsOff), 21, limits);
  CHECK(other.failure == "R20");
  CHECK(other.events > found.events);
}

TEST_CASE("an attempt that takes too long or is not wanted any more tells of no failure") {
  const SeedResult broken = attempt(failover(kCutsOff), 21, {});
  AttemptLimits limits;
  limits.events_max = broken.events / 2;
  CHECK(attempt(failover(kCutsOff), 21, limits).signature.empty());
  AttemptLimits given_up;
  given_up.given_up = [] { return true; };
  CHECK(attempt(failover(kCutsOff), 21, given_up).events < broken.events / 2);
}

TEST_CASE("the first candidate that fails in the wanted way is found with any number of workers") {
  const std::vector<scenario::Model> candidates = {failover(""), failover(R"("off": "pre-vote")"),
                                                   failover(kCutsOff), failover(kCutsOff, "pause")};
  for (const std::uint32_t jobs : {1U, 3U}) {
    Trials trials(wanted("R20", jobs));
    const std::optional<Found> found = trials.first(candidates, {.seeds = {21}});
    REQUIRE(found);
    CHECK(found->candidate == 2);
    CHECK(found->result.seed == 21);
    CHECK(found->result.failure == "R20");
    CHECK(trials.complete());
  }
  Trials other(wanted("R3", 2));
  CHECK_FALSE(other.first(candidates, {.seeds = {21}}));
  CHECK(other.runs() == 4);
}

TEST_CASE("a candidate must fail with so many seeds, and counting tries them all") {
  Trials trials(wanted("R20", 2));
  const std::vector<scenario::Model> candidates = {failover(""), failover(kCutsOff)};
  const std::vector<Trials::Count> counts =
      trials.count(candidates, {.seeds = {21, 1, 2, 3}, .failures = 1});
  REQUIRE(counts.size() == 2);
  CHECK(counts[0].failures == 0);
  REQUIRE(counts[1].failures >= 2);
  REQUIRE(counts[1].first);
  CHECK(counts[1].first->seed == 21);
  const TrialPlan enough{.seeds = {21, 1, 2, 3}, .failures = counts[1].failures};
  CHECK(trials.first(candidates, enough));
  const TrialPlan too_many{.seeds = {21, 1, 2, 3}, .failures = counts[1].failures + 1};
  CHECK_FALSE(trials.first(candidates, too_many));
}

TEST_CASE("a candidate that violates the property in another way is not the wanted one") {
  const std::vector<scenario::Model> candidates = {failover(kCutsOff)};
  TrialOptions options = wanted("R20", 2);
  options.signature = attempt(failover(kCutsOff), 21, {}).signature;
  CHECK(Trials(options).first(candidates, {.seeds = {21}}));
  options.signature += ", in another way";
  Trials trials(options);
  CHECK_FALSE(trials.first(candidates, {.seeds = {21}}));
  // Of other seeds the property alone counts.
  const Trials::Count count = trials.count(candidates, {.seeds = {21}}).front();
  CHECK(count.failures == 1);
  CHECK_FALSE(count.first);
  trials.take_any_signature();
  CHECK(trials.first(candidates, {.seeds = {21}}));
}

TEST_CASE("when the time is up nothing is tried any more, and that is no refusal of the system") {
  TrialOptions options = wanted("R20", 2);
  options.time_is_up = [] { return true; };
  Trials trials(options);
  CHECK_FALSE(trials.first({failover(kCutsOff)}, {.seeds = {21}}));
  CHECK(trials.runs() == 0);
  CHECK(trials.complete());
}
