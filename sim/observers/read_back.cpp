#include "sim/observers/read_back.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace logarium::run {
namespace {

// The replica whose uncommitted records count: the last leader or, while nobody leads, the one with
// the longest log.
const checkers::ReplicaState* with_tail(const checkers::PartitionState& partition) {
  const checkers::ReplicaState* found = partition.last_leader();
  if (partition.leader) return found;
  for (const NodeId id : partition.replicas) {
    const checkers::ReplicaState* replica = partition.replica(id);
    if (replica != nullptr && (found == nullptr || replica->log_end > found->log_end))
      found = replica;
  }
  return found;
}

std::int64_t lag_from(const checkers::ClusterState& state, PartitionRef ref, Offset from) {
  const checkers::PartitionState* partition = state.find(ref);
  if (partition == nullptr || partition->deleted) return 0;
  from = std::max(from, partition->ghost_start);
  if (state.transactions().active()) from = state.transactions().next_visible(*partition, from);
  return std::max<std::int64_t>(partition->ghost_end - from, 0);
}

// The records that were removed beyond the offset of a group which has given the partition up.
// Nobody has skipped them, so they remain its lag.
std::int64_t removed_after_use(const checkers::ClusterState& state, const history::History& history,
                               const std::string& group, const checkers::GroupPartition& one) {
  const checkers::PartitionState* partition = state.find(one.ref);
  const Offset committed = one.committed().value_or(Offset(0));
  if (partition == nullptr || partition->deleted || committed >= partition->ghost_start ||
      !history.partitions().contains(one.ref))
    return 0;
  std::optional<Offset> reached;
  for (const auto& [id, reading] : history.partitions().at(one.ref).readings) {
    const history::Reader& reader = history.readers()[id];
    if (reader.group != group) continue;
    if (reading.wanted || !reader.joins) return 0;
    reached = std::max(reached.value_or(committed), reading.reached);
  }
  if (!reached) return 0;
  Offset from = *reached;
  if (state.transactions().active()) from = state.transactions().next_visible(*partition, from);
  return std::max<std::int64_t>(partition->ghost_start - from, 0);
}

Offset last_offset_of(const checkers::GroupState& group, const checkers::GroupPartition& one,
                      const GroupCosts& costs) {
  if (const std::optional<Offset> committed = one.committed()) return *committed;
  const bool empty =
      group.state == note::GroupState::kDead || group.state == note::GroupState::kEmpty;
  if (!empty || !costs.groups().contains(group.ref)) return Offset(0);
  const auto& known = costs.groups().at(group.ref).partitions;
  return known.contains(one.ref) ? known.at(one.ref).deleted.value_or(Offset(0)) : Offset(0);
}

// Whether a tool has deleted the offset of a topic that the group's members have unsubscribed from.
bool is_retired(const history::History& history, const std::string& group,
                const checkers::GroupPartition& one) {
  if (!one.deleted || one.committed() || !history.partitions().contains(one.ref)) return false;
  bool unsubscribed = false;
  for (const auto& [id, reading] : history.partitions().at(one.ref).readings) {
    if (history.readers()[id].group != group) continue;
    if (!reading.unsubscribed) return false;
    unsubscribed = true;
  }
  return unsubscribed;
}

}  // namespace

Offset end_of_copies(const checkers::PartitionState& partition) {
  if (partition.lost_before_deletion) return partition.lost_before_deletion->from;
  if (partition.leader || partition.deleted) return partition.ghost_end;
  Offset end = partition.ghost_start;
  for (const checkers::ReplicaState& replica : partition.states)
    end = std::max(end, replica.log_end);
  return end;
}

std::vector<checkers::LogEntry> tail_of(const checkers::PartitionState& partition) {
  std::vector<checkers::LogEntry> out;
  if (const checkers::ReplicaState* leader = with_tail(partition)) {
    const checkers::LogEntries& own = leader->entries;
    for (std::size_t i = checkers::entries_below(own, partition.ghost_end); i < own.size(); ++i)
      out.push_back(own[i]);
  }
  return out;
}

