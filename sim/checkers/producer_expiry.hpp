#pragma once
// ProducerExpiry: where a leader may have forgotten an idempotent producer because its last batch
// was older than producer.id.expiration.ms. Such a leader cannot recognise a retry (KIP-854). It is
// computed from clocks, configs and stored batches; the leader's own table of producers is not
// read. Part of ClusterState.

#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <vector>

#include "engine/base/note.hpp"
#include "engine/metadata/image.hpp"
#include "sim/checkers/verdict.hpp"

namespace logarium::world {
class World;
}

namespace logarium::checkers {

class ClusterState;
class Sends;
struct LogEntry;

class ProducerExpiry {
 public:
  // After ClusterState::apply, with the same note.
  void hear(const ClusterState& state, Sends& sends, const world::World& world, const EventAt& at,
            const Note& note);
  // Whether the batch is a retry that its leader wrote after the producer id could have expired.
  [[nodiscard]] bool explains(PartitionRef partition, const LogEntry& entry) const;
  // Whether the broker of this event may have forgotten a producer whose last batch has this time.
  [[nodiscard]] bool may_have_expired(const world::World& world, const EventAt& at,
                                      std::int64_t timestamp_ms) const;
  // The latest time that the wall clock of the event's node can have shown.
  [[nodiscard]] WallTime latest_shown(const EventAt& at) const;
  // The most by which that clock can have been ahead of any other.
  [[nodiscard]] Duration greatest_lead(const EventAt& at) const {
    return Duration{latest_shown(at).ns - at.time.ns - earliest_.ns};
  }

 private:
  // producer.id.expiration.ms of one process under these dynamic configs.
  struct Expiration {
    std::optional<Incarnation> incarnation;
    metadata::Image::Configs configs;
    std::int64_t ms = 0;
    std::int64_t expired_until_ms = INT64_MIN;  // timestamps that an earlier value let expire
  };
  // The newest timestamp that may have expired at the event's node. Empty when no broker runs
  // there.
  [[nodiscard]] std::optional<std::int64_t> expired_until(const world::World& world,
                                                          const EventAt& at) const;

  mutable std::vector<Expiration> expirations_;  // by node
  std::set<std::tuple<PartitionRef, LeaderEpoch, Offset>> retries_;
  // The most that a node's wall clock was ever ahead of the world's, for clocks that were changed.
  std::map<world::NodeIndex, Duration> most_ahead_;
  WallTime earliest_{INT64_MAX};  // no record has an earlier timestamp
};

}  // namespace logarium::checkers
