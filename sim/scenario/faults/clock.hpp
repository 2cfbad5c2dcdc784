#pragma once
// Faults of clocks, and deadlines that come early.

#include <string>

#include "sim/scenario/faults/described.hpp"

namespace logarium::scenario::faults {

template <class Base>
struct WallClockFault : Base {
  Number by = Number::constant(0);

  void fields(Visitor& v) override {
    constexpr std::int64_t kMax = seconds(86'400 * 400LL).ns;
    Base::fields(v);
    by_key(v, by, {Unit::kDuration, -kMax, kMax});
  }
};

struct ClockOffset final : Described<ClockOffset, WallClockFault<NodeSetting>> {
  static constexpr auto kDescriptor =
      Descriptor("clock offset", "", "Clock skew: offsets the wall clock.",
                 {Layer::kClock, Span::kLasting, Harm::kNone, Fires::kWhenInjected});
  bool set(Backend& backend, NodeIndex node) const override {
    return backend.offset_clock(node, by.duration());
  }
  void restore(Backend& backend, NodeIndex node) const override { backend.restore_offset(node); }
};

struct ClockStep final : Described<ClockStep, WallClockFault<NodeFault>> {
  static constexpr auto kDescriptor =
      Descriptor("clock step", "", "The wall clock jumps.",
                 {Layer::kClock, Span::kInstant, Harm::kNone, Fires::kWhenInjected});
  bool apply(Injection& in) const override {
    return in.for_each_node(&Backend::step_clock, by.duration());
  }
};

struct ClockDrift final : Described<ClockDrift, NodeSetting> {
  static constexpr auto kDescriptor =
      Descriptor("clock drift", "", "The wall clock and the monotonic clock run faster or slower.",
                 {Layer::kClock, Span::kLasting, Harm::kNone, Fires::kWhenInjected});
  Number drift = Number::constant(0);

  void fields(Visitor& v) override {
    NodeFault::fields(v);
    v.number({"drift", "Drift rate; a positive one is faster.", Need::kRequired}, drift,
             {Unit::kDrift, -500'000, 500'000});
  }
  bool set(Backend& backend, NodeIndex node) const override {
    return backend.drift_clock(node, drift.value());
  }
  void restore(Backend& backend, NodeIndex node) const override { backend.restore_drift(node); }
};

struct Expire final : Described<Expire, FaultType> {
  static constexpr auto kDescriptor = Descriptor(
      "expire", "target", "Expires a session, a transaction or a topic's retention immediately.",
      {Layer::kDeadline, Span::kInstant, Harm::kNone, Fires::kOnEachHit});
  std::string transaction, retention;
  Number by = Number::constant(0);

  void fields(Visitor& v) override {
    v.texts({"target", "Brokers or group members whose sessions expire."}, target,
            TextKind::kTarget);
    v.text({"transaction", "A transactional id whose transaction times out."}, transaction,
           TextKind::kFree);
    v.text({"retention", "A topic whose old records are deleted."}, retention, TextKind::kTopic);
    v.number({"by", "For `retention`: acts as if this much more time had passed."}, by,
             {Unit::kDuration, 0, seconds(86'400 * 36'500LL).ns});
  }
  void validate(const Validation& check) const override {
    if (int{target.empty()} + int{transaction.empty()} + int{retention.empty()} != 2) {
      check.refuse("", R"(exactly one of "target", "transaction" and "retention" is required)");
    }
    if (check.given("by") && retention.empty()) check.refuse("by", R"("by" requires "retention")");
    const std::string problem =
        transaction.empty() ? "" : check.names.transaction_problem(transaction);
    if (!problem.empty()) check.refuse("transaction", problem);
  }
  bool apply(Injection& in) const override {
    if (!retention.empty()) return in.backend.expire_retention(retention, by.duration());
    if (!transaction.empty()) return in.backend.expire_transaction(transaction);
    return in.backend.expire_sessions(in.hit.nodes);
  }
};

}  // namespace logarium::scenario::faults
