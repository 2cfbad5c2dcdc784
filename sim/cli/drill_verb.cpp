#include "sim/cli/drill_verb.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <fstream>

#include "sim/cli/progress.hpp"
#include "sim/command/chosen_model.hpp"
#include "sim/command/interrupt.hpp"
#include "sim/command/output.hpp"
#include "sim/command/page_file.hpp"
#include "sim/drill/drill.hpp"
#include "sim/scenario/scenario_file.hpp"

namespace logarium::cli {
namespace {

// Empty if all files were written. Complains otherwise.
std::optional<ExitCode> save_drill(const drill::Drill& prepared, const DrillVerb& verb) {
  std::vector<scenario::Model> models;
  for (const drill::Failure& failure : prepared.failures)
    models.push_back(with_failure(prepared.steady, failure));
  if (!prepared.risks.topics.empty()) {
    models.push_back(with_failure(prepared.risks.fixed, prepared.failures.front()));
    models.back().name = "fixed";
  }
  std::error_code ignored;
  const auto path_of = [&verb](const scenario::Model& model) {
    return std::filesystem::path(verb.save) / (model.name + ".json");
  };
  for (const scenario::Model& model : models) {
    if (!std::filesystem::equivalent(path_of(model), verb.scenario, ignored)) continue;
    complain("drill: --save would overwrite the scenario " + verb.scenario);
    return ExitCode::kBadInput;
  }
  std::filesystem::create_directories(verb.save, ignored);
  for (const scenario::Model& model : models) {
    const std::filesystem::path path = path_of(model);
    if (std::ofstream(path) << scenario::write(model) << std::flush) continue;
    complain("drill: cannot write " + path.string());
    return ExitCode::kOwnFailure;
  }
  return std::nullopt;
}

ExitCode drill_exit_code(const drill::Findings& findings) {
  const auto any = [&findings](run::Verdict verdict) {
    return std::any_of(findings.rows.begin(), findings.rows.end(),
                       [verdict](const auto& row) { return row.measured.verdict == verdict; });
  };
  if (any(run::Verdict::kFail)) return ExitCode::kNotAsExpected;
  return any(run::Verdict::kInconclusive) || !findings.complete ? ExitCode::kInconclusive
                                                                : ExitCode::kAsExpected;
}

drill::Findings run_with_progress(const drill::Drill& prepared, const DrillVerb& verb) {
  std::optional<Progress> progress;
  drill::DrillOptions options;
  options.jobs = jobs_for(verb.jobs);
  options.advice = !verb.no_advice;
  options.plots = !verb.html.empty();
  options.progress = [&progress](std::string_view round, std::uint64_t done, std::uint64_t total) {
    if (done == 0) progress.emplace(total, round);
    progress->show({.done = done});
  };
  const Interrupt interrupt;
  options.stop = [] { return Interrupt::asked(); };
  return drill::run_drill(prepared, options);
}

}  // namespace

ExitCode drill_scenario(const DrillVerb& verb) {
  const scenario::UnitValue lasts = parse_unit(scenario::Unit::kDuration, verb.lasts);
  if (!lasts.ok || lasts.value < seconds(1).ns || lasts.value > seconds(3600).ns) {
    complain(fmt::format("drill: --for {}: expected a time from 1s to 1h", verb.lasts));
    return ExitCode::kBadInput;
  }
  if (!can_write_page(verb.html)) return ExitCode::kBadInput;
  const auto model = chosen_model({"drill", verb.scenario, verb.settings});
  if (!model) return ExitCode::kBadInput;
  const std::uint64_t seed = verb.seed.value_or(static_cast<std::uint64_t>(model->seed));
  const Result<drill::Drill> prepared = drill::prepare(*model, seed, {{lasts.value}, verb.only});
  if (!prepared) {
    complain("drill: " + prepared.error().message);
    return ExitCode::kBadInput;
  }
  if (const auto failed = verb.save.empty() ? std::nullopt : save_drill(prepared.value(), verb))
    return *failed;
  const drill::Findings findings = run_with_progress(prepared.value(), verb);
  const bool saved =
      verb.html.empty() || write_page(verb.html, to_html(prepared.value(), findings));
  const bool printed = print(verb.format == Format::kJson ? to_json(prepared.value(), findings)
                                                          : to_text(prepared.value(), findings));
  return printed && saved ? drill_exit_code(findings) : ExitCode::kOwnFailure;
}

}  // namespace logarium::cli
