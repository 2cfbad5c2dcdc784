#include "sim/explore/attempt.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "sim/explore/failure_causes.hpp"
#include "sim/explore/signature.hpp"
#include "sim/judge/judge.hpp"
#include "sim/outcome/finding_names.hpp"
#include "sim/scenario/plan.hpp"

namespace logarium::explore {
namespace {

constexpr std::uint64_t kEventsBetweenLooks = 512;

// "short-lived#1" is a topic that was made anew later on. Whether it will be is not known yet when
// the run ends early, so all of a name are called alike.
std::map<Uuid, std::string> plain_topic_names(const run::Run& run) {
  std::map<Uuid, std::string> names = run.driver().watch().names();
  for (auto& [id, name] : names) name.resize(scenario::without_incarnation(name).size());
  return names;
}

run::Outcome violations_so_far(const run::Run& run) {
  run::Outcome outcome;
  outcome.verdict = run::Verdict::kFail;
  outcome.violations = run.suite().findings().violations();
  outcome.violation_count = run.suite().findings().violation_count();
  for (std::uint32_t i = 0; i < run.world().size(); ++i) {
    outcome.node_names.push_back(run.world().name(world::NodeIndex(i)));
  }
  outcome.topic_names = plain_topic_names(run);
  run::name_findings(outcome, run);
  return outcome;
}

// What is wrong with a run that is over or has violated a property.
run::Outcome outcome_of(const run::Run& run, const AttemptLimits& limits) {
  if (run.suite().findings().violation_count() > 0) return violations_so_far(run);
  const bool broke = run.world().failure() || run.broken();
  // The read-back can violate the properties of clients, whose ids begin with K.
  const bool reads_back = run.over() && (limits.wanted.empty() || limits.wanted.starts_with('K'));
  if (broke || limits.kind == FailureKind::kAny || reads_back) return run::judge(run);
  return {};
}

// Whether the violation that counts has come.
class ViolationWatch {
 public:
  ViolationWatch(const run::Run& run, const std::string& wanted) : run_(run), wanted_(wanted) {}
  [[nodiscard]] bool found() {
    const checkers::Findings& findings = run_.suite().findings();
    if (findings.violation_count() == seen_) return false;
    seen_ = findings.violation_count();
    const auto& all = findings.violations();
    return wanted_.empty() || std::any_of(all.begin(), all.end(), [this](const auto& one) {
             return one.property.id == wanted_;
           });
  }

 private:
  const run::Run& run_;
  const std::string& wanted_;
  std::uint64_t seen_ = 0;
};

}  // namespace

SeedResult attempt(run::Run& run, const AttemptLimits& limits) {
  SeedResult result;
  result.seed = run.plan().seed;
  std::uint64_t next_look = 0;
  bool gave_up = false;
  ViolationWatch violations(run, limits.wanted);
  while (!gave_up && !violations.found() && run.step()) {
    const std::uint64_t events = run.world().events();
    if (events < next_look) continue;
    next_look = events + kEventsBetweenLooks;
    gave_up = events > limits.events_max || (limits.given_up && limits.given_up());
  }
  result.events = run.world().events();
  if (run.driver().ready_at()) {
    result.simulated_ns = (run.world().now() - *run.driver().ready_at()).ns;
  }
  if (gave_up) return result;
  run::Outcome outcome = outcome_of(run, limits);
  std::stable_partition(outcome.violations.begin(), outcome.violations.end(),
                        [&limits](const auto& one) { return one.property.id == limits.wanted; });
  result.verdict = outcome.verdict;
  const bool violated = !outcome.violations.empty();
  const bool counts = limits.kind == FailureKind::kAny && run.over() && !outcome.as_expected;
  if (violated || counts) name_failure(outcome, result);
  if (counts && !violated) result.signature += causes_of_failure(outcome, run.plan().model.expect);
  return result;
}

SeedResult attempt(const scenario::Model& model, std::uint64_t seed, const AttemptLimits& limits) {
  run::Run run(std::make_shared<const scenario::Plan>(scenario::resolve(model, seed)));
  return attempt(run, limits);
}

}  // namespace logarium::explore
