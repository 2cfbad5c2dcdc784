#pragma once
// Selection: which of the messages of its API a fault takes, the same for filters, delays and
// injected errors. A Selector is what such a fault has counted while it runs.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/random.hpp"
#include "sim/world/subjects.hpp"
#include "sim/world/types.hpp"

namespace logarium::world {

inline constexpr std::int64_t kAlwaysPpm = 1'000'000;

// A message with what is known of the request that it is, or answers.
struct Exchange {
  const Frame& message;
  const Frame* request = nullptr;  // null: it came before any fault cared
  NodeIndex sender{};
  std::uint64_t ends = 0;  // hash of the names of client and server
  // The oldest fault that is going to take the request; later ones do not see it.
  std::optional<FaultId> claimed_by{};

  [[nodiscard]] bool hidden_from(FaultId fault) const { return claimed_by && fault > *claimed_by; }
};

// Why a message is not selected; those that came closer stand first.
enum class Mismatch : std::uint8_t { kNone, kVersion, kGroup, kPartition, kTopic };

// All that is set must match.
struct Selection {
  std::uint64_t nth = 1;  // the matches before it pass
  std::int16_t version_min = 0, version_max = 0x7fff;
  std::optional<PartitionChoice> partitions;
  std::string group;
  // Set: a share is drawn from this, the two ends and the number of the match between them, so
  // that other clients shift nothing. Empty: from the stream of the link or the fault.
  std::optional<Random> draws;

  [[nodiscard]] Mismatch mismatch(const Exchange& exchange) const;
  // A topic was made.
  void name_topic(Uuid id, const std::string& name);
};

// What a running fault has met.
struct Tally {
  static constexpr std::size_t kNumbersMax = 100;
  std::uint64_t seen = 0;              // messages that matched
  std::uint64_t hits = 0;              // of these, those that it took
  std::vector<std::uint64_t> numbers;  // of the first hits among the matches, from 1
};

class Selector {
 public:
  Selector() = default;
  // Takes a share of the matches, and no more than `hits_max`.
  Selector(Selection selection, std::int64_t ppm, std::optional<std::uint64_t> hits_max)
      : selection_(std::move(selection)), ppm_(ppm), hits_max_(hits_max) {}

  // Counts the message and decides. Draws from `stream` only for a share of what matches.
  [[nodiscard]] bool takes(const Exchange& exchange, Random& stream);
  // What takes() would say; false where that needs the stream.
  [[nodiscard]] bool would_take(const Exchange& exchange) const;
  // For faults that select nothing: one more message was hit.
  void count() { ++tally_.seen, ++tally_.hits; }

  // Whether it has taken all that it may.
  [[nodiscard]] bool spent() const { return hits_max_ && tally_.hits >= *hits_max_; }
  [[nodiscard]] const Tally& tally() const { return tally_; }
  [[nodiscard]] Selection& selection() { return selection_; }

 private:
  [[nodiscard]] bool matches(const Exchange& exchange) const;
  [[nodiscard]] bool drawn(std::uint64_t ends, std::uint64_t number) const;

  Selection selection_;
  std::int64_t ppm_ = kAlwaysPpm;
  std::optional<std::uint64_t> hits_max_;
  Tally tally_;
  std::map<std::uint64_t, std::uint64_t> seen_by_ends_;  // with Selection::draws
};

}  // namespace logarium::world
