#pragma once
// The consumer groups of a recorded run at one instant, as their coordinators and members had told
// until then: for `logarium trace show`.

#include <map>
#include <string>

#include "engine/base/result.hpp"
#include "sim/checkers/group_state.hpp"
#include "sim/playback/run_file_reader.hpp"

namespace logarium::cli {

struct GroupsAt {
  checkers::GroupStates states;
  std::map<GroupRef, std::string> names;  // notes have hashes
};
// After that many events. It folds the run from its beginning; a run without groups costs nothing.
[[nodiscard]] Result<GroupsAt> groups_at(const trace::RunFileReader& run, std::uint64_t event);

// `view` is of the same instant: it has the ends of the partitions. Empty without groups.
[[nodiscard]] std::string groups_text(const GroupsAt& groups, const trace::RunInfo& info,
                                      const trace::View& view);
// A list.
[[nodiscard]] std::string groups_json(const GroupsAt& groups, const trace::RunInfo& info,
                                      const trace::View& view);

}  // namespace logarium::cli
