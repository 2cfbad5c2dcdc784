// Coordinator: sessions of members that end before their time, because the host says so.

#include <algorithm>

#include "engine/group/coordinator.hpp"

namespace logarium::group {
namespace {

Duration session_left(StepContext& step, TimerHandle session) {
  if (!step.timers().armed(session)) return {};
  return std::max(step.timers().deadline(session) - step.now(), Duration{});
}

std::optional<Duration> end_session_in(const Scene& scene, Group& group, const std::string& id) {
  const std::optional<Members::Number> member = group.members().find(id);
  if (!member) return std::nullopt;
  const Duration left = session_left(scene.step, group.members().at(*member).session);
  group.on_timer(scene, GroupTimer::kSession, *member);
  return group.members().contains(*member) ? std::nullopt : std::optional(left);
}

// The member goes when its records are appended.
std::optional<Duration> end_session_in(const Scene& scene, ConsumerGroup& group,
                                       const std::string& id) {
  const auto member = group.members().find(id);
  if (member == group.members().end()) return std::nullopt;
  const Duration left = session_left(scene.step, member->second.session);
  group.on_timer(scene, GroupTimer::kSession, member->second.number);
  return scene.out.writes.empty() ? std::nullopt : std::optional(left);
}

}  // namespace

std::vector<Coordinator::MemberName> Coordinator::members_of(const std::string& client_id) const {
  std::vector<MemberName> found;
  for (const auto& [partition, shard] : shards_) {
    if (shard.loading()) continue;
    for (const auto& [group_id, group] : shard.groups()) {
      for (const auto& [number, member] : group.members().all()) {
        if (member.client_id == client_id) found.push_back({group_id, member.id});
      }
    }
    for (const auto& [group_id, group] : shard.consumers()) {
      for (const auto& [id, member] : group.members()) {
        if (member.about.client_id == client_id) found.push_back({group_id, id});
      }
    }
  }
  return found;
}

const ConsumerGroup* Coordinator::consumer_group(const std::string& id) const {
  for (const auto& [partition, shard] : shards_) {
    const auto group = shard.consumers().find(id);
    if (!shard.loading() && group != shard.consumers().end()) return &group->second;
  }
  return nullptr;
}

std::optional<Duration> Coordinator::end_session(StepContext& step, const MemberName& name) {
  Shard* shard = place_of(name.group).shard;
  if (shard == nullptr) return std::nullopt;
  std::optional<Duration> early;
  if (ConsumerGroup* consumers = shard->find_consumers(name.group)) {
    early = end_session_in(scene(step, shard->partition()), *consumers, name.member);
  } else if (Group* group = shard->find(name.group)) {
    early = end_session_in(scene(step, shard->partition()), *group, name.member);
  }
  flush(step, *shard);
  return early;
}

}  // namespace logarium::group
