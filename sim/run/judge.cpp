#include "sim/run/judge.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/protocol/error_code.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/run/count_words.hpp"
#include "sim/run/counts.hpp"
#include "sim/run/groups.hpp"
#include "sim/run/more_time.hpp"
#include "sim/run/refusals.hpp"
#include "sim/run/silence.hpp"
#include "sim/scenario/check.hpp"
#include "sim/scenario/notices.hpp"

namespace logarium::run {
namespace {

constexpr checkers::Property kEnsure{
    "ENSURE", "an assertion of the program holds",
    "What must be true if the code is right; a failed one is a bug of the program itself."};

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

void name_topics(std::vector<checkers::Cause>& causes, const Outcome& outcome) {
  for (checkers::Cause& cause : causes) {
    cause.text = with_topic_names(std::move(cause.text), outcome.topic_names);
  }
}

// Findings speak of topics by id; a report says their names.
void name_topics(Outcome& outcome) {
  for (checkers::Violation& violation : outcome.violations) {
    for (std::string* text : {&violation.explanation, &violation.expected, &violation.seen}) {
      *text = with_topic_names(std::move(*text), outcome.topic_names);
    }
    name_topics(violation.causes, outcome);
  }
  for (checkers::ExplainedLoss& loss : outcome.explained) {
    loss.explanation = with_topic_names(std::move(loss.explanation), outcome.topic_names);
    name_topics(loss.causes, outcome);
  }
  for (checkers::Unavailability& unavailable : outcome.unavailable) {
    name_topics(unavailable.causes, outcome);
  }
}

// Partitions that nobody may lead for an explained reason. The budget leaves out the faults that
// could do it, so under one there is no excuse.
void add_unavailable(Outcome& outcome, const Run& run) {
  if (run.plan().model.budget == scenario::BudgetKind::kKeep) return;
  const checkers::ClusterState& state = run.suite().state();
  for (const checkers::PartitionState& partition : state.partitions()) {
    if (auto found = checkers::explained_unavailability(state, run.world(), partition)) {
      outcome.unavailable.push_back(*std::move(found));
    }
  }
}

bool covered(const std::vector<checkers::ExplainedLoss>& losses,
             const checkers::ExplainedLoss& loss) {
  return std::any_of(losses.begin(), losses.end(), [&loss](const auto& other) {
    return other.partition == loss.partition && other.base <= loss.base && other.next >= loss.next;
  });
}

// Ranges that follow one another and were lost for the same reason are one loss to a reader, and
// a loss that two checkers found is told once.
void join(std::vector<checkers::ExplainedLoss>& losses) {
  std::vector<checkers::ExplainedLoss> out;
  for (checkers::ExplainedLoss& loss : losses) {
    const bool follows = !out.empty() && out.back().partition == loss.partition &&
                         out.back().next == loss.base && out.back().explanation == loss.explanation;
    if (covered(out, loss)) continue;
    if (follows) {
      out.back().next = loss.next;
    } else {
      out.push_back(std::move(loss));
    }
  }
  losses = std::move(out);
}

// Of the losses that a reader is told. Beyond kExplainedMax ranges only their records are known.
void count_losses(Outcome& outcome, const Run& run) {
  const checkers::Findings& findings = run.suite().findings();
  std::map<Uuid, std::int64_t> lost = findings.lost_records();
  std::int64_t unexplained = 0, explained = 0;
  for (const auto& [topic, records] : lost) unexplained += records;
  for (const checkers::ExplainedLoss& loss : outcome.explained) {
    explained += loss.next - loss.base;
    lost[loss.partition.topic] += loss.next - loss.base;
  }
  if (findings.explained_losses().size() >= checkers::Findings::kExplainedMax) {
    explained = static_cast<std::int64_t>(findings.explained_records());
  }
  outcome.counts["explained losses"] = explained;
  outcome.counts["lost"] = explained + unexplained;
  add_of_topics(outcome.counts, run, "lost", lost);
}

// Where a leader refused batches as out of sequence. One that does not know a producer takes any of
// its batches as the first; an earlier one, sent to a leader that died, then waits in vain.
std::string out_of_sequence(const Run& run) {
  std::string found;
  for (const checkers::PartitionState& partition : run.suite().state().partitions()) {
    if (!run.suite().state().sends().any_sent_anew(partition.ref)) continue;
    found += (found.empty() ? "" : ", ") + checkers::name_of(partition.ref);
  }
  return found;
}

// "15 records failed: REQUEST_TIMED_OUT 15"
void add_failed_sends(Outcome& outcome, const Run& run, const SendFates& fates) {
  if (fates.failed.empty()) return;
  std::string errors;
  for (const auto& [error, records] : fates.failed) {
    errors += fmt::format("{}{} {}", errors.empty() ? "" : ", ",
                          protocol::name_of(static_cast<protocol::ErrorCode>(error)), records);
  }
  const std::int64_t failed = outcome.counts.at("failed");
  std::string remark =
      failed == 1 ? "1 record failed, as its producer knows: " + errors
                  : fmt::format("{} records failed, as their producers know: {}", failed, errors);
  if (fates.failed_and_read > 0) {
    remark += fmt::format(
        "; {} of them {} stored and read all the same, and will be there twice "
        "when they are sent again",
        fates.failed_and_read, fates.failed_and_read == 1 ? "was" : "were");
  }
  const bool timed_out =
      fates.failed.contains(static_cast<std::int16_t>(protocol::ErrorCode::kRequestTimedOut));
  if (const std::string where = out_of_sequence(run); timed_out && !where.empty()) {
    remark += fmt::format(
        "; leaders of {} refused batches as out of sequence, which they do till "
        "delivery.timeout.ms when a later batch came first (KAFKA-14359)",
        where);
  }
  outcome.remarks.push_back(with_topic_names(std::move(remark), outcome.topic_names));
}

std::string name_of_fault(const scenario::Fault& fault) {
  return fault.label.empty() ? action_text(fault.action) : fault.label;
}

// A deadline, or messages by more than their API and their ends.
bool names_what_it_hits(const scenario::Action& action) {
  if (!selects_messages(action.kind)) return action.kind == scenario::ActionKind::kExpire;
  return !action.topic.empty() || !action.partition.empty() || !action.group.empty() ||
         !action.versions.empty() || action.nth.value() > 1;
}

// A fault that took no effect, in words; empty when it did, or when the one that it waits for took
// none and is told.
std::string without_effect(const scenario::Model& model,
                           const std::vector<scenario::FaultOutcome>& outcomes, std::size_t i) {
  const scenario::Fault& fault = model.faults[i];
  if (outcomes[i].over_budget > 0) return {};
  if (outcomes[i].applied > 0) {
    const bool in_vain = names_what_it_hits(fault.action) && outcomes[i].tally.hits == 0;
    return in_vain ? "this fault found nothing to strike: " + name_of_fault(fault) : "";
  }
  for (std::size_t cause = 0; cause < model.faults.size(); ++cause) {
    const bool awaited = !fault.after.empty() && model.faults[cause].label == fault.after;
    if (awaited && outcomes[cause].applied == 0) return {};
  }
  return fmt::format("{}: {}",
                     outcomes[i].fired > 0 ? "this fault found nothing to strike"
                                           : "the moment for this fault never came",
                     name_of_fault(fault));
}

// Whether a run without it shows too little.
bool counts_as_missing(const scenario::Model& model, std::size_t fault) {
  return model.strict && !model.faults[fault].optional;
}

void add_remarks(Outcome& outcome, const Run& run) {
  const scenario::Model& model = run.plan().model;
  if (model.network.mode == scenario::NetworkMode::kDatagram) {
    outcome.remarks.emplace_back(
        "the network loses, doubles and reorders single messages, which TCP would hide");
  }
  for (std::string& member : members_that_stopped(run.world(), run.driver())) {
    outcome.remarks.push_back(std::move(member));
  }
  for (std::string& notice : scenario::notices(model)) {
    outcome.remarks.push_back(std::move(notice));
  }
  std::uint64_t spared = 0;
  const auto& faults = run.driver().outcomes();
  for (std::size_t i = 0; i < faults.size(); ++i) {
    spared += faults[i].over_budget;
    if (outcome.venue == Venue::kLab) continue;
    std::string idle = without_effect(model, faults, i);
    // The strikes of a repeated fault are told once.
    const bool told = std::count(outcome.remarks.begin(), outcome.remarks.end(), idle) > 0;
    if (!idle.empty() && !told && !counts_as_missing(model, i)) {
      outcome.remarks.push_back(std::move(idle));
    }
    const auto cut =
        model.faults[i].optional ? std::nullopt : scenario::cut_short(model, model.faults[i]);
    if (cut) {
      outcome.remarks.push_back(fmt::format(
          "a fault was cut short: {} had {} before chaos ended; all of its time needs a duration "
          "of "
          "{}",
          name_of_fault(model.faults[i]), to_string(cut->left), to_string(cut->needed)));
    }
  }
  if (spared > 0) {
    outcome.remarks.push_back(fmt::format(
        "{} faults were left out, since they would lose more than the budget allows", spared));
  }
  // One letter apart, and the limit would say nothing.
  if (model.expect.at_most.contains("duplicate") && outcome.counts["duplicates"] > 0) {
    outcome.remarks.emplace_back(
        "`duplicate` counts what the network doubled; records read more than once are "
        "`duplicates`");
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
bool fails_for_losses(const Outcome& outcome, const scenario::Model& model) {
  const bool keeps = model.budget == scenario::BudgetKind::kKeep;
  return std::any_of(outcome.explained.begin(), outcome.explained.end(),
                     [keeps](const auto& loss) { return !keeps || !loss.acks_one; });
}

// What was acknowledged and no consumer of the end phase read; empty when it read all.
std::string not_read_back(const Outcome& outcome, const scenario::Model& model,
                          const SendFates& fates) {
  if (model.expect.read_back == scenario::ReadBack::kAny) return {};
  const std::int64_t acked = outcome.counts.at("acked") - fates.deleted - fates.uncommitted;
  if (fates.read_back == acked) return {};
  std::string out = fmt::format("{} of {} acknowledged records were read back after chaos",
                                fates.read_back, acked);
  if (fates.deleted > 0) {
    out += fmt::format("; {} more are gone with their topics, which were deleted", fates.deleted);
  }
  if (fates.removed > 0) {
    out += fmt::format("; {} had been removed by retention or DeleteRecords", fates.removed);
  }
  if (fates.forgotten > 0) {
    out += fmt::format("; of {} no broker remembered the offset", fates.forgotten);
  }
  return out;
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

std::string seen_text(std::string_view name, std::int64_t seen) {
  return scenario::counts_time(name) ? to_string(milliseconds(seen)) : std::to_string(seen);
}

// What the scenario wants to have happened and did not.
std::vector<std::string> too_little(const Outcome& outcome, const Run& run) {
  std::vector<std::string> out;
  const scenario::Expect& expect = run.plan().model.expect;
  for (const auto& [name, least] : expect.at_least) {
    if (!outcome.unavailable.empty() && is_traffic(name)) continue;
    const auto found = outcome.counts.find(name);
    const std::int64_t seen = found == outcome.counts.end() ? 0 : found->second;
    if (seen < least) {
      out.push_back(fmt::format("expected at least {}, saw {}",
                                count_text(name, least, outcome.venue), seen_text(name, seen)));
    }
  }
  for (const std::string& what : expect.happened) {
    if (!run.driver().happened(what)) out.push_back("expected to happen: " + what);
  }
  const scenario::Model& model = run.plan().model;
  for (std::size_t i = 0; i < model.faults.size(); ++i) {
    if (!counts_as_missing(model, i) || outcome.venue == Venue::kLab) continue;
    std::string idle = without_effect(model, run.driver().outcomes(), i);
    if (!idle.empty()) out.push_back(std::move(idle));
  }
  return out;
}

std::vector<std::string> too_much(const Outcome& outcome, const Run& run) {
  std::vector<std::string> out;
  for (const auto& [name, most] : run.plan().model.expect.at_most) {
    const auto found = outcome.counts.find(name);
    const std::int64_t seen = found == outcome.counts.end() ? 0 : found->second;
    if (seen > most) {
      out.push_back(fmt::format("expected at most {}, saw {}",
                                count_text(name, most, outcome.venue), seen_text(name, seen)));
    }
  }
  return out;
}

// What is missing, and what would help.
std::string unrest_text(const Run& run) {
  if (!run.driver().healed_at()) return run.unrest();
  const std::string help = what_would_help(run);
  return "not at rest at the deadline: " + run.unrest() + (help.empty() ? "" : "; " + help);
}

bool refused_for_good(const Outcome& outcome) {
  return std::any_of(outcome.refused.begin(), outcome.refused.end(),
                     [](const Refusal& refusal) { return refusal.for_good; });
}

// A refusal that makes a run inconclusive is a reason; any other is only told.
void add_refusals(Outcome& outcome) {
  for (const Refusal& refusal : outcome.refused) {
    const bool counts = refusal.for_good && outcome.verdict == Verdict::kInconclusive;
    (counts ? outcome.reasons : outcome.remarks).push_back(to_string(refusal));
  }
}

// "not judged: R1, R7: switched off for orders-0 (corrupt-header)", a line for each reason.
std::vector<std::string> not_judged(const Outcome& outcome) {
  std::map<std::string, std::vector<std::string_view>> ids;
  for (const checkers::PropertyResult& result : outcome.properties) {
    if (!result.not_judged.empty()) ids[result.not_judged].push_back(result.id);
  }
  std::vector<std::string> lines;
  for (const auto& [reason, list] : ids) {
    lines.push_back(fmt::format("not judged: {}: {}", fmt::join(list, ", "),
                                with_topic_names(reason, outcome.topic_names)));
  }
  return lines;
}

void give_verdict(Outcome& outcome, const Run& run, const SendFates& fates) {
  const Silence silence = silence_of(run);
  outcome.remarks.insert(outcome.remarks.end(), silence.of_some.begin(), silence.of_some.end());
  std::vector<std::string> little = std::exchange(outcome.reasons, {});
  for (std::string& reason : too_little(outcome, run)) little.push_back(std::move(reason));
  const std::vector<std::string> much = too_much(outcome, run);
  const bool lost = fails_for_losses(outcome, run.plan().model) || !outcome.unavailable.empty();
  const std::string unread = not_read_back(outcome, run.plan().model, fates);
  const std::vector<std::string> unjudged = not_judged(outcome);
  if (outcome.violation_count > 0 || lost) {
    outcome.verdict = Verdict::kFail;
    if (lost && run.plan().model.budget == scenario::BudgetKind::kKeep) {
      outcome.reasons.push_back("lost within the budget: " + outcome.explained[0].explanation);
    }
  } else if (!run.unrest().empty()) {
    outcome.verdict = Verdict::kInconclusive;
    outcome.reasons.push_back(unrest_text(run));
  } else if (!unread.empty()) {
    outcome.verdict = Verdict::kFail;
    outcome.reasons.push_back(unread);
  } else if (!little.empty() || !silence.of_all.empty() || refused_for_good(outcome) ||
             !unjudged.empty()) {
    outcome.verdict = Verdict::kInconclusive;
  }
  add_refusals(outcome);
  auto& lines = outcome.verdict == Verdict::kInconclusive ? outcome.reasons : outcome.remarks;
  lines.insert(lines.end(), unjudged.begin(), unjudged.end());
  // Who is silent may be why there is no rest, so it comes first.
  if (outcome.verdict == Verdict::kInconclusive) {
    outcome.reasons.insert(outcome.reasons.begin(), silence.of_all.begin(), silence.of_all.end());
  }
  outcome.reasons.insert(outcome.reasons.end(), little.begin(), little.end());
  outcome.reasons.insert(outcome.reasons.end(), much.begin(), much.end());

  const std::string& expected = run.plan().model.expect.verdict;
  const std::string property = expected_property(expected);
  bool fits = outcome.verdict == Verdict::kPass;
  if (!property.empty()) {
    fits = outcome.verdict == Verdict::kFail && has_violation_of(outcome, property);
  } else if (expected == kPassOrExplainedLoss) {
    const bool fell_short = outcome.verdict == Verdict::kInconclusive || !unread.empty();
    fits = outcome.violation_count == 0 && !fell_short;
  } else if (expected == kExplainedLoss) {
    fits = !outcome.explained.empty() && outcome.violation_count == 0;
    if (outcome.explained.empty()) {
      outcome.reasons.emplace_back("expected an explained loss, saw none");
    }
  }
  outcome.verdict_fits = fits;
  outcome.as_expected = fits && little.empty() && much.empty();
}

}  // namespace

Outcome judge(const Run& run) { return judge(run, nullptr); }

Outcome judge(const Run& run, const std::function<void(Outcome&)>& amend) {
  ENSURE(run.over());
  const scenario::Plan& plan = run.plan();
  Outcome outcome;
  if (amend) outcome.venue = Venue::kLab;
  outcome.scenario = plan.model.name;
  outcome.seed = plan.seed;
  outcome.rules_off = scenario::rules_switched_off(plan.model);
  outcome.expected = plan.model.expect.verdict;
  outcome.digest = run.world().digest();
  outcome.events = run.world().events();
  outcome.ready = run.driver().ready_at();
  if (outcome.ready) outcome.simulated = run.world().now() - *outcome.ready;
  const SendFates fates = fates_of(run);
  const Repeats repeats = repeats_of(run);
  outcome.availability = availability_of(run);
  outcome.counts = counts_of(run, fates, repeats, outcome.availability);
  outcome.groups = group_reports(run, repeats);
  outcome.fault_effects = fault_effects_of(run);
  const checkers::Findings& findings = run.suite().findings();
  outcome.violation_count = findings.violation_count();
  outcome.violations = findings.violations();
  outcome.properties = run.suite().results();
  outcome.excuses = findings.excuses();
  outcome.explained = findings.explained_losses();
  for (std::uint32_t i = 0; i < run.world().size(); ++i) {
    outcome.node_names.push_back(run.world().name(world::NodeIndex(i)));
  }
  outcome.topic_names = run.driver().watch().names();
  outcome.topic_names[kMetadataPartition.topic] = kMetadataTopic;
  join(outcome.explained);
  add_unavailable(outcome, run);
  count_losses(outcome, run);
  name_topics(outcome);
  add_ensure(outcome, run);
  add_failed_sends(outcome, run, fates);
  add_remarks(outcome, run);
  outcome.refused = refusals_of(run);
  if (amend) amend(outcome);
  give_verdict(outcome, run, fates);
  return outcome;
}

}  // namespace logarium::run
