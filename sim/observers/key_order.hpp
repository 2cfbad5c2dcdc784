#pragma once
// KeyOrder: records that a simulated reader got after a later one with the same key and source,
// from another partition. It decodes only the topics in which a key can have several partitions,
// and keeps an entry for each of their keys.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "sim/history/history.hpp"
#include "sim/workload/history.hpp"

namespace logarium::client {
struct PolledBatch;
}

namespace logarium::run {

class KeyOrder {
 public:
  // One of its producers does not choose partitions by key, as a mirror does not.
  void watch(const std::string& topic) { watched_.insert(topic); }
  // REQUIRES: the history has the partition.
  void created(const history::History& history, PartitionRef ref);

  using Order = std::pair<Instant, workload::Uid>;  // the time only if the source has many clients
  // A record's place among those of its source.
  struct Place {
    std::uint32_t source = 0;
    Order order;
  };
  // Empty for a record whose order does not matter.
  using PlaceOf = std::function<std::optional<Place>(workload::Uid)>;
  [[nodiscard]] bool follows(PartitionRef ref) const { return topics_.contains(ref.topic); }
  // REQUIRES: it follows() the partition, and the history does not have this delivery yet.
  void polled(const history::History& history, history::ReaderId reader,
              const client::PolledBatch& batch, const PlaceOf& place_of);

  // By reader and topic. Only a record's first delivery counts.
  using Counts = std::map<std::pair<history::ReaderId, std::string>, std::int64_t>;
  [[nodiscard]] const Counts& reordered() const { return reordered_; }

 private:
  struct Latest {
    Order order;
    PartitionIndex partition;
  };
  using Key = std::tuple<history::ReaderId, std::uint32_t, std::uint64_t>;  // source, hash

  std::set<std::string> watched_;
  std::map<Uuid, std::map<Key, Latest>> topics_;
  Counts reordered_;
};

}  // namespace logarium::run
