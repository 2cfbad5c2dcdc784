#pragma once
// Faults of disks.

#include <algorithm>
#include <string>
#include <vector>

#include "sim/scenario/faults/described.hpp"

namespace logarium::scenario::faults {

inline void path_key(Visitor& v, std::string& path) {
  v.text({"path", "Path prefix of the affected files, or a pattern with *; by default all files."},
         path, TextKind::kFree);
}

struct LastingDiskFault : NodeFault {
  [[nodiscard]] virtual world::DiskFault effect() const = 0;
  bool apply(Injection& in) const override {
    const world::DiskFault fault = effect();
    for (const NodeIndex node : in.hit.nodes)
      in.hit.running.push_back(in.hit.disks[node] = in.backend.begin(node, fault));
    return !in.hit.nodes.empty();
  }
  void undo(Injection& in) const override {
    for (const world::FaultId fault : in.hit.running) in.backend.end(fault);
  }
};

struct DiskSlow final : Described<DiskSlow, LastingDiskFault> {
  static constexpr auto kDescriptor = Descriptor(
      "disk slow", "target", "Slows every disk operation by a `factor`, or `by` a duration.",
      {Layer::kDisk, Span::kLasting, Harm::kNone, Fires::kOnEachHit});
  Number factor = Number::constant(10);
  std::optional<Number> by;

  void fields(Visitor& v) override {
    NodeFault::fields(v);
    factor_key(v, factor);
    v.number({"by", "Added latency, instead of a factor."}, by,
             {Unit::kDuration, 0, seconds(600).ns});
  }
  void validate(const Validation& check) const override { check.exclude("factor", "by"); }
  [[nodiscard]] world::DiskFault effect() const override {
    world::DiskFault fault;
    fault.extra = by ? by->duration() : Duration{};
    fault.factor = by ? 1 : factor.value();
    return fault;
  }
  [[nodiscard]] std::optional<Idle> idle_after(std::uint64_t) const override {
    const bool none = by ? by->value() == 0 : factor.value() == 1;
    return none ? std::optional(Idle::kNoDelay) : std::nullopt;
  }
};

struct DiskFull final : Described<DiskFull, LastingDiskFault> {
  static constexpr auto kDescriptor =
      Descriptor("disk full", "target", "Writes fail because the disk is full.",
                 {Layer::kDisk, Span::kLasting, Harm::kFailingDisk, Fires::kOnEachHit});
  [[nodiscard]] world::DiskFault effect() const override {
    world::DiskFault fault;
    fault.kind = world::FaultKind::kDiskFull;
    return fault;
  }
};

struct DiskError final : Described<DiskError, LastingDiskFault> {
  static constexpr auto kDescriptor =
      Descriptor("disk error", "target", "A share of the disk operations fails.",
                 {Layer::kDisk, Span::kLasting, Harm::kFailingDisk, Fires::kOnEachHit});
  Number share = Number::constant(1'000'000);
  std::vector<std::string> operations;
  std::string path;

  void fields(Visitor& v) override {
    NodeFault::fields(v);
    share_key(v, share);
    v.texts({"operations", "write, read, sync, other; by default all."}, operations,
            TextKind::kFree);
    path_key(v, path);
  }
  void validate(const Validation& check) const override {
    for (std::size_t i = 0; i < operations.size(); ++i) {
      const std::string& one = operations[i];
      if (one == "write" || one == "read" || one == "sync" || one == "other") continue;
      check.refuse(Validation::item("operations", i),
                   '"' + one + "\" is not one of write, read, sync, other");
    }
  }
  [[nodiscard]] world::DiskFault effect() const override {
    const auto has = [this](const char* operation) {
      return operations.empty() || std::count(operations.begin(), operations.end(), operation) > 0;
    };
    return {.kind = world::FaultKind::kDiskError,
            .extra = {},
            .ppm = share.value(),
            .writes = has("write"),
            .reads = has("read"),
            .syncs = has("sync"),
            .others = has("other"),
            .path_prefix = path};
  }
};

struct BitRot final : Described<BitRot> {
  static constexpr auto kDescriptor =
      Descriptor("bit rot", "target", "Flips one bit in a file.",
                 {Layer::kDisk, Span::kInstant, Harm::kCorruption, Fires::kWhenInjected});
  std::string path;

  void fields(Visitor& v) override {
    NodeFault::fields(v);
    path_key(v, path);
  }
  bool apply(Injection& in) const override { return in.for_each_node(&Backend::flip_bit, path); }
};

}  // namespace logarium::scenario::faults
