#pragma once
// YAML that describes a whole cluster: the resources of Strimzi, or the values of Bitnami's chart.

#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/result.hpp"
#include "sim/import/config_text.hpp"
#include "sim/import/facts.hpp"

namespace logarium::importer {

// Leaves of the YAML, by the servers that they configure.
struct Deployment {
  Entries of_all;
  std::vector<std::pair<NodePool, Entries>> pools;
};

// Empty for any other text. Its topics and ZooKeeper servers go to `facts` at once.
[[nodiscard]] Result<std::optional<Deployment>> read_deployment(std::string_view text,
                                                                Facts& facts);

}  // namespace logarium::importer
