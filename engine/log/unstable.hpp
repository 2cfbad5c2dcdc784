#pragma once
// Unstable: the transactions that hold a log's last stable offset back: the open ones, and those
// whose marker is not below the high watermark yet. O(log open transactions) for each change.

#include <map>
#include <optional>

#include "engine/base/ids.hpp"
#include "engine/base/ring.hpp"

namespace logarium {
class StateVisitor;
}

namespace logarium::log {

class Unstable {
 public:
  struct Transaction {
    Offset first;
    ProducerId producer;
  };

  void begin(const Transaction& transaction) { open_[transaction.first] = transaction.producer; }
  // REQUIRES: markers come in the order of their offsets.
  void end(const Transaction& transaction, Offset marker);
  void committed_to(Offset high_watermark);

  // The one that began first.
  [[nodiscard]] std::optional<Transaction> oldest() const;
  // The open ones by their first offsets.
  [[nodiscard]] const std::map<Offset, ProducerId>& open() const { return open_; }
  void describe(StateVisitor& v) const;

 private:
  struct Ended {
    Transaction transaction;
    Offset marker;
    void describe(StateVisitor& v) const;
  };

  std::map<Offset, ProducerId> open_;
  // Ascending by marker and by first offset: one that lies within another is never the oldest.
  Ring<Ended> ended_;
};

}  // namespace logarium::log
