// The outcome as text: the most important first.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "engine/base/digest.hpp"
#include "engine/base/time_text.hpp"
#include "sim/judge/sampled.hpp"
#include "sim/report/report.hpp"
#include "sim/report/sections.hpp"
#include "sim/scenario/library.hpp"

namespace logarium::run {
namespace {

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
  std::string out = fmt::format("  the logs differ from offset {}:\n", fork.at.value());
  for (const checkers::ForkSide* side : {&fork.one, &fork.other}) {
    out += fmt::format("    {:<18}  {}\n", side->log,
                       side->batch ? batch_text(outcome, *side->batch) : "ends there");
  }
  return out;
}

std::string violation_text(const Outcome& outcome, const checkers::Violation& violation) {
  std::string out =
      fmt::format("\n{}  {}\n  {}\n  seed {}, {} s, event {}, {}\n  {}\n", violation.property.id,
                  violation.property.name, violation.property.meaning, outcome.seed,
                  clock_text(outcome, violation.time), violation.event,
                  node_name(outcome, violation.node), violation.explanation);
  if (violation.expected != violation.seen) {
    out += fmt::format("  expected: {}\n  seen:     {}\n", violation.expected, violation.seen);
  }
  if (violation.fork) out += fork_text(outcome, *violation.fork);
  if (!violation.causes.empty()) {
    out += "  causes:\n" + causes_text(outcome, violation.causes);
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
    const std::int64_t records = run::records_of(outcome, loss);
    // ZooKeeper has no offsets.
    const std::string what =
        loss.partition == kMetadataPartition && loss.next == loss.base
            ? "the cluster's metadata"
            : fmt::format("{} record{} from offset {} of {}", records, records == 1 ? "" : "s",
                          loss.base.value(), partition_name(outcome, loss.partition));
    out += fmt::format("\nExplained loss: {}\n  {}\n", what, loss.explanation);
    if (!loss.advice.empty()) out += "  " + loss.advice + '\n';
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
    out += fmt::format("\nExplained unavailability: no replica may lead {} since {} s\n  {}\n",
                       partition_name(outcome, unavailable.partition),
                       clock_text(outcome, unavailable.since), unavailable.explanation);
    out += causes_text(outcome, unavailable.causes);
  }
  if (outcome.unavailable.size() > kShown) {
    out += fmt::format("\n{} more partitions that no replica may lead; --json lists them.\n",
                       outcome.unavailable.size() - kShown);
  }
  return out;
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
  if (outcome.lab || !outcome.servers.empty() || outcome.sites)
    return out + "\nTo try it again:   " + command + "\n";
  out += fmt::format("\nTo see it again:   {}\nTo record it:      {} --record failure.run\n",
                     command, command);
  return out;
}

std::string judgement_text(const Outcome& outcome) {
  if (outcome.interrupted) return "";
  if (outcome.as_expected) return outcome.verdict == Verdict::kPass ? "" : ", as expected";
  if (outcome.verdict_fits || outcome.expected == to_string(outcome.verdict))
    return ", but not all that was expected";
  return fmt::format(", expected {}", outcome.expected);
}

// Test frameworks show the beginning of a report, so it begins with what is wrong.
std::string head_text(const Outcome& outcome) {
  const bool misleads = outcome.verdict == Verdict::kInconclusive
                            ? outcome.expectation_failed
                            : outcome.lab && outcome.verdict == Verdict::kPass &&
                                  !outcome.as_expected && outcome.verdict_fits;
  std::string out = fmt::format("{}: {}{}\n", outcome.scenario,
                                misleads ? "not as expected" : to_string(outcome.verdict),
                                misleads ? "" : judgement_text(outcome));
  for (const Reason& reason : outcome.reasons) out += "  " + reason.text() + "\n";
  if (const auto lost = outcome.counts.find("lost"); lost != outcome.counts.end())
    out += lost_text(lost->second);
  if (const auto skipped = outcome.counts.find("skipped");
      skipped != outcome.counts.end() && skipped->second > 0) {
    out += fmt::format("  consumers SKIPPED {} {}\n", skipped->second,
                       skipped->second == 1 ? "record" : "records");
  }
  if (outcome.sites) out += sites_head_text(outcome);
  if (!outcome.servers.empty()) out += "  servers: " + outcome.servers + "\n";
  if (!outcome.clients.empty()) out += "  clients: " + outcome.clients + "\n";
  if (outcome.lab || !outcome.servers.empty())
    return out + fmt::format("  seed {}, {} s\n", outcome.seed, in_seconds(outcome.simulated, 1));
  const std::string sampled =
      outcome.sample > 1 ? fmt::format(", sampled 1 in {}", outcome.sample) : "";
  return out + fmt::format("  seed {}{}, digest {}, {} events, {} s simulated in {} s\n",
                           outcome.seed, sampled, to_hex(outcome.digest), outcome.events,
                           in_seconds(outcome.simulated, 1), in_seconds(outcome.wall, 1));
}

}  // namespace

std::string notes_text(const Outcome& outcome) {
  std::string out = outcome.remarks.empty() ? "" : "\n";
  for (const std::string& remark : outcome.remarks) out += "  note: " + remark + "\n";
  return out;
}

std::string lost_text(std::int64_t records) {
  if (records == 0) return {};
  return fmt::format("  {} acknowledged {} LOST\n", records, records == 1 ? "record" : "records");
}

std::string body_text(const Outcome& outcome) {
  std::string out = violations_text(outcome) + explained_text(outcome) + unavailable_text(outcome);
  out += timeline_text(outcome) + impact_text(outcome) + experiments_text(outcome) +
         fault_experiments_text(outcome);
  return out + groups_text(outcome) + summary_text(outcome) + notes_text(outcome);
}

std::string to_text(const Outcome& outcome) {
  std::string out = head_text(outcome) + (outcome.sites ? sites_text(outcome) : body_text(outcome));
  if (outcome.verdict == Verdict::kFail) out += failure_context(outcome);
  return out;
}

}  // namespace logarium::run
