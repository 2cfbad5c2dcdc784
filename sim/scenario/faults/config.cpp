#include "sim/scenario/faults/config.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "engine/config/dynamic_config.hpp"
#include "engine/config/group_config.hpp"
#include "engine/config/value_text.hpp"
#include "engine/metadata/image.hpp"
#include "engine/server/server_node.hpp"
#include "sim/scenario/config_names.hpp"
#include "sim/scenario/faults/address.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/world/world.hpp"

namespace logarium::scenario::faults {
namespace {

metadata::ConfigResource broker_resource(NodeId id) {
  return {metadata::ResourceType::kBroker, std::to_string(id.value())};
}

// What one server goes by if the resource has these entries.
Properties values_in_force(const ServerConfig& file, NodeId server, const metadata::Image& image,
                           const metadata::ConfigResource& of, const Properties& entries) {
  using Type = metadata::ResourceType;
  const auto layer = [&](const std::string& name) -> const Properties& {
    return of.type == Type::kBroker && of.name == name ? entries
                                                       : image.config(Type::kBroker, name);
  };
  const ServerConfig config =
      effective_server_config(file, layer(""), layer(broker_resource(server).name));
  if (of.type == Type::kTopic)
    return config_overrides(effective_topic_config(config.topic_defaults, {}, entries));
  if (of.type == Type::kGroup)
    return config_overrides(effective_group_config(group_defaults(config.broker), entries));
  Properties all = config_overrides(config.broker);
  all.merge(config_overrides(config.topic_defaults));
  return all;
}

// Empty if a running broker takes a new value.
std::string why_not_dynamic(const std::string& name, bool of_one_broker) {
  if (update_mode(name) == UpdateMode::kReadOnly) {
    const std::string in_ms = name.substr(0, name.rfind('.')) + ".ms";
    return fmt::format("{} cannot change while a broker runs; {}", name,
                       update_mode(in_ms) == UpdateMode::kReadOnly
                           ? R"(set it in the "config" of "cluster")"
                           : "use " + in_ms);
  }
  const auto known = find_kafka_config(name);
  if (!of_one_broker || !known || !known->traits.cluster_only) return {};
  return name + R"( can change only for the whole cluster; leave out "target")";
}

}  // namespace

void ConfigChange::fields(Visitor& v) {
  v.config({"config", "The configs to set."}, config, kind());
  v.texts({"delete", "Configs that return to their default."}, deleted, TextKind::kFree);
}

void ConfigChange::validate(const Validation& check) const {
  if (config.empty() && deleted.empty() && !check.given("config"))
    check.refuse("", R"(this needs "config" or "delete")");
  for (std::size_t i = 0; i < deleted.size(); ++i) {
    const std::string key = Validation::item("delete", i);
    if (deleted[i].find(',') != std::string::npos) {
      check.refuse(key, R"(write several names as a list: ["a", "b"])");
    } else if (!has_config(kind(), deleted[i])) {
      check.refuse(key, config_problem(kind(), deleted[i], ""));
    }
    if (config.contains(deleted[i])) check.refuse(key, R"(it is also in "config")");
  }
}

bool ConfigChange::request(Injection& in, const metadata::ConfigResource& of) const {
  std::map<std::string, std::optional<std::string>> values;
  for (const auto& [name, value] : config) values[name] = value.text;
  for (const std::string& name : deleted) values[name] = std::nullopt;
  const auto type = static_cast<std::int8_t>(of.type);
  return !values.empty() && in.backend.request(workload::alter_configs(type, of.name, values),
                                               fmt::format("configs {} {}", type, of.name));
}

bool ConfigChange::keeps(const metadata::ConfigResource& of, const metadata::Image& image,
                         const world::World& world) const {
  if (kind() == ConfigKind::kTopic && image.topic(of.name) == nullptr) return false;
  const Properties& before = image.config(of.type, of.name);
  Properties after = before;
  for (const auto& [name, value] : config) after[name] = value.text;
  for (const std::string& name : deleted) after.erase(name);
  for (NodeIndex node(0); node.value() < world.size(); node = node.next()) {
    const auto* setup = dynamic_cast<const server::ServerSetup*>(world.setup(node).get());
    if (setup == nullptr) continue;
    const auto with = [&](const Properties& entries) {
      return values_in_force(setup->config, world.node_id(node), image, of, entries);
    };
    if (with(before) != with(after)) return false;
  }
  return true;
}

void ChangeBrokerConfig::validate(const Validation& check) const {
  ConfigChange::validate(check);
  require_brokers(target, check, "only a broker has configs of its own");
  const auto need_dynamic = [&](const std::string& key, const std::string& name) {
    if (!has_config(kind(), name)) return;
    if (const std::string why = why_not_dynamic(name, !target.empty()); !why.empty())
      check.refuse(key, why);
  };
  for (const auto& [name, value] : config) need_dynamic("config." + name, name);
  for (std::size_t i = 0; i < deleted.size(); ++i)
    need_dynamic(Validation::item("delete", i), deleted[i]);
}

bool ChangeBrokerConfig::apply(Injection& in) const {
  if (target.empty()) return request(in, resource());
  return in.for_each_node([&](NodeIndex node) {
    return std::ranges::count(in.situation.roster.brokers, node) > 0 &&
           request(in, broker_resource(in.backend.id(node)));
  });
}

bool ChangeBrokerConfig::changes_none_of(const std::vector<NodeIndex>& brokers,
                                         const metadata::Image& image,
                                         const world::World& world) const {
  return std::ranges::all_of(brokers, [&](NodeIndex node) {
    return keeps(broker_resource(world.node_id(node)), image, world);
  });
}

bool ChangeGroupConfig::is_classic(const Model& model) const {
  bool any = false;
  for (const Client& client : model.clients) {
    if (client.group != group) continue;
    const auto given = client.config.find("group.protocol");
    if (given != client.config.end() && lower_case(given->second.text) != "classic") return false;
    any = true;
  }
  return any;
}

std::vector<const ConfigMap*> changed_configs(const Model& model, ConfigKind kind) {
  std::vector<const ConfigMap*> out;
  for (const Fault& fault : model.faults) {
    const auto* change = fault.action.as<ConfigChange>();
    if (change != nullptr && change->kind() == kind) out.push_back(&change->config);
  }
  return out;
}

}  // namespace logarium::scenario::faults
