#include "sim/explore/failure_causes.hpp"

#include <algorithm>
#include <vector>

#include "engine/metadata/partition.hpp"
#include "engine/protocol/error_code.hpp"
#include "sim/scenario/counts.hpp"

namespace logarium::explore {
namespace {

using run::Impact;
using scenario::Count;
using scenario::CountName;
using WaitLists = std::vector<const std::vector<Impact::Wait>*>;

bool is_in(const CountName& name, const std::string& topic) {
  return name.topic.empty() || name.topic == topic;
}

template <class Wanted>
std::string longest_cause(const WaitLists& lists, const Wanted& wanted) {
  const Impact::Wait* longest = nullptr;
  for (const std::vector<Impact::Wait>* waits : lists) {
    const auto first = std::ranges::find_if(*waits, wanted);
    if (first != waits->end() && (longest == nullptr || first->total > longest->total))
      longest = &*first;
  }
  if (longest == nullptr) return {};
  // Several causes have one name.
  const auto number = static_cast<int>(longest->reasons.front().cause.why);
  return "; " + longest->why() + ' ' + std::to_string(number);
}

template <class Key>
Key most_frequent(const std::map<Key, std::int64_t>& records) {
  return std::ranges::max_element(records, {}, [](const auto& one) { return one.second; })->first;
}

// The waits that can raise the count.
WaitLists waits_behind(const Count& count, const Impact& impact) {
  WaitLists out;
  if (count.has(Count::kAfterWriteWaits)) out = {&impact.unwritable, &impact.unacknowledged};
  if (count.has(Count::kAfterReplicationWaits)) out.push_back(&impact.unreplicated);
  if (count.has(Count::kAfterReadWaits)) out.push_back(&impact.unreadable);
  if (count.has(Count::kAfterOffsetCommitWaits)) out.push_back(&impact.offset_commits);
  if (count.has(Count::kAfterTransactionWaits)) out.push_back(&impact.uncommitted);
  return out;
}

std::string cause_of_failed_sends(const run::Outcome& outcome, const CountName& name) {
  std::map<std::int16_t, std::int64_t> errors;
  for (const run::Records::Producer& one : outcome.records.producers) {
    if (!is_in(name, one.sent.topic)) continue;
    for (const auto& [error, records] : one.sent.errors) errors[error] += records;
  }
  if (errors.empty()) return {};
  const auto error = static_cast<protocol::ErrorCode>(most_frequent(errors));
  const std::string text = "; " + std::string(protocol::name_of(error));
  if (error != protocol::ErrorCode::kRequestTimedOut) return text;
  return text + longest_cause({&outcome.impact.unwritable, &outcome.impact.unacknowledged},
                              [&](const Impact::Wait& wait) { return is_in(name, wait.topic); });
}

std::string cause_of_skips(const run::Outcome& outcome, const CountName& name) {
  std::map<history::Skip, std::int64_t> skips;
  for (const run::Records::Consumer& one : outcome.records.consumers) {
    if (!is_in(name, one.account.topic)) continue;
    for (std::size_t i = 0; i < history::kSkipReasons; ++i)
      skips[static_cast<history::Skip>(i)] += one.account.skipped_by[i];
  }
  return skips.empty() ? "" : "; " + std::string(run::to_string(most_frequent(skips)));
}

std::string cause_of_excess(const run::Outcome& outcome, const std::string& limit) {
  const CountName name = scenario::parse_count_name(limit).value();
  const Count& count = *name.count;
  if (count.has(Count::kAfterFailedSends)) return cause_of_failed_sends(outcome, name);
  if (count.has(Count::kAfterSkips)) return cause_of_skips(outcome, name);
  // A short wait does not explain a long time.
  const Duration least =
      milliseconds(count.unit == Count::kMilliseconds ? outcome.counts.at(limit) / 2 : 0);
  return longest_cause(waits_behind(count, outcome.impact), [&](const Impact::Wait& wait) {
    return wait.total >= least && (wait.topic.empty() || is_in(name, wait.topic));
  });
}

}  // namespace

bool exceeds(const std::map<std::string, std::int64_t>& counts,
             const std::pair<const std::string, std::int64_t>& limit) {
  const auto seen = counts.find(limit.first);
  return seen != counts.end() && seen->second > limit.second;
}

std::string causes_of_failure(const run::Outcome& outcome, const scenario::Expect& expect) {
  std::string out;
  for (const auto& limit : expect.at_most) {
    if (exceeds(outcome.counts, limit)) out += "; exceeded" + cause_of_excess(outcome, limit.first);
  }
  // An internal topic has other replicas and settings, so its loss is another failure.
  if (std::ranges::any_of(outcome.explained, [&outcome](const checkers::ExplainedLoss& loss) {
        const auto topic = outcome.topic_names.find(loss.partition.topic);
        return topic != outcome.topic_names.end() && !metadata::is_internal(topic->second);
      }))
    out += "; clients' records lost";
  if (outcome.verdict != run::Verdict::kInconclusive) return out;
  const Impact& impact = outcome.impact;
  return out + "; inconclusive" +
         longest_cause({&impact.unwritable, &impact.unacknowledged, &impact.unreadable,
                        &impact.uncommitted, &impact.offset_commits},
                       [](const Impact::Wait& wait) { return wait.stretches.back().open; });
}

}  // namespace logarium::explore
