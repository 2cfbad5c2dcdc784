#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "engine/base/note_client.hpp"
#include "engine/base/note_group.hpp"
#include "engine/protocol/messages/offset_commit.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/group_judgement.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/checkers/properties.hpp"

namespace logarium::checkers {
namespace {

// Properties G4 and G5: what becomes of committed offsets, and which are committed.
class GroupOffsets final : public CheckerOf<GroupOffsets> {
 public:
  [[nodiscard]] Property property() const override { return kCommitsKept; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::PositionFromCommit, note::OffsetCommitted, note::OffsetForgotten,
                       note::PositionReset>();
  }
  // Clients of Kafka before 2.1 may name a retention time, or a timestamp, of their own.
  void on_request(const ClusterState::At&, const Input& input) override {
    const auto* received = std::get_if<Received>(&input);
    if (received == nullptr || !protocol::is<protocol::OffsetCommitRequest>(*received->frame.body))
      return;
    const auto& request = protocol::as<protocol::OffsetCommitRequest>(*received->frame.body);
    bool own = request.retention_time_ms != -1;
    for (const auto& topic : request.topics) {
      for (const auto& one : topic.partitions) own = own || one.commit_timestamp != -1;
    }
    if (request.generation_id_or_member_epoch < 0) reset_.insert(group_ref(request.group_id));
    if (own) own_retention_.insert(group_ref(request.group_id));
  }
  [[nodiscard]] bool watches_group_steps() const override { return true; }
  void on_group_step(const ClusterState&, const world::World&, const world::EventView& event,
                     Findings&) override {
    const auto* received = std::get_if<Received>(event.input);
    if (received == nullptr || !protocol::is<protocol::OffsetCommitRequest>(*received->frame.body))
      return;
    std::uint64_t& newest = newest_commits_[event.origin.node];
    newest = std::max(newest, event.origin.event);
    if (event.origin.event == newest) return;
    const auto& request = protocol::as<protocol::OffsetCommitRequest>(*received->frame.body);
    for (const auto& topic : request.topics) {
      for (const auto& one : topic.partitions) {
        overtaken_.emplace(group_ref(request.group_id), request.generation_id_or_member_epoch,
                           topic.topic_id.is_zero() ? topic.name : "", topic.topic_id,
                           one.partition_index, one.committed_offset);
      }
    }
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    if (const auto* read = note.get_if<note::PositionFromCommit>()) {
      check_read(state, at, *read, findings);
    } else if (const auto* committed = note.get_if<note::OffsetCommitted>()) {
      check_committed(state, at, *committed, findings);
    } else if (const auto* gone = note.get_if<note::OffsetForgotten>()) {
      if (gone->cause == note::ForgetCause::kExpired) expired_.push_back(*gone);
    } else {
      const auto& reset = note.get<note::PositionReset>();
      const GroupState* group = state.groups().group_of(at.node);
      if (group == nullptr) return;
      // Validation cuts such a position to the leader's log end, which may not be committed yet.
      if (is_of_deleted_topic(state, at.node, reset) ||
          (reset.cause == note::ResetCause::kTruncation &&
           kept_.contains({group->ref, reset.partition, reset.from})))
        kept_.emplace(group->ref, reset.partition, reset.to);
      // Stale metadata can lead a member back to a deleted topic, where it starts without a
      // position.
      const PartitionState* records = state.find(reset.partition);
      const Offset from = records != nullptr && records->deleted
                              ? std::max(reset.from, records->ghost_end)
                              : reset.from;
      if (reset.to < from) went_back_[{group->ref, reset.partition}] = {from, reset.to, at.event};
    }
  }
  void look(const ClusterState& state, const world::World& world, const ClusterState::At& at,
            Findings& findings) override {
    if (server_at(world, at.node) == nullptr) expired_.clear();
    for (const note::OffsetForgotten& one : std::exchange(expired_, {})) {
      if (own_retention_.contains(one.group)) continue;
      check_expired(state, at, one,
                    config_in_force(world, at.node).broker.offsets_retention_minutes, findings);
    }
  }

