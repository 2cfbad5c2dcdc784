#include "sim/explore/fault_words.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <variant>

#include "engine/base/note_host.hpp"
#include "sim/world/types.hpp"

namespace logarium::explore {
namespace {

const note::FaultSide* side_in(const trace::Event& event) {
  for (const Note& note : event.notes) {
    if (const auto* side = note.get_if<note::FaultSide>()) return side;
  }
  return nullptr;
}

std::string some_nodes(const std::vector<std::string>& nodes) {
  if (nodes.empty()) return "all nodes";
  if (nodes.size() <= 2) return fmt::format("{}", fmt::join(nodes, ", "));
  return fmt::format("{} nodes", nodes.size());
}

}  // namespace

void FaultNodes::add(const std::string& node, const trace::Event& event) {
  all.push_back(node);
  const note::FaultSide* side = side_in(event);
  if (side == nullptr) return;
  one_way = side->one_way;
  if (side->side != note::LinkSide::kTo) from.push_back(node);
  if (side->side != note::LinkSide::kFrom) to.push_back(node);
}

std::int32_t nodes_to_come(const trace::Event& event) {
  const note::FaultSide* side = side_in(event);
  return side == nullptr ? 0 : side->more;
}

std::string kind_of_fault(std::int32_t kind) {
  const bool known = kind >= 0 && static_cast<std::size_t>(kind) < world::kFaultKinds;
  return std::string(known ? world::fault_name(static_cast<world::FaultKind>(kind)) : "?");
}

std::string fault_text(const std::string& kind, const FaultNodes& nodes) {
  const bool sides = !nodes.from.empty() || !nodes.to.empty();
  if (!sides || nodes.from == nodes.to) {
    const std::size_t count = nodes.all.size();
    if (count <= 2) return fmt::format("{} of {}", kind, some_nodes(nodes.all));
    return fmt::format("{} of {} and {} more nodes", kind, nodes.all.front(), count - 1);
  }
  return fmt::format("{} {} {} {} {}", kind, nodes.one_way ? "from" : "between",
                     some_nodes(nodes.from), nodes.one_way ? "to" : "and", some_nodes(nodes.to));
}

}  // namespace logarium::explore
