#include "sim/explore/protocol_states.hpp"

#include <algorithm>
#include <array>
#include <bit>

#include "engine/metadata/image.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/run/run.hpp"

namespace logarium::explore {
namespace {

struct ClusterNow {
  using Partition = checkers::PartitionState;
  const checkers::ClusterState& state;
  const world::World& world;
  const TransactionStates& transactions;

  template <class Predicate>
  [[nodiscard]] bool any_partition(const Predicate& holds) const {
    return std::any_of(state.partitions().begin(), state.partitions().end(), [&](const auto& one) {
      return one.ref != kMetadataPartition && !one.deleted && !one.replicas.empty() && holds(one);
    });
  }
  template <class Predicate>
  [[nodiscard]] bool any_node(const Predicate& holds) const {
    return std::any_of(state.nodes().begin(), state.nodes().end(), holds);
  }
  template <class Predicate>
  [[nodiscard]] bool any_running(const Predicate& holds) const {
    for (world::NodeIndex node(0); node.value() < state.nodes().size(); node = node.next()) {
      if (holds(state.node(node)) && !world.paused(node)) return true;
    }
    return false;
  }
  [[nodiscard]] bool any_broker(note::BrokerState one, note::BrokerState other) const {
    return any_node(
        [&](const auto& node) { return node.broker_state == one || node.broker_state == other; });
  }
  [[nodiscard]] bool any_transaction(note::TransactionState wanted) const {
    return std::any_of(transactions.begin(), transactions.end(),
                       [wanted](const auto& one) { return one.second == wanted; });
  }
  // Null unless the committed leader acts as one.
  [[nodiscard]] const checkers::ReplicaState* leader_of(const Partition& partition) const {
    const auto* replica = partition.leader ? partition.replica(*partition.leader) : nullptr;
    return replica != nullptr && replica->leading && !world.paused(replica->node) ? replica
                                                                                  : nullptr;
  }
};

bool elects_quorum_leader(const ClusterNow& now) {
  if (now.state.has_zookeeper()) {
    return !now.any_running([](const auto& node) { return node.up && node.leads_ensemble; }) ||
           !now.any_running([](const auto& node) { return node.controls(); });
  }
  return now.any_node([](const auto& node) { return node.votes(); }) &&
         !now.any_running(
             [](const auto& node) { return node.quorum_role == note::QuorumRole::kLeader; });
}
bool lacks_leader(const ClusterNow& now) {
  return now.any_partition([&now](const auto& one) { return now.leader_of(one) == nullptr; });
}
bool is_under_replicated(const ClusterNow& now) {
  return now.any_partition(
      [](const auto& one) { return std::popcount(one.isr.value()) < std::ssize(one.replicas); });
}
bool is_under_min_isr(const ClusterNow& now) {
  return now.any_partition(
      [](const auto& one) { return std::popcount(one.isr.value()) < one.effective_min_isr(); });
}
bool changes_isr(const ClusterNow& now) {
  return now.any_partition([&now](const auto& one) {
    const auto* leader = now.leader_of(one);
    return leader != nullptr && checkers::isr_change_in_flight(now.world, one.ref, leader->node);
  });
}
bool reassigns(const ClusterNow& now) {
  return now.any_partition([&now](const auto& one) {
    const auto* leader = now.leader_of(one);
    const auto* server = leader == nullptr ? nullptr : checkers::server_at(now.world, leader->node);
    const metadata::ImageRef image = server == nullptr ? nullptr : server->image();
    const auto* placed = image == nullptr ? nullptr : image->partition(one.ref);
    return placed != nullptr && placed->reassigning();
  });
}
bool starts_broker(const ClusterNow& now) {
  return now.any_broker(note::BrokerState::kStarting, note::BrokerState::kRecovery);
}
bool stops_broker(const ClusterNow& now) {
  return now.any_broker(note::BrokerState::kPendingControlledShutdown,
                        note::BrokerState::kShuttingDown);
}
bool rebalances_group(const ClusterNow& now) {
  const auto& groups = now.state.groups().all();
  return std::any_of(groups.begin(), groups.end(),
                     [](const auto& group) { return note::rebalances(group.state); });
}
bool has_open_transaction(const ClusterNow& now) {
  return now.any_transaction(note::TransactionState::kOngoing);
}
bool writes_markers(const ClusterNow& now) {
  return now.any_transaction(note::TransactionState::kPrepareCommit) ||
         now.any_transaction(note::TransactionState::kPrepareAbort);
}

struct ProtocolState {
  std::string_view name;
  bool (*holds)(const ClusterNow&);
};
constexpr std::string_view kSteadyState = "steady";
constexpr std::array kProtocolStates = {ProtocolState{"quorum election", elects_quorum_leader},
                                        ProtocolState{"partition without leader", lacks_leader},
                                        ProtocolState{"under-replicated", is_under_replicated},
                                        ProtocolState{"under min ISR", is_under_min_isr},
                                        ProtocolState{"ISR change in flight", changes_isr},
                                        ProtocolState{"reassignment", reassigns},
                                        ProtocolState{"broker startup", starts_broker},
                                        ProtocolState{"controlled shutdown", stops_broker},
                                        ProtocolState{"rebalance", rebalances_group},
                                        ProtocolState{"open transaction", has_open_transaction},
                                        ProtocolState{"markers pending", writes_markers}};

}  // namespace

std::vector<std::string_view> all_states() {
  std::vector<std::string_view> out{kSteadyState};
  for (const ProtocolState& state : kProtocolStates) out.push_back(state.name);
  return out;
}

std::vector<std::string_view> states_now(const run::Run& run,
                                         const TransactionStates& transactions) {
  const ClusterNow now{run.suite().state(), run.world(), transactions};
  std::vector<std::string_view> out;
  for (const ProtocolState& state : kProtocolStates) {
    if (state.holds(now)) out.push_back(state.name);
  }
  if (out.empty()) out.push_back(kSteadyState);
  return out;
}

}  // namespace logarium::explore
