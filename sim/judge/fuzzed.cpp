#include "sim/judge/fuzzed.hpp"

#include <algorithm>

#include "sim/fuzz/knowledge.hpp"

namespace logarium::run {

bool is_fuzzed_topic(const Run& run, std::string_view topic) {
  return run.plan().model.fuzzers > 0 && topic.starts_with(fuzz::kOwnPrefix);
}

bool is_fuzzed_group(const Run& run, GroupRef group) {
  return run.plan().model.fuzzers > 0 &&
         std::ranges::any_of(fuzz::kOwnGroups,
                             [group](const char* name) { return group_ref(name) == group; });
}

}  // namespace logarium::run
