#include "engine/controller/configs.hpp"

#include <algorithm>
#include <set>

#include "engine/config/dynamic_config.hpp"
#include "engine/config/group_config.hpp"
#include "engine/config/kafka_names.hpp"
#include "engine/config/kafka_values.hpp"
#include "engine/controller/index.hpp"
#include "engine/controller/new_partitions.hpp"
#include "engine/controller/topics.hpp"

namespace logarium::controller {

using metadata::ConfigResource;
using metadata::ResourceType;
using protocol::AlterConfigsRequest;
using protocol::ErrorCode;
using protocol::IncrementalAlterConfigsRequest;

namespace {

enum class Operation : std::int8_t { kSet = 0, kDelete = 1, kAppend = 2, kSubtract = 3 };

constexpr const char* kMinIsr = "min.insync.replicas";
// The longest string that DescribeConfigs can tell in every version.
constexpr std::size_t kValueBytesMax = 32'767;

// Without the blanks that people put behind commas.
std::vector<std::string> words_of(const std::string& list) {
  std::vector<std::string> out;
  std::size_t at = 0;
  while (at < list.size()) {
    const std::size_t comma = std::min(list.find(',', at), list.size());
    const std::size_t first = std::min(list.find_first_not_of(' ', at), comma);
    std::size_t end = comma;
    while (end > first && list[end - 1] == ' ') --end;
    if (end > first) out.push_back(list.substr(first, end - first));
    at = comma + 1;
  }
  return out;
}

// The list with these words at its end, or without them; each word once.
std::string changed_list(const std::string& list, Operation operation, const std::string& words) {
  std::set<std::string> left_out;
  if (operation == Operation::kSubtract) {
    for (std::string& word : words_of(words)) left_out.insert(std::move(word));
  }
  std::string out;
  for (const std::string& word : words_of(list + "," + words)) {
    if (left_out.insert(word).second) out += (out.empty() ? "" : ",") + word;
  }
  return out;
}

std::span<const KafkaConfig> table_of(ResourceType type) {
  if (type == ResourceType::kBroker) return kafka_server_configs();
  return type == ResourceType::kTopic ? kafka_topic_configs() : kafka_group_configs();
}

bool is_list(const ConfigResource& resource, const std::string& name) {
  if (resource.type == ResourceType::kBroker) {
    const auto known = find_kafka_config(name);
    return known && known->type == ConfigType::kList;
  }
  const KafkaConfig* known = find_in(table_of(resource.type), name);
  return known != nullptr && known->type == ConfigType::kList;
}

// The value in force, which appending and subtracting start from.
std::string present_value(const View& view, const ConfigResource& resource,
                          const std::string& name) {
  const Properties& own = view.image.config(resource.type, resource.name);
  const auto found = own.find(name);
  if (found != own.end()) return found->second;
  const bool of_topic = resource.type == ResourceType::kTopic;
  for (const ConfigEntry& entry : config_entries(view.topic_config(""))) {
    if ((of_topic ? entry.name : entry.server_name) == name) return entry.value;
  }
  return "";
}

Refusal apply_operation(const View& view, const ConfigResource& resource,
                        const IncrementalAlterConfigsRequest::AlterableConfig& config,
                        Properties& target) {
  const auto operation = static_cast<Operation>(config.config_operation);
  if (operation == Operation::kDelete) {
    target.erase(config.name);
    return {};
  }
  if (!config.value) {
    return {ErrorCode::kInvalidRequest, "Null value not supported for config " + config.name};
  }
  switch (operation) {
    case Operation::kSet:
      target[config.name] = *config.value;
      return {};
    case Operation::kAppend:
    case Operation::kSubtract:
      if (!is_list(resource, config.name)) {
        return {ErrorCode::kInvalidConfig,
                "config " + config.name + " is no list; nothing can be appended or subtracted"};
      }
      target[config.name] =
          changed_list(present_value(view, resource, config.name), operation, *config.value);
      return {};
    case Operation::kDelete:
      break;
  }
  return {ErrorCode::kInvalidRequest, "Unknown config operation " +
                                          std::to_string(config.config_operation) + " for " +
                                          config.name};
}

Refusal check_topic_resource(const View& view, const std::string& name) {
  if (view.image.topic(name) != nullptr) return {};
  if (name.empty()) return {ErrorCode::kInvalidRequest, "Default topic resources are not allowed."};
  const std::string wrong = topic_name_error(name);
  if (!wrong.empty()) return {ErrorCode::kInvalidTopicException, wrong};
  return {ErrorCode::kUnknownTopicOrPartition, "The topic '" + name + "' does not exist."};
}

Refusal check_broker_resource(const View& view, const std::string& name) {
  if (name.empty()) return {};
  // A broker looks for its configs under one spelling of its id.
  const bool number = (name.size() < 10 || (name.size() == 10 && name <= "2147483647")) &&
                      name.find_first_not_of("0123456789") == std::string::npos &&
                      std::to_string(std::stoi(name)) == name;
  if (!number) return {ErrorCode::kInvalidRequest, "'" + name + "' is no id of a broker."};
  if (view.image.broker(NodeId(std::stoi(name))) != nullptr) return {};
  return {ErrorCode::kBrokerIdNotRegistered, "No broker has the id " + name + "."};
}

Refusal check_resource(const View& view, const ConfigResource& resource) {
  switch (resource.type) {
    case ResourceType::kTopic:
      return check_topic_resource(view, resource.name);
    case ResourceType::kBroker:
      return check_broker_resource(view, resource.name);
    // A group has configs before it has members.
    case ResourceType::kGroup:
      if (!resource.name.empty()) return {};
      return {ErrorCode::kInvalidRequest, "Default group resources are not allowed."};
  }
  return {ErrorCode::kInvalidRequest, "Unsupported resource type " +
                                          std::to_string(static_cast<int>(resource.type)) +
                                          "; topics (2), brokers (4) and groups (32) have configs"};
}

Refusal check_broker_entry(const std::string& name, const std::string& value, ConfigScope scope) {
  const auto known = find_kafka_config(name);
  if (!known) {
    const Result<ServerConfig> parsed = parse_server_config({{name, value}});
    if (!parsed) return {ErrorCode::kInvalidConfig, parsed.error().message};
  }
  if (known && known->traits.cluster_only && scope == ConfigScope::kBroker) {
    return {ErrorCode::kInvalidConfig,
            "config " + name + " can be set for the cluster or a topic, not for one broker"};
  }
  const Result<> allowed = check_dynamic_config(name, value, scope);
  if (!allowed) return {ErrorCode::kInvalidRequest, allowed.error().message};
  return {};
}

// Kafka's brokers check these before the controller does, and call a wrong one INVALID_REQUEST.
// Only what the request sets is judged by its name: what an earlier version has stored must not
// block every further change.
Refusal check_broker_values(const View& view, const ConfigResource& resource,
                            const Properties& target, const std::set<std::string>& named) {
  const ConfigScope scope = resource.name.empty() ? ConfigScope::kCluster : ConfigScope::kBroker;
  for (const auto& [name, value] : target) {
    if (!named.contains(name)) continue;
    Refusal refusal = check_broker_entry(name, value, scope);
    if (refusal.code != ErrorCode::kNone) return refusal;
  }
  ServerConfig below = view.config;
  if (scope == ConfigScope::kBroker) {
    below = effective_server_config(below, view.image.config(ResourceType::kBroker, ""), {});
  }
  const Result<ServerConfig> parsed = parse_server_config(dynamic_in_force(target, scope), below);
  if (!parsed) return {ErrorCode::kInvalidRequest, parsed.error().message};
  return {};
}

// `target`: all configs that the resource is to have; `named`: those of the request.
Refusal check_values(const View& view, const ConfigResource& resource, const Properties& target,
                     const std::set<std::string>& named) {
  for (const auto& [name, value] : target) {
    if (value.size() <= kValueBytesMax || !named.contains(name)) continue;
    return {ErrorCode::kInvalidConfig, "config " + name + " would have more than " +
                                           std::to_string(kValueBytesMax) + " bytes"};
  }
  if (resource.type == ResourceType::kTopic) {
    const Result<TopicConfig> parsed = parse_topic_config(view.config.topic_defaults, target);
    if (!parsed) return {ErrorCode::kInvalidConfig, parsed.error().message};
    return {};
  }
  if (resource.type == ResourceType::kGroup) {
    const Result<GroupConfig> parsed = parse_group_config(view.config.broker, target);
    if (!parsed) return {ErrorCode::kInvalidConfig, parsed.error().message};
    return {};
  }
  return check_broker_values(view, resource, target, named);
}

// What was stored earlier may be outside Kafka's ranges, and stays.
Refusal check_ranges(const View& view, const ConfigResource& resource, Properties target) {
  const Properties& stored = view.image.config(resource.type, resource.name);
  std::erase_if(target, [&stored](const auto& entry) {
    const auto at = stored.find(entry.first);
    return at != stored.end() && at->second == entry.second;
  });
  const Result<> checked = check_kafka_ranges(view.config.broker.logarium_kafka_ranges_enable,
                                              table_of(resource.type), target);
  if (checked) return {};
  const bool of_broker = resource.type == ResourceType::kBroker;
  return {of_broker ? ErrorCode::kInvalidRequest : ErrorCode::kInvalidConfig,
          checked.error().message};
}

void empty_elr(const View& view, PartitionRef ref, std::vector<metadata::Record>& records) {
  const metadata::Partition& partition = *view.image.partition(ref);
  // With an empty ISR nothing was committed since, and the ELR is all there is to lead.
  if (partition.elr.empty() || partition.isr.empty()) return;
  metadata::PartitionChangeRecord record;
  record.topic_id = ref.topic;
  record.partition_id = ref.partition.value();
  record.eligible_leader_replicas = std::vector<std::int32_t>{};
  if (!partition.last_known_elr.empty()) record.last_known_elr = std::vector<std::int32_t>{};
  records.emplace_back(std::move(record));
}

void empty_elrs(const View& view, const ConfigResource& resource,
                std::vector<metadata::Record>& records) {
  std::set<PartitionRef> partitions;
  const metadata::Topic* only = nullptr;
  if (resource.type == ResourceType::kTopic) only = view.image.topic(resource.name);
  for (const auto& entry : view.image.brokers()) {
    for (const PartitionRef ref : view.index.with_elr_member(entry.key).elements()) {
      if (only == nullptr || ref.topic == only->id) partitions.insert(ref);
    }
  }
  for (const PartitionRef ref : partitions) empty_elr(view, ref, records);
}

void add_records(const View& view, const ConfigResource& resource, const Properties& target,
                 const std::set<std::string>& named, std::vector<metadata::Record>& records) {
  const Properties& present = view.image.config(resource.type, resource.name);
  const auto type = static_cast<std::int8_t>(resource.type);
  bool min_isr = false;
  for (const auto& [name, value] : target) {
    const auto found = present.find(name);
    // Setting a store's path again makes the broker reload the file (KAFKA-14136).
    const bool reloads = name.ends_with("store.location") && named.contains(name);
    if (found != present.end() && found->second == value && !reloads) continue;
    records.emplace_back(metadata::ConfigRecord{type, resource.name, name, value});
    min_isr = min_isr || name == kMinIsr;
  }
  for (const auto& [name, value] : present) {
    if (target.contains(name)) continue;
    records.emplace_back(metadata::ConfigRecord{type, resource.name, name, std::nullopt});
    min_isr = min_isr || name == kMinIsr;
  }
  if (min_isr) empty_elrs(view, resource, records);
}

// `target`: the configs that the operations start from.
Refusal alter(const View& view, const IncrementalAlterConfigsRequest::AlterConfigsResource& wanted,
              Properties target, std::vector<metadata::Record>& records) {
  const ConfigResource resource{static_cast<ResourceType>(wanted.resource_type),
                                wanted.resource_name};
  Refusal refusal = check_resource(view, resource);
  if (refusal.code != ErrorCode::kNone) return refusal;
  std::set<std::string> names;
  for (const auto& config : wanted.configs) {
    if (!names.insert(config.name).second) {
      return {ErrorCode::kInvalidRequest, "Error due to duplicate config keys"};
    }
    refusal = apply_operation(view, resource, config, target);
    if (refusal.code != ErrorCode::kNone) return refusal;
  }
  refusal = check_values(view, resource, target, names);
  if (refusal.code == ErrorCode::kNone) refusal = check_ranges(view, resource, target);
  if (refusal.code == ErrorCode::kNone) add_records(view, resource, target, names, records);
  return refusal;
}

Refusal alter(const View& view, const IncrementalAlterConfigsRequest::AlterConfigsResource& wanted,
              std::vector<metadata::Record>& records) {
  const auto type = static_cast<ResourceType>(wanted.resource_type);
  return alter(view, wanted, view.image.config(type, wanted.resource_name), records);
}

Refusal alter(const View& view, const AlterConfigsRequest::AlterConfigsResource& wanted,
              std::vector<metadata::Record>& records) {
  IncrementalAlterConfigsRequest::AlterConfigsResource as_sets{wanted.resource_type,
                                                               wanted.resource_name};
  for (const auto& config : wanted.configs) {
    as_sets.configs.push_back(
        {config.name, static_cast<std::int8_t>(Operation::kSet), config.value});
  }
  return alter(view, as_sets, {}, records);
}

template <class Response, class Request>
Decision alter_each(const View& view, const Request& request) {
  Decision decision;
  auto response = std::make_shared<Response>();
  std::map<std::pair<std::int8_t, std::string>, int> times;
  for (const auto& wanted : request.resources) {
    ++times[{wanted.resource_type, wanted.resource_name}];
  }
  for (const auto& wanted : request.resources) {
    Refusal refusal{ErrorCode::kInvalidRequest, "Each resource must appear at most once."};
    if (times[{wanted.resource_type, wanted.resource_name}] == 1) {
      refusal = alter(view, wanted, decision.records);
    }
    auto& result = response->responses.emplace_back();
    result.error_code = refusal.code;
    if (refusal.code != ErrorCode::kNone) result.error_message = std::move(refusal.message);
    result.resource_type = wanted.resource_type;
    result.resource_name = wanted.resource_name;
  }
  if (request.validate_only) decision.records.clear();
  decision.response = std::move(response);
  return decision;
}

}  // namespace

Decision alter_configs(const View& view, const IncrementalAlterConfigsRequest& request) {
  return alter_each<protocol::IncrementalAlterConfigsResponse>(view, request);
}

Decision replace_configs(const View& view, const AlterConfigsRequest& request) {
  return alter_each<protocol::AlterConfigsResponse>(view, request);
}

}  // namespace logarium::controller
