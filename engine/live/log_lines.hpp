#pragma once
// LogLines: what a live host says on stderr, one line per event:
//
//   2026-11-20 09:00:00.123 INFO  node-1  became leader of the metadata quorum in epoch 1
//
// Lines about connections are limited, since peers cause them: more than kPerSecond of one
// level within a second are counted and summed up in one line of that level.

#include <array>
#include <cstdint>
#include <string_view>

namespace logarium::live {

enum class Level : std::uint8_t { kInfo, kWarning, kError };

class LogLines {
 public:
  static constexpr int kPerSecond = 10;

  void line(Level level, std::string_view node, std::string_view text);
  // The same for what peers can cause any number of.
  void limited(Level level, std::string_view node, std::string_view text);
  // Reports the lines that were left out in a second that is over.
  void sum_up();

 private:
  std::int64_t second_ = 0;
  std::array<std::int64_t, 3> in_second_{};  // by level
};

}  // namespace logarium::live
