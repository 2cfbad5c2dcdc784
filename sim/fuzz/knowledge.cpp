#include "sim/fuzz/knowledge.hpp"

#include "engine/protocol/field_visitor.hpp"
#include "engine/protocol/message_tools.hpp"

namespace logarium::fuzz {
namespace {

using protocol::ApiKey;
using protocol::ErrorCode;
using protocol::FieldInfo;

// The numbers and texts of a response by their names, in wire order, and its topics' ids.
class ResponseFields final : public protocol::FieldVisitor {
 public:
  std::map<std::string_view, std::int64_t> numbers;  // the first of each name
  std::vector<std::string> members;
  std::map<std::string, Uuid> topic_ids;
  ErrorCode error = ErrorCode::kNone;

  void number(const FieldInfo& field, std::int64_t& value) override {
    numbers.try_emplace(field.name, value);
    if (field.type == protocol::FieldType::kErrorCode && error == ErrorCode::kNone)
      error = static_cast<ErrorCode>(value);
  }
  void text(const FieldInfo& field, std::string& value) override {
    if (field.name == "Name") name_ = value;
    if (field.name == "MemberId" && !value.empty()) members.push_back(value);
  }
  void uuid(const FieldInfo& field, Uuid& value) override {
    if (field.name == "TopicId" && !name_.empty() && !value.is_zero()) topic_ids[name_] = value;
  }
  void bytes(const FieldInfo&, Bytes&) override {}
  void records(const FieldInfo&, protocol::Records&) override {}
  bool presence(const FieldInfo&, bool present) override { return present; }
  std::size_t open_list(const FieldInfo&, std::size_t size) override { return size; }
  void close_list(const FieldInfo&) override {}
  void open_struct(const FieldInfo&) override { name_.clear(); }
  void close_struct(const FieldInfo&) override {}

  // Leaves `value` as it is unless the response has the field, and it is not -1.
  bool take(std::string_view name, std::int64_t& value) const {
    const auto found = numbers.find(name);
    if (found == numbers.end() || found->second == -1) return false;
    value = found->second;
    return true;
  }

 private:
  std::string name_;
};

}  // namespace

ErrorCode Knowledge::learn(const Message& response, std::int16_t version) {
  ResponseFields fields;
  protocol::wire_message(response).walk(fields, version);
  for (const auto& [name, id] : fields.topic_ids) topic_ids[name] = id;
  const auto api = static_cast<ApiKey>(response.api_key());
  const bool accepted = fields.error == ErrorCode::kNone;
  if (!fields.members.empty()) other_member = fields.members.back();
  if (api == ApiKey::kJoinGroup || api == ApiKey::kConsumerGroupHeartbeat) {
    const bool named = accepted || fields.error == ErrorCode::kMemberIdRequired;
    if (named && !fields.members.empty()) member = fields.members.front();
    if (accepted)
      fields.take(api == ApiKey::kJoinGroup ? "GenerationId" : "MemberEpoch", generation);
    if (fields.error == ErrorCode::kUnknownMemberId ||
        fields.error == ErrorCode::kFencedMemberEpoch)
      forget_member();
  } else if (accepted && (api == ApiKey::kInitProducerId || api == ApiKey::kEndTxn)) {
    fields.take("ProducerId", producer);
    if (fields.take("ProducerEpoch", producer_epoch)) sequence = 0;
  } else if (accepted && api == ApiKey::kProduce) {
    fields.take("BaseOffset", offset);
    sequence += kRecordsPerBatch;
  } else if (api == ApiKey::kFetch) {
    fields.take("SessionId", session);
    session_epoch = session == 0 ? 0 : session_epoch + 1;
  }
  return fields.error;
}

void Knowledge::forget_member() {
  member.clear();
  generation = -1;
}

}  // namespace logarium::fuzz
