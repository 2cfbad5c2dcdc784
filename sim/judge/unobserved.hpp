#pragma once
// What a run on foreign servers (sim/kafka) cannot know. It is named, and is never a 0 or a pass.

#include "sim/outcome/outcome.hpp"
#include "sim/run/run.hpp"

namespace logarium::run {

// Before the verdict: a reason for each expectation that cannot be decided, and a remark with the
// properties that are not judged.
void name_unobserved(Outcome& outcome, const Run& run);
// After the verdict: removes the counts and the reports that would be guesses.
void remove_unobserved(Outcome& outcome, const Run& run);

}  // namespace logarium::run
