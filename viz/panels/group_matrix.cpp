// The matrix of a consumer group: members and the partitions that they have, give up and get.

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "viz/panels/group_parts.hpp"

namespace logarium::viz {
namespace {

constexpr float kMatrixHead = 15;  // design pixels
constexpr float kMatrixRow = 18;
constexpr float kMatrixRowMin = 11;
constexpr float kMatrixLag = 14;
constexpr float kColumnMin = 6;
constexpr float kColumnMax = 96;

// Which members have a row: all, or those in trouble and as many others as fit.
std::vector<std::size_t> rows_of(const GroupModel& group, std::size_t fitting) {
  std::vector<std::size_t> out;
  if (group.members.size() <= fitting) {
    for (std::size_t i = 0; i < group.members.size(); ++i) out.push_back(i);
    return out;
  }
  for (const bool troubled : {true, false}) {
    for (std::size_t i = 0; i < group.members.size() && out.size() + 1 < fitting; ++i) {
      if (group.members[i].troubled == troubled) out.push_back(i);
    }
  }
  std::sort(out.begin(), out.end());
  return out;
}

class Matrix {
 public:
  Matrix(Ui& ui, const Rect& area, const GroupModel& group, const UiState& state, Actions& out)
      : ui_(ui),
        group_(group),
        state_(state),
        out_(out),
        small_(ui.brush.theme().fonts.small),
        top_(area.min.y) {
    Rect rest = area;
    names_ = cut_left(rest, group_names_width(ui, rest));
    for (const GroupMember& one : group.members) {
      name_width_ = std::max(name_width_, ui.brush.width(one.name) + ui.px(6));
    }
    name_width_ = std::min(name_width_, names_.width() * 0.5F);
    cells_ = rest;
    const auto count = static_cast<float>(std::max<std::size_t>(group.partitions.size(), 1));
    width_ = std::clamp(rest.width() / count, ui.px(kColumnMin), ui.px(kColumnMax));
    columns_ = std::min(group.partitions.size(), static_cast<std::size_t>(rest.width() / width_));
  }

  void draw() {
    const float below = ui_.px(kMatrixRow + kMatrixLag);  // those without a reader, and the lag
    head(slice(ui_.px(kMatrixHead)));
    const float room = cells_.max.y - top_ - below;
    const auto fitting =
        std::max<std::size_t>(1, static_cast<std::size_t>(room / ui_.px(kMatrixRowMin)));
    const std::vector<std::size_t> rows = rows_of(group_, fitting);
    const bool cut = rows.size() < group_.members.size();
    const auto lines = static_cast<float>(rows.size() + (cut ? 1 : 0));
    const float height = std::floor(std::min(ui_.px(kMatrixRow), room / std::max(lines, 1.0F)));
    for (const std::size_t row : rows) member(slice(height), row);
    if (cut) {
      const std::size_t more = group_.members.size() - rows.size();
      ui_.text(left_of(slice(height)),
               fmt::format("and {}", counted(static_cast<std::int64_t>(more), "member")),
               colour::kFaint, Align::kLeft, small_);
    }
    nobody(slice(ui_.px(kMatrixRow)));
    lag(slice(ui_.px(kMatrixLag)));
    columns();
  }

 private:
  // The next stripe from the top, over names and cells.
  Rect slice(float height) {
    const Rect out{{names_.min.x, top_}, {cells_.max.x, top_ + height}};
    top_ += height;
    return out;
  }
  [[nodiscard]] Rect left_of(const Rect& row) const {
    return {row.min, {names_.max.x - ui_.px(6), row.max.y}};
  }
  [[nodiscard]] Rect cell(const Rect& row, std::size_t column) const {
    const float x = cells_.min.x + width_ * static_cast<float>(column);
    return {{std::round(x), row.min.y}, {std::round(x + width_), row.max.y}};
  }

