// Property G12. G2 finds a missed rebalance only if no other one follows it, and under chaos one
// mostly does. So the coordinator's state is read right after the requests that must change it.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "engine/base/note_group.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/metadata/image.hpp"
#include "engine/protocol/consumer_protocol.hpp"
#include "engine/protocol/messages/leave_group.hpp"
#include "engine/protocol/messages/txn_offset_commit.hpp"
#include "engine/protocol/topic_lists.hpp"
#include "engine/replica/partition.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/group_judgement.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/checkers/member_exchange.hpp"
#include "sim/checkers/member_steps.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

class GroupMembership final : public CheckerOf<GroupMembership> {
 public:
  [[nodiscard]] Property property() const override { return kMembershipFollowed; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::GroupCoordinatorLoaded>();
  }
  void on_note(const ClusterState&, const ClusterState::At& at, const Note&, Findings&) override {
    Known& known = coordinators_[at.node];
    known = {.assignments = std::move(known.assignments), .steps = std::move(known.steps)};
  }
  [[nodiscard]] bool watches_group_steps() const override { return true; }
  void on_group_step(const ClusterState&, const world::World& world, const world::EventView& event,
                     Findings&) override {
    if (std::get_if<Started>(event.input) != nullptr) coordinators_.erase(event.node);
    const auto* received = std::get_if<Received>(event.input);
    if (received == nullptr) return;
    const auto api = static_cast<protocol::ApiKey>(received->frame.body->api_key());
    if (api != protocol::ApiKey::kJoinGroup && api != protocol::ApiKey::kSyncGroup &&
        api != protocol::ApiKey::kConsumerGroupHeartbeat)
      return;
    const server::ServerNode* server = server_at(world, event.node);
    if (server == nullptr || !server->has_queued_requests(received->connection)) return;
    if (api == protocol::ApiKey::kSyncGroup) {
      const auto& sync = protocol::as<protocol::SyncGroupRequest>(*received->frame.body);
      queued_syncs_.emplace(sync.group_id, sync.generation_id);
      return;
    }
    coordinators_[event.node].steps.request_queued(received->connection);
    if (api != protocol::ApiKey::kJoinGroup) return;
    const auto& join = protocol::as<protocol::JoinGroupRequest>(*received->frame.body);
    queued_joins_.emplace(join.group_id, join.group_instance_id.value_or(join.member_id));
  }
  void on_exchange(const Exchange& e, Findings& findings) override {
    using namespace protocol;
    const ApiKey api = e.request.api();
    const bool answered_at_once = e.is_immediate() && e.response != nullptr;
    if (api == ApiKey::kJoinGroup) {
      const auto& join = e.asked<JoinGroupRequest>();
      Known& known = coordinators_[e.at.node];
      if (!join.group_instance_id && !known.static_members.empty() &&
          known.static_members.contains({join.group_id, join.member_id}))
        known.joined_as_dynamic.emplace(join.group_id, join.member_id);
      const auto* group = group_with_member(e, join);
      if (auto wrong = known.steps.classic_member_joins(e, group))
        tell(property(), e.state, group_ref(join.group_id), e.at, findings, *std::move(wrong));
      if (answered_at_once && acknowledges(as<JoinGroupResponse>(*e.response)))
        check_join(e, findings);
      check_leader(e, findings);
      if (e.response != nullptr) check_protocol(e, findings);
    } else if (api == ApiKey::kConsumerGroupHeartbeat) {
      check_step(e, findings);
      if (answered_at_once && acknowledges(as<ConsumerGroupHeartbeatResponse>(*e.response))) {
        check_subscription(e, findings);
        check_target(e, findings);
      }
    } else if (api == ApiKey::kHeartbeat) {
      check_sender<HeartbeatResponse>(e, &HeartbeatRequest::generation_id, findings);
      if (answered_at_once && acknowledges(as<HeartbeatResponse>(*e.response)))
        check_coordinates(e, findings);
    } else if (api == ApiKey::kLeaveGroup) {
      check_leave(e, findings);
    } else if (api == ApiKey::kSyncGroup) {
      check_sender<SyncGroupResponse>(e, &SyncGroupRequest::generation_id, findings);
      check_assignments(e, findings);
      if (answered_at_once) check_refused_sync(e, findings);
    } else if (api == ApiKey::kOffsetCommit) {
      check_sender<OffsetCommitResponse>(e, &OffsetCommitRequest::generation_id_or_member_epoch,
                                         findings);
      if (answered_at_once) check_last_commit(e, findings);
    } else if (api == ApiKey::kTxnOffsetCommit) {
      check_sender<TxnOffsetCommitResponse>(e, &TxnOffsetCommitRequest::generation_id, findings);
    }
  }
  void audit(const ServerStep& step, const OpenRequests& open, Findings& findings) override {
    if (step.server.groups() == nullptr) return;
    Known& known = coordinators_[step.at.node];
    const Sizes before = std::exchange(known.sizes, {});
    const Revocations revoking = std::exchange(known.revocations, {});
    const MemberIds were_static = std::exchange(known.static_members, {});
    known.targets_checked.clear();
    if (open.empty()) known.from_outsiders.clear();
    for (const auto& [index, shard] : step.server.groups()->shards()) {
      if (shard.loading()) continue;
      for (const auto& [id, group] : shard.consumers()) {
        // It keeps both numbers if it becomes a classic group.
        known.sizes[{group.number(), group.epoch()}] = group.members().size();
        check_reconciled(step, group, findings);
        for (const auto& [name, member] : group.members()) {
          check_timer(step, id, member.session, "session", findings);
          if (member.is_classic())
            check_static(step, id, name, member.about.instance_id.has_value(), were_static,
                         findings);
          if (member.is_classic() || member.reading.state != group::MemberState::kUnrevoked)
            continue;
          check_timer(step, id, member.task, "revocation", findings);
          check_revocation(step, group, member, revoking, findings);
        }
      }
      for (const auto& [id, group] : shard.groups()) {
        using State = group::Group::State;
        for (const auto& [number, member] : group.members().all()) {
          check_static(step, id, member.id, member.instance_id.has_value(), were_static, findings);
          if (!member.join && !member.sync)
            check_timer(step, id, member.session, "session", findings);
          if (member.sync) check_held_sync(step, group, findings);
        }
        const std::pair key(group.number(), group.generation());
        // Only a group that had no members waits for further ones.
        if (group.state() == State::kPreparingRebalance && before.contains(key)) {
          known.sizes[key] = before.at(key);
          check_incomplete(step, group, findings);
        }
        if (group.state() != State::kCompletingRebalance && group.state() != State::kStable)
          continue;
        const std::size_t size = known.sizes[key] = group.members().size();
        findings.checked(kMembershipFollowed);
        if (!before.contains(key)) check_subscribed(step, group, findings);
        if (!before.contains(key) || before.at(key) <= size) continue;
        report(findings, step.at,
               {fmt::format("group {} lost a member without a rebalance", id),
                fmt::format("{} members in generation {}", before.at(key), key.second),
                fmt::format("{} members", size)});
      }
    }
  }

