#include "sim/scenario/check_faults.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "engine/base/mark.hpp"
#include "engine/base/note_transaction.hpp"
#include "engine/base/printable.hpp"
#include "engine/config/definition.hpp"
#include "sim/scenario/check.hpp"
#include "sim/scenario/faults/config.hpp"
#include "sim/scenario/triggers.hpp"

namespace logarium::scenario {

std::string check_configs(ConfigKind kind, const ConfigMap& config) {
  Properties properties;
  for (const auto& [name, value] : config) {
    if (value.number) {
      properties[name] = std::to_string(value.number->least());
    } else {
      properties[name] = value.pick.empty() ? value.text : value.pick.front();
    }
  }
  const std::string problem = config_problem(kind, properties);
  const bool is_drawn = std::ranges::any_of(config, [&problem](const auto& one) {
    return (one.second.number || one.second.pick.size() > 1) && problem.contains(one.first);
  });
  return is_drawn ? problem +
                        "; the least values of the distributions, and the first of each "
                        "\"pick\", must go together"
                  : problem;
}

void check_topic(const Topic& topic, const std::string& path, const Names& names,
                 Findings& findings) {
  if (!topic.assignment.empty()) {
    if (topic.partitions != Number::constant(static_cast<std::int64_t>(topic.assignment.size()))) {
      findings.add_at(
          path + ".assignment",
          fmt::format("{} partitions are assigned; \"partitions\" must be the same number",
                      topic.assignment.size()));
    }
    for (std::size_t p = 0; p < topic.assignment.size(); ++p) {
      std::set<std::int64_t> seen;
      const std::string here = fmt::format("{}.assignment[{}]", path, p);
      for (const std::int64_t id : topic.assignment[p]) {
        names.broker(id, here, findings);
        if (!seen.insert(id).second) findings.add_at(here, "a broker is listed twice");
      }
      if (seen.empty()) findings.add_at(here, "a partition needs a replica");
    }
    return;
  }
  if (topic.replication_factor.greatest() > names.brokers_least()) {
    findings.add_at(path + ".replication.factor",
                    fmt::format("replication factor {} is larger than the number of brokers ({})",
                                topic.replication_factor.greatest(), names.brokers_least()));
  }
}

namespace {

void check_action(const Action& action, const std::string& path, const Model& model,
                  const Names& names, Findings& findings) {
  const Validation check{path + '.' + std::string(action.descriptor().name), model, names,
                         findings};
  names.targets(action->target, check.path("target"), WhenKnown::kInTheRun, findings);
  names.targets(action->from, check.path("from"), WhenKnown::kInTheRun, findings);
  names.targets(action->to, check.path("to"), WhenKnown::kInTheRun, findings);
  action->validate(check);
  action.for_each_text([&](const Field& field, std::optional<std::size_t> index,
                           const std::string& text, TextKind kind) {
    const std::string key(field.name);
    const std::string at = check.path(index ? Validation::item(key, *index) : key);
    if (kind == TextKind::kTopic) names.topic(text, at, findings);
    if (kind == TextKind::kPartition) names.partition(text, at, findings);
    if (kind == TextKind::kLabel) names.label(text, at, findings);
  });
}

void check_mark(const std::string& of, const std::string& at, Findings& findings) {
  std::vector<std::string> known(all_marks().begin(), all_marks().end());
  const auto named = [&of](std::string_view mark) { return names_mark(of, mark); };
  if (std::any_of(known.begin(), known.end(), named)) return;
  for (const std::string_view mark : all_marks())
    known.emplace_back(mark.substr(0, mark.find(':')));
  const std::string near = nearest_name(of, known);
  findings.add_at(at, fmt::format("there is no mark \"{}\"; {}", printable(of),
                                  near.empty() ? "`logarium marks` lists them"
                                               : "did you mean \"" + near + "\"?"));
}

// What a `when` is about: a partition, a consumer group or a transactional id.
void check_subject(const When& when, const std::string& at, const Names& names,
                   Findings& findings) {
  if (when.what == when_request()) return;
  if (when.what == when_mark()) return check_mark(when.of, at, findings);
  if (when.what == when_fault()) return names.label(when.of, at, findings);
  const bool of_partition = when.what == when_isr() || when.what == when_high_watermark();
  const bool of_group = when.what == when_group();
  if (when.of == "any") {
    if (of_partition) findings.add_at(at, "this needs a partition such as \"orders-0\"");
    if (of_group) findings.add_at(at, "this needs the name of a consumer group");
    return;
  }
  const NoteSubjects subjects = of_partition ? NoteSubjects{true, false}
                                : of_group   ? NoteSubjects{false, true}
                                             : subjects_of(static_cast<std::size_t>(when.what));
  if (subjects.transaction) {
    const std::string problem = names.transaction_problem(when.of);
    if (problem.empty()) return;
    if (!subjects.partition) return findings.add_at(at, problem);
  }
  const bool is_group = names.has_group(when.of) || (names.open() && !parse_partition(when.of));
  if (subjects.group && (!subjects.partition || is_group)) {
    names.group(when.of, at, findings);
  } else {
    names.partition(when.of, at, findings);
  }
}

int triggers_of(const Fault& fault) {
  return (fault.at ? 1 : 0) + (fault.every ? 1 : 0) + (fault.after.empty() ? 0 : 1) +
         (fault.when ? 1 : 0);
}

// Keys that say nothing with this trigger or this action are mistakes: nothing is ignored.
void check_trigger(const Fault& fault, const std::string& path, const Names& names,
                   Findings& findings) {
  if (triggers_of(fault) > 1) {
    findings.add_at(path, "a fault needs exactly one trigger: at, every, after or when");
  }
  if (!fault.after.empty()) names.label(fault.after, path + ".after", findings);
  if (findings.known(path + ".delay") && fault.after.empty() && !fault.when) {
    findings.add_at(path + ".delay", "\"delay\" requires \"after\" or \"when\"");
  }
  if (findings.known(path + ".times") && !fault.every) {
    findings.add_at(path + ".times", "\"times\" requires \"every\"");
  }
  const Descriptor& kind = fault.action.descriptor();
  if ((fault.lasts || fault.until) && !kind.can_last()) {
    const std::string_view key = fault.lasts ? "for" : "until";
    findings.add_at(
        fmt::format("{}.{}", path, key),
        fmt::format("\"{}\" has no duration, so it does not take \"{}\"{}", kind.name, key,
                    fault.action.as<faults::ConfigChange>() != nullptr
                        ? "; undo it with a later \"delete\""
                        : ""));
  }
  if (fault.when) check_when(*fault.when, path + ".when", names, findings);
  if (fault.until) check_when(*fault.until, path + ".until", names, findings);
}

// What would strike when chaos is over never does.
void check_moment(const Fault& fault, const std::string& path, const Model& model,
                  Findings& findings) {
  const std::int64_t end = course_of(model).chaos.greatest();
  if (!fault.at || fault.optional || fault.at->least() < end) return;
  findings.add_at(path + ".at", fmt::format("faults fire only during chaos, which ends at {}; "
                                            "change \"phases\" or increase \"duration\"",
                                            unit_words(Unit::kDuration, end)));
}

}  // namespace

void check_when(const When& when, const std::string& path, const Names& names, Findings& findings) {
  names.targets(when.on, path + ".on", WhenKnown::kAtOnce, findings);
  names.targets(when.from, path + ".from", WhenKnown::kAtOnce, findings);
  check_subject(when, path, names, findings);
  const auto only_with = [&](std::string_view key, bool fits, std::string_view with) {
    const std::string here = fmt::format("{}.{}", path, key);
    if (fits || !findings.known(here)) return;
    findings.add_at(here, fmt::format("\"{}\" applies only to {}", key, with));
  };
  only_with("size", when.what == when_isr(), "isr");
  only_with("at least", when.what == when_high_watermark(), "high watermark");
  for (const std::string_view key : {"state", "generation", "members"}) {
    only_with(key, when.what == when_group(), "group");
  }
  const bool transaction = when.what == static_cast<int>(note_index<note::TransactionChanged>());
  only_with("becomes", transaction || when.becomes == TransactionWish::kAny, "transaction state");
  only_with("on", when.what < when_isr() || when.what == when_request() || when.what == when_mark(),
            "notes, requests and marks");
  only_with("from", when.what == when_request(), "request");
  only_with("fired", when.what == when_fault(), "fault");
  only_with("nth", when.what != when_fault(), "other conditions; for a fault use \"fired\"");
}

void check_fault(const Fault& fault, const std::string& path, const Model& model,
                 const Names& names, Findings& findings) {
  check_trigger(fault, path, names, findings);
  check_action(fault.action, path, model, names, findings);
}

// A fault with `every` is written out as such faults, which share its label.
bool is_repetition(const Fault& fault) { return fault.at && fault.optional; }

// Follows `after` from each fault; a path longer than there are faults is a circle.
void check_circles(const Model& model, Findings& findings) {
  std::map<std::string, const Fault*> by_label;
  for (std::size_t i = 0; i < model.faults.size(); ++i) {
    const std::string& label = model.faults[i].label;
    if (label.empty()) continue;
    const auto [first, fresh] = by_label.emplace(label, &model.faults[i]);
    if (!fresh && !(is_repetition(*first->second) && is_repetition(model.faults[i]))) {
      findings.add_at(fmt::format("faults[{}].label", i),
                      fmt::format("the label \"{}\" is already in use", label));
    }
  }
  for (std::size_t i = 0; i < model.faults.size(); ++i) {
    const Fault* at = &model.faults[i];
    std::size_t steps = 0;
    while (at != nullptr && !at->after.empty() && steps <= model.faults.size()) {
      const auto found = by_label.find(at->after);
      at = found == by_label.end() ? nullptr : found->second;
      ++steps;
    }
    if (steps > model.faults.size()) {
      findings.add_at(fmt::format("faults[{}].after", i),
                      "this fault waits for itself: the \"after\" keys form a cycle");
    }
  }
}

void check_faults(const Model& model, const Names& names, Findings& findings) {
  for (std::size_t i = 0; i < model.faults.size(); ++i) {
    const std::string path = fmt::format("faults[{}]", i);
    if (triggers_of(model.faults[i]) == 0) {
      findings.add_at(path, "a trigger is missing: at, every, after or when");
    }
    check_fault(model.faults[i], path, model, names, findings);
    check_moment(model.faults[i], path, model, findings);
  }
  check_circles(model, findings);
}

}  // namespace logarium::scenario
