// Layout lint: what is drawn is whole, legible and apart, at several sizes and scales.

#include <imgui.h>

#include <algorithm>
#include <catch2/catch_test_macros.hpp>
#include <cmath>

#include "tests/unit/viz/app/layout_lint.hpp"
#include "viz/panels/tour.hpp"

namespace logarium::viz {
namespace {

struct Size {
  int width, height;
};

}  // namespace

TEST_CASE("nothing is cut off, overlaps, lacks a glyph or is too faint, at any size and scale") {
  constexpr Size kSizes[] = {{1280, 720}, {1600, 900}, {2560, 1440}};
  for (const Size size : kSizes) {
    for (const float scale : {0.85F, 1.25F}) {
      Show show("rules/truncate-to-high-watermark", {size.width, size.height, scale});
      show.viewer.log_texts(true);
      for (const bool legend : {false, true}) {
        if (legend) {
          show.type("lm");
          show.viewer.act(action::SetRange{{{3000, show.viewer.index().time_of(3000).value()},
                                            {9000, show.viewer.index().time_of(9000).value()}}});
        }
        for (const Command preset : {Command::kOverview, Command::kReplication}) {
          show.viewer.act(preset);
          show.settle();
          INFO(size.width << "x" << size.height << " at " << scale << ", legend " << legend
                          << ", preset " << static_cast<int>(preset));
          CHECK(show.viewer.texts().size() > 60);
          check_hits(show);
          check_texts(show);
          check_contrast(show);
          check_apart(show);
        }
      }
    }
  }
}

TEST_CASE("transactions and cleaned ranges are whole, legible and apart, too") {
  constexpr Size kSizes[] = {{1280, 720}, {1600, 900}, {2560, 1440}};
  for (const Size size : kSizes) {
    for (const float scale : {0.85F, 1.25F}) {
      Show show("transactions/never-ends", {size.width, size.height, scale});
      show.viewer.log_texts(true);
      for (const Command command :
           {Command::kOverview, Command::kNextViolation, Command::kReplication}) {
        show.viewer.act(command);
        show.settle();
        INFO(size.width << "x" << size.height << " at " << scale << ", command "
                        << static_cast<int>(command));
        CHECK(show.viewer.hits().find("replicas/hold"));
        CHECK(show.viewer.hits().find("replicas/whole"));
        check_hits(show);
        check_texts(show);
        check_contrast(show);
        check_apart(show);
      }
    }
  }
}

TEST_CASE("a consumer group is whole, legible and apart in the middle of a rebalance, too") {
  constexpr Size kSizes[] = {{1280, 720}, {1600, 900}, {2560, 1440}};
  for (const Size size : kSizes) {
    for (const float scale : {0.85F, 1.25F}) {
      Show show("groups/storm-eager", {size.width, size.height, scale});
      show.viewer.log_texts(true);
      const auto& all = show.viewer.index().history().groups.front().rebalances.all();
      for (const std::uint64_t event : {(all[1].first + all[1].last) / 2, all[2].last + 2'000}) {
        show.viewer.act(action::Scrub{TimeAxis::kEvents, static_cast<std::int64_t>(event)});
        for (const Command preset : {Command::kOverview, Command::kGroups}) {
          show.viewer.act(preset);
          show.settle();
          INFO(size.width << "x" << size.height << " at " << scale << ", event " << event
                          << ", preset " << static_cast<int>(preset));
          check_hits(show);
          check_texts(show);
          check_apart(show);
        }
      }
    }
  }
}

TEST_CASE("twice as large, events still have words and the timeline says what it hides") {
  Show show("failover/leader-crash", {1600, 900, 2});
  show.viewer.log_texts(true);
  const std::uint64_t election = *show.viewer.index().previous(show.state().event, kAnyElection);
  show.viewer.act(action::Seek{election, show.viewer.index().time_of(election).value()});
  show.settle();
  check_hits(show);
  check_texts(show);
  check_apart(show);
  const auto says = [&show](std::string_view text) {
    const auto& texts = show.viewer.texts();
    return std::any_of(texts.begin(), texts.end(), [text](const DrawnText& one) {
      return one.text.find(text) != std::string::npos;
    });
  };
  CHECK(says(" lanes"));
  const EventRow& row = show.viewer.shown().events.rows[*show.viewer.shown().events.current];
  CHECK(says(row.text.substr(0, 12)));
}

TEST_CASE("the overlays stay within the window at any size") {
  for (const Size size : {Size{640, 480}, Size{1280, 720}, Size{3200, 1800}}) {
    for (const Overlay overlay : {Overlay::kPalette, Overlay::kKeys, Overlay::kGoTo}) {
      const Rect screen{{0, 0}, {static_cast<float>(size.width), static_cast<float>(size.height)}};
      CHECK(screen.contains(overlay_place(screen, 1, overlay)));
    }
  }
}

TEST_CASE("captions of the tour stay within the window and say all, at any size") {
  for (const Size size : {Size{1280, 720}, Size{1600, 900}, Size{3200, 1800}}) {
    const float scale = size.width > 2000 ? 2.0F : 1.0F;
    Show show("rules/truncate-to-high-watermark", {size.width, size.height, scale});
    show.viewer.log_texts(true);
    show.type("T");
    const Rect screen{{0, 0}, {static_cast<float>(size.width), static_cast<float>(size.height)}};
    for (int step = 0; step < kTourSteps; ++step) {
      INFO("caption " << step << " at " << size.width);
      REQUIRE(show.state().tour == step);
      const Layout layout = lay_out(screen, scale, show.state());
      const Rect place = tour_place(layout, scale, step);
      CHECK(screen.contains(place));
      std::string said;
      for (const DrawnText& text : show.viewer.texts()) {
        if (place.contains(text.box)) said += text.text + " ";
      }
      const std::string_view wanted = tour_caption(layout, step).text;
      CHECK(said.find(wanted.substr(wanted.rfind(' ') + 1)) != std::string::npos);
      show.click("tour/next");
    }
    CHECK(show.state().overlay == Overlay::kNone);
  }
}

TEST_CASE("edges between panels can be dragged as far as shares go, and the panels cover all") {
  for (const Preset preset :
       {Preset::kOverview, Preset::kReplication, Preset::kGroups, Preset::kWithGroup}) {
    for (std::size_t split = 0; split < kSplits; ++split) {
      for (const float share : {kShareMin, 0.5F, kShareMax}) {
        UiState state;
        state.preset = preset;
        state.shares.set(preset, static_cast<Split>(split), share);
        const Rect screen{{0, 0}, {1600, 900}};
        const Layout layout = lay_out(screen, 1, state);
        float area = layout.bar.width() * layout.bar.height();
        for (const Rect& panel : layout.panels) area += panel.width() * panel.height();
        CHECK(area == screen.width() * screen.height());
        REQUIRE(layout.splitters.size() == kSplits);
        for (const Splitter& splitter : layout.splitters) {
          const float wanted = state.shares.at(preset, splitter.split);
          CHECK(std::fabs(splitter.share_at(splitter.grip.centre()) - wanted) < 0.01F);
        }
      }
    }
  }
}

TEST_CASE("the panels of a layout cover the window and do not overlap") {
  for (const Preset preset :
       {Preset::kOverview, Preset::kReplication, Preset::kGroups, Preset::kWithGroup}) {
    for (const bool legend : {false, true}) {
      UiState state;
      state.preset = preset;
      state.legend = legend;
      const Rect screen{{0, 0}, {1601, 903}};
      const Layout layout = lay_out(screen, 1.25F, state);
      float area =
          layout.bar.width() * layout.bar.height() + layout.legend.width() * layout.legend.height();
      for (std::size_t i = 0; i < layout.panels.size(); ++i) {
        area += layout.panels[i].width() * layout.panels[i].height();
        CHECK(screen.contains(layout.panels[i]));
        for (std::size_t j = i + 1; j < layout.panels.size(); ++j) {
          CHECK_FALSE(layout.panels[i].overlaps(layout.panels[j]));
        }
      }
      CHECK(area == screen.width() * screen.height());
    }
  }
}

}  // namespace logarium::viz
