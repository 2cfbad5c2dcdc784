#include "engine/replica/throttle.hpp"

#include <algorithm>
#include <charconv>
#include <limits>

namespace logarium::replica {
namespace {

// The number at the start of the text, after any spaces.
std::optional<std::int64_t> leading_number(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t+"), text.size()));
  std::int64_t number = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), number);
  return read.ec == std::errc() ? std::optional(number) : std::nullopt;
}

}  // namespace

ThrottledReplicas::ThrottledReplicas(std::string_view list, NodeId self)
    : all_(list.find('*') != std::string_view::npos) {
  while (!list.empty()) {
    const std::string_view replica = list.substr(0, list.find(','));
    list.remove_prefix(std::min(replica.size() + 1, list.size()));
    const std::size_t colon = replica.find(':');
    if (colon == std::string_view::npos) continue;
    const std::optional<std::int64_t> partition = leading_number(replica);
    if (partition && leading_number(replica.substr(colon + 1)) == self.value()) {
      partitions_.push_back(*partition);
    }
  }
  std::sort(partitions_.begin(), partitions_.end());
}

bool ThrottledReplicas::lists(PartitionIndex partition) const {
  return all_ || std::binary_search(partitions_.begin(), partitions_.end(), partition.value());
}

void Throttle::configure(const metadata::Image& image, NodeId self, const std::string& name) {
  constexpr std::int64_t kBytesMax = std::numeric_limits<std::int64_t>::max() / 1000;
  limit_.reset();
  for (const std::string& resource : {std::string(), std::to_string(self.value())}) {
    const Properties& configs = image.config(metadata::ResourceType::kBroker, resource);
    const auto found = configs.find(name);
    const auto bytes = found == configs.end() ? std::nullopt : leading_number(found->second);
    if (bytes && *bytes >= 0) limit_.emplace(std::min(*bytes, kBytesMax) * 1000);
  }
}

}  // namespace logarium::replica
