#pragma once
// The records of groups of the newer protocol (KIP-848) in the topic __consumer_offsets. Together
// they are all that a coordinator must know to go on: the group's epoch, who its members are, what
// each shall read (the target assignment), and what each reads now.
//
// Names and types are Kafka's; records.hpp says how records are built. Two types of Kafka's are not
// here, and are passed over when they are read: metadata of partitions, which Kafka 4.1 wrote for
// the last time, and the topics of a regular expression, which are worked out anew.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/bytes.hpp"
#include "engine/base/uuid.hpp"
#include "engine/protocol/version_range.hpp"

namespace logarium::protocol {
class FieldVisitor;
}

namespace logarium::group {

struct RecordBytes;

struct ConsumerGroupKey {
  std::string group = {};

  bool operator==(const ConsumerGroupKey&) const = default;
  template <class V, class M>
  static void describe(V& v, M& m);
};
struct ConsumerMemberKey {
  std::string group = {};
  std::string member = {};

  bool operator==(const ConsumerMemberKey&) const = default;
  template <class V, class M>
  static void describe(V& v, M& m);
};

// All values have version 0 alone, with tagged fields.
struct ConsumerRecordValue {
  static constexpr protocol::VersionRange kVersions{0, 0};
  static constexpr std::int16_t kFlexibleFrom = 0;

  bool operator==(const ConsumerRecordValue&) const = default;
};

struct StoredPartitions {
  Uuid topic_id = {};
  std::vector<std::int32_t> partitions = {};

  bool operator==(const StoredPartitions&) const = default;
  template <class V, class M>
  static void describe(V& v, M& m);
};

struct OwnedPartitions {
  Uuid topic_id = {};
  std::vector<std::int32_t> partitions = {};
  // One per partition. Records of Kafka before 4.3 and of earlier releases have none.
  std::optional<std::vector<std::int32_t>> assignment_epochs = {};

  bool operator==(const OwnedPartitions&) const = default;
  template <class V, class M>
  static void describe(V& v, M& m);
};

struct GroupEpochValue : ConsumerRecordValue {
  std::int32_t epoch = 0;
  std::int64_t metadata_hash = 0;  // of the topics that the group reads, as of this epoch

  bool operator==(const GroupEpochValue&) const = default;
  template <class V, class M>
  static void describe(V& v, M& m);
};

// What a member of the classic protocol brought into a group of the newer one.
struct ClassicMemberValue {
  struct Protocol {
    std::string name = {};
    Bytes metadata = {};

    bool operator==(const Protocol&) const = default;
    template <class V, class M>
    static void describe(V& v, M& m);
  };
  std::int32_t session_timeout_ms = 0;
  std::vector<Protocol> supported_protocols = {};

  bool operator==(const ClassicMemberValue&) const = default;
  template <class V, class M>
  static void describe(V& v, M& m);
};

struct MemberValue : ConsumerRecordValue {
  std::optional<std::string> instance_id = {};
  std::optional<std::string> rack_id = {};
  std::string client_id = {};
  std::string client_host = {};
  std::vector<std::string> subscribed_topic_names = {};
  std::optional<std::string> subscribed_topic_regex = {};
  std::int32_t rebalance_timeout_ms = -1;
  std::optional<std::string> server_assignor = {};
  std::optional<ClassicMemberValue> classic_member_metadata = {};

  bool operator==(const MemberValue&) const = default;
  template <class V, class M>
  static void describe(V& v, M& m);
};

struct TargetEpochValue : ConsumerRecordValue {
  std::int32_t assignment_epoch = 0;
  std::int64_t assignment_timestamp = 0;  // 0: not known

  bool operator==(const TargetEpochValue&) const = default;
  template <class V, class M>
  static void describe(V& v, M& m);
};

struct TargetMemberValue : ConsumerRecordValue {
  std::vector<StoredPartitions> topic_partitions = {};

  bool operator==(const TargetMemberValue&) const = default;
  template <class V, class M>
  static void describe(V& v, M& m);
};

struct CurrentAssignmentValue : ConsumerRecordValue {
  std::int32_t member_epoch = 0;
  std::int32_t previous_member_epoch = 0;
  std::int8_t state = 0;
  std::vector<OwnedPartitions> assigned_partitions = {};
  std::vector<OwnedPartitions> partitions_pending_revocation = {};

  bool operator==(const CurrentAssignmentValue&) const = default;
  template <class V, class M>
  static void describe(V& v, M& m);
};

// One record; a tombstone has no value.
template <std::int16_t kTypeNumber, class KeyOf, class ValueOf>
struct ConsumerRecord {
  static constexpr std::int16_t kType = kTypeNumber;

  KeyOf key = {};
  std::optional<ValueOf> value = {};

  bool operator==(const ConsumerRecord&) const = default;
};
using GroupEpochRecord = ConsumerRecord<3, ConsumerGroupKey, GroupEpochValue>;
using MemberRecord = ConsumerRecord<5, ConsumerMemberKey, MemberValue>;
using TargetEpochRecord = ConsumerRecord<6, ConsumerGroupKey, TargetEpochValue>;
using TargetMemberRecord = ConsumerRecord<7, ConsumerMemberKey, TargetMemberValue>;
using CurrentAssignmentRecord = ConsumerRecord<8, ConsumerMemberKey, CurrentAssignmentValue>;

[[nodiscard]] RecordBytes encode_record(const GroupEpochRecord& record);
[[nodiscard]] RecordBytes encode_record(const MemberRecord& record);
[[nodiscard]] RecordBytes encode_record(const TargetEpochRecord& record);
[[nodiscard]] RecordBytes encode_record(const TargetMemberRecord& record);
[[nodiscard]] RecordBytes encode_record(const CurrentAssignmentRecord& record);

// Walks the fields of a version; what the visitor writes stays.
void fill(ConsumerGroupKey& key, protocol::FieldVisitor& visitor, std::int16_t version);
void fill(ConsumerMemberKey& key, protocol::FieldVisitor& visitor, std::int16_t version);
void fill(GroupEpochValue& value, protocol::FieldVisitor& visitor, std::int16_t version);
void fill(MemberValue& value, protocol::FieldVisitor& visitor, std::int16_t version);
void fill(TargetEpochValue& value, protocol::FieldVisitor& visitor, std::int16_t version);
void fill(TargetMemberValue& value, protocol::FieldVisitor& visitor, std::int16_t version);
void fill(CurrentAssignmentValue& value, protocol::FieldVisitor& visitor, std::int16_t version);

}  // namespace logarium::group
