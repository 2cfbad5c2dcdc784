#include "sim/explore/shrink_words.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "engine/base/time_text.hpp"
#include "sim/checkers/suite.hpp"
#include "sim/scenario/binding.hpp"
#include "sim/scenario/library.hpp"
#include "sim/scenario/scenario_file.hpp"

namespace logarium::explore {
namespace {

using ShrinkJson = nlohmann::ordered_json;

// Faults that a story names; more would be no story.
constexpr std::size_t kFaultsTold = 5;

std::int64_t count_in(const SeedResult& run, const std::string& name) {
  const auto found = run.counts.find(name);
  return found == run.counts.end() ? 0 : found->second;
}

std::string what_fails(const SeedResult& run) {
  for (const checkers::Property& property : checkers::all_properties()) {
    if (property.id == run.property) {
      return fmt::format("{} ({}) is violated", property.id, property.name);
    }
  }
  return "the run fails";
}

ShrinkJson size_json(const ScenarioSize& size) {
  const std::int64_t us = size.simulated_ns / 1000;
  return {{"faults", size.faults},
          {"clients", size.clients},
          {"brokers", size.brokers},
          {"records", size.records},
          {"simulated_s", static_cast<double>(us) / 1e6}};
}

std::string_view standing_name(ShrinkResult::Standing standing) {
  switch (standing) {
    case ShrinkResult::Standing::kShrunk:
      return "shrunk";
    case ShrinkResult::Standing::kAsExpected:
      return "as expected";
    case ShrinkResult::Standing::kNoReason:
      return "no failure";
    case ShrinkResult::Standing::kTooLittle:
      return "too little happened";
    case ShrinkResult::Standing::kNotReproduced:
      return "not reproduced";
    case ShrinkResult::Standing::kRefused:
      return "no worker processes";
    case ShrinkResult::Standing::kOtherProperty:
      return "another property";
  }
  return {};
}

std::string row(std::string_view what, std::int64_t before, std::int64_t after) {
  return fmt::format("  {:<18}{:>8} -> {}\n", what, before, after);
}

}  // namespace

ScenarioSize size_of(const scenario::Model& model, const SeedResult& run) {
  ScenarioSize size;
  size.faults = std::max<std::int64_t>(
      count_in(run, "faults"),
      static_cast<std::int64_t>(run.counts.empty() ? model.faults.size() : 0));
  for (const scenario::Client& client : model.clients) size.clients += client.count.greatest();
  size.brokers = model.cluster.brokers.greatest();
  size.records = count_in(run, "acked") + count_in(run, "sent with acks=0");
  size.simulated_ns = run.simulated_ns;
  return size;
}

scenario::Expect expectation_of(const SeedResult& run) {
  scenario::Expect expect;
  const std::string verdict = "fail: " + run.property;
  const std::vector<std::string> known = scenario::verdicts();
  if (std::find(known.begin(), known.end(), verdict) != known.end()) expect.verdict = verdict;
  return expect;
}

std::string story_of(const scenario::Model& model, const SeedResult& run) {
  std::string out;
  if (const auto off = scenario::rules_switched_off(model); !off.empty()) {
    out = fmt::format("Without {} ", fmt::join(off, " and "));
  }
  out += what_fails(run);
  if (out[0] >= 'a' && out[0] <= 'z') out[0] = static_cast<char>(out[0] - 'a' + 'A');
  if (model.faults.empty()) return out + " without any fault.";
  if (model.faults.size() > kFaultsTold) {
    return out + fmt::format(" after {} faults.", model.faults.size());
  }
  std::string faults;
  for (const scenario::Fault& fault : model.faults) {
    faults += (faults.empty() ? "" : ", then ") + action_text(fault.action);
  }
  return out + " after this: " + faults + ".";
}

std::string to_text(const ShrinkResult& result, const std::string& path) {
  std::string out = fmt::format("seed {}: {}\n", result.original.seed, result.original.reason);
  if (!result.written_out) {
    out +=
        "  The failure disappeared when the seed's random choices were replaced by fixed values, "
        "so the scenario keeps them.\n";
  }
  if (!result.other_way.empty()) {
    out += fmt::format("  The minimised scenario {} in a different way: {}\n",
                       result.original.property.empty() ? "fails" : "violates the same property",
                       result.other_way);
  }
  if (const std::string& first = result.last.property;
      !first.empty() && first != result.original.property) {
    out += fmt::format("  The minimised scenario violates another property before {}: {}\n",
                       result.original.property, result.last.reason);
  }
  const ScenarioSize &before = result.before, &after = result.after;
  out += row("faults", before.faults, after.faults) +
         row("clients", before.clients, after.clients) +
         row("brokers", before.brokers, after.brokers) +
         row("records", before.records, after.records) +
         fmt::format("  {:<18}{:>8} -> {}\n", "simulated seconds",
                     in_seconds(Duration{before.simulated_ns}),
                     in_seconds(Duration{after.simulated_ns}));
  if (result.other_seeds > 0) {
    out += fmt::format("It fails the same way with {} of {} other seeds.\n",
                       result.other_seeds_failed, result.other_seeds);
  }
  if (2 * result.other_seeds_failed < result.other_seeds) {
    out += fmt::format(
        "The failure depends on the seed, so try many seeds after you change the program:\n"
        "  {} sweep {} --seeds 1..100\n",
        scenario::program_command(), path);
  }
  if (result.interrupted) {
    out +=
        fmt::format("Interrupted. To continue:  {} shrink {}\n", scenario::program_command(), path);
  } else if (result.time_was_up) {
    out += "The time limit was reached; a larger --seconds may give a smaller scenario.\n";
  }
  return out + fmt::format("\nTo run it:   {} run {}\n", scenario::program_command(), path);
}

std::string to_json(const ShrinkResult& result, double wall_s) {
  ShrinkJson json{{"result", standing_name(result.standing)},
                  {"seed", result.original.seed},
                  {"property", result.original.property},
                  {"reason", result.original.reason},
                  {"signature", result.original.signature}};
  if (result.standing == ShrinkResult::Standing::kShrunk) {
    json["before"] = size_json(result.before);
    json["after"] = size_json(result.after);
    json["other_seeds"] = result.other_seeds;
    json["other_seeds_failed"] = result.other_seeds_failed;
    json["written_out"] = result.written_out;
    if (!result.other_way.empty()) json["other_way"] = result.other_way;
    json["time_was_up"] = result.time_was_up;
    json["scenario"] = ShrinkJson::parse(scenario::write(result.model));
  }
  json["runs"] = result.runs;
  json["wall_s"] = wall_s;
  return json.dump(2, ' ', false, ShrinkJson::error_handler_t::replace) + "\n";
}

}  // namespace logarium::explore
