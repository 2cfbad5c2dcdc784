#include "sim/batch/program.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>

namespace logarium::batch {
namespace {

// A file in memory. Unlike a pipe it needs no reader while the program runs.
class Captured {
 public:
  Captured() : file_(::memfd_create("output", MFD_CLOEXEC)) {}
  Captured(const Captured&) = delete;
  Captured& operator=(const Captured&) = delete;
  Captured(Captured&&) = delete;
  Captured& operator=(Captured&&) = delete;
  ~Captured() {
    if (file_ >= 0) ::close(file_);
  }
  [[nodiscard]] int file() const { return file_; }
  // Without the line breaks at its end.
  [[nodiscard]] std::string text() const {
    std::string out;
    std::array<char, 4096> buffer{};
    ssize_t got = 0;
    while ((got = ::pread(file_, buffer.data(), buffer.size(), std::ssize(out))) > 0) {
      out.append(buffer.data(), static_cast<std::size_t>(got));
    }
    out.erase(out.find_last_not_of('\n') + 1);
    return out;
  }

 private:
  int file_;
};

}  // namespace

Result<std::string> output_of(std::vector<std::string> words, std::string_view hidden,
                              AtSignal at_signal) {
  std::vector<char*> arguments, variables;
  arguments.reserve(words.size() + 1);
  for (std::string& word : words) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  for (char** one = environ; *one != nullptr; ++one) {
    if (hidden.empty() || !std::string_view(*one).starts_with(hidden)) variables.push_back(*one);
  }
  variables.push_back(nullptr);
  const Captured out, errors;
  if (out.file() < 0 || errors.file() < 0) {
    return Error{fmt::format("cannot start {}: {}", words.front(), std::strerror(errno))};
  }
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_adddup2(&files, out.file(), STDOUT_FILENO);
  posix_spawn_file_actions_adddup2(&files, errors.file(), STDERR_FILENO);
  posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP);
  pid_t process = 0;
  const int refused = ::posix_spawnp(&process, arguments.front(), &files, &attributes,
                                     arguments.data(), variables.data());
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&files);
  if (refused != 0) {
    return Error{fmt::format("cannot start {}: {}", words.front(), std::strerror(refused))};
  }
  int status = 0;
  while (::waitpid(process, &status, 0) < 0 && errno == EINTR) {
    if (at_signal == AtSignal::kKill) ::kill(-process, SIGKILL);
  }
  if (WIFEXITED(status) && WEXITSTATUS(status) == 0) return out.text();
  const std::string said = errors.text();
  return Error{said.empty() ? words.front() + " failed without a message" : said};
}

}  // namespace logarium::batch