 private:
  // An offset is kept while a member reads its partition, and for offsets.retention.minutes after
  // its commit; in a classic group without members, after the last one has left (KIP-211).
  void check_expired(const ClusterState& state, const ClusterState::At& at,
                     const note::OffsetForgotten& n, std::int64_t minutes,
                     Findings& findings) const {
    const GroupState& group = *state.groups().find(n.group);
    const GroupPartition* partition = group.find(n.partition);
    if (partition == nullptr || !partition->stamp || !coordinates(state, group, at.node)) return;
    findings.checked(kCommitsKept);
    WallTime since = std::min(*partition->stamp, group.empty_since.value_or(*partition->stamp));
    if (group.classic && group.empty_since) since = *group.empty_since;
    const std::int64_t age_ms = at.clocks.wall.unix_ms() - since.unix_ms();
    const bool read =
        group.state == note::GroupState::kStable &&
        std::any_of(partition->owners.begin(), partition->owners.end(), [&](const Owner& owner) {
          const GroupMember* member = group.member(owner.node);
          return member != nullptr && member->generation == group.generation;
        });
    if (!read && age_ms / 60'000 >= minutes) return;
    if (findings.excuse(kCommitsKept, forgotten(state, group, group.completed.event),
                        scope_of(state, group, at.event)))
      return;
    tell(kCommitsKept, at, findings,
         {fmt::format("an offset of {} in {} expired too soon", group.text(), name_of(n.partition)),
          fmt::format("an offset that was unused for offsets.retention.minutes={}", minutes),
          read ? "a member reads the partition" : fmt::format("unused for {} ms", age_ms),
          causes_in(group, *partition)});
  }

  // Whoever asks gets the last commit that was acknowledged, or a later one.
  void check_read(const ClusterState& state, const ClusterState::At& at,
                  const note::PositionFromCommit& n, Findings& findings) const {
    const GroupState& group = *state.groups().find(n.group);
    const GroupPartition& partition = *group.find(n.partition);
    findings.checked(kCommitsKept);
    const auto& acked = partition.acked;
    if (!acked || n.offset >= acked->offset) return;
    const bool later = std::any_of(partition.written.begin(), partition.written.end(),
                                   [&n](const Commit& one) { return one.offset == n.offset; });
    if (later) return;
    // An old answer to a member that the group has expelled meanwhile. (Generations begin anew when
    // the group itself was forgotten.)
    const Owner* owner = partition.owner(at.node);
    const Generation newest = std::min(acked->generation, group.completed.generation);
    std::optional<Excuse> excuse = owner != nullptr && owner->assigned_in < newest
                                       ? Excuse::kExpelledMember
                                       : forgotten(state, group, acked->event);
    // It has asked by name, and the topic's offsets went with it.
    const PartitionState* records = state.find(n.partition);
    if (records != nullptr && (records->deleted || misplaced(group, *records, *acked)))
      excuse = Excuse::kDeletedTopic;
    if (findings.excuse(kCommitsKept, excuse, scope_of(state, group, at.event))) return;
    tell(kCommitsKept, at, findings,
         {fmt::format("{} lost a committed offset of {}", group.text(), name_of(n.partition)),
          fmt::format("offset {}, acknowledged in generation {}, or a later commit",
                      acked->offset.value(), acked->generation.value()),
          n.offset.value() < 0 ? std::string("none") : fmt::format("offset {}", n.offset.value()),
          causes_in(group, partition)});
  }

  // A coordinator with late metadata stores a commit by name for the deleted topic, and removes it
  // with that topic's offsets.
  [[nodiscard]] bool misplaced(const GroupState& group, const PartitionState& records,
                               const Commit& acked) const {
    return !group.find(records.ref)->last_written &&
           for_deleted_.contains({group.ref,
                                  {records.promise.name, records.ref.partition},
                                  acked.generation,
                                  acked.offset});
  }

  // A leader that has not heard of its successor serves what all in-sync replicas have. R13 checks
  // that the successor commits it too.
  static Offset readable_end(const PartitionState& records) {
    Offset end = records.ghost_end;
    for (const ReplicaState& replica : records.states) end = std::max(end, replica.high_watermark);
    return end;
  }

  [[nodiscard]] std::optional<Excuse> beyond_end(GroupRef group, const PartitionState& records,
                                                 Offset committed) const {
    // A position may lie behind a marker, and the application's commit before it.
    const auto kept = kept_.lower_bound({group, records.ref, committed});
    if (records.deleted ||
        (kept != kept_.end() && std::get<0>(*kept) == group && std::get<1>(*kept) == records.ref))
      return Excuse::kDeletedTopic;
    if (records.misled()) return Excuse::kCorruptHeader;
    if (records.rewritten(Offset(committed.value() - 1))) return Excuse::kLostRecords;
    return std::nullopt;
  }

  void check_committed(const ClusterState& state, const ClusterState::At& at,
                       const note::OffsetCommitted& n, Findings& findings) {
    const GroupState& group = *state.groups().find(n.group);
    const auto& acked = group.find(n.partition)->acked;
    // Administrators commit what they like, and members go on from there.
    if (n.generation.value() < 0) {
      if (acked && n.offset < acked->offset && reset_.contains(n.group))
        went_back_[{n.group, n.partition}] = {acked->offset, n.offset, at.event};
      return;
    }
    const PartitionState* records = state.find(n.partition);
    findings.checked(kCommitsRise);
    // Such a commit may be meant for the re-created topic.
    const bool deleted = records != nullptr && records->deleted;
    if (deleted)
      for_deleted_.insert(
          {n.group, {records->promise.name, n.partition.partition}, n.generation, n.offset});
    // A member that has kept only the partition's name commits beside the one that it was given to.
    const auto& owners = group.find(n.partition)->owners;
    const bool shared = owners.size() > 1 && std::ranges::any_of(owners, &Owner::inherited);
    if (shared || is_of_deleted_topic(state, n)) kept_.emplace(n.group, n.partition, n.offset);
    if (records != nullptr && n.offset > readable_end(*records) &&
        !findings.excuse(kCommitsRise, beyond_end(n.group, *records, n.offset),
                         {at.event, n.partition, n.offset, group.text()})) {
      tell(kCommitsRise, at, findings,
           {fmt::format("{} committed an offset beyond the end of {}", group.text(),
                        name_of(n.partition)),
            fmt::format("at most {}", readable_end(*records).value()),
            fmt::format("{}", n.offset.value()), causes_in(group, *group.find(n.partition))});
    }
    // A member may have had to go back, or been sent back. That is over when a later commit beyond
    // the old position is acknowledged.
    const auto back = went_back_.find({n.group, n.partition});
    if (back != went_back_.end() && acked) {
      WentBack& went = back->second;
      const bool over = went.passed && acked->event > went.event && acked->offset >= *went.passed;
      if (n.offset > went.from) went.passed = std::min(went.passed.value_or(n.offset), n.offset);
      if (over) {
        went_back_.erase(back);
      } else if (n.offset >= went.to) {
        return;
      }
    }
    if (!acked || n.offset >= acked->offset || !coordinates(state, group, at.node)) return;
    // The coordinator must refuse it once the partition may have had another owner.
    const bool current =
        n.generation == acked->generation ||
        (group.newer && !owners.empty() && owners.back().assigned_in <= n.generation);
    const auto came_late = [&](const std::string& name, Uuid id) {
      return overtaken_.contains({n.group, n.generation.value(), name, id,
                                  n.partition.partition.value(), n.offset.value()});
    };
    const bool overtaken =
        current && (came_late({}, n.partition.topic) ||
                    (records != nullptr && came_late(records->promise.name, {})));
    std::optional<Excuse> excuse = forgotten(state, group, acked->event);
    if (overtaken) excuse = Excuse::kOvertakenCommit;
    if (shared || deleted || kept_.contains({n.group, n.partition, acked->offset}))
      excuse = Excuse::kDeletedTopic;
    if (findings.excuse(kCommitsRise, excuse, scope_of(state, group, at.event))) return;
    tell(kCommitsRise, at, findings,
         {fmt::format("the committed offset of {} in {} went back without a reset", group.text(),
                      name_of(n.partition)),
          fmt::format("at least {}, which generation {} committed", acked->offset.value(),
                      acked->generation.value()),
          fmt::format("{}, from generation {}", n.offset.value(), n.generation.value()),
          causes_in(group, *group.find(n.partition))});
  }

  struct WentBack {
    Offset from, to;
    std::uint64_t event = 0;
    std::optional<Offset> passed = {};  // the lowest commit beyond `from` since then
  };
  std::map<std::pair<GroupRef, PartitionRef>, WentBack> went_back_;  // the last time
  std::vector<note::OffsetForgotten> expired_;                       // in this event
  std::set<GroupRef> own_retention_;
  std::set<GroupRef> reset_;  // somebody who is no member has sent OffsetCommit
  std::set<std::tuple<GroupRef, PartitionRef, Offset>> kept_;  // positions from a deleted topic
  std::set<std::tuple<GroupRef, TopicPartition, Generation, Offset>> for_deleted_;  // commits
  std::map<std::uint32_t, std::uint64_t> newest_commits_;  // that arrived: when each node sent it
  // Group, generation, topic (name or id), partition and offset of those that came after a newer
  // one.
  std::set<std::tuple<GroupRef, std::int32_t, std::string, Uuid, std::int32_t, std::int64_t>>
      overtaken_;
};

}  // namespace

std::unique_ptr<Checker> make_group_offsets() { return std::make_unique<GroupOffsets>(); }

}  // namespace logarium::checkers
