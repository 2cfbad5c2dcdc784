#include "sim/world/disk.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/ensure.hpp"

namespace logarium::world {
namespace {

// Quicker syncs may complete in the instant of a crash, so that sweeps reach the states between
// them.
constexpr Duration kSlowSync = milliseconds(20);
// What each further batch of a fetch adds to the write.
constexpr Duration kPerFetchedBatch = microseconds(10);

// Time for so many bytes at so many per second (0: at once).
Duration transfer(std::int64_t bytes, std::int64_t bytes_per_second) {
  if (bytes_per_second <= 0 || bytes <= 0) return {};
  constexpr std::int64_t kSecond = 1'000'000'000;
  return {bytes / bytes_per_second * kSecond +
          bytes % bytes_per_second * (kSecond / 1000) / bytes_per_second * 1000};
}

// A prefix of the path; with "*" for any text, the whole path.
bool matches(std::string_view path, std::string_view pattern) {
  std::size_t star = pattern.find('*');
  if (!path.starts_with(pattern.substr(0, star))) return false;
  if (star == std::string_view::npos) return true;
  for (path.remove_prefix(star);;) {
    pattern.remove_prefix(star + 1);
    star = pattern.find('*');
    if (star == std::string_view::npos) return path.ends_with(pattern);
    const std::size_t at = path.find(pattern.substr(0, star));
    if (at == std::string_view::npos) return false;
    path.remove_prefix(at + star);
  }
}

bool is_sync(const FileOp& op) {
  return op.kind == FileOpKind::kSync || op.kind == FileOpKind::kSyncDir;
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

void Disk::submit(Instant now, const FileOp& op) {
  if (idle() && last_end_ != now) busy_since_ = now;
  if (op.after) ++overtakers_;
  if (op.after && is_sync(op)) ++overtaking_syncs_;
  queue_.push(op);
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

// A follower fetches again only when its writes are done, so those that follow each other without a
// pause are of one fetch. They share one latency, and so do those that a sampled batch stands for.
Duration Disk::latency_of_write(const FileOp& op, Running& running, Instant now) {
  const Duration latency = options_.write_latency.draw(random_);
  if (op.fetched && fetched_to_ == op.file && last_end_ == now) {
    running.stands_for = 0;
    return slowed() ? Duration{} : std::min(latency, kPerFetchedBatch);
  }
  if (!op.fetched && weight_of(op.file) > 1) running.stands_for = writes_for(latency);
  return latency * running.stands_for;
}

Duration Disk::duration_of(const FileOp& op, Running& running, Instant now) {
  const std::int64_t weight = weight_of(op.file);
  running.stands_for = 1;
  switch (op.kind) {
    case FileOpKind::kWrite:
      return latency_of_write(op, running, now) +
             transfer(op.bytes.size() * weight, options_.write_bytes_per_second);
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

void Disk::set_aside() {
  aside_bytes_ += queue_.front().bytes.size();
  aside_.add(std::move(queue_.front()));
  queue_.drop();
}

FileOp Disk::take_aside(IoId id) {
  FileOp op = aside_.end(id);
  aside_bytes_ -= op.bytes.size();
  return op;
}

FileOp Disk::take_oldest() {
  if (aside_.empty()) set_aside();
  return take_aside(aside_.oldest());
}

std::optional<Disk::Due> Disk::begin(Instant now, FaultCounts& counts) {
  while (true) {
    if (sync_.due.ticket == 0 && !ready_syncs_.empty()) {
      sync_.aside = ready_syncs_.front();
      ready_syncs_.pop_front();
      return run(sync_, aside_.at(*sync_.aside), now, counts);
    }
    if (other_.due.ticket != 0) return std::nullopt;
    if (const FileOp* op = aside_.next()) {
      aside_.begin_next();
      if (is_sync(*op)) {
        ready_syncs_.insert(op->after ? ready_syncs_.end() : ready_syncs_.begin(), op->id);
        continue;
      }
      other_.aside = op->id;
      return run(other_, *op, now, counts);
    }
    if (queue_.empty()) return std::nullopt;
    const FileOp& op = queue_.front();
    if (!aside_.admits(op)) {
      if (overtakers_ == 0 || aside_.size() >= kAsideOperationsMax ||
          aside_bytes_ >= kAsideBytesMax)
        return std::nullopt;
    } else if (!is_sync(op)) {
      other_.aside.reset();
      return run(other_, op, now, counts);
    }
    set_aside();
  }
}

Disk::Due Disk::run(Running& running, const FileOp& op, Instant now, FaultCounts& counts) {
  write_back(now);
  if (op.kind == FileOpKind::kSync) {
    const std::size_t slot = slot_of(op.file);
    if (slot < open_.size()) sync_length_ = files_.file(open_[slot].inode).size();
  }
  running.work = multiplied(duration_of(op, running, now));
  if (!is_sync(op)) fetched_to_ = op.fetched ? std::optional(op.file) : std::nullopt;
  running.slowed_by.clear();
  for (const auto& [id, fault] : faults_) {
    if (fault.kind != FaultKind::kDiskSlow) continue;
    running.slowed_by.push_back(id);
    if (running.stands_for > 0) count(id, counts);
  }
  reschedule(running, now + added() * running.stands_for + running.work);
  return running.due;
}

void Disk::reschedule(Running& running, Instant at) {
  last_ticket_ = last_ticket_ % UINT32_MAX + 1;
  running.due = {at, last_ticket_};
}

std::vector<Disk::Due> Disk::end_fault(FaultId id, Instant now) {
  const auto fault = faults_.find(id);
  if (fault == faults_.end()) return {};
  std::vector<Due> ends;
  for (Running* running : {&sync_, &other_}) {
    if (running->due.ticket == 0 || std::erase(running->slowed_by, id) == 0) continue;
    const Duration left = running->due.at - now;
    const Duration work = std::min(running->work, left);
    const Duration delay =
        std::max(left - work - fault->second.extra * running->stands_for, Duration{});
    running->work = work / fault->second.factor;
    reschedule(*running, now + delay + running->work);
    ends.push_back(running->due);
  }
  faults_.erase(fault);
  return ends;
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
      if (!matches(path, fault.path_prefix)) continue;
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
  if (op.kind == FileOpKind::kSync && open && sync_.aside == op.id)
    return files_.sync(inode, sync_length_);
  files_.perform(op, inode, done);
  if (op.kind == FileOpKind::kClose && open) {
    open_.erase(open_.begin() + static_cast<std::ptrdiff_t>(slot));
    paths_.erase(op.file);
  }
}

void Disk::finish(Due due, IoDone& done, FaultCounts& counts, Counters& counters) {
  write_back(due.at);
  last_end_ = due.at;
  Running& running = due.ticket == sync_.due.ticket ? sync_ : other_;
  running.due = {};
  if (running.aside) {
    FileOp op = take_aside(*running.aside);
    return answer(op, done, counts, counters);
  }
  const bool overtook = queue_.front().after.has_value();
  answer(queue_.front(), done, counts, counters);
  queue_.drop();
  if (overtook && !idle() && overtakers_ == overtaking_syncs_ && !slowed()) busy_since_ = due.at;
}

void Disk::answer(FileOp& op, IoDone& done, FaultCounts& counts, Counters& counters) {
  if (op.after) --overtakers_;
  if (op.after && is_sync(op)) --overtaking_syncs_;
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
}

std::int64_t Disk::apply_unfinished() {
  std::int64_t torn = 0;
  FaultCounts uncounted;
  IoDone done;
  for (std::size_t keep = idle() ? 0 : random_.below(queued() + 1); !idle(); --keep) {
    FileOp op = take_oldest();
    if (is_sync(op) && (slowed() || options_.sync_latency.max() >= kSlowSync)) break;
    if (keep > 0) {
      perform(op, done, uncounted);
      continue;
    }
    // The next one may have been half done.
    const std::int64_t part =
        op.kind == FileOpKind::kWrite ? random_.between(0, op.bytes.size()) : 0;
    torn += (op.bytes.size() - part) * weight_of(op.file);
    op.bytes = first_of(op.bytes, part);
    if (part > 0) perform(op, done, uncounted);
    break;
  }
  while (!idle()) {
    const FileOp op = take_oldest();
    torn += op.bytes.size() * weight_of(op.file);
  }
  queue_ = DiskQueue({options_.packs});
  overtakers_ = overtaking_syncs_ = 0;
  ready_syncs_.clear();
  sync_ = other_ = {};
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
    if (matches(path, prefix) && files_.file(files_.find(path)).size() > 0) {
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
