#include "engine/zookeeper/server/recovery.hpp"

#include <fmt/format.h>

#include <charconv>

namespace logarium::zookeeper {
namespace {

std::optional<std::int64_t> generation_in(const std::string& name, std::string_view prefix) {
  if (!name.starts_with(prefix)) return std::nullopt;
  std::uint32_t generation = 0;
  std::from_chars(name.data() + prefix.size(), name.data() + name.size(), generation);
  if (name != file_name(prefix, generation)) return std::nullopt;
  return generation;
}

}  // namespace

// What the last process renamed must be durable before anything builds on it.
Recovery::Recovery(StepContext& ctx, std::int32_t kept) : kept_(kept) {
  script_.add(FileOpKind::kSyncDir);
  script_.add(FileOpKind::kList);
  script_.run(ctx);
}

Result<> Recovery::on_io(StepContext& ctx, const IoDone& done) {
  Result<> result = script_.finish(done);
  if (!result) return result;
  if (done.kind == FileOpKind::kList) {
    result = listed(ctx, done);
  } else if (done.kind == FileOpKind::kOpen) {
    script_.add(FileOpKind::kRead, name_, file_).length = done.length;
  } else if (done.kind == FileOpKind::kRead) {
    const ByteView file = done.data.view();
    if (const std::optional<Error> other = other_format(file)) return unreadable(other->message);
    result = name_.starts_with(kLogPrefix) ? take_log(ctx, file) : take_snapshot(ctx, file);
  }
  if (result) script_.run(ctx);
  return result;
}

Result<> Recovery::listed(StepContext& ctx, const IoDone& done) {
  for (const std::string& name : done.names) {
    if (const auto generation = generation_in(name, kSnapshotPrefix))
      snapshots_.insert(*generation);
    if (const auto generation = generation_in(name, kLogPrefix)) logs_.insert(*generation);
  }
  out_.generations = logs_;
  out_.generations.insert(snapshots_.begin(), snapshots_.end());
  if (out_.generations.empty()) out_.generations.insert(0);
  return open_snapshot(ctx);
}

Result<> Recovery::open_snapshot(StepContext& ctx) {
  generation_ = snapshots_.empty() ? 0 : snapshots_.extract(*snapshots_.rbegin()).value();
  out_.lacks_snapshot = generation_ != newest();
  if (generation_ == 0) return open_log(ctx);
  name_ = file_name(kSnapshotPrefix, generation_);
  file_ = ctx.new_file();
  script_.add(FileOpKind::kOpen, name_, file_);
  return Ok{};
}

Result<> Recovery::take_snapshot(StepContext& ctx, ByteView file) {
  script_.add(FileOpKind::kClose, name_, file_);
  Result<History> history = decode_snapshot(file);
  if (!history) {
    ctx.warn(unreadable(history.error().message).message + "; trying the files before it");
    return open_snapshot(ctx);
  }
  out_.history = std::move(history).value();
  return open_log(ctx);
}

Result<> Recovery::open_log(StepContext& ctx) {
  name_ = file_name(kLogPrefix, generation_);
  if (generation_ != newest() && !logs_.contains(generation_)) {
    return Error{fmt::format("{} is damaged or missing, and {} is missing",
                             file_name(kSnapshotPrefix, newest()), name_)};
  }
  // A crash right after the snapshot leaves none, either.
  if (generation_ > 0 && !logs_.contains(generation_))
    ctx.warn(fmt::format("{} is missing; if it was deleted, its transactions are lost", name_));
  file_ = ctx.new_file();
  script_.add(FileOpKind::kOpen, name_, file_);
  return Ok{};
}

Result<> Recovery::take_log(StepContext& ctx, ByteView file) {
  const Result<ReplayedLog> log = replay_log(file, out_.history, kept_);
  if (!log) return unreadable(log.error().message);
  const std::int64_t torn = static_cast<std::int64_t>(file.size()) - log.value().length;
  if (generation_ != newest()) {
    ++generation_;
    if (torn > 0 || !log.value().rolled) {
      return Error{fmt::format("{} is damaged or missing, and {} does not lead up to it",
                               file_name(kSnapshotPrefix, generation_), name_)};
    }
    script_.add(FileOpKind::kClose, name_, file_);
    return open_log(ctx);
  }
  if (torn > 0) {
    ctx.warn(
        fmt::format("truncating an incomplete write of {} bytes at the end of {}", torn, name_));
    script_.add(FileOpKind::kTruncate, name_, file_).length = log.value().length;
  }
  script_.add(FileOpKind::kSync, name_, file_);
  script_.add(FileOpKind::kSyncDir);
  out_.log = file_;
  out_.replayed = log.value();
  return Ok{};
}

Error Recovery::unreadable(const std::string& why) const {
  return Error{fmt::format("cannot read {}: {}", name_, why)};
}

}  // namespace logarium::zookeeper
