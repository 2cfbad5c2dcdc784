#include "engine/config/dynamic_config.hpp"

#include "engine/config/kafka_values.hpp"

namespace logarium {

UpdateMode update_mode(std::string_view name) {
  constexpr std::string_view kListener = "listener.name.";
  if (name.starts_with(kListener) && find_kafka_config(name)) {
    const KafkaConfig* row =
        find_in(kafka_server_configs(), name.substr(name.find('.', kListener.size()) + 1));
    const bool limit = row != nullptr && row->traits.listener_limit;
    return limit ? UpdateMode::kClusterWide : UpdateMode::kPerBroker;
  }
  const KafkaConfig* config = find_in(kafka_server_configs(), name);
  return config == nullptr ? UpdateMode::kReadOnly : config->mode;
}

Result<> check_dynamic_config(const std::string& name, const std::string& value,
                              ConfigScope scope) {
  const UpdateMode mode = update_mode(name);
  auto known = find_kafka_config(name);
  if (mode == UpdateMode::kReadOnly || !known) {
    return Error{"config " + name + " cannot be updated dynamically; set it in the server's file"};
  }
  if (known->traits.needs_listener) {
    return Error{"config " + name + " can be updated for one listener only: listener.name.NAME." +
                 name};
  }
  if (mode == UpdateMode::kPerBroker && scope == ConfigScope::kCluster) {
    return Error{"config " + name + " can be updated for one broker only, not for the cluster"};
  }
  if (has_effect(known->use)) known->allowed = {};
  return check_kafka_value(*known, value);
}

Properties dynamic_in_force(const Properties& stored, ConfigScope scope) {
  Properties in_force = stored;
  std::erase_if(in_force, [scope](const auto& entry) {
    if (update_mode(entry.first) == UpdateMode::kReadOnly) return true;
    return scope == ConfigScope::kBroker && find_kafka_config(entry.first)->traits.cluster_only;
  });
  return in_force;
}

ServerConfig effective_server_config(ServerConfig file, const Properties& of_cluster,
                                     const Properties& of_broker) {
  for (const Properties& layer : {dynamic_in_force(of_cluster, ConfigScope::kCluster),
                                  dynamic_in_force(of_broker, ConfigScope::kBroker)}) {
    if (layer.empty()) continue;
    PropertyReader reader(layer, NameKind::kServer);
    file.broker.fields(reader);
    file.topic_defaults.fields(reader);
  }
  return file;
}

}  // namespace logarium
