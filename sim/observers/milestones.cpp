#include "sim/observers/milestones.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/note_cluster.hpp"
#include "engine/base/note_group.hpp"
#include "engine/base/note_host.hpp"
#include "engine/base/note_set.hpp"
#include "engine/metadata/partition.hpp"

namespace logarium::run {
namespace {

// Whether both change a leader, or the same broker's place in an ISR.
bool same_subject(const Milestones::Entry& one, const Milestones::Entry& other) {
  using enum Milestones::Entry::Kind;
  const auto of_leader = [](auto kind) {
    return kind == kLeads || kind == kLeadsUnclean || kind == kLeaderless;
  };
  return of_leader(one.kind) == of_leader(other.kind) &&
         (of_leader(one.kind) || one.node == other.node);
}

}  // namespace

// The same change of several partitions within a second is one entry.
void Milestones::add(const Scene& scene, Entry entry) {
  if (!scene.driver.ready_at()) return;
  for (auto other = entries_.rbegin(); other != entries_.rend(); ++other) {
    if (entry.partitions.empty() || entry.at - other->at > seconds(1)) break;
    if (other->kind != entry.kind || other->node != entry.node || other->detail != entry.detail) {
      // The changes of one partition keep their order.
      if (same_subject(*other, entry) && other->partitions.contains(*entry.partitions.begin()))
        break;
      continue;
    }
    other->partitions.merge(entry.partitions);
    return;
  }
  if (entries_.size() < kEntriesMax) {
    entries_.push_back(std::move(entry));
  } else {
    ++left_out_;
  }
}

void Milestones::changed(const Scene& scene, const checkers::PartitionState& partition,
                         bool unclean) {
  using Kind = Entry::Kind;
  if (partition.index >= partitions_.size()) partitions_.resize(partition.index + 1);
  const Before now{true, partition.leader, partition.members(partition.isr)};
  const Before before = std::exchange(partitions_[partition.index], now);
  if (!before.known || metadata::is_internal(partition.promise.name)) return;
  const auto tell = [&](Kind kind, std::optional<NodeIndex> node) {
    add(scene, {scene.world.now(), kind, node, {partition.ref}});
  };
  if (before.leader != now.leader) {
    const auto leader = now.leader ? scene.state.server_index(*now.leader) : std::nullopt;
    tell(!leader ? Kind::kLeaderless : unclean ? Kind::kLeadsUnclean : Kind::kLeads, leader);
  }
  for (const NodeId id : partition.replicas) {
    const bool was = std::count(before.isr.begin(), before.isr.end(), id) > 0;
    const bool is = std::count(now.isr.begin(), now.isr.end(), id) > 0;
    const std::optional<NodeIndex> node = scene.state.server_index(id);
    // A broker that is fenced leaves every ISR, and one that is elected is in it.
    if (was == is || !node || now.leader == id || (was && scene.state.node(*node).fenced)) continue;
    tell(is ? Kind::kJoinedIsr : Kind::kLeftIsr, node);
  }
}

void Milestones::add_endings(const Scene& scene, const world::EventView& event, const Note& note) {
  if (const auto* ended = note.get_if<note::ProcessEnded>()) {
    const std::string& reason = scene.world.gave_up(event.node);
    if (ended->cause == note::EndCause::kOwnFault && !reason.empty())
      add(scene,
          {.at = event.time, .kind = Entry::Kind::kExited, .node = event.node, .detail = reason});
    return;
  }
  const auto* forgotten = note.get_if<note::OffsetForgotten>();
  if (forgotten == nullptr || forgotten->cause != note::ForgetCause::kExpired) return;
  if (const checkers::GroupState* group = scene.state.groups().find(forgotten->group)) {
    add(scene, {.at = event.time,
                .kind = Entry::Kind::kOffsetsExpired,
                .partitions = {forgotten->partition},
                .detail = group->name});
  }
}

// A resignation is listed only if no successor is active within a second.
void Milestones::follow_controller(const Scene& scene, const world::EventView& event,
                                   const Note& note) {
  if (const auto* changed = note.get_if<note::QuorumRoleChanged>()) {
    if (event.node != controller_ || changed->role == note::QuorumRole::kLeader) return;
    controller_.reset();
    add(scene, {event.time, Entry::Kind::kResigned, event.node});
  } else if (note.is<note::ControllerActive>()) {
    controller_ = event.node;
    std::erase_if(entries_, [&event](const Entry& one) {
      return one.kind == Entry::Kind::kResigned && event.time - one.at <= seconds(1);
    });
    add(scene, {event.time, Entry::Kind::kController, event.node});
  } else if (event.node == controller_) {
    controller_.reset();  // its process has ended, which the fault's line shows
  }
}

void Milestones::on_event(const Scene& scene, const world::EventView& event) {
  constexpr NoteSet kOfBrokers =
      NoteSet::of<note::BrokerFenced, note::BrokerUnfenced, note::ControllerActive>();
  constexpr NoteSet kOfEndings = NoteSet::of<note::ProcessEnded, note::OffsetForgotten>();
  constexpr NoteSet kOfController =
      NoteSet::of<note::QuorumRoleChanged, note::ControllerActive, note::ProcessEnded>();
  bool any = false;
  for (const Note& note : event.effects->notes) {
    any = any || cluster::kCommittedNotes.has(note.index());
    if (kOfEndings.has(note.index())) add_endings(scene, event, note);
    if (kOfController.has(note.index())) follow_controller(scene, event, note);
    if (const auto* expired = note.get_if<note::SessionExpired>();
        expired != nullptr && std::get_if<CommandInput>(event.input) != nullptr)
      expired_early_.insert(expired->broker);
    if (!kOfBrokers.has(note.index())) continue;
    fenced_.resize(scene.state.nodes().size(), true);
    for (const NodeIndex broker : scene.driver.roster().brokers) {
      const checkers::NodeState& state = scene.state.node(broker);
      if (fenced_[broker.value()] == state.fenced) continue;
      fenced_[broker.value()] = state.fenced;
      const bool early = state.fenced && expired_early_.erase(scene.world.node_id(broker)) > 0;
      add(scene, {event.time,
                  state.fenced ? Entry::Kind::kFenced : Entry::Kind::kUnfenced,
                  broker,
                  {},
                  state.silent && !early});
    }
  }
  if (!any) return;
  failovers_.on_event(scene, event);
  for (const Note& note : event.effects->notes) {
    if (const auto* moved = note.get_if<note::ReassignmentCompleted>())
      add(scene, {event.time, Entry::Kind::kReassigned, {}, {moved->partition}});
    const auto* committed = note.get_if<note::PartitionCommitted>();
    const auto* partition = committed == nullptr ? nullptr : scene.state.find(committed->partition);
    if (partition != nullptr)
      changed(scene, *partition, committed->election == note::ElectionKind::kUnclean);
  }
}

}  // namespace logarium::run
