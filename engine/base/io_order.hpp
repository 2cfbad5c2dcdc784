#pragma once
// IoOrder: a node's unfinished file operations, and which of them may begin (see FileOp::after).
// The simulated and the live disk both use it, so sweeps test the order that a live node gets.

#include <cstddef>
#include <map>
#include <set>
#include <utility>

#include "engine/base/io.hpp"

namespace logarium {

class IoOrder {
 public:
  [[nodiscard]] bool empty() const { return unfinished_.empty(); }
  [[nodiscard]] std::size_t size() const { return unfinished_.size(); }
  // Whether a newer operation may begin at once. REQUIRES: next() is null.
  [[nodiscard]] bool admits(const FileOp& op) const { return ended(last_awaited(op)); }

  void add(FileOp op) {
    const IoId id = op.id;
    waiting_.emplace(last_awaited(op), id);
    unfinished_.emplace(id, std::move(op));
  }
  // The operation to begin next; null when all that have not begun must wait.
  [[nodiscard]] const FileOp* next() const {
    if (waiting_.empty() || !ended(waiting_.begin()->first)) return nullptr;
    return &unfinished_.at(waiting_.begin()->second);
  }
  void begin_next() { waiting_.erase(waiting_.begin()); }
  [[nodiscard]] const FileOp& at(IoId id) const { return unfinished_.at(id); }
  // Takes out an operation, begun or not.
  FileOp end(IoId id) {
    FileOp op = std::move(unfinished_.at(id));
    unfinished_.erase(id);
    waiting_.erase({last_awaited(op), id});
    return op;
  }
  // REQUIRES: !empty().
  [[nodiscard]] IoId oldest() const { return unfinished_.begin()->first; }

 private:
  static IoId last_awaited(const FileOp& op) { return op.after.value_or(IoId(op.id.value() - 1)); }
  [[nodiscard]] bool ended(IoId up_to) const { return empty() || up_to < oldest(); }

  std::map<IoId, FileOp> unfinished_;
  std::set<std::pair<IoId, IoId>> waiting_;  // the last operation that each awaits, and its own id
};

}  // namespace logarium
