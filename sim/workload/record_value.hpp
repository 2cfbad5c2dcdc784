#pragma once
// What the simulated producers write: 8 bytes uid (big-endian), any number of words that look
// random and depend on the uid, then a filler that depends on the position only. So a reader can
// tell a damaged value from a good one. A codec removes the filler.

#include <cstdint>
#include <optional>
#include <string_view>

#include "engine/base/bytes.hpp"
#include "engine/protocol/records.hpp"
#include "sim/workload/history.hpp"

namespace logarium::workload {

inline constexpr std::size_t kUidBytes = 8;

// About `random_bytes` after the uid do not compress. REQUIRES: size >= kUidBytes.
[[nodiscard]] Bytes make_value(Uid uid, std::size_t size, std::size_t random_bytes = 0);
// REQUIRES: it has kUidBytes or more.
[[nodiscard]] std::size_t random_bytes_in(ByteView value);
// Empty when the value was not made by make_value.
[[nodiscard]] std::optional<Uid> read_value(ByteView value);
// A tombstone has no value: its uid stands in a header of this name.
inline constexpr std::string_view kUidHeader = "uid";
// Of a record or a tombstone; empty when no application writes such a one.
[[nodiscard]] std::optional<Uid> uid_of(const protocol::RecordView& record);

}  // namespace logarium::workload
