#include "sim/world/disk.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/ensure.hpp"

namespace logarium::world {
namespace {

// Time for so many bytes at so many per second (0: at once).
Duration transfer(std::int64_t bytes, std::int64_t bytes_per_second) {
  if (bytes_per_second <= 0 || bytes <= 0) return {};
  constexpr std::int64_t kSecond = 1'000'000'000;
  return {bytes / bytes_per_second * kSecond +
          bytes % bytes_per_second * (kSecond / 1000) / bytes_per_second * 1000};
}

bool covers(const DiskFault& fault, FileOpKind kind) {
  switch (kind) {
    case FileOpKind::kWrite:
    case FileOpKind::kTruncate:
      return fault.writes;
    case FileOpKind::kRead:
      return fault.reads;
    case FileOpKind::kSync:
    case FileOpKind::kSyncDir:
      return fault.syncs;
    case FileOpKind::kOpen:
    case FileOpKind::kClose:
    case FileOpKind::kRename:
    case FileOpKind::kRemove:
    case FileOpKind::kMakeDir:
    case FileOpKind::kList:
      return fault.others;
  }
  return false;
}

}  // namespace

bool Disk::submit(const FileOp& op) {
  queue_.push(op);
  return queue_.size() == 1;
}

std::size_t Disk::slot_of(FileId file) const {
  return open_hints_.find(open_, file.value(), [](const OpenFile& one) { return one.id.value(); });
}

std::int64_t Disk::weight_of(FileId file) const {
  if (options_.record_weight == 1) return 1;
  const std::size_t slot = slot_of(file);
  return slot < open_.size() ? files_.weight(open_[slot].inode) : 1;
}

Duration Disk::multiplied(Duration healthy) const {
  constexpr std::int64_t kMostNs = 1'000'000'000'000'000;  // 11 days, far from an overflow
  for (const auto& [id, fault] : faults_) {
    if (fault.kind == FaultKind::kDiskSlow)
      healthy = Duration{std::min(healthy.ns, kMostNs / fault.factor)} * fault.factor;
  }
  return healthy;
}

Duration Disk::added() const {
  Duration sum;
  for (const auto& [id, fault] : faults_) {
    if (fault.kind == FaultKind::kDiskSlow) sum = sum + fault.extra;
  }
  return sum;
}

std::int64_t Disk::writes_for(Duration latency) {
  latency = multiplied(latency) + added();
  const auto& [usual, full, time, queued] = options_.write_weight;
  const std::int64_t writes =
      std::clamp(queued + (time - behind_).ns / std::max<std::int64_t>(latency.ns, 1), full, usual);
  behind_ = std::max(behind_ + latency * writes - time, Duration{});
  return writes;
}

Duration Disk::duration_of(const FileOp& op) {
  const std::int64_t weight = weight_of(op.file);
  stands_for_ = 1;
  switch (op.kind) {
    case FileOpKind::kWrite: {
      const Duration latency = options_.write_latency.draw(random_);
      if (weight > 1) stands_for_ = writes_for(latency);
      return latency * stands_for_ +
             transfer(op.bytes.size() * weight, options_.write_bytes_per_second);
    }
    case FileOpKind::kRead:
      return options_.read_latency.draw(random_) +
             transfer(op.length * weight, options_.read_bytes_per_second);
    case FileOpKind::kSync: {
      const std::size_t slot = slot_of(op.file);
      const std::int64_t dirty =
          slot < open_.size() ? files_.file(open_[slot].inode).unsynced_bytes() * weight : 0;
      return options_.sync_latency.draw(random_) + transfer(dirty, options_.sync_bytes_per_second);
    }
    case FileOpKind::kSyncDir:
      return options_.sync_latency.draw(random_);
    case FileOpKind::kOpen:
    case FileOpKind::kClose:
    case FileOpKind::kTruncate:
    case FileOpKind::kRename:
    case FileOpKind::kRemove:
    case FileOpKind::kMakeDir:
    case FileOpKind::kList:
      return options_.meta_latency.draw(random_);
  }
  return {};
}

void Disk::write_back(Instant now) {
  files_.set_time(now);
  const Duration interval = options_.writeback_interval;
  if (now < next_writeback_ || interval.ns == 0) return;
  // On a slow disk each round takes as long as a sync.
  if (slowed()) now = now - (multiplied(options_.sync_latency.max()) + added());
  if (now < next_writeback_) return;
  const Instant last{now.ns - now.ns % interval.ns};
  files_.write_back(last - options_.writeback_after);
  next_writeback_ = last + interval;
}

void Disk::count(FaultId fault, FaultCounts& counts) {
  counts.add(faults_.at(fault).kind);
  ++effects_[fault];
}

void Disk::count_full(FaultCounts& counts) {
  counts.add(FaultKind::kDiskFull);
  for (const auto& [id, fault] : faults_) {
    if (fault.kind == FaultKind::kDiskFull) ++effects_[id];
  }
}

Instant Disk::begin(Instant now, FaultCounts& counts) {
  write_back(now);
  // The one before ended just now, or there was none.
  if (done_at_ != now) busy_since_ = now;
  work_ = multiplied(duration_of(queue_.front()));
  slowed_by_.clear();
  for (const auto& [id, fault] : faults_) {
    if (fault.kind != FaultKind::kDiskSlow) continue;
    slowed_by_.push_back(id);
    count(id, counts);
  }
  done_at_ = now + added() * stands_for_ + work_;
  return done_at_;
}

std::optional<Instant> Disk::end_fault(FaultId id, Instant now) {
  const auto fault = faults_.find(id);
  if (fault == faults_.end()) return std::nullopt;
  const std::int64_t factor = fault->second.factor;
  const Duration extra = fault->second.extra;
  faults_.erase(fault);
  if (idle() || std::erase(slowed_by_, id) == 0) return std::nullopt;
  work_ = std::min(work_, done_at_ - now);
  const Duration delay = std::max(done_at_ - now - work_ - extra * stands_for_, Duration{});
  work_ = work_ / factor;
  done_at_ = now + delay + work_;
  ++generation_;
  return done_at_;
}

bool Disk::full() const {
  return std::any_of(faults_.begin(), faults_.end(), [](const auto& running) {
    return running.second.kind == FaultKind::kDiskFull;
  });
}

bool Disk::fails(const FileOp& op, FaultCounts& counts) {
  for (const auto& [id, fault] : faults_) {
    if (fault.kind != FaultKind::kDiskError || !covers(fault, op.kind)) continue;
    if (!fault.path_prefix.empty()) {
      const auto opened = paths_.find(op.file);
      const std::string& path =
          op.path.empty() && opened != paths_.end() ? opened->second : op.path;
      if (!path.starts_with(fault.path_prefix)) continue;
    }
    if (fault.ppm < 1'000'000 && !random_.chance_ppm(fault.ppm)) continue;
    count(id, counts);
    return true;
  }
  return false;
}

void Disk::perform_open(const FileOp& op, IoDone& done, FaultCounts& counts) {
  if (full() && files_.find(op.path) == FileSystem::kNone) {
    count_full(counts);
    done.status = IoStatus::kNoSpace;
    return;
  }
  const FileSystem::Inode inode = files_.perform(op, FileSystem::kNone, done);
  if (inode == FileSystem::kNone) return;
  ENSURE(slot_of(op.file) == open_.size());
  const auto at = std::lower_bound(open_.begin(), open_.end(), op.file,
                                   [](const OpenFile& a, FileId b) { return a.id < b; });
  open_.insert(at, {op.file, inode});
  paths_.emplace(op.file, op.path);
}

void Disk::perform_write(FileOp& op, FileSystem::Inode inode, IoDone& done, FaultCounts& counts) {
  const std::int64_t wanted = op.bytes.size();
  const std::int64_t grows =
      std::max<std::int64_t>(op.position + wanted - files_.file(inode).size(), 0);
  const bool full_by_fault = full();
  // Before it reports a full disk, a file system commits its journal, which frees deleted files.
  if (grows * files_.weight(inode) > options_.capacity_bytes - files_.used_bytes())
    files_.sync_directories();
  const std::int64_t free_bytes = options_.capacity_bytes - files_.used_bytes();
  if (grows > 0 && (full_by_fault || grows * files_.weight(inode) > free_bytes)) {
    if (full_by_fault) count_full(counts);
    // Nothing or a part fits, as on a file system that allocates page by page.
    const std::int64_t part = wanted > 0 ? random_.between(0, wanted - 1) : 0;
    const std::int64_t room = free_bytes / files_.weight(inode);
    done.length = full_by_fault ? part : std::min(part, std::max<std::int64_t>(room, 0));
    if (done.length > 0) files_.write(inode, op.position, first_of(op.bytes, done.length));
    done.status = IoStatus::kNoSpace;
    return;
  }
  files_.write(inode, op.position, std::move(op.bytes));
  done.length = wanted;
}

void Disk::perform(FileOp& op, IoDone& done, FaultCounts& counts) {
  done.status = IoStatus::kOk;
  if ((op.kind != FileOpKind::kClose && !faults_.empty() && fails(op, counts)) ||
      (op.kind == FileOpKind::kRename && spoiled_.contains(op.file))) {
    done.status = IoStatus::kIoError;
  } else {
    perform_sound(op, done, counts);
  }
  if (done.status != IoStatus::kOk && op.file != FileId{}) spoiled_.insert(op.file);
}

void Disk::perform_sound(FileOp& op, IoDone& done, FaultCounts& counts) {
  if (op.kind == FileOpKind::kOpen) return perform_open(op, done, counts);
  const std::size_t slot = slot_of(op.file);
  const bool open = slot < open_.size();
  const FileSystem::Inode inode = open ? open_[slot].inode : FileSystem::kNone;
  if (op.kind == FileOpKind::kWrite && open) return perform_write(op, inode, done, counts);
  files_.perform(op, inode, done);
  if (op.kind == FileOpKind::kClose && open) {
    open_.erase(open_.begin() + static_cast<std::ptrdiff_t>(slot));
    paths_.erase(op.file);
  }
}

void Disk::finish(Instant now, IoDone& done, FaultCounts& counts, Counters& counters) {
  write_back(now);
  FileOp& op = queue_.front();
  done.id = op.id;
  done.cookie = op.cookie;
  done.kind = op.kind;
  done.length = 0;
  done.data = {};
  done.names.clear();
  perform(op, done, counts);
  ++counters.file_operations;
  if (op.kind == FileOpKind::kWrite) counters.bytes_written += done.length;
  if (op.kind == FileOpKind::kRead) counters.bytes_read += done.length;
  queue_.drop();
}

std::int64_t Disk::apply_unfinished() {
  std::int64_t torn = 0;
  if (!queue_.empty()) {
    FaultCounts uncounted;
    IoDone done;
    std::size_t keep = random_.below(queue_.size() + 1);
    for (; keep > 0; --keep) {
      const FileOpKind kind = queue_.front().kind;
      if (slowed() && (kind == FileOpKind::kSync || kind == FileOpKind::kSyncDir)) break;
      perform(queue_.front(), done, uncounted);
      queue_.drop();
    }
    // The next one may have been half done.
    if (!queue_.empty() && queue_.front().kind == FileOpKind::kWrite) {
      FileOp& op = queue_.front();
      const std::int64_t part = random_.between(0, op.bytes.size());
      torn += (op.bytes.size() - part) * weight_of(op.file);
      if (part > 0) {
        op.bytes = first_of(op.bytes, part);
        perform(op, done, uncounted);
      }
      queue_.drop();
    }
    for (; !queue_.empty(); queue_.drop()) {
      torn += queue_.front().bytes.size() * weight_of(queue_.front().file);
    }
  }
  queue_ = DiskQueue({options_.packs});
  ++generation_;
  return torn;
}

std::int64_t Disk::crash(Instant now) {
  write_back(now);
  const std::int64_t torn = apply_unfinished();
  open_.clear();
  paths_.clear();
  spoiled_.clear();
  files_.release_all();
  return torn;
}

Disk::PowerLoss Disk::lose_power(Instant now) {
  write_back(now);
  PowerLoss loss;
  loss.torn_bytes = apply_unfinished();
  open_.clear();
  paths_.clear();
  spoiled_.clear();
  loss.files = files_.lose_power(random_, options_.torn);
  return loss;
}

std::int64_t Disk::wipe() {
  ENSURE(idle());
  const std::int64_t bytes = files_.used_bytes();
  files_ = FileSystem({options_.record_weight, options_.packs});
  open_.clear();
  paths_.clear();
  spoiled_.clear();
  rotten_.clear();
  return bytes;
}

std::string Disk::rot(std::string_view prefix) {
  std::vector<std::string> candidates;
  for (std::string& path : files_.files()) {
    if (path.starts_with(prefix) && files_.file(files_.find(path)).size() > 0) {
      candidates.push_back(std::move(path));
    }
  }
  if (candidates.empty()) return {};
  const std::string path = candidates[random_.below(candidates.size())];
  const FileSystem::Inode inode = files_.find(path);
  const std::int64_t position = random_.between(0, files_.file(inode).size() - 1);
  files_.flip_bit(inode, position, static_cast<unsigned>(random_.below(8)));
  rotten_.push_back({path, position});
  return path;
}

}  // namespace logarium::world
