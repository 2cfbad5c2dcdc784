#include "sim/attach/served_cluster.hpp"

#include <utility>

#include "engine/base/note_cluster.hpp"
#include "engine/base/note_group.hpp"
#include "engine/base/note_host.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/metadata/image.hpp"
#include "engine/protocol/messages/consumer_group_heartbeat.hpp"
#include "engine/protocol/messages/end_txn.hpp"
#include "engine/protocol/messages/init_producer_id.hpp"
#include "engine/server/server_node.hpp"

namespace logarium::attach {
namespace {

// The group that a note of its coordinator is about; 0: none.
GroupRef group_in(const Note& note) {
  if (const auto* one = note.get_if<note::GroupStateChanged>()) return one->group;
  if (const auto* one = note.get_if<note::RebalanceStarted>()) return one->group;
  if (const auto* one = note.get_if<note::RebalanceCompleted>()) return one->group;
  return GroupRef(0);
}

}  // namespace

ServedCluster::ServedCluster(std::string name, const std::vector<Server>& servers)
    : servers_(servers) {
  feed_.head({std::move(name), false});
  for (const Server& server : servers_) {
    run_.tell(Instant{0}, run_.server(server.id, server.serves),
              {note::ProcessStarted{Incarnation(1)}});
  }
}

void ServedCluster::on_step(Instant now, NodeId id, const server::ServerNode& node,
                            const Input& input, const std::vector<Note>& notes) {
  const std::uint32_t number = *run_.find_server(id);
  learn_transactional_id(input);
  feed_.event(now, number, notes, trace::record_of(&input));
  bool committed = false;
  bool applied = false;
  for (const Note& note : notes) {
    const auto* partition = note.get_if<note::PartitionCommitted>();
    if (partition != nullptr) committed = told_.insert(partition->partition).second || committed;
    applied = applied || note.is<note::MetadataApplied>();
  }
  // The controller that tells of a partition knows its topic, before any broker does.
  metadata::ImageRef image = committed ? node.committed_image() : nullptr;
  if (image == nullptr && applied) image = node.image();
  const bool news = image != nullptr && (committed || image->partition_count() != partitions_);
  if (news) learn_topics(now, number, *image);
  for (const Note& note : notes) {
    if (const GroupRef ref = group_in(note); ref.value() != 0) see_group(now, id, node, ref);
  }
  // Members of the newer protocol take over and give up partitions one by one, with heartbeats.
  const auto* received = std::get_if<Received>(&input);
  if (received == nullptr || received->frame.body == nullptr) return;
  if (!protocol::is<protocol::ConsumerGroupHeartbeatRequest>(*received->frame.body)) return;
  const auto& beat = protocol::as<protocol::ConsumerGroupHeartbeatRequest>(*received->frame.body);
  if (beat.topic_partitions) see_group(now, id, node, group_ref(beat.group_id));
}

// Notes have its hash only. A producer that is older than this process does not initialise again.
void ServedCluster::learn_transactional_id(const Input& input) {
  const auto* received = std::get_if<Received>(&input);
  if (received == nullptr || received->frame.body == nullptr) return;
  const Message& body = *received->frame.body;
  std::optional<std::string> name;
  if (protocol::is<protocol::InitProducerIdRequest>(body)) {
    name = protocol::as<protocol::InitProducerIdRequest>(body).transactional_id;
  } else if (protocol::is<protocol::EndTxnRequest>(body)) {
    name = protocol::as<protocol::EndTxnRequest>(body).transactional_id;
  }
  if (name && named_.insert(transaction_ref(*name)).second) feed_.transactional_id(*name);
}

// What was committed before this process began is not noted again, so it is told here.
void ServedCluster::learn_topics(Instant now, std::uint32_t teller, const metadata::Image& image) {
  std::vector<Note> notes;
  partitions_ = image.partition_count();
  for (const auto& [id, topic] : image.topics()) {
    if (run_.topic(topic->name) != id) run_.name_topic(id, topic->name);
    for (std::size_t i = 0; i < topic->partitions.size(); ++i) {
      const PartitionRef ref{id, PartitionIndex(static_cast<std::int32_t>(i))};
      if (!told_.insert(ref).second) continue;
      const metadata::Partition& one = *topic->partition(ref.partition);
      const auto count = static_cast<std::int32_t>(one.replicas.size());
      for (std::int32_t place = 0; place < count; ++place) {
        notes.emplace_back(
            note::ReplicaPlaced{ref, place, count, one.replicas[static_cast<std::size_t>(place)]});
      }
      notes.emplace_back(note::PartitionCommitted{
          ref, one.leader.value_or(NodeId(-1)), one.leader_epoch, one.partition_epoch,
          metadata::replica_set(one, one.isr), metadata::replica_set(one, one.elr),
          note::ElectionKind::kInitial});
    }
  }
  run_.tell(now, teller, notes);
}

void ServedCluster::see_group(Instant now, NodeId coordinator, const server::ServerNode& node,
                              GroupRef ref) {
  const group::Coordinator* groups = node.groups();
  if (groups == nullptr) return;
  for (const auto& [partition, shard] : groups->shards()) {
    for (const auto& [id, group] : shard.groups()) {
      if (group.ref() == ref) return see(now, coordinator, group);
    }
    for (const auto& [id, group] : shard.consumers()) {
      if (group.ref() == ref) return see(now, coordinator, node, group);
    }
  }
}

void ServedCluster::see(Instant now, NodeId coordinator, const group::Group& group) {
  std::optional<ToldGroup> told = told_group(group.described());
  if (!told) return;
  told->generation = Generation(group.generation());
  groups_.coordinates(coordinator, group.id(), false);
  groups_.described(now, *told);
}

void ServedCluster::see(Instant now, NodeId coordinator, const server::ServerNode& node,
                        const group::ConsumerGroup& group) {
  const auto image = node.image();
  const auto assignor =
      group::default_assignor(node.setup()->config.broker.group_consumer_assignors);
  const std::optional<ToldGroup> told = told_group(group.described(image.get(), assignor));
  if (!told) return;
  groups_.coordinates(coordinator, group.id(), true);
  groups_.described(now, *told);
}

void ServedCluster::on_end(Instant now) {
  for (const Server& server : servers_) {
    run_.tell(now, *run_.find_server(server.id),
              {note::ProcessEnded{Incarnation(1), note::EndCause::kClean}});
  }
}

}  // namespace logarium::attach
