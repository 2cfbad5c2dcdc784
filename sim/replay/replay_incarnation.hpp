#pragma once
// IncarnationRun: one recorded incarnation of a server process, run again from its log on a
// simulated disk, with every input compared (replay.hpp says what is compared).
//
// What this program's own sources recorded ends at the first difference, for that is a bug. What
// other sources recorded goes on behind a difference as long as the node can take the inputs, and
// is read to its end in any case: another version may answer in another way on purpose.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/runtime/input_log_reader.hpp"
#include "engine/runtime/runner.hpp"
#include "sim/replay/replay.hpp"
#include "sim/replay/replay_disk.hpp"
#include "sim/replay/replay_host.hpp"

namespace logarium::run {

// Of an entry that was not understood. REQUIRES: damage.as_written.
[[nodiscard]] std::string unknown_entry_text(const runtime::LogDamage& damage);

class IncarnationRun {
 public:
  // Whether the disk is as the incarnation before left it. Where it is not, the log is only read.
  enum class Disk : std::uint8_t { kKnown, kUnknown };
  // All are kept by reference. REQUIRES: `out.same_sources` is set.
  IncarnationRun(const runtime::InputLogStart& start, const ReplayOptions& options,
                 ReplayDisk& disk, Disk state, IncarnationReplay& out);

  // Takes the log's entries behind its start; fills `out`.
  void to_end(runtime::InputLogReader& reader);
  // Whether the disk is now as this incarnation left it. REQUIRES: to_end() was called.
  [[nodiscard]] Disk disk_after() const;

 private:
  using Difference = std::optional<ReplayDifference>;

  void check_files(std::vector<std::string> files);
  void store(runtime::FilePiece& piece);
  void take(const runtime::InputEntry& entry);
  void at_end(const runtime::LogEnd& end);
  void differs(ReplayDifference difference);
  void damaged(ReplayDifference damage);
  void unreadable(std::string why);
  // The node cannot take the input, nor what follows.
  ReplayDifference misfit(std::string field, std::string text);

  // What can be said before the node has seen the input.
  Difference before(const runtime::InputEntry& entry);
  Difference step(const runtime::InputEntry& entry);
  Difference give(const runtime::InputEntry& entry);
  Difference give_answer(const runtime::InputEntry& entry);
  [[nodiscard]] Difference after(const runtime::InputEntry& entry) const;

  const runtime::InputLogStart& start_;
  ReplayDisk& disk_;
  IncarnationReplay& out_;
  ReplayHost host_;
  runtime::Runner runner_;
  NodeSetupRef setup_;
  bool fits_;  // the node can take the next input
  bool over_ = false;
};

}  // namespace logarium::run
