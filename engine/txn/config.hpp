#pragma once
// The settings of the transaction coordinator; see docs/reference/configs.md.

#include <cstdint>

#include "engine/base/ids.hpp"
#include "engine/base/time.hpp"
#include "engine/config/rule_set.hpp"

namespace logarium::txn {

struct Config {
  std::int64_t timeout_ms_max = 900'000;
  std::int64_t id_expiration_ms = 604'800'000;
  Duration abort_interval = seconds(10);
  Duration expiry_interval = seconds(3600);
  std::int16_t version = 2;     // the feature transaction.version
  ProducerEpoch first_epoch{};  // of a new transactional id
  Rules rules{};
};

}  // namespace logarium::txn
