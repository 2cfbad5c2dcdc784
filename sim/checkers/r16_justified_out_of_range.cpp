#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "engine/base/note_client.hpp"
#include "engine/base/note_cluster.hpp"
#include "engine/base/note_group.hpp"
#include "engine/base/note_replica.hpp"
#include "engine/protocol/error_code.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/properties.hpp"

namespace logarium::checkers {
namespace {

// Property R16.
class JustifiedOutOfRange final : public CheckerOf<JustifiedOutOfRange> {
 public:
  [[nodiscard]] Property property() const override { return kJustifiedOutOfRange; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::OutOfRange, note::PositionReset, note::PositionFromCommit,
                       note::ErrorInjected>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    if (const auto* answer = note.get_if<note::OutOfRange>()) {
      findings.checked(kJustifiedOutOfRange);
      const PartitionState* partition = state.find(answer->partition);
      if (partition != nullptr &&
          (answer->asked > partition->ghost_end || has_removed(*partition, at.node, answer->asked)))
        refused_[{answer->partition, answer->asked}] = at.event;
      if (answer->asked < answer->log_start || answer->asked > answer->log_end) return;
      // By the epoch of its last record, too, a follower may be out of range; that may have rotted.
      const auto rotten = [&](const ReplicaState& one) {
        return one.node != at.node && one.log_end == answer->asked &&
               state.node(one.node).rot_in(*partition);
      };
      if (partition != nullptr && !partition->misled() &&
          std::ranges::any_of(partition->states, rotten) &&
          findings.excuse(property(), Excuse::kBitRot, {at.event, partition->ref, answer->asked}))
        return;
      report(findings, at,
             {fmt::format("a fetch of {} returned OFFSET_OUT_OF_RANGE without cause",
                          name_of(answer->partition)),
              fmt::format("offset {} to be served from [{}, {}]", answer->asked.value(),
                          answer->log_start.value(), answer->log_end.value()),
              "OFFSET_OUT_OF_RANGE", partition != nullptr ? records_of(*partition) : Origin{}});
      return;
    }
    if (const auto* injected = note.get_if<note::ErrorInjected>()) {
      if (static_cast<protocol::ErrorCode>(injected->error) ==
          protocol::ErrorCode::kOffsetOutOfRange)
        injected_ = Cause{at.event, at.time, at.node, "a fault injected OFFSET_OUT_OF_RANGE"};
      return;
    }
    if (const auto* read = note.get_if<note::PositionFromCommit>()) {
      from_commits_.emplace(at.node, read->partition);
      return;
    }
    const auto& reset = note.get<note::PositionReset>();
    const PartitionState* partition = state.find(reset.partition);
    if (partition == nullptr) return;
    const std::uint64_t since = std::exchange(last_resets_[{at.node, reset.partition}], at.event);
    if (reset.cause != note::ResetCause::kOutOfRange && !claims_truncation(state, at.node, reset))
      return;
    findings.checked(kJustifiedOutOfRange);
    if (reset.from < partition->ghost_start || reset.from > partition->ghost_end) return;
    // The log may have grown between the broker's answer and the reset.
    const auto refused = refused_.find({reset.partition, reset.from});
    if (refused != refused_.end() && refused->second > since) return;
    const Scope scope{at.event, reset.partition, reset.from};
    if (partition->deleted && findings.excuse(property(), Excuse::kDeletedTopic, scope)) return;
    // A cut took the last record that the consumer had read, and new ones have come since. Or a
    // deposed leader had removed the next one.
    const bool lost =
        partition->rewritten(Offset(reset.from.value() - 1)) ||
        (partition->rewritten(reset.from) &&
         std::max(partition->retained_from(at.event), partition->compacted_below) > reset.from);
    if (lost && findings.excuse(property(), Excuse::kLostRecords, scope)) return;
    Origin origin;
    if (injected_ && injected_->event > since) origin.causes.push_back(*injected_);
    report(findings, at,
           {fmt::format("a consumer of {} was reset although its position was within the log",
                        name_of(reset.partition)),
            fmt::format("to continue at offset {}", reset.from.value()),
            fmt::format("reset to {}; records from {} to {} were committed", reset.to.value(),
                        partition->ghost_start.value(), partition->ghost_end.value()),
            std::move(origin)});
  }

 private:
  // Each replica has its own retention. A leader that is deposed already has not moved the ghost.
  static bool has_removed(const PartitionState& partition, NodeIndex node, Offset offset) {
    return std::ranges::any_of(partition.states, [&](const ReplicaState& one) {
      return one.node == node && one.leading && offset < one.removed_below;
    });
  }
  // As in Kafka, a position that an application has stored may be validated at a deposed leader,
  // and one in a re-created topic may have an epoch of the old topic.
  [[nodiscard]] bool claims_truncation(const ClusterState& state, NodeIndex node,
                                       const note::PositionReset& reset) const {
    const PartitionState& partition = *state.find(reset.partition);
    if (reset.cause != note::ResetCause::kTruncation || reset.from <= partition.ghost_start ||
        !from_commits_.contains({node, reset.partition}))
      return false;
    return std::none_of(state.partitions().begin(), state.partitions().end(),
                        [&](const PartitionState& one) {
                          return one.deleted && one.promise.name == partition.promise.name;
                        });
  }

  // The last event in which a broker refused an offset above the committed end, or a removed one.
  std::map<std::pair<PartitionRef, Offset>, std::uint64_t> refused_;
  std::map<std::pair<NodeIndex, PartitionRef>, std::uint64_t> last_resets_;  // events
  std::set<std::pair<NodeIndex, PartitionRef>> from_commits_;
  std::optional<Cause> injected_;  // the last one
};

}  // namespace

std::unique_ptr<Checker> make_justified_out_of_range() {
  return std::make_unique<JustifiedOutOfRange>();
}

}  // namespace logarium::checkers
