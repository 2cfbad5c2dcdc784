#pragma once
// Words of consumer groups, the same in events, lanes and the panel of groups.

#include <string>
#include <string_view>

#include "engine/base/ids.hpp"
#include "engine/base/note.hpp"
#include "engine/base/note_values.hpp"

namespace logarium::viz {

// "is stable", "waits for its members to rejoin": what follows the group's name.
[[nodiscard]] std::string_view words_of(note::GroupState state);
// "joined", "sent no heartbeat within its session timeout": what follows the member's name; of
// reasons that are about no member, a sentence of its own.
[[nodiscard]] std::string_view words_of(note::RebalanceReason reason);
// "generation 4"; "the group" where coordinators do not tell clients which one it is.
[[nodiscard]] std::string words_of(Generation generation);

}  // namespace logarium::viz
