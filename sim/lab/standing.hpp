#pragma once
// Standing: what is left undone when a verdict is asked for. None of it violates a property, but a
// report must not be silent about it.

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "sim/lab/fates.hpp"
#include "sim/run/run.hpp"

namespace logarium::lab {

class Lab;

// Those whose last request came before the first of the verdict's topics was created.
[[nodiscard]] std::set<history::ClientId> clients_of_earlier_tests(const Lab& lab,
                                                                   const run::Evidence& evidence);

// Records beyond what the group has committed. Empty while it has no partition. The offsets of a
// deleted group do not count, because a test may delete it to read everything again.
[[nodiscard]] std::optional<std::int64_t> lag_of(const run::Run& run, const std::string& group);
// Records of the group's partitions above the high watermark, which it cannot read yet.
[[nodiscard]] std::int64_t unreplicated_of(const run::Run& run, const std::string& group);
// Whether the group's partition of the offsets topic has no running leader.
[[nodiscard]] bool lacks_coordinator(const run::Run& run, const std::string& group);

// Clients that never got a record acknowledged, or never got past their first request.
void add_silence(const Lab& lab, const Fates& fates, bool wanted, run::Evidence& evidence);
// Groups that lag or rebalance, open transactions, and client ids that several groups share.
void add_left_undone(const Lab& lab, run::Evidence& evidence);

}  // namespace logarium::lab
