#include "engine/controller/describe_configs.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "engine/config/broker_config.hpp"
#include "engine/config/kafka_values.hpp"
#include "engine/controller/config_layers.hpp"
#include "engine/controller/new_partitions.hpp"
#include "engine/controller/topics.hpp"

namespace logarium::controller {

using metadata::Image;
using metadata::ResourceType;
using protocol::DescribeConfigsRequest;
using protocol::DescribeConfigsResponse;
using protocol::ErrorCode;
using AskedResource = DescribeConfigsRequest::DescribeConfigsResource;
using Answer = DescribeConfigsResponse::DescribeConfigsResult;
using Line = DescribeConfigsResponse::DescribeConfigsResourceResult;

namespace {

struct DescribeOptions {
  bool synonyms = false;
  bool documentation = false;
};

// The lines of one resource.
class ConfigLines {
 public:
  ConfigLines(const AskedResource& asked, DescribeOptions options)
      : asked_(asked), options_(options) {}

  // Whoever names no keys asks for all.
  [[nodiscard]] bool wants(std::string_view name) const {
    if (!asked_.configuration_keys || asked_.configuration_keys->empty()) return true;
    const std::vector<std::string>& keys = *asked_.configuration_keys;
    return std::find(keys.begin(), keys.end(), name) != keys.end();
  }

  // Without a value the first synonym's counts, or else the default.
  void add(const KafkaConfig& config, const std::vector<ConfigSynonym>& synonyms,
           std::optional<std::string_view> value = std::nullopt) {
    const ConfigSource source = synonyms.empty() ? ConfigSource::kDefault : synonyms.front().source;
    if (source == ConfigSource::kDefault && config.status != ConfigStatus::kCurrent) return;
    if (!value)
      value = synonyms.empty() ? config.default_value : std::string_view(synonyms.front().value);
    Line& line = lines.emplace_back();
    line.name = config.name;
    line.config_type = static_cast<std::int8_t>(config.type);
    line.config_source = static_cast<std::int8_t>(source);
    line.is_default = source == ConfigSource::kDefault;
    line.read_only = config.mode == UpdateMode::kReadOnly;
    line.is_sensitive = config.type == ConfigType::kPassword;
    if (value && !line.is_sensitive) line.value = value_as_read(config.type, *value);
    if (options_.documentation) {
      line.documentation = !config.meaning.empty()       ? config.meaning
                           : can_have_effect(config.use) ? "As in Kafka."
                                                         : "No effect here.";
    }
    if (!options_.synonyms) return;
    for (const ConfigSynonym& synonym : synonyms) {
      line.synonyms.push_back({synonym.name, {}, static_cast<std::int8_t>(synonym.source)});
      if (!line.is_sensitive) line.synonyms.back().value = synonym.value;
    }
  }

  std::vector<Line> lines;

