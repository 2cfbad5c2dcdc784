#pragma once
// What code outside engine/zookeeper needs to know of ZooKeeper's messages: they have API keys far
// above Kafka's, which exist in run files and faults but never on the wire, and no row in the API
// table. name_of(ApiKey), to_json() and the encoders of framing.hpp take them.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "engine/base/message.hpp"

namespace logarium::protocol {

// The numbers stand in run files.
enum class ZooKeeperApi : std::int16_t {
  // Between a client and a server.
  kConnect = 1000,
  kCreate,
  kDelete,
  kExists,
  kGetData,
  kSetData,
  kGetChildren,
  kMulti,
  kSync,
  kPing,
  kSetWatches,
  kCloseSession,
  kOther,       // every other operation
  kWatchEvent,  // a response without a request
  // Between servers. A message is a request if its sender opened the connection.
  kVote,
  kFollowerInfo,
  kLeaderInfo,
  kAckEpoch,
  kDiff,
  kSnapshot,
  kNewLeader,
  kUpToDate,
  kForward,
  kProposal,
  kAck,
  kCommit,
  kRevalidate,
  kHeartbeat,
};

// "ZkConnect", "ZkCreate", ...: in the order of their keys.
[[nodiscard]] std::span<const std::string_view> zookeeper_api_names();

[[nodiscard]] constexpr bool is_zookeeper_api(std::int16_t key) {
  return key >= static_cast<std::int16_t>(ZooKeeperApi::kConnect) &&
         key <= static_cast<std::int16_t>(ZooKeeperApi::kHeartbeat);
}
// Whether the requests of the API have no response of the same API and correlation id.
[[nodiscard]] constexpr bool is_between_zookeepers(std::int16_t key) {
  return is_zookeeper_api(key) && key >= static_cast<std::int16_t>(ZooKeeperApi::kVote);
}

// The key of an API in Kafka's table or of ZooKeeper, by its name in any case.
[[nodiscard]] std::optional<std::int16_t> find_api_key(std::string_view name);

// Every message with such a key is one. encode() appends the whole packet, without its length.
class ZooKeeperMessage : public Message {
 public:
  [[nodiscard]] virtual std::string json() const = 0;

 protected:
  using Message::Message;
};

}  // namespace logarium::protocol
