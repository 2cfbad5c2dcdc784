#include "sim/explore/checked_runs.hpp"

#include <fmt/format.h>

#include <map>

#include "sim/scenario/library.hpp"

namespace logarium::explore {

std::vector<run::CheckedRun> checked_runs(const SweepResult& result, const Swept& of) {
  std::map<std::uint64_t, const SeedResult*> found;
  for (const auto* list : {&result.failures, &result.unclear}) {
    for (const SeedResult& one : *list) found[one.seed] = &one;
  }
  std::vector<run::CheckedRun> out;
  for (const std::uint64_t seed : result.done) {
    run::CheckedRun one{of.scenario, of.file, seed, run::Verdict::kPass, true, {}, {}};
    if (const auto at = found.find(seed); at != found.end()) {
      one.verdict = at->second->verdict;
      one.as_expected = false;
      one.expectation_failed = at->second->expectation_failed;
      one.reason = at->second->reason;
      one.command =
          fmt::format("{} run {} --seed {}", scenario::program_command(), of.command_words, seed);
    }
    out.push_back(std::move(one));
  }
  if (result.stopped == Stopped::kMissing) {
    out.push_back({of.scenario, of.file, result.first_missing, run::Verdict::kInconclusive, false,
                   "some seeds are missing: " + result.missing,
                   fmt::format("{} run {} --seed {}", scenario::program_command(), of.command_words,
                               result.first_missing)});
  } else if (result.stopped == Stopped::kInterrupted || (result.seeds == 0 && result.asked > 0)) {
    out.push_back(
        {of.scenario,
         of.file,
         std::nullopt,
         run::Verdict::kInconclusive,
         false,
         fmt::format("the sweep stopped after {} of {} seeds", result.seeds, result.asked),
         {}});
  }
  return out;
}

}  // namespace logarium::explore
