#pragma once
// Which settings an explained loss is blamed on: the fewest with which failover_replay.hpp keeps
// the most records. A wrong cause is worse than a missing one, so a loss that the replay does not
// reproduce gets none.

#include <string>
#include <vector>

#include "sim/outcome/outcome.hpp"
#include "sim/run/run.hpp"

namespace logarium::run {

// Fills in `remedy` and `advice` of the outcome's losses, and names the settings in `explanation`.
void add_remedies(Outcome& outcome, const Run& run);

// As `--set` takes them.
[[nodiscard]] std::vector<std::string> set_options(
    const std::vector<checkers::SettingChange>& changes);
// "min.insync.replicas=2 together with acks=all".
[[nodiscard]] std::string changes_text(const std::vector<checkers::SettingChange>& changes);

}  // namespace logarium::run
