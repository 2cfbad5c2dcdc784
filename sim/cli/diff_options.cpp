#include <CLI/CLI.hpp>
#include <memory>

#include "sim/cli/options.hpp"

namespace logarium::cli {

void add_diff(CLI::App& app, ChosenVerb& chosen) {
  const auto verb = std::make_shared<DiffVerb>();
  CLI::App& diff =
      *app.add_subcommand("diff", "Show the first divergence of two runs, and its effects");
  add_scenarios(diff, "A", verb->a, "Scenario or run file").required();
  add_scenarios(diff, "B", verb->b, "The second run; by default a new run of the same scenario");
  CLI::Option& seed = add_seed(diff, verb->seed, "Seed for scenarios (not for run files)");
  diff.add_option("--seeds", verb->seeds, "One seed for each run, such as 7,8")->excludes(&seed);
  add_settings(diff, verb->settings);
  const auto add = [&diff](const char* name, std::vector<std::string>& settings, const char* help) {
    diff.add_option(name, settings, help)->type_name("NAME=VALUE")->allow_extra_args(false);
  };
  add("--set-a", verb->settings_a, "The same as --set, for A alone");
  add("--set-b", verb->settings_b, "The same as --set, for B alone");
  diff.add_flag("--rules-on-a", verb->rules_on_a, "Run A with all protocol rules on");
  diff.add_flag("--rules-on-b", verb->rules_on_b, "Run B with all protocol rules on");
  add_json(diff, verb->format);
  add_memory(diff);
  diff.callback([&chosen, verb] { chosen = [verb] { return logarium::cli::diff(*verb); }; });
}

}  // namespace logarium::cli
