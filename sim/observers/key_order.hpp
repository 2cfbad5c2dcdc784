#pragma once
// KeyOrder: records that a simulated reader got after a later one with the same key and producer,
// from another partition. It decodes only the topics in which a key can have several partitions,
// and keeps an entry for each of their keys.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "sim/history/history.hpp"

namespace logarium::client {
struct PolledBatch;
}

namespace logarium::run {

class KeyOrder {
 public:
  // One of its producers has partitioner.ignore.keys=true.
  void ignores_keys(const std::string& topic) { ignoring_.insert(topic); }
  // REQUIRES: the history has the partition.
  void created(const history::History& history, PartitionRef ref);
  // REQUIRES: the history does not have this delivery yet.
  void polled(const history::History& history, history::ReaderId reader,
              const client::PolledBatch& batch);

  // By reader and topic. Only a record's first delivery counts.
  using Counts = std::map<std::pair<history::ReaderId, std::string>, std::int64_t>;
  [[nodiscard]] const Counts& reordered() const { return reordered_; }

 private:
  struct Latest {
    std::uint64_t counter = 0;
    PartitionIndex partition;
  };
  using Key = std::tuple<history::ReaderId, std::uint16_t, std::uint64_t>;  // application, hash

  std::set<std::string> ignoring_;
  std::map<Uuid, std::map<Key, Latest>> topics_;
  Counts reordered_;
};

}  // namespace logarium::run