  void head(const Rect& row) {
    for (std::size_t i = 0; i < columns_; ++i) {
      const GroupPartition& one = group_.partitions[i];
      const Rect place = cell(row, i);
      const std::string number = one.name.substr(one.name.rfind('-') + 1);
      const float room = place.width() - ui_.px(2);
      const std::string& text = ui_.brush.width(one.name, small_) <= room ? one.name : number;
      if (ui_.brush.width(text, small_) > room) continue;
      ui_.brush.text(place, text, colour::kFaint, Align::kCentre, small_);
    }
    if (columns_ < group_.partitions.size()) {
      ui_.text(left_of(row),
               fmt::format("{} of {} partitions, worst first", columns_, group_.partitions.size()),
               colour::kFaint, Align::kLeft, small_);
    }
  }

  void member(const Rect& row, std::size_t number) {
    const GroupMember& one = group_.members[number];
    ui_.brush.line({cells_.min.x, row.max.y}, {cells_.max.x, row.max.y}, colour::kLine);
    if (state_.selection.node == one.node) ui_.brush.fill(left_of(row), colour::kSelected, 2);
    if (state_.hover.node == one.node) mark_hovered(ui_, left_of(row));
    Rect name = left_of(row);
    cut_left(name, ui_.px(3));
    const Rect first = cut_left(name, std::max(name_width_, ui_.px(28)));
    const std::string shown = ui_.brush.cut_in_middle(one.name, first.width() - ui_.px(4));
    ui_.text(first, shown, one.troubled ? colour::kAlarm : colour::kText, Align::kLeft,
             row.height() < ui_.px(15) ? small_ : nullptr);
    const std::string_view doing = ui_.brush.fitting({one.doing, one.brief}, name.width(), small_);
    ui_.text(name, doing, one.troubled ? colour::kAlarm : colour::kFaint, Align::kLeft, small_);
    if (ui_.hovers(left_of(row))) out_.emplace_back(action::HoverOver{{{}, one.node, {}}});
    if (ui_.thing("groups/" + one.name, left_of(row), one.name + ": " + one.doing)) {
      out_.emplace_back(action::SelectNode{one.node});
    }
    for (std::size_t i = 0; i < columns_; ++i) {
      for (const GroupCell& each : group_.partitions[i].cells) {
        if (each.member == number) owned(cell(row, i), each.state);
      }
    }
  }
  void owned(const Rect& place, CellState state) {
    const Rect box = inset(place, place.width() > ui_.px(9) ? ui_.px(1.5F) : ui_.px(0.5F));
    const char* sign = "";
    switch (state) {
      case CellState::kOwned:
        ui_.brush.fill(box, colour::kBlue, 2);
        break;
      case CellState::kLeaving:
        ui_.brush.fill(box, colour::with_alpha(colour::kBlue, 90), 2);
        ui_.brush.hatch(box, colour::with_alpha(colour::kOrange, 150), 6);
        sign = "\u2212";
        break;
      case CellState::kComing:
        ui_.brush.outline(box, colour::kGreen, 1.5F, 2);
        sign = "+";
        break;
      case CellState::kOutdated:
        ui_.brush.fill(box, colour::with_alpha(colour::kVermillion, 90), 2);
        ui_.brush.hatch(box, colour::kVermillion, 5);
        break;
      case CellState::kSilent:
        ui_.brush.fill(box, colour::kVermillion, 2);
        sign = "!";
        break;
    }
    if (place.width() >= ui_.px(14) && place.height() >= ui_.px(12) && *sign != '\0') {
      ui_.brush.text(box, sign, colour::kText, Align::kCentre);
    }
  }

  void nobody(const Rect& row) {
    const auto unread =
        std::count_if(group_.partitions.begin(), group_.partitions.end(),
                      [](const GroupPartition& one) { return one.unread.has_value(); });
    Rect name = left_of(row);
    cut_left(name, ui_.px(3));
    ui_.text(name, unread == 0 ? "reads stalled: none" : fmt::format("reads stalled: {}", unread),
             unread == 0 ? colour::kFaint : colour::kAlarm);
    for (std::size_t i = 0; i < columns_; ++i) {
      const GroupPartition& one = group_.partitions[i];
      if (!one.unread) continue;
      const Rect box = inset(cell(row, i), ui_.px(1));
      ui_.brush.outline(box, colour::kAlarm, 1.5F, 2);
      const std::string text = how_long(*one.unread);
      if (ui_.brush.width(text, small_) <= box.width() - ui_.px(2)) {
        ui_.brush.text(box, text, colour::kAlarm, Align::kCentre, small_);
      } else {
        ui_.brush.cross(box.centre(), std::min(box.width(), box.height()) / 4, colour::kAlarm);
      }
    }
  }

