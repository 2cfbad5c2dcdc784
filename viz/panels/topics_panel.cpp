// Partitions: a row each, the ones in trouble first; large, with the logs of all their replicas.

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <span>

#include "viz/panels/lanes.hpp"
#include "viz/panels/rows.hpp"
#include "viz/panels/shown.hpp"
#include "viz/panels/terms.hpp"

namespace logarium::viz {
namespace {

struct HealthLook {
  const char* glyph;
  Colour colour;
  std::string state;  // in a row
};

HealthLook look_of(Health health) {
  switch (health) {
    case Health::kWell:
      return {"\u25CF", colour::kFaint, "healthy"};
    case Health::kNotPreferred:
      return {"\u25D0", colour::kSky, "not led by the preferred replica"};
    case Health::kUnderReplicated:
      return {"\u25CB", colour::kOrange, "under-replicated"};
    case Health::kUnderMinIsr:
      return {"\u25B2", colour::kYellow, "under min.insync.replicas"};
    case Health::kLeaderDown:
      return {"\u2715", colour::kAlarm, "leader is down"};
    case Health::kLeaderless:
      return {"\u2715", colour::kAlarm, "no leader"};
  }
  return {"", colour::kText, ""};
}

// What clients feel counts for more than what the controller believes.
HealthLook look_of(const PartitionRow& row) {
  HealthLook out = look_of(row.health);
  if (row.unwritable) return {"\u2715", colour::kAlarm, row.felt};
  if (row.hangs) return {"\u25B2", colour::kAlarm, row.held};
  if (!row.felt.empty() && row.health <= Health::kNotPreferred) {
    return {out.glyph, colour::kOrange, row.felt};
  }
  if (!row.held.empty()) out.state += ", " + row.held;
  return out;
}

std::string in_sync_text(const PartitionRow& row) {
  return fmt::format("{} of {}", row.in_sync, row.assigned);
}

// As wide as what stands in them, on the screen; what has no room has no width, the least telling
// first. The state takes the rest.
struct PartitionColumns {
  float name = 0, leader = 0, epoch = 0, squares = 0, in_sync = 0, high_watermark = 0, log_end = 0;

