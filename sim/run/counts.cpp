#include "sim/run/counts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <vector>

#include "engine/base/note_cluster.hpp"
#include "engine/base/note_group.hpp"
#include "engine/base/note_set.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/txn/records.hpp"
#include "sim/checkers/group_judgement.hpp"
#include "sim/run/skipped.hpp"
#include "sim/run/transactions.hpp"
#include "sim/workload/application.hpp"
#include "sim/workload/group_history.hpp"
#include "sim/workload/history.hpp"

namespace logarium::run {
namespace {

// Counters of an application's uids are dense, so a bit for each suffices.
constexpr std::uint64_t kCounterMax = 1ULL << 30;

using UidSet = std::vector<std::vector<bool>>;  // by application and counter

// False when it was marked before (or its counter is beyond all reason).
bool mark(UidSet& seen, workload::Uid uid) {
  const std::size_t application = workload::application_of(uid);
  const std::uint64_t counter = workload::counter_of(uid);
  if (counter > kCounterMax) return true;
  if (application >= seen.size()) seen.resize(application + 1);
  std::vector<bool>& bits = seen[application];
  if (counter >= bits.size()) bits.resize(2 * counter + 64);
  const bool is_new = !bits[counter];
  bits[counter] = true;
  return is_new;
}

bool is_marked(const UidSet& seen, workload::Uid uid) {
  const std::size_t application = workload::application_of(uid);
  const std::uint64_t counter = workload::counter_of(uid);
  return application < seen.size() && counter < seen[application].size() &&
         seen[application][counter];
}

// Records that one reader, or the members of one group between them, read more than once in a
// partition. One that was read in a topic and, after that was deleted, in the next one of its name
// is in both, and in each once.
std::int64_t duplicates_in(const std::vector<const workload::History*>& readers) {
  UidSet seen;
  bool any = false;
  for (const workload::History* history : readers) {
    for (const workload::Uid uid : history->uids()) any = !mark(seen, uid) || any;
  }
  if (!any) return 0;
  std::int64_t found = 0;
  std::map<PartitionRef, UidSet> by_partition;
  for (const workload::History* history : readers) {
    for (const workload::PollOp& poll : history->polls()) {
      UidSet& read = by_partition[history->partitions()[poll.partition]];
      for (std::uint32_t i = 0; i < poll.records; ++i) {
        if (!mark(read, history->uids()[poll.first_uid + i])) ++found;
      }
    }
  }
  return found;
}

// Records that members of a group were given, whose process ended while it worked on them, and that
// no other member was given: the group had committed past them.
std::int64_t never_processed_in(const std::vector<const workload::Application*>& members) {
  std::map<PartitionRef, UidSet> done;
  const auto each = [&members](const auto& take) {
    for (const workload::Application* member : members) {
      const workload::History& history = *member->history();
      const auto& abandoned = member->group_history()->abandoned();
      for (const workload::PollOp& poll : history.polls()) {
        const bool unfinished =
            std::find(abandoned.begin(), abandoned.end(), poll.poll) != abandoned.end();
        for (std::uint32_t i = 0; i < poll.records; ++i) {
          take(history.partitions()[poll.partition], history.uids()[poll.first_uid + i],
               unfinished);
        }
      }
    }
  };
  const bool any = std::any_of(members.begin(), members.end(), [](const auto* member) {
    return !member->group_history()->abandoned().empty();
  });
  if (!any) return 0;
  each([&done](PartitionRef ref, workload::Uid uid, bool unfinished) {
    if (!unfinished) mark(done[ref], uid);
  });
  std::int64_t found = 0;
  each([&](PartitionRef ref, workload::Uid uid, bool unfinished) {
    if (unfinished && mark(done[ref], uid)) ++found;
  });
  return found;
}

std::int64_t never_processed_by_groups(const Run& run) {
  std::map<std::string, std::vector<const workload::Application*>> groups;
  for (const auto& [client, index] : run.driver().roster().client_of) {
    const workload::Application* application = run.world().application(client);
    if (application == nullptr || application->group_history() == nullptr) continue;
    // A copier may have done a part of its poll: what it leaves out is counted by its outputs.
    if (application->copy_history() != nullptr) continue;
    groups[run.plan().model.clients[index].group].push_back(application);
  }
  std::int64_t found = 0;
  for (const auto& [group, members] : groups) found += never_processed_in(members);
  return found;
}

std::int64_t skipped_by_groups(const Run& run) {
  const checkers::ClusterState& state = run.suite().state();
  std::int64_t found = 0;
  for (const auto& [name, members] : run.driver().roster().members) {
    const checkers::GroupState* group = state.groups().find(group_ref(name));
    if (group == nullptr) continue;
    std::map<PartitionRef, OffsetRanges> got;
    for (const world::NodeIndex member : members) {
      const workload::History& history = *history_of(run, member);
      for (const workload::PollOp& poll : history.polls()) {
        got[history.partitions()[poll.partition]].add(poll.from, poll.next);
      }
    }
    for (const checkers::GroupPartition& partition : group->partitions) {
      found += skipped_by(state, partition, got[partition.ref]).records;
    }
  }
  return found;
}

std::int64_t lag_of_groups(const checkers::ClusterState& state) {
  std::int64_t lag = 0;
  for (const checkers::GroupState& group : state.groups().all()) {
    for (const checkers::GroupPartition& one : group.partitions) lag += lag_in(state, one);
  }
  return lag;
}

// Of the partitions that keep groups.
std::int64_t coordinator_changes(const checkers::ClusterState& state) {
  std::set<PartitionRef> counted;
  std::int64_t changes = 0;
  for (const checkers::GroupState& group : state.groups().all()) {
    const checkers::PartitionState* home = checkers::home_of(state, group);
    if (home != nullptr && counted.insert(home->ref).second) changes += home->leader_changes;
  }
  return changes;
}

// Records of which their producers cannot know whether they are stored, beside those of acks=0.
std::int64_t unknown_sends(const Run& run) {
  std::int64_t found = 0;
  for (const world::NodeIndex client : run.driver().roster().clients) {
    const workload::History* history = history_of(run, client);
    if (history != nullptr) found += static_cast<std::int64_t>(history->unknown());
  }
  const auto unanswered = static_cast<std::int64_t>(run.suite().state().counts().unanswered);
  return std::max<std::int64_t>(0, found - unanswered);
}

// What consumers read that started at `from` or later.
UidSet read_since(const Run& run, Duration from) {
  UidSet read;
  for (const auto& [node, index] : run.driver().roster().client_of) {
    const scenario::Client& client = run.plan().model.clients[index];
    if (client.kind != scenario::ClientKind::kConsumer) continue;
    if (client.start.duration() < from) continue;
    const workload::History* history = history_of(run, node);
    if (history == nullptr) continue;
    for (const workload::Uid uid : history->uids()) mark(read, uid);
  }
  return read;
}

// Whether the topic was deleted: what it held is neither lost nor to be read.
bool was_deleted(const Run& run, PartitionRef ref) {
  const checkers::PartitionState* partition = run.suite().state().find(ref);
  return partition != nullptr && partition->deleted;
}

// Whether retention or DeleteRecords has removed what was acknowledged there.
bool was_removed(const Run& run, PartitionRef ref, Offset offset) {
  const checkers::PartitionState* partition = run.suite().state().find(ref);
  return partition != nullptr &&
         (offset < partition->ghost_start || offset < partition->compacted_below);
}

// Whether the record is of a transaction that its application does not know to have committed.
bool is_uncommitted(const Run& run, world::NodeIndex client, workload::Uid uid) {
  const auto* made = run.world().application(client)->transaction_history();
  const workload::TransactionOp* op = made == nullptr ? nullptr : made->find(uid);
  return op != nullptr && op->learned != note::TransactionOutcome::kCommitted;
}

// Changes of the partitions of internal topics, which no client writes to: 50 of one topic follow
// every broker.
struct InternalChanges {
  std::uint64_t leaders = 0, isrs = 0;
};
InternalChanges internal_changes(const Run& run) {
  InternalChanges out;
  const auto offsets = run.driver().watch().topic_id(std::string(group::kOffsetsTopic));
  const auto transactions = run.driver().watch().topic_id(std::string(txn::kStateTopic));
  for (const checkers::PartitionState& partition : run.suite().state().partitions()) {
    if (partition.ref.topic != offsets && partition.ref.topic != transactions) continue;
    out.leaders += partition.leader_changes;
    out.isrs += partition.isr_changes;
  }
  return out;
}

// What rebalances cost all groups together.
struct GroupSums {
  Duration partition_time, any_time;
  std::int64_t moved = 0;
  std::int64_t lag = 0;  // the greatest of all
};
GroupSums group_sums(const Run& run) {
  GroupSums out;
  const Instant now = run.world().now();
  for (const auto& [ref, group] : run.group_costs().groups()) {
    out.partition_time = out.partition_time + group.partition_time_at(now);
    out.any_time = out.any_time + group.any_time_at(now);
    out.moved += group.moved();
    out.lag = std::max(out.lag, GroupCosts::greatest_lag(group, run.suite().state()).records);
  }
  return out;
}

// Rounded up: 0 means that there was none.
std::int64_t whole_seconds(Duration time) {
  constexpr std::int64_t kSecond = seconds(1).ns;
  return time.ns / kSecond + (time.ns % kSecond > 0 ? 1 : 0);
}

using Partitions = std::vector<AvailabilityReport::Partition>;
Duration sum_of(const Partitions& partitions) {
  Duration sum;
  for (const AvailabilityReport::Partition& one : partitions) sum = sum + one.total;
  return sum;
}
Duration worst_of(const Partitions& partitions) {
  return partitions.empty() ? Duration{} : partitions.front().total;
}
void add_availability(std::map<std::string, std::int64_t>& out, const AvailabilityReport& of) {
  out["seconds without writes"] = whole_seconds(worst_of(of.unwritable));
  out["partition-seconds without writes"] = whole_seconds(sum_of(of.unwritable));
  out["seconds without reads"] = whole_seconds(worst_of(of.unreadable));
  out["partition-seconds without reads"] = whole_seconds(sum_of(of.unreadable));
  out["seconds without commits"] =
      of.uncommitted.empty() ? 0 : whole_seconds(of.uncommitted.front().total);
  out["longest unread"] = of.longest_unread.whole_ms();
  out["median write latency"] = of.writes.median.whole_ms();
  out["p99 write latency"] = of.writes.most.whole_ms();
  out["longest write latency"] = of.writes.longest.whole_ms();
  out["median end-to-end latency"] = of.end_to_end.median.whole_ms();
  out["p99 end-to-end latency"] = of.end_to_end.most.whole_ms();
  out["longest end-to-end latency"] = of.end_to_end.longest.whole_ms();
}

// The same for each topic by itself.
void add_topics(std::map<std::string, std::int64_t>& out, const Run& run,
                const AvailabilityReport& of) {
  const std::vector<scenario::Topic>& topics = run.plan().model.topics;
  const auto add = [&out](const Partitions& all, const std::string& topic, std::string_view what) {
    Partitions own;
    for (const AvailabilityReport::Partition& one : all) {
      if (one.topic == topic) own.push_back(one);
    }
    const std::string name = fmt::format("seconds without {} in {}", what, topic);
    out[name] = whole_seconds(worst_of(own));
    out["partition-" + name] = whole_seconds(sum_of(own));
  };
  for (const scenario::Topic& topic : topics) {
    add(of.unwritable, topic.name, "writes");
    add(of.unreadable, topic.name, "reads");
  }
}

// From the heal until the members of all groups had read everything.
std::int64_t lag_drain_ms(const Run& run) {
  const std::optional<Instant> healed = run.driver().healed_at();
  if (!healed) return 0;
  return (std::max(*healed, run.rest().lagging_until()) - *healed).whole_ms();
}

}  // namespace

void add_of_topics(std::map<std::string, std::int64_t>& out, const Run& run, std::string_view count,
                   const std::map<Uuid, std::int64_t>& by_topic) {
  const auto of = [&](const std::string& topic) -> std::int64_t& {
    return out[fmt::format("{} in {}", count, topic)];
  };
  for (const scenario::Topic& topic : run.plan().model.topics) of(topic.name) = 0;
  for (const scenario::Fault& fault : run.plan().model.faults) {
    if (!fault.action.topic.empty()) of(fault.action.topic) = 0;
  }
  // A topic that was made anew has several ids.
  const std::map<Uuid, std::string> names = run.driver().watch().names();
  for (const auto& [id, records] : by_topic) {
    if (const auto name = names.find(id); name != names.end()) of(name->second) += records;
  }
}

const workload::History* history_of(const Run& run, world::NodeIndex client) {
  const workload::Application* application = run.world().application(client);
  return application ? application->history() : nullptr;
}

SendFates fates_of(const Run& run) {
  SendFates out;
  const UidSet read = read_since(run, run.plan().chaos);
  std::optional<UidSet> read_ever;  // asked for when a record has failed
  for (const world::NodeIndex client : run.driver().roster().clients) {
    const workload::History* history = history_of(run, client);
    if (history == nullptr) continue;
    std::vector<bool> deleted;  // by the history's partitions
    for (const PartitionRef ref : history->partitions()) deleted.push_back(was_deleted(run, ref));
    const bool any_deleted = std::find(deleted.begin(), deleted.end(), true) != deleted.end();
    const bool all_acked = history->failed() + history->unknown() == 0;
    if (all_acked && read.empty() && !any_deleted) continue;
    for (const workload::SendOp& send : history->sends()) {
      if (send.outcome != workload::SendOutcome::kAcked) {
        if (send.error == 0) continue;
        ++out.failed[send.error];
        if (!read_ever) read_ever = read_since(run, Duration{});
        if (!is_marked(*read_ever, send.uid)) continue;
        ++out.failed_and_read;
        if (send.partition == workload::SendOp::kNoPartition) continue;
        ++out.failed_and_read_in[history->partitions()[send.partition].topic];
      } else if (send.partition != workload::SendOp::kNoPartition && deleted[send.partition]) {
        ++out.deleted;
      } else if (read.empty()) {
        continue;
      } else if (is_marked(read, send.uid)) {
        ++out.read_back;
      } else if (is_uncommitted(run, client, send.uid)) {
        ++out.uncommitted;
      } else if (!send.offset) {
        ++out.forgotten;
      } else if (was_removed(run, history->partitions()[send.partition], *send.offset)) {
        ++out.removed;
      }
    }
  }
  return out;
}

Repeats repeats_of(const Run& run) {
  Repeats out;
  std::map<std::string, std::vector<const workload::History*>> groups;
  for (const auto& [client, index] : run.driver().roster().client_of) {
    const workload::History* history = history_of(run, client);
    if (history == nullptr || makes_transfers(run.world(), client)) continue;
    const std::string& group = run.plan().model.clients[index].group;
    if (group.empty()) {
      out.alone += duplicates_in({history});
    } else {
      groups[group].push_back(history);
    }
  }
  for (const auto& [group, members] : groups) out.by_group[group] = duplicates_in(members);
  return out;
}

std::map<std::string, std::int64_t> counts_of(const Run& run, const SendFates& fates,
                                              const Repeats& repeats,
                                              const AvailabilityReport& availability) {
  const auto number = [](std::uint64_t n) { return static_cast<std::int64_t>(n); };
  const checkers::Counts& seen = run.suite().state().counts();
  const world::FaultCounts& faults = run.world().fault_counts();
  const InternalChanges internal = internal_changes(run);
  const GroupSums groups = group_sums(run);
  std::int64_t duplicates = repeats.alone;
  for (const auto& [group, records] : repeats.by_group) duplicates += records;
  std::int64_t failed = 0;
  for (const auto& [error, records] : fates.failed) failed += records;
  const std::uint64_t controllers = run.driver().notes_seen(note_index<note::ControllerActive>());
  std::map<std::string, std::int64_t> out{
      {"acked", number(seen.acked)},
      {"acked read back", fates.read_back},
      {"acked in deleted topics", fates.deleted},
      {"sent with acks=0", number(seen.unanswered)},
      {"failed", failed},
      {"failed and read", fates.failed_and_read},
      {"consumed", number(seen.consumed)},
      {"leader changes", number(seen.leader_changes - internal.leaders)},
      {"isr changes", number(seen.isr_changes - internal.isrs)},
      {"faults", number(run.driver().faults_applied())},
      {"rebalances", number(run.driver().notes_seen(note_index<note::RebalanceCompleted>()))},
      {"longest rebalance", run.driver().longest_rebalance(run.world().now()).whole_ms()},
      {"lag drain time", lag_drain_ms(run)},
      {"partition-seconds without owner", whole_seconds(groups.partition_time)},
      {"time without owner", groups.any_time.whole_ms()},
      {"partitions moved", groups.moved},
      {"greatest lag", groups.lag},
      {"duplicates", duplicates},
      {"never processed", never_processed_by_groups(run)},
      {"unknown", unknown_sends(run)},
      {"skipped", skipped_by_groups(run)},
      {"lag", lag_of_groups(run.suite().state())},
      {"coordinator changes", coordinator_changes(run.suite().state())},
      {"elections", number(seen.elections)},
      {"unclean elections", number(seen.unclean_elections)},
      {"controller changes", controllers == 0 ? 0 : number(controllers - 1)},
      {"missed deletions", run.suite().findings().missed_deletions()},
      {"truncations", number(seen.truncations)},
      {"records truncated", number(seen.records_truncated)},
      {"bytes lost", faults.bytes_lost},
      {"votes refused", number(seen.votes_refused)},
      {"throttled responses", number(run.hindrances().throttled())},
      {"messages", number(run.world().counters().messages)},
      {"events", number(run.world().events())},
  };
  add_availability(out, availability);
  add_transaction_counts(out, run);
  add_topics(out, run, availability);
  add_of_topics(out, run, "failed and read", fates.failed_and_read_in);
  for (std::size_t i = 0; i < world::kFaultKinds; ++i) {
    const auto kind = static_cast<world::FaultKind>(i);
    out.emplace(world::fault_name(kind), number(faults.of(kind)));
  }
  // Without bytes on the wire only what a limited bandwidth asked for was measured.
  if (run.world().options().wire != nullptr) {
    out["message bytes"] = number(run.world().counters().message_bytes);
  }
  return out;
}

std::map<std::string, std::uint64_t> fault_effects_of(const Run& run) {
  std::map<std::string, std::uint64_t> out;
  for (std::size_t i = 0; i < world::kFaultKinds; ++i) {
    const auto kind = static_cast<world::FaultKind>(i);
    const std::uint64_t effects = run.world().fault_counts().of(kind);
    if (effects > 0) out.emplace(world::fault_name(kind), effects);
  }
  return out;
}

}  // namespace logarium::run
