#pragma once
// Hindrances: what kept producers from writing, as servers told it in the course of a run. When all
// is healed none of it is left to see, and a producer that gave up knows only that its time was
// over.

#include <cstdint>
#include <map>
#include <string_view>

#include "engine/base/ids.hpp"
#include "sim/observers/scene.hpp"

namespace logarium::run {

class Hindrances {
 public:
  struct OfPartition {
    std::map<std::int16_t, std::uint64_t> refused;  // batches, by the error that a broker answered
  };

  void on_event(const world::EventView& event);
  // Null when nothing hindered writing to the partition.
  [[nodiscard]] const OfPartition* find(PartitionRef partition) const;
  // Produce requests that a fault had answered with an error, by that error.
  [[nodiscard]] const std::map<std::int16_t, std::uint64_t>& injected() const { return injected_; }
  // Responses that told a client to wait for its quota. None is looked at before watch_quotas().
  void watch_quotas() { quotas_ = true; }
  [[nodiscard]] bool watches_quotas() const { return quotas_; }
  [[nodiscard]] std::uint64_t throttled() const { return throttled_; }
  // Requests with acks=0 that were throttled. They have no response.
  [[nodiscard]] std::uint64_t throttled_silently() const;
  // Whether a replication throttle held a follower back.
  [[nodiscard]] bool held_back() const;
  // Whether a transaction ended while one of its partitions had no leader.
  [[nodiscard]] bool marker_waited() const;
  // Whether a real client logged in with a SCRAM nonce that Kafka 4 refuses.
  [[nodiscard]] bool repeated_nonce() const;
  // Whether a KIP-848 member lacked its committed offsets for default.api.timeout.ms.
  [[nodiscard]] bool offsets_timed_out() const;

 private:
  std::map<PartitionRef, OfPartition> partitions_;
  std::map<std::int16_t, std::uint64_t> injected_;
  std::map<std::string_view, std::uint64_t> marks_;  // how often each was reached
  bool quotas_ = false;
  std::uint64_t throttled_ = 0;
};

}  // namespace logarium::run
