#include "sim/import/properties.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/config/kafka_names.hpp"
#include "engine/config/value_text.hpp"
#include "engine/live/properties_file.hpp"
#include "sim/import/configs.hpp"
#include "sim/scenario/config_names.hpp"

namespace logarium::importer {
namespace {

using scenario::ConfigKind;

Properties properties_in(std::string_view text) {
  Properties out;
  for (live::PropertyLine& line : live::parse_properties(text))
    out[std::move(line.name)] = std::move(line.value);
  return out;
}

// Empty when it is not there.
std::string take_value(Properties& properties, const std::string& name) {
  auto entry = properties.extract(name);
  return entry ? std::move(entry.mapped()) : "";
}

void override_configs(Properties& known, const Properties& given, Notes& notes) {
  for (const auto& [name, value] : given) {
    if (const auto at = known.find(name); at != known.end() && at->second != value)
      notes.add(Notes::Kind::kAssumed, "of several values of a config, the last one holds", name);
    known[name] = value;
  }
}

// Whether controllers read it; their other configs do not reach brokers.
bool is_of_controllers(std::string_view name) {
  return name == "broker.session.timeout.ms" || name == "auto.leader.rebalance.enable" ||
         name.starts_with("controller.") || name.starts_with("leader.imbalance.") ||
         name.starts_with("unclean.leader.") || name.starts_with("metadata.");
}

void add_controller(const Properties& given, Facts& facts) {
  Properties usable = usable_configs(ConfigKind::kServer, given, facts.notes);
  std::erase_if(usable, [&facts](const auto& config) {
    if (is_of_controllers(config.first)) return false;
    facts.notes.add(Notes::Kind::kLeftOut, "brokers' configs in a controller's file", config.first);
    return true;
  });
  override_configs(facts.controller_config, usable, facts.notes);
}

// "1@host:9093,2@host:9093"
std::set<BrokerId> voters_in(std::string_view text) {
  std::set<BrokerId> out;
  for (const std::string_view voter : split(text, ", \t")) {
    const std::optional<BrokerId> id = to_index(voter.substr(0, voter.find('@')));
    if (!id) return {};
    out.insert(*id);
  }
  return out;
}

bool is_placeholder(const std::string& value) { return value.find("${") != std::string::npos; }

}  // namespace

Result<> read_server_properties(std::string_view text, const std::string& file, Facts& facts) {
  Properties given = properties_in(text);
  const auto of_servers = [](const auto& config) {
    return scenario::is_of_servers(config.first) &&
           !scenario::has_config(ConfigKind::kProducer, config.first);
  };
  if (std::none_of(given.begin(), given.end(), of_servers))
    return Error{file + ": there is no config of a Kafka server in it (NAME=VALUE)"};
  const std::string node_id = take_value(given, "node.id");
  const std::string broker_id = take_value(given, "broker.id");
  const std::string& id_text = node_id.empty() ? broker_id : node_id;
  const std::optional<BrokerId> id = to_index(id_text);
  if (!id && !id_text.empty() && id_text != "-1" && !is_placeholder(id_text))
    return Error{
        fmt::format("{}: {}.id is not a number", file, node_id.empty() ? "broker" : "node")};
  const std::string roles = lower_case(take_value(given, "process.roles"));
  const bool controller = roles.find("controller") != std::string::npos;
  const std::set<BrokerId> voters = voters_in(take_value(given, "controller.quorum.voters"));
  if (!voters.empty()) facts.voters = voters;
  if (!take_value(given, "zookeeper.connect").empty() && roles.empty()) {
    facts.zookeeper = true;
    facts.elr = false;
  }
  const std::string rack = take_value(given, "broker.rack");
  if (controller && roles.find("broker") == std::string::npos) {
    if (id && !rack.empty() && !is_placeholder(rack)) facts.controller_racks[*id] = rack;
    add_controller(given, facts);
    return Ok{};
  }
  if (controller) {
    for (const BrokerId voter : voters) facts.brokers.try_emplace(voter);
  }
  if (id && !rack.empty() && !is_placeholder(rack)) {
    facts.brokers[*id].rack = rack;
  } else if (!rack.empty()) {
    facts.notes.add(Notes::Kind::kLeftOut, "broker.rack, as it or the broker's id is not known",
                    file);
  }
  if (id && !facts.brokers[*id].config) facts.brokers[*id].config.emplace();
  override_configs(id ? *facts.brokers[*id].config : facts.server_config,
                   usable_configs(ConfigKind::kServer, given, facts.notes), facts.notes);
  return Ok{};
}

Result<> read_client_properties(std::string_view text, const std::string& file, Facts& facts) {
  Properties given = properties_in(text);
  // Whether the file has a config that only this kind has.
  const auto has_own = [&given](ConfigKind kind, ConfigKind other, std::string_view ending) {
    return std::any_of(given.begin(), given.end(), [&](const auto& config) {
      return config.first.ends_with(ending) || (scenario::has_config(kind, config.first) &&
                                                !scenario::has_config(other, config.first));
    });
  };
  const bool writes = has_own(ConfigKind::kProducer, ConfigKind::kConsumer, ".serializer");
  const bool reads = has_own(ConfigKind::kConsumer, ConfigKind::kProducer, ".deserializer");
  const auto of_clients = [](const auto& config) {
    return config.first == "bootstrap.servers" || config.first == "security.protocol" ||
           scenario::has_config(ConfigKind::kProducer, config.first);
  };
  if (!writes && !reads && std::none_of(given.begin(), given.end(), of_clients))
    return Error{file +
                 ": there is no config of a Kafka client in it (NAME=VALUE, with the Java client's "
                 "names and no prefix)"};
  std::string group = take_value(given, "group.id");
  if (is_placeholder(group)) group.clear();
  const bool is_static = !take_value(given, "group.instance.id").empty();
  // Each kind passes over the other's configs.
  const auto usable = [&](ConfigKind kind, ConfigKind other) {
    Properties own = given;
    std::erase_if(own, [&](const auto& config) {
      return scenario::has_config(other, config.first) && !scenario::has_config(kind, config.first);
    });
    return usable_configs(kind, own, facts.notes);
  };
  if (writes || !reads) {
    if (!facts.producer_config) facts.producer_config.emplace();
    override_configs(*facts.producer_config, usable(ConfigKind::kProducer, ConfigKind::kConsumer),
                     facts.notes);
    facts.notes.add(Notes::Kind::kMapped, "all producers get the configs of", file);
  }
  if (reads || !writes) {
    GroupFacts& consumers = facts.consumers[group];
    override_configs(consumers.config, usable(ConfigKind::kConsumer, ConfigKind::kProducer),
                     facts.notes);
    consumers.is_static = consumers.is_static || is_static;
    facts.notes.add(
        Notes::Kind::kMapped,
        (group.empty() ? "all consumers get" : "group " + group + " gets") + " the configs of",
        file);
  }
  return Ok{};
}

}  // namespace logarium::importer
