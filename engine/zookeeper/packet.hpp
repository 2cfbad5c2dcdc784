#pragma once
// Packet: a message of ZooKeeper, as a struct and as its bytes. Clients and servers exchange
// ZooKeeper's own packets (zookeeper.jute). Servers exchange PeerMessages, whose encoding is ours.

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "engine/base/bytes.hpp"
#include "engine/base/result.hpp"
#include "engine/protocol/zookeeper_api.hpp"
#include "engine/zookeeper/operation.hpp"

namespace logarium::zookeeper {

using Api = protocol::ZooKeeperApi;

inline constexpr std::size_t kPasswordBytes = 16;
// Requests of applications have positive xids.
inline constexpr std::int32_t kEventXid = -1, kPingXid = -2, kSetWatchesXid = -8;
// Every PeerMessage begins with "LZP1"; the digit is the version of the protocol.
inline constexpr std::int32_t kPeerMagic = 0x4c5a5031;

// The first packet of a connection, in each direction.
struct ConnectRequest {
  Zxid last_seen = 0;
  std::int32_t timeout_ms = 0;
  SessionId session = 0;  // 0 asks for a new one
  std::string password = {};
  bool has_read_only = true;  // old clients lack the last byte, and get a response without it
};
struct ConnectResponse {
  std::int32_t timeout_ms = 0;  // 0: the session has expired
  SessionId session = 0;
  std::string password = {};
  bool has_read_only = true;
};

struct Call {
  std::int32_t xid = 0;
  Request request;
};
struct Completion {
  std::int32_t xid = 0;
  Zxid zxid = 0;  // the last one that the server has applied
  Response response;
};

// server/README.md says which fields each kind uses.
struct PeerMessage {
  Api kind = Api::kVote;
  ServerId sender = 0;
  ServerId leader = 0;
  std::int32_t epoch = 0;
  std::int64_t round = 0;
  Zxid zxid = 0;
  Zxid committed = 0;
  std::int64_t ticket = 0;
  bool flag = false;
  std::vector<SessionId> sessions = {};
  Bytes payload = {};
};

class Packet final : public protocol::ZooKeeperMessage {
 public:
  using Content =
      std::variant<ConnectRequest, ConnectResponse, Call, Completion, WatchEvent, PeerMessage>;

  Packet(Content content, Direction direction, Bytes bytes);

  // Null when it holds something else.
  template <class T>
  [[nodiscard]] const T* get_if() const {
    return std::get_if<T>(&content_);
  }
  [[nodiscard]] const Bytes& bytes() const { return bytes_; }

  [[nodiscard]] std::uint64_t hash(std::int16_t version) const override;
  [[nodiscard]] std::size_t encoded_size(std::int16_t) const override { return bytes_.size(); }
  void encode(std::vector<std::byte>& out, std::int16_t version) const override;
  [[nodiscard]] std::string json() const override;

 private:
  Content content_;
  Bytes bytes_;
};

// Its correlation id is the xid. The direction is kRequest if the sender opened the connection.
[[nodiscard]] Frame frame_of(Packet::Content content, Message::Direction direction);
// The same for a packet that came as these bytes.
[[nodiscard]] Frame frame_of(Packet::Content content, Message::Direction direction, Bytes bytes);

// Null when the frame holds something else.
template <class T>
[[nodiscard]] const T* content_of(const Frame& frame) {
  if (!protocol::is_zookeeper_api(frame.body->api_key())) return nullptr;
  return static_cast<const Packet&>(*frame.body).get_if<T>();
}

}  // namespace logarium::zookeeper
