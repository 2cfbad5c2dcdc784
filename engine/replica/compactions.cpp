#include "engine/replica/compactions.hpp"

#include <algorithm>
#include "engine/base/state_visitor.hpp"

namespace logarium::replica {

namespace {

bool has_work(const log::Log& log) { return log.has_dirt() || Compactions::applies_retention(log); }

}  // namespace

bool Compactions::applies_retention(const log::Log& log) {
  return log.identity().config->compacted && log.identity().config->delete_by_retention;
}

void Compactions::on_change(Env& env, const Partition& partition) {
  if (!looked_) looked_ = env.now();
  if (!has_work(partition.log()) || busy(env) || env.port.step.timers().armed(timer_)) return;
  look_later(env);
}

bool Compactions::busy(const Env& env) const {
  const Partition* partition = current_ ? env.replicas.at(*current_) : nullptr;
  return partition != nullptr && partition->log().compacting();
}

void Compactions::look_later(Env& env) {
  if (!env.setup.config->log_cleaner_enable) return;
  const Duration backoff =
      std::max(milliseconds(env.setup.config->log_cleaner_backoff_ms), milliseconds(1));
  const Duration waited{(env.now() - *looked_).ns % backoff.ns};
  timer_ = env.port.step.arm(backoff - waited, cookie(What::kCompaction));
}

void Compactions::on_timer(Env& env) {
  timer_ = {};
  if (!busy(env)) begin_next(env);
}

void Compactions::on_done(Env& env) {
  if (!busy(env)) begin_next(env);
}

void Compactions::begin_next(Env& env) {
  const WallTime now = env.port.step.wall();
  looked_ = env.now();
  std::optional<Slot> best;
  log::Log::Dirt dirtiest;
  bool more = false;
  for (const auto& [ref, slot] : env.replicas.ordered()) {
    const Partition& partition = env.replicas.get(slot);
    more = more || has_work(partition.log());
    if (!partition.log().has_dirt()) continue;
    if (!partition.leader_epoch()) continue;  // it may lack its topic's configs
    const auto dirt = partition.log().dirt(now);
    if (!dirt || !dirt->due || (best && dirt->millionths <= dirtiest.millionths)) continue;
    best = slot;
    dirtiest = *dirt;
  }
  if (best) {
    current_ = best;
    env.replicas.touch(*best).log().compact(env.port.step, dirtiest,
                                            env.setup.config->log_cleaner_dedupe_buffer_size);
  } else if (more) {
    look_later(env);
  }
}

void Compactions::describe(StateVisitor& v) const { visit(v, "current", current_); }

}  // namespace logarium::replica