 private:
  using Sizes =
      std::map<std::pair<group::GroupNumber, std::int32_t>, std::size_t>;  // by generation
  struct Revocation {
    std::int32_t group_epoch = 0, target_epoch = 0;
    group::Reading reading;
    group::MemberValue about;
    Instant deadline;
  };
  using Revocations =
      std::map<std::pair<group::GroupNumber, group::ConsumerMember::Number>, Revocation>;
  using MemberIds = std::set<std::pair<std::string, std::string>>;  // by group and member id
  struct Joins {
    group::GroupNumber number;
    std::int32_t generation = -1;  // the last one that began
    std::size_t size = 0;          // its members
    std::set<std::string> names;   // member ids and instance ids in JoinGroups since
  };
  struct Assignments {
    std::pair<group::GroupNumber, std::int32_t> generation;
    std::vector<std::map<group::Members::Number, Bytes>> sent = {};  // by each leader's SyncGroup
  };
  struct Known {
    Revocations revocations = {};      // at the coordinator's last audit
    Sizes sizes = {};                  // the same
    MemberIds static_members = {};     // the same
    MemberIds joined_as_dynamic = {};  // perhaps with the id of a static member that has left
    std::set<GroupRef> targets_checked = {};         // since then
    std::set<std::uint64_t> from_outsiders = {};     // requests, by the events of their arrival
    std::map<std::string, Joins> joins = {};         // by group
    std::map<std::string, Assignments> assignments;  // the same
    MemberSteps steps;
  };

