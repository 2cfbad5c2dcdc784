#pragma once
// `logarium view --attach`: the viewer shows a running cluster, which this program asks for it.

#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "sim/tools/client_verbs.hpp"

namespace logarium::cli {

struct AttachOptions {
  ClusterOptions cluster{"", 30'000};  // without an address: nothing is to be attached to
  std::vector<std::string> settings;   // NAME=VALUE of configs of the admin client
  std::vector<std::string> viewer;     // the words that are left, for logarium-viewer
};
// Takes its options out of the words after `view`. Error: one of them is wrong.
[[nodiscard]] Result<AttachOptions> parse_attach(const std::vector<std::string>& words);

// Waits for a first whole round of answers, then shows it and what follows until the viewer ends.
[[nodiscard]] ExitCode view_attached(const AttachOptions& options);

}  // namespace logarium::cli
