#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "engine/base/note_host.hpp"
#include "engine/base/note_replica.hpp"
#include "engine/log/log.hpp"
#include "engine/log/paths.hpp"
#include "engine/replica/partition.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/checkers/stored_batch.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

// Property R19, the part that notes show: what was synced is there after a restart, and after a
// crash without power loss everything that was written is. A wipe takes both promises away.
class Recovery final : public CheckerOf<Recovery> {
 public:
  [[nodiscard]] Property property() const override { return kRecovery; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::ReplicaOpened, note::ReplicaDeleted, note::ProcessEnded,
                       note::DiskWiped, note::DirectoryOffline, note::FaultBegan>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings&) override {
    if (const auto* ended = note.get_if<note::ProcessEnded>()) {
      remember(state, at.node, ended->cause == note::EndCause::kPowerLoss);
    } else if (note.is<note::DiskWiped>() || note.is<note::DirectoryOffline>()) {
      promised_.erase(at.node);
      opened_.erase(at.node);
      if (note.is<note::DiskWiped>()) flipped_.erase(at.node);
    } else if (const auto* deleted = note.get_if<note::ReplicaDeleted>()) {
      promised_[at.node].erase(deleted->partition);
      opened_[at.node].erase(deleted->partition);
    } else if (const auto* began = note.get_if<note::FaultBegan>()) {
      const auto kind = static_cast<world::FaultKind>(began->kind);
      if (kind == world::FaultKind::kBitRot) ++flipped_[at.node];
      if (kind == world::FaultKind::kPowerLoss) lower_to_synced(at.node);
    } else {
      opening_.push_back(note.get<note::ReplicaOpened>());
    }
  }
  // A metadata log that ends before the newest snapshot is replaced by it at once: what a power
  // loss brought back is the files that the snapshot had replaced, of which the removal was not
  // durable.
  void after_event(const ClusterState& state, const ClusterState::At& at,
                   Findings& findings) override {
    for (note::ReplicaOpened& opened : std::exchange(opening_, {})) {
      const ReplicaState* replica = state.find(opened.partition)->replica(state.node(at.node).id);
      if (replica != nullptr) opened.log_end = std::max(opened.log_end, replica->log_end);
      check(state, at, opened, findings);
    }
  }
  void look(const ClusterState& state, const world::World& world, const ClusterState::At& at,
            Findings& findings) override {
    for (auto& [scope, words] : std::exchange(after_rot_, {})) {
      if (rot_explains(state, world, at.node, *scope.partition)) {
        findings.excuse(kRecovery, Excuse::kBitRot, scope);
      } else {
        report(findings, at, std::move(words));
      }
    }
  }

  // A missing sync loses records only if the power fails before the kernel's writeback.
  void audit(const ServerStep& step, const OpenRequests&, Findings& findings) override {
    constexpr std::size_t kLogsMax = 4;
    const std::set<PartitionRef>& logs = opened_[step.at.node];
    PartitionRef& last = audited_[step.at.node];
    for (std::size_t i = 0; i < std::min(kLogsMax, logs.size()); ++i) {
      const auto next = logs.upper_bound(last);
      last = next == logs.end() ? *logs.begin() : *next;
      const replica::Partition* replica = last == kMetadataPartition ? nullptr : step.replica(last);
      if (replica != nullptr) check_synced(step, replica->log(), findings);
    }
  }

 private:
  // The segment with the last synced record, and those that were rolled just before it.
  static void check_synced(const ServerStep& step, const log::Log& log, Findings& findings) {
    constexpr std::size_t kRolledMax = 2;
    const PartitionRef ref = log.identity().partition;
    const Offset start = std::max(log.log_start(), step.state.find(ref)->compacted_below);
    if (!log.ready() || log.synced_end() <= start) return;
    const std::size_t last = log.segments().find(log.synced_end() - 1);
    const std::size_t first =
        std::max(log.segments().find(start), last - std::min(last, kRolledMax));
    for (std::size_t at = first; at <= last; ++at) check_synced(step, log, at, findings);
  }
  static void check_synced(const ServerStep& step, const log::Log& log, std::size_t at,
                           Findings& findings) {
    const PartitionRef ref = log.identity().partition;
    const log::Segment& segment = log.segments()[at];
    const world::FileSystem& files = step.world.files(step.at.node);
    const std::string path =
        log::file_path(log.identity().directory, segment.base, log::kLogSuffix);
    const auto inode = files.find(path);
    if (segment.size == 0 || inode == world::FileSystem::kNone) return;
    const bool whole = log.synced_end() >= log.segments().upper_bound(at, log.pending_end());
    // A slow disk may still hold bytes that the log has truncated.
    const world::File& file = files.file(inode);
    const std::int64_t excess = std::max<std::int64_t>(file.size() - segment.size, 0);
    const std::int64_t unsynced = whole ? file.unsynced_bytes() - excess : 0;
    if (unsynced <= 0 && !files.is_new_name(path)) return;
    tell(
        kRecovery, step, ref, findings,
        {fmt::format("{} takes records of {} for synced that a power loss would remove",
                     name_of(step.state.node(step.at.node).id), name_of(ref)),
         fmt::format("records below offset {} on stable storage", log.synced_end().value()),
         unsynced > 0
             ? fmt::format("{} unsynced bytes in segment {}", unsynced, segment.base.value())
             : fmt::format("segment {} in a directory that was not synced", segment.base.value())});
  }

