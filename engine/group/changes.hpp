#pragma once
// Between changes of groups and offsets and the record batches of the offsets topic, and the small
// facts that clients and coordinators must agree on.

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/coordinator/state_topic.hpp"
#include "engine/group/outbox.hpp"
#include "engine/protocol/batch.hpp"
#include "engine/protocol/error_code.hpp"

namespace logarium::group {

// One record each. REQUIRES: there are some.
[[nodiscard]] protocol::Batch batch_of(const std::vector<Change>& changes, WallTime now,
                                       std::optional<InTransaction> transaction = std::nullopt);
// With their offsets. What cannot be read, and records of kinds that are not known here, are left
// out.
[[nodiscard]] std::vector<std::pair<Offset, Change>> changes_of(const protocol::Batch& batch);

[[nodiscard]] const std::string& group_of(const Change& change);
// False for tombstones.
[[nodiscard]] bool has_value(const Change& change);

using coordinator::client_error;
using coordinator::partition_for;

}  // namespace logarium::group
