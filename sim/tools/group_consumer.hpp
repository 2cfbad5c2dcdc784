#pragma once
// `consume --group`: prints what a member of a consumer group gets to read.

#include "engine/config/client_config.hpp"
#include "sim/admin/connection.hpp"
#include "sim/tools/client_verbs.hpp"

namespace logarium::cli {

// Joins the group, reads until a limit or a signal, commits what was printed and leaves.
// REQUIRES: the config has the group's id.
[[nodiscard]] ExitCode consume_as_member(const ConsumeVerb& verb, admin::Target target,
                                         ConsumerConfig config);

}  // namespace logarium::cli
