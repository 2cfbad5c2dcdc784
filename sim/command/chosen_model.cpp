#include "sim/command/chosen_model.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "sim/command/output.hpp"
#include "sim/scenario/notices.hpp"
#include "sim/scenario/plan.hpp"
#include "sim/scenario/scenario_file.hpp"
#include "sim/scenario/settings.hpp"

namespace logarium::cli {

Result<scenario::Model> all_rules_on(scenario::Model model, const std::string& path) {
  if (scenario::rules_switched_off(model).empty()) {
    return Error{fmt::format("{} switches no rule off", path)};
  }
  return with_rules_on(std::move(model));
}

void print_notices(std::string_view verb, const std::vector<const scenario::Model*>& models) {
  std::set<std::string> printed;
  for (const scenario::Model* model : models) {
    for (const std::string& notice : scenario::notices(*model)) {
      if (printed.insert(notice).second) complain(fmt::format("{}: note: {}", verb, notice));
    }
  }
}

bool note_redrawn(std::string_view verb, const std::string& subject, const scenario::Model& model,
                  std::uint64_t seed) {
  if (model.sites != nullptr) return false;
  const std::vector<std::string> notes = scenario::resolve(model, seed).model.partial_settings;
  if (notes.size() == model.partial_settings.size()) return false;
  complain(fmt::format("{}: note: {}, seed {}: {}; so it may differ in those configs, too", verb,
                       subject, seed, notes.back()));
  return true;
}

void note_replaced(std::string_view verb, const std::vector<std::string>& given,
                   const std::vector<std::string>& in_effect) {
  for (const std::string& setting : given) {
    if (std::ranges::count(in_effect, setting) > 0) continue;
    complain(fmt::format("{}: note: --set {} has no effect, because another option replaces it",
                         verb, setting));
  }
}

std::optional<scenario::Model> chosen_model(const ModelChoice& choice,
                                            std::vector<std::string>* in_effect) {
  scenario::ReadResult read = scenario::read_file(choice.scenario, choice.naming);
  for (const scenario::Problem& problem : read.problems) complain(to_string(problem));
  if (!read.ok()) return std::nullopt;
  Result<scenario::Model> model = with_settings(read.model, choice.settings);
  if (!model) {
    complain(fmt::format("{}: --set {}", choice.verb, model.error().message));
    return std::nullopt;
  }
  const std::vector<std::string> kept = settings_in_effect(read.model, choice.settings);
  note_replaced(choice.verb, choice.settings, kept);
  if (in_effect != nullptr) *in_effect = kept;
  if (!choice.rules_on) return std::move(model).value();
  model = all_rules_on(std::move(model).value(), choice.scenario);
  if (model) return std::move(model).value();
  complain(fmt::format("{}: --rules-on: {}", choice.verb, model.error().message));
  return std::nullopt;
}

std::string arguments_of(const std::vector<std::string>& settings, bool rules_on) {
  return set_arguments(settings) + (rules_on ? " --rules-on" : "");
}

}  // namespace logarium::cli
