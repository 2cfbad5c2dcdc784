#include "engine/txn/records.hpp"

#include <optional>
#include <vector>

#include "engine/base/ensure.hpp"
#include "engine/protocol/codec/prefixed.hpp"

namespace logarium::txn {
namespace {

using protocol::since;

constexpr std::int16_t kKeyType = 0;

constexpr protocol::Layout layout_of(std::int16_t version) {
  return {version, version == 0 ? protocol::Lengths::kFixed : protocol::Lengths::kFlexible};
}

struct LogKey {
  std::string transactional_id = {};

  template <class V, class M>
  static void describe(V& v, M& m) {
    v("TransactionalId", m.transactional_id, since(0));
  }
};

struct LogTopic {
  std::string topic = {};
  std::vector<std::int32_t> partition_ids = {};

  bool operator==(const LogTopic&) const = default;
  template <class V, class M>
  static void describe(V& v, M& m) {
    v("Topic", m.topic, since(0));
    v("PartitionIds", m.partition_ids, since(0));
  }
};

struct LogValue {
  std::int64_t producer_id = 0;
  std::int64_t previous_producer_id = -1;
  std::int64_t next_producer_id = -1;
  std::int16_t producer_epoch = 0;
  std::int32_t timeout_ms = 0;
  std::int8_t status = 0;
  std::optional<std::vector<LogTopic>> topics = {};
  std::int64_t updated_ms = 0;
  std::int64_t started_ms = 0;
  std::int16_t client_version = 0;

  template <class V, class M>
  static void describe(V& v, M& m) {
    v("ProducerId", m.producer_id, since(0));
    v("PreviousProducerId", m.previous_producer_id, since(1).tagged(0, -1));
    v("NextProducerId", m.next_producer_id, since(1).tagged(1, -1));
    v("ProducerEpoch", m.producer_epoch, since(0));
    v("TransactionTimeoutMs", m.timeout_ms, since(0));
    v("TransactionStatus", m.status, since(0));
    v("TransactionPartitions", m.topics, since(0).nullable());
    v("TransactionLastUpdateTimestampMs", m.updated_ms, since(0));
    v("TransactionStartTimestampMs", m.started_ms, since(0));
    v("ClientTransactionVersion", m.client_version, since(1).tagged(2));
  }
};

Transaction transaction_of(const LogValue& value) {
  Transaction read{.producer = {ProducerId(value.producer_id), ProducerEpoch(value.producer_epoch)},
                   .state = static_cast<State>(value.status),
                   .timeout_ms = value.timeout_ms,
                   .updated_ms = value.updated_ms,
                   .client_version = value.client_version};
  if (value.started_ms >= 0) read.started_ms = value.started_ms;
  if (value.next_producer_id >= 0) read.next_id = ProducerId(value.next_producer_id);
  const bool bumped =
      read.client_version >= kEpochPerTransaction && (read.decided() || read.complete());
  if (value.previous_producer_id >= 0 && value.previous_producer_id != value.producer_id) {
    read.previous = Producer{ProducerId(value.previous_producer_id), kLastEpoch};
  } else if (bumped && value.producer_epoch > 0) {
    read.previous = Producer{read.producer.id,
                             ProducerEpoch(static_cast<std::int16_t>(value.producer_epoch - 1))};
  }
  if (!value.topics) return read;
  for (const LogTopic& topic : *value.topics) {
    for (const std::int32_t index : topic.partition_ids) {
      read.partitions.insert({topic.topic, PartitionIndex(index)});
    }
  }
  return read;
}

}  // namespace

Bytes encode_key(const std::string& transactional_id) {
  return protocol::encode_prefixed(kKeyType, LogKey{transactional_id}, layout_of(0));
}

Bytes encode_value(const Transaction& transaction, std::int16_t version) {
  ENSURE(version >= 0 && version <= kValueVersionMax);
  LogValue value{.producer_id = transaction.producer.id.value(),
                 .producer_epoch = transaction.producer.epoch.value(),
                 .timeout_ms = transaction.timeout_ms,
                 .status = static_cast<std::int8_t>(transaction.state),
                 .updated_ms = transaction.updated_ms,
                 .started_ms = transaction.started_ms.value_or(-1),
                 .client_version = transaction.client_version};
  if (transaction.previous && transaction.previous->id != transaction.producer.id) {
    value.previous_producer_id = transaction.previous->id.value();
  }
  if (transaction.next_id) value.next_producer_id = transaction.next_id->value();
  if (transaction.state != State::kEmpty) {
    std::vector<LogTopic>& topics = value.topics.emplace();
    for (const TopicPartition& one : transaction.partitions) {
      if (topics.empty() || topics.back().topic != one.topic) topics.push_back({one.topic, {}});
      topics.back().partition_ids.push_back(one.partition.value());
    }
  }
  return protocol::encode_prefixed(version, value, layout_of(version));
}

Result<std::string> decode_key(const Bytes& bytes) {
  if (protocol::prefix_of(bytes) != kKeyType)
    return Error{"transaction key: the type is not known"};
  LogKey key;
  const auto failed = protocol::decode_prefixed(key, bytes, layout_of(0));
  if (failed) return Error{"transaction key: " + failed->message};
  return key.transactional_id;
}

Result<Transaction> decode_value(const Bytes& bytes) {
  const std::optional<std::int16_t> version = protocol::prefix_of(bytes);
  if (!version || *version < 0 || *version > kValueVersionMax) {
    return Error{"transaction value: the version is not known"};
  }
  LogValue value;
  const auto failed = protocol::decode_prefixed(value, bytes, layout_of(*version));
  if (failed) return Error{"transaction value: " + failed->message};
  if (value.status < 0 || static_cast<State>(value.status) > State::kCompleteAbort) {
    return Error{"transaction value: state " + std::to_string(value.status) + " is never stored"};
  }
  return transaction_of(value);
}

}  // namespace logarium::txn
