#pragma once
// The records of transfers. Each states the new balance of one account: the key is
// "<owner>/<account>", and the header "balance" has the amount in decimal digits. The value is that
// of any simulated record (record_value.hpp).

#include <cstdint>
#include <optional>
#include <string_view>

#include "engine/client/command.hpp"
#include "engine/protocol/records.hpp"
#include "sim/workload/history.hpp"

namespace logarium::workload {

struct Balance {
  std::string_view owner;    // the transactional id
  std::int32_t account = 0;  // from 0
  std::int64_t amount = 0;
};

// REQUIRES: value_bytes >= kUidBytes.
[[nodiscard]] client::ProduceRecord balance_record(const Balance& balance, Uid uid,
                                                   std::size_t value_bytes);
// Empty for any other record. `owner` points into the record.
[[nodiscard]] std::optional<Balance> balance_of(const protocol::RecordView& record);

}  // namespace logarium::workload
