#include "sim/experiments/count_experiments.hpp"

#include <algorithm>
#include <utility>

#include "sim/outcome/loss_remedies.hpp"
#include "sim/scenario/settings.hpp"

namespace logarium::run {
namespace {

// Empty when it was stopped.
std::optional<CountExperiment> count_with(const RecordAdvice& advice, scenario::Model model,
                                          const Outcome& outcome, const RunOptions& options,
                                          const Finisher& finish) {
  CountExperiment out{advice};
  out.before = out.after = outcome.counts.at(advice.count);
  const scenario::Model resolved = scenario::resolve(model, outcome.seed).model;
  std::vector<std::string> settings;
  for (const checkers::SettingChange& change : advice.changes) {
    std::vector<std::string> own = set_options({change});
    const scenario::Setting setting = scenario::parse_setting(own.front()).value();
    if (change_faults(model, resolved, change) && setting.scope == scenario::SettingScope::kTopic)
      own = topic_settings(model, resolved, change, setting.of).settings;
    settings.insert(settings.end(), own.begin(), own.end());
  }
  const Result<scenario::Model> changed =
      scenario::with_settings(model, settings, scenario::SameValue::kFine);
  if (!changed) {
    out.problem = changed.error().message;
    return out;
  }
  const std::optional<Outcome> after = run_again(changed.value(), outcome, options, finish);
  if (!after) return std::nullopt;
  out.after = after->counts.at(advice.count);
  Experiment costs;
  add_side_effects(outcome, *after, costs, advice.count);
  out.side_effects = std::move(costs.side_effects);
  if (after->unavailable.size() > outcome.unavailable.size()) {
    out.side_effects.push_back("no replica may lead " +
                               partition_name(*after, after->unavailable.back().partition));
  }
  return out;
}

}  // namespace

std::optional<CountExperiment> try_remedies(const scenario::Model& model, const Outcome& outcome,
                                            const RunOptions& options, const Finisher& finish) {
  RecordAdvice all{outcome.counts.at("lost") > 0 ? "lost" : "explained losses", {}};
  for (const checkers::ExplainedLoss& loss : outcome.explained) {
    for (const checkers::SettingChange& change : loss.remedy) {
      const auto same = std::ranges::find_if(all.changes, [&change](const auto& one) {
        return one.scope == change.scope && one.name == change.name;
      });
      if (same == all.changes.end()) {
        all.changes.push_back(change);
      } else {
        same->to = std::max(same->to, change.to);  // only min.insync.replicas has several values
      }
    }
  }
  return all.changes.empty() ? std::nullopt : count_with(all, model, outcome, options, finish);
}

std::vector<CountExperiment> try_record_advice(const scenario::Model& model, const Outcome& outcome,
                                               const RunOptions& options, const Finisher& finish) {
  std::vector<CountExperiment> out;
  for (const RecordAdvice& advice : outcome.record_advice) {
    std::optional<CountExperiment> one = count_with(advice, model, outcome, options, finish);
    if (!one) break;
    out.push_back(*std::move(one));
  }
  return out;
}

}  // namespace logarium::run
