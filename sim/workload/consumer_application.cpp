#include "sim/workload/consumer_application.hpp"

#include <typeinfo>

#include "engine/base/state_visitor.hpp"
#include "sim/workload/polled.hpp"

namespace logarium::workload {

using client::SeekTarget;

ConsumerApplication::ConsumerApplication(const ConsumerLoad& load, Random random)
    : load_(load), random_(random) {
  for (const TopicPartition& partition : load_.partitions) {
    place_indexes_.emplace(partition, places_.size());
    places_.emplace_back().partition = partition;
  }
}

void ConsumerApplication::started(const Now&, Calls& out) {
  auto assign = std::make_shared<client::Assign>();
  for (Place& place : places_) {
    SeekTarget from = load_.from;
    place.read_before = place.next.has_value();
    if (place.next) {
      from.kind = SeekTarget::Kind::kOffset;
      from.value = place.next->value();
      from.offset_epoch = place.epoch;
    }
    assign->partitions.push_back({place.partition, from});
  }
  out.add(CommandId(next_command_++), std::move(assign));
  poll(out);
}

void ConsumerApplication::ended(const Now&) { next_poll_ = kNever; }

void ConsumerApplication::poll(Calls& out) {
  auto call = std::make_shared<client::Poll>();
  call->wait = load_.poll_wait;
  out.add(CommandId(next_command_++), std::move(call));
  next_poll_ = kNever;
}

void ConsumerApplication::wake(const Now& now, Calls& out) {
  if (next_poll_ <= now.monotonic) poll(out);
}

ConsumerApplication::Place* ConsumerApplication::place_of(const TopicPartition& partition) {
  const auto found = place_indexes_.find(partition);
  return found == place_indexes_.end() ? nullptr : &places_[found->second];
}

void ConsumerApplication::seek(const TopicPartition& partition, const SeekTarget& to, Calls& out) {
  out.add(CommandId(next_command_++), seek_command(partition, to));
}

void ConsumerApplication::read(const client::PolledBatch& batch, Instant at, Calls& out) {
  remember(batch, at, history_);
  Place* place = place_of(batch.partition);
  if (place == nullptr) return;
  // The topic was deleted and made again while the process was down: its place was in the old one.
  const bool elsewhere = place->read_before && place->topic != batch.ref.topic;
  place->read_before = false;
  place->topic = batch.ref.topic;
  place->next = batch.next;
  place->epoch.reset();
  if (batch.batch.partition_leader_epoch.value() >= 0) {
    place->epoch = batch.batch.partition_leader_epoch;
  }
  if (elsewhere) seek(batch.partition, load_.from, out);
}

void ConsumerApplication::on_answer(const Now& now, CommandId, const CommandResultRef& result,
                                    Calls& out) {
  const CommandResult* given = result.get();
  if (given == nullptr || typeid(*given) != typeid(client::PollResult)) return;
  const auto* polled = static_cast<const client::PollResult*>(given);
  history_.begin_poll();
  for (const client::PolledBatch& batch : polled->batches) read(batch, now.monotonic, out);
  errors_ += polled->errors.size();
  if (load_.think_time.ns > 0) {
    next_poll_ = now.monotonic + load_.think_time;
  } else {
    poll(out);
  }
}

std::unique_ptr<Application> ConsumerApplication::clone() const {
  return std::make_unique<ConsumerApplication>(*this);
}

void ConsumerApplication::Place::describe(StateVisitor& v) const {
  visit(v, "partition", partition);
  visit(v, "next", next);
  visit(v, "epoch", epoch);
  visit(v, "topic", topic);
  visit(v, "read before", read_before);
}

void ConsumerApplication::describe(StateVisitor& v) const {
  visit(v, "history", history_);
  visit(v, "places", places_);
  visit(v, "next poll", next_poll_);
  visit(v, "errors", errors_);
  visit(v, "next command", next_command_);
}

}  // namespace logarium::workload
