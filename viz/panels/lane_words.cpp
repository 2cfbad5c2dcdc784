#include "viz/panels/lane_words.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <optional>

#include "viz/panels/looks.hpp"

namespace logarium::viz {
namespace {

// A stretch of the lane, from left to right.
struct Stretch {
  float from = 0, to = 0;
};

class Words {
 public:
  Words(Ui& ui, const Rect& row, const Lane& lane, Actions& out)
      : ui_(ui), row_(row), lane_(lane), out_(out) {
    for (const TimeSpan& event : lane.events) {
      if (look_of(event.event_kind).shape == Shape::kTick || event.counted) continue;
      take({row.min.x + event.x0 - ui.px(7), row.min.x + event.x0 + ui.px(7)});
    }
    for (const TimeSpan& mark : lane.marks) {
      take({row.min.x + mark.x0 - ui.px(6), row.min.x + mark.x0 + ui.px(6)});
    }
  }

  void draw() {
    in_sync();
    for (std::size_t i = 0; i < lane_.felt.size(); ++i) felt(lane_.felt[i], i);
    if (lane_.kind == LaneKind::kTransactions) {
      // Transactions fill their lane, and what went amiss needs the room more.
      for (const TimeSpan& mark : lane_.marks) explain(mark);
      for (const TimeSpan& span : lane_.spans) transaction(span);
      return;
    }
    for (const TimeSpan& span : lane_.spans) stay(span);
    for (const InSyncSpan& span : lane_.in_sync) count(span);
    for (const TimeSpan& mark : lane_.marks) explain(mark);
  }

 private:
  void take(Stretch taken) { taken_.push_back(taken); }
  // The first free room of that width; else the widest of at least `least`.
  [[nodiscard]] std::optional<Stretch> room(Stretch within, float width, float least) {
    std::sort(taken_.begin(), taken_.end(),
              [](const Stretch& a, const Stretch& b) { return a.from < b.from; });
    std::optional<Stretch> widest;
    float at = within.from;
    const auto consider = [&](float end) {
      const Stretch gap{at, std::min(end, within.to)};
      const float size = gap.to - gap.from;
      if (size >= least && (!widest || size > widest->to - widest->from)) widest = gap;
      return size >= width;
    };
    for (const Stretch& one : taken_) {
      if (one.to <= at) continue;
      if (one.from >= within.to) break;
      if (consider(one.from)) return Stretch{at, at + width};
      at = std::max(at, one.to);
    }
    if (consider(within.to)) return Stretch{at, at + width};
    return widest;
  }
  // Returns false where there is no room for it.
  bool write(Stretch within, const Rect& height, const std::string& text, float least,
             Colour ink = colour::kText) {
    ImFont* small = ui_.brush.theme().fonts.small;
    const float width = ui_.brush.width(text, small) + ui_.px(6);
    const auto place = room(within, width, std::min(least, width));
    if (!place) return false;
    const Rect plate{{place->from, height.min.y}, {place->to, height.max.y}};
    ui_.brush.fill(plate, colour::with_alpha(colour::kBackground, 200), 2);
    Rect label = plate;
    cut_left(label, ui_.px(2));
    ui_.brush.text(label, text, ink, Align::kLeft, small);
    take({place->from, place->to + ui_.px(3)});
    return true;
  }

  void stay(const TimeSpan& span) {
    const Rect box = span_box(ui_, row_, lane_, span);
    if (box.width() <= ui_.px(26) || box.height() <= ui_.px(9) || span.text.empty()) return;
    // Where spans lie below one another the others' words are no obstacle.
    const std::vector<Stretch> before = taken_;
    const Rect inner = inset(box, ui_.px(1));
    static_cast<void>(write({inner.min.x + ui_.px(1), inner.max.x}, inner, span.text, ui_.px(24)));
    if (lane_.rows > 1) taken_ = before;
  }

  // As many of its words as leave some of its colour in sight.
  void transaction(const TimeSpan& span) {
    const Rect box = inset(span_box(ui_, row_, lane_, span), ui_.px(1));
    if (box.width() <= ui_.px(40)) return;
    for (const std::size_t end : {span.text.size(), span.text.find(','), span.text.find(" in ")}) {
      const Stretch within{box.min.x + ui_.px(4), box.max.x - ui_.px(8)};
      if (write(within, box, span.text.substr(0, end), row_.width())) return;
    }
  }

