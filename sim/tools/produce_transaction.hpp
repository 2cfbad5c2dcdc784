#pragma once
// The one transaction of `produce --transactional-id`. Begin and end wait for the cluster, and say
// on stderr what went wrong.

#include <string_view>

#include "engine/base/note_values.hpp"
#include "engine/live/client_host.hpp"

namespace logarium::cli {

inline constexpr std::string_view kWhyFenced =
    "another producer took the transactional id, or transaction.timeout.ms expired";

// Fences earlier producers of the id. False: there is no transaction.
[[nodiscard]] bool begin_transaction(live::ClientHost& producer);
// REQUIRES: `step` is kCommit or kAbort.
[[nodiscard]] note::TransactionOutcome end_transaction(live::ClientHost& producer,
                                                       client::Transact::Step step);
// As the summary in JSON has it.
[[nodiscard]] std::string_view outcome_word(note::TransactionOutcome outcome);

}  // namespace logarium::cli
