#include "engine/protocol/messages/list_config_resources.hpp"

#include <algorithm>
#include <array>
#include <set>

#include "engine/server/handlers/handlers.hpp"

namespace logarium::server {
namespace {

using metadata::ResourceType;

// Kafka's types of resources. Loggers (8) and subscriptions to client metrics (16) may be asked
// for, and there are none.
constexpr std::array<std::int8_t, 5> kListedTypes = {32, 16, 8, 4, 2};
// The first version that lists more than subscriptions to client metrics (KIP-1142).
constexpr std::int16_t kListsAllTypes = 1;

// All topics and brokers, and the groups that have configs of their own.
std::set<std::string> resource_names(const metadata::Image& image, ResourceType type,
                                     std::string_view listener) {
  std::set<std::string> names;
  switch (type) {
    case ResourceType::kTopic:
      for (const auto& [id, topic] : image.topics()) names.insert(topic->name);
      break;
    case ResourceType::kBroker:
      for (const auto& [id, broker] : image.brokers()) {
        if (broker->listener(listener) != nullptr) names.insert(std::to_string(id.value()));
      }
      break;
    case ResourceType::kGroup:
      for (const auto& [resource, configs] : image.configs()) {
        if (resource.type == type && !configs->empty()) names.insert(resource.name);
      }
      break;
  }
  return names;
}

}  // namespace

MessageRef answer_list_config_resources(const HandlerContext& context,
                                        const rpc::Request& request) {
  const auto& asked = protocol::as<protocol::ListConfigResourcesRequest>(request.body);
  const std::set<std::int8_t> types(asked.resource_types.begin(), asked.resource_types.end());
  auto response = std::make_shared<protocol::ListConfigResourcesResponse>();
  for (const std::int8_t type : types) {
    if (std::find(kListedTypes.begin(), kListedTypes.end(), type) != kListedTypes.end()) continue;
    response->error_code = protocol::ErrorCode::kUnsupportedVersion;
    return response;
  }
  if (request.api_version < kListsAllTypes || !context.image) return response;
  for (const std::int8_t type : kListedTypes) {
    if (!types.empty() && !types.contains(type)) continue;
    for (const std::string& name :
         resource_names(*context.image, static_cast<ResourceType>(type), context.listener)) {
      response->config_resources.push_back({name, type});
    }
  }
  return response;
}

}  // namespace logarium::server