  // A member that sends its heartbeats to the wrong broker must learn that, or it times out.
  void check_coordinates(const Exchange& e, Findings& findings) const {
    const std::string& id = e.asked<protocol::HeartbeatRequest>().group_id;
    const replica::Partition* home = e.home(group::kOffsetsTopic, id);
    if (home == nullptr || e.server.groups() == nullptr ||
        e.server.groups()->shards().contains(home->index()))
      return;
    report(findings, e.at,
           {fmt::format("a broker that does not coordinate group {} accepted a Heartbeat", id),
            "NOT_COORDINATOR", "success"});
  }

  // A member without its timer does harm only if it goes silent before its next heartbeat.
  void check_timer(const ServerStep& step, const std::string& group, TimerHandle timer,
                   std::string_view what, Findings& findings) const {
    if (step.server.timers().armed(timer)) return;
    report(findings, step.at,
           {fmt::format("group {} would wait for a silent member for ever", group),
            fmt::format("a timeout for the member's {}", what), "no timer"});
  }

  void check_held_sync(const ServerStep& step, const group::Group& group,
                       Findings& findings) const {
    if (group.state() == group::Group::State::kCompletingRebalance) return;
    report(
        findings, step.at,
        {fmt::format("group {} holds a SyncGroup although no assignment is on its way", group.id()),
         "a response when the group leaves CompletingRebalance", "a member that still waits"});
  }

  // If a full group rejects the last member that it waited for, Kafka waits for the rebalance
  // timeout.
  void check_incomplete(const ServerStep& step, const group::Group& group,
                        Findings& findings) const {
    if (group.members().empty() || !group.members().all_joined() ||
        std::ssize(group.members().all()) >= step.server.setup()->config.broker.group_max_size)
      return;
    report(findings, step.at,
           {fmt::format("group {} goes on waiting although all members have joined", group.id()),
            "a new generation", "PreparingRebalance"});
  }

  // A member commits before it joins again, or its successor repeats its work.
  void check_last_commit(const Exchange& e, Findings& findings) const {
    const std::string& id = e.asked<protocol::OffsetCommitRequest>().group_id;
    for (const auto& topic : protocol::as<protocol::OffsetCommitResponse>(*e.response).topics) {
      if (topic.partitions.empty() ||
          topic.partitions.front().error_code != protocol::ErrorCode::kRebalanceInProgress)
        continue;
      const group::Shard* shard = shard_of(e, id);
      if (shard == nullptr || !shard->groups().contains(id) ||
          shard->groups().at(id).state() == group::Group::State::kCompletingRebalance)
        return;
      return report(findings, e.at,
                    {fmt::format("group {} refused a commit in its current generation", id),
                     "success, except in CompletingRebalance", "REBALANCE_IN_PROGRESS"});
    }
  }

  // A classic member stays static when its group changes to the other protocol.
  void check_static(const ServerStep& step, const std::string& group, const std::string& member,
                    bool is_static, const MemberIds& before, Findings& findings) {
    Known& known = coordinators_[step.at.node];
    if (is_static) {
      known.static_members.emplace(group, member);
    } else if (!before.empty() && before.contains({group, member}) &&
               !known.joined_as_dynamic.contains({group, member})) {
      report(findings, step.at,
             {fmt::format("group {} lost the instance id of a member", group), "a static member",
              "a dynamic member with the same member id"});
    }
  }

