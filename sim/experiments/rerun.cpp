#include "sim/experiments/rerun.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <memory>

#include "engine/base/printable.hpp"
#include "engine/config/value_text.hpp"
#include "sim/experiments/fault_experiments.hpp"
#include "sim/judge/judge.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/scenario/config_names.hpp"
#include "sim/scenario/counts.hpp"
#include "sim/scenario/faults/config.hpp"
#include "sim/scenario/servers.hpp"

namespace logarium::run {
namespace {

using scenario::faults::ConfigChange;

const scenario::ConfigMap& own_config(const scenario::Model& model, const std::string& topic) {
  static const scenario::ConfigMap none;
  for (const scenario::Topic* one : scenario::all_topics(model)) {
    if (one->name == topic) return one->config;
  }
  return none;
}

std::int64_t initial_value(const scenario::Model& resolved, const std::string& topic,
                           const std::string& name) {
  return scenario::topic_number(scenario::common_broker_config(resolved.cluster),
                                own_config(resolved, topic), name);
}

// The config's name in this fault; empty if the fault neither sets nor deletes it.
std::string name_in(const ConfigChange& change, const std::string& name) {
  const ConfigEntry* of_topics = scenario::find_topic_config(name);
  const bool of_brokers = change.kind() == scenario::ConfigKind::kServer && of_topics != nullptr;
  const std::string& own = of_brokers ? of_topics->server_name : name;
  return change.config.contains(own) || change.deletes(own) ? own : "";
}

// Then a topic that inherits the config must go on doing so.
bool brokers_value_changes(const scenario::Model& model, const std::string& name) {
  return std::ranges::any_of(model.faults, [&name](const scenario::Fault& fault) {
    const auto* change = fault.action.as<scenario::faults::ChangeBrokerConfig>();
    return change != nullptr && !name_in(*change, name).empty();
  });
}

// Empty if both runs have the same faults.
std::string other_faults(const Outcome& before, const Outcome& after) {
  constexpr std::array kWords = {"is not applied then", "is applied only then",
                                 "has other targets then", "fires at another time then"};
  const std::map<std::size_t, FaultChange> all = fault_changes(before, after);
  if (all.empty()) return {};
  const FaultChange& first = all.begin()->second;
  return fmt::format("the faults differ: {} {}{}", printable(first.name), kWords.at(first.kind),
                     all.size() > 1 ? fmt::format("; {} more", all.size() - 1) : "");
}

}  // namespace

std::map<std::size_t, FaultChange> fault_changes(const Outcome& before, const Outcome& after) {
  using Firing = AppliedFault::Firing;
  const auto close = [](Duration a, Duration b) { return std::max(a - b, b - a) <= kWaitNoise; };
  std::map<std::size_t, FaultChange> out;
  for (const auto& [origin, fault] : before.applied_faults) {
    const auto other = after.applied_faults.find(origin);
    if (other == after.applied_faults.end()) {
      out[origin] = {FaultChange::kGone, fault.name};
    } else if (!std::ranges::equal(fault.firings, other->second.firings, {}, &Firing::nodes,
                                   &Firing::nodes)) {
      out[origin] = {FaultChange::kOtherTargets, fault.name};
    } else if (!std::ranges::equal(fault.firings, other->second.firings, close, &Firing::at,
                                   &Firing::at)) {
      out[origin] = {FaultChange::kOtherTime, fault.name};
    }
  }
  for (const auto& [origin, fault] : after.applied_faults) {
    if (!before.applied_faults.contains(origin)) out[origin] = {FaultChange::kNew, fault.name};
  }
  return out;
}

bool goes_further(const scenario::Model& resolved, const std::string& topic,
                  const checkers::SettingChange& setting) {
  const auto from = whole_number(setting.from), to = whole_number(setting.to);
  if (!from || !to) return false;
  std::int64_t own = initial_value(resolved, topic, setting.name);
  if (own < 0) own = INT64_MAX;  // no limit on retention
  return *to < *from ? own < *to : own > *to;
}

TopicSettings topic_settings(const scenario::Model& model, const scenario::Model& resolved,
                             const checkers::SettingChange& setting, const std::string& only) {
  TopicSettings out;
  const auto add = [&](const std::string& topic, const std::string& scope) {
    if (goes_further(resolved, topic, setting)) {
      out.keeps_any = true;
    } else if (std::to_string(initial_value(resolved, topic, setting.name)) != setting.to) {
      out.settings.push_back(fmt::format("{}:{}={}", scope, setting.name, setting.to));
    }
  };
  const bool on_brokers = brokers_value_changes(model, setting.name);
  for (const scenario::Topic* topic : scenario::all_topics(model)) {
    if ((only.empty() || topic->name == only) &&
        (!on_brokers || topic->config.contains(setting.name)))
      add(topic->name, "topic:" + topic->name);
  }
  if (on_brokers) add({}, "broker");
  return out;
}

bool change_faults(scenario::Model& model, const scenario::Model& resolved,
                   const checkers::SettingChange& setting) {
  const bool on_brokers = brokers_value_changes(model, setting.name);
  bool any = false;
  for (scenario::Fault& fault : model.faults) {
    auto* change = fault.action.as<ConfigChange>();
    const std::string name = change == nullptr ? "" : name_in(*change, setting.name);
    if (name.empty()) continue;
    any = true;
    fault.optional = true;  // the new value may leave it nothing to change
    if (change->deletes(name)) {
      if (change->kind() != scenario::ConfigKind::kTopic || on_brokers ||
          goes_further(resolved, {}, setting))
        continue;
      std::erase(change->deleted, name);
    }
    scenario::ConfigValue& value = change->config[name];
    if (!value.text.empty() && value.text != setting.from) continue;
    value = {};
    value.text = setting.to;
  }
  return any;
}

std::optional<Outcome> run_again(const scenario::Model& model, const Outcome& before,
                                 const RunOptions& options, const Finisher& finish) {
  Run run(std::make_shared<const scenario::Plan>(scenario::resolve(model, before.seed)), options);
  if (finish && !finish(run)) return std::nullopt;
  run.to_end();
  Evidence evidence;
  evidence.warm_up = before.impact.warm_up;
  return judge(run, evidence);
}

void add_side_effects(const Outcome& before, const Outcome& after, Experiment& out,
                      std::string_view measured) {
  out.harmful = after.verdict != before.verdict &&
                (before.verdict == Verdict::kPass || after.verdict == Verdict::kFail);
  if (out.harmful) {
    const auto doubt = std::ranges::find(after.reasons, "", &Reason::exceeded);
    const bool explains = after.verdict == Verdict::kInconclusive && doubt != after.reasons.end();
    out.side_effects.push_back(fmt::format("{} instead of {}{}", to_string(after.verdict),
                                           to_string(before.verdict),
                                           explains ? ": " + doubt->text() : ""));
  }
  const auto is_new_excess = [&before](const Reason& one) {
    return !one.exceeded.empty() &&
           std::ranges::count(before.reasons, one.exceeded, &Reason::exceeded) == 0;
  };
  if (const auto excess = std::ranges::find_if(after.reasons, is_new_excess);
      !out.harmful && after.verdict != Verdict::kFail && after.expectation_failed &&
      excess != after.reasons.end()) {
    out.harmful = true;
    out.side_effects.push_back(excess->what);
  }
  for (const Reason& one : after.reasons) {
    const Result<scenario::CountName> name = scenario::parse_count_name(one.exceeded);
    if (name && name.value().count->has(scenario::Count::kOfRecords) && !is_new_excess(one) &&
        name.value().count->name != measured)
      out.side_effects.push_back("still not as expected: " + one.what);
  }
  const auto compare = [&](const std::string& name, std::int64_t noise) {
    if (!before.counts.contains(name) || !after.counts.contains(name)) return;
    const std::int64_t from = before.counts.at(name), to = after.counts.at(name);
    if (to > from + from / 2 + noise)
      out.side_effects.push_back(fmt::format("{} {} instead of {}", to, name, from));
  };
  for (const scenario::Count& count : scenario::all_counts()) {
    if (count.has(scenario::Count::kHarm))
      compare(std::string(count.name), count.has(scenario::Count::kVaries) ? 10 : 0);
  }
  // Records that no longer fail may only have waited until their producer crashed.
  compare("unknown", 10);
  for (const char* name : {"seconds without acks", "seconds without reads",
                           "seconds without commits", "seconds without offset commits"}) {
    if (name != measured) compare(name, 5);
  }
  if (std::string faults = other_faults(before, after); !faults.empty())
    out.side_effects.push_back(std::move(faults));
}

}  // namespace logarium::run
