#pragma once
// Whether committed records that are gone are a violation or an explained loss.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "sim/checkers/cluster_state.hpp"

namespace logarium::checkers {

// Judges a cut at the time when it is made. docs/explanation/data-loss.md lists the explanations;
// anything else is a violation. The reason blames no setting.
[[nodiscard]] LossJudgement judge(const ClusterState& state, const PartitionState& partition,
                                  const GhostCut& cut);

// The committed records that faults have taken from every replica, although no leader has taken
// office without them yet.
[[nodiscard]] std::optional<GhostCut> loss_of_all_copies(const PartitionState& partition,
                                                         const ClusterState::At& at);

// "3 replicas".
[[nodiscard]] std::string replicas_text(std::size_t count);
// The reason of a judgement with these facts.
[[nodiscard]] std::string failure_text(const LossFacts& facts);
// "... allowed a replica that lacked records to become leader".
[[nodiscard]] std::string unclean_text(std::string_view by);
// "tolerates the loss of 2", of 3 copies.
[[nodiscard]] std::string tolerates_text(std::int64_t copies);
// "min.insync.replicas=3 tolerates the loss of 2", or the replication factor if all have `failed`.
[[nodiscard]] std::string tolerance_text(const PartitionState& partition,
                                         const std::set<NodeId>& failed);
// So many replicas must fail before a committed record may be lost.
[[nodiscard]] std::int64_t protected_copies(const PartitionState& partition);

// If the leader holds the cut's last batch, it does not lack all records of the cut: "with a log
// that differs ...". Otherwise empty.
[[nodiscard]] std::string inner_difference(const PartitionState& partition, const GhostCut& cut);

}  // namespace logarium::checkers
