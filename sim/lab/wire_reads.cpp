#include "sim/lab/wire_reads.hpp"

#include <algorithm>

#include "engine/protocol/messages/fetch.hpp"
#include "engine/protocol/messages/find_coordinator.hpp"
#include "engine/protocol/messages/list_offsets.hpp"
#include "engine/protocol/messages/offset_fetch.hpp"
#include "engine/protocol/touched.hpp"
#include "sim/observers/skip_reason.hpp"

namespace logarium::lab {
namespace {

using history::Skip;
using protocol::as;
using protocol::is;

bool names_running_broker(const run::Run& run, const protocol::FindCoordinatorResponse& found) {
  const bool many = !found.coordinators.empty();
  const auto error = many ? found.coordinators.front().error_code : found.error_code;
  const NodeId id(many ? found.coordinators.front().node_id : found.node_id);
  const std::optional<NodeIndex> broker = run.suite().state().server_index(id);
  return error == protocol::ErrorCode::kNone && broker && run.world().node(*broker) != nullptr &&
         !run.world().paused(*broker);
}

}  // namespace

std::optional<PartitionRef> WireReads::known(const std::string& topic, Uuid id,
                                             std::int32_t index) const {
  if (!topic.empty()) id = run_.driver().watch().topic_id(topic).value_or(kZeroUuid);
  const PartitionRef ref{id, PartitionIndex(index)};
  return run_.history().partitions().contains(ref) ? std::optional(ref) : std::nullopt;
}

void WireReads::requested(Ledger::Line line, const Client& client, NodeIndex broker,
                          const Message& request) {
  match_new_topics();
  doubts_.requested(client.node, request);
  connected_since_.try_emplace(client.node, run_.world().now());
  if (is<protocol::FetchRequest>(request))
    return fetch(line, client, broker, as<protocol::FetchRequest>(request));
  hear_start(client, request);
  offsets_requested(client, request);
  hear_search(client, request);
  hear_membership(line, client, request);
}

void WireReads::answered(Ledger::Line line, const Client& client, const Message& request,
                         const Message& response) {
  if (is<protocol::FetchResponse>(response)) {
    deliver(line, client, as<protocol::FetchResponse>(response));
  } else if (is<protocol::ListOffsetsResponse>(response)) {
    hear_listed(client, as<protocol::ListOffsetsResponse>(response));
  } else if (is<protocol::FindCoordinatorResponse>(response)) {
    if (!names_running_broker(run_, as<protocol::FindCoordinatorResponse>(response))) return;
    for (const std::string& group : protocol::touched_by(request).groups)
      searching_since_.erase({client.node, group});
  } else {
    offsets_answered(client, request, response);
    hear_assignment(line, client, request, response);
  }
}

// Other clients with the same client.id may stay connected after this one has closed or died.
void WireReads::closed(Ledger::Line line, const Client& client,
                       const std::function<bool(PartitionRef)>& gives_up) {
  constexpr Duration kReconnect = seconds(5);
  doubts_.line_closed(line);
  const std::map<PartitionRef, Fetching> fetched = std::move(fetches_[line]);
  fetches_.erase(line);
  for (const auto& [key, fetching] : fetched) {
    const PartitionRef ref = key;
    const history::ReaderId reader = fetching.readers.front();
    namesakes_.ended(line, ref, fetching.error == protocol::ErrorCode::kNone && gives_up(ref));
    interrupted_[{client.node, ref}] = fetching;
    const bool refused =
        fetching.error != protocol::ErrorCode::kNone && !history().partitions().at(ref).deleted;
    if (history().readers()[reader].joins || refused) continue;
    if (gives_up(ref) && !others_fetch(line, reader, ref))
      history().unassigned(reader, ref, run_.world().now());
  }
  for (auto& [group, own] : memberships_[client.node]) {
    own.members.closed(line);
    if (own.join_line != line) continue;
    own.joins_until = std::min(own.joins_until, run_.world().now() + kReconnect);
    if (!own.active) doubts_.closed(client.node, reader_of_group(group));
  }
}

bool WireReads::others_fetch(Ledger::Line line, history::ReaderId reader, PartitionRef ref) const {
  return std::ranges::any_of(fetches_, [&](const auto& other) {
    return other.first != line && other.second.contains(ref) &&
           fetches(other.first, ref) == protocol::ErrorCode::kNone &&
           other.second.at(ref).readers.front() == reader;
  });
}

bool WireReads::joining(NodeIndex client, const std::string& group) const {
  const auto groups = memberships_.find(client);
  if (groups == memberships_.end()) return false;
  const auto own = groups->second.find(group);
  return own != groups->second.end() && own->second.active &&
         run_.world().now() < own->second.joins_until;
}

void WireReads::left(const Client& client) {
  doubts_.disconnected(client.node);
  connected_since_.erase(client.node);
  listed_.erase(client.node);
  for (auto& [group, own] : memberships_[client.node])
    own.disconnected = std::exchange(own.active, false) || own.disconnected;
  std::erase_if(searching_since_,
                [&client](const auto& one) { return one.first.first == client.node; });
  const auto alone = alone_.find(client.node);
  if (alone == alone_.end()) return;
  for (const auto& [ref, partition] : history().partitions()) {
    if (partition.readings.contains(alone->second))
      history().unassigned(alone->second, ref, run_.world().now());
  }
}

// ---- fetches ------------------------------------------------------------------------------------

bool WireReads::is_new_to(const Client& client, PartitionRef ref) {
  const std::string& topic = history().partitions().at(ref).topic;
  for (const auto& [group, own] : memberships_[client.node]) {
    if (own.may_fetch(topic)) return false;
  }
  const auto alone = alone_.find(client.node);
  const history::Reading* reading =
      alone == alone_.end() ? nullptr : history().reading(alone->second, ref);
  return reading == nullptr || !reading->wanted;
}

void WireReads::hear_start(const Client& client, const Message& request) {
  if (!is<protocol::ListOffsetsRequest>(request) && !is<protocol::OffsetFetchRequest>(request))
    return;
  const protocol::TouchedResources touched = protocol::touched_by(request);
  // Beside the members of a group, a client only watches its offsets.
  for (const std::string& group : touched.groups) {
    if (groups_.contains(group) && has_real_member(group)) return;
  }
  for (const protocol::TouchedTopic& one : touched.topics) {
    const auto ref = one.partition ? known(one.topic, one.id, *one.partition) : std::nullopt;
    if (ref && is_new_to(client, *ref)) doubts_.start_asked(client.node, *ref);
  }
}

void WireReads::hear_listed(const Client& client, const protocol::ListOffsetsResponse& response) {
  for (const auto& topic : response.topics) {
    for (const auto& one : topic.partitions) {
      const auto ref = known(topic.name, id_in(topic), one.partition_index);
      if (ref) interrupted_.erase({client.node, *ref});
      if (ref && one.error_code == protocol::ErrorCode::kNone && one.offset >= 0)
        listed_[client.node][*ref].insert(Offset(one.offset));
      if (ref && one.error_code == protocol::ErrorCode::kNone)
        doubts_.start_known(client.node, *ref);
    }
  }
}

// A member closes its last connection itself when it gives up on its coordinator. It is still there
// if it goes on where it was, or further back after a truncation, and has not asked for an offset.
void WireReads::resume_membership(const Client& client, PartitionRef ref, Offset to) {
  const auto found = interrupted_.extract({client.node, ref});
  if (!found) return;
  const Fetching& before = found.mapped();
  const bool truncated = history().partitions().at(ref).truncated;
  if (to > std::max(before.asked, before.next) || (to < before.asked && !truncated)) return;
  for (const auto& [group, own] : memberships_[client.node]) {
    const history::ReaderId reader = groups_.at(group);
    if (own.disconnected && std::ranges::count(before.readers, reader) > 0 &&
        !is_empty_group(reader))
      join(client, group);
  }
}

bool WireReads::is_empty_group(history::ReaderId reader) const {
  const checkers::GroupState* group =
      run_.suite().state().groups().find(group_ref(run_.history().readers()[reader].group));
  return group != nullptr && group->state == note::GroupState::kEmpty;
}

// A line that may be of several groups does not fetch for one that has no members now.
std::vector<history::ReaderId> WireReads::readers_of(const Fetching& fetching) const {
  std::vector<history::ReaderId> out = fetching.readers;
  if (out.size() > 1) std::erase_if(out, [this](auto reader) { return is_empty_group(reader); });
  return out.empty() ? fetching.readers : out;
}

// The fetches of a member that is leaving stay its group's.
void WireReads::bind(Ledger::Line line, const Client& client, PartitionRef ref,
                     Fetching& fetching) {
  const std::string& topic = history().partitions().at(ref).topic;
  std::vector<history::ReaderId> readers;
  for (const auto& [group, own] : memberships_[client.node]) {
    if (own.may_fetch(topic)) readers.push_back(groups_.at(group));
  }
  const bool bound = !fetching.readers.empty();
  // A group that begins later does not take over a line that fetches already.
  if (bound && (readers.empty() ||
                std::find_first_of(readers.begin(), readers.end(), fetching.readers.begin(),
                                   fetching.readers.end()) != readers.end())) {
    return;
  }
  // A consumer may subscribe after it has had an assignment of its own.
  if (bound && !history().readers()[fetching.readers.front()].joins &&
      !others_fetch(line, fetching.readers.front(), ref))
    history().unassigned(fetching.readers.front(), ref, run_.world().now());
  if (readers.size() > 1) ambiguous_.insert(client.id);
  if (readers.empty()) {
    const auto [alone, fresh] = alone_.try_emplace(client.node);
    if (fresh) {
      alone->second = history().add_reader(
          {.name = run_.world().name(client.node), .group = "", .clients = {client.node.value()}});
    }
    readers.push_back(alone->second);
    history().assigned(alone->second, ref, run_.world().now());
  }
  fetching = {std::move(readers)};
}

Offset WireReads::read_by_peers(history::ReaderId reader, PartitionRef ref) {
  const std::string& group = history().readers()[reader].group;
  Offset end(-1);
  for (const auto& [other, reading] : history().partitions().at(ref).readings) {
    const history::Reader& peer = history().readers()[other];
    if (other != reader && peer.group == group &&
        peer.reads_for_group(history().partitions().at(ref).topic))
      end = std::max(end, reading.reached);
  }
  return end;
}

Skip WireReads::reason_for(history::ReaderId reader, PartitionRef ref, Offset to,
                           const Hint& hint) {
  if (hint.error == protocol::ErrorCode::kOffsetOutOfRange) return Skip::kOutOfRange;
  if (to <= run_.suite().state().find(ref)->ghost_start) return Skip::kOutOfRange;
  if (hint.committed == to) return Skip::kCommittedEarly;
  // Validation may have moved a position that was kept to the end of the new log.
  const history::Reading* later = history().reading(reader, ref);
  for (auto former = history().partitions().at(ref).predecessor;
       former && !hint.committed && (later == nullptr || later->consumed.empty());
       former = history().partitions().at(*former).predecessor) {
    later = history().reading(reader, *former);
    if (later != nullptr && later->awaits_successor && to <= std::max(later->reached, later->next))
      return Skip::kRecreated;
  }
  if (!hint.committed || *hint.committed >= Offset(0)) return Skip::kSeek;
  return run::missing_offset(run_.suite().state(), history(), reader, ref);
}

void WireReads::position(const Client& client, history::ReaderId id, PartitionRef ref, Offset to,
                         const Hint& hint, bool new_line) {
  history::Reader& reader = history().reader(id);
  const history::Reading* reading = history().reading(id, ref);
  const bool first = reading == nullptr || !reading->start;
  const Instant now = run_.world().now();
  const Skip why = reason_for(id, ref, to, hint);
  const bool anew = !reader.joins && new_line && hint.committed != to && why != Skip::kRecreated &&
                    hint.error != protocol::ErrorCode::kOffsetOutOfRange;
  if (first || anew) starts_[{id, ref}] = {why, hint.group};
  if (const auto& sought = sought_groups_[client.node];
      first && reader.joins && why == Skip::kNoCommittedOffset && sought.contains(reader.group) &&
      std::max(sought.at(reader.group), connected_since_.at(client.node)) <
          history().partitions().at(ref).created)
    awaited_[{id, ref}] = client.node;
  if (!first && hint.committed && *hint.committed < Offset(0)) start_without_offset(id, ref);
  if (hint.resumes_at(to)) reader.resumed = hint.group;
  // The other readers of its group answer for the records that they have passed.
  const Offset passed = std::min(to, read_by_peers(id, ref));
  if (!first && passed > reading->reached)
    history().positioned(id, ref, passed, Skip::kNewStart, now);
  history().positioned(id, ref, to, anew ? Skip::kNewStart : why, now,
                       end_at_commit(reader.group, ref, to));
}

// Whether the offset is the group's committed one, or the result of a reset.
bool WireReads::starts_anew(const Client& client, PartitionRef ref, Offset at) {
  const std::optional<Offset> committed = hints_[{client.node, ref}].committed;
  return committed &&
         (committed == at || (*committed < Offset(0) && listed_[client.node][ref].contains(at)));
}

void WireReads::ask(Ledger::Line line, const Client& client, PartitionRef ref, Asked asked) {
  Fetching& fetching = fetches_[line][ref];
  const auto [broker, to, read_committed, by_name] = asked;
  if (fetching.readers.empty()) resume_membership(client, ref, to);
  if (fetching.readers.empty() && is_new_to(client, ref)) doubts_.first_fetch(client.node, ref, to);
  bind(line, client, ref, fetching);
  fetching.current = true;
  fetching.broker = broker;
  fetching.read_committed = read_committed;
  fetching.by_name = by_name;
  for (const history::ReaderId reader : readers_of(fetching)) {
    // Another of its connections may have given the partition up.
    if (!history().readers()[reader].joins) history().assigned(reader, ref, run_.world().now());
    // The Java client fetches a partition again only when poll() has returned all of it.
    if (client.software.starts_with("apache-kafka-java")) doubts_.unread().taken(reader, ref, to);
    if (to != fetching.asked)
      stale_.fetches(client.node.value(), reader, ref, to, starts_anew(client, ref, to));
    const std::uint32_t rebalances = history().readers()[reader].rebalances;
    doubts_.fetches(line, {client.node, broker, reader, ref}, to,
                    ambiguous_.contains(client.id) ? std::nullopt : std::optional(rebalances));
  }
  const Offset before = std::exchange(fetching.asked, to);
  // An offset beyond the log is no position: the client will be told to reset it.
  const bool moved = (to != before || fetching.beyond) && to != fetching.next && to >= Offset(0);
  fetching.beyond = moved && to > history().partitions().at(ref).end;
  if (!moved || fetching.beyond) return;
  Hint hint = std::exchange(hints_[{client.node, ref}], {});
  // A reset needs ListOffsets. Without that, a running consumer has only looked at its offset.
  if (before >= Offset(0) && hint.committed && *hint.committed < Offset(0) &&
      !listed_[client.node][ref].contains(to))
    hint.committed.reset();
  // Nor is one below it, unless the client's group had come that far.
  if (to < run_.suite().state().find(ref)->ghost_start && hint.committed != to) return;
  for (const history::ReaderId reader : readers_of(fetching)) {
    history().reader(reader).read_committed = read_committed;
    namesakes_.moved(line, {client.node, broker, reader, ref}, to,
                     hint.resumes_at(to) ? hint.group : "");
    position(client, reader, ref, to, hint, before < Offset(0));
    // A consumer that restarts without a group waits for the records that it had before.
    if (before < Offset(0) && !history().readers()[reader].joins &&
        !others_fetch(line, reader, ref))
      history().given_back(reader, ref, {{}, to, history().reading(reader, ref)->furthest},
                           run_.world().now());
  }
  run_.clients().skip_invisible(run_.suite().state(), ref);
}

std::optional<PartitionRef> WireReads::asked_as(Ledger::Line line, PartitionRef ref) const {
  if (!fetches_.contains(line)) return std::nullopt;
  const std::map<PartitionRef, Fetching>& own = fetches_.at(line);
  for (std::optional one = ref; one; one = run_.history().partitions().at(*one).predecessor) {
    const auto found = own.find(*one);
    if (found == own.end() || found->second.asked < Offset(0)) continue;
    return found->second.current && (one == ref || found->second.by_name) ? one : std::nullopt;
  }
  return std::nullopt;
}

// An offset stays in force while its request is on its way, and in a fetch session. Meanwhile its
// topic may be re-created, or the log may grow up to it.
void WireReads::ask_again(Ledger::Line line, const Client& client, PartitionRef ref) {
  const std::optional<PartitionRef> as = asked_as(line, ref);
  if (!as) return;
  const Fetching& last = fetches_[line].at(*as);
  if (as != ref || last.beyond)
    ask(line, client, ref, {last.broker, last.asked, last.read_committed, last.by_name});
}

void WireReads::fetch(Ledger::Line line, const Client& client, NodeIndex broker,
                      const protocol::FetchRequest& request) {
  std::map<PartitionRef, Fetching>& own = fetches_[line];
  if (request.session_epoch <= 0) {
    for (auto& [ref, fetching] : own) fetching.current = false;
  }
  for (const auto& topic : request.forgotten_topics_data) {
    for (const std::int32_t index : topic.partitions) {
      const auto ref = known(topic.topic, topic.topic_id, index);
      if (!ref) continue;
      if (const auto asked = asked_as(line, *ref)) own[*asked].current = false;
      if (own.contains(*ref)) own[*ref].current = false;
    }
  }
  for (const auto& topic : request.topics) {
    for (const auto& partition : topic.partitions) {
      const auto ref = known(topic.topic, topic.topic_id, partition.partition);
      if (ref)
        ask(line, client, *ref,
            {broker, Offset(partition.fetch_offset), request.isolation_level == 1,
             !topic.topic.empty()});
    }
  }
  for (const auto& [ref, fetching] : own) {
    const history::Partition& partition = history().partitions().at(ref);
    if (fetching.current && (fetching.beyond || partition.deleted))
      ask_again(line, client, history().newest({partition.topic, ref.partition}).value_or(ref));
  }
  std::vector<FetchPauses::Reading> readings;
  for (auto& [ref, fetching] : own) {
    fetching.rebalances = history().readers()[fetching.readers.front()].rebalances;
    if (fetching.current) readings.emplace_back(fetching.readers.front(), ref);
  }
  doubts_.pauses().resumed(line, readings, run_.world().now());
}

void WireReads::deliver(Ledger::Line line, const Client& client,
                        const protocol::FetchResponse& response) {
  if (response.error_code != protocol::ErrorCode::kNone) {
    for (auto& [ref, fetching] : fetches_[line])
      fetching.error = hints_[{client.node, ref}].error = response.error_code;
  }
  for (const auto& topic : response.responses) {
    for (const auto& partition : topic.partitions) {
      auto ref = known(topic.topic, topic.topic_id, partition.partition_index);
      if (!ref) continue;
      const bool has_records = partition.records && !partition.records->empty();
      if (has_records) ref = ledger_.origin_of(*ref, partition.records->front());
      if (partition.error_code == protocol::ErrorCode::kNone) ask_again(line, client, *ref);
      Fetching& fetching = fetches_[line][*ref];
      if (fetching.readers.empty()) bind(line, client, *ref, fetching);
      fetching.error = hints_[{client.node, *ref}].error = partition.error_code;
      if (fetching.error != protocol::ErrorCode::kNone) namesakes_.ended(line, *ref, false);
      if (!has_records) continue;
      for (const protocol::Batch& batch : *partition.records) {
        if (batch.readable()) deliver(line, client, *ref, batch);
      }
      run_.clients().skip_invisible(run_.suite().state(), *ref);
    }
  }
}

bool WireReads::may_have_revoked(const Client& client, history::ReaderId reader,
                                 const Fetching& fetching) {
  const history::Reader& of = history().readers()[reader];
  const checkers::GroupState* group = run_.suite().state().groups().find(group_ref(of.group));
  const auto& own = memberships_[client.node];
  return fetching.rebalances != of.rebalances ||
         (group != nullptr && note::rebalances(group->state)) ||
         (own.contains(of.group) && !own.at(of.group).active);
}

void WireReads::deliver(Ledger::Line line, const Client& client, PartitionRef ref,
                        const protocol::Batch& batch) {
  using Identity = history::Deliveries::Identity;
  Fetching& fetching = fetches_[line][ref];
  fetching.next = batch.next_offset();
  const Offset from = std::max(batch.base_offset, fetching.asked);
  std::vector<history::Range> ranges;
  const checkers::ClusterState& state = run_.suite().state();
  const bool aborted = fetching.read_committed && batch.is_transactional() &&
                       state.transactions().outcome_at(*state.find(ref), batch.base_offset) ==
                           note::TransactionOutcome::kAborted;
  if (!batch.is_control() && !aborted && from < fetching.next)
    history::append_ranges(batch, from, fetching.next, ranges);
  if (!ranges.empty())
    doubts_.pauses().got(line, client.node, fetching.next - from, run_.world().now());
  const std::vector<history::ReaderId> readers = readers_of(fetching);
  for (const history::ReaderId reader : readers) {
    const bool one_group = history().readers()[reader].joins && !ambiguous_.contains(client.id);
    const bool sure = one_group && !namesakes_.has_stranger(client.node, reader, ref);
    const history::History::Delivery delivery{
        reader, client.node.value(), static_cast<std::uint32_t>(line) + 1,
        sure ? Identity::kSureAfterChange : Identity::kUnsure, reader == readers.back(),
        // Its client discards the response to a request from before a rebalance.
        one_group ? std::optional(fetching.rebalances) : std::nullopt};
    const bool stale = one_group && may_have_revoked(client, reader, fetching);
    for (const history::Range& range : ranges) {
      const history::Reading* before = history().reading(reader, ref);
      stale_.sent({client.node.value(), range.from, range.next}, reader, ref, stale,
                  before == nullptr ? Offset(0) : before->furthest);
      history().delivered(delivery, ref, range, run_.world().now());
    }
    history().nothing_to_read(reader, ref, fetching.next);
    namesakes_.got(line, reader, ref, fetching.asked, fetching.next);
  }
}

std::optional<protocol::ErrorCode> WireReads::fetches(Ledger::Line line, PartitionRef ref) const {
  const auto own = fetches_.find(line);
  if (own == fetches_.end()) return std::nullopt;
  auto found = own->second.find(ref);
  if (found == own->second.end()) found = own->second.find(asked_as(line, ref).value_or(ref));
  if (found == own->second.end() || !found->second.current) return std::nullopt;
  return found->second.error;
}

protocol::ErrorCode WireReads::last_error(NodeIndex client, PartitionRef ref) const {
  const auto hint = hints_.find({client, ref});
  return hint == hints_.end() ? protocol::ErrorCode::kNone : hint->second.error;
}

}  // namespace logarium::lab
