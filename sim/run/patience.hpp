#pragma once
// How long a run waits for its cluster to converge when the scenario sets no deadline.

#include <cstdint>

#include "sim/scenario/model.hpp"
#include "sim/world/world.hpp"

namespace logarium::run {

// Whether it has a phase `quiesce`.
[[nodiscard]] bool has_deadline(const scenario::Model& model);
// The longest timeout of any client, and the time that the cluster may need before that begins.
[[nodiscard]] Duration patience_of(const world::World& world, const scenario::Model& model);
// The event at which a run that has had so many ends at the latest: nodes that keep each other busy
// must not make it take much longer.
[[nodiscard]] std::uint64_t events_allowed(std::uint64_t events);

}  // namespace logarium::run
