#pragma once
// Topics at risk: those that the loss of one broker or one rack makes unavailable until it is back,
// as their assignment and min.insync.replicas show. And the same cluster with all of them fixed.

#include <string>
#include <vector>

#include "sim/drill/layout.hpp"

namespace logarium::drill {

struct Risk {
  std::string topic;
  // "replication factor 1", "min.insync.replicas equals the replication factor", "all replicas in
  // one rack", "too few replicas outside one rack"
  std::vector<std::string> kinds;
  std::vector<std::size_t> partitions;  // that have one of them
  std::string fix;  // "replication factor 3"; empty: the cluster has too few brokers or racks
  Layout::Topic fixed;
  std::vector<std::string> remaining;  // the kinds that the fix leaves
  std::string remark = {};             // how to apply the fix to an internal topic
};

struct Risks {
  std::vector<Risk> topics;
  // "rack a", "broker 7": it takes leaders with it, and the majority that would replace them.
  std::vector<std::string> quorum_needs;
  scenario::Model fixed;  // all other replicas are where they were
};

[[nodiscard]] Risks risks_of(const scenario::Model& steady, const Layout& layout);

}  // namespace logarium::drill
