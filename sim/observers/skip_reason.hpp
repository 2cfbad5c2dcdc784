#pragma once
// Why a reader's position passes records that it was not given.

#include "engine/base/note_client.hpp"
#include "sim/checkers/cluster_state.hpp"
#include "sim/history/history.hpp"

namespace logarium::run {

// Why a coordinator has no offset for the reader.
[[nodiscard]] history::Skip missing_offset(const checkers::ClusterState& state,
                                           const history::History& history,
                                           history::ReaderId reader, PartitionRef ref);

// Why a simulated consumer's position moved. `missing` applies if it was `without_offset`.
[[nodiscard]] history::Skip reason_for(const note::PositionReset& reset,
                                       const checkers::ClusterState& state, history::Skip missing,
                                       bool without_offset);

// Whether the member still holds a partition that its group has given to another one. Its position
// is not that of the group then.
[[nodiscard]] bool is_superseded(const checkers::ClusterState& state, world::NodeIndex member,
                                 PartitionRef ref);

}  // namespace logarium::run
