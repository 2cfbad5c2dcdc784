#include "sim/explore/shrink.hpp"

#include <catch2/catch_test_macros.hpp>

#include "sim/explore/attempt.hpp"
#include "sim/explore/steadier.hpp"
#include "sim/scenario/scenario_file.hpp"

using namespace logarium;
using namespace logarium::explore;
using Standing = ShrinkResult::Standing;

namespace {

// A follower joins the ISR too early once it was apart; all the rest has nothing to do with it.
scenario::Model crowded(const std::string& off, const std::string& expect = "{}") {
  const scenario::ReadResult read = scenario::read(
      R"json({ "name": "crowded", "duration": "30s", "seed": 7,
        "cluster": { "brokers": 4, "racks": ["a", "b"],
                     "config": { "replica.lag.time.max.ms": { "pick": [2000, 2500] } } },
        "rules": { )json" +
          off + R"json( },
        "topics": [
          { "name": "orders", "assignment": [[1, 2, 3]], "config": { "min.insync.replicas": 2 } },
          { "name": "events", "partitions": 2 } ],
        "clients": [
          { "producer": { "topic": "orders", "rate": "200/s" } },
          { "producer": { "topic": "events", "rate": "50/s", "count": 2 } },
          { "consumer": { "assign": ["orders", "events"] } } ],
        "faults": [
          { "every": { "exponential": "4s" }, "reset": { "from": "random(server)" } },
          { "at": "1s", "for": "1s", "pause": "broker(4)" },
          { "label": "apart", "at": { "uniform": ["2s", "3s"] }, "for": "6s",
            "cut": { "from": "broker(3)", "to": ["broker(1)", "broker(2)"] } },
          { "after": "apart", "delay": "5900ms", "for": "2s",
            "bandwidth": { "from": "broker(1)", "to": "broker(3)", "limit": "10KiB/s" } } ],
        "phases": [ { "chaos": "12s" }, { "heal": "all" }, { "quiesce": "18s" } ],
        "expect": )json" +
          expect + " }",
      "crowded.json");
  for (const scenario::Problem& problem : read.problems) FAIL(to_string(problem));
  return read.model;
}
const std::string kJoinsTooEarly = R"("off": "expand-needs-high-watermark")";

ShrinkOptions options_for(std::uint64_t seed) {
  ShrinkOptions options;
  options.seed = seed;
  options.jobs = 2;
  return options;
}

}  // namespace

TEST_CASE("a shrunk scenario is small, stands alone and fails the same way, with other seeds too") {
  std::uint64_t steps = 0;
  ShrinkOptions options = options_for(7);
  options.progress = [&steps](const ScenarioSize&, std::uint64_t) { ++steps; };
  const ShrinkResult result = shrink(crowded(kJoinsTooEarly), options);
  REQUIRE(result.standing == Standing::kShrunk);
  CHECK(result.written_out);
  CHECK(steps > 3);
  CHECK(result.original.property == "R5");
  CHECK(result.before.clients == 4);
  CHECK(result.after.clients == 1);
  CHECK(result.after.faults <= 3);
  CHECK(result.after.faults < result.before.faults);
  CHECK(result.after.brokers <= 3);
  CHECK(result.model.topics.size() == 1);
  CHECK(result.model.expect.verdict == "fail: R5");
  CHECK(result.last.as_expected);
  CHECK(result.other_seeds_failed >= result.other_seeds / 2);

  const scenario::ReadResult again = scenario::read(scenario::write(result.model), "again.json");
  REQUIRE(again.ok());
  const auto seed = static_cast<std::uint64_t>(again.model.seed);
  CHECK(attempt(again.model, seed, {}).signature == result.original.signature);
  CHECK(result.other_way.empty());
  const std::string text = to_text(result, "small.json");
  CHECK(text.starts_with("seed 7: R5: "));
  CHECK(text.find("clients                  4 -> 1\n") != std::string::npos);
  CHECK(text.find("./logarium run small.json") != std::string::npos);
}

TEST_CASE("the property asked for, or expected, stays violated, whatever is violated first") {
  // R5 comes first; later on the replica leads, and that is R4.
  ShrinkOptions options = options_for(7);
  const SeedResult first = attempt(crowded(kJoinsTooEarly), 7, {});
  const SeedResult later = attempt(crowded(kJoinsTooEarly), 7, {.wanted = "L12", .given_up = {}});
  CHECK(first.property == later.property);  // L12 is not violated
  options.property = "L12";
  CHECK(shrink(crowded(kJoinsTooEarly), options).standing == Standing::kOtherProperty);
  options.property = "R5";
  CHECK(shrink(crowded(kJoinsTooEarly), options).last.property == "R5");
}

