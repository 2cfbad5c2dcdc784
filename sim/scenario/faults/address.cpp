#include "sim/scenario/faults/address.hpp"

namespace logarium::scenario::faults {
namespace {

bool may_name_brokers(const Target& target, const Cluster& cluster) {
  if (target.kind == TargetKind::kRandom) return may_name_brokers(target.inner.front(), cluster);
  const auto is = [&target](auto... kinds) { return ((target.kind == kinds) || ...); };
  if (is(TargetKind::kClient, TargetKind::kClients, TargetKind::kMembers)) return false;
  if (cluster.has_zookeeper() && is(TargetKind::kController)) return true;
  return cluster.roles == RolesKind::kCombined ||
         !is(TargetKind::kController, TargetKind::kControllers, TargetKind::kMinority,
             TargetKind::kMajority);
}

}  // namespace

void require_brokers(const std::vector<std::string>& target, const Validation& check,
                     const std::string& why) {
  for (std::size_t i = 0; i < target.size(); ++i) {
    const ParsedTarget parsed = parse_target(target[i]);
    if (!parsed.target || may_name_brokers(*parsed.target, check.model.cluster)) continue;
    check.refuse(Validation::item("target", i), why);
  }
}

bool NewAddress::apply(Injection& in) const {
  return in.for_each_node([&in](NodeIndex node) {
    if (!in.backend.change_address(node)) return false;
    const bool runs = in.backend.state(node) == world::ProcessState::kUp;
    return runs ? in.backend.restart(node) : in.backend.start(node);
  });
}

}  // namespace logarium::scenario::faults
