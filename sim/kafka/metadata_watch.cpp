#include "sim/kafka/metadata_watch.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <limits>

#include "engine/base/note_cluster.hpp"
#include "engine/protocol/messages/describe_configs.hpp"
#include "engine/protocol/messages/describe_topic_partitions.hpp"
#include "engine/protocol/messages/incremental_alter_configs.hpp"
#include "engine/protocol/messages/metadata.hpp"

namespace logarium::kafka {
namespace {

using note::ElectionKind;
using protocol::ErrorCode;

// Kafka 3.9 has all of these.
constexpr std::int16_t kMetadataVersion = 12, kConfigsVersion = 4;
constexpr std::int8_t kTopicResource = 2, kSetConfig = 0;
constexpr Duration kConfigsEvery = milliseconds(500);
constexpr std::string_view kMinIsr = "min.insync.replicas";
constexpr std::string_view kUnclean = "unclean.leader.election.enable";

bool has_id(const std::vector<std::int32_t>& ids, std::int32_t id) {
  return std::ranges::count(ids, id) > 0;
}

ReplicaSet places_of(const std::vector<std::int32_t>& members,
                     const std::vector<std::int32_t>& replicas) {
  std::uint32_t bits = 0;
  for (std::size_t i = 0; i < std::min<std::size_t>(replicas.size(), 32); ++i) {
    if (has_id(members, replicas[i])) bits |= 1U << i;
  }
  return ReplicaSet(bits);
}

// Whether that changed the promise.
bool take_config(const std::string& name, const std::string& value,
                 checkers::TopicPromise& promise) {
  const auto before = std::pair(promise.min_insync_replicas, promise.unclean_leader_election);
  if (name == kUnclean) promise.unclean_leader_election = value == "true";
  if (name == kMinIsr)
    std::from_chars(value.data(), value.data() + value.size(), promise.min_insync_replicas);
  return before != std::pair(promise.min_insync_replicas, promise.unclean_leader_election);
}

}  // namespace

void MetadataWatch::poll() {
  for (const NodeIndex broker : parts_.run.driver().roster().brokers) {
    if (!parts_.poller.is_free(broker, Listener::kClients)) continue;
    auto request = std::make_shared<protocol::MetadataRequest>();
    request->topics.reset();
    request->allow_auto_topic_creation = false;
    parts_.poller.ask({broker, Listener::kClients, request, kMetadataVersion, true},
                      [this, broker](const Message& response) {
                        see(broker, protocol::as<protocol::MetadataResponse>(response));
                      });
    // The broker that answers for the configs is one that the controller hears.
    const world::World& world = parts_.run.world();
    if (world.now() >= configs_due_ && unfenced_.contains(world.node_id(broker).value()))
      ask_configs(broker);
  }
}

MetadataWatch::View MetadataWatch::view_of(const protocol::MetadataResponse& response) {
  View view{{}, response.controller_id, {}};
  for (const auto& broker : response.brokers) view.brokers.insert(broker.node_id);
  for (const auto& topic : response.topics) {
    const Uuid id = topic.topic_id;
    if (topic.error_code != ErrorCode::kNone || id.is_zero() || !topic.name) continue;
    // No loss is explained by a min.insync.replicas that is not known yet.
    const checkers::TopicPromise unknown{std::numeric_limits<std::int32_t>::max(), false,
                                         *topic.name};
    if (parts_.topics.try_emplace(id, unknown).second) configs_due_ = Instant{0};
    for (const auto& one : topic.partitions) {
      Placement placement{one.replica_nodes, one.isr_nodes, one.leader_id,
                          LeaderEpoch(one.leader_epoch)};
      std::sort(placement.isr.begin(), placement.isr.end());
      view.partitions[{id, PartitionIndex(one.partition_index)}] = std::move(placement);
    }
  }
  return view;
}

void MetadataWatch::on_answered(const Exchange& exchange) {
  if (protocol::is<protocol::IncrementalAlterConfigsResponse>(exchange.response))
    return see_altered_configs(exchange);
  if (!protocol::is<protocol::MetadataResponse>(exchange.response)) return;
  see_newer(view_of(protocol::as<protocol::MetadataResponse>(exchange.response)));
  flush();
}

void MetadataWatch::see(NodeIndex broker, const protocol::MetadataResponse& response) {
  // In ZooKeeper mode a broker knows nothing until the controller calls.
  if (response.brokers.empty()) return;
  const View now = view_of(response);
  const bool first = !views_.contains(broker);
  const View before = std::exchange(views_[broker], now);
  if (!first) see_changes(before, now);
  see_newer(now);
  see_agreement();
  flush();
  if (first) {
    const std::array<Note, 1> runs = {note::BrokerStateChanged{note::BrokerState::kRunning}};
    parts_.run.world().tell(broker, runs);
  }
  for (const auto& [ref, known] : known_) {
    const auto own = now.partitions.find(ref);
    if (own != now.partitions.end()) parts_.replicas.placed(broker, ref, &own->second);
    if (own == now.partitions.end() && deleted_.contains(ref.topic))
      parts_.replicas.placed(broker, ref, nullptr);
  }
  if (parts_.run.driver().roster().zookeepers.empty()) ask_eligible(broker);
}

void MetadataWatch::see_changes(const View& before, const View& now) {
  if (before.controller != now.controller) parts_.controllers.broker_controls(now.controller);
  for (const std::int32_t id : before.brokers) {
    if (!now.brokers.contains(id)) set_fenced(id, true);
  }
  for (const std::int32_t id : now.brokers) {
    if (!before.brokers.contains(id)) set_fenced(id, false);
  }
  for (const auto& [ref, placement] : before.partitions) {
    const auto changed = now.partitions.find(ref);
    if (changed == now.partitions.end()) {
      remove_topic(ref.topic);
    } else if (changed->second != placement) {
      commit(ref, changed->second);
    }
  }
}

void MetadataWatch::see_newer(const View& view) {
  for (const auto& [ref, placement] : view.partitions) {
    const auto known = known_.find(ref);
    if (known == known_.end() || placement.epoch > known->second.placement.epoch)
      commit(ref, placement);
  }
}

void MetadataWatch::see_agreement() {
  if (views_.empty()) return;
  const View& first = views_.begin()->second;
  const auto all = [this](const auto& agrees) {
    return std::ranges::all_of(views_, [&agrees](const auto& one) { return agrees(one.second); });
  };
  if (all([&first](const View& one) { return one.controller == first.controller; }))
    parts_.controllers.broker_controls(first.controller);
  for (const NodeIndex broker : parts_.run.driver().roster().brokers) {
    const std::int32_t id = parts_.run.world().node_id(broker).value();
    const bool listed = first.brokers.contains(id);
    if (all([&](const View& one) { return one.brokers.contains(id) == listed; }))
      set_fenced(id, !listed);
  }
  for (const auto& entry : first.partitions) {
    const auto has_it = [&entry](const View& one) {
      const auto own = one.partitions.find(entry.first);
      return own != one.partitions.end() && own->second == entry.second;
    };
    if (all(has_it)) commit(entry.first, entry.second);
  }
}

void MetadataWatch::forget(NodeIndex server) {
  views_.erase(server);
  see_agreement();
  flush();
}

void MetadataWatch::set_fenced(std::int32_t broker, bool fenced) {
  const BrokerEpoch unknown(-1);
  if (fenced && unfenced_.erase(broker) > 0)
    notes_.emplace_back(note::BrokerFenced{NodeId(broker), unknown});
  if (fenced || !unfenced_.insert(broker).second) return;
  notes_.emplace_back(note::BrokerRegistered{NodeId(broker), unknown});
  notes_.emplace_back(note::BrokerUnfenced{NodeId(broker), unknown});
}

// An election is called unclean only where that is allowed: a poll may have missed that the leader
// had joined the ISR.
ElectionKind MetadataWatch::election(PartitionRef ref, const Known& known,
                                     const Placement& placement) const {
  const std::int32_t leader = placement.leader;
  if (known.placement.replicas.empty()) return ElectionKind::kInitial;
  if (leader < 0) return ElectionKind::kNoLeader;
  if (leader == known.placement.leader) return ElectionKind::kKeep;
  if (has_id(known.elr, leader)) return ElectionKind::kElr;
  if (has_id(known.placement.isr, leader) || placement.isr.size() > 1) return ElectionKind::kClean;
  if (leader == known.last_leader) return ElectionKind::kLastKnown;
  const checkers::PartitionState* partition = parts_.run.suite().state().find(ref);
  const bool allowed = parts_.topics.at(ref.topic).unclean_leader_election ||
                       (partition != nullptr && partition->unclean_asked);
  return allowed ? ElectionKind::kUnclean : ElectionKind::kClean;
}

void MetadataWatch::commit(PartitionRef ref, const Placement& placement) {
  if (deleted_.contains(ref.topic)) return;
  if (announced_.insert(ref.topic).second) {
    for (const Uuid other : announced_) {
      if (other != ref.topic && parts_.topics.at(other).name == parts_.topics.at(ref.topic).name)
        remove_topic(other);
    }
    notes_.emplace_back(note::TopicCreated{ref.topic, 0});
  }
  Known& known = known_[ref];
  if (placement.epoch < known.placement.epoch || placement == known.placement) return;
  const ElectionKind how = election(ref, known, placement);
  const std::size_t count = placement.replicas.size();
  for (std::size_t i = 0; i < count && placement.replicas != known.placement.replicas; ++i) {
    notes_.emplace_back(note::ReplicaPlaced{ref, static_cast<std::int32_t>(i),
                                            static_cast<std::int32_t>(count),
                                            NodeId(placement.replicas[i])});
  }
  known.placement = placement;
  if (placement.leader >= 0) known.last_leader = placement.leader;
  std::erase_if(known.elr, [&placement](std::int32_t id) {
    return has_id(placement.isr, id) || placement.isr.size() == placement.replicas.size();
  });
  add_committed(ref, known, how);
}

void MetadataWatch::add_committed(PartitionRef ref, Known& known, ElectionKind election) {
  const Placement& now = known.placement;
  known.changes = PartitionEpoch(known.changes.value() + 1);
  notes_.emplace_back(note::PartitionCommitted{ref, NodeId(now.leader), now.epoch, known.changes,
                                               places_of(now.isr, now.replicas),
                                               places_of(known.elr, now.replicas), election});
}

void MetadataWatch::remove_topic(Uuid topic) {
  if (deleted_.insert(topic).second) notes_.emplace_back(note::TopicDeleted{topic});
}

// Only partitions with replicas outside the ISR have eligible leader replicas (KIP-966).
void MetadataWatch::ask_eligible(NodeIndex broker) {
  std::set<std::string> names;
  for (const auto& [ref, placement] : views_.at(broker).partitions) {
    if (placement.isr.size() < placement.replicas.size())
      names.insert(parts_.topics.at(ref.topic).name);
  }
  auto request = std::make_shared<protocol::DescribeTopicPartitionsRequest>();
  for (const std::string& name : names) request->topics.push_back({name});
  const auto take = [this](const Message& response) {
    for (const auto& topic :
         protocol::as<protocol::DescribeTopicPartitionsResponse>(response).topics) {
      for (const auto& one : topic.partitions) {
        const auto known = known_.find({topic.topic_id, PartitionIndex(one.partition_index)});
        const auto elr = one.eligible_leader_replicas.value_or(std::vector<std::int32_t>());
        if (known == known_.end() || known->second.placement.epoch.value() != one.leader_epoch ||
            std::exchange(known->second.elr, elr) == elr)
          continue;
        add_committed(known->first, known->second, ElectionKind::kKeep);
      }
    }
    flush();
  };
  if (!names.empty()) parts_.poller.ask({broker, Listener::kClients, request, 0}, take);
}

void MetadataWatch::ask_configs(NodeIndex broker) {
  configs_due_ = parts_.run.world().now() + kConfigsEvery;
  auto request = std::make_shared<protocol::DescribeConfigsRequest>();
  const std::vector<std::string> keys = {std::string(kMinIsr), std::string(kUnclean)};
  for (const auto& [id, topic] : parts_.topics) {
    if (!deleted_.contains(id)) request->resources.push_back({kTopicResource, topic.name, keys});
  }
  const auto take = [this, broker](const Message& response) {
    for (const auto& result : protocol::as<protocol::DescribeConfigsResponse>(response).results) {
      for (const auto& config : result.configs)
        see_config(broker, result.resource_name, config.name, config.value.value_or(""));
    }
  };
  if (!request->resources.empty())
    parts_.poller.ask({broker, Listener::kClients, request, kConfigsVersion}, take);
}

// An unclean election may follow its config before the next poll.
void MetadataWatch::see_altered_configs(const Exchange& exchange) {
  const auto& request = protocol::as<protocol::IncrementalAlterConfigsRequest>(exchange.request);
  const auto& response = protocol::as<protocol::IncrementalAlterConfigsResponse>(exchange.response);
  const auto failed = [](const auto& one) { return one.error_code != ErrorCode::kNone; };
  configs_due_ = Instant{0};
  if (request.validate_only || std::ranges::any_of(response.responses, failed)) return;
  for (const auto& resource : request.resources) {
    for (const auto& config : resource.configs) {
      if (resource.resource_type != kTopicResource || config.config_operation != kSetConfig)
        continue;
      see_config(exchange.server, resource.resource_name, config.name, config.value.value_or(""));
      // Until then a broker may still answer with the old value.
      configs_due_ = parts_.run.world().now() + kConfigsEvery;
    }
  }
}

void MetadataWatch::see_config(NodeIndex broker, const std::string& topic, const std::string& name,
                               const std::string& value) {
  const auto id = parts_.run.driver().watch().topic_id(topic);
  if (!id || !take_config(name, value, parts_.topics.at(*id))) return;
  // The checkers look the configs up again.
  const std::array<Note, 1> applied = {note::MetadataApplied{}};
  parts_.run.world().tell(broker, applied);
}

void MetadataWatch::flush() {
  std::vector<Note> notes = std::exchange(notes_, {});
  for (Note& note : notes) {
    const auto* created = note.get_if<note::TopicCreated>();
    if (created == nullptr) continue;
    const Uuid id = created->topic;
    const auto count =
        std::ranges::count_if(known_, [id](const auto& one) { return one.first.topic == id; });
    note = note::TopicCreated{id, static_cast<std::int32_t>(count)};
  }
  parts_.run.world().tell(parts_.controllers.speaker(), notes);
}

}  // namespace logarium::kafka
