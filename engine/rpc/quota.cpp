#include "engine/rpc/quota.hpp"

#include <algorithm>
#include <limits>

namespace logarium::rpc {
namespace {

// A rate in thousandths per second is one in millionths per millisecond.
constexpr std::int64_t kMillion = 1'000'000;
constexpr std::int64_t kRateMax = 100'000'000'000'000;
// Amounts are cut off here, so that their millionths fit 63 bits.
constexpr std::int64_t kAmountMax = 4'000'000'000'000;

std::int32_t as_throttle_ms(std::int64_t time_ms) {
  return static_cast<std::int32_t>(
      std::clamp<std::int64_t>(time_ms, 0, std::numeric_limits<std::int32_t>::max()));
}

}  // namespace

PerSecond::PerSecond(std::int64_t thousandths)
    : thousandths_(std::clamp<std::int64_t>(thousandths, 1, kRateMax)) {}

std::int64_t PerSecond::burst() const {
  const Duration window = kQuotaSample * (kQuotaSamples - 1);
  return std::max<std::int64_t>(1, thousandths_ * window.whole_ms() / kMillion);
}

void SampledRate::add(Instant now, std::int64_t amount) {
  std::erase_if(samples_, [now](const Sample& sample) { return sample.expired(now); });
  if (samples_.empty() || now - samples_.back().first >= kQuotaSample) {
    samples_.push_back({now, now, 0});
  }
  samples_.back().last = now;
  samples_.back().sum = std::min(samples_.back().sum + amount, kAmountMax);
}

// With R = sum / W the time to wait is sum / Q - W.
std::int32_t SampledRate::throttle_ms(Instant now, PerSecond quota, std::int64_t more) const {
  std::int64_t sum = more;
  Instant oldest = now;
  for (const Sample& sample : samples_) {
    if (sample.expired(now)) continue;
    sum += sample.sum;
    oldest = std::min(oldest, sample.first);
  }
  const std::int64_t elapsed_ms = (now - oldest).whole_ms();
  const std::int64_t whole_samples = elapsed_ms / kQuotaSample.whole_ms();
  const std::int64_t missing = std::max<std::int64_t>(0, kQuotaSamples - 1 - whole_samples);
  const std::int64_t window_ms = window_ == Window::kPadded
                                     ? elapsed_ms + missing * kQuotaSample.whole_ms()
                                     : std::max(elapsed_ms, kQuotaSample.whole_ms());
  return as_throttle_ms(std::min(sum, kAmountMax) * kMillion / quota.thousandths() - window_ms);
}

bool SampledRate::idle(Instant now) const {
  return samples_.empty() || samples_.back().expired(now);
}

void SampledRate::Sample::describe(StateVisitor& v) const {
  visit(v, "first", first), visit(v, "last", last), visit(v, "sum", sum);
}

void TokenBucket::refill(Instant now, PerSecond rate) {
  if (full(now)) {
    missing_ = 0;
    refilled_ = now;
  } else {
    const std::int64_t elapsed_ms = (now - refilled_).whole_ms();
    missing_ = std::max<std::int64_t>(0, missing_ - elapsed_ms * rate_.thousandths());
    refilled_ = refilled_ + milliseconds(elapsed_ms);
  }
  rate_ = rate;
}

void TokenBucket::take(std::int64_t tokens) {
  missing_ = std::min(missing_ + std::min(tokens, kAmountMax) * kMillion, kAmountMax * kMillion);
}

std::int32_t TokenBucket::throttle_ms() const {
  const std::int64_t rate = rate_.thousandths();
  return as_throttle_ms((missing_ + rate - 1) / rate - (kQuotaSample * kQuotaSamples).whole_ms());
}

bool TokenBucket::full(Instant now) const {
  return missing_ == 0 || (now - refilled_).whole_ms() > missing_ / rate_.thousandths();
}

void TokenBucket::describe(StateVisitor& v) const {
  visit(v, "rate", rate_.thousandths()), visit(v, "refilled", refilled_);
  visit(v, "missing", missing_);
}

std::optional<Tenant> tenant_of(const Request& request) {
  if (request.caller == nullptr) return std::nullopt;
  const std::string_view principal = request.caller->principal;
  return Tenant{principal.substr(principal.find(':') + 1),
                request.client_id ? *request.client_id : std::string_view()};
}

}  // namespace logarium::rpc
