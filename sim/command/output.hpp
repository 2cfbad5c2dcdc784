#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/library.hpp"

namespace logarium::cli {

// Writes to stdout; false when that fails (a full disk, a closed pipe).
bool print(std::string_view text);
// Writes a line to stderr.
void complain(std::string_view text);
// Breaks text at spaces so that lines are at most `width` long; later lines start with `indent`
// spaces.
[[nodiscard]] std::string wrapped(std::string_view text, std::size_t width, std::size_t indent);

using scenario::shell_word;
// " --set 'a=1' --set b=2": what follows a scenario in a command that repeats a run.
[[nodiscard]] std::string set_arguments(const std::vector<std::string>& settings);

}  // namespace logarium::cli
