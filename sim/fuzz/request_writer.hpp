#pragma once
// Writes a request of any API and version from the description of its fields.

#include <cstdint>
#include <string>
#include <vector>

#include "engine/base/random.hpp"
#include "engine/protocol/api_table.hpp"
#include "sim/fuzz/knowledge.hpp"

namespace logarium::fuzz {

struct RequestWish {
  const protocol::ApiEntry& api;
  std::int16_t version;
  const Subject& subject;
  const Knowledge& known;
  const std::vector<NodeId>& brokers;
  NodeId receiver;
  std::int64_t now_ms;
  std::int64_t odd_ppm;  // the chance of each field to get an odd value
  std::int64_t odd_at;   // of the fields that have odd values, the one that gets one anyway, or -1
};

[[nodiscard]] MessageRef write_request(const RequestWish& wish, Random& random);

}  // namespace logarium::fuzz
