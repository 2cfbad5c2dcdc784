#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "engine/base/digest.hpp"
#include "engine/base/some_of.hpp"
#include "sim/explore/coverage_report.hpp"
#include "sim/explore/sweep.hpp"
#include "sim/explore/sweep_groups.hpp"
#include "sim/report/report.hpp"
#include "sim/scenario/library.hpp"

namespace logarium::explore {
namespace {

using Json = nlohmann::ordered_json;

Json seed_json(const SeedResult& result) {
  return {{"signature", result.signature}, {"seed", result.seed},
          {"property", result.property},   {"verdict", to_string(result.verdict)},
          {"reason", result.reason},       {"digest", to_hex(result.digest)},
          {"lost", result.lost()}};
}

// Null when nobody wanted the group's cheapest seed to be made small.
const MadeSmall* small_of(const SweepResult& result, const SweepGroup& group) {
  const auto found = result.made_small.find(group.cheapest);
  return found == result.made_small.end() ? nullptr : &found->second;
}

Json group_json(const SweepGroup& group, const MadeSmall* small) {
  Json json{{"signature", group.signature},
            {"property", group.property},
            {"verdict", group.failed ? "fail" : "inconclusive"},
            {"count", group.seeds.size()},
            {"seeds", group.seeds},
            {"cheapest_seed", group.cheapest},
            {"events", group.events},
            {"reason", group.reason},
            {"loss_behind", group.loss_behind},
            {"lost", group.lost}};
  if (small == nullptr) return json;
  if (small->file.empty()) {
    json["not_made_small"] = small->why_not;
  } else {
    json["small_scenario"] = small->file;
  }
  return json;
}

constexpr std::size_t kSeedsShown = 10;

// "57 faults -> 1"
std::string change_text(std::int64_t before, std::string_view what, std::int64_t after) {
  return fmt::format("{} {}{} -> {}", before, what, before == 1 ? "" : "s", after);
}

std::string small_text(const MadeSmall& small) {
  if (small.file.empty()) return fmt::format("  not minimised: {}\n", small.why_not);
  return fmt::format("  minimised:     {} ({}, {})\n", small.file,
                     change_text(small.before.faults, "fault", small.after.faults),
                     change_text(small.before.clients, "client", small.after.clients));
}

// "  4019 acknowledged records LOST, in 2 of these seeds"
std::string lost_of(const SweepGroup& group) {
  std::string out = run::lost_text(group.lost);
  if (group.lost == 0 || group.seeds.size() == 1) return out;
  out.pop_back();
  return out + (group.losing_seeds == group.seeds.size()
                    ? ", in total over these seeds\n"
                    : fmt::format(", in {} of these seeds\n", group.losing_seeds));
}

std::string group_text(const SweepGroup& group, const std::string& path,
                       const SweepResult& result) {
  const MadeSmall* small = small_of(result, group);
  const std::size_t count = group.seeds.size();
  const std::string example = group.differ ? fmt::format(" (seed {})", group.cheapest) : "";
  std::string out = fmt::format("\n{} {} {}: {}{}\n", count, count == 1 ? "seed" : "seeds",
                                group.failed ? "failed" : "inconclusive", group.reason, example);
  out += lost_of(group);
  if (!group.loss_behind.empty()) out += fmt::format("  before that, {}\n", group.loss_behind);
  if (count > 1) {
    out += fmt::format("  seeds {}; seed {} has the shortest run\n",
                       some_of(group.seeds, kSeedsShown), group.cheapest);
  }
  const std::string seed = fmt::format("{} --seed {}", path, group.cheapest);
  const std::string& program = scenario::program_command();
  out += fmt::format("  reproduce it:  {} run {}\n", program, seed);
  if (small != nullptr) out += small_text(*small);
  // Of a run that crashes the simulator there is nothing to look at.
  if (group.property == kCrash || result.has_sites) return out;
  // A scenario file cannot hold a seed of 2^62 or more.
  if ((small == nullptr || (small->file.empty() && group.failed)) && group.cheapest >> 62U == 0) {
    out += fmt::format("  minimise it:   {} shrink {}\n", program, seed);
  }
  return out +
         fmt::format("  view it:       {0} run {1} --record seed-{2}.run; {0} view seed-{2}.run\n",
                     program, seed, group.cheapest);
}

std::string groups_text(const SweepResult& result, const std::string& path) {
  constexpr std::size_t kGroupsShown = 10;
  const std::vector<SweepGroup> all = groups_of(result);
  std::string out;
  for (const SweepGroup& group : varied(all, kGroupsShown)) {
    out += group_text(group, path, result);
  }
  if (all.size() > kGroupsShown) {
    out += fmt::format("\n{} more groups; --json lists them\n", all.size() - kGroupsShown);
  }
  return out;
}

std::string stopped_text(const SweepResult& result) {
  switch (result.stopped) {
    case Stopped::kNo:
      return {};
    case Stopped::kFailure:
      return "  stopped at the first seed that failed\n";
    case Stopped::kTime:
      return "  stopped at the time limit\n";
    case Stopped::kInterrupted:
      return "  interrupted\n";
    case Stopped::kMissing:
      return fmt::format("  some seeds are missing: {}\n", result.missing);
  }
  return {};
}

}  // namespace

std::string to_json(const SweepResult& result, double wall_s) {
  const auto simulated_us = result.simulated_ns / 1000;
  Json json{{"seeds", result.seeds},
            {"pass", result.pass},
            {"fail", result.fail},
            {"inconclusive", result.inconclusive},
            {"as_expected", result.as_expected},
            {"wall_s", wall_s},
            {"events", result.events},
            {"simulated_s", static_cast<double>(simulated_us) / 1e6},
            {"seeds_asked", result.asked},
            {"ended", to_string(result.stopped)},
            {"groups", Json::array()},
            {"failures", Json::array()},
            {"inconclusive_seeds", Json::array()},
            {"seeds_with_explained_losses", result.losses},
            {"totals", result.totals},
            {"least", result.least},
            {"properties", Json::object()}};
  if (result.sample > 1) json["sample"] = result.sample;
  for (const auto& [id, tally] : result.properties) {
    json["properties"][id] = {
        {"checked", tally.checked}, {"excused", tally.excused()}, {"excuses", tally.excuses}};
  }
  for (const SweepGroup& group : groups_of(result)) {
    json["groups"].push_back(group_json(group, small_of(result, group)));
  }
  for (const SeedResult& one : result.failures) json["failures"].push_back(seed_json(one));
  for (const SeedResult& one : result.unclear) json["inconclusive_seeds"].push_back(seed_json(one));
  if (result.coverage_of != nullptr) json["coverage"] = coverage_json(result);
  return json.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

std::string to_text(const SweepResult& result, const std::string& path) {
  const std::string of = result.seeds < result.asked ? fmt::format(" of {}", result.asked) : "";
  std::string out =
      fmt::format("{}{} seeds: {} pass, {} fail, {} inconclusive; {} as expected\n", result.seeds,
                  of, result.pass, result.fail, result.inconclusive, result.as_expected);
  out += stopped_text(result);
  if (result.sample > 1) out += fmt::format("  sampled 1 in {}\n", result.sample);
  if (!result.losses.empty()) {
    out += fmt::format("  explained data loss: seeds {}\n", some_of(result.losses, kSeedsShown));
  }
  out += groups_text(result, path);
  return result.coverage_of == nullptr ? out : out + coverage_text(result);
}

}  // namespace logarium::explore
