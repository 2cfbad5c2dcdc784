#pragma once
// Running another program to its end, without a shell.

#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.hpp"

namespace logarium::batch {

enum class AtSignal : bool { kWait, kKill };

// Its stdout. Error: it is not in PATH or did not exit with 0; the message has its stderr. It does
// not get Ctrl-C, nor the environment variables whose names begin with `hidden`, unless that is
// empty.
[[nodiscard]] Result<std::string> output_of(std::vector<std::string> words,
                                            std::string_view hidden = {},
                                            AtSignal at_signal = AtSignal::kWait);

}  // namespace logarium::batch
