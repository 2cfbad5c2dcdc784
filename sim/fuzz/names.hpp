#pragma once
// The names of the topics, groups and transactional ids that belong to fuzzers.

#include <string>
#include <string_view>

#include "engine/base/ids.hpp"
#include "engine/base/random.hpp"

namespace logarium::fuzz {

// A fuzzer changes only what has this prefix.
inline constexpr std::string_view kOwnPrefix = "fuzz-";
// Group ids that a request has now and then, in the syntax of values.hpp.
inline constexpr std::string_view kOddGroups = "|fuzz-none|$any name";

// One of the few names that all fuzzers share, so that they meet.
[[nodiscard]] std::string own_name(Random& random);
// The same for a group or a transactional id, which may have any characters.
[[nodiscard]] std::string own_id(Random& random);
// Whether the group belongs to fuzzers.
[[nodiscard]] bool is_own_group(GroupRef group);

}  // namespace logarium::fuzz
