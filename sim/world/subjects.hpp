#pragma once
// Subjects: which topics, partitions and consumer groups a message is about, and how to answer some
// partitions of a request with an error and leave the others alone.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/message.hpp"
#include "engine/base/uuid.hpp"
#include "engine/protocol/touched.hpp"

namespace logarium::world {

using Subject = protocol::TouchedTopic;

// The partitions that a fault is meant for: one, or all of a topic.
struct PartitionChoice {
  std::string topic;  // empty: any
  std::optional<std::int32_t> partition;
  std::vector<Uuid> ids;  // of the topics that have had this name

  [[nodiscard]] bool has_topic(const std::string& name, Uuid id) const;
  [[nodiscard]] bool has(const Subject& subject) const;
};

// Whether faults may select requests of the API by partition, or by group: its row's FaultFilter.
[[nodiscard]] bool names_partitions(std::int16_t api_key);
[[nodiscard]] bool names_groups(std::int16_t api_key);

// Of a request or a response; empty for other APIs.
[[nodiscard]] std::vector<Subject> subjects_of(const Message& message);
// Also true of a Metadata request for all topics.
[[nodiscard]] bool is_about(const Message& message, const PartitionChoice& choice);
// Of a request; empty for other APIs.
[[nodiscard]] std::vector<std::string> groups_of(const Message& request);

// What a server is to be given so that it changes nothing in the chosen partitions: the request
// itself when it only reads, null when nothing is left of it. REQUIRES: names_partitions().
[[nodiscard]] MessageRef without(const MessageRef& request, const PartitionChoice& choice);
// The response, with the error for each chosen partition that the request names. REQUIRES:
// names_partitions(), and `error` is not 0.
[[nodiscard]] MessageRef with_error(const Message& response, const Frame& request,
                                    const PartitionChoice& choice, std::int16_t error);

}  // namespace logarium::world
