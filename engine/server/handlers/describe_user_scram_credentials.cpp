// No user has a credential here. Kafka's config tool asks when it describes the quotas of users.

#include "engine/protocol/messages/describe_user_scram_credentials.hpp"

#include <map>
#include <string>

#include "engine/server/handlers/handlers.hpp"

namespace logarium::server {

MessageRef answer_describe_user_scram_credentials(const rpc::Request& request) {
  const auto& asked = protocol::as<protocol::DescribeUserScramCredentialsRequest>(request.body);
  auto response = std::make_shared<protocol::DescribeUserScramCredentialsResponse>();
  if (!asked.users) return response;
  std::map<std::string, int> times;
  for (const auto& user : *asked.users) ++times[user.name];
  for (const auto& [name, named] : times) {
    auto& result = response->results.emplace_back();
    result.user = name;
    result.error_code = named > 1 ? protocol::ErrorCode::kDuplicateResource
                                  : protocol::ErrorCode::kResourceNotFound;
    result.error_message = named > 1 ? "The user comes twice." : "The user has no credential.";
  }
  return response;
}

}  // namespace logarium::server
