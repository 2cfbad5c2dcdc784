#include "sim/lab/fault_book.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "engine/base/printable.hpp"
#include "sim/lab/misses.hpp"
#include "sim/outcome/idle_faults.hpp"
#include "sim/outcome/refusals.hpp"
#include "sim/scenario/faults/clock.hpp"
#include "sim/scenario/faults/network.hpp"

namespace logarium::lab {
namespace {

using scenario::Fault;

// "shop" of client(shop); empty for any other target, and for a pattern.
std::string one_client_of(const std::string& text) {
  const std::optional<scenario::Target> target = scenario::parse_target(text).target;
  const bool one = target && target->kind == scenario::TargetKind::kClient;
  return one && !target->name.ends_with('*') ? target->name : "";
}

std::vector<std::string> targets_struck(const run::Run& run, std::size_t index) {
  const auto& all = run.driver().realised();
  const auto last = std::find_if(all.rbegin(), all.rend(),
                                 [index](const auto& one) { return one.fault == index; });
  std::vector<std::string> out;
  if (last == all.rend()) return out;
  const scenario::Action& action = run.plan().model.faults[index].action;
  for (const auto* nodes : {&last->nodes, &last->from, &last->to}) {
    // A side that is left out is everybody else.
    if (nodes == &last->from && action->from.empty()) continue;
    if (nodes == &last->to && action->receivers().empty()) continue;
    for (const NodeIndex node : *nodes) {
      std::string target = scenario::target_of(node, run.driver().roster());
      if (std::find(out.begin(), out.end(), target) == out.end()) out.push_back(std::move(target));
    }
  }
  return out;
}

void add_remarks_of(const run::Run& run, std::size_t index, FaultStatus& status) {
  const scenario::Action& action = run.plan().model.faults[index].action;
  const auto* keys = action.as<scenario::faults::MessageSelection>();
  const bool counts = keys != nullptr && (keys->hits_max() || keys->nth.value() > 1);
  const bool one_client = action->from.size() == 1 && !one_client_of(action->from.front()).empty();
  if (counts && !one_client) {
    status.remarks.emplace_back(
        "nth and count follow the order of arrival, which may differ between runs unless \"from\" "
        "names one client");
  }
  const Duration early = run.driver().outcomes()[index].early;
  const auto* expire = action.as<scenario::faults::Expire>();
  status.expires = expire != nullptr;
  if (expire == nullptr || status.tally.hits == 0 || !expire->retention.empty()) return;
  const std::string what = expire->transaction.empty()
                               ? fmt::format("session of {}", fmt::join(status.targets, ", "))
                               : "transaction of " + expire->transaction;
  status.remarks.push_back(
      fmt::format("{} expired {} early; the clients' own timers were not advanced", printable(what),
                  to_string(milliseconds(early.whole_ms()))));
}

}  // namespace

FaultBook::FaultBook(run::Run& run, Clients& clients) : run_(run), clients_(clients) {
  for (std::size_t i = 0; i < run.plan().model.faults.size(); ++i) enter(i);
  of_scenario_ = ids_.size();
}

std::string FaultBook::free_id(std::size_t number, const std::vector<Fault>& beside) const {
  std::string id = fmt::format("f{}", number);
  const auto is_label = [&id](const Fault& fault) { return fault.label == id; };
  while (has(id) || std::any_of(beside.begin(), beside.end(), is_label)) id += '_';
  return id;
}

void FaultBook::label(std::vector<Fault>& faults) const {
  for (std::size_t i = 0; i < faults.size(); ++i) {
    if (faults[i].label.empty()) faults[i].label = free_id(ids_.size() + i + 1, faults);
  }
}

void FaultBook::enter(std::size_t index) {
  const std::string id = run_.plan().model.faults[index].label;
  ENSURE(!id.empty());
  if (!has(id)) ids_.push_back(id);
  parts_[id].push_back(index);
  came_.push_back(run_.world().now());
}

std::vector<std::string> FaultBook::add(const std::vector<Fault>& faults) {
  // A client that is named has its node before it comes, so that faults begin in their order.
  for (const Fault& fault : faults) {
    for (const auto* side : {&fault.action->from, &fault.action->to, &fault.action->target}) {
      for (const std::string& target : *side) {
        const std::string id = one_client_of(target);
        const auto own = run_.world().find(id);
        if (!id.empty() && !(own && run_.driver().roster().client_of.contains(*own)))
          clients_.named(id);
      }
    }
  }
  const std::size_t first = run_.plan().model.faults.size();
  run_.driver().add_faults(run_.world(), faults);
  for (std::size_t i = 0; i < faults.size(); ++i) enter(first + i);
  return {ids_.end() - static_cast<std::ptrdiff_t>(faults.size()), ids_.end()};
}

void FaultBook::withdraw(const std::string& id) {
  for (const std::size_t index : parts_.at(id)) run_.driver().withdraw(run_.world(), index);
}

std::uint64_t FaultBook::fired(const std::string& id) const {
  std::uint64_t hits = 0;
  for (const std::size_t index : parts_.at(id)) {
    if (run_.driver().outcomes()[index].applied == 0) continue;
    const scenario::Progress progress = run_.driver().progress(run_.world(), index);
    // What the cluster has not answered yet, or has refused, is not done.
    const bool asks =
        progress.asking && run_.plan().model.faults[index].action.descriptor().is_admin();
    const std::uint64_t undone = run::not_done_of(run_, index).times + (asks ? 1 : 0);
    hits += progress.tally.hits - std::min(progress.tally.hits, undone);
  }
  return hits;
}

bool FaultBook::asking(const std::string& id) const {
  const std::vector<std::size_t>& parts = parts_.at(id);
  return std::any_of(parts.begin(), parts.end(), [this](std::size_t index) {
    return run_.driver().outcomes()[index].applied > 0 &&
           run_.driver().progress(run_.world(), index).asking;
  });
}

std::set<NodeIndex> FaultBook::servers_hit(const std::string& id) const {
  std::set<NodeIndex> out;
  for (const scenario::Realised& one : run_.driver().realised()) {
    const scenario::Action& action = run_.plan().model.faults[one.fault].action;
    if (std::ranges::count(parts_.at(id), one.fault) == 0 ||
        action.as<scenario::faults::MessageSelection>() != nullptr)
      continue;
    for (const NodeIndex node : one.nodes) {
      if (std::ranges::count(run_.driver().roster().servers, node) > 0) out.insert(node);
    }
  }
  return out;
}

FaultStatus FaultBook::status(const std::string& id) const {
  FaultStatus out;
  out.id = id;
  const std::vector<std::size_t>& parts = parts_.at(id);
  std::size_t last = parts.front();  // that has struck
  bool waiting = false, on = false;
  for (const std::size_t index : parts) {
    const scenario::FaultOutcome& outcome = run_.driver().outcomes()[index];
    const scenario::Progress progress = run_.driver().progress(run_.world(), index);
    waiting = waiting || progress.waiting;
    on = on || progress.on || progress.asking;
    out.asking = out.asking || progress.asking;
    out.tally.seen += progress.tally.seen;
    if (out.tally.numbers.empty()) out.tally.numbers = progress.tally.numbers;
    out.missed += outcome.not_applied + outcome.over_budget + run::not_done_of(run_, index).times;
    const bool left_to_chance = run_.plan().model.faults[index].chance.value() < world::kAlwaysPpm;
    if (run_.plan().model.faults[index].optional || left_to_chance || outcome.over_budget > 0) {
      out.wanted = false;
    }
    if (outcome.fired > 0) last = index;
  }
  using State = FaultStatus::State;
  out.state = on ? State::kOn : waiting ? State::kWaiting : State::kEnded;
  out.action = action_text(run_.plan().model.faults[last].action);
  out.tally.hits = fired(id);
  out.targets = targets_struck(run_, last);
  const auto is_effective = [this](std::size_t index) {
    return why_without_effect(run_, index).empty();
  };
  if (out.tally.hits == 0) {
    out.nearest = nearest_miss(run_, clients_, last);
  } else if (std::ranges::none_of(parts, is_effective)) {
    out.nearest = out.asking ? "its request has no response yet" : why_without_effect(run_, last);
  } else if (parts.size() == 1 && run_.driver().outcomes()[last].fired == 1) {
    std::vector<run::IdleFault> undone;
    run::add_incomplete(run_, last, undone);
    for (const run::IdleFault& one : undone) out.incomplete.push_back(printable(to_string(one)));
    out.remarks = out.incomplete;
  }
  add_remarks_of(run_, last, out);
  return out;
}

}  // namespace logarium::lab
