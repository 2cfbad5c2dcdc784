#include "engine/server/client_quotas.hpp"

#include <algorithm>
#include <memory>

#include "engine/base/mark.hpp"
#include "engine/protocol/api_table.hpp"
#include "engine/protocol/message_tools.hpp"
#include "engine/protocol/messages/fetch.hpp"
#include "engine/protocol/messages/produce.hpp"
#include "engine/protocol/record_bytes.hpp"
#include "engine/server/asks.hpp"

namespace logarium::server {
namespace {

// The partitions keep what they tell besides records, since the fetch session has noted it as told.
// The client asks for the same offsets again.
MessageRef without_records(const Message& response) {
  auto copy =
      std::make_shared<protocol::FetchResponse>(protocol::as<protocol::FetchResponse>(response));
  for (auto& topic : copy->responses) {
    for (auto& partition : topic.partitions) {
      if (partition.records) partition.records->clear();
      if (partition.aborted_transactions) partition.aborted_transactions->clear();
    }
  }
  return copy;
}

// The requests that servers send each other, all of which need CLUSTER_ACTION, and those that
// precede authentication.
bool is_exempt(const rpc::Request& request) {
  using protocol::ApiKey;
  const protocol::ApiEntry& api = protocol::api_of(*request.body);
  if (api.key == ApiKey::kFetch) {
    const auto& fetch = protocol::as<protocol::FetchRequest>(request.body);
    return (request.api_version >= 15 ? fetch.replica_state.replica_id : fetch.replica_id) >= 0;
  }
  return api.on_broker == protocol::ApiOwner::kNobody || api.key == ApiKey::kApiVersions ||
         api.key == ApiKey::kWriteTxnMarkers ||
         (api.key == ApiKey::kAddPartitionsToTxn && request.api_version >= 4);
}

}  // namespace

void ClientQuotas::quotas_changed(const metadata::Quotas& quotas) {
  kinds_ = {};
  for (const auto& [entity, values] : quotas) {
    const std::uint8_t kind = !entity.user.present()       ? kClientIds
                              : entity.client_id.present() ? kBoth
                                                           : kUsers;
    if (values->contains(std::string(metadata::kProducerByteRate)))
      kinds_[std::to_underlying(Measure::kProduced)] |= kind;
    if (values->contains(std::string(metadata::kConsumerByteRate)))
      kinds_[std::to_underlying(Measure::kFetched)] |= kind;
  }
}

void ClientQuotas::admit(rpc::Port& port, const metadata::Quotas& quotas,
                         rpc::Request& request) const {
  const std::optional<rpc::Tenant> tenant = rpc::tenant_of(request);
  if (!tenant || request.forwarded || is_exempt(request)) return;
  if (protocol::is<protocol::FetchRequest>(*request.body)) {
    const auto& asked = protocol::as<protocol::FetchRequest>(request.body);
    const auto quota =
        metadata::quota_for(quotas, tenant->user, tenant->client_id, metadata::kConsumerByteRate);
    const std::int64_t burst =
        quota
            ? std::max<std::int64_t>(rpc::PerSecond(quota->thousandths).burst() / record_weight_, 1)
            : asked.max_bytes;
    if (burst < asked.max_bytes) {
      auto smaller = std::make_shared<protocol::FetchRequest>(asked);
      smaller->max_bytes = static_cast<std::int32_t>(burst);
      request.body = std::move(smaller);
    }
  }
  port.inbound.hold_answer(request, rpc::Inbound::Holder::kQuotas);
}

void ClientQuotas::release(rpc::Port& port, const metadata::Quotas& quotas,
                           rpc::Inbound::HeldAnswer held) {
  const Instant now = port.step.now();
  const std::optional<rpc::Tenant> tenant = rpc::tenant_of(held.request);
  ENSURE(tenant.has_value());
  const auto quota_of = [&](std::string_view key) {
    return metadata::quota_for(quotas, tenant->user, tenant->client_id, key);
  };
  // As in Kafka, request_percentage does not apply to a request without a response (acks=0).
  const auto percentage =
      held.response == nullptr ? std::nullopt : quota_of(metadata::kRequestPercentage);
  const std::int32_t requests_ms = percentage ? requested(now, *percentage) : 0;
  std::int32_t time_ms = held.response == nullptr ? 0 : held.response->throttle_ms();
  if (protocol::is<protocol::ProduceRequest>(*held.request.body)) {
    if (const auto quota = quota_of(metadata::kProducerByteRate)) {
      time_ms = produced(now, *quota, held.request);
    } else {
      add_unlimited(now, Measure::kProduced, *tenant, *held.request.body, held.request.api_version);
    }
  } else if (protocol::is<protocol::FetchRequest>(*held.request.body)) {
    // Either quota takes the records from a Fetch response.
    if (requests_ms > 0) held.response = without_records(*held.response);
    if (const auto quota = quota_of(metadata::kConsumerByteRate)) {
      time_ms = fetched(now, *quota, held);
    } else {
      add_unlimited(now, Measure::kFetched, *tenant, *held.response, held.request.api_version);
    }
  }
  time_ms = std::max(time_ms, requests_ms);
  if (held.response != nullptr && time_ms > 0)
    held.response = protocol::wire_message(*held.response).with_throttle_ms(time_ms);
  port.inbound.release(port.step, held,
                       time_ms > 0 ? rpc::Inbound::Then::kMute : rpc::Inbound::Then::kGoOn);
  if (time_ms <= 0) return;
  if (held.response == nullptr) MARK("server: a producer with acks=0 is throttled");
  port.step.arm(milliseconds(time_ms),
                handler_cookie(HandlerAsk::kUnmute, held.request.connection.value()));
}

void ClientQuotas::on_timer(rpc::Port& port, Cookie cookie) {
  port.inbound.unmute(ConnectionId(cookie.value));
}

std::int64_t ClientQuotas::bytes_of(const Message& message, std::int16_t version) const {
  const std::int64_t more = record_weight_ == 1 ? 0 : protocol::record_bytes(message);
  return static_cast<std::int64_t>(message.encoded_size(version)) + (record_weight_ - 1) * more;
}

std::int32_t ClientQuotas::produced(Instant now, const metadata::Quota& quota,
                                    const rpc::Request& request) {
  rpc::SampledRate& rate = rate_of(now, Measure::kProduced, quota.group);
  rate.add(now, bytes_of(*request.body, request.api_version));
  return rate.throttle_ms(now, rpc::PerSecond(quota.thousandths));
}

// An answer that does not fit the quota loses its records and is not counted. One that would never
// fit leaves as soon as the client is within its quota: otherwise the consumer would stand still.
std::int32_t ClientQuotas::fetched(Instant now, const metadata::Quota& quota,
                                   rpc::Inbound::HeldAnswer& held) {
  ENSURE(held.response != nullptr);
  const rpc::PerSecond limit(quota.thousandths);
  rpc::SampledRate& rate = rate_of(now, Measure::kFetched, quota.group);
  const std::int64_t bytes = bytes_of(*held.response, held.request.api_version);
  const std::int32_t wait_ms = rate.throttle_ms(now, limit, bytes > limit.burst() ? 0 : bytes);
  if (wait_ms > 0) {
    held.response = without_records(*held.response);
    return wait_ms;
  }
  rate.add(now, bytes);
  return rate.throttle_ms(now, limit);
}

// As in Kafka the time is at most one sample.
std::int32_t ClientQuotas::requested(Instant now, const metadata::Quota& quota) {
  constexpr std::int64_t kUsPerPercent = 10'000;
  const std::int64_t percentage = rpc::PerSecond(quota.thousandths).thousandths();
  rpc::SampledRate& rate = rate_of(now, Measure::kRequests, quota.group);
  rate.add(now, kRequestCostUs);
  return std::min(rate.throttle_ms(now, rpc::PerSecond(percentage * kUsPerPercent)),
                  static_cast<std::int32_t>(rpc::kQuotaSample.whole_ms()));
}

// Once anybody has a quota, Kafka measures everybody, so a later quota applies to past traffic too.
// It groups the others as the quotas do, or by client id if those are of several kinds.
void ClientQuotas::add_unlimited(Instant now, Measure measure, const rpc::Tenant& tenant,
                                 const Message& message, std::int16_t version) {
  const std::uint8_t kinds = kinds_[std::to_underlying(measure)];
  if (kinds == 0) return;
  metadata::QuotaGroup group;
  if (kinds == kUsers || kinds == kBoth) group.user = tenant.user;
  if (kinds != kUsers) group.client_id = tenant.client_id;
  rate_of(now, measure, group).add(now, bytes_of(message, version));
}

rpc::SampledRate& ClientQuotas::rate_of(Instant now, Measure measure,
                                        const metadata::QuotaGroup& group) {
  if (rates_.size() >= sweep_at_) {
    std::erase_if(rates_, [now](const auto& entry) { return entry.second.idle(now); });
    sweep_at_ = std::max(kSweepFrom, 2 * rates_.size());
  }
  return rates_[{measure, group}];
}

void ClientQuotas::describe(StateVisitor& v) const {
  if (!rates_.empty()) visit(v, "rates of clients", rates_);
}

}  // namespace logarium::server
