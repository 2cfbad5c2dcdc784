#include "sim/judge/uncounted.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/printable.hpp"
#include "engine/base/time_text.hpp"
#include "sim/judge/counts.hpp"
#include "sim/run/run.hpp"
#include "sim/workload/transactional_producer.hpp"

namespace logarium::run {
namespace {

// Whether more than a rebalance kept the group from the partition before that time.
bool was_held_up(const Run& run, const CauseLog::Party& party, const history::Reading& reading,
                 Instant until) {
  Duration sum;
  for (const history::Reading::Stall& stall : reading.stalls) {
    if (stall.period.from >= until) break;
    for (const auto& [from, to, cause] :
         run.causes().phases(party, {stall.period.from, std::min(stall.period.to, until)})) {
      const Why why = cause.why;
      if (row_of(why).time == WhyRow::Time::kHides && why != Why::kUnknown &&
          why != Why::kUnassigned && why != Why::kSlowMember)
        sum = sum + (to - from);
    }
  }
  return sum > history::kStall;
}

// When the reader first had the partition, or should have, and the end of the log at that time.
std::pair<Instant, Offset> first_assignment(const Run& run, history::ReaderId id,
                                            const history::Reading& reading, PartitionRef ref) {
  const history::Reader& reader = run.history().readers()[id];
  if (!reader.joins) return {reading.wanted_at, reading.end_when_wanted};
  const auto& groups = run.group_costs().groups();
  const auto group = groups.find(group_ref(reader.group));
  if (group == groups.end() || !group->second.partitions.contains(ref)) return {kNever, Offset(0)};
  const GroupCosts::Partition& own = group->second.partitions.at(ref);
  if (was_held_up(run, {CauseLog::Party::Kind::kReader, id, ref}, reading, own.first_assignment))
    return {reading.wanted_at, reading.end_when_wanted};
  return {own.first_assignment, own.end_at_first_assignment};
}

}  // namespace

void add_late_positions(const Run& run, Evidence& evidence) {
  if (run.driver().faults_applied() == 0) return;
  struct Passed {
    std::int64_t records = 0;
    Duration longest;
  };
  std::map<std::pair<history::ReaderId, std::string>, Passed> by_topic;
  for (const auto& [ref, partition] : run.history().partitions()) {
    if (!evidence.covers(partition.topic) || run.suite().state().is_fuzzed(partition.topic))
      continue;
    for (const auto& [id, reading] : partition.readings) {
      const auto [since, end] = first_assignment(run, id, reading, ref);
      if (reading.first_position_by != history::Skip::kNoCommittedOffset ||
          since >= reading.positioned_at)
        continue;
      const Duration wait = reading.positioned_at - since;
      const std::int64_t records = reading.start.value_or(end) - end;
      if (wait <= history::kStall || records <= 0) continue;
      Passed& passed = by_topic[{id, partition.topic}];
      passed = {passed.records + records * run.plan().model.sample, std::max(passed.longest, wait)};
    }
  }
  for (const auto& [of, passed] : by_topic) {
    const history::Reader& reader = run.history().readers()[of.first];
    evidence.uncounted.push_back(
        {"skipped", of.second, reader.group, reader.clients, passed.records});
    evidence.remarks.push_back(printable(fmt::format(
        "{}{} got its first position in {} up to {} s late, and passed {} "
        "written meanwhile (auto.offset.reset); \"skipped\" leaves that out",
        reader.joins ? "group " : "", reader.name, of.second, in_seconds(passed.longest, 1),
        passed.records == 1 ? "1 record" : fmt::format("{} records", passed.records))));
  }
}

std::optional<std::int64_t> Counter::uncounted(const scenario::CountName& name) const {
  const auto is_meant = [&](history::ClientId client) { return has_client(name, client); };
  std::int64_t records = 0;
  for (const Evidence::Uncounted& one : evidence_.uncounted) {
    if (one.count != name.count->name || !has_topic(name, one.topic) ||
        (one.only_by_topic && name.topic.empty()))
      continue;
    if (name.group.empty() ? std::ranges::none_of(one.clients, is_meant) : name.group != one.group)
      continue;
    if (!one.records) return std::nullopt;
    records += *one.records;
  }
  return records;
}

void add_held_records(const Run& run, Evidence& evidence) {
  std::pair<Duration, NodeIndex> longest;
  std::vector<NodeIndex> fenced, behind;
  std::int64_t unsent = 0;
  for (history::WriterId id = 0; id < run.history().writers().size(); ++id) {
    const history::Writer& writer = run.history().writers()[id];
    const NodeIndex node(writer.client);
    const auto* own =
        dynamic_cast<const workload::TransactionalProducer*>(run.world().application(node));
    if (own == nullptr) continue;
    if (own->stays_fenced()) fenced.push_back(node);
    const auto backlog = own->backlog(run.world().clock(node).monotonic);
    if (backlog.longest <= history::kStall) continue;
    evidence.doubtful_latencies[id] = backlog.longest;
    longest = std::max(longest, {backlog.longest, node});
    if (backlog.unsent == 0) continue;
    behind.push_back(node);
    unsent += backlog.unsent;
    for (const std::string_view count : {"failed", "unknown"})
      evidence.uncounted.push_back({count, writer.topic, "", {writer.client}, backlog.unsent});
  }
  const auto names = [&run](const std::vector<NodeIndex>& all) {
    return run.world().name(all.front()) +
           (all.size() == 1 ? "" : fmt::format(" and {} more", all.size() - 1));
  };
  if (longest.first.ns > 0) {
    evidence.remarks.push_back(
        fmt::format("{} held records up to {} s after they were due; latencies count from the send",
                    run.world().name(longest.second), in_seconds(longest.first, 1)));
  }
  if (unsent > 0) {
    evidence.remarks.push_back(fmt::format(
        "{} never sent {} records that were due; no count has them", names(behind), unsent));
  }
  if (!fenced.empty())
    evidence.remarks.push_back(names(fenced) +
                               " did not send all records, because of being fenced");
}

}  // namespace logarium::run