TEST_CASE("what does not fail is not shrunk") {
  CHECK(shrink(crowded(""), options_for(7)).standing == Standing::kAsExpected);
  const std::string too_much = R"({ "at least": { "acked": 1000000 } })";
  CHECK(shrink(crowded("", too_much), options_for(7)).standing == Standing::kTooLittle);
}

TEST_CASE("a limit that a run passes is a failure to shrink, and stays in the scenario") {
  const std::string few = R"({ "at most": { "isr changes": 1 } })";
  const ShrinkResult result = shrink(crowded("", few), options_for(7));
  REQUIRE(result.standing == Standing::kShrunk);
  CHECK(result.model.faults.size() <= 3);
  CHECK(result.after.faults < result.before.faults);
  CHECK(result.model.expect.at_most.at("isr changes") == 1);
  CHECK_FALSE(result.last.as_expected);
}

TEST_CASE("a shrunk scenario that keeps only the property says how it fails") {
  ShrinkResult result;
  result.original.property = "R5";
  result.original.reason = "R5: broker-3 lacks committed records";
  CHECK(to_text(result, "small.json").find("violates the same property") == std::string::npos);
  CHECK(to_json(result, 1).find("other_way") == std::string::npos);
  result.other_way = "R5: broker-1 lacks others";
  CHECK(to_text(result, "small.json")
            .find("  The minimised scenario violates the same property in a different way: R5: "
                  "broker-1 lacks others\n") != std::string::npos);
  CHECK(to_json(result, 1).find("\"other_way\": \"R5: broker-1 lacks others\"") !=
        std::string::npos);
}

TEST_CASE("when no time is left the result is what the seed drew, written out") {
  ShrinkOptions options = options_for(7);
  options.time_used = [] { return 100; };
  const ShrinkResult result = shrink(crowded(kJoinsTooEarly), options);
  REQUIRE(result.standing == Standing::kShrunk);
  CHECK(result.time_was_up);
  CHECK(result.model.topics.size() == 2);
  CHECK(result.after.clients == 4);
  CHECK(result.last.property == "R5");
}

TEST_CASE("a fault is tied to the role of the node that it hit, and to what came before it") {
  const scenario::ReadResult read = scenario::read(
      R"json({ "name": "s", "duration": "20s",
        "topics": [ { "name": "orders", "assignment": [[2, 1, 3]] } ],
        "clients": [ { "producer": { "topic": "orders" } } ],
        "faults": [
          { "at": "2s", "for": "12s", "crash": "broker(2)" },
          { "at": "13s", "pause": "broker(1)" } ]
      })json",
      "s.json");
  REQUIRE(read.ok());
  const Circumstances seen = circumstances_of(read.model, 1);
  REQUIRE(seen.faults.size() == 2);
  const std::vector<std::string>& roles = seen.faults.at(0).roles.at("broker(2)");
  REQUIRE_FALSE(roles.empty());
  CHECK(roles[0] == "leader(orders-0)");
  CHECK(seen.placement.at("orders") == std::vector<std::vector<std::int64_t>>{{2, 1, 3}});
  const std::vector<Moment>& moments = seen.faults.at(1).moments;
  const bool election = std::any_of(moments.begin(), moments.end(), [](const Moment& moment) {
    return moment.note == "became leader" && moment.of == "orders-0";
  });
  CHECK(election);

  // Each way to tell it is a scenario.
  const std::vector<Tree> ways = steadier(tree_of(read.model), seen);
  REQUIRE(ways.size() > 3);
  std::size_t with_moments = 0;
  for (const Tree& way : ways) {
    const std::string text = scenario::json::to_text(way);
    INFO(text);
    CHECK(model_of(way));
    if (text.find("\"when\"") != std::string::npos) ++with_moments;
  }
  CHECK(with_moments > 0);
}

TEST_CASE("as a last resort a fault strikes again and again, and starts anew what it stopped") {
  const scenario::ReadResult read = scenario::read(
      R"json({ "name": "s", "topics": [ { "name": "orders" } ], "faults": [
        { "when": { "became leader": "orders-0" }, "delay": "1s", "crash": "broker(1)" },
        { "at": "1s", "reset": { "from": "broker(2)" } } ] })json",
      "s.json");
  REQUIRE(read.ok());
  std::size_t valid = 0;
  for (const Tree& way : repeated(tree_of(read.model))) {
    const std::optional<scenario::Model> model = model_of(way);
    if (!model) continue;
    ++valid;
    const bool first = model->faults[0].times.least() == 8;
    CHECK(first != (model->faults[1].times.least() == 8));
  }
  CHECK(valid >= 3);
}
