#include "sim/cli/lab_process.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>

#include "engine/live/system.hpp"
#include "sim/command/exit_code.hpp"
#include "sim/command/output.hpp"

namespace logarium::cli {
namespace {

constexpr int kKilledBySignal = 128;

struct PipeEnds {
  live::OwnedFd read, write;
};

Result<PipeEnds> make_pipe() {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0)
    return Error{"cannot create a pipe: " + live::words(errno)};
  return PipeEnds{live::OwnedFd(ends[0]), live::OwnedFd(ends[1])};
}

std::string read_to_end(int fd) {
  std::string all;
  std::array<char, 4096> bytes{};
  for (ssize_t n = 1; n > 0 || (n < 0 && errno == EINTR);) {
    n = ::read(fd, bytes.data(), bytes.size());
    if (n > 0) all.append(bytes.data(), static_cast<std::size_t>(n));
  }
  return all;
}

int shell_code_of(int status) {
  return WIFSIGNALED(status) ? kKilledBySignal + WTERMSIG(status) : WEXITSTATUS(status);
}

// A job in the background that read from its terminal would be stopped.
bool may_read_stdin() {
  return ::isatty(STDIN_FILENO) == 0 || ::tcgetpgrp(STDIN_FILENO) == ::getpgrp();
}

}  // namespace

Result<pid_t> start_command(const std::vector<std::string>& command,
                            const std::vector<std::pair<std::string, std::string>>& variables) {
  for (const auto& [name, value] : variables) ::setenv(name.c_str(), value.c_str(), 1);
  std::vector<std::string> words = command;
  std::vector<char*> arguments;
  for (std::string& word : words) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  Result<PipeEnds> failure = make_pipe();
  if (!failure) return failure.error();
  const pid_t child = ::fork();
  if (child < 0) return Error{"cannot start a process: " + live::words(errno)};
  if (child == 0) {
    ::prctl(PR_SET_PDEATHSIG, SIGTERM);
    for (const int ignored : {SIGPIPE, SIGXFSZ}) std::signal(ignored, SIG_DFL);
    // The event loop's own descriptors are not all closed by exec.
    ::close_range(STDERR_FILENO + 1, ~0U, CLOSE_RANGE_CLOEXEC);
    ::execvp(arguments.front(), arguments.data());
    const std::string why = live::words(errno);
    ::_exit(::write(failure.value().write.get(), why.data(), why.size()) < 0 ? 2 : 1);
  }
  failure.value().write.reset();
  const std::string why = read_to_end(failure.value().read.get());
  if (why.empty()) return child;
  ::waitpid(child, nullptr, 0);
  return Error{"cannot start " + command.front() + ": " + why};
}

std::optional<int> exit_code_of_command(pid_t command) {
  int status = 0;
  if (::waitpid(command, &status, WNOHANG) != command) return std::nullopt;
  return shell_code_of(status);
}

Result<std::optional<int>> detach() {
  Result<PipeEnds> line = make_pipe();
  if (!line) return line.error();
  const pid_t child = ::fork();
  if (child < 0) return Error{"cannot start a process: " + live::words(errno)};
  if (child == 0) {
    ::setsid();
    ::dup2(line.value().write.get(), STDOUT_FILENO);
    return std::optional<int>();
  }
  line.value().write.reset();
  const std::string ready = read_to_end(line.value().read.get());
  if (!ready.empty())
    return std::optional(print(ready) ? 0 : static_cast<int>(ExitCode::kOwnFailure));
  int status = 0;
  ::waitpid(child, &status, 0);
  return std::optional(shell_code_of(status));
}

void let_go_of_caller() {
  const live::OwnedFd nothing(::open("/dev/null", O_RDWR | O_CLOEXEC));
  struct stat errors {};
  const bool logs_to_file = ::fstat(STDERR_FILENO, &errors) == 0 && S_ISREG(errors.st_mode);
  ::dup2(nothing.get(), STDIN_FILENO);
  ::dup2(nothing.get(), STDOUT_FILENO);
  if (!logs_to_file) ::dup2(nothing.get(), STDERR_FILENO);
}

bool stdin_is_held() {
  struct stat input {};
  if (::fstat(STDIN_FILENO, &input) != 0) return false;
  return S_ISFIFO(input.st_mode) || S_ISSOCK(input.st_mode) || ::isatty(STDIN_FILENO) == 1;
}

StdinWatch::StdinWatch(live::Loop& loop, std::function<void()> on_end)
    : stop_(::eventfd(0, EFD_CLOEXEC)) {
  thread_ = std::thread([&loop, stop = stop_.get(), on_end = std::move(on_end)] {
    std::array<char, 4096> bytes{};
    while (true) {
      // Without POLLIN it still hears that the terminal has gone.
      const auto wanted = static_cast<short>(may_read_stdin() ? POLLIN : 0);
      std::array<pollfd, 2> watched{{{STDIN_FILENO, wanted, 0}, {stop, POLLIN, 0}}};
      if (::poll(watched.data(), watched.size(), -1) < 0) continue;
      if (watched[1].revents != 0) return;
      if (watched[0].revents == POLLIN && !may_read_stdin()) continue;
      const ssize_t n = ::read(STDIN_FILENO, bytes.data(), bytes.size());
      if (n == 0 || (n < 0 && errno != EINTR && errno != EAGAIN)) return loop.post(on_end);
    }
  });
}

StdinWatch::~StdinWatch() {
  ::eventfd_write(stop_.get(), 1);
  thread_.join();
}

}  // namespace logarium::cli
