#include "sim/observers/group_costs.hpp"

#include <algorithm>
#include <iterator>
#include <typeinfo>

#include "engine/base/note_list.hpp"
#include "engine/base/note_set.hpp"
#include "engine/client/client_node.hpp"
#include "engine/client/command.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/protocol/messages/consumer_group_heartbeat.hpp"
#include "engine/protocol/messages/join_group.hpp"
#include "engine/protocol/messages/leave_group.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/group_judgement.hpp"
#include "sim/checkers/liveness.hpp"

namespace logarium::run {
namespace {

using Costs = GroupCosts;

constexpr NoteSet kOfGroups =
    NoteSet::of<note::GroupStateChanged, note::RebalanceStarted, note::RebalanceCompleted,
                note::OffsetCommitted, note::OffsetForgotten, note::MemberJoined,
                note::PartitionAssigned, note::PartitionRevoked, note::PositionReset,
                note::TopicDeleted, note::ReplicaPlaced, note::ProcessEnded, note::BecameLeader,
                note::PartitionCommitted, note::GroupCoordinatorLoaded>();

// Adds up what has passed since the number of partitions without an owner changed last.
void add_up(Costs::Group& group, Instant now) {
  group.partition_time = group.partition_time_at(now);
  group.any_time = group.any_time_at(now);
  group.since = now;
}

void let_go(Costs::Group& group, NodeIndex node, PartitionRef ref, Instant now) {
  if (group.held.erase({node, ref}) == 0) return;
  Costs::Partition& partition = group.partitions.at(ref);
  if (--partition.owners > 0 || !partition.counts) return;
  add_up(group, now);
  ++group.without_owner;
}

void begin_counting(Costs::Group& group, Costs::Partition& partition, Instant now) {
  if (std::exchange(partition.counts, true) || partition.owners > 0) return;
  add_up(group, now);
  ++group.without_owner;
}

// Nobody is to have the partition any more.
void stop_counting(Costs::Group& group, Costs::Partition& partition, Instant now) {
  if (partition.counts && partition.owners == 0) {
    add_up(group, now);
    --group.without_owner;
  }
  partition.counts = false;
}

// Records of the partition that are committed and lie at or above the offset.
std::int64_t records_from(const checkers::ClusterState& state, PartitionRef ref, Offset offset) {
  const checkers::PartitionState* partition = state.find(ref);
  if (partition == nullptr) return 0;
  return std::max<std::int64_t>(partition->ghost_end - offset, 0);
}

// The group of a simulated member that calls subscribe() in this event.
std::optional<GroupRef> subscribing_group(const world::World& world,
                                          const world::EventView& event) {
  const auto* input = std::get_if<CommandInput>(event.input);
  if (input == nullptr || world.application(event.node) == nullptr ||
      static_cast<const client::ClientCommand&>(*input->command).kind !=
          client::CommandKind::kSubscribe)
    return std::nullopt;
  const auto* setup = dynamic_cast<const client::ClientSetup*>(world.setup(event.node).get());
  const auto* config = setup == nullptr ? nullptr : std::get_if<ConsumerConfig>(&setup->config);
  return config == nullptr ? std::nullopt : std::optional(group_ref(config->group_id));
}

// A simulated application stops when a poll returns a fatal error.
bool stops_member(const world::EventView& event) {
  return std::ranges::any_of(event.effects->actions, [](const Action& action) {
    const auto* answer = std::get_if<Answer>(&action);
    const CommandResult* result = answer == nullptr ? nullptr : answer->result.get();
    return result != nullptr && typeid(*result) == typeid(client::PollResult) &&
           static_cast<const client::PollResult*>(result)->group_error !=
               protocol::ErrorCode::kNone;
  });
}

}  // namespace

std::int64_t GroupCosts::Group::moved() const {
  std::int64_t sum = 0;
  for (const Rebalance& one : rebalances.all()) sum += one.moved;
  return sum;
}

struct GroupCosts::Folder {
  GroupCosts& self;
  const checkers::ClusterState& state;
  const world::EventView& event;
  const Subscribed& subscribed;

  // Another broker may believe that it still coordinates the group.
  [[nodiscard]] bool coordinates(GroupRef group) const {
    const checkers::GroupState* known = state.groups().find(group);
    return known == nullptr || checkers::coordinates(state, *known, event.node);
  }
  [[nodiscard]] Group& group(GroupRef ref) const {
    const auto [at, fresh] = self.groups_.try_emplace(ref);
    if (fresh) at->second.since = event.time;
    return at->second;
  }

  [[nodiscard]] Rebalances::At at() const { return {event.number, event.time}; }

