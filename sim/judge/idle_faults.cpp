#include "sim/judge/idle_faults.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <string>

#include "sim/judge/refusals.hpp"
#include "sim/scenario/faults/admin.hpp"
#include "sim/scenario/faults/network.hpp"
#include "sim/scenario/faults/security.hpp"

namespace logarium::run {
namespace {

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
    if (all[i].label == fault.after && run.driver().outcomes()[i].applied == 0) return true;
  }
  return false;
}

bool is_expiry(const scenario::Action& action) {
  return action.as<scenario::faults::ExpireCertificate>() != nullptr;
}

IdleFault::Kind why_idle(const scenario::Action& action, const scenario::FaultOutcome& outcome) {
  using Kind = IdleFault::Kind;
  if (outcome.applied > 0) {
    if (outcome.dormant == outcome.applied) return Kind::kUnaffected;
    return is_expiry(action) ? Kind::kNoHandshake : Kind::kHitNothing;
  }
  if (outcome.fired == 0) return Kind::kNeverFired;
  if (outcome.leads_already == outcome.fired) return Kind::kLeadsAlready;
  if (outcome.is_removed == outcome.fired) return Kind::kIsRemoved;
  if (outcome.unaffected == outcome.fired) return Kind::kUnaffected;
  return action.as<scenario::faults::Election>() != nullptr ? Kind::kNoFollower : Kind::kNoTarget;
}

}  // namespace

bool had_effect(const Run& run, std::size_t fault) {
  const scenario::FaultOutcome& outcome = run.driver().outcomes()[fault];
  if (outcome.applied == outcome.dormant || never_done(run, fault)) return false;
  const scenario::Progress progress = run.driver().progress(run.world(), fault);
  return (is_expiry(run.plan().model.faults[fault].action) ? progress.effects
                                                           : progress.tally.hits) > 0;
}

std::string name_of(const scenario::Fault& fault) {
  return fault.label.empty() ? action_text(fault.action) : fault.label;
}

std::vector<IdleFault> idle_faults_of(const Run& run) {
  const scenario::Model& model = run.plan().model;
  // A plan has a repeated fault many times. It has had an effect when it had one once.
  std::set<std::string> effective;
  for (std::size_t i = 0; i < model.faults.size(); ++i) {
    if (had_effect(run, i)) effective.insert(name_of(model.faults[i]));
  }
  std::vector<IdleFault> out;
  for (std::size_t i = 0; i < model.faults.size(); ++i) {
    const scenario::Fault& fault = model.faults[i];
    const scenario::FaultOutcome& outcome = run.driver().outcomes()[i];
    if (outcome.over_budget > 0 || had_effect(run, i)) continue;
    if (outcome.applied == 0 && waits_for_idle_fault(run, fault)) continue;
    const std::optional<IdleFault::Kind> not_done = never_done(run, i);
    const IdleFault idle{name_of(fault), not_done.value_or(why_idle(fault.action, outcome)),
                         model.strict && !fault.optional};
    const bool vague = outcome.applied > 0 && !names_what_it_hits(fault.action);
    if ((vague || not_done) && effective.contains(idle.name)) continue;
    if (std::find(out.begin(), out.end(), idle) == out.end()) out.push_back(idle);
  }
  return out;
}

}  // namespace logarium::run
