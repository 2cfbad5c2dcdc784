#include "sim/rest/writer.hpp"

#include <algorithm>

#include "sim/rest/fields.hpp"

namespace logarium::rest {
namespace {

constexpr std::chrono::seconds kTopicFresh{1};

// A record's tag is its request's number and its index there.
std::uint64_t tag_of(std::uint64_t request, std::size_t index) {
  return request * kListItemsMax + index;
}

Refusal write_failure(const client::ProduceResult& result) {
  const bool certain = result.certainty == client::ProduceResult::Certainty::kCertain;
  Refusal failure = kafka_refusal(
      result.error, certain ? "the record was not written" : "the record may have been written");
  if (failure.reason == Reason::kKafkaBadRequest) failure.reason = Reason::kKafka;
  if (failure.reason == Reason::kNoTopic) failure.reason = Reason::kKafkaRetriable;
  return failure;
}

// After such an error a producer refuses every record.
bool is_fatal(const client::ProduceResult& result) {
  const ErrorCode error = result.error;
  return result.partition.partition.value() < 0 && !protocol::is_retriable(error) &&
         error != ErrorCode::kMessageTooLarge;
}

void stamp(std::vector<Outgoing>& records) {
  const auto now = std::chrono::duration_cast<std::chrono::milliseconds>(
      std::chrono::system_clock::now().time_since_epoch());
  for (Outgoing& one : records) one.timestamp_ms = one.timestamp_ms.value_or(now.count());
}

Task<> close_producer(std::unique_ptr<Link> link) { co_return co_await link->close(); }

}  // namespace

Task<std::int32_t> Writer::partitions_of(const std::string& topic, std::int32_t highest) {
  if (const auto known = topics_.find(topic);
      known != topics_.end() && highest < known->second.partitions) {
    if (Clock::now() - known->second.checked < kTopicFresh) co_return known->second.partitions;
    // Other requests go on meanwhile.
    known->second.checked = Clock::now();
  }
  std::optional<Refusal> refusal;
  Task<TopicFacts> lookup = cluster_.topic(topic, Cluster::AutoCreate::kYes);
  const std::optional<TopicFacts> facts = co_await lookup.attempt(refusal);
  if (!facts) {
    if (refusal->reason != Reason::kKafkaRetriable) forget(topic);
    co_return *refusal;
  }
  const auto count = static_cast<std::int32_t>(facts->partitions.size());
  // The topic was re-created, and the producer may still write to partitions that are gone.
  if (topics_.contains(topic) && count < topics_.at(topic).partitions) retire();
  topics_[topic] = {count, Clock::now()};
  co_return count;
}

Task<std::vector<Written>> Writer::write(const std::string& topic, std::vector<Outgoing>& records) {
  ENSURE(records.size() <= kListItemsMax);
  std::int32_t highest = -1;
  for (const Outgoing& one : records) highest = std::max(highest, one.partition.value_or(-1));
  // A lab measures waits from the timestamp, but distrusts one from before the first connection.
  if (next_request_ > 0) stamp(records);
  const std::int32_t count = co_await partitions_of(topic, highest);

  const std::uint64_t request = next_request_++;
  Signal done(upstream_.loop);
  Pending& pending = pending_[request];
  pending.raise = done.raiser();
  pending.results.resize(records.size());
  for (std::size_t i = 0; i < records.size(); ++i) {
    const std::int32_t partition = records[i].partition.value_or(0);
    if (partition >= 0 && partition < count) {
      ++pending.open;
    } else {
      pending.results[i].failure = no_partition(topic, partition);
    }
  }
  if (pending.open > 0) {
    send(topic, records, request);
    co_await done;
  }
  if (pending.broke_producer) retire();
  std::vector<Written> results = std::move(pending.results);
  pending_.erase(request);
  co_return results;
}

// Neighbours with the same partition and timestamp share a command.
void Writer::send(const std::string& topic, std::vector<Outgoing>& records, std::uint64_t request) {
  if (!link_) {
    const Duration patience =
        milliseconds(config_.max_block_ms) + milliseconds(config_.delivery_timeout_ms);
    link_ = std::make_unique<Link>(upstream_, config_, patience,
                                   std::bind_front(&Writer::on_result, this));
  }
  const std::vector<Written>& results = pending_.at(request).results;
  std::shared_ptr<client::Produce> command;
  for (std::size_t i = 0; i < records.size(); ++i) {
    if (results[i].failure) continue;
    Outgoing& one = records[i];
    std::optional<PartitionIndex> partition;
    if (one.partition) partition.emplace(*one.partition);
    if (!command || command->partition != partition || command->timestamp_ms != one.timestamp_ms) {
      if (command) link_->give(std::move(command));
      command = std::make_shared<client::Produce>();
      if (i == 0) command->records.reserve(records.size());
      command->topic = topic;
      command->partition = partition;
      command->timestamp_ms = one.timestamp_ms;
    }
    one.record.tag = tag_of(request, i);
    command->records.push_back(std::move(one.record));
  }
  link_->give(std::move(command));
}

void Writer::on_result(const CommandResult& answer) {
  const auto& result = static_cast<const client::ProduceResult&>(answer);
  for (std::size_t i = 0; i < result.tags.size(); ++i) {
    Pending& pending = pending_.at(result.tags[i] / kListItemsMax);
    Written& written = pending.results[result.tags[i] % kListItemsMax];
    written.partition = result.partition.partition.value();
    if (result.base) written.offset = result.base->value() + static_cast<std::int64_t>(i);
    if (result.error != ErrorCode::kNone) {
      written.failure = write_failure(result);
      pending.broke_producer |= is_fatal(result);
    }
    if (--pending.open == 0) pending.raise();
  }
}

void Writer::forget(const std::string& topic) {
  if (topics_.erase(topic) > 0) retire();
}

void Writer::expire() {
  const auto idle = [now = Clock::now()](const auto& topic) {
    return now - topic.second.checked > kLinkIdleMax;
  };
  if (std::erase_if(topics_, idle) > 0) retire();
}

void Writer::retire() {
  if (link_) upstream_.tasks.spawn(close_producer(std::move(link_)));
}

}  // namespace logarium::rest
