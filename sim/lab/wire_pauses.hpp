#pragma once
// FetchPauses: when a real consumer sent no fetch, and may have been processing the records of its
// last one. That is no stall. The wire cannot tell it from a hang, except by commits that advance.

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "sim/impact/evidence.hpp"
#include "sim/lab/ledger.hpp"

namespace logarium::lab {

class FetchPauses {
 public:
  using Reading = std::pair<history::ReaderId, PartitionRef>;

  // A response on the line has brought records.
  void got(Ledger::Line line, NodeIndex client, std::int64_t records, Instant now);
  // One of its commits has advanced.
  void progressed(NodeIndex client, Instant now);
  // The line's next fetch, which is for `readings`.
  void resumed(Ledger::Line line, const std::vector<Reading>& readings, Instant now);
  void closed(Ledger::Line line) { pauses_.erase(line); }
  [[nodiscard]] const auto& busy() const { return busy_; }

 private:
  struct Pause {
    NodeIndex client;
    Instant since, progressed;
    std::int64_t records = 0;
    Duration doubt = {};

    void progress(Instant now);
  };

  std::map<Ledger::Line, Pause> pauses_;
  std::map<Reading, std::vector<run::Evidence::Busy>> busy_;
};

}  // namespace logarium::lab
