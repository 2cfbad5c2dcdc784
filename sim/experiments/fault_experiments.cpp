#include "sim/experiments/fault_experiments.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "sim/experiments/rerun.hpp"
#include "sim/impact/wait_lists.hpp"
#include "sim/judge/judge.hpp"
#include "sim/outcome/idle_faults.hpp"
#include "sim/scenario/counts.hpp"

namespace logarium::run {
namespace {

// The faults keep their places, from which their random streams derive. So the run stays the same
// until the first of those that are left out.
scenario::PlanRef without(scenario::Plan plan, std::optional<std::size_t> origin) {
  for (scenario::Fault& fault : plan.model.faults) {
    if (origin && fault.origin != origin) continue;
    fault.at = scenario::Number::of(plan.chaos);
    fault.after.clear();
    fault.when.reset();
  }
  return std::make_shared<const scenario::Plan>(std::move(plan));
}

// The topics of one name count as one, because a fault may be what re-creates it.
std::string subject_of(const WaitList& list, const Impact::Wait& wait) {
  return list.subject(
      wait.who, fmt::format("{}-{}", scenario::without_incarnation(wait.topic), wait.partition));
}

std::map<std::string, Duration> totals(const WaitList& list, const Impact& impact) {
  std::map<std::string, std::vector<history::Period>> periods;
  for (const Impact::Wait& wait : impact.*list.waits) {
    std::vector<history::Period>& all = periods[subject_of(list, wait)];
    for (const Impact::Stretch& one : wait.stretches) all.push_back({one.from, one.to});
  }
  std::map<std::string, Duration> out;
  for (const auto& [subject, all] : periods) out[subject] = history::time_covered(all);
  return out;
}

// A wait that only one of the reports shows may be as long in the other run.
std::set<std::string> reported(const WaitList& list, const Impact& before, const Impact& after) {
  std::set<std::string> out;
  for (const Impact* impact : {&before, &after}) {
    for (const Impact::Wait& wait : impact->*list.waits) {
      if (list.reports(before, wait)) out.insert(subject_of(list, wait));
    }
  }
  return out;
}

void compare_waits(const Impact& before, const Impact& after, FaultExperiment& out) {
  for (const WaitList& list : kWaitLists) {
    std::map<std::string, Duration> from = totals(list, before), to = totals(list, after);
    std::vector<FaultExperiment::Wait> shorter, longer;
    for (const std::string& subject : reported(list, before, after)) {
      const FaultExperiment::Wait wait{subject, from[subject], to[subject]};
      const bool only_one = std::min(wait.before, wait.after) == Duration{};
      if (wait.change() > (only_one ? history::kStall * 3 / 2 : kWaitNoise))
        (wait.after < wait.before ? shorter : longer).push_back(wait);
    }
    for (auto* alike : {&shorter, &longer}) {
      std::ranges::stable_sort(*alike, std::greater{}, &FaultExperiment::Wait::change);
      if (!alike->empty()) out.waits.push_back(std::move(*alike));
    }
  }
}

// Counts of what became of records, and those that have a limit.
void compare_counts(const scenario::Model& model, const Outcome& before, const Outcome& after,
                    FaultExperiment& out) {
  for (const auto& [name, from] : before.counts) {
    if (!after.counts.contains(name)) continue;
    const std::int64_t to = after.counts.at(name);
    const auto limit = model.expect.at_most.find(name);
    const bool crosses =
        limit != model.expect.at_most.end() && (from > limit->second) != (to > limit->second);
    const scenario::Count* count = scenario::find_count(name);
    const bool of_records = name == "acked" || name == "consumed" ||
                            (count != nullptr && count->has(scenario::Count::kHarm));
    if (crosses || (of_records && std::max(from, to) * 2 > std::min(from, to) * 3))
      out.counts.push_back({name, from, to});
  }
}

std::set<std::string_view> violated_in(const Outcome& outcome) {
  std::set<std::string_view> out;
  for (const checkers::Violation& one : outcome.violations) out.insert(one.property.id);
  for (const checkers::PropertyResult& one : outcome.properties) {
    if (one.violated) out.insert(one.id);
  }
  return out;
}

// Expectations often name the fault or its effects, so a run without it would not meet them.
Verdict verdict_without_limits(const Outcome& outcome) {
  const auto is_of_limit = [](const Reason& one) { return one.of_limit || !one.exceeded.empty(); };
  return outcome.verdict == Verdict::kInconclusive &&
                 std::ranges::all_of(outcome.reasons, is_of_limit)
             ? Verdict::kPass
             : outcome.verdict;
}

// Triggers and targets follow the cluster's state, so other faults may change with this one.
void compare_faults(const Outcome& before, const Outcome& after, FaultExperiment& out) {
  for (const auto& [origin, change] : fault_changes(before, after)) {
    if (change.kind != FaultChange::kNew && (!out.origin || origin == out.origin)) continue;
    (change.kind == FaultChange::kNew    ? out.faults_new
     : change.kind == FaultChange::kGone ? out.faults_gone
                                         : out.faults_changed)
        .push_back(change.name);
  }
}

}  // namespace

std::vector<FaultExperiment> try_without_faults(const scenario::Plan& plan, const Outcome& outcome,
                                                const RunOptions& options, const Finisher& finish) {
  std::vector<FaultExperiment> out;
  for (const auto& [origin, fault] : outcome.applied_faults) out.push_back({origin, fault.name});
  // A fault that found its target down may be applied in the place of the other.
  const auto is_another = [&out](const scenario::Fault& one) {
    return one.origin != out.front().origin;
  };
  if (!out.empty() && std::ranges::any_of(plan.model.faults, is_another))
    out.push_back({std::nullopt, "any fault"});
  for (auto one = out.begin(); one != out.end(); ++one) {
    Run run(without(plan, one->origin), options);
    if (!finish(run)) return {out.begin(), one};
    const Outcome after = judge(run);
    const std::set<std::string_view> from = violated_in(outcome), to = violated_in(after);
    std::ranges::set_difference(from, to, std::back_inserter(one->violations_gone));
    std::ranges::set_difference(to, from, std::back_inserter(one->violations_new));
    one->verdict_before = verdict_without_limits(outcome);
    one->verdict = verdict_without_limits(after);
    compare_counts(plan.model, outcome, after, *one);
    compare_waits(outcome.impact, after.impact, *one);
    compare_faults(outcome, after, *one);
  }
  return out;
}

}  // namespace logarium::run
