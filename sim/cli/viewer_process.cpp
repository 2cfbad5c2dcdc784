#include "sim/cli/viewer_process.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <spawn.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstring>
#include <filesystem>

namespace logarium::cli {

Result<std::string> viewer_path() {
  std::error_code failure;
  const std::filesystem::path self = std::filesystem::read_symlink("/proc/self/exe", failure);
  const std::filesystem::path viewer = self.parent_path() / "logarium-viewer";
  if (!failure && std::filesystem::exists(viewer, failure)) return viewer.string();
  return Error{
      fmt::format("{} was not built; it needs the packages of group view in .ci/packages "
                  "(libimgui-dev, libstb-dev, libglfw3-dev and others), which `./logarium view` "
                  "installs",
                  viewer.string())};
}

Result<ViewerProcess> start_viewer(const std::vector<std::string>& arguments, ViewerGroup group) {
  const Result<std::string> path = viewer_path();
  if (!path) return path.error();
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0)
    return Error{std::string("cannot create a pipe: ") + std::strerror(errno)};
  // A number that no descriptor of the child has: duplicating makes it one that it inherits.
  constexpr int kFeed = 3;
  std::vector<std::string> words{path.value(), "--feed", std::to_string(kFeed)};
  words.insert(words.end(), arguments.begin(), arguments.end());
  std::vector<char*> argv;
  for (std::string& word : words) argv.push_back(word.data());
  argv.push_back(nullptr);

  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_adddup2(&files, ends[0], kFeed);
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  sigset_t usual;
  sigemptyset(&usual);
  for (const int signal : {SIGPIPE, SIGXFSZ, SIGCHLD}) sigaddset(&usual, signal);
  posix_spawnattr_setsigdefault(&attributes, &usual);
  const bool own = group == ViewerGroup::kOwn;
  posix_spawnattr_setflags(
      &attributes, static_cast<short>(POSIX_SPAWN_SETSIGDEF | (own ? POSIX_SPAWN_SETPGROUP : 0)));
  ViewerProcess out;
  const int failed =
      ::posix_spawn(&out.pid, words.front().c_str(), &files, &attributes, argv.data(), environ);
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&files);
  ::close(ends[0]);
  if (failed != 0) {
    ::close(ends[1]);
    return Error{fmt::format("cannot start {}: {}", words.front(), std::strerror(failed))};
  }
  out.feed = ends[1];
  return out;
}

}  // namespace logarium::cli
