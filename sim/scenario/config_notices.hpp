#pragma once
// Notices about configs of servers and topics whose effect is not what it seems, here or in Kafka.

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <vector>

#include "sim/scenario/model.hpp"

namespace logarium::scenario {

// The setting of the first config that has one; nothing when it is drawn or not there.
[[nodiscard]] std::optional<std::int64_t> constant_config(
    const std::string& name, std::initializer_list<const ConfigMap*> configs);
void add_config_notices(const Model& model, std::vector<std::string>& out);

}  // namespace logarium::scenario