  [[nodiscard]] float width() const {
    return name + leader + epoch + squares + in_sync + high_watermark + log_end;
  }
};

using PartitionRows = std::span<const PartitionRow>;

PartitionColumns columns_of(Ui& ui, PartitionRows rows, float width) {
  const auto& fonts = ui.brush.theme().fonts;
  const auto head = [&](std::string_view text) { return ui.brush.width(text, fonts.small); };
  const auto number = [&](std::int64_t value) {
    return ui.brush.width(fmt::format("{}", value), fonts.mono);
  };
  PartitionColumns out{head("partition"), head("leader"), head("epoch"), 0,
                       head("in sync"),   head("HW"),     head("LEO")};
  int replicas = 0;
  for (const PartitionRow& row : rows) {
    out.name = std::max(out.name, ui.brush.width(row.name));
    out.leader = std::max(out.leader, ui.brush.width("\u2605 " + row.leader_name));
    out.epoch = std::max(out.epoch, number(row.leader_epoch.value()));
    out.in_sync = std::max(out.in_sync, ui.brush.width(in_sync_text(row)));
    out.high_watermark = std::max(out.high_watermark, number(row.high_watermark.value()));
    out.log_end = std::max(out.log_end, number(row.log_end.value()));
    replicas = std::max(replicas, std::min(row.assigned, 5));
  }
  out.squares = ui.px(12) * static_cast<float>(replicas);
  const float gap = ui.px(14);
  out.name += ui.px(20);  // the glyph before it
  for (float* each :
       {&out.name, &out.leader, &out.epoch, &out.in_sync, &out.high_watermark, &out.log_end}) {
    *each += gap;
  }
  const float state = ui.px(80);
  for (float* each : {&out.squares, &out.epoch, &out.high_watermark, &out.log_end, &out.leader}) {
    if (out.width() + state > width) *each = 0;
  }
  out.name = std::min(out.name, width / 2);
  return out;
}

// The cells of a row, from left to right.
struct PartitionCells {
  Rect name, leader, epoch, squares, in_sync, high_watermark, log_end, state;
};

PartitionCells cells_of_partition(Rect row, const PartitionColumns& columns, float gap) {
  const auto cut = [&](float width) {
    Rect cell = cut_left(row, width);
    cut_right(cell, std::min(gap, cell.width()));
    return cell;
  };
  PartitionCells out;
  out.name = cut(columns.name);
  out.leader = cut(columns.leader);
  out.epoch = cut(columns.epoch);
  out.squares = cut_left(row, columns.squares);
  out.in_sync = cut(columns.in_sync);
  out.high_watermark = cut(columns.high_watermark);
  out.log_end = cut(columns.log_end);
  out.state = row;
  return out;
}

void draw_head(Ui& ui, const Rect& row, const PartitionColumns& columns) {
  const PartitionCells at = cells_of_partition(row, columns, ui.px(6));
  ImFont* small = ui.brush.theme().fonts.small;
  const auto word = [&](const Rect& place, std::string_view text, std::string_view meaning) {
    if (place.width() <= 0) return;
    ui.text(place, text, colour::kFaint, Align::kLeft, small);
    if (ui.hovers(place)) ui.set_tooltip(meaning);
  };
  word({{at.name.min.x + ui.px(20), at.name.min.y}, at.name.max}, "partition",
       "Topic and number; the glyph is its state");
  word(at.leader, "leader", "The broker that accepts writes");
  word(at.epoch, "epoch", "Leader epoch: grows by one with each election");
  word({{at.squares.min.x, at.squares.min.y}, at.in_sync.max}, "in sync",
       "Replicas in the ISR, out of the assigned replicas");
  word(at.high_watermark, "HW",
       "The leader's high watermark: records below it are committed, and consumers may read them");
  word(at.log_end, "LEO", "The leader's log end offset: the next record gets it");
  word(at.state, "state", "Unhealthy partitions come first");
}

void draw_text_row(Ui& ui, const Rect& place, const PartitionRow& row,
                   const PartitionColumns& columns) {
  PartitionCells at = cells_of_partition(place, columns, ui.px(6));
  const HealthLook look = look_of(row);
  const auto cell = [&](const Rect& box, std::string_view text, Colour colour,
                        ImFont* font = nullptr) {
    if (box.width() > 0) ui.text(box, text, colour, Align::kLeft, font);
  };
  ui.brush.text(cut_left(at.name, ui.px(20)), look.glyph, look.colour, Align::kCentre);
  cell(at.name, row.name, colour::kText);
  cell(at.leader, row.leader ? "\u2605 " + row.leader_name : row.leader_name,
       row.leader ? colour::kSky : colour::kAlarm);
  ImFont* mono = ui.brush.theme().fonts.mono;
  cell(at.epoch, fmt::format("{}", row.leader_epoch.value()), colour::kText, mono);
  const float size = ui.px(8);
  for (int i = 0; i < std::min(row.assigned, 5) && at.squares.width() > size; ++i) {
    const Rect slot = cut_left(at.squares, size + ui.px(4));
    const float y = std::round(slot.centre().y - size / 2);
    const Rect box{{slot.min.x, y}, {slot.min.x + size, y + size}};
    if (i < row.in_sync) {
      ui.brush.fill(box, colour::kSky);
    } else {
      ui.brush.outline(box, colour::kFaint);
    }
  }
  cell(at.in_sync, in_sync_text(row), colour::kText);
  cell(at.high_watermark, offset_text(row.high_watermark), colour::kText, mono);
  cell(at.log_end, offset_text(row.log_end), colour::kText, mono);
  std::string state = look.state;
  if (row.behind > 0) state += ", slowest behind " + counted(row.behind, "record");
  cell(at.state, state, look.colour);
}

// Several lines: the row's words at the left, the replicas' logs at the right.
void draw_lanes_row(Ui& ui, const Rect& place, const PartitionRow& row, const ReplicasModel& logs) {
  Rect rest = inset(place, ui.px(3));
  Rect left = cut_left(rest, std::min(ui.px(240), rest.width() / 3));
  const HealthLook look = look_of(row);
  Rect first = cut_top(left, ui.px(17));
  ui.brush.text(cut_left(first, ui.px(20)), look.glyph, look.colour, Align::kCentre);
  ui.text(
      first,
      fmt::format("{}  \u2605 {}  epoch {}", row.name, row.leader_name, row.leader_epoch.value()),
      colour::kText);
  Rect second = cut_top(left, ui.px(17));
  cut_left(second, ui.px(20));
  ui.text(second,
          row.felt.empty() ? fmt::format("{} in sync, {}", in_sync_text(row), look.state)
                           : fmt::format("{}, {} in sync", look.state, in_sync_text(row)),
          look.colour, Align::kLeft, ui.brush.theme().fonts.small);
  cut_left(rest, ui.px(8));
  const float names = ui.px(34);
  const OffsetScale scale = scale_for(logs, rest.min.x + names, rest.max.x - ui.px(60), ui.px(5));
  const float height = ui.px(13);
  for (const ReplicaLane& lane : logs.lanes) {
    Rect line = cut_top(rest, height);
    const Colour ink = lane.down     ? colour::kAlarm
                       : lane.leads  ? colour::kSky
                       : lane.in_isr ? colour::kText
                                     : colour::kOrange;
    ui.text(cut_left(line, names), lane.name, ink, Align::kLeft, ui.brush.theme().fonts.small);
    const Rect end = cut_right(line, ui.px(56));
    ui.text(end, lane.known ? fmt::format("{}", lane.log_end.value()) : "-", colour::kFaint,
            Align::kRight, ui.brush.theme().fonts.small);
    draw_spans(ui, {{line.min.x, line.min.y + ui.px(3)}, {line.max.x, line.max.y - ui.px(1)}}, lane,
               scale, {.numbers = false, .synced = false});
  }
}

}  // namespace

float topics_row_height(const UiState& state, float scale, std::size_t replicas) {
  if (state.preset == Preset::kOverview) return 19 * scale;
  return (10 + 13 * static_cast<float>(std::clamp<std::size_t>(replicas, 3, 9))) * scale;
}

void draw_topics(Ui& ui, const Rect& area, const Shown& shown, const UiState& state, Actions& out) {
  const TopicsModel& model = shown.topics;
  const bool shares = state.preset == Preset::kOverview && !shown.groups.names.empty();
  Rect inside = draw_frame(ui, area,
                           {PanelId::kTopics, "Partitions", model.headline,
                            shares ? std::optional(PanelId::kGroups) : std::nullopt},
                           state, out);
  ui.brush.list().PushClipRect(inside.min, inside.max, true);
  const bool large = state.preset == Preset::kReplication;
  Rect head;
  if (!large) head = cut_top(inside, ui.px(18));
  const auto rows = static_cast<std::int64_t>(model.rows.size());
  const std::size_t replicas = shown.lanes.empty() ? 3 : shown.lanes.front().lanes.size();
  const float height = topics_row_height(state, ui.px(1), replicas);
  const auto fitting =
      std::max<std::int64_t>(1, static_cast<std::int64_t>(inside.height() / height));
  const std::int64_t first =
      std::clamp<std::int64_t>(state.scroll_topics, 0, std::max<std::int64_t>(0, rows - fitting));
  if (rows > fitting) {
    const Rect bar = cut_right(inside, ui.px(6));
    const float unit = bar.height() / static_cast<float>(rows);
    const float top = bar.min.y + unit * static_cast<float>(first);
    ui.brush.fill({{bar.min.x + ui.px(2), top},
                   {bar.max.x, top + std::max(ui.px(8), unit * static_cast<float>(fitting))}},
                  colour::kLine, 2);
  }
  const auto shown_rows = static_cast<std::size_t>(std::min(rows - first, fitting));
  const PartitionColumns columns =
      columns_of(ui, PartitionRows(model.rows).subspan(static_cast<std::size_t>(first), shown_rows),
                 inside.width());
  if (!large) draw_head(ui, {head.min, {inside.max.x, head.max.y}}, columns);
  if (rows == 0) ui.text(inside, "no topic has been created yet", colour::kFaint, Align::kCentre);
  for (std::int64_t i = first; i < std::min(rows, first + fitting); ++i) {
    const PartitionRow& row = model.rows[static_cast<std::size_t>(i)];
    const Rect place = cut_top(inside, height);
    if (shown.partition == row.ref) ui.brush.fill(place, colour::kSelected, 2);
    if (state.hover.partition == row.ref) mark_hovered(ui, place);
    if (ui.hovers(place)) out.emplace_back(action::HoverOver{{{}, row.leader, row.ref}});
    const auto lane = static_cast<std::size_t>(i - first);
    if (large && lane < shown.lanes.size()) {
      draw_lanes_row(ui, place, row, shown.lanes[lane]);
    } else {
      draw_text_row(ui, place, row, columns);
    }
    if (ui.thing("topics/" + row.name, place)) {
      out.emplace_back(action::PinPartition{row.ref});
    }
  }
  if (ui.hovers(area) && ui.pointer().wheel != 0) {
    const auto by = static_cast<std::int64_t>(ui.pointer().wheel);
    out.emplace_back(action::ScrollTopics{
        std::clamp<std::int64_t>(first - by, 0, std::max<std::int64_t>(0, rows - fitting))});
  }
  ui.brush.list().PopClipRect();
}

}  // namespace logarium::viz
