#pragma once
// Felt: when clients could not write to a partition or read from it, and why, as the run's report
// has it. The controller may believe meanwhile that all is well. Nothing is known of a run that
// goes on, of a running cluster, and of files of versions without such a report.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/time.hpp"

namespace logarium::viz {

// Causes in the order in which they first applied, each with its time.
using FeltCauses = std::vector<std::pair<std::string, Duration>>;
// The longest, and the second if it is not much shorter: "leader down; under min ISR".
[[nodiscard]] std::string words_of(const FeltCauses& causes);

// Exact to the microsecond, as the report is.
struct FeltStretch {
  Instant from, to;
  std::string why;    // the longest cause: "under min ISR"
  bool open = false;  // it went on when the run ended
  std::vector<std::pair<Instant, std::string>> phases =
      {};  // when each cause began; none if only one

  [[nodiscard]] const std::string& why_at(Instant now) const;
  // Adds for how long each cause applied between the two times.
  void add_causes(Instant begin, Instant end, FeltCauses& causes) const;
  [[nodiscard]] bool has(Instant now) const { return from <= now && (now < to || open); }
};

struct FeltPartition {
  std::string partition;               // "orders-3"
  std::string reader;                  // a consumer or group that could not read; empty: no writes
  std::vector<FeltStretch> stretches;  // in order of time, without overlap
};

// What a client feels at one instant.
struct FeltNow {
  std::string reader;  // empty: nobody can write
  Duration since;
  std::string why;
};
// "writes unavailable for 12 s (under min ISR)", "reads of billing stalled for 2 s (...)".
[[nodiscard]] std::string words_of(const FeltNow& now);

class Felt {
 public:
  Felt() = default;
  // Partitions may come in any order, and several times.
  explicit Felt(std::vector<FeltPartition> partitions);
  // From a run's outcome (JSON). What is missing or cannot be understood is left out.
  [[nodiscard]] static Felt read(const std::string& outcome);

  [[nodiscard]] bool empty() const { return partitions_.empty(); }
  // By partition, then by reader.
  [[nodiscard]] const std::vector<FeltPartition>& partitions() const { return partitions_; }
  // When a partition took no writes.
  [[nodiscard]] std::span<const FeltStretch> without_writes(std::string_view partition) const;
  // Nothing: clients write to it, or nobody tries to, or it is not known.
  [[nodiscard]] std::optional<FeltNow> writes(std::string_view partition, Instant now) const;
  // Of the reader that has waited longest.
  [[nodiscard]] std::optional<FeltNow> reads(std::string_view partition, Instant now) const;

 private:
  std::vector<FeltPartition> partitions_;
};

// The longest time that a partition took no writes without a break.
struct LongestFelt {
  std::string partition;
  FeltStretch stretch;
  std::int64_t others = 0;  // partitions that took no writes for some time, too
};
[[nodiscard]] std::optional<LongestFelt> longest_without_writes(const Felt& felt);
// "writes to orders-3 were unavailable for 41 s; also affected: 11 other partitions".
[[nodiscard]] std::string words_of(const LongestFelt& longest);

}  // namespace logarium::viz
