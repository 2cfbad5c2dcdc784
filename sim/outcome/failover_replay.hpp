#pragma once
// Estimates what a partition would have lost under other settings, without another run. It replays
// the run's failures, fencings and registrations against the controller's rules for the ISR, the
// ELR and elections (engine/controller/partition_change.cpp), and follows each replica's log end.
// It assumes that other settings would not change when brokers fail, are fenced and return.

#include <cstdint>
#include <optional>

#include "sim/run/run.hpp"

namespace logarium::run {

struct Durability {
  bool unclean_elections = false;
  std::int64_t min_isr = 1;
  bool elr = false;
  bool acks_all = true;
};

// Of the records up to the end of a cut, by the end of the run.
struct ReplayedLoss {
  std::int64_t all = 0;
  std::int64_t of_cut = 0;  // those that the cut took
};

// `actual` are the run's own settings. Empty if the replay does not cover what happened: a
// reassignment, or servers that are not ours.
[[nodiscard]] std::optional<ReplayedLoss> replay_loss(const Run& run,
                                                      const checkers::PartitionState& partition,
                                                      const checkers::GhostCut& cut,
                                                      const Durability& actual,
                                                      const Durability& settings);

}  // namespace logarium::run
