#include <CLI/CLI.hpp>
#include <memory>

#include "sim/batch/shard_job.hpp"
#include "sim/cli/options.hpp"

namespace logarium::cli {
namespace {

void add_limits(CLI::App& sweep, SweepVerb& verb) {
  sweep.add_flag("--until-failure", verb.until_failure, "Stop at the first seed that fails");
  sweep
      .add_option("--time", verb.time,
                  "Start no seed after this time, such as 90s, 10m or 2h; running seeds finish")
      ->type_name("TIME");
  sweep
      .add_option("--shard", verb.shard,
                  "Run shard I of N of the seeds, such as 2/5; `sweep merge` combines the results")
      ->type_name("I/N");
  sweep
      .add_option("--results", verb.results,
                  "Save each seed's result in this file; repeating the command resumes the sweep")
      ->type_name("FILE");
}

void add_shrinking(CLI::App& sweep, SweepVerb& verb) {
  sweep.add_flag("--shrink", verb.shrink,
                 "Minimise one seed of each failure group (at most five) to "
                 "SCENARIO-seed-N-small.json in the current folder");
}

void add_coverage(CLI::App& app, bool& coverage) {
  app.add_flag("--coverage", coverage,
               "Report the marks, faults, properties and protocol states that no run reached");
}

void add_scheduler(CLI::App& sweep, SweepVerb& verb) {
  sweep
      .add_option("--scheduler", verb.scheduler,
                  "slurm: run the shards as a job array, with --results as their shared folder; "
                  "kubernetes: print an Indexed Job that runs them")
      ->transform(CLI::IsMember({"slurm", "kubernetes"}, CLI::ignore_case))
      ->type_name("NAME");
  sweep.add_option("--shards", verb.shards, "Number of shards for the scheduler; by default 10")
      ->check(CLI::Range(1U, batch::ShardJob::kShardsMax))
      ->type_name("N");
  sweep
      .add_option("--sbatch", verb.sbatch,
                  "An option for sbatch, as in --sbatch=--partition=short; may be repeated")
      ->type_name("OPTION")
      ->allow_extra_args(false);
  sweep.add_option("--image", verb.image, "Kubernetes: container image with logarium in its PATH")
      ->type_name("IMAGE");
  sweep
      .add_option("--volume", verb.volume,
                  "Kubernetes: PersistentVolumeClaim for the results, which all pods can write")
      ->type_name("CLAIM");
  sweep.add_option("--origin-path", verb.origin_path)->group("");
  sweep.add_option("--origin-arguments", verb.origin_arguments)->group("");
}

void require(const SweepVerb& verb) {
  if (verb.scenario.empty()) throw CLI::RequiredError("SCENARIO");
  if (verb.seeds.empty()) throw CLI::RequiredError("--seeds");
}

// What stands before `merge` would be ignored.
void refuse_options_of(const CLI::App& sweep) {
  for (const CLI::Option* option : sweep.get_options()) {
    if (option->count() == 0) continue;
    throw CLI::ValidationError(option->get_name(), "options of sweep merge must come after merge");
  }
}

}  // namespace

void add_sweep(CLI::App& app, ChosenVerb& chosen) {
  const auto verb = std::make_shared<SweepVerb>();
  const auto merged = std::make_shared<MergeVerb>();
  CLI::App& sweep = *app.add_subcommand("sweep", "Run a scenario with many seeds");
  // Both are required, but not by `merge`.
  add_scenarios(sweep, "SCENARIO", verb->scenario,
                "Scenario file; write ./merge for a file named merge");
  sweep.add_option("--seeds,--seed", verb->seeds,
                   "Seeds from..to: 1..200; one number is that seed alone");
  add_limits(sweep, *verb);
  add_shrinking(sweep, *verb);
  add_coverage(sweep, verb->coverage);
  add_scheduler(sweep, *verb);
  add_jobs(sweep, verb->jobs);
  add_memory(sweep);
  add_settings(sweep, verb->settings);
  add_rules_on(sweep, verb->rules_on);
  add_ci(sweep, verb->ci);
  add_json(sweep, verb->format);
  CLI::App& merge =
      *sweep.add_subcommand("merge", "Combine the saved results of several sweeps into one report");
  merge.add_option("FILE", merged->files, "Files that --results wrote")->required();
  add_text(merge, "--id", merged->id,
           "Require results of this sweep; --scheduler kubernetes prints its id");
  add_coverage(merge, merged->coverage);
  add_ci(merge, merged->ci);
  add_json(merge, merged->format);
  sweep.callback([&chosen, &sweep, &merge, verb, merged] {
    if (merge.parsed()) {
      refuse_options_of(sweep);
      chosen = [merged] { return logarium::cli::merge(*merged); };
      return;
    }
    require(*verb);
    if (sweep.count("--memory") > 0) verb->memory = sweep.get_option("--memory")->as<std::string>();
    chosen = [verb] { return logarium::cli::sweep(*verb); };
  });
}

}  // namespace logarium::cli
