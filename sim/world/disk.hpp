#pragma once
// Disk: one node's simulated disk: a file system, a queue of operations, their durations, and its
// faults. It performs one sync and one other operation at a time, in the order that IoOrder allows.
// An operation changes the page cache at the moment at which its IoDone is made, so what a crash
// keeps is exactly what was answered plus a seeded prefix of what was not.

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/base/io_order.hpp"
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

  // The end of an operation, to be scheduled.
  struct Due {
    Instant at{0};
    std::uint32_t ticket = 0;
  };
  void submit(Instant now, const FileOp& op);
  [[nodiscard]] bool idle() const { return queue_.empty() && aside_.empty(); }
  // Starts an operation, if one can begin. Call it until none can, after submit() and finish().
  [[nodiscard]] std::optional<Due> begin(Instant now, FaultCounts& counts);
  // False once the operation was dropped or got another end.
  [[nodiscard]] bool awaits(std::uint32_t ticket) const {
    return ticket == sync_.due.ticket || ticket == other_.due.ticket;
  }
  // Performs the operation and answers it in `done`. REQUIRES: awaits(due.ticket).
  void finish(Due due, IoDone& done, FaultCounts& counts, Counters& counters);
  // The operations that the fault has affected, also after its end.
  [[nodiscard]] std::uint64_t effects(FaultId id) const {
    return effects_.contains(id) ? effects_.at(id) : 0;
  }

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
  // What is left to do of the operations that the fault slowed goes on without it: returns their
  // new ends.
  [[nodiscard]] std::vector<Due> end_fault(FaultId id, Instant now);

  // For checkers and tests.
  [[nodiscard]] const FileSystem& files() const { return files_; }
  [[nodiscard]] std::size_t queued() const { return queue_.size() + aside_.size(); }
  [[nodiscard]] bool slowed() const {
    return std::ranges::any_of(
        faults_, [](const auto& one) { return one.second.kind == FaultKind::kDiskSlow; });
  }
  // How long it has worked without a rest; 0 when it is idle. On a healthy disk, a moment at which
  // all appends and reads are done and only other work is left is a rest.
  [[nodiscard]] Duration busy_for(Instant now) const {
    return idle() ? Duration{} : now - busy_since_;
  }
  // How long the operations behind the present one may take, if all are syncs.
  [[nodiscard]] Duration backlog() const {
    return idle() ? Duration{}
                  : options_.sync_latency.max() * static_cast<std::int64_t>(queued() - 1);
  }
  [[nodiscard]] std::uint64_t random_fingerprint() const { return random_.fingerprint(); }

 private:
  // Behind so many waiting operations or bytes, nothing overtakes a sync any more.
  static constexpr std::size_t kAsideOperationsMax = 4096;
  static constexpr std::int64_t kAsideBytesMax = std::int64_t{4} << 20;

  // An operation in progress; none while its ticket is 0.
  struct Running {
    Due due;
    std::optional<IoId> aside;    // else it is the first of the queue
    Duration work;                // the last part of its time, to which the factors apply
    std::int64_t stands_for = 1;  // so many operations of the exact run; 0: it continues a write
    std::vector<FaultId> slowed_by;
  };

  Due run(Running& running, const FileOp& op, Instant now, FaultCounts& counts);
  void reschedule(Running& running, Instant at);
  void set_aside();
  [[nodiscard]] FileOp take_aside(IoId id);
  [[nodiscard]] FileOp take_oldest();
  void answer(FileOp& op, IoDone& done, FaultCounts& counts, Counters& counters);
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
  [[nodiscard]] Duration duration_of(const FileOp& op, Running& running, Instant now);
  [[nodiscard]] Duration latency_of_write(const FileOp& op, Running& running, Instant now);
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
  // Older than all in the queue: syncs and what waits for them. They leave the queue
  // so that appends and reads can overtake them.
  IoOrder aside_;
  std::int64_t aside_bytes_ = 0;
  std::size_t overtakers_ = 0;        // unfinished operations with an `after`
  std::size_t overtaking_syncs_ = 0;  // among those
  std::deque<IoId> ready_syncs_;      // they wait for nothing but the sync in progress
  Running sync_, other_;
  std::int64_t sync_length_ = 0;  // of the file when its sync began
  std::vector<OpenFile> open_;    // by file id
  SearchHints open_hints_;
  std::map<FileId, std::string> paths_;  // of the open files as opened, for faults by path
  std::set<FileId> spoiled_;             // an operation on them failed: no rename may name them
  std::map<FaultId, DiskFault> faults_;
  Duration behind_;  // an estimate of the sampled writes that wait in producers and connections
  Instant busy_since_{0};  // of use while there are operations
  Instant last_end_{0};
  std::optional<FileId> fetched_to_;  // of the last operation but syncs, if that was such a write
  Instant next_writeback_{0};
  std::vector<Rot> rotten_;
  std::uint32_t last_ticket_ = 0;
  std::map<FaultId, std::uint64_t> effects_;
};

}  // namespace logarium::world
