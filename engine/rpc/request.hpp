#pragma once
// A request that arrived and waits for its answer.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "engine/base/input.hpp"
#include "engine/base/message.hpp"
#include "engine/base/tagged.hpp"

namespace logarium::security {
struct TopicFilter;
}

namespace logarium::rpc {

// Numbers the requests that a node received, from 1; used once per incarnation.
using RequestId = Tagged<struct RequestIdTag, std::uint64_t>;

// The origin of a request, for ACLs and quotas.
struct Caller {
  std::string principal;  // "User:alice"; security::kAnonymous without authentication
  std::string host;       // Accepted::peer_host
};

struct Request {
  RequestId id;
  MessageRef body;
  std::int16_t api_version = 0;
  std::shared_ptr<const std::string> client_id;
  ConnectionId connection;     // 0: from a machine of this very process
  std::uint16_t listener = 0;  // that took the connection; of no meaning in a local request
  // To be answered with this instead of handled (Received::injected_error).
  std::optional<std::int16_t> injected_error = {};
  // Null in the process's own request. In a forwarded one it is the original client.
  std::shared_ptr<const Caller> caller = {};
  bool forwarded = false;  // it came in an Envelope (KIP-590)
  // Set by authorization, in the requests that need it. Null: every topic is allowed.
  std::shared_ptr<const security::TopicFilter> topic_filter = {};
};

// Whether requests wait at a server behind another one, and whether a quota holds them there.
enum class Queue : std::uint8_t { kEmpty, kBusy, kMuted };

}  // namespace logarium::rpc
