// The panel of consumer groups as a person uses it: it is there, keys step between rebalances, and
// a click on a partition tells why it had no owner.

#include <algorithm>
#include <catch2/catch_test_macros.hpp>

#include "tests/unit/viz/app/recorded.hpp"
#include "viz/panels/tour.hpp"

namespace logarium::viz {
namespace {

const std::string kMemberCrash = "groups/member-crash";

// The first partition that has no owner at the instant.
const GroupPartition& without_owner(const Show& show) {
  const auto& all = show.viewer.shown().groups.shown->partitions;
  const auto found = std::find_if(all.begin(), all.end(),
                                  [](const GroupPartition& one) { return one.unread.has_value(); });
  REQUIRE(found != all.end());
  return *found;
}

}  // namespace

TEST_CASE("a run with a consumer group shows it, in the place of the partitions") {
  Show show(kMemberCrash);
  CHECK(show.viewer.hits().find("groups"));
  CHECK_FALSE(show.viewer.hits().find("topics"));
  show.click("groups/instead");
  CHECK(show.viewer.hits().find("topics"));
  CHECK_FALSE(show.viewer.hits().find("groups"));
  show.key(Key::kF8);
  CHECK(show.viewer.hits().find("groups"));
  show.viewer.act(Command::kReplication);
  show.key(Key::kF8);
  CHECK(show.viewer.hits().find("groups"));
  Show without(kFails);
  CHECK(without.viewer.hits().find("topics"));
}

TEST_CASE("keys go from rebalance to rebalance, and back") {
  Show show(kMemberCrash);
  const auto& all = show.viewer.index().history().groups.front().rebalances.all();
  REQUIRE(all.size() == 3);
  show.viewer.act(Command::kToStart);
  for (const run::Rebalance& one : all) {
    show.type("j");
    CHECK(show.state().event == one.first);
  }
  show.type("J");
  CHECK(show.state().event == all[1].first);
}

TEST_CASE("a click on a partition without an owner tells how that came about, and leads there") {
  Show show(kMemberCrash);
  const auto& second = show.viewer.index().history().groups.front().rebalances.all()[1];
  show.viewer.act(action::Scrub{TimeAxis::kEvents, static_cast<std::int64_t>(second.first) - 100});
  show.settle();
  const GroupPartition alone = without_owner(show);
  show.click("groups/" + alone.name);
  CHECK(show.state().selection.partition == alone.ref);
  const GroupModel group = *show.viewer.shown().groups.shown;
  CHECK(group.told == alone.ref);
  REQUIRE_FALSE(group.story.empty());
  // The first line is the headline.
  show.click("groups/cause-1");
  CHECK(show.state().event == group.story.front().event);
  CHECK(show.viewer.index().event(group.story.front().event).value().node ==
        show.viewer.index().labels().find_node(group.story.front().node_name));
}

TEST_CASE("names that are too long keep their beginning and their end") {
  Stage stage({});
  stage.frame([](const Theme& theme, const FrameInput&) {
    const Brush brush(*ImGui::GetForegroundDrawList(), theme);
    const float room = brush.width("logarium-consume#2") * 0.7F;
    const std::string first = brush.cut_in_middle("logarium-consume", room);
    const std::string second = brush.cut_in_middle("logarium-consume#2", room);
    CHECK(first != second);
    CHECK(first.starts_with("loga"));
    CHECK(second.ends_with("#2"));
    CHECK(brush.width(second) <= room);
    CHECK(brush.cut_in_middle("w1", room) == "w1");
    CHECK(brush.cut_in_middle("\u00fc\u00fc\u00fc\u00fc", brush.width("\u00fc...\u00fc")) ==
          "\u00fc...\u00fc");
  });
}

TEST_CASE("the tour tells of the group where one is shown, and leaves it in sight") {
  Show show(kMemberCrash, {1280, 720, 1});
  const Layout layout = lay_out({{0, 0}, {1280, 720}}, 1, show.state());
  const Rect group = layout.of(PanelId::kGroups);
  REQUIRE(group.width() > 0);
  bool told = false;
  for (int step = 0; step < kTourSteps; ++step) {
    const PanelId panel = tour_caption(layout, step).panel;
    CHECK(layout.of(panel).width() > 0);
    told = told || panel == PanelId::kGroups;
    if (panel != PanelId::kTimeline && panel != PanelId::kGroups) continue;
    CHECK_FALSE(tour_place(layout, 1, step).overlaps(group));
  }
  CHECK(told);
}

TEST_CASE("the tour of a cluster that goes on does not say that nothing moves") {
  RunFacts run;
  CHECK(tour_story(run).find("Playback is paused") != std::string::npos);
  run.judged = run.over = false;
  CHECK(tour_story(run).find("Playback is paused") == std::string::npos);
  CHECK(tour_story(run).find("keeps running") != std::string::npos);
}

}  // namespace logarium::viz
