#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <variant>

#include "engine/base/printable.hpp"
#include "sim/cli/progress.hpp"
#include "sim/cli/scheduled_sweep.hpp"
#include "sim/cli/shrunk_groups.hpp"
#include "sim/cli/verbs.hpp"
#include "sim/command/chosen_model.hpp"
#include "sim/command/ci_output.hpp"
#include "sim/command/interrupt.hpp"
#include "sim/command/output.hpp"
#include "sim/explore/checked_runs.hpp"
#include "sim/explore/kept_results.hpp"
#include "sim/explore/merge.hpp"
#include "sim/explore/sweep.hpp"
#include "sim/scenario/number.hpp"
#include "sim/scenario/scenario_file.hpp"
#include "sim/trace/run_file.hpp"

namespace logarium::cli {
namespace {

// Seeds, shard and time as the command line says. Empty, and complained of, when one is wrong.
struct SweepPlan {
  explore::SeedRange seeds;
  explore::Shard shard;
  Progress::Limits limits;
};
std::optional<SweepPlan> plan_of(const SweepVerb& verb) {
  SweepPlan out;
  const auto seeds = explore::parse_seeds(verb.seeds);
  if (!seeds) {
    complain(fmt::format("sweep: --seeds {}: expected a range such as 1..200", verb.seeds));
    return std::nullopt;
  }
  out.seeds = *seeds;
  if (!verb.shard.empty()) {
    const auto shard = explore::parse_shard(verb.shard);
    if (!shard) {
      complain(fmt::format("sweep: --shard {}: expected I/N, such as 2/5", verb.shard));
      return std::nullopt;
    }
    out.shard = *shard;
  }
  if (verb.shrink && !verb.shard.empty()) {
    complain(
        "sweep: --shrink cannot be used with --shard, because a shard does not see all failure "
        "groups; `sweep merge` prints the commands that minimise their seeds");
    return std::nullopt;
  }
  if (verb.shrink && ::access(".", W_OK) != 0) {
    complain("sweep: --shrink writes scenarios to the current folder, which is not writable");
    return std::nullopt;
  }
  out.limits.until_failure = verb.until_failure;
  if (verb.time.empty()) return out;
  const scenario::UnitValue time = scenario::parse_unit(scenario::Unit::kDuration, verb.time);
  if (!time.ok || time.value <= 0) {
    complain(fmt::format("sweep: --time {}: expected a time above 0, such as 90s, 10m or 2h",
                         verb.time));
    return std::nullopt;
  }
  out.limits.time = Duration{time.value};
  return out;
}

// The report, and the exit code that it stands for.
ExitCode report(const explore::SweepResult& result, const explore::ResultsOf& whose,
                const CiOutput& ci, Format format, double wall_s) {
  const explore::Swept of{whose.name, whose.path, shell_word(whose.path) + whose.arguments};
  if (result.trouble) complain("sweep: " + result.trouble->message);
  if (!result.out_of_memory.empty()) {
    complain("logarium: " + result.out_of_memory);
    if (result.seeds == 0) return refuse_for_ci(ci, whose.path, ExitCode::kBadInput);
  } else if (!result.complete) {
    complain("sweep: cannot start worker processes");
  }
  if (result.stopped == explore::Stopped::kMissing) {
    complain("sweep: some seeds are missing: " + result.missing);
  }
  const std::string text = format == Format::kJson ? explore::to_json(result, wall_s)
                                                   : explore::to_text(result, of.command_words);
  const bool failed =
      !print(text) || result.trouble || (!result.complete && result.out_of_memory.empty());
  auto runs = ci.wanted() ? checked_runs(result, of) : std::vector<run::CheckedRun>{};
  if (failed) runs.push_back(own_failure_case(whose.path));
  if (!write_for_ci(ci, runs) || failed) return ExitCode::kOwnFailure;
  if (!result.out_of_memory.empty()) return ExitCode::kBadInput;
  if (!result.failures.empty()) return ExitCode::kNotAsExpected;
  const bool any = result.seeds > 0 || result.asked == 0;
  const bool whole = any && result.stopped != explore::Stopped::kMissing &&
                     result.stopped != explore::Stopped::kInterrupted;
  return whole && result.unclear.empty() ? ExitCode::kAsExpected : ExitCode::kInconclusive;
}

Progress::SoFar so_far_of(const explore::SweepResult& result) {
  return {result.seeds, result.failures.size(), result.unclear.size(), result.known};
}

// An exit code, and complained of, when the results file cannot be used.
std::variant<explore::SweepResult, ExitCode> sweep_here(const SweepVerb& verb,
                                                        const SweepPlan& plan,
                                                        const scenario::Model& model,
                                                        const explore::ResultsOf& of,
                                                        Progress& progress) {
  std::optional<explore::KeptResults> kept;
  if (!verb.results.empty()) {
    Result<explore::ResultsFile> file = explore::ResultsFile::open(verb.results, of);
    if (!file) {
      complain("sweep: --results " + file.error().message);
      // Nobody may see a Kubernetes pod fail. With an empty file of this sweep in the folder,
      // `merge` refuses the files of an earlier one.
      // NOLINTNEXTLINE(concurrency-mt-unsafe)
      if (!verb.origin_path.empty() && std::getenv("JOB_COMPLETION_INDEX") != nullptr)
        (void)explore::ResultsFile::open(sweep_id(of, plan.seeds, true) + ".results", of);
      // What is there and may be written holds something else.
      const bool writable = ::access(verb.results.c_str(), W_OK) == 0;
      return writable ? ExitCode::kBadInput : ExitCode::kOwnFailure;
    }
    kept.emplace(std::move(file).value());
  }
  progress.limit(plan.limits);
  explore::SweepOptions options;
  options.seeds = plan.seeds;
  options.shard = plan.shard;
  options.jobs = jobs_for(verb.jobs);
  options.until_failure = verb.until_failure;
  options.coverage = verb.coverage;
  options.stop = [&progress] {
    return Interrupt::asked()     ? explore::Stopped::kInterrupted
           : progress.time_over() ? explore::Stopped::kTime
                                  : explore::Stopped::kNo;
  };
  options.kept = kept ? &*kept : nullptr;
  options.progress = [&progress](const explore::SweepResult& so_far) {
    progress.show(so_far_of(so_far));
  };
  return explore::sweep(model, options);
}

// The report's commands name the scenario file. The options that changed it are saved as text only.
void note_changed_scenario(const explore::ResultsOf& of) {
  std::error_code error;
  if (!of.arguments.empty() || !std::filesystem::is_regular_file(of.path, error)) return;
  const scenario::ReadResult now = scenario::read_file(of.path, scenario::Naming::kSites);
  if (now.ok() && scenario::write(now.model) == of.scenario) return;
  complain(
      fmt::format("sweep merge: note: {} is not the scenario that was swept, so the commands "
                  "in the report may give other runs",
                  printable(of.path)));
}

bool holds_sweep(const explore::ResultsFile& file, const std::string& id) {
  const auto parts = file.parts();
  return parts && std::ranges::any_of(parts.value(), [&](const explore::ResultsPart& part) {
           const auto fits = [&](bool timed) {
             return sweep_id(file.of(), {part.first, part.last}, timed) == id;
           };
           return fits(true) || (part.ended != to_string(explore::Stopped::kTime) && fits(false));
         });
}

}  // namespace

ExitCode sweep(const SweepVerb& verb) {
  if (junit_overwrites(verb.ci, {verb.scenario, verb.results})) return ExitCode::kBadInput;
  const auto refuse = [&verb](ExitCode code = ExitCode::kBadInput) {
    return refuse_for_ci(verb.ci, verb.scenario, code);
  };
  const std::optional<SweepPlan> plan = scheduler_options_fit(verb) ? plan_of(verb) : std::nullopt;
  if (!plan) return refuse();
  const std::optional<scenario::Model> model = chosen_model(
      {"sweep", verb.scenario, verb.settings, verb.rules_on, scenario::Naming::kSites});
  if (!model) return refuse();
  if (model->sites && (verb.coverage || verb.shrink)) {
    complain("sweep: --coverage and --shrink do not support a scenario with several sites");
    return refuse();
  }
  const explore::ResultsOf of =
      explore::results_of(*model, verb.origin_path.empty() ? verb.scenario : verb.origin_path,
                          verb.origin_arguments + arguments_of(verb.settings, verb.rules_on));
  print_notices("sweep", {&*model});
  if (verb.scheduler == "kubernetes") return print_manifest(verb, shard_job(verb, plan->seeds, of));
  Progress progress(plan->shard.size(plan->seeds), "seeds");
  const Interrupt interrupt;
  auto swept = verb.scheduler.empty()
                   ? sweep_here(verb, *plan, *model, of, progress)
                   : sweep_on_slurm(verb, shard_job(verb, plan->seeds, of), progress);
  if (const auto* refused = std::get_if<ExitCode>(&swept)) return refuse(*refused);
  auto& result = std::get<explore::SweepResult>(swept);
  result.sample = model->sample;
  result.has_sites = model->sites != nullptr;
  progress.end(so_far_of(result));
  if (verb.coverage) result.coverage_of = &*model;
  const bool shrinks = verb.shrink && result.complete && !result.trouble;
  const bool written = !shrinks || shrink_groups(result, *model, {verb.scenario, verb.jobs});
  const ExitCode code = report(result, of, verb.ci, verb.format, progress.seconds());
  return written ? code : ExitCode::kOwnFailure;
}

ExitCode merge(const MergeVerb& verb) {
  const auto refuse = [&verb](const std::string& why) {
    complain("sweep merge: " + why);
    return refuse_for_ci(verb.ci, "sweep merge", ExitCode::kBadInput);
  };
  const Progress clock(0, "seeds");
  std::vector<explore::KeptResults> files;
  for (const std::string& path : verb.files) {
    Result<explore::ResultsFile> file = explore::ResultsFile::read(path);
    if (!file) return refuse(file.error().message);
    if (verb.id && !holds_sweep(file.value(), *verb.id)) {
      return refuse(fmt::format(
          "--id: no shard of that sweep has written {}; it is from another scenario, other seeds, "
          "another version of the program, or a sweep with --time",
          printable(path)));
    }
    files.emplace_back(std::move(file).value());
  }
  Result<explore::SweepResult> merged = explore::merge(files);
  if (!merged) return refuse(merged.error().message);
  const explore::ResultsOf& of = files.front().file().of();
  const scenario::ReadResult swept = scenario::read(of.scenario, of.name, scenario::Naming::kSites);
  explore::SweepResult& result = merged.value();
  result.sample = swept.model.sample;
  result.has_sites = swept.model.sites != nullptr;
  const auto refuse_coverage = [&](const std::string& why) { return refuse("--coverage: " + why); };
  if (of.fingerprint != trace::source_fingerprint()) {
    const std::string other = "the results are of another version of the program";
    // Only that version knows which marks and properties its runs could have reached.
    if (verb.coverage) return refuse_coverage(other);
    complain("sweep merge: note: " + other + ", so their seeds may give other runs with this one");
  } else if (result.as_expected < result.seeds) {
    note_changed_scenario(of);
  }
  if (verb.coverage) {
    if (result.uncovered > 0) {
      return refuse_coverage(fmt::format("{} of {} seeds were swept without --coverage",
                                         result.uncovered, result.seeds));
    }
    if (!swept.ok()) return refuse_coverage("the scenario in the results is damaged");
    result.coverage_of = &swept.model;
  }
  return report(result, of, verb.ci, verb.format, clock.seconds());
}

}  // namespace logarium::cli
