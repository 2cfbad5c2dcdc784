#include "sim/explore/compare.hpp"

#include <catch2/catch_test_macros.hpp>

#include "sim/scenario/scenario_file.hpp"

using namespace logarium;
using namespace logarium::explore;

namespace {

Variant variant(const std::string& name, const std::string& rate, const std::string& expect) {
  const scenario::ReadResult read = scenario::read(R"json({ "name": ")json" + name +
                                                       R"json(", "duration": "11s",
        "topics": [ { "name": "orders" } ],
        "clients": [ { "producer": { "topic": "orders", "spacing": "poisson", "rate": ")json" +
                                                       rate + R"json(" } } ],
        "phases": [ { "chaos": "1s" }, { "heal": "all" }, { "quiesce": { "within": "10s" } } ],
        "expect": )json" + expect + " }",
                                                   name + ".json");
  for (const scenario::Problem& problem : read.problems) FAIL(to_string(problem));
  return {name, name + ".json", read.model};
}

}  // namespace

TEST_CASE("scenarios stand side by side, and what differs is marked") {
  const std::vector<Variant> variants = {variant("slow", "50/s", "{}"),
                                         variant("fast", "200/s", "{}")};
  const Comparison one = compare(variants, {.seeds = {7, 7}, .jobs = 2, .progress = {}});
  REQUIRE(one.complete);
  REQUIRE(one.variants.size() == 2);
  CHECK(one.variants[0].pass == 1);
  CHECK(one.variants[1].counts.at("acked").median > 2 * one.variants[0].counts.at("acked").median);
  CHECK(one.differs("acked"));
  CHECK_FALSE(one.differs("elections"));
  const std::string text = to_text(one);
  CHECK(text.starts_with("  seed 7 "));
  CHECK(text.find("\n* acked ") != std::string::npos);
  CHECK(text.find("\n  elections ") != std::string::npos);
  CHECK(text.find("\n  verdict ") != std::string::npos);
  CHECK(text.ends_with("* differs\n"));
}

TEST_CASE("with many seeds a comparison has the median and the worst, with any number of workers") {
  const std::vector<Variant> variants = {
      variant("a", "50/s", "{}"), variant("b", "50/s", R"({"at least": {"acked": 100000}})")};
  std::uint64_t calls = 0;
  const Comparison alone =
      compare(variants, {.seeds = {3, 7}, .jobs = 1, .progress = [&](const auto&) { ++calls; }});
  const Comparison together = compare(variants, {.seeds = {3, 7}, .jobs = 4, .progress = {}});
  CHECK(calls == 10);
  CHECK(to_json(alone) == to_json(together));
  const Spread acked = alone.variants[0].counts.at("acked");
  CHECK(acked.least < acked.median);
  CHECK(acked.median < acked.greatest);
  // The same runs: only the verdicts differ.
  CHECK(alone.variants[1].counts.at("acked") == acked);
  CHECK_FALSE(alone.differs("acked"));
  CHECK(alone.variants[0].as_expected == 5);
  REQUIRE(alone.variants[1].unexpected.size() == 5);
  CHECK(alone.variants[1].unexpected.front().seed == 3);
  const std::string text = to_text(alone);
  CHECK(text.find("\n* verdict ") != std::string::npos);
  CHECK(text.find("5 inconclusive") != std::string::npos);
  CHECK(text.find(std::to_string(acked.median) + " (" + std::to_string(acked.least) + ")") !=
        std::string::npos);
  CHECK(text.find("b is not as expected with seed 3 and 4 more: expected at least 100000 acked") !=
        std::string::npos);
  CHECK(text.ends_with("./logarium run b.json --seed 3\n"));
}

TEST_CASE("a failure is not reported under the reason of an earlier inconclusive seed") {
  VariantResult one;
  one.name = "a";
  for (const auto verdict :
       {run::Verdict::kInconclusive, run::Verdict::kFail, run::Verdict::kInconclusive}) {
    SeedResult& seed = one.unexpected.emplace_back();
    seed.seed = one.unexpected.size();
    seed.verdict = verdict;
    seed.as_expected = false;
    seed.reason = seed.signature = to_string(verdict);
  }
  Comparison comparison;
  comparison.variants = {one};
  const std::string text = unexpected_text(comparison);
  CHECK(text.starts_with("\na is not as expected with seed 2: fail\n"));
  CHECK(text.find("with seed 1 and 1 more: inconclusive\n") != std::string::npos);
}

