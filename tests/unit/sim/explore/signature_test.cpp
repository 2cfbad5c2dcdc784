#include "sim/explore/signature.hpp"

#include <catch2/catch_test_macros.hpp>
#include <set>

#include "sim/explore/sweep.hpp"
#include "sim/explore/sweep_groups.hpp"
#include "sim/scenario/scenario_file.hpp"

using namespace logarium;
using namespace logarium::explore;

namespace {

run::Outcome violated(const std::string& explanation) {
  run::Outcome outcome;
  outcome.node_names = {"broker-3", "broker-30"};
  checkers::Violation violation;
  violation.property = {"R13", "reads", "meaning"};
  violation.explanation = explanation;
  outcome.violations.push_back(violation);
  return outcome;
}

run::Outcome with_names() {
  run::Outcome outcome;
  outcome.node_names = {"broker-1", "auditor"};
  outcome.topic_names[Uuid{1, 1}] = "orders";
  outcome.topic_names[Uuid{1, 2}] = "orders#1";
  outcome.topic_names[Uuid{0, 1}] = "__cluster_metadata";
  return outcome;
}

// The library's chaos with one rule of the protocol off.
SweepResult chaos_without(const std::string& rule) {
  scenario::ReadResult read = scenario::read_file("scenarios/chaos/chaos.json");
  REQUIRE(read.ok());
  std::string text = scenario::write(read.model);
  const std::size_t end = text.rfind('}');
  text.replace(end, 1, R"(, "rules": { "off": [")" + rule + R"("] } })");
  const scenario::ReadResult broken = scenario::read(text, "chaos.json");
  for (const scenario::Problem& problem : broken.problems) FAIL(to_string(problem));
  return sweep(broken.model, {.seeds = {1, 9}, .jobs = 2});
}

SeedResult named(const run::Outcome& outcome) {
  SeedResult result;
  name_failure(outcome, result);
  return result;
}

std::set<std::string> signatures_in(const SweepResult& result) {
  std::set<std::string> out;
  for (const SweepGroup& group : groups_of(result)) out.insert(group.signature);
  return out;
}

}  // namespace

TEST_CASE("a signature keeps the property's number and no other") {
  const run::Outcome outcome = violated("a consumer read offset 123 of orders-7");
  CHECK(named(outcome).signature == "R13: a consumer read offset # of orders-#");
}

TEST_CASE("a seed that lost records tells why, although no property was violated") {
  run::Outcome outcome;
  CHECK(named(outcome).reason.empty());
  checkers::ExplainedLoss loss;
  loss.explanation = "2 replicas lost stored bytes";
  outcome.explained.push_back(loss);
  CHECK(named(outcome).reason == "explained loss: 2 replicas lost stored bytes");
}

TEST_CASE("a seed that passes where a failure is expected says so") {
  run::Outcome outcome;
  outcome.expected = "fail: R20";
  CHECK(named(outcome).reason == "expected fail: R20, saw pass");
  outcome.as_expected = true;
  CHECK(named(outcome).reason.empty());
}

TEST_CASE("names of nodes, topics and partitions are particulars; Kafka's own are not") {
  const run::Outcome names = with_names();
  const auto general = [&names](std::string_view text) { return without_particulars(text, names); };
  CHECK(general("auditor has not read orders#1-12 to its end") ==
        "node # has not read partition # to its end");
  CHECK(general("broker-1, auditor: orders-1, -2, -3.") == "node #: partition #.");
  CHECK(general("nothing was sent to orders") == "nothing was sent to #");
  CHECK(general("broker-1 cut __cluster_metadata-0") == "node # cut __cluster_metadata-#");
  CHECK(general("KIP-966 after 7.852 s, min.insync.replicas=2, image 00fe3a7b91cc02d4") ==
        "KIP-966 after # s, min.insync.replicas=#, image #");
  CHECK(general("") == "");
}

TEST_CASE("what would help is no part of the signature of an inconclusive run") {
  run::Outcome outcome = with_names();
  CHECK(named(outcome).failure.empty());
  outcome.reasons = {{"not converged at the deadline", "auditor waits", "5 s more would do"}};
  CHECK(named(outcome).reason == "not converged at the deadline: auditor waits; 5 s more would do");
  CHECK(named(outcome).signature == "not converged at the deadline: node # waits");
  CHECK(named(outcome).failure == "not converged at the deadline");
}

TEST_CASE("punctuation in a reason does not change how failures are grouped") {
  run::Outcome outcome = with_names();
  outcome.reasons = {{"expected at most 3 elections; saw: 4", "", "use: 5; or 6"}};
  CHECK(named(outcome).failure == "expected at most # elections; saw: #");
  CHECK(named(outcome).signature == named(outcome).failure);
}

TEST_CASE("the only cause in a signature is how the replica lost what it lacks") {
  run::Outcome outcome = violated("broker-3 may be elected leader of orders-0 but lacks records");
  checkers::Violation& violation = outcome.violations.front();
  violation.causes.push_back({1, {}, {}, "broker-3 truncated its log from 60 to 50"});
  CHECK(named(outcome).loss_behind.empty());
  CHECK(named(outcome).signature.ends_with("lacks records"));
  violation.loss = {2, {}, {}, "broker-3 truncated its log from 120 to 119"};
  CHECK(named(outcome).loss_behind == "broker-3 truncated its log from 120 to 119");
  CHECK(named(outcome).signature.ends_with(
      "lacks records; before that, node # truncated its log from # to #"));
  CHECK(named(outcome).failure == "R13");
}

// Measured with 30 seeds: a planted bug gives one to four groups, the greatest with nine of ten
// seeds as a rule.
TEST_CASE("one planted bug gives few groups under chaos, and another bug gives others") {
  const SweepResult truncation = chaos_without("truncate-by-leader-epoch");
  const SweepResult reads = chaos_without("read-below-high-watermark");
  REQUIRE(truncation.failures.size() >= 5);
  REQUIRE(reads.failures.size() >= 4);
  const std::vector<SweepGroup> groups = groups_of(truncation);
  CHECK(groups.size() <= 3);
  CHECK(groups.front().seeds.size() * 2 > truncation.failures.size());
  CHECK(groups.front().property == "R20");
  CHECK(groups.front().loss_behind.find(" truncated its log from ") != std::string::npos);
  CHECK(groups_of(reads).size() <= 2);
  for (const std::string& signature : signatures_in(reads)) {
    INFO(signature);
    CHECK_FALSE(signatures_in(truncation).contains(signature));
  }
}
