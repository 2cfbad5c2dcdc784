// A recorded run in which clients could not write while the controller believed all to be well: the
// panels say so, with texts that are whole and apart, and the verdict leads there.

#include <algorithm>
#include <catch2/catch_test_macros.hpp>

#include "tests/unit/viz/app/layout_lint.hpp"

namespace logarium::viz {
namespace {

// Nobody tells the controller that a rack is cut off before its brokers' sessions time out.
const std::string kOutage = R"json({
  "name": "outage", "duration": "50s",
  "cluster": {"brokers": 5, "racks": ["a", "b", "c"]},
  "topics": [{"name": "payments", "partitions": 12, "replication.factor": 3,
              "config": {"min.insync.replicas": 2}}],
  "clients": [{"producer": {"topic": "payments", "rate": "200/s", "config": {"acks": "all"}}},
              {"consumer": {"assign": ["payments"]}}],
  "faults": [{"at": "10s", "cut": {"from": "rack(a)"}, "for": "20s"}]})json";

bool says(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

}  // namespace

TEST_CASE("the panels say when clients could not write, and the verdict leads there") {
  for (const auto& [width, height] : {std::pair(1280, 720), std::pair(1600, 900)}) {
    Show show(kOutage, {width, height, 1});
    show.viewer.log_texts(true);
    INFO(width << "x" << height << "\n" << show.viewer.dump(PanelId::kViolations));
    const auto longest = longest_without_writes(show.viewer.index().felt());
    REQUIRE(longest);
    CHECK(says(show.viewer.dump(PanelId::kViolations), "writes to payments-"));
    show.click("violations/cause-0");
    CHECK(show.state().time >= longest->stretch.from);
    CHECK(show.state().time < longest->stretch.from + milliseconds(1));
    const Instant middle =
        longest->stretch.from + (longest->stretch.to - longest->stretch.from) / 2;
    show.viewer.act(action::Scrub{TimeAxis::kTime, middle.ns});
    CHECK(says(show.viewer.dump(PanelId::kCluster), "writes unavailable on "));
    for (const Command preset : {Command::kOverview, Command::kReplication}) {
      show.viewer.act(preset);
      show.settle();
      CHECK(says(show.viewer.dump(PanelId::kTopics), "unavailable for writes"));
      CHECK(says(show.viewer.dump(PanelId::kTopics), "  writes unavailable for "));
      CHECK(says(show.viewer.dump(PanelId::kTimeline), "writes unavailable, "));
      check_hits(show);
      check_texts(show);
      check_contrast(show);
      check_apart(show);
    }
  }
}

}  // namespace logarium::viz
