#pragma once
// Chosen model: a scenario file as the command line wants it run: with configs of its own, and with
// the protocol's rules on that the file switches off.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.hpp"
#include "sim/scenario/scenario_file.hpp"

namespace logarium::cli {

struct ModelChoice {
  std::string_view verb;  // that complains
  const std::string& scenario;
  const std::vector<std::string>& settings;  // --set
  bool rules_on = false;                     // --rules-on
  scenario::Naming naming = scenario::Naming::kClosed;
};
// Empty, and complained of, when the file cannot be read or changed so.
[[nodiscard]] std::optional<scenario::Model> chosen_model(
    const ModelChoice& choice, std::vector<std::string>* in_effect = nullptr);
// For a command whose report has no notes: prints those that the models have before they run.
void print_notices(std::string_view verb, const std::vector<const scenario::Model*>& models);
// Says so if configs that exclude each other are drawn again with this seed; false if none are.
bool note_redrawn(std::string_view verb, const std::string& subject, const scenario::Model& model,
                  std::uint64_t seed);
void note_replaced(std::string_view verb, const std::vector<std::string>& given,
                   const std::vector<std::string>& in_effect);

// The scenario with all rules on, which must pass then. Fails where no rule is off.
[[nodiscard]] Result<scenario::Model> all_rules_on(scenario::Model model, const std::string& path);

// What stands behind the scenario in a command that runs the same: " --set a=b --rules-on".
[[nodiscard]] std::string arguments_of(const std::vector<std::string>& settings, bool rules_on);

}  // namespace logarium::cli
