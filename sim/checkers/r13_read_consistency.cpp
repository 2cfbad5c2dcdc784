#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "engine/base/note_client.hpp"
#include "engine/base/note_replica.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/fork.hpp"
#include "sim/checkers/properties.hpp"

namespace logarium::checkers {
namespace {

// Property R13; Vanlightly kip_966 ConsistentRead, for read_uncommitted consumers. What a consumer
// reads lies below the high watermark of the replica that served it, so some replica has told one
// as high. A leader that has not heard of its successor yet may still commit and serve what every
// in-sync replica has; the successor then commits it too. So a read beyond the ghost waits until
// the ghost has grown there.
class ReadConsistency final : public CheckerOf<ReadConsistency> {
 public:
  [[nodiscard]] Property property() const override { return kReadConsistency; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::Delivered, note::HighWatermarkMoved, note::ReplicaOpened>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    if (const auto* read = note.get_if<note::Delivered>()) {
      const PartitionState* partition = state.find(read->partition);
      if (partition == nullptr) return;
      findings.checked(kReadConsistency);
      if (read->next > told_of(*partition) && !moved_by_rot(state, *partition, *read)) {
        tell_uncommitted(*partition, *read, at, findings);
        return;
      }
      const Read one{*read, at};
      if (!judge(state, *partition, one, findings)) early_[read->partition].push_back(one);
      return;
    }
    if (const auto* opened = note.get_if<note::ReplicaOpened>()) {
      Offset& told = told_of(*state.find(opened->partition));
      told = std::max(told, opened->high_watermark);
      return;
    }
    const auto& moved = note.get<note::HighWatermarkMoved>();
    const PartitionState& partition = *state.find(moved.partition);
    Offset& told = told_of(partition);
    told = std::max(told, moved.high_watermark);
    if (early_.empty()) return;
    const auto waiting = early_.find(moved.partition);
    if (waiting == early_.end()) return;
    std::erase_if(waiting->second,
                  [&](const Read& read) { return judge(state, partition, read, findings); });
    if (waiting->second.empty()) early_.erase(waiting);
  }
  void at_end(const ClusterState& state, const world::World&, const Moment&,
              Findings& findings) override {
    for (const auto& [ref, reads] : early_) {
      const PartitionState& partition = *state.find(ref);
      // A cut may have come since, after which nothing was committed any more.
      for (const Read& read : reads) {
        if (judge(state, partition, read, findings)) continue;
        if (partition.deleted) {
          findings.excuse(kReadConsistency, Excuse::kDeletedTopic,
                          {read.at.event, ref, read.note.base});
        } else {
          tell(state, partition, read, nullptr, findings);
        }
      }
    }
  }

 private:
  struct Read {
    note::Delivered note;
    ClusterState::At at;
  };

  // False while the ghost does not reach the read. A broker may serve what it had committed before
  // it hears of a cut: that its record was lost is judged by R3 and R4.
  bool judge(const ClusterState& state, const PartitionState& partition, const Read& read,
             Findings& findings) const {
    const Offset base = read.note.base;
    if (holds(partition.ghost, read.note)) return true;
    const auto excused = [&](Excuse excuse) {
      return findings.excuse(kReadConsistency, excuse, {read.at.event, partition.ref, base});
    };
    for (const GhostCut& cut : partition.cuts) {
      // Beyond what was known to be committed when the cut took all from there on.
      const bool beyond = !cut.took_nothing() && cut.event > read.at.event && base >= cut.to;
      const bool of_deposed = partition.replaced_from_outside(read.note.leader_epoch) &&
                              read.note.leader_epoch < cut.leader_epoch && cut.covers(base);
      if (holds(cut.lost, read.note) || beyond || of_deposed) return excused(Excuse::kLostRecords);
    }
    const std::size_t i = entry_at(partition.ghost, base);
    if (i == partition.ghost.size())
      return base < partition.ghost_start && excused(Excuse::kRemoved);
    if (read.note.next <= partition.compacted_below) return excused(Excuse::kCompacted);
    const LogEntry other = partition.ghost[i];
    tell(state, partition, read, &other, findings);
    return true;
  }
  static bool holds(const LogEntries& entries, const note::Delivered& read) {
    const std::size_t i = entry_at(entries, read.base);
    return i < entries.size() && entries[i].content == read.content;
  }
  void tell(const ClusterState& state, const PartitionState& partition, const Read& read,
            const LogEntry* other, Findings& findings) const {
    std::optional<Fork> fork;
    if (other != nullptr) {
      const note::Delivered& got = read.note;
      const LogEntry batch{got.base, got.next, got.leader_epoch, kNoContent, got.content, 0, 0};
      fork = {got.base, side_of(state, partition.ref, "the consumer", batch),
              side_of(state, partition.ref, kCommittedLog, *other)};
    }
    report(findings, read.at,
           {fmt::format("a consumer read offset {} of {}, which {}", read.note.base.value(),
                        name_of(partition.ref),
                        other != nullptr ? "holds another record" : "was never committed"),
            "committed records only, each at its own offset",
            other != nullptr ? fmt::format("content {:016x} instead of {:016x}", read.note.content,
                                           other->content)
                             : fmt::format("committed up to {}", partition.ghost_end.value()),
            records_of(partition), std::move(fork)});
  }
  void tell_uncommitted(const PartitionState& partition, const note::Delivered& read,
                        const ClusterState::At& at, Findings& findings) {
    report(findings, at,
           {fmt::format("a consumer read offset {} of {}, which was not committed yet",
                        read.next.value() - 1, name_of(partition.ref)),
            "committed records only, each at its own offset",
            fmt::format("the highest high watermark of any replica was {}",
                        told_of(partition).value()),
            records_of(partition)});
  }
  // No checksum reaches a batch's base offset: flipped bits may have moved it. What is behind that
  // is known when the run is over (Misread).
  static bool moved_by_rot(const ClusterState& state, const PartitionState& partition,
                           const note::Delivered& read) {
    bool rot = false;
    for (const ReplicaState& replica : partition.states) {
      if (holds(replica.entries, read)) return false;
      rot = rot || state.node(replica.node).rot_in(partition);
    }
    return rot;
  }
  // The highest high watermark that any replica of the partition has told.
  Offset& told_of(const PartitionState& partition) {
    if (told_.size() <= partition.index) told_.resize(partition.index + 1);
    return told_[partition.index];
  }

  std::vector<Offset> told_;  // by PartitionState::index
  std::map<PartitionRef, std::vector<Read>> early_;
};

}  // namespace

std::unique_ptr<Checker> make_read_consistency() { return std::make_unique<ReadConsistency>(); }

}  // namespace logarium::checkers
