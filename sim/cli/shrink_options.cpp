#include <CLI/CLI.hpp>
#include <memory>

#include "sim/cli/options.hpp"
#include "sim/cli/shrink_verb.hpp"

namespace logarium::cli {

void add_shrink(CLI::App& app, ChosenVerb& chosen) {
  const auto verb = std::make_shared<ShrinkVerb>();
  CLI::App& shrink = *app.add_subcommand(
      "shrink", "Minimise a failing seed to the smallest scenario that fails the same way");
  add_scenarios(shrink, "SCENARIO", verb->scenario, "Scenario file").required();
  add_seed(shrink, verb->seed, "The seed that fails; by default the scenario's own",
           kWrittenSeedMax);
  shrink.add_option(
      "--property", verb->property,
      "The property that the minimised scenario must violate, such as R3; by default the one "
      "that the scenario expects, else the first");
  shrink.add_option("--out", verb->out, "Scenario file to write; by default it goes to stdout");
  shrink
      .add_option("--seconds", verb->seconds,
                  "Time limit; the smallest scenario found by then is kept")
      ->check(CLI::Range(1, 86'400))
      ->capture_default_str();
  add_jobs(shrink, verb->jobs);
  add_memory(shrink);
  add_settings(shrink, verb->settings);
  add_rules_on(shrink, verb->rules_on);
  add_json(shrink, verb->format);
  shrink.callback([&chosen, verb] { chosen = [verb] { return logarium::cli::shrink(*verb); }; });
}

}  // namespace logarium::cli
