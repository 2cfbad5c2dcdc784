#include "engine/controller/describe_configs.hpp"

#include <algorithm>
#include <initializer_list>
#include <set>

#include "engine/config/dynamic_config.hpp"
#include "engine/config/group_config.hpp"
#include "engine/config/kafka_names.hpp"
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

// Kafka's ConfigSource.
enum class Source : std::int8_t {
  kDynamicTopic = 1,
  kDynamicBroker = 2,
  kDynamicDefaultBroker = 3,
  kStaticBroker = 4,
  kDefault = 5,
  kGroup = 8,
};

ConfigType type_of(const ConfigEntry& entry) {
  if (const auto known = find_kafka_config(entry.server_name)) return known->type;
  for (const auto table : {kafka_topic_configs(), kafka_group_configs()}) {
    if (const KafkaConfig* known = find_in(table, entry.name)) return known->type;
  }
  if (entry.type == "boolean") return ConfigType::kBoolean;
  return entry.type == "long" ? ConfigType::kLong : ConfigType::kString;
}

struct DescribeOptions {
  bool synonyms = false;
  bool documentation = false;
};

// Whoever names no keys asks for all.
bool wanted(const AskedResource& asked, const std::string& name) {
  if (!asked.configuration_keys || asked.configuration_keys->empty()) return true;
  const std::vector<std::string>& keys = *asked.configuration_keys;
  return std::find(keys.begin(), keys.end(), name) != keys.end();
}

Line line_of(const ConfigEntry& entry, Source source, const DescribeOptions& options) {
  Line line;
  line.name = entry.name;
  line.value = entry.value;
  line.is_default = source == Source::kDefault;
  line.config_source = static_cast<std::int8_t>(source);
  line.config_type = static_cast<std::int8_t>(type_of(entry));
  if (options.documentation) line.documentation = entry.meaning;
  if (options.synonyms) line.synonyms.push_back({entry.name, entry.value, line.config_source});
  return line;
}

// The dynamic configs that are in force at the answering broker.
struct Dynamic {
  Dynamic(const Image& image, NodeId id)
      : broker(dynamic_in_force(image.config(ResourceType::kBroker, std::to_string(id.value())),
                                ConfigScope::kBroker)),
        cluster(dynamic_in_force(image.config(ResourceType::kBroker, ""), ConfigScope::kCluster)) {}
  Properties broker;
  Properties cluster;
};

// A config whose value in the server's file is `file`, with all that goes over it: its synonyms are
// the values that it has at each place, the one that counts first.
Line layered_line(const ConfigEntry& file, const Properties& of_topic, const Dynamic& dynamic,
                  const DescribeOptions& options) {
  Line line = line_of(file, Source::kDefault, {.documentation = options.documentation});
  const auto add = [&](const std::string& name, const std::string& value, Source source) {
    line.synonyms.push_back({name, value, static_cast<std::int8_t>(source)});
  };
  const auto add_if_set = [&](const Properties& layer, const std::string& name, Source source) {
    if (const auto at = layer.find(name); at != layer.end()) add(name, at->second, source);
  };
  add_if_set(of_topic, file.name, Source::kDynamicTopic);
  add_if_set(dynamic.broker, file.server_name, Source::kDynamicBroker);
  add_if_set(dynamic.cluster, file.server_name, Source::kDynamicDefaultBroker);
  if (!file.is_default()) add(file.server_name, file.value, Source::kStaticBroker);
  line.is_default = line.synonyms.empty();
  if (line.is_default || !file.default_value.empty()) {
    add(file.server_name, file.default_value, Source::kDefault);
  }
  line.value = line.synonyms.front().value;
  line.config_source = line.synonyms.front().source;
  if (!options.synonyms) line.synonyms.clear();
  return line;
}

// Configs that are set at one place.
struct Layer {
  const Properties& values;
  Source source;
};