TEST_CASE("a variant with acks=0 is not ranked by counts that need acknowledgements") {
  Comparison comparison;
  comparison.seeds = {1, 1};
  for (const auto& [acks, lost] : {std::pair{"0", 0}, {"1", 40}}) {
    VariantResult& one = comparison.variants.emplace_back();
    one.settings = {{"acks", acks}};
    for (const char* count : {"lost", "failed", "seconds without writes", "p99 write latency"})
      one.counts[count] = {lost, lost, lost};
  }
  CHECK(to_html(comparison).find("Best is acks 0") != std::string::npos);
  CHECK(to_text(comparison).find("acks=0") == std::string::npos);
  comparison.variants[0].counts["sent with acks=0"] = {9, 9, 9};
  const std::string page = to_html(comparison);
  CHECK(page.find("Best is") == std::string::npos);
  CHECK(page.find("40 records with acks 1. Not measured with acks 0.") != std::string::npos);
  for (const std::string& text : {page, to_text(comparison), to_json(comparison)})
    CHECK(text.find("With acks 0, records are sent with acks=0.") != std::string::npos);

  VariantResult& all = comparison.variants.emplace_back();
  all.settings = {{"acks", "all"}};
  CHECK(to_html(comparison).find("Best is acks all, with 0 records;") != std::string::npos);
}

TEST_CASE("a comparison as a page and for spreadsheets keeps users' text as text") {
  Variant one = variant("one", "50/s", "{}");
  one.model.story = "<i>Slow</i> & fast.";
  one.settings = {{"client:<b>id", "=1+1"}};
  Variant other = variant("one", "200/s", "{}");
  other.settings = {{"client:<b>id", "a,\"b\""}};
  const Comparison both = compare({one, other}, {.seeds = {1, 2}, .jobs = 1, .progress = {}});
  const std::string page = to_html(both);
  CHECK(page.find("<b>id") == std::string::npos);
  CHECK(page.find("<th>client:&lt;b&gt;id</th><th>=1+1</th>") != std::string::npos);
  CHECK(page.find("&lt;i&gt;Slow&lt;/i&gt; &amp; fast.") != std::string::npos);
  CHECK(page.find("<tr class=\"differs\"><td>acked</td>") != std::string::npos);
  CHECK(page.find("<tr><td>elections</td>") != std::string::npos);
  const std::string table = to_csv(both);
  CHECK(table.starts_with("count,scenario,client:<b>id,median,least,greatest\r\n"));
  CHECK(table.find("acked,one,'=1+1,") != std::string::npos);
  CHECK(table.find("acked,one,\"a,\"\"b\"\"\",") != std::string::npos);
  const std::string text = to_text(both);
  CHECK(text.find("client:<b>id") != std::string::npos);
}

TEST_CASE("every scenario has its name above its columns") {
  std::vector<Variant> all;
  for (const char* name : {"first", "second"}) {
    for (const char* value : {"1", "2"}) {
      all.push_back(variant(name, "50/s", "{}"));
      all.back().settings = {{"acks", value}};
    }
  }
  const std::string text = to_text(compare(all, {.seeds = {1, 1}, .jobs = 1, .progress = {}}));
  const std::string names = text.substr(0, text.find('\n'));
  CHECK(names.find("first  first  second  second") != std::string::npos);
}

TEST_CASE("an interrupted comparison has the seeds that all variants ended") {
  const std::vector<Variant> variants = {variant("a", "50/s", "{}"), variant("b", "200/s", "{}")};
  std::uint64_t asked = 0;
  CompareOptions options{.seeds = {4, 9}, .jobs = 1, .progress = {}};
  options.stop = [&asked] { return ++asked > 5; };
  const Comparison some = compare(variants, options);
  CHECK(some.complete);
  CHECK(some.interrupted == 6);
  CHECK(some.seeds.first == 4);
  CHECK(some.seeds.last == 5);
  CHECK(some.variants[0].pass == 2);
  CHECK(some.variants[1].pass == 2);
  CHECK(to_text(some).find("interrupted: 2 of 6 seeds are done") != std::string::npos);
  CHECK(to_html(some).find("Interrupted: 2 of 6 seeds") != std::string::npos);
  options.stop = [] { return true; };
  const Comparison none = compare(variants, options);
  CHECK(none.seeds.size() == 0);
  CHECK(to_text(none) == "interrupted before any seed finished\n");
  CHECK(to_html(none).ends_with("</html>\n"));
  CHECK(to_json(none).find("\"interrupted\": true") != std::string::npos);
}
