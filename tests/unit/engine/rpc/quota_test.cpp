#include "engine/rpc/quota.hpp"

#include <catch2/catch_test_macros.hpp>
#include <limits>

namespace logarium::rpc {
namespace {

Instant at_ms(std::int64_t ms) { return Instant{0} + milliseconds(ms); }

TEST_CASE("who is over a rate waits until the rate over the window is the quota") {
  const PerSecond quota(1'000'000);  // 1000 a second
  SampledRate rate;
  rate.add(at_ms(0), 10'000);
  CHECK(rate.throttle_ms(at_ms(0), quota) == 0);
  CHECK(rate.throttle_ms(at_ms(0), quota, 5000) == 5000);
  rate.add(at_ms(400), 5000);
  // R = 15000 / 10.4 s, and (R - Q) / Q * W = 4.6 s.
  CHECK(rate.throttle_ms(at_ms(400), quota) == 4600);
  CHECK(rate.throttle_ms(at_ms(11'399), quota) == 3601);
  CHECK_FALSE(rate.idle(at_ms(11'399)));
  CHECK(rate.throttle_ms(at_ms(11'400), quota) == 0);
  CHECK(rate.idle(at_ms(11'400)));
}

TEST_CASE("a rate over the elapsed time allows a burst of one second") {
  SampledRate rate(SampledRate::Window::kElapsed);
  const PerSecond quota(1'000'000);
  rate.add(Instant{0}, 1000);
  CHECK(rate.throttle_ms(Instant{0}, quota) == 0);
  rate.add(Instant{0}, 2000);
  CHECK(rate.throttle_ms(Instant{0}, quota) == 2000);
  CHECK(rate.throttle_ms(Instant{0} + milliseconds(2500), quota) == 500);
}

TEST_CASE("a sender that waits as it is told gets its quota in the long run") {
  const PerSecond quota(1'000'000);
  SampledRate rate;
  std::int64_t sent = 0;
  for (std::int64_t now = 0; now < 1'000'000; now += 1 + rate.throttle_ms(at_ms(now), quota)) {
    rate.add(at_ms(now), 100);
    sent += 100;
  }
  CHECK(sent > 950'000);
  CHECK(sent < 1'100'000);
}

TEST_CASE("quotas and amounts at the ends of their ranges give times that a response can hold") {
  constexpr std::int64_t kMost = std::numeric_limits<std::int64_t>::max();
  SampledRate rate;
  rate.add(at_ms(0), std::int64_t{1} << 50);
  CHECK(rate.throttle_ms(at_ms(0), PerSecond(0)) == std::numeric_limits<std::int32_t>::max());
  CHECK(PerSecond(0).burst() == 1);
  CHECK(PerSecond(kMost).burst() == 1'000'000'000'000);
}

TEST_CASE("a bucket holds 11 s of its rate, and is overdrawn until the rate has paid the debt") {
  const PerSecond rate(2000);
  TokenBucket bucket;
  bucket.refill(at_ms(5000), rate);
  bucket.take(22);
  CHECK(bucket.throttle_ms() == 0);
  bucket.take(6);
  CHECK(bucket.throttle_ms() == 3000);
  bucket.refill(at_ms(7000), rate);
  CHECK(bucket.throttle_ms() == 1000);
  CHECK_FALSE(bucket.full(at_ms(18'000)));
  CHECK(bucket.full(at_ms(19'001)));
  bucket.refill(at_ms(1'000'000'000), rate);
  bucket.take(23);
  CHECK(bucket.throttle_ms() == 500);
}

TEST_CASE("a request counts for its user and its client id, whatever that looks like") {
  Request request;
  CHECK_FALSE(tenant_of(request).has_value());
  request.caller = std::make_shared<const Caller>(Caller{"User:CN=a:b", "127.0.0.1"});
  CHECK(tenant_of(request).value().client_id.empty());
  request.client_id = std::make_shared<const std::string>("logarium-1");
  CHECK(tenant_of(request).value().user == "CN=a:b");
  CHECK(tenant_of(request).value().client_id == "logarium-1");
}

}  // namespace
}  // namespace logarium::rpc
