#include "engine/live/port.hpp"

#include <fcntl.h>
#include <linux/filter.h>
#include <sys/socket.h>

#include <cerrno>
#include <utility>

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

// A filter that drops every packet before TCP sees it needs no privilege.
void Port::set_presence(Presence presence) {
  if (std::exchange(presence_, presence) == presence) return;
  sock_filter drop{BPF_RET | BPF_K, 0, 0, 0};
  const sock_fprog program{1, &drop};
  const int option = presence == Presence::kSilent ? SO_ATTACH_FILTER : SO_DETACH_FILTER;
  ::setsockopt(socket_.get(), SOL_SOCKET, option, &program, sizeof(program));
}

}  // namespace logarium::live
