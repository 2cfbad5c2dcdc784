#include "viz/panels/detail.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "viz/panels/rows.hpp"

namespace logarium::viz {
namespace {

constexpr std::size_t kLinesMin = 2;

std::string or_none(const std::string& value) { return value.empty() ? "none" : value; }

void draw_scroll_bar(Ui& ui, const Rect& bar, std::int64_t first, std::int64_t fitting,
                     std::int64_t count) {
  const float unit = bar.height() / static_cast<float>(count);
  const float top = bar.min.y + unit * static_cast<float>(first);
  ui.brush.fill(bar, colour::kBackground, 1);
  ui.brush.fill({{bar.min.x, top}, {bar.max.x, top + unit * static_cast<float>(fitting)}},
                colour::kFaint, 1);
}

}  // namespace

std::vector<DetailLine> lines_of(const EventDetail& detail) {
  std::vector<DetailLine> out;
  for (const std::string& note : detail.notes) out.push_back({note, colour::kText});
  if (!detail.input.empty() && !detail.notes.empty()) {
    out.push_back({"input: " + detail.input, colour::kFaint, detail.sent_at});
  }
  for (const EventChange& change : detail.changes) {
    out.push_back({fmt::format("{}: {} \u2192 {}", change.what, or_none(change.before),
                               or_none(change.after)),
                   colour::kFaint});
  }
  for (const std::string& lost : detail.lost) {
    out.push_back({"\u2715 lost: " + lost, colour::kAlarm});
  }
  if (detail.arrives_at != 0) {
    out.push_back({fmt::format("what it sent arrived at event {}", detail.arrives_at), colour::kSky,
                   detail.arrives_at});
  }
  return out;
}

float detail_height(const EventDetail& detail, float room, float s) {
  const float row = kEventRowHeight * s;
  const auto fitting = static_cast<std::size_t>(room * 0.45F / row);
  if (fitting < kLinesMin) return 0;
  // With the line that names the event.
  const std::size_t wanted = lines_of(detail).size() + 1;
  return row * static_cast<float>(std::clamp(wanted, kLinesMin, fitting)) + 4 * s;
}

void draw_detail(Ui& ui, Rect area, const EventDetail& detail, const DetailLook& look,
                 const UiState& state, Actions& out) {
  const Rect whole = area;
  const bool reads = state.reads_detail && state.focus == PanelId::kEvents;
  ui.brush.line(area.min, {area.max.x, area.min.y}, reads ? colour::kSky : colour::kLine);
  if (ui.thing("events/detail", whole)) out.emplace_back(action::ReadDetail{true});
  cut_top(area, ui.px(3));
  const float height = ui.px(kEventRowHeight);
  ImFont* small = ui.brush.theme().fonts.small;
  const std::string what = detail.notes.empty() ? ": " + detail.input : "";
  ui.text(cut_top(area, height),
          fmt::format("event {} on {}{}{}", detail.row.event, detail.row.node_name,
                      look.hidden ? ", which the filter hides" : "", what),
          look.hidden ? colour::kOrange : colour::kText, Align::kLeft, small);
  const std::vector<DetailLine> lines = lines_of(detail);
  const auto count = static_cast<std::int64_t>(lines.size());
  const auto fitting = static_cast<std::int64_t>(area.height() / height + 0.1F);
  const std::int64_t last = std::max<std::int64_t>(0, count - fitting);
  const std::int64_t first = std::clamp<std::int64_t>(state.scroll_detail, 0, last);
  if (first != state.scroll_detail) out.emplace_back(action::ScrollDetail{first});
  if (last > 0) draw_scroll_bar(ui, cut_right(area, ui.px(4)), first, fitting, count);
  for (std::int64_t i = first; i < std::min(count, first + fitting); ++i) {
    const DetailLine& line = lines[static_cast<std::size_t>(i)];
    Rect place = cut_top(area, height);
    cut_left(place, ui.px(8));
    ui.text(place, line.text, line.colour, Align::kLeft, small);
    if (line.event != 0 &&
        ui.thing(fmt::format("events/detail/{}", i), place, line.text + "\nClick to go there")) {
      out.emplace_back(action::Scrub{TimeAxis::kEvents, static_cast<std::int64_t>(line.event)});
    }
  }
  if (ui.hovers(whole) && ui.pointer().wheel != 0) {
    const auto by = static_cast<std::int64_t>(ui.pointer().wheel);
    out.emplace_back(action::ScrollDetail{std::clamp<std::int64_t>(first - by, 0, last)});
  }
}

}  // namespace logarium::viz
