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
};

[[nodiscard]] MessageRef write_request(const RequestWish& wish, Random& random);

}  // namespace logarium::fuzz
