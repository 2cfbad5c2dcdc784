#pragma once
// Port: an address that is kept while its server comes and goes. While it is closed, connections
// are refused as they are by a machine whose process has died, and nobody else can take it.

#include <cstdint>
#include <memory>

#include "engine/live/listener.hpp"

namespace logarium::live {

class Port {
 public:
  // Closed at first. Error: the address cannot be had.
  [[nodiscard]] static Result<Port> bind(const Endpoint& endpoint);

  // With the port that it really has.
  [[nodiscard]] Endpoint endpoint() const { return local_endpoint(socket_.get()); }
  [[nodiscard]] bool is_open() const { return listener_ != nullptr; }
  // REQUIRES: it is closed, and the loop outlives it.
  [[nodiscard]] Result<> open(Loop& loop, Listener::Taker taker, Listener::Complaint complaint);
  // Connections that were not taken yet are reset. REQUIRES: not called by the taker.
  void close();
  // While it is open and silent, a connect is neither accepted nor refused, as with a machine
  // without power. Where the system has no socket filters, connections are accepted.
  enum class Presence : std::uint8_t { kResponds, kSilent };
  void set_presence(Presence presence);

 private:
  explicit Port(OwnedFd socket) : socket_(std::move(socket)) {}

  OwnedFd socket_;
  std::unique_ptr<Listener> listener_;  // on a second descriptor of the socket
  Presence presence_ = Presence::kResponds;
};

}  // namespace logarium::live
