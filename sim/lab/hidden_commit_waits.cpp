#include "sim/lab/hidden_commit_waits.hpp"

#include <algorithm>

#include "sim/history/history.hpp"

namespace logarium::lab {

void HiddenCommitWaits::keep(history::Period period) {
  if (period.length() > history::kStall) over_.push_back(period);
}

// Commits that follow one another on a connection wait only while none of them succeeds.
void HiddenCommitWaits::unanswered(Line line, history::Period took) {
  keep({std::max(took.from, succeeded_[line]), took.to});
}

void HiddenCommitWaits::answered(Line line, history::Period took,
                                 const protocol::OffsetCommitResponse& response) {
  unanswered(line, took);
  for (const auto& topic : response.topics) {
    for (const auto& one : topic.partitions) {
      const std::tuple partition{topic.name, topic.topic_id, one.partition_index};
      if (one.error_code == protocol::ErrorCode::kNone) {
        succeeded_[line] = took.to;
        if (const auto earlier = refused_.extract(partition)) keep(earlier.mapped().period);
        continue;
      }
      Refused& refused = refused_.try_emplace(partition, Refused{took}).first->second;
      refused.period.to = took.to;
      refused.of_rebalance = refused.of_rebalance && history::is_of_rebalance(one.error_code);
    }
  }
}

void HiddenCommitWaits::end_refusals(bool by_rebalance) {
  for (const auto& [partition, refused] : std::exchange(refused_, {})) {
    if (!by_rebalance || !refused.of_rebalance) keep(refused.period);
  }
}

std::vector<history::Period> HiddenCommitWaits::periods() const {
  HiddenCommitWaits whole = *this;
  whole.end_refusals(false);
  return std::move(whole.over_);
}

}  // namespace logarium::lab
