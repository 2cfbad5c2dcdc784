// A fault that the scenario plans for 5 s is at 5 s in every panel.

#include <algorithm>
#include <catch2/catch_test_macros.hpp>
#include <catch2/matchers/catch_matchers_string.hpp>

#include "tests/unit/viz/app/recorded.hpp"

namespace logarium::viz {

TEST_CASE("every panel shows the scenario's times") {
  using Catch::Matchers::ContainsSubstring;
  Show show(R"json({
    "name": "crash", "duration": "12s", "topics": [{"name": "orders"}],
    "clients": [{"producer": {"topic": "orders", "rate": "20/s"}}],
    "faults": [{"at": "5s", "crash": "broker(1)", "for": "2s"}]})json");
  show.viewer.log_texts(true);
  show.type("g");
  show.type("5s");
  show.key(Key::kEnter);
  const auto& texts = show.viewer.texts();
  CHECK(std::any_of(texts.begin(), texts.end(),
                    [](const DrawnText& one) { return one.text == "t 5.000000 s"; }));
  CHECK_THAT(show.viewer.dump(PanelId::kEvents), ContainsSubstring(" 5.000 s  FAULT"));
  CHECK_THAT(show.viewer.dump(PanelId::kTimeline),
             ContainsSubstring("crashed: 5.000 s to 7.000 s"));
  CHECK_THAT(show.viewer.dump(PanelId::kMetrics), ContainsSubstring("now at 5.000 s"));
  CHECK(show.viewer.shown().timeline.headline.starts_with("-"));
  show.viewer.act(action::SetFilter{"kind=ACK"});
  show.settle();
  const EventRow ack = show.viewer.shown().events.rows.at(0);
  show.viewer.act(action::Seek{ack.event, ack.time});
  show.settle();
  CHECK_THAT(show.viewer.dump(PanelId::kEvents),
             ContainsSubstring(".sent: " + ack.time_text.substr(0, 2)));
}

}  // namespace logarium::viz
