#pragma once
// ReadDoubts: the times in which a real consumer may have waited for records, although no fetch and
// no membership shows it. They are in no count, and a limit that depends on them is not decided.

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/judge/evidence.hpp"
#include "sim/lab/wire_timestamps.hpp"

namespace logarium::lab {

class ReadDoubts {
 public:
  // REQUIRES: both outlive it.
  ReadDoubts(const run::Run& run, const WireTimestamps& timestamps)
      : run_(run), timestamps_(timestamps) {}

  void connected(NodeIndex client) { connected_.try_emplace(client, run_.world().now()); }
  void disconnected(NodeIndex client);

  // `poll_interval` is the member's rebalance timeout, which clients take from
  // max.poll.interval.ms.
  void joins(NodeIndex client, history::ReaderId group, Duration poll_interval);
  void leaves(NodeIndex client, history::ReaderId group);
  // It has left, and closed its connection to the coordinator.
  void closed(NodeIndex client, history::ReaderId group);

  // Of a client that has not read the partition yet, and is in no group.
  void offset_listed(NodeIndex client, PartitionRef ref, protocol::ErrorCode error);
  void first_fetch(NodeIndex client, PartitionRef ref, Offset offset);

  void add_to(run::Evidence& evidence) const;

 private:
  using Member = std::pair<NodeIndex, history::ReaderId>;
  using Start = std::pair<NodeIndex, PartitionRef>;

  // For how long within the periods a partition's records waited for a group without members.
  [[nodiscard]] Duration unread_in(history::ReaderId group,
                                   const std::vector<history::Period>& periods) const;
  void start_delayed(const Start& start, Instant since);

  const run::Run& run_;
  const WireTimestamps& timestamps_;
  std::map<NodeIndex, Instant> connected_;
  // When it was connected and may have been out of its group for not polling. The last may be open.
  std::map<Member, std::vector<history::Period>> may_hang_;
  std::map<Start, Instant> refused_;  // since the first ListOffsets that failed
  std::map<std::pair<NodeIndex, std::string>, Duration> late_starts_;  // by topic
};

}  // namespace logarium::lab
