#pragma once
// Disk: one node's simulated disk: a file system, a queue of operations performed strictly in
// issue order, their durations, and its faults. An operation changes the page cache at the moment
// at which its IoDone is made, so what a crash keeps is exactly what was answered plus a seeded
// prefix of what was not.

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/base/io.hpp"
#include "engine/base/random.hpp"
#include "engine/base/search_hints.hpp"
#include "engine/base/time.hpp"
#include "sim/world/disk_queue.hpp"
#include "sim/world/file_system.hpp"
#include "sim/world/options.hpp"
#include "sim/world/types.hpp"

namespace logarium::world {

class Disk {
 public:
  Disk(const DiskOptions& options, Random random)
      : options_(options),
        random_(random),
        files_({options.record_weight, options.packs}),
        queue_({options.packs}) {}

  // Queues an operation. True when the disk was idle: then begin() must be scheduled for.
  [[nodiscard]] bool submit(const FileOp& op);
  [[nodiscard]] bool idle() const { return queue_.empty(); }
  // Starts the oldest operation and returns when it is done. REQUIRES: !idle().
  Instant begin(Instant now, FaultCounts& counts);
  // Performs the oldest operation and answers it in `done`. REQUIRES: !idle().
  void finish(Instant now, IoDone& done, FaultCounts& counts, Counters& counters);
  // The operations that the fault has affected, also after its end.
  [[nodiscard]] std::uint64_t effects(FaultId id) const {
    return effects_.contains(id) ? effects_.at(id) : 0;
  }
  // Grows when the queue is dropped or the oldest operation gets another end, so that a scheduled
  // completion is known to be stale.
  [[nodiscard]] std::uint32_t generation() const { return generation_; }

  // The process died: a seeded prefix of the unfinished operations is applied, the last one
  // possibly torn. Returns bytes of unfinished writes that were not applied.
  std::int64_t crash(Instant now);
  struct PowerLoss {
    FileSystem::Loss files;
    std::int64_t torn_bytes = 0;  // as crash() returns
  };
  // The machine lost its power.
  PowerLoss lose_power(Instant now);
  // Everything is gone; returns how many bytes. REQUIRES: idle().
  std::int64_t wipe();
  // Flips one seeded bit of one seeded file whose path starts with `prefix` and that is not
  // empty. Returns its path; empty when there is no such file.
  std::string rot(std::string_view prefix);
  // A flipped bit: which byte of which file it was in. The byte may have gone since, or the file.
  struct Rot {
    std::string path;
    std::int64_t position = 0;
  };
  // All of them since the disk was last empty, in order.
  [[nodiscard]] const std::vector<Rot>& rotten() const { return rotten_; }

  void begin_fault(FaultId id, const DiskFault& fault, Instant now) {
    write_back(now);
    faults_.emplace(id, fault);
  }
  // What is left to do of an operation that the fault slowed goes on without it: returns when the
  // operation is done now, under a new generation.
  [[nodiscard]] std::optional<Instant> end_fault(FaultId id, Instant now);

  // For checkers and tests.
  [[nodiscard]] const FileSystem& files() const { return files_; }
  [[nodiscard]] std::size_t queued() const { return queue_.size(); }
  [[nodiscard]] bool slowed() const {
    return std::ranges::any_of(
        faults_, [](const auto& one) { return one.second.kind == FaultKind::kDiskSlow; });
  }
  // How long it has worked without a rest; 0 when it is idle.
  [[nodiscard]] Duration busy_for(Instant now) const {
    return idle() ? Duration{} : now - busy_since_;
  }
  // How long the operations behind the present one may take, if all are syncs.
  [[nodiscard]] Duration backlog() const {
    return idle() ? Duration{} : options_.sync_latency.max() * (std::ssize(queue_) - 1);
  }
  [[nodiscard]] std::uint64_t random_fingerprint() const { return random_.fingerprint(); }

 private:
  // Index into open_; its size when the file is not open.
  [[nodiscard]] std::size_t slot_of(FileId file) const;
  // What each byte of the file counts as; 1 when it is not open.
  [[nodiscard]] std::int64_t weight_of(FileId file) const;
  void count(FaultId fault, FaultCounts& counts);
  void count_full(FaultCounts& counts);
  [[nodiscard]] bool fails(const FileOp& op, FaultCounts& counts);
  [[nodiscard]] bool full() const;
  // Catches up with the kernel's periodic writeback. Only operations and a power loss can tell
  // whether it has happened, so it needs no events.
  void write_back(Instant now);
  // `disk slow` multiplies an operation's own time by all factors, and adds all delays.
  [[nodiscard]] Duration multiplied(Duration healthy) const;
  [[nodiscard]] Duration added() const;
  // How many writes of this latency a sampled one stands for.
  [[nodiscard]] std::int64_t writes_for(Duration latency);
  // How long the operation takes on a healthy disk.
  [[nodiscard]] Duration duration_of(const FileOp& op);
  void perform(FileOp& op, IoDone& done, FaultCounts& counts);
  void perform_sound(FileOp& op, IoDone& done, FaultCounts& counts);
  void perform_open(const FileOp& op, IoDone& done, FaultCounts& counts);
  void perform_write(FileOp& op, FileSystem::Inode inode, IoDone& done, FaultCounts& counts);
  // Applies a prefix of the queue and drops the rest; returns bytes of writes not applied.
  std::int64_t apply_unfinished();

  struct OpenFile {
    FileId id;
    FileSystem::Inode inode = FileSystem::kNone;
  };

  DiskOptions options_;
  Random random_;
  FileSystem files_;
  DiskQueue queue_;
  std::vector<OpenFile> open_;  // by file id
  SearchHints open_hints_;
  std::map<FileId, std::string> paths_;  // of the open files as opened, for faults by path
  std::set<FileId> spoiled_;             // an operation on them failed: no rename may name them
  std::map<FaultId, DiskFault> faults_;
  Instant done_at_{0};           // of the oldest operation, once begun
  Duration work_;                // the last part of its time, to which the factors apply
  std::int64_t stands_for_ = 1;  // so many operations, for the one in progress
  Duration behind_;  // an estimate of the sampled writes that wait in producers and connections
  Instant busy_since_{0};           // of use while there are operations
  std::vector<FaultId> slowed_by_;  // that operation
  Instant next_writeback_{0};
  std::vector<Rot> rotten_;
  std::uint32_t generation_ = 0;
  std::map<FaultId, std::uint64_t> effects_;
};

}  // namespace logarium::world
