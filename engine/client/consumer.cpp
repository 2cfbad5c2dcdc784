// Consumer, calls and polls.

#include "engine/client/consumer.hpp"

#include <algorithm>
#include <set>

#include "engine/base/note_client.hpp"
#include "engine/config/rules.hpp"
#include "engine/protocol/records.hpp"

namespace logarium::client {

Consumer::Consumer(const ConsumerConfig& config, const Rules& rules)
    : config_(config),
      rules_(rules),
      backoff_{milliseconds(config.client.retry_backoff_ms),
               milliseconds(config.client.retry_backoff_max_ms)} {
  if (config.group_id.empty()) return;
  constexpr std::uint8_t kFirst = kFirstOfGroup;
  group_.emplace(
      config,
      GroupSide::Cookies{kFirst, kFirst + 1, {kFirst + 2, kFirst + 3, kFirst + 4, kFirst + 5}},
      rules_);
  group_->last_place.group_id = config.group_id;
}

std::optional<std::uint32_t> Consumer::find(const TopicPartition& partition) const {
  for (std::uint32_t slot = 0; slot < partitions_.size(); ++slot) {
    const Partition& p = partitions_[slot];
    if (p.state != State::kUnassigned && p.name == partition) return slot;
  }
  return std::nullopt;
}

std::optional<std::uint32_t> Consumer::find(PartitionRef partition) const {
  const auto at =
      std::lower_bound(by_ref_.begin(), by_ref_.end(), partition,
                       [](const auto& entry, PartitionRef r) { return entry.first < r; });
  if (at == by_ref_.end() || at->first != partition) return std::nullopt;
  return at->second;
}

// Takes over the topic's id once it is known. A new id means a re-created topic, in which the Java
// consumer keeps its position. It validates that only if the leader or its epoch is another one.
void Consumer::learn_topic(Context& c, std::uint32_t slot) {
  Partition& p = partitions_[slot];
  const TopicInfo* topic = c.metadata.find(p.name.topic);
  if (topic == nullptr || topic->id.is_zero() || topic->id == p.topic_id) return;
  const bool recreated = !p.topic_id.is_zero() && !is_stand_in(p.topic_id);
  const auto drop = [slot](const auto& entry) { return entry.second == slot; };
  by_ref_.erase(std::remove_if(by_ref_.begin(), by_ref_.end(), drop), by_ref_.end());
  if (p.session) {
    FetchSession& session = session_of(*p.session);
    session.forgotten.push_back({p.topic_id, p.name.partition});
    --session.partitions;
    p.session.reset();
    p.in_changed = false;
  }
  note_given_up(c, slot, note::RevokeCause::kLost);
  p.topic_id = topic->id;
  note_owned(c, slot);
  if (const auto from = std::exchange(p.untold_from, std::nullopt); from && p.position) {
    c.step().note(
        note::PositionReset{{p.topic_id, p.name.partition}, *from, *p.position, p.reset_cause});
  }
  names_only_ = names_only_ || is_stand_in(p.topic_id);
  const std::pair<PartitionRef, std::uint32_t> entry{{p.topic_id, p.name.partition}, slot};
  by_ref_.insert(std::lower_bound(by_ref_.begin(), by_ref_.end(), entry), entry);
  if (!recreated) return;
  const std::optional<Offset> position = std::exchange(p.position, std::nullopt);
  if (p.needs_committed()) return move(c, slot, p.reset, p.reset_cause);
  const bool reads = p.state == State::kFetching || p.state == State::kValidate;
  if (!position || !reads || !config_.keeps_stale_position) {
    return lose_position(c, slot, note::ResetCause::kNoPosition, PollError::Kind::kNoOffset);
  }
  const PartitionInfo* info = c.metadata.find(p.name.topic, p.name.partition);
  const bool same_leader =
      info != nullptr && info->leader == p.leader && info->leader_epoch == p.leader_epoch;
  move(c, slot,
       {SeekTarget::Kind::kOffset, position->value(), same_leader ? std::nullopt : p.offset_epoch},
       note::ResetCause::kRecreated);
}

void Consumer::drop(Context& c, std::uint32_t slot, note::RevokeCause cause) {
  note_given_up(c, slot, cause);
  Partition& p = partitions_[slot];
  p.state = State::kUnassigned;
  p.generation = next_generation_++;
  const auto same = [slot](const auto& entry) { return entry.second == slot; };
  by_ref_.erase(std::remove_if(by_ref_.begin(), by_ref_.end(), same), by_ref_.end());
  mark(slot);
}

void Consumer::add(Context& c, const Assign::Entry& entry) {
  std::uint32_t slot = static_cast<std::uint32_t>(partitions_.size());
  if (free_slots_.empty()) {
    partitions_.emplace_back();
  } else {
    slot = free_slots_.back();
    free_slots_.pop_back();
    // The slot may still stand in unsettled_, where it must not stand twice.
    const bool unsettled = partitions_[slot].unsettled;
    partitions_[slot] = Partition{};
    partitions_[slot].unsettled = unsettled;
  }
  partitions_[slot].name = entry.partition;
  partitions_[slot].state = State::kReset;
  c.metadata.want(c.port, entry.partition.topic);
  learn_topic(c, slot);
  move(c, slot, entry.from, note::ResetCause::kNoPosition);
}

void Consumer::assign(Context& c, CommandId id, const Assign& call) {
  std::set<TopicPartition> missing;
  for (const Assign::Entry& entry : call.partitions) missing.insert(entry.partition);
  for (std::uint32_t slot = 0; slot < partitions_.size(); ++slot) {
    const Partition& p = partitions_[slot];
    if (p.state != State::kUnassigned && missing.erase(p.name) == 0) drop(c, slot);
  }
  sort_dirty(c);  // tells the sessions before a slot gets a new owner
  for (const Assign::Entry& entry : call.partitions) {
    if (missing.erase(entry.partition) > 0) add(c, entry);
  }
  c.step().act(Answer{id, std::make_shared<AssignResult>()});
  run(c);
}

void Consumer::pause(Context& c, CommandId id, const Pause& call) {
  for (const TopicPartition& partition : call.partitions) {
    if (const auto slot = find(partition)) set_flow(*slot, call.flow);
  }
  c.step().act(Answer{id, std::make_shared<AssignResult>()});
  run(c);
}

void Consumer::set_flow(std::uint32_t slot, Pause::Flow flow) {
  Partition& p = partitions_[slot];
  p.paused = flow == Pause::Flow::kStopped;
  // What was fetched is fetched again when reading goes on.
  if (p.state == State::kFetching) p.generation = next_generation_++;
  mark(slot);
}

void Consumer::seek(Context& c, CommandId id, const Seek& call) {
  if (const auto slot = find(call.partition)) {
    move(c, *slot, call.to, note::ResetCause::kSeek);
  }
  c.step().act(Answer{id, std::make_shared<AssignResult>()});
  run(c);
}

// The partition reads on at the target; what was fetched for the old position is dropped.
void Consumer::move(Context& c, std::uint32_t slot, const SeekTarget& target,
                    note::ResetCause cause) {
  Partition& p = partitions_[slot];
  p.generation = next_generation_++;
  p.asking = false;
  p.retry_at = c.now();
  p.failures = 0;
  p.reset_cause = cause;
  if (target.kind == SeekTarget::Kind::kPolicy) {
    const auto by_policy = policy();
    if (!by_policy) {
      p.state = State::kFailed;
      raise(slot, PollError::Kind::kNoOffset, ErrorCode::kNone);
      mark(slot);
      return;
    }
    move(c, slot, *by_policy, cause);
    return;
  }
  if (target.kind == SeekTarget::Kind::kOffset) {
    set_position(c, slot, Offset(target.value), target.offset_epoch);
    return;
  }
  p.state = State::kReset;
  p.reset = target;
  unsettle(slot);
  mark(slot);
}

void Consumer::raise(std::uint32_t slot, PollError::Kind kind, ErrorCode error,
                     std::optional<Divergence> divergent) {
  const Partition& p = partitions_[slot];
  errors_.push_back({kind, p.name, error, p.position, divergent});
}

void Consumer::raise_denial(const TopicPartition& partition, std::optional<Offset> position) {
  constexpr ErrorCode kDenied = ErrorCode::kTopicAuthorizationFailed;
  const bool told = std::any_of(errors_.begin(), errors_.end(), [&](const PollError& error) {
    return error.error == kDenied && error.partition.topic == partition.topic;
  });
  if (!told) errors_.push_back({PollError::Kind::kFatal, partition, kDenied, position, {}});
}

// Metadata is asked for until the consumer may describe all its topics again.
void Consumer::raise_denied_topics(Context& c) {
  const auto look_at = [&](const TopicPartition& partition, std::optional<Offset> position) {
    const TopicInfo* topic = c.metadata.find(partition.topic);
    if (topic == nullptr || topic->error != ErrorCode::kTopicAuthorizationFailed) return;
    raise_denial(partition, position);
    c.metadata.request_update(c.port);
  };
  for (const Partition& p : partitions_) {
    if (p.state != State::kUnassigned) look_at(p.name, p.position);
  }
  if (!group_ || !group_->member().subscribed()) return;
  for (const std::string& topic : group_->member().topics())
    look_at({topic, PartitionIndex(-1)}, {});
}

void Consumer::poll(Context& c, CommandId id, const Poll& call) {
  if (group_ && group_->closing != GroupSide::Closing::kNo) return;
  if (waiting_) {
    c.step().act(Answer{waiting_->id, std::make_shared<PollResult>()});
  }
  waiting_ = Waiting{id, c.now() + call.wait, c.now(), call.timeout};
  ++polls_;
  if (group_) {
    drop_given_up(c);
    read_join_response(c);
  }
  run(c);
}

void Consumer::on_timer(Context& c, Cookie cookie) {
  if (cookie.what != kWorkTimer) return;
  timer_ = TimerHandle{};
  run(c);
}

void Consumer::on_reply(Context& c, const rpc::Reply& reply) {
  switch (reply.cookie.what) {
    case kFetchReply:
      fetch_answered(c, reply);
      break;
    case kListReply:
      offsets_answered(c, reply);
      break;
    case kEpochReply:
      epochs_answered(c, reply);
      break;
    case kCommittedReply:
      committed_answered(c, reply);
      break;
    default:
      if (group_) group_answered(c, reply);
      break;
  }
  run(c);
}

void Consumer::on_metadata(Context& c) {
  for (std::uint32_t slot = 0; slot < partitions_.size(); ++slot) {
    if (partitions_[slot].state != State::kUnassigned) learn_topic(c, slot);
  }
  if (group_) {
    match_topics(c);
    group_->member().on_metadata(c, group_->link);
    // As in Java, a rebalance that this metadata causes commits the positions before a new leader
    // epoch makes them wait for validation.
    run_group(c);
  }
  for (std::uint32_t slot = 0; slot < partitions_.size(); ++slot) {
    if (partitions_[slot].state != State::kUnassigned) check_leader(c, slot);
  }
  raise_denied_topics(c);
  run(c);
}

void Consumer::run(Context& c) {
  if (group_) run_group(c);
  settle_positions(c);
  const bool took = answer_poll(c);
  sort_dirty(c);
  if (!holds_fetches(c) || took) send_fetches(c);
  arm_timer(c);
}

bool Consumer::answer_poll(Context& c) {
  if (!waiting_) return false;
  if (group_ && (!group_->changes.empty() || group_->error != ErrorCode::kNone)) {
    c.step().act(Answer{waiting_->id, take_changes()});
    waiting_.reset();
    return false;
  }
  const bool nothing = errors_.empty() && (fetched_.empty() || holds_back());
  if (nothing) waiting_->blocked_until.reset();
  if (nothing ? waiting_->deadline > c.now() : errors_.empty() && blocks_poll(c)) return false;
  auto result = std::make_shared<PollResult>();
  result->errors = std::move(errors_);
  errors_.clear();
  const bool takes = !nothing && result->errors.empty();
  if (takes) take_fetched(c, *result);
  const bool empty = result->errors.empty() && result->batches.empty() && errors_.empty();
  if (empty && waiting_->deadline > c.now()) return takes;
  for (PollError& error : errors_) result->errors.push_back(std::move(error));
  errors_.clear();
  if (group_ && !result->batches.empty()) {
    result->group = group_->last_place;
    group_->records_first = false;
  }
  c.step().act(Answer{waiting_->id, std::move(result)});
  waiting_.reset();
  return takes;
}

// A classic member that lacks its coordinator or a committed offset spends each poll's whole
// timeout on asking for it, and returns records only then.
bool Consumer::blocks_poll(Context& c) {
  Waiting& poll = *waiting_;
  const Membership* member = classic_member();
  const bool looks = member != nullptr && poll.timeout.ns > 0 &&
                     (!group_->link.known() || group_->link.backs_off(c) ||
                      (awaited_offset() != nullptr && !member->rebalances()));
  if (looks && !poll.blocked_until)
    poll.blocked_until =
        poll.began + poll.timeout * ((c.now() - poll.began).ns / poll.timeout.ns + 1);
  if (!looks || *poll.blocked_until <= c.now()) poll.blocked_until.reset();
  return poll.blocked_until.has_value();
}

// Up to max.poll.records in the order in which they were fetched.
void Consumer::take_fetched(Context& c, PollResult& result) {
  while (!fetched_.empty() && result.records < config_.max_poll_records) {
    Fetched& front = fetched_.front();
    Partition& p = partitions_[front.slot];
    bool usable = p.state == State::kFetching && p.generation == front.generation;
    while (usable && front.next < front.batches.size() &&
           result.records < config_.max_poll_records) {
      usable = take_batch(c, front, result);
      if (usable && *p.position >= front.batches[front.next].next_offset()) ++front.next;
    }
    mark(front.slot);
    if (usable && front.next < front.batches.size()) return;
    --session_of(front.from).buffered;
    fetched_.pop_front();
  }
}

std::optional<bool> Consumer::hidden(const protocol::Batch& batch,
                                     AbortedTransactions& aborted) const {
  const bool checks = config_.check_crcs && rules_.on(Rule::kVerifyBatchCrc);
  if (!batch.readable() || (checks && !batch.crc_matches())) return std::nullopt;
  const Result<bool> is_aborted = aborted.contain(batch);
  if (!is_aborted) return std::nullopt;
  return batch.is_control() || is_aborted.value();
}

namespace {

// Counts up to `room` records from `from` on. If more are left, it lowers `next` to the first one.
std::int32_t take_records(const protocol::Batch& batch, Offset from, std::int64_t room,
                          Offset& next) {
  if (batch.record_count > batch.last_offset_delta) {
    next = std::min(next, from + room);
    return static_cast<std::int32_t>(next - from);
  }
  // Compaction has left gaps.
  if (from == batch.base_offset && batch.record_count <= room) return batch.record_count;
  std::int32_t taken = 0;
  protocol::RecordReader reader(batch);
  for (protocol::RecordView record; reader.next(record);) {
    if (record.offset < from) continue;
    if (taken == room) {
      next = record.offset;
      break;
    }
    ++taken;
  }
  return taken;
}

}  // namespace

// Hands the records of the next batch from the position on to the application. False when the batch
// is damaged: it is fetched again, maybe from another replica.
bool Consumer::take_batch(Context& c, Fetched& fetched, PollResult& result) {
  const std::uint32_t slot = fetched.slot;
  Partition& p = partitions_[slot];
  const protocol::Batch& batch = fetched.batches[fetched.next];
  const std::optional<bool> is_hidden = hidden(batch, fetched.aborted);
  if (!is_hidden) {
    raise(slot, PollError::Kind::kFatal, ErrorCode::kCorruptMessage);
    again_later(c, slot, ErrorCode::kCorruptMessage);
    return false;
  }
  p.last_error = ErrorCode::kNone;
  const Offset from = std::max(*p.position, batch.base_offset);
  Offset next = batch.next_offset();
  if (next <= *p.position) return true;
  if (!*is_hidden && batch.record_count > 0) {
    result.records += take_records(batch, from, config_.max_poll_records - result.records, next);
    const PartitionRef ref{p.topic_id, p.name.partition};
    result.batches.push_back({p.name, ref, from, next, batch});
    const std::uint64_t content = c.step().hashes_records() ? batch.content() : 0;
    c.step().note(note::Delivered{ref, from, next, batch.partition_leader_epoch, content});
  }
  if (p.read_in_poll != polls_) {
    p.read_in_poll = polls_;
    p.dealt_with = p.position;
    p.dealt_with_epoch = p.offset_epoch;
  }
  // What max.poll.records leaves of the batch is for the next poll.
  p.position = rules_.on(Rule::kPositionFollowsDelivery) ? next : batch.next_offset();
  if (batch.partition_leader_epoch.value() >= 0) p.offset_epoch = batch.partition_leader_epoch;
  return true;
}

void Consumer::arm_timer(Context& c) {
  Instant when = kNever;
  if (waiting_) when = waiting_->blocked_until.value_or(waiting_->deadline);
  for (const std::uint32_t slot : unsettled_) {
    const Partition& p = partitions_[slot];
    if (!p.asking && p.retry_at > c.now()) when = std::min(when, p.retry_at);
  }
  for (const FetchSession& session : sessions_) {
    const bool idle = !session.in_flight && session.partitions > 0 && session.buffered == 0;
    if (idle && session.retry_at > c.now()) when = std::min(when, session.retry_at);
  }
  if (group_) when = std::min(when, group_deadline(c.now()));
  Timers& timers = c.step().timers();
  if (when == kNever) {
    timers.cancel(timer_);
  } else if (timers.deadline(timer_) != when) {
    timers.rearm(timer_, when, Cookie{Machine::kConsumer, kWorkTimer, 0, 0});
  }
}

}  // namespace logarium::client