  void lag(const Rect& row) {
    std::int64_t most = 0;
    for (const GroupPartition& one : group_.partitions) most = std::max(most, one.lag.value_or(0));
    Rect name = left_of(row);
    cut_left(name, ui_.px(3));
    ui_.text(name, fmt::format("lag, up to {}", most), colour::kFaint, Align::kLeft, small_);
    for (std::size_t i = 0; i < columns_ && most > 0; ++i) {
      const std::int64_t lag = group_.partitions[i].lag.value_or(0);
      if (lag == 0) continue;
      const Rect box = inset(cell(row, i), ui_.px(1));
      const float part = static_cast<float>(lag) / static_cast<float>(most);
      const float height = std::max(1.0F, std::round(part * box.height()));
      ui_.brush.fill({{box.min.x, box.max.y - height}, box.max}, colour::kOrange);
    }
  }

  // Each column is one thing, from its head to its lag.
  void columns() {
    const Rect whole{{cells_.min.x, cells_.min.y}, {cells_.max.x, top_}};
    for (std::size_t i = 0; i < columns_; ++i) {
      const GroupPartition& one = group_.partitions[i];
      const Rect place = cell(whole, i);
      if (group_.told == one.ref && one.ref == state_.selection.partition) {
        ui_.brush.outline(place, colour::kText, 1, 2);
      }
      if (state_.hover.partition == one.ref) {
        ui_.brush.fill(place, colour::with_alpha(colour::kYellow, 24), 2);
      }
      if (ui_.hovers(place)) out_.emplace_back(action::HoverOver{{{}, one.owner, one.ref}});
      if (ui_.thing("groups/" + one.name, place, words_of(one))) {
        out_.emplace_back(action::SelectPartition{one.ref});
      }
    }
  }

  Ui& ui_;
  const GroupModel& group_;
  const UiState& state_;
  Actions& out_;
  ImFont* small_;
  Rect names_, cells_;
  float name_width_ = 0;
  float width_ = 0;
  std::size_t columns_ = 0;
  float top_ = 0;  // of the next stripe
};

}  // namespace

std::string words_of(const GroupPartition& partition) {
  const auto number = [](std::string_view name, const std::optional<Offset>& offset) {
    return offset ? fmt::format(", {} {}", name, offset->value()) : std::string();
  };
  std::string out = partition.name + ": ";
  out += partition.owner_name + " owns it";
  if (partition.unread) out += ", reads stalled for " + how_long(*partition.unread);
  out += number("committed", partition.committed) + number("position", partition.position) +
         number("end", partition.end);
  if (partition.lag) out += fmt::format(", lag {}", *partition.lag);
  if (partition.unread_in_all.ns > 0) {
    out += fmt::format("; without a reader for {} in total", how_long(partition.unread_in_all));
  }
  return out;
}

float group_names_width(const Ui& ui, const Rect& area) {
  return std::min(ui.px(190), area.width() * 0.34F);
}

float matrix_height(Ui& ui, const GroupModel& group) {
  return ui.px(kMatrixHead + kMatrixRow * static_cast<float>(group.members.size() + 1) +
               kMatrixLag);
}

void draw_matrix(Ui& ui, const Rect& area, const GroupModel& group, const UiState& state,
                 Actions& out) {
  ui.brush.list().PushClipRect(area.min, area.max, true);
  Matrix(ui, area, group, state, out).draw();
  ui.brush.list().PopClipRect();
}

}  // namespace logarium::viz
