#pragma once
// The partitions that real consumers with assign() leave unread or uncommitted. That may be on
// purpose, so no count has them: they get a note, and a limit that names their topic is in doubt.

#include "sim/impact/evidence.hpp"
#include "sim/run/run.hpp"

namespace logarium::lab {

void add_own_assignments(const run::Run& run, run::Evidence& evidence);

}  // namespace logarium::lab
