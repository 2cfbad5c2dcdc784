#pragma once
// The response that refuses a whole request to the controller, for example with NOT_CONTROLLER.
// Its shape is the protocol's (engine/protocol/error_response.hpp).

#include <string>

#include "engine/base/message.hpp"
#include "engine/protocol/error_code.hpp"

namespace logarium::controller {

// REQUIRES: the request's API is a protocol::ControllerApi.
[[nodiscard]] MessageRef refuse(const Message& request, protocol::ErrorCode code,
                                const std::string& message);

}  // namespace logarium::controller
