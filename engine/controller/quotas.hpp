#pragma once
// AlterClientQuotas (KIP-546): sets and removes the quotas of users, clients and addresses.

#include "engine/controller/decision.hpp"
#include "engine/protocol/messages/alter_client_quotas.hpp"

namespace logarium::controller {

// An entry is taken as a whole or refused with INVALID_REQUEST.
[[nodiscard]] Decision alter_client_quotas(const View& view,
                                           const protocol::AlterClientQuotasRequest& request);

}  // namespace logarium::controller
