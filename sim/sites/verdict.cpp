#include "sim/sites/verdict.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "engine/base/printable.hpp"
#include "engine/base/time_text.hpp"
#include "sim/judge/judge.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/scenario/counts.hpp"
#include "sim/scenario/sites/file.hpp"
#include "sim/sites/recovery.hpp"

namespace logarium::sites {
namespace {

using run::Outcome;
using run::Verdict;

// A count that nothing in the run measures is left out.
std::map<std::string, std::int64_t> counts_of(const run::SitesOutcome& across) {
  std::map<std::string, std::int64_t> out;
  const auto greatest = [&out](const char* name, std::int64_t value) {
    out[name] = std::max(out[name], value);
  };
  for (const run::SitesOutcome::Mirror& mirror : across.mirrors) {
    out["mirrored"] += mirror.mirrored;
    out["mirrored twice"] += mirror.twice;
    out["aborted and mirrored"] += mirror.aborted;
    out["never mirrored"] += mirror.never;
    greatest("greatest mirror lag", std::ranges::max(mirror.lag));
    greatest("longest mirror delay", mirror.longest_delay.whole_ms());
  }
  for (const run::SitesOutcome::RecoveryPoint& point : across.recovery_points) {
    greatest("rpo records", point.records);
    greatest("rpo", point.span.whole_ms());
  }
  for (const auto& time : across.recovery_times) greatest("rto", time.took.whole_ms());
  for (const run::SitesOutcome::Group& group : across.groups) {
    out["read twice"] += group.twice;
    out["never read"] += group.never;
  }
  for (const Outcome& site : across.sites) out["lost"] += site.counts.at("lost");
  return out;
}

void add_failures(const Mirror& mirror, Outcome& out) {
  if (const std::optional<Duration> at = mirror.topics().failed_start()) {
    const scenario::Mirror& model = mirror.worker().model;
    out.remarks.push_back(fmt::format(
        "{} gave up its start at {} s, since a cluster did not answer; it copied nothing until its "
        "next refresh (refresh.topics.interval.seconds={}), a restart or the heal",
        model.title(), in_seconds(*at, 1), model.config.refresh_topics_interval_s.value()));
  }
  if (mirror.failures().empty()) return;
  const Mirror::Failure& first = mirror.failures().front();
  out.remarks.push_back(fmt::format(
      "the task of {} failed {}, first at {} s with {}; it was restarted after {}, which Kafka "
      "Connect does not do by itself",
      mirror.worker().model.title(),
      mirror.failures().size() == 1 ? "once" : fmt::format("{} times", mirror.failures().size()),
      in_seconds(first.at, 1), protocol::name_of(first.error),
      to_string(scenario::kMirrorRestart)));
}

// Sweeps group failures by the first violation or reason, whichever site has it.
void add_site(const Outcome& site, Outcome& out) {
  for (checkers::Violation violation : site.violations) {
    out.node_names.push_back(site.scenario + '/' + node_name(site, violation.node));
    violation.node = world::NodeIndex(static_cast<std::uint32_t>(out.node_names.size() - 1));
    violation.time = Instant{0} + (violation.time - site.ready.value_or(Instant{0}));
    violation.causes.clear();
    violation.fork.reset();
    out.violations.push_back(std::move(violation));
  }
  out.violation_count += site.violation_count;
  out.simulated = std::max(out.simulated, site.simulated);
  out.expectation_failed = out.expectation_failed || site.expectation_failed;
  out.interrupted = site.interrupted;
}

std::string_view unmeasured(std::string_view count, bool lab) {
  if (lab && (count == "rto" || count.find("read") != std::string_view::npos))
    return "a lab cannot tell which clients of two sites are one application; use --expect";
  if (count.starts_with("rpo")) return "no source of a mirror went down, and no client failed over";
  if (count == "rto") return "no client failed over";
  return count.find("read") != std::string_view::npos ? "no group failed over"
                                                      : "there is no mirror";
}

// The wire does not show where a record with acks=0 was stored.
bool lacks_records(std::string_view count, const run::SitesOutcome& across, bool lab) {
  const auto unanswered = [](const Outcome& site) {
    return site.counts.at("sent with acks=0") > 0;
  };
  const bool of_acks =
      count.starts_with("rpo") || count == "greatest mirror lag" || count == "longest mirror delay";
  return lab && of_acks && std::ranges::any_of(across.sites, unanswered);
}

// The clients that did not work after their last move, except groups with nothing left to read.
std::vector<std::string> not_recovered(const run::SitesOutcome& across) {
  std::vector<std::string> out;
  const auto& times = across.recovery_times;
  for (auto time = times.begin(); time != times.end(); ++time) {
    const bool moved_on = std::any_of(time + 1, times.end(), [&time](const auto& later) {
      return later.client == time->client && later.of_group == time->of_group &&
             later.from == time->to;
    });
    const bool idle = std::ranges::any_of(across.groups, [&time](const auto& group) {
      return time->of_group && group.name == time->client && group.never == 0;
    });
    if (!time->recovered && !moved_on && !idle)
      out.push_back(printable(time->client) + " at " + time->to);
  }
  return out;
}

// Why the true value may exceed an upper limit that the count meets; empty if it cannot.
std::string why_may_exceed(std::string_view count, std::int64_t limit,
                           const run::SitesOutcome& across, const Unfinished& left) {
  if (count == "longest mirror delay" && left.mirror_wait.whole_ms() > limit) {
    return fmt::format("a record had no copy at the end, {} s after its acknowledgement",
                       in_seconds(left.mirror_wait, 1));
  }
  const std::vector<std::string> clients = not_recovered(across);
  if (count != "rto" || clients.empty()) return {};
  return fmt::format("{} did not work again before the run ended", fmt::join(clients, ", "));
}

// A site's own limits hold also when a violation is expected.
void add_unmet_limits(const Outcome& site, Outcome& out) {
  for (const run::Reason& why : site.reasons) {
    if (site.expectation_failed || why.of_limit)
      out.reasons.push_back({site.scenario + ": " + why.what, why.detail, why.advice});
  }
}

// Adds the limits that are not met, or cannot be decided, to the reasons. Returns how many of them
// are upper limits that were exceeded.
std::size_t check_limits(const scenario::SitesExpect& expect, const run::SitesOutcome& across,
                         const Unfinished& left, Outcome& out) {
  std::size_t exceeded = 0;
  const bool converged = left.unrest.empty();
  for (const auto& [bound, limits] :
       {std::pair{"at least", &expect.at_least}, {"at most", &expect.at_most}}) {
    const bool upper = limits == &expect.at_most;
    for (const auto& [name, limit] : *limits) {
      const std::string wanted = fmt::format("{} {}", bound, scenario::count_text(name, limit));
      const auto seen = out.counts.find(name);
      if (seen == out.counts.end()) {
        out.reasons.push_back(
            {fmt::format("cannot decide \"{}\"", wanted), std::string(unmeasured(name, out.lab))});
      } else if (upper ? seen->second > limit : seen->second < limit) {
        if (upper) ++exceeded;
        const bool definite =
            upper && (converged || !scenario::find_count(name)->has(scenario::Count::kMayFall));
        out.expectation_failed = out.expectation_failed || definite;
        out.reasons.insert(
            definite ? out.reasons.begin() : out.reasons.end(),
            {.what = fmt::format("expected {}, saw {}", wanted,
                                 scenario::counts_time(name) ? to_string(milliseconds(seen->second))
                                                             : std::to_string(seen->second)),
             .exceeded = upper ? name : ""});
      } else if (upper && lacks_records(name, across, out.lab)) {
        out.reasons.push_back({fmt::format("cannot decide \"{}\"", wanted),
                               "a lab leaves out records that were sent with acks=0"});
      } else if (const auto why = why_may_exceed(name, limit, across, left);
                 upper && !why.empty()) {
        out.reasons.push_back({fmt::format("cannot decide \"{}\"", wanted), why});
      }
    }
  }
  return exceeded;
}

// REQUIRES: the reasons are doubts, each of which makes the run inconclusive.
void give_verdict(const scenario::SitesExpect& expect, const run::SitesOutcome& across,
                  const Unfinished& left, Outcome& out) {
  const std::size_t doubts = out.reasons.size();
  const std::size_t exceeded = check_limits(expect, across, left, out);
  bool undecided = out.reasons.size() > exceeded || !left.unrest.empty();
  bool fails = out.violation_count > 0, lost = false;
  for (const Outcome& site : across.sites) {
    fails = fails || site.verdict == Verdict::kFail;
    undecided = undecided || site.verdict == Verdict::kInconclusive;
    lost = lost || !site.explained.empty();
  }
  out.verdict = fails ? Verdict::kFail : undecided ? Verdict::kInconclusive : Verdict::kPass;
  if (expect.verdict.starts_with("fail:")) {
    const std::string id = expect.verdict.substr(expect.verdict.find_last_of(": ") + 1);
    out.verdict_fits = std::ranges::any_of(
        out.violations, [&id](const auto& one) { return one.property.id == id; });
    for (const Outcome& site : across.sites) add_unmet_limits(site, out);
    out.as_expected = out.verdict_fits && out.reasons.size() == doubts && !out.interrupted;
    return;
  }
  for (const Outcome& site : across.sites) {
    const run::Reason why = reason_of(site);
    if (!site.as_expected && site.violations.empty())
      out.reasons.push_back({site.scenario + ": " + why.what, why.detail, why.advice});
  }
  if (expect.verdict == "explained loss" && !lost)
    out.reasons.push_back({"expected an explained loss, saw none"});
  out.verdict_fits = expect.verdict == "pass" ? out.verdict == Verdict::kPass
                                              : out.violation_count == 0 && !undecided &&
                                                    (lost || expect.verdict != "explained loss");
  out.as_expected = out.verdict_fits && out.reasons.empty();
}

}  // namespace

Outcome begin_outcome(const scenario::SitesPlan& plan) {
  Outcome out;
  out.scenario = plan.model.name;
  out.seed = plan.seed;
  out.rules_off = scenario::rules_switched_off(plan.model);
  out.expected = plan.model.expect.verdict;
  out.ready = Instant{0};
  for (const auto& property : {kMirrorKeepsOrder, kTranslationSkipsNothing, kMirroredOnce})
    out.properties.push_back({property.id, {}, false, {}});
  return out;
}

void add_mirror(const std::string& name, const Copies& copies, Outcome& out) {
  for (checkers::Violation violation : copies.violations) {
    violation.node = world::NodeIndex(static_cast<std::uint32_t>(out.node_names.size()));
    out.violations.push_back(std::move(violation));
    ++out.violation_count;
  }
  out.node_names.push_back(name);
  for (checkers::PropertyResult& result : out.properties) {
    const auto of_it = [&result](const checkers::Violation& one) {
      return one.property.id == result.id;
    };
    result.violated = std::ranges::any_of(out.violations, of_it);
    if (!copies.tallies.contains(result.id)) continue;
    result.tally.checked += copies.tallies.at(result.id).checked;
    for (const auto& [excuse, uses] : copies.tallies.at(result.id).excuses)
      result.tally.excuses[excuse] += uses;
  }
  if (!copies.excused.empty()) {
    out.remarks.push_back(
        fmt::format("{}: M1 to M3 do not apply to {}, because a site lost committed records there",
                    name, fmt::join(copies.excused, ", ")));
  }
  if (copies.aborted > 0) {
    out.remarks.push_back(fmt::format(
        "{} copied {} {} of aborted transactions, which read_committed consumers of the target "
        "receive; set isolation.level=read_committed for the mirror's consumer",
        name, copies.aborted, copies.aborted == 1 ? "record" : "records"));
  }
  if (!copies.unreadable.empty()) {
    out.reasons.push_back(
        {"not judged: M1, M2, M3", fmt::format("a committed batch of {} could not be read",
                                               fmt::join(copies.unreadable, ", "))});
  }
}

void finish_outcome(const scenario::SitesExpect& expect, run::SitesOutcome across,
                    const Unfinished& left, Outcome& out) {
  across.own_violations = out.violations.size();
  for (Outcome& site : across.sites) {
    site.seed = out.seed;
    add_site(site, out);
    const auto failed = site.counts.find("failed");
    if (across.recovery_points.empty() || failed == site.counts.end() || failed->second == 0)
      continue;
    out.remarks.push_back(
        fmt::format("producers at {} gave up {} records; the RPO counts only acknowledged ones",
                    site.scenario, failed->second));
  }
  out.counts = counts_of(across);
  const auto is_idle = [](const auto& mirror) { return mirror.mirrored + mirror.never == 0; };
  if (!across.mirrors.empty() && std::ranges::all_of(across.mirrors, is_idle))
    out.reasons.push_back({"no mirror had a record to copy"});
  // A site that fails for a loss does not say that it has not converged.
  const auto is_inconclusive = [](const Outcome& site) {
    return site.verdict == Verdict::kInconclusive;
  };
  if (!left.unrest.empty() && std::ranges::none_of(across.sites, is_inconclusive))
    out.reasons.push_back({"not converged", left.unrest});
  give_verdict(expect, across, left, out);
  out.sites = std::make_shared<const run::SitesOutcome>(std::move(across));
}

Outcome judge(const SitesRun& run, const run::Evidence& evidence) {
  Outcome out = begin_outcome(run.plan());
  out.digest = run.digest();
  out.events = run.events();
  out.timeline = run.timeline();
  run::SitesOutcome across;
  std::string unrest;
  for (const Site& site : run.sites()) {
    across.sites.push_back(run::judge(site.run(), evidence));
    if (unrest.empty() && !site.run().unrest().empty())
      unrest = site.name() + ": " + site.run().unrest();
  }
  std::vector<LedgerCopies> copies;
  for (const Mirror& mirror : run.mirrors()) {
    copies.emplace_back(mirror, unrest.empty() && mirror.missing().empty());
    add_mirror(mirror.worker().model.title(), copies.back(), out);
    add_failures(mirror, out);
  }
  const bool began =
      std::ranges::all_of(across.sites, [](const Outcome& site) { return site.ready.has_value(); });
  const Duration wait = began ? measure_recovery(run, copies, across) : Duration{};
  for (const std::string& remark : run.failovers().remarks()) out.remarks.push_back(remark);
  out.remarks.append_range(scenario::mirror_notices(run.plan().model, run.plan().layout));
  for (std::string& idle : run.idle_faults()) out.remarks.push_back(std::move(idle));
  finish_outcome(run.plan().model.expect, std::move(across), {unrest, wait}, out);
  return out;
}

// Records that were written or read are left out, because mirrors write and read them too.
std::map<std::string, std::int64_t> client_impact(const run::SitesOutcome& across) {
  std::map<std::string, std::int64_t> out;
  if (!across.recovery_times.empty()) out["not recovered"] = std::ssize(not_recovered(across));
  for (const Outcome& site : across.sites) {
    for (const char* name :
         {"explained losses", "failed", "never processed", "inputs lost", "inputs doubled",
          "sent with acks=0", "not stored", "possibly not stored"}) {
      if (site.counts.contains(name)) out[name] += site.counts.at(name);
    }
    for (const char* name :
         {"seconds without writes", "seconds without reads", "seconds without commits",
          "p99 write latency", "p99 end-to-end latency"}) {
      if (site.counts.contains(name)) out[name] = std::max(out[name], site.counts.at(name));
    }
  }
  return out;
}

}  // namespace logarium::sites