  void operator()(const note::RebalanceStarted& n) const {
    if (!coordinates(n.group)) return;
    if (puts_out(n.reason)) self.put_out(n.member, event.time);
    group(n.group).rebalances.apply(at(), n);
    for (auto& [ref, partition] : group(n.group).partitions) partition.deleted.reset();
    count_partitions(group(n.group), subscribed(n.group));
  }
  void operator()(const note::RebalanceCompleted& n) const {
    if (!coordinates(n.group)) return;
    Group& of = group(n.group);
    of.rebalances.apply(at(), n);
    const std::set<Uuid> topics = subscribed(n.group);
    for (auto& [ref, partition] : of.partitions) {
      const bool unwanted =
          partition.counts && partition.owners == 0 && !topics.contains(ref.topic);
      if (unwanted) stop_counting(of, partition, event.time);
    }
    count_partitions(of, topics);
  }
  // A partition needs an owner even if no member ever receives it.
  void count_partitions(Group& of, const std::set<Uuid>& topics) const {
    std::set<std::pair<std::string_view, PartitionIndex>> owned;
    for (const auto& [member, ref] : of.held_by_name) {
      if (const auto* former = state.find(ref)) owned.emplace(former->promise.name, ref.partition);
    }
    for (const Uuid topic : topics) {
      for (PartitionRef ref{topic, PartitionIndex(0)};; ref.partition = ref.partition.next()) {
        const checkers::PartitionState* partition = state.find(ref);
        if (partition == nullptr || partition->deleted || partition->replicas.empty()) break;
        if (!owned.contains({partition->promise.name, ref.partition}))
          begin_counting(of, of.partitions[ref], event.time);
      }
    }
  }
  void operator()(const note::GroupStateChanged& n) const {
    if (coordinates(n.group)) group(n.group).rebalances.apply(at(), n);
  }

  void operator()(const note::OffsetCommitted& n) const {
    move_offset(group(n.group), n.partition, n.offset);
  }
  void operator()(const note::OffsetForgotten& n) const {
    Group& of = group(n.group);
    if (const auto own = of.partitions.find(n.partition); n.cause == note::ForgetCause::kDeleted &&
                                                          own != of.partitions.end() &&
                                                          own->second.committed)
      own->second.deleted = own->second.committed;
    if (n.cause != note::ForgetCause::kExpired || self.deleted_.contains(n.partition.topic))
      return move_offset(of, n.partition, std::nullopt);
    move_offset(of, n.partition, of.partitions[n.partition].committed);
    of.partitions[n.partition].expired = true;
  }
  // The new coordinator may lack the last commits.
  void operator()(const note::GroupCoordinatorLoaded&) const {
    for (const checkers::GroupState& known : state.groups().all()) {
      for (const checkers::GroupPartition& one : known.partitions) {
        if (one.last_written && one.loaded && one.loaded != one.last_written->offset)
          move_offset(group(known.ref), one.ref,
                      one.committed().value_or(state.find(one.ref)->ghost_start));
      }
    }
  }
  // While the committed offset stands a lag only grows, so it is greatest just before a change.
  void move_offset(Group& of, PartitionRef ref, std::optional<Offset> to) const {
    if (self.deleted_.contains(ref.topic)) return;
    const std::optional<Offset> from = std::exchange(of.partitions[ref].committed, to);
    if (Partition& own = of.partitions[ref]; to && !std::exchange(own.ever_committed, true)) {
      if (!from) own.first_commit = event.time;
      own.end_at_first_commit = records_from(state, ref, Offset(0));
    }
    of.partitions[ref].expired = false;
    const std::int64_t lag = from ? records_from(state, ref, *from) : 0;
    if (lag > of.lag.records) of.lag = {lag, ref};
  }
  void operator()(const note::BecameLeader& n) const { measure_before_loss(n.partition); }
  void operator()(const note::PartitionCommitted& n) const { measure_before_loss(n.partition); }
  void measure_before_loss(PartitionRef ref) const {
    const checkers::PartitionState* partition = state.find(ref);
    if (partition == nullptr || partition->cuts.empty() ||
        partition->cuts.back().event != event.number)
      return;
    for (auto& [id, of] : self.groups_) {
      const auto own = of.partitions.find(ref);
      if (own == of.partitions.end() || !own->second.committed || own->second.expired) continue;
      const std::int64_t lag = partition->cuts.back().to - *own->second.committed;
      if (lag > of.lag.records) of.lag = {lag, ref};
    }
  }
  // Where a member begins when nothing is committed yet.
  void operator()(const note::PositionReset& n) const {
    const auto member = self.members_.find(event.node);
    if (member == self.members_.end() || self.deleted_.contains(n.partition.topic)) return;
    Partition& partition = group(member->second.group).partitions[n.partition];
    if (partition.expired) move_offset(group(member->second.group), n.partition, n.to);
    if (!partition.committed) partition.committed = n.to;
  }

