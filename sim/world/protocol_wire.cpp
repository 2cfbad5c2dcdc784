#include "sim/world/protocol_wire.hpp"

#include <memory>
#include <utility>

#include "engine/protocol/field_visitor.hpp"
#include "engine/protocol/framing.hpp"
#include "engine/protocol/message_base.hpp"
#include "engine/protocol/messages/envelope.hpp"
#include "engine/protocol/messages/produce.hpp"
#include "engine/protocol/zookeeper_api.hpp"
#include "engine/zookeeper/stream.hpp"

namespace logarium::world {
namespace {

// Empties every field of one name.
class Dropper final : public protocol::FieldVisitor {
 public:
  explicit Dropper(std::string_view name) : name_(name) {}
  void number(const protocol::FieldInfo& field, std::int64_t& value) override {
    if (field.name == name_) value = 0;
  }
  void text(const protocol::FieldInfo& field, std::string& value) override {
    if (field.name == name_) value.clear();
  }
  void uuid(const protocol::FieldInfo& field, Uuid& value) override {
    if (field.name == name_) value = {};
  }
  void bytes(const protocol::FieldInfo& field, Bytes& value) override {
    if (field.name == name_) value = {};
  }
  void records(const protocol::FieldInfo& field, protocol::Records& value) override {
    if (field.name == name_) value.clear();
  }
  bool presence(const protocol::FieldInfo& field, bool present) override {
    return present && field.name != name_;
  }
  std::size_t open_list(const protocol::FieldInfo& field, std::size_t size) override {
    return field.name == name_ ? 0 : size;
  }
  void close_list(const protocol::FieldInfo&) override {}
  void open_struct(const protocol::FieldInfo&) override {}
  void close_struct(const protocol::FieldInfo&) override {}

 private:
  std::string_view name_;
};

}  // namespace

Result<Frame> ProtocolWire::round_trip(const Frame& frame, std::vector<std::byte>& buffer) const {
  const auto key = static_cast<protocol::ApiKey>(frame.body->api_key());
  if (protocol::is_zookeeper_api(frame.body->api_key())) {
    protocol::encode_request(frame, buffer);  // its packets have no header, in either direction
    return zookeeper::through_bytes(frame);
  }
  Result<Frame> decoded = protocol::round_trip(frame, buffer);
  if (!decoded) return decoded;
  // The message was made by the decoder just now and is nobody else's yet.
  Message* body = const_cast<Message*>(decoded.value().body.get());
  if (protocol::is<protocol::EnvelopeResponse>(*body)) {
    static_cast<protocol::EnvelopeResponse*>(body)->answers =
        protocol::as<protocol::EnvelopeResponse>(frame.body).answers;
  }
  if (protocol::is<protocol::ProduceRequest>(*body)) {
    // Also in versions that lack them: see replica::Produces.
    const auto& sent = protocol::as<protocol::ProduceRequest>(frame.body).topic_data;
    for (std::size_t i = 0; i < sent.size(); ++i)
      static_cast<protocol::ProduceRequest*>(body)->topic_data[i].topic_id = sent[i].topic_id;
  }
  if (!dropped_) return decoded;
  if (dropped_->api != key || dropped_->direction != frame.body->direction()) return decoded;
  Dropper dropper(dropped_->name);
  dynamic_cast<protocol::WireMessage&>(*body).fill(dropper, frame.api_version);
  return decoded;
}

}  // namespace logarium::world
