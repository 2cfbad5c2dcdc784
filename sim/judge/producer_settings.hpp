#pragma once
// How a scenario's producers are configured, for reports that explain what they did.

#include "engine/config/client_config.hpp"
#include "sim/scenario/model.hpp"

namespace logarium::run {

// REQUIRES: a producer of a resolved scenario.
[[nodiscard]] ProducerConfig config_of(const scenario::Client& producer);

}  // namespace logarium::run
