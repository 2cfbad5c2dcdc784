#include "sim/checkers/suite.hpp"

#include <algorithm>
#include <typeinfo>
#include <utility>

#include "engine/base/note_cluster.hpp"
#include "engine/base/note_group.hpp"
#include "engine/base/note_host.hpp"
#include "engine/client/client_node.hpp"
#include "engine/client/command.hpp"
#include "engine/protocol/messages/consumer_group_heartbeat.hpp"
#include "engine/protocol/messages/delete_topics.hpp"
#include "engine/protocol/messages/elect_leaders.hpp"
#include "engine/protocol/messages/join_group.hpp"
#include "engine/protocol/messages/offset_commit.hpp"
#include "engine/protocol/messages/txn_offset_commit.hpp"
#include "engine/protocol/messages/unregister_broker.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/catalogue.hpp"
#include "sim/checkers/foreign_server.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/fuzz/fuzzer.hpp"

namespace logarium::checkers {
namespace {

// Notes have only a hash of it.
template <class Request>
void learn_group_id(ClusterState& state, const Message& message) {
  if (protocol::is<Request>(message)) state.mention_group(protocol::as<Request>(message).group_id);
}

// Both are ascending.
void add_places(std::vector<std::size_t>& places, const std::vector<std::size_t>& more) {
  for (const std::size_t i : more) {
    if (places.empty() || places.back() < i) {
      places.push_back(i);
    } else if (const auto at = std::ranges::lower_bound(places, i); *at != i) {
      places.insert(at, i);
    }
  }
}

}  // namespace

Suite::Suite() : Suite(all_checkers()) {}

Suite::Suite(std::vector<std::unique_ptr<Checker>> checkers) : checkers_(std::move(checkers)) {
  auto index = std::make_shared<Interests>();
  for (std::size_t i = 0; i < checkers_.size(); ++i) {
    const auto add_to = [&](Interests::OfNote& wanted_by) {
      wanted_by.checkers.push_back(i);
      if (checkers_[i]->judges_whole_events()) wanted_by.judging.push_back(i);
      if (checkers_[i]->looks_at_nodes()) wanted_by.looking.push_back(i);
    };
    if (checkers_[i]->watches_group_steps()) index->group_steps.push_back(i);
    if (checkers_[i]->watches_servers()) index->servers.push_back(i);
    const NoteSet interests = checkers_[i]->interests();
    const NoteSet of_leaders_only = checkers_[i]->of_leaders_only();
    for (std::size_t kind = 0; kind < kNoteKindsMax; ++kind) {
      if (!interests.has(kind)) continue;
      add_to(index->all[kind]);
      if (!of_leaders_only.has(kind)) add_to(index->in_followers[kind]);
    }
  }
  interests_ = std::move(index);
}

Suite::Suite(const Suite& other)
    : state_(other.state_),
      interests_(other.interests_),
      results_(other.results_),
      findings_(other.findings_),
      review_(other.review_),
      exchanges_(other.exchanges_),
      next_audits_(other.next_audits_),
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

void Suite::start(const world::World& world) {
  for (auto i = static_cast<std::uint32_t>(state_.nodes().size()); i < world.size(); ++i) {
    const world::NodeIndex node(i);
    state_.add_node(node, world.node_id(node), world.kind(node));
    if (dynamic_cast<const fuzz::Fuzzer*>(world.application(node)) != nullptr) state_.add_fuzzer();
  }
  exchanges_.resize(state_.nodes().size());
  next_audits_.resize(state_.nodes().size());
}

// What a topic promises stands in the metadata of the node that tells of its creation.
bool Suite::learn_promise(const world::World& world, world::NodeIndex node, Uuid topic) {
  if (const ForeignServer* foreign = foreign_server_at(world, node)) {
    const std::optional<TopicPromise> promise = foreign->topic(topic);
    if (promise) state_.set_promise(topic, *promise);
    return promise.has_value();
  }
  const auto* server = dynamic_cast<const server::ServerNode*>(world.node(node));
  if (server == nullptr) return false;
  // In ZooKeeper mode brokers learn of a change after its controller, and each at its own time.
  metadata::ImageRef image = state_.has_zookeeper() ? controllers_image(state_, world) : nullptr;
  if (image == nullptr) image = server->image();
  const metadata::Topic* found = image ? image->topic(topic) : nullptr;
  if (found == nullptr) return false;
  const TopicConfig config =
      image->topic_config(server->setup()->config.topic_defaults, found->name);
  std::string entries;
  for (const Properties* level : {&image->config(metadata::ResourceType::kTopic, found->name),
                                  &image->config(metadata::ResourceType::kBroker, "")}) {
    const auto entry = level->find("min.insync.replicas");
    entries += entry == level->end() ? "," : entry->second + ",";
  }
  // The files of servers may differ, and elections follow that of the active controller.
  const auto active = state_.controllers().active();
  const server::ServerNode* elector =
      active ? server_at(world, world::NodeIndex(*active)) : nullptr;
  const bool unclean =
      elector == nullptr || elector == server
          ? config.unclean_leader_election_enable
          : image->topic_config(elector->setup()->config.topic_defaults, found->name)
                .unclean_leader_election_enable;
  state_.set_promise(topic, {config.min_insync_replicas, unclean, found->name, entries});
  return true;
}

// Configs may change while the run goes on. The nodes share their images, so that a comparison of
// two pointers tells most of the time that none did.
void Suite::learn_changed_promises(const world::World& world, world::NodeIndex node) {
  const auto* server = dynamic_cast<const server::ServerNode*>(world.node(node));
  const bool kraft = !state_.has_zookeeper();
  const metadata::ImageRef image = !kraft              ? controllers_image(state_, world)
                                   : server == nullptr ? nullptr
                                                       : server->image();
  if (world.options().foreign == nullptr) {
    if (image == nullptr || (kraft && image->position() <= promised_at_)) return;
    promised_at_ = image->position();
    if (image->configs().same_object(promised_by_)) return;
    promised_by_ = image->configs();
  }
  forget_promises();
}

void Suite::forget_promises() {
  for (const PartitionState& partition : state_.partitions()) {
    if (partition.ref.partition == PartitionIndex(0) && partition.ref != kMetadataPartition &&
        !partition.deleted) {
      promises_due_.insert(partition.ref.topic);
    }
  }
}

void Suite::hear_of_promises(const world::World& world, world::NodeIndex node, const Note& note) {
  if (const auto* created = note.get_if<note::TopicCreated>()) {
    promises_due_.insert(created->topic);
  } else if (note.is<note::ControllerActive>()) {
    forget_promises();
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
  const ForeignServer* foreign = foreign_server_at(world, node);
  if (request.election_type != kUnclean || (image == nullptr && foreign == nullptr)) return;
  if (!request.topic_partitions) {
    for (const PartitionState& partition : state_.partitions()) state_.ask_unclean(partition.index);
    return;
  }
  for (const auto& named : *request.topic_partitions) {
    const metadata::Topic* topic = image == nullptr ? nullptr : image->topic(named.topic);
    for (const PartitionState& partition : state_.partitions()) {
      const bool same = topic != nullptr
                            ? partition.ref.topic == topic->id
                            : foreign != nullptr && partition.promise.name == named.topic;
      if (same && std::ranges::count(named.partitions, partition.ref.partition.value()) > 0)
        state_.ask_unclean(partition.index);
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

// A member that tells its application of a fatal error reads no more, and gives nothing up.
void Suite::hear_of_fatal_error(const world::EventView& event) {
  for (const Action& action : event.effects->actions) {
    const auto* answer = std::get_if<Answer>(&action);
    const CommandResult* result = answer == nullptr ? nullptr : answer->result.get();
    if (result == nullptr || typeid(*result) != typeid(client::PollResult)) continue;
    if (static_cast<const client::PollResult*>(result)->group_error != protocol::ErrorCode::kNone) {
      state_.member_stopped(event.node);
    }
  }
}

void Suite::hear_of_input(const world::World& world, const world::EventView& event) {
  if (const auto* received = std::get_if<Received>(event.input)) {
    const Message& message = *received->frame.body;
    switch (static_cast<protocol::ApiKey>(message.api_key())) {
      case protocol::ApiKey::kElectLeaders:
        if (protocol::is<protocol::ElectLeadersRequest>(message))
          hear_of_election(world, event.node, message);
        return;
      case protocol::ApiKey::kUnregisterBroker:
        if (protocol::is<protocol::UnregisterBrokerRequest>(message)) {
          state_.loss_on({event.number, event.time, event.node},
                         NodeId(protocol::as<protocol::UnregisterBrokerRequest>(message).broker_id),
                         LossEvent::Kind::kUncleanStop,
                         "{} was unregistered, which counts as an unclean stop");
        }
        return;
      case protocol::ApiKey::kDeleteTopics:
        if (protocol::is<protocol::DeleteTopicsRequest>(message))
          state_.removed().hear(protocol::as<protocol::DeleteTopicsRequest>(message));
        return;
      case protocol::ApiKey::kJoinGroup:
        return learn_group_id<protocol::JoinGroupRequest>(state_, message);
      case protocol::ApiKey::kConsumerGroupHeartbeat:
        return learn_group_id<protocol::ConsumerGroupHeartbeatRequest>(state_, message);
      case protocol::ApiKey::kTxnOffsetCommit:
        return learn_group_id<protocol::TxnOffsetCommitRequest>(state_, message);
      case protocol::ApiKey::kOffsetCommit:
        learn_group_id<protocol::OffsetCommitRequest>(state_, message);
        break;
      case protocol::ApiKey::kDeleteRecords:
        break;
      default:
        return;
    }
  } else if (std::get_if<CommandInput>(event.input) == nullptr) {
    return;
  }
  for (const auto& checker : checkers_) {
    checker->on_request({event.number, event.time, event.node}, *event.input);
  }
}

void Suite::hear_of_server_step(const world::World& world, const world::EventView& event) {
  hear_of_input(world, event);
  if (!world.options().security.super_user.empty() && event.input != nullptr &&
      !state_.has_zookeeper()) {
    for (const auto& checker : checkers_) checker->on_secured_step(world, event, findings_);
  }
  if (state_.groups().offsets_topic() && !quorum_memory_.lost()) {
    for (const std::size_t i : interests_->group_steps) {
      checkers_[i]->on_group_step(state_, world, event, findings_);
    }
  }
}

void Suite::watch_server(const world::World& world, const world::EventView& event) {
  exchanges_.hear(state_, world, event, [this](const Exchange& exchange) {
    for (const std::size_t i : interests_->servers) checkers_[i]->on_exchange(exchange, findings_);
  });
  Instant& next_audit = next_audits_[event.node.value()];
  if (event.time < next_audit) return;
  next_audit = event.time + kAuditInterval;
  if (const std::optional<ServerStep> step =
          ServerStep::of(state_, world, {event.number, event.time, event.node, event.node_now})) {
    for (const std::size_t i : interests_->servers)
      checkers_[i]->audit(*step, exchanges_.open_at(event.node), findings_);
  }
}

void Suite::on_event(const world::World& world, const world::EventView& event) {
  const bool of_client = state_.node(event.node).kind == world::NodeKind::kClient;
  if (!of_client) hear_of_server_step(world, event);
  if (!event.effects->notes.empty()) hear_of_notes(world, event);
  if (!of_client && event.input != nullptr && !event.broken && !quorum_memory_.lost())
    watch_server(world, event);
  if (of_client && !state_.groups().all().empty()) hear_of_fatal_error(event);
}

void Suite::hear_of_notes(const world::World& world, const world::EventView& event) {
  constexpr NoteSet kOfPromises =
      NoteSet::of<note::TopicCreated, note::MetadataApplied, note::ControllerActive>();
  const ClusterState::At at{event.number, event.time, event.node, event.node_now};
  const auto learn_due = [&] {
    std::erase_if(promises_due_, [&](Uuid topic) {
      const PartitionState* first = state_.find({topic, PartitionIndex(0)});
      // A broker that lags may still have the name of a deleted topic.
      const bool gone = first != nullptr && first->deleted && !first->promise.name.empty();
      return gone || learn_promise(world, event.node, topic);
    });
  };
  judging_.clear();
  looking_.clear();
  // A controller may elect by a new config before any broker has read it.
  if (state_.has_zookeeper() && state_.node(event.node).controls()) {
    learn_changed_promises(world, event.node);
    learn_due();
  }
  for (const Note& note : event.effects->notes) {
    if (state_.outdated(at, note)) continue;
    if (note.is<note::MemberJoined>()) hear_of_member(world, event.node);
    if (Review::kInterests.has(note.index()) && !quorum_memory_.lost() &&
        Review::is_due(state_, at, note))
      review_.run(checkers_, state_, world, at);
    state_.apply(at, note);
    if (note.is<note::FaultBegan>()) state_.set_rot(event.node, world.rotten(event.node));
    if (const auto* loaded = note.get_if<note::GroupCoordinatorLoaded>())
      state_.follow_load(world, event.node, loaded->partition);
    if (const auto* compacted = note.get_if<note::SegmentCompacted>())
      state_.follow_compaction(world, at, *compacted);
    state_.follow_transactions(world, at, note);
    state_.follow_producers(world, at, note);
    if (RemovedState::kInterests.has(note.index()))
      state_.removed().hear(state_, findings_, at, note);
    if (QuorumMemory::kInterests.has(note.index()) && world.options().foreign == nullptr) {
      if (auto loss = quorum_memory_.hear(state_, at, note)) {
        review_.run(checkers_, state_, world, at);
        findings_.explained(std::move(*loss));
        for (const Property& property : all_properties()) {
          findings_.excuse(property, Excuse::kLostQuorum, {at.event});
        }
      }
    }
    if (quorum_memory_.lost()) continue;
    const Interests::OfNote& wanted_by =
        (told_by_follower(note) ? interests_->in_followers : interests_->all)[note.index()];
    for (const std::size_t i : wanted_by.checkers)
      checkers_[i]->on_note(state_, at, note, findings_);
    add_places(judging_, wanted_by.judging);
    add_places(looking_, wanted_by.looking);
    if (kOfPromises.has(note.index())) hear_of_promises(world, event.node, note);
  }
  // A topic's partitions are told of after the topic.
  if (!promises_due_.empty()) learn_due();
  for (const std::size_t i : judging_) checkers_[i]->after_event(state_, at, findings_);
  for (const std::size_t i : looking_) checkers_[i]->look(state_, world, at, findings_);
}

void Suite::check_fully(const world::World& world, const Moment& moment) {
  if (quorum_memory_.lost()) return;
  for (const auto& checker : checkers_) checker->check_fully(state_, world, moment, findings_);
}

void Suite::at_end(const world::World& world, const Moment& moment) {
  check_fully(world, moment);
  Judged judged = Judged::kServers;
  for (const auto& checker : checkers_) {
    if (!quorum_memory_.lost()) checker->at_end(state_, world, moment, findings_);
    if (!is_of_servers(checker->property())) judged = Judged::kAll;
  }
  review_.add_to(findings_);
  state_.removed().report(state_, findings_);
  results_ = results_of(state_, world, findings_, judged);
}

}  // namespace logarium::checkers