  // While nothing changes, a member gets no more time to give its partitions up.
  void check_revocation(const ServerStep& step, const group::ConsumerGroup& group,
                        const group::ConsumerMember& member, const Revocations& before,
                        Findings& findings) {
    const std::pair key(group.number(), member.number);
    const Revocation& now = coordinators_[step.at.node].revocations[key] = {
        group.epoch(), group.target_epoch(), member.reading, member.about,
        step.server.timers().deadline(member.task)};
    const auto found = before.find(key);
    if (found == before.end()) return;
    const Revocation& then = found->second;
    if (std::tie(then.group_epoch, then.target_epoch, then.reading, then.about) !=
            std::tie(now.group_epoch, now.target_epoch, now.reading, now.about) ||
        then.deadline <= step.at.clocks.monotonic || now.deadline <= then.deadline)
      return;
    report(findings, step.at,
           {fmt::format("group {} keeps waiting for a member that does not revoke", group.id()),
            "one rebalance timeout for a revocation",
            fmt::format("{} more", to_string(now.deadline - then.deadline))});
  }

  static void check_reconciled(const ServerStep& step, const group::ConsumerGroup& group,
                               Findings& findings) {
    if (group.state() != group::ConsumerGroup::State::kStable) return;
    for (const auto& [id, member] : group.members()) {
      if (member.reading.epoch != group.target_epoch() || member.reading.assigned == member.target)
        continue;
      if (lacks_lost_records(kMembershipFollowed, step.state, group.id(), step.at.event, findings))
        return;
      return tell(
          kMembershipFollowed, step.state, group.ref(), step.at, findings,
          {fmt::format("group {} is stable, but a member lacks its target assignment", group.id()),
           fmt::format("its target of {} partitions", member.target.size()),
           fmt::format("{} assigned partitions", member.reading.assigned.size())});
    }
  }

  // A static member may return with other topics, and causes no rebalance.
  void check_subscribed(const ServerStep& step, const group::Group& group,
                        Findings& findings) const {
    if (!group.is_of_consumers() || !group.protocol()) return;
    for (const auto& [number, member] : group.members().all()) {
      const auto told = protocol::decode_subscription(member.metadata(*group.protocol()));
      if (!told || member.instance_id) continue;
      const auto is_known = [&group](const std::string& topic) { return group.subscribes(topic); };
      if (std::ranges::all_of(told.value().topics, is_known)) continue;
      return report(findings, step.at,
                    {fmt::format("group {} does not know all topics of a member", group.id()),
                     "the offsets of its topics are kept", "they may expire or be deleted"});
    }
  }

  // Null unless the server coordinates such a KIP-848 group with this member.
  static const group::ConsumerGroup* group_with_member(const Exchange& e, const auto& request) {
    const group::Shard* shard = shard_of(e, request.group_id);
    if (shard == nullptr || !shard->consumers().contains(request.group_id)) return nullptr;
    const group::ConsumerGroup& group = shard->consumers().at(request.group_id);
    return group.members().contains(request.member_id) ? &group : nullptr;
  }

  void check_step(const Exchange& e, Findings& findings) {
    const auto* group = group_with_member(e, e.asked<protocol::ConsumerGroupHeartbeatRequest>());
    if (group == nullptr) return;
    // A downgrade may keep the generation, and encodes the assignments again.
    coordinators_[e.at.node].assignments.erase(group->id());
    MemberSteps& steps = coordinators_[e.at.node].steps;
    if (auto wrong = e.response == nullptr ? steps.arrived(e, *group) : steps.answered(e, *group))
      tell(property(), e.state, group->ref(), e.at, findings, *std::move(wrong));
  }

  void check_join(const Exchange& e, Findings& findings) const {
    const auto& request = e.asked<protocol::JoinGroupRequest>();
    const group::Shard* shard = shard_of(e, request.group_id);
    if (shard == nullptr || !shard->groups().contains(request.group_id)) return;
    const group::Members& members = shard->groups().at(request.group_id).members();
    const auto number = members.find(request.member_id);
    if (!number) return;
    findings.checked(kMembershipFollowed);
    const auto same = [](const auto& a, const auto& b) {
      return a.name == b.name && a.metadata == b.metadata;
    };
    if (std::ranges::equal(members.at(*number).protocols, request.protocols, same)) return;
    report(findings, e.at,
           {fmt::format("group {} accepted a JoinGroup and ignored its subscription",
                        request.group_id),
            "a rebalance with the new subscription", "the member's former subscription"});
  }

