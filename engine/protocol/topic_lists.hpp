#pragma once
// Reads the lists of topics and partitions that Kafka's messages have under several names.

#include <cstdint>
#include <optional>
#include <string>
#include <type_traits>
#include <vector>

#include "engine/protocol/touched.hpp"

namespace logarium::protocol {

template <class M>
auto& topics_in(M& message) {
  if constexpr (requires { message.topic_data; }) {
    return message.topic_data;
  } else if constexpr (requires { message.responses; }) {
    return message.responses;
  } else {
    return message.topics;
  }
}

template <class T>
auto& partitions_in(T& topic) {
  if constexpr (requires { topic.partition_data; }) {
    return topic.partition_data;
  } else if constexpr (requires { topic.partition_responses; }) {
    return topic.partition_responses;
  } else if constexpr (requires { topic.partition_indexes; }) {
    return topic.partition_indexes;
  } else {
    return topic.partitions;
  }
}

template <class T>
const std::string& name_in(const T& topic) {
  if constexpr (requires { topic.name; }) {
    return topic.name;
  } else if constexpr (requires { topic.topic_name; }) {
    return topic.topic_name;
  } else {
    return topic.topic;
  }
}

template <class T>
Uuid id_in(const T& topic) {
  if constexpr (requires { topic.topic_id; }) {
    return topic.topic_id;
  } else {
    return kZeroUuid;
  }
}

template <class P>
std::int32_t index_in(const P& partition) {
  if constexpr (std::is_integral_v<P>) {
    return partition;
  } else if constexpr (requires { partition.index; }) {
    return partition.index;
  } else if constexpr (requires { partition.partition_index; }) {
    return partition.partition_index;
  } else {
    return partition.partition;
  }
}

template <class T>
concept ListsPartitions = requires {
  &T::partitions;
}
|| requires { &T::partition_data; }
|| requires { &T::partition_responses; }
|| requires { &T::partition_indexes; };

// A topic with an empty list of partitions adds nothing.
template <class T>
void add_topics(const std::vector<T>& topics, TouchedResources& out) {
  for (const T& topic : topics) {
    if constexpr (ListsPartitions<T>) {
      for (const auto& one : partitions_in(topic))
        out.add(name_in(topic), id_in(topic), index_in(one));
    } else {
      out.add(name_in(topic), id_in(topic), std::nullopt);
    }
  }
}

// A null list means all topics.
template <class T>
void add_topics(const std::optional<std::vector<T>>& topics, TouchedResources& out) {
  if (topics) return add_topics(*topics, out);
  out.all_topics = true;
}

}  // namespace logarium::protocol
