#pragma once
// Binary search in the indexes of a log, whose containers have no random-access iterators.

#include <cstddef>

namespace logarium::log {

// Number of leading entries for which `holds` is true; it is true for a prefix only. O(log n).
template <class Entries, class Predicate>
std::size_t prefix_length(const Entries& entries, Predicate holds) {
  std::size_t low = 0;
  std::size_t high = entries.size();
  while (low < high) {
    const std::size_t middle = low + (high - low) / 2;
    if (holds(entries[middle])) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

}  // namespace logarium::log
