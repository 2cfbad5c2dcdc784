// Counter: by how much a count may be higher than what was observed.

#include <algorithm>

#include "sim/impact/wait_sums.hpp"
#include "sim/judge/counts.hpp"

namespace logarium::run {

using scenario::Count;

// A group whose clients never found their coordinator may have wanted any record.
std::int64_t Counter::unclaimed_records(const Filter& filter) const {
  const std::vector<history::Reader>& readers = run_.history().readers();
  const bool any = std::any_of(evidence_.doubtful_reads.begin(), evidence_.doubtful_reads.end(),
                               [&](const auto& search) {
                                 const auto is_it = [&search](const history::Reader& one) {
                                   return one.group == search.first;
                                 };
                                 return (filter.group.empty() || filter.group == search.first) &&
                                        std::none_of(readers.begin(), readers.end(), is_it);
                               });
  std::int64_t records = 0;
  for (const auto& [ref, partition] : run_.history().partitions()) {
    if (any && !partition.deleted && has_topic(filter, partition.topic))
      records += partition.end.value();
  }
  return records;
}

// A simulated producer holds its records while a call of its transaction waits.
Duration Counter::doubt_of_held_records(const scenario::CountName& name) const {
  if (evidence_.real_clients) return {};
  std::map<std::string, Duration> by_topic;
  for (const auto& [id, longest] : evidence_.doubtful_latencies) {
    const history::Writer& writer = run_.history().writers()[id];
    if (has_topic(name, writer.topic) && has_client(name, writer.client))
      by_topic[writer.topic] = std::max(by_topic[writer.topic], time_in_calls(writer));
  }
  WaitSum sum;
  for (const auto& [topic, held] : by_topic) {
    const std::size_t partitions = run_.history().destinations_of(topic).size();
    for (std::size_t i = std::max<std::size_t>(partitions, 1); i > 0; --i) sum.add(held);
  }
  return name.count->name.starts_with("partition-") ? sum.all : sum.worst;
}

// For how long its transactions waited while none of its records did.
Duration Counter::time_in_calls(const history::Writer& writer) const {
  std::vector<history::Period> periods;
  const auto add_waits_of = [&](const std::vector<Impact::Wait>& waits) {
    for (const Impact::Wait& wait : waits) {
      for (const Impact::Stretch& one : wait.stretches) {
        if (one.client.value_or(wait.id) == writer.client) periods.push_back({one.from, one.to});
      }
    }
    return history::time_covered(periods);
  };
  const Duration counted = add_waits_of(outcome_.impact.unacknowledged);
  const Duration more = add_waits_of(outcome_.impact.uncommitted) - counted;
  return more > history::kStall ? more : Duration{};
}

// A deleted partition gets no marker for the transactions that were open in it.
std::int64_t Counter::doubt_of_aborts(const scenario::CountName& name) const {
  std::int64_t records = 0;
  for (const Records::Producer& one : outcome_.records.producers) {
    if (has_topic(name, one.sent.topic) && has_client(name, one.sent.client))
      records += one.stored.undecided;
  }
  return records > 0 && any_transactional(name) ? records : 0;
}

// A producer with acks=0 does not wait, even if nothing that it sends is stored.
Duration Counter::doubt_of_writes(const scenario::CountName& name) const {
  WaitSum in_vain;
  for (const auto& [ref, partition] : run_.history().partitions()) {
    Duration sum;
    for (const history::Period& period : partition.unstored.periods(run_.world().now()))
      sum = sum + period.length();
    if (sum.ns > 0 && has_topic(name, partition.topic) && touches(name, partition.topic))
      in_vain.add(sum);
  }
  for (const auto& [topic, wait] : evidence_.doubtful_waits) {
    if (!has_topic(name, topic) || !touches(name, topic)) continue;
    // A topic that never existed counts as one partition.
    const std::size_t partitions = run_.history().destinations_of(topic).size();
    for (std::size_t i = std::max<std::size_t>(partitions, 1); i > 0; --i) in_vain.add(wait);
  }
  Duration doubt = name.count->name.starts_with("partition-") ? in_vain.all : in_vain.worst;
  const bool of_one_producer = !name.client.empty() || name.count->name == "seconds without acks";
  // Other producers may keep the log growing. Then only the share of its own records tells.
  for (const Records::Producer& one : outcome_.records.producers) {
    if (!of_one_producer || one.stored.unstored == 0 || !has_topic(name, one.sent.topic) ||
        !has_client(name, one.sent.client)) {
      continue;
    }
    const std::int64_t sent = std::max(one.sent.unanswered, one.stored.unstored);
    const Duration share{outcome_.simulated.ns / sent * one.stored.unstored};
    if (share > history::kStall) doubt = std::max(doubt, share);
  }
  return doubt;
}

// The count leaves out partitions without a consumer.
std::int64_t Counter::doubt_of_replication(const scenario::CountName& name) const {
  Duration longest;
  for (const auto& [ref, partition] : run_.history().partitions()) {
    if (partition.readings.empty() && has_topic(name, partition.topic))
      longest = std::max(longest,
                         history::time_covered(partition.unreplicated_periods(run_.world().now())));
  }
  return std::max<std::int64_t>(whole_seconds(longest) - whole_seconds(time_of(name)), 0);
}

Duration Counter::doubt_of_reads(const scenario::CountName& name) const {
  Duration longest;
  for (const auto& [group, wait] : evidence_.doubtful_reads) {
    if (name.group.empty() || name.group == group) longest = std::max(longest, wait);
  }
  const bool of_age = name.count->name == "longest unread";
  // One consumer's doubts about one topic add up.
  std::map<std::pair<history::ClientId, std::string>, Duration> sums;
  for (const auto* list : {&evidence_.unseen_reads, &outcome_.impact.unfetched,
                           of_age ? &evidence_.queued_reads : &evidence_.memberless_reads,
                           of_age ? nullptr : &outcome_.impact.maybe_busy}) {
    if (list == nullptr) continue;
    for (const Impact::UnseenRead& one : *list) {
      const bool in_group = name.group.empty() || one.group.empty() || name.group == one.group;
      if (!in_group || !has_topic(name, one.topic) || !has_client(name, one.client)) continue;
      Duration& sum = sums[{one.client, one.topic}];
      if (!one.overlaps || !of_age) sum = sum + one.time;
      longest = std::max({longest, sum, one.time});
    }
  }
  return longest;
}

Duration Counter::doubt_of_commits(const scenario::CountName& name) const {
  using Kind = history::Committer::Kind;
  const Kind kind = name.count->has(Count::kOfGroups) ? Kind::kOffsets : Kind::kTransactions;
  Duration longest;
  for (const auto& [who, wait] : evidence_.doubtful_commits) {
    const bool in_group = name.group.empty() || name.group == who.key;
    if (who.kind == kind && in_group && has_client(name, who.client))
      longest = std::max(longest, wait);
  }
  if (kind == Kind::kOffsets) return std::max(longest, longest_copier_wait(name));
  for (const auto& [of, who] : run_.history().transactional()) {
    const auto doubt = evidence_.doubtful_waits.find(run_.history().writers()[of.first].topic);
    if (doubt != evidence_.doubtful_waits.end() && has_client(name, who.client))
      longest = std::max(longest, doubt->second);
  }
  return longest;
}

// For how long records may have waited after their reader's subscription lost their topic.
Duration Counter::longest_unsubscribed(const Filter& filter) const {
  Duration longest;
  for (const auto& [ref, partition] : run_.history().partitions()) {
    if (partition.deleted || !has_topic(filter, partition.topic)) continue;
    for (const auto& [id, reading] : partition.readings) {
      if (reading.unsubscribed && reading.next < partition.end)
        longest = std::max(longest, run_.world().now() - *reading.unsubscribed);
    }
  }
  return longest;
}

// Records that were not delivered have no latency. Each may have waited as long as any record.
std::int64_t Counter::doubt_of_delivery(const scenario::CountName& name) const {
  Counts counts = within(name);
  std::int64_t missed = counts["skipped"] + counts["undelivered"];
  for (const Records::Consumer& one : outcome_.records.consumers) {
    if (has_topic(name, one.account.topic)) missed += one.account.deleted;
  }
  if (missed == 0) return 0;
  history::Latencies all = end_to_end_latencies(name);
  all.add(std::max(milliseconds(counts["longest unread"]), longest_unsubscribed(name)),
          static_cast<std::uint32_t>(std::min<std::int64_t>(missed, INT32_MAX)));
  const std::string count(name.count->name);
  const int percent = count.starts_with("median") ? 50 : count.starts_with("p99") ? 99 : 100;
  return std::max<std::int64_t>(all.percentile(percent).whole_ms() - counts[count], 0);
}

std::int64_t Counter::doubt_of_latency(const scenario::CountName& name) const {
  Duration longest;
  for (const auto* doubts : {&evidence_.doubtful_latencies, &evidence_.doubtful_percentiles}) {
    for (const auto& [id, wait] : *doubts) {
      const history::Writer& writer = run_.history().writers()[id];
      if (has_topic(name, writer.topic) && has_client(name, writer.client))
        longest = std::max(longest, wait);
    }
    if (name.count->name.starts_with("longest")) break;
  }
  return longest.whole_ms();
}

std::int64_t Counter::margin_of(const scenario::CountName& name) const {
  if (name.count->name.ends_with("without writes") || name.count->name == "seconds without acks")
    return whole_seconds(doubt_of_writes(name) + doubt_of_held_records(name));
  if (name.count->name == "aborted records") return doubt_of_aborts(name);
  if (name.count->name == "inputs lost" || name.count->name == "inputs doubled")
    return unread_outputs(name);
  if (name.count->name == "not stored") return within(name)[std::string(name.count->doubtful)];
  if (name.count->name.ends_with("commits")) return whole_seconds(doubt_of_commits(name));
  if (name.count->name.ends_with("end-to-end latency"))
    return doubt_of_delivery(name) + doubt_of_latency(name);
  if (name.count->name == "seconds without replication") return doubt_of_replication(name);
  if (name.count->name == "throttled responses")
    return static_cast<std::int64_t>(run_.hindrances().throttled_silently());
  if (name.count->name.ends_with("write latency")) return doubt_of_latency(name);
  if (!evidence_.real_clients) return 0;
  if (name.count->name == "longest unread") return doubt_of_reads(name).whole_ms();
  if (name.count->name.ends_with("without reads")) {
    const Duration longest = doubt_of_reads(name);
    // It may have wanted every partition.
    const bool summed = name.count->name != "seconds without reads";
    return whole_seconds(longest) * (summed ? std::ssize(run_.history().partitions()) : 1);
  }
  if (name.count->name == "unknown") return doubtful_retries(name).unknown;
  if (name.count->name == "lag") return unclaimed_records(name);
  if (name.count->name == "undelivered")
    return unclaimed_records(name) + hidden_misses(name).undelivered;
  if (name.count->name == "skipped") return hidden_misses(name).skipped;
  Counts counts = within(name);
  if (!name.count->doubtful.empty()) return counts[std::string(name.count->doubtful)];
  if (name.count != scenario::find_count("duplicates")) return 0;
  // What an application sends again is no duplicate of this kind, unless `unique` says so.
  std::int64_t margin = 0;
  for (const Records::Producer& one : outcome_.records.producers) {
    if (has_topic(name, one.sent.topic) && touches(name, one.sent.topic)) {
      margin += one.stored.possibly_stored_twice - one.sent.resent;
    }
  }
  for (const auto& [topic, records] : evidence_.uncompared) {
    if (name.narrowed() && has_topic(name, topic) && touches(name, topic)) margin += records;
  }
  return margin;
}

}  // namespace logarium::run
