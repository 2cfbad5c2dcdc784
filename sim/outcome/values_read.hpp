#pragma once
// What only simulated clients show: each of their records has a number in its value, so it is known
// which very record a consumer was given, and which input an output was made from.

#include <cstdint>
#include <string>
#include <vector>

#include "sim/outcome/outcome.hpp"
#include "sim/run/run.hpp"
#include "sim/workload/history.hpp"

namespace logarium::run {

// What the client sent and read; null for one that does neither.
[[nodiscard]] const workload::History* history_of(const Run& run, world::NodeIndex client);

struct ValuesRead {
  struct Sent {
    history::ClientId client = 0;
    std::string topic;
    // Acknowledged in a topic that still exists, and read by a consumer that started when chaos had
    // ended.
    std::int64_t read_back = 0;
    std::int64_t failed_and_read = 0;  // by any consumer
  };
  // Values that a reader was given more than once in a partition.
  struct Repeated {
    history::ReaderId reader = 0;
    std::string topic;
    std::int64_t records = 0;
  };
  std::vector<Sent> sent;
  std::vector<Repeated> repeated;
  // Why acknowledged records were not read back. All are 0 when no consumer started so late.
  std::int64_t removed = 0;      // by retention, DeleteRecords or compaction
  std::int64_t forgotten = 0;    // repeated when no broker remembered their offset any more
  std::int64_t uncommitted = 0;  // of transactions that were aborted, or may have been
};
// By all simulated applications together.
[[nodiscard]] std::int64_t records_polled(const Run& run);
[[nodiscard]] ValuesRead values_read(const Run& run);

// Of each group of copiers whose output topic a read_committed consumer reads whole.
[[nodiscard]] std::vector<Copied> copied_in(const Run& run);

}  // namespace logarium::run
