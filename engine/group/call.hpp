#pragma once
// What goes in and out of the group coordinator: the same as for every coordinator.

#include "engine/coordinator/call.hpp"

namespace logarium::group {

using coordinator::Call;
using coordinator::CallId;
using coordinator::Event;
namespace event = coordinator::event;

}  // namespace logarium::group
