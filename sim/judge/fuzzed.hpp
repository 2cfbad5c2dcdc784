#pragma once
// What belongs to a run's fuzzers. Its timeline, its group reports and most counts leave that out.

#include <string_view>

#include "engine/base/note_group.hpp"
#include "sim/run/run.hpp"

namespace logarium::run {

[[nodiscard]] bool is_fuzzed_topic(const Run& run, std::string_view topic);
[[nodiscard]] bool is_fuzzed_group(const Run& run, GroupRef group);

}  // namespace logarium::run
