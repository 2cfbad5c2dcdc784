#pragma once
// Accounting: the history beside a final read-back of the logs. Every record that a producer sent
// and every record that a reader should get ends in exactly one column.
// Linear in the number of batches, and logarithmic more for those that are not where they were
// acknowledged.

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/history/history.hpp"

namespace logarium::history {

// Records of a log that one Write put there. Markers are left out.
struct Stored {
  enum class Kind : std::uint8_t {
    kVisible,
    kAborted,
    kUndecided,  // in an open transaction, or not replicated yet
    kTruncated,  // of Log::dropped alone
  };
  Range range;
  std::uint64_t identity = 0;
  Kind kind = Kind::kVisible;
  std::optional<WriterId> writer = {};  // where it is known without a Write
  // Then also its writer's process, and the order in which that sent it first.
  std::uint32_t process = 0;
  std::uint64_t order = 0;
  bool keyless = false;      // known to have no keys; it matters only below Log::compacted_below
  Instant dropped = kNever;  // of Log::dropped: since then its offsets are free for other records
};

struct Log {
  Offset start;  // retention and DeleteRecords have removed what lies below
  Offset compacted_below;
  std::vector<Stored> stored;   // ascending; with what was removed or compacted, as far as known
  std::vector<Stored> dropped;  // no longer part of the log since a leader change
  // For each part of a batch that its producer split, that batch; both by identity.
  std::map<std::uint64_t, std::uint64_t> wholes = {};
  std::vector<Range> kept = {};  // ascending; below `compacted_below`, and removed by no cleaner
};
// Empty for a partition that is to be left out.
using ReadBack = std::function<std::optional<Log>(PartitionRef)>;

// Beside the counts in Writer.
struct WriterAccount {
  std::int64_t lost = 0, deleted = 0;
  std::int64_t aborted = 0;    // acknowledged, in a transaction that was aborted
  std::int64_t undecided = 0;  // of `deleted`: in an open transaction, or unreplicated
  std::int64_t stored_twice = 0, possibly_stored_twice = 0;  // each further copy counts
  std::int64_t reordered = 0;  // stored behind a record that was sent later
  std::int64_t unstored = 0;   // sent with acks=0, and not in a log from which nothing was removed
  std::int64_t possibly_unstored = 0;  // the same where records or the topic were deleted
};

// One reader in one topic. `acked` and `unacked` together equal the sum of all fates.
struct ReaderAccount {
  ReaderId reader = 0;
  std::string topic;
  std::int64_t acked = 0;
  std::int64_t unacked = 0;  // stored without an acknowledgement, or once more
  // The fates.
  std::int64_t delivered = 0, never_processed = 0, pending = 0, before_start = 0;
  std::int64_t aborted = 0, compacted = 0, deleted = 0, lost = 0;
  std::array<std::int64_t, kSkipReasons> skipped_by{};
  std::int64_t reset_past = 0;  // of those out of range: the log still had them at the reset
  bool unprocessed_without_commit = false;  // not all of `never_processed` were committed before

  Deliveries::Repeats repeats = {};
  std::optional<std::pair<PartitionRef, Offset>> first_skip = {};

  [[nodiscard]] std::int64_t skipped() const;
  [[nodiscard]] std::int64_t fates() const;
};

struct Anomaly {
  enum class Kind : std::uint8_t { kLost, kStoredTwice, kReordered };
  Kind kind = Kind::kLost;
  PartitionRef partition;
  WriterId writer = 0;
  Promise promise = Promise::kNone;
  Offset offset;
  Offset other;  // the first copy, or the record that was sent later
};

struct Accounts {
  std::vector<WriterAccount> writers;  // by WriterId
  std::vector<ReaderAccount> readers;  // by reader and topic
  // The first of each kind, partition, writer and promise.
  std::vector<Anomaly> anomalies;
};

[[nodiscard]] Accounts account(const History& history, const ReadBack& read_back);

}  // namespace logarium::history
