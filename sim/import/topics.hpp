#pragma once
// The "topics" of an imported scenario.

#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "sim/import/servers.hpp"

namespace logarium::importer {

// Leaves the topics that fit one of the patterns (all without any) and those of the coordinators,
// each with a replication factor. Returns the number of brokers that they need. Error: a pattern
// fits none, no topic is left, or there are too many partitions.
[[nodiscard]] Result<std::size_t> select_topics(Facts& facts,
                                                const std::vector<std::string>& patterns);

// REQUIRES: select_topics() has been called.
[[nodiscard]] std::vector<scenario::Topic> scenario_topics(Facts& facts);

}  // namespace logarium::importer
