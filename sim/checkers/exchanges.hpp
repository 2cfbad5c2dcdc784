#pragma once
// Exchanges: pairs the requests that servers get with their responses, for the checkers that judge
// a response. Produce and Fetch are followed only for fuzzers: the K properties judge those of
// other clients, and the steady path stays short. A request that has to queue on its connection is
// left out, since no event shows when the server handles it.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/input.hpp"
#include "engine/protocol/api_key.hpp"
#include "sim/checkers/cluster_state.hpp"

namespace logarium::replica {
class Partition;
}
namespace logarium::server {
class ServerNode;
}
namespace logarium::world {
struct EventView;
}

namespace logarium::checkers {

// Where a replica's log stands.
struct LogPosition {
  std::uint32_t slot = 0;
  LeaderEpoch epoch;
  Offset start, stable_end, high_watermark, pending_end;
  std::int64_t closed_bytes = 0;  // of all segments but the active one, if the log is compacted

  [[nodiscard]] static LogPosition of(const replica::Partition& replica);
};

struct OpenRequest {
  Frame frame;
  std::uint64_t arrived = 0;                      // the event
  std::map<PartitionRef, LogPosition> logs = {};  // after that event

  [[nodiscard]] protocol::ApiKey api() const {
    return static_cast<protocol::ApiKey>(frame.body->api_key());
  }
};
using OpenRequests = std::map<ConnectionId, OpenRequest>;

// A simulated server after one of its events.
struct ServerStep {
  const ClusterState& state;
  const world::World& world;
  const server::ServerNode& server;
  EventAt at;

  // Empty when no such server runs at the event's node.
  [[nodiscard]] static std::optional<ServerStep> of(const ClusterState& state,
                                                    const world::World& world, const EventAt& at);
  // Null unless the server has the replica, and its log is ready.
  [[nodiscard]] const replica::Partition* replica(PartitionRef ref) const;
  // The same by the server's own metadata. `id` is used unless it is zero.
  [[nodiscard]] const replica::Partition* replica(const std::string& topic, Uuid id,
                                                  std::int32_t partition) const;
  // The same for the partition of an internal topic that keeps a group or a transactional id.
  [[nodiscard]] const replica::Partition* home(std::string_view topic,
                                               const std::string& key) const;
};

struct Exchange : ServerStep {
  OpenRequest& request;
  const Message* response = nullptr;  // null when the request has just arrived

  template <class Request>
  [[nodiscard]] const Request& asked() const {
    return static_cast<const Request&>(*request.frame.body);
  }
  // On arrival: notes where the log stands, and returns null. With the response: where it stood,
  // or null if it may have been truncated since.
  const LogPosition* position_on_arrival(const replica::Partition* of) const;
  // Nothing else has happened to the server since the request arrived.
  [[nodiscard]] bool is_immediate() const { return request.arrived == at.event; }
};

class Exchanges {
 public:
  // Calls `take` when a request arrives at a server, and again when it is answered.
  void hear(const ClusterState& state, const world::World& world, const world::EventView& event,
            const std::function<void(const Exchange&)>& take);
  [[nodiscard]] const OpenRequests& open_at(NodeIndex node) const { return open_[node.value()]; }
  void resize(std::size_t nodes) { open_.resize(nodes); }

 private:
  std::vector<OpenRequests> open_;  // by node
};

}  // namespace logarium::checkers
