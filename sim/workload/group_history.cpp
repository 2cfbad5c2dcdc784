#include "sim/workload/group_history.hpp"

#include <algorithm>

#include "engine/base/ensure.hpp"
#include "engine/base/state_visitor.hpp"

namespace logarium::workload {

void GroupHistory::assigned(const TopicPartition& partition, std::int32_t generation, Instant at) {
  Ownership& one = owned_.emplace_back();
  one.partition = partition;
  one.generation = generation;
  one.from = at;
}

void GroupHistory::given_up(const TopicPartition& partition, Ownership::End how, Instant at) {
  const auto found = std::find_if(owned_.begin(), owned_.end(), [&partition](const Ownership& one) {
    return one.partition == partition;
  });
  if (found == owned_.end()) return;
  found->until = at;
  found->end = how;
  ended_.push_back(*found);
  owned_.erase(found);
}

void GroupHistory::begin_commit(std::uint32_t poll) {
  ENSURE(!commits_now_);
  ++commits_;
  commits_now_ = true;
  committed_poll_ = poll;
}

void GroupHistory::abandoned(std::uint32_t poll) {
  abandoned_.push_back(poll);
  if (committed_poll_ != poll) undone_.insert(poll);
}

void GroupHistory::process_ended(Instant at) {
  end_commit();
  while (!owned_.empty()) {
    const TopicPartition partition = owned_.front().partition;
    given_up(partition, Ownership::End::kProcessEnded, at);
  }
}

void Ownership::describe(StateVisitor& v) const {
  visit(v, "partition", partition);
  visit(v, "generation", generation);
  visit(v, "from", from);
  visit(v, "until", until);
  visit(v, "end", end);
}

void GroupHistory::describe(StateVisitor& v) const {
  visit(v, "owned", owned_);
  visit(v, "owned before", ended_.size());
  visit(v, "commits", commits_);
  visit(v, "open commit", commits_now_);
  visit(v, "abandoned polls", abandoned_);
}

}  // namespace logarium::workload
