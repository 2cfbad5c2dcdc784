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

// The resources of Strimzi or Confluent; empty for any other text.
// Its topics and ZooKeeper servers go to `facts` at once.
[[nodiscard]] Result<std::optional<Deployment>> read_deployment(std::string_view text,
                                                                Facts& facts);

// Where the values of Bitnami's chart are.
struct ChartPlace {
  std::string part;     // "/kafka" if they are part of another chart's
  std::string release;  // the name of their resource of Flux or Argo CD, if any
};
// Empty unless the text alone shows that it has such values.
[[nodiscard]] std::optional<ChartPlace> find_chart(std::string_view text);
// Merges the text's values into `values`, as helm -f does. False: it has no key of the chart.
[[nodiscard]] bool add_chart_values(std::string_view text, const ChartPlace& place,
                                    Entries& values);
// Its topics and ZooKeeper servers go to `facts` at once.
[[nodiscard]] Result<Deployment> read_chart(const Entries& values, Facts& facts);

// ---- for the readers of each form ---------------------------------------------------------------

// The path of each document, or of each item of a list from kubectl, with its kind.
using Resources = std::vector<std::pair<std::string, std::string>>;

[[nodiscard]] std::optional<Deployment> strimzi_in(const Resources& resources, YamlTree& tree,
                                                   Facts& facts);
// How sure it is that the values of the chart are below `root`.
enum class ChartMatch : std::uint8_t { kNone, kSomeKey, kSure };
[[nodiscard]] ChartMatch match_chart(const YamlTree& tree, const std::string& root);
// A description of the topic knows its partitions and replicas better.
void declare_topic(const std::string& name, std::int32_t partitions, std::int32_t factor,
                   const Properties& config, Facts& facts);

}  // namespace logarium::importer
