#include "sim/import/clients.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/config/client_config.hpp"
#include "engine/coordinator/state_topic.hpp"
#include "engine/metadata/partition.hpp"
#include "sim/import/configs.hpp"
#include "sim/import/servers.hpp"

namespace logarium::importer {
namespace {

using scenario::Number;

constexpr std::int64_t kAssumedBytes = 100;
constexpr std::size_t kMembersMax = 1000;

bool is_compacted(const TopicFacts& topic, const Properties& servers) {
  const auto own = topic.config.find("cleanup.policy");
  const auto inherited = servers.find("log.cleanup.policy");
  if (own != topic.config.end()) return own->second.find("compact") != std::string::npos;
  return inherited != servers.end() && inherited->second.find("compact") != std::string::npos;
}

// Compaction leaves gaps in the offsets, so the size of a log says nothing of its records.
void settle_sizes(Facts& facts) {
  constexpr std::int64_t kBytesMin = 8, kBytesMax = 900'000;  // below max.request.size
  const Properties servers = common_config(facts);
  for (auto& [name, topic] : facts.topics) {
    if (metadata::is_internal(name)) continue;
    if (topic.record_bytes && (topic.size_observed || !is_compacted(topic, servers))) {
      topic.record_bytes = std::clamp(*topic.record_bytes, kBytesMin, kBytesMax);
      facts.notes.add(Notes::Kind::kAssumed,
                      "a value is as large as a stored record on average, up to 900 KB");
    } else {
      topic.record_bytes = kAssumedBytes;
      facts.notes.add(Notes::Kind::kAssumed, "values of 100 bytes in", name);
    }
  }
}

// Only a rack that a broker has is copied.
void add_rack(const std::string& rack, Facts& facts, Properties& config) {
  if (rack.empty()) return;
  const auto has_it = [&rack](const auto& broker) { return broker.second.rack == rack; };
  if (is_legal_name(rack) && std::ranges::any_of(facts.brokers, has_it)) {
    config.emplace("client.rack", rack);
  } else {
    facts.notes.add(Notes::Kind::kLeftOut,
                    "client.rack, which is not the name of a rack in the scenario");
  }
}

void add_producers(Facts& facts, std::set<std::string>& names, std::vector<scenario::Client>& out) {
  constexpr std::int64_t kKeyMax = 999'999;
  const auto is_uneven = [](const auto& topic) { return !topic.second.partition_shares.empty(); };
  facts.notes.add(
      Notes::Kind::kAssumed,
      fmt::format(
          "each topic has one producer {}, whose keys spread the records evenly "
          "over the partitions{}",
          facts.transactional ? "that commits a transaction every 100 ms" : "without transactions",
          std::ranges::any_of(facts.topics, is_uneven) ? ", unless it has weights" : ""));
  if (!facts.producer_config) {
    facts.notes.add(Notes::Kind::kAssumed,
                    "producers have the Java client's default configs, such as acks=all");
  }
  Properties base;
  if (facts.transactional) base["transactional.id"] = "any";
  Properties given = facts.producer_config.value_or(Properties{});
  if (given.contains("partitioner.rack.aware")) add_rack(facts.producer_rack, facts, given);
  const Properties config =
      compatible_configs(scenario::ConfigKind::kProducer, base, given, facts.notes);
  settle_sizes(facts);
  for (const auto& [name, topic] : facts.topics) {
    if (metadata::is_internal(name)) continue;
    scenario::Client& client = out.emplace_back();
    client.name = unique_name(name + "-producer", names);
    client.topic = name;
    client.value_size = Number::constant(*topic.record_bytes);
    client.keys = Number{Number::Shape::kUniform, 0, kKeyMax, 0, {}};
    client.config = config_map(config);
    if (facts.transactional) client.transaction_duration = Number::of(milliseconds(100));
  }
}

void subscribe_to_all(const Facts& facts, GroupFacts& group) {
  for (const auto& [name, topic] : facts.topics) {
    if (!metadata::is_internal(name)) group.topics.insert(name);
  }
}

// Without a source of groups, those that client properties name, or else one.
void assume_groups(Facts& facts) {
  for (const auto& [id, consumers] : facts.consumers) {
    if (!id.empty()) facts.groups.try_emplace(id);
  }
  if (facts.groups.empty()) facts.groups.try_emplace("readers");
  for (auto& [id, group] : facts.groups) {
    group.member_count = 2;
    subscribe_to_all(facts, group);
    facts.notes.add(Notes::Kind::kAssumed, "groups of 2 members that read all topics", id);
  }
}

// What the cluster shows of the group comes first, then its own file, then that of all groups.
void configure_members(const std::string& id, Facts& facts, scenario::Client& client) {
  const GroupFacts& group = facts.groups.at(id);
  Properties given;
  std::string rack;
  client.is_static = group.has_static;
  if (group.has_static && group.has_dynamic)
    facts.notes.add(Notes::Kind::kMapped, "dynamic members become static like the others of", id);
  for (const std::string& key : {id, std::string()}) {
    const auto file = facts.consumers.find(key);
    if (file == facts.consumers.end()) continue;
    const std::string who = key.empty() ? "all consumers get" : "group " + key + " gets";
    for (const std::string& name : file->second.files)
      facts.notes.add(Notes::Kind::kMapped, who + " the configs of", name);
    for (const auto& [name, value] : file->second.config) {
      if (given.emplace(name, value).first->second != value)
        facts.notes.add(Notes::Kind::kAssumed, "the file that names a group decides its", name);
    }
    if (rack.empty()) rack = file->second.rack;
    client.is_static = client.is_static || file->second.has_static;
  }
  add_rack(rack, facts, given);
  if (!facts.consumers.contains(id) && !facts.consumers.contains("")) {
    facts.notes.add(Notes::Kind::kAssumed,
                    "the Java client's defaults for all configs that are not shown here, in groups",
                    id);
  }
  for (const auto& [name, value] : group.config) {
    const auto own = given.extract(name);
    ConsumerConfig listed;
    listed.partition_assignment_strategy = own ? own.mapped() : value;
    if (std::ranges::count(listed.assignors(), value) == 0) {
      facts.notes.add(Notes::Kind::kAssumed,
                      "the described group, not the client file, decides the " + name + " of", id);
    }
  }
  Properties config =
      compatible_configs(scenario::ConfigKind::kConsumer, group.config, given, facts.notes);
  config.insert(group.config.begin(), group.config.end());
  std::erase_if(config, [&](const auto& one) {
    const bool manual = one.first == "enable.auto.commit" && one.second == "false";
    if (manual) {
      client.commit = scenario::CommitKind::kAfterProcessing;
      facts.notes.add(Notes::Kind::kAssumed, "members commit after each poll in groups", id);
    }
    return manual || (one.first == "group.protocol" && one.second == "classic");
  });
  // That is Kafka's default, and not a scenario's.
  if (!config.contains("auto.offset.reset")) client.from = scenario::ReadFrom::kLatest;
  client.config = config_map(config);
}

// Why the scenario cannot have the group; empty when it can.
std::string_view without_members(Facts& facts, const std::string& id, GroupFacts& group) {
  const bool empty = group.members.empty() && group.member_count == 0;
  if (empty && !group.rebalancing) return "groups without members";
  // No member has a partition during a rebalance.
  if (group.topics.empty()) group.topics = group.committed;
  if (group.topics.empty()) {
    if (!facts.consumers.contains(id))
      return "groups whose topics are not known; kafka-consumer-groups --describe --offsets shows "
             "them";
    subscribe_to_all(facts, group);
    facts.notes.add(Notes::Kind::kAssumed, "groups whose topics are not known read all topics", id);
  }
  const auto is_missing = [&facts](const std::string& topic) {
    return metadata::is_internal(topic) || !facts.topics.contains(topic);
  };
  for (const std::string& topic : group.committed) {
    if (group.topics.contains(topic)) continue;
    facts.notes.add(Notes::Kind::kLeftOut, "offsets of topics that no member of the group reads",
                    fmt::format("{} of {}", topic, id));
  }
  for (const std::string& topic : group.topics) {
    if (is_missing(topic) && !std::ranges::all_of(group.topics, is_missing))
      facts.notes.add(Notes::Kind::kLeftOut,
                      metadata::is_internal(topic)
                          ? "subscriptions to internal topics"
                          : "subscriptions to topics that were not imported",
                      fmt::format("{} of {}", topic, id));
  }
  std::erase_if(group.topics, is_missing);
  if (group.topics.empty()) return "groups that are not known to read an imported topic";
  if (empty) {
    group.member_count = 2;
    facts.notes.add(Notes::Kind::kAssumed, "2 members in groups that were rebalancing", id);
  }
  return {};
}

// In a scenario the preferred leader of the group's offsets partition is its coordinator.
void note_coordinator(Facts& facts, const std::string& id, BrokerId broker) {
  const auto offsets = facts.topics.find(std::string(kOffsetsTopic));
  if (offsets != facts.topics.end() && offsets->second.partitions > 0) {
    const TopicFacts& topic = offsets->second;
    const auto home = topic.replicas.find(coordinator::partition_for(id, topic.partitions).value());
    if (home != topic.replicas.end() && !home->second.empty() && home->second.front() == broker)
      return;
  }
  facts.notes.add(Notes::Kind::kLeftOut,
                  "coordinators, which follow from the replicas of __consumer_offsets",
                  fmt::format("broker {} of {}", broker, id));
}

void add_groups(Facts& facts, std::set<std::string>& names, std::vector<scenario::Client>& out) {
  Notes& notes = facts.notes;
  if (!facts.knows_groups) assume_groups(facts);
  std::set<std::string> ids;
  for (const auto& [id, group] : facts.groups) {
    if (is_legal_name(id)) ids.insert(id);
  }
  for (const auto& [id, consumers] : facts.consumers) {
    if (!id.empty() && !facts.groups.contains(id))
      notes.add(Notes::Kind::kLeftOut, "client properties of groups that do not exist", id);
  }
  for (auto& [id, group] : facts.groups) {
    if (group.coordinator && !facts.brokers.contains(*group.coordinator)) {
      notes.add(Notes::Kind::kLeftOut, "brokers that are only named as a group's coordinator",
                std::to_string(*group.coordinator));
    }
    if (const std::string_view why = without_members(facts, id, group); !why.empty()) {
      notes.add(Notes::Kind::kLeftOut, std::string(why), id);
      continue;
    }
    scenario::Client& client = out.emplace_back();
    client.kind = scenario::ClientKind::kConsumer;
    client.group = is_legal_name(id) ? id : unique_name(id, ids);
    if (client.group != id) {
      notes.add(Notes::Kind::kMapped, "groups, which may then have another coordinator",
                fmt::format("\"{}\" is {}", id, client.group));
    }
    client.name = unique_name(client.group + "-member", names);
    client.topics.assign(group.topics.begin(), group.topics.end());
    const std::size_t members = std::max(group.members.size(), group.member_count);
    if (members > kMembersMax)
      notes.add(Notes::Kind::kMapped, "groups are limited to 1000 members", id);
    client.count = Number::constant(static_cast<std::int64_t>(std::min(members, kMembersMax)));
    configure_members(id, facts, client);
    if (group.coordinator) note_coordinator(facts, id, *group.coordinator);
    notes.add(Notes::Kind::kAssumed,
              "all members of a group subscribe to all of its topics, and process records at once");
    if (!facts.topics.contains(std::string(kOffsetsTopic))) {
      notes.add(Notes::Kind::kAssumed,
                "__consumer_offsets is created as the brokers' configs say, with up to 3 replicas "
                "by default");
    }
  }
}

}  // namespace

std::vector<scenario::Client> scenario_clients(Facts& facts) {
  std::vector<scenario::Client> out;
  std::set<std::string> names;
  add_producers(facts, names, out);
  add_groups(facts, names, out);
  return out;
}

}  // namespace logarium::importer