  // A thin line below: whole, or in orange with fewer than were assigned.
  void in_sync() {
    for (const InSyncSpan& span : lane_.in_sync) {
      const bool whole = span.in_sync >= span.assigned;
      const Rect line{{row_.min.x + span.x0, row_.max.y - ui_.px(whole ? 2 : 4)},
                      {row_.min.x + std::max(span.x1, span.x0 + 1), row_.max.y}};
      ui_.brush.fill(line, whole ? colour::kSky : colour::kOrange);
      const Rect near{{line.min.x, row_.max.y - ui_.px(6)}, line.max};
      if (ui_.hovers(near)) ui_.set_tooltip(span.detail);
    }
  }
  // A line on top, and what clients felt in words, if they fit.
  void felt(const TimeSpan& span, std::size_t number) {
    const float x0 = row_.min.x + span.x0;
    const float x1 = std::max(row_.min.x + span.x1, x0 + ui_.px(3));
    const Rect line{{x0, row_.min.y}, {x1, row_.min.y + ui_.px(4)}};
    ui_.brush.fill(line, colour::kAlarm);
    const Rect height = inset({{0, row_.min.y}, {0, row_.max.y}}, ui_.px(3));
    const std::string brief = span.text.substr(0, span.text.find(','));
    static_cast<void>(write({x0 + ui_.px(2), x1}, height, span.text, ui_.px(400)) ||
                      write({x0 + ui_.px(2), x1}, height, brief, ui_.px(400)));
    const std::string path = fmt::format("timeline/{}/felt-{}", lane_.id, number);
    if (ui_.thing(path, line, span.detail)) out_.emplace_back(to_begin(span));
  }
  void count(const InSyncSpan& span) {
    const std::string text = fmt::format("ISR {} of {}", span.in_sync, span.assigned);
    const Rect height = inset({{0, row_.min.y}, {0, row_.max.y}}, ui_.px(3));
    static_cast<void>(write({row_.min.x + span.x0 + ui_.px(2), row_.min.x + span.x1}, height, text,
                            ui_.px(400),
                            span.in_sync < span.assigned ? colour::kOrange : colour::kText));
  }

  // An hourglass, and beside it what ran out; or a cross, and what went amiss.
  void explain(const TimeSpan& mark) {
    const ImVec2 at{row_.min.x + mark.x0, std::round(row_.centre().y)};
    const float r = ui_.px(5);
    ImDrawList& list = ui_.brush.list();
    if (mark.kind == SpanKind::kMishap) {
      ui_.brush.dot(at, 7, colour::kBackground);
      ui_.brush.cross(at, 4, colour::kAlarm, 2);
    } else {
      list.AddTriangleFilled({at.x - r, at.y - r}, {at.x + r, at.y - r}, at, colour::kOrange);
      list.AddTriangleFilled({at.x - r, at.y + r}, at, {at.x + r, at.y + r}, colour::kOrange);
    }
    const Rect height = inset({{0, row_.min.y}, {0, row_.max.y}}, ui_.px(3));
    const bool crowded = lane_.kind == LaneKind::kTransactions;
    const float end = crowded ? std::min(row_.max.x, at.x + ui_.px(130)) : row_.max.x;
    static_cast<void>(
        write({at.x + r, end}, height, mark.text.substr(0, mark.text.find(',')), ui_.px(400)));
    const Rect box{{at.x - r - 1, row_.min.y}, {at.x + r + 1, row_.max.y}};
    if (ui_.thing(fmt::format("timeline/{}/mark-{}", lane_.id, mark.first), box, mark.detail)) {
      out_.emplace_back(
          action::Scrub{TimeAxis::kEvents, static_cast<std::int64_t>(mark.first), true});
    }
  }

  Ui& ui_;
  const Rect& row_;
  const Lane& lane_;
  Actions& out_;
  std::vector<Stretch> taken_;
};

}  // namespace

Rect span_box(const Ui& ui, const Rect& row, const Lane& lane, const TimeSpan& span) {
  const float x0 = row.min.x + span.x0;
  const float x1 = std::max(row.min.x + span.x1, x0 + ui.px(3));
  const float height = (row.height() - ui.px(4)) / static_cast<float>(std::max(lane.rows, 1));
  const float top = row.min.y + ui.px(2) + height * static_cast<float>(span.row);
  return {{x0, std::round(top)}, {x1, std::round(top + height)}};
}

std::string whole_detail(const TimeSpan& span) {
  std::string out = span.detail;
  for (const std::string& line : span.more) out += "\n" + line;
  return out;
}

action::Scrub to_begin(const TimeSpan& span) {
  if (span.first != 0) {
    return {TimeAxis::kEvents, static_cast<std::int64_t>(span.first), true};
  }
  // What clients felt is known to the microsecond.
  return {TimeAxis::kTime, (span.from + microseconds(1)).ns};
}

void draw_lane_words(Ui& ui, const Rect& row, const Lane& lane, Actions& out) {
  Words(ui, row, lane, out).draw();
}

}  // namespace logarium::viz