// Adds the configs of Kafka's table that the answer lacks. The first layer that has one counts.
void describe_rest(std::span<const KafkaConfig> table, std::initializer_list<Layer> layers,
                   const AskedResource& asked, const DescribeOptions& options, Answer& answer) {
  std::set<std::string, std::less<>> told;
  for (const Line& line : answer.configs) told.insert(line.name);
  for (const KafkaConfig& config : table) {
    Line line;
    line.name = config.name;
    if (told.contains(config.name) || !wanted(asked, line.name)) continue;
    line.config_type = static_cast<std::int8_t>(config.type);
    line.read_only = config.mode == UpdateMode::kReadOnly;
    line.is_sensitive = config.type == ConfigType::kPassword;
    const auto add = [&](std::string_view value, Source source) {
      line.synonyms.push_back({line.name, std::nullopt, static_cast<std::int8_t>(source)});
      if (!line.is_sensitive) line.synonyms.back().value = std::string(value);
    };
    for (const Layer& layer : layers) {
      const auto at = layer.values.find(line.name);
      if (at != layer.values.end()) add(at->second, layer.source);
    }
    line.is_default = line.synonyms.empty();
    if (line.is_default && config.status != ConfigStatus::kCurrent) continue;
    if (config.default_value) add(*config.default_value, Source::kDefault);
    line.value = line.synonyms.empty() ? std::nullopt : line.synonyms.front().value;
    line.config_source = line.synonyms.empty() ? static_cast<std::int8_t>(Source::kDefault)
                                               : line.synonyms.front().source;
    if (options.documentation && !can_have_effect(config.use))
      line.documentation = "No effect here.";
    if (!options.synonyms) line.synonyms.clear();
    answer.configs.push_back(std::move(line));
  }
}

// One table of topic configs twice: as the server's file has it, and as it holds for the topic.
struct TopicTable {
  std::vector<ConfigEntry> file;
  std::vector<ConfigEntry> topic;
};

void describe_topic(const Image& image, const AnsweringServer& server, const AskedResource& asked,
                    const DescribeOptions& options, Answer& answer) {
  if (image.topic(asked.resource_name) == nullptr) {
    const std::string wrong = topic_name_error(asked.resource_name);
    answer.error_code =
        wrong.empty() ? ErrorCode::kUnknownTopicOrPartition : ErrorCode::kInvalidTopicException;
    answer.error_message =
        wrong.empty() ? "This server does not host this topic-partition." : wrong;
    return;
  }
  const Properties& own = image.config(ResourceType::kTopic, asked.resource_name);
  const Dynamic dynamic(image, server.id);
  Properties defaults = dynamic.broker;
  defaults.insert(dynamic.cluster.begin(), dynamic.cluster.end());
  const TopicConfig& file = server.config.topic_defaults;
  for (const TopicTable& table :
       {TopicTable{config_entries(file),
                   config_entries(effective_topic_config(file, defaults, own))},
        TopicTable{config_entries(UnusedTopicConfig{}),
                   config_entries(unused_topic_config(defaults, own))}}) {
    for (std::size_t i = 0; i < table.file.size(); ++i) {
      if (!wanted(asked, table.file[i].name)) continue;
      answer.configs.push_back(layered_line(table.file[i], own, dynamic, options));
      answer.configs.back().value = table.topic[i].value;  // as it was understood
    }
  }
  describe_rest(kafka_topic_configs(), {{own, Source::kDynamicTopic}}, asked, options, answer);
}

// Also of a group that does not exist: what it would have.
void describe_group(const Image& image, const ServerConfig& config, const AskedResource& asked,
                    const DescribeOptions& options, Answer& answer) {
  const Properties& own = image.config(ResourceType::kGroup, asked.resource_name);
  const GroupConfig defaults = group_defaults(config.broker);
  for (const ConfigEntry& entry : config_entries(effective_group_config(defaults, own))) {
    if (!wanted(asked, entry.name)) continue;
    const Source source = own.contains(entry.name) ? Source::kGroup
                          : entry.is_default()     ? Source::kDefault
                                                   : Source::kStaticBroker;
    answer.configs.push_back(line_of(entry, source, options));
  }
  describe_rest(kafka_group_configs(), {{own, Source::kGroup}}, asked, options, answer);
}

