#include "engine/txn/shard.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/mark.hpp"
#include "engine/base/note_transaction.hpp"
#include "engine/base/state_visitor.hpp"
#include "engine/config/rules.hpp"
#include "engine/protocol/records.hpp"
#include "engine/txn/records.hpp"
#include "engine/txn/timer.hpp"

namespace logarium::txn {

using protocol::ErrorCode;

namespace {

protocol::Batch batch_of(const std::string& id, const Transaction& next, const Config& config) {
  const Bytes key = encode_key(id);
  const Bytes value = encode_value(next, std::min(config.version, kValueVersionMax));
  protocol::NewRecord record{.timestamp = next.updated_ms, .key = key.view()};
  if (next.state != State::kDead) record.value = value.view();
  protocol::BatchBuilder builder;
  builder.append(record);
  return builder.build();
}

// Notes that the pending state holds now.
void note_change(const Scene& scene, TransactionRef ref, const Shard::Entry& entry,
                 Shard::Cause cause) {
  const Transaction& next = *entry.pending;
  scene.step.note(note::TransactionChanged{ref, next.producer.id, next.producer.epoch, next.state,
                                           cause,
                                           static_cast<std::int32_t>(next.partitions.size())});
  if (next.state != State::kOngoing) return;
  for (const TopicPartition& one : next.partitions) {
    if (entry.stored->partitions.contains(one)) continue;
    if (const metadata::Topic* topic = scene.image.topic(one.topic)) {
      scene.step.note(note::TransactionJoined{
          {topic->id, one.partition}, ref, next.producer.id, next.producer.epoch});
    }
  }
}

}  // namespace

const Shard::Entry* Shard::find(const std::string& id) const {
  const auto at = ids_.find(id);
  return at == ids_.end() ? nullptr : &at->second;
}

// ---- leadership ---------------------------------------------------------------------------------

void Shard::replay(const protocol::Batch& batch) {
  if (batch.is_control()) return;
  protocol::RecordReader reader(batch);
  protocol::RecordView record;
  while (reader.next(record)) {
    if (!record.key) continue;
    const Result<std::string> id = decode_key(reader.share(*record.key));
    if (!id) continue;
    if (!record.value) {
      ids_.erase(id.value());
    } else if (Result<Transaction> value = decode_value(reader.share(*record.value))) {
      ids_[id.value()].stored = std::move(value).value();
      Transaction& loaded = *ids_[id.value()].stored;
      loaded.previous_is_loaded = loaded.previous.has_value();
    }
  }
}

void Shard::read_to(const Scene& scene, Offset log_end) {
  read_end_ = log_end;
  finish_loading(scene);
}

void Shard::finish_loading(const Scene& scene) {
  if (!read_end_ || committed_ < *read_end_) return;
  loading_ = false;
  scene.step.note(note::TransactionCoordinatorLoaded{partition_, epoch_,
                                                     static_cast<std::int32_t>(ids_.size())});
  for (auto& [id, entry] : ids_) {
    if (entry.stored->open()) open_.insert(id);
    MARK_IF(entry.stored->decided(), "txn: a coordinator loads a decided transaction");
    MARK_IF(entry.stored->state == State::kOngoing,
            "txn: a coordinator loads an ongoing transaction");
    if (entry.stored->decided()) entry.unmarked = entry.stored->partitions;
  }
  if (!scene.config.rules.on(Rule::kFinishDecidedTransactions)) return;
  lead_on(scene, epoch_);
  retry_completions(scene);
}

// Markers carry the leader epoch, so those that are not written yet go out anew.
void Shard::lead_on(const Scene& scene, LeaderEpoch epoch) {
  epoch_ = epoch;
  scene.markers.forget(partition_.partition);
  for (const std::string& id : open_) {
    const Entry& entry = ids_.at(id);
    if (entry.unmarked.empty()) continue;
    send_markers(scene, id, entry.pending ? *entry.pending : *entry.stored);
  }
}

void Shard::resign(const Scene& scene) {
  ENSURE(sent_.empty());
  scene.step.timers().cancel(write_timer_);
  scene.step.timers().cancel(completion_timer_);
  scene.markers.forget(partition_.partition);
  MARK_IF(!uncommitted_.empty(), "txn: a coordinator resigns with uncommitted writes");
  if (!loading_) scene.step.note(note::TransactionCoordinatorUnloaded{partition_});
  for (const auto& [offset, write] : uncommitted_) {
    if (write.waiter) scene.outcomes.push_back({*write.waiter, ErrorCode::kNotCoordinator});
  }
}

// ---- writes -------------------------------------------------------------------------------------

void Shard::store(const Scene& scene, const std::string& id, Transaction next, Cause cause,
                  std::optional<Waiter> waiter) {
  Entry& entry = ids_[id];
  ENSURE(!loading_);
  ENSURE(!entry.pending);
  next.updated_ms = scene.step.wall().unix_ms();
  scene.events.push_back(
      coordinator::event::Append{partition_.partition, epoch_, batch_of(id, next, scene.config)});
  entry.pending = std::move(next);
  sent_.push_back({id, cause, waiter, scene.step.now() + kWriteTimeout});
}

void Shard::appended(const Scene& scene, const coordinator::Appended& outcome) {
  Write write = sent_.pop_front();
  if (!outcome.base) return refused(scene, write, outcome.error);
  Entry& entry = ids_.at(write.id);
  if (entry.pending->decided() && !scene.config.rules.on(Rule::kStoreDecisionFirst)) {
    entry.unmarked = entry.pending->partitions;
    send_markers(scene, write.id, *entry.pending);
  }
  if (!scene.step.timers().armed(write_timer_)) {
    scene.step.rearm(write_timer_, kWriteTimeout,
                     timer_cookie(Timer::kWriteTimeout, partition_.partition));
  }
  uncommitted_.emplace(*outcome.base, std::move(write));
}

// The record is not in the log, so the id is as it was.
void Shard::refused(const Scene& scene, const Write& write, ErrorCode error) {
  if (write.waiter) scene.outcomes.push_back({*write.waiter, coordinator::client_error(error)});
  Entry& entry = ids_.at(write.id);
  const bool fences = entry.pending->decided() && write.cause != Cause::kProducer;
  MARK("txn: a write is refused");
  MARK_IF(write.cause == Cause::kMarkers, "txn: the write of a completion is refused");
  MARK_IF(fences, "txn: the write of a fencing is refused");
  if (fences && !scene.config.rules.on(Rule::kBumpFencedEpochOnce)) {
    entry.stored->producer = entry.pending->producer;
  }
  entry.pending.reset();
  if (!entry.stored) ids_.erase(write.id);
  if (write.cause == Cause::kMarkers && !scene.step.timers().armed(completion_timer_)) {
    scene.step.rearm(completion_timer_, kCompletionBackoff,
                     timer_cookie(Timer::kRetryCompletion, partition_.partition));
  }
}

void Shard::committed_to(const Scene& scene, Offset end) {
  committed_ = end;
  if (loading_) return finish_loading(scene);
  while (!uncommitted_.empty() && uncommitted_.begin()->first < end) {
    install(scene, uncommitted_.begin()->second);
    uncommitted_.erase(uncommitted_.begin());
  }
  if (uncommitted_.empty()) scene.step.timers().cancel(write_timer_);
}

void Shard::install(const Scene& scene, const Write& write) {
  Entry& entry = ids_.at(write.id);
  note_change(scene, transaction_ref(write.id), entry, write.cause);
  entry.stored = std::exchange(entry.pending, std::nullopt);
  const Transaction& stored = *entry.stored;
  if (stored.state != State::kOngoing) entry.timed_out = false;
  if (entry.timed_out) {
    scene.step.arm(Duration{}, timer_cookie(Timer::kAbortTimedOut, partition_.partition));
  }
  if (write.waiter) {
    // A new producer gets its epoch when the transaction of the old one is complete.
    const bool asks_again = stored.decided() && write.cause == Cause::kNewProducer;
    scene.outcomes.push_back({*write.waiter,
                              asks_again ? ErrorCode::kConcurrentTransactions : ErrorCode::kNone,
                              stored.next_producer()});
  }
  if (!stored.open()) {
    open_.erase(write.id);
    if (stored.state == State::kDead) ids_.erase(write.id);
    return;
  }
  open_.insert(write.id);
  if (stored.decided() && scene.config.rules.on(Rule::kStoreDecisionFirst)) {
    entry.unmarked = stored.partitions;
    send_markers(scene, write.id, stored);
  }
  complete_if_marked(scene, write.id);
}

// ---- markers ------------------------------------------------------------------------------------

void Shard::send_markers(const Scene& scene, const std::string& id, const Transaction& decided) {
  ENSURE(decided.decided());
  scene.markers.send(scene.step,
                     {id, partition_.partition, epoch_, decided.producer, decided.commits(),
                      decided.client_version},
                     ids_.at(id).unmarked);
}

void Shard::marked(const Scene& scene, const std::string& id, const TopicPartition& partition) {
  ids_.at(id).unmarked.erase(partition);
  complete_if_marked(scene, id);
}

void Shard::complete_if_marked(const Scene& scene, const std::string& id) {
  const Entry& entry = ids_.at(id);
  if (entry.pending || !entry.stored->decided() || !entry.unmarked.empty()) return;
  store(scene, id, completed(*entry.stored), Cause::kMarkers);
}

// ---- timers -------------------------------------------------------------------------------------

void Shard::on_write_timeout(const Scene& scene) {
  for (auto at = uncommitted_.lower_bound(timed_out_); at != uncommitted_.end(); ++at) {
    Write& write = at->second;
    if (write.deadline > scene.step.now()) {
      scene.step.timers().rearm(write_timer_, write.deadline,
                                timer_cookie(Timer::kWriteTimeout, partition_.partition));
      return;
    }
    if (const auto waiter = std::exchange(write.waiter, std::nullopt)) {
      scene.outcomes.push_back({*waiter, ErrorCode::kCoordinatorNotAvailable});
    }
    MARK("txn: a write times out");
    timed_out_ = at->first + 1;
  }
}

void Shard::retry_completions(const Scene& scene) {
  for (const std::string& id : open_) complete_if_marked(scene, id);
}

void Shard::abort_overdue(const Scene& scene, const Deciding& with) {
  checked_ms_ = with.now_ms;
  for (const std::string& id : open_) abort_if_overdue(scene, id, with);
}

void Shard::abort_if_overdue(const Scene& scene, const std::string& id, const Deciding& with) {
  const Entry& entry = ids_.at(id);
  if (entry.pending || entry.stored->decided()) return;
  const bool in_time = entry.stored->started_ms >= with.now_ms - entry.stored->timeout_ms;
  if (in_time && !entry.timed_out) return;
  Transition transition = fence(with, *entry.stored);
  if (auto* next = std::get_if<Transaction>(&transition)) {
    MARK("txn: a transaction times out");
    store(scene, id, std::move(*next), Cause::kTimedOut);
  }
}

std::optional<Duration> Shard::time_out(const Scene& scene, const std::string& id,
                                        const Deciding& with) {
  Entry& entry = ids_.at(id);
  if (entry.stored->state != State::kOngoing) return std::nullopt;
  if (entry.pending && entry.pending->state != State::kOngoing) return std::nullopt;
  entry.timed_out = true;
  const std::int64_t left_ms =
      entry.stored->started_ms.value_or(0) + entry.stored->timeout_ms - with.now_ms;
  abort_if_overdue(scene, id, with);
  return milliseconds(std::max<std::int64_t>(left_ms, 0));
}

void Shard::abort_timed_out(const Scene& scene, const Deciding& with) {
  for (const std::string& id : open_) {
    if (ids_.at(id).timed_out) abort_if_overdue(scene, id, with);
  }
}

void Shard::expire_ids(const Scene& scene) {
  if (loading_) return;
  const std::int64_t idle_since_ms = scene.step.wall().unix_ms() - scene.config.id_expiration_ms;
  for (const auto& [id, entry] : ids_) {
    if (entry.pending || entry.stored->open() || entry.stored->updated_ms > idle_since_ms) continue;
    MARK("txn: a transactional id expires");
    store(scene, id, {.producer = entry.stored->producer, .state = State::kDead}, Cause::kExpired);
  }
}

void Shard::Entry::describe(StateVisitor& v) const {
  visit(v, "stored", stored), visit(v, "pending", pending), visit(v, "unmarked", unmarked);
  if (timed_out) visit(v, "timed out", timed_out);
}

void Shard::describe(StateVisitor& v) const {
  visit(v, "partition", partition_), visit(v, "epoch", epoch_), visit(v, "loading", loading_);
  visit(v, "committed", committed_), visit(v, "ids", ids_);
}

}  // namespace logarium::txn
