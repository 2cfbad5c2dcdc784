// Times count from the moment the cluster was ready, and are rounded.

#include "viz/model/run_clock.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/unit/viz/model/course.hpp"
#include "viz/model/axis.hpp"
#include "viz/model/filter.hpp"

namespace logarium::viz {
namespace {

// Ten events, at 1 ms to 10 ms.
std::unique_ptr<RunIndex> ten_events_with(const std::string& outcome) {
  Course course;
  course.idle(10);
  return course.index(outcome);
}

}  // namespace

TEST_CASE("times count from ready, and start-up has negative times") {
  const RunClock clock(Instant{1'500'000'000});
  CHECK(clock.text(Instant{6'500'000'000}) == "5.000");
  CHECK(clock.text(Instant{}) == "-1.500");
  CHECK(clock.exact(Instant{1'499'000'000}) == "-0.001000 s");
  CHECK(clock.text(Instant{1'499'999'000}) == "0.000");
}

TEST_CASE("times and durations are rounded") {
  CHECK(RunClock().text(Instant{4'999'600'000}) == "5.000");
  CHECK(how_long(milliseconds(7'860)) == "7.9 s");
  CHECK(how_long(milliseconds(9'960)) == "10 s");
  CHECK(how_long(microseconds(999'700)) == "1 s");
}

TEST_CASE("the ruler has its ticks at round times since ready") {
  const std::vector<RulerTick> ticks =
      make_ruler({TimeAxis::kTime, 0, 10'000'000'000}, 1000, 90, RunClock(Instant{1'600'000'000}));
  REQUIRE(ticks.size() == 10);
  CHECK(ticks[0].text == "-1 s");
  CHECK(ticks[1].text == "0 s");
  CHECK(ticks[1].x > 159.9F);
  CHECK(ticks[1].x < 160.1F);
}

TEST_CASE("the outcome says when the cluster was ready") {
  CHECK(ten_events_with(R"({"ready_s": 0.004, "simulated_s": 0.5})")->ready() ==
        Instant{4'000'000});
  // Older files have no ready_s.
  CHECK(ten_events_with(R"({"simulated_s": 0.007})")->ready() == Instant{3'000'000});
}

TEST_CASE("a run keeps its clock when it never became ready, or its file does not say when") {
  for (const char* outcome : {R"({"simulated_s": 0.0})", R"({"simulated_s": 70})", ""}) {
    const std::unique_ptr<RunIndex> index = ten_events_with(outcome);
    CHECK_FALSE(index->ready());
    CHECK(index->labels().clock().text(index->end()) == "0.010");
  }
}

TEST_CASE("in a filter a time with a sign counts from ready, and one without from the start") {
  const std::unique_ptr<RunIndex> index = ten_events_with(R"({"ready_s": 0.004})");
  const auto picks = [&](std::string_view text, std::uint64_t event) {
    const Filter::Parsed parsed = Filter::parse(text, index->labels());
    REQUIRE_FALSE(parsed.error);
    return parsed.filter.passes(index->event(event).value(), index->labels());
  };
  CHECK(picks("t=+2ms", 6));
  CHECK(picks("t=-0.001", 3));
  CHECK(picks("t=2ms", 2));
  CHECK(picks("t<+9223372036854775806ns", 2));
  CHECK(Filter::parse("t>+", index->labels()).error);
}

}  // namespace logarium::viz
