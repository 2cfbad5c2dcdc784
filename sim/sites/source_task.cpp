#include "sim/sites/source_task.hpp"

#include <fmt/format.h>

#include "engine/protocol/records.hpp"
#include "sim/run/groups.hpp"
#include "sim/workload/record_value.hpp"
#include "sim/workload/relay_application.hpp"

namespace logarium::sites {
namespace {

using Step = client::Transact::Step;

Uid next_uid_of(const Line& writer) {
  const workload::Application* application = writer.site().run().world().application(writer.node());
  return dynamic_cast<const workload::RelayApplication&>(*application).next_uid();
}

client::ProduceRecord copy_of(const protocol::RecordView& record, Uid uid) {
  const auto header = [](std::string_view key, std::uint64_t number) {
    return client::ProduceRecord::Header{std::string(key),
                                         workload::make_value(number, workload::kUidBytes)};
  };
  client::ProduceRecord copy{
      uid,
      {},
      {},
      {header(kSourceUid, workload::uid_of(record).value_or(0)),
       header(kSourceOffset, static_cast<std::uint64_t>(record.offset.value()))}};
  if (record.key) copy.key = Bytes::copy_of(*record.key);
  if (record.value) {
    const bool whole = record.value->size() >= workload::kUidBytes;
    copy.value = workload::make_value(uid, std::max(record.value->size(), workload::kUidBytes),
                                      whole ? workload::random_bytes_in(*record.value) : 0);
  } else {
    copy.headers.push_back(header(workload::kUidHeader, uid));
  }
  return copy;
}

}  // namespace

std::uint16_t application_of(const Worker::Topic& topic) {
  return workload::application_of(next_uid_of(*topic.writer));
}

SourceTask::SourceTask(Worker& worker, CheckpointTask& checkpoints,
                       std::function<void(client::ErrorCode)> failed)
    : worker_(worker), checkpoints_(checkpoints), failed_(std::move(failed)) {
  for (const Worker::Topic& topic : worker_.topics)
    topic.writer->on_produced = [this](const client::ProduceResult& result) { produced(result); };
}

void SourceTask::start() {
  life_ = {};
  for (const Worker::Topic& topic : worker_.topics) {
    life_.next_uids[topic.writer] = next_uid_of(*topic.writer);
    if (worker_.model.config.is_exactly_once()) transact(*topic.writer, Step::kInit);
  }
  worker_.every(milliseconds(worker_.model.config.offset_flush_interval_ms.value()),
                [this] { flush_offsets(); });
}

void SourceTask::follow(const PartitionCounts& partitions) {
  life_.wanted = partitions;
  if (life_.steps == 0) assign();
  go_on();
}

void SourceTask::go_on() {
  if (life_.broken || life_.polling || life_.steps > 0 || life_.bytes >= kBufferBytes) return;
  for (const auto& [partition, copy] : life_.uncommitted) checkpoints_.copied(partition, copy);
  if (!std::exchange(life_.uncommitted, {}).empty()) checkpoints_.flush_syncs();
  assign();
  if (life_.places.empty()) return;
  life_.polling = true;
  worker_.reader.call<client::PollResult>(
      std::make_shared<client::Poll>(),
      [this](const client::PollResult& result) { polled(result); });
}

void SourceTask::assign() {
  const std::size_t before = life_.places.size();
  for (const auto& [topic, count] : std::exchange(life_.wanted, {})) {
    for (std::int32_t index = 0; index < count; ++index)
      life_.places.try_emplace({topic, PartitionIndex(index)});
  }
  if (life_.places.size() == before) return;
  auto assign = std::make_shared<client::Assign>();
  for (const auto& [partition, place] : life_.places) {
    client::SeekTarget from;
    if (const std::optional<Offset> offset = resume_at(partition))
      from = {client::SeekTarget::Kind::kOffset, offset->value(), {}};
    assign->partitions.push_back({partition, from});
  }
  worker_.reader.call(std::move(assign));
}

std::optional<Offset> SourceTask::resume_at(const TopicPartition& partition) const {
  if (!worker_.model.config.is_exactly_once() ||
      !worker_.model.obeys(scenario::kOffsetsInTransaction)) {
    return stored_.contains(partition) ? std::optional(stored_.at(partition)) : std::nullopt;
  }
  // The offsets of a transaction commit with its records, so the last committed copy has them.
  const Worker::Topic& topic = *worker_.topic(partition.topic);
  const auto remote = worker_.target.partitions_of(topic.to);
  const auto index = static_cast<std::size_t>(partition.partition.value());
  if (index >= remote.size()) return std::nullopt;
  const Ledger::Log& log = worker_.target.ledger().log(remote[index]->ref);
  const auto is_own = [&](const Ledger::Record& one) {
    return workload::application_of(one.uid) == application_of(topic);
  };
  const Ledger::Record* last = nullptr;
  for (auto at = log.records.rbegin(); at != log.records.rend() && last == nullptr; ++at) {
    if (is_own(*at) && worker_.target.is_committed(*remote[index], at->offset)) last = &*at;
  }
  // The stored offsets stay when the target loses the copies.
  for (const auto& [record, held_until] : log.lost_records) {
    if (is_own(record) && !record.aborted && record.visible != kForever &&
        (last == nullptr || record.uid > last->uid))
      last = &record;
  }
  return last == nullptr ? std::nullopt : std::optional(last->source_offset + 1);
}

void SourceTask::polled(const client::PollResult& result) {
  life_.polling = false;
  for (const client::PollError& error : result.errors) return fail(error.error);
  std::vector<Line*> in_transaction;
  for (const client::PolledBatch& batch : result.batches) {
    Line* writer = worker_.topic(batch.partition.topic)->writer;
    if (worker_.model.config.is_exactly_once() && std::ranges::count(in_transaction, writer) == 0) {
      in_transaction.push_back(writer);
      transact(*writer, Step::kBegin);
    }
    send(batch);
  }
  for (Line* writer : in_transaction) transact(*writer, Step::kCommit);
  go_on();
}

void SourceTask::send(const client::PolledBatch& batch) {
  const Worker::Topic& topic = *worker_.topic(batch.partition.topic);
  Place& place = life_.places.at(batch.partition);
  auto produce = std::make_shared<client::Produce>();
  produce->topic = topic.to;
  produce->partition = batch.partition.partition;
  protocol::RecordReader reader(batch.batch);
  for (protocol::RecordView record; reader.next(record);) {
    if (record.offset < batch.from || record.offset >= batch.next) continue;
    const Uid uid = life_.next_uids.at(topic.writer)++;
    produce->timestamp_ms = record.timestamp;
    produce->records.push_back(copy_of(record, uid));
    place.pending.push_back({uid, record.offset, record.value ? std::ssize(*record.value) : 0});
    life_.bytes += place.pending.back().bytes;
    life_.partition_of.emplace(uid, batch.partition);
  }
  place.polled = batch.next;
  if (!produce->records.empty()) topic.writer->call(std::move(produce));
}

void SourceTask::produced(const client::ProduceResult& result) {
  if (result.error != client::ErrorCode::kNone) fail(result.error);
  for (std::size_t i = 0; i < result.tags.size() && !life_.broken; ++i) {
    const auto open = life_.partition_of.extract(result.tags[i]);
    Place& place = life_.places.at(open.mapped());
    Pending& record = *std::ranges::lower_bound(place.pending, open.key(), {}, &Pending::uid);
    record.ended = true;
    life_.bytes -= record.bytes;
    if (result.base) {
      const Sync copy{record.source, *result.base + static_cast<std::int64_t>(i)};
      if (life_.steps > 0) life_.uncommitted.emplace_back(open.mapped(), copy);
      if (life_.steps == 0) checkpoints_.copied(open.mapped(), copy);
    }
    for (; !place.pending.empty() && place.pending.front().ended; place.pending.pop_front())
      place.done = place.pending.front().source + 1;
  }
  go_on();
}

void SourceTask::transact(Line& writer, Step step) {
  ++life_.steps;
  writer.call<client::TransactResult>(
      std::make_shared<client::Transact>(step), [this](const client::TransactResult& result) {
        if (result.failure != client::TransactResult::Failure::kNone) return fail(result.error);
        --life_.steps;
        go_on();
      });
}

void SourceTask::flush_offsets() {
  checkpoints_.flush_syncs();
  // The records of an open transaction are not done.
  if (life_.steps > 0) return;
  for (const auto& [partition, place] : life_.places) {
    const std::optional<Offset> next =
        worker_.model.obeys(scenario::kFlushAcknowledged) ? place.done : place.polled;
    if (!next || (stored_.contains(partition) && stored_.at(partition) == *next)) continue;
    worker_.state.store(scenario::source_offsets_topic(worker_.model), to_string(partition),
                        std::to_string(next->value()),
                        [this, key = partition, next](bool acknowledged) {
                          if (acknowledged) stored_[key] = *next;
                        });
  }
}

void SourceTask::fail(client::ErrorCode error) {
  if (!std::exchange(life_.broken, true)) worker_.after({}, [this, error] { failed_(error); });
}

std::string SourceTask::missing() const {
  if (!life_.partition_of.empty())
    return fmt::format("has {} records to write", life_.partition_of.size());
  if (life_.steps > 0) return "waits for its transaction";
  for (const Worker::Topic& topic : worker_.topics) {
    for (const checkers::PartitionState* partition : worker_.source.partitions_of(topic.from)) {
      if (run::has_read(worker_.source.run().world(), worker_.reader.node(), *partition)) continue;
      return fmt::format("has not read {}-{} to its end", topic.from,
                         partition->ref.partition.value());
    }
  }
  return {};
}

}  // namespace logarium::sites
