#pragma once
// Finding a partition in an image by the name of its topic, as some requests name it.

#include "engine/metadata/image.hpp"

namespace logarium::metadata {

// Null when there is none.
[[nodiscard]] inline const Partition* find_partition(const Image& image,
                                                     const TopicPartition& name) {
  const Topic* topic = image.topic(name.topic);
  return topic == nullptr ? nullptr : topic->partition(name.partition);
}

}  // namespace logarium::metadata
