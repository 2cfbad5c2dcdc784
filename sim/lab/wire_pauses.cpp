#include "sim/lab/wire_pauses.hpp"

namespace logarium::lab {

void FetchPauses::Pause::progress(Instant now) {
  const Duration silence = now - std::exchange(progressed, now);
  if (silence > history::kStall) doubt = doubt + silence;
}

void FetchPauses::got(Ledger::Line line, NodeIndex client, std::int64_t records, Instant now) {
  pauses_.try_emplace(line, Pause{client, now, now}).first->second.records += records;
}

void FetchPauses::progressed(NodeIndex client, Instant now) {
  for (auto& [line, pause] : pauses_) {
    if (pause.client == client) pause.progress(now);
  }
}

void FetchPauses::resumed(Ledger::Line line, const std::vector<Reading>& readings, Instant now) {
  const auto found = pauses_.extract(line);
  if (!found) return;
  Pause& pause = found.mapped();
  pause.progress(now);
  const Duration length = now - pause.since;
  // With too few records, the application has taken none for as long as a stall.
  if (length <= history::kStall || length > history::kStall * pause.records) return;
  for (const Reading& reading : readings)
    busy_[reading].push_back({{pause.since, now}, pause.doubt});
}

}  // namespace logarium::lab
