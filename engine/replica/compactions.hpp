#pragma once
// Compactions: which log of this broker is compacted when. One at a time, the one with the largest
// share of uncompacted bytes first, as Kafka's cleaner does; when none is worth it, the next look
// comes after log.cleaner.backoff.ms. Each look also applies the retention of logs with
// cleanup.policy=compact,delete. While no log has that or anything to compact, no timer runs.

#include "engine/replica/env.hpp"

namespace logarium::replica {

class Compactions {
 public:
  [[nodiscard]] static bool applies_retention(const log::Log& log);
  // The partition may have something to compact now.
  void on_change(Env& env, const Partition& partition);
  void on_timer(Env& env);
  // The compaction under way is over.
  void on_done(Env& env);
  void describe(StateVisitor& v) const;

 private:
  void begin_next(Env& env);
  void look_later(Env& env);
  [[nodiscard]] bool busy(const Env& env) const;

  std::optional<Slot> current_;  // whose log is being compacted, unless it is gone meanwhile
  TimerHandle timer_;
  std::optional<Instant> looked_;  // Kafka's cleaner would look every backoff from then on
};

}  // namespace logarium::replica
