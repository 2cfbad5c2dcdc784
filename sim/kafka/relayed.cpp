#include "sim/kafka/relayed.hpp"

#include <algorithm>
#include <memory>

#include "engine/protocol/api_table.hpp"
#include "engine/protocol/enveloping.hpp"
#include "engine/protocol/framing.hpp"
#include "engine/protocol/messages/api_versions.hpp"
#include "engine/protocol/messages/envelope.hpp"

namespace logarium::kafka {
namespace {

constexpr std::int16_t kOpaqueKey = 9999;  // no API has it

class Opaque final : public Message {
 public:
  Opaque(Bytes bytes, Direction direction)
      : Message(kOpaqueKey, direction), bytes_(std::move(bytes)) {}
  [[nodiscard]] std::uint64_t hash(std::int16_t) const override { return bytes_.size(); }
  [[nodiscard]] std::size_t encoded_size(std::int16_t) const override { return bytes_.size(); }
  void encode(std::vector<std::byte>& out, std::int16_t) const override {
    out.insert(out.end(), bytes_.view().begin(), bytes_.view().end());
  }

 private:
  Bytes bytes_;
};

// It rides along as the deleter of the message's handle.
struct Original {
  MessageRef message;
  Bytes bytes;
  void operator()(const Message*) { message.reset(); }
};

Frame with_original(Frame frame, const Bytes& bytes) {
  const Message* message = frame.body.get();
  frame.body = MessageRef(message, Original{frame.body, bytes});
  return frame;
}

Bytes without_length(const Bytes& bytes) { return bytes.slice(4, bytes.size() - 4); }

}  // namespace

Frame relayed_opaque(const Bytes& bytes, Message::Direction direction) {
  return with_original({std::make_shared<Opaque>(bytes, direction), 0, 0, nullptr}, bytes);
}

bool is_opaque(const Frame& frame) { return frame.body->api_key() == kOpaqueKey; }

Frame relayed_request(const Bytes& bytes) {
  const Result<Frame> decoded = protocol::decode_request(without_length(bytes));
  if (decoded) return with_original(decoded.value(), bytes);
  return relayed_opaque(bytes, Message::Direction::kRequest);
}

Frame relayed_response(const Bytes& bytes, const Frame& request) {
  using protocol::ApiKey;
  const auto key = static_cast<ApiKey>(request.body->api_key());
  const protocol::ApiEntry* api = protocol::find_api(key);
  if (api != nullptr && api->versions.contains(request.api_version)) {
    Result<Frame> decoded =
        protocol::decode_response(without_length(bytes), key, request.api_version);
    if (decoded && key == ApiKey::kEnvelope) {
      auto envelope = std::make_shared<protocol::EnvelopeResponse>(
          protocol::as<protocol::EnvelopeResponse>(decoded.value().body));
      envelope->answers = static_cast<ApiKey>(protocol::carried_api_key(*request.body));
      decoded.value().body = std::move(envelope);
    }
    if (decoded) return with_original(decoded.value(), bytes);
  }
  Frame opaque = relayed_opaque(bytes, Message::Direction::kResponse);
  opaque.correlation_id = request.correlation_id;
  return opaque;
}

Bytes bytes_of(const Frame& frame) {
  if (const auto* original = std::get_deleter<Original>(frame.body)) return original->bytes;
  std::vector<std::byte> out;
  if (frame.body->direction() == Message::Direction::kRequest) {
    protocol::encode_request(frame, out);
  } else {
    protocol::encode_response(frame, out);
  }
  return Bytes(std::move(out));
}

MessageRef refusal_of_version(const Frame& request) {
  using protocol::ApiVersionsRequest;
  constexpr auto kKnown = ApiVersionsRequest::kVersions;
  if (!protocol::is<ApiVersionsRequest>(*request.body) || kKnown.contains(request.api_version))
    return nullptr;
  auto refusal = std::make_shared<protocol::ApiVersionsResponse>();
  refusal->error_code = protocol::ErrorCode::kUnsupportedVersion;
  refusal->api_keys.push_back({request.body->api_key(), kKnown.min, kKnown.max});
  return refusal;
}

Frame with_known_versions(Frame response) {
  using protocol::ApiVersionsResponse;
  if (!protocol::is<ApiVersionsResponse>(*response.body)) return response;
  auto known =
      std::make_shared<ApiVersionsResponse>(protocol::as<ApiVersionsResponse>(response.body));
  for (ApiVersionsResponse::ApiVersion& one : known->api_keys) {
    const protocol::ApiEntry* api = protocol::find_api(static_cast<protocol::ApiKey>(one.api_key));
    one.max_version =
        api == nullptr ? std::int16_t{-1} : std::min(one.max_version, api->versions.max);
  }
  std::erase_if(known->api_keys, [](const auto& one) { return one.max_version < one.min_version; });
  response.body = std::move(known);
  return response;
}

}  // namespace logarium::kafka
