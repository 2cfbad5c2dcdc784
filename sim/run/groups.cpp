#include "sim/run/groups.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "engine/base/note_values.hpp"
#include "engine/client/client_node.hpp"
#include "engine/config/client_config.hpp"
#include "sim/checkers/group_judgement.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/workload/group_consumer_application.hpp"

namespace logarium::run {
namespace {

using workload::GroupConsumerApplication;

const GroupConsumerApplication* member_at(const world::World& world, world::NodeIndex client) {
  return dynamic_cast<const GroupConsumerApplication*>(world.application(client));
}

struct Member {
  world::NodeIndex node;
  const GroupConsumerApplication* application = nullptr;
};
using Members = std::vector<Member>;

Members running(const world::World& world, const std::vector<world::NodeIndex>& nodes) {
  Members out;
  for (const world::NodeIndex node : nodes) {
    const GroupConsumerApplication* application = member_at(world, node);
    const bool up = world.state(node) == world::ProcessState::kUp;
    if (up && application != nullptr) out.push_back({node, application});
  }
  return out;
}

std::string stopped_text(const world::World& world, const std::string& group,
                         const Member& member) {
  const protocol::ErrorCode error = member.application->group_error();
  const bool session = error == protocol::ErrorCode::kInvalidSessionTimeout;
  return fmt::format("{} has stopped reading for {}: {}{}", world.name(member.node), group,
                     protocol::name_of(error), session ? kSessionBounds : "");
}

std::vector<std::string> topics_of(const Members& members) {
  std::vector<std::string> out;
  for (const Member& member : members) {
    const std::vector<std::string>& topics = member.application->topics();
    out.insert(out.end(), topics.begin(), topics.end());
  }
  std::sort(out.begin(), out.end());
  out.erase(std::unique(out.begin(), out.end()), out.end());
  return out;
}

// Each partition's first owner among the members, and how far each member has read.
struct Holdings {
  std::map<TopicPartition, world::NodeIndex> owners;
  std::map<std::pair<world::NodeIndex, PartitionRef>, Offset> positions;
};

Holdings holdings_of(const world::World& world, const Members& members) {
  Holdings out;
  for (const Member& member : members) {
    for (const workload::Ownership& one : member.application->group_history()->owned()) {
      out.owners.try_emplace(one.partition, member.node);
    }
    const auto* node = dynamic_cast<const client::ClientNode*>(world.node(member.node));
    if (node == nullptr) continue;
    for (const auto& [ref, position] : node->positions()) {
      out.positions.try_emplace({member.node, ref}, position);
    }
  }
  return out;
}

// A rebalance is not stored, so it ends with the coordinator that began it.
bool is_current(const checkers::ClusterState& state, const checkers::GroupState& group) {
  return group.coordinator && state.node(*group.coordinator).started <= group.changed &&
         checkers::coordinates(state, group, *group.coordinator);
}

// Why nobody of the group has partitions; empty while it is not that.
std::string waits_text(const world::World& world, const checkers::ClusterState& state,
                       const std::string& group) {
  const checkers::GroupState* found = state.groups().find(group_ref(group));
  if (found == nullptr || !is_current(state, *found)) return {};
  const std::string waited = to_string(world.now() - found->changed);
  if (found->state == note::GroupState::kPreparingRebalance) {
    return fmt::format("; it has waited {} for members to rejoin", waited);
  }
  if (found->state == note::GroupState::kCompletingRebalance) {
    return fmt::format("; it has waited {} for its leader's assignment", waited);
  }
  if (found->state == note::GroupState::kReconciling) {
    return fmt::format("; it has waited {} for members to revoke partitions", waited);
  }
  const auto delay = checkers::assignment_delay(world, found->coordinator, group);
  if (!delay || delay->left <= Duration{}) return {};
  return fmt::format("; its assignment interval ends in {}{}", to_string(delay->left),
                     delay->left > delay->interval
                         ? ", since the last assignment has a timestamp in the coordinator's future"
                         : "");
}

std::string partition_missing_in(const world::World& world, const checkers::ClusterState& state,
                                 const std::string& group, const Holdings& holdings,
                                 const std::string& topic,
                                 const checkers::PartitionState& partition) {
  const TopicPartition name{topic, partition.ref.partition};
  const auto owner = holdings.owners.find(name);
  if (owner == holdings.owners.end()) {
    return fmt::format(
        "no member of {} owns {}{}{}", group, to_string(name), waits_text(world, state, group),
        checkers::why_overlooked(world, state.groups().find(group_ref(group)), partition.ref));
  }
  const auto position = holdings.positions.find({owner->second, partition.ref});
  const Offset read = position == holdings.positions.end() ? Offset(0) : position->second;
  const bool placed = position != holdings.positions.end();
  const bool diverged = (placed && partition.has_diverged(owner->second)) ||
                        (read > partition.ghost_end && partition.rewritten(partition.ghost_end));
  if (placed && read == partition.ghost_end && !diverged) return {};
  // Without a reset policy a position that is missing or too high stays so.
  const std::string_view lost = no_position_text(world, owner->second, partition.ref);
  if (lost.empty() && diverged) {
    return fmt::format("{} has not learned that {} was truncated", world.name(owner->second),
                       to_string(name));
  }
  if (lost.empty() && read >= partition.ghost_end) return {};
  return fmt::format("{} has not read {} to its end{}{}", world.name(owner->second),
                     to_string(name), rot_text(state, world, partition, read), lost);
}

// A member that the group went on without keeps its partitions until it hears of that.
std::string former_owner(const world::World& world, const checkers::GroupState& group) {
  for (const checkers::GroupPartition& partition : group.partitions) {
    for (const checkers::Owner& owner : partition.owners) {
      const checkers::GroupMember* member = group.member(owner.node);
      if (member == nullptr || world.paused(owner.node)) continue;
      if (partition.owners.size() > 1 && member->generation < partition.owners.back().assigned_in) {
        return fmt::format("{} has not learned that {} rebalanced without it",
                           world.name(owner.node), group.name);
      }
      // A cooperative member may have to revoke it then.
      if (group.classic && member->generation < group.completed.generation) {
        return fmt::format("{} has not learned of generation {} of {}", world.name(owner.node),
                           group.completed.generation.value(), group.name);
      }
    }
  }
  return {};
}

std::string group_missing(const world::World& world, const scenario::Driver& driver,
                          const checkers::ClusterState& state, const std::string& group,
                          const Members& all, const Excused& excused) {
  Members members = all;
  std::erase_if(members, [](const Member& member) {
    return member.application->group_error() != client::ErrorCode::kNone;
  });
  if (members.empty()) return all.empty() ? "" : stopped_text(world, group, all.front());
  const std::vector<std::string> topics = topics_of(members);
  for (const Member& member : all) {
    const auto is_read = [&](const auto& topic) {
      return std::ranges::binary_search(topics, topic);
    };
    if (!std::ranges::all_of(member.application->topics(), is_read))
      return stopped_text(world, group, member);
  }
  const Holdings holdings = holdings_of(world, members);
  for (const std::string& topic : topics) {
    const auto id = driver.watch().topic_id(topic);
    for (const checkers::PartitionState& partition : state.partitions()) {
      if (!id || partition.ref.topic != *id || partition.deleted || excused(partition)) continue;
      // A client may name a partition that the topic does not have.
      if (partition.replicas.empty()) continue;
      std::string missing = partition_missing_in(world, state, group, holdings, topic, partition);
      if (!missing.empty()) return missing;
    }
  }
  for (const Member& member : members) {
    if (!member.application->idle())
      return world.name(member.node) + " is still processing records";
  }
  const checkers::GroupState* known = state.groups().find(group_ref(group));
  if (known == nullptr) return {};
  if (known->state == note::GroupState::kEmpty && !holdings.owners.empty()) {
    return fmt::format("{} has not learned that {} removed it",
                       world.name(holdings.owners.begin()->second), group);
  }
  if (std::string former = former_owner(world, *known); !former.empty()) return former;
  // Members keep their partitions during a cooperative rebalance.
  if (note::rebalances(known->state) && is_current(state, *known))
    return fmt::format("{} is rebalancing{}", group, waits_text(world, state, group));
  // A static member that polled too late has left without telling its coordinator.
  for (const Member& member : members) {
    const auto* node = dynamic_cast<const client::ClientNode*>(world.node(member.node));
    if (node != nullptr && node->must_join())
      return fmt::format("{} has yet to join {}", world.name(member.node), group);
  }
  return {};
}

}  // namespace

bool has_read(const world::World& world, world::NodeIndex client,
              const checkers::PartitionState& partition) {
  if (partition.ghost_end.value() == 0) return true;
  const auto* node = dynamic_cast<const client::ClientNode*>(world.node(client));
  if (node == nullptr) return false;
  const auto positions = node->positions();
  return std::any_of(positions.begin(), positions.end(), [&partition](const auto& one) {
    return one.first == partition.ref && one.second >= partition.ghost_end;
  });
}

std::optional<AutoCommits> auto_commits(const world::World& world) {
  std::optional<AutoCommits> out;
  for (std::uint32_t i = 0; i < world.size(); ++i) {
    const world::NodeIndex node(i);
    const auto* client = dynamic_cast<const client::ClientNode*>(world.node(node));
    if (client == nullptr || client->setup() == nullptr || !is_member(world, node)) continue;
    const auto* config = std::get_if<ConsumerConfig>(&client->setup()->config);
    if (config == nullptr || !config->enable_auto_commit) continue;
    const Duration interval = milliseconds(config->auto_commit_interval_ms);
    if (!out) out = {interval, interval};
    out = {std::min(out->shortest, interval), std::max(out->longest, interval), out->members + 1};
  }
  return out;
}

std::string_view no_position_text(const world::World& world, world::NodeIndex client,
                                  PartitionRef partition) {
  const auto* node = dynamic_cast<const client::ClientNode*>(world.node(client));
  const bool lost = node != nullptr && node->setup() != nullptr &&
                    node->read_blocker(partition, world.clock(client).monotonic).kind ==
                        client::Blocker::Kind::kPosition;
  return lost ? ": it has no valid offset, and auto.offset.reset=none" : "";
}

bool is_member(const world::World& world, world::NodeIndex client) {
  return member_at(world, client) != nullptr;
}

std::string groups_missing(const world::World& world, const scenario::Driver& driver,
                           const checkers::ClusterState& state, const Excused& excused,
                           const std::set<std::string>& left_out) {
  for (const auto& [group, nodes] : driver.roster().members) {
    if (left_out.contains(group)) continue;
    std::string missing =
        group_missing(world, driver, state, group, running(world, nodes), excused);
    if (missing.empty()) continue;
    const checkers::GroupState* known = state.groups().find(group_ref(group));
    const auto* home = known == nullptr ? nullptr : checkers::home_of(state, *known);
    if (home == nullptr || !checkers::fails_to_load(state, world, *home)) return missing;
    return fmt::format("the coordinator of {} cannot load its log, in which a bit has flipped",
                       group);
  }
  return {};
}

std::set<Uuid> subscribed_topics(const world::World& world, const scenario::Driver& driver,
                                 const std::vector<world::NodeIndex>& members) {
  std::set<Uuid> out;
  for (const world::NodeIndex node : members) {
    const GroupConsumerApplication* member = member_at(world, node);
    // One that is down may come back; one that never came wants nothing.
    if (member == nullptr || world.incarnation(node) == Incarnation(0)) continue;
    for (const std::string& topic : member->topics()) {
      if (const std::optional<Uuid> id = driver.watch().topic_id(topic)) out.insert(*id);
    }
  }
  return out;
}

std::vector<std::string> members_that_stopped(const world::World& world,
                                              const scenario::Driver& driver) {
  std::vector<std::string> out;
  for (const auto& [group, nodes] : driver.roster().members) {
    for (const Member& member : running(world, nodes)) {
      if (member.application->group_error() == client::ErrorCode::kNone) continue;
      out.push_back(stopped_text(world, group, member));
    }
  }
  return out;
}

std::string_view rot_text(const checkers::ClusterState& state, const world::World& world,
                          const checkers::PartitionState& partition, Offset from) {
  const checkers::ReplicaState* leader =
      partition.leader ? partition.replica(*partition.leader) : nullptr;
  const bool rotten =
      leader != nullptr && checkers::serves_rot(state, world, partition.ref, leader->node, from);
  return rotten ? ", and bits flipped in it on the leader's disk" : "";
}

}  // namespace logarium::run
