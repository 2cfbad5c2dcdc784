// The sections Timeline, Client impact and Experiments.
#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <set>
#include <span>
#include <vector>

#include "engine/base/printable.hpp"
#include "engine/base/time_text.hpp"
#include "sim/experiments/experiments.hpp"
#include "sim/experiments/fault_experiments.hpp"
#include "sim/outcome/loss_remedies.hpp"
#include "sim/report/sections.hpp"
#include "sim/scenario/counts.hpp"

namespace logarium::run {
namespace {

constexpr std::size_t kWaitsShown = 4, kReasonsShown = 3, kHappeningsShown = 12;

std::string brief(Duration time) {
  if (time >= microseconds(999'500)) return in_seconds(time, 1) + " s";
  if (time < milliseconds(1)) return to_string(time);
  return fmt::format("{} ms", (time + microseconds(500)).whole_ms());
}

// "a; b; c; 2 more"
std::string first_of(const std::vector<std::string>& names, std::string_view separator = "; ") {
  const std::size_t shown = std::min(names.size(), kReasonsShown);
  return printable(fmt::format(
      "{}{}", fmt::join(std::span(names).first(shown), separator),
      shown < names.size() ? fmt::format("{}{} more", separator, names.size() - shown) : ""));
}

// Shorter waits are not recorded.
std::string wait_length(Duration time) { return time == Duration{} ? "at most 1 s" : brief(time); }

std::vector<const Impact::Reason*> main_reasons(const Impact::Wait& wait) {
  std::vector<const Impact::Reason*> shown;
  for (const Impact::Reason& reason : wait.reasons) {
    const bool advises = !reason.cause.advice.setting.empty() && reason.lasted >= history::kStall;
    const bool matters = shown.empty() || reason.lasted * 5 >= wait.total || advises;
    if (matters && shown.size() < kReasonsShown) shown.push_back(&reason);
  }
  // A short cause with a setting must not stand beside longer ones that are left out.
  for (const Impact::Reason& reason : wait.reasons) {
    if (shown.size() < kReasonsShown && reason.lasted > shown.back()->lasted * 2 &&
        !std::ranges::contains(shown, &reason))
      shown.insert(std::ranges::upper_bound(shown, &reason), &reason);
  }
  return shown;
}

// Whether what the text says of the first wait's causes is true of the other, too.
bool shares_causes(const Impact::Wait& wait, const Impact::Wait& other) {
  return std::ranges::all_of(main_reasons(wait), [&other](const Impact::Reason* shown) {
    return std::ranges::any_of(other.reasons, [shown](const Impact::Reason& one) {
      const Cause &a = one.cause, &b = shown->cause;
      const bool advised = !a.advice.setting.empty() && !b.advice.setting.empty();
      return a.why == b.why && a.node == b.node && a.peer == b.peer && a.error == b.error &&
             a.detail == b.detail && a.effect == b.effect &&
             (!advised ||
              (a.advice.setting == b.advice.setting && a.advice.value == b.advice.value));
    });
  });
}

std::string settings_text(const Advice& advice) {
  if (advice.setting.empty()) return {};
  return fmt::format(
      " ({}={}{})", advice.setting, value_text(advice, advice.value),
      advice.partner.empty() ? "" : fmt::format(", {}={}", advice.partner, advice.partner_value));
}

// Waits of one party in one topic that had the same causes and took about as long.
struct AlikeWaits {
  const Impact::Wait* first = nullptr;  // the longest
  std::vector<std::int32_t> partitions;
  std::vector<std::string> parties;
  Duration least;
  Instant from;
  std::set<std::size_t> periods;  // how many each has
};

std::vector<AlikeWaits> grouped(const std::vector<Impact::Wait>& waits,
                                const std::function<bool(const Impact::Wait&)>& wanted) {
  std::vector<AlikeWaits> out;
  for (const Impact::Wait& wait : waits) {
    if (!wanted(wait)) continue;
    auto same = std::find_if(out.begin(), out.end(), [&wait](const AlikeWaits& other) {
      const Impact::Wait& first = *other.first;
      const bool place = first.who == wait.who || first.partition == wait.partition;
      const Cause &a = first.reasons.front().cause, &b = wait.reasons.front().cause;
      return first.topic == wait.topic && place && a.why == b.why && a.node == b.node &&
             shares_causes(first, wait) && shares_causes(wait, first) &&
             wait.total * 3 >= first.total * 2 && first.gave_up == wait.gave_up &&
             (first.who == wait.who ? other.parties.size() == 1 : other.partitions.size() == 1);
    });
    if (same == out.end()) {
      out.push_back({&wait,
                     {wait.partition},
                     {wait.who},
                     wait.total,
                     wait.longest().from,
                     {wait.stretches.size()}});
      continue;
    }
    if (same->first->who == wait.who) {
      same->partitions.push_back(wait.partition);
    } else {
      same->parties.push_back(wait.who);
    }
    same->least = wait.total;
    same->periods.insert(wait.stretches.size());
    same->from = std::min(same->from, wait.longest().from);
  }
  return out;
}

bool is_notable(Duration part, const Impact::Wait& wait) {
  return part > history::kStall * 3 && part * 10 > wait.total;
}

// One cause that passes from node to node could hide among the other causes.
Impact::Wait with_nodes_joined(Impact::Wait wait) {
  Duration shown;
  for (const Impact::Reason* reason : main_reasons(wait)) shown = shown + reason->lasted;
  if (shown * 3 >= wait.total * 2) return wait;
  std::vector<Impact::Reason> joined;
  std::vector<std::vector<std::string>> others;
  for (Impact::Reason& reason : wait.reasons) {
    const auto alike = std::ranges::find_if(joined, [&reason](const Impact::Reason& one) {
      Cause moved = reason.cause;
      moved.node = one.cause.node;
      return moved == one.cause && !reason.node.empty() && !one.node.empty();
    });
    if (alike == joined.end()) {
      joined.push_back(std::move(reason));
      others.emplace_back();
    } else if (reason.lasted >= history::kStall) {
      alike->lasted = alike->lasted + reason.lasted;
      others[static_cast<std::size_t>(alike - joined.begin())].push_back(reason.node);
    }
  }
  for (std::size_t i = 0; i < joined.size(); ++i) {
    if (!others[i].empty()) joined[i].text += "; likewise " + first_of(others[i], ", ");
  }
  std::ranges::stable_sort(joined, std::greater{}, &Impact::Reason::lasted);
  wait.reasons = std::move(joined);
  return wait;
}

std::string reasons_of(const Impact::Wait& whole) {
  const Impact::Wait wait = with_nodes_joined(whole);
  std::vector<const Impact::Reason*> shown = main_reasons(wait);
  // The only other cause needs no more room than the line that would stand for it.
  if (shown.size() + 1 == wait.reasons.size() &&
      std::ranges::count(shown, &wait.reasons.back()) == 0 &&
      is_notable(wait.reasons.back().lasted, wait))
    shown.push_back(&wait.reasons.back());
  Duration rest = wait.total;
  std::string out;
  for (const Impact::Reason* reason : shown) {
    const Advice& advice = reason->cause.advice;
    const bool part =
        wait.total - reason->lasted > std::min(history::kStall, wait.total / 5) || shown.size() > 1;
    out += fmt::format("{:13}{}{}{}\n", "", part ? brief(reason->lasted) + ": " : "",
                       printable(reason->text), settings_text(advice));
    rest = rest - reason->lasted;
  }
  if ((shown.size() > 1 && rest > shown.back()->lasted) || is_notable(rest, wait))
    out += fmt::format("{:13}{}: other causes; --json lists them\n", "", brief(rest));
  return out;
}

std::string count_experiment_text(const CountExperiment& one) {
  const std::string& count = one.advice.count;
  const std::string after = count == "lost" ? fmt::format("{} acknowledged records lost", one.after)
                            : count == "explained losses"
                                ? fmt::format("{} committed records lost", one.after)
                                : scenario::count_text(count, one.after);
  std::string out =
      fmt::format("  with {}: {}\n", changes_text(one.advice.changes),
                  !one.problem.empty() ? "cannot be tried: " + one.problem
                                       : fmt::format("{}{} instead of {}",
                                                     one.after > one.before    ? "WORSE: "
                                                     : one.after == one.before ? "NO EFFECT: "
                                                                               : "",
                                                     after, one.before));
  for (const std::string& effect : one.side_effects) out += "    but " + effect + '\n';
  return out;
}

// `state`: what the party or the partition was, with {who}.
std::string waits_text(std::string_view label, std::string_view state,
                       const std::vector<AlikeWaits>& all, Instant start) {
  std::string out;
  for (std::size_t i = 0; i < all.size() && i < kWaitsShown; ++i) {
    const AlikeWaits& one = all[i];
    const Impact::Wait& wait = *one.first;
    std::string who = printable(wait.who);
    if (one.parties.size() > 1) who += fmt::format(" and {} more", one.parties.size() - 1);
    const std::string least = brief(one.least), most = brief(wait.total);
    const std::size_t times = *one.periods.rbegin();
    out += fmt::format("  {:<9}{}{} for {}{}{} from {} s{}\n", label,
                       wait.topic.empty() ? "" : partitions_text(wait.topic, one.partitions) + ": ",
                       fmt::format(fmt::runtime(state), fmt::arg("who", who)),
                       least == most ? "" : least + " to ", most,
                       times == 1 ? ""
                                  : fmt::format(" in {}{} periods, the longest",
                                                one.periods.size() > 1 ? "up to " : "", times),
                       in_seconds(one.from - start, 1),
                       wait.longest().open          ? " to the end of the run"
                       : wait.stretches.back().open ? "; the last one lasts to the end of the run"
                       : wait.gave_up && times > 1  ? "; no write succeeded after the last one"
                       : wait.gave_up               ? "; no later write succeeded"
                                                    : "");
    out += reasons_of(wait);
  }
  if (all.size() > kWaitsShown) {
    const std::size_t more = all.size() - kWaitsShown;
    out += fmt::format("  {:<9}{} shorter {}; --json lists {}\n", label, more,
                       more == 1 ? "wait" : "waits", more == 1 ? "it" : "them");
  }
  return out;
}

std::string latency_text(std::string_view kind, const Impact::Latency& latency) {
  if (latency.records == 0) return {};
  return fmt::format("{} p50 {}, p99 {}, max {}", kind, brief(latency.p50), brief(latency.p99),
                     brief(latency.max));
}

std::string differences_text(const FaultExperiment& one) {
  std::string out;
  if (one.verdict != one.verdict_before) {
    out += fmt::format("    {} instead of {}\n", to_string(one.verdict),
                       to_string(one.verdict_before));
  }
  if (!one.violations_gone.empty())
    out += fmt::format("    no violation of {}\n", fmt::join(one.violations_gone, ", "));
  if (!one.violations_new.empty())
    out += fmt::format("    a new violation of {}\n", fmt::join(one.violations_new, ", "));
  for (const auto& [name, before, after] : one.counts)
    out += fmt::format("    {} instead of {}\n", printable(scenario::count_text(name, after)),
                       scenario::amount_text(name, before));
  for (const std::vector<FaultExperiment::Wait>& alike : one.waits) {
    const auto& [subject, before, after] = alike.front();
    out += fmt::format("    {} wait {} instead of {}", printable(subject), wait_length(after),
                       wait_length(before));
    if (const std::size_t more = alike.size() - 1; more > 0)
      out += fmt::format("; {} more such {} {}", more, more == 1 ? "wait is" : "waits are",
                         after < before ? "shorter" : "longer");
    out += '\n';
  }
  if (out.empty())
    out =
        fmt::format("    about the same: no wait changes by more than {}\n", to_string(kWaitNoise));
  if (!one.faults_gone.empty())
    out += fmt::format("    also not applied then: {}\n", first_of(one.faults_gone));
  if (!one.faults_new.empty())
    out += fmt::format("    applied only then: {}\n", first_of(one.faults_new));
  if (!one.faults_changed.empty())
    out += fmt::format("    at other times or targets then: {}\n", first_of(one.faults_changed));
  return out;
}

}  // namespace

std::string timeline_text(const Outcome& outcome) {
  const std::vector<Happening>& all = outcome.timeline;
  // The end of chaos matters only when something follows it.
  const std::size_t size =
      all.size() - (!all.empty() && all.back().kind == Happening::Kind::kHeal ? 1 : 0);
  if (size == 0) return {};
  std::string out = "\nTimeline\n";
  for (std::size_t i = 0; i < size && i < kHappeningsShown; ++i) {
    out += fmt::format("  {:>6} s  {}\n", in_seconds(all[i].at - *outcome.ready, 1),
                       printable(all[i].text));
  }
  if (size > kHappeningsShown)
    out += fmt::format("{:12}{} more; --json lists them\n", "", size - kHappeningsShown);
  return out;
}

std::string impact_text(const Outcome& outcome) {
  const Impact& impact = outcome.impact;
  const Instant start = outcome.ready.value_or(Instant{});
  const auto any = [](const Impact::Wait&) { return true; };
  std::string out =
      waits_text("writes", "unavailable", grouped(impact.unwritable, any), start) +
      waits_text("writes", "{who} stuck while others wrote,",
                 grouped(impact.unacknowledged, &Impact::Wait::stuck), start) +
      waits_text("writes", "{who} batched records",
                 grouped(impact.unacknowledged, &Impact::Wait::lingers), start) +
      waits_text("writes", "{who} held records",
                 grouped(impact.unacknowledged, &Impact::Wait::holds), start) +
      waits_text("reads", "{who} stalled", grouped(impact.unreadable, any), start) +
      waits_text("reads", "new records stayed above the high watermark",
                 grouped(impact.unreplicated, any), start) +
      waits_text("commits", "transactions of {who} stalled", grouped(impact.uncommitted, any),
                 start) +
      waits_text("commits", "offsets of {who} stalled", grouped(impact.offset_commits, any), start);
  const std::string writes = latency_text("produce", impact.writes);
  const std::string reads = latency_text("end-to-end", impact.end_to_end);
  if (out.empty() && writes.empty() && reads.empty() && !impact.has_slow_write() &&
      !impact.has_slow_replication())
    return {};
  if (out.empty() && impact.has_slow_write()) {
    out = "  no outage, but some writes took more than a second\n";
  } else if (out.empty() && impact.has_slow_replication()) {
    out = "  no stall, but some records waited more than a second to be committed\n";
  } else if (out.empty() && impact.has_slow_read()) {
    out = "  no stall, but some records waited more than a second to be read\n";
  } else if (out.empty()) {
    out = outcome.lab
              ? "  the wire shows no write, read or commit that waited for more than a second\n"
              : "  no client waited for more than a second\n";
  }
  if (impact.has_slow_write())
    out += waits_text("writes", "one record of {who} waited", grouped(impact.longest_write, any),
                      start);
  if (impact.has_slow_replication())
    out += waits_text("reads", "one record stayed above the high watermark",
                      grouped(impact.longest_replication, any), start);
  if (impact.has_slow_read())
    out += waits_text("reads", "one record was unread by {who}", grouped(impact.longest_read, any),
                      start);
  if (!writes.empty() || !reads.empty()) {
    out += fmt::format("  {:<9}{}{}{}\n", "latency", writes,
                       writes.empty() || reads.empty() ? "" : "; ", reads);
  }
  return "\nClient impact\n" + out;
}

std::string experiments_text(const Outcome& outcome) {
  if (!outcome.experiments) return {};
  std::string out = "\nExperiments\n";
  if (outcome.loss_experiment) out += count_experiment_text(*outcome.loss_experiment);
  for (const CountExperiment& one : outcome.record_experiments) out += count_experiment_text(one);
  if (outcome.experiments->empty() && outcome.record_experiments.empty())
    out += "  no wait has a setting to try\n";
  for (const Experiment& one : *outcome.experiments) {
    out += fmt::format("  with {}: {}\n", tried_text(one.setting, one.to),
                       !one.problem.empty()
                           ? "cannot be tried: " + one.problem
                           : fmt::format("{}{} wait {}{} instead of {}",
                                         one.harmful  ? "HARMFUL: "
                                         : one.effect ? (one.after > one.before ? "WORSE: " : "")
                                                      : "NO EFFECT: ",
                                         printable(one.subject), wait_length(one.after),
                                         one.of_longest ? " at a time" : "", brief(one.before)));
    if (const auto& other = one.other_wait) {
      out += fmt::format("    but {} wait {} instead of {}\n", printable(other->subject),
                         wait_length(other->after), brief(other->before));
    }
    out += bound_text(one.setting, one.settings);
    if (one.effect && one.setting.ends_with(".replication.factor"))
      out +=
          "    applies only when Kafka creates the topic; an existing one needs a reassignment\n";
    if ((one.effect || one.other_wait) && !risk_of(one.setting).empty())
      out += fmt::format("    but {}\n", risk_of(one.setting));
    for (const std::string& effect : one.side_effects) out += "    but " + effect + '\n';
  }
  return out;
}

std::string fault_experiments_text(const Outcome& outcome) {
  if (!outcome.fault_experiments) return {};
  std::string out = "\nFault experiments\n";
  if (outcome.applied_faults.empty()) out += "  no fault was applied\n";
  for (const FaultExperiment& one : *outcome.fault_experiments)
    out += fmt::format("  without {}:\n{}", printable(one.fault), differences_text(one));
  return outcome.interrupted ? out + "  interrupted\n" : out;
}

}  // namespace logarium::run
