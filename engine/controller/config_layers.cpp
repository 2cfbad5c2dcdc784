#include "engine/controller/config_layers.hpp"

#include <utility>

#include "engine/config/dynamic_config.hpp"
#include "engine/config/kafka_names.hpp"

namespace logarium::controller {
namespace {

// The defaults of topics that the file's coarser units give by themselves.
TopicConfig defaults_by_units(const Properties& others) {
  Properties coarse;
  for (const auto& entry : others) {
    if (config_synonyms(entry.first).front() != entry.first) coarse.insert(entry);
  }
  if (coarse.empty()) return {};
  const Result<ServerConfig> parsed = parse_server_config(coarse);
  return parsed ? parsed.value().topic_defaults : TopicConfig{};
}

}  // namespace

ConfigLayers::ConfigLayers(const metadata::Image& image, NodeId broker, const ServerConfig& config,
                           Properties others)
    : broker_(dynamic_in_force(
          image.config(metadata::ResourceType::kBroker, std::to_string(broker.value())),
          ConfigScope::kBroker)),
      cluster_(dynamic_in_force(image.config(metadata::ResourceType::kBroker, ""),
                                ConfigScope::kCluster)),
      file_(std::move(others)) {
  const std::vector<ConfigEntry> implied = config_entries(defaults_by_units(file_));
  const std::vector<ConfigEntry> given = config_entries(config.topic_defaults);
  for (std::size_t i = 0; i < given.size(); ++i) {
    if (given[i].value != implied[i].value) file_[given[i].server_name] = given[i].value;
  }
  file_.merge(config_overrides(config.broker));
}

std::vector<ConfigSynonym> ConfigLayers::synonyms(std::string_view name) const {
  std::vector<ConfigSynonym> found;
  const auto add = [&](std::string_view one, std::string_view value, ConfigSource source) {
    if (found.empty() && one != name) return;
    found.push_back({std::string(one), std::string(value), source});
  };
  const std::vector<std::string_view> chain = config_synonyms(name);
  for (const auto& [layer, source] : {std::pair{&broker_, ConfigSource::kDynamicBroker},
                                      std::pair{&cluster_, ConfigSource::kDynamicDefaultBroker},
                                      std::pair{&file_, ConfigSource::kStaticBroker}}) {
    for (const std::string_view one : chain) {
      const auto at = layer->find(std::string(one));
      if (at != layer->end()) add(one, at->second, source);
    }
  }
  for (const std::string_view one : chain) {
    const KafkaConfig* row = find_in(kafka_server_configs(), one);
    // Kafka defines the rates of replication apart from its other configs, and tells no default.
    if (row == nullptr || !row->default_value || row->use == ConfigUse::kRequested) continue;
    add(one, *row->default_value, ConfigSource::kDefault);
  }
  return found;
}

Properties ConfigLayers::dynamic() const {
  Properties all = broker_;
  all.insert(cluster_.begin(), cluster_.end());
  return all;
}

}  // namespace logarium::controller
