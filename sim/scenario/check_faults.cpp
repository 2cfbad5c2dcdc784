#include "sim/scenario/check_faults.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>

#include "engine/base/note_transaction.hpp"
#include "engine/protocol/api_table.hpp"
#include "engine/protocol/error_response.hpp"
#include "sim/scenario/check.hpp"
#include "sim/scenario/triggers.hpp"
#include "sim/world/subjects.hpp"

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
  return config_problem(kind, properties);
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
      if (topic.assignment[p].size() != topic.assignment[0].size()) {
        findings.add_at(here, "all partitions must have the same number of replicas");
      }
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

// Of what the words alone cannot tell: who answers, and whether the answer can be an error.
void check_error_code(const Action& a, const std::string& at, Findings& findings) {
  const protocol::ApiEntry* api = protocol::find_api(a.api);
  if (api != nullptr && !protocol::has_error_response(api->key)) {
    findings.add_at(
        at + ".api",
        fmt::format("no server handles {}, so no response can carry the error", api->name));
  }
  const std::vector<std::string>& servers = receivers_of(a);
  for (std::size_t i = 0; i < servers.size(); ++i) {
    const ParsedTarget parsed = parse_target(servers[i]);
    if (!parsed.target) continue;
    const TargetKind kind = parsed.target->kind;
    if (kind != TargetKind::kClient && kind != TargetKind::kClients) continue;
    findings.add_at(fmt::format("{}.{}[{}]", at, a.to.empty() ? "target" : "to", i),
                    "clients do not handle requests; name servers such as \"brokers\"");
  }
}

// The APIs of which `names` says so.
std::string apis_that(bool (*names)(std::int16_t)) {
  std::string out;
  for (const protocol::ApiEntry& api : protocol::api_table()) {
    if (names(static_cast<std::int16_t>(api.key)))
      out.append(out.empty() ? "" : ", ").append(api.name);
  }
  return out;
}

// What cannot match is a mistake.
void check_selection(const Action& a, const std::string& at, const Names& names,
                     Findings& findings) {
  if (!a.to.empty() && !a.target.empty()) {
    findings.add_at(at + ".target", "\"to\" and \"target\" mean the same; give one of them");
  }
  if (!a.topic.empty() && !a.partition.empty()) {
    findings.add_at(at + ".topic", "\"partition\" already includes the topic");
  }
  if (!a.versions.empty() && !parse_versions(a.versions)) {
    findings.add_at(
        at + ".versions",
        fmt::format("\"{}\" is not a version range such as \"9..12\" or \"9\"", a.versions));
  }
  if (!a.group.empty()) names.group(a.group, at + ".group", findings);
  const protocol::ApiEntry* api = a.api.empty() ? nullptr : protocol::find_api(a.api);
  if (api == nullptr) return;
  const auto key = static_cast<std::int16_t>(api->key);
  if ((!a.topic.empty() || !a.partition.empty()) && !world::names_partitions(key)) {
    findings.add_at(at + (a.topic.empty() ? ".partition" : ".topic"),
                    fmt::format("this key is not supported for {}, only for {}", api->name,
                                apis_that(world::names_partitions)));
  }
  if (!a.group.empty() && !world::names_groups(key)) {
    findings.add_at(at + ".group", fmt::format("this key is not supported for {}, only for {}",
                                               api->name, apis_that(world::names_groups)));
  }
}

void check_expire(const Action& a, const std::string& at, const Names& names, Findings& findings) {
  const int given =
      (a.target.empty() ? 0 : 1) + (a.transaction.empty() ? 0 : 1) + (a.topic.empty() ? 0 : 1);
  if (given != 1)
    findings.add_at(at, "exactly one of \"target\", \"transaction\" and \"retention\" is required");
  if (findings.known(at + ".by") && a.topic.empty()) {
    findings.add_at(at + ".by", "\"by\" requires \"retention\"");
  }
  const std::string problem = a.transaction.empty() ? "" : names.transaction_problem(a.transaction);
  if (!problem.empty()) findings.add_at(at + ".transaction", problem);
}

void check_quota(const QuotaWish& q, const std::string& at, Findings& findings) {
  if (q.user.empty() && q.client_id.empty()) {
    findings.add_at(at, "a quota needs \"client.id\" or \"user\"");
  }
  if (!q.user.empty() && q.user != "ANONYMOUS" && q.user != "<default>") {
    findings.add_at(at + ".user",
                    "every client is the user \"ANONYMOUS\"; name that or \"<default>\"");
  }
  if (!q.producer_byte_rate && !q.consumer_byte_rate && !q.request_percentage &&
      !q.controller_mutation_rate) {
    findings.add_at(at, "a quota is missing, such as \"producer_byte_rate\"");
  }
}

// Keys of which one says all.
void check_alternatives(const Action& a, const std::string& at, Findings& findings) {
  const auto exclude = [&](std::string_view one, std::string_view other) {
    const std::string here = fmt::format("{}.{}", at, other);
    if (!findings.known(fmt::format("{}.{}", at, one)) || !findings.known(here)) return;
    findings.add_at(here, fmt::format("\"{}\" and \"{}\" cannot be used together", one, other));
  };
  if (a.kind == ActionKind::kDiskSlow) exclude("factor", "by");
  if (a.kind == ActionKind::kMoveLeader) exclude("election", "to");
}

