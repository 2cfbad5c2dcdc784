#include "sim/explore/coverage.hpp"

#include <algorithm>
#include <array>
#include <set>

#include "engine/base/note_transaction.hpp"
#include "sim/explore/protocol_states.hpp"
#include "sim/outcome/idle_faults.hpp"
#include "sim/run/run.hpp"

namespace logarium::explore {
namespace {

struct CoverageObserver final : world::Observer {
  void on_event(const world::EventView& event) override {
    marks.insert(event.effects->marks.begin(), event.effects->marks.end());
    for (const Note& note : event.effects->notes) {
      if (const auto* changed = note.get_if<note::TransactionChanged>()) {
        transactions[changed->transaction] = changed->state;
      }
    }
  }
  std::set<std::string_view> marks;
  TransactionStates transactions;
};

Coverage::Stage stage_of(const run::Run& run, std::size_t fault) {
  using Stage = Coverage::Stage;
  const scenario::FaultOutcome& outcome = run.driver().outcomes()[fault];
  if (outcome.fired == 0) return outcome.too_late ? Stage::kTooLate : Stage::kNeverFired;
  if (outcome.applied > 0 && run::had_effect(run, fault))
    return run::throttled_nothing(run, fault) ? Stage::kHitNothing : Stage::kEffect;
  using scenario::Idle;
  const std::set<Idle> why = run::why_idle(run, fault);
  if (why.contains(Idle::kUnaffected)) return Stage::kUnaffected;
  const bool needless = why.contains(Idle::kLeadsAlready) || why.contains(Idle::kNotNeeded);
  return outcome.applied == 0 && !needless ? Stage::kNotApplied : Stage::kHitNothing;
}

Coverage::Stage further(Coverage::Stage a, Coverage::Stage b) {
  using enum Coverage::Stage;
  constexpr std::array kOrder = {kLeftOut,    kNeverFired, kTooLate, kNotApplied,
                                 kUnaffected, kHitNothing, kEffect};
  return std::ranges::find(kOrder, a) < std::ranges::find(kOrder, b) ? b : a;
}

}  // namespace

void Coverage::add(const Coverage& more) {
  runs += more.runs;
  for (const auto& [name, count] : more.marks) marks[name] += count;
  faults.resize(std::max(faults.size(), more.faults.size()));
  for (std::size_t i = 0; i < more.faults.size(); ++i) {
    faults[i] = further(faults[i], more.faults[i]);
  }
  for (const auto& [type, count] : more.injected) injected[type] += count;
  for (const auto& [type, row] : more.states) {
    for (const auto& [state, count] : row) states[type][state] += count;
  }
}

Coverage cover(run::Run& run, const scenario::Model& model) {
  CoverageObserver observer;
  run.add_observer(observer);
  const std::vector<scenario::Fault>& planned = run.plan().model.faults;
  Coverage out;
  std::vector<std::string_view> states;
  std::size_t counted = 0;
  while (!run.over()) {
    // The state before the fault, which may change it at once.
    if (run.driver().acts_next(run.world())) states = states_now(run, observer.transactions);
    run.step();
    for (; counted < run.driver().realised().size(); ++counted) {
      const std::size_t fault = run.driver().realised()[counted].fault;
      const std::string type(planned[fault].action.descriptor().name);
      ++out.injected[type];
      for (const std::string_view state : states) ++out.states[type][std::string(state)];
    }
  }
  run.world().remove_observer(observer);
  out.runs = 1;
  for (const std::string_view mark : observer.marks) out.marks.emplace(mark, 1);
  out.faults.resize(model.faults.size());
  for (const scenario::Fault& fault : run.plan().too_rare)
    out.faults.at(fault.origin) = Coverage::Stage::kNeverFired;
  for (std::size_t i = 0; i < planned.size(); ++i) {
    Coverage::Stage& best = out.faults.at(planned[i].origin);
    best = further(best, stage_of(run, i));
  }
  return out;
}

}  // namespace logarium::explore
