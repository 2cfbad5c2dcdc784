#pragma once
// CommittedFold: what a coordinator's own replica has committed, folded batch by batch. It is read
// when a check needs it, and shares no state with the coordinator.

#include "engine/replica/partition.hpp"
#include "sim/checkers/checker.hpp"
#include "sim/checkers/stored_batch.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {

// `Content` has add(const protocol::Batch&).
template <class Content>
class CommittedFold {
 public:
  // Null when the log cannot be read now. REQUIRES: the replica has led since the first call.
  Content* read(const ServerStep& step, const replica::Partition& replica, const Property& property,
                Findings& findings) {
    // Compaction may have removed a tombstone that has not been read.
    if (next_ < replica.high_watermark() && next_ < step.state.find(replica.ref())->compacted_below)
      *this = {};
    // A coordinator remembers what retention has deleted.
    if (next_ < replica.log_start()) {
      findings.excuse(property, Excuse::kRemoved, {step.at.event, replica.ref(), next_});
      return nullptr;
    }
    const auto add = [this](const protocol::Batch& batch) {
      content_.add(batch);
      next_ = batch.next_offset();
      return true;
    };
    const bool whole = read_log(step.world.files(step.at.node), replica.log(), next_,
                                replica.high_watermark(), add);
    // After a loss of data, the high watermark of an old checkpoint may lie inside a batch.
    return whole && next_ <= replica.high_watermark() ? &content_ : nullptr;
  }

 private:
  Offset next_{0};
  Content content_;
};

}  // namespace logarium::checkers
