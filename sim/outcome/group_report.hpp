#pragma once
// GroupReport: what a run tells people of one consumer group: what each rebalance cost, and the
// sums. Clients have their names from the scenario here, partitions those of their topics.

#include <cstdint>
#include <string>
#include <vector>

#include "engine/base/time.hpp"

namespace logarium::run {

class Run;
struct ValuesRead;

struct GroupReport {
  struct Reason {
    Instant at;
    std::string what;    // "member joined"
    std::string member;  // whom it is about; empty: the group as a whole, or nobody ever known
  };
  struct Rebalance {
    Instant at;
    std::vector<Reason> reasons;
    std::uint32_t more_reasons = 0;  // beyond those
    std::string end;                 // "stable", "nobody left", "dropped", or "goes on"
    Duration took;                   // to that, or until the run's end
    std::int32_t generation = -1;    // that began; -1: none
    std::int32_t members = 0;        // of that generation
    std::string waited_for;          // whom all others waited for longest; empty: nobody
    Duration waited;                 // for that member alone
    std::uint32_t moved = 0;         // partitions that went to another member
  };
  bool foreign = false;  // of real clients: only its rebalances and its lag are known
  std::string group;
  std::vector<Rebalance> rebalances;
  Duration partition_time;    // without an owner, summed up over all partitions
  Duration any_time;          // with any partition without an owner
  std::int64_t moved = 0;     // partitions, in all rebalances
  std::int64_t repeated = 0;  // records that members were given once more
  std::int64_t lag = 0;  // the greatest of any partition: committed there, and not by the group
  std::string lag_partition;  // which one; empty when there was no lag
};

// In the order of their names.
[[nodiscard]] std::vector<GroupReport> group_reports(const Run& run, const ValuesRead& values);

}  // namespace logarium::run
