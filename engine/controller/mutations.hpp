#pragma once
// controller_mutation_rate (KIP-599): each partition that a client creates or deletes takes a token
// from its bucket. The buckets are in the memory of the active controller.

#include <cstdint>
#include <map>
#include <optional>

#include "engine/metadata/quotas.hpp"
#include "engine/rpc/quota.hpp"

namespace logarium::controller {

// What one request may take from a bucket. Lives no longer than the decision about the request.
class Allowance {
 public:
  // Clients of old versions do not know THROTTLING_QUOTA_EXCEEDED: they get what they ask for, and
  // wait afterwards.
  enum class Overdrawn : std::uint8_t { kRefuses, kDelays };

  Allowance(rpc::TokenBucket& bucket, Overdrawn overdrawn)
      : bucket_(&bucket), overdrawn_(overdrawn) {}
  // Whether a topic's change of so many partitions may happen; takes their tokens if so.
  [[nodiscard]] bool take(std::int64_t partitions);
  // For the response.
  [[nodiscard]] std::int32_t throttle_ms() const { return throttle_ms_; }

 private:
  rpc::TokenBucket* bucket_;
  Overdrawn overdrawn_;
  std::int32_t throttle_ms_ = 0;
};

class Mutations {
 public:
  // Empty when the request creates and deletes nothing, or its client has no quota.
  [[nodiscard]] std::optional<Allowance> allowance(const metadata::Quotas& quotas,
                                                   const rpc::Request& request, Instant now);
  void describe(StateVisitor& v) const;

 private:
  std::map<metadata::QuotaGroup, rpc::TokenBucket> buckets_;  // full ones are forgotten
};

}  // namespace logarium::controller
