#include "engine/client/assignor.hpp"

#include <algorithm>
#include <array>

#include "engine/base/ensure.hpp"
#include "engine/client/assign_sticky.hpp"
#include "engine/client/numbered_group.hpp"
#include "engine/config/rules.hpp"

namespace logarium::client {
namespace {

struct AssignorNames {
  AssignorKind kind;
  std::string_view name;
  std::string_view class_name;
};
constexpr std::array<AssignorNames, 4> kAssignors = {{
    {AssignorKind::kRange, "range", "RangeAssignor"},
    {AssignorKind::kRoundRobin, "roundrobin", "RoundRobinAssignor"},
    {AssignorKind::kSticky, "sticky", "StickyAssignor"},
    {AssignorKind::kCooperativeSticky, "cooperative-sticky", "CooperativeStickyAssignor"},
}};
constexpr std::string_view kAssignorPackage = "org.apache.kafka.clients.consumer.";

NumberedAssignment assign_numbered(AssignorKind kind, const NumberedGroup& group) {
  switch (kind) {
    case AssignorKind::kRange:
      return assign_range(group);
    case AssignorKind::kRoundRobin:
      return assign_round_robin(group);
    case AssignorKind::kSticky:
    case AssignorKind::kCooperativeSticky:
      return assign_sticky(kind, group);
  }
  ENSURE(false);
  return {};
}

}  // namespace

std::optional<AssignorKind> find_assignor(std::string_view name) {
  const bool is_class = name.substr(0, kAssignorPackage.size()) == kAssignorPackage;
  if (is_class) name.remove_prefix(kAssignorPackage.size());
  for (const AssignorNames& one : kAssignors) {
    if (name == (is_class ? one.class_name : one.name)) return one.kind;
  }
  return std::nullopt;
}

std::string_view name_of(AssignorKind kind) {
  return kAssignors[static_cast<std::size_t>(kind)].name;
}

bool is_cooperative(AssignorKind kind) { return kind == AssignorKind::kCooperativeSticky; }

bool are_alike(const PartitionCounts& before, const PartitionCounts& now,
               std::string_view leader_rack) {
  // A rack that is missing may be that of an offline replica.
  const auto same = [](const std::vector<std::string>& a, const std::vector<std::string>& b) {
    const auto covers = [](const auto& one, const auto& other) {
      return std::ranges::contains(one, "") || std::ranges::all_of(other, [&one](const auto& rack) {
               return rack.empty() || std::ranges::contains(one, rack);
             });
    };
    return covers(a, b) && covers(b, a);
  };
  return std::equal(
      before.begin(), before.end(), now.begin(), now.end(), [&](const auto& a, const auto& b) {
        if (a.first != b.first || a.second.count != b.second.count) return false;
        return leader_rack.empty() || std::ranges::equal(a.second.racks, b.second.racks, same);
      });
}

std::map<std::string, protocol::ConsumerProtocolAssignment> assign(
    AssignorKind kind, const std::vector<GroupMember>& members, const PartitionCounts& partitions,
    const Rules& rules) {
  const NumberedGroup group(members, partitions);
  NumberedAssignment assignment = assign_numbered(kind, group);
  if (!rules.on(Rule::kNewestClaimCounts)) grant_old_claims(kind, group, assignment);
  return group.named(std::move(assignment));
}

}  // namespace logarium::client
