#include "sim/replay/replay.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "sim/replay/replay_incarnation.hpp"

namespace logarium::run {
namespace {

// The incarnation that a path names: "node-1/00000002.inputs" is the second.
Incarnation number_in(const std::string& path) {
  const std::size_t name = path.rfind('/') + 1;
  std::uint32_t number = 0;
  std::from_chars(path.data() + name, path.data() + path.size(), number);
  return Incarnation(number);
}

using Disk = IncarnationRun::Disk;

Disk unreadable(IncarnationReplay& out, std::string text) {
  out.end = ReplayEnd::kUnreadable;
  out.unreadable = std::move(text);
  return Disk::kUnknown;
}

// `state`: of the disk that the incarnation before left. Returns that of the one that this leaves.
Disk replay_log(const RecordedLog& log, const ReplayOptions& options, Disk state, ReplayDisk& disk,
                IncarnationReplay& out) {
  Result<std::unique_ptr<runtime::LogSource>> source = log.open();
  if (!source) return unreadable(out, source.error().message);
  runtime::InputLogReader reader(*source.value());
  runtime::InputLogReader::Start start = reader.start();
  if (const auto* end = std::get_if<runtime::LogEnd>(&start)) {
    // Killed before its start was written whole: it had touched nothing yet.
    out.cut_bytes = end->cut_bytes;
    out.end = ReplayEnd::kKilled;
    return state;
  }
  if (auto* damage = std::get_if<runtime::LogDamage>(&start)) {
    if (damage->as_written) return unreadable(out, unknown_entry_text(*damage));
    out.end = ReplayEnd::kDiffers;
    out.difference = ReplayDifference{0, std::move(damage->field), std::move(damage->text)};
    out.damage = out.difference;
    return Disk::kUnknown;
  }
  if (auto* bad = std::get_if<runtime::NotALog>(&start)) {
    return unreadable(out, std::move(bad->text));
  }
  const auto& begun = std::get<runtime::InputLogStart>(start);
  out.node = begun.name;
  out.incarnation = begun.incarnation;
  out.sources = begun.fingerprint;
  out.same_sources = begun.fingerprint == options.fingerprint;
  if (begun.contents == runtime::FileContents::kStored) {
    disk = ReplayDisk();
    state = Disk::kKnown;
  }
  if (state == Disk::kUnknown && out.same_sources) return state;
  IncarnationRun run(begun, options, disk, state, out);
  run.to_end(reader);
  if (!log.path.ends_with(runtime::kEndedLogExtension)) return run.disk_after();
  if (out.end == ReplayEnd::kKilled) out.end = ReplayEnd::kEnded;
  return Disk::kUnknown;
}

}  // namespace

bool ReplayReport::equal() const {
  return std::all_of(incarnations.begin(), incarnations.end(), [](const IncarnationReplay& one) {
    return one.end == ReplayEnd::kStopped || one.end == ReplayEnd::kKilled ||
           one.end == ReplayEnd::kEnded || one.end == ReplayEnd::kFailed;
  });
}

bool ReplayReport::readable() const {
  return std::none_of(incarnations.begin(), incarnations.end(), [](const IncarnationReplay& one) {
    return one.end == ReplayEnd::kUnreadable;
  });
}

ReplayResult ReplayReport::result() const {
  if (!readable()) return ReplayResult::kUnreadable;
  if (equal()) return ReplayResult::kEqual;
  ReplayResult worst = ReplayResult::kOtherVersion;
  for (const IncarnationReplay& one : incarnations) {
    if (one.damage) return ReplayResult::kDamaged;
    if (one.difference && one.same_sources) worst = ReplayResult::kDiffers;
  }
  return worst;
}

ReplayReport replay(const std::vector<RecordedLog>& logs, const ReplayOptions& options) {
  ReplayReport report;
  report.sources = options.fingerprint;
  std::string folder;
  ReplayDisk disk;
  Disk state = Disk::kKnown;
  for (const RecordedLog& log : logs) {
    const std::string here = log.path.substr(0, log.path.rfind('/'));
    if (here != folder) {
      folder = here;
      disk = ReplayDisk();
      state = Disk::kKnown;
    }
    IncarnationReplay& out = report.incarnations.emplace_back();
    out.path = log.path;
    out.node = here;
    out.incarnation = number_in(log.path);
    state = replay_log(log, options, state, disk, out);
  }
  return report;
}

}  // namespace logarium::run
