#pragma once
// The records of the topic __transaction_state: Kafka's TransactionLogKey and TransactionLogValue.
// The key starts with the type of the record as an int16, the value with its version. A record
// without a value says that the id has expired.

#include <cstdint>
#include <string>
#include <string_view>

#include "engine/base/bytes.hpp"
#include "engine/base/result.hpp"
#include "engine/coordinator/state_topic.hpp"
#include "engine/txn/transaction.hpp"

namespace logarium::txn {

inline constexpr std::string_view kStateTopic = "__transaction_state";
using coordinator::partition_for;

// Version 0 has no room for the previous and the next producer id, nor for the client's version.
inline constexpr std::int16_t kValueVersionMax = 1;

[[nodiscard]] Bytes encode_key(const std::string& transactional_id);
// REQUIRES: 0 <= version <= kValueVersionMax.
[[nodiscard]] Bytes encode_value(const Transaction& transaction, std::int16_t version);

// Errors: damaged bytes; a type, version or state that is not known.
[[nodiscard]] Result<std::string> decode_key(const Bytes& bytes);
// The record has no previous epoch: Transaction::previous is set where it follows from the rest.
[[nodiscard]] Result<Transaction> decode_value(const Bytes& bytes);

}  // namespace logarium::txn
