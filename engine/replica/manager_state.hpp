#pragma once
// The inside of replica::Manager: its parts, and how a change of a partition reaches them. No part
// calls another; each step's changes are drained here to a fixed point.

#include <optional>
#include <vector>

#include "engine/base/ring.hpp"
#include "engine/metadata/image.hpp"
#include "engine/replica/compactions.hpp"
#include "engine/replica/deletes.hpp"
#include "engine/replica/fetchers.hpp"
#include "engine/replica/fetches.hpp"
#include "engine/replica/internal_partitions.hpp"
#include "engine/replica/isr_channel.hpp"
#include "engine/replica/manager.hpp"
#include "engine/replica/offsets.hpp"
#include "engine/replica/produces.hpp"
#include "engine/replica/storage.hpp"
#include "engine/replica/topics.hpp"

namespace logarium::replica {

struct Manager::State {
  explicit State(Options options);

  [[nodiscard]] Env env(rpc::Port& port) {
    return {port, setup, brokers, image.get(), broker_epoch, replicas, throttles};
  }
  // Takes what the touched partitions did, until nothing more happens.
  void settle(Env& env);
  void take_log_event(Env& env, Slot slot, Partition& partition);
  void spread(Env& env, Slot slot, Partition& partition, Changes changes);
  void take_internal_events();
  void take_storage_events(Env& env);
  void watch(Slot slot, Partition& partition);
  void arm_tasks(Env& env);
  void shrink_isrs(Env& env);
  // As in Kafka, the cleaner applies the retention of compacted logs.
  enum class Retainer : std::uint8_t { kScheduler, kCleaner };
  void retain(Env& env, Retainer by);
  // One replica's pass; returns how many segments it deleted.
  std::size_t retain(Env& env, Slot slot, WallTime now);
  void expire_producers(Env& env);

  // manager_metadata.cpp
  void apply_first(Env& env);
  void apply(Env& env, const metadata::Delta& delta);
  void apply_brokers(Env& env, const std::vector<NodeId>& changed);
  void place(Env& env, PartitionRef ref, const metadata::Partition& placement);
  void place(Env& env, const metadata::Topic& topic, PartitionRef ref,
             const metadata::Partition& placement);
  void remove(Env& env, Slot slot, Removal how = Removal::kDelete);
  void apply_broker_configs();
  void apply_topic_configs(Env& env, const metadata::Delta& delta);

  Setup setup;
  std::shared_ptr<const ServerConfig> started_with;  // before any dynamic config
  bool by_command;                                   // Options::by_command
  bool stops = false;                                // prepare_to_stop() was called
  Brokers brokers;
  metadata::ImageRef image;
  bool published = false;  // the first image was applied
  std::optional<BrokerEpoch> broker_epoch;
  Topics topics;
  Replicas replicas;
  Throttles throttles;
  Storage storage;
  Produces produces;
  Fetches fetches;
  Offsets offsets;
  Deletes deletes;
  Fetchers fetchers;
  IsrChannel isr_channel;
  InternalPartitions internal_partitions;
  Compactions compactions;
  Ring<Slot> watched;  // led partitions whose ISR may have laggards
  Ring<Event> events;
};

}  // namespace logarium::replica
