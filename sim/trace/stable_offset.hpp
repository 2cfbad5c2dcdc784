#pragma once
// Stable offset: which transaction holds back a replica's last stable offset, and whether anybody
// will end it.

#include <optional>

#include "sim/trace/view.hpp"

namespace logarium::trace {

// The transaction is open in the leader's log, and no coordinator will write its marker. False
// where the notes leave a doubt.
[[nodiscard]] bool hangs(const View& view, const PartitionView& partition,
                         const TransactionRange& range);

struct Hold {
  ProducerId producer;  // -1: not known
  Instant since;
  const TransactionRange* range = nullptr;  // in the view; null: not known
  bool hangs = false;
};
// Nothing while the last stable offset is the high watermark.
[[nodiscard]] std::optional<Hold> hold_of(const View& view, const PartitionView& partition,
                                          const LogView& log);

}  // namespace logarium::trace
