#pragma once
// Faults of links, and injected error responses.

#include <cstdint>
#include <optional>
#include <string>

#include "sim/scenario/faults/described.hpp"

namespace logarium::scenario::faults {

enum class Ways : std::uint8_t { kBoth, kOneWay };
enum class Messages : std::uint8_t { kAny, kRequest, kResponse };

// The keys by which `filter`, `latency` and `error code` choose among messages.
struct MessageSelection {
  std::string api;  // Kafka's name, "Fetch"; empty: any
  Messages messages = Messages::kAny;
  Number count = Number::constant(0);  // 0: no limit
  Number nth = Number::constant(1);
  std::string versions, topic, partition, group;

  void selection_keys(Visitor& v);
  // With the keys that `filter` and `latency` have before them.
  void link_selection_keys(Visitor& v, FaultType& fault);
  void validate_selection(const FaultType& fault, const Validation& check) const;
  [[nodiscard]] world::Selection selection(const Watch& watch,
                                           std::optional<Random> draws = {}) const;
  [[nodiscard]] std::optional<std::uint64_t> hits_max() const;
  void select(const Injection& in, world::LinkFault& fault) const;
};

// A side that is left out is all other nodes.
struct BetweenNodes : FaultType {
  Ways ways = Ways::kBoth;

  void fields(Visitor& v) override;
  bool aim(Injection& in) const override;
  void require_side(const Validation& check) const;
};

struct LastingLinkFault : BetweenNodes {
  // Sets the kind and its amounts.
  virtual void describe(const Injection& in, world::LinkFault& fault) const = 0;
  bool apply(Injection& in) const override;
  void undo(Injection& in) const override {
    for (const world::FaultId fault : in.hit.running) in.backend.end(fault);
  }
};

// It affects a share of the messages.
struct PartialLinkFault : LastingLinkFault {
  Number share = Number::constant(1'000'000);

  void fields(Visitor& v) override {
    BetweenNodes::fields(v);
    share_key(v, share);
  }
  void describe_as(world::FaultKind kind, world::LinkFault& fault) const {
    fault.kind = kind;
    fault.ppm = share.value();
  }
};

inline constexpr NumberRule kAddedDelay{Unit::kDuration, 0, seconds(600).ns, Draws::kPerMessage};

struct Cut final : Described<Cut, LastingLinkFault> {
  static constexpr auto kDescriptor =
      Descriptor("cut", "", "Network partition: blocks all traffic between the nodes.",
                 {Layer::kLink, Span::kLasting, Harm::kNone, Fires::kOnEachHit});
  void validate(const Validation& check) const override { require_side(check); }
  void describe(const Injection&, world::LinkFault& fault) const override {
    fault.kind = world::FaultKind::kCut;
  }
};

struct Loss final : Described<Loss, PartialLinkFault> {
  static constexpr auto kDescriptor =
      Descriptor("loss", "", "Packet loss: drops a share of the messages.",
                 {Layer::kLink, Span::kLasting, Harm::kNone, Fires::kOnEachHit});
  void describe(const Injection&, world::LinkFault& fault) const override {
    describe_as(world::FaultKind::kLoss, fault);
  }
};

inline std::optional<Idle> without_delay(const Number& by) {
  return by == Number::constant(0) ? std::optional(Idle::kNoDelay) : std::nullopt;
}

struct Latency final : Described<Latency, PartialLinkFault>, MessageSelection {
  static constexpr auto kDescriptor =
      Descriptor("latency", "", "Delays a share of the messages, optionally of one API.",
                 {Layer::kLink, Span::kLasting, Harm::kNone, Fires::kOnEachHit});
  Number by = Number::constant(0);

