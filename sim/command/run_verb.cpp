#include "sim/command/run_verb.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <iterator>
#include <memory>
#include <new>
#include <optional>

#include "engine/base/digest.hpp"
#include "sim/command/chosen_model.hpp"
#include "sim/command/ci_output.hpp"
#include "sim/command/interrupt.hpp"
#include "sim/command/output.hpp"
#include "sim/command/page_file.hpp"
#include "sim/command/run_progress.hpp"
#include "sim/experiments/count_experiments.hpp"
#include "sim/experiments/experiments.hpp"
#include "sim/experiments/fault_experiments.hpp"
#include "sim/judge/judge.hpp"
#include "sim/plots/collector.hpp"
#include "sim/plots/page.hpp"
#include "sim/record/recorder.hpp"
#include "sim/report/report.hpp"
#include "sim/run/memory.hpp"
#include "sim/scenario/library.hpp"
#include "sim/scenario/scenario_file.hpp"
#include "sim/scenario/settings.hpp"
#include "sim/sites/verdict.hpp"

namespace logarium::cli {
namespace {

using Clock = std::chrono::steady_clock;

Duration since(Clock::time_point start) {
  return Duration{
      std::chrono::duration_cast<std::chrono::nanoseconds>(Clock::now() - start).count()};
}

// What all runs of one scenario share.
struct Job {
  const RunVerb& verb;
  const scenario::Model& model;
  std::uint64_t seed = 0;
  scenario::PlanRef plan;  // null with several sites
  run::RunOptions options;
  RunProgress progress;
};

run::Outcome finish_and_judge(Job& job, run::Run& run) {
  run::Evidence evidence;
  evidence.interrupted = !job.progress.finish(run);
  if (evidence.interrupted) run.conclude(position_text(run));
  return run::judge(run, evidence);
}

// What a run file keeps as its scenario: the file's own text, unless the command line changes it.
std::string scenario_text(const RunVerb& verb, const scenario::Model& model) {
  const bool changed = verb.rules_on || !verb.settings.empty();
  return changed ? scenario::write(model) : scenario::file_as_utf8(verb.scenario);
}

Result<run::Outcome> run_once(Job& job, const std::string& text) {
  std::optional<trace::RunFileWriter> file;
  std::optional<run::Recorder> recorder;
  std::optional<plots::Collector> collector;
  if (!job.verb.record.empty()) {
    Result<trace::RunFileWriter> created = trace::RunFileWriter::create(job.verb.record);
    if (!created) return created.error();
    file.emplace(std::move(created).value());
  }
  run::Run run(job.plan, job.options);
  if (file) recorder.emplace(*file).watch(run);
  if (file || !job.verb.html.empty()) collector.emplace(run);
  run::Outcome outcome = finish_and_judge(job, run);
  if (collector) outcome.plots = plots::encode(collector->series());
  if (!file) return outcome;
  if (const Result<> flushed = recorder->flush(); !flushed) return flushed.error();
  if (const Result<> done = file->finish(run_info(run, outcome, text)); !done) return done.error();
  return outcome;
}

run::Outcome run_sites(Job& job, std::string_view purpose = {}) {
  sites::SitesRun all(*job.model.sites, job.seed, job.options);
  const run::Run& first = all.sites().front().run();
  run::Evidence evidence;
  evidence.interrupted = !job.progress.finish(
      first, [&all] { return all.step(); }, purpose);
  if (evidence.interrupted) all.conclude(position_text(first));
  return sites::judge(all, evidence);
}

RunVerb::Elsewhere outcome_of(Job& job) {
  const RunVerb& verb = job.verb;
  if (job.model.sites) {
    if (verb.record.empty() && verb.html.empty() && !verb.explains() && !verb.elsewhere)
      return run_sites(job);
    complain(
        "run: --record, --html, --explain, --explain-faults, --on and --clients do not support a "
        "scenario with several sites");
    return ExitCode::kBadInput;
  }
  const std::string text = verb.record.empty() ? "" : scenario_text(verb, job.model);
  if (verb.elsewhere) return verb.elsewhere(job.plan, text);
  Result<run::Outcome> ran = run_once(job, text);
  if (ran) return std::move(ran).value();
  complain(ran.error().message);
  return ExitCode::kOwnFailure;
}

// The same plan once more must give the same digest. True also when Ctrl-C ends the second run.
bool repeats(Job& job, const run::Outcome& outcome) {
  struct {
    std::uint64_t digest = 0, events = 0;
  } again;
  if (job.model.sites) {
    const run::Outcome second = run_sites(job, "--verify");
    if (second.interrupted) return true;
    again = {second.digest, second.events};
  } else {
    run::Run run(job.plan, job.options);
    if (!job.progress.finish(run, "--verify")) return true;
    again = {run.world().digest(), run.world().events()};
  }
  if (again.digest == outcome.digest && again.events == outcome.events) return true;
  complain(fmt::format("run: not deterministic: digest {} after {} events, then {} after {} events",
                       to_hex(outcome.digest), outcome.events, to_hex(again.digest), again.events));
  if (job.verb.first_difference == nullptr || job.model.sites) return false;
  const std::string first =
      job.verb.first_difference(run::Run(job.plan, job.options), run::Run(job.plan, job.options));
  complain(first.empty() ? "run: two more runs were identical, so the divergence is intermittent"
                         : "run: two more runs first diverge at " + first);
  return false;
}

}  // namespace

ExitCode exit_code_of(const run::Outcome& outcome) {
  if (outcome.as_expected) return ExitCode::kAsExpected;
  if (outcome.verdict == run::Verdict::kInconclusive && !outcome.expectation_failed)
    return ExitCode::kInconclusive;
  return ExitCode::kNotAsExpected;
}

namespace {

run::CheckedRun checked(const RunVerb& verb, const run::Outcome& outcome) {
  const std::string first = run::reason_of(outcome).text();
  std::string reasons = first;
  for (const run::Reason& one : outcome.reasons) {
    if (one.text() != first) reasons += "; " + one.text();
  }
  return {outcome.scenario,
          verb.scenario,
          outcome.seed,
          outcome.verdict,
          outcome.as_expected,
          reasons,
          fmt::format("{} run {} --seed {}{}", scenario::program_command(), outcome.scenario_path,
                      outcome.seed, verb.rules_on ? " --rules-on" : ""),
          outcome.expectation_failed};
}

// False: the scenario is not deterministic.
bool run_again_as_asked(Job& job, run::Outcome& outcome) {
  const RunVerb& verb = job.verb;
  if (outcome.interrupted || verb.elsewhere) return true;
  if (verb.verify && !repeats(job, outcome)) return false;
  const bool is_read = verb.format == Format::kText || !verb.html.empty();
  if (is_read && !job.model.sites && outcome.verdict == run::Verdict::kFail &&
      !Interrupt::asked()) {
    run::add_failure_context(outcome, job.plan, job.options);
  }
  if (verb.explain) {
    const auto finish = [&job](run::Run& run) { return job.progress.finish(run, "--explain"); };
    outcome.loss_experiment = run::try_remedies(job.model, outcome, job.options, finish);
    outcome.record_experiments = run::try_record_advice(job.model, outcome, job.options, finish);
    outcome.experiments = run::try_advice(job.model, outcome, job.options, finish);
  }
  if (verb.explain_faults) {
    outcome.fault_experiments = run::try_without_faults(
        *job.plan, outcome, job.options,
        [&job](run::Run& run) { return job.progress.finish(run, "--explain-faults"); });
  }
  if (!Interrupt::asked() || !(verb.verify || verb.explains())) return true;
  outcome.interrupted = true;
  outcome.as_expected = false;
  if (outcome.verdict == run::Verdict::kPass) outcome.verdict = run::Verdict::kInconclusive;
  outcome.reasons.push_back(
      {"interrupted", "the runs of --verify, --explain or --explain-faults were not done"});
  return true;
}

ExitCode run_file(const RunVerb& verb, std::vector<run::CheckedRun>& runs) {
  const Clock::time_point start = Clock::now();
  std::vector<std::string> settings;
  const std::optional<scenario::Model> model = chosen_model(
      {"run", verb.scenario, verb.settings, verb.rules_on, scenario::Naming::kSites}, &settings);
  if (!model) return ExitCode::kBadInput;
  const std::uint64_t seed = verb.seed.value_or(static_cast<std::uint64_t>(model->seed));
  const scenario::PlanRef plan =
      model->sites ? nullptr
                   : std::make_shared<const scenario::Plan>(scenario::resolve(*model, seed));
  Job job{verb, *model, seed, plan, {.wire = verb.wire}, RunProgress(model->name, start)};
  RunVerb::Elsewhere ran = outcome_of(job);
  if (const auto* code = std::get_if<ExitCode>(&ran)) return *code;
  run::Outcome& outcome = std::get<run::Outcome>(ran);
  outcome.scenario_path =
      shell_word(verb.scenario) + set_arguments(verb.settings) + verb.elsewhere_arguments;
  outcome.rules_on = verb.rules_on;
  if (verb.rules_on) outcome.remarks.emplace_back("all rules on, overriding the scenario");
  for (const std::string& setting : settings) {
    outcome.remarks.push_back("with " + setting + ", overriding the scenario");
  }
  outcome.wall = since(start);
  if (!run_again_as_asked(job, outcome)) return ExitCode::kOwnFailure;
  runs.push_back(checked(verb, outcome));
  std::string text = verb.format == Format::kJson ? run::to_json(outcome) : run::to_text(outcome);
  if (verb.brief && outcome.as_expected && !verb.explains()) text.erase(text.find('\n') + 1);
  const bool saved =
      verb.html.empty() || write_page(verb.html, plots::to_html(outcome, model->story));
  return print(text) && saved ? exit_code_of(outcome) : ExitCode::kOwnFailure;
}

// Every scenario below the folder, one after the other; the gravest exit code counts.
ExitCode run_folder(const RunVerb& verb, std::vector<run::CheckedRun>& runs) {
  if (!verb.record.empty() || !verb.html.empty() || verb.format == Format::kJson) {
    complain(fmt::format("run: {} is a folder; --record, --html and --json are for one scenario",
                         verb.scenario));
    return ExitCode::kBadInput;
  }
  const std::vector<scenario::ListEntry> all = scenario::list(verb.scenario);
  if (all.empty()) {
    complain(fmt::format("run: there is no scenario (*.json) below {}", verb.scenario));
    return ExitCode::kBadInput;
  }
  constexpr ExitCode kByWeight[] = {ExitCode::kAsExpected, ExitCode::kInconclusive,
                                    ExitCode::kNotAsExpected, ExitCode::kBadInput,
                                    ExitCode::kOwnFailure};
  const auto weight = [&kByWeight](ExitCode code) {
    return std::find(std::begin(kByWeight), std::end(kByWeight), code) - std::begin(kByWeight);
  };
  ExitCode worst = ExitCode::kAsExpected;
  for (const scenario::ListEntry& entry : all) {
    RunVerb one = verb;
    one.scenario = entry.path;
    one.brief = true;
    std::string why = entry.problems.empty() ? "" : to_string(entry.problems.front());
    ExitCode code = ExitCode::kBadInput;
    try {
      code = run_file(one, runs);
    } catch (const std::bad_alloc& failure) {
      why = run::memory_advice(failure);
      complain("logarium: " + why);
    }
    if (code == ExitCode::kBadInput) {
      runs.push_back(
          {entry.path, entry.path, 0, run::Verdict::kInconclusive, false,
           "the scenario cannot be run: " + why,
           scenario::program_command() + " scenario validate " + shell_word(entry.path)});
    }
    if (code == ExitCode::kOwnFailure) runs.push_back(own_failure_case(entry.path));
    if (weight(code) > weight(worst)) worst = code;
    if (Interrupt::asked() && &entry != &all.back()) {
      const std::string rest = fmt::format("the scenarios after {} were not run", entry.path);
      complain("run: interrupted; " + rest);
      runs.push_back({verb.scenario, verb.scenario, 0, run::Verdict::kInconclusive, false,
                      "interrupted: " + rest, ""});
      return weight(worst) > weight(ExitCode::kInconclusive) ? worst : ExitCode::kInconclusive;
    }
    // The allocator gives no memory back, so later runs would be stopped at once.
    if (code == ExitCode::kBadInput && &entry != &all.back() &&
        run::resident_bytes() > run::memory_limit().bytes) {
      complain(fmt::format("run: the scenarios after {} were not run", entry.path));
      break;
    }
  }
  return worst;
}

}  // namespace

ExitCode run(const RunVerb& verb) {
  std::error_code ignored;
  if (junit_overwrites(verb.ci, {verb.scenario, verb.html, verb.record}))
    return ExitCode::kBadInput;
  if (!can_write_page(verb.html)) return refuse_for_ci(verb.ci, verb.scenario, ExitCode::kBadInput);
  std::optional<Interrupt> interrupt;
  if (!verb.elsewhere) interrupt.emplace();
  std::vector<run::CheckedRun> runs;
  const bool folder = std::filesystem::is_directory(verb.scenario, ignored);
  const ExitCode code = folder ? run_folder(verb, runs) : run_file(verb, runs);
  if (runs.empty()) return refuse_for_ci(verb.ci, verb.scenario, code);
  if (!folder && code == ExitCode::kOwnFailure) runs.push_back(own_failure_case(verb.scenario));
  return write_for_ci(verb.ci, runs) ? code : ExitCode::kOwnFailure;
}

}  // namespace logarium::cli
