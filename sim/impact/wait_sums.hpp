#pragma once
// How waits add up to counts.

#include <algorithm>
#include <map>
#include <vector>

#include "sim/history/waiter.hpp"
#include "sim/impact/impact.hpp"

namespace logarium::run {

// Rounded up: 0 means that there was none.
[[nodiscard]] inline std::int64_t whole_seconds(Duration time) {
  constexpr std::int64_t kSecond = seconds(1).ns;
  return time.ns / kSecond + (time.ns % kSecond > 0 ? 1 : 0);
}

struct WaitSum {
  Duration worst, all;
  void add(Duration one) { worst = std::max(worst, one), all = all + one; }
};

// Waits of one key that overlap count once.
template <class Key>
class JoinedWaits {
 public:
  void add(const Key& key, const Impact::Wait& wait) {
    for (const Impact::Stretch& one : wait.stretches) periods_[key].push_back({one.from, one.to});
  }
  [[nodiscard]] WaitSum sum() const {
    WaitSum out;
    for (const auto& [key, periods] : periods_) out.add(history::time_covered(periods));
    return out;
  }

 private:
  std::map<Key, std::vector<history::Period>> periods_;
};

}  // namespace logarium::run
