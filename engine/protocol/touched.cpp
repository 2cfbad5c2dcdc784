#include "engine/protocol/touched.hpp"

#include "engine/protocol/api_table.hpp"

namespace logarium::protocol {

void TouchedResources::add(const std::string& topic, Uuid id,
                           std::optional<std::int32_t> partition) {
  topics.push_back({topic, id, partition});
}

TouchedResources touched_by(const Message& request) {
  TouchedResources out;
  api_of(request).add_touched(request, out);
  return out;
}

}  // namespace logarium::protocol
