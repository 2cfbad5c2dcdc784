#include <algorithm>
#include <catch2/catch_test_macros.hpp>
#include <cstdio>
#include <fstream>
#include <iterator>
#include <set>
#include <string>
#include <vector>

#include "sim/scenario/faults/process.hpp"
#include "sim/scenario/json.hpp"
#include "sim/scenario/notices.hpp"
#include "sim/scenario/plan.hpp"
#include "sim/scenario/scenario_file.hpp"

using namespace logarium;
using namespace logarium::scenario;

namespace {

std::string text_of_file(const std::string& path) {
  std::ifstream in(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(in), std::istreambuf_iterator<char>()};
}

// The ```json blocks of a Markdown file.
std::vector<std::string> snippets(const std::string& markdown) {
  static const std::string kOpen = "```json\n";
  std::vector<std::string> out;
  std::size_t at = 0;
  while ((at = markdown.find(kOpen, at)) != std::string::npos) {
    at += kOpen.size();
    const std::size_t end = markdown.find("```", at);
    out.push_back(markdown.substr(at, end - at));
    at = end;
  }
  return out;
}

std::string problems_of(const ReadResult& result) {
  std::string out;
  for (const Problem& problem : result.problems) out += to_string(problem) + '\n';
  return out;
}

}  // namespace

TEST_CASE("every shipped scenario reads, is named as its file and tells a story") {
  const std::vector<ListEntry> entries = list("scenarios");
  REQUIRE(entries.size() >= 10);
  for (const ListEntry& entry : entries) {
    INFO(entry.path);
    const ReadResult result = read_file(entry.path, Naming::kSites);
    CHECK(problems_of(result).empty());
    CHECK(entry.path.ends_with('/' + entry.name + ".json"));
    CHECK_FALSE(entry.story.empty());
  }
}

TEST_CASE("a scenario that was saved as UTF-16 reads as one in UTF-8") {
  const std::string story = "A caf\u00e9.";
  const std::u16string text = u"{ \"name\": \"cafe\", \"story\": \"A caf\u00e9.\" }";
  for (const bool marked : {true, false}) {
    for (const int high : {0, 1}) {
      std::string bytes = !marked ? "" : high == 0 ? "\xfe\xff" : "\xff\xfe";
      for (const char16_t unit : text) {
        const auto upper = static_cast<char>(unit >> 8), lower = static_cast<char>(unit & 0xff);
        bytes += high == 0 ? upper : lower;
        bytes += high == 0 ? lower : upper;
      }
      const std::string path = "saved-as-utf-16.json";
      std::ofstream(path, std::ios::binary) << bytes;
      const ReadResult result = read_file(path);
      INFO(problems_of(result));
      REQUIRE(result.ok());
      CHECK(result.model.story == story);
      CHECK(file_as_utf8(path).ends_with(story + "\" }"));
      std::remove(path.c_str());
    }
  }
}

TEST_CASE("a scenario in another encoding is refused with the place of its first such letter") {
  const std::string path = "saved-as-cp1252.json";
  std::ofstream(path, std::ios::binary) << "{ \"name\": \"cafe\",\n  \"story\": \"Caf\xe9.\" }";
  const std::string problems = problems_of(read_file(path));
  std::remove(path.c_str());
  CHECK(problems.starts_with(path + ":2:16: this character is not valid UTF-8"));
}

TEST_CASE("a scenario that was written reads as the same model") {
  for (const ListEntry& entry : list("scenarios")) {
    INFO(entry.path);
    const Model model = read_file(entry.path, Naming::kSites).model;
    const std::string text = write(model);
    const ReadResult again = read(text, "written", Naming::kSites);
    CHECK(problems_of(again).empty());
    CHECK(write(again.model) == text);
    CHECK(explain(again.model) == explain(model));
  }
}

TEST_CASE("an explanation tells times in words, and a written scenario tells them exactly") {
  const ReadResult read = scenario::read(
      R"json({ "name": "odd", "duration": "20s", "topics": [ { "name": "t" } ], "faults": [
        { "at": "1250ms", "for": "2m", "latency": { "from": "brokers", "by": "1500us" } } ] })json",
      "odd.json");
  REQUIRE(read.ok());
  const std::string told = explain(read.model);
  CHECK(told.find("at 1.25 s: latency from brokers, by 1.5 ms, for 120 s") != std::string::npos);
  CHECK(told.find("chaos for 13.3 s, heal all, converge within 6.7 s") != std::string::npos);
  const std::string written = write(read.model);
  CHECK(written.find("\"1250ms\"") != std::string::npos);
  CHECK(written.find("\"1500us\"") != std::string::npos);
}

