#include "sim/outcome/outcome.hpp"

#include <catch2/catch_test_macros.hpp>

#include "sim/report/report.hpp"
#include "sim/scenario/counts.hpp"
#include "sim/scenario/model.hpp"
#include "sim/world/types.hpp"

using namespace logarium;
using namespace logarium::run;

namespace {

Outcome failing() {
  Outcome outcome;
  outcome.scenario = "truncate-to-high-watermark";
  outcome.scenario_path = "scenarios/rules/cut.json";
  outcome.seed = 21;
  outcome.verdict = Verdict::kFail;
  outcome.expected = "pass";
  outcome.digest = 0x0123456789abcdef;
  outcome.events = 83155;
  outcome.ready = Instant{milliseconds(1'000).ns};
  outcome.simulated = milliseconds(56'362);
  outcome.wall = milliseconds(66);
  outcome.counts = {{"acked", 27499}, {"crash", 2}, {"events", 83155}, {"isr changes", 0}};
  outcome.fault_effects = {{"crash", 2}};
  outcome.violation_count = 1;
  outcome.node_names = {"broker-1", "broker-2", "broker-3"};
  checkers::Violation violation;
  violation.property = {"R20", "in-sync replicas do not cut committed records",
                        "A member of the ISR never truncates below what was committed."};
  violation.event = 11424;
  violation.time = Instant{milliseconds(12'345).ns};
  violation.node = world::NodeIndex(2);
  violation.explanation = "broker-3, a member of the ISR, cut committed records of orders-0";
  violation.expected = "to keep everything below 1002";
  violation.seen = "truncated from 1002 to 999";
  violation.causes = {
      {6229, Instant{milliseconds(3547).ns}, world::NodeIndex(0), "broker-1 stopped uncleanly"}};
  outcome.violations.push_back(violation);
  outcome.last_events = {{11420, Instant{milliseconds(12'344).ns}, "broker-2", "became leader"}};
  outcome.node_lines = {"broker-1         down, incarnation 1"};
  return outcome;
}

constexpr std::string_view kReport =
    R"(truncate-to-high-watermark: fail, expected pass
  seed 21, digest 0123456789abcdef, 83155 events, 56.4 s simulated in 0.1 s

R20  in-sync replicas do not cut committed records
  A member of the ISR never truncates below what was committed.
  seed 21, 11.345 s, event 11424, broker-3
  broker-3, a member of the ISR, cut committed records of orders-0
  expected: to keep everything below 1002
  seen:     truncated from 1002 to 999
  causes:
        2.547 s  event 6229     broker-1         broker-1 stopped uncleanly

Faults   2 crashes

The last events before the first violation, R20 in event 11424:
     11.344 s  event 11420    broker-2         became leader

The nodes at that moment:
  broker-1         down, incarnation 1

To see it again:   ./logarium run scenarios/rules/cut.json --seed 21
To record it:      ./logarium run scenarios/rules/cut.json --seed 21 --record failure.run
)";

}  // namespace

TEST_CASE("the report of a failing run fits a screen and says how to see it again") {
  CHECK(to_text(failing()) == kReport);
}

TEST_CASE("a violation of another property is told before a second one of the same") {
  Outcome outcome = failing();
  checkers::Violation again = outcome.violations.front(), other = again;
  again.explanation = "broker-2 cut them, too";
  other.property.id = "K1";
  other.explanation = "an offset went back";
  outcome.violations.push_back(again);
  outcome.violations.push_back(other);
  outcome.violation_count = 3;
  const std::string text = to_text(outcome);
  CHECK(text.find("an offset went back") != std::string::npos);
  CHECK(text.find("broker-2 cut them, too") == std::string::npos);
  CHECK(text.find("\n1 more violation of R20; --json lists the first 100.\n") != std::string::npos);
  outcome.violation_count = 500;  // the others are only counted
  CHECK(to_text(outcome).find("\n498 more violations, also of R20;") != std::string::npos);
}

TEST_CASE("a report begins with what was lost, and tells the violation that cost it first") {
  Outcome outcome = failing();
  outcome.counts["lost"] = 4019;
  checkers::Violation membership = outcome.violations.front(), loss = membership;
  membership.property.id = "R12";
  membership.explanation = "the leader waits for too few";
  loss.property.id = "R3";
  loss.explanation = "records 199 to 201 are gone";
  outcome.violations.push_back(membership);
  outcome.violations.push_back(loss);
  outcome.violation_count = 3;
  const std::string text = to_text(outcome);
  CHECK(text.find("pass\n  4019 acknowledged records LOST\n") != std::string::npos);
  const std::size_t first = text.find("records 199 to 201 are gone");
  CHECK(first < text.find("broker-3, a member of the ISR, cut committed records"));
  CHECK(text.find("the leader waits for too few") == std::string::npos);
  // What happened before the first violation is still told of that one.
  CHECK(text.find("before the first violation, R20 in event 11424:") != std::string::npos);
  CHECK(to_text(failing()).find("LOST") == std::string::npos);
}

TEST_CASE("a report tells where two logs part, and whose records stand there") {
  Outcome outcome = failing();
  outcome.node_names.emplace_back("producer-1");
  checkers::ForkSide::Batch batch{Offset(7), Offset(10), LeaderEpoch(2), 1234, {}, 0};
  batch.producer = world::NodeIndex(3);
  batch.order = 5;
  outcome.violations.front().fork = {Offset(7), {"broker-2", batch}, {"broker-3", {}}};
  CHECK(to_text(outcome).find(
            "  the logs differ from offset 7:\n"
            "    broker-2            records 7 to 9, written in leader epoch 2 at event 1234, "
            "batch 5 of producer-1\n"
            "    broker-3            ends there\n") != std::string::npos);
  const std::string json = to_json(outcome);
  for (const char* part : {"\"fork\"", "\"offset\": 7", "\"log\": \"broker-2\"", "\"first\": 7",
                           "\"records\": 3", "\"producer\": \"producer-1\"", "\"batch\": 5"}) {
    INFO(part);
    CHECK(json.find(part) != std::string::npos);
  }
  CHECK(to_json(failing()).find("\"fork\"") == std::string::npos);
}

TEST_CASE("the JSON of a run has the names that scripts rely on") {
  const std::string json = to_json(failing());
  for (const char* name :
       {"\"scenario\"", "\"seed\"", "\"verdict\": \"fail\"", "\"as_expected\": false",
        "\"digest\": \"0123456789abcdef\"", "\"events\": 83155", "\"simulated_s\": 56.362",
        "\"wall_s\": 0.066", "\"counts\"", "\"acked\": 27499", "\"violations\"", "\"property\"",
        "\"id\": \"R20\"", "\"event\": 11424", "\"time_s\": 12.345", "\"explanation\""}) {
    INFO(name);
    CHECK(json.find(name) != std::string::npos);
  }
}

TEST_CASE("a report says in words what faults did") {
  Outcome outcome = failing();
  outcome.counts = {{"crash", 1}, {"cut", 17}, {"pause", 2}};
  CHECK(to_text(outcome).find(
            "1 crash, 2 pauses of processes, 17 messages and connections blocked") !=
        std::string::npos);
}

TEST_CASE("a count has words in the singular and the plural") {
  CHECK(scenario::count_text("elections", 1) == "1 controller election");
  CHECK(scenario::count_text("leader changes in orders", 10) ==
        "10 changes of partition leaders in orders");
}

TEST_CASE("a report tells what an administrator was refused") {
  Outcome outcome = failing();
  outcome.refused = {{"create topic orders", "INVALID_REPLICATION_FACTOR", "Only 2 brokers.", 1},
                     {"delete records orders-0", "OFFSET_OUT_OF_RANGE", "", 2}};
  CHECK(to_string(outcome.refused[0]) ==
        "create topic orders was refused: INVALID_REPLICATION_FACTOR (Only 2 brokers.)");
  CHECK(to_string(outcome.refused[1]) ==
        "delete records orders-0 was refused 2 times: OFFSET_OUT_OF_RANGE");
  const std::string json = to_json(outcome);
  for (const char* part : {"\"refused\"", "\"action\": \"create topic orders\"",
                           "\"error\": \"INVALID_REPLICATION_FACTOR\"",
                           "\"message\": \"Only 2 brokers.\"", "\"times\": 2"}) {
    INFO(part);
    CHECK(json.find(part) != std::string::npos);
  }
}

TEST_CASE("each kind of fault has its count, and no other count is an effect") {
  std::size_t effects = 0;
  for (const scenario::Count& count : scenario::all_counts())
    effects += count.has(scenario::Count::kFaultEffect) ? 1U : 0U;
  CHECK(effects == world::kFaultKinds);
  for (std::size_t i = 0; i < world::kFaultKinds; ++i) {
    const scenario::Count* count =
        scenario::find_count(world::fault_name(static_cast<world::FaultKind>(i)));
    REQUIRE(count != nullptr);
    CHECK(count->has(scenario::Count::kFaultEffect));
  }
}

TEST_CASE("topics are named where a text says their ids") {
  const Uuid id{1, 2};
  const std::string text = "ids " + logarium::to_string(id) + "-0 and " + logarium::to_string(id);
  CHECK(with_topic_names(text, {{id, "orders"}}) == "ids orders-0 and orders");
}
