// The events around the instant, one line of plain words each, as far as the filter lets them
// through; below, what the shown event changed.

#include <fmt/format.h>
#include <imgui.h>

#include <algorithm>
#include <cfloat>
#include <cmath>
#include <cstring>

#include "viz/panels/detail.hpp"
#include "viz/panels/looks.hpp"
#include "viz/panels/rows.hpp"
#include "viz/panels/shown.hpp"

namespace logarium::viz {
namespace {

// Dear ImGui's input in the box; it has the keyboard while state.filtering.
void draw_input(Ui& ui, const Rect& box, const UiState& state, Actions& out) {
  std::array<char, 512> text{};
  std::memcpy(text.data(), state.filter.data(), std::min(state.filter.size(), text.size() - 1));
  ImGui::SetCursorScreenPos(box.min);
  ImGui::PushItemWidth(box.width());
  if (state.filtering && !ImGui::IsAnyItemActive()) ImGui::SetKeyboardFocusHere();
  constexpr ImGuiInputTextFlags kFlags = ImGuiInputTextFlags_AutoSelectAll;
  if (ImGui::InputTextWithHint("##filter", "filter: kind=ELECT part=orders-0 t>+12.4   (/)",
                               text.data(), text.size(), kFlags)) {
    out.emplace_back(action::SetFilter{text.data()});
  }
  if (ImGui::IsItemActivated() && !state.filtering) out.emplace_back(action::EditFilter{true});
  if (ImGui::IsItemDeactivated()) out.emplace_back(action::EditFilter{false});
  ImGui::PopItemWidth();
  static_cast<void>(ui.thing("events/filter", box, "Which events are listed; / to type"));
}

// What would be right, in as many lines as it takes; takes them off the top.
void draw_error(Ui& ui, Rect& inside, const FilterError& error) {
  std::string text = "\u25B2 " + error.message;
  if (!error.suggestion.empty()) text += "; did you mean " + error.suggestion + "?";
  ImFont* small = ui.brush.theme().fonts.small;
  const float line = std::round(small->FontSize * 1.25F);
  const ImVec2 size = small->CalcTextSizeA(small->FontSize, FLT_MAX, inside.width(), text.data(),
                                           text.data() + text.size());
  const float lines = std::clamp(std::ceil(size.y / small->FontSize - 0.1F), 1.0F, 3.0F);
  const Rect place = cut_top(inside, lines * line + ui.px(2));
  ui.brush.paragraph(place, text, colour::kAlarm, small);
}

// As wide as what stands in them, so that numbers never touch; in a narrow panel the words of an
// event come before its kind, which its shape tells, too.
struct EventColumns {
  float time = 0, kind = 0, node = 0;
};

EventColumns columns_of(Ui& ui, const EventsModel& model, float width) {
  const auto& fonts = ui.brush.theme().fonts;
  EventColumns out;
  for (const EventRow& row : model.rows) {
    out.time = std::max(out.time, ui.brush.width(row.time_text, fonts.mono));
    out.kind = std::max(out.kind, ui.brush.width(row.kind_text, fonts.small));
    out.node = std::max(out.node, ui.brush.width(row.node_name));
  }
  const float gap = ui.px(8);
  out.time += gap;
  out.kind += gap;
  out.node = std::min(out.node, ui.px(70)) + gap;
  const float text = ui.px(150);
  if (out.time + out.kind + out.node + text > width) out.kind = 0;
  if (out.time + out.node + text > width) out.time = 0;
  return out;
}

// All that the event tells, the most telling first.
std::string tooltip_of_row(const EventRow& row, const Labels& labels) {
  constexpr std::size_t kNotes = 12;
  std::string out = fmt::format("event {}, {}, on {}", row.event, labels.clock().exact(row.time),
                                labels.what(row.node));
  if (row.notes.empty()) return out + ": " + row.text;
  for (std::size_t i = 0; i < std::min(row.notes.size(), kNotes); ++i) out += "\n" + row.notes[i];
  if (row.notes.size() > kNotes) out += fmt::format("\nand {} more", row.notes.size() - kNotes);
  return out;
}

void draw_row(Ui& ui, const Rect& place, const EventRow& row, const EventColumns& columns,
              const Shown& shown, const UiState& state, Actions& out) {
  if (state.hover.event == row.event) mark_hovered(ui, place);
  Rect rest = place;
  cut_left(rest, ui.px(3));
  const EventLook look = look_of(row.kind);
  const auto& fonts = ui.brush.theme().fonts;
  const bool past = row.event <= state.event;
  if (columns.time > 0) {
    ui.text(cut_left(rest, columns.time), row.time_text, colour::kFaint, Align::kLeft, fonts.mono);
  }
  const Rect mark = cut_left(rest, ui.px(14));
  draw_shape(ui.brush, {mark.min.x + ui.px(5), mark.centre().y}, 4, look);
  if (columns.kind > 0) {
    ui.text(cut_left(rest, columns.kind), row.kind_text,
            row.notable || past ? colour::kText : colour::kFaint, Align::kLeft, fonts.small);
  }
  Rect node = cut_left(rest, columns.node);
  cut_right(node, ui.px(6));
  ui.text(node, row.node_name, state.hover.node == row.node ? colour::kYellow : colour::kFaint);
  ui.text(rest, row.violation ? "\u25B2 " + row.text : row.text,
          row.violation ? colour::kAlarm
          : past        ? colour::kText
                        : colour::kFaint);
  if (ui.hovers(place)) {
    Hover over{row.event, row.node, {}};
    if (!row.partitions.empty()) over.partition = row.partitions.front();
    out.emplace_back(action::HoverOver{over});
    ui.set_tooltip(tooltip_of_row(row, *shown.labels));
  }
  if (ui.thing(fmt::format("events/{}", row.event), place)) {
    out.emplace_back(action::Seek{row.event, row.time});
    out.emplace_back(action::SelectNode{row.node});
    out.emplace_back(action::SelectTold{row.event});
  }
}

void draw_rows(Ui& ui, Rect area, const Shown& shown, const UiState& state, Actions& out) {
  const EventsModel& model = shown.events;
  const float height = ui.px(kEventRowHeight);
  const auto fitting = static_cast<std::size_t>(std::max(1.0F, area.height() / height));
  const std::size_t current = model.current.value_or(0);
  // The shown event stands a little below the middle, so that what led to it is seen.
  const std::size_t above = fitting * 3 / 5;
  std::size_t first = current > above ? current - above : 0;
  if (model.rows.size() > fitting) first = std::min(first, model.rows.size() - fitting);
  if (model.rows.size() <= fitting) first = 0;
  if (model.rows.empty()) {
    ui.text(cut_top(area, height),
            model.more_before || model.more_after ? "no such event near this instant"
                                                  : "no events match the filter",
            colour::kFaint);
  }
  const EventColumns columns = columns_of(ui, model, area.width());
  // An event that the filter hides lies between two rows.
  const auto here = [&](float y) {
    ui.brush.line({area.min.x, y}, {area.max.x, y}, colour::kSky, 1.5F);
  };
  if (!model.anchor_passes && !model.current && state.event > 0) here(area.min.y + ui.px(1));
  for (std::size_t i = first; i < std::min(first + fitting, model.rows.size()); ++i) {
    const Rect place = cut_top(area, height);
    const bool at = model.current == i;
    if (at && model.anchor_passes) {
      ui.brush.fill(place, colour::kSelected, 2);
      ui.brush.fill({place.min, {place.min.x + ui.px(2), place.max.y}}, colour::kSky);
    }
    draw_row(ui, place, model.rows[i], columns, shown, state, out);
    if (at && !model.anchor_passes) here(place.max.y);
  }
}

}  // namespace

std::size_t event_rows_in(const Rect& area, float s) {
  return static_cast<std::size_t>(std::max(1.0F, area.height() / (kEventRowHeight * s))) + 2;
}

void draw_events(Ui& ui, const Rect& area, const Shown& shown, const UiState& state, Actions& out) {
  Rect inside =
      draw_frame(ui, area, {PanelId::kEvents, "Events", shown.events.headline}, state, out);
  ui.brush.list().PushClipRect(inside.min, inside.max, true);
  Rect line = cut_top(inside, ui.px(22));
  const Rect kinds = inset(cut_right(line, ui.px(64)), ui.px(1));
  cut_right(line, ui.px(4));
  const std::string tip = tooltip_of(Command::kRoutine);
  if (ui.button("events/routine", kinds, {"all kinds", tip, state.routine})) {
    out.emplace_back(action::Do{Command::kRoutine});
  }
  draw_input(ui, line, state, out);
  if (shown.filter_error) draw_error(ui, inside, *shown.filter_error);
  cut_top(inside, ui.px(3));
  const float detail =
      shown.detail ? detail_height(*shown.detail, inside.height(), ui.px(1)) : 0.0F;
  if (detail > 0) {
    const DetailLook look{.hidden = !shown.events.anchor_passes};
    draw_detail(ui, cut_bottom(inside, detail), *shown.detail, look, state, out);
  }
  draw_rows(ui, inside, shown, state, out);
  if (ui.hovers(inside) && ui.pointer().wheel != 0) {
    out.emplace_back(
        action::Do{ui.pointer().wheel > 0 ? Command::kStepBack : Command::kStepForward});
  }
  ui.brush.list().PopClipRect();
}

}  // namespace logarium::viz
