#pragma once
// QuorumMemory: whether the metadata quorum still knows what it promised. Raft is safe only while
// votes and committed records stay on a majority's disks. When so many voters have had theirs
// emptied, and have not read all of it again, that the others are no majority, then two leaders in
// an epoch or a cluster whose metadata begins anew are no bugs of the protocol. Fewer are enough
// when they help one into office that lagged. The loss is explained, and nothing after it can be
// judged.

#include <optional>
#include <string>
#include <vector>

#include "engine/base/note_cluster.hpp"
#include "engine/base/note_host.hpp"
#include "engine/base/note_replica.hpp"
#include "engine/base/note_set.hpp"
#include "engine/base/note_zookeeper.hpp"
#include "sim/checkers/cluster_state.hpp"

namespace logarium::checkers {

class QuorumMemory {
 public:
  // What hear() wants to see.
  static constexpr NoteSet kInterests =
      NoteSet::of<note::DiskWiped, note::Synced, note::QuorumRoleChanged, note::ZooKeeperCommitted,
                  note::ZooKeeperRoleChanged>();

  // Takes a note that `state` has folded already. Returns the loss when this is the wipe, or the
  // election, by which the quorum forgets; once.
  [[nodiscard]] std::optional<ExplainedLoss> hear(const ClusterState& state,
                                                  const ClusterState::At& at, const Note& note);
  [[nodiscard]] bool lost() const { return lost_; }

 private:
  struct Forgetful {
    Offset knew;  // committed metadata below this, when its disk was emptied
    Cause cause;
  };

  [[nodiscard]] ExplainedLoss forget(const ClusterState::At& at, Offset knew, std::string why);
  [[nodiscard]] std::optional<ExplainedLoss> hear_zookeeper(const ClusterState& state,
                                                            const ClusterState::At& at,
                                                            const Note& note);

  std::vector<Forgetful> forgetful_;  // one per voter
  std::uint64_t committed_zxid_ = 0;
  bool lost_ = false;
};

}  // namespace logarium::checkers
