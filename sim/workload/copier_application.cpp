#include "sim/workload/copier_application.hpp"

#include <utility>
#include <vector>

#include "engine/base/state_visitor.hpp"
#include "sim/workload/polled.hpp"
#include "sim/workload/produced.hpp"
#include "sim/workload/record_value.hpp"

namespace logarium::workload {
namespace {

// Before inputs are read again: what failed at once would do so without end at one instant.
constexpr Duration kPauseAfterRewind = milliseconds(100);

// The same output would be refused again.
bool refuses_record(protocol::ErrorCode error) {
  using enum protocol::ErrorCode;
  return error == kInvalidRecord || error == kMessageTooLarge || error == kRecordListTooLarge ||
         error == kInvalidTimestamp || error == kTopicAuthorizationFailed;
}

}  // namespace

CopierApplication::CopierApplication(GroupLoad member, CopierLoad load, Random random)
    : GroupConsumerApplication(std::move(member), random), copier_(std::move(load)) {
  ENSURE(load_.topics.size() == 1);
  copies_ = {copier_.guarantee, copier_.group, load_.topics.front(), copier_.to, {}};
  load_.commits = copier_.guarantee == Guarantee::kAtMostOnce
                      ? GroupLoad::Commits::kBeforeProcessing
                      : GroupLoad::Commits::kAfterProcessing;
  if (copier_.guarantee == Guarantee::kExactlyOnce) {
    transactor_.emplace(TransactionHistory(copier_.transactional_id));
  }
}

void CopierApplication::started(const Now& now, Calls& out) {
  stage_ = Stage::kReading;
  if (!transactor_) return GroupConsumerApplication::started(now, out);
  enter(now.monotonic, out);
  initialise(out);
}

void CopierApplication::ended(const Now& now) {
  GroupConsumerApplication::ended(now);
  history_.abandon_open(now.monotonic);
  if (transactor_) transactor_->process_ended(now.monotonic);
}

// With its last output a poll is done: its transaction may commit when the process is gone.
bool CopierApplication::works() const {
  return task_ == Task::kProcessing && (stage_ == Stage::kWorking || stage_ == Stage::kSending);
}

void CopierApplication::initialise(Calls& out) {
  task_ = Task::kProcessing;
  stage_ = Stage::kInitialising;
  transactor_->initialise(out);
}

void CopierApplication::on_answer(const Now& now, CommandId id, const CommandResultRef& result,
                                  Calls& out) {
  const bool stopped = task_ == Task::kStopped;
  if (const auto* sent = dynamic_cast<const client::ProduceResult*>(result.get())) {
    remember(*sent, now.monotonic, history_);
    output_failed_ = output_failed_ || sent->error != client::ErrorCode::kNone;
    if (refuses_record(sent->error)) output_error_ = sent->error;
    const bool last = stage_ == Stage::kSending && history_.unended() == 0;
    if (last && !stopped) outputs_ended(now.monotonic, out);
  } else if (const auto* called = dynamic_cast<const client::TransactResult*>(result.get())) {
    const Transactor::News news = transactor_->take(*called, now.monotonic, out);
    if (!stopped) transacted(news, now.monotonic, out);
  } else {
    const auto* polled = dynamic_cast<const client::PollResult*>(result.get());
    if (polled != nullptr) keep_inputs(*polled);
    GroupConsumerApplication::on_answer(now, id, result, out);
  }
}

void CopierApplication::keep_inputs(const client::PollResult& polled) {
  inputs_ = {};
  ranges_.clear();
  membership_ = polled.group;
  output_failed_ = false;
  for (const client::PolledBatch& batch : polled.batches) {
    const InputRange range{batch.ref, batch.from, batch.next};
    ranges_.try_emplace(batch.partition, range).first->second.next = batch.next;
    protocol::RecordReader reader(batch.batch);
    for (protocol::RecordView record; reader.next(record);) {
      if (record.offset < batch.from || record.offset >= batch.next) continue;
      const std::optional<Uid> uid = uid_of(record);
      if (!uid) continue;
      InputRecord input{*uid, std::nullopt, std::nullopt};
      if (record.value) {
        input.value_bytes = record.value->size();
        input.random_bytes = random_bytes_in(*record.value);
      }
      if (record.key) input.key = Bytes::copy_of(*record.key);
      inputs_.push_back(std::move(input));
    }
  }
}

void CopierApplication::process(Instant now, Calls& out) {
  if (ranges_.empty()) return poll(now, out);
  task_ = Task::kProcessing;
  if (copier_.guarantee == Guarantee::kAtMostOnce && owes_commit()) {
    // The commit has failed, so another member may be given these records.
    group_.abandoned(polls_);
    rewind(Back::kToPoll, out);
    done_at_ = now + kPauseAfterRewind;
    return;
  }
  if (transactor_) transactor_->begin(make_uid(copier_.application, history_.begun()), now, out);
  stage_ = Stage::kWorking;
  records_ = 1;  // the others' time comes before their own outputs
  done_at_ = now + work(now);
}

// The time of one record, or of a pause, is over.
void CopierApplication::processed(Instant now, Calls& out) {
  done_at_ = kNever;
  if (stage_ == Stage::kBroken) return initialise(out);
  if (stage_ == Stage::kReading) return poll(now, out);
  while (!inputs_.empty()) {
    send_output(now, out);
    if (inputs_.empty() || load_.per_record.is_zero()) continue;
    done_at_ = now + load_.per_record.draw(random_);
    using_.work = using_.work + (done_at_ - now);
    return;
  }
  stage_ = Stage::kSending;
  if (history_.unended() == 0) return outputs_ended(now, out);
  out.add(CommandId(next_command_++), std::make_shared<client::Flush>());
}

void CopierApplication::send_output(Instant now, Calls& out) {
  InputRecord input = inputs_.pop_front();
  const Uid uid = make_uid(copier_.application, history_.begun());
  history_.begin_send(uid, now);
  copies_.inputs.push_back(input.uid);
  if (transactor_) transactor_->history().sent(1);
  auto call = std::make_shared<client::Produce>();
  call->topic = copier_.to;
  call->records.push_back(
      record_of(uid, std::move(input.key), input.value_bytes, input.random_bytes));
  out.add(CommandId(next_command_++), std::move(call));
}

void CopierApplication::outputs_ended(Instant now, Calls& out) {
  if (transactor_) return send_offsets(out);
  stage_ = Stage::kReading;
  if (!output_failed_ || copier_.guarantee == Guarantee::kAtMostOnce) {
    output_error_ = protocol::ErrorCode::kNone;
    return GroupConsumerApplication::processed(now, out);
  }
  rewind(Back::kToPoll, out);
  done_at_ = now + kPauseAfterRewind;
}

// An output that failed is raised by this call.
void CopierApplication::send_offsets(Calls& out) {
  std::vector<client::CommittedOffset> offsets;
  std::vector<InputRange> inputs;
  for (const Place& place : places_) {
    const auto range = ranges_.find(place.partition);
    if (range == ranges_.end()) continue;
    offsets.push_back({place.partition, range->second.next, place.epoch, place.topic});
    inputs.push_back(range->second);
  }
  transactor_->history().processed(std::move(inputs));
  transactor_->send_offsets(std::move(offsets), membership_, out);
  stage_ = Stage::kEnding;
}

void CopierApplication::transacted(Transactor::News news, Instant now, Calls& out) {
  using News = Transactor::News;
  using Asked = TransactionOp::Asked;
  switch (news) {
    case News::kNone:
      return;
    case News::kOffsetsSent:
      return transactor_->end(
          random_.chance_ppm(copier_.aborts_ppm) ? Asked::kAbort : Asked::kCommit, out);
    case News::kCommitted:
      return read_on(now, out);
    case News::kAborted:
      if (!copier_.rewinds) return read_on(now, out);
      rewind(Back::kToPoll, out);
      done_at_ = now + kPauseAfterRewind;
      return;
    case News::kInitialised:
      // Only the group's offsets tell what became of the last transaction.
      rewind(Back::kToCommitted, out);
      return poll(now, out);
    case News::kFenced:
    case News::kFailed:
      stage_ = Stage::kBroken;
      done_at_ =
          now + (news == News::kFenced ? copier_.restart_after.draw(random_) : kPauseAfterFailure);
      return;
  }
}

// No offset is committed outside a transaction.
void CopierApplication::read_on(Instant now, Calls& out) {
  for (Place& place : places_) place.committed = place.read;
  output_error_ = protocol::ErrorCode::kNone;
  stage_ = Stage::kReading;
  poll(now, out);
}

void CopierApplication::rewind(Back back, Calls& out) {
  using Kind = client::SeekTarget::Kind;
  for (Place& place : places_) {
    const auto range = ranges_.find(place.partition);
    if (range == ranges_.end()) continue;
    client::SeekTarget to{Kind::kCommitted, 0, std::nullopt, range->second.from};
    if (back == Back::kToPoll) to = {Kind::kOffset, range->second.from.value(), std::nullopt};
    out.add(CommandId(next_command_++), seek_command(place.partition, to));
    place.read.reset();
    place.committed.reset();
  }
  stage_ = Stage::kReading;
}

std::unique_ptr<Application> CopierApplication::clone() const {
  return std::make_unique<CopierApplication>(*this);
}

void CopierApplication::describe(StateVisitor& v) const {
  GroupConsumerApplication::describe(v);
  visit(v, "transactions", transactor_);
  visit(v, "stage", stage_);
  visit(v, "inputs left", inputs_.size());
  visit(v, "output failed", output_failed_);
}

}  // namespace logarium::workload
