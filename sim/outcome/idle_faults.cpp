#include "sim/outcome/idle_faults.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <string>

#include "engine/base/time_text.hpp"
#include "sim/outcome/refusals.hpp"
#include "sim/scenario/faults/admin.hpp"
#include "sim/scenario/faults/network.hpp"

namespace logarium::run {
namespace {

using scenario::Idle;

// A deadline, or messages by more than their API and their ends.
bool names_what_it_hits(const scenario::Action& action) {
  const auto* keys = action.as<scenario::faults::MessageSelection>();
  if (keys == nullptr) return action.descriptor().layer == scenario::Descriptor::Layer::kDeadline;
  return !keys->topic.empty() || !keys->partition.empty() || !keys->group.empty() ||
         !keys->versions.empty() || keys->nth.value() > 1;
}

bool waits_for_idle_fault(const Run& run, const scenario::Fault& fault) {
  const std::vector<scenario::Fault>& all = run.plan().model.faults;
  for (std::size_t i = 0; i < all.size() && !fault.after.empty(); ++i) {
    if (all[i].label == fault.after && run.driver().outcomes()[i].applied > 0) return false;
  }
  return !fault.after.empty();
}

}  // namespace

std::set<Idle> why_idle(const Run& run, std::size_t fault) {
  if (const std::optional<Idle> not_done = never_done(run, fault)) return {*not_done};
  const scenario::FaultOutcome& outcome = run.driver().outcomes()[fault];
  if (outcome.fired == 0 && outcome.too_late) return {Idle::kTooLate};
  if (outcome.applied == 0)
    return outcome.why_not.empty() ? std::set{Idle::kNeverFired} : outcome.why_not;
  if (outcome.dormant == outcome.applied) return {Idle::kUnaffected};
  const std::uint64_t effects = run.driver().progress(run.world(), fault).effects;
  return {run.plan().model.faults[fault].action->idle_after(effects).value_or(Idle::kHitNothing)};
}

void add_incomplete(const Run& run, std::size_t fault, std::vector<IdleFault>& out) {
  const scenario::FaultOutcome& outcome = run.driver().outcomes()[fault];
  // As with `every`, one repetition is enough.
  const bool required = run.plan().model.strict && outcome.fired == 1;
  const auto add = [&](const std::string& part, Idle why) {
    out.push_back({name_of(run.plan().model.faults[fault]) + part, why, required, true});
  };
  for (const auto& [why, targets] : outcome.missed)
    add(fmt::format(" missed {}", fmt::join(targets, ", ")), why);
  for (const Idle why : outcome.why_not)
    add(fmt::format(" was applied {} of {} times", outcome.applied, outcome.fired), why);
  if (outcome.ended_at_once) add("", Idle::kEndedAtOnce);
  if (is_unconfirmed(run, fault)) add("", Idle::kUnconfirmed);
  // A scenario may be meant to show that, so the verdict stays.
  if (outcome.never_ended)
    out.push_back({name_of(run.plan().model.faults[fault]), Idle::kNeverEnded, false, true});
}

bool had_effect(const Run& run, std::size_t fault) {
  const scenario::FaultOutcome& outcome = run.driver().outcomes()[fault];
  if (outcome.applied == outcome.dormant || never_done(run, fault)) return false;
  const scenario::Progress progress = run.driver().progress(run.world(), fault);
  return progress.tally.hits > 0 &&
         !run.plan().model.faults[fault].action->idle_after(progress.effects);
}

bool throttled_nothing(const Run& run, std::size_t fault) {
  const scenario::Action& action = run.plan().model.faults[fault].action;
  if (run.world().options().foreign != nullptr) return false;
  if (const auto* throttle = action.as<scenario::faults::ThrottleReplication>())
    return throttle->limit.value() > 0 && !run.hindrances().held_back();
  const auto* quota = action.as<scenario::faults::SetQuota>();
  return quota != nullptr && run.hindrances().throttled() == 0 &&
         run.hindrances().throttled_silently() == 0 &&
         std::ranges::any_of(quota->quotas(),
                             [](const auto& one) { return protocol::is_positive(one.second); });
}

std::string name_of(const scenario::Fault& fault) {
  return fault.label.empty() ? action_text(fault.action) : fault.label;
}

std::vector<IdleFault> idle_faults_of(const Run& run) {
  const scenario::Model& model = run.plan().model;
  // A plan has a repeated fault many times. It has had an effect when it had one once.
  std::set<std::string> effective;
  std::set<std::size_t> origins;  // of those
  std::vector<IdleFault> out;
  for (std::size_t i = 0; i < model.faults.size(); ++i) {
    if (!had_effect(run, i)) continue;
    effective.insert(name_of(model.faults[i]));
    origins.insert(model.faults[i].origin);
    if (model.faults[i].optional) continue;
    add_incomplete(run, i, out);
    // A scenario may be meant to show that, so the verdict stays.
    const IdleFault unreached{name_of(model.faults[i]), Idle::kNoThrottling};
    if (throttled_nothing(run, i) && std::ranges::count(out, unreached) == 0)
      out.push_back(unreached);
  }
  for (const scenario::Fault& fault : run.plan().too_rare)
    out.push_back({name_of(fault), Idle::kNeverFired, model.strict && !fault.optional});
  for (const scenario::Fault& fault : run.plan().too_frequent)
    out.push_back({name_of(fault), Idle::kTooFrequent, model.strict && !fault.optional, true});
  for (std::size_t i = 0; i < model.faults.size(); ++i) {
    const scenario::Fault& fault = model.faults[i];
    const scenario::FaultOutcome& outcome = run.driver().outcomes()[i];
    const bool needed = !fault.optional || (fault.needed_once && !origins.contains(fault.origin));
    const bool required = model.strict && needed;
    if ((outcome.over_budget > 0 && !required) || had_effect(run, i)) continue;
    if (outcome.applied == 0 && waits_for_idle_fault(run, fault)) continue;
    const bool vague = outcome.applied > 0 && !names_what_it_hits(fault.action);
    std::string name = name_of(fault);
    if ((vague || never_done(run, i)) && effective.contains(name)) {
      if (!needed) continue;
      if (!fault.optional && fault.at) name += " at " + to_string(fault.at->duration());
    } else if (fault.optional && fault.at && outcome.fired > 0 && effective.contains(name)) {
      name += " in some repetitions";
    }
    for (const Idle why : why_idle(run, i)) {
      const IdleFault idle{name, why, required};
      if (std::find(out.begin(), out.end(), idle) == out.end()) out.push_back(idle);
    }
  }
  return out;
}

std::map<std::size_t, AppliedFault> applied_faults_of(const Run& run) {
  std::map<std::size_t, AppliedFault> out;
  for (const scenario::Realised& one : run.driver().realised()) {
    const scenario::Fault& fault = run.plan().model.faults[one.fault];
    AppliedFault& applied = out[fault.origin];
    applied.firings.push_back({one.at, {one.nodes, one.from, one.to}});
    applied.name = applied.firings.size() == 1
                       ? fmt::format("{} at {} s", name_of(fault), in_seconds(one.at, 1))
                       : fmt::format("{} ({} times)", name_of(fault), applied.firings.size());
  }
  return out;
}

}  // namespace logarium::run
