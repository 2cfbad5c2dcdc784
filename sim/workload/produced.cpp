#include "sim/workload/produced.hpp"

namespace logarium::workload {

void remember(const client::ProduceResult& produced, Instant at, History& history) {
  for (std::size_t i = 0; i < produced.tags.size(); ++i) {
    History::End end;
    end.error = static_cast<std::int16_t>(produced.error);
    if (produced.partition.partition.value() >= 0) end.partition = produced.partition;
    if (produced.certainty == client::ProduceResult::Certainty::kCertain) {
      const bool stored = produced.error == client::ErrorCode::kNone;
      end.outcome = stored ? SendOutcome::kAcked : SendOutcome::kFailed;
      if (produced.base) end.offset = *produced.base + static_cast<std::int64_t>(i);
    }
    history.end_send(produced.tags[i], end, at);
  }
}

}  // namespace logarium::workload
