#include "engine/client/command.hpp"

#include "engine/base/digest.hpp"
#include "engine/protocol/api_table.hpp"

namespace logarium::client {
namespace {

void add(Digest& d, const TopicPartition& partition) {
  d.add(std::string_view(partition.topic));
  d.add(std::int64_t{partition.partition.value()});
}

void add(Digest& d, PartitionRef partition) {
  d.add(partition.topic.high);
  d.add(partition.topic.low);
  d.add(std::int64_t{partition.partition.value()});
}

void add(Digest& d, const SeekTarget& target) {
  d.add(static_cast<std::uint64_t>(target.kind));
  d.add(target.value);
  d.add(std::int64_t{target.offset_epoch ? target.offset_epoch->value() : -1});
}

void add(Digest& d, const std::vector<CommittedOffset>& offsets) {
  for (const CommittedOffset& entry : offsets) {
    add(d, entry.partition);
    d.add(entry.next.value());
    d.add(std::int64_t{entry.epoch ? entry.epoch->value() : -1});
    d.add(entry.topic.low);
  }
}

Digest start(CommandKind kind) {
  Digest d;
  d.add(static_cast<std::uint64_t>(kind));
  return d;
}

}  // namespace

std::uint64_t Produce::hash() const {
  Digest d = start(kind);
  d.add(std::string_view(topic));
  d.add(std::int64_t{partition ? partition->value() : -1});
  d.add(timestamp_ms.value_or(-1));
  for (const ProduceRecord& record : records) {
    d.add(record.tag);
    d.add(record.key ? hash_bytes(record.key->view()) : 1);
    if (record.value) d.add(record.value->view());
    for (const ProduceRecord::Header& header : record.headers) {
      d.add(std::string_view(header.key));
      d.add(header.value.view());
    }
  }
  return d.value();
}

std::uint64_t ProduceResult::hash() const {
  Digest d;
  add(d, partition);
  d.add(static_cast<std::int64_t>(error));
  d.add(static_cast<std::uint64_t>(certainty));
  d.add(base ? base->value() : -1);
  for (const std::uint64_t tag : tags) d.add(tag);
  return d.value();
}

std::uint64_t Flush::hash() const { return start(kind).value(); }
std::uint64_t FlushResult::hash() const { return 1; }

std::uint64_t Assign::hash() const {
  Digest d = start(kind);
  for (const Entry& entry : partitions) {
    add(d, entry.partition);
    add(d, entry.from);
  }
  return d.value();
}
std::uint64_t AssignResult::hash() const { return 2; }

std::uint64_t Seek::hash() const {
  Digest d = start(kind);
  add(d, partition);
  add(d, to);
  return d.value();
}

std::uint64_t Pause::hash() const {
  Digest d = start(kind);
  for (const TopicPartition& partition : partitions) add(d, partition);
  d.add(static_cast<std::uint64_t>(flow));
  return d.value();
}

std::uint64_t Subscribe::hash() const {
  Digest d = start(kind);
  for (const std::string& topic : topics) d.add(std::string_view(topic));
  if (pattern) d.add(std::string_view(pattern->text()));
  return d.value();
}

std::uint64_t Commit::hash() const {
  Digest d = start(kind);
  add(d, offsets);
  return unvalidated ? mix64(d.value()) : d.value();
}
std::uint64_t CommitResult::hash() const { return mix64(static_cast<std::uint64_t>(error) + 3); }

std::uint64_t Poll::hash() const {
  Digest d = start(kind);
  d.add(wait.ns);
  d.add(timeout.ns);
  return d.value();
}

std::uint64_t PollResult::hash() const {
  Digest d;
  for (const PolledBatch& batch : batches) {
    add(d, batch.ref);
    d.add(batch.from.value());
    d.add(batch.next.value());
    d.add(batch.batch.identity());
  }
  for (const PollError& error : errors) {
    add(d, error.partition);
    d.add(static_cast<std::uint64_t>(error.kind));
    d.add(static_cast<std::int64_t>(error.error));
    d.add(error.position ? error.position->value() : -1);
    d.add(error.divergent ? error.divergent->offset.value() : -1);
    d.add(std::int64_t{error.divergent ? error.divergent->epoch.value() : -1});
  }
  d.add(std::int64_t{records});
  for (const OwnershipChange& change : changes) {
    d.add(static_cast<std::uint64_t>(change.kind));
    d.add(std::int64_t{change.generation});
    for (const TopicPartition& partition : change.partitions) add(d, partition);
  }
  if (group_error != ErrorCode::kNone) d.add(static_cast<std::int64_t>(group_error));
  return d.value();
}

std::uint64_t Transact::hash() const {
  Digest d = start(kind);
  d.add(static_cast<std::uint64_t>(step));
  add(d, offsets);
  d.add(std::string_view(group.group_id));
  d.add(std::int64_t{group.generation});
  d.add(std::string_view(group.member_id));
  return d.value();
}

std::uint64_t TransactResult::hash() const {
  Digest d;
  d.add(static_cast<std::uint64_t>(step));
  d.add(static_cast<std::uint64_t>(failure));
  d.add(static_cast<std::int64_t>(error));
  return d.value();
}

CommandResultRef transact_result(Transact::Step step, TransactResult::Failure failure,
                                 ErrorCode error) {
  auto result = std::make_shared<TransactResult>();
  result->step = step;
  result->failure = failure;
  result->error = error;
  return result;
}

std::uint64_t AdminCall::hash() const {
  Digest d = start(kind);
  const std::int16_t key = request->api_key();
  d.add(std::int64_t{key});
  const protocol::ApiEntry* api = protocol::find_api(static_cast<protocol::ApiKey>(key));
  if (api != nullptr) d.add(request->hash(api->versions.max));
  d.add(timeout ? timeout->ns : -1);
  d.add(std::int64_t{broker ? broker->value() : -1});
  if (reset) d.add(std::string_view(reset->group));
  if (reset && reset->back) d.add(reset->back->ns);
  if (version) d.add(std::int64_t{*version});
  return d.value();
}

std::uint64_t AdminResult::hash() const {
  Digest d;
  d.add(static_cast<std::int64_t>(error));
  if (response != nullptr) {
    const auto key = static_cast<protocol::ApiKey>(response->api_key());
    const protocol::ApiEntry* api = protocol::find_api(key);
    if (api != nullptr) d.add(response->hash(version.value_or(api->versions.max)));
  }
  return d.value();
}

}  // namespace logarium::client
