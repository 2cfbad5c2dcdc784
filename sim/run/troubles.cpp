#include "sim/run/troubles.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <variant>

#include "engine/base/note_list.hpp"
#include "engine/base/note_set.hpp"

namespace logarium::run {
namespace {

using checkers::ClusterState;
using checkers::PartitionState;

constexpr NoteSet kTold =
    NoteSet::of<note::PartitionCommitted, note::ProcessStarted, note::ProcessEnded,
                note::QuorumRoleChanged, note::Appended, note::HighWatermarkMoved,
                note::BecameLeader, note::FaultBegan, note::FaultEnded>();
constexpr std::size_t kTroubles = 8;
// Replication takes some milliseconds, and a busy broker some more.
constexpr Duration kSlow = milliseconds(500);

bool has_controller(const ClusterState& state) {
  return std::any_of(state.nodes().begin(), state.nodes().end(), [](const auto& node) {
    return node.up && node.quorum_role == note::QuorumRole::kLeader;
  });
}

// Whether the process of the leader that the metadata names is at work. One that has started anew
// learns of its office when its old session is over.
bool serves(const checkers::NodeState& leader, const checkers::ReplicaState* replica,
            const std::vector<world::NodeIndex>& paused) {
  if (!leader.up) return false;
  if (replica == nullptr) return true;  // of a partition that is being made
  const bool hangs = std::find(paused.begin(), paused.end(), replica->node) != paused.end();
  return !hangs && replica->leader_epoch != LeaderEpoch(-1);
}

Trouble trouble_of(const ClusterState& state, const PartitionState& partition,
                   const std::vector<world::NodeIndex>& paused) {
  if (partition.deleted || partition.replicas.empty()) return Trouble::kNone;
  const checkers::NodeState* leader = partition.leader ? state.server(*partition.leader) : nullptr;
  if (leader == nullptr || !serves(*leader, partition.replica(*partition.leader), paused)) {
    if (!has_controller(state)) return Trouble::kNoController;
    return leader == nullptr ? Trouble::kNoLeader : Trouble::kLeaderDown;
  }
  const bool enough = std::popcount(partition.isr.value()) >= partition.effective_min_isr();
  return enough ? Trouble::kNone : Trouble::kUnderMinIsr;
}

}  // namespace

std::string_view to_string(Trouble trouble) {
  switch (trouble) {
    case Trouble::kNone:
      return "";
    case Trouble::kUnderMinIsr:
      return "under min ISR";
    case Trouble::kNoLeader:
      return "no leader";
    case Trouble::kLeaderDown:
      return "leader down";
    case Trouble::kNoController:
      return "quorum without majority";
    case Trouble::kNotReplicated:
      return "followers do not answer";
    case Trouble::kNotReached:
      return "leader not reached";
    case Trouble::kNoOwner:
      return "group rebalancing";
    case Trouble::kMemberDied:
      return "member died";
    case Trouble::kMemberHangs:
      return "member hangs";
    case Trouble::kCommitWaits:
      return "waits for its commit";
    case Trouble::kOpenTransaction:
      return "behind an open transaction";
    case Trouble::kThrottled:
      return "throttled by a quota";
  }
  return "?";
}

struct Troubles::Folder {
  Troubles& self;
  const ClusterState& state;
  const world::EventView& event;

  void operator()(const note::PartitionCommitted& n) const {
    if (const PartitionState* one = state.find(n.partition)) self.look(state, *one, event.time);
  }
  void operator()(const note::ProcessStarted&) const { servers(); }
  void operator()(const note::ProcessEnded&) const { servers(); }
  void operator()(const note::QuorumRoleChanged&) const { self.look_at_all(state, event.time); }
  void operator()(const note::BecameLeader& n) const {
    if (const PartitionState* one = state.find(n.partition)) self.look(state, *one, event.time);
  }
  void operator()(const note::FaultBegan& n) const {
    if (!pauses(n.kind)) return;
    self.paused_.push_back(event.node);
    servers();
  }
  void operator()(const note::FaultEnded& n) const {
    if (pauses(n.kind) && std::erase(self.paused_, event.node) > 0) servers();
  }
  static bool pauses(std::int32_t kind) {
    return static_cast<world::FaultKind>(kind) == world::FaultKind::kPause;
  }
  void servers() const {
    if (state.node(event.node).kind == world::NodeKind::kClient) return;
    self.look_at_all(state, event.time);
  }
  void operator()(const note::Appended& n) const {
    if (n.role != note::Role::kLeader) return;
    const PartitionState* one = state.find(n.partition);
    const checkers::ReplicaState* replica =
        one == nullptr ? nullptr : one->replica(state.node(event.node).id);
    // The first that waits begins the wait.
    if (replica != nullptr && replica->high_watermark >= n.base)
      self.of(*one).progress = event.time;
  }
  void operator()(const note::HighWatermarkMoved& n) const {
    const PartitionState* one = state.find(n.partition);
    if (one == nullptr || one->leader != state.node(event.node).id) return;
    OfPartition& of = self.of(*one);
    if (event.time - of.progress > kSlow) {
      of.over.push_back({of.progress, event.time, Trouble::kNotReplicated});
    }
    of.progress = event.time;
  }
  template <class Other>
  void operator()(const Other&) const {}
};

void Troubles::on_event(const ClusterState& state, const world::EventView& event) {
  for (const Note& note : event.effects->notes) {
    if (kTold.has(note.index())) visit_note(Folder{*this, state, event}, note);
  }
}

Troubles::OfPartition& Troubles::of(const PartitionState& partition) {
  if (partition.index >= partitions_.size()) partitions_.resize(partition.index + 1);
  return partitions_[partition.index];
}

void Troubles::look(const ClusterState& state, const PartitionState& partition, Instant now) {
  OfPartition& one = of(partition);
  const Trouble trouble = trouble_of(state, partition, paused_);
  if (trouble == one.now) return;
  if (one.now != Trouble::kNone) one.over.push_back({one.since, now, one.now});
  one.now = trouble;
  one.since = now;
}

void Troubles::look_at_all(const ClusterState& state, Instant now) {
  for (const PartitionState& one : state.partitions()) look(state, one, now);
}

Troubles::Part Troubles::main(const PartitionState& partition, Instant from, Instant to) const {
  if (partition.index >= partitions_.size()) return {};
  const OfPartition& one = partitions_[partition.index];
  std::array<Duration, kTroubles> lasted{};
  const auto add = [&](const Stretch& stretch) {
    const Duration common = std::min(stretch.to, to) - std::max(stretch.from, from);
    Duration& sum = lasted[static_cast<std::size_t>(stretch.trouble)];
    if (common.ns > 0) sum = sum + common;
  };
  if (one.now != Trouble::kNone) add({one.since, to, one.now});
  for (auto stretch = one.over.rbegin(); stretch != one.over.rend(); ++stretch) {
    if (stretch->to >= from) add(*stretch);
  }
  // That followers do not answer is what the others look like from the leader.
  Duration& unanswered = lasted[static_cast<std::size_t>(Trouble::kNotReplicated)];
  for (std::size_t i = 1; i < kTroubles; ++i) {
    if (static_cast<Trouble>(i) != Trouble::kNotReplicated) unanswered = unanswered - lasted[i];
  }
  const auto most = std::max_element(lasted.begin(), lasted.end());
  if (most->ns <= 0) return {};
  return {static_cast<Trouble>(most - lasted.begin()), *most};
}

}  // namespace logarium::run
