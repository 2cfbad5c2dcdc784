#include "sim/checkers/suite.hpp"

#include <bit>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/note_cluster.hpp"
#include "engine/base/note_group.hpp"
#include "engine/client/client_node.hpp"
#include "engine/protocol/messages/elect_leaders.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/catalogue.hpp"

namespace logarium::checkers {

Suite::Suite() : Suite(all_checkers()) {}

Suite::Suite(std::vector<std::unique_ptr<Checker>> checkers) : checkers_(std::move(checkers)) {
  index_interests();
}

Suite::Suite(const Suite& other)
    : state_(other.state_),
      interested_(other.interested_),
      whole_events_(other.whole_events_),
      looking_(other.looking_),
      findings_(other.findings_),
      quorum_memory_(other.quorum_memory_),
      promised_at_(other.promised_at_),
      promised_by_(other.promised_by_),
      promises_due_(other.promises_due_) {
  for (const auto& checker : other.checkers_) checkers_.push_back(checker->clone());
}

Suite& Suite::operator=(const Suite& other) {
  if (this != &other) *this = Suite(other);
  return *this;
}

void Suite::index_interests() {
  ENSURE(checkers_.size() <= 64);
  for (std::size_t i = 0; i < checkers_.size(); ++i) {
    const std::uint64_t bit = std::uint64_t{1} << i;
    if (checkers_[i]->judges_whole_events()) whole_events_ |= bit;
    if (checkers_[i]->looks_at_nodes()) looking_ |= bit;
    const NoteSet interests = checkers_[i]->interests();
    const NoteSet of_leaders_only = checkers_[i]->of_leaders_only();
    for (std::size_t kind = 0; kind < interested_.size(); ++kind) {
      if (!interests.has(kind)) continue;
      interested_[kind].all |= bit;
      if (!of_leaders_only.has(kind)) interested_[kind].in_followers |= bit;
    }
  }
}

void Suite::start(const world::World& world) {
  for (auto i = static_cast<std::uint32_t>(state_.nodes().size()); i < world.size(); ++i) {
    const world::NodeIndex node(i);
    state_.add_node(node, world.node_id(node), world.kind(node));
  }
}

// What a topic promises stands in the metadata of the node that tells of its creation.
bool Suite::learn_promise(const world::World& world, world::NodeIndex node, Uuid topic) {
  const auto* server = dynamic_cast<const server::ServerNode*>(world.node(node));
  if (server == nullptr) return false;
  const metadata::ImageRef image = server->image();
  const metadata::Topic* found = image ? image->topic(topic) : nullptr;
  if (found == nullptr) return false;
  const TopicConfig config =
      image->topic_config(server->setup()->config.topic_defaults, found->name);
  // Defaults may differ from broker to broker.
  const TopicConfig own =
      effective_topic_config({}, {}, image->config(metadata::ResourceType::kTopic, found->name));
  const bool never_expires =
      own.retention_ms < 0 || own.cleanup_policy.find("delete") == std::string::npos;
  state_.set_promise(topic, {config.min_insync_replicas, config.retention_ms,
                             config.unclean_leader_election_enable, never_expires});
  return true;
}

// Configs may change while the run goes on. The nodes share their images, so that a comparison of
// two pointers tells most of the time that none did.
void Suite::learn_changed_promises(const world::World& world, world::NodeIndex node) {
  const auto* server = dynamic_cast<const server::ServerNode*>(world.node(node));
  const metadata::ImageRef image = server == nullptr ? nullptr : server->image();
  if (image == nullptr || image->position() <= promised_at_) return;
  promised_at_ = image->position();
  if (image->configs().same_object(promised_by_)) return;
  promised_by_ = image->configs();
  for (const PartitionState& partition : state_.partitions()) {
    if (partition.ref.partition == PartitionIndex(0) && partition.ref != kMetadataPartition) {
      promises_due_.push_back(partition.ref.topic);
    }
  }
}

void Suite::hear_of_promises(const world::World& world, world::NodeIndex node, const Note& note) {
  if (const auto* created = note.get_if<note::TopicCreated>()) {
    promises_due_.push_back(created->topic);
  } else {
    learn_changed_promises(world, node);
  }
}

void Suite::hear_of_election(const world::World& world, world::NodeIndex node,
                             const Message& message) {
  constexpr std::int8_t kUnclean = 1;
  const auto& request = protocol::as<protocol::ElectLeadersRequest>(message);
  const auto* server = dynamic_cast<const server::ServerNode*>(world.node(node));
  const metadata::ImageRef image = server == nullptr ? nullptr : server->image();
  if (request.election_type != kUnclean || image == nullptr) return;
  if (!request.topic_partitions) {
    for (const PartitionState& partition : state_.partitions()) state_.ask_unclean(partition.index);
    return;
  }
  for (const auto& named : *request.topic_partitions) {
    const metadata::Topic* topic = image->topic(named.topic);
    if (topic == nullptr) continue;
    for (const std::int32_t number : named.partitions) {
      const PartitionState* partition = state_.find({topic->id, PartitionIndex(number)});
      if (partition != nullptr) state_.ask_unclean(partition->index);
    }
  }
}

// A member's configuration has its group's id and its own.
void Suite::hear_of_member(const world::World& world, world::NodeIndex node) {
  const auto* client = dynamic_cast<const client::ClientNode*>(world.node(node));
  if (client == nullptr || client->setup() == nullptr) return;
  const auto* config = std::get_if<ConsumerConfig>(&client->setup()->config);
  if (config != nullptr) {
    state_.introduce_member(node, config->group_id, config->group_instance_id,
                            config->has_newer_protocol());
  }
}

// In the order in which they stand in the catalogue.
template <class Act>
void Suite::each_of(std::uint64_t checkers, Act&& act) {
  // The bits name checkers that there are: no look at the bounds for each.
  const std::unique_ptr<Checker>* const all = checkers_.data();
  for (; checkers != 0; checkers &= checkers - 1) {
    act(*all[std::countr_zero(checkers)].get());
  }
}

void Suite::on_event(const world::World& world, const world::EventView& event) {
  const auto* received = std::get_if<Received>(event.input);
  if (received != nullptr && protocol::is<protocol::ElectLeadersRequest>(*received->frame.body)) {
    hear_of_election(world, event.node, *received->frame.body);
  }
  if (event.effects->notes.empty()) return;
  constexpr NoteSet kOfPromises = NoteSet::of<note::TopicCreated, note::MetadataApplied>();
  const ClusterState::At at{event.number, event.time, event.node};
  std::uint64_t saw = 0;
  for (const Note& note : event.effects->notes) {
    if (state_.outdated(at, note)) continue;
    if (note.is<note::MemberJoined>()) hear_of_member(world, event.node);
    state_.apply(at, note);
    state_.follow_transactions(world, at, note);
    if (QuorumMemory::kInterests.has(note.index())) {
      if (auto loss = quorum_memory_.hear(state_, at, note)) findings_.explained(std::move(*loss));
    }
    if (quorum_memory_.lost()) continue;
    const Interested& interested = interested_[note.index()];
    const std::uint64_t wanted_by =
        told_by_follower(note) ? interested.in_followers : interested.all;
    each_of(wanted_by, [&](Checker& one) { one.on_note(state_, at, note, findings_); });
    saw |= wanted_by;
    if (kOfPromises.has(note.index())) hear_of_promises(world, event.node, note);
  }
  // A topic's partitions are told of after the topic.
  if (!promises_due_.empty()) {
    std::erase_if(promises_due_,
                  [&](Uuid topic) { return learn_promise(world, event.node, topic); });
  }
  each_of(saw & whole_events_, [&](Checker& one) { one.after_event(state_, at, findings_); });
  each_of(saw & looking_, [&](Checker& one) { one.look(state_, world, at, findings_); });
}

void Suite::check_fully(const world::World& world, const Moment& moment) {
  if (quorum_memory_.lost()) return;
  for (const auto& checker : checkers_) checker->check_fully(state_, world, moment, findings_);
}

void Suite::at_end(const world::World& world, const Moment& moment) {
  if (quorum_memory_.lost()) return;
  check_fully(world, moment);
  for (const auto& checker : checkers_) checker->at_end(state_, world, moment, findings_);
}

}  // namespace logarium::checkers