TEST_CASE("a resolved scenario is a scenario, and resolving it again changes nothing") {
  for (const ListEntry& entry : list("scenarios")) {
    INFO(entry.path);
    if (entry.has_sites) continue;  // it resolves to several plans
    const Plan plan = resolve(read_file(entry.path).model, 7);
    Model once = plan.model;
    // Repeated faults share their label; a file names each once.
    for (Fault& fault : once.faults) fault.label.clear();
    std::erase_if(once.faults, [](const Fault& fault) { return !fault.after.empty(); });
    once.expect.happened.clear();
    const ReadResult again = read(write(once), "resolved");
    if (problems_of(again).find("label") != std::string::npos) continue;
    CHECK(problems_of(again).empty());
    CHECK(write(resolve(again.model, 7).model) == write(once));
  }
}

TEST_CASE("a repeated fault that others wait for can be written when it is resolved") {
  const ReadResult read = scenario::read(R"json({ "name": "x", "faults": [
      { "label": "a", "every": "10s", "crash": "broker(1)" },
      { "label": "b", "after": "a", "delay": "1s", "restart": "a.target" },
      { "after": "b", "pause": "random(b.target)", "for": "1s" } ] })json",
                                         "x.json");
  REQUIRE(problems_of(read).empty());
  const Model resolved = written_out(read.model, 1);
  REQUIRE(resolved.faults.size() == 5);  // at 10, 20 and 30 s, and the two that follow
  CHECK(resolved.faults[2].label == "a");
  CHECK(resolved.faults[3].action->target.front() == "a.target");
  const ReadResult again = scenario::read(write(resolved), "resolved.json");
  CHECK(problems_of(again).empty());
}

TEST_CASE("what waits for a fault that chance left out is left out too") {
  const ReadResult read = scenario::read(R"json({ "name": "x", "faults": [
      { "label": "a", "at": "1s", "chance": "0%", "crash": "broker(1)" },
      { "label": "b", "after": "a", "restart": "broker(1)" },
      { "after": "b", "pause": "broker(2)" },
      { "at": "5s", "end": "a" },
      { "at": "6s", "crash": "broker(3)" } ] })json",
                                         "x.json");
  REQUIRE(problems_of(read).empty());
  const Model resolved = resolve(read.model, 1).model;
  REQUIRE(resolved.faults.size() == 1);
  CHECK(problems_of(scenario::read(write(resolved), "resolved.json")).empty());
}

TEST_CASE("a seed decides a plan") {
  const Model model = read_file("scenarios/chaos/chaos.json").model;
  CHECK(write(resolve(model, 5).model) == write(resolve(model, 5).model));
  CHECK(write(resolve(model, 5).model) != write(resolve(model, 6).model));
}

TEST_CASE("changing one distribution leaves all other draws as they were") {
  Model model = read_file("scenarios/chaos/chaos.json").model;
  const Plan before = resolve(model, 5);
  model.faults[0].every = Number::of(seconds(1000));
  const Plan after = resolve(model, 5);
  CHECK(after.model.cluster.brokers == before.model.cluster.brokers);
  const auto power_losses = [](const Plan& plan) {
    std::vector<std::int64_t> out;
    for (const Fault& fault : plan.model.faults) {
      if (fault.action.as<faults::PowerLoss>() != nullptr) out.push_back(fault.at->value());
    }
    return out;
  };
  CHECK(power_losses(after) == power_losses(before));
}

TEST_CASE("scenarios/schema.json is what the model says") {
  CHECK(text_of_file("scenarios/schema.json") == schema());
  CHECK(json::parse(schema()).ok);
}

TEST_CASE("every snippet of docs/reference/faults.md reads") {
  const std::vector<std::string> all = snippets(text_of_file("docs/reference/faults.md") +
                                                text_of_file("docs/reference/admin-operations.md"));
  REQUIRE(all.size() >= 5);
  for (const std::string& text : all) {
    INFO(text);
    CHECK(problems_of(read(text, "snippet")).empty());
  }
}