history::Log read_back(const checkers::ClusterState& state, const ClientFeed& feed,
                       PartitionRef ref, const SplitBatch& split) {
  using Kind = history::Stored::Kind;
  history::Log log;
  const checkers::PartitionState* partition = state.find(ref);
  if (partition == nullptr) return log;
  log.start = partition->ghost_start;
  log.compacted_below = partition->compacted_below;
  for (const auto& [from, next] : partition->compacted.kept_below(log.compacted_below))
    log.kept.push_back({{}, from, next});
  std::set<history::WriterId> keyless;
  if (log.compacted_below > Offset(0)) keyless = feed.keyless_writers();
  const auto add = [&](const checkers::LogEntry& entry, Kind kind,
                       std::vector<history::Stored>& to) {
    history::Stored whole{{entry.leader_epoch, entry.base, entry.next}, entry.content, kind};
    if (split && split(*partition, entry, whole, to)) return;
    // A follower that became the leader knows no producer of what it copied.
    const checkers::ContentNumber sent = entry.sent == checkers::kNoContent
                                             ? state.sends().number_of(ref, entry.content)
                                             : entry.sent;
    if (sent == checkers::kNoContent) return;  // a marker
    const checkers::SentBatch batch = state.sends().at(ref, sent);
    whole.writer = feed.writer_of(batch.producer);
    whole.keyless = whole.writer && keyless.contains(*whole.writer);
    whole.process = static_cast<std::uint32_t>(batch.life.value());
    whole.order = batch.order;
    std::uint64_t part = entry.content;
    while (const auto from = state.sends().whole_of(part)) part = log.wholes[part] = *from;
    to.push_back(whole);
  };
  const checkers::TransactionLedger& ledger = state.transactions();
  log.stored.reserve(partition->ghost.size());
  const Offset held = end_of_copies(*partition);
  for (const checkers::LogEntry& entry : partition->ghost) {
    if (entry.base >= held) {
      add(entry, Kind::kTruncated, log.dropped);
      continue;
    }
    using note::TransactionOutcome;
    const TransactionOutcome outcome = ledger.active() ? ledger.outcome_at(*partition, entry.base)
                                                       : TransactionOutcome::kCommitted;
    add(entry,
        outcome == TransactionOutcome::kCommitted ? Kind::kVisible
        : outcome == TransactionOutcome::kAborted ? Kind::kAborted
                                                  : Kind::kUndecided,
        log.stored);
  }
  for (const checkers::LogEntry& entry : tail_of(*partition))
    add(entry, Kind::kUndecided, log.stored);
  for (const checkers::GhostCut& cut : partition->cuts) {
    const std::size_t first = log.dropped.size();
    for (const checkers::LogEntry& entry : cut.lost) {
      add(entry, entry.next <= cut.from ? Kind::kVisible : Kind::kTruncated, log.dropped);
    }
    for (history::Stored& one : std::span(log.dropped).subspan(first)) one.dropped = cut.time;
  }
  return log;
}

std::int64_t lag_in(const checkers::ClusterState& state,
                    const checkers::GroupPartition& committed) {
  return lag_from(state, committed.ref, committed.committed().value_or(Offset(0)));
}

std::map<PartitionRef, std::int64_t> lags_of(const checkers::ClusterState& state,
                                             const history::History& history,
                                             const GroupCosts& costs, const std::string& group) {
  std::map<PartitionRef, std::int64_t> out;
  const GroupRef named = group_ref(group);
  for (const checkers::GroupState& known : state.groups().all()) {
    if (!group.empty() && known.ref != named) continue;
    for (const checkers::GroupPartition& one : known.partitions) {
      if (is_retired(history, known.name, one)) continue;
      out[one.ref] += lag_from(state, one.ref, last_offset_of(known, one, costs)) +
                      removed_after_use(state, history, known.name, one);
    }
  }
  // A client.id may also read topics that have nothing to do with its group.
  std::set<std::pair<std::string, std::string>> committed;  // groups and topics
  for (const history::Reader& reader : history.readers()) {
    for (const auto& of : reader.commit_topics) {
      if (group.empty() || of.first == group) committed.insert(of);
    }
  }
  std::set<std::pair<std::string, std::string>> wanted = committed;
  for (const auto& [id, topics] : history.subscriptions()) {
    if (!group.empty() && history.readers()[id].group != group) continue;
    for (const std::string& topic : topics) wanted.emplace(history.readers()[id].group, topic);
  }
  for (const auto& of : wanted) {
    const auto reads = [&](const auto& one) {
      const history::Reader& reader = history.readers()[one.first];
      return (reader.group.empty() ? reader.resumed : reader.group) == of.first &&
             (reader.joins ? one.second.wanted : committed.contains(of));
    };
    const checkers::GroupState* known = state.groups().find(group_ref(of.first));
    for (const PartitionRef ref : history.partitions_of(of.second)) {
      if (known != nullptr && known->find(ref) != nullptr) continue;
      // An assignment names its partition, so it outlasts the topic's re-creation.
      std::optional<PartitionRef> had = ref;
      const auto has = [&](const auto& one) {
        return reads(one) && (had == ref || !history.readers()[one.first].joins);
      };
      while (had && std::ranges::none_of(history.partitions().at(*had).readings, has))
        had = history.partitions().at(*had).predecessor;
      if (had) out[ref] += lag_from(state, ref, Offset(0));
    }
  }
  return out;
}

}  // namespace logarium::run
