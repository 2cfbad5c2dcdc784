#include "sim/fuzz/names.hpp"

#include <array>

#include "sim/fuzz/values.hpp"

namespace logarium::fuzz {
namespace {

constexpr std::array<std::string_view, 3> kSharedNames = {"fuzz-1", "fuzz-2", "fuzz-3"};

}  // namespace

std::string own_name(Random& random) {
  const auto place = static_cast<std::size_t>(random.between(1, std::ssize(kSharedNames)) - 1);
  return std::string(kSharedNames[place]);
}

std::optional<std::string> own_group(GroupRef group) {
  for (const std::string_view name : kSharedNames) {
    if (group_ref(name) == group) return std::string(name);
  }
  for (const std::string_view name : entries_of(kOddGroups)) {
    if (group_ref(name) == group) return std::string(name);
  }
  return std::nullopt;
}

}  // namespace logarium::fuzz
