// `logarium view`: becomes logarium-viewer, which stands beside this program. With --attach it goes
// on beside it instead: it asks the cluster, and hands the answers over.

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "sim/cli/attached_view.hpp"
#include "sim/cli/verbs.hpp"
#include "sim/cli/viewer_process.hpp"
#include "sim/command/output.hpp"

namespace logarium::cli {

ExitCode view(const ViewVerb& verb) {
  const Result<AttachOptions> attached = parse_attach(verb.arguments);
  if (!attached) {
    complain("view: " + attached.error().message);
    return ExitCode::kBadInput;
  }
  const auto asks_for_help = [](const std::string& word) {
    return word == "--help" || word == "-h";
  };
  const bool help = std::any_of(verb.arguments.begin(), verb.arguments.end(), asks_for_help);
  if (!help && !attached.value().cluster.bootstrap.empty()) return view_attached(attached.value());
  Result<std::string> path = viewer_path();
  if (!path) {
    complain("view: " + path.error().message);
    return ExitCode::kOwnFailure;
  }
  std::vector<std::string> words = verb.arguments;
  std::vector<char*> arguments{path.value().data()};
  for (std::string& word : words) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  execv(path.value().c_str(), arguments.data());
  complain(fmt::format("view: cannot start {}: {}", path.value(), std::strerror(errno)));
  return ExitCode::kOwnFailure;
}

}  // namespace logarium::cli
