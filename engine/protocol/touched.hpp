#pragma once
// The topics, partitions, groups and transactional ids that a request names. Faults select requests
// by them.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/message.hpp"
#include "engine/base/uuid.hpp"

namespace logarium::protocol {

// A topic or partition as a message names it. Newer versions have the id in place of the name.
struct TouchedTopic {
  std::string topic;
  Uuid id;
  std::optional<std::int32_t> partition;  // empty: the topic as a whole
};

// In the order of the request, with its duplicates.
struct TouchedResources {
  std::vector<TouchedTopic> topics;
  bool all_topics = false;  // the request asks for every topic
  std::vector<std::string> groups;
  std::vector<std::string> transactional_ids;

  void add(const std::string& topic, Uuid id, std::optional<std::int32_t> partition);
};

// REQUIRES: it is a request.
[[nodiscard]] TouchedResources touched_by(const Message& request);

}  // namespace logarium::protocol
