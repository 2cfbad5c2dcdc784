#include <fmt/format.h>
#include <fmt/ranges.h>

#include <filesystem>
#include <thread>

#include "engine/config/rules.hpp"
#include "sim/cli/verbs.hpp"
#include "sim/command/output.hpp"
#include "sim/explore/hunt.hpp"
#include "sim/scenario/library.hpp"
#include "sim/scenario/scenario_file.hpp"

namespace logarium::cli {
namespace {

// Those of the folder that pass as long as all rules are in force.
std::vector<explore::Hunter> hunters_in(const std::string& folder, bool& good) {
  std::vector<explore::Hunter> out;
  for (const scenario::ListEntry& entry : scenario::list(folder)) {
    if (entry.has_sites) continue;
    scenario::ReadResult read = scenario::read_file(entry.path);
    for (const scenario::Problem& problem : read.problems) complain(to_string(problem));
    good = good && read.ok();
    if (!read.ok() || !rules_switched_off(read.model).empty()) continue;
    const std::string& verdict = read.model.expect.verdict;
    if (verdict == "pass" || verdict == "pass or explained loss")
      out.push_back({entry.path, std::move(read.model)});
  }
  return out;
}

}  // namespace

ExitCode bench_hunt(const BenchHuntVerb& verb) {
  for (const std::string& rule : verb.rules) {
    if (find_rule(rule)) continue;
    complain(fmt::format("bench hunt: there is no rule {}; `logarium rules` lists them", rule));
    return ExitCode::kBadInput;
  }
  const std::string folder = scenario::find_scenario(verb.folder);
  if (!std::filesystem::is_directory(folder)) {
    complain(fmt::format("bench hunt: --scenarios {}: there is no such folder", verb.folder));
    return ExitCode::kBadInput;
  }
  bool good = true;
  const std::vector<explore::Hunter> hunters = hunters_in(folder, good);
  if (good && hunters.empty()) {
    complain(fmt::format("bench hunt: no scenario in {} passes with all rules on", verb.folder));
  }
  if (!good || hunters.empty()) return ExitCode::kBadInput;
  explore::HuntOptions options;
  options.rules = verb.rules;
  options.seconds = verb.seconds;
  options.jobs = verb.jobs > 0 ? verb.jobs : std::max(1U, std::thread::hardware_concurrency());
  if (verb.format == Format::kText) {
    print("CPU time until a scenario fails because the rule is off.\n\n");
    options.found = [](const explore::Quarry& quarry) { print(to_text(quarry)); };
  }
  const explore::Hunt hunt = explore::hunt(hunters, options);
  if (!hunt.complete) {
    complain("bench hunt: cannot start worker processes");
    return ExitCode::kOwnFailure;
  }
  const std::string text =
      verb.format == Format::kJson ? to_json(hunt) : summary_of(hunt, verb.seconds);
  return print(text) ? ExitCode::kAsExpected : ExitCode::kOwnFailure;
}

}  // namespace logarium::cli
