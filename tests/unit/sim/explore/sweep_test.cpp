#include "sim/explore/sweep.hpp"

#include <catch2/catch_test_macros.hpp>
#include <csignal>
#include <cstdlib>
#include <new>
#include <set>

#include "sim/explore/pool.hpp"
#include "sim/explore/seed_line.hpp"
#include "sim/explore/sweep_groups.hpp"
#include "sim/scenario/scenario_file.hpp"

using namespace logarium;
using namespace logarium::explore;

namespace {

scenario::Model calm(const std::string& expect) {
  const scenario::ReadResult read = scenario::read(
      R"json({ "name": "calm", "story": "Nothing happens.", "duration": "11s",
        "topics": [ { "name": "orders" } ],
        "clients": [ { "producer": { "topic": "orders", "rate": "50/s" } } ],
        "phases": [ { "chaos": "1s" }, { "heal": "all" }, { "quiesce": { "within": "10s" } } ],
        "expect": )json" +
          expect + " }",
      "calm.json");
  for (const scenario::Problem& problem : read.problems) FAIL(to_string(problem));
  return read.model;
}

}  // namespace

TEST_CASE("seeds are one number or a range that does not fall") {
  REQUIRE(parse_seeds("1..200"));
  CHECK(parse_seeds("1..200")->size() == 200);
  REQUIRE(parse_seeds("7"));
  CHECK(parse_seeds("7")->first == 7);
  CHECK(parse_seeds("7")->size() == 1);
  for (const char* wrong : {"", "..", "1..", "..5", "5..1", "a..b", "1..2..3", "-1..5", " 1..5",
                            "1..99999999999", "1.5"}) {
    INFO(wrong);
    CHECK_FALSE(parse_seeds(wrong));
  }
}

TEST_CASE("a sweep runs every seed once and gives the same results with any number of workers") {
  const scenario::Model model = calm(R"({ "at least": { "acked": 40 } })");
  std::uint64_t calls = 0;
  const SweepOptions one{.seeds = {3, 8}, .jobs = 1, .progress = [&](const auto&) { ++calls; }};
  const SweepResult alone = sweep(model, one);
  CHECK(calls == 6);
  CHECK(alone.complete);
  CHECK(alone.seeds == 6);
  CHECK(alone.pass == 6);
  CHECK(alone.as_expected == 6);
  CHECK(alone.least.at("acked") >= 40);
  CHECK(alone.totals.at("acked") >= 6 * alone.least.at("acked"));
  const SweepResult together = sweep(model, {.seeds = {3, 8}, .jobs = 4, .progress = {}});
  CHECK(together.pass == 6);
  CHECK(together.events == alone.events);
  CHECK(together.totals == alone.totals);
}

TEST_CASE("seeds in which too little happened are inconclusive and listed in order") {
  const SweepResult result =
      sweep(calm(R"({ "at least": { "acked": 100000 } })"), {.seeds = {1, 3}, .jobs = 2});
  CHECK(result.inconclusive == 3);
  CHECK(result.failures.empty());
  REQUIRE(result.unclear.size() == 3);
  CHECK(result.unclear[0].seed == 1);
  CHECK(result.unclear[2].seed == 3);
  CHECK(result.unclear[0].signature == "expected at least # acked, saw #");
  CHECK(result.unclear[0].reason.starts_with("expected at least 100000 acked, saw "));
  const std::string text = to_text(result, "calm.json");
  CHECK(text.find("\n3 seeds inconclusive: expected at least 100000 acked") != std::string::npos);
  CHECK(text.find("  seeds 1, 2, 3; seed ") != std::string::npos);
  CHECK(text.find(" has the shortest run\n") != std::string::npos);
}

TEST_CASE("seeds that lost records are named, also where that is as expected") {
  SweepResult result;
  for (const std::uint64_t seed : {3U, 4U, 5U}) {
    SeedResult one;
    one.seed = seed;
    one.as_expected = true;
    one.counts["explained losses"] = seed == 4 ? 0 : 7;
    result.add(one);
  }
  CHECK(result.losses == std::vector<std::uint64_t>{3, 5});
  CHECK(to_text(result, "x.json").find("explained data loss: seeds 3, 5\n") != std::string::npos);
}

TEST_CASE("a group of seeds tells how many acknowledged records they lost") {
  SweepResult result;
  for (const std::uint64_t seed : {3U, 4U, 5U, 6U}) {
    SeedResult one;
    one.seed = seed;
    one.verdict = run::Verdict::kFail;
    one.signature = seed == 6 ? "one" : "several";
    one.counts["lost"] = seed == 4 ? 0 : 7;
    result.add(one);
  }
  const std::string text = to_text(result, "x.json");
  CHECK(text.find("\n  14 acknowledged records LOST, in 2 of these seeds\n") != std::string::npos);
  CHECK(text.find("\n  7 acknowledged records LOST\n") != std::string::npos);
  const std::string json = to_json(result, 1);
  CHECK(json.find("\"lost\": 14") != std::string::npos);
  CHECK(groups_of(result).front().lost == 14);
}

