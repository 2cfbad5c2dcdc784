#include "sim/sites/checkpoint_task.hpp"

#include <fmt/format.h>

namespace logarium::sites {
namespace {

std::string pair_text(const Sync& sync) {
  return fmt::format("{} {}", sync.source.value(), sync.target.value());
}

}  // namespace

CheckpointTask::CheckpointTask(Worker& worker) : worker_(worker) {
  for (const auto& [group, members] : worker.source.run().driver().roster().members) {
    if (scenario::checkpoints_group(worker.model, group)) groups_.insert(group);
  }
}

void CheckpointTask::start() {
  rules_.clear();
  due_.clear();
  deferred_.clear();
  syncs_in_flight_ = 0;
  const scenario::MirrorConfig& config = worker_.model.config;
  if (!config.emit_checkpoints) return;
  for (const std::string& group : groups_) {
    const Duration interval = seconds(config.emit_checkpoints_interval_s.value());
    worker_.every(interval, [this, &group, interval] {
      emit_all(group, worker_.target.now() + std::min(interval, kAdminTimeout));
    });
    if (!config.sync_group_offsets) continue;
    // MirrorMaker starts this timer when it has loaded its stores, so just after the other one.
    worker_.after(seconds(1), [this, &group, &config] {
      worker_.every(seconds(config.sync_group_offsets_interval_s.value()), [this, &group] {
        raise_offsets(worker_.target_admin, group, translated(group), [](client::ErrorCode) {});
      });
    });
  }
}

void CheckpointTask::emit_all(const std::string& group, Duration give_up_at) {
  constexpr Duration kBackoff = milliseconds(500);
  fetch_offsets(worker_.source_admin, group, [=, this, &group](const std::optional<Offsets>& all) {
    if (!all && worker_.target.now() + kBackoff < give_up_at)
      return worker_.after(kBackoff, [=, this, &group] { emit_all(group, give_up_at); });
    for (const auto& [partition, offset] : all.value_or(Offsets{})) emit(group, partition, offset);
  });
}

void CheckpointTask::copied(const TopicPartition& partition, const Sync& copy) {
  if (!rules_[partition].is_due(copy, worker_.model.config.offset_lag_max.value())) {
    deferred_[partition] = copy;
    return;
  }
  deferred_.erase(partition);
  due_[partition] = copy;
  send_syncs();
}

void CheckpointTask::flush_syncs() {
  for (const auto& [partition, sync] : std::exchange(deferred_, {})) due_[partition] = sync;
  send_syncs();
}

void CheckpointTask::send_syncs() {
  while (!due_.empty() && syncs_in_flight_ < kSyncsInFlightMax) {
    const auto next = due_.extract(due_.begin());
    ++syncs_in_flight_;
    worker_.syncs.store(scenario::offset_syncs_topic(worker_.model), to_string(next.key()),
                        pair_text(next.mapped()),
                        [this, partition = next.key(), sync = next.mapped()](bool acknowledged) {
                          --syncs_in_flight_;
                          if (acknowledged) stores_[partition].add(sync);
                          send_syncs();
                        });
  }
}

void CheckpointTask::emit(const std::string& group, const TopicPartition& partition,
                          Offset committed) {
  if (worker_.topic(partition.topic) == nullptr) return;
  const std::optional<Offset> target = worker_.model.obeys(scenario::kTranslateOffsets)
                                           ? stores_[partition].translate(committed)
                                           : committed;
  if (!target) return;
  // A checkpoint goes back only when the group has.
  const auto last = newest_[group].find(partition);
  if (last != newest_[group].end() && committed >= last->second.source &&
      *target <= last->second.target)
    return;
  const Sync offsets{committed, *target};
  worker_.state.store(scenario::checkpoints_topic(worker_.model),
                      group + ' ' + to_string(partition), pair_text(offsets),
                      [this, group, partition, offsets](bool acknowledged) {
                        if (!acknowledged) return;
                        newest_[group][partition] = offsets;
                        stored_.push_back({group, partition, offsets, worker_.target.now()});
                      });
}

Offsets CheckpointTask::translated(const std::string& group) const {
  Offsets out;
  if (!newest_.contains(group)) return out;
  for (const auto& [partition, offsets] : newest_.at(group))
    out[{worker_.topic(partition.topic)->to, partition.partition}] = offsets.target;
  return out;
}

}  // namespace logarium::sites
