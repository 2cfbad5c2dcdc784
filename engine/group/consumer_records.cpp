#include "engine/group/consumer_records.hpp"

#include "engine/group/record_codec.hpp"
#include "engine/protocol/codec/described.hpp"

namespace logarium::group {

using protocol::since;

template <class V, class M>
void ConsumerGroupKey::describe(V& v, M& m) {
  v("GroupId", m.group, since(0));
}

template <class V, class M>
void ConsumerMemberKey::describe(V& v, M& m) {
  v("GroupId", m.group, since(0));
  v("MemberId", m.member, since(0));
}

template <class V, class M>
void StoredPartitions::describe(V& v, M& m) {
  v("TopicId", m.topic_id, since(0));
  v("Partitions", m.partitions, since(0));
}

template <class V, class M>
void OwnedPartitions::describe(V& v, M& m) {
  v("TopicId", m.topic_id, since(0));
  v("Partitions", m.partitions, since(0));
  v("AssignmentEpochs", m.assignment_epochs, since(0).nullable().tagged(0));
}

template <class V, class M>
void GroupEpochValue::describe(V& v, M& m) {
  v("Epoch", m.epoch, since(0));
  v("MetadataHash", m.metadata_hash, since(0).tagged(0));
}

template <class V, class M>
void ClassicMemberValue::Protocol::describe(V& v, M& m) {
  v("Name", m.name, since(0));
  v("Metadata", m.metadata, since(0));
}

template <class V, class M>
void ClassicMemberValue::describe(V& v, M& m) {
  v("SessionTimeoutMs", m.session_timeout_ms, since(0));
  v("SupportedProtocols", m.supported_protocols, since(0));
}

template <class V, class M>
void MemberValue::describe(V& v, M& m) {
  v("InstanceId", m.instance_id, since(0).nullable());
  v("RackId", m.rack_id, since(0).nullable());
  v("ClientId", m.client_id, since(0));
  v("ClientHost", m.client_host, since(0));
  v("SubscribedTopicNames", m.subscribed_topic_names, since(0));
  v("SubscribedTopicRegex", m.subscribed_topic_regex, since(0).nullable());
  v("RebalanceTimeoutMs", m.rebalance_timeout_ms, since(0));
  v("ServerAssignor", m.server_assignor, since(0).nullable());
  v("ClassicMemberMetadata", m.classic_member_metadata, since(0).nullable().tagged(0));
}

template <class V, class M>
void TargetEpochValue::describe(V& v, M& m) {
  v("AssignmentEpoch", m.assignment_epoch, since(0));
  v("AssignmentTimestamp", m.assignment_timestamp, since(0).tagged(0));
}

template <class V, class M>
void TargetMemberValue::describe(V& v, M& m) {
  v("TopicPartitions", m.topic_partitions, since(0));
}

template <class V, class M>
void CurrentAssignmentValue::describe(V& v, M& m) {
  v("MemberEpoch", m.member_epoch, since(0));
  v("PreviousMemberEpoch", m.previous_member_epoch, since(0));
  v("State", m.state, since(0));
  v("AssignedPartitions", m.assigned_partitions, since(0));
  v("PartitionsPendingRevocation", m.partitions_pending_revocation, since(0));
}

namespace {

template <class Kind>
RecordBytes encode_consumer_record(const Kind& record) {
  RecordBytes bytes{encode_record_key(Kind::kType, record.key), {}};
  if (record.value) bytes.value = encode_record_value(*record.value, 0);
  return bytes;
}

template <class T>
void walk(T& value, protocol::FieldVisitor& visitor, std::int16_t version) {
  protocol::fill_described(protocol::erased(value), visitor, version);
}

}  // namespace

RecordBytes encode_record(const GroupEpochRecord& record) { return encode_consumer_record(record); }
RecordBytes encode_record(const MemberRecord& record) { return encode_consumer_record(record); }
RecordBytes encode_record(const TargetEpochRecord& record) {
  return encode_consumer_record(record);
}
RecordBytes encode_record(const TargetMemberRecord& record) {
  return encode_consumer_record(record);
}
RecordBytes encode_record(const CurrentAssignmentRecord& record) {
  return encode_consumer_record(record);
}

Result<Record> decode_consumer_record(std::int16_t type, const RecordBytes& bytes) {
  switch (type) {
    case GroupEpochRecord::kType:
      return decode_as<GroupEpochRecord>(type, bytes);
    case MemberRecord::kType:
      return decode_as<MemberRecord>(type, bytes);
    case TargetEpochRecord::kType:
      return decode_as<TargetEpochRecord>(type, bytes);
    case TargetMemberRecord::kType:
      return decode_as<TargetMemberRecord>(type, bytes);
    case CurrentAssignmentRecord::kType:
      return decode_as<CurrentAssignmentRecord>(type, bytes);
    default:
      return Record(OtherRecord{type});
  }
}

void fill(ConsumerGroupKey& key, protocol::FieldVisitor& visitor, std::int16_t version) {
  walk(key, visitor, version);
}
void fill(ConsumerMemberKey& key, protocol::FieldVisitor& visitor, std::int16_t version) {
  walk(key, visitor, version);
}
void fill(GroupEpochValue& value, protocol::FieldVisitor& visitor, std::int16_t version) {
  walk(value, visitor, version);
}
void fill(MemberValue& value, protocol::FieldVisitor& visitor, std::int16_t version) {
  walk(value, visitor, version);
}
void fill(TargetEpochValue& value, protocol::FieldVisitor& visitor, std::int16_t version) {
  walk(value, visitor, version);
}
void fill(TargetMemberValue& value, protocol::FieldVisitor& visitor, std::int16_t version) {
  walk(value, visitor, version);
}
void fill(CurrentAssignmentValue& value, protocol::FieldVisitor& visitor, std::int16_t version) {
  walk(value, visitor, version);
}

}  // namespace logarium::group
