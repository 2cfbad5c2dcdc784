#pragma once
// The table of counts: what a run measures and `expect` may limit. The reader, the schema, the
// report, `compare` and the lab all take their names and properties from here.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.hpp"

namespace logarium::scenario {

struct Count {
  enum Unit : std::uint8_t { kNumber, kMilliseconds, kSeconds };  // seconds are rounded up
  enum Trait : unsigned {
    kByTopic = 1U << 0,        // it can be narrowed: "lost in payments"
    kByGroup = 1U << 1,        // "skipped of group billing"
    kByClient = 1U << 2,       // "failed of client shop-1"
    kEachTopic = 1U << 3,      // every outcome has it for each topic
    kSimulatedOnly = 1U << 4,  // the wire does not show it
    kOfCluster = 1U << 5,      // the report prints it in the line "Cluster"
    kSizeOfRun = 1U << 6,      // runs are not compared by it
    kFaultEffect = 1U << 7,    // its name is that of a world::FaultKind
    // It is 0 without such clients, so a limit on it needs them.
    kOfCopiers = 1U << 8,
    kOfConsumers = 1U << 9,
    kOfGroups = 1U << 10,
    kOfProducers = 1U << 11,
    kOfTransactions = 1U << 12,
    kOfTransfers = 1U << 13,
    kMayFall = 1U << 14,       // while the run has not converged
    kMayFallInLab = 1U << 15,  // the wire does not show whether a client will retry
    // What sampling does to it (sim/judge/sampled.hpp).
    kOfRecords = 1U << 16,   // it is multiplied by the factor
    kOfWaits = 1U << 17,     // a partition's wait shows only when the partition has a record
    kOfRequests = 1U << 18,  // a sampled run has fewer
    kOfLatency = 1U << 19,
    kOfSites = 1U << 20,  // of a scenario with several sites as a whole
    // What can raise it: waits of one kind, or records with a reason of their own.
    kAfterWriteWaits = 1U << 21,
    kAfterReplicationWaits = 1U << 22,
    kAfterReadWaits = 1U << 23,
    kAfterOffsetCommitWaits = 1U << 24,
    kAfterTransactionWaits = 1U << 25,
    kAfterFailedSends = 1U << 26,
    kAfterSkips = 1U << 27,
    // Records that are missing, repeated or out of order. Experiments report a change of it.
    kHarm = 1U << 28,
    kVaries = 1U << 29,  // a few records more or less are chance
  };
  std::string_view name;
  std::string_view one, many;  // what follows the number in a sentence; empty for times in ms
  unsigned traits = 0;
  Unit unit = kNumber;
  std::string_view doubtful = {};  // the count of records that may belong to this one, too

  // Whether it has any of these.
  [[nodiscard]] constexpr bool has(unsigned wanted) const { return (traits & wanted) != 0; }
};

// In the order in which reports and comparisons list them.
[[nodiscard]] std::span<const Count> all_counts();
// A scenario with several sites has these instead; each of its sites has the others.
[[nodiscard]] std::span<const Count> counts_of_sites();
// Without the effects of faults, and without how many events and messages a run took.
[[nodiscard]] std::vector<std::string_view> counts_to_compare();
// Null when there is none of exactly this name.
[[nodiscard]] const Count* find_count(std::string_view name);

// "COUNT [in TOPIC] [of group GROUP | of client CLIENT]". Parts that are not given are empty.
struct CountName {
  const Count* count = nullptr;
  std::string topic, group, client;
  [[nodiscard]] bool narrowed() const {
    return !(topic.empty() && group.empty() && client.empty());
  }
};
// Error: there is no such count, or it cannot be narrowed in that way.
[[nodiscard]] Result<CountName> parse_count_name(std::string_view name);

// Of a name that may be narrowed. A file writes a time as "20s", and whole seconds as 15 or "15s".
[[nodiscard]] bool counts_time(std::string_view name);
[[nodiscard]] bool counts_seconds(std::string_view name);

// "3", or "1.5s" for a time.
[[nodiscard]] std::string amount_text(std::string_view name, std::int64_t value);
// "3 changes of partition leaders in orders". REQUIRES: the name parses.
[[nodiscard]] std::string count_text(std::string_view name, std::int64_t value);

}  // namespace logarium::scenario
