#include "sim/observers/renewed_sessions.hpp"

#include "engine/group/coordinator.hpp"
#include "sim/history/history.hpp"
#include "sim/scenario/roles.hpp"

namespace logarium::run {
namespace {

template <class Change>
bool is_of_pause(const Note& note) {
  const auto* change = note.get_if<Change>();
  return change != nullptr &&
         static_cast<world::FaultKind>(change->kind) == world::FaultKind::kPause;
}

std::string_view renewal_for_brokers(const Scene& scene, const Note& note) {
  if (note.is<note::ControllerActive>() && !scene.state.has_zookeeper())
    return "a new controller has started its session anew";
  const auto* changed = note.get_if<note::ZooKeeperRoleChanged>();
  return changed != nullptr && changed->role == note::ZooKeeperRole::kLeader
             ? "ZooKeeper's new leader has started its session anew"
             : "";
}

std::string_view renewal_for_members(const Scene& scene, const Note& note, GroupRef ref) {
  const auto* loaded = note.get_if<note::GroupCoordinatorLoaded>();
  const checkers::GroupState* group = loaded ? scene.state.groups().find(ref) : nullptr;
  return group != nullptr && scenario::home_of(group::kOffsetsTopic, group->name,
                                               scene.driver.watch()) == loaded->partition
             ? "a new coordinator has started its session anew"
             : "";
}

}  // namespace

void RenewedSessions::on_note(const Scene& scene, NodeIndex node, const Note& note) {
  const Instant now = scene.world.now();
  if (note.is<note::ProcessEnded>() || is_of_pause<note::FaultBegan>(note)) {
    silent_[node] = {now};
  } else if (is_of_pause<note::FaultEnded>(note)) {
    if (scene.state.node(node).up) silent_.erase(node);
  } else if (const auto* joined = note.get_if<note::MemberJoined>()) {
    groups_[node] = joined->group;
  } else if (const auto* registered = note.get_if<note::BrokerRegistered>()) {
    if (const auto broker = scene.state.server_index(registered->broker)) silent_.erase(*broker);
  }
  for (auto& [other, silence] : silent_) {
    const auto group = groups_.find(other);
    const std::string_view renewal = group == groups_.end()
                                         ? renewal_for_brokers(scene, note)
                                         : renewal_for_members(scene, note, group->second);
    if (renewal.empty() || now - silence.since <= history::kStall) continue;
    if (silence.renewal.empty()) silence.renewed = now;
    silence.renewal = renewal;
  }
}

void RenewedSessions::add_to(Cause& cause, Instant now) const {
  const bool of_node = is_leader_away(cause.why) || cause.why == Why::kFollower ||
                       cause.why == Why::kMemberDied || cause.why == Why::kMemberHangs;
  if (!of_node || !cause.node || !cause.advice.setting.ends_with("session.timeout.ms")) return;
  const auto silence = silent_.find(*cause.node);
  if (silence != silent_.end() && !silence->second.renewal.empty() &&
      now - silence->second.renewed > history::kStall &&
      now - silence->second.since > milliseconds(cause.advice.value))
    cause.session = silence->second.renewal;
}

}  // namespace logarium::run
