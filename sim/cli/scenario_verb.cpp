#include <fmt/format.h>
#include <algorithm>

#include "engine/base/json_string.hpp"
#include "sim/cli/verbs.hpp"
#include "sim/command/output.hpp"
#include "sim/scenario/library.hpp"
#include "sim/scenario/notices.hpp"
#include "sim/scenario/plan.hpp"
#include "sim/scenario/scenario_file.hpp"

namespace logarium::cli {
namespace {

void complain_all(const std::vector<scenario::Problem>& problems) {
  for (const scenario::Problem& problem : problems) complain(scenario::to_string(problem));
}

ExitCode list(const ScenarioVerb& verb) {
  std::string out = verb.format == Format::kJson ? "[" : "";
  bool good = true;
  const std::vector<std::string> roots =
      verb.paths.empty() ? std::vector{scenario::find_scenario("scenarios")} : verb.paths;
  for (const std::string& root : roots) {
    const std::vector<scenario::ListEntry> found = scenario::list(root);
    if (found.empty()) complain(fmt::format("there is no scenario (*.json) below {}", root));
    for (const scenario::ListEntry& entry : found) {
      complain_all(entry.problems);
      good = good && entry.problems.empty();
      if (verb.format == Format::kJson) {
        out += fmt::format(
            "{}\n  {{ \"path\": {}, \"name\": {}, \"story\": {}, \"verdict\": {}, \"valid\": {} }}",
            out.size() > 1 ? "," : "", json_quoted(entry.path), json_quoted(entry.name),
            json_quoted(entry.story), json_quoted(entry.verdict), entry.problems.empty());
      } else if (!entry.problems.empty()) {
        out += entry.path + "  (not valid)\n";
      } else {
        out += fmt::format("{}  ({})\n    {}\n", entry.path, entry.verdict,
                           wrapped(entry.story, 96, 4));
      }
    }
  }
  if (verb.format == Format::kJson) out += "\n]\n";
  if (!print(out)) return ExitCode::kOwnFailure;
  return good ? ExitCode::kAsExpected : ExitCode::kBadInput;
}

scenario::Model exported(const scenario::Model& model, std::uint64_t seed) {
  scenario::Model out = scenario::written_out(model, seed);
  const scenario::Plan plan = scenario::resolve(model, seed);
  for (const scenario::Fault& fault : plan.model.faults) {
    if (model.strict && !fault.optional && fault.at && fault.at->duration() >= plan.chaos)
      complain(
          fmt::format("note: with seed {} a fault comes after the end of chaos; it is written as "
                      "optional, so the export may pass where the run is inconclusive",
                      seed));
  }
  if (model.strict && std::ranges::any_of(plan.model.faults, &scenario::Fault::needed_once))
    complain(
        "note: the repetitions of a fault with `every` are written as optional, so the export may "
        "pass where the run is inconclusive");
  for (const scenario::Fault& fault : out.faults) {
    if (fault.chance.greatest() == 0 && std::ranges::count(out.expect.happened, fault.label) > 0)
      complain(fmt::format("note: seed {} has no fault \"{}\", which expect.happened names", seed,
                           fault.label));
  }
  return out;
}

// Reads each file and hands it on; problems of all of them are told.
template <class Show>
ExitCode each(const ScenarioVerb& verb, Show&& show) {
  const bool resolves = verb.what == ScenarioVerb::What::kExport;
  const scenario::Naming naming = resolves ? scenario::Naming::kClosed : scenario::Naming::kSites;
  bool good = true;
  std::string out;
  for (const std::string& path : verb.paths) {
    const scenario::ReadResult read = scenario::read_file(path, naming);
    complain_all(read.problems);
    good = good && read.ok();
    if (read.ok()) out += show(path, read.model);
  }
  if (!print(out)) return ExitCode::kOwnFailure;
  return good ? ExitCode::kAsExpected : ExitCode::kBadInput;
}

}  // namespace

ExitCode scenario(const ScenarioVerb& verb) {
  switch (verb.what) {
    case ScenarioVerb::What::kList:
      return list(verb);
    case ScenarioVerb::What::kValidate:
      return each(verb, [](const std::string& path, const scenario::Model& model) {
        std::string out = fmt::format("{}: valid\n", path);
        for (const std::string& notice : notices(model)) out += "  note: " + notice + "\n";
        return out;
      });
    case ScenarioVerb::What::kExplain:
      return each(verb, [](const std::string&, const scenario::Model& model) {
        return scenario::explain(model);
      });
    case ScenarioVerb::What::kSchema:
      return print(scenario::schema()) ? ExitCode::kAsExpected : ExitCode::kOwnFailure;
    case ScenarioVerb::What::kExport:
      return each(verb, [&](const std::string&, const scenario::Model& model) {
        const auto seed = verb.seed.value_or(static_cast<std::uint64_t>(model.seed));
        return scenario::write(exported(model, seed));
      });
  }
  return ExitCode::kOwnFailure;
}

}  // namespace logarium::cli
