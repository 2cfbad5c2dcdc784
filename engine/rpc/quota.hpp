#pragma once
// What quotas are measured with, in integers, and whose request is measured. Who has which quota is
// in engine/metadata/quotas.hpp.

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "engine/base/state_visitor.hpp"
#include "engine/base/time.hpp"
#include "engine/rpc/request.hpp"

namespace logarium::rpc {

// Kafka's defaults of quota.window.num and quota.window.size.seconds.
inline constexpr std::int64_t kQuotaSamples = 11;
inline constexpr Duration kQuotaSample = seconds(1);

// So much of something in a second.
class PerSecond {
 public:
  // Less than a thousandth counts as one, more than 10^11 units as that many.
  explicit PerSecond(std::int64_t thousandths);
  [[nodiscard]] std::int64_t thousandths() const { return thousandths_; }
  // What a client that was idle may use at once without being throttled; at least 1.
  [[nodiscard]] std::int64_t burst() const;

 private:
  std::int64_t thousandths_;
};

// A rate R over the last samples. The window W is the time since the oldest sample began, padded to
// 10 s for quotas and at least 1 s for replication throttles.
// Who is above the quota Q waits (R - Q) / Q * W.
class SampledRate {
 public:
  enum class Window : std::uint8_t { kPadded, kElapsed };  // Kafka: Rate and SimpleRate
  SampledRate() = default;
  explicit SampledRate(Window window) : window_(window) {}

  void add(Instant now, std::int64_t amount);
  // How long to wait if `more` were added now; 0 within the quota.
  [[nodiscard]] std::int32_t throttle_ms(Instant now, PerSecond quota, std::int64_t more = 0) const;
  // Nothing that was added counts any more.
  [[nodiscard]] bool idle(Instant now) const;
  void describe(StateVisitor& v) const { visit(v, "samples", samples_); }

 private:
  struct Sample {
    Instant first, last;
    std::int64_t sum = 0;
    [[nodiscard]] bool expired(Instant now) const {
      return now - last >= kQuotaSample * kQuotaSamples;
    }
    void describe(StateVisitor& v) const;
  };
  std::vector<Sample> samples_;  // the oldest first
  Window window_ = Window::kPadded;
};

// A bucket that holds 11 s of its rate, and may be overdrawn (KIP-599). It begins full.
class TokenBucket {
 public:
  // Adds the tokens of the time since the last call; from now on they come at `rate`.
  void refill(Instant now, PerSecond rate);
  void take(std::int64_t tokens);
  // How long until it is no longer overdrawn; 0 when it is not.
  [[nodiscard]] std::int32_t throttle_ms() const;
  [[nodiscard]] bool full(Instant now) const;
  void describe(StateVisitor& v) const;

 private:
  PerSecond rate_{1};
  Instant refilled_{0};
  std::int64_t missing_ = 0;  // millionths of a token that a full bucket has more
};

// The client whose quotas apply to a request. The views are valid as long as the request.
struct Tenant {
  std::string_view user;  // the principal without its type
  std::string_view client_id;
};
// Empty for a request of this process itself.
[[nodiscard]] std::optional<Tenant> tenant_of(const Request& request);

}  // namespace logarium::rpc
