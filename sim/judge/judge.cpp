#include "sim/judge/judge.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/printable.hpp"
#include "engine/base/time_text.hpp"
#include "engine/metadata/partition.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/catalogue.hpp"
#include "sim/checkers/foreign_server.hpp"
#include "sim/judge/counts.hpp"
#include "sim/judge/more_time.hpp"
#include "sim/judge/remarks.hpp"
#include "sim/judge/sampled.hpp"
#include "sim/judge/sampled_losses.hpp"
#include "sim/judge/silence.hpp"
#include "sim/judge/uncounted.hpp"
#include "sim/judge/unobserved.hpp"
#include "sim/outcome/finding_names.hpp"
#include "sim/outcome/happenings.hpp"
#include "sim/outcome/idle_faults.hpp"
#include "sim/outcome/loss_remedies.hpp"
#include "sim/outcome/refusals.hpp"
#include "sim/scenario/check.hpp"

namespace logarium::run {
namespace {

void add_ensure(Outcome& outcome, const Run& run) {
  checkers::Violation violation;
  violation.property = kEnsure;
  violation.expected = "every ENSURE holds";
  if (const auto& failure = run.world().failure()) {
    violation.event = failure->event;
    violation.time = failure->time;
    violation.node = failure->node;
    violation.seen = failure->text;
  } else if (run.broken()) {
    violation.event = run.world().events();
    violation.time = run.world().now();
    violation.seen = *run.broken();
  } else {
    return;
  }
  violation.explanation = "An ENSURE failed: " + violation.seen;
  ++outcome.violation_count;
  outcome.violations.push_back(std::move(violation));
}

// Partitions that nobody may lead for an explained reason. The budget leaves out the faults that
// could do it, so under one there is no excuse.
void add_unavailable(Outcome& outcome, const Run& run, const Evidence& evidence) {
  if (run.driver().kept_budget()) return;
  const checkers::ClusterState& state = run.suite().state();
  for (const checkers::PartitionState& partition : state.partitions()) {
    const std::string& topic = partition.promise.name;
    if (!evidence.covers(topic) && !metadata::is_internal(topic)) continue;
    if (auto found = checkers::explained_unavailability(state, run.world(), partition)) {
      outcome.unavailable.push_back(*std::move(found));
    }
  }
}

// "R3" of "fail: R3"; empty when the scenario expects no failure.
std::string expected_property(const std::string& verdict) {
  constexpr std::string_view kFail = "fail:";
  if (!verdict.starts_with(kFail)) return {};
  const std::size_t start = verdict.find_first_not_of(' ', kFail.size());
  return start == std::string::npos ? std::string() : verdict.substr(start);
}

constexpr std::string_view kExplainedLoss = "explained loss";
constexpr std::string_view kPassOrExplainedLoss = "pass or explained loss";

// A run in which records are lost fails, also when the loss is explained: whoever runs it wanted
// to keep them. Under a budget only acks=1 may lose: within it the protocol promises the rest.
bool fails_for_losses(const Outcome& outcome, const Run& run) {
  const bool keeps = run.driver().kept_budget();
  return std::any_of(outcome.explained.begin(), outcome.explained.end(),
                     [keeps](const auto& loss) { return !keeps || !loss.acks_one; });
}

// What was acknowledged and no consumer of the end phase read; empty when it read all.
std::optional<Reason> not_read_back(const Outcome& outcome, const scenario::Model& model,
                                    const ValuesRead& values) {
  if (model.expect.read_back == scenario::ReadBack::kAny) return {};
  const std::int64_t deleted = outcome.counts.at("acked in deleted topics");
  const std::int64_t read = outcome.counts.at("acked read back");
  const std::int64_t acked = outcome.counts.at("acked") - deleted - values.uncommitted;
  const std::int64_t lost = outcome.records.lost();
  // A lost record of an aborted transaction must not be exempt twice.
  const std::int64_t both =
      std::max<std::int64_t>(values.uncommitted - outcome.counts.at("aborted records"), 0);
  if (read == acked ||
      (model.expect.verdict == kExplainedLoss && read + lost - std::min(both, lost) >= acked))
    return {};
  std::vector<std::string> others;
  if (lost > 0) others.push_back(fmt::format("{} were lost", lost));
  if (deleted > 0) others.push_back(fmt::format("{} more were deleted with their topics", deleted));
  if (values.removed > 0) {
    others.push_back(fmt::format("{} had been removed by retention, compaction or DeleteRecords",
                                 values.removed * outcome.sample));
  }
  if (values.forgotten > 0) {
    others.push_back(fmt::format("{} were retries whose offset no broker remembered",
                                 values.forgotten * outcome.sample));
  }
  return Reason{
      fmt::format("{} of {} acknowledged records were read back after chaos", read, acked), "",
      fmt::format("{}", fmt::join(others, "; "))};
}

bool has_violation_of(const Outcome& outcome, const std::string& property) {
  return std::any_of(outcome.violations.begin(), outcome.violations.end(), [&](const auto& v) {
    return v.property.id == property || v.property.name == property;
  });
}

// What a partition that nobody leads may cost: no record is acknowledged or delivered in it.
bool is_traffic(std::string_view count) {
  return count == "acked" || count == "sent with acks=0" || count == "consumed";
}

// Whole seconds come with the time that the report shows, in more digits if it looks whole there.
std::string seen_text(const Counter& counter, std::string_view name, std::int64_t seen) {
  if (!scenario::counts_seconds(name) || seen == 0) return scenario::amount_text(name, seen);
  const Duration time = counter.time_of(scenario::parse_count_name(name).value());
  int digits = 1;
  while (digits < 9 && in_seconds(time, digits) == in_seconds(seconds(seen - 1), digits)) ++digits;
  return fmt::format("{} ({} s, rounded up)", seen, in_seconds(time, digits));
}

bool is_read_wait(std::string_view count) {
  return count == "longest unread" || count.ends_with("without reads");
}

// Why the count cannot tell whether the limit holds: it is from a sample, or a percentile whose bin
// has the limit in it.
std::optional<Reason> doubt_of(const Outcome& outcome, const Run& run, const Counter& counter,
                               const std::string& name, Bound bound, std::int64_t limit) {
  if (auto doubt = sampling_doubt(outcome, run.plan().model, name, bound, limit)) return doubt;
  const bool at_most = bound == Bound::kAtMost;
  if (auto doubt = at_most ? isr_doubt(outcome, run, name, limit) : std::nullopt) return doubt;
  const std::int64_t seen = outcome.counts.at(name);
  const std::int64_t least =
      counter.least_of(scenario::parse_count_name(name).value()).value_or(seen);
  if (at_most ? seen <= limit || least > limit : seen < limit || least >= limit)
    return std::nullopt;
  return Reason{fmt::format("cannot decide \"at {} {}\"", at_most ? "most" : "least",
                            scenario::count_text(name, limit)),
                fmt::format("it is between {} and {}", scenario::amount_text(name, least),
                            scenario::amount_text(name, seen))};
}

// What the scenario wants to have happened and did not, and the expectations that cannot be
// decided.
std::vector<Reason> too_little(Outcome& outcome, const Run& run, const Counter& counter) {
  std::vector<Reason> out;
  const scenario::Expect& expect = run.plan().model.expect;
  for (const auto& [name, least] : expect.at_least) {
    if (!outcome.unavailable.empty() && is_traffic(name)) {
      if (outcome.counts.at(name) < least)
        outcome.remarks.push_back(fmt::format(
            "\"at least {}\" is not met, and not required while a partition can have no leader",
            scenario::count_text(name, least)));
    } else if (auto doubt = doubt_of(outcome, run, counter, name, Bound::kAtLeast, least)) {
      out.push_back(*std::move(doubt));
    } else if (const std::int64_t seen = outcome.counts.at(name); seen < least) {
      out.push_back({fmt::format("expected at least {}, saw {}", scenario::count_text(name, least),
                                 seen_text(counter, name, seen))});
    }
  }
  for (const auto& [name, most] : expect.at_most) {
    const scenario::CountName count = scenario::parse_count_name(name).value();
    const std::int64_t seen = outcome.counts.at(name), margin = counter.margin_of(count);
    const bool of_reads = is_read_wait(count.count->name);
    const bool measures = of_reads || count.count->name.ends_with("end-to-end latency");
    const std::string_view missing =
        seen == 0 && (margin == 0 || measures) ? counter.missing_client(count) : "";
    // A limit on something that does not exist would always hold.
    if (const std::string unknown = outcome.lab ? counter.unknown_in(count) : "";
        !unknown.empty()) {
      out.push_back({printable(unknown)});
    } else if (!missing.empty()) {
      const Reason why{
          fmt::format("cannot decide \"at most {}\"", scenario::count_text(name, most)),
          fmt::format("there is no {} that it applies to", missing)};
      // Tests share one `expect` against harm. A limit on a backlog or on read stalls says that a
      // consumer has read.
      const bool shared =
          outcome.lab && !count.narrowed() && !of_reads && name != "lag" && name != "undelivered";
      if (shared) {
        outcome.remarks.push_back(why.text());
      } else {
        out.push_back(why);
      }
    }
    if (auto doubt = doubt_of(outcome, run, counter, name, Bound::kAtMost, most)) {
      out.push_back(*std::move(doubt));
    }
    const std::optional<std::int64_t> more = counter.uncounted(count);
    if (seen > most || (more && seen + margin + *more <= most)) continue;
    out.push_back({fmt::format("cannot decide \"at most {}\": saw {}, and {} more are in doubt",
                               scenario::count_text(name, most), seen_text(counter, name, seen),
                               more ? scenario::amount_text(name, margin + *more) : "any number")});
  }
  for (const PipelineResult& pipeline : outcome.pipelines) {
    if (pipeline.undecided.empty()) continue;
    out.push_back({"cannot decide the outputs of " + pipeline.name(), pipeline.undecided});
  }
  if (outcome.sample > 1 && expect.read_back != scenario::ReadBack::kAny &&
      outcome.counts.at("faults") > 0)
    out.push_back({"not judged: \"read back\"", "a sample may miss a loss; run with --sample 1"});
  for (const std::string& what : expect.happened) {
    if (!run.driver().happened(what)) out.push_back({"expected to happen", what});
  }
  for (const IdleFault& idle : outcome.idle_faults) {
    if (idle.required) out.push_back({to_string(idle)});
  }
  for (Reason& reason : out) reason.of_limit = true;
  return out;
}

// The limits and outputs that are not met.
struct Excess {
  std::vector<Reason> definite;
  std::vector<Reason> so_far;  // the run did not converge, and more time could still meet them
};

Excess too_much(const Outcome& outcome, const Run& run, const Counter& counter) {
  using scenario::Count;
  Excess out;
  const bool converged = run.unrest().empty();
  for (const auto& [name, most] : run.plan().model.expect.at_most) {
    const std::int64_t seen = outcome.counts.at(name);
    if (seen <= most || doubt_of(outcome, run, counter, name, Bound::kAtMost, most)) continue;
    const Count& count = *scenario::parse_count_name(name).value().count;
    const bool may_fall =
        count.has(Count::kMayFall) || (outcome.lab && count.has(Count::kMayFallInLab));
    const std::string_view where = outcome.lab && name == "duplicates" ? " in the log" : "";
    (converged || !may_fall ? out.definite : out.so_far)
        .push_back(
            {.what = fmt::format("expected at most {}{}, saw {}", scenario::count_text(name, most),
                                 where, seen_text(counter, name, seen)),
             .exceeded = name});
  }
  for (const PipelineResult& pipeline : outcome.pipelines) {
    std::string problem = pipeline.problem();
    if (problem.empty()) continue;
    // A missing output may still come.
    (converged || pipeline.repeats_too_often() ? out.definite : out.so_far)
        .push_back(
            {.what = pipeline.name(), .detail = std::move(problem), .exceeded = pipeline.name()});
  }
  return out;
}

bool refused_for_good(const Outcome& outcome) {
  return std::any_of(outcome.refused.begin(), outcome.refused.end(),
                     [](const Refusal& refusal) { return refusal.for_good; });
}

// It explains an inconclusive verdict; beside another one it is a remark.
void add_reason_or_remark(Outcome& outcome, const Reason& reason) {
  if (outcome.verdict == Verdict::kInconclusive) {
    outcome.reasons.push_back(reason);
  } else {
    outcome.remarks.push_back(reason.text());
  }
}

void add_refusals(Outcome& outcome) {
  for (const Refusal& refusal : outcome.refused) {
    if (refusal.for_good) {
      add_reason_or_remark(outcome, reason_for(refusal));
    } else {
      outcome.remarks.push_back(to_string(refusal));
    }
  }
}

// They may be why a lab has no answer. The simulator has silence_of() for that.
void add_refused_producers(Outcome& outcome) {
  std::map<std::int16_t, std::vector<const Records::Producer*>> refused;
  for (const Records::Producer& one : outcome.records.producers) {
    if (one.sent.last_error != 0) refused[one.sent.last_error].push_back(&one);
  }
  for (const auto& [error, all] : refused) {
    outcome.reasons.push_back(
        {printable(fmt::format("the last write of {} to {} failed with {}", all[0]->client,
                               all[0]->sent.topic,
                               protocol::name_of(static_cast<protocol::ErrorCode>(error)))),
         "", all.size() == 1 ? "" : fmt::format("the same for {} more", all.size() - 1)});
  }
}

// "not judged: R1, R7: switched off for orders-0 (corrupt-header)", a line for each reason.
std::vector<Reason> not_judged(const Outcome& outcome) {
  std::map<std::string, std::vector<std::string_view>> ids;
  for (const checkers::PropertyResult& result : outcome.properties) {
    if (result.not_judged == checkers::kNotObservable) continue;
    if (!result.not_judged.empty()) ids[result.not_judged].push_back(result.id);
  }
  std::vector<Reason> lines;
  for (const auto& [reason, list] : ids) {
    lines.push_back({fmt::format("not judged: {}", fmt::join(list, ", ")),
                     with_topic_names(reason, outcome.topic_names)});
  }
  return lines;
}

// An expected loss does not excuse a consumer that is stuck elsewhere.
void add_unrest_after_loss(Outcome& outcome, const Run& run, std::vector<Reason>& unmet) {
  if (run.unrest().empty()) return;
  const bool known = !outcome.lab && !run.suite().quorum_lost();
  const std::string unread =
      known ? unread_without_loss(run.world(), run.driver(), run.suite().state()) : "";
  if (!unread.empty()) {
    unmet.push_back({"not converged, which the loss does not explain", unread});
  } else if (outcome.unavailable.empty()) {
    outcome.remarks.push_back("not converged: " + run.unrest());
  }
}

// REQUIRES: `outcome.reasons` has the doubts of a lab.
void give_verdict(Outcome& outcome, const Run& run, const ValuesRead& values,
                  const Counter& counter) {
  const Silence silence = silence_of(run, outcome.impact);
  for (const Reason& some : silence.of_some) outcome.remarks.push_back(some.text());
  std::vector<Reason> little = std::exchange(outcome.reasons, {});
  for (Reason& reason : too_little(outcome, run, counter)) little.push_back(std::move(reason));
  const Excess much = too_much(outcome, run, counter);
  const bool lost = fails_for_losses(outcome, run) || !outcome.unavailable.empty();
  if (!lost &&
      (outcome.expected == to_string(Verdict::kPass) || outcome.expected == kExplainedLoss)) {
    for (const PossibleLoss& loss : outcome.possible_losses) little.push_back(loss.reason);
  }
  const std::optional<Reason> unread = not_read_back(outcome, run.plan().model, values);
  const std::vector<Reason> unjudged = not_judged(outcome);
  if (outcome.violation_count > 0 || lost) {
    outcome.verdict = Verdict::kFail;
    if (lost && run.driver().kept_budget()) {
      outcome.reasons.push_back(
          {"data loss within the fault budget", outcome.explained[0].explanation});
    } else {
      outcome.loss_unexpected = lost && outcome.expected == to_string(Verdict::kPass);
    }
    if (unread && outcome.violation_count == 0) little.push_back(*unread);
    if (outcome.violation_count == 0) add_unrest_after_loss(outcome, run, little);
  } else if (!run.unrest().empty()) {
    outcome.verdict = Verdict::kInconclusive;
    outcome.reasons.push_back(why_not_converged(run));
  } else if (unread) {
    outcome.verdict = Verdict::kFail;
    outcome.reasons.push_back(*unread);
    outcome.not_read_back = true;
  } else if (!little.empty() || !silence.of_all.empty() || refused_for_good(outcome) ||
             !unjudged.empty()) {
    outcome.verdict = Verdict::kInconclusive;
  }
  add_refusals(outcome);
  for (const Reason& reason : unjudged) add_reason_or_remark(outcome, reason);
  std::vector<Reason>& reasons = outcome.reasons;
  // A definite failure comes before all doubts. Who is silent may be why there is no rest.
  const bool inconclusive = outcome.verdict == Verdict::kInconclusive;
  if (inconclusive) reasons.insert(reasons.begin(), silence.of_all.begin(), silence.of_all.end());
  reasons.insert(reasons.end(), little.begin(), little.end());
  reasons.insert(inconclusive ? reasons.begin() : reasons.end(), much.definite.begin(),
                 much.definite.end());
  reasons.insert(reasons.end(), much.so_far.begin(), much.so_far.end());
  if (inconclusive && outcome.lab) add_refused_producers(outcome);
  outcome.expectation_failed = !much.definite.empty();

  const std::string& expected = run.plan().model.expect.verdict;
  const std::string property = expected_property(expected);
  bool fits = outcome.verdict == Verdict::kPass;
  if (!property.empty()) {
    fits = outcome.verdict == Verdict::kFail && has_violation_of(outcome, property);
  } else if (expected == kPassOrExplainedLoss) {
    const bool fell_short = outcome.verdict == Verdict::kInconclusive || unread;
    fits = outcome.violation_count == 0 && !fell_short;
  } else if (expected == kExplainedLoss) {
    fits = !outcome.explained.empty() && outcome.violation_count == 0;
    if (outcome.explained.empty()) {
      outcome.reasons.push_back({.what = "expected an explained loss, saw none", .of_limit = true});
    }
  }
  outcome.verdict_fits = fits;
  outcome.as_expected = fits && little.empty() && much.definite.empty() && much.so_far.empty();
}

// Only what has happened counts; what is missing might still have come.
void give_verdict_so_far(Outcome& outcome, const Run& run, const Counter& counter) {
  const bool lost = fails_for_losses(outcome, run) || !outcome.unavailable.empty();
  outcome.verdict = outcome.violation_count > 0 || lost ? Verdict::kFail : Verdict::kInconclusive;
  outcome.interrupted = true;
  outcome.reasons = too_much(outcome, run, counter).definite;
  outcome.expectation_failed = !outcome.reasons.empty();
  outcome.reasons.insert(outcome.reasons.begin(), {"interrupted", run.unrest()});
  add_refusals(outcome);
}

void add_findings(Outcome& outcome, const Run& run, const Evidence& evidence) {
  const checkers::Findings& findings = run.suite().findings();
  outcome.violation_count = findings.violation_count();
  outcome.violations = findings.violations();
  outcome.properties = run.suite().results();
  outcome.excuses = findings.excuses();
  outcome.explained = findings.explained_losses();
  std::erase_if(outcome.explained, [&](const checkers::ExplainedLoss& loss) {
    return !evidence.covers(topic_name(outcome, loss.partition.topic));
  });
  add_remedies(outcome, run);
  outcome.possible_losses = possible_losses(run);
  // The checkers of clients know the simulated ones alone, which real ones may have disturbed.
  const auto is_void = [](const checkers::Violation& one) {
    return !checkers::is_of_servers(one.property);
  };
  if (evidence.real_clients && std::erase_if(outcome.violations, is_void) > 0) {
    outcome.violation_count = outcome.violations.size();
    for (checkers::PropertyResult& result : outcome.properties) {
      result.violated = has_violation_of(outcome, std::string(result.id));
    }
  }
  add_unavailable(outcome, run, evidence);
  name_findings(outcome, run);
  add_ensure(outcome, run);
}

}  // namespace

Outcome judge(const Run& run) { return judge(run, Evidence{}); }

Outcome judge(const Run& run, const Evidence& given) {
  ENSURE(run.over());
  Evidence evidence = given;
  add_late_positions(run, evidence);
  add_held_records(run, evidence);
  const scenario::Plan& plan = run.plan();
  Outcome outcome;
  outcome.lab = evidence.lab;
  outcome.clients = evidence.clients;
  outcome.scenario = plan.model.name;
  outcome.seed = plan.seed;
  outcome.rules_off = scenario::rules_switched_off(plan.model);
  outcome.expected = plan.model.expect.verdict;
  outcome.digest = run.world().digest();
  outcome.events = run.world().events();
  outcome.ready = run.driver().ready_at();
  if (outcome.ready) outcome.simulated = run.world().now() - *outcome.ready;
  for (std::uint32_t i = 0; i < run.world().size(); ++i) {
    outcome.node_names.push_back(run.world().name(world::NodeIndex(i)));
  }
  outcome.topic_names = run.driver().watch().names();
  outcome.topic_names[kMetadataPartition.topic] = kMetadataTopic;
  add_findings(outcome, run, evidence);
  account_for_records(outcome, run, evidence);
  // Records with acks=0 may still be on their way.
  for (auto& [client, sent, stored] : outcome.records.producers) {
    if (evidence.interrupted) stored.possibly_unstored += std::exchange(stored.unstored, 0);
  }
  const ValuesRead values = values_read(run);
  outcome.copied = copied_in(run);
  outcome.impact = impact_of(run, evidence);
  outcome.groups = group_reports(run, values);
  outcome.timeline = timeline_of(run, outcome);
  outcome.fault_effects = fault_effects_of(run);
  outcome.applied_faults = applied_faults_of(run);
  // A lab says more about its faults: what came nearest to matching.
  if (!evidence.lab && !evidence.interrupted) outcome.idle_faults = idle_faults_of(run);
  for (const scenario::Outputs& pipeline : plan.model.expect.outputs) {
    outcome.pipelines.push_back(judge_pipeline(run, evidence, pipeline));
  }
  const Counter counter(run, evidence, outcome, values);
  outcome.counts = counter.all();
  outcome.start_up_counts = {
      {"truncations", static_cast<std::int64_t>(run.start_up_counts().truncations)},
      {"records truncated", static_cast<std::int64_t>(run.start_up_counts().records_truncated)}};
  outcome.sample = plan.model.sample;
  weigh_records(outcome,
                static_cast<std::int64_t>(run.suite().state().counts().internal_records_truncated));
  for (const std::string& doubt : evidence.doubts) outcome.reasons.push_back({doubt});
  add_remarks(outcome, run, evidence);
  outcome.refused = refusals_of(run);
  name_unobserved(outcome, run);
  if (evidence.interrupted) {
    give_verdict_so_far(outcome, run, counter);
  } else {
    give_verdict(outcome, run, values, counter);
  }
  remove_unobserved(outcome, run);
  std::erase_if(outcome.groups, [&counter](const GroupReport& one) {
    return !counter.covers(group_ref(one.group));
  });
  return outcome;
}

}  // namespace logarium::run
