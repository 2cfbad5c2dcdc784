#include "sim/import/deployment.hpp"

#include <algorithm>
#include <string>

#include "sim/import/client_file.hpp"
#include "sim/import/configs.hpp"
#include "sim/import/markup.hpp"

namespace logarium::importer {
namespace {

Resources resources_in(const Entries& leaves) {
  Resources out;
  for (const live::PropertyLine& leaf : leaves) {
    if (!leaf.name.ends_with("/kind") || leaf.value.ends_with("List")) continue;
    const std::vector<std::string_view> steps = split(leaf.name, "/");
    if (steps.size() == 2 || (steps.size() == 4 && steps[1] == "items"))
      out.emplace_back(leaf.name.substr(0, leaf.name.rfind('/')), leaf.value);
  }
  return out;
}

// A prompt or a sentence may stand above the first resource.
Result<Entries> leaves_in(std::string_view text) {
  Result<Entries> whole = yaml_leaves(std::string(text));
  const std::size_t first = std::min(text.find("\napiVersion:"), text.find("\nkind:"));
  if (whole || first == kNowhere || text.starts_with("apiVersion:") || text.starts_with("kind:"))
    return whole;
  const auto lines = static_cast<std::size_t>(std::ranges::count(text.substr(0, first), '\n'));
  return yaml_leaves(std::string(lines, '\n').append(text.substr(first)));
}

// Where the values of a chart may be: in the file itself, or in a resource of Flux or Argo CD.
std::vector<std::string> roots_of_values(const Resources& resources) {
  std::vector<std::string> out;
  if (resources.empty()) out.emplace_back("0");
  for (const auto& [root, kind] : resources) {
    if (kind == "HelmRelease") out.push_back(root + "/spec/values");
    if (kind == "Application") out.push_back(root + "/spec/source/helm/valuesObject");
  }
  return out;
}

}  // namespace

void declare_topic(const std::string& name, std::int32_t partitions, std::int32_t factor,
                   const Properties& config, Facts& facts) {
  if (!is_legal_name(name))
    return facts.notes.add(Notes::Kind::kLeftOut, "declared topics without a valid name");
  TopicFacts& topic = facts.topics[name];
  const auto differs = [](std::int32_t given, std::int32_t known) {
    return given > 0 && given != known;
  };
  if (topic.replication_factor == 0 || topic.declared) {
    if (topic.declared)
      facts.notes.add(Notes::Kind::kAssumed, "the last declaration holds of", name);
    topic.partitions = std::max(topic.declared ? 0 : topic.partitions, partitions);
    topic.declared = true;
    topic.replication_factor = factor;
  } else if (differs(partitions, topic.partitions) || differs(factor, topic.replication_factor)) {
    facts.notes.add(Notes::Kind::kAssumed,
                    "partitions and replicas are as described, not as declared, in", name);
  }
  override_configs(topic.config, usable_configs(scenario::ConfigKind::kTopic, config, facts.notes),
                   facts.notes);
}

Result<std::optional<Deployment>> read_deployment(std::string_view text, Facts& facts) {
  const Result<Entries> read = leaves_in(text);
  // Read as lines, the configs of its topics would become those of the brokers.
  if (!read && text.contains("kind: Kafka")) return Error{"line " + read.error().message};
  if (!read) return std::optional<Deployment>();
  Entries leaves = read.value();
  Resources resources = resources_in(leaves);
  const std::vector<std::string> roots = roots_of_values(resources);
  // Documents of values add to one another.
  for (live::PropertyLine& leaf : leaves) {
    if (resources.empty()) leaf.name.replace(0, leaf.name.find('/'), "0");
  }
  YamlTree tree(leaves);
  if (resources.empty() && !tree.below("0/spec/kafka").empty()) resources = {{"0", "Kafka"}};
  std::optional<Deployment> out = strimzi_in(resources, tree, facts);
  for (const std::string& root : roots) {
    for (const char* part : {"", "/kafka"}) {
      if (!out) out = bitnami_in(leaves, root + part, tree, facts);
    }
  }
  if (tree.problem) return *tree.problem;
  return out;
}

}  // namespace logarium::importer
