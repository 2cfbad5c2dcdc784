#pragma once
// TopicSurprises: effects of topic configs that no error code explains. They are
// read from the requests that servers receive.

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "sim/observers/scene.hpp"

namespace logarium::run {

struct TopicSurprises {
  void on_event(const Scene& scene, const world::EventView& event);

  // The last max.message.bytes that a batch with acks=0 exceeded at a leader, by topic.
  std::map<std::string, std::int64_t> too_large;
  // Compacted topics that refused a record without a key.
  std::set<std::string> need_keys;
  // When clients sent CreateTopics for each name. Any other creation is automatic.
  std::map<std::string, std::set<Instant>> requested;
};

}  // namespace logarium::run