  // Recovery truncates a segment at a batch whose CRC is wrong. So a flipped bit that is still in
  // its segment explains no loss.
  static bool rot_explains(const ClusterState& state, const world::World& world, NodeIndex index,
                           PartitionRef ref) {
    const log::Log* log = log_of(world, index, ref);
    NodeState node = state.node(index);
    if (log == nullptr || node.rot.empty() || state.find(ref)->misled()) return true;
    for (std::size_t i = 0; i < log->segments().size(); ++i) {
      const log::Segment& segment = log->segments()[i];
      const std::string file = fmt::format("/{:020}.log", segment.base.value());
      std::erase_if(node.rot, [&](const world::Disk::Rot& one) {
        return one.path.ends_with(file) && one.position < segment.size;
      });
    }
    return !node.rot.empty() && node.rot_in(*state.find(ref));
  }

  struct Promise {
    Offset start, written, synced;
    bool power_lost = false;
  };

  void remember(const ClusterState& state, NodeIndex node, bool power_lost) {
    // What was not open yet when the process ended keeps the promise of the time before.
    if (power_lost) lower_to_synced(node);
    auto& replicas = promised_[node];
    for (const PartitionRef ref : opened_[node]) {
      const PartitionState& partition = *state.find(ref);
      const ReplicaState* replica = partition.replica(state.node(node).id);
      if (replica == nullptr) continue;
      replicas[ref] = {replica->log_start, replica->log_end, replica->synced_end, power_lost};
    }
    opened_.erase(node);
  }
  // A machine may also lose its power after its process has ended.
  void lower_to_synced(NodeIndex node) {
    const auto at = promised_.find(node);
    if (at == promised_.end()) return;
    for (auto& [ref, promise] : at->second) promise.power_lost = true;
  }
  void check(const ClusterState& state, const ClusterState::At& at,
             const note::ReplicaOpened& opened, Findings& findings) {
    opened_[at.node].insert(opened.partition);
    const auto node = promised_.find(at.node);
    if (node == promised_.end()) return;
    const auto found = node->second.find(opened.partition);
    if (found == node->second.end()) return;
    const Promise promise = found->second;
    node->second.erase(found);
    findings.checked(kRecovery);
    const Offset least = promise.power_lost ? promise.synced : promise.written;
    // An empty log may come back without its place: nobody syncs a file that holds no records.
    if (promise.start >= least) return;
    // A snapshot may stand in the place of metadata. Else no log begins later than it was told to.
    const bool metadata = opened.partition == kMetadataPartition;
    const bool later = !metadata && opened.log_start > promise.start;
    const bool whole = opened.log_end >= least || (metadata && opened.log_start >= least);
    if (whole && !later) return;
    const PartitionState& partition = *state.find(opened.partition);
    Words words{
        fmt::format("{} restarted without records of {} that its disk had kept",
                    name_of(state.node(at.node).id), name_of(opened.partition)),
        fmt::format("a log from {} to at least {} ({})", promise.start.value(), least.value(),
                    promise.power_lost ? "synced before the power loss"
                                       : "written before the process ended"),
        fmt::format("a log from {} to {}", opened.log_start.value(), opened.log_end.value()),
        with_loss(causes_in(partition), partition, partition.replica(state.node(at.node).id))};
    // A flipped bit is in one log.
    if (flipped_[at.node] > 0 && state.node(at.node).rot_in(partition)) {
      --flipped_[at.node];
      after_rot_.emplace_back(
          Scope{at.event, opened.partition, opened.log_end, name_of(state.node(at.node).id)},
          std::move(words));
      return;
    }
    report(findings, at, std::move(words));
  }

  std::vector<note::ReplicaOpened> opening_;        // in this event
  std::vector<std::pair<Scope, Words>> after_rot_;  // losses in this event
  std::map<NodeIndex, std::map<PartitionRef, Promise>> promised_;
  std::map<NodeIndex, std::set<PartitionRef>> opened_;  // since the last start
  std::map<NodeIndex, PartitionRef> audited_;           // last
  std::map<NodeIndex, int> flipped_;  // bits of its disk, whose damage has not shown yet
};

}  // namespace

std::unique_ptr<Checker> make_recovery() { return std::make_unique<Recovery>(); }

}  // namespace logarium::checkers
