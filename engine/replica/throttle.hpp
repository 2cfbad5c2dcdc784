#pragma once
// Throttle: the limit of one broker on what it replicates as a leader, or as a follower (KIP-73).
// All bytes of the replicas that their topic lists are counted. Only replicas that are not in sync
// are held back.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/metadata/image.hpp"
#include "engine/protocol/batch.hpp"
#include "engine/rpc/quota.hpp"

namespace logarium::replica {

// The partitions of a topic that leader.replication.throttled.replicas, or that of followers,
// lists for one broker.
class ThrottledReplicas {
 public:
  ThrottledReplicas() = default;
  // `list` is "*", or PARTITION:BROKER,...
  ThrottledReplicas(std::string_view list, NodeId self);
  [[nodiscard]] bool lists(PartitionIndex partition) const;

 private:
  bool all_ = false;
  std::vector<std::int64_t> partitions_;  // sorted
};

class Throttle {
 public:
  // Takes the rate from the dynamic config `name` of this broker, or else of the cluster.
  void configure(const metadata::Image& image, NodeId self, const std::string& name);
  [[nodiscard]] bool limits() const { return limit_.has_value(); }
  // Records count `weight` times, and the headers of their batches once.
  void add(Instant now, const protocol::Records& records, std::int64_t weight) {
    auto bytes = static_cast<std::int64_t>(protocol::size_bytes(records));
    if (weight > 1) {
      for (const protocol::Batch& batch : records)
        bytes += (weight - 1) * static_cast<std::int64_t>(batch.payload().size());
    }
    rate_.add(now, bytes);
  }
  [[nodiscard]] bool exceeded(Instant now) const {
    return limit_ && rate_.throttle_ms(now, *limit_) > 0;
  }
  // Whether the rate is within a tenth of it. One that a throttle holds down falls below the limit
  // before each fetch.
  [[nodiscard]] bool used_up(Instant now) const {
    return limit_ && rate_.throttle_ms(now, rpc::PerSecond(limit_->thousandths() / 10 * 9)) > 0;
  }
  void describe(StateVisitor& v) const { rate_.describe(v); }

 private:
  std::optional<rpc::PerSecond> limit_;
  rpc::SampledRate rate_{rpc::SampledRate::Window::kElapsed};
};

struct Throttles {
  Throttle leader, follower;
};

}  // namespace logarium::replica
