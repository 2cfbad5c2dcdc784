#pragma once
// Exchanges: what faults need to remember of a request until it is answered: the request itself,
// which fault has claimed it, and an error that is to be put into its response. Nothing is kept
// while no fault selects messages.

#include <cstdint>
#include <map>
#include <optional>
#include <tuple>
#include <utility>

#include "engine/base/input.hpp"
#include "sim/world/subjects.hpp"
#include "sim/world/types.hpp"

namespace logarium::world {

// An error that a server knows nothing of: the host writes it into the response.
struct Amendment {
  std::int16_t error = 0;
  std::optional<PartitionChoice> partitions;  // empty: the whole response
};

class Exchanges {
 public:
  struct Open {
    Frame request;  // as its client sent it
    std::optional<FaultId> claimed_by;
    std::optional<Amendment> amendment;
  };

  [[nodiscard]] bool empty() const { return open_.empty(); }

  // A request that leaves in this event is going to be taken by the fault.
  void claim(std::uint64_t event, std::int32_t correlation, FaultId fault);
  // Of a request that arrives; told once.
  [[nodiscard]] std::optional<FaultId> take_claim(Origin origin, std::int32_t correlation);

  void arrived(NodeIndex server, ConnectionId connection, Open open);
  // The request that a response answers; empty when it is not known. Told once.
  [[nodiscard]] std::optional<Open> take(NodeIndex server, ConnectionId connection,
                                         std::int32_t correlation);
  void connection_ended(NodeIndex server, ConnectionId connection);
  void process_ended(NodeIndex server);

 private:
  // Claims of requests that never arrive are dropped, the oldest first, beyond so many.
  static constexpr std::size_t kClaimsMax = 4096;
  using Key = std::tuple<NodeIndex, ConnectionId, std::int32_t>;
  void erase(const Key& from, const Key& below);

  std::map<std::pair<std::uint64_t, std::int32_t>, FaultId> claims_;  // by event and correlation
  std::map<Key, Open> open_;
};

// The response with the amendment's error in it.
[[nodiscard]] MessageRef amended(const Frame& response, const Frame& request,
                                 const Amendment& amendment);
// False for a Produce with acks=0.
[[nodiscard]] bool has_response(const Message& request);

}  // namespace logarium::world
