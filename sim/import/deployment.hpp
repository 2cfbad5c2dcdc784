#pragma once
// YAML that describes a whole cluster: the resources of Strimzi, or the values of Bitnami's chart.

#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/result.hpp"
#include "sim/import/config_text.hpp"
#include "sim/import/facts.hpp"
#include "sim/import/yaml_tree.hpp"

namespace logarium::importer {

// Leaves of the YAML, by the servers that they configure.
struct Deployment {
  Entries of_all;
  std::vector<std::pair<NodePool, Entries>> pools;
};

// Empty for any other text. Its topics and ZooKeeper servers go to `facts` at once.
[[nodiscard]] Result<std::optional<Deployment>> read_deployment(std::string_view text,
                                                                Facts& facts);

// ---- for the readers of each form ---------------------------------------------------------------

// The path of each document, or of each item of a list from kubectl, with its kind.
using Resources = std::vector<std::pair<std::string, std::string>>;

[[nodiscard]] std::optional<Deployment> strimzi_in(const Resources& resources, YamlTree& tree,
                                                   Facts& facts);
// `root`: the values of the chart, which may be part of another.
[[nodiscard]] std::optional<Deployment> bitnami_in(const Entries& leaves, const std::string& root,
                                                   YamlTree& tree, Facts& facts);
// A description of the topic knows its partitions and replicas better.
void declare_topic(const std::string& name, std::int32_t partitions, std::int32_t factor,
                   const Properties& config, Facts& facts);

}  // namespace logarium::importer
