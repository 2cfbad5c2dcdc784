// WireReads: committed offsets, and which reader they belong to.
#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <type_traits>

#include "engine/base/printable.hpp"
#include "engine/protocol/messages/end_txn.hpp"
#include "engine/protocol/messages/offset_commit.hpp"
#include "engine/protocol/messages/offset_fetch.hpp"
#include "engine/protocol/messages/txn_offset_commit.hpp"
#include "sim/lab/wire_reads.hpp"

namespace logarium::lab {
namespace {

using protocol::as;
using protocol::is;

template <class Request>
std::int32_t generation_in(const Request& request) {
  if constexpr (requires { request.generation_id; }) {
    return request.generation_id;
  } else {
    return request.generation_id_or_member_epoch;
  }
}

// A tool that sets a group's offsets has no generation, and has read nothing.
template <class Request>
bool may_be_tool(const Request& request) {
  return std::is_same_v<Request, protocol::OffsetCommitRequest> && generation_in(request) < 0;
}

// Null if the group has had nothing to do with the partition.
const checkers::GroupPartition* stored_for(const run::Run& run, const std::string& group,
                                           PartitionRef ref) {
  const checkers::GroupState* state = run.suite().state().groups().find(group_ref(group));
  return state == nullptr ? nullptr : state->find(ref);
}

}  // namespace

template <class Topics>
void WireReads::hear_offsets(const Client& client, const std::string& group, const Topics& topics) {
  // Clients ask again for all partitions if one has a pending offset.
  const bool unstable = std::ranges::any_of(topics, [](const auto& topic) {
    return std::ranges::any_of(topic.partitions, [](const auto& one) {
      return one.error_code == protocol::ErrorCode::kUnstableOffsetCommit;
    });
  });
  for (const auto& topic : topics) {
    for (const auto& one : topic.partitions) {
      const auto ref = known(topic.name, id_in(topic), one.partition_index);
      if (!ref) continue;
      Hint& hint = hints_[{client.node, *ref}];
      hint.unstable = unstable;
      if (one.error_code != protocol::ErrorCode::kNone) continue;
      interrupted_.erase({client.node, *ref});
      doubts_.start_known(client.node, *ref);
      hint.committed = Offset(one.committed_offset);
      hint.group = group;
      confirm(group, *ref, *hint.committed);
    }
  }
}

bool WireReads::was_unstable(NodeIndex client, PartitionRef ref) const {
  const auto hint = hints_.find({client, ref});
  return hint != hints_.end() && hint->second.unstable;
}

// Whether another client's commit may be for a consumer that is not known to work for the group.
// An application that commits through an admin client follows its reads; a tool need not.
bool WireReads::may_commit_for(const Commit& commit, NodeIndex client,
                               const history::Reading& reading) {
  return !commit.maybe_tool || sought_groups_[client].contains(commit.group) ||
         (reading.start && *reading.start < commit.offset && commit.offset <= reading.reached);
}

// A commit without a generation comes from a consumer that uses assign(), from its transactional
// producer, or from a tool.
history::ReaderId WireReads::committer(const Commit& commit) {
  const std::string& group = commit.group;
  const PartitionRef ref = commit.partition;
  const history::ReaderId of_group = reader_of_group(group);
  if (commit.by_member || has_live_member(group) || run_.driver().roster().members.contains(group))
    return of_group;
  // The best candidate reads now, is the client itself, is known for the group, has looked for its
  // coordinator or at least for no other, and came furthest.
  using Rank = std::tuple<bool, bool, bool, bool, bool, Offset>;
  std::optional<std::pair<Rank, history::ReaderId>> best;
  for (const auto& [id, reading] : history().partitions().at(ref).readings) {
    const history::Reader& reader = history().readers()[id];
    if (reader.clients.empty()) continue;
    const NodeIndex node(reader.clients.front());
    const bool assigns = !reader.joins && alone_.contains(node);
    const bool own = assigns && node == commit.client;
    const bool known = (reader.group.empty() ? reader.resumed : reader.group) == group;
    if (!own && !known &&
        !(assigns && reader.group.empty() && may_commit_for(commit, node, reading)))
      continue;
    const bool reads = assigns && reading.wanted && (own || known || !commit.maybe_tool);
    const auto& sought = sought_groups_[node];
    const Rank rank{reads,
                    own && reads,
                    known || (own && !commits_.contains({group, ref})),
                    known || sought.contains(group),
                    known || sought.empty(),
                    reading.reached};
    if (!best || rank > best->first) best = {rank, id};
  }
  if (!best) return of_group;
  history().reader(best->second).group = group;
  return best->second;
}

template <class Request>
std::vector<WireReads::Commit> WireReads::commits_in(const Client& client, const Request& request) {
  std::vector<Commit> out;
  for (const auto& topic : request.topics) {
    for (const auto& one : topic.partitions) {
      const auto ref = known(topic.name, id_in(topic), one.partition_index);
      if (!ref || one.committed_offset < 0) continue;
      out.push_back({client.node, request.group_id, *ref, Offset(one.committed_offset),
                     history().partitions().at(*ref).end, generation_in(request) >= 0,
                     may_be_tool(request)});
    }
  }
  return out;
}

void WireReads::hear_progress(std::vector<Commit> commits) {
  for (Commit& commit : commits) {
    const PartitionRef ref = commit.partition;
    if (!commit.maybe_tool || alone_.contains(commit.client)) commit.reader = committer(commit);
    unconfirmed_[{commit.group, ref}].insert_or_assign(commit.offset, commit);
    if (!commit.reader || (commit.maybe_tool && commit.reader != alone_.at(commit.client)))
      continue;
    history()
        .reader(*commit.reader)
        .commit_topics.emplace(commit.group, history().partitions().at(ref).topic);
    namesakes_.commits(*commit.reader, ref, commit.group);
    stale_.commits(*commit.reader, ref, commit.offset);
    if (doubts_.unread().commits(*commit.reader, ref, commit.offset))
      doubts_.pauses().progressed(commit.client, run_.world().now());
  }
}

// Where the first reader to commit had to begin, if its group was there before.
std::optional<Offset> WireReads::start_of_group(history::ReaderId reader, PartitionRef ref) {
  const std::string& group = history().readers()[reader].group;
  const history::Partition& partition = history().partitions().at(ref);
  if (partition.predecessor && commits_.contains({group, *partition.predecessor})) return Offset(0);
  if (first_commits_.at({group, ref.topic}) < partition.created) return Offset(0);
  std::optional<Offset> own, others;
  for (const auto& [id, reading] : partition.readings) {
    const history::Reader& one = history().readers()[id];
    const bool peer = id != reader && one.group == group && one.reads_for_group(partition.topic);
    if (!reading.start || (one.resumed != group && !peer)) continue;
    if (id == reader) own = reading.start;
    if (id != reader) others = std::max(others, std::optional(reading.reached));
  }
  return others ? others : own;
}

// The group's offset moves from `from` to `to`. That also passes the records which earlier readers
// left out at their start, if their own commits were refused or aborted.
void WireReads::cover_predecessors(history::ReaderId reader, PartitionRef ref, Offset from,
                                   Offset to) {
  const history::Partition& partition = history().partitions().at(ref);
  std::set<std::pair<Offset, history::ReaderId>> by_start;
  for (const auto& [id, reading] : partition.readings) {
    const history::Reader& one = history().readers()[id];
    if (reading.start && one.group == history().readers()[reader].group &&
        one.reads_for_group(partition.topic))
      by_start.emplace(*reading.start, id);
  }
  for (const auto& [start, id] : by_start) {
    if (id == reader) return;
    const history::Reading& reading = partition.readings.at(id);
    if (!reading.committed && starts_.contains({id, ref}))
      history().owed(id, ref, {from, std::min(start, to), starts_.at({id, ref}).why});
    from = std::max(from, reading.reached);
  }
}

// Only its commit shows that a consumer with its own assignment continues a group's work.
void WireReads::continue_group(history::ReaderId reader, PartitionRef ref, Offset offset) {
  const std::string& group = history().readers()[reader].group;
  const auto [commit, first] = commits_.try_emplace({group, ref});
  Offset& stored = commit->second;
  first_commits_.try_emplace({group, ref.topic}, run_.world().now());
  if (first) stored = start_of_group(reader, ref).value_or(offset);
  cover_predecessors(reader, ref, stored, offset);
  const Offset from = std::max(std::exchange(stored, offset), read_by_peers(reader, ref));
  const auto start = starts_.find({reader, ref});
  if (start == starts_.end() ||
      !history().readers()[reader].reads_for_group(history().partitions().at(ref).topic))
    return;
  history::Reading::Jump passed{from, offset, start->second.why};
  if (const auto early = beyond_end_.find({group, ref}); early != beyond_end_.end())
    passed.log_end = early->second.end;
  history().owed(reader, ref, passed);
}

// A consumer that works for its group and found no valid offset has passed records, whether it
// commits for their partition or not.
void WireReads::add_uncommitted_starts() {
  std::set<std::tuple<Offset, history::ReaderId, PartitionRef>> starts;
  for (const auto& [key, start] : starts_) {
    const auto& [id, ref] = key;
    const history::Reader& reader = history().readers()[id];
    const history::Reading& reading = *history().reading(id, ref);
    const bool reset = start.group == reader.group && start.why != history::Skip::kSeek &&
                       start.why != history::Skip::kCommittedEarly;
    if (reset && !reader.joins && reader.reads_for_group(history().partitions().at(ref).topic) &&
        (!reading.committed || reading.last_commit < reading.last_position))
      starts.emplace(reading.last_position, id, ref);
  }
  for (const auto& [position, id, ref] : starts) continue_group(id, ref, position);
}

// Records wait for the group's former members only until a consumer with assign() has started.
void WireReads::take_over(const Commit& commit, history::ReaderId reader) {
  const history::ReaderId members = reader_of_group(commit.group);
  const history::Reading *theirs = history().reading(members, commit.partition),
                         *own = history().reading(reader, commit.partition);
  if (reader == members || theirs == nullptr || !theirs->wanted || own == nullptr ||
      own->wanted_at == kNever || has_live_member(commit.group))
    return;
  const auto connected =
      connected_since_.find(NodeIndex(history().readers()[reader].clients.front()));
  history().handed_over(members, commit.partition,
                        connected == connected_since_.end()
                            ? own->wanted_at
                            : std::max(own->wanted_at, connected->second));
  taken_over_[members].insert(commit.partition);
}

// A group commits for a partition that it has never fetched. It began at the end of the log when it
// subscribed, or at a later offset that a member has listed. In a new partition it began at the
// start, and such an offset is its first position.
void WireReads::begin_without_fetch(history::ReaderId id, PartitionRef ref, Offset commit) {
  const history::Reader& reader = history().readers()[id];
  const history::Reading* reading = history().reading(id, ref);
  if (!reader.joins || reading == nullptr || read_by_peers(id, ref) >= Offset(0)) return;
  Offset listed(-1);
  for (const history::ClientId member : reader.clients) {
    const std::set<Offset>& own = listed_[NodeIndex(member)][ref];
    if (const auto above = own.upper_bound(commit); above != own.begin())
      listed = std::max(listed, *std::prev(above));
  }
  if (!reading->start) {
    history().began(id, ref, std::max(std::min(reading->end_when_wanted, commit), listed));
  } else if (!reading->positioned && !reading->committed && listed > reading->reached) {
    history().positioned(id, ref, listed, history::Skip::kNoCommittedOffset, run_.world().now());
  }
}

bool WireReads::is_foreign(history::ReaderId id, PartitionRef ref) {
  const history::Reading* reading = history().reading(id, ref);
  return history().readers()[id].joins && read_by_peers(id, ref) < Offset(0) &&
         (reading == nullptr || (!reading->start && reading->wanted_at == kNever));
}

std::optional<Offset> WireReads::end_at_commit(const std::string& group, PartitionRef ref,
                                               Offset offset) const {
  const auto early = beyond_end_.find({group, ref});
  if (early == beyond_end_.end() || early->second.offset != offset) return std::nullopt;
  return early->second.end;
}

bool WireReads::has_passed(const EarlyCommit& commit, PartitionRef ref) const {
  return std::ranges::any_of(history_->reading(commit.reader, ref)->jumps, [&](const auto& jump) {
    return jump.from <= commit.end && commit.end < jump.to;
  });
}

void WireReads::store(const Commit& commit) {
  const auto& [client, group, ref, asked, end, by_member, maybe_tool, chosen] = commit;
  const history::ReaderId reader = chosen ? *chosen : committer(commit);
  const Offset offset = std::min({asked, end, history().partitions().at(ref).end});
  if (by_member && offset > Offset(0) && is_foreign(reader, ref))
    foreign_.try_emplace({group, ref}, EarlyCommit{client.value(), reader, end, offset});
  begin_without_fetch(reader, ref, offset);
  continue_group(reader, ref, offset);
  if (!maybe_tool || alone_.contains(client)) take_over(commit, reader);
  auto& unconfirmed = unconfirmed_[{group, ref}];
  unconfirmed.erase(unconfirmed.begin(), unconfirmed.upper_bound(asked));
  if (const auto earlier = beyond_end_.extract({group, ref});
      earlier && has_passed(earlier.mapped(), ref))
    overtaken_.try_emplace({group, ref}, earlier.mapped());
  if (asked > offset) {
    beyond_end_[{group, ref}] = {client.value(), reader, offset, asked};
    // It still stands if the next commit is that of a transaction which turns out to be fenced.
    unconfirmed.emplace(asked, commit);
  }
  namesakes_.committed(group, ref, offset);
  const history::Reading* reading = history().reading(reader, ref);
  if (reading != nullptr && asked < reading->last_commit)
    history().take_back_commits(reader, ref, asked);
  const auto own = alone_.find(client);
  const bool ahead = reading != nullptr && offset > reading->next;
  const bool reads = ahead && reading->wanted && own != alone_.end() && own->second == reader;
  if (!maybe_tool || !ahead || reads) {
    history().committed(reader, ref, offset);
  } else {
    history().offset_reset(reader, ref, offset, run_.suite().state().find(ref)->ghost_start);
  }
  if (maybe_tool && reading != nullptr && history().readers()[reader].joins)
    history().goes_on_at(reader, ref, offset, run_.world().now());
}

template <class Request, class Response>
void WireReads::hear_commit(const Client& client, const Request& request,
                            const Response& response) {
  using protocol::ErrorCode;
  std::set<PartitionRef> accepted;
  std::set<ErrorCode> errors;
  for (const auto& topic : response.topics) {
    for (const auto& one : topic.partitions) {
      const auto ref = known(topic.name, id_in(topic), one.partition_index);
      if (ref && one.error_code == protocol::ErrorCode::kNone) accepted.insert(*ref);
      errors.insert(one.error_code);
    }
  }
  for (const ErrorCode error :
       {ErrorCode::kUnknownMemberId, ErrorCode::kIllegalGeneration, ErrorCode::kFencedInstanceId,
        ErrorCode::kGroupAuthorizationFailed, ErrorCode::kTopicAuthorizationFailed,
        ErrorCode::kOffsetMetadataTooLarge, ErrorCode::kInvalidCommitOffsetSize}) {
    if (errors.contains(error)) ++refused_[{request.group_id, error}];
  }
  for (Commit& commit : commits_in(client, request)) {
    if (!accepted.contains(commit.partition)) continue;
    commit.reader = committer(commit);
    if constexpr (std::is_same_v<Request, protocol::TxnOffsetCommitRequest>) {
      in_transactions_[{request.producer_id, request.producer_epoch}].push_back(commit);
    } else {
      store(commit);
    }
  }
}

void WireReads::confirm(const std::string& group, PartitionRef ref, Offset offset) {
  if (const auto sent = unconfirmed_[{group, ref}].extract(offset)) store(sent.mapped());
}

// Its predecessor's position and commit may have been lost together with their records.
void WireReads::start_without_offset(history::ReaderId reader, PartitionRef ref) {
  if (!history().give_up_lost_position(reader, ref, std::nullopt)) return;
  if (const auto last = commits_.find({history().readers()[reader].group, ref});
      last != commits_.end())
    last->second = std::min(last->second, history().reading(reader, ref)->reached);
}

bool WireReads::is_gone(history::ReaderId reader, PartitionRef ref) const {
  const auto is_simulated = [this](history::ClientId client) {
    return run_.world().application(NodeIndex(client)) != nullptr;
  };
  const auto has_it = [&](const auto& line) {
    return line.second.contains(ref) && std::ranges::count(line.second.at(ref).readers, reader) > 0;
  };
  return std::ranges::none_of(history_->readers()[reader].clients, is_simulated) &&
         std::ranges::none_of(fetches_, has_it);
}

WireReads WireReads::with_stored_offsets(history::History& history) const {
  WireReads copy = *this;
  copy.history_ = &history;
  for (const auto& [key, commits] : unconfirmed_) {
    const checkers::GroupPartition* stored = stored_for(run_, key.first, key.second);
    if (stored != nullptr && stored->last_written)
      copy.confirm(key.first, key.second, stored->last_written->offset);
  }
  for (const auto& [ref, partition] : history.partitions()) {
    for (const auto& [id, reading] : partition.readings) {
      if (!partition.truncated || !is_gone(id, ref)) continue;
      const checkers::GroupPartition* stored = stored_for(run_, history.readers()[id].group, ref);
      history.give_up_lost_position(id, ref, stored ? stored->committed() : std::nullopt);
    }
  }
  copy.add_uncommitted_starts();
  return copy;
}

void WireReads::add_wrong_commits(run::Evidence& evidence) const {
  auto noted = overtaken_;
  for (const auto& [key, commit] : beyond_end_) {
    const auto& [group, ref] = key;
    const history::Partition& partition = history_->partitions().at(ref);
    const Offset from = std::max(commit.end, partition.readings.at(commit.reader).next);
    const std::int64_t passed = std::min(commit.offset, partition.end) - from;
    if (from < commit.offset || has_passed(commit, ref)) noted.try_emplace(key, commit);
    if (passed > 0 && evidence.covers(partition.topic)) {
      evidence.hidden_misses.push_back(
          {commit.client, commit.reader, group, partition.topic, passed});
    }
  }
  for (const auto& [key, commit] : noted) {
    const std::string& topic = history_->partitions().at(key.second).topic;
    if (!evidence.covers(topic)) continue;
    evidence.remarks.push_back(printable(fmt::format(
        "group {} committed offset {} of {}-{}, whose end was {}; a consumer that starts "
        "there skips the records between",
        key.first, commit.offset.value(), topic, key.second.partition.value(),
        commit.end.value())));
  }
  for (const auto& [key, commit] : foreign_) {
    const auto& [group, ref] = key;
    const history::Partition& partition = history_->partitions().at(ref);
    const history::Reading& reading = partition.readings.at(commit.reader);
    const std::int64_t passed = std::min(commit.offset, reading.start.value_or(commit.offset)) -
                                run_.suite().state().find(ref)->ghost_start;
    if (passed <= 0 || !evidence.covers(partition.topic)) continue;
    // It may have been meant as the group's start.
    if (reading.wanted_at != kNever) {
      evidence.hidden_misses.push_back(
          {commit.client, commit.reader, group, partition.topic, passed});
    }
    evidence.remarks.push_back(printable(fmt::format(
        "a member of group {} committed offset {} of {}-{} while no member subscribed to that "
        "topic; a consumer that starts there skips the records before it",
        group, commit.offset.value(), partition.topic, ref.partition.value())));
  }
}

// librdkafka joins a classic group only once one of its topics exists.
void WireReads::add_awaited_topics(run::Evidence& evidence) const {
  std::set<std::pair<std::string, std::string>> noted;
  for (const auto& [key, member] : awaited_) {
    const history::Partition& partition = history_->partitions().at(key.second);
    const std::string& group = history_->readers()[key.first].group;
    const Offset start = partition.readings.at(key.first).start.value_or(Offset(0));
    if (start == Offset(0) || !evidence.covers(partition.topic)) continue;
    evidence.hidden_misses.push_back(
        {member.value(), key.first, group, partition.topic, start.value()});
    if (!noted.emplace(group, partition.topic).second) continue;
    evidence.remarks.push_back(printable(fmt::format(
        "group {} has passed the first records of {}, which was created while its consumer ran; "
        "if that had subscribed already, they are skipped (auto.offset.reset)",
        group, partition.topic)));
  }
}

void WireReads::offsets_requested(const Client& client, const Message& request) {
  if (is<protocol::OffsetCommitRequest>(request))
    return hear_progress(commits_in(client, as<protocol::OffsetCommitRequest>(request)));
  if (is<protocol::TxnOffsetCommitRequest>(request))
    return hear_progress(commits_in(client, as<protocol::TxnOffsetCommitRequest>(request)));
  if (!is<protocol::EndTxnRequest>(request)) return;
  // The transaction may commit even if the response is lost.
  const auto& end = as<protocol::EndTxnRequest>(request);
  const auto offsets = in_transactions_.extract({end.producer_id, end.producer_epoch});
  if (!offsets || !end.committed) return;
  for (Commit& commit : offsets.mapped()) {
    commit.end = history().partitions().at(commit.partition).end;
    store(commit);
  }
}

void WireReads::offsets_answered(const Client& client, const Message& request,
                                 const Message& response) {
  if (is<protocol::OffsetFetchResponse>(response)) {
    const auto& told = as<protocol::OffsetFetchResponse>(response);
    hear_offsets(client, as<protocol::OffsetFetchRequest>(request).group_id, told.topics);
    for (const auto& group : told.groups) hear_offsets(client, group.group_id, group.topics);
  } else if (is<protocol::OffsetCommitResponse>(response)) {
    hear_commit(client, as<protocol::OffsetCommitRequest>(request),
                as<protocol::OffsetCommitResponse>(response));
  } else if (is<protocol::TxnOffsetCommitResponse>(response)) {
    hear_commit(client, as<protocol::TxnOffsetCommitRequest>(request),
                as<protocol::TxnOffsetCommitResponse>(response));
  }
}

}  // namespace logarium::lab
