#pragma once
// Deliveries: which records of one partition a reader was given. A record is known by its offset
// and the leader epoch in which it was written, so that one which replaced another after a
// truncation is no repeat. Reading on in order takes O(1) time and no memory.

#include <cstdint>
#include <map>
#include <utility>

#include "engine/base/ids.hpp"

namespace logarium::history {

// The offsets [from, next) of one leader epoch.
struct Range {
  LeaderEpoch epoch;
  Offset from, next;
};

class Deliveries {
 public:
  // How sure it is that two sources are the same reader. On the wire a source is a connection.
  // kMember: it is sure, and a source is a member, so only a rebalance leads from one to another.
  enum class Identity : std::uint8_t { kMember, kSure, kSureAfterChange, kUnsure };
  struct Source {
    std::uint32_t id = 0;
    std::uint32_t changes = 0;  // rebalances and leader changes so far
    std::uint32_t client = 0;
    bool operator==(const Source&) const = default;
  };
  // Records that were delivered again: each further time counts.
  struct Repeats {
    std::int64_t after_change = 0, without_change = 0, doubtful = 0;
  };

  void add(const Range& range, Source source, Identity identity);
  // Adds the records of another reader. Returns how many of them were here already.
  std::int64_t merge(const Deliveries& other);
  // The process ended before it had processed this delivery.
  void abandon(const Range& range);

  enum class State : std::uint8_t { kUndelivered, kAbandoned, kDelivered };
  // The state of the range's first record, and the offset up to which it stays so. O(log n).
  [[nodiscard]] std::pair<State, Offset> at(const Range& range) const;
  [[nodiscard]] const Repeats& repeats() const { return repeats_; }

 private:
  using Key = std::pair<LeaderEpoch, Offset>;
  struct Span {
    Offset next;
    Source source;               // of the last delivery
    std::int32_t processed = 1;  // deliveries that were not abandoned
  };
  using Spans = std::map<Key, Span>;

  // Makes a span begin at `key` if one covers it. Returns the first span from there on.
  Spans::iterator split(Key key);
  void join_with_previous(Spans::iterator span);

  Spans spans_;
  Repeats repeats_;
};

}  // namespace logarium::history