  void check_protocol(const Exchange& e, Findings& findings) const {
    const auto& request = e.asked<protocol::JoinGroupRequest>();
    const auto& told = protocol::as<protocol::JoinGroupResponse>(*e.response);
    const auto is_selected = [&told](const auto& one) { return one.name == told.protocol_name; };
    if (!acknowledges(told) || std::ranges::any_of(request.protocols, is_selected)) return;
    report(findings, e.at,
           {fmt::format("group {} selected a protocol that a member lacks", request.group_id),
            "a protocol of the member's JoinGroup", told.protocol_name.value_or("none")});
  }

  // A member that the leader leaves out gets an empty assignment. A leader may send several.
  void check_assignments(const Exchange& e, Findings& findings) {
    using State = group::Group::State;
    const auto& request = e.asked<protocol::SyncGroupRequest>();
    const group::Shard* shard = shard_of(e, request.group_id);
    if (shard == nullptr || !shard->groups().contains(request.group_id)) return;
    const group::Group& group = shard->groups().at(request.group_id);
    if (request.generation_id != group.generation()) return;
    if (queued_syncs_.contains({group.id(), group.generation()})) return;
    Assignments& known = coordinators_[e.at.node].assignments[group.id()];
    const std::pair generation(group.number(), group.generation());
    if (known.generation != generation) known = {generation};
    if (known.sent.empty() && group.state() != State::kCompletingRebalance) return;
    if (e.response == nullptr) {
      if (request.member_id != group.members().leader_id()) return;
      auto& parts = known.sent.emplace_back();
      for (const auto& part : request.assignments) {
        if (const auto number = group.members().find(part.member_id))
          parts[*number] = part.assignment;
      }
      return;
    }
    const auto& told = protocol::as<protocol::SyncGroupResponse>(*e.response);
    const auto matches = [&](const auto& parts) {
      return std::ranges::all_of(group.members().all(), [&](const auto& one) {
        const auto& [number, member] = one;
        const Bytes& has = member.id == request.member_id ? told.assignment : member.assignment;
        return has == (parts.contains(number) ? parts.at(number) : Bytes());
      });
    };
    if (!acknowledges(told) || group.state() != State::kStable ||
        std::ranges::any_of(known.sent, matches))
      return;
    report(findings, e.at,
           {fmt::format("group {} has an assignment that its leader did not send", group.id()),
            fmt::format("the leader's assignment for generation {}", group.generation()),
            "another assignment for one of its members"});
  }

  // Only SyncGroup shows a classic member of a KIP-848 group which partitions it must revoke.
  void check_refused_sync(const Exchange& e, Findings& findings) const {
    const auto& request = e.asked<protocol::SyncGroupRequest>();
    const group::ConsumerGroup* group = group_with_member(e, request);
    const auto error = protocol::as<protocol::SyncGroupResponse>(*e.response).error_code;
    if (group == nullptr || error != protocol::ErrorCode::kRebalanceInProgress ||
        group->members().at(request.member_id).reading.state != group::MemberState::kUnrevoked)
      return;
    report(findings, e.at,
           {fmt::format("group {} refused the SyncGroup of a member that must revoke", group->id()),
            "the partitions that the member keeps", "REBALANCE_IN_PROGRESS"});
  }

  // An absent static member stays in its group, but cannot assign the partitions.
  void check_leader(const Exchange& e, Findings& findings) {
    const auto& request = e.asked<protocol::JoinGroupRequest>();
    const group::Shard* shard = shard_of(e, request.group_id);
    if (shard == nullptr || !shard->groups().contains(request.group_id)) return;
    const group::Group& group = shard->groups().at(request.group_id);
    Joins& joins = coordinators_[e.at.node].joins[request.group_id];
    if (e.response == nullptr) {
      joins.names.insert(request.member_id);
      if (request.group_instance_id) joins.names.insert(*request.group_instance_id);
      return;
    }
    const auto& told = protocol::as<protocol::JoinGroupResponse>(*e.response);
    if (!acknowledges(told) || group.state() != group::Group::State::kCompletingRebalance ||
        told.generation_id != group.generation() ||
        (joins.number == group.number() && joins.generation == told.generation_id))
      return;
    const Joins before =
        std::exchange(joins, {group.number(), told.generation_id, group.members().size(), {}});
    const auto leader = group.members().find(told.leader);
    if (!leader || before.number != group.number() || before.generation < 0) return;
    const auto has_joined = [&](const std::string& name) {
      return before.names.contains(name) || queued_joins_.contains({group.id(), name});
    };
    const std::optional<std::string>& instance = group.members().at(*leader).instance_id;
    if (instance && !has_joined(*instance) && !has_joined(told.leader))
      report(findings, e.at,
             {fmt::format("group {} began a generation with an absent leader", group.id()),
              "a leader that has sent JoinGroup", "the static member " + *instance});
  }

