#include "sim/run/outcome.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <set>

#include "engine/base/digest.hpp"
#include "engine/base/time_text.hpp"
#include "sim/run/count_words.hpp"
#include "sim/scenario/library.hpp"

namespace logarium::run {
namespace {

using Json = nlohmann::ordered_json;

// A number of seconds with its decimals exact to the microsecond.
double seconds_of(std::int64_t ns) {
  const std::int64_t us = ns / 1000;
  return static_cast<double>(us) / 1e6;
}

std::string node_name(const Outcome& outcome, world::NodeIndex node) {
  return node.value() < outcome.node_names.size() ? outcome.node_names[node.value()] : "?";
}

std::string partition_name(const Outcome& outcome, PartitionRef partition) {
  const auto topic = outcome.topic_names.find(partition.topic);
  return fmt::format(
      "{}-{}", topic == outcome.topic_names.end() ? to_string(partition.topic) : topic->second,
      partition.partition.value());
}

Json causes_json(const Outcome& outcome, const std::vector<checkers::Cause>& causes) {
  Json list = Json::array();
  for (const checkers::Cause& cause : causes) {
    list.push_back({{"event", cause.event},
                    {"time_s", seconds_of(cause.time.ns)},
                    {"node", node_name(outcome, cause.node)},
                    {"what", cause.text}});
  }
  return list;
}

Json side_json(const Outcome& outcome, const checkers::ForkSide& side) {
  Json out = {{"log", side.log}};
  if (!side.batch) return out;
  const checkers::ForkSide::Batch& batch = *side.batch;
  out["first"] = batch.base.value();
  out["records"] = batch.next - batch.base;
  out["leader_epoch"] = batch.leader_epoch.value();
  if (batch.event != 0) out["event"] = batch.event;
  if (!batch.producer) return out;
  out["producer"] = node_name(outcome, *batch.producer);
  out["batch"] = batch.order;
  return out;
}

Json violation_json(const Outcome& outcome, const checkers::Violation& violation) {
  Json out = {{"property", violation.property.name},
              {"id", violation.property.id},
              {"event", violation.event},
              {"time_s", seconds_of(violation.time.ns)},
              {"node", node_name(outcome, violation.node)},
              {"explanation", violation.explanation},
              {"expected", violation.expected},
              {"seen", violation.seen},
              {"causes", causes_json(outcome, violation.causes)}};
  if (const auto& fork = violation.fork) {
    out["fork"] = {{"offset", fork->at.value()},
                   {"logs", {side_json(outcome, fork->one), side_json(outcome, fork->other)}}};
  }
  return out;
}

Json loss_json(const Outcome& outcome, const checkers::ExplainedLoss& loss) {
  return {{"partition", partition_name(outcome, loss.partition)},
          {"first", loss.base.value()},
          {"records", loss.next - loss.base},
          {"event", loss.event},
          {"time_s", seconds_of(loss.time.ns)},
          {"explanation", loss.explanation},
          {"causes", causes_json(outcome, loss.causes)}};
}

Json unavailable_json(const Outcome& outcome, const checkers::Unavailability& unavailable) {
  return {{"partition", partition_name(outcome, unavailable.partition)},
          {"since_s", seconds_of(unavailable.since.ns)},
          {"explanation", unavailable.explanation},
          {"causes", causes_json(outcome, unavailable.causes)}};
}

std::string_view status_of(const checkers::PropertyResult& result) {
  if (result.violated) return "violated";
  if (!result.not_judged.empty()) return "not judged";
  return result.tally.checked > 0 ? "held" : "did not apply";
}

Json properties_json(const Outcome& outcome) {
  Json out = Json::object();
  for (const checkers::PropertyResult& one : outcome.properties) {
    out[std::string(one.id)] = {{"status", status_of(one)},
                                {"checked", one.tally.checked},
                                {"excused", one.tally.excused()},
                                {"excuses", one.tally.excuses}};
  }
  return out;
}

Json excuse_json(const Outcome& outcome, const checkers::ExcuseUse& use) {
  Json out = {{"excuse", checkers::row_of(use.excuse).name},
              {"id", use.property},
              {"count", use.count},
              {"events", {use.first.event, use.last_event}}};
  if (use.first.partition) out["partition"] = partition_name(outcome, *use.first.partition);
  if (use.last_offset) out["offsets"] = {use.first.offset->value(), use.last_offset->value()};
  if (!use.first.subject.empty()) out["subject"] = use.first.subject;
  return out;
}

Json rebalance_json(const GroupReport::Rebalance& one) {
  Json reasons = Json::array();
  for (const GroupReport::Reason& reason : one.reasons) {
    reasons.push_back(
        {{"time_s", seconds_of(reason.at.ns)}, {"reason", reason.what}, {"member", reason.member}});
  }
  return {{"time_s", seconds_of(one.at.ns)},
          {"reasons", std::move(reasons)},
          {"more_reasons", one.more_reasons},
          {"end", one.end},
          {"took_s", seconds_of(one.took.ns)},
          {"generation", one.generation},
          {"members", one.members},
          {"waited_for", one.waited_for},
          {"waited_s", seconds_of(one.waited.ns)},
          {"partitions_moved", one.moved}};
}

Json group_json(const GroupReport& group) {
  Json rebalances = Json::array();
  for (const auto& one : group.rebalances) rebalances.push_back(rebalance_json(one));
  return {{"group", group.group},
          {"partition_s_without_owner", seconds_of(group.partition_time.ns)},
          {"without_owner_s", seconds_of(group.any_time.ns)},
          {"partitions_moved", group.moved},
          {"records_read_twice", group.repeated},
          {"greatest_lag", group.lag},
          {"greatest_lag_partition", group.lag_partition},
          {"rebalances", std::move(rebalances)}};
}

Json outages_json(const std::vector<AvailabilityReport::Partition>& partitions) {
  Json out = Json::array();
  for (const AvailabilityReport::Partition& one : partitions) {
    Json stretches = Json::array();
    for (const AvailabilityReport::Stretch& stretch : one.stretches) {
      stretches.push_back({{"from_s", seconds_of(stretch.from.ns)},
                           {"to_s", seconds_of(stretch.to.ns)},
                           {"why", stretch.why},
                           {"goes_on", stretch.open}});
    }
    Json partition = {
        {"topic", one.topic}, {"partition", one.partition}, {"total_s", seconds_of(one.total.ns)},
        {"why", one.why},     {"setting", one.setting},     {"stretches", std::move(stretches)}};
    if (!one.reader.empty()) partition["reader"] = one.reader;
    out.push_back(std::move(partition));
  }
  return out;
}
Json took_json(const AvailabilityReport::Took& took) {
  return {{"records", took.records},
          {"median_s", seconds_of(took.median.ns)},
          {"p99_s", seconds_of(took.most.ns)},
          {"longest_s", seconds_of(took.longest.ns)}};
}
Json uncommitted_json(const std::vector<AvailabilityReport::Transactional>& all) {
  Json out = Json::array();
  for (const AvailabilityReport::Transactional& one : all) {
    out.push_back({{"transactional_id", one.id},
                   {"total_s", seconds_of(one.total.ns)},
                   {"times", one.times},
                   {"longest_from_s", seconds_of(one.from.ns)},
                   {"why", one.why},
                   {"setting", one.setting}});
  }
  return out;
}
Json availability_json(const AvailabilityReport& report) {
  return {{"without_writes", outages_json(report.unwritable)},
          {"without_reads", outages_json(report.unreadable)},
          {"without_commits", uncommitted_json(report.uncommitted)},
          {"write_latency", took_json(report.writes)},
          {"end_to_end_latency", took_json(report.end_to_end)},
          {"longest_unread_s", seconds_of(report.longest_unread.ns)}};
}

// On the scenario's clock.
std::string clock_text(const Outcome& outcome, Instant at) {
  return in_seconds(at - outcome.ready.value_or(Instant{}));
}

std::string causes_text(const Outcome& outcome, const std::vector<checkers::Cause>& causes) {
  std::string out;
  for (const checkers::Cause& cause : causes) {
    out += fmt::format("    {:>9} s  event {:<8} {:<16} {}\n", clock_text(outcome, cause.time),
                       cause.event, node_name(outcome, cause.node), cause.text);
  }
  return out;
}

// "records 7 to 9, written in leader epoch 2 at event 1234, batch 3 of producer-1"
std::string batch_text(const Outcome& outcome, const checkers::ForkSide::Batch& batch) {
  std::string out =
      batch.next - batch.base == 1
          ? fmt::format("record {}", batch.base.value())
          : fmt::format("records {} to {}", batch.base.value(), batch.next.value() - 1);
  out += fmt::format(", written in leader epoch {}", batch.leader_epoch.value());
  if (batch.event != 0) out += fmt::format(" at event {}", batch.event);
  if (!batch.producer) return out;
  return out + fmt::format(", batch {} of {}", batch.order, node_name(outcome, *batch.producer));
}

std::string fork_text(const Outcome& outcome, const checkers::Fork& fork) {
  std::string out = fmt::format("  what differs from offset {} on:\n", fork.at.value());
  for (const checkers::ForkSide* side : {&fork.one, &fork.other}) {
    out += fmt::format("    {:<18}  {}\n", side->log,
                       side->batch ? batch_text(outcome, *side->batch) : "ends there");
  }
  return out;
}

std::string violation_text(const Outcome& outcome, const checkers::Violation& violation) {
  std::string out = fmt::format(
      "\n{}  {}\n  {}\n  seed {}, {} s, event {}, {}\n  {}\n  expected: {}\n  seen:     {}\n",
      violation.property.id, violation.property.name, violation.property.meaning, outcome.seed,
      clock_text(outcome, violation.time), violation.event, node_name(outcome, violation.node),
      violation.explanation, violation.expected, violation.seen);
  if (violation.fork) out += fork_text(outcome, *violation.fork);
  if (!violation.causes.empty()) {
    out += "  how it came about:\n" + causes_text(outcome, violation.causes);
  }
  return out;
}

// Where the first violation of each property stands, then all others, both in their order: one bug
// may violate one property a hundred times before another one tells what it means.
std::vector<std::size_t> by_novelty(const std::vector<checkers::Violation>& violations) {
  std::set<std::string_view> known;
  std::vector<std::size_t> first, again;
  for (std::size_t i = 0; i < violations.size(); ++i) {
    (known.insert(violations[i].property.id).second ? first : again).push_back(i);
  }
  first.insert(first.end(), again.begin(), again.end());
  return first;
}

// Properties whose violation costs whoever uses the cluster records or service, the gravest first.
constexpr std::array<std::string_view, 8> kCostly = {"R3", "K2", "K1", "G6",
                                                     "L2", "L1", "L4", "L7"};

// What it cost comes first; what it came from, which happened before, follows.
void put_costliest_first(std::vector<std::size_t>& order,
                         const std::vector<checkers::Violation>& violations) {
  for (const std::string_view id : kCostly) {
    const auto found = std::find_if(order.begin(), order.end(),
                                    [&](std::size_t i) { return violations[i].property.id == id; });
    if (found == order.end()) continue;
    std::rotate(order.begin(), found, found + 1);
    return;
  }
}

std::string violations_text(const Outcome& outcome) {
  static constexpr std::size_t kShown = 2;
  std::vector<std::size_t> order = by_novelty(outcome.violations);
  put_costliest_first(order, outcome.violations);
  std::string out;
  std::set<std::string_view> others;
  for (std::size_t i = 0; i < order.size(); ++i) {
    const checkers::Violation& violation = outcome.violations[order[i]];
    if (i < kShown) {
      out += violation_text(outcome, violation);
    } else {
      others.insert(violation.property.id);
    }
  }
  if (outcome.violation_count <= kShown) return out;
  const std::uint64_t more = outcome.violation_count - kShown;
  // Of those that are only counted nobody knows the property; the first of each is listed.
  const bool all_listed = outcome.violation_count == outcome.violations.size();
  return out + fmt::format("\n{} more {}{} {}; --json lists the first 100.\n", more,
                           more == 1 ? "violation" : "violations", all_listed ? " of" : ", also of",
                           fmt::join(others, ", "));
}

std::string explained_text(const Outcome& outcome) {
  std::string out;
  static constexpr std::size_t kShown = 3;
  for (std::size_t i = 0; i < outcome.explained.size() && i < kShown; ++i) {
    const checkers::ExplainedLoss& loss = outcome.explained[i];
    out += fmt::format("\nExplained loss: {} records from offset {} of {}\n  {}\n",
                       loss.next - loss.base, loss.base.value(),
                       partition_name(outcome, loss.partition), loss.explanation);
    out += causes_text(outcome, loss.causes);
  }
  if (outcome.explained.size() > kShown) {
    out += fmt::format("\n{} more ranges of records were lost; --json lists them.\n",
                       outcome.explained.size() - kShown);
  }
  return out;
}

std::string unavailable_text(const Outcome& outcome) {
  std::string out;
  static constexpr std::size_t kShown = 3;
  for (std::size_t i = 0; i < outcome.unavailable.size() && i < kShown; ++i) {
    const checkers::Unavailability& unavailable = outcome.unavailable[i];
    out += fmt::format("\nExplained unavailability: nobody may lead {} since {} s\n  {}\n",
                       partition_name(outcome, unavailable.partition),
                       clock_text(outcome, unavailable.since), unavailable.explanation);
    out += causes_text(outcome, unavailable.causes);
  }
  if (outcome.unavailable.size() > kShown) {
    out += fmt::format("\n{} more partitions that nobody may lead; --json lists them.\n",
                       outcome.unavailable.size() - kShown);
  }
  return out;
}

std::string happened_text(const Outcome& outcome) {
  const std::string effects = effects_text(outcome.fault_effects);
  const auto lost = outcome.counts.find("lost");
  return (lost == outcome.counts.end() ? "" : lost_text(lost->second)) + "  " +
         counts_text(outcome.counts, outcome.venue) +
         (effects.empty() ? "" : "\n  what the faults did: " + effects) + "\n" +
         copies_text(outcome.counts);
}

std::string failure_context(const Outcome& outcome) {
  std::string out;
  if (!outcome.last_events.empty()) {
    out += fmt::format("\nThe last events before the first violation, {} in event {}:\n",
                       outcome.violations.front().property.id, outcome.violations.front().event);
  }
  for (const EventLine& line : outcome.last_events) {
    out += fmt::format("  {:>9} s  event {:<8} {:<16} {}\n", clock_text(outcome, line.time),
                       line.event, line.node, line.text);
  }
  if (!outcome.node_lines.empty()) out += "\nThe nodes at that moment:\n";
  for (const std::string& line : outcome.node_lines) out += "  " + line + "\n";
  if (outcome.scenario_path.empty()) return out;  // it was no file
  const std::string command =
      fmt::format("{} run {} --seed {}{}", scenario::program_command(), outcome.scenario_path,
                  outcome.seed, outcome.rules_on ? " --rules-on" : "");
  out += fmt::format("\nTo see it again:   {}\nTo record it:      {} --record failure.run\n",
                     command, command);
  return out;
}

}  // namespace

std::string_view to_string(Verdict verdict) {
  switch (verdict) {
    case Verdict::kPass:
      return "pass";
    case Verdict::kFail:
      return "fail";
    case Verdict::kInconclusive:
      return "inconclusive";
  }
  return "?";
}

std::string to_string(const Refusal& refusal) {
  return fmt::format("{} was refused{}: {}{}", refusal.action,
                     refusal.times == 1 ? "" : fmt::format(" {} times", refusal.times),
                     refusal.error,
                     refusal.message.empty() ? "" : fmt::format(" ({})", refusal.message));
}

std::string with_topic_names(std::string text, const std::map<Uuid, std::string>& names) {
  for (const auto& [id, name] : names) {
    const std::string wanted = logarium::to_string(id);
    for (std::size_t at = text.find(wanted); at != std::string::npos; at = text.find(wanted, at)) {
      text.replace(at, wanted.size(), name);
      at += name.size();
    }
  }
  return text;
}

std::string to_json(const Outcome& outcome) {
  Json json;
  json["scenario"] = outcome.scenario;
  json["seed"] = outcome.seed;
  json["rules_off"] = outcome.rules_off;
  json["verdict"] = to_string(outcome.verdict);
  json["as_expected"] = outcome.as_expected;
  json["digest"] = to_hex(outcome.digest);
  json["events"] = outcome.events;
  if (outcome.ready) json["ready_s"] = seconds_of(outcome.ready->ns);
  json["simulated_s"] = seconds_of(outcome.simulated.ns);
  json["wall_s"] = seconds_of(outcome.wall.ns);
  json["counts"] = outcome.counts;
  json["fault_effects"] = outcome.fault_effects;
  json["violations"] = Json::array();
  for (const auto& violation : outcome.violations) {
    json["violations"].push_back(violation_json(outcome, violation));
  }
  json["violation_count"] = outcome.violation_count;
  json["explained_losses"] = Json::array();
  for (const auto& loss : outcome.explained) {
    json["explained_losses"].push_back(loss_json(outcome, loss));
  }
  json["unavailable"] = Json::array();
  for (const auto& unavailable : outcome.unavailable) {
    json["unavailable"].push_back(unavailable_json(outcome, unavailable));
  }
  json["refused"] = Json::array();
  for (const Refusal& refusal : outcome.refused) {
    json["refused"].push_back({{"action", refusal.action},
                               {"error", refusal.error},
                               {"message", refusal.message},
                               {"times", refusal.times}});
  }
  json["availability"] = availability_json(outcome.availability);
  json["groups"] = Json::array();
  for (const GroupReport& group : outcome.groups) json["groups"].push_back(group_json(group));
  json["expected"] = outcome.expected;
  json["reasons"] = outcome.reasons;
  json["remarks"] = outcome.remarks;
  json["properties"] = properties_json(outcome);
  json["excuses"] = Json::array();
  for (const auto& use : outcome.excuses) json["excuses"].push_back(excuse_json(outcome, use));
  return json.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

namespace {

// How to find a moment of this report elsewhere; empty when the report names none.
std::string clocks_text(const Outcome& outcome) {
  const AvailabilityReport& felt = outcome.availability;
  const bool any = !felt.unwritable.empty() || !felt.unreadable.empty() ||
                   !felt.uncommitted.empty() || !outcome.groups.empty() ||
                   !outcome.violations.empty() || !outcome.explained.empty() ||
                   !outcome.unavailable.empty();
  if (!any || !outcome.ready) return {};
  return fmt::format(
      "\nTimes count from when the cluster was ready; the viewer and JSON add {} s to them.\n",
      in_seconds(*outcome.ready));
}

std::string judgement_text(const Outcome& outcome) {
  if (outcome.as_expected) return outcome.verdict == Verdict::kPass ? "" : ", as expected";
  if (outcome.verdict_fits || outcome.expected == to_string(outcome.verdict))
    return ", but not all that was expected";
  return fmt::format(", expected {}", outcome.expected);
}

// Test frameworks show the beginning of a report, so that of a lab begins with what is wrong.
std::string head_text(const Outcome& outcome) {
  std::string reasons, remarks;
  for (const std::string& reason : outcome.reasons) reasons += "  " + reason + "\n";
  for (const std::string& remark : outcome.remarks) remarks += "  note: " + remark + "\n";
  const std::string judged =
      fmt::format("{}{}", to_string(outcome.verdict), judgement_text(outcome));
  if (outcome.venue == Venue::kLab) {
    const bool misleads = outcome.verdict == Verdict::kPass && !outcome.as_expected;
    return fmt::format("{}: {}\n{}  seed {}, {} s\n{}{}", outcome.scenario,
                       misleads && outcome.verdict_fits ? "not as expected" : judged, reasons,
                       outcome.seed, in_seconds(outcome.simulated), happened_text(outcome),
                       remarks);
  }
  return fmt::format(
      "{}: {}\n  seed {}, digest {}, {} events, {} simulated seconds in {} s\n{}{}{}",
      outcome.scenario, judged, outcome.seed, to_hex(outcome.digest), outcome.events,
      in_seconds(outcome.simulated), in_seconds(outcome.wall), happened_text(outcome), remarks,
      reasons);
}

}  // namespace

std::string to_text(const Outcome& outcome) {
  std::string out = head_text(outcome);
  const Instant start = outcome.ready.value_or(Instant{});
  out += to_text(outcome.availability, start) + to_text(outcome.groups, start);
  out += violations_text(outcome);
  out += explained_text(outcome) + unavailable_text(outcome) + clocks_text(outcome);
  if (outcome.verdict == Verdict::kFail) out += failure_context(outcome);
  return out;
}

std::string reason_of(const Outcome& outcome) {
  if (!outcome.violations.empty()) {
    const checkers::Violation& first = outcome.violations.front();
    return std::string(first.property.id) + ": " + first.explanation;
  }
  if (!outcome.reasons.empty()) return outcome.reasons.front();
  if (!outcome.explained.empty()) return "explained loss: " + outcome.explained.front().explanation;
  if (!outcome.unavailable.empty()) {
    return "explained unavailability: " + outcome.unavailable.front().explanation;
  }
  if (outcome.as_expected || outcome.expected.empty()) return {};
  return "expected " + outcome.expected + ", saw " + std::string(to_string(outcome.verdict));
}

}  // namespace logarium::run
