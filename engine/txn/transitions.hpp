#pragma once
// What each request makes of a transactional id (KIP-98, KIP-360, KIP-890). These functions decide
// and store nothing. Their caller sees to it that no record of the id is on its way.

#include <cstdint>
#include <functional>
#include <optional>
#include <variant>

#include "engine/protocol/error_code.hpp"
#include "engine/txn/config.hpp"
#include "engine/txn/transaction.hpp"

namespace logarium::txn {

// Gives a producer id that nobody has had; none while the broker waits for a block of them.
using NewProducerId = std::function<std::optional<ProducerId>()>;

struct Deciding {
  const Config& config;
  const NewProducerId& new_id;
  std::int64_t now_ms = 0;
};

// The answer at once (NONE: the request repeats one that succeeded), or the state to be stored.
using Transition = std::variant<protocol::ErrorCode, Transaction>;

// InitProducerId; `current` is null for a new id. An ongoing transaction is aborted first, and the
// producer has to ask again.
[[nodiscard]] Transition initialize(const Deciding& with, const Transaction* current,
                                    std::optional<Producer> expected, std::int32_t timeout_ms);

// Whether this producer may write to a transaction now.
[[nodiscard]] protocol::ErrorCode check_writer(const Transaction& current, Producer producer);
[[nodiscard]] Transition add(const Deciding& with, const Transaction& current, Producer producer,
                             const Partitions& partitions, std::int16_t client_version);

struct Ending {
  Producer producer;
  bool commits = false;
  std::int16_t client_version = 0;
};
[[nodiscard]] Transition decide(const Deciding& with, const Transaction& current,
                                const Ending& ending);
// Aborts in a new epoch, which shuts the producer out. REQUIRES: the transaction is ongoing.
[[nodiscard]] Transition fence(const Deciding& with, const Transaction& current);
// REQUIRES: current.decided().
[[nodiscard]] Transaction completed(const Transaction& current);

}  // namespace logarium::txn