  void check_leave(const Exchange& e, Findings& findings) {
    using State = group::Group::State;
    const std::string& id = e.asked<protocol::LeaveGroupRequest>().group_id;
    const group::Shard* shard = shard_of(e, id);
    if (shard == nullptr || !shard->groups().contains(id)) return;
    const group::Group& group = shard->groups().at(id);
    const Joins& began = coordinators_[e.at.node].joins[id];
    if ((group.state() == State::kStable || group.state() == State::kCompletingRebalance) &&
        began.number == group.number() && began.generation == group.generation() &&
        began.size > group.members().size())
      report(findings, e.at,
             {fmt::format("a member left group {} without a rebalance", id),
              fmt::format("{} members in generation {}", began.size, began.generation),
              fmt::format("{} members", group.members().size())});
  }

  void check_subscription(const Exchange& e, Findings& findings) const {
    const auto& request = e.asked<protocol::ConsumerGroupHeartbeatRequest>();
    const group::ConsumerGroup* group = group_with_member(e, request);
    if (group == nullptr || request.member_epoch < 0) return;
    const auto& about = group->members().at(request.member_id).about;
    const auto& names = request.subscribed_topic_names;
    const auto& regex = request.subscribed_topic_regex;
    const auto as_set = [](const auto& list) { return std::set(list.begin(), list.end()); };
    if ((!names || as_set(*names) == as_set(about.subscribed_topic_names)) &&
        (!regex || *regex == about.subscribed_topic_regex.value_or("")) &&
        !about.classic_member_metadata)
      return;
    report(findings, e.at,
           {fmt::format("group {} accepted a heartbeat and ignored its subscription",
                        request.group_id),
            "the new subscription", "the member's former subscription"});
  }

  void check_target(const Exchange& e, Findings& findings) {
    const auto& request = e.asked<protocol::ConsumerGroupHeartbeatRequest>();
    const group::ConsumerGroup* group = group_with_member(e, request);
    std::set<GroupRef>& checked = coordinators_[e.at.node].targets_checked;
    if (group == nullptr || request.member_epoch < 0 || checked.contains(group->ref())) return;
    // An upgraded group starts with its classic leader's assignment, which a fuzzer draws at
    // random.
    if (group->target_timestamp() == 0 && e.state.is_fuzzed(group->ref())) return;
    const auto delay = assignment_delay(e.world, e.at.node, request.group_id);
    if (delay && delay->left > Duration{}) return;
    checked.insert(group->ref());
    std::map<Uuid, std::size_t> assigned;
    std::set<std::string> topics;
    for (const auto& [id, member] : group->members()) {
      for (const PartitionRef& partition : member.target) ++assigned[partition.topic];
      topics.insert(member.about.subscribed_topic_names.begin(),
                    member.about.subscribed_topic_names.end());
    }
    findings.checked(kMembershipFollowed);
    for (const std::string& name : topics) {
      const metadata::Topic* topic = e.server.image()->topic(name);
      if (topic == nullptr || assigned[topic->id] == topic->partitions.size()) continue;
      return tell(property(), e.state, group->ref(), e.at, findings,
                  {fmt::format("the target assignment of group {} does not follow topic {}",
                               request.group_id, name),
                   fmt::format("{} assigned partitions", topic->partitions.size()),
                   fmt::format("{}", assigned[topic->id])});
    }
  }

