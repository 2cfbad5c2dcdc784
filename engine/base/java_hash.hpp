#pragma once
// The hash by which Kafka spreads groups over coordinators, and partitions over fetchers.

#include <cstdint>
#include <string_view>

namespace logarium {

// String.hashCode of Java: over UTF-16 units, in 32 bits that wrap.
[[nodiscard]] std::uint32_t java_hash(std::string_view text);
// Kafka's Utils.abs(hash) % count. REQUIRES: count > 0.
[[nodiscard]] std::int32_t place_of_hash(std::uint32_t hash, std::int32_t count);

}  // namespace logarium
