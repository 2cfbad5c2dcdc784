#include "sim/attach/cluster_observer.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/note_cluster.hpp"
#include "engine/base/note_host.hpp"
#include "engine/base/note_replica.hpp"

namespace logarium::attach {
namespace {

using protocol::DescribeQuorumResponse;
using protocol::ErrorCode;
using protocol::MetadataResponse;

// A broker that has just started may not know everything yet: what is missing once is not gone.
constexpr int kAbsences = 2;
constexpr std::size_t kReplicasInSet = 32;
// The metadata log grows all the time, and hides other news.
constexpr Duration kQuorumEvery = seconds(5);

bool has(const std::vector<std::int32_t>& nodes, std::int32_t node) {
  return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
}

ReplicaSet set_of(const std::vector<std::int32_t>& replicas,
                  const std::vector<std::int32_t>& members) {
  std::uint32_t bits = 0;
  for (std::size_t i = 0; i < std::min(replicas.size(), kReplicasInSet); ++i) {
    if (has(members, replicas[i])) bits |= std::uint32_t{1} << i;
  }
  return ReplicaSet(bits);
}

// Clusters that tell no ids of topics (before Kafka 2.8) know them by name alone.
Uuid id_of(const MetadataResponse::MetadataResponseTopic& topic) {
  return topic.topic_id.is_zero() ? cluster_uuid(topic.name.value_or("")) : topic.topic_id;
}

// How the leader came to be, as far as the sets of replicas tell.
note::ElectionKind election(const std::vector<std::int32_t>& isr_before,
                            const std::vector<std::int32_t>& elr_before, std::int32_t leader,
                            std::int32_t preferred) {
  using note::ElectionKind;
  if (leader < 0) return ElectionKind::kNoLeader;
  if (has(elr_before, leader)) return ElectionKind::kElr;
  if (!isr_before.empty() && !has(isr_before, leader)) return ElectionKind::kUnclean;
  return leader == preferred ? ElectionKind::kPreferred : ElectionKind::kClean;
}

}  // namespace

std::uint32_t ClusterObserver::teller() const {
  if (quorum_leader_) return *run_.find_server(*quorum_leader_);
  return brokers_.empty() ? 0 : *run_.find_server(brokers_.begin()->first);
}

std::optional<NodeId> ClusterObserver::controller() const {
  if (!quorum_leader_ || !brokers_.contains(*quorum_leader_)) return std::nullopt;
  return quorum_leader_;
}

std::vector<NodeId> ClusterObserver::brokers() const {
  std::vector<NodeId> out;
  for (const auto& [id, broker] : brokers_) {
    if (!broker.fenced) out.push_back(id);
  }
  return out;
}

std::vector<ClusterObserver::Held> ClusterObserver::held_by(NodeId broker) const {
  std::vector<Held> out;
  for (const auto& [name, topic] : topics_) {
    for (const auto& [index, partition] : topic.partitions) {
      if (!has(partition.replicas, broker.value())) continue;
      out.push_back({{name, PartitionIndex(index)}, partition.leader == broker.value()});
    }
  }
  return out;
}

// ---- the quorum ---------------------------------------------------------------------------------

void ClusterObserver::quorum(Instant now, const DescribeQuorumResponse& told) {
  if (told.error_code != ErrorCode::kNone || told.topics.empty()) return;
  if (told.topics.front().partitions.empty()) return;
  const auto& partition = told.topics.front().partitions.front();
  if (partition.error_code != ErrorCode::kNone) return;
  for (const auto& voter : partition.current_voters) voters_.insert(NodeId(voter.replica_id));
  if (brokers_.empty()) {
    early_quorum_ = partition;
  } else {
    see_quorum(now, partition);
  }
}

void ClusterObserver::see_quorum(Instant now, const DescribeQuorumResponse::PartitionData& told) {
  if (QuorumEpoch(told.leader_epoch) < quorum_epoch_) return;  // from a broker behind the others
  const bool same = quorum_epoch_ == QuorumEpoch(told.leader_epoch) &&
                    quorum_leader_ == std::optional(NodeId(told.leader_id));
  if (same && now - quorum_told_ < kQuorumEvery) return;
  quorum_told_ = now;
  for (const auto& voter : told.current_voters) see_voter(now, told, voter);
  quorum_epoch_ = QuorumEpoch(told.leader_epoch);
  const NodeId leader(told.leader_id);
  quorum_leader_ = run_.find_server(leader) ? std::optional(leader) : std::nullopt;
}

void ClusterObserver::see_voter(Instant now, const DescribeQuorumResponse::PartitionData& told,
                                const DescribeQuorumResponse::ReplicaState& voter) {
  const NodeId id(voter.replica_id);
  const NodeId leader(told.leader_id);
  const QuorumEpoch epoch(told.leader_epoch);
  const bool leads = id == leader;
  std::vector<Note> notes;
  if (!run_.find_server(id)) notes.emplace_back(note::ProcessStarted{Incarnation(1)});
  const std::uint32_t node = run_.server(id, ObservedRun::Serves::kController);
  const auto [log, fresh] = metadata_logs_.try_emplace(id);
  const std::optional<NodeId> led_by = leader.value() < 0 ? std::nullopt : std::optional(leader);
  if (fresh || epoch != quorum_epoch_ || quorum_leader_ != led_by) {
    const note::QuorumRole role = leads     ? note::QuorumRole::kLeader
                                  : !led_by ? note::QuorumRole::kUnattached
                                            : note::QuorumRole::kFollower;
    notes.emplace_back(note::QuorumRoleChanged{role, epoch, leader});
    if (leads) notes.emplace_back(note::ControllerActive{epoch});
  }
  ReplicaOffsets offsets;
  offsets.end = Offset(voter.log_end_offset);
  if (fresh) offsets.start = offsets.end;
  if (leads) offsets.committed = Offset(told.high_watermark);
  static const SeenEpochs kNoEpochs;
  LogNotes{kMetadataPartition, note::Role::kFollower, kNoEpochs}.see(log->second, offsets, notes);
  run_.tell(now, node, notes);
}

// ---- brokers ------------------------------------------------------------------------------------

void ClusterObserver::meet_brokers(Instant now, const MetadataResponse& told) {
  std::set<NodeId> all;
  for (const auto& broker : told.brokers) all.insert(NodeId(broker.node_id));
  // A broker that is down is known by the replicas that it has.
  for (const auto& topic : told.topics) {
    for (const auto& partition : topic.partitions) {
      for (const std::int32_t replica : partition.replica_nodes) all.insert(NodeId(replica));
    }
  }
  for (const NodeId id : all) {
    if (!brokers_.try_emplace(id).second) continue;
    const auto as =
        voters_.contains(id) ? ObservedRun::Serves::kBoth : ObservedRun::Serves::kBroker;
    run_.tell(now, run_.server(id, as),
              {note::ProcessStarted{Incarnation(1)},
               note::BrokerStateChanged{note::BrokerState::kRunning}});
  }
}

void ClusterObserver::see_brokers(const MetadataResponse& told, std::vector<Note>& notes) {
  std::set<NodeId> there;
  for (const auto& broker : told.brokers) there.insert(NodeId(broker.node_id));
  for (auto& [id, broker] : brokers_) {
    const BrokerEpoch unknown(-1);
    if (!broker.told) notes.emplace_back(note::BrokerRegistered{id, unknown});
    broker.told = true;
    if (there.contains(id)) {
      broker.absent = 0;
      if (std::exchange(broker.fenced, false)) {
        notes.emplace_back(note::BrokerUnfenced{id, unknown});
      }
    } else if (!broker.fenced && ++broker.absent >= kAbsences) {
      notes.emplace_back(note::BrokerFenced{id, unknown});
      broker.fenced = true;
    }
  }
}

void ClusterObserver::silent(Instant now, NodeId id) {
  const auto at = brokers_.find(id);
  if (at == brokers_.end() || at->second.silent) return;
  at->second.silent = true;
  // What its logs were is not what they are when it comes back.
  for (auto& [name, topic] : topics_) {
    for (auto& [index, partition] : topic.partitions) partition.logs.erase(id);
  }
  run_.tell(now, *run_.find_server(id), {note::ProcessEnded{Incarnation(1), trace::kEndUnknown}});
}

// ---- topics -------------------------------------------------------------------------------------

void ClusterObserver::metadata(Instant now, const MetadataResponse& told) {
  // A new cluster at the same address begins with a low epoch.
  if (told.cluster_id && std::exchange(cluster_id_, *told.cluster_id) != *told.cluster_id) {
    quorum_epoch_ = QuorumEpoch(-1);
    metadata_logs_.clear();
  }
  meet_brokers(now, told);
  if (const auto early = std::exchange(early_quorum_, std::nullopt)) see_quorum(now, *early);
  std::vector<Note> notes;
  see_brokers(told, notes);
  std::set<std::string> there;
  for (const ToldTopic& topic : told.topics) {
    there.insert(topic.name.value_or(""));
    if (topic.error_code == ErrorCode::kNone) see_topic(topic, notes);
  }
  forget_topics(there, notes);
  run_.tell(now, teller(), notes);
}

void ClusterObserver::see_topic(const ToldTopic& told, std::vector<Note>& notes) {
  const std::string name = told.name.value_or("");
  const Uuid id = id_of(told);
  const auto known = topics_.find(name);
  if (known != topics_.end() && known->second.id != id) {
    notes.emplace_back(note::TopicDeleted{known->second.id});
    topics_.erase(known);
  }
  const auto [at, fresh] = topics_.try_emplace(name);
  Topic& topic = at->second;
  topic.absent = 0;
  if (fresh) {
    topic.id = id;
    run_.name_topic(id, name);
    notes.emplace_back(note::TopicCreated{id, static_cast<std::int32_t>(told.partitions.size())});
  }
  std::vector<const ToldPartition*> in_order;
  for (const ToldPartition& partition : told.partitions) in_order.push_back(&partition);
  std::sort(in_order.begin(), in_order.end(),
            [](const auto* a, const auto* b) { return a->partition_index < b->partition_index; });
  for (const ToldPartition* partition : in_order) {
    see_partition({id, PartitionIndex(partition->partition_index)},
                  topic.partitions[partition->partition_index], *partition, notes);
  }
}

void ClusterObserver::see_partition(PartitionRef ref, Partition& known, const ToldPartition& told,
                                    std::vector<Note>& notes) {
  const LeaderEpoch epoch(told.leader_epoch);
  if (epoch < known.epoch) return;  // from a broker behind the others
  const bool fresh = known.replicas.empty();
  if (known.replicas != told.replica_nodes) {
    const std::size_t count = std::min(told.replica_nodes.size(), kReplicasInSet);
    for (std::size_t i = 0; i < count; ++i) {
      notes.emplace_back(note::ReplicaPlaced{ref, static_cast<std::int32_t>(i),
                                             static_cast<std::int32_t>(count),
                                             NodeId(told.replica_nodes[i])});
    }
  }
  std::vector<std::int32_t> isr = told.isr_nodes;
  std::sort(isr.begin(), isr.end());
  const bool another = known.leader != told.leader_id || known.epoch != epoch;
  const std::vector<std::int32_t> elr_before = known.elr;
  // Who is in the ISR needs no other right to lead.
  std::erase_if(known.elr, [&](std::int32_t id) {
    return has(isr, id) || isr.size() == told.replica_nodes.size();
  });
  if (fresh || another || known.isr != isr || known.replicas != told.replica_nodes) {
    using note::ElectionKind;
    const std::int32_t preferred = told.replica_nodes.empty() ? -1 : told.replica_nodes.front();
    const ElectionKind how = fresh     ? ElectionKind::kInitial
                             : another ? election(known.isr, elr_before, told.leader_id, preferred)
                                       : ElectionKind::kKeep;
    notes.emplace_back(note::PartitionCommitted{ref, NodeId(told.leader_id), epoch,
                                                PartitionEpoch(-1), set_of(told.replica_nodes, isr),
                                                set_of(told.replica_nodes, known.elr), how});
  }
  known.replicas = told.replica_nodes;
  known.isr = std::move(isr);
  known.leader = told.leader_id;
  known.epoch = epoch;
}

std::vector<std::string> ClusterObserver::thin_topics() const {
  std::vector<std::string> out;
  for (const auto& [name, topic] : topics_) {
    const bool thin = std::any_of(
        topic.partitions.begin(), topic.partitions.end(),
        [](const auto& one) { return one.second.isr.size() < one.second.replicas.size(); });
    if (thin) out.push_back(name);
  }
  return out;
}

void ClusterObserver::eligible(Instant now, const protocol::DescribeTopicPartitionsResponse& told) {
  std::vector<Note> notes;
  for (const auto& described : told.topics) {
    const auto topic = topics_.find(described.name.value_or(""));
    if (topic == topics_.end()) continue;
    for (const auto& one : described.partitions) {
      const auto at = topic->second.partitions.find(one.partition_index);
      if (at == topic->second.partitions.end()) continue;
      Partition& partition = at->second;
      std::vector<std::int32_t> elr =
          one.eligible_leader_replicas.value_or(std::vector<std::int32_t>());
      std::sort(elr.begin(), elr.end());
      if (one.leader_epoch != partition.epoch.value() || elr == partition.elr) continue;
      partition.elr = std::move(elr);
      notes.emplace_back(
          note::PartitionCommitted{{topic->second.id, PartitionIndex(one.partition_index)},
                                   NodeId(partition.leader),
                                   partition.epoch,
                                   PartitionEpoch(-1),
                                   set_of(partition.replicas, partition.isr),
                                   set_of(partition.replicas, partition.elr),
                                   note::ElectionKind::kKeep});
    }
  }
  run_.tell(now, teller(), notes);
}

void ClusterObserver::forget_topics(const std::set<std::string>& there, std::vector<Note>& notes) {
  for (auto topic = topics_.begin(); topic != topics_.end();) {
    if (there.contains(topic->first) || ++topic->second.absent < kAbsences) {
      ++topic;
      continue;
    }
    notes.emplace_back(note::TopicDeleted{topic->second.id});
    run_.forget_topic(topic->first);
    topic = topics_.erase(topic);
  }
}

// ---- logs ---------------------------------------------------------------------------------------

void ClusterObserver::offsets(Instant now, NodeId id, const BrokerOffsets& told) {
  const auto broker = brokers_.find(id);
  if (broker == brokers_.end()) return;
  std::vector<Note> notes;
  if (std::exchange(broker->second.silent, false)) {
    notes.emplace_back(note::ProcessStarted{Incarnation(1)});
    notes.emplace_back(note::BrokerStateChanged{note::BrokerState::kRunning});
  }
  for (const auto& [where, offsets] : told) {
    const auto topic = topics_.find(where.topic);
    if (topic == topics_.end()) continue;
    const auto partition = topic->second.partitions.find(where.partition.value());
    if (partition == topic->second.partitions.end() || !offsets.end) continue;
    see_log({topic->second.id, where.partition}, partition->second, id, offsets, notes);
  }
  run_.tell(now, *run_.find_server(id), notes);
}

void ClusterObserver::see_epoch(Partition& partition, const ReplicaOffsets& told, bool leads) {
  if (partition.epochs.empty()) {
    const bool one = told.first_epoch == told.last_epoch;
    partition.epochs.push_back({one ? told.last_epoch : LeaderEpoch(-1), Offset(0)});
  }
  if (!leads || partition.epochs.back().epoch == partition.epoch) return;
  // A leader's first answer in its epoch: what any replica holds by now was written before.
  Offset start = *told.end;
  for (const auto& [id, log] : partition.logs) start = std::max(start, log.seen.end);
  partition.epochs.push_back({partition.epoch, start});
}

void ClusterObserver::see_log(PartitionRef ref, Partition& partition, NodeId broker,
                              const ReplicaOffsets& told, std::vector<Note>& notes) {
  const bool leads = partition.leader == broker.value();
  see_epoch(partition, told, leads);
  Log& log = partition.logs[broker];
  const note::Role role = leads ? note::Role::kLeader : note::Role::kFollower;
  LogNotes{ref, role, partition.epochs}.see(log.seen, told, notes);
  if (std::exchange(log.role_of, partition.epoch) == partition.epoch) return;
  const PartitionEpoch unknown(-1);
  if (leads) {
    notes.emplace_back(note::BecameLeader{ref, partition.epoch, unknown, log.seen.end});
  } else {
    notes.emplace_back(note::BecameFollower{ref, NodeId(partition.leader), partition.epoch, unknown,
                                            log.seen.end});
  }
}

}  // namespace logarium::attach