  void operator()(const note::MemberJoined& n) const {
    self.members_[event.node] = {n.group, n.member};
    self.nodes_.try_emplace(n.member, event.node, event.time).first->second.first = event.node;
  }
  void operator()(const note::PartitionAssigned& n) const {
    if (self.deleted_.contains(n.partition.topic)) return;
    Group& of = group(n.group);
    if (!of.held.emplace(event.node, n.partition).second) return;
    Partition& partition = of.partitions[n.partition];
    if (partition.counts && partition.owners == 0) {
      add_up(of, event.time);
      --of.without_owner;
    }
    // A member keeps its partitions by name when their topic is re-created with fewer.
    const checkers::PartitionState* known = state.find(n.partition);
    partition.counts = partition.counts || (known != nullptr && known->exists());
    ++partition.owners;
    if (partition.first_assignment == kNever && known != nullptr) {
      partition.first_assignment = event.time;
      partition.end_at_first_assignment = known->ghost_end;
    }
    if (partition.last && partition.last != event.node) {
      if (Rebalance* one = of.rebalances.that_gave(n.generation)) ++one->moved;
    }
    partition.last = event.node;
  }
  void operator()(const note::PartitionRevoked& n) const {
    let_go(group(n.group), event.node, n.partition, event.time);
    if (group(n.group).held_by_name.erase({event.node, n.partition}) > 0)
      self.has_new_partitions_ = true;
  }
  // A new partition has no owner until the group notices it.
  void operator()(const note::ReplicaPlaced& n) const {
    if (self.placed_.insert(n.partition).second) self.has_new_partitions_ = true;
  }
  void operator()(const note::ProcessEnded&) const { self.let_go_all(event.node, event.time); }
  void operator()(const note::TopicDeleted& n) const {
    if (self.deleted_.contains(n.topic)) return;
    for (auto& [ref, of] : self.groups_) {
      const auto is_deleted = [&n](const auto& one) { return one.second.topic == n.topic; };
      std::ranges::copy_if(of.held, std::inserter(of.held_by_name, of.held_by_name.end()),
                           is_deleted);
      std::erase_if(of.held, is_deleted);
      const auto first = of.partitions.lower_bound({n.topic, PartitionIndex(0)});
      auto last = first;
      for (; last != of.partitions.end() && last->first.topic == n.topic; ++last) {
        stop_counting(of, last->second, event.time);
        move_offset(of, last->first, std::nullopt);
      }
      of.partitions.erase(first, last);
    }
    self.deleted_.insert(n.topic);
  }
  template <class Other>
  void operator()(const Other&) const {}
};

void GroupCosts::on_event(const world::World& world, const checkers::ClusterState& state,
                          const world::EventView& event, const Subscribed& subscribed,
                          std::size_t unnamed) {
  const auto* received = std::get_if<Received>(event.input);
  if (received != nullptr && received->frame.body) on_request(world, event, received->frame);
  const Folder folder{*this, state, event, subscribed};
  // A new topic is known by its name one event later at the earliest.
  const bool named = std::exchange(unnamed_, unnamed) > unnamed;
  if (std::exchange(has_new_partitions_, false) || named) {
    for (auto& [ref, group] : groups_) folder.count_partitions(group, subscribed(ref));
  }
  if (const std::optional<GroupRef> ref = subscribing_group(world, event);
      ref && groups_.contains(*ref))
    folder.count_partitions(groups_.at(*ref), subscribed(*ref));
  for (const Note& note : event.effects->notes) {
    if (kOfGroups.has(note.index())) visit_note(folder, note);
  }
  if (!members_.empty() && stops_member(event)) let_go_all(event.node, event.time);
}

// While a group assembles, no note tells of the members that join, and a LeaveGroup has only one.
void GroupCosts::on_request(const world::World& world, const world::EventView& event,
                            const Frame& frame) {
  using namespace protocol;
  const Message& request = *frame.body;
  const auto api = static_cast<ApiKey>(request.api_key());
  const auto introduce = [&](const std::string& id) {
    const NodeIndex client(event.origin.node);
    if (id.empty() || !nodes_.try_emplace(member_ref(id), client, event.time).second) return;
    if (frame.client_id) client_ids_[client] = *frame.client_id;
  };
  if (api == ApiKey::kLeaveGroup && is<LeaveGroupRequest>(request)) {
    for (const auto& member : as<LeaveGroupRequest>(request).members)
      put_out(member_ref(member.member_id), event.time);
  } else if (api == ApiKey::kConsumerGroupHeartbeat && is<ConsumerGroupHeartbeatRequest>(request)) {
    introduce(as<ConsumerGroupHeartbeatRequest>(request).member_id);
  } else if (api == ApiKey::kJoinGroup && is<JoinGroupRequest>(request)) {
    const auto& join = as<JoinGroupRequest>(request);
    if (!join.member_id.empty() || !join.group_instance_id) return introduce(join.member_id);
    // A static member learns its id only when the group has assembled.
    const server::ServerNode* server = checkers::server_at(world, event.node);
    if (server == nullptr || server->groups() == nullptr || !frame.client_id) return;
    for (const auto& one : server->groups()->members_of(*frame.client_id)) introduce(one.member);
  }
}

// A process that is another member by now keeps what it has.
void GroupCosts::put_out(MemberRef member, Instant now) {
  const std::optional<NodeIndex> node = node_of(member);
  if (node && members_.contains(*node) && members_.at(*node).id == member) let_go_all(*node, now);
}

void GroupCosts::let_go_all(NodeIndex node, Instant now) {
  const auto member = members_.find(node);
  if (member == members_.end()) return;
  const auto found = groups_.find(member->second.group);
  if (found == groups_.end()) return;
  Group& group = found->second;
  if (std::erase_if(group.held_by_name, [node](const auto& one) { return one.first == node; }) > 0)
    has_new_partitions_ = true;
  for (auto at = group.held.lower_bound({node, PartitionRef{}});
       at != group.held.end() && at->first == node;) {
    const PartitionRef partition = at->second;
    ++at;
    let_go(group, node, partition, now);
  }
}

std::optional<NodeIndex> GroupCosts::node_of(MemberRef member, Instant by) const {
  const auto found = nodes_.find(member);
  if (found == nodes_.end() || found->second.second > by) return std::nullopt;
  return found->second.first;
}

std::map<GroupRef, GroupCosts::Lag> GroupCosts::greatest_lags(
    const checkers::ClusterState& state, const history::History& history) const {
  std::map<GroupRef, Lag> greatest;
  const auto add = [&](GroupRef of, PartitionRef ref, Offset from) {
    const std::int64_t lag = records_from(state, ref, from);
    if (lag > greatest[of].records) greatest[of] = {lag, ref};
  };
  for (const auto& [of, group] : groups_) {
    greatest[of] = group.lag;
    for (const auto& [ref, partition] : group.partitions) {
      if (partition.committed && !partition.expired) add(of, ref, *partition.committed);
    }
  }
  for (const auto& [ref, partition] : history.partitions()) {
    for (const auto& [id, reading] : partition.readings) {
      const history::Reader& reader = history.readers()[id];
      if (!reader.reads_for_group(partition.topic)) continue;
      const GroupRef of = group_ref(reader.group);
      const auto* known = groups_.contains(of) ? &groups_.at(of).partitions : nullptr;
      const Partition* own = known != nullptr && known->contains(ref) ? &known->at(ref) : nullptr;
      if (own != nullptr && own->expired && own->committed && reading.wanted)
        add(of, ref, *own->committed);
      // Records were removed while it waited for its first position.
      if (!reading.jumps.empty() && reading.jumps.front().why == history::Skip::kOutOfRange &&
          reading.jumps.front().to == reading.first_position) {
        const std::int64_t end = own != nullptr && own->ever_committed ? own->end_at_first_commit
                                                                       : partition.end.value();
        const std::int64_t lag = (partition.deleted ? reading.first_position.value() : end) -
                                 reading.jumps.front().from.value();
        if (lag > greatest[of].records) greatest[of] = {lag, ref};
      }
      const bool wanted = reading.wanted || (reading.wanted_to_the_end && !reading.committed &&
                                             reading.positioned_at >= partition.deleted_at);
      if (own != nullptr && own->first_commit != kNever) {
        const std::int64_t lag = own->end_at_first_commit - reading.first_position.value();
        if (reading.positioned_at <= own->first_commit && lag > greatest[of].records)
          greatest[of] = {lag, ref};
      } else if ((own == nullptr || !own->committed) && (wanted || !reader.joins)) {
        // A real consumer's only commit may have been in a transaction that was aborted.
        if (reading.committed && reader.commit_topics.empty()) continue;
        add(of, ref, reading.start.value_or(state.find(ref)->ghost_start));
      }
    }
  }
  return greatest;
}

}  // namespace logarium::run
