#include "engine/group/records.hpp"

#include <iterator>

#include "engine/base/ensure.hpp"
#include "engine/group/record_codec.hpp"
#include "engine/protocol/codec/described.hpp"

namespace logarium::group {

using protocol::only;
using protocol::since;

template <class V, class M>
void OffsetCommitKey::describe(V& v, M& m) {
  v("group", m.group, since(0));
  v("topic", m.topic, since(0));
  v("partition", m.partition, since(0));
}

template <class V, class M>
void OffsetCommitValue::describe(V& v, M& m) {
  v("offset", m.offset, since(0));
  v("leaderEpoch", m.leader_epoch, since(3));
  v("metadata", m.metadata, since(0));
  v("commitTimestamp", m.commit_timestamp, since(0));
  v("expireTimestamp", m.expire_timestamp, only(1, 1));
  v("topicId", m.topic_id, since(4).tagged(0));
}

template <class V, class M>
void GroupMetadataKey::describe(V& v, M& m) {
  v("group", m.group, since(0));
}

template <class V, class M>
void GroupMetadataValue::MemberMetadata::describe(V& v, M& m) {
  v("memberId", m.member_id, since(0));
  v("groupInstanceId", m.group_instance_id, since(3).nullable());
  v("clientId", m.client_id, since(0));
  v("clientHost", m.client_host, since(0));
  v("rebalanceTimeout", m.rebalance_timeout, since(1));
  v("sessionTimeout", m.session_timeout, since(0));
  v("subscription", m.subscription, since(0));
  v("assignment", m.assignment, since(0));
}

template <class V, class M>
void GroupMetadataValue::describe(V& v, M& m) {
  v("protocolType", m.protocol_type, since(0));
  v("generation", m.generation, since(0));
  v("protocol", m.protocol, since(0).nullable());
  v("leader", m.leader, since(0).nullable());
  v("currentStateTimestamp", m.current_state_timestamp, since(2));
  v("members", m.members, since(0));
}

namespace {

constexpr std::int16_t kLegacyOffsetCommit = 0;
// What Kafka writes since 4.1. Only version 1 has room for the time at which an offset expires.
constexpr std::int16_t kOffsetWritten = 4;
constexpr std::int16_t kExpiringOffsetWritten = 1;
constexpr std::int16_t kGroupWritten = 3;

// By type; no Kafka was released with type 18.
constexpr std::string_view kTypeNames[] = {"LegacyOffsetCommit",
                                           "OffsetCommit",
                                           "GroupMetadata",
                                           "ConsumerGroupMetadata",
                                           "ConsumerGroupPartitionMetadata",
                                           "ConsumerGroupMemberMetadata",
                                           "ConsumerGroupTargetAssignmentMetadata",
                                           "ConsumerGroupTargetAssignmentMember",
                                           "ConsumerGroupCurrentMemberAssignment",
                                           "ShareGroupPartitionMetadata",
                                           "ShareGroupMemberMetadata",
                                           "ShareGroupMetadata",
                                           "ShareGroupTargetAssignmentMetadata",
                                           "ShareGroupTargetAssignmentMember",
                                           "ShareGroupCurrentMemberAssignment",
                                           "ShareGroupStatePartitionMetadata",
                                           "ConsumerGroupRegularExpression",
                                           "StreamsGroupMetadata",
                                           "unknown",
                                           "StreamsGroupMemberMetadata",
                                           "StreamsGroupTargetAssignmentMetadata",
                                           "StreamsGroupTargetAssignmentMember",
                                           "StreamsGroupCurrentMemberAssignment",
                                           "StreamsGroupTopology"};

}  // namespace

std::string_view record_type_name(std::int16_t type) {
  const auto index = static_cast<std::size_t>(type);  // a negative type lies beyond all
  return index < std::size(kTypeNames) ? kTypeNames[index] : "unknown";
}

Bytes encode_value(const OffsetCommitValue& value, std::int16_t version) {
  return encode_record_value(value, version);
}
Bytes encode_value(const GroupMetadataValue& value, std::int16_t version) {
  return encode_record_value(value, version);
}

RecordBytes encode_record(const OffsetCommitRecord& record) {
  RecordBytes bytes{encode_record_key(OffsetCommitKey::kType, record.key), {}};
  if (record.value) {
    const bool expires = record.value->expire_timestamp != OffsetCommitValue{}.expire_timestamp;
    bytes.value = encode_value(*record.value, expires ? kExpiringOffsetWritten : kOffsetWritten);
  }
  return bytes;
}

RecordBytes encode_record(const GroupMetadataRecord& record) {
  RecordBytes bytes{encode_record_key(GroupMetadataKey::kType, record.key), {}};
  if (record.value) bytes.value = encode_value(*record.value, kGroupWritten);
  return bytes;
}

Result<Record> decode_record(const RecordBytes& bytes) {
  const std::optional<std::int16_t> type = protocol::prefix_of(bytes.key);
  if (!type) return Error{"group record: the key ends in its type"};
  switch (*type) {
    case kLegacyOffsetCommit:
    case OffsetCommitKey::kType:
      return decode_as<OffsetCommitRecord>(*type, bytes);
    case GroupMetadataKey::kType:
      return decode_as<GroupMetadataRecord>(*type, bytes);
    default:
      return decode_consumer_record(*type, bytes);
  }
}

void fill(OffsetCommitKey& key, protocol::FieldVisitor& visitor, std::int16_t version) {
  protocol::fill_described(protocol::erased(key), visitor, version);
}
void fill(OffsetCommitValue& value, protocol::FieldVisitor& visitor, std::int16_t version) {
  protocol::fill_described(protocol::erased(value), visitor, version);
}
void fill(GroupMetadataKey& key, protocol::FieldVisitor& visitor, std::int16_t version) {
  protocol::fill_described(protocol::erased(key), visitor, version);
}
void fill(GroupMetadataValue& value, protocol::FieldVisitor& visitor, std::int16_t version) {
  protocol::fill_described(protocol::erased(value), visitor, version);
}

}  // namespace logarium::group
