#pragma once
// Troubles: what kept a partition from serving its clients, and when: by the committed metadata,
// the processes that run, and the high watermark. A fold of the notes; it tells what was, not what
// clients felt of it (availability.hpp).

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "sim/checkers/cluster_state.hpp"
#include "sim/world/types.hpp"

namespace logarium::run {

enum class Trouble : std::uint8_t {
  kNone,
  kUnderMinIsr,    // fewer replicas in sync than min.insync.replicas: acks=all is refused
  kNoLeader,       // nobody may lead
  kLeaderDown,     // its process does not run or has just begun to, and nobody has replaced it
  kNoController,   // the same while the metadata quorum has no leader
  kNotReplicated,  // the leader has the records, and its followers do not answer
  kNotReached,     // none of these: clients did not reach the leader
  kNoOwner,        // of a consumer group: no member had the partition
  kMemberDied,     // the member that had it, and the group did not know yet
  kMemberHangs,
  kCommitWaits,      // the member that had it waited for the answer to its commit
  kOpenTransaction,  // of a read_committed consumer: the last stable offset stood still
  kThrottled,        // the client was over its quota, and was told to wait
};
// "under min ISR".
[[nodiscard]] std::string_view to_string(Trouble trouble);

class Troubles {
 public:
  // `state` has the event already.
  void on_event(const checkers::ClusterState& state, const world::EventView& event);
  struct Part {
    Trouble trouble = Trouble::kNone;
    Duration lasted;
  };
  // What lasted longest of that time, and for how long of it; kNone: there was nothing.
  [[nodiscard]] Part main(const checkers::PartitionState& partition, Instant from,
                          Instant to) const;

 private:
  struct Stretch {
    Instant from, to;
    Trouble trouble = Trouble::kNone;
  };
  struct OfPartition {
    Trouble now = Trouble::kNone;
    Instant since;
    Instant progress;  // when its high watermark moved last, or there was nothing to move it for
    std::vector<Stretch> over;  // in order
  };
  struct Folder;

  OfPartition& of(const checkers::PartitionState& partition);
  void look(const checkers::ClusterState& state, const checkers::PartitionState& partition,
            Instant now);
  void look_at_all(const checkers::ClusterState& state, Instant now);

  std::vector<OfPartition> partitions_;  // by PartitionState::index
  std::vector<world::NodeIndex> paused_;
};

}  // namespace logarium::run
