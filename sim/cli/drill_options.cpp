#include <CLI/CLI.hpp>
#include <memory>

#include "sim/cli/drill_verb.hpp"
#include "sim/cli/options.hpp"
#include "sim/drill/failures.hpp"

namespace logarium::cli {

void add_drill(CLI::App& app, ChosenVerb& chosen) {
  const auto verb = std::make_shared<DrillVerb>();
  CLI::App& command = *app.add_subcommand(
      "drill", "Run the standard failures against a scenario's cluster, and rank them by impact");
  add_scenarios(command, "SCENARIO", verb->scenario,
                "Scenario file; its own faults are left out, except quotas at 0s")
      .required();
  const std::vector<std::string> kinds(drill::kFailureKinds.begin(), drill::kFailureKinds.end());
  command.add_option("--only", verb->only, "Run only these kinds of failures, separated by commas")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->check(CLI::IsMember(kinds));
  command.add_option("--for", verb->lasts, "Duration of each failure")
      ->type_name("TIME")
      ->capture_default_str();
  command.add_flag("--no-advice", verb->no_advice, "Do not test advice, which takes more runs");
  command.add_option("--save", verb->save, "Write each failure as a scenario into this folder")
      ->type_name("FOLDER");
  add_html(command, verb->html);
  add_seed(command, verb->seed, "Seed; by default the scenario's", kWrittenSeedMax);
  add_jobs(command, verb->jobs);
  add_memory(command);
  add_settings(command, verb->settings);
  add_json(command, verb->format);
  command.callback([&chosen, verb] { chosen = [verb] { return drill_scenario(*verb); }; });
}

}  // namespace logarium::cli
