// Scenario files as people type them read as their clean form does.

#include <catch2/catch_test_macros.hpp>
#include <regex>
#include <string>

#include "sim/scenario/json.hpp"
#include "sim/scenario/number.hpp"
#include "sim/scenario/scenario_file.hpp"
#include "sim/scenario/settings.hpp"

namespace logarium::scenario {
namespace {

// The model as a file, or the first error.
std::string reading_of(const std::string& text) {
  const ReadResult result = read(text, "x.json");
  return result.ok() ? write(result.model) : to_string(result.problems.front());
}

struct Spelling {
  Unit unit;
  const char* typed;
  const char* meaning;
};

TEST_CASE("an amount may be spelled in many ways, and the schema allows them") {
  constexpr Unit kTime = Unit::kDuration;
  const Spelling spellings[] = {{kTime, "5.3 s", "5300ms"},
                                {kTime, " 1 min ", "1m"},
                                {kTime, "10 Seconds", "10s"},
                                {kTime, "250MS", "250ms"},
                                {kTime, "1h 30m", "90m"},
                                {kTime, "1m30s", "90s"},
                                {kTime, "PT1M30S", "90s"},
                                {kTime, "7 days", "168h"},
                                {kTime, "1,5 s", "1500ms"},
                                {kTime, "0,250 s", "250ms"},
                                {kTime, "7.039 ms", "7039us"},
                                {kTime, ".5s", "500ms"},
                                {kTime, "1e3 ms", "1s"},
                                {kTime, "20 \u00B5s", "20us"},
                                {kTime, "\u22122 s", "-2s"},
                                {kTime, "0", "0s"},
                                {Unit::kBytes, "1KB", "1000B"},
                                {Unit::kBytes, "1 kib", "1KiB"},
                                {Unit::kBytes, "2 megabytes", "2000000B"},
                                {Unit::kBytes, "1Gi", "1GiB"},
                                {Unit::kBytes, "1,024 bytes", "1KiB"},
                                {Unit::kBytes, "100", "100B"},
                                {Unit::kBytes, "1.1KiB", "1126B"},
                                {Unit::kRate, "100 /s", "100/s"},
                                {Unit::kRate, "10,000 records/sec", "10000/s"},
                                {Unit::kRate, "5k msg/s", "5000/s"},
                                {Unit::kRate, "60 per minute", "1/s"},
                                {Unit::kRate, "1 per 10 s", "6/m"},
                                {Unit::kRate, "50 TPS", "50/s"},
                                {Unit::kByteRate, "10 MB/s", "10000000B/s"},
                                {Unit::kByteRate, "8 Mbps", "1000000B/s"},
                                {Unit::kByteRate, "8 MBps", "8000000B/s"},
                                {Unit::kByteRate, "1 Gbit/s", "125000000B/s"},
                                {Unit::kShare, "50 %", "50%"},
                                {Unit::kShare, "0,5 percent", "0.5%"},
                                {Unit::kDrift, "+200 PPM", "200ppm"},
                                {Unit::kCount, "2.0", "2"},
                                {Unit::kCount, "1,000", "1000"},
                                {Unit::kCount, "1.000.000", "1000000"},
                                {Unit::kCount, "1 000 000", "1000000"},
                                {Unit::kCount, "1_000", "1000"},
                                {Unit::kCount, "10k", "10000"}};
  for (const auto& [unit, typed, meaning] : spellings) {
    const UnitValue parsed = parse_unit(unit, typed);
    INFO(typed << ": " << parsed.error);
    CHECK(parsed.ok);
    CHECK(unit_text(unit, parsed.value) == meaning);
    const std::regex pattern(unit_pattern(unit));
    CHECK(std::regex_search(typed, pattern));
    CHECK_FALSE(std::regex_search("5 apples", pattern));
  }
  CHECK(parse_unit(kTime, "5\u00A0s").value == seconds(5).ns);
}

TEST_CASE("an ambiguous amount is refused with its meanings") {
  const Spelling refusals[] = {{Unit::kDuration, "1,500 s", "write 1500 or 1.5"},
                               {Unit::kDuration, "5", "write \"5s\" or \"5ms\""},
                               {Unit::kDuration, "1M", "write min for minutes"},
                               {Unit::kCount, "1.000", "write 1000 or 1"},
                               {Unit::kBytes, "16k", "write KB (powers of 1000) or KiB"},
                               {Unit::kByteRate, "100 Mb/s", "B for bytes or bit for bits"},
                               {Unit::kShare, "0.5", "write \"50%\" or \"0.5%\""}};
  for (const auto& [unit, typed, cause] : refusals) {
    const UnitValue parsed = parse_unit(unit, typed);
    INFO(typed << ": " << parsed.error);
    CHECK_FALSE(parsed.ok);
    CHECK(parsed.error.find(cause) != std::string::npos);
  }
}

TEST_CASE("a scenario as typed is the same model as its clean form") {
  const std::string clean = reading_of(R"J({
    "name": "as-typed", "story": "See http://x/* it's #1, ]", "duration": "1m",
    "wire": true, "strict": true,
    "topics": [{"name": "orders", "partitions": 3, "config": {"min.insync.replicas": 2,
      "retention.ms": 604800000, "segment.bytes": 2000000, "min.cleanable.dirty.ratio": "0.25"}}],
    "clients": [{"producer": {"topic": "orders", "rate": "100/s", "value size": "1000B", "count": 2,
      "config": {"client.id": "1.0", "linger.ms": {"uniform": [0, 1000]}}}}],
    "faults": [{"at": "5300ms", "crash": "leader(orders-0)", "for": "10s"}]})J");
  REQUIRE(clean.starts_with('{'));
  const std::string typed = "\uFEFF```json\n// A comment.\r\n# Another.\r" + std::string(R"J({
    name: 'as-typed', "story": "See http://x/* it's #1, ]", "duration": "1 min",
    "wire": True, "strict": "yes",
    "topics": [{"name": “orders”, "partitions": "3", "config": {"min.insync.replicas": "2.0",
      "retention.ms": "7 days", "segment.bytes": "2 MB", "min.cleanable.dirty.ratio": "25 %",},},],
    "clients": [{"producer": {"topic": " orders ", "rate": "100 /s",
      "value size": 1e3, "count": 2.0,
      "config": {"client.id": "1.0", "linger.ms": {"uniform": [0, "1 s"]}}}}],
    "faults": [{"at": "5.3 s", "crash": "leader(orders-0)", "for": 10s}]
    /* The end. */ , } // Really.
```)J");
  CHECK(reading_of(typed) == clean);
}

TEST_CASE("an empty list of rules switches none off") {
  CHECK(reading_of(R"({"name": "x", "rules": {"off": []}})") == reading_of(R"({"name": "x"})"));
  CHECK(reading_of(R"({"name": "x"})").starts_with('{'));
}

TEST_CASE("comments, a byte order mark and line ends do not move the place of an error") {
  CHECK(reading_of("\uFEFF{ \"nme\": 1, \"name\": \"x\" }").starts_with("x.json:1:3: unknown key"));
  CHECK(reading_of("/* a\r\n b */ {\"name\": \"x\", // c\r\n /* d */ \"seed\": 1.5,\r\n}")
            .starts_with("x.json:3:10: \"1.5\" is not a whole number"));
  CHECK(reading_of("{\"name\": \"x\"\n /* open") == "x.json:2:2: this comment has no closing */");
  CHECK(reading_of("{\"name\": \"x\n}") ==
        "x.json:1:10: this string has no closing quote on its line");
  CHECK(reading_of("{\"name\": \"x\",,}").starts_with("x.json:1:14: "));
  CHECK(reading_of("{\"seed\": 1,000}").find("a number with commas") != std::string::npos);
  CHECK_FALSE(json::parse("[1,000]").ok);
}

TEST_CASE("a setting of the command line takes the same spellings") {
  const Model model = read(R"J({"name": "x", "topics": [{"name": "t"}]})J", "x.json").model;
  const auto with = [&model](const std::string& setting) {
    const Result<Model> out = with_settings(model, {setting});
    return out ? write(out.value()) : out.error().message;
  };
  CHECK(with("broker.session.timeout.ms = 5.3 s") == with("broker.session.timeout.ms=5300"));
  CHECK(with("broker.session.timeout.ms=12,000") == with("broker.session.timeout.ms=12000"));
  CHECK(with("topic:segment.bytes=2MB") == with("topic:segment.bytes=2000000"));
  CHECK(with("partitions=2.0") == with("partitions=2"));
  CHECK(with("topic:segment.bytes=2M").find("M is ambiguous") != std::string::npos);
}

}  // namespace
}  // namespace logarium::scenario
