#pragma once

#include <cstdint>
#include <string>

#include "engine/base/result.hpp"

namespace logarium::cli {

// "2026-11-03T14:05:00", with or without ".250", and "Z", "+01:00" or "+0100" at the end; without
// it is UTC. Milliseconds since 1970. Error: what is expected.
[[nodiscard]] Result<std::int64_t> parse_time(const std::string& text);

}  // namespace logarium::cli
