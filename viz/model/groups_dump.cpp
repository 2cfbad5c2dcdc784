// A consumer group as text: columns as wide as the longest name in them, by letters.

#include <fmt/format.h>

#include <algorithm>

#include "viz/model/groups.hpp"

namespace logarium::viz {
namespace {

std::size_t letters_of(std::string_view text) {
  return static_cast<std::size_t>(std::count_if(text.begin(), text.end(), [](char one) {
    return (static_cast<unsigned char>(one) & 0xC0U) != 0x80U;
  }));
}
template <class Rows, class Name>
std::size_t width_of(const Rows& rows, Name Rows::value_type::*name, std::size_t least) {
  for (const auto& one : rows) least = std::max(least, letters_of(one.*name));
  return least;
}

std::string number(const std::optional<Offset>& offset) {
  return offset ? fmt::format("{}", offset->value()) : "-";
}

std::string marks_of(const GroupModel& group, const GroupPartition& partition) {
  static constexpr std::string_view kWords[] = {
      "", "gives it up", "gets it", "is out and does not know it", "has it and is silent"};
  std::string out;
  for (const GroupCell& cell : partition.cells) {
    const std::string_view word = kWords[static_cast<std::size_t>(cell.state)];
    if (word.empty()) continue;
    out += fmt::format("{}{} {}", out.empty() ? "" : ", ", group.members[cell.member].name, word);
  }
  return out;
}

// "for 38 s, 44 s in total; w3 has it and is silent".
std::string without_reader(const GroupModel& group, const GroupPartition& one) {
  std::string out = one.unread ? "for " + how_long(*one.unread) : "";
  if (one.unread_in_all.ns > 0) {
    out += fmt::format("{}{} in total", out.empty() ? "" : ", ", how_long(one.unread_in_all));
  }
  const std::string marks = marks_of(group, one);
  return out + (out.empty() || marks.empty() ? "" : "; ") + marks;
}

void dump_partitions(std::string& out, const GroupModel& group) {
  if (group.partitions.empty()) return;
  const std::size_t name = width_of(group.partitions, &GroupPartition::name, 18);
  const std::size_t owner = width_of(group.partitions, &GroupPartition::owner_name, 8);
  const auto row = [&](const auto&... cells) {
    const std::string line = fmt::format("{:<{}} {:<{}} {:>10} {:>10} {:>10} {:>8}  {}", cells...);
    out += line.substr(0, line.find_last_not_of(' ') + 1) + "\n";
  };
  row("partition", name, "owner", owner, "committed", "position", "end", "lag", "without a reader");
  for (const GroupPartition& one : group.partitions) {
    row(one.name, name, one.owner_name, owner, number(one.committed), number(one.position),
        number(one.end), one.lag ? fmt::format("{}", *one.lag) : "-", without_reader(group, one));
  }
}

void dump_group(std::string& out, const GroupModel& group) {
  out += fmt::format("group {}: {}\n", group.name, group.headline);
  const std::size_t member = width_of(group.members, &GroupMember::name, 6);
  for (const GroupMember& one : group.members) {
    out += fmt::format("  {:<{}} {}\n", one.name, member, one.doing);
  }
  if (!group.assembly.empty()) out += group.assembly + "\n";
  dump_partitions(out, group);
  if (group.told_headline.empty()) return;
  out += group.told_headline + "\n";
  const std::size_t node = width_of(group.story, &CauseLine::node_name, 8);
  for (const CauseLine& line : group.story) {
    out += fmt::format("  {:>9}  {:<6} {:<{}} {}\n", line.event, line.time_text, line.node_name,
                       node, line.text);
  }
  for (const std::string& line : group.advice) out += "  " + line + "\n";
}

}  // namespace

std::string dump(const GroupsModel& model) {
  if (!model.shown) return model.remark + "\n";
  std::string out;
  dump_group(out, *model.shown);
  if (model.names.size() > 1) {
    out += "groups of this run:";
    for (const auto& [ref, name] : model.names) out += " " + name;
    out += "\n";
  }
  return out;
}

}  // namespace logarium::viz
