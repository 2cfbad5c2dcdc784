#include <fmt/format.h>

#include "engine/base/note_replica.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/properties.hpp"

namespace logarium::checkers {
namespace {

// No checksum covers a batch's base offset and leader epoch, so a follower copies a flipped one.
std::string flipped_header(const ClusterState& state, const PartitionState& partition,
                           const note::Appended& copy) {
  const ReplicaState* leader = partition.leader ? partition.replica(*partition.leader) : nullptr;
  if (leader == nullptr || !state.node(leader->node).rot_in(partition)) return {};
  const auto original_at = [&](Offset base) {
    const std::optional<LogEntry> entry = entry_from(leader->entries, base, 0);
    return entry && entry->content == copy.content ? entry : std::nullopt;
  };
  std::optional<LogEntry> original = original_at(copy.base);
  if (original && original->leader_epoch == copy.leader_epoch) return {};
  for (int bit = 0; !original && bit < 63; ++bit)
    original = original_at(Offset(copy.base.value() ^ (std::int64_t{1} << bit)));
  if (!original) return {};
  return fmt::format(
      ": {} stored it at offset {} in leader epoch {}, and a bit flipped in its header, where no "
      "checksum covers it",
      name_of(leader->id), original->base.value(), original->leader_epoch.value());
}

// Property R8.
class LogShape final : public CheckerOf<LogShape> {
 public:
  [[nodiscard]] Property property() const override { return kLogShape; }
  [[nodiscard]] NoteSet interests() const override { return NoteSet::of<note::Appended>(); }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    const auto& appended = note.get<note::Appended>();
    const PartitionState& partition = *state.find(appended.partition);
    const ReplicaState* replica = partition.replica(state.node(at.node).id);
    if (replica == nullptr) return;
    findings.checked(kLogShape);
    const std::size_t count = replica->entries.size();
    if (appended.base >= appended.next)
      tell(findings, at, state, appended, "an empty or negative batch");
    if (count >= 2) {
      const LogEntry& before = replica->entries[count - 2];
      if (before.next > appended.base) tell(findings, at, state, appended, "offsets that overlap");
      if (before.next < replica->entries.back().base) {
        tell(findings, at, state, appended, "a gap that compaction did not cause");
      }
      if (before.leader_epoch > appended.leader_epoch) {
        tell(findings, at, state, appended, "a leader epoch below that of the previous batch");
      }
    }
    if (appended.partition == kMetadataPartition) return;
    if (replica->leader_epoch.value() >= 0 && appended.leader_epoch > replica->leader_epoch) {
      tell(findings, at, state, appended,
           "a batch of a leader epoch that the replica does not know");
    }
  }

 private:
  void tell(Findings& findings, const ClusterState::At& at, const ClusterState& state,
            const note::Appended& appended, const char* seen) const {
    const PartitionState& partition = *state.find(appended.partition);
    report(findings, at,
           {fmt::format("the batch [{}, {}) of leader epoch {} does not fit the log of {}{}",
                        appended.base.value(), appended.next.value(), appended.leader_epoch.value(),
                        name_of(appended.partition), flipped_header(state, partition, appended)),
            "offsets that increase and leader epochs that never decrease", seen,
            records_of(partition)});
  }
};

}  // namespace

std::unique_ptr<Checker> make_log_shape() { return std::make_unique<LogShape>(); }

}  // namespace logarium::checkers
