#pragma once
// Dynamic configs of topics, brokers and groups: IncrementalAlterConfigs (KIP-339) and the older
// AlterConfigs (KIP-133).

#include "engine/controller/decision.hpp"
#include "engine/protocol/messages/alter_configs.hpp"
#include "engine/protocol/messages/incremental_alter_configs.hpp"

namespace logarium::controller {

// Each resource is altered as a whole or not at all. When min.insync.replicas changes, the ELRs
// that were chosen under the old value are emptied, since the high watermark may move on without
// their members (KIP-966).
[[nodiscard]] Decision alter_configs(const View& view,
                                     const protocol::IncrementalAlterConfigsRequest& request);
// The same, but each resource is left with the configs of the request and no others.
[[nodiscard]] Decision replace_configs(const View& view,
                                       const protocol::AlterConfigsRequest& request);

}  // namespace logarium::controller
