#include "sim/checkers/operator_commits.hpp"

#include <utility>

#include "sim/checkers/group_judgement.hpp"
#include "sim/workload/application.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {

void OperatorCommits::hear(const ClusterState& state, const note::OffsetCommitted& commit,
                           std::uint64_t event) {
  Partition& partition = partitions_[{commit.group, commit.partition}];
  if (is_of_deleted_topic(state, commit))
    partition.inherited = std::max(partition.inherited, commit.offset);
  std::vector<Reset>& resets = partition.resets;
  Reset* open = !resets.empty() && resets.back().until == UINT64_MAX ? &resets.back() : nullptr;
  if (commit.generation < Generation(0)) {
    if (open == nullptr)
      open = &resets.emplace_back(Reset{{partition.by_members, commit.offset}, partition.since});
    open->move.to = std::max(open->move.to, commit.offset);
  } else if (std::exchange(partition.by_members, commit.offset) != commit.offset) {
    partition.since = event;
    if (open != nullptr && commit.offset != open->move.to) open->until = event;
  }
}

std::vector<OperatorCommits::Move> OperatorCommits::of(const ClusterState& state,
                                                       const world::World& world, GroupRef group,
                                                       PartitionRef partition) const {
  const auto found = partitions_.find({group, partition});
  if (found == partitions_.end()) return {};
  std::vector<Move> out;
  if (found->second.inherited > Offset(0)) out.push_back({Offset(0), found->second.inherited});
  if (found->second.resets.empty()) return out;
  for (std::uint32_t i = 0; i < world.size(); ++i) {
    const GroupState* own = state.groups().group_of(NodeIndex(i));
    const workload::Application* application = world.application(NodeIndex(i));
    if (own != nullptr && own->ref == group && application != nullptr &&
        application->transaction_history() != nullptr)
      return out;
  }
  const PartitionState* records = state.find(partition);
  for (auto [move, since, until] : found->second.resets) {
    // Such a commit has no leader epoch, so the members cannot find a truncation (KIP-320).
    for (std::size_t i = 0; records != nullptr && i < records->cuts.size(); ++i) {
      const GhostCut& cut = records->cuts[i];
      if (since <= cut.event && cut.event <= until) move.from = std::min(move.from, cut.anew);
    }
    if (move.from < move.to) out.push_back(move);
  }
  return out;
}

}  // namespace logarium::checkers
