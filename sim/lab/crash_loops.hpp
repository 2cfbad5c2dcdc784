#pragma once
// CrashLoops: the times in which one process after another left the same work undone. The wire
// cannot tell a crash loop from a test that starts its client again, so those times are in doubt.

#include <algorithm>
#include <map>
#include <vector>

#include "sim/history/waiter.hpp"

namespace logarium::lab {

// A process has ended, or was turned away, with work that it could not finish.
struct Setback {
  Instant started;       // the process
  Instant last_success;  // of this work, by any of its processes
  Instant now;
  // Only the same client is taken to come back later than kLoopGap, as after a long backoff.
  bool of_one_client = true;
};

// A `Key` names the work, such as one client's writes to a partition.
template <class Key>
class CrashLoops {
 public:
  void add(const Key& key, const Setback& setback) {
    const Instant from = std::max(
        {setback.started, setback.last_success, Instant{setback.now.ns - history::kLoopGap.ns}});
    if (!is_open(key, setback.started)) end(key, setback.now);
    const auto [at, first] = open_.try_emplace(key, Loop{from, setback.now, setback.of_one_client});
    // Processes that ran side by side are no loop.
    if (!first && setback.started >= at->second.last) at->second.repeated = true;
    at->second.last = setback.now;
  }
  // The work has succeeded.
  void end(const Key& key, Instant now) {
    const auto ended = open_.extract(key);
    if (ended && ended.mapped().repeated) over_[key].push_back(ended.mapped().until(now));
  }
  // Whether the setback of a process that started then would continue earlier ones.
  [[nodiscard]] bool is_open(const Key& key, Instant started) const {
    const auto loop = open_.find(key);
    return loop != open_.end() &&
           (loop->second.of_one_client || started - loop->second.last <= history::kLoopGap);
  }
  [[nodiscard]] std::vector<Key> open_keys() const {
    std::vector<Key> out;
    for (const auto& [key, loop] : open_) out.push_back(key);
    return out;
  }
  [[nodiscard]] std::map<Key, std::vector<history::Period>> all(Instant now) const {
    auto out = over_;
    for (const auto& [key, loop] : open_) {
      if (loop.repeated) out[key].push_back(loop.until(now));
    }
    return out;
  }

 private:
  struct Loop {
    Instant from, last;
    bool of_one_client = true;
    bool repeated = false;

    [[nodiscard]] history::Period until(Instant now) const {
      return {from, now - last <= history::kLoopGap ? now : last};
    }
  };

  std::map<Key, Loop> open_;
  std::map<Key, std::vector<history::Period>> over_;
};

}  // namespace logarium::lab
