// ClientFeed: what simulated consumers poll and commit.
#include <algorithm>
#include <map>
#include <string>
#include <typeinfo>

#include "engine/base/note_client.hpp"
#include "engine/base/note_group.hpp"
#include "engine/base/note_host.hpp"
#include "engine/client/client_node.hpp"
#include "engine/client/command.hpp"
#include "sim/observers/client_feed.hpp"
#include "sim/observers/skip_reason.hpp"
#include "sim/workload/copy_history.hpp"
#include "sim/workload/group_consumer_application.hpp"

namespace logarium::run {
namespace {

// Null if the reader's group has nothing for the partition.
const checkers::GroupPartition* stored_by(const Scene& scene, const history::Reader& reader,
                                          PartitionRef ref) {
  const checkers::GroupState* group = scene.state.groups().find(group_ref(reader.group));
  return group == nullptr ? nullptr : group->find(ref);
}

}  // namespace

void ClientFeed::on_command(const Scene& scene, const Command& command, history::ReaderId reader) {
  const client::CommandKind kind = static_cast<const client::ClientCommand&>(command).kind;
  if (kind != client::CommandKind::kAssign && kind != client::CommandKind::kSubscribe) return;
  const Instant now = scene.world.now();
  if (kind == client::CommandKind::kAssign) {
    for (const auto& entry : static_cast<const client::Assign&>(command).partitions) {
      history_.assigned(reader, entry.partition, now);
    }
    return;
  }
  std::set<std::string> topics;
  for (const history::ClientId member : history_.readers()[reader].clients) {
    // One that is down may come back; one that never came wants nothing.
    if (scene.world.incarnation(NodeIndex(member)) == Incarnation(0)) continue;
    const auto* own = dynamic_cast<const workload::GroupConsumerApplication*>(
        scene.world.application(NodeIndex(member)));
    if (own != nullptr) topics.insert(own->topics().begin(), own->topics().end());
  }
  history_.subscribed(reader, topics, now);
}

// A copier has processed the records whose outputs it has sent, and commits no others unless it
// commits first.
void ClientFeed::abandon_poll(const Scene& scene, NodeIndex node, Client& client) {
  const workload::CopyHistory* copier = scene.world.application(node)->copy_history();
  const bool repeats = copier != nullptr && copier->guarantee != workload::Guarantee::kAtMostOnce;
  auto processed = repeats ? 0 : static_cast<std::int64_t>(client.begun - client.begun_before_poll);
  std::map<PartitionRef, history::Range> unprocessed;
  for (auto [ref, range] : repeats ? client.last_poll : std::exchange(client.last_poll, {})) {
    const std::int64_t done = std::min(processed, range.next - range.from);
    processed -= done;
    range.from += done;
    if (range.from == range.next) continue;
    if (!repeats) history_.abandoned(*client.reader, ref, range);
    unprocessed.try_emplace(ref, range).first->second.next = range.next;
  }
  // The wait of a paused member's records goes on if its group is to get them again.
  for (const auto& [ref, range] : unprocessed) {
    if (give_back(scene, node, ref, range)) client.held.erase(ref);
  }
  end_hold(client, scene.world.now());
}

bool ClientFeed::give_back(const Scene& scene, NodeIndex node, PartitionRef ref,
                           const history::Range& range) {
  const history::ReaderId reader = *clients_[node.value()].reader;
  const checkers::GroupPartition* own = stored_by(scene, history_.readers()[reader], ref);
  // Another member may have taken them over from one that hung.
  const bool taken = history_.reading(reader, ref)->last_position > range.from ||
                     (own != nullptr && !own->owners.empty() && own->owners.back().node != node);
  const bool passed = own != nullptr && own->committed() > range.from && !scene.world.paused(node);
  if (!taken && !passed) history_.given_back(reader, ref, range, scene.world.now());
  return !passed;
}

void ClientFeed::end_hold(Client& client, Instant now) {
  for (const auto& [ref, range] : std::exchange(client.held, {})) {
    const history::Reading& reading = *history_.reading(*client.reader, ref);
    if (reading.next < range.next && reading.furthest == range.next)
      history_.goes_on_at(*client.reader, ref, range.next, now);
  }
}

// The records of a paused member wait from the time at which it would have finished them.
void ClientFeed::follow_pause(const Scene& scene, NodeIndex node, Client& client) {
  if (!scene.world.paused(node)) return end_hold(client, scene.world.now());
  const auto* member =
      dynamic_cast<const workload::GroupConsumerApplication*>(scene.world.application(node));
  if (member == nullptr || !member->holds_records() || !client.held.empty() ||
      (member->next_deadline() != kNever && overdue_by_pause(scene.world, node).ns == 0))
    return;
  for (const auto& [ref, range] : client.last_poll)
    client.held.try_emplace(ref, range).first->second.next = range.next;
  for (const auto& [ref, range] : client.held) give_back(scene, node, ref, range);
}

void ClientFeed::on_poll(const Scene& scene, NodeIndex node, Client& client) {
  if (!client.processes_since) return;
  follow_poll(scene, node, client);
  history::Reader::LatePolls& late = history_.reader(*client.reader).late_polls;
  late.lately = client.polled_late = client.polls_late;
  if (client.polls_late) late.until = scene.world.now() + history::kLoopGap;
  client.processes_since.reset();
  const auto* library = dynamic_cast<const client::ClientNode*>(scene.world.node(node));
  if (client.polls_late && !client.last_poll.empty() &&
      std::get<ConsumerConfig>(library->setup()->config).enable_auto_commit)
    drop_auto_commit(node, client, scene.world.now());
}

// The member has lost its place, so its client does not commit its last poll. An earlier such wait
// is over if another member has committed those records.
void ClientFeed::drop_auto_commit(NodeIndex node, Client& client, Instant now) {
  const auto& [ref, range] = client.last_poll.front();
  if (const auto before = std::exchange(client.uncommitted, std::pair(ref, range.next));
      before && history_.reading(*client.reader, before->first)->last_commit >= before->second)
    history_.committer_stopped(committer(node), last_look_);
  history_.offset_commit_failed(committer(node), protocol::ErrorCode::kUnknownMemberId, now, now);
}

// If a group starts over twice without committing what it had read, its offsets have waited since
// the first time, although no commit was refused. A crash loop does that, and so does a copier
// whose outputs fail.
void ClientFeed::follow_rewind(const Scene& scene, NodeIndex node,
                               const note::PositionReset& reset) {
  const Client& client = clients_[node.value()];
  const auto* member =
      dynamic_cast<const workload::GroupConsumerApplication*>(scene.world.application(node));
  const history::Reading& reading = *history_.reading(*client.reader, reset.partition);
  const bool chosen =
      reset.cause == note::ResetCause::kNoPosition || reset.cause == note::ResetCause::kSeek;
  const std::pair key(*client.reader, reset.partition);
  if (const auto known = rewinds_.find(key); known != rewinds_.end()) known->second.to = reset.to;
  if (!chosen || member == nullptr || !member->commits_offsets() ||
      reading.furthest <= std::min(reset.to, reading.last_commit))
    return;
  const Instant now = scene.world.now();
  Rewind& rewind = rewinds_[key];
  rewind.to = reset.to;
  rewind.at = now;
  const std::optional<NodeIndex> reader = std::exchange(rewind.reader, std::nullopt);
  if (!reader) return;
  const Client& former = clients_[reader->value()];
  const bool ended = former.ended > rewind.since;
  const bool is_up = scene.state.node(*reader).up;
  // One long downtime is no loop yet.
  if (ended && (is_up ? former.was_down : now - *former.ended) > history::kLoopGap &&
      !rewind.waiter && !std::exchange(rewind.was_down, true))
    return;
  history::Waiter& waiter = commit_waiter(*reader);
  // A commit that has failed since then has its own wait.
  if (!rewind.waiter && waiter.waited_after(*rewind.since)) return end_loop(rewind);
  if (rewind.waiter && rewind.waiter != reader) commit_waiter(*rewind.waiter).stop();
  rewind.waiter = reader;
  waiter.waited({*rewind.since, now});
  waiter.failed(now, now);
  if (ended) crash_loops_.insert(*reader);
}

// Nothing waits to be committed while there is nothing to read.
void ClientFeed::read_again(Rewind& rewind, NodeIndex node, Instant now) {
  if (!rewind.reader && now - rewind.at > history::kLoopGap) end_loop(rewind);
  rewind.reader = node;
  if (!rewind.since) rewind.since = now;
}

void ClientFeed::end_loop(Rewind& rewind) {
  rewind.since.reset();
  rewind.was_down = false;
  if (const auto waiter = std::exchange(rewind.waiter, std::nullopt)) {
    commit_waiter(*waiter).stop();
    crash_loops_.erase(*waiter);
  }
}

// A commit of the offset at which the member began is no progress if the group had read beyond it.
void ClientFeed::end_rewind(NodeIndex node, const note::CommitAcked& commit, Instant now) {
  const history::ReaderId reader = *clients_[node.value()].reader;
  const auto found = rewinds_.find({reader, commit.partition});
  if (found == rewinds_.end()) return;
  Rewind& rewind = found->second;
  if (rewind.waiter) commit_waiter(*rewind.waiter).waited({*rewind.since, now});
  const Offset read = std::min(history_.reading(reader, commit.partition)->furthest,
                               history_.partitions().at(commit.partition).end);
  if (commit.offset <= rewind.to && commit.offset < read) return;
  end_loop(rewind);
  rewinds_.erase(found);
}

void ClientFeed::forget_lost_positions(const Scene& scene) {
  const auto is_real = [&scene](history::ClientId client) {
    return scene.world.application(NodeIndex(client)) == nullptr;
  };
  for (const auto& [ref, partition] : history_.partitions()) {
    if (!partition.truncated) continue;
    for (const auto& [id, reading] : partition.readings) {
      const history::Reader& reader = history_.readers()[id];
      if (!reader.joins || std::ranges::any_of(reader.clients, is_real)) continue;
      const checkers::GroupPartition* own = stored_by(scene, reader, ref);
      if (own != nullptr && own->owners.empty())
        history_.give_up_lost_position(id, ref, own->committed());
    }
  }
}

std::vector<NodeIndex> ClientFeed::crashing() const {
  std::vector<NodeIndex> out = transactions_.crashing();
  out.insert(out.end(), crash_loops_.begin(), crash_loops_.end());
  return out;
}

void ClientFeed::on_expired(const Scene& scene, MemberRef member) {
  const std::optional<NodeIndex> node = scene.groups.node_of(member);
  if (!node || scene.world.paused(*node)) return;
  const auto* library = dynamic_cast<const client::ClientNode*>(scene.world.node(*node));
  if (library != nullptr && library->setup() != nullptr &&
      library->read_blocker({}, scene.world.clock(*node).monotonic).unread_join)
    busy_joins_[*node] = std::get<ConsumerConfig>(library->setup()->config).session_timeout_ms;
}

// A poll counts as late from its limit on, because it may never end.
void ClientFeed::follow_poll(const Scene& scene, NodeIndex node, Client& client) {
  history::Reader& reader = history_.reader(*client.reader);
  const auto* library = dynamic_cast<const client::ClientNode*>(scene.world.node(node));
  if (!reader.joins || library == nullptr || library->setup() == nullptr) return;
  const Duration limit =
      milliseconds(std::get<ConsumerConfig>(library->setup()->config).max_poll_interval_ms);
  const Duration took = scene.world.now() - *client.processes_since;
  if (took <= limit) return;
  history::Reader::LatePolls& late = reader.late_polls;
  if (!std::exchange(client.polls_late, true)) ++late.count;
  late.longest = std::max(late.longest, took);
  late.limit = limit;
  if (client.polled_late) late.until = scene.world.now() + history::kLoopGap;
}

void ClientFeed::on_reader_note(const Scene& scene, NodeIndex node, const Note& note,
                                Client& client) {
  const history::ReaderId reader = *client.reader;
  if (const auto* reset = note.get_if<note::PositionReset>()) {
    if (!scene.state.find(reset->partition)->exists()) return;
    const bool without_offset =
        client.without_offset.erase(reset->partition) > 0 || !history_.readers()[reader].joins;
    const history::Skip missing = missing_offset(scene.state, history_, reader, reset->partition);
    const bool by_policy = without_offset && reset->cause != note::ResetCause::kSeek;
    history::Skip why = reason_for(*reset, scene.state, missing, by_policy);
    if (const history::Reading* had = history_.reading(reader, reset->partition);
        by_policy && history_.readers()[reader].joins && had != nullptr &&
        reset->to < had->furthest && missing != history::Skip::kNoCommittedOffset)
      rereads_[{reader, reset->partition}] = missing;
    const auto set =
        checkpoints_.find({group_ref(history_.readers()[reader].group), reset->partition});
    if (why == history::Skip::kCommittedEarly && set != checkpoints_.end() &&
        set->second == reset->to)
      why = history::Skip::kOffsetsReset;
    history_.member_moved(reader, reset->partition, node.value(), reset->to);
    if (is_superseded(scene.state, node, reset->partition) &&
        reset->to <= history_.reading(reader, reset->partition)->reached)
      return;
    history_.positioned(reader, reset->partition, reset->to, why, scene.world.now());
    follow_rewind(scene, node, *reset);
    skip_invisible(scene.state, reset->partition);
  } else if (const auto* found = note.get_if<note::TruncationDetected>()) {
    // Without a reset policy no new position follows, and the records from there on stay pending.
    if (found->end >= Offset(0) && found->end < found->position) {
      history_.positioned(reader, found->partition, found->end, history::Skip::kTruncation,
                          scene.world.now());
    }
  } else if (const auto* told = note.get_if<note::PositionFromCommit>()) {
    if (told->offset < Offset(0)) client.without_offset.insert(told->partition);
  } else if (const auto* acked = note.get_if<note::CommitAcked>()) {
    history_.committed(reader, acked->partition, acked->offset);
    const Instant now = scene.world.now();
    history_.offset_commit_succeeded(
        committer(node), std::exchange(client.commits_since, std::nullopt).value_or(now), now);
    end_rewind(node, *acked, now);
  } else if (note.is<note::MemberJoined>()) {
    history_.member_joined(reader, scene.world.now());
  } else if (note.is<note::ProcessEnded>()) {
    client.without_offset.clear();
    client.commits_since.reset();
    client.processes_since.reset();
    history_.committer_stopped(committer(node), last_look_);
    client.ended = scene.world.now();
  } else if (note.is<note::ProcessStarted>() && client.ended) {
    client.was_down = scene.world.now() - *client.ended;
    if (client.was_down <= history::kStall) commit_waiter(node).resume();
  }
}

history::Committer ClientFeed::committer(NodeIndex member) const {
  const history::Reader& reader = history_.readers()[*clients_[member.value()].reader];
  return {history::Committer::Kind::kOffsets, member.value(), reader.group};
}

// A client that is no member any more refuses a commit itself.
void ClientFeed::follow_own_refusals(const world::EventView& event) {
  if (event.input == nullptr || !std::holds_alternative<CommandInput>(*event.input)) return;
  for (const Action& action : event.effects->actions) {
    const auto* answer = std::get_if<Answer>(&action);
    const CommandResult* result = answer == nullptr ? nullptr : answer->result.get();
    if (result == nullptr || typeid(*result) != typeid(client::CommitResult)) continue;
    const protocol::ErrorCode error = static_cast<const client::CommitResult*>(result)->error;
    if (error != protocol::ErrorCode::kNone)
      history_.offset_commit_failed(committer(event.node), error, event.time, event.time);
  }
}

void ClientFeed::follow_commits(const Scene& scene, const world::EventView& event, Client& client) {
  const Node* node = scene.world.node(event.node);
  const bool commits = node != nullptr && typeid(*node) == typeid(client::ClientNode) &&
                       static_cast<const client::ClientNode*>(node)->commits_offsets();
  if (!commits && !client.commits_since) return follow_own_refusals(event);
  if (commits == client.commits_since.has_value()) return;
  if (commits) {
    client.commits_since = event.time;
    return;
  }
  const auto* library = dynamic_cast<const client::ClientNode*>(node);
  const auto error = library == nullptr ? protocol::ErrorCode::kNone
                                        : library->read_blocker({}, event.node_now.monotonic).error;
  const Instant since = *std::exchange(client.commits_since, std::nullopt);
  history_.offset_commit_failed(committer(event.node), error, since, event.time);
  if (error == protocol::ErrorCode::kNone) commit_waiter(event.node).stop();
}

void ClientFeed::polled(const Scene& scene, NodeIndex node, const client::PollResult& result,
                        Client& client) {
  client.last_poll.clear();
  client.begun_before_poll = client.begun;
  if (!result.batches.empty()) client.processes_since = scene.world.now();
  client.polls_late = false;
  const history::History::Delivery delivery{*client.reader, node.value(), node.value(),
                                            history::Deliveries::Identity::kMember};
  for (const client::PolledBatch& batch : result.batches) {
    if (const auto rewind = rewinds_.find({*client.reader, batch.ref}); rewind != rewinds_.end())
      read_again(rewind->second, node, scene.world.now());
    if (keys_.follows(batch.ref) && !client.mirrors)
      keys_.polled(history_, *client.reader, batch, [this](auto uid) { return place_of(uid); });
    ranges_.clear();
    history::append_ranges(batch.batch, batch.from, batch.next, ranges_);
    for (const history::Range& range : ranges_) {
      history_.delivered(delivery, batch.ref, range, scene.world.now());
      client.last_poll.emplace_back(batch.ref, range);
    }
    // Compaction may have removed the batch's last records.
    if (ranges_.empty() || ranges_.back().next < batch.next) {
      history_.nothing_to_read(*client.reader, batch.ref, batch.next);
    }
    skip_invisible(scene.state, batch.ref);
  }
}

bool ClientFeed::Delivered::add(workload::Uid uid) {
  const std::size_t application = workload::application_of(uid);
  if (application >= records.size()) records.resize(application + 1);
  std::vector<bool>& given = records[application];
  const std::uint64_t counter = workload::counter_of(uid);
  if (counter >= given.size()) given.resize(counter + 4096);
  if (given[counter]) return false;
  given[counter] = true;
  return true;
}

// Each reader's first delivery counts, so that a fast reader does not hide a slow one. A record
// that is older than its reader, as for an auditor, counts only if nobody has read it before.
void ClientFeed::measure_end_to_end(const workload::History& own, Client& client, Instant now) {
  for (; client.polls < own.polls().size(); ++client.polls) {
    const workload::PollOp& poll = own.polls()[client.polls];
    history::Latencies& latencies = history_.end_to_end(own.partitions()[poll.partition]);
    for (std::uint32_t i = 0; i < poll.records; ++i) {
      const workload::Uid uid = own.uids()[poll.first_uid + i];
      const std::optional<Instant> since = sent_at(uid);
      if (!since) continue;
      Delivered& to_reader = to_reader_[*client.reader];
      const bool first = to_anybody_.add(uid);
      if (to_reader.add(uid) && (first || *since >= to_reader.since)) latencies.add(now - *since);
    }
  }
}

}  // namespace logarium::run
