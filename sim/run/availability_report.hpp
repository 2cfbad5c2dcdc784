#pragma once
// AvailabilityReport: what a run tells people of the time in which clients could not write or read,
// with the names of topics, and of how long their records took.

#include <cstdint>
#include <string>
#include <vector>

#include "engine/base/time.hpp"

namespace logarium::run {

class Run;

struct AvailabilityReport {
  struct Stretch {
    Instant from, to;
    std::string why;    // "under min ISR"
    bool open = false;  // it went on when the run ended
  };
  struct Partition {
    std::string topic;
    std::int32_t partition = 0;
    std::string reader;  // a consumer or a group that could not read; empty: nobody could write
    std::vector<Stretch> stretches;
    Duration total;
    std::string why;      // of most of it
    std::string setting;  // that says how long this lasts; empty where none does
  };
  // A transactional id that could not commit.
  struct Transactional {
    std::string id;
    Duration total;
    std::size_t times = 0;
    // Of the longest time.
    Instant from;
    std::string why, setting;
  };
  struct Took {
    std::uint64_t records = 0;
    Duration median, most, longest;  // `most`: 99 of 100 took no longer
  };
  std::vector<Partition> unwritable, unreadable;  // the longest first
  std::vector<Transactional> uncommitted;         // the same
  Took writes, end_to_end;
  bool tells_of_reads = true;  // not of real clients
  Duration longest_unread;     // that a committed record waited to be read, for whatever reason
};

// `end` of a run that goes on is now.
[[nodiscard]] AvailabilityReport availability_of(const Run& run);

// A few lines, the worst first, equal partitions together. Empty when nobody wrote or read.
// Times count from `start`.
[[nodiscard]] std::string to_text(const AvailabilityReport& report, Instant start);

}  // namespace logarium::run
