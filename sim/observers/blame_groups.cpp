// Blame: why no member of a group has a partition.
#include <algorithm>
#include <ranges>
#include <vector>

#include "engine/client/client_node.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/group_judgement.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/observers/blame.hpp"
#include "sim/observers/group_settings.hpp"
#include "sim/workload/group_consumer_application.hpp"

namespace logarium::run {
namespace {

using protocol::ErrorCode;

const group::Group* classic_group(const Scene& scene, const std::string& name) {
  for (const checkers::Coordinated& one : checkers::coordinated(scene.state, scene.world)) {
    const auto found = one.shard.groups().find(name);
    if (found != one.shard.groups().end()) return &found->second;
  }
  return nullptr;
}

// The member that assigns the partitions of a classic group.
std::optional<NodeIndex> classic_leader(const Scene& scene, const std::string& name) {
  const group::Group* group = classic_group(scene, name);
  if (group == nullptr || !group->members().leader()) return std::nullopt;
  return scene.groups.node_of(member_ref(group->members().leader_id()));
}

std::optional<NodeIndex> last_owner(const Scene& scene, GroupRef group, PartitionRef partition) {
  const auto costs = scene.groups.groups().find(group);
  if (costs == scene.groups.groups().end()) return std::nullopt;
  const auto shared = costs->second.partitions.find(partition);
  return shared == costs->second.partitions.end() ? std::nullopt : shared->second.last;
}

// A member that goes away during a rebalance is a further reason, but no new start.
bool was_restarted(const Rebalance& one) {
  return std::ranges::any_of(one.reasons | std::views::drop(1),
                             [](const RebalanceReason& later) { return !puts_out(later.reason); });
}

// Whether the group's last rebalance began without members, and has not been restarted since.
// A coordinator that has lost records may have loaded a former member, which does not join.
bool began_empty(const Scene& scene, const checkers::GroupState& state) {
  const group::Group* held = classic_group(scene, state.name);
  if (held != nullptr && held->members().pending_empty() && !held->members().all_joined())
    return false;
  const GroupCosts& costs = scene.groups;
  const GroupRef ref = state.ref;
  const auto group = costs.groups().find(ref);
  if (group == costs.groups().end()) return false;
  const std::vector<Rebalance>& all = group->second.rebalances.all();
  return all.size() > 1 && !all.back().reasons.empty() && !was_restarted(all.back()) &&
         all[all.size() - 2].end == Rebalance::End::kNobodyLeft;
}

// Real members learn of a rebalance with their next heartbeat, and rejoin when they poll.
Cause of_real_join(const Scene& scene, const checkers::GroupState& state) {
  constexpr Duration kHeartbeatMax = seconds(5);
  const group::Group* held = classic_group(scene, state.name);
  Cause cause{Why::kRebalance};
  if (held == nullptr || held->members().all_joined() ||
      scene.world.now() - state.changed <= kHeartbeatMax)
    return cause;
  cause.detail = held->members().joining() == held->members().size()
                     ? "a client has not used the member id that it was given, which lasts for "
                       "session.timeout.ms"
                     : "a member has not rejoined, and keeps its place for session.timeout.ms if "
                       "it is gone, or for max.poll.interval.ms if it does not poll";
  return cause;
}

// A new coordinator starts the initial delay again, and so does one that has lost the group.
bool is_first_attempt(const GroupCosts& costs, GroupRef ref) {
  const auto group = costs.groups().find(ref);
  if (group == costs.groups().end()) return true;
  const std::vector<Rebalance>& all = group->second.rebalances.all();
  return all.empty() || (all.size() == 1 && !was_restarted(all.back()));
}

// Whether the last rebalance made an assignment for a member that never received it.
bool has_phantom(const GroupCosts& costs, const checkers::GroupState& group) {
  const auto known = costs.groups().find(group.ref);
  if (!group.classic || group.state != note::GroupState::kStable || known == costs.groups().end())
    return false;
  const std::vector<Rebalance>& all = known->second.rebalances.all();
  return !all.empty() &&
         std::ranges::count(group.members, all.back().generation,
                            &checkers::GroupMember::generation) < all.back().members;
}

// A classic rebalance waits for all members. With KIP-848 a partition waits only for the one that
// gives it up and the one that is to get it.
bool may_delay(const Scene& scene, const history::Reader& reader, NodeIndex member,
               PartitionRef partition) {
  const auto* coordinator =
      coordinator_of(scene, scene.state.groups().find(group_ref(reader.group)));
  const auto* group = coordinator == nullptr ? nullptr : coordinator->consumer_group(reader.group);
  if (group == nullptr || group->target_epoch() < group->epoch()) return true;
  bool claimed = false;
  for (const auto& [id, one] : group->members()) {
    if (!std::ranges::binary_search(one.target, partition) &&
        !one.reading.assignment_epoch(partition))
      continue;
    if (scene.groups.node_of(member_ref(id)).value_or(member) == member) return true;
    claimed = true;
  }
  return !claimed;
}

// An interval that ends before the members' next heartbeats need not delay anything.
std::optional<Cause> delayed_assignment(const Scene& scene, const checkers::GroupState& group,
                                        const GroupSettings& settings) {
  const auto delay = checkers::assignment_delay(scene.world, group.coordinator, group.name);
  if (!delay || delay->left <= Duration{}) return std::nullopt;
  const GroupConfig config = checkers::group_config_at(scene.world, *group.coordinator, group.name);
  if (scene.world.now() + delay->left - group.changed <=
      milliseconds(config.consumer_heartbeat_interval_ms))
    return std::nullopt;
  const Advice advice{"group.consumer.assignment.interval.ms", Advice::Scope::kBroker,
                      delay->interval.whole_ms(), 0};
  return Cause{delay->left > delay->interval ? Why::kAssignmentAhead : Why::kAssignmentInterval,
               group.coordinator,
               settings.in_force(advice, "group.consumer.min.assignment.interval.ms")};
}

// More frequent requests for metadata do not help a client that asks such a broker.
bool is_unknown_to_a_broker(const Scene& scene, PartitionRef partition) {
  return std::ranges::any_of(scene.driver.roster().brokers, [&](NodeIndex node) {
    const server::ServerNode* server = checkers::server_at(scene.world, node);
    return server != nullptr && !scene.world.paused(node) && server->image() != nullptr &&
           server->image()->partition(partition) == nullptr;
  });
}

Advice metadata_age(const ConsumerConfig& config) {
  return shorter("metadata.max.age.ms", Advice::Scope::kClient, config.client.metadata_max_age_ms,
                 100);
}

}  // namespace

// No member has the partition.
Cause Blame::of_group(const history::Reader& reader, const PartitionState& partition) const {
  const GroupRef ref = group_ref(reader.group);
  const checkers::GroupState* group = scene_.state.groups().find(ref);
  const std::optional<NodeIndex> last = last_owner(scene_, ref, partition.ref);
  Cause idle{Why::kNotRunning};
  bool any = false;
  for (const history::ClientId id : reader.clients) {
    if (any) break;
    const NodeIndex member(id);
    const auto* application = member_application(member);
    const auto end = clues_.ends.find(member);
    if (application == nullptr) {
      const bool has_members = group != nullptr && group->state != note::GroupState::kEmpty;
      any = (real_->connected(member) && has_members) || real_->joining(member, reader.group);
    } else if (std::ranges::count(application->topics(), partition.promise.name) == 0) {
      continue;
    } else if (scene_.state.node(member).up && application->group_error() != ErrorCode::kNone &&
               !(application->group_error() == ErrorCode::kUnreleasedInstanceId &&
                 holds_place(reader, member))) {
      idle = {Why::kMemberStopped, member, {}, application->group_error()};
    } else if (scene_.state.node(member).up) {
      any = true;
    } else if (end != clues_.ends.end() && !end->second.orderly &&
               (idle.why == Why::kNotRunning || !last || last == member)) {
      idle = {Why::kMemberDied, member};
    }
  }
  if (!any) return idle;
  if (is_forgotten(partition)) return {Why::kMetadataLost};
  // The first rebalance writes nothing until its delay is over.
  if (group != nullptr && group->state == note::GroupState::kPreparingRebalance &&
      group->generation.value() <= 0 && is_first_attempt(scene_.groups, ref)) {
    const std::optional<Cause> cause = unwritable(home(group::kOffsetsTopic, reader.group));
    if (cause && (cause->why == Why::kSlowDisk || cause->why == Why::kFlush ||
                  cause->why == Why::kSlowProcess))
      return {Why::kFirstRebalance};
  }
  // A stable group waits for nobody but the member to which it gave the partition. To notice a new
  // partition it needs one that runs, a classic group its leader. An older one that never had an
  // owner may be any member's.
  const bool is_new = group != nullptr && partition.placed > group->completed.time;
  const bool stable = group != nullptr && group->state == note::GroupState::kStable &&
                      ((last && !has_phantom(scene_.groups, *group)) || is_new) &&
                      std::ranges::any_of(reader.clients, [this](history::ClientId id) {
                        return runs(NodeIndex(id));
                      });
  for (const auto& [member, cause] : members_of(reader).held_up) {
    if (member == last) return cause;
  }
  for (const auto& [member, cause] : members_of(reader).held_up) {
    const bool absent = cause.why == Why::kMemberDied || cause.why == Why::kMemberStopped ||
                        cause.why == Why::kMemberHangs;
    if (stable && absent && is_new && member == classic_leader(scene_, reader.group)) return cause;
    if (!(stable && absent) && may_delay(scene_, reader, member, partition.ref))
      return absent ? or_unnoticed(reader, partition, cause) : cause;
  }
  return of_rebalance(reader, partition);
}

// A rebalance that waits for an absent member assigns only the partitions that its leader knows.
// The timer that ends later decides the wait for another one.
Cause Blame::or_unnoticed(const history::Reader& reader, const PartitionState& partition,
                          const Cause& absent) const {
  const std::optional<NodeIndex> leader = classic_leader(scene_, reader.group);
  const ConsumerConfig* config = leader && runs(*leader) ? consumer_config(*leader) : nullptr;
  if (config == nullptr || is_unknown_to_a_broker(scene_, partition.ref) ||
      std::ranges::count(member_application(*leader)->topics(), partition.promise.name) == 0)
    return absent;
  const Instant now = scene_.world.now(), own = scene_.world.clock(*leader).monotonic;
  const Instant since = holds_place(reader, *absent.node) ? clues_.ends.at(*absent.node).at : now;
  const auto learns = library(*leader)->read_blocker(partition.ref, own).learns_at;
  if (!learns || *learns - own <= since + milliseconds(absent.advice.value) - now) return absent;
  return {Why::kUnassigned, {}, metadata_age(*config)};
}

// A member takes part in a rebalance only when it polls. With KIP-848 it then also takes the
// partitions that a stable group has given it. A cooperative one then starts the rebalance for
// those that it has given up.
std::optional<Cause> Blame::slow_member(const history::Reader& reader,
                                        const checkers::GroupState& group, PartitionRef ref) const {
  for (const NodeIndex member : members_of(reader).slow) {
    const ConsumerConfig& config = *consumer_config(member);
    const bool untaken =
        group.find(ref) != nullptr && group.find(ref)->owners.empty() &&
        (config.has_newer_protocol() || last_owner(scene_, group.ref, ref) == member);
    if ((group.state == note::GroupState::kStable && !untaken) ||
        !may_delay(scene_, reader, member, ref))
      continue;
    const Duration gap = member_application(member)->poll_gap(scene_.world.clock(member).monotonic);
    if (gap <= milliseconds(config.max_poll_interval_ms)) return Cause{Why::kSlowMember, member};
    return Cause{
        Why::kSlowMember, member,
        shorter("max.poll.interval.ms", Advice::Scope::kClient, config.max_poll_interval_ms, 2000)};
  }
  return std::nullopt;
}

// All simulated members that the group waits for run and reach their coordinator.
Cause Blame::of_rebalance(const history::Reader& reader, const PartitionState& partition) const {
  const checkers::GroupState* group = scene_.state.groups().find(group_ref(reader.group));
  if (auto cause = unwritable(home(group::kOffsetsTopic, reader.group)))
    return in_step(*cause, Cause::Step::kJoin);
  const Members& members = members_of(reader);
  if (members.kept_out) return *members.kept_out;
  if (group == nullptr || (members.joining && group->state == note::GroupState::kEmpty))
    return {Why::kRebalance};
  if (real_ != nullptr && group->state == note::GroupState::kDead && members.working.empty())
    return {members.joining ? Why::kRebalance : Why::kNotRunning};
  const BrokerConfig& broker = coordinator_config(group::kOffsetsTopic, reader.group);
  const GroupSettings settings(own_config(scene_, reader.group), broker);
  if (auto cause = delayed_assignment(scene_, *group, settings)) return *cause;
  const bool prepares = group->state == note::GroupState::kPreparingRebalance;
  const bool initial = prepares && group->generation.value() <= 0;
  // Members that start together extend the delay once.
  const bool usual = scene_.world.now() - group->changed <=
                     milliseconds(2 * broker.group_initial_rebalance_delay_ms) + kUnusual;
  if (initial && usual && is_first_attempt(scene_.groups, group->ref))
    return {Why::kFirstRebalance};
  if (initial || (prepares && began_empty(scene_, *group))) {
    return {Why::kInitialDelay,
            {},
            {"group.initial.rebalance.delay.ms", Advice::Scope::kBroker,
             broker.group_initial_rebalance_delay_ms, 0}};
  }
  if (real_ != nullptr && prepares && members.working.empty()) return of_real_join(scene_, *group);
  if (prepares && members.unused_id)
    return {Why::kUnusedMemberId, {}, member_timeout(reader, members.working.front())};
  const checkers::GroupPartition* shared = group->find(partition.ref);
  const auto [classic, newer] = members.awaited;
  const auto is_newer_and_awaited = [&](NodeIndex member) {
    return consumer_config(member)->has_newer_protocol() &&
           may_delay(scene_, reader, member, partition.ref);
  };
  const ConsumerConfig* config =
      classic == nullptr ||
              (newer != nullptr && std::ranges::any_of(members.working, is_newer_and_awaited))
          ? newer
          : classic;
  if (auto cause = slow_member(reader, *group, partition.ref)) return *cause;
  if (group->state == note::GroupState::kStable && shared == nullptr) {
    for (const NodeIndex member : members.working) {
      const Instant now = scene_.world.clock(member).monotonic;
      if (library(member)->read_blocker(partition.ref, now).skipped_assignment)
        return {Why::kSkippedAssignment, member};
    }
    // With KIP-848 the coordinator notices it at the next heartbeat.
    if (config != nullptr && config->has_newer_protocol())
      return {Why::kUnassigned, {}, settings.heartbeat_interval(*config)};
    return {Why::kUnassigned,
            {},
            config == nullptr || is_unknown_to_a_broker(scene_, partition.ref)
                ? Advice{}
                : metadata_age(*config)};
  }
  if (real_ != nullptr && config == nullptr && shared != nullptr && !shared->owners.empty() &&
      !note::rebalances(group->state)) {
    const NodeIndex owner = shared->owners.back().node;
    if (group->state == note::GroupState::kEmpty) return {Why::kNotRunning};
    return real_->connected(owner) ? Cause{Why::kNoFetch} : Cause{Why::kMemberDied, owner};
  }
  if (config != nullptr && note::rebalances(group->state)) {
    return {Why::kRebalance, {}, settings.heartbeat_interval(*config)};
  }
  // Members learn their assignment a little after the group has become stable.
  const bool ownerless = group->state == note::GroupState::kStable && shared->owners.empty() &&
                         scene_.world.now() - group->changed > history::kStall;
  return {ownerless ? Why::kNoOwner : Why::kRebalance};
}

}  // namespace logarium::run
