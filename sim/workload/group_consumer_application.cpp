#include "sim/workload/group_consumer_application.hpp"

#include <algorithm>
#include <typeinfo>
#include <utility>

#include "engine/base/state_visitor.hpp"
#include "sim/workload/polled.hpp"

namespace logarium::workload {

using client::OwnershipChange;

GroupConsumerApplication::GroupConsumerApplication(GroupLoad load, Random random)
    : load_(std::move(load)), random_(random) {}

void GroupConsumerApplication::started(const Now& now, Calls& out) {
  enter(now.monotonic, out);
  poll(now.monotonic, out);
}

void GroupConsumerApplication::enter(Instant now, Calls& out) {
  started_at_ = now;
  group_error_ = client::ErrorCode::kNone;
  stop_by_ = kNever;
  subscribe(out);
}

void GroupConsumerApplication::ended(const Now& now) {
  if (holds_records()) group_.abandoned(polls_);
  group_.process_ended(now.monotonic);
  using_ = used_ = {};
  asked_at_ = {};
  places_.clear();
  revoked_.clear();
  done_at_ = kNever;
  stop_by_ = kNever;
  task_ = Task::kPolling;
}

bool GroupConsumerApplication::stop(const Now& now) {
  if (task_ == Task::kPolling || task_ == Task::kBeginsAnew || task_ == Task::kStopped) {
    return true;
  }
  stop_by_ = std::min(stop_by_, now.monotonic + kGraceTime);
  return false;
}

void GroupConsumerApplication::subscribe(Calls& out) {
  auto call = std::make_shared<client::Subscribe>();
  call->topics = load_.topics;
  out.add(CommandId(next_command_++), std::move(call));
}

void GroupConsumerApplication::instructed(const Now&, const Instruction& instruction, Calls& out) {
  load_.topics = instruction.topics;
  if (task_ != Task::kStopped) subscribe(out);
}

// The poll tells the client that what it took away is dealt with.
void GroupConsumerApplication::poll(Instant now, Calls& out) {
  if (stop_by_ != kNever) {
    // All is done: with automatic commits the client has to be told, since no poll says so.
    const bool last = load_.commits == GroupLoad::Commits::kAutomatic && load_.auto_commit &&
                      task_ == Task::kProcessing;
    task_ = last ? Task::kCommitting : Task::kStopped;
    next_ = Next::kPoll;
    if (last) out.add(CommandId(next_command_++), std::make_shared<client::Commit>());
    return;
  }
  for (const TopicPartition& partition : std::exchange(revoked_, {})) {
    group_.given_up(partition, Ownership::End::kRevoked, now);
    forget(partition);
  }
  if (asked_at_ > started_at_ && polled_at_ >= asked_at_) {
    using_.all = using_.all + (now - asked_at_);
    using_.between_polls = using_.between_polls + (now - polled_at_);
  }
  if (using_.all >= milliseconds(500)) used_ = std::exchange(using_, {});
  asked_at_ = now;
  auto call = std::make_shared<client::Poll>();
  call->wait = load_.poll_wait;
  call->timeout = load_.poll_timeout;
  out.add(CommandId(next_command_++), std::move(call));
  task_ = Task::kPolling;
}

void GroupConsumerApplication::on_answer(const Now& now, CommandId, const CommandResultRef& result,
                                         Calls& out) {
  const CommandResult* given = result.get();
  if (given == nullptr || task_ == Task::kStopped) return;
  if (typeid(*given) == typeid(client::PollResult)) {
    take(*static_cast<const client::PollResult*>(given), now.monotonic, out);
  } else if (typeid(*given) == typeid(client::CommitResult)) {
    committed(*static_cast<const client::CommitResult*>(given), now.monotonic, out);
  }
}

void GroupConsumerApplication::take(const client::PollResult& polled, Instant now, Calls& out) {
  history_.begin_poll();
  ++polls_;
  polled_at_ = now;
  for (const OwnershipChange& one : polled.changes) change(one, now);
  if (polled.group_error != client::ErrorCode::kNone) {
    group_error_ = polled.group_error;
    task_ = Task::kStopped;
    if (group_error_ == client::ErrorCode::kUnreleasedInstanceId) {
      // It was killed, and its session goes on: whoever watches over it starts it once more.
      task_ = Task::kBeginsAnew;
      done_at_ = now + kPauseBeforeAnew;
    }
    return;
  }
  for (const client::PolledBatch& batch : polled.batches) read(batch, now);
  errors_ += polled.errors.size();
  records_ = polled.records;
  using_.records += records_;
  using_.polls += records_ > 0 ? 1 : 0;
  const bool first_commits =
      records_ == 0 || load_.commits == GroupLoad::Commits::kBeforeProcessing;
  if (first_commits && owes_commit()) {
    commit(records_ == 0 ? Next::kPoll : Next::kProcess, out);
  } else {
    process(now, out);
  }
}

void GroupConsumerApplication::change(const OwnershipChange& change, Instant now) {
  for (const TopicPartition& partition : change.partitions) {
    switch (change.kind) {
      case OwnershipChange::Kind::kAssigned:
        group_.assigned(partition, change.generation, now);
        places_.emplace_back().partition = partition;
        break;
      case OwnershipChange::Kind::kRevoked:
        revoked_.push_back(partition);
        if (!load_.commits_on_revoke) forget(partition);
        break;
      case OwnershipChange::Kind::kLost:
        group_.given_up(partition, Ownership::End::kLost, now);
        forget(partition);
        break;
    }
  }
}

void GroupConsumerApplication::forget(const TopicPartition& partition) {
  std::erase_if(places_, [&](const Place& place) { return place.partition == partition; });
}

void GroupConsumerApplication::read(const client::PolledBatch& batch, Instant now) {
  const auto place = std::find_if(places_.begin(), places_.end(), [&batch](const Place& one) {
    return one.partition == batch.partition;
  });
  if (place != places_.end() && !place->read) history_.begin_anew();
  remember(batch, now, history_);
  if (place == places_.end()) return;
  place->topic = batch.ref.topic;
  place->read = batch.next;
  place->epoch.reset();
  const LeaderEpoch epoch = batch.batch.partition_leader_epoch;
  if (epoch.value() >= 0) place->epoch = epoch;
}

Duration GroupConsumerApplication::work(Instant now) {
  Duration total = load_.per_poll.draw(random_);
  for (std::int64_t i = 0; i < records_ && !load_.per_record.is_zero(); ++i) {
    total = total + load_.per_record.draw(random_);
  }
  constexpr std::int64_t kMinuteInMs = 60'000;
  total = total + load_.more_per_minute / kMinuteInMs * (now - started_at_).whole_ms();
  using_.work = using_.work + total;
  return total;
}

void GroupConsumerApplication::process(Instant now, Calls& out) {
  const Duration time = records_ == 0 ? Duration{} : work(now);
  if (time.ns == 0) return processed(now, out);
  task_ = Task::kProcessing;
  done_at_ = now + time;
}

void GroupConsumerApplication::wake(const Now& now, Calls& out) {
  if (task_ == Task::kBeginsAnew && done_at_ <= now.monotonic) {
    done_at_ = kNever;
    group_error_ = client::ErrorCode::kNone;
    subscribe(out);
    return poll(now.monotonic, out);
  }
  if (done_at_ <= now.monotonic) {
    last_work_ = last_work();
    processed(now.monotonic, out);
  } else if (stop_by_ <= now.monotonic) {
    if (works()) group_.abandoned(polls_);
    task_ = Task::kStopped;
    done_at_ = stop_by_ = kNever;
  }
}

void GroupConsumerApplication::processed(Instant now, Calls& out) {
  done_at_ = kNever;
  if (records_ > 0 && owes_commit()) {
    commit(Next::kPoll, out);
  } else {
    poll(now, out);
  }
}

bool GroupConsumerApplication::owes_commit() const {
  return load_.commits != GroupLoad::Commits::kAutomatic &&
         std::any_of(places_.begin(), places_.end(),
                     [](const Place& place) { return place.read != place.committed; });
}

void GroupConsumerApplication::commit(Next next, Calls& out) {
  auto call = std::make_shared<client::Commit>();
  for (const Place& place : places_) {
    if (place.read == place.committed) continue;
    call->offsets.push_back({place.partition, *place.read, place.epoch, place.topic});
  }
  if (!call->offsets.empty()) group_.begin_commit(polls_);
  out.add(CommandId(next_command_++), std::move(call));
  task_ = Task::kCommitting;
  next_ = next;
}

// What was not committed is tried again after the next poll, if the partitions are still its own.
void GroupConsumerApplication::committed(const client::CommitResult& result, Instant now,
                                         Calls& out) {
  if (task_ != Task::kCommitting) return;
  const bool stored = result.error == client::ErrorCode::kNone;
  group_.end_commit();
  for (Place& place : places_) {
    if (stored) place.committed = place.read;
  }
  if (next_ == Next::kProcess) {
    process(now, out);
  } else {
    poll(now, out);
  }
}

std::unique_ptr<Application> GroupConsumerApplication::clone() const {
  return std::make_unique<GroupConsumerApplication>(*this);
}

void GroupConsumerApplication::Place::describe(StateVisitor& v) const {
  visit(v, "partition", partition);
  visit(v, "topic", topic);
  visit(v, "read", read);
  visit(v, "epoch", epoch);
  visit(v, "committed", committed);
}

void GroupConsumerApplication::describe(StateVisitor& v) const {
  visit(v, "history", history_);
  visit(v, "group", group_);
  visit(v, "topics", load_.topics);
  visit(v, "task", task_);
  visit(v, "next", next_);
  visit(v, "places", places_);
  visit(v, "revoked", revoked_);
  visit(v, "records", records_);
  visit(v, "polls", polls_);
  visit(v, "done at", done_at_);
  visit(v, "stop by", stop_by_);
  visit(v, "group error", group_error_);
  visit(v, "errors", errors_);
  visit(v, "next command", next_command_);
}

}  // namespace logarium::workload
