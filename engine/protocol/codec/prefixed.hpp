#pragma once
// Described structs behind an int16 that tells their version or their type: so Kafka puts structs
// into byte fields and into records.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "engine/base/bytes.hpp"
#include "engine/protocol/codec/big_endian.hpp"
#include "engine/protocol/codec/described.hpp"

namespace logarium::protocol {

inline constexpr std::size_t kPrefixBytes = sizeof(std::int16_t);

template <class T>
[[nodiscard]] Bytes encode_prefixed(std::int16_t prefix, const T& value, Layout layout) {
  std::vector<std::byte> out(kPrefixBytes);
  store_big_endian(out.data(), prefix);
  encode_described(erased(value), layout, out);
  return Bytes(std::move(out));
}

// Empty when the bytes end before.
[[nodiscard]] inline std::optional<std::int16_t> prefix_of(const Bytes& bytes) {
  if (bytes.size() < kPrefixBytes) return std::nullopt;
  return load_big_endian<std::int16_t>(bytes.view().data());
}

// Reads what follows the prefix; the error names field and position. Bytes after the last field are
// ignored, as Kafka does. REQUIRES: prefix_of(bytes).
template <class T>
[[nodiscard]] std::optional<Error> decode_prefixed(T& value, const Bytes& bytes, Layout layout) {
  return decode_described(erased(value), bytes, layout, Tail::kKeepPartial, Rest::kIgnored,
                          kPrefixBytes);
}

}  // namespace logarium::protocol
