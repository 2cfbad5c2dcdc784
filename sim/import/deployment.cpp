#include "sim/import/deployment.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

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

// The documents of a file without resources count as one.
YamlTree tree_of(Entries leaves, const Resources& resources) {
  for (live::PropertyLine& leaf : leaves) {
    if (resources.empty()) leaf.name.replace(0, leaf.name.find('/'), "0");
  }
  return YamlTree(leaves);
}

// The values of each document, below "0". They may be part of those of another chart.
std::vector<Entries> chart_values_in(std::string_view text, ChartMatch least) {
  const Result<Entries> leaves = leaves_in(text);
  if (!leaves) return {};
  const Resources resources = resources_in(leaves.value());
  if (std::ranges::contains(resources, "Kafka", &Resources::value_type::second)) return {};
  const YamlTree tree = tree_of(leaves.value(), resources);
  std::vector<Entries> out;
  for (std::string root : roots_of_values(resources)) {
    if (match_chart(tree, root + "/kafka") > match_chart(tree, root)) root += "/kafka";
    if (match_chart(tree, root) < least) continue;
    std::optional<std::string> last;
    for (const live::PropertyLine& leaf : leaves.value()) {
      const std::string document = leaf.name.substr(0, leaf.name.find('/'));
      const std::string own = resources.empty() ? document + root.substr(1) : root;
      if (!leaf.name.starts_with(own + '/')) continue;
      if (std::exchange(last, document) != document) out.emplace_back();
      out.back().push_back(leaf);
      out.back().back().name.replace(0, own.size(), "0");
    }
  }
  return out;
}

// The path of the outermost list that holds the leaf, or else its own.
std::string_view replaced_by(std::string_view leaf) {
  for (std::size_t at = leaf.find('/'); at != kNowhere; at = leaf.find('/', at + 1)) {
    if (to_index(leaf.substr(at + 1, leaf.find('/', at + 1) - at - 1))) return leaf.substr(0, at);
  }
  return leaf;
}

}  // namespace

bool has_chart_values(std::string_view text) {
  return !chart_values_in(text, ChartMatch::kSure).empty();
}

bool add_chart_values(std::string_view text, Entries& values) {
  const std::vector<Entries> documents = chart_values_in(text, ChartMatch::kSomeKey);
  for (const Entries& later : documents) {
    std::set<std::string_view> replaced;
    for (const live::PropertyLine& leaf : later) replaced.insert(replaced_by(leaf.name));
    std::erase_if(values,
                  [&](const auto& leaf) { return replaced.contains(replaced_by(leaf.name)); });
    values.append_range(later);
  }
  return !documents.empty();
}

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
  Resources resources = resources_in(read.value());
  YamlTree tree = tree_of(read.value(), resources);
  if (resources.empty() && !tree.below("0/spec/kafka").empty()) resources = {{"0", "Kafka"}};
  std::optional<Deployment> out = strimzi_in(resources, tree, facts);
  if (tree.problem) return *tree.problem;
  return out;
}

}  // namespace logarium::importer