  // Whether the request names a generation in which its sender may not speak now. A KIP-848 member
  // may commit in an older epoch what it has owned since.
  static bool is_from_outsider(const Exchange& e, const auto& request, std::int32_t generation) {
    const group::Shard* shard = shard_of(e, request.group_id);
    if (shard == nullptr) return false;
    if (generation < 0) {
      // A tool may commit only while the group has no members.
      const auto has_members = [&id = request.group_id](const auto& groups) {
        return groups.contains(id) && !groups.at(id).members().empty();
      };
      return e.request.api() == protocol::ApiKey::kOffsetCommit && request.member_id.empty() &&
             (has_members(shard->groups()) || has_members(shard->consumers()));
    }
    if (const auto classic = shard->groups().find(request.group_id);
        classic != shard->groups().end())
      return classic->second.generation() != generation ||
             !classic->second.members().find(request.member_id);
    const group::ConsumerGroup* group = group_with_member(e, request);
    if (group == nullptr) return true;
    const group::Reading& reading = group->members().at(request.member_id).reading;
    if constexpr (requires { request.topics; }) {
      if (generation < reading.epoch) return !owns_all(e, reading, request.topics, generation);
    }
    return generation != reading.epoch;
  }
  // It owns one of the partitions, and each that is not refused on its own account.
  static bool owns_all(const Exchange& e, const group::Reading& reading, const auto& topics,
                       std::int32_t since) {
    bool any = false;
    for (const auto& topic : topics) {
      const Uuid id = protocol::id_in(topic);
      const metadata::Topic* named =
          id.is_zero() ? e.server.image()->topic(topic.name) : e.server.image()->topic(id);
      for (const auto& one : topic.partitions) {
        const PartitionRef ref{named == nullptr ? id : named->id,
                               PartitionIndex(one.partition_index)};
        const bool owned = reading.assignment_epoch(ref).value_or(INT32_MAX) <= since;
        const bool valid = named != nullptr && one.partition_index >= 0 &&
                           one.partition_index < std::ssize(named->partitions) &&
                           one.committed_metadata.value_or("").empty();
        if (valid && !owned) return false;
        any = any || owned;
      }
    }
    return any;
  }
  // A replaced static member rejoins after UNKNOWN_MEMBER_ID, and then replaces its successor.
  void check_fenced(const Exchange& e, const auto& request, protocol::ErrorCode error,
                    Findings& findings) const {
    if (error != protocol::ErrorCode::kUnknownMemberId || !request.group_instance_id) return;
    const group::Shard* shard = shard_of(e, request.group_id);
    if (shard == nullptr || !shard->groups().contains(request.group_id) ||
        !shard->groups().at(request.group_id).members().find_instance(*request.group_instance_id))
      return;
    report(findings, e.at,
           {fmt::format("group {} did not fence a replaced static member", request.group_id),
            "FENCED_INSTANCE_ID", "UNKNOWN_MEMBER_ID"});
  }
  // The coordinator decides at some time between the arrival and the response.
  template <class Response, class Request>
  void check_sender(const Exchange& e, std::int32_t Request::*generation, Findings& findings) {
    const auto& request = e.asked<Request>();
    if constexpr (requires(Response told) { told.error_code; }) {
      if (e.response != nullptr && e.is_immediate())
        check_fenced(e, request, protocol::as<Response>(*e.response).error_code, findings);
    }
    std::set<std::uint64_t>& suspects = coordinators_[e.at.node].from_outsiders;
    if (e.response == nullptr) {
      findings.checked(kMembershipFollowed);
      if (is_from_outsider(e, request, request.*generation)) suspects.insert(e.request.arrived);
    } else if (suspects.erase(e.request.arrived) > 0 &&
               acknowledges(protocol::as<Response>(*e.response)) &&
               is_from_outsider(e, request, request.*generation)) {
      report(findings, e.at,
             {fmt::format("group {} accepted {} from outside its current generation",
                          request.group_id, protocol::name_of(e.request.api())),
              "an error for a former member or generation",
              fmt::format("success for generation {}", request.*generation)});
    }
  }

  std::map<NodeIndex, Known> coordinators_;
  // Requests that no exchange shows, by group: the members, and the generations.
  std::set<std::pair<std::string, std::string>> queued_joins_;
  std::set<std::pair<std::string, std::int32_t>> queued_syncs_;
};

}  // namespace

std::unique_ptr<Checker> make_group_membership() { return std::make_unique<GroupMembership>(); }

}  // namespace logarium::checkers
