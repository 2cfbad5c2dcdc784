#include "sim/import/servers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "sim/import/configs.hpp"
#include "sim/scenario/servers.hpp"

namespace logarium::importer {
namespace {

void drop_topic_defaults(Properties& config, Notes& notes) {
  for (const char* name : {"num.partitions", "default.replication.factor"}) {
    if (config.erase(name) > 0)
      notes.add(Notes::Kind::kLeftOut, "defaults that each imported topic overrides", name);
  }
}

void add_missing_brokers(Facts& facts, std::size_t least) {
  BrokerId id = facts.brokers.empty() ? 1 : facts.brokers.begin()->first;
  while (facts.brokers.size() < least) {
    if (!facts.voters.contains(id) && facts.brokers.try_emplace(id).second) {
      facts.notes.add(Notes::Kind::kAssumed, "brokers that no source names, to hold all replicas",
                      std::to_string(id));
    }
    id = id == INT32_MAX ? 0 : id + 1;
  }
}

// A file lists ids only where they are not the default ones.
void set_brokers(const Facts& facts, scenario::Cluster& cluster) {
  std::vector<std::int64_t> ids;
  for (const auto& [id, broker] : facts.brokers) ids.push_back(id);
  cluster.brokers = scenario::Number::constant(std::ssize(ids));
  if (ids != scenario::broker_ids(cluster)) cluster.broker_ids = ids;
}

// An even number of servers tolerates as many failures as the odd number below it.
void set_ensemble(Facts& facts, scenario::Cluster& cluster) {
  constexpr std::int64_t kEnsembleMax = 5;
  cluster.metadata = scenario::MetadataKind::kZooKeeper;
  const auto listed = static_cast<std::int64_t>(facts.zookeeper_addresses);
  if (listed == 0) return facts.notes.add(Notes::Kind::kAssumed, "3 ZooKeeper servers, in no rack");
  const std::int64_t servers = std::min(kEnsembleMax, listed % 2 == 0 ? listed - 1 : listed);
  cluster.zookeepers = scenario::Number::constant(servers);
  facts.notes.add(Notes::Kind::kAssumed,
                  "one ZooKeeper server, in no rack, for each address in zookeeper.connect",
                  std::to_string(listed));
  if (servers == listed) return;
  facts.notes.add(
      Notes::Kind::kMapped,
      fmt::format("{} ZooKeeper servers become {}, as a scenario has 1, 3 or 5", listed, servers));
}

// A scenario's controllers get the configs that the brokers share. Real ones read their own file.
void drop_configs_of_controllers(Facts& facts) {
  const auto is_dropped = [&facts](const auto& config) {
    const std::string& name = config.first;
    if (!is_of_controllers(name) || !facts.in_broker_files.contains(name)) return false;
    if (!facts.controller_config->contains(name)) {
      facts.notes.add(Notes::Kind::kLeftOut,
                      "configs that controllers read, but only a broker's file has", name);
    }
    return true;
  };
  std::erase_if(facts.server_config, is_dropped);
  for (auto& [id, broker] : facts.brokers) {
    if (broker.config) std::erase_if(*broker.config, is_dropped);
  }
}

void set_controllers(Facts& facts, scenario::Cluster& cluster) {
  if (facts.zookeeper && facts.voters.empty()) return set_ensemble(facts, cluster);
  if (facts.zookeeper) facts.notes.add(Notes::Kind::kMapped, "ZooKeeper becomes a KRaft quorum");
  const auto brokers = std::count_if(facts.voters.begin(), facts.voters.end(),
                                     [&facts](BrokerId id) { return facts.brokers.contains(id); });
  const bool combined = brokers > 0 && brokers == std::ssize(facts.voters);
  if (facts.controller_config && brokers == 0) {
    drop_configs_of_controllers(facts);
  } else if (!combined && (!facts.voters.empty() || !facts.in_broker_files.empty())) {
    facts.notes.add(Notes::Kind::kAssumed, "controllers have the configs of the brokers");
  }
  if (facts.voters.empty()) {
    if (const auto listed = static_cast<std::int64_t>(facts.controller_addresses); listed > 0)
      cluster.controllers = scenario::Number::constant(listed);
    const std::int64_t count = cluster.controllers.value();
    return facts.notes.add(
        Notes::Kind::kAssumed,
        fmt::format("{} separate KRaft controller{}, in no rack", count, count == 1 ? "" : "s"));
  }
  const std::vector<std::int64_t> ids(facts.voters.begin(), facts.voters.end());
  cluster.controllers = scenario::Number::constant(std::ssize(ids));
  if (combined) cluster.roles = scenario::RolesKind::kCombined;
  const std::vector<std::int64_t> usual = scenario::controller_ids(cluster);
  if (brokers == 0 || combined) {
    if (ids != usual) cluster.controller_ids = ids;
    return;
  }
  for (std::size_t i = 0; i < ids.size(); ++i) {
    facts.notes.add(
        Notes::Kind::kMapped,
        "only some controllers are brokers, so all become separate processes, which survive "
        "the loss of a single broker",
        fmt::format("{} is controller({})", ids[i], usual[i]));
  }
}

// Empty when it is not known.
std::string rack_of_voter(const Facts& facts, BrokerId id) {
  if (facts.brokers.contains(id)) return facts.brokers.at(id).rack;
  return facts.controller_racks.contains(id) ? facts.controller_racks.at(id) : "";
}

void set_controller_racks(Facts& facts, const std::map<std::string, std::string>& names,
                          scenario::Cluster& cluster) {
  if (cluster.roles == scenario::RolesKind::kCombined) return;
  const bool any_known = std::ranges::any_of(
      facts.voters, [&facts](BrokerId id) { return !rack_of_voter(facts, id).empty(); });
  for (const BrokerId id : facts.voters) {
    const std::string rack = rack_of_voter(facts, id);
    if (any_known)
      cluster.controller_racks.push_back(rack.empty() ? fmt::format("of-controller-{}", id)
                                                      : names.at(rack));
    if (!rack.empty()) continue;
    facts.notes.add(
        Notes::Kind::kAssumed,
        any_known ? "each of these controllers is in a rack of its own, until --rack names another"
                  : "controllers are in no rack, until --rack names the rack of each of these",
        std::to_string(id));
  }
}

// kafka-topics lists every value but Kafka's default, so all topics show a config of the brokers.
void note_inherited_configs(Facts& facts) {
  std::map<std::string, std::size_t> listed;
  std::size_t described = 0;
  for (const auto& [name, topic] : facts.topics) {
    if (topic.described_partitions == 0) continue;
    ++described;
    const auto own = facts.topic_configs.find(name);
    for (const auto& [config, value] : topic.config) {
      if (own == facts.topic_configs.end() || !own->second.contains(config)) ++listed[config];
    }
  }
  for (const auto& [config, topics] : listed) {
    if (topics < described) continue;
    facts.notes.add(Notes::Kind::kAssumed,
                    "these are the topics' own configs, although kafka-topics also lists those of "
                    "the brokers, which other topics would inherit; --server-properties adds them",
                    config);
  }
}

void note_unknown_of_brokers(Facts& facts) {
  const auto count = [&facts](const auto& has) {
    return std::count_if(facts.brokers.begin(), facts.brokers.end(),
                         [&has](const auto& entry) { return has(entry.second); });
  };
  const bool racks = count([](const BrokerFacts& one) { return !one.rack.empty(); }) > 0;
  const bool configs = count([](const BrokerFacts& one) { return one.config.has_value(); }) > 0;
  Notes& notes = facts.notes;
  if (!racks) notes.add(Notes::Kind::kAssumed, "brokers are in no rack; --rack names racks");
  if (!configs && facts.server_config.empty()) {
    notes.add(
        Notes::Kind::kAssumed,
        !facts.inherited.empty()
            ? "apart from the configs that kafka-configs lists, brokers have Kafka 4's defaults"
        : count([](const BrokerFacts& one) { return !one.dynamic.empty(); }) > 0
            ? "apart from their dynamic configs, brokers have Kafka 4's defaults"
            : "brokers have Kafka 4's default configs");
    note_inherited_configs(facts);
  }
  for (const auto& [id, broker] : facts.brokers) {
    if (racks && broker.rack.empty())
      notes.add(Notes::Kind::kAssumed, "these brokers are in no rack", std::to_string(id));
    if (!broker.config && facts.voters.contains(id) && !facts.controllers_with_file.empty()) {
      notes.add(Notes::Kind::kAssumed,
                "these voters are brokers too; give the server.properties of any that is only a "
                "controller",
                std::to_string(id));
    }
    if (configs && !broker.config) {
      notes.add(Notes::Kind::kAssumed, "these brokers have the configs that the others share",
                std::to_string(id));
    }
  }
}

bool has_elr(Facts& facts) {
  if (facts.elr) return *facts.elr;
  const bool on = facts.lines_with_elr || !facts.lines_without_elr;
  facts.notes.add(Notes::Kind::kAssumed,
                  fmt::format("eligible leader replicas (KIP-966) are {}",
                              !on                       ? "off, as the output shows none"
                              : facts.lines_without_elr ? "on, though some lines do not show them"
                                                        : "on"));
  return on;
}

// The scenario's name of each rack. Legal names stay as they are.
std::map<std::string, std::string> rack_names(Facts& facts) {
  std::set<std::string> taken;
  std::map<std::string, std::string> names;
  std::vector<std::string> racks;
  for (const auto& [id, broker] : facts.brokers) racks.push_back(broker.rack);
  for (const BrokerId id : facts.voters) racks.push_back(rack_of_voter(facts, id));
  for (const std::string& rack : racks) {
    if (is_legal_name(rack)) taken.insert(names[rack] = rack);
  }
  for (const std::string& rack : racks) {
    if (rack.empty() || names.contains(rack)) continue;
    const std::string& name = names[rack] = unique_name(rack, taken);
    facts.notes.add(Notes::Kind::kMapped, "racks", fmt::format("\"{}\" is {}", rack, name));
  }
  return names;
}

}  // namespace

void assume_voters(Facts& facts) {
  constexpr std::size_t kUsualVoters = 3;
  std::set<BrokerId> voters = facts.controllers_with_file;
  const std::size_t listed = facts.controller_addresses;
  if (!facts.voters.empty() || (listed == 0 && !facts.combined)) return;
  for (const auto& [id, broker] : facts.brokers) {
    if (facts.combined && !broker.config && voters.size() < (listed > 0 ? listed : kUsualVoters))
      voters.insert(id);
  }
  if (voters.size() < listed) return;
  for (const BrokerId id : voters) {
    facts.notes.add(Notes::Kind::kAssumed,
                    listed > 0 ? "the voters of the dynamic quorum"
                               : "brokers have both roles and no file lists the voters, which are",
                    std::to_string(id));
  }
  facts.voters = std::move(voters);
}

Properties common_config(const Facts& facts) {
  std::optional<Properties> shared;
  for (const auto& [id, broker] : facts.brokers) {
    if (!broker.config) continue;
    if (!shared) shared = broker.config;
    std::erase_if(*shared, [&own = *broker.config](const auto& config) {
      const auto found = own.find(config.first);
      return found == own.end() || found->second != config.second;
    });
  }
  Properties out = facts.controller_config.value_or(Properties{});
  if (shared) out.insert(shared->begin(), shared->end());
  out.insert(facts.server_config.begin(), facts.server_config.end());
  if (!shared && facts.in_broker_files.empty())
    out.insert(facts.inherited.begin(), facts.inherited.end());
  return out;
}

Result<> add_servers(Facts& facts, std::size_t least, scenario::Cluster& cluster) {
  const auto brokers = static_cast<std::int64_t>(std::max(facts.brokers.size(), least));
  if (brokers > scenario::kBrokersMax || std::ssize(facts.voters) > scenario::kControllersMax) {
    return Error{fmt::format("a scenario has at most {} brokers and {} controllers, not {} and {}",
                             scenario::kBrokersMax, scenario::kControllersMax, brokers,
                             facts.voters.size())};
  }
  add_missing_brokers(facts, least);
  set_brokers(facts, cluster);
  set_controllers(facts, cluster);
  note_unknown_of_brokers(facts);
  constexpr scenario::ConfigKind kServer = scenario::ConfigKind::kServer;
  Properties common = common_config(facts);
  drop_topic_defaults(common, facts.notes);
  common = compatible_configs(kServer, {}, common, facts.notes);
  cluster.config = config_map(common);
  cluster.elr = has_elr(facts) && !cluster.has_zookeeper();
  std::map<std::string, std::string> racks = rack_names(facts);
  set_controller_racks(facts, racks, cluster);
  for (const auto& [id, broker] : facts.brokers) {
    Properties own = broker.dynamic;
    if (broker.config) own.insert(broker.config->begin(), broker.config->end());
    drop_topic_defaults(own, facts.notes);
    std::erase_if(own, [&common](const auto& config) {
      return common.contains(config.first) && common.at(config.first) == config.second;
    });
    own = compatible_configs(kServer, common, own, facts.notes);
    if (!broker.rack.empty() || !own.empty())
      cluster.per_broker.push_back({id, racks[broker.rack], config_map(own)});
  }
  return Ok{};
}

}  // namespace logarium::importer
