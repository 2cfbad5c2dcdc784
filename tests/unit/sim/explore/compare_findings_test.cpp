#include "sim/explore/compare_findings.hpp"

#include <catch2/catch_test_macros.hpp>
#include <string>

using namespace logarium;
using namespace logarium::explore;

namespace {

struct Told {
  std::vector<std::string> values;  // of the settings
  std::int64_t without_writes = 0;  // the median; the worst is one more
  std::uint64_t digest = 0;
};

Comparison comparison(const std::vector<std::string>& settings, const std::vector<Told>& all) {
  Comparison out;
  out.seeds = {1, 20};
  out.complete = true;
  for (const Told& told : all) {
    VariantResult& one = out.variants.emplace_back();
    one.name = "outage";
    for (std::size_t i = 0; i < settings.size(); ++i) {
      one.settings.emplace_back(settings[i], told.values[i]);
    }
    one.counts["seconds without writes"] = {told.without_writes, told.without_writes,
                                            told.without_writes + 1};
    one.digest = told.digest;
    one.digest_of_counts = told.digest % 10;
  }
  return out;
}

const FeltCount& writes() {
  for (const FeltCount& felt : felt_counts()) {
    if (felt.count == "seconds without writes") return felt;
  }
  FAIL("clients feel it");
  return felt_counts().front();
}

}  // namespace

TEST_CASE("a setting is named without scope and unit, unless two would have one name") {
  const Comparison apart = comparison({"topic:a:retention.ms", "client:linger.ms"}, {{{"1", "2"}}});
  CHECK(short_name(apart, 0) == "retention");
  CHECK(short_name(apart, 1) == "linger");
  const Comparison alike =
      comparison({"topic:a:retention.ms", "topic:b:retention.ms"}, {{{"1", "2"}}});
  CHECK(short_name(alike, 0) == "topic:a:retention.ms");
}

TEST_CASE("variants are named by what only they have") {
  const Comparison four = comparison({"min.insync.replicas", "broker.session.timeout.ms"},
                                     {{{"2", "9s"}}, {{"2", "3s"}}, {{"1", "9s"}}, {{"1", "3s"}}});
  CHECK(words_for(four, {2, 3}) == "min.insync.replicas 1");
  CHECK(words_for(four, {1, 3}) == "broker.session.timeout 3s");
  CHECK(words_for(four, {3}) == "min.insync.replicas 1 and broker.session.timeout 3s");
  CHECK(words_for(four, {0, 1, 2}) ==
        "everything but min.insync.replicas 1 and broker.session.timeout 3s");
  CHECK(words_for(four, {0, 3}) ==
        "min.insync.replicas 2 and broker.session.timeout 9s; or "
        "min.insync.replicas 1 and broker.session.timeout 3s");
  const Comparison eight = comparison({"a", "b", "c"}, {{{"2", "9", "0"}},
                                                        {{"2", "9", "5"}},
                                                        {{"2", "3", "0"}},
                                                        {{"2", "3", "5"}},
                                                        {{"1", "9", "0"}},
                                                        {{"1", "9", "5"}},
                                                        {{"1", "3", "0"}},
                                                        {{"1", "3", "5"}}});
  CHECK(words_for(eight, {0, 1, 2, 3, 7}) == "a 2; or a 1, b 3 and c 5");
  const Comparison three = comparison({"linger.ms"}, {{{"0"}}, {{"5"}}, {{"9"}}});
  CHECK(words_for(three, {0, 2}) == "linger 0 or 9");
}

TEST_CASE("the best is told with how much better it is") {
  const Comparison three =
      comparison({"broker.session.timeout.ms"}, {{{"30s"}, 40}, {{"9s"}, 20}, {{"3s"}, 10}});
  const Finding clear = find_best(three, writes());
  CHECK(clear.best == std::vector<std::size_t>{2});
  CHECK(clear.sentence ==
        "Best is broker.session.timeout 3s, with 10 s; worst is broker.session.timeout 30s, with "
        "40 s, "
        "4.0 times as long.");
  const Comparison none = comparison({"linger.ms"}, {{{"0"}, 0}, {{"5"}, 7}});
  CHECK(find_best(none, writes()).sentence ==
        "Best is linger 0, with 0 s; worst is linger 5, with 7 s.");
}

TEST_CASE("a difference of a few hundredths makes nobody the best") {
  const Comparison two = comparison({"linger.ms"}, {{{"0"}, 100}, {{"5"}, 101}, {{"9"}, 200}});
  CHECK(find_best(two, writes()).best == std::vector<std::size_t>{0, 1});
  CHECK(
      find_best(two, writes()).sentence.starts_with("Best is linger 0 or 5, with 100 s to 101 s"));
  const Comparison close = comparison({"linger.ms"}, {{{"0"}, 100}, {{"5"}, 101}});
  const Finding finding = find_best(close, writes());
  CHECK(finding.best.empty());
  CHECK(finding.sentence == "100 s to 101 s");
  Comparison worst = comparison({"linger.ms"}, {{{"0"}, 100}, {{"5"}, 100}});
  worst.variants[1].counts["seconds without writes"].greatest = 150;
  CHECK(find_best(worst, writes()).best == std::vector<std::size_t>{0});
  CHECK(find_best(worst, writes()).sentence.find("In the worst runs: Best is linger 0") !=
        std::string::npos);
}

TEST_CASE("a setting that gives the same runs makes no difference, and that is said") {
  const std::vector<std::string> both = {"acks", "linger.ms"};
  const Comparison idle = comparison(
      both, {{{"all", "0"}, 1, 7}, {{"all", "5"}, 1, 7}, {{"1", "0"}, 1, 8}, {{"1", "5"}, 1, 8}});
  REQUIRE(without_difference(idle).size() == 1);
  CHECK(
      without_difference(idle)[0].starts_with("linger.ms makes no difference here: with 0 and 5"));
  // One pair of runs is enough for a difference.
  const Comparison once = comparison(
      both, {{{"all", "0"}, 1, 7}, {{"all", "5"}, 1, 7}, {{"1", "0"}, 1, 8}, {{"1", "5"}, 1, 9}});
  CHECK(without_difference(once).empty());
  const Comparison partly =
      comparison({"linger.ms"}, {{{"0"}, 1, 7}, {{"5"}, 1, 8}, {{"6"}, 1, 7}});
  REQUIRE(without_difference(partly).size() == 1);
  CHECK(without_difference(partly)[0].starts_with(
      "linger.ms makes no difference here between 0 and 6: "
      "the runs have identical events"));
  const Comparison counted = comparison({"linger.ms"}, {{{"0"}, 1, 7}, {{"5"}, 1, 17}});
  REQUIRE(without_difference(counted).size() == 1);
  CHECK(without_difference(counted)[0].ends_with("all counts are the same in every run."));
  // A run that came to no end is like no other.
  Comparison crashed = comparison({"linger.ms"}, {{{"0"}, 1, 7}, {{"5"}, 1, 7}});
  for (VariantResult& one : crashed.variants) one.digest_of_counts.reset();
  CHECK(without_difference(crashed).empty());
}
