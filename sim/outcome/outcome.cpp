#include "sim/outcome/outcome.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "engine/base/printable.hpp"
#include "sim/outcome/refusals.hpp"

namespace logarium::run {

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

Reason reason_for(const Refusal& refusal) {
  return {refusal.action + " was refused" +
              (refusal.times == 1 ? "" : fmt::format(" {} times", refusal.times)),
          refusal.error + (refusal.message.empty() ? "" : " (" + refusal.message + ")")};
}

std::string to_string(const Refusal& refusal) { return reason_for(refusal).text(); }

std::string_view to_string(IdleFault::Kind kind) {
  switch (kind) {
    case IdleFault::Kind::kNeverFired:
      return "its trigger never came";
    case IdleFault::Kind::kTooLate:
      return "chaos ended before its `delay` was over";
    case IdleFault::Kind::kNoTarget:
      return "it found no target";
    case IdleFault::Kind::kRefused:
      return "the cluster refused it";
    case IdleFault::Kind::kNotNeeded:
      return "the cluster was in that state already";
    case IdleFault::Kind::kLeadsAlready:
      return "the broker that it names was the leader already";
    case IdleFault::Kind::kIsRemoved:
      return "a reassignment was removing the broker that it names";
    case IdleFault::Kind::kNoFollower:
      return "the ISR had no matching broker other than the leader";
    case IdleFault::Kind::kUnaffected:
      return "its target was down, or already in that state";
    case IdleFault::Kind::kNoDenial:
      return "no request was denied because of it";
    case IdleFault::Kind::kNoHandshake:
      return "no TLS handshake took place while it lasted";
    case IdleFault::Kind::kNoThrottling:
      return "nothing was throttled";
    case IdleFault::Kind::kFixedInput:
      return "a copier keeps its input topic";
    case IdleFault::Kind::kNoDelay:
      return "it adds no delay";
    case IdleFault::Kind::kNoLogin:
      return "no login was refused while it lasted";
    case IdleFault::Kind::kOverBudget:
      return "it would have exceeded the fault budget";
    case IdleFault::Kind::kNotRunning:
      return "its target was not running";
    case IdleFault::Kind::kEndedAtOnce:
      return "its `until` held already, so it ended at once";
    case IdleFault::Kind::kNeverEnded:
      return "its `until` never came, so it lasted to the end of chaos";
    case IdleFault::Kind::kTooFrequent:
      return "it stopped at the limit of repetitions";
    case IdleFault::Kind::kNothingToEnd:
      return "it found no active fault to end";
    case IdleFault::Kind::kUnconfirmed:
      return "its request got no response, and may not have been carried out";
    case IdleFault::Kind::kHitNothing:
      return "nothing matched it";
  }
  return "?";
}

std::string to_string(const IdleFault& fault) {
  return fmt::format("fault {}: {} ({})", fault.partly ? "incomplete" : "without effect",
                     fault.name, to_string(fault.kind));
}

std::string topic_name(const Outcome& outcome, Uuid topic) {
  const auto name = outcome.topic_names.find(topic);
  return name == outcome.topic_names.end() ? logarium::to_string(topic) : name->second;
}

std::string partition_name(const Outcome& outcome, PartitionRef partition) {
  return fmt::format("{}-{}", topic_name(outcome, partition.topic), partition.partition.value());
}

std::string node_name(const Outcome& outcome, world::NodeIndex node) {
  return node.value() < outcome.node_names.size() ? outcome.node_names[node.value()] : "?";
}

std::string partitions_text(const std::string& topic, std::vector<std::int32_t> numbers) {
  std::sort(numbers.begin(), numbers.end());
  numbers.erase(std::unique(numbers.begin(), numbers.end()), numbers.end());
  std::string out = printable(topic);
  const auto count = static_cast<std::int32_t>(numbers.size());
  if (count > 2 && numbers.back() - numbers.front() + 1 == count) {
    return out + fmt::format("-{} to -{}", numbers.front(), numbers.back());
  }
  static constexpr std::size_t kNumbers = 6;
  for (std::size_t i = 0; i < numbers.size() && i < kNumbers; ++i) {
    out += fmt::format("{}-{}", i == 0 ? "" : ", ", numbers[i]);
  }
  if (numbers.size() > kNumbers) out += fmt::format(" and {} more", numbers.size() - kNumbers);
  return out;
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

namespace {

// That of lost metadata, from which all else follows, or the one that explains the most records.
const std::string& main_explanation(const Outcome& outcome) {
  std::map<std::string_view, std::int64_t> records;
  for (const checkers::ExplainedLoss& loss : outcome.explained)
    records[loss.explanation] += loss.next - loss.base;
  const auto weight = [&records](const checkers::ExplainedLoss& loss) {
    return std::pair(loss.partition == kMetadataPartition, records[loss.explanation]);
  };
  return std::ranges::max_element(outcome.explained, {}, weight)->explanation;
}

}  // namespace

Reason reason_of(const Outcome& outcome) {
  if (!outcome.violations.empty()) {
    const checkers::Violation& first = outcome.violations.front();
    return {std::string(first.property.id), first.explanation};
  }
  if (!outcome.reasons.empty() && !outcome.loss_unexpected) return outcome.reasons.front();
  if (!outcome.explained.empty()) return {"explained loss", main_explanation(outcome)};
  if (!outcome.unavailable.empty()) {
    return {"explained unavailability", outcome.unavailable.front().explanation};
  }
  if (outcome.as_expected || outcome.expected.empty()) return {};
  return {"expected " + outcome.expected + ", saw " + std::string(to_string(outcome.verdict))};
}

}  // namespace logarium::run
