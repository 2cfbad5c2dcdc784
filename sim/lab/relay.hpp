#pragma once
// Relay: the node that stands for a real client in the simulated world. It has no state: each of
// its commands is one action, and whoever watches the world sees what arrives at it.

#include "sim/world/options.hpp"

namespace logarium::lab {

[[nodiscard]] world::NodeOptions relay_node(std::string name);
// Has a relay connect, send or disconnect.
[[nodiscard]] CommandRef relayed(Action action);

}  // namespace logarium::lab
