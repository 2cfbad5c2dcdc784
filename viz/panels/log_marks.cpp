#include "viz/panels/log_marks.hpp"

#include <algorithm>
#include <cmath>

#include "viz/panels/terms.hpp"

namespace logarium::viz {
namespace {

Colour bracket_colour(BracketState state) {
  switch (state) {
    case BracketState::kOpen:
      return colour::kOrange;
    case BracketState::kHanging:
      return colour::kAlarm;
    case BracketState::kCommitted:
      return colour::kGreen;
    case BracketState::kAborted:
      return colour::kPink;
  }
  return colour::kFaint;
}

void name_bracket(Ui& ui, Rect box, const Bracket& bracket) {
  ImFont* small = ui.brush.theme().fonts.small;
  const std::string text = bracket.name + (bracket.state == BracketState::kHanging ? " hangs" : "");
  const float width = ui.brush.width(text, small) + ui.px(6);
  if (box.height() < ui.brush.line_height(small) || width + ui.px(18) > box.width()) return;
  cut_left(box, ui.px(6));
  const Rect plate = cut_left(box, width);
  ui.brush.fill(plate, colour::kPanel, 2);
  ui.brush.text(plate, text, bracket.open() ? bracket_colour(bracket.state) : colour::kFaint,
                Align::kCentre, small);
}

}  // namespace

void draw_bracket(Ui& ui, const Rect& box, BracketState state) {
  const Colour ink = bracket_colour(state);
  const float y = std::round(box.centre().y);
  const float left = box.min.x + ui.px(1);
  const ImVec2 end{std::max(box.centre().x, box.max.x - ui.px(6)), y};
  const float thickness = state == BracketState::kHanging ? 3 : 1.5F;
  ui.brush.line({left, box.min.y}, {left, y}, ink, thickness);
  ui.brush.line({left, y}, end, ink, thickness);
  const float radius = box.width() < ui.px(8) ? 2 : 3.5F;
  if (state == BracketState::kCommitted) return ui.brush.dot(end, radius, ink);
  if (state == BracketState::kAborted) return ui.brush.cross(end, 3, ink, 2);
  ui.brush.list().AddTriangleFilled({end.x, y - ui.px(4)}, {end.x + ui.px(6), y},
                                    {end.x, y + ui.px(4)}, ink);
}

void draw_brackets(Ui& ui, const Rect& area, const ReplicaLane& lane, const OffsetScale& scale) {
  if (area.height() < ui.px(3)) return;
  const auto in_sight = [&](const Bracket& one) { return one.to.value() > scale.from; };
  int rows = 1;
  for (const Bracket& one : lane.brackets) {
    if (in_sight(one)) rows = std::max(rows, one.row + 1);
  }
  // Those that find no room share the last row.
  rows = std::clamp(static_cast<int>(area.height() / ui.px(4)), 1, rows);
  const float height = std::floor(std::min(area.height() / static_cast<float>(rows), ui.px(15)));
  for (const Bracket& one : lane.brackets) {
    if (!in_sight(one)) continue;
    const float top = area.min.y + height * static_cast<float>(std::min(one.row, rows - 1));
    const Rect box{{scale.x(std::max(one.from.value(), scale.from)), top},
                   {scale.x(one.to.value()), top + height}};
    draw_bracket(ui, box, one.state);
    if (one.row < rows) name_bracket(ui, box, one);
    const Rect near{{box.min.x - ui.px(2), top}, {box.max.x + ui.px(2), box.max.y}};
    if (ui.hovers(near)) ui.set_tooltip("Transaction of " + one.detail);
  }
}

void draw_hold(Ui& ui, Rect area, const HoldWords& hold) {
  ImFont* small = ui.brush.theme().fonts.small;
  if (hold.who.empty()) {
    return ui.text(area, "No transaction holds back the LSO.", colour::kFaint, Align::kLeft, small);
  }
  const Rect whole = area;
  const Colour ink = hold.hangs ? colour::kAlarm : colour::kText;
  if (area.height() < 2 * ui.brush.line_height(small)) {
    ui.text(area, hold.brief, ink, Align::kLeft, small);
  } else {
    const Rect first = cut_top(area, area.height() / 2);
    ui.text(first, ui.brush.fitting({hold.who, hold.brief}, area.width(), small), ink, Align::kLeft,
            small);
    ui.text(area, hold.why, ink, Align::kLeft, small);
  }
  static_cast<void>(
      ui.thing("replicas/hold", whole, hold.who + " " + hold.why + "\n\n" + help_for("LSO")));
}

void draw_whole_log(Ui& ui, Rect line, const ReplicaLane& lane, const OffsetScale& shown) {
  ImFont* small = ui.brush.theme().fonts.small;
  static_cast<void>(ui.thing("replicas/whole", line,
                             lane.name + " " + lane.cleaning +
                                 ". Striped: compaction kept the newest record of each key. The "
                                 "frame is the part that the lanes show."));
  ui.text(cut_left(line, shown.left - line.min.x), "whole log of " + lane.name, colour::kFaint,
          Align::kLeft, small);
  const Rect bar = inset(cut_left(line, line.width() * 0.4F), ui.px(3));
  const OffsetScale whole{lane.log_start.value(), lane.log_end.value(), bar.min.x, bar.max.x};
  if (whole.from >= whole.to) return;
  draw_spans(ui, bar, lane, whole, {.numbers = false});
  const float from = whole.x(std::clamp(shown.from, whole.from, whole.to));
  ui.brush.outline({{from - ui.px(1), line.min.y}, {bar.max.x + ui.px(2), line.max.y}},
                   colour::kFaint);
  cut_left(line, ui.px(8));
  ui.text(line, lane.cleaning, colour::kText, Align::kLeft, small);
}

}  // namespace logarium::viz