// Only members of groups can do what the action asks for.
void check_members(const Action& a, const std::string& at, const Names& names, Findings& findings) {
  for (std::size_t i = 0; i < a.target.size(); ++i) {
    const ParsedTarget parsed = parse_target(a.target[i]);
    if (!parsed.target || names.names_members(*parsed.target)) continue;
    findings.add_at(fmt::format("{}.target[{}]", at, i),
                    "this must name members of a consumer group, such as \"members(billing)[0]\"");
  }
  for (std::size_t i = 0; i < a.topics.size(); ++i) {
    names.topic(a.topics[i], fmt::format("{}.topics[{}]", at, i), findings);
  }
}

void check_action(const Action& a, const std::string& path, const Model& model, const Names& names,
                  Findings& findings) {
  const std::string at = path + '.' + std::string(action_name(a.kind));
  for (const auto& [texts, key] :
       {std::pair{&a.target, ".target"}, {&a.from, ".from"}, {&a.to, ".to"}}) {
    names.targets(*texts, at + key, WhenKnown::kInTheRun, findings);
  }
  if (a.kind == ActionKind::kErrorCode) check_error_code(a, at, findings);
  if (selects_messages(a.kind)) check_selection(a, at, names, findings);
  if (a.kind == ActionKind::kExpire) check_expire(a, at, names, findings);
  if (a.kind == ActionKind::kSetQuota) check_quota(a.quota, at, findings);
  check_alternatives(a, at, findings);
  if (a.kind == ActionKind::kJoin || a.kind == ActionKind::kMoveCoordinator) {
    names.group(a.group, at + ".group", findings);
  }
  if (a.kind == ActionKind::kLeave || a.kind == ActionKind::kSubscribe) {
    check_members(a, at, names, findings);
  }
  const Network& network = model.network;
  const bool datagram = network.mode == NetworkMode::kDatagram || !network.mode_picks.empty();
  const bool needs_datagram = a.kind == ActionKind::kDuplicate && !datagram;
  if (needs_datagram) {
    findings.add_at(
        at, "TCP never delivers a message twice; use \"network\": {\"mode\": \"datagram\"}");
  }
  if (a.from.empty() && a.to.empty() &&
      (a.kind == ActionKind::kCut || a.kind == ActionKind::kReset)) {
    findings.add_at(at, "\"from\" or \"to\" must name nodes");
  }
  if (a.kind == ActionKind::kEnd) names.label(a.fault, at + ".fault", findings);
  if (!a.topic.empty()) names.topic(a.topic, at + ".topic", findings);
  if (!a.partition.empty()) names.partition(a.partition, at + ".partition", findings);
  for (std::size_t i = 0; i < a.replicas.size(); ++i) {
    names.broker(a.replicas[i], fmt::format("{}.replicas[{}]", at, i), findings);
    if (std::count(a.replicas.begin(), a.replicas.end(), a.replicas[i]) > 1) {
      findings.add_at(fmt::format("{}.replicas[{}]", at, i), "a broker is listed twice");
    }
  }
  static constexpr std::array<std::string_view, 4> kOperations = {"write", "read", "sync", "other"};
  for (std::size_t i = 0; i < a.operations.size(); ++i) {
    if (std::find(kOperations.begin(), kOperations.end(), a.operations[i]) != kOperations.end()) {
      continue;
    }
    findings.add_at(fmt::format("{}.operations[{}]", at, i),
                    fmt::format("\"{}\" is not one of write, read, sync, other", a.operations[i]));
  }
  if (a.kind == ActionKind::kCreateTopic) check_topic(a.new_topic, at, names, findings);
}

// What a `when` is about: a partition, a consumer group or a transactional id.
void check_subject(const When& when, const std::string& at, const Names& names,
                   Findings& findings) {
  if (when.what == when_request()) return;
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
  const ActionKind kind = fault.action.kind;
  if ((fault.lasts || fault.until) && !can_last(kind)) {
    const std::string_view key = fault.lasts ? "for" : "until";
    findings.add_at(
        fmt::format("{}.{}", path, key),
        fmt::format("\"{}\" has no duration, so it does not take \"{}\"", action_name(kind), key));
  }
  if (fault.when) check_when(*fault.when, path + ".when", names, findings);
  if (fault.until) check_when(*fault.until, path + ".until", names, findings);
}

// What would strike when chaos is over never does.
void check_moment(const Fault& fault, const std::string& path, const Model& model,
                  Findings& findings) {
  const std::int64_t end = course_of(model).chaos.greatest();
  if (!fault.at || fault.at->least() < end) return;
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
  only_with("on", when.what < when_isr() || when.what == when_request(), "notes and requests");
  only_with("from", when.what == when_request(), "request");
  only_with("fired", when.what == when_fault(), "fault");
  only_with("nth", when.what != when_fault(), "other conditions; for a fault use \"fired\"");
}

void check_fault(const Fault& fault, const std::string& path, const Model& model,
                 const Names& names, Findings& findings) {
  check_trigger(fault, path, names, findings);
  check_action(fault.action, path, model, names, findings);
}

// Follows `after` from each fault; a path longer than there are faults is a circle.
void check_circles(const Model& model, Findings& findings) {
  std::map<std::string, const Fault*> by_label;
  for (std::size_t i = 0; i < model.faults.size(); ++i) {
    const std::string& label = model.faults[i].label;
    if (label.empty()) continue;
    if (!by_label.emplace(label, &model.faults[i]).second) {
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
