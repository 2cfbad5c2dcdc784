#pragma once
// What every producing application makes of the answer to its records.

#include "engine/client/command.hpp"
#include "sim/workload/history.hpp"
#include "sim/workload/record_value.hpp"

namespace logarium::workload {

// Ends the sends that the result names by their uids.
void remember(const client::ProduceResult& produced, Instant at, History& history);

// Without `value_bytes` it is a tombstone, which has its uid in a header.
[[nodiscard]] inline client::ProduceRecord record_of(Uid uid, std::optional<Bytes> key,
                                                     std::optional<std::size_t> value_bytes,
                                                     std::size_t random_bytes = 0) {
  if (value_bytes) return {uid, std::move(key), make_value(uid, *value_bytes, random_bytes), {}};
  return {uid, std::move(key), {}, {{std::string(kUidHeader), make_value(uid, kUidBytes)}}};
}

}  // namespace logarium::workload
