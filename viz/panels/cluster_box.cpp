#include "viz/panels/cluster_box.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>

namespace logarium::viz {
namespace {

// Smaller ones are tiles; design pixels.
constexpr float kBoxWidthMin = 74, kBoxHeightMin = 34;
constexpr float kLineHeight = 15;

void draw_square(Ui& ui, const Rect& box, ReplicaMark mark, bool shown) {
  switch (mark) {
    case ReplicaMark::kLeads:
      ui.brush.fill(box, colour::kSky);
      break;
    case ReplicaMark::kFollows:
      ui.brush.outline(box, colour::kSky, 1.5F);
      break;
    case ReplicaMark::kOutOfSync:
      ui.brush.outline(box, colour::kFaint);
      ui.brush.cross(box.centre(), 3, colour::kFaint, 1);
      break;
  }
  if (!shown) return;
  const float y = box.max.y + ui.px(3);
  ui.brush.line({box.min.x, y}, {box.max.x, y}, colour::kText, 2);
}

void draw_squares(Ui& ui, Rect area, const ServerBox& box, const Shown& shown, Actions& out) {
  const float size = ui.px(9);
  const float step = ui.px(14);
  const auto room = static_cast<std::size_t>(std::max(1.0F, area.width() / step));
  const bool all = box.replicas.size() <= room;
  const std::size_t count = all ? box.replicas.size() : (room > 3 ? room - 3 : 0);
  for (std::size_t i = 0; i < count; ++i) {
    const ReplicaSquare& square = box.replicas[i];
    const float x = area.min.x + ui.px(2) + static_cast<float>(i) * step;
    const float y = std::round(area.min.y + ui.px(1));
    const Rect place{{x, y}, {x + size, y + size}};
    draw_square(ui, place, square.mark, shown.partition == square.partition);
    const std::string name = shown.labels->partition(square.partition);
    const char* word = square.mark == ReplicaMark::kLeads     ? "leads "
                       : square.mark == ReplicaMark::kFollows ? "follows in sync "
                                                              : "is out of sync in ";
    if (ui.thing("cluster/" + box.title + "/" + name, place, box.title + " " + word + name)) {
      out.emplace_back(action::SelectPartition{square.partition});
    }
  }
  if (all) return;
  cut_left(area, static_cast<float>(count) * step + ui.px(2));
  ui.text({area.min, {area.max.x, area.min.y + ui.px(12)}},
          fmt::format("+{}", box.replicas.size() - count), colour::kFaint, Align::kLeft,
          ui.brush.theme().fonts.small);
}

// What the server is in the shown partition: what a reader looks for first.
struct Part {
  std::string text, brief;
  Colour colour = colour::kFaint;
  bool leads = false;
};
std::optional<Part> part_of(const Shown& shown, std::uint32_t node) {
  if (!shown.replicas) return std::nullopt;
  for (const ReplicaLane& lane : shown.replicas->lanes) {
    if (lane.node != node) continue;
    const std::string& name = shown.replicas->partition;
    if (lane.leads) return Part{"\u2605 leads " + name, "\u2605 leads", colour::kSky, true};
    if (shown.partition == kMetadataPartition)
      return Part{name + ": " + lane.role, lane.role,
                  lane.in_isr ? colour::kText : colour::kOrange};
    if (lane.in_isr) return Part{"\u25CF in sync in " + name, "\u25CF in sync", colour::kText};
    return Part{"\u25CB out of sync in " + name, "\u25CB out of sync", colour::kOrange};
  }
  return std::nullopt;
}

std::string tooltip_of_box(const ServerBox& box, const std::optional<Part>& part) {
  std::string out = box.about;
  if (box.controls) out += "; the active controller";
  return part ? out + "; " + part->text.substr(part->text.find(' ') + 1) : out;
}

// The frame of a box or tile, and what the mouse does on it.
void draw_ground(Ui& ui, const Rect& place, const ServerBox& box, const std::optional<Part>& part,
                 const UiState& state, Actions& out) {
  Brush& brush = ui.brush;
  const StateLook look = look_of_server(box.state);
  const bool selected = state.selection.node == box.node;
  brush.fill(place, colour::kRaised, 4);
  if (box.state == ServerState::kDown) {
    brush.hatch(inset(place, ui.px(2)), colour::with_alpha(colour::kVermillion, 46), 8);
  }
  const Colour border = box.state == ServerState::kWell ? colour::kFaint : look.colour;
  brush.outline(place, selected ? colour::kText : border, selected ? 3.0F : 1.5F, 4);
  if (state.hover.node == box.node) {
    brush.outline(inset(place, -ui.px(2)), colour::kYellow, 1.5F, 5);
  }
  if (ui.hovers(place)) out.emplace_back(action::HoverOver{{{}, box.node, {}}});
  if (ui.thing("cluster/" + box.title, place, tooltip_of_box(box, part))) {
    out.emplace_back(action::SelectNode{box.node});
  }
}

using Marks = std::vector<const LinkMark*>;

// Glyph and name; a line below it for the shown partition, one at the right for harmed links.
void draw_tile(Ui& ui, const Rect& place, const ServerBox& box, const std::optional<Part>& part,
               const Marks& marks) {
  ImFont* small = ui.brush.theme().fonts.small;
  const StateLook look = look_of_server(box.state);
  Rect inside = inset(place, ui.px(0.5F));
  if (!marks.empty()) {
    ui.brush.fill(inset(cut_right(inside, ui.px(3)), ui.px(0.5F)), colour::kAlarm);
  }
  if (part) {
    const float thick = part->leads ? 3.0F : 1.5F;
    ui.brush.fill({{inside.min.x + ui.px(2), place.max.y - ui.px(thick)},
                   {inside.max.x - ui.px(2), place.max.y}},
                  part->colour);
  }
  if (inside.height() < small->FontSize - ui.px(2)) return;
  // Where even that is too long the number stands alone.
  const bool numbered = box.title.find_first_of("0123456789") == 1;  // "b100"
  const std::string_view number = std::string_view(box.title).substr(numbered ? 1 : 0);
  const float glyph = ui.brush.width(look.glyph, small) + ui.px(1);
  const std::string_view name =
      ui.brush.fitting({box.title, number}, inside.width() - glyph, small);
  const float width = ui.brush.width(name, small);
  if (inside.width() < glyph + width) return;
  cut_left(inside, std::min(ui.px(4), (inside.width() - glyph - width) / 2));
  ui.brush.text(cut_left(inside, glyph), look.glyph, look.colour, Align::kLeft, small);
  ui.brush.text(inside, name, box.state == ServerState::kWell ? colour::kText : look.colour,
                Align::kLeft, small);
}

struct BoxLine {
  int rank = 0;  // the least stays longest
  std::string_view text;
  Colour colour = colour::kFaint;
};

// What has no room is left out, the most telling last.
std::vector<BoxLine> lines_of(Ui& ui, const ServerBox& box, const std::optional<Part>& part,
                              const Marks& marks, const Rect& inside) {
  const float width = inside.width();
  const auto room = static_cast<std::size_t>(inside.height() / ui.px(kLineHeight));
  ImFont* small = ui.brush.theme().fonts.small;
  const bool well = box.state == ServerState::kWell;
  // Where "crashed 940 ms ago" has no room, that it crashed.
  const std::string_view whole = box.doing;
  const std::string_view brief = whole.substr(0, whole.find_first_of("0123456789"));
  const std::string_view doing =
      box.state == ServerState::kDown ? ui.brush.fitting({whole, brief}, width, small) : whole;
  std::vector<BoxLine> lines;
  lines.push_back({well ? 3 : 0, doing, well ? colour::kFaint : look_of_server(box.state).colour});
  for (const LinkMark* mark : marks) lines.push_back({1, mark->text, colour::kAlarm});
  if (part) {
    const std::string_view text = ui.brush.fitting({part->text, part->brief}, width, small);
    lines.push_back({2, text, part->colour});
  }
  while (lines.size() > room) {
    lines.erase(std::max_element(lines.begin(), lines.end(),
                                 [](const auto& a, const auto& b) { return a.rank <= b.rank; }));
  }
  return lines;
}

}  // namespace

StateLook look_of_server(ServerState state) {
  switch (state) {
    case ServerState::kWell:
      return {"\u25CF", colour::kText};
    case ServerState::kStarting:
      return {"\u25D0", colour::kSky};
    case ServerState::kFenced:
      return {"\u25CC", colour::kOrange};
    case ServerState::kStopping:
      return {"\u25D1", colour::kYellow};
    case ServerState::kPaused:
      return {"\u25CB", colour::kOrange};
    case ServerState::kDown:
      return {"\u2715", colour::kAlarm};
  }
  return {"", colour::kText};
}

void draw_broker(Ui& ui, const ClusterPlaces& places, const ServerBox& box, const Shown& shown,
                 const UiState& state, Actions& out) {
  const Rect& place = places.boxes.at(box.node);
  const Marks marks = places.marks_of(box);
  const std::optional<Part> part = part_of(shown, box.node);
  draw_ground(ui, place, box, part, state, out);
  if (place.width() < ui.px(kBoxWidthMin) || place.height() < ui.px(kBoxHeightMin)) {
    draw_tile(ui, place, box, part, marks);
    return;
  }
  Brush& brush = ui.brush;
  ImFont* small = brush.theme().fonts.small;
  const StateLook look = look_of_server(box.state);
  Rect inside = inset(place, ui.px(4));
  Rect title = cut_top(inside, ui.px(17));
  brush.text(cut_left(title, ui.px(18)), look.glyph, look.colour);
  brush.text(cut_left(title, brush.width(box.title) + ui.px(8)), box.title, colour::kText);
  // The controller's star keeps its place; beside the name of a low box, trouble counts for more.
  const float rack = brush.width(box.rack, small) + ui.px(2);
  const bool low = inside.height() < ui.px(kLineHeight);
  const bool trouble = box.state != ServerState::kWell || !marks.empty();
  if (!box.rack.empty() && rack + ui.px(box.controls     ? 18
                                        : low && trouble ? 70
                                                         : 0) <=
                               title.width()) {
    brush.text(cut_right(title, rack), box.rack, colour::kFaint, Align::kRight, small);
    cut_right(title, std::min(ui.px(5), title.width()));
  }
  if (box.controls) {
    brush.text(title, brush.fitting({"\u2605 controller", "\u2605"}, title.width(), small),
               colour::kYellow, Align::kLeft, small);
  }
  if (box.zombie) {
    brush.text(title, brush.fitting({"zombie controller", "zombie", ""}, title.width(), small),
               colour::kOrange, Align::kLeft, small);
  }
  if (low && !box.controls && !box.zombie) {
    // No room for a line of its own: beside the name.
    cut_left(title, ui.px(4));
    const std::vector<BoxLine> lines =
        lines_of(ui, box, part, marks, {title.min, {title.max.x, title.min.y + ui.px(16)}});
    if (!lines.empty() && title.width() > ui.px(60)) {
      brush.text(title, lines.front().text, lines.front().colour, Align::kLeft, small);
    }
    return;
  }
  for (const BoxLine& line : lines_of(ui, box, part, marks, inside)) {
    ui.brush.text(cut_top(inside, ui.px(kLineHeight)), line.text, line.colour, Align::kLeft, small);
  }
  if (inside.height() >= ui.px(13)) draw_squares(ui, inside, box, shown, out);
}

}  // namespace logarium::viz
