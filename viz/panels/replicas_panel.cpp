// Replica lanes: the logs of the shown partition, one lane per replica on a common axis of offsets.

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "viz/panels/lanes.hpp"
#include "viz/panels/log_marks.hpp"
#include "viz/panels/shown.hpp"
#include "viz/panels/terms.hpp"

namespace logarium::viz {
namespace {

Colour role_colour(const ReplicaLane& lane) {
  if (lane.down) return colour::kAlarm;
  if (lane.leads) return colour::kSky;
  return lane.in_isr ? colour::kText : colour::kOrange;
}

const char* role_glyph(const ReplicaLane& lane) {
  if (lane.down) return "\u2715";
  if (lane.leads) return "\u2605";
  return lane.in_isr ? "\u25CF" : "\u25CB";
}

void draw_axis(Ui& ui, const Rect& area, const OffsetScale& scale) {
  const auto step = static_cast<std::int64_t>(
      nice_step(static_cast<double>(scale.to - scale.from) / (area.width() / ui.px(70))));
  for (std::int64_t at = (scale.from + step - 1) / step * step; at <= scale.to; at += step) {
    const float x = scale.x(at);
    if (x + ui.px(60) > area.max.x) break;
    ui.brush.text({{x + ui.px(3), area.min.y}, {x + ui.px(60), area.max.y}}, fmt::format("{}", at),
                  colour::kFaint, Align::kLeft, ui.brush.theme().fonts.small);
    ui.brush.line({x, area.min.y + ui.px(3)}, {x, area.max.y}, colour::kLine);
  }
}

// The role stands beside the name, else below it. Without room for either, the glyph says it.
void draw_name_and_role(Ui& ui, Rect left, const ReplicaLane& lane) {
  ImFont* small = ui.brush.theme().fonts.small;
  const bool beside = ui.brush.width("out of sync", small) <= left.width() - ui.px(54);
  const bool below = !beside && left.height() >= ui.px(32);
  Rect role = left;
  const float name_width = std::max(ui.px(34), ui.brush.width(lane.name) + ui.px(5));
  cut_left(role, below ? ui.px(5) : ui.px(20) + name_width);
  if (below) {
    const float middle = std::round(left.centre().y);
    role = {{role.min.x, middle}, {role.max.x, middle + ui.px(16)}};
    left = {{left.min.x, middle - ui.px(16)}, {left.max.x, middle}};
  }
  ui.brush.text(cut_left(left, ui.px(20)), role_glyph(lane), role_colour(lane), Align::kCentre);
  ui.text(cut_left(left, name_width), lane.name, colour::kText);
  const std::string_view whole = lane.role;
  const std::string_view text =
      ui.brush.fitting({whole, whole.substr(0, whole.find(',')), ""}, role.width(), small);
  ui.text(role, text, role_colour(lane), Align::kLeft, small);
}

void draw_lane_text(Ui& ui, const Rect& left, Rect right, const ReplicaLane& lane) {
  const auto& fonts = ui.brush.theme().fonts;
  draw_name_and_role(ui, left, lane);
  if (!lane.known) {
    ui.text(right, "no log yet", colour::kFaint, Align::kLeft, fonts.small);
    return;
  }
  // Where both ends have no room, the log's end alone.
  const std::string log_end = fmt::format("LEO {}", lane.log_end.value());
  const std::string stable =
      lane.last_stable ? lane.summary.substr(0, lane.summary.rfind("  ")) : log_end;
  const std::string_view ends =
      ui.brush.fitting({lane.summary, stable, log_end}, right.width(), fonts.mono);
  // In a low row the numbers alone.
  if (right.height() < ui.px(34)) {
    ui.text(right, ends, colour::kText, Align::kLeft, fonts.mono);
    return;
  }
  right = {{right.min.x, right.centre().y - ui.px(17)},
           {right.max.x, right.centre().y + ui.px(17)}};
  const Rect upper = cut_top(right, right.height() / 2);
  ui.text(upper, ends, colour::kText, Align::kLeft, fonts.mono);
  if (ui.hovers(upper)) ui.set_tooltip(help_for(lane.summary));
  const std::string lag =
      lane.lag.empty() ? (lane.compared && !lane.down ? "caught up" : "") : "behind " + lane.lag;
  const std::string disk =
      lane.unsynced > 0
          ? fmt::format("{} {}", lane.unsynced, lane.powerless ? "may be lost" : "not on disk yet")
          : "";
  const std::string both = lag + (lag.empty() || disk.empty() ? "" : "; ") + disk;
  const std::string& first = (lane.behind > 0 && !lane.powerless) || disk.empty() ? lag : disk;
  const std::string brief = lane.behind > 0 ? fmt::format("behind {}", lane.behind) : lag;
  ui.text(right, ui.brush.fitting({both, first, brief, ""}, right.width(), fonts.small),
          lane.behind > 0 ? colour::kOrange : colour::kFaint, Align::kLeft, fonts.small);
}

// What is known of the record at an offset on every replica, in one line.
std::string inspect(const ReplicasModel& model, Offset offset) {
  std::string has;
  std::string committed;
  std::string epoch;
  for (const ReplicaLane& lane : model.lanes) {
    for (const RecordSpan& span : lane.spans) {
      if (offset < span.from || offset >= span.to) continue;
      has += (has.empty() ? "" : " ") + lane.name;
      if (span.state == RecordState::kCommitted) committed += " " + lane.name;
      const std::string number = fmt::format("{}", span.epoch.value());
      if (epoch.find(number) == std::string::npos) epoch += (epoch.empty() ? "" : "/") + number;
    }
  }
  if (has.empty()) return fmt::format("offset {}: on no replica", offset.value());
  return fmt::format("offset {}: leader epoch {}, on {}; below the high watermark of{}",
                     offset.value(), epoch, has, committed.empty() ? " none" : committed);
}

// The marked record, and the way to all that happened to it.
void draw_record(Ui& ui, Rect line, const Shown& shown, const UiState& state, Actions& out) {
  const bool pinned = state.pinned.has_value();
  const Rect pin = inset(cut_right(line, ui.px(58)), ui.px(1));
  cut_right(line, ui.px(6));
  if (ui.button("replicas/pin", pin,
                {pinned ? "unpin" : "pin",
                 pinned ? "Shows the partition of the current event again"
                        : "Keeps this partition in the panel. A click in Partitions does the same",
                 pinned})) {
    out.emplace_back(action::PinPartition{pinned ? std::nullopt : shown.partition});
  }
  if (!shown.record) {
    ui.text(line, "Click a record, or go to an event about one, to follow it.", colour::kFaint,
            Align::kLeft, ui.brush.theme().fonts.small);
    return;
  }
  const Offset offset = shown.record->offset;
  const Rect button = inset(cut_left(line, ui.px(66)), ui.px(1));
  cut_left(line, ui.px(6));
  const std::string tip = fmt::format(
      "Lists everything that happened to record {} (\\); ] and [ step through", offset.value());
  if (ui.button("replicas/follow", button, {"follow \\", tip})) {
    out.emplace_back(action::SelectPartition{shown.record->partition});
    out.emplace_back(action::SelectOffset{offset});
    out.emplace_back(action::Do{Command::kFilterSelection});
  }
  ui.text(line, inspect(*shown.replicas, offset), colour::kText);
}

void draw_transaction_legend(Ui& ui, Rect row) {
  ImFont* small = ui.brush.theme().fonts.small;
  const auto word = [&](std::string_view text) {
    ui.text(cut_left(row, ui.brush.width(text, small) + ui.px(10)), text, colour::kFaint,
            Align::kLeft, small);
  };
  const auto bracket = [&](BracketState state, std::string_view text) {
    draw_bracket(ui, inset(cut_left(row, ui.px(26)), ui.px(3)), state);
    word(text);
  };
  const Rect flag = inset(cut_left(row, ui.px(14)), ui.px(6));
  draw_offset_flag(ui, flag, flag.centre().x, 4, colour::kOrange);
  word("LSO");
  bracket(BracketState::kOpen, "open");
  bracket(BracketState::kCommitted, "commit");
  bracket(BracketState::kAborted, "abort");
}

void draw_legend(Ui& ui, Rect row, const ReplicasModel& model) {
  ImFont* small = ui.brush.theme().fonts.small;
  const auto word = [&](std::string_view text) {
    const Rect place = cut_left(row, ui.brush.width(text, small) + ui.px(10));
    ui.text(place, text, colour::kFaint, Align::kLeft, small);
  };
  const auto sample = [&](Colour fill, RecordState state) {
    const Rect place = inset(cut_left(row, ui.px(18)), ui.px(4));
    draw_records(ui, place, fill, state);
    cut_left(row, ui.px(3));
  };
  if (model.transactional) draw_transaction_legend(ui, cut_right(row, ui.px(250)));
  // What has no room is left out.
  const auto fits = [&](float width) { return row.width() >= ui.px(width); };
  if (!fits(90)) return;
  word("epoch");
  const std::size_t first = model.epochs.size() > 6 ? model.epochs.size() - 6 : 0;
  for (std::size_t i = first; i < model.epochs.size() && fits(45); ++i) {
    sample(colour::of_epoch(model.epochs[i].value()), RecordState::kCommitted);
    word(model.epochs[i].value() < 0 ? "?" : fmt::format("{}", model.epochs[i].value()));
  }
  if (model.epochs.empty() || !fits(195)) return;
  // Grey, because a colour means an epoch.
  sample(colour::kFaint, RecordState::kCommitted);
  word("committed");
  sample(colour::kFaint, RecordState::kUncommitted);
  word("uncommitted");
  if (!fits(118)) return;
  sample(colour::kFaint, RecordState::kDiverging);
  word("to be truncated");
}

// Where a lane's records lie. Brackets of transactions need the room below.
Rect band_in(const Ui& ui, const Rect& cells, const ReplicasModel& model) {
  float height = std::min(cells.height() - ui.px(12), ui.px(38));
  float top = std::round(cells.centre().y - height / 2);
  if (model.transactional) {
    height = std::min(height, std::round(ui.px(18)));
    top = std::round(cells.min.y + ui.px(7));
  }
  return {{cells.min.x, top}, {cells.max.x, top + height}};
}

// The selected replica, else the first, that compaction has cleaned; null: none.
const ReplicaLane* cleaned_lane(const ReplicasModel& model, const UiState& state) {
  const ReplicaLane* out = nullptr;
  for (const ReplicaLane& lane : model.lanes) {
    if (lane.cleaned && (out == nullptr || state.selection.node == lane.node)) out = &lane;
  }
  return out;
}

void draw_lane(Ui& ui, const Rect& row, const Rect& cells, const ReplicaLane& lane,
               const OffsetScale& scale, const Shown& shown, const UiState& state, Actions& out) {
  const bool selected = state.selection.node == lane.node;
  if (lane.leads || selected) {
    ui.brush.fill(row, selected ? colour::kSelected : colour::with_alpha(colour::kSelected, 110),
                  2);
  }
  if (state.hover.node == lane.node) mark_hovered(ui, row);
  if (ui.hovers(row)) out.emplace_back(action::HoverOver{{{}, lane.node, {}}});
  draw_lane_text(ui, {row.min, {cells.min.x - ui.px(4), row.max.y}},
                 {{cells.max.x + ui.px(10), row.min.y}, row.max}, lane);
  const Rect band = band_in(ui, cells, *shown.replicas);
  draw_spans(ui, band, lane, scale, {.numbers = true, .synced = true});
  if (ui.thing("replicas/" + lane.name, row)) {
    out.emplace_back(action::SelectNode{lane.node});
    if (band.contains(ui.pointer().at)) {
      out.emplace_back(action::SelectPartition{shown.partition});
      out.emplace_back(action::SelectOffset{Offset(scale.at(ui.pointer().at.x))});
    }
  }
  if (ui.hovers(band)) {
    ui.set_tooltip(fmt::format(
        "{}, {}: offset {}; log start {}, high watermark {}, log end {}, "
        "on disk below {}{}{}{}",
        lane.name, lane.role, scale.at(ui.pointer().at.x), lane.log_start.value(),
        offset_text(lane.high_watermark), lane.log_end.value(), offset_text(lane.synced_end),
        lane.last_stable ? ", last stable offset " + offset_text(*lane.last_stable) : "",
        lane.cleaned ? "; " + lane.cleaning : "",
        lane.fetched.empty() ? "" : "; fetched " + lane.fetched));
  }
  draw_brackets(ui, {{cells.min.x, band.max.y + ui.px(6)}, cells.max}, lane, scale);
}

}  // namespace

void draw_replicas(Ui& ui, const Rect& area, const Shown& shown, const UiState& state,
                   Actions& out) {
  const std::string name = shown.replicas ? shown.replicas->partition : "no partition";
  const std::string headline = shown.replicas ? shown.replicas->headline : "";
  const std::string title = "Replicas of " + name + (state.pinned ? " (pinned)" : "");
  Rect inside = draw_frame(ui, area, {PanelId::kReplicas, title, headline}, state, out);
  if (!shown.replicas || shown.replicas->lanes.empty()) {
    ui.text(inside, "no partition has replicas yet", colour::kFaint, Align::kCentre);
    return;
  }
  const ReplicasModel& model = *shown.replicas;
  ui.brush.list().PushClipRect(inside.min, inside.max, true);
  Rect legend = cut_bottom(inside, ui.px(20));
  draw_record(ui, cut_bottom(inside, ui.px(20)), shown, state, out);
  const Rect axis = cut_top(inside, ui.px(18));
  const float left = inside.min.x + std::min(ui.px(132), inside.width() / 4);
  const float right = inside.max.x - std::min(ui.px(214), inside.width() / 4);
  const OffsetScale scale = scale_for(model, left, right, ui.px(11));
  draw_axis(ui, {{left, axis.min.y}, {right, axis.max.y}}, scale);
  const auto count = static_cast<float>(model.lanes.size());
  if (model.transactional) {
    const bool roomy = inside.height() > ui.px(44) * count + ui.px(32);
    draw_hold(ui, cut_bottom(inside, ui.px(roomy ? 32 : 16)), model.hold);
  }
  if (const ReplicaLane* cleaned = cleaned_lane(model, state)) {
    draw_whole_log(ui, cut_bottom(inside, ui.px(18)), *cleaned, scale);
  }
  const float height =
      std::floor(std::min(inside.height() / count, ui.px(model.transactional ? 92 : 62)));
  for (const ReplicaLane& lane : model.lanes) {
    const Rect row = cut_top(inside, height);
    draw_lane(ui, row, {{left, row.min.y}, {right, row.max.y}}, lane, scale, shown, state, out);
  }
  if (shown.record) {
    const float x = scale.x(shown.record->offset.value()) + scale.width_of_one() / 2;
    if (x >= left && x <= right) {
      ui.brush.dashed({x, axis.max.y}, {x, inside.min.y}, colour::kYellow, 1, 3);
    }
  }
  draw_legend(ui, legend, model);
  ui.brush.list().PopClipRect();
}

}  // namespace logarium::viz
