#pragma once
// A list in a message, cut to its first few items.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstddef>
#include <ranges>
#include <string>

namespace logarium {

// "a, b, c and 2 more"
template <std::ranges::sized_range Items>
[[nodiscard]] std::string some_of(const Items& items, std::size_t shown) {
  const std::size_t all = std::ranges::size(items);
  return fmt::format("{}{}", fmt::join(items | std::views::take(shown), ", "),
                     all > shown ? fmt::format(" and {} more", all - shown) : "");
}

}  // namespace logarium
