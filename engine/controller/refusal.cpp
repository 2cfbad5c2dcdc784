#include "engine/controller/refusal.hpp"

#include "engine/base/ensure.hpp"
#include "engine/protocol/api_table.hpp"
#include "engine/protocol/error_response.hpp"

namespace logarium::controller {

MessageRef refuse(const Message& request, protocol::ErrorCode code, const std::string& message) {
  const protocol::ApiEntry& api = protocol::api_of(request);
  ENSURE(api.on_controller == protocol::ApiOwner::kController);
  // In none of these APIs does the place of the code depend on the version.
  return protocol::error_response(request, api.versions.max, code, message);
}

}  // namespace logarium::controller
