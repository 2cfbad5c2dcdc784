#pragma once
// Counts that a run has of each topic besides the whole: "seconds without writes in payments".

#include <array>
#include <optional>
#include <string_view>

namespace logarium::scenario {

inline constexpr std::array<std::string_view, 8> kCountsOfTopics = {
    "lost",
    "failed and read",
    "inputs lost",
    "inputs doubled",
    "seconds without writes",
    "partition-seconds without writes",
    "seconds without reads",
    "partition-seconds without reads"};

struct TopicCount {
  std::string_view count;  // among kCountsOfTopics
  std::string_view topic;
};
// Empty when the name is none of these. The parts are of the name.
[[nodiscard]] inline std::optional<TopicCount> topic_count(std::string_view name) {
  for (const std::string_view count : kCountsOfTopics) {
    if (!name.starts_with(count) || !name.substr(count.size()).starts_with(" in ")) continue;
    return TopicCount{name.substr(0, count.size()), name.substr(count.size() + 4)};
  }
  return std::nullopt;
}

}  // namespace logarium::scenario
