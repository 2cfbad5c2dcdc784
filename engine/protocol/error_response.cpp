#include "engine/protocol/error_response.hpp"

#include "engine/base/ensure.hpp"
#include "engine/protocol/api_row.hpp"
#include "engine/protocol/messages/produce.hpp"

namespace logarium::protocol {

bool has_error_response(ApiKey key) {
  const ApiEntry* api = find_api(key);
  return api != nullptr &&
         (api->on_broker != ApiOwner::kNobody || api->on_controller != ApiOwner::kNobody);
}

MessageRef error_response(const Message& request, std::int16_t version, ErrorCode code,
                          std::optional<std::string> message) {
  ENSURE(request.direction() == Message::Direction::kRequest);
  ENSURE(code != ErrorCode::kNone);
  if (!has_error_response(static_cast<ApiKey>(request.api_key()))) return nullptr;
  if (is<ProduceRequest>(request) && as<ProduceRequest>(request).acks == 0) return nullptr;
  return api_of(request).make_error(request, {version, code, message});
}

}  // namespace logarium::protocol
