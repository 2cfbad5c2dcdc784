#include "sim/scenario/budget.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "engine/base/note_host.hpp"
#include "sim/scenario/faults/config.hpp"

namespace logarium::scenario {
namespace {

using Harm = Descriptor::Harm;

constexpr std::string_view kMinIsr = "min.insync.replicas";

std::int64_t min_isr_of(const ConfigMap& config, std::int64_t otherwise) {
  const auto found = config.find(std::string(kMinIsr));
  if (found == config.end()) return otherwise;
  std::int64_t value = otherwise;
  const std::string& text = found->second.text;
  std::from_chars(text.data(), text.data() + text.size(), value);
  return value;
}

std::optional<NodeId> id_of(world::NodeIndex node, const Roster& roster) {
  for (const auto& [id, index] : roster.by_id) {
    if (index == node) return id;
  }
  return std::nullopt;
}

bool holds(const std::vector<NodeId>& ids, NodeId id) {
  return std::find(ids.begin(), ids.end(), id) != ids.end();
}

bool votes(world::NodeIndex node, const Roster& roster) {
  return std::find(roster.controllers.begin(), roster.controllers.end(), node) !=
         roster.controllers.end();
}

}  // namespace

Budget::Budget(const Plan& plan)
    : keeps_(plan.model.budget == BudgetKind::kKeep),
      has_elr_(plan.model.cluster.elr && !plan.model.cluster.has_zookeeper()) {
  std::int64_t otherwise = min_isr_of(plan.model.cluster.config, 1);
  for (const ConfigMap* changed : faults::changed_configs(plan.model, ConfigKind::kServer))
    otherwise = std::min(otherwise, min_isr_of(*changed, otherwise));
  // A real client may create a topic with any value. Fuzzers keep the default, or set 2.
  if (plan.model.fuzzers > 0) undeclared_min_isr_ = std::min<std::int64_t>(otherwise, 2);
  for (const Topic& topic : plan.model.topics) {
    min_isr_[topic.name] = min_isr_of(topic.config, otherwise);
  }
  for (const Fault& fault : plan.model.faults) {
    const auto* creates = fault.action.as<faults::CreateTopic>();
    if (creates == nullptr) continue;
    const Topic& topic = creates->topic;
    // It may be made again, with less than before.
    const std::int64_t min_isr = min_isr_of(topic.config, otherwise);
    std::int64_t& least = min_isr_.try_emplace(topic.name, min_isr).first->second;
    least = std::min(least, min_isr);
  }
  // What is committed while the config is lower is no safer when it is raised again.
  for (const Fault& fault : plan.model.faults) {
    const auto* change = fault.action.as<faults::ChangeConfig>();
    if (change == nullptr) continue;
    std::int64_t& least = min_isr_.try_emplace(change->topic, undeclared_min_isr_).first->second;
    least =
        std::min(least, min_isr_of(change->config, change->deletes(kMinIsr) ? otherwise : least));
  }
}

// As brokers count: never more than there are replicas.
std::int64_t Budget::min_isr(PartitionRef partition, std::size_t replicas,
                             const Watch& watch) const {
  const std::string* name = watch.name_of(partition.topic);
  if (name == nullptr) return 1;
  const auto found = min_isr_.find(*name);
  return std::min(found == min_isr_.end() ? undeclared_min_isr_ : found->second,
                  static_cast<std::int64_t>(replicas));
}

bool Budget::allows_replicas_of(const Action& action, const Watch& watch) const {
  if (action.descriptor().harm == Harm::kNewReplicas) return allows_placement();
  const auto* move = action.as<faults::Reassign>();
  const auto partition = move == nullptr ? std::nullopt : watch.ref_of(move->partition);
  return !partition || allows_reassignment(*partition, move->brokers(), watch);
}

bool Budget::allows_reassignment(PartitionRef partition, const std::vector<NodeId>& target,
                                 const Watch& watch) const {
  if (!keeps_) return true;
  std::int64_t harmed = 0;
  bool any_lost = false;
  for (const NodeId replica : target) {
    const auto copy = copies_.find({partition, replica});
    if (copy == copies_.end()) continue;
    ++harmed;
    any_lost = any_lost || copy->second.lost;
  }
  return !any_lost || harmed < min_isr(partition, target.size(), watch);
}

bool Budget::allows_placement() const {
  return !keeps_ || std::none_of(brokers_.begin(), brokers_.end(), [](const auto& broker) {
    return broker.second.harmed && broker.second.harmed->lost;
  });
}

bool Budget::loading(world::NodeIndex node, const Roster& roster) const {
  const auto id = id_of(node, roster);
  return id && brokers_.contains(*id) && brokers_.at(*id).loading;
}

bool Budget::rotten(world::NodeIndex node, const Roster& roster) const {
  const auto id = id_of(node, roster);
  return std::ranges::any_of(
      copies_, [&id](const auto& copy) { return copy.first.second == id && copy.second.rotten; });
}

bool Budget::limits(const Descriptor& kind) {
  return kind.loses_state() || kind.harm == Harm::kUncleanStop || kind.harm == Harm::kFailingDisk;
}

bool Budget::allows(const Descriptor& kind, world::NodeIndex node, const Roster& roster,
                    const Watch& watch, const std::set<world::NodeIndex>& doomed) const {
  if (!keeps_ || !limits(kind)) return true;
  // A voter acknowledges what it has synced only, so a power loss takes nothing from the quorum.
  if (votes(node, roster)) {
    if (kind.harm == Harm::kCorruption) return false;
    if (kind.harm == Harm::kAllData && !voters_.can_spare(node, roster.controllers)) return false;
  }
  // A ZooKeeper server that forgets what it has acknowledged may let a committed write be lost.
  const bool forgets = kind.harm == Harm::kCorruption || kind.harm == Harm::kAllData;
  if (forgets && std::count(roster.zookeepers.begin(), roster.zookeepers.end(), node) > 0) {
    return false;
  }
  const auto id = id_of(node, roster);
  if (!id) return true;
  for (const auto& [ref, partition] : watch.partitions()) {
    if (!holds(partition.replicas, *id)) continue;
    // Without ELR any member of the ISR may become its last, and then leads with what it has.
    if (!has_elr_ && kind.loses_state() && partition.in(partition.isr, *id)) {
      return false;
    }
    std::int64_t harmed = 0;
    bool any_lost = kind.loses_state();
    bool any_sound = false;  // a reassignment may end with fewer eligible replicas than min ISR
    for (const NodeId replica : partition.replicas) {
      const auto copy = copies_.find({ref, replica});
      const bool is_harmed = copy != copies_.end() || doomed.contains(roster.by_id.at(replica));
      any_lost = any_lost || (copy != copies_.end() && copy->second.lost);
      harmed += is_harmed || replica == *id ? 1 : 0;
      const bool eligible =
          partition.in(partition.isr, replica) || partition.in(partition.elr, replica);
      any_sound = any_sound || (eligible && !is_harmed && replica != *id);
    }
    if (any_lost && has_elr_ && !any_sound) return false;
    if (any_lost && harmed >= min_isr(ref, partition.replicas.size(), watch)) return false;
  }
  return true;
}

void Budget::struck(const Descriptor& kind, world::NodeIndex node, const Roster& roster,
                    const Watch& watch) {
  if (!kind.loses_state()) return;
  if (kind.harm == Harm::kAllData) voters_.wiped(node);
  harm(node, {.lost = true, .rotten = kind.harm == Harm::kCorruption}, roster, watch);
  if (kind.harm != Harm::kAllData) return;
  const auto id = id_of(node, roster);
  for (auto& [key, copy] : copies_) {
    if (key.second == id) copy.rotten = false;
  }
}

void Budget::harm(world::NodeIndex node, Copy how, const Roster& roster, const Watch& watch) {
  const auto id = id_of(node, roster);
  if (!id) return;
  for (const auto& [ref, partition] : watch.partitions()) {
    if (!holds(partition.replicas, *id)) continue;
    Copy& copy = copies_[{ref, *id}];
    const Copy before = std::exchange(copy, how);
    copy.lost = how.lost || before.lost;
    copy.rotten = how.rotten || before.rotten;
  }
}

NoteSet Budget::interests() const {
  if (!keeps_) return {};
  return Voters::interests() |
         NoteSet::of<note::PartitionCommitted, note::BrokerRegistered, note::BrokerStateChanged,
                     note::ProcessStarted, note::ProcessEnded>();
}

void Budget::on_note(world::NodeIndex node, const Note& note, const Roster& roster,
                     const Watch& watch) {
  if (!keeps_) return;
  voters_.on_note(node, note);
  if (const auto* committed = note.get_if<note::PartitionCommitted>()) {
    on_committed(committed->partition, watch);
    return;
  }
  if (const auto* registered = note.get_if<note::BrokerRegistered>()) {
    on_registered(*registered, watch);
    return;
  }
  if (const auto* changed = note.get_if<note::BrokerStateChanged>()) {
    const auto id = id_of(node, roster);
    if (id && changed->state == note::BrokerState::kRunning) brokers_[*id].loading = false;
    return;
  }
  const auto* ended = note.get_if<note::ProcessEnded>();
  const bool wiped = note.is<note::DiskWiped>();
  if (ended == nullptr && !wiped && !note.is<note::ProcessStarted>()) return;
  const auto id = id_of(node, roster);
  if (!id) return;
  if (wiped) {
    brokers_[*id].harmed = Copy{.lost = true};
  } else if (ended == nullptr) {
    on_started(*id);
  } else if (std::exchange(brokers_[*id].loading, false) ||
             ended->cause != note::EndCause::kClean) {
    harm(node, {}, roster, watch);
    Broker& broker = brokers_[*id];
    broker.harmed = Copy{.lost = broker.harmed && broker.harmed->lost};
  }
}

void Budget::on_started(NodeId broker) {
  for (auto& [key, copy] : copies_) {
    if (key.second == broker) copy.started = true;
  }
  brokers_[broker].loading = true;
  std::optional<Copy>& harmed = brokers_[broker].harmed;
  if (harmed) harmed->started = true;
}

void Budget::on_registered(const note::BrokerRegistered& registered, const Watch& watch) {
  Broker& broker = brokers_[registered.broker];
  if (registered.epoch <= broker.epoch) return;
  broker.epoch = registered.epoch;
  if (broker.harmed && broker.harmed->started) broker.harmed.reset();
  for (auto& [key, copy] : copies_) {
    if (key.second != registered.broker || !copy.started) continue;
    copy.registered = true;
    const auto partition = watch.partitions().find(key.first);
    copy.left_isr = partition != watch.partitions().end() &&
                    !partition->second.in(partition->second.isr, key.second);
  }
}

void Budget::on_committed(PartitionRef partition, const Watch& watch) {
  const auto found = watch.partitions().find(partition);
  if (found == watch.partitions().end()) return;
  for (const NodeId replica : found->second.replicas) {
    const auto broker = brokers_.find(replica);
    if (broker != brokers_.end() && broker->second.harmed) {
      copies_.try_emplace({partition, replica}, *broker->second.harmed);
    }
    const auto copy = copies_.find({partition, replica});
    if (copy == copies_.end() || !copy->second.registered) continue;
    if (!found->second.in(found->second.isr, replica)) {
      copy->second.left_isr = true;
    } else if (copy->second.left_isr && !copy->second.rotten) {
      copies_.erase(copy);
    }
  }
}

}  // namespace logarium::scenario
