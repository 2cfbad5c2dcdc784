#pragma once
// prefetch: asks the processor to load an object into its cache. The state of a large cluster does
// not fit there, and a partition's state lies in many allocations. Loading them at once costs one
// wait for memory instead of one each. It changes no result.

#include <cstddef>

namespace logarium {

template <class T>
[[gnu::always_inline]] inline void prefetch(const T& object) {
  constexpr std::size_t kCacheLine = 64;
  const auto* bytes = reinterpret_cast<const char*>(&object);
  for (std::size_t at = 0; at < sizeof(T) - 1; at += kCacheLine) __builtin_prefetch(bytes + at);
  __builtin_prefetch(bytes + sizeof(T) - 1);
}

}  // namespace logarium
