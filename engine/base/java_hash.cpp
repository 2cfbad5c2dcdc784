#include "engine/base/java_hash.hpp"

#include <cstddef>
#include <cstdlib>

#include "engine/base/ensure.hpp"

namespace logarium {

std::uint32_t java_hash(std::string_view text) {
  std::uint32_t hash = 0;
  const auto add = [&](std::uint32_t unit) { hash = hash * 31 + unit; };
  for (std::size_t at = 0; at < text.size();) {
    const auto byte = [&](std::size_t i) {
      return i < text.size() ? static_cast<unsigned char>(text[i]) : 0U;
    };
    const std::uint32_t first = byte(at);
    const std::size_t length = first < 0x80 ? 1 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
    std::uint32_t point = length == 1 ? first : first & (0x7fU >> length);
    for (std::size_t i = 1; i < length; ++i) point = point << 6U | (byte(at + i) & 0x3fU);
    at += length;
    if (point < 0x10000) {
      add(point);
    } else {
      add(0xd800 + ((point - 0x10000) >> 10U));
      add(0xdc00 + ((point - 0x10000) & 0x3ffU));
    }
  }
  return hash;
}

std::int32_t place_of_hash(std::uint32_t hash, std::int32_t count) {
  ENSURE(count > 0);
  const auto value = static_cast<std::int32_t>(hash);
  return value == INT32_MIN ? 0 : std::abs(value) % count;
}

}  // namespace logarium
