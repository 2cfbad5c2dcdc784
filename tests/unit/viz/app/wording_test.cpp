// The viewer uses the terms that Kafka's users know.

#include <catch2/catch_test_macros.hpp>
#include <catch2/matchers/catch_matchers_string.hpp>

#include "tests/unit/viz/app/recorded.hpp"
#include "viz/panels/explains.hpp"
#include "viz/panels/tour.hpp"

namespace logarium::viz {

TEST_CASE("panels, help and commands use the field's terms") {
  using Catch::Matchers::ContainsSubstring;
  Show show(R"json({
    "name": "isolated", "duration": "15s", "topics": [{"name": "orders"}],
    "clients": [{"producer": {"topic": "orders", "rate": "20/s"}}],
    "faults": [{"at": "1s", "cut": {"from": "leader(orders-0)"}, "for": "12s"}]})json");
  std::string text = show.dumps();
  for (const char* term : {"client impact", "writes unavailable", "network partition"}) {
    CHECK_THAT(text, ContainsSubstring(term));
  }
  for (int i = 0; i < kPanels; ++i) text += explains(static_cast<PanelId>(i));
  for (const CommandInfo& command : commands()) text += command.tooltip;
  const Layout layout = lay_out({{0, 0}, {1600, 900}}, 1, show.state());
  for (int step = 0; step < kTourSteps; ++step) text += tour_caption(layout, step).text;
  for (const char* phrase : {"no writes", "could not write", "stands still", "stands out",
                             "by itself", "in trouble", "came about", " tells "}) {
    CHECK_THAT(text, !ContainsSubstring(phrase));
  }
}

}  // namespace logarium::viz