TEST_CASE("every seed is in one part of a divided sweep") {
  const SeedRange seeds{5, 18};
  for (const std::uint32_t parts : {1U, 3U, 14U, 20U}) {
    std::multiset<std::uint64_t> found;
    for (std::uint32_t i = 1; i <= parts; ++i) {
      const Shard shard{i, parts};
      for (std::uint64_t at = 0; at < shard.size(seeds); ++at) found.insert(shard.seed(seeds, at));
    }
    INFO(parts);
    CHECK(found.size() == 14);
    CHECK(std::set(found.begin(), found.end()).size() == 14);
    CHECK(*found.begin() == 5);
    CHECK(*found.rbegin() == 18);
  }
  CHECK(parse_shard("2/5")->number == 2);
  for (const char* wrong : {"", "2", "/5", "0/5", "6/5", "2/", "-1/5", "1/10001"}) {
    INFO(wrong);
    CHECK_FALSE(parse_shard(wrong));
  }
}

TEST_CASE("a job that ends its process is a failure of its number alone") {
  const Job job = [](std::uint64_t number) {
    if (number == 2) std::raise(SIGKILL);
    std::signal(SIGABRT, SIG_DFL);  // else it is Catch2 who reports it
    if (number == 3) throw std::bad_alloc();
    if (number == 4) std::_Exit(7);
    SeedResult result;
    result.seed = number;
    result.as_expected = true;
    return result;
  };
  SweepResult result;
  CHECK(run_jobs({1, 6}, 2, job, [&result](const SeedResult& one) { result.add(one); }));
  result.sort();
  CHECK(result.as_expected == 3);
  REQUIRE(result.failures.size() == 3);
  CHECK(result.failures[0].seed == 2);
  CHECK(result.failures[0].reason.starts_with("CRASH: the simulator crashed: signal 9, Killed"));
  CHECK(result.failures[1].reason.starts_with("CRASH: the simulator crashed: signal 6"));
  CHECK(result.failures[2].reason == "CRASH: the simulator exited with status 7");
  CHECK(groups_of(result).size() == 3);
}

TEST_CASE("the greatest group comes first, failures before what is inconclusive") {
  SweepResult result;
  const auto add = [&result](std::uint64_t seed, const std::string& property, bool failed,
                             std::uint64_t events) {
    SeedResult one;
    one.seed = seed;
    one.property = property;
    one.signature = property + (seed > 100 ? ": rare" : ": usual");
    one.verdict = failed ? run::Verdict::kFail : run::Verdict::kInconclusive;
    one.events = events;
    result.add(one);
  };
  for (std::uint64_t seed = 1; seed <= 5; ++seed) add(seed, "", false, 10);
  for (std::uint64_t seed = 6; seed <= 9; ++seed) add(seed, "R3", true, 100 - seed);
  for (std::uint64_t seed = 101; seed <= 103; ++seed) add(seed, "R3", true, 10);
  add(10, "K1", true, 10);
  const std::vector<SweepGroup> groups = groups_of(result);
  REQUIRE(groups.size() == 4);
  CHECK(groups[0].signature == "R3: usual");
  CHECK(groups[0].cheapest == 9);
  CHECK(groups[0].seeds == std::vector<std::uint64_t>{6, 7, 8, 9});
  CHECK(groups[1].signature == "R3: rare");
  CHECK(groups[2].signature == "K1: usual");
  CHECK_FALSE(groups[3].failed);
  // Another property says more than a second group of one.
  const std::vector<SweepGroup> shown = varied(groups, 2);
  REQUIRE(shown.size() == 2);
  CHECK(shown[0].signature == "R3: usual");
  CHECK(shown[1].signature == "K1: usual");
}

TEST_CASE("a seed's result comes back from its line; foreign lines are refused") {
  SeedResult result;
  result.seed = 18446744073709551615ULL;
  result.verdict = run::Verdict::kFail;
  result.digest = 0xfedcba9876543210;
  result.reason = "R3: 5 \"lost\"\n";
  result.signature = "R3: \"lost\"\n";
  result.counts["acked"] = 12;
  const std::string line = to_line(result);
  CHECK(line.find('\n') == line.size() - 1);
  const auto back = from_line(line);
  REQUIRE(back);
  CHECK(back->seed == result.seed);
  CHECK(back->digest == result.digest);
  CHECK(back->verdict == result.verdict);
  CHECK(back->reason == result.reason);
  CHECK(back->signature == result.signature);
  CHECK(back->counts == result.counts);
  CHECK_FALSE(from_line("Segmentation fault\n"));
  CHECK_FALSE(from_line("{}"));
  for (const auto& [right, wrong] :
       std::map<std::string, std::string>{{"\"acked\":12", "\"acked\":\"12\""},
                                          {"\"as expected\":false", "\"as expected\":0"},
                                          {"\"verdict\":1", "\"verdict\":7"},
                                          {"\"violated\":[]", "\"violated\":[[3,\"R3\"]]"}}) {
    std::string damaged = line;
    REQUIRE(damaged.find(right) != std::string::npos);
    CHECK_FALSE(from_line(damaged.replace(damaged.find(right), right.size(), wrong)));
  }
}