 private:
  const AskedResource& asked_;
  DescribeOptions options_;
};

// A config of a topic or a group: its own value goes over those of the server's config.
std::vector<ConfigSynonym> resource_synonyms(const KafkaConfig& config, const Properties& own,
                                             ConfigSource source, const ConfigLayers& layers,
                                             std::string_view server_name) {
  std::vector<ConfigSynonym> synonyms;
  if (!server_name.empty()) synonyms = layers.synonyms(server_name);
  if (const auto at = own.find(std::string(config.name)); at != own.end()) {
    synonyms.insert(synonyms.begin(), {at->first, value_as_read(config.type, at->second), source});
  }
  return synonyms;
}

void add_topic_lines(ConfigLines& out, const Properties& own, const ConfigLayers& layers,
                     const TopicConfig& of_file) {
  Properties listed = own;
  // A synonym has a line of its own, and does not change the line of the config that it overrides.
  for (const KafkaConfig& config : kafka_topic_configs()) {
    if (!config.traits.synonym_of.empty()) listed.erase(std::string(config.name));
  }
  std::map<std::string, std::optional<std::string>> values;
  for (ConfigEntry& entry :
       config_entries(effective_topic_config(of_file, layers.dynamic(), listed))) {
    values[entry.name] = std::move(entry.value);
  }
  for (const KafkaConfig& config : kafka_topic_configs()) {
    if (!out.wants(config.name)) continue;
    const auto synonyms = resource_synonyms(config, own, ConfigSource::kDynamicTopic, layers,
                                            config.traits.server_name);
    out.add(config, synonyms, values[std::string(config.name)]);
  }
}

// Also of a group that does not exist: what it would have.
void add_group_lines(ConfigLines& out, const Properties& own, const ConfigLayers& layers) {
  for (const KafkaConfig& config : kafka_group_configs()) {
    if (!out.wants(config.name)) continue;
    const std::string server_name = "group." + std::string(config.name);
    auto synonyms = resource_synonyms(config, own, ConfigSource::kGroup, layers, server_name);
    if (config.default_value && !find_kafka_config(server_name)) {
      synonyms.push_back({std::string(config.name), std::string(*config.default_value)});
    }
    out.add(config, synonyms);
  }
}

// A row for a name that is not in Kafka's table: one of a listener, or of an earlier version.
KafkaConfig stand_in_row(const std::string& name) {
  KafkaConfig config = find_kafka_config(name).value_or(
      KafkaConfig{name, ConfigType::kString, ConfigUse::kNoEffect});
  config.mode = UpdateMode::kClusterWide;
  config.meaning = {};
  return config;
}

void add_broker_lines(ConfigLines& out, const ConfigLayers& layers) {
  for (const KafkaConfig& config : kafka_server_configs()) {
    if (out.wants(config.name)) out.add(config, layers.synonyms(config.name));
  }
  // Those that Kafka does not have, by name.
  std::map<std::string, ConfigEntry> rows;
  for (const ConfigEntry& row : config_entries(BrokerConfig{})) rows.emplace(row.name, row);
  for (const auto& [name, row] : rows) {
    if (find_kafka_config(name) || !out.wants(name)) continue;
    const ConfigType type = row.type == "boolean" ? ConfigType::kBoolean
                            : row.type == "long"  ? ConfigType::kLong
                                                  : ConfigType::kString;
    std::vector<ConfigSynonym> synonyms = layers.synonyms(name);
    synonyms.push_back({name, row.default_value, ConfigSource::kDefault});
    out.add({.name = name, .type = type, .use = ConfigUse::kApplied, .meaning = row.meaning},
            synonyms);
  }
  for (const auto& [name, value] : layers.dynamic()) {
    if (find_in(kafka_server_configs(), name) != nullptr || !out.wants(name)) continue;
    out.add(stand_in_row(name), layers.synonyms(name));
  }
}

// Only what is set for the whole cluster, as it was written.
void add_cluster_lines(ConfigLines& out, const Properties& dynamic) {
  for (const auto& [name, value] : dynamic) {
    if (!out.wants(name)) continue;
    out.add(stand_in_row(name), {{name, value, ConfigSource::kDynamicDefaultBroker}});
    if (out.lines.back().value) out.lines.back().value = value;
  }
}

Refusal check_described(const Image& image, NodeId self, const AskedResource& asked) {
  const std::string& name = asked.resource_name;
  switch (static_cast<ResourceType>(asked.resource_type)) {
    case ResourceType::kTopic: {
      if (image.topic(name) != nullptr) return {};
      std::string wrong = topic_name_error(name);
      if (!wrong.empty()) return {ErrorCode::kInvalidTopicException, std::move(wrong)};
      return {ErrorCode::kUnknownTopicOrPartition,
              "This server does not host this topic-partition."};
    }
    case ResourceType::kBroker: {
      const std::string own = std::to_string(self.value());
      if (name.empty() || name == own) return {};
      return {ErrorCode::kInvalidRequest,
              "Unexpected broker id, expected " + own + " or empty string, but received " + name};
    }
    case ResourceType::kGroup:
      if (!name.empty()) return {};
      return {ErrorCode::kInvalidRequest, "A group has no empty name."};
  }
  return {ErrorCode::kInvalidRequest, "Unsupported resource type " +
                                          std::to_string(asked.resource_type) +
                                          "; topics (2), brokers (4) and groups (32) have configs"};
}

}  // namespace

std::shared_ptr<DescribeConfigsResponse> describe_configs(const Image& image,
                                                          const AnsweringServer& server,
                                                          const DescribeConfigsRequest& request) {
  auto response = std::make_shared<DescribeConfigsResponse>();
  Properties in_file = server.process;
  in_file.insert(server.others.begin(), server.others.end());
  const ConfigLayers layers(image, server.id, server.config, std::move(in_file));
  for (const AskedResource& asked : request.resources) {
    Answer& answer = response->results.emplace_back();
    answer.resource_type = asked.resource_type;
    answer.resource_name = asked.resource_name;
    if (Refusal refusal = check_described(image, server.id, asked);
        refusal.code != ErrorCode::kNone) {
      answer.error_code = refusal.code;
      answer.error_message = std::move(refusal.message);
      continue;
    }
    const auto type = static_cast<ResourceType>(asked.resource_type);
    const Properties& own = image.config(type, asked.resource_name);
    ConfigLines out(asked, {request.include_synonyms, request.include_documentation});
    if (type == ResourceType::kTopic) {
      add_topic_lines(out, own, layers, server.config.topic_defaults);
    } else if (type == ResourceType::kGroup) {
      add_group_lines(out, own, layers);
    } else if (asked.resource_name.empty()) {
      add_cluster_lines(out, own);
    } else {
      add_broker_lines(out, layers);
    }
    answer.configs = std::move(out.lines);
  }
  return response;
}

std::vector<Line> describe_new_topic(const ConfigLayers& layers, const TopicConfig& of_file,
                                     const Properties& own) {
  const AskedResource all;
  ConfigLines out(all, {});
  add_topic_lines(out, own, layers, of_file);
  // Here Kafka tells the topic's own values as they were written.
  for (Line& line : out.lines) {
    if (const auto at = own.find(line.name); at != own.end()) line.value = at->second;
  }
  return std::move(out.lines);
}

}  // namespace logarium::controller
