// `logarium diff A B`: finds out which two runs are meant. Either is a run file, or a scenario that
// is run now.

#include <fmt/format.h>

#include <array>
#include <charconv>
#include <fstream>
#include <memory>
#include <optional>
#include <utility>

#include "sim/cli/verbs.hpp"
#include "sim/command/chosen_model.hpp"
#include "sim/command/output.hpp"
#include "sim/explore/diff.hpp"
#include "sim/playback/run_file_reader.hpp"
#include "sim/scenario/plan.hpp"
#include "sim/scenario/scenario_file.hpp"
#include "sim/scenario/settings.hpp"

namespace logarium::cli {
namespace {

// One of the two as the command line has it.
struct DiffSide {
  std::string path;
  std::optional<trace::RunFileReader> file;  // none: a scenario that is run now
  scenario::Model model;                     // of a scenario
  std::vector<std::string> settings;         // over it
  bool rules_on = false;                     // whatever it switches off
  std::optional<std::uint64_t> seed;
};

bool is_database(const std::string& path) {
  constexpr std::string_view kBegin = "SQLite format 3";
  std::array<char, kBegin.size()> begin{};
  std::ifstream(path, std::ios::binary).read(begin.data(), begin.size());
  return std::string_view(begin.data(), begin.size()) == kBegin;
}

// "7,8"; empty when it is something else.
std::optional<std::pair<std::uint64_t, std::uint64_t>> two_seeds(const std::string& text) {
  std::uint64_t a = 0, b = 0;
  const char* const end = text.data() + text.size();
  const auto first = std::from_chars(text.data(), end, a);
  if (first.ec != std::errc() || first.ptr == end || *first.ptr != ',') return std::nullopt;
  const auto second = std::from_chars(first.ptr + 1, end, b);
  if (second.ec != std::errc() || second.ptr != end) return std::nullopt;
  return std::pair(a, b);
}

bool read_model(DiffSide& side, scenario::ReadResult read) {
  for (const scenario::Problem& problem : read.problems) complain(to_string(problem));
  side.model = std::move(read.model);
  return read.ok();
}

// A file that is there, of either kind. False, and complained of, when it is not.
bool read_side(DiffSide& side) {
  if (!is_database(side.path)) return read_model(side, scenario::read_file(side.path));
  Result<trace::RunFileReader> file = trace::RunFileReader::open(side.path);
  if (!file) {
    complain(file.error().message);
    return false;
  }
  side.file = std::move(file).value();
  return true;
}

// Without B it is the scenario of A, run now.
bool read_b(const DiffSide& a, DiffSide& b) {
  if (!b.path.empty()) return read_side(b);
  b.path = a.path;
  if (!a.file) {
    b.model = a.model;
    return true;
  }
  return read_model(b, scenario::read(a.file->info().scenario, a.path));
}

std::optional<std::string> wrong_use(const DiffVerb& verb, const DiffSide& a, const DiffSide& b) {
  const bool any_file = a.file || b.file;
  if (!verb.seeds.empty() && any_file) {
    return "--seeds: the seed of a run file is fixed; use --seed for the scenario";
  }
  if (verb.seed && a.file && b.file) return "--seed: both are run files, whose seeds are fixed";
  if (!verb.settings.empty() && any_file) {
    return "--set: a run file cannot be changed; use --set-a or --set-b for the scenario";
  }
  if (!verb.settings_a.empty() && a.file) return "--set-a: A is a run file and cannot be changed";
  if (!verb.settings_b.empty() && b.file) return "--set-b: B is a run file and cannot be changed";
  if (verb.rules_on_a && a.file) return "--rules-on-a: A is a run file and cannot be changed";
  if (verb.rules_on_b && b.file) return "--rules-on-b: B is a run file and cannot be changed";
  const bool differ = !verb.seeds.empty() || !verb.settings_a.empty() || !verb.settings_b.empty() ||
                      verb.rules_on_a || verb.rules_on_b;
  if (verb.b.empty() && !a.file && !differ) {
    return fmt::format(
        "{} is only one run; name a second one, or vary it with --seeds 7,8 or --set-b NAME=VALUE, "
        "or --rules-on-b if it switches rules off",
        verb.a);
  }
  return std::nullopt;
}

// Both have the same seed unless the command line says otherwise: that of the run file, else of A.
bool choose_seeds(const DiffVerb& verb, DiffSide& a, DiffSide& b) {
  if (!verb.seeds.empty()) {
    const auto seeds = two_seeds(verb.seeds);
    if (!seeds) {
      complain(fmt::format("diff: --seeds {}: expected two seeds such as 7,8", verb.seeds));
      return false;
    }
    a.seed = seeds->first;
    b.seed = seeds->second;
    return true;
  }
  if (a.file) a.seed = a.file->info().seed;
  if (b.file) b.seed = b.file->info().seed;
  const std::uint64_t own = a.seed   ? *a.seed
                            : b.seed ? *b.seed
                                     : static_cast<std::uint64_t>(a.model.seed);
  if (!a.seed) a.seed = verb.seed.value_or(own);
  if (!b.seed) b.seed = verb.seed.value_or(own);
  return true;
}

bool apply_settings(DiffSide& side, const std::vector<std::string>& own, std::string_view option,
                    scenario::SameValue same) {
  if (own.empty()) return true;
  Result<scenario::Model> model = with_settings(std::move(side.model), own, same);
  if (!model) {
    complain(fmt::format("diff: {} {}", option, model.error().message));
    return false;
  }
  side.model = std::move(model).value();
  side.settings.insert(side.settings.end(), own.begin(), own.end());
  return true;
}

bool apply_all_settings(const DiffVerb& verb, DiffSide& a, DiffSide& b) {
  for (DiffSide* side : {&a, &b}) {
    if (side->file) continue;
    if (!apply_settings(*side, verb.settings, "--set", scenario::SameValue::kRefused)) return false;
  }
  // Who compares two values may name the scenario's own as one of them.
  const bool both = !verb.settings_a.empty() && !verb.settings_b.empty();
  const auto same = both ? scenario::SameValue::kFine : scenario::SameValue::kRefused;
  return apply_settings(a, verb.settings_a, "--set-a", same) &&
         apply_settings(b, verb.settings_b, "--set-b", same);
}

bool put_rules_on(DiffSide& side, std::string_view option) {
  Result<scenario::Model> model = all_rules_on(std::move(side.model), side.path);
  if (!model) {
    complain(fmt::format("diff: {}: {}", option, model.error().message));
    return false;
  }
  side.model = std::move(model).value();
  side.rules_on = true;
  return true;
}

explore::DiffRun run_of(const DiffSide& side) {
  explore::DiffRun out;
  out.seed = side.seed.value();
  out.name =
      fmt::format("{}, seed {}", side.path + arguments_of(side.settings, side.rules_on), out.seed);
  scenario::Model model = side.model;
  if (side.file) {
    const trace::RunInfo& info = side.file->info();
    out.file = &*side.file;
    out.tells_senders = trace::lacks_of(side.file->format()).empty();
    scenario::ReadResult read = scenario::read(info.scenario, side.path);
    if (info.fingerprint != trace::source_fingerprint()) {
      out.why_not = fmt::format(
          "recorded by a different build ({}); to see message fields and node states, run this "
          "with that build: logarium trace show {} --at EVENT --exact",
          info.fingerprint, shell_word(side.path));
    } else if (!read.ok()) {
      out.why_not = "its scenario cannot be read, so it cannot be run again";
    }
    model = std::move(read.model);
  }
  for (const scenario::Client& client : model.clients) {
    if (!client.group.empty()) out.groups[group_ref(client.group)] = client.group;
  }
  if (out.why_not.empty()) {
    note_redrawn("diff", shell_word(side.path), model, out.seed);
    out.plan = std::make_shared<const scenario::Plan>(scenario::resolve(model, out.seed));
  }
  return out;
}

}  // namespace

ExitCode diff(const DiffVerb& verb) {
  DiffSide a, b;
  a.path = verb.a;
  b.path = verb.b;
  if (!read_side(a) || !read_b(a, b)) return ExitCode::kBadInput;
  if (const auto wrong = wrong_use(verb, a, b)) {
    complain("diff: " + *wrong);
    return ExitCode::kBadInput;
  }
  if (!choose_seeds(verb, a, b) || !apply_all_settings(verb, a, b)) return ExitCode::kBadInput;
  if (verb.rules_on_a && !put_rules_on(a, "--rules-on-a")) return ExitCode::kBadInput;
  if (verb.rules_on_b && !put_rules_on(b, "--rules-on-b")) return ExitCode::kBadInput;
  explore::DiffRun run_a = run_of(a), run_b = run_of(b);
  if (verb.b.empty() && a.file) run_b.name += ", run now";
  const Result<explore::RunDiff> found = explore::diff(run_a, run_b);
  if (!found) {
    complain(found.error().message);
    return ExitCode::kBadInput;
  }
  const std::string text = verb.format == Format::kJson ? explore::to_json(found.value())
                                                        : explore::to_text(found.value());
  if (!print(text)) return ExitCode::kOwnFailure;
  return found.value().equal() ? ExitCode::kAsExpected : ExitCode::kNotAsExpected;
}

}  // namespace logarium::cli
