#include "engine/replica/manager_state.hpp"

#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/config/rules.hpp"

namespace logarium::replica {

// ---- from partitions to whoever waits for them --------------------------------------------------

void Manager::State::settle(Env& env) {
  while (produces.has_events()) events.push_back(produces.next_event());
  while (Partition* partition = replicas.next_touched()) {
    const Slot slot = partition->slot();
    while (partition->log().has_events()) take_log_event(env, slot, *partition);
    const Changes changes = partition->take_changes();
    if (changes != 0) spread(env, slot, *partition, changes);
  }
  fetchers.send_due(env);
  take_internal_events();
  if (storage.has_events()) take_storage_events(env);
}

void Manager::State::take_log_event(Env& env, Slot slot, Partition& partition) {
  log::Event event = partition.take_log_event();
  if (auto* read = std::get_if<log::ReadDone>(&event)) {
    const bool internal = partition.topic().internal;
    if (internal && internal_partitions.on_read(env, slot, *read)) return;
    fetches.on_read(env, slot, std::move(*read));
  } else if (const auto* lookup = std::get_if<log::LookupDone>(&event)) {
    offsets.on_lookup(env, slot, *lookup);
  } else if (std::holds_alternative<log::Compacted>(event)) {
    storage.save_compacted(env, slot);
    if (storage.closing()) return;
    retain(env, Retainer::kCleaner);
    compactions.on_done(env);
  } else {
    storage.on_log_event(env, slot, event);
    if (std::holds_alternative<log::TruncateDone>(event)) partition.lead_if_elected(env.scene());
  }
}

void Manager::State::spread(Env& env, Slot slot, Partition& partition, Changes changes) {
  if ((changes & kLogEndMoved) != 0) {
    fetches.hear_followers(env, slot, partition);
    partition.set_judged_end(partition.log_end());
    partition.advance_high_watermark(env.scene());
    changes = static_cast<Changes>(changes | partition.take_changes());
  }
  if ((changes & (kLogEndMoved | kRoleChanged | kIsrChanged)) != 0) watch(slot, partition);
  if ((changes & (kHighWatermarkMoved | kRoleChanged)) != 0) storage.mark_high_watermark(slot);
  if ((changes & kLogStartMoved) != 0) storage.mark_offsets(slot);
  if ((changes & kIsrProposed) != 0) isr_channel.submit(env, slot);
  produces.on_change(env, slot, partition, changes);
  fetches.on_change(env, slot, changes);
  deletes.on_change(env, slot, partition, changes);
  fetchers.on_change(env, slot, changes);
  if (partition.topic().internal) internal_partitions.on_change(env, slot);
  if ((changes & (kHighWatermarkMoved | kRoleChanged)) != 0) compactions.on_change(env, partition);
}

void Manager::State::take_internal_events() {
  while (internal_partitions.has_events()) events.push_back(internal_partitions.next_event());
}

void Manager::State::take_storage_events(Env& env) {
  while (auto event = storage.next_event()) {
    if (const auto* loaded = std::get_if<Storage::Loaded>(&*event)) {
      events.push_back(Recovered{.clean = loaded->clean,
                                 .replicas = loaded->replicas,
                                 .directory = loaded->directory,
                                 .previous_broker_epoch = loaded->previous_broker_epoch});
      // A broker that stops again before it has registered has changed no log. Its marker keeps the
      // former epoch, or the controller would take the stop for unclean and drop it from every ELR.
      if (!broker_epoch) broker_epoch = loaded->previous_broker_epoch;
      arm_tasks(env);
      if (image != nullptr && !published) {
        apply_first(env);
        settle(env);
      }
    } else if (auto* failed = std::get_if<Storage::Failed>(&*event)) {
      fetchers.stop();
      internal_partitions.stop(env);
      take_internal_events();
      events.push_back(DirectoryFailed{std::move(failed->reason)});
    } else {
      events.push_back(Closed{});
    }
  }
}

// ---- periodic tasks -----------------------------------------------------------------------------

void Manager::State::arm_tasks(Env& env) {
  const BrokerConfig& config = *setup.config;
  StepContext& step = env.port.step;
  step.arm(setup.lag_max() / 2, cookie(What::kShrinkIsr));
  step.arm(milliseconds(config.replica_high_watermark_checkpoint_interval_ms),
           cookie(What::kCheckpointHighWatermarks));
  step.arm(milliseconds(config.log_flush_offset_checkpoint_interval_ms),
           cookie(What::kCheckpointOffsets));
  step.arm(milliseconds(config.log_initial_task_delay_ms), cookie(What::kRetention));
  step.arm(milliseconds(config.producer_id_expiration_check_interval_ms),
           cookie(What::kProducerExpiry));
}

void Manager::State::watch(Slot slot, Partition& partition) {
  if (partition.watched() || partition.leader() == nullptr) return;
  partition.set_watched(true);
  watched.push_back(slot);
}

// Only partitions whose log or ISR moved since are looked at; those in step drop out.
void Manager::State::shrink_isrs(Env& env) {
  for (std::size_t n = watched.size(); n > 0; --n) {
    const Slot slot = watched.pop_front();
    Partition* partition = replicas.edit(slot);
    if (partition == nullptr) continue;
    partition->shrink_isr(env.scene());
    const Leader* leader = partition->leader();
    const bool in_step = setup.rules.on(Rule::kSameEndIsInSync) && leader != nullptr &&
                         leader->isr_has_all(partition->log_end());
    if (leader == nullptr || in_step) {
      partition->set_watched(false);
    } else {
      watched.push_back(slot);
    }
  }
}

void Manager::State::retain(Env& env, Retainer by) {
  for (const auto& [ref, slot] : replicas.ordered()) {
    const log::Log& log = replicas.get(slot).log();
    const bool of_cleaner = Compactions::applies_retention(log);
    if (of_cleaner == (by == Retainer::kCleaner) && !(of_cleaner && log.compacting()))
      retain(env, slot, env.port.step.wall());
  }
}

std::size_t Manager::State::retain(Env& env, Slot slot, WallTime now) {
  Partition& partition = replicas.quiet(slot);
  // Until the controller gives it a role, it has the server's defaults in place of its topic's
  // configs.
  if (!partition.leader_epoch()) return 0;
  const Offset before = partition.log_start();
  const std::size_t deleted = partition.log().delete_old_segments(env.port.step, now);
  if (deleted == 0) return 0;
  Partition* touched = replicas.edit(slot);
  if (touched->log_start() != before) touched->mark(kLogStartMoved);
  return deleted;
}

void Manager::State::expire_producers(Env& env) {
  for (const auto& [ref, slot] : replicas.ordered()) {
    replicas.quiet(slot).log().expire_producers(env.port.step.wall());
  }
}

}  // namespace logarium::replica
