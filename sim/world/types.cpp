#include "sim/world/types.hpp"

#include "engine/base/ensure.hpp"
#include "sim/world/effects.hpp"

namespace logarium::world {

std::string_view fault_name(FaultKind kind) {
  ENSURE(static_cast<std::size_t>(kind) < kEffects.size());
  return kEffects[static_cast<std::size_t>(kind)].name;
}

}  // namespace logarium::world
