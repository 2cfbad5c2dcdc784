#include "engine/live/port.hpp"

#include <fcntl.h>

#include <cerrno>

#include "engine/base/ensure.hpp"
#include "engine/live/system.hpp"

namespace logarium::live {

Result<Port> Port::bind(const Endpoint& endpoint) {
  Result<OwnedFd> socket = bind_for_good(endpoint);
  if (!socket) return socket.error();
  return Port(std::move(socket).value());
}

Result<> Port::open(Loop& loop, Listener::Taker taker, Listener::Complaint complaint) {
  ENSURE(!is_open());
  OwnedFd second(::fcntl(socket_.get(), F_DUPFD_CLOEXEC, 0));
  if (second.get() < 0) return Error{"cannot listen: " + words(errno)};
  if (Result<> listens = start_listening(socket_.get()); !listens) return listens;
  listener_ = std::make_unique<Listener>(loop, std::move(second));
  listener_->start(std::move(taker), std::move(complaint));
  return Ok{};
}

void Port::close() {
  listener_.reset();
  stop_listening(socket_.get());
}

}  // namespace logarium::live
