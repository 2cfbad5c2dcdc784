#include "sim/import/deployment.hpp"

#include <algorithm>
#include <map>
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

struct ValuesFile {
  Entries leaves;
  Resources resources;
  YamlTree tree;

  // Empty for a text that is no YAML, or has a resource of Strimzi or Confluent.
  static std::optional<ValuesFile> of(std::string_view text) {
    const Result<Entries> leaves = leaves_in(text);
    if (!leaves) return std::nullopt;
    const Resources resources = resources_in(leaves.value());
    if (std::ranges::contains(resources, "Kafka", &Resources::value_type::second))
      return std::nullopt;
    return ValuesFile{leaves.value(), resources, tree_of(leaves.value(), resources)};
  }
  [[nodiscard]] std::string release_at(const std::string& root) const {
    return resources.empty() ? ""
                             : tree.text(root.substr(0, root.find("/spec/")) + "/metadata/name");
  }
  [[nodiscard]] std::optional<ChartPlace> sure_place(const std::string& root) const {
    for (const char* part : {"", "/kafka"}) {
      if (match_chart(tree, root + part) == ChartMatch::kSure)
        return ChartPlace{part, release_at(root)};
    }
    return std::nullopt;
  }
};

// The values of each document, below "0". Other charts have some of the same keys.
std::vector<Entries> values_in(const ValuesFile& file, const ChartPlace& place) {
  std::vector<Entries> out;
  for (std::string root : roots_of_values(file.resources)) {
    const std::optional<ChartPlace> sure = file.sure_place(root);
    if (!sure && !file.resources.empty() && file.release_at(root) != place.release) continue;
    root += sure.value_or(place).part;
    if (match_chart(file.tree, root) == ChartMatch::kNone) continue;
    std::optional<std::string> last;
    for (const live::PropertyLine& leaf : file.leaves) {
      const std::string document = leaf.name.substr(0, leaf.name.find('/'));
      const std::string own = file.resources.empty() ? document + root.substr(1) : root;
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

// A null or an empty list only removes what was there.
void override_values(Entries& values, const Entries& later) {
  std::map<std::string_view, bool> replaces;  // by path: whether it had a value
  for (const live::PropertyLine& leaf : later) replaces[replaced_by(leaf.name)] = false;
  std::erase_if(values, [&replaces](const live::PropertyLine& leaf) {
    for (std::string_view path = leaf.name; path.contains('/');
         path = path.substr(0, path.rfind('/'))) {
      if (const auto found = replaces.find(path); found != replaces.end())
        return found->second = true;
    }
    return false;
  });
  for (const live::PropertyLine& leaf : later) {
    if (leaf.value != "${}" || !replaces.at(replaced_by(leaf.name)) ||
        replaced_by(leaf.name) != leaf.name)
      values.push_back(leaf);
  }
}

}  // namespace

std::optional<ChartPlace> find_chart(std::string_view text) {
  const std::optional<ValuesFile> file = ValuesFile::of(text);
  if (!file) return std::nullopt;
  for (const std::string& root : roots_of_values(file->resources)) {
    if (auto place = file->sure_place(root)) return place;
  }
  return std::nullopt;
}

bool add_chart_values(std::string_view text, const ChartPlace& place, Entries& values) {
  const std::optional<ValuesFile> file = ValuesFile::of(text);
  const std::vector<Entries> documents = file ? values_in(*file, place) : std::vector<Entries>();
  for (const Entries& later : documents) override_values(values, later);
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