void describe_dynamic(const Properties& properties, Source source, const AskedResource& asked,
                      const DescribeOptions& options, Answer& answer) {
  for (const auto& [name, value] : properties) {
    if (!wanted(asked, name)) continue;
    Line line;
    line.name = name;
    line.config_source = static_cast<std::int8_t>(source);
    if (const auto known = find_kafka_config(name)) {
      line.config_type = static_cast<std::int8_t>(known->type);
      line.is_sensitive = known->type == ConfigType::kPassword;
    }
    if (!line.is_sensitive) line.value = value;
    if (options.synonyms) line.synonyms.push_back({name, line.value, line.config_source});
    answer.configs.push_back(std::move(line));
  }
}

// What a broker was started with: its process, its own configs, and the defaults of topics under
// the server's names.
std::vector<ConfigEntry> entries_of_file(const AnsweringServer& server) {
  std::vector<ConfigEntry> entries;
  for (const auto& [name, value] : server.process) {
    ConfigEntry& entry = entries.emplace_back();
    entry.name = name;
    entry.server_name = name;
    entry.value = value;
  }
  for (const ConfigEntry& entry : config_entries(server.config.broker)) entries.push_back(entry);
  for (const ConfigEntry& entry : config_entries(server.config.topic_defaults)) {
    entries.push_back(entry);
    entries.back().name = entry.server_name;
  }
  return entries;
}

void describe_broker(const Image& image, const AnsweringServer& server, const AskedResource& asked,
                     const DescribeOptions& options, Answer& answer) {
  if (asked.resource_name.empty()) {
    describe_dynamic(image.config(ResourceType::kBroker, ""), Source::kDynamicDefaultBroker, asked,
                     options, answer);
    return;
  }
  const std::string self = std::to_string(server.id.value());
  if (asked.resource_name != self) {
    answer.error_code = ErrorCode::kInvalidRequest;
    answer.error_message = "Unexpected broker id, expected " + self +
                           " or empty string, but received " + asked.resource_name;
    return;
  }
  Dynamic dynamic(image, server.id);
  for (const ConfigEntry& entry : entries_of_file(server)) {
    if (!wanted(asked, entry.name)) continue;
    answer.configs.push_back(layered_line(entry, {}, dynamic, options));
    answer.configs.back().read_only = update_mode(entry.name) == UpdateMode::kReadOnly;
  }
  describe_rest(kafka_server_configs(),
                {{dynamic.broker, Source::kDynamicBroker},
                 {dynamic.cluster, Source::kDynamicDefaultBroker},
                 {server.others, Source::kStaticBroker}},
                asked, options, answer);
  // What is left belongs to one listener.
  for (const Line& line : answer.configs) {
    dynamic.broker.erase(line.name);
    dynamic.cluster.erase(line.name);
  }
  for (const auto& [name, value] : dynamic.broker) dynamic.cluster.erase(name);
  describe_dynamic(dynamic.broker, Source::kDynamicBroker, asked, options, answer);
  describe_dynamic(dynamic.cluster, Source::kDynamicDefaultBroker, asked, options, answer);
}

}  // namespace

std::shared_ptr<DescribeConfigsResponse> describe_configs(const Image& image,
                                                          const AnsweringServer& server,
                                                          const DescribeConfigsRequest& request) {
  auto response = std::make_shared<DescribeConfigsResponse>();
  const DescribeOptions options{request.include_synonyms, request.include_documentation};
  for (const AskedResource& asked : request.resources) {
    Answer answer;
    answer.resource_type = asked.resource_type;
    answer.resource_name = asked.resource_name;
    const auto type = static_cast<ResourceType>(asked.resource_type);
    if (type == ResourceType::kTopic) {
      describe_topic(image, server, asked, options, answer);
    } else if (type == ResourceType::kBroker) {
      describe_broker(image, server, asked, options, answer);
    } else if (type == ResourceType::kGroup) {
      describe_group(image, server.config, asked, options, answer);
    } else {
      answer.error_code = ErrorCode::kInvalidRequest;
      answer.error_message = "Unsupported resource type " + std::to_string(asked.resource_type) +
                             "; topics (2), brokers (4) and groups (32) have configs";
    }
    response->results.push_back(std::move(answer));
  }
  return response;
}

}  // namespace logarium::controller
