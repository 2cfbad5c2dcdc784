#include "sim/fuzz/names.hpp"

#include <algorithm>
#include <array>

#include "sim/fuzz/values.hpp"

namespace logarium::fuzz {
namespace {

constexpr std::array<std::string_view, 3> kSharedNames = {"fuzz-1", "fuzz-2", "fuzz-3"};
// The last has characters of two, three and four bytes.
constexpr std::array<std::string_view, 3> kSharedIds = {"fuzz-1", "fuzz-2",
                                                        "fuzz-\u00e9\u20ac\U0001f600"};

}  // namespace

std::string own_name(Random& random) {
  const auto place = static_cast<std::size_t>(random.between(1, std::ssize(kSharedNames)) - 1);
  return std::string(kSharedNames[place]);
}

std::string own_id(Random& random) {
  return std::string(kSharedIds[random.below(kSharedIds.size())]);
}

bool is_own_group(GroupRef group) {
  const auto is_it = [group](std::string_view name) { return group_ref(name) == group; };
  return std::ranges::any_of(kSharedNames, is_it) || std::ranges::any_of(kSharedIds, is_it) ||
         std::ranges::any_of(entries_of(kOddGroups), is_it);
}

}  // namespace logarium::fuzz
