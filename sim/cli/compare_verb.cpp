#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <optional>
#include <set>

#include "sim/cli/progress.hpp"
#include "sim/cli/varied.hpp"
#include "sim/cli/verbs.hpp"
#include "sim/command/chosen_model.hpp"
#include "sim/command/interrupt.hpp"
#include "sim/command/output.hpp"
#include "sim/explore/compare.hpp"
#include "sim/explore/sweep.hpp"
#include "sim/scenario/scenario_file.hpp"
#include "sim/scenario/settings.hpp"

namespace logarium::cli {
namespace {

// Empty, and complained of, when a file cannot be read.
std::vector<explore::Variant> variants_of(const std::vector<std::string>& paths) {
  std::vector<explore::Variant> out;
  bool ok = true;
  for (const std::string& path : paths) {
    scenario::ReadResult read = scenario::read_file(path, scenario::Naming::kSites);
    for (const scenario::Problem& problem : read.problems) complain(to_string(problem));
    ok = ok && read.ok();
    const std::string name = read.model.name;
    out.push_back({name, path, std::move(read.model)});
  }
  if (!ok) return {};
  // Two files may have one name.
  const auto named = [&out](const std::string& name) {
    return std::count_if(out.begin(), out.end(),
                         [&name](const explore::Variant& one) { return one.model.name == name; });
  };
  for (explore::Variant& one : out) {
    if (named(one.model.name) > 1) one.name = one.path;
  }
  return out;
}

std::vector<std::string> settings_of(const Choice& choice) {
  std::vector<std::string> out;
  for (const auto& [name, value] : choice) out.push_back(fmt::format("{}={}", name, value));
  return out;
}

// The setting whose values a later one overwrites, so that it would seem to make no difference.
// REQUIRES: `base` accepts every choice.
const Varied* overridden(const scenario::Model& base, const std::vector<Varied>& varied) {
  const Choice first = choices_of(varied, Combine::kEachAlone).front();
  const auto matters = [&](std::size_t index, std::size_t settings) {
    std::set<std::string> files;
    Choice choice = first;
    choice.resize(settings);
    for (const std::string& value : varied[index].values) {
      choice[index].second = value;
      const auto model = with_settings(base, settings_of(choice), scenario::SameValue::kFine);
      if (model) files.insert(scenario::write(model.value()));
    }
    return files.size() > 1;
  };
  for (std::size_t i = 0; i + 1 < varied.size(); ++i) {
    const bool repeated = std::ranges::count(varied, varied[i].name, &Varied::name) > 1;
    if (repeated || (matters(i, i + 1) && !matters(i, varied.size()))) return &varied[i];
  }
  return nullptr;
}

// Each scenario with each choice of what is varied. Empty, and complained of, when one is refused.
std::vector<explore::Variant> with_choices(const CompareVerb& verb,
                                           const std::vector<explore::Variant>& scenarios) {
  constexpr std::size_t kVariantsMax = 64;
  std::vector<Varied> varied;
  for (const std::string& text : verb.vary) {
    Result<Varied> one = parse_varied(text);
    if (!one) {
      complain("compare: --vary " + one.error().message);
      return {};
    }
    varied.push_back(std::move(one).value());
  }
  const Combine combine = verb.each_alone ? Combine::kEachAlone : Combine::kAll;
  const std::size_t most = kVariantsMax / scenarios.size();
  if (!varied.empty() && count_choices(varied, combine, most) > most) {
    complain(fmt::format("compare: --vary: too many variants; at most {}{}", kVariantsMax,
                         verb.each_alone || varied.size() < 2
                             ? ""
                             : ". --each-alone changes one setting at a time, which needs fewer"));
    return {};
  }
  std::vector<explore::Variant> out;
  const auto changes = [&verb](const explore::Variant& one) {
    return with_settings(one.model, verb.settings).ok();
  };
  const auto same = std::ranges::any_of(scenarios, changes) ? scenario::SameValue::kFine
                                                            : scenario::SameValue::kRefused;
  for (const explore::Variant& scenario : scenarios) {
    const Result<scenario::Model> base = with_settings(scenario.model, verb.settings, same);
    if (!base) {
      complain("compare: --set " + base.error().message);
      return {};
    }
    for (const Choice& choice : choices_of(varied, combine)) {
      std::vector<std::string> settings = settings_of(choice);
      Result<scenario::Model> model =
          with_settings(base.value(), settings, scenario::SameValue::kFine);
      if (!model) {
        complain("compare: --vary " + model.error().message);
        return {};
      }
      // `run` refuses settings that are all in force already.
      if (!with_settings(base.value(), settings)) settings.clear();
      const std::string path = shell_word(scenario.path) +
                               (changes(scenario) ? set_arguments(verb.settings) : "") +
                               set_arguments(settings);
      out.push_back({scenario.name, path, std::move(model).value(), choice});
    }
    std::vector<std::string> all = verb.settings;
    for (const Varied& one : varied) {
      for (const std::string& value : {one.values.back(), one.values.front()})
        all.push_back(one.name + '=' + value);
    }
    note_replaced("compare", verb.settings, settings_in_effect(scenario.model, all));
    if (const Varied* lost = overridden(base.value(), varied)) {
      complain(fmt::format("compare: --vary {}: a later --vary overrides it", lost->name));
      return {};
    }
  }
  std::vector<const scenario::Model*> models;
  for (const explore::Variant& variant : out) models.push_back(&variant.model);
  print_notices("compare", models);
  return out;
}

// Without those that --vary replaces.
std::vector<std::string> common_settings(const CompareVerb& verb) {
  std::vector<std::string> out = verb.settings;
  for (const std::string& text : verb.vary) {
    const std::string start = parse_varied(text).value().name + '=';
    std::erase_if(out, [&start](const std::string& one) { return one.starts_with(start); });
  }
  return out;
}

std::string comparison_text(const explore::Comparison& comparison, Format format) {
  switch (format) {
    case Format::kText:
      return explore::to_text(comparison);
    case Format::kJson:
      return explore::to_json(comparison);
    case Format::kCsv:
      return explore::to_csv(comparison);
    case Format::kHtml:
      return explore::to_html(comparison);
  }
  return {};
}

// All variants have the same seeds: by themselves the first one's own.
std::optional<explore::SeedRange> seeds_of(const CompareVerb& verb,
                                           const std::vector<explore::Variant>& variants) {
  if (verb.seeds.empty()) {
    const std::uint64_t own = static_cast<std::uint64_t>(variants.front().model.seed);
    const std::uint64_t seed = verb.seed.value_or(own);
    return explore::SeedRange{seed, seed};
  }
  const auto seeds = explore::parse_seeds(verb.seeds);
  if (!seeds) {
    complain(fmt::format("compare: --seeds {}: expected a range such as 1..20", verb.seeds));
    return std::nullopt;
  }
  const std::uint64_t most = explore::CompareOptions::kRunsMax / variants.size();
  if (seeds->size() <= most) return seeds;
  complain(fmt::format("compare: --seeds {}: at most {} seeds for {} variants", verb.seeds, most,
                       variants.size()));
  return std::nullopt;
}

}  // namespace

ExitCode compare(const CompareVerb& verb) {
  std::vector<explore::Variant> variants = variants_of(verb.scenarios);
  if (variants.empty()) return ExitCode::kBadInput;
  variants = with_choices(verb, variants);
  if (variants.empty()) return ExitCode::kBadInput;
  const auto seeds = seeds_of(verb, variants);
  if (!seeds) return ExitCode::kBadInput;
  for (const explore::Variant& variant : variants) {
    constexpr std::uint64_t kSeedsTried = 100;
    for (std::uint64_t i = 0; i < std::min(seeds->size(), kSeedsTried); ++i) {
      if (note_redrawn("compare", variant.path, variant.model, seeds->first + i)) break;
    }
  }
  Progress progress(seeds->size() * variants.size(), "runs");
  Progress::SoFar so_far;
  explore::CompareOptions options;
  options.seeds = *seeds;
  options.jobs = jobs_for(verb.jobs);
  options.progress = [&](const explore::SeedResult& one) {
    ++so_far.done;
    if (!one.as_expected) ++(one.failed() ? so_far.failed : so_far.inconclusive);
    progress.show(so_far);
  };
  const Interrupt interrupt;
  options.stop = [] { return Interrupt::asked(); };
  explore::Comparison comparison = explore::compare(variants, options);
  comparison.common_settings = common_settings(verb);
  progress.end(so_far);
  if (!comparison.complete) complain("compare: cannot start worker processes");
  if (verb.format == Format::kCsv) std::fputs(unexpected_text(comparison).c_str(), stderr);
  if (!print(comparison_text(comparison, verb.format)) || !comparison.complete)
    return ExitCode::kOwnFailure;
  if (so_far.failed > 0) return ExitCode::kNotAsExpected;
  return so_far.inconclusive > 0 || comparison.interrupted ? ExitCode::kInconclusive
                                                           : ExitCode::kAsExpected;
}

}  // namespace logarium::cli
