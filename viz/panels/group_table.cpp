// The table of a consumer group's partitions: who has them and how far they are read.

#include <fmt/format.h>

#include <algorithm>

#include "viz/panels/group_parts.hpp"

namespace logarium::viz {
namespace {

struct TableCells {
  Rect name, owner, committed, position, end, lag, unread;
};

// Names get what they need, as far as the numbers leave room.
struct TableColumns {
  float name = 0, owner = 0, number = 0;
};
TableColumns columns_of(Ui& ui, const Rect& area, const GroupModel& group) {
  TableColumns out{ui.px(50), ui.px(42), 0};
  for (const GroupPartition& one : group.partitions) {
    out.name = std::max(out.name, ui.brush.width(one.name) + ui.px(8));
    out.owner = std::max(out.owner, ui.brush.width(one.owner_name) + ui.px(8));
  }
  out.name = std::min(out.name, area.width() * 0.3F);
  out.owner = std::min(out.owner, area.width() * 0.22F);
  const float rest = area.width() - out.name - out.owner - ui.px(8 + 110);
  out.number = std::clamp(rest / 4, ui.px(43), ui.px(64));
  return out;
}

TableCells cells_of_table(Ui& ui, Rect row, const TableColumns& columns) {
  TableCells out;
  out.name = cut_left(row, columns.name);
  out.owner = cut_left(row, columns.owner);
  const auto number = [&] {
    const Rect cell = cut_left(row, columns.number);
    return Rect{{cell.min.x + ui.px(4), cell.min.y}, cell.max};
  };
  out.committed = number();
  out.position = number();
  out.end = number();
  out.lag = number();
  cut_left(row, ui.px(8));
  out.unread = row;
  return out;
}

void draw_table_head(Ui& ui, const Rect& row, const TableColumns& columns) {
  const TableCells at = cells_of_table(ui, row, columns);
  ImFont* small = ui.brush.theme().fonts.small;
  const auto word = [&](const Rect& place, std::string_view text, Align align) {
    ui.text(place, text, colour::kFaint, align, small);
  };
  word(at.name, "partition", Align::kLeft);
  word(at.owner, "owner", Align::kLeft);
  word({{at.committed.min.x - ui.px(24), at.committed.min.y}, at.committed.max}, "committed",
       Align::kRight);
  word(at.position, "position", Align::kRight);
  word(at.end, "end", Align::kRight);
  word(at.lag, "lag", Align::kRight);
  word(at.unread, ui.brush.fitting({"without a reader", "no reader"}, at.unread.width(), small),
       Align::kLeft);
}

void draw_table_row(Ui& ui, const Rect& row, const TableColumns& columns,
                    const GroupPartition& one) {
  const TableCells at = cells_of_table(ui, row, columns);
  const auto number = [&](const Rect& place, std::optional<std::int64_t> value) {
    ui.text(place, value ? fmt::format("{}", *value) : "-", colour::kText, Align::kRight,
            ui.brush.theme().fonts.mono);
  };
  const auto offset = [](const std::optional<Offset>& value) {
    return value ? std::optional(value->value()) : std::nullopt;
  };
  ui.text(at.name, ui.brush.cut_in_middle(one.name, at.name.width() - ui.px(4)), colour::kText);
  ui.text(at.owner, ui.brush.cut_in_middle(one.owner_name, at.owner.width() - ui.px(4)),
          one.owner && !one.unread ? colour::kSky : colour::kAlarm);
  number(at.committed, offset(one.committed));
  number(at.position, offset(one.position));
  number(at.end, offset(one.end));
  number(at.lag, one.lag);
  if (one.unread) {
    ui.text(at.unread, "for " + how_long(*one.unread), colour::kAlarm);
  } else if (one.unread_in_all.ns > 0) {
    const std::string time = how_long(one.unread_in_all);
    const std::string plain = "in total: " + time;
    const std::string brief = "total: " + time;
    ui.text(at.unread, ui.brush.fitting({plain, brief}, at.unread.width()), colour::kFaint);
  }
}

}  // namespace

void draw_group_table(Ui& ui, const Rect& area, const GroupModel& group, const UiState& state,
                      Actions& out) {
  Rect inside = area;
  ui.brush.list().PushClipRect(inside.min, inside.max, true);
  const Rect bar = cut_right(inside, ui.px(6));
  const TableColumns columns = columns_of(ui, inside, group);
  draw_table_head(ui, cut_top(inside, ui.px(16)), columns);
  const float height = ui.px(18);
  const auto count = static_cast<std::int64_t>(group.partitions.size());
  const auto fitting =
      std::max<std::int64_t>(1, static_cast<std::int64_t>(inside.height() / height));
  const std::int64_t last = std::max<std::int64_t>(0, count - fitting);
  const std::int64_t first = std::clamp<std::int64_t>(state.scroll_group, 0, last);
  if (last > 0) {
    const float unit = bar.height() / static_cast<float>(count);
    const float top = bar.min.y + unit * static_cast<float>(first);
    ui.brush.fill({{bar.min.x + ui.px(2), top},
                   {bar.max.x, top + std::max(ui.px(8), unit * static_cast<float>(fitting))}},
                  colour::kLine, 2);
  }
  for (std::int64_t i = first; i < std::min(count, first + fitting); ++i) {
    const GroupPartition& one = group.partitions[static_cast<std::size_t>(i)];
    const Rect row = cut_top(inside, height);
    if (state.selection.partition == one.ref) ui.brush.fill(row, colour::kSelected, 2);
    if (state.hover.partition == one.ref) mark_hovered(ui, row);
    if (ui.hovers(row)) out.emplace_back(action::HoverOver{{{}, one.owner, one.ref}});
    draw_table_row(ui, row, columns, one);
    if (ui.thing("groups/row-" + one.name, row, words_of(one))) {
      out.emplace_back(action::SelectPartition{one.ref});
    }
  }
  if (ui.hovers(area) && ui.pointer().wheel != 0) {
    const auto by = static_cast<std::int64_t>(ui.pointer().wheel);
    out.emplace_back(action::ScrollGroup{std::clamp<std::int64_t>(first - by, 0, last)});
  }
  ui.brush.list().PopClipRect();
}

}  // namespace logarium::viz
