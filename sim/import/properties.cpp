#include "sim/import/properties.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/config/kafka_names.hpp"
#include "engine/config/value_text.hpp"
#include "engine/live/properties_file.hpp"
#include "sim/import/client_file.hpp"
#include "sim/import/configs.hpp"
#include "sim/import/deployment.hpp"
#include "sim/import/kafka_configs.hpp"
#include "sim/import/markup.hpp"
#include "sim/import/variables.hpp"
#include "sim/scenario/config_names.hpp"

namespace logarium::importer {
namespace {

using scenario::ConfigKind;

// Empty when it is not there.
std::string take_value(Properties& properties, const std::string& name) {
  auto entry = properties.extract(name);
  return entry ? std::move(entry.mapped()) : "";
}

Properties properties_in(const Entries& entries, Notes& notes) {
  Properties out;
  for (const live::PropertyLine& entry : entries) {
    // Any other name may be a part of a secret.
    if (scenario::is_of_servers(entry.name) || scenario::owner_of(entry.name))
      override_configs(out, {{entry.name, entry.value}}, notes);
    out[entry.name] = entry.value;
  }
  return out;
}

// The file of a node with both roles makes all voters brokers, until their own files say otherwise.
void forget_broker(BrokerId id, Facts& facts) {
  for (const auto& [name, topic] : facts.topics) {
    for (const auto& [partition, replicas] : topic.replicas) {
      if (std::ranges::count(replicas, id) > 0) return;
    }
  }
  if (facts.brokers.contains(id) && !facts.brokers.at(id).config) facts.brokers.erase(id);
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

// In "a:2181,b:2181/chroot" or "CONTROLLER://a:9093"; 0 when a placeholder may stand for several.
std::size_t count_addresses(const std::string& list) {
  const std::vector<std::string_view> addresses = split(list, ", \t");
  return addresses.size() == 1 && is_placeholder(list) ? 0 : addresses.size();
}

ClientFile in_java_names(const Entries& entries, const std::string& file, Facts& facts) {
  if (auto spring = from_spring(entries, facts.notes)) return *std::move(spring);
  const std::optional<Properties> translated = from_librdkafka(entries, facts.notes);
  facts.notes.add(Notes::Kind::kAssumed,
                  translated ? "librdkafka batches, queues and recovers like the Java client, with "
                               "the configs of"
                             : "the Java client, with its defaults, reads",
                  file);
  if (!translated) return by_kind_or_prefix(properties_in(entries, facts.notes), facts.notes);
  facts.librdkafka = true;
  ClientFile out = by_kind(*translated);
  add_librdkafka_defaults(out);
  return out;
}

// Each kind passes over the other's configs. A default replaces no value of an earlier file.
void add_client(ConfigKind kind, ClientConfigs configs, Properties& known, Notes& notes) {
  const bool writes = kind == ConfigKind::kProducer;
  std::erase_if(configs.given, [writes](const auto& config) {
    return is_only_of(writes ? ConfigKind::kConsumer : ConfigKind::kProducer, config.first);
  });
  override_configs(known, usable_configs(kind, configs.given, notes), notes);
  for (const auto& [name, value] : configs.defaults) {
    if (known.emplace(name, value).second)
      notes.add(Notes::Kind::kAssumed, "defaults of the client's library", name + '=' + value);
  }
}

Result<> add_server(Properties given, const std::string& file, Facts& facts) {
  const std::string node_id = take_value(given, "node.id");
  const std::string broker_id = take_value(given, "broker.id");
  const bool by_node = !node_id.empty() && node_id != "-1";
  const std::string& id_text = by_node ? node_id : broker_id;
  const std::optional<BrokerId> id = to_index(id_text);
  if (!id && !id_text.empty() && id_text != "-1" && !is_placeholder(id_text))
    return Error{fmt::format("{}: {}.id is not a number", file, by_node ? "node" : "broker")};
  take_zookeeper(given, facts);
  for (const char* name : {"process.roles", "controller.quorum.voters"}) {
    if (given.contains(name) && is_placeholder(given.at(name)))
      facts.notes.add(Notes::Kind::kLeftOut, kUnresolved, name);
  }
  const std::string roles = lower_case(take_value(given, "process.roles"));
  const bool controller = roles.find("controller") != std::string::npos;
  if (controller && roles.contains("broker")) facts.combined = true;
  const std::set<BrokerId> voters = voters_in(take_value(given, "controller.quorum.voters"));
  if (!voters.empty()) facts.voters = voters;
  if (controller && id) facts.controllers_with_file.insert(*id);
  facts.controller_addresses =
      std::max(facts.controller_addresses,
               count_addresses(take_value(given, "controller.quorum.bootstrap.servers")));
  const std::string rack = take_value(given, "broker.rack");
  if (controller && roles.find("broker") == std::string::npos) {
    if (id && !rack.empty() && !is_placeholder(rack)) facts.controller_racks[*id] = rack;
    if (id) forget_broker(*id, facts);
    add_controller(given, facts);
    return Ok{};
  }
  for (const BrokerId voter : voters) {
    if (controller && !facts.controllers_with_file.contains(voter))
      facts.brokers.try_emplace(voter);
  }
  if (id && !rack.empty() && !is_placeholder(rack)) {
    if (const std::string before = std::exchange(facts.brokers[*id].rack, rack);
        !before.empty() && before != rack) {
      facts.notes.add(Notes::Kind::kAssumed, "of two racks for one broker, the later one applies",
                      std::to_string(*id));
    }
  } else if (!rack.empty()) {
    facts.notes.add(Notes::Kind::kLeftOut, "broker.rack, as it or the broker's id is not known",
                    file);
  }
  if (id && !facts.brokers[*id].config) facts.brokers[*id].config.emplace();
  const Properties usable = usable_configs(ConfigKind::kServer, given, facts.notes);
  for (const auto& [name, value] : usable) facts.in_broker_files.insert(name);
  override_configs(id ? *facts.brokers[*id].config : facts.server_config, usable, facts.notes);
  // A file without an id is that of every broker.
  for (auto& [other, broker] : facts.brokers) {
    if (!id && broker.config) override_configs(*broker.config, usable, facts.notes);
  }
  return Ok{};
}

Result<> add_deployment(const Deployment& deployment, const std::string& file, Facts& facts) {
  const auto configs_in = [&](const Entries& leaves) -> Result<Properties> {
    const Result<std::string> text = configs_in_leaves(leaves, facts.notes);
    if (!text) return Error{file + ": " + text.error().message};
    return properties_in(live::parse_properties(text.value()), facts.notes);
  };
  const Result<Properties> of_all = configs_in(deployment.of_all);
  if (!of_all) return of_all.error();
  Properties shared = of_all.value();
  for (const char* name : {"node.id", "broker.id"}) {
    if (shared.erase(name) > 0)
      facts.notes.add(Notes::Kind::kLeftOut, "an id among the configs of all servers", name);
  }
  if (Result<> added = add_server(shared, file, facts); !added) return added;
  for (auto [pool, leaves] : deployment.pools) {
    const Result<Properties> own = configs_in(leaves);
    if (!own) return own.error();
    if (pool.config)
      override_configs(*pool.config, usable_configs(ConfigKind::kServer, own.value(), facts.notes),
                       facts.notes);
    if (std::erase_if(facts.pools,
                      [&name = pool.name](const NodePool& one) { return one.name == name; }) > 0)
      facts.notes.add(Notes::Kind::kAssumed, "the last declaration holds of", pool.name);
    facts.pools.push_back(std::move(pool));
  }
  return Ok{};
}

Result<> add_listing(Listing listing, const std::string& file, Facts& facts) {
  // A listing has all dynamic configs of its entity, so one that it lacks was deleted.
  const auto replace = [&facts](Properties& known, ConfigKind kind, const Properties& given) {
    Properties usable = usable_configs(kind, given, facts.notes);
    if (!known.empty() && known != usable)
      facts.notes.add(Notes::Kind::kAssumed, "of several lists of dynamic configs, the last holds");
    known = std::move(usable);
  };
  switch (listing.kind) {
    case Listing::Kind::kBroker: {
      const std::optional<BrokerId> id = to_index(listing.name);
      if (!id) return Error{file + ": a broker's id in the output of kafka-configs is no number"};
      override_configs(facts.dynamic_defaults,
                       usable_configs(ConfigKind::kServer, listing.of_all_brokers, facts.notes),
                       facts.notes);
      replace(facts.brokers[*id].dynamic, ConfigKind::kServer, listing.own);
      listing.others.merge(listing.defaults);
      if (listing.others.empty()) break;
      listing.others["node.id"] = listing.name;
      return add_server(std::move(listing.others), file, facts);
    }
    case Listing::Kind::kAllBrokers:
      listing.own.merge(listing.of_all_brokers);
      replace(facts.dynamic_defaults, ConfigKind::kServer, listing.own);
      break;
    case Listing::Kind::kTopic: {
      Notes repeated;  // the topic's names get these notes
      override_configs(facts.dynamic_defaults,
                       usable_configs(ConfigKind::kServer, listing.inherited_dynamic, repeated),
                       facts.notes);
      facts.inherited.merge(
          usable_configs(ConfigKind::kServer, listing.inherited_static, repeated));
      listing.own.merge(listing.of_all_brokers);
      listing.own.merge(listing.others);
      replace(facts.topic_configs[listing.name], ConfigKind::kTopic, listing.own);
      break;
    }
    case Listing::Kind::kQuotas:
      for (const auto& [name, value] : listing.own)
        facts.notes.add(Notes::Kind::kLeftOut, kQuotas, name);
      break;
    case Listing::Kind::kOther:
      facts.notes.add(Notes::Kind::kLeftOut,
                      "output of kafka-configs that is not about brokers, topics or quotas, in",
                      file);
      break;
  }
  return Ok{};
}

// False: no entry is a client's config.
bool add_clients(const Entries& entries, const std::string& file, Facts& facts) {
  auto [producer, consumer] = in_java_names(entries, file, facts);
  if (producer) {
    if (!facts.producer_config) facts.producer_config.emplace();
    // A client's log prints "null" for a config that is not set.
    const std::string id = take_value(producer->given, "transactional.id");
    if (!id.empty() && id != "null") facts.transactional = true;
    if (std::string rack = take_value(producer->given, "client.rack"); !rack.empty())
      facts.producer_rack = std::move(rack);
    add_client(ConfigKind::kProducer, *producer, *facts.producer_config, facts.notes);
    facts.notes.add(Notes::Kind::kMapped, "all producers get the configs of", file);
  }
  if (consumer) {
    std::string group = take_value(consumer->given, "group.id");
    if (is_placeholder(group)) {
      group.clear();
      facts.notes.add(Notes::Kind::kLeftOut, kUnresolved, "group.id");
    }
    GroupFacts& consumers = facts.consumers[group];
    if (!take_value(consumer->given, "group.instance.id").empty()) consumers.has_static = true;
    if (std::string rack = take_value(consumer->given, "client.rack"); !rack.empty())
      consumers.rack = std::move(rack);
    add_client(ConfigKind::kConsumer, *consumer, consumers.config, facts.notes);
    consumers.files.push_back(file);
  }
  return producer || consumer;
}

}  // namespace

void take_zookeeper(Properties& given, Facts& facts) {
  const std::string connect = take_value(given, "zookeeper.connect");
  const auto roles = given.find("process.roles");
  if (connect.empty() || (roles != given.end() && !roles->second.empty())) return;
  facts.use_zookeeper(count_addresses(connect));
}

Result<bool> read_kafka_configs(std::string& text, const std::string& file, Facts& facts) {
  const std::vector<Listing> listings = take_listings(text);
  for (const Listing& one : listings) {
    if (const Result<> added = add_listing(one, file, facts); !added) return added.error();
  }
  return !listings.empty();
}

void apply_dynamic_configs(Facts& facts) {
  for (const auto& [name, value] : facts.dynamic_defaults) {
    facts.server_config[name] = value;
    facts.in_broker_files.erase(name);
    if (facts.controller_config) facts.controller_config->erase(name);
    for (auto& [id, broker] : facts.brokers) {
      if (broker.config) broker.config->erase(name);
    }
  }
  for (const auto& [topic, configs] : facts.topic_configs) {
    for (const auto& [name, value] : configs) {
      if (!facts.topics.contains(topic)) {
        facts.notes.add(Notes::Kind::kLeftOut, "configs of topics that no source describes", topic);
        break;
      }
      std::string& known = facts.topics.at(topic).config[name];
      if (!known.empty() && known != value) {
        facts.notes.add(Notes::Kind::kAssumed,
                        "kafka-configs is right where another source differs",
                        fmt::format("{} of {}", name, topic));
      }
      known = value;
    }
  }
}

namespace {

// `beside_chart`: it may be a file of Helm values that sets nothing of Kafka.
Result<> read_server_file(const ServerFile& given, bool beside_chart, Facts& facts) {
  auto [file, plain] = given;
  const Result<std::optional<Deployment>> deployment = read_deployment(plain, facts);
  if (!deployment) return Error{file + ": " + deployment.error().message};
  if (deployment.value()) return add_deployment(*deployment.value(), file, facts);
  const Result<bool> listed = read_kafka_configs(plain, file, facts);
  if (!listed) return listed.error();
  const Result<std::string> configs = with_variables_as_configs(plain, facts.notes);
  if (!configs) return Error{file + ": " + configs.error().message};
  const std::vector<Entries> servers =
      server_entries(with_whole_addresses(configs.value(), facts.notes), facts.notes);
  const auto of_servers = [](const live::PropertyLine& entry) {
    return scenario::is_of_servers(entry.name) &&
           !scenario::has_config(ConfigKind::kProducer, entry.name);
  };
  if (std::ranges::none_of(
          servers, [&](const Entries& one) { return std::ranges::any_of(one, of_servers); })) {
    if (const Result<Entries> leaves = yaml_leaves(plain);
        beside_chart && !listed.value() && leaves && !leaves.value().empty()) {
      facts.notes.add(Notes::Kind::kLeftOut, "values without a config of Kafka", file);
      return Ok{};
    }
    if (!listed.value())
      return Error{file + ": there is no config of a Kafka server in it (NAME=VALUE)"};
    if (plain.find_first_not_of(" \t\n") != std::string::npos)
      facts.notes.add(Notes::Kind::kLeftOut, "the text beside the output of kafka-configs in",
                      file);
    return Ok{};
  }
  for (const Entries& entries : servers) {
    if (entries.empty()) continue;
    if (Result<> added = add_server(properties_in(entries, facts.notes), file, facts); !added)
      return added;
  }
  return Ok{};
}

Result<> add_chart(const Entries& values, const std::string& file, Facts& facts) {
  const Result<Deployment> chart = read_chart(values, facts);
  if (!chart) return Error{file + ": " + chart.error().message};
  return add_deployment(chart.value(), file, facts);
}

// The configs of a later file of values also override the other files before it.
Result<> add_again(Entries own, const Entries& merged, const std::string& file, Facts& facts) {
  std::erase_if(own, [tree = YamlTree(merged)](const live::PropertyLine& leaf) {
    return tree.text(leaf.name) != leaf.value;
  });
  Facts unused;
  const Result<Deployment> chart = read_chart(own, unused);
  return chart ? add_deployment({chart.value().of_all, {}}, file, facts) : Result<>(Ok{});
}

}  // namespace

Result<> read_server_files(std::vector<ServerFile> files, Facts& facts) {
  std::optional<ChartPlace> place;
  for (ServerFile& file : files) {
    file.text = without_markup(file.text, file.name, facts.notes);
    if (!place) place = find_chart(file.text);
  }
  Entries merged;
  for (const ServerFile& file : files) {
    if (place) std::ignore = add_chart_values(file.text, *place, merged);
  }
  bool first = true;
  for (const ServerFile& file : files) {
    Entries own;
    const bool of_chart = place && add_chart_values(file.text, *place, own);
    Result<> added = !of_chart ? read_server_file(file, place.has_value(), facts)
                     : std::exchange(first, false)
                         ? add_chart(merged, file.name, facts)
                         : add_again(std::move(own), merged, file.name, facts);
    if (!added) return added;
  }
  return Ok{};
}

Result<> read_client_properties(std::string_view text, const std::string& file, Facts& facts) {
  const std::string plain =
      with_whole_addresses(without_markup(text, file, facts.notes), facts.notes);
  const LoggedConfigs logged = logged_configs(plain, facts.notes);
  bool found = false;
  // A log shows what is in force, so it comes last.
  for (const Result<Entries>& entries :
       {client_entries(logged.dumps.empty() ? plain : logged.properties, facts.notes),
        logged_entries(logged)}) {
    if (!entries) return Error{file + ':' + entries.error().message};
    if (!entries.value().empty()) found = add_clients(entries.value(), file, facts) || found;
  }
  if (found) return Ok{};
  return Error{file +
               ": there is no config of a Kafka client in it (NAME=VALUE, with the names of the "
               "Java client, librdkafka or spring.kafka)"};
}

}  // namespace logarium::importer
