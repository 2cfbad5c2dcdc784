#pragma once
// Backlog: since when the records of a partition have been waiting, for a reader or for their
// commit. A time may be too early by a thousandth of the longest wait, which keeps a long backlog
// small.

#include <cstddef>

#include "engine/base/ids.hpp"
#include "engine/base/ring.hpp"
#include "engine/base/time.hpp"

namespace logarium::history {

class Backlog {
 public:
  // The records below `end` that are not in it yet wait from now on.
  void grow(Offset end, Instant now) {
    if (!parts_.empty() && parts_.back().end >= end) return;
    if (!parts_.empty() && (now - parts_.back().since) * 1000 <= oldest(now)) {
      parts_.back().end = end;
    } else {
      parts_.push_back({end, now});
    }
  }
  // Only the records in [next, end) go on waiting.
  void keep(Offset next, Offset end) {
    if (next >= end) return clear();
    while (!parts_.empty() && parts_.front().end <= next) parts_.pop_front();
    for (std::size_t i = parts_.size(); i > 0 && parts_[i - 1].end > end; --i)
      parts_[i - 1].end = end;
  }
  [[nodiscard]] bool empty() const { return parts_.empty(); }
  void clear() { parts_.clear(); }
  // REQUIRES: it is not empty.
  [[nodiscard]] Instant since() const { return parts_.front().since; }
  // How long the oldest has waited.
  [[nodiscard]] Duration oldest(Instant now) const {
    return parts_.empty() ? Duration{} : now - parts_.front().since;
  }

 private:
  struct Part {
    Offset end;
    Instant since;
  };
  Ring<Part> parts_;
};

}  // namespace logarium::history