  void fields(Visitor& v) override {
    PartialLinkFault::fields(v);
    by_key(v, by, kAddedDelay);
    link_selection_keys(v, *this);
  }
  void validate(const Validation& check) const override { validate_selection(*this, check); }
  void describe(const Injection& in, world::LinkFault& fault) const override {
    describe_as(world::FaultKind::kDelay, fault);
    fault.delay = to_delay(by);
    select(in, fault);
  }
  [[nodiscard]] std::optional<Idle> idle_after(std::uint64_t) const override {
    return without_delay(by);
  }
};

struct Duplicate final : Described<Duplicate, PartialLinkFault> {
  static constexpr auto kDescriptor =
      Descriptor("duplicate", "", "Delivers a share of the messages twice; needs datagram mode.",
                 {Layer::kLink, Span::kLasting, Harm::kNone, Fires::kWhenInjected});
  void validate(const Validation& check) const override {
    const Network& network = check.model.network;
    if (network.mode == NetworkMode::kDatagram || !network.mode_picks.empty()) return;
    check.refuse("", R"(TCP never delivers a message twice; use "network": {"mode": "datagram"})");
  }
  void describe(const Injection&, world::LinkFault& fault) const override {
    describe_as(world::FaultKind::kDuplicate, fault);
  }
  [[nodiscard]] std::optional<Idle> idle_after(std::uint64_t effects) const override {
    return effects == 0 ? std::optional(Idle::kHitNothing) : std::nullopt;
  }
};

struct Reorder final : Described<Reorder, PartialLinkFault> {
  static constexpr auto kDescriptor = Descriptor(
      "reorder", "", "Reorders a share of the messages; in tcp mode only across connections.",
      {Layer::kLink, Span::kLasting, Harm::kNone, Fires::kOnEachHit});
  Number by = Number::constant(0);

  void fields(Visitor& v) override {
    PartialLinkFault::fields(v);
    by_key(v, by, kAddedDelay);
  }
  void describe(const Injection&, world::LinkFault& fault) const override {
    describe_as(world::FaultKind::kReorder, fault);
    fault.delay = to_delay(by);
  }
  [[nodiscard]] std::optional<Idle> idle_after(std::uint64_t) const override {
    return without_delay(by);
  }
};

struct Bandwidth final : Described<Bandwidth, LastingLinkFault> {
  static constexpr auto kDescriptor =
      Descriptor("bandwidth", "", "Limits the bandwidth of the links.",
                 {Layer::kLink, Span::kLasting, Harm::kNone, Fires::kOnEachHit});
  Number limit = Number::constant(0);

  void fields(Visitor& v) override {
    BetweenNodes::fields(v);
    v.number({"limit", "Bandwidth of each link.", Need::kRequired}, limit,
             {Unit::kByteRate, 1, std::int64_t{1} << 50});
  }
  void describe(const Injection&, world::LinkFault& fault) const override {
    fault.kind = world::FaultKind::kBandwidth;
    fault.bytes_per_second = limit.value();
  }
};

struct Filter final : Described<Filter, PartialLinkFault>, MessageSelection {
  static constexpr auto kDescriptor = Descriptor(
      "filter", "", "Drops messages of an API; in tcp mode this resets their connection.",
      {Layer::kLink, Span::kLasting, Harm::kNone, Fires::kOnEachHit});
  bool silent = false;

  void fields(Visitor& v) override {
    PartialLinkFault::fields(v);
    link_selection_keys(v, *this);
    v.flag({"silent", "No reset: the connection stays open but delivers nothing more."}, silent);
  }
  void validate(const Validation& check) const override { validate_selection(*this, check); }
  void describe(const Injection& in, world::LinkFault& fault) const override {
    describe_as(world::FaultKind::kFilter, fault);
    fault.silent = silent;
    select(in, fault);
  }
};

struct Reset final : Described<Reset, BetweenNodes> {
  static constexpr auto kDescriptor =
      Descriptor("reset", "", "Resets the connections between the nodes once.",
                 {Layer::kLink, Span::kInstant, Harm::kNone, Fires::kWhenInjected});
  void validate(const Validation& check) const override { require_side(check); }
  bool apply(Injection& in) const override;
};

// Its Hit has the servers as `nodes`.
struct InjectedError final : Described<InjectedError, FaultType>, MessageSelection {
  static constexpr auto kDescriptor = Descriptor(
      "error code", "", "Servers return an error to requests of an API instead of handling them.",
      {Layer::kRequest, Span::kLasting, Harm::kNone, Fires::kOnEachHit});
  std::string error;  // "NOT_LEADER_OR_FOLLOWER"
  Number share = Number::constant(1'000'000);
  bool handled = false;

  void fields(Visitor& v) override;
  void validate(const Validation& check) const override;
  bool aim(Injection& in) const override;
  bool apply(Injection& in) const override;
  void undo(Injection& in) const override {
    for (const world::FaultId fault : in.hit.running) in.backend.end(fault);
  }
};

}  // namespace logarium::scenario::faults