TEST_CASE("the snippets of docs/reference/faults.md show every action once at least") {
  std::set<std::string_view> shown;
  for (const std::string& text : snippets(text_of_file("docs/reference/faults.md") +
                                          text_of_file("docs/reference/admin-operations.md"))) {
    for (const Fault& fault : read(text, "snippet").model.faults)
      shown.insert(fault.action.descriptor().name);
  }
  CHECK(shown.size() == faults::Types::kSize);
}

TEST_CASE("a file that is not there is a problem, not a crash") {
  CHECK(problems_of(read_file("scenarios/no-such.json")) ==
        "scenarios/no-such.json:1:1: there is no such file\n");
  CHECK(problems_of(read_file("scenarios")) == "scenarios:1:1: this is not a regular file\n");
}

TEST_CASE("what means something else than it seems to is noticed") {
  const auto noticed = [](const std::string& min_isr, const std::string& cut) {
    const ReadResult result =
        read(R"({"name": "test", "cluster": {"racks": ["a", "b"], "brokers": 4},
             "topics": [{"name": "t", "config": {"min.insync.replicas": )" +
                 min_isr + R"(}}], "faults": [{"at": "1s", "for": "1s", "cut": )" + cut + "}]}",
             "test");
    REQUIRE(problems_of(result).empty());
    return notices(result.model);
  };
  const std::string from_a = R"j({"from": "rack(a)"})j";
  CHECK(noticed("3", from_a).empty());
  CHECK(noticed(R"j({"pick": [2, 4]})j", R"j({"from": "rack(a)", "to": "rack(b)"})j").empty());
  CHECK(noticed("4", from_a) ==
        std::vector<std::string>{
            "min.insync.replicas=4 is capped at 3 for t, its replication factor (as in Kafka)"});
  const auto same = noticed("2", R"j({"from": "rack(a)", "to": "rack(a)"})j");
  REQUIRE(same.size() == 1);
  CHECK(same.front().find("partitions these nodes from each other") != std::string::npos);
}

TEST_CASE("an explanation says what is expected, and each choice once") {
  const ReadResult result = read(
      R"({"name": "test", "cluster": {"controllers": {"pick": [3, 3, 5]}},
          "topics": [{"name": "t"}],
          "expect": {"verdict": "pass", "at least": {"acked": 5}, "at most": {"failed": 0},
                     "happened": ["broker fenced"], "topics may be refused": true}})",
      "test");
  REQUIRE(problems_of(result).empty());
  const std::string told = explain(result.model);
  CHECK(told.find("3 or 5 controllers") != std::string::npos);
  CHECK(
      told.find(
          "expect    verdict pass\n          at least: acked 5\n          at most: failed 0\n      "
          "    must happen: broker fenced\n          the cluster may refuse to create topics\n") !=
      std::string::npos);
}

TEST_CASE("a config of Kafka without effect is refused as such") {
  const ReadResult result = read(R"({
      "name": "test", "topics": [{"name": "users"}],
      "cluster": {"config": {"num.network.threads": 8, "num.partition": 2}},
      "clients": [{"producer": {"topic": "users", "config": {"client.dns.lookup": "x"}}}]})",
                                 "test");
  const std::string told = problems_of(result);
  CHECK(told.find("Kafka's config num.network.threads has no effect in a simulation") !=
        std::string::npos);
  // A client's property is accepted, and a notice names it.
  CHECK(told.find("client.dns.lookup") == std::string::npos);
  CHECK(told.find("there is no config num.partition; the nearest is num.partitions") !=
        std::string::npos);
}

TEST_CASE("a fraction is one where a config takes it") {
  const auto told = [](const std::string& value) {
    return problems_of(read(R"({"name": "test", "topics": [{"name": "t", "config": {)"
                            R"("min.cleanable.dirty.ratio": )" +
                                value + "}}]}",
                            "test"));
  };
  CHECK(told("0.1").empty());
  CHECK(told(R"({"pick": [0.1, 0.5]})").empty());
  CHECK(told("5.5").find("allowed is a number from 0 to 1") != std::string::npos);
}
