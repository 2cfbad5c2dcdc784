#pragma once
// ClientQuotas: holds back the clients of one broker that are over producer_byte_rate,
// consumer_byte_rate or request_percentage (KIP-13, KIP-124). A request is measured when it is
// answered. The answer leaves at once with a throttle time, and the connection is muted for that
// time (KIP-219). While the cluster has no quota, no request comes here.
//
// What it does not do: measure controller_mutation_rate. The controller does; the throttle time of
// its answer mutes the connection here.

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>

#include "engine/metadata/quotas.hpp"
#include "engine/rpc/outbound.hpp"
#include "engine/rpc/quota.hpp"

namespace logarium::server {

class ClientQuotas {
 public:
  // A step takes no time that a node could measure, so every request counts as this much of the
  // time of a thread: request_percentage=1 allows 100 requests in a second.
  static constexpr std::int64_t kRequestCostUs = 100;

  // See BrokerConfig::record_weight.
  explicit ClientQuotas(std::int64_t record_weight) : record_weight_(record_weight) {}

  void quotas_changed(const metadata::Quotas& quotas);
  // Before a request is handled. Has the answer held if the request is a client's, and lowers the
  // max_bytes of a Fetch to what the quota allows at once.
  void admit(rpc::Port& port, const metadata::Quotas& quotas, rpc::Request& request) const;
  // Measures a request and its answer, and lets the answer go.
  void release(rpc::Port& port, const metadata::Quotas& quotas, rpc::Inbound::HeldAnswer held);
  // A connection's throttle time is over.
  static void on_timer(rpc::Port& port, Cookie cookie);
  void describe(StateVisitor& v) const;

 private:
  enum class Measure : std::uint8_t { kProduced, kFetched, kRequests };
  // The kinds of entities that have a quota of one measure, as bits.
  static constexpr std::uint8_t kUsers = 1, kClientIds = 2, kBoth = 4;
  // Idle rates are forgotten when there are this many, or twice as many as were left last time.
  static constexpr std::size_t kSweepFrom = 64;

  [[nodiscard]] std::int64_t bytes_of(const Message& message, std::int16_t version) const;
  // Each gives the throttle time in ms.
  std::int32_t produced(Instant now, const metadata::Quota& quota, const rpc::Request& request);
  std::int32_t fetched(Instant now, const metadata::Quota& quota, rpc::Inbound::HeldAnswer& held);
  std::int32_t requested(Instant now, const metadata::Quota& quota);
  void add_unlimited(Instant now, Measure measure, const rpc::Tenant& tenant,
                     const Message& message, std::int16_t version);
  rpc::SampledRate& rate_of(Instant now, Measure measure, const metadata::QuotaGroup& group);

  std::map<std::pair<Measure, metadata::QuotaGroup>, rpc::SampledRate> rates_;
  std::array<std::uint8_t, 2> kinds_{};  // by kProduced and kFetched
  std::size_t sweep_at_ = kSweepFrom;
  std::int64_t record_weight_;
};

}  // namespace logarium::server
