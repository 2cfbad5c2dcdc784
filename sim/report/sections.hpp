#pragma once
// The sections of the text report. Each begins with an empty line, and is empty when it has nothing
// to say.

#include <string>

#include "sim/outcome/outcome.hpp"

namespace logarium::run {

[[nodiscard]] std::string timeline_text(const Outcome& outcome);
[[nodiscard]] std::string impact_text(const Outcome& outcome);
[[nodiscard]] std::string experiments_text(const Outcome& outcome);
[[nodiscard]] std::string fault_experiments_text(const Outcome& outcome);
[[nodiscard]] std::string groups_text(const Outcome& outcome);
// Records, Cluster, Faults and Checks.
[[nodiscard]] std::string summary_text(const Outcome& outcome);
[[nodiscard]] std::string notes_text(const Outcome& outcome);
// All sections of one cluster, from its violations to its notes.
[[nodiscard]] std::string body_text(const Outcome& outcome);
// In place of that, for a scenario with several sites.
[[nodiscard]] std::string sites_text(const Outcome& outcome);
// The headlines for records that were never mirrored, never read or skipped.
[[nodiscard]] std::string sites_head_text(const Outcome& outcome);

}  // namespace logarium::run
