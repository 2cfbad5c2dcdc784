#pragma once
// Fates: what became of each record that real clients wrote: the attempts of the ledger beside the
// committed logs.
//
// A record is known by its partition, key, value, headers and, unless its client may stamp each
// attempt anew, its timestamp. The same record in a later request is a repetition when it has the
// same sequence, or the client may have missed the acknowledgement of the earlier one; otherwise it
// is a second record that looks alike. What the log holds beyond the
// records that were sent is a duplicate. Records of aborted and open transactions count as not
// stored. Making it costs O(n log n) for n records.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/protocol/records.hpp"
#include "sim/lab/ledger.hpp"

namespace logarium::lab {

// Names or patterns such as "t7-*"; none stand for all.
[[nodiscard]] bool fits_any(const std::vector<std::string>& patterns, const std::string& name);

// What makes an application's record one of its kind.
struct Unique {
  enum class By : std::uint8_t { kKey, kValue, kHeader };
  By by = By::kKey;
  std::string header;
};
// "key", "value" or "header:NAME"; empty when it is none of these.
[[nodiscard]] std::optional<Unique> parse_unique(const std::string& text);

struct StoredRecord {
  const std::string& topic;
  const checkers::PartitionState& partition;
  const protocol::RecordView& record;
  std::uint64_t identity = 0;
  bool visible = true;  // to a reader with read_committed
};

// Of the records that look alike; mostly there is one.
struct Fate {
  std::uint64_t identity = 0;
  std::int32_t acked = 0, unknown = 0, failed = 0, unanswered = 0;
  std::int32_t stored = 0;
  const Attempt* last = nullptr;

  [[nodiscard]] std::int32_t sent() const { return acked + unknown + failed + unanswered; }
  // "acked", "unknown", "failed" or "acks=0".
  [[nodiscard]] const char* outcome() const;
};

class Fates {
 public:
  // Of the topics that fit. REQUIRES: run and ledger outlive it, and do not change meanwhile.
  Fates(const run::Run& run, const Ledger& ledger, std::vector<std::string> topics);

  // By identity.
  [[nodiscard]] const std::vector<Fate>& all() const { return fates_; }
  // Null when no real client sent it.
  [[nodiscard]] const Fate* find(std::uint64_t identity) const;
  // Committed records, by partition and offset.
  void each_stored(const std::function<void(const StoredRecord&)>& take) const;
  // The records of an attempt, with their identities.
  static void each_sent(
      const Attempt& attempt,
      const std::function<void(const protocol::RecordView&, std::uint64_t)>& take);

  struct Duplicates {
    std::int64_t records = 0;
    std::vector<std::string> examples;       // the first few, in sentences
    std::int64_t compared = 0, without = 0;  // records that have, and lack, what is to be unique
  };
  // Of repetitions; with `unique` also of whatever an application has sent twice.
  [[nodiscard]] Duplicates duplicates(const std::optional<Unique>& unique) const;

 private:
  void gather_sent();
  void count_stored();

  const run::Run& run_;
  const Ledger& ledger_;
  std::vector<std::string> topics_;
  std::vector<Fate> fates_;
};

}  // namespace logarium::lab
