#include "sim/scenario/watch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>

#include "engine/base/state_visitor.hpp"
#include "engine/coordinator/state_topic.hpp"
#include "sim/scenario/target.hpp"

namespace logarium::scenario {

bool Watch::on_note(world::NodeIndex node, const Note& note, NodeId id) {
  if (controllers_.outdated(node.value(), note)) return false;
  controllers_.apply(node.value(), note);
  const auto changes_broker = [this](const auto& change) {
    cluster::Broker& broker = brokers_[change.broker];
    const cluster::Broker before = broker;
    broker.apply(change);
    return broker != before;
  };
  if (const auto* moved = note.get_if<note::HighWatermarkMoved>()) {
    if (moved->role != note::Role::kLeader) return true;
    const auto found = partitions_.find(moved->partition);
    if (found == partitions_.end()) return true;
    std::optional<Offset>& known = found->second.high_watermark;
    known = std::max(known.value_or(Offset(0)), moved->high_watermark);
  } else if (const auto* changed = note.get_if<note::GroupStateChanged>()) {
    groups_[changed->group][id] = {++group_reports_, *changed};
  } else if (const auto* joined = note.get_if<note::MemberJoined>()) {
    members_[node].insert(joined->member);
  } else if (const auto* committed = note.get_if<note::PartitionCommitted>()) {
    Partition& partition = partitions_[committed->partition];
    const bool known = partition.partition_epoch == committed->partition_epoch &&
                       partition.leader_epoch == committed->leader_epoch;
    if (partition.leader != committed->leader) partition.led_since = group_reports_;
    partition.apply(*committed);
    return !known;
  } else if (const auto* registered = note.get_if<note::BrokerRegistered>()) {
    if (brokers_[registered->broker].broker_epoch == registered->epoch) return false;
    brokers_[registered->broker].apply(*registered);
  } else if (const auto* fenced = note.get_if<note::BrokerFenced>()) {
    return changes_broker(*fenced);
  } else if (const auto* unfenced = note.get_if<note::BrokerUnfenced>()) {
    return changes_broker(*unfenced);
  } else if (const auto* stops = note.get_if<note::BrokerInControlledShutdown>()) {
    return changes_broker(*stops);
  } else if (const auto* placed = note.get_if<note::ReplicaPlaced>()) {
    Partition& partition = partitions_[placed->partition];
    const std::vector<NodeId> before = partition.replicas;
    partition.apply(*placed);
    return partition.leader_epoch.value() < 0 || partition.replicas != before;
  } else if (const auto* created = note.get_if<note::TopicCreated>()) {
    const bool known =
        name_of(created->topic) != nullptr || std::ranges::count(unnamed_, created->topic) > 0;
    if (!known) unnamed_.push_back(created->topic);
    return !known;
  } else if (const auto* deleted = note.get_if<note::TopicDeleted>()) {
    std::erase(unnamed_, deleted->topic);
    const auto first = partitions_.lower_bound({deleted->topic, PartitionIndex(0)});
    auto last = first;
    while (last != partitions_.end() && last->first.topic == deleted->topic) ++last;
    const bool known = first != last;
    partitions_.erase(first, last);
    return known;
  }
  return true;
}

std::int32_t Watch::partition_count(Uuid topic) const {
  auto at = partitions_.upper_bound({topic, PartitionIndex(INT32_MAX)});
  while (at != partitions_.begin() && (--at)->first.topic == topic) {
    if (at->second.leader_epoch.value() >= 0) return at->first.partition.value() + 1;
  }
  return 0;
}

std::optional<Uuid> Watch::topic_id(const std::string& topic) const {
  const auto found = topics_.find(topic);
  return found == topics_.end() ? std::nullopt : std::optional<Uuid>(found->second.back());
}

std::optional<PartitionRef> Watch::ref_of(const std::string& text) const {
  const auto named = parse_partition(text);
  const auto topic = named ? topic_id(named->topic) : std::nullopt;
  if (!topic) return std::nullopt;
  return PartitionRef{*topic, PartitionIndex(named->partition)};
}

const note::GroupStateChanged* Watch::group(const std::string& name) const {
  const auto found = groups_.find(group_ref(name));
  if (found == groups_.end()) return nullptr;
  const auto ref = home_of(coordinator::kOffsetsTopic, name, *this);
  const auto home = ref ? partitions_.find(*ref) : partitions_.end();
  const auto rank = [&](const auto& one) {
    const bool leads = home != partitions_.end() && home->second.leader == one.first &&
                       one.second.number > home->second.led_since;
    return std::pair(leads, one.second.number);
  };
  return &std::ranges::max_element(found->second, {}, rank)->second.state;
}

std::optional<PartitionRef> home_of(std::string_view topic, const std::string& key,
                                    const Watch& watch) {
  const std::optional<Uuid> id = watch.topic_id(std::string(topic));
  const std::int32_t partitions = id ? watch.partition_count(*id) : 0;
  if (!id || partitions == 0) return std::nullopt;
  return PartitionRef{*id, coordinator::partition_for(key, partitions)};
}

void Watch::name_topic(Uuid id, const std::string& name) {
  std::erase(unnamed_, id);
  topics_[name].push_back(id);
  names_.emplace(id, name);
}

const std::string* Watch::name_of(Uuid topic) const {
  const auto found = names_.find(topic);
  return found == names_.end() ? nullptr : &found->second;
}

std::map<Uuid, std::string> Watch::names() const {
  std::map<Uuid, std::string> out;
  for (const auto& [name, ids] : topics_) {
    for (std::size_t i = 0; i + 1 < ids.size(); ++i)
      out[ids[i]] = fmt::format("{}#{}", name, i + 1);
    out[ids.back()] = name;
  }
  return out;
}

const Watch::Partition* Watch::find(const std::string& topic, std::int32_t partition) const {
  const auto id = topic_id(topic);
  if (!id) return nullptr;
  const auto found = partitions_.find({*id, PartitionIndex(partition)});
  return found == partitions_.end() || found->second.leader_epoch.value() < 0 ? nullptr
                                                                              : &found->second;
}

void Watch::Partition::describe(StateVisitor& v) const {
  visit(v, "replicas", replicas);
  visit(v, "leader", leader);
  visit(v, "leader epoch", leader_epoch);
  visit(v, "isr", isr);
}

void Watch::describe(StateVisitor& v) const {
  visit(v, "partitions", partitions_);
  visit(v, "controller", controller());
}

}  // namespace logarium::scenario
