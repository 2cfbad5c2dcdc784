#pragma once
// The run file: one run as it was seen, in a SQLite database that serves as a container: the
// scenario, the seed, which sources ran it, the verdict and the counts, and the events in chunks.
// Never a serialised world: states come from running the scenario again, which gives the same run
// where fingerprint and digest match.
//
// Tables: meta(key, value) with the texts below; node(number, name, kind, id); topic(id, name);
// chunk(first, events, from_ns, to_ns, hash, bytes, keyframe); index(hash, bytes), one row, the
// summary. `logarium trace export` makes tables of rows out of the chunks.
//
// Format 2 had no senders of messages, no lost ones, no sides of link faults and no summary, and
// its keyframes are not used: its views are folded from the beginning. The keyframes of format 3
// have no offsets of consumer groups; they are used where the run has no groups. Keyframes and
// summary of formats 3 and 4 end before what they would say of transactions and compaction.
//
// A writer writes beside the final name and renames at the end, so that there is never half a run
// file. The reader is in sim/playback.

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "sim/trace/chunk.hpp"
#include "sim/trace/run_info.hpp"
#include "sim/trace/summary.hpp"
#include "sim/trace/view.hpp"

namespace logarium::trace {

// The run file in the directory that `lab --record` writes.
inline constexpr std::string_view kLabRunFile = "lab.run";

inline constexpr std::int32_t kApplicationId = 0x4c4f4752;  // "LOGR" in the database's header
inline constexpr std::int32_t kFormatVersion = 5;
inline constexpr std::int32_t kOldestFormat = 2;      // that is still read
inline constexpr std::int32_t kFormatWithGroups = 4;  // whose views have what groups committed
inline constexpr std::int32_t kFormatWithTransactions = 5;

// Hash of the sources that this program was built from.
[[nodiscard]] std::string source_fingerprint();

class RunFileWriter {
 public:
  // Begins `path` anew; what stands there is replaced only if it is a run file or empty.
  [[nodiscard]] static Result<RunFileWriter> create(const std::string& path);
  RunFileWriter(RunFileWriter&&) noexcept;
  RunFileWriter& operator=(RunFileWriter&&) noexcept;
  // Without finish() nothing remains.
  ~RunFileWriter();

  [[nodiscard]] Result<> add(const Chunk& chunk);
  // Of all chunks. REQUIRES: once, after the last of them.
  [[nodiscard]] Result<> add(const Summary& summary);
  // The file is complete and at its place afterwards.
  [[nodiscard]] Result<> finish(const RunInfo& info);
  // Of all chunks so far.
  [[nodiscard]] std::uint64_t chunk_bytes() const;

 private:
  struct State;
  explicit RunFileWriter(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};

}  // namespace logarium::trace
