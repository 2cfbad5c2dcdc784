#pragma once
// Misses: why a fault has not fired, in words that say what to change.

#include <string>

#include "sim/lab/clients.hpp"

namespace logarium::lab {

// Of the plan's fault with this index: "Produce of client(shop) to orders-1: other partition".
[[nodiscard]] std::string nearest_miss(const run::Run& run, const Clients& clients,
                                       std::size_t index);
// Why a fault that has fired had no effect; empty when it had one.
[[nodiscard]] std::string why_without_effect(const run::Run& run, std::size_t index);

// What is wrong with the name of a partition, a topic or a group; empty when there is such a thing.
[[nodiscard]] std::string missing_partition(const run::Run& run, const std::string& partition);
[[nodiscard]] std::string missing_topic(const run::Run& run, const std::string& topic);
[[nodiscard]] std::string missing_group(const run::Run& run, const std::string& group);

}  // namespace logarium::lab
