#pragma once
// The processes around a lab: the command that it runs, the one that it leaves behind with
// --detach, and the one that holds its stdin.

#include <sys/types.h>

#include <functional>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/live/loop.hpp"
#include "engine/live/sockets.hpp"

namespace logarium::cli {

// Starts the command with these variables beside its own. It gets SIGTERM when this process dies.
// Error: it cannot be started.
[[nodiscard]] Result<pid_t> start_command(
    const std::vector<std::string>& command,
    const std::vector<std::pair<std::string, std::string>>& variables);
// As a shell tells it: 128 and the signal's number for one that was killed. Empty while it runs.
[[nodiscard]] std::optional<int> exit_code_of_command(pid_t command);

// Forks. The child goes on in a session of its own, and gets nothing back. The parent passes on the
// first line of the child's stdout and gets 0, or the exit code of a child that ends without one.
[[nodiscard]] Result<std::optional<int>> detach();
// In that child, after its first line: nothing holds on to the caller's terminal or pipes any more.
void let_go_of_caller();

// Whether somebody may close stdin later: it is a pipe, a socket or a terminal.
[[nodiscard]] bool stdin_is_held();

// Calls back on the loop when stdin has ended. It reads on a thread of its own, since stdin is
// shared with other processes and must stay blocking.
class StdinWatch {
 public:
  // REQUIRES: the loop outlives it.
  StdinWatch(live::Loop& loop, std::function<void()> on_end);
  ~StdinWatch();
  StdinWatch(const StdinWatch&) = delete;
  StdinWatch& operator=(const StdinWatch&) = delete;

 private:
  live::OwnedFd stop_;  // an eventfd
  std::thread thread_;
};

}  // namespace logarium::cli
