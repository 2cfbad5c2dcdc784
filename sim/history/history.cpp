#include "sim/history/history.hpp"

#include <algorithm>

#include "engine/protocol/batch.hpp"
#include "engine/protocol/records.hpp"

namespace logarium::history {
namespace {

void measure_oldest(Reading& reading, Instant now) {
  if (reading.backlog.oldest(now) > reading.longest_wait.length())
    reading.longest_wait = {reading.backlog.since(), now};
}

void end_wait(Reading& reading, Instant now) {
  const std::optional<Instant> since = std::exchange(reading.waiting, std::nullopt);
  if (!since) return;
  measure_oldest(reading, now);
  if (now - *since > kStall) reading.stalls.push_back({{*since, now}});
}

// A reader has not waited for the records that are older than itself and below its first position.
void forget_older_records(Reading& reading, Offset end) {
  reading.backlog.keep(std::min(reading.first_position, reading.end_when_wanted), end);
  if (reading.backlog.empty()) reading.waiting.reset();
  if (reading.waiting) reading.waiting = std::max(*reading.waiting, reading.backlog.since());
}

void end_unreplicated(Partition& partition, Instant now) {
  const std::optional<Instant> since = std::exchange(partition.unreplicated_since, std::nullopt);
  if (since && now - *since > kStall) partition.unreplicated.push_back({*since, now});
}

// Call it after `end` or `written_end` has moved.
void settle_uncommitted(Partition& partition, Instant now) {
  if (partition.uncommitted.empty()) return;
  partition.longest_replication = partition.longest_unreplicated(now);
  partition.uncommitted.keep(partition.end, partition.written_end);
}

// Other records will get the offsets from `end` on.
void forget_log_starts(Reading& reading, Offset end) {
  for (Reading::Jump& jump : reading.jumps) {
    if (jump.to > end) jump.log_start.reset();
  }
}

bool is_by_reset_policy(Skip why) {
  return why == Skip::kOutOfRange || why == Skip::kNoCommittedOffset ||
         why == Skip::kOffsetsExpired || why == Skip::kOffsetsDeleted || why == Skip::kOffsetsLost;
}

void move_to(const Partition& partition, Reading& reading, Offset to, Skip why,
             std::optional<Offset> log_end = {}) {
  if (reading.start && to > reading.reached) {
    Reading::Jump& jump = reading.jumps.emplace_back(reading.reached, to, why);
    if (is_by_reset_policy(why)) jump.log_start = partition.start;
    jump.log_end = log_end;
  }
  const Offset settled = std::max(reading.last_commit, reading.last_position);
  if (why != Skip::kCommittedEarly && why != Skip::kSeek && why != Skip::kNewStart && to > settled)
    reading.resets.push_back({{}, settled, to});
  reading.start = std::min(reading.start.value_or(to), to);
  reading.reached = to;
}

}  // namespace

// ---- partitions ---------------------------------------------------------------------------------

Partition& History::partition_at(PartitionRef ref) {
  const auto [partition, fresh] = shortcuts_.to.get(ref);
  if (fresh) partition = &partitions_[ref];
  return *partition;
}

Waiter& History::waiter_at(WriterId writer, PartitionRef ref) {
  const auto [waiter, fresh] = shortcuts_.waiters.get({ref, writer});
  if (fresh) waiter = &partition_at(ref).waiters[writer];
  return *waiter;
}

void History::begin_wait(PartitionRef ref, Partition& partition, Reading& reading, Instant now) {
  reading.backlog.keep(reading.next, partition.end);
  if (!reading.wanted || reading.next >= partition.end) return;
  reading.backlog.grow(partition.end, now);
  if (!reading.waiting) {
    reading.waiting = now;
    reading.overtaken = false;
  }
  if (!std::exchange(partition.listed, true)) waiting_.push_back(ref);
}

void History::begin_unreplicated(PartitionRef ref, Partition& partition, Instant now) {
  partition.unreplicated_since = now;
  if (!std::exchange(partition.listed, true)) waiting_.push_back(ref);
}

const std::vector<PartitionRef>& History::waiting_partitions() {
  std::erase_if(waiting_, [this](PartitionRef ref) {
    Partition& partition = partition_at(ref);
    const auto waits = [](const auto& one) { return one.second.waiting.has_value(); };
    partition.listed =
        partition.unreplicated_since || std::ranges::any_of(partition.readings, waits);
    return !partition.listed;
  });
  return waiting_;
}

void History::created(PartitionRef ref, const std::string& topic, Instant now) {
  Partition& partition = partition_at(ref);
  partition.created = now;
  partition.topic = topic;
  PartitionRef& newest = newest_.try_emplace({topic, ref.partition}, ref).first->second;
  if (newest != ref) partition.predecessor = std::exchange(newest, ref);
  topics_[topic].push_back(ref);
  std::set<ReaderId> readers;
  if (const auto named = assignments_.find({topic, ref.partition}); named != assignments_.end()) {
    readers = named->second;
  }
  for (const auto& [reader, topics] : subscriptions_) {
    if (topics.contains(topic)) readers.insert(reader);
  }
  if (partition.predecessor) {
    for (const auto& [reader, reading] : partitions_.at(*partition.predecessor).readings) {
      if (reading.awaits_successor && !readers_[reader].joins) readers.insert(reader);
    }
  }
  for (const ReaderId reader : readers) {
    Reading& reading = partition.readings[reader];
    reading.wanted = true;
    reading.start = Offset(0);
  }
}

void History::deleted(PartitionRef ref, Instant now) {
  Partition& partition = partition_at(ref);
  partition.deleted = true;
  partition.deleted_at = std::min(partition.deleted_at, now);
  leader_has(ref, partition.end, now);
  std::erase(topics_[partition.topic], ref);
  std::vector<PartitionRef>& former = former_topics_[partition.topic];
  if (!former.empty() && former.front().topic != ref.topic) former.clear();
  if (former.empty() || former.back() < ref) former.push_back(ref);
  for (auto& [reader, reading] : partition.readings) {
    const bool wanted = reading.wanted || reading.awaits_successor;
    if (reading.waiting && readers_[reader].joins) measure_oldest(reading, now);
    unassigned(reader, ref, now);
    reading.awaits_successor = wanted;
    reading.wanted_to_the_end = reading.wanted_to_the_end || wanted;
  }
}

void History::leader_has(PartitionRef ref, Offset log_end, Instant now) {
  Partition& partition = partition_at(ref);
  partition.leader_end = log_end;
  // A new leader may lack what was written.
  partition.written_end = std::min(partition.written_end, log_end);
  settle_uncommitted(partition, now);
  if (partition.written_end <= partition.end) end_unreplicated(partition, now);
}

void History::log_grew(PartitionRef ref, Instant now) {
  if (!any_without_acks_ || !partitions_.contains(ref)) return;
  Partition& partition = partition_at(ref);
  partition.unstored.succeeded(now, now);
  if (std::exchange(partition.last_unstored, std::nullopt))
    written_to_leader(ref, partition.leader_end, now);
}

void History::committed_up_to(PartitionRef ref, Offset end, Instant now) {
  Partition& partition = partition_at(ref);
  if (end == partition.end) return;
  if (end > partition.end) log_grew(ref, now);
  const bool shrinks = end < partition.end;
  partition.truncated = partition.truncated || shrinks;
  partition.end = end;
  settle_uncommitted(partition, now);
  end_unreplicated(partition, now);
  if (partition.written_end > end) begin_unreplicated(ref, partition, now);
  for (auto& [reader, reading] : partition.readings) {
    // After a loss the log ends before the reader's position, and what comes next is new to it.
    if (reading.next > end && shrinks) reading.lost_end = reading.next;
    if (shrinks) forget_log_starts(reading, end);
    reading.next = std::min(reading.next, end);
    if (shrinks && reading.waiting) measure_oldest(reading, now);
    if (reading.next == end) end_wait(reading, now);
    begin_wait(ref, partition, reading, now);
  }
}

// ---- producers ----------------------------------------------------------------------------------

WriterId History::add_writer(ClientId client, const std::string& topic) {
  const auto [known, fresh] =
      writer_ids_.try_emplace({client, topic}, static_cast<WriterId>(writers_.size()));
  if (fresh) writers_.push_back({client, topic});
  return known->second;
}

void History::ended(std::optional<PartitionRef> ref, const Write& write) {
  Writer& of = writers_[write.writer];
  switch (write.outcome) {
    case Outcome::kAcked:
      of.acked += write.records;
      break;
    case Outcome::kFailed:
      of.failed += write.records;
      break;
    case Outcome::kUnknown:
      of.unknown += write.records;
      break;
    case Outcome::kUnanswered:
      of.unanswered += write.records;
      break;
  }
  if (write.error != 0) of.errors[write.error] += write.records;
  if (ref && write.identity != 0) partition_at(*ref).writes.push_back(write);
}

Waiter& History::waiter(WriterId writer, PartitionRef ref) {
  Waiter& waiter = waiter_at(writer, ref);
  if (std::exchange(waiter.touched_in, round_) != round_) touched_.push_back({writer, ref});
  return waiter;
}

std::vector<History::Touched> History::take_touched() {
  ++round_;
  for (Touched& one : touched_) one.waiter = &waiter_at(one.writer, one.partition);
  return std::exchange(touched_, {});
}

void History::acknowledged(WriterId writer, PartitionRef ref, Instant since, Instant now) {
  Partition& partition = partition_at(ref);
  waiter_at(writer, ref).succeeded(since, now);
  if (now - partition.acked > kStall) partition.silences.push_back({partition.acked, now});
  partition.acked = now;
}

void History::written_to_leader(PartitionRef ref, Offset end, Instant now) {
  Partition& partition = partition_at(ref);
  // A former leader may have acknowledged them.
  if (end <= partition.end || end > partition.leader_end || partition.deleted) return;
  partition.written_end = std::max(partition.written_end, end);
  partition.uncommitted.grow(partition.written_end, now);
  if (!partition.unreplicated_since) begin_unreplicated(ref, partition, now);
}

void History::sent_without_acks(WriterId writer, PartitionRef ref, Instant since, Instant now) {
  any_without_acks_ = true;
  waiter(writer, ref).succeeded(since, now);
  Partition& partition = partition_at(ref);
  if (const auto before = std::exchange(partition.last_unstored, now))
    partition.unstored.failed(*before, *before);
}

void History::attempted(WriterId writer, PartitionRef ref, const Turn& attempt) {
  std::vector<Turn>& turns = turns_[{writer, ref}];
  if (turns.empty() || turns.back().who != attempt.who) turns.push_back(attempt);
  Period& period = turns.back().period;
  period = {std::min(period.from, attempt.period.from), attempt.period.to};
}

void History::writer_stopped(WriterId writer, const Waiter::Interruption& how) {
  writers_[writer].unknown += writers_[writer].pending();
  for (auto& [ref, partition] : partitions_) {
    const auto waiter = partition.waiters.find(writer);
    if (waiter != partition.waiters.end()) waiter->second.interrupt(how);
  }
}

// ---- consumers ----------------------------------------------------------------------------------

ReaderId History::add_reader(Reader reader) {
  readers_.push_back(std::move(reader));
  return static_cast<ReaderId>(readers_.size() - 1);
}

void History::subscribed(ReaderId reader, const std::set<std::string>& topics, Instant now) {
  const std::set<std::string> before = std::exchange(subscriptions_[reader], topics);
  for (const std::string& topic : before) {
    if (topics.contains(topic)) continue;
    for (const PartitionRef ref : partitions_of(topic)) {
      Reading& reading = partition_at(ref).readings[reader];
      reading.unsubscribed = now - reading.backlog.oldest(now);
      unassigned(reader, ref, now);
    }
  }
  for (const std::string& topic : topics) {
    if (before.contains(topic)) continue;
    for (const PartitionRef ref : partitions_of(topic)) assigned(reader, ref, now);
  }
}

void History::assigned(ReaderId reader, PartitionRef ref, Instant now) {
  Partition& partition = partition_at(ref);
  Reading& reading = partition.readings[reader];
  if (!reading.wanted) reading.end_when_wanted = partition.end;
  reading.wanted = !partition.deleted;
  reading.unsubscribed.reset();
  reading.wanted_at = std::min(reading.wanted_at, now);
  begin_wait(ref, partition, reading, now);
}

void History::assigned(ReaderId reader, const TopicPartition& partition, Instant now) {
  if (!assignments_[partition].insert(reader).second) return;
  const std::optional<PartitionRef> ref = newest(partition);
  if (ref && !partition_at(*ref).deleted) assigned(reader, *ref, now);
}

void History::unassigned(ReaderId reader, PartitionRef ref, Instant now) {
  Reading& reading = partition_at(ref).readings[reader];
  reading.wanted = reading.awaits_successor = false;
  if (reading.waiting && now - *reading.waiting > kStall)
    reading.stalls.push_back({{*reading.waiting, now}, reading.backlog.oldest(now)});
  reading.waiting.reset();
  reading.backlog.clear();
}

void History::handed_over(ReaderId reader, PartitionRef ref, Instant at) {
  measure_oldest(partition_at(ref).readings[reader], at);
  unassigned(reader, ref, at);
}

void History::positioned(ReaderId reader, PartitionRef ref, Offset to, Skip why, Instant now,
                         std::optional<Offset> log_end) {
  Partition& partition = partition_at(ref);
  Reading& reading = partition.readings[reader];
  if (why == Skip::kRecreated && to > partition.end) {
    // It skips nothing unless the log grows beyond it before a broker refuses it.
    return reading.jumps.push_back({Offset(0), to, why});
  }
  // A position from the deleted topic is refused as if this log had been truncated.
  if ((why == Skip::kTruncation || why == Skip::kOutOfRange) && reading.consumed.empty() &&
      !reading.jumps.empty() && to < reading.jumps.back().to &&
      (reading.jumps.back().why == Skip::kRecreated ||
       reading.jumps.back().why == Skip::kDeletedTopic))
    why = reading.jumps.back().why;
  if (why == Skip::kOutOfRange && reading.wanted) {
    // Retention can overtake a reader that is still waiting for its first position.
    if (!reading.start) move_to(partition, reading, std::min(to, reading.end_when_wanted), why);
    if (to > reading.reached) {
      measure_oldest(reading, now);
      reading.overtaken = true;
    }
  }
  move_to(partition, reading, to,
          why == Skip::kCommittedEarly ? why_committed(reader, ref, to) : why, log_end);
  reading.last_position = to;
  const bool first = !std::exchange(reading.positioned, true);
  if (first) {
    reading.first_position = to;
    reading.first_position_by = why;
    reading.compacted_at_first = partition.compacted_below;
    reading.positioned_at = now;
    if (why != Skip::kOutOfRange || partition.end == reading.end_when_wanted)
      forget_older_records(reading, partition.end);
    // It has waited for its position, but will never get these records.
    if (why == Skip::kNoCommittedOffset) reading.backlog.keep(to, partition.end);
  }
  if (why == Skip::kRecreated && to > reading.next && reading.passed.empty()) {
    reading.passed = reading.backlog;
    reading.passed_to = to;
  } else if (to < reading.passed_to && !reading.passed.empty()) {
    reading.backlog = std::exchange(reading.passed, {});
    reading.next = to;
  }
  reading.next = std::max(reading.next, std::min(to, partition.end));
  if (reading.next < partition.end) return begin_wait(ref, partition, reading, now);
  end_wait(reading, now);
  reading.backlog.clear();
}

void History::delivered(const Delivery& delivery, PartitionRef ref, const Range& range,
                        Instant now) {
  Partition& partition = partition_at(ref);
  Reading& reading = partition.readings[delivery.reader];
  const std::uint32_t changes =
      partition.leader_changes + delivery.rebalances.value_or(readers_[delivery.reader].rebalances);
  reading.deliveries.add(range, {delivery.source, changes, delivery.client}, delivery.identity);
  if (delivery.client >= deliveries_.size()) deliveries_.resize(delivery.client + 1);
  ++deliveries_[delivery.client];
  if (delivery.consumed) reading.consumed[delivery.client] += range.next - range.from;
  if (const auto cursor = reading.cursors.find(delivery.client); cursor != reading.cursors.end()) {
    const Range gap{LeaderEpoch(0), std::exchange(cursor->second, range.next),
                    std::min({range.from, reading.furthest, partition.compacted_below})};
    if (gap.from < gap.next) reading.gone_on_return.add(gap, {}, Deliveries::Identity::kSure);
  }
  reading.furthest = std::max(reading.furthest, range.next);
  reading.start = std::min(reading.start.value_or(range.from), range.from);
  reading.reached = std::max(reading.reached, range.next);
  // Records that it has had before are no progress.
  if (range.next <= reading.next) return;
  reading.next = range.next;
  end_wait(reading, now);
  begin_wait(ref, partition, reading, now);
}

void History::compacted(PartitionRef ref, Offset below) {
  Partition& partition = partition_at(ref);
  if (below <= partition.compacted_below) return;
  const Offset from = std::exchange(partition.compacted_below, below);
  for (auto& [reader, reading] : partition.readings) {
    const Range range{
        {}, std::max(from, reading.start.value_or(below)), std::min(below, reading.reached)};
    if (range.from >= range.next) continue;
    std::vector<Range>& passed = reading.passed_whole;
    if (passed.empty() || passed.back().next != range.from) passed.push_back(range);
    passed.back().next = range.next;
  }
}

void History::member_moved(ReaderId reader, PartitionRef ref, ClientId member, Offset to) {
  partition_at(ref).readings[reader].cursors[member] = to;
}

void History::abandoned(ReaderId reader, PartitionRef ref, const Range& range) {
  partition_at(ref).readings[reader].deliveries.abandon(range);
}

void History::given_back(ReaderId reader, PartitionRef ref, const Range& range, Instant now) {
  Partition& partition = partition_at(ref);
  Reading& reading = partition.readings[reader];
  // A wait that is under way goes on until a record comes that the reader has not had.
  const Offset from = std::max(range.from, partition.start);
  if (reading.waiting || from >= range.next || reading.furthest != range.next) return;
  reading.next = std::min(reading.next, from);
  begin_wait(ref, partition, reading, now);
}

void History::goes_on_at(ReaderId reader, PartitionRef ref, Offset offset, Instant now) {
  Partition& partition = partition_at(ref);
  Reading& reading = partition.readings[reader];
  if (offset < reading.next) return given_back(reader, ref, {{}, offset, reading.furthest}, now);
  measure_oldest(reading, now);
  reading.next = std::min(offset, partition.end);
  if (reading.next == partition.end) end_wait(reading, now);
  begin_wait(ref, partition, reading, now);
}

void History::nothing_to_read(ReaderId reader, PartitionRef ref, Offset next) {
  Partition& partition = partition_at(ref);
  Reading& reading = partition.readings[reader];
  reading.next = std::max(reading.next, next);
  reading.backlog.keep(reading.next, partition.end);
  if (reading.next >= partition.end) reading.waiting.reset();
  // It has not waited for markers and aborted records.
  if (!reading.waiting || reading.overtaken || reading.backlog.empty() ||
      reading.backlog.since() <= *reading.waiting)
    return;
  reading.waiting = reading.backlog.since();
}

void History::committed(ReaderId reader, PartitionRef ref, Offset offset) {
  Reading& reading = partition_at(ref).readings[reader];
  reading.committed = true;
  reading.last_commit = offset;
  if (!reading.start || offset > reading.reached)
    move_to(partition_at(ref), reading, offset, why_committed(reader, ref, offset));
}

void History::take_back_commits(ReaderId reader, PartitionRef ref, Offset offset) {
  Reading& reading = partition_at(ref).readings.at(reader);
  const Offset kept = std::max({offset, reading.furthest, reading.last_position});
  while (reading.reached > kept && !reading.jumps.empty()) {
    Reading::Jump& last = reading.jumps.back();
    const bool by_commit = last.why == Skip::kCommittedEarly || last.why == Skip::kOffsetsReset;
    if (!by_commit || last.to != reading.reached) return;
    reading.reached = last.to = std::max(last.from, kept);
    if (last.from == last.to) reading.jumps.pop_back();
  }
}

void History::offset_reset(ReaderId reader, PartitionRef ref, Offset offset, Offset log_start) {
  Reading& reading = partition_at(ref).readings[reader];
  // The reader would have gone back to where the log was truncated.
  if (partition_at(ref).truncated) reading.reached = std::min(reading.reached, reading.next);
  if (reading.start && log_start > reading.reached)
    move_to(partition_at(ref), reading, std::min(offset, log_start), Skip::kOutOfRange);
  move_to(partition_at(ref), reading, offset, Skip::kOffsetsReset);
  committed(reader, ref, offset);
}

bool History::give_up_lost_position(ReaderId reader, PartitionRef ref,
                                    std::optional<Offset> stored) {
  Reading& reading = partition_at(ref).readings.at(reader);
  const Offset kept = std::max(reading.next, stored.value_or(reading.next));
  if (reading.reached <= kept || reading.reached > std::max(reading.lost_end, reading.furthest))
    return false;
  reading.reached = kept;
  return true;
}

void History::discovered(ReaderId reader, const std::string& topic, Instant since) {
  const std::vector<PartitionRef>& refs = partitions_of(topic);
  if (refs.empty() || partition_at(refs.front()).created <= since) return;
  for (const PartitionRef ref : refs) {
    Reading& reading = partition_at(ref).readings[reader];
    reading.start = reading.start.value_or(Offset(0));
  }
}

void History::began(ReaderId reader, PartitionRef ref, Offset start) {
  move_to(partition_at(ref), partition_at(ref).readings[reader], start, Skip::kNewStart);
}

void History::owed(ReaderId reader, PartitionRef ref, const Reading::Jump& records) {
  Reading& reading = partition_at(ref).readings[reader];
  if (!reading.start || records.from >= records.to) return;
  std::vector<Reading::Jump>& jumps = reading.jumps;
  if (records.from < *reading.start) {
    jumps.insert(jumps.begin(), {records.from, *reading.start, Skip::kNewStart});
    reading.start = records.from;
  }
  for (auto jump = jumps.begin(); jump != jumps.end(); ++jump) {
    const Offset from = std::max(jump->from, records.from), to = std::min(jump->to, records.to);
    if (jump->why == Skip::kNewStart && from < to)
      jump = jumps.insert(jump + 1, {from, to, records.why, {}, records.log_end});
  }
}

// ---- questions ----------------------------------------------------------------------------------

const std::vector<PartitionRef>& History::partitions_of(const std::string& topic) const {
  static const std::vector<PartitionRef> none;
  const auto found = topics_.find(topic);
  return found == topics_.end() ? none : found->second;
}

const std::vector<PartitionRef>& History::destinations_of(const std::string& topic) const {
  const std::vector<PartitionRef>& present = partitions_of(topic);
  const auto former = former_topics_.find(topic);
  return !present.empty() || former == former_topics_.end() ? present : former->second;
}

// Offsets are committed by topic name, so a late commit applies to a re-created topic.
Skip History::why_committed(ReaderId reader, PartitionRef ref, Offset offset) const {
  const Partition& partition = partitions_.at(ref);
  const Reading& own = partition.readings.at(reader);
  for (auto former = partition.predecessor; former && (own.consumed.empty() || !own.committed);
       former = partitions_.at(*former).predecessor) {
    const Reading* old = reading(reader, *former);
    if (old != nullptr && offset <= std::max(old->reached, old->furthest))
      return Skip::kDeletedTopic;
  }
  // A client may commit the position that it had before the log was truncated.
  const bool lost = offset <= own.lost_end;
  return lost ? Skip::kTruncation : Skip::kCommittedEarly;
}

const Reading* History::reading(ReaderId reader, PartitionRef ref) const {
  const auto partition = partitions_.find(ref);
  if (partition == partitions_.end()) return nullptr;
  const auto found = partition->second.readings.find(reader);
  return found == partition->second.readings.end() ? nullptr : &found->second;
}

void append_ranges(const protocol::Batch& batch, Offset from, Offset next,
                   std::vector<Range>& out) {
  const LeaderEpoch epoch = batch.partition_leader_epoch;
  if (batch.record_count > batch.last_offset_delta) return out.push_back({epoch, from, next});
  protocol::RecordReader reader(batch);
  for (protocol::RecordView record; reader.next(record);) {
    if (record.offset < from || record.offset >= next) continue;
    out.push_back({epoch, record.offset, record.offset + 1});
  }
}

// A silence counts unless another producer was acknowledged while this one was stuck already.
Silences without_any_ack(const Partition& partition, const Waiter& waiter, Instant now) {
  Silences out;
  for (const Period& wait : waiter.gaps(now)) {
    const auto add = [&](const Period& silence) {
      const Period both{std::max(silence.from, wait.from), std::min(silence.to, wait.to),
                        wait.open && silence.to >= wait.to};
      if (silence.from > wait.from + kStall || silence.length() <= kStall) return;
      if (both.length() > kStall) {
        out.outages.push_back(both);
      } else if (both.to > both.from) {
        out.shorter = out.shorter + both.length();
      }
    };
    auto silence = std::partition_point(partition.silences.begin(), partition.silences.end(),
                                        [&wait](const Period& one) { return one.to <= wait.from; });
    for (; silence != partition.silences.end() && silence->from < wait.to; ++silence) add(*silence);
    add({partition.acked, now});
  }
  out.outages = without_overlaps(std::move(out.outages));
  return out;
}

}  // namespace logarium::history
