#include "sim/replay/replay_incarnation.hpp"

#include <fmt/format.h>

#include <utility>

#include "engine/base/digest.hpp"
#include "engine/base/ensure.hpp"
#include "engine/base/event_hash.hpp"
#include "engine/base/state_visitor.hpp"
#include "engine/server/server_node.hpp"

namespace logarium::run {

using runtime::EntryKind;
using runtime::InputEntry;

namespace {

std::string both(std::string_view recorded, std::string_view replayed) {
  return fmt::format("recorded: {}; replayed: {}", recorded, replayed);
}

std::string_view status_name(IoStatus status) {
  switch (status) {
    case IoStatus::kOk:
      return "ok";
    case IoStatus::kNotFound:
      return "not found";
    case IoStatus::kNoSpace:
      return "no space";
    case IoStatus::kIoError:
      return "I/O error";
  }
  return "?";
}

std::string files_text(const std::vector<std::string>& files) {
  if (files.size() == 1) return files[0];
  return fmt::format("{}; and {} more", files[0], files.size() - 1);
}

}  // namespace

std::string unknown_entry_text(const runtime::LogDamage& damage) {
  const std::string where = damage.input == 0 ? "its start" : fmt::format("input {}", damage.input);
  return fmt::format("another version wrote data in {} that this version does not know: {}", where,
                     damage.text);
}

IncarnationRun::IncarnationRun(const runtime::InputLogStart& start, const ReplayOptions& options,
                               ReplayDisk& disk, Disk state, IncarnationReplay& out)
    : start_(start),
      disk_(disk),
      out_(out),
      host_(disk),
      runner_(std::make_unique<server::ServerNode>(), host_),
      fits_(state == Disk::kKnown) {
  auto setup = std::make_shared<server::ServerSetup>(*start.setup);
  for (const Rule rule : options.off) setup->rules.switch_off(rule);
  setup_ = std::move(setup);
}

void IncarnationRun::to_end(runtime::InputLogReader& reader) {
  std::vector<std::string> files;
  if (fits_) files = disk_.restart(start_.files);
  while (!over_) {
    runtime::InputLogReader::Step step = reader.next();
    if (auto* piece = std::get_if<runtime::FilePiece>(&step)) {
      if (fits_) store(*piece);
    } else if (const auto* entry = std::get_if<InputEntry>(&step)) {
      if (++out_.inputs_read == 1 && fits_) check_files(std::exchange(files, {}));
      if (fits_ && !over_) take(*entry);
    } else if (const auto* end = std::get_if<runtime::LogEnd>(&step)) {
      at_end(*end);
    } else if (auto* damage = std::get_if<runtime::LogDamage>(&step)) {
      if (damage->as_written) {
        unreadable(unknown_entry_text(*damage));
      } else {
        damaged({damage->input, std::move(damage->field), std::move(damage->text)});
      }
    } else {
      unreadable(std::move(std::get<runtime::NotALog>(step).text));
    }
  }
  if (!out_.difference) out_.effects = host_.effects();
}

IncarnationRun::Disk IncarnationRun::disk_after() const {
  const bool all_taken = fits_ && !out_.damage && out_.end != ReplayEnd::kUnreadable;
  const bool went_on = !out_.difference || !out_.same_sources;
  return all_taken && went_on ? Disk::kKnown : Disk::kUnknown;
}

void IncarnationRun::at_end(const runtime::LogEnd& end) {
  out_.cut_bytes = end.cut_bytes;
  if (fits_ && !out_.difference) {
    out_.end = host_.exited() ? ReplayEnd::kStopped : ReplayEnd::kKilled;
  }
  over_ = true;
}

void IncarnationRun::differs(ReplayDifference difference) {
  if (difference.input > 0) ++out_.inputs_different;
  if (!out_.difference) {
    out_.end = ReplayEnd::kDiffers;
    out_.difference = std::move(difference);
    out_.effects = host_.effects();
  }
  if (out_.same_sources) over_ = true;
}

void IncarnationRun::unreadable(std::string why) {
  out_.end = ReplayEnd::kUnreadable;
  out_.unreadable = std::move(why);
  over_ = true;
}

void IncarnationRun::damaged(ReplayDifference damage) {
  out_.damage = damage;
  if (!out_.difference) {
    out_.end = ReplayEnd::kDiffers;
    out_.difference = std::move(damage);
    out_.effects = host_.effects();
  }
  over_ = true;
}

ReplayDifference IncarnationRun::misfit(std::string field, std::string text) {
  fits_ = false;
  return {0, std::move(field), std::move(text)};
}

// `files`: what was not as listed before the contents of files were stored.
void IncarnationRun::check_files(std::vector<std::string> files) {
  if (start_.contents == runtime::FileContents::kStored) files = disk_.differences(start_.files);
  if (!files.empty()) differs({0, "files", files_text(files)});
}

void IncarnationRun::store(runtime::FilePiece& piece) {
  if (piece.file >= start_.files.size()) {
    return damaged({0, "file", fmt::format("there is no file {}", piece.file)});
  }
  disk_.store(start_.files[piece.file].path, piece.position, std::move(piece.content));
}

void IncarnationRun::take(const InputEntry& entry) {
  Difference difference = before(entry);
  if (!difference) difference = step(entry);
  if (fits_) ++out_.inputs_taken;
  if (difference) {
    difference->input = out_.inputs_read;
    return differs(std::move(*difference));
  }
  if (!out_.difference) {
    ++out_.inputs;
    if (entry.state) ++out_.state_digests;
    if (entry.failure) out_.end = ReplayEnd::kFailed;
  }
  if (entry.failure) over_ = true;
}

IncarnationRun::Difference IncarnationRun::before(const InputEntry& entry) {
  if ((entry.kind == EntryKind::kStarted) != (out_.inputs_read == 1)) {
    return misfit("kind", fmt::format("{} as input {}", entry_name(entry.kind), out_.inputs_read));
  }
  if (host_.exited()) return misfit("kind", "an input after the process exited");
  if (entry.kind == EntryKind::kWake && runner_.next_deadline() > entry.now.monotonic) {
    const Instant deadline = runner_.next_deadline();
    return ReplayDifference{
        0, "monotonic clock",
        fmt::format("recorded: a Wake at {} ns; replayed: the next timer is at {}",
                    entry.now.monotonic.ns,
                    deadline == kNever ? "no time" : fmt::format("{} ns", deadline.ns))};
  }
  return std::nullopt;
}

IncarnationRun::Difference IncarnationRun::step(const InputEntry& entry) {
  host_.begin_step(entry);
  Difference given;
  std::optional<std::string> failure;
  try {
    given = give(entry);
    if (given && (out_.same_sources || !fits_)) return given;
  } catch (const EnsureFailure& failed) {
    failure = failed.what();
  }
  if (failure != entry.failure) {
    return misfit("failure", both(entry.failure.value_or("none"), failure.value_or("none")));
  }
  if (failure) return std::nullopt;
  Difference difference = host_.end_step();
  if (!difference) difference = after(entry);
  return given ? given : difference;
}

IncarnationRun::Difference IncarnationRun::give(const InputEntry& entry) {
  runner_.replay(entry.results);
  switch (entry.kind) {
    case EntryKind::kStarted:
      runner_.step(entry.now, Started{setup_, start_.seed, start_.incarnation});
      break;
    case EntryKind::kShutdownRequested:
      runner_.step(entry.now, ShutdownRequested{});
      break;
    case EntryKind::kAccepted:
      runner_.step(entry.now,
                   Accepted{entry.connection, entry.listener, entry.peer_host, entry.principal});
      break;
    case EntryKind::kConnected:
      runner_.step(entry.now, Connected{entry.connection});
      break;
    case EntryKind::kConnectFailed:
      runner_.step(entry.now, ConnectFailed{entry.connection});
      break;
    case EntryKind::kDisconnected:
      runner_.step(entry.now, Disconnected{entry.connection});
      break;
    case EntryKind::kReceived:
      runner_.receive(entry.now, entry.connection, entry.frame, entry.injected_error);
      break;
    case EntryKind::kWake:
      runner_.step(entry.now, Wake{});
      break;
    case EntryKind::kIoDone:
      return give_answer(entry);
    case EntryKind::kExpire:
      runner_.step(entry.now, entry.command);
      break;
  }
  return std::nullopt;
}

IncarnationRun::Difference IncarnationRun::give_answer(const InputEntry& entry) {
  const runtime::RecordedIo& io = entry.io;
  Result<IoDone> answer = disk_.answer(io);
  if (!answer) return misfit("io id", answer.error().message);
  const IoDone& done = answer.value();
  const std::uint64_t content = io_content_hash(done);
  Difference difference;
  if (done.status != io.status) {
    difference = {0, "io status", both(status_name(io.status), status_name(done.status))};
  } else if (done.length != io.length) {
    difference = {0, "io length", both(std::to_string(io.length), std::to_string(done.length))};
  } else if (content != io.content) {
    difference = {0, "io content", both(to_hex(io.content), to_hex(content))};
  }
  if (!difference || !out_.same_sources) runner_.step(entry.now, done);
  return difference;
}

IncarnationRun::Difference IncarnationRun::after(const InputEntry& entry) const {
  const std::uint64_t random = runner_.node().random_fingerprint();
  if (random != entry.random) {
    return ReplayDifference{0, "random stream", both(to_hex(entry.random), to_hex(random))};
  }
  if (!entry.state) return std::nullopt;
  const std::uint64_t state = state_hash(runner_.node());
  if (state == *entry.state) return std::nullopt;
  return ReplayDifference{0, "state", both(to_hex(*entry.state), to_hex(state))};
}

}  // namespace logarium::run
