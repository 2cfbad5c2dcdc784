#include "sim/kafka/jvm.hpp"

#include <poll.h>

#include <fmt/format.h>
#include <algorithm>
#include <csignal>

#include "sim/kafka/workspace.hpp"

namespace logarium::kafka {

Jvm::~Jvm() {
  if (pid_ == 0) return;
  ::kill(pid_, SIGKILL);
  static_cast<void>(wait_for(pid_));
}

void Jvm::signal(int number) const {
  if (runs()) ::kill(pid_, number);
}

void Jvm::stop() {
  stopping_ = true;
  signal(SIGTERM);
}

void Jvm::kill() {
  signal(SIGKILL);
  killed_ = pid_ > 0;
  wanted_ = stopping_ = paused_ = false;
  listening_.clear();
}

void Jvm::set_paused(bool paused) {
  if (std::exchange(paused_, paused) != paused) signal(paused ? SIGSTOP : SIGCONT);
}

Result<std::optional<Exit>> Jvm::tend() {
  using Ended = std::optional<Exit>;
  if (pid_ > 0) {
    const std::optional<int> code = exit_code_of(pid_);
    if (!code) return Ended();
    pid_ = 0;
    listening_.clear();
    if (!std::exchange(killed_, false)) {
      wanted_ = false;
      if (stopping_ && (*code == 0 || *code == 128 + SIGTERM)) return Ended(Exit{});
      if (*code > 128) {
        return Error{fmt::format("{} was ended by signal {}, which no fault sent; is memory short?",
                                 site_.run.world().name(node_), *code - 128)};
      }
      const std::string log = read_file(log_path());
      return Ended(Exit{false, failure_text(*code, log.substr(std::min(log_start_, log.size())))});
    }
  }
  if (std::exchange(to_wipe_, false)) {
    if (Result<> formatted = format_data(site_, node_); !formatted) return formatted.error();
  }
  if (!wanted_) return Ended();
  if (stopping_) {
    wanted_ = false;
    return Ended(Exit{});
  }
  log_start_ = read_file(log_path()).size();
  const Result<int> pid = spawn({.command = command_, .log = log_path(), .network = &network_});
  if (!pid) return pid.error();
  pid_ = pid.value();
  if (paused_) signal(SIGSTOP);
  return Ended();
}

void Jvm::probe() {
  if (!runs() || paused_) return;
  for (const Listener listener : site_.listeners_of(node_)) {
    if (stopping_ == listens(listener)) static_cast<void>(dial(listener));
  }
}

// On loopback the kernel answers at once.
live::OwnedFd Jvm::dial(Listener listener) {
  constexpr int kPatienceMs = 20;
  if (!runs()) return {};
  Result<live::OwnedFd> socket =
      network_.inside([&] { return live::begin_connect(site_.address(node_, node_, listener)); });
  pollfd watched{socket ? socket.value().get() : -1, POLLOUT, 0};
  if (socket) ::poll(&watched, 1, kPatienceMs);
  if (!socket || live::connect_error(watched.fd) != 0) {
    listening_.erase(listener);
    return {};
  }
  listening_.insert(listener);
  return std::move(socket).value();
}

}  // namespace logarium::kafka
