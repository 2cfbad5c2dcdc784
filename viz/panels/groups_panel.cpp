// The panel of consumer groups: who has which partition, how far it is read, and of a partition
// without a reader how that came about.

#include <fmt/format.h>

#include <algorithm>

#include "viz/model/axis.hpp"
#include "viz/panels/group_parts.hpp"
#include "viz/panels/told.hpp"

namespace logarium::viz {
namespace {

// What has not happened yet at the instant comes under a line of its own.
std::vector<ToldLine> story_of(const GroupModel& group, std::uint64_t now) {
  std::vector<ToldLine> out;
  const bool unread =
      std::any_of(group.partitions.begin(), group.partitions.end(),
                  [&](const GroupPartition& one) { return group.told == one.ref && one.unread; });
  if (group.told) {
    out.push_back({group.told_headline, unread ? Tone::kAlarm : Tone::kPlain, 0, {}});
  }
  bool later = false;
  for (const CauseLine& cause : group.story) {
    if (cause.event > now && !later) out.push_back({"after this instant:", Tone::kFaint, 0, {}});
    later = cause.event > now;
    out.push_back({fmt::format("{}  {}: {}", cause.time_text, cause.node_name, cause.text),
                   Tone::kCause,
                   cause.event,
                   {}});
  }
  for (const std::string& line : group.advice) out.push_back({line, Tone::kPlain, 0, {}});
  const bool said =
      std::find(group.advice.begin(), group.advice.end(), group.assembly) != group.advice.end();
  if (!group.assembly.empty() && !said) out.push_back({group.assembly, Tone::kFaint, 0, {}});
  return out;
}

void draw_story(Ui& ui, const Rect& area, const GroupModel& group, const UiState& state,
                Actions& out) {
  const auto line =
      draw_told(ui, area, story_of(group, state.event), {"groups", state.scroll_story}, state, out);
  if (line) out.emplace_back(action::ScrollStory{*line});
}

// A name for each group, to choose by.
void draw_names(Ui& ui, Rect row, const GroupsModel& model, Actions& out) {
  for (const auto& [ref, name] : model.names) {
    const float width = std::min(ui.brush.width(name) + ui.px(14), row.width());
    if (width < ui.px(20)) return;
    const bool on = model.shown && model.shown->ref == ref;
    if (ui.button("groups/name-" + name, inset(cut_left(row, width), ui.px(1)),
                  {name, "Shows this group", on})) {
      out.emplace_back(action::SelectGroup{ref});
    }
    cut_left(row, ui.px(4));
  }
}

void draw_group(Ui& ui, Rect inside, const GroupModel& group, const UiState& state, Actions& out) {
  const float gap = ui.px(10);
  draw_generations(ui, cut_bottom(inside, ui.px(kGenerationsHeight)), group, out);
  const float wanted = matrix_height(ui, group);
  const float below = inside.height() - wanted;
  const bool told = group.told.has_value();
  if (below > ui.px(110) || inside.height() > ui.px(380)) {
    const Rect matrix = cut_top(inside, std::min(wanted, inside.height() * 0.55F));
    draw_matrix(ui, matrix, group, state, out);
    cut_top(inside, ui.px(8));
    if (told || !group.assembly.empty()) {
      draw_story(ui, cut_right(inside, inside.width() * 0.4F), group, state, out);
      cut_right(inside, gap);
    }
    draw_group_table(ui, inside, group, state, out);
    return;
  }
  const bool chosen = told && group.told == state.selection.partition;
  const bool unread = std::any_of(group.partitions.begin(), group.partitions.end(),
                                  [](const GroupPartition& one) { return one.unread.has_value(); });
  if (told && (chosen || unread)) {
    draw_story(ui, cut_right(inside, inside.width() * 0.42F), group, state, out);
    cut_right(inside, gap);
  }
  draw_matrix(ui, inside, group, state, out);
}

// What the bar above spans.
void draw_times(Ui& ui, const Rect& area, Instant end, RunClock clock) {
  ImFont* small = ui.brush.theme().fonts.small;
  const TimeWindow whole{TimeAxis::kTime, 0, std::max<std::int64_t>(end.ns, 1)};
  for (const RulerTick& tick : make_ruler(whole, area.width(), ui.px(80), clock)) {
    const float x = area.min.x + tick.x;
    const Rect place{{x + ui.px(3), area.min.y}, {area.max.x, area.max.y}};
    if (ui.brush.width(tick.text, small) > place.width()) continue;
    ui.brush.line({x, area.min.y}, {x, area.min.y + ui.px(5)}, colour::kFaint);
    ui.brush.text(place, tick.text, colour::kFaint, Align::kLeft, small);
  }
}

}  // namespace

void draw_generations(Ui& ui, const Rect& area, const GroupModel& group, Actions& out) {
  ImFont* small = ui.brush.theme().fonts.small;
  Rect rest = area;
  cut_top(rest, ui.px(3));
  Rect times = cut_bottom(rest, ui.px(13));
  const float names = group_names_width(ui, area);
  Rect name = cut_left(rest, names);
  cut_left(times, names);
  cut_left(name, ui.px(3));
  ui.text(name, "generations", colour::kFaint, Align::kLeft, small);
  draw_times(ui, times, group.end, group.clock);
  const float width = rest.width();
  const float left = rest.min.x;
  ui.brush.fill(rest, colour::kBackground);
  float drawn = left;  // narrow ones that would lie on one another are drawn once
  std::size_t number = 0;
  for (const GenerationSpan& span : group.generations) {
    ++number;
    const Rect box{{left + span.from * width + 1, rest.min.y},
                   {left + span.to * width, rest.max.y}};
    if (span.kind == GenerationKind::kNobody || box.max.x < drawn + 1) continue;
    drawn = box.max.x;
    const bool stable = span.kind == GenerationKind::kStable;
    ui.brush.fill(box, colour::with_alpha(stable ? colour::kBlue : colour::kOrange, 170));
    if (!stable) ui.brush.hatch(box, colour::with_alpha(colour::kBackground, 150), 5);
    if (stable && ui.brush.width(span.text, small) + ui.px(4) < box.width()) {
      Rect label = box;
      cut_left(label, ui.px(3));
      ui.brush.text(label, span.text, colour::kText, Align::kLeft, small);
    }
    if (ui.thing(fmt::format("groups/generation-{}", number), box, span.detail)) {
      out.emplace_back(action::Scrub{TimeAxis::kEvents, static_cast<std::int64_t>(span.event)});
    }
  }
  const float now = left + group.now * width;
  ui.brush.line({now, area.min.y}, {now, rest.max.y + ui.px(2)}, colour::kText, 1.5F);
}

void draw_groups(Ui& ui, const Rect& area, const Shown& shown, const UiState& state, Actions& out) {
  const GroupsModel& model = shown.groups;
  const std::string title = model.shown ? "Group " + model.shown->name : "Consumer groups";
  const std::string headline = model.shown ? model.shown->headline : "";
  const bool shares = state.preset == Preset::kOverview;
  Rect inside = draw_frame(
      ui, area,
      {PanelId::kGroups, title, headline, shares ? std::optional(PanelId::kTopics) : std::nullopt},
      state, out);
  if (!model.shown) return ui.text(inside, model.remark, colour::kFaint, Align::kCentre);
  ui.brush.list().PushClipRect(inside.min, inside.max, true);
  if (model.names.size() > 1) draw_names(ui, cut_top(inside, ui.px(20)), model, out);
  draw_group(ui, inside, *model.shown, state, out);
  ui.brush.list().PopClipRect();
}

}  // namespace logarium::viz
