#pragma once
// The file of a scenario with several sites. The functions of scenario_file.hpp and settings.hpp
// pass a Model that has `sites` on to these.

#include <string>
#include <vector>

#include "sim/scenario/reader.hpp"
#include "sim/scenario/settings.hpp"
#include "sim/scenario/sites/model.hpp"

namespace logarium::scenario {

struct Layout;

[[nodiscard]] Model model_of(Sites sites);
// Unspecified when it adds to the findings.
[[nodiscard]] Model read_sites(const json::Value& file, Findings& findings);
// REQUIRES: it was read without problems.
void check(Sites& sites, Findings& findings);

[[nodiscard]] std::string write(const Sites& sites);
[[nodiscard]] std::string explain(const Sites& sites);
[[nodiscard]] std::vector<std::string> notices(const Sites& sites);
// Those of them that belong to no site.
[[nodiscard]] std::vector<std::string> mirror_notices(const Sites& sites, const Layout& layout);
[[nodiscard]] std::vector<std::string> rules_switched_off(const Sites& sites);
[[nodiscard]] Sites with_rules_on(Sites sites);
// A property of MirrorMaker applies to all mirrors, any other setting to each site that has it.
[[nodiscard]] Result<Model> with_settings(Sites sites, const std::vector<std::string>& settings,
                                          SameValue same);

}  // namespace logarium::scenario
